/* bft_malformed.h - malformed protocol messages for the scripted tests (bft.h).
 *
 * A Byzantine replica may send anything, and a correct one must survive it. These functions send n4 copies of a
 * message in which one field is missing, or has the wrong JSON type or an extreme value. n4 may accept a copy, so pass
 * only messages that are harmless to the rest of the script, and afterwards check only that n4 still makes progress. */
#ifndef DLAB_BFT_MALFORMED_H
#define DLAB_BFT_MALFORMED_H

#include "bft.h"

/* Copies of a message with these members. */
void bft_send_malformed(struct bft_script *, const char *members);
/* The same, with each copy signed by `author`. Then the intact members, with a malformed `by` or `sig`. */
void bft_send_malformed_signed(struct bft_script *, int author, const char *members);
/* Copies of the latest message of each type that n4 has sent to a replica. This covers formats of its own choice. */
void bft_return_malformed(struct bft_script *);
/* Copies whose signature is nearly right (near_signature.h). n4 must ignore them all. */
void bft_send_near_misses(struct bft_script *, int author, const char *members);
/* Over a thousand valid messages by one author, which must not displace those of others. Only with exact time. */
void bft_flood(struct bft_script *, int author, const char *(*members)(struct play *, int index));

#endif

/* pbft_certificates.h - verifies the signatures in view_change and new_view messages, as a replica does. */
#ifndef DLAB_PBFT_CERTIFICATES_H
#define DLAB_PBFT_CERTIFICATES_H

#include "lab.h"

/* `about` has the view, number and digest. */
bool pbft_is_signed(struct play *, int node, const char *type, const json_t *about, const char *sig);
/* It has 2f + 1 valid signatures of that type, "prepare" or "checkpoint". */
bool pbft_is_certificate(struct play *, const char *type, const json_t *);
/* Its view, digest and signature are right. Its certificates are not verified. */
bool pbft_is_valid_change(struct play *, int node, const json_t *change, int64_t view);

#endif

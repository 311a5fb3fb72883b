/* credentials.h - the one place that decides what is secret in socket traffic. Pure.
 *
 * The decoders read the true bytes, and then their labels and the recorded bytes pass through here. A secret becomes
 * "(hidden)". Bytes that cannot be searched are not recorded at all: binary data, the body of a decoded message,
 * and whatever follows bytes that were not seen. */
#ifndef DLAB_CREDENTIALS_H
#define DLAB_CREDENTIALS_H

#include "base/base.h"

enum { CREDENTIAL_CONTEXT_MAX = 128 };

/* The current Redis command. */
struct credential_command {
	int64_t arguments, secret_arguments; /* that are still to come */
	bool has_name;
	bool may_log_in;                     /* such as HELLO, so a later AUTH is a keyword */
};

/* Where one direction of a connection stands, since a secret may continue in the next packet. All zero: at the
 * beginning of a message. */
struct credential_scan {
	bool lacks_context;    /* the bytes before the next ones are unknown */
	bool has_lines;
	int64_t argument_left; /* bytes of a Redis argument, with its line end */
	struct credential_command command;
	size_t held;
	char line[CREDENTIAL_CONTEXT_MAX]; /* of the unfinished line, the part that explains the next bytes */
};

#define CREDENTIALS_NO_CONTEXT ((struct credential_scan){ .lacks_context = true })

/* Call it before a packet that follows one from the other side. */
void credentials_take_turn(struct credential_scan *, bool answers_request);
/* Whether the next piece of a body has part of a secret. The body is read as one line, as in its label. */
bool credentials_in_piece(struct credential_scan *, struct slice piece);
/* Appends a message's label. */
void credentials_print_label(struct buf *, struct slice label);
/* Writes into an empty buffer what may be recorded of the next packet. `is_framed`: a decoder has labelled it.
 * Returns whether it had a secret. */
bool credentials_print_packet(struct buf *, struct credential_scan *, struct slice payload, bool is_framed);

#endif

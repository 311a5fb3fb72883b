/* vr_messages.h - reads the messages between replicas that the lesson of `vr` prescribes. */
#ifndef DLAB_VR_MESSAGES_H
#define DLAB_VR_MESSAGES_H

#include "lab.h"

enum vr_kind {
	VR_PREPARE, VR_PREPARE_OK, VR_COMMIT, VR_NEW_STATE, VR_START_VIEW_CHANGE, VR_DO_VIEW_CHANGE, VR_START_VIEW,
	VR_RECOVERY, VR_RECOVERY_RESPONSE, VR_KINDS
};

/* A number that the message's kind does not have is 0. */
struct vr_message {
	const struct event *e;
	enum vr_kind kind;
	const char *type;
	int64_t view, commit, last_normal;
	int64_t op;              /* the field, or the length of the log */
	struct slice *entries;   /* of the log, or the one request of a prepare; the last one is operation `op` */
	int64_t entries_n;
	struct slice nonce;
	struct vr_message *next; /* for the checker's lists */
};

/* Reads a SEND event into the run's arena. NULL if it has another type. Fails the test if a field is missing. */
struct vr_message *vr_message_read(struct play *, const struct event *);

#endif

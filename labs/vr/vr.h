/* vr.h - what the files of the vr lab share. */
#ifndef DLAB_VR_H
#define DLAB_VR_H

#include "lab.h"

/* --- vr_rules.c: the safety rules of Viewstamped Replication, checked on the messages that the lesson prescribes.
 *
 * Each view has one log, which its primary's messages define. Every other rule compares what a replica sends with that
 * log, with what the replica has received, and with what it has sent before. So a bug fails long before a client can
 * see its effect. */

#define VR_PAPER "Liskov, Cowling: Viewstamped Replication Revisited (2012), section "

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_EXACTLY_ONCE = 2, RULE_FORMAT = 6, RULE_ONE_PRIMARY = 7, RULE_LOG_MATCHING = 8, RULE_NO_GAPS = 9,
	RULE_COMMIT = 10, RULE_CLOSED_VIEWS = 13, RULE_VIEW_CHANGE_QUORUM = 14, RULE_COMPLETE_LOGS = 15,
	RULE_LOG_SELECTION = 16, RULE_START_OF_VIEW = 17, RULE_STABILITY = 20, RULE_SILENCE = 23,
	RULE_RECOVERY_QUORUM = 24, RULE_FRESH_NONCES = 25, RULE_NOTHING_FORGOTTEN = 26, RULE_RECOVERY_TIME = 27
};

/* Everything is in the run's arena. A zeroed struct is ready for use. */
struct vr {
	struct vr_view *views;
	struct vr_message **sent;          /* by the message's number; NULL: not one of the protocol */
	size_t sent_n, sent_cap;
	struct vr_replica *replicas;
	int64_t committed;                 /* the highest op-number that a majority has acknowledged in one view */
	uint64_t request[CLIENTS_MAX];     /* each client's latest request */

	/* For tests to read. They follow what nodes have sent, and are up to date on every fabric. */
	int64_t view;                      /* the highest that has started */
	int64_t reached[NODES_MAX];        /* the highest view that each replica has sent, in any incarnation */
	lane_set failed;                   /* down, or restarted and not yet taking part again */
	lane_set idle;                     /* it has crashed, and has neither prepared nor acknowledged since */
};

/* Call for every event. Fails the test at the first broken rule. */
void vr_watch(struct vr *, struct play *, const struct event *);
/* Call once at the end. Where the trace's order across nodes is not exact, the rules are checked only here. */
void vr_finish(struct vr *, struct play *);
int vr_primary(const struct play *, int64_t view);
/* Whether the lesson's fault model allows this crash now: at most a minority has failed afterwards, and a majority has
 * reached the replica's view. Without the second condition the paper's recovery is unsafe (Michael et al., "Recovering
 * Shared Objects Without Stable Storage", 2017). */
bool vr_may_crash(const struct vr *, const struct play *, int node);

/* --- vr_messages.c: reads the messages between replicas that the lesson of `vr` prescribes --- */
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

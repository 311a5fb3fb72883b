/* node.h - Canonical's libraft as a lockstep node of the raft lab, on the C SDK.
 *
 * The library does no I/O itself. storage.c and transport.c implement its struct raft_io, machine.c its struct raft_fsm
 * and the reports, and node.c serves the clients. Node nK has the library's ID K. */
#ifndef NODE_H
#define NODE_H

#include "dlab.h"

#include <raft.h>

extern struct dlab *d;
extern struct raft raft;

/* --- node.c --- */
const char *node_name(raft_id); /* NULL for 0 */
raft_id node_id(const char *name); /* 0 if there is no such node */
uint64_t number(struct dlab_json object, const char *key);
/* The library must not be called back before its request has returned, so `call` runs at the end of the handler. */
void defer(void (*call)(void *), void *arg);

/* --- storage.c --- */
void storage_connect(struct raft_io *);
/* Files and messages have the same JSON for these. The library frees what is decoded. */
struct dlab_json entry_encode(const struct raft_entry *);
struct raft_entry *entries_decode(struct dlab_json list, size_t *n);
struct dlab_json snapshot_encode(const struct raft_snapshot *);
struct raft_snapshot *snapshot_decode(struct dlab_json);

/* --- transport.c --- */
extern bool uses_lesson_names;
void transport_connect(struct raft_io *);
const char *transport_type(int message_type);
/* Returns false for a malformed message. */
bool transport_decode(const struct dlab_msg *, struct raft_message *);

/* --- machine.c --- */
extern struct raft_fsm machine;
int64_t machine_digest(void);
/* For an index that the library's log holds. log_term also knows the last index of the snapshot. */
const struct raft_entry *log_entry(raft_index);
raft_term log_term(raft_index);
/* Sends the reports for all that has changed since the last call. */
void machine_report(void);

/* --- workarounds.c --- */
extern const char *exposed_bug;
raft_index workaround_acknowledged(raft_index last_stored, raft_index verified);
bool workaround_delays_change(void);
void workaround_after_event(void);

#endif

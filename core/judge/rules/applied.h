/* applied.h - a replicated log, judged online: everybody applies the same entries, in order, each once a life.
 *
 * Clients `propose {command}` and hear `propose_ok {index, digest}`; nodes report `apply {index, term, command}` for
 * each entry, and `apply {index, term, snapshot:true, digest}` when they take over a snapshot. The state machine is one
 * number, the digest: 31 times itself, plus the byte, modulo 1000000007, for each byte of a command.
 *
 * Besides: only what was proposed is applied, at one index, and where messages can have brought it; terms grow with the
 * index; propose_ok tells index and digest as they are; what was refused is applied nowhere. */
#ifndef DLAB_APPLIED_H
#define DLAB_APPLIED_H

#include "base/hash_table.h"
#include "judge/lab/lab.h"

/* What stands at an index, as the first node that applied it says. */
struct applied_entry {
	int64_t term, digest;    /* digest: of the state machine after it */
	struct slice command;    /* s == NULL: none */
	uint64_t seq;            /* of the report */
	bool untold;             /* it is in a snapshot, and who applied it has not told so yet; digest -1: unknown */
};

struct applied_node {
	int64_t index;           /* the last one that it has applied, in this life; 0: none */
	uint64_t seq;            /* of that report */
	int64_t snapshot;        /* the last index of the last snapshot that it took over, in this life */
	struct applied_promise *promises; /* propose_ok's that are not judged yet */
};

/* All lists are in the run's arena. */
struct applied {
	struct applied_entry *entry; /* [1..entries] have been applied by somebody */
	int64_t entries;
	size_t cap;
	struct hash_table commands; /* what was proposed: from its text to its struct applied_command */
	struct { struct applied_command *command; uint32_t exchange; } asked[CLIENTS_MAX]; /* each client's last propose */
	struct applied_node node[NODES_MAX];
	bool may_lack_reports;       /* a node may have crashed inside a handler, after a save and before its reports */
	bool has_foretold;           /* some entries were first known from a snapshot */
	/* Optional: a hint for two reports that contradict each other, or NULL. */
	const char *(*explain_conflict)(struct play *, const struct event *first, const struct event *second);
	/* Optional: whether the leaders of these two terms each created an entry at the index. */
	bool (*has_two_creators)(struct play *, int64_t index, int64_t term, int64_t other_term);
};

void applied_begin(struct applied *, struct play *);
/* From `watch`, for every event; reports are taken in apart from that. */
void applied_watch(struct applied *, struct play *, const struct event *);
/* A report. Returns its index; *term is that of the entry, or of the last one in the snapshot. */
int64_t applied_take(struct applied *, struct play *, const struct event *, int64_t *term);
/* A node's answers must be true when the handler that gave them is over: its reports may come before or after them. */
void applied_settle(struct applied *, struct play *, int node);
/* The same, for the answers up to that place in the trace. */
void applied_settle_until(struct applied *, struct play *, int node, uint64_t until);

/* A term, an index or a count in a report or message; -1 unless it is from 0 to 10^18, so that sums cannot overflow. */
int64_t report_number(struct slice body, const char *key);
/* As text, without its quotes; s == NULL: absent, or no text. */
struct slice report_text(struct play *, struct slice body, const char *key);
/* Ends the test: a key is missing, or of another kind. `shape` is how the report is to look. */
_Noreturn void fail_report(struct play *, const struct event *, const char *shape, const char *wrong);
#define fail_report(p, ...) fail_report(CHECK_HERE(p), __VA_ARGS__)

#endif

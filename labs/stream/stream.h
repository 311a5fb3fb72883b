/* stream.h - what the files of the stream lab share. n1 is the window operator and the sink, and the other nodes are
 * sources. The grader plays the replayable input and the checkpoint coordinator. */
#ifndef DLAB_LAB_STREAM_H
#define DLAB_LAB_STREAM_H

#include "claims.h"
#include "kit.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_EXACTLY_ONCE = 1, RULE_ROWS = 2, RULE_LATE_EVENTS = 5, RULE_NO_EARLY_FIRING = 6, RULE_FIRING = 7,
	RULE_CHECKPOINT = 8, RULE_EVENTS_DURING_ALIGNMENT = 9, RULE_CONSISTENT_RESTORE = 10, RULE_OFFSET = 11,
	RULE_DURABILITY = 12, RULE_FENCING = 13, RULE_NO_EARLY_OUTPUT = 15, RULE_COMMIT = 16, RULE_COMMIT_AT_RESTORE = 17,
	RULE_OUTPUT_ONCE = 18, RULE_BACKPRESSURE = 20, RULE_CREDITS = 21, RULE_RETURN_OF_CREDIT = 22,
	RULE_INDEPENDENT_CHANNELS = 23,
};

enum {
	OPERATOR = 0, STREAM_NODES = 5,
	WINDOW = 10, DISORDER = 5, CREDITS = 8, /* the lesson's constants */
	CATCH_UP_MS = 3000,                     /* the lesson's bound on every wait */
	KEYS = 3, MANY_KEYS = 70, EVENTS_MAX = 400, STEP_MAX = 6, GAP_MAX = 45,
	GAPS_UNTIL = 600, /* no gap begins after this time */
	WINDOWS = (GAPS_UNTIL + GAP_MAX + EVENTS_MAX * STEP_MAX) / WINDOW + 1
};

/* The parts of the lesson that a test needs. */
enum { WITH_WATERMARKS = 1, WITH_LATE_EVENTS = 2, WITH_SINK = 4, WITH_CREDITS = 8 };
/* Unusual input: keys and values that are zero, negative or large; gaps in event time and in the checkpoint IDs. */
enum { WITH_ANY_NUMBERS = 16, WITH_GAPS = 32 };
/* There are MANY_KEYS keys, and event time advances slowly. */
enum { WITH_MANY_KEYS = 64 };
/* Every second event equals the one before it. */
enum { WITH_EQUAL_EVENTS = 128 };

struct input_event {
	int key;           /* an index into the job's keys */
	int64_t time, value;
	int64_t watermark; /* of its source, after this event */
	uint64_t accepted; /* its source's latest event_ok for it */
	bool late;
	bool held;         /* its source last accepted it behind a barrier, while n1 waited for another */
};

/* One source's input. It is generated on demand, and repeats itself after a restore. */
struct input {
	struct input_event events[EVENTS_MAX];
	int count;
	int64_t clock;
};

/* How many events each source has accepted. That determines all sums, and which windows can fire. */
struct position {
	int64_t checkpoint;
	int offset[STREAM_NODES];
};

struct stream_job {
	struct play *p;
	int overloaded; /* the source that a test of credits has chosen */
	unsigned features;
	int64_t keys[MANY_KEYS];
	int key_count;
	struct input inputs[STREAM_NODES];
	struct position now, started, completed, committed;
	struct position resumed; /* where the latest restore put the sources */
	lane_set triggered; /* the sources that have sent the barrier of `started`; 0: no checkpoint is in progress */
	int64_t epoch;
	bool can_tear;      /* the fabric can undo all but the first save of n1's last step */
	bool torn;          /* it has done so */
	bool stalled;       /* the run has had a minute without requests */
	int output_rule;    /* the lesson's rule by which the rows of `committed` are in the output */
	const struct op *restored; /* n1's latest restore, or NULL */
	const struct op *late_commit; /* the latest commit that followed one with a higher ID, or NULL */
};

/* --- driving the job (stream_job.c) --- */

/* In the run's arena. */
struct stream_job *stream_new(struct play *, unsigned features);
lane_set stream_sources(const struct stream_job *);
/* Nothing happens for over a minute, which is longer than any timeout that a node may have. Only in simulated time. */
void stream_stall(struct stream_job *);
/* Offers the source its next event. False: it has no credit. */
bool stream_offer(struct stream_job *, int source);
/* The source must accept so many events, each within CATCH_UP_MS. */
void stream_feed(struct stream_job *, int source, int events);
/* The same, but late events do not count. */
void stream_feed_records(struct stream_job *, int source, int records);
/* The source has sent its barrier and another has not, so n1 may hold back its records. */
bool stream_is_blocked(const struct stream_job *, int source);
/* The events that the source has accepted behind its latest barrier, except late ones. */
int stream_records_behind_barrier(const struct stream_job *, int source);
/* Offers events until the source keeps refusing, or has accepted `most` records. Returns how many it has accepted. */
int stream_overload(struct stream_job *, int source, int most);
/* The source must accept no more than CREDITS events. `why` says why n1 cannot process them. */
void stream_need_backpressure(struct stream_job *, int source, int accepted, const char *why, const char *hint);
/* The arrival at n1 of a source's message that was in flight at the latest restore; 0 if there is none. */
uint64_t stream_stale_arrival(const struct stream_job *);

/* Makes the source send a barrier. Starts a checkpoint if none is in progress. */
void stream_trigger(struct stream_job *, int source);
/* Triggers the remaining sources, and waits until n1 has saved the checkpoint. */
void stream_await_checkpoint(struct stream_job *);
/* The same, and the checkpoint is then complete. */
void stream_checkpoint(struct stream_job *);
/* Tells n1 that a checkpoint is complete. */
void stream_commit(struct stream_job *, struct position);
/* Crashes and restarts some nodes, and rolls all nodes back to the latest complete checkpoint. */
void stream_recover(struct stream_job *, lane_set crashed);
/* These end with stream_recover. n1 crashes in the middle of a commit, or of a restore, after its first save. */
void stream_tear_commit(struct stream_job *);
void stream_tear_restore(struct stream_job *);
/* The last source crashes right after it has acknowledged the checkpoint, which still completes if n1 saves it. */
void stream_crash_after_barrier(struct stream_job *);

/* --- checking n1's results (stream_results.c) --- */

int64_t stream_watermark(const struct stream_job *, const struct position *, int source);
/* The hint, with what is unusual about this run. */
const char *stream_hint(const struct stream_job *, const char *hint);
/* The source with the lowest watermark. */
int stream_slowest(const struct stream_job *, const struct position *);
/* Reads the results, and checks the safety rules. */
void stream_need_safe_results(struct stream_job *);
/* The same, until they reflect every accepted event. No checkpoint may be in progress. */
void stream_need_results(struct stream_job *);
/* For CATCH_UP_MS, the row of this record shows nothing from behind the barriers of the checkpoint in progress. */
bool stream_is_held_back(struct stream_job *, const struct input_event *);

#endif

/* fault.h - faults are data: a lab's schedule is a table of them, a key press makes one, replay re-reads them.
 *
 * A link fault acts on every directed pair of `from` x `to`. Partitions are directional: a cut from a to b
 * drops at the receiver, silently; b to a is another cut. Probabilities are in millionths. */
#ifndef DLAB_FAULT_H
#define DLAB_FAULT_H

#include "base.h"
#include "disk.h"
#include "lanes.h"
#include "local_clock.h"

#define FAULT_KINDS(X) \
	X(CUT, "cut") X(UNCUT, "uncut") X(LATENCY, "latency") X(LOSS, "loss") X(DUPLICATE, "duplicate") \
	X(REORDER, "reorder") X(RATE, "rate") X(HEAL, "heal") X(KILL, "kill") X(START, "start") X(PAUSE, "pause") \
	X(RESUME, "resume") X(LATE, "late") X(SKEW, "skew") X(JUMP, "jump") X(DRIFT, "drift") \
	X(POWERLOSS, "powerloss") X(CORRUPT, "corrupt") X(LOSE, "lose") X(HOLD, "hold") X(RELEASE, "release") \
	X(REDELIVER, "redeliver")

/* Their numbers stand in run files: a new one comes last. */
enum fault_kind {
#define X(name, text) FAULT_##name,
	FAULT_KINDS(X)
#undef X
	FAULT_KIND_COUNT
};

#define FAULT_DISTS(X) X(CONSTANT, "constant") X(UNIFORM, "uniform") X(EXPONENTIAL, "exponential") X(NORMAL, "normal")

enum fault_dist {
#define X(name, text) DIST_##name,
	FAULT_DISTS(X)
#undef X
	DIST_COUNT
};

enum { FAULT_TYPE_MAX = 32 };

/* HEAL puts every link back to the test's own network (see struct network); the nodes stay as they are.
 * KILL, START, PAUSE, RESUME act on the nodes in `from`.
 * LATE is a time in which what comes waits. At its end all of that arrives at once. The same links and type once more:
 * the new time takes the place of the old one, and one of 0 ends it.
 *
 * The clock and disk faults act on the nodes in `from`, up or down, and HEAL does not undo them.
 * SKEW sets the wall clock to true time plus an offset, and JUMP moves it by one. DRIFT sets the rate of both clocks.
 * POWERLOSS is a KILL that also damages unsynced data (disk.h). CORRUPT flips one bit in a stored file.
 *
 * LOSE, HOLD, RELEASE and REDELIVER act on one message: the one with that `number` among all of that `type` that are
 * sent on these links in the run. Number 0 means the next one for LOSE and HOLD, every held one for RELEASE, and the
 * last one for REDELIVER. LOSE and HOLD take effect when the message arrives. HOLD delays it by mean_ns, or until a
 * RELEASE if that is 0. REDELIVER delivers another copy now. HEAL ends them all, except a HOLD until RELEASE. */
struct fault {
	uint8_t kind; /* enum fault_kind */
	uint8_t dist; /* LATENCY: enum fault_dist */
	uint8_t loss; /* POWERLOSS: enum disk_loss */
	uint32_t p_million; /* LOSS, DUPLICATE, REORDER */
	uint32_t number;    /* of the one message, from 1 */
	lane_set from, to;  /* directed pairs */
	int64_t mean_ns, jitter_ns; /* LATENCY: UNIFORM is mean +- jitter, NORMAL has it as deviation. LATE: the mean */
	int64_t rate_bps;   /* RATE: bytes a second, 0 no limit */
	int64_t offset_ns;  /* SKEW, JUMP; positive: ahead */
	int32_t drift_ppm;  /* DRIFT; positive: fast */
	int16_t reporter;   /* LATE: it ends, too, when this node has reported its state so often */
	uint16_t reports;   /* 0: time alone ends it */
	bool shuffled;      /* LATE: all arrives in any order, not as it came */
	char type[FAULT_TYPE_MAX]; /* LATE and faults on one message: the type; "": all. CORRUPT: the file; "": any */
};

/* The state of every link of a test when no fault is on. */
struct network {
	int64_t mean_ns, jitter_ns;
	uint8_t dist;
	uint32_t loss_million, dup_million, reorder_million;
	int64_t rate_bps;
	bool in_order; /* no message overtakes an earlier one on the same link: what TCP gives */
};

/* A partition: drop[b] is the set of senders that b does not hear. */
struct partition {
	lane_set drop[NODES_MAX];
};

/* The bit `1 << kind` says that a fabric can inject that kind of fault. */
#define FAULT_BIT(kind) (1u << (kind))
#define FAULT_BITS_ALL (FAULT_BIT(FAULT_KIND_COUNT) - 1)
#define FAULT_BITS_DISK (FAULT_BIT(FAULT_POWERLOSS) | FAULT_BIT(FAULT_CORRUPT))
#define FAULT_BITS_ONE_MESSAGE \
	(FAULT_BIT(FAULT_LOSE) | FAULT_BIT(FAULT_HOLD) | FAULT_BIT(FAULT_RELEASE) | FAULT_BIT(FAULT_REDELIVER))

/* True for what acts on links: the others act on nodes. */
bool fault_is_of_links(int kind);
bool fault_is_of_clocks(int kind);
bool fault_is_of_disks(int kind);
/* These are link faults too. */
bool fault_is_of_one_message(int kind);
/* True if a message between nodes or services is on the fault's links and has its type. */
bool fault_matches_message(const struct fault *, int src, int dst, struct slice body);
/* Sets the message type. False, with no change, if fault_parse could not read that type back. */
bool fault_set_type(struct fault *, struct slice type);
/* The fault that ends a clock or disk fault, and is harmless if shrink has left that one out. Nothing undoes CORRUPT:
 * the result then names no node. */
struct fault fault_reversed(struct fault);
/* Applies a clock fault to one node's clock. */
void fault_change_clock(const struct fault *, int64_t now_ns, struct local_clock *);

/* "cut n1,n2 > n3", "latency n1 > * mean 80ms jitter 10ms normal", "loss * > * 30%", "kill n2", "heal",
 * "late nodes > n1 300ms", "late n2 > n1 request_vote_ok 1s or 2 reports of n1 shuffled",
 * "skew n1 +5s", "jump n1 -200ms", "drift n1 +10%", "powerloss n1", "powerloss n1 tear", "corrupt n1 log",
 * "lose n1 > n2 vote number 3", "hold n1 > n2 for 300ms", "hold n1 > n2 vote until released", "redeliver n1 > n2" */
void fault_print(struct buf *, const struct lanes *, const struct fault *);
/* Reads what fault_print writes (and a little more: "n1,n2 | n3" cuts both ways and gives two faults).
 * Returns how many faults were put in out[2], or -1. */
int fault_parse(const struct lanes *, struct slice, struct fault out[2], struct err *);

/* --- named partitions (names as in Jepsen's nemesis) --- */
/* A part hears only itself. Nodes of the complement form the other part. */
void partition_split(struct partition *, const struct lanes *, lane_set part);
/* Floor half against the rest, chosen by chance. Returns the smaller part. */
lane_set partition_halves(struct partition *, const struct lanes *, struct rng *);
/* One node, chosen by chance, against all others. */
lane_set partition_isolate(struct partition *, const struct lanes *, int node);
/* Two halves that hear only a bridge node, which hears all. */
int partition_bridge(struct partition *, const struct lanes *, struct rng *);
/* Every node hears a majority, no two the same one. */
void partition_majorities_ring(struct partition *, const struct lanes *, struct rng *);
/* `part` is heard by nobody outside, and hears all. */
void partition_one_way(struct partition *, const struct lanes *, lane_set part);
/* Links only between the hub and each spoke, both ways: of them all, the hub alone can reach a majority. */
void partition_star(struct partition *, const struct lanes *, int hub, lane_set spokes);

const char *fault_kind_name(int kind); /* static */
const char *fault_dist_name(int dist); /* static */

#endif

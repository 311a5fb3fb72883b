/* fault.h - faults are data: a lab's schedule is a table of them, a key press makes one, replay re-reads them.
 *
 * A link fault acts on every directed pair of `from` x `to`. Partitions are directional: a cut from a to b
 * drops at the receiver, silently; b to a is another cut. Probabilities are in millionths. */
#ifndef DLAB_FAULT_H
#define DLAB_FAULT_H

#include "base/base.h"
#include "vtime/disk.h"
#include "vtime/local_clock.h"
#include "lanes.h"

enum fault_flag {
	FAULT_LINKS = 1 << 0,       /* it acts on links; the others act on the nodes in `from` */
	FAULT_LASTS = 1 << 1,       /* it changes the state of its links, until a heal */
	FAULT_ONE_MESSAGE = 1 << 2, /* it picks out JSON messages: one, or with FAULT_LASTS, all of a type */
	FAULT_PROCESS = 1 << 3,     /* it is not traced as a fault: the fabric reports its effect */
	FAULT_CLOCK = 1 << 4,
	FAULT_DISK = 1 << 5,        /* it needs a simulated disk */
	FAULT_REPAIR = 1 << 6,
	FAULT_SOCKETS = 1 << 7,     /* it needs nodes that use sockets */
};

/* What follows a fault's nodes or links. */
enum fault_value {
	FAULT_TAKES_NOTHING, FAULT_TAKES_PERCENT, FAULT_TAKES_LATENCY, FAULT_TAKES_RATE, FAULT_TAKES_DEADLINE,
	FAULT_TAKES_MESSAGE, FAULT_TAKES_OFFSET, FAULT_TAKES_DRIFT, FAULT_TAKES_DAMAGE, FAULT_TAKES_FILE,
	FAULT_TAKES_WRITES, FAULT_TAKES_SILENCE, FAULT_TAKES_TIMER, FAULT_TAKES_SWITCH, FAULT_TAKES_COST
};

/* Every kind of fault; core/README.md says how to add one. Run files hold their numbers, so a new one comes last.
 *
 * Columns: constant, name, value (enum fault_value), flags, the kind that undoes it, title in a verdict, examples. */
#define FAULT_KINDS(X) \
	X(CUT, "cut", NOTHING, FAULT_LINKS | FAULT_LASTS, UNCUT, "a network partition", \
		"`cut n1 n2` (a link), `cut n1 > n2` (one way), `cut n1 | n2 n3`") \
	X(UNCUT, "uncut", NOTHING, FAULT_LINKS | FAULT_LASTS | FAULT_REPAIR, CUT, "a restored link", \
		"`uncut n1`, `uncut n1 > n2`") \
	X(LATENCY, "latency", LATENCY, FAULT_LINKS | FAULT_LASTS, LATENCY, "changed latency", \
		"`latency 100ms`, `latency n1 100ms`, `latency n1 > n2 1s`") \
	X(LOSS, "loss", PERCENT, FAULT_LINKS | FAULT_LASTS, LOSS, "message loss", \
		"`loss 30%`, `loss n1 30%`, `loss n1 > n2 30%`") \
	X(DUPLICATE, "duplicate", PERCENT, FAULT_LINKS | FAULT_LASTS, DUPLICATE, "message duplication", \
		"`duplicate 30%`, `duplicate n1 > n2 100%`") \
	X(REORDER, "reorder", PERCENT, FAULT_LINKS | FAULT_LASTS, REORDER, "message reordering", "`reorder 30%`") \
	X(RATE, "rate", RATE, FAULT_LINKS | FAULT_LASTS, RATE, "limited bandwidth", \
		"`rate 10kB/s`, `rate n1 > n2 unlimited`") \
	X(HEAL, "heal", NOTHING, FAULT_LINKS | FAULT_REPAIR, NONE, "a healed network", \
		"`heal` (all links), `reconnect n1 n2` (one link)") \
	X(KILL, "kill", SILENCE, FAULT_PROCESS, START, "a crash", "`kill n2`, `kill leader`, `kill n1 n2`") \
	X(START, "start", NOTHING, FAULT_PROCESS | FAULT_REPAIR, NONE, "a restart", "`start n2`, `start all`") \
	X(PAUSE, "pause", NOTHING, FAULT_PROCESS, RESUME, "a pause", "`pause n2`, `pause leader`") \
	X(RESUME, "resume", NOTHING, FAULT_PROCESS | FAULT_REPAIR, NONE, "the end of a pause", "`resume n2`") \
	X(LATE, "late", DEADLINE, FAULT_LINKS, LATE, "delayed messages", "`late * > n1 300ms`") \
	X(SKEW, "skew", OFFSET, FAULT_CLOCK, SKEW, "clock skew", "`skew n1 +5s`") \
	X(JUMP, "jump", OFFSET, FAULT_CLOCK, SKEW, "a clock jump", "`jump n1 -1s`") \
	X(DRIFT, "drift", DRIFT, FAULT_CLOCK, DRIFT, "clock drift", "`drift n1 +10%`") \
	X(POWERLOSS, "powerloss", DAMAGE, FAULT_DISK, START, "a power loss", "`powerloss n1`") \
	X(CORRUPT, "corrupt", FILE, FAULT_DISK, NONE, "a corrupted file", "`corrupt n1`") \
	X(LOSE, "lose", MESSAGE, FAULT_LINKS | FAULT_ONE_MESSAGE, NONE, "a lost message", \
		"`lose n1 > n2` (its next message), `lose n1 > n2 TYPE`, `lose n1 > n2 every TYPE`") \
	X(HOLD, "hold", MESSAGE, FAULT_LINKS | FAULT_ONE_MESSAGE, RELEASE, "a held message", \
		"`hold n1 > n2 for 1s`, `hold n1 > n2 TYPE until released`, `hold n1 > n2 every TYPE`") \
	X(RELEASE, "release", MESSAGE, FAULT_LINKS | FAULT_ONE_MESSAGE | FAULT_REPAIR, NONE, "a released message", \
		"`release n1 > n2`") \
	X(REDELIVER, "redeliver", MESSAGE, FAULT_LINKS | FAULT_ONE_MESSAGE, NONE, "a redelivered message", \
		"`redeliver n1 > n2`, `redeliver n1 > n2 TYPE`") \
	X(RESET, "reset", NOTHING, FAULT_LINKS | FAULT_SOCKETS, NONE, "a reset of TCP connections", \
		"`reset n1 n2`, `reset n1` (all its connections)") \
	X(WRITECRASH, "writecrash", WRITES, 0, WRITECRASH, "a crash set for a file write", \
		"`writecrash n2` (after its next write), `writecrash n2 3`, `writecrash n2 off`") \
	X(FIRE, "fire", TIMER, 0, NONE, "a timer that was fired early", "`fire n2` (its next timer), `fire n2 TIMER`") \
	X(DELIVER, "deliver", MESSAGE, FAULT_LINKS | FAULT_ONE_MESSAGE, NONE, "a message that was delivered by hand", \
		"`deliver n1 > n2` (what is in flight there), `deliver n1 > n2 TYPE`, `deliver` (all)") \
	X(MANUAL, "manual", SWITCH, 0, MANUAL, "manual mode", "`manual`, `manual off`, `manual n2`") \
	X(SLOW, "slow", COST, 0, SLOW, "a slow node", \
		"`slow all 0.25ms` (for each message), `slow n2 5ms`, `slow all off`") \
	X(LOSE_EVERY, "lose", MESSAGE, FAULT_LINKS | FAULT_LASTS | FAULT_ONE_MESSAGE, RELEASE, "lost messages", \
		"`lose n1 > n2 every TYPE`") \
	X(HOLD_EVERY, "hold", MESSAGE, FAULT_LINKS | FAULT_LASTS | FAULT_ONE_MESSAGE, RELEASE, "held messages", \
		"`hold n1 > n2 every TYPE`")

enum fault_kind {
#define X(id, ...) FAULT_##id,
	FAULT_KINDS(X)
#undef X
	FAULT_KIND_COUNT,
	FAULT_NONE = FAULT_KIND_COUNT
};

struct fault_info {
	const char *name, *title, *examples;
	enum fault_value takes;
	unsigned flags; /* enum fault_flag */
	enum fault_kind undo;
};

#define FAULT_DISTS(X) X(CONSTANT, "constant") X(UNIFORM, "uniform") X(EXPONENTIAL, "exponential") X(NORMAL, "normal")

enum fault_dist {
#define X(name, text) DIST_##name,
	FAULT_DISTS(X)
#undef X
	DIST_COUNT
};

enum { FAULT_TYPE_MAX = 32 };

/* In proportion to the cost of an empty message: so many bytes cost as much again, and a sync so many times as much. */
enum { SLOW_BYTES_PER_COST = 5000, SLOW_COSTS_PER_SYNC = 4 };

/* The timer with which the SDKs check the deadlines of their RPCs. Firing it early does nothing. */
#define SDK_RPC_TIMER "rpc time-out"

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
 * RELEASE if that is 0. REDELIVER delivers another copy now. HEAL ends them all, except a HOLD until RELEASE.
 *
 * LOSE_EVERY and HOLD_EVERY act on all messages of their `type` that arrive, until a HEAL, or a RELEASE of that type on
 * all of their links. A RELEASE without a type ends HOLD_EVERY too, and one on fewer links delivers what is held there.
 *
 * RESET resets the live TCP connections on its links.
 * WRITECRASH kills each of its nodes right after that node's `number`th file write from now; 0 cancels it.
 *
 * FIRE fires a pending timer of each of its nodes now: the one named in `type`, or else the next one that is due.
 * DELIVER makes a message that is in flight or held arrive now. Number 0 means every such message.
 * MANUAL with number 1 stops the timers of its nodes, and keeps other nodes' messages to them in flight, until a FIRE
 * or a DELIVER. Number 0 ends that, and HEAL does not.
 *
 * SLOW gives its nodes a finite speed, up or down, until a SLOW with a mean_ns of 0. HEAL does not end it. Such a node
 * handles one input at a time while the others wait in its queue, and a step's output appears when the step ends.
 * A step takes mean_ns * (1 + bytes / SLOW_BYTES_PER_COST) for each message that it receives or sends, and
 * mean_ns * SLOW_COSTS_PER_SYNC if it wrote to its data folder. Everything else is free: timers, reports, logs,
 * messages to itself, its start and its own computation. A timer that is due goes ahead of the queue. A lower cost also
 * ends the step in progress. */
struct fault {
	uint8_t kind; /* enum fault_kind */
	uint8_t dist; /* LATENCY: enum fault_dist */
	uint8_t loss; /* POWERLOSS: enum disk_loss */
	uint32_t p_million; /* LOSS, DUPLICATE, REORDER */
	uint32_t number;    /* of the one message, or of the write; from 1 */
	lane_set from, to;  /* directed pairs */
	int64_t mean_ns, jitter_ns; /* LATENCY: UNIFORM is mean +- jitter, NORMAL has it as deviation. LATE: the mean */
	int64_t rate_bps;   /* RATE: bytes a second, 0 no limit */
	int64_t offset_ns;  /* SKEW, JUMP; positive: ahead */
	int32_t drift_ppm;  /* DRIFT; positive: fast */
	int16_t reporter;   /* LATE: it ends, too, when this node has reported its state so often */
	uint16_t reports;   /* 0: time alone ends it */
	bool shuffled;      /* LATE: all arrives in any order, not as it came */
	bool silent;        /* KILL: its connections are not closed, so peers get neither FIN nor RST */
	bool mute;          /* WRITECRASH: what the node printed in its last step is lost too */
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
/* Every fabric has these. Any later kind is refused until a fabric lists it. */
#define FAULT_BITS_COMMON (FAULT_BIT(FAULT_DRIFT + 1) - 1)
#define FAULT_BIT_IF_DISK(id, name, takes, flags, ...) | ((flags) & FAULT_DISK ? FAULT_BIT(FAULT_##id) : 0)
#define FAULT_BITS_DISK (0u FAULT_KINDS(FAULT_BIT_IF_DISK))
#define FAULT_BIT_IF_ONE(id, name, takes, flags, ...) | ((flags) & FAULT_ONE_MESSAGE ? FAULT_BIT(FAULT_##id) : 0)
#define FAULT_BITS_ONE_MESSAGE (0u FAULT_KINDS(FAULT_BIT_IF_ONE))

/* Static. An unknown kind, which a run file may hold, has the name "?" and no flags. */
const struct fault_info *fault_info(int kind);
/* The first kind with the name, or FAULT_NONE. */
int fault_kind_find(struct slice name);
/* Whether the kind has one of the flags. */
bool fault_has(int kind, unsigned flags);
/* The FAULT_BITs of the kinds that have one of the flags. */
unsigned fault_bits(unsigned flags);
/* True for what acts on links: the others act on nodes. */
bool fault_is_of_links(int kind);
bool fault_is_of_clocks(int kind);
bool fault_is_of_disks(int kind);
/* These are link faults too. */
bool fault_is_of_one_message(int kind);
/* The lasting ones among those. */
bool fault_is_of_every_message(int kind);
/* Neither a repair nor a state of links or processes: a time axis marks where it begins. */
bool fault_is_momentary(int kind);
/* True if a message between nodes or services is on the fault's links and has its type. */
bool fault_matches_message(const struct fault *, int src, int dst, struct slice body);
/* Sets the message type. False, with no change, if fault_parse could not read that type back. */
bool fault_set_type(struct fault *, struct slice type);
/* How FIRE names a timer: what cannot be part of a word becomes "_", and a long name is shortened. */
void fault_timer_word(char word[FAULT_TYPE_MAX], struct slice name);
/* The fault that ends this one, given the test's own network. It is harmless if shrink has left this one out. Its kind
 * is FAULT_NONE if nothing undoes the fault. */
struct fault fault_undo(struct fault, const struct network *base);
/* True for a repair, and for a fault that only sets what `base` or a correct clock has. */
bool fault_restores(const struct fault *, const struct network *base);
bool fault_values_equal(const struct fault *, const struct fault *);
/* Applies a clock fault to one node's clock. */
void fault_change_clock(const struct fault *, int64_t now_ns, struct local_clock *);

/* "cut n1,n2 > n3", "latency n1 > * mean 80ms jitter 10ms normal", "loss * > * 30%", "kill n2", "heal",
 * "late nodes > n1 300ms", "late n2 > n1 request_vote_ok 1s or 2 reports of n1 shuffled",
 * "skew n1 +5s", "jump n1 -200ms", "drift n1 +10%", "powerloss n1", "powerloss n1 tear", "corrupt n1 log",
 * "lose n1 > n2 vote number 3", "hold n1 > n2 for 300ms", "hold n1 > n2 vote until released", "redeliver n1 > n2",
 * "lose n1 > n2 every vote" */
void fault_print(struct buf *, const struct lanes *, const struct fault *);
/* Reads what fault_print writes (and a little more: "n1,n2 | n3" cuts both ways and gives two faults).
 * Returns how many faults were put in out[2], or -1. */
int fault_parse(const struct lanes *, struct slice, struct fault out[2], struct err *);
/* The faults that an event records: their number, or 0 for any other event and for text that is no fault. */
struct event;
int event_faults(const struct lanes *, const struct event *, struct fault out[2]);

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

/* lab.h - what a judge is made of: constant tables of calls, parts and tests, and verbs for what fits no table.
 *
 * labs/x.c defines `const struct lab lab_x`; the Makefile lists it. A test is a row: its `day` says how many clients
 * ask how much in which weather, its `part` what they ask and which rules hold (kit.h has the rules). What fits no day
 * has a `play`, which drives the scenario in straight-line code, and may have a `check`, which looks at the finished
 * run. All get the same struct play. A verb that fails the test (play_fail, a broken invariant, the time limit) does
 * not return. Time is virtual on sim and real elsewhere; a judge never asks which.
 *
 * A play that ends without failing passes, unless its check fails or no operation was answered (an empty history never
 * passes; where the test ASKS_NOTHING, one without a report). A cut or a loss that touched no message is told; where
 * the test says NEEDS_BITE it leaves the verdict open. */
#ifndef DLAB_LAB_H
#define DLAB_LAB_H

#include "base/arena.h"
#include "base/base.h"
#include "base/json.h"
#include "trace/fault.h"
#include "trace/finding_data.h"
#include "trace/history.h"
#include "trace/lie.h"
#include "trace/proto.h"
#include "trace/trace.h"

/* A row may end before its optional fields. So do the rows of a lab that was written before a field was added. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

struct lab_picture;
struct play;

enum test_kind { TEST_SAFETY, TEST_LIVENESS, TEST_EFFICIENCY, TEST_TIMING };

/* What a test needs of a fabric. */
enum {
	NEEDS_BITE = 4, /* its cuts and losses must have touched a message, else there is no verdict */
	MAY_MISS = 8,   /* nothing is said when they touched none: a right node may send nothing */
	ASKS_NOTHING = 16, /* it makes no requests, and judges by reports alone */
	NO_ANSWERS = 32 /* its requests need no answer: its play demands messages between nodes */
};

/* --- calls: what clients ask of a node, as text ---
 *
 *   "transfer {from:int to:int amount:int}"    a type and its keys, each with a type: int text bool any [T] {T}
 *   "read_ok {value?:any}"                     a key with ? may be missing
 *
 * From them come the checks of answers, the odd requests of tests with `garbage`, the starters, the guide's table. */
struct call {
	const char *ask, *answer;
	const char *says;    /* one sentence for whoever writes the node */
	const char *errors;  /* refusals that are answers: "22: too little money"; or NULL */
	/* What it means to a live or served run. No test reads these. */
	unsigned use;        /* enum call_use; 0: dlab goes by its name (call_defaults.h) */
	const char *to;      /* which node gets it, such as "n1" or "n2- by account" (call_target.h); NULL: any */
	int not_leader;      /* the error with which a follower refuses it, so that its client tries the others; or 0 */
	const char *example; /* the fields that its example needs: "from=$value to=+" (request_examples.h); or NULL */
};

enum call_use {
	CALL_READS = 1,       /* it changes nothing, so it accepts GET and may be repeated at another node */
	CALL_WRITES = 2,      /* it may change something */
	CALL_PRIVATE = 4,     /* visitors cannot send it, as when it changes the membership or the configuration */
	CALL_FIRST = 8,       /* of several writes or reads, the one to show first */
	CALL_NOT_POLLED = 16, /* a read that says little about the node's state, so the page does not repeat it */
	CALL_ONCE = 32,       /* each node takes it once, so a cluster that has been set up offers no example of it */
	CALL_GUESSED = 64     /* only its name suggests that it reads, so it accepts GET but is never repeated */
};

/* --- a day: how a test plays. All zero: 4 clients, 120 requests, fair weather --- */
enum { ANY_NODE = -1, OWN_NODE = -2, ALL_NODES = -3 };
struct day {
	int clients;         /* -1: nobody asks */
	int node;            /* whom they ask; ANY_NODE: by chance; OWN_NODE: client 1 asks n1, client 2 asks n2, ...
	                      * ALL_NODES: they ask everybody, and take the answer that more than a third gives (voices.h) */
	int at_once;         /* before all others so many clients ask one thing each, at one instant */
	double rate;         /* requests a second of all together; 0: one after another */
	int64_t count, ms;   /* so many, or for so long */
	const char *const *asks; /* these bodies, one after another and again, ended by NULL; or NULL: as the part says */
	int64_t answer_ms;   /* an answer that comes later is none; 0: 5,000, and in a storm as the seed says */
	const char *weather; /* weather.h: "loss nodes > nodes 10%; 2s kill n? for 1s; kill n1 at every step of transfer" */
	int64_t linger_ms;   /* so long the weather stays after the last request: what follows that one is lost, too */
	bool garbage;        /* odd requests beside the others */
	unsigned answered;   /* percent of the requests that must be answered */
	double per_request;  /* messages between nodes for each request at most; 0: no bound */
	double per_node_s;   /* messages that a node sends in a second at most; 0: no bound */
	int64_t median_ms, slowest_ms; /* until what one node was given is known to all (kit.h, need_soon); 0: no bound */
};

/* --- a part: one idea of a lab. Its tests are named after it: `count`, `count-restart` --- */
struct part {
	const char *id, *title;
	/* For tests that are days: */
	void (*begin)(struct play *); /* before the first request; or NULL */
	/* What a client asks: fills in the operation and writes its body, as workload's next. op->node is set. */
	void (*next)(struct play *, struct op *, struct rng *, struct buf *body, void *);
	int64_t (*again)(struct play *, struct op *, void *); /* workload's; or NULL */
	/* Looks at each request when it has ended: at what one answer alone can show. Its keys are there. Or NULL. */
	void (*each)(struct play *, const struct op *);
	/* asked of every node that is up, all the time; it is no request of the history's clients; or NULL */
	const char *poll;
	int64_t poll_ms;     /* 0: 100 */
	/* The quiet phase, in which nobody asks and nothing is broken, ends when this says of every node's answer to the poll
	 * that it shows all that it must in the end; NULL: it has its full length. */
	bool (*is_whole)(struct play *, const struct op *poll);
	int64_t settle_ms;   /* its length; 0: 1,000 */
	const char *last;    /* asked of every node that `day.node` names when all is mended; it must be answered; or NULL */
	/* what to look at when a request has no answer; or NULL */
	const char *(*unanswered)(struct play *, const struct op *);
	void (*judge)(struct play *); /* states the rules (kit.h), the strongest first: the first one that is broken speaks */
};

/* --- clock and disk faults (stages/manual/faults.md). A test has none unless it asks for them --- */

/* Each node's clock goes wrong at random within these bounds, from the start until play_calm. */
struct clock_bounds {
	int64_t skew_ms;      /* a wall clock jumps, and stays this close to true time; 0: it never jumps */
	double drift_percent; /* both clocks run this much fast or slow, at most 50 */
};

/* Any of these gives each node a simulated disk. The test then needs sim, and play_steps_are_exact is false. */
enum {
	DISK_FAULTS = 1, /* only the faults that the test injects itself */
	POWER_LOSS = 2,  /* every kill is a power loss: in a schedule, a storm, a nemesis or a play */
	BIT_FLIPS = 4,   /* one node, chosen by the seed, has a bit flipped at half of its crashes */
	KILL_THEN_POWER_LOSS = 8, /* a storm may follow a plain kill and a restart with a power loss */
};

/* --- swarm testing (swarm.h): what each seed of `storm` may draw. All zero: every fault, the test's own size --- */
enum swarm_fault {
	SWARM_LOSS = 1, SWARM_DUPLICATE = 2, SWARM_REORDER = 4, SWARM_DELAY = 8, SWARM_PARTITION = 16, SWARM_PAUSE = 32,
	SWARM_CRASH = 64, SWARM_ALL = 127
};
struct swarm_bounds {
	int min_nodes, max_nodes; /* 0: the test's own number */
	unsigned without;         /* enum swarm_fault: kinds that the lesson's fault model excludes */
	int64_t longest_ms;       /* of the one long outage; 0: a minute */
	bool no_backoff;          /* the lesson fixes the retry period, so recovery takes no longer after a long outage */
	/* Other rows, for parts with their own workload or fault model; ended by { 0 }. Half of the seeds run one of them.
	 * A variant has its own bounds, id and title, and no points. */
	const struct test *variants;
	/* Further rows of that kind, which only `dlab explore` runs. It can use a row whose faults come from a storm
	 * (storm.h), and injects single faults instead. A row that injects its own needs a counterpart here. */
	const struct test *explored;
	/* For `dlab explore`: whether the node may crash now. NULL: as `without` and the kind of storm say. */
	bool (*may_crash)(struct play *, int node);
	/* For `dlab explore`: crashes the node, which stays down until the lab starts it. NULL: dlab kills and restarts it. */
	void (*crash)(struct play *, int node);
};

struct test {
	const char *id;      /* "one-node"; unique in its lab */
	const char *title;   /* "answers one echo" */
	unsigned points;     /* those of a lab add up to 100 */
	enum test_kind kind;
	unsigned storms;     /* the default number of seeds of a randomized fault test (storm.h); 0: one */
	int nodes;
	int64_t limit_ms;    /* of the run's clock, after the last init_ok; 0: LAB_LIMIT_MS */
	void (*play)(struct play *);  /* NULL: the test is its phases, or else its day */
	void (*check)(struct play *); /* or NULL */
	unsigned needs;
	struct network network;       /* links when no fault is on; all zero: LAB_NETWORK */
	const char *config;           /* JSON object that nodes are told (DLAB_CONFIG), or NULL */
	const struct part *part;      /* NULL: the lab has no parts */
	const char *script;           /* for a play that reads one (scene.h) */
	struct day day;
	struct treason treason;       /* whose messages are altered on their way out, and how (lie.h) */
	bool rough_clock;             /* the nodes' clock ticks every 16 ms, and begins anew when they start (not on docker) */
	struct clock_bounds clocks;
	unsigned disk;                /* DISK_FAULTS, POWER_LOSS, BIT_FLIPS, KILL_THEN_POWER_LOSS */
	struct swarm_bounds swarm;
	bool large_messages;          /* sim, proc: a line may have LARGE_LINE_MAX_BYTES, and a node may send more often */
	bool etcd;                    /* nodes can use the service etcd (etcd_service.h) */
	const struct test_phase *phases; /* PHASES(...) of phase.h; NULL: the test has a single situation */
	const struct test_mark *marks;   /* MARKS(...) of mark.h; or NULL */
};

enum { DEFAULT_STORMS = 500 };
/* The last test of most labs: a play, or a day, with a storm (storm.h). STORMS_OF(100) has another number of runs. */
#define STORMS_OF(n) .id = "storm", .title = "many short runs with random faults", .storms = (n), .needs = MAY_MISS
#define STORMS STORMS_OF(DEFAULT_STORMS)

enum { LAB_LIMIT_MS = 120000 };

enum lab_kind { LAB_LINES, LAB_SOCKETS };

/* A shared check names a property, and the lab says which rule of its lesson that is (claims.h). */
struct property_rule {
	const char *property;
	int lesson_rule;
	const char *where; /* a part, a test or "test/phase"; NULL: the whole lab */
};

struct lab {
	const char *id, *title;
	int stage; /* 1..9 */
	enum lab_kind kind;
	const struct test *tests;         /* ended by one without id */
	/* The tests of one optional part, or NULL. They have no points, and run only when they are named. */
	const struct test *optional;
	const struct call *calls;         /* ended by one without `ask`; or NULL */
	/* Called for every event as it is traced, or NULL: invariants that stop the run at the first broken one. */
	void (*watch)(struct play *, const struct event *);
	const char *sim_note; /* printed after the tests have run on sim; or NULL */
	bool docker; /* ignored: every lab runs on Docker */
	bool pages;  /* lin-kv holds a long text (services.h), the same for the judge: play_page */
	bool watches_startup; /* `watch` also gets the events from before all nodes were ready */
	const struct lab_picture *picture; /* how its runs are drawn (lab_picture.h); NULL: the default */
	const struct property_rule *rules; /* LESSON_RULES(...) of claims.h; or NULL */
	const struct live_check *live;     /* LIVE_CHECKS(...) of live_check.h; NULL: a live run checks nothing */
	const struct live_setup *live_setup; /* LIVE_SETUP(...) of live_setup.h; NULL: it follows from the tests */
	const struct page_request *page;     /* LAB_PAGE(...) of lab_page.h; NULL: its page uses the requests' names */
	const char *correct_patterns; /* the advisers' patterns (advisers.c) that its correct nodes show too; or NULL */
	const char *node_names;       /* "web,db" (node_names.h); NULL if the nodes are numbered */
};

/* 1 ms, exponential: what a test gets when it says nothing. */
extern const struct network LAB_NETWORK;

/* --- the world --- */
const struct lab *play_lab(const struct play *);
const struct test *play_test(const struct play *);
int play_nodes(const struct play *);
int64_t play_now(const struct play *);      /* ns since the run began */
int64_t play_elapsed_ms(const struct play *); /* since the last init_ok of the start */
struct rng *play_rng(struct play *);        /* the lab's own stream; follows from the seed */
uint64_t play_seed(const struct play *);
/* False where the machine's load shows in the run's clock: a bound on time that is no time-out then only informs. */
bool play_time_is_exact(const struct play *);
/* True where a node does all that a message asks for before it is given the next one: on sim, when it says done. Else
 * nobody can tell what it did because of which message, nor when it has finished. */
bool play_steps_are_exact(const struct play *);
/* True where dlab delivers each message, and so can hold or lose one. Every trace is in causal order. */
bool play_order_is_exact(const struct play *);
/* A page of the text that lin-kv holds; in the run's arena. */
struct slice play_page(struct play *, int64_t page);
struct arena *play_arena(struct play *);    /* lives as long as the run */
const struct trace *play_trace(const struct play *);
const struct history *play_history(const struct play *);
const struct lanes *play_lanes(const struct play *);
const char *play_node_name(const struct play *, int node);
/* The nodes in whose place the lab speaks. What they say proves nothing about the learner's program. */
lane_set play_traitors(const struct play *);
void *play_data(struct play *);             /* the lab's own, for watch; NULL until set */
void play_set_data(struct play *, void *);

/* --- time --- */
void play_for(struct play *, int64_t ms);
typedef bool (*play_cond)(struct play *, void *arg);
/* Goes on until the condition holds (it is asked after every event) or limit_ms have passed; says which. */
bool play_until(struct play *, play_cond, void *arg, int64_t limit_ms);
/* Calls fn in `ms` from now, while the play goes on inside another verb. */
void play_at(struct play *, int64_t ms, void (*fn)(struct play *, void *arg), void *arg);

/* --- asking --- */
/* Sends a request (a JSON object without msg_id, printf style) from client 0 and waits for the answer, 5 s at most. */
const struct op *play_ask(struct play *, int node, const char *fmt, ...) PRINTF_LIKE(3, 4);
/* Sends it from a client that is free, and does not wait. */
struct op *play_send(struct play *, int node, const char *fmt, ...) PRINTF_LIKE(3, 4);
/* As play_send, with a body that is in the run's arena (or static), from a given client (-1: one that is free). The
 * node may be ALL_NODES. */
struct op *play_send_body(struct play *, int client, int node, struct slice body, int64_t timeout_ms);
/* How many more requests can be pending. Sending one when no client is free ends the run without a verdict. */
int play_free_clients(const struct play *);
/* Sends a body, static or in the run's arena, and expects nothing: for garbage. It is no operation and gets no
 * msg_id. */
void play_throw(struct play *, int node, struct slice body);
/* For an answer to nothing: no node has asked so often. (A small number might be that of a request that is under way,
 * and a correct node would take the garbage for its answer.) It has a number itself: a reply to that one tells who
 * answers answers. */
#define TO_NOTHING "\"in_reply_to\":900000000000001,\"msg_id\":900000000000002"
/* Waits until the operation has ended, its time-out at most. */
void play_wait(struct play *, const struct op *);
/* Answer as a document, NULL when there is none or it is of another type than "<request's type>_ok".
 * Freed by the run. */
const json_t *play_answer(struct play *, const struct op *);
/* Any body as a document (field_document); freed by the run. NULL when it is no JSON. */
const json_t *play_json(struct play *, struct slice);
/* The answer, or a failed test with a sentence about why there is none ("n2 did not answer echo within 5 s"). */
const json_t *play_need_answer(struct play *, const struct op *);

/* --- many clients --- */
struct workload {
	int clients;          /* each has one operation at a time; client numbers from first_client */
	int first_client;     /* 1 by default (0 counts as 1): client 0 is play_ask's */
	int64_t duration_ms;  /* new operations begin within it */
	int64_t count;        /* or until so many were begun; 0: no bound */
	double rate;          /* operations a second of all clients together (Poisson); 0: one after another */
	bool keeps_rate;      /* the time that an operation takes counts towards the pause after it */
	int64_t timeout_ms;   /* 0: 5,000 */
	/* Fills f, node, key, value, extra, data of an operation and writes its body. Draws chance from rng only. */
	void (*next)(struct play *, struct op *, struct rng *rng, struct buf *body, void *arg);
	/* Called when an operation has ended; may be NULL. Sets op->result and the like. */
	void (*done)(struct play *, struct op *, void *arg);
	/* NULL: an operation is one request. Else it is called when a request has ended, and says in how many ms the client
	 * asks again for the same operation (`next` is called with op->before set, and draws no chance), or -1: it is over. */
	int64_t (*again)(struct play *, struct op *, void *arg);
	void *arg;
	bool until_struck;    /* or until the weather has struck at every step (weather.h) */
	const bool *stop;     /* when this is true, it ends at once; or NULL */
};
/* Runs it to its end: until all operations have ended. Faults set with play_at or play_nemesis happen meanwhile. */
void play_workload(struct play *, const struct workload *);
/* Starts it and returns; play_workload_wait waits for all that were started. */
void play_workload_start(struct play *, const struct workload *);
void play_workload_wait(struct play *);

/* --- faults; each is recorded, can be left out by shrink, and must have an effect --- */
void play_fault(struct play *, struct fault);
/* Both: replaces the partition that is there. */
bool play_partition(struct play *, const struct partition *); /* false: shrink has left it out */
void play_cut_off(struct play *, lane_set part);       /* part | rest, both ways */
void play_cut_one_way(struct play *, lane_set from, lane_set to);
void play_loss(struct play *, uint32_t percent);       /* all links */
void play_duplicate(struct play *, uint32_t percent);
void play_reorder(struct play *, uint32_t percent);
void play_latency(struct play *, lane_set from, lane_set to, int64_t mean_ms, int64_t jitter_ms, enum fault_dist);
/* Each cut replaces the one before. */
enum cut_kind {
	CUT_NOTHING, /* heals */
	CUT_HALVES, CUT_RING,
	CUT_ODDLY,   /* a bridge, a ring, or one node that hears and is not heard */
	CUT_ALL_NODES, CUT_ALL_AND_SERVICES /* everybody is alone; with services or without */
};
void play_cut(struct play *, enum cut_kind);
/* Every link as the test's network says; cuts, loss, delay are gone. Nodes stay as they are. */
void play_heal(struct play *);
void play_kill(struct play *, int node);               /* SIGKILL */
void play_power_loss(struct play *, int node);         /* needs test.disk; the node may be down already */
void play_start(struct play *, int node);              /* after a kill; waits until it has answered init */
void play_pause(struct play *, int node);
void play_resume(struct play *, int node);
bool play_is_up(const struct play *, int node);
/* Shrink has left out a cut, a kill or a pause: what follows from that is not to be demanded. */
bool play_is_partial(const struct play *);
/* Waits for an answer to init of every node that was started; fails the test with a sentence otherwise. */
void play_ready(struct play *);

/* A seeded schedule beside a workload: every `every_ms` (+-50 %) one of `kinds` for `hold_ms`, then undone. */
enum nemesis_kind {
	NEMESIS_HALVES = 1, NEMESIS_ISOLATE = 2, NEMESIS_BRIDGE = 4, NEMESIS_RING = 8, NEMESIS_ONE_WAY = 16,
	NEMESIS_KILL = 32, NEMESIS_PAUSE = 64, NEMESIS_LOSS = 128, NEMESIS_LATENCY = 256, NEMESIS_SWIZZLE = 512,
	/* Whoever has the role at that time (the leader, say); by chance while nobody has it. */
	NEMESIS_KILL_ROLE = 1024, NEMESIS_ISOLATE_ROLE = 2048
};
struct nemesis {
	unsigned kinds;
	int64_t every_ms, hold_ms;
	int64_t duration_ms; /* the last one is undone by then */
	lane_set spare;      /* nodes that are never killed or paused */
	int (*role)(struct play *); /* who has it; -1: nobody. For the kinds _ROLE */
};
/* Starts it and returns; at the end everything is healed and every node is up again. */
void play_nemesis(struct play *, const struct nemesis *);
/* Heals, resumes and restarts everything, corrects the clocks, stops the nemesis. */
void play_calm(struct play *);

/* --- judging --- */
/* Only a safety violation can cap a score: a wrong result, or a broken invariant that protects one. Formats, reports,
 * budgets and missing replies are not safety. Every built-in check declares its kind (finding_kind.h). */
enum finding_kind { FINDING_UNDECLARED, FINDING_OTHER, FINDING_SAFETY, FINDING_LIVENESS, FINDING_COST, FINDING_NODE };
struct finding {
	const char *rule;     /* short and fixed: what shrink compares. "every node has every value" */
	const char *source;   /* where the rule comes from: "Raft (extended version), section 5.4.1"; or NULL */
	const char *expected; /* a sentence part; from the run's arena */
	const char *seen;     /* likewise */
	const char *hint;     /* what to look at next; or NULL */
	lane_set nodes;       /* whom it is about */
	int64_t t_ns;         /* when; 0: now */
	uint64_t evidence[10];/* places in the trace that prove it, in order; 0: none */
	enum finding_kind kind;
	/* claims.h: */
	int lesson_rule;      /* the number of the lesson's rule that is broken; or, if that depends on the lab or the test, */
	const char *property; /* the name under which the lab's `rules` has it */
	struct finding_subject subject;
	struct finding_claim claims[FINDING_CLAIMS_MAX];
};
_Noreturn void play_fail(struct play *, const struct finding *);
/* Each way to fail a test is also a macro, which records the check's place in the source. Returns the play. */
struct play *play_check_at(struct play *, const char *file, int line);
#define CHECK_HERE(p) play_check_at((p), __FILE__, __LINE__)
#define play_fail(p, ...) play_fail(CHECK_HERE(p), __VA_ARGS__)
/* Sugar: FAIL(p, .rule = "...", .expected = "...", .seen = play_text(p, "... %d", x)); */
#define FAIL(p, ...) play_fail((p), &(struct finding){ __VA_ARGS__ })
/* The checker ran out of time or memory: no verdict, and no score (no_verdict.h). */
_Noreturn void play_unknown(struct play *, const char *why);
/* printf into the run's arena. */
const char *play_text(struct play *, const char *fmt, ...) PRINTF_LIKE(2, 3);
/* What a node wrote, for a sentence: what is long is cut and ends in "..."; in the run's arena. */
const char *play_quote(struct play *, struct slice);
/* A remark in the trace: "quiet phase". */
void play_note(struct play *, const char *fmt, ...) PRINTF_LIKE(2, 3);
/* Shown with the verdict, pass or fail: "messages per operation", 12.4, "<= 20". */
void play_measure(struct play *, const char *what, double value, const char *unit, const char *bound);

/* --- measuring (measure.c) --- */
struct traffic {
	uint64_t server_messages; /* SENDs between nodes, and between nodes and services */
	uint64_t server_bytes;    /* of their bodies */
	uint64_t client_messages; /* CALLs and REPLYs */
};
/* Between two times, from <= t < to. */
struct traffic measure_traffic(const struct play *, int64_t from_ns, int64_t to_ns);
/* Bytes of the bodies that some nodes and services sent to others in the whole run. */
uint64_t measure_bytes(const struct play *, lane_set from, lane_set to);
/* Bytes in the node's data folder; -1 where the fabric cannot know. */
int64_t play_storage_bytes(const struct play *, int node);
/* The q quantile (0..1) of n numbers, which are sorted in place: sorted[min(n-1, floor(q*n))]. */
int64_t measure_quantile(int64_t *numbers, size_t n, double q);

#endif

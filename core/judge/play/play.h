/* play.h - the inside of a running test: what run.c, play.c, workload.c, nemesis.c and sock.c share. Not for labs.
 *
 *   STARTING --all ready--> PLAYING --play returned--> CHECKING --> over
 *        `------------ play_fail, a broken invariant, a limit, the world: longjmp ---------^
 *
 * Straight-line judges need a way out of any depth: play_fail stores the finding and jumps to run.c. Nothing that
 * a verb holds may need freeing: it is in the arena, or in a list here. */
#ifndef DLAB_PLAY_H
#define DLAB_PLAY_H

#include <setjmp.h>

#include "fabric/fabric.h"
#include "judge/lab/lab.h"
#include "services/services.h"
#include "trace/proto.h"
#include "trace/store/store.h"
#include "verdict/explanation.h"
#include "vtime/turns.h"
#include "run.h"
#include "sock.h"

struct agenda_item {
	int64_t t_ns;
	uint64_t order;
	void (*fn)(struct play *, void *arg);
	void *arg;
};

struct play_node {
	bool up, ready, paused;
	bool killed;             /* by the lab, and its end is not yet told */
	bool may_end;            /* by itself: it got a signal */
	int64_t exit_status;     /* -1: has not ended by itself */
	int64_t second;          /* of the run's clock: in it, so many messages have left the node */
	unsigned sends;
	uint64_t extra_sends;    /* allowed in that second for the load that the test caused (send_limit.c) */
	struct local_clock clock; /* as the clock faults have left it */
	const char *init_remark; /* what was wrong with its answer to init; arena or static; NULL: nothing */
};

struct client {
	struct op *op;        /* what it waits for; NULL: free */
	int64_t awaited;      /* msg_id of that request */
	int64_t msg_id;       /* given so far */
	int64_t deadline_ns;  /* of op */
	bool watched;         /* a place on the agenda looks at the deadline */
	bool reserved;        /* belongs to a workload */
	struct voices *voices;/* of a client that asks all nodes (voices.h); in the run's arena; or NULL */
	void (*ended)(struct play *, struct op *, void *arg); /* told of each operation that has ended; or NULL */
	void *arg;
};

/* One way in which faults can touch messages, for the rule that a fault must have an effect. */
struct bites {
	uint64_t ordered, cut, lost, doubled;
	bool asked_cut, asked_loss, asked_dup;
};

/* So long a client waits for an answer, where nothing else is said. */
enum { ANSWER_MS = 5000 };

enum play_phase { PLAY_STARTING, PLAY_PLAYING, PLAY_CHECKING, PLAY_OVER };

/* What the explanation needs of the finding that failed the test. */
struct failure {
	lane_set accused;
	int64_t t_ns; /* as the check gave it; 0: the end of the run */
	struct finding_data data;
};

/* Sees a finding before it ends the run, and can prevent that by not returning. */
typedef void finding_handler(struct play *, enum verdict, const struct finding *);

struct play {
	const struct run_spec *spec; /* borrowed */
	const struct lab *lab;
	const struct test *test;
	struct result *result;
	enum play_phase phase;
	uint64_t watched; /* the last event that the lab's `watch` has had */
	struct lanes lanes;
	const struct lanes *written_lanes; /* in the arena; NULL: not made */
	struct arena arena;
	struct trace *trace;
	struct history *history;
	struct services *services;
	struct etcd_service *etcd; /* in the arena; NULL: none (etcd_service.c) */
	const struct fabric_ops *ops;
	struct fabric *fabric;
	struct cluster cluster;
	enum manner manner;        /* cluster.manner, where nobody keeps it from run to run */
	struct turns turns;        /* likewise */
	struct rng rng;
	int64_t t0_ns;           /* when the last node of the start had answered init */
	int64_t real_began_ns;
	bool settled;            /* the nodes had their moment of real time before a request was given up */
	unsigned looks;          /* at the limits, so far */
	jmp_buf stop;
	struct err err;          /* the world's failure */
	struct agenda_item *agenda; /* owned; binary heap */
	size_t agenda_n, agenda_cap;
	uint64_t agenda_order;
	struct client client[CLIENTS_MAX];
	struct play_node node[NODES_MAX];
	json_t **docs;           /* owned */
	size_t docs_n, docs_cap;
	uint32_t streams[SKIP_STREAMS]; /* of what can be left out: how many there were of each stream */
	uint32_t ordinals;       /* and of all */
	bool nemesis_acts;       /* the faults of now are the nemesis's */
	bool holds_messages;     /* FAULT_HOLD was injected since the last play_release_held */
	bool clocks_are_calm;    /* the random clock faults have ended (machine_faults.c) */
	bool test_is_abandoned;  /* play_abandon_test */
	bool unjudged;           /* no verdict: a play that a person drives */
	finding_handler *on_finding;  /* or NULL */
	struct monitor *monitor;      /* in the run's arena; NULL: no live checks (monitor.h) */
	struct test_fork *fork;       /* likewise (test_fork.h) */
	struct history *fork_history; /* owned; the requests of a fork's user; or NULL */
	struct full_trace *full_trace; /* NULL while every event is recorded (full_trace.h) */
	struct bites bites;
	lane_set thrown;         /* nodes that got garbage */
	struct workload_run *workloads;
	struct buf body;         /* owned; the request that is being made, without its msg_id */
	struct nemesis_run *nemesis;
	struct weather *weather; /* in the run's arena; NULL: none (weather.c) */
	struct storm *storm;     /* likewise (storm.c) */
	struct swarm *swarm;     /* likewise (swarm.h) */
	struct storm_clock *storm_clock; /* likewise (storm_clock.c) */
	struct follow_up *follow_up; /* likewise (follow_up.c) */
	struct search_run *search; /* likewise (search_run.c) */
	void (*happened)(struct play *, const struct event *); /* the weather's: told of every event; or NULL */
	struct day_run *day;     /* in the run's arena; NULL: none (day.c) */
	struct costs *costs;     /* likewise (costs.c) */
	struct replica_run *replicas; /* likewise (replicas.c) */
	struct scene *scene;     /* in the run's arena; NULL: none (scene.c) */
	const struct test_phase *test_phase;  /* static; the one that is running, or NULL (phase.c) */
	const struct scene_word *phase_words; /* borrowed; for the scripts of the phases */
	struct citation *citations; /* in the run's arena; the newest first (hint_conditions.c) */
	lane_set scripted;       /* nodes that the grader plays (inject.h) */
	lane_set slow;           /* the nodes that have a finite speed now (FAULT_SLOW) */
	bool was_slow;           /* some node has had one, so steps may have taken time */
	bool is_probing;         /* the faults that it injects now are a probe */
	struct counted_messages counted; /* play_cost_begins and need_few_messages */
	const struct event *late_reply; /* that the failure reports; or NULL */
	struct failure *failure; /* in the run's arena; NULL until the test fails */
	struct kv *kv;           /* likewise (kv_client.c) */
	struct partition cuts;   /* of the scene, and who is not in reach of the others by them; a heal ends both */
	lane_set apart;
	bool partial;            /* a cut, a kill or a pause of the play's own was left out */
	void *lab_data;
	struct past_run *past[2]; /* owned; by enum past; NULL until somebody asks (past.c) */
	struct socks *socks;     /* owned; NULL unless the lab opened connections */
	struct store *store;     /* the run's file, NULL: none */
	char *part_path;         /* owned; where it is written until the run has ended */
	int store_lock;          /* of a file that is written in its place; -1: none */
	unsigned lint_kinds[WARNING_KIND_COUNT]; /* per kind of lint: how often */
	const char *check_file;  /* static; with the line, the place of the check that is failing; or NULL */
	int check_line;
};

/* Handles what the fabric has, and the agenda, up to a time (which may have passed already). */
void play_pump(struct play *, int64_t until_ns);
/* Handles one thing. False when the time has come and there was nothing. */
bool play_pump_one(struct play *, int64_t until_ns);
/* The same, even in a fork. With `is_at_fork`, what the agenda has for that very time is left for later. */
bool play_advance(struct play *, int64_t until_ns, bool is_at_fork);
/* Appends an event of the harness's own; t_ns is set. */
uint64_t play_record(struct play *, struct event *);
/* Ends the run with the result that it has. */
_Noreturn void play_end(struct play *);
/* Fills in the result and the failure as play_fail does, but returns. */
void play_record_failure(struct play *, const struct finding *);
/* None of the test's code runs from now on. Its faults stay as they are, and its pending requests can still end. */
void play_abandon_test(struct play *);
/* Takes a place on the agenda at an absolute time. */
void play_agenda_add(struct play *, int64_t t_ns, void (*fn)(struct play *, void *), void *arg);
/* Gives a number to something of a stream that can be left out; true when this run leaves it out. */
bool play_skips(struct play *, int stream, uint32_t *ordinal);
/* Sends a body (a JSON object without msg_id) for a client that is free; sets the operation's f, request and times. */
void play_call(struct play *, struct op *, int client, struct slice body, int64_t timeout_ms);
/* The same as play_fault, but not to be left out by shrink and without a place in the list of faults. */
void play_fault_quietly(struct play *, const struct fault *);
/* Any fault, also of nodes, without waiting for what follows from it. shrinkable: shrink may leave it out. */
void play_strike(struct play *, const struct fault *, bool shrinkable);
/* Releases every held message. */
void play_release_held(struct play *);
/* Up to `most` clients that are waiting between two operations send their next request now. */
void play_workload_wake(struct play *, int most);
_Noreturn void play_stop_world(struct play *);
void past_free(struct play *);
/* Sends a service's message, which is in the run's arena, to a node. */
void play_service_reply(struct play *, int lane, int node, struct slice body);
/* The run takes ownership of the document, which may be NULL. Returns it. */
json_t *play_keep_json(struct play *, json_t *);
/* Frees all that play_json has read. */
void play_forget_json(struct play *);

/* --- search_run.c --- */
/* Starts the strategies, for a storm of `ms` whose seed has drawn a configuration (swarm.h). */
void search_begin(struct play *, int64_t ms, lane_set may_crash, int (*role)(struct play *));
/* These two do nothing unless a search is running. */
void search_see(struct play *, const struct event *);
void search_end(struct play *);

/* send_limit.c: counts a message that a node sent, and fails the test if the node floods the network. */
void send_limit_count(struct play *, const struct event *);
/* The messages of the whole run that the test's own requests and faults account for. */
uint64_t send_limit_excused(struct play *);

/* --- for sockets --- */
/* The fabric's dial. */
int play_dial(struct play *, int node, struct dialled *);
/* The run's place for its connections, NULL at first; run.c calls socks_free on it at the end. */
struct socks **play_socks(struct play *);

/* For names in a lab's tables: the first node is "n1" there, whatever it is called in this run (--first 0). */
const struct lanes *play_written_lanes(struct play *);

/* answers.c: how long the client waits for this reply. */
int64_t answer_limit_ns(const struct play *, const struct op *);

#endif

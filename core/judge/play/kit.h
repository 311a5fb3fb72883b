/* kit.h - the rules that labs judge by: each is one call, and a rule that is broken does not return. It says what was
 * expected and seen, in two facts with the events between them.
 *
 * A part's `judge` states its rules, the strongest first: the first one that is broken speaks. Nothing here knows a
 * lab.
 *
 * Two rules hold in every lab:
 *   Nothing travels but in messages: a value that a client gave to one node may be shown by another only when messages
 *   could have brought it (past.h, need_way).
 *   Reports are evidence, not truth: a claim stands on what others have said before it. */
#ifndef DLAB_KIT_H
#define DLAB_KIT_H

#include "judge/check/check_linear.h"
#include "judge/lab/lab.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "past.h"

/* --- days (day.c) --- */
/* Plays the day of the test, from the first request to the quiet phase, and judges it. */
void day_play(struct play *);
/* A request of the day's clients. */
bool op_is_request(const struct op *);
/* Asked by the poll of a part. */
bool op_is_poll(const struct op *);
/* It was asked, and is no poll: a request, or one that stands before or after them. */
bool op_counts(const struct op *);
/* The day came to its end. False: a request without an answer ended it; what must be so in the end cannot be judged. */
bool day_is_whole(const struct play *);
/* How long the quiet phase lasts at most. */
int64_t day_settle_ms(const struct play *);

/* --- every request is answered (answers.c) --- */
/* Percent of the requests have an answer: no error but those that the lab's calls name, and "not supported" to what no
 * call names. A request whose node was down or paused meanwhile is not counted. */
void need_answers(struct play *, unsigned percent);
/* The request that is asked last of all has one. */
void need_answer(struct play *, const struct op *);
/* It has ended without the answer that it is owed. */
bool op_is_owed(const struct play *, const struct op *);
/* Each node has sent something to another one. `expected` says what it is there for. */
void need_all_nodes(struct play *, const char *expected);
/* An answer has the keys that the lab's calls name. */
void need_keys(struct play *, const struct op *);
/* After a day with odd messages: n1 is asked each of the lab's requests without a key, or with an odd one, and answers
 * error 12. */
void need_odd_refused(struct play *);

/* --- costs: a figure and its bound; most 0: it only informs (answers.c) --- */
void need_at_most(struct play *, const char *what, double value, double most, const char *unit, const char *hint);

/* --- one order explains every answer (order.c) --- */
struct object {
	/* Reads a request and its answer into what the model knows; call, ret, client, result (1 done, 0 refused) and index
	 * are filled in. False: it says nothing. */
	bool (*take)(struct play *, const struct op *, struct lin_op *out);
	const struct lin_model *model;
	const char *key;      /* where a request names its key, if that is no number: "key"; or NULL */
	/* Rules with better words, judged first; or NULL. */
	void (*rules)(struct play *, const struct lin_op *, size_t n);
	int refusal;          /* an error code that is an answer: "too little money"; 0: none */
	enum lin_order order;
	bool allows_timeouts; /* else at least half of the operations must have a known outcome */
	const char *hint;
	/* A better hint, if the operations that contradict each other show signs of a cause; may return NULL. Or NULL. */
	const char *(*diagnose)(struct play *, const struct op *const *, size_t n);
};
void need_order(struct play *, const struct object *);

/* --- causes: what happened before has the smaller stamp (causes.c) --- */
struct causes {
	const char *key;      /* a whole number in messages between nodes, answers and reports: "time":7. A client that asks
	                       * with one plays a node */
	const char *hint;     /* NULL: it follows from the case (a receipt, a restart, no tick) */
	const char *send;     /* the request {to:text} by which clients make a node send something; or NULL */
	bool vector;          /* the key holds a number for each node, "time":{"n1":7,"n2":4}: then nothing that did not happen
	                       * before may be in it, either */
};
void need_causes(struct play *, const struct causes *);

/* --- a set that only grows, kept by several nodes (replicas.c) --- */
struct replicas {
	const char *add, *value; /* the request that gives a whole number, and its key: "broadcast", "message" */
	const char *read, *list; /* the one that shows what a node has, and the key of its answer: "read", "messages" */
};
/* In the end every node shows every value that was acknowledged. None shows what no client gave, or a value twice; none
 * takes back what it has shown; and what it shows could have come to it in messages. */
void need_alike(struct play *, const struct replicas *);
/* How long it takes from the moment when a value is known (acknowledged, or shown) until every node shows it; the
 * test's day has the bounds. */
void need_soon(struct play *, const struct replicas *);
/* For a part's is_whole: the answer shows every value that was acknowledged. */
bool shows_all(struct play *, const struct replicas *, const struct op *read);

/* --- one value on several replicas: a write takes the place of what its replica knows (siblings.c) --- */
/* Writes of which neither could know the other are in conflict, and a read shows them all; none goes for another reason
 * than a write that may have known it. In the end every replica shows the same. Values are whole numbers, each given
 * once; `add` is the request that writes. */
void need_siblings(struct play *, const struct replicas *);

/* --- everybody is told the same: a room where people talk, a log that is copied (deliveries.c) --- */
enum telling {
	TOLD_ALL,             /* in any order, which does not change any more */
	TOLD_CAUSES_FIRST,    /* and no effect before its cause: what its node had shown, or confirmed, before it was given */
	TOLD_IN_ONE_ORDER     /* and everybody in the same order */
};
struct deliveries {
	const char *give, *value; /* the request that gives something, and its key: "say", "text". The same may
	                           * be given several times */
	const char *read, *list;  /* the one that shows what a node has been told, in that order: "read", "texts" */
	enum telling telling;
};
/* Nothing is lost, invented, doubled or taken back. An answer to `give` says that it stands in the list of that node.
 * In the end everybody has everything that was answered, or that anybody has shown. */
void need_deliveries(struct play *, const struct deliveries *);

/* --- by which message a value travels (carried.c) --- */
/* The next event of a kind (SEND, RECV, DROP), from a place on, of a message to one of the nodes `to` that has the
 * number in it; 0: none. */
uint64_t next_carrier(struct play *, int kind, uint64_t from, int64_t value, lane_set to);

/* --- never the same value twice: ids, fencing tokens, sequence numbers (distinct.c) --- */
struct distinct {
	const char *request;  /* "generate" */
	const char *key;      /* of its answer; it also names the thing in sentences: "id" */
};
void need_distinct(struct play *, const struct distinct *);

/* --- nothing travels but in messages (causes.c) --- */
/* What a client gave at place `given` is shown at place `shown`: messages between nodes could have brought it. `what`
 * is for the sentence: "the value 105". */
void need_way(struct play *, uint64_t given, uint64_t shown, const char *what);

/* --- one at a time: who has a lock, a lease, a shard (holders.c) --- */
struct hold {
	const char *who;
	uint64_t from, to;    /* places in the trace; to 0: has it still */
	const struct op *op;  /* the request that got it; or NULL */
};
/* Clients that ask `lock`, keep what they got for 20 ms, and ask `unlock`: a part's next and again. */
void clients_take(struct play *, struct op *, struct rng *, struct buf *body, void *);
int64_t clients_give_back(struct play *, struct op *, void *);
/* What they had, in the order in which they got it; in the run's arena. Returns how many. */
size_t clients_holds(struct play *, struct hold **);
void need_one_holder(struct play *, const struct hold *, size_t n, const char *what, const char *hint);

/* --- messages are signed (signed.c) --- */
/* Nodes have sent such a message to one another. */
void need_sent(struct play *, const char *type);
/* All that nodes sent of that type is signed as the test's treason says (core/fabric/traitor.h). */
void need_signed(struct play *, const char *type);
/* The same, of messages that a node may pass on: the signature is the sender's, or another node's. */
void need_signed_by_any(struct play *, const char *type);

/* --- views: who believes whom to live, as answers say, and who did (views.c) --- */
struct views {
	const char *alive;     /* the key of an answer that lists them: "alive" */
	const char *suspected; /* and of one with those among them that are doubted; or NULL */
	int64_t dead_ms;       /* who is gone, or cut off, is on nobody's list after that */
	int64_t back_ms;       /* who can be reached again is on every list after that */
	int64_t silent_ms;     /* who is silent for less than this is not given up; 0: nothing is said of it */
	int64_t left_ms;       /* who leaves, and says so, is missed that soon; 0: as the dead */
	int64_t period_ms;     /* the unit of figures; 0: a second */
	const char *join, *leave; /* requests by which nodes come and go; or NULL */
	lane_set members;      /* who belongs to them in the beginning; 0: all */
	bool no_doubts;        /* nobody who can be reached by way of others is even suspected (where time is exact) */
	bool in_the_end;       /* only the lists count that nodes give when all is mended */
};
void need_views(struct play *, const struct views *);

/* --- many machines work (output.c, spread.c) --- */
struct output {
	const char *key;      /* of the answer: an object that has a result for each name */
	const json_t *right;  /* what one machine finds */
	const char *what;     /* such a name, in sentences: "word" */
	/* hints, for a name that should not be there, for one that is missing, for a wrong result; for one that is too great
	 * or too long; and for a list that is right but for its order */
	const char *if_odd, *if_missing, *if_wrong, *if_more, *if_mixed;
};
/* The output is that of one machine. */
void need_output(struct play *, const struct op *, const struct output *);
/* No node makes more than so many percent of the requests to services, and several make them at the same time. `what`
 * is for sentences: "pages read". */
void need_spread(struct play *, unsigned most, const char *what);

/* --- words (words.c) --- */
/* A finding about operations: whom it is about, when, and the evidence follow from them.
 * FAIL_OPS(p, OPS(a, b), .rule = "...", .expected = "...", .seen = ...); */
#define OPS(...) (const struct op *const[]){ __VA_ARGS__ }, \
	sizeof((const struct op *const[]){ __VA_ARGS__ }) / sizeof(struct op *)
#define FAIL_OPS(p, ops, ...) play_fail_ops((p), ops, (struct finding){ __VA_ARGS__ })
_Noreturn void play_fail_ops(struct play *, const struct op *const *, size_t n, struct finding);
#define play_fail_ops(p, ...) play_fail_ops(CHECK_HERE(p), __VA_ARGS__)
/* Keeps the evidence in order. If it is full, the earliest event makes room: the latest completes the violation. */
void finding_add_evidence(struct finding *, uint64_t seq);
/* "1.640 s" */
const char *say_time(struct play *, int64_t t_ns);
/* "250 ms", "1.5 s" */
const char *say_duration_ms(struct play *, int64_t ms);
/* "n2 sent ack to n1 at 0.120 s" */
const char *say_event(struct play *, uint64_t seq);
/* "n2 answered {...} at 0.120 s", "n2 did not answer transfer within 5.0 s" */
const char *say_answer(struct play *, const struct op *);
/* The first time that the lab killed a node in that part of the trace: "; n1 was killed at 0.120 s: it had just
 * received ack from n3 and sent note to n2 (lost)", and its place; "" when it did not. */
const char *say_crash(struct play *, uint64_t from, uint64_t until, uint64_t *kill);
/* Where a message arrived or was lost, by the place where it was sent; NULL: it is under way. */
const struct event *message_end(struct play *, uint64_t sent);
/* The last event of a kind before a place; 0: none. src, dst LANE_NONE: any. */
uint64_t last_event(struct play *, int kind, int src, int dst, uint64_t before);

#endif

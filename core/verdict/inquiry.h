/* inquiry.h - what the parts of an explanation share while it is being made. Only for this folder.
 *
 * Each part states facts, and nominates events for the story. Strings that these functions return are in the arena. */
#ifndef DLAB_INQUIRY_H
#define DLAB_INQUIRY_H

#include "explanation.h"

/* The story takes the events of the highest rank. */
enum rank { RANK_NONE, RANK_CONTEXT, RANK_CHANGE, RANK_CAUSE, RANK_TRAIL, RANK_TRIGGER, RANK_EVIDENCE, RANK_CLAIM };

struct inquiry {
	const struct failed_run *run;
	const struct trace *trace;
	const struct lanes *lanes;
	struct arena arena;
	int64_t t_ns;        /* of the failure; for an unanswered request, when its client gave up */
	uint64_t until;      /* the last event that belongs to the failure */
	lane_set accused;    /* nodes only */
	lane_set suspects;   /* the nodes of the wrong claims, or else of the symptom */
	lane_set silent;     /* the suspects whose wrong claim has no event */
	lane_set involved;   /* the nodes with a claim, and those that the paths between the claims pass */
	uint8_t *rank;       /* by seq */
	uint32_t *fate;      /* by the seq of a SEND: its first arrival up to `until`, or else its loss; 0: in flight */
	struct slice focus;  /* the value that is followed; an abridged body keeps it visible */
	bool focus_travels;  /* messages between nodes have that value as text */
	uint8_t *depth;      /* by seq: 1 for the origin and the claims' requests, and one more for each message since */
	/* How messages refer to the subject (subject_match.c). Each may be empty. */
	const char *noun;
	struct slice name, alias_key, alias;
	const struct finding_claim *claims;
	size_t claims_n;
	/* Any of these may be NULL. The events of claims count as evidence. */
	const struct event *origin;  /* of the subject */
	const struct event *first;   /* the origin or the first evidence, whichever is earlier */
	const struct event *symptom; /* the last evidence up to the failure */
	const struct event *culprit; /* the event of the last wrong claim, or else the symptom */
	const struct event *decisive;     /* of the step in which the failure most likely began */
	const struct event *last_arrival; /* of a message about the subject, before the wrong output of its receiver */
	const struct event *recovery;     /* the first input after a crash between the right and the wrong output */
	const struct event *arrival; /* of a missing value at the node that lacks it, or else at one that dropped it */
	const struct event *query, *response; /* with which a waiting node asked about the subject */
	const struct event *outcome; /* a later message of the response's type and sender that says something else */
	bool shows_crash;
	json_t *facts, *conclusions; /* owned */
};

void inquiry_init(struct inquiry *, const struct failed_run *);
void inquiry_done(struct inquiry *);
void inquiry_fact(struct inquiry *, const char *about, const char *fmt, ...) PRINTF_LIKE(3, 4);
/* One sentence for the short verdict. */
void inquiry_conclude(struct inquiry *, const char *about, int priority, const char *fmt, ...) PRINTF_LIKE(4, 5);
/* The event may be NULL. */
void inquiry_nominate(struct inquiry *, const struct event *, enum rank);
bool inquiry_is_evidence(const struct inquiry *, uint64_t seq);
/* The i'th event in a list of the advice, such as `diagnosed`; NULL after the last. */
const struct event *inquiry_listed(const struct inquiry *, const json_t *seqs, size_t i);
/* The advice cites it. */
bool inquiry_is_diagnosed(const struct inquiry *, const struct event *);
/* It is the event of a wrong claim. */
bool inquiry_is_wrong(const struct inquiry *, const struct event *);
/* The finding has no subject, and its wrong claim is only the message that exceeded a budget. */
bool inquiry_is_over_budget(const struct inquiry *);
/* The lane is a node, and in the set. */
bool inquiry_has(const struct inquiry *, lane_set, int lane);

/* The arrival, request, timer or start whose handler produced the event; of an arrival or loss, its SEND. Or NULL. */
const struct event *inquiry_cause(const struct inquiry *, const struct event *);
/* The input of the node's step that handled or produced the event; or NULL. */
const struct event *inquiry_step(const struct inquiry *, const struct event *);
/* Of the step with that input; or NULL. The first output comes after the input itself. */
const struct event *inquiry_next_output(const struct inquiry *, const struct event *input, const struct event *after);
const struct event *inquiry_first_sent(const struct inquiry *, const struct event *input);
/* The request that the event answers, other than init; or NULL. The event may be NULL. */
const struct event *inquiry_request(const struct inquiry *, const struct event *);
bool inquiry_is_startup(const struct inquiry *, const struct event *);
/* It is late, or a duplicate. */
bool inquiry_is_unusual_arrival(const struct inquiry *, const struct event *);
const struct event *inquiry_fate(const struct inquiry *, const struct event *sent);
/* The message took much longer than this network's usual latency. */
bool inquiry_is_late(const struct inquiry *, const struct event *sent, const struct event *arrival);
/* The last retransmission of a request in the whole run: the same body with the same id. It may be the event itself. */
const struct event *inquiry_last_retry(const struct inquiry *, const struct event *sent);
/* The operation that the event requests or answers; or NULL. */
const struct op *inquiry_op_of(const struct inquiry *, const struct event *);
/* The node's last event of a kind up to `until`; or NULL. */
const struct event *inquiry_last(const struct inquiry *, int kind, int node, uint64_t until);

const char *inquiry_name(const struct inquiry *, int lane);
const char *inquiry_time(struct inquiry *, const struct event *); /* "1.640 s" */
const char *inquiry_type(struct inquiry *, const struct event *);
const char *inquiry_abridge(struct inquiry *, struct slice text, size_t columns);
/* Frees the buffer. */
const char *inquiry_take(struct inquiry *, struct buf *);

void subject_identify(struct inquiry *);
bool subject_concerns(const struct inquiry *, const struct event *);
/* Whether the subject is a key, ID or value that messages can carry; and whether this one, or its request, does. */
bool subject_is_named(const struct inquiry *);
bool subject_is_carried(const struct inquiry *, const struct event *);
/* It has the id that the nodes gave to the subject's request. */
bool subject_has_alias(const struct inquiry *, const struct event *);

/* The parts. */
void nominate_decisive_step(struct inquiry *);
void explain_subject(struct inquiry *);
void explain_state(struct inquiry *);
/* The table of the counted messages. */
void traffic_table(struct inquiry *);
void nominate_paths(struct inquiry *);
json_t *subject_arrivals(struct inquiry *);
json_t *story_make(struct inquiry *);
/* Completes the story's lines, and returns "prints", which the caller owns. */
json_t *story_summarize(struct inquiry *, json_t *story);

#endif

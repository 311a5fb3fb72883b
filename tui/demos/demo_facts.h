/* demo_facts.h - what a demo has seen of its run, and the conditions of a scenario over that. */
#ifndef DLAB_DEMO_FACTS_H
#define DLAB_DEMO_FACTS_H

#include "model/performance.h"
#include "model/source.h"
#include "scenario/scenario.h"
#include "scenario/scenario_variables.h"
#include "trace/board.h"

/* --- demo_messages.c: the messages that the nodes of a demo have sent, for the conditions `sent` and `flying` --- */
struct demo_message {
	uint64_t msg;
	size_t body, body_n; /* in `bodies` of its type */
	int16_t src;
	bool flying;         /* between two nodes, and neither delivered nor dropped */
	bool counts;         /* its sender has not restarted since, and did not withhold it */
};

struct demo_message_type {
	struct buf name, bodies;      /* owned */
	struct demo_message *message; /* owned; in the order sent */
	size_t messages, messages_cap;
};

/* All zero: none. */
struct demo_messages {
	struct demo_message_type *type; /* owned */
	size_t types, type_cap;
};

void demo_messages_done(struct demo_messages *);
/* The next event, in order. `type` is the name of its message's type. */
void demo_messages_add(struct demo_messages *, const struct lanes *, const struct event *, struct slice type);
/* NULL if no node has sent a message of this type. */
const struct demo_message_type *demo_messages_of(const struct demo_messages *, struct slice type);

static inline struct slice demo_message_body(const struct demo_message_type *t, const struct demo_message *m)
{
	return (struct slice){ m->body_n ? t->bodies.s + m->body : "", m->body_n };
}

/* --- demo_facts.c --- */
struct demo_facts {
	const struct lanes *lanes; /* borrowed */
	struct board *board;       /* owned */
	struct node_moment node[NODES_MAX];
	bool leads[NODES_MAX], follows[NODES_MAX];
	int64_t term[NODES_MAX];
	struct buf applied[NODES_MAX]; /* owned; each command between newlines */
	struct demo_messages messages;
	int oks, errors;           /* replies to clients since facts_forget_replies */
	struct buf answer;         /* owned; the body of the last one */
	int client;                /* the lane of the latest request since then; LANE_NONE: there was none */
	bool client_answered;
	uint64_t request[LANES_MAX]; /* the event of each client's latest request */
	uint64_t answered_request; /* that of the script's latest reply; 0: none, or a claim has taken it */
	bool has_asides;           /* the presenter has given commands too, whose replies do not count */
	struct buf unseen;        /* owned; the script's commands that the trace does not have yet, each between newlines */
	bool in_aside;             /* the latest command is the presenter's */
	bool is_aside[LANES_MAX];  /* of each client's latest request */
	struct survey *survey;     /* owned; NULL until a node is slow */
	struct performance performance;
	int64_t now_ns;
	struct demo_facts *twin;   /* owned; NULL unless the demo has a twin */
};

void facts_init(struct demo_facts *, const struct lanes *);
void facts_done(struct demo_facts *);
void facts_add(struct demo_facts *, struct source *, const struct event *);
/* Updates `performance`, once the events up to `seq` have been added. */
void facts_measure(struct demo_facts *, struct source *, uint64_t seq);
/* The script has sent this line to the run. */
void facts_add_command(struct demo_facts *, const char *line);
void facts_forget_replies(struct demo_facts *);
/* The running node that leads in the highest term; -1: none. */
int facts_leader(const struct demo_facts *);
/* A condition about leaders binds variables when it holds. */
bool facts_satisfy(const struct demo_facts *, const struct condition *, struct variables *);
/* What has happened instead, if more waiting will hardly make the condition hold; otherwise NULL. Static, and may
 * name $A. */
const char *facts_instead(const struct demo_facts *, const struct condition *, const struct variables *);

#endif

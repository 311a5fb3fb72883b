/* teller.h - a run for unit tests of judges, in which nothing happens but what the test tells.
 *
 * All nodes are up. The clock stands at 1 ns: 0 means "now" in a finding. To be included before cmocka.h, which has a
 * macro of the name run_test. */
#ifndef DLAB_TESTS_TELLER_H
#define DLAB_TESTS_TELLER_H

#include <stdlib.h>

#include "judge/play/play.h"

struct teller {
	struct play play;
	struct result result;
	struct run_spec spec;
	struct fabric_ops ops;
	struct lab lab;
	struct test test;
	int64_t t_ns;      /* of what is told next; for the test to set */
	uint64_t messages; /* likewise: how many there were */
};

static inline int64_t teller_now(const struct fabric *f)
{
	(void)f;
	return 1;
}

static inline int teller_next(struct fabric *f, int64_t until_ns, struct event *e, struct err *err)
{
	(void)f, (void)until_ns, (void)e, (void)err;
	return 0;
}

static inline int teller_fault(struct fabric *f, const struct fault *fault, struct err *err)
{
	(void)f, (void)fault, (void)err;
	return 0;
}

static inline uint64_t teller_post(struct fabric *f, const struct parcel *parcel, struct err *err)
{
	(void)f, (void)parcel, (void)err;
	return 1;
}

/* Owned: teller_free. */
static inline struct teller *teller_new(int nodes)
{
	struct teller *w = xcalloc(1, sizeof *w);
	struct play *p = &w->play;
	w->ops = (struct fabric_ops){ .name = "told", .now = teller_now, .next = teller_next, .fault = teller_fault,
		.post = teller_post, .deterministic = true };
	w->lab.id = "lab";
	w->test.id = "test";
	w->result.verdict = VERDICT_PASS;
	p->ops = &w->ops;
	p->cluster.manner = &p->manner;
	p->spec = &w->spec;
	p->lab = &w->lab;
	p->test = &w->test;
	p->result = &w->result;
	p->real_began_ns = clock_ns();
	lanes_init(&p->lanes, nodes, 1);
	arena_init(&p->arena);
	p->trace = trace_new(&p->arena, &p->lanes);
	p->history = history_new(&p->arena);
	for (int i = 0; i < nodes; i++)
		p->node[i].up = p->node[i].ready = true;
	return w;
}

static inline void teller_free(struct teller *w)
{
	struct play *p = &w->play;
	result_done(&w->result);
	play_forget_json(p);
	past_free(p);
	free(p->agenda);
	trace_free(p->trace);
	history_free(p->history);
	arena_done(&p->arena);
	free(w);
}

#endif

/* The checker of a growing set: small histories with the verdict beside them, and brute force against all small
 * histories. (What Jepsen's set-full said of published histories: test_published.c.) */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include "judge/check/check.h"

/* --- histories as text: one operation a word pair, in the order of events ---
 *
 *   "a1( a1) 0( 0)1,2"    add of 1 is called and acknowledged; node 0 is asked for a read and answers 1, 2
 *
 * Places are counted from 1, one millisecond apart. Reads are on nodes 0..9, one at a time on each node. */

enum { OPS = 64, VALUES = 512 };

struct script {
	struct set_add add[OPS];
	struct set_read read[OPS];
	int64_t value[VALUES];
	size_t adds, reads, values;
};

static struct set_add *find_add(struct script *s, int64_t value)
{
	for (size_t i = 0; i < s->adds; i++)
		if (s->add[i].value == value)
			return &s->add[i];
	return NULL;
}

static void take_word(struct script *s, const char *word, uint64_t place, struct set_read *open)
{
	bool add = *word == 'a';
	char *end;
	int64_t number = strtoll(word + add, &end, 10);
	int64_t t_ns = (int64_t)place * NS_PER_MS;
	if (add && *end == '(') {
		s->add[s->adds++] = (struct set_add){ .value = number, .call = place };
	} else if (add) {
		find_add(s, number)->ret = place;
		find_add(s, number)->ret_ns = t_ns;
	} else if (*end == '(') {
		open[number] = (struct set_read){ .node = (int)number, .call = place, .call_ns = t_ns };
	} else {
		struct set_read *r = &s->read[s->reads++];
		*r = open[number];
		r->ret = place;
		r->ret_ns = t_ns;
		r->values = &s->value[s->values];
		while (*++end) {
			s->value[s->values++] = strtoll(end, &end, 10);
			r->n++;
			if (!*end)
				break;
		}
	}
}

static struct set_report check_text(struct arena *a, struct script *s, const char *text)
{
	struct set_read open[10] = { { 0 } };
	char *copy = xstrdup(text), *rest = NULL;
	uint64_t place = 0;
	*s = (struct script){ .adds = 0 };
	for (char *word = strtok_r(copy, " ", &rest); word; word = strtok_r(NULL, " ", &rest))
		take_word(s, word, ++place, open);
	free(copy);
	return set_check(a, s->add, s->adds, s->read, s->reads);
}

struct expected {
	const char *history;
	size_t stable, lost, never_read, stale, phantoms, doubled, vanished;
};

static const struct expected table[] = {
	/* history                                                      st lo nr  stale ph do va */
	{ "",                                                           0, 0, 0,  0,    0, 0, 0 },
	{ "a1( a1)",                                                    0, 0, 1,  0,    0, 0, 0 },
	{ "a1( a1) 0( 0)1",                                             1, 0, 0,  0,    0, 0, 0 },
	{ "a1( a1) 0( 0)",                                              0, 1, 0,  0,    0, 0, 0 },
	{ "a1( a1) 0( 0) 0( 0)1",                                       1, 0, 0,  1,    0, 0, 0 },
	/* A read that was under way when the add was acknowledged may lack it. */
	{ "0( a1( a1) 0) 0( 0)1",                                       1, 0, 0,  0,    0, 0, 0 },
	{ "a1( 0( a1) 0)",                                              0, 0, 1,  0,    0, 0, 0 },
	/* Nobody acknowledged it: it may be there or not; once shown, it is known. */
	{ "a1( 0( 0)",                                                  0, 0, 1,  0,    0, 0, 0 },
	{ "a1( 0( 0)1",                                                 1, 0, 0,  0,    0, 0, 0 },
	{ "a1( 0( 0)1 1( 1)",                                           0, 1, 0,  0,    0, 0, 0 },
	/* One node has it and the other has not: set-full would call this stable. */
	{ "a1( a1) 1( 1) 0( 0)1",                                       0, 1, 0,  0,    0, 0, 0 },
	{ "a1( a1) 0( 0)1 1( 1)1",                                      1, 0, 0,  0,    0, 0, 0 },
	/* Node 1 was not asked after the acknowledgement: nothing can be said of it. */
	{ "1( 1) a1( a1) 0( 0)1",                                       0, 0, 1,  0,    0, 0, 0 },
	{ "1( a1( 1) a1) 0( 0)1",                                       0, 0, 1,  0,    0, 0, 0 },
	/* Invented: never added, or shown before the add was called. */
	{ "0( 0)7",                                                     0, 0, 0,  0,    1, 0, 0 },
	{ "0( 0)1 a1( a1) 0( 0)1",                                      1, 0, 0,  0,    1, 0, 0 },
	{ "0( a1( 0)1 a1)",                                             1, 0, 0,  0,    0, 0, 0 },
	{ "a5( a5) 0( 0)4,5,6",                                         1, 0, 0,  0,    2, 0, 0 },
	/* Shown more than once; an invented value too. */
	{ "a1( a1) 0( 0)1,1",                                           1, 0, 0,  0,    0, 1, 0 },
	{ "a1( a1) a2( a2) 0( 0)2,1,2,1,1",                             2, 0, 0,  0,    0, 2, 0 },
	{ "0( 0)9,9",                                                   0, 0, 0,  0,    1, 1, 0 },
	/* Taken back: by the same node, in a read that began after the other had ended. */
	{ "a1( a1) 0( 0)1 0( 0)",                                       0, 1, 0,  0,    0, 0, 1 },
	{ "a1( a1) 0( 0)1 0( 0) 0( 0)1",                                1, 0, 0,  1,    0, 0, 1 },
	{ "a1( a1) 0( 0)1 1( 1) 1( 1)1",                                1, 0, 0,  1,    0, 0, 0 },
	{ "a1( 0( 0)1 0( 0) a1)",                                       0, 1, 0,  0,    0, 0, 1 },
};

static void small_histories(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(table); i++) {
		const struct expected *x = &table[i];
		struct script s;
		struct arena a;
		arena_init(&a);
		struct set_report r = check_text(&a, &s, x->history);
		size_t got[] = { r.stable, r.lost, r.never_read, r.stale, r.phantoms, r.doubled, r.vanished };
		size_t want[] = { x->stable, x->lost, x->never_read, x->stale, x->phantoms, x->doubled, x->vanished };
		if (memcmp(got, want, sizeof got) != 0)
			fail_msg("\"%s\": got %zu %zu %zu %zu %zu %zu %zu, expected %zu %zu %zu %zu %zu %zu %zu", x->history, got[0], got[1],
				got[2], got[3], got[4], got[5], got[6], want[0], want[1], want[2], want[3], want[4], want[5], want[6]);
		arena_done(&a);
	}
}

/* Two reads of one node at the same time: the later return may lack what the earlier showed. */
static void reads_that_overlap(void **state)
{
	(void)state;
	int64_t one[] = { 1 };
	struct set_add add = { .value = 1, .call = 1, .ret = 2, .ret_ns = 2 };
	struct set_read reads[] = {
		{ .node = 0, .call = 3, .ret = 6, .call_ns = 3, .ret_ns = 6 },
		{ .node = 0, .call = 4, .ret = 5, .call_ns = 4, .ret_ns = 5, .values = one, .n = 1 },
	};
	struct arena a;
	arena_init(&a);
	struct set_report r = set_check(&a, &add, 1, reads, 2);
	assert_int_equal(r.vanished, 0);
	assert_int_equal(r.stable, 1);
	arena_done(&a);
}

static void witnesses(void **state)
{
	(void)state;
	struct script s;
	struct arena a;
	arena_init(&a);
	struct set_report r = check_text(&a, &s, "a1( a1) a2( a2) 3( 3)1,2 3( 3)1 5( 5)8,1,1,1 3( 3)1,2,9");
	assert_int_equal(r.vanished, 1);
	assert_int_equal(r.gone.value, 2);
	assert_int_equal(r.gone.earlier, 0);
	assert_int_equal(r.gone.read, 1);
	assert_int_equal(r.doubled, 1);
	assert_int_equal(r.twice.value, 1);
	assert_int_equal(r.twice.times, 3);
	assert_int_equal(r.twice.read, 2);
	assert_int_equal(r.phantoms, 2);
	assert_int_equal(r.phantom.value, 8);
	assert_int_equal(r.values[0].fate, SET_STABLE);
	assert_int_equal(r.values[1].fate, SET_LOST);
	assert_true(r.values[1].lost_on == lane_bit(5));
	assert_int_equal(r.acknowledged, 2);
	arena_done(&a);
}

static void latencies(void **state)
{
	(void)state;
	struct script s;
	struct arena a;
	arena_init(&a);
	/* Known at 2 ms; the last read that lacks it is called at 5 ms. */
	struct set_report r = check_text(&a, &s, "a1( a1) 0( 0)1 1( 1) 1( 1)1");
	assert_int_equal(r.values[0].stable_ns, 3 * NS_PER_MS + 1);
	assert_int_equal(r.values[0].absent, 1);
	r = check_text(&a, &s, "a1( a1) 0( 0)1");
	assert_int_equal(r.values[0].stable_ns, 0);
	/* A read proves it before the acknowledgement does. */
	r = check_text(&a, &s, "a1( 0( 0)1 1( 1) a1) 1( 1)1");
	assert_int_equal(r.values[0].known, 3);
	assert_int_equal(r.values[0].stable_ns, NS_PER_MS + 1);
	arena_done(&a);
}

/* --- brute force: the definitions, word by word, without cleverness --- */

static bool shows(const struct set_read *r, int64_t value)
{
	for (size_t i = 0; i < r->n; i++)
		if (r->values[i] == value)
			return true;
	return false;
}

static uint64_t known_since(const struct script *s, const struct set_add *a)
{
	uint64_t known = a->ret;
	for (size_t i = 0; i < s->reads; i++)
		if (s->read[i].ret > a->call && shows(&s->read[i], a->value) && (!known || s->read[i].ret < known))
			known = s->read[i].ret;
	return known;
}

/* -1: lost, 1: stable, 0: neither. */
static int fate_on(const struct script *s, const struct set_add *a, int node, uint64_t known)
{
	const struct set_read *present = NULL, *absent = NULL;
	for (size_t i = 0; i < s->reads; i++) {
		const struct set_read *r = &s->read[i], **last = shows(r, a->value) ? &present : &absent;
		if (r->node == node && r->ret > a->call && (!*last || r->call > (*last)->call))
			*last = r;
	}
	uint64_t p = present ? present->call : 0, q = absent ? absent->call : 0;
	return p > q ? 1 : q && known && known < q ? -1 : 0;
}

static int slow_fate(const struct script *s, const struct set_add *a)
{
	bool stable = s->reads > 0;
	for (size_t i = 0; i < s->reads; i++) {
		int fate = fate_on(s, a, s->read[i].node, known_since(s, a));
		if (fate < 0)
			return SET_LOST;
		stable = stable && fate > 0;
	}
	return stable ? SET_STABLE : SET_NEVER_READ;
}

static size_t slow_vanished(const struct script *s)
{
	size_t n = 0;
	for (size_t i = 0; i < s->reads; i++)
		for (size_t k = 0; k < s->adds; k++) {
			const struct set_read *late = &s->read[i];
			bool gone = false;
			for (size_t e = 0; e < s->reads; e++)
				gone |= s->read[e].node == late->node && s->read[e].ret < late->call && s->read[e].ret > s->add[k].call &&
					shows(&s->read[e], s->add[k].value);
			n += gone && !shows(late, s->add[k].value);
		}
	return n;
}

/* Adds and reads that begin and end in any order; reads show any values of 1..3. */
static void make_history(struct script *s, struct rng *rng)
{
	uint64_t place = 0, adds = 1 + rng_below(rng, 2), reads = 1 + rng_below(rng, 4);
	*s = (struct script){ .adds = adds };
	for (size_t i = 0; i < adds; i++)
		s->add[i] = (struct set_add){ .value = (int64_t)i + 1 };
	for (size_t i = 0; i < reads; i++)
		s->read[i] = (struct set_read){ .node = (int)rng_below(rng, 2), .values = &s->value[3 * i] };
	s->reads = reads;
	for (int round = 0; round < 40; round++) {
		size_t i = rng_below(rng, adds + reads);
		uint64_t *call = i < adds ? &s->add[i].call : &s->read[i - adds].call;
		uint64_t *ret = i < adds ? &s->add[i].ret : &s->read[i - adds].ret;
		if (!*call || !*ret)
			*(*call ? ret : call) = ++place;
	}
	for (size_t i = 0; i < reads; i++) {
		struct set_read *r = &s->read[i];
		for (int64_t v = 1; v <= 3; v++)
			if (rng_below(rng, 3) != 0)
				s->value[3 * i + r->n++] = v;
		r->call = r->call ? r->call : ++place;
		r->ret = r->ret ? r->ret : ++place;
	}
	for (size_t i = 0; i < adds; i++)
		s->add[i].call = s->add[i].call ? s->add[i].call : ++place;
}

static void brute_force(void **state)
{
	(void)state;
	struct rng rng;
	rng_seed(&rng, 7);
	size_t lost = 0, stable = 0, vanished = 0;
	for (int n = 0; n < 20000; n++) {
		struct script s;
		struct arena a;
		make_history(&s, &rng);
		arena_init(&a);
		struct set_report r = set_check(&a, s.add, s.adds, s.read, s.reads);
		for (size_t i = 0; i < s.adds; i++) {
			assert_int_equal(r.values[i].fate, slow_fate(&s, &s.add[i]));
			assert_true(r.values[i].known == known_since(&s, &s.add[i]));
		}
		assert_int_equal(r.vanished, slow_vanished(&s));
		lost += r.lost;
		stable += r.stable;
		vanished += r.vanished;
		arena_done(&a);
	}
	assert_true(lost > 1000 && stable > 1000 && vanished > 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(small_histories), cmocka_unit_test(reads_that_overlap), cmocka_unit_test(witnesses),
		cmocka_unit_test(latencies), cmocka_unit_test(brute_force),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

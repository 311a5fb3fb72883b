/* Partitions by round, and what they do to messages (core/judge/search/byzantine.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "judge/search/byzantine.h"
#include "teller.h"

#include <cmocka.h>

enum { NODES = 4, TWIN_B = NODES, SEEDS = 20, ROUNDS = 20 };

struct counts {
	unsigned between_correct_cut, between_correct_delayed, from_twin_cut, to_one_twin, notes;
};

static bool keep(struct play *)
{
	return false;
}

static bool leave_out(struct play *)
{
	return true;
}

static void send_one(const struct interceptor *by, int round, int src, int dst, struct counts *c)
{
	char body[64];
	struct envelope e;
	struct delivery out[DELIVERIES_MAX];
	snprintf(body, sizeof body, "{\"type\":\"vote\",\"round\":%d}", round);
	envelope_read_body(&e, slice_of(body), NULL);
	e.body = slice_of(body);
	int n = by->send(by->ctx, src, dst, &e, out), copies = 0;
	bool from_twin = src == by->twin || src == TWIN_B, to_self = dst == src || (from_twin && dst == by->twin);
	for (const struct delivery *d = out; d < out + n; d++) {
		c->notes += d->note.s != NULL;
		if (!d->body.s)
			continue;
		copies++;
		assert_true(slice_eq(d->body, e.body));
		assert_true(!to_self || d->dst == src);
		assert_true(!(to_self || dst == by->twin) || (d->fate == DELIVERY_SENT && !d->delay_ns));
		c->from_twin_cut += from_twin && d->fate == DELIVERY_CUT;
		c->between_correct_cut += !from_twin && d->fate == DELIVERY_CUT;
		c->between_correct_delayed += !from_twin && d->delay_ns > 0;
	}
	assert_true(copies >= 1);
	c->to_one_twin += dst == by->twin && !to_self && copies == 1;
}

/* Every process sends to every node, in many rounds of many runs with twins. */
static struct counts send_all(enum correct_links links, fault_filter filter)
{
	const struct byzantine_format format = { .round = { "round" }, .links = links, .partition_ms = 100 };
	struct counts c = { 0 };
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct teller *w = teller_new(NODES);
		w->spec.seed = seed;
		w->test.treason.twins = &format;
		const struct interceptor *by = byzantine_begin(&w->play, &w->play.cluster.traitors, filter);
		assert_true(play_traitors(&w->play) == lane_bit(by->twin));
		for (int round = 0; round < ROUNDS; round++)
			for (int src = 0; src <= TWIN_B; src++)
				for (int dst = 0; dst < NODES; dst++)
					send_one(by, round, src, dst, &c);
		teller_free(w);
	}
	return c;
}

static void lossy_links_lose_messages(void **)
{
	struct counts c = send_all(LINKS_LOSSY, keep);
	assert_true(c.between_correct_cut && c.from_twin_cut && c.to_one_twin && c.notes);
}

static void delayed_links_lose_none(void **)
{
	struct counts c = send_all(LINKS_DELAYED, keep);
	assert_true(c.between_correct_delayed && c.from_twin_cut);
	assert_int_equal(c.between_correct_cut, 0);
}

static void synchronous_links_are_untouched(void **)
{
	struct counts c = send_all(LINKS_SYNCHRONOUS, keep);
	assert_true(c.from_twin_cut && c.to_one_twin);
	assert_int_equal(c.between_correct_cut + c.between_correct_delayed, 0);
}

static void shrink_can_leave_out_every_partition(void **)
{
	struct counts c = send_all(LINKS_LOSSY, leave_out);
	assert_int_equal(c.between_correct_cut + c.from_twin_cut + c.to_one_twin + c.notes, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(lossy_links_lose_messages),
		cmocka_unit_test(delayed_links_lose_none),
		cmocka_unit_test(synchronous_links_are_untouched),
		cmocka_unit_test(shrink_can_leave_out_every_partition),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* The strategies of core/judge/search, on scripted runs in which faults are only recorded. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/search/strategy.h"
#include "trace/message_fault.h"
#include "teller.h"

#include <cmocka.h>

enum { SEEDS = 60, RUN_MS = 1500, OUTAGE_AT_MS = 600, OUTAGE_MS = 300, N1 = 0, N2 = 1, N3 = 2, LIN_KV = 3 };

/* What the strategies did in SEEDS runs. */
struct tally {
	int kind[FAULT_KIND_COUNT];
	int held_pings, held_votes, held_service_replies, to_services, released_at_restart, replayed_votes, late_requests;
	int second_crashes, stalls;
	int64_t longest_down_ns, oldest_ns, last_release_ns;
	lane_set crashed;
};

struct script {
	struct teller *teller;
	const struct strategy *strategy;
	void *state;
	struct tally *tally;
	int64_t now_ns, crash_ns, restart_ns;
};

/* The scripted run stands in for the fabric, whose functions get only this pointer. */
static struct script *script_of(const struct fabric *f)
{
	return (struct script *)(uintptr_t)f;
}

static int64_t script_now(const struct fabric *f)
{
	return script_of(f)->now_ns;
}

static int script_next(struct fabric *f, int64_t until_ns, struct event *, struct err *)
{
	script_of(f)->now_ns = until_ns;
	return 0;
}

static const struct event *tell(struct script *s, struct event e)
{
	struct play *p = &s->teller->play;
	const struct event *traced = trace_at(p->trace, play_record(p, &e));
	if (s->state)
		s->strategy->see(p, s->state, traced);
	return traced;
}

static void tell_message(struct script *s, int src, int dst, const char *type)
{
	struct play *p = &s->teller->play;
	struct event e = { .kind = EVENT_SEND, .src = (int16_t)src, .dst = (int16_t)dst, .msg = ++s->teller->messages,
		.type = trace_type(p->trace, slice_of(type)), .text = slice_of(play_text(p, "{\"type\":\"%s\"}", type)) };
	tell(s, e);
	e.kind = EVENT_RECV;
	e.text = SLICE_NONE;
	tell(s, e);
}

static void count_message_fault(struct script *s, const struct fault *f, const struct event *send)
{
	struct tally *t = s->tally;
	t->to_services += send->dst == LIN_KV;
	t->held_pings += f->kind == FAULT_HOLD && strcmp(f->type, "ping") == 0;
	t->held_votes += f->kind == FAULT_HOLD && strcmp(f->type, "vote_ok") == 0;
	t->held_service_replies += f->kind == FAULT_HOLD && send->src == LIN_KV;
	t->replayed_votes += f->kind == FAULT_REDELIVER && strcmp(f->type, "vote_ok") == 0;
	if (f->kind == FAULT_REDELIVER && s->now_ns - send->t_ns > t->oldest_ns)
		t->oldest_ns = s->now_ns - send->t_ns;
}

static void count_node_fault(struct script *s, const struct fault *f)
{
	struct tally *t = s->tally;
	if (f->kind == FAULT_KILL || f->kind == FAULT_POWERLOSS) {
		t->second_crashes += s->crash_ns && s->now_ns - s->crash_ns < 100 * NS_PER_MS;
		assert_true(f->kind == FAULT_KILL || s->crash_ns); /* a plain kill comes first */
		t->crashed |= f->from;
		s->crash_ns = s->now_ns;
	} else if (f->kind == FAULT_START && s->now_ns - s->crash_ns > t->longest_down_ns) {
		t->longest_down_ns = s->now_ns - s->crash_ns;
	}
}

static void inject(struct play *p, const struct fault *f, bool shrinkable)
{
	struct script *s = script_of(p->fabric);
	struct tally *t = s->tally;
	struct buf text = BUF_EMPTY;
	fault_print(&text, &p->lanes, f);
	const struct event *e = tell(s, (struct event){ .kind = EVENT_FAULT, .src = LANE_NONE, .dst = LANE_NONE,
		.arg = f->kind, .text = arena_copy(&p->arena, buf_as_slice(&text)) });
	buf_done(&text);
	bool repairs = f->kind == FAULT_RELEASE || f->kind == FAULT_START || f->kind == FAULT_UNCUT ||
		(f->kind == FAULT_LATE && !f->mean_ns);
	assert_int_equal(shrinkable, !repairs);
	t->kind[f->kind]++;
	t->late_requests += f->kind == FAULT_LATE && strcmp(f->type, "vote") == 0 && f->from == lane_bit(N1);
	t->stalls += f->kind == FAULT_LATE && f->mean_ns == OUTAGE_MS * NS_PER_MS;
	t->released_at_restart += f->kind == FAULT_RELEASE && s->now_ns == s->restart_ns && f->to == lane_bit(N1);
	if (f->kind == FAULT_RELEASE && s->now_ns > t->last_release_ns)
		t->last_release_ns = s->now_ns;
	if (f->kind == FAULT_HOLD || f->kind == FAULT_REDELIVER)
		count_message_fault(s, f, message_fault_target(p->trace, e));
	count_node_fault(s, f);
}

static bool is_over(const struct play *p)
{
	return play_now(p) >= RUN_MS * NS_PER_MS;
}

static int64_t outage_left_ms(const struct play *p)
{
	int64_t ms = play_now(p) / NS_PER_MS - OUTAGE_AT_MS;
	return ms >= 0 && ms < OUTAGE_MS ? OUTAGE_MS - ms : 0;
}

/* n1 pings every 5 ms. At the start, and after each of its two restarts, it asks for votes and reads lin-kv. */
static void tell_step(struct script *s, int64_t ms)
{
	if (ms == 700 || ms == 1400) {
		s->restart_ns = s->now_ns;
		tell(s, (struct event){ .kind = EVENT_START, .src = N1, .dst = N1, .arg = 2 });
	}
	for (int peer = N2; peer <= LIN_KV && ms % 700 == 0; peer++) {
		tell_message(s, N1, peer, peer == LIN_KV ? "read" : "vote");
		tell_message(s, peer, N1, peer == LIN_KV ? "read_ok" : "vote_ok");
	}
	tell_message(s, N1, N2, "ping");
}

static struct tally run(const struct strategy *strategy, struct test test, lane_set may_crash, bool has_single_faults)
{
	struct tally tally = { 0 };
	const struct search search = { .ms = RUN_MS, .may_crash = may_crash, .has_single_faults = has_single_faults,
		.inject = inject, .at = play_at, .is_over = is_over, .outage_left_ms = outage_left_ms };
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct script s = { .teller = teller_new(3), .strategy = strategy, .tally = &tally };
		struct play *p = &s.teller->play;
		s.teller->test = test;
		s.teller->spec.seed = seed;
		s.teller->ops.now = script_now;
		s.teller->ops.next = script_next;
		p->fabric = (struct fabric *)&s;
		play_note(p, "the storm begins");
		s.state = strategy->begin(p, &search);
		for (int64_t ms = 0; ms < 2 * RUN_MS; ms += 5) {
			tell_step(&s, ms);
			play_for(p, 5);
		}
		teller_free(s.teller);
	}
	return tally;
}

static struct test without(unsigned kinds)
{
	return (struct test){ .swarm.without = kinds };
}

static void test_rare_types_and_service_replies_are_held(void **)
{
	struct tally t = run(&strategy_held_messages, without(SWARM_DUPLICATE), 0, true);
	assert_true(t.held_votes > SEEDS / 3);
	assert_true(t.held_pings < 3 * t.held_votes); /* there are 50 times as many */
	assert_true(t.held_service_replies > 0);
	assert_int_equal(t.to_services, 0);
	assert_int_equal(t.kind[FAULT_REDELIVER], 0);
}

static void test_held_messages_are_released_at_a_restart_or_at_the_end(void **)
{
	struct tally t = run(&strategy_held_messages, without(0), 0, true);
	assert_true(t.released_at_restart > 0);
	assert_int_equal(t.last_release_ns, RUN_MS * NS_PER_MS);
}

static void test_holding_follows_the_fault_model(void **)
{
	struct test fifo = { .swarm.without = SWARM_REORDER, .network.in_order = true };
	assert_int_equal(run(&strategy_held_messages, without(SWARM_DELAY), 0, true).kind[FAULT_HOLD], 0);
	assert_int_equal(run(&strategy_held_messages, without(SWARM_REORDER), 0, true).kind[FAULT_HOLD], 0);
	assert_int_equal(run(&strategy_held_messages, without(0), 0, false).kind[FAULT_HOLD], 0);
	struct tally t = run(&strategy_held_messages, fifo, 0, true);
	assert_true(t.kind[FAULT_HOLD] > 0);
	assert_int_equal(t.kind[FAULT_RELEASE], 0); /* all are timed */
}

static void test_old_replies_arrive_while_the_new_request_is_held(void **)
{
	struct tally t = run(&strategy_old_messages, without(0), 0, true);
	assert_true(t.late_requests > 0);
	assert_true(t.replayed_votes >= 2 * t.late_requests); /* one from each peer */
	assert_int_equal(t.to_services, 0);
	assert_true(t.oldest_ns > NS_PER_S);
}

static void test_redelivery_follows_the_fault_model(void **)
{
	const struct test excluded[] = { without(SWARM_DUPLICATE), without(SWARM_REORDER), without(SWARM_DELAY),
		{ .network.in_order = true } };
	for (size_t i = 0; i < ARRAY_LEN(excluded); i++)
		assert_int_equal(run(&strategy_old_messages, excluded[i], 0, true).kind[FAULT_REDELIVER], 0);
	assert_int_equal(run(&strategy_old_messages, without(0), 0, false).kind[FAULT_REDELIVER], 0);
	struct tally t = run(&strategy_old_messages, (struct test){ .swarm.longest_ms = 1000 }, 0, true);
	assert_in_range(t.oldest_ns, 1, NS_PER_S);
}

static void test_one_type_stalls_for_the_outage(void **)
{
	assert_int_equal(run(&strategy_stalled_type, without(0), 0, true).stalls, SEEDS);
	assert_int_equal(run(&strategy_stalled_type, without(SWARM_REORDER), 0, true).kind[FAULT_LATE], 0);
}

static void test_quick_restarts(void **)
{
	struct tally t = run(&strategy_quick_restarts, (struct test){ .disk = DISK_FAULTS }, lane_bit(N1), true);
	assert_true(t.second_crashes > 0);
	assert_int_equal(t.kind[FAULT_START], t.kind[FAULT_KILL]);
	assert_in_range(t.longest_down_ns, NS_PER_MS, 3 * NS_PER_MS);
	assert_true(t.crashed == lane_bit(N1));
	assert_int_equal(t.kind[FAULT_POWERLOSS], 0);
	assert_int_equal(run(&strategy_quick_restarts, without(0), 0, true).kind[FAULT_KILL], 0);
}

static void test_the_second_crash_can_be_a_power_loss(void **)
{
	struct tally t = run(&strategy_quick_restarts, (struct test){ .disk = KILL_THEN_POWER_LOSS }, lane_bit(N1), true);
	assert_in_range(t.kind[FAULT_POWERLOSS], 1, t.kind[FAULT_KILL]);
}

static void test_interruptions_are_undone_and_follow_the_fault_model(void **)
{
	struct tally t = run(&strategy_interrupted_requests, without(0), lane_bit(N1), true);
	assert_true(t.kind[FAULT_CUT] > SEEDS);
	assert_int_equal(t.kind[FAULT_UNCUT], t.kind[FAULT_CUT]);
	assert_int_equal(t.kind[FAULT_START], t.kind[FAULT_KILL]);
	assert_true(t.crashed == lane_bit(N1));
	assert_int_equal(run(&strategy_interrupted_requests, without(0), 0, true).kind[FAULT_KILL], 0);
	assert_int_equal(run(&strategy_interrupted_requests, without(SWARM_PARTITION), 0, true).kind[FAULT_CUT], 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rare_types_and_service_replies_are_held),
		cmocka_unit_test(test_held_messages_are_released_at_a_restart_or_at_the_end),
		cmocka_unit_test(test_holding_follows_the_fault_model),
		cmocka_unit_test(test_old_replies_arrive_while_the_new_request_is_held),
		cmocka_unit_test(test_redelivery_follows_the_fault_model),
		cmocka_unit_test(test_one_type_stalls_for_the_outage),
		cmocka_unit_test(test_quick_restarts),
		cmocka_unit_test(test_the_second_crash_can_be_a_power_loss),
		cmocka_unit_test(test_interruptions_are_undone_and_follow_the_fault_model),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

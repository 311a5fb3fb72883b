/* saga.c - books a trip at three services without locks: as a saga, and with try-confirm-cancel.
 *
 * Messages may be lost, duplicated and reordered, and any node may crash. The services' interface is prescribed, so the
 * grader can test a service alone (saga_service.c) and follow each trip in the trace (saga_trips.c). */
#include "day.h"
#include "lab_page.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/boundary_crashes.h"
#include "saga.h"
#include "scene.h"
#include "situation.h"
#include "stored_data.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"

enum { FLIGHT, HOTEL, CAR, NO_SERVICE = -1, IN_FLIGHT_MS = 20, BUSY_MS = 50, OUTAGE_MS = 60000, RELEASE_MS = 3000 };
enum { LIMIT_MS = 600000, MS_PER_WAITING_TRIP = 50 }; /* a relay may work through a backlog in batches */

static const struct call calls[] = {
	{ "buy {trip:int units:int}", "buy_ok {trip:int granted:bool}",
		"sells the units if they are free. Sent to a service", NULL, CALL_WRITES, .to = "n2-n4" },
	{ "refund {trip:int}", "refund_ok {trip:int}", "compensates the trip's buy. Sent to a service", NULL, CALL_WRITES,
		.to = "n2-n4", .example = "trip=$trip" },
	{ "stock {}", "stock_ok {free:int held:int sold:int}", "returns the three counters. Sent to a service", NULL,
		CALL_READS, .to = "n2-n4" },
	{ "book {trip:int flight:int hotel:int car:int}", "book_ok {}", "accepts a trip, and starts its saga. Sent to n1",
		NULL, CALL_WRITES, .to = "n1", .example = "flight=20 hotel=20 car=20" },
	{ "status {trip:int}", "status_ok {state:text}", "returns unknown, pending, booked or failed. Sent to n1", NULL,
		CALL_READS, .to = "n1", .example = "trip=$trip" },
	{ "try_reserve {trip:int units:int}", "try_reserve_ok {trip:int granted:bool}",
		"holds the units if they are free. Sent to a service", NULL, CALL_WRITES, .to = "n2-n4" },
	{ "confirm {trip:int}", "confirm_ok {trip:int}", "sells the held units. Sent to a service", NULL, CALL_WRITES,
		.to = "n2-n4", .example = "trip=$trip" },
	{ "cancel {trip:int}", "cancel_ok {trip:int}", "frees the held units. Sent to a service", NULL, CALL_WRITES,
		.to = "n2-n4", .example = "trip=$trip" },
	{ "book_tcc {trip:int flight:int hotel:int car:int}", "book_tcc_ok {}",
		"accepts a trip, and starts try-confirm-cancel. Sent to n1", NULL, CALL_WRITES, .to = "n1",
		.example = "flight=20 hotel=20 car=20" },
	{ 0 },
};

/* --- one service --- */

static void play_buy(struct play *p) { service_exercise(p, 0, 60); }
static void play_refund(struct play *p) { service_exercise(p, WITH_REFUNDS, 200); }
static void play_restart(struct play *p) { service_exercise(p, WITH_REFUNDS | WITH_CRASHES, 100); }
static void play_reserve(struct play *p)
{
	service_exercise(p, WITH_REFUNDS | WITH_RESERVATIONS, 250);
}

static void play_service_storm(struct play *p)
{
	service_exercise(p, WITH_REFUNDS | WITH_RESERVATIONS | WITH_CRASHES, 30);
	service_repeat_all(p);
}

/* --- workloads --- */

/* Every request makes the same draws, so that shrink can leave one out. */
static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, const unsigned *weights)
{
	enum { NEW_SAGA, NEW_TCC, REPEAT, STATUS, STOCK, KINDS };
	int kind = swarm_operation(p, rng, weights, KINDS);
	uint64_t draw = rng_next(rng), refuser = rng_below(rng, 3 * LEGS);
	int64_t units[LEGS];
	for (int i = 0; i < LEGS; i++)
		units[i] = rng_between(rng, 1, swarm_range(p, "units", 1, 80, CAPACITY / 2));
	if (refuser < LEGS)
		units[refuser] += draw % 4 ? CAPACITY : INT64_C(1) << 32;
	struct trip *t = trip_recent(p, draw);
	if (kind == NEW_SAGA || kind == NEW_TCC || !t)
		t = trip_new(p, kind == NEW_TCC ? TCC : SAGA, units);
	op->node = kind == STOCK ? 1 + (int)(draw % LEGS) : ORCHESTRATOR;
	if (kind == STOCK)
		buf_str(body, "{\"type\":\"stock\"}");
	else if (kind == STATUS)
		buf_printf(body, "{\"type\":\"status\",\"trip\":%lld}", (long long)t->id);
	else
		buf_str(body, trip_request(p, t));
}

static void next_saga(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next_request(p, op, rng, body, (const unsigned[]){ 3, 0, 1, 5, 1 });
}

static void next_mixed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next_request(p, op, rng, body, (const unsigned[]){ 2, 2, 1, 5, 1 });
}

static void check_counters(struct play *p, const struct op *op)
{
	if (op->status != OP_OK || !op_is(op, "stock"))
		return;
	struct stock s = stock_of(p, op);
	if ((uint64_t)s.free > CAPACITY || (uint64_t)s.held > CAPACITY || (uint64_t)s.sold > CAPACITY ||
		s.free + s.held + s.sold != CAPACITY)
		FAIL_OPS(p, OPS(op), .rule = "Conservation: every unit is free, held or sold", .seen = say_answer(p, op),
			.expected = play_text(p, "three counters that are not negative, and add up to %d", CAPACITY),
			.hint = "was a step compensated twice? Does each request move units from one counter to another?",
			.lesson_rule = RULE_CONSERVATION, .subject = SUBJECT("node", play_node_name(p, op->node), 0),
			.kind = FINDING_SAFETY, .claims = { CLAIM_WRONG(op->return_seq, say_counters(p, s)) });
}

/* Trips 1 to 5 had only malformed requests. */
static void need_no_trace_of_rejected(struct play *p)
{
	for (int trip = 1; trip <= 4; trip++) {
		const struct op *op = play_ask(p, ORCHESTRATOR, "{\"type\":\"status\",\"trip\":%d}", trip);
		need_answer(p, op);
		if (strcmp(json_get_string(play_answer(p, op), "state", ""), "unknown") != 0)
			FAIL_OPS(p, OPS(op), .rule = "input validation: a rejected request changes nothing", .kind = FINDING_SAFETY,
				.seen = say_answer(p, op),
				.expected = play_text(p, "the state unknown, since each request for trip %d got error 12", trip),
				.hint = "does n1 check all fields before it creates the trip?",
				.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("trip", play_text(p, "%d", trip), 0),
				.claims = { CLAIM_WRONG(op->return_seq, "knows it") });
	}
	const struct op *stock = play_ask(p, 1 + HOTEL, "{\"type\":\"stock\"}");
	const struct op *op = play_ask(p, 1 + HOTEL, "{\"type\":\"buy\",\"trip\":5,\"units\":1}");
	need_answer(p, op);
	if (stock_of(p, stock).free > 0 && (!json_is_true(json_get(play_answer(p, op), "granted")) ||
		stock_equals(stock_of(p, stock), stock_of(p, play_ask(p, 1 + HOTEL, "{\"type\":\"stock\"}")))))
		FAIL_OPS(p, OPS(op), .rule = "input validation: a rejected request changes nothing", .seen = say_answer(p, op),
			.expected = "a sale of 1 unit, since the only earlier request for trip 5 got error 12",
			.kind = FINDING_SAFETY, .hint = "does a service check all fields before it creates a record?",
			.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("trip", "5", 0),
			.claims = { CLAIM_WRONG(op->return_seq, "sold it nothing") });
}

/* n1 replies without waiting for a service, so no fault of another node excuses it. */
static void allow_slow_replies(struct play *p)
{
	day_set_reply_limit(p, FINISH_MS);
}

static void judge_workload(struct play *p)
{
	need_rejected(p, ORCHESTRATOR, (const char *const[]){
		"{\"type\":\"book\",\"flight\":1,\"hotel\":1,\"car\":1}",
		"{\"type\":\"book\",\"trip\":1,\"flight\":0,\"hotel\":1,\"car\":1}",
		"{\"type\":\"book\",\"trip\":1,\"flight\":1,\"hotel\":0,\"car\":1}",
		"{\"type\":\"book\",\"trip\":2,\"flight\":1,\"hotel\":\"one\",\"car\":1}",
		"{\"type\":\"book_tcc\",\"trip\":3,\"flight\":1,\"hotel\":1,\"car\":-5}",
		"{\"type\":\"book_tcc\",\"trip\":4,\"flight\":1,\"car\":1}", "{\"type\":\"status\",\"trip\":\"one\"}", NULL });
	need_rejected(p, 1 + HOTEL, (const char *const[]){
		"{\"type\":\"buy\",\"units\":1}", "{\"type\":\"buy\",\"trip\":5,\"units\":0}",
		"{\"type\":\"try_reserve\",\"trip\":6,\"units\":-5}", "{\"type\":\"try_reserve\",\"trip\":7}",
		"{\"type\":\"refund\"}", "{\"type\":\"confirm\",\"trip\":\"one\"}", "{\"type\":\"cancel\"}", NULL });
	if (day_is_whole(p))
		need_balanced_books(p, FINISH_MS + swarm_recovery_ms(p));
	else
		need_trip_rules(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		need_no_trace_of_rejected(p);
}

/* --- single trips --- */

/* Returns once n1 has accepted the trip. It wants more than the capacity of `refuser`. */
static struct trip *book(struct play *p, enum method method, int refuser)
{
	int64_t units[LEGS];
	for (int i = 0; i < LEGS; i++)
		units[i] = rng_between(play_rng(p), 1, 30) + (i == refuser ? CAPACITY : 0);
	struct trip *t = trip_new(p, method, units);
	need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, t)));
	return t;
}

struct replies {
	int missing;
	uint64_t seen;
};

static bool replies_have_arrived(struct play *p, void *arg)
{
	struct replies *r = arg;
	while (r->missing > 0 && r->seen < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++r->seen);
		r->missing -= e->kind == EVENT_RECV && e->dst == ORCHESTRATOR && lane_is_node(play_lanes(p), e->src);
	}
	return r->missing == 0;
}

/* Waits until n1 has handled this many more messages from the services. False: there were fewer. */
static bool await_replies(struct play *p, int count)
{
	struct replies r = { count, trace_count(play_trace(p)) };
	play_until(p, replies_have_arrived, &r, GIVE_UP_MS);
	play_for(p, 0);
	return r.missing == 0;
}

static void play_forward(struct play *p)
{
	for (int i = 0; i < 5; i++)
		need_booked(p, book(p, SAGA, NO_SERVICE));
	trip_new(p, SAGA, (const int64_t[]){ 1, 1, 1 }); /* never requested, so it must be unknown */
	need_balanced_books(p, FINISH_MS);
}

/* One saga is stuck at the last service. Another needs only the first two, and must finish. The requests are delayed
 * and not lost, because resending belongs to the next part. */
static void play_interleave(struct play *p)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(ORCHESTRATOR), .to = lane_bit(1 + CAR),
		.mean_ns = OUTAGE_MS * NS_PER_MS });
	book(p, SAGA, NO_SERVICE);
	play_sometimes(p, await_replies(p, 2), "a saga is stuck after two steps when another one begins");
	check_counters(p, play_ask(p, 1 + FLIGHT, "{\"type\":\"stock\"}"));
	need_finished(p, book(p, SAGA, HOTEL), FINISH_MS);
	need_balanced_books(p, 3 * FINISH_MS);
}

static void keep_booking(struct play *p, void *stop)
{
	if (*(bool *)stop)
		return;
	play_send(p, ORCHESTRATOR, "%s", trip_request(p, trip_new(p, SAGA, (const int64_t[]){ CAPACITY + 1, 1, 1 })));
	play_at(p, BUSY_MS, keep_booking, stop);
}

/* A lost request must be resent even if n1 never runs out of new ones. */
static void lose_request_under_load(struct play *p)
{
	bool *stop = arena_zero(play_arena(p), sizeof *stop);
	play_cut_off(p, lane_bit(1 + FLIGHT));
	struct trip *t = book(p, SAGA, NO_SERVICE);
	play_for(p, IN_FLIGHT_MS);
	play_heal(p);
	keep_booking(p, stop);
	need_finished(p, t, FINISH_MS);
	*stop = true;
	need_balanced_books(p, FINISH_MS);
}

/* One saga needs the crashed service for a refund, and another for a sale. A backoff may double the wait. */
static void play_outage(struct play *p)
{
	int64_t outage_ms = play_supports(p, EXACT_TIME, "the full length of a long outage") ? OUTAGE_MS : GIVE_UP_MS;
	book(p, SAGA, CAR);
	play_sometimes(p, await_replies(p, 2), "a service crashes after its step, before the saga needs a refund from it");
	play_kill(p, 1 + FLIGHT);
	book(p, SAGA, NO_SERVICE);
	play_for(p, outage_ms);
	need_balanced_books(p, FINISH_MS + 2 * outage_ms);
}

/* n1 crashes after some replies. Of its messages in flight, only those to `reached` arrive. If none does, and the step
 * told no client anything, the crash may also come between two files. */
static void crash_after(struct play *p, int replies, lane_set reached)
{
	bool may_tear = await_replies(p, replies) && replies > 0 && !reached;
	play_kill(p, ORCHESTRATOR);
	if (play_is_up(p, ORCHESTRATOR)) /* shrink has left out the crash */
		return;
	play_cut_one_way(p, lane_bit(ORCHESTRATOR), scene_all(p) & ~lane_bit(ORCHESTRATOR) & ~reached);
	if (may_tear && play_supports(p, EXACT_STEPS, "the crashes between two saves") && !play_is_partial(p) &&
		play_watch_writes(p, lane_bit(ORCHESTRATOR)))
		play_tear(p, ORCHESTRATOR);
	play_for(p, IN_FLIGHT_MS);
	play_heal(p);
}

/* n1 crashes between two files while it accepts a trip. It has then sent nothing, so the client asks again. */
static void crash_while_accepting(struct play *p)
{
	enum method method = (enum method)play_phase_number(p);
	if (play_is_partial(p) || !play_watch_writes(p, lane_bit(ORCHESTRATOR)))
		return;
	struct trip *t = trip_new(p, method, (const int64_t[]){ 1, 1, 1 });
	play_cut_one_way(p, lane_bit(ORCHESTRATOR), scene_all(p) & ~lane_bit(ORCHESTRATOR));
	need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, t)));
	play_kill(p, ORCHESTRATOR);
	play_tear(p, ORCHESTRATOR);
	play_for(p, IN_FLIGHT_MS);
	play_heal(p);
	play_start(p, ORCHESTRATOR);
	need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, t)));
	need_finished(p, t, FINISH_MS);
}

static const struct op *begin_booking(struct play *p, int64_t)
{
	return play_send(p, ORCHESTRATOR, "%s", trip_request(p, trip_new(p, SAGA, (const int64_t[]){ 1, 1, 1 })));
}

static void finish_latest_trip(struct play *p, int64_t)
{
	struct trip *t = trip_recent(p, 0);
	need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, t)));
	need_finished(p, t, FINISH_MS);
}

static void book_another(struct play *p, int64_t round)
{
	const struct op *op = begin_booking(p, round);
	play_wait(p, op);
	need_answer(p, op);
}

static void crash_in_first_booking(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = ORCHESTRATOR, .begin = begin_booking, .verify = finish_latest_trip,
		.write = book_another });
}

/* A restarted n1 knows the finished trips too, and starts none of them again. */
static void repeat_after_restart(struct play *p)
{
	need_balanced_books(p, FINISH_MS);
	play_kill(p, ORCHESTRATOR);
	play_start(p, ORCHESTRATOR);
	trips_repeat(p);
	need_balanced_books(p, FINISH_MS);
}

static void book_small_trips(struct play *p, enum method method, int count)
{
	for (int i = 0; i < count; i++)
		need_answer(p,
			play_ask(p, ORCHESTRATOR, "%s", trip_request(p, trip_new(p, method, (const int64_t[]){ 1, 1, 1 }))));
}

/* Many older and newer sagas are stuck at n4. One that does not need n4 loses a request, and must still finish. Then
 * n1 restarts with the whole backlog. */
static void restart_with_backlog(struct play *p)
{
	enum { STUCK = 135, BACKLOG_MS = FINISH_MS + 2 * STUCK * MS_PER_WAITING_TRIP };
	int64_t began_ms = play_elapsed_ms(p);
	play_kill(p, 1 + CAR);
	book_small_trips(p, SAGA, STUCK);
	play_for(p, 2 * IN_FLIGHT_MS);
	play_cut_off(p, lane_bit(1 + FLIGHT));
	struct trip *t = book(p, SAGA, HOTEL);
	play_for(p, IN_FLIGHT_MS);
	play_heal(p);
	book_small_trips(p, SAGA, STUCK);
	need_finished(p, t, BACKLOG_MS + 2 * (play_elapsed_ms(p) - began_ms));
	play_kill(p, ORCHESTRATOR);
	play_start(p, ORCHESTRATOR);
	need_balanced_books(p, BACKLOG_MS + 2 * (play_elapsed_ms(p) - began_ms));
}

static int crash_rounds(struct play *p)
{
	return play_supports(p, EXACT_TIME, "all but the simplest crash at each step") ? 3 : 1;
}

static void play_saga_crashes(struct play *p)
{
	play_watch_saves(p, lane_bit(ORCHESTRATOR));
	for (int round = 0; round < crash_rounds(p); round++)
		for (int replies = 0; replies <= (round == 1 ? 3 : 5); replies++) {
			struct trip *t = book(p, SAGA, round == 1 ? NO_SERVICE : CAR);
			crash_after(p, replies, round == 2 ? lane_bit(1 + FLIGHT) | lane_bit(1 + HOTEL) : 0);
			play_start(p, ORCHESTRATOR);
			need_finished(p, t, FINISH_MS);
		}
}

/* Of a trip that began at `since_ms`, no units are held 3 s later. Younger trips may hold up to `most`. */
static void need_released(struct play *p, int service, int64_t since_ms, int64_t most, const char *hint)
{
	for (;; play_for(p, 100)) {
		bool is_due = play_elapsed_ms(p) - since_ms > RELEASE_MS;
		const struct op *op = play_ask(p, 1 + service, "{\"type\":\"stock\"}");
		if (stock_of(p, op).held <= most || play_is_partial(p))
			return;
		if (is_due)
			FAIL_OPS(p, OPS(op), .rule = "Liveness: a silent service does not block the others' units",
				.kind = FINDING_LIVENESS, .expected = "a trip's hold is released within 3 s, although n4 is down",
				.seen = say_answer(p, op), .hint = hint,
				.lesson_rule = RULE_RELEASE, .subject = SUBJECT("node", play_node_name(p, op->node), 0),
				.claims = { CLAIM_WRONG(op->return_seq,
					play_text(p, "still holds %lld", (long long)stock_of(p, op).held)) });
	}
}

static void release_after_restart(struct play *p)
{
	play_kill(p, 1 + CAR);
	book(p, TCC, NO_SERVICE);
	int more = play_supports(p, EXACT_TIME, "all but one of the undecided trips") ? 70 : 0;
	book_small_trips(p, TCC, more);
	play_for(p, GIVE_UP_MS / 2);
	play_kill(p, ORCHESTRATOR);
	play_start(p, ORCHESTRATOR);
	int64_t since_ms = play_elapsed_ms(p) + (int64_t)more * MS_PER_WAITING_TRIP;
	play_for(p, GIVE_UP_MS);
	for (int i = FLIGHT; i <= HOTEL; i++)
		need_released(p, i, since_ms, 0, "n1 has restarted with undecided trips. Does it cancel each, or give each a "
			"new timeout?");
	need_balanced_books(p, FINISH_MS + 2 * (RELEASE_MS + (int64_t)more * MS_PER_WAITING_TRIP));
}

/* After each restart one service is unreachable for longer than the timeout, which tempts n1 to change its decision. */
static void play_tcc_crashes(struct play *p)
{
	play_watch_saves(p, lane_bit(ORCHESTRATOR));
	for (int round = 0; round < crash_rounds(p); round++)
		for (int replies = 0; replies <= 6; replies++) {
			struct trip *t = book(p, TCC, round == 2 ? HOTEL : NO_SERVICE);
			crash_after(p, replies, round == 0 ? lane_bit(1 + FLIGHT) : 0);
			if (play_time_is_exact(p))
				play_cut_off(p, lane_bit(1 + CAR));
			play_start(p, ORCHESTRATOR);
			play_for(p, play_time_is_exact(p) ? RELEASE_MS : 0);
			play_heal(p);
			need_finished(p, t, FINISH_MS + 2 * RELEASE_MS);
		}
}

static void keep_reserving(struct play *p, void *stop)
{
	if (*(bool *)stop)
		return;
	play_send(p, ORCHESTRATOR, "%s", trip_request(p, trip_new(p, TCC, (const int64_t[]){ 1, 1, 1 })));
	play_at(p, GIVE_UP_MS / 4, keep_reserving, stop);
}

/* Small trips keep coming, and must not postpone the timeout of a large one. */
static void release_under_load(struct play *p)
{
	enum { LARGE = 100 };
	bool *stop = arena_zero(play_arena(p), sizeof *stop);
	play_kill(p, 1 + CAR);
	int64_t since_ms = play_elapsed_ms(p);
	need_answer(p, play_ask(p, ORCHESTRATOR, "%s",
		trip_request(p, trip_new(p, TCC, (const int64_t[]){ LARGE, LARGE, LARGE }))));
	keep_reserving(p, stop);
	play_for(p, GIVE_UP_MS);
	for (int i = FLIGHT; i <= HOTEL; i++)
		need_released(p, i, since_ms, LARGE - 1, "does n1 cancel after 1 s without a reply to try_reserve, at all "
			"services concurrently? Does each trip have its own timer?");
	*stop = true;
	need_balanced_books(p, FINISH_MS + 2 * RELEASE_MS);
}

/* The client keeps repeating its request, which must not postpone the timeout. */
static void release_despite_repeats(struct play *p)
{
	play_kill(p, 1 + CAR);
	int64_t since_ms = play_elapsed_ms(p);
	struct trip *t = book(p, TCC, NO_SERVICE);
	while (play_elapsed_ms(p) - since_ms <= RELEASE_MS) {
		play_for(p, GIVE_UP_MS / 4);
		need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, t)));
	}
	for (int i = FLIGHT; i <= HOTEL; i++)
		need_released(p, i, since_ms, 0, play_text(p, "the client has repeated book_tcc for trip %lld every %d ms. "
			"Does a repeated request leave the trip and its timer unchanged?", (long long)t->id, GIVE_UP_MS / 4));
	need_balanced_books(p, FINISH_MS + 2 * RELEASE_MS);
}

/* One trip needs the crashed service for a confirm, and another for a cancel. */
static void decide_during_outage(struct play *p)
{
	book(p, TCC, NO_SERVICE);
	await_replies(p, LEGS);
	play_kill(p, 1 + HOTEL);
	play_for(p, IN_FLIGHT_MS);
	book(p, TCC, NO_SERVICE);
	play_for(p, OUTAGE_MS);
	need_balanced_books(p, FINISH_MS + 2 * OUTAGE_MS);
}

static void play_decisions(struct play *p)
{
	need_booked(p, book(p, TCC, NO_SERVICE));
	for (int refuser = FLIGHT; refuser <= CAR; refuser++)
		need_prompt_cancel(p, book(p, TCC, refuser));
}

static void play_late_try(struct play *p)
{
	play_note(p, "try_reserve is delayed until the trip has failed");
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(ORCHESTRATOR), .to = lane_bit(1 + HOTEL),
		.mean_ns = OUTAGE_MS * NS_PER_MS, .type = "try_reserve" });
	need_finished(p, book(p, TCC, NO_SERVICE), FINISH_MS);
	need_balanced_books(p, FINISH_MS);
}

/* The fault holds messages for longer than n1 must wait. It may give up the step, or keep trying. */
static void deliver_after_timeout(struct play *p, enum method method, struct fault late)
{
	enum { DELAY_MS = 10000 };
	late.kind = FAULT_LATE;
	late.mean_ns = DELAY_MS * NS_PER_MS;
	play_fault(p, late);
	book(p, method, NO_SERVICE);
	play_for(p, DELAY_MS + GIVE_UP_MS);
	need_balanced_books(p, FINISH_MS + 2 * DELAY_MS);
}

static void play_late_buy(struct play *p)
{
	deliver_after_timeout(p, SAGA,
		(struct fault){ .from = lane_bit(ORCHESTRATOR), .to = lane_bit(1 + HOTEL), .type = "buy" });
}

/* n1 may give up a step after any time, so this lasts as long as the longest outage. One buy has taken effect by then,
 * and the other takes effect afterwards. The granted one is a first step, so the order of refunds does not matter. */
static void outlast_deadlines(struct play *p)
{
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(ORCHESTRATOR), .to = lane_bit(1 + HOTEL),
		.mean_ns = LONG_OUTAGE_MS * NS_PER_MS, .type = "buy" });
	book(p, SAGA, NO_SERVICE);
	await_replies(p, 1);
	play_cut_one_way(p, lane_bit(1 + FLIGHT), lane_bit(ORCHESTRATOR));
	book(p, SAGA, NO_SERVICE);
	play_for(p, LONG_OUTAGE_MS);
	need_balanced_books(p, FINISH_MS + 2 * LONG_OUTAGE_MS);
}

static void play_late_grant(struct play *p)
{
	deliver_after_timeout(p, TCC,
		(struct fault){ .from = lane_bit(1 + HOTEL), .to = lane_bit(ORCHESTRATOR), .type = "try_reserve_ok" });
}

#define PART(word, says, generator) { .id = (word), .title = (says), .begin = allow_slow_replies, \
	.next = (generator), .each = check_counters, .settle_ms = 100, .judge = judge_workload }
static const struct part
	service = { .id = "service", .title = "steps that can be undone" },
	saga = PART("saga", "the orchestrator", next_saga),
	outbox = PART("outbox", "the transactional outbox", next_saga),
	tcc = PART("tcc", "try, confirm, cancel", next_mixed);

static const struct test storm_variants[] = {
	{ .id = "service", .title = "one service gets random requests, and crashes",
		.nodes = 4, .play = play_service_storm, .swarm.without = SWARM_ALL & ~SWARM_CRASH },
	{ .id = "slow-links", .title = "random faults on links with a mean latency of 15 ms",
		.nodes = 4, .part = &tcc, .swarm.longest_ms = 3000,
		.network = { .mean_ns = 15 * NS_PER_MS, .dist = DIST_EXPONENTIAL },
		.day = { .clients = 4, .rate = 25, .ms = 2000, .answered = 100, .weather = "storm for 2000ms" } },
	{ 0 },
};

#define IN(which) .part = &(which), .nodes = 4
#define SCRIPT(which) IN(which), .needs = MAY_MISS, .limit_ms = LIMIT_MS, \
	.network = { .mean_ns = 5 * NS_PER_MS, .jitter_ns = 2 * NS_PER_MS, .dist = DIST_UNIFORM }

static const struct test tests[] = {
	{ .id = "service-buy", .title = "a service sells each trip's units once", .points = 5, IN(service),
		.play = play_buy },
	{ .id = "service-refund", .title = "refunds are repeated, and arrive early", .points = 9, IN(service),
		.limit_ms = LIMIT_MS, .phases = PHASES(
		{ "requests", "refunds are duplicated, and arrive before their buy", .play = play_refund },
		{ "idle", "no request arrives for a minute", .play = service_stay_idle, .needs = EXACT_TIME },
		{ "repeat", "every trip is undone, and its first request arrives again", .play = service_repeat_all }) },
	{ .id = "service-restart", .title = "a service crashes", .points = 5, IN(service), .phases = PHASES(
		{ "first-save", "a service crashes at each file write of its first sale", .play = service_crash_in_first_sale,
			.needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
		{ "crashes", "the service crashes after each change, or between two saves", .play = play_restart },
		{ "many", "the service restarts after 270 further trips", .play = service_add_many_trips,
			.needs = EXACT_TIME },
		{ "repeat", "every trip is undone, and its first request arrives again", .play = service_repeat_all }) },

	{ .id = "saga-forward", .title = "every step succeeds", .points = 6, SCRIPT(saga), .play = play_forward },
	{ .id = "saga-compensate", .title = "concurrent sagas meet refusals", .points = 11, IN(saga),
		.day = { .clients = 6, .rate = 300, .count = 200, .answered = 100 } },
	{ .id = "saga-interleave", .title = "a stuck saga blocks no other", .points = 5, SCRIPT(saga),
		.play = play_interleave },

	{ .id = "outbox-loss", .title = "loss, duplication and reordering", .points = 9, IN(outbox), .needs = NEEDS_BITE,
		.day = { .clients = 4, .rate = 80, .count = 120, .answered = 100,
			.weather = "loss nodes > nodes 20%; duplicate nodes > nodes 50%; reorder nodes > nodes 50%" } },
	{ .id = "outbox-outage", .title = "a service is down for a minute", .points = 4, SCRIPT(outbox), .phases = PHASES(
		{ "busy", "a request is lost while new trips keep coming", .play = lose_request_under_load },
		{ "outage", "n2 is down for a minute, and owes a sale and a refund", .play = play_outage },
		{ "late-buy", "a buy arrives 10 s late", .play = play_late_buy, .needs = EXACT_TIME },
		{ "no-reply", "for over a minute, a grant is lost and a buy is delayed", .play = outlast_deadlines,
			.needs = EXACT_TIME }) },
	{ .id = "outbox-crash", .title = "n1 crashes at each step of a saga", .points = 12,
		SCRIPT(outbox), .phases = PHASES(
		{ "first-save", "n1 crashes at each file write of its first trip", .play = crash_in_first_booking,
			.needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
		{ "each-step", "n1 crashes after each step, and loses messages in flight", .play = play_saga_crashes },
		{ "accepting", "n1 crashes between two saves while it accepts a trip", .play = crash_while_accepting,
			.n = SAGA, .needs = EXACT_STEPS },
		{ "backlog", "with 270 sagas stuck at n4, a request is lost and n1 restarts",
			.play = restart_with_backlog, .needs = EXACT_TIME },
		{ "repeat", "every trip is requested again after a restart", .play = repeat_after_restart }) },

	{ .id = "tcc-service", .title = "a service holds, confirms and cancels", .points = 8, IN(tcc),
		.limit_ms = LIMIT_MS, .phases = PHASES(
		{ "requests", "all five requests arrive duplicated and out of order", .play = play_reserve },
		{ "idle", "no request arrives for a minute", .play = service_stay_idle, .needs = EXACT_TIME },
		{ "repeat", "every trip is undone, and its first request arrives again", .play = service_repeat_all }) },
	{ .id = "tcc-timeout", .title = "a cancel overtakes its try", .points = 7, SCRIPT(tcc), .phases = PHASES(
		{ "decide", "all services grant a trip, and then each refuses one", .play = play_decisions },
		{ "late-try", "a try_reserve arrives after its cancel", .play = play_late_try },
		{ "busy", "n4 is down while new trips keep coming", .play = release_under_load },
		{ "repeat", "n4 is down while a client repeats book_tcc", .play = release_despite_repeats,
			.needs = EXACT_TIME },
		{ "outage", "n3 is down for a minute, and owes a confirm and a cancel", .play = decide_during_outage,
			.needs = EXACT_TIME },
		{ "late-grant", "the last grant arrives after the timeout", .play = play_late_grant, .needs = EXACT_TIME }) },
	{ .id = "tcc-crash", .title = "n1 crashes at each step of TCC", .points = 6, SCRIPT(tcc), .phases = PHASES(
		{ "each-step", "n1 crashes after each step, and then cannot reach n4", .play = play_tcc_crashes },
		{ "accepting", "n1 crashes between two saves while it accepts a trip", .play = crash_while_accepting,
			.n = TCC, .needs = EXACT_STEPS },
		{ "undecided", "n1 restarts with 71 undecided trips, while n4 is down", .play = release_after_restart },
		{ "repeat", "every trip is requested again after a restart", .play = repeat_after_restart }) },
	{ .id = "tcc-garbage", .title = "malformed requests are harmless", .points = 3, IN(tcc),
		.day = { .garbage = true, .answered = 100 } },

	{ STORMS, .points = 10, IN(tcc), .swarm = { .longest_ms = 5000, .variants = storm_variants },
		.day = { .clients = 4, .rate = 30, .ms = 1500, .answered = 100, .weather = "storm for 1500ms" } },
	{ 0 },
};

const struct lab lab_saga = {
	.id = "saga", .title = "transactions with compensation instead of locks", .stage = 5, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(.min_nodes = 1 + LEGS, LIVE_WORKLOADS(
		{ "tcc", .min_nodes = 1 + LEGS, .next = next_mixed },
		{ .min_nodes = 1 + LEGS, .next = next_saga }),
		LIVE_EXAMPLES({ "n1 book flight=1 hotel=1 car=1" })),
	.tests = tests, .calls = calls,
	.live = LIVE_CHECKS({ "atomicity, saga order and durability of the trips that only n1 has handled",
		.restart_part = "outbox", .applies = trips_have_services, .request = trips_live_request,
		.each = trips_live_each, .watch = trips_live_watch, .broken_assumption = trips_live_wrong_time }),
	.page = LAB_PAGE(
		{ "book", .success = "Accepted: its status says whether the trip gets booked" },
		{ "book_tcc", .success = "Accepted: its status says whether the trip gets booked" }),
	.rules = LESSON_RULES(RULE(9, "availability"), RULE_IN("service", 2, "availability"), RULE(8, "reply format"),
		RULE(27, "input validation")),
};

/* saga_service.c - tests one service alone. The grader sends what an orchestrator and a faulty network could deliver:
 * duplicates, and a compensation before the request that it undoes. */
#include "parts/boundary_crashes.h"
#include "saga.h"
#include "stored_data.h"
#include "weather.h"

enum { SMALL = 30, RECENT = 5, DOWN_MS = 5, IDLE_MS = 60000, MANY_EVENTS = 1500 };

enum request { BUY, REFUND, TRY, CONFIRM, CANCEL };
static const char *const request_names[] = { "buy", "refund", "try_reserve", "confirm", "cancel" };

enum record { NO_RECORD, REFUSED, HELD, SOLD, RELEASED, BARRED, RECORDS };

struct order {
	int64_t trip, units;
	enum method method;
	enum record record;
	const struct op *changed; /* the request that made the record what it is */
};

struct exercise {
	unsigned features;
	int node;
	struct stock stock;
	struct order *orders, *large; /* large: the order that took all free units */
	size_t count;
	unsigned changes[RECORDS][RECORDS]; /* how often a record has gone from one state to another */
};

struct stock stock_of(struct play *p, const struct op *op)
{
	need_answer(p, op);
	need_keys(p, op);
	const json_t *reply = play_answer(p, op);
	return (struct stock){ json_get_int(reply, "free", 0), json_get_int(reply, "held", 0),
		json_get_int(reply, "sold", 0) };
}

bool stock_equals(struct stock a, struct stock b)
{
	return a.free == b.free && a.held == b.held && a.sold == b.sold;
}

const char *say_stock(struct play *p, struct stock s)
{
	return play_text(p, "%lld free, %lld held and %lld sold", (long long)s.free, (long long)s.held, (long long)s.sold);
}

const char *say_counters(struct play *p, struct stock s)
{
	return play_text(p, "has %lld+%lld+%lld units", (long long)s.free, (long long)s.held, (long long)s.sold);
}

/* --- the model --- */

static bool is_forward(enum request request)
{
	return request == BUY || request == TRY;
}

static void apply(struct stock *s, struct order *o, enum request request)
{
	int64_t *taken = o->method == SAGA ? &s->sold : &s->held;
	bool undoes = request == REFUND || request == CANCEL;
	if (o->record == NO_RECORD && (undoes || o->units > s->free)) {
		o->record = undoes ? BARRED : REFUSED;
	} else if (o->record == NO_RECORD) {
		s->free -= o->units;
		*taken += o->units;
		o->record = request == BUY ? SOLD : HELD;
	} else if (undoes && (o->record == SOLD || o->record == HELD)) {
		*taken -= o->units;
		s->free += o->units;
		o->record = RELEASED;
	} else if (request == CONFIRM && o->record == HELD) {
		s->held -= o->units;
		s->sold += o->units;
		o->record = SOLD;
	}
}

/* Names the property that this request tests, from the record before it. */
static struct finding property_of(struct play *p, const struct order *before, enum request request)
{
	const char *name = request_names[request], *undo = request_names[before->method == SAGA ? REFUND : CANCEL];
	if (before->record == BARRED && is_forward(request))
		return (struct finding){ .rule = "Atomicity: a request that arrives after its compensation is refused",
			.hint = play_text(p, "the %s arrived before the %s. Does it leave a tombstone for a trip without a record?",
				undo, name), .kind = FINDING_SAFETY, .lesson_rule = RULE_TOMBSTONES };
	if (before->record == REFUSED && is_forward(request))
		return (struct finding){ .rule = "Idempotence: a refusal is final", .kind = FINDING_SAFETY,
			.hint = "is a refusal recorded, so that a duplicate is refused even when there are enough units again?",
			.lesson_rule = RULE_IDEMPOTENCE };
	if (!is_forward(request) && before->record != SOLD && before->record != HELD && before->record != RELEASED)
		return (struct finding){ .rule = "Conservation: a compensation returns only what was taken",
			.kind = FINDING_SAFETY, .hint = play_text(p, "this trip never got any units. What does %s do then?", name),
			.lesson_rule = RULE_COMPENSATION };
	if (before->record == RELEASED && !is_forward(request))
		return (struct finding){ .rule = "Idempotence: a step is compensated once", .kind = FINDING_SAFETY,
			.hint = play_text(p, "does the first %s change the trip's record, so that a duplicate returns nothing?",
				name), .lesson_rule = RULE_COMPENSATION };
	if (before->record != NO_RECORD && (is_forward(request) || (request == CONFIRM && before->record == SOLD)))
		return (struct finding){ .rule = "Idempotence: a duplicate request has no effect", .kind = FINDING_SAFETY,
			.hint = play_text(p, "does %s look up the trip's record first? Is the record kept for good?", name),
			.lesson_rule = RULE_IDEMPOTENCE };
	return (struct finding){ .rule = "Conservation: each request moves exactly its trip's units",
		.kind = FINDING_SAFETY, .hint = play_text(p,
			"which counters does %s change? A new trip is granted if its units are at most the free ones",
			name), .lesson_rule = is_forward(request) ? RULE_SALE : RULE_COMPENSATION };
}

/* --- the requests --- */

static struct order *choose_order(struct exercise *x, struct rng *rng, bool may_take_all)
{
	uint64_t dice = rng_below(rng, 10);
	if (x->large && x->large->record != RELEASED && x->large->record != BARRED && dice < 2)
		return x->large;
	if (x->count && dice < 7)
		return &x->orders[x->count - 1 - rng_below(rng, x->count < RECENT ? x->count : RECENT)];
	struct order *o = &x->orders[x->count];
	*o = (struct order){ .trip = trip_id(x->count++), .units = rng_between(rng, 1, SMALL),
		.method = (x->features & WITH_RESERVATIONS) && rng_below(rng, 4) ? TCC : SAGA };
	dice = rng_below(rng, 10);
	if (dice == 0) {
		o->units = x->count % 3 ? x->stock.free + 1 : (INT64_C(1) << 32) + 1;
	} else if (dice == 1) {
		o->units = 1;
	} else if (dice < 4 && may_take_all && x->stock.free > SMALL) {
		o->units = x->stock.free;
		x->large = o;
	}
	return o;
}

/* An orchestrator confirms only what was granted, and never both confirms and cancels. */
static enum request choose_request(const struct exercise *x, const struct order *o, struct rng *rng)
{
	bool forward = rng_below(rng, 4) < (o->record == NO_RECORD ? 3u : o->record == HELD ? 1u : 2u);
	if (o->method == SAGA)
		return forward || !(x->features & WITH_REFUNDS) ? BUY : REFUND;
	if (forward)
		return TRY;
	return o->record == SOLD || (o->record == HELD && o->units <= SMALL && rng_below(rng, 2)) ? CONFIRM : CANCEL;
}

/* Now and then the service crashes with the request in flight, or before it. The request is then repeated. */
static const struct op *ask(struct play *p, const struct exercise *x, const char *body)
{
	if ((x->features & WITH_CRASHES) && rng_below(play_rng(p), play_time_is_exact(p) ? 16 : 30) == 0) {
		const struct op *lost = play_send_body(p, -1, x->node, slice_of(body), DOWN_MS);
		if (rng_below(play_rng(p), 2))
			play_wait(p, lost);
		play_kill(p, x->node);
		play_wait(p, play_send_body(p, -1, x->node, slice_of(body), DOWN_MS));
		play_start(p, x->node);
	}
	const struct op *op = play_ask(p, x->node, "%s", body);
	need_answer(p, op);
	need_keys(p, op);
	return op;
}

/* The last crash of the service that can explain the reply `shown`: one after the record was made, or after the last
 * correct counters. 0 if there is none. */
static uint64_t relevant_crash(struct play *p, const struct op *earlier, const struct op *op, const struct op *shown)
{
	uint64_t since = 0, kill = last_event(p, EVENT_KILL, op->node, LANE_NONE, shown->return_seq);
	FOR_OPS(read, p, "stock")
		since = read->status == OP_OK && read->return_seq < earlier->call_seq ? read->return_seq : since;
	return kill > since ? kill : 0;
}

static const char *say_reply(struct play *p, const struct op *op)
{
	if (op_is(op, "stock"))
		return say_counters(p, stock_of(p, op));
	if (!op_is(op, "buy") && !op_is(op, "try_reserve"))
		return play_text(p, "acknowledged %s", op->f);
	return play_text(p, "%s %s", json_is_true(json_get(play_answer(p, op), "granted")) ? "granted" : "refused", op->f);
}

[[noreturn]] static void fail_request(struct play *p, const struct order *before, enum request request,
	const struct op *op, const struct op *shown, const char *expected)
{
	struct finding f = property_of(p, before, request);
	const struct op *earlier = before->changed ? before->changed : op;
	uint64_t kill = relevant_crash(p, earlier, op, shown);
	bool is_old = op->call_ns - earlier->call_ns >= IDLE_MS * NS_PER_MS;
	if (kill || is_old)
		f.lesson_rule = RULE_DURABILITY;
	else if (before->method == TCC)
		f.lesson_rule = request == CONFIRM || before->record == SOLD ? RULE_CONFIRMATION : RULE_HOLDS;
	f.subject = (struct finding_subject)SUBJECT("trip", play_text(p, "%lld", (long long)before->trip),
		earlier->call_seq);
	f.claims[0] = (struct finding_claim)CLAIM_WRONG(shown->return_seq, say_reply(p, shown));
	f.claims[1] = (struct finding_claim)CLAIM(op != shown ? op->return_seq : 0, say_reply(p, op));
	f.claims[2] = (struct finding_claim)CLAIM(earlier != op ? earlier->return_seq : 0, say_reply(p, earlier));
	f.claims[3] = (struct finding_claim)CLAIM(kill, "crashed");
	f.kind = FINDING_SAFETY;
	f.expected = play_text(p, "%s after %s", expected, play_quote(p, op->request));
	f.seen = play_text(p, "%s %s at %s", play_node_name(p, shown->node), op_is(shown, "stock") ?
		play_text(p, "had %s", say_stock(p, stock_of(p, shown))) : say_reply(p, shown), say_time(p, shown->return_ns));
	if (earlier != op)
		f.seen = play_text(p, "%s. It had received %s for this trip at %s", f.seen, earlier->f,
			say_time(p, earlier->call_ns));
	if (is_old)
		f.hint = play_text(p, "%s This trip's record is a minute old. Do records expire?", f.hint);
	if (kill) {
		f.evidence[0] = kill;
		f.hint = play_text(p, "%s %s has restarted. Is every record saved with the counters, in one write and before "
			"the reply?", f.hint, play_node_name(p, op->node));
	}
	if (op->call_seq > earlier->call_seq + MANY_EVENTS)
		f.hint = play_text(p, "%s Many other trips came in between. Is the number of records limited?", f.hint);
	(play_fail_ops)(p, OPS(earlier, op, shown), f);
}
#define fail_request(p, ...) fail_request(CHECK_HERE(p), __VA_ARGS__)

enum crash { NO_CRASH, AFTER_REPLY, BETWEEN_FILES };

/* A directed test crashes the service at the first two changes of each kind, and a randomized one at a few. */
static enum crash choose_crash(struct play *p, struct exercise *x, enum record from, enum record to)
{
	if (from == to || !(x->features & WITH_CRASHES) || !play_supports(p, EXACT_TIME, "a crash at each kind of change"))
		return NO_CRASH;
	uint64_t turn = play_test(p)->storms ? rng_below(play_rng(p), 16) : x->changes[from][to]++;
	return turn == 0 ? AFTER_REPLY : turn == 1 ? BETWEEN_FILES : NO_CRASH;
}

/* The reply to this attempt is ignored, because a node that crashes between two files has not sent it. */
static void crash_between_files(struct play *p, int node, const char *body)
{
	if (!play_supports(p, EXACT_STEPS, "the crashes between two saves") || !play_watch_writes(p, lane_bit(node)))
		return;
	play_ask(p, node, "%s", body);
	play_kill(p, node);
	if (!play_is_up(p, node))
		play_tear(p, node);
	play_start(p, node);
}

static const char *request_body(struct play *p, const struct order *o, enum request request)
{
	return play_text(p, "{\"type\":\"%s\",\"trip\":%lld%s}", request_names[request], (long long)o->trip,
		is_forward(request) ? play_text(p, ",\"units\":%lld", (long long)o->units) : "");
}

static void exchange(struct play *p, struct exercise *x, struct order *o, enum request request)
{
	const struct order before = *o;
	const char *body = request_body(p, o, request);
	apply(&x->stock, o, request);
	enum crash crash = choose_crash(p, x, before.record, o->record);
	if (crash == BETWEEN_FILES)
		crash_between_files(p, x->node, body);
	const struct op *op = ask(p, x, body);
	if (crash == AFTER_REPLY) {
		play_kill(p, x->node);
		play_start(p, x->node);
	}
	o->changed = o->record != before.record ? op : o->changed;
	if (json_get_int(play_answer(p, op), "trip", -1) != o->trip)
		FAIL_OPS(p, OPS(op), .rule = "Reply format: a reply names its trip", .seen = say_answer(p, op),
			.expected = play_text(p, "\"trip\":%lld", (long long)o->trip), .hint = "copy the field from the request",
			.kind = FINDING_OTHER, .lesson_rule = RULE_MESSAGES);
	/* After a release, a service may repeat its first reply or refuse. */
	bool granted = o->record == SOLD || o->record == HELD;
	if (is_forward(request) && o->record != RELEASED &&
		json_is_true(json_get(play_answer(p, op), "granted")) != granted)
		fail_request(p, &before, request, op, op, granted ? "\"granted\":true" : "\"granted\":false");
	const struct op *read = ask(p, x, "{\"type\":\"stock\"}");
	if (!stock_equals(stock_of(p, read), x->stock))
		fail_request(p, &before, request, op, read, say_stock(p, x->stock));
}

static const struct op *begin_buy(struct play *p, int64_t round)
{
	enum { FIRST_ID = 51 };
	struct exercise *x = PLAY_STATE(p, struct exercise);
	*x->orders = (struct order){ .trip = FIRST_ID + round, .units = SMALL };
	return x->orders->changed = play_send(p, x->node, "%s", request_body(p, x->orders, BUY));
}

static void repeat_buy(struct play *p, int64_t)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	exchange(p, x, x->orders, BUY);
}

static void refund(struct play *p, int64_t)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	exchange(p, x, x->orders, REFUND);
}

void service_crash_in_first_sale(struct play *p)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	*x = (struct exercise){ .node = 1, .stock.free = CAPACITY, .orders = arena_zero(play_arena(p), sizeof *x->orders) };
	sweep_crashes(p, &(struct crash_sweep){ .node = x->node, .begin = begin_buy, .verify = repeat_buy,
		.write = refund });
}

/* Nothing may expire. */
void service_stay_idle(struct play *p)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	play_note(p, "no requests for a minute");
	play_for(p, IDLE_MS);
	const struct op *read = ask(p, x, "{\"type\":\"stock\"}");
	if (!stock_equals(stock_of(p, read), x->stock))
		FAIL_OPS(p, OPS(read), .rule = "Durability: holds and sales never expire", .kind = FINDING_SAFETY,
			.expected = play_text(p, "still %s, after a minute without requests", say_stock(p, x->stock)),
			.seen = say_answer(p, read),
			.hint = "does the service release units by itself? Only n1 knows whether the trip was confirmed elsewhere",
			.lesson_rule = stock_of(p, read).held < x->stock.held ? RULE_NO_EXPIRY : RULE_DURABILITY,
			.subject = SUBJECT("node", play_node_name(p, x->node), 0),
			.claims = { CLAIM_WRONG(read->return_seq, say_counters(p, stock_of(p, read))) });
}

/* Hundreds of later trips, and a restart, must not displace a record. Some IDs begin with those of earlier trips. */
void service_add_many_trips(struct play *p)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	enum { TRIPS = 270, FIRST_ID = 10 * FIRST_TRIP };
	x->features &= ~(unsigned)WITH_CRASHES;
	for (int i = 0; i < TRIPS; i++)
		exchange(p, x, &(struct order){ .trip = FIRST_ID + i, .units = 1 }, i % 8 ? REFUND : BUY);
	play_kill(p, x->node);
	play_start(p, x->node);
}

/* The orders are undone first, so that a forgotten refusal would now be granted. */
void service_repeat_all(struct play *p)
{
	struct exercise *x = PLAY_STATE(p, struct exercise);
	x->features &= ~(unsigned)WITH_CRASHES;
	for (struct order *o = x->orders; o < x->orders + x->count; o++)
		if (o->record == (o->method == SAGA ? SOLD : HELD))
			exchange(p, x, o, o->method == SAGA ? REFUND : CANCEL);
	for (struct order *o = x->orders; o < x->orders + x->count; o++)
		exchange(p, x, o, o->method == SAGA ? BUY : TRY);
}

void service_exercise(struct play *p, unsigned features, int requests)
{
	struct rng *rng = play_rng(p);
	struct exercise *x = PLAY_STATE(p, struct exercise);
	*x = (struct exercise){ .features = features, .node = 1 + (int)rng_below(rng, LEGS), .stock.free = CAPACITY,
		.orders = arena_zero(play_arena(p), (size_t)requests * sizeof *x->orders) };
	if (features & WITH_CRASHES)
		play_watch_saves(p, lane_bit(x->node));
	for (int i = 0; i < requests; i++) {
		struct order *o = choose_order(x, rng, (features & WITH_REFUNDS) || 2 * i > requests);
		exchange(p, x, o, choose_request(x, o, rng));
		play_for(p, 1);
	}
	if (!(features & WITH_REFUNDS) && x->stock.free) /* the last unit can be sold too */
		exchange(p, x, &(struct order){ .trip = trip_id(x->count), .units = x->stock.free }, BUY);
}

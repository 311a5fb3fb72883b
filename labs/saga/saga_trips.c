/* saga_trips.c - checks whole trips: the order of their messages, what `status` says, and the stock at the end. */
#include "live_check.h"
#include "model_bounds.h"
#include "need_field.h"
#include "saga.h"
#include "suspects.h"
#include "wording.h"

enum { TRIPS_MAX = 1000, RECENT = 6, POLL_MS = 20, DRAIN_MS = 100 };

#define NO_HASTY_FAILURE "Validity: a trip fails only after a refusal, a timeout or a restart"

static const char paper[] = "Garcia-Molina and Salem: Sagas (1987), section 1", tcc_part[] = SOURCE_GUIDE ", part 4";
static const char *const service_names[LEGS] = { "flight", "hotel", "car" };
static const char *const state_names[TRIP_STATES] = { "unknown", "pending", "booked", "failed" };
static const struct { const char *book, *forward, *undo; } names[METHODS] = {
	[SAGA] = { "book", "buy", "refund" }, [TCC] = { "book_tcc", "try_reserve", "cancel" },
};

struct trips {
	struct trip **at;
	size_t count, cap;
	bool has_other_buyers; /* in a live run: units may have been taken without n1 */
	uint64_t seen; /* the trace is read up to here */
};

static struct trips *trips_of(struct play *p)
{
	return PLAY_STATE(p, struct trips);
}

enum { ZERO_TRIP = 2, LARGE_TRIP = 4 };

int64_t trip_id(size_t n)
{
	return n == ZERO_TRIP ? 0 : n == LARGE_TRIP ? (INT64_C(1) << 32) + FIRST_TRIP : FIRST_TRIP + (int64_t)n;
}

static struct trip *add_trip(struct play *p, int64_t id)
{
	struct trips *all = trips_of(p);
	struct trip *t = arena_zero(play_arena(p), sizeof *t);
	t->id = id;
	all->at = arena_room(play_arena(p), all->at, all->count, &all->cap, sizeof *all->at);
	return all->at[all->count++] = t;
}

struct trip *trip_new(struct play *p, enum method method, const int64_t units[LEGS])
{
	struct trips *all = trips_of(p);
	if (all->count == TRIPS_MAX)
		return all->at[TRIPS_MAX - 1];
	struct trip *t = add_trip(p, trip_id(all->count));
	t->method = method;
	for (int i = 0; i < LEGS; i++)
		t->legs[i].units = units[i];
	return t;
}

struct trip *trip_recent(struct play *p, uint64_t draw)
{
	struct trips *all = trips_of(p);
	return all->count ? all->at[all->count - 1 - draw % (all->count < RECENT ? all->count : RECENT)] : NULL;
}

const char *trip_request(struct play *p, const struct trip *t)
{
	return play_text(p, "{\"type\":\"%s\",\"trip\":%lld,\"flight\":%lld,\"hotel\":%lld,\"car\":%lld}",
		names[t->method].book, (long long)t->id, (long long)t->legs[0].units, (long long)t->legs[1].units,
		(long long)t->legs[2].units);
}

static struct trip *trip_in(struct play *p, struct slice body)
{
	struct trips *all = trips_of(p);
	int64_t id = field_int_or(body, "trip", -1);
	if (play_is_live(p)) { /* any ID may be typed */
		size_t index = (size_t)live_index_of(p, play_text(p, "%lld", (long long)id));
		return index < all->count ? all->at[index] : add_trip(p, id);
	}
	size_t n = id == trip_id(ZERO_TRIP) ? ZERO_TRIP : id == trip_id(LARGE_TRIP) ? LARGE_TRIP : (size_t)id - FIRST_TRIP;
	return n < all->count && all->at[n]->id == id ? all->at[n] : NULL;
}

void trips_repeat(struct play *p)
{
	const struct trips *all = trips_of(p);
	for (size_t i = 0; i < all->count; i++)
		need_answer(p, play_ask(p, ORCHESTRATOR, "%s", trip_request(p, all->at[i])));
}

/* --- reading the trace --- */

static void note_first(uint64_t *place, uint64_t seq)
{
	*place = *place && *place < seq ? *place : seq;
}

static bool is_before(uint64_t place, uint64_t limit)
{
	return place && place < limit;
}

static bool is_reply_to(struct slice type, const char *request)
{
	size_t n = strlen(request);
	return type.n == n + 3 && memcmp(type.s, request, n) == 0 && memcmp(type.s + n, "_ok", 3) == 0;
}

/* The lesson gives each of the services' requests and replies the field `trip`. */
static void report_missing_trip(struct play *p, const struct event *e)
{
	static const char *const requests[] = { "buy", "refund", "try_reserve", "confirm", "cancel" };
	struct slice type = trace_type_name(play_trace(p), e->type);
	int64_t id;
	for (size_t i = 0; i < ARRAY_LEN(requests); i++)
		if (slice_is(type, requests[i]) || is_reply_to(type, requests[i]))
			have_int_field(p, e, "trip", &id, "the order of a trip's messages");
}

static const char *name_of(struct play *p, const struct trip *t) { return play_text(p, "%lld", (long long)t->id); }

/* Returns the trip that the event is about, or NULL. */
static const struct trip *read_event(struct play *p, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_SEND ? e : e->kind == EVENT_RECV ?
		trace_message(play_trace(p), e->msg) :
		NULL;
	if (!sent || !lane_is_node(play_lanes(p), e->src) || !lane_is_node(play_lanes(p), e->dst))
		return NULL;
	int service = (e->src == ORCHESTRATOR ? e->dst : e->src) - 1;
	bool is_request = e->src == ORCHESTRATOR;
	struct trip *t = service >= 0 && service < LEGS && (is_request || e == sent) ? trip_in(p, sent->text) : NULL;
	if (!t && e == sent)
		report_missing_trip(p, e);
	if (!t)
		return NULL;
	struct leg *leg = &t->legs[service];
	struct slice type = trace_type_name(play_trace(p), sent->type);
	if (is_request && slice_is(type, names[t->method].forward))
		note_first(e == sent ? &leg->asked : &leg->arrived, e->seq);
	else if (is_request && e != sent && slice_is(type, names[t->method].undo))
		note_first(&leg->undo, sent->seq);
	else if (is_request && e != sent && t->method == TCC && slice_is(type, "confirm"))
		note_first(&leg->confirm, sent->seq);
	else if (!is_request && is_reply_to(type, names[t->method].forward))
		note_first(field_is_true(e->text, "granted") ? &leg->granted : &leg->refused, e->seq);
	else if (!is_request && is_reply_to(type, names[t->method].undo))
		note_first(&leg->undone, e->seq);
	else if (!is_request && is_reply_to(type, "confirm"))
		note_first(&leg->confirmed, e->seq);
	return t;
}

static const char *node_of(struct play *p, int service)
{
	return play_node_name(p, service + 1);
}

/* --- the order of messages --- */

static void check_saga(struct play *p, const struct trip *t, int i)
{
	static const struct wording
		forward = { "Saga order: a step begins after the one before it has committed", paper,
			"n1 sends buy to {x} only after {y} has granted trip {0}", "n1 sent it at {@a}, without that grant",
			"does n1 wait for each buy_ok, and stop at a refusal? Does the reply have the fields trip and granted?",
			.kind = FINDING_SAFETY, .lesson_rule = RULE_FORWARD_ORDER, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM('b', "refused it"), CLAIM_WRONG('a', "sent buy to {x}") } },
		backward = { "Saga order: compensations run in reverse order", paper,
			"n1 sends refund to {y} only after {x} has refunded trip {0}",
			"{x} granted the trip at {@a}, and had not refunded it when n1 sent refund to {y} at {@b}",
			"does n1 begin with the last step that succeeded, and wait for each refund_ok?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_BACKWARD_ORDER, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM('a', "granted it"), CLAIM_WRONG('b', "sent refund to {y}") } };
	const struct leg *leg = &t->legs[i], *previous = &t->legs[i - 1];
	if (leg->asked && !is_before(previous->granted, leg->asked))
		FAIL_AS(p, &forward, .at = { leg->asked, is_before(previous->refused, leg->asked) ? previous->refused : 0 },
			.n = { t->id }, .text = { node_of(p, i), node_of(p, i - 1) });
	if (is_before(leg->granted, previous->undo) && !is_before(leg->undone, previous->undo))
		FAIL_AS(p, &backward, .at = { leg->granted, previous->undo }, .n = { t->id },
			.text = { node_of(p, i), node_of(p, i - 1) });
}

static void check_confirm(struct play *p, const struct trip *t, uint64_t confirm)
{
	static const struct wording
		early = { "Atomicity: a trip is confirmed only after every service has granted it", tcc_part,
			"a grant from {x} before any confirm for trip {0}", "n1 sent confirm at {@a}, without that grant",
			"does n1 wait for a grant from each of the three services? A duplicate reply must not count twice",
			.kind = FINDING_SAFETY, .lesson_rule = RULE_ONE_DECISION, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM_WRONG('a', "confirmed without {x}") } },
		both = { "Atomicity: a trip is confirmed or cancelled, never both", tcc_part, "one decision for trip {0}",
			"n1 sent confirm at {@a}, and cancel at {@b}",
			"what changed the decision? "
			IF_CRASH("Is the decision saved before it is sent, so that a restart cannot change it? ") "Can the timeout "
			"or a late reply still change the decision?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_ONE_DECISION, .subject = SUBJECT("trip", "{0}", 0) };
	for (int i = 0; i < LEGS; i++) {
		if (!is_before(t->legs[i].granted, confirm))
			FAIL_AS(p, &early, .at = { confirm }, .n = { t->id }, .text = { node_of(p, i) });
		if (t->legs[i].undo)
			FAIL_AS(p, &both, .at = { confirm, t->legs[i].undo }, .n = { t->id },
				.claims = { { .seq = confirm, .says = "sent confirm", .is_wrong = confirm > t->legs[i].undo },
					{ .seq = t->legs[i].undo, .says = "sent cancel", .is_wrong = confirm < t->legs[i].undo } });
	}
}

/* The most units that other trips can have had at the service while it decided on this one. */
static int64_t most_taken(struct play *p, const struct trip *t, int service)
{
	const struct trips *all = trips_of(p);
	const struct leg *leg = &t->legs[service];
	int64_t units = 0;
	for (size_t i = 0; i < all->count; i++) {
		const struct leg *other = &all->at[i]->legs[service];
		bool took_none = other->refused && !other->granted && !is_before(other->undo, other->refused);
		if (other != leg && !took_none && is_before(other->asked, leg->refused) &&
			!is_before(other->undone, leg->asked))
			units += other->units;
	}
	return units;
}

static void check_service(struct play *p, const struct trip *t, int i)
{
	static const struct wording
		late = { "Atomicity: a request that arrives after its compensation is refused", NULL,
			"{a} refuses the late {x} for trip {0}", "it acknowledged {y} at {@a}, and granted the trip at {@b}",
			"the {y} arrived before the {x}. Does it leave a tombstone for a trip without a record?",
			.kind = FINDING_SAFETY, .lesson_rule = RULE_TOMBSTONES, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM('a', "acknowledged {y}"), CLAIM_WRONG('b', "granted it") } },
		refused = { "Validity: a service refuses only for lack of units", NULL,
			"{a} grants the {1} units of trip {0}, because at least {2} were free", "it refused at {@a}",
			"has the service lost units in an earlier request?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_SALE, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM_WRONG('a', "refused {1} units") } },
		other_units = { "Validity: a service is asked for its own part of the trip", NULL,
			"n1 asks {a} for the {1} units of trip {0}", "n1 asked for {3} at {@b}, and {a} refused",
			"does n1 send each service its own number of units?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_MESSAGES, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM_WRONG('b', "asked for {3} units"), CLAIM('a', "refused them") } };
	const struct leg *leg = &t->legs[i];
	if (leg->granted && is_before(leg->undone, leg->arrived))
		FAIL_AS(p, &late, .at = { leg->undone, leg->granted }, .n = { t->id },
			.text = { names[t->method].forward, names[t->method].undo },
			.lesson_rule = t->method == TCC ? RULE_HOLDS : RULE_TOMBSTONES);
	if (leg->refused && !is_before(leg->undo, leg->refused) && !trips_of(p)->has_other_buyers &&
		leg->units <= CAPACITY - most_taken(p, t, i)) {
		int64_t asked = leg->asked ? field_int_or(trace_at(play_trace(p), leg->asked)->text, "units", leg->units) :
			leg->units;
		FAIL_AS(p, asked == leg->units ? &refused : &other_units, .at = { leg->refused, leg->asked },
			.n = { t->id, leg->units, CAPACITY - most_taken(p, t, i), asked });
	}
}

/* --- what `status` says --- */

static enum trip_state state_in(struct play *p, const struct op *op)
{
	need_keys(p, op);
	for (enum trip_state state = 0; state < TRIP_STATES; state++)
		if (strcmp(json_get_string(play_answer(p, op), "state", ""), state_names[state]) == 0)
			return state;
	FAIL_OPS(p, OPS(op), .rule = "Reply format: a trip is in one of four states", .seen = say_answer(p, op),
		.kind = FINDING_OTHER, .expected = "unknown, pending, booked or failed",
		.hint = "every unfinished trip is pending, whatever its step", .lesson_rule = RULE_STATUS);
}

/* Without a refusal, n1 may give up only after the timeout or a restart. */
static void check_reason(struct play *p, const struct trip *t)
{
	static const struct wording hasty = { NO_HASTY_FAILURE, NULL,
		"n1 keeps trying to book trip {0} for at least 1 s", "it was requested at {@a}, and n1 had given up by {@b}",
		"no service had refused. Does n1 resend a request that has no reply, instead of giving up?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_VALIDITY, .subject = SUBJECT("trip", "{0}", 'a'),
		.claims = { CLAIM('a', "got the request"), CLAIM_WRONG('b', "gave it up") } };
	uint64_t began = t->requested->call_seq, gave_up = t->finished->return_seq;
	for (int i = 0; i < LEGS; i++)
		gave_up = is_before(t->legs[i].undo, gave_up) ? t->legs[i].undo : gave_up;
	for (int i = 0; i < LEGS; i++)
		if (is_before(t->legs[i].refused, gave_up))
			return;
	int64_t waited_ms = (trace_at(play_trace(p), gave_up)->t_ns - t->requested->call_ns) / NS_PER_MS;
	if (waited_ms < GIVE_UP_MS * 3 / 4 && last_event(p, EVENT_KILL, ORCHESTRATOR, LANE_NONE, gave_up) < began)
		FAIL_AS(p, &hasty, .at = { began, gave_up }, .n = { t->id });
}

/* A failed trip has kept the units of this service. */
static int rule_of_kept_units(struct play *p, const struct trip *t, int service)
{
	const struct leg *leg = &t->legs[service];
	if (t->method == TCC)
		return RULE_ONE_DECISION;
	if (leg->undo)
		return RULE_STATUS;
	const struct event *arrival = message_end(p, leg->granted);
	bool knew = arrival && arrival->kind == EVENT_RECV && arrival->seq < t->finished->return_seq;
	bool was_refused = false;
	for (int i = 0; i < LEGS; i++)
		was_refused |= is_before(t->legs[i].refused, t->finished->return_seq);
	return knew && was_refused ? RULE_BACKWARD_ORDER : RULE_GIVING_UP;
}

static void check_outcome(struct play *p, const struct trip *t)
{
	static const struct wording
		booked = { "Atomicity: a booked trip has all three parts", NULL, "{x} has sold its part of trip {0}",
			"n1 reported it as booked at {@a}, but {x} had not sent {y}",
			"does the trip stay pending until the last reply? Do the messages have the guide's names and fields?",
			.kind = FINDING_SAFETY, .lesson_rule = RULE_STATUS, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM_WRONG('a', "reported it as booked") } },
		failed = { "Atomicity: a failed trip keeps nothing", paper, "{b} has undone its part of trip {0}",
			"n1 reported it as failed at {@a}. {b} granted it at {@b}, and had not sent {x}_ok",
			"does n1 send {x} to every service that may have granted the trip, "
			"and resend it until the reply arrives?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_STATUS, .subject = SUBJECT("trip", "{0}", 0),
			.claims = { CLAIM('b', "granted it"), CLAIM_WRONG('a', "reported it as failed") } };
	uint64_t said = t->finished->return_seq;
	for (int i = 0; i < LEGS; i++) {
		const struct leg *leg = &t->legs[i];
		if (t->outcome == TRIP_BOOKED && !is_before(t->method == SAGA ? leg->granted : leg->confirmed, said))
			FAIL_AS(p, &booked, .at = { said }, .n = { t->id },
				.text = { node_of(p, i), t->method == SAGA ? "a buy_ok that grants it" : "confirm_ok" },
				.lesson_rule = t->method == TCC ? RULE_ONE_DECISION : RULE_STATUS);
		if (t->outcome == TRIP_FAILED && leg->granted && !is_before(leg->undone, said))
			FAIL_AS(p, &failed, .at = { said, leg->granted }, .n = { t->id }, .text = { names[t->method].undo },
				.lesson_rule = rule_of_kept_units(p, t, i));
	}
	if (t->outcome == TRIP_FAILED)
		check_reason(p, t);
}

static void read_status(struct play *p, struct trip *t, const struct op *op)
{
	enum trip_state state = state_in(p, op);
	uint64_t crash = state == TRIP_UNKNOWN && t->accepted ?
		blamed_crash(p, lane_bit(ORCHESTRATOR), t->accepted->return_seq, op->return_seq) : 0;
	if (state != TRIP_UNKNOWN && !(t->requested && t->requested->call_seq < op->return_seq))
		FAIL_OPS(p, OPS(op), .rule = "Validity: a trip exists only if a client requested it", .seen = say_answer(p, op),
			.kind = FINDING_SAFETY, .expected = play_text(p, "the state unknown for trip %lld", (long long)t->id),
			.hint = "what does status return for a trip without a record?",
			.lesson_rule = RULE_STATUS, .subject = SUBJECT("trip", name_of(p, t), 0),
			.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "reported it as %s", state_names[state])) });
	if (state == TRIP_UNKNOWN && t->accepted && t->accepted->return_seq < op->call_seq)
		FAIL_OPS(p, OPS(t->accepted, op), .rule = "Durability: an accepted trip is never forgotten",
			.expected = play_text(p, "n1 knows trip %lld, which it accepted at %s", (long long)t->id,
				say_time(p, t->accepted->return_ns)), .kind = FINDING_SAFETY,
			.seen = say_answer(p, op),
			.hint = "what did n1 do with this trip's record?"
				IF_RESTART(" Is the trip saved before the reply, and loaded after a restart?"),
			.lesson_rule = crash ? RULE_RECOVERY : RULE_STATUS,
			.subject = SUBJECT("trip", name_of(p, t), t->accepted->call_seq),
			.claims = { CLAIM(t->accepted->return_seq, "accepted it"),
				CLAIM(crash, "crashed"),
				CLAIM_WRONG(op->return_seq, "does not know it") });
	if (t->finished && state != t->outcome && (state >= TRIP_BOOKED || t->finished->return_seq < op->call_seq))
		FAIL_OPS(p, OPS(t->finished, op), .rule = "Durability: the outcome of a trip is final", .kind = FINDING_SAFETY,
			.expected = play_text(p, "trip %lld stays %s, as reported at %s", (long long)t->id, state_names[t->outcome],
				say_time(p, t->finished->return_ns)),
			.seen = say_answer(p, op),
			.hint = "does a repeated request or a duplicate reply start the trip again?"
				IF_RESTART(" Is the outcome saved?"),
			.lesson_rule = RULE_STATUS, .subject = SUBJECT("trip", name_of(p, t), 0),
			.claims = { CLAIM(t->finished->return_seq, play_text(p, "reported it as %s", state_names[t->outcome])),
				CLAIM_WRONG(op->return_seq, play_text(p, "reported it as %s", state_names[state])) });
	if (!t->finished && state >= TRIP_BOOKED) {
		t->finished = op;
		t->outcome = state;
	}
}

static void read_history(struct play *p, bool statuses)
{
	FOR_OPS(op, p, NULL) {
		struct trip *t = op_counts(op) && (op_is(op, "status")) == statuses ? trip_in(p, op->request) : NULL;
		if (t && statuses && op->status == OP_OK)
			read_status(p, t, op);
		if (!t || statuses)
			continue;
		t->requested = t->requested ? t->requested : op;
		if (op->status == OP_OK && (!t->accepted || op->return_seq < t->accepted->return_seq))
			t->accepted = op;
	}
}

static void check_trip(struct play *p, const struct trip *t)
{
	for (int i = 0; i < LEGS; i++) {
		if (t->method == SAGA && i > 0)
			check_saga(p, t, i);
		if (t->legs[i].confirm)
			check_confirm(p, t, t->legs[i].confirm);
		check_service(p, t, i);
	}
	if (t->finished)
		check_outcome(p, t);
}

void need_trip_rules(struct play *p)
{
	struct trips *all = trips_of(p);
	while (all->seen < trace_count(play_trace(p)))
		read_event(p, trace_at(play_trace(p), ++all->seen));
	read_history(p, false);
	read_history(p, true);
	for (size_t i = 0; i < all->count; i++)
		check_trip(p, all->at[i]);
}

/* --- live runs --- */

bool trips_have_services(struct play *p)
{
	return play_nodes(p) > LEGS;
}

static bool read_booking(struct trip *t, const struct op *op)
{
	bool is_valid = op->node == ORCHESTRATOR && t->id >= 0;
	if (t->requested)
		return is_valid && fields_same(t->requested->request, op->request, "type flight hotel car");
	t->requested = op;
	t->method = op_is(op, "book") ? SAGA : TCC;
	for (int i = 0; i < LEGS; i++) {
		t->legs[i].units = field_int_or(op->request, service_names[i], 0);
		is_valid &= t->legs[i].units > 0 && t->legs[i].units <= INT32_MAX;
	}
	return is_valid;
}

void trips_live_request(struct play *p, struct op *op)
{
	if (op_is(op, "stock") || (op_is(op, "status") && op->node != ORCHESTRATOR)) {
		live_exclude(p, op, NULL);
		return;
	}
	struct trip *t = op->data = trip_in(p, op->request);
	bool books = op_is(op, "book") || op_is(op, "book_tcc");
	if (op_is(op, "status") || (books && read_booking(t, op)))
		return;
	t->is_disturbed = true;
	trips_of(p)->has_other_buyers = true;
}

void trips_live_each(struct play *p, const struct op *op)
{
	struct trip *t = op->data;
	if (op->status != OP_OK || t->is_disturbed)
		return;
	if (op_is(op, "status"))
		read_status(p, t, op);
	else if (!t->accepted)
		t->accepted = op;
	if (t->requested)
		check_trip(p, t);
}

void trips_live_watch(struct play *p, const struct event *e)
{
	const struct trip *t = read_event(p, e);
	if (t && t->requested && !t->is_disturbed)
		check_trip(p, t);
}

/* --- liveness, and the stock at the end --- */

static uint64_t last_request(struct play *p, const struct trip *t)
{
	for (uint64_t seq = trace_count(play_trace(p)); seq > 0; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && e->src == ORCHESTRATOR && trip_in(p, e->text) == t)
			return seq;
	}
	return 0;
}

/* `last` is n1's last request for the pending trip, and `kill` its last crash since the trip began. Either may be 0. */
static int rule_of_pending(struct play *p, const struct trip *t, uint64_t last, uint64_t kill)
{
	const struct event *request = last ? trace_at(play_trace(p), last) : NULL;
	const struct event *end = last ? message_end(p, last) : NULL;
	if (kill > last)
		return RULE_RECOVERY;
	if (!request && t != trips_of(p)->at[0])
		return RULE_NO_BLOCKING;
	if (request && t->method == TCC && event_is(p, request, "try_reserve"))
		return RULE_TIMEOUT;
	return end && end->kind == EVENT_DROP ? RULE_RETRANSMISSION : RULE_TERMINATION;
}

static const char *why_pending(struct play *p, uint64_t last)
{
	if (!last)
		return "does n1 start each trip without waiting for others? Do its messages have the field trip?";
	const struct event *end = message_end(p, last);
	return play_text(p, "%sdoes n1 resend each request until its reply arrives, without a limit?%s",
		end && end->kind == EVENT_RECV ? "that request arrived. Does every reply advance the trip? If so: " : "",
		trips_of(p)->count > 1 ? " Can other trips keep postponing the timer, or crowd this one out of a batch?" : "");
}

[[noreturn]] static void fail_pending(struct play *p, const struct trip *t, const struct op *status, int64_t limit_ms)
{
	need_trip_rules(p);
	uint64_t last = last_request(p, t);
	const char *hint = why_pending(p, last);
	const struct op *request = t->requested ? t->requested : status;
	uint64_t kill = blamed_crash(p, lane_bit(ORCHESTRATOR), request->call_seq, status->call_seq);
	if (kill)
		hint = play_text(p, "%s n1 has restarted. Are the trip and its outbox saved in one write, and does the relay "
			"run after a restart?", hint);
	else if (rule_of_pending(p, t, last, kill) == RULE_TIMEOUT)
		hint = play_text(p, "does n1 cancel after 1 s without a reply to try_reserve? If so: %s", hint);
	FAIL_OPS(p, OPS(request, status), .rule = "Liveness: an accepted trip is booked or fails",
		.kind = FINDING_LIVENESS, .evidence = { last }, .hint = hint,
		.expected = play_text(p, "trip %lld finishes within %.0f s", (long long)t->id, (double)limit_ms / 1000),
		.seen = play_text(p, "it is still pending at %s. %s", say_time(p, status->return_ns),
			last ? play_text(p, "The last request for it: %s", say_event(p, last)) : "n1 has sent no request for it"),
		.lesson_rule = rule_of_pending(p, t, last, kill), .subject = SUBJECT("trip", name_of(p, t), request->call_seq),
		.claims = { CLAIM(last, last ? play_text(p, "last sent %s",
			play_quote(p, trace_type_name(play_trace(p), trace_at(play_trace(p), last)->type))) : ""),
			CLAIM(kill, "crashed"), CLAIM_WRONG(status->return_seq, "reported it as pending") });
}

static void await_trip(struct play *p, struct trip *t, int64_t since_ms, int64_t limit_ms)
{
	for (;;) {
		int64_t waited_ms = play_elapsed_ms(p) - since_ms;
		const struct op *op = play_ask(p, ORCHESTRATOR, "{\"type\":\"status\",\"trip\":%lld}", (long long)t->id);
		need_answer(p, op);
		if (state_in(p, op) != TRIP_PENDING)
			return;
		if (waited_ms > limit_ms)
			fail_pending(p, t, op, limit_ms);
		play_for(p, POLL_MS + waited_ms / 4);
	}
}

void need_finished(struct play *p, struct trip *t, int64_t limit_ms)
{
	await_trip(p, t, play_elapsed_ms(p), limit_ms);
}

void need_booked(struct play *p, struct trip *t)
{
	need_finished(p, t, FINISH_MS);
	need_trip_rules(p);
	if (t->outcome == TRIP_FAILED && play_supports(p, EXACT_TIME, "the check that no trip times out without a fault"))
		FAIL_OPS(p, OPS(t->requested, t->finished), .rule = "Validity: without faults or refusals, a trip is booked",
			.kind = FINDING_LIVENESS, .expected = play_text(p, "the state booked for trip %lld", (long long)t->id),
			.seen = say_answer(p, t->finished),
			.hint = "no message was lost or delayed. Does n1 recognize each grant, and go on after the last one?",
			.lesson_rule = RULE_VALIDITY, .subject = SUBJECT("trip", name_of(p, t), t->requested->call_seq),
			.claims = { CLAIM(t->requested->call_seq, "got the request"),
				CLAIM_WRONG(t->finished->return_seq, "reported it as failed") });
}

void need_prompt_cancel(struct play *p, struct trip *t)
{
	static const struct wording slow = { "Liveness: a refused trip is cancelled without a timeout", tcc_part,
		"n1 cancels trip {0} when it has a refusal", "{a} refused it at {@a}, but n1 sent cancel only at {@b}",
		"does a reply with granted: false cancel the trip, or does n1 wait for its timer?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_TIMEOUT, .subject = SUBJECT("trip", "{0}", 0),
		.claims = { CLAIM('a', "refused it"), CLAIM_WRONG('b', "cancelled it late") } };
	need_finished(p, t, FINISH_MS);
	need_trip_rules(p);
	uint64_t refused = 0, cancelled = 0;
	for (int i = 0; i < LEGS; i++) {
		refused = t->legs[i].refused ? t->legs[i].refused : refused;
		if (t->legs[i].undo)
			note_first(&cancelled, t->legs[i].undo);
	}
	if (!refused || !cancelled)
		return;
	int64_t waited_ns = trace_at(play_trace(p), cancelled)->t_ns - trace_at(play_trace(p), refused)->t_ns;
	if (waited_ns > GIVE_UP_MS * NS_PER_MS * 9 / 10 &&
		play_supports(p, EXACT_TIME, "the check that a refusal cancels a trip promptly"))
		FAIL_AS(p, &slow, .at = { refused, cancelled }, .n = { t->id });
}

/* The first booked trip whose compensation reached the service; or nullptr. */
static const struct trip *booked_and_undone(const struct trips *all, int service)
{
	for (size_t i = 0; i < all->count; i++)
		if (all->at[i]->outcome == TRIP_BOOKED && all->at[i]->legs[service].undo)
			return all->at[i];
	return nullptr;
}

static void check_stock(struct play *p, int service)
{
	const struct trips *all = trips_of(p);
	const struct op *op = play_ask(p, service + 1, "{\"type\":\"stock\"}");
	struct stock got = stock_of(p, op), want = { 0 };
	for (size_t i = 0; i < all->count; i++)
		want.sold += all->at[i]->outcome == TRIP_BOOKED ? all->at[i]->legs[service].units : 0;
	want.free = CAPACITY - want.sold;
	if (stock_equals(got, want))
		return;
	need_trip_rules(p);
	struct finding f = { .rule = "Conservation: a service has sold exactly the units of the booked trips",
		.expected = play_text(p, "%s at the %s service", say_stock(p, want), service_names[service]),
		.kind = FINDING_SAFETY, .seen = say_answer(p, op),
		.hint = got.free == want.free && got.held > 0 ?
			"units of booked trips are still held. Does confirm move them to sold?"
			IF_RESTART(" Is that saved before confirm_ok?") :
			got.free > want.free ?
			"too many units are free, and no booked trip was compensated here. Was a step compensated twice?"
			IF_RESTART(" Is each sale saved?") :
			"too few units are free. Was a duplicate request executed, or a trip forgotten after it had begun?",
		.lesson_rule = RULE_ATOMICITY, .subject = SUBJECT("request", op->f, op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq, say_counters(p, got)) } };
	const struct trip *t = got.free > want.free ? booked_and_undone(all, service) : nullptr;
	if (t) {
		uint64_t undo = t->legs[service].undo;
		f.hint = hint_diagnosis(p, undo, t->finished->return_seq, play_text(p, "trip %lld is booked, although n1 sent "
			"its refund to %s. Which event made n1 change direction? Can a late or repeated reply do that"
			IF_CRASH(", or a restart") "?", (long long)t->id, node_of(p, service)));
		f.subject = (struct finding_subject)SUBJECT("trip", name_of(p, t), t->requested->call_seq);
		f.claims[0].is_wrong = false;
		finding_add_claim(&f, (struct finding_claim)CLAIM(undo, "sent its refund"));
		finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(t->finished->return_seq, "reported it as booked"));
	}
	play_fail_ops(p, OPS(op), f);
}

void need_balanced_books(struct play *p, int64_t limit_ms)
{
	const struct trips *all = trips_of(p);
	play_calm(p);
	play_for(p, DRAIN_MS);
	int64_t since_ms = play_elapsed_ms(p);
	for (size_t i = 0; i < all->count; i++)
		await_trip(p, all->at[i], since_ms, limit_ms);
	play_for(p, DRAIN_MS);
	need_trip_rules(p);
	for (int i = 0; i < LEGS; i++)
		check_stock(p, i);
}

const char *trips_live_wrong_time(struct play *p)
{
	return strcmp(live_violation()->rule, NO_HASTY_FAILURE) == 0 ? live_wrong_time(p, lane_bit(ORCHESTRATOR)) : NULL;
}

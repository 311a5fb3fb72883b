#include "pbft.h"

#include <ctype.h>

#include "parts/bft.h"
#include "scene.h"
#include "situation.h"
#include "swarm.h"

#define GUIDE SOURCE_GUIDE ", part 3"

enum { INTERVAL = 10, TRANSFER_MS = 1500 };

static const struct wording
	not_forwarded = { "View change: a replica that has missed a new_view gets a copy", GUIDE,
		"a replica forwards the new_view of view {0} to n4", "n4's view_change reached {a} at {@a}, after that view "
		"had started, but no replica sent it a new_view",
		"what does a replica do with a view_change for a view that it has already entered?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_CATCHING_UP, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('b', "started it"), CLAIM_WRONG('a', "did not forward it") } },
	request_deleted = { "Old requests: a state transfer does not make a request obsolete", GUIDE,
		"a prepare from n4 for sequence number {0}, a read of c0 whose msg_id is lower than that in the checkpoint",
		"n4 had received that read, and prepared the higher number {1} at {@b}, but never this one",
		"does your replica delete requests whose msg_id a transferred state covers? They may have a later number",
		.kind = FINDING_OTHER, .lesson_rule = RULE_OLD_REQUESTS, .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM('a', "prepared it"), CLAIM_WRONG('b', "skipped it") } };

struct catch_up {
	uint64_t healed;    /* the state is transferred after this place */
	int64_t old_number; /* the sequence number of the old request; 0: there is none */
};

static void need_old_request_kept(struct play *p)
{
	const struct catch_up *c = PLAY_STATE(p, struct catch_up);
	const struct event *other = NULL, *higher = NULL;
	if (!c->old_number || !c->healed)
		return;
	FOR_EVENTS(e, p, c->healed, EVENT_SEND, "prepare") {
		int64_t number = bft_int(e, "number");
		if (number == c->old_number && e->src == N4)
			return;
		if (number == c->old_number && !other)
			other = e;
		if (number > c->old_number && e->src == N4 && other && !higher && bft_int(e, "view") == bft_int(other, "view"))
			higher = e;
	}
	if (higher)
		FAIL_AS(p, &request_deleted, .at = { other->seq, higher->seq },
			.n = { c->old_number, bft_int(higher, "number") });
}

/* Four at a time, from this many clients in turn. */
static void add_concurrently(struct play *p, int rounds, int clients)
{
	enum { CLIENTS = 4 };
	const struct op *adds[CLIENTS];
	for (int round = 0; round < rounds; round++) {
		for (int i = 0; i < CLIENTS; i++) {
			const char *body = play_text(p, "{\"type\":\"add\",\"amount\":%d}", round + i);
			adds[i] = play_send_body(p, 1 + (round * CLIENTS + i) % clients, ALL_NODES, slice_of(body), BFT_REPLY_MS);
		}
		for (int i = 0; i < CLIENTS; i++) {
			play_wait(p, adds[i]);
			if (adds[i]->status != OP_OK) {
				pbft_judge_votes(p);
				need_old_request_kept(p);
			}
			need_answer(p, adds[i]);
		}
	}
}

/* The lesson leaves the format of a state open, so it is in a message of any other type. */
static bool may_be_state(struct play *p, const struct event *e)
{
	static const char *const fixed[] = { "pre_prepare", "prepare", "commit", "checkpoint", "view_change", "new_view",
		"add", "read" };
	for (size_t i = 0; i < ARRAY_LEN(fixed); i++)
		if (slice_is(trace_type_name(play_trace(p), e->type), fixed[i]))
			return false;
	return *bft_string(p, e, "type") != '\0';
}

/* The first message since the partition ended in which a correct replica may have sent n4 a state; or NULL. */
static const struct event *first_state(struct play *p)
{
	FOR_EVENTS(e, p, PLAY_STATE(p, struct catch_up)->healed, EVENT_SEND, NULL)
		if ((e->src == N2 || e->src == N3) && e->dst == N4 && may_be_state(p, e))
			return e;
	return NULL;
}

/* The lesson does not forbid putting the new_view into the message with the state. */
static bool has_changes(const json_t *value)
{
	json_t *object = (json_t *)(uintptr_t)value;
	for (void *at = json_object_iter(object); at; at = json_object_iter_next(object, at))
		if (strcmp(json_object_iter_key(at), "changes") == 0 || has_changes(json_object_iter_value(at)))
			return true;
	for (size_t i = 0; i < json_array_size(value); i++)
		if (has_changes(json_array_get(value, i)))
			return true;
	return false;
}

static void need_forwarded_view(struct play *p, uint64_t healed)
{
	const struct event *started = event_after(p, 0, EVENT_SEND, "new_view");
	const struct event *asked = message_since(p, healed, EVENT_RECV, "view_change", lane_bit(N4), lane_bit(N2));
	if (!started || started->seq > healed || !asked ||
		play_now(p) - asked->t_ns < TRANSFER_MS / 2 * NS_PER_MS ||
		bft_int(trace_message(play_trace(p), asked->msg), "view") != bft_int(started, "view"))
		return;
	FOR_EVENTS(e, p, healed, EVENT_SEND, NULL)
		if (e->dst == N4 && has_changes(play_json(p, e->text)))
			return;
	FAIL_AS(p, &not_forwarded, .at = { asked->seq, started->seq }, .n = { bft_int(started, "view") });
}

const char *pbft_catch_up_hint(struct play *p)
{
	const struct event *state = first_state(p), *reply = NULL;
	if (!state)
		return "n4 is behind the stable checkpoint, and is needed now that n1 is paused, but no replica sent it a "
			"state. Does a view_change with an older checkpoint cause a state transfer?";
	FOR_EVENTS(e, p, state->seq, EVENT_REPLY, NULL)
		reply = e->src == N4 ? e : reply;
	return hint_diagnosis(p, state->seq, reply ? reply->seq : 0, play_text(p, "n4 is needed now that n1 is paused. "
		"%s sent it %s, and it %s", play_node_name(p, state->src),
		play_quote(p, slice_of(bft_string(p, state, "type"))),
		!reply ? "has replied to no request since. Does it install a state that matches its certificate, move its "
			"window, and go on from there?" :
		"has replied to requests since. What does it lack for this one? Did it restore every client's last msg_id? "
		"Does it ignore a state that arrives again later?"));
}

/* --- forging a state of unknown format --- */

struct forger {
	uint64_t read; /* the last place of the trace that it has seen */
	int copies;
	bool is_over;
};

static bool continues_word(char c) { return isalnum((unsigned char)c) || c == '.'; }

/* Where these digits are a whole word in a value of the message, also inside a string; NULL if nowhere. The IDs of the
 * message, and the digits after a decimal point, do not count. */
static const char *find_number(const char *message, const char *digits)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(slice_of(message), &pos, &key, &value);) {
		const char *at = field_is_message_id(key) ? NULL : strstr(value.s, digits);
		for (; at && at < value.s + value.n; at = strstr(at + 1, digits))
			if (!continues_word(at[-1]) && !isalnum((unsigned char)at[strlen(digits)]))
				return at;
	}
	return NULL;
}

/* The message as text in which no digit belongs to an escape. */
static const char *without_escapes(struct play *p, struct slice message)
{
	struct buf b = BUF_EMPTY;
	if (memchr(message.s, '\\', message.n))
		json_print(&b, play_json(p, message));
	const char *text = play_text(p, "%.*s", SLICE_ARG(b.n ? buf_as_slice(&b) : message));
	buf_done(&b);
	return text;
}

/* A state contains the sum that some client was told. Returns the message with the latest such sum increased, or NULL
 * if it has none in decimal. Small sums are left out, because they could be anything. */
static const char *with_false_sum(struct play *p, const struct event *e)
{
	enum { LEAST_SUM = 50 };
	const char *text = without_escapes(p, e->text);
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		int64_t sum = 0;
		bool has_sum = op->status == OP_OK && field_int(op->answer, "sum", &sum) == FIELD_READ;
		if (!has_sum || sum < LEAST_SUM || sum == INT64_MAX)
			continue;
		const char *digits = play_text(p, "%lld", (long long)sum), *at = find_number(text, digits);
		if (at)
			return play_text(p, "%.*s%lld%s", (int)(at - text), text, (long long)sum + 1, at + strlen(digits));
	}
	return NULL;
}

/* n1 may answer a request to itself, but does not know the IDs of those to others. */
static bool can_be_copied(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_SEND || e->dst != N4 || !lane_is_node(play_lanes(p), e->src) || !may_be_state(p, e))
		return false;
	bool is_copy = e->cause && event_is_injection(trace_at(play_trace(p), e->cause));
	return !is_copy && (e->src == N1 || !trace_request(play_trace(p), e));
}

/* The Byzantine n1 overtakes each state with a copy that has another sum, and the same certificate. It stops early,
 * since a replica may take only the first answer to each of its attempts. */
static void forge_states(struct play *p, void *arg)
{
	enum { COPIES_MAX = 3 };
	struct forger *f = arg;
	while (!f->is_over && f->copies < COPIES_MAX && f->read < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++f->read);
		const char *body = can_be_copied(p, e) ? with_false_sum(p, e) : NULL;
		if (body) {
			play_inject(p, &(struct injection){ N1, N4, body, "a copy of a state, with another sum", false });
			f->copies++;
		}
	}
	if (!f->is_over && f->copies < COPIES_MAX)
		play_at(p, 1, forge_states, f);
}

/* --- the phases --- */

static bool is_long_absence(struct play *p)
{
	return swarm_option(p, "a long absence") && swarm_option(p, "many clients") &&
		play_supports(p, EXACT_TIME, "the full length of a long outage");
}

static int clients_of(struct play *p) { return is_long_absence(p) ? 68 : 4; }

/* n1 orders nothing in view 0. */
void pbft_play_absence(struct play *p)
{
	play_cut_off(p, lane_bit(N4));
	add_concurrently(p, is_long_absence(p) ? 38 : 8, clients_of(p));
}

bool pbft_has_old_request(struct play *p) { return !is_long_absence(p); }

static int64_t highest_assigned(struct play *p)
{
	int64_t highest = 0;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "pre_prepare")
		highest = bft_is_correct(p, e->src) && bft_int(e, "number") > highest ? bft_int(e, "number") : highest;
	return highest;
}

/* Two reads of one client arrive in the wrong order, so the newer one is the last before a checkpoint. A primary need
 * not order the older one at all. */
void pbft_play_old_request(struct play *p)
{
	enum { OLD_ID = 1000000, ORDER_MS = 100 };
	for (int i = 0; i < INTERVAL && highest_assigned(p) % INTERVAL != INTERVAL - 1; i++) {
		const struct op *read = play_send_body(p, 1, ALL_NODES, SLICE("{\"type\":\"read\"}"), BFT_REPLY_MS);
		play_wait(p, read);
		need_answer(p, read);
	}
	int64_t before = highest_assigned(p);
	for (int id = OLD_ID + 1; id >= OLD_ID; id--)
		for (int node = 0; node < play_nodes(p); node++)
			play_throw(p, node, slice_of(play_text(p, "{\"type\":\"read\",\"msg_id\":%d}", id)));
	play_for(p, ORDER_MS);
	if (before % INTERVAL == INTERVAL - 1 && highest_assigned(p) - 2 == before)
		PLAY_STATE(p, struct catch_up)->old_number = before + 2;
	add_concurrently(p, 1, clients_of(p));
}

/* n4 requests view 1 after that has started, which is when the lesson promises it a state transfer. n1 lies about its
 * state. */
void pbft_play_catch_up(struct play *p)
{
	enum { LONG_MS = 65000 };
	play_for(p, is_long_absence(p) ? LONG_MS : TRANSFER_MS);
	play_heal(p);
	uint64_t healed = PLAY_STATE(p, struct catch_up)->healed = trace_count(play_trace(p));
	struct forger *forger = arena_zero(play_arena(p), sizeof *forger);
	forger->read = trace_count(play_trace(p));
	play_latency(p, lane_bit(N1), lane_bit(N4), 2, 0, DIST_CONSTANT); /* copies arrive first, and true states last */
	play_latency(p, lane_bit(N2) | lane_bit(N3), lane_bit(N4), 6, 0, DIST_CONSTANT);
	if (play_time_is_exact(p))
		forge_states(p, forger);
	play_for(p, TRANSFER_MS);
	need_forwarded_view(p, healed);
	play_pause(p, N1);
	add_concurrently(p, 5, clients_of(p));
	forger->is_over = true;
	const struct event *state = event_after(p, 0, EVENT_SEND, "state");
	if (!forger->copies && (!state || !*bft_string(p, state, "text")))
		play_skip(p, "the rejection of a forged state", "the grader cannot forge this node's format of state transfer");
}

bool pbft_has_late_state(struct play *p) { return !is_long_absence(p) && swarm_option(p, "a late state"); }

void pbft_play_late_state(struct play *p)
{
	const struct event *e = first_state(p);
	if (e)
		play_inject(p, &(struct injection){ e->src, N4, play_text(p, "%.*s", SLICE_ARG(e->text)), "a late duplicate",
			false });
	add_concurrently(p, 6, 4);
}

#include "pbft_catch_up.h"

#include <ctype.h>

#include "inject.h"
#include "parts/bft.h"
#include "pbft_votes.h"
#include "scene.h"
#include "swarm.h"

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
			if (adds[i]->status != OP_OK)
				pbft_judge_votes(p);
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

/* Delivers the first state from a correct replica after that place again. */
static void repeat_state(struct play *p, uint64_t since)
{
	for (uint64_t seq = since; seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && (e->src == N2 || e->src == N3) && e->dst == N4 && may_be_state(p, e)) {
			play_inject(p, &(struct injection){ e->src, N4, play_text(p, "%.*s", SLICE_ARG(e->text)),
				"a late duplicate", false });
			return;
		}
	}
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

/* n1 orders nothing in view 0, and lies about its state. n4 then requests view 1 after that has started, which is
 * when the lesson promises it a state transfer. */
void pbft_play_catch_up(struct play *p)
{
	enum { TRANSFER_MS = 1500, LONG_MS = 65000 };
	bool is_long = is_long_absence(p);
	int clients = is_long ? 68 : 4;
	play_cut_off(p, lane_bit(N4));
	add_concurrently(p, is_long ? 38 : 8, clients);
	play_for(p, is_long ? LONG_MS : TRANSFER_MS);
	play_heal(p);
	*PLAY_STATE(p, uint64_t) = trace_count(play_trace(p)); /* the state is transferred after this place */
	struct forger *forger = arena_zero(play_arena(p), sizeof *forger);
	forger->read = trace_count(play_trace(p));
	play_latency(p, lane_bit(N1), lane_bit(N4), 2, 0, DIST_CONSTANT); /* copies arrive first, and true states last */
	play_latency(p, lane_bit(N2) | lane_bit(N3), lane_bit(N4), 6, 0, DIST_CONSTANT);
	if (play_time_is_exact(p))
		forge_states(p, forger);
	play_for(p, TRANSFER_MS);
	play_pause(p, N1);
	add_concurrently(p, 5, clients);
	forger->is_over = true;
	const struct event *state = event_after(p, 0, EVENT_SEND, "state");
	if (!forger->copies && (!state || !*bft_string(p, state, "text")))
		play_skip(p, "the rejection of a forged state", "the grader cannot forge this node's format of state transfer");
}

bool pbft_has_late_state(struct play *p) { return !is_long_absence(p) && swarm_option(p, "a late state"); }

void pbft_play_late_state(struct play *p)
{
	repeat_state(p, *PLAY_STATE(p, uint64_t));
	add_concurrently(p, 6, 4);
}

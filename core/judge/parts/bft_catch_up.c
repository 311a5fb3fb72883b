#include "bft_catch_up.h"

#include "base/buf_take.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/situation.h"
#include "judge/play/voices.h"
#include "judge/rules/inject.h"

static const struct wording no_reply = { "Liveness: every correct replica executes each request",
	SOURCE_GUIDE ", part 4", "a reply from n3 to request {x}, which was decided at n4 while n3 was cut off",
	"none within 30 s after the partition had healed at {@a}. Only n4 could help: n2 was silent, and the Byzantine n1 "
	"sent at most altered copies of n4's messages", NULL, .kind = FINDING_LIVENESS,
	.property = "catching up", .subject = SUBJECT("request", "{x}", 0) };
static const struct wording believed_copy = { "Agreement: correct replicas execute the same requests in the same order",
	SOURCE_GUIDE ", part 4", "request {x} as number 1, as decided at n4",
	"n3 executed {y} first, and replied at {@a}. At {@b}, the Byzantine n1 had sent it a copy of n4's `{z}` message in "
	"which these two values were swapped", NULL, .kind = FINDING_SAFETY,
	.property = "verified catching up", .subject = SUBJECT("request", "{y}", 0),
	.claims = { CLAIM('b', "sent an altered copy"), CLAIM_WRONG('a', "executed it first") } };

struct bft_lag bft_find_lag(struct play *p)
{
	int64_t executed[NODES_MAX] = { 0 };
	int ahead = LANE_NONE, behind = LANE_NONE;
	FOR_EVENTS(e, p, 0, EVENT_REPLY, NULL)
		if (lane_is_node(play_lanes(p), e->src) && bft_answered_value(p, e) && bft_int(e, "number") > executed[e->src])
			executed[e->src] = bft_int(e, "number");
	for (int node = 0; node < play_nodes(p); node++) {
		if (!bft_is_correct(p, node))
			continue;
		ahead = ahead == LANE_NONE || executed[node] > executed[ahead] ? node : ahead;
		behind = behind == LANE_NONE || executed[node] < executed[behind] ? node : behind;
	}
	if (ahead == LANE_NONE || executed[ahead] == executed[behind])
		return (struct bft_lag){ NULL, LANE_NONE };
	return (struct bft_lag){ play_text(p, "%s has executed request number %lld, and %s has not",
		play_node_name(p, ahead), (long long)executed[ahead], play_node_name(p, behind)), behind };
}

/* --- one missed request --- */

bool bft_misses_request(struct play *p) { return swarm_option(p, "a replica misses a request"); }

void bft_play_missed_request(struct play *p, const char *hint)
{
	enum { IDLE_MS = 1500 };
	play_cut_off(p, lane_bit(N4));
	const struct op *read = play_send_body(p, -1, ALL_NODES, SLICE("{\"type\":\"read\"}"),
		BFT_REPLY_MS + swarm_recovery_ms(p));
	play_wait(p, read);
	need_answer(p, read);
	play_for(p, IDLE_MS);
	play_heal(p);
	bft_need_all_replies(p, hint);
}

/* --- a long absence --- */

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	ledger_next(p, op, rng, body, arg);
	op->node = ALL_NODES;
	op->alike = voices_needed(p);
}

bool bft_has_backlog(struct play *p) { return play_seed(p) % 5 == 1; }
bool bft_has_no_backlog(struct play *p) { return !bft_has_backlog(p) || !play_time_is_exact(p); }
bool bft_misses_after_backlog(struct play *p) { return !bft_has_no_backlog(p) && bft_misses_request(p); }

void bft_play_backlog(struct play *p)
{
	enum { CLIENTS = 20, REQUESTS = 270, LEAST_MS = 70000 };
	if (bft_has_no_backlog(p)) {
		day_play(p);
		return;
	}
	play_note(p, "n4 misses %d requests", REQUESTS);
	play_cut_off(p, lane_bit(N4));
	play_workload(p, &(struct workload){ .clients = CLIENTS, .count = REQUESTS, .timeout_ms = BFT_REPLY_MS,
		.next = next_request });
	const struct op *read = play_send_body(p, -1, ALL_NODES, SLICE("{\"type\":\"read\"}"), LEAST_MS);
	play_wait(p, read);
	need_answer(p, read);
	if (play_elapsed_ms(p) < LEAST_MS)
		play_for(p, LEAST_MS - play_elapsed_ms(p));
	play_heal(p);
	ledger_need_all_replies(p, 2 * play_elapsed_ms(p), "n4 was cut off for more than a minute, and missed 270 "
		"requests. Where does its catching up stop? Does it keep every request, and keep asking until it has caught "
		"up? Can the others still supply the oldest decisions, and each further batch?");
	play_test(p)->part->judge(p);
}

/* --- a single helper --- */

struct bft_script bft_script_without_n3(struct play *p)
{
	play_note(p, "the grader plays n1 and n2, and n3 is cut off. Messages reach n4 from c0, and `by` names the author");
	play_replace(p, lane_bit(N1) | lane_bit(N2));
	play_cut_off(p, lane_bit(N3));
	return bft_script_with_requests(p, ALL_NODES);
}

struct awaited {
	uint64_t read;
	const char *value; /* of the request that n3 must answer; NULL: n3 must hear from n4 */
	bool has_occurred;
};

static bool is_awaited(struct play *p, const struct event *e, const char *value)
{
	const char *answered = e->src == N3 ? bft_answered_value(p, e) : NULL;
	return value ? answered && strcmp(answered, value) == 0 : e->kind == EVENT_RECV && e->src == N4 && e->dst == N3;
}

static bool is_help(const struct event *e) { return e->kind == EVENT_SEND && e->src == N4 && e->dst == N3; }

/* Stops at the awaited event, and at each message that n4 sends to n3. */
static bool read_events(struct play *p, void *arg)
{
	struct awaited *a = arg;
	while (a->read < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++a->read);
		a->has_occurred = is_awaited(p, e, a->value);
		if (a->has_occurred || is_help(e))
			return true;
	}
	return false;
}

static bool has_occurred(struct play *p, void *arg)
{
	const struct awaited *a = arg;
	while (read_events(p, arg))
		if (a->has_occurred)
			return true;
	return false;
}

/* The same JSON without needless escapes. */
static struct slice unescaped(struct play *p, struct slice text)
{
	if (!memchr(text.s, '\\', text.n))
		return text;
	struct buf b = BUF_EMPTY;
	json_print(&b, play_json(p, text));
	text = buf_take(play_arena(p), &b);
	return text;
}

/* The text with the values of the script's two requests swapped; NULL if it has neither. */
static const char *swap_values(const struct bft_script *s, struct slice text)
{
	const char *values[] = { play_text(s->play, "\"%s\"", s->older), play_text(s->play, "\"%s\"", s->newer) };
	struct buf b = BUF_EMPTY;
	bool is_changed = false;
	text = unescaped(s->play, text);
	for (size_t at = 0; at < text.n;) {
		size_t i = 0;
		while (i < 2 && (text.n - at < strlen(values[i]) || memcmp(text.s + at, values[i], strlen(values[i])) != 0))
			i++;
		buf_printf(&b, "%.*s", i < 2 ? (int)strlen(values[1 - i]) : 1, i < 2 ? values[1 - i] : text.s + at);
		at += i < 2 ? strlen(values[i]) : 1;
		is_changed |= i < 2;
	}
	const char *swapped = is_changed ? play_text(s->play, "%s", buf_cstr(&b)) : NULL;
	buf_done(&b);
	return swapped;
}

/* Meanwhile, the Byzantine n1 overtakes each message from n4 to n3 with an altered copy. The copy keeps all IDs and
 * signatures, so this needs no knowledge of the format. `copy` is the place of the latest one. */
static void await_despite_copies(struct bft_script *s, const char *value, int64_t ms, uint64_t *copy)
{
	struct play *p = s->play;
	struct awaited a = { trace_count(play_trace(p)), value, false };
	int64_t end_ms = play_elapsed_ms(p) + ms;
	while (read_events(p, &a) ||
		(play_elapsed_ms(p) < end_ms && play_until(p, read_events, &a, end_ms - play_elapsed_ms(p)))) {
		if (a.has_occurred)
			return;
		const char *body = swap_values(s, trace_at(play_trace(p), a.read)->text);
		if (body)
			*copy = play_inject(p, &(struct injection){ N1, N3, body, "an altered copy of n4's message", true });
	}
}

/* NULL if the node has not replied to this request. */
static const struct event *reply_of(struct play *p, int node, const char *value)
{
	FOR_EVENTS(e, p, 0, EVENT_REPLY, NULL) {
		const char *answered = e->src == node ? bft_answered_value(p, e) : NULL;
		if (answered && strcmp(answered, value) == 0)
			return e;
	}
	return NULL;
}

static void need_copies_ignored(struct bft_script *s, uint64_t copy, const char *hint)
{
	struct play *p = s->play;
	const struct event *reply = reply_of(p, N3, s->older);
	if (copy && reply && copy < reply->seq && bft_int(reply, "number") == 1)
		FAIL_AS(p, &believed_copy, .at = { reply->seq, copy }, .hint = hint,
			.text = { s->newer, s->older, bft_string(p, trace_at(play_trace(p), copy), "type") });
}

void bft_need_n3_reply(struct bft_script *s, const char *value, const char *hint, const char *forgery_hint)
{
	enum { CONTACT_MS = 5000, INTERRUPTION_MS = 2000, COPIES_MS = 2000 };
	struct play *p = s->play;
	uint64_t copy = 0;
	play_heal(p);
	await_despite_copies(s, NULL, CONTACT_MS, &copy);
	play_cut_off(p, lane_bit(N3));
	play_for(p, INTERRUPTION_MS);
	play_heal(p);
	uint64_t healed = trace_count(play_trace(p));
	/* The copies end early, since a node may take only the first answer to each of its attempts. */
	if (!reply_of(p, N3, value))
		await_despite_copies(s, value, COPIES_MS, &copy);
	bool has_replied = reply_of(p, N3, value) ||
		play_until(p, has_occurred, &(struct awaited){ trace_count(play_trace(p)), value, false }, 2 * BFT_REPLY_MS);
	need_copies_ignored(s, copy, forgery_hint);
	const struct event *decided = reply_of(p, N4, value);
	if (!has_replied)
		FAIL_AS(p, &no_reply, .text = { value }, .nodes = lane_bit(N3), .hint = hint, .at = { healed,
			last_event(p, EVENT_SEND, N4, N3, trace_count(play_trace(p))) },
			.claims = { CLAIM(decided ? decided->seq : 0, "executed it"), CLAIM_NEVER(N3, "never replied to it") });
	ledger_judge(p);
}

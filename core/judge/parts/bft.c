#include "bft.h"

#include "judge/play/costs.h"
#include "judge/play/day.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/run.h"
#include "judge/rules/inject.h"

enum { STEP_MS = 30, REACT_MS = 150, EXPECT_MS = 3000, REQUEST_MS = 30000, DRAIN_MS = 500, IDLE_MS = 1500 };

/* --- reading the trace --- */

int bft_quorum(struct play *p) { return (play_nodes(p) - 1) / 3 * 2 + 1; }

int64_t bft_int(const struct event *e, const char *key) { return field_int_or(e->text, key, -1); }

const char *bft_string(struct play *p, const struct event *e, const char *key)
{
	struct slice s = SLICE("");
	field_string(play_arena(p), e->text, key, &s);
	return s.s;
}

bool bft_is_authored(struct play *p, const struct event *e, const char *type)
{
	if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) || !event_is(p, e, type))
		return false;
	const char *author = bft_string(p, e, "by");
	if (!*author && bft_is_correct(p, e->src))
		skip_field(p, e, "by", "the author's name", "the evidence for each vote");
	return strcmp(author, play_node_name(p, e->src)) == 0;
}

static const char *value_of(struct play *p, const struct event *request)
{
	return play_text(p, "%s-%lld", lane_name(play_lanes(p), request->src),
		(long long)trace_request_id(play_trace(p), request));
}

const char *bft_answered_value(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_REPLY || !(event_is(p, e, "add_ok") || event_is(p, e, "read_ok")))
		return NULL;
	const struct event *request = trace_request(play_trace(p), e);
	return request ? value_of(p, request) : NULL;
}

const char *bft_request_value(struct play *p, const struct event *e)
{
	bool is_request = (event_is(p, e, "add") || event_is(p, e, "read")) && trace_is_request(play_trace(p), e);
	return is_request ? value_of(p, e) : NULL;
}

bool bft_is_correct(struct play *p, int node) { return !(play_traitors(p) & lane_bit(node)); }

/* --- claims --- */

const struct event *bft_trigger(struct play *p, const struct event *e)
{
	const struct event *cause = e->cause ? trace_at(play_trace(p), e->cause) : NULL;
	return cause && (cause->kind == EVENT_RECV || cause->kind == EVENT_CALL) ? cause : NULL;
}

struct finding_claim bft_claim_message(struct play *p, const struct event *e)
{
	if (!e || !e->msg)
		return (struct finding_claim){ 0 };
	const struct event *sent = trace_message(play_trace(p), e->msg);
	const char *type = play_quote(p, trace_type_name(play_trace(p), e->type)), *author = bft_string(p, sent, "by");
	author = *author ? play_quote(p, slice_of(author)) : lane_name(play_lanes(p), e->src);
	if (event_lane(e) == e->src && strcmp(author, lane_name(play_lanes(p), e->src)) == 0)
		return (struct finding_claim)CLAIM(e->seq, play_text(p, "sent %s", type));
	return (struct finding_claim)CLAIM(e->seq,
		play_text(p, "%s %s's %s", event_lane(e) == e->src ? "sent" : "got", author, type));
}

struct finding_claim bft_claim_trigger(struct play *p, const struct event *e)
{
	static const char *const places[] = { "view", "number", "height", "round" };
	const struct event *trigger = bft_trigger(p, e);
	for (size_t i = 0; trigger && e->msg && i < ARRAY_LEN(places); i++) {
		struct slice got = trace_body(play_trace(p), trigger), sent = trace_body(play_trace(p), e);
		if (field_value(got, places[i]).s && field_value(sent, places[i]).s && !fields_same(got, sent, places[i]))
			trigger = NULL; /* its label would read as one of the votes that the check counts */
	}
	return bft_claim_message(p, trigger);
}

/* --- rules --- */

void bft_begin_storm(struct play *p) { day_set_reply_limit(p, BFT_REPLY_MS); }

void bft_need_all_replies(struct play *p, const char *hint)
{
	ledger_need_all_replies(p, BFT_REPLY_MS + swarm_recovery_ms(p), hint);
}

/* A replica that resumes works off what arrived during its pause. The grader has caused those messages. */
static uint64_t backlog_messages(struct play *p, int64_t until_ns)
{
	const struct event *resume = event_after(p, 0, EVENT_RESUME, NULL);
	uint64_t messages = 0;
	if (!resume)
		return 0;
	FOR_EVENTS(e, p, resume->seq, EVENT_SEND, NULL)
		messages += e->t_ns < until_ns && (e->src == resume->src || e->dst == resume->src);
	return messages;
}

void bft_need_cost(struct play *p, int most, const char *hint)
{
	if (!day_is_whole(p))
		return;
	play_for(p, DRAIN_MS);
	int64_t idle_from = play_now(p);
	play_for(p, IDLE_MS);
	double requests = (double)play_test(p)->day.count, backlog = (double)backlog_messages(p, idle_from);
	double busy = ((double)measure_traffic(p, 0, idle_from).server_messages - backlog) / requests;
	uint64_t idle = measure_traffic(p, idle_from, play_now(p)).server_messages;
	/* On a loaded machine, timeouts expire without a fault, so an excess proves nothing. */
	bool is_bounded = (busy <= most && !idle) || play_supports(p, EXACT_TIME, "the limits on messages");
	uint64_t excess = first_message_beyond(p, (struct counted_messages){ 0 }, most * requests + backlog);
	need_within_limit(p, excess, MEASURE_PROTOCOL_MESSAGES, busy, is_bounded ? most : 0, "", hint);
	uint64_t first = first_message_beyond(p, (struct counted_messages){ idle_from, .from = EVERY_SENDER }, 0);
	if (idle && is_bounded)
		FAIL(p, .rule = "Quiescence: replicas are silent while no request waits", .source = SOURCE_GUIDE,
			.expected = "no messages from 500 ms after the last reply", .kind = FINDING_COST,
			.seen = play_text(p, "the replicas sent %llu messages in the next 1.5 s", (unsigned long long)idle),
			.hint = "what triggers these messages? Does a timer keep running after the last waiting request has been "
				"executed? Do two replicas keep answering each other?",
			.evidence = { first },
			.property = "quiescence",
			.subject = SUBJECT("node", play_node_name(p, trace_at(play_trace(p), first)->src), 0),
			.claims = { CLAIM_WRONG(first, "sent while idle") });
}

/* --- scripts --- */

static const char *send_request(struct bft_script *s, int client, const char *body)
{
	struct play *p = s->play;
	const struct op *op = play_send_body(p, client, s->target, slice_of(body), REQUEST_MS);
	s->last = trace_count(play_trace(p));
	s->first = s->first ? s->first : s->last;
	play_for(p, STEP_MS);
	return value_of(p, trace_at(play_trace(p), op->call_seq));
}

bool bft_is_timed(struct play *p)
{
	if (!play_supports(p, EXACT_TIME, NULL))
		day_play(p);
	return play_time_is_exact(p);
}

struct bft_script bft_script_begin(struct play *p)
{
	play_note(p, "the grader plays n1, n2 and n3. Their messages reach n4 from c0, and `by` names the author");
	play_script_nodes(p, lane_bit(N1) | lane_bit(N2) | lane_bit(N3));
	for (int node = N1; node < N4; node++)
		play_pause(p, node);
	return bft_script_with_requests(p, N4);
}

struct bft_script *bft_script_of(struct play *p)
{
	struct bft_script *s = PLAY_STATE(p, struct bft_script);
	if (!s->play)
		*s = bft_script_begin(p);
	return s;
}

struct bft_script bft_script_with_requests(struct play *p, int target)
{
	struct bft_script s = { .play = p, .target = target };
	s.older = send_request(&s, 1, "{\"type\":\"add\",\"amount\":5}");
	s.newer = send_request(&s, 2, "{\"type\":\"add\",\"amount\":900}");
	return s;
}

const char *bft_request(struct bft_script *s, int client)
{
	return send_request(s, client, "{\"type\":\"add\",\"amount\":-70}");
}

/* The message enters the trace only when time passes. */
static void send_body(struct bft_script *s, const char *body)
{
	struct play *p = s->play;
	s->last = trace_count(play_trace(p));
	play_throw(p, N4, slice_of(body));
	play_for(p, STEP_MS);
	for (uint64_t seq = s->last + 1; seq <= trace_count(play_trace(p)); seq++)
		if (trace_at(play_trace(p), seq)->src == lane_client(play_lanes(p), 0)) {
			s->last = seq;
			return;
		}
}

const char *bft_request_with_id(struct bft_script *s, int msg_id)
{
	send_body(s, play_text(s->play, "{\"type\":\"add\",\"amount\":3,\"msg_id\":%d}", msg_id));
	return play_text(s->play, "c0-%d", msg_id);
}

void bft_request_more(struct bft_script *s)
{
	enum { FIRST_MSG_ID = 5000 };
	bft_request_with_id(s, FIRST_MSG_ID + s->further_requests++);
}

void bft_send_with_sig(struct bft_script *s, int author, const char *sig, const char *members)
{
	send_body(s, play_text(s->play, "{%s,\"by\":\"%s\",\"sig\":\"%s\"}", members,
		play_node_name(s->play, author), sig));
}

void bft_deliver(struct bft_script *s, int author, int signer, const char *members)
{
	bft_send_with_sig(s, author, play_signature(s->play, signer, members), members);
}

void bft_send(struct bft_script *s, int author, const char *members) { bft_deliver(s, author, author, members); }

void bft_send_from(struct bft_script *s, int first, int last, const char *members)
{
	for (int author = first; author <= last; author++)
		bft_send(s, author, members);
}

struct search {
	struct bft_pattern pattern;
	uint64_t read;
	const struct event *found;
};

static bool matches(struct play *p, const struct event *e, struct bft_pattern want)
{
	if (e->src != N4)
		return false;
	const char *answered = bft_answered_value(p, e);
	if (answered)
		return event_is(p, e, want.type) && (!want.value || strcmp(answered, want.value) == 0);
	return bft_is_authored(p, e, want.type) && (!want.key || bft_int(e, want.key) == want.number) &&
		(!want.value || strcmp(bft_string(p, e, "value"), want.value) == 0);
}

static bool is_found(struct play *p, void *arg)
{
	struct search *s = arg;
	while (!s->found && s->read < trace_count(play_trace(p)))
		if (matches(p, trace_at(play_trace(p), ++s->read), s->pattern))
			s->found = trace_at(play_trace(p), s->read);
	return s->found != NULL;
}

const struct event *bft_await(struct bft_script *s, struct bft_pattern pattern, int64_t ms)
{
	struct search search = { .pattern = pattern, .read = s->since };
	if (!is_found(s->play, &search))
		play_until(s->play, is_found, &search, ms);
	return search.found;
}

static struct finding_subject subject_of(struct play *p, struct bft_pattern pattern)
{
	if (pattern.key)
		return (struct finding_subject)SUBJECT(pattern.key, play_text(p, "%lld", (long long)pattern.number), 0);
	if (pattern.value)
		return (struct finding_subject)SUBJECT("request", pattern.value, 0);
	return (struct finding_subject)SUBJECT("message", pattern.type, 0);
}

static struct finding_claim claim_missing(struct play *p, struct bft_pattern pattern)
{
	return (struct finding_claim)CLAIM_NEVER(N4, play_text(p, "sent no %s%s%s", pattern.type,
		pattern.value ? " for " : "", pattern.value ? pattern.value : ""));
}

static struct finding_claim claim_sent(struct play *p, const struct event *e, const char *type)
{
	const char *answered = bft_answered_value(p, e), *value = bft_string(p, e, "value");
	return (struct finding_claim)CLAIM_WRONG(e->seq, answered ? play_text(p, "executed %s", answered) :
		play_text(p, "sent %s for %s", type, play_quote(p, slice_of(value))));
}

const struct event *bft_expect(struct bft_script *s, struct bft_pattern pattern, const struct wording *missing)
{
	const struct event *found = bft_await(s, pattern, EXPECT_MS);
	if (!found)
		FAIL_AS(s->play, missing, .at = { s->last }, .n = { pattern.number }, .text = { pattern.value },
			.subject = subject_of(s->play, pattern),
			.claims = { bft_claim_message(s->play, trace_at(play_trace(s->play), s->last)),
				claim_missing(s->play, pattern) });
	return found;
}

/* A timer may be a little early, since nodes count whole milliseconds or ticks. */
const struct event *bft_expect_after(struct bft_script *s, struct bft_pattern pattern, struct bft_wait wait,
	const struct wording *as)
{
	enum { POLL_MS = 70, EARLY_MS = 50 };
	struct play *p = s->play;
	int64_t since_ns = trace_at(play_trace(p), wait.since)->t_ns;
	const struct event *e = bft_await(s, pattern, POLL_MS);
	for (; !e && play_now(p) < since_ns + wait.most_ms * NS_PER_MS; e = bft_await(s, pattern, POLL_MS))
		if (wait.disturb)
			wait.disturb(s);
	int64_t ms = ((e ? e->t_ns : play_now(p)) - since_ns) / NS_PER_MS;
	if (e && ms + EARLY_MS >= wait.least_ms)
		return e;
	struct finding_claim early = CLAIM_WRONG(e ? e->seq : 0,
		play_text(p, "timed out after %s", say_duration_ms(p, ms)));
	FAIL_AS(p, as, .at = { wait.since, e ? e->seq : 0 }, .nodes = lane_bit(N4),
		.text = { play_text(p, "%s %s", e ? "it after" : "none within", say_duration_ms(p, ms)) },
		.subject = subject_of(p, pattern),
		.claims = { bft_claim_message(p, trace_at(play_trace(p), wait.since)), e ? early : claim_missing(p, pattern) });
}

void bft_forbid(struct bft_script *s, struct bft_pattern pattern, const struct wording *sent)
{
	struct search search = { .pattern = pattern, .read = s->since };
	play_for(s->play, REACT_MS);
	if (is_found(s->play, &search))
		FAIL_AS(s->play, sent, .at = { search.found->seq, s->last }, .n = { pattern.number },
			.text = { play_quote(s->play, search.found->text) }, .subject = subject_of(s->play, pattern),
			.claims = { bft_claim_trigger(s->play, search.found), claim_sent(s->play, search.found, pattern.type) });
}

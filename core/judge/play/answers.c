/* answers.c - every request is answered, with the keys that belong there; and what it costs. */
#include <stdlib.h>

#include "judge/lab/calls.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/faults/swarm.h"
#include "trace/field.h"
#include "trace/proto.h"
#include "costs.h"
#include "day.h"
#include "kit.h"
#include "play.h"
#include "voices.h"

enum {
	STORM_REQUESTS = 20 /* with fewer, the few clients of a storm may all have waited through the worst of it */
};

/* --- answers --- */

/* The last event that had happened by then. */
static uint64_t place_at(const struct play *p, uint64_t from, int64_t t_ns)
{
	while (from < trace_count(play_trace(p)) && trace_at(play_trace(p), from + 1)->t_ns <= t_ns)
		from++;
	return from;
}

/* So long a client waits. Only the day's clients may be impatient. */
int64_t answer_limit_ns(const struct play *p, const struct op *op)
{
	int64_t ms = op->final ? ANSWER_MS + swarm_recovery_ms(p) : play_test(p)->day.answer_ms;
	bool has_own_limit = !op_is_request(op) && !op_is_poll(op) && op->timeout_ms > (ms ? ms : ANSWER_MS);
	if (has_own_limit || (op->timeout_ms > ms && op->timeout_ms == day_reply_limit_ms(p, op)))
		ms = op->timeout_ms;
	return (ms ? ms : ANSWER_MS) * NS_PER_MS;
}

/* Where a client's waiting ended: with an answer, or when its time was up. */
static uint64_t place_of_end(const struct play *p, const struct op *op)
{
	return op->return_seq ? op->return_seq : place_at(p, op->call_seq, op->call_ns + answer_limit_ns(p, op));
}

/* The node was down, not ready or paused when it was asked, or before the client gave up. */
static bool was_away(const struct play *p, const struct op *op)
{
	static const signed char change[EVENT_KIND_COUNT] = {
		[EVENT_READY] = 1, [EVENT_RESUME] = 1, [EVENT_KILL] = -1, [EVENT_PAUSE] = -1, [EVENT_EXIT] = -1,
	};
	const struct trace *t = play_trace(p);
	uint64_t end = place_of_end(p, op);
	if (op->alike)
		return false; /* the others were there */
	for (uint64_t s = op->call_seq; s <= end; s++)
		if (trace_at(t, s)->src == op->node && change[trace_at(t, s)->kind] < 0)
			return true;
	for (uint64_t s = op->call_seq; s > 0; s--)
		if (trace_at(t, s)->src == op->node && change[trace_at(t, s)->kind])
			return change[trace_at(t, s)->kind] < 0;
	return false;
}

/* A definite error is an answer where the lab says that it is one, and "not supported" where nobody knows the type. */
static bool is_answered(const struct play *p, const struct op *op)
{
	if (op->status != OP_FAILED)
		return op->status == OP_OK;
	const struct call *c = call_asked(play_lab(p), slice_of(op->f));
	char code[24];
	int n = snprintf(code, sizeof code, "%d:", op->code);
	for (const char *at = c ? c->errors : NULL; at && *at; at += strcspn(at, ";"), at += strspn(at, "; "))
		if (strncmp(at, code, (size_t)n) == 0)
			return true;
	return !c && op->code == ERROR_NOT_SUPPORTED;
}

/* By the machine's clock an answer may need longer than impatient clients wait, and the node is still right. */
static bool was_in_haste(const struct play *p, const struct op *op)
{
	return !op->answer.n && !play_time_is_exact(p) && answer_limit_ns(p, op) < ANSWER_MS * NS_PER_MS;
}

bool op_is_owed(const struct play *p, const struct op *op)
{
	return !was_in_haste(p, op) && op->status != OP_PENDING && !is_answered(p, op) && !was_away(p, op);
}

/* Where the lab's part says to look; NULL: it has nothing to say. */
static const char *hint_of_part(struct play *p, const struct op *op)
{
	const struct part *part = play_test(p)->part;
	return part && part->unanswered ? part->unanswered(p, op) : NULL;
}

/* A reply to the waiting client whose in_reply_to is a string; or NULL. */
static const struct event *reply_with_string_id(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	const struct event *call = op->call_seq ? trace_at(t, op->call_seq) : NULL;
	for (uint64_t seq = op->call_seq + 1; call && seq <= trace_count(t); seq++) {
		const struct event *e = trace_at(t, seq);
		struct slice id;
		if (e->kind == EVENT_REPLY && e->dst == call->src &&
			field_string(&p->arena, e->text, "in_reply_to", &id) == FIELD_READ)
			return e;
	}
	return NULL;
}

static const char *hint_for_silence(struct play *p, const struct op *op)
{
	const struct event *reply = reply_with_string_id(p, op);
	if (reply)
		return hint_diagnosis(p, reply->seq, op->call_seq,
			"in_reply_to must be a number, not a string: copy the request's msg_id as it is");
	const char *own = hint_of_part(p, op);
	if (own || last_event(p, EVENT_SEND, op->node, LANE_NONE, place_of_end(p, op)))
		return own; /* the trace says more about a node that waits for others (stall.h) */
	return play_text(p, "the request was %s. Does every path through its handler reply, with in_reply_to set to the "
		"request's msg_id? Without an SDK, end the line and flush stdout", play_quote(p, op->request));
}

static _Noreturn void fail_silence(struct play *p, const struct op *op, const char *expected)
{
	if (op->alike)
		fail_voices(p, op, hint_of_part(p, op));
	(play_fail_ops)(p, OPS(op), (struct finding){
		.rule = play_text(p, "a node answers %s", op->f), .expected = expected,
		.kind = FINDING_LIVENESS, .hint = hint_for_silence(p, op), .t_ns = op->call_ns + answer_limit_ns(p, op),
		.seen = play_text(p, "%s did not answer %s within %.1f s", play_node_name(p, op->node), op->f,
			(double)answer_limit_ns(p, op) / (double)NS_PER_S),
		.property = "availability", .subject = SUBJECT("request", op->f, op->call_seq),
		.claims = { CLAIM_WRONG(op->call_seq, "did not answer it") } });
}
#define fail_silence(p, ...) fail_silence(CHECK_HERE(p), __VA_ARGS__)

static _Noreturn void fail_refusal(struct play *p, const struct op *op, const char *expected)
{
	const char *own = op->code == ERROR_NOT_SUPPORTED ? NULL : hint_of_part(p, op);
	if (own || (op->code != ERROR_NOT_SUPPORTED && play_nodes(p) > 1))
		(play_fail_ops)(p, OPS(op), (struct finding){
			.rule = play_text(p, "a node answers %s", op->f), .expected = expected,
			.kind = FINDING_LIVENESS, .seen = say_answer(p, op), .property = "availability",
			.hint = own ? own : "follow this request from node to node: why does it fail, and what would let it "
				"continue?" });
	play_need_answer(p, op);
	abort(); /* it is no answer */
}
#define fail_refusal(p, ...) fail_refusal(CHECK_HERE(p), __VA_ARGS__)

void need_answer(struct play *p, const struct op *op)
{
	const char *expected = "an answer to this request";
	if (op->status != OP_OK && op->answer.n)
		fail_refusal(p, op, expected);
	if (op->status != OP_OK)
		fail_silence(p, op, expected);
}

void need_answers(struct play *p, unsigned percent)
{
	const struct history *h = play_history(p);
	const struct op *first = NULL;
	size_t answered = 0, owed = 0;
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		bool lacks = op_is_request(op) && op_is_owed(p, op);
		answered += op_is_request(op) && is_answered(p, op);
		owed += lacks;
		first = first || !lacks ? first : op;
	}
	size_t asked = answered + owed;
	if (!asked || play_is_live(p) || (p->storm && asked < STORM_REQUESTS))
		return;
	if (percent < 100)
		play_measure(p, "requests answered", 100 * (double)answered / (double)asked, "%",
			percent ? play_text(p, ">= %u %%", percent) : NULL);
	if (!first || 100 * answered >= percent * asked)
		return;
	const char *expected = percent == 100 ? "an answer to each request" :
		play_text(p, "an answer to %u %% of the %zu requests%s", percent, asked,
			suspect_any_fault(p, 1, UINT64_MAX) ? ", despite the faults" : "");
	if (first->answer.n)
		fail_refusal(p, first, expected);
	fail_silence(p, first, expected);
}

static const char *hint_for_misfit(struct play *p, const struct op *op, const struct call *c)
{
	if (suspect_malformed(p, lane_bit(op->node), 1, op->return_seq))
		return "where do the fields of this reply come from? This node received malformed messages earlier. Did a "
			"handler store one?";
	for (uint64_t seq = op->return_seq; seq > op->call_seq; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		bool is_input = e->kind == EVENT_RECV && e->dst == op->node;
		if (is_input && call_misfits_alike(p, c->answer, op->answer, trace_body(play_trace(p), e)))
			return play_text(p, "%s, with such a value in it. Where does that value come from?",
				hint_cite(p, seq));
	}
	return play_text(p, "check the code that builds the reply to %s", op->f);
}

void need_keys(struct play *p, const struct op *op)
{
	const struct call *c = op->status == OP_OK ? call_asked(play_lab(p), slice_of(op->f)) : NULL;
	const char *misfit = c ? call_misfit(p, c->answer, op->answer) : NULL;
	if (misfit)
		FAIL_OPS(p, OPS(op), .rule = play_text(p, "%.*s has the required fields", SLICE_ARG(call_name(c->answer))),
			.expected = c->answer, .seen = play_text(p, "%s, in %s", misfit, play_quote(p, op->answer)),
			.kind = FINDING_OTHER, .hint = hint_for_misfit(p, op, c),
			.property = "reply format", .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "sent a malformed reply") });
}

/* The same bodies came before, but nobody waited for an answer. */
static void need_refusal(struct play *p, struct slice body)
{
	const struct call *c = call_asked(play_lab(p), slice_of(json_get_string(play_json(p, body), "type", "")));
	const char *misfit = c ? call_misfit(p, c->ask, body) : NULL;
	const struct op *op = misfit ? play_ask(p, 0, "%.*s", SLICE_ARG(body)) : NULL;
	if (op && (op->status != OP_FAILED || op->code != ERROR_MALFORMED))
		FAIL_OPS(p, OPS(op), .rule = "a malformed request is rejected", .kind = FINDING_OTHER,
			.expected = play_text(p, "error %d in answer to %s", ERROR_MALFORMED, play_quote(p, body)),
			.seen = play_text(p, "%s; %s", say_answer(p, op), misfit),
			.hint = play_text(p, "does your %s handler validate the request's fields before it uses them?", op->f),
			.property = "input validation", .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not reject it") });
}

void need_odd_refused(struct play *p)
{
	struct slice body;
	for (size_t i = 0; play_test(p)->day.garbage && day_is_whole(p) && (body = call_garbage(p, i)).s; i++)
		need_refusal(p, body);
}

void need_all_nodes(struct play *p, const char *expected)
{
	for (int i = 0; i < play_nodes(p); i++)
		if (!last_event(p, EVENT_SEND, i, LANE_NONE, trace_count(play_trace(p)) + 1))
			FAIL(p, .rule = "every node participates", .kind = FINDING_OTHER, .expected = expected,
				.seen = play_text(p, "%s never sent a message to another node", play_node_name(p, i)),
				.hint = "what is this node's role, and what should trigger its first message: another message, or a timer?",
				.nodes = lane_bit(i),
				.property = "every node participates", .subject = SUBJECT("node", play_node_name(p, i), 0),
				.claims = { CLAIM_NEVER(i, "sent nothing") });
}

/* --- costs --- */

void need_within_limit(struct play *p, uint64_t excess, const char *what, double value, double most, const char *unit,
	const char *hint)
{
	play_measure(p, what, value, unit, most > 0 ? play_text(p, "<= %.*g", measure_digits(most), most) : NULL);
	if (most > 0 && value > most && !play_is_live(p))
		FAIL(p, .rule = what, .kind = FINDING_COST,
			.expected = play_text(p, "at most %.*g%s%s", measure_digits(most), most, *unit ? " " : "", unit),
			.seen = play_text(p, "%.*f%s%s", value < 10000 ? 1 : 0, value, *unit ? " " : "", unit), .hint = hint,
			.nodes = lanes_all_nodes(play_lanes(p)),
			.property = what, .claims = { CLAIM_EXCESS(excess) });
}

void need_at_most(struct play *p, const char *what, double value, double most, const char *unit, const char *hint)
{
	need_within_limit(p, 0, what, value, most, unit, hint);
}

/* echo.c - the first lab: the protocol. A node answers `echo {echo}` with `echo_ok {echo}`.
 *
 * What comes back is compared as a JSON value (canon.h): escapes, blanks, the order of keys, 1.0 for 1 and the
 * spelling of a double do not matter. */
#include "claims.h"
#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/liveness.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"

/* The lesson's rules. */
enum {
	RULE_INTEGRITY = 1, RULE_CORRELATION = 2, RULE_INITIALIZATION = 3, RULE_FRAMING = 4, RULE_ENCODING = 5,
	RULE_COMPLETION = 6, RULE_UNKNOWN_TYPES = 7, RULE_NO_REPLY_TO_REPLY = 8, RULE_MALFORMED = 9,
};

enum { REPLY_MS = 5000, ASCII_MAX = 127 };

/* A reply may write each wide character as a six-byte escape, and must still fit into a line. */
enum { LONG_LINE = 50000, LONGEST_LINE = 59500, ESCAPE_BYTES = 6, LONG_PREFIX = 30000 };

/* The number of letters in each string of `long-line`, and whether three-byte characters follow them. Prefixes differ
 * by one byte, so that a read which ends among these characters splits one in at least one of the two strings. */
static const struct {
	int letters;
	bool wide;
} long_strings[] = {
	{ LONG_LINE, false }, { 10, false }, { 0, true }, { 1, true }, { LONG_PREFIX, true }, { LONG_PREFIX + 1, true },
	{ LONGEST_LINE, false },
};

/* --- what comes back --- */

/* Where two texts differ first, for a sentence. */
static const char *where_differs(struct play *p, const char *a, const char *b)
{
	size_t i = 0;
	if (strstr(b, "\xef\xbf\xbd"))
		return "your reply contains the replacement character U+FFFD. Do you decode whole lines as UTF-8? A single read can "
			"end in the middle of a character";
	while (a[i] && a[i] == b[i])
		i++;
	return play_text(p, "return the string unchanged. Your reply first differs at byte %zu (sent %zu bytes, received "
		"%zu)", i + 1, strlen(a), strlen(b));
}

/* Another client's request with this value; or NULL. */
static const struct op *whose(struct play *p, const struct op *op, struct slice value)
{
	const struct history *h = play_history(p);
	for (size_t i = 0; value.n && i < history_count(h); i++) {
		const struct op *other = history_at(h, i);
		if (other->client != op->client && other->call_seq && json_same(json_member(other->request, "echo"), value))
			return other;
	}
	return NULL;
}

static const char *client_of(struct play *p, const struct op *op)
{
	return lane_name(play_lanes(p), lane_client(play_lanes(p), op->client));
}

static bool have_same_id(struct play *p, const struct op *a, const struct op *b)
{
	const struct trace *t = play_trace(p);
	return trace_request_id(t, trace_at(t, a->call_seq)) == trace_request_id(t, trace_at(t, b->call_seq));
}

static const char *same_hint(struct play *p, const struct op *op, struct slice got)
{
	const char *want = json_get_string(play_json(p, op->request), "echo", NULL);
	const char *have = json_get_string(play_answer(p, op), "echo", NULL);
	const struct op *from = whose(p, op, got);
	if (from)
		return play_text(p, "%s. Build each reply from the request that it answers", have_same_id(p, op, from) ?
			"both requests have the same msg_id, which is unique only for one client" : "two requests were mixed up");
	return want && have ? where_differs(p, want, have) : "return the value unchanged, whatever its JSON type";
}

static int rule_of_difference(struct play *p, const struct op *op, struct slice got)
{
	const char *want = json_get_string(play_json(p, op->request), "echo", "");
	const char *have = json_get_string(play_answer(p, op), "echo", NULL);
	if (whose(p, op, got))
		return RULE_CORRELATION;
	if (!have)
		return RULE_INTEGRITY;
	while (*want && *want == *have)
		want++, have++;
	return (unsigned char)*want > ASCII_MAX ? RULE_ENCODING : RULE_INTEGRITY;
}

static void need_same(struct play *p, const struct op *op)
{
	struct slice sent = json_member(op->request, "echo"), got = json_member(op->answer, "echo");
	const struct op *from = json_same(sent, got) ? NULL : whose(p, op, got);
	if (!json_same(sent, got))
		FAIL_OPS(p, OPS(op), .rule = "integrity: echo_ok returns the value that was sent", .kind = FINDING_SAFETY,
			.expected = play_text(p, "\"echo\":%s", play_quote(p, sent)),
			.seen = from ? play_text(p, "%s returned %s to %s, which is the value that %s sent",
				play_node_name(p, op->node), play_quote(p, got), client_of(p, op), client_of(p, from)) :
				play_text(p, "\"echo\":%s", play_quote(p, got)),
			.hint = same_hint(p, op, got),
			.lesson_rule = rule_of_difference(p, op, got), .subject = SUBJECT("request", "echo", op->call_seq),
			.claims = { CLAIM(from ? from->call_seq : 0, "received that value"),
				CLAIM_WRONG(op->return_seq, from ? play_text(p, "returned %s's value", client_of(p, from)) :
					"returned another value") });
}

static void need_refusal(struct play *p, const struct op *op)
{
	if (op->status == OP_FAILED && op->code == ERROR_NOT_SUPPORTED)
		return;
	FAIL_OPS(p, OPS(op), .rule = "error handling: an unknown request type gets error 10", .kind = FINDING_OTHER,
		.expected = play_text(p, "{\"type\":\"error\",\"code\":10,...} in reply to a request of type \"%s\"", op->f),
		.seen = say_answer(p, op),
		.hint = field_is(op->answer, "type", "echo_ok") ?
			"this type is unknown. Does your node compare the whole type, exactly?" :
			op->answer.n ? "use code 10 (not-supported), which tells the client that the request had no effect" :
			play_text(p, "the reply to this request needs \"in_reply_to\":%lld. Check that your node sends one",
				(long long)trace_request_id(play_trace(p), trace_at(play_trace(p), op->call_seq))),
		.lesson_rule = RULE_UNKNOWN_TYPES);
}

static void look(struct play *p, const struct op *op)
{
	bool interrupted = play_test(p)->storms && !op->answer.n;
	if (!op_is(op, "echo") && !interrupted)
		need_refusal(p, op);
	else if (op->status == OP_OK)
		need_same(p, op);
}

/* These stray replies are the grader's own, and answer no request, so the trace takes them for requests. */
static void need_silence(struct play *p)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		const struct event *call = trace_at(t, seq);
		int64_t id;
		if (call->kind != EVENT_CALL || field_int(call->text, "in_reply_to", &id) != FIELD_READ)
			continue;
		const struct event *reply = trace_reply(t, call);
		if (!reply)
			continue;
		FAIL(p, .rule = "request-response protocol: a node never replies to a reply", .kind = FINDING_OTHER,
			.expected = play_text(p, "no response to %s, which is itself a reply", play_quote(p, call->text)),
			.seen = say_event(p, reply->seq), .nodes = lane_bit(reply->src), .t_ns = reply->t_ns,
			.evidence = { seq, reply->seq },
			.hint = "two nodes that reply to replies would loop forever. Which field distinguishes a reply from a request?",
			.lesson_rule = RULE_NO_REPLY_TO_REPLY,
			.subject = SUBJECT("reply", play_quote(p, trace_type_name(t, call->type)), seq),
			.claims = { CLAIM(seq, "received it"), CLAIM_WRONG(reply->seq, "replied to it") });
	}
}

/* --- what is sent --- */

#define ECHO(value) "{\"type\":\"echo\",\"echo\":" value "}"

/* The second text is empty. Many at once send lists: that test is to fail for no text that is changed. */
static void next_text(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)arg;
	int number = (int)rng_below(rng, 1000000);
	if (play_test(p)->day.at_once)
		buf_printf(body, ECHO("[%d,\"%d\"]"), op->client, number);
	else if (history_count(play_history(p)) == 2)
		buf_str(body, ECHO("\"\""));
	else
		buf_printf(body, ECHO("\"please echo %d\""), number);
}

static void write_long_list(struct rng *rng, struct buf *body)
{
	enum { ITEMS = 5000 }; /* they fit into a line even with a space after each comma */
	buf_str(body, "{\"type\":\"echo\",\"echo\":[0");
	for (int i = 1; i < ITEMS; i++)
		buf_printf(body, ",%d", (int)rng_below(rng, 1000000));
	buf_str(body, "]}");
}

/* Some keys are prefixes of others. */
static void write_large_object(struct buf *body)
{
	enum { KEYS = 1100 };
	buf_str(body, "{\"type\":\"echo\",\"echo\":{");
	for (int i = KEYS; i > 0; i--)
		buf_printf(body, "\"k%d\":[%d]%s", i, i, i > 1 ? "," : "}}");
}

/* The reply is several times as long as the string that it contains. */
static void write_many_escapes(struct buf *body)
{
	enum { TIMES = 1500 };
	buf_str(body, "{\"type\":\"echo\",\"echo\":\"");
	for (int i = 0; i < TIMES; i++)
		buf_str(body, "\\u001f\\\"\\\\\\n\xf0\x9f\x90\x98");
	buf_str(body, "\"}");
}

enum { LONG_LIST, LARGE_OBJECT, MANY_ESCAPES, LONG_VALUES };

static void next_long(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)op, (void)arg;
	size_t row = history_count(play_history(p)) - 1;
	if (row >= ARRAY_LEN(long_strings)) {
		switch (row - ARRAY_LEN(long_strings)) {
		case LONG_LIST: write_long_list(rng, body); break;
		case LARGE_OBJECT: write_large_object(body); break;
		default: write_many_escapes(body); break;
		}
		return;
	}
	buf_str(body, "{\"type\":\"echo\",\"echo\":\"");
	for (int i = long_strings[row].letters; i > 0; i--)
		buf_char(body, (char)('a' + (int)rng_below(rng, 26)));
	for (int bytes = long_strings[row].letters; long_strings[row].wide && bytes < LONG_LINE; bytes += ESCAPE_BYTES)
		buf_str(body, "\xe4\xbd\xa0");
	buf_str(body, "\"}");
}

/* The numbers survive a JSON library that stores them as doubles and prints 14 digits. */
static const char *const values[] = {
	ECHO("\"gr\xc3\xbc\xc3\x9f dich\""), ECHO("\"\xe4\xbd\xa0\xe5\xa5\xbd\""), ECHO("\"\xf0\x9f\x90\x98 in the room\""),
	ECHO("\"e\xcc\x81 is not \xc3\xa9\""), ECHO("\"quote \\\" backslash \\\\ slash / newline \\n tab \\t\""),
	ECHO("\"\\u00e9\\ud83d\\udc18\\u0001\""), ECHO("\"\xd8\xb3\xd9\x84\xd8\xa7\xd9\x85\""),
	ECHO("{\"a\":[1,2.5,null,true]}"), ECHO("null"), ECHO("false"), ECHO("true"), ECHO("0"), ECHO("[]"), ECHO("{}"),
	ECHO("-0.5"), ECHO("99999999999999"), ECHO("-99999999999999"), ECHO("3.1415926535898"), ECHO("1e-9"),
	/* Strings that are special to C, to a parser or to a function that splits lines. */
	ECHO("\"100%s %d%% %s%s%s%s%s%s%s%s%n\""), ECHO("\"C:\\\\new\\\\\""), ECHO("\" \\r\\n\\b\\f\\/ \""),
	ECHO("\"a\xe2\x80\xa8z\xc2\x85\x7f\""), ECHO("\"123\""), ECHO("\"null\""), ECHO("\"}}, {\\\"a\\\": [\""),
	ECHO("\"\\\\u0041\\\\n\""), ECHO("\"\\u007f\\u0080\\u07FF\\u0800\\ud7ff\\ue000\\uD840\\uDC00\\udbff\\udffd\""),
	ECHO("1.5e300"), ECHO("-2.5E-7"), ECHO("4294967296"), ECHO("[null,\"\",[],{},0,false,0]"),
	ECHO("[[[[[[[[[[{\"a\":[[[[[[[[[[20]]]]]]]]]]}]]]]]]]]]]"), ECHO("{\"a\":null,\"A\":\"\",\"ab\":[],\"\\u00e9\":0}"),
	/* Values that look like a part of the protocol. */
	ECHO("{\"type\":\"init\",\"src\":\"c9\",\"msg_id\":77,\"in_reply_to\":5,\"echo\":1}"),
	ECHO("{\"\":{},\"q\\\"\\n\":[[[[[[[[[[\"]\"]]]]]]]]]]}"), NULL,
};

/* A swarm seed also sends the values above, requests of an unknown type, and replies. */
static void next_mixed(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { TEXT, VALUE, UNKNOWN, KINDS, REPLY_ONE_IN = 20 };
	if (rng_below(rng, REPLY_ONE_IN) == 0 && play_is_up(p, op->node))
		play_throw(p, op->node, SLICE("{\"type\":\"echo_ok\",\"echo\":7," TO_NOTHING "}"));
	switch (swarm_operation(p, rng, (const unsigned[KINDS]){ 6, 3, 1 }, KINDS)) {
	case TEXT: next_text(p, op, rng, body, arg); break;
	case VALUE: buf_str(body, values[rng_below(rng, ARRAY_LEN(values) - 1)]); break;
	default: buf_str(body, history_count(play_history(p)) % 2 ? "{\"type\":\"ehco\"}" : ECHO("0")); break;
	}
}

static const char *const strange[] = {
	ECHO("\"before\""), "{\"type\":\"ehco\",\"echo\":\"hello\"}", ECHO("\"after\""),
	"{\"type\":\"echo2\",\"echo\":1}", "{\"type\":\"ech\",\"echo\":2}",
	"{\"type\":\"ehco\"}", "{\"echo\":{\"type\":\"ehco\"},\"type\":\"echo\"}",
	"{\"type\":\"Echo\",\"echo\":3}", "{\"type\":\"initial\"}", "{\"type\":\"say \\\"%s\\\"\\n\"}",
	"{\"type\":\"ehco\",\"echo\":{\"type\":\"echo\",\"in_reply_to\":1}}", ECHO("\"last\""), NULL,
};

/* --- requests with a chosen msg_id --- */

static bool has_called(struct play *p, void *since)
{
	return last_event(p, EVENT_CALL, LANE_NONE, 0, trace_count(play_trace(p)) + 1) > *(uint64_t *)since;
}

static bool has_reply(struct play *p, void *call)
{
	return trace_reply(play_trace(p), trace_at(play_trace(p), *(uint64_t *)call)) != NULL;
}

/* `previous` is the ID of the request before this one, or -1. */
static void need_reply_to(struct play *p, long long id, long long previous, const char *type, const char *reply_type)
{
	const struct trace *t = play_trace(p);
	const char *body = play_text(p, "{\"msg_id\": %lld, \"echo\": \"id\", \"type\": \"%s\"}", id, type);
	uint64_t call = trace_count(t);
	play_throw(p, 0, slice_of(body));
	play_until(p, has_called, &call, REPLY_MS);
	call = last_event(p, EVENT_CALL, LANE_NONE, 0, trace_count(t) + 1);
	play_until(p, has_reply, &call, REPLY_MS);
	const struct event *reply = trace_reply(t, trace_at(t, call));
	if (reply && event_is(p, reply, reply_type))
		return;
	uint64_t last = last_event(p, EVENT_REPLY, 0, LANE_NONE, trace_count(t) + 1);
	bool follows_larger = previous > id && last < call;
	const char *hint = "earlier requests got their replies. A msg_id can be 0, need more than 32 bits, or be smaller "
		"than the previous one, and fields come in any order";
	if (follows_larger && id != 0)
		hint = "this msg_id is smaller than the client's previous one. Does your node take such a request for a "
			"duplicate? IDs need not increase";
	FAIL(p, .rule = "correlation: a reply has the msg_id of its request as in_reply_to", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s with \"in_reply_to\":%lld in reply to %s", reply_type, id, body),
		.seen = last > call ? play_text(p, "n1 sent %s", play_quote(p, trace_at(t, last)->text)) :
			"n1 did not reply within 5 s",
		.hint = hint, .nodes = lane_bit(0), .evidence = { call, last > call ? last : 0 },
		.lesson_rule = reply && strcmp(type, "echo") != 0 ? RULE_UNKNOWN_TYPES : RULE_CORRELATION,
		.subject = SUBJECT("request", play_text(p, "%lld", id), call),
		.claims = { CLAIM(follows_larger ? last : 0, play_text(p, "replied to ID %lld", previous)),
			CLAIM_WRONG(last > call ? last : call,
				last > call ? "sent another reply" : play_text(p, "did not reply to ID %lld", id)) });
}

/* The IDs are distinct, as the lesson promises, and have at most 14 digits, like the numbers in `values`. */
static void need_any_id(struct play *p, const char *type, const char *reply_type)
{
	static const long long ids[] = { 70000, 2147483648, 99999999999999, 1000, 0 };
	for (size_t i = 0; i < ARRAY_LEN(ids); i++)
		need_reply_to(p, ids[i], i ? ids[i - 1] : -1, type, reply_type);
}

static void play_ids(struct play *p)
{
	need_any_id(p, "echo", "echo_ok");
}

static void play_unknown_types(struct play *p)
{
	need_any_id(p, "ehco", "error");
}

/* Replies to msg_id 0, and of types that the node does not know. The last request shows that it has read them. */
static void play_odd_replies(struct play *p)
{
	play_throw(p, 0, SLICE("{\"type\":\"echo_ok\",\"echo\":7,\"in_reply_to\":0,\"msg_id\":70001}"));
	play_throw(p, 0, SLICE("{\"type\":\"error\",\"code\":10,\"in_reply_to\":70002,\"msg_id\":70003}"));
	play_throw(p, 0, SLICE("{\"type\":\"pong\",\"in_reply_to\":70004,\"msg_id\":70005}"));
	need_served(p, 0, ECHO("\"still here\""), REPLY_MS);
	need_silence(p);
}

static const struct call calls[] = {
	{ "echo {echo:any}", "echo_ok {echo:any}", "returns the value unchanged", NULL, CALL_READS | CALL_NOT_POLLED },
	{ 0 },
};

#define PART(name, says, asks) .id = name, .title = says, .begin = wait_for_running_nodes, .next = asks, .each = look
static const struct part answers = { PART("answer", "requests and replies", next_text) },
	lines = { PART("line", "framing and encoding", next_long) },
	odd = { PART("odd", "errors and malformed messages", next_text), .judge = need_silence },
	mixed = { PART("storm", "randomized faults", next_mixed), .judge = need_silence };

#define ONE_CLIENT .day.answered = 100, .day.clients = 1
#define ASKS(list) ONE_CLIENT, .day.count = ARRAY_LEN(list) - 1, .day.asks = (list)

#define STORM_DAY \
	.day = { .clients = 8, .node = ANY_NODE, .rate = 100, .ms = 1500, .answered = 100, .weather = "storm for 1500ms" }
static const struct test variants[] = {
	{ .id = "mixed", .title = "any JSON value, unknown types and stray replies",
		.nodes = 3, .part = &mixed, STORM_DAY },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "one", .title = "one node replies to echo", .points = 20, .nodes = 1, .part = &answers,
		ONE_CLIENT, .day.count = 3 },
	{ .id = "three-nodes", .title = "three nodes reply concurrently", .points = 10, .nodes = 3, .part = &answers,
		.day = { .clients = 3, .node = OWN_NODE, .count = 15, .answered = 100 } },
	/* The numbers of their requests are small, stand in no order, and repeat. */
	{ .id = "ids-out-of-order", .title = "each reply matches its request", .points = 15, .nodes = 1, .part = &answers,
		.day = { .at_once = 60, .clients = 60, .rate = 2000, .count = 60, .answered = 100 },
		.phases = PHASES(
			{ "concurrent", "60 concurrent clients use overlapping IDs", .play = day_play },
			{ "any-id", "one client sends very large IDs, a smaller one, and 0", .play = play_ids }) },
	{ .id = "unknown-type", .title = "an unknown type gets error 10", .points = 10, .nodes = 1, .part = &odd,
		ASKS(strange),
		.phases = PHASES(
			{ "types", "unknown types arrive among valid requests", .play = day_play },
			{ "any-id", "such requests have very large IDs, and the ID 0", .play = play_unknown_types }) },
	{ .id = "garbage", .title = "survives malformed messages", .points = 10, .nodes = 1, .part = &odd,
		.day = { .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "malformed", "malformed messages arrive among valid requests", .play = day_play },
			{ "replies", "replies arrive that the node never asked for", .play = play_odd_replies }) },
	{ STORMS, .points = 5, .nodes = 3, .part = &odd, STORM_DAY,
		.swarm = { .min_nodes = 1, .variants = variants } },
	{ .id = "long-line", .title = "echoes a 50 kB line", .points = 15, .nodes = 1, .part = &lines,
		ONE_CLIENT, .day.count = ARRAY_LEN(long_strings) + LONG_VALUES },
	{ .id = "unicode", .title = "echoes Unicode and any JSON value", .points = 15, .nodes = 1, .part = &lines,
		ASKS(values) },
	{ 0 },
};

const struct lab lab_echo = {
	.id = "echo", .title = "the request-response protocol", .stage = 1, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.bench.nodes = "1", LIVE_WORKLOADS({ .next = next_text, .day.node = OWN_NODE })),
	.picture = &echo_picture,
	.live = LIVE_CHECKS({ "integrity of each echo", .each = look, .with_old_data = "integrity of each echo",
		.key = "echo" }),
	.rules = LESSON_RULES(
		RULE(RULE_INITIALIZATION, "initialization"),
		RULE(RULE_COMPLETION, "completion"),
		RULE(RULE_CORRELATION, "availability"),
		RULE_IN("long-line", RULE_FRAMING, "availability"),
		RULE_IN("garbage", RULE_MALFORMED, "availability"),
		RULE(RULE_MALFORMED, "input validation"),
		RULE(RULE_INTEGRITY, "reply format")),
};

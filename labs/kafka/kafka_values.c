/* kafka_values.c - messages that are not integers. Their key is not a number, so the log's checker ignores them. */
#include "kafka.h"
#include "payload_text.h"

#define KEY "orders/eu west"
#define KEY_JSON "\"" KEY "\""
#define TIMES_10(text) text text text text text text text text text text

static const char *const messages[] = { "0", "0", "-1", "\"\"", "false", "\"a \\\"b\\\"\"", "[1,[2]]", "{\"type\":7}",
	"5000000000", "0.5", "\"" TIMES_10(TIMES_10("a long line ")) "\"" };

bool next_integer(struct slice value, size_t *pos, int64_t *out)
{
	enum { NUMBER_MAX = 40 }; /* characters; this keeps the search linear */
	while (*pos < value.n) {
		struct slice rest = { value.s + *pos, value.n - *pos };
		struct slice digits = { rest.s, payload_span(rest, "0123456789") };
		bool is_negative = *pos > 0 && rest.s[-1] == '-' && (*pos == 1 || strchr("[,: ", rest.s[-2]));
		*pos += digits.n ? digits.n : 1;
		rest.n = rest.n < NUMBER_MAX ? rest.n : NUMBER_MAX;
		if (!digits.n || is_negative)
			continue;
		if (slice_int((struct slice){ rest.s, payload_span(rest, "0123456789.eE+-") }, out) ||
			slice_int(digits, out))
			return true;
	}
	return false;
}

/* The broker may need a while to learn that the message is committed. */
void need_polled(struct play *p, int node, const struct op *send, const char *key, const char *message,
	const char *hint)
{
	int64_t offset = json_get_int(play_answer(p, send), "offset", 0);
	int64_t deadline_ns = play_now(p) + 2 * KAFKA_RECOVERY_MS * NS_PER_MS;
	const json_t *pair = NULL;
	const struct op *op = NULL;
	while (!op || (!pair && play_now(p) < deadline_ns)) {
		play_for(p, op ? 100 : 0);
		op = play_ask(p, node, "{\"type\":\"poll\",\"offsets\":{\"%s\":%lld}}", key, (long long)offset);
		pair = json_array_get(json_get(json_get(play_answer(p, op), "msgs"), key), 0);
	}
	if (!pair || !json_equal(pair, play_json(p, slice_of(play_text(p, "[%lld,%s]", (long long)offset, message)))))
		FAIL_OPS(p, OPS(send, op), .rule = "a poll returns each message unchanged",
			.kind = pair ? FINDING_SAFETY : FINDING_OTHER,
			.expected = play_text(p, "[%lld,%s] as the first pair of the key \"%s\"", (long long)offset,
				play_quote(p, slice_of(message)), key), .seen = say_answer(p, op), .hint = hint,
			.lesson_rule = pair && json_equal(json_array_get(pair, 0), json_get(play_answer(p, send), "offset")) ?
			RULE_VALIDITY : RULE_ORDERED_POLLS,
			.subject = SUBJECT("offset", play_text(p, "%lld", (long long)offset), send->call_seq),
			.claims = { CLAIM(send->return_seq, "put a message there"),
				CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not return it") });
}

const struct op *const *send_any_messages(struct play *p, int node)
{
	const struct op **send = (const struct op **)arena_zero(play_arena(p), ARRAY_LEN(messages) * sizeof *send);
	for (size_t i = 0; i < ARRAY_LEN(messages); i++) {
		send[i] = play_ask(p, node == ANY_NODE ? (int)i % play_nodes(p) : node,
			"{\"type\":\"send\",\"key\":%s,\"msg\":%s}", KEY_JSON, messages[i]);
		int64_t offset = json_get_int(play_need_answer(p, send[i]), "offset", 0);
		need_keys(p, send[i]);
		if (i > 0 && offset <= json_get_int(play_answer(p, send[i - 1]), "offset", 0))
			FAIL_OPS(p, OPS(send[i - 1], send[i]), .rule = "monotonic offsets", .kind = FINDING_SAFETY,
				.expected = "a higher offset for each send without a producer", .seen = say_answer(p, send[i]),
				.hint = "is a message skipped because it equals an earlier one, or is empty or false?",
				.lesson_rule = RULE_REAL_TIME_ORDER);
	}
	return send;
}

void need_any_messages_polled(struct play *p, const struct op *const *send)
{
	for (size_t i = ARRAY_LEN(messages); i-- > 0;)
		need_polled(p, (int)(i + 1) % play_nodes(p), send[i], KEY, messages[i], "a key is any string, and a message is "
			"any JSON value. Does your code treat an empty or false one as missing, convert it, or cut it off?");
}

void need_any_message(struct play *p)
{
	need_any_messages_polled(p, send_any_messages(p, ANY_NODE));
}

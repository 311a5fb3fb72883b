/* quorum_siblings.c - two puts of one value are two writes, and a context covers only the one that was read. */
#include "op_claims.h"
#include "quorum.h"

#include "canon.h"
#include "kit.h"

enum { N1, N2 };
enum { REPEATED = 7, REPLACEMENT = 8 };

static const struct op *put(struct play *p, int node, const char *key, int value, struct slice context)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"put\",\"key\":\"%s\",\"value\":%d%s}", key, value,
		context.s ? play_text(p, ",\"context\":%.*s", SLICE_ARG(context)) : "");
	need_answer(p, op);
	return op;
}

static const struct op *get(struct play *p, const char *key)
{
	const struct op *op = play_ask(p, N1, "{\"type\":\"get\",\"key\":\"%s\"}", key);
	need_answer(p, op);
	return op;
}

static bool lists(struct play *p, const struct op *read, int64_t value)
{
	const json_t *values = json_get(play_answer(p, read), "values");
	int64_t item;
	for (size_t i = 0; i < json_array_size(values); i++)
		if (json_whole(json_array_get(values, i), &item) && item == value)
			return true;
	return false;
}

void quorum_need_repeated_value_kept(struct play *p)
{
	for (int node = N1; node <= N2; node++) {
		const char *key = play_text(p, "twice%d", node);
		put(p, N1, key, REPEATED, SLICE_NONE);
		struct slice context = json_member(get(p, key)->answer, "context");
		const struct op *again = put(p, node, key, REPEATED, SLICE_NONE);
		const struct op *replace = put(p, N1, key, REPLACEMENT, context), *read = get(p, key);
		if (!lists(p, read, REPEATED))
			FAIL_OPS(p, OPS(again, replace, read), .kind = FINDING_SAFETY,
				.rule = "no lost updates: concurrent writes stay as siblings",
				.expected = play_text(p,
					"%d and %d, because %d was put again after the get that gave the put of %d its context",
					REPEATED, REPLACEMENT, REPEATED, REPLACEMENT),
				.seen = quorum_say_read(p, read),
				.hint = "does a put get its own dot even if the key already has that value? Does a context cover dots, "
					"not values?",
				.lesson_rule = RULE_NO_LOST_UPDATES, .subject = subject_in_request(p, again, "value"),
				.claims = { CLAIM(again->return_seq, "acknowledged it again"), claim_write(p, replace, "value"),
					CLAIM_LACKS(read->return_seq, "lacks it") });
	}
}

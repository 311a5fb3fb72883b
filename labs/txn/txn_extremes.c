#include "txn.h"

#include "claims.h"
#include "kit.h"
#include "parts/edge_values.h"
#include "query.h"
#include "txn_workload.h"

enum { ATTEMPTS = 5, PAUSE_MS = 100, CONFLICT = 30 };

/* Two keys are equal in their low 32 bits. */
static const struct { long long key, value; } extremes[] = {
	{ -1, 0 }, { 100000, -1 }, { 100000 + (1LL << 32), 1LL << 32 }, { -(1LL << 40), LARGEST_EXACT_INT },
};

static const char *request_with(struct play *p, const char *function)
{
	const char *list = "";
	for (size_t i = 0; i < ARRAY_LEN(extremes); i++)
		list = play_text(p, "%s%s[\"%s\",%lld,%s]", list, i ? "," : "", function, extremes[i].key,
			strcmp(function, "r") == 0 ? "null" : play_text(p, "%lld", extremes[i].value));
	return play_text(p, "{\"type\":\"txn\",\"txn\":[%s]}", list);
}

static const struct op *commit(struct play *p, int node, const char *request)
{
	const struct op *op = play_ask(p, node, "%s", request);
	for (int attempt = 1; attempt < ATTEMPTS && op->status == OP_FAILED && op->code == CONFLICT; attempt++) {
		play_for(p, PAUSE_MS);
		op = play_ask(p, node, "%s", request);
	}
	return op;
}

void write_extremes(struct play *p)
{
	commit(p, 0, request_with(p, txn_workload_of(p)->registers ? "w" : "append"));
}

/* The last attempt of write_extremes. */
static const struct op *find_writer(struct play *p)
{
	const char *request = request_with(p, txn_workload_of(p)->registers ? "w" : "append");
	const json_t *operations = json_get(play_json(p, slice_of(request)), "txn");
	const struct op *writer = NULL;
	FOR_OPS(op, p, NULL)
		if (!op->data && op_counts(op) && json_equal(json_get(play_json(p, op->request), "txn"), operations))
			writer = op;
	return writer;
}

static bool has_value(struct play *p, const struct op *read, size_t i)
{
	const json_t *value = json_array_get(json_array_get(json_get(play_answer(p, read), "txn"), i), 2);
	int64_t number;
	if (!txn_workload_of(p)->registers)
		value = json_array_size(value) == 1 ? json_array_get(value, 0) : NULL;
	return value && json_whole(value, &number) && number == extremes[i].value;
}

void need_extremes(struct play *p)
{
	const struct op *writer = find_writer(p);
	if (!writer || writer->code == CONFLICT)
		return;
	if (writer->status != OP_OK)
		FAIL_OPS(p, OPS(writer), .rule = "valid requests: keys and values are any integers", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "txn_ok in reply to %s", play_quote(p, writer->request)),
			.seen = say_answer(p, writer),
			.hint = "does your validation accept 0, negative numbers and numbers beyond 32 bits?",
			.property = "valid requests");
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *read = commit(p, node, request_with(p, "r"));
		need_answer(p, read);
		for (size_t i = 0; i < ARRAY_LEN(extremes); i++)
			if (!has_value(p, read, i))
				FAIL_OPS(p, OPS(writer, read), .rule = "integrity: a read returns the value that was written",
					.kind = FINDING_SAFETY, .seen = say_answer(p, read),
					.expected = play_text(p, "key %lld has the %lld that was written to it", extremes[i].key,
						extremes[i].value),
					.hint = "keys and values may be 0, negative, or beyond 32 bits. Does your code take 0 for a "
						"missing value, or truncate a number?",
					.property = "reply format", .subject = SUBJECT("key", play_text(p, "%lld", extremes[i].key),
						writer->call_seq),
					.claims = { CLAIM(writer->return_seq, play_text(p, "committed %lld", extremes[i].value)),
						CLAIM_WRONG(read->return_seq, "returned something else") });
	}
}

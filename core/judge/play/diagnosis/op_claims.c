#include "op_claims.h"

#include "field.h"
#include "late_replies.h"

enum { VALUE_MAX = 20 }; /* bytes of a value that fit into a claim */

const char *say_number(struct play *p, int64_t number)
{
	return play_text(p, "%lld", (long long)number);
}

static const char *say_field(struct play *p, struct slice body, const char *key)
{
	struct slice value = field_value(body, key);
	const json_t *document = json_get(play_json(p, body), key);
	if (!value.s)
		return "null";
	if (json_is_integer(document))
		return say_number(p, json_integer_value(document));
	if (value.n <= VALUE_MAX)
		return play_quote(p, value);
	if (json_is_array(document))
		return play_text(p, "%zu item%s", json_array_size(document), json_array_size(document) == 1 ? "" : "s");
	return play_text(p, "%zu bytes", value.n);
}

struct finding_subject subject_in_request(struct play *p, const struct op *op, const char *key)
{
	struct slice value = field_value(op->request, key);
	return (struct finding_subject)SUBJECT(key, value.s ? subject_name(p, value) : "null", op->call_seq);
}

struct finding_claim claim_write(struct play *p, const struct op *write, const char *key)
{
	if (!write)
		return (struct finding_claim)CLAIM(0, "");
	const char *value = say_field(p, write->request, key);
	if (write->status != OP_OK && write->status != OP_FAILED)
		return (struct finding_claim)CLAIM(write->call_seq, play_text(p, "was asked to write %s", value));
	const char *verb = write->status == OP_OK ? "acknowledged" : "rejected";
	return (struct finding_claim)CLAIM(write->return_seq, play_text(p, "%s %s", verb, value));
}

struct finding_claim claim_result(struct play *p, const struct op *op, const char *key)
{
	if (!op)
		return (struct finding_claim)CLAIM(0, "");
	if (!op->return_seq)
		return (struct finding_claim)CLAIM(op->call_seq, late_reply_to(p, op) ? "replied too late" : "did not reply");
	if (op->status != OP_OK && !field_is(op->answer, "type", "error"))
		return (struct finding_claim)CLAIM(op->return_seq, "replied with another type");
	if (op->status != OP_OK)
		return (struct finding_claim)CLAIM(op->return_seq, play_text(p, "replied with error %d", op->code));
	return (struct finding_claim)CLAIM(op->return_seq, play_text(p, "returned %s", say_field(p, op->answer, key)));
}

struct finding_claim claim_wrong_result(struct play *p, const struct op *op, const char *key)
{
	struct finding_claim claim = claim_result(p, op, key);
	claim.is_wrong = true;
	return claim;
}

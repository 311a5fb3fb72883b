#include "finding_data.h"

#include <limits.h>

#include "base/text.h"

size_t finding_claim_count(const struct finding_data *f)
{
	size_t n = 0;
	while (n < FINDING_CLAIMS_MAX && f->claims[n].says)
		n++;
	return n;
}

/* A subject or claim may quote a node, so it can be cut inside a character. */
static json_t *valid_string(const char *text)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(text), SIZE_MAX, false);
	json_t *string = json_string(buf_cstr(&b));
	buf_done(&b);
	return string;
}

json_t *finding_data_to_json(const struct finding_data *f, const struct lanes *lanes)
{
	json_t *out = json_object(), *claims = json_array();
	if (f->lesson_rule)
		json_object_set_new(out, "lesson_rule", json_integer(f->lesson_rule));
	if (f->property)
		json_object_set_new(out, "property", valid_string(f->property));
	if (f->subject.kind)
		json_object_set_new(out, "subject", json_pack("{s:o, s:o, s:I}", "kind", valid_string(f->subject.kind),
			"name", valid_string(f->subject.name), "origin", (json_int_t)f->subject.origin));
	if (f->subject.kind && f->subject.limit)
		json_object_set_new(json_get(out, "subject"), "limit", json_integer(f->subject.limit));
	for (size_t i = 0; i < finding_claim_count(f); i++) {
		const struct finding_claim *c = &f->claims[i];
		json_array_append_new(claims, json_pack("{s:s, s:o, s:I, s:b, s:b}", "node", lane_name(lanes, c->node),
			"says", valid_string(c->says), "seq", (json_int_t)c->seq, "wrong", c->is_wrong, "lacks", c->lacks));
	}
	json_object_set_new(out, "claims", claims);
	return out;
}

static uint64_t known_seq(const json_t *object, const char *key, const struct trace *t)
{
	int64_t seq = json_get_int(object, key, 0);
	return t && seq > 0 && (uint64_t)seq <= trace_count(t) ? (uint64_t)seq : 0;
}

struct finding_data finding_data_of(const json_t *explanation, const struct trace *t)
{
	const json_t *finding = json_get(explanation, "finding"), *subject = json_get(finding, "subject");
	const json_t *claims = json_get(finding, "claims");
	int64_t rule = json_get_int(finding, "lesson_rule", 0);
	struct finding_data f = {
		.lesson_rule = rule > 0 && rule <= INT_MAX ? (int)rule : 0,
		.property = json_get_string(finding, "property", NULL),
		.subject = { json_get_string(subject, "kind", NULL), json_get_string(subject, "name", ""),
			known_seq(subject, "origin", t), json_get_int(subject, "limit", 0) },
	};
	size_t n = 0;
	for (size_t i = 0; t && i < json_array_size(claims) && n < FINDING_CLAIMS_MAX; i++) {
		const json_t *c = json_array_get(claims, i);
		int node = lane_find(trace_lanes(t), slice_of(json_get_string(c, "node", "")));
		if (node >= 0)
			f.claims[n++] = (struct finding_claim){ .seq = known_seq(c, "seq", t), .node = node,
				.says = json_get_string(c, "says", ""), .is_wrong = json_is_true(json_get(c, "wrong")),
				.lacks = json_is_true(json_get(c, "lacks")) };
	}
	return f;
}

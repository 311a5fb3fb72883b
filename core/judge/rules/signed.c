/* signed.c - nodes say what the lab's guide names, and sign it: else no traitor could speak their language. */
#include "signed.h"

#include "judge/lab/claims.h"
#include "judge/lab/need_field.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "sdk/c/dlab_hmac.h"
#include "trace/byzantine_mark.h"
#include "trace/canon.h"

const char *play_signature(struct play *p, int node, const char *members)
{
	struct buf text = BUF_EMPTY;
	char digits[SIGNATURE_DIGITS + 1];
	signature_of(&p->cluster.traitors, play_node_name(p, node), slice_of(play_text(p, "{%s}", members)), &text, digits);
	buf_done(&text);
	return play_text(p, "%s", digits);
}

const char *play_digest(struct play *p, const char *text)
{
	char hex[DLAB_HEX];
	dlab_sha256(text, hex);
	return play_text(p, "%.*s", SIGNATURE_DIGITS, hex);
}

static const char *field_text(struct play *p, const struct event *e, const char *key)
{
	struct slice s = SLICE("");
	field_string(play_arena(p), e->text, key, &s);
	return s.s;
}

/* `text` gets what that node would sign, and `right` its signature. */
static bool has_signed(struct play *p, const char *name, const struct event *e, struct buf *text,
	char right[SIGNATURE_DIGITS + 1])
{
	signature_of(&p->cluster.traitors, name, e->text, text, right);
	return field_is(e->text, "sig", right);
}

/* A library that omits zeros leaves out "view":0, and the signed string then looks wrong for no visible reason. */
static void need_signed_fields(struct play *p, const struct event *e)
{
	for (const char *at = p->cluster.traitors.signs; *at; at += strspn(at, " ")) {
		const char *key = play_text(p, "%.*s", (int)strcspn(at, " "), at);
		if (!json_member(e->text, key).s)
			fail_field(p, e, e->text, key, "a value");
		at += strlen(key);
	}
}

static void need_signature(struct play *p, const struct event *e)
{
	const char *name = play_node_name(p, e->src);
	char right[SIGNATURE_DIGITS + 1];
	struct buf text = BUF_EMPTY;
	const char *expected = has_signed(p, name, e, &text, right) ? NULL :
		play_text(p, "\"sig\":\"%s\": the HMAC-SHA256 of \"%s\" under the key of %s, truncated to %d hex digits", right,
			buf_cstr(&text), name, SIGNATURE_DIGITS);
	buf_done(&text);
	if (expected && *field_text(p, e, "sig"))
		need_signed_fields(p, e);
	if (expected)
		FAIL(p, .rule = "Authentication: messages between replicas are signed", .source = SOURCE_GUIDE ", Messages",
			.kind = FINDING_OTHER, .expected = expected,
			.seen = play_text(p, "%s sent %s", name, play_quote(p, e->text)),
			.hint = "print the string that your replica signs and compare it with the expected one. Also check that it "
				"uses its own key",
			.nodes = lane_bit(e->src), .evidence = { e->seq }, .t_ns = e->t_ns,
			.property = "signatures", .subject = SUBJECT("message", trace_type_name(p->trace, e->type).s, 0),
			.claims = { CLAIM_WRONG(e->seq, *field_text(p, e, "sig") ? "signed it wrongly" : "did not sign it") });
}

/* The next one from a place on; NULL: there is none. What a traitor has made of it proves nothing. */
static const struct event *next_sent(struct play *p, uint64_t from, const char *type)
{
	for (uint64_t s = from; s <= trace_count(p->trace); s++) {
		const struct event *e = trace_at(p->trace, s);
		if (e->kind == EVENT_SEND && !event_is_lie(e) && !event_is_by_twin(e) && lane_is_node(&p->lanes, e->src) &&
			lane_is_node(&p->lanes, e->dst) && slice_is(trace_type_name(p->trace, e->type), type))
			return e;
	}
	return NULL;
}

void need_sent(struct play *p, const char *type)
{
	if (!next_sent(p, 1, type))
		FAIL(p, .rule = play_text(p, "Protocol: replicas send %s", type), .source = SOURCE_GUIDE ", Messages",
			.expected = play_text(p, "%s messages between replicas, in the format given in the guide", type), .seen =
				"no replica sent one", .kind = FINDING_OTHER,
			.hint = "check which replica should send this message, and what should trigger it",
				.nodes = lanes_all_nodes(&p->lanes), .property = type);
}

void need_signed(struct play *p, const char *type)
{
	for (const struct event *e = next_sent(p, 1, type); e; e = next_sent(p, e->seq + 1, type))
		need_signature(p, e);
}

static bool is_passed_on(struct play *p, const struct event *e)
{
	char right[SIGNATURE_DIGITS + 1];
	bool found = false;
	for (int i = 0; i < play_nodes(p) && !found; i++) {
		struct buf text = BUF_EMPTY;
		found = i != e->src && has_signed(p, play_node_name(p, i), e, &text, right);
		buf_done(&text);
	}
	return found;
}

void need_signed_by_any(struct play *p, const char *type)
{
	for (const struct event *e = next_sent(p, 1, type); e; e = next_sent(p, e->seq + 1, type))
		if (!is_passed_on(p, e))
			need_signature(p, e);
}

#include "voices.h"

#include "judge/lab/calls.h"
#include "judge/lab/claims.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "kit.h"
#include "play.h"
#include "scene.h"

struct voices {
	uint64_t said[NODES_MAX]; /* the place of each node's last answer; 0: none */
};

int voices_needed(const struct play *p)
{
	return (play_nodes(p) - 1) / 3 + 1;
}

struct voices *voices_begin(struct play *p)
{
	return arena_zero(play_arena(p), sizeof(struct voices));
}

static bool has_members_of(struct slice x, struct slice y)
{
	char room[NAME_MAX_BYTES + 1];
	struct slice key, value;
	for (size_t pos = 0; json_member_next(y, &pos, &key, &value);) {
		char name[NAME_MAX_BYTES + 1];
		snprintf(name, sizeof name, "%.*s", SLICE_ARG(json_key(key, room, sizeof room)));
		struct slice other = json_member(x, name);
		if (!field_is_message_id(key) && (!other.s || !json_same(value, other)))
			return false;
	}
	return true;
}

/* Compares the fields that the lab's calls give the reply. If they do not list it, all but the IDs count. */
static bool are_alike(struct play *p, uint64_t a, uint64_t b)
{
	const struct event *x = trace_at(play_trace(p), a), *y = trace_at(play_trace(p), b);
	if (slice_eq(x->text, y->text) || x->type != y->type)
		return x->type == y->type;
	struct slice type = trace_type_name(play_trace(p), x->type);
	if (slice_is(type, "error"))
		return fields_same(x->text, y->text, "code");
	const struct call *call = call_answered(play_lab(p), type);
	if (!call)
		return has_members_of(x->text, y->text) && has_members_of(y->text, x->text);
	struct call_key key;
	for (const char *at = call->answer; call_key_next(&at, &key);)
		if (!fields_same(x->text, y->text, play_text(p, "%.*s", SLICE_ARG(key.name))))
			return false;
	return true;
}

int64_t voices_request_id(struct play *p, const struct op *op)
{
	return trace_request_id(play_trace(p), trace_at(play_trace(p), op->call_seq));
}

bool voices_answers(struct play *p, const struct event *e, const struct op *op)
{
	return e->kind == EVENT_REPLY && e->dst == lane_client(play_lanes(p), op->client) &&
		trace_request(play_trace(p), e) && trace_request_id(play_trace(p), e) == voices_request_id(p, op);
}

bool voices_agree(struct play *p, struct voices *v, struct op *op, const struct event *reply)
{
	int alike = 0;
	v->said[reply->src] = reply->seq;
	for (int i = 0; i < play_nodes(p); i++)
		alike += v->said[i] && are_alike(p, v->said[i], reply->seq);
	op->node = alike >= op->alike ? reply->src : op->node;
	return alike >= op->alike;
}

/* What each node answered, as far as the run went. */
static struct voices heard(struct play *p, const struct op *op)
{
	struct voices v = { { 0 } };
	for (uint64_t s = op->call_seq; s <= trace_count(play_trace(p)); s++) {
		const struct event *e = trace_at(play_trace(p), s);
		if (voices_answers(p, e, op))
			v.said[e->src] = s;
	}
	return v;
}

const char *say_voices(struct play *p, const struct op *op)
{
	struct voices v = heard(p, op);
	struct buf b = BUF_EMPTY;
	lane_set silent = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		if (v.said[i])
			buf_printf(&b, "%s%s answered %s%s", b.n ? "; " : "", play_node_name(p, i),
				play_quote(p, trace_at(play_trace(p), v.said[i])->text),
				play_traitors(p) & lane_bit(i) ? " (Byzantine)" : "");
		else
			silent |= lane_bit(i);
	}
	if (silent)
		buf_printf(&b, "%s%s did not answer", b.n ? "; " : "", say_nodes(p, silent));
	const char *text = play_text(p, "%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

/* Two that do not lie have answered, and not the same. */
static bool differ(struct play *p, const struct voices *v)
{
	uint64_t one = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		if (!v->said[i] || (play_traitors(p) & lane_bit(i)))
			continue;
		if (one && !are_alike(p, one, v->said[i]))
			return true;
		one = v->said[i];
	}
	return false;
}

static struct finding_claim claim_of(struct play *p, const struct voices *v, int node, bool do_differ)
{
	if (!v->said[node])
		return (struct finding_claim)CLAIM_NEVER(node, "did not reply");
	const struct event *reply = trace_at(play_trace(p), v->said[node]);
	const struct call *call = call_answered(play_lab(p), trace_type_name(play_trace(p), reply->type));
	const char *says = "replied";
	struct call_key key;
	for (const char *at = call ? call->answer : ""; call && call_key_next(&at, &key);) {
		const char *name = play_text(p, "%.*s", SLICE_ARG(key.name));
		struct slice value = field_value(reply->text, name);
		says = value.s ? play_text(p, "%s %s=%s", says, name, play_quote(p, value)) : says;
	}
	return (struct finding_claim){ .seq = reply->seq, .says = says, .is_wrong = do_differ };
}

void fail_voices(struct play *p, const struct op *op, const char *hint)
{
	struct voices v = heard(p, op);
	bool do_differ = differ(p, &v);
	if (do_differ)
		hint = "each node answers from its own state. What must happen first for all of them to have the same state?";
	struct finding f = { .rule = "enough nodes give the same answer", .kind = FINDING_OTHER, .seen = say_voices(p, op),
		.expected = play_text(p, "the same answer to %s from %d nodes, within %.1f s", op->f, op->alike,
			(double)answer_limit_ns(p, op) / (double)NS_PER_S),
		.hint = hint ? hint : "follow this request from node to node: where does it get stuck, and what would let it "
			"continue?",
		.nodes = lanes_all_nodes(play_lanes(p)) & ~play_traitors(p), .evidence = { op->call_seq },
		.property = "reply quorum", .subject = SUBJECT("request", op->f, op->call_seq) };
	for (int i = 0, n = 1; i < play_nodes(p) && n < 10; i++)
		if (v.said[i])
			f.evidence[n++] = v.said[i];
	for (int i = 0; i < play_nodes(p); i++)
		if ((f.nodes & lane_bit(i)) && (v.said[i] || (p->node[i].up && !p->node[i].paused)))
			finding_add_claim(&f, claim_of(p, &v, i, do_differ));
	play_fail(p, &f);
}

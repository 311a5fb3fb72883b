#include "kv_checks.h"

#include "canon.h"
#include "kit.h"
#include "wording.h"

/* --- edge cases --- */

static struct kv_op *put(struct play *p, struct kv_client *c, struct kv_op *o, int64_t value)
{
	o->value = value;
	kv_need(p, c, o);
	return o;
}

/* The previous value would be a stale read, which kv_judge explains better. */
static void need_value(struct play *p, const struct kv_op *write, int64_t previous)
{
	static const struct wording altered = { "Correct replies: a read returns any integer that was written",
		"the lab's guide", "a client stores {0}, and the next read returns it", "{x}",
		"values can be 0, negative or beyond 32 bits. Does 0 count as a missing value anywhere? Is the number stored and "
		"compared whole?" };
	const struct kv_op *read = kv_need_read(p, write->key);
	if (write->result && read->result == previous)
		kv_judge(p);
	if (!write->result || read->result != write->value)
		FAIL_AS(p, &altered, .at = { write->answered->return_seq, read->answered->return_seq }, .n = { write->value },
			.text = { play_text(p, "%s, and then %s", say_answer(p, write->answered), say_answer(p, read->answered)) });
}

void kv_edge_cases(struct play *p, lane_set unused, int64_t unused_n)
{
	enum { KEY = KV_KEYS_MAX - 1 };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p)), *other = kv_client_new(p, kv_of(p), scene_here(p));
	(void)unused, (void)unused_n;
	put(p, c, kv_cas(p, c, KEY, 0), 1);
	need_value(p, put(p, c, kv_write(p, c, KEY), -7), LIN_NIL);
	need_value(p, put(p, c, kv_write(p, c, KEY), 0), -7);
	need_value(p, put(p, c, kv_cas(p, c, KEY, 0), INT64_C(5000000000)), 0);
	struct kv_op *refused = put(p, c, kv_cas(p, c, KEY, 2), 3);
	const struct op *matching = put(p, other, kv_write(p, other, KEY), 2)->answered;
	play_note(p, "a cas that got error 22 arrives again, now that its value would match");
	play_wait(p, kv_try(p, refused, matching->node));
	put(p, other, kv_cas(p, other, KEY, 25), 4); /* the value 2 is a prefix of 25 */
	kv_need_read(p, KEY);
}

/* --- a new leader after a storm --- */

const struct kv_op *kv_need_read(struct play *p, int64_t key)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	return kv_need(p, c, kv_read(p, c, key));
}

static void read_all_keys(struct play *p)
{
	for (int key = 0; key < KV_KEYS; key++)
		kv_need_read(p, key);
}

void kv_need_successor(struct play *p, lane_set voters, int (*leader)(struct play *))
{
	read_all_keys(p);
	lane_set absent = leader(p) >= 0 ? lane_bit(leader(p)) : 0;
	int more = (lane_set_count(voters) - 1) / 2 - lane_set_count(absent);
	if (more < 0)
		return;
	play_note(p, "the storm is over, and a bare majority must now serve without the leader");
	scene_alone(p, absent | play_some(p, voters & ~absent, more));
	read_all_keys(p);
	play_heal(p);
}

/* --- the same reply --- */

struct attempt {
	const struct kv_op *op;
	int client_lane;
	int64_t msg_id;
};

/* 0 for cas_ok, the code of an error that is a result, or -1. */
static int64_t result_code(struct play *p, const struct event *reply)
{
	struct slice type = trace_type_name(play_trace(p), reply->type);
	int64_t code;
	if (slice_is(type, "cas_ok"))
		return 0;
	bool is_error = slice_is(type, "error") && slice_int(json_member(reply->text, "code"), &code);
	return is_error && (code == ERROR_NO_KEY || code == ERROR_PRECONDITION) ? code : -1;
}

static bool is_latest(const struct kv_op *o, uint64_t seq)
{
	for (size_t i = 0; i < o->kv->n; i++) {
		const struct kv_op *next = o->kv->ops[i];
		if (next->session == o->session && next->seq > o->seq && kv_call(next) && kv_call(next) < seq)
			return false;
	}
	return true;
}

static void check_reply(struct play *p, const struct kv_op *o, const struct event *reply)
{
	static const struct wording differs = { "Exactly-once semantics: a retry gets the original result", "the lab's guide",
		"every reply to {x} (session s{0}, seq {1}) has the same result", "{a} replied {y} at {@a}, and {b} {z} at {@b}",
		"does every node record each session's last result when it applies a command, even if that is error 20 or 22? "
		"Does it answer a retry from that record?" };
	const struct event *counted = trace_at(play_trace(p), o->answered->return_seq);
	if (result_code(p, reply) == result_code(p, counted) || !is_latest(o, reply->seq))
		return;
	const struct event *first = counted->seq < reply->seq ? counted : reply, *second = first == reply ? counted : reply;
	FAIL_AS(p, &differs, .at = { first->seq, second->seq }, .n = { o->session, o->seq },
		.text = { kv_name(p, o), play_quote(p, first->text), play_quote(p, second->text) });
}

static size_t list_attempts(struct play *p, struct attempt **list)
{
	const struct kv *kv = kv_of(p);
	size_t n = 0, cap = 0;
	for (size_t i = 0; i < kv->n; i++)
		for (size_t k = 0; kv->ops[i]->f == LIN_CAS && kv->ops[i]->answered && k < kv->ops[i]->tries_n; k++) {
			const struct op *request = kv->ops[i]->tries[k];
			struct attempt a = { kv->ops[i], lane_client(play_lanes(p), request->client), 0 };
			if (!op_counts(request) || !slice_int(json_member(request->request, "msg_id"), &a.msg_id))
				continue;
			*list = arena_room(play_arena(p), *list, n, &cap, sizeof a);
			(*list)[n++] = a;
		}
	return n;
}

void kv_need_same_replies(struct play *p)
{
	struct attempt *attempts = NULL;
	size_t n = list_attempts(p, &attempts);
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind != EVENT_REPLY || result_code(p, e) < 0)
			continue;
		for (size_t i = 0; i < n; i++)
			if (attempts[i].client_lane == e->dst && attempts[i].msg_id == e->arg)
				check_reply(p, attempts[i].op, e);
	}
}

#include "kv_checks.h"

#include "judge/lab/wording.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/kit.h"
#include "kv_findings.h"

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
		SOURCE_GUIDE, "a client stores {0}, and the next read returns it", "{x}",
		"values can be 0, negative or beyond 32 bits. Does 0 count as a missing value anywhere? Is the number stored "
		"and compared whole?", .kind = FINDING_SAFETY,
		.property = PROPERTY_LINEARIZABILITY };
	const struct kv_op *read = kv_need_read(p, write->key);
	if (write->result && read->result == previous)
		kv_judge(p);
	if (!write->result || read->result != write->value)
		FAIL_AS(p, &altered, .at = { write->answered->return_seq, read->answered->return_seq }, .n = { write->value },
			.text = { play_text(p, "%s, and then %s", say_answer(p, write->answered), say_answer(p, read->answered)) },
			.subject = kv_subject(p, write->answered),
			.claims = { write->result ? kv_claim(p, write->answered) : kv_wrong_claim(p, write->answered),
				write->result ? kv_wrong_claim(p, read->answered) : kv_claim(p, read->answered) });
}

void kv_edge_cases(struct play *p, lane_set, int64_t)
{
	enum { KEY = KV_KEYS_MAX - 1 };
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p)), *other = kv_client_new(p, kv_of(p), scene_here(p));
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

bool kv_has_successor_phase(struct play *p)
{
	return swarm_option(p, "successor");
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

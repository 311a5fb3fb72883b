#include "kv_leaders.h"

#include "judge/lab/wording.h"
#include "judge/play/kit.h"
#include "judge/play/situation.h"
#include "kv_checks.h"
#include "kv_findings.h"

enum { REJOIN_MS = 500 };
enum { CHANGED_KEY = 9, CREATED_KEY, REWRITTEN_KEY, ABANDONED_KEY, RETRIED_KEY, OTHER_KEY };

static const struct kv_op *need_write(struct play *p, int64_t key)
{
	struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	return kv_need(p, c, kv_write(p, c, key));
}

static void reconnect(struct play *p)
{
	play_heal(p);
	play_for(p, REJOIN_MS);
}

/* --- results from an outdated state --- */

/* `before` is the key's write that the old leader knows, or NULL. A cas expects the value that has replaced it. */
static void ask_old_leader(struct play *p, lane_set old, const struct kv_op *before, const struct kv_op *newer)
{
	static const struct wording outdated = { "Linearizability: a replaced leader answers nothing from its own state",
		SOURCE_GUIDE, "{x}, since {a} acknowledged the write of {0} to key {1} at {@a}",
		"{b} received {y} while it could reach no other node, and replied {z}",
		"this request would change nothing in the outdated state of {b}. Does {b} answer such a request without "
		"replicating it? A refused cas and a write of the current value need a majority too", .kind = FINDING_SAFETY,
		.property = PROPERTY_FRESH_READS };
	struct kv_client *c = kv_client_new(p, kv_of(p), old);
	bool rewrites = newer->key == REWRITTEN_KEY;
	struct kv_op *o = rewrites ? kv_write(p, c, newer->key) : kv_cas(p, c, newer->key, newer->value);
	if (rewrites)
		o->value = before->value;
	const struct op *request = kv_try(p, o, lane_first(old));
	play_wait(p, request);
	kv_take(p, o);
	if (o->status == OP_OK && (rewrites || !o->result) && !play_is_partial(p))
		FAIL_AS(p, &outdated, .at = { newer->answered->return_seq, request->return_seq, request->call_seq },
			.n = { newer->value, newer->key },
			.text = { rewrites ? "no write_ok before a majority has this write" :
				"neither error 20 nor 22 for this cas",
				play_quote(p, request->request), play_quote(p, request->answer) },
			.property = rewrites ? PROPERTY_MAJORITY_WRITES : PROPERTY_FRESH_READS,
			.subject = kv_subject(p, newer->answered),
			.claims = { kv_claim(p, newer->answered), kv_wrong_claim(p, request) });
	kv_let_go(c, o);
}

/* Each request gets a leader of its own, because a node may take the shortcut only while it has nothing in flight. */
void kv_need_no_local_results(struct play *p, lane_set (*leader)(struct play *),
	void (*isolate)(struct play *, lane_set))
{
	for (int key = CHANGED_KEY; key <= REWRITTEN_KEY && play_time_is_exact(p); key++) {
		const struct kv_op *before = need_write(p, key == CREATED_KEY ? OTHER_KEY : key);
		play_for(p, REJOIN_MS);
		lane_set old = leader(p);
		isolate(p, old);
		ask_old_leader(p, old, before, need_write(p, key));
		reconnect(p);
	}
}

/* --- a second leadership --- */

/* The third node misses a write, so that an election by logs prefers the old leader. Returns whether it leads. */
static bool restore_leader(struct play *p, lane_set old, lane_set (*leader)(struct play *))
{
	enum { ATTEMPTS = 3 };
	for (int i = 0; i < ATTEMPTS && leader(p) != old; i++) {
		scene_alone(p, scene_all(p) & ~old & ~leader(p));
		need_write(p, OTHER_KEY);
		scene_alone(p, leader(p) & ~old);
		struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
		struct kv_op *o = kv_write(p, c, OTHER_KEY);
		kv_try(p, o, lane_first(old));
		kv_need(p, c, o);
		reconnect(p);
	}
	return leader(p) == old;
}

static const char *why_retry_stalled(struct play *p, const struct kv_op *o)
{
	const char *name = play_node_name(p, o->tries[0]->node);
	return play_text(p, "%s first received this write as an isolated leader, and other nodes have led since. Does %s "
		"still count it as in progress or executed, although the log has lost it? What does a node clear when it stops "
		"leading? If it is proposed again, follow that proposal", name, name);
}

static void retry_at(struct play *p, struct kv_client *c, struct kv_op *o, lane_set node)
{
	struct kv *kv = kv_of(p);
	const char *(*why_stalled)(struct play *, const struct kv_op *) = kv->why_stalled;
	play_wait(p, o->tries[0]);
	if (kv_take(p, o) < 0) /* the client has given up */
		return;
	o->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	kv_try(p, o, lane_first(node));
	kv->why_stalled = why_retry_stalled;
	kv_need(p, c, o);
	kv->why_stalled = why_stalled;
}

/* The write may take effect at any time, but not for one leader only. */
static void need_still_there(struct play *p, const struct kv_op *write, const struct kv_op *read)
{
	static const struct wording vanished = { "Linearizability: a value that was read does not disappear",
		SOURCE_GUIDE, "{0} for key {1}, since {b} returned that at {@b}",
		"{a} received that write at {@a}, as an isolated leader. {x}",
		"is this write in the log of a majority? If not, {b} has served it from state that it kept from an earlier "
		"leadership. What does a node clear when it stops leading, or when its log is truncated?",
		.kind = FINDING_SAFETY, .property = PROPERTY_LINEARIZABILITY };
	const struct kv_op *later = kv_need_read(p, write->key);
	if (read->result == write->value && later->result != write->value)
		FAIL_AS(p, &vanished, .at = { kv_call(write), read->answered->return_seq, later->answered->return_seq },
			.n = { write->value, write->key },
			.text = { play_text(p, "Under a later leader, %s", say_answer(p, later->answered)) },
			.subject = kv_subject(p, write->tries[0]),
			.claims = { CLAIM(kv_call(write), "got it while isolated"), kv_wrong_claim(p, read->answered),
				kv_claim(p, later->answered) });
}

void kv_lead_again(struct play *p, lane_set (*leader)(struct play *))
{
	if (!play_time_is_exact(p))
		return;
	need_write(p, OTHER_KEY);
	lane_set old = leader(p);
	struct kv_client *quitter = kv_client_new(p, kv_of(p), old), *patient = kv_client_new(p, kv_of(p), scene_all(p));
	struct kv_op *abandoned = kv_write(p, quitter, ABANDONED_KEY), *retried = kv_write(p, patient, RETRIED_KEY);
	scene_alone(p, old);
	kv_try(p, abandoned, lane_first(old));
	kv_let_go(quitter, abandoned);
	kv_try(p, retried, lane_first(old));
	need_write(p, OTHER_KEY);
	reconnect(p);
	play_sometimes(p, restore_leader(p, old, leader), "a leader that was replaced leads again without a restart");
	const struct kv_op *read = kv_need_read(p, ABANDONED_KEY);
	retry_at(p, patient, retried, old);
	scene_alone(p, old);
	need_still_there(p, abandoned, read);
	kv_need_read(p, RETRIED_KEY);
	reconnect(p);
}

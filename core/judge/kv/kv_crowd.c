#include "kv_crowd.h"

#include "judge/lab/wording.h"
#include "judge/play/kit.h"
#include "kv_findings.h"

enum { WAVE = 33, WAVES = 4, CLIENTS = WAVE * WAVES, SHARED_KEY = KV_KEYS_MAX, FIRST_KEY = 20 };

struct kv_crowd {
	struct kv_op *old_write, *old_cas, *newer_write; /* of SHARED_KEY, before all others */
	struct kv_op *writes[CLIENTS];
};

static void reopen(struct play *p, struct kv_op *o)
{
	o->status = OP_PENDING;
	o->nodes = scene_here(p);
	o->give_up_ns = play_now(p) + (KV_GIVE_UP_MS + KV_CROWD_CATCH_UP_MS) * NS_PER_MS;
}

/* The only operation of a new session. */
static struct kv_op *begin(struct play *p, int f, int64_t key, int64_t from, int node)
{
	const struct kv_client *c = kv_client_new(p, kv_of(p), scene_here(p));
	struct kv_op *o = arena_alloc(play_arena(p), sizeof *o);
	*o = (struct kv_op){ .kv = c->kv, .f = f, .key = key, .from = from, .session = c->session, .seq = 1,
		.value = f == LIN_READ ? 0 : INT64_C(1000) * c->number + 1, .next = -1 };
	reopen(p, o);
	kv_try(p, o, node);
	return o;
}

/* Unlike kv_need, it allows any key. kv_need gives the verdict if there is no result. */
static struct kv_op *finish(struct play *p, struct kv_op *o)
{
	for (;;) {
		play_wait(p, o->tries[o->tries_n - 1]);
		int64_t pause_ms = kv_take(p, o);
		if (pause_ms < 0)
			break;
		play_for(p, pause_ms);
		kv_try(p, o, o->next);
	}
	if (o->status != OP_OK)
		kv_need(p, kv_client_new(p, o->kv, o->nodes), o);
	return o;
}

/* The keys 20, 200, 210, 21, 22, 220 and so on: each short one is a prefix of the one before or after it. */
static int64_t key_of(int client)
{
	return (FIRST_KEY + client / 2) * ((client + client / 2) % 2 ? 10 : 1);
}

struct kv_crowd *kv_crowd_write(struct play *p)
{
	struct kv_crowd *c = arena_zero(play_arena(p), sizeof *c);
	play_note(p, "%d clients write a key each, %d at a time", CLIENTS, WAVE);
	c->old_write = finish(p, begin(p, LIN_WRITE, SHARED_KEY, 0, lane_first(scene_here(p))));
	int node = c->old_write->answered->node;
	c->old_cas = finish(p, begin(p, LIN_CAS, SHARED_KEY, c->old_write->value, node));
	c->newer_write = finish(p, begin(p, LIN_WRITE, SHARED_KEY, 0, node));
	for (int first = 0; first < CLIENTS; first += WAVE) {
		for (int i = first; i < first + WAVE; i++)
			c->writes[i] = begin(p, LIN_WRITE, key_of(i), 0, node);
		for (int i = first; i < first + WAVE; i++)
			node = finish(p, c->writes[i])->answered->node;
	}
	return c;
}

static void need_written(struct play *p, const struct kv_op *write, const struct kv_op *read)
{
	static const struct wording missing = { "Linearizability: a read returns the last acknowledged write",
		SOURCE_GUIDE, "{0} for key {1}, which was last written at {@a}", "{x}",
		"what did this node do with the request? This phase has {2} keys, some of them prefixes of others, and {3} "
		"concurrent requests. Does a table, a batch or a transfer of the log have a fixed size? Are keys compared "
		"whole?", .kind = FINDING_SAFETY,
		.property = PROPERTY_LINEARIZABILITY };
	if (read->result == write->value)
		return;
	/* No table was full when the shared key was written, so an older value of it is an ordinary stale read. */
	bool is_stale = write->key == SHARED_KEY && read->result != LIN_NIL && write->kv->why_old;
	FAIL_AS(p, &missing, .at = { write->answered->return_seq, read->answered->call_seq, read->answered->return_seq },
		.n = { write->value, write->key, CLIENTS, WAVE }, .text = { say_answer(p, read->answered) },
		.hint = is_stale ? write->kv->why_old(p, read->answered, write->answered, false) : NULL,
		.subject = kv_subject(p, write->answered),
		.claims = { kv_claim(p, write->answered), kv_wrong_claim(p, read->answered) });
}

[[noreturn]] static void fail_repeated(struct play *p, const struct kv_op *o, const struct op *first, const char *seen,
	const struct op *last)
{
	static const struct wording repeated = { "Exactly-once semantics: an operation takes effect once",
		SOURCE_GUIDE,
		"a retry of {x} (session s{0}) gets the reply that it got at {@a}, and changes nothing", "{y}",
		"what did this node's session table hold for the retry? {1} other sessions were used in between. Does every "
		"node keep every session's last seq and result, however many sessions there are?", .kind = FINDING_SAFETY,
		.property = PROPERTY_EXACTLY_ONCE };
	(play_fail_as)(p, &repeated, &(struct facts){
		.at = { first->return_seq, last->call_seq, last->return_seq }, .n = { o->session, CLIENTS },
		.text = { kv_name(p, o), seen },
		.property = strcmp(last->f, "read") == 0 ? PROPERTY_EXACTLY_ONCE : PROPERTY_SAME_REPLY,
		.subject = kv_subject(p, first), .claims = { kv_claim(p, first), kv_wrong_claim(p, last) } });
}
#define fail_repeated(p, ...) fail_repeated(CHECK_HERE(p), __VA_ARGS__)

/* Returns the first reply. */
static const struct op *retry(struct play *p, struct kv_op *o, int node)
{
	const struct op *first = o->answered;
	int64_t result = o->result;
	reopen(p, o);
	kv_try(p, o, node);
	if (finish(p, o)->result != result)
		fail_repeated(p, o, first, say_answer(p, o->answered), o->answered);
	return first;
}

void kv_crowd_check(struct play *p, struct kv_crowd *c, int node)
{
	struct kv_op *reads[WAVE];
	const struct kv_op *read = finish(p, begin(p, LIN_READ, SHARED_KEY, 0, node));
	need_written(p, c->newer_write, read);
	node = read->answered->node;
	for (int i = 0; i < WAVE; i++)
		reads[i] = begin(p, LIN_READ, key_of(WAVES * i + i % WAVES), 0, node);
	for (int i = 0; i < WAVE; i++)
		need_written(p, c->writes[WAVES * i + i % WAVES], finish(p, reads[i]));
	if (play_now(p) - kv_call_ns(c->old_write) >= KV_GIVE_UP_MS * NS_PER_MS)
		return; /* clients retry only for so long, so a node may have let these sessions expire */
	play_note(p, "the oldest clients repeat their requests");
	retry(p, c->old_cas, node);
	const struct op *first = retry(p, c->old_write, node);
	read = finish(p, begin(p, LIN_READ, SHARED_KEY, 0, node));
	if (read->result == c->old_write->value)
		fail_repeated(p, c->old_write, first, play_text(p, "after the retry, %s", say_answer(p, read->answered)),
			read->answered);
	need_written(p, c->newer_write, read);
}

/* kv_steps.c - the words of scripts about a key-value store.
 *
 *   clients N     how many ask in the loads that follow; rate N: how much a second, 0: one after another
 *   keys N        the last N of the keys only
 *   load N        so many operations, of all nodes; each is answered
 *   run MS        operations beside the steps that follow; with a set, which is to be well, they are answered
 *   wait          until they have ended
 *
 * Two clients by hand, both on key 0. One looks on, and is answered each time:
 *   write, read, one-by-one
 * The other one has bad luck:
 *   ask SET       a request to that node, whose answer it does not wait for
 *   lose SET, lose-cas SET: likewise; and what the others tell that node from then on is lost
 *   again         it asks again, whom it can reach, and is answered. `again 1` shows how long that took
 *   hear          it waits for the answer to the first request, and is content with it
 *   late          it has two answers, and then the first of the two requests comes again
 *   remember      it has answers to a write and a compare-and-set;   repeat [SET]: and asks for the same once more
 *   remember-next the same two sessions complete their next operations
 * And others:
 *   loyal SET MS     ask one node only, again and again
 *   minority SET MS  likewise, a write, and must not be told that it is done */
#include "judge/lab/wording.h"
#include "judge/play/faults/storm.h"
#include "judge/play/faults/storm_clock.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "judge/play/situation.h"
#include "kv.h"
#include "kv_findings.h"

enum { LOAD_MS = 6000, LOYAL_MS = 60 };

struct kv_steps {
	struct kv_load load;
	struct workload plan;
	struct kv_client *witness, *unlucky, *keeper[2];
	struct kv_op *lost, *kept[2];
	int64_t written, seen; /* by the witness */
	const char *situation; /* that the next read shows if it returns the value of `lost`; or NULL */
	unsigned repeated;     /* happened, and were asked for again */
};

static const struct wording
	no_progress = { "Liveness: a connected majority serves requests", NULL,
		"{x} completes within {0} s, since a majority is up and connected", "{y}. Final state: {z}",
		"trace one request. Does it reach the leader, get committed and get applied, and does the reply go to the "
		"right client?", .kind = FINDING_LIVENESS,
		.property = PROPERTY_PROGRESS },
	odd_answer = { "Correct replies: results match the stored data", NULL, "{x}", "{b} replied {y}", NULL,
		.kind = FINDING_SAFETY, .property = PROPERTY_LINEARIZABILITY },
	two_answers = { "Exactly-once semantics: an operation takes effect once", NULL,
		"a retry of {x} (session s{0}, seq {1}) gets the same reply as at {@b}: {y}", "{d} replied {z}",
		"what did {d} record in its session table for the first copy? Does {d} restore the session table, including "
		"the stored replies, after a restart and from a snapshot?", .kind = FINDING_SAFETY,
		.property = PROPERTY_SAME_REPLY },
	minority_done = { "Quorum: a minority acknowledges no writes", "Raft (extended version), sections 5.3 and 8",
		"no write_ok from a node that reaches only a minority",
		"{b} received {x} and replied {y}",
		"how many nodes stored this write when {b} replied? A majority of five is three", .kind = FINDING_SAFETY,
		.property = PROPERTY_MAJORITY_WRITES };

static struct kv_steps *steps_of(struct play *p)
{
	struct kv_steps *s = p->kv->steps;
	if (s)
		return s;
	s = p->kv->steps = arena_zero(&p->arena, sizeof *s);
	s->load = (struct kv_load){ .kv = p->kv, .keys = KV_KEYS, .reads = 45, .writes = 30 };
	s->plan.clients = 4;
	s->witness = kv_client_new(p, p->kv, scene_all(p));
	s->unlucky = kv_client_new(p, p->kv, scene_all(p));
	return s;
}

/* The wording with a source that the lab has chosen. */
static const struct wording *citing(struct play *p, const struct wording *w, const char *source)
{
	struct wording *copy = memcpy(arena_alloc(&p->arena, sizeof *w), w, sizeof *w);
	copy->source = source;
	return copy;
}

/* What each node made of its last attempt. Silence is the wrong claim, or else the last refusal. */
static void claim_last_attempts(struct play *p, const struct kv_op *o, struct facts *f)
{
	lane_set asked = 0;
	bool has_silence = false;
	size_t n = 0;
	for (size_t i = o->tries_n; i-- > 0 && n < FINDING_CLAIMS_MAX;) {
		const struct op *request = o->tries[i];
		if (asked & lane_bit(request->node))
			continue;
		asked |= lane_bit(request->node);
		f->claims[n] = kv_claim(p, request);
		f->claims[n].is_wrong = !request->answer.n && play_is_up(p, request->node);
		has_silence |= f->claims[n++].is_wrong;
	}
	f->claims[0].is_wrong |= !has_silence;
}

static void need_result(struct play *p, const struct kv_op *o, int64_t limit_ms)
{
	const struct op *first = o->tries[0], *last = o->tries[o->tries_n - 1];
	if (o->status != OP_OK && play_is_partial(p)) /* the client may be tied to nodes that no longer lead */
		play_unknown(p, "a request got no result, but a fault that the script relies on was left out");
	if (o->status == OP_OK)
		return;
	struct facts f = { .at = { first->call_seq, last->call_seq, last->return_seq }, .n = { limit_ms / 1000 },
		.text = { kv_name(p, o), kv_story(p, o), kv_tell_nodes(p) }, .nodes = o->nodes,
		.hint = p->kv->why_stalled ? p->kv->why_stalled(p, o) : NULL, .property = PROPERTY_PROGRESS,
		.lesson_rule = kv_narrower_rule(p, PROPERTY_PROGRESS, first->call_seq, last->call_seq),
		.subject = kv_subject(p, first) };
	claim_last_attempts(p, o, &f);
	if (p->kv->claim_stall)
		p->kv->claim_stall(p, o, &f);
	play_fail_as(p, citing(p, &no_progress, p->kv->sources.progress), &f);
}

const struct kv_op *kv_need(struct play *p, struct kv_client *c, struct kv_op *o)
{
	const int64_t recovery_ms = swarm_recovery_ms(p);
	o->give_up_ns += recovery_ms * NS_PER_MS;
	kv_finish(p, c, o);
	need_result(p, o, KV_GIVE_UP_MS + recovery_ms);
	return o;
}

static const struct kv_op *ask_first(struct play *p, struct kv_client *c, struct kv_op *o, int node)
{
	kv_try(p, o, node);
	return kv_need(p, c, o);
}

/* --- many clients --- */

static void set_clients(struct play *p, lane_set set, int64_t n) { (void)set, steps_of(p)->plan.clients = (int)n; }
static void set_rate(struct play *p, lane_set set, int64_t n) { (void)set, steps_of(p)->plan.rate = (double)n; }

static void set_keys(struct play *p, lane_set set, int64_t n)
{
	struct kv_load *load = &steps_of(p)->load;
	(void)set;
	load->first_key = KV_KEYS - (int)n;
	load->keys = (int)n;
}

static void begin_load(struct play *p, lane_set whom, bool sure, int64_t count, int64_t ms)
{
	struct kv_steps *s = steps_of(p);
	s->load.nodes = whom ? whom : scene_all(p);
	s->load.sure = sure;
	s->plan.count = count;
	s->plan.duration_ms = ms;
	kv_load_start(p, &s->load, &s->plan);
}

static void wait_all(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	play_workload_wait(p);
	for (size_t i = 0; i < p->kv->n; i++)
		if (p->kv->ops[i]->sure)
			need_result(p, p->kv->ops[i], KV_GIVE_UP_MS);
}

static void run(struct play *p, lane_set set, int64_t ms)
{
	begin_load(p, set, set != 0, 0, ms);
}

/* Nodes on a busy machine may be slow: then there are fewer. */
static void load(struct play *p, lane_set set, int64_t n)
{
	begin_load(p, set, true, n, LOAD_MS);
	wait_all(p, set, n);
}

/* --- a storm --- */

static void repeat_some(struct play *p, void *until_ns)
{
	if (storm_now(p) >= *(const int64_t *)until_ns)
		return;
	for (int i = 0; i < 4; i++)
		kv_repeat(p, rng_next(&p->rng));
	storm_at(p, rng_between(&p->rng, 30, 400), repeat_some, until_ns);
}

void kv_storm(struct play *p, int64_t ms, int (*role)(struct play *))
{
	static const int64_t give_up_ms[] = { 0, 700, 1 }; /* 1: after one refusal */
	struct kv_steps *s = steps_of(p);
	int64_t *until_ns = arena_alloc(&p->arena, sizeof *until_ns);
	*until_ns = storm_now(p) + ms * NS_PER_MS;
	s->plan = (struct workload){ .clients = p->kv->storm_clients ? p->kv->storm_clients : 10, .rate = 60 };
	s->load = (struct kv_load){ .kv = p->kv, .keys = (int)swarm_range(p, "keys", 1, 2, 4), .reads = 40,
		.writes = 30, .guess = true, .try_ms = storm_patience_ms(&p->rng),
		.give_up_ms = give_up_ms[rng_below(&p->rng, ARRAY_LEN(give_up_ms))] };
	storm_begin(p, STORM, ms, role);
	play_at(p, 100, repeat_some, until_ns);
	run(p, 0, ms);
	storm_for(p, ms);
	play_calm(p);
	wait_all(p, 0, 0);
}

/* --- one who looks on --- */

static void write_one(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	(void)set, (void)n;
	s->witness->nodes = scene_here(p);
	s->written = kv_need(p, s->witness, kv_write(p, s->witness, 0))->value;
}

static void read_one(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	(void)set, (void)n;
	s->witness->nodes = scene_here(p);
	s->seen = kv_need(p, s->witness, kv_read(p, s->witness, 0))->result;
	if (s->situation)
		play_sometimes(p, s->seen == s->lost->value && s->lost->tries[0]->status != OP_OK, s->situation);
	s->situation = NULL;
}

/* `write` is the key's last write; or NULL. */
static _Noreturn void fail_result(struct play *p, const struct kv_op *write, const struct kv_op *o,
	const char *expected)
{
	bool has_wrong_code = o->answered->status == OP_FAILED && (!write || o->from == 1);
	const char *hint = has_wrong_code ?
		"check the error codes of {b}: 20 for a missing key, 22 for a value that does not match" :
		write && write->answered->node != o->answered->node ?
		"does {b} reply from a local map that lacks writes acknowledged by other nodes?" : NULL;
	(play_fail_as)(p, &odd_answer, &(struct facts){
		.at = { o->answered->call_seq, o->answered->return_seq }, .hint = hint,
		.text = { expected, play_text(p, "%.*s", SLICE_ARG(o->answered->answer)) },
		.property = has_wrong_code ? PROPERTY_ERROR_CODES : PROPERTY_LINEARIZABILITY,
		.subject = kv_subject(p, o->answered),
		.claims = { kv_wrong_claim(p, o->answered),
			write ? kv_claim(p, write->answered) : (struct finding_claim){ 0 } } });
}
#define fail_result(p, ...) fail_result(CHECK_HERE(p), __VA_ARGS__)

/* Everything once, at every node; each request goes to the next one first. */
static void one_by_one(struct play *p, lane_set set, int64_t n)
{
	(void)set, (void)n;
	for (int i = 0; i < play_nodes(p); i++) {
		struct kv_client *c = kv_client_new(p, p->kv, scene_all(p));
		int64_t key = KV_KEYS + i;
		const struct kv_op *o = ask_first(p, c, kv_read(p, c, key), i);
		if (o->result != LIN_NIL)
			fail_result(p, NULL, o, "error 20, since this key was never written");
		o = kv_need(p, c, kv_cas(p, c, key, 1));
		if (!o->no_key)
			fail_result(p, NULL, o, "error 20, since this key was never written");
		const struct kv_op *write = kv_need(p, c, kv_write(p, c, key));
		int64_t value = write->value;
		o = ask_first(p, c, kv_read(p, c, key), (i + 1) % play_nodes(p));
		if (o->result != value)
			fail_result(p, write, o, play_text(p, "%lld, the last acknowledged value", (long long)value));
		o = kv_need(p, c, kv_cas(p, c, key, 1));
		if (o->result || o->no_key)
			fail_result(p, write, o, play_text(p, "error 22: the value is %lld, not 1", (long long)value));
		o = kv_need(p, c, kv_cas(p, c, key, value));
		if (!o->result)
			fail_result(p, write, o, play_text(p, "cas_ok: the value is %lld", (long long)value));
	}
}

/* --- one who has bad luck --- */

static void ask(struct play *p, lane_set node, bool cas)
{
	struct kv_steps *s = steps_of(p);
	s->unlucky->nodes = node;
	s->lost = cas ? kv_cas(p, s->unlucky, 0, s->written) : kv_write(p, s->unlucky, 0);
	kv_try(p, s->lost, lane_first(node));
}

/* So the operation may be in the others' logs when its node is alone. */
static void lose(struct play *p, lane_set node, bool cas)
{
	ask(p, node, cas);
	play_for(p, 0);
	play_cut_one_way(p, scene_all(p) & ~node, node);
	play_for(p, 150);
	scene_alone(p, node);
	steps_of(p)->situation = cas ? "a cas takes effect without being acknowledged" :
		"a write takes effect without being acknowledged";
}

static void ask_write(struct play *p, lane_set node, int64_t n) { (void)n, ask(p, node, false); }
static void lose_write(struct play *p, lane_set node, int64_t n) { (void)n, lose(p, node, false); }
static void lose_cas(struct play *p, lane_set node, int64_t n) { (void)n, lose(p, node, true); }

static void ask_again(struct play *p, lane_set set, int64_t timed)
{
	struct kv_steps *s = steps_of(p);
	int64_t from_ns = play_now(p);
	(void)set;
	s->situation = NULL;
	play_note(p, "the client that got no reply retries with the same session and seq");
	s->unlucky->nodes = scene_here(p);
	if (s->lost->status != OP_PENDING)
		s->lost = kv_write(p, s->unlucky, 0);
	s->lost->nodes = s->unlucky->nodes;
	s->lost->give_up_ns = from_ns + KV_GIVE_UP_MS * NS_PER_MS;
	kv_need(p, s->unlucky, s->lost);
	s->repeated += s->lost->tries_n > 1 && s->seen == s->lost->value;
	if (timed)
		play_measure(p,
			"retry latency after the partition heals", (double)(play_now(p) - from_ns) / (double)NS_PER_S, "s", NULL);
}

/* When a node says that nothing happened, the client believes it, and does not ask again. */
static void hear(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	(void)set, (void)n;
	play_wait(p, s->lost->tries[0]);
	kv_take(p, s->lost);
	kv_let_go(s->unlucky, s->lost);
}

static void come_late(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	(void)n;
	s->unlucky->nodes = set;
	struct kv_op *o = kv_write(p, s->unlucky, 0);
	int node = kv_need(p, s->unlucky, o)->answered->node;
	kv_need(p, s->unlucky, kv_write(p, s->unlucky, 0));
	read_one(p, 0, 0);
	play_note(p, "a duplicate of an old, completed request arrives");
	play_wait(p, kv_try(p, o, node));
}

/* --- one who dies with the answer in its hand: its successor knows only that it asked --- */

static void remember_next(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	struct kv_client *a = s->keeper[0], *b = s->keeper[1];
	(void)set, (void)n;
	a->nodes = b->nodes = scene_here(p);
	s->kept[1] = kv_write(p, a, 0);
	kv_need(p, a, s->kept[1]);
	s->kept[0] = kv_cas(p, b, 0, s->kept[1]->value);
	kv_need(p, b, s->kept[0]);
}

static void remember(struct play *p, lane_set set, int64_t n)
{
	struct kv_steps *s = steps_of(p);
	for (size_t i = 0; i < ARRAY_LEN(s->keeper); i++)
		s->keeper[i] = kv_client_new(p, p->kv, scene_here(p));
	remember_next(p, set, n);
}

static void ask_once_more(struct play *p, struct kv_op *o, lane_set nodes)
{
	const struct kv_op had = *o;
	o->status = OP_PENDING;
	o->nodes = nodes;
	o->give_up_ns = play_now(p) + KV_GIVE_UP_MS * NS_PER_MS;
	int node = play_one(p, o->nodes);
	for (int64_t pause_ms = 0; pause_ms >= 0; node = o->next) {
		play_for(p, pause_ms);
		play_wait(p, kv_try(p, o, node));
		pause_ms = kv_take(p, o);
	}
	need_result(p, o, KV_GIVE_UP_MS);
	const struct op *first = had.answered, *again = o->answered;
	int64_t result = o->result;
	o->answered = first;
	o->result = had.result;
	if (result != had.result)
		FAIL_AS(p, citing(p, &two_answers, p->kv->sources.exactly_once),
			.at = { first->call_seq, first->return_seq, again->call_seq, again->return_seq },
			.n = { o->session, o->seq }, .text = { kv_name(p, o), play_text(p, "%.*s", SLICE_ARG(first->answer)),
				play_text(p, "%.*s", SLICE_ARG(again->answer)) },
			.property = PROPERTY_SAME_REPLY,
			.lesson_rule = kv_narrower_rule(p, PROPERTY_SAME_REPLY, first->call_seq, again->return_seq),
			.subject = kv_subject(p, first), .claims = { kv_claim(p, first), kv_wrong_claim(p, again) });
}

static void repeat(struct play *p, lane_set set, int64_t n)
{
	(void)n;
	for (size_t i = 0; i < ARRAY_LEN(steps_of(p)->kept); i++)
		ask_once_more(p, p->kv->steps->kept[i], set ? set : scene_all(p));
}

/* --- clients of nodes that are cut off --- */

/* What they are told is judged with the rest. */
static void ask_loyally(struct play *p, lane_set node, int64_t ms)
{
	struct kv_client *client[KV_KEYS];
	struct kv_op *op[KV_KEYS] = { NULL };
	for (int i = 0; i < KV_KEYS; i++)
		client[i] = kv_client_new(p, p->kv, node);
	for (int64_t until = play_now(p) + ms * NS_PER_MS;; play_for(p, LOYAL_MS)) {
		bool over = play_now(p) >= until;
		for (int i = 0; i < KV_KEYS; i++) {
			if (op[i] && over)
				play_wait(p, op[i]->tries[0]);
			if (op[i] && op[i]->tries[0]->status == OP_PENDING)
				continue;
			if (op[i]) {
				kv_take(p, op[i]);
				kv_let_go(client[i], op[i]);
			}
			if (!over)
				kv_try(p, op[i] = kv_read(p, client[i], i), lane_first(node));
		}
		if (over)
			return;
	}
}

/* It stays without an answer, or is refused. The operation is that of the client with bad luck, who may ask again. */
static void ask_minority(struct play *p, lane_set few, int64_t ms)
{
	struct kv_steps *s = steps_of(p);
	int64_t until = play_now(p) + ms * NS_PER_MS;
	s->unlucky->nodes = few;
	struct kv_op *o = s->lost = kv_write(p, s->unlucky, 1);
	while (o->status == OP_PENDING && play_now(p) < until) {
		play_wait(p, kv_try(p, o, o->next >= 0 ? o->next : play_one(p, few)));
		int64_t pause_ms = kv_take(p, o);
		play_for(p, pause_ms > 0 ? pause_ms : 0);
	}
	if (o->status == OP_OK && !play_is_partial(p))
		FAIL_AS(p, &minority_done, .at = { o->answered->call_seq, o->answered->return_seq }, .nodes = few,
			.text = { kv_name(p, o), play_text(p, "%.*s", SLICE_ARG(o->answered->answer)) },
			.subject = kv_subject(p, o->answered), .claims = { kv_wrong_claim(p, o->answered) });
}

const struct scene_word kv_words[] = {
	{ .name = "clients", .act = set_clients }, { .name = "rate", .act = set_rate }, { .name = "keys", .act = set_keys },
	{ .name = "load", .act = load }, { .name = "run", .act = run }, { .name = "wait", .act = wait_all },
	{ .name = "write", .act = write_one }, { .name = "read", .act = read_one },
	{ .name = "one-by-one", .act = one_by_one },
	{ .name = "ask", .act = ask_write }, { .name = "lose", .act = lose_write }, { .name = "lose-cas", .act = lose_cas },
	{ .name = "again", .act = ask_again }, { .name = "hear", .act = hear }, { .name = "late", .act = come_late },
	{ .name = "remember", .act = remember }, { .name = "repeat", .act = repeat }, { .name = "loyal", .act = ask_loyally },
	{ .name = "minority", .act = ask_minority }, { .name = "remember-next", .act = remember_next }, { 0 },
};

/* --- the end --- */

void kv_end(struct play *p)
{
	struct kv_client *c = kv_client_new(p, p->kv, scene_all(p));
	size_t ok = 0;
	play_calm(p);
	play_note(p, "quiet phase: no more faults");
	for (size_t i = 0; i < p->kv->n; i++)
		ok += p->kv->ops[i]->status == OP_OK;
	play_measure(p, "operations answered", p->kv->n ? 100 * (double)ok / (double)p->kv->n : 0, "%", NULL);
	if (p->kv->steps && p->kv->steps->repeated)
		play_measure(p, "retries of executed operations", p->kv->steps->repeated, "", NULL);
	kv_need(p, c, kv_write(p, c, 0));
	for (int i = 0; i < KV_KEYS || i < play_nodes(p); i++)
		ask_first(p, c, kv_read(p, c, i % KV_KEYS), i % play_nodes(p));
}

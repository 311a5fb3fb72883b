/* order.c - one order explains every answer: a lab's requests and answers, told to the checker, and its report. */
#include <stdlib.h>

#include "carried.h"
#include "claims.h"
#include "compare.h"
#include "ddmin.h"
#include "field.h"
#include "kit.h"
#include "suspects.h"

enum { LONG_STORY = 400 /* operations */ };
enum {
	CORE_SHOWN = 6,
	STATES = 200000, /* of a search. Where there is an order, it is found long before */
	REFUSED_TRIED = 20,
	READ_SETS_TRIED = 200,
	ANSWERED = 50    /* percent */
};

/* The node was down when it was asked: nothing can have happened. */
static bool has_arrived(struct play *p, const struct op *op)
{
	if (trace_at(play_trace(p), op->call_seq)->kind != EVENT_SEND)
		return true;
	const struct event *end = message_end(p, op->call_seq);
	return !end || end->kind != EVENT_DROP;
}

static bool order_op(struct play *p, const struct object *o, const struct op *op, size_t index, struct lin_op *out)
{
	bool refused = op->status == OP_FAILED && o->refusal && op->code == o->refusal;
	if (!op_counts(op) || (op->status == OP_FAILED && !refused) || !has_arrived(p, op))
		return false;
	bool known = op->status == OP_OK || refused;
	*out = (struct lin_op){ .call = op->call_seq, .ret = known ? op->return_seq : LIN_MAYBE, .client = op->client,
		.result = !refused, .index = index };
	return o->take(p, op, out);
}

/* --- the first contradiction ---
 *
 * What has no answer may happen at any later time, so each one doubles the work of finding out that no order fits. But
 * with an order for all of a history there is one for each of its beginnings (not where only a client's own order
 * counts). So short beginnings are looked at first; the first that has no order is the shortest proof, too. */

struct story {
	struct lin_op *op;
	size_t n;
};

/* Room for a variant of a story. The searches below try many variants, so each reuses its room or frees it. */
static struct lin_op *room_for(struct arena *a, const struct story *story)
{
	return arena_alloc(a, (story->n + 1) * sizeof *story->op);
}

/* All that was asked up to a place. What was answered later may still happen, or has changed nothing yet. */
static struct story story_until(struct lin_op *room, const struct object *o, const struct story *all, uint64_t place)
{
	struct story story = { room, 0 };
	for (size_t i = 0; i < all->n; i++) {
		const struct lin_op *op = &all->op[i];
		if (op->call > place || (op->ret > place && o->model->pure(op)))
			continue;
		story.op[story.n] = *op;
		story.op[story.n++].ret = op->ret > place ? LIN_MAYBE : op->ret;
	}
	return story;
}

/* enum lin_verdict */
static int look(struct play *p, const struct object *o, const struct story *story)
{
	return lin_check(play_arena(p), o->model, story->op, story->n,
		&(struct lin_options){ .order = (int)o->order, .states = STATES, .verdict_only = true }).verdict;
}

/* The places of answers, sorted; returns how many. */
static size_t places_of_answers(struct arena *a, const struct story *story, uint64_t **end)
{
	size_t n = 0;
	*end = arena_alloc(a, (story->n + 1) * sizeof **end);
	for (size_t i = 0; i < story->n; i++)
		if (!lin_is_maybe(&story->op[i]))
			(*end)[n++] = story->op[i].ret;
	qsort(*end, n, sizeof **end, compare_uint64);
	return n;
}

/* The shortest beginning for which no order is found; all, when there is one for each. */
static struct story find_contradiction(struct play *p, struct arena *a, const struct object *o,
	const struct story *all)
{
	struct lin_op *room = room_for(a, all);
	uint64_t *end;
	size_t n = o->order == LIN_REAL_TIME ? places_of_answers(a, all, &end) : 0, good = 0, bad = 0;
	while (good < n && bad - good != 1) {
		size_t next = bad ? (good + bad) / 2 : good + good / 4 + 8;
		next = next < n ? next : n;
		struct story story = story_until(room, o, all, end[next - 1]);
		*(look(p, o, &story) == LIN_PASS ? &good : &bad) = next;
	}
	return bad ? story_until(room, o, all, end[bad - 1]) : *all;
}

/* The one whose answer fits no more. */
static const struct lin_op *last_answered(const struct story *story)
{
	const struct lin_op *last = story->op;
	for (const struct lin_op *op = story->op; op < story->op + story->n; op++)
		if (!lin_is_maybe(op) && (lin_is_maybe(last) || op->ret > last->ret))
			last = op;
	return last;
}

/* Where keys do not touch one another, those of that answer's key say it alone. */
static struct story of_one_key(struct play *p, const struct object *o, const struct story *story)
{
	struct story one = { arena_alloc(play_arena(p), (story->n + 1) * sizeof *one.op), 0 };
	const struct lin_op *last = last_answered(story);
	for (const struct lin_op *op = story->op; op < story->op + story->n; op++)
		if (op->key == last->key)
			one.op[one.n++] = *op;
	return o->model->part && look(p, o, &one) == LIN_FAIL ? one : *story;
}

/* --- what is wrong with it --- */

static bool was_refused(struct play *p, const struct object *o, const struct op *op)
{
	return op_counts(op) && op->status == OP_FAILED && !(o->refusal && op->code == o->refusal) && has_arrived(p, op);
}

/* The last request that was refused for good, and that explains all answers if it has happened all the same. */
static bool find_refused(struct play *p, const struct object *o, const struct story *story, const struct lin_op *last,
	struct lin_op *found)
{
	struct story more = { arena_alloc(play_arena(p), (story->n + 1) * sizeof *more.op), story->n + 1 };
	memcpy(more.op, story->op, story->n * sizeof *more.op);
	for (size_t i = history_count(play_history(p)), tried = 0; i-- > 0 && tried < REFUSED_TRIED;) {
		const struct op *op = history_at(play_history(p), i);
		struct lin_op one = { .call = op->call_seq, .ret = LIN_MAYBE, .client = op->client, .result = 1, .index = i };
		if (op->call_seq > last->ret || !was_refused(p, o, op) || !o->take(p, op, &one) || o->model->pure(&one))
			continue;
		more.op[story->n] = one;
		if (look(p, o, &more) == LIN_PASS) {
			*found = one;
			return true;
		}
		tried++;
	}
	return false;
}

static struct story without(struct lin_op *room, const struct story *story, const struct lin_op *a,
	const struct lin_op *b)
{
	struct story less = { room, 0 };
	for (const struct lin_op *op = story->op; op < story->op + story->n; op++)
		if (op != a && op != b)
			less.op[less.n++] = *op;
	return less;
}

/* Whether two replies contradict the updates when all other reads are ignored. `left_out` and the replies may be NULL.
 * A verdict that quotes only these replies is incomplete otherwise. */
static bool contradict(struct play *p, const struct object *o, const struct story *story, const struct lin_op *left_out,
	const struct lin_op *a, const struct lin_op *b)
{
	struct story less = { xcalloc(story->n + 1, sizeof *less.op), 0 };
	for (const struct lin_op *op = story->op; op < story->op + story->n; op++)
		if (op != left_out && (!o->model->pure(op) || (a && op->index == a->index) || (b && op->index == b->index)))
			less.op[less.n++] = *op;
	int verdict = look(p, o, &less);
	free(less.op);
	return verdict == LIN_FAIL;
}

/* Harmless if the report has it already. */
static void find_core(struct play *p, const struct object *o, const struct story *story, struct lin_report *r)
{
	if (!r->model)
		*r = lin_check(play_arena(p), o->model, story->op, story->n,
			&(struct lin_options){ .order = (int)o->order, .states = STATES, .core_max = SIZE_MAX });
}

/* The acknowledged updates that might explain the failure by being lost or late. The core of a story contradicts itself
 * whatever the other operations did, so only its members can. Finding it pays off for a long story. */
static const bool *find_suspects(struct play *p, const struct object *o, const struct story *story,
	const struct lin_op *last, struct lin_report *r)
{
	bool *suspect = arena_zero(play_arena(p), story->n + 1);
	if (story->n > LONG_STORY)
		find_core(p, o, story, r);
	for (size_t k = 0; k < (r->core_n ? r->core_n : story->n); k++) {
		size_t i = r->core_n ? r->core[k] : k;
		suspect[i] = &story->op[i] != last && !o->model->pure(&story->op[i]) && !lin_is_maybe(&story->op[i]);
	}
	return suspect;
}

/* The last acknowledged update without which an order fits all other operations; NULL if there is none. */
static const struct lin_op *find_broken(struct play *p, const struct object *o, const struct story *story,
	const bool *suspect)
{
	struct lin_op *room = room_for(play_arena(p), story);
	for (size_t i = story->n; i-- > 0;) {
		if (!suspect[i])
			continue;
		struct story less = without(room, story, &story->op[i], NULL);
		if (look(p, o, &less) == LIN_PASS)
			return &story->op[i];
	}
	return NULL;
}

/* Finds the first reply that reflects an operation of unknown outcome, if the last reply does not. */
static bool first_to_show(struct play *p, const struct object *o, const struct story *story, const struct lin_op *half,
	const struct lin_op *last, struct lin_op *first)
{
	struct arena scratch;
	arena_init(&scratch);
	struct story less = without(room_for(&scratch, story), story, half, last);
	bool is_shown = look(p, o, &less) == LIN_FAIL;
	if (is_shown) {
		struct story shortest = find_contradiction(p, &scratch, o, &less);
		*first = *last_answered(&shortest);
	}
	arena_done(&scratch);
	if (!is_shown)
		return false;
	bool last_shows = contradict(p, o, story, half, last, NULL) && !contradict(p, o, story, half, NULL, NULL);
	return !last_shows && contradict(p, o, story, NULL, first, last);
}

/* --- the fewest reads that contradict the updates --- */

struct read_search {
	struct play *p;
	const struct object *o;
	const struct story *story;
	const struct lin_op *last;
	struct story trial;
	size_t tried;
};

static bool is_optional(const struct read_search *s, const struct lin_op *op)
{
	return op != s->last && s->o->model->pure(op);
}

/* A candidate's items are indices into the story, in order. */
static int64_t try_reads(void *ctx, const struct candidate *c, size_t n)
{
	struct read_search *s = ctx;
	for (size_t i = 0; i < n; i++) {
		if (s->tried++ == READ_SETS_TRIED)
			return -1;
		s->trial.n = 0;
		for (size_t k = 0, next = 0; k < s->story->n; k++) {
			bool is_chosen = next < c[i].n && c[i].items[next] == k;
			next += is_chosen;
			if (is_chosen || !is_optional(s, &s->story->op[k]))
				s->trial.op[s->trial.n++] = s->story->op[k];
		}
		if (look(s->p, s->o, &s->trial) == LIN_FAIL)
			return (int64_t)i;
	}
	return (int64_t)n;
}

/* Replaces the core by the last reply and the reads that it needs to contradict the updates, if they are few enough. */
static bool reduce_to_reads(struct play *p, const struct object *o, const struct story *story, struct lin_report *r)
{
	struct read_search s = { p, o, story, last_answered(story), { room_for(play_arena(p), story), 0 }, 0 };
	uint32_t *reads = arena_alloc(play_arena(p), (story->n + 1) * sizeof *reads);
	size_t n = 0;
	for (size_t i = 0; i < story->n; i++)
		if (is_optional(&s, &story->op[i]))
			reads[n++] = (uint32_t)i;
	ddmin(reads, &n, try_reads, &s);
	if (n == 0 || n >= CORE_SHOWN)
		return false;
	r->core = arena_alloc(play_arena(p), (n + 1) * sizeof *r->core);
	for (r->core_n = 0; r->core_n < n; r->core_n++)
		r->core[r->core_n] = reads[r->core_n];
	r->core[r->core_n++] = (size_t)(s.last - story->op);
	return true;
}

/* --- words --- */

static const char *say_op(struct play *p, const struct object *o, const struct lin_op *one)
{
	const struct op *op = history_at(play_history(p), one->index);
	struct lin_op shown = *one;
	struct buf b = BUF_EMPTY;
	if (op->status == OP_OK) /* perhaps only after the answer that fits no more */
		shown.ret = op->return_seq;
	if (o->key)
		buf_printf(&b, "%s: ", json_get_string(play_json(p, op->request), o->key, "?"));
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	const char *answered = lin_is_maybe(&shown) ? "" : play_text(p, ", completed at %s", say_time(p, op->return_ns));
	const char *text = play_text(p, "%s, invoked at %s%s", buf_cstr(&b), say_time(p, op->call_ns), answered);
	buf_done(&b);
	return text;
}

/* "ran read -> 5". An operation without a reply is claimed at its request. */
static struct finding_claim claim_of(struct play *p, const struct object *o, const struct lin_op *one, bool is_wrong)
{
	const struct op *op = history_at(play_history(p), one->index);
	struct lin_op shown = *one;
	struct buf b = BUF_EMPTY;
	if (op->status == OP_OK)
		shown.ret = op->return_seq;
	(o->key ? o->model->part : o->model)->show_op(&b, &shown);
	struct finding_claim claim = { .seq = op->return_seq ? op->return_seq : op->call_seq, .is_wrong = is_wrong,
		.says = play_text(p, "served %s", buf_cstr(&b)) };
	buf_done(&b);
	return claim;
}

/* The key of the operation whose reply fits no order, or else that operation. */
static struct finding_subject subject_of(struct play *p, const struct object *o, const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), last->index);
	struct slice key = field_value(op->request, o->key ? o->key : "key");
	if (key.s)
		return (struct finding_subject)SUBJECT(o->key ? o->key : "key", subject_name(p, key), 0);
	return (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
}

static const char *hint_for(struct play *p, const struct object *o, const struct op *const *ops, size_t n)
{
	const char *hint = o->diagnose ? o->diagnose(p, ops, n) : NULL;
	return hint ? hint : o->hint;
}

static _Noreturn void fail_broken(struct play *p, const struct object *o, const struct lin_op *one,
	const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), one->index), *then = history_at(play_history(p), last->index);
	uint64_t kill = 0;
	const char *crash = say_crash(p, op->call_seq, then->return_seq, &kill);
	FAIL_OPS(p, OPS(op, then), .rule = "linearizability: an acknowledged operation takes effect",
		.expected = "every reply reflects the operations that completed before it",
		.seen = play_text(p, "%s%s; then %s. The replies are consistent only if the first of these operations never took "
			"effect", say_op(p, o, one), crash, say_op(p, o, last)),
		.hint = suspect_informed_crash(p, op->call_seq, then->return_seq) ?
			"was the first operation durable when it was acknowledged, or did a node undo it during recovery? "
			"If a node recovered it as still pending, did the second operation wait for it?" :
			"the second reply ignores the first operation. Which node sent that reply, and was its state up to date?",
		.evidence = { kill },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { claim_of(p, o, one, false), CLAIM(kill, "crashed"), claim_of(p, o, last, true) });
}

/* The first message in which the node passed on the value of a request before it replied; 0: none. */
static uint64_t passed_on(struct play *p, const struct op *op)
{
	enum { SMALLEST_TRACEABLE = 100 }; /* smaller numbers occur in messages for other reasons */
	int64_t value = field_int_or(op->request, "value", 0);
	const struct event *e = value < SMALLEST_TRACEABLE ? NULL :
		next_carrying(p, EVENT_SEND, value, op->call_seq, op->return_seq, lane_bit(op->node), ANY_LANE);
	return e ? e->seq : 0;
}

static _Noreturn void fail_refused(struct play *p, const struct object *o, const struct lin_op *one,
	const struct lin_op *last)
{
	const struct op *op = history_at(play_history(p), one->index), *then = history_at(play_history(p), last->index);
	struct lin_op answered = *one;
	answered.ret = op->return_seq;
	answered.result = 0;
	uint64_t sent = passed_on(p, op);
	struct finding_subject subject = subject_of(p, o, last);
	if (strcmp(subject.kind, "request") == 0)
		subject = (struct finding_subject)SUBJECT("request", op->f, op->call_seq);
	FAIL_OPS(p, OPS(op, then), .rule = "definite failure: a rejected operation has no effect",
		.expected = play_text(p, "no effect, because error %d guarantees that the operation was not and will not be applied",
			(int)op->code),
		.seen = play_text(p, "%s, with error %d; then %s. The replies are consistent only if the rejected operation took "
			"effect", say_op(p, o, &answered), (int)op->code, say_op(p, o, last)),
		.hint = play_text(p, "which nodes had already received this request when it was rejected, and did one of them "
			"apply it later?%s", !sent ? "" : play_text(p, " Its value was already out (%s), so the outcome was unknown, "
			"which takes an indefinite error", hint_cite(p, sent))),
		.property = "definite failure", .subject = subject,
		.claims = { CLAIM(sent, "sent its value on"), CLAIM_WRONG(op->return_seq, play_text(p, "rejected %s", op->f)),
			claim_of(p, o, last, false) });
}

static _Noreturn void fail_half(struct play *p, const struct object *o, const struct lin_op *half,
	const struct lin_op *first, const struct lin_op *last)
{
	const struct history *h = play_history(p);
	uint64_t kill = 0;
	const char *crash = say_crash(p, half->call, last->ret, &kill);
	const struct op *ops[] = { history_at(h, half->index), history_at(h, first->index), history_at(h, last->index) };
	play_fail_ops(p, ops, ARRAY_LEN(ops), (struct finding){
		.rule = "linearizability: once an operation is visible, it stays visible",
		.expected = play_text(p, "once a reply reflects the operation (%s), all later replies do", say_op(p, o, half)),
		.seen = play_text(p, "one reply reflects it (%s), but a later one does not (%s)%s", say_op(p, o, first),
			say_op(p, o, last), crash),
		.hint = hint_for(p, o, ops, ARRAY_LEN(ops)), .evidence = { kill },
		.property = "linearizability", .subject = subject_of(p, o, last),
		.claims = { claim_of(p, o, half, false), claim_of(p, o, first, false), claim_of(p, o, last, true) } });
}

/* If the core is too long to show, its first operations stay, and the one whose reply came last. */
static size_t choose_shown(const struct story *story, const struct lin_report *r, size_t shown[CORE_SHOWN])
{
	size_t n = 0, last = 0;
	for (size_t i = 0; i < r->core_n; i++) {
		const struct lin_op *op = &story->op[r->core[i]], *latest = &story->op[r->core[last]];
		if (!lin_is_maybe(op) && (lin_is_maybe(latest) || op->ret > latest->ret))
			last = i;
		if (n < CORE_SHOWN)
			shown[n++] = i;
	}
	if (last >= CORE_SHOWN)
		shown[CORE_SHOWN - 1] = last;
	return n;
}

static _Noreturn void fail_core(struct play *p, const struct object *o, const struct story *story, struct lin_report r)
{
	find_core(p, o, story, &r);
	bool only_reads = r.core_n > CORE_SHOWN && reduce_to_reads(p, o, story, &r);
	const struct op *ops[CORE_SHOWN];
	size_t shown[CORE_SHOWN], n = choose_shown(story, &r, shown);
	struct buf b = BUF_EMPTY;
	for (size_t i = 0; i < n; i++) {
		const struct lin_op *one = &story->op[r.core[shown[i]]];
		ops[i] = history_at(play_history(p), one->index);
		buf_printf(&b, "%s(%zu) %s", !i ? "" : shown[i] > i ? "; ...; " : "; ", shown[i] + 1, say_op(p, o, one));
	}
	const char *these = r.core_n == 1 ? "this reply" :
		play_text(p, "these %zu %s", r.core_n, only_reads ? "replies" : "operations");
	const char *seen = play_text(p, "no sequential order%s explains %s: %s%s", only_reads ? " of the updates" : "", these,
		buf_cstr(&b), n && shown[n - 1] + 1 < r.core_n ? "; ..." : "");
	buf_done(&b);
	const struct lin_op *last = last_answered(story);
	struct finding f = { .rule = "linearizability: the system behaves like a single copy",
		.source = "Herlihy and Wing: Linearizability (1990)",
		.expected = "each operation appears to take effect at one instant between its request and its reply",
		.seen = seen, .hint = hint_for(p, o, ops, n), .property = "linearizability", .subject = subject_of(p, o, last) };
	size_t wrong = 0;
	for (size_t i = 0; i < n; i++)
		wrong = ops[i]->return_seq > ops[wrong]->return_seq ? i : wrong;
	for (size_t i = 0; i < n; i++)
		finding_add_claim(&f, claim_of(p, o, &story->op[r.core[shown[i]]], i == wrong));
	play_fail_ops(p, ops, n, f);
}

/* Of what says most. */
/* Whether an acknowledged update explains the replies if it may take effect late, as it seems to in a stale read. */
static bool fits_late_update(struct play *p, const struct object *o, const struct story *story,
	const bool *suspect)
{
	struct story trial = without(room_for(play_arena(p), story), story, NULL, NULL);
	for (size_t i = 0; i < story->n; i++) {
		const struct lin_op *one = &story->op[i];
		if (!suspect[i])
			continue;
		trial.op[i].ret = LIN_MAYBE;
		if (look(p, o, &trial) == LIN_PASS)
			return true;
		trial.op[i].ret = one->ret;
	}
	return false;
}

static _Noreturn void fail_order(struct play *p, const struct object *o, const struct story *story)
{
	const struct lin_op *last = last_answered(story);
	struct lin_report report = { .model = NULL };
	const bool *suspect = find_suspects(p, o, story, last, &report);
	const struct lin_op *broken = find_broken(p, o, story, suspect);
	if (broken && contradict(p, o, story, NULL, last, NULL))
		fail_broken(p, o, broken, last);
	struct lin_op first, refused;
	for (const struct lin_op *half = story->op; half < story->op + story->n; half++)
		if (lin_is_maybe(half) && first_to_show(p, o, story, half, last, &first))
			fail_half(p, o, half, &first, last);
	if (find_refused(p, o, story, last, &refused) && !fits_late_update(p, o, story, suspect))
		fail_refused(p, o, &refused, last);
	fail_core(p, o, story, report);
}

/* With few answers nobody can tell what has happened. */
static void need_most_answers(struct play *p, const struct story *all)
{
	size_t open = 0;
	for (size_t i = 0; i < all->n; i++)
		open += lin_is_maybe(&all->op[i]);
	if (2 * open > all->n)
		need_answers(p, ANSWERED);
}

void need_order(struct play *p, const struct object *o)
{
	const struct history *h = play_history(p);
	struct story all = { arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *all.op), 0 };
	for (size_t i = 0; i < history_count(h); i++)
		all.n += order_op(p, o, history_at(h, i), i, &all.op[all.n]);
	play_measure(p, "requests checked", (double)all.n, "", NULL);
	if (o->rules)
		o->rules(p, all.op, all.n);
	if (!o->allows_timeouts && !play_test(p)->storms) /* a storm may well leave most requests unanswered */
		need_most_answers(p, &all);
	struct story story = find_contradiction(p, play_arena(p), o, &all);
	int verdict = look(p, o, &story);
	if (verdict == LIN_FAIL) {
		story = of_one_key(p, o, &story);
		fail_order(p, o, &story);
	}
	if (verdict == LIN_UNKNOWN)
		play_unknown(p, play_text(p, "the checker could not decide whether %zu operations are linearizable within %d steps",
			story.n, STATES));
}

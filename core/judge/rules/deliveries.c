/* deliveries.c - several nodes keep one list, in which clients may put something on every node: is it the same list?
 *
 * Two things are enough to say that one value is the cause of another one: the node had shown it, or had confirmed it,
 * before it was given the other. Who was only on the way to know it is not blamed. And one order for all needs no clock
 * at all: of any two lists, whoever showed them and whenever, one is the beginning of the other. */
#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "carried.h"
#include "deliveries_live.h"

struct given {
	struct slice value;    /* canonical */
	const struct op *op;
	uint64_t life;         /* since when its node lived: what a former life knew may be forgotten */
	size_t told;           /* the longest list that its node had shown before, in this life: its causes; SIZE_MAX: none */
	bool again;            /* the same was given several times: nobody can tell which of them a node shows */
	int first, copy;       /* it is at sorted[first + copy], where `first` is the first of its kind */
	int told_copies;       /* of its value in the list `told`; -1: not yet counted */
};

struct told { /* a list that a node has shown */
	const struct op *read;
	int *value;            /* places in `given` */
	int n;
	struct slice items;    /* the JSON list, up to the end of its last item */
	size_t previous;       /* the node's previous list; SIZE_MAX: none */
	size_t longest;        /* of the node's lists in this life, up to this one */
	size_t before;         /* the last list of this node that came before it was asked for this one; SIZE_MAX: none in
	                        * this life */
};

struct room {
	const struct deliveries *words;
	struct given *given;   /* in the order of the calls */
	int *sorted;           /* by value */
	struct told *told;     /* in the order of the answers */
	size_t given_n, told_n;
	int *place;            /* by value: where it stands in the list that is looked at; -1: it does not */
	int *count;            /* scratch space, by `first` */
	const struct event **start; /* every EVENT_START */
	size_t starts;
};

/* The last list of a node. The next one usually extends it, and then shares its memory. */
struct reader {
	const struct told *last;
	size_t cap;            /* of last->value */
	int *copies;           /* in that list, by `first` */
};

/* --- what clients gave --- */

static struct slice canonical(struct play *p, struct slice json)
{
	struct buf b = BUF_EMPTY;
	json_canon(&b, json);
	struct slice text = arena_copy(play_arena(p), buf_as_slice(&b));
	buf_done(&b);
	return text;
}

static int compare_text(struct slice a, struct slice b)
{
	int order = memcmp(a.s, b.s, a.n < b.n ? a.n : b.n);
	return order ? order : (a.n > b.n) - (a.n < b.n);
}

static int by_value(const void *a, const void *b, void *given)
{
	const struct given *g = given;
	int x = *(const int *)a, y = *(const int *)b, order = compare_text(g[x].value, g[y].value);
	return order ? order : x - y;
}

static void take_starts(struct play *p, struct room *r)
{
	size_t cap = 0;
	FOR_EVENTS(e, p, 0, EVENT_START, NULL) {
		r->start = arena_room(play_arena(p), r->start, r->starts, &cap, sizeof(struct event *));
		r->start[r->starts++] = e;
	}
}

/* The node's last start before an event; or 0. */
static uint64_t life_at(const struct room *r, int node, uint64_t seq)
{
	for (size_t i = r->starts; i-- > 0;)
		if (r->start[i]->src == node && r->start[i]->seq < seq)
			return r->start[i]->seq;
	return 0;
}

static void take_given(struct play *p, struct room *r)
{
	const struct history *h = play_history(p);
	r->given = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *r->given);
	r->sorted = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *r->sorted);
	r->place = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *r->place);
	r->count = arena_alloc(play_arena(p), (history_count(h) + 1) * sizeof *r->count);
	for (size_t i = 0; i < history_count(h); i++) {
		const struct op *op = history_at(h, i);
		struct slice value = strcmp(op->f, r->words->give) == 0 ? json_member(op->request, r->words->value) : SLICE_NONE;
		if (!value.s || !op->call_seq || op->status == OP_FAILED)
			continue;
		r->sorted[r->given_n] = (int)r->given_n;
		r->given[r->given_n++] = (struct given){ .value = canonical(p, value), .op = op, .told = SIZE_MAX,
			.life = life_at(r, op->node, op->call_seq), .told_copies = -1 };
	}
	qsort_r(r->sorted, r->given_n, sizeof *r->sorted, by_value, r->given);
	for (size_t i = 1; i < r->given_n; i++) {
		struct given *a = &r->given[r->sorted[i - 1]], *b = &r->given[r->sorted[i]];
		b->again = compare_text(a->value, b->value) == 0;
		a->again |= b->again;
		b->first = b->again ? a->first : (int)i;
		b->copy = (int)i - b->first;
	}
}

static bool is_same(const struct room *r, int a, int b)
{
	return r->given[a].first == r->given[b].first;
}

/* The place in `given` of another copy of a value; -1: it was not given that often. */
static int copy_of(const struct room *r, int value, int copy)
{
	size_t at = (size_t)r->given[value].first + (size_t)copy;
	return at < r->given_n && is_same(r, value, r->sorted[at]) ? r->sorted[at] : -1;
}

/* Where it stands in `sorted`, the first of its kind. */
static size_t find(const struct room *r, struct slice value)
{
	size_t lo = 0, hi = r->given_n;
	while (lo < hi) {
		size_t mid = (lo + hi) / 2;
		bool smaller = compare_text(r->given[r->sorted[mid]].value, value) < 0;
		lo = smaller ? mid + 1 : lo;
		hi = smaller ? hi : mid;
	}
	return lo;
}

/* --- what nodes showed --- */

/* Compares the value with the submitted one that shares the longest prefix with it. "": none shares enough. */
static const char *say_nearest(struct play *p, const struct room *r, const struct op *read, struct slice value)
{
	enum { LEAST_SHARED = 8 };
	const struct given *nearest = NULL;
	size_t most = LEAST_SHARED - 1;
	value = canonical(p, value);
	for (const struct given *g = r->given; g < r->given + r->given_n && g->op->call_seq < read->return_seq; g++) {
		size_t n = 0;
		while (n < value.n && n < g->value.n && value.s[n] == g->value.s[n])
			n++;
		if (n > most) {
			most = n;
			nearest = g;
		}
	}
	if (!nearest)
		return "";
	return play_text(p, ". As JSON it has %zu bytes, and %s a value of %zu bytes that was submitted to %s at %s", value.n,
		most + 1 == value.n ? "is a truncated copy of" : play_text(p, "shares the first %zu with", most), nearest->value.n,
		play_node_name(p, nearest->op->node), say_time(p, nearest->op->call_ns));
}

static _Noreturn void fail_invented(struct play *p, const struct room *r, const struct op *read, struct slice value)
{
	FAIL_OPS(p, OPS(read), .rule = "integrity: a node delivers only messages that clients sent", .kind = FINDING_SAFETY,
		.expected = play_text(p, "only values that a client submitted with %s", r->words->give),
		.seen = play_text(p, "%s returned %s at %s%s", play_node_name(p, read->node), play_quote(p, value),
			say_time(p, read->return_ns), say_nearest(p, r, read, value)),
		.hint = hint_for_invented(p, "that stores, sends or retransmits a message", read),
		.property = "integrity", .subject = SUBJECT("message", subject_name(p, value), 0),
		.claims = { CLAIM_WRONG(read->return_seq, "invented it") });
}

/* Its place in `given`; -1: no client had given it by then. Of what was given several times, a list shows the first one
 * first. */
static int find_given(struct play *p, const struct room *r, const struct op *read, int *copies, struct slice value)
{
	value = canonical(p, value);
	size_t at = find(r, value);
	if (at == r->given_n || !slice_eq(r->given[r->sorted[at]].value, value))
		return -1;
	int next = copy_of(r, r->sorted[at], copies[at]);
	if (next >= 0 && r->given[next].op->call_seq < read->return_seq)
		copies[at]++;
	return copies[at] ? copy_of(r, r->sorted[at], copies[at] - 1) : -1;
}

/* As dlab would write it. */
static struct slice reprint(struct play *p, struct slice value)
{
	struct buf b = BUF_EMPTY;
	json_print(&b, play_json(p, value));
	struct slice text = arena_copy(play_arena(p), buf_as_slice(&b));
	buf_done(&b);
	return text;
}

void deliveries_live_ended(struct play *p, struct op *op)
{
	struct slice *found = op->data = arena_alloc(play_arena(p), sizeof *found);
	*found = json_member(op->answer, "texts");
}

static bool extends(const struct op *read, struct slice list, const struct told *old)
{
	return old && old->n && old->read->return_seq < read->return_seq && list.n > old->items.n &&
		strchr(",] ", list.s[old->items.n]) && memcmp(list.s, old->items.s, old->items.n) == 0;
}

/* Lists are long, and there are many, so only what is new in them is parsed. */
static void take_list(struct play *p, struct room *r, struct reader *reader, const struct op *read)
{
	struct slice list = play_is_live(p) ? *(struct slice *)read->data : json_member(read->answer, r->words->list), item;
	struct told *t = &r->told[r->told_n++];
	if (extends(read, list, reader->last)) {
		*t = *reader->last;
	} else {
		*t = (struct told){ 0 };
		reader->cap = 0;
		memset(reader->copies, 0, r->given_n * sizeof *reader->copies);
	}
	t->read = read;
	t->items.s = list.s;
	reader->last = t;
	while (list.n && json_item_next(list, &t->items.n, &item)) {
		t->value = arena_room(play_arena(p), t->value, (size_t)t->n, &reader->cap, sizeof *t->value);
		t->value[t->n] = find_given(p, r, read, reader->copies, item);
		if (t->value[t->n++] < 0)
			fail_invented(p, r, read, reprint(p, item));
	}
}

static int by_answer(const void *a, const void *b)
{
	uint64_t x = ((const struct told *)a)->read->return_seq, y = ((const struct told *)b)->read->return_seq;
	return x < y ? -1 : x > y;
}

static bool was_restarted(const struct room *r, int node, uint64_t from, uint64_t until)
{
	return life_at(r, node, until) > from;
}

/* From one list of a node back to the last one that it had shown before an event, in that life; SIZE_MAX: none. */
static size_t shown_before(const struct room *r, size_t list, uint64_t seq)
{
	while (list != SIZE_MAX && r->told[list].read->return_seq > seq)
		list = r->told[list].previous;
	const struct op *read = list == SIZE_MAX ? NULL : r->told[list].read;
	return read && !was_restarted(r, read->node, read->return_seq, seq) ? list : SIZE_MAX;
}

static void link_lists(struct room *r)
{
	size_t last[NODES_MAX];
	memset(last, -1, sizeof last);
	for (size_t i = 0; i < r->told_n; i++) {
		struct told *t = &r->told[i];
		t->previous = last[t->read->node];
		last[t->read->node] = i;
		t->before = shown_before(r, t->previous, t->read->call_seq);
		size_t earlier = shown_before(r, t->previous, t->read->return_seq);
		t->longest = earlier == SIZE_MAX ? i : r->told[earlier].longest;
		if (t->n > r->told[t->longest].n)
			t->longest = i;
	}
}

static void take_told(struct play *p, struct room *r)
{
	struct reader readers[NODES_MAX] = { { 0 } };
	r->told = arena_alloc(play_arena(p), (history_count(play_history(p)) + 1) * sizeof *r->told);
	for (int node = 0; node < play_nodes(p); node++)
		readers[node].copies = arena_alloc(play_arena(p), (r->given_n + 1) * sizeof(int));
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && op_is(op, r->words->read))
			take_list(p, r, &readers[op->node], op);
	qsort(r->told, r->told_n, sizeof *r->told, by_answer);
	link_lists(r);
}

/* --- words --- */

static const char *say_value(struct play *p, const struct room *r, int value)
{
	return play_quote(p, r->given[value].value);
}

static struct finding_subject subject_of(struct play *p, const struct room *r, int value)
{
	const struct given *g = &r->given[value];
	return (struct finding_subject)SUBJECT("message", subject_name(p, g->value), g->op->call_seq);
}

static const char *node_of(struct play *p, const struct told *t)
{
	return play_node_name(p, t->read->node);
}

/* "n2 shows "5" there at 0.120 s" */
static const char *say_there(struct play *p, const struct room *r, const struct told *t, int place)
{
	return play_text(p, "%s had %s in that position at %s", node_of(p, t), place < t->n ? say_value(p, r,
		t->value[place]) :
		"nothing", say_time(p, t->read->return_ns));
}

/* Somebody has shown it; NULL: nobody has. */
static const struct told *shown_by(const struct room *r, int value)
{
	for (const struct told *t = r->told; t < r->told + r->told_n; t++)
		for (int i = 0; i < t->n; i++)
			if (t->value[i] == value)
				return t;
	return NULL;
}

/* Before its reply, another node received a message from this one that contains the value. */
static bool was_passed_on(struct play *p, const struct given *g)
{
	return last_arrival_of(p, g->value, lane_bit(g->op->node), ANY_LANE, g->op->call_seq, g->op->return_seq) != NULL;
}

/* A restarted node has acknowledged a value that no node ever shows. NULL: it is not so. */
static const char *hint_for_reused_id(struct play *p, const struct room *r, int value)
{
	const struct op *op = r->given[value].op;
	if (shown_by(r, value) || !last_event(p, EVENT_KILL, op->node, LANE_NONE, op->call_seq))
		return NULL;
	if (op->status == OP_OK && r->given[value].value.s[0] == '"' && !was_passed_on(p, &r->given[value]))
		return hint_diagnosis(p, op->return_seq, last_event(p, EVENT_KILL, op->node, LANE_NONE, op->call_seq),
			play_text(p, "%s had restarted, and acknowledged %s before any message containing it had reached another "
			"node. Does it reuse message IDs from before the crash, or match a waiting client to an older message by only a "
			"part of its ID?", play_node_name(p, op->node), say_value(p, r, value)));
	return play_text(p, "no read ever returned %s, and %s had restarted before it was posted. Does it reuse message IDs "
		"from before the crash?", say_value(p, r, value), play_node_name(p, op->node));
}

/* --- a list only grows at its end --- */

/* The first place where the two differ, as far as both go; -1: none. */
static int first_difference(const struct told *a, const struct told *b)
{
	for (int i = 0; a->value != b->value && i < a->n && i < b->n; i++)
		if (a->value[i] != b->value[i])
			return i;
	return -1;
}

static bool carries(const struct trace *t, const struct event *e, struct slice value)
{
	return text_holds_value(trace_body(t, e), value);
}

/* The node crashed with the request unanswered, and sent its value again before any message or client had told it that
 * value. Returns that message; 0: none. */
static uint64_t resubmission(struct play *p, const struct op *given, struct slice value, uint64_t until)
{
	const struct trace *t = play_trace(p);
	bool crashed = false;
	for (uint64_t seq = given->call_seq; seq < until && (crashed || seq != given->return_seq); seq++) {
		const struct event *e = trace_at(t, seq);
		crashed |= e->kind == EVENT_KILL && event_lane(e) == given->node;
		if (crashed && (e->kind == EVENT_RECV || e->kind == EVENT_CALL) && e->dst == given->node && carries(t, e, value))
			return 0;
		if (crashed && e->kind == EVENT_SEND && e->src == given->node && carries(t, e, value))
			return seq;
	}
	return 0;
}

static const char *hint_for_duplicate(struct play *p, const struct room *r, const struct given *g,
	const struct op *read)
{
	for (const struct given *same = r->given; same < r->given + r->given_n; same++) {
		uint64_t again = slice_eq(same->value, g->value) ? resubmission(p, same->op, g->value, read->return_seq) : 0;
		if (again)
			return play_text(p, "%s crashed with this message pending, and sent it again after the restart (%s). Did the "
				"message keep its ID, so that the receiver can recognize it?", play_node_name(p, same->op->node),
				hint_cite(p, again));
	}
	return play_text(p, "%s. How does a node recognize a message that it already has?",
		suspect_duplicate(p, lane_bit(read->node), g->op->call_seq, read->return_seq) ?
		"both the network and your retransmissions create duplicates" :
		"the network sent this node no duplicate, but a retransmission or a second path also creates one");
}

static void need_once(struct play *p, struct room *r, const struct told *t)
{
	memset(r->place, -1, r->given_n * sizeof *r->place);
	for (int i = 0; i < t->n; i++) {
		const struct op *given = r->given[t->value[i]].op;
		if (r->place[t->value[i]] >= 0)
			FAIL_OPS(p, OPS(given, t->read), .rule = "no duplication: each message is delivered at most once",
				.kind = FINDING_SAFETY, .expected = play_text(p, "%s appears once%s", say_value(p, r, t->value[i]),
					r->given[t->value[i]].again ? " for each time that it was posted" : ""),
				.seen = play_text(p, "%s returned it in positions %d and %d at %s", node_of(p, t), r->place[t->value[i]] + 1,
					i + 1, say_time(p, t->read->return_ns)),
				.hint = hint_for_duplicate(p, r, &r->given[t->value[i]], t->read),
				.property = "no duplication", .subject = subject_of(p, r, t->value[i]),
				.claims = { CLAIM(given->call_seq, "was given it"),
					CLAIM_WRONG(t->read->return_seq, "delivered it twice") });
		r->place[t->value[i]] = i;
	}
}

static void need_growth(struct play *p, const struct room *r, const struct told *t)
{
	const struct told *old = t->before == SIZE_MAX ? NULL : &r->told[t->before];
	int i = old ? first_difference(old, t) : -1;
	if (old && i < 0 && old->n > t->n)
		i = t->n;
	if (i >= 0)
		FAIL_OPS(p, OPS(old->read, t->read), .rule = "append-only delivery: a delivered message keeps its position",
			.expected = play_text(p, "%s is still in position %d", say_value(p, r, old->value[i]), i + 1),
			.kind = FINDING_SAFETY, .seen = play_text(p, "%s; then %s", say_there(p, r, old, i), say_there(p, r, t, i)),
			.hint = "clients have already read the earlier order. Look for code that inserts into, sorts or shortens the "
				"delivered list",
			.property = "append-only delivery", .subject = subject_of(p, r, old->value[i]),
			.claims = { CLAIM(old->read->return_seq, play_text(p, "had it in position %d", i + 1)),
				CLAIM_WRONG(t->read->return_seq, "no longer has it there") });
}

/* --- one order for all --- */

static _Noreturn void fail_order(struct play *p, const struct room *r, const struct told *a, const struct told *b,
	int i)
{
	FAIL_OPS(p, OPS(r->given[a->value[i]].op, r->given[b->value[i]].op, a->read, b->read),
		.rule = "total order: all nodes deliver messages in the same order", .kind = FINDING_SAFETY,
		.expected = play_text(p, "the same message in position %d on every node", i + 1),
		.seen = play_text(p, "%s, but %s", say_there(p, r, a, i), say_there(p, r, b, i)),
		.hint = play_text(p, "how is position %d assigned? Did %s deliver this message while an earlier one could still "
			"arrive?", i + 1, node_of(p, b)),
		.property = "total order", .subject = SUBJECT("position", play_text(p, "%d", i + 1), 0),
		.claims = { CLAIM(a->read->return_seq, play_text(p, "has %s", say_value(p, r, a->value[i]))),
			CLAIM_WRONG(b->read->return_seq, play_text(p, "has %s", say_value(p, r, b->value[i]))) });
}

static void need_one_order(struct play *p, const struct room *r)
{
	const struct told *longest = NULL;
	for (const struct told *t = r->told; t < r->told + r->told_n; t++) {
		int i = longest && !live_is_judged(p, t->read) ? first_difference(longest, t) : -1;
		if (i >= 0)
			fail_order(p, r, longest, t, i);
		longest = longest && longest->n >= t->n ? longest : t;
	}
}

/* --- no effect before its cause --- */

/* Of each value: the longest list that its node had shown before. */
static void find_causes(struct room *r)
{
	size_t last[NODES_MAX], next = 0;
	memset(last, -1, sizeof last);
	for (struct given *g = r->given; g < r->given + r->given_n; g++) {
		for (; next < r->told_n && r->told[next].read->return_seq < g->op->call_seq; next++)
			last[r->told[next].read->node] = next;
		size_t list = shown_before(r, last[g->op->node], g->op->call_seq);
		g->told = list == SIZE_MAX ? SIZE_MAX : r->told[list].longest;
	}
}

static _Noreturn void fail_cause(struct play *p, const struct room *r, const struct told *t, int cause, int effect)
{
	const struct given *x = &r->given[cause], *y = &r->given[effect];
	bool was_acknowledged = x->op->node == y->op->node && !x->again && x->op->status == OP_OK &&
		x->op->return_seq < y->op->call_seq;
	const struct told *proof = was_acknowledged ? NULL : &r->told[y->told];
	const char *first = say_value(p, r, cause), *second = say_value(p, r, effect);
	const char *reused = hint_for_reused_id(p, r, cause);
	const char *when = say_time(p, proof ? proof->read->return_ns : x->op->return_ns);
	(play_fail_ops)(p, OPS(x->op, proof ? proof->read : x->op, y->op, t->read), (struct finding){
		.rule = "causal order: a message is delivered after the messages it depends on", .kind = FINDING_SAFETY,
		.expected = play_text(p, "every node delivers %s before %s", first, second),
		.seen = play_text(p, "%s %s %s at %s, and then a client posted %s there at %s. At %s, %s returned the second "
			"message %s",
			play_node_name(p, y->op->node), proof ? "returned" : "acknowledged", first, when, second,
				say_time(p, y->op->call_ns),
			say_time(p, t->read->return_ns), node_of(p, t),
			r->place[cause] < 0 ? "without the first" : "before the first"),
		.hint = reused ? reused : play_text(p, "when %s arrives at %s, how does that node detect that a dependency is "
			"still missing?", second, node_of(p, t)),
		.property = "causal order", .subject = subject_of(p, r, cause),
		.claims = { CLAIM(proof ? proof->read->return_seq : x->op->return_seq, "delivered it"),
			CLAIM(y->op->call_seq, play_text(p, "then got %s", second)),
			CLAIM_WRONG(t->read->return_seq, play_text(p, "delivered %s first", second)) } });
}
#define fail_cause(p, ...) fail_cause(CHECK_HERE(p), __VA_ARGS__)

/* `place` is that of this list. What stood there before was looked at before. A value that was given several times has
 * no known origin, so it has no known causes; it is a cause only through a list that showed it. */
static void need_causes_first(struct play *p, const struct room *r, const struct told *t)
{
	int old = t->before == SIZE_MAX ? 0 : r->told[t->before].n;
	for (int i = old; i < t->n; i++) {
		const struct given *y = &r->given[t->value[i]];
		if (y->again)
			continue;
		const struct told *known = y->told == SIZE_MAX ? NULL : &r->told[y->told];
		for (int k = 0; known && k < known->n; k++)
			if (r->place[known->value[k]] < 0 || r->place[known->value[k]] > i)
				fail_cause(p, r, t, known->value[k], t->value[i]);
		for (int k = 0; k < t->value[i]; k++) {
			const struct op *x = r->given[k].op;
			if ((r->place[k] < 0 || r->place[k] > i) && !r->given[k].again && x->node == y->op->node &&
				x->status == OP_OK && x->return_seq < y->op->call_seq && x->return_seq > y->life)
				fail_cause(p, r, t, k, t->value[i]);
		}
	}
}

/* --- nothing is lost --- */

/* The list has no duplicates, so the copies are in their order. */
static size_t count_copies(const struct room *r, const struct told *t, int value)
{
	for (int i = t->n; i-- > 0;)
		if (is_same(r, t->value[i], value))
			return (size_t)r->given[t->value[i]].copy + 1;
	return 0;
}

static bool is_acknowledged_before(const struct op *op, const struct op *read)
{
	return op->node == read->node && op->status == OP_OK && op->return_seq < read->call_seq;
}

/* The list needs the copies of a repeated value that its node had shown before it was given this one, and another for
 * each that the node has been given and has acknowledged since. */
static bool lacks_copy(const struct room *r, const struct told *t, int value, int acknowledged)
{
	struct given *g = &r->given[value];
	if (g->told_copies < 0)
		g->told_copies = g->told == SIZE_MAX ? 0 : (int)count_copies(r, &r->told[g->told], value);
	int due = copy_of(r, value, g->told_copies + acknowledged - 1);
	return (due < 0 || r->place[due] < 0) && !was_restarted(r, g->op->node, g->op->call_seq, t->read->return_seq);
}

/* The first value that the list lacks although its node has acknowledged it; or -1. */
static int find_unread(const struct room *r, const struct told *t)
{
	int unread = -1;
	memset(r->count, 0, r->given_n * sizeof *r->count);
	for (int i = (int)r->given_n; i-- > 0;) {
		const struct given *g = &r->given[i];
		if ((!g->again && r->place[i] >= 0) || !is_acknowledged_before(g->op, t->read))
			continue;
		if ((!g->again || lacks_copy(r, t, i, ++r->count[g->first])) &&
			!was_restarted(r, g->op->node, g->op->return_seq, t->read->call_seq))
			unread = i;
	}
	return unread;
}

static const char *hint_for_unread(struct play *p, const struct room *r, int value)
{
	const struct given *g = &r->given[value];
	const char *reused = hint_for_reused_id(p, r, value);
	bool overlaps = false;
	for (const struct given *other = r->given; other < r->given + r->given_n; other++)
		overlaps |= other != g && other->op->node == g->op->node && other->op->call_seq < g->op->return_seq &&
			(!other->op->return_seq || other->op->return_seq > g->op->call_seq);
	return reused ? reused : play_text(p, "does the node reply before it appends the message to its list?%s%s",
		overlaps ? " Can it keep track of several waiting clients?" : "",
		g->again ? " This text was posted several times, and the list has too few copies. Do you detect duplicates by "
			"text instead of by ID, or match a waiting client by its text?" : "");
}

static void need_own(struct play *p, const struct room *r, const struct told *t)
{
	int i = find_unread(r, t);
	if (i >= 0) {
		const struct op *op = r->given[i].op;
		bool again = r->given[i].again;
		FAIL_OPS(p, OPS(op, t->read),
			.rule = play_text(p, "read-your-writes: %s_ok means that the node has delivered the message", op->f),
			.expected = play_text(p, "%s appears in every %s on %s after %s_ok", say_value(p, r, i), t->read->f,
				node_of(p, t), op->f), .kind = FINDING_SAFETY,
			.seen = play_text(p, "the node sent %s_ok at %s, but %s is missing from a %s that began at %s", op->f,
				say_time(p, op->return_ns), again ? "a copy of the message" : "the message",
				t->read->f, say_time(p, t->read->call_ns)),
			.hint = hint_for_unread(p, r, i),
			.property = "read-your-writes", .subject = subject_of(p, r, i),
			.claims = { CLAIM(op->return_seq, "acknowledged it"),
				CLAIM_WRONG(t->read->return_seq, again ? "lacks a copy" : "lacks it") });
	}
}

/* The list has every acknowledged message whose value was given only once. */
static bool has_all_distinct(const struct room *r)
{
	for (size_t i = 0; i < r->given_n; i++)
		if (!r->given[i].again && r->given[i].op->status == OP_OK && r->place[i] < 0)
			return false;
	return true;
}

/* Several people may say the same. */
static void need_as_often(struct play *p, const struct room *r, const struct told *t, int value)
{
	size_t shown = count_copies(r, t, value), given = 0;
	const struct op *last = NULL;
	for (size_t i = 0; i < r->given_n; i++) {
		if (r->given[i].op->status != OP_OK || !is_same(r, (int)i, value))
			continue;
		last = r->given[i].op;
		given++;
	}
	if (shown < given)
		FAIL_OPS(p, OPS(r->given[value].op, last, t->read),
			.rule = "reliable delivery: every node eventually delivers every message", .kind = FINDING_OTHER,
			.expected = play_text(p, "%s appears %zu times on every node, once for each time it was posted", say_value(p, r,
				value), given),
			.seen = play_text(p, "it was posted on %s at %s and on %s at %s. In the final read at %s, %s returned %zu of the "
				"%zu messages", play_node_name(p, r->given[value].op->node), say_time(p, r->given[value].op->call_ns),
				play_node_name(p, last->node), say_time(p, last->call_ns), say_time(p, t->read->return_ns), node_of(p, t), shown,
				given),
			.hint = "these are separate messages with the same text. Do you detect duplicates by text instead of by ID?"
				IF_LOSS(" Is each of them retransmitted after a loss?"),
			.property = shown && has_all_distinct(r) ? "equal messages" : "reliable delivery",
			.subject = subject_of(p, r, value),
			.claims = { CLAIM(r->given[value].op->return_seq, "acknowledged it"),
				CLAIM(last->return_seq, "acknowledged a copy"),
				CLAIM_WRONG(t->read->return_seq, play_text(p, "has %zu of %zu copies", shown, given)) });
}

static const char *hint_for_missing(struct play *p, const struct given *g, const struct told *t)
{
	const struct op *given = g->op;
	lane_set node = lane_bit(t->read->node);
	uint64_t crash = blamed_crash(p, node, given->call_seq, t->read->return_seq);
	if (crash)
		return play_text(p, "%s. How does it recover its messages, and those that it missed while it was down?",
			say_event(p, crash));
	if (last_arrival_of(p, g->value, ANY_LANE, node, given->call_seq, t->read->call_seq))
		return play_text(p, "what keeps %s from delivering it? Is it mistaken for a duplicate, left in the hold-back "
			"queue, or waiting for a message that never arrives?", node_of(p, t));
	if (suspect_loss(p, ANY_LANE, given->call_seq, t->read->return_seq))
		return play_text(p, "how does %s detect a missing message and get it retransmitted?", node_of(p, t));
	return play_text(p, "no message was lost after it was posted. Was it sent to %s, and what keeps %s from "
		"delivering it?", node_of(p, t), node_of(p, t));
}

static void need_all_in_the_end(struct play *p, const struct room *r, const struct told *t)
{
	for (size_t i = 0; i < r->given_n; i++) {
		if (r->given[i].again) {
			need_as_often(p, r, t, (int)i);
			continue;
		}
		const struct op *op = r->given[i].op;
		const struct told *shown = r->place[i] >= 0 ? NULL : shown_by(r, (int)i);
		if (r->place[i] >= 0 || (op->status != OP_OK && !shown))
			continue;
		const char *reused = hint_for_reused_id(p, r, (int)i);
		const char *known = shown ? play_text(p, "%s returned it at %s", node_of(p, shown),
			say_time(p, shown->read->return_ns)) : play_text(p, "the client received %s_ok at %s", op->f,
				say_time(p, op->return_ns));
		FAIL_OPS(p, OPS(op, shown ? shown->read : op, t->read),
			.rule = "reliable delivery: every node eventually delivers every message",
			.expected = play_text(p, "%s is on every node after all faults have ended", say_value(p, r, (int)i)),
			.seen = play_text(p, "it was posted on %s at %s, and %s. In the final read at %s, it is missing from %s",
				play_node_name(p, op->node), say_time(p, op->call_ns), known, say_time(p, t->read->return_ns), node_of(p, t)),
			.hint = reused ? reused : hint_for_missing(p, &r->given[i], t), .kind = FINDING_LIVENESS,
			.property = "reliable delivery", .subject = subject_of(p, r, (int)i),
			.claims = { CLAIM(op->status == OP_OK ? op->return_seq : 0, "acknowledged it"),
				CLAIM(shown ? shown->read->return_seq : 0, "delivered it"),
				CLAIM_LACKS(t->read->return_seq, "lacks it") });
	}
}

/* --- the rule --- */

/* What stands there now for the first time was brought by messages. */
static void need_ways(struct play *p, const struct room *r, const struct told *t)
{
	for (int i = t->before == SIZE_MAX ? 0 : r->told[t->before].n; i < t->n; i++)
		if (!r->given[t->value[i]].again)
			need_way(p, r->given[t->value[i]].op->call_seq, t->read->return_seq, say_value(p, r, t->value[i]));
}

void need_deliveries(struct play *p, const struct deliveries *words)
{
	struct room r = { .words = words };
	take_starts(p, &r);
	take_given(p, &r);
	take_told(p, &r);
	find_causes(&r);
	size_t judged = 0;
	while (judged < r.told_n && live_is_judged(p, r.told[judged].read))
		judged++;
	for (size_t i = judged; i < r.told_n; i++)
		need_once(p, &r, &r.told[i]);
	if (words->telling == TOLD_IN_ONE_ORDER)
		need_one_order(p, &r);
	for (const struct told *t = r.told + judged; t < r.told + r.told_n; t++) {
		need_once(p, &r, t); /* which finds the places */
		need_growth(p, &r, t);
		if (words->telling != TOLD_ALL)
			need_causes_first(p, &r, t);
		need_ways(p, &r, t);
		need_own(p, &r, t);
		if (t->read->final)
			need_all_in_the_end(p, &r, t);
	}
	play_measure(p, "values that every node must have", (double)r.given_n, "", NULL);
}

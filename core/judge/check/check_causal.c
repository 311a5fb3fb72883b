/* check_causal.c - what stands before what, as a clock for each operation, and what follows from the reads.
 *
 * The operations of a client are a row. A clock says of each row how many of its operations stand before: so "a stands
 * before b" is one comparison. Steps between rows are kept as a list. They come from reads (who wrote a value stands
 * before who reads it), and then from this rule, until nothing new follows:
 *
 *      w1 writes x, r reads x from w2, w1 stands before r    =>    w1 stands before w2
 *
 * If w2 stands before w1 already, r has shown what was replaced. */
#include "consistency.h"

#include <stdlib.h>

#define NONE UINT32_MAX
#define CLOCKS_MAX (UINT64_C(1) << 28) /* 1 GB */
#define WORK_MAX (UINT64_C(1) << 33)   /* clock entries, summed over the clients that read */
enum { FIRST_READ_MAX = 200 };         /* up to this many operations, report the earliest stale read */
enum { BRIEF_PASSES_MIN = 4 };         /* a smaller budget does not justify the memory of the clocks */

struct place {
	const struct lin_op *op;
	size_t index;     /* of the caller */
	uint32_t row, at; /* at counts from 1 */
	uint32_t from;    /* who wrote what it reads; NONE: it reads nothing, or shows the beginning */
	uint32_t *before; /* [rows] so many of each row stand before it */
	uint32_t after;   /* an unanswered operation has a row of its own: what its client did next need not wait for it. The
	                   * one that it stands after; NONE: none */
	uint32_t in, out; /* the heads of its lists of incoming and outgoing steps */
	uint32_t waiting; /* predecessors whose clocks it has not yet merged */
	bool queued;
	bool shown;       /* somebody has read what it wrote */
};

struct step { uint32_t from, to, next_in, next_out; };

struct work {
	struct arena *arena;
	struct place *place;  /* row after row */
	uint32_t n, rows;
	uint32_t *start;      /* [rows + 1] */
	uint32_t *queue;      /* [n] a ring of the operations whose clocks must be propagated */
	uint32_t queue_at, queue_n;
	struct keyed_write { int64_t key; uint32_t place; } *by_key; /* the writes that happened, sorted */
	uint32_t writes;
	struct step *step;
	size_t steps, cap;
	struct causal_report report;
};

static bool reads(const struct lin_op *op)
{
	return !lin_is_maybe(op) && (op->f == LIN_READ || op->f == LIN_CAS) && op->result != LIN_ANY;
}

static bool writes(const struct lin_op *op)
{
	return op->f == LIN_WRITE || (op->f == LIN_CAS && (lin_is_maybe(op) || op->result));
}

static int64_t value_read(const struct lin_op *op)
{
	return op->f == LIN_CAS ? op->from : op->result;
}

/* --- who wrote what --- */

static int by_value(const void *a, const void *b)
{
	const struct place *x = *(const struct place *const *)a, *y = *(const struct place *const *)b;
	if (x->op->key != y->op->key)
		return x->op->key < y->op->key ? -1 : 1;
	return (x->op->value > y->op->value) - (x->op->value < y->op->value);
}

/* All writes by key and value; *n of them. */
static struct place **writers(struct work *w, size_t *n)
{
	struct place **list = arena_alloc(w->arena, (w->n + 1) * sizeof(struct place *));
	*n = 0;
	for (uint32_t i = 0; i < w->n; i++)
		if (writes(w->place[i].op))
			list[(*n)++] = &w->place[i];
	if (*n)
		qsort(list, *n, sizeof(struct place *), by_value);
	return list;
}

static void answer(struct work *w, int verdict, int why, const size_t *chain, size_t n)
{
	w->report = (struct causal_report){ .verdict = verdict, .why = why, .n = n,
		.chain = arena_alloc(w->arena, (n + 1) * sizeof(size_t)) };
	for (size_t i = 0; i < n; i++)
		w->report.chain[i] = chain[i];
}

static bool same_write(struct place *const *list, size_t n, size_t a, size_t b)
{
	return a < n && b < n && by_value(&list[a], &list[b]) == 0;
}

/* False: nobody wrote what it reads, or two did. In the beginning every key holds nothing, as if that had been
 * written. */
static bool find_writer(struct work *w, struct place *p, struct place *const *list, size_t n)
{
	const struct lin_op wanted = { .key = p->op->key, .value = value_read(p->op) };
	const struct place key = { .op = &wanted }, *at = &key;
	struct place *const *found = n ? bsearch(&at, list, n, sizeof(struct place *), by_value) : NULL;
	bool nothing = wanted.value == LIN_NIL;
	if (!found && !nothing)
		answer(w, LIN_FAIL, CAUSAL_INVENTED, &p->index, 1);
	if (!found)
		return nothing;
	size_t k = (size_t)(found - list), twin = same_write(list, n, k, k - 1) ? k - 1 : k;
	if (same_write(list, n, k, k + 1))
		twin = k + 1;
	if (nothing || twin != k) {
		size_t one = list[k]->index, other = list[twin]->index;
		answer(w, LIN_UNKNOWN, CAUSAL_TWICE, one < other ? (size_t[]){ one, other } : (size_t[]){ other, one },
			nothing ? 1 : 2);
		return false;
	}
	p->from = (uint32_t)(*found - w->place);
	w->place[p->from].shown = true;
	return true;
}

static bool find_writers(struct work *w)
{
	size_t n;
	struct place *const *list = writers(w, &n);
	for (uint32_t i = 0; i < w->n; i++)
		if (reads(w->place[i].op) && !find_writer(w, &w->place[i], list, n))
			return false;
	return true;
}

/* --- clocks --- */

static bool stands_before(const struct place *a, const struct place *b)
{
	return b->before[a->row] >= a->at;
}

static bool raise_to(uint32_t *n, uint32_t least)
{
	bool more = *n < least;
	if (more)
		*n = least;
	return more;
}

/* Hands on what stands before `from`, and itself. */
static bool hand_on(struct work *w, const struct place *from, struct place *to)
{
	bool news = raise_to(&to->before[from->row], from->at);
	for (uint32_t r = 0; r < w->rows; r++)
		news |= raise_to(&to->before[r], from->before[r]);
	return news;
}

static void enqueue(struct work *w, uint32_t i)
{
	if (!w->place[i].queued)
		w->queue[(w->queue_at + w->queue_n++) % w->n] = i;
	w->place[i].queued = true;
}

/* The first pass visits operations in topological order. Later passes follow only the clocks that change. */
static void propagate(struct work *w, const struct place *from, uint32_t to)
{
	struct place *p = &w->place[to];
	bool changed = hand_on(w, from, p);
	if (p->waiting ? --p->waiting == 0 : changed)
		enqueue(w, to);
}

static void spread(struct work *w)
{
	while (w->queue_n) {
		uint32_t i = w->queue[w->queue_at];
		struct place *p = &w->place[i];
		w->queue_at = w->queue_at + 1 < w->n ? w->queue_at + 1 : 0;
		w->queue_n--;
		p->queued = false;
		if (i + 1 < w->start[p->row + 1])
			propagate(w, p, i + 1);
		for (uint32_t s = p->out; s != NONE; s = w->step[s].next_out)
			propagate(w, p, w->step[s].to);
	}
}

static void add_step(struct work *w, uint32_t from, uint32_t to)
{
	w->step = arena_room(w->arena, w->step, w->steps, &w->cap, sizeof *w->step);
	w->step[w->steps] = (struct step){ from, to, w->place[to].in, w->place[from].out };
	w->place[to].in = w->place[from].out = (uint32_t)w->steps++;
}

/* --- the proof --- */

/* How one led to the other, the shortest way: out[n], with both ends, which differ. `to` is reached from `from`. */
static size_t way(struct work *w, uint32_t from, uint32_t to, size_t *out)
{
	uint32_t *next = arena_alloc(w->arena, (w->n + 1) * sizeof *next);
	uint32_t *queue = arena_alloc(w->arena, (w->n + 1) * sizeof *queue);
	uint32_t *unseen = memcpy(arena_alloc(w->arena, w->rows * sizeof *unseen), w->start, w->rows * sizeof *unseen);
	size_t head = 0, tail = 0, n = 0;
	memset(next, 0xff, w->n * sizeof *next);
	next[to] = to;
	for (queue[tail++] = to; head < tail && next[from] == NONE; head++) {
		uint32_t at = queue[head];
		for (uint32_t *i = &unseen[w->place[at].row]; *i < at; ++*i)
			if (next[*i] == NONE)
				next[queue[tail++] = *i] = at;
		for (uint32_t i = w->place[at].in; i != NONE; i = w->step[i].next_in)
			if (next[w->step[i].from] == NONE)
				next[queue[tail++] = w->step[i].from] = at;
	}
	for (; from != to; from = next[from])
		out[n++] = w->place[from].index;
	out[n++] = w->place[to].index;
	return n;
}

/* `read` shows what `later` has replaced. */
static bool stale(struct work *w, const struct place *read, const struct place *later)
{
	size_t *chain = arena_alloc(w->arena, (2 * (size_t)w->n + 4) * sizeof *chain), n = 0;
	uint32_t second = (uint32_t)(later - w->place);
	if (read->from != NONE)
		n = way(w, read->from, second, chain) - 1;
	size_t replaced = n;
	n += way(w, second, (uint32_t)(read - w->place), chain + n);
	answer(w, LIN_FAIL, CAUSAL_STALE, chain, n);
	w->report.replaced = replaced;
	return false;
}

/* Does who wrote what this operation reads stand before it, where the order for one row is looked for? A
 * compare-and-set is a write that says itself what it follows. */
static bool is_told(const struct place *p, enum causal_level level, uint32_t row)
{
	return p->from != NONE && (level == CAUSAL_MEMORY || p->row == row || p->op->f == LIN_CAS);
}

/* An operation that the topological pass never reached has a predecessor that it did not reach either. */
static uint32_t unreached_predecessor(const struct work *w, uint32_t i)
{
	if (w->place[i].at > 1 && w->place[i - 1].waiting)
		return i - 1;
	return w->step[w->place[i].in].from;
}

/* A read that stands before the write that it shows. */
static bool in_circles(struct work *w)
{
	uint32_t i = 0;
	while (i < w->n && !w->place[i].waiting)
		i++;
	if (i == w->n)
		return false;
	/* n steps back lead onto a cycle, and every cycle has a reads-from step. */
	for (uint32_t k = 0; k < w->n || unreached_predecessor(w, i) != w->place[i].from; k++)
		i = unreached_predecessor(w, i);
	size_t *chain = arena_alloc(w->arena, (w->n + 2) * sizeof *chain), n = way(w, i, w->place[i].from, chain);
	chain[n++] = w->place[i].index;
	answer(w, LIN_FAIL, CAUSAL_EARLY, chain, n);
	return true;
}

/* --- what follows from a read --- */

/* An unanswered write that nobody has read may never have happened. */
static bool happened(const struct place *p)
{
	return writes(p->op) && (!lin_is_maybe(p->op) || p->shown);
}

/* The last write to the key in a row that stands before the read; those before it stand before it, too. */
static struct place *last_write(struct work *w, const struct place *read, uint32_t row)
{
	uint32_t n = read->before[row];
	if (row == read->row && n >= read->at)
		n = read->at - 1;
	uint32_t low = 0, end = w->start[row] + n;
	for (uint32_t high = n ? w->writes : 0; low < high;) {
		uint32_t middle = low + (high - low) / 2;
		const struct keyed_write *m = &w->by_key[middle];
		if (m->key < read->op->key || (m->key == read->op->key && m->place < end))
			low = middle + 1;
		else
			high = middle;
	}
	const struct keyed_write *last = low ? &w->by_key[low - 1] : NULL;
	return last && last->key == read->op->key && last->place >= w->start[row] ? &w->place[last->place] : NULL;
}

/* False: the read is stale. *news: a step was added. */
static bool follow(struct work *w, const struct place *read, bool *news)
{
	for (uint32_t row = 0; row < w->rows; row++) {
		const struct place *other = last_write(w, read, row);
		if (!other || (read->from != NONE && other == &w->place[read->from]))
			continue;
		if (read->from == NONE || stands_before(&w->place[read->from], other))
			return stale(w, read, other);
		if (!stands_before(other, &w->place[read->from])) {
			add_step(w, (uint32_t)(other - w->place), read->from);
			propagate(w, other, read->from);
			spread(w);
			*news = true;
		}
	}
	return true;
}

static void begin_steps(struct work *w, enum causal_level level, uint32_t row)
{
	w->steps = 0;
	for (uint32_t i = 0; i < w->n; i++)
		w->place[i].in = w->place[i].out = NONE;
	for (uint32_t i = 0; i < w->n; i++) {
		memset(w->place[i].before, 0, w->rows * sizeof *w->place[i].before);
		if (is_told(&w->place[i], level, row))
			add_step(w, w->place[i].from, i);
		if (w->place[i].after != NONE)
			add_step(w, w->place[i].after, i);
		w->place[i].waiting = (uint32_t)((w->place[i].at > 1) + (w->place[i].in != NONE)); /* one step at most */
		if (!w->place[i].waiting)
			enqueue(w, i);
	}
	spread(w);
}

/* Is there an order for the client of this row? Long histories are checked from the last read to the first: a new
 * step then rarely changes later clocks, whereas going forward every step can change all of them. */
static bool row_is_well(struct work *w, enum causal_level level, uint32_t row)
{
	uint32_t first = w->start[row], n = w->start[row + 1] - first;
	begin_steps(w, level, row);
	bool well = !in_circles(w);
	for (bool news = true; news && well;) {
		news = false;
		for (uint32_t i = 0; i < n && well; i++) {
			const struct place *p = &w->place[first + (w->n <= FIRST_READ_MAX ? i : n - 1 - i)];
			well = !reads(p->op) || follow(w, p, &news);
		}
	}
	return well;
}

static bool row_reads(const struct work *w, uint32_t row)
{
	for (uint32_t i = w->start[row]; i < w->start[row + 1]; i++)
		if (reads(w->place[i].op))
			return true;
	return false;
}

/* --- making the rows --- */

static int by_client(const void *a, const void *b)
{
	const struct lin_op *x = ((const struct place *)a)->op, *y = ((const struct place *)b)->op;
	if (lin_is_maybe(x) != lin_is_maybe(y))
		return lin_is_maybe(x) ? 1 : -1;
	if (x->client != y->client)
		return x->client < y->client ? -1 : 1;
	return (x->call > y->call) - (x->call < y->call);
}

static int by_key_and_place(const void *a, const void *b)
{
	const struct keyed_write *x = a, *y = b;
	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->place > y->place) - (x->place < y->place);
}

static void index_writes(struct work *w)
{
	w->by_key = arena_alloc(w->arena, (w->n + 1) * sizeof *w->by_key);
	for (uint32_t i = 0; i < w->n; i++)
		if (happened(&w->place[i]))
			w->by_key[w->writes++] = (struct keyed_write){ w->place[i].op->key, i };
	qsort(w->by_key, w->writes, sizeof *w->by_key, by_key_and_place);
}

/* The last operation that its client had called before this one, and that was answered. */
static uint32_t done_before(const struct work *w, const struct lin_op *op)
{
	const struct lin_op answered = { .client = op->client, .call = op->call };
	uint32_t low = 0;
	for (uint32_t high = w->n; low < high;) {
		uint32_t middle = low + (high - low) / 2;
		if (by_client(&w->place[middle], &(struct place){ .op = &answered }) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low && w->place[low - 1].op->client == op->client ? low - 1 : NONE;
}

static void make_rows(struct work *w)
{
	if (w->n)
		qsort(w->place, w->n, sizeof *w->place, by_client);
	w->start = arena_alloc(w->arena, (w->n + 2) * sizeof *w->start);
	w->queue = arena_alloc(w->arena, (w->n + 1) * sizeof *w->queue);
	for (uint32_t i = 0; i < w->n; i++) {
		struct place *p = &w->place[i];
		if (i == 0 || lin_is_maybe(p->op) || p->op->client != p[-1].op->client)
			w->start[w->rows++] = i;
		p->row = w->rows - 1;
		p->at = i - w->start[p->row] + 1;
		p->after = lin_is_maybe(p->op) ? done_before(w, p->op) : NONE;
		p->from = NONE;
	}
	w->start[w->rows] = w->n;
}

static void make_clocks(struct work *w)
{
	for (uint32_t i = 0; i < w->n; i++)
		w->place[i].before = arena_zero(w->arena, w->rows * sizeof *w->place[i].before);
}

/* Each client's view takes a pass over all clocks. */
static void check_rows(struct work *w, enum causal_level level, uint64_t passes, int suspect)
{
	for (int others = 0; others < 2; others++)
		for (uint32_t row = 0; row < w->rows; row++) {
			if ((w->place[w->start[row]].op->client != suspect) != others || !row_reads(w, row))
				continue;
			if (passes-- == 0)
				w->report = (struct causal_report){ .verdict = LIN_UNKNOWN, .why = CAUSAL_BUDGET };
			if (w->report.verdict != LIN_PASS || !row_is_well(w, level, row))
				return;
		}
}

struct causal_report causal_check_briefly(struct arena *a, enum causal_level level, const struct lin_op *ops, size_t n,
	uint64_t work, int suspect)
{
	struct work w = { .arena = a, .place = arena_alloc(a, (n + 1) * sizeof *w.place), .report = { .verdict = LIN_PASS } };
	assert(n < NONE / 2);
	for (size_t i = 0; i < n; i++)
		if (reads(&ops[i]) || writes(&ops[i]))
			w.place[w.n++] = (struct place){ .op = &ops[i], .index = i };
	make_rows(&w);
	if (!find_writers(&w))
		return w.report;
	uint64_t readers = 0, clocks = (uint64_t)w.n * w.rows;
	for (uint32_t row = 0; row < w.rows; row++)
		readers += row_reads(&w, row);
	if (clocks > CLOCKS_MAX || clocks * readers > WORK_MAX)
		return (struct causal_report){ .verdict = LIN_UNKNOWN, .why = CAUSAL_LONG };
	if (clocks > work / BRIEF_PASSES_MIN)
		return (struct causal_report){ .verdict = LIN_UNKNOWN, .why = CAUSAL_BUDGET };
	make_clocks(&w);
	index_writes(&w);
	check_rows(&w, level, clocks ? work / clocks : 0, suspect);
	return w.report;
}

struct causal_report causal_check(struct arena *a, enum causal_level level, const struct lin_op *ops, size_t n)
{
	return causal_check_briefly(a, level, ops, n, UINT64_MAX, -1);
}

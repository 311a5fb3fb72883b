#include "link.h"

#include <stdlib.h>

#include "base/arena.h"
#include "base/array.h"
#include "base/costly_asserts.h"
#include "base/hash_table.h"
#include "trace/proto.h"
#include "move_texts.h"

/* How chance is spent. Every directed pair has a generator of its own, so that traffic on one link does not
 * change the luck of another. Every message takes the same draws in the same order (struct draws), whatever
 * the rule says, so that a change of one probability leaves the other draws as they were; and a message that
 * is lost at 10 % is also lost at 20 %. All is integer arithmetic: a seed means the same on every machine.
 *
 * The heap is 4-ary and indexed: an item knows its place in it, so a timer that is set again moves instead of
 * leaving a dead entry behind. Keys stand in the heap, items in a pool that is reused. */

__extension__ typedef unsigned __int128 wide;

enum { NO_ITEM = UINT32_MAX >> 1, ARITY = 4, CHECKED_ITEMS = 200 };
static const int64_t forever_ns = INT64_MAX / 2; /* the latest time that anything is due */
static const int64_t parked_ns = INT64_MAX / 4;  /* in manual mode, a node's timers count from this time */

struct key {
	int64_t due_ns;
	uint64_t order;
	uint32_t item;
};

/* One direction of one link. */
struct pair {
	struct network rule;
	struct rng rng;
	int64_t busy_ns; /* until when the queue of a limited rate is occupied */
	int64_t last_ns; /* when the last message arrives, of those so far */
	bool needs_sorting; /* FIFO only: a message has re-entered the heap, perhaps behind a younger one */
};

struct timer {
	struct slice name; /* in the link's arena; interned for good */
	uint32_t item; /* in the pool; NO_ITEM: not running */
	uint32_t generation;
};

/* The timers of a node. Names are never forgotten: what was popped points to them. */
struct timer_table {
	struct hash_table names; /* numbers the timers */
	struct timer *timer;     /* owned */
	size_t count, cap;
	uint32_t running;
};

/* A fault LATE that is on, and what waits for its end, as it came. */
struct late {
	struct fault fault;
	int64_t until_ns;
	struct link_item *item; /* owned */
	uint32_t n;
	size_t cap;
};

struct link {
	int nodes, linked; /* lanes below `linked` have links: nodes and services */
	struct network network;
	struct pair *pair; /* owned; linked x linked */
	lane_set cut[NODES_MAX + SERVICES]; /* by receiver: the senders it does not hear */
	lane_set manual;         /* the nodes in manual mode */
	struct key *heap;        /* owned */
	struct link_item *item;  /* owned; the pool */
	uint32_t *place;         /* owned; an item's place in the heap, or the next free item */
	int64_t *leaves_ns;      /* owned; when a message leaves its pair's queue; 0 for other items */
	uint32_t count, cap, free;
	uint64_t order; /* of the next entry */
	struct timer_table timers[NODES_MAX];
	struct arena names;
	struct late *late; /* owned */
	int lates;
	size_t late_cap;
	struct rng late_rng;
};

/* --- the heap --- */

static bool key_before(const struct key *a, const struct key *b)
{
	return a->due_ns != b->due_ns ? a->due_ns < b->due_ns : a->order < b->order;
}

static void heap_put(struct link *k, uint32_t place, const struct key *key)
{
	k->heap[place] = *key;
	k->place[key->item] = place;
}

static void heap_up(struct link *k, uint32_t place, struct key key)
{
	while (place > 0) {
		uint32_t parent = (place - 1) / ARITY;
		if (!key_before(&key, &k->heap[parent]))
			break;
		heap_put(k, place, &k->heap[parent]);
		place = parent;
	}
	heap_put(k, place, &key);
}

static void heap_down(struct link *k, uint32_t place, struct key key)
{
	for (;;) {
		uint32_t child = place * ARITY + 1;
		if (child >= k->count)
			break;
		uint32_t end = child + ARITY < k->count ? child + ARITY : k->count;
		uint32_t least = child;
		for (uint32_t i = child + 1; i < end; i++)
			if (key_before(&k->heap[i], &k->heap[least]))
				least = i;
		if (!key_before(&k->heap[least], &key))
			break;
		heap_put(k, place, &k->heap[least]);
		place = least;
	}
	heap_put(k, place, &key);
}

/* Puts a key where another was, or where one is missing. */
static void heap_set(struct link *k, uint32_t place, struct key key)
{
	if (place > 0 && key_before(&key, &k->heap[(place - 1) / ARITY]))
		heap_up(k, place, key);
	else
		heap_down(k, place, key);
}

static void heap_remove(struct link *k, uint32_t place)
{
	assert(place < k->count);
	uint32_t item = k->heap[place].item;
	struct key last = k->heap[--k->count];
	if (place < k->count)
		heap_set(k, place, last);
	k->place[item] = k->free;
	k->free = item;
}

static void pool_grow(struct link *k)
{
	uint32_t cap = k->cap ? k->cap * 2 : 64;
	assert(cap < NO_ITEM);
	k->heap = xrealloc(k->heap, cap * sizeof *k->heap);
	k->item = xrealloc(k->item, cap * sizeof *k->item);
	k->place = xrealloc(k->place, cap * sizeof *k->place);
	k->leaves_ns = xrealloc(k->leaves_ns, cap * sizeof *k->leaves_ns);
	for (uint32_t i = k->cap; i < cap; i++)
		k->place[i] = i + 1 < cap ? i + 1 : NO_ITEM;
	k->free = k->cap;
	k->cap = cap;
}

/* Enters a copy of the item, due at the time it says; returns its place in the pool. */
static uint32_t heap_add(struct link *k, const struct link_item *item)
{
	if (k->count == k->cap)
		pool_grow(k);
	uint32_t i = k->free;
	k->free = k->place[i];
	k->item[i] = *item;
	k->leaves_ns[i] = 0;
	heap_up(k, k->count++, (struct key){ item->due_ns, k->order++, i });
	return i;
}

/* The heap is in order, the pool agrees with it, and so do the tables of timers. */
static void assert_heap(const struct link *k)
{
	uint32_t timers[NODES_MAX] = { 0 };
	for (uint32_t place = 0; place < k->count; place++) {
		const struct key *key = &k->heap[place];
		const struct link_item *item = &k->item[key->item];
		assert(place == 0 || key_before(&k->heap[(place - 1) / ARITY], key));
		assert(k->place[key->item] == place && item->due_ns == key->due_ns);
		if (item->kind == ITEM_TIMER) {
			assert(k->timers[item->src].timer[item->slot].item == key->item);
			timers[item->src]++;
		}
	}
	for (int node = 0; node < k->nodes; node++)
		assert(timers[node] == k->timers[node].running);
}

/* --- chance --- */

/* A word as a fraction of 2^64, times n: 0 <= result < n. */
static uint64_t word_below(uint64_t word, uint64_t n)
{
	return (uint64_t)((wide)word * n >> 64);
}

static bool word_chance(uint64_t word, uint32_t p_million)
{
	return word_below(word, 1000000) < p_million;
}

/* -log2(word / 2^64) with 24 binary places, digit by digit: squaring a number in [1, 2) doubles its logarithm. */
static uint64_t word_log2(uint64_t word)
{
	word |= 1;
	int zeros = __builtin_clzll(word);
	uint64_t m = word << zeros >> 32; /* [1, 2) with 31 places */
	uint64_t log = 0;
	for (int i = 0; i < 24; i++) {
		m = m * m >> 31;
		log <<= 1;
		if (m >> 32) {
			m >>= 1;
			log |= 1;
		}
	}
	return ((uint64_t)(zeros + 1) << 24) - log;
}

static int64_t draw_exponential(int64_t mean_ns, uint64_t word)
{
	const uint64_t ln2_32 = UINT64_C(2977044472); /* ln 2 with 32 binary places */
	uint64_t ln = word_log2(word) * ln2_32 >> 24; /* 32 places: at most 65 * 2^24 * 2^32 before the shift */
	return (int64_t)((wide)ln * (uint64_t)mean_ns >> 32);
}

static int64_t draw_uniform(int64_t mean_ns, int64_t jitter_ns, uint64_t word)
{
	return mean_ns - jitter_ns + (int64_t)word_below(word, 2 * (uint64_t)jitter_ns + 1);
}

/* The sum of twelve uniform numbers of 16 bits has a deviation of 2^16 and is close to normal up to 3 of them. */
static int64_t draw_normal(int64_t mean_ns, int64_t jitter_ns, const uint64_t word[3])
{
	int64_t sum = 0;
	for (int i = 0; i < 3; i++)
		for (int bit = 0; bit < 64; bit += 16)
			sum += (int64_t)(word[i] >> bit & 0xffff);
	sum -= 12 * 0xffff / 2;
	uint64_t size = (uint64_t)(sum < 0 ? -sum : sum);
	int64_t off = (int64_t)((wide)size * (uint64_t)jitter_ns >> 16);
	return sum < 0 ? mean_ns - off : mean_ns + off;
}

/* What one copy of a message draws. */
struct copy_draws {
	uint64_t latency[3], reorder, hold;
};

struct draws {
	uint64_t loss, duplicate;
	struct copy_draws copy[2];
};

static void draws_take(struct draws *d, struct rng *rng)
{
	d->loss = rng_next(rng);
	d->duplicate = rng_next(rng);
	for (int c = 0; c < 2; c++) {
		for (int i = 0; i < 3; i++)
			d->copy[c].latency[i] = rng_next(rng);
		d->copy[c].reorder = rng_next(rng);
		d->copy[c].hold = rng_next(rng);
	}
}

static int64_t draw_latency(const struct network *rule, const uint64_t word[3])
{
	int64_t ns = rule->mean_ns;
	switch (rule->dist) {
	case DIST_UNIFORM:
		ns = draw_uniform(rule->mean_ns, rule->jitter_ns, word[0]);
		break;
	case DIST_EXPONENTIAL:
		ns = draw_exponential(rule->mean_ns, word[0]);
		break;
	case DIST_NORMAL:
		ns = draw_normal(rule->mean_ns, rule->jitter_ns, word);
		break;
	default:
		break;
	}
	return ns > 0 ? ns : 0;
}

/* --- the link itself --- */

static bool has_link(const struct link *k, int src, int dst)
{
	return src >= 0 && dst >= 0 && src < k->linked && dst < k->linked && src != dst;
}

static struct pair *pair_at(const struct link *k, int src, int dst)
{
	return &k->pair[src * k->linked + dst];
}

static void network_check(const struct network *n)
{
	const int64_t limit = 366 * 24 * 3600 * NS_PER_S; /* keeps every sum below 2^63 */
	assert(n->mean_ns >= 0 && n->mean_ns <= limit && n->jitter_ns >= 0 && n->jitter_ns <= limit);
	assert(n->rate_bps >= 0 && n->dist < DIST_COUNT);
	(void)n;
	(void)limit;
}

/* --- what waits at the door --- */

/* Where the network keeps the order, nothing passes what was sent before it. */
static bool is_behind(const struct late *l, const struct link_item *item)
{
	for (uint32_t i = 0; i < l->n; i++)
		if (l->item[i].src == item->src && l->item[i].dst == item->dst && l->item[i].msg < item->msg)
			return true;
	return false;
}

static bool must_wait(const struct link *k, const struct late *l, const struct link_item *item)
{
	if (!(l->fault.from & lane_bit(item->src)) || !(l->fault.to & lane_bit(item->dst)))
		return false;
	return fault_matches_message(&l->fault, item->src, item->dst, item->body) ||
		(pair_at(k, item->src, item->dst)->rule.in_order && is_behind(l, item));
}

static bool keep_waiting(struct link *k, const struct link_item *item)
{
	if (item->kind != ITEM_MESSAGE || item->expedited || !has_link(k, item->src, item->dst))
		return false;
	for (int i = 0; i < k->lates; i++) {
		struct late *l = &k->late[i];
		if (!must_wait(k, l, item))
			continue;
		HEAP_APPEND(l->item, l->n, l->cap, *item);
		return true;
	}
	return false;
}

/* All become due at one time, which has passed: then the order of entry counts. */
static void late_shuffle(struct link *k, struct late *l)
{
	int64_t due_ns = l->n ? l->item[0].due_ns : 0;
	for (uint32_t i = l->n; i > 0; i--) {
		uint32_t other = (uint32_t)rng_below(&k->late_rng, i);
		struct link_item item = l->item[other];
		l->item[other] = l->item[i - 1];
		l->item[i - 1] = item;
	}
	for (uint32_t i = 0; i < l->n; i++)
		l->item[i].due_ns = due_ns;
}

static int by_number(const void *a, const void *b)
{
	const struct link_item *x = a, *y = b;
	return x->msg != y->msg ? (x->msg < y->msg ? -1 : 1) : x->doubled - y->doubled;
}

/* A message that first waited for a paused node, or in another late fault, joins this one behind younger messages. */
static void late_restore_order(struct late *l)
{
	int64_t due_ns = INT64_MAX;
	for (uint32_t i = 0; i < l->n; i++)
		due_ns = l->item[i].due_ns < due_ns ? l->item[i].due_ns : due_ns;
	for (uint32_t i = 0; i < l->n; i++)
		l->item[i].due_ns = due_ns;
	if (l->n > 1)
		qsort(l->item, l->n, sizeof *l->item, by_number);
}

static int by_key(const void *a, const void *b)
{
	return key_before(b, a) - key_before(a, b);
}

/* If this item's link needs sorting, its messages swap their positions in the heap so that the oldest arrives first. */
static void sort_link_of(struct link *k, const struct link_item *first)
{
	int src = first->src, dst = first->dst;
	if (!has_link(k, src, dst) || !pair_at(k, src, dst)->needs_sorting)
		return;
	pair_at(k, src, dst)->needs_sorting = false;
	struct key *keys = xmalloc(k->count * sizeof *keys);
	struct link_item *items = xmalloc(k->count * sizeof *items);
	size_t n = 0;
	for (uint32_t i = 0; i < k->count; i++) {
		const struct link_item *item = &k->item[k->heap[i].item];
		if (item->kind == ITEM_MESSAGE && !item->redelivered && item->src == src && item->dst == dst) {
			keys[n] = k->heap[i];
			items[n++] = *item;
		}
	}
	qsort(keys, n, sizeof *keys, by_key);
	qsort(items, n, sizeof *items, by_number);
	for (size_t i = 0; i < n; i++) {
		items[i].due_ns = keys[i].due_ns;
		k->item[keys[i].item] = items[i];
	}
	free(keys);
	free(items);
}

/* What waited was due before all that comes now. Another fault LATE may keep it waiting. */
static void late_end(struct link *k, int place)
{
	struct late l = k->late[place];
	memmove(&k->late[place], &k->late[place + 1], (size_t)(--k->lates - place) * sizeof l);
	if (k->network.in_order)
		late_restore_order(&l);
	else if (l.fault.shuffled)
		late_shuffle(k, &l);
	for (uint32_t i = 0; i < l.n; i++)
		link_put(k, &l.item[i]);
	free(l.item);
}

static void late_end_due(struct link *k, int64_t now_ns)
{
	for (int i = k->lates - 1; i >= 0; i--)
		if (k->late[i].until_ns <= now_ns)
			late_end(k, i);
}

bool link_report(struct link *k, int node)
{
	bool counted = false;
	for (int i = k->lates - 1; i >= 0; i--) {
		struct fault *f = &k->late[i].fault;
		if (f->reports == 0 || f->reporter != node)
			continue;
		counted = true;
		if (--f->reports == 0)
			late_end(k, i);
	}
	return counted;
}

int64_t link_late_until(const struct link *k, int src, int dst)
{
	int64_t until = 0;
	for (int i = 0; i < k->lates; i++)
		if ((k->late[i].fault.from & lane_bit(src)) && (k->late[i].fault.to & lane_bit(dst)) && k->late[i].until_ns > until)
			until = k->late[i].until_ns;
	return until;
}

/* When something that would have left the pair's queue at `leaves_ns` leaves it at the new rate. */
static int64_t leave_at_rate(const struct pair *p, int64_t now_ns, int64_t leaves_ns, int64_t rate_bps)
{
	wide ns = rate_bps ? (wide)(leaves_ns - now_ns) * (uint64_t)p->rule.rate_bps / (uint64_t)rate_bps : 0;
	return now_ns + (ns < (wide)(parked_ns / 2) ? (int64_t)ns : parked_ns / 2);
}

/* Call it before the pair's rate changes: what is still queued leaves at the new rate. */
static void reschedule_queue(struct link *k, struct pair *p, int64_t now_ns, int64_t rate_bps)
{
	if (p->busy_ns <= now_ns)
		return;
	struct key *keys = memcpy(xcalloc(k->count + 1, sizeof *keys), k->heap, k->count * sizeof *keys);
	p->last_ns = 0;
	for (struct key *key = keys; key < keys + k->count; key++) {
		struct link_item *item = &k->item[key->item];
		int64_t *leaves_ns = &k->leaves_ns[key->item];
		if (!*leaves_ns || pair_at(k, item->src, item->dst) != p)
			continue;
		if (*leaves_ns > now_ns) {
			int64_t latency_ns = item->due_ns - *leaves_ns;
			*leaves_ns = leave_at_rate(p, now_ns, *leaves_ns, rate_bps);
			item->due_ns = key->due_ns = *leaves_ns + latency_ns;
			heap_set(k, k->place[key->item], *key);
		}
		p->last_ns = item->due_ns > p->last_ns ? item->due_ns : p->last_ns;
	}
	p->busy_ns = leave_at_rate(p, now_ns, p->busy_ns, rate_bps);
	p->needs_sorting |= p->rule.in_order;
	free(keys);
}

static void heal(struct link *k, int64_t now_ns)
{
	while (k->lates)
		late_end(k, k->lates - 1);
	memset(k->cut, 0, sizeof k->cut);
	for (int i = 0; i < k->linked * k->linked; i++) {
		reschedule_queue(k, &k->pair[i], now_ns, k->network.rate_bps);
		k->pair[i].rule = k->network;
	}
}

/* A number for each pair. Small clusters keep those that they had when 64 lanes were the most. */
static uint64_t pair_purpose(int src, int dst)
{
	return (uint64_t)(src * 64 + dst % 64) + ((uint64_t)(dst / 64) << 32);
}

struct link *link_new(const struct lanes *l, const struct network *network, uint64_t seed)
{
	struct link *k = xcalloc(1, sizeof *k);
	k->nodes = l->nodes;
	k->linked = l->nodes + SERVICES;
	network_check(network);
	k->network = *network;
	k->free = NO_ITEM;
	k->pair = xcalloc((size_t)(k->linked * k->linked), sizeof *k->pair);
	for (int src = 0; src < k->linked; src++)
		for (int dst = 0; dst < k->linked; dst++)
			rng_seed(&pair_at(k, src, dst)->rng, rng_derive(seed, pair_purpose(src, dst)));
	rng_seed(&k->late_rng, rng_derive(seed, UINT64_MAX));
	heal(k, 0);
	arena_init(&k->names);
	return k;
}

void link_free(struct link *k)
{
	if (!k)
		return;
	assert_heap(k);
	for (int i = 0; i < k->nodes; i++)
		free(k->timers[i].timer);
	for (int i = 0; i < k->lates; i++)
		free(k->late[i].item);
	free(k->late);
	free(k->heap);
	free(k->item);
	free(k->place);
	free(k->leaves_ns);
	free(k->pair);
	arena_done(&k->names);
	free(k);
}

static int64_t time_after(int64_t t_ns, int64_t more_ns)
{
	return more_ns < forever_ns - t_ns ? t_ns + more_ns : forever_ns;
}

/* When a message of n bytes has left the queue of its pair. The second copy of a doubled message takes no room in
 * it: the network made it further on. A lost message takes none either. */
static int64_t leave_queue(struct pair *p, int64_t now_ns, size_t n)
{
	if (p->rule.rate_bps == 0)
		return now_ns;
	wide ns = (wide)n * (uint64_t)NS_PER_S / (uint64_t)p->rule.rate_bps;
	int64_t start = p->busy_ns > now_ns ? p->busy_ns : now_ns;
	p->busy_ns = time_after(start, ns < (wide)forever_ns ? (int64_t)ns : forever_ns);
	return p->busy_ns;
}

int link_send(struct link *k, int64_t now_ns, const struct link_item *given)
{
	struct link_item item = *given;
	item.kind = ITEM_MESSAGE;
	item.doubled = false;
	item.due_ns = now_ns;
	if (!has_link(k, item.src, item.dst)) {
		heap_add(k, &item);
		return 1;
	}
	struct pair *p = pair_at(k, item.src, item.dst);
	struct draws d;
	draws_take(&d, &p->rng);
	if (word_chance(d.loss, p->rule.loss_million))
		return 0;
	int copies = word_chance(d.duplicate, p->rule.dup_million) ? 2 : 1;
	int64_t left_ns = leave_queue(p, now_ns, item.wire_bytes ? item.wire_bytes : item.body.n);
	for (int c = 0; c < copies; c++) {
		int64_t latency = draw_latency(&p->rule, d.copy[c].latency);
		if (word_chance(d.copy[c].reorder, p->rule.reorder_million))
			latency += (int64_t)word_below(d.copy[c].hold, 4 * (uint64_t)latency + 10 * NS_PER_MS + 1);
		item.doubled = c > 0;
		item.due_ns = time_after(left_ns, latency);
		if (p->rule.in_order && item.due_ns < p->last_ns)
			item.due_ns = p->last_ns;
		p->last_ns = item.due_ns > p->last_ns ? item.due_ns : p->last_ns;
		assert(item.due_ns >= now_ns);
		uint32_t added = heap_add(k, &item);
		k->leaves_ns[added] = left_ns;
	}
	return copies;
}

void link_put(struct link *k, const struct link_item *item)
{
	uint32_t place = heap_add(k, item);
	if (k->network.in_order && has_link(k, item->src, item->dst))
		pair_at(k, item->src, item->dst)->needs_sorting = true;
	if (item->kind == ITEM_TIMER) {
		struct timer_table *t = &k->timers[item->src];
		assert(t->timer[item->slot].item == NO_ITEM);
		t->timer[item->slot].item = place;
		t->running++;
	}
}

int64_t link_due(struct link *k)
{
	int64_t due_ns = k->count ? k->heap[0].due_ns : INT64_MAX;
	for (int i = 0; i < k->lates; i++)
		if (k->late[i].n > 0 && k->late[i].until_ns < due_ns)
			due_ns = k->late[i].until_ns;
	return due_ns;
}

bool link_pop(struct link *k, int64_t now_ns, struct link_item *out)
{
	if (COSTLY_ASSERTS && k->count <= CHECKED_ITEMS)
		assert_heap(k);
	late_end_due(k, now_ns);
	do {
		if (k->count == 0 || k->heap[0].due_ns > now_ns)
			return false;
		sort_link_of(k, &k->item[k->heap[0].item]);
		*out = k->item[k->heap[0].item];
		heap_remove(k, 0);
	} while (keep_waiting(k, out));
	if (out->kind == ITEM_TIMER) {
		struct timer_table *t = &k->timers[out->src];
		t->timer[out->slot].item = NO_ITEM;
		t->running--;
	}
	return true;
}

size_t link_pending(const struct link *k)
{
	size_t n = k->count;
	for (int i = 0; i < k->lates; i++)
		n += k->late[i].n;
	return n;
}

size_t link_pending_messages(const struct link *k)
{
	size_t n = link_pending(k);
	for (uint32_t place = 0; place < k->count; place++)
		n -= k->item[k->heap[place].item].msg == 0;
	return n;
}

/* --- timers --- */

static uint32_t timer_add(struct link *k, struct timer_table *t, struct slice name)
{
	t->names.arena = &k->names;
	uint32_t i = hash_table_add(&t->names, name);
	HEAP_APPEND(t->timer, t->count, t->cap, { .name = t->names.key[i], .item = NO_ITEM });
	return i;
}

static void timer_stop(struct link *k, struct timer_table *t, uint32_t i)
{
	if (i == HASH_ABSENT || t->timer[i].item == NO_ITEM)
		return;
	heap_remove(k, k->place[t->timer[i].item]);
	t->timer[i].item = NO_ITEM;
	t->running--;
}

/* A timer that runs moves in the heap, behind all that is due at the same time. */
static void timer_move(struct link *k, struct timer *timer, int64_t due_ns)
{
	struct link_item *item = &k->item[timer->item];
	item->due_ns = due_ns;
	item->generation = ++timer->generation;
	heap_set(k, k->place[timer->item], (struct key){ due_ns, k->order++, timer->item });
}

static int64_t timers_now(const struct link *k, int64_t now_ns, int node)
{
	return k->manual & lane_bit(node) ? parked_ns : now_ns;
}

bool link_timer(struct link *k, int64_t now_ns, int node, struct slice name, int64_t after_ns)
{
	assert(node >= 0 && node < k->nodes);
	struct timer_table *t = &k->timers[node];
	if (after_ns < 0) {
		timer_stop(k, t, hash_table_find(&t->names, name));
		return true;
	}
	int64_t due_ns = time_after(timers_now(k, now_ns, node), after_ns);
	uint32_t i = hash_table_find(&t->names, name);
	if (i != HASH_ABSENT && t->timer[i].item != NO_ITEM) {
		timer_move(k, &t->timer[i], due_ns);
		return true;
	}
	if (t->running >= TIMERS_MAX)
		return false;
	if (i == HASH_ABSENT)
		i = timer_add(k, t, name);
	struct timer *timer = &t->timer[i];
	timer->item = heap_add(k, &(struct link_item){
		.due_ns = due_ns,
		.body = timer->name,
		.src = (int16_t)node,
		.dst = (int16_t)node,
		.kind = ITEM_TIMER,
		.slot = i,
		.generation = ++timer->generation,
	});
	t->running++;
	return true;
}

void link_rescale_timers(struct link *k, int64_t now_ns, int node, int64_t old_ppm, int64_t new_ppm)
{
	struct timer_table *t = &k->timers[node];
	now_ns = timers_now(k, now_ns, node);
	for (uint32_t i = 0; old_ppm != new_ppm && i < t->count; i++) {
		int64_t left_ns = t->timer[i].item == NO_ITEM ? 0 : k->item[t->timer[i].item].due_ns - now_ns;
		if (left_ns > 0)
			timer_move(k, &t->timer[i], time_after(now_ns, drift_rescale(old_ppm, new_ppm, left_ns)));
	}
}

void link_forget_timers(struct link *k, int node)
{
	assert(node >= 0 && node < k->nodes);
	struct timer_table *t = &k->timers[node];
	for (uint32_t i = 0; i < t->count && t->running > 0; i++)
		timer_stop(k, t, i);
	assert(t->running == 0);
}

/* --- driving by hand --- */

bool link_is_parked(const struct link_item *item)
{
	return item->due_ns >= parked_ns;
}

bool link_park(struct link *k, const struct link_item *item)
{
	if (!k->manual || item->expedited || item->redelivered || item->src == item->dst || item->src >= k->nodes ||
	    !(k->manual & lane_bit(item->dst)))
		return false;
	struct link_item parked = *item;
	parked.due_ns = parked_ns;
	heap_add(k, &parked);
	return true;
}

size_t link_expedite(struct link *k, int64_t now_ns, bool (*chosen)(const void *ctx, const struct link_item *),
	const void *ctx)
{
	struct link_item *found = xcalloc(link_pending(k) + 1, sizeof *found);
	uint32_t *pool_index = xcalloc(k->count + 1, sizeof *pool_index);
	size_t n = 0;
	for (uint32_t place = 0; place < k->count; place++) {
		const struct link_item *item = &k->item[k->heap[place].item];
		if (item->kind != ITEM_MESSAGE || !has_link(k, item->src, item->dst) || !chosen(ctx, item))
			continue;
		pool_index[n] = k->heap[place].item;
		found[n++] = *item;
	}
	for (size_t i = 0; i < n; i++)
		heap_remove(k, k->place[pool_index[i]]);
	for (struct late *l = k->late; l && l < k->late + k->lates; l++) {
		uint32_t kept = 0;
		for (uint32_t i = 0; i < l->n; i++)
			*(chosen(ctx, &l->item[i]) ? &found[n++] : &l->item[kept++]) = l->item[i];
		l->n = kept;
	}
	qsort(found, n, sizeof *found, by_number);
	for (size_t i = 0; i < n; i++) {
		found[i].due_ns = now_ns;
		found[i].expedited = true;
		heap_add(k, &found[i]);
	}
	free(pool_index);
	free(found);
	return n;
}

static bool is_parked_for(const void *node, const struct link_item *item)
{
	return item->dst == *(const int *)node && link_is_parked(item);
}

void link_set_manual(struct link *k, int64_t now_ns, int node, bool on)
{
	struct timer_table *t = &k->timers[node];
	int64_t from_ns = timers_now(k, now_ns, node);
	k->manual = on ? k->manual | lane_bit(node) : k->manual & ~lane_bit(node);
	int64_t to_ns = timers_now(k, now_ns, node);
	for (uint32_t i = 0; i < t->count && from_ns != to_ns; i++) {
		if (t->timer[i].item == NO_ITEM)
			continue;
		int64_t left_ns = k->item[t->timer[i].item].due_ns - from_ns;
		timer_move(k, &t->timer[i], time_after(to_ns, left_ns > 0 ? left_ns : 0));
	}
	if (!on)
		link_expedite(k, now_ns, is_parked_for, &node);
}

int64_t link_fire(struct link *k, int64_t now_ns, int node, const char *word)
{
	struct timer_table *t = &k->timers[node];
	struct timer *next = NULL;
	for (uint32_t i = 0; i < t->count; i++) {
		struct timer *timer = &t->timer[i];
		char name[FAULT_TYPE_MAX];
		fault_timer_word(name, timer->name);
		bool is_meant = *word ? strcmp(word, name) == 0 : !slice_is(timer->name, SDK_RPC_TIMER);
		if (is_meant && timer->item != NO_ITEM && (!next || k->item[timer->item].due_ns < k->item[next->item].due_ns))
			next = timer;
	}
	if (!next)
		return -1;
	int64_t left_ns = k->item[next->item].due_ns - timers_now(k, now_ns, node);
	timer_move(k, next, now_ns);
	return left_ns > 0 ? left_ns : 0;
}

/* --- faults --- */

bool link_is_cut(const struct link *k, int src, int dst)
{
	return has_link(k, src, dst) && (k->cut[dst] & lane_bit(src));
}

struct network link_rule(const struct link *k, int src, int dst)
{
	return has_link(k, src, dst) ? pair_at(k, src, dst)->rule : (struct network){ 0 };
}

static void pair_fault(struct link *k, struct pair *p, int64_t now_ns, const struct fault *f)
{
	struct network *rule = &p->rule;
	switch (f->kind) {
	case FAULT_LATENCY:
		rule->mean_ns = f->mean_ns;
		rule->jitter_ns = f->jitter_ns;
		rule->dist = f->dist;
		break;
	case FAULT_LOSS:
		rule->loss_million = f->p_million;
		break;
	case FAULT_DUPLICATE:
		rule->dup_million = f->p_million;
		break;
	case FAULT_REORDER:
		rule->reorder_million = f->p_million;
		break;
	case FAULT_RATE:
		reschedule_queue(k, p, now_ns, f->rate_bps);
		rule->rate_bps = f->rate_bps;
		break;
	default:
		break;
	}
	network_check(rule);
}

void link_keep_order(struct link *k)
{
	k->network.in_order = true;
	for (int dst = 0; dst < k->linked; dst++)
		for (int src = 0; src < k->linked; src++)
			pair_at(k, src, dst)->rule.in_order = true;
}

static bool is_same_late(const struct fault *a, const struct fault *b)
{
	return a->from == b->from && a->to == b->to && strcmp(a->type, b->type) == 0;
}

static void late_begin(struct link *k, int64_t now_ns, const struct fault *f)
{
	int i = 0;
	while (i < k->lates && !is_same_late(&k->late[i].fault, f))
		i++;
	k->late = heap_room(k->late, (size_t)i, &k->late_cap, sizeof *k->late);
	if (i == k->lates)
		k->late[k->lates++] = (struct late){ 0 };
	k->late[i].fault = *f;
	k->late[i].until_ns = time_after(now_ns, f->mean_ns);
	if (f->mean_ns == 0)
		late_end(k, i);
}

void link_fault(struct link *k, int64_t now_ns, const struct fault *f)
{
	assert(fault_is_of_links(f->kind) && !fault_is_of_one_message(f->kind));
	if (f->kind == FAULT_HEAL) {
		heal(k, now_ns);
		return;
	}
	if (f->kind == FAULT_LATE) {
		late_begin(k, now_ns, f);
		return;
	}
	for (int dst = 0; dst < k->linked; dst++) {
		if (!(f->to & lane_bit(dst)))
			continue;
		if (f->kind == FAULT_CUT)
			k->cut[dst] |= f->from;
		else if (f->kind == FAULT_UNCUT)
			k->cut[dst] &= ~f->from;
		else
			for (int src = 0; src < k->linked; src++)
				if (f->from & lane_bit(src))
					pair_fault(k, pair_at(k, src, dst), now_ns, f);
	}
}

void link_items_move_texts(struct link_item *items, size_t n, struct arena *arena)
{
	for (size_t i = 0; i < n; i++)
		if (items[i].kind != ITEM_TIMER && items[i].body.n)
			items[i].body = arena_copy(arena, items[i].body);
}

void link_move_texts(struct link *k, struct arena *arena)
{
	for (uint32_t place = 0; place < k->count; place++)
		link_items_move_texts(&k->item[k->heap[place].item], 1, arena);
	for (int i = 0; i < k->lates; i++)
		link_items_move_texts(k->late[i].item, k->late[i].n, arena);
}

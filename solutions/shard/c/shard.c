/* shard: a partitioned table. Each key has one owner, and any node can route a request to it.
 *
 * Every node has the configuration, called the map. It holds an epoch number, the current layout of the keys and the
 * previous layout. n1 issues the maps one at a time. When a node receives a new map, it:
 *
 * 1. stops serving the keys that it no longer owns;
 * 2. sends each new owner its keys in one message (`take`);
 * 3. deletes the keys once they are acknowledged, and tells n1 when none remain.
 *
 * From the two layouts, a node also knows which nodes will send it keys. It serves such a key only after the `take`
 * has arrived, so two nodes never serve the same key. Until then it replies `later`, and the routing node retries.
 * Clients see a short delay, but no error. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"

enum {
	POINTS = 256,      /* of each node on the ring */
	FULL = 40,         /* so many keys in one range are too many */
	AGAIN_MS = 5, RETRY_MS = 100, PATIENCE_MS = 900,
	NODES = 64
};

enum strategy { HASH, RING, RANGE, DIRECTORY };

struct point {
	uint64_t at;
	int node;
};

struct layout {
	uint64_t nodes;        /* those that belong: a bit for each */
	struct dlab_map marks; /* key to node. RANGE: the keys from this one on lie there. DIRECTORY: this key lies there */
	struct point *ring;    /* by place */
	int points;
	uint64_t ring_nodes;   /* whose points these are */
};

/* What a client wants, while this node waits for another one. */
struct request {
	struct request *next;
	struct node *n;
	char *type, *client, *key, *to;
	int64_t msg_id, value;
	uint64_t missing;      /* scan: nodes that have not answered */
	bool failed;
	struct dlab_map found; /* scan: the keys so far */
};

/* What n1 is to change. */
struct change {
	struct change *next;
	char *type, *client, *key;
	int64_t msg_id;
	int node;
	bool started; /* the current map comes from it; after a restart, n1 announces a map that belongs to no change */
};

/* For answers: which node they are from. */
struct peer {
	struct node *n;
	int index;
};

struct node {
	struct dlab *d;
	int me, nodes;
	enum strategy strategy;
	int64_t number;              /* of the map */
	struct layout now, before;
	uint64_t awaited;            /* nodes that still have something for this one */
	uint64_t sending;            /* nodes that have not confirmed our `take` */
	uint64_t again;              /* of these, to be asked again soon */
	int64_t maker_id;            /* n1's question whether we are through; -1: none */
	uint64_t missing;            /* n1's: nodes that have not moved everything */
	struct change *changes;      /* n1's: the oldest first */
	struct dlab_map table;       /* key to int64_t */
	struct request *waiting;
	bool ticking;
	struct peer peer[NODES];
};

static void *resize(void *old, size_t n)
{
	void *p = realloc(old, n ? n : 1);
	if (!p)
		abort();
	return p;
}

static char *copy(const char *s)
{
	return s ? strcpy(resize(NULL, strlen(s) + 1), s) : NULL;
}

static uint64_t first_nodes(int n)
{
	return n < NODES ? (UINT64_C(1) << n) - 1 : UINT64_MAX;
}

/* --- who keeps what --- */

/* FNV-1a, and the last step of splitmix64: texts that are alike end far apart. */
static uint64_t number_of(const char *text)
{
	uint64_t h = UINT64_C(0xcbf29ce484222325);
	for (; *text; text++)
		h = (h ^ (unsigned char)*text) * UINT64_C(0x100000001b3);
	h = (h ^ (h >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
	h = (h ^ (h >> 27)) * UINT64_C(0x94d049bb133111eb);
	return h ^ (h >> 31);
}

static int by_place(const void *a, const void *b)
{
	const struct point *x = a, *y = b;
	return x->at < y->at ? -1 : x->at > y->at;
}

static void make_ring(struct node *n, struct layout *l)
{
	if (l->ring_nodes == l->nodes)
		return;
	l->ring_nodes = l->nodes;
	l->points = 0;
	l->ring = resize(l->ring, (size_t)n->nodes * POINTS * sizeof *l->ring);
	for (int i = 0; i < n->nodes; i++)
		for (int k = 0; (l->nodes >> i & 1) && k < POINTS; k++) {
			char name[64];
			snprintf(name, sizeof name, "%s/%d", dlab_node(n->d, (size_t)i), k);
			l->ring[l->points++] = (struct point){ number_of(name), i };
		}
	qsort(l->ring, (size_t)l->points, sizeof *l->ring, by_place);
}

static int on_ring(const struct layout *l, uint64_t at)
{
	int from = 0, to = l->points;
	while (from < to) {
		int middle = (from + to) / 2;
		if (l->ring[middle].at < at)
			from = middle + 1;
		else
			to = middle;
	}
	return l->ring[from % l->points].node;
}

/* The last mark at the key or before it; -1: there is none. */
static int mark_at(const struct layout *l, const char *key)
{
	return (int)dlab_map_search(&l->marks, key) - !dlab_map_get(&l->marks, key);
}

static int node_of_mark(const struct layout *l, size_t i)
{
	return *(int *)l->marks.entry[i].value;
}

static int home(const struct node *n, const struct layout *l, const char *key)
{
	const int *placed = dlab_map_get(&l->marks, key);
	int nth = 0;
	if (placed)
		return *placed;
	if (n->strategy == RANGE)
		return node_of_mark(l, (size_t)mark_at(l, key));
	if (n->strategy != HASH)
		return on_ring(l, number_of(key));
	int left = (int)(number_of(key) % (uint64_t)__builtin_popcountll(l->nodes));
	while (!(l->nodes >> nth & 1) || left-- > 0)
		nth++;
	return nth;
}

/* It belongs here, and has arrived. */
static bool is_mine(const struct node *n, const char *key)
{
	return home(n, &n->now, key) == n->me && !(n->awaited >> home(n, &n->before, key) & 1);
}

/* Some keys go from one node to another. */
struct moves {
	uint64_t to_me, from_me; /* a bit for each node */
};

static void add_move(const struct node *n, struct moves *m, int old, int new)
{
	m->to_me |= (uint64_t)(new == n->me && old != n->me) << old;
	m->from_me |= (uint64_t)(old == n->me && new != n->me) << new;
}

static struct moves moves_of(const struct node *n)
{
	const struct layout *old = &n->before, *new = &n->now;
	uint64_t me = UINT64_C(1) << n->me;
	struct moves m = { 0 };
	if (n->strategy == HASH && old->nodes != new->nodes)
		return (struct moves){ new->nodes & me ? old->nodes & ~me : 0, old->nodes & me ? new->nodes & ~me : 0 };
	for (size_t i = 0; i < new->marks.n; i++)
		add_move(n, &m, home(n, old, new->marks.entry[i].key), node_of_mark(new, i));
	if (n->strategy != RING && n->strategy != DIRECTORY)
		return m;
	for (int i = 0; i < old->points; i++) /* what changes hands lies before a point that one of the rings lacks */
		if (!(new->nodes >> old->ring[i].node & 1))
			add_move(n, &m, old->ring[i].node, on_ring(new, old->ring[i].at));
	for (int i = 0; i < new->points; i++)
		if (!(old->nodes >> new->ring[i].node & 1))
			add_move(n, &m, on_ring(old, new->ring[i].at), new->ring[i].node);
	return m;
}

/* --- the table --- */

/* Keys of one node, or of all (-1): [[key, value], ...] */
static struct dlab_text *entries_of(struct node *n, int node)
{
	struct dlab_text *all = dlab_array(n->d);
	for (size_t i = 0; i < n->table.n; i++) {
		if (node >= 0 && home(n, &n->now, n->table.entry[i].key) != node)
			continue;
		struct dlab_text *one = dlab_array(n->d);
		dlab_put_string(one, NULL, n->table.entry[i].key);
		dlab_put_int(one, NULL, *(int64_t *)n->table.entry[i].value);
		dlab_put(all, NULL, dlab_as_json(one));
	}
	return all;
}

static void set_all(struct node *n, struct dlab_json all)
{
	struct dlab_json one = { 0 };
	while (dlab_next(all, &one)) {
		struct dlab_json item = { 0 };
		dlab_next(one, &item);
		const char *key = dlab_string(n->d, item);
		dlab_next(one, &item);
		DLAB_MAP_PUT(&n->table, key, int64_t) = dlab_int(item, 0);
	}
}

static void show_load(struct node *n)
{
	dlab_show(n->d, "keys", (struct dlab_cell){ .name = dlab_node_id(n->d), .owner = dlab_node_id(n->d),
		.text = dlab_format(n->d, "%zu", n->table.n) });
}

/* --- the map, in messages and on disk --- */

static struct dlab_json layout_text(struct node *n, const struct layout *l)
{
	struct dlab_text *text = dlab_object(n->d), *marks = dlab_array(n->d);
	for (size_t i = 0; i < l->marks.n; i++) {
		struct dlab_text *one = dlab_array(n->d);
		dlab_put_string(one, NULL, l->marks.entry[i].key);
		dlab_put_int(one, NULL, node_of_mark(l, i));
		dlab_put(marks, NULL, dlab_as_json(one));
	}
	dlab_put_int(text, "nodes", (int64_t)l->nodes);
	dlab_put(text, "marks", dlab_as_json(marks));
	return dlab_as_json(text);
}

static void layout_read(struct node *n, struct layout *l, struct dlab_json text)
{
	struct dlab_json one = { 0 };
	dlab_map_clear(&l->marks);
	l->nodes = (uint64_t)dlab_int(dlab_get(text, "nodes"), 0);
	while (dlab_next(dlab_get(text, "marks"), &one)) {
		struct dlab_json item = { 0 };
		dlab_next(one, &item);
		const char *key = dlab_string(n->d, item);
		dlab_next(one, &item);
		DLAB_MAP_PUT(&l->marks, key, int) = (int)dlab_int(item, 0);
	}
	make_ring(n, l);
}

static struct dlab_text *map_text(struct node *n)
{
	struct dlab_text *map = dlab_body(n->d, "new_map");
	dlab_put_int(map, "number", n->number);
	dlab_put(map, "now", layout_text(n, &n->now));
	dlab_put(map, "before", layout_text(n, &n->before));
	return map;
}

static void map_read(struct node *n, struct dlab_json map)
{
	struct layout old = n->before;
	n->before = n->now; /* mostly it is that one, and its ring need not be made again */
	n->now = old;
	n->number = dlab_int(dlab_get(map, "number"), 0);
	layout_read(n, &n->now, dlab_get(map, "now"));
	layout_read(n, &n->before, dlab_get(map, "before"));
}

/* All at once. (Where a table is large, one writes down what has changed.) */
static void save(struct node *n)
{
	struct dlab_text *all = map_text(n);
	dlab_put_int(all, "awaited", (int64_t)n->awaited);
	dlab_put(all, "entries", dlab_as_json(entries_of(n, -1)));
	dlab_save(n->d, "shard", dlab_as_json(all));
}

/* --- what is no longer mine goes to its new node --- */

static void tell_maker(struct node *n)
{
	if (n->maker_id < 0 || n->sending)
		return;
	struct dlab_text *body = dlab_body(n->d, "new_map_ok");
	dlab_put_int(body, "number", n->number);
	dlab_reply(n->d, &(struct dlab_msg){ .src = dlab_node(n->d, 0), .msg_id = n->maker_id }, body);
	n->maker_id = -1;
}

static void forget(struct node *n, int node)
{
	size_t before = n->table.n;
	for (size_t i = before; i-- > 0;)
		if (home(n, &n->now, n->table.entry[i].key) == node)
			dlab_map_remove(&n->table, n->table.entry[i].key);
	if (n->table.n == before)
		return;
	save(n);
	show_load(n);
}

static void tick(struct dlab *, const struct dlab_msg *, void *);

static void keep_ticking(struct node *n)
{
	if (!n->ticking && (n->waiting || n->again))
		dlab_timer(n->d, "again", AGAIN_MS, tick, n);
	n->ticking |= n->waiting || n->again;
}

static void on_taken(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = ((struct peer *)arg)->n;
	int node = ((struct peer *)arg)->index;
	(void)d;
	if (strcmp(m->type, "take_ok") != 0) {
		n->again |= UINT64_C(1) << node;
		keep_ticking(n);
	} else if (dlab_int(dlab_get(m->body, "number"), -1) == n->number) {
		forget(n, node);
		n->sending &= ~(UINT64_C(1) << node);
		tell_maker(n);
	}
}

static void send_part(struct node *n, int node)
{
	struct dlab_text *body = dlab_body(n->d, "take");
	dlab_put_int(body, "number", n->number);
	dlab_put(body, "part", dlab_as_json(entries_of(n, node)));
	dlab_rpc(n->d, dlab_node(n->d, (size_t)node), body, on_taken, &n->peer[node], RETRY_MS);
}

/* Also when there is no key for a node: it must know that none comes. */
static void hand_over(struct node *n)
{
	n->sending = moves_of(n).from_me;
	for (int i = 0; i < n->nodes; i++)
		if (n->sending >> i & 1)
			send_part(n, i);
}

static void adopt(struct node *n)
{
	n->awaited = moves_of(n).to_me;
	save(n);
	hand_over(n);
}

static void on_new_map(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)d;
	if (dlab_int(dlab_get(m->body, "number"), 0) > n->number) {
		map_read(n, m->body);
		adopt(n);
	}
	n->maker_id = m->msg_id;
	tell_maker(n);
}

static int index_of(const struct node *n, const char *name)
{
	for (int i = 0; name && i < n->nodes; i++)
		if (strcmp(dlab_node(n->d, (size_t)i), name) == 0)
			return i;
	return -1;
}

static void on_take(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int64_t number = dlab_int(dlab_get(m->body, "number"), 0);
	uint64_t from = UINT64_C(1) << index_of(n, m->src);
	if (number > n->number) { /* this node does not know that map yet */
		dlab_reply(d, m, dlab_body(d, "later"));
		return;
	}
	if (number == n->number && (n->awaited & from)) {
		set_all(n, dlab_get(m->body, "part"));
		n->awaited &= ~from;
		save(n);
		show_load(n);
	}
	struct dlab_text *body = dlab_body(d, "take_ok");
	dlab_put_int(body, "number", number);
	dlab_reply(d, m, body);
}

/* --- n1 makes the maps --- */

static void next_change(struct node *);

static void changed(struct node *n)
{
	struct change *c = n->changes;
	if (c && c->started) {
		n->changes = c->next;
		if (c->client)
			dlab_reply(n->d, &(struct dlab_msg){ .src = c->client, .msg_id = c->msg_id },
				dlab_body(n->d, dlab_format(n->d, "%s_ok", c->type)));
		free(c->type);
		free(c->client);
		free(c->key);
		free(c);
	}
	next_change(n);
}

static void on_told(struct dlab *, const struct dlab_msg *, void *);

static void tell(struct node *n, int node)
{
	dlab_rpc(n->d, dlab_node(n->d, (size_t)node), map_text(n), on_told, &n->peer[node], RETRY_MS);
}

static void on_told(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = ((struct peer *)arg)->n;
	int node = ((struct peer *)arg)->index;
	(void)d;
	if (!(n->missing >> node & 1))
		return;
	if (dlab_int(dlab_get(m->body, "number"), -1) != n->number) {
		tell(n, node);
		return;
	}
	n->missing &= ~(UINT64_C(1) << node);
	if (!n->missing)
		changed(n);
}

static void tell_all(struct node *n)
{
	for (int i = 0; i < n->nodes; i++) {
		n->missing |= UINT64_C(1) << i;
		tell(n, i);
	}
}

/* The node that has the fewest ranges. */
static int idlest(const struct node *n)
{
	int ranges[NODES] = { 0 }, best = -1;
	for (size_t i = 0; i < n->now.marks.n; i++)
		ranges[node_of_mark(&n->now, i)]++;
	for (int i = 0; i < n->nodes; i++)
		if ((n->now.nodes >> i & 1) && (best < 0 || ranges[i] < ranges[best]))
			best = i;
	return best;
}

/* One after another: all nodes know two layouts, and no more. */
static void next_change(struct node *n)
{
	struct change *c = n->changes;
	if (n->missing || !c)
		return;
	c->started = true;
	struct layout old = n->before;
	struct dlab_json now = layout_text(n, &n->now);
	n->before = n->now;
	n->now = old;
	layout_read(n, &n->now, now);
	int target = c->node >= 0 ? c->node : idlest(n);
	if (strcmp(c->type, "join") == 0)
		n->now.nodes |= UINT64_C(1) << c->node;
	else if (strcmp(c->type, "leave") == 0)
		n->now.nodes &= ~(UINT64_C(1) << c->node) | 1;
	else
		DLAB_MAP_PUT(&n->now.marks, c->key, int) = target;
	make_ring(n, &n->now);
	n->number++;
	adopt(n);
	tell_all(n);
}

static void add_change(struct node *n, const struct dlab_msg *m, const char *key, int node)
{
	struct change **end = &n->changes, *c = resize(NULL, sizeof *c);
	while (*end)
		end = &(*end)->next;
	*c = (struct change){ .type = copy(m->type), .client = node >= 0 ? copy(m->src) : NULL, .key = copy(key),
		.msg_id = m->msg_id, .node = node };
	*end = c;
	next_change(n);
}

static void on_change(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int node = index_of(n, dlab_string(d, dlab_get(m->body, "node")));
	const char *key = dlab_string(d, dlab_get(m->body, "key"));
	if (n->me != 0 || node < 0 || (!key && strcmp(m->type, "place") == 0))
		dlab_reply_error(d, m, 12, "send this request to n1, with a valid node name");
	else
		add_change(n, m, key, node);
}

static void on_full(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *from = dlab_string(d, dlab_get(m->body, "from"));
	if (!n->missing && !dlab_map_get(&n->now.marks, from))
		add_change(n, m, from, -1);
}

/* A range that has grown too large is cut in its middle. */
static void split(struct node *n, const char *key)
{
	int range = mark_at(&n->now, key);
	size_t first = dlab_map_search(&n->table, key), end = first;
	if (n->strategy != RANGE)
		return;
	while (first > 0 && mark_at(&n->now, n->table.entry[first - 1].key) == range)
		first--;
	while (end < n->table.n && mark_at(&n->now, n->table.entry[end].key) == range)
		end++;
	if (end - first <= FULL)
		return;
	struct dlab_text *body = dlab_body(n->d, "full");
	dlab_put_string(body, "from", n->table.entry[(first + end) / 2].key);
	dlab_send(n->d, dlab_node(n->d, 0), body);
}

/* --- get and put --- */

static struct dlab_text *error(struct node *n, int code, const char *text)
{
	struct dlab_text *body = dlab_body(n->d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

static struct dlab_text *act(struct node *n, const char *type, const char *key, int64_t value)
{
	if (strcmp(type, "put") == 0) {
		DLAB_MAP_PUT(&n->table, key, int64_t) = value;
		save(n);
		show_load(n);
		split(n, key);
		return dlab_body(n->d, "put_ok");
	}
	const int64_t *stored = dlab_map_get(&n->table, key);
	if (!stored)
		return error(n, 20, "no such key");
	struct dlab_text *body = dlab_body(n->d, "get_ok");
	dlab_put_int(body, "value", *stored);
	return body;
}

static void wait_a_little(struct request *r)
{
	r->next = r->n->waiting;
	r->n->waiting = r;
	keep_ticking(r->n);
}

static void finish(struct request *r, struct dlab_text *body)
{
	dlab_reply(r->n->d, &(struct dlab_msg){ .src = r->client, .msg_id = r->msg_id }, body);
	dlab_map_clear(&r->found);
	free(r->type);
	free(r->client);
	free(r->key);
	free(r->to);
	free(r);
}

static void on_passed(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct request *r = arg;
	int64_t code = dlab_int(dlab_get(m->body, "code"), -1);
	struct dlab_text *body = dlab_body(d, m->type);
	if (strcmp(m->type, "later") == 0) {
		wait_a_little(r);
	} else if (code >= 0) { /* 0: it may have happened, so it is not repeated */
		finish(r, error(r->n, code ? (int)code : 13, code ? "no such key" : "no reply from the owner"));
	} else {
		if (strcmp(m->type, "get_ok") == 0)
			dlab_put(body, "value", dlab_get(m->body, "value"));
		finish(r, body);
	}
}

static void pass_on(struct request *r)
{
	struct node *n = r->n;
	int node = home(n, &n->now, r->key);
	if (is_mine(n, r->key)) {
		finish(r, act(n, r->type, r->key, r->value));
	} else if (node == n->me) {
		wait_a_little(r);
	} else {
		struct dlab_text *body = dlab_body(n->d, r->type);
		dlab_put_string(body, "key", r->key);
		dlab_put_int(body, "value", r->value);
		dlab_rpc(n->d, dlab_node(n->d, (size_t)node), body, on_passed, r, PATIENCE_MS);
	}
}

static struct request *request_new(struct node *n, const struct dlab_msg *m, const char *key, const char *to)
{
	struct request *r = resize(NULL, sizeof *r);
	*r = (struct request){ .n = n, .type = copy(m->type), .client = copy(m->src), .key = copy(key), .to = copy(to),
		.msg_id = m->msg_id, .value = dlab_int(dlab_get(m->body, "value"), 0) };
	return r;
}

static void on_key(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *key = dlab_string(d, dlab_get(m->body, "key"));
	if (!key || (strcmp(m->type, "put") == 0 && dlab_kind(dlab_get(m->body, "value")) != '0'))
		dlab_reply_error(d, m, 12, "missing or invalid key or value");
	else if (is_mine(n, key))
		dlab_reply(d, m, act(n, m->type, key, dlab_int(dlab_get(m->body, "value"), 0)));
	else if (index_of(n, m->src) >= 0)
		dlab_reply(d, m, dlab_body(d, "later"));
	else
		pass_on(request_new(n, m, key, NULL));
}

static void on_keys(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct node *n = arg;
	struct dlab_text *body = dlab_body(d, "keys_ok"), *keys = dlab_array(d);
	for (size_t i = 0; i < n->table.n; i++)
		dlab_put_string(keys, NULL, n->table.entry[i].key);
	dlab_put(body, "keys", dlab_as_json(keys));
	dlab_reply(d, m, body);
}

/* --- scans: the nodes whose ranges are touched are asked --- */

/* A node that has another map, or waits for keys, cannot say what it has: NULL. */
static struct dlab_text *part_of_scan(struct node *n, const char *from, const char *to, int64_t number)
{
	struct dlab_text *keys = dlab_array(n->d);
	if (number != n->number || n->awaited)
		return NULL;
	for (size_t i = dlab_map_search(&n->table, from); i < n->table.n && strcmp(n->table.entry[i].key, to) < 0; i++)
		if (home(n, &n->now, n->table.entry[i].key) == n->me)
			dlab_put_string(keys, NULL, n->table.entry[i].key);
	return keys;
}

static void add_part(struct request *r, int node, struct dlab_json keys)
{
	struct dlab *d = r->n->d;
	struct dlab_json key = { 0 };
	r->failed |= dlab_kind(keys) != '[';
	while (dlab_next(keys, &key))
		DLAB_MAP_PUT(&r->found, dlab_string(d, key), bool) = true;
	r->missing &= ~(UINT64_C(1) << node);
	if (r->missing)
		return;
	if (r->failed) {
		dlab_map_clear(&r->found);
		wait_a_little(r);
		return;
	}
	struct dlab_text *body = dlab_body(d, "scan_ok"), *all = dlab_array(d);
	for (size_t i = 0; i < r->found.n; i++)
		dlab_put_string(all, NULL, r->found.entry[i].key);
	dlab_put(body, "keys", dlab_as_json(all));
	finish(r, body);
}

static void on_part(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct request *r = arg;
	(void)d;
	add_part(r, index_of(r->n, m->src), dlab_get(m->body, "keys"));
}

static void collect(struct request *r)
{
	struct node *n = r->n;
	uint64_t touched = n->strategy == RANGE ? 0 : first_nodes(n->nodes);
	const struct dlab_map *marks = &n->now.marks;
	for (size_t i = 0; n->strategy == RANGE && i < marks->n; i++)
		if (strcmp(marks->entry[i].key, r->to) < 0 && (i + 1 == marks->n || strcmp(marks->entry[i + 1].key, r->key) > 0))
			touched |= UINT64_C(1) << node_of_mark(&n->now, i);
	r->missing = touched;
	r->failed = false;
	for (int i = 0; i < n->nodes; i++) {
		if (i == n->me || !(touched >> i & 1))
			continue;
		struct dlab_text *body = dlab_body(n->d, "scan");
		dlab_put_string(body, "from", r->key);
		dlab_put_string(body, "to", r->to);
		dlab_put_int(body, "number", n->number);
		dlab_rpc(n->d, dlab_node(n->d, (size_t)i), body, on_part, r, PATIENCE_MS);
	}
	if (touched >> n->me & 1) {
		struct dlab_text *own = part_of_scan(n, r->key, r->to, n->number);
		add_part(r, n->me, own ? dlab_as_json(own) : (struct dlab_json){ 0 });
	}
}

static void on_scan(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *from = dlab_string(d, dlab_get(m->body, "from")), *to = dlab_string(d, dlab_get(m->body, "to"));
	if (!from || !to || strcmp(from, to) >= 0) {
		dlab_reply_error(d, m, 12, "from and to must be strings");
	} else if (index_of(n, m->src) < 0) {
		collect(request_new(n, m, from, to));
	} else {
		struct dlab_text *keys = part_of_scan(n, from, to, dlab_int(dlab_get(m->body, "number"), -1));
		struct dlab_text *body = dlab_body(d, keys ? "scan_ok" : "later");
		if (keys)
			dlab_put(body, "keys", dlab_as_json(keys));
		dlab_reply(d, m, body);
	}
}

/* What could not be done a moment ago. */
static void tick(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct request *waiting = n->waiting;
	uint64_t again = n->again & n->sending;
	(void)d, (void)m;
	n->ticking = false;
	n->waiting = NULL;
	n->again = 0;
	for (int i = 0; i < n->nodes; i++)
		if (again >> i & 1)
			send_part(n, i);
	while (waiting) {
		struct request *r = waiting;
		waiting = r->next;
		if (r->to)
			collect(r);
		else
			pass_on(r);
	}
	keep_ticking(n);
}

/* --- the beginning --- */

static enum strategy strategy_of(struct dlab *d)
{
	static const char *const names[] = { "hash", "ring", "range", "directory" };
	const char *wanted = dlab_string(d, dlab_get(dlab_config(d), "strategy"));
	for (int i = HASH; wanted && i <= DIRECTORY; i++)
		if (strcmp(wanted, names[i]) == 0)
			return (enum strategy)i;
	return RING;
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_json saved = dlab_load(d, "shard");
	(void)m;
	n->nodes = (int)dlab_node_count(d);
	n->me = index_of(n, dlab_node_id(d));
	n->strategy = strategy_of(d);
	for (int i = 0; i < n->nodes; i++)
		n->peer[i] = (struct peer){ n, i };
	if (saved.n) {
		map_read(n, saved);
		n->awaited = (uint64_t)dlab_int(dlab_get(saved, "awaited"), 0);
		set_all(n, dlab_get(saved, "entries"));
	} else {
		n->now.nodes = first_nodes(n->nodes - (int)dlab_int(dlab_get(dlab_config(d), "spare"), 0));
		if (n->strategy == RANGE)
			DLAB_MAP_PUT(&n->now.marks, "", int) = 0;
		make_ring(n, &n->now);
		layout_read(n, &n->before, layout_text(n, &n->now));
	}
	hand_over(n);
	if (n->me == 0 && n->number > 0)
		tell_all(n); /* perhaps it had not told everybody */
}

int main(void)
{
	static struct node n = { .maker_id = -1 };
	struct dlab *d = n.d = dlab_new();
	dlab_on(d, "init", on_init, &n);
	dlab_on(d, "get", on_key, &n);
	dlab_on(d, "put", on_key, &n);
	dlab_on(d, "keys", on_keys, &n);
	dlab_on(d, "scan", on_scan, &n);
	dlab_on(d, "join", on_change, &n);
	dlab_on(d, "leave", on_change, &n);
	dlab_on(d, "place", on_change, &n);
	dlab_on(d, "new_map", on_new_map, &n);
	dlab_on(d, "take", on_take, &n);
	dlab_on(d, "full", on_full, &n);
	return dlab_run(d);
}

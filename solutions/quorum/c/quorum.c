/* quorum: leaderless replication in the style of Amazon's Dynamo (2007).
 *
 * The first n nodes are replicas. A get waits for r of them, and a put for w. Any other nodes are fallbacks for
 * unavailable replicas.
 *
 * A replica's state for one key has two parts:
 *
 * - The values, each labelled with a dot such as "n1:7", the seventh write that n1 coordinated. Several values are
 *   siblings.
 * - A version vector, `seen`. A write that it covers, but that is not among the values, has been replaced. Clients
 *   receive this vector as the context.
 *
 * A merge keeps a value if both states hold it, or if the other state has not seen it. States can therefore be
 * merged in any order, any number of times. Puts, read repair, hinted handoff and anti-entropy all use this one
 * merge. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	NODES = 64,
	ANSWER_MS = 100,   /* who has not answered by then is away: somebody stands in */
	PATIENCE_MS = 800, /* so long a get waits for enough nodes */
	HINT_MS = 300,     /* so often a stand-in tries to give back what it keeps */
	SYNC_MS = 1000,    /* so often a replica compares its tree with another one's */
	BRANCHES = 16,     /* the tree has a root, 16 branches, and 16 leaves on each */
	ROOT = -1
};

struct value {
	int node;          /* which took the write */
	int64_t number, value;
};

struct state {
	int64_t seen[NODES];
	struct value *value; /* owned */
	int values;
};

struct entry {
	struct entry *next;
	char *key;         /* owned */
	int owner;         /* a replica that was away; -1: it is our own */
	bool sent;         /* of a hint: as it is now */
	struct state state;
};

/* A client's request, while other nodes are asked. */
struct call {
	struct node *n;
	char *client, *type, *key;
	int64_t msg_id;
	int wanted, answers, open; /* open: nodes that may still answer */
	bool done;
	struct state whole;
	struct state part[NODES]; /* get: of each replica */
	bool has[NODES];
	bool stood_in[NODES];     /* put: the fallback nodes that were counted towards w */
};

/* For answers: which node they are from, or whom it stands in for, and how many stand-ins were asked. */
struct ask {
	struct call *call;
	int node, asked;
	int standin; /* the one that was asked last */
};

struct node {
	struct dlab *d;
	int me, nodes, n, r, w;
	struct entry *entries;
	bool handoff_due; /* the timer "hints" is set */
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
	return strcpy(resize(NULL, strlen(s) + 1), s);
}

/* --- states --- */

static bool has(const struct state *s, const struct value *v)
{
	for (int i = 0; i < s->values; i++)
		if (s->value[i].node == v->node && s->value[i].number == v->number)
			return true;
	return false;
}

static void add_value(struct state *s, struct value v)
{
	int at = s->values++;
	s->value = resize(s->value, (size_t)s->values * sizeof *s->value);
	for (; at > 0 && (s->value[at - 1].node > v.node || (s->value[at - 1].node == v.node &&
		s->value[at - 1].number > v.number)); at--)
		s->value[at] = s->value[at - 1];
	s->value[at] = v;
}

/* Values go whose write has been seen there, unless they are there, too. */
static void drop_seen(struct state *s, const int64_t *seen, const struct state *unless)
{
	int kept = 0;
	for (int i = 0; i < s->values; i++)
		if (seen[s->value[i].node] < s->value[i].number || (unless && has(unless, &s->value[i])))
			s->value[kept++] = s->value[i];
	s->values = kept;
}

/* True when it was news. */
static bool merge(struct state *s, const struct state *other)
{
	int values = s->values;
	bool news = false;
	drop_seen(s, other->seen, other);
	news = values != s->values;
	for (int i = 0; i < other->values; i++)
		if (other->value[i].number > s->seen[other->value[i].node]) {
			add_value(s, other->value[i]);
			news = true;
		}
	for (int i = 0; i < NODES; i++) {
		news |= other->seen[i] > s->seen[i];
		s->seen[i] = other->seen[i] > s->seen[i] ? other->seen[i] : s->seen[i];
	}
	return news;
}

static bool same(const struct state *a, const struct state *b)
{
	bool equal = a->values == b->values && memcmp(a->seen, b->seen, sizeof a->seen) == 0;
	for (int i = 0; i < a->values && equal; i++)
		equal = has(b, &a->value[i]);
	return equal;
}

/* --- in messages and on disk: {"seen": [1, 0, 7], "values": [[node, number, value], ...]} --- */

static struct dlab_json seen_text(struct node *n, const struct state *s)
{
	struct dlab_text *seen = dlab_array(n->d);
	for (int i = 0; i < n->n; i++)
		dlab_put_int(seen, NULL, s->seen[i]);
	return dlab_as_json(seen);
}

static struct dlab_json state_text(struct node *n, const struct state *s)
{
	struct dlab_text *text = dlab_object(n->d), *values = dlab_array(n->d);
	for (int i = 0; i < s->values; i++) {
		struct dlab_text *one = dlab_array(n->d);
		dlab_put_int(one, NULL, s->value[i].node);
		dlab_put_int(one, NULL, s->value[i].number);
		dlab_put_int(one, NULL, s->value[i].value);
		dlab_put(values, NULL, dlab_as_json(one));
	}
	dlab_put(text, "seen", seen_text(n, s));
	dlab_put(text, "values", dlab_as_json(values));
	return dlab_as_json(text);
}

static void seen_read(int64_t *seen, struct dlab_json list)
{
	struct dlab_json item = { 0 };
	for (int i = 0; i < NODES && dlab_next(list, &item); i++)
		seen[i] = dlab_int(item, 0);
}

static struct state state_read(struct dlab_json text)
{
	struct state s = { 0 };
	struct dlab_json one = { 0 };
	seen_read(s.seen, dlab_get(text, "seen"));
	while (dlab_next(dlab_get(text, "values"), &one)) {
		struct dlab_json item = { 0 };
		struct value v;
		dlab_next(one, &item);
		v.node = (int)dlab_int(item, 0);
		dlab_next(one, &item);
		v.number = dlab_int(item, 0);
		dlab_next(one, &item);
		v.value = dlab_int(item, 0);
		add_value(&s, v);
	}
	return s;
}

/* --- what this node has: its own states, and those that it keeps for others --- */

static struct entry *find(struct node *n, const char *key, int owner)
{
	struct entry *e = n->entries;
	while (e && (e->owner != owner || strcmp(e->key, key) != 0))
		e = e->next;
	return e;
}

static struct entry *entry_of(struct node *n, const char *key, int owner)
{
	struct entry *e = find(n, key, owner);
	if (e)
		return e;
	e = resize(NULL, sizeof *e);
	*e = (struct entry){ .next = n->entries, .key = copy(key), .owner = owner };
	return n->entries = e;
}

typedef bool choice(const struct entry *, int which);

static struct dlab_text *entries_text(struct node *n, choice *wanted, int which)
{
	struct dlab_text *all = dlab_array(n->d);
	for (const struct entry *e = n->entries; e; e = e->next) {
		if (wanted && !wanted(e, which))
			continue;
		struct dlab_text *one = dlab_object(n->d);
		dlab_put_string(one, "key", e->key);
		dlab_put_int(one, "owner", e->owner);
		dlab_put(one, "state", state_text(n, &e->state));
		dlab_put(all, NULL, dlab_as_json(one));
	}
	return all;
}

static void save(struct node *n)
{
	dlab_save(n->d, "states", dlab_as_json(entries_text(n, NULL, 0)));
}

static void show(struct node *n, const struct entry *e)
{
	const char *text = "";
	int64_t writes = 0;
	for (int i = 0; i < e->state.values; i++)
		text = dlab_format(n->d, "%s%s%lld", text, i ? " " : "", (long long)e->state.value[i].value);
	for (int i = 0; i < NODES; i++)
		writes += e->state.seen[i];
	dlab_show(n->d, "key", (struct dlab_cell){ .name = e->key, .text = *text ? text : "-", .tone = writes });
}

static void learn(struct node *n, const char *key, int owner, const struct state *state)
{
	struct entry *e = entry_of(n, key, owner);
	if (!merge(&e->state, state))
		return;
	e->sent = false;
	save(n);
	if (owner < 0)
		show(n, e);
}

static void learn_text(struct node *n, const char *key, int owner, struct dlab_json text)
{
	struct state state = state_read(text);
	learn(n, key, owner, &state);
	free(state.value);
}

/* --- a call: enough nodes must answer --- */

static void reply(struct call *c, struct dlab_text *body)
{
	c->done = true;
	dlab_reply(c->n->d, &(struct dlab_msg){ .src = c->client, .msg_id = c->msg_id }, body);
}

static void succeed(struct call *c)
{
	struct dlab_text *body = dlab_body(c->n->d, dlab_format(c->n->d, "%s_ok", c->type)), *values = dlab_array(c->n->d);
	for (int i = 0; i < c->whole.values; i++)
		dlab_put_int(values, NULL, c->whole.value[i].value);
	if (strcmp(c->type, "get") == 0) {
		dlab_put(body, "values", dlab_as_json(values));
		dlab_put(body, "context", seen_text(c->n, &c->whole));
	}
	reply(c, body);
}

static void send_store(struct node *n, int node, const char *key, const struct state *state)
{
	struct dlab_text *body = dlab_body(n->d, "store");
	dlab_put_string(body, "key", key);
	dlab_put(body, "state", state_text(n, state));
	dlab_send(n->d, dlab_node(n->d, (size_t)node), body);
}

/* Read repair: whoever lacks something is told. */
static void repair(struct call *c)
{
	for (int i = 0; i < c->n->n; i++)
		if (c->has[i] && !same(&c->part[i], &c->whole)) {
			if (i == c->n->me)
				learn(c->n, c->key, -1, &c->whole);
			else
				send_store(c->n, i, c->key, &c->whole);
		}
}

/* One node less can answer. */
static void close_one(struct call *c)
{
	if (--c->open > 0)
		return;
	if (strcmp(c->type, "get") == 0)
		repair(c);
	if (!c->done) { /* a put is written here, and may reach the others later: 13 */
		struct dlab_text *body = dlab_body(c->n->d, "error");
		dlab_put_int(body, "code", strcmp(c->type, "get") == 0 ? 11 : 13);
		dlab_put_string(body, "text", "read quorum not reached");
		reply(c, body);
	}
	for (int i = 0; i < NODES; i++)
		free(c->part[i].value);
	free(c->whole.value);
	free(c->client);
	free(c->type);
	free(c->key);
	free(c);
}

static void confirm(struct call *c)
{
	if (++c->answers == c->wanted)
		succeed(c);
}

static struct call *call_new(struct node *n, const struct dlab_msg *m, const char *key, int wanted)
{
	struct call *c = resize(NULL, sizeof *c);
	*c = (struct call){ .n = n, .client = copy(m->src), .type = copy(m->type), .key = copy(key), .msg_id = m->msg_id,
		.wanted = wanted, .open = n->n };
	return c;
}

static struct ask *ask_new(struct call *c, int node)
{
	struct ask *a = resize(NULL, sizeof *a);
	*a = (struct ask){ .call = c, .node = node };
	return a;
}

/* --- put and delete --- */

static dlab_handler on_hinted;

static void ask_standin(struct ask *a)
{
	struct node *n = a->call->n;
	int rank = a->node - (a->node > n->me); /* among the other replicas: each starts with a different fallback node */
	a->standin = n->n + (rank + a->asked++) % (n->nodes - n->n);
	struct dlab_text *body = dlab_body(n->d, "hint");
	dlab_put_int(body, "owner", a->node);
	dlab_put_string(body, "key", a->call->key);
	dlab_put(body, "state", state_text(n, &a->call->whole));
	dlab_rpc(n->d, dlab_node(n->d, (size_t)a->standin), body, on_hinted, a, ANSWER_MS);
}

static void end_ask(struct ask *a, bool confirmed)
{
	if (confirmed)
		confirm(a->call);
	close_one(a->call);
	free(a);
}

/* A stand-in may be slow, or away as well: then it is the next one's turn. None counts twice towards w. */
static void on_hinted(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct ask *a = arg;
	bool confirmed = strcmp(m->type, "hint_ok") == 0 && !a->call->stood_in[a->standin];
	(void)d;
	a->call->stood_in[a->standin] |= confirmed;
	if (confirmed || a->asked == PATIENCE_MS / ANSWER_MS)
		end_ask(a, confirmed);
	else
		ask_standin(a);
}

static void on_stored(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct ask *a = arg;
	const struct node *n = a->call->n;
	bool confirmed = strcmp(m->type, "store_ok") == 0;
	(void)d;
	if (confirmed || n->n == n->nodes)
		end_ask(a, confirmed);
	else
		ask_standin(a);
}

/* What the client has seen goes, and what it has not seen stays: a sibling. */
static void write_here(struct node *n, struct entry *e, const int64_t *context, const int64_t *value)
{
	struct state *s = &e->state;
	drop_seen(s, context, NULL);
	for (int i = 0; i < NODES; i++)
		s->seen[i] = context[i] > s->seen[i] ? context[i] : s->seen[i];
	s->seen[n->me]++;
	if (value)
		add_value(s, (struct value){ n->me, s->seen[n->me], *value });
	save(n);
	show(n, e);
}

static const char *key_of(struct node *n, const struct dlab_msg *m)
{
	const char *key = dlab_string(n->d, dlab_get(m->body, "key"));
	char context = dlab_kind(dlab_get(m->body, "context"));
	if (key && n->me < n->n && (!context || context == '[' || context == 'n'))
		return key;
	dlab_reply_error(n->d, m, 12, "send this request to a replica, with a valid key and context");
	return NULL;
}

static void on_put(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_json given = dlab_get(m->body, "value");
	bool remove = strcmp(m->type, "delete") == 0;
	int64_t context[NODES] = { 0 }, value = dlab_int(given, 0);
	const char *key = key_of(n, m);
	if (!key)
		return;
	if (!remove && dlab_kind(given) != '0') {
		dlab_reply_error(d, m, 12, "value must be an integer");
		return;
	}
	seen_read(context, dlab_get(m->body, "context"));
	struct entry *e = entry_of(n, key, -1);
	write_here(n, e, context, remove ? NULL : &value);
	struct call *c = call_new(n, m, key, n->w);
	merge(&c->whole, &e->state);
	for (int i = 0; i < n->n; i++) {
		if (i == n->me)
			continue;
		struct dlab_text *body = dlab_body(d, "store");
		dlab_put_string(body, "key", key);
		dlab_put(body, "state", state_text(n, &c->whole));
		dlab_rpc(d, dlab_node(d, (size_t)i), body, on_stored, ask_new(c, i),
			n->n < n->nodes ? ANSWER_MS : PATIENCE_MS); /* where nobody can stand in, one may as well wait */
	}
	confirm(c);
	close_one(c);
}

/* --- get --- */

static void take_part(struct call *c, int node, struct state state)
{
	c->part[node] = state;
	c->has[node] = true;
	merge(&c->whole, &state);
	confirm(c);
}

static void on_fetched(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct ask *a = arg;
	(void)d;
	if (strcmp(m->type, "fetch_ok") == 0)
		take_part(a->call, a->node, state_read(dlab_get(m->body, "state")));
	close_one(a->call);
	free(a);
}

static void on_get(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *key = key_of(n, m);
	if (!key)
		return;
	struct call *c = call_new(n, m, key, n->r);
	for (int i = 0; i < n->n; i++) {
		if (i == n->me)
			continue;
		struct dlab_text *body = dlab_body(d, "fetch");
		dlab_put_string(body, "key", key);
		dlab_rpc(d, dlab_node(d, (size_t)i), body, on_fetched, ask_new(c, i), PATIENCE_MS);
	}
	const struct entry *e = find(n, key, -1);
	struct state own = { 0 };
	if (e)
		merge(&own, &e->state);
	take_part(c, n->me, own);
	close_one(c);
}

/* --- asked by nodes --- */

static void on_store(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	learn_text(arg, dlab_string(d, dlab_get(m->body, "key")), -1, dlab_get(m->body, "state"));
	if (m->msg_id >= 0)
		dlab_reply(d, m, dlab_body(d, "store_ok"));
}

static void on_fetch(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const struct entry *e = find(n, dlab_string(d, dlab_get(m->body, "key")), -1);
	struct dlab_text *body = dlab_body(d, "fetch_ok");
	dlab_put(body, "state", state_text(n, e ? &e->state : &(struct state){ .values = 0 }));
	dlab_reply(d, m, body);
}

/* What this node has, whatever the others say. */
static void on_replica(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const char *key = dlab_string(d, dlab_get(m->body, "key"));
	const struct entry *e = key ? find(arg, key, -1) : NULL;
	struct dlab_text *body = dlab_body(d, "replica_ok"), *values = dlab_array(d);
	for (int i = 0; e && i < e->state.values; i++)
		dlab_put_int(values, NULL, e->state.value[i].value);
	dlab_put(body, "values", dlab_as_json(values));
	dlab_reply(d, m, body);
}

/* --- somebody stands in: hinted handoff --- */

static bool is_for(const struct entry *e, int owner)
{
	return e->owner == owner;
}

static void on_given(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)d;
	if (strcmp(m->type, "states_ok") != 0)
		return;
	int owner = (int)dlab_int(dlab_get(m->body, "owner"), -1);
	for (struct entry **at = &n->entries, *e; (e = *at);) {
		if (owner < 0 || e->owner != owner || !e->sent) {
			at = &e->next;
			continue;
		}
		*at = e->next;
		free(e->key);
		free(e->state.value);
		free(e);
	}
	save(n);
}

static dlab_handler give_back;

/* A running timer is left alone. If each new hint restarted it, a stream of writes would postpone the handoff. */
static void schedule_handoff(struct node *n)
{
	if (!n->handoff_due)
		dlab_timer(n->d, "hints", HINT_MS, give_back, n);
	n->handoff_due = true;
}

/* Until the replica has confirmed it. */
static void give_back(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	bool some = false;
	(void)m;
	n->handoff_due = false;
	for (int owner = 0; owner < n->n; owner++) {
		bool any = false;
		for (struct entry *e = n->entries; e; e = e->next)
			any |= e->owner == owner && (e->sent = true);
		if (!any)
			continue;
		struct dlab_text *body = dlab_body(d, "states");
		dlab_put_int(body, "owner", owner);
		dlab_put(body, "states", dlab_as_json(entries_text(n, is_for, owner)));
		dlab_rpc(d, dlab_node(d, (size_t)owner), body, on_given, n, ANSWER_MS);
		some = true;
	}
	if (some)
		schedule_handoff(n);
}

static void on_hint(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	learn_text(arg, dlab_string(d, dlab_get(m->body, "key")), (int)dlab_int(dlab_get(m->body, "owner"), 0),
		dlab_get(m->body, "state"));
	schedule_handoff(arg);
	dlab_reply(d, m, dlab_body(d, "hint_ok"));
}

/* --- anti-entropy: two replicas compare hashes of hashes, and go on only where they differ --- */

static uint64_t hash_more(uint64_t h, const void *bytes, size_t n)
{
	const unsigned char *b = bytes;
	for (size_t i = 0; i < n; i++)
		h = (h ^ b[i]) * UINT64_C(0x100000001b3);
	return h ^ (h >> 29);
}

/* 0 to 255: a branch, and a leaf on it. */
static int leaf_of(const char *key)
{
	return (int)(hash_more(UINT64_C(0xcbf29ce484222325), key, strlen(key)) >> 20 & 255);
}

static uint64_t hash_of(const struct entry *e)
{
	uint64_t h = hash_more(UINT64_C(0xcbf29ce484222325), e->key, strlen(e->key));
	h = hash_more(h, e->state.seen, sizeof e->state.seen);
	for (int i = 0; i < e->state.values; i++)
		h = hash_more(h, &e->state.value[i].number, 2 * sizeof(int64_t));
	return h;
}

/* Of what is below the root, or below a branch. */
static void hashes_of(const struct node *n, int path, int64_t *hash)
{
	memset(hash, 0, BRANCHES * sizeof *hash);
	for (const struct entry *e = n->entries; e; e = e->next) {
		int leaf = leaf_of(e->key);
		if (e->owner < 0 && (path == ROOT || leaf / BRANCHES == path))
			hash[path == ROOT ? leaf / BRANCHES : leaf % BRANCHES] ^= (int64_t)(hash_of(e) & UINT32_MAX);
	}
}

static void send_hashes(struct node *n, const char *to, int path)
{
	int64_t hash[BRANCHES];
	struct dlab_text *body = dlab_body(n->d, "compare"), *list = dlab_array(n->d);
	hashes_of(n, path, hash);
	for (int i = 0; i < BRANCHES; i++)
		dlab_put_int(list, NULL, hash[i]);
	dlab_put_int(body, "path", path);
	dlab_put(body, "hashes", dlab_as_json(list));
	dlab_send(n->d, to, body);
}

static bool is_on_leaf(const struct entry *e, int leaf)
{
	return e->owner < 0 && leaf_of(e->key) == leaf;
}

/* With a leaf: the other one is to send what it has there. */
static void send_states(struct node *n, const char *to, int leaf, bool back)
{
	struct dlab_text *body = dlab_body(n->d, "states");
	dlab_put_int(body, "leaf", back ? leaf : -1);
	dlab_put(body, "states", dlab_as_json(entries_text(n, is_on_leaf, leaf)));
	dlab_send(n->d, to, body);
}

static void on_compare(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int path = (int)dlab_int(dlab_get(m->body, "path"), ROOT), i = 0;
	struct dlab_json theirs = { 0 };
	int64_t mine[BRANCHES];
	(void)d;
	hashes_of(n, path, mine);
	for (; i < BRANCHES && dlab_next(dlab_get(m->body, "hashes"), &theirs); i++) {
		if (dlab_int(theirs, 0) == mine[i])
			continue;
		if (path == ROOT)
			send_hashes(n, m->src, i);
		else
			send_states(n, m->src, path * BRANCHES + i, true);
	}
}

static void on_states(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct dlab_json one = { 0 };
	int leaf = (int)dlab_int(dlab_get(m->body, "leaf"), -1);
	while (dlab_next(dlab_get(m->body, "states"), &one))
		learn_text(arg, dlab_string(d, dlab_get(one, "key")), -1, dlab_get(one, "state"));
	if (leaf >= 0)
		send_states(arg, m->src, leaf, false);
	if (m->msg_id < 0)
		return;
	struct dlab_text *body = dlab_body(d, "states_ok");
	dlab_put(body, "owner", dlab_get(m->body, "owner"));
	dlab_reply(d, m, body);
}

static void sync_trees(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int other = (n->me + 1 + (int)dlab_random(d, (uint64_t)(n->n > 1 ? n->n - 1 : 1))) % n->n;
	(void)m;
	if (other != n->me)
		send_hashes(n, dlab_node(d, (size_t)other), ROOT);
	dlab_timer(d, "sync", SYNC_MS, sync_trees, n);
}

/* --- the beginning --- */

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_json one = { 0 }, saved = dlab_load(d, "states");
	(void)m;
	n->nodes = (int)dlab_node_count(d);
	n->n = (int)dlab_int(dlab_get(dlab_config(d), "n"), n->nodes);
	n->r = (int)dlab_int(dlab_get(dlab_config(d), "r"), 2);
	n->w = (int)dlab_int(dlab_get(dlab_config(d), "w"), 2);
	while (strcmp(dlab_node(d, (size_t)n->me), dlab_node_id(d)) != 0)
		n->me++;
	while (dlab_next(saved, &one)) {
		struct entry *e = entry_of(n, dlab_string(d, dlab_get(one, "key")), (int)dlab_int(dlab_get(one, "owner"), -1));
		e->state = state_read(dlab_get(one, "state"));
	}
	if (n->me < n->n)
		dlab_timer(d, "sync", SYNC_MS + (int64_t)dlab_random(d, SYNC_MS), sync_trees, n);
	else
		schedule_handoff(n);
}

int main(void)
{
	static struct node n;
	struct dlab *d = n.d = dlab_new();
	dlab_on(d, "init", on_init, &n);
	dlab_on(d, "get", on_get, &n);
	dlab_on(d, "put", on_put, &n);
	dlab_on(d, "delete", on_put, &n);
	dlab_on(d, "replica", on_replica, &n);
	dlab_on(d, "store", on_store, &n);
	dlab_on(d, "fetch", on_fetch, &n);
	dlab_on(d, "hint", on_hint, &n);
	dlab_on(d, "states", on_states, &n);
	dlab_on(d, "compare", on_compare, &n);
	return dlab_run(d);
}

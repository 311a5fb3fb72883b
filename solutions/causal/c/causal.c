/* causal: a multi-leader key-value store with causal+ consistency.
 *
 * It follows COPS (Lloyd et al., "Don't Settle for Eventual", 2011, section 4), with one node for each data centre.
 * Every node accepts writes and replicates them in the background. A write carries a version, which decides conflicts,
 * and the versions of the writes that it depends on. A node holds it back until all of those are visible. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	NODES_MAX = 128,
	MALFORMED = 12,
	RESEND_MS = 200,
	BATCH = 25,        /* writes in one message */
	SEGMENT = 32,      /* writes in one file */
	NODE_SLOTS = 1000, /* a version is Lamport time * NODE_SLOTS + the node's number */
};

struct write {
	int64_t version, key, value;
	struct dlab_json json;   /* owned: {version, key, value, deps}, as it is sent and saved */
	struct dlab_json deps;   /* within json: the versions of its nearest dependencies */
	bool is_visible;         /* even if it has lost a conflict */
	bool unacked[NODES_MAX]; /* the peers that may lack it; only for this node's own writes */
};

/* A client's request that waits for its context. */
struct request {
	struct request *next;
	struct dlab_msg msg; /* its src and body are owned */
	bool is_write;
};

/* A key, and the version of its visible write that wins. */
struct row {
	struct row *next;
	int64_t key, version;
};

struct replica {
	struct dlab *d;
	size_t self, nodes;
	struct write *writes; /* all that this node has received, in ascending order of version */
	size_t count;
	size_t settled;           /* so many writes at the start are visible and acknowledged, so scans skip them */
	struct row *store;
	size_t segments;          /* the number of files with older writes */
	struct dlab_json *recent; /* the json of the writes in the last file */
	size_t recent_count;
	struct request *requests;
	bool timer_is_set;
};

static void *resize(void *old, size_t size)
{
	void *p = realloc(old, size);
	if (!p)
		abort();
	return p;
}

static char *copy_text(const char *s, size_t n)
{
	char *copy = memcpy(resize(NULL, n + 1), s, n);
	copy[n] = '\0';
	return copy;
}

static int64_t get_int(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), 0);
}

/* --- writes and conflicts --- */

static int compare_version(const void *version, const void *write)
{
	int64_t a = *(const int64_t *)version, b = ((const struct write *)write)->version;
	return (a > b) - (a < b);
}

static struct write *find(struct replica *r, int64_t version)
{
	return r->count ? bsearch(&version, r->writes, r->count, sizeof *r->writes, compare_version) : NULL;
}

/* Adds a new write, held back. If it is this node's own, every peer still needs it. */
static struct write *insert(struct replica *r, struct dlab_json json)
{
	struct write w = { .version = get_int(json, "version"), .key = get_int(json, "key"),
		.value = get_int(json, "value"), .json = { copy_text(json.s, json.n), json.n } };
	size_t at = r->count++;
	w.deps = dlab_get(w.json, "deps");
	for (size_t peer = 0; peer < r->nodes; peer++)
		w.unacked[peer] = peer != r->self && w.version % NODE_SLOTS == (int64_t)r->self + 1;
	r->writes = resize(r->writes, r->count * sizeof w);
	for (; at > 0 && r->writes[at - 1].version > w.version; at--)
		r->writes[at] = r->writes[at - 1];
	r->writes[at] = w;
	r->settled = at < r->settled ? at : r->settled;
	r->recent = resize(r->recent, (r->recent_count + 1) * sizeof *r->recent);
	r->recent[r->recent_count++] = w.json;
	return &r->writes[at];
}

/* A Lamport timestamp above every version that this node has seen. The node's number breaks ties. */
static int64_t next_version(const struct replica *r)
{
	int64_t highest = r->count ? r->writes[r->count - 1].version : 0;
	return (highest / NODE_SLOTS + 1) * NODE_SLOTS + (int64_t)r->self + 1;
}

/* A new key has version 0, which no write has. */
static struct row *row_of(struct replica *r, int64_t key)
{
	for (struct row *row = r->store; row; row = row->next)
		if (row->key == key)
			return row;
	struct row *row = resize(NULL, sizeof *row);
	*row = (struct row){ .next = r->store, .key = key };
	return r->store = row;
}

static const struct write *newest_visible(struct replica *r, int64_t key)
{
	return find(r, row_of(r, key)->version);
}

static const struct write *newest_held(const struct replica *r, int64_t key)
{
	for (size_t i = r->count; i-- > r->settled;)
		if (r->writes[i].key == key && !r->writes[i].is_visible)
			return &r->writes[i];
	return NULL;
}

static const char *next_segment(struct replica *r)
{
	return dlab_format(r->d, "segment-%zu", r->segments);
}

/* Rewrites only the last segment. A new one begins when that is full, and after a restart. */
static void save(struct replica *r)
{
	struct dlab_text *writes = dlab_array(r->d);
	for (size_t i = 0; i < r->recent_count; i++)
		dlab_put(writes, NULL, r->recent[i]);
	dlab_save(r->d, next_segment(r), dlab_as_json(writes));
	if (r->recent_count >= SEGMENT) {
		r->segments++;
		r->recent_count = 0;
	}
}

static void load(struct replica *r)
{
	for (struct dlab_json file; (file = dlab_load(r->d, next_segment(r))).n; r->segments++)
		for (struct dlab_json write = { 0 }; dlab_next(file, &write);)
			insert(r, write);
	r->recent_count = 0;
}

static void show_key(struct replica *r, int64_t key)
{
	const struct write *shown = newest_visible(r, key), *held = newest_held(r, key);
	const char *name = dlab_format(r->d, "k%lld", (long long)key);
	if (shown)
		dlab_show(r->d, "store", (struct dlab_cell){ .name = name, .tone = shown->version % NODE_SLOTS,
			.text = dlab_format(r->d, "%lld", (long long)shown->value) });
	dlab_show(r->d, "held", (struct dlab_cell){ .name = name,
		.text = held ? dlab_format(r->d, "%lld", (long long)held->value) : NULL });
}

/* --- dependencies --- */

/* COPS's dep_check, but for the exact versions: a concurrent higher version has other dependencies. */
static bool all_visible(struct replica *r, struct dlab_json versions)
{
	for (struct dlab_json version = { 0 }; dlab_next(versions, &version);) {
		const struct write *w = find(r, dlab_int(version, 0));
		if (!w || !w->is_visible)
			return false;
	}
	return true;
}

static void make_visible(struct replica *r, struct write *w)
{
	struct row *row = row_of(r, w->key);
	w->is_visible = true;
	if (w->version > row->version)
		row->version = w->version;
	show_key(r, w->key);
}

static bool is_settled(const struct replica *r, const struct write *w)
{
	for (size_t peer = 0; peer < r->nodes; peer++)
		if (w->unacked[peer])
			return false;
	return w->is_visible;
}

/* A write has a higher version than its dependencies, so one pass in that order is enough. */
static void release_writes(struct replica *r)
{
	for (size_t i = r->settled; i < r->count; i++) {
		struct write *w = &r->writes[i];
		if (!w->is_visible && all_visible(r, w->deps))
			make_visible(r, w);
	}
	while (r->settled < r->count && is_settled(r, &r->writes[r->settled]))
		r->settled++;
}

/* --- replication --- */

static void send_writes(struct replica *r, size_t peer, struct dlab_text *writes)
{
	struct dlab_text *body = dlab_body(r->d, "replicate");
	dlab_put(body, "writes", dlab_as_json(writes));
	dlab_send(r->d, dlab_node(r->d, peer), body);
}

/* Returns whether the peer lacks anything. */
static bool resend_to(struct replica *r, size_t peer)
{
	struct dlab_text *batch = dlab_array(r->d);
	size_t sent = 0;
	for (size_t i = r->settled; i < r->count; i++) {
		if (!r->writes[i].unacked[peer])
			continue;
		dlab_put(batch, NULL, r->writes[i].json);
		if (++sent % BATCH == 0) {
			send_writes(r, peer, batch);
			batch = dlab_array(r->d);
		}
	}
	if (sent % BATCH)
		send_writes(r, peer, batch);
	return sent > 0;
}

static void resend(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	(void)m;
	r->timer_is_set = false;
	for (size_t peer = 0; peer < r->nodes; peer++)
		r->timer_is_set |= resend_to(r, peer);
	if (r->timer_is_set)
		dlab_timer(d, "resend", RESEND_MS, resend, r);
}

static void replicate(struct replica *r, const struct write *w)
{
	struct dlab_text *writes = dlab_array(r->d);
	dlab_put(writes, NULL, w->json);
	for (size_t peer = 0; peer < r->nodes; peer++)
		if (w->unacked[peer])
			send_writes(r, peer, writes);
	if (!r->timer_is_set)
		dlab_timer(r->d, "resend", RESEND_MS, resend, r);
	r->timer_is_set = true;
}

/* --- clients --- */

/* The write depends on the whole old context, so it alone is the new one. */
static void serve_write(struct replica *r, const struct dlab_msg *m, struct dlab_json context)
{
	struct dlab_text *fields = dlab_object(r->d), *reply = dlab_body(r->d, "write_ok"), *after = dlab_array(r->d);
	dlab_put_int(fields, "version", next_version(r));
	dlab_put_int(fields, "key", get_int(m->body, "key"));
	dlab_put_int(fields, "value", get_int(m->body, "value"));
	dlab_put(fields, "deps", context.n ? context : dlab_as_json(dlab_array(r->d)));
	const struct write *w = insert(r, dlab_as_json(fields));
	release_writes(r);
	save(r);
	replicate(r, w);
	dlab_put_int(after, NULL, w->version);
	dlab_put(reply, "context", dlab_as_json(after));
	dlab_reply(r->d, m, reply);
}

/* The version that is read joins the context. */
static void serve_read(struct replica *r, const struct dlab_msg *m, struct dlab_json context)
{
	const struct write *w = newest_visible(r, get_int(m->body, "key"));
	struct dlab_text *reply = dlab_body(r->d, "read_ok"), *after = dlab_array(r->d);
	for (struct dlab_json version = { 0 }; dlab_next(context, &version);)
		if (!w || dlab_int(version, 0) != w->version)
			dlab_put(after, NULL, version);
	if (w)
		dlab_put_int(after, NULL, w->version);
	dlab_put(reply, "value", w ? dlab_get(w->json, "value") : (struct dlab_json){ 0 });
	dlab_put(reply, "context", dlab_as_json(after));
	dlab_reply(r->d, m, reply);
}

/* A client that comes from another node may have seen writes that this one lacks. Returns false if it must wait. */
static bool try_serve(struct replica *r, const struct dlab_msg *m, bool is_write)
{
	struct dlab_json context = dlab_get(m->body, "context");
	if (!all_visible(r, context))
		return false;
	(is_write ? serve_write : serve_read)(r, m, context);
	return true;
}

static void serve_requests(struct replica *r)
{
	for (struct request **link = &r->requests, *request; (request = *link);) {
		if (!try_serve(r, &request->msg, request->is_write)) {
			link = &request->next;
			continue;
		}
		*link = request->next;
		free((char *)request->msg.src);
		free((char *)request->msg.body.s);
		free(request);
	}
}

static bool is_int(struct dlab_json value)
{
	return dlab_int(value, 0) == dlab_int(value, 1);
}

static bool is_valid(struct dlab_json body, bool is_write)
{
	struct dlab_json context = dlab_get(body, "context");
	bool valid = is_int(dlab_get(body, "key")) && (!is_write || is_int(dlab_get(body, "value"))) &&
		(!context.n || dlab_kind(context) == '[');
	for (struct dlab_json version = { 0 }; valid && dlab_next(context, &version);)
		valid = is_int(version);
	return valid;
}

static void on_request(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	bool is_write = strcmp(m->type, "write") == 0;
	if (!is_valid(m->body, is_write)) {
		dlab_reply_error(d, m, MALFORMED, "expected an integer key and value, and a list of versions as the context");
		return;
	}
	if (try_serve(r, m, is_write))
		return;
	struct request *request = resize(NULL, sizeof *request);
	*request = (struct request){ .next = r->requests, .is_write = is_write, .msg = { .msg_id = m->msg_id,
		.src = copy_text(m->src, strlen(m->src)), .body = { copy_text(m->body.s, m->body.n), m->body.n } } };
	r->requests = request;
}

/* --- other nodes --- */

static size_t node_index(const struct replica *r, const char *name)
{
	size_t i = 0;
	while (i + 1 < r->nodes && strcmp(dlab_node(r->d, i), name) != 0)
		i++;
	return i;
}

static void on_replicate(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	struct dlab_text *ack = dlab_body(d, "ack"), *versions = dlab_array(d);
	struct dlab_json writes = dlab_get(m->body, "writes");
	size_t before = r->count;
	for (struct dlab_json write = { 0 }; dlab_next(writes, &write);) {
		dlab_put(versions, NULL, dlab_get(write, "version"));
		if (find(r, get_int(write, "version")))
			continue;
		const struct write *w = insert(r, write);
		if (!all_visible(r, w->deps))
			show_key(r, w->key);
	}
	if (r->count > before) {
		release_writes(r);
		save(r);
		serve_requests(r);
	}
	dlab_put(ack, "versions", dlab_as_json(versions));
	dlab_send(d, m->src, ack);
}

static void on_ack(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	struct dlab_json versions = dlab_get(m->body, "versions");
	(void)d;
	for (struct dlab_json version = { 0 }; dlab_next(versions, &version);) {
		struct write *w = find(r, dlab_int(version, 0));
		if (w)
			w->unacked[node_index(r, m->src)] = false;
	}
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	r->nodes = dlab_node_count(d);
	r->self = node_index(r, dlab_node_id(d));
	load(r);
	release_writes(r);
	for (size_t i = 0; i < r->count; i++)
		if (!r->writes[i].is_visible)
			show_key(r, r->writes[i].key);
	resend(d, m, r);
}

int main(void)
{
	static struct replica r;
	r.d = dlab_new();
	dlab_on(r.d, "init", on_init, &r);
	dlab_on(r.d, "write", on_request, &r);
	dlab_on(r.d, "read", on_request, &r);
	dlab_on(r.d, "replicate", on_replicate, &r);
	dlab_on(r.d, "ack", on_ack, &r);
	return dlab_run(r.d);
}

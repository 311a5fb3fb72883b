/* etcd: a worker that registers itself, caches its configuration and takes part in a leader election.
 *
 * Messages to "etcd" are the requests of etcd's v3 JSON gateway (https://etcd.io/docs/v3.4/learning/api/). Keys and
 * values are in base64, 64-bit integers are strings, and a field that is zero or empty is missing.
 *
 * - One lease stands for this incarnation of the node. Its registration and its election key are attached to it.
 * - Every tick renews the lease, and then repairs both keys if necessary. A lost message therefore needs no other
 *   retry.
 * - The cache is one range read, followed by a chain of watches that each start after the last revision applied. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

#define CONFIG "/config/"
#define LEADER "/election/leader"
#define RESULT "/result"

enum {
	TTL_S = 2,
	MARGIN_MS = 200,   /* for clock drift */
	TICK_MS = 500,
	TIMEOUT_MS = 2500, /* a watch without events returns after 1 s */
	RETRY_MS = 100,
	UNAVAILABLE = 11, MALFORMED = 12, UNKNOWN_OUTCOME = 13, NOT_LEADER = 22,
};

struct setting {
	struct setting *next;
	char *name, *value;
};

/* What the handler of an etcd reply needs to know of the request. That handler frees it. */
struct context {
	int64_t sent_ms, msg_id;
	size_t prefix_length;
	char client[16];
};

static struct {
	int64_t lease;        /* 0: none */
	int64_t lease_end_ms; /* by our clock */
	int64_t token;        /* the create_revision of our election key */
	struct setting *settings;
	int64_t revision;     /* the cache has every change up to this one */
	const char *shown;
} worker;

static void *allocate(size_t size)
{
	void *p = calloc(1, size);
	if (!p)
		abort();
	return p;
}

static char *copy(const char *text)
{
	return memcpy(allocate(strlen(text) + 1), text, strlen(text) + 1);
}

/* --- the gateway's JSON --- */

static const char base64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

static void put_bytes(struct dlab_text *object, const char *field, const char *text)
{
	size_t length = strlen(text), n = 0;
	char *encoded = allocate(length / 3 * 4 + 5);
	for (size_t bit = 0; bit < 8 * length; bit += 6) {
		unsigned pair = (unsigned)(unsigned char)text[bit / 8] << 8 | (unsigned char)text[bit / 8 + 1];
		encoded[n++] = base64[pair >> (10 - bit % 8) & 63];
	}
	while (n % 4 != 0)
		encoded[n++] = '=';
	dlab_put_string(object, field, encoded);
	free(encoded);
}

/* Valid until the handler returns. */
static const char *get_bytes(struct dlab *d, struct dlab_json object, const char *field)
{
	const char *encoded = dlab_string(d, dlab_get(object, field));
	if (!encoded)
		return "";
	unsigned char *bytes = allocate(strlen(encoded) + 1);
	unsigned pending = 0, bits = 0;
	for (size_t n = 0; *encoded && *encoded != '='; encoded++) {
		pending = pending << 6 | (unsigned)(strchr(base64, *encoded) - base64);
		bits += 6;
		if (bits >= 8) {
			bits -= 8;
			bytes[n++] = (unsigned char)(pending >> bits);
		}
	}
	const char *text = dlab_format(d, "%s", (char *)bytes);
	free(bytes);
	return text;
}

static int64_t get_int64(struct dlab *d, struct dlab_json object, const char *field)
{
	const char *digits = dlab_string(d, dlab_get(object, field));
	return digits ? strtoll(digits, NULL, 10) : 0;
}

/* The range of all keys that begin with the path. Its end is exclusive. */
static struct dlab_text *with_prefix(struct dlab *d, struct dlab_text *request, const char *path)
{
	int last = (int)strlen(path) - 1;
	put_bytes(request, "key", path);
	put_bytes(request, "range_end", dlab_format(d, "%.*s%c", last, path, path[last] + 1));
	return request;
}

static struct dlab_text *list_of(struct dlab *d, struct dlab_json item)
{
	struct dlab_text *list = dlab_array(d);
	dlab_put(list, NULL, item);
	return list;
}

/* A transaction with one comparison of an integer field. */
static struct dlab_text *txn_if(struct dlab *d, const char *key, const char *target, const char *result,
	const char *field, int64_t value)
{
	struct dlab_text *txn = dlab_body(d, "kv/txn"), *comparison = dlab_object(d);
	put_bytes(comparison, "key", key);
	dlab_put_string(comparison, "target", target);
	dlab_put_string(comparison, "result", result);
	dlab_put_int(comparison, field, value);
	dlab_put(txn, "compare", dlab_as_json(list_of(d, dlab_as_json(comparison))));
	return txn;
}

/* A put for a transaction; without a value, a read of the key. */
static struct dlab_json operation(struct dlab *d, const char *key, const char *value, int64_t lease)
{
	struct dlab_text *op = dlab_object(d), *request = dlab_object(d);
	put_bytes(request, "key", key);
	if (value) {
		put_bytes(request, "value", value);
		dlab_put_int(request, "lease", lease);
	}
	dlab_put(op, value ? "request_put" : "request_range", dlab_as_json(request));
	return dlab_as_json(op);
}

static bool failed(const struct dlab_msg *reply)
{
	return strcmp(reply->type, "error") == 0;
}

static struct context *new_context(struct dlab *d, const struct dlab_msg *request)
{
	struct context *c = allocate(sizeof *c);
	c->sent_ms = dlab_now(d);
	if (request) {
		c->msg_id = request->msg_id;
		snprintf(c->client, sizeof c->client, "%s", request->src);
	}
	return c;
}

/* --- discovery --- */

static void on_listed(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct context *c = arg;
	const struct dlab_msg request = { .src = c->client, .msg_id = c->msg_id };
	struct dlab_text *body = dlab_body(d, "discover_ok"), *names = dlab_array(d);
	for (struct dlab_json kv = { 0 }; dlab_next(dlab_get(m->body, "kvs"), &kv);)
		dlab_put_string(names, NULL, get_bytes(d, kv, "key") + c->prefix_length);
	dlab_put(body, "instances", dlab_as_json(names));
	if (failed(m))
		dlab_reply_error(d, &request, UNAVAILABLE, "etcd is unavailable");
	else
		dlab_reply(d, &request, body);
	free(c);
}

static void on_discover(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	const char *service = dlab_string(d, dlab_get(m->body, "service"));
	if (!service) {
		dlab_reply_error(d, m, MALFORMED, "discover needs a service");
		return;
	}
	const char *path = dlab_format(d, "/services/%s/", service);
	struct context *c = new_context(d, m);
	c->prefix_length = strlen(path);
	dlab_rpc(d, "etcd", with_prefix(d, dlab_body(d, "kv/range"), path), on_listed, c, TIMEOUT_MS);
}

/* --- the election --- */

static bool has_lease(struct dlab *d)
{
	return dlab_now(d) < worker.lease_end_ms;
}

static bool leads(struct dlab *d)
{
	return worker.token != 0 && has_lease(d);
}

static void show_role(struct dlab *d)
{
	const char *role = leads(d) ? "leader" : has_lease(d) ? "follower" : "no lease";
	if (worker.shown && strcmp(role, worker.shown) == 0)
		return;
	worker.shown = role;
	dlab_show(d, "election", (struct dlab_cell){ .name = "role", .text = role, .owner = role });
	dlab_show(d, "election", (struct dlab_cell){ .name = "token",
		.text = leads(d) ? dlab_format(d, "%lld", (long long)worker.token) : NULL });
}

/* Our name in the key is not enough: an earlier incarnation's key expires with that incarnation's lease. */
static void on_campaigned(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	for (struct dlab_json response = { 0 }; dlab_next(dlab_get(m->body, "responses"), &response);) {
		struct dlab_json kv = { 0 };
		if (dlab_next(dlab_get(dlab_get(response, "response_range"), "kvs"), &kv) &&
			get_int64(d, kv, "lease") == worker.lease)
			worker.token = get_int64(d, kv, "create_revision");
	}
	show_role(d);
}

/* Creates the key if it is missing. Either way, reads it back. */
static void campaign(struct dlab *d)
{
	struct dlab_text *txn = txn_if(d, LEADER, "CREATE", "EQUAL", "create_revision", 0);
	struct dlab_text *success = list_of(d, operation(d, LEADER, dlab_node_id(d), worker.lease));
	struct dlab_json read = operation(d, LEADER, NULL, 0);
	dlab_put(success, NULL, read);
	dlab_put(txn, "success", dlab_as_json(success));
	dlab_put(txn, "failure", dlab_as_json(list_of(d, read)));
	dlab_rpc(d, "etcd", txn, on_campaigned, NULL, TIMEOUT_MS);
}

static void on_leader(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_text *body = dlab_body(d, "leader_ok");
	dlab_put_int(body, "token", leads(d) ? worker.token : 0);
	dlab_reply(d, m, body);
}

static void on_published(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct context *c = arg;
	const struct dlab_msg request = { .src = c->client, .msg_id = c->msg_id };
	if (failed(m))
		dlab_reply_error(d, &request, UNKNOWN_OUTCOME, "etcd did not answer");
	else if (dlab_bool(dlab_get(m->body, "succeeded")))
		dlab_reply(d, &request, dlab_body(d, "publish_ok"));
	else
		dlab_reply_error(d, &request, NOT_LEADER, "this node is no longer the leader");
	free(c);
}

/* etcd checks the token when the write arrives, however long it was delayed. */
static void on_publish(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	const char *value = dlab_string(d, dlab_get(m->body, "value"));
	if (!value) {
		dlab_reply_error(d, m, MALFORMED, "publish needs a value");
	} else if (!leads(d)) {
		dlab_reply_error(d, m, NOT_LEADER, "this node is not the leader");
	} else {
		struct dlab_text *txn = txn_if(d, LEADER, "CREATE", "EQUAL", "create_revision", worker.token);
		dlab_put(txn, "success", dlab_as_json(list_of(d, operation(d, RESULT, value, 0))));
		dlab_rpc(d, "etcd", txn, on_published, new_context(d, m), TIMEOUT_MS);
	}
}

/* --- the lease --- */

/* Writes only if the key is missing or has another lease, so that watchers see no needless events. */
static void register_self(struct dlab *d)
{
	const char *key = dlab_format(d, "/services/worker/%s", dlab_node_id(d));
	struct dlab_text *txn = txn_if(d, key, "LEASE", "NOT_EQUAL", "lease", worker.lease);
	dlab_put(txn, "success", dlab_as_json(list_of(d, operation(d, key, "up", worker.lease))));
	dlab_send(d, "etcd", txn);
}

/* etcd began to count when it received the request, which is no earlier than when we sent it. */
static void renewed(struct dlab *d, int64_t sent_ms)
{
	int64_t end_ms = sent_ms + 1000 * TTL_S - MARGIN_MS;
	if (end_ms > worker.lease_end_ms)
		worker.lease_end_ms = end_ms;
	register_self(d);
	campaign(d);
}

static void on_granted(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct context *c = arg;
	if (!worker.lease && !failed(m)) {
		worker.lease = get_int64(d, m->body, "ID");
		renewed(d, c->sent_ms);
	}
	free(c);
}

static void grant(struct dlab *d)
{
	struct dlab_text *body = dlab_body(d, "lease/grant");
	dlab_put_int(body, "TTL", TTL_S);
	dlab_rpc(d, "etcd", body, on_granted, new_context(d, NULL), TIMEOUT_MS);
}

static void on_kept_alive(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct context *c = arg;
	bool is_current = !failed(m) && get_int64(d, m->body, "ID") == worker.lease;
	if (is_current && get_int64(d, m->body, "TTL") > 0) {
		renewed(d, c->sent_ms);
	} else if (is_current) { /* it has expired */
		worker.lease = worker.token = 0;
		grant(d);
	}
	free(c);
}

static void tick(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	(void)arg;
	dlab_timer(d, "tick", TICK_MS, tick, NULL);
	if (worker.lease) {
		struct dlab_text *body = dlab_body(d, "lease/keepalive");
		dlab_put_int(body, "ID", worker.lease);
		dlab_rpc(d, "etcd", body, on_kept_alive, new_context(d, NULL), TIMEOUT_MS);
	} else {
		grant(d);
	}
	show_role(d);
}

/* --- the configuration cache --- */

static dlab_handler load_config, watch_config;

static void remove_setting(struct dlab *d, struct setting **at)
{
	struct setting *gone = *at;
	*at = gone->next;
	dlab_show(d, "config", (struct dlab_cell){ .name = gone->name });
	free(gone->name);
	free(gone->value);
	free(gone);
}

static void apply(struct dlab *d, struct dlab_json kv, bool is_deleted)
{
	const char *name = get_bytes(d, kv, "key") + strlen(CONFIG);
	struct setting **at = &worker.settings;
	while (*at && strcmp((*at)->name, name) != 0)
		at = &(*at)->next;
	if (*at)
		remove_setting(d, at);
	if (is_deleted)
		return;
	struct setting *s = allocate(sizeof *s);
	*s = (struct setting){ .next = *at, .name = copy(name), .value = copy(get_bytes(d, kv, "value")) };
	*at = s;
	dlab_show(d, "config", (struct dlab_cell){ .name = name, .text = s->value,
		.tone = get_int64(d, kv, "mod_revision") });
}

static void on_events(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	for (struct dlab_json event = { 0 }; dlab_next(dlab_get(m->body, "events"), &event);) {
		const char *type = dlab_string(d, dlab_get(event, "type"));
		apply(d, dlab_get(event, "kv"), type && strcmp(type, "DELETE") == 0);
		worker.revision = get_int64(d, dlab_get(event, "kv"), "mod_revision");
	}
	if (failed(m))
		dlab_timer(d, "config", RETRY_MS, watch_config, NULL);
	else if (dlab_bool(dlab_get(m->body, "canceled"))) /* changes that we have not seen were compacted */
		load_config(d, NULL, NULL);
	else
		watch_config(d, NULL, NULL);
}

static void watch_config(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	(void)arg;
	struct dlab_text *body = dlab_body(d, "watch"), *request = with_prefix(d, dlab_object(d), CONFIG);
	dlab_put_int(request, "start_revision", worker.revision + 1);
	dlab_put(body, "create_request", dlab_as_json(request));
	dlab_rpc(d, "etcd", body, on_events, NULL, TIMEOUT_MS);
}

static void on_loaded(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (failed(m)) {
		dlab_timer(d, "config", RETRY_MS, load_config, NULL);
		return;
	}
	while (worker.settings)
		remove_setting(d, &worker.settings);
	for (struct dlab_json kv = { 0 }; dlab_next(dlab_get(m->body, "kvs"), &kv);)
		apply(d, kv, false);
	worker.revision = get_int64(d, dlab_get(m->body, "header"), "revision");
	watch_config(d, NULL, NULL);
}

static void load_config(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	(void)arg;
	dlab_rpc(d, "etcd", with_prefix(d, dlab_body(d, "kv/range"), CONFIG), on_loaded, NULL, TIMEOUT_MS);
}

static void on_config(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_text *body = dlab_body(d, "config_ok"), *values = dlab_object(d);
	for (const struct setting *s = worker.settings; s; s = s->next)
		dlab_put_string(values, s->name, s->value);
	dlab_put(body, "values", dlab_as_json(values));
	dlab_reply(d, m, body);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	(void)arg;
	tick(d, NULL, NULL);
	load_config(d, NULL, NULL);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "init", on_init, NULL);
	dlab_on(d, "discover", on_discover, NULL);
	dlab_on(d, "config", on_config, NULL);
	dlab_on(d, "leader", on_leader, NULL);
	dlab_on(d, "publish", on_publish, NULL);
	return dlab_run(d);
}

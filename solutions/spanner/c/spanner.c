/* spanner: snapshot isolation across shards.
 *
 * Every node is a shard for some keys, and coordinates the transactions that clients send to it. The protocol is
 * Percolator's (Peng and Dabek, 2010, section 2.2). Timestamps come from an oracle on n1 or, if the test sets
 * epsilon_ms, from TrueTime (Corbett et al., Spanner, 2012, sections 3 and 4.1). A coordinator saves nothing about a
 * transaction. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_validate.h"

enum { RESEND_MS = 250, POLL_MS = 20, LOCK_WAIT_MS = 500, GIVE_UP_MS = 2000 };
enum { TIMEOUT = 0, MALFORMED = 12, ABORTED = 30 };

static struct dlab *node;

static int64_t number(struct dlab_json object, const char *key) { return dlab_int(dlab_get(object, key), 0); }
static struct dlab_json json_of(const char *text) { return (struct dlab_json){ text, strlen(text) }; }

static void *allocate(size_t size)
{
	void *memory = calloc(1, size);
	if (!memory)
		abort();
	return memory;
}

static char *copy(struct dlab_json json) { return memcpy(allocate(json.n + 1), json.s, json.n); }

/* --- the shard ---
 *
 * A row is a file with one record for each transaction that touched it. The record is a lock, a version (it has a
 * commit_ts) or a rollback record (it has no value). */

struct row {
	int64_t key;
	struct dlab_json records, lock, own; /* `own` is the record of the request's transaction */
};

static bool is_lock(struct dlab_json record) { return dlab_get(record, "value").n && !number(record, "commit_ts"); }

static struct dlab_json newest_version(const struct row *row, int64_t ts)
{
	struct dlab_json newest = { 0 };
	for (struct dlab_json r = { 0 }; dlab_next(row->records, &r);)
		if (number(r, "commit_ts") > number(newest, "commit_ts") && number(r, "commit_ts") <= ts)
			newest = r;
	return newest;
}

static struct dlab_json value_at(const struct row *row, int64_t ts)
{
	struct dlab_json version = newest_version(row, ts);
	return version.n ? dlab_get(version, "value") : json_of("[]");
}

static const char *row_file(int64_t key) { return dlab_format(node, "row%lld", (long long)key); }

static struct row parse_row(int64_t key, struct dlab_json records, int64_t start_ts)
{
	struct row row = { .key = key, .records = records };
	for (struct dlab_json r = { 0 }; dlab_next(records, &r);) {
		if (is_lock(r))
			row.lock = r;
		if (number(r, "start_ts") == start_ts)
			row.own = r;
	}
	return row;
}

/* Replaces the transaction's record. */
static void save_record(struct row *row, int64_t start_ts, struct dlab_text *record)
{
	struct dlab_text *records = dlab_array(node);
	for (struct dlab_json r = { 0 }; dlab_next(row->records, &r);)
		if (r.s != row->own.s)
			dlab_put(records, NULL, r);
	dlab_put_int(record, "start_ts", start_ts);
	dlab_put(records, NULL, dlab_as_json(record));
	*row = parse_row(row->key, dlab_as_json(records), start_ts);
	dlab_save(node, row_file(row->key), row->records);
	struct dlab_json value = value_at(row, INT64_MAX);
	dlab_show(node, "key", (struct dlab_cell){ .at = row->key,
		.text = row->lock.n ? "locked" : dlab_format(node, "%.*s", (int)value.n, value.s) });
}

static void serve_read(struct row *row, struct dlab_json request, struct dlab_text *reply)
{
	if (row->lock.n && number(row->lock, "start_ts") <= number(request, "ts")) { /* it may still commit below ts */
		dlab_put_int(reply, "lock", number(row->lock, "start_ts"));
		dlab_put_int(reply, "primary", number(row->lock, "primary"));
	} else {
		dlab_put(reply, "value", value_at(row, number(request, "ts")));
	}
}

static void serve_prewrite(struct row *row, struct dlab_json request, struct dlab_text *reply)
{
	int64_t start_ts = number(request, "start_ts");
	if (!row->own.n && !row->lock.n && number(newest_version(row, INT64_MAX), "commit_ts") <= start_ts) {
		struct dlab_text *lock = dlab_object(node);
		dlab_put(lock, "value", dlab_get(request, "value"));
		dlab_put_int(lock, "primary", number(request, "primary"));
		save_record(row, start_ts, lock);
	}
	dlab_put_bool(reply, "granted", is_lock(row->own));
}

static void serve_commit(struct row *row, struct dlab_json request, struct dlab_text *reply)
{
	if (is_lock(row->own)) {
		struct dlab_text *version = dlab_object(node);
		dlab_put(version, "value", dlab_get(row->own, "value"));
		dlab_put_int(version, "commit_ts", number(request, "commit_ts"));
		save_record(row, number(request, "start_ts"), version);
	}
	dlab_put_bool(reply, "committed", number(row->own, "commit_ts") != 0);
}

static void serve_rollback(struct row *row, struct dlab_json request, struct dlab_text *reply)
{
	if (!row->own.n || is_lock(row->own))
		save_record(row, number(request, "start_ts"), dlab_object(node));
	dlab_put_int(reply, "commit_ts", number(row->own, "commit_ts"));
}

static struct service {
	const char *type, *fields;
	void (*action)(struct row *, struct dlab_json request, struct dlab_text *reply);
} services[] = {
	{ "read", "key:int ts:int", serve_read },
	{ "prewrite", "key:int value:[int] start_ts:int primary:int", serve_prewrite },
	{ "commit", "key:int start_ts:int commit_ts:int", serve_commit },
	{ "rollback", "key:int start_ts:int", serve_rollback },
};

static void serve(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct service *s = arg;
	if (dlab_reject_malformed(d, m, s->fields))
		return;
	int64_t key = number(m->body, "key");
	struct row row = parse_row(key, dlab_load(d, row_file(key)), number(m->body, "start_ts"));
	struct dlab_text *reply = dlab_body(d, dlab_format(d, "%s_ok", s->type));
	s->action(&row, m->body, reply);
	dlab_reply(d, m, reply);
}

/* --- timestamps. With TrueTime, they are microseconds since 1970 --- */

static bool has_truetime(void) { return dlab_get(dlab_config(node), "epsilon_ms").n; }
static int64_t epsilon_ms(void) { return number(dlab_config(node), "epsilon_ms"); }
static int64_t earliest(void) { return (dlab_wall(node) - epsilon_ms()) * 1000; }
static int64_t latest(void) { return (dlab_wall(node) + 1 + epsilon_ms()) * 1000; /* dlab_wall rounds down */ }
static const char *owner(int64_t key) { return dlab_node(node, (size_t)key % dlab_node_count(node)); }

/* No two nodes issue the same timestamp, because each has its own remainder. */
static int64_t issue_timestamp(int64_t at_least)
{
	int64_t last = dlab_int(dlab_load(node, "timestamp"), 0), ts = last < at_least ? at_least : last + 1;
	while (strcmp(owner(ts), dlab_node_id(node)) != 0)
		ts++;
	dlab_save(node, "timestamp", json_of(dlab_format(node, "%lld", (long long)ts)));
	return ts;
}

static void on_timestamp(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_text *reply = dlab_body(d, "timestamp_ok");
	dlab_put_int(reply, "ts", issue_timestamp(0));
	dlab_reply(d, m, reply);
}

/* --- the coordinator --- */

struct txn;

/* A task waits for one reply or one timer at a time. Each key has one, and the transaction as a whole has one more. */
struct task {
	struct txn *txn;
	void (*then)(struct task *, struct dlab_json reply);
	const char *type;              /* of the open request */
	int64_t target, ts, commit_ts; /* its key and timestamps */
	int64_t key;
	char *value; /* owned JSON: the key's list */
	bool is_written;
};

struct txn {
	char *client, *steps; /* owned */
	int64_t msg_id, began, start_ts, commit_ts;
	const struct task *primary; /* NULL until the prewrites begin */
	size_t missing;             /* keys that the current phase still waits for */
	int waiting;                /* tasks; the last one frees the transaction */
	bool has_failed;
	struct task whole;
	size_t n;
	struct task keys[];
};

static void release(struct txn *t)
{
	if (--t->waiting > 0)
		return;
	for (size_t i = 0; i < t->n; i++)
		free(t->keys[i].value);
	free(t->client);
	free(t->steps);
	free(t);
}

static struct dlab_text *request_body(const struct task *task)
{
	struct dlab_text *body = dlab_body(node, task->type);
	if (strcmp(task->type, "timestamp") == 0)
		return body;
	dlab_put_int(body, "key", task->target);
	dlab_put_int(body, strcmp(task->type, "read") == 0 ? "ts" : "start_ts", task->ts);
	if (strcmp(task->type, "commit") == 0)
		dlab_put_int(body, "commit_ts", task->commit_ts);
	if (strcmp(task->type, "prewrite") == 0) {
		dlab_put(body, "value", json_of(task->value));
		dlab_put_int(body, "primary", task->txn->primary->key);
	}
	return body;
}

static void ignore(struct dlab *d, const struct dlab_msg *m, void *arg) { (void)d, (void)m, (void)arg; }

/* If this is lost, a reader will resolve the lock. */
static void tell_shard(const struct txn *t, const char *type, int64_t key)
{
	struct task once = { .type = type, .target = key, .ts = t->start_ts, .commit_ts = t->commit_ts };
	dlab_rpc(node, owner(key), request_body(&once), ignore, NULL, RESEND_MS);
}

static void reply_to_client(const struct txn *t, struct dlab_text *body)
{
	dlab_put_int(body, "in_reply_to", t->msg_id);
	dlab_send(node, t->client, body);
}

static void fail(struct txn *t, int code, const char *text)
{
	struct dlab_text *body = dlab_body(node, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	reply_to_client(t, body);
	t->has_failed = true;
}

static void abort_txn(struct txn *t)
{
	for (size_t i = 0; t->primary && i < t->n; i++)
		if (t->keys[i].is_written)
			tell_shard(t, "rollback", t->keys[i].key);
	fail(t, ABORTED, "aborted");
}

static void on_wake(struct dlab *d, const struct dlab_msg *m, void *arg);

static void send_request(struct task *task)
{
	task->txn->waiting++;
	dlab_rpc(node, owner(task->target), request_body(task), on_wake, task, RESEND_MS);
}

/* Continues a task after a timer or a reply. Repeats a request until it has a reply, or the transaction fails. */
static void on_wake(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct task *task = arg;
	struct txn *t = task->txn;
	if (!t->has_failed) {
		if (!m || strcmp(m->type, "error") != 0)
			task->then(task, m ? m->body : (struct dlab_json){ 0 });
		else if (dlab_now(d) - t->began < GIVE_UP_MS)
			send_request(task);
		else if (t->commit_ts)
			fail(t, TIMEOUT, "the primary may have committed");
		else
			abort_txn(t);
	}
	release(t);
}

typedef void continuation(struct task *, struct dlab_json reply);

static void ask(struct task *task, const char *type, int64_t key, int64_t ts, continuation *then)
{
	task->type = type;
	task->target = key;
	task->ts = ts;
	task->then = then;
	send_request(task);
}

static void sleep_for(struct task *task, int64_t ms, continuation *then)
{
	task->then = then;
	task->txn->waiting++;
	dlab_timer(node, dlab_format(node, "%lld %lld", (long long)task->txn->start_ts, (long long)task->key), ms, on_wake,
		task);
}

static void get_timestamp(struct txn *t, continuation *then)
{
	if (has_truetime())
		then(&t->whole, json_of(dlab_format(node, "{\"ts\":%lld}", (long long)issue_timestamp(latest()))));
	else
		ask(&t->whole, "timestamp", 0, 0, then);
}

/* If ts may still lie ahead, calls `again` later: the wall clock can jump while the timer runs. */
static bool is_past(struct task *task, int64_t ts, continuation *again)
{
	if (!has_truetime() || earliest() > ts)
		return true;
	sleep_for(task, (ts - earliest()) / 1000 + 1, again);
	return false;
}

/* --- two-phase commit --- */

static void succeed(const struct txn *t)
{
	struct dlab_text *body = dlab_body(node, "txn_ok");
	dlab_put(body, "txn", json_of(t->steps));
	reply_to_client(t, body);
}

static void commit_wait(struct task *task, struct dlab_json reply)
{
	(void)reply;
	if (is_past(task, task->txn->commit_ts, commit_wait))
		succeed(task->txn);
}

static void on_commit(struct task *task, struct dlab_json reply)
{
	struct txn *t = task->txn;
	if (!dlab_bool(dlab_get(reply, "committed"))) {
		abort_txn(t);
		return;
	}
	for (const struct task *k = t->primary + 1; k < t->keys + t->n; k++)
		if (k->is_written)
			tell_shard(t, "commit", k->key);
	commit_wait(task, reply);
}

static void commit_primary(struct task *task, struct dlab_json reply)
{
	task->commit_ts = task->txn->commit_ts = number(reply, "ts");
	ask(task, "commit", task->txn->primary->key, task->txn->start_ts, on_commit);
}

static void on_prewrite(struct task *task, struct dlab_json reply)
{
	if (!dlab_bool(dlab_get(reply, "granted")))
		abort_txn(task->txn);
	else if (--task->txn->missing == 0)
		get_timestamp(task->txn, commit_primary);
}

static struct dlab_json item_at(struct dlab_json array, int index)
{
	struct dlab_json item = { 0 };
	for (int i = 0; i <= index; i++)
		if (!dlab_next(array, &item))
			return (struct dlab_json){ 0 };
	return item;
}

static bool is_function(struct dlab_json step, const char *name)
{
	const char *function = dlab_string(node, item_at(step, 0));
	return function && strcmp(function, name) == 0;
}

/* Adds a task if the step's key has none. */
static struct task *task_of(struct txn *t, struct dlab_json step)
{
	int64_t key = dlab_int(item_at(step, 1), 0);
	for (size_t i = 0; i < t->n; i++)
		if (t->keys[i].key == key)
			return &t->keys[i];
	t->keys[t->n] = (struct task){ .txn = t, .key = key };
	return &t->keys[t->n++];
}

static void append(struct task *k, struct dlab_json value)
{
	struct dlab_text *list = dlab_array(node);
	for (struct dlab_json item = { 0 }; dlab_next(json_of(k->value), &item);)
		dlab_put(list, NULL, item);
	dlab_put(list, NULL, value);
	free(k->value);
	k->value = copy(dlab_as_json(list));
	k->is_written = true;
}

static void execute(struct txn *t)
{
	struct dlab_text *results = dlab_array(node);
	for (struct dlab_json step = { 0 }; dlab_next(json_of(t->steps), &step);) {
		struct task *k = task_of(t, step);
		if (is_function(step, "append")) {
			append(k, item_at(step, 2));
			dlab_put(results, NULL, step);
		} else {
			dlab_put(results, NULL, json_of(dlab_format(node, "[\"r\",%lld,%s]", (long long)k->key, k->value)));
		}
	}
	free(t->steps);
	t->steps = copy(dlab_as_json(results));
	for (struct task *k = t->keys; k < t->keys + t->n; k++)
		if (k->is_written) {
			t->primary = t->primary ? t->primary : k;
			t->missing++;
			ask(k, "prewrite", k->key, t->start_ts, on_prewrite);
		}
	if (!t->primary)
		succeed(t);
}

/* --- reads --- */

static void read_key(struct task *task, struct dlab_json reply);

/* Gives a lock the outcome of its primary. */
static void resolve(struct task *task, struct dlab_json reply)
{
	task->commit_ts = number(reply, "commit_ts");
	ask(task, task->commit_ts ? "commit" : "rollback", task->key, task->ts, read_key);
}

static void on_read(struct task *task, struct dlab_json reply)
{
	if (!dlab_get(reply, "lock").n) {
		task->value = copy(dlab_get(reply, "value"));
		if (--task->txn->missing == 0)
			execute(task->txn);
	} else if (dlab_now(node) - task->txn->began < LOCK_WAIT_MS) {
		sleep_for(task, POLL_MS, read_key);
	} else {
		ask(task, "rollback", number(reply, "primary"), number(reply, "lock"), resolve);
	}
}

static void read_key(struct task *task, struct dlab_json reply)
{
	(void)reply;
	ask(task, "read", task->key, task->txn->start_ts, on_read);
}

/* A snapshot is safe to read once no writer can get a timestamp below it. */
static void read_all(struct task *task, struct dlab_json reply)
{
	struct txn *t = task->txn;
	if (!is_past(task, t->start_ts, read_all))
		return;
	t->missing = t->n;
	for (size_t i = 0; i < t->n; i++)
		read_key(&t->keys[i], reply);
	if (!t->n)
		succeed(t);
}

static void begin(struct task *task, struct dlab_json reply)
{
	task->txn->start_ts = number(reply, "ts");
	read_all(task, reply);
}

static bool is_valid(struct dlab_json step)
{
	return item_at(step, 2).n && !item_at(step, 3).n && dlab_is_int64(item_at(step, 1)) &&
		dlab_int(item_at(step, 1), -1) >= 0 &&
		(is_function(step, "r") || (is_function(step, "append") && dlab_is_int64(item_at(step, 2))));
}

static void on_txn(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (dlab_reject_malformed(d, m, "txn:[[any]]"))
		return;
	struct dlab_json steps = dlab_get(m->body, "txn");
	size_t n = 0;
	for (struct dlab_json step = { 0 }; dlab_next(steps, &step); n++)
		if (!is_valid(step)) {
			dlab_reply_error(d, m, MALFORMED, "an operation is malformed");
			return;
		}
	struct txn *t = allocate(sizeof *t + n * sizeof *t->keys);
	*t = (struct txn){ .client = copy(json_of(m->src)), .steps = copy(steps), .msg_id = m->msg_id, .began = dlab_now(d),
		.waiting = 1, .whole = { .txn = t, .key = -1 } };
	for (struct dlab_json step = { 0 }; dlab_next(steps, &step);)
		task_of(t, step);
	get_timestamp(t, begin);
	release(t);
}

int main(void)
{
	node = dlab_new();
	for (size_t i = 0; i < sizeof services / sizeof *services; i++)
		dlab_on(node, services[i].type, serve, &services[i]);
	dlab_on(node, "timestamp", on_timestamp, NULL);
	dlab_on(node, "txn", on_txn, NULL);
	return dlab_run(node);
}

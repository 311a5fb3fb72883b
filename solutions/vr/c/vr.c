/* vr: a key-value store on Viewstamped Replication.
 *
 * Section numbers refer to Liskov and Cowling, "Viewstamped Replication Revisited" (2012): normal operation (4.1),
 * view change (4.2), recovery (4.3) and state transfer (5.2).
 *
 * The log is only in memory. The disk holds one flag, which tells a restart from the first start.
 * Backups redirect clients to the primary. There are no checkpoints, so view changes and recovery send whole logs. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	RESEND_MS = 100,  /* also the period of the primary's heartbeat */
	TIMEOUT_MS = 300, /* for a silent primary, and for a view change that does not finish */
	REPLICAS_MAX = 64
};

enum status { NORMAL, VIEW_CHANGE, RECOVERING };

/* Every `char *` in these structs is owned, and NULL means none. */
struct entry {
	char *request; /* JSON */
	char *client;  /* primary: who waits for the result */
	int64_t msg_id;
};

/* A key with its value, or a session with its last seq and result. */
struct row {
	struct row *next;
	char *key, *value;
	int64_t seq;
};

struct replica {
	struct dlab *d;
	size_t self, count;
	enum status status;
	int64_t view, last_normal;
	struct entry *log;             /* operation n is log[n - 1] */
	int64_t op, commit;
	int64_t acked[REPLICAS_MAX];   /* primary: each backup's highest op-number in this view */
	uint64_t changing;             /* a bit for each replica that is known to have left the old view */
	char *collected[REPLICAS_MAX]; /* each replica's do_view_change or, while recovering, its recovery_response */
	int64_t nonce;
	struct row *data, *clients;
};

static dlab_handler on_resend, on_timeout;

/* --- helpers --- */

static void *allocated(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

static struct dlab_json json(const char *text)
{
	return (struct dlab_json){ text, text ? strlen(text) : 0 };
}

static bool equal(struct dlab_json a, struct dlab_json b)
{
	return a.n == b.n && (!a.s || !b.s || memcmp(a.s, b.s, a.n) == 0);
}

/* A missing value clears the field. */
static void keep(char **field, struct dlab_json value)
{
	free(*field);
	*field = value.n ? memcpy(allocated(calloc(value.n + 1, 1)), value.s, value.n) : NULL;
}

static int64_t number(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), -1);
}

static size_t sender(const struct replica *r, const struct dlab_msg *m)
{
	size_t i = 0;
	while (i + 1 < r->count && strcmp(dlab_node(r->d, i), m->src) != 0)
		i++;
	return i;
}

static size_t primary_of(const struct replica *r, int64_t view)
{
	return r->count ? (size_t)view % r->count : 0;
}

static bool is_primary(const struct replica *r)
{
	return r->status == NORMAL && primary_of(r, r->view) == r->self;
}

static bool is_normal_in(const struct replica *r, int64_t view)
{
	return r->status == NORMAL && r->view == view;
}

static int majority(const struct replica *r)
{
	return (int)r->count / 2 + 1;
}

static void broadcast(struct replica *r, struct dlab_text *body)
{
	for (size_t i = 0; i < r->count; i++)
		if (i != r->self)
			dlab_send(r->d, dlab_node(r->d, i), body);
}

static void send_to_primary(struct replica *r, int64_t view, struct dlab_text *body)
{
	dlab_send(r->d, dlab_node(r->d, primary_of(r, view)), body);
}

static struct dlab_text *message(struct replica *r, const char *type)
{
	struct dlab_text *body = dlab_body(r->d, type);
	dlab_put_int(body, "view", r->view);
	return body;
}

static struct dlab_text *commit_message(struct replica *r, const char *type)
{
	struct dlab_text *body = message(r, type);
	dlab_put_int(body, "commit", r->commit);
	return body;
}

static struct dlab_text *state_message_after(struct replica *r, const char *type, int64_t after)
{
	struct dlab_text *body = commit_message(r, type), *log = dlab_array(r->d);
	for (int64_t i = after; i < r->op; i++)
		dlab_put(log, NULL, json(r->log[i].request));
	dlab_put_int(body, "op", r->op);
	dlab_put(body, "log", dlab_as_json(log));
	return body;
}

static struct dlab_text *state_message(struct replica *r, const char *type)
{
	return state_message_after(r, type, 0);
}

static struct dlab_text *error(struct replica *r, int code, const char *text)
{
	struct dlab_text *body = dlab_body(r->d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

/* Returns the number of replicas whose message has been collected. */
static int collect(struct replica *r, const struct dlab_msg *m)
{
	int n = 0;
	keep(&r->collected[sender(r, m)], m->body);
	for (size_t i = 0; i < r->count; i++)
		n += r->collected[i] != NULL;
	return n;
}

/* --- the dashboard --- */

static void show_status(struct replica *r)
{
	static const char *const names[] = { "normal", "view-change", "recovering" };
	struct dlab_text *report = dlab_body(r->d, "state");
	dlab_put_string(report, "role", is_primary(r) ? "leader" : r->status == NORMAL ? "follower" : names[r->status]);
	dlab_put_int(report, "term", r->view);
	dlab_state(r->d, report);
	dlab_show(r->d, "replica", (struct dlab_cell){ .name = "status", .text = names[r->status], .tone = r->view });
}

static void show_entry(struct replica *r, int64_t op)
{
	struct dlab_json request = json(r->log[op - 1].request), written = dlab_get(request, "value");
	written = written.n ? written : dlab_get(request, "to");
	dlab_show(r->d, "log", (struct dlab_cell){ .at = op, .tone = r->view, .settled = op <= r->commit,
		.text = written.n ? dlab_format(r->d, "%.*s", (int)written.n, written.s) : "read" });
}

/* --- the state machine, and the client table with each session's last result --- */

static struct row *row_of(struct row **table, struct dlab_json key)
{
	for (struct row *row = *table; row; row = row->next)
		if (equal(json(row->key), key))
			return row;
	struct row *row = allocated(calloc(1, sizeof *row));
	keep(&row->key, key);
	row->next = *table;
	return *table = row;
}

static struct dlab_text *execute(struct replica *r, struct dlab_json request)
{
	const char *type = dlab_string(r->d, dlab_get(request, "type"));
	struct row *row = row_of(&r->data, dlab_get(request, "key"));
	struct dlab_text *ok = dlab_body(r->d, dlab_format(r->d, "%s_ok", type));
	if (strcmp(type, "write") == 0)
		keep(&row->value, dlab_get(request, "value"));
	else if (!row->value)
		return error(r, 20, "no such key");
	else if (strcmp(type, "read") == 0)
		dlab_put(ok, "value", json(row->value));
	else if (equal(json(row->value), dlab_get(request, "from")))
		keep(&row->value, dlab_get(request, "to"));
	else
		return error(r, 22, "the value differs");
	return ok;
}

/* NULL if the request has not been executed. */
static struct dlab_text *saved_result(struct replica *r, struct dlab_json request)
{
	const struct row *client = row_of(&r->clients, dlab_get(request, "session"));
	if (!client->value || number(request, "seq") > client->seq)
		return NULL;
	if (number(request, "seq") < client->seq)
		return error(r, 13, "the session has moved on");
	struct dlab_text *result = dlab_object(r->d);
	struct dlab_json key = { 0 }, value = { 0 };
	while (dlab_next_member(json(client->value), &key, &value))
		dlab_put(result, dlab_string(r->d, key), value);
	return result;
}

static void reply_if_waiting(struct replica *r, struct entry *e, struct dlab_text *body)
{
	if (e->client)
		dlab_reply(r->d, &(struct dlab_msg){ .src = e->client, .msg_id = e->msg_id }, body);
	keep(&e->client, json(NULL));
}

static void execute_up_to(struct replica *r, int64_t op)
{
	while (r->commit < op && r->commit < r->op) {
		struct entry *e = &r->log[r->commit++];
		struct dlab_text *result = execute(r, json(e->request));
		struct row *client = row_of(&r->clients, dlab_get(json(e->request), "session"));
		client->seq = number(json(e->request), "seq");
		keep(&client->value, dlab_as_json(result));
		reply_if_waiting(r, e, result);
		show_entry(r, r->commit);
	}
}

/* --- the log and the status --- */

static void append(struct replica *r, struct dlab_json request)
{
	r->log = allocated(realloc(r->log, (size_t)(r->op + 1) * sizeof *r->log));
	r->log[r->op] = (struct entry){ 0 };
	keep(&r->log[r->op++].request, request);
	show_entry(r, r->op);
}

/* The committed entries are the same in both logs. */
static void replace_log(struct replica *r, struct dlab_json log)
{
	struct dlab_json request = { 0 };
	for (; r->op > r->commit; r->op--) {
		free(r->log[r->op - 1].request);
		dlab_show(r->d, "log", (struct dlab_cell){ .at = r->op });
	}
	for (int64_t op = 1; dlab_next(log, &request); op++)
		if (op > r->commit)
			append(r, request);
}

static void reset_timeout(struct replica *r)
{
	if (is_primary(r) || r->status == RECOVERING)
		dlab_cancel_timer(r->d, "timeout");
	else
		dlab_timer(r->d, "timeout", TIMEOUT_MS, on_timeout, r);
}

static void resend_later(struct replica *r)
{
	dlab_timer(r->d, "resend", RESEND_MS, on_resend, r);
}

/* Everything that was collected in the old view is void. */
static void enter(struct replica *r, enum status status, int64_t view)
{
	r->status = status;
	r->view = view;
	if (status == NORMAL)
		r->last_normal = view;
	for (int64_t i = r->commit; i < r->op; i++)
		reply_if_waiting(r, &r->log[i], error(r, 13, "the view changed; the request may still be executed"));
	for (size_t i = 0; i < r->count; i++) {
		r->acked[i] = 0;
		keep(&r->collected[i], json(NULL));
	}
	r->changing = 0;
	resend_later(r);
	reset_timeout(r);
	show_status(r);
}

/* --- state transfer (5.2) --- */

/* Unlike in the paper, the log stays whole until the new one arrives. A view change may still need it. */
static void request_state(struct replica *r, int64_t view)
{
	struct dlab_text *body = dlab_body(r->d, "get_state");
	dlab_put_int(body, "view", view);
	dlab_put_int(body, "op", is_normal_in(r, view) ? r->op : 0);
	send_to_primary(r, view, body);
}

/* Within a view, a backup's log is a prefix of the primary's, so the backup needs only the rest. */
static void on_get_state(struct replica *r, const struct dlab_msg *m)
{
	int64_t op = number(m->body, "op");
	bool has_prefix = number(m->body, "view") == r->view && op > 0;
	if (is_primary(r))
		dlab_send(r->d, m->src, state_message_after(r, "new_state", has_prefix ? op : 0));
}

static void acknowledge(struct replica *r)
{
	struct dlab_text *body = message(r, "prepare_ok");
	dlab_put_int(body, "op", r->op);
	send_to_primary(r, r->view, body);
}

static void install(struct replica *r, struct dlab_json state)
{
	enter(r, NORMAL, number(state, "view"));
	replace_log(r, dlab_get(state, "log"));
	acknowledge(r);
	execute_up_to(r, number(state, "commit"));
}

/* The number of entries that come before those in the message. */
static int64_t omitted(struct dlab_json state)
{
	int64_t op = number(state, "op");
	for (struct dlab_json log = dlab_get(state, "log"), request = { 0 }; dlab_next(log, &request);)
		op--;
	return op;
}

static void extend_log(struct replica *r, struct dlab_json state)
{
	struct dlab_json log = dlab_get(state, "log"), request = { 0 };
	for (int64_t op = omitted(state) + 1; dlab_next(log, &request); op++)
		if (op == r->op + 1)
			append(r, request);
	reset_timeout(r);
	acknowledge(r);
	execute_up_to(r, number(state, "commit"));
}

/* Also handles start_view. A delayed message from the current view must not shorten the log. Only a whole log can
 * start a view. */
static void on_new_state(struct replica *r, const struct dlab_msg *m)
{
	int64_t view = number(m->body, "view");
	if (is_normal_in(r, view)) {
		if (number(m->body, "op") > r->op)
			extend_log(r, m->body);
	} else if (view >= r->view && omitted(m->body) == 0) {
		install(r, m->body);
	}
}

/* --- normal operation (4.1) --- */

static struct dlab_text *last_prepare(struct replica *r)
{
	struct dlab_text *body = commit_message(r, "prepare");
	dlab_put_int(body, "op", r->op);
	dlab_put(body, "request", json(r->log[r->op - 1].request));
	return body;
}

static bool majority_has(const struct replica *r, int64_t op)
{
	int holders = 0;
	for (size_t i = 0; i < r->count; i++)
		holders += (i == r->self ? r->op : r->acked[i]) >= op;
	return holders >= majority(r);
}

static void commit_acknowledged(struct replica *r)
{
	while (r->commit < r->op && majority_has(r, r->commit + 1))
		execute_up_to(r, r->commit + 1);
}

/* Returns the log entry for a client's request. It is missing if the request is malformed. */
static struct dlab_json parse_request(struct replica *r, const struct dlab_msg *m)
{
	static const char *const fields[][6] = {
		{ "session", "seq", "key" }, { "session", "seq", "key", "value" }, { "session", "seq", "key", "from", "to" },
	};
	struct dlab_text *request = dlab_body(r->d, m->type);
	const char *const *field = fields[strcmp(m->type, "read") == 0 ? 0 : strcmp(m->type, "write") == 0 ? 1 : 2];
	for (; *field && dlab_get(m->body, *field).n; field++)
		dlab_put(request, *field, dlab_get(m->body, *field));
	bool valid = !*field && dlab_kind(dlab_get(m->body, "session")) == '"' && number(m->body, "seq") >= 0;
	return valid ? dlab_as_json(request) : json(NULL);
}

/* The uncommitted entry with this request or a later one of its session, or NULL. It looks at the log itself, because
 * a view change can add or remove uncommitted requests. */
static struct entry *in_progress(struct replica *r, struct dlab_json request)
{
	for (int64_t i = r->commit; i < r->op; i++) {
		struct dlab_json logged = json(r->log[i].request);
		if (equal(dlab_get(logged, "session"), dlab_get(request, "session")) &&
			number(logged, "seq") >= number(request, "seq"))
			return &r->log[i];
	}
	return NULL;
}

static void submit(struct replica *r, const struct dlab_msg *m, struct dlab_json request)
{
	struct entry *e = in_progress(r, request);
	if (!e) {
		append(r, request);
		broadcast(r, last_prepare(r));
		resend_later(r);
		e = &r->log[r->op - 1];
	}
	if (number(json(e->request), "seq") == number(request, "seq")) {
		keep(&e->client, json(m->src));
		e->msg_id = m->msg_id;
	}
	commit_acknowledged(r); /* a single replica is its own majority */
}

static void on_request(struct replica *r, const struct dlab_msg *m)
{
	struct dlab_json request = parse_request(r, m);
	struct dlab_text *reply;
	if (!request.n) {
		reply = error(r, 12, "a field is missing or has the wrong type");
	} else if (!is_primary(r)) {
		reply = error(r, 11, "not the primary");
		dlab_put_string(reply, "leader", dlab_node(r->d, primary_of(r, r->view)));
	} else {
		reply = saved_result(r, request);
	}
	if (reply)
		dlab_reply(r->d, m, reply);
	else
		submit(r, m, request);
}

/* Resending the last prepare is enough: a backup that lacks earlier ones sees the gap. */
static void send_heartbeats(struct replica *r)
{
	for (size_t i = 0; i < r->count; i++)
		if (i != r->self)
			dlab_send(r->d, dlab_node(r->d, i), r->acked[i] < r->op ? last_prepare(r) : commit_message(r, "commit"));
}

/* Whether to process a message from a primary. A backup that missed its start_view fetches the log first. */
static bool follows(struct replica *r, const struct dlab_msg *m)
{
	int64_t view = number(m->body, "view");
	if (view < r->view)
		return false;
	reset_timeout(r);
	if (is_normal_in(r, view))
		return true;
	request_state(r, view);
	return false;
}

static void on_prepare(struct replica *r, const struct dlab_msg *m)
{
	int64_t op = number(m->body, "op");
	if (!follows(r, m))
		return;
	if (op > r->op + 1) {
		request_state(r, r->view);
		return;
	}
	if (op > r->op)
		append(r, dlab_get(m->body, "request"));
	acknowledge(r);
	execute_up_to(r, number(m->body, "commit"));
}

static void on_prepare_ok(struct replica *r, const struct dlab_msg *m)
{
	int64_t *acked = &r->acked[sender(r, m)];
	if (is_primary(r) && number(m->body, "view") == r->view && number(m->body, "op") > *acked) {
		*acked = number(m->body, "op");
		commit_acknowledged(r);
	}
}

static void on_commit(struct replica *r, const struct dlab_msg *m)
{
	if (follows(r, m))
		execute_up_to(r, number(m->body, "commit"));
}

/* --- view change (4.2) --- */

static void offer_log(struct replica *r)
{
	struct dlab_text *body = state_message(r, "do_view_change");
	dlab_put_int(body, "last_normal", r->last_normal);
	send_to_primary(r, r->view, body);
}

static void send_view_change(struct replica *r)
{
	broadcast(r, message(r, "start_view_change"));
	if (__builtin_popcountll(r->changing) >= majority(r))
		offer_log(r);
}

static void start_view_change(struct replica *r, int64_t view)
{
	enter(r, VIEW_CHANGE, view);
	r->changing = UINT64_C(1) << r->self;
	send_view_change(r);
}

static void on_timeout(struct dlab *d, const struct dlab_msg *m, void *replica)
{
	struct replica *r = replica;
	(void)d, (void)m;
	start_view_change(r, r->view + 1);
}

/* Moves to the message's view if that is higher, and returns whether its view change is still open. */
static bool joins(struct replica *r, const struct dlab_msg *m)
{
	int64_t view = number(m->body, "view");
	if (view > r->view)
		start_view_change(r, view);
	return r->status == VIEW_CHANGE && view == r->view;
}

static void on_start_view_change(struct replica *r, const struct dlab_msg *m)
{
	uint64_t bit = UINT64_C(1) << sender(r, m);
	if (!joins(r, m) || (r->changing & bit))
		return;
	r->changing |= bit;
	if (__builtin_popcountll(r->changing) == majority(r))
		offer_log(r);
}

/* A longer log from an earlier view can lack what a later view has committed. */
static bool is_more_recent(struct dlab_json a, struct dlab_json b)
{
	if (number(a, "last_normal") != number(b, "last_normal"))
		return number(a, "last_normal") > number(b, "last_normal");
	return number(a, "op") > number(b, "op");
}

static void on_do_view_change(struct replica *r, const struct dlab_msg *m)
{
	if (!joins(r, m) || collect(r, m) < majority(r))
		return;
	struct dlab_json best = m->body;
	int64_t commit = 0;
	for (size_t i = 0; i < r->count; i++) {
		struct dlab_json offer = json(r->collected[i]);
		best = is_more_recent(offer, best) ? offer : best;
		commit = number(offer, "commit") > commit ? number(offer, "commit") : commit;
	}
	replace_log(r, dlab_get(best, "log"));
	enter(r, NORMAL, r->view);
	execute_up_to(r, commit);
	broadcast(r, state_message(r, "start_view"));
}

/* --- recovery (4.3) --- */

static void send_recovery(struct replica *r)
{
	struct dlab_text *body = dlab_body(r->d, "recovery");
	dlab_put_int(body, "nonce", r->nonce);
	broadcast(r, body);
}

static void on_recovery(struct replica *r, const struct dlab_msg *m)
{
	if (r->status != NORMAL)
		return;
	struct dlab_text *body = (is_primary(r) ? state_message : message)(r, "recovery_response");
	dlab_put(body, "nonce", dlab_get(m->body, "nonce"));
	dlab_send(r->d, m->src, body);
}

/* A majority of responses reveals the latest view. Only its primary is sure to have that view's whole log. */
static void on_recovery_response(struct replica *r, const struct dlab_msg *m)
{
	if (r->status != RECOVERING || number(m->body, "nonce") != r->nonce || collect(r, m) < majority(r))
		return;
	int64_t latest = 0;
	for (size_t i = 0; i < r->count; i++)
		if (number(json(r->collected[i]), "view") > latest)
			latest = number(json(r->collected[i]), "view");
	const char *state = r->collected[primary_of(r, latest)];
	if (number(json(state), "view") == latest)
		install(r, json(dlab_format(r->d, "%s", state))); /* a copy, because install frees the responses */
}

/* --- the node --- */

static void on_resend(struct dlab *d, const struct dlab_msg *m, void *replica)
{
	struct replica *r = replica;
	(void)d, (void)m;
	if (r->status == RECOVERING)
		send_recovery(r);
	else if (r->status == VIEW_CHANGE)
		send_view_change(r);
	else if (is_primary(r))
		send_heartbeats(r);
	else
		return;
	resend_later(r);
}

static void on_init(struct replica *r, const struct dlab_msg *m)
{
	(void)m;
	r->count = dlab_node_count(r->d);
	r->self = sender(r, &(struct dlab_msg){ .src = dlab_node_id(r->d) });
	if (dlab_bool(dlab_load(r->d, "started"))) {
		r->nonce = (int64_t)dlab_random(r->d, UINT64_C(1) << 48);
		enter(r, RECOVERING, 0);
		send_recovery(r);
	} else {
		dlab_save(r->d, "started", json("true"));
		enter(r, NORMAL, 0);
	}
}

static struct replica replica;

static struct route {
	const char *type;
	void (*handle)(struct replica *, const struct dlab_msg *);
	bool while_recovering;
} routes[] = {
	{ "init", on_init, true }, { "read", on_request, true }, { "write", on_request, true }, { "cas", on_request, true },
	{ "prepare", on_prepare, false }, { "prepare_ok", on_prepare_ok, false }, { "commit", on_commit, false },
	{ "get_state", on_get_state, false }, { "new_state", on_new_state, false },
	{ "start_view_change", on_start_view_change, false }, { "do_view_change", on_do_view_change, false },
	{ "start_view", on_new_state, false }, { "recovery", on_recovery, false },
	{ "recovery_response", on_recovery_response, true },
};

/* A recovering replica has forgotten what it acknowledged, so it must not count towards any quorum. */
static void dispatch(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct route *route = arg;
	(void)d;
	if (replica.status != RECOVERING || route->while_recovering)
		route->handle(&replica, m);
}

int main(void)
{
	replica.d = dlab_new();
	for (size_t i = 0; i < sizeof routes / sizeof *routes; i++)
		dlab_on(replica.d, routes[i].type, dispatch, &routes[i]);
	return dlab_run(replica.d);
}

/* A store for every workload of `dlab check`, which records the history of random clients. It is linearizable unless
 * it has bugs. Values are written as JSON. */
#ifndef DLAB_TEST_HISTORY_STORE_H
#define DLAB_TEST_HISTORY_STORE_H

#include "model.h"

enum { STORE_CLIENTS = 4, STORE_KEYS = 2, STORE_EVENTS = 1400, STORE_STEPS = 3 };
enum workload {
	REGISTER, KV, LIST, APPEND, SET, COUNTER, QUEUE, MUTEX, LOCK, BANK, ECHO, IDS, KAFKA, LISTS, REGISTERS
};

enum bug { NO_BUG, STALE, LOST, REJECTED, INVENTED, TWICE, REORDERED, OTHER_KEY, BUGS };

struct store_event {
	int process, key; /* key: -1 for none */
	const char *type, *f, *value;
	bool is_final, is_refused;
};

struct store_step {
	bool is_read;
	int key, value;
};

struct store_op {
	struct store_event call, result;
	struct store_step step[STORE_STEPS];
	int steps, expected; /* expected: by a cas, or -1 */
	bool is_pending, has_run;
};

static struct store {
	enum workload workload;
	int bug_rarity; /* 0: no bugs */
	bool is_keyed, repeats;
	const char *nil;
	int log[STORE_KEYS][2 * STORE_EVENTS], log_n[STORE_KEYS], taken[STORE_KEYS];
	int polled[STORE_CLIENTS][STORE_KEYS], holder, written;
	struct store_event event[STORE_EVENTS];
	size_t n;
} store;

static bool is_txn(void)
{
	return store.workload >= LISTS;
}

static const char *register_text(int value)
{
	return value ? FORMAT("%d", value) : store.nil;
}

static const char *read_key(int key, enum bug bug)
{
	key = bug == OTHER_KEY ? 1 - key : key;
	int n = store.log_n[key], sum = 0, *log = store.log[key];
	const char *all = "";
	n = bug == STALE && n ? pick((size_t)n) : n;
	log[store.log_n[key]] = 99;
	n += bug == INVENTED;
	for (int i = 0; i < n; i++) {
		int value = log[bug == REORDERED && i < n - n % 2 ? i ^ 1 : i];
		sum += value;
		if (store.workload == LIST || store.workload == SET || store.workload == LISTS || store.workload == APPEND)
			all = FORMAT("%s%s%d", all, store.workload == APPEND ? "-" : i ? "," : "", value);
	}
	switch (store.workload) {
	case LIST: case SET: case LISTS: return FORMAT("[%s]", all);
	case APPEND: return FORMAT("\"%s\"", all);
	case COUNTER: return FORMAT("%d", sum + atoi(store.nil));
	case BANK: return FORMAT("[%d,%s]", (bug == TWICE ? -9 : 900000) - sum, bug == STALE ? "null" :
		FORMAT("%d", sum + (bug == TWICE ? 900009 : bug == LOST && n ? -log[n - 1] : bug == INVENTED)));
	default: return register_text(n ? log[n - 1] : 0);
	}
}

static void write_key(int key, int value, enum bug bug)
{
	for (int times = bug == LOST ? 0 : bug == TWICE ? 2 : 1; times > 0; times--)
		store.log[key][store.log_n[key]++] = value;
}

static const char *run_txn(const struct store_op *op, enum bug bug, bool runs)
{
	const char *all = "";
	for (const struct store_step *s = op->step; s < op->step + op->steps; s++) {
		const char *value = !s->is_read ? FORMAT("%d", s->value) : runs ? read_key(s->key, bug) : "null";
		if (runs && !s->is_read)
			write_key(s->key, s->value, bug);
		all = FORMAT("%s%s[\"%s\",%d,%s]", all, *all ? "," : "",
			s->is_read ? "r" : store.workload == LISTS ? "append" : "w", s->key, value);
	}
	return FORMAT("[%s]", all);
}

static const char *run_kafka(const struct store_op *op, enum bug bug)
{
	const struct store_step *s = op->step;
	int *from = &store.polled[op->call.process % STORE_CLIENTS][s->key], n = store.log_n[s->key];
	const char *all = "";
	if (!s->is_read) {
		write_key(s->key, s->value, bug);
		return FORMAT("[[\"send\",\"%d\",[%d,%d]]]", s->key, bug == REORDERED ? -n : n, s->value);
	}
	for (*from += (bug == OTHER_KEY) - (bug == STALE && *from > 0); *from < n; ++*from)
		all = FORMAT("%s%s[%d,%d]", all, *all ? "," : "", *from, bug == INVENTED ? 99 : store.log[s->key][*from]);
	*from = n;
	return FORMAT("[[\"poll\",{\"%d\":[%s]}]]", s->key, all);
}

static bool run_lock(const struct store_op *op, enum bug bug)
{
	int holder = store.workload == LOCK ? 1 + op->call.process : 1;
	bool releases = op->step->is_read, fits = store.holder == (releases ? holder : 0) || bug == STALE;
	if (fits && bug != LOST)
		store.holder = releases ? 0 : holder;
	return fits;
}

/* The operation takes effect. */
static void run_op(struct store_op *op)
{
	const struct store_step *s = op->step;
	bool has_bug = store.bug_rarity && one_in((size_t)store.bug_rarity);
	enum bug bug = has_bug ? (enum bug)(1 + pick(BUGS - 1)) : NO_BUG;
	int n = store.log_n[s->key], *taken = &store.taken[s->key];
	bool is_ok = true;
	op->has_run = true;
	if (is_txn())
		op->result.value = run_txn(op, bug, true);
	else if (store.workload == KAFKA)
		op->result.value = run_kafka(op, bug);
	else if (store.workload == MUTEX || store.workload == LOCK)
		is_ok = run_lock(op, bug);
	else if (store.workload == ECHO || store.workload == IDS)
		op->result.value = FORMAT(store.workload == ECHO && s->is_read ? "{\"echo\":%d}" : "%d", s->value - !!bug);
	else if (s->is_read && store.workload == QUEUE)
		op->result.value = register_text(*taken < n ? store.log[s->key][bug == STALE ? *taken : (*taken)++] : 0);
	else if (s->is_read)
		op->result.value = read_key(s->key, bug);
	else if (op->expected < 0 || (op->expected == (n ? store.log[s->key][n - 1] : 0)) != (bug == STALE))
		write_key(s->key, s->value, bug);
	else
		is_ok = false;
	op->result.is_refused = !is_ok && op->expected >= 0;
	op->result.type = is_ok && bug != REJECTED ? "ok" : "fail";
}

static void choose_op(struct store_op *op, int process, bool is_final)
{
	static const char *const verbs[][2] = { { "write", "read" }, { "write", "read" }, { "append", "read" },
		{ "append", "get" }, { "add", "read" }, { "add", "read" }, { "enqueue", "dequeue" }, { "acquire", "release" },
		{ "acquire", "release" }, { "transfer", "read" }, { "echo", "echo" }, { "generate", "generate" },
		{ "send", "poll" }, { "txn", "txn" }, { "txn", "txn" } };
	enum workload w = store.workload;
	*op = (struct store_op){ .steps = is_txn() ? 1 + pick(STORE_STEPS) : 1, .expected = -1, .is_pending = true };
	for (struct store_step *s = op->step; s < op->step + op->steps; s++) {
		s->is_read = is_final || one_in(2);
		s->key = store.is_keyed || w >= KAFKA ? pick(STORE_KEYS) : 0;
		s->value = store.repeats ? 1 + pick(3) : 100 + ++store.written;
	}
	const struct store_step *s = op->step;
	const char *value = FORMAT(w == APPEND ? "\"-%d\"" : w == BANK ? "{\"amount\":%d}" : "%d", s->value);
	if (w <= KV && !s->is_read && one_in(3)) {
		int n = store.log_n[s->key];
		op->expected = n ? store.log[s->key][n - 1] : 0;
		value = FORMAT("[%s,%s]", register_text(op->expected), value);
	}
	if (w >= KAFKA)
		value = is_txn() ? run_txn(op, NO_BUG, false) : s->is_read ? "[[\"poll\"]]" :
			FORMAT("[[\"send\",\"%d\",%d]]", s->key, s->value);
	else if (w != ECHO && (s->is_read || w == MUTEX || w == LOCK || w == IDS))
		value = "null";
	op->call = op->result = (struct store_event){ process, store.is_keyed ? s->key : -1, "invoke",
		op->expected < 0 ? verbs[w][s->is_read] : "cas", value, .is_final = is_final };
	op->result.type = "fail";
}

/* A client that gets no answer continues as a new process. At the end, each client reads once more. */
static void record_history(size_t events)
{
	struct store_op ops[STORE_CLIENTS] = { 0 };
	int process[STORE_CLIENTS] = { 0, 1, 2, 3 };
	for (int client = 0; store.n < events;) {
		client = one_in(2) ? client : pick(STORE_CLIENTS);
		struct store_op *op = &ops[client];
		if (!op->is_pending) {
			choose_op(op, process[client], false);
			store.event[store.n++] = op->call;
		} else if (!op->has_run && !one_in(10)) {
			run_op(op);
		} else {
			bool times_out = one_in(events > 100 ? 30 : 8);
			op->is_pending = false;
			store.event[store.n] = times_out ? op->call : op->result;
			store.event[store.n++].type = times_out ? "info" : op->result.type;
			process[client] += times_out * STORE_CLIENTS;
		}
	}
	for (int client = 0; client < STORE_CLIENTS; client++)
		if (!ops[client].is_pending) {
			choose_op(&ops[client], process[client], true);
			run_op(&ops[client]);
			store.event[store.n++] = ops[client].call;
			store.event[store.n++] = ops[client].result;
		}
}

#endif

/* export_edn.c - turns a run's requests into Jepsen's operations, and writes their events in the order of the trace. */
#include "export_edn.h"

#include <stdlib.h>

#include "base/sort_order.h"
#include "trace/canon.h"
#include "trace/loops.h"
#include "trace/op_facts.h"
#include "trace/proto.h"
#include "export.h"

extern const struct export_format export_edn;

/* One request, or all attempts of a retried one. */
struct operation {
	const struct edn_form *form;
	const struct op *first, *decisive; /* the attempts that invoke and complete it */
	int64_t process;
	bool completed;
};

struct client {
	struct operation *last;
	int64_t incarnations;
};

struct writer {
	struct store_loaded run;
	const struct edn_workload *workload;
	bool is_maelstrom;
	struct operation *op;      /* by invocation */
	size_t n;
	struct operation **replied; /* by the place of the reply in the trace */
	size_t replied_n;
	struct client *client;
	int clients;
	FILE *file;
	bool as_table;
	struct buf line;
	int64_t events;
};

/* --- operations --- */

/* The first result completes an operation. Without one, it has failed only if every attempt has. */
static void add_attempt(struct operation *o, const struct op *attempt)
{
	if (!op_has_kv_result(o->decisive) && (op_has_kv_result(attempt) || o->decisive->status == OP_FAILED))
		o->decisive = attempt;
}

/* Equal for the attempts of one operation; 0 if the request has no session. */
static uint64_t attempt_key(const struct edn_form *form, struct slice request)
{
	struct slice session = json_member(request, "session"), seq = json_member(request, "seq");
	if (!session.s || !seq.s)
		return 0;
	uint64_t key = hash_bytes(hash_bytes(0, session.s, session.n), seq.s, seq.n);
	for (const char *const *field = form->fields; *field; field++) {
		struct slice value = json_member(request, *field);
		key = hash_bytes(key, value.s, value.n);
	}
	return key | 1;
}

DEFINE_ORDER(by_invocation, const struct op *, ->call_seq)
DEFINE_ORDER(by_reply, struct operation *, ->decisive->return_seq)

static void add_request(struct writer *w, struct hash_table *attempts, const struct op *request)
{
	const struct edn_form *form = edn_form_of(w->workload, request);
	if (!form || request->status == OP_SKIPPED || request->client < 0 || request->client >= LANES_MAX)
		return;
	uint64_t key = w->workload->has_sessions ? attempt_key(form, request->request) : 0;
	size_t index = hash_table_get(attempts, key, w->n);
	if (index < w->n) {
		add_attempt(&w->op[index], request);
		return;
	}
	if (key)
		hash_table_put(attempts, key, index);
	w->op[w->n++] = (struct operation){ .form = form, .first = request, .decisive = request };
	w->clients = request->client < w->clients ? w->clients : request->client + 1;
}

static void collect_operations(struct writer *w)
{
	struct arena *a = &w->run.arena;
	struct hash_table attempts = { .arena = a };
	size_t n = history_count(w->run.history);
	const struct op **requests = arena_alloc(a, (n + 1) * sizeof(struct op *));
	for (size_t i = 0; i < n; i++)
		requests[i] = history_at(w->run.history, i);
	qsort((void *)requests, n, sizeof(struct op *), by_invocation);
	w->op = arena_alloc(a, (n + 1) * sizeof *w->op);
	for (size_t i = 0; i < n; i++)
		add_request(w, &attempts, requests[i]);
	w->client = arena_zero(a, ((size_t)w->clients + 1) * sizeof *w->client);
	w->replied = arena_alloc(a, (w->n + 1) * sizeof(struct operation *));
	for (struct operation *o = w->op; o < w->op + w->n; o++)
		if (o->decisive->return_seq > o->first->call_seq)
			w->replied[w->replied_n++] = o;
	qsort((void *)w->replied, w->replied_n, sizeof(struct operation *), by_reply);
}

/* --- events --- */

/* Writes all up to the value. A negative process is the nemesis. */
static void begin_event(struct writer *w, int64_t t_ns, const char *type, int64_t process, const char *f)
{
	struct buf *b = &w->line;
	if (!w->as_table)
		buf_printf(b, "{:index %lld, :time %lld, :type :%s, :process ", (long long)w->events, (long long)t_ns, type);
	if (process < 0)
		buf_str(b, ":nemesis");
	else
		buf_int(b, process);
	if (w->as_table)
		buf_printf(b, "\t:%s\t", type);
	else
		buf_str(b, ", :f ");
	edn_add_keyword(b, slice_of(f));
	buf_str(b, w->as_table ? "\t" : ", :value ");
	w->events++;
}

static void end_event(struct writer *w)
{
	buf_str(&w->line, w->as_table ? "\n" : "}\n");
	fwrite(w->line.s, 1, w->line.n, w->file);
	w->line.n = 0;
}

static const char *function_of(const struct operation *o)
{
	return o->form->f ? o->form->f : o->first->f;
}

static void add_operation(struct writer *w, const struct operation *o, const struct op *attempt, struct slice reply)
{
	o->form->add_value(&w->line, o->form, (struct edn_exchange){ o->first->request, reply });
	if (w->as_table)
		return;
	if (attempt->node >= 0 && attempt->node < w->run.lanes.nodes) {
		buf_str(&w->line, ", :node ");
		edn_add_string(&w->line, slice_of(lane_name(&w->run.lanes, attempt->node)));
	}
	buf_str(&w->line, o->first->final ? ", :final? true" : "");
}

static void add_error(struct buf *b, const struct op *op)
{
	struct slice reply = edn_body(op->answer);
	if (!reply.s) {
		buf_str(b, ":net-timeout");
		return;
	}
	const char *name = proto_error_name(op->code);
	if (strchr(name, ' '))
		buf_printf(b, "[%d ", op->code);
	else
		buf_printf(b, "[:%s ", name);
	edn_add_json(b, json_member(reply, "text"));
	buf_char(b, ']');
}

/* The run's check has taken this error as a result. `dlab maelstrom` reads a set or a counter only at the end. */
static bool found_nothing(const struct writer *w, const struct operation *o)
{
	bool is_checked = !w->is_maelstrom || w->workload->has_sessions || o->first->final;
	return o->form->if_missing && o->decisive->status == OP_FAILED && o->decisive->code == ERROR_NO_KEY && is_checked;
}

/* A lab also checks that a cas was refused with reason. Jepsen has no form for that, and ignores this key. */
static void add_refusal(struct writer *w, const struct operation *o)
{
	const struct op *op = o->decisive;
	if (w->is_maelstrom || w->as_table || !w->workload->has_sessions || !op_has_kv_result(op) ||
			strcmp(op->f, "cas") != 0)
		return;
	bool found_no_key = op->code == ERROR_NO_KEY && attempt_key(o->form, op->request);
	buf_printf(&w->line, ", :dlab-refused :%s", found_no_key ? "no-key" : "mismatch");
}

static void complete(struct writer *w, struct operation *o, int64_t t_ns)
{
	const struct op *op = o->decisive;
	bool ok = op->status == OP_OK || found_nothing(w, o);
	struct slice reply = found_nothing(w, o) ? slice_of(o->form->if_missing) : edn_body(op->answer);
	begin_event(w, t_ns, ok ? "ok" : op->status == OP_FAILED ? "fail" : "info", o->process, function_of(o));
	add_operation(w, o, op, ok ? reply : SLICE_NONE);
	if (!ok) {
		add_refusal(w, o);
		buf_str(&w->line, w->as_table ? "\t" : ", :error ");
		add_error(&w->line, op);
	}
	end_event(w);
	o->completed = true;
}

/* The trace has no event for a timeout, so it is written when the client moves on, or at the end. */
static void complete_timeout(struct writer *w, struct operation *o, int64_t t_ns)
{
	if (o && !o->completed && o->decisive->status == OP_MAYBE && !o->decisive->return_seq)
		complete(w, o, t_ns);
}

static bool continues_process(const struct writer *w, const struct operation *last, const struct operation *next)
{
	if (w->workload->has_consumers && (!next->first->extra || next->first->extra != last->first->extra))
		return false;
	return last->completed && last->decisive->status != OP_MAYBE;
}

static void invoke(struct writer *w, struct operation *o, int64_t t_ns)
{
	struct client *c = &w->client[o->first->client];
	complete_timeout(w, c->last, t_ns);
	c->incarnations += c->last && !continues_process(w, c->last, o);
	c->last = o;
	o->process = o->first->client + c->incarnations * w->clients;
	begin_event(w, t_ns, "invoke", o->process, function_of(o));
	add_operation(w, o, o->first, SLICE_NONE);
	end_event(w);
}

static void write_fault(struct writer *w, const struct event *e)
{
	bool of_node = e->kind == EVENT_KILL || e->kind == EVENT_PAUSE || e->kind == EVENT_RESUME;
	if (!of_node && e->kind != EVENT_FAULT)
		return;
	begin_event(w, e->t_ns, "info", -1, event_kind_name(e->kind));
	edn_add_string(&w->line, of_node && e->src >= 0 ? slice_of(lane_name(&w->run.lanes, e->src)) : e->text);
	end_event(w);
}

static void write_events(struct writer *w)
{
	size_t invoked = 0, replied = 0;
	int64_t now_ns = 0;
	FOR_TRACE(e, w->run.trace, 1) {
		now_ns = e->t_ns;
		write_fault(w, e);
		while (invoked < w->n && w->op[invoked].first->call_seq <= e->seq)
			invoke(w, &w->op[invoked++], now_ns);
		while (replied < w->replied_n && w->replied[replied]->decisive->return_seq <= e->seq)
			complete(w, w->replied[replied++], now_ns);
	}
	for (int i = 0; i < w->clients; i++)
		complete_timeout(w, w->client[i].last, now_ns);
}

static int64_t write_history(struct store_run *run, FILE *file, bool as_table, struct err *e)
{
	struct writer w = { .file = file, .as_table = as_table };
	w.is_maelstrom = slice_is(store_meta_get(run, STORE_LAB), "maelstrom");
	if (store_load(run, &w.run, e) != 0)
		return -1;
	w.workload = edn_workload_of(w.is_maelstrom ? store_meta_get(run, STORE_TEST) : SLICE_NONE, w.run.history);
	collect_operations(&w);
	write_events(&w);
	buf_done(&w.line);
	store_loaded_done(&w.run);
	return w.events;
}

int64_t export_edn_history(struct store_run *run, FILE *file, struct err *e)
{
	return write_history(run, file, false, e);
}

int64_t export_history_table(struct store_run *run, FILE *file, struct err *e)
{
	return write_history(run, file, true, e);
}

/* --- the format of `dlab export` --- */

static int write_edn(struct export *x, struct err *e)
{
	const struct export_ask *ask = x->ask;
	if (ask->windowed || ask->nodes.n || ask->types.n || ask->most) {
		err_set(e, "--as edn takes no --from, --to, --node, --type or --most: a part of a history cannot be checked");
		return EXPORT_ASKED_WRONGLY;
	}
	int64_t events = export_edn_history(x->run, x->file, e);
	x->shown = events > 0 ? (uint64_t)events : 0;
	return events < 0 ? -1 : 0;
}

const struct export_format export_edn = {
	.name = "edn",
	.what = "the client history, as Jepsen writes it",
	.most = UINT64_MAX,
	.write = write_edn,
};

#include "trace/loops.h"
#include "maelstrom_store.h"

static void add_valid(struct edn_map *m, enum verdict v)
{
	buf_str(edn_map_key(m, "valid?"), v == VERDICT_PASS ? "true" : v == VERDICT_FAIL ? "false" : ":unknown");
}

static enum verdict passes_if(bool condition)
{
	return condition ? VERDICT_PASS : VERDICT_FAIL;
}

/* --- :stats and :availability --- */

struct tally {
	size_t all, ok, failed;
};

/* `type` may be NULL, for all operations. */
static struct tally count_operations(const struct history *h, const char *type)
{
	struct tally t = { 0 };
	FOR_HISTORY_OPS(op, h) {
		if (!maelstrom_is_operation(op) || (type && strcmp(op->f, type) != 0))
			continue;
		t.all++;
		t.ok += op->status == OP_OK;
		t.failed += op->status == OP_FAILED;
	}
	return t;
}

static void add_tally(struct edn_map *m, struct tally t)
{
	edn_map_count(m, "count", t.all);
	edn_map_count(m, "ok-count", t.ok);
	edn_map_count(m, "fail-count", t.failed);
	edn_map_count(m, "info-count", t.all - t.ok - t.failed);
}

static bool each_kind_succeeded(const struct maelstrom_outcome *o)
{
	for (const char *const *type = o->options->workload->required; *type; type++) {
		struct tally t = count_operations(o->run->history, *type);
		if (t.all && !t.ok)
			return false;
	}
	return true;
}

static void add_stats(struct edn_map *results, const struct maelstrom_outcome *o)
{
	const struct history *h = o->run->history;
	const struct edn_workload *workload = edn_workload_of(slice_of(o->options->workload->name), h);
	struct edn_map stats = edn_map_open(edn_map_key(results, "stats"));
	add_valid(&stats, passes_if(each_kind_succeeded(o)));
	add_tally(&stats, count_operations(h, NULL));
	struct edn_map by_f = edn_map_open(edn_map_key(&stats, "by-f"));
	for (const struct edn_form *form = workload->forms; form->type; form++) {
		struct tally t = count_operations(h, form->type);
		if (t.all == 0)
			continue;
		struct edn_map f = edn_map_open(edn_map_key(&by_f, form->f ? form->f : form->type));
		add_valid(&f, passes_if(t.ok > 0));
		add_tally(&f, t);
		edn_map_close(&f);
	}
	edn_map_close(&by_f);
	edn_map_close(&stats);
}

static void add_availability(struct edn_map *results, const struct maelstrom_outcome *o)
{
	struct tally t = count_operations(o->run->history, NULL);
	double fraction = t.all ? (double)t.ok / (double)t.all : 1;
	struct edn_map m = edn_map_open(edn_map_key(results, "availability"));
	m.one_line = true;
	add_valid(&m, passes_if(fraction >= o->options->availability));
	edn_map_float(&m, "ok-fraction", fraction);
	edn_map_close(&m);
}

/* --- :net --- */

struct message_counts {
	size_t sent, received;
};

/* `operations` is 0 where Maelstrom gives no :msgs-per-op. */
static void add_traffic(struct edn_map *net, const char *name, struct message_counts c, size_t operations)
{
	struct edn_map m = edn_map_open(edn_map_key(net, name));
	m.one_line = operations == 0;
	edn_map_count(&m, "send-count", c.sent);
	edn_map_count(&m, "recv-count", c.received);
	edn_map_count(&m, "msg-count", c.sent);
	if (operations)
		edn_map_float(&m, "msgs-per-op", (double)c.sent / (double)operations);
	edn_map_close(&m);
}

static void add_net(struct edn_map *results, const struct maelstrom_outcome *o)
{
	const struct lanes *lanes = &o->run->lanes;
	struct message_counts clients = { 0 }, servers = { 0 };
	FOR_TRACE(e, o->run->trace, 1) {
		struct message_counts *c = lane_is_client(lanes, e->src) || lane_is_client(lanes, e->dst) ? &clients : &servers;
		bool is_both = e->kind == EVENT_CALL || e->kind == EVENT_REPLY;
		c->sent += is_both || e->kind == EVENT_SEND;
		c->received += is_both || e->kind == EVENT_RECV;
	}
	size_t operations = count_operations(o->run->history, NULL).all;
	struct edn_map net = edn_map_open(edn_map_key(results, "net"));
	add_traffic(&net, "all", (struct message_counts){ clients.sent + servers.sent,
		clients.received + servers.received },
		operations);
	add_traffic(&net, "clients", clients, 0);
	add_traffic(&net, "servers", servers, operations);
	add_valid(&net, VERDICT_PASS);
	edn_map_close(&net);
}

/* --- :workload and the whole --- */

static bool has_exit(const struct trace *t)
{
	for (uint64_t seq = trace_count(t); seq > 0; seq--)
		if (trace_at(t, seq)->kind == EVENT_EXIT)
			return true;
	return false;
}

static enum verdict workload_verdict(const struct maelstrom_outcome *o)
{
	const struct result *r = o->result;
	bool node_failed = r->start_failed || r->timed_out || has_exit(o->run->trace);
	bool not_reached = node_failed || strcmp(r->rule, MAELSTROM_RULE_STATS) == 0 ||
		strcmp(r->rule, MAELSTROM_RULE_AVAILABILITY) == 0;
	return r->verdict == VERDICT_FAIL && not_reached ? VERDICT_UNKNOWN : r->verdict;
}

static void add_workload(struct edn_map *results, const struct maelstrom_outcome *o)
{
	enum verdict verdict = workload_verdict(o);
	struct edn_map m = edn_map_open(edn_map_key(results, "workload"));
	add_valid(&m, verdict);
	maelstrom_figures_add(&m, o, verdict == VERDICT_FAIL);
	edn_map_close(&m);
}

static void add_finding(struct edn_map *results, const struct result *r)
{
	struct edn_map m = edn_map_open(edn_map_key(results, "dlab"));
	edn_add_string(edn_map_key(&m, "rule"), slice_of(r->rule));
	edn_add_string(edn_map_key(&m, "expected"), slice_of(r->expected));
	edn_add_string(edn_map_key(&m, "seen"), slice_of(r->seen));
	edn_map_close(&m);
}

void maelstrom_results_print(struct buf *b, const struct maelstrom_outcome *o)
{
	struct edn_map results = edn_map_open(b);
	add_stats(&results, o);
	add_availability(&results, o);
	add_net(&results, o);
	add_workload(&results, o);
	if (o->result->verdict != VERDICT_PASS)
		add_finding(&results, o->result);
	add_valid(&results, o->result->verdict);
	edn_map_close(&results);
	buf_char(b, '\n');
}

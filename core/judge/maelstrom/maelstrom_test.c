/* maelstrom_test.c - the course of a Maelstrom test: load and faults, recovery, final reads, and the checks that
 * every workload shares. */
#include <math.h>
#include <stdlib.h>

#include "judge/lab/query.h"
#include "judge/play/diagnosis/diagnosis.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "judge/rules/txn_workload.h"
#include "trace/canon.h"
#include "trace/field.h"
#include "maelstrom.h"

enum {
	TIMEOUT_MS = 5000, LIN_KV_TIMEOUT_MS = 1000, RECOVERY_MS = 10000, FIRST_PARTITION_MS = 100,
	AFTER_LOAD_MS = 600000, /* the time limit for recovery and final reads */
	/* With no latency at all, a node that retries in a loop would keep virtual time from passing. */
	LEAST_LATENCY_NS = 250000,
	REAL_LIMIT_S = 120, REAL_SECONDS_PER_VIRTUAL = 20,
};

const struct maelstrom_options *maelstrom_options_of(const struct play *p)
{
	return &((const struct maelstrom_test *)(const void *)play_test(p))->options;
}

static int64_t ms_of(double seconds)
{
	return (int64_t)ceil(1000 * seconds);
}

/* --- the nemesis --- */

struct partitions {
	bool on, over;
};

static lane_set random_nodes(struct play *p, int count)
{
	lane_set set = 0;
	while (lane_set_count(set) < count)
		set |= lane_bit((int)rng_below(play_rng(p), (uint64_t)play_nodes(p)));
	return set;
}

/* Jepsen's four kinds: one node, less than a third of the nodes, a minority, and overlapping majorities. */
static void partition_at_random(struct play *p)
{
	int nodes = play_nodes(p), sizes[] = { 1, (nodes - 1) / 3, nodes / 2 };
	uint64_t kind = rng_below(play_rng(p), ARRAY_LEN(sizes) + 1);
	if (kind == ARRAY_LEN(sizes))
		play_cut(p, CUT_RING);
	else
		play_cut_off(p, random_nodes(p, sizes[kind] > 0 ? sizes[kind] : 1));
}

static void toggle_partition(struct play *p, void *arg)
{
	struct partitions *state = arg;
	if (state->over)
		return;
	if (state->on)
		play_heal(p);
	else
		partition_at_random(p);
	state->on = !state->on;
	play_at(p, rng_between(play_rng(p), 1, 2 * ms_of(maelstrom_options_of(p)->nemesis_interval_s)),
		toggle_partition, arg);
}

/* One node at a time. The interval is shortened if the load would otherwise end before a node has recovered. */
static void start_node_faults(struct play *p, const struct maelstrom_options *o)
{
	int64_t interval_ms = ms_of(fmin(o->nemesis_interval_s, o->time_limit_s / 3)) + 1;
	play_nemesis(p, &(struct nemesis){ .kinds = o->node_faults, .every_ms = interval_ms, .hold_ms = interval_ms,
		.duration_ms = ms_of(o->time_limit_s) });
}

/* --- the clients: each stays with one node --- */

static void next_request(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	op->node = (op->client - 1) % play_nodes(p);
	play_test(p)->part->next(p, op, rng, body, arg);
}

/* To Maelstrom, such an error leaves the outcome unknown. In a lab it means that nothing happened. */
enum { CUSTOM_ERROR_FIRST = 1000 };

static int64_t request_ended(struct play *p, struct op *op, void *arg)
{
	const struct part *part = play_test(p)->part;
	if (op->status == OP_FAILED && op->code >= CUSTOM_ERROR_FIRST)
		op->status = OP_MAYBE;
	if (part->each)
		part->each(p, op);
	return part->again ? part->again(p, op, arg) : -1;
}

static int64_t timeout_ms(const struct maelstrom_options *o)
{
	if (strcmp(o->workload->name, "lin-kv") != 0)
		return TIMEOUT_MS;
	return 10 * o->latency_ms > LIN_KV_TIMEOUT_MS ? (int64_t)(10 * o->latency_ms) : LIN_KV_TIMEOUT_MS;
}

static void read_finally(struct play *p, const struct maelstrom_options *o)
{
	struct op *read[MAELSTROM_CLIENTS_MAX];
	int clients = o->clients;
	play_note(p, "quiet phase: no faults and no client requests");
	play_for(p, RECOVERY_MS);
	for (int i = 0; i < clients; i++) {
		read[i] = play_send_body(p, 1 + i, i % o->nodes, slice_of(o->workload->part.last), TIMEOUT_MS);
		read[i]->final = true;
	}
	for (int i = 0; i < clients; i++)
		play_wait(p, read[i]);
}

/* --- the shared checks --- */

bool maelstrom_is_operation(const struct op *op)
{
	return op->call_seq && !op->before && (op->shrinkable || op->final);
}

static void need_one_success(struct play *p, const char *type)
{
	const struct op *first = NULL;
	size_t sent = 0;
	FOR_OPS(op, p, NULL) {
		if (strcmp(op->f, type) != 0)
			continue;
		if (op->status == OP_OK)
			return;
		first = sent++ ? first : op;
	}
	if (first)
		FAIL_OPS(p, OPS(first), .rule = MAELSTROM_RULE_STATS, .kind = FINDING_LIVENESS,
			.expected = play_text(p, "at least one %s_ok", type),
			.seen = play_text(p, "none of %zu requests succeeded. First, %s", sent, say_answer(p, first)),
			.hint = play_text(p, "does the node handle `%s`, and does its reply have \"in_reply_to\"?", type),
			.property = "availability");
}

static void need_availability(struct play *p, double least)
{
	const struct op *failed = NULL;
	size_t operations = 0, succeeded = 0;
	FOR_OPS(op, p, NULL) {
		if (!maelstrom_is_operation(op))
			continue;
		operations++;
		succeeded += op->status == OP_OK;
		failed = failed || op->status == OP_OK ? failed : op;
	}
	if (operations == 0)
		return;
	double fraction = (double)succeeded / (double)operations;
	play_measure(p, "operations", (double)operations, "", NULL);
	play_measure(p, "availability", 100 * fraction, "%", least > 0 ? play_text(p, ">= %.4g %%", 100 * least) : NULL);
	play_measure(p, "messages per operation",
		(double)measure_traffic(p, 0, INT64_MAX).server_messages / (double)operations, "", NULL);
	if (failed && fraction < least)
		FAIL_OPS(p, OPS(failed), .rule = MAELSTROM_RULE_AVAILABILITY, .kind = FINDING_LIVENESS,
			.expected = play_text(p, "%.4g %% of the requests succeed (--availability)", 100 * least),
			.seen = play_text(p, "%zu of %zu did. First, %s", succeeded, operations, say_answer(p, failed)),
			.hint = "what does the node wait for before it replies? Can it reply from its own state?",
			.property = "availability");
}

/* --- where dlab is stricter than Maelstrom --- */

#define NOT_CHECKED ". Maelstrom does not check this. "
#define WHY_NO_VALUE NOT_CHECKED "Is the node's copy stale or lost, or does 0 count as missing?"

/* A hint; NULL unless Maelstrom would have accepted this reply. */
static const char *say_stricter(struct play *p, const struct finding *f, const struct event *reply)
{
	const struct event *request = reply->kind == EVENT_REPLY ? trace_request(p->trace, reply) : NULL;
	bool is_read = request && event_is(p, request, "read"), has_key = is_read && field_value(request->text, "key").s;
	bool is_missing = is_read && event_is(p, reply, "error") && field_int_or(reply->text, "code", 0) == ERROR_NO_KEY;
	if (is_missing && has_key)
		return "error 20 claims that the key has no value" WHY_NO_VALUE;
	if (is_missing)
		return "error 20 claims that nothing was added" NOT_CHECKED "Is the node's copy stale or lost?";
	if (has_key && slice_is(json_member(reply->text, "value"), "null"))
		return "null claims that the key has no value" WHY_NO_VALUE;
	if (event_is(p, reply, "txn_ok") && strcmp(f->expected, TXN_SAME_STEPS) == 0)
		return "the reply's steps differ from the request's" NOT_CHECKED "Does it have every step, even the writes?";
	return NULL;
}

static void explain_strictness(struct play *p, enum verdict verdict, const struct finding *given)
{
	struct finding f = *given;
	if (verdict != VERDICT_FAIL || !f.expected || (f.property && strcmp(f.property, "availability") == 0))
		return;
	for (const struct finding_claim *c = f.claims; c < f.claims + FINDING_CLAIMS_MAX; c++) {
		const char *hint = c->is_wrong && c->seq ? say_stricter(p, &f, trace_at(p->trace, c->seq)) : NULL;
		f.hint = hint ? hint : f.hint;
	}
	if (strcmp(f.rule, RULE_NO_FLOOD) == 0)
		f.expected = play_text(p, "%s. Maelstrom has no such limit", f.expected);
	p->on_finding = NULL;
	(play_fail)(p, &f);
}

static void apply_load(struct play *p, const struct maelstrom_options *o)
{
	int64_t duration_ms = ms_of(o->time_limit_s);
	if (o->rate > 0)
		play_workload_start(p, &(struct workload){ .clients = o->clients, .rate = o->rate, .keeps_rate = true,
			.duration_ms = duration_ms, .timeout_ms = timeout_ms(o), .next = next_request, .again = request_ended });
	play_for(p, duration_ms);
	play_workload_wait(p);
}

static void play_maelstrom(struct play *p)
{
	const struct maelstrom_options *o = maelstrom_options_of(p);
	const struct part *part = &o->workload->part;
	struct partitions *partitions = arena_zero(play_arena(p), sizeof *partitions);
	if (!p->on_finding) /* a fork of the run goes on after its failure */
		p->on_finding = explain_strictness;
	if (part->begin)
		part->begin(p);
	if (o->partitions && o->nodes > 1)
		play_at(p, FIRST_PARTITION_MS, toggle_partition, partitions);
	if (o->node_faults)
		start_node_faults(p, o);
	apply_load(p, o);
	partitions->over = true;
	if (o->partitions || o->node_faults)
		play_calm(p);
	if (o->rate <= 0)
		return;
	if (part->last)
		read_finally(p, o);
	if (o->workload->finish)
		o->workload->finish(p);
	for (const char *const *type = o->workload->required; *type; type++)
		need_one_success(p, *type);
	need_availability(p, o->availability);
	if (part->judge)
		part->judge(p);
}

static struct network network_of(const struct maelstrom_options *o)
{
	int64_t mean_ns = (int64_t)(o->latency_ms * (double)NS_PER_MS);
	mean_ns = mean_ns > LEAST_LATENCY_NS ? mean_ns : LEAST_LATENCY_NS;
	return (struct network){ .mean_ns = mean_ns, .dist = (uint8_t)o->latency_dist,
		.jitter_ns = o->latency_dist == DIST_UNIFORM ? mean_ns : 0 };
}

struct maelstrom_test *maelstrom_test_new(json_t *settings, struct err *e)
{
	struct maelstrom_test *t = xcalloc(1, sizeof *t);
	const struct maelstrom_options *o = &t->options;
	if (maelstrom_settings_read(settings, &t->options, e) != 0) {
		free(t);
		return NULL;
	}
	t->settings = json_incref(settings);
	t->settings_text = json_dumps(settings, JSON_COMPACT);
	t->test = (struct test){ .id = o->workload->name, .title = "Maelstrom's workload and checks", .nodes = o->nodes,
		.part = &o->workload->part, .play = play_maelstrom, .needs = MAY_MISS, .network = network_of(o),
		.limit_ms = ms_of(o->time_limit_s) + AFTER_LOAD_MS, .large_messages = true,
		.day = { .clients = o->clients, .node = OWN_NODE } };
	t->lab = (struct lab){ .id = "maelstrom", .title = o->workload->name, .kind = LAB_LINES };
	return t;
}

void maelstrom_test_free(struct maelstrom_test *t)
{
	if (!t)
		return;
	json_decref(t->settings);
	free(t->settings_text);
	free(t);
}

void maelstrom_test_fill_spec(const struct maelstrom_test *t, struct run_spec *spec)
{
	spec->lab = &t->lab;
	spec->test = &t->test;
	spec->options = t->settings_text;
	spec->first = t->options.first;
	spec->may_be_empty = t->options.rate <= 0;
	spec->real_limit_ns = (REAL_LIMIT_S + (int64_t)(REAL_SECONDS_PER_VIRTUAL * t->options.time_limit_s)) * NS_PER_S;
}

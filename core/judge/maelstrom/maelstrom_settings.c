#include "maelstrom.h"

#include <math.h>
#include <stdlib.h>

#include "base/workspace.h"
#include "judge/rules/txn_workload.h"

enum { DEFAULT_NODES = 5, SECONDS_MAX = 10000000, LATENCY_MAX_MS = 600000 };

/* Maelstrom has no bounds on these. A larger value is accepted and acts as the bound, which no run can tell apart. */
enum { RATE_MAX = 1000000, KEYS_MAX = 100000 };

struct reading {
	struct maelstrom_options *options;
	const char *name, *value; /* of the setting that is being read */
	struct err *err;
	int node_count; /* what depends on other settings is worked out after the last one */
	int64_t concurrency;
	bool per_node;
};

/* --- kinds of value --- */

/* A decimal number or, as Clojure reads it, a ratio such as 1/2. NAN for anything else. */
static double parse_real(const char *text)
{
	char *end;
	double number = strtod(text, &end);
	if (end != text && *end == '/')
		number /= strtod(text = end + 1, &end);
	return end != text && !*end && isfinite(number) ? number : (double)NAN;
}

static int read_real(const struct reading *r, double least, double most, double *out)
{
	*out = parse_real(r->value);
	if (*out >= least && *out <= most)
		return 0;
	return err_set(r->err, "--%s takes a number from %.10g to %.10g, not \"%s\"", r->name, least, most, r->value);
}

static int read_int(const struct reading *r, int most, int *out)
{
	int64_t number;
	if (!slice_int(slice_of(r->value), &number) || number < 1 || number > most)
		return err_set(r->err, "--%s takes a whole number from 1 to %d, not \"%s\"", r->name, most, r->value);
	*out = (int)number;
	return 0;
}

static int read_capped_int(const struct reading *r, int cap, int *out)
{
	int64_t number;
	if (!slice_int(slice_of(r->value), &number) || number < 1)
		return err_set(r->err, "--%s takes a positive whole number, not \"%s\"", r->name, r->value);
	*out = number < cap ? (int)number : cap;
	return 0;
}

/* The index of the value among names that end with NULL; or -1 and an error. */
static int read_choice(const struct reading *r, const char *const *names)
{
	for (int i = 0; names[i]; i++)
		if (strcmp(names[i], r->value) == 0)
			return i;
	struct buf list = BUF_EMPTY;
	for (int i = 0; names[i]; i++)
		buf_printf(&list, " %s", names[i]);
	err_set(r->err, "--%s \"%s\" is not supported; the choices are:%s", r->name, r->value, buf_cstr(&list));
	buf_done(&list);
	return -1;
}

/* Takes the next item off a list that is separated by commas or spaces. Empty at its end. */
static struct slice next_item(const char **list)
{
	static const char separators[] = ", \t\r\n";
	const char *start = *list + strspn(*list, separators);
	*list = start + strcspn(start, separators);
	return (struct slice){ start, (size_t)(*list - start) };
}

/* --- the settings --- */

static int read_workload(struct reading *r)
{
	const char *names[MAELSTROM_WORKLOADS + 1] = { NULL };
	for (int i = 0; i < MAELSTROM_WORKLOADS; i++)
		names[i] = maelstrom_workloads[i].name;
	int i = read_choice(r, names);
	r->options->workload = i < 0 ? NULL : &maelstrom_workloads[i];
	return i < 0 ? -1 : 0;
}

static int read_topology(struct reading *r)
{
	int i = read_choice(r, maelstrom_topologies);
	r->options->topology = i < 0 ? NULL : maelstrom_topologies[i];
	return i < 0 ? -1 : 0;
}

static int read_distribution(struct reading *r)
{
	static const enum fault_dist kinds[] = { DIST_CONSTANT, DIST_UNIFORM, DIST_EXPONENTIAL };
	int i = read_choice(r, (const char *const[]){ "constant", "uniform", "exponential", NULL });
	r->options->latency_dist = kinds[i < 0 ? 0 : i];
	return i < 0 ? -1 : 0;
}

static int read_nemesis(struct reading *r)
{
	const char *list = r->value;
	for (struct slice fault; (fault = next_item(&list)).n;) {
		if (slice_is(fault, "partition"))
			r->options->partitions = true;
		else if (slice_is(fault, "kill"))
			r->options->node_faults |= NEMESIS_KILL;
		else if (slice_is(fault, "pause"))
			r->options->node_faults |= NEMESIS_PAUSE;
		else
			return err_set(r->err, "--nemesis \"%.*s\" is not supported; the choices are: partition kill pause",
				SLICE_ARG(fault));
	}
	bool any = r->options->partitions || r->options->node_faults;
	return any ? 0 : err_set(r->err, "--nemesis needs a fault: partition, kill or pause");
}

static int read_nodes(struct reading *r)
{
	struct maelstrom_options *o = r->options;
	const char *list = r->value;
	bool fits = true;
	o->nodes = 0;
	for (struct slice name; fits && (name = next_item(&list)).n; o->nodes++) {
		o->first = o->nodes ? o->first : !slice_is(name, "n0");
		char *expected = xasprintf("n%d", o->first + o->nodes);
		fits = slice_is(name, expected) && o->nodes < NODES_MAX;
		free(expected);
	}
	if (fits && o->nodes)
		return 0;
	return err_set(r->err, "--nodes \"%s\" is not supported: give up to %d names, consecutive from n0 or n1, as in "
		"n1,n2,n3", r->value, NODES_MAX);
}

static int read_node_count(struct reading *r)
{
	return read_int(r, NODES_MAX, &r->node_count);
}

static int read_concurrency(struct reading *r)
{
	size_t n = strlen(r->value);
	r->per_node = n > 0 && r->value[n - 1] == 'n';
	if (slice_int((struct slice){ r->value, n - r->per_node }, &r->concurrency) && r->concurrency >= 1 &&
		r->concurrency <= MAELSTROM_CLIENTS_MAX)
		return 0;
	return err_set(r->err, "--concurrency takes a number from 1 to %d, or a multiple such as 2n, not \"%s\"",
		MAELSTROM_CLIENTS_MAX, r->value);
}

static int read_time_limit(struct reading *r)
{
	return read_real(r, 0.001, SECONDS_MAX, &r->options->time_limit_s);
}

static int read_rate(struct reading *r)
{
	double rate = parse_real(r->value);
	if (isnan(rate) || rate < 0)
		return err_set(r->err, "--rate takes a number, 0 or more, not \"%s\"", r->value);
	r->options->rate = rate > 0 ? fmax(1.0 / RATE_MAX, fmin(rate, RATE_MAX)) : 0;
	return 0;
}

static int read_latency(struct reading *r)
{
	return read_real(r, 0, LATENCY_MAX_MS, &r->options->latency_ms);
}

static int read_nemesis_interval(struct reading *r)
{
	double seconds = parse_real(r->value);
	if (isnan(seconds) || seconds <= 0)
		return err_set(r->err, "--nemesis-interval takes a positive number, not \"%s\"", r->value);
	r->options->nemesis_interval_s = fmin(seconds, SECONDS_MAX);
	return 0;
}

static int read_availability(struct reading *r)
{
	r->value = strcmp(r->value, "total") == 0 ? "1" : r->value;
	return read_real(r, 0, 1, &r->options->availability);
}

static int read_models(struct reading *r)
{
	r->options->models = r->value;
	return txn_models_validate(r->value, r->err) == 0 ? 0 : err_wrap(r->err, "--consistency-models");
}

static int read_key_count(struct reading *r)
{
	return read_capped_int(r, KEYS_MAX, &r->options->key_count);
}

static int read_txn_length(struct reading *r)
{
	return read_int(r, TXN_LENGTH_MAX, &r->options->max_txn_length);
}

static int read_writes_per_key(struct reading *r)
{
	return read_capped_int(r, INT32_MAX, &r->options->max_writes_per_key);
}

static const struct setting {
	const char *name;
	int (*read)(struct reading *);
	const char *otherwise; /* the default; NULL: its field stays zero */
} known[] = {
	{ "workload", read_workload, "lin-kv" },
	{ "nodes", read_nodes, NULL },
	{ "node-count", read_node_count, NULL },
	{ "concurrency", read_concurrency, "1n" },
	{ "time-limit", read_time_limit, "60" },
	{ "rate", read_rate, "5" },
	{ "latency", read_latency, NULL },
	{ "latency-dist", read_distribution, "constant" },
	{ "topology", read_topology, "grid" },
	{ "nemesis", read_nemesis, NULL },
	{ "nemesis-interval", read_nemesis_interval, "10" },
	{ "availability", read_availability, NULL },
	{ "consistency-models", read_models, NULL },
	{ "key-count", read_key_count, NULL },
	{ "max-txn-length", read_txn_length, NULL },
	{ "max-writes-per-key", read_writes_per_key, NULL },
};

static int size_cluster(const struct reading *r)
{
	struct maelstrom_options *o = r->options;
	if (r->node_count) {
		o->nodes = r->node_count;
		o->first = 0;
	}
	o->clients = (int)r->concurrency * (r->per_node ? o->nodes : 1);
	if (o->clients <= MAELSTROM_CLIENTS_MAX)
		return 0;
	return err_set(r->err, "--concurrency asks for %d clients, but at most %d are supported", o->clients,
		MAELSTROM_CLIENTS_MAX);
}

int maelstrom_settings_read(const json_t *settings, struct maelstrom_options *o, struct err *e)
{
	struct reading r = { .options = o, .err = e };
	size_t used = 0;
	*o = (struct maelstrom_options){ .nodes = DEFAULT_NODES, .first = 1 };
	for (const struct setting *s = known; s < known + ARRAY_LEN(known); s++) {
		const char *given = json_get_string(settings, s->name, NULL);
		used += given != NULL;
		r.name = s->name;
		r.value = given ? given : s->otherwise;
		if (r.value && s->read(&r) != 0)
			return -1;
	}
	if (!json_is_object(settings) || used != json_object_size(settings))
		return err_set(e, "this version of dlab does not know all options of the test");
	return size_cluster(&r);
}

void maelstrom_settings_print(struct buf *b, const json_t *settings, const char *bin)
{
	buf_str(b, "dlab maelstrom test -w ");
	command_print_word(b, json_get_string(settings, known[0].name, known[0].otherwise));
	buf_str(b, " --bin ");
	command_print_word(b, bin);
	for (const struct setting *s = known + 1; s < known + ARRAY_LEN(known); s++) {
		const char *value = json_get_string(settings, s->name, NULL);
		if (value) {
			buf_printf(b, " --%s ", s->name);
			command_print_word(b, value);
		}
	}
}

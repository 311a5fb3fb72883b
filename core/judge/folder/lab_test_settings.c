#include "lab_file.h"

#include "base/slice_split.h"
#include "scenario/node_names.h"
#include "scenario/scenario_syntax.h"
#include "folder_lab.h"

enum {
	USUAL_NODES = 3, USUAL_CLIENTS = 4, USUAL_RATE = 40, STORM_MS = 1500,
	SERVER_STORMS = 10, SERVER_STORM_MS = 10000, SERVER_STORM_TIMEOUT_MS = 2000,
	CROWD_MAX = 100, REQUESTS_MAX = 100000, RATE_MAX = 10000, RUNS_MAX = 100000, TIME_MAX_MS = 60000,
};

static bool is_storm(const struct test *t)
{
	return t->storms > 0;
}

/* Decides whether the test is a storm, and sets a storm's defaults. */
static int read_kind(struct test *t, const struct lab_section *s, bool has_servers, struct err *e)
{
	static const char *const flags[] = { "no", "yes", NULL };
	int storm = strcmp(t->id, "storm") == 0;
	if (lab_section_choice(s, "storm", flags, &storm, e) != 0)
		return -1;
	if (storm && has_servers) {
		t->storms = SERVER_STORMS;
		t->day.ms = SERVER_STORM_MS;
		t->day.answer_ms = SERVER_STORM_TIMEOUT_MS;
		t->swarm.no_backoff = true; /* `settle:` says how long these servers need */
	} else if (storm) {
		t->storms = DEFAULT_STORMS;
	}
	return 0;
}

/* "3", or in a storm "3 to 5". Half of a storm's seeds use the middle of the range. */
static int read_nodes(struct test *t, const char *names, const struct lab_section *s, struct err *e)
{
	const struct lab_entry *entry = lab_section_get(s, "nodes");
	int64_t least = names ? node_names_count(names) : USUAL_NODES, most = least;
	const char *to = entry ? strstr(entry->value.s, " to ") : NULL;
	if (to && !is_storm(t))
		return lab_error(s, entry, e, "only `test: storm` takes a range of cluster sizes");
	if (!to && lab_section_number(s, "nodes", 1, FOLDER_NODES_MAX, &least, e) != 0)
		return -1;
	if (!to)
		most = least;
	else if (!slice_int((struct slice){ entry->value.s, (size_t)(to - entry->value.s) }, &least) ||
		!slice_int(slice_of(to + strlen(" to ")), &most) || least < 1 || most < least || most > FOLDER_NODES_MAX)
		return lab_error(s, entry, e, "expected a range within 1 to %d, as in `nodes: 3 to 5`", FOLDER_NODES_MAX);
	if (node_names_check_size(names, least, e) != 0 || node_names_check_size(names, most, e) != 0)
		return lab_locate(s, entry, e);
	t->nodes = (int)(least + most) / 2;
	t->swarm.min_nodes = (int)least;
	t->swarm.max_nodes = (int)most;
	return 0;
}

/* `lanes` are those of the test's smallest cluster. */
static int read_target(struct test *t, const struct lanes *lanes, const struct lab_section *s, struct err *e)
{
	const struct lab_entry *entry = lab_section_get(s, "target");
	if (!entry || slice_is(entry->value, "any") || slice_is(entry->value, "own")) {
		t->day.node = entry && slice_is(entry->value, "own") ? OWN_NODE : ANY_NODE;
		return 0;
	}
	t->day.node = lane_find(lanes, entry->value);
	return lane_is_node(lanes, t->day.node) ? 0 : lab_error(s, entry, e,
		"`target:` takes any, own or a node (%s), not \"%.*s\"", lanes_node_list(lanes).s, QUOTED(entry->value));
}

static int read_clients(struct test *t, const struct lab_section *s, struct err *e)
{
	int64_t clients = USUAL_CLIENTS, rate = 0;
	if (lab_section_number(s, "clients", 1, CROWD_MAX, &clients, e) != 0 ||
		lab_section_number(s, "requests", 1, REQUESTS_MAX, &t->day.count, e) != 0 ||
		lab_section_duration(s, "duration", TIME_MAX_MS, &t->day.ms, e) != 0 ||
		lab_section_number(s, "rate", 1, RATE_MAX, &rate, e) != 0 ||
		lab_section_duration(s, "timeout", TIME_MAX_MS, &t->day.answer_ms, e) != 0)
		return -1;
	if (is_storm(t) && !t->day.ms)
		t->day.ms = STORM_MS;
	t->day.clients = (int)clients;
	t->day.rate = (double)(rate ? rate : t->day.ms ? USUAL_RATE : 0);
	if (rate && !t->day.ms && t->day.count / rate > TIME_MAX_MS / 1000)
		return lab_error(s, lab_section_get(s, "requests"), e, "at this rate, these requests take more than %d s",
			TIME_MAX_MS / 1000);
	return 0;
}

static int read_without(struct test *t, const struct lanes *lanes, const struct lab_section *s, bool *spares_first,
	struct err *e)
{
	static const struct { const char *name; unsigned kind; } faults[] = {
		{ "loss", SWARM_LOSS }, { "duplicate", SWARM_DUPLICATE }, { "reorder", SWARM_REORDER },
		{ "delay", SWARM_DELAY },
		{ "partition", SWARM_PARTITION }, { "pause", SWARM_PAUSE }, { "crash", SWARM_CRASH },
	};
	const struct lab_entry *entry = lab_section_get(s, "without");
	struct slice list = entry ? entry->value : SLICE(""), word;
	while (lab_list_next(&list, &word)) {
		size_t i = 0;
		struct slice node = word;
		if (slice_is(slice_take_until(&node, '-'), "crash") && lane_find(lanes, node) == 0) {
			*spares_first = true;
			continue;
		}
		while (i < ARRAY_LEN(faults) && !slice_is(word, faults[i].name))
			i++;
		if (i == ARRAY_LEN(faults))
			return lab_error(s, entry, e, "`without:` takes loss, duplicate, reorder, delay, partition, pause, crash "
				"and crash-%s, not \"%.*s\"", lane_name(lanes, 0), QUOTED(word));
		t->swarm.without |= faults[i].kind;
	}
	return t->swarm.without == SWARM_ALL ? lab_error(s, entry, e, "a storm needs at least one kind of fault") : 0;
}

static int read_storm(struct test *t, struct arena *a, const struct lanes *lanes, const struct lab_section *s,
	struct err *e)
{
	int64_t runs = t->storms;
	bool spares_first = false;
	if (!is_storm(t)) {
		const struct lab_entry *entry = lab_section_get(s, "runs");
		entry = entry ? entry : lab_section_get(s, "without");
		return entry ? lab_error(s, entry, e, "only `test: storm` takes `%s:`, or a test with `storm: yes`",
			entry->key) : 0;
	}
	if (lab_section_number(s, "runs", 1, RUNS_MAX, &runs, e) != 0 || read_without(t, lanes, s, &spares_first, e) != 0)
		return -1;
	t->storms = (unsigned)runs;
	t->needs = MAY_MISS;
	t->day.weather = arena_printf(a, "%s for %lldms", t->swarm.without & SWARM_CRASH ? "gale" :
		spares_first ? "squall" : "storm", (long long)t->day.ms);
	return 0;
}

static int read_faults(struct test *t, struct folder_lab *f, const struct lab_section *s, struct err *e)
{
	static const char *const disks[] = { "reliable", "power-loss", NULL }, *const flags[] = { "no", "yes", NULL };
	int disk = 0, malformed = 0;
	int64_t drift = 0;
	if (lab_section_choice(s, "disk", disks, &disk, e) != 0 ||
		lab_section_choice(s, "malformed", flags, &malformed, e) != 0 ||
		lab_section_duration(s, "skew", TIME_MAX_MS, &t->clocks.skew_ms, e) != 0 ||
		lab_section_number(s, "drift", 0, 50, &drift, e) != 0)
		return -1;
	t->disk = disk ? POWER_LOSS : 0;
	t->day.garbage = malformed;
	t->clocks.drift_percent = (double)drift;
	for (const struct lab_entry *entry = lab_section_get(s, "faults"); entry; entry = lab_entry_again(entry))
		if (!slice_is(entry->value, "none") && schedule_append(t, f->lab.node_names, &f->arena, entry->value, e) != 0)
			return lab_locate(s, entry, e);
	return 0;
}

/* Under faults, no reply is demanded unless the test says so: whether one is possible depends on the design. */
static int read_demands(struct test *t, const struct lab_section *s, struct err *e)
{
	int64_t points = 0, answered = t->day.weather ? 0 : 100, messages = 0;
	if (!lab_section_get(s, "points"))
		return lab_error(s, s->head, e, "the test %s needs `points:`", t->id);
	if (lab_section_number(s, "points", 1, 100, &points, e) != 0 ||
		lab_section_number(s, "answered", 0, 100, &answered, e) != 0 ||
		lab_section_number(s, "messages", 1, REQUESTS_MAX, &messages, e) != 0)
		return -1;
	t->points = (unsigned)points;
	t->day.answered = (unsigned)answered;
	t->day.per_request = (double)messages;
	return 0;
}

static int read_config(struct test *t, struct arena *a, const struct lab_section *s, struct err *e)
{
	const struct lab_entry *entry = lab_section_get(s, "config");
	json_t *config = entry ? json_read(entry->value, e) : NULL;
	bool is_object = json_is_object(config);
	json_decref(config);
	if (entry && !is_object)
		return lab_error(s, entry, e, "`config:` takes a JSON object with straight quotes, as in {\"limit\": 10}");
	t->config = entry ? arena_copy(a, entry->value).s : NULL;
	return 0;
}

int lab_test_settings_read(struct test *t, struct folder_lab *f, const struct lab_section *s, struct err *e)
{
	struct arena *a = &f->arena;
	struct lanes lanes;
	bool has_servers = f->server_words_n > 0;
	if (read_kind(t, s, has_servers, e) != 0 || read_nodes(t, f->lab.node_names, s, e) != 0)
		return -1;
	node_names_init_lanes(&lanes, f->lab.node_names, t->swarm.min_nodes, 1);
	if (read_target(t, &lanes, s, e) != 0 || read_clients(t, s, e) != 0 || read_storm(t, a, &lanes, s, e) != 0 ||
		read_faults(t, f, s, e) != 0 || read_demands(t, s, e) != 0 || read_config(t, a, s, e) != 0)
		return -1;
	if (has_servers && t->day.garbage)
		return lab_error(s, s->head, e, "a test of servers cannot have malformed messages");
	t->limit_ms = LAB_LIMIT_MS + 3 * TIME_MAX_MS; /* the longest workload, timeout and quiet phase */
	return 0;
}

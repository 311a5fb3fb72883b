#include "scenario_limits.h"

#include <stdlib.h>

#include "base/files.h"
#include "scenario/lesson_files.h"
#include "scenario/run_command.h"
#include "scenario/scenario_variables.h"
#include "registry.h"

enum { LIMITS_FILE_MAX = 1 << 16, DURATION_MS = 10000, TIMEOUT_MS = 1000, DELAY_MAX_MS = 500, TAIL_MS = 1000 };

#define NETWORK_FAULTS (FAULT_BIT(FAULT_CUT) | FAULT_BIT(FAULT_LATENCY) | FAULT_BIT(FAULT_LOSS) | \
	FAULT_BIT(FAULT_REORDER) | FAULT_BIT(FAULT_LATE))

/* --- reading --- */

static int read_faults(struct scenario_limits *l, const json_t *names, struct err *e)
{
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		int kind = fault_kind_find(slice_of(name ? name : ""));
		if (kind == FAULT_NONE)
			return err_set(e, "entry %zu of \"faults\" is not a fault", i + 1);
		l->faults |= FAULT_BIT(kind);
	}
	return 0;
}

static const char *read_text(const json_t *doc, const char *key, struct arena *a)
{
	const char *text = json_get_string(doc, key, NULL);
	return text ? arena_printf(a, "%s", text) : NULL;
}

static int read_file(struct scenario_limits *l, const char *path, struct arena *a, struct err *e)
{
	json_t *doc = json_read_file(path, LIMITS_FILE_MAX, e);
	if (!doc)
		return -1;
	l->min_nodes = json_get_int(doc, "min_nodes", l->min_nodes);
	l->max_nodes = json_get_int(doc, "max_nodes", l->max_nodes);
	l->node_step = json_get_int(doc, "node_step", l->node_step);
	l->max_clients = json_get_int(doc, "max_clients", l->max_clients);
	l->max_rate = json_get_int(doc, "max_rate", l->max_rate);
	l->max_duration_ms = json_get_int(doc, "max_duration_ms", l->max_duration_ms);
	l->timeout_ms = json_get_int(doc, "timeout_ms", l->timeout_ms);
	l->first_stays_up |= json_is_true(json_get(doc, "first_stays_up"));
	l->has_leader = json_is_true(json_get(doc, "has_leader"));
	if (json_is_true(json_get(doc, "reliable_links")))
		l->faults &= ~NETWORK_FAULTS;
	l->script = read_text(doc, "script", a);
	l->weather = read_text(doc, "links", a);
	int rc = l->node_step > 0 ? read_faults(l, json_get(doc, "faults"), e) :
		err_set(e, "\"node_step\" must be positive");
	json_decref(doc);
	return rc == 0 ? 0 : err_wrap(e, "%s", path);
}

/* A lab without C states its fault model in its storm. */
static int read_folder(struct scenario_limits *l, const char *folder, const struct test *storm, struct arena *a,
	struct err *e)
{
	static const struct { unsigned kind, faults; } kinds[] = {
		{ SWARM_LOSS, FAULT_BIT(FAULT_LOSS) }, { SWARM_DUPLICATE, FAULT_BIT(FAULT_DUPLICATE) },
		{ SWARM_REORDER, FAULT_BIT(FAULT_REORDER) }, { SWARM_DELAY, FAULT_BIT(FAULT_LATENCY) | FAULT_BIT(FAULT_LATE) },
		{ SWARM_PARTITION, FAULT_BIT(FAULT_CUT) }, { SWARM_PAUSE, FAULT_BIT(FAULT_PAUSE) },
		{ SWARM_CRASH, FAULT_BIT(FAULT_KILL) },
	};
	l->faults = storm->disk & POWER_LOSS ? FAULT_BIT(FAULT_POWERLOSS) : 0;
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		l->faults |= storm->swarm.without & kinds[i].kind ? 0 : kinds[i].faults;
	l->min_nodes = storm->swarm.min_nodes;
	l->max_nodes = storm->swarm.max_nodes;
	l->first_stays_up = storm->day.weather && strncmp(storm->day.weather, "squall", strlen("squall")) == 0;
	const char *path = arena_printf(a, "%s/scenario-limits.json", folder);
	return file_exists(path) ? read_file(l, path, a, e) : 0;
}

int scenario_limits_read(struct scenario_limits *l, const struct lab *lab, const struct test *base, struct arena *a,
	struct err *e)
{
	glob_t files;
	*l = (struct scenario_limits){ .min_nodes = base->nodes, .max_nodes = base->nodes, .node_step = 1,
		.max_clients = base->day.clients, .max_rate = (int64_t)base->day.rate, .max_duration_ms = DURATION_MS,
		.timeout_ms = base->day.answer_ms ? base->day.answer_ms : TIMEOUT_MS, .faults = NETWORK_FAULTS };
	if (registry_folder(lab->id))
		return read_folder(l, registry_folder(lab->id), base, a, e);
	if (lesson_files_find(&files, lab->id, "scenario-limits.json", e) != 0)
		return -1;
	int rc = files.gl_pathc ? read_file(l, files.gl_pathv[0], a, e) : 0;
	globfree(&files);
	return rc;
}

/* --- checking --- */

static int check_nodes(const struct scenario_limits *l, const struct scenario *s, struct err *e)
{
	if (s->nodes >= l->min_nodes && s->nodes <= l->max_nodes && (s->nodes - l->min_nodes) % l->node_step == 0)
		return 0;
	struct buf sizes = BUF_EMPTY;
	if (l->node_step == 1 && l->min_nodes < l->max_nodes)
		buf_printf(&sizes, "%lld to %lld", (long long)l->min_nodes, (long long)l->max_nodes);
	else
		for (int64_t n = l->min_nodes; n <= l->max_nodes; n += l->node_step)
			buf_printf(&sizes, "%s%lld", sizes.n ? " or " : "", (long long)n);
	scenario_error(s, s->line[SETTING_NODES], e, "the lab %s is specified for %s nodes, not %lld; set `nodes:`", s->lab,
		buf_cstr(&sizes), (long long)s->nodes);
	buf_done(&sizes);
	return -1;
}

static int check_load(const struct scenario *s, enum scenario_setting setting, int64_t value, int64_t most,
	const char *unit, struct err *e)
{
	if (value <= most)
		return 0;
	if (most <= 0)
		return scenario_error(s, s->line[setting], e, "the workload of the lab %s has no number of %s", s->lab, unit);
	return scenario_error(s, s->line[setting], e, "a correct node of the lab %s need not handle more than %lld %s",
		s->lab, (long long)most, unit);
}

static int check_settings(const struct scenario_limits *l, const struct scenario *s, struct err *e)
{
	if (s->set || s->from)
		return scenario_error(s, s->line[s->set ? SETTING_SET : SETTING_FROM], e,
			"this setting is only for a demo; a test starts the lab's own cluster");
	if (s->line[SETTING_LATENCY])
		return scenario_error(s, s->line[SETTING_LATENCY], e, "a test must end on the lab's own network; use a fault, "
			"such as `latency * > * 50ms`, instead of this setting");
	if (s->line[SETTING_DISK])
		return scenario_error(s, s->line[SETTING_DISK], e, "a test has simulated disks only if it has disk faults");
	if (check_nodes(l, s, e) != 0 || check_load(s, SETTING_CLIENTS, s->clients, l->max_clients, "clients", e) != 0)
		return -1;
	return check_load(s, SETTING_RATE, s->rate, l->max_rate, "requests per second", e);
}

unsigned scenario_limits_needed(int kind)
{
	switch (kind) {
	case FAULT_LOSE_EVERY:
	case FAULT_LOSE: return FAULT_BIT(FAULT_LOSS);
	case FAULT_HOLD_EVERY:
	case FAULT_HOLD: return FAULT_BIT(FAULT_LATE);
	case FAULT_REDELIVER: return FAULT_BIT(FAULT_DUPLICATE) | FAULT_BIT(FAULT_REORDER) | FAULT_BIT(FAULT_LATE);
	case FAULT_DELIVER: return FAULT_BIT(FAULT_DELIVER) | FAULT_BIT(FAULT_REORDER);
	default: return FAULT_BIT(kind);
	}
}

static int check_fault(const struct scenario_limits *l, const struct scenario *s, const struct scenario_action *a,
	const struct fault *f, bool has_role, struct err *e)
{
	const char *name = fault_kind_name(f->kind);
	if (f->kind == FAULT_SLOW)
		return scenario_error(s, a->line, e, "a test with the lab's clients cannot have `slow`, because its checks "
			"expect timely replies; use `load 16` and `clients: 0`, which check only the safety rules");
	if (scenario_limits_needed(f->kind) & ~l->faults & ~fault_bits(FAULT_REPAIR))
		return scenario_error(s, a->line, e, "the lesson of %s does not ask nodes to survive the fault `%s`, so a "
			"correct node could fail this test", s->lab, name);
	if (f->kind == FAULT_REDELIVER && (f->to & ~lanes_all_nodes(&s->lanes)))
		return scenario_error(s, a->line, e, "a test can redeliver messages only to nodes, because a service would "
			"execute an old request again; write `nodes` instead of `*` after the `>`");
	bool harms_node = !fault_has(f->kind, FAULT_LINKS | FAULT_REPAIR);
	if (l->first_stays_up && harms_node && ((f->from & lane_bit(0)) || strchr(a->text, '$') || has_role))
		return scenario_error(s, a->line, e, "the lesson of %s assumes that %s stays up, so a test cannot %s it",
			s->lab, lane_name(&s->lanes, 0), name);
	if (f->kind == FAULT_LATENCY && f->mean_ns + f->jitter_ns > DELAY_MAX_MS * NS_PER_MS)
		return scenario_error(s, a->line, e, "latency plus jitter can be at most %dms in a test, or messages could "
			"still be in flight when the checks begin; `late` holds messages for longer", DELAY_MAX_MS);
	return 0;
}

/* Adds the time that the action can take. */
static int check_fault_line(const struct scenario_limits *l, const struct scenario *s, const struct scenario_action *a,
	int64_t *length_ns, struct err *e)
{
	struct variables placeholders = { 0 };
	struct buf text = BUF_EMPTY;
	struct fault f[RUN_FAULTS_MAX];
	struct err why = { "" };
	variables_bind_missing(&placeholders, &s->lanes);
	variables_expand(&text, &placeholders, &s->lanes, a->text);
	struct roles roles = roles_before_run(&s->lanes, s->lab);
	int n = fault_command_parse(&roles, buf_as_slice(&text), f, &why);
	bool has_role = fault_command_has_role(&roles, buf_as_slice(&text));
	buf_done(&text);
	if (n < 0)
		return scenario_error(s, a->line, e, "%s", why.text);
	if (has_role && !l->has_leader)
		return scenario_error(s, a->line, e, "the nodes of the lab %s do not report a leader; name a node", s->lab);
	*length_ns += fault_is_of_links(f[0].kind) ? 0 : SCENARIO_NODE_FAULT_MS * NS_PER_MS;
	return check_fault(l, s, a, &f[0], has_role, e);
}

static int check_wait(const struct scenario_limits *l, const struct scenario *s, const struct scenario_action *a,
	struct err *e)
{
	const struct condition *c = &a->condition;
	if (c->negated || c->of_twin || (c->kind != CONDITION_LEADER && c->kind != CONDITION_NEW_LEADER))
		return scenario_error(s, a->line, e, "a test can wait only for a time, a `leader` or a `new leader`: a correct "
			"node need not satisfy other conditions");
	return l->has_leader ? 0 : scenario_error(s, a->line, e, "the nodes of the lab %s do not report a leader", s->lab);
}

static int check_action(const struct scenario_limits *l, const struct scenario *s, const struct scenario_action *a,
	int64_t *length_ns, struct err *e)
{
	*length_ns += a->kind == ACTION_WAIT ? SCENARIO_LEADER_WAIT_MS * NS_PER_MS : a->ns;
	switch (a->kind) {
	case ACTION_FAULT: return check_fault_line(l, s, a, length_ns, e);
	case ACTION_WAIT: return check_wait(l, s, a, e);
	case ACTION_SEND:
	case ACTION_REQUEST:
		return scenario_error(s, a->line, e, "a test has either the lab's clients or its own requests; remove "
			"`clients:`, `rate:` and `duration:`, or this line");
	case ACTION_EXPECT:
		return scenario_error(s, a->line, e, "a test cannot have expectations, because the lesson does not promise "
			"them; the lab's checkers decide the verdict");
	default: return 0;
	}
}

static int refuse_duration(const struct scenario_limits *l, const struct scenario *s, int line, struct err *e)
{
	return scenario_error(s, line, e, "a test of the lab %s can last at most %g s: its lesson promises nothing about "
		"longer outages", s->lab, (double)l->max_duration_ms / 1000);
}

int scenario_limits_check(const struct scenario_limits *l, const struct scenario *s, int64_t *duration_ms,
	struct err *e)
{
	int64_t length_ns = 0, length_ms = 0;
	if (check_settings(l, s, e) != 0)
		return -1;
	if (s->duration_ms > l->max_duration_ms)
		return refuse_duration(l, s, s->line[SETTING_DURATION], e);
	for (const struct scenario_action *a = s->actions; a < s->actions + s->actions_n; a++) {
		if (check_action(l, s, a, &length_ns, e) != 0)
			return -1;
		length_ms = (length_ns + NS_PER_MS - 1) / NS_PER_MS;
		if (length_ms - length_ms % 100 > l->max_duration_ms) /* node faults add a few milliseconds */
			return refuse_duration(l, s, a->line, e);
		if (s->duration_ms && length_ms - length_ms % 100 > s->duration_ms)
			return scenario_error(s, a->line, e, "this line can end at %g s, after the duration that line %d sets",
				(double)length_ms / 1000, s->line[SETTING_DURATION]);
	}
	*duration_ms = s->duration_ms ? s->duration_ms : length_ms + TAIL_MS;
	*duration_ms = *duration_ms > l->max_duration_ms ? l->max_duration_ms : *duration_ms;
	*duration_ms = *duration_ms < length_ms ? length_ms : *duration_ms;
	return 0;
}

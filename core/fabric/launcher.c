#include "launcher.h"

#include <stdlib.h>

#include "process/fast_start/fork_server.h"
#include "process/fast_start/node_pool.h"
#include "process/fast_start/runtime_pool.h"
#include "process/program_kind.h"
#include "process/stranger.h"
#include "sandbox/box.h"

enum repeat { REPEAT_NONE, REPEAT_FAILURE, REPEAT_LOST_HOST };

struct launcher {
	enum start_program program;
	struct fork_servers *servers;  /* owned; NULL unless the program is in Python */
	struct runtime_pool *hosts;    /* owned; NULL unless it has a host */
	struct node_pool *checkpoints; /* owned */
	const char *turned_off[START_METHODS]; /* why; or NULL */
	enum repeat repeat; /* why the last run is being repeated */
	int passed_repeats;
	unsigned storms;    /* that have begun */
	bool last_failed;   /* so the next run is likely to fail too, and to need cold starts anyway */
	/* A failure was not confirmed. If the node is nondeterministic, each repeat could hide another real failure. */
	bool is_distrusted;
	struct current_run {
		const char *cold_reason;
		bool is_storm, is_trial, confirms, wants_checkpoints;
		struct launch_summary summary;
	} run;
};

static bool is_off(const char *variable)
{
	const char *setting = getenv(variable);
	return setting && strcmp(setting, "0") == 0;
}

bool failures_are_rerun(void)
{
	return !is_off("DLAB_RERUN");
}

static void read_settings(struct launcher *l)
{
	const char **off = l->turned_off;
	if (getenv("LD_PRELOAD"))
		off[START_CHECKPOINT] = off[START_HOST] = "LD_PRELOAD is set";
	if (is_off("DLAB_REUSE"))
		off[START_CHECKPOINT] = off[START_HOST] = "DLAB_REUSE is 0";
	if (l->servers && is_off("DLAB_FORK_SERVER"))
		off[START_CHECKPOINT] = off[START_FORK] = off[START_SNAPSHOT] = "DLAB_FORK_SERVER is 0";
}

struct launcher *launcher_new(char *const *argv, const char *cwd, bool in_sandbox, struct guard *guard)
{
	struct launcher *l = xcalloc(1, sizeof *l);
	l->servers = fork_servers_new(argv, cwd, guard);
	l->hosts = runtime_pool_new(host_command(argv, cwd, in_sandbox ? BOX_NODE_HOST : NULL), guard);
	l->checkpoints = node_pool_new(argv[0], l->servers, guard);
	if (l->servers)
		l->program = PROGRAM_PYTHON;
	else if (l->hosts)
		l->program = PROGRAM_HOSTED;
	else if (program_kind_of(argv[0], cwd) == BINARY_RUST)
		l->program = PROGRAM_RUST;
	read_settings(l);
	return l;
}

void launcher_free(struct launcher *l)
{
	if (!l)
		return;
	node_pool_free(l->checkpoints);
	runtime_pool_free(l->hosts);
	fork_servers_free(l->servers);
	free(l);
}

int64_t launcher_cpu_ns(const struct launcher *l)
{
	return l ? node_pool_cpu_ns(l->checkpoints) + runtime_pool_cpu_ns(l->hosts) : 0;
}

/* --- runs --- */

static const char *reason_from_earlier_runs(const struct launcher *l)
{
	if (l->repeat == REPEAT_LOST_HOST)
		return runtime_pool_last_loss(l->hosts);
	if (l->repeat == REPEAT_FAILURE)
		return "the run failed with fast starts, and was repeated";
	if (l->is_distrusted)
		return "an earlier run failed only with fast starts";
	return l->last_failed && l->run.confirms ? "the previous run failed" : NULL;
}

void launcher_begin_run(struct launcher *l, const char *cold_reason, bool is_trial, bool is_storm)
{
	if (!l)
		return;
	l->storms += is_storm && !is_trial;
	bool confirms = !is_trial && failures_are_rerun() && !is_off("DLAB_CONFIRM");
	l->run = (struct current_run){ .is_storm = is_storm, .is_trial = is_trial, .confirms = confirms };
	l->run.cold_reason = cold_reason ? cold_reason : reason_from_earlier_runs(l);
	l->run.summary.plan.reason = l->run.cold_reason;
}

static enum repeat next_repeat(const struct launcher *l, bool failed, bool lost_host)
{
	bool needs_confirmation = failed && l->run.confirms && l->run.summary.plan.method != START_COLD;
	if (lost_host && !(needs_confirmation && runtime_pool_program_ended(l->hosts)))
		return REPEAT_LOST_HOST;
	bool needs_more_passes = l->run.summary.is_unconfirmed && l->passed_repeats < PASSES_TO_DISMISS;
	return needs_confirmation || needs_more_passes ? REPEAT_FAILURE : REPEAT_NONE;
}

bool launcher_end_run(struct launcher *l, enum launch_outcome outcome)
{
	if (!l)
		return false;
	struct launch_summary *summary = &l->run.summary;
	bool failed = outcome == LAUNCH_FAILED;
	summary->is_unconfirmed = l->repeat == REPEAT_FAILURE && outcome == LAUNCH_PASSED;
	l->is_distrusted |= summary->is_unconfirmed;
	if (l->run.confirms && outcome != LAUNCH_NO_VERDICT)
		l->last_failed = failed;
	l->passed_repeats = summary->is_unconfirmed ? l->passed_repeats + 1 : 0;
	node_pool_end_run(l->checkpoints);
	l->repeat = next_repeat(l, failed, !runtime_pool_end_run(l->hosts));
	return l->repeat != REPEAT_NONE;
}

struct launch_summary launcher_summary(const struct launcher *l)
{
	return l ? l->run.summary : (struct launch_summary){ .plan = { START_COLD, "this is a single run" } };
}

/* --- nodes --- */

static struct host_owner host_owner_of(const struct start_facts *f)
{
	if (f->isolation == ISOLATION_SANDBOX)
		return (struct host_owner){ .node = f->node, .resume = box_resume };
	if (f->isolation == ISOLATION_USER)
		return (struct host_owner){ .node = f->node, .user = stranger_node(f->node) };
	return (struct host_owner){ .node = HOST_SHARED };
}

/* Returns NULL if the node has started, and otherwise why not. */
static const char *start_fast(struct launcher *l, enum start_method method, const struct start_facts *facts,
	const struct launch *node, struct child *c)
{
	switch (method) {
	case START_SNAPSHOT:
		return snapshot_start_node(fork_servers_snapshots(l->servers), node, c);
	case START_FORK:
		return fork_servers_spawn(l->servers, node->hash_seed, c, node->spec);
	case START_CHECKPOINT:
		l->run.wants_checkpoints = true;
		return node_pool_spawn(l->checkpoints, node->hash_seed, node->folder, c, node->spec);
	default:
		return runtime_pool_spawn(l->hosts, host_owner_of(facts), c, node->spec);
	}
}

static void record_plan(struct start_plan *of_run, struct start_plan of_node)
{
	if (of_node.method > of_run->method)
		of_run->method = of_node.method;
	if (of_node.reason)
		of_run->reason = of_node.reason;
}

int launcher_spawn(struct launcher *l, struct start_facts facts, const struct launch *node, struct child *c,
	struct err *e)
{
	if (!l)
		return child_spawn(c, node->spec, e);
	facts.program = l->program;
	facts.storm = l->run.is_storm ? l->storms : 0;
	facts.is_trial = l->run.is_trial;
	facts.cold_reason = l->run.cold_reason;
	memcpy(facts.refusal, l->turned_off, sizeof facts.refusal);
	struct start_plan plan = start_plan_choose(&facts);
	while (plan.method != START_COLD && (facts.refusal[plan.method] = start_fast(l, plan.method, &facts, node, c))) {
		l->run.summary.is_fallback |= plan.method != START_CHECKPOINT;
		plan = start_plan_choose(&facts);
	}
	record_plan(&l->run.summary.plan, plan);
	if (plan.method != START_COLD)
		return 0;
	runtime_pool_vacate(l->hosts, facts.node);
	return child_spawn(c, node->spec, e);
}

void launcher_offer(struct launcher *l, struct child *c, bool is_inside_step)
{
	if (!l || !c->pid || c->reaped || c->in < 0)
		return;
	if (!l->run.wants_checkpoints)
		runtime_pool_offer(l->hosts, c, is_inside_step);
	else if (!is_inside_step)
		node_pool_offer(l->checkpoints, c);
}

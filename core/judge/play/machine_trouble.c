#include "machine_trouble.h"

#include <stdio.h>
#include <stdlib.h>

#include "fabric/sleep_watch.h"
#include "judge/lab/no_verdict.h"
#include "trace/phase_log.h"
#include "kit.h"

enum { DELAYED_LIMIT_FACTOR = 4 /* of the real-time limit: a run ends then, however busy the machine is */ };

struct run_attempt run_attempt_begin(const struct play *p, struct run_repeats *repeats)
{
	run_time_begin();
	return (struct run_attempt){ suspension_mark(), *p->cluster.manner, repeats };
}

static void withdraw_verdict(struct result *r, const char *rule, const char *why)
{
	free(r->expected);
	free(r->seen);
	free(r->hint);
	r->expected = r->hint = NULL;
	r->seen = xstrdup(why);
	snprintf(r->rule, sizeof r->rule, "%s", rule);
	r->source[0] = r->nodes[0] = '\0';
	memset(r->evidence, 0, sizeof r->evidence);
	r->verdict = VERDICT_UNKNOWN;
	r->kind = FINDING_OTHER;
	r->timed_out = true;
	r->start_failed = r->needs_vtime = false;
}

/* False if the run cannot be repeated. */
static bool discard_attempt(struct play *p, struct run_repeats *repeats)
{
	if (p->spec->watch || p->spec->take_over || p->spec->store_live || repeats->left == 0)
		return false;
	repeats->left--;
	p->result->verdict = VERDICT_WORLD;
	return true;
}

/* No delay excuses a crash or a malformed message. On proc, slow_start.h has already judged the first start.
 * A served cluster gets no grade, and its user needs to hear which port did not open. */
static bool may_come_from_delay(const struct play *p)
{
	const struct result *r = p->result;
	if (r->start_failed)
		return r->timed_out && p->ops->in_containers && !p->spec->forwards_ports;
	if (r->timed_out)
		return true;
	if (r->verdict == VERDICT_UNKNOWN)
		return strcmp(r->rule, TEST_CANNOT_RUN) != 0;
	for (int i = 0; i < p->lanes.nodes; i++)
		if (p->node[i].exit_status >= 0 && !p->node[i].may_end)
			return false;
	const char *property = p->failure ? p->failure->data.property : NULL;
	return r->verdict == VERDICT_FAIL && !(property && strcmp(property, PROPERTY_PROTOCOL) == 0);
}

static struct machine_delay measure_delay(const struct play *p)
{
	pid_t pids[NODES_MAX];
	for (int i = 0; i < p->lanes.nodes; i++)
		pids[i] = p->ops->pid ? p->ops->pid(p->fabric, i) : 0;
	return machine_delay_worst(pids, p->lanes.nodes);
}

/* Delays strike at random, so the same failure in every attempt is the node's. But steady load raises every cost, and
 * severe load can prevent all progress. */
static bool is_confirmed(const struct result *r, const struct run_repeats *repeats)
{
	if (repeats->same_failures <= SUSPENSION_REPEATS_MAX || r->kind == FINDING_COST)
		return false;
	return r->kind == FINDING_SAFETY || repeats->delay.level == DELAY_MILD;
}

/* Few safety properties depend on time, as a lease does, so only a severe delay puts a violation in doubt. */
static bool excuse_delay(struct play *p, struct run_repeats *repeats)
{
	struct result *r = p->result;
	if (r->verdict == VERDICT_WORLD || p->spec->probe || !may_come_from_delay(p))
		return false;
	struct machine_delay delay = measure_delay(p);
	if (delay.level < (r->kind == FINDING_SAFETY ? DELAY_SEVERE : DELAY_MILD))
		return false;
	repeats->same_failures = strcmp(repeats->rule, r->rule) == 0 ? repeats->same_failures + 1 : 1;
	repeats->delay = delay;
	memcpy(repeats->rule, r->rule, sizeof r->rule);
	if (discard_attempt(p, repeats))
		return true;
	if (!is_confirmed(r, repeats))
		withdraw_verdict(r, RULE_MACHINE_TOO_SLOW, play_text(p, "%s. That may be why it ended with \"%s\". Run "
			"the test again with fewer programs running, or with --fabric sim", delay.text, r->rule));
	return false;
}

void run_repeats_report(const struct run_repeats *repeats, struct result *r)
{
	if (repeats->same_failures > 0 && r->verdict == VERDICT_PASS)
		result_warn(r, WARNING_OTHER, LANE_NONE,
			"an attempt that ended with \"%s\" was repeated, because %s",
			repeats->rule, repeats->delay.text);
}

/* In real time, a suspension can cause any result, even a pass: the clients skip the requests of that time.
 * On sim it can only make a real-time limit expire, which never violates a safety property. */
bool run_attempt_end(struct play *p, const struct run_attempt *attempt, bool fabric_failed)
{
	struct result *r = p->result;
	bool is_simulated = p->ops->deterministic;
	bool is_certain = is_simulated && !fabric_failed && (r->verdict == VERDICT_PASS || r->kind == FINDING_SAFETY);
	if (is_certain || p->unjudged)
		return false;
	if (!suspended_since(attempt->mark))
		return !is_simulated && !fabric_failed && excuse_delay(p, attempt->repeats);
	*p->cluster.manner = attempt->manner;
	if (discard_attempt(p, attempt->repeats))
		return true;
	if (r->verdict != VERDICT_WORLD && (!is_simulated || r->timed_out || r->needs_vtime))
		withdraw_verdict(r, RULE_INTERRUPTED,
			"dlab was suspended during the run, by Ctrl-Z or because the machine slept. Run the test again");
	return false;
}

[[noreturn]] static void end_timed_out(struct play *p, const char *rule, const char *why)
{
	p->result->timed_out = true;
	play_undecided(p, rule, why);
}

/* NULL without evidence against the nodes: a slow disk is not measured, and some kernels report no waits at all. */
static const char *describe_own_time(struct play *p, struct run_time time, int64_t own_ns)
{
	if (time.cpu_ns > own_ns / 2)
		return "mostly computing. Look for slow handlers, or a flood of messages or timers";
	if (p->ops == &fabric_sim && sim_sleeping_handler(p->fabric))
		return "and the nodes slept or blocked. Wait with a timer instead";
	return NULL;
}

/* In real time, excuse_delay looks for a delay afterwards. A caller's own limit is only a budget. */
void play_check_real_time(struct play *p, int64_t limit_ns, const char *setting)
{
	bool is_measured = p->ops->deterministic && !p->spec->real_limit_ns;
	struct run_time time = is_measured ? run_time_sample(p) : (struct run_time){ 0 };
	int64_t elapsed_ns = clock_ns() - p->real_began_ns, own_ns = elapsed_ns - time.delay_ns;
	if (own_ns <= limit_ns && elapsed_ns / DELAYED_LIMIT_FACTOR <= limit_ns)
		return;
	const char *took = play_text(p, "the run took more than %lld s of real time%s", (long long)(limit_ns / NS_PER_S),
		setting);
	if (own_ns <= limit_ns && time.longest_wait_ns > time.cpu_ns)
		end_timed_out(p, RULE_MACHINE_TOO_SLOW, play_text(p, "%s, because it waited %lld s for a processor. Run the "
			"test again with fewer programs running", took, (long long)(time.delay_ns / NS_PER_S)));
	const char *cause = is_measured ? describe_own_time(p, time, own_ns) : NULL;
	if (cause)
		end_timed_out(p, RULE_NODES_TOO_SLOW, play_text(p, "%s, %s", took, cause));
	p->result->timed_out = true;
	play_inconclusive(p, took);
}

[[noreturn]] void play_starved(struct play *p, int node)
{
	p->result->start_failed = p->phase == PLAY_STARTING;
	end_timed_out(p, RULE_MACHINE_TOO_SLOW, play_text(p, "%s %s, because the machine is busy. Run the test again with "
		"fewer programs running, or with -j 1", play_node_name(p, node), exit_text(EXIT_STARVED)));
}

#include "start_plan.h"

#include <stddef.h>

/* Each sandbox has its own snapshots. This bounds their memory. */
enum { SANDBOXES_WITH_SNAPSHOTS = 16 };
enum { COLD_STORMS = 5 };

const char *start_method_name(enum start_method method)
{
	static const char *const names[START_METHODS] = { [START_COLD] = "cold", [START_SNAPSHOT] = "snapshot",
		[START_FORK] = "fork", [START_CHECKPOINT] = "checkpoint", [START_HOST] = "host" };
	return names[method];
}

static struct start_plan cold(const char *reason)
{
	return (struct start_plan){ START_COLD, reason };
}

static struct start_plan unless_refused(const struct start_facts *f, enum start_method method, const char *reason)
{
	return f->refusal[method] ? cold(f->refusal[method]) : (struct start_plan){ method, reason };
}

/* A host resets itself, so an untrusted node could keep its memory in one. The cold runs fail a node that needs to. */
static struct start_plan untrusted_host(const struct start_facts *f)
{
	if (f->storm <= COLD_STORMS && !f->is_trial)
		return cold("in grading, the directed tests and the first storms use new processes");
	return unless_refused(f, START_HOST, NULL);
}

/* A checkpoint resets itself, and a fork server learns from its first node. A snapshot is out of the node's reach. */
static struct start_plan in_sandbox(const struct start_facts *f)
{
	if (f->program != PROGRAM_PYTHON)
		return cold("the sandbox has no checkpoints");
	if (f->node >= SANDBOXES_WITH_SNAPSHOTS)
		return cold("only the first 16 sandboxes have snapshots");
	return unless_refused(f, START_SNAPSHOT, NULL);
}

static struct start_plan in_virtual_time(const struct start_facts *f)
{
	if (f->program != PROGRAM_PYTHON || !f->has_disk || f->has_sockets || f->has_rough_clock)
		return cold("the node runs in virtual time");
	return f->isolation == ISOLATION_SANDBOX ? in_sandbox(f) : unless_refused(f, START_SNAPSHOT, NULL);
}

static struct start_plan trusted_in_lockstep(const struct start_facts *f)
{
	if (f->program == PROGRAM_HOSTED)
		return unless_refused(f, START_HOST, NULL);
	if (f->program == PROGRAM_RUST)
		return cold("Rust programs have no checkpoints");
	if (f->program == PROGRAM_OTHER && f->has_rough_clock)
		return cold("the test replaces the system clock");
	if (f->program == PROGRAM_PYTHON && f->refusal[START_CHECKPOINT])
		return unless_refused(f, START_FORK, f->refusal[START_CHECKPOINT]);
	return unless_refused(f, START_CHECKPOINT, NULL);
}

struct start_plan start_plan_choose(const struct start_facts *f)
{
	if (f->timing == TIMING_REAL)
		return cold("the test runs in real time");
	if (f->cold_reason)
		return cold(f->cold_reason);
	if (f->isolation != ISOLATION_NONE && f->program == PROGRAM_HOSTED && f->timing == TIMING_LOCKSTEP)
		return untrusted_host(f);
	if (f->isolation == ISOLATION_USER)
		return cold("each node runs as a separate user");
	if (f->timing == TIMING_UNKNOWN)
		return cold("the first start shows whether the node needs virtual time");
	if (f->timing == TIMING_VIRTUAL)
		return in_virtual_time(f);
	return f->isolation == ISOLATION_SANDBOX ? in_sandbox(f) : trusted_in_lockstep(f);
}

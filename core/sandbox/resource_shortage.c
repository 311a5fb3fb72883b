#include "resource_shortage.h"

#include "process/hoard.h"
#include "process/machine_resources.h"
#include "trace/proto.h"

enum resource_kind { PROCESS_IDS, MEMORY, DISK, RESOURCES };

static const struct resource {
	const char *unit;
	int64_t per_node, almost_none;
	const char *const *refusals;
} resources[RESOURCES] = {
	[PROCESS_IDS] = { "process ids", NODE_THREADS, 16, (const char *const[]){
		"Resource temporarily unavailable", "resource temporarily unavailable", /* strerror; Go */
		"can't start new thread",                                               /* Python */
		"unable to create native thread", "unable to create new native thread", /* Java */
		"failed to create new OS thread",                                       /* Go */
		"failed to spawn thread",                                               /* Rust */
		"uv_thread_create", "EAGAIN",                                           /* Node.js */
		"pthread_create", "Cannot fork", "can't fork", NULL } },
	[MEMORY] = { "MB of memory", NODE_MEMORY_MB, 32, (const char *const[]){
		"Cannot allocate memory", "cannot allocate memory", "ENOMEM", NULL } },
	[DISK] = { "MB of disk space", NODE_DISK_MB, 1, (const char *const[]){
		"No space left on device", "no space left on device", "ENOSPC", NULL } },
};

static int64_t amount_left(const struct shortage_watch *w, enum resource_kind kind)
{
	if (kind == DISK)
		return machine_disk_left_mb(w->folder);
	return kind == MEMORY ? machine_memory_left_mb() : machine_process_ids_left();
}

static bool was_refused(const struct shortage_watch *w, enum resource_kind kind, const char *output)
{
	for (const char *const *phrase = resources[kind].refusals; *phrase; phrase++)
		if (strstr(output, *phrase))
			return true;
	return kind == MEMORY && machine_oom_kills() > w->oom_kills;
}

void shortage_watch_start(struct shortage_watch *w)
{
	w->oom_kills = machine_oom_kills();
}

int shortage_check(struct shortage_watch *w, const char *output, int nodes, struct err *e)
{
	bool was_retry = w->retrying, suspect = false;
	w->retrying = false;
	for (enum resource_kind kind = PROCESS_IDS; output && kind < RESOURCES; kind++) {
		const struct resource *r = &resources[kind];
		int64_t left = amount_left(w, kind), allowed = nodes * r->per_node;
		if (left >= r->almost_none && !was_refused(w, kind, output))
			continue;
		suspect = true;
		if (!w->alone)
			return err_set(e, MACHINE_ERROR "the grading machine may have been short of %s", r->unit);
		w->retrying = !was_retry && !w->exceeds_limits;
		if (w->retrying)
			return SHORTAGE_RETRY;
		if (left < allowed)
			return err_set(e, MACHINE_ERROR "the grading machine had only %lld %s left, but this submission may use "
				"%lld. Free some or raise the limit, and grade it again", (long long)left, r->unit, (long long)allowed);
	}
	w->exceeds_limits |= suspect;
	return 0;
}

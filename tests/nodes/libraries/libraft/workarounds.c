/* workarounds.c - keeps the library's known bugs from happening, so that they hide no false alarm.
 *
 * `-bug NAME` turns one workaround off. tests/labs/real_libraries.py describes each bug under that name. */
#include "node.h"

#include <string.h>

const char *exposed_bug = "";

static bool avoids(const char *bug)
{
	return strcmp(exposed_bug, bug) != 0;
}

raft_index workaround_acknowledged(raft_index last_stored, raft_index verified)
{
	return avoids("acknowledgement") && verified < last_stored ? verified : last_stored;
}

bool workaround_delays_change(void)
{
	return avoids("early-change") && raft.state == RAFT_LEADER && log_term(raft.commit_index) != raft.current_term;
}

static void barrier_ended(struct raft_barrier *barrier, int status)
{
	raft_free(barrier);
}

/* The library tries to commit only its last entry, so a no-op keeps it from counting copies of an old one. */
static void append_no_op(void)
{
	if (raft.state == RAFT_LEADER && log_term(raft_last_index(&raft)) != raft.current_term)
		raft_barrier(&raft, raft_calloc(1, sizeof(struct raft_barrier)), barrier_ended);
}

/* configuration_index must be that of the last committed change, to which the library returns after a conflict. */
static void mark_loaded_change_uncommitted(void)
{
	if (raft.configuration_index <= raft.commit_index || raft.configuration_uncommitted_index)
		return;
	raft.configuration_uncommitted_index = raft.configuration_index;
	do
		raft.configuration_index--;
	while (raft.configuration_index > raft.log.offset && log_entry(raft.configuration_index)->type != RAFT_CHANGE);
}

void workaround_after_event(void)
{
	if (avoids("figure-8"))
		append_no_op();
	if (avoids("loaded-change"))
		mark_loaded_change_uncommitted();
}

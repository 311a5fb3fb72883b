/* machine.c - the state machine, and the reports. The library has no getters for most of what they need. */
#include "node.h"

#include <stdio.h>
#include <string.h>

static int64_t digest;
static raft_index reported_index; /* of the last apply report */
static bool has_unreported_snapshot;

int64_t machine_digest(void)
{
	return digest;
}

const struct raft_entry *log_entry(raft_index index)
{
	const struct raft_log *log = &raft.log;
	return &log->entries[(log->front + index - log->offset - 1) % log->size];
}

raft_term log_term(raft_index index)
{
	return index == raft.log.snapshot.last_index ? raft.log.snapshot.last_term : log_entry(index)->term;
}

static void report_state(void)
{
	static const char *const roles[] = { [RAFT_UNAVAILABLE] = "follower", [RAFT_FOLLOWER] = "follower",
		[RAFT_CANDIDATE] = "candidate", [RAFT_LEADER] = "leader" };
	static char previous[256];
	raft_index last = raft_last_index(&raft);
	struct dlab_text *report = dlab_body(d, "state");
	dlab_put_string(report, "role", roles[raft.state]);
	dlab_put_int(report, "term", (int64_t)raft.current_term);
	dlab_put_string(report, "vote", node_name(raft.voted_for));
	dlab_put_int(report, "commit", (int64_t)raft.commit_index);
	dlab_put_int(report, "last_index", (int64_t)last);
	dlab_put_int(report, "last_term", (int64_t)log_term(last));
	struct dlab_json json = dlab_as_json(report);
	if (strncmp(previous, json.s, json.n) != 0) {
		snprintf(previous, sizeof previous, "%.*s", (int)json.n, json.s);
		dlab_state(d, report);
	}
}

/* The library does not export its decoder. After a version byte and the number of servers, each server has an ID,
 * an address with a final zero, and a role byte. The numbers are little-endian. */
static struct dlab_json voters_in(const struct raft_entry *change)
{
	struct dlab_text *voters = dlab_array(d);
	const char *data = change->buf.base, *next = data + 1 + sizeof(uint64_t);
	for (int i = 0; i < data[1]; i++) {
		const char *address = next + sizeof(uint64_t), *role = address + strlen(address) + 1;
		if (*role == RAFT_VOTER)
			dlab_put_string(voters, NULL, address);
		next = role + 1;
	}
	return dlab_as_json(voters);
}

static struct dlab_text *apply_report(raft_index index, raft_term term)
{
	struct dlab_text *report = dlab_body(d, "apply");
	dlab_put_int(report, "index", (int64_t)index);
	dlab_put_int(report, "term", (int64_t)term);
	reported_index = index;
	return report;
}

static void report_next_entry(void)
{
	const struct raft_entry *entry = log_entry(reported_index + 1);
	struct dlab_text *report = apply_report(reported_index + 1, entry->term);
	dlab_put_string(report, "command", entry->type == RAFT_COMMAND ? entry->buf.base : NULL);
	if (entry->type == RAFT_CHANGE)
		dlab_put(report, "members", voters_in(entry));
	dlab_apply(d, report);
}

static void report_snapshot(void)
{
	struct dlab_text *report = apply_report(raft.log.snapshot.last_index, raft.log.snapshot.last_term);
	dlab_put_bool(report, "snapshot", true);
	dlab_put_int(report, "digest", digest);
	dlab_apply(d, report);
}

void machine_report(void)
{
	report_state();
	if (has_unreported_snapshot)
		report_snapshot();
	has_unreported_snapshot = false;
	while (reported_index < raft.last_applied) /* the state machine is not called for barriers and changes */
		report_next_entry();
}

static int apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result)
{
	machine_report();
	for (const char *c = command->base; *c; c++)
		digest = (digest * 31 + *c) % 1000000007;
	report_next_entry();
	*result = NULL;
	return 0;
}

static int snapshot(struct raft_fsm *fsm, struct raft_buffer **buffers, unsigned *n)
{
	int64_t *copy = raft_malloc(sizeof *copy);
	*copy = digest;
	*buffers = raft_malloc(sizeof **buffers);
	**buffers = (struct raft_buffer){ copy, sizeof *copy };
	*n = 1;
	return 0;
}

static int restore(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
	digest = *(const int64_t *)buffer->base;
	raft_free(buffer->base);
	has_unreported_snapshot = true;
	return 0;
}

struct raft_fsm machine = { .version = 1, .apply = apply, .snapshot = snapshot, .restore = restore };

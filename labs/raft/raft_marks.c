#include "raft_steps.h"

#include "carried.h"
#include "field.h"
#include "query.h"

/* A node reports a vote for another, and its next message goes to that node. */
static bool grants_vote(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_STATE, NULL) {
		const struct event *reply = event_after(p, e->cause ? e->cause : e->seq, EVENT_SEND, NULL);
		if (reply && reply->src == e->src && reply->dst != e->src && mark_is_between_nodes(p, reply) &&
			field_is(e->text, "vote", play_node_name(p, reply->dst)))
			return true;
	}
	return false;
}

static bool sends_command(const struct play *p)
{
	FOR_OPS(op, p, "propose") {
		struct slice command = field_value(op->request, "command");
		FOR_EVENTS(e, p, op->call_seq, EVENT_SEND, NULL)
			if (command.n && text_holds_value(e->text, command))
				return true;
	}
	return false;
}

/* A log has at most one entry for each proposal, and a no-op for each term. */
static bool follower_stores_entry(const struct play *p)
{
	lane_set leaders = 0;
	int64_t proposals = 0;
	bool is_stored = false;
	FOR_OPS(op, p, "propose")
		proposals++;
	FOR_EVENTS(e, p, 0, EVENT_STATE, NULL) {
		int64_t length = field_int_or(e->text, "last_index", 0);
		if (length > proposals && length - proposals > field_int_or(e->text, "term", 0))
			return false;
		if (field_is(e->text, "role", "leader"))
			leaders |= lane_bit(e->src);
		is_stored |= !(leaders & lane_bit(e->src)) && length > 0;
	}
	return is_stored;
}

static bool applies_command(const struct play *p)
{
	FOR_EVENTS(e, p, 0, EVENT_APPLY, NULL)
		if (field_value(e->text, "command").s)
			return true;
	return false;
}

/* A node that has saved something, but less than the commands that it has applied. */
static bool discards_entries(const struct play *p)
{
	for (int node = 0; node < play_nodes(p); node++) {
		int64_t applied = 0, stored = play_storage_bytes(p, node);
		FOR_EVENTS(e, p, 0, EVENT_APPLY, NULL)
			if (e->src == node)
				applied += (int64_t)field_value(e->text, "command").n;
		if (stored > 0 && stored < applied)
			return true;
	}
	return false;
}

const struct test_mark raft_elect_marks[] = {
	{ "vote", "a node reports a vote and answers the candidate", .step = "Vote", .shown_by = grants_vote,
		.rules = { 1, 3, 4 } },
	{ 0 },
};

const struct test_mark raft_log_marks[] = {
	{ "sent", "the leader sends an entry", .step = "Send an entry", .shown_by = sends_command },
	{ "stored", "a follower stores entries, without extra copies", .step = "Store it",
		.shown_by = follower_stores_entry, .rules = { 15, 17 } },
	{ "applied", "a node applies a command", .step = "Commit it", .shown_by = applies_command,
		.rules = { 11, 13, 14, 16, 18 } },
	{ "replied", "the leader replies to its client", .step = "Reply to the client", .sent = "propose_ok",
		.is_blameless = true, .rules = { 19, 20 } },
	{ 0 },
};

const struct test_mark raft_snap_marks[] = {
	{ "compacted", "a node discards applied entries", .step = "Compact", .shown_by = discards_entries,
		.rules = { 30 } },
	{ "all", "all nodes apply 500 commands in little space", .step = "Send snapshots", .after = "size",
		.rules = { 33 } },
	{ 0 },
};

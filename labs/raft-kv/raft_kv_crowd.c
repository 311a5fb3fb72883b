#include "raft_kv_crowd.h"

#include "kv.h"
#include "kv_bulk.h"
#include "kv_findings.h"

enum { CROWD = 70, FIRST_KEY = 100, CHANGED = 500 };

static const char RESULTS[] = "Correct replies: results match the stored data";

static const char *write_body(struct play *p, size_t i)
{
	return play_text(p, "{\"type\":\"write\",\"key\":%zu,\"value\":%zu,\"session\":\"creator\",\"seq\":%zu}",
		FIRST_KEY + i, i, i + 1);
}

/* Some sessions' names are prefixes of others. */
static const char *cas_body(struct play *p, size_t i)
{
	return play_text(p, "{\"type\":\"cas\",\"key\":%zu,\"from\":%zu,\"to\":%zu,"
		"\"session\":\"crowd-%zu\",\"seq\":1}", FIRST_KEY + i, i, CHANGED + i, i);
}

static const char *read_body(struct play *p, size_t i)
{
	return play_text(p, "{\"type\":\"read\",\"key\":%zu}", FIRST_KEY + i);
}

static int64_t changed_value(size_t i)
{
	return CHANGED + (int64_t)i;
}

void crowd_fill(struct play *p)
{
	play_note(p, "one session writes %d keys, and then each key gets a cas from a new session", CROWD);
	kv_bulk_need(p, &(struct kv_bulk){ .nodes = scene_here(p), .n = CROWD, .body = write_body, .rule = RESULTS,
		.expected = "since a write creates its key", .hint = "does this reply belong to another request?" });
	kv_bulk_need(p, &(struct kv_bulk){ .nodes = scene_here(p), .n = CROWD, .body = cas_body, .concurrent = true,
		.rule = RESULTS, .expected = "since that value was written",
		.hint = "was the write of this key executed? Is the number of keys, or the size of a seq, limited?" });
}

void crowd_check(struct play *p)
{
	play_note(p, "all %d sessions retry their cas, and copies of old writes arrive", CROWD);
	int node = kv_bulk_need(p, &(struct kv_bulk){ .nodes = scene_here(p), .n = CROWD, .body = cas_body,
		.concurrent = true,
		.extra_ms = 2 * CROWD_OUTAGE_MS, .rule = "Exactly-once semantics: a retry gets the original result",
		.property = PROPERTY_SAME_REPLY, .expected = "as for its first copy",
	 .hint = "what did this node record in its session table when it applied the first copy? Does the table keep every "
		"session forever?" });
	for (size_t i = 0; i < CROWD; i += CROWD / 4)
		play_wait(p, play_send_body(p, -1, node, slice_of(write_body(p, i)), KV_TRY_MS / 4));
	kv_bulk_need(p, &(struct kv_bulk){ .nodes = scene_here(p), .n = CROWD, .body = read_body, .value = changed_value,
		.concurrent = true, .rule = RESULTS, .expected = "since a cas to that value was acknowledged",
		.hint = "which request wrote the value in this reply, and to which key?" });
}

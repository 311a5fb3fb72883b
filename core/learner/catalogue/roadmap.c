#include "roadmap.h"

#include "base/file_list.h"
#include "course/course_view.h"
#include "judge/lab/mit_course.h"
#include "catalogue.h"

enum track { MAIN_PATH, ELECTIVE, PROMOTED /* on the main path since 0.3.0; an elective before */ };

/* A prerequisite comes earlier in the course, and those of the main path are on the main path. */
static const struct roadmap_row {
	const char *lab;
	enum track track;
	const char *needs[PREREQUISITES_MAX];
} rows[] = {
	{ "echo", MAIN_PATH, { NULL } },
	{ "sockets", MAIN_PATH, { NULL } },
	{ "exactly-once", MAIN_PATH, { "echo" } },
	{ "cap", MAIN_PATH, { "exactly-once" } },

	{ "unique-ids", MAIN_PATH, { "echo" } },
	{ "lamport", MAIN_PATH, { "exactly-once" } },
	{ "vector", MAIN_PATH, { "lamport" } },
	{ "chat", ELECTIVE, { "vector" } },
	{ "broadcast", MAIN_PATH, { "exactly-once" } },
	{ "election", ELECTIVE, { "exactly-once" } },
	{ "queue", ELECTIVE, { "exactly-once" } },
	{ "codec", ELECTIVE, { "echo" } },
	{ "clock-sync", ELECTIVE, { "lamport" } },

	{ "shard", MAIN_PATH, { "exactly-once" } },
	{ "replication", MAIN_PATH, { "cap" } },
	{ "quorum", MAIN_PATH, { "vector", "shard" } },
	{ "causal", ELECTIVE, { "vector", "replication" } },
	{ "cache", ELECTIVE, { "shard" } },

	{ "raft", MAIN_PATH, { "replication" } },
	{ "raft-kv", MAIN_PATH, { "raft", "exactly-once" } },
	{ "paxos", ELECTIVE, { "replication" } },
	{ "lock", ELECTIVE, { "exactly-once" } },
	{ "etcd", ELECTIVE, { "lock" } },
	{ "vr", ELECTIVE, { "replication" } },
	{ "zab", ELECTIVE, { "replication" } },
	{ "shard-kv", ELECTIVE, { "raft-kv", "shard" } },

	{ "heartbeat", ELECTIVE, { "exactly-once" } },
	{ "swim", MAIN_PATH, { "broadcast" } },
	{ "two-phase-commit", MAIN_PATH, { "exactly-once" } },
	{ "three-phase-commit", ELECTIVE, { "two-phase-commit" } },
	{ "txn", ELECTIVE, { "two-phase-commit" } },
	{ "snapshot", ELECTIVE, { "lamport" } },
	{ "saga", ELECTIVE, { "two-phase-commit" } },

	{ "mapreduce", MAIN_PATH, { "exactly-once" } },
	{ "dag", ELECTIVE, { "mapreduce" } },
	{ "stream", ELECTIVE, { "mapreduce", "snapshot" } },
	{ "scheduler", ELECTIVE, { "mapreduce" } },

	{ "crdt", MAIN_PATH, { "vector", "broadcast" } },
	{ "generals", ELECTIVE, { "broadcast" } },
	{ "pbft", PROMOTED, { "raft" } },
	{ "tendermint", ELECTIVE, { "pbft" } },
	{ "hotstuff", ELECTIVE, { "pbft" } },
	{ "tracing", ELECTIVE, { "lamport" } },
	{ "reconcile", ELECTIVE, { "exactly-once" } },

	{ "kafka", MAIN_PATH, { "replication" } },
	{ "dfs", ELECTIVE, { "shard", "replication" } },
	{ "lsm", ELECTIVE, { "exactly-once" } },
	{ "spanner", ELECTIVE, { "txn", "clock-sync" } },
	{ "resilience", ELECTIVE, { "exactly-once" } },

	{ "kademlia", MAIN_PATH, { "shard" } },
	{ "topologies", ELECTIVE, { "broadcast" } },
	{ "sidecar", ELECTIVE, { "shard", "resilience" } },
};

static const struct roadmap_row *row_of(const struct lab *lab)
{
	static const struct roadmap_row none = { "", MAIN_PATH, { NULL } };
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (strcmp(rows[i].lab, lab->id) == 0)
			return &rows[i];
	return &none;
}

static const struct lab *listed_after(const struct lab *last)
{
	const struct lab *const *l = registry_listed();
	while (last && *l && *l != last)
		l++;
	return last && *l ? l[1] : *l;
}

const struct lab *roadmap_after(const struct lab *last)
{
	if (course_followed())
		return listed_after(last);
	bool next = !last;
	for (int stage = last ? last->stage : 1; stage <= STAGE_COUNT; stage++)
		for (const struct lab *const *l = registry_listed(); *l; l++) {
			if (next && (*l)->stage == stage)
				return *l;
			next |= *l == last;
		}
	return NULL;
}

bool roadmap_is_elective(const struct lab *lab)
{
	return !course_followed() && row_of(lab)->track == ELECTIVE;
}

bool roadmap_is_on_short_route(const struct lab *lab)
{
	return !course_followed() && word_in(lab->id, SHORT_ROUTE);
}

bool roadmap_is_promoted(const struct lab *lab)
{
	return !course_followed() && row_of(lab)->track == PROMOTED;
}

const struct lab *roadmap_prerequisite(const struct lab *lab, size_t i)
{
	const struct roadmap_row *row = row_of(lab);
	for (size_t k = 0; k < PREREQUISITES_MAX && row->needs[k]; k++) {
		const struct lab *needed = catalogue_lab(row->needs[k]);
		if (needed && !course_omits(needed) && !mit_course_is_followed() && i-- == 0)
			return needed;
	}
	return NULL;
}

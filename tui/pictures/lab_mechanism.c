#include "lab_mechanism.h"

static const struct { const char *lab, *sentence; } mechanisms[] = {
	{ "causal", "Causal consistency: a replica holds a write back until it has stored the writes that it depends on" },
	{ "chat", "Ordered broadcast: a node delivers a message to its room only after those that must come before it" },
	{ "dfs", "Blocks and their replicas: n1 records each block's version, and data nodes on two racks store it" },
	{ "heartbeat", "Failure detection: a node suspects a peer whose heartbeats have been missing for too long" },
	{ "lock", "Locks with leases: n1 queues requests by token, and a node holds a lock only while its lease is valid" },
	{ "paxos", "Paxos: acceptors promise a ballot, then accept its value; a majority's acceptance makes it final" },
	{ "saga", "Sagas: n1 books a trip one service at a time, and undoes the earlier steps if a later one fails" },
	{ "shard-kv", "Sharding: the controller assigns each shard to a Raft group, and groups hand shards over" },
	{ "three-phase-commit", "Three-phase commit: participants vote, then precommit, then commit; n1 coordinates" },
	{ "vector", "A row has a node's vector clock (a dot is 0), or its values: several are concurrent siblings" },
	{ "vr", "Viewstamped Replication: a view's primary orders the log, and a majority's copies commit an entry" },
	{ "zab", "Zab: a leader gives each transaction a zxid (epoch:counter), and a majority's copies commit it" },
};

const char *lab_mechanism(struct slice lab)
{
	for (size_t i = 0; i < ARRAY_LEN(mechanisms); i++)
		if (slice_is(lab, mechanisms[i].lab))
			return mechanisms[i].sentence;
	return NULL;
}

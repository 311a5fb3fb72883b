#include "live_defaults.h"

#include <stdlib.h>

#include "node_settings.h"

/* The settings are those that change what a class sees. The dashboard shows them. */
static const struct live_default {
	const char *lab;
	const char *node;         /* in solutions/demos: the reference with the demo's picture; or NULL */
	const char *settings;
	int nodes;
	int latency_ms;           /* constant; 0: the usual random one */
	const char *size_setting; /* one whose default is the number of nodes, or NULL */
} defaults[] = {
	{ "exactly-once", "exactly-once.py", .settings = "" },
	{ "cap", "cap.py", .settings = "timeout_ms=300" },
	{ "lamport", "lamport.py", "", .latency_ms = 1 }, /* its lock needs FIFO links */
	{ "broadcast", .settings = "hub=off" },
	{ "shard", "shard_ring.py", .settings = "strategy=ring spare=0" },
	{ "replication", "replication.py", .settings = "mode=async" },
	{ "quorum", "quorum.py", "r=2 w=2 sloppy=on overwrite=on", .size_setting = "n" },
	{ "raft", "raft_paper.py", .settings = "pre_vote=off check_quorum=off no_op=off" },
	{ "raft-kv", "raft_kv.py", .settings = "" },
	{ "swim", "swim.py", .settings = "" },
	{ "two-phase-commit", "two-phase-commit.py", "", .latency_ms = 40 }, /* to crash a node between the phases */
	{ "mapreduce", "mapreduce.py", .settings = "task_ms=500" },
	{ "crdt", "crdt.py", .settings = "crdt=or-set" },
	{ "pbft", "pbft_replica.py", "", .nodes = 4 },
	{ "tendermint", .settings = "", .nodes = 4 },
	{ "hotstuff", .settings = "", .nodes = 4 },
	{ "kafka", "kafka.py", .settings = "" },
	{ "kademlia", "kademlia_tables.py", .settings = "" },
};

static const struct live_default *default_of(const struct lab *lab)
{
	static const struct live_default none = { "", .settings = "" };
	for (size_t i = 0; i < ARRAY_LEN(defaults); i++)
		if (strcmp(defaults[i].lab, lab->id) == 0)
			return &defaults[i];
	return &none;
}

int live_default_nodes(const struct lab *lab)
{
	return default_of(lab)->nodes;
}

int live_default_latency_ms(const struct lab *lab)
{
	return default_of(lab)->latency_ms ? default_of(lab)->latency_ms : -1;
}

const char *live_default_node(const struct lab *lab)
{
	return default_of(lab)->node;
}

static bool a_test_sets(const struct lab *lab, const char *name)
{
	char *key = xasprintf("\"%s\":", name);
	bool found = false;
	for (const struct test *t = lab->tests; t->id && !found; t++)
		found = t->config && strstr(t->config, key);
	free(key);
	return found;
}

static int check_settings(json_t *config, const json_t *usual, const struct lab *lab, struct err *e)
{
	const char *name, *settings = default_of(lab)->settings;
	json_t *value;
	json_object_foreach(config, name, value) {
		const json_t *like = json_object_get(usual, name);
		bool fits = like && (json_is_boolean(like) ? json_is_boolean(value) : json_typeof(like) == json_typeof(value));
		if (like && !fits)
			return err_set(e, "%s takes %s", name,
				json_is_boolean(like) ? "on or off" : json_is_string(like) ? "a word" : "a whole number");
		if (!like && !a_test_sets(lab, name))
			return err_set(e, "the reference solution of %s has no setting \"%.40s\"%s%s", lab->id, name,
				*settings ? "; the default is " : "", settings);
	}
	return 0;
}

int live_defaults_add(json_t *config, const struct lab *lab, int nodes, struct err *e)
{
	json_t *all = json_object();
	if (default_of(lab)->size_setting)
		json_object_set_new(all, default_of(lab)->size_setting, json_integer(nodes));
	int rc = node_settings_parse(all, slice_of(default_of(lab)->settings), e);
	if (rc == 0)
		rc = check_settings(config, all, lab, e);
	json_object_update(all, config);
	json_object_clear(config); /* for the order of the table */
	json_object_update(config, all);
	json_decref(all);
	return rc;
}

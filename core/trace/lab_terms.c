#include "lab_terms.h"

#include <stdio.h>

#include "canon.h"
#include "proto.h"

static const struct lab_terms raft = { "term", "leader", "follower", NULL, 0 };

static const struct { const char *lab; struct lab_terms terms; } by_lab[] = {
	{ "replication", { "epoch", "leader", "follower", NULL, 0 } },
	{ "paxos", { "ballot", "leader", "follower", NULL, 0 } },
	{ "vr", { "view", "primary", "backup", NULL, 0 } },
	{ "zab", { "epoch", "leader", "follower", NULL, 0 } },
	{ "shard-kv", { "term", "leader", "follower", NULL, 3 } },
	{ "saga", { "term", "leader", "follower", "accepted", 0 } },
	{ "pbft", { "view", "primary", "backup", NULL, 0 } },
	{ "tendermint", { "round", "proposer", "validator", NULL, 0 } },
	{ "hotstuff", { "view", "leader", "replica", NULL, 0 } },
	{ "kafka", { "epoch", "leader", "follower", NULL, 0 } },
};

struct slice lab_of_run(struct slice lab, struct slice options)
{
	if (options.n && options.s[0] == '{' && slice_is(lab, "free") && json_valid(options, NULL)) {
		struct slice named = json_member(options, "lab");
		if (named.n >= 2 && named.s[0] == '"')
			lab = (struct slice){ named.s + 1, named.n - 2 };
	}
	return lab;
}

const struct lab_terms *lab_terms_of(struct slice lab, struct slice options)
{
	lab = lab_of_run(lab, options);
	for (size_t i = 0; i < ARRAY_LEN(by_lab); i++)
		if (slice_is(lab, by_lab[i].lab))
			return &by_lab[i].terms;
	return &raft;
}

const char *lab_role(const struct lab_terms *t, const char *role)
{
	return strcmp(role, raft.leader) == 0 ? t->leader : strcmp(role, raft.follower) == 0 ? t->follower : role;
}

bool state_leads(struct slice body)
{
	struct slice role = json_member(body, "role");
	return slice_is(role, "\"leader\"") || slice_is(role, "\"primary\"");
}

bool state_follows(struct slice body)
{
	struct slice role = json_member(body, "role");
	return slice_is(role, "\"follower\"") || slice_is(role, "\"backup\"");
}

int lab_group_of(const struct lab_terms *t, int node)
{
	return t->group_size ? node / t->group_size : 0;
}

const char *lab_group_name(const struct lab_terms *t, int node, bool brief, char out[GROUP_NAME])
{
	int group = lab_group_of(t, node);
	if (group > 0)
		snprintf(out, GROUP_NAME, brief ? "g%d" : "group %d", group);
	else
		snprintf(out, GROUP_NAME, "%s", !t->group_size ? "" : brief ? "ctl" : "controller");
	return out;
}

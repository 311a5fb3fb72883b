/* raft: consensus on a replicated log.
 *
 * Clients send {"type": "propose", "command": "..."} to any node. The starter only reports that it is a follower.
 * Start with on_election_timeout; the other handlers come later. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"
#include "dlab_validate.h"

#include <string.h>

enum role { FOLLOWER, CANDIDATE, LEADER };

struct raft {
	enum role role;
	int64_t term, commit;
	const char *vote; /* part 3: persist term, vote and log with dlab_save, dlab_load */
	int64_t last_index, last_term;
};

static const char *const role_names[] = { "follower", "candidate", "leader" };

/* Call this whenever the role, term or vote changes. The grader sees only what you report. */
static void report(struct dlab *d, const struct raft *r)
{
	struct dlab_text *body = dlab_body(d, "state");
	dlab_put_string(body, "role", role_names[r->role]);
	dlab_put_int(body, "term", r->term);
	dlab_put_string(body, "vote", r->vote);
	dlab_put_int(body, "commit", r->commit);
	dlab_put_int(body, "last_index", r->last_index);
	dlab_put_int(body, "last_term", r->last_term);
	dlab_state(d, body);
}

/* The state machine: returns the digest after this command. The first digest is 0. */
int64_t next_digest(int64_t digest, const char *command)
{
	for (; command && *command; command++)
		digest = (digest * 31 + (unsigned char)*command) % 1000000007;
	return digest;
}

/* Part 1, step 3: count the votes here. */
static void on_vote(struct dlab *d, const struct dlab_msg *answer, void *arg)
{
	(void)d, (void)answer, (void)arg;
}

static void ask_for_vote(struct dlab *d, struct raft *r, const char *peer)
{
	struct dlab_text *body = dlab_body(d, "request_vote");
	dlab_put_int(body, "term", r->term);
	dlab_put_string(body, "candidate_id", dlab_node_id(d));
	dlab_rpc(d, peer, body, on_vote, r, 100); /* times out after 100 ms */
}

void ask_all_others(struct dlab *d, struct raft *r)
{
	for (size_t i = 0; i < dlab_node_count(d); i++)
		if (strcmp(dlab_node(d, i), dlab_node_id(d)) != 0)
			ask_for_vote(d, r, dlab_node(d, i));
}

static void on_election_timeout(struct dlab *d, const struct dlab_msg *m, void *arg);

static void start_election_timer(struct dlab *d, struct raft *r)
{
	dlab_timer(d, "election", 150 + (int64_t)dlab_random(d, 150), on_election_timeout, r);
}

static void on_election_timeout(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	struct raft *r = arg;
	/* Your code goes here. Increment the term, become CANDIDATE and vote for dlab_node_id(d).
	 * Then call report and ask_all_others. */
	start_election_timer(d, r);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m;
	struct raft *r = arg;
	/* Part 3: load the saved state here. Part 5: dlab_config(d) may list the initial "members". */
	report(d, r);
	start_election_timer(d, r);
}

static void on_request_vote(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct raft *r = arg;
	struct dlab_text *body = dlab_body(d, "request_vote_ok");
	dlab_put_int(body, "term", r->term);
	dlab_put_bool(body, "vote_granted", false);
	dlab_reply(d, m, body);
}

static void on_append_entries(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct raft *r = arg;
	struct dlab_text *body = dlab_body(d, "append_entries_ok");
	dlab_put_int(body, "term", r->term);
	dlab_put_bool(body, "success", false);
	dlab_reply(d, m, body);
}

static void on_propose(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "command:text"))
		return;
	const struct raft *r = arg;
	if (r->role != LEADER) {
		dlab_reply_error(d, m, 11, "not the leader");
		return;
	}
	/* Part 2: append and replicate the command. Once it is applied, reply propose_ok with index and digest.
	 * Call dlab_apply with index, term and command for each entry, in order. */
}

static void on_reconfigure(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "add?:text remove?:text"))
		return;
	(void)arg;
	dlab_reply_error(d, m, 11, "not the leader");
}

int main(void)
{
	struct raft r = { .role = FOLLOWER };
	struct dlab *d = dlab_new();
	dlab_on(d, "init", on_init, &r);
	dlab_on(d, "request_vote", on_request_vote, &r);
	dlab_on(d, "append_entries", on_append_entries, &r);
	dlab_on(d, "propose", on_propose, &r);
	dlab_on(d, "reconfigure", on_reconfigure, &r);
	return dlab_run(d);
}

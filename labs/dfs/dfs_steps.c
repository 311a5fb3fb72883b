#include "dfs.h"

#include "inject.h"
#include "kit.h"
#include "op_facts.h"
#include "scene.h"
#include "suspects.h"
#include "swarm.h"

enum {
	ATTEMPT_MS = 3000,  /* the timeout of a request that need not succeed */
	SAFE_MODE_MS = 3000 /* for which n1 may refuse after it starts */
};

/* --- single requests --- */

struct op *dfs_attempt(struct play *p, int node, const char *body)
{
	struct op *op = play_send_body(p, 0, node, slice_of(body), ATTEMPT_MS);
	play_wait(p, op);
	need_keys(p, op);
	return op;
}

const struct op *dfs_demand(struct play *p, int node, const char *body)
{
	const struct op *op = play_ask(p, node, "%s", body);
	play_need_answer(p, op);
	need_keys(p, op);
	return op;
}

void dfs_outlast_safe_mode(struct play *p)
{
	play_for(p, SAFE_MODE_MS);
}

/* n1 may have just started, so error 11 is retried until its safe mode must be over. */
struct dfs_version *dfs_locate(struct play *p, int file, int index, lane_set *nodes)
{
	const char *body = dfs_locate_body(p, file);
	int64_t end_ms = play_elapsed_ms(p) + (play_time_is_exact(p) ? SAFE_MODE_MS : DFS_REPAIR_MS);
	const struct op *op = play_ask(p, 0, "%s", body);
	while (op->status == OP_FAILED && op->code == ERROR_UNAVAILABLE && play_elapsed_ms(p) < end_ms + DFS_POLL_MS) {
		play_for(p, DFS_POLL_MS);
		op = play_ask(p, 0, "%s", body);
	}
	play_need_answer(p, op);
	need_keys(p, op);
	return dfs_check_locate(p, op, file, index, nodes);
}

const struct op *dfs_try_read(struct play *p, int node, const struct dfs_version *v, lane_set nodes)
{
	const struct op *op = dfs_attempt(p, node, dfs_read_body(p, v, nodes));
	if (op->status == OP_OK)
		dfs_check_read(p, op, v);
	return op;
}

/* For an attempt that has failed. In real time, a busy machine can delay the reply. */
void dfs_need_error(struct play *p, const struct op *op, int code, int lesson_rule, const char *hint)
{
	if (op->status == OP_OK || op->status == OP_SKIPPED || (op->answer.n ? op->code == code : !play_time_is_exact(p)))
		return;
	FAIL_OPS(p, OPS(op), .rule = play_text(p, "a %s that fails gets an error reply", op->f), .kind = FINDING_LIVENESS,
		.expected = play_text(p, "error %d within %d s", code, ATTEMPT_MS / 1000), .seen = say_answer(p, op),
		.hint = hint, .lesson_rule = lesson_rule);
}

lane_set dfs_live_nodes(struct play *p)
{
	lane_set live = 0;
	for (int node = 1; node < play_nodes(p); node++)
		live |= play_is_up(p, node) ? lane_bit(node) : 0;
	return live;
}

/* The last crash of one of the nodes; or 0. */
static uint64_t crash_of(struct play *p, lane_set nodes)
{
	return suspect_crash(p, nodes, 1, UINT64_MAX);
}

/* --- writing --- */

/* A metadata server that has just started may refuse until it has heard from the data nodes. After other faults, it
 * may also believe that they are dead. */
struct dfs_version *dfs_allocate(struct play *p, int file, int index, bool parity, int digits)
{
	const char *body = dfs_allocate_body(p, file, index, parity);
	bool is_healthy = play_time_is_exact(p) && !test_is_swarm(play_test(p)) && !suspect_any_loss(p, 1, UINT64_MAX) &&
		!suspect_crash(p, dfs_data_nodes(p), 1, UINT64_MAX);
	int64_t end_ms = play_elapsed_ms(p) + (is_healthy ? SAFE_MODE_MS + DFS_POLL_MS : DFS_REPAIR_MS);
	for (; play_elapsed_ms(p) < end_ms; play_for(p, DFS_POLL_MS)) {
		const struct op *op = dfs_attempt(p, 0, body);
		if (op->status == OP_OK)
			return dfs_check_allocate(p, op, digits);
		if (op->code != ERROR_UNAVAILABLE)
			break;
	}
	return dfs_check_allocate(p, dfs_demand(p, 0, body), digits);
}

void dfs_need_racks(struct play *p, const struct dfs_version *v, int racks)
{
	if (dfs_count_racks(p, dfs_pipeline(v)) < racks)
		FAIL_OPS(p, OPS(v->allocate), .rule = "rack awareness: a block survives the loss of any rack",
			.expected = play_text(p, "nodes from %d different racks", racks), .seen = say_answer(p, v->allocate),
			.kind = FINDING_OTHER, .hint = "does the choice of each node consider the racks of those already chosen?",
			.lesson_rule = racks == DFS_COPIES ? RULE_THREE_RACKS : RULE_PLACEMENT, .subject = dfs_subject(p, v),
			.claims = { CLAIM_WRONG(v->allocate->return_seq, play_text(p, "chose %d of %d racks",
			dfs_count_racks(p, dfs_pipeline(v)), racks)) });
}

/* For an allocation at least 10 s after the last crash. */
void dfs_need_live_pipeline(struct play *p, const struct dfs_version *v)
{
	lane_set dead = dfs_pipeline(v) & ~dfs_live_nodes(p);
	if (dead)
		FAIL_OPS(p, OPS(v->allocate), .kind = FINDING_LIVENESS, .rule = "placement: new blocks go to live nodes",
			.expected = play_text(p, "no %s in a pipeline, 10 s after the crash", say_nodes(p, dead)),
			.seen = say_answer(p, v->allocate), .hint = "does allocate skip the nodes whose heartbeats have stopped, "
				"and reply with error 11 if fewer than three remain?",
			.lesson_rule = lane_set_count(dfs_live_nodes(p)) < DFS_COPIES ? RULE_TOO_FEW_NODES : RULE_LIVE_PIPELINES,
			.subject = dfs_subject(p, v),
			.claims = { CLAIM(crash_of(p, lane_bit(lane_first(dead))), "crashed"),
				CLAIM_WRONG(v->allocate->return_seq, play_text(p, "placed it on %s",
				play_node_name(p, lane_first(dead)))) });
	dfs_need_racks(p, v, dfs_count_racks(p, dfs_live_nodes(p)) > 1 ? 2 : 1);
}

void dfs_commit(struct play *p, struct dfs_version *v)
{
	v->commit = dfs_demand(p, 0, dfs_commit_body(p, v));
}

void dfs_store(struct play *p, struct dfs_version *v)
{
	v->write = dfs_demand(p, v->pipeline[0], dfs_write_body(p, v));
	dfs_check_write(p, v->write, v);
}

struct dfs_version *dfs_write_block(struct play *p, int file, int index, bool parity, int digits)
{
	struct dfs_version *v = dfs_allocate(p, file, index, parity, digits);
	for (int64_t end_ms = play_elapsed_ms(p) + DFS_REPAIR_MS; dfs_pipeline(v) & ~dfs_live_nodes(p);) {
		if (play_elapsed_ms(p) >= end_ms)
			dfs_need_live_pipeline(p, v);
		play_for(p, DFS_POLL_MS);
		v = dfs_allocate(p, file, index, parity, digits);
	}
	dfs_store(p, v);
	dfs_commit(p, v);
	return v;
}

/* Writes or overwrites the first n blocks, which alternate between two files. */
void dfs_write_blocks(struct play *p, int n, bool parity, int digits)
{
	for (int i = 0; i < n; i++)
		dfs_write_block(p, i % 2, i / 2, parity, digits);
}

/* --- properties that must hold soon --- */

/* Goes on after the first finding, because a node may notice a corrupt replica only when it is read. */
static bool holds_for_all(struct play *p, dfs_block_check *check, struct finding *f)
{
	bool holds = true;
	for (int file = 0; file < DFS_FILES; file++) {
		int length = dfs_length(p, file);
		if (length == 0)
			continue;
		const struct op *op = dfs_attempt(p, 0, dfs_locate_body(p, file));
		if (op->status != OP_OK) {
			*f = (struct finding){ .rule = "a node answers locate", .expected = "locate_ok", .seen = say_answer(p, op),
				.kind = FINDING_OTHER, .hint = "n1 may refuse only briefly after a restart. What is it waiting for?",
				.lesson_rule = RULE_STARTUP, .subject = SUBJECT("request", "locate", op->call_seq),
				.claims = { CLAIM_WRONG(op_last_seq(op), "did not serve it") } };
			return false;
		}
		for (int index = 0; index < length; index++) {
			lane_set listed;
			struct dfs_version *v = dfs_check_locate(p, op, file, index, &listed);
			struct finding found;
			if (check(p, v, listed, &found) || !holds)
				continue;
			holds = false;
			*f = found;
			f->evidence[0] = op->return_seq;
			f->evidence[1] = found.evidence[0];
			f->evidence[2] = v->write ? v->write->call_seq : 0;
			f->evidence[3] = v->commit->return_seq;
		}
	}
	return holds;
}

/* The last attempt begins after the deadline, so that slow attempts do not shorten the time. */
void dfs_need_for_all(struct play *p, dfs_block_check *check, int64_t limit_ms)
{
	int64_t end_ms = play_elapsed_ms(p) + limit_ms;
	for (struct finding f = { 0 };; play_for(p, DFS_POLL_MS * (limit_ms / DFS_REPAIR_MS))) {
		bool is_last = play_elapsed_ms(p) >= end_ms;
		if (holds_for_all(p, check, &f))
			return;
		f.kind = FINDING_LIVENESS;
		if (is_last)
			play_fail(p, &f);
	}
}

void dfs_need_soon_for_all(struct play *p, dfs_block_check *check)
{
	dfs_need_for_all(p, check, DFS_REPAIR_MS);
}

static const char *say_listed(struct play *p, const struct dfs_version *v, lane_set listed)
{
	return play_text(p, "after 10 s, locate lists %s for %s", listed ? say_nodes(p, listed) : "no node", dfs_say(p, v));
}

static struct finding_claim listing(struct play *p, const struct dfs_version *v, lane_set listed, bool is_wrong)
{
	struct finding_claim claim = CLAIM(v->located, play_text(p, "lists %s", listed ? say_nodes(p, listed) : "no node"));
	claim.is_wrong = is_wrong;
	return claim;
}

/* The rule by which the block must have its three copies now. */
static int rule_of_copies(struct play *p, const struct dfs_version *v)
{
	if (dfs_live_nodes(p) != dfs_data_nodes(p))
		return v->parity ? RULE_REBUILDING : RULE_REREPLICATION;
	return v->corrupted && !v->parity ? RULE_VERIFIED_READS : RULE_THREE_REPLICAS;
}

/* The node has had an older version of the block, and was not in this one's pipeline. */
static bool had_only_older(const struct dfs_version *v, int node)
{
	for (const struct dfs_version *old = v->older; old; old = old->older)
		if (old->file == v->file && old->index == v->index && old->write && (dfs_pipeline(old) & lane_bit(node)))
			return !(dfs_pipeline(v) & lane_bit(node));
	return false;
}

/* "" unless a later version of the block has been sent to a pipeline. */
static const char *ask_about_later_version(struct play *p, const struct dfs_version *v)
{
	for (const struct dfs_version *other = dfs_versions(p); other; other = other->older)
		if (other->block == v->block && other->number > v->number && other->write)
			return play_text(p, " Version %lld was written later. Does a data node keep the old version until a new "
				"one is committed?", (long long)other->number);
	return "";
}

/* `read` is NULL if locate listed no live node. */
static const char *why_unreadable(struct play *p, const struct dfs_version *v, const struct op *read)
{
	if (v->commit->call_ns - v->write->return_ns > NS_PER_S)
		return "this version waited for its commit, and replaced an old one or began a new block. Does n1 leave a "
			"version alone that may still be committed, however long that takes?"
			IF_CRASH(" Does it do so even after a restart?");
	if (read && v->parity)
		return dfs_live_nodes(p) == dfs_data_nodes(p) ? "can a node decode the block from any two fragments?" :
			"can a node decode the block from any two fragments, and does it skip a node that is down?";
	return play_text(p, "%s%s" IF_CRASH(" Does a data node find its blocks after a restart?"),
		read ? "did the listed nodes store this version?" : "do the data nodes report this version to n1?",
		ask_about_later_version(p, v));
}

bool dfs_is_readable(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	const struct op *read = NULL;
	for (lane_set rest = listed & dfs_live_nodes(p); rest; rest &= rest - 1)
		if ((read = dfs_try_read(p, lane_first(rest), v, listed))->status == OP_OK)
			return true;
	*f = (struct finding){ .rule = "availability: a committed block can be read", .kind = FINDING_OTHER,
		.expected = "a live node that locate lists returns the block",
		.seen = read ? play_text(p, "%s; %s", say_listed(p, v, listed), say_answer(p, read)) : say_listed(p, v, listed),
		.hint = why_unreadable(p, v, read),
		.evidence = { read ? read->call_seq : 0 },
		.lesson_rule = v->parity && dfs_live_nodes(p) != dfs_data_nodes(p) ? RULE_DEGRADED_READS :
		RULE_DURABLE_REPLICAS,
		.subject = dfs_subject(p, v),
		.claims = { CLAIM(v->commit->return_seq, "committed it"), listing(p, v, listed, !read),
			CLAIM_WRONG(read ? op_last_seq(read) : 0, "did not return it") } };
	return false;
}

/* For a block that has too few copies, all of them on live nodes. */
static const char *why_few_copies(struct play *p, const struct dfs_version *v, lane_set listed)
{
	lane_set absent = dfs_pipeline(v) & dfs_live_nodes(p) & ~listed & ~v->corrupted;
	for (lane_set rest = absent; rest; rest &= rest - 1)
		if (!suspect_crash(p, lane_bit(lane_first(rest)), v->allocate->call_seq, trace_count(play_trace(p))))
			return play_text(p, "%s was in the pipeline, and has not crashed since. %s",
				play_node_name(p, lane_first(rest)), v->listed & lane_bit(lane_first(rest)) ?
				"An earlier locate listed it, so what removed its copy?" : "Did it store this version and report it?");
	if (absent)
		return play_text(p, "%s was in the pipeline, and has restarted. Does it still report this version?",
			play_node_name(p, lane_first(absent)));
	return "a crash or corruption has cost this block a copy. Follow its repair: which order did n1 send last, and "
		"what became of it?";
}

bool dfs_is_placed(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	lane_set dead = listed & ~dfs_live_nodes(p);
	int racks = dfs_count_racks(p, dfs_live_nodes(p)) < 2 || v->parity ? 1 : 2;
	*f = (struct finding){ .rule = "re-replication: every block has three copies on live nodes", .kind = FINDING_OTHER,
		.expected = "at least three nodes, all of them up",
		.seen = play_text(p, "%s%s", say_listed(p, v, listed),
			dead ? play_text(p, "; down: %s", say_nodes(p, dead)) : ""),
		.hint = dead ? "when does n1 declare a data node dead, and stop counting its replicas?" :
			lane_set_count(listed) < DFS_COPIES ? why_few_copies(p, v, listed) : NULL,
		.lesson_rule = rule_of_copies(p, v), .subject = dfs_subject(p, v),
		.claims = { CLAIM(dead ? crash_of(p, dead) : 0, "crashed"), listing(p, v, listed, true) } };
	if (dead || lane_set_count(listed) < DFS_COPIES)
		return false;
	*f = (struct finding){ .rule = "rack awareness: every block has replicas in two racks", .kind = FINDING_OTHER,
		.expected = "replicas in two racks, now that both have live nodes", .seen = say_listed(p, v, listed),
		.hint = "does re-replication look at racks? Three replicas in one rack need a fourth in another",
		.lesson_rule = RULE_RACK_REPAIR, .subject = dfs_subject(p, v), .claims = { listing(p, v, listed, true) } };
	return dfs_count_racks(p, listed) >= racks;
}

/* A full replica is read while the network is cut, so that it must be the node's own. */
bool dfs_is_served(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	const struct op *failed = NULL;
	if (!dfs_is_placed(p, v, listed, f))
		return false;
	if (!v->parity)
		play_probe_alone(p);
	for (lane_set rest = listed; rest; rest &= rest - 1) {
		const struct op *read = dfs_try_read(p, lane_first(rest), v, listed);
		failed = read->status == OP_OK ? failed : read;
	}
	if (!v->parity)
		play_heal(p);
	if (failed)
		*f = (struct finding){ .rule = "re-replication: every node that locate lists has the block",
			.kind = FINDING_OTHER, .expected = v->parity ? "each listed node returns the block" :
				"each listed node returns the block on its own",
			.seen = play_text(p, "%s, but %s", say_listed(p, v, listed), say_answer(p, failed)),
			.hint = (v->corrupted & lane_bit(failed->node)) ?
				"this node's copy was corrupt. Does it delete the copy, and does each block report replace the "
				"previous one at n1, even if it is empty?" :
				play_text(p, "does n1 count only replicas of the committed version, as of each node's latest "
					"heartbeat?%s", ask_about_later_version(p, v)),
			.nodes = lane_bit(failed->node), .evidence = { failed->call_seq },
			.lesson_rule = v->corrupted & lane_bit(failed->node) || !had_only_older(v, failed->node) ?
			rule_of_copies(p, v) : RULE_NO_STALE_REPLICAS,
			.subject = dfs_subject(p, v),
			.claims = { listing(p, v, listed, false), CLAIM_WRONG(op_last_seq(failed), "did not return it") } };
	return !failed;
}

/* Three holders are not enough if two of them have the same fragment. */
static bool survives_any_loss(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	for (lane_set lost = v->parity ? listed : 0; lost; lost &= lost - 1) {
		if (dfs_is_readable(p, v, listed & ~lane_bit(lane_first(lost)), f))
			continue;
		f->lesson_rule = RULE_REBUILDING;
		f->rule = "erasure coding: a block survives the loss of any one node";
		f->expected = play_text(p, "the other nodes can decode it without %s", play_node_name(p, lane_first(lost)));
		f->seen = play_text(p, "%s, and they cannot", say_listed(p, v, listed));
		f->hint = "do two nodes hold the same fragment? Does n1 look for a missing fragment number, "
			"or only count nodes?";
		return false;
	}
	return true;
}

bool dfs_is_in_three_racks(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	*f = (struct finding){ .rule = "rack awareness: the fragments of a block are in three racks", .kind = FINDING_OTHER,
		.expected = "one fragment in each rack", .seen = say_listed(p, v, listed),
		.hint = "when n1 chooses a node for a lost fragment, does it prefer a rack that has none?",
		.lesson_rule = RULE_REBUILDING, .subject = dfs_subject(p, v), .claims = { listing(p, v, listed, true) } };
	return dfs_count_racks(p, listed) >= DFS_COPIES;
}

/* Re-replication may have copied a version to nodes outside its pipeline. */
static bool is_deleted(struct play *p, const struct dfs_version *v, const struct dfs_version *old, struct finding *f)
{
	lane_set holders = dfs_pipeline(old) | old->listed;
	for (lane_set rest = holders & dfs_live_nodes(p); rest; rest &= rest - 1) {
		const struct op *read = dfs_try_read(p, lane_first(rest), old, holders);
		if (read->status != OP_OK)
			continue;
		*f = (struct finding){ .rule = "garbage collection: stale replicas are deleted", .kind = FINDING_OTHER,
			.expected = play_text(p, "no replica of %s, 10 s after it was replaced", dfs_say(p, old)),
			.seen = play_text(p, "%s still returned it at %s", play_node_name(p, read->node),
				say_time(p, read->return_ns)),
			.hint = "what does n1 do when a heartbeat reports a version below the committed one?"
				IF_RESTART(" Is the order repeated, and does the data node delete the file too?"),
			.nodes = lane_bit(read->node), .evidence = { read->call_seq },
			.lesson_rule = RULE_GARBAGE_COLLECTION, .subject = dfs_subject(p, old),
			.claims = { CLAIM(v->commit->return_seq, "replaced it"),
				CLAIM_WRONG(read->return_seq, "still returned it") } };
		return false;
	}
	return true;
}

bool dfs_has_no_stale_replicas(struct play *p, struct dfs_version *v, lane_set, struct finding *f)
{
	for (const struct dfs_version *old = v->older; old; old = old->older)
		if (old->file == v->file && old->index == v->index && dfs_is_committed(old) && !is_deleted(p, v, old, f))
			return false;
	return true;
}

/* Waits until n1 claims that all is well, and then checks the claim. */
void dfs_need_repair(struct play *p)
{
	dfs_need_soon_for_all(p, dfs_is_placed);
	dfs_need_soon_for_all(p, dfs_is_served);
	if (dfs_count_racks(p, dfs_data_nodes(p)) >= DFS_COPIES)
		dfs_need_soon_for_all(p, survives_any_loss);
}

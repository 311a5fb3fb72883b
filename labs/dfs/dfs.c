/* dfs.c - a distributed file system in the style of GFS and HDFS: n1 keeps the metadata, and the others store blocks.
 *
 * The grader plays the client library (parts/dfs_client.h), so it sees where each block is placed. It treats the
 * metadata server's list of replicas as a claim, and reads each replica while the nodes are isolated. */
#include "kit.h"
#include "dfs_client.h"
#include "proto.h"
#include "scene.h"
#include "stored_data.h"
#include "swarm.h"
#include "validation.h"

enum {
	REPAIR_MS = 10000, POLL_MS = 500,
	ATTEMPT_MS = 3000,   /* the timeout of a request that need not succeed */
	SAFE_MODE_MS = 3000, /* for which n1 may refuse after it starts */
	LIMIT_MS = 900000,   /* enough for a node that lets every attempt time out */
	PLACEMENTS = 60,
	PATTERN_DIGITS = 24, /* enough to identify a block in a file */
	LARGE_DIGITS = 6000, LARGE_BLOCKS = 6,
};

/* --- single requests --- */

static struct op *attempt(struct play *p, int node, const char *body)
{
	struct op *op = play_send_body(p, 0, node, slice_of(body), ATTEMPT_MS);
	play_wait(p, op);
	need_keys(p, op);
	return op;
}

static const struct op *demand(struct play *p, int node, const char *body)
{
	const struct op *op = play_ask(p, node, "%s", body);
	play_need_answer(p, op);
	need_keys(p, op);
	return op;
}

/* n1 may have just started, so error 11 is retried until its safe mode must be over. */
static struct dfs_version *locate(struct play *p, int file, int index, lane_set *nodes)
{
	const char *body = dfs_locate_body(p, file);
	int64_t end_ms = play_elapsed_ms(p) + (play_time_is_exact(p) ? SAFE_MODE_MS : REPAIR_MS);
	const struct op *op = play_ask(p, 0, "%s", body);
	while (op->status == OP_FAILED && op->code == ERROR_UNAVAILABLE && play_elapsed_ms(p) < end_ms + POLL_MS) {
		play_for(p, POLL_MS);
		op = play_ask(p, 0, "%s", body);
	}
	play_need_answer(p, op);
	need_keys(p, op);
	return dfs_check_locate(p, op, file, index, nodes);
}

static const struct op *try_read(struct play *p, int node, const struct dfs_version *v, lane_set nodes)
{
	const struct op *op = attempt(p, node, dfs_read_body(p, v, nodes));
	if (op->status == OP_OK)
		dfs_check_read(p, op, v);
	return op;
}

/* For an attempt that has failed. In real time, a busy machine can delay the reply. */
static void need_error(struct play *p, const struct op *op, int code, const char *hint)
{
	if (op->status == OP_OK || op->status == OP_SKIPPED || (op->answer.n ? op->code == code : !play_time_is_exact(p)))
		return;
	FAIL_OPS(p, OPS(op), .rule = play_text(p, "a %s that fails gets an error reply", op->f), .kind = FINDING_LIVENESS,
		.expected = play_text(p, "error %d within %d s", code, ATTEMPT_MS / 1000), .seen = say_answer(p, op), .hint = hint);
}

static lane_set live_nodes(struct play *p)
{
	lane_set live = 0;
	for (int node = 1; node < play_nodes(p); node++)
		live |= play_is_up(p, node) ? lane_bit(node) : 0;
	return live;
}

/* --- writing --- */

/* A metadata server that has just started may refuse until it has heard from the data nodes. */
static struct dfs_version *allocate(struct play *p, int file, int index, bool parity, int digits)
{
	const char *body = dfs_allocate_body(p, file, index, parity);
	for (int64_t end_ms = play_elapsed_ms(p) + REPAIR_MS; play_elapsed_ms(p) < end_ms; play_for(p, POLL_MS)) {
		const struct op *op = attempt(p, 0, body);
		if (op->status == OP_OK)
			return dfs_check_allocate(p, op, digits);
		if (op->code != ERROR_UNAVAILABLE)
			break;
	}
	return dfs_check_allocate(p, demand(p, 0, body), digits);
}

static void commit(struct play *p, struct dfs_version *v)
{
	v->commit = demand(p, 0, dfs_commit_body(p, v));
}

static struct dfs_version *write_block(struct play *p, int file, int index, bool parity, int digits)
{
	struct dfs_version *v = allocate(p, file, index, parity, digits);
	for (int64_t end_ms = play_elapsed_ms(p) + REPAIR_MS; dfs_pipeline(v) & ~live_nodes(p);) {
		if (play_elapsed_ms(p) >= end_ms)
			FAIL_OPS(p, OPS(v->allocate), .kind = FINDING_LIVENESS, .rule = "placement: new blocks go to live nodes",
				.expected = play_text(p, "no %s in a pipeline, 10 s after the crash",
					say_nodes(p, dfs_pipeline(v) & ~live_nodes(p))),
				.seen = say_answer(p, v->allocate), .hint = "does allocate skip the nodes whose heartbeats have stopped?");
		play_for(p, POLL_MS);
		v = allocate(p, file, index, parity, digits);
	}
	v->write = demand(p, v->pipeline[0], dfs_write_body(p, v));
	dfs_check_write(p, v->write, v);
	commit(p, v);
	return v;
}

/* Writes or overwrites the first n blocks, which alternate between two files. */
static void write_blocks(struct play *p, int n, bool parity, int digits)
{
	for (int i = 0; i < n; i++)
		write_block(p, i % 2, i / 2, parity, digits);
}

/* --- properties that must hold soon --- */

/* Looks at one committed block. Returns false and fills in the finding if the property does not hold yet. */
typedef bool block_check(struct play *, struct dfs_version *, lane_set listed, struct finding *);

/* Goes on after the first finding, because a node may notice a corrupt replica only when it is read. */
static bool holds_for_all(struct play *p, block_check *check, struct finding *f)
{
	bool holds = true;
	for (int file = 0; file < DFS_FILES; file++) {
		int length = dfs_length(p, file);
		if (length == 0)
			continue;
		const struct op *op = attempt(p, 0, dfs_locate_body(p, file));
		if (op->status != OP_OK) {
			*f = (struct finding){ .rule = "a node answers locate", .expected = "locate_ok", .seen = say_answer(p, op),
				.hint = "n1 may refuse only briefly after a restart. What is it waiting for?" };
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
		}
	}
	return holds;
}

/* The last attempt begins after the deadline, so that slow attempts do not shorten the time. */
static void need_soon_for_all(struct play *p, block_check *check)
{
	int64_t end_ms = play_elapsed_ms(p) + REPAIR_MS;
	for (struct finding f = { 0 };; play_for(p, POLL_MS)) {
		bool is_last = play_elapsed_ms(p) >= end_ms;
		if (holds_for_all(p, check, &f))
			return;
		f.kind = FINDING_LIVENESS;
		if (is_last)
			play_fail(p, &f);
	}
}

static const char *say_listed(struct play *p, const struct dfs_version *v, lane_set listed)
{
	return play_text(p, "after 10 s, locate lists %s for %s", listed ? say_nodes(p, listed) : "no node", dfs_say(p, v));
}

static bool is_readable(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	const struct op *read = NULL;
	for (lane_set rest = listed & live_nodes(p); rest; rest &= rest - 1)
		if ((read = try_read(p, lane_first(rest), v, listed))->status == OP_OK)
			return true;
	*f = (struct finding){ .rule = "availability: a committed block can be read",
		.expected = "a live node that locate lists returns the block",
		.seen = read ? play_text(p, "%s; %s", say_listed(p, v, listed), say_answer(p, read)) : say_listed(p, v, listed),
		.hint = !read ? "does a data node keep the old version until a new one is committed"
			IF_CRASH(", and find its blocks after a restart") "? How does n1 learn where they are?" :
			v->parity ? "can a node decode the block from any two fragments, and does it skip a node that is down?" :
			"does a data node keep the old version until a new one is committed"
			IF_CRASH(", and find its blocks after a restart") "?",
		.evidence = { read ? read->call_seq : 0 } };
	return false;
}

static bool is_placed(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	lane_set dead = listed & ~live_nodes(p);
	int racks = dfs_count_racks(p, live_nodes(p)) < 2 || v->parity ? 1 : 2;
	*f = (struct finding){ .rule = "re-replication: every block has three copies on live nodes",
		.expected = "at least three nodes, all of them up",
		.seen = play_text(p, "%s%s", say_listed(p, v, listed), dead ? play_text(p, "; down: %s", say_nodes(p, dead)) : ""),
		.hint = dead ? "when does n1 declare a data node dead, and stop counting its replicas?" :
			"does n1 keep looking for blocks with too few copies, and repeat an order that had no effect?" };
	if (dead || lane_set_count(listed) < DFS_COPIES)
		return false;
	*f = (struct finding){ .rule = "rack awareness: every block has replicas in two racks",
		.expected = "replicas in two racks, now that both have live nodes", .seen = say_listed(p, v, listed),
		.hint = "does re-replication look at racks? Three replicas in one rack need a fourth in another" };
	return dfs_count_racks(p, listed) >= racks;
}

/* A full replica is read while the network is cut, so that it must be the node's own. */
static bool is_served(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	const struct op *failed = NULL;
	if (!is_placed(p, v, listed, f))
		return false;
	if (!v->parity)
		play_cut(p, CUT_ALL_NODES);
	for (lane_set rest = listed; rest; rest &= rest - 1) {
		const struct op *read = try_read(p, lane_first(rest), v, listed);
		failed = read->status == OP_OK ? failed : read;
	}
	if (!v->parity)
		play_heal(p);
	if (failed)
		*f = (struct finding){ .rule = "re-replication: every node that locate lists has the block",
			.expected = v->parity ? "each listed node returns the block" : "each listed node returns the block on its own",
			.seen = play_text(p, "%s, but %s", say_listed(p, v, listed), say_answer(p, failed)),
			.hint = (v->corrupted & lane_bit(failed->node)) ?
				"this node's copy was corrupt. Does it delete the copy, so that n1 stops counting it?" :
				"does n1 count only replicas of the committed version, as of each node's latest heartbeat? Does a data node "
				"keep the old version until a new one is committed?",
			.nodes = lane_bit(failed->node), .evidence = { failed->call_seq } };
	return !failed;
}

static bool is_in_three_racks(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	*f = (struct finding){ .rule = "rack awareness: the fragments of a block are in three racks",
		.expected = "one fragment in each rack", .seen = say_listed(p, v, listed),
		.hint = "when n1 chooses a node for a lost fragment, does it prefer a rack that has none?" };
	return dfs_count_racks(p, listed) >= DFS_COPIES;
}

static bool has_no_stale_replicas(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	(void)listed;
	for (const struct dfs_version *old = v->older; old; old = old->older)
		for (int i = 0; old->file == v->file && old->index == v->index && dfs_is_committed(old) && i < DFS_COPIES; i++) {
			const struct op *read = try_read(p, old->pipeline[i], old, dfs_pipeline(old));
			if (read->status != OP_OK)
				continue;
			*f = (struct finding){ .rule = "garbage collection: stale replicas are deleted",
				.expected = play_text(p, "no replica of %s, 10 s after it was replaced", dfs_say(p, old)),
				.seen = play_text(p, "%s still returned it at %s", play_node_name(p, read->node), say_time(p, read->return_ns)),
				.hint = "what does n1 do when a heartbeat reports a version below the committed one?",
				.nodes = lane_bit(read->node), .evidence = { read->call_seq } };
			return false;
		}
	return true;
}

/* Waits until n1 claims that all is well, and then checks the claim. */
static void need_repair(struct play *p)
{
	need_soon_for_all(p, is_placed);
	need_soon_for_all(p, is_served);
}

/* --- faults --- */

static void restart(struct play *p, lane_set nodes)
{
	scene_kill(p, nodes);
	scene_start(p, nodes);
}

/* Changes one digit in the node's copy, in the half that starts at `offset`. Returns as play_overwrite_stored. */
static int damage(struct play *p, int node, struct dfs_version *v, size_t offset)
{
	char wrong[PATTERN_DIGITS];
	memcpy(wrong, v->data + offset, sizeof wrong);
	wrong[sizeof wrong / 2] = wrong[sizeof wrong / 2] == '7' ? '3' : '7';
	int found = play_overwrite_stored(p, node, (struct slice){ v->data + offset, sizeof wrong },
		(struct slice){ wrong, sizeof wrong });
	if (found > 0) {
		v->corrupted |= lane_bit(node);
		play_note(p, "disk corruption: one digit of %s changes on %s", dfs_say(p, v), play_node_name(p, node));
	}
	return found;
}

/* Damages all of the node's replicas while it is down, so that it has no sound copy in memory. */
static void corrupt(struct play *p, int node)
{
	play_kill(p, node);
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older) {
		int found = v->commit ? damage(p, node, v, 0) : 0;
		if (found < 0)
			play_unknown(p, "this test changes files in the data folders, which works on sim and proc only");
		if (!found && v->commit && (dfs_pipeline(v) & ~v->corrupted & lane_bit(node)))
			FAIL_OPS(p, OPS(v->write), .rule = "a replica is stored as plain text",
				.expected = play_text(p, "a file in the data folder of %s contains the digits of %s", play_node_name(p, node),
					dfs_say(p, v)),
				.seen = "no file contains them", .hint = "does the node save the data string unchanged, with node.save?");
	}
	scene_start(p, lane_bit(node));
}

/* --- tests --- */

static void need_racks(struct play *p, const struct dfs_version *v, int racks)
{
	if (dfs_count_racks(p, dfs_pipeline(v)) < racks)
		FAIL_OPS(p, OPS(v->allocate), .rule = "rack awareness: a block survives the loss of any rack",
			.expected = play_text(p, "nodes from %d different racks", racks), .seen = say_answer(p, v->allocate),
			.hint = "does the choice of each node consider the racks of those already chosen?");
}

static void play_placement(struct play *p)
{
	lane_set used = 0, always = dfs_data_nodes(p);
	for (int i = 0; i < PLACEMENTS; i++) {
		const struct dfs_version *v = allocate(p, i % DFS_FILES, 0, false, DFS_DIGITS);
		need_racks(p, v, 2);
		used |= dfs_pipeline(v);
		always &= dfs_pipeline(v);
	}
	if (always || used != dfs_data_nodes(p))
		FAIL(p, .rule = "load balancing: blocks are spread over all data nodes",
			.expected = play_text(p, "each data node gets some of the %d blocks, and none gets all", PLACEMENTS),
			.seen = always ? play_text(p, "%s got all of them", say_nodes(p, always)) :
				play_text(p, "%s got none", say_nodes(p, dfs_data_nodes(p) & ~used)),
			.hint = "does allocate vary its choice? Pick at random, or take turns");
}

static void locate_all(struct play *p)
{
	lane_set nodes;
	for (int file = 0; file < 3; file++)
		locate(p, file, 0, &nodes);
}

/* No data is written, so the lists of nodes are not checked. */
static void play_namespace(struct play *p)
{
	for (int round = 0; round < 3; round++) {
		for (int i = 0; i < 2 * (round + 1); i++)
			commit(p, allocate(p, i % 2, i / 2, false, DFS_DIGITS));
		allocate(p, 0, 0, false, DFS_DIGITS);
		allocate(p, 2, 0, false, DFS_DIGITS);
		locate_all(p);
		if (round == 1) /* the last change before this restart is a commit */
			commit(p, allocate(p, 1, 0, false, DFS_DIGITS));
		restart(p, lane_bit(0));
		allocate(p, 0, 0, false, DFS_DIGITS);
		allocate(p, 2, 0, false, DFS_DIGITS);
		locate_all(p);
	}
}

static bool carries(const struct event *e, const struct dfs_version *v)
{
	return e->kind == EVENT_SEND && memmem(e->text.s, e->text.n, v->data, strlen(v->data)) != NULL;
}

/* Between the write and its reply, the data goes from each node only to the next one of the pipeline. */
static void need_pipelining(struct play *p, const struct dfs_version *v)
{
	for (uint64_t seq = v->write->call_seq; seq < v->write->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (!carries(e, v) || !lane_is_node(play_lanes(p), e->src) ||
			(e->src == v->pipeline[0] && e->dst == v->pipeline[1]) || (e->src == v->pipeline[1] && e->dst == v->pipeline[2]))
			continue;
		FAIL_OPS(p, OPS(v->write), .rule = "pipelining: each node sends a block only to the next node",
			.expected = play_text(p, "the data goes from %s to %s to %s", play_node_name(p, v->pipeline[0]),
				play_node_name(p, v->pipeline[1]), play_node_name(p, v->pipeline[2])),
			.seen = play_text(p, "%s, with the data", say_event(p, seq)),
			.hint = "does each node find its own position in nodes, and forward to the one after it?", .evidence = { seq });
	}
}

static void play_pipeline(struct play *p)
{
	for (int i = 0; i < 6; i++)
		need_pipelining(p, write_block(p, i % 2, i / 2, false, DFS_DIGITS));
	need_repair(p);
	const struct dfs_version *unwritten = allocate(p, 0, 0, false, DFS_DIGITS);
	need_error(p, try_read(p, unwritten->pipeline[0], unwritten, dfs_pipeline(unwritten)), ERROR_NO_KEY,
		"this version was never written. What does read reply when the node has no copy?");
}

/* Writes that are never committed, and writes whose pipeline is broken, must leave the old versions intact. */
static void play_pipeline_crash(struct play *p)
{
	write_blocks(p, 4, false, DFS_DIGITS);
	for (int i = 0; i < 6; i++) {
		struct dfs_version *v = allocate(p, 0, 0, false, DFS_DIGITS);
		v->write = demand(p, v->pipeline[0], dfs_write_body(p, v));
	}
	for (int i = 0; i < 2; i++) {
		struct dfs_version *v = allocate(p, 1, i, false, DFS_DIGITS);
		int position = 1 + i;
		play_kill(p, v->pipeline[position]);
		v->write = attempt(p, v->pipeline[0], dfs_write_body(p, v));
		if (v->write->status == OP_OK)
			dfs_check_write(p, v->write, v);
		need_error(p, v->write, ERROR_UNAVAILABLE,
			"a node of the pipeline is down. What does each node before it reply after a timeout, or after an error?");
		scene_start(p, lane_bit(v->pipeline[position]));
	}
	restart(p, dfs_data_nodes(p));
	need_soon_for_all(p, is_readable);
	need_repair(p);
}

/* One node is enough, because an older block report can arrive after a newer one. */
static void need_listed_promptly(struct play *p, const struct dfs_version *v)
{
	enum { PROMPT_MS = 100 };
	lane_set listed;
	play_for(p, PROMPT_MS);
	if (play_time_is_exact(p) && locate(p, v->file, v->index, &listed) && !listed)
		FAIL_OPS(p, OPS(v->commit), .rule = "availability: a committed block can be read", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "locate lists a node for a new block within %d ms", PROMPT_MS),
			.seen = play_text(p, "it lists none for %s", dfs_say(p, v)),
			.hint = "does a data node send a heartbeat right after it stores a block?");
}

/* n1 restarts too, so it must learn the locations again, including those of the new copies. */
static void play_repair(struct play *p)
{
	write_blocks(p, 8, false, DFS_DIGITS);
	need_listed_promptly(p, dfs_versions(p));
	play_kill(p, dfs_versions(p)->pipeline[0]);
	need_repair(p);
	write_blocks(p, 2, false, DFS_DIGITS);
	play_kill(p, play_one(p, live_nodes(p)));
	restart(p, lane_bit(0));
	play_loss(p, 30);
	play_for(p, 4000);
	play_heal(p);
	need_repair(p);
}

/* Blocks that are written while a rack is down must spread when it returns. */
static void play_rack_failure(struct play *p)
{
	lane_set rack = dfs_rack(p, play_one(p, dfs_data_nodes(p)));
	write_blocks(p, 4, false, DFS_DIGITS);
	scene_kill(p, rack);
	need_soon_for_all(p, is_readable);
	need_repair(p);
	for (int index = 0; index < 3; index++)
		write_block(p, 2, index, false, DFS_DIGITS);
	scene_start(p, rack);
	need_repair(p);
}

/* The returning node cannot reach n1 at first, so it has to refuse the new versions by itself. */
static void play_stale(struct play *p)
{
	write_blocks(p, 6, false, DFS_DIGITS);
	int absent = dfs_versions(p)->pipeline[1];
	play_kill(p, absent);
	need_repair(p);
	write_blocks(p, 6, false, DFS_DIGITS);
	scene_alone(p, lane_bit(absent));
	scene_start(p, lane_bit(absent));
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		if (v->commit)
			try_read(p, absent, v, lane_bit(absent));
	play_kill(p, dfs_versions(p)->pipeline[0]);
	play_heal(p);
	need_repair(p);
	scene_start(p, dfs_data_nodes(p) & ~live_nodes(p));
	need_soon_for_all(p, has_no_stale_replicas);
	need_repair(p);
}

/* Two of one block's replicas are corrupt. */
static void play_corrupt_read(struct play *p)
{
	write_blocks(p, 6, false, DFS_DIGITS);
	const struct dfs_version *last = dfs_versions(p);
	corrupt(p, last->pipeline[0]);
	corrupt(p, last->pipeline[2]);
	for (const struct dfs_version *v = last; v; v = v->older)
		for (lane_set rest = v->corrupted; rest; rest &= rest - 1)
			need_error(p, try_read(p, lane_first(rest), v, dfs_pipeline(v)), ERROR_NO_KEY,
				"this node's copy is corrupt. What does read reply when the checksum does not match?");
	need_repair(p);
}

/* No client notices the corruption. The sound replica is cut off, so only the corrupt one could be copied. */
static void play_corrupt_copy(struct play *p)
{
	const struct dfs_version *v = write_block(p, 0, 0, false, DFS_DIGITS);
	corrupt(p, v->pipeline[0]);
	play_kill(p, v->pipeline[1]);
	scene_alone(p, lane_bit(v->pipeline[2]));
	play_for(p, play_time_is_exact(p) ? REPAIR_MS : REPAIR_MS / 2);
	play_heal(p);
	for (lane_set rest = live_nodes(p) & ~dfs_pipeline(v); rest; rest &= rest - 1)
		try_read(p, lane_first(rest), v, lane_bit(lane_first(rest)));
	need_repair(p);
}

/* -1 if the fabric cannot tell. */
static int64_t stored_bytes(struct play *p)
{
	int64_t sum = 0;
	for (int node = 0; node < play_nodes(p) && sum >= 0; node++)
		sum = play_storage_bytes(p, node) < 0 ? -1 : sum + play_storage_bytes(p, node);
	return sum;
}

static void play_parity(struct play *p)
{
	int64_t before = stored_bytes(p);
	for (int i = 0; i < LARGE_BLOCKS; i++)
		need_racks(p, write_block(p, i % 2, i / 2, true, LARGE_DIGITS), DFS_COPIES);
	need_soon_for_all(p, is_served);
	if (before >= 0)
		need_at_most(p, "bytes stored per digit written", (double)(stored_bytes(p) - before) / (LARGE_BLOCKS * LARGE_DIGITS),
			2.2, "", "does each node store only its own fragment, which is half as long as the block?");
	for (lane_set rest = dfs_data_nodes(p), rack; rest; rest &= ~rack) {
		rack = dfs_rack(p, lane_first(rest));
		scene_kill(p, rack);
		need_soon_for_all(p, is_readable);
		scene_start(p, rack);
	}
}

/* Every block loses a fragment, and then another, so it is readable only if the first was rebuilt correctly. */
static void play_parity_repair(struct play *p)
{
	write_blocks(p, LARGE_BLOCKS, true, LARGE_DIGITS);
	int first = dfs_versions(p)->pipeline[play_seed(p) % DFS_COPIES], lost = 0;
	int neighbour = lane_first(dfs_rack(p, first) & ~lane_bit(first));
	int64_t before = play_storage_bytes(p, neighbour);
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		lost += (dfs_pipeline(v) & lane_bit(first)) != 0;
	play_kill(p, first);
	restart(p, lane_bit(0));
	need_repair(p);
	need_soon_for_all(p, is_in_three_racks);
	if (before >= 0)
		need_at_most(p, "bytes stored per digit of a repaired block",
			(double)(play_storage_bytes(p, neighbour) - before) / (lost * LARGE_DIGITS), 0.75, "",
			"does the new node store only the missing fragment, or the whole block?");
	scene_kill(p, dfs_rack(p, play_one(p, dfs_data_nodes(p) & ~dfs_rack(p, first))));
	need_soon_for_all(p, is_readable);
}

/* --- random workloads --- */

/* One node loses digits at one moment, so every block keeps two sound copies. */
static void corrupt_one_node(struct play *p, void *arg)
{
	int node = play_one(p, dfs_data_nodes(p));
	(void)arg;
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older) {
		size_t half = strlen(v->data) / 2;
		if (half >= PATTERN_DIGITS && v->commit && damage(p, node, v, half) == 0)
			damage(p, node, v, 0);
	}
}

static void begin_storm(struct play *p)
{
	if (play_steps_are_exact(p) && swarm_option(p, "corruption"))
		play_at(p, 1000, corrupt_one_node, NULL);
}

static void judge_garbage(struct play *p)
{
	static const char *const to_data_node[] = {
		"{\"type\":\"write\",\"block\":0,\"version\":0,\"data\":7,\"nodes\":[\"n2\",\"n3\",\"n5\"]}",
		"{\"type\":\"read\",\"block\":0,\"version\":\"one\",\"nodes\":[\"n2\"]}", NULL };
	if (!day_is_whole(p))
		return;
	need_repair(p);
	need_odd_refused(p);
	need_rejected(p, 1, to_data_node);
}

static void judge_storm(struct play *p)
{
	if (!day_is_whole(p))
		return;
	need_repair(p);
	need_soon_for_all(p, has_no_stale_replicas);
	allocate(p, 0, 0, false, DFS_DIGITS);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "allocate {path:text index:int parity?:bool}", "allocate_ok {block:int version:int nodes:[text]}",
		"chooses a new version and three data nodes for one block of a file. Sent to n1",
		"11: fewer than three data nodes are alive" },
	{ "commit {path:text index:int block:int version:int nodes:[text]}", "commit_ok {}",
		"makes a written version part of the file. Sent to n1", NULL },
	{ "locate {path:text}", "locate_ok {blocks:any}",
		"lists a file's blocks in order, each with its block, version and nodes. Sent to n1",
		"11: n1 has just started" },
	{ "write {block:int version:int data:text nodes:[text] parity?:bool}", "write_ok {}",
		"stores a version on all the nodes. Sent to the first of them", NULL },
	{ "read {block:int version:int nodes:[text]}", "read_ok {data:text}",
		"returns a version's data. Sent to one of the nodes that locate listed", "20: no intact copy of this version" },
	{ 0 },
};

#define CLIENTS .next = dfs_next, .each = dfs_each, .again = dfs_again, .settle_ms = 1
static const struct part meta = { .id = "meta", .title = "the metadata server" },
	pipeline = { .id = "pipeline", .title = "the write pipeline", CLIENTS, .judge = judge_garbage },
	repair = { .id = "repair", .title = "heartbeats and re-replication" },
	stale = { .id = "stale", .title = "stale replicas" },
	checksum = { .id = "checksum", .title = "checksums" },
	parity = { .id = "parity", .title = "a parity code", CLIENTS, .begin = begin_storm, .judge = judge_storm };

#define RACKS(n3, n4, n5, n6, n7) .nodes = 7, .config = "{\"racks\":{\"n2\":\"a\",\"n3\":\"" n3 "\",\"n4\":\"" n4 \
	"\",\"n5\":\"" n5 "\",\"n6\":\"" n6 "\",\"n7\":\"" n7 "\"}}"
#define TWO_RACKS RACKS("a", "a", "b", "b", "b")
#define THREE_RACKS RACKS("a", "b", "b", "c", "c")
#define PLAY(group, function) .part = &(group), .play = (function), .needs = MAY_MISS, .limit_ms = LIMIT_MS
#define STORM_DAY .part = &parity, .limit_ms = LIMIT_MS, \
	.day = { .clients = 3, .rate = 20, .ms = 1500, .weather = "storm for 1500ms" }
#define STORM_BOUNDS .longest_ms = 8000, .no_backoff = true

static const struct test with_parity[] = { { THREE_RACKS, STORM_DAY, .swarm = { STORM_BOUNDS } }, { 0 } };

static const struct test tests[] = {
	{ .id = "meta-racks", .title = "blocks are spread over nodes and racks", .points = 8, TWO_RACKS,
		PLAY(meta, play_placement) },
	{ .id = "meta-files", .title = "committed blocks survive a restart of n1", .points = 8, TWO_RACKS,
		PLAY(meta, play_namespace) },
	{ .id = "pipeline-write", .title = "a block passes through three nodes", .points = 10, TWO_RACKS,
		PLAY(pipeline, play_pipeline) },
	{ .id = "pipeline-crash", .title = "a node of the pipeline is down", .points = 8, TWO_RACKS,
		PLAY(pipeline, play_pipeline_crash) },
	{ .id = "pipeline-garbage", .title = "malformed requests are harmless", .points = 4, TWO_RACKS, .part = &pipeline,
		.needs = MAY_MISS, .day = { .clients = 2, .garbage = true, .answered = 100 } },
	{ .id = "repair-node", .title = "lost replicas are replaced", .points = 12, TWO_RACKS, PLAY(repair, play_repair) },
	{ .id = "repair-rack", .title = "a whole rack fails and returns", .points = 8, TWO_RACKS,
		PLAY(repair, play_rack_failure) },
	{ .id = "stale-return", .title = "a node returns with old versions", .points = 10, TWO_RACKS,
		PLAY(stale, play_stale) },
	{ .id = "checksum-read", .title = "a corrupt replica is not served", .points = 8, TWO_RACKS,
		PLAY(checksum, play_corrupt_read) },
	{ .id = "checksum-copy", .title = "a corrupt replica is not copied", .points = 5, TWO_RACKS,
		PLAY(checksum, play_corrupt_copy) },
	{ .id = "parity-read", .title = "fragments survive the loss of a rack", .points = 7, THREE_RACKS,
		PLAY(parity, play_parity) },
	{ .id = "parity-repair", .title = "lost fragments are rebuilt", .points = 6, THREE_RACKS,
		PLAY(parity, play_parity_repair) },
	{ STORMS, .points = 6, TWO_RACKS, STORM_DAY, .swarm = { STORM_BOUNDS, .variants = with_parity } },
	{ 0 },
};

const struct lab lab_dfs = {
	.id = "dfs", .title = "a distributed file system", .stage = 8, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.docker = true,
};

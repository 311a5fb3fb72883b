/* dfs.c - a distributed file system in the style of GFS and HDFS: n1 keeps the metadata, and the others store blocks.
 *
 * The grader plays the client library (dfs_client.c), so it sees where each block is placed. It treats the
 * metadata server's list of replicas as a claim, and reads each replica while the nodes are isolated. */
#include "dfs.h"
#include "kit.h"
#include "live_setup.h"
#include "parts/boundary_crashes.h"
#include "phase.h"
#include "scene.h"
#include "stored_data.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"

enum {
	LIMIT_MS = 900000,   /* enough for a node that lets every attempt time out */
	PLACEMENTS = 60,
	PATTERN_DIGITS = 24, /* enough to identify a block in a file */
	LARGE_DIGITS = 6000, LARGE_BLOCKS = 6,
};

/* --- faults --- */

/* Changes the first, the last or any digit of the node's copy of these digits. Returns as play_overwrite_stored. */
static int damage(struct play *p, int node, struct dfs_version *v, struct slice digits)
{
	size_t places[] = { 0, digits.n - 1, (size_t)rng_below(play_rng(p), digits.n) };
	size_t at = places[rng_below(play_rng(p), ARRAY_LEN(places))];
	size_t start = at + PATTERN_DIGITS <= digits.n ? at : digits.n - PATTERN_DIGITS;
	char wrong[PATTERN_DIGITS];
	memcpy(wrong, digits.s + start, sizeof wrong);
	wrong[at - start] = wrong[at - start] == '7' ? '3' : '7';
	struct slice old = { digits.s + start, sizeof wrong }, replacement = { wrong, sizeof wrong };
	int found = play_overwrite_stored(p, node, old, replacement);
	if (found > 0) {
		v->corrupted |= lane_bit(node);
		play_note_overwrite(p, node, play_text(p, "disk corruption: one digit of %s changes on %s", dfs_say(p, v),
			play_node_name(p, node)), old, replacement);
	}
	return found;
}

static unsigned digit_value(char digit)
{
	return (unsigned)(digit <= '9' ? digit - '0' : digit - 'a' + 10);
}

/* Damages whichever fragment the node has: a half, or their XOR. */
static void damage_fragment(struct play *p, int node, struct dfs_version *v)
{
	size_t half = strlen(v->data) / 2;
	char *parity = arena_alloc(play_arena(p), half);
	for (size_t i = 0; i < half; i++)
		parity[i] = "0123456789abcdef"[digit_value(v->data[i]) ^ digit_value(v->data[half + i])];
	const char *fragments[] = { v->data, v->data + half, parity };
	for (size_t i = 0; i < ARRAY_LEN(fragments); i++)
		if (damage(p, node, v, (struct slice){ fragments[i], half }) != 0)
			return;
}

/* Damages all of the node's replicas while it is down, so that it has no sound copy in memory. */
static void corrupt(struct play *p, int node)
{
	play_kill(p, node);
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older) {
		int found = v->commit ? damage(p, node, v, slice_of(v->data)) : 0;
		if (found <= 0 && v->commit && (dfs_pipeline(v) & ~v->corrupted & lane_bit(node)))
			FAIL_OPS(p, OPS(v->write), .rule = "a replica is stored as plain text", .kind = FINDING_OTHER,
				.expected = play_text(p, "a file in the data folder of %s contains the digits of %s",
					play_node_name(p, node),
					dfs_say(p, v)),
				.seen = "no file contains them",
				.hint = "does the node save the data string unchanged, in its data folder?",
				.lesson_rule = RULE_PLAIN_STORAGE, .subject = dfs_subject(p, v),
				.claims = { CLAIM_NEVER(node, "has no file with it") });
	}
	scene_start(p, lane_bit(node));
}

/* --- tests --- */

static void play_placement(struct play *p)
{
	lane_set used = 0, always = dfs_data_nodes(p);
	for (int i = 0; i < PLACEMENTS; i++) {
		const struct dfs_version *v = dfs_allocate(p, i % DFS_FILES, 0, false, DFS_DIGITS);
		dfs_need_racks(p, v, 2);
		used |= dfs_pipeline(v);
		always &= dfs_pipeline(v);
	}
	if (always || used != dfs_data_nodes(p))
		FAIL(p, .rule = "load balancing: blocks are spread over all data nodes", .kind = FINDING_OTHER,
			.expected = play_text(p, "each data node gets some of the %d blocks, and none gets all", PLACEMENTS),
			.seen = always ? play_text(p, "%s got all of them", say_nodes(p, always)) :
				play_text(p, "%s got none", say_nodes(p, dfs_data_nodes(p) & ~used)),
			.hint = "does allocate vary its choice? Pick at random, or take turns",
			.lesson_rule = RULE_LOAD_BALANCING);
}

static void locate_all(struct play *p)
{
	lane_set nodes;
	for (int file = 0; file < 3; file++)
		dfs_locate(p, file, 0, &nodes);
}

/* As strings, index 10 comes before 2, and /f10 begins with /f1. One commit is repeated, as after a lost reply. */
static void write_long_file(struct play *p)
{
	enum { LONG_FILE = 10 };
	lane_set nodes;
	int blocks = play_supports(p, EXACT_TIME, "a file of more than 12 blocks") ? 140 : 12;
	for (int index = 0; index < blocks; index++)
		dfs_commit(p, dfs_allocate(p, LONG_FILE, index, false, DFS_DIGITS));
	dfs_attempt(p, 0, dfs_commit_body(p, dfs_versions(p)));
	dfs_locate(p, LONG_FILE, 0, &nodes);
	scene_restart(p, lane_bit(0));
	dfs_locate(p, LONG_FILE, 0, &nodes);
	locate_all(p);
	for (int file = 0; file <= LONG_FILE; file++) /* the counter may have passed a bound that was saved in advance */
		dfs_allocate(p, file, 0, false, DFS_DIGITS);
}

/* No data is written, so the lists of nodes are not checked. */
static void play_namespace(struct play *p)
{
	for (int round = 0; round < 3; round++) {
		for (int i = 0; i < 2 * (round + 1); i++)
			dfs_commit(p, dfs_allocate(p, i % 2, i / 2, false, DFS_DIGITS));
		dfs_allocate(p, 0, 0, false, DFS_DIGITS);
		dfs_allocate(p, 2, 0, false, DFS_DIGITS);
		locate_all(p);
		if (round == 1) /* the last change before this restart is a commit */
			dfs_commit(p, dfs_allocate(p, 1, 0, false, DFS_DIGITS));
		if (round == 2) /* or the allocation of a replacement */
			dfs_allocate(p, 0, 0, false, DFS_DIGITS);
		scene_restart(p, lane_bit(0));
		dfs_allocate(p, 0, 0, false, DFS_DIGITS);
		dfs_allocate(p, 2, 0, false, DFS_DIGITS);
		locate_all(p);
	}
}

/* n1 crashes after the first save of a commit. The client discards the reply, so either version may remain. */
static void crash_between_saves(struct play *p)
{
	if (!play_watch_saves(p, lane_bit(0)))
		return;
	for (int round = 0; round < 2; round++) {
		struct dfs_version *v = dfs_allocate(p, 0, round, false, DFS_DIGITS);
		dfs_commit(p, v);
		play_kill(p, 0);
		if (!play_is_up(p, 0) && play_tear(p, 0)) {
			v->is_torn = true;
			play_note(p, "the crash came before the reply to that commit");
		}
		scene_start(p, lane_bit(0));
		locate_all(p);
	}
}

enum { SWEPT_FILE = 5, SWEPT_NODE = 1 };

static void leave_safe_mode(struct play *p, int64_t)
{
	dfs_outlast_safe_mode(p);
}

static const struct op *begin_allocation(struct play *p, int64_t)
{
	return play_send(p, 0, "%s", dfs_allocate_body(p, SWEPT_FILE, 0, false));
}

static void locate_swept_file(struct play *p, int64_t)
{
	lane_set nodes;
	dfs_locate(p, SWEPT_FILE, 0, &nodes);
}

static void commit_swept_file(struct play *p, int64_t)
{
	dfs_commit(p, dfs_allocate(p, SWEPT_FILE, 0, false, DFS_DIGITS));
}

static void crash_in_first_allocation(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .reach = leave_safe_mode, .begin = begin_allocation,
		.verify = locate_swept_file, .write = commit_swept_file });
}

/* Makes the latest allocation one whose pipeline has the node, if n1 ever chooses it. */
static void allocate_on_swept_node(struct play *p, int64_t)
{
	for (int i = 0; i < PLACEMENTS; i++)
		if (dfs_pipeline(dfs_allocate(p, SWEPT_FILE, 0, false, DFS_DIGITS)) & lane_bit(SWEPT_NODE))
			return;
}

static const struct op *begin_write(struct play *p, int64_t)
{
	struct dfs_version *v = dfs_versions(p);
	return v->write = play_send(p, v->pipeline[0], "%s", dfs_write_body(p, v));
}

/* The read may fail, but must not return other data. */
static void read_at_swept_node(struct play *p, int64_t)
{
	dfs_try_read(p, SWEPT_NODE, dfs_versions(p), lane_bit(SWEPT_NODE));
}

static void write_to_swept_node(struct play *p, int64_t round)
{
	allocate_on_swept_node(p, round);
	dfs_store(p, dfs_versions(p));
	dfs_commit(p, dfs_versions(p));
}

static void crash_in_first_write(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = SWEPT_NODE, .reach = allocate_on_swept_node, .begin = begin_write,
		.verify = read_at_swept_node, .write = write_to_swept_node });
}

/* Between the write and its reply, the data goes from each node only to the next one of the pipeline. */
static void need_pipelining(struct play *p, const struct dfs_version *v)
{
	for (uint64_t seq = v->write->call_seq; seq < v->write->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind != EVENT_SEND || !dfs_carries(e, v) || !lane_is_node(play_lanes(p), e->src) ||
			(e->src == v->pipeline[0] && e->dst == v->pipeline[1]) ||
			(e->src == v->pipeline[1] && e->dst == v->pipeline[2]))
			continue;
		FAIL_OPS(p, OPS(v->write), .rule = "pipelining: each node sends a block only to the next node",
			.expected = play_text(p, "the data goes from %s to %s to %s", play_node_name(p, v->pipeline[0]),
				play_node_name(p, v->pipeline[1]), play_node_name(p, v->pipeline[2])), .kind = FINDING_OTHER,
			.seen = play_text(p, "%s, with the data", say_event(p, seq)),
			.hint = "does each node find its own position in nodes, and forward to the one after it?",
			.evidence = { seq },
			.lesson_rule = RULE_PIPELINING, .subject = dfs_subject(p, v),
			.claims = { CLAIM_WRONG(seq, play_text(p, "sent it to %s", lane_name(play_lanes(p), e->dst))) });
	}
}

static void play_pipeline(struct play *p)
{
	for (int i = 0; i < 6; i++)
		need_pipelining(p, dfs_write_block(p, i % 2, i / 2, false, DFS_DIGITS));
	dfs_need_repair(p);
	const struct dfs_version *unwritten = dfs_allocate(p, 0, 0, false, DFS_DIGITS);
	dfs_need_error(p, dfs_try_read(p, unwritten->pipeline[0], unwritten, dfs_pipeline(unwritten)), ERROR_NO_KEY,
		RULE_INTEGRITY,
		"this version was never written. What does read reply when the node has no copy?");
}

static void write_concurrently(struct play *p)
{
	dfs_need_concurrent_io(p, false);
}

/* The whole pipeline crashes right after write_ok. A node may refuse the read, but only if it has the block on disk. */
static void crash_after_write(struct play *p)
{
	const struct dfs_version *v = dfs_write_block(p, 2, 0, false, DFS_DIGITS);
	scene_kill(p, dfs_pipeline(v));
	scene_alone(p, dfs_pipeline(v));
	scene_start(p, dfs_pipeline(v));
	for (int i = 0; i < DFS_COPIES; i++) {
		const struct op *read = dfs_try_read(p, v->pipeline[i], v, dfs_pipeline(v));
		if (read->code == ERROR_NO_KEY && play_supports(p, NEEDS_DATA_FOLDERS, "the search for a block on disk") &&
			!play_overwrite_stored(p, read->node, slice_of(v->data), slice_of(v->data)))
			FAIL_OPS(p, OPS(v->write, read),
				.rule = "durability: an acknowledged block survives a crash of its pipeline", .kind = FINDING_SAFETY,
				.expected = play_text(p, "%s has %s on disk", play_node_name(p, read->node), dfs_say(p, v)),
				.seen = play_text(p, "it crashed right after write_ok, and then %s", say_answer(p, read)),
				.hint = "does each node save the block before it acknowledges, and find it again after a restart?",
				.lesson_rule = RULE_ACKNOWLEDGED_WRITES, .subject = dfs_subject(p, v),
				.claims = { CLAIM(v->write->return_seq, "acknowledged its write"),
					CLAIM(last_event(p, EVENT_KILL, read->node, LANE_NONE, read->call_seq), "crashed"),
					CLAIM_WRONG(read->return_seq, "no longer has it") });
	}
	play_heal(p);
}

/* Writes that are never committed, and writes whose pipeline is broken, must leave the old versions intact. */
static void play_pipeline_crash(struct play *p)
{
	dfs_write_blocks(p, 4, false, DFS_DIGITS);
	for (int i = 0; i < 6; i++) {
		struct dfs_version *v = dfs_allocate(p, 0, 0, false, DFS_DIGITS);
		v->write = dfs_demand(p, v->pipeline[0], dfs_write_body(p, v));
	}
	for (int i = 0; i < 2; i++) {
		struct dfs_version *v = dfs_allocate(p, 1, i, false, DFS_DIGITS);
		int position = 1 + i;
		play_kill(p, v->pipeline[position]);
		v->write = dfs_attempt(p, v->pipeline[0], dfs_write_body(p, v));
		if (v->write->status == OP_OK)
			dfs_check_write(p, v->write, v);
		dfs_need_error(p, v->write, ERROR_UNAVAILABLE, RULE_FAILED_WRITES,
			"a node of the pipeline is down. What does each node before it reply after a timeout, or after an error?");
		scene_start(p, lane_bit(v->pipeline[position]));
	}
	scene_restart(p, dfs_data_nodes(p));
	dfs_need_soon_for_all(p, dfs_is_readable);
	dfs_need_repair(p);
}

/* One node is enough, because an older block report can arrive after a newer one. */
static void need_listed_promptly(struct play *p, const struct dfs_version *v)
{
	enum { PROMPT_MS = 100 };
	lane_set listed;
	play_for(p, PROMPT_MS);
	if (play_supports(p, EXACT_TIME, "the time limit for a block report") &&
		dfs_locate(p, v->file, v->index, &listed) && !listed)
		FAIL_OPS(p, OPS(v->commit), .rule = "availability: a committed block can be read", .kind = FINDING_LIVENESS,
			.expected = play_text(p, "locate lists a node for a new block within %d ms", PROMPT_MS),
			.seen = play_text(p, "it lists none for %s", dfs_say(p, v)),
			.hint = "does a data node send a heartbeat right after it stores a block?",
			.lesson_rule = RULE_PROMPT_REPORTS, .subject = dfs_subject(p, v),
			.claims = { CLAIM(v->commit->return_seq, "committed it"), CLAIM_WRONG(v->located, "lists no node") });
}

/* Once n1 must know which nodes are alive, every allocation uses only those, in two racks. In real time, the wait would
 * take too long. */
static void need_settled_placement(struct play *p)
{
	if (!play_supports(p, EXACT_TIME, "the check that allocate chooses only live nodes"))
		return;
	play_for(p, DFS_REPAIR_MS);
	for (int i = 0; i < PLACEMENTS / 2; i++)
		dfs_need_live_pipeline(p, dfs_allocate(p, 3, 0, false, DFS_DIGITS));
}

static void play_repair(struct play *p)
{
	dfs_write_blocks(p, 8, false, DFS_DIGITS);
	need_listed_promptly(p, dfs_versions(p));
	play_kill(p, dfs_versions(p)->pipeline[0]);
	dfs_need_repair_while_writing(p);
	dfs_need_repair(p);
	dfs_write_blocks(p, 2, false, DFS_DIGITS);
	need_listed_promptly(p, dfs_versions(p));
	need_settled_placement(p);
}

/* n1 restarts too, so it must learn the locations again, including those of the new copies. */
static void repair_after_restart(struct play *p)
{
	play_kill(p, play_one(p, dfs_live_nodes(p)));
	scene_restart(p, lane_bit(0));
	play_loss(p, 30);
	play_for(p, 4000);
	play_heal(p);
	dfs_need_repair(p);
}

static void repair_many(struct play *p)
{
	play_calm(p);
	dfs_need_mass_repair(p);
}

/* Two data nodes are up. */
static void need_no_allocation(struct play *p)
{
	const char *body = dfs_allocate_body(p, 3, 0, false);
	int64_t end_ms = play_elapsed_ms(p) + DFS_REPAIR_MS;
	const struct op *op;
	while ((op = dfs_attempt(p, 0, body))->status == OP_OK) {
		const struct dfs_version *v = dfs_check_allocate(p, op, DFS_DIGITS);
		if (play_elapsed_ms(p) >= end_ms) {
			dfs_need_live_pipeline(p, v);
			return; /* shrink has left out a crash */
		}
		play_for(p, DFS_POLL_MS);
	}
	dfs_need_error(p, op, ERROR_UNAVAILABLE, RULE_TOO_FEW_NODES,
		"only two data nodes are alive. What does allocate do when it finds no third?");
}

/* Blocks that are written while a rack is down must spread when it returns. */
static void play_rack_failure(struct play *p)
{
	lane_set rack = dfs_rack(p, play_one(p, dfs_data_nodes(p)));
	dfs_write_blocks(p, 4, false, DFS_DIGITS);
	scene_kill(p, rack);
	dfs_need_soon_for_all(p, dfs_is_readable);
	dfs_need_repair(p);
	for (int index = 0; index < 3; index++)
		dfs_write_block(p, 2, index, false, DFS_DIGITS);
	play_kill(p, play_one(p, dfs_live_nodes(p)));
	need_no_allocation(p);
	scene_start(p, dfs_data_nodes(p) & ~dfs_live_nodes(p));
	dfs_need_repair(p);
	need_settled_placement(p);
}

/* A new block and a replacement wait for their commits. The replacement goes to the nodes of the old version if n1
 * ever chooses them, so that a node which deletes both versions leaves no copy. */
static void commit_slowly(struct play *p)
{
	enum { WAIT_MS = 3000, LONG_WAIT_MS = 8000 };
	const struct dfs_version *old = dfs_write_block(p, 2, 0, false, DFS_DIGITS);
	struct dfs_version *v[] = { dfs_allocate(p, 3, 0, false, DFS_DIGITS), NULL };
	for (int i = 0; i < PLACEMENTS && (!v[1] || dfs_pipeline(v[1]) != dfs_pipeline(old)); i++)
		v[1] = dfs_allocate(p, 2, 0, false, DFS_DIGITS);
	for (size_t i = 0; i < ARRAY_LEN(v); i++)
		dfs_store(p, v[i]);
	play_for(p, play_supports(p, EXACT_TIME, "a commit that is more than 3 s late") ? LONG_WAIT_MS : WAIT_MS);
	for (size_t i = 0; i < ARRAY_LEN(v); i++)
		dfs_commit(p, v[i]);
	play_for(p, WAIT_MS);
	dfs_need_soon_for_all(p, dfs_is_readable);
}

/* All nodes restart between the writes and the commits. n1 may then refuse a commit, but must not accept one for a
 * version that it has had deleted. */
static void commit_after_restart(struct play *p)
{
	enum { WAIT_MS = 4000 };
	struct dfs_version *v[] = { dfs_allocate(p, 4, 0, false, DFS_DIGITS), dfs_allocate(p, 2, 0, false, DFS_DIGITS) };
	for (size_t i = 0; i < ARRAY_LEN(v); i++)
		dfs_store(p, v[i]);
	scene_restart(p, scene_all(p));
	play_for(p, WAIT_MS);
	for (size_t i = 0; i < ARRAY_LEN(v); i++)
		v[i]->commit = dfs_attempt(p, 0, dfs_commit_body(p, v[i]));
	play_for(p, WAIT_MS);
	dfs_need_soon_for_all(p, dfs_is_readable);
}

/* A replica that was only dropped from memory returns with a restart, and n1 cannot order its deletion again. */
static void need_lasting_deletion(struct play *p)
{
	struct finding f = { 0 };
	play_for(p, DFS_REPAIR_MS);
	scene_kill(p, dfs_data_nodes(p));
	scene_alone(p, lane_bit(0));
	scene_start(p, dfs_data_nodes(p));
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older)
		if (dfs_is_committed(v) && !dfs_has_no_stale_replicas(p, v, 0, &f)) {
			f.hint = "the replica came back after a restart. Does the data node delete its file, or only forget it?";
			play_fail(p, &f);
		}
	play_heal(p);
}

/* Two files get the same data, again and again. Only the earlier versions become stale. */
static void write_equal_data(struct play *p)
{
	enum { FIRST_FILE = 6, WRITES = 8 };
	const char *data = dfs_versions(p)->data;
	play_for(p, DFS_REPAIR_MS); /* until n1 has heard from all nodes again */
	for (int i = 0; i < WRITES; i++) {
		struct dfs_version *v = dfs_allocate(p, FIRST_FILE + i % 2, 0, false, DFS_DIGITS);
		v->data = data;
		dfs_store(p, v);
		dfs_commit(p, v);
	}
	dfs_need_soon_for_all(p, dfs_has_no_stale_replicas);
	dfs_need_repair(p);
}

/* The returning node cannot reach n1 at first, so it has to refuse the new versions by itself. */
static void play_stale(struct play *p)
{
	dfs_write_blocks(p, 6, false, DFS_DIGITS);
	int absent = dfs_versions(p)->pipeline[1];
	play_kill(p, absent);
	dfs_need_repair(p);
	dfs_write_blocks(p, 6, false, DFS_DIGITS);
	play_long_outage(p, LONG_OUTAGE_MS, 0);
	scene_alone(p, lane_bit(absent));
	scene_start(p, lane_bit(absent));
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		if (v->commit)
			dfs_try_read(p, absent, v, lane_bit(absent));
	play_kill(p, dfs_versions(p)->pipeline[0]);
	play_heal(p);
	dfs_need_repair(p);
	scene_start(p, dfs_data_nodes(p) & ~dfs_live_nodes(p));
	dfs_need_soon_for_all(p, dfs_has_no_stale_replicas);
	dfs_need_repair(p);
}

static void read_corrupted(struct play *p, lane_set nodes)
{
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		for (lane_set rest = v->corrupted & nodes; rest; rest &= rest - 1)
			dfs_need_error(p, dfs_try_read(p, lane_first(rest), v, dfs_pipeline(v)), ERROR_NO_KEY, RULE_VERIFIED_READS,
				"this node's copy is corrupt. What does read reply when the checksum does not match?");
}

/* The node has read its replicas before, and some are repairs. It may serve them from memory until it restarts. */
static void corrupt_again(struct play *p, int node)
{
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older)
		if (v->commit)
			damage(p, node, v, slice_of(v->data));
	read_corrupted(p, lane_bit(node));
	scene_restart(p, lane_bit(node));
	read_corrupted(p, lane_bit(node));
	dfs_need_repair(p);
}

/* Two of one block's replicas are corrupt. */
static void play_corrupt_read(struct play *p)
{
	dfs_write_block(p, 2, 0, false, LARGE_DIGITS);
	dfs_write_blocks(p, 6, false, DFS_DIGITS);
	const struct dfs_version *last = dfs_versions(p);
	corrupt(p, last->pipeline[0]);
	corrupt(p, last->pipeline[2]);
	read_corrupted(p, dfs_data_nodes(p));
	dfs_need_repair(p);
}

static void corrupt_each_node(struct play *p)
{
	for (int node = 1; node < play_nodes(p); node++)
		corrupt_again(p, node);
}

/* No client notices the corruption. The sound replica is cut off, so only the corrupt one could be copied. */
static void play_corrupt_copy(struct play *p)
{
	const struct dfs_version *v = dfs_write_block(p, 0, 0, false, DFS_DIGITS);
	corrupt(p, v->pipeline[0]);
	play_kill(p, v->pipeline[1]);
	scene_alone(p, lane_bit(v->pipeline[2]));
	play_long_outage(p, DFS_REPAIR_MS, DFS_REPAIR_MS / 2);
	play_heal(p);
	for (lane_set rest = dfs_live_nodes(p) & ~dfs_pipeline(v); rest; rest &= rest - 1)
		dfs_try_read(p, lane_first(rest), v, lane_bit(lane_first(rest)));
	dfs_need_repair(p);
}

/* -1 if the fabric cannot tell. */
static int64_t stored_bytes(struct play *p)
{
	int64_t sum = 0;
	for (int node = 0; node < play_nodes(p) && sum >= 0; node++)
		sum = play_storage_bytes(p, node) < 0 ? -1 : sum + play_storage_bytes(p, node);
	return sum;
}

/* Three racks are impossible, but three nodes are not. */
static void allocate_in_two_racks(struct play *p)
{
	scene_kill(p, dfs_rack(p, play_one(p, dfs_data_nodes(p))));
	play_for(p, DFS_REPAIR_MS);
	dfs_need_live_pipeline(p, dfs_allocate(p, 3, 0, true, DFS_DIGITS));
}

static void play_parity(struct play *p)
{
	int64_t before = stored_bytes(p);
	for (int i = 0; i < LARGE_BLOCKS; i++)
		dfs_need_racks(p, dfs_write_block(p, i % 2, i / 2, true, LARGE_DIGITS), DFS_COPIES);
	need_listed_promptly(p, dfs_versions(p));
	dfs_need_soon_for_all(p, dfs_is_served);
	if (storage_is_measured(p, before))
		need_at_most(p, "bytes stored per digit written",
			(double)(stored_bytes(p) - before) / (LARGE_BLOCKS * LARGE_DIGITS),
			2.2, "", "does each node store only its own fragment, which is half as long as the block?");
}

static void lose_each_rack(struct play *p)
{
	for (lane_set rest = dfs_data_nodes(p), rack; rest; rest &= ~rack) {
		rack = dfs_rack(p, lane_first(rest));
		scene_kill(p, rack);
		dfs_need_soon_for_all(p, dfs_is_readable);
		scene_start(p, rack);
	}
}

static void write_fragments_concurrently(struct play *p)
{
	dfs_need_soon_for_all(p, dfs_is_placed); /* n1 has heard from the last rack again */
	dfs_need_concurrent_io(p, true);
}

/* One fragment is corrupt and unnoticed when another is lost, so a repair could only use the corrupt one. */
static void tempt_corrupt_rebuild(struct play *p, int position)
{
	struct dfs_version *v = dfs_write_block(p, 2, position, true, DFS_DIGITS);
	int damaged = v->pipeline[position], lost = v->pipeline[(position + 1) % DFS_COPIES];
	play_kill(p, damaged);
	damage_fragment(p, damaged, v);
	scene_start(p, lane_bit(damaged));
	play_kill(p, lost);
	play_for(p, DFS_REPAIR_MS / 2);
	for (lane_set rest = dfs_live_nodes(p); rest; rest &= rest - 1)
		dfs_try_read(p, lane_first(rest), v, dfs_pipeline(v));
	scene_start(p, lane_bit(lost));
	dfs_need_repair(p);
}

/* A node returns after its fragment was rebuilt. That fragment exists twice, so three nodes remain after the next loss.
 * The block is new, because earlier repairs may have copied the other fragments of an old one. */
static void lose_unique_fragment(struct play *p)
{
	const struct dfs_version *v = dfs_write_block(p, 3, 0, true, DFS_DIGITS);
	int returning = v->pipeline[play_seed(p) % DFS_COPIES];
	play_kill(p, returning);
	dfs_need_soon_for_all(p, dfs_is_placed);
	scene_start(p, lane_bit(returning));
	play_for(p, DFS_POLL_MS);
	play_kill(p, v->pipeline[(play_seed(p) + 1) % DFS_COPIES]);
	dfs_need_repair(p);
	play_calm(p);
}

/* Every block loses a fragment, and then another, so it is readable only if the first was rebuilt correctly. */
static void play_parity_repair(struct play *p)
{
	dfs_write_blocks(p, LARGE_BLOCKS, true, LARGE_DIGITS);
	int first = dfs_versions(p)->pipeline[play_seed(p) % DFS_COPIES], lost = 0;
	int neighbour = lane_first(dfs_rack(p, first) & ~lane_bit(first));
	int64_t before = play_storage_bytes(p, neighbour);
	for (const struct dfs_version *v = dfs_versions(p); v; v = v->older)
		lost += (dfs_pipeline(v) & lane_bit(first)) != 0;
	play_kill(p, first);
	scene_restart(p, lane_bit(0));
	dfs_need_repair(p);
	dfs_need_soon_for_all(p, dfs_is_in_three_racks);
	if (storage_is_measured(p, before))
		need_at_most(p, "bytes stored per digit of a repaired block",
			(double)(play_storage_bytes(p, neighbour) - before) / (lost * LARGE_DIGITS), 0.75, "",
			"does the new node store only the missing fragment, or the whole block?");
	scene_kill(p, dfs_rack(p, play_one(p, dfs_data_nodes(p) & ~dfs_rack(p, first))));
	dfs_need_soon_for_all(p, dfs_is_readable);
	play_calm(p);
	dfs_need_repair(p);
}

static void corrupt_each_fragment(struct play *p)
{
	for (int position = 0; position < DFS_COPIES; position++)
		tempt_corrupt_rebuild(p, position);
}

/* --- random workloads --- */

/* One node loses digits at one moment, so every block keeps two sound copies. */
static void corrupt_one_node(struct play *p, void *)
{
	int node = play_one(p, dfs_data_nodes(p));
	for (struct dfs_version *v = dfs_versions(p); v; v = v->older) {
		if (!v->commit || strlen(v->data) / 2 < PATTERN_DIGITS)
			continue;
		if (v->parity)
			damage_fragment(p, node, v);
		else
			damage(p, node, v, slice_of(v->data));
	}
}

static bool has_corruption(struct play *p)
{
	return swarm_option(p, "corruption");
}

static void schedule_corruption(struct play *p)
{
	play_at(p, 1000, corrupt_one_node, NULL);
}

static void judge_garbage(struct play *p)
{
	if (day_is_whole(p))
		dfs_need_repair(p);
}

/* A malformed commit has the path "n1", and a malformed write the block and version 1. */
static void need_validation(struct play *p)
{
	need_validation_everywhere(p);
	const struct op *locate = play_ask(p, 0, "{\"type\":\"locate\",\"path\":\"n1\"}");
	if (json_array_size(json_get(play_answer(p, locate), "blocks")) > 0)
		FAIL_OPS(p, OPS(locate), .rule = "input validation: a rejected request has no effect", .kind = FINDING_SAFETY,
			.expected = "no blocks in the file \"n1\", because only malformed commits have named it",
			.seen = say_answer(p, locate), .hint = "does the commit handler return after the error?",
			.property = "input validation");
	dfs_need_repair(p);
}

static void judge_storm(struct play *p)
{
	if (!day_is_whole(p))
		return;
	dfs_need_repair(p);
	dfs_need_soon_for_all(p, dfs_has_no_stale_replicas);
	dfs_allocate(p, 0, 0, false, DFS_DIGITS);
}

/* --- tables --- */

#define LATEST_BLOCK "block=$block version=$version nodes=$nodes"
static const struct call calls[] = {
	{ "allocate {path:text index:int parity?:bool}", "allocate_ok {block:int version:int nodes:[text]}",
		"chooses a new version and three data nodes for one block of a file. Sent to n1",
		"11: fewer than three data nodes are alive", CALL_WRITES, .to = "n1" },
	{ "commit {path:text index:int block:int version:int nodes:[text]}", "commit_ok {}",
		"makes a written version part of the file. Sent to n1", NULL, CALL_WRITES, .to = "n1",
		.example = LATEST_BLOCK },
	{ "locate {path:text}", "locate_ok {blocks:any}",
		"lists a file's blocks in order, each with its block, version and nodes. Sent to n1",
		"11: n1 has just started", CALL_READS, .to = "n1" },
	{ "write {block:int version:int data:text nodes:[text] parity?:bool}", "write_ok {}",
		"stores a version on all the nodes. Sent to the first of them", NULL, CALL_WRITES | CALL_FIRST,
		.to = "first of nodes", .example = LATEST_BLOCK },
	{ "read {block:int version:int nodes:[text]}", "read_ok {data:text}",
		"returns a version's data. Sent to one of the nodes that locate listed", "20: no intact copy of this version",
		CALL_READS | CALL_FIRST, .to = "one of nodes", .example = LATEST_BLOCK },
	{ 0 },
};

#define CLIENTS .next = dfs_next, .each = dfs_each, .again = dfs_again, .settle_ms = 1
static const struct part meta = { .id = "meta", .title = "the metadata server" },
	pipeline = { .id = "pipeline", .title = "the write pipeline", CLIENTS, .judge = judge_garbage },
	repair = { .id = "repair", .title = "heartbeats and re-replication" },
	stale = { .id = "stale", .title = "stale replicas" },
	checksum = { .id = "checksum", .title = "checksums" },
	parity = { .id = "parity", .title = "a parity code", CLIENTS, .judge = judge_storm };

#define RACKS(n3, n4, n5, n6, n7) .nodes = 7, .config = "{\"racks\":{\"n2\":\"a\",\"n3\":\"" n3 "\",\"n4\":\"" n4 \
	"\",\"n5\":\"" n5 "\",\"n6\":\"" n6 "\",\"n7\":\"" n7 "\"}}"
#define TWO_RACKS RACKS("a", "a", "b", "b", "b")
#define THREE_RACKS RACKS("a", "b", "b", "c", "c")
#define INTERLEAVED_RACKS RACKS("a2", "b", "a", "a2", "b") /* one name is a prefix of another */
#define IN(group) .part = &(group), .needs = MAY_MISS, .limit_ms = LIMIT_MS
#define CHECKSUM_ROW .part = &checksum, .needs = MAY_MISS | NEEDS_DATA_FOLDERS, .limit_ms = LIMIT_MS
#define PLAY(group, function) IN(group), .play = (function)

static const struct test_phase storm_phases[] = {
	{ "corruption", "one node's replicas will be damaged after 1 s", .play = schedule_corruption, .slot = AFTER_BEGIN,
		.when = has_corruption, .needs = EXACT_STEPS },
	{ "faults", "clients write and read under random faults", .play = day_play },
	{ 0 },
};

#define STORM_DAY .part = &parity, .phases = storm_phases, .limit_ms = LIMIT_MS, \
	.day = { .clients = 3, .rate = 20, .ms = 1500, .weather = "storm for 1500ms" }
#define STORM_BOUNDS .longest_ms = 8000, .no_backoff = true

static const struct test with_parity[] = {
	{ .id = "parity", .title = "three racks, and blocks with parity", THREE_RACKS, STORM_DAY,
		.swarm = { STORM_BOUNDS } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "meta-racks", .title = "blocks are spread over nodes and racks", .points = 8, TWO_RACKS,
		PLAY(meta, play_placement) },
	{ .id = "meta-files", .title = "committed blocks survive a restart of n1", .points = 8, TWO_RACKS,
		IN(meta),
		.phases = PHASES(
			{ "first-save", "n1 crashes at each file write of its first allocation",
				.play = crash_in_first_allocation, .needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
			{ "restarts", "n1 restarts after allocations and commits", .play = play_namespace },
			{ "long-file", "a file has 140 blocks, and a commit is repeated", .play = write_long_file },
			{ "two-saves", "n1 crashes while it saves a commit", .play = crash_between_saves, .needs = EXACT_STEPS }) },
	{ .id = "pipeline-write", .title = "a block passes through three nodes", .points = 10, TWO_RACKS,
		IN(pipeline),
		.phases = PHASES(
			{ "one-by-one", "six writes, and a read of an unwritten version", .play = play_pipeline },
			{ "concurrent", "36 concurrent writes and reads, of 2 to 6,000 digits",
				.play = write_concurrently, .needs = EXACT_TIME }) },
	{ .id = "pipeline-crash", .title = "a node of the pipeline is down", .points = 8, TWO_RACKS,
		IN(pipeline),
		.phases = PHASES(
			{ "first-save", "a data node crashes while it saves its first block", .play = crash_in_first_write,
				.needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
			{ "failed", "writes fail or stay uncommitted; data nodes restart", .play = play_pipeline_crash },
			{ "acknowledged", "the whole pipeline crashes right after a write", .play = crash_after_write }) },
	{ .id = "pipeline-garbage", .title = "malformed requests are harmless", .points = 4, TWO_RACKS, .part = &pipeline,
		.needs = MAY_MISS, .day = { .clients = 2, .garbage = true, .answered = 100 },
		.phases = PHASES(
			{ "start", "n1 gets time to leave safe mode", .play = dfs_outlast_safe_mode },
			{ "requests", "malformed requests arrive between valid ones", .play = day_play },
			{ "each-node", "every node gets each kind of malformed request",
				.play = need_validation, .slot = AFTER_JUDGE }) },
	{ .id = "repair-node", .title = "lost replicas are replaced", .points = 12, TWO_RACKS, IN(repair),
		.phases = PHASES(
			{ "crash", "a data node crashes while a client keeps writing", .play = play_repair },
			{ "restart", "another crashes, n1 restarts, and messages are lost", .play = repair_after_restart },
			{ "many", "136 more blocks; three nodes crash, and then all",
				.play = repair_many, .needs = EXACT_TIME }) },
	{ .id = "repair-rack", .title = "several nodes fail together", .points = 8, TWO_RACKS,
		IN(repair),
		.phases = PHASES(
			{ "interrupted", "a repair's source and target crash during the copy",
				.play = dfs_interrupt_repair, .needs = EXACT_TIME },
			{ "rack", "a rack fails, then one more node, and all return", .play = play_rack_failure }) },
	{ .id = "stale-return", .title = "only stale versions are deleted", .points = 10, TWO_RACKS,
		IN(stale),
		.phases = PHASES(
			{ "slow-commit", "two written versions wait 8 s for their commits", .play = commit_slowly },
			{ "three-versions", "a write arrives while a stale version is deleted",
				.play = dfs_write_during_collection, .needs = EXACT_TIME },
			{ "restart", "all nodes restart between a write and its commit",
				.play = commit_after_restart, .needs = EXACT_TIME },
			{ "return", "a node returns with old versions after 65 s", .play = play_stale },
			{ "deleted", "the data nodes restart, and cannot reach n1",
				.play = need_lasting_deletion, .needs = EXACT_TIME },
			{ "equal", "blocks and versions have equal data", .play = write_equal_data, .needs = EXACT_TIME }) },
	{ .id = "checksum-read", .title = "a corrupt replica is not served", .points = 8, TWO_RACKS,
		CHECKSUM_ROW,
		.phases = PHASES(
			{ "stopped", "two nodes of a block are damaged while they are down", .play = play_corrupt_read },
			{ "running", "each node in turn is damaged while it runs",
				.play = corrupt_each_node, .needs = EXACT_STEPS }) },
	{ .id = "checksum-copy", .title = "a corrupt replica is not copied", .points = 5, TWO_RACKS,
		CHECKSUM_ROW, .play = play_corrupt_copy },
	{ .id = "parity-read", .title = "fragments survive the loss of a rack", .points = 7, THREE_RACKS,
		IN(parity),
		.phases = PHASES(
			{ "space", "six blocks of 6,000 digits are stored as fragments", .play = play_parity },
			{ "racks", "each rack fails in turn", .play = lose_each_rack },
			{ "concurrent", "36 concurrent writes and reads, of 2 to 6,000 digits",
				.play = write_fragments_concurrently, .needs = EXACT_TIME },
			{ "two-racks", "a block is allocated while a rack is down",
				.play = allocate_in_two_racks, .needs = EXACT_TIME }) },
	{ .id = "parity-repair", .title = "lost fragments are rebuilt", .points = 6, INTERLEAVED_RACKS,
		IN(parity),
		.phases = PHASES(
			{ "rebuild", "a node crashes, n1 restarts, and then a rack fails", .play = play_parity_repair },
			{ "duplicate", "one fragment exists twice when another is lost", .play = lose_unique_fragment },
			{ "corrupt", "one fragment is corrupt when another is lost",
				.play = corrupt_each_fragment, .needs = EXACT_TIME }) },
	{ STORMS, .points = 6, TWO_RACKS, STORM_DAY, .swarm = { STORM_BOUNDS, .variants = with_parity } },
	{ 0 },
};

const struct lab lab_dfs = {
	.id = "dfs", .title = "a distributed file system", .stage = 8, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(.min_nodes = 5,
		.bench.why_declined = "its blocks are tiny, so the figures would show only n1's requests for metadata",
		LIVE_WORKLOADS(
		{ .min_nodes = 1 + DFS_COPIES, .next = dfs_next, .each = dfs_each, .again = dfs_again,
			.day = { .clients = 4, .rate = 10, .answer_ms = 5000 } }),
		.shown = { .setup = 3 },
		LIVE_EXAMPLES({ "n1 locate" })),
	.rules = LESSON_RULES(RULE(14, "input validation"), RULE(11, "no shared state"),
	RULE_FOR("write", 10, "availability"),
	RULE(28, "bytes stored per digit written"), RULE(30, "bytes stored per digit of a repaired block"))
};

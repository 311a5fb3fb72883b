#include "dfs.h"

#include "kit.h"
#include "phase.h"
#include "query.h"
#include "scene.h"

enum { CONCURRENT = 36, FIRST_FILE = 20, REPLY_MS = 5000, MANY_BLOCKS = 136 };
enum { MASS_REPAIR_MS = DFS_REPAIR_MS + 250 * MANY_BLOCKS }; /* n1 may limit the rate of its repairs */

/* --- concurrent requests --- */

static struct op *send_to(struct play *p, int node, const char *body)
{
	return play_send_body(p, -1, node, slice_of(body), REPLY_MS);
}

static void need_success(struct play *p, const struct op *op, const struct dfs_version *v)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->status != OP_OK)
		FAIL_OPS(p, OPS(op), .rule = play_text(p, "availability: without faults, a %s succeeds", op->f),
			.expected = play_text(p, "%s_ok for %s, which has %zu digits", op->f, dfs_say(p, v), strlen(v->data)),
			.seen = say_answer(p, op), .kind = FINDING_LIVENESS,
			.hint = play_text(p, "%d such requests were sent at the same time. Does a node keep the state of each one "
				"separately, however many there are? Does it handle a block of this size?", CONCURRENT),
			.lesson_rule = op_is(op, "write") ? RULE_FAILED_WRITES : RULE_THREE_REPLICAS);
}

static void read_concurrently(struct play *p, struct dfs_version *const *v, int position)
{
	const struct op *reads[CONCURRENT];
	for (int i = 0; i < CONCURRENT; i++)
		reads[i] = send_to(p, v[i]->pipeline[position], dfs_read_body(p, v[i], dfs_pipeline(v[i])));
	for (int i = 0; i < CONCURRENT; i++) {
		need_success(p, reads[i], v[i]);
		dfs_check_read(p, reads[i], v[i]);
	}
}

void dfs_need_concurrent_io(struct play *p, bool parity)
{
	const int digits[] = { 2, 4, 6, 1026, 4098, 6000 };
	struct dfs_version *v[CONCURRENT];
	for (int i = 0; i < CONCURRENT; i++)
		v[i] = dfs_allocate(p, FIRST_FILE + i, 0, parity, i < (int)ARRAY_LEN(digits) ? digits[i] : DFS_DIGITS);
	for (int i = 0; i < CONCURRENT; i++)
		v[i]->write = send_to(p, v[i]->pipeline[0], dfs_write_body(p, v[i]));
	for (int i = 0; i < CONCURRENT; i++) {
		need_success(p, v[i]->write, v[i]);
		dfs_check_write(p, v[i]->write, v[i]);
		dfs_commit(p, v[i]);
	}
	play_for(p, DFS_POLL_MS);
	for (int position = 0; position < DFS_COPIES; position++)
		read_concurrently(p, v, position);
}

/* --- steady traffic --- */

static bool are_placed(struct play *p, int file, struct finding *f)
{
	lane_set listed;
	for (int index = 0; index < dfs_length(p, file); index++) {
		struct dfs_version *v = dfs_locate(p, file, index, &listed);
		if (!dfs_is_placed(p, v, listed, f))
			return false;
	}
	return true;
}

/* A write that fails, or whose pipeline has a node that is down, is left out. */
static void try_write(struct play *p, int file)
{
	const struct op *op = dfs_attempt(p, 0, dfs_allocate_body(p, file, 0, false));
	struct dfs_version *v = op->status == OP_OK ? dfs_check_allocate(p, op, DFS_DIGITS) : NULL;
	if (!v || (dfs_pipeline(v) & ~dfs_live_nodes(p)))
		return;
	v->write = dfs_attempt(p, v->pipeline[0], dfs_write_body(p, v));
	if (v->write->status == OP_OK)
		dfs_commit(p, v);
}

void dfs_need_repair_while_writing(struct play *p)
{
	enum { BUSY_FILE = 2, PAUSE_MS = 100, WRITES = 5 };
	int64_t end_ms = play_elapsed_ms(p) + DFS_REPAIR_MS;
	for (struct finding f = { 0 }; play_supports(p, EXACT_TIME, "writes during a repair");) {
		bool is_last = play_elapsed_ms(p) >= end_ms;
		if (are_placed(p, 0, &f) && are_placed(p, 1, &f))
			return;
		f.kind = FINDING_LIVENESS;
		f.hint = play_text(p,
			"%s A client kept writing another file meanwhile. Can its requests restart a timer of n1?", f.hint);
		if (is_last)
			play_fail(p, &f);
		for (int i = 0; i < WRITES; i++) {
			try_write(p, BUSY_FILE);
			play_for(p, PAUSE_MS);
		}
	}
}

/* --- many blocks --- */

static bool is_placed(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f, const char *question)
{
	if (dfs_is_placed(p, v, listed, f))
		return true;
	f->seen = play_text(p, "after %d s, locate lists %s for %s; up: %s", MASS_REPAIR_MS / 1000,
		listed ? say_nodes(p, listed) : "no node", dfs_say(p, v), say_nodes(p, dfs_live_nodes(p)));
	f->hint = play_text(p, "there are over %d blocks. Does each block report list all of a node's replicas, and does "
		"every block get its turn in the repair? %s", MANY_BLOCKS, question);
	return false;
}

/* Forgets the nodes that had the block earlier. */
static bool note_holders(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	v->listed = listed;
	return is_placed(p, v, listed, f, "Do n1 and the data nodes find all their blocks after a restart?");
}

/* A block that all three crashed nodes had may be lost, because n1 may have had any further replica deleted. */
static bool is_repaired_or_lost(struct play *p, struct dfs_version *v, lane_set listed, struct finding *f)
{
	lane_set crashed = dfs_data_nodes(p) & ~dfs_live_nodes(p);
	return !(crashed & ~v->listed) || is_placed(p, v, listed, f, "Three nodes crashed together, so a block may "
		"have one replica left, or none. Is one enough, and does the repair go on after a block that has none?");
}

void dfs_need_mass_repair(struct play *p)
{
	enum { FILES = DFS_FILES / 2 };
	lane_set crashed = 0;
	for (int i = 0; i < MANY_BLOCKS; i++) {
		const struct dfs_version *v = dfs_write_block(p, FILES + i % FILES, i / FILES, false, DFS_DIGITS);
		crashed = crashed ? crashed : dfs_pipeline(v);
	}
	dfs_need_for_all(p, note_holders, MASS_REPAIR_MS);
	scene_kill(p, crashed);
	dfs_need_for_all(p, is_repaired_or_lost, MASS_REPAIR_MS);
	scene_kill(p, dfs_live_nodes(p));
	play_kill(p, 0);
	scene_start(p, scene_all(p));
	dfs_need_for_all(p, note_holders, MASS_REPAIR_MS);
	dfs_need_soon_for_all(p, dfs_is_readable);
}

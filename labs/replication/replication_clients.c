/* replication_clients.c - the requests of the clients and of the operator. */
#include "field.h"
#include "replication.h"

#include "parts/edge_values.h"
#include "scene.h"
#include "swarm.h"

struct store *repl_store(struct play *p)
{
	if (!play_data(p)) {
		struct store *s = arena_zero(play_arena(p), sizeof *s);
		*s = (struct store){ .epoch = 1, .chain = scene_all(p) };
		play_set_data(p, s);
	}
	return play_data(p);
}

bool repl_has_mode(struct play *p, const char *mode)
{
	struct slice config = slice_of(play_test(p)->config ? play_test(p)->config : "{}");
	return field_value(config, "mode").s ? field_is(config, "mode", mode) : strcmp(mode, "async") == 0;
}

int repl_tail_of(lane_set chain)
{
	while (chain & (chain - 1))
		chain &= chain - 1;
	return lane_first(chain);
}

static int pick(struct rng *rng, lane_set nodes)
{
	for (uint64_t skip = rng_below(rng, (uint64_t)lane_set_count(nodes)); skip > 0; skip--)
		nodes &= nodes - 1;
	return lane_first(nodes);
}

/* --- requests --- */

/* Values are distinct, so that a read identifies its write. */
const char *repl_request_body(struct play *p, enum request type, int64_t key_index, struct slice token)
{
	struct store *s = repl_store(p);
	const char *session = token.s ? play_text(p, ",\"token\":%.*s", SLICE_ARG(token)) : "";
	int64_t key = edge_key(p, key_index);
	s->keys = key_index < s->keys ? s->keys : key_index + 1;
	if (type == READ)
		return play_text(p, "{\"type\":\"read\",\"key\":%lld%s}", (long long)key, session);
	int64_t value = edge_value(p, s->writes++);
	return play_text(p, "{\"type\":\"write\",\"key\":%lld,\"value\":%lld%s}", (long long)key,
		(long long)value, session);
}

struct op *repl_send_request(struct play *p, int node, enum request type, int64_t key)
{
	return play_send(p, node, "%s", repl_request_body(p, type, key, SLICE_NONE));
}

/* Writes go to the leader, and reads to `reader`. */
static void next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, int reader, bool may_write)
{
	struct store *s = repl_store(p);
	enum request type = rng_below(rng, 2) && may_write ? WRITE : READ;
	op->node = type == WRITE ? s->leader : reader;
	buf_str(body, repl_request_body(p, type, (int64_t)rng_below(rng, KEYS), s->token[op->client]));
}

/* Each client reads from one node. */
void repl_next_sticky(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next_access(p, op, rng, body, (op->client - 1) % play_nodes(p), true);
}

/* Each read goes to a random node. Most clients only read, so that their own writes do not advance their tokens. */
void repl_next_roaming(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	next_access(p, op, rng, body, pick(rng, repl_store(p)->chain), op->client <= 2);
}

void repl_keep_token(struct play *p, const struct op *op)
{
	struct slice token = op->status == OP_OK ? field_value(op->answer, "token") : SLICE_NONE;
	if (token.s)
		repl_store(p)->token[op->client] = token;
}

/* Usually the highest epoch so far. Sometimes one that was skipped, as if its failover had been delayed. */
static int64_t draw_epoch(struct store *s, struct rng *rng)
{
	int64_t skipped = s->skipped_epoch;
	if (rng_below(rng, 4) == 0 && skipped) {
		s->skipped_epoch = 0;
		return skipped;
	}
	if (rng_below(rng, 2))
		s->skipped_epoch = ++s->epoch;
	return ++s->epoch;
}

/* Some clients still go to the old leader, and failovers race with each other. An instructor's scenario without faults
 * demands an answer to every request, so it gets neither. */
void repl_next_with_failovers(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const unsigned weights[REQUESTS] = { [WRITE] = 6, [READ] = 6, [FAILOVER] = 1 };
	struct store *s = repl_store(p);
	enum request type = (enum request)swarm_operation(p, rng, weights, REQUESTS);
	int64_t key = (int64_t)rng_below(rng, (uint64_t)swarm_range(p, "keys", 1, KEYS, 8));
	int any = swarm_target(p, (int)rng_below(rng, (uint64_t)play_nodes(p))), dice = (int)rng_below(rng, 10);
	bool orderly = play_test(p)->day.answered == 100;
	if (type == FAILOVER && !orderly) {
		op->node = any;
		op->extra = draw_epoch(s, rng);
		buf_printf(body, "{\"type\":\"failover\",\"epoch\":%lld}", (long long)op->extra);
		return;
	}
	op->node = orderly || dice < 6 ? s->leader : dice < 8 ? s->old_leader : any;
	buf_str(body, repl_request_body(p, type == WRITE ? WRITE : READ, key, SLICE_NONE));
}

void repl_follow_failover(struct play *p, const struct op *op)
{
	struct store *s = repl_store(p);
	if (op->status != OP_OK || op->extra <= s->leader_epoch)
		return;
	s->old_leader = op->node == s->leader ? s->old_leader : s->leader;
	s->leader = op->node;
	s->leader_epoch = op->extra;
}

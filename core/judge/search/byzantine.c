#include "byzantine.h"

#include "fabric/traitor.h"
#include "message_mutator.h"

enum { STREAM_BYZANTINE = 57, REQUEST_DELAY_MS = 400 };

struct byzantine {
	struct interceptor interceptor;
	struct play *play;
	const struct byzantine_format *format;
	struct rng requests;
	struct round_partitions *partitions;
	struct message_mutator *mutator; /* NULL in a run with twins */
	struct round last[NODES_MAX];    /* of each process */
};

static bool is_active(const struct byzantine *b)
{
	int64_t ms = play_test(b->play)->day.ms;
	return !ms || play_elapsed_ms(b->play) < ms;
}

/* A message that names no round belongs to the last one that its sender named. An unsigned message has the learner's
 * own format, so a 0 in the round's second field may be a field that was never set. */
static struct round round_of(struct byzantine *b, int src, struct slice body)
{
	struct round round = { { 0 } };
	for (int i = 0; i < ROUND_KEYS && b->format->round[i]; i++)
		if (!slice_int(message_field(body, b->format->round[i]), &round.number[i]) ||
			(i > 0 && round.number[i] == 0 && !message_has_signature(body)))
			return b->last[src];
	return b->last[src] = round;
}

/* A message for the twins' name goes to each twin on the sender's side. */
static int address_twins(const struct byzantine *b, const struct round_partition *cut, int src, struct delivery *out)
{
	struct delivery message = out[0];
	int twins[] = { b->interceptor.twin, play_nodes(b->play) }, n = 0;
	for (size_t i = 0; i < ARRAY_LEN(twins); i++)
		if (!round_partition_separates(cut, src, twins[i])) {
			out[n] = message;
			out[n++].dst = twins[i];
		}
	return n;
}

static void block(const struct byzantine *b, const struct round_partition *cut, int src, struct delivery *d)
{
	bool is_correct = src < play_nodes(b->play) && !(play_traitors(b->play) & (lane_bit(src) | lane_bit(d->dst)));
	if (d->fate != DELIVERY_SENT)
		return;
	if (!is_correct || b->format->links == LINKS_LOSSY)
		d->fate = DELIVERY_CUT;
	else if (b->format->links == LINKS_DELAYED)
		d->delay_ns = cut->until_ns - play_now(b->play);
}

static int on_send(void *ctx, int src, int dst, const struct envelope *e, struct delivery out[DELIVERIES_MAX])
{
	struct byzantine *b = ctx;
	bool is_twin_b = src == play_nodes(b->play);
	if (dst == src || (is_twin_b && dst == b->interceptor.twin)) {
		out[0] = (struct delivery){ .body = e->body, .dst = src };
		return 1;
	}
	struct round round = round_of(b, src, e->body);
	out[0] = (struct delivery){ 0 };
	const struct round_partition *cut = is_active(b) ? round_partition_of(b->partitions, round, e->type, out) : NULL;
	out[1] = (struct delivery){ .body = e->body, .dst = dst };
	if (dst == b->interceptor.twin)
		return 1 + address_twins(b, cut, src, out + 1);
	bool mutates = b->mutator && is_active(b) && (play_traitors(b->play) & lane_bit(src));
	int n = 1 + (mutates ? message_mutator_apply(b->mutator, src, round, e->type, out + 1) : 1);
	for (int i = 1; i < n && cut && round_partition_separates(cut, src, dst); i++)
		block(b, cut, src, &out[i]);
	return n;
}

/* Twins that get the same requests in the same order would propose the same. */
static void on_request(void *ctx, struct delivery both[2])
{
	struct byzantine *b = ctx;
	if (!is_active(b))
		return;
	if (b->format->twin_request)
		both[1].body = b->format->twin_request(b->play, both[1].body);
	uint64_t late = rng_below(&b->requests, 3);
	int64_t delay_ms = rng_between(&b->requests, 1, REQUEST_DELAY_MS);
	if (late < 2)
		both[late].delay_ns = delay_ms * NS_PER_MS;
}

/* n1 leads first in every protocol, so it is Byzantine in more runs than the others. */
static lane_set choose_nodes(struct rng *rng, int nodes, int count)
{
	lane_set chosen = rng_below(rng, 3) == 0 ? lane_bit(0) : 0;
	assert(count > 0 && count < nodes);
	while (lane_set_count(chosen) < count)
		chosen |= lane_bit((int)rng_below(rng, (uint64_t)nodes));
	return chosen;
}

const struct interceptor *byzantine_begin(struct play *p, struct traitors *traitors, fault_filter is_left_out)
{
	const struct treason *t = &play_test(p)->treason;
	if (!treason_is_generated(t))
		return NULL;
	struct byzantine *b = arena_zero(play_arena(p), sizeof *b);
	struct rng rng;
	rng_seed(&rng, rng_derive(play_seed(p), STREAM_BYZANTINE));
	traitors->who = choose_nodes(&rng, play_nodes(p), t->twins ? 1 : t->traitors);
	b->interceptor = (struct interceptor){ .ctx = b, .send = on_send, .request = on_request, .twin = LANE_NONE };
	for (int node = 0; t->twins && node < play_nodes(p); node++)
		if (traitors->who & lane_bit(node))
			b->interceptor.twin = node;
	b->play = p;
	b->format = t->twins ? t->twins : t->mutations;
	rng_seed(&b->requests, rng_next(&rng));
	b->partitions = round_partitions_new(p, b->format, b->interceptor.twin, rng_next(&rng), is_left_out);
	if (!t->twins)
		b->mutator = message_mutator_new(p, b->format, traitors, rng_next(&rng), is_left_out);
	return &b->interceptor;
}

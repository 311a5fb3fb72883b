#include "base/buf_take.h"
#include "message_mutator.h"

struct round_partitions {
	struct play *play;
	const struct byzantine_format *format;
	fault_filter is_left_out;
	uint64_t seed;
	int twin;
	unsigned percent; /* of the rounds that have a partition */
	bool by_type;
	struct round_partition *seen;
	size_t n, cap;
};

uint64_t round_key(uint64_t seed, struct round round, struct slice type)
{
	uint64_t key = hash_bytes(seed, round.number, sizeof round.number);
	return type.n ? hash_bytes(key, type.s, type.n) : key;
}

struct round_partitions *round_partitions_new(struct play *p, const struct byzantine_format *format, int twin,
	uint64_t seed, fault_filter is_left_out)
{
	static const unsigned with_twins[] = { 25, 50, 75, 100 }, without[] = { 0, 10, 25, 50 };
	struct round_partitions *all = arena_alloc(play_arena(p), sizeof *all);
	struct rng rng;
	rng_seed(&rng, seed);
	*all = (struct round_partitions){ .play = p, .format = format, .is_left_out = is_left_out, .seed = seed,
		.twin = twin };
	all->percent = (twin >= 0 ? with_twins : without)[rng_below(&rng, ARRAY_LEN(without))];
	all->by_type = rng_below(&rng, 2);
	if (twin < 0 && format->links == LINKS_SYNCHRONOUS)
		all->percent = 0;
	return all;
}

static lane_set draw_side(const struct round_partitions *all, uint64_t key)
{
	int nodes = play_nodes(all->play);
	struct rng rng;
	rng_seed(&rng, key);
	if (rng_below(&rng, 100) >= all->percent)
		return 0;
	if (all->twin < 0)
		return lane_bit((int)rng_below(&rng, (uint64_t)nodes));
	lane_set side = lane_bit(all->twin);
	for (int node = 0; node < nodes; node++)
		side |= rng_below(&rng, 2) ? lane_bit(node) : 0;
	return side;
}

static void add_side(struct buf *b, const struct round_partitions *all, lane_set side, const char *twin)
{
	const char *gap = "";
	for (int node = 0; node < play_nodes(all->play); node++)
		if (node == all->twin || (side & lane_bit(node))) {
			buf_printf(b, "%s%s%s", gap, play_node_name(all->play, node), node == all->twin ? twin : "");
			gap = ",";
		}
}

static struct slice describe(const struct round_partitions *all, struct round round, struct slice type, lane_set side)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, "a partition for ");
	if (type.n)
		buf_printf(&b, "%s in ", play_quote(all->play, type));
	for (int i = 0; i < ROUND_KEYS && all->format->round[i]; i++)
		buf_printf(&b, "%s%s %lld", i ? ", " : "", all->format->round[i], (long long)round.number[i]);
	buf_str(&b, ": ");
	add_side(&b, all, side, " (twin A)");
	buf_str(&b, " | ");
	add_side(&b, all, ~side, " (twin B)");
	return buf_take(play_arena(all->play), &b);
}

static struct round_partition *find(struct round_partitions *all, uint64_t key)
{
	for (size_t i = all->n; i-- > 0;)
		if (all->seen[i].key == key)
			return &all->seen[i];
	return NULL;
}

static struct round_partition *add(struct round_partitions *all, uint64_t key)
{
	lane_set side = draw_side(all, key);
	if (side && all->is_left_out(all->play))
		side = 0;
	all->seen = arena_room(play_arena(all->play), all->seen, all->n, &all->cap, sizeof *all->seen);
	all->seen[all->n] = (struct round_partition){ key, side,
		play_now(all->play) + all->format->partition_ms * NS_PER_MS };
	return &all->seen[all->n++];
}

const struct round_partition *round_partition_of(struct round_partitions *all, struct round round, struct slice type,
	struct delivery *first)
{
	type = all->by_type ? type : SLICE_NONE;
	uint64_t key = round_key(all->seed, round, type);
	const struct round_partition *cut = find(all, key);
	if (!cut) {
		cut = add(all, key);
		first->note = cut->side ? describe(all, round, type, cut->side) : SLICE_NONE;
		first->note_arg = NOTE_BYZANTINE_FAULT;
	}
	return cut->side && play_now(all->play) < cut->until_ns ? cut : NULL;
}

bool round_partition_separates(const struct round_partition *cut, int a, int b)
{
	return cut && !(cut->side & lane_bit(a)) != !(cut->side & lane_bit(b));
}

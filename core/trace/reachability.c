#include "reachability.h"

enum { PEERS_MAX = NODES_MAX + SERVICES, RANGE_LEAST = 5 };

bool link_is_blocked(const struct moment *m, int from, int to)
{
	return from != to && ((m->links[FAULT_CUT][to] | m->total_loss[to]) & lane_bit(from));
}

enum link_state link_between(const struct moment *m, int a, int b)
{
	return (enum link_state)(link_is_blocked(m, a, b) + link_is_blocked(m, b, a));
}

static lane_set with_life(const struct moment *m, lane_set nodes, enum life life)
{
	for (int i = 0; i < NODES_MAX; i++)
		if (m->node[i].life != life)
			nodes &= ~lane_bit(i);
	return nodes;
}

/* --- sides --- */

static void spread_side(const struct moment *m, int nodes, lane_set relays, int first, int side[NODES_MAX])
{
	int stack[NODES_MAX], n = 0;
	stack[n++] = first;
	while (n > 0) {
		int from = stack[--n];
		for (int to = 0; to < nodes; to++) {
			if (side[to] >= 0 || link_between(m, from, to) == LINK_CLOSED)
				continue;
			side[to] = side[first];
			if (relays & lane_bit(to))
				stack[n++] = to;
		}
	}
}

static int find_sides(const struct moment *m, int nodes, lane_set relays, int side[NODES_MAX])
{
	int sides = 0;
	for (int i = 0; i < nodes; i++)
		side[i] = -1;
	for (int pass = 0; pass < 2; pass++)
		for (int i = 0; i < nodes; i++)
			if (side[i] < 0 && (pass > 0 || relays & lane_bit(i))) {
				side[i] = sides++;
				spread_side(m, nodes, relays, i, side);
			}
	return sides;
}

int reachability_sides(const struct moment *m, int nodes, int side[NODES_MAX], int order[NODES_MAX])
{
	int sides = find_sides(m, nodes, ~with_life(m, lane_bit(nodes) - 1, LIFE_DOWN), side);
	int number[NODES_MAX] = { 0 }, numbered = 0, placed = 0;
	for (int i = 0; i < nodes; i++) { /* by their first node, so that a crash does not swap two sides */
		if (!number[side[i]])
			number[side[i]] = ++numbered;
		side[i] = number[side[i]] - 1;
	}
	for (int which = 0; which < sides; which++)
		for (int i = 0; i < nodes; i++)
			if (side[i] == which)
				order[placed++] = i;
	return sides;
}

lane_set reachability_members(const int side[NODES_MAX], int nodes, int which)
{
	lane_set members = 0;
	for (int i = 0; i < nodes; i++)
		if (side[i] == which)
			members |= lane_bit(i);
	return members;
}

/* --- majorities --- */

int reachability_votes(const struct moment *m, lane_set members)
{
	lane_set running = with_life(m, members, LIFE_UP);
	int most = 0, all = lane_set_count(running);
	for (int candidate = 0; running >> candidate && most < all; candidate++) {
		if (!(running & lane_bit(candidate)))
			continue;
		int votes = 0;
		for (int voter = 0; running >> voter; voter++)
			votes += (running & lane_bit(voter)) && link_between(m, candidate, voter) == LINK_OPEN;
		most = votes > most ? votes : most;
	}
	return most;
}

void reachability_print_votes(struct buf *b, const struct moment *m, int nodes, lane_set members, bool quorum)
{
	int votes = reachability_votes(m, members);
	buf_printf(b, "%d of %d%s", votes, nodes, !quorum ? "" : 2 * votes > nodes ? ": a majority" : ": no majority");
}

void reachability_print_absent(struct buf *b, const struct moment *m, lane_set members)
{
	const struct { int count; const char *why; } absent[] = {
		{ lane_set_count(with_life(m, members, LIFE_DOWN)), "down" },
		{ lane_set_count(with_life(m, members, LIFE_PAUSED)), "paused" },
		{ lane_set_count(with_life(m, members, LIFE_UP)) - reachability_votes(m, members), "cut off" },
	};
	size_t start = b->n;
	for (size_t i = 0; i < ARRAY_LEN(absent); i++)
		if (absent[i].count)
			buf_printf(b, "%s%d %s", b->n > start ? ", " : " (", absent[i].count, absent[i].why);
	if (b->n > start)
		buf_char(b, ')');
}

/* --- blocked links, as text --- */

void reachability_print_names(struct buf *b, const struct lanes *l, lane_set set)
{
	size_t start = b->n;
	for (int i = 0; i < l->nodes + SERVICES; i++) {
		if (!(set & lane_bit(i)))
			continue;
		int last = i;
		while (last + 1 < l->nodes && set & lane_bit(last + 1))
			last++;
		buf_printf(b, "%s%s", b->n > start ? " " : "", lane_name(l, i));
		if (last - i + 1 >= RANGE_LEAST && !l->has_own_names) {
			buf_printf(b, "-%s", lane_name(l, last));
			i = last;
		}
	}
}

/* The links of one kind that are still to be printed. */
struct link_list {
	lane_set to[PEERS_MAX]; /* by sender */
	bool both_ways;
	const char *name;
};

/* Removes the links of the sender that has most, and of all senders that have the same ones. False if none is left. */
static bool take_group(struct link_list *list, int count, lane_set *from, lane_set *to)
{
	*from = *to = 0;
	for (int i = 0; i < count; i++)
		if (list->to[i] && lane_set_count(list->to[i]) > lane_set_count(*to))
			*to = list->to[i];
	for (int i = 0; i < count && *to; i++)
		if (list->to[i] == *to) {
			*from |= lane_bit(i);
			list->to[i] = 0;
		}
	for (int i = 0; i < count && list->both_ways; i++)
		list->to[i] &= ~*from;
	return *to != 0;
}

static void print_groups(struct buf *b, const struct lanes *l, struct link_list *list, int count)
{
	const char *name = list->name;
	for (lane_set from, to; take_group(list, count, &from, &to); name = "") {
		buf_printf(b, "%s%s", b->n ? ", " : "", name);
		reachability_print_names(b, l, from);
		buf_str(b, list->both_ways ? " | " : " > ");
		reachability_print_names(b, l, to);
	}
}

void reachability_print_cuts(struct buf *b, const struct moment *m, const struct lanes *l, int count)
{
	struct link_list closed = { .both_ways = true, .name = "partial partition " };
	struct link_list one_way = { .name = "one-way cut " };
	struct buf text = BUF_EMPTY;
	int side[NODES_MAX], sides = find_sides(m, l->nodes, lanes_all_nodes(l), side);
	for (int which = 0; which < sides && sides > 1; which++) {
		if (which || !m->is_probe)
			buf_str(&text, which ? " | " : PARTITION_LABEL);
		reachability_print_names(&text, l, reachability_members(side, l->nodes, which));
	}
	for (int from = 0; from < count; from++)
		for (int to = 0; to < count; to++)
			if (link_is_blocked(m, from, to) && (from >= l->nodes || to >= l->nodes || side[from] == side[to]))
				(link_is_blocked(m, to, from) ? &closed : &one_way)->to[from] |= lane_bit(to);
	print_groups(&text, l, &closed, count);
	print_groups(&text, l, &one_way, count);
	buf_printf(b, "%s%s", text.n && m->is_probe ? "set up by the test: " : "", buf_cstr(&text));
	buf_done(&text);
}

void reachability_print_cut_off(struct buf *b, const struct lanes *lanes, const int side[NODES_MAX], int node)
{
	lane_set others = reachability_members(side, lanes->nodes, side[node]) & ~lane_bit(node);
	bool largest = true;
	for (int i = 0; i < lanes->nodes && largest; i++)
		largest = side[i] == side[node] ||
			lane_set_count(reachability_members(side, lanes->nodes, side[i])) <= lane_set_count(others);
	if (largest)
		return;
	buf_str(b, others ? "cut off with " : "isolated");
	reachability_print_names(b, lanes, others);
}

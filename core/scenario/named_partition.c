#include "fault_command.h"

#include "scenario_syntax.h"

/* `count` nodes from `first` on, wrapping around. */
static lane_set consecutive(const struct lanes *l, int first, int count)
{
	lane_set nodes = 0;
	for (int i = 0; i < count; i++)
		nodes |= lane_bit((first + i) % l->nodes);
	return nodes;
}

static int separate(lane_set one, lane_set other, struct fault *out)
{
	out[0] = (struct fault){ .kind = FAULT_CUT, .from = one, .to = other };
	out[1] = (struct fault){ .kind = FAULT_CUT, .from = other, .to = one };
	return 2;
}

static int isolate(const struct lanes *l, int node, struct fault *out)
{
	return separate(lane_bit(node), lanes_all_nodes(l) & ~lane_bit(node), out);
}

/* The node is on the side without a majority. */
static int halves(const struct lanes *l, int node, struct fault *out)
{
	lane_set smaller = consecutive(l, node, l->nodes / 2);
	return separate(smaller, lanes_all_nodes(l) & ~smaller, out);
}

/* Two halves that both reach the node, but not each other. */
static int bridge(const struct lanes *l, int node, struct fault *out)
{
	lane_set one = consecutive(l, node + 1, (l->nodes - 1) / 2);
	return separate(one, lanes_all_nodes(l) & ~one & ~lane_bit(node), out);
}

/* Each node hears a different majority: itself and the nodes after it. */
static int ring(const struct lanes *l, int, struct fault *out)
{
	for (int to = 0; to < l->nodes; to++) {
		lane_set heard = consecutive(l, to, l->nodes / 2 + 1);
		out[to] = (struct fault){ .kind = FAULT_CUT, .from = lanes_all_nodes(l) & ~heard, .to = lane_bit(to) };
	}
	return l->nodes;
}

enum argument { NO_NODE, OPTIONAL_NODE, REQUIRED_NODE };

static const struct shape {
	const char *name;
	int (*cuts)(const struct lanes *, int node, struct fault *out);
	int min_nodes;
	enum argument argument;
} shapes[] = {
	{ "isolate", isolate, 2, REQUIRED_NODE },
	{ "halves", halves, 2, OPTIONAL_NODE },
	{ "bridge", bridge, 3, OPTIONAL_NODE },
	{ "ring", ring, 3, NO_NODE },
};

static const struct shape *find_shape(struct slice name)
{
	for (size_t i = 0; i < ARRAY_LEN(shapes); i++)
		if (slice_is(name, shapes[i].name))
			return &shapes[i];
	return NULL;
}

bool named_partition_exists(struct slice name)
{
	return find_shape(name) != NULL;
}

int named_partition_cuts(const struct lanes *l, struct slice name, struct slice node,
	struct fault out[NAMED_PARTITION_CUTS_MAX], struct err *e)
{
	const struct shape *shape = find_shape(name);
	int lane = node.n ? lane_find(l, node) : 0;
	assert(shape);
	if (l->nodes < shape->min_nodes)
		return err_set(e, "%s needs at least %d nodes", shape->name, shape->min_nodes);
	if (shape->argument == NO_NODE && node.n)
		return err_set(e, "%s: unexpected \"%.*s\"", shape->name, QUOTED(node));
	if (shape->argument == REQUIRED_NODE && !node.n)
		return err_set(e, "%s needs a node, as in `%s %s`", shape->name, shape->name, lane_name(l, 0));
	if (!lane_is_node(l, lane))
		return err_set(e, "%s takes one node (%s), not \"%.*s\"", shape->name, lanes_node_list(l).s, QUOTED(node));
	return shape->cuts(l, lane, out);
}

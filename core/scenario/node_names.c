#include "node_names.h"

#include "base/file_list.h"

int node_names_count(const char *names)
{
	int count = names != NULL;
	for (; names && *names; names++)
		count += *names == ',';
	return count;
}

void node_names_init_lanes(struct lanes *l, const char *names, int nodes, int first)
{
	lanes_init(l, names ? node_names_count(names) : nodes, names ? 1 : first);
	if (names)
		lanes_name_nodes(l, slice_of(names));
}

int node_names_check_size(const char *names, int64_t nodes, struct err *e)
{
	return !names || nodes == node_names_count(names) ? 0 :
		err_set(e, "the lab names %d nodes (%s), so it cannot have %d", node_names_count(names), names, (int)nodes);
}

bool node_name_is_reserved(const char *name)
{
	struct lanes usual;
	lanes_init(&usual, 1, 1);
	int lane = lane_find(&usual, slice_of(name));
	return word_in(name, "all nodes rest nobody") || (lane != LANE_UNKNOWN && !lane_is_node(&usual, lane));
}

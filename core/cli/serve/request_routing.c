#include "request_routing.h"

#include <stdlib.h>

#include "field.h"
#include "request_examples.h"

/* A request that lists the replicas of a block goes to the first of them, unless it is for the coordinator, n1. */
static lane_set servers_of(const struct lanes *lanes, const json_t *example, const json_t *body)
{
	const char *replica = json_string_value(json_array_get(json_get(body, "nodes"), 0));
	int listed = replica ? lane_find(lanes, slice_of(replica)) : LANE_NONE;
	lane_set servers = 0;
	for (int node = 0; node < lanes->nodes; node++)
		if (request_is_served_by(example, node))
			servers |= lane_bit(node);
	if (lane_is_node(lanes, listed) && example && servers != lane_bit(0))
		return lane_bit(listed);
	return servers ? servers : lanes_all_nodes(lanes);
}

/* The errors are a list such as "14: aborted; 11: not the leader". */
static int not_leader_code(const struct call *call)
{
	const char *at = call && call->errors ? strstr(call->errors, "leader") : NULL;
	while (at && at > call->errors && at[-1] != ';')
		at--;
	return at ? (int)strtol(at, NULL, 10) : 0;
}

struct request_route request_route_of(const struct served_requests *s, const json_t *body, int target)
{
	const char *type = json_text(body, "type");
	const json_t *example = json_get(s->examples, type);
	const struct call *call = served_call(s, type);
	if (target != ANY_NODE)
		return (struct request_route){ .target = target };
	if (json_is_true(json_get(example, "all")))
		return (struct request_route){ .target = ALL_NODES };
	return (struct request_route){ .target = ANY_NODE, .servers = servers_of(&s->play->lanes, example, body),
		.not_leader = not_leader_code(call), .has_leader = served_has_session(call) || not_leader_code(call) };
}

static lane_set running_nodes(const struct play *p)
{
	lane_set running = 0;
	for (int node = 0; node < play_nodes(p); node++)
		if (play_is_up(p, node))
			running |= lane_bit(node);
	return running;
}

static int first_node_from(const struct play *p, lane_set nodes, int start)
{
	for (int i = start; i < start + play_nodes(p); i++)
		if (nodes & lane_bit(i % play_nodes(p)))
			return i % play_nodes(p);
	return LANE_NONE;
}

int request_route_first(struct request_route *route, const struct play *p, int preferred)
{
	if (route->target != ANY_NODE)
		return route->target;
	lane_set running = route->servers & running_nodes(p);
	route->refused = 0;
	return first_node_from(p, running ? running : route->servers, preferred);
}

int request_named_leader(const struct play *p, struct slice refusal)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (field_is(refusal, "leader", play_node_name(p, node)))
			return node;
	return LANE_NONE;
}

int request_route_next(struct request_route *route, const struct play *p, int node, struct slice refusal)
{
	route->refused |= lane_bit(node);
	route->has_leader |= json_member(refusal, "leader").s != NULL;
	lane_set left = route->servers & running_nodes(p) & ~route->refused;
	int leader = request_named_leader(p, refusal);
	return leader != LANE_NONE && (left & lane_bit(leader)) ? leader : first_node_from(p, left, node);
}

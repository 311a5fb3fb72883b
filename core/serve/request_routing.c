#include "cluster_client.h"

#include "judge/lab/call_target.h"
#include "judge/play/live/request_examples.h"
#include "trace/field.h"

/* If the request's fields select no node, any node that serves its example can say what is wrong. */
static lane_set servers_of(const struct lanes *lanes, const json_t *example)
{
	lane_set servers = 0;
	for (int node = 0; node < lanes->nodes; node++)
		if (request_is_served_by(example, node))
			servers |= lane_bit(node);
	return servers ? servers : lanes_all_nodes(lanes);
}

struct request_route request_route_of(const struct served_requests *s, const json_t *body, int target, bool is_wish)
{
	const char *type = json_text(body, "type");
	const json_t *example = json_get(s->examples, type);
	const struct call *declared = served_call(s, type), call = served_meaning(s, type);
	lane_set selected = call_target_select(call.to, &s->play->lanes, body);
	if (target != ANY_NODE && !(is_wish && selected && !(selected & lane_bit(target))))
		return (struct request_route){ .target = target };
	if (json_is_true(json_get(example, "all")))
		return (struct request_route){ .target = ALL_NODES };
	return (struct request_route){ .target = ANY_NODE, .not_leader = call.not_leader,
		.servers = selected ? selected : servers_of(&s->play->lanes, example),
		.has_leader = served_has_session(declared) || call.not_leader,
		.may_repeat = served_may_repeat(s, type) };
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
	return first_node_from(p, (running ? running : route->servers) & ~route->waiting, preferred);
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
	lane_set left = route->servers & running_nodes(p) & ~route->refused & ~route->waiting;
	int leader = request_named_leader(p, refusal);
	return leader != LANE_NONE && (left & lane_bit(leader)) ? leader : first_node_from(p, left, node);
}

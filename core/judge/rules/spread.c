/* spread.c - the work is spread, and goes on at the same time. It shows in what the nodes ask of services. */
#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "judge/play/costs.h"
#include "judge/play/kit.h"

struct work {
	size_t done[NODES_MAX];  /* requests, by node */
	size_t all;
	lane_set at_it;          /* nodes whose request has no answer yet */
	int at_once;             /* the most of them at one time */
	uint64_t first, second;  /* places: the first request, and the first of another node */
};

static void look(struct play *p, struct work *w, const struct event *e)
{
	const struct lanes *l = play_lanes(p);
	if (e->kind == EVENT_SEND && lane_is_node(l, e->src) && lane_is_service(l, e->dst)) {
		w->done[e->src]++;
		w->all++;
		w->at_it |= lane_bit(e->src);
		if (!w->first)
			w->first = e->seq;
		else if (!w->second && trace_at(play_trace(p), w->first)->src != e->src)
			w->second = e->seq;
	} else if (e->kind == EVENT_RECV && lane_is_service(l, e->src)) {
		w->at_it &= ~lane_bit(e->dst);
	}
	if (lane_set_count(w->at_it) > w->at_once)
		w->at_once = lane_set_count(w->at_it);
}

static int64_t time_of(struct play *p, uint64_t place)
{
	return place ? trace_at(play_trace(p), place)->t_ns : 0;
}

static int busiest(const struct play *p, const struct work *w)
{
	int most = 0;
	for (int i = 1; i < play_nodes(p); i++)
		most = w->done[i] > w->done[most] ? i : most;
	return most;
}

void need_spread(struct play *p, unsigned most, const char *what)
{
	struct work w = { .all = 0 };
	for (uint64_t s = 1; s <= trace_count(play_trace(p)); s++)
		look(p, &w, trace_at(play_trace(p), s));
	int node = busiest(p, &w);
	double percent = w.all ? 100 * (double)w.done[node] / (double)w.all : 0;
	bool bound = percent <= most || play_supports(p, EXACT_TIME, "the limit on one node's share");
	play_measure(p, play_text(p, "%s by one node", what), percent, "%", bound ? play_text(p, "<= %u %%", most) : NULL);
	struct counted_messages requests = { .from = lane_bit(node), .to = ~lanes_all_nodes(play_lanes(p)) };
	uint64_t excess = first_message_beyond(p, requests, most * (double)w.all / 100);
	if (bound && percent > most)
		FAIL(p, .rule = "Load balancing: work is spread over the workers", .kind = FINDING_COST,
			.expected = play_text(p, "at most %u %% of the %zu %s by any one node", most, w.all, what),
			.seen = play_text(p, "%zu %s by %s", w.done[node], what, play_node_name(p, node)),
			.hint = "does the coordinator assign tasks to every idle worker, or always to the same one?",
			.nodes = lane_bit(node),
			.property = "load balancing", .subject = SUBJECT("node", play_node_name(p, node), 0),
			.t_ns = time_of(p, excess), .evidence = { excess }, .claims = { CLAIM_EXCESS(excess) });
	if (w.at_once < 2)
		FAIL(p, .rule = "Parallelism: workers run concurrently", .kind = FINDING_COST, .expected =
			"at least two workers are busy at the same time",
			.seen = play_text(p, "no two nodes waited for their input at the same time%s", w.second ? play_text(p,
				": %s, and only after the reply, %s",
				say_event(p, w.first), say_event(p, w.second)) : ""),
			.hint = "does the coordinator wait for one task to finish before it assigns the next?",
			.nodes = lanes_all_nodes(play_lanes(p)), .t_ns = time_of(p, w.second), .evidence = { w.first, w.second },
			.property = "parallelism",
			.claims = { CLAIM(w.first, "asked for its input"), CLAIM_WRONG(w.second, "asked only afterwards") });
}

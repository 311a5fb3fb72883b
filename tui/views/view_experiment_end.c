/* view_experiment_end.c - the Cluster view at the end of an experiment. Nothing moves any more, so the picture that
 * answers the question and the list of events get the room of the moving messages. */
#include "base/compare.h"
#include "model/lesson.h"
#include "pictures/experiment_log.h"
#include "network.h"
#include "view_chart.h"

enum { NAME_W = 4, GRAPH_LEAST_H = 9, GRAPH_MOST_H = 13, GRAPH_MOST_W = 60, LOG_LEAST_H = 3 };
enum { PICTURE_MOST_H = 19 }; /* a higher one would add a list of events of its own */

struct send_plot {
	struct grid *g;
	struct rect r; /* a row for each node */
	int64_t from_ns, length_ns;
};

static void plot_send(void *plot, const struct lanes *lanes, const struct event *e)
{
	const struct send_plot *p = plot;
	int x = (int)((e->t_ns - p->from_ns) * p->r.w / p->length_ns);
	if (lane_is_node(lanes, e->src) && e->src != e->dst)
		grid_put(p->g, p->r.x + x, p->r.y + e->src, LOOK_BLUE, grid_glyph(p->g, GLYPH_BAR));
}

/* Unlike a lab's timeline, it is to scale. */
static void draw_sends(const struct cluster_state *s, struct rect r)
{
	const struct experiment_result *result = experiment_result(s->d);
	int64_t from_ns = result->bounds_ns[0], to_ns = result->bounds_ns[result->ended];
	struct send_plot p = { s->g, { r.x + NAME_W, r.y + 1, r.w - NAME_W, s->lanes->nodes }, from_ns, to_ns - from_ns };
	chart_title(s->g, r, "When each node sent a message", "");
	grid_fill(s->g, p.r, LOOK_DIM, grid_glyph(s->g, GLYPH_LIGHT));
	for (int node = 0; node < p.r.h; node++)
		grid_str(s->g, r.x, p.r.y + node, NAME_W, LOOK_BOLD, lane_name(s->lanes, node));
	for (int quarter = 0; quarter < 4; quarter++)
		grid_printf(s->g, p.r.x + p.r.w * quarter / 4, p.r.y + p.r.h, -1, LOOK_DIM, "%.1f s",
			((double)from_ns + (double)p.length_ns * quarter / 4) / (double)NS_PER_S);
	struct source *run = s->d->source;
	source_each(run, (struct event_selection){ source_seek(run, from_ns - 1) + 1, source_seek(run, to_ns - 1),
		UINT64_C(1) << EVENT_SEND }, plot_send, &p);
}

static int least_height(const struct cluster_state *s, enum cluster_picture picture)
{
	if (picture == CLUSTER_EVENTS)
		return 2 * s->lanes->nodes + 3;
	const struct chart_table *table = &s->d->survey.charts.end->chart.table[picture == CLUSTER_SECOND_TABLE];
	return chart_table_lines(s, table) + !table->node_rows;
}

/* Without the setup, and with the line above the list. */
static int log_height(const struct cluster_state *s)
{
	struct experiment_log log;
	int lines = 1;
	experiment_log_read(&log, s->d, s->board, s->terms);
	for (int i = 0; i < log.lines; i++)
		lines += log.line[i].ms >= experiment_result(s->d)->bounds_ns[0] / NS_PER_MS;
	return lines;
}

/* Returns its height. `spare` is what the whole list would leave. */
static int draw_picture(const struct cluster_state *s, struct rect r, int spare)
{
	const struct experiment *x = &s->d->lesson->experiment;
	if (x->plots_sends) {
		draw_sends(s, (struct rect){ r.x + 1, r.y, r.w - 2, r.h });
		return s->lanes->nodes + 2;
	}
	if (x->picture == CLUSTER_FIRST)
		return 0;
	int least_h = least_height(s, x->picture), most_h = int_min(2 * least_h, int_min(r.h, PICTURE_MOST_H));
	r.h = int_min(int_max(spare, least_h), most_h);
	view_cluster(s->d, s->g, r);
	return r.h;
}

bool view_experiment_end(struct dash *d, struct grid *g, struct rect r)
{
	struct cluster_state s;
	if (!experiment_is_at_end(d) || d->picture != CLUSTER_FIRST)
		return false;
	cluster_state_init(&s, d, g);
	struct rect clip = grid_clip(g, r);
	int log_h = log_height(&s), picture_h = draw_picture(&s, r, r.h - log_h);
	if (r.h - picture_h >= int_min(log_h, LOG_LEAST_H))
		draw_client_requests(&s, (struct rect){ r.x, r.y + picture_h, r.w, int_min(log_h, r.h - picture_h) });
	int graph_h = int_min(r.h - log_h - 1, GRAPH_MOST_H);
	if (!picture_h && graph_h >= GRAPH_LEAST_H && s.lanes->nodes > 1)
		network_draw_graph(&s, (struct rect){ r.x + 1, r.y + log_h + 1, int_min(r.w - 2, GRAPH_MOST_W), graph_h },
			&(struct omitted){ 0 });
	g->clip = clip;
	return true;
}

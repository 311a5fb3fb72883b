/* view_cluster.c - the Cluster view: one picture (cluster_pictures.h), below a failure's verdict. */
#include "model/cluster_pictures.h"
#include "model/lesson.h"
#include "pictures/lab_mechanism.h"
#include "pictures/view_picture.h"
#include "screen/overflow.h"
#include "network.h"
#include "view_chart.h"
#include "view_findings.h"
#include "view_performance.h"

enum { NODE_COUNT_W = 22, TITLE_FROM_H = 20, ROOMY_H = 28 };
enum { REQUESTS_FROM_H = 20, DRAWING_H = 15 };

static void draw_graph(const struct cluster_state *s, struct rect r)
{
	struct omitted o = { 0 };
	struct rect title = rect_take_top(&r, 1), clip = grid_clip(s->g, r);
	network_draw_graph(s, r, &o);
	s->g->clip = clip;
	bool partial = o.nodes || o.links || o.messages || o.labels || o.details;
	chart_title(s->g, title, cluster_picture_title(s->d, CLUSTER_NETWORK),
		partial ? utf8_or(s->g, "\xe2\x80\xa6 more in Network", "~ more in Network") : "");
}

/* Where the line of nodes cannot name them all, it names the selected one, and counts those that the view's spots
 * from `first_spot` on leave out. */
static void draw_nodes(const struct cluster_state *s, struct rect r, struct rect below, size_t first_spot)
{
	struct grid *g = s->g;
	int left = picture_nodes_fit(s, r.w) ? 0 : NODE_COUNT_W;
	picture_nodes(s, (struct rect){ r.x + left, r.y, r.w - left, 1 }, below, false);
	lane_set named = 0;
	for (size_t i = first_spot; i < g->spots_n; i++)
		named |= g->spots[i].kind == SPOT_NODE ? lane_bit((int)g->spots[i].value) : 0;
	int x = r.x, hidden = s->lanes->nodes - lane_set_count(named | lane_bit(s->d->node));
	if (!(named >> s->d->node & 1)) {
		x = grid_str(g, x, r.y, left, LOOK_BOLD, lane_name(s->lanes, s->d->node)) + 1;
		grid_node_spot(g, (struct rect){ r.x, r.y, x - 1 - r.x, 1 }, s->d->node);
	}
	if (hidden > 0)
		overflow_count(g, x, r.y, r.x + left - x, hidden, hidden > 1 ? "nodes" : "node");
}

/* A table with a row for every node needs no line of nodes above it. */
static void view_chart(struct dash *d, struct grid *g, struct rect r, enum cluster_picture picture)
{
	struct cluster_state s;
	cluster_state_init(&s, d, g);
	const struct observer *v = chart_index_at(&d->survey.charts, d->source, d->at);
	r = (struct rect){ r.x + 1, r.y, r.w - 2, r.h };
	if (!v) {
		grid_str(g, r.x, r.y, r.w, LOOK_DIM, "The picture is loading.");
		return;
	}
	int which = picture == CLUSTER_SECOND_TABLE;
	const struct chart_table *table = picture == CLUSTER_TABLE || which ? &v->chart.table[which] : NULL;
	if (dash_is_improvised(d) && r.h >= REQUESTS_FROM_H) {
		int need = table ? chart_table_lines(&s, table) : DRAWING_H;
		int lines = live_log_lines(&s, r.h - (table ? 2 * need : need), r.h - need);
		r.h -= lines;
		draw_client_requests(&s, (struct rect){ r.x - 2, r.y + r.h, r.w + 3, lines });
	}
	struct rect nodes = rect_take_top(&r, !table || !table->node_rows || chart_table_lines(&s, table) > r.h);
	if (!nodes.h && r.h >= ROOMY_H)
		rect_take_top(&r, 1);
	size_t first_spot = g->spots_n;
	if (table)
		chart_table_draw(&s, v, which, r, false);
	else if (picture == CLUSTER_EVENTS)
		chart_timeline_draw(&s, v, r);
	else if (picture == CLUSTER_RING)
		hash_ring_draw(&s, r);
	else
		draw_graph(&s, r);
	if (nodes.h)
		draw_nodes(&s, nodes, r, first_spot);
}

/* A demo has its captions. */
static struct rect below_title(struct dash *d, struct grid *g, struct rect r)
{
	const char *title = lab_mechanism(lab_of_run(slice_of(source_meta(d->source, STORE_LAB)),
		slice_of(source_meta(d->source, STORE_OPTIONS))));
	if (title && !d->narration.title && r.h >= TITLE_FROM_H) {
		struct rect lines = rect_take_top(&r, 2);
		chart_long_title(g, (struct rect){ lines.x + 1, lines.y, lines.w - 2, lines.h }, title, "", 1);
	}
	return r;
}

/* From the first claim that breaks the rule on, or else from the last marked event. */
static bool has_reached_failure(struct dash *d)
{
	const struct observed_failure *failure = source_failure(d->source);
	for (int i = 0; i < OBSERVER_EVIDENCE; i++)
		if (failure->is_wrong[i] && d->at >= failure->evidence[i])
			return true;
	return d->at >= (failure->evidence[0] ? observed_failure_last(failure) : dash_last_activity(d));
}

/* Tables draw a line between the sides of a partition, and drawings name them at the top. Other cuts need the matrix.
 * Only a live run has a list of events, so elsewhere the status line still names the cuts. */
static struct rect beside_links(struct dash *d, struct grid *g, struct rect r, enum cluster_picture picture)
{
	struct cluster_state s;
	if (!dash_is_improvised(d))
		return r;
	cluster_state_init(&s, d, g);
	bool hides_sides = s.sides > 1 && (picture == CLUSTER_EVENTS || picture == CLUSTER_PERFORMANCE);
	bool is_partial = has_link_within_side(&s, LINK_CLOSED) || has_link_within_side(&s, LINK_ONE_WAY);
	struct rect rest = hides_sides || is_partial ? link_matrix_draw(&s, r) : r;
	d->has_link_matrix = rest.w < r.w;
	d->picture_shows_cuts = !d->survey.services && (d->has_link_matrix || !(hides_sides || is_partial));
	return rest;
}

static void draw_cluster(struct dash *d, struct grid *g, struct rect r)
{
	enum cluster_picture picture = cluster_picture_shown(d);
	d->has_link_matrix = false;
	if (has_reached_failure(d))
		r = view_verdict(d, g, r);
	if (picture == CLUSTER_DRAWING && !boards_at(&d->survey.boards, d->source, d->at)->drawing.pictures)
		picture = CLUSTER_BOARD;
	if (picture != CLUSTER_BOARD) {
		d->board = (struct board_window){ 0 };
		r = view_demo_claims_below(d, g, r); /* the table of nodes has its own place for them */
	}
	r = beside_links(d, g, r, picture);
	struct rect clip = grid_clip(g, r);
	if (picture == CLUSTER_PERFORMANCE)
		view_performance(d, g, r);
	else if (picture == CLUSTER_DRAWING)
		view_pictures(d, g, r);
	else if (picture == CLUSTER_BOARD)
		view_board(d, g, below_title(d, g, r));
	else
		view_chart(d, g, r, picture);
	g->clip = clip;
}

void view_cluster(struct dash *d, struct grid *g, struct rect r)
{
	bool hides_probe = lesson_hides_probe(d);
	if (hides_probe) {
		memset(d->moment.links, 0, sizeof d->moment.links);
		memset(d->moment.total_loss, 0, sizeof d->moment.total_loss);
	}
	draw_cluster(d, g, r);
	d->moment_known &= !hides_probe;
}

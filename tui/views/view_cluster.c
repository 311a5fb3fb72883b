/* view_cluster.c - the Cluster view: a failure's verdict, the lab's picture, and what the nodes show themselves. */
#include "network.h"
#include "overflow.h"
#include "view_chart.h"
#include "view_picture.h"

enum { TALL_H = 24, GRAPH_MIN_H = 9, OWN_PICTURE_H = 18, OWN_EXTRA_H = 5, TIMELINE_H = 9, CHART_MIN_H = 7 };
enum { NODE_COUNT_W = 22 };

static struct rect take_top(struct rect *r, int lines)
{
	struct rect top = { r->x, r->y, r->w, lines < r->h ? lines : r->h };
	r->y += top.h;
	r->h -= top.h;
	return top;
}

static struct rect with_margins(struct rect r)
{
	return (struct rect){ r.x + 1, r.y, r.w - 2, r.h };
}

/* --- the failure --- */

/* From the last event of the evidence on. A demo's captions explain its failures. */
static bool has_failed(struct dash *d)
{
	const uint64_t *evidence;
	size_t n = source_evidence(d->source, &evidence);
	return !d->narration.title && !strcmp(source_meta(d->source, STORE_VERDICT), "failed") &&
		d->at >= (n ? evidence[n - 1] : source_count(d->source));
}

static int verdict_lines(struct dash *d, struct rect r)
{
	if (!has_failed(d))
		return 0;
	return r.h >= TALL_H && grid_count_lines(slice_of(source_meta(d->source, STORE_SEEN)), r.w - 2) > 1 ? 3 : 2;
}

static void draw_verdict(struct dash *d, struct grid *g, struct rect r)
{
	if (r.h < 2)
		return;
	r = with_margins(r);
	grid_printf(g, r.x, r.y, r.w, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s %s ", utf8_or(g, "\xe2\x9c\x97", "x"),
		source_meta(d->source, STORE_RULE));
	take_top(&r, 1);
	grid_wrapped(g, r, LOOK_RED, slice_of(source_meta(d->source, STORE_SEEN)));
}

/* --- the lab's picture --- */

static void draw_graph(const struct cluster_state *s, struct rect r)
{
	struct omitted o = { 0 };
	struct rect title = take_top(&r, 1), clip = grid_clip(s->g, r);
	network_draw_graph(s, r, &o);
	s->g->clip = clip;
	bool partial = o.nodes || o.links || o.messages || o.labels || o.details;
	chart_title(s->g, title, "The network and its messages",
		partial ? utf8_or(s->g, "\xe2\x80\xa6 more in Network", "~ more in Network") : "");
}

static bool has_evidence(const struct chart_table *t)
{
	for (int i = 0; i < t->columns; i++)
		if (t->column[i].evidence)
			return true;
	return false;
}

/* The table with the evidence comes first, then some lines for the timeline, then the other table. Returns what is
 * left for the timeline. */
static int share_lines(const struct cluster_state *s, const struct chart *c, int h, int lines[CHART_TABLES])
{
	int first = !c->table[0].columns || (has_evidence(&c->table[1]) && !has_evidence(&c->table[0]));
	int need = chart_table_lines(s, &c->table[first]), other = chart_table_lines(s, &c->table[!first]);
	int reserved = h >= 2 * TIMELINE_H ? TIMELINE_H : h >= need + CHART_TIMELINE_MIN_H ? h - need : 0;
	lines[first] = need < h - reserved ? need : h - reserved;
	h -= lines[first];
	lines[!first] = other <= h - reserved ? other : h - reserved >= CHART_MIN_H ? CHART_MIN_H : 0;
	h -= lines[!first];
	for (int i = 0; i < CHART_TABLES; i++)
		if (lines[i] && lines[i] == chart_table_lines(s, &c->table[i]) && h > TIMELINE_H + CHART_TIMELINE_MIN_H) {
			lines[i]++;
			h--;
		}
	return h;
}

static int count_hidden(const struct chart *c, const int lines[CHART_TABLES], int rest)
{
	int hidden = rest < CHART_TIMELINE_MIN_H && c->items > 0;
	for (int i = 0; i < CHART_TABLES; i++)
		hidden += c->table[i].columns && lines[i] < CHART_TABLE_MIN_H;
	return hidden;
}

static bool nodes_have_sent(const struct cluster_state *s)
{
	for (int node = 0; node < s->lanes->nodes; node++)
		if (s->d->survey.traffic.end.node[node].sent)
			return true;
	return false;
}

/* The network takes the timeline's place while that is empty, and in the default picture until the run fails. */
static void draw_chart(const struct cluster_state *s, const struct observer *v, struct rect r)
{
	const struct chart *c = &v->chart;
	int lines[CHART_TABLES];
	if (count_hidden(c, lines, share_lines(s, c, r.h, lines))) {
		int hidden = count_hidden(c, lines, share_lines(s, c, --r.h, lines));
		if (hidden)
			overflow_count(s->g, r.x, r.y + r.h, r.w, hidden, hidden > 1 ? "pictures" : "picture");
	}
	for (int i = 0; i < CHART_TABLES; i++)
		if (lines[i] >= CHART_TABLE_MIN_H)
			chart_table_draw(s, &c->table[i], &v->picture->table[i], take_top(&r, lines[i]));
	bool graph = !c->items || (v->picture == &default_picture && nodes_have_sent(s) && !has_failed(s->d));
	if (graph && r.h >= GRAPH_MIN_H)
		draw_graph(s, r);
	else if (r.h >= CHART_TIMELINE_MIN_H)
		chart_timeline_draw(s, v, r);
}

/* Where the line of nodes cannot name them all, it names the selected one, and counts those that the view's spots
 * from `first_spot` on leave out. */
static void draw_nodes(const struct cluster_state *s, struct rect r, size_t first_spot)
{
	struct grid *g = s->g;
	int left = picture_nodes_fit(s, r.w) ? 0 : NODE_COUNT_W;
	picture_nodes(s, (struct rect){ r.x + left, r.y, r.w - left, 1 });
	lane_set named = 0;
	for (size_t i = first_spot; i < g->spots_n; i++)
		named |= g->spots[i].kind == SPOT_NODE ? lane_bit((int)g->spots[i].value) : 0;
	int x = r.x, hidden = s->lanes->nodes - lane_set_count(named | lane_bit(s->d->node));
	if (!(named >> s->d->node & 1)) {
		x = grid_str(g, x, r.y, left, LOOK_BOLD, lane_name(s->lanes, s->d->node)) + 1;
		grid_spot(g, (struct spot){ .r = { r.x, r.y, x - 1 - r.x, 1 }, .kind = SPOT_NODE, .value = s->d->node });
	}
	if (hidden > 0)
		overflow_count(g, x, r.y, r.x + left - x, hidden, hidden > 1 ? "nodes" : "node");
}

/* `alone`: nothing of the nodes' own is drawn beside it. */
static void view_chart(struct dash *d, struct grid *g, struct rect r, bool alone)
{
	struct cluster_state s;
	cluster_state_init(&s, d, g);
	const struct observer *v = chart_index_at(&d->survey.charts, d->source, d->at);
	r = with_margins(r);
	struct rect nodes = take_top(&r, alone);
	size_t first_spot = g->spots_n;
	if (!v)
		grid_str(g, r.x, r.y, r.w, LOOK_DIM, "The picture is loading.");
	else if (!alone && v->picture == &default_picture)
		chart_timeline_draw(&s, v, r);
	else
		draw_chart(&s, v, r);
	if (alone)
		draw_nodes(&s, nodes, first_spot);
}

/* --- what the nodes show --- */

static bool has_description(struct dash *d)
{
	return chart_index_picture(&d->survey.charts, d->source) != &default_picture;
}

/* A lab's picture that reads the reports replaces a table of nothing but reports. */
static bool adds_to_chart(struct dash *d, const struct board *b)
{
	bool replaced = has_description(d) && !d->narration.title && !d->table && !b->shown &&
		chart_index_picture(&d->survey.charts, d->source)->report;
	return b->drawing.used || (b->born && !replaced);
}

/* The end of the run counts too, so that the layout does not jump. A demo's nodes usually show data with their first
 * messages. */
static bool nodes_show_data(struct dash *d)
{
	return adds_to_chart(d, &d->survey.boards.end) || adds_to_chart(d, boards_at(&d->survey.boards, d->source, d->at)) ||
		(d->narration.say && d->survey.traffic.end.latency_ns <= 0);
}

/* The lines that the nodes' own data leaves for the lab's picture. */
static int spare_lines(struct dash *d, int h)
{
	int nodes = source_lanes(d->source)->nodes;
	if (d->narration.title || d->presenter || d->table || !(has_description(d) || has_failed(d)))
		return 0;
	int own = d->survey.boards.end.drawing.used ? OWN_PICTURE_H : 2 * nodes + OWN_EXTRA_H;
	int spare = h - (own > h / 2 ? own : h / 2);
	return spare >= TIMELINE_H ? spare : 0;
}

void view_cluster(struct dash *d, struct grid *g, struct rect r)
{
	int verdict_h = verdict_lines(d, r);
	if (!nodes_show_data(d)) {
		d->board = (struct board_window){ 0 };
		draw_verdict(d, g, take_top(&r, verdict_h));
		view_chart(d, g, r, true);
		return;
	}
	struct rect own = take_top(&r, r.h - verdict_h - spare_lines(d, r.h - verdict_h));
	draw_verdict(d, g, take_top(&r, verdict_h));
	if (r.h > 0)
		view_chart(d, g, r, false);
	if (boards_at(&d->survey.boards, d->source, d->at)->drawing.pictures && !d->table)
		view_pictures(d, g, own);
	else
		view_board(d, g, own);
}

/* view_own_cluster.c - the learner's own cluster: the moving messages and the lab's picture. */
#include <ctype.h>
#include <stdlib.h>

#include "base/compare.h"
#include "model/cluster_pictures.h"
#include "model/lesson.h"
#include "screen/overflow.h"
#include "network.h"
#include "view_chart.h"

enum {
	MORE_W = 11, GRAPH_LEAST_W = 28, GRAPH_MOST_W = 60, PICTURE_LEAST_W = 48, TABLE_MARGIN_W = 3,
	PICTURE_MOST_H = 19, /* a higher one would add a list of requests of its own */
};

/* Each type of message, with its letter in the graph and how many were sent. False if some did not fit. */
static bool draw_tally(const struct cluster_state *s, struct rect r, bool with_replies)
{
	const struct cluster_traffic *t = s->traffic;
	int end = r.x + r.w - (with_replies ? 0 : MORE_W), omitted = 0;
	grid_fill(s->g, r, LOOK_PLAIN, ' ');
	int x = grid_str(s->g, r.x, r.y, r.w, LOOK_DIM, t->types ? "Sent:" : "The nodes have sent each other nothing.") + 1;
	for (int type = 0; type < t->types; type++) {
		const struct message_type *m = &t->type[type];
		struct slice name = *m->packet ? slice_of(m->packet) : source_type(s->d->source, m->id);
		char *text = xasprintf("%.*s %u", SLICE_ARG(name), m->sent), letter = network_letter(t, type);
		if (x + 2 + (int)strlen(text) <= end && (with_replies || !islower((unsigned char)letter))) {
			grid_put(s->g, x, r.y, network_type_look(type), letter);
			x = grid_str(s->g, x + 2, r.y, -1, LOOK_PLAIN, text) + 2;
		} else {
			omitted++;
		}
		free(text);
	}
	if (omitted)
		overflow_count(s->g, x, r.y, r.x + r.w - x, omitted, "");
	return !omitted;
}

static void draw_messages(const struct cluster_state *s, struct rect r)
{
	struct rect clip = grid_clip(s->g, r);
	network_draw_graph(s, r, &(struct omitted){ 0 });
	s->g->clip = clip;
}

/* A table lends the graph the room that it does not need, and takes what bare names do not need. There are only three
 * widths, so that the layout seldom changes during a run. */
static int graph_width(const struct cluster_state *s, enum cluster_picture picture, int w)
{
	int usual = int_min(int_max(w * 3 / 8, GRAPH_LEAST_W), GRAPH_MOST_W), wide = int_min(w / 2, GRAPH_MOST_W);
	int which = picture == CLUSTER_SECOND_TABLE;
	if (picture != CLUSTER_TABLE && !which)
		return usual;
	int spare = w - TABLE_MARGIN_W - chart_table_width(s, s->d->survey.charts.end, which);
	if (!s->traffic->timers && !s->board->columns)
		return spare < usual ? GRAPH_LEAST_W : usual;
	return spare >= wide && w - wide > PICTURE_LEAST_W ? wide : usual;
}

/* The replies are what an experiment is about, so their list gets the whole width, even in a low window. */
void view_own_cluster(struct dash *d, struct grid *g, struct rect r)
{
	struct cluster_state s;
	enum cluster_picture picture = cluster_picture_shown(d);
	cluster_state_init(&s, d, g);
	int graph_w = graph_width(&s, picture, r.w);
	bool has_list = picture == CLUSTER_BOARD || picture == CLUSTER_DRAWING;
	int picture_h = has_list ? r.h - 1 : int_min(r.h - 1 - r.h * 3 / 8, PICTURE_MOST_H);
	struct rect tally = { r.x + 1, r.y + picture_h, r.w - 2, 1 };
	if (s.lanes->nodes > 1 && !draw_tally(&s, tally, true))
		draw_tally(&s, tally, false);
	if (!has_list)
		draw_client_requests(&s, (struct rect){ r.x, r.y + picture_h + 1, r.w, r.h - picture_h - 1 });
	r.h = picture_h;
	if (picture == CLUSTER_NETWORK) {
		draw_messages(&s, (struct rect){ r.x + 1, r.y, r.w - 2, r.h });
		return;
	}
	if (s.lanes->nodes > 1 && r.w - graph_w > PICTURE_LEAST_W) {
		draw_messages(&s, (struct rect){ r.x + 1, r.y, graph_w - 2, int_min(r.h, PICTURE_MOST_H) });
		grid_fill(g, (struct rect){ r.x + graph_w, r.y, 1, r.h }, LOOK_DIM, grid_glyph(g, GLYPH_UP));
		r = (struct rect){ r.x + graph_w + 1, r.y, r.w - graph_w - 1, r.h };
	}
	view_cluster(d, g, r);
}

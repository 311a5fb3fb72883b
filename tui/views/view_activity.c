/* view_activity.c - the Cluster view for nodes that report no data: counters, latest messages and latest log line. */
#include "message_fields.h"
#include "node_summary.h"
#include "shorten.h"

enum { NAME_W = 6, STATE_W = 14, COUNTER_W = 6, WIDE_W = 110, BLOCK_MAX = TRAFFIC_RECENT + 3, REQUEST_LINES = 3 };

bool activity_replaces_board(struct dash *d)
{
	const struct survey *s = &d->survey;
	if (s->boards.end.born || s->boards.end.drawing.used)
		return false;
	const struct board *now = boards_at(&d->survey.boards, d->source, d->at);
	if (now->born || now->drawing.used)
		return false;
	/* A demo's nodes usually report data with their first messages, and the layout should not jump. */
	return !d->narration.say || s->traffic.end.latency_ns > 0;
}

/* "key=1 value=7" */
static void print_fields(struct buf *b, struct slice body)
{
	struct slice key, value;
	if (!body_is_object(body))
		return;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);)
		if (!slice_is(key, "type") && !slice_is(key, "msg_id") && !slice_is(key, "in_reply_to"))
			buf_printf(b, "%s%.*s=%.*s", b->n ? " " : "", SLICE_ARG(key), SLICE_ARG(value));
}

static void draw_message(const struct cluster_state *s, int node, uint32_t seq, struct rect r, bool timed)
{
	const struct event *e = source_at(s->d->source, seq);
	if (!e)
		return;
	bool out = e->src == node && e->kind != EVENT_RECV;
	struct buf text = BUF_EMPTY, fields = BUF_EMPTY;
	struct style style = grid_style(r.w, s->g->ascii);
	struct slice type = source_type(s->d->source, e->type);
	if (timed)
		buf_printf(&text, "%s%7.3f%s ", style.dim, (double)e->t_ns / (double)NS_PER_S, style.off);
	buf_printf(&text, "%s %-3s %s", out ? style.arrow : utf8_or(s->g, "\xe2\x86\x90", "<-"),
		lane_name(s->lanes, out ? e->dst : e->src), style.bold);
	shorten_add(&text, type, (size_t)r.w + 4, s->g->ascii);
	print_fields(&fields, source_body(s->d->source, e));
	buf_printf(&text, "%s%s", style.off, fields.n ? " " : "");
	shorten_add(&text, buf_as_slice(&fields), (size_t)r.w + 4, s->g->ascii);
	grid_styled(s->g, r.x, r.y, r.w, LOOK_PLAIN, buf_as_slice(&text));
	buf_done(&text);
	buf_done(&fields);
}

static void draw_log(const struct cluster_state *s, uint32_t seq, struct rect r)
{
	const struct event *e = source_at(s->d->source, seq);
	if (e)
		grid_printf(s->g, r.x, r.y, r.w, LOOK_BLUE, "log: %.*s", SLICE_ARG(e->text));
}

static void print_count(struct buf *b, const char *suffix, uint32_t n)
{
	if (n < 100000)
		buf_printf(b, "%5u%s", n, suffix);
	else if (n < 10000000)
		buf_printf(b, "%4uk%s", n / 1000, suffix);
	else
		buf_printf(b, "%4uM%s", n / 1000000, suffix);
}

/* Where the columns begin. With a line per node, the latest message and the log line follow the counters. */
struct table {
	struct rect r;
	int state_w, counters_x, rest_x, block;
};

static void draw_heading(const struct cluster_state *s, const struct table *t)
{
	int end = t->r.x + t->r.w;
	grid_str(s->g, t->r.x + 1, t->r.y, NAME_W, LOOK_DIM, "node");
	grid_str(s->g, t->counters_x, t->r.y, end - t->counters_x, LOOK_DIM, " sent  recv  lost  reqs");
	if (t->block == 1 && end > t->rest_x)
		grid_str(s->g, t->rest_x, t->r.y, end - t->rest_x, LOOK_DIM, "latest event");
}

static void draw_summary(const struct cluster_state *s, const struct table *t, int node, int y)
{
	const struct node_traffic *n = &s->traffic->node[node];
	const struct board_row *row = &s->board->row[node];
	struct node_status status = node_status(s, node);
	struct buf b = BUF_EMPTY;
	int look = LOOK_BOLD | (node == s->d->node ? LOOK_REVERSE : 0);
	grid_str(s->g, t->r.x + 1, y, NAME_W, look, lane_name(s->lanes, node));
	char group[GROUP_NAME];
	if (*lab_group_name(s->terms, node, true, group))
		buf_printf(&b, "%s ", group);
	buf_printf(&b, "%s%s%s", status.sign, *status.sign ? " " : "", *status.word ? status.word : *row->note ? "" : "up");
	if (s->moment->node[node].life != LIFE_DOWN && row->term >= 0)
		buf_printf(&b, " %s %d", s->terms->term, row->term);
	if (s->moment->node[node].life != LIFE_DOWN && *row->note)
		buf_printf(&b, "%s%s", b.n ? ", " : "", row->note);
	moment_print_clock(&b, s->moment, node);
	grid_text(s->g, t->r.x + NAME_W, y, t->state_w, status.look, buf_as_slice(&b));
	b.n = 0;
	print_count(&b, " ", n->sent);
	print_count(&b, " ", n->received);
	print_count(&b, " ", n->lost);
	print_count(&b, "", n->requests);
	grid_text(s->g, t->counters_x, y, t->r.x + t->r.w - t->counters_x, LOOK_PLAIN, buf_as_slice(&b));
	buf_done(&b);
}

static void draw_node(const struct cluster_state *s, const struct table *t, int node, int y)
{
	const struct node_traffic *n = &s->traffic->node[node];
	int end = t->r.x + t->r.w - 1, lines = t->block - 1 - (t->block > 4);
	draw_summary(s, t, node, y);
	grid_spot(s->g, (struct spot){ .r = { t->r.x, y, t->r.w, t->block }, .kind = SPOT_NODE, .value = node });
	if (node == s->d->node) {
		s->g->cursor_x = t->r.x + 1;
		s->g->cursor_y = y;
	}
	struct rect line = { t->r.x + 2, y + 1, end - t->r.x - 2, 1 }, rest = { t->rest_x, y, end - t->rest_x, 1 };
	if (lines == 0) {
		if (rest.w > 0 && n->log > n->recent[0])
			draw_log(s, n->log, rest);
		else if (rest.w > 0)
			draw_message(s, node, n->recent[0], rest, false);
		return;
	}
	bool log_below = n->log && lines > 1 && t->r.w < WIDE_W;
	int messages = 0;
	while (messages < TRAFFIC_RECENT && messages < lines - log_below && n->recent[messages])
		messages++;
	for (; messages > 0; line.y++)
		draw_message(s, node, n->recent[--messages], line, true);
	if (log_below || rest.w > 0)
		draw_log(s, n->log, log_below ? line : rest);
}

static void draw_partition(const struct cluster_state *s, struct rect r, int y)
{
	grid_fill(s->g, (struct rect){ r.x + 1, y, r.w - 2, 1 }, LOOK_RED, grid_glyph(s->g, GLYPH_DASH));
	grid_printf(s->g, r.x + 3, y, r.w - 4, LOOK_RED | LOOK_REVERSE | LOOK_STRONG, " %s PARTITION ",
		utf8_or(s->g, "\xe2\x9c\x97", "x"));
}

/* Draws the page that has the selected node. Returns how many nodes it has. */
static int draw_page(const struct cluster_state *s, const struct table *t, int lines)
{
	int nodes = s->lanes->nodes, from = 0, to = 0;
	for (bool selected = false; !selected && to < nodes;) {
		from = to;
		for (int used = 0; to < nodes; to++) {
			used += t->block + (to > from && s->side[s->order[to]] != s->side[s->order[to - 1]]);
			if (used > lines && to > from)
				break;
			selected |= s->order[to] == s->d->node;
		}
	}
	for (int i = from, y = t->r.y + 1; i < to; i++, y += t->block) {
		if (i > from && s->side[s->order[i]] != s->side[s->order[i - 1]])
			draw_partition(s, t->r, y++);
		draw_node(s, t, s->order[i], y);
	}
	return to - from;
}

static int state_width(const struct cluster_state *s, struct rect r)
{
	int wanted = STATE_W, room = r.w - NAME_W - 4 * COUNTER_W - 1;
	for (int i = 0; i < s->lanes->nodes; i++) {
		const struct board_row *row = &s->board->row[i];
		struct buf clock = BUF_EMPTY;
		moment_print_clock(&clock, s->moment, i);
		int w = (int)(strlen(row->role) + strlen(row->note) + clock.n) + (row->term >= 0 ? 8 : 4);
		w += (row->term >= 0 ? (int)strlen(s->terms->term) : 0) + (s->terms->group_size ? 4 : 0);
		wanted = w > wanted ? w : wanted;
		buf_done(&clock);
	}
	return wanted < room ? wanted : room > 1 ? room : 1;
}

static void draw_last_line(const struct cluster_state *s, int hidden, struct rect r)
{
	static const char *const hints[] = {
		"Call show() in your node to display its data here; see `dlab guide protocol`.",
		"Call show() in your node to display its data.", "Call show() to display data.",
	};
	struct buf b = BUF_EMPTY;
	buf_str(&b, utf8_or(s->g, "\xe2\x80\xa6 ", "~ "));
	if (hidden)
		buf_printf(&b, "%d more %s (Tab)", hidden, hidden == 1 ? "node" : "nodes");
	else
		buf_str(&b, s->traffic->partial ? "counts are still loading" : "earlier events in Flow");
	int x = grid_text(s->g, r.x, r.y, r.w, LOOK_YELLOW, buf_as_slice(&b)) + 3, room = r.x + r.w - x;
	size_t hint = 0;
	while (hint + 1 < ARRAY_LEN(hints) && (int)strlen(hints[hint]) > room)
		hint++;
	if (!s->d->narration.say && room > 0)
		grid_str(s->g, x, r.y, room, LOOK_DIM, hints[hint]);
	buf_done(&b);
}

void view_activity(struct dash *d, struct grid *g, struct rect r)
{
	struct cluster_state s;
	cluster_state_init(&s, d, g);
	int nodes = s.lanes->nodes, lines = r.h - 2;
	int requests = s.board->asks && lines - REQUEST_LINES >= 2 * nodes + s.sides - 1 ? REQUEST_LINES : 0;
	struct table t = { .r = r, .state_w = state_width(&s, r) };
	lines -= requests;
	if (lines < 1)
		return;
	t.counters_x = r.x + NAME_W + t.state_w;
	t.rest_x = t.counters_x + 4 * COUNTER_W + 1;
	t.block = (lines - (s.sides - 1)) / nodes;
	t.block = t.block < 1 ? 1 : t.block > BLOCK_MAX ? BLOCK_MAX : t.block;
	draw_heading(&s, &t);
	int hidden = nodes - draw_page(&s, &t, lines), y = r.y + r.h - 1;
	draw_client_requests(&s, (struct rect){ r.x, y - requests, r.w, requests });
	draw_last_line(&s, hidden, (struct rect){ r.x + 1, y, r.w - 2, 1 });
}

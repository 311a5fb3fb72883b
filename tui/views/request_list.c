#include "request_list.h"

#include <stdio.h>

#include "base/compare.h"
#include "base/text.h"
#include "model/failure_screen.h"
#include "model/lesson.h"
#include "screen/overflow.h"
#include "view_findings.h"

enum { REPLY_MARKS_W = 5 }; /* the gap before a reply, its tick, and spaces */
enum { WAITED_W = 15 };
enum { ASK_FRAME_W = 19 };  /* the columns of a client's line that hold neither its request nor its reply */

void request_list_read(struct request_list *list, const struct cluster_state *s)
{
	const struct board *b = s->board;
	list->is_live = dash_is_improvised(s->d) && s->d->view != VIEW_NETWORK;
	if (list->is_live) {
		experiment_log_read(&list->log, s->d, b, s->terms);
		return;
	}
	static_assert((int)BOARD_ASKS <= (int)EXPERIMENT_LINES);
	list->log.lines = b->asks;
	list->log.has_earlier = b->asks_dropped;
	for (int i = 0; i < b->asks; i++)
		list->log.line[i] = (struct experiment_line){ .kind = EXPERIMENT_EXCHANGE, .ask = &b->ask[i],
			.nodes = lane_is_node(s->lanes, b->ask[i].node) ? lane_bit(b->ask[i].node) : 0 };
}

/* --- one line --- */

/* The rest of a line. */
struct pen {
	const struct cluster_state *s;
	bool is_live;
	int x, y, end;
};

PRINTF_LIKE(3, 4) static void put(struct pen *p, int look, const char *format, ...)
{
	char text[2 * EXPERIMENT_TEXT];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(text, sizeof text, format, arguments);
	va_end(arguments);
	p->x = grid_str(p->s->g, p->x, p->y, int_max(0, p->end - p->x), look, text);
}

static void put_names(struct pen *p, lane_set nodes)
{
	struct buf names = BUF_EMPTY;
	reachability_print_names(&names, p->s->lanes, nodes);
	put(p, LOOK_BOLD, "%s", buf_cstr(&names));
	buf_done(&names);
}

static void put_reply(struct pen *p, const struct board_ask *ask)
{
	struct dash *d = p->s->d;
	struct grid *g = p->s->g;
	const char *wrong = demo_wrong_reply(d, ask->seq), *told = *ask->told ? ask->told : "done";
	const char *dot = utf8_or(g, "\u00b7", "-");
	if (!wrong && !ask->refused && failure_blames(d, ask->seq))
		wrong = told;
	if (wrong) {
		put(p, LOOK_RED | LOOK_STRONG, "%s wrong: %s", utf8_or(g, "\u25b6", "!"), wrong);
	} else if (ask->refused) {
		put(p, LOOK_RED, "%s %s%s", utf8_or(g, "\u2717", "x"), *ask->told ? ask->told : "error",
			p->is_live && ask->indefinite ? " (outcome unknown)" : "");
	} else if (!*ask->told && p->s->terms->accepted) {
		put(p, LOOK_PLAIN, "%s %s", dot, p->s->terms->accepted);
	} else {
		bool is_checked = ask->reply_ms < json_get_int(failure_violation(d), "t_ns", INT64_MAX) / NS_PER_MS;
		const char *field = dash_is_improvised(d) ? ask->field : "";
		put(p, is_checked ? LOOK_GREEN : LOOK_PLAIN, "%s %s%s%s",
			is_checked ? utf8_or(g, "\u2713", "ok") : dot, field,
			*field ? "=" : "", told);
	}
}

static int request_width(const struct board_ask *ask)
{
	return columns_in(ask->verb) + 1 + columns_in(ask->asked);
}

static int reply_width(const struct board_ask *ask)
{
	return int_max(columns_in(ask->told), columns_in("no reply"));
}

/* A reply leaves its column rather than being shortened, or shortening its request. */
static int fit_request(const struct board_ask *ask, int column_w, int room)
{
	int own_w = request_width(ask);
	int reply_w = int_max(columns_in(ask->field) + columns_in(ask->told), reply_width(ask)) + REPLY_MARKS_W;
	return int_max(int_min(own_w, column_w), int_min(int_max(own_w, column_w), room - reply_w));
}

/* A line with the request's time says how much later the reply came, even if that shortens the reply. */
static void put_exchange(struct pen *p, int column_w, const struct experiment_line *line)
{
	const struct board_ask *ask = line->ask;
	const char *dots = utf8_or(p->s->g, "\u2026", "?");
	put(p, LOOK_DIM, "%s",
		line->kind == EXPERIMENT_REPLY ? "reply of " : utf8_or(p->s->g, "client \u25b8 ", "client > "));
	int names_x = p->x, end = p->end;
	put_names(p, line->nodes);
	p->x = p->x < names_x + 5 ? names_x + 5 : p->x + 2;
	p->end = p->x + fit_request(ask, column_w, end - p->x);
	put(p, LOOK_PLAIN, "%s ", ask->verb);
	put(p, LOOK_BOLD, "%s", ask->asked);
	p->x = p->end + 2;
	p->end = end;
	if (line->kind == EXPERIMENT_REQUEST) {
		put(p, LOOK_DIM, "%s waits", dots);
		return;
	}
	bool waits = !ask->answered || ask->reply_ms > p->s->now_ms;
	int64_t waited_ms = (int64_t)(waits ? p->s->now_ms : ask->reply_ms) - ask->call_ms;
	bool is_slow = dash_is_improvised(p->s->d) && waited_ms >= EXPERIMENT_LONG_WAIT_MS;
	if (waits) {
		put(p, LOOK_YELLOW, "%s no reply", dots);
	} else {
		if (is_slow && line->kind == EXPERIMENT_EXCHANGE && end - p->x > WAITED_W)
			p->end -= WAITED_W;
		put_reply(p, ask);
		p->end = end;
	}
	if (is_slow && (waits || end - p->x >= WAITED_W))
		put(p, LOOK_YELLOW, "%s after %.1f s", waits ? "" : " ", (double)waited_ms / 1000);
}

static void put_line(struct pen *p, int column_w, const struct experiment_line *line)
{
	if (line->ask) {
		put_exchange(p, column_w, line);
	} else if (line->kind == EXPERIMENT_ANNOUNCEMENT) {
		put_names(p, line->nodes);
		put(p, LOOK_PLAIN, ": %s", line->text);
		if (line->times > lane_set_count(line->nodes) && p->x < p->end)
			put(p, LOOK_DIM, " (%d times)", line->times);
	} else {
		put(p, line->kind == EXPERIMENT_FAULT ? LOOK_RED : LOOK_PLAIN, "%s", line->text);
	}
}

/* --- the list --- */

/* The width of the column of requests, for those from `from` on. */
static int requests_width(const struct board *b, int from, int room)
{
	int request_w = 0, reply_w = 0;
	for (int i = from; i < b->asks; i++) {
		request_w = int_max(request_w, request_width(&b->ask[i]));
		reply_w = int_max(reply_w, reply_width(&b->ask[i]));
	}
	return int_min(request_w, int_max(room - reply_w, room / 2));
}

bool request_list_draw(const struct request_list *list, const struct cluster_state *s, struct rect r, int lines)
{
	struct grid *g = s->g;
	int claims = view_demo_claims_lines(s->d, r.w - 2), first = list->log.lines - lines;
	if (lesson_hides_probe(s->d))
		return true;
	if (claims && claims <= r.h) {
		view_demo_claims(s->d, g, (struct rect){ r.x + 1, r.y, r.w - 2, r.h });
		return false;
	}
	struct pen start = { s, list->is_live, r.x + 2, r.y, r.x + r.w - 1 };
	if (first > 0 || list->log.has_earlier) {
		if (r.h < 1)
			grid_put(g, r.x, r.y - 1, LOOK_YELLOW, grid_glyph(g, GLYPH_BELOW));
		else if (list->is_live)
			grid_printf(g, start.x, r.y, r.w - 3, LOOK_YELLOW, "%s earlier events in Flow", utf8_or(g, "\u2026", "~"));
		else
			overflow_count(g, start.x, r.y, r.w - 3, first + (int)s->board->asks_dropped,
				s->d->on_page ? "before these" : "in Operations");
	}
	int digits = snprintf(nullptr, 0, "%.3f", s->now_ms / 1000.0);
	for (int i = first; i < list->log.lines; i++) {
		start.y++;
		struct pen p = start;
		if (list->is_live)
			put(&p, LOOK_DIM, "%*.3f s  ", digits, list->log.line[i].ms / 1000.0);
		int column_w = requests_width(s->board, list->is_live ? 0 : first, p.end - p.x - ASK_FRAME_W);
		put_line(&p, column_w, &list->log.line[i]);
	}
	return true;
}

void draw_client_requests(const struct cluster_state *s, struct rect r)
{
	struct request_list list;
	request_list_read(&list, s);
	if (list.log.lines && r.h > 1)
		request_list_draw(&list, s, r, int_min(list.log.lines, r.h - 1));
}

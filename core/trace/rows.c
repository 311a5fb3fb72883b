#include "rows.h"

#include <langinfo.h>
#include <stdio.h>

#include "base/compare.h"
#include "base/json.h"
#include "base/shorten.h"
#include "byzantine_mark.h"
#include "event_types.h"
#include "field.h"
#include "log_timestamp.h"
#include "packet_message.h"
#include "proto.h"

enum { CELL_MAX = 9, CELL_USUAL = 4, CELL_MIN = 3, CELLS_MAX = (ROWS_NODES_MAX + 2) * CELL_MAX };
enum { TEXT_MIN = 24, TEXT_USUAL = 44, TEXT_AMPLE = 80, HEAD_LINES_MAX = 3 };
enum { WHO_MIN = 4, WHO_MAX = 12, BODY_MAX = 2000 };

#define GLYPHS(X) \
	X(SPACE, " ", " ") X(UP, "\u2502", "|") X(PAUSED, "\u250a", ":") X(DASH, "\u2500", "-") X(LOST, "\u254c", ".") \
	X(CROSS, "\u253c", "+") X(FROM_LEFT, "\u251c", "|") X(FROM_RIGHT, "\u2524", "|") X(RIGHT, "\u25b6", ">") \
	X(LEFT, "\u25c0", "<") X(GONE, "\u2717", "x") X(DOT, "\u25cf", "*") X(BAR, "\u2550", "=") X(MARK, "\u00bb", ">")

enum glyph {
#define X(name, utf8, ascii) GLYPH_##name,
	GLYPHS(X)
#undef X
};

static const char *glyph(const struct rows *r, int g)
{
	static const char *const glyphs[][2] = {
#define X(name, utf8, ascii) { utf8, ascii },
		GLYPHS(X)
#undef X
	};
	return glyphs[g][r->ascii];
}

bool rows_ascii(void)
{
	return strcmp(nl_langinfo(CODESET), "UTF-8") != 0;
}

/* --- layout --- */

static int digits(uint64_t n)
{
	int d = 1;
	for (; n >= 10; n /= 10)
		d++;
	return d;
}

static int gutter(const struct rows *r)
{
	return 1 + r->seq_width + 1 + r->time_width + 1;
}

/* The last column is only its lifeline and a gap. */
static int columns_width(const struct rows *r)
{
	return (r->n - 1) * r->cell + 2;
}

static int text_width(const struct rows *r)
{
	return r->width - gutter(r) - columns_width(r) - 1;
}

/* A heading may reach as far as the next one on its line. */
static const char *heading(const struct rows *r, int column, char room[SHORT_NAME_MAX + 1])
{
	int width = column + r->head_lines < r->n ? r->head_lines * r->cell - 1 : text_width(r);
	if (column == r->client_column)
		return width < (int)strlen("clients") ? "c" : "clients";
	if (column != r->service_column)
		return shorten_name(room, lane_name(r->lanes, column - (r->client_column == 0)), width);
	for (int lane = r->lanes->nodes; lane_is_service(r->lanes, lane); lane++)
		if (r->services == lane_bit(lane))
			return lane_name(r->lanes, lane);
	return "services";
}

static bool headings_differ(const struct rows *r)
{
	char one[SHORT_NAME_MAX + 1], other[SHORT_NAME_MAX + 1];
	for (int a = 0; a < r->n; a++)
		for (int b = 0; b < a; b++)
			if (strcmp(heading(r, a, one), heading(r, b, other)) == 0)
				return false;
	return true;
}

/* The text needs the room more than the arrows. Long names take more lines, and widen the columns only as far as is
 * needed to tell them apart. False if the columns do not fit. */
static bool fit_columns(struct rows *r)
{
	r->cell = CELL_MAX;
	while (r->cell > CELL_MIN && text_width(r) < (r->cell > CELL_USUAL ? TEXT_AMPLE : TEXT_USUAL))
		r->cell--;
	for (; r->cell <= CELL_MAX && text_width(r) >= TEXT_MIN; r->cell++) {
		r->head_lines = int_min(lanes_name_width(r->lanes) / r->cell + 1, int_min(r->n, HEAD_LINES_MAX));
		if (headings_differ(r))
			return true;
	}
	r->head_lines = 1;
	return false;
}

void rows_init_with(struct rows *r, const struct lanes *l, const struct style *s, const struct rows_plan *plan,
	const struct event *(*sent)(void *, const struct event *), void *ctx)
{
	*r = (struct rows){ .sent = sent, .sent_ctx = ctx, .lanes = l, .style = s, .width = plan->width, .ascii = rows_ascii(),
		.client_column = -1, .service_column = -1, .head_lines = 1, .services = plan->services };
	r->seq_width = digits(plan->last_seq) < 4 ? 4 : digits(plan->last_seq);
	r->time_width = digits((uint64_t)(plan->last_ns / NS_PER_S)) + 4;
	r->time_width = r->time_width < 6 ? 6 : r->time_width;
	if (!plan->columns || l->nodes > ROWS_NODES_MAX)
		return;
	r->n = l->nodes + plan->clients + (plan->services != 0);
	r->client_column = plan->clients ? 0 : -1;
	r->service_column = plan->services ? r->n - 1 : -1;
	r->columns = fit_columns(r);
}

static const struct event *sent_in_trace(void *ctx, const struct event *e)
{
	return trace_message(ctx, e->msg);
}

void rows_init(struct rows *r, const struct trace *t, const struct style *s, const struct rows_plan *plan)
{
	rows_init_with(r, trace_lanes(t), s, plan, sent_in_trace, (void *)(uintptr_t)t);
}

/* -1: none. */
static int column_of(const struct rows *r, int lane)
{
	if (lane < 0)
		return -1;
	if (lane_is_node(r->lanes, lane))
		return lane + (r->client_column == 0);
	return lane_is_service(r->lanes, lane) ? r->service_column : r->client_column;
}

void rows_head(struct buf *b, const struct rows *r)
{
	for (int line = 0; line < r->head_lines; line++) {
		buf_printf(b, "%s %*s %*s %*s", r->style->dim, r->seq_width, line ? "" : "seq", r->time_width,
			line ? "" : "time", line * r->cell, "");
		char room[SHORT_NAME_MAX + 1];
		for (int c = line; r->columns && c < r->n; c += r->head_lines)
			buf_printf(b, "%-*s", r->head_lines * r->cell, heading(r, c, room));
		while (b->n && b->s[b->n - 1] == ' ')
			b->n--;
		buf_printf(b, "%s\n", r->style->off);
	}
}

/* --- what a row says --- */

/* A row is a message, something of one lane, or a bar over the whole width. */
enum row_form { ROW_MESSAGE, ROW_LOCAL, ROW_BAR };

static int form_of(const struct event *e)
{
	switch (e->kind) {
	case EVENT_RECV:
	case EVENT_DROP:
	case EVENT_CALL:
	case EVENT_REPLY:
		return ROW_MESSAGE;
	case EVENT_EXIT:
	case EVENT_KILL:
	case EVENT_PAUSE:
	case EVENT_RESUME:
	case EVENT_FAULT:
	case EVENT_VERDICT:
		return ROW_BAR;
	case EVENT_NOTE:
		return e->src < 0 || event_is_damage(e) ? ROW_BAR : ROW_LOCAL;
	case EVENT_LINT:
		return e->src < 0 ? ROW_BAR : ROW_LOCAL;
	case EVENT_START:
		return e->arg > 1 ? ROW_BAR : ROW_LOCAL;
	default:
		return ROW_LOCAL;
	}
}

static bool is_object(struct slice s)
{
	return s.n && s.s[0] == '{' && s.n <= 2 * LINE_MAX_BYTES && json_valid(s, NULL);
}

bool rows_hide_field(struct slice key)
{
	return field_is_message_id(key) || slice_is(key, "wire_gob");
}

static bool is_envelope_key(struct slice key)
{
	return slice_is(key, "type") || rows_hide_field(key);
}

static struct slice member(struct slice object, struct slice wanted)
{
	struct slice key, value, found = SLICE_NONE;
	size_t pos = 0;
	while (json_member_next(object, &pos, &key, &value))
		if (slice_eq(key, wanted))
			found = value;
	return found;
}

/* The members that `before` does not have in the same way. */
static bool add_members(struct buf *b, struct slice object, struct slice before)
{
	struct slice key, value;
	size_t pos = 0;
	bool any = false;
	while (b->n < BODY_MAX && json_member_next(object, &pos, &key, &value)) {
		if (is_envelope_key(key) || (before.n && slice_eq(member(before, key), value)))
			continue;
		buf_char(b, ' ');
		buf_slice(b, key);
		buf_char(b, '=');
		buf_slice(b, value);
		any = true;
	}
	return any;
}

/* As in "7 (200 OK for /x)". */
static bool mentions_type(const char *text, struct slice type)
{
	for (const char *at = text; (at = strstr(at, " (")); at++)
		if (strncmp(at + strlen(" ("), type.s, type.n) == 0)
			return true;
	return false;
}

/* What a user's own client and a socket server said is text, not fields (client_traffic.c). */
static bool add_wire_text(struct buf *b, struct slice body, struct slice type)
{
	json_t *doc = member(body, SLICE("wire_text")).s ? json_loadb(body.s, body.n, 0, NULL) : NULL;
	const char *text = json_object_size(doc) == 2 ? json_text(doc, "wire_text") : "";
	bool has_text = *text;
	if (has_text && !mentions_type(text, type) && !slice_is(type, "data"))
		buf_printf(b, "%.*s ", SLICE_ARG(type));
	if (has_text)
		buf_str(b, text);
	json_decref(doc);
	return has_text;
}

void rows_print_body(struct buf *b, struct slice body)
{
	struct slice type = is_object(body) ? member(body, SLICE("type")) : SLICE_NONE;
	if (type.n < 2 || type.s[0] != '"') {
		buf_slice(b, body);
		return;
	}
	type = (struct slice){ type.s + 1, type.n - 2 };
	if (add_wire_text(b, body, type))
		return;
	buf_slice(b, type);
	add_members(b, body, SLICE_NONE);
}

bool rows_print_packet(struct buf *b, struct slice body)
{
	struct packet_message m;
	if (!packet_message_read(&m, body))
		return false;
	buf_str(b, m.label);
	return true;
}

bool rows_is_between_nodes(const struct lanes *l, const struct event *e)
{
	bool is_message = e->kind == EVENT_SEND || e->kind == EVENT_RECV || e->kind == EVENT_DROP;
	return is_message && lane_is_node(l, e->src) && lane_is_node(l, e->dst);
}

static bool state_is_news(const struct rows *r, const struct event *e)
{
	struct buf b = BUF_EMPTY;
	bool known = e->src >= 0 && e->src < r->lanes->nodes && r->state[e->src].n;
	bool news = !known || !is_object(e->text) || add_members(&b, e->text, r->state[e->src]);
	buf_done(&b);
	return news;
}

static void add_state(struct buf *b, const struct rows *r, const struct event *e)
{
	buf_str(b, "state");
	if (!is_object(e->text)) {
		buf_char(b, ' ');
		buf_slice(b, e->text);
		return;
	}
	bool node = e->src >= 0 && e->src < r->lanes->nodes;
	if (!add_members(b, e->text, node ? r->state[e->src] : SLICE_NONE))
		buf_str(b, " unchanged");
}

static struct slice body_of(const struct rows *r, const struct event *e)
{
	bool end = e->kind == EVENT_RECV || e->kind == EVENT_DROP;
	const struct event *sent = end && !e->text.n ? r->sent(r->sent_ctx, e) : NULL;
	return sent ? sent->text : e->text;
}

static bool is_packet(const struct rows *r, const struct event *e)
{
	return r->servers && !r->all && rows_is_between_nodes(r->lanes, e);
}

static void add_message(struct buf *b, const struct rows *r, const struct event *e)
{
	if (!is_packet(r, e) || !rows_print_packet(b, body_of(r, e)))
		rows_print_body(b, body_of(r, e));
}

/* Go and Java indent their stack traces with tabs, which would be shown as question marks. */
static void add_log(struct buf *b, const struct rows *r, struct slice line)
{
	size_t start = b->n;
	buf_str(b, "log: ");
	if (r->servers && !r->all)
		log_print_without_timestamp(b, line);
	else
		buf_slice(b, line);
	for (size_t i = start; i < b->n; i++)
		if (b->s[i] == '\t')
			b->s[i] = ' ';
}

static void add_local(struct buf *b, const struct rows *r, const struct event *e)
{
	switch (e->kind) {
	case EVENT_SEND:
		buf_printf(b, "sends %s ", lane_name(r->lanes, e->dst));
		add_message(b, r, e);
		return;
	case EVENT_QUEUE: buf_printf(b, "its message joins the queue of %s", lane_name(r->lanes, e->dst)); return;
	case EVENT_COST: buf_printf(b, "%s takes %.3f ms", work_kind_name(e->why), (double)e->arg / (double)NS_PER_MS); return;
	case EVENT_STATE: add_state(b, r, e); return;
	case EVENT_APPLY:
	case EVENT_SHOW: rows_print_body(b, e->text); return;
	case EVENT_BAD: buf_printf(b, "%s: ", bad_text(e->why)); break;
	case EVENT_READY: buf_str(b, "ready"); break;
	case EVENT_TIMER: buf_str(b, "timer "); break;
	case EVENT_ARM: buf_str(b, e->arg < 0 ? "cancels timer " : "sets timer "); break;
	case EVENT_LOG: add_log(b, r, e->text); return;
	default: break;
	}
	buf_slice(b, e->text);
	if (e->kind == EVENT_ARM && e->arg >= 0)
		buf_printf(b, " to %lld ms", (long long)e->arg);
}

static void add_bar(struct buf *b, const struct rows *r, const struct event *e)
{
	if (e->src >= 0)
		buf_printf(b, "%s ", lane_name(r->lanes, e->src));
	switch (e->kind) {
	case EVENT_KILL: buf_str(b, "is killed by the lab"); break;
	case EVENT_PAUSE: buf_str(b, event_is_scripting(e) ? "is played by the grader" : "is paused by the lab"); break;
	case EVENT_FAULT: buf_printf(b, "%s%.*s", event_is_probe(e) ? "set up by the test: " : "", SLICE_ARG(e->text)); break;
	case EVENT_RESUME: buf_str(b, "resumes"); break;
	default: buf_slice(b, e->text); break;
	}
}

/* A shorter wait would be printed as 0.0 ms. */
static bool was_queued(const struct event *e)
{
	return event_waited_ns(e) > NS_PER_MS / 20;
}

/* What must not be cut: the fate of a message. */
/* Returns the length of the latency, which comes last. */
static size_t add_fate(struct buf *b, const struct rows *r, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV || e->kind == EVENT_DROP ? r->sent(r->sent_ctx, e) : NULL;
	const char *mark = event_mark_text(sent ? sent : e);
	if (e->kind == EVENT_DROP)
		buf_printf(b, e->why == DROP_LOSS ? "  %s" : "  lost: %s", drop_text(e->why));
	else if (event_is_duplicate(e))
		buf_str(b, "  duplicate");
	else if (e->kind == EVENT_SEND && r->ended && (e->msg >= r->ended_n || !(r->ended[e->msg / 64] >> (e->msg % 64) & 1)))
		buf_str(b, "  in flight");
	if (*mark)
		buf_printf(b, "  (%s)", mark);
	if (r->repeats > 1)
		buf_printf(b, "  %s%u", r->ascii ? "x" : "\u00d7", r->repeats);
	double queued_ms = (double)event_waited_ns(e) / (double)NS_PER_MS;
	if (was_queued(e))
		buf_printf(b, "  queued %.*f ms", queued_ms < 10, queued_ms);
	size_t before = b->n;
	if (r->repeats <= 1 && sent && e->kind == EVENT_RECV && sent->t_ns < e->t_ns && !was_queued(e))
		buf_printf(b, "  %.1f ms", (double)(e->t_ns - sent->t_ns) / (double)NS_PER_MS);
	return b->n - before;
}

static const char *colour_of(const struct rows *r, const struct event *e)
{
	const struct style *s = r->style;
	switch (e->kind) {
	case EVENT_STATE:
	case EVENT_APPLY:
	case EVENT_SHOW: return s->blue;
	case EVENT_BAD:
	case EVENT_EXIT:
	case EVENT_KILL: return s->red;
	case EVENT_VERDICT: return e->arg == 0 ? s->green : s->red;
	case EVENT_FAULT:
	case EVENT_PAUSE:
	case EVENT_LINT: return s->yellow;
	case EVENT_NOTE:
	case EVENT_TIMER:
	case EVENT_ARM:
	case EVENT_LOG:
	case EVENT_START:
	case EVENT_READY: return s->dim;
	default: return "";
	}
}

static const char *fate_colour_of(const struct rows *r, const struct event *e)
{
	if (e->kind == EVENT_DROP)
		return r->style->red;
	return was_queued(e) ? r->style->yellow : r->style->dim;
}

/* --- drawing --- */

static void add_gutter(struct buf *b, const struct rows *r, const struct event *e, bool marked)
{
	char at[40];
	snprintf(at, sizeof at, "%.3f", (double)e->t_ns / (double)NS_PER_S);
	buf_str(b, marked ? r->style->bold : r->style->dim);
	buf_str(b, marked ? glyph(r, GLYPH_MARK) : " ");
	buf_printf(b, "%*llu %*s ", r->seq_width, (unsigned long long)e->seq, r->time_width, at);
	buf_str(b, r->style->off);
}

static void draw_lifelines(const struct rows *r, uint8_t *cells)
{
	static const uint8_t lifeline[] = { [LIFE_DOWN] = GLYPH_SPACE, [LIFE_UP] = GLYPH_UP, [LIFE_PAUSED] = GLYPH_PAUSED };
	memset(cells, GLYPH_SPACE, (size_t)r->n * (size_t)r->cell);
	for (int c = 0; c < r->n; c++) {
		int node = c - (r->client_column == 0);
		bool is_node = node >= 0 && node < r->lanes->nodes;
		cells[c * r->cell] = is_node ? lifeline[r->node[node].life] : GLYPH_UP;
	}
}

static void draw_arrow(const struct rows *r, uint8_t *cells, int from, int to, bool lost)
{
	int a = from * r->cell, z = to * r->cell, step = a < z ? 1 : -1;
	cells[a] = step > 0 ? GLYPH_FROM_LEFT : GLYPH_FROM_RIGHT;
	for (int i = a + step; i != z; i += step)
		if (cells[i] == GLYPH_SPACE)
			cells[i] = lost ? GLYPH_LOST : GLYPH_DASH;
		else
			cells[i] = GLYPH_CROSS;
	cells[z - step] = lost ? GLYPH_GONE : step > 0 ? GLYPH_RIGHT : GLYPH_LEFT;
}

static void add_cells(struct buf *b, const struct rows *r, const struct event *e)
{
	uint8_t cells[CELLS_MAX];
	int from = column_of(r, e->src), to = column_of(r, e->dst);
	draw_lifelines(r, cells);
	if (form_of(e) == ROW_MESSAGE && from >= 0 && to >= 0 && from != to)
		draw_arrow(r, cells, from, to, e->kind == EVENT_DROP);
	else if (from >= 0)
		cells[from * r->cell] = GLYPH_DOT;
	for (int i = 0; i < columns_width(r); i++)
		buf_str(b, glyph(r, cells[i]));
	buf_char(b, ' ');
}

/* Names are padded, so that the texts begin in one column. A very long name shifts only its own rows. */
static int who_width(const struct rows *r)
{
	int width = lanes_name_width(r->lanes);
	return width > WHO_MIN && width <= WHO_MAX ? width : WHO_MIN;
}

/* Who, where the columns do not say it. */
static void add_who(struct buf *b, const struct rows *r, const struct event *e)
{
	if (form_of(e) == ROW_LOCAL) {
		if (!r->columns && e->src >= 0)
			buf_printf(b, "%-*s ", who_width(r), lane_name(r->lanes, e->src));
		return;
	}
	int other = lane_is_node(r->lanes, e->src) ? e->dst : e->src;
	bool shares_column = lane_is_service(r->lanes, other) ? lane_set_count(r->services) > 1 :
		e->dst >= 0 && lane_is_client(r->lanes, other);
	if (!r->columns)
		buf_printf(b, "%-*s > %-*s ", who_width(r), lane_name(r->lanes, e->src), who_width(r),
			lane_name(r->lanes, e->dst));
	else if (shares_column)
		buf_printf(b, "%s: ", lane_name(r->lanes, other));
}

static void add_text_row(struct buf *b, const struct rows *r, const struct event *e)
{
	struct buf text = BUF_EMPTY, fate = BUF_EMPTY;
	if (r->columns)
		add_cells(b, r, e);
	add_who(&text, r, e);
	if (form_of(e) == ROW_MESSAGE)
		add_message(&text, r, e);
	else
		add_local(&text, r, e);
	size_t latency = add_fate(&fate, r, e);
	int room = (r->columns ? text_width(r) : r->width - gutter(r)) - (int)fate.n;
	if ((int)text.n > room) { /* the text says more than the latency */
		fate.n -= latency;
		room += (int)latency;
	}
	buf_str(b, colour_of(r, e));
	shorten_add(b, buf_as_slice(&text), room > 8 ? (size_t)room : 8, r->ascii);
	buf_str(b, *colour_of(r, e) ? r->style->off : "");
	buf_str(b, fate_colour_of(r, e));
	buf_slice(b, buf_as_slice(&fate));
	buf_str(b, r->style->off);
	buf_done(&text);
	buf_done(&fate);
}

static void add_bar_row(struct buf *b, const struct rows *r, const struct event *e)
{
	const char *line = glyph(r, e->kind == EVENT_NOTE || e->kind == EVENT_LINT ? GLYPH_DASH : GLYPH_BAR);
	struct buf text = BUF_EMPTY;
	int room = r->width - gutter(r) - 8;
	add_bar(&text, r, e);
	buf_printf(b, "%s%s%s ", colour_of(r, e), line, line);
	size_t used = shorten_add(b, buf_as_slice(&text), room > 8 ? (size_t)room : 8, r->ascii);
	buf_char(b, ' ');
	for (int i = gutter(r) + 4 + (int)used; i < r->width; i++)
		buf_str(b, line);
	buf_str(b, r->style->off);
	buf_done(&text);
}

void rows_print(struct buf *b, const struct rows *r, const struct event *e, bool marked)
{
	add_gutter(b, r, e, marked);
	if (form_of(e) == ROW_BAR)
		add_bar_row(b, r, e);
	else
		add_text_row(b, r, e);
	while (b->n && b->s[b->n - 1] == ' ')
		b->n--;
	buf_char(b, '\n');
}

void rows_print_text(struct buf *b, const struct rows *r, const struct event *e)
{
	if (form_of(e) == ROW_BAR) {
		add_bar(b, r, e);
		return;
	}
	add_who(b, r, e);
	if (form_of(e) == ROW_MESSAGE)
		add_message(b, r, e);
	else
		add_local(b, r, e);
	add_fate(b, r, e);
}

bool rows_hides(const struct rows *r, const struct event *e)
{
	if (r->all)
		return false;
	struct packet_message m;
	if (is_packet(r, e) && packet_message_read(&m, body_of(r, e)) && packet_message_is_hidden(&m, e))
		return true;
	switch (e->kind) {
	case EVENT_SEND:
		return !r->ended || (e->msg < r->ended_n && (r->ended[e->msg / 64] >> (e->msg % 64) & 1));
	case EVENT_STATE: return !state_is_news(r, e);
	case EVENT_START: return e->arg == 1;
	case EVENT_NOTE: return r->servers && event_is_note(e, NOTE_SHELL_COMMAND);
	case EVENT_ARM:
	case EVENT_QUEUE:
	case EVENT_COST:
	case EVENT_SHOW:  /* the board has it */
	case EVENT_READY: /* the reply to init says it */
	case EVENT_KILL: return true; /* its EXIT follows */
	default: return false;
	}
}

void rows_see(struct rows *r, const struct event *e)
{
	if (!lane_is_node(r->lanes, e->src))
		return;
	node_moment_apply(&r->node[e->src], e);
	if (!r->node[e->src].report)
		r->state[e->src] = SLICE_NONE;
	else if (e->kind == EVENT_STATE && is_object(e->text))
		r->state[e->src] = e->text;
}

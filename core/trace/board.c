#include "board.h"

#include <stdlib.h>

#include "base/shorten.h"
#include "call_origin.h"
#include "canon.h"
#include "field.h"
#include "json_string.h"

/* What these nodes tell by `state` and `apply`, as if they had shown it. */
static const char votes[] = "vote in term", entries[] = "log";

/* Of a report these have a place of their own on the board, or are told by its cells. */
static const char *const placed[] = { "type", "role", "term", "vote", "commit", "last_index", "last_term" };

/* --- reading bodies --- */

static uint32_t hash_of(struct slice s)
{
	return (uint32_t)hash_bytes(1, s.s, s.n);
}

static uint32_t ms_of(const struct event *e)
{
	return (uint32_t)(e->t_ns / NS_PER_MS);
}

static bool is_nothing(struct slice value)
{
	return value.n == 0 || slice_is(value, "null") || slice_is(value, "\"\"");
}

/* A message has these to be told from others, not for what it says. */
static bool is_envelope(struct slice key)
{
	return field_is_message_id(key) || slice_is(key, "session") || slice_is(key, "seq");
}

/* A value in few words: its texts and numbers. Where it is a request, its kind says what they are: "write x 1". */
static void add_value(struct buf *b, struct slice value)
{
	char room[64];
	struct slice item, key;
	size_t pos = 0, at = b->n;
	if (value.n && value.s[0] == '[') {
		for (; b->n - at < sizeof room && json_item_next(value, &pos, &item);) {
			buf_str(b, b->n > at ? " " : "");
			add_value(b, slice_is(item, "[]") ? SLICE("none") : item);
		}
	} else if (value.n && value.s[0] == '{') {
		bool request = json_member(value, "type").n > 0;
		for (; b->n - at < sizeof room && json_member_next(value, &pos, &key, &item);) {
			if (is_envelope(key))
				continue;
			buf_str(b, b->n > at ? " " : "");
			if (!request)
				buf_printf(b, "%.*s ", SLICE_ARG(json_key(key, room, sizeof room)));
			add_value(b, item);
		}
	} else {
		buf_slice(b, json_unquoted(value, room, sizeof room));
	}
}

/* --- colours --- */

/* Numbers and names have their colours in the order in which they come. */
static uint8_t tone_of(struct board *b, struct slice value)
{
	int64_t number;
	if (is_nothing(value))
		return 0;
	uint32_t hash = hash_of(value);
	int known = b->tones < BOARD_TONES ? b->tones : BOARD_TONES;
	for (int i = known; i > 0; i--)
		if (b->tone[i].hash == hash)
			return (uint8_t)i;
	int slot = 1 + b->tones++ % BOARD_TONES;
	bool numbered = slice_int(value, &number) && number >= 0 && number <= INT32_MAX;
	b->tone[slot] = (struct board_tone){ .hash = hash, .number = numbered ? (int32_t)number : -1 };
	return (uint8_t)slot;
}

/* --- columns --- */

static void forget_column(struct board *b, int column)
{
	int behind = --b->columns - column;
	memmove(&b->column[column], &b->column[column + 1], (size_t)behind * sizeof b->column[0]);
	for (int n = 0; n < b->nodes; n++) {
		struct board_cell *c = board_cell(b, n, column);
		memmove(c, c + 1, (size_t)behind * sizeof *c);
		*board_cell(b, n, b->columns) = (struct board_cell){ 0 };
	}
}

static void forget_group(struct board *b, int group)
{
	for (int i = b->columns - 1; i >= 0; i--)
		if (b->column[i].group == group)
			forget_column(b, i);
	for (int i = 0; i < b->columns; i++)
		if (b->column[i].group > group)
			b->column[i].group--;
	memmove(&b->group[group], &b->group[group + 1], (size_t)(--b->groups - group) * sizeof b->group[0]);
}

static int group_of(struct board *b, struct slice what)
{
	uint32_t hash = hash_of(what);
	int stale = 0;
	for (int i = 0; i < b->groups; i++) {
		if (b->group[i].hash == hash)
			return i;
		if (b->group[i].touched_ms < b->group[stale].touched_ms)
			stale = i;
	}
	if (b->groups == BOARD_GROUPS)
		forget_group(b, stale);
	struct board_group *g = &b->group[b->groups];
	*g = (struct board_group){ .hash = hash };
	shorten_copy(g->what, sizeof g->what, what);
	return b->groups++;
}

static bool stands_before(const struct board_column *a, const struct board_column *b)
{
	if (a->group != b->group)
		return a->group < b->group;
	if (a->numbered && b->numbered)
		return a->number < b->number;
	return a->born < b->born;
}

static int insert_column(struct board *b, const struct board_column *new)
{
	int at = b->columns;
	while (at > 0 && stands_before(new, &b->column[at - 1]))
		at--;
	int behind = b->columns++ - at;
	memmove(&b->column[at + 1], &b->column[at], (size_t)behind * sizeof b->column[0]);
	for (int n = 0; n < b->nodes; n++) {
		struct board_cell *c = board_cell(b, n, at);
		memmove(c + 1, c, (size_t)behind * sizeof *c);
		*c = (struct board_cell){ 0 };
	}
	b->column[at] = *new;
	return at;
}

static int oldest_column(const struct board *b)
{
	int oldest = 0;
	for (int i = 1; i < b->columns; i++)
		if (b->column[i].born < b->column[oldest].born)
			oldest = i;
	return oldest;
}

/* -1: it was forgotten, and one behind it, too, so it does not come back. */
static int column_of(struct board *b, const struct lanes *lanes, struct slice what, struct slice name)
{
	struct board_column new = { .group = (uint8_t)group_of(b, what), .hash = hash_of(name) };
	int lane = lane_find(lanes, name), first = -1;
	for (int i = b->columns - 1; i >= 0; i--) {
		if (b->column[i].group != new.group)
			continue;
		if (b->column[i].hash == new.hash)
			return i;
		first = i;
	}
	new.numbered = slice_int(name, &new.number) && !memchr(name.s, 'e', name.n); /* 12e4 may be a hash */
	if (lane_is_node(lanes, lane)) {
		new.numbered = true;
		new.number = lane;
	}
	if (b->columns == BOARD_COLUMNS) {
		if (first >= 0 && stands_before(&new, &b->column[first]))
			return -1;
		forget_column(b, oldest_column(b));
	}
	new.born = ++b->born;
	shorten_copy(new.name, sizeof new.name, name);
	return insert_column(b, &new);
}

/* --- cells --- */

static void lose(struct board *b, int node, int column, uint32_t ms)
{
	const struct board_cell *c = board_cell(b, node, column);
	struct board_row *r = &b->row[node];
	if (c->held == HELD_NOT)
		return;
	memcpy(r->lost, c->text, sizeof r->lost);
	r->lost_ms = ms;
	r->lost_column = b->column[column].born;
	r->lost_settled = c->held == HELD_SETTLED;
}

static void put(struct board *b, int node, int column, struct slice text, struct board_cell now)
{
	struct board_cell *c = board_cell(b, node, column);
	now.hash = hash_of(text);
	shorten_copy(now.text, sizeof now.text, text);
	bool same = c->held && c->hash == now.hash && c->tone == now.tone;
	if (same && c->held == now.held)
		return;
	now.broken = c->broken || (c->held == HELD_SETTLED && c->hash != now.hash);
	if (c->hash != now.hash && c->held != HELD_FOLDED && c->tone != now.tone)
		lose(b, node, column, now.since_ms);
	*c = now;
	b->group[b->column[column].group].touched_ms = now.since_ms;
}

static void clear(struct board *b, int node, int column, uint32_t ms)
{
	struct board_cell *c = board_cell(b, node, column);
	lose(b, node, column, ms);
	*c = (struct board_cell){ .since_ms = ms };
}

static void show_cell(struct board *b, const struct lanes *lanes, const struct event *e, struct slice what,
	struct slice cell)
{
	char room[256];
	if (drawing_names_picture(what)) {
		drawing_show(&b->drawing, what, cell,
			(struct drawing_source){ ms_of(e), e->src, tone_of(b, json_member(cell, "tone")) });
		return;
	}
	struct slice at = json_unquoted(json_member(cell, "at"), room, sizeof room);
	int column = at.n ? column_of(b, lanes, what, at) : -1;
	struct slice text = json_member(cell, "text");
	if (column < 0)
		return;
	if (is_nothing(text)) {
		clear(b, e->src, column, ms_of(e));
		return;
	}
	struct buf says = BUF_EMPTY;
	add_value(&says, text);
	put(b, e->src, column, buf_as_slice(&says), (struct board_cell){ .since_ms = ms_of(e),
		.tone = tone_of(b, json_member(cell, "tone")),
		.held = slice_is(json_member(cell, "settled"), "true") ? HELD_SETTLED : HELD_OPEN });
	buf_done(&says);
}

static void see_show(struct board *b, const struct lanes *lanes, const struct event *e)
{
	char room[64];
	struct slice what = json_unquoted(json_member(e->text, "what"), room, sizeof room);
	struct slice cells = json_member(e->text, "cells"), cell;
	b->shown = true;
	if (is_nothing(cells)) {
		show_cell(b, lanes, e, what, e->text);
		return;
	}
	for (size_t pos = 0; json_item_next(cells, &pos, &cell);)
		show_cell(b, lanes, e, what, cell);
}

/* All up to `index` is final, whatever it says. */
static void fold(struct board *b, const struct event *e, int64_t index)
{
	int group = group_of(b, slice_of(entries));
	for (int i = 0; i < b->columns; i++) {
		const struct board_column *column = &b->column[i];
		if (column->group != group || !column->numbered || column->number > index)
			continue;
		struct board_cell *c = board_cell(b, e->src, i);
		if (c->held == HELD_NOT || c->held == HELD_OPEN)
			*c = (struct board_cell){ .since_ms = ms_of(e), .held = HELD_FOLDED };
	}
}

static void see_apply(struct board *b, const struct lanes *lanes, const struct event *e)
{
	struct slice index = json_member(e->text, "index"), command = json_member(e->text, "command");
	int64_t number;
	if (!slice_int(index, &number))
		return;
	if (slice_is(json_member(e->text, "snapshot"), "true")) {
		fold(b, e, number);
		return;
	}
	struct buf text = BUF_EMPTY;
	if (is_nothing(command))
		buf_char(&text, '-');
	else
		add_value(&text, command);
	int column = column_of(b, lanes, slice_of(entries), index);
	if (column >= 0)
		put(b, e->src, column, buf_as_slice(&text), (struct board_cell){ .since_ms = ms_of(e), .held = HELD_SETTLED,
			.tone = tone_of(b, json_member(e->text, "term")) });
	buf_done(&text);
}

/* --- nodes --- */

static bool is_placed(struct slice key)
{
	for (size_t i = 0; i < ARRAY_LEN(placed); i++)
		if (slice_is(key, placed[i]))
			return true;
	return false;
}

static void write_note(struct board_row *r, struct slice report)
{
	struct slice key, value;
	struct buf note = BUF_EMPTY;
	for (size_t pos = 0; json_member_next(report, &pos, &key, &value);)
		if (!is_placed(key) && note.n < sizeof r->note) {
			buf_printf(&note, "%s%.*s ", note.n ? ", " : "", SLICE_ARG(key));
			add_value(&note, value);
		}
	shorten_copy(r->note, sizeof r->note, buf_as_slice(&note));
	buf_done(&note);
}

static bool is_first(const char *role)
{
	return strcmp(role, "leader") == 0 || strcmp(role, "primary") == 0 || strcmp(role, "coordinator") == 0;
}

static void see_vote(struct board *b, const struct lanes *lanes, const struct event *e)
{
	char room[2 * BOARD_TEXT];
	struct slice vote = json_member(e->text, "vote"), term = json_member(e->text, "term");
	b->votes |= vote.n > 0;
	if (is_nothing(vote) || !term.n)
		return;
	int column = column_of(b, lanes, slice_of(votes), term);
	if (column < 0)
		return;
	b->group[b->column[column].group].votes = true;
	put(b, e->src, column, json_unquoted(vote, room, sizeof room), (struct board_cell){ .since_ms = ms_of(e),
		.tone = tone_of(b, term), .held = b->row[e->src].leads ? HELD_SETTLED : HELD_OPEN });
}

static void see_state(struct board *b, const struct lanes *lanes, const struct event *e)
{
	char room[2 * BOARD_TEXT];
	struct board_row *r = &b->row[e->src];
	int64_t term = -1;
	shorten_copy(r->role, sizeof r->role, json_unquoted(json_member(e->text, "role"), room, sizeof room));
	r->leads = is_first(r->role);
	bool told = slice_int(json_member(e->text, "term"), &term) && term >= 0 && term <= INT32_MAX;
	r->term = told ? (int32_t)term : -1;
	r->tone = told ? tone_of(b, json_member(e->text, "term")) : 0;
	write_note(r, e->text);
	see_vote(b, lanes, e);
}

/* A node reports only its current vote after a restart. Those of earlier terms are history, and remain true. */
static bool is_past_vote(const struct board *b, int node, int column)
{
	const struct board_column *c = &b->column[column];
	return column < b->columns && b->group[c->group].votes && c->numbered && c->number != b->row[node].term;
}

/* What a node had in memory is gone; what it has on its disk, it tells again. */
static void forget_node(struct board *b, int node)
{
	for (int i = 0; i < BOARD_COLUMNS; i++)
		if (!is_past_vote(b, node, i))
			memset(board_cell(b, node, i), 0, sizeof *b->cell);
	b->row[node] = (struct board_row){ .term = -1, .started = true };
	drawing_forget_node(&b->drawing, node);
}

/* --- clients --- */

/* Compact JSON without quotes, such as {k:[[0,a],[1,b]]}. */
static void add_unquoted(struct buf *b, struct slice value)
{
	char room[64];
	struct slice item, key;
	size_t pos = 0;
	bool is_list = value.s[0] == '[';
	if (!is_list && (value.s[0] != '{' || json_member(value, "type").n)) {
		add_value(b, value);
		return;
	}
	buf_char(b, value.s[0]);
	for (int n = 0; b->n < sizeof room; n++) {
		if (!(is_list ? json_item_next(value, &pos, &item) : json_member_next(value, &pos, &key, &item)))
			break;
		buf_str(b, n ? "," : "");
		if (!is_list)
			buf_printf(b, "%.*s:", SLICE_ARG(json_key(key, room, sizeof room)));
		add_unquoted(b, item);
	}
	buf_char(b, is_list ? ']' : '}');
}

/* One value stands alone, and its name is returned. Of several each has its name. People read nothing in a
 * digest or a version vector. */
static struct slice write_values(char *to, size_t cap, struct slice body)
{
	struct slice key, value, only = SLICE_NONE, name = SLICE_NONE;
	struct buf text = BUF_EMPTY;
	int n = 0;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		bool is_opaque = slice_is(key, "digest") || (slice_is(key, "context") && value.s[0] == '{');
		if (slice_is(key, "type") || is_opaque || is_envelope(key) || text.n > cap)
			continue;
		buf_printf(&text, "%s%.*s=", n++ ? " " : "", SLICE_ARG(key));
		add_unquoted(&text, only = value);
		name = key;
	}
	bool alone = n == 1 && !json_member(body, "probes").n; /* alone, the cost of a read would look like its result */
	if (alone) {
		text.n = 0;
		add_unquoted(&text, only);
	}
	shorten_copy(to, cap, buf_as_slice(&text));
	buf_done(&text);
	return alone && !slice_is(name, "wire_text") ? name : SLICE("");
}

static void see_call(struct board *b, const struct lanes *lanes, const struct event *e)
{
	char room[2 * BOARD_TEXT];
	struct slice type = json_unquoted(json_member(e->text, "type"), room, sizeof room);
	if (event_origin(e, lanes) != ORIGIN_WORKLOAD || slice_is(type, "init") || slice_is(type, "topology"))
		return;
	b->asks_dropped += b->asks == BOARD_ASKS;
	if (b->asks == BOARD_ASKS)
		memmove(&b->ask[0], &b->ask[1], (size_t)--b->asks * sizeof b->ask[0]);
	struct board_ask *a = &b->ask[b->asks++];
	*a = (struct board_ask){ .client = e->src, .node = e->dst, .call_ms = ms_of(e), .seq = (uint32_t)e->seq };
	shorten_copy(a->verb, sizeof a->verb, type);
	write_values(a->asked, sizeof a->asked, e->text);
}

/* A reply that is no error can still say that a transaction, a trip or a reservation has failed. */
static bool reports_failure(struct slice reply)
{
	static const struct { const char *key, *value; } failures[] = {
		{ "state", "\"failed\"" }, { "state", "\"aborted\"" }, { "committed", "false" }, { "granted", "false" },
		{ "success", "false" }, { "type", "\"error\"" },
	};
	struct slice key, value;
	for (size_t pos = 0; json_member_next(reply, &pos, &key, &value);)
		for (size_t i = 0; i < ARRAY_LEN(failures); i++)
			if (slice_is(key, failures[i].key) && json_same(value, slice_of(failures[i].value)))
				return true;
	return false;
}

bool board_reply_failed(struct slice reply)
{
	return reply.n && reply.s[0] == '{' && json_valid(reply, NULL) && reports_failure(reply);
}

static void see_reply(struct board *b, const struct event *e)
{
	char room[2 * BOARD_ERROR];
	for (int i = b->asks - 1; i >= 0; i--) {
		struct board_ask *a = &b->ask[i];
		bool is_forwarded = !e->msg && a->client == e->dst && a->node == e->src; /* it has no id (client_traffic.c) */
		if (a->answered || !(is_forwarded || (e->request && a->seq == e->request)))
			continue;
		a->answered = true;
		a->reply_ms = ms_of(e);
		a->refused = field_is(e->text, "type", "error");
		struct slice code = field_value(e->text, "code");
		a->indefinite = a->refused && (slice_is(code, "0") || slice_is(code, "13"));
		struct slice why = field_value(e->text, "text");
		if (a->refused && why.n)
			shorten_copy(a->told, sizeof a->told, json_unquoted(why, room, sizeof room));
		else
			shorten_copy(a->field, sizeof a->field, write_values(a->told, BOARD_VALUES, e->text));
		a->refused |= reports_failure(e->text);
		return;
	}
}

/* --- all of it --- */

void board_init(struct board *b, const struct lanes *lanes)
{
	*b = (struct board){ .nodes = lanes->nodes };
	b->row = xcalloc((size_t)b->nodes, sizeof *b->row);
	b->cell = xcalloc((size_t)b->nodes * BOARD_COLUMNS, sizeof *b->cell);
	for (int n = 0; n < b->nodes; n++)
		b->row[n].term = -1;
}

void board_done(struct board *b)
{
	free(b->row);
	free(b->cell);
	drawing_done(&b->drawing);
	*b = (struct board){ 0 };
}

void board_copy(struct board *to, const struct board *from)
{
	struct board_row *row = to->row;
	struct board_cell *cell = to->cell;
	memcpy(row, from->row, (size_t)from->nodes * sizeof *row);
	memcpy(cell, from->cell, (size_t)from->nodes * BOARD_COLUMNS * sizeof *cell);
	drawing_done(&to->drawing);
	*to = *from;
	to->drawing = drawing_clone(&from->drawing);
	to->row = row;
	to->cell = cell;
}

size_t board_bytes(const struct board *b)
{
	return sizeof *b + (size_t)b->nodes * (sizeof *b->row + BOARD_COLUMNS * sizeof *b->cell) +
		drawing_bytes(&b->drawing);
}

void board_apply(struct board *b, const struct lanes *lanes, const struct event *e)
{
	b->seq = e->seq;
	if (!(BOARD_KINDS >> e->kind & 1))
		return;
	bool node = lane_is_node(lanes, e->src);
	bool is_held = e->kind == EVENT_SEND && lane_is_client(lanes, e->src); /* a request to a paused node */
	bool asked = e->kind == EVENT_CALL || e->kind == EVENT_REPLY || is_held;
	if (node && event_finishes_job(lanes, e))
		b->row[e->src].has_finished = true;
	if (e->kind == EVENT_START && node)
		forget_node(b, e->src);
	if (!asked && !(node && event_is_report(e->kind)))
		return;
	if (!e->text.n || e->text.s[0] != '{' || !json_valid(e->text, NULL)) /* a stranger's run file may hold anything */
		return;
	switch (e->kind) {
	case EVENT_SEND:
	case EVENT_CALL: see_call(b, lanes, e); return;
	case EVENT_REPLY: see_reply(b, e); return;
	case EVENT_STATE: see_state(b, lanes, e); return;
	case EVENT_APPLY: see_apply(b, lanes, e); return;
	default: see_show(b, lanes, e); return;
	}
}

bool board_disagrees(const struct board *b, int column, int from, int to)
{
	const struct board_cell *first = NULL;
	for (int n = from; n < to; n++) {
		const struct board_cell *c = board_cell(b, n, column);
		if (c->held != HELD_SETTLED || c->tone == 0)
			continue;
		if (first && first->hash != c->hash)
			return true;
		first = c;
	}
	return false;
}

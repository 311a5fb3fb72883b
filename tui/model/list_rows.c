/* list_rows.c - which rows each view has, and their text. */
#include "base/sorted_search.h"
#include "trace/rows.h"
#include "failure_screen.h"
#include "list.h"

/* --- the order of rows --- */

/* `at` is the index of the last element that is not after `from`, and `is_from` says whether it is `from` itself. */
static int64_t neighbour(int64_t at, bool is_from, int by)
{
	return by > 0 ? at + 1 : at - is_from;
}

static uint64_t next_place(const struct places *p, uint64_t from, int by)
{
	int64_t at = places_find(p, from), i = neighbour(at, at >= 0 && p->seq[at] == from, by);
	return i >= 0 && i < (int64_t)p->n ? p->seq[i] : 0;
}

static uint64_t next_event(struct dash *d, uint64_t from, int by)
{
	for (const struct event *e; (e = source_at(d->source, from = flow_next_unfolded(d, from, by)));)
		if (dash_has_row(d, e))
			return from;
	return 0;
}

static uint64_t next_log(struct dash *d, uint64_t from, int by)
{
	const struct fault_rows *f = &d->survey.fault_rows;
	int64_t at = fault_rows_find(f, from), i = neighbour(at, at >= 0 && f->row[at].seq == from, by);
	uint64_t fault = i >= 0 && i < (int64_t)f->n ? f->row[i].seq : 0;
	uint64_t line = next_place(&d->survey.logs, from, by);
	return !line || (fault && (fault < line) == (by > 0)) ? fault : line;
}

int64_t list_operation(const struct dash *d, uint64_t row)
{
	uint32_t last = row < UINT32_MAX ? (uint32_t)row : UINT32_MAX;
	return (int64_t)COUNT_UP_TO(d->survey.ops, d->survey.ops_n, call, last) - 1;
}

static uint64_t next_operation(struct dash *d, uint64_t from, int by)
{
	int64_t at = list_operation(d, from), i = neighbour(at, at >= 0 && d->survey.ops[at].call == from, by);
	return i >= 0 && i < (int64_t)d->survey.ops_n ? d->survey.ops[i].call : 0;
}

static uint64_t next_command(struct dash *d, uint64_t from, int by)
{
	return next_place(&d->survey.commands, from, by);
}

static uint64_t next_item(struct dash *d, uint64_t from, int by)
{
	uint64_t n = (uint64_t)failure_story_count(d->source);
	do {
		if (by > 0)
			from = from < n ? from + 1 : 0;
		else
			from = from > n ? n : from - (from > 0);
	} while (from && !failure_lists(d, failure_story_event(d->source, (int)from - 1)));
	return from;
}

/* --- their text --- */

static void print_event(struct buf *b, struct dash *d, uint64_t seq, bool columns)
{
	const struct event *e = source_at(d->source, seq);
	struct rows rows = { .sent = source_sent_of, .sent_ctx = d->source, .lanes = source_lanes(d->source),
		.columns = columns, .servers = !d->all && source_has_packets(d->source) };
	if (e)
		rows_print_text(b, &rows, e);
}

static void print_flow(struct buf *b, struct dash *d, uint64_t row)
{
	print_event(b, d, row, false);
}

void list_print_log(struct buf *b, struct dash *d, const struct event *e)
{
	if (e->kind == EVENT_FAULT) {
		buf_str(b, d->survey.fault_rows.row[fault_rows_find(&d->survey.fault_rows, e->seq)].text);
	} else if (e->kind != EVENT_LOG) {
		const char *seen = e->kind == EVENT_VERDICT ? source_meta(d->source, STORE_SEEN) : "";
		print_flow(b, d, e->seq);
		buf_printf(b, "%s%s", *seen ? "\n" : "", seen);
	} else {
		for (size_t i = 0; i < e->text.n; i++)
			buf_slice(b, e->text.s[i] == '\t' ? SLICE("    ") : (struct slice){ e->text.s + i, 1 });
	}
}

static void print_lane(struct buf *b, struct dash *d, int lane)
{
	if (lane >= 0)
		buf_printf(b, "%s ", lane_name(source_lanes(d->source), lane));
}

static void print_log(struct buf *b, struct dash *d, uint64_t row)
{
	const struct event *e = source_at(d->source, row);
	if (!e)
		return;
	print_lane(b, d, e->kind == EVENT_LOG ? e->src : LANE_NONE);
	list_print_log(b, d, e);
}

static void print_operation(struct buf *b, struct dash *d, uint64_t row)
{
	const struct operation *op = &d->survey.ops[list_operation(d, row)];
	const struct event *call = source_at(d->source, op->call), *reply = source_at(d->source, op->reply);
	print_lane(b, d, op->client);
	buf_str(b, "> ");
	print_lane(b, d, op->node);
	rows_print_body(b, call ? call->text : SLICE(""));
	buf_str(b, "  ");
	rows_print_body(b, reply ? reply->text : SLICE("no reply"));
}

static void print_command(struct buf *b, struct dash *d, uint64_t row)
{
	const struct event *e = source_at(d->source, row);
	if (!e)
		return;
	print_lane(b, d, e->src);
	command_log_summary(b, e->text);
}

static void print_item(struct buf *b, struct dash *d, uint64_t row)
{
	json_t *items = failure_story_items(d->source), *item = json_array_get(items, row - 1);
	if (!item)
		print_flow(b, d, list_event(d, VIEW_SCORE, row));
	else if (!json_get(item, "seq") && *json_get_string(item, "label", ""))
		buf_printf(b, "%s ", json_get_string(item, "label", ""));
	buf_str(b, json_get_string(item, "text", ""));
	json_decref(items);
}

/* --- the lists --- */

static const struct {
	uint64_t (*next)(struct dash *, uint64_t from, int by); /* without regard to the filter */
	void (*print)(struct buf *, struct dash *, uint64_t row);
} lists[VIEW_COUNT] = {
	[VIEW_FLOW] = { next_event, print_flow },
	[VIEW_LOGS] = { next_log, print_log },
	[VIEW_OPS] = { next_operation, print_operation },
	[VIEW_SCORE] = { next_item, print_item },
	[VIEW_COMMANDS] = { next_command, print_command },
};

enum view list_view(const struct dash *d)
{
	return lists[d->view].next ? d->view : VIEW_FLOW;
}

uint64_t list_event(struct dash *d, enum view view, uint64_t row)
{
	return view == VIEW_SCORE && row ? failure_story_event(d->source, (int)row - 1) : row;
}

void list_print(struct buf *b, struct dash *d, enum view view, uint64_t row)
{
	lists[view].print(b, d, row);
}

/* Flow names a client in one of two ways, depending on its width. Commands shows the selected one in full. */
static void print_searchable(struct buf *b, struct dash *d, enum view view, uint64_t row)
{
	const struct event *e = source_at(d->source, list_event(d, view, row));
	const struct lanes *lanes = source_lanes(d->source);
	if (e && view == VIEW_FLOW)
		buf_printf(b, "%llu ", (unsigned long long)row);
	if (e && view != VIEW_OPS)
		buf_printf(b, "%.3f ", (double)e->t_ns / (double)NS_PER_S);
	list_print(b, d, view, row);
	buf_char(b, '\n');
	if (e && view == VIEW_FLOW && e->src != e->dst && !(lane_is_node(lanes, e->src) && lane_is_node(lanes, e->dst)))
		print_event(b, d, row, true);
	else if (e && view == VIEW_COMMANDS)
		buf_slice(b, e->text);
}

bool list_row_contains(struct dash *d, enum view view, uint64_t row, struct slice phrase)
{
	struct buf text = BUF_EMPTY;
	print_searchable(&text, d, view, row);
	bool found = filter_finds(buf_as_slice(&text), phrase);
	buf_done(&text);
	return found;
}

/* A filter never hides a part of the verdict. */
bool list_row_passes(struct dash *d, enum view view, uint64_t row)
{
	if ((view == VIEW_FLOW || view == VIEW_OPS) && refresh_is_hidden(d, row))
		return false;
	if (!d->filter.n || view == VIEW_SCORE)
		return true;
	struct buf text = BUF_EMPTY;
	if (filter_has(&d->filter, FILTER_WORD))
		print_searchable(&text, d, view, row);
	uint64_t reply = view == VIEW_OPS ? d->survey.ops[list_operation(d, row)].reply : 0;
	struct filter_row subject = { { source_at(d->source, row), source_at(d->source, reply) }, buf_as_slice(&text) };
	bool passes = filter_matches(&d->filter, d->source, &subject);
	buf_done(&text);
	return passes;
}

uint64_t list_next(struct dash *d, enum view view, uint64_t from, int by)
{
	do
		from = lists[view].next(d, from, by);
	while (from && !list_row_passes(d, view, from));
	return from;
}

/* While time is stopped, Flow also shows the event at the playhead if it would have no row otherwise. */
uint64_t list_selected(struct dash *d, enum view view)
{
	if (view == VIEW_SCORE)
		return d->evidence < failure_story_count(d->source) ? (uint64_t)d->evidence + 1 : 0;
	if (view != VIEW_FLOW)
		return list_next(d, view, d->at + 1, -1);
	const struct event *e = source_at(d->source, d->at);
	bool has_row = e && ((!d->playing && !d->follow) || (flow_fold_count(d, e->seq) && dash_has_row(d, e)));
	return has_row && list_row_passes(d, view, d->at) ? d->at : 0;
}

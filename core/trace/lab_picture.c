#include "lab_picture.h"

#include "base/shorten.h"
#include "field.h"

enum { ARGUMENTS_TEXT = 26, TYPE_TEXT = 24 };

char *picture_table_title(const struct lab_picture *picture, int table, bool explains_brackets)
{
	const char *title = picture->table[table].title;
	if (explains_brackets && picture->brackets[table])
		return xasprintf("%s; (in brackets): %s", title, picture->brackets[table]);
	return xstrdup(title ? title : "");
}

/* --- reading --- */

struct chart_text picture_field(struct slice object, const char *key)
{
	return chart_value(json_member(object, key));
}

bool picture_int(struct slice object, const char *key, int64_t *out)
{
	const int64_t most = INT64_C(1) << 53;
	return field_int(object, key, out) == FIELD_READ && *out >= -most && *out <= most;
}

struct slice picture_array(struct slice value)
{
	return value.n && value.s[0] == '[' ? value : SLICE("[]");
}

struct slice picture_object(struct slice value)
{
	return value.n && value.s[0] == '{' ? value : SLICE("{}");
}

int picture_node(const struct observation *o, struct slice value)
{
	int lane = lane_find(o->lanes, slice_of(chart_value(value).s));
	return lane_is_node(o->lanes, lane) ? lane : -1;
}

static bool is_bookkeeping(struct slice key)
{
	static const char *const keys[] = {
		"type", "session", "seq", "producer", "token", "context", "digest", "sig"
	};
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (slice_is(key, keys[i]))
			return true;
	return field_is_message_id(key);
}

/* With `named`, each of several values follows its key. */
static struct chart_text join_fields(struct slice body, bool named)
{
	struct chart_text all = { "" };
	struct slice key, value, first = SLICE_NONE;
	int n = 0;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		if (is_bookkeeping(key))
			continue;
		if (n++ == 0) {
			first = key;
			all = chart_value(value);
		} else if (!named) {
			all = chart_printf("%s, %s", all.s, chart_value(value).s);
		} else {
			all = n == 2 ? chart_printf("%.*s %s", SLICE_ARG(first), all.s) : all;
			all = chart_printf("%s, %.*s %s", all.s, SLICE_ARG(key), chart_value(value).s);
		}
	}
	/* Alone, the cost of a read would look like its result. */
	return n == 1 && slice_is(first, "probes") ? chart_printf("probes %s", all.s) : all;
}

struct chart_text picture_call(struct slice body)
{
	char type[TYPE_TEXT], arguments[ARGUMENTS_TEXT];
	shorten_copy(type, sizeof type, slice_of(picture_field(body, "type").s));
	shorten_copy(arguments, sizeof arguments, slice_of(join_fields(body, false).s));
	return *arguments ? chart_printf("%s(%s)", type, arguments) : chart_text_of(slice_of(*type ? type : "?"));
}

struct chart_text picture_result(struct slice body)
{
	if (field_is(body, "type", "error"))
		return chart_printf("error %s", picture_field(body, "code").s);
	struct chart_text values = join_fields(body, true);
	return *values.s ? values : (struct chart_text){ "ok" };
}

/* --- tables --- */

static bool is_subject(const struct observation *o, int table, const char *name)
{
	return o->subject[table] && strcmp(o->subject[table], name) == 0;
}

static uint64_t key_of(const char *name)
{
	return hash_bytes(1, name, strlen(name));
}

struct chart_column *picture_keyed(const struct observation *o, int table, uint64_t key, const char *name,
	int64_t order)
{
	struct chart_table *t = &o->chart->table[table];
	struct chart_column *found = chart_find_column(t, key);
	return found ? found :
		chart_add_column(t, &(struct chart_column){ .name = chart_text_of(slice_of(name)), .key = key,
		.order = order, .id = ++o->chart->ids, .changed = (uint32_t)o->event->seq,
		.cited = is_subject(o, table, name), .node_rows = t->node_rows });
}

struct chart_column *picture_column(const struct observation *o, int table, const char *name, int64_t order)
{
	size_t n = strlen(name);
	if (n > 3 && !strcmp(name + n - 3, "...")) { /* a shortened name could stand for several things */
		o->chart->table[table].dropped = true;
		return NULL;
	}
	return n ? picture_keyed(o, table, key_of(name), name, order) : NULL;
}

struct chart_column *picture_numbered(const struct observation *o, int table, int64_t number)
{
	struct chart_column *found = chart_find_column(&o->chart->table[table], (uint64_t)number);
	return found ? found : picture_keyed(o, table, (uint64_t)number, chart_printf("%lld", (long long)number).s, number);
}

int picture_row(const struct observation *o, int table, const char *name)
{
	return chart_row(&o->chart->table[table], name);
}

void picture_put(const struct observation *o, struct chart_column *c, int row, int look, const char *text)
{
	if (!c || row < 0)
		return;
	const struct chart_cell *old = chart_cell(c, row);
	bool evidence = o->evidence && *text && c->cited && (!c->node_rows || row == o->node);
	if (!evidence && old->look == look && !strcmp(old->text.s, text))
		return;
	c->changed = (uint32_t)o->event->seq;
	chart_set(c, row, &(struct chart_cell){ chart_text_of(slice_of(text)), c->changed, (uint8_t)look, evidence,
		evidence && o->is_wrong, 0 });
}

void picture_put_amount(const struct observation *o, struct chart_column *c, uint32_t amount, const char *text)
{
	if (!c)
		return;
	picture_put(o, c, o->node, CHART_BLUE, text);
	c->has_amounts = true;
	if (o->node < c->cells)
		c->cell[o->node].amount = amount;
}

void picture_put_set(const struct observation *o, int table, struct slice list, const char *present, const char *absent)
{
	struct chart_table *t = &o->chart->table[table];
	bool listed[CHART_COLUMNS] = { false };
	struct slice item;
	if (!list.n || list.s[0] != '[')
		return;
	if (o->evidence && o->subject[table])
		picture_column(o, table, o->subject[table], 0);
	for (size_t pos = 0; t->columns < CHART_COLUMNS && json_item_next(list, &pos, &item);)
		picture_column(o, table, chart_value(item).s, 0);
	for (size_t pos = 0; json_item_next(list, &pos, &item);) {
		const struct chart_column *c = chart_find_column(t, key_of(chart_value(item).s));
		if (c)
			listed[c - t->column] = true;
		t->dropped |= !c;
	}
	for (int i = 0; i < t->columns; i++)
		picture_put(o, &t->column[i], o->node, listed[i] ? CHART_GREEN | CHART_FILLED : CHART_ORANGE,
			listed[i] ? present : absent);
}

/* --- the timeline --- */

struct chart_item *picture_point(const struct observation *o, int lane, int sender, int look, const char *text)
{
	uint32_t seq = (uint32_t)o->event->seq, ms = observed_ms(o);
	return chart_add_item(o->chart, &(struct chart_item){ .text = chart_text_of(slice_of(text)), .changed = seq,
		.first = seq, .last = seq, .first_ms = ms, .last_ms = ms, .lane = (int16_t)lane, .sender = (int16_t)sender,
		.look = (uint8_t)look, .evidence = o->evidence });
}

struct chart_item *picture_bar(const struct observation *o, int lane, uint64_t key, int look, const char *text)
{
	struct chart_item *item = picture_point(o, lane, LANE_NONE, look, text);
	item->key = key;
	item->last = 0;
	return item;
}

bool picture_end_bar(const struct observation *o, uint64_t key, const char *result)
{
	for (struct chart_item *item = o->chart->item; item < o->chart->item + o->chart->items; item++) {
		if (item->last || item->key != key)
			continue;
		item->last = item->changed = (uint32_t)o->event->seq;
		item->last_ms = observed_ms(o);
		item->evidence |= o->evidence;
		if (*result)
			item->text = chart_printf("%s: %s", item->text.s, result);
		return true;
	}
	return false;
}

/* --- the default --- */

enum { STATE_COLUMN, APPLY_COLUMN, REPLY_COLUMN, LOG_COLUMN };

static void default_reply(const struct observation *o)
{
	picture_put(o, picture_column(o, 0, "reply", REPLY_COLUMN), o->node,
		observed(o, "error") ? CHART_ORANGE : CHART_GREEN,
		chart_printf("%s: %s", picture_call(o->request).s, picture_result(o->body).s).s);
}

static void default_report(const struct observation *o)
{
	bool state = o->event->kind == EVENT_STATE;
	picture_put(o, picture_column(o, 0, state ? "state" : "apply", state ? STATE_COLUMN : APPLY_COLUMN), o->node,
		CHART_BLUE, join_fields(o->body, true).s);
}

static void default_line(const struct observation *o)
{
	if (o->event->kind == EVENT_START)
		return;
	picture_put(o, picture_column(o, 0, o->event->kind == EVENT_LOG ? "log" : "socket", LOG_COLUMN),
		o->node, CHART_PLAIN, chart_text_of(o->event->text).s);
}

const struct lab_picture default_picture = {
	.table = { { "Latest reports and replies", "", ROWS_NODE_STATE } },
	.timeline = "Requests", .shows = TIMELINE_REQUESTS,
	.reply = default_reply, .report = default_report, .line = default_line,
};

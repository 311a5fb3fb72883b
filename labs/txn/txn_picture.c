/* txn_picture.c - overlapping transactions, with what each read and wrote, and how it ended. */
#include "field.h"
#include "parts/elective_pictures.h"

enum { OPERATIONS_SHOWN = 2 };

/* "read k3=7, write k4=1", where a list is its last element. */
static struct chart_text operations_of(struct slice body)
{
	struct slice list = picture_array(json_member(body, "txn")), op;
	struct chart_text text = { "" };
	int n = 0;
	for (size_t pos = 0; json_item_next(list, &pos, &op) && ++n <= OPERATIONS_SHOWN;) {
		struct slice part[3] = { SLICE("?"), SLICE("?"), SLICE("null") }, item;
		size_t at = 0;
		for (int i = 0; i < 3 && json_item_next(picture_array(op), &at, &item); i++)
			part[i] = item;
		struct slice values = picture_array(part[2]);
		for (at = 0; json_item_next(values, &at, &item);)
			part[2] = item;
		bool known = !slice_is(part[2], "null");
		const char *verb = json_text_is(part[0], "r") ? "read" : json_text_is(part[0], "w") ? "write" : "add";
		text = chart_printf("%s%s%s k%s%s%s", text.s, n > 1 ? ", " : "", verb,
			chart_value(part[1]).s, known ? "=" : "", known ? chart_value(part[2]).s : "");
	}
	return n > OPERATIONS_SHOWN ? chart_printf("%s ...", text.s) : text;
}

static void request(const struct observation *o)
{
	if (observed(o, "txn"))
		picture_bar(o, o->node, o->event->seq, CHART_BLUE, operations_of(o->body).s);
}

static void reply(const struct observation *o)
{
	int64_t code = field_int_or(o->body, "code", 0);
	bool committed = observed(o, "txn_ok");
	for (struct chart_item *item = o->chart->item; item < o->chart->item + o->chart->items; item++)
		if (!item->last && item->key == o->request_seq) {
			item->look = committed ? CHART_GREEN : CHART_ORANGE;
			item->text = committed ? operations_of(o->body) : item->text;
		}
	const char *failure = code == 30 ? "conflict" : code == 14 ? "abort" : "error";
	picture_end_bar(o, o->request_seq, committed ? "commit" : failure);
}

const struct lab_picture txn_picture = {
	.timeline = "Concurrent transactions, and whether each commits (of a list, its last element)",
	.shows = TIMELINE_FIRST,
	.before_board = true, .request = request, .reply = reply,
};

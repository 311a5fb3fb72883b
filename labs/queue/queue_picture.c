/* queue_picture.c - how many messages of each subscription have reached each step, and what has become of each one.
 * Equal messages share a column. */
#include <stdlib.h>

#include "field.h"
#include "parts/elective_pictures.h"

enum { DELIVERIES = 64 };
enum { TOTALS, MESSAGES };
enum step { SUBJECT, PUBLISHED, DELIVERED, REFUSED, REDELIVERED, ACKNOWLEDGED, STEPS };

struct broker {
	struct { struct chart_text subject; bool acks; } subscription[CHART_NAMED_ROWS]; /* by row */
	struct delivery {
		uint64_t column;
		int64_t id;
		int row, count;
		struct chart_text consumer;
		bool settled; /* a repeated or late ack counts for nothing */
	} delivery[DELIVERIES];
	unsigned deliveries;
};

static bool matches(const char *pattern, const char *subject)
{
	size_t p = strcspn(pattern, "."), s = strcspn(subject, ".");
	if (!strcmp(pattern, ">"))
		return true;
	if (!(p == 1 && *pattern == '*') && (p != s || strncmp(pattern, subject, p) != 0))
		return false;
	return pattern[p] && subject[s] ? matches(pattern + p + 1, subject + s + 1) : pattern[p] == subject[s];
}

static struct chart_column *message_column(const struct observation *o, struct slice body)
{
	struct chart_text msg = picture_field(body, "msg");
	return picture_next(o, MESSAGES, picture_key(msg.s), picture_brief(msg.s, NAME_SHOWN).s);
}

/* The table begins again when it has no room for another subscription. */
static int subscription_row(const struct observation *o)
{
	struct chart_text name = picture_field(o->request, "name");
	if (picture_row(o, TOTALS, name.s) < 0) {
		picture_reset(o, TOTALS);
		picture_reset(o, MESSAGES);
		*(struct broker *)o->memory = (struct broker){ .deliveries = 0 };
	}
	picture_row(o, MESSAGES, name.s);
	return picture_row(o, TOTALS, name.s);
}

static struct chart_column *step_column(const struct observation *o, enum step step)
{
	static const char *const names[STEPS] = {
		"subject", "published", "delivered", "refused", "redelivered", "acknowledged"
	};
	for (int i = 0; i < STEPS; i++)
		picture_column(o, TOTALS, names[i], i);
	return picture_column(o, TOTALS, names[step], step);
}

/* A failure is marked in the other table. */
static void count(const struct observation *o, int row, enum step step)
{
	static const int looks[STEPS] = { 0, CHART_BLUE, CHART_TEAL, CHART_TAN, CHART_PURPLE, CHART_GREEN };
	struct chart_column *c = step_column(o, step);
	picture_put(o, c, row, looks[step] | CHART_FILLED,
		chart_printf("%ld", strtol(chart_cell(c, row)->text.s, NULL, 10) + 1).s);
}

static struct delivery *find_delivery(struct broker *b, int row, int64_t id)
{
	for (struct delivery *d = b->delivery; d < b->delivery + DELIVERIES; d++)
		if (d->count && d->row == row && d->id == id)
			return d;
	return NULL;
}

static void deliver(const struct observation *o, int64_t id)
{
	struct broker *b = o->memory;
	int row = subscription_row(o);
	struct chart_column *c = message_column(o, o->body);
	struct delivery *d = find_delivery(b, row, id);
	int earlier = d && d->column == c->key ? d->count : 0;
	d = d ? d : &b->delivery[b->deliveries++ % DELIVERIES];
	*d = (struct delivery){ c->key, id, row, earlier + 1, picture_field(o->request, "consumer"), false };
	count(o, row, earlier ? REDELIVERED : DELIVERED);
	if (earlier)
		picture_put(o, c, row, CHART_PURPLE, chart_printf("delivery %d: %s", d->count, d->consumer.s).s);
	else if (b->subscription[row].acks)
		picture_put(o, c, row, CHART_ORANGE, chart_printf("in flight: %s", d->consumer.s).s);
	else
		picture_put(o, c, row, CHART_TEAL | CHART_FILLED, chart_printf("taken by %s", d->consumer.s).s);
}

static void settle(const struct observation *o, int64_t id, bool acked)
{
	int row = subscription_row(o);
	struct delivery *d = find_delivery(o->memory, row, id);
	struct chart_column *c = d ? chart_find_column(&o->chart->table[MESSAGES], d->column) : NULL;
	if (!d || d->settled)
		return;
	d->settled = acked;
	count(o, row, acked ? ACKNOWLEDGED : REFUSED);
	if (!c || chart_cell(c, row)->look & CHART_FILLED)
		return;
	const char *outcome = acked ? "acked" : "refused";
	picture_put(o, c, row, acked ? CHART_GREEN | CHART_FILLED : CHART_TAN,
		d->count > 1 ? chart_printf("%s, delivery %d", outcome, d->count).s : outcome);
}

static void reply(const struct observation *o)
{
	struct broker *b = o->memory;
	int64_t id;
	if (picture_answers(o, "subscribe") || picture_answers(o, "unsubscribe")) {
		int row = subscription_row(o);
		if (*b->subscription[row].subject.s && observed(o, "subscribe_ok"))
			return;
		b->subscription[row].subject = picture_field(o->request, "subject");
		b->subscription[row].acks = field_value(field_value(o->request, "options"), "ack_ms").s;
		picture_put(o, step_column(o, SUBJECT), row, CHART_PLAIN,
			observed(o, "subscribe_ok") ? picture_brief(b->subscription[row].subject.s, NAME_SHOWN).s : "unsubscribed");
	} else if (picture_answers(o, "publish")) {
		for (int row = 0; row < o->chart->table[TOTALS].named_rows; row++)
			if (*b->subscription[row].subject.s &&
			    matches(b->subscription[row].subject.s, picture_field(o->request, "subject").s)) {
				count(o, row, PUBLISHED);
				picture_put(o, message_column(o, o->request), row, CHART_BLUE, "published");
			}
	} else if (picture_answers(o, "receive") && picture_int(o->body, "id", &id)) {
		deliver(o, id);
	} else if ((picture_answers(o, "ack") || picture_answers(o, "nack")) && picture_int(o->request, "id", &id)) {
		settle(o, id, observed(o, "ack_ok"));
	}
}

const struct lab_picture queue_picture = {
	.table = { { "Subscriptions: each gets its subject's messages, and redelivers those that are not acknowledged",
		"subscription", ROWS_NAMED }, { "Each subscription's latest messages", "message", ROWS_NAMED } },
	.timeline = "Requests", .shows = TIMELINE_REQUESTS, .before_board = true, .memory = sizeof(struct broker),
	.reply = reply,
};

#include "session_state.h"

#include <stdio.h>

#include "trace/field.h"
#include "trace/rows.h"

static bool is_on_link(const struct lanes *l, const struct event *e)
{
	return e->src != e->dst && e->src >= 0 && e->dst >= 0 && e->src < l->nodes + SERVICES &&
		e->dst < l->nodes + SERVICES;
}

/* A search from the latest event backwards. */
struct search {
	const struct run_state *run;
	uint64_t seq;
	json_t *ended; /* owned; its keys are the messages that have arrived, or the timers that were seen */
};

static struct search new_search(const struct run_state *s)
{
	return (struct search){ s, s->now->seq + 1, json_object() };
}

static const struct event *previous_event(struct search *s)
{
	return s->seq > 1 && s->run->now->seq + 1 - s->seq < RUN_STATE_LOOK_BACK ? s->run->event(s->run->ctx, --s->seq) :
		NULL;
}

/* A second copy that arrives leaves the first in flight. */
static const struct event *previous_in_flight(struct search *s)
{
	for (const struct event *e; (e = previous_event(s));) {
		char key[24];
		bool ends = e->kind == EVENT_DROP || e->kind == EVENT_QUEUE ||
			(e->kind == EVENT_RECV && !event_is_duplicate(e));
		if ((!ends && e->kind != EVENT_SEND) || !is_on_link(s->run->lanes, e))
			continue;
		snprintf(key, sizeof key, "%llu", (unsigned long long)e->msg);
		if (ends)
			json_object_set_new(s->ended, key, json_true());
		else if (json_object_del(s->ended, key) != 0)
			return e;
	}
	return NULL;
}

static struct fault name_without_number(const struct event *send)
{
	struct fault f = { .kind = FAULT_DELIVER, .from = lane_bit(send->src), .to = lane_bit(send->dst) };
	struct slice type = message_field(send->text, "type");
	if (type.n > 2)
		fault_set_type(&f, (struct slice){ type.s + 1, type.n - 2 });
	if (!fault_matches_message(&f, send->src, send->dst, send->text))
		f.type[0] = '\0';
	return f;
}

static void number_messages(struct pending_messages *list, const struct run_state *s)
{
	const struct event *e;
	for (uint64_t seq = 1; list->n && seq <= list->message[list->n - 1].seq && (e = s->event(s->ctx, seq)); seq++) {
		if (e->kind != EVENT_SEND || !is_on_link(s->lanes, e))
			continue;
		for (struct pending_message *m = list->message; m < list->message + list->n; m++)
			m->name.number += seq <= m->seq && fault_matches_message(&m->name, e->src, e->dst, e->text);
	}
}

void pending_messages_find(struct pending_messages *list, const struct run_state *s)
{
	struct search search = new_search(s);
	*list = (struct pending_messages){ 0 };
	for (const struct event *e; (e = previous_in_flight(&search));) {
		if (list->n == PENDING_MESSAGES_MAX) {
			list->omitted++;
			continue;
		}
		memmove(list->message + 1, list->message, (size_t)list->n++ * sizeof *list->message);
		list->message[0] = (struct pending_message){ e->seq, e->msg, name_without_number(e) };
	}
	json_decref(search.ended);
	number_messages(list, s);
}

bool pending_message_matches(const struct run_state *s, const struct fault *f)
{
	struct search search = new_search(s);
	const struct event *e;
	do
		e = previous_in_flight(&search);
	while (e && !fault_matches_message(f, e->src, e->dst, e->text));
	json_decref(search.ended);
	return e != NULL;
}

void pending_message_print(struct buf *b, const struct run_state *s, const struct pending_message *m)
{
	const struct event *e = s->event(s->ctx, m->seq);
	struct slice key, value;
	if (!e)
		return;
	buf_printf(b, "%s > %s %s", lane_name(s->lanes, e->src), lane_name(s->lanes, e->dst), m->name.type);
	if (!e->text.n || e->text.s[0] != '{' || !json_valid(e->text, NULL))
		return;
	for (size_t pos = 0; json_member_next(e->text, &pos, &key, &value);) {
		if (slice_is(key, "type") || rows_hide_field(key))
			continue;
		buf_printf(b, " %.*s=", SLICE_ARG(key));
		for (size_t i = 0; i < value.n; i++)
			buf_add(b, value.s + i, value.s[i] != '"');
	}
}

void pending_timers_find(struct pending_timers *list, const struct run_state *s, int node, const char *word)
{
	struct search search = new_search(s);
	*list = (struct pending_timers){ 0 };
	for (const struct event *e; list->n < PENDING_TIMERS_MAX && (e = previous_event(&search));) {
		char *name = list->word[list->n];
		if (e->src == node && (e->kind == EVENT_START || e->kind == EVENT_EXIT))
			break;
		if (e->src != node || (e->kind != EVENT_ARM && e->kind != EVENT_TIMER) || slice_is(e->text, SDK_RPC_TIMER))
			continue;
		fault_timer_word(name, e->text);
		bool is_latest = !json_object_get(search.ended, name);
		json_object_set_new(search.ended, name, json_true());
		list->n += is_latest && e->kind == EVENT_ARM && e->arg >= 0 && (!*word || strcmp(word, name) == 0);
	}
	json_decref(search.ended);
}

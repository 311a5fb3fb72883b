#include "demo_facts.h"

#include <stdlib.h>

#include "base/array.h"

void demo_messages_done(struct demo_messages *all)
{
	for (size_t i = 0; i < all->types; i++) {
		buf_done(&all->type[i].name);
		buf_done(&all->type[i].bodies);
		free(all->type[i].message);
	}
	free(all->type);
	*all = (struct demo_messages){ 0 };
}

static size_t type_index(const struct demo_messages *all, struct slice type)
{
	size_t i = 0;
	while (i < all->types && !slice_eq(buf_as_slice(&all->type[i].name), type))
		i++;
	return i;
}

const struct demo_message_type *demo_messages_of(const struct demo_messages *all, struct slice type)
{
	size_t i = type_index(all, type);
	return i < all->types ? &all->type[i] : NULL;
}

static void add_message(struct demo_messages *all, const struct event *e, struct slice type, bool flying)
{
	size_t i = type_index(all, type);
	if (i == all->types) {
		HEAP_APPEND(all->type, all->types, all->type_cap, {});
		buf_slice(&all->type[i].name, type);
	}
	struct demo_message_type *t = &all->type[i];
	HEAP_APPEND(t->message, t->messages, t->messages_cap,
		(struct demo_message){ e->msg, t->bodies.n, e->text.n, e->src, flying, true });
	buf_slice(&t->bodies, e->text);
}

/* Messages end soon after they were sent, so the search begins with the latest. */
static void end_flight(struct demo_messages *all, const struct event *e, struct slice type)
{
	size_t i = type_index(all, type);
	for (size_t k = i < all->types ? all->type[i].messages : 0; k-- > 0;) {
		struct demo_message *m = &all->type[i].message[k];
		if (m->msg == e->msg) {
			m->flying = false;
			m->counts &= e->kind != EVENT_DROP || e->why != DROP_WITHHELD;
			return;
		}
	}
}

static void forget_sender(struct demo_messages *all, int node)
{
	for (size_t i = 0; i < all->types; i++)
		for (size_t k = 0; k < all->type[i].messages; k++)
			all->type[i].message[k].counts &= all->type[i].message[k].src != node;
}

void demo_messages_add(struct demo_messages *all, const struct lanes *lanes, const struct event *e, struct slice type)
{
	if (!lane_is_node(lanes, e->src))
		return;
	if (e->kind == EVENT_START)
		forget_sender(all, e->src);
	else if (type.n && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY))
		add_message(all, e, type, e->kind == EVENT_SEND && lane_is_node(lanes, e->dst));
	else if (type.n && (e->kind == EVENT_RECV || e->kind == EVENT_DROP))
		end_flight(all, e, type);
}

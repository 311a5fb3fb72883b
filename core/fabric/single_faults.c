#include "single_faults.h"

#include <stdlib.h>

#include "base/array.h"
#include "trace/message_fault.h"
#include "move_texts.h"

struct single_rule {
	struct fault fault;
	uint32_t id;              /* in the slot of its ITEM_RELEASE */
	uint32_t sends_left;      /* until its message is sent */
	struct link_item message; /* msg is 0 until it is sent */
	struct link_item *held;   /* owned; the message's copies, and the messages behind it */
	size_t held_n, held_cap;
};

void single_faults_done(struct single_faults *s)
{
	for (size_t i = 0; i < s->rules; i++)
		free(s->rule[i].held);
	free(s->rule);
	free(s->sent);
}

size_t single_faults_held(const struct single_faults *s)
{
	size_t n = 0;
	for (size_t i = 0; i < s->rules; i++)
		n += s->rule[i].held_n;
	return n;
}

static bool matches(const struct fault *f, const struct link_item *item)
{
	return fault_matches_message(f, item->src, item->dst, item->body);
}

void single_faults_sent(struct single_faults *s, const struct link_item *item)
{
	HEAP_APPEND(s->sent, s->sent_n, s->sent_cap, *item);
	for (size_t i = 0; i < s->rules; i++) {
		struct single_rule *rule = &s->rule[i];
		if (rule->sends_left > 0 && matches(&rule->fault, item) && --rule->sends_left == 0)
			rule->message = *item;
	}
}

/* The message with the fault's number, or the last one for number 0. NULL: only `count` have been sent so far. */
static const struct link_item *find_sent(const struct single_faults *s, const struct fault *f, uint32_t *count)
{
	const struct link_item *last = NULL;
	*count = 0;
	for (size_t i = 0; i < s->sent_n && (!f->number || *count < f->number); i++)
		if (matches(f, &s->sent[i])) {
			last = &s->sent[i];
			++*count;
		}
	return *count < f->number ? NULL : last;
}

static void add_rule(struct single_faults *s, const struct fault *f)
{
	struct single_rule rule = { .fault = *f, .id = ++s->last_id, .sends_left = !fault_is_of_every_message(f->kind) };
	if (f->number) {
		uint32_t count;
		const struct link_item *sent = find_sent(s, f, &count);
		rule.sends_left = f->number - count;
		if (sent)
			rule.message = *sent;
	}
	HEAP_APPEND(s->rule, s->rules, s->rule_cap, rule);
}

/* The held messages keep their old due times, so they arrive before everything that is still in flight. */
static void end_rule(struct single_faults *s, struct link *link, size_t place)
{
	struct single_rule *rule = &s->rule[place];
	for (size_t i = 0; i < rule->held_n; i++)
		link_put(link, &rule->held[i]);
	free(rule->held);
	memmove(rule, rule + 1, (--s->rules - place) * sizeof *rule);
}

static bool is_ended_by(const struct single_faults *s, const struct single_rule *rule, const struct fault *f)
{
	if (f->kind == FAULT_HEAL || rule->fault.kind != FAULT_HOLD || !rule->message.msg)
		return fault_cancels(f, &rule->fault);
	if (!f->number)
		return matches(f, &rule->message);
	uint32_t count;
	const struct link_item *sent = find_sent(s, f, &count);
	return sent && sent->msg == rule->message.msg;
}

static void end_rules(struct single_faults *s, struct link *link, const struct fault *f)
{
	for (size_t i = 0; i < s->rules;)
		if (is_ended_by(s, &s->rule[i], f))
			end_rule(s, link, i);
		else
			i++;
}

static bool redeliver(const struct single_faults *s, struct link *link, int64_t now_ns, const struct fault *f)
{
	uint32_t count;
	const struct link_item *sent = find_sent(s, f, &count);
	if (!sent)
		return false;
	struct link_item copy = *sent;
	copy.due_ns = now_ns;
	copy.doubled = copy.redelivered = true;
	link_put(link, &copy);
	return true;
}

/* The messages that a fault names: the one with number `msg`, or for 0, all that match. */
struct choice {
	const struct fault *fault;
	uint64_t msg;
};

static bool is_chosen(const void *ctx, const struct link_item *item)
{
	const struct choice *c = ctx;
	return c->msg ? item->msg == c->msg : matches(c->fault, item);
}

static bool is_chosen_and_parked(const void *ctx, const struct link_item *item)
{
	return is_chosen(ctx, item) && link_is_parked(item);
}

/* With `only_held`, a hold stays if its message has not arrived yet. */
static void end_holds(struct single_faults *s, struct link *link, const struct choice *c, bool only_held)
{
	for (size_t i = 0; i < s->rules;) {
		const struct single_rule *rule = &s->rule[i];
		if (rule->fault.kind == FAULT_HOLD && rule->message.msg && is_chosen(c, &rule->message) &&
		    (rule->held_n > 0 || !only_held))
			end_rule(s, link, i);
		else
			i++;
	}
}

/* Puts the messages of a lasting hold back on the link. The chosen ones pass it, and the others are held again. */
static void let_through(struct single_rule *rule, struct link *link, const struct choice *c)
{
	for (size_t i = 0; i < rule->held_n; i++) {
		rule->held[i].expedited |= is_chosen(c, &rule->held[i]);
		link_put(link, &rule->held[i]);
	}
	rule->held_n = 0;
}

/* For a fault that names messages which the lasting holds may have. */
static void open_lasting_holds(struct single_faults *s, struct link *link, const struct fault *f)
{
	for (size_t i = 0; i < s->rules; i++) {
		if (s->rule[i].fault.kind != FAULT_HOLD_EVERY)
			continue;
		uint32_t count;
		const struct link_item *sent = f->number ? find_sent(s, f, &count) : NULL;
		if (sent || !f->number)
			let_through(&s->rule[i], link, &(struct choice){ f, sent ? sent->msg : 0 });
	}
}

static bool deliver(struct single_faults *s, struct link *link, int64_t now_ns, const struct fault *f)
{
	uint32_t count;
	const struct link_item *sent = find_sent(s, f, &count);
	if (!sent)
		return false;
	struct choice choice = { f, f->number ? sent->msg : 0 };
	end_holds(s, link, &choice, false);
	return link_expedite(link, now_ns, is_chosen, &choice) > 0;
}

/* A message that is held or parked has no arrival at which it could be lost, so it gets one now. */
static void lose(struct single_faults *s, struct link *link, int64_t now_ns, const struct fault *f)
{
	add_rule(s, f);
	struct choice choice = { f, s->rule[s->rules - 1].message.msg };
	if (!choice.msg)
		return;
	end_holds(s, link, &choice, true);
	link_expedite(link, now_ns, is_chosen_and_parked, &choice);
}

bool single_faults_inject(struct single_faults *s, struct link *link, int64_t now_ns, const struct fault *f)
{
	if (f->kind == FAULT_RELEASE || f->kind == FAULT_HEAL)
		end_rules(s, link, f);
	if (f->kind == FAULT_RELEASE || f->kind == FAULT_DELIVER || (f->kind == FAULT_LOSE && f->number))
		open_lasting_holds(s, link, f);
	switch (f->kind) {
	case FAULT_LOSE: lose(s, link, now_ns, f); return true;
	case FAULT_LOSE_EVERY:
	case FAULT_HOLD_EVERY:
	case FAULT_HOLD: add_rule(s, f); return true;
	case FAULT_DELIVER: return deliver(s, link, now_ns, f);
	case FAULT_REDELIVER: return redeliver(s, link, now_ns, f);
	default: return true;
	}
}

static bool is_behind(const struct single_rule *rule, const struct link *link, const struct link_item *item)
{
	if (!link_rule(link, item->src, item->dst).in_order)
		return false;
	for (const struct link_item *held = rule->held; held < rule->held + rule->held_n; held++)
		if (item->src == held->src && item->dst == held->dst)
			return item->msg > held->msg;
	return false;
}

/* Each message meets every rule, and most rules hold nothing. */
static bool acts_on(const struct single_rule *rule, const struct link *link, const struct link_item *item)
{
	switch (rule->fault.kind) {
	case FAULT_LOSE_EVERY: return matches(&rule->fault, item);
	case FAULT_HOLD_EVERY: return !item->expedited && (matches(&rule->fault, item) || is_behind(rule, link, item));
	default: return rule->message.msg == item->msg || (rule->held_n > 0 && is_behind(rule, link, item));
	}
}

static void hold(struct single_rule *rule, struct link *link, int64_t now_ns, const struct link_item *item)
{
	if (rule->held_n == 0 && rule->fault.mean_ns > 0)
		link_put(link, &(struct link_item){ .kind = ITEM_RELEASE, .due_ns = now_ns + rule->fault.mean_ns,
			.src = item->src, .dst = item->dst, .slot = rule->id });
	HEAP_APPEND(rule->held, rule->held_n, rule->held_cap, *item);
	if (rule->fault.kind != FAULT_HOLD_EVERY || rule->held_n < SINGLE_HELD_MAX)
		return;
	struct fault any_type = { .from = rule->fault.from, .to = rule->fault.to };
	let_through(rule, link, &(struct choice){ &any_type, 0 });
}

enum single_outcome single_faults_arrive(struct single_faults *s, struct link *link, int64_t now_ns,
	const struct link_item *item)
{
	if (item->kind == ITEM_RELEASE) {
		for (size_t i = 0; i < s->rules; i++)
			if (s->rule[i].id == item->slot)
				end_rule(s, link, i);
		return SINGLE_TAKEN;
	}
	for (size_t i = 0; i < s->rules && !item->redelivered; i++) {
		struct single_rule *rule = &s->rule[i];
		if (!acts_on(rule, link, item))
			continue;
		if (rule->fault.kind == FAULT_LOSE || rule->fault.kind == FAULT_LOSE_EVERY)
			return SINGLE_LOST;
		hold(rule, link, now_ns, item);
		return SINGLE_TAKEN;
	}
	return SINGLE_PASSES;
}

void single_faults_move_texts(struct single_faults *s, struct arena *arena)
{
	s->sent_n = 0;
	for (size_t i = 0; i < s->rules; i++) {
		link_items_move_texts(&s->rule[i].message, 1, arena);
		link_items_move_texts(s->rule[i].held, s->rule[i].held_n, arena);
	}
}

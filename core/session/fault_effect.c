#include "fault_effect.h"

#include "fabric/traitor.h"
#include "judge/play/live/request_examples.h"
#include "scenario/run_command.h"
#include "trace/message_fault.h"
#include "session_state.h"

static bool has_timer(const struct run_state *s, const char *word, int node, struct err *why)
{
	struct pending_timers timers;
	struct buf names = BUF_EMPTY;
	pending_timers_find(&timers, s, node, word);
	if (timers.n > 0)
		return true;
	pending_timers_find(&timers, s, node, "");
	for (int i = 0; i < timers.n; i++)
		buf_printf(&names, "%s%s", i ? ", " : "", timers.word[i]);
	if (timers.n > 0)
		err_set(why, "%s has no timer \"%s\", only %s", lane_name(s->lanes, node), word, buf_cstr(&names));
	else
		err_set(why, "%s has not set one of dlab's timers", lane_name(s->lanes, node));
	buf_done(&names);
	return false;
}

static bool changes_node(const struct run_state *s, const struct fault *f, int node, struct err *why)
{
	enum life life = run_state_life(s, node);
	const struct local_clock *clock = &s->now->clock[node];
	const char *name = lane_name(s->lanes, node);
	if (life == LIFE_DOWN && (f->kind == FAULT_KILL || f->kind == FAULT_PAUSE || f->kind == FAULT_RESUME))
		err_set(why, "%s is already down; `start %s` starts it", name, name);
	else if (life == LIFE_DOWN && f->kind == FAULT_FIRE)
		err_set(why, "%s is down, and has no timers; `start %s` starts it", name, name);
	else if (f->kind == FAULT_MANUAL && !f->number == !(s->now->manual & lane_bit(node)))
		err_set(why, "manual mode is already %s", f->number ? "on; `manual off` ends it" : "off");
	else if (f->kind == FAULT_SLOW && f->mean_ns == s->now->slow_ns[node])
		err_set(why, f->mean_ns ? "%s already has this speed" : "%s is not slow", name);
	else if (life == LIFE_PAUSED && (f->kind == FAULT_PAUSE || f->kind == FAULT_START || f->kind == FAULT_FIRE))
		err_set(why, "%s is paused; `resume %s` continues it", name, name);
	else if (life == LIFE_UP && (f->kind == FAULT_START || f->kind == FAULT_RESUME))
		err_set(why, "%s is already running; `%s %s` stops it", name, f->kind == FAULT_START ? "crash" : "pause", name);
	else if ((f->kind == FAULT_JUMP && !f->offset_ns) || (f->kind == FAULT_DRIFT && f->drift_ppm == clock->drift_ppm) ||
		(f->kind == FAULT_SKEW && !clock->drift_ppm && f->offset_ns == local_clock_skew(clock, s->now->t_ns)))
		err_set(why, "%s's clock already has this setting", name);
	else
		return f->kind != FAULT_FIRE || has_timer(s, f->type, node, why);
	return false;
}

/* Whether one of the fault's links has, or lacks, a fault of this kind. */
static bool any_link(const struct run_state *s, const struct fault *f, int kind, bool has)
{
	for (int to = 0; to < s->lanes->nodes + SERVICES; to++) {
		lane_set senders = has ? moment_links(s->now, kind)[to] : ~moment_links(s->now, kind)[to];
		if ((f->to & lane_bit(to)) && (f->from & senders & ~lane_bit(to)))
			return true;
	}
	return false;
}

/* As run_state_previous. */
static bool previous_fault(const struct run_state *s, uint64_t *seq, struct fault out[2])
{
	const struct event *e = run_state_previous(s, EVENT_FAULT, seq);
	return e && event_faults(s->lanes, e, out);
}

static bool overlaps(const struct fault *a, const struct fault *b)
{
	lane_set from = a->from & b->from, to = a->to & b->to;
	return from && to && lane_set_count(from | to) > 1;
}

static bool covers(const struct fault *a, const struct fault *b)
{
	return !(b->from & ~a->from) && !(b->to & ~a->to);
}

static bool repeats_setting(const struct moment *m, const struct fault *f)
{
	for (int i = m->settings; fault_has(f->kind, FAULT_LASTS) && i-- > 0;)
		if (m->setting[i].kind == f->kind && overlaps(&m->setting[i], f) && strcmp(m->setting[i].type, f->type) == 0)
			return covers(&m->setting[i], f) && fault_values_equal(&m->setting[i], f);
	return false;
}

static bool may_be_held(const struct run_state *s, const struct fault *release)
{
	struct fault old[2];
	uint64_t seq = 0;
	for (const struct fault *f = s->now->setting; f < s->now->setting + s->now->settings; f++)
		if (fault_cancels(release, f) || (f->kind == FAULT_HOLD_EVERY && overlaps(f, release)))
			return true;
	while (previous_fault(s, &seq, old)) {
		if (old->kind == FAULT_RELEASE && covers(old, release) && !*old->type && !old->number)
			return false;
		if (old->kind == FAULT_HOLD && overlaps(old, release))
			return true;
	}
	return seq != 0;
}

static bool may_have_been_sent(const struct run_state *s, const struct fault *f)
{
	uint64_t seq = 0;
	int lanes = s->lanes->nodes + SERVICES;
	for (const struct event *e; (e = run_state_previous(s, EVENT_SEND, &seq));)
		if (e->src >= 0 && e->src < lanes && e->dst >= 0 && e->dst < lanes &&
			fault_matches_message(f, e->src, e->dst, e->text))
			return true;
	return seq != 0;
}

static bool has_slow_node(const struct run_state *s)
{
	for (int node = 0; node < s->lanes->nodes; node++)
		if (s->now->slow_ns[node])
			return true;
	return false;
}

/* NULL if the fault may have an effect. */
static const char *why_links_stay(const struct run_state *s, const struct fault *f)
{
	if (f->kind != FAULT_HEAL && !overlaps(f, f))
		return "a link needs two different nodes";
	switch (f->kind) {
	case FAULT_HEAL:
		if (!moment_links_are_whole(s->now) || s->now->needs_heal)
			return NULL;
		return has_slow_node(s) ? "the network has no faults; `slow all off` makes the nodes fast again" :
			"the network has no faults; `restart` and `resume` bring back a node";
	case FAULT_CUT: return any_link(s, f, FAULT_CUT, false) ? NULL :
		"these links are already cut; `heal` restores them";
	case FAULT_UNCUT: return any_link(s, f, FAULT_CUT, true) ? NULL : "these links are not cut";
	case FAULT_RELEASE: return may_be_held(s, f) ? NULL : "no message is held on these links";
	case FAULT_DELIVER: return pending_message_matches(s, f) ? NULL : "no such message is in flight";
	case FAULT_REDELIVER: return may_have_been_sent(s, f) ? NULL : "no such message has been sent on these links";
	default: return repeats_setting(s->now, f) ? "these links already have this setting; `heal` removes it" : NULL;
	}
}

/* Adds the types of the recent messages to the keys of `types`, the latest first. */
static void collect_types(const struct run_state *s, json_t *types)
{
	uint64_t seq = 0;
	for (const struct event *e; (e = run_state_previous(s, EVENT_SEND, &seq));) {
		struct slice type = message_field(e->text, "type");
		if (type.n > 2 && e->src >= 0 && !lane_is_client(s->lanes, e->src))
			member_set(types, (struct slice){ type.s + 1, type.n - 2 }, json_true());
	}
}

bool fault_awaits_unknown_type(const struct run_state *s, struct slice line, struct err *why)
{
	struct fault f[RUN_FAULTS_MAX];
	struct buf known = BUF_EMPTY;
	const char *type;
	if (run_fault_parse(s->lanes, line, f, why) < 1 || !fault_is_of_links(f->kind) || !*f->type)
		return false;
	json_t *types = json_object(), *value;
	collect_types(s, types);
	json_object_foreach(types, type, value)
		buf_printf(&known, "%s%s", known.n ? ", " : ", only ", type);
	bool unknown = !json_object_get(types, f->type);
	err_set(why, "no node has sent \"%s\" so far%s", f->type, buf_cstr(&known));
	json_decref(types);
	buf_done(&known);
	return unknown;
}

bool faults_have_effect(const struct run_state *s, const struct fault *faults, int n, struct err *why)
{
	if (faults_are_void(s->lanes, faults, n, why))
		return false;
	for (const struct fault *f = faults; f < faults + n; f++) {
		const char *reason = fault_is_of_links(f->kind) ? why_links_stay(s, f) : "the command names no node";
		if (!reason)
			return true;
		err_set(why, "%s", reason);
		for (int node = 0; !fault_is_of_links(f->kind) && node < s->lanes->nodes; node++)
			if ((f->from & lane_bit(node)) && changes_node(s, f, node, why))
				return true;
	}
	return false;
}

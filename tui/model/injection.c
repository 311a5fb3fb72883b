#include "injection.h"

#include <stdio.h>

#include "judge/folder/server_lab.h"
#include "judge/lab/calls.h"
#include "judge/play/live/request_examples.h"
#include "learner/catalogue/catalogue.h"
#include "scenario/run_command.h"
#include "scenario/scenario.h"
#include "session/fault_effect.h"
#include "session/typed_command.h"
#include "own_code.h"

enum { RECORDING_LAG_MS = 1500 };

static bool is_on_sim(struct dash *d)
{
	return strcmp(source_meta(d->source, STORE_FABRIC), "sim") == 0;
}

bool inject_is_possible(struct dash *d)
{
	bool recorded_demo = d->narration.say && !d->demo;
	return d->source && d->verbs.send && (d->live || (d->verbs.fork && is_on_sim(d) && !recorded_demo));
}

bool inject_has_exact_times(const struct dash *d)
{
	return dash_is_judged_by_twin(d) && d->demo->line[SETTING_CLIENTS] && !d->demo->clients;
}

static const struct event *event_at(void *source, uint64_t seq)
{
	return source_at(source, seq);
}

struct run_state inject_state(struct dash *d)
{
	struct source *s = d->source;
	const struct lab *lab = d->demo && d->demo->lab ? registry_find(d->demo->lab) :
		run_state_lab(source_meta(s, STORE_LAB), source_meta(s, STORE_OPTIONS));
	bool free_play = strcmp(source_meta(s, STORE_LAB), "free") == 0;
	bool sockets = free_play ? strcmp(source_meta(s, STORE_TEST), "sockets") == 0 : lab && lab->kind == LAB_SOCKETS;
	return (struct run_state){ .lanes = source_lanes(s), .lab = lab, .demo = d->demo, .sockets = sockets,
		.now = d->live && !is_on_sim(d) ? &d->survey.now : dash_moment(d), .event = event_at, .ctx = s,
		.fabric = source_meta(s, STORE_FABRIC), .disks = *source_meta(s, STORE_DISK),
		.servers = lab_has_servers(lab), .options = source_meta(s, STORE_OPTIONS) };
}

/* A request that the lab does not declare is still sent, because the node may know it. */
static void warn_of_unknown_request(struct dash *d, const char *line)
{
	struct run_state state = inject_state(d);
	struct slice rest = slice_of(line), first = line_take_word(&rest);
	bool is_request = run_is_send(first) || lane_find(state.lanes, first) >= 0;
	if (!is_request || !rest.n || !state.lab || state.sockets)
		return;
	if (run_is_send(first))
		line_take_word(&rest);
	struct slice word = line_take_word(&rest);
	if (word.s[0] == '{' || call_asked(state.lab, word))
		return;
	char typed[PROMPT_MAX];
	snprintf(typed, sizeof typed, "%.*s", SLICE_ARG(word));
	struct nearest near = { .word = typed };
	json_t *examples = request_examples(&state), *example;
	const char *type;
	json_object_foreach(examples, type, example)
		nearest_offer(&near, type);
	if (!json_get(examples, typed))
		dash_say(d, true, "sent, but %s has no request \"%s\"; %s%s%sm lists its requests", state.lab->id, typed,
			near.best ? "did you mean " : "", near.best ? near.best : "", near.best ? "? " : "");
	json_decref(examples);
}

/* The fault stays armed, because a node may send that type later. */
static void warn_of_unknown_message(struct dash *d, const char *line)
{
	struct run_state state = inject_state(d);
	struct err why;
	if (fault_awaits_unknown_type(&state, slice_of(line), &why))
		dash_say(d, false, "%s is waiting: %s", line, why.text);
}

static bool awaits_message(struct dash *d, const char *line)
{
	struct fault f[RUN_FAULTS_MAX];
	struct err not_a_fault;
	return run_fault_parse(source_lanes(d->source), slice_of(line), f, &not_a_fault) > 0 && !f->number &&
		(f->kind == FAULT_LOSE || f->kind == FAULT_HOLD);
}

static void send_line(struct dash *d, const char *line)
{
	struct err e = { "" };
	if (!d->verbs.send || own_code_allow(d, line, &e) != 0 || d->verbs.send(d->verbs.ctx, line, &e) != 0) {
		dash_say(d, true, "%s", *e.text ? e.text : "this run does not accept commands");
		return;
	}
	d->injected_ns = clock_ns();
	bool waits = awaits_message(d, line);
	dash_say(d, false, "%s%s", line, waits ? " is waiting for its message" : "");
	d->message_is_echo = !waits;
	warn_of_unknown_request(d, line);
	warn_of_unknown_message(d, line);
}

/* A demo opens its branch itself. */
void inject_unchecked(struct dash *d, const char *line)
{
	bool can_fork = is_on_sim(d) && d->verbs.fork;
	bool past = d->at < source_count(d->source) && !d->follow && !d->playing;
	if (d->narration.say || (d->live && !(past && can_fork))) {
		send_line(d, line);
	} else if (!can_fork) {
		dash_say(d, true, "this run has ended, and only sim runs can be forked");
	} else {
		snprintf(d->pending, sizeof d->pending, "%s", line);
		dash_say(d, false, "Fork the run at %.3f s and run \"%s\"? Enter forks, Esc cancels.",
			(double)d->t_ns / 1e9, line);
		d->prompt = PROMPT_SURE;
	}
}

/* Before its nodes have started, or in real time just after a command, a run is ahead of what the dashboard knows. */
static bool state_may_be_stale(struct dash *d, const struct run_state *s)
{
	return s->now->seq < (uint64_t)s->lanes->nodes ||
		(!is_on_sim(d) && clock_ns() - d->injected_ns < RECORDING_LAG_MS * NS_PER_MS);
}

void inject(struct dash *d, const char *line)
{
	struct run_state state = inject_state(d);
	struct buf text = BUF_EMPTY;
	struct err why = { "" };
	enum typed_result result = typed_command_translate(&state, slice_of(line), &text, &why);
	if (d->code)
		d->code->typed = line;
	if (result == TYPED_INVALID)
		dash_say(d, true, "%s", why.text);
	else if (result == TYPED_NO_EFFECT && inject_is_possible(d) && !state_may_be_stale(d, &state))
		dash_say(d, true, "no change: %s", why.text);
	else if (text.n >= sizeof d->pending && !d->live)
		dash_say(d, true, "this command is too long to begin a fork; use :fork first");
	else
		inject_unchecked(d, buf_cstr(&text));
	if (d->code)
		d->code->typed = NULL;
	buf_done(&text);
}

void inject_into_fork(struct dash *d, const char *line)
{
	struct err e = { "" };
	if (d->verbs.fork(d->verbs.ctx, d, d->t_ns, &e) != 0)
		dash_say(d, true, "%s", e.text);
	else
		send_line(d, line);
}

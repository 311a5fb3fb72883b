#include "saved_run.h"

#include "base/buf_take.h"
#include "judge/lab/calls.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/warning.h"
#include "scenario/node_settings.h"
#include "scenario/run_command.h"
#include "scenario/scenario_variables.h"
#include "live_command.h"
#include "monitor.h"

/* A lie alone does not count, because a test without requests would pass on every node. */
static bool is_own_step(const struct scenario_action *a)
{
	struct slice rest = slice_of(a->text), word = line_take_word(&rest);
	const struct typed_verb *verb = typed_verb_find(word);
	int kind = fault_kind_find(verb ? slice_of(verb->means) : word);
	if (a->kind != ACTION_FAULT)
		return a->kind == ACTION_SEND || a->kind == ACTION_REQUEST;
	return slice_is(word, "load") || kind == FAULT_FIRE || kind == FAULT_DELIVER || kind == FAULT_MANUAL;
}

bool scenario_is_saved_run(const struct scenario *s)
{
	if (s->line[SETTING_CLIENTS])
		return s->clients == 0;
	for (size_t i = 0; i < s->actions_n; i++)
		if (is_own_step(&s->actions[i]))
			return !s->rate && !s->duration_ms;
	return false;
}

/* --- making the test --- */

static int check_scenario(const struct scenario *s, const struct lab *lab, struct err *e)
{
	if (!lab->live || s->sockets != (lab->kind == LAB_SOCKETS))
		return scenario_error(s, s->line[SETTING_LAB], e, "the lab %s checks no rule outside its own tests, so a test "
			"cannot have its own requests or manual steps", lab->id);
	if (s->from)
		return scenario_error(s, s->line[SETTING_FROM], e,
			"a fork of a test cannot be a test; play it with `dlab demo`");
	if (s->rate || s->duration_ms)
		return scenario_error(s, s->line[s->rate ? SETTING_RATE : SETTING_DURATION], e,
			"this setting is for the lab's clients, but the scenario has none");
	for (const struct scenario_action *a = s->actions; a < s->actions + s->actions_n; a++)
		if (a->kind == ACTION_WAIT || a->kind == ACTION_EXPECT)
			return scenario_error(s, a->line, e, "a test with its own requests cannot have conditions, because a "
				"correct node need not satisfy them. Use `go`, or play the file with `dlab demo` and save that run");
	return 0;
}

static const char *config_of(struct scenario *s)
{
	json_t *config = json_object();
	struct buf text = BUF_EMPTY;
	(void)node_settings_parse(config, slice_of(s->set), &(struct err){ "" }); /* the parser has checked them */
	json_print(&text, config);
	const char *kept = buf_take(&s->arena, &text).s;
	json_decref(config);
	return kept;
}

int saved_run_prepare(struct scenario *s, const struct lab *lab, struct test *test, struct err *e)
{
	*test = (struct test){ .needs = MAY_MISS, .limit_ms = LAB_LIMIT_MS, .config = s->set ? config_of(s) : NULL,
		.etcd = lab->tests[0].etcd };
	if (s->latency_ms >= 0) /* a network that is all zero would be the usual one */
		test->network.mean_ns = s->latency_ms ? s->latency_ms * NS_PER_MS : 1;
	for (const struct scenario_action *a = s->actions; a < s->actions + s->actions_n; a++)
		test->limit_ms += a->kind == ACTION_REQUEST ? RUN_REQUEST_MS : a->ns / NS_PER_MS + 1;
	return check_scenario(s, lab, e);
}

/* --- playing it --- */

static void execute(struct live_commands *c, const struct scenario *s, const struct scenario_action *a)
{
	struct play *p = c->play;
	struct run_state state = live_state(c);
	struct roles roles = run_state_roles(&state);
	struct buf typed = BUF_EMPTY, full = BUF_EMPTY;
	struct live_effect effect = { 0 };
	struct err e = { "" };
	variables_expand(&typed, &(struct variables){ 0 }, &s->lanes, a->text);
	struct slice rest = buf_as_slice(&typed);
	bool is_fault = a->kind == ACTION_FAULT && !run_is_live_only(line_take_word(&rest));
	int rc = is_fault ? fault_command_expand(&full, &roles, buf_as_slice(&typed), &e) : 0;
	struct slice line = arena_copy(&p->arena, buf_as_slice(is_fault ? &full : &typed));
	buf_done(&typed);
	buf_done(&full);
	if (rc != 0) /* on another node than the saved one, no node may have the role now */
		play_note(p, "line %d of the scenario is skipped: %s", a->line, e.text);
	else if (live_execute(c, line, &effect, &e) != 0)
		play_cannot_run(p, play_text(p, "line %d of the scenario: %s", a->line, e.text));
	live_await(p, &effect);
}

/* A node that does nothing breaks no safety rule. */
static void need_some_success(struct play *p)
{
	const struct op *unsupported = NULL;
	FOR_OPS(op, p, NULL) {
		if (op->status == OP_OK)
			return;
		if (op->status == OP_FAILED && op->code == ERROR_NOT_SUPPORTED && call_asked(p->lab, slice_of(op->f)))
			unsupported = op;
	}
	if (unsupported)
		play_need_answer(p, unsupported);
	if (history_count(p->history) > 0)
		play_warn(p, "none of the scenario's requests succeeded, so this pass shows little");
}

void saved_run_play_steps(struct play *p, const struct scenario *s)
{
	struct live_commands *c = arena_zero(&p->arena, sizeof *c);
	c->play = p;
	for (const struct scenario_action *a = s->actions; a < s->actions + s->actions_n; a++) {
		if (a->kind == ACTION_GO || a->kind == ACTION_HOLD)
			live_go(p, a->ns);
		else
			execute(c, s, a);
		monitor_judge_if_due(p);
	}
	play_pump(p, play_now(p));
	monitor_judge(p);
}

void saved_run_play(struct play *p, const struct scenario *s)
{
	const struct lab *lab = run_state_lab(p->lab->id, p->spec->options); /* the play's own has only this test */
	monitor_begin(p, lab, MONITOR_FAILS);
	p->on_finding = monitor_excuse_finding;
	saved_run_play_steps(p, s);
	need_some_success(p);
}

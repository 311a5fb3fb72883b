#include "scenario.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "base/array.h"
#include "base/text.h"
#include "base/workspace.h"
#include "node_names.h"
#include "run_command.h"
#include "scenario_parts.h"
#include "scenario_syntax.h"
#include "scenario_variables.h"

enum { TIMEOUT_MS = 30000, COMMAND_MAX = 1 << 16 };

struct parser {
	struct scenario *s;
	const json_t *node_names; /* by lab */
	int line, load_line;
	size_t steps_cap, actions_cap;
	struct variables bound; /* by the conditions so far, with placeholder nodes */
	struct buf expanded;
};

int scenario_error(const struct scenario *s, int line, struct err *e, const char *fmt, ...)
{
	struct buf raw = BUF_EMPTY, safe = BUF_EMPTY;
	int version_line = s->line[SETTING_SCENARIO] ? s->line[SETTING_SCENARIO] : 1;
	va_list ap;
	buf_printf(&raw, "%s:%d: ", s->path, line ? line : version_line);
	va_start(ap, fmt);
	buf_vprintf(&raw, fmt, ap);
	va_end(ap);
	text_add(&safe, buf_as_slice(&raw), SIZE_MAX, false);
	err_set(e, "%s", buf_cstr(&safe));
	buf_done(&raw);
	buf_done(&safe);
	return -1;
}

struct scenario scenario_without_twin(const struct scenario *s, struct arena *a)
{
	struct scenario copy = *s;
	copy.twin = NULL;
	copy.steps = arena_zero(a, s->steps_n * sizeof *s->steps);
	copy.marks = arena_zero(a, (s->marks_n + 1) * sizeof *s->marks);
	copy.steps_n = 0;
	for (size_t i = 0; i < s->steps_n; i++) {
		if (!s->steps[i].sides || i == 0)
			copy.steps[copy.steps_n++] = s->steps[i];
		struct scenario_step *step = &copy.steps[copy.steps_n - 1];
		step->end = s->steps[i].end;
		step->question = step->question ? step->question : s->steps[i].question;
		for (size_t m = 0; m < s->marks_n; m++)
			if (s->marks[m].step == i) {
				copy.marks[m] = s->marks[m];
				copy.marks[m].step = copy.steps_n - 1;
			}
	}
	return copy;
}

void scenario_print_option(struct buf *b, const char *path)
{
	struct buf quoted = BUF_EMPTY;
	char *words[] = { xstrdup(path), NULL };
	command_print(&quoted, words);
	buf_printf(b, " --scenario%s", buf_cstr(&quoted) + strlen(" --"));
	buf_done(&quoted);
	free(words[0]);
}

/* Leaves the result in p->expanded. */
static int expand(struct parser *p, const char *text, struct err *e)
{
	p->expanded.n = 0;
	char unbound = variables_expand(&p->expanded, &p->bound, &p->s->lanes, text);
	return !unbound ? 0 : err_set(e, "$%c stands for no node here. `wait leader` sets $A, $B, ... and $R; "
		"`wait new leader` sets $N and $M; $$ is a dollar sign", unbound);
}

/* --- steps --- */

static struct scenario_step *last_step(const struct parser *p)
{
	return &p->s->steps[p->s->steps_n - 1];
}

static void add_action(struct parser *p, const struct scenario_action *a)
{
	struct scenario *s = p->s;
	ARENA_APPEND(&s->arena, s->actions, s->actions_n, p->actions_cap, *a);
	last_step(p)->end = s->actions_n;
}

/* A step in which no time passes would never be shown. */
static void finish_step(struct parser *p)
{
	for (size_t i = last_step(p)->first; i < last_step(p)->end; i++) {
		enum scenario_action_kind kind = p->s->actions[i].kind;
		if (kind != ACTION_FAULT && kind != ACTION_SEND && kind != ACTION_EXPECT)
			return;
	}
	add_action(p, &(struct scenario_action){ .kind = ACTION_HOLD, .line = p->line, .text = "wait 0ms" });
}

static void begin_step(struct parser *p, const char *caption)
{
	struct scenario *s = p->s;
	const char *view = s->steps_n ? last_step(p)->view : NULL, *sides = s->steps_n ? last_step(p)->sides : NULL;
	struct label_lists labels = s->steps_n ? last_step(p)->labels : (struct label_lists){ 0 };
	if (s->steps_n)
		finish_step(p);
	ARENA_APPEND(&s->arena, s->steps, s->steps_n, p->steps_cap, (struct scenario_step){ .caption = caption, .note = "",
		.timeout_ms = TIMEOUT_MS, .view = view, .labels = labels, .sides = sides, .first = s->actions_n,
		.end = s->actions_n });
}

static bool key_is(struct slice key, const char *name)
{
	return key.n == strlen(name) && strncasecmp(key.s, name, key.n) == 0;
}

static bool is_step_key(struct slice key)
{
	return key_is(key, "caption") || key_is(key, "note") || key_is(key, "question") || key_is(key, "timeout") ||
		key_is(key, "view") || key_is(key, "messages") || key_is(key, "cells") || key_is(key, "timers") ||
		key_is(key, "goal") || key_is(key, "hint") || key_is(key, "sides") || mark_kind_of(key) >= 0;
}

static int parse_view(struct parser *p, struct slice value, struct err *e)
{
	static const char *const views[] = { "cluster", "flow", "timeline", "logs", "operations", "network", "plot" };
	for (size_t i = 0; i < ARRAY_LEN(views); i++)
		if (key_is(value, views[i])) {
			last_step(p)->view = views[i];
			return 0;
		}
	return err_set(e, "there is no view \"%.*s\": cluster, flow, timeline, logs, operations, network or plot",
		QUOTED(value));
}

static int parse_sides(struct parser *p, struct slice value, struct err *e)
{
	last_step(p)->sides = key_is(value, "off") ? NULL : arena_copy(&p->s->arena, value).s;
	if (!p->s->twin)
		return err_set(e, "sides needs the setting `twin:`");
	return !last_step(p)->sides || (strchr(last_step(p)->sides, '|') && value.n <= SCENARIO_TEXT_MAX) ? 0 :
		err_set(e, "expected off, or two short names, as in `sides: without the fix | with the fix`");
}

static int parse_labels(struct parser *p, struct slice key, struct slice value, struct err *e)
{
	struct label_lists *lists = &last_step(p)->labels;
	const char **list = key_is(key, "messages") ? &lists->messages : key_is(key, "cells") ? &lists->cells :
		&lists->timers;
	if (list != &lists->messages && !lists->messages)
		return err_set(e, "%.*s needs an earlier `messages:`", QUOTED(key));
	if (value.n > SCENARIO_TEXT_MAX)
		return err_set(e, "the list is longer than %d bytes", SCENARIO_TEXT_MAX);
	*list = key_is(value, "off") ? NULL : arena_copy(&p->s->arena, value).s;
	return label_list_check(value, e);
}

static int parse_step_text(struct parser *p, struct slice key, struct slice value, struct err *e)
{
	const char *before = key_is(key, "note") ? last_step(p)->note : "";
	const char *text = arena_printf(&p->s->arena, "%s%s%.*s", before, *before ? " " : "", SLICE_ARG(value));
	if (!value.n)
		return err_set(e, "%.*s needs a text", QUOTED(key));
	if (strlen(text) > SCENARIO_TEXT_MAX)
		return err_set(e, "the %.*s is longer than %d bytes", QUOTED(key), SCENARIO_TEXT_MAX);
	if (key_is(key, "caption"))
		begin_step(p, text);
	else if (key_is(key, "note"))
		last_step(p)->note = text;
	else if (last_step(p)->question || last_step(p)->end > last_step(p)->first)
		return err_set(e, "a step has one question, before its commands; begin a new step with `caption:`");
	else
		last_step(p)->question = text;
	return expand(p, text, e);
}

/* Without the dashboard, a goal is shown as its step's question. */
static int parse_puzzle_text(struct parser *p, struct slice key, struct slice value, struct err *e)
{
	struct scenario *s = p->s;
	bool is_goal = key_is(key, "goal");
	if (is_goal && (s->goal || !s->lab))
		return err_set(e, "a puzzle has one goal, and a `lab:` whose rules decide whether it is reached");
	if (!is_goal && (!s->goal || s->goal_step != s->steps_n - 1))
		return err_set(e, "a hint follows the `goal:` of its step");
	if (!value.n || value.n > SCENARIO_TEXT_MAX / 2)
		return err_set(e, "%.*s needs a text of at most %d bytes", QUOTED(key), SCENARIO_TEXT_MAX / 2);
	const char *text = arena_copy(&s->arena, value).s;
	if (!is_goal) {
		s->hint = text;
		return expand(p, text, e);
	}
	s->goal = text;
	s->goal_step = s->steps_n - 1;
	s->hint = "This puzzle has none.";
	return parse_step_text(p, SLICE("question"), slice_of(arena_printf(&s->arena, "Goal: %s", text)), e);
}

/* From the settings so far. */
static int set_lanes(struct parser *p, struct err *e)
{
	struct scenario *s = p->s;
	const char *names = s->lab ? json_get_string(p->node_names, s->lab, nullptr) : nullptr;
	if (s->line[SETTING_NODES] && node_names_check_size(names, s->nodes, e) != 0)
		return -1;
	node_names_init_lanes(&s->lanes, names, (int)s->nodes, (int)s->first);
	s->nodes = s->lanes.nodes;
	if (s->lab && strcmp(s->lab, "etcd") == 0)
		lanes_use_etcd(&s->lanes);
	return 0;
}

static int parse_key(struct parser *p, struct slice key, struct slice value, struct err *e)
{
	struct scenario *s = p->s;
	int setting = setting_find(key);
	if (setting >= 0 && s->steps_n)
		return err_set(e, "%.*s is a setting, and settings come before the first step", QUOTED(key));
	if (setting >= 0) {
		int rc = setting_parse(s, (enum scenario_setting)setting, value, e);
		s->line[setting] = p->line;
		return rc == 0 ? set_lanes(p, e) : rc;
	}
	if (!is_step_key(key))
		return err_set(e, "there is no key \"%.*s\"; `dlab guide scenarios` lists them", QUOTED(key));
	if (!s->steps_n && !key_is(key, "caption"))
		return err_set(e, "%.*s belongs to a step; begin one with `caption:`", QUOTED(key));
	if (mark_kind_of(key) >= 0)
		return mark_parse(s, (enum scenario_mark_kind)mark_kind_of(key), value, e) != 0 ? -1 :
			expand(p, arena_copy(&s->arena, value).s, e);
	if (key_is(key, "goal") || key_is(key, "hint"))
		return parse_puzzle_text(p, key, value, e);
	if (key_is(key, "timeout"))
		return syntax_duration(syntax_strip_comment(value), &last_step(p)->timeout_ms, e);
	if (key_is(key, "sides"))
		return parse_sides(p, value, e);
	if (key_is(key, "view"))
		return parse_view(p, syntax_strip_comment(value), e);
	if (key_is(key, "messages") || key_is(key, "cells") || key_is(key, "timers"))
		return parse_labels(p, key, value, e);
	return parse_step_text(p, key, value, e);
}

/* --- actions --- */

static int parse_condition(struct parser *p, struct slice text, struct condition *c, struct err *e)
{
	const struct lanes *l = &p->s->lanes;
	struct slice rest = text;
	bool of_twin = slice_is(line_take_word(&rest), "twin");
	if (of_twin && !p->s->twin)
		return err_set(e, "this condition needs the setting `twin:`");
	if (syntax_condition(&p->s->arena, of_twin ? rest : text, c, e) != 0)
		return -1;
	c->of_twin = of_twin;
	if (c->nodes && !variables_nodes(&p->bound, l, c->nodes))
		return err_set(e, "expected \"all\" or nodes (%s), but found \"%.40s\"", lanes_node_list(l).s, c->nodes);
	bool second = c->kind == CONDITION_NEW_LEADER || c->kind == CONDITION_TWO_LEADERS;
	if (second && !variable_get(&p->bound, 'A'))
		return err_set(e, "this condition needs an earlier `wait leader`");
	if (second && l->nodes < 2)
		return err_set(e, "this condition needs at least two nodes");
	if (c->kind == CONDITION_LEADER && !c->negated)
		variables_bind_leader(&p->bound, l, 0);
	if (second && !c->negated)
		variables_bind_new_leader(&p->bound, l, 1);
	return 0;
}

/* Variables have only placeholders yet, so a line with one may look as if it had no effect. */
static int parse_fault(struct parser *p, struct scenario_action *a, struct err *e)
{
	struct scenario *s = p->s;
	struct roles roles = roles_before_run(&s->lanes, s->lab);
	struct fault faults[RUN_FAULTS_MAX];
	struct err warning;
	if (fault_command_parse(&roles, buf_as_slice(&p->expanded), faults, e) < 0)
		return -1;
	a->fault = memcpy(arena_zero(&s->arena, sizeof *faults), faults, sizeof *faults);
	s->disk |= fault_is_of_disks(faults->kind);
	int rc = strchr(a->text, '$') ? 0 : fault_command_check_effect(&roles, buf_as_slice(&p->expanded), e);
	if (rc > 0 && !s->warning) {
		scenario_error(s, p->line, &warning, "this fault has no effect: %s", e->text);
		s->warning = arena_printf(&s->arena, "%s", warning.text);
	}
	return rc < 0 ? -1 : 0;
}

static int parse_action(struct parser *p, struct slice line, struct scenario_action *a, struct err *e)
{
	static const char *const interactive[] = { "step", "state", "save", "help", "quit", "exit" };
	struct slice word = line_take_word(&line);
	if (expand(p, a->text, e) != 0)
		return -1;
	if (p->expanded.n > COMMAND_MAX)
		return err_set(e, "the line is longer than %d bytes", COMMAND_MAX);
	for (size_t i = 0; i < ARRAY_LEN(interactive); i++)
		if (slice_is(word, interactive[i]))
			return err_set(e, "`%s` works only in `dlab run`; a scenario uses go, wait and expect", interactive[i]);
	if (slice_is(word, "go")) {
		a->kind = ACTION_GO;
		return syntax_go(line, &a->ns, e);
	}
	if (slice_is(word, "wait") && line.n && isdigit((unsigned char)line.s[0])) {
		a->kind = ACTION_HOLD;
		return syntax_duration_ns(line, &a->ns, e);
	}
	if (slice_is(word, "wait") || slice_is(word, "expect")) {
		a->kind = slice_is(word, "wait") ? ACTION_WAIT : ACTION_EXPECT;
		return parse_condition(p, line, &a->condition, e);
	}
	a->kind = run_is_fault(word) ? ACTION_FAULT : run_is_send(word) ? ACTION_SEND : ACTION_REQUEST;
	bool is_time_limit = slice_is(word, "timeout") && line.n && isdigit((unsigned char)line.s[0]);
	bool is_node = lane_is_node(&p->s->lanes, lane_find(&p->s->lanes, word)); /* it may be called "order" */
	if (is_time_limit || (a->kind != ACTION_FAULT && !is_node && (setting_find(word) >= 0 || is_step_key(word))))
		return err_set(e, "a colon is missing after \"%.*s\"", QUOTED(word));
	if (slice_is(word, "load") && !p->load_line)
		p->load_line = p->line;
	if (slice_is(word, "load") && slice_is(line, "on")) /* at the prompt, it would choose a test */
		a->text = "load on " RUN_LOAD_EXAMPLES;
	if (a->kind == ACTION_FAULT && !run_is_live_only(word))
		return parse_fault(p, a, e);
	return run_command_check(&p->s->lanes, buf_as_slice(&p->expanded), p->s->sockets, e);
}

/* --- the file --- */

/* Commands before the first caption form a step whose caption is the title. */
static void begin_untitled_step(struct parser *p)
{
	p->expanded.n = 0;
	for (const char *c = p->s->title; *c; c++)
		buf_add(&p->expanded, *c == '$' ? "$$" : c, *c == '$' ? 2 : 1);
	begin_step(p, arena_copy(&p->s->arena, buf_as_slice(&p->expanded)).s);
}

static int need_version(struct err *e)
{
	return err_set(e, "a scenario file begins with `scenario: %d`", SCENARIO_FORMAT);
}

/* A run has carried out a command only once it has reached a later time. */
static bool follows_command(const struct parser *p)
{
	const struct scenario_step *step = last_step(p);
	enum scenario_action_kind before = step->end > step->first ? p->s->actions[step->end - 1].kind : ACTION_GO;
	return before == ACTION_FAULT || before == ACTION_SEND;
}

static int parse_line(struct parser *p, struct slice line, struct err *e)
{
	struct slice key, value;
	bool keyed = syntax_key_value(line, &key, &value);
	if (!p->s->line[SETTING_SCENARIO] && !(keyed && setting_find(key) == SETTING_SCENARIO))
		return need_version(e);
	if (keyed)
		return parse_key(p, key, value, e);
	line = arena_copy(&p->s->arena, syntax_strip_comment(line));
	struct scenario_action action = { .line = p->line, .text = line.s };
	if (!p->s->steps_n)
		begin_untitled_step(p);
	if (parse_action(p, line, &action, e) != 0)
		return -1;
	if (action.kind == ACTION_EXPECT && follows_command(p))
		add_action(p, &(struct scenario_action){ .kind = ACTION_GO, .line = p->line, .text = "go 1ns", .ns = 1 });
	add_action(p, &action);
	return 0;
}

/* The marked lines after `code:`. */
static int parse_code(struct scenario *s, struct line_reader *reader, struct err *e)
{
	for (struct line_reader next = *reader; code_listing_add(&s->code, &s->arena, syntax_take_raw_line(&next));)
		*reader = next;
	code_listing_dedent(&s->code);
	return s->code.n ? 1 : err_set(e, "the lines after `code:` begin with |, or with -, + or > if they are changed");
}

static int check_twin(struct parser *p, struct err *e)
{
	const struct scenario *s = p->s;
	if (!scenario_is_judged_by_twin(s))
		return 0;
	p->line = p->load_line ? p->load_line : s->line[SETTING_TWIN];
	if (p->load_line)
		return err_set(e, "a puzzle with a twin does not allow load");
	return s->node || s->command ? 0 : err_set(e, "a puzzle with a twin needs a flawed `node:` or `command:`");
}

static int parse_lines(struct parser *p, struct slice text, struct err *e)
{
	struct line_reader reader = { .rest = text };
	int rc;
	do {
		rc = syntax_next_line(&reader, e);
		p->line = reader.number;
		if (rc > 0 && parse_line(p, buf_as_slice(&reader.line), e) != 0)
			rc = -1;
		if (rc > 0 && p->s->line[SETTING_CODE] == p->line)
			rc = parse_code(p->s, &reader, e);
	} while (rc > 0);
	buf_done(&reader.line);
	if (rc < 0)
		return -1;
	if (!p->s->line[SETTING_SCENARIO])
		return need_version(e);
	if (!p->s->steps_n)
		begin_untitled_step(p);
	finish_step(p);
	return check_twin(p, e);
}

struct scenario *scenario_parse(const char *path, struct slice text, const json_t *node_names, struct err *e)
{
	struct scenario *s = xcalloc(1, sizeof *s);
	struct parser p = { .s = s, .node_names = node_names };
	struct err why = { "" };
	arena_init(&s->arena);
	s->path = arena_printf(&s->arena, "%s", path);
	s->source = arena_copy(&s->arena, text).s;
	settings_default(s);
	int rc = parse_lines(&p, text, &why);
	buf_done(&p.expanded);
	if (rc == 0)
		return s;
	scenario_error(s, p.line, e, "%s", why.text);
	scenario_free(s);
	return NULL;
}

void scenario_free(struct scenario *s)
{
	if (s)
		arena_done(&s->arena);
	free(s);
}

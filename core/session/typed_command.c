#include "typed_command.h"

#include <ctype.h>
#include <stdlib.h>

#include "fabric/fabric.h"
#include "judge/play/live/live_lie.h"
#include "judge/play/live/live_workloads.h"
#include "judge/play/live/request_examples.h"
#include "learner/catalogue/catalogue.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"
#include "fault_effect.h"
#include "fault_refusal.h"

bool typed_command_begins(const struct run_state *s, struct slice word)
{
	return typed_verb_find(word) || looks_like_node(word) || slice_is(word, "all") || run_state_is_role(s, word) ||
		lane_is_node(s->lanes, lane_find(s->lanes, word));
}

/* --- faults --- */

static enum typed_result translate_fault(const struct run_state *s, const struct typed_verb *verb, struct slice line,
	struct buf *out, struct err *why)
{
	struct fault faults[RUN_FAULTS_MAX];
	struct err e = { "" };
	struct roles roles = run_state_roles(s);
	if (fault_command_expand(out, &roles, line, why) != 0)
		return TYPED_INVALID;
	int n = run_fault_parse(s->lanes, buf_as_slice(out), faults, &e);
	if (n < 0) {
		err_set(why, "%s. Try %s", e.text, verb->examples);
		return TYPED_INVALID;
	}
	if (fault_is_refused(s, &faults[0], why))
		return TYPED_INVALID;
	return faults_have_effect(s, faults, n, why) ? TYPED_OK : TYPED_NO_EFFECT;
}

/* The translation names the test, so that a saved run does not depend on the default. */
static enum typed_result translate_lie(const struct run_state *s, struct slice line, struct buf *out, struct err *why)
{
	const struct typed_verb *verb = typed_verb_find(line_take_word(&line));
	const struct fabric_ops *fabric = fabric_find(s->fabric);
	struct roles roles = run_state_roles(s);
	struct buf text = BUF_EMPTY;
	struct slice id;
	lane_set who;
	int rc = lie_find_test(s->lab, SLICE_NONE, why) ? fault_command_take_nodes(&text, &roles, &line, why) : -1;
	buf_printf(&text, " %.*s", SLICE_ARG(line));
	if (rc == 0 && fabric && !fabric->set_traitors)
		rc = err_set(why, "lie needs the fabric sim or proc");
	if (rc == 0 && (rc = run_lie_parse(s->lanes, buf_as_slice(&text), &who, &id, why)) != 0) {
		const struct err reason = *why;
		err_set(why, "%s. Try %s", reason.text, verb->examples);
	}
	const struct test *test = rc == 0 ? lie_find_test(s->lab, id, why) : NULL;
	struct slice operands = buf_as_slice(&text), nodes = line_take_word(&operands);
	if (test)
		buf_printf(out, "lie %.*s%s%s", SLICE_ARG(nodes), who ? " " : "", who ? test->id : "");
	buf_done(&text);
	return test ? TYPED_OK : TYPED_INVALID;
}

/* --- requests --- */

static enum typed_result translate_load(const struct run_state *s, struct slice line, struct buf *out, struct err *why)
{
	if (run_command_check(s->lanes, line, s->sockets, why) != 0)
		return TYPED_INVALID;
	line_take_word(&line);
	buf_printf(out, "load %.*s", SLICE_ARG(line));
	struct load_command load;
	(void)run_load_parse(line, &load, why);
	if (!load.is_on || live_test_find(s->lab, load.test))
		return TYPED_OK;
	if (load.test.n && !slice_is(load.test, RUN_LOAD_EXAMPLES)) {
		err_set(why, "%s has no test or part \"%.*s\"", s->lab ? s->lab->id : "a run without a lab",
			SLICE_ARG(load.test));
		return TYPED_INVALID;
	}
	json_t *requests = request_examples_for_load(s);
	bool is_possible = json_array_size(requests) > 0;
	json_decref(requests);
	if (!is_possible)
		err_set(why, "there is no request to repeat: send one first, or start `dlab run` with a lab");
	return is_possible ? TYPED_OK : TYPED_INVALID;
}

/* Removes "name=" from the front, and returns the name; empty if there is none. */
static struct slice take_field_name(struct slice *rest)
{
	size_t n = 0;
	while (n < rest->n && (isalnum((unsigned char)rest->s[n]) || rest->s[n] == '_'))
		n++;
	if (n == 0 || n == rest->n || rest->s[n] != '=')
		return SLICE_NONE;
	struct slice name = { rest->s, n };
	*rest = (struct slice){ rest->s + n + 1, rest->n - n - 1 };
	return name;
}

/* Values without a name replace those of the example in order. A number that replaces a string becomes a string. */
static bool fill_fields(json_t *fields, struct slice rest)
{
	for (void *next = json_object_iter(fields); rest.n;) {
		struct slice name = take_field_name(&rest);
		bool wants_string = !name.n && json_is_string(json_object_iter_value(next));
		if (!name.n && !next)
			return false;
		name = name.n ? name : slice_of(json_object_iter_key(next));
		if (next && slice_is(name, json_object_iter_key(next)))
			next = json_object_iter_next(fields, next);
		struct slice word = wants_string && isdigit((unsigned char)rest.s[0]) ? line_take_word(&rest) : SLICE_NONE;
		json_t *value = word.n ? json_stringn(word.s, word.n) : run_take_value(&rest);
		if (member_set(fields, name, value) != 0)
			return false;
	}
	return true;
}

static int unknown_request(json_t *examples, struct slice type, struct err *e)
{
	struct buf types = BUF_EMPTY;
	const char *name;
	json_t *example;
	json_object_foreach(examples, name, example)
		buf_printf(&types, "%s%s", types.n ? ", " : "", name);
	if (types.n && type.n)
		err_set(e, "there is no request \"%.*s\"; use one of: %s. A request of your own needs NAME=VALUE fields",
			QUOTED(type), buf_cstr(&types));
	else if (types.n)
		err_set(e, "expected a request; use one of: %s", buf_cstr(&types));
	buf_done(&types);
	return -1;
}

/* `e` holds the error of run_request_parse, and keeps it if the run has no examples. */
static int add_named_fields(struct buf *out, const struct run_state *s, struct slice request, struct err *e)
{
	struct slice type = line_take_word(&request);
	json_t *examples = request_examples(s), *example = json_get(member_get(examples, type), "fields");
	json_t *fields = json_copy(example);
	bool filled = fields && fill_fields(fields, request);
	buf_slice(out, type);
	request_fields_print(out, filled ? fields : example);
	int rc = filled ? 0 : !example ? unknown_request(examples, type, e) :
		err_set(e, "these values do not fit %.*s. Try `%s`, and quote a value with spaces", QUOTED(type),
			buf_cstr(out));
	json_decref(fields);
	json_decref(examples);
	return rc;
}

static int add_request(struct buf *out, const struct run_state *s, struct slice request, struct err *e)
{
	json_t *body = s->sockets ? NULL : run_request_parse(request, lane_name(s->lanes, 0), e);
	bool complete = body || s->sockets || (request.n && request.s[0] == '{');
	json_decref(body);
	if (!complete)
		return add_named_fields(out, s, request, e);
	buf_slice(out, request);
	return 0;
}

static int unknown_target(const char *nodes, struct slice word, bool first_word, struct err *e)
{
	if (!first_word)
		return err_set(e, "a request goes to one node (%s) or to all, not to \"%.*s\". Try %s", nodes,
			QUOTED(word), typed_verb_find(SLICE("request"))->examples);
	char *typed = xasprintf("%.*s", QUOTED(word));
	struct nearest near = { .word = typed };
	for (const struct typed_verb *v = typed_verbs; v->word; v++)
		nearest_offer(&near, v->word);
	err_set(e, "\"%s\" is neither a node (%s) nor a command; %s%s%s`help` lists them", typed, nodes,
		near.best ? "did you mean " : "", near.best ? near.best : "", near.best ? "? " : "");
	free(typed);
	return -1;
}

/* `node` is negative for "all". */
static int add_target(struct buf *out, const struct run_state *s, struct slice word, int *node, struct err *e)
{
	size_t start = out->n;
	struct roles roles = run_state_roles(s);
	if (!role_exists(&roles, word))
		buf_slice(out, word);
	else if (role_print_nodes(out, &roles, word, e) != 0)
		return -1;
	*node = lane_find(s->lanes, (struct slice){ buf_cstr(out) + start, out->n - start });
	if (lane_is_node(s->lanes, *node) || slice_is(word, "all"))
		return 0;
	unknown_target(lanes_node_list(s->lanes).s, word, start == 0 && !run_state_is_role(s, word), e);
	return -1;
}

static enum typed_result translate_request(const struct run_state *s, struct slice line, struct buf *out,
	struct err *why)
{
	struct slice rest = line, target = line_take_word(&rest);
	int node = LANE_NONE;
	if (run_is_send(target))
		target = line_take_word(&rest);
	buf_add(out, line.s, (size_t)(target.s - line.s));
	if (add_target(out, s, target, &node, why) != 0)
		return TYPED_INVALID;
	buf_add(out, target.s + target.n, (size_t)(rest.s - target.s) - target.n);
	if (add_request(out, s, rest, why) != 0 || run_command_check(s->lanes, buf_as_slice(out), s->sockets, why) != 0)
		return TYPED_INVALID;
	if (node < 0 || s->sockets || run_state_life(s, node) != LIFE_DOWN)
		return TYPED_OK;
	err_set(why, "%s is down; `start %s` starts it", lane_name(s->lanes, node), lane_name(s->lanes, node));
	return TYPED_NO_EFFECT;
}

enum typed_result typed_command_translate(const struct run_state *s, struct slice line, struct buf *out,
	struct err *why)
{
	struct slice rest = line, word = line_take_word(&rest);
	const struct typed_verb *verb = run_is_send(word) ? NULL : typed_verb_find(word);
	if (slice_is(word, "lie"))
		return translate_lie(s, line, out, why);
	if (slice_is(word, "load"))
		return translate_load(s, line, out, why);
	return verb ? translate_fault(s, verb, line_trim(line), out, why) : translate_request(s, line_trim(line), out, why);
}

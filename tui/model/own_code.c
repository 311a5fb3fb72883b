#include "own_code.h"

#include <stdlib.h>

#include "export/runfile.h"
#include "judge/play/live/initial_state.h"
#include "scenario/run_command.h"
#include "trace/lab_terms.h"
#include "injection.h"
#include "lesson.h"
#include "live.h"

enum {
	AFTER_FAULT_MS = 3000, /* for a failure detector, and then an election */
	AFTER_REPLY_MS = 500,  /* for replication or gossip */
	CLIENT_TIMEOUT_MS = 5000,
};

struct own_code *own_code_new(char *const *words)
{
	struct own_code *code = xcalloc(1, sizeof *code);
	node_code_open(&code->node);
	code->words = live_add_words(NULL, words);
	return code;
}

void own_code_free(struct own_code *code)
{
	if (!code)
		return;
	node_code_close(&code->node);
	command_free(code->words);
	buf_done(&code->error);
	free(code);
}

static bool runs_own_code(struct dash *d, char *const *argv)
{
	bool has_names = source_lanes(d->source)->has_own_names; /* a Compose project's code is in its images */
	return is_exercise_copy(argv) || (!inject_state(d).servers && !has_names);
}

void own_code_attach(struct dash *d, struct own_code *code)
{
	const char *options = source_meta(d->source, STORE_OPTIONS);
	bool may_be_own = code && !strstr(options, "\"reference\":true");
	struct store_run *run = may_be_own ? store_open(source_path(d->source), &(struct err){ "" }) : NULL;
	char **argv = run ? runfile_command(run) : NULL;
	struct slice lab = lab_of_run(slice_of(source_meta(d->source, STORE_LAB)), slice_of(options));
	own_code_free(d->code);
	d->code = argv && runs_own_code(d, argv) ? code : NULL;
	if (d->code)
		node_code_set_command(&code->node, lab, argv, source_meta(d->source, STORE_CWD));
	else
		own_code_free(code);
	command_free(argv);
	store_close(run);
}

/* --- saves --- */

static bool is_busy(const struct own_code *code)
{
	return code->state == CODE_BUILDING || code->state == CODE_REPEATING;
}

bool own_code_poll(struct dash *d, bool thorough)
{
	if (!d->code || is_busy(d->code) || !node_code_poll(&d->code->node, thorough))
		return false;
	d->code->state = CODE_SAVED;
	if (d->prompt == PROMPT_NONE)
		*d->message = '\0';
	return true;
}

int own_code_need_current(struct dash *d, const char *what, struct err *e)
{
	own_code_poll(d, true);
	if (!d->code || d->code->state == CODE_CURRENT)
		return 0;
	if (is_busy(d->code))
		return err_set(e, "wait until your actions have been repeated");
	return err_set(e, "your code has changed, and %s needs the old code. Press R first", what);
}

int own_code_allow(struct dash *d, const char *commands, struct err *e)
{
	if (!d->code || d->code->script)
		return 0;
	bool is_held = d->code->state == CODE_REPEATING;
	for (const char *line = commands; line && !is_held; line = strchr(line, '\n')) {
		line += *line == '\n';
		struct slice word = { line, strcspn(line, " \n") };
		is_held = slice_is(word, "start") || slice_is(word, "restart");
	}
	return is_held ? own_code_need_current(d, "a restart", e) : 0;
}

void own_code_key_repeat(struct dash *d, const char *)
{
	struct err e;
	own_code_poll(d, true);
	if (!d->code)
		dash_say(d, true, "only a live run of your own node can be repeated");
	else if (*source_meta(d->source, STORE_DATA))
		dash_say(d, true, "a run with --data cannot be repeated, because its writes are permanent. Start it again");
	else if (is_busy(d->code))
		dash_say(d, true, "your actions are already being repeated");
	else if (node_code_start_build(&d->code->node, &e) != 0)
		dash_say(d, true, "%s", e.text);
	else
		d->code->state = CODE_BUILDING;
}

/* --- actions --- */

static struct own_action *append_action(struct own_code *code, int64_t t_ns, const char *typed)
{
	struct arena *a = &code->node.arena;
	code->action = arena_room(a, code->action, code->actions_n, &code->actions_cap, sizeof *code->action);
	code->action[code->actions_n] = (struct own_action){ .t_ns = t_ns, .typed = arena_printf(a, "%s", typed) };
	return &code->action[code->actions_n++];
}

/* `:fork` sends "state", which changes nothing. */
void own_code_add_action(struct dash *d, const char *line)
{
	struct own_code *code = d->code;
	struct slice rest = slice_of(line);
	if (!code || strcmp(line, "state") == 0)
		return;
	code->sent_ns = d->t_ns;
	code->request = run_is_fault(line_take_word(&rest)) ? 0 : d->survey.ops_n + 1;
	if (code->script)
		code->script->accepted++;
	else if (code->state != CODE_REPEATING)
		append_action(code, d->t_ns, code->typed ? code->typed : line);
}

void own_code_begin_script(struct dash *d, const char *commands)
{
	struct own_code *code = d->code;
	if (!code)
		return;
	bool is_repeated = code->state == CODE_REPEATING;
	code->script = is_repeated ? &code->action[code->repeated - 1] : append_action(code, d->t_ns, commands);
	code->script->is_script = true;
	code->script->accepted = 0;
}

void own_code_end_script(struct dash *d)
{
	if (d->code)
		d->code->script = NULL;
}

int64_t own_code_action_began_ns(const struct dash *d, int64_t sent_ns)
{
	for (size_t i = d->code ? d->code->actions_n : 0; i-- > 0;)
		if (d->code->action[i].t_ns <= sent_ns)
			return d->code->action[i].is_script ? d->code->action[i].t_ns : sent_ns;
	return sent_ns;
}

void own_code_forget_from(struct dash *d, int64_t t_ns)
{
	while (d->code && d->code->actions_n && d->code->action[d->code->actions_n - 1].t_ns >= t_ns)
		d->code->actions_n--;
	own_code_cancel_pause(d);
}

/* --- time --- */

void own_code_play_until(struct dash *d, int64_t until_ns)
{
	d->code->from_ns = d->t_ns;
	d->code->until_ns = until_ns > d->code->until_ns ? until_ns : d->code->until_ns;
	d->playing = true;
	d->follow = false;
}

void own_code_play_result(struct dash *d, const char *line)
{
	struct slice rest = slice_of(line), word = line_take_word(&rest);
	if (!d->code || d->code->script || slice_is(word, "state"))
		return;
	bool will_pause = d->code->until_ns || (own_cluster_is_shown(d) && d->lesson->cluster.pause_ns);
	if (d->playing && !will_pause)
		return;
	if (dash_moment(d)->manual || slice_is(word, "manual")) {
		own_code_cancel_pause(d);
		d->playing = false;
		return;
	}
	bool is_brief = d->code->request || slice_is(word, "fire") || slice_is(word, "deliver");
	own_code_play_until(d, d->t_ns + (is_brief ? AFTER_REPLY_MS : AFTER_FAULT_MS) * NS_PER_MS);
}

int64_t own_code_pause_ns(struct dash *d)
{
	struct own_code *code = d->code;
	if (!code || !code->until_ns)
		return 0;
	if (!code->request || code->request > d->survey.ops_n)
		return code->until_ns;
	const struct event *reply = source_at(d->source, d->survey.ops[code->request - 1].reply);
	int64_t end_ns = (reply ? reply->t_ns : code->sent_ns + CLIENT_TIMEOUT_MS * NS_PER_MS) + AFTER_REPLY_MS * NS_PER_MS;
	return end_ns > code->until_ns ? end_ns : code->until_ns;
}

void own_code_cancel_pause(struct dash *d)
{
	if (d->code)
		d->code->until_ns = 0;
}

#include "live_control.h"

#include "demos/demo_clock.h"
#include "model/injection.h"
#include "model/own_cluster.h"
#include "model/own_code.h"
#include "session/typed_command.h"
#include "verdict/code_findings.h"

enum { FRAME_WAIT_MS = 30, REAL_GAP_MOST_S = 5 };

/* A compiler's warnings could push its errors off the screen. */
static void keep_errors(struct own_code *code)
{
	json_t *messages = build_messages_read(code->node.w.root, buf_as_slice(&code->error));
	bool any = false;
	for (size_t i = 0; i < json_array_size(messages); i++) {
		const json_t *m = json_array_get(messages, i);
		if (!json_is_true(json_get(m, "is_error")))
			continue;
		code->error.n = any ? code->error.n : 0;
		buf_printf(&code->error, "%s:%d: %s\n", json_text(m, "file"), (int)json_get_int(m, "line", 0),
			json_text(m, "text"));
		any = true;
	}
	json_decref(messages);
}

/* True once the build has ended. */
static bool start_when_built(struct live_control *c)
{
	struct dash *d = c->dash;
	struct own_code *code = d->code;
	code->error.n = 0;
	enum node_build build = node_code_poll_build(&code->node, &code->error);
	if (build == NODE_BUILDING)
		return false;
	if (build == NODE_BUILD_FAILED)
		keep_errors(code);
	code->end_ns = code->until_ns > dash_present_ns(d) ? code->until_ns : dash_present_ns(d);
	code->state = build == NODE_BUILT && control_restart(c, &code->error) == 0 ? CODE_REPEATING : CODE_BROKEN;
	code->repeated = 0;
	code->refusal = (struct err){ "" };
	if (code->state == CODE_REPEATING) {
		code->sent_ns = 0;
		own_cluster_rewind(d, INT64_MAX);
	}
	return true;
}

/* In real time, the user's long pauses are shortened. */
static bool next_action_is_due(struct live_control *c)
{
	struct dash *d = c->dash;
	const struct own_code *code = d->code;
	size_t next = code->repeated;
	if (d->live_sim) {
		live_time_exactly(c->live, next < code->actions_n ? code->action[next].t_ns : code->end_ns);
		return demo_catch_up(c->live, d->source, clock_ns() + FRAME_WAIT_MS * NS_PER_MS) &&
			!survey_go(&d->survey, d->source, FRAME_WAIT_MS * NS_PER_MS);
	}
	int64_t waited_ns = dash_present_ns(d) - code->sent_ns;
	return next == code->actions_n || waited_ns >= REAL_GAP_MOST_S * NS_PER_S ||
		waited_ns >= code->action[next].t_ns - (next ? code->action[next - 1].t_ns : 0);
}

/* An action that is impossible with this code stays in the list, for the next version. */
static void repeat_action(struct live_control *c, const char *typed)
{
	struct dash *d = c->dash;
	struct buf line = BUF_EMPTY;
	struct err why = { "" };
	dash_goto_present(d);
	struct run_state state = inject_state(d);
	enum typed_result result = typed_command_translate(&state, slice_of(typed), &line, &why);
	bool is_possible = result == TYPED_OK || (result == TYPED_NO_EFFECT && !d->live_sim);
	if ((!is_possible || control_send(c, buf_cstr(&line), &why) != 0) && !*d->code->refusal.text)
		err_set(&d->code->refusal, "\"%s\" was skipped: %s", typed, why.text);
	buf_done(&line);
}

/* On sim, the new run is complete by now, and is then played from its start. */
static void finish(struct live_control *c)
{
	struct dash *d = c->dash;
	struct own_code *code = d->code;
	code->state = CODE_CURRENT;
	own_code_cancel_pause(d);
	dash_goto_present(d);
	if (d->live_sim && c->serve_words) {
		d->playing = true;
	} else if (d->live_sim && code->end_ns > code->setup_ns) {
		dash_goto(d, source_seek(d->source, code->setup_ns));
		code->request = 0;
		own_code_play_until(d, code->end_ns);
	}
	dash_say(d, *code->refusal.text, "This run repeats your actions with the latest code. %s", code->refusal.text);
}

static void repeat_due_actions(struct live_control *c)
{
	struct dash *d = c->dash;
	struct own_code *code = d->code;
	while (next_action_is_due(c)) {
		if (code->repeated == code->actions_n) {
			finish(c);
			return;
		}
		const struct own_action *action = &code->action[code->repeated++];
		if (!action->is_script)
			repeat_action(c, action->typed);
		else if (!own_cluster_run_commands(d, action->typed) && !*code->refusal.text)
			err_set(&code->refusal, "An action was skipped: %s", d->message);
	}
	d->playing = !d->live_sim;
	d->follow = true;
}

bool repeat_tick(struct live_control *c)
{
	struct own_code *code = c->dash->code;
	if (code && code->state == CODE_BUILDING)
		return start_when_built(c);
	if (!code || code->state != CODE_REPEATING)
		return own_code_poll(c->dash, false);
	if (c->live)
		repeat_due_actions(c);
	else
		code->state = CODE_CURRENT; /* control_tick has said why the run ended */
	return true;
}

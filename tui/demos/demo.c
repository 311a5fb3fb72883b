#include "demo.h"

#include <stdio.h>
#include <stdlib.h>

#include "scenario/run_command.h"
#include "session/attack.h"
#include "session/fault_refusal.h"
#include "trace/store/store_twin.h"
#include "demo_frames.h"

enum { LATE_MS = 3000, EFFECT_MS = 200 };

static const struct scenario_step *step_of(const struct demo_run *r)
{
	return &r->demo->steps[r->step];
}

static const struct scenario_action *action_of(const struct demo_run *r)
{
	return &r->demo->actions[r->action];
}

static void fill_in(const struct demo_run *r, char out[DEMO_TEXT_MAX], const char *before, const char *text,
	const char *after)
{
	struct buf b = BUF_EMPTY;
	variables_expand(&b, &r->variables, &r->demo->lanes, text);
	snprintf(out, DEMO_TEXT_MAX, "%s%s%s", before, buf_cstr(&b), after);
	buf_done(&b);
}

/* What follows from something that did not happen may not be true either. */
static void say(struct demo_run *r, bool missed)
{
	const struct scenario_step *step = step_of(r);
	bool doubtful = r->astray || claims_broken(r, CLAIMS_OWN);
	fill_in(r, r->say, missed ? "Not this time. Normally: " : doubtful ? "Normally: " : "", step->caption, "");
	r->astray |= missed;
	bool ends_puzzle = r->demo->goal && (size_t)r->step + 1 == r->demo->steps_n && (size_t)r->step > r->demo->goal_step;
	fill_in(r, r->notes, "", step->note, "");
	fill_in(r, r->gate, "", step->question ? step->question : "", "");
	script_set_step(&r->script, (size_t)r->step, &(struct script_step){ .caption = r->say, .question = r->gate,
		.note = r->notes, .view = step->view, .messages = step->labels.messages, .cells = step->labels.cells,
		.timers = step->labels.timers, .finding = r->astray ? (struct script_finding){ 0 } : r->marks.finding,
		.sides = ends_puzzle && !step->sides ? attack_side_names(r->demo) : step->sides,
		.begin = { r->seen, r->facts.now_ns } });
	if (!r->marks.finding.subject) /* only a table stays for later captions */
		r->marks.finding.claims_n = 0;
}

/* Why the current waits will not be met; NULL: they may be. */
static const char *happened_instead(const struct demo_run *r)
{
	const char *instead = NULL;
	for (const struct scenario_action *a = action_of(r); a < r->demo->actions + r->group_end && !instead; a++)
		instead = a->kind == ACTION_WAIT ? facts_instead(&r->facts, &a->condition, &r->variables) : NULL;
	return instead;
}

/* "n2 to follow" */
static void say_awaited(struct demo_run *r)
{
	static const char *const known[] = {
		[CONDITION_LEADER] = "a leader", [CONDITION_NEW_LEADER] = "a new leader",
		[CONDITION_TWO_LEADERS] = "a second leader", [CONDITION_LEADS] = " to become leader",
		[CONDITION_FOLLOWS] = " to become a follower", [CONDITION_UP] = "the nodes",
		[CONDITION_APPLIED] = " to apply the entry", [CONDITION_BOARD] = "the nodes to reach the expected state",
		[CONDITION_PICTURE] = "the nodes to reach the expected state",
		[CONDITION_SENT] = " to send the message", [CONDITION_FLYING] = "a message to be in flight",
		[CONDITION_THROUGHPUT] = "more replies to the clients", [CONDITION_QUEUE] = " to have a longer queue",
		[CONDITION_REPLY] = "a reply to the client", [CONDITION_REPLIES] = "replies to the clients",
		[CONDITION_ERROR] = "an error reply to the client", [CONDITION_SILENCE] = "a client request to time out",
	};
	const struct scenario_action *a = action_of(r);
	const char *what = a->kind == ACTION_REQUEST ? known[CONDITION_REPLY] :
		a->kind == ACTION_WAIT && !a->condition.negated ? known[a->condition.kind] : "the nodes";
	char after[120];
	r->late = true;
	if (a->kind == ACTION_EXPECT) {
		snprintf(after, sizeof after, "` failed (line %d).  PgDn skips this step.", a->line);
		fill_in(r, r->gate, "`", a->text, after);
		return;
	}
	if (happened_instead(r)) {
		fill_in(r, r->gate, "", happened_instead(r), ", unlike in the script.  PgDn skips this step.");
		return;
	}
	snprintf(after, sizeof after, "%s.  PgDn skips this step.", what);
	fill_in(r, r->gate, "Waiting for ", *what == ' ' ? a->condition.nodes : "", after);
}

/* --- actions --- */

/* A demo sees a reply only when it next looks. A saved run must continue at the very instant, so `dlab run` waits. */
static bool waits_in_run(const struct demo_run *r, const struct scenario_action *a)
{
	const struct scenario *s = r->demo;
	const struct scenario_action *end = s->actions + step_of(r)->end;
	if (a->kind != ACTION_REQUEST || !r->exact || !s->line[SETTING_CLIENTS] || s->clients || s->marks_n)
		return false;
	bool has_later_pause = false;
	while (++a < end) {
		if (a->kind == ACTION_WAIT || a->kind == ACTION_EXPECT)
			return false;
		has_later_pause |= a->kind == ACTION_GO;
	}
	return has_later_pause;
}

/* The demo waits for replies itself, so that the screen keeps moving. A socket request must wait in `dlab run`. */
static void send_command(struct demo_run *r, const struct scenario_action *a)
{
	struct buf line = BUF_EMPTY;
	if (a->kind == ACTION_REQUEST || (a->kind == ACTION_SEND && r->waited))
		facts_forget_replies(&r->facts);
	r->waited &= a->kind == ACTION_FAULT;
	r->undisturbed &= a->kind != ACTION_FAULT;
	buf_str(&line, a->kind == ACTION_REQUEST && !r->demo->sockets && !waits_in_run(r, a) ? "send " : "");
	variables_expand(&line, &r->variables, &r->demo->lanes, a->text);
	facts_add_command(&r->facts, buf_cstr(&line));
	r->send(r->ctx, buf_cstr(&line));
	buf_done(&line);
}

static bool satisfies(struct demo_run *r, const struct condition *c)
{
	bool holds = facts_satisfy(&r->facts, c, &r->variables);
	r->undisturbed |= holds && c->kind == CONDITION_LEADER && !c->negated;
	return holds;
}

/* Whether the demo may go past an expectation. */
static bool passes(struct demo_run *r, const struct scenario_action *a)
{
	bool holds = satisfies(r, &a->condition);
	r->astray |= !holds && r->tolerant;
	return holds || r->tolerant;
}

static bool is_command(const struct scenario_action *a)
{
	return a->kind == ACTION_FAULT || a->kind == ACTION_SEND || a->kind == ACTION_REQUEST;
}

static bool is_wait(const struct scenario_action *a)
{
	return a->kind == ACTION_WAIT || a->kind == ACTION_HOLD;
}

/* Waits belong together up to and including a time. */
static void begin_waiting(struct demo_run *r)
{
	const struct scenario_action *actions = r->demo->actions;
	r->group_end = r->action + 1;
	while (r->group_end < step_of(r)->end && actions[r->group_end - 1].kind == ACTION_WAIT &&
	       is_wait(&actions[r->group_end]))
		r->group_end++;
	r->began_ns = r->facts.now_ns;
	r->met_ns = -1;
	r->cell_was_shown = false;
	r->waited = true;
	r->late = r->skip = false;
}

/* Runs actions until one must wait. False at the end of the step. */
static bool run_actions(struct demo_run *r)
{
	for (;; r->action++) {
		marks_reach(&r->marks, r->demo, (size_t)r->step, r->action, &r->facts, &r->variables, &r->script.arena);
		if (r->action == step_of(r)->end)
			return false;
		const struct scenario_action *a = action_of(r);
		if (is_command(a))
			send_command(r, a);
		if (waits_in_run(r, a))
			continue;
		if (a->kind == ACTION_FAULT || a->kind == ACTION_SEND || (a->kind == ACTION_EXPECT && passes(r, a)))
			continue;
		begin_waiting(r);
		if (a->kind == ACTION_EXPECT)
			say_awaited(r);
		return true;
	}
}

/* --- steps --- */

/* The expectations at the start of a step are about its caption, so they still see the previous step's replies.
 * So do those of a step that shows the twin, if the caption before it was about the same moment. */
static void play(struct demo_run *r)
{
	r->phase = DEMO_PLAYING;
	r->action = step_of(r)->first;
	while (action_of(r)->kind == ACTION_EXPECT && passes(r, action_of(r)))
		r->action++;
	bool precedes_twin = (size_t)r->step + 1 < r->demo->steps_n && step_of(r)[1].sides;
	bool is_idle = action_of(r)->kind == ACTION_HOLD && r->action + 1 == step_of(r)->end;
	if (action_of(r)->kind != ACTION_EXPECT && !(precedes_twin && is_idle))
		facts_forget_replies(&r->facts);
	run_actions(r);
}

/* A last step that only sums up needs no key. */
static bool only_concludes(const struct demo_run *r)
{
	const struct scenario_step *step = step_of(r);
	for (const struct scenario_action *a = r->demo->actions + step->first; a < r->demo->actions + step->end; a++)
		if (a->kind != ACTION_EXPECT && (a->kind != ACTION_HOLD || a->ns > 0))
			return false;
	return r->step > 0 && (size_t)r->step + 1 == r->demo->steps_n && !step->question &&
		(r->astray || r->tolerant || !claims_broken(r, CLAIMS_OWN));
}

static void enter(struct demo_run *r, int step, bool missed)
{
	r->hurry = r->skip = false;
	if ((size_t)step == r->demo->steps_n) {
		r->phase = DEMO_OVER;
		r->script.end = (struct script_place){ r->seen, r->facts.now_ns };
		return;
	}
	r->step = step;
	say(r, missed);
	r->phase = only_concludes(r) ? DEMO_OVER : DEMO_SAYING;
}

void demo_begin(struct demo_run *r, const struct scenario *d, int (*send)(void *, const char *), void *ctx)
{
	*r = (struct demo_run){ .demo = d, .send = send, .ctx = ctx };
	facts_init(&r->facts, &d->lanes);
	script_init(&r->script, d->title, d->summary, d->speed);
	enter(r, 0, false);
}

void demo_begin_at(struct demo_run *r, struct source *s)
{
	char *twin_path = store_twin_path(source_path(s));
	r->twin = r->demo->twin ? source_open(twin_path, &(struct err){ "" }) : NULL;
	free(twin_path);
	if (r->twin)
		facts_init(r->facts.twin = xmalloc(sizeof *r->facts.twin), &r->demo->lanes);
	r->exact = true;
	demo_see(r, s, source_count(s), r->demo->from ? source_reached_ns(s) : 0);
	say(r, false);
}

void demo_end(struct demo_run *r)
{
	facts_done(&r->facts);
	source_close(r->twin);
	script_done(&r->script);
	*r = (struct demo_run){ 0 };
}

/* A step was left out that would have said who they are: who leads by now is the likeliest to be meant. */
static void bind_missing(struct demo_run *r)
{
	if (!variable_get(&r->variables, 'A'))
		variables_bind_leader(&r->variables, &r->demo->lanes, 0);
	if (!variable_get(&r->variables, 'N'))
		satisfies(r, &(struct condition){ .kind = CONDITION_NEW_LEADER, .text = "" });
	variables_bind_missing(&r->variables, &r->demo->lanes);
}

static void skip_step(struct demo_run *r)
{
	bind_missing(r);
	for (size_t i = r->group_end; r->tolerant && i < step_of(r)->end; i++)
		if (is_command(&r->demo->actions[i]))
			send_command(r, &r->demo->actions[i]);
	enter(r, r->step + 1, true);
}

bool demo_go(struct demo_run *r)
{
	if (r->phase == DEMO_SAYING) {
		play(r);
	} else if (r->phase == DEMO_PLAYING && r->exact && !demo_has_failed(r) && !(r->late && happened_instead(r))) {
		r->hurry = true;
		r->skip |= r->late;
	} else if (r->phase == DEMO_PLAYING && r->late) {
		skip_step(r);
	} else if (r->phase == DEMO_PLAYING) {
		say_awaited(r); /* who does not want to wait hears for what, and may go on */
	} else {
		return false;
	}
	return true;
}

void demo_doubt(struct demo_run *r)
{
	r->astray = true;
	say(r, false);
	if (r->phase == DEMO_PLAYING && r->late)
		say_awaited(r);
}

enum demo_commands demo_commands(const struct demo_run *r)
{
	enum demo_commands found = COMMANDS_NONE;
	bool waited = false;
	for (size_t i = step_of(r)->first; i < step_of(r)->end; i++) {
		enum scenario_action_kind kind = r->demo->actions[i].kind;
		if (is_command(&r->demo->actions[i]))
			found = waited ? COMMANDS_LATER : COMMANDS_FIRST;
		waited |= kind != ACTION_FAULT && kind != ACTION_SEND && kind != ACTION_EXPECT;
	}
	return found;
}

const char *demo_gate(const struct demo_run *r)
{
	switch (r->phase) {
	case DEMO_SAYING: return r->gate;
	case DEMO_OVER: return DEMO_THE_END;
	default: return r->late ? r->gate : NULL;
	}
}

bool demo_plays(const struct demo_run *r)
{
	return r->phase == DEMO_PLAYING;
}

int64_t demo_go_ends_ns(const struct demo_run *r)
{
	return r->phase == DEMO_PLAYING && action_of(r)->kind == ACTION_GO ? r->began_ns + action_of(r)->ns : -1;
}

/* --- waiting --- */

/* The first awaited condition that does not hold; NULL: all do. */
static const struct scenario_action *first_unmet(const struct demo_run *r)
{
	struct variables variables = r->variables;
	for (const struct scenario_action *a = action_of(r); a < r->demo->actions + r->group_end; a++)
		if (a->kind == ACTION_WAIT && !facts_satisfy(&r->facts, &a->condition, &variables))
			return a;
	return NULL;
}

/* All that the next words claim. */
static bool is_met(struct demo_run *r)
{
	for (const struct scenario_action *a = action_of(r); a < r->demo->actions + r->group_end; a++)
		if (a->kind == ACTION_WAIT && !satisfies(r, &a->condition))
			return false;
	return true;
}

/* A cell may appear and vanish between two frames. */
static void watch_board(struct demo_run *r)
{
	const struct scenario_action *a = r->phase == DEMO_PLAYING && r->group_end == r->action + 1 ? action_of(r) : NULL;
	if (a && a->kind == ACTION_WAIT && a->condition.kind == CONDITION_BOARD && !r->cell_was_shown)
		r->cell_was_shown = !first_unmet(r);
}

static bool conditions_have_held(struct demo_run *r)
{
	if (r->cell_was_shown)
		return true;
	if (r->met_ns < 0 && is_met(r))
		r->met_ns = r->facts.now_ns;
	if (r->met_ns < 0 || r->facts.now_ns - r->met_ns < r->demo->actions[r->group_end - 1].ns)
		return false;
	if (is_met(r))
		return true;
	r->met_ns = -1; /* such as a leader that a candidate of the same moment deposed: what comes next would miss it */
	return false;
}

/* In real time, the commands before an expectation take a while to reach the run and to have their effect. */
static bool awaits_commands(struct demo_run *r)
{
	if (r->exact || r->group_end == step_of(r)->end || r->demo->actions[r->group_end].kind != ACTION_EXPECT)
		return false;
	if (r->met_ns < 0 && (!r->facts.unseen.n || r->facts.now_ns - r->began_ns >= LATE_MS * NS_PER_MS))
		r->met_ns = r->facts.now_ns;
	return action_of(r)->ns == 1 && (r->met_ns < 0 || r->facts.now_ns - r->met_ns < EFFECT_MS * NS_PER_MS);
}

static bool has_waited(struct demo_run *r)
{
	int64_t waited_ns = r->facts.now_ns - r->began_ns;
	switch (action_of(r)->kind) {
	case ACTION_EXPECT: return false;
	case ACTION_GO: return !awaits_commands(r) && waited_ns >= action_of(r)->ns;
	case ACTION_REQUEST: return r->demo->sockets || r->facts.client_answered || waited_ns >= RUN_REQUEST_MS * NS_PER_MS;
	default: return conditions_have_held(r);
	}
}

static bool is_overdue(const struct demo_run *r, int64_t ms)
{
	return is_wait(action_of(r)) && r->met_ns < 0 && r->facts.now_ns - r->began_ns >= ms * NS_PER_MS;
}

/* Where time goes on while a class thinks, or who teaches kills a node, another may lead by now: then the words, and
 * what comes next, are about that one. */
static bool follow_leader(struct demo_run *r)
{
	int n = r->undisturbed ? facts_leader(&r->facts) : -1;
	if (n < 0 || (variable_get(&r->variables, 'A') & lane_bit(n)))
		return false;
	variables_bind_leader(&r->variables, &r->demo->lanes, n);
	r->astray |= r->facts.oks + r->facts.errors > 0; /* the caption would credit it with the old leader's reply */
	say(r, false);
	return true;
}

static bool look(struct demo_run *r)
{
	if (r->phase == DEMO_SAYING)
		return follow_leader(r);
	if (r->phase != DEMO_PLAYING)
		return false;
	if (has_waited(r)) {
		r->action = r->group_end;
		if (!run_actions(r))
			enter(r, r->step + 1, false);
		return true;
	}
	if (demo_has_failed(r)) {
		r->hurry = false;
		if (r->skip)
			skip_step(r);
		return r->phase != DEMO_PLAYING;
	}
	if (r->late || !(happened_instead(r) || is_overdue(r, LATE_MS) || is_overdue(r, step_of(r)->timeout_ms)))
		return false;
	say_awaited(r);
	r->hurry &= !happened_instead(r);
	return true;
}

bool demo_has_failed(const struct demo_run *r)
{
	return r->phase == DEMO_PLAYING && r->late &&
		(action_of(r)->kind == ACTION_EXPECT || is_overdue(r, step_of(r)->timeout_ms));
}

int demo_explain_failure(const struct demo_run *r, struct err *e)
{
	const struct scenario_action *a = first_unmet(r) ? first_unmet(r) : action_of(r);
	if (a->kind == ACTION_EXPECT)
		return scenario_error(r->demo, a->line, e, "`%s` failed at %.3f s", a->text,
			(double)r->facts.now_ns / (double)NS_PER_S);
	return scenario_error(r->demo, a->line, e, "`%s` timed out after %g s", a->text,
		(double)step_of(r)->timeout_ms / 1000);
}

/* The twin's file is never behind the first one. */
static void see_twin(struct demo_run *r)
{
	source_refresh(r->twin);
	for (const struct event *e; (e = source_at(r->twin, r->twin_seen + 1)) && e->t_ns <= r->facts.now_ns; r->twin_seen++)
		facts_add(r->facts.twin, r->twin, e);
	r->facts.twin->now_ns = r->facts.now_ns;
	facts_measure(r->facts.twin, r->twin, r->twin_seen);
}

bool demo_see(struct demo_run *r, struct source *s, uint64_t seq, int64_t now_ns)
{
	while (r->seen < seq) {
		const struct event *e = source_at(s, r->seen + 1);
		if (!e)
			break;
		r->seen++;
		facts_add(&r->facts, s, e);
		(void)scenario_check_kernel(r->demo, e, &r->refusal);
		watch_board(r);
	}
	if (now_ns > r->facts.now_ns)
		r->facts.now_ns = now_ns;
	facts_measure(&r->facts, s, r->seen);
	if (r->twin)
		see_twin(r);
	return look(r);
}

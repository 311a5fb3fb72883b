#include "puzzle.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/exit_status.h"
#include "demos/demo_clock.h"
#include "model/failure_screen.h"
#include "model/injection.h"
#include "model/twin_side.h"
#include "live_control.h"

enum { TURN_MS = 2000, AFTERMATH_LIMIT_S = 120 };

#define PARTING_KEY "PgDn shows where the two part. "

void puzzle_done(struct puzzle *z)
{
	command_free(z->words);
	free(z->cwd);
	*z = (struct puzzle){ 0 };
}

int puzzle_status(const struct puzzle *z)
{
	return scenario_is_judged_by_twin(z->scenario) && !z->was_solved ? EXIT_FAILED : EXIT_PASSED;
}

/* Once it is solved, the player may look at earlier events. */
static const json_t *violation_of(const struct live_control *c)
{
	const json_t *of_run = json_get(source_live_report(c->dash->source), "violation");
	return c->puzzle.stage == PUZZLE_SOLVED ? of_run : failure_violation(c->dash);
}

static bool is_solved(const struct live_control *c)
{
	if (c->puzzle.scenario->twin)
		return violation_of(c) && c->puzzle.result.outcome == ATTACK_WON;
	return violation_of(c) && !json_get(violation_of(c), "assumption");
}

/* `state` judges both sides, and a later time shows that it has done so. The playhead stays at the violation. */
static int pass_aftermath(struct live_control *c, struct err *e)
{
	if (!c->live)
		return err_set(e, "the run has ended");
	live_time_exactly(c->live, live_granted_ns(c->live) + ATTACK_AFTERMATH_MS * NS_PER_MS);
	if (live_send(c->live, "state", e) != 0)
		return -1;
	live_time_exactly(c->live, live_granted_ns(c->live) + 1);
	return demo_catch_up(c->live, c->dash->source, clock_ns() + AFTERMATH_LIMIT_S * NS_PER_S) ? 0 :
		err_set(e, "the run does not continue");
}

/* A run has only one violation, and each undo begins a new run. */
static void ask_twin(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct dash *d = c->dash;
	struct err e = { "" };
	if (!z->scenario->twin || !violation_of(c) || z->judged_run == c->stores)
		return;
	z->judged_run = c->stores;
	d->playing = d->follow = false;
	if (pass_aftermath(c, &e) == 0 && attack_judge_run(z->scenario, source_path(d->source), &z->result, &e) == 0)
		return;
	z->result.outcome = ATTACK_UNDECIDED;
	snprintf(z->result.text, sizeof z->result.text, "Your attack could not be judged: %.800s.", e.text);
}

/* --- keys --- */

static int start_solution(struct live_control *c, struct err *e)
{
	if (c->dash->narration.branch && control_return(c, e) != 0)
		return -1;
	c->puzzle.stage = PUZZLE_SOLUTION;
	c->dash->listing = LISTING_STRIP;
	c->dash->message[0] = '\0';
	presenter_key(c->presenter, 1);
	return 0;
}

int puzzle_return(struct live_control *c, struct err *e)
{
	struct puzzle *z = &c->puzzle;
	if (z->stage != PUZZLE_SOLUTION)
		return control_return(c, e);
	if (control_start(c, z->words, z->cwd, e) != 0)
		return -1;
	c->dash->view = VIEW_CLUSTER;
	presenter_begin(c->presenter, z->scenario, c->live);
	z->stage = PUZZLE_SETUP;
	return 0;
}

/* The first h or PgDn only gives the hint, so that one key cannot spoil the puzzle. */
bool puzzle_key(struct live_control *c, int by)
{
	struct puzzle *z = &c->puzzle;
	struct err e = { "" };
	bool is_in_script = !c->dash->narration.branch;
	bool solution_is_over = z->stage == PUZZLE_SOLUTION && is_in_script && c->presenter->run.phase == DEMO_OVER;
	int rc = 0;
	if (!z->scenario)
		return false;
	if (z->stage == PUZZLE_ATTACK && by >= 0 && !z->shows_hint)
		z->shows_hint = true;
	else if (z->stage == PUZZLE_ATTACK && by >= 0)
		rc = start_solution(c, &e);
	else if (by > 0 && (z->stage == PUZZLE_SOLVED || solution_is_over))
		twin_key_parting(c->dash, "");
	else if (z->stage == PUZZLE_SOLUTION)
		return by == 0;
	if (rc != 0)
		dash_say(c->dash, true, "%s", e.text);
	return true;
}

/* --- captions --- */

static void print_text(char *out, const struct demo_run *r, const char *text)
{
	struct buf b = BUF_EMPTY;
	variables_expand(&b, &r->variables, &r->demo->lanes, text);
	snprintf(out, DEMO_TEXT_MAX, "%s", buf_cstr(&b));
	buf_done(&b);
}

static void caption_attack(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	const struct demo_run *r = &c->presenter->run;
	char *goal = xasprintf("Goal: %s%s", z->scenario->goal, z->shows_hint ? "" : " (h gives a hint.)");
	char *hint = xasprintf("Hint: %s (h again plays a solution.)", z->scenario->hint);
	print_text(z->say, r, z->shows_hint ? goal : z->scenario->steps[r->step].caption);
	print_text(z->gate, r, z->shows_hint ? hint : goal);
	if (failure_violation(c->dash) && z->scenario->twin) {
		snprintf(z->say, sizeof z->say, "%s", z->result.text);
		snprintf(z->gate, sizeof z->gate, "u undoes the last action, and r restarts.%s",
			z->result.outcome == ATTACK_REAL_BUG ? " S saves this attack as a test." : "");
	} else if (failure_violation(c->dash)) {
		print_text(z->gate, r, "An attack outside the fault model does not count. u undoes the last action.");
	}
	free(goal);
	free(hint);
}

static void caption_success(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	const struct scenario *s = z->scenario;
	char note[DEMO_TEXT_MAX];
	print_text(note, &c->presenter->run, s->steps[s->steps_n - 1].note);
	if (s->twin)
		snprintf(z->say, sizeof z->say, "%.500s %.600s", z->result.text, note);
	else
		snprintf(z->say, sizeof z->say, "Solved: %.300s. %.600s", json_text(violation_of(c), "seen"), note);
	snprintf(z->gate, sizeof z->gate, "%sS saves your attack as a test. q quits.", c->dash->twin ? PARTING_KEY : "");
	z->was_solved = true;
}

/* As a player would type them, separated by semicolons. */
static void print_commands(struct buf *b, const struct scenario *s, size_t step)
{
	const char *separator = "";
	for (size_t i = s->steps[step].first; i < s->steps[step].end; i++) {
		const struct scenario_action *a = &s->actions[i];
		if (a->kind == ACTION_EXPECT || ((a->kind == ACTION_GO || a->kind == ACTION_HOLD) && a->ns <= 1))
			continue;
		bool is_command = a->kind != ACTION_WAIT && a->kind != ACTION_HOLD;
		buf_printf(b, is_command ? "%s`%s`" : "%s%s", separator, a->text);
		separator = "; ";
	}
}

/* The goal's caption says nothing about the solution's first commands. */
static void caption_solution(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct buf text = BUF_EMPTY;
	buf_str(&text, "A solution: ");
	print_commands(&text, z->scenario, z->scenario->goal_step);
	print_text(z->say, &c->presenter->run, buf_cstr(&text));
	c->dash->narration.say = z->say;
	buf_done(&text);
}

/* --- time --- */

static void set_up(struct live_control *c)
{
	struct presenter *p = c->presenter;
	if (p->starting || !c->live)
		return;
	struct err e;
	if ((size_t)p->run.step == c->puzzle.scenario->goal_step) {
		c->puzzle.stage = PUZZLE_ATTACK;
	} else if (c->dash->narration.branch) { /* a key came too early */
		if (control_return(c, &e) != 0)
			dash_say(c->dash, true, "%s", e.text);
	} else if (!p->run.hurry || !c->dash->playing) { /* an early key may have paused it */
		presenter_key(p, 1);
	}
}

/* Also after the last undo, or `r`, has returned to the script. Time waits for the first command. */
static void hand_over(struct live_control *c)
{
	struct err e = { "" };
	c->dash->follow = c->dash->playing = false;
	if (control_send(c, "state", &e) != 0) {
		c->puzzle.stage = PUZZLE_SOLUTION;
		dash_say(c->dash, true, "%s", e.text);
		return;
	}
	c->dash->playing = false;
	c->dash->follow = true;
	dash_say(c->dash, false, "%s", !inject_has_exact_times(c->dash) ? "" :
		"Time passes with :go, Space or a request. `:send n1 ...` does not wait.");
	c->dash->listing = c->puzzle.has_begun ? LISTING_STRIP : LISTING_OPEN;
	c->puzzle.has_begun = true;
}

bool puzzle_holds_time(const struct live_control *c)
{
	return inject_has_exact_times(c->dash) || (c->puzzle.stage == PUZZLE_ATTACK &&
		dash_moment(c->dash)->manual == lanes_all_nodes(source_lanes(c->dash->source)));
}

/* The time that a player takes to think must not age messages beyond what the lesson allows. */
static void wait_for_player(struct live_control *c)
{
	struct dash *d = c->dash;
	int64_t turn_end_ns = c->branch.n ? c->branch.action[c->branch.n - 1].place.t_ns + TURN_MS * NS_PER_MS : INT64_MAX;
	if (!d->playing || d->t_ns < turn_end_ns || c->puzzle.turn_end_ns == turn_end_ns)
		return;
	c->puzzle.turn_end_ns = turn_end_ns;
	d->playing = false;
	d->follow = true;
	dash_say(d, false, "Time waits for your next move. Space lets it run.");
}

static void follow_attack(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct dash *d = c->dash;
	if (!d->narration.branch)
		hand_over(c);
	if (!d->narration.branch)
		return;
	ask_twin(c);
	if (z->stage == PUZZLE_ATTACK && is_solved(c))
		d->playing = false;
	if (z->stage == PUZZLE_ATTACK)
		wait_for_player(c);
	z->stage = is_solved(c) ? PUZZLE_SOLVED : PUZZLE_ATTACK;
	(is_solved(c) ? caption_success : caption_attack)(c);
}

bool puzzle_tick(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct narration *n = &c->dash->narration;
	const struct demo_run *r = &c->presenter->run;
	if (z->scenario && r->demo != z->scenario)
		puzzle_done(z);
	if (!z->scenario && r->demo && r->demo->goal && c->dash->live_sim && c->cwd)
		*z = (struct puzzle){ r->demo, .words = live_add_words(NULL, c->words), .cwd = xstrdup(c->cwd) };
	if (!z->scenario)
		return false;
	uint64_t before = hash_bytes(hash_bytes(0, z->say, strlen(z->say)), z->gate, strlen(z->gate));
	bool is_over = r->phase == DEMO_OVER && !n->branch && !c->presenter->review.active;
	if (z->stage == PUZZLE_SETUP)
		set_up(c);
	if (z->stage == PUZZLE_ATTACK && c->dash->automatic && z->scenario->twin)
		start_solution(c, &(struct err){ "" });
	if (z->stage == PUZZLE_ATTACK || z->stage == PUZZLE_SOLVED)
		follow_attack(c);
	if (z->stage == PUZZLE_SOLUTION && !n->branch && (size_t)n->step == z->scenario->goal_step + 1)
		caption_solution(c);
	if (z->stage == PUZZLE_SOLUTION && is_over)
		n->gate = c->dash->twin ? PARTING_KEY "r lets you try again." : "r lets you try again.";
	if (z->stage == PUZZLE_ATTACK || z->stage == PUZZLE_SOLVED) {
		n->say = z->say;
		n->gate = z->gate;
	}
	bool reveals = z->stage == PUZZLE_SOLVED || is_over || (z->scenario->twin && failure_violation(c->dash));
	if (reveals || z->stage == PUZZLE_ATTACK)
		n->sides = reveals || c->dash->sides != SIDES_USUAL ? attack_side_names(z->scenario) : "";
	return before != hash_bytes(hash_bytes(0, z->say, strlen(z->say)), z->gate, strlen(z->gate));
}

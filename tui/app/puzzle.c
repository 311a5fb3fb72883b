#include "puzzle.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/exit_status.h"
#include "demos/demo_attack.h"
#include "demos/demo_cluster.h"
#include "judge/play/live/scenario_files.h"
#include "model/failure_screen.h"
#include "model/injection.h"
#include "live_control.h"

enum { REPLAY_MOST_S = 10, AFTERMATH_MS = 1000, TURN_MS = 2000 };

void puzzle_done(struct puzzle *z)
{
	scenario_free(z->replay);
	command_free(z->words);
	free(z->cwd);
	*z = (struct puzzle){ 0 };
}

int puzzle_status(const struct puzzle *z)
{
	return z->scenario && z->scenario->twin && !z->was_solved ? EXIT_FAILED : EXIT_PASSED;
}

static bool is_solved(const struct live_control *c)
{
	const json_t *violation = failure_violation(c->dash);
	if (c->puzzle.scenario->twin)
		return violation && c->puzzle.result.outcome == ATTACK_WON;
	return violation && !json_get(violation, "assumption");
}

/* A run has only one violation, and each undo begins a new run. */
static void ask_twin(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct dash *d = c->dash;
	struct err e = { "" };
	if (!z->scenario->twin || !failure_violation(d) || z->judged_run == c->stores)
		return;
	z->judged_run = c->stores;
	d->playing = false;
	dash_say(d, false, "Repeating your commands on %s...", attack_twin_name(z->scenario));
	c->redraw(c->ctx);
	d->message[0] = '\0';
	if (demo_judge_attack(z->scenario, d->source, &z->result, &e) == 0)
		return;
	z->result.outcome = ATTACK_UNDECIDED;
	snprintf(z->result.text, sizeof z->result.text, "Your commands could not be repeated: %.800s.", e.text);
}

/* --- the replay --- */

/* The commands of the run on the screen, as a demo of one step. */
static struct scenario *record_attack(struct live_control *c, struct err *e)
{
	const struct scenario *puzzle = c->puzzle.scenario;
	struct demo_script script;
	script_init(&script, puzzle->title, "", puzzle->speed);
	script_set_step(&script, 0, &(struct script_step){ .caption = "The same commands now go to correct nodes.",
		.question = "", .note = "", .view = "", .messages = "", .cells = "", .timers = "" });
	char *path = xasprintf("%s" SCENARIO_EXTENSION, source_path(c->dash->source));
	source_reveal(c->dash->source, UINT64_MAX);
	int rc = source_save(c, &(struct recording){ .lab = puzzle->lab, .script = &script }, path, NULL, e);
	struct scenario *attack = rc == 0 ? scenario_load(path, e) : NULL;
	if (rc == 0)
		unlink(path);
	free(path);
	script_done(&script);
	return attack;
}

static int start_replay(struct live_control *c, struct err *e)
{
	struct puzzle *z = &c->puzzle;
	struct demo_cluster cluster;
	struct scenario *replay = record_attack(c, e);
	if (!replay)
		return -1;
	scenario_use_sound_node(replay, z->scenario);
	replay->actions[replay->actions_n - 1].ns += AFTERMATH_MS * NS_PER_MS; /* a saved run ends with a wait */
	replay->speed = fmax(replay->speed, round((double)dash_present_ns(c->dash) / (double)NS_PER_S / REPLAY_MOST_S));
	int rc = demo_cluster_init(&cluster, replay, "sim", (uint64_t)replay->seed, NULL, e);
	if (rc == 0)
		rc = control_start(c, cluster.words, cluster.cwd, e);
	demo_cluster_done(&cluster);
	if (rc != 0) {
		scenario_free(replay);
		return -1;
	}
	c->dash->view = VIEW_CLUSTER;
	presenter_begin(c->presenter, replay, c->live);
	presenter_key(c->presenter, 1);
	z->replay = replay;
	z->stage = PUZZLE_REPLAY;
	return 0;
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
	if (z->stage != PUZZLE_SOLUTION && z->stage != PUZZLE_REPLAY)
		return control_return(c, e);
	if (control_start(c, z->words, z->cwd, e) != 0)
		return -1;
	c->dash->view = VIEW_CLUSTER;
	presenter_begin(c->presenter, z->scenario, c->live);
	scenario_free(z->replay);
	z->replay = NULL;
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
		rc = start_replay(c, &e);
	else if (z->stage == PUZZLE_SOLUTION || z->stage == PUZZLE_REPLAY)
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
	char *text = xasprintf("%s %s", z->result.text, s->steps[s->steps_n - 1].note);
	if (s->twin)
		print_text(z->say, &c->presenter->run, text);
	else
		snprintf(z->say, sizeof z->say, "Solved: %.300s.", json_text(failure_violation(c->dash), "seen"));
	free(text);
	snprintf(z->gate, sizeof z->gate, "PgDn repeats your attack on correct nodes. S saves it as a test. q quits.");
	z->was_solved = true;
}

/* The goal's caption says nothing about the solution's first commands. */
static void caption_solution(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct buf text = BUF_EMPTY;
	buf_str(&text, "A solution: ");
	demo_print_commands(&text, z->scenario, z->scenario->goal_step);
	print_text(z->say, &c->presenter->run, buf_cstr(&text));
	c->dash->narration.say = z->say;
	buf_done(&text);
}

static void caption_end_of_replay(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	bool has_survived = !json_get(source_live_report(c->dash->source), "violation");
	const struct scenario_step *last = &z->scenario->steps[z->scenario->steps_n - 1];
	if (has_survived)
		snprintf(z->say, sizeof z->say, "The correct nodes got the same commands, and broke no rule. %s", last->note);
	else
		snprintf(z->say, sizeof z->say, "These nodes have broken a rule too.");
	snprintf(z->gate, sizeof z->gate, "The end. q quits%s.",
		z->scenario->command ? "" : ", and `dlab demo` lists the other puzzles");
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
	if (z->scenario && r->demo != (z->replay ? z->replay : z->scenario))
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
	if (z->stage == PUZZLE_REPLAY && is_over)
		caption_end_of_replay(c);
	if (z->stage == PUZZLE_SOLUTION && !n->branch && (size_t)n->step == z->scenario->goal_step + 1)
		caption_solution(c);
	if (z->stage == PUZZLE_SOLUTION && is_over)
		n->gate = "PgDn repeats this attack on correct nodes. r lets you try again.";
	if (z->stage == PUZZLE_ATTACK || z->stage == PUZZLE_SOLVED || (z->stage == PUZZLE_REPLAY && is_over)) {
		n->say = z->say;
		n->gate = z->gate;
	}
	return before != hash_bytes(hash_bytes(0, z->say, strlen(z->say)), z->gate, strlen(z->gate));
}

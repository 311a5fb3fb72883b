#include "puzzle.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "demo_cluster.h"
#include "failure_screen.h"
#include "live_control.h"
#include "scenario_files.h"

enum { REPLAY_MOST_S = 10, AFTERMATH_MS = 1000, TURN_MS = 2000 };

void puzzle_done(struct puzzle *z)
{
	scenario_free(z->replay);
	*z = (struct puzzle){ 0 };
}

static bool is_solved(const struct dash *d)
{
	return failure_violation(d) && !json_get(failure_violation(d), "assumption");
}

/* --- the replay --- */

/* The commands of the run on the screen, as a demo of one step. */
static struct scenario *record_attack(const struct live_control *c, struct err *e)
{
	const struct scenario *puzzle = c->puzzle.scenario;
	struct demo_script script;
	script_init(&script, puzzle->title, "", puzzle->speed);
	script_set_step(&script, 0, &(struct script_step){ .caption = "The same commands now go to correct nodes.",
		.question = "", .note = "", .view = "", .messages = "", .cells = "", .timers = "" });
	char *path = xasprintf("%s" SCENARIO_EXTENSION, source_path(c->dash->source));
	source_reveal(c->dash->source, UINT64_MAX);
	int rc = source_save(c->dash->source, &(struct recording){ .lab = puzzle->lab, .script = &script }, path, NULL, e);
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
	replay->path = z->scenario->path;
	replay->node = z->scenario->correct;
	replay->folder = z->scenario->folder;
	replay->command = NULL;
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
	c->dash->message[0] = '\0';
	presenter_key(c->presenter, 1);
	return 0;
}

/* The first PgDn only gives the hint, so that one key cannot spoil the puzzle. */
bool puzzle_key(struct live_control *c, int by)
{
	struct puzzle *z = &c->puzzle;
	struct err e = { "" };
	bool is_in_script = !c->dash->narration.branch;
	bool solution_is_over = z->stage == PUZZLE_SOLUTION && is_in_script && c->presenter->run.phase == DEMO_OVER;
	int rc = 0;
	if (!z->scenario)
		return false;
	if (z->stage == PUZZLE_ATTACK && (by == 0 || (by > 0 && !z->shows_hint)))
		z->shows_hint = true;
	else if (z->stage == PUZZLE_ATTACK && by > 0)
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
	char *hint = xasprintf("Hint: %s (PgDn plays a solution.)", z->scenario->hint);
	print_text(z->say, r, z->shows_hint ? goal : z->scenario->steps[r->step].caption);
	print_text(z->gate, r, z->shows_hint ? hint : goal);
	if (failure_violation(c->dash))
		print_text(z->gate, r, "An attack outside the fault model does not count. u undoes the last action.");
	free(goal);
	free(hint);
}

static void caption_success(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	snprintf(z->say, sizeof z->say, "Solved: %.300s.", json_text(failure_violation(c->dash), "seen"));
	snprintf(z->gate, sizeof z->gate, "PgDn repeats your attack on correct nodes. S saves it as a test.");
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
	snprintf(z->gate, sizeof z->gate, "The end. q quits, and `dlab demo` lists the other puzzles.");
}

/* --- time --- */

static void set_up(struct live_control *c)
{
	struct presenter *p = c->presenter;
	if (p->starting || !c->live)
		return;
	if ((size_t)p->run.step == c->puzzle.scenario->goal_step)
		c->puzzle.stage = PUZZLE_ATTACK;
	else if (c->dash->narration.branch) /* a key came too early */
		control_return(c, &(struct err){ "" });
	else if (!p->run.hurry || !c->dash->playing) /* an early key may have paused it */
		presenter_key(p, 1);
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
	c->dash->message[0] = '\0';
}

bool puzzle_holds_time(const struct live_control *c)
{
	return c->puzzle.stage == PUZZLE_ATTACK &&
		dash_moment(c->dash)->manual == lanes_all_nodes(source_lanes(c->dash->source));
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
	if (z->stage == PUZZLE_ATTACK && is_solved(d))
		d->playing = false;
	if (z->stage == PUZZLE_ATTACK)
		wait_for_player(c);
	z->stage = is_solved(d) ? PUZZLE_SOLVED : PUZZLE_ATTACK;
	(is_solved(d) ? caption_success : caption_attack)(c);
}

bool puzzle_tick(struct live_control *c)
{
	struct puzzle *z = &c->puzzle;
	struct narration *n = &c->dash->narration;
	const struct demo_run *r = &c->presenter->run;
	if (z->scenario && r->demo != (z->replay ? z->replay : z->scenario))
		puzzle_done(z);
	if (!z->scenario && r->demo && r->demo->goal && c->dash->live_sim)
		z->scenario = r->demo;
	if (!z->scenario)
		return false;
	uint64_t before = hash_bytes(hash_bytes(0, z->say, strlen(z->say)), z->gate, strlen(z->gate));
	bool is_over = r->phase == DEMO_OVER && !n->branch && !c->presenter->review.active;
	if (z->stage == PUZZLE_SETUP)
		set_up(c);
	if (z->stage == PUZZLE_ATTACK || z->stage == PUZZLE_SOLVED)
		follow_attack(c);
	if (z->stage == PUZZLE_REPLAY && is_over)
		caption_end_of_replay(c);
	if (z->stage == PUZZLE_SOLUTION && is_over)
		n->gate = "PgDn repeats this attack on correct nodes.";
	if (z->stage == PUZZLE_ATTACK || z->stage == PUZZLE_SOLVED || (z->stage == PUZZLE_REPLAY && is_over)) {
		n->say = z->say;
		n->gate = z->gate;
	}
	return before != hash_bytes(hash_bytes(0, z->say, strlen(z->say)), z->gate, strlen(z->gate));
}

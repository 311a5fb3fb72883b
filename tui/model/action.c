#include "action.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "catalogue.h"
#include "failure_story.h"
#include "guide_find.h"
#include "injection.h"
#include "lesson.h"
#include "menu.h"
#include "prompt.h"
#include "request_examples.h"
#include "run_command.h"
#include "theme.h"
#include "typed_command.h"

enum { SPEED_STEPS = 10, PAGE = 15, ZOOM_LEAST_NS = 1000000 };

#define IN(v) (1u << VIEW_##v)
#define RUN_VIEWS (IN(CLUSTER) | IN(FLOW) | IN(TIMELINE) | IN(LOGS) | IN(OPS) | IN(SCORE) | IN(COMMANDS) | \
	IN(NETWORK))
#define LESSON (1u << VIEW_COUNT) /* the Guide view has other keys while it shows the lesson screen */
#define NOT_LESSON (RUN_VIEWS | IN(HOME) | IN(GUIDE))
#define ANYWHERE (NOT_LESSON | LESSON)

/* --- going about --- */

static void go_view(struct dash *d, enum view v)
{
	if (!d->source && v != VIEW_HOME && v != VIEW_GUIDE) {
		dash_say(d, true, "no run is open; o opens the latest run of the selected lab");
		return;
	}
	if (d->view != VIEW_GUIDE)
		d->before = d->view;
	d->view = v;
	d->pane = d->scroll = 0;
}

#define GO(fn, view) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		(void)arg; \
		go_view(d, VIEW_##view); \
	}
GO(do_cluster, CLUSTER)
GO(do_flow, FLOW)
GO(do_timeline, TIMELINE)
GO(do_logs, LOGS)
GO(do_ops, OPS)
GO(do_score, SCORE)
GO(do_commands, COMMANDS)
GO(do_home, HOME)

static void do_network(struct dash *d, const char *arg)
{
	bool other_picture = d->view == VIEW_NETWORK && !d->pane;
	(void)arg;
	go_view(d, VIEW_NETWORK);
	d->pane = other_picture;
}

static void do_quit(struct dash *d, const char *arg)
{
	(void)arg;
	if (!d->live) {
		d->quit = true;
		return;
	}
	snprintf(d->pending, sizeof d->pending, "quit!");
	dash_say(d, false, "Quitting stops the live run. Enter quits, Esc cancels.");
	d->prompt = PROMPT_SURE;
}

static void do_quit_now(struct dash *d, const char *arg)
{
	(void)arg;
	d->quit = true;
}

static bool demo_is_over(const struct narration *n)
{
	return n->say && n->step == n->steps && n->gate && !n->keys && !n->branch;
}

static void do_back(struct dash *d, const char *arg)
{
	if (d->help || d->inspector) {
		d->help = d->inspector = false;
		d->scroll = 0;
	} else if (lesson_is_shown(d) && d->lesson->page != PAGE_PART) {
		lesson_turn_to(d, PAGE_PART);
	} else if (d->lesson && (RUN_VIEWS >> d->view & 1)) {
		lesson_show(d);
	} else if (d->view == VIEW_GUIDE) {
		go_view(d, d->before == VIEW_GUIDE ? VIEW_HOME : d->before);
	} else if (demo_is_over(&d->narration)) {
		d->quit = true;
	} else if (d->view == VIEW_HOME || !d->home.n || d->narration.say) {
		do_quit(d, arg);
	} else {
		go_view(d, VIEW_HOME);
	}
}

static void do_help(struct dash *d, const char *arg)
{
	(void)arg;
	d->help = !d->help;
	d->scroll = 0;
}

/* --- the playhead --- */

static void stand(struct dash *d)
{
	d->playing = d->follow = false;
}

static void do_play(struct dash *d, const char *arg)
{
	(void)arg;
	d->playing = !d->playing && !(d->follow && d->live && !d->live_sim); /* following real time is playing */
	d->follow = false;
	if (d->playing && !d->live && d->at >= source_count(d->source)) /* from the end it begins again */
		dash_goto(d, 0);
}

static void do_auto(struct dash *d, const char *arg)
{
	(void)arg;
	d->automatic = d->narration.say && !d->automatic;
	dash_say(d, !d->narration.say, "%s", !d->narration.say ? "no demo is running" :
		d->automatic ? "the demo continues by itself" : "the demo waits for a key at each step");
}

static void do_follow(struct dash *d, const char *arg)
{
	(void)arg;
	d->follow = !d->follow;
	if (d->follow)
		dash_goto(d, source_count(d->source));
}

static void do_slower(struct dash *d, const char *arg)
{
	(void)arg;
	d->speed = fmax(d->speed / 2, 1.0 / (1 << SPEED_STEPS));
}

static void do_faster(struct dash *d, const char *arg)
{
	(void)arg;
	d->speed = fmin(d->speed * 2, 1 << SPEED_STEPS);
}

/* The next place of a list that is after (or before) the chosen event. */
static void step_places(struct dash *d, const struct places *p, int by)
{
	int64_t here = places_find(p, d->at), to = here + by;
	if (by < 0 && here >= 0 && p->seq[here] < d->at)
		to = here; /* between two: back to the one before */
	if (p->n > 0)
		dash_goto(d, p->seq[to < 0 ? 0 : to >= (int64_t)p->n ? (int64_t)p->n - 1 : to]);
}

static void step_ops(struct dash *d, int by)
{
	struct places calls = { .n = d->survey.ops_n, .seq = xcalloc(d->survey.ops_n + 1, sizeof(uint32_t)) };
	for (size_t i = 0; i < calls.n; i++)
		calls.seq[i] = d->survey.ops[i].call;
	step_places(d, &calls, by);
	free(calls.seq);
}

static void step_time(struct dash *d, int by)
{
	int64_t from = d->from_ns, to = d->to_ns > from ? d->to_ns : d->survey.end_ns, column = (to - from) / 60 + 1;
	int64_t t = d->t_ns + by * column;
	t = t < 0 ? 0 : t > d->survey.end_ns ? d->survey.end_ns : t;
	dash_goto(d, source_seek(d->source, t));
	d->t_ns = t;
}

static void step_evidence(struct dash *d, int by)
{
	int n = failure_story_count(d->source), to = d->evidence + by;
	d->evidence = to < 0 || n == 0 ? 0 : to >= n ? n - 1 : to;
}

/* Behind the last event of a live run on sim there is the next one, which has not happened yet. */
static void step_live(struct dash *d)
{
	struct err ignored;
	if (d->verbs.send && d->verbs.send(d->verbs.ctx, "step", &ignored) == 0)
		d->follow = true;
}

static void step_flow(struct dash *d, int by)
{
	int one = by < 0 ? -1 : 1;
	for (int i = 0; i < abs(by); i++)
		if (dash_step(d, one))
			d->row += one;
		else if (d->live && d->live_sim && by > 0 && i == 0)
			step_live(d);
}

static void step(struct dash *d, int by)
{
	if (d->help || d->inspector || d->view == VIEW_GUIDE) {
		d->scroll += by;
		d->scroll = d->scroll < 0 ? 0 : d->scroll;
		return;
	}
	if (d->view == VIEW_HOME) {
		home_choose(&d->home, d->home.at + by);
		return;
	}
	stand(d);
	switch (d->view) {
	case VIEW_LOGS: step_places(d, &d->survey.logs, by); break;
	case VIEW_COMMANDS: step_places(d, &d->survey.commands, by); break;
	case VIEW_OPS: step_ops(d, by); break;
	case VIEW_TIMELINE: step_time(d, by); break;
	case VIEW_SCORE: step_evidence(d, by); break;
	default: step_flow(d, by); break;
	}
}

static int page_lines(const struct dash *d)
{
	return lesson_is_shown(d) && !d->help ? d->lesson->height - 1 : PAGE;
}

#define STEP(fn, by) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		(void)arg; \
		step(d, by); \
	}
STEP(do_previous, -1)
STEP(do_page_down, page_lines(d))
STEP(do_page_up, -page_lines(d))

/* In a demo, this key continues, unless the presenter has paused within a step. */
static void do_next(struct dash *d, const char *arg)
{
	(void)arg;
	bool in_demo = !d->narration.branch && (d->narration.gate || (d->narration.say && d->playing));
	if (in_demo && d->verbs.demo && !d->help && !d->inspector && d->view != VIEW_HOME && d->view != VIEW_GUIDE)
		d->verbs.demo(d->verbs.ctx, 1);
	else
		step(d, 1);
}

/* A demo goes on where one can see it, also when the teacher was about to show the roadmap. */
static void narrate(struct dash *d, int by)
{
	if (d->view == VIEW_HOME || d->view == VIEW_GUIDE)
		go_view(d, d->before == VIEW_HOME || d->before == VIEW_GUIDE ? VIEW_CLUSTER : d->before);
	d->verbs.demo(d->verbs.ctx, by);
}

static void do_narrate_next(struct dash *d, const char *arg)
{
	if (d->narration.say && d->verbs.demo && !d->help && !d->inspector)
		narrate(d, 1);
	else
		do_page_down(d, arg);
}

static void do_narrate_back(struct dash *d, const char *arg)
{
	if (d->narration.say && d->verbs.demo && !d->help && !d->inspector)
		narrate(d, -1);
	else
		do_page_up(d, arg);
}

static void do_start(struct dash *d, const char *arg)
{
	(void)arg;
	if (d->help || d->view == VIEW_GUIDE || d->view == VIEW_HOME) {
		step(d, -100000);
		return;
	}
	stand(d);
	d->row = 0;
	dash_goto(d, 1);
}

static void do_end(struct dash *d, const char *arg)
{
	(void)arg;
	if (d->help || d->view == VIEW_GUIDE || d->view == VIEW_HOME) {
		step(d, 100000);
		return;
	}
	stand(d);
	d->row = GRID_MAX;
	dash_goto(d, source_count(d->source));
}

static void do_goto(struct dash *d, const char *arg)
{
	char *end;
	double v = strtod(arg, &end);
	if (end == arg || !isfinite(v) || v < 0 || v > 1e15) {
		dash_say(d, true, ":goto takes an event number, or a time such as 1.5s");
		return;
	}
	stand(d);
	if (*end == 's')
		dash_goto(d, source_seek(d->source, (int64_t)(fmin(v, 9e9) * 1e9)));
	else
		dash_goto(d, v < 1 ? 1 : (uint64_t)v);
}

/* --- looking closer --- */

static void do_enter(struct dash *d, const char *arg)
{
	struct err e;
	(void)arg;
	if (d->view == VIEW_HOME && d->home.n > 0) {
		if (lesson_open(d, d->home.lab[d->home.at].lab, &e) == 0)
			return;
		snprintf(d->guide_lab, sizeof d->guide_lab, "%s", d->home.lab[d->home.at].lab->id);
		if (dash_guide(d, d->guide_lab, MIN_W, &e) != 0)
			dash_say(d, true, "%s", e.text);
		else
			go_view(d, VIEW_GUIDE);
		const struct part *part = home_part(&d->home);
		snprintf(d->guide_part, sizeof d->guide_part, "%s", part ? part->id : "");
	} else if (d->view == VIEW_SCORE && failure_story_event(d->source, d->evidence)) {
		dash_goto(d, failure_story_event(d->source, d->evidence));
		go_view(d, VIEW_FLOW);
	} else if (d->source) {
		const struct event *event = d->inspector ? source_at(d->source, d->at) : NULL;
		if (!d->inspector && (d->view == VIEW_LOGS || d->view == VIEW_COMMANDS || d->view == VIEW_OPS))
			step(d, 0); /* to the highlighted row, which the playhead may have passed */
		stand(d);
		if (event && event->cause && event->cause < event->seq)
			dash_goto(d, event->cause);
		else
			d->inspector = !d->inspector;
		d->scroll = 0;
	}
}

static void do_lesson(struct dash *d, const char *arg)
{
	struct err e;
	int lab = *arg ? home_find(&d->home, arg) : d->home.at;
	if (lab < 0 || d->home.n == 0)
		dash_say(d, true, "there is no lab \"%s\" on the roadmap", arg);
	else if (lesson_open(d, d->home.lab[lab].lab, &e) != 0)
		dash_say(d, true, "%s", e.text);
}

static void do_test(struct dash *d, const char *arg)
{
	if (!lesson_is_shown(d))
		do_lesson(d, "");
	if (lesson_is_shown(d))
		lesson_key_run(d, arg);
}

static void do_scene(struct dash *d, const char *arg)
{
	struct err e = { "demos cannot be started in this mode" };
	(void)arg;
	const struct lab *lab = lesson_is_shown(d) ? d->lesson->lab : d->home.n ? d->home.lab[d->home.at].lab : NULL;
	if (!lab || !d->verbs.scene || d->verbs.scene(d->verbs.ctx, lab->id, &e) != 0)
		dash_say(d, true, "%s", e.text);
}

static void do_failure(struct dash *d, const char *arg)
{
	const struct latest_failure *f = &d->home.failure;
	struct err e = { "" };
	(void)arg;
	if (lesson_is_shown(d))
		lesson_key_failure(d, arg);
	else if (!f->lab)
		dash_say(d, true, "there is no failure to open");
	else if (!*f->run)
		dash_say(d, true, "its run file is gone; run the test again");
	else if (!d->verbs.open || d->verbs.open(d->verbs.ctx, d, f->run, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "runs cannot be opened in this mode");
	else
		home_choose(&d->home, home_find(&d->home, f->lab->id));
}

static void do_causes(struct dash *d, const char *arg)
{
	(void)arg;
	d->causes = !d->causes;
	dash_say(d, false, d->causes ? "< happened before the selected event, > after it, dim: concurrent" : "");
	if (d->causes && !source_finished(d->source))
		dash_say(d, true, "causal order is available once the run has ended");
}

static void do_all(struct dash *d, const char *arg)
{
	(void)arg;
	d->all = !d->all;
	dash_say(d, false,
		d->all ? "showing all events" : "hiding repeats, unchanged states, timers and sends");
}

static void do_pane(struct dash *d, const char *arg)
{
	(void)arg;
	if (d->view == VIEW_LOGS || d->view == VIEW_SCORE)
		d->pane = !d->pane;
	else if (d->source)
		d->node = (d->node + 1) % source_lanes(d->source)->nodes;
}

static void do_presenter(struct dash *d, const char *arg)
{
	(void)arg;
	d->presenter = !d->presenter;
}

static void do_split(struct dash *d, const char *arg)
{
	(void)arg;
	d->single = !d->single;
	dash_say(d, false, d->single ? "one view at a time" : "wide terminals show several views side by side");
}

static void do_table(struct dash *d, const char *arg)
{
	(void)arg;
	d->table = !d->table;
	dash_say(d, false, d->table ? "showing the table" : "showing the nodes' pictures, if they draw any");
}

static void do_mouse(struct dash *d, const char *arg)
{
	(void)arg;
	d->mouse = !d->mouse;
	dash_say(d, false, d->mouse ? "mouse on; press M again to select text in the terminal" : "mouse off");
}

static void do_theme(struct dash *d, const char *arg)
{
	struct err e;
	if (theme_choose(arg && *arg ? arg : theme_current() == THEME_DARK ? "light" : "dark", &e) != 0)
		dash_say(d, true, "%s", e.text);
}

static void do_blank(struct dash *d, const char *arg)
{
	(void)arg;
	d->blank = !d->blank;
}

static void do_find(struct dash *d, const char *arg)
{
	(void)arg;
	prompt_open(d, PROMPT_FIND, "");
}

static void find(struct dash *d, int by)
{
	struct slice word = slice_of(d->find);
	if (!word.n) {
		dash_say(d, true, "no previous search; press / to search");
		return;
	}
	if (d->view == VIEW_GUIDE) {
		guide_find(d, by);
		return;
	}
	if (!d->source) {
		dash_say(d, true, "no run is open");
		return;
	}
	stand(d);
	for (uint64_t q = d->at; (q += (uint64_t)(int64_t)by) > 0 && q <= source_count(d->source);) {
		const struct event *e = source_at(d->source, q);
		if (e && dash_shows(d, e) && event_says(d->source, e, word)) {
			dash_goto(d, q);
			return;
		}
	}
	dash_say(d, true, "no match for \"%s\" %s this event", d->find, by > 0 ? "after" : "before");
}

static void do_find_next(struct dash *d, const char *arg)
{
	(void)arg;
	find(d, 1);
}

static void do_find_previous(struct dash *d, const char *arg)
{
	(void)arg;
	find(d, -1);
}

static void do_filter(struct dash *d, const char *arg)
{
	if (*arg)
		filter_set(&d->filter, source_lanes(d->source), arg);
	else
		prompt_open(d, PROMPT_FILTER, d->filter.text);
	if (*arg && *d->filter.wrong)
		dash_say(d, true, "%s", d->filter.wrong);
}

static void zoom(struct dash *d, double by)
{
	int64_t end = d->survey.end_ns, from = d->from_ns, to = d->to_ns > from ? d->to_ns : end;
	double half = (double)(to - from) / 2 * by;
	if (half * 2 >= (double)end || half * 2 < ZOOM_LEAST_NS) {
		if (by > 1)
			d->from_ns = d->to_ns = 0;
		return;
	}
	d->from_ns = d->t_ns - (int64_t)half < 0 ? 0 : d->t_ns - (int64_t)half;
	d->to_ns = d->from_ns + (int64_t)(2 * half);
}

static void do_zoom_in(struct dash *d, const char *arg)
{
	(void)arg;
	zoom(d, 0.5);
}

static void do_zoom_out(struct dash *d, const char *arg)
{
	(void)arg;
	zoom(d, 2);
}

/* Past the last column, the board chooses its columns itself again. */
static void scroll_board(struct dash *d, int by)
{
	struct board_window *w = &d->board;
	bool at_end = w->last >= w->columns - 1 && w->last - w->first < w->shown;
	if (w->shown == w->columns) {
		dash_say(d, false, "no columns to scroll to");
	} else if (by > 0 && at_end) {
		w->scrolled = false;
		dash_say(d, false, "following the newest columns");
	} else {
		w->scrolled = true;
		w->first = w->first + by < 0 ? 0 : w->first + by;
		w->last = w->first + w->shown - 1;
	}
}

static void do_columns_left(struct dash *d, const char *arg)
{
	(void)arg;
	scroll_board(d, -1);
}

static void do_columns_right(struct dash *d, const char *arg)
{
	(void)arg;
	scroll_board(d, 1);
}

/* --- runs --- */

static void do_open(struct dash *d, const char *arg)
{
	struct err e = { "" };
	const char *run = *arg ? arg : d->view == VIEW_HOME && d->home.n ? d->home.lab[d->home.at].lab->id : "";
	if (!d->verbs.open || d->verbs.open(d->verbs.ctx, d, run, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "runs cannot be opened in this mode");
}

static void do_write(struct dash *d, const char *arg)
{
	struct err e = { "" };
	const char *path = *arg ? arg : "dlab-screen.txt";
	if (!d->verbs.write || d->verbs.write(d->verbs.ctx, d, path, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "files cannot be written in this mode");
	else
		dash_say(d, false, "saved the screen to %s", path);
}

static void do_debug(struct dash *d, const char *arg)
{
	struct err e = { "" };
	(void)arg;
	stand(d);
	if (!d->verbs.debug || d->verbs.debug(d->verbs.ctx, d, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "a debugger needs a terminal");
}

static void do_save(struct dash *d, const char *arg)
{
	struct err e = { "" };
	if (!*arg)
		prompt_open(d, PROMPT_COMMAND, "save what-if.scenario");
	else if (!d->verbs.save || d->verbs.save(d->verbs.ctx, d, arg, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "files cannot be written in this mode");
	else
		dash_say(d, false, "saved the scenario %s; play it with `dlab demo %s`", arg, arg);
}

static void do_copy(struct dash *d, const char *arg)
{
	const struct event *e = d->source ? source_at(d->source, d->at) : NULL;
	(void)arg;
	if (!e || !d->verbs.copy)
		return;
	d->verbs.copy(d->verbs.ctx, source_body(d->source, e));
	dash_say(d, false, "copied the event to the clipboard (if the terminal allows it)");
}

/* --- verbs: lines for `dlab run` --- */

static const char *name_of(const struct dash *d, int node)
{
	return d->source ? lane_name(source_lanes(d->source), node) : "";
}

static void verb(struct dash *d, const char *what, const char *arg)
{
	char *line = xasprintf("%s %s", what, arg);
	inject(d, line);
	free(line);
}

static void node_verb(struct dash *d, const char *what, const char *arg)
{
	verb(d, what, *arg ? arg : name_of(d, d->node));
}

#define NODE_VERB(fn, what) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		node_verb(d, what, arg); \
	}
NODE_VERB(do_isolate, "isolate")
NODE_VERB(do_halves, "halves")
NODE_VERB(do_bridge, "bridge")
NODE_VERB(do_kill, "kill")
NODE_VERB(do_start_node, "start")
NODE_VERB(do_power_loss, "powerloss")
NODE_VERB(do_corrupt, "corrupt")

static void do_pause(struct dash *d, const char *arg)
{
	bool paused = !*arg && inject_state(d).now->node[d->node].life == LIFE_PAUSED;
	node_verb(d, paused ? "resume" : "pause", arg);
}

#define ASKING_VERB(fn, what, begin) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		if (*arg) \
			verb(d, what, arg); \
		else \
			prompt_open(d, PROMPT_COMMAND, begin); \
	}
ASKING_VERB(do_cut, "cut", "cut ")
ASKING_VERB(do_delay, "latency", "latency * > * 80ms")
ASKING_VERB(do_late, "late", "late * > * 300ms")
ASKING_VERB(do_loss, "loss", "loss * > * 30%")
ASKING_VERB(do_skew, "skew", "skew n1 +5s")
ASKING_VERB(do_clock_jump, "jump", "jump n1 -1s")
ASKING_VERB(do_drift, "drift", "drift n1 +10%")

static void do_ring(struct dash *d, const char *arg)
{
	verb(d, "ring", arg);
}

static void do_heal(struct dash *d, const char *arg)
{
	verb(d, "heal", arg);
}

static void do_request(struct dash *d, const char *arg)
{
	char begin[PROMPT_MAX];
	if (*arg) {
		verb(d, "send", arg);
		return;
	}
	snprintf(begin, sizeof begin, "request %s ", name_of(d, d->node));
	prompt_open(d, PROMPT_COMMAND, begin);
}

static void do_fork(struct dash *d, const char *arg)
{
	(void)arg;
	inject_unchecked(d, "state");
}

static void take_back(struct dash *d, int (*how)(void *, struct err *))
{
	struct err e = { "there is no live run" };
	if (!how || how(d->verbs.ctx, &e) != 0)
		dash_say(d, true, "%s", e.text);
}

static void do_undo(struct dash *d, const char *arg)
{
	(void)arg;
	take_back(d, d->verbs.undo);
}

static void do_return(struct dash *d, const char *arg)
{
	(void)arg;
	take_back(d, d->verbs.rejoin);
}

/* --- the selection --- */

static void do_previous_node(struct dash *d, const char *arg)
{
	(void)arg;
	d->node = (d->node ? d->node : source_lanes(d->source)->nodes) - 1;
}

/* By name or role; LANE_NONE and a message if there is none. */
static int find_node(struct dash *d, const char *word)
{
	struct run_state s = inject_state(d);
	struct err e;
	err_set(&e, "expected one node (%s to %s), not \"%.40s\"", name_of(d, 0), name_of(d, s.lanes->nodes - 1), word);
	lane_set in_role = run_state_is_role(&s, slice_of(word)) ? run_state_find_role(&s, slice_of(word), &e) : 0;
	for (int node = 0; node < s.lanes->nodes; node++)
		if ((in_role & lane_bit(node)) || strcmp(word, name_of(d, node)) == 0)
			return node;
	dash_say(d, true, "%s", e.text);
	return LANE_NONE;
}

static void do_menu(struct dash *d, const char *arg)
{
	int node = *arg ? find_node(d, arg) : d->node;
	if (node == LANE_NONE)
		return;
	d->node = node;
	menu_open_node(d);
}

static void do_link(struct dash *d, const char *arg)
{
	int peer = *arg ? find_node(d, arg) : LANE_NONE;
	if (!*arg || peer != LANE_NONE)
		menu_open_link(d, peer);
}

static void do_move_on(struct dash *d, const char *arg)
{
	(d->guide_match >= 0 && d->lesson->study.state != STUDY_PASSED ? do_find_next : lesson_key_move_on)(d, arg);
}

/* --- the table: what breaks something at once has a capital letter, what asks first a small one --- */

const struct action all_actions[] = {
	{ "play", { ' ' }, "space", RUN_VIEWS, "play", "play or pause", do_play },
	{ "edit", { 'e' }, "e", LESSON, "edit", "edit your node in $EDITOR", lesson_key_edit },
	{ "page-down", { ' ' }, "space", LESSON, "scroll", "the lesson's next page", do_narrate_next },
	{ "hint", { 'h' }, "h", LESSON, "hint", "the next hint for the failed test", lesson_key_hint },
	{ "answer", { 'a' }, "a", LESSON, "answer", "reveal the answer, or go to the next question", lesson_key_answer },
	{ "failure", { 'f' }, "f", LESSON, "failure", "open the failed run", do_failure },
	{ "scene", { 'x' }, "x", LESSON, "demo", "play the demo of the part or the lab", do_scene },
	{ "test", { 'r', 't' }, "r t", LESSON, "run", "run the part's tests now", do_test },
	{ "move-on", { 'n' }, "n", LESSON, "next", "move on after a pass; or the next match", do_move_on },
	{ "results", { KEYS_TAB }, "Tab", LESSON, "results", "the whole verdict, hints and all tests", lesson_key_results },
	{ "shell", { '!' }, "!", LESSON, "shell", "a shell for the lesson's commands", lesson_key_shell },
	{ "previous-part", { '[' }, "[", LESSON, NULL, "the lab's previous part", lesson_key_previous_part },
	{ "next-part", { ']' }, "]", LESSON, NULL, "the lab's next part", lesson_key_next_part },
	{ "whole", { 'v' }, "v", LESSON, NULL, "the whole lesson, or only this part", lesson_key_whole },
	{ "next", { KEYS_DOWN, 'j', KEYS_ENTER }, "down j Enter", LESSON, NULL, "the lesson's next line", do_next },
	{ "previous", { KEYS_UP, 'k' }, "up k", LESSON, NULL, "its previous line", do_previous },
	{ "next", { '.', KEYS_RIGHT, KEYS_DOWN }, ". right down", NOT_LESSON, "next", "next event, line or lab", do_next },
	{ "next", { 'j', 'l' }, "j l", NOT_LESSON, NULL, "same as above", do_next },
	{ "previous", { KEYS_LEFT, KEYS_UP }, "left up", NOT_LESSON, NULL, "previous event, line or lab", do_previous },
	{ "previous", { 'k', 'h' }, "k h", NOT_LESSON, NULL, "same as above", do_previous },
	{ "page-down", { KEYS_PAGE_DOWN, 4 }, "PgDn ctrl-d", ANYWHERE, NULL,
	  "forward 15 rows; in a demo, the next step", do_narrate_next },
	{ "page-up", { KEYS_PAGE_UP, 21 }, "PgUp ctrl-u", ANYWHERE, NULL,
	  "back 15 rows; in a demo, the previous step", do_narrate_back },
	{ "first", { 'g', KEYS_HOME }, "g Home", ANYWHERE, NULL, "go to the start", do_start },
	{ "last", { 'G', KEYS_END }, "G End", ANYWHERE, NULL, "go to the end", do_end },
	{ "enter", { KEYS_ENTER, 13 }, "Enter", NOT_LESSON, "view",
	  "inspect or open the selection", do_enter },
	{ "test", { 't' }, "t", IN(HOME), "test", "test the selected lab's current part", do_test },
	{ "scene", { 'x' }, "x", IN(HOME), "demo", "play a demo for the selected lab", do_scene },
	{ "failure", { 'f' }, "f", IN(HOME), NULL, "open the run of the latest failure", do_failure },
	{ "slower", { '<' }, "<", RUN_VIEWS, NULL, "halve the playback speed", do_slower },
	{ "faster", { '>' }, ">", RUN_VIEWS, "speed", "double the playback speed", do_faster },
	{ "auto", { 'A' }, "A", RUN_VIEWS, NULL, "in a demo, continue without keys", do_auto },
	{ "follow", { 'F' }, "F", RUN_VIEWS, NULL, "follow the latest event of a live run", do_follow },
	{ "goto", { 0 }, "", RUN_VIEWS, NULL, "go to an event (123) or a time (1.5s)", do_goto },
	{ "cluster", { '1' }, "1", ANYWHERE, NULL, "nodes, links and messages in flight", do_cluster },
	{ "flow", { '2' }, "2", ANYWHERE, NULL, "sequence diagram of the messages", do_flow },
	{ "timeline", { '3' }, "3", ANYWHERE, NULL, "overview of the whole run", do_timeline },
	{ "logs", { '4' }, "4", ANYWHERE, NULL, "the nodes' log output", do_logs },
	{ "operations", { '5' }, "5", ANYWHERE, NULL, "client requests and replies", do_ops },
	{ "score", { '6' }, "6", ANYWHERE, NULL, "the verdict and its evidence", do_score },
	{ "commands", { '7' }, "7", ANYWHERE, NULL, "every tc, nft and docker command", do_commands },
	{ "network", { '8' }, "8", ANYWHERE, NULL, "graph, messages in flight and timers", do_network },
	{ "lesson", { 0 }, "", IN(HOME) | LESSON, NULL, "open a lab beside its tests: LAB", do_lesson },
	{ "home", { 'H' }, "H", ANYWHERE, NULL, "the roadmap", do_home },
	{ "find", { '/' }, "/", RUN_VIEWS | IN(GUIDE) | LESSON, "find", "search for text", do_find },
	{ "find-next", { 'n' }, "n", RUN_VIEWS | IN(GUIDE), NULL, "next match", do_find_next },
	{ "find-previous", { 'N' }, "N", RUN_VIEWS | IN(GUIDE) | LESSON, NULL, "previous match", do_find_previous },
	{ "filter", { 'f' }, "f", RUN_VIEWS, "filter",
	  "e.g. type=vote node=n2 kind=drop !text", do_filter },
	{ "all", { 'z' }, "z", IN(FLOW), NULL, "show all events, or hide repeats", do_all },
	{ "causes", { 'a' }, "a", IN(FLOW), "causes",
	  "mark the event's causes and effects", do_causes },
	{ "zoom-in", { '+', '=' }, "+", IN(TIMELINE), "zoom", "zoom in", do_zoom_in },
	{ "zoom-out", { '-' }, "-", IN(TIMELINE), NULL, "zoom out", do_zoom_out },
	{ "columns-left", { '[' }, "[", IN(CLUSTER), NULL, "scroll the columns left", do_columns_left },
	{ "columns-right", { ']' }, "]", IN(CLUSTER), NULL, "scroll right; at the end, follow the newest", do_columns_right },
	{ "pane", { KEYS_TAB }, "Tab", RUN_VIEWS, NULL, "next node; in Logs, one column per node", do_pane },
	{ "previous-node", { KEYS_BACK_TAB }, "Shift-Tab", RUN_VIEWS, NULL, "select the previous node", do_previous_node },
	{ "menu", { 'e' }, "e", RUN_VIEWS, NULL, "the selected node's faults and requests", do_menu },
	{ "link", { 'E' }, "E", RUN_VIEWS, NULL, "the faults of its link to a node: n2", do_link },
	{ "cut", { 'c' }, "c", RUN_VIEWS, NULL, "partition: n1,n2 | n3, or one-way: n1 > n2", do_cut },
	{ "isolate", { 'I' }, "I", RUN_VIEWS, NULL, "disconnect the selected node", do_isolate },
	{ "halves", { 'V' }, "V", RUN_VIEWS, NULL, "put the selected node in a minority", do_halves },
	{ "bridge", { 0 }, "", RUN_VIEWS, NULL, "two halves joined by the selected node", do_bridge },
	{ "ring", { 'R' }, "R", RUN_VIEWS, NULL, "each node reaches a different majority", do_ring },
	{ "kill", { 'K' }, "K", RUN_VIEWS, NULL, "crash the selected node (SIGKILL)", do_kill },
	{ "start", { 's' }, "s", RUN_VIEWS, NULL, "restart the selected node", do_start_node },
	{ "pause", { 'p' }, "p", RUN_VIEWS, NULL, "pause or resume the selected node", do_pause },
	{ "latency", { 'd' }, "d", RUN_VIEWS, NULL, "delay messages: n1 > * 80ms", do_delay },
	{ "late", { 0 }, "", RUN_VIEWS, NULL, "hold, then deliver a burst: * > n1 300ms", do_late },
	{ "loss", { 'L' }, "L", RUN_VIEWS, NULL, "drop messages: * > * 30%", do_loss },
	{ "heal", { '0' }, "0", RUN_VIEWS, NULL, "remove all network faults", do_heal },
	{ "skew", { 0 }, "", RUN_VIEWS, NULL, "set a wall clock's offset: n1 +5s", do_skew },
	{ "jump", { 0 }, "", RUN_VIEWS, NULL, "step a wall clock: n1 -1s", do_clock_jump },
	{ "drift", { 0 }, "", RUN_VIEWS, NULL, "speed up or slow down a clock: n1 +10%", do_drift },
	{ "powerloss", { 0 }, "", RUN_VIEWS, NULL, "crash and lose unsynced data (--disk)", do_power_loss },
	{ "corrupt", { 0 }, "", RUN_VIEWS, NULL, "flip a bit in a stored file (--disk)", do_corrupt },
	{ "request", { 'm' }, "m", RUN_VIEWS, NULL, "send a client request: n1 add value=3", do_request },
	{ "undo", { 'u' }, "u", RUN_VIEWS, NULL, "take back the last fault or request (sim)", do_undo },
	{ "return", { 'r' }, "r", RUN_VIEWS, NULL, "leave a branch for the demo's script", do_return },
	{ "fork", { 0 }, "", RUN_VIEWS, NULL, "continue live from the selected event (sim)", do_fork },
	{ "debug", { 'D' }, "D", RUN_VIEWS, NULL, "stop a debugger in the event's handler", do_debug },
	{ "open", { 'o' }, "o", ANYWHERE, "open", "open a run: FILE, LAB or LAB/TEST", do_open },
	{ "write", { 'w' }, "w", ANYWHERE, NULL, "save this screen to a file", do_write },
	{ "save", { 'S' }, "S", RUN_VIEWS, NULL, "save a live run as a scenario: FILE", do_save },
	{ "copy", { 'y' }, "y", RUN_VIEWS, NULL, "copy the selected event's text", do_copy },
	{ "presenter", { 'B' }, "B", IN(CLUSTER), NULL, "large layout for a projector", do_presenter },
	{ "table", { 0 }, "", IN(CLUSTER), NULL, "the table, or the nodes' pictures", do_table },
	{ "split", { 'W' }, "W", RUN_VIEWS, NULL, "in a wide terminal: one view, or several", do_split },
	{ "mouse", { 'M' }, "M", ANYWHERE, NULL, "turn mouse control on or off", do_mouse },
	{ "theme", { 'T' }, "T", ANYWHERE, NULL, "switch between light and dark colours", do_theme },
	/* as clickers send it */
	{ "blank", { 'b' }, "b", ANYWHERE, NULL, "blank the screen", do_blank },
	{ "help", { '?' }, "?", ANYWHERE, NULL, "list the keys for this view", do_help },
	{ "back", { 'q', KEYS_ESC }, "q Esc", ANYWHERE, NULL, "go back; on the roadmap or in a demo, quit", do_back },
	{ "quit", { 'Q', KEYS_CTRL_C }, "Q ctrl-c", ANYWHERE, NULL, "quit", do_quit },
	{ "quit!", { 0 }, "", ANYWHERE, NULL, "quit without confirmation", do_quit_now },
	{ 0 },
};

bool action_is_here(const struct dash *d, const struct action *a)
{
	return a->views & (lesson_is_shown(d) ? LESSON : 1u << d->view);
}

static const struct action *action_of_key(const struct dash *d, int key)
{
	for (const struct action *a = all_actions; a->name; a++)
		for (int i = 0; i < ACTION_KEYS; i++)
			if (a->key[i] == key && action_is_here(d, a))
				return a;
	return NULL;
}

const struct action *action_named(struct slice name)
{
	const struct action *found = NULL;
	for (const struct action *a = all_actions; a->name; a++)
		if (slice_is(name, a->name) && (!found || found->views == LESSON)) /* the lesson has other keys for some */
			found = a;
	return found;
}

static void perform(struct dash *d, const struct action *a, const char *arg)
{
	if ((a->views & RUN_VIEWS) == a->views && !d->source)
		dash_say(d, true, "no run is open");
	else if (a->views == LESSON && !lesson_is_shown(d))
		dash_say(d, true, ":%s works in a lesson, which :lesson opens", a->name);
	else
		a->fn(d, arg);
}

/* Without arguments, "crash" does what :kill does. */
static void bare_fault(struct dash *d, const struct typed_verb *v)
{
	const struct action *a = action_named(slice_of(v->means));
	if (a && a->fn == do_cut)
		prompt_open(d, PROMPT_COMMAND, "partition ");
	else if (a)
		a->fn(d, "");
	else if (strcmp(v->word, "resume") == 0 || strcmp(v->word, "reconnect") == 0)
		node_verb(d, v->word, "");
	else
		inject(d, v->word);
}

/* A line that begins with a request's type goes to the selected node. False if it is neither a fault nor a request. */
static bool try_injecting(struct dash *d, const char *line, struct slice word, const char *arg)
{
	struct run_state state = inject_state(d);
	const struct typed_verb *v = typed_verb_find(word);
	if (v && *arg)
		inject(d, line);
	else if (v)
		bare_fault(d, v);
	else if (typed_command_begins(&state, word))
		(*arg ? do_request : do_menu)(d, line);
	else {
		json_t *examples = request_examples(&state);
		char *request = xasprintf("%s %s", name_of(d, d->node), line);
		bool known = member_get(examples, word);
		if (known)
			do_request(d, request);
		free(request);
		json_decref(examples);
		return known;
	}
	return true;
}

static void unknown_command(struct dash *d, struct slice word)
{
	char *typed = xasprintf("%.*s", SLICE_ARG(word));
	struct nearest near = { .word = typed };
	for (const struct typed_verb *v = typed_verbs; v->word; v++)
		nearest_offer(&near, v->word);
	for (const struct action *a = all_actions; a->name; a++)
		nearest_offer(&near, a->name);
	if (typed_verb_find(word))
		dash_say(d, true, "no run is open");
	else if (near.best)
		dash_say(d, true, "there is no command \"%.40s\"; did you mean :%s?", typed, near.best);
	else
		dash_say(d, true, "there is no command \"%.40s\"; ? lists the keys and commands", typed);
	free(typed);
}

/* Commands that would otherwise ignore an argument that was meant for the run, as in `:all read`. */
static bool misreads_argument(const struct action *a, const char *arg)
{
	return *arg && (a->fn == do_all || a->fn == do_split || (a->fn == do_write && strchr(arg, '=')));
}

void action_command(struct dash *d, const char *line)
{
	line += strspn(line, " :");
	struct slice word = { line, strcspn(line, " ") };
	const char *arg = line + word.n + strspn(line + word.n, " ");
	const struct action *a = action_named(word);
	if (!word.n || (d->source && (!a || misreads_argument(a, arg)) && try_injecting(d, line, word, arg)))
		return;
	if (a && a->fn == do_split && *arg)
		dash_say(d, true, ":split arranges the views; did you mean :partition %s?", arg);
	else if (a)
		perform(d, a, arg);
	else
		unknown_command(d, word);
}

/* --- the prompt --- */

static void accept(struct dash *d)
{
	enum prompt_kind kind = d->prompt;
	char line[PROMPT_MAX];
	d->prompt = PROMPT_NONE;
	snprintf(line, sizeof line, "%s", kind == PROMPT_SURE ? d->pending : d->typed);
	while (*line && line[strlen(line) - 1] == ' ')
		line[strlen(line) - 1] = '\0';
	d->message[0] = '\0';
	if (kind == PROMPT_COMMAND) {
		if (*line)
			memcpy(d->editor.last, line, strlen(line) + 1);
		action_command(d, line);
	} else if (kind == PROMPT_FIND && *line) {
		snprintf(d->find, sizeof d->find, "%s", line);
		find(d, 1);
	} else if (kind == PROMPT_SURE && strcmp(line, "quit!") == 0) {
		d->quit = true;
	} else if (kind == PROMPT_SURE) {
		inject_into_fork(d, line);
	}
}

static void cancel(struct dash *d)
{
	if (d->prompt == PROMPT_FILTER)
		filter_set(&d->filter, source_lanes(d->source), "");
	d->prompt = PROMPT_NONE;
	d->message[0] = '\0';
}

static void prompt_key(struct dash *d, int key)
{
	if (key == KEYS_ENTER || key == 13) {
		accept(d);
		return;
	}
	if (key == KEYS_ESC || key == KEYS_CTRL_C) {
		cancel(d);
		return;
	}
	if (d->prompt == PROMPT_SURE)
		return;
	prompt_edit(d, key);
	if (d->prompt == PROMPT_FILTER)
		filter_set(&d->filter, source_lanes(d->source), d->typed);
}

/* Any other key closes the help, so that its effect is seen. */
static bool acts_on_help(const struct action *a)
{
	return a->fn == do_next || a->fn == do_previous || a->fn == do_narrate_next || a->fn == do_narrate_back ||
		a->fn == do_start || a->fn == do_end || a->fn == do_help || a->fn == do_back;
}

/* One Esc too many must not end a demo, or leave the run whose error it was to clear. */
static bool escape_only_clears(const struct dash *d)
{
	return !d->help && !d->inspector && (RUN_VIEWS >> d->view & 1) &&
		(d->narration.say || (d->live && *d->message));
}

bool action_key(struct dash *d, int key)
{
	if (d->blank) {
		d->blank = false;
		return true;
	}
	if (d->prompt != PROMPT_NONE) {
		prompt_key(d, key);
		return true;
	}
	bool had_menu = d->menu.items;
	if (had_menu && (key < 0 || menu_key(d, key)))
		return true;
	if (key == KEYS_ESC && escape_only_clears(d)) {
		d->message[0] = '\0';
		return true;
	}
	if (key == ':') {
		prompt_open(d, PROMPT_COMMAND, "");
		return true;
	}
	const struct action *a = action_of_key(d, key);
	if (!a)
		return had_menu;
	d->message[0] = '\0';
	d->help &= acts_on_help(a);
	perform(d, a, "");
	return true;
}

/* --- the mouse --- */

/* The list stands still under the mouse. */
static void click_event(struct dash *d, uint64_t seq, int line)
{
	if (seq == d->at && d->view != VIEW_SCORE) {
		do_enter(d, "");
		return;
	}
	stand(d);
	dash_goto(d, seq);
	d->row = line;
	if (d->view == VIEW_SCORE)
		go_view(d, VIEW_FLOW);
}

static void click_time(struct dash *d, const struct spot *s, int x)
{
	int64_t t = s->value + (int64_t)((double)(s->more - s->value) * (x - s->r.x) / s->r.w);
	stand(d);
	dash_goto(d, source_seek(d->source, t));
	d->t_ns = t;
}

static void click_lab(struct dash *d, int lab)
{
	if (lab == d->home.at)
		do_enter(d, "");
	else
		home_choose(&d->home, lab);
}

static void click_node(struct dash *d, int node)
{
	d->node = node;
	if (inject_is_possible(d))
		menu_open_node(d);
}

/* `b` may be a service. */
static void click_link(struct dash *d, int a, int b)
{
	int peer = d->node == b ? a : b;
	d->node = peer == b ? a : b;
	menu_open_link(d, peer);
}

static bool names_missing_node(const struct dash *d, const struct spot *s)
{
	return (s->kind == SPOT_NODE || s->kind == SPOT_LINK) && !lane_is_node(source_lanes(d->source), (int)s->value);
}

static bool is_in_name(const struct cell *cell)
{
	return (cell->c >= 'a' && cell->c <= 'z') || (cell->c >= '0' && cell->c <= '9');
}

/* A node's name can be clicked wherever it is written, as in a picture or a caption. */
static bool name_at(const struct dash *d, const struct grid *g, int x, int y, struct spot *out)
{
	char word[8] = "";
	size_t n = 0;
	if (!d->source || !(RUN_VIEWS >> d->view & 1) || x < 0 || x >= g->w || y < 0 || y >= g->h)
		return false;
	const struct cell *row = &g->cells[y * g->w];
	while (x > 0 && is_in_name(&row[x - 1]))
		x--;
	for (; x < g->w && n < sizeof word && is_in_name(&row[x]); x++)
		word[n++] = (char)row[x].c;
	*out = (struct spot){ .kind = SPOT_NODE, .value = lane_find(source_lanes(d->source), (struct slice){ word, n }) };
	return !names_missing_node(d, out);
}

bool action_click(struct dash *d, const struct grid *g, int x, int y)
{
	const struct spot *s = grid_spot_at(g, x, y);
	struct spot name;
	if (!s && name_at(d, g, x, y, &name))
		s = &name;
	bool in_footer = y == g->h - 1;
	if (d->menu.items && !in_footer && (!s || (s->kind != SPOT_ITEM && s->kind != SPOT_NODE && s->kind != SPOT_LINK))) {
		d->menu.items = 0;
		return true;
	}
	if (d->blank || (d->help && !in_footer) || d->prompt != PROMPT_NONE || !s || names_missing_node(d, s))
		return false;
	switch (s->kind) {
	case SPOT_EVENT: click_event(d, (uint64_t)s->value, (int)s->more); break;
	case SPOT_NODE: click_node(d, (int)s->value); break;
	case SPOT_LINK: click_link(d, (int)s->value, (int)s->more); break;
	case SPOT_ITEM: menu_choose(d, (int)s->value); break;
	case SPOT_TIME: click_time(d, s, x); break;
	case SPOT_LAB: click_lab(d, (int)s->value); break;
	case SPOT_KEY: return action_key(d, (int)s->value);
	}
	return true;
}

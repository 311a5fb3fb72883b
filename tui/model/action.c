#include "action.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "failure_story.h"
#include "guide_find.h"
#include "overflow.h"
#include "run_command.h"

enum { SPEED_STEPS = 10, PAGE = 15, ZOOM_LEAST_NS = 1000000 };

#define IN(v) (1u << VIEW_##v)
#define RUN_VIEWS (IN(CLUSTER) | IN(FLOW) | IN(TIMELINE) | IN(LOGS) | IN(OPS) | IN(SCORE) | IN(COMMANDS) | \
	IN(NETWORK))
#define ANYWHERE (RUN_VIEWS | IN(HOME) | IN(GUIDE))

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

static void ask(struct dash *d, enum prompt_kind kind, const char *begin)
{
	d->prompt = kind;
	d->typed_n = (size_t)snprintf(d->typed, sizeof d->typed, "%s", begin);
	d->message[0] = '\0';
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

static void do_back(struct dash *d, const char *arg)
{
	if (d->help || d->inspector) {
		d->help = d->inspector = false;
		d->scroll = 0;
	} else if (d->view == VIEW_GUIDE) {
		go_view(d, d->before == VIEW_GUIDE ? VIEW_HOME : d->before);
	} else if (d->view == VIEW_HOME || !d->home.n) {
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
	d->playing = !d->playing;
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

#define STEP(fn, by) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		(void)arg; \
		step(d, by); \
	}
STEP(do_previous, -1)
STEP(do_page_down, PAGE)
STEP(do_page_up, -PAGE)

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
	if (d->narration.say && d->verbs.demo)
		narrate(d, 1);
	else
		do_page_down(d, arg);
}

static void do_narrate_back(struct dash *d, const char *arg)
{
	if (d->narration.say && d->verbs.demo)
		narrate(d, -1);
	else
		do_page_up(d, arg);
}

static void do_start(struct dash *d, const char *arg)
{
	(void)arg;
	if (d->view == VIEW_GUIDE || d->view == VIEW_HOME) {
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
	if (d->view == VIEW_GUIDE || d->view == VIEW_HOME) {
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
		if (event && event->cause && event->cause < event->seq)
			dash_goto(d, event->cause);
		else
			d->inspector = !d->inspector;
		d->scroll = 0;
	}
}

/* What `verb` does for the lab that is chosen at home. */
static void for_lab(struct dash *d, int (*verb)(void *, const char *, struct err *))
{
	struct err e = { "" };
	if (!verb || d->home.n == 0)
		dash_say(d, true, "tests and demos cannot be started in this mode");
	else if (verb(d->verbs.ctx, d->home.lab[d->home.at].lab->id, &e) != 0)
		dash_say(d, true, "%s", e.text);
}

static void do_test(struct dash *d, const char *arg)
{
	(void)arg;
	for_lab(d, d->verbs.test);
}

static void do_scene(struct dash *d, const char *arg)
{
	(void)arg;
	for_lab(d, d->verbs.scene);
}

static void do_failure(struct dash *d, const char *arg)
{
	const struct latest_failure *f = &d->home.failure;
	struct err e = { "" };
	(void)arg;
	if (!f->lab)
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
	dash_say(d, false, d->mouse ? "mouse on; press M again to select text in the terminal" : "");
}

static void do_blank(struct dash *d, const char *arg)
{
	(void)arg;
	d->blank = !d->blank;
}

static void do_find(struct dash *d, const char *arg)
{
	(void)arg;
	ask(d, PROMPT_FIND, "");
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
		ask(d, PROMPT_FILTER, d->filter.text);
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
		ask(d, PROMPT_COMMAND, "save what-if.scenario");
	else if (!d->verbs.save || d->verbs.save(d->verbs.ctx, d, arg, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "files cannot be written in this mode");
	else
		dash_say(d, false, "saved the scenario %s", arg);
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

static void send(struct dash *d, const char *line)
{
	struct err e = { "" };
	if (!d->verbs.send || d->verbs.send(d->verbs.ctx, line, &e) != 0)
		dash_say(d, true, "%s", *e.text ? e.text : "this run does not accept commands");
	else
		dash_say(d, false, "%s", line);
}

/* On a live run it happens now. On a stored one of sim the run can be forked: repeated up to here,
 * and then go on otherwise. */
static void verb(struct dash *d, const char *line)
{
	bool sim = d->source && strcmp(source_meta(d->source, STORE_FABRIC), "sim") == 0;
	bool past = d->source && d->at < source_count(d->source) && !d->follow && !d->playing;
	if (!d->source)
		dash_say(d, true, "no run is open");
	else if (d->narration.say || (d->live && !(sim && past && d->verbs.fork)))
		send(d, line);
	else if (!sim || !d->verbs.fork)
		dash_say(d, true, "this run has ended, and only sim runs can be forked");
	else {
		snprintf(d->pending, sizeof d->pending, "%s", line);
		dash_say(d, false, "Fork the run at %.3f s and run \"%s\"? Enter forks, Esc cancels.", (double)d->t_ns / 1e9, line);
		d->prompt = PROMPT_SURE;
	}
}

static void fork_here(struct dash *d, const char *line)
{
	struct err e = { "" };
	char then[PROMPT_MAX];
	snprintf(then, sizeof then, "%s", line);
	if (d->verbs.fork(d->verbs.ctx, d, d->t_ns, &e) != 0)
		dash_say(d, true, "%s", e.text);
	else
		send(d, then);
}

static const char *name_of(const struct dash *d, int node)
{
	return d->source ? lane_name(source_lanes(d->source), node) : "";
}

/* "n1,n2" of a set. */
static void print_nodes(struct buf *b, const struct dash *d, lane_set nodes)
{
	for (int i = 0; i < source_lanes(d->source)->nodes; i++)
		if (nodes >> i & 1)
			buf_printf(b, "%s%s", b->n && b->s[b->n - 1] != ' ' ? "," : "", name_of(d, i));
}

static void cut_parts(struct dash *d, lane_set one, lane_set other)
{
	struct buf b = BUF_EMPTY;
	buf_str(&b, "cut ");
	print_nodes(&b, d, one);
	buf_str(&b, " | ");
	print_nodes(&b, d, other);
	verb(d, buf_cstr(&b));
	buf_done(&b);
}

static void do_cut(struct dash *d, const char *arg)
{
	char line[PROMPT_MAX];
	if (!*arg) {
		ask(d, PROMPT_COMMAND, "cut ");
		return;
	}
	snprintf(line, sizeof line, "cut %s", arg);
	verb(d, line);
}

/* Sends it as a cut, so that the status line shows both sides. */
static void split_nodes(struct dash *d, const char *partition, const char *arg)
{
	struct fault cuts[NAMED_PARTITION_CUTS_MAX];
	struct err e = { "" };
	if (!d->source)
		return;
	struct slice node = line_trim(slice_of(*arg ? arg : name_of(d, d->node)));
	if (named_partition_cuts(source_lanes(d->source), slice_of(partition), node, cuts, &e) < 0)
		dash_say(d, true, "%s", e.text);
	else
		cut_parts(d, cuts[0].from, cuts[0].to);
}

static void do_isolate(struct dash *d, const char *arg)
{
	split_nodes(d, "isolate", arg);
}

static void do_halves(struct dash *d, const char *arg)
{
	split_nodes(d, "halves", arg);
}

static void do_bridge(struct dash *d, const char *arg)
{
	split_nodes(d, "bridge", arg);
}

static void node_verb(struct dash *d, const char *what, const char *arg)
{
	char line[PROMPT_MAX];
	snprintf(line, sizeof line, "%s %s", what, *arg ? arg : name_of(d, d->node));
	verb(d, line);
}

#define NODE_VERB(fn, what) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		node_verb(d, what, arg); \
	}
NODE_VERB(do_kill, "kill")
NODE_VERB(do_start_node, "start")
NODE_VERB(do_power_loss, "powerloss")
NODE_VERB(do_corrupt, "corrupt")

static void do_pause(struct dash *d, const char *arg)
{
	bool paused = d->source && !*arg && dash_moment(d)->node[d->node].life == LIFE_PAUSED;
	node_verb(d, paused ? "resume" : "pause", arg);
}

static void do_ring(struct dash *d, const char *arg)
{
	(void)arg;
	verb(d, "ring");
}

#define ASKING_VERB(fn, what, begin) \
	static void fn(struct dash *d, const char *arg) \
	{ \
		char line[PROMPT_MAX]; \
		snprintf(line, sizeof line, "%s %s", what, arg); \
		if (*arg) \
			verb(d, line); \
		else \
			ask(d, PROMPT_COMMAND, begin); \
	}
ASKING_VERB(do_delay, "latency", "latency * > * 80ms")
ASKING_VERB(do_late, "late", "late * > * 300ms")
ASKING_VERB(do_loss, "loss", "loss * > * 30%")
ASKING_VERB(do_skew, "skew", "skew n1 +5s")
ASKING_VERB(do_clock_jump, "jump", "jump n1 -1s")
ASKING_VERB(do_drift, "drift", "drift n1 +10%")

static void do_heal(struct dash *d, const char *arg)
{
	(void)arg;
	verb(d, "heal");
}

static void do_request(struct dash *d, const char *arg)
{
	char begin[PROMPT_MAX];
	if (*arg) {
		snprintf(begin, sizeof begin, "send %s", arg);
		verb(d, begin);
		return;
	}
	snprintf(begin, sizeof begin, "request %s ", name_of(d, d->node));
	ask(d, PROMPT_COMMAND, begin);
}

static void do_fork(struct dash *d, const char *arg)
{
	(void)arg;
	verb(d, "state");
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

/* --- the table: what breaks something at once has a capital letter, what asks first a small one --- */

const struct action all_actions[] = {
	{ "play", { ' ' }, "space", RUN_VIEWS, "play", "play or pause", do_play },
	{ "next", { '.', KEYS_RIGHT, KEYS_DOWN }, ". right down", ANYWHERE, "next", "next event, line or lab", do_next },
	{ "next", { 'j', 'l' }, "j l", ANYWHERE, NULL, "same as above", do_next },
	{ "previous", { KEYS_LEFT, KEYS_UP }, "left up", ANYWHERE, NULL, "previous event, line or lab", do_previous },
	{ "previous", { 'k', 'h' }, "k h", ANYWHERE, NULL, "same as above", do_previous },
	{ "page-down", { KEYS_PAGE_DOWN, 4 }, "PgDn ctrl-d", ANYWHERE, NULL,
	  "forward 15 rows; in a demo, the next step", do_narrate_next },
	{ "page-up", { KEYS_PAGE_UP, 21 }, "PgUp ctrl-u", ANYWHERE, NULL,
	  "back 15 rows; in a demo, the previous step", do_narrate_back },
	{ "first", { 'g', KEYS_HOME }, "g Home", ANYWHERE, NULL, "go to the start", do_start },
	{ "last", { 'G', KEYS_END }, "G End", ANYWHERE, NULL, "go to the end", do_end },
	{ "enter", { KEYS_ENTER, 13 }, "Enter", ANYWHERE, "view",
	  "inspect or open the selection", do_enter },
	{ "test", { 't' }, "t", IN(HOME), "test", "run and watch the selected lab's tests", do_test },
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
	{ "home", { 'H' }, "H", ANYWHERE, NULL, "the roadmap", do_home },
	{ "find", { '/' }, "/", RUN_VIEWS | IN(GUIDE), "find", "search for text", do_find },
	{ "find-next", { 'n' }, "n", RUN_VIEWS | IN(GUIDE), NULL, "next match", do_find_next },
	{ "find-previous", { 'N' }, "N", RUN_VIEWS | IN(GUIDE), NULL, "previous match", do_find_previous },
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
	{ "cut", { 'c' }, "c", RUN_VIEWS, "cut", "partition: n1,n2 | n3, or one-way: n1 > n2", do_cut },
	{ "isolate", { 'I' }, "I", RUN_VIEWS, "isolate", "disconnect the selected node", do_isolate },
	{ "halves", { 'V' }, "V", RUN_VIEWS, NULL, "put the selected node in a minority", do_halves },
	{ "bridge", { 0 }, "", RUN_VIEWS, NULL, "two halves joined by the selected node", do_bridge },
	{ "ring", { 'R' }, "R", RUN_VIEWS, NULL, "each node reaches a different majority", do_ring },
	{ "kill", { 'K' }, "K", RUN_VIEWS, "kill", "crash the selected node (SIGKILL)", do_kill },
	{ "start", { 's' }, "s", RUN_VIEWS, NULL, "restart the selected node", do_start_node },
	{ "pause", { 'p' }, "p", RUN_VIEWS, "pause", "pause or resume the selected node", do_pause },
	{ "latency", { 'd' }, "d", RUN_VIEWS, NULL, "delay messages: n1 > * 80ms", do_delay },
	{ "late", { 0 }, "", RUN_VIEWS, NULL, "hold, then deliver a burst: * > n1 300ms", do_late },
	{ "loss", { 'L' }, "L", RUN_VIEWS, NULL, "drop messages: * > * 30%", do_loss },
	{ "heal", { '0' }, "0", RUN_VIEWS, "heal", "remove all network faults", do_heal },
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
	/* as clickers send it */
	{ "blank", { 'b' }, "b", ANYWHERE, NULL, "blank the screen", do_blank },
	{ "help", { '?' }, "?", ANYWHERE, "keys", "list the keys for this view", do_help },
	{ "back", { 'q', KEYS_ESC }, "q Esc", ANYWHERE, "back", "go back; on the roadmap, quit", do_back },
	{ "quit", { 'Q', KEYS_CTRL_C }, "Q ctrl-c", ANYWHERE, NULL, "quit", do_quit },
	{ "quit!", { 0 }, "", ANYWHERE, NULL, "quit without confirmation", do_quit_now },
	{ 0 },
};

bool action_is_here(const struct dash *d, const struct action *a)
{
	return a->views >> d->view & 1;
}

static const struct action *action_of_key(const struct dash *d, int key)
{
	for (const struct action *a = all_actions; a->name; a++)
		for (int i = 0; i < ACTION_KEYS; i++)
			if (a->key[i] == key && action_is_here(d, a))
				return a;
	return NULL;
}

void action_command(struct dash *d, const char *line)
{
	size_t n = strcspn(line, " ");
	const char *arg = line + n + strspn(line + n, " ");
	if (!n)
		return;
	for (const struct action *a = all_actions; a->name; a++)
		if (strlen(a->name) == n && memcmp(a->name, line, n) == 0) {
			if ((a->views & RUN_VIEWS) == a->views && !d->source)
				dash_say(d, true, "no run is open");
			else
				a->fn(d, arg);
			return;
		}
	if (d->source && lane_is_node(source_lanes(d->source), lane_find(source_lanes(d->source), (struct slice){ line, n })))
		do_request(d, line);
	else if (run_is_fault((struct slice){ line, n }) || run_is_send((struct slice){ line, n }))
		verb(d, line);
	else
		dash_say(d, true, "there is no command \"%.*s\"; ? lists the keys and commands", n > 40 ? 40 : (int)n, line);
}

/* --- the prompt --- */

/* Tab: the rest of the only command that begins so. */
static void complete(struct dash *d)
{
	const char *found = NULL;
	for (const struct action *a = all_actions; a->name; a++)
		if (strncmp(a->name, d->typed, d->typed_n) == 0) {
			if (found && strcmp(found, a->name) != 0)
				return;
			found = a->name;
		}
	if (found)
		d->typed_n = (size_t)snprintf(d->typed, sizeof d->typed, "%s ", found);
}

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
		action_command(d, line);
	} else if (kind == PROMPT_FIND && *line) {
		snprintf(d->find, sizeof d->find, "%s", line);
		find(d, 1);
	} else if (kind == PROMPT_SURE && strcmp(line, "quit!") == 0) {
		d->quit = true;
	} else if (kind == PROMPT_SURE) {
		fork_here(d, line);
	}
}

static void cancel(struct dash *d)
{
	if (d->prompt == PROMPT_FILTER)
		filter_set(&d->filter, source_lanes(d->source), "");
	d->prompt = PROMPT_NONE;
	d->message[0] = '\0';
}

static void rub_out(struct dash *d)
{
	while (d->typed_n > 0 && ((unsigned char)d->typed[--d->typed_n] & 0xc0) == 0x80)
		;
	d->typed[d->typed_n] = '\0';
}

static void type(struct dash *d, int key)
{
	struct buf b = BUF_EMPTY;
	cell_print(&b, &(struct cell){ .c = key });
	if (d->typed_n + b.n + 1 < sizeof d->typed) {
		memcpy(d->typed + d->typed_n, b.s, b.n);
		d->typed_n += b.n;
		d->typed[d->typed_n] = '\0';
	}
	buf_done(&b);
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
	if (key == KEYS_DELETE || key == 8)
		rub_out(d);
	else if (key == KEYS_TAB && d->prompt == PROMPT_COMMAND)
		complete(d);
	else if (key >= ' ' && key < KEYS_UP)
		type(d, key);
	if (d->prompt == PROMPT_FILTER)
		filter_set(&d->filter, source_lanes(d->source), d->typed);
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
	if (key == ':') {
		ask(d, PROMPT_COMMAND, "");
		return true;
	}
	const struct action *a = action_of_key(d, key);
	if (!a)
		return false;
	d->message[0] = '\0';
	a->fn(d, "");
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

bool action_click(struct dash *d, const struct grid *g, int x, int y)
{
	const struct spot *s = grid_spot_at(g, x, y);
	if (d->blank || d->help || d->prompt != PROMPT_NONE || !s)
		return false;
	switch (s->kind) {
	case SPOT_EVENT: click_event(d, (uint64_t)s->value, (int)s->more); break;
	case SPOT_NODE: d->node = (int)s->value; break;
	case SPOT_TIME: click_time(d, s, x); break;
	case SPOT_LAB: click_lab(d, (int)s->value); break;
	case SPOT_KEY: return action_key(d, (int)s->value);
	}
	return true;
}

/* --- shown --- */

/* Returns the column behind it; where it does not fit, nothing is written. */
static int footer_key(struct grid *g, int x, int y, int end, const struct action *a)
{
	size_t key = strcspn(a->keys, " ");
	if (x + (int)(key + strlen(a->label)) + 1 > end)
		return x;
	int after = grid_text(g, x, y, -1, LOOK_BOLD, (struct slice){ a->keys, key });
	after = grid_printf(g, after, y, -1, LOOK_DIM, " %s", a->label);
	grid_spot(g, (struct spot){ .r = { x, y, after - x, 1 }, .kind = SPOT_KEY, .value = a->key[0] });
	return after + 2;
}

static bool acts(const struct action *a)
{
	return a->fn == do_cut || a->fn == do_isolate || a->fn == do_kill || a->fn == do_pause || a->fn == do_heal;
}

/* Help and the way back are always there, at the right. */
/* A demo's keys come first. Returns the column after them. */
static int footer_of_demo(struct grid *g, int x, int y, int end)
{
	static const struct action keys[] = {
		{ .key = { KEYS_PAGE_DOWN }, .keys = "PgDn", .label = "next step" },
		{ .key = { KEYS_PAGE_UP }, .keys = "PgUp", .label = "previous" },
		{ .key = { 'A' }, .keys = "A", .label = "auto" },
	};
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		x = footer_key(g, x, y, end, &keys[i]);
	return x;
}

void action_footer(struct dash *d, struct grid *g, int y)
{
	enum { ALWAYS_W = 17 };
	int x = 1, always = g->w - ALWAYS_W;
	bool omitted = false;
	bool can_act = d->live || (d->source && d->verbs.fork);
	bool demo = d->narration.say && d->view != VIEW_HOME && d->view != VIEW_GUIDE;
	if (demo)
		x = footer_of_demo(g, x, y, g->w - ALWAYS_W - 2);
	for (const struct action *a = all_actions; a->name; a++) {
		if (!a->label || !action_is_here(d, a) || (acts(a) && !can_act) || (demo && a->fn == do_next))
			continue;
		if (a->fn == do_help || a->fn == do_back) {
			always = footer_key(g, always, y, g->w, a);
			continue;
		}
		int next = footer_key(g, x, y, g->w - ALWAYS_W - 2, a);
		omitted |= next == x;
		x = next;
	}
	if (omitted)
		grid_put(g, x - 1, y, LOOK_DIM, grid_glyph(g, GLYPH_ELLIPSIS));
}

void view_help(struct dash *d, struct grid *g, struct rect r)
{
	char title[80];
	snprintf(title, sizeof title, "%s: %s", view_name(d->view), view_meaning(d->view));
	grid_fill(g, r, LOOK_PLAIN, ' ');
	grid_frame(g, r, LOOK_BOLD, title);
	int lines = 0, y = r.y + 1 - d->scroll;
	for (const struct action *a = all_actions; a->name; a++)
		lines += action_is_here(d, a);
	if (d->scroll > lines - (r.h - 2))
		d->scroll = lines > r.h - 2 ? lines - (r.h - 2) : 0;
	y = r.y + 1 - d->scroll;
	overflow_scroll(g, (struct rect){ r.x, r.y + 1, r.w, r.h - 2 }, d->scroll > 0, lines - d->scroll > r.h - 2);
	for (const struct action *a = all_actions; a->name; a++) {
		if (!action_is_here(d, a))
			continue;
		if (y > r.y && y < r.y + r.h - 1) {
			grid_printf(g, r.x + 2, y, 14, LOOK_BOLD, "%s", a->keys);
			grid_printf(g, r.x + 16, y, 15, LOOK_DIM, ":%s", a->name);
			grid_printf(g, r.x + 31, y, r.w - 33, LOOK_PLAIN, "%s", a->help);
		}
		y++;
	}
}

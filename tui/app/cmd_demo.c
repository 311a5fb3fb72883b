/* cmd_demo.c - `dlab demo`: scripted scenes, on a screen or as lines; and the speaker's notes. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "app.h"
#include "cmd.h"
#include "demo.h"
#include "demo_cluster.h"
#include "demo_place.h"
#include "files.h"
#include "live.h"
#include "record.h"
#include "rows.h"
#include "scenario_files.h"
#include "text.h"
#include "workspace.h"

extern const struct command cmd_demo;

enum { CHUNK_MS = 20, LOOK_MS = 10, CHUNK_LOOK_MS = 1, NOTES_LOOK_MS = 200, PLAIN_WIDTH = 160 };

struct options {
	const char *fabric;
	int64_t seed; /* -1: the scenario's */
	bool plain, notes;
	const char *record;
	int w, h;
};

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "seed") == 0)
		return cmd_number(&cmd_demo, o->name, value, 0, INT64_MAX, &x->seed);
	if (strcmp(o->name, "size") == 0)
		return still_parse_size(&cmd_demo, value, &x->w, &x->h);
	if (strcmp(o->name, "fabric") == 0)
		x->fabric = value;
	else if (strcmp(o->name, "record") == 0)
		x->record = value;
	else if (strcmp(o->name, "plain") == 0)
		x->plain = true;
	else
		x->notes = true;
	return 0;
}

static int list(const struct demo_list *demos)
{
	for (size_t i = 0; i < demos->n; i++)
		printf("  %-20s %s\n", demos->demo[i]->name, demos->demo[i]->summary);
	printf("`dlab demo NAME` plays a demo; `dlab demo --notes` in a second terminal shows the speaker's notes.\n");
	return *demos->problem.text ? cmd_world(&demos->problem) : EXIT_PASSED;
}

/* --- lines instead of a screen --- */

struct plain {
	struct demo_run run;
	struct live *live;
	struct source *source;
	struct rows rows;
	struct style style;
	struct buf line;
	uint64_t printed;
	int step;
	enum demo_phase phase; /* that was told */
};

static int send_line(void *ctx, const char *line)
{
	struct plain *p = ctx;
	struct err ignored;
	printf("> %s\n", line);
	return live_send(p->live, line, &ignored);
}

static void print_rows(struct plain *p)
{
	for (; p->printed < source_count(p->source); p->printed++) {
		const struct event *e = source_at(p->source, p->printed + 1);
		if (!e)
			return;
		if (!rows_hides(&p->rows, e) && e->kind != EVENT_TIMER && e->kind != EVENT_NOTE) {
			p->line.n = 0;
			rows_print(&p->line, &p->rows, e, false);
			fwrite(p->line.s, 1, p->line.n, stdout);
		}
		if (e->kind != EVENT_STATE)
			rows_see(&p->rows, e);
	}
}

/* At a gate: an empty line goes on, any other is for the run. False when nobody is there. */
static bool hear_teacher(struct plain *p)
{
	char *line = NULL;
	size_t room = 0;
	ssize_t n;
	while ((n = getline(&line, &room, stdin)) > 1) {
		line[n - (line[n - 1] == '\n')] = '\0';
		send_line(p, line);
	}
	free(line);
	return n == 1;
}

static void tell(struct plain *p)
{
	const char *gate = demo_gate(&p->run);
	if (p->step != p->run.step) {
		printf("\n%d of %zu: %s\n", p->run.step + 1, p->run.demo->steps_n, p->run.say);
		demo_place_write(p->run.demo, p->run.step, p->run.notes);
	}
	p->step = p->run.step;
	if (gate)
		printf("%s\n", gate);
	fflush(stdout);
	p->phase = p->run.phase;
	if (gate && p->run.phase != DEMO_OVER && (hear_teacher(p) || p->run.phase == DEMO_SAYING))
		demo_go(&p->run);
}

/* On sim, until the file shows all of the time that was granted: what a scene does then happens at the same moment
 * whenever it is played, on a busy machine too. A file tells nobody that it grows. */
static void catch_up(struct plain *p)
{
	while (!live_over(p->live) && source_reached_ns(p->source) < live_granted_ns(p->live)) {
		poll(NULL, 0, CHUNK_LOOK_MS);
		source_refresh(p->source);
	}
	live_set_granted(p->live, source_reached_ns(p->source));
}

static void let_time_pass(struct plain *p, bool sim)
{
	if (sim) {
		demo_grant_time(&p->run, p->live, live_granted_ns(p->live) + CHUNK_MS * NS_PER_MS);
		catch_up(p);
	} else {
		poll(NULL, 0, LOOK_MS);
		source_refresh(p->source);
	}
}

static void play_scene(struct plain *p, bool sim)
{
	int64_t began = clock_ns();
	if (sim)
		catch_up(p); /* with where it begins */
	while (!live_over(p->live)) {
		print_rows(p);
		int64_t now = sim ? live_granted_ns(p->live) : clock_ns() - began;
		if (demo_see(&p->run, p->source, source_count(p->source), now) || p->step != p->run.step || p->phase != p->run.phase)
			tell(p);
		if (p->phase == DEMO_OVER || demo_has_failed(&p->run))
			break;
		let_time_pass(p, sim);
	}
}

/* The scene's end; or why the run ended before. */
static int end_of(struct plain *p, struct err *e)
{
	if (p->run.phase == DEMO_OVER)
		return EXIT_PASSED;
	if (demo_has_failed(&p->run)) {
		demo_explain_failure(&p->run, e);
		fflush(stdout);
		fprintf(stderr, "dlab demo: %s\n", e->text);
		return EXIT_FAILED;
	}
	const char *words = live_words(p->live);
	return err_set(e, "%s", *words ? words : "the run ended before the demo finished");
}

static int play_plain(const struct scenario *d, const struct demo_cluster *cluster, bool sim, struct err *e)
{
	static char dlab[] = "dlab", run[] = "run", store[] = "--store";
	struct locked_folder fallback = { 0 };
	char *path = demo_store(&fallback, e), *head[] = { dlab, run, store, path };
	char **argv = xcalloc(ARRAY_LEN(head) + cluster->words_n + 1, sizeof *argv);
	memcpy(argv, head, sizeof head);
	memcpy(argv + ARRAY_LEN(head), cluster->words, cluster->words_n * sizeof *argv);
	struct plain p = { .style = style_of(stdout), .step = -1 };
	const struct live_spec spec = { .argv = argv, .cwd = cluster->cwd, .store = path, .sim = sim };
	p.live = path ? live_start(&spec, e) : NULL;
	p.source = p.live ? source_open(path, e) : NULL;
	if (p.source) {
		rows_init_with(&p.rows, source_lanes(p.source), &p.style,
			&(struct rows_plan){ .width = PLAIN_WIDTH, .last_seq = 9999 }, source_sent_of, p.source);
		demo_begin(&p.run, d, send_line, &p);
		play_scene(&p, sim);
	}
	int rc = p.source ? end_of(&p, e) : -1;
	source_close(p.source);
	live_stop(p.live);
	demo_end(&p.run);
	demo_place_clear();
	locked_folder_close(&fallback);
	buf_done(&p.line);
	free(argv);
	free(path);
	return rc;
}

/* --- the speaker's notes --- */

static int follow_notes(void)
{
	struct buf now = BUF_EMPTY, before = BUF_EMPTY;
	bool ever = false;
	while (!ferror(stdout)) {
		now.n = 0;
		if (!demo_place_read(&now)) {
			if (!ever)
				printf("no demo is running in this workspace: start one in another terminal with `dlab demo NAME`\n");
			break;
		}
		if (!slice_eq(buf_as_slice(&now), buf_as_slice(&before))) {
			if (isatty(STDOUT_FILENO))
				printf("\n");
			fwrite(now.s, 1, now.n, stdout);
			printf("\n");
			fflush(stdout);
			before.n = 0;
			buf_slice(&before, buf_as_slice(&now));
		}
		ever = true;
		poll(NULL, 0, NOTES_LOOK_MS);
	}
	buf_done(&now);
	buf_done(&before);
	return ever ? EXIT_PASSED : EXIT_FAILED;
}

static int all_notes(const struct scenario *d)
{
	printf("%s%s%s\n", d->title, *d->summary ? ": " : "", d->summary);
	for (size_t i = 0; i < d->steps_n; i++)
		printf("\n%zu. %s\n   %s\n", i + 1, d->steps[i].caption, d->steps[i].note);
	return EXIT_PASSED;
}

static int record(const struct scenario *d, const struct demo_cluster *cluster, const struct options *o, struct err *e)
{
	int rc = record_demo(&(struct record_spec){ d, cluster, o->record, o->w, o->h }, e);
	if (rc == EXIT_FAILED)
		fprintf(stderr, "dlab demo: %s\n", e->text);
	return rc;
}

static int play(const struct scenario *d, const struct options *o, char *const *command)
{
	struct err e = { "" };
	struct demo_cluster cluster;
	if (strcmp(o->fabric, "sim") != 0 && strcmp(o->fabric, "proc") != 0 && strcmp(o->fabric, "docker") != 0)
		return cmd_usage(&cmd_demo, "there is no fabric \"%s\": sim, proc or docker", o->fabric);
	if (o->record && (o->notes || o->plain || strcmp(o->fabric, "sim") != 0))
		return cmd_usage(&cmd_demo, "--record works only on sim, and not with --plain or --notes");
	if (o->notes)
		return all_notes(d);
	int rc = demo_cluster_init(&cluster, d, o->fabric, (uint64_t)(o->seed < 0 ? d->seed : o->seed), command, &e);
	if (rc == 0 && o->record)
		rc = record(d, &cluster, o, &e);
	else if (rc == 0 && (o->plain || !app_can_draw()))
		rc = play_plain(d, &cluster, strcmp(o->fabric, "sim") == 0, &e);
	else if (rc == 0)
		rc = app_run(&(struct app_spec){ .view = VIEW_CLUSTER, .live = cluster.words, .cwd = cluster.cwd, .demo = d }, &e);
	demo_cluster_done(&cluster);
	return rc < 0 ? cmd_world(&e) : rc;
}

static int play_named(const struct demo_list *demos, const struct options *o, const struct cmd_words *words)
{
	struct err e = { "" };
	const char *name = words->word[0];
	const struct scenario *bundled = demo_list_find(demos, name);
	if (bundled)
		return play(bundled, o, words->after);
	if (!strpbrk(name, "./") && (!file_exists(name) || file_is_folder(name)))
		return *demos->problem.text ? cmd_world(&demos->problem) :
			cmd_usage(&cmd_demo, "there is no demo \"%s\"; `dlab demo` lists them", name);
	struct scenario *own = scenario_load(name, &e);
	int rc = own ? play(own, o, words->after) : cmd_usage(&cmd_demo, "%s", e.text);
	scenario_free(own);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .fabric = "sim", .seed = -1, .w = 100, .h = 30 };
	struct cmd_words words;
	struct demo_list demos;
	int rc = cmd_parse(&cmd_demo, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1 || (words.after && !words.n))
		return cmd_usage(&cmd_demo, "expected at most one demo name or scenario file, before any --");
	if (words.n == 0 && o.record)
		return cmd_usage(&cmd_demo, "--record needs a demo name or scenario file");
	if (words.n == 0 && o.notes)
		return follow_notes();
	demo_list_open(&demos);
	rc = words.n ? play_named(&demos, &o, &words) : list(&demos);
	demo_list_close(&demos);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "fabric", .letter = 'f', .value = "NAME", .choices = "sim proc docker",
	  .help = "sim (default), proc or docker" },
	{ .name = "seed", .letter = 's', .value = "N",
	  .help = "random seed (default: the scenario's, or 1)" },
	{ .name = "plain", .help = "print text instead of using the dashboard; on a terminal, questions wait for Enter" },
	{ .name = "record", .value = "FILE", .choices = "@files",
	  .help = "save the demo to FILE, as an animation (.svg) or as a text screen per question; - is stdout" },
	{ .name = "size", .value = "WxH", .help = "with --record: columns and rows (default 100x30)" },
	{ .name = "notes", .help = "show the speaker's notes for NAME, or for the demo running in another terminal" },
	{ 0 },
};

const struct command cmd_demo = {
	.name = "demo",
	.arguments = "[NAME | FILE] [OPTIONS] [-- COMMAND...]",
	.summary = "Play a scripted demo for a class",
	.help = "Without NAME, lists the demos. A demo starts a cluster of the bundled nodes and follows real events.\n"
		"It pauses at each question until you press PgDn or Right (a presentation clicker works).\n"
		"b blanks the screen. All dashboard keys work, so you can crash nodes and partition the network.\n"
		"If an event that the demo needs does not happen, the caption says so, and PgDn skips it.\n"
		"FILE is a scenario of your own (see `dlab guide scenarios`). COMMAND replaces the demo's node.\n"
		"On sim, --plain prints the same lines for the same seed.\n"
		"Exit status: 0, or 1 if an expected event did not happen in time.",
	.completes = "@demos @files",
	.options = options,
	.run = run,
};

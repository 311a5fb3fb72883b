#include "record.h"

#include <poll.h>
#include <stdlib.h>

#include "animation.h"
#include "app.h"
#include "cmd.h"
#include "demo_place.h"
#include "demo_view.h"
#include "live.h"
#include "rows.h"

enum { FRAME_MS = 100, READING_MS = 3500, FRAMES_MAX = 6000 };

struct recorder {
	const struct record_spec *spec;
	struct dash dash;
	struct grid grid;
	struct demo_run run;
	struct live *live;
	struct animation *animation; /* NULL: text */
	struct buf out;
};

static int send_line(void *ctx, const char *line)
{
	struct err ignored;
	return live_send(((struct recorder *)ctx)->live, line, &ignored);
}

/* Waits until the file has all events of the granted time, and moves the playhead there. */
static void catch_up(struct recorder *r)
{
	struct dash *d = &r->dash;
	while (!live_over(r->live) && source_reached_ns(d->source) < live_granted_ns(r->live)) {
		poll(NULL, 0, 1); /* nothing signals that a file has grown */
		source_refresh(d->source);
	}
	live_set_granted(r->live, source_reached_ns(d->source));
	while (survey_go(&d->survey, d->source, NS_PER_S))
		;
	dash_goto(d, source_count(d->source));
	d->t_ns = live_granted_ns(r->live);
}

static void add_frame(struct recorder *r)
{
	struct dash *d = &r->dash;
	const struct demo_run *run = &r->run;
	demo_switch_view(d, run->demo, d->narration.step, run->step + 1);
	d->narration = (struct narration){ .title = run->demo->title, .say = run->say, .step = run->step + 1,
		.gate = run->phase == DEMO_PLAYING ? NULL : demo_gate(run), .steps = (int)run->demo->steps_n };
	d->playing = demo_plays(run);
	if (!r->animation && d->playing)
		return;
	dash_draw(d, &r->grid);
	if (!r->animation) {
		grid_print(&r->out, &r->grid, false);
		return;
	}
	animation_add(r->animation, &r->grid, d->playing ? FRAME_MS : READING_MS);
	if (!d->playing && (size_t)run->step <= run->demo->steps_n / 2)
		animation_set_poster(r->animation);
}

static int play(struct recorder *r, struct err *e)
{
	int64_t frame_ms = (int64_t)(r->dash.speed * FRAME_MS + 0.5);
	catch_up(r);
	demo_begin(&r->run, r->spec->demo, send_line, r);
	for (int frames = 0; !live_over(r->live); frames++) {
		demo_see(&r->run, r->dash.source, r->dash.at, r->dash.t_ns);
		if (demo_has_failed(&r->run)) {
			demo_explain_failure(&r->run, e);
			return EXIT_FAILED;
		}
		if (frames == FRAMES_MAX)
			return err_set(e, "the demo is longer than %d minutes; raise its speed", FRAMES_MAX * FRAME_MS / 60000);
		add_frame(r);
		if (r->run.phase == DEMO_OVER)
			return EXIT_PASSED;
		if (r->run.phase == DEMO_SAYING)
			demo_go(&r->run);
		demo_grant_time(&r->run, r->live, r->dash.t_ns + (frame_ms ? frame_ms : 1) * NS_PER_MS);
		catch_up(r);
	}
	const char *words = live_words(r->live);
	return err_set(e, "%s", *words ? words : "the run ended before the demo finished");
}

static struct live *start_run(const struct demo_cluster *cluster, char *path, struct err *e)
{
	static char dlab[] = "dlab", run[] = "run", store[] = "--store";
	char *head[] = { dlab, run, store, path };
	char **argv = xcalloc(ARRAY_LEN(head) + cluster->words_n + 1, sizeof *argv);
	memcpy(argv, head, sizeof head);
	memcpy(argv + ARRAY_LEN(head), cluster->words, cluster->words_n * sizeof *argv);
	const struct live_spec spec = { .argv = argv, .cwd = cluster->cwd, .store = path, .sim = true };
	struct live *live = live_start(&spec, e);
	free(argv);
	return live;
}

int record_demo(const struct record_spec *spec, struct err *e)
{
	struct recorder *r = xcalloc(1, sizeof *r);
	struct locked_folder fallback = { 0 };
	char *path = demo_store(&fallback, e);
	r->spec = spec;
	r->animation = still_is_picture(spec->file) ? animation_new() : NULL;
	dash_init(&r->dash, rows_ascii() && !r->animation);
	grid_init(&r->grid, spec->w, spec->h, r->dash.ascii);
	r->live = path ? start_run(spec->cluster, path, e) : NULL;
	int rc = r->live ? dash_open(&r->dash, path, e) : -1;
	if (rc == 0) {
		r->dash.view = VIEW_CLUSTER;
		r->dash.live = r->dash.live_sim = true;
		r->dash.speed = spec->demo->speed;
		rc = play(r, e);
	}
	if (rc == EXIT_PASSED && r->animation)
		animation_print(&r->out, r->animation, spec->demo->title);
	if (rc == EXIT_PASSED)
		rc = still_save(spec->file, &r->out, e);
	dash_done(&r->dash);
	live_stop(r->live);
	demo_end(&r->run);
	locked_folder_close(&fallback);
	if (r->animation)
		animation_free(r->animation);
	grid_done(&r->grid);
	buf_done(&r->out);
	free(r);
	free(path);
	return rc;
}

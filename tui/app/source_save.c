#include "live_control.h"

#include "node_settings.h"
#include "runfile.h"
#include "save_replay.h"
#include "serve_options.h"

static int save_events(struct source *s, struct recording *r, const char *path, struct err *e)
{
	const struct event *event;
	for (uint64_t seq = 1; (event = source_at(s, seq)); seq++)
		recording_add(r, event);
	int64_t end_ns = source_end_ns(s), reached_ns = source_reached_ns(s);
	return recording_save(r, slice_of(path), reached_ns > end_ns ? reached_ns : end_ns, e);
}

/* The file will name the run's command, so this applies the same trust rule as repeating the run. */
static int save_run(struct source *s, struct store_run *run, const struct recording *demo, const char *path,
	struct buf *replay, struct err *e)
{
	struct workspace w;
	struct rerun start;
	if (workspace_open(&w, e) != 0)
		return -1;
	bool is_test = !runfile_is_free(run);
	if (is_test && !store_meta_get(run, STORE_FORKED).s) {
		workspace_close(&w);
		return err_set(e, "this run is a test; inject a fault or use :fork, and then save the fork");
	}
	int rc = (is_test ? rerun_open : rerun_open_free)(&start, &w, source_path(s), run, NULL, e);
	workspace_close(&w);
	if (rc != 0)
		return -1;
	struct recording r = { .lanes = source_lanes(s), .argv = start.argv, .cwd = start.cwd, .seed = start.spec.seed,
		.sockets = slice_is(store_meta_get(run, STORE_TEST), "sockets"), .test_run = is_test ? source_path(s) : NULL,
		.config = node_settings_of_run(store_meta_get(run, STORE_OPTIONS)),
		.disk = store_meta_get(run, STORE_DISK).s, .lab = demo->lab, .script = demo->script,
		.is_simulated = start.spec.fabric->deterministic, .servers = demo->servers, .sandbox = start.spec.box,
		.breaks_rule = json_get(source_live_report(s), "violation") != NULL };
	slice_int(store_meta_get(run, STORE_LATENCY), &r.latency_ns);
	if (is_test)
		slice_int(store_meta_get(run, STORE_FORKED), &r.forked_ns);
	rc = save_events(s, &r, path, e);
	if (rc == 0 && replay)
		save_replay(replay, path, &start.spec, json_get(source_live_report(s), "violation"));
	if (rc == 0 && replay && store_meta_get(run, STORE_FORWARDED).s)
		save_print_omissions(replay);
	rerun_close(&start);
	return rc;
}

int source_save(struct source *s, const struct recording *demo, const char *path, struct buf *replay, struct err *e)
{
	struct store_run *run = store_open(source_path(s), e);
	int rc = run ? save_run(s, run, demo, path, replay, e) : -1;
	store_close(run);
	return rc;
}

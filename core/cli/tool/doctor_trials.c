#include "doctor_trials.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/files.h"
#include "base/scratch.h"
#include "base/subprocess.h"
#include "base/text.h"
#include "base/workspace.h"
#include "trace/store/store.h"
#include "verdict/code_findings.h"

enum { REPORT_MAX = 1 << 20, LINE_COLUMNS = 200 };

/* --- a run file --- */

static int write_run(const char *path, struct err *e)
{
	struct arena arena;
	struct lanes lanes;
	arena_init(&arena);
	lanes_init(&lanes, 1, 1);
	struct trace *trace = trace_new(&arena, &lanes);
	struct store *store = store_create(path, trace, e);
	trace_append(trace, &(struct event){ .kind = EVENT_NOTE, .src = LANE_NONE, .dst = LANE_NONE,
		.text = SLICE("dlab doctor") });
	int rc = store ? store_finish(store, &(struct store_meta){ .pairs_n = 0 }, e) : -1;
	trace_free(trace);
	arena_done(&arena);
	return rc;
}

static int read_run(const char *path, struct err *e)
{
	struct store_run *run = store_open(path, e);
	int rc = !run ? -1 : store_events(run) == 1 ? 0 : err_set(e, "the run file lost its events");
	store_close(run);
	return rc;
}

int doctor_try_store(const char *folder, struct err *e)
{
	char *own = xasprintf("%s/.dlab-check-XXXXXX", folder);
	int rc = mkdtemp(own) ? 0 : err_errno(e, "cannot make a folder in it");
	if (rc == 0) {
		char *path = xasprintf("%s/run.db", own);
		rc = write_run(path, e) == 0 ? read_run(path, e) : -1;
		tree_remove(own, &(struct err){ "" });
		free(path);
	}
	free(own);
	return rc;
}

/* --- a language --- */

/* It answers with a kept string, which only a sanitized build can notice. */
static const char c_node[] =
	"#define DLAB_IMPLEMENTATION\n"
	"#include \"dlab.h\"\n"
	"static const char *kept;\n"
	"static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg) { (void)d, (void)arg; kept = m->src; }\n"
	"static void on_echo(struct dlab *d, const struct dlab_msg *m, void *arg) { (void)arg; "
		"dlab_reply_error(d, m, 13, *kept ? \"wrong\" : \"\"); }\n"
	"int main(void) { struct dlab *d = dlab_new(); dlab_on(d, \"init\", on_init, 0); "
		"dlab_on(d, \"echo\", on_echo, 0); return dlab_run(d); }\n";

/* Runs dlab in the folder, and sets the error to the first line of its messages. */
static void run_dlab(const char *folder, const char *arguments, struct err *first_line)
{
	struct buf command = BUF_EMPTY, line = BUF_EMPTY;
	char said[sizeof first_line->text];
	buf_str(&command, "cd ");
	command_print_word(&command, folder);
	char *self = realpath("/proc/self/exe", NULL);
	buf_str(&command, " && DLAB_RERUN=1 ");
	command_print_word(&command, self ? self : "dlab");
	free(self);
	buf_printf(&command, " %s </dev/null 2>&1 >/dev/null", arguments);
	shell_first_line(buf_cstr(&command), said, sizeof said);
	text_add(&line, slice_of(said), LINE_COLUMNS, false);
	err_set(first_line, "%s", buf_cstr(&line));
	buf_done(&line);
	buf_done(&command);
}

static void read_report(const char *path, struct language_trial *trial)
{
	json_t *report = json_read_file(path, REPORT_MAX, &(struct err){ "" });
	const json_t *run = json_array_get(json_get(json_array_get(json_get(report, "tests"), 0), "runs"), 0);
	struct code_finding first;
	trial->works = run && !json_is_true(json_get(run, "start_failed")) && !json_get(run, "error");
	trial->names_errors = code_findings_at(json_get(run, "explanation"), 0, &first) &&
		strcmp(first.label, CODE_ERROR) == 0;
	if (run)
		err_set(&trial->why, "%s", json_get_string(run, "error", json_get_string(run, "seen", "")));
	json_decref(report);
}

static void test_echo(const char *folder, const char *language, struct language_trial *trial)
{
	char *source = xasprintf("%s/echo/echo.c", folder), *report = xasprintf("%s/report.json", folder);
	if (strcmp(language, "c") != 0 || file_replace(source, slice_of(c_node), &trial->why) == 0) {
		run_dlab(folder, "test echo -t one -j 1 --no-shrink --json report.json", &trial->why);
		read_report(report, trial);
	}
	free(report);
	free(source);
}

struct language_trial doctor_try_language(const char *language)
{
	struct language_trial trial = { .works = false };
	char *scratch = xasprintf("%s/dlab-doctor-XXXXXX", scratch_folder());
	if (mkdtemp(scratch)) {
		char *arguments = xasprintf("new trial --no-course --main-path --lang %s", language);
		char *folder = xasprintf("%s/trial", scratch);
		run_dlab(scratch, arguments, &trial.why);
		if (file_is_folder(folder))
			test_echo(folder, language, &trial);
		tree_remove(scratch, &(struct err){ "" });
		free(folder);
		free(arguments);
	} else {
		err_errno(&trial.why, "cannot make a folder in %s", scratch_folder());
	}
	free(scratch);
	return trial;
}

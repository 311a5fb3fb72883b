#include "maelstrom_store.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/files.h"
#include "trace/loops.h"
#include "plot_svg.h"

#define STORE "store"

enum { DIAGRAM_EVENTS = 1000, NAME_TRIES = 1000 };

struct source {
	const struct maelstrom_record *record;
	struct store_run *file;
	struct store_loaded run;
	int node; /* whose log is being written */
	const struct export_format *format; /* of the picture or page that is being written */
};

/* --- the files --- */

typedef int file_writer(struct source *, FILE *, struct err *);

static int write_results(struct source *s, FILE *f, struct err *)
{
	struct buf b = BUF_EMPTY;
	maelstrom_results_print(&b, &(struct maelstrom_outcome){ s->record->options, s->record->result, &s->run });
	fwrite(b.s, 1, b.n, f);
	buf_done(&b);
	return 0;
}

static int write_history(struct source *s, FILE *f, struct err *e)
{
	return export_edn_history(s->file, f, e) < 0 ? -1 : 0;
}

static int write_history_table(struct source *s, FILE *f, struct err *e)
{
	return export_history_table(s->file, f, e) < 0 ? -1 : 0;
}

static int write_report(struct source *s, FILE *f, struct err *)
{
	fprintf(f, "%.*s", SLICE_ARG(s->record->report));
	return 0;
}

static int write_export(struct source *s, FILE *f, struct err *e)
{
	const struct export_ask ask = { .to_ns = INT64_MAX, .path = s->record->run_file,
		.most = s->format == export_find("svg") ? DIAGRAM_EVENTS : 0 };
	uint64_t shown, left;
	return export_run(s->format, &ask, s->file, f, &shown, &left, e) == 0 ? 0 : -1;
}

static int write_node_log(struct source *s, FILE *f, struct err *)
{
	FOR_TRACE(event, s->run.trace, 1) {
		if (event->kind != EVENT_LOG || event->src != s->node)
			continue;
		if (event->text.n)
			fwrite(event->text.s, 1, event->text.n, f);
		fputc('\n', f);
	}
	return 0;
}

static int write_file(struct source *s, const char *folder, const char *name, file_writer *fill, struct err *e)
{
	char *path = xasprintf("%s/%s", folder, name);
	FILE *f = fopen(path, "wxe");
	int rc = f ? fill(s, f, e) : err_errno(e, "cannot create %s", path);
	bool failed = f && ferror(f);
	if (f && (fclose(f) != 0 || failed) && rc == 0)
		rc = err_errno(e, "cannot write %s", path);
	free(path);
	return rc;
}

static int write_node_logs(struct source *s, const char *folder, struct err *e)
{
	char *logs = xasprintf("%s/node-logs", folder);
	int rc = folder_make(logs, e);
	for (s->node = 0; s->node < s->run.lanes.nodes && rc == 0; s->node++) {
		char *name = xasprintf("%s.log", lane_name(&s->run.lanes, s->node));
		rc = write_file(s, logs, name, write_node_log, e);
		free(name);
	}
	free(logs);
	return rc;
}

static int write_files(struct source *s, const char *folder, struct err *e)
{
	const struct { const char *name; file_writer *fill; const struct export_format *format; } files[] = {
		{ "results.edn", write_results, NULL }, { "history.edn", write_history, NULL },
		{ "history.txt", write_history_table, NULL }, { "jepsen.log", write_report, NULL },
		{ "messages.svg", write_export, export_find("svg") }, { "timeline.html", write_export, export_find("html") },
		{ "latency-raw.svg", write_export, &export_latency_plot }, { "rate.svg", write_export, &export_rate_plot },
	};
	int rc = write_node_logs(s, folder, e);
	for (size_t i = 0; i < ARRAY_LEN(files) && rc == 0; i++) {
		s->format = files[i].format;
		rc = write_file(s, folder, files[i].name, files[i].fill, e);
	}
	return rc;
}

/* --- the folder and its links --- */

/* PARENT/20260102T150405.123+0100, as Jepsen names it. Owned by the caller. */
static char *timestamped(const char *parent, int64_t ms)
{
	char date[32], zone[16];
	time_t seconds = (time_t)(ms / 1000);
	struct tm local;
	localtime_r(&seconds, &local);
	strftime(date, sizeof date, "%Y%m%dT%H%M%S", &local);
	strftime(zone, sizeof zone, "%z", &local);
	return xasprintf("%s/%s.%03d%s", parent, date, (int)(ms % 1000), local.tm_gmtoff ? zone : "Z");
}

/* A name that is taken moves on by a millisecond. Owned by the caller; NULL and an error. */
static char *make_folder(const char *parent, struct err *e)
{
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	if (folder_make(parent, e) != 0)
		return NULL;
	for (int tries = 0; tries < NAME_TRIES; tries++) {
		char *folder = timestamped(parent, (int64_t)now.tv_sec * 1000 + now.tv_nsec / NS_PER_MS + tries);
		if (mkdir(folder, 0777) == 0)
			return folder;
		bool taken = errno == EEXIST;
		err_errno(e, "cannot create %s", folder);
		free(folder);
		if (!taken)
			break;
	}
	return NULL;
}

/* Points PARENT/NAME at a folder below PARENT. The link is relative, so that the store can be moved. */
static int link_to(const char *folder, const char *parent, const char *name, struct err *e)
{
	char *path = xasprintf("%s/%s", parent, name), *fresh = xasprintf("%s/.link", folder);
	struct stat st;
	int rc = 0;
	if (lstat(path, &st) == 0 && !S_ISLNK(st.st_mode))
		rc = err_set(e, "%s is not a symbolic link, so it was left as it is. The new files are in %s", path, folder);
	else if (symlink(folder + strlen(parent) + 1, fresh) != 0 || rename(fresh, path) != 0)
		rc = err_errno(e, "the new files are in %s, but %s cannot be linked to them", folder, path);
	unlink(fresh);
	free(path);
	free(fresh);
	return rc;
}

static int write_store(struct source *s, struct err *e)
{
	char *parent = xasprintf(STORE "/%s", s->record->options->workload->name), *folder = make_folder(parent, e);
	int rc = folder ? write_files(s, folder, e) : -1;
	if (rc == 0) {
		rc |= link_to(folder, parent, "latest", e);
		rc |= link_to(folder, STORE, "current", e);
		rc |= link_to(folder, STORE, "latest", e);
	}
	free(parent);
	free(folder);
	return rc;
}

int maelstrom_store_write(const struct maelstrom_record *record, struct err *e)
{
	struct source s = { .record = record, .file = store_open(record->run_file, e) };
	int rc = s.file ? store_load(s.file, &s.run, e) : -1;
	if (rc == 0) {
		rc = write_store(&s, e);
		store_loaded_done(&s.run);
	}
	store_close(s.file);
	return rc;
}

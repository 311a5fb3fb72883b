#include "ledger_merge.h"

#include <limits.h>
#include <unistd.h>

#include "base/files.h"
#include "base/workspace.h"
#include "grade/intake/people/identity.h"
#include "grade/publish/forms.h"

/* --- together --- */

struct merge {
	const json_t *rubric;
	const char *folder, *part;
};

static int take_replays(void *ctx, const char *who, const char *lab, struct err *e)
{
	const struct merge *m = ctx;
	return forms_replace_replays(m->rubric, m->folder, m->part, who, lab, e);
}

int parts_import(struct gradebook *book, const char *folder, const char *part, const char *database_folder,
	const char *more_sql, struct err *e)
{
	return gradebook_import(book, database_folder, more_sql, take_replays,
		&(struct merge){ gradebook_rubric(book), folder, part }, e);
}

/* --- an array of jobs --- */

/* $1 is what the parts' folders begin with, and the rest the command. */
static const char PART_SCRIPT[] = "#!/bin/sh\npart=$1\nshift\n"
	"exec \"$@\" --shard \"$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT\" --out \"$part$SLURM_ARRAY_TASK_ID\"\n";

/* 1 if sbatch or one of the jobs failed. */
static int submit(struct arena *a, const char *folder, const char *part, const char *const *command, int n, int cpus,
	struct err *e)
{
	char program[PATH_MAX] = "", *script = path_join(a, folder, "part.sh");
	if (readlink("/proc/self/exe", program, sizeof program - 1) < 0)
		return err_errno(e, "cannot find dlab's own program");
	const char *begin[] = { "sbatch", "--wait", arena_printf(a, "--array=1-%d", n),
		arena_printf(a, "--cpus-per-task=%d", cpus), arena_printf(a, "--output=%s%%a.log", part), script, part, program };
	struct buf words = BUF_EMPTY;
	buf_add(&words, begin, sizeof begin);
	do
		buf_add(&words, command, sizeof *command);
	while (*command++);
	int status = file_replace(script, SLICE(PART_SCRIPT), e) != 0 ? -1 :
		command_run(NULL, NULL, (char *const *)(void *)words.s, e);
	buf_done(&words);
	return status < 0 ? -1 : status != 0;
}

/* If a job never starts, its submissions are then reported as not graded. A job only runs tests: the ledger that
 * counts is the one in the output folder. */
static int register_part(const struct class *c, const struct grading *g, const char *folder, int part, int parts,
	struct err *e)
{
	struct gradebook *book = folder_make(folder, e) == 0 ? gradebook_open(folder, e) : NULL;
	int rc = book ? class_register(c, part, parts, g->labs, book, e) : -1;
	if (rc == 0)
		rc = gradebook_run(book,
			"DELETE FROM ledger; DELETE FROM facts; DELETE FROM scores; DELETE FROM runs; "
			"ATTACH ?1 || '/grades.db' AS whole; "
			"INSERT OR REPLACE INTO begun SELECT * FROM whole.begun WHERE key LIKE 'storms %' OR key LIKE 'seed%'; "
			"UPDATE attempts SET digest = '' WHERE build IS NOT ?2 AND (who, lab) IN (SELECT who, lab FROM "
			"whole.attempts WHERE digest = '')", SQL_TEXTS(g->folder, gradebook_build()), e);
	gradebook_close(book);
	return rc;
}

int parts_by_slurm(struct gradebook *book, struct class *c, const struct grading *g, const char *const *command, int n,
	int cpus, struct err *e)
{
	char *part = arena_printf(&c->arena, "%s/part.", g->folder);
	char **folders = arena_zero(&c->arena, (size_t)n * sizeof *folders);
	for (int i = 0; i < n; i++) {
		folders[i] = arena_printf(&c->arena, "%s%d", part, i + 1);
		if (register_part(c, g, folders[i], i + 1, n, e) != 0)
			return -1;
	}
	int rc = submit(&c->arena, g->folder, part, command, n, cpus, e);
	if (rc > 0)
		warning_add(c->warnings, "not all Slurm jobs succeeded; their logs are %s*.log. If they reached the "
			"partition's time limit, set SBATCH_TIMELIMIT and run the same command again", part);
	for (int i = 0; i < n && rc >= 0; i++)
		rc = parts_import(book, g->folder, folders[i], folders[i], "", e);
	return rc;
}

#include "parts.h"

#include <errno.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files.h"
#include "forms.h"
#include "identity.h"
#include "ledger_migrate.h"
#include "semester_rosters.h"

extern char **environ;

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

/* Takes only what was tested last, unless `more_sql` takes the ledger too. */
static int import(struct gradebook *book, const char *folder, const char *part, const char *more_sql, struct err *e)
{
	return gradebook_import(book, part, more_sql, take_replays,
		&(struct merge){ gradebook_rubric(book), folder, part }, e);
}

static int import_ledger(struct gradebook *book, const char *folder, const char *part, json_t *warnings, struct err *e)
{
	const struct ledger into = { book, folder }, from = { gradebook_open(part, e), part };
	int rc = from.book ? ledger_recover(&from, e) : -1;
	if (rc >= 0)
		rc = semester_rosters_merge(&into, &from, warnings, e);
	gradebook_close(from.book);
	if (rc < 0 || ledger_import_replays(&into, part, e) != 0)
		return -1;
	return import(book, folder, part, LEDGER_IMPORT, e);
}

static int merge_one(struct gradebook *book, const char *folder, const char *part, json_t *warnings, struct err *e)
{
	char *file = xasprintf("%s/grades.db", part);
	bool found = file_exists(file);
	free(file);
	if (path_same_file(folder, part) || (file_exists(part) && word_in(path_extension(part), ".log .sh") && !found))
		return 0; /* part.* also matches the files of a Slurm job */
	return found ? import_ledger(book, folder, part, warnings, e) : err_set(e, "there is no grades.db in %s", part);
}

int parts_merge(struct gradebook *book, const char *folder, char *const *parts, int n, json_t *warnings, struct err *e)
{
	int rc = 0;
	for (int i = 0; i < n && rc == 0; i++)
		rc = merge_one(book, folder, parts[i], warnings, e);
	return rc;
}

/* --- an array of jobs --- */

/* $1 is what the parts' folders begin with, and the rest the command. */
static const char PART_SCRIPT[] = "#!/bin/sh\npart=$1\nshift\n"
	"exec \"$@\" --shard \"$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT\" --out \"$part$SLURM_ARRAY_TASK_ID\"\n";

/* 1 if sbatch or one of the jobs failed. */
static int wait_for_slurm(const char *const *argv, struct err *e)
{
	pid_t pid;
	int status, error = posix_spawnp(&pid, argv[0], NULL, NULL, (char *const *)(uintptr_t)argv, environ);
	if (error)
		return err_set(e, "cannot start sbatch: %s", strerror(error));
	while (waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			return err_errno(e, "cannot wait for sbatch");
	return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? 0 : 1;
}

static int submit(const char *folder, const char *part, const char *const *command, int n, int cpus, struct err *e)
{
	char program[4096] = "", *script = xasprintf("%s/part.sh", folder);
	char *array = xasprintf("--array=1-%d", n), *log = xasprintf("--output=%s%%a.log", part);
	char *cores = xasprintf("--cpus-per-task=%d", cpus);
	ssize_t length = readlink("/proc/self/exe", program, sizeof program - 1);
	program[length > 0 ? length : 0] = '\0';
	const char *const begin[] = { "sbatch", "--wait", array, cores, log, script, part, program };
	struct buf words = BUF_EMPTY;
	buf_add(&words, begin, sizeof begin);
	do
		buf_add(&words, command, sizeof *command);
	while (*command++);
	int rc = file_replace(script, SLICE(PART_SCRIPT), e) == 0 ?
		wait_for_slurm((const char *const *)(const void *)words.s, e) : -1;
	buf_done(&words);
	free(cores);
	free(log);
	free(array);
	free(script);
	return rc;
}

/* If a job never starts, its submissions are then reported as not graded. A job only runs tests: the ledger that
 * counts is the one in the output folder. */
static int register_part(const struct class *c, const struct grading *g, const char *folder, int part, int parts,
	struct err *e)
{
	struct gradebook *book = folder_make(folder, e) == 0 ? gradebook_open(folder, e) : NULL;
	int rc = book ? class_register(c, part, parts, g->labs, book, e) : -1;
	if (rc == 0)
		rc = gradebook_run(book, "DELETE FROM ledger; DELETE FROM facts; DELETE FROM scores; "
			"ATTACH ?1 || '/grades.db' AS whole; "
			"INSERT OR REPLACE INTO begun SELECT * FROM whole.begun WHERE key LIKE 'storms %' OR key LIKE 'seed%'",
			SQL_TEXTS(g->folder), e);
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
	int rc = submit(g->folder, part, command, n, cpus, e);
	if (rc > 0)
		warning_add(c->warnings, "not all Slurm jobs succeeded; their logs are %s*.log", part);
	for (int i = 0; i < n && rc >= 0; i++)
		rc = import(book, g->folder, folders[i], "", e);
	return rc;
}

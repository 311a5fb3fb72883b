#include "grader.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "base/text.h"

int class_register(const struct class *c, int part, int parts, const struct lab *const *labs, struct gradebook *book,
	struct err *e)
{
	int rc = gradebook_begin(book, e);
	for (size_t i = 0; i < c->old_names.n && rc == 0; i++)
		if (!json_get(c->identities, c->old_names.path[i]))
			for (const struct lab *const *l = labs; *l && rc == 0; l++)
				rc = gradebook_drop_migrated(book, c->old_names.path[i], (*l)->id, e);
	for (size_t i = 0; i < c->n && rc == 0; i++) {
		const char *who = c->one[i].work.who;
		rc = gradebook_put_identity(book, who, json_get(c->identities, who), e);
		for (const struct lab *const *l = labs; *l && rc == 0 && i % (size_t)parts == (size_t)part - 1; l++)
			rc = gradebook_put_problem(book, who, (*l)->id, GRADING_UNFINISHED, e);
	}
	return gradebook_end(book, rc, e);
}

/* --- workers --- */

/* Names and paths are the submission's, and a terminal obeys some texts. */
static void tell(const char *who, const char *why)
{
	struct buf line = BUF_EMPTY;
	text_add(&line, slice_of(who), SIZE_MAX, false);
	buf_str(&line, ": ");
	text_add(&line, slice_of(why), SIZE_MAX, false);
	fprintf(stderr, "\ndlab grade: %s\n", buf_cstr(&line));
	buf_done(&line);
}

static volatile sig_atomic_t interrupted;

static void note_interrupt(int signal_number)
{
	interrupted = signal_number;
}

/* Without SA_RESTART, so that it ends the wait for a worker. */
void class_grading_catch_interrupt(void)
{
	struct sigaction before;
	if (sigaction(SIGINT, NULL, &before) == 0 && before.sa_handler != SIG_IGN)
		sigaction(SIGINT, &(struct sigaction){ .sa_handler = note_interrupt, .sa_flags = (int)SA_RESETHAND }, NULL);
}

static void release_interrupt(void)
{
	if (signal(SIGINT, SIG_DFL) == SIG_IGN)
		signal(SIGINT, SIG_IGN);
}

bool class_grading_interrupted(void)
{
	return interrupted;
}

static void start(const struct grading *g, struct handed_in *x)
{
	x->worker = subprocess_fork_worker(SIGTERM);
	if (x->worker != 0)
		return;
	struct err e = { "" };
	release_interrupt();
	setenv("LC_ALL", "C.UTF-8", 1); /* a grade must not depend on the instructor's locale */
	struct gradebook *book = interrupted ? NULL : gradebook_open(g->folder, &e);
	if (book)
		gradebook_count_by(book, g->rubric, g->labs);
	int rc = book ? (g->instead ? g->instead : grade_submission)(g, book, &x->work, &e) : -1;
	if (rc < 0 && g->alone && *e.text)
		tell(x->work.who, e.text);
	gradebook_close(book);
	_exit(rc == 0 ? 0 : 1);
}

/* The running workers are among the last that were started. */
static struct handed_in *whose(struct class *c, size_t started, pid_t worker)
{
	for (size_t i = started; i-- > 0;)
		if (worker > 0 && c->one[i].worker == worker)
			return &c->one[i];
	return NULL;
}

static void stop_workers(struct class *c)
{
	for (struct handed_in *x = c->one; x < c->one + c->n; x++)
		if (x->worker > 0)
			kill(x->worker, SIGKILL);
	for (struct handed_in *x = c->one; x < c->one + c->n; x++)
		if (x->worker > 0)
			waitpid(x->worker, NULL, 0);
}

/* Starts workers until `jobs` are busy. If there is no process for one, it waits its turn as long as others run. */
static int fill_workers(struct class *c, const struct grading *g, int64_t jobs, size_t *next, int64_t *busy,
	struct err *e)
{
	for (; *next < c->n && *busy < jobs; ++*next) {
		if (c->one[*next].has_ended)
			continue;
		start(g, &c->one[*next]);
		if (c->one[*next].worker < 0)
			return *busy ? 0 : err_errno(e, "cannot start a worker");
		++*busy;
	}
	return 0;
}

/* Unless it runs alone, a submission whose grading fails because of the machine is left for another pass. */
static int grade_remaining(struct class *c, const struct grading *g, int64_t jobs, class_grade_callback *ended,
	void *ctx, struct err *e)
{
	int64_t busy = 0;
	for (size_t next = 0; !interrupted;) {
		int status = 0;
		if (fill_workers(c, g, jobs, &next, &busy, e) != 0)
			return -1;
		if (!busy)
			return 0;
		pid_t pid = wait(&status);
		if (pid < 0 && errno != EINTR)
			return err_errno(e, "cannot wait for a worker");
		struct handed_in *x = whose(c, next, pid);
		if (!x)
			continue;
		x->worker = 0;
		busy--;
		x->has_ended = !interrupted && (status == 0 || g->alone);
		c->ended += x->has_ended;
		if (x->has_ended && ended)
			ended(ctx, c, x);
	}
	stop_workers(c);
	return err_set(e, "interrupted");
}

int class_grade(struct class *c, const struct grading *g, int64_t jobs, class_grade_callback *ended, void *ctx,
	struct err *e)
{
	struct grading alone = *g;
	alone.alone = true;
	int rc = jobs > 1 && c->n > 1 ? grade_remaining(c, g, jobs, ended, ctx, e) : 0;
	if (rc == 0)
		rc = grade_remaining(c, &alone, 1, ended, ctx, e);
	release_interrupt();
	return rc;
}

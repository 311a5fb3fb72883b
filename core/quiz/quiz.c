#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file_list.h"
#include "base/files.h"
#include "base/out_of_memory.h"
#include "base/subprocess.h"
#include "base/write_confinement.h"
#include "learner/catalogue/catalogue.h"
#include "learner/study/changes.h"
#include "scenario/run_command.h"
#include "search.h"

enum { MEMORY_BYTES_MAX = 4 << 20, MEMORY_FORMAT = 2, POLL_MS = 50 };

#define QUESTION_TEXTS(X) \
	X(file) X(file_hash) X(before) X(after) X(compiled) X(function) X(claim) X(rule) X(hint) X(setup) \
	X(commands) X(answer) X(explanation) X(credit)

const char *quiz_refusal(const struct lab *lab)
{
	return word_in(lab->id, "echo sockets") ? "its node has no code that protects against a fault" : NULL;
}

/* Covers all that decides the questions: the code, the files that all labs share, the command, the lab and dlab. */
static const char *version_of(struct question_search *s)
{
	const struct quiz_request *r = s->request;
	struct arena *a = &s->quiz->arena;
	struct buf b = BUF_EMPTY;
	struct err ignored;
	char *home = dlab_home(&ignored), *lab_folder = home ? catalogue_folder(home, r->lab->id) : NULL;
	bool is_users_lab = lab_folder && file_exists(path_join(a, lab_folder, "lab.txt"));
	buf_printf(&b, DLAB_VERSION " %d %d %d %s", MEMORY_FORMAT, r->skips_failed_tests, r->strangers,
		is_users_lab ? file_tree_digest(a, lab_folder) : "");
	json_print(&b, json_get(json_get(r->workspace->doc, "labs"), r->lab->id));
	for (const struct test *t = r->lab->tests; t->id; t++)
		buf_printf(&b, " %s", t->id);
	for (const struct source_file *f = s->files.file; f < s->files.file + s->files.n; f++)
		buf_printf(&b, " %s %s", f->path, f->text);
	struct file_list tree = file_list_tree(a, s->changed.cwd);
	for (size_t i = 0; i < tree.n; i++)
		if (path_is_source(tree.path[i]) && !lab_of_file(r->workspace, tree.path[i]))
			file_read(path_join(a, s->changed.cwd, tree.path[i]), MEMORY_BYTES_MAX, &b, &ignored);
	const char *version = arena_printf(a, "%016llx", (unsigned long long)hash_bytes(0, b.s, b.n));
	buf_done(&b);
	free(lab_folder);
	free(home);
	return version;
}

char *quiz_run_file(struct quiz *quiz, const struct quiz_request *r, size_t index)
{
	return arena_printf(&quiz->arena, "%s/%s-%zu.db", r->folder, r->lab->id, index + 1);
}

/* The file is only a cache. If it is damaged or of another version, the search runs again. So it does if the file is
 * from a search that was stopped. */
static bool recall(struct question_search *s, bool needs_all)
{
	struct quiz *quiz = s->quiz;
	json_t *doc = json_read_file(s->memory, MEMORY_BYTES_MAX, &(struct err){ "" }), *list = json_get(doc, "questions");
	size_t n = json_array_size(list);
	bool is_whole = strcmp(json_text(doc, "version"), s->version) == 0 && json_is_array(list) && n <= QUIZ_QUESTIONS &&
		(!needs_all || json_get_int(doc, "complete", 0));
	for (size_t i = quiz->n; is_whole && i < n; i++) {
		const json_t *x = json_array_get(list, i);
		struct question *q = &quiz->question[i];
		*q = (struct question){ .line = (int)json_get_int(x, "line", 1), .is_judged = json_get_int(x, "judged", 0),
			.has_short_answer = json_get_int(x, "short", 0),
			.function_line = (int)json_get_int(x, "function_line", 1), .run_file = quiz_run_file(quiz, s->request, i) };
#define X(name) q->name = arena_printf(&quiz->arena, "%s", json_text(x, #name));
		QUESTION_TEXTS(X)
#undef X
		is_whole = *q->file && !strstr(q->file, "..") && file_exists(q->run_file);
	}
	if (is_whole) {
		quiz->n = n;
		quiz->changes = (size_t)json_get_int(doc, "changes", 0);
		quiz->tried = (size_t)json_get_int(doc, "tried", 0);
	}
	json_decref(doc);
	return is_whole;
}

void quiz_remember(struct question_search *s, bool is_complete)
{
	const struct quiz *quiz = s->quiz;
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "{\"version\": \"%s\", \"complete\": %d, \"changes\": %zu, \"tried\": %zu, \"questions\": [",
		s->version, is_complete, quiz->changes, quiz->tried);
	for (const struct question *q = quiz->question; q < quiz->question + quiz->n; q++) {
		buf_printf(&b, "%s\n{\"line\": %d, \"function_line\": %d, \"judged\": %d, \"short\": %d",
			q > quiz->question ? "," : "", q->line, q->function_line, q->is_judged, q->has_short_answer);
#define X(name) buf_str(&b, ", \"" #name "\": "), buf_json_string(&b, slice_of(q->name));
		QUESTION_TEXTS(X)
#undef X
		buf_char(&b, '}');
	}
	buf_str(&b, "]}\n");
	s->has_failed = file_replace(s->memory, buf_as_slice(&b), s->err) != 0;
	s->report->questions = quiz->n;
	buf_done(&b);
}

/* The learner can answer one question while this process looks for the next. It may also confine itself, which cannot
 * be undone. */
[[noreturn]] static void search_in_child(struct question_search *s)
{
	struct err e = { "" };
	s->err = &e;
	s->has_failed = confinement_enter(s->request->folder, &e) != 0;
	if (!s->has_failed)
		search_questions(s);
	if (!search_is_stopped(s) && !s->quiz->failed_test)
		quiz_remember(s, true);
	*s->report = (struct search_report){ .rc = -s->has_failed, .failed_test = s->quiz->failed_test,
		.fails_to_build = s->quiz->fails_to_build, .err = e };
	node_copy_rest(&s->changed);
	node_copy_close(&s->real);
	_exit(0);
}

static int recall_or_search(struct question_search *s, struct err *e)
{
	const struct quiz_request *r = s->request;
	struct arena *a = &s->quiz->arena;
	s->files = source_files_of_lab(a, r->workspace, r->lab, s->changed.cwd);
	if (!s->files.n)
		return err_set(e, "found no code of %s in a language that has starters", r->lab->id);
	s->version = version_of(s);
	s->memory = arena_printf(a, "%s/%s.json", r->folder, r->lab->id);
	if (recall(s, true))
		return 0;
	remove(s->memory); /* the search replaces the runs that it names */
	s->report = mmap(NULL, sizeof *s->report, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (s->report == MAP_FAILED)
		out_of_memory();
	s->report->rc = err_set(&s->report->err, "the search for questions could not be finished");
	fflush(NULL);
	s->pid = subprocess_fork_worker(SIGTERM);
	if (s->pid == 0)
		search_in_child(s);
	return s->pid < 0 ? err_errno(e, "cannot start the search for questions") : 0;
}

static void wait_briefly(const struct question_search *s, bool is_own_search)
{
	if (s->request->progress)
		s->request->progress(s->request->ctx, s->quiz, is_own_search);
	poll(NULL, 0, POLL_MS);
}

/* The search inherits the lock, and holds it until it ends. */
int quiz_begin(struct quiz *quiz, const struct quiz_request *r, struct err *e)
{
	*quiz = (struct quiz){ 0 };
	arena_init(&quiz->arena);
	struct question_search *s = quiz->search = arena_alloc(&quiz->arena, sizeof *s);
	*s = (struct question_search){ .quiz = quiz, .request = r };
	if (folder_make(r->folder, e) != 0)
		return -1;
	int lock = open(r->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	while (flock(lock, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK && !search_is_stopped(s))
		wait_briefly(s, false);
	int rc = search_is_stopped(s) ? 0 : node_copy_open(&s->changed, r, e) == 0 ? recall_or_search(s, e) : -1;
	close(lock);
	return rc;
}

int quiz_wait(struct quiz *quiz, size_t n, struct err *e)
{
	struct question_search *s = quiz->search;
	while (s->pid > 0 && quiz->n < n && !search_is_stopped(s)) {
		quiz->tried = s->report->tried;
		quiz->percent = s->report->percent;
		wait_briefly(s, true);
		if (waitpid(s->pid, NULL, WNOHANG) != 0) {
			s->pid = 0;
			recall(s, false);
			quiz->failed_test = s->report->failed_test;
			quiz->fails_to_build = s->report->fails_to_build;
			*e = s->report->err;
			return s->report->rc;
		}
		if (s->report->questions > quiz->n)
			recall(s, false);
	}
	return 0;
}

void quiz_done(struct quiz *quiz)
{
	struct question_search *s = quiz->search;
	if (s->pid > 0) {
		kill(s->pid, SIGTERM);
		subprocess_wait(s->pid);
	}
	if (s->report)
		munmap(s->report, sizeof *s->report);
	node_copy_close(&s->changed);
	arena_done(&quiz->arena);
}

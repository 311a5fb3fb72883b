#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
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
#include "search.h"

enum { MEMORY_BYTES_MAX = 4 << 20 };

#define QUESTION_TEXTS(X) \
	X(file) X(before) X(after) X(compiled) X(function) X(rule) X(hint) X(setup) X(commands) X(test) X(expected) X(seen)

/* Covers all that decides the questions: the code, the files that all labs share, the command, the lab and dlab. */
static const char *version_of(struct question_search *s)
{
	const struct quiz_request *r = s->request;
	struct arena *a = &s->quiz->arena;
	struct buf b = BUF_EMPTY;
	struct err ignored;
	char *home = dlab_home(&ignored), *lab_folder = home ? catalogue_folder(home, r->lab->id) : NULL;
	bool is_users_lab = lab_folder && file_exists(path_join(a, lab_folder, "lab.txt"));
	buf_printf(&b, DLAB_VERSION " %u %d %d %s", r->budget, r->skips_failed_tests, r->strangers,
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

/* The file is only a cache. If it is damaged or of another version, the search runs again. */
static bool recall(struct quiz *quiz, const struct quiz_request *r, const char *path, const char *version)
{
	json_t *doc = json_read_file(path, MEMORY_BYTES_MAX, &(struct err){ "" }), *list = json_get(doc, "questions");
	size_t n = json_array_size(list);
	bool is_whole = strcmp(json_text(doc, "version"), version) == 0 && json_is_array(list) && n <= QUIZ_QUESTIONS;
	for (size_t i = 0; is_whole && i < n; i++) {
		const json_t *x = json_array_get(list, i);
		struct question *q = &quiz->question[i];
		*q = (struct question){ .line = (int)json_get_int(x, "line", 1), .seed = (uint64_t)json_get_int(x, "seed", 1),
			.function_line = (int)json_get_int(x, "function_line", 1), .run_file = quiz_run_file(quiz, r, i) };
#define X(name) q->name = arena_printf(&quiz->arena, "%s", json_text(x, #name));
		QUESTION_TEXTS(X)
#undef X
		if (!*q->setup)
			q->setup = q->commands = NULL;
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

static int remember(const struct quiz *quiz, const char *path, const char *version, struct err *e)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "{\"version\": \"%s\", \"changes\": %zu, \"tried\": %zu, \"questions\": [", version, quiz->changes,
		quiz->tried);
	for (const struct question *q = quiz->question; q < quiz->question + quiz->n; q++) {
		buf_printf(&b, "%s\n{\"line\": %d, \"function_line\": %d, \"seed\": %llu", q > quiz->question ? "," : "",
			q->line, q->function_line, (unsigned long long)q->seed);
#define X(name) buf_str(&b, ", \"" #name "\": "), buf_json_string(&b, slice_of(q->name));
		QUESTION_TEXTS(X)
#undef X
		buf_char(&b, '}');
	}
	buf_str(&b, "]}\n");
	int rc = file_replace(path, buf_as_slice(&b), e);
	buf_done(&b);
	return rc;
}

static int search_and_remember(struct question_search *s, const char *path, const char *version)
{
	search_questions(s);
	if (s->request->stop && *s->request->stop)
		return 0;
	if (s->has_failed)
		return -1;
	return s->quiz->failed_test ? 0 : remember(s->quiz, path, version, s->err);
}

/* What a search in another process reports. It passes on the questions by remembering them. */
struct search_outcome {
	int rc;
	const char *failed_test; /* the lab's tests have the same addresses in both processes */
	bool fails_to_build;
	struct err err;
};

/* Confinement cannot be undone, so the search gets a process of its own. */
static int search_confined(struct question_search *s, const char *path, const char *version)
{
	struct search_outcome *shared =
		mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		out_of_memory();
	shared->rc = err_set(&shared->err, "the search for questions could not be finished");
	fflush(NULL);
	pid_t pid = subprocess_fork_worker(SIGTERM);
	if (pid == 0) {
		int rc = confinement_enter(s->request->folder, s->err) == 0 ? search_and_remember(s, path, version) : -1;
		*shared = (struct search_outcome){ rc, s->quiz->failed_test, s->quiz->fails_to_build, *s->err };
		node_copy_rest(&s->changed);
		node_copy_close(&s->real);
		_exit(0);
	}
	while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR)
		if (s->request->stop && *s->request->stop)
			kill(pid, SIGTERM);
	int rc = shared->rc;
	s->quiz->failed_test = shared->failed_test;
	s->quiz->fails_to_build = shared->fails_to_build;
	*s->err = shared->err;
	munmap(shared, sizeof *shared);
	recall(s->quiz, s->request, path, version);
	return rc;
}

static int recall_or_search(struct question_search *s, struct err *e)
{
	const struct quiz_request *r = s->request;
	struct quiz *quiz = s->quiz;
	s->files = source_files_of_lab(&quiz->arena, r->workspace, r->lab, s->changed.cwd);
	if (!s->files.n)
		return err_set(e, "found no code of %s in Python, C, Go, JavaScript, Java or Rust", r->lab->id);
	const char *version = version_of(s), *path = arena_printf(&quiz->arena, "%s/%s.json", r->folder, r->lab->id);
	quiz->is_remembered = recall(quiz, r, path, version);
	if (quiz->is_remembered)
		return 0;
	remove(path); /* the search replaces the runs that it names */
	return (confinement_folder() ? search_confined : search_and_remember)(s, path, version);
}

int quiz_find(struct quiz *quiz, const struct quiz_request *r, struct err *e)
{
	struct question_search s = { .quiz = quiz, .request = r, .err = e,
		.budget = (int64_t)QUIZ_COST * (r->budget ? r->budget : QUIZ_FULL_BUDGET) / QUIZ_FULL_BUDGET };
	*quiz = (struct quiz){ 0 };
	arena_init(&quiz->arena);
	if (folder_make(r->folder, e) != 0)
		return -1;
	int lock = folder_wait_for_lock(r->folder);
	int rc = node_copy_open(&s.changed, r, e) == 0 ? recall_or_search(&s, e) : -1;
	node_copy_close(&s.changed);
	node_copy_close(&s.real);
	if (lock >= 0)
		close(lock);
	return rc;
}

void quiz_done(struct quiz *quiz)
{
	arena_done(&quiz->arena);
}

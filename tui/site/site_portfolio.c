/* site_portfolio.c - `dlab site --portfolio`: a page for each lab of a workspace that passes its tests.
 *
 * The learner's progress keeps a pass after the code has changed, so every statement comes from runs that are made
 * here. The only text of a node is in the replay, which export_player.h redacts. */
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>

#include "base/compare.h"
#include "base/files.h"
#include "base/locked_folder.h"
#include "base/out_of_memory.h"
#include "base/scratch.h"
#include "base/subprocess.h"
#include "cli/command/cmd.h"
#include "cli/runs/changed_labs.h"
#include "course/course_view.h"
#include "export/export_player.h"
#include "grade/score/look.h"
#include "learner/lessons/lesson_rules.h"
#include "learner/progress/road.h"
#include "learner/workspace/language.h"
#include "trace/byzantine_mark.h"
#include "trace/event_types.h"
#include "trace/loops.h"
#include "site.h"

enum { TESTS_MAX = 1024, TEXT_MAX = 1 << 22, REPLAY_EVENTS = 10000 };
/* Bits of a set of faults, after those of enum fault_kind. */
enum { BYZANTINE = FAULT_KIND_COUNT, SCRIPTED, FAULT_BITS };
#define INDEX_TITLE "Finished labs"
#define BIT(n) (UINT64_C(1) << (n))

static const char *const fault_names[FAULT_BITS] = {
	[FAULT_CUT] = "network partitions", [FAULT_LOSS] = "lost messages", [FAULT_DUPLICATE] = "duplicated messages",
	[FAULT_REORDER] = "reordered messages", [FAULT_LATENCY] = "changed latency", [FAULT_KILL] = "crashes",
	[FAULT_PAUSE] = "paused nodes", [FAULT_SKEW] = "clock skew", [FAULT_JUMP] = "clock jumps",
	[FAULT_DRIFT] = "clock drift", [FAULT_POWERLOSS] = "power losses", [FAULT_CORRUPT] = "corrupted files",
	[BYZANTINE] = "Byzantine replicas",
};

struct portfolio {
	struct site *site;
	struct workspace *workspace;
	const char *home, *scratch, *earlier_index;
	const char *origin;       /* "dlab 1.2.3 on 2030-01-31" */
	_Atomic uint64_t *faults; /* of each test of the current lab; shared with the worker processes */
	struct buf cards;         /* owned */
};

/* A partition, loss or duplication counts only if it has hit a message. */
static void note_faults(void *faults, const struct trace *t, const struct history *)
{
	uint64_t seen = 0, injected = 0;
	struct fault f[2];
	FOR_TRACE(e, t, 1) {
		if (event_is_scripting(e) || event_is_probe(e))
			seen |= BIT(SCRIPTED);
		else if (e->kind == EVENT_KILL || e->kind == EVENT_PAUSE)
			seen |= BIT(e->kind == EVENT_KILL ? FAULT_KILL : FAULT_PAUSE);
		else if (e->kind == EVENT_DROP && (e->why == DROP_LOSS || e->why == DROP_CUT))
			seen |= e->why == DROP_LOSS ? BIT(FAULT_LOSS) : injected & BIT(FAULT_CUT);
		else if (event_is_duplicate(e))
			seen |= BIT(FAULT_DUPLICATE);
		else if (event_is_lie(e) || event_is_by_twin(e))
			seen |= BIT(BYZANTINE);
		else if (event_faults(trace_lanes(t), e, f) && !fault_restores(f, &LAB_NETWORK))
			injected |= BIT(f->kind);
	}
	*(_Atomic uint64_t *)faults |= seen | (injected & ~(BIT(FAULT_CUT) | BIT(FAULT_LOSS) | BIT(FAULT_DUPLICATE)));
}

static void adapt_job(void *ctx, size_t test, struct job *j)
{
	const struct portfolio *p = ctx;
	assert(test < TESTS_MAX);
	j->keep = note_faults;
	j->keep_ctx = &p->faults[test];
	free(j->store_path);
	j->store_path = xasprintf("%s/%zu.%llu.db", p->scratch, test, (unsigned long long)j->spec.seed);
}

static void begin_page(struct buf *b, const char *title, const char *script_key)
{
	export_html_head(b, script_key);
	export_add_text(b, title);
	buf_printf(b, "</title>\n<style>%s%.*s</style>\n</head>\n<body>\n<header><a class=\"home\" href=\"index.html\">"
		"Distributed systems portfolio</a></header>\n<main class=\"wide\">\n<h1>", site_style, SLICE_ARG(player_style));
	export_add_text(b, title);
	buf_str(b, "</h1>\n");
}

static bool is_complete(const struct test_report *t)
{
	return !t->skipped && situations_all_reached(&t->situations);
}

static void add_faults(struct buf *b, uint64_t faults)
{
	const char *comma = "";
	for (int kind = 0; kind < FAULT_BITS; kind++)
		if (fault_names[kind] && faults & BIT(kind)) {
			buf_printf(b, "%s%s", comma, fault_names[kind]);
			comma = ", ";
		}
	buf_str(b, *comma ? "" : "no faults");
}

/* Text in which backquotes mark code. */
static void add_prose(struct buf *b, const char *at, const char *end)
{
	for (bool in_code = false; at < end; in_code = !in_code) {
		size_t n = strcspn(at, "`");
		buf_str(b, in_code ? "<code>" : "");
		export_add_xml(b, (struct slice){ at, at + n < end ? n : (size_t)(end - at) });
		buf_str(b, in_code ? "</code>" : "");
		at += n + 1;
	}
}

/* A rule is listed if one of its tests has run completely. A storm's runs differ in their faults and in the rules that
 * they check, so a storm's faults are not attributed to any rule. */
static void add_rule(struct buf *b, const struct portfolio *p, const struct lab_report *r,
	const struct lesson_rule *rule, const char *text)
{
	bool is_assumed = lesson_rule_is_assumption(rule);
	const char *end = lesson_rule_test_list(text);
	struct buf tests = BUF_EMPTY;
	for (const struct test_report *t = r->tests; t < r->tests + r->n; t++) {
		if (!is_complete(t) || !strstr(end, arena_printf(&p->site->arena, "`%s`", t->test->id)))
			continue;
		buf_printf(&tests, "\nChecked by <code>%s</code>%s", t->test->id,
			t->test->storms ? " in some or all of its runs" : " with ");
		if (!t->test->storms)
			add_faults(&tests, p->faults[t - r->tests]);
		buf_char(&tests, '.');
	}
	if (is_assumed || (tests.n && lesson_rule_needs_test(rule))) {
		buf_printf(b, "<li value=\"%d\"><details%s><summary>", rule->number, is_assumed ? " open" : "");
		add_prose(b, text, text + rule->title.n);
		buf_str(b, is_assumed ? " <span class=\"tag\">assumed</span></summary><p>" : "</summary><p>");
		add_prose(b, text + rule->title.n + strlen("."), end);
		buf_printf(b, "%s</p></details></li>\n", buf_cstr(&tests));
	}
	buf_done(&tests);
}

/* Part by part, because a fault model may apply only to the rules of its part. */
static void add_rules(struct buf *b, const struct portfolio *p, const struct lab_report *r, struct slice lesson)
{
	json_t *texts = lesson_rules_as_text(lesson), *text;
	struct lesson_rule rule;
	const char *number, *part = NULL;
	buf_str(b, "<h2>Rules that it upheld, and what they assume</h2>\n<p>Open a rule to see its tests and their faults. "
		"The assumptions come from the lesson, and are not results.</p>\n");
	json_object_foreach(texts, number, text) {
		if (!lesson_rule_find(lesson, (int)strtol(number, NULL, 10), &rule))
			continue;
		if (rule.part.s != part)
			buf_printf(b, "%s<h3>Part <code>%.*s</code></h3>\n<ol class=\"rules\">\n", part ? "</ol>\n" : "",
				SLICE_ARG(rule.part));
		part = rule.part.s;
		add_rule(b, p, r, &rule, json_string_value(text));
	}
	buf_str(b, part ? "</ol>\n" : "");
	json_decref(texts);
}

static void add_tests(struct buf *b, const struct portfolio *p, const struct lab_report *r)
{
	buf_str(b, "<h2>Tests</h2>\n<div class=\"table\"><table>\n<tr><th>Test<th>Seeds<th>Faults\n");
	for (const struct test_report *t = r->tests; t < r->tests + r->n; t++) {
		buf_printf(b, "<tr><td><code>%s</code> ", t->test->id);
		export_add_text(b, t->test->title);
		buf_str(b, is_complete(t) ? "" : " <span class=\"tag\">only partly checked</span>");
		buf_printf(b, t->done > 1 ? "<td>1 to %zu<td>" : "<td>%zu<td>", t->done);
		buf_str(b, t->test->storms ? "in some runs, which need not check every rule: " : "");
		add_faults(b, p->faults[t - r->tests]);
		buf_char(b, '\n');
	}
	buf_str(b, "</table></div>\n");
}

/* Prefers a short run, then one in which the learner's code plays every node, then more kinds of faults. */
static int replay_rank(const struct test_report *t, uint64_t faults)
{
	int kinds = 0;
	for (int kind = 0; kind < FAULT_BITS; kind++)
		kinds += fault_names[kind] && faults & BIT(kind);
	return FAULT_BITS * (2 * (t->last->result.events_n <= REPLAY_EVENTS) + !(faults & BIT(SCRIPTED))) + kinds;
}

static int add_replay(struct buf *b, const struct portfolio *p, const struct lab_report *r, const char *lesson,
	const char *key, struct err *e)
{
	const struct test_report *best = NULL;
	for (const struct test_report *t = r->tests; t < r->tests + r->n; t++)
		if (!t->last->spec.store_failed_only &&
		    (!best || replay_rank(t, p->faults[t - r->tests]) >= replay_rank(best, p->faults[best - r->tests])))
			best = t;
	if (!best)
		return 0;
	int rc = public_player_add(b, best->last->store_path, lesson, key, e);
	buf_printf(b, "<p class=\"dim\">This is the test <code>%s</code> with seed %llu. Logs are left out, and #1, #2 and "
		"so on stand for the nodes' own strings.</p>\n", best->test->id, (unsigned long long)best->last->spec.seed);
	return rc;
}

/* Adds nothing if `dlab bench` declines the lab. False if the node breaks a rule under load. */
static bool add_speed(struct buf *b, const struct lab *lab)
{
	FILE *out = tmpfile();
	int status = !out ? -1 : subprocess_run(&(struct subprocess){ .program = DLAB_PROGRAM, .in = DEV_NULL,
		.argv = (const char *[]){ "dlab", "bench", lab->id, "--no-reference", "--json", NULL }, .out = fileno(out),
		.err = DEV_NULL, .death_signal = SIGTERM });
	json_t *doc = status == 0 && fseek(out, 0, SEEK_SET) == 0 ? json_loadf(out, 0, NULL) : NULL, *point;
	size_t i;
	if (doc)
		buf_printf(b, "<h2>Speed</h2>\n<p>From <code>dlab bench %s</code> with seed 1. In its model, a node "
			"pays for its messages and disk syncs, but not for its own computation.</p>\n<div class=\"table\"><table>\n"
			"<tr><th>Nodes<th>Clients<th>Requests per second<th>Median latency\n", lab->id);
	json_array_foreach(json_get(doc, "points"), i, point)
		if (json_is_number(json_get(point, "median_ms")))
			buf_printf(b, "<tr><td>%d<td>%d<td>%.0f<td>%.1f ms\n", (int)json_get_int(point, "nodes", 0),
				(int)json_get_int(point, "clients", 0), json_number_value(json_get(point, "requests_per_second")),
				json_number_value(json_get(point, "median_ms")));
	buf_str(b, doc ? "</table></div>\n" : "");
	json_decref(doc);
	if (out)
		fclose(out);
	return status < 0 || !WIFEXITED(status) || WEXITSTATUS(status) != EXIT_FAILED;
}

/* Whether the lab's folder, or that of a script in the node's command, has a file of the reference solution. */
static bool has_reference(const struct portfolio *p, const struct lab_report *r)
{
	const struct workspace *w = p->workspace;
	struct arena *a = &p->site->arena;
	char *folder = language_lab_folder(language_in_workspace(json_text(w->doc, "language"), w->root, w->doc), w->root,
		r->lab->id);
	json_t *own = identical_files_hash_all(folder);
	for (char *const *word = r->tests->last->spec.argv; *word; word++)
		if (path_is_source(*word))
			json_object_update_new(own,
				identical_files_hash_all(path_parent(a, **word == '/' ? *word : path_join(a, w->root, *word))));
	json_t *references = identical_files_hash_all(arena_printf(a, "%s/solutions/%s", p->home, r->lab->id));
	size_t n = json_object_size(own) + json_object_size(references);
	json_object_update_new(own, references);
	bool has_one = json_object_size(own) < n;
	json_decref(own);
	free(folder);
	return has_one;
}

static void add_summary(struct buf *b, const struct portfolio *p, const struct lab_report *r)
{
	size_t runs = 0;
	uint64_t faults = 0;
	for (size_t i = 0; i < r->n; i++) {
		runs += r->tests[i].done;
		faults |= p->faults[i];
	}
	buf_printf(b, "<p>It passed %zu of the lab's %zu tests, in %zu %s runs.%s</p>\n<p>Its tests injected ", r->n,
		catalogue_tests(registry_find(r->lab->id)), runs, report_is_real_time(r) ? "real-time" : "simulated",
		has_reference(p, r) ? " <b>The code includes a file of dlab's reference solution.</b>" : "");
	add_faults(b, faults);
	buf_str(b, faults & ~BIT(SCRIPTED) ? ". A rule may have been tested under only some of these, or none.</p>\n" :
		".</p>\n");
}

/* Appends dlab's own lesson, never that of a course. */
static int read_lesson(const struct portfolio *p, const struct lab *lab, struct buf *text, struct err *e)
{
	char *folder = catalogue_folder(p->home, lab->id);
	int rc = file_read(path_join(&p->site->arena, folder ? folder : "", "guide.md"), TEXT_MAX, text, e);
	free(folder);
	return rc;
}

static int write_lab(struct buf *b, struct portfolio *p, const struct lab_report *r, struct buf *lesson, struct err *e)
{
	const struct lab *lab = registry_find(r->lab->id);
	char key[32];
	if (read_lesson(p, lab, lesson, e) != 0 || player_key(key, sizeof key, e) != 0)
		return cmd_world(e);
	begin_page(b, arena_printf(&p->site->arena, "%s: %s", lab->id, lab->title), key);
	add_summary(b, p, r);
	buf_printf(b, "<p class=\"dim\">Tested with %s.</p>\n", p->origin);
	add_rules(b, p, r, buf_as_slice(lesson));
	for (size_t i = 0; roadmap_prerequisite(lab, i); i++) /* their messages may be in the replay */
		read_lesson(p, roadmap_prerequisite(lab, i), lesson, &(struct err){ "" });
	if (add_replay(b, p, r, buf_cstr(lesson), key, e) != 0)
		return cmd_world(e);
	if (!add_speed(b, lab)) {
		printf("%s is left out: it breaks a rule in `dlab bench %s`.\n", lab->id, lab->id);
		return EXIT_FAILED;
	}
	add_tests(b, p, r);
	buf_str(b, "</main>\n</body>\n</html>\n");
	site_add_file(p->site, arena_printf(&p->site->arena, "lab-%s.html", lab->id), b);
	buf_printf(&p->cards, "<li><a href=\"lab-%s.html\">%s</a><span class=\"dim\">", lab->id, lab->id);
	export_add_text(&p->cards, lab->title);
	buf_str(&p->cards, "</span>\n");
	add_summary(&p->cards, p, r);
	printf("%s passed its %zu tests.\n", lab->id, r->n);
	return EXIT_PASSED;
}

static int add_lab(void *ctx, struct lab_report *r)
{
	const struct portfolio *p = ctx;
	struct progress *progress = progress_look(p->workspace->state, &(struct err){ "" });
	const struct violation violation = violation_find(progress, r->lab, NULL); /* perhaps of another seed */
	progress_close(progress);
	const struct test *failed = NULL;
	for (const struct test_report *t = r->tests; t < r->tests + r->n; t++)
		failed = t->worst ? t->test : failed;
	if (failed) {
		printf("%s is left out; `dlab test %s -t %s` shows why.\n", r->lab->id, r->lab->id, failed->id);
		return EXIT_FAILED;
	}
	if (violation.test) {
		char *command = violation_command(&violation);
		printf("%s is left out: it broke a safety rule earlier, so `%s` must pass first.\n", r->lab->id, command);
		free(command);
		return EXIT_FAILED;
	}
	struct buf page = BUF_EMPTY, lesson = BUF_EMPTY;
	int status = write_lab(&page, ctx, r, &lesson, &(struct err){ "" });
	buf_done(&page);
	buf_done(&lesson);
	return status;
}

/* Whether the lab has a page in the earlier portfolio, or is finished and has not been reset. */
static bool is_expected(const struct portfolio *p, const struct lab *lab)
{
	struct progress *progress = progress_look(p->workspace->state, &(struct err){ "" });
	bool has_public_test = false;
	for (const struct test *t = lab->tests; t->id; t++)
		has_public_test |= catalogue_test(course_whole_lab(lab), t->id) != NULL;
	bool is_finished = progress && has_public_test && road_is_done(lab, progress) && !road_is_practice(lab, progress);
	progress_close(progress);
	const char *cards = strstr(p->earlier_index, "<h1>" INDEX_TITLE);
	return is_finished || (cards && strstr(cards, arena_printf(&p->site->arena, "\"lab-%s.html\"", lab->id)));
}

static int add_labs(struct portfolio *p, int jobs, struct err *e)
{
	int lost = 0;
	for (const struct lab *lab = NULL; (lab = roadmap_after(lab));) {
		if (registry_folder(lab->id))
			continue;
		int is_changed = lab_is_changed(p->workspace, lab, e);
		memset(p->faults, 0, TESTS_MAX * sizeof *p->faults);
		const struct quiet_test test = { lab, jobs, .is_public = true, .ctx = p, .adapt = adapt_job, .use = add_lab };
		if (is_changed < 0)
			return -1;
		int status = is_changed ? test_quietly(p->workspace, &test) : EXIT_FAILED;
		if (status == EXIT_WORLD)
			return err_set(e, "the portfolio was not written");
		if (status != EXIT_PASSED && is_expected(p, lab)) {
			printf("%s was finished or published, but its current code is missing or does not pass.\n", lab->id);
			lost++;
		}
		fflush(stdout);
	}
	struct buf b = BUF_EMPTY;
	begin_page(&b, INDEX_TITLE, NULL);
	buf_printf(&b, "<p>In each lab, a program runs as the nodes of a cluster, while dlab injects faults and checks the "
		"results. These pages report the runs of %s. Tests can find bugs, but are not a proof.</p>\n"
		"<ul class=\"cards\">\n%s</ul>\n</main>\n</body>\n</html>\n", p->origin, buf_cstr(&p->cards));
	site_add_file(p->site, "index.html", &b);
	return lost;
}

int site_build_portfolio(struct site *s, struct workspace *w, const char *folder, int jobs, struct err *e)
{
	char date[16], *home = dlab_home(e);
	strftime(date, sizeof date, "%F", localtime(&(time_t){ time(NULL) }));
	struct locked_folder scratch = { 0 };
	struct portfolio p = { s, w, home, .origin = arena_printf(&s->arena, "dlab %s on %s", DLAB_VERSION, date) };
	p.faults = mmap(NULL, TESTS_MAX * sizeof *p.faults, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (p.faults == MAP_FAILED)
		out_of_memory();
	int rc = home ? locked_folder_open(&scratch, scratch_folder(), e) : -1;
	locked_folder_remove_on_exit(&scratch);
	struct buf index = BUF_EMPTY;
	file_read(path_join(&s->arena, folder, "index.html"), TEXT_MAX, &index, &(struct err){ "" });
	p.scratch = scratch.path;
	p.earlier_index = buf_cstr(&index);
	if (rc == 0)
		rc = add_labs(&p, jobs, e);
	locked_folder_close(&scratch);
	munmap(p.faults, TESTS_MAX * sizeof *p.faults);
	buf_done(&p.cards);
	buf_done(&index);
	free(home);
	return rc;
}

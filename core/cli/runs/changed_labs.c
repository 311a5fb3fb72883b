#include "changed_labs.h"

#include <stdlib.h>

#include "base/out_of_memory.h"
#include "export/output_file.h"
#include "judge/folder/server_lab.h"
#include "learner/progress/road.h"

struct retest {
	const struct workspace *workspace;
	const struct cmd_words *named;
	FILE *log;    /* for people */
	FILE *suites; /* of the JUnit report */
	json_t *labs; /* owned; of the JSON report */
};

static bool is_named(const struct retest *r, const struct lab *lab)
{
	for (int i = 0; i < r->named->n; i++)
		if (catalogue_lab(r->named->word[i]) == lab)
			return true;
	return false;
}

/* Whether the test, or any of the lab's if it is NULL, has passed since the last `dlab reset`. */
static bool has_passed(const struct retest *r, const struct lab *lab, const struct test *only)
{
	struct arena arena;
	struct err ignored;
	struct progress *progress = progress_look(r->workspace->state, &ignored);
	struct progress_row row;
	bool passed = false;
	arena_init(&arena);
	for (const struct test *t = NULL; progress && (t = catalogue_next_test(lab, t));)
		if ((!only || t == only) && progress_find(progress, lab->id, t->id, &arena, &row, &ignored) == 1)
			passed |= row.first_pass_s && !row.restarted;
	arena_done(&arena);
	progress_close(progress);
	return passed;
}

/* NULL if the node only lacks what this test asks for. */
static const char *why_broken(const struct retest *r, const struct lab *lab, const struct test_report *t)
{
	if (!t->worst)
		return NULL;
	if (t->worst->result.start_failed)
		return "the node does not start";
	if (t->worst->result.verdict == VERDICT_FAIL && has_passed(r, lab, t->test))
		return "it fails a test that it has passed before";
	return is_named(r, lab) ? "it must pass every test" : NULL;
}

static int add_lab(struct retest *r, const struct lab_report *report, const char *status, const char *reason)
{
	json_t *doc = report_json(report);
	json_object_set_new(doc, "status", json_string(status));
	json_object_set_new(doc, "reason", reason ? json_string(reason) : json_null());
	json_array_append_new(r->labs, doc);
	fprintf(r->log, "%-18s  %-10s  %s", report->lab->id, status, reason ? reason : "");
	return reason ? EXIT_FAILED : EXIT_PASSED;
}

static int add_tested_lab(void *ctx, struct lab_report *report)
{
	struct retest *r = ctx;
	const struct test_report *broken = NULL;
	const char *reason = NULL;
	size_t passed = 0;
	for (const struct test_report *t = report->tests; t < report->tests + report->n; t++) {
		passed += test_report_passed(t);
		if (!reason && (reason = why_broken(r, report->lab, t)))
			broken = t;
	}
	report->is_unfinished = !broken && passed < report->n;
	int status = add_lab(r, report, broken ? "failed" : report->is_unfinished ? "unfinished" : "passed", reason);
	fprintf(r->log, "%s%zu of %zu tests passed\n", broken ? "; " : "", passed, report->n);
	if (report->is_unfinished)
		fprintf(r->log, "  Its failures are not counted. To count them, run `dlab test --changed %s`.\n",
			report->lab->id);
	const struct style style = style_of(r->log);
	if (broken)
		report_failure(r->log, &style, report, broken);
	report_junit(r->suites, report);
	return status;
}

static void add_untested_lab(struct retest *r, const struct lab *lab)
{
	static const char reason[] = "it could not be built or run";
	add_lab(r, &(struct lab_report){ .lab = lab, .fabric = "" }, "failed", reason);
	fputc('\n', r->log);
	fprintf(r->suites, " <testsuite name=\"%s\" tests=\"1\" failures=\"1\">\n"
		"  <testcase classname=\"%s\" name=\"build\"><failure message=\"%s\"/></testcase>\n </testsuite>\n",
		lab->id, lab->id, reason);
}

static int retest_all(struct retest *r, struct workspace *w, int jobs)
{
	struct err e = { "" };
	int status = EXIT_PASSED;
	for (const struct lab *lab = NULL; status != EXIT_WORLD && (lab = roadmap_after(lab));) {
		size_t reported = json_array_size(r->labs);
		bool is_expected = is_named(r, lab) || has_passed(r, lab, NULL);
		int is_tested = is_expected || lab_has_servers(lab) ? is_expected : lab_is_changed(w, lab, &e);
		if (is_tested < 0)
			return cmd_world(&e);
		int rc = is_tested ? test_quietly(w, &(struct quiet_test){ lab, jobs, .ctx = r, .use = add_tested_lab }) : 0;
		if (rc != EXIT_PASSED && reported == json_array_size(r->labs))
			add_untested_lab(r, lab);
		if (rc != EXIT_PASSED)
			status = rc == EXIT_WORLD ? EXIT_WORLD : EXIT_FAILED;
		fflush(r->log);
	}
	if (status == EXIT_PASSED && !json_array_size(r->labs))
		fprintf(r->log, "No lab differs from its starter, so there is nothing to test.\n");
	return status;
}

static int write_report(const char *path, const char *text, struct err *e)
{
	struct output_file out;
	if (output_file_open(&out, path, e) != 0)
		return -1;
	fputs(text, out.file);
	return output_file_close(&out, true, e);
}

int test_changed_labs(struct workspace *w, const struct cmd_words *named, int jobs, const char *json_file,
	const char *junit_file)
{
	struct err e = { "" };
	char *xml = NULL;
	size_t n = 0;
	bool is_stdout_taken = (json_file && strcmp(json_file, "-") == 0) || (junit_file && strcmp(junit_file, "-") == 0);
	struct retest r = { w, named, is_stdout_taken ? stderr : stdout, open_memstream(&xml, &n), json_array() };
	if (!r.suites)
		out_of_memory();
	fputs(JUNIT_BEGIN, r.suites);
	int status = retest_all(&r, w, jobs);
	fputs(JUNIT_END, r.suites);
	fclose(r.suites);
	json_t *doc = json_pack("{s:b, s:o}", "passed", status == EXIT_PASSED, "labs", r.labs);
	char *json = json_dumps(doc, JSON_INDENT(1));
	if ((json_file && write_report(json_file, json, &e) != 0) || (junit_file && write_report(junit_file, xml, &e) != 0))
		status = cmd_world(&e);
	json_decref(doc);
	free(json);
	free(xml);
	return status;
}

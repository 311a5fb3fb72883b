#include "sanitizer_rerun.h"

#include <stdlib.h>

#include "fabric/stack_probe.h"
#include "runner/jobs.h"
#include "trace/call_stacks.h"
#include "trace/loops.h"
#include "trace/node_steps.h"
#include "trace/store/store.h"
#include "verdict/advice.h"
#include "verdict/code_findings.h"
#include "verdict/stack_trace.h"
#include "source_lines.h"

enum {
	REPORTS_MAX = 32, REPORT_LINES = 120,
	EVENTS_MAX = 60000, /* about a processor second; only the rerun of a crash goes further */
	HANDLER_WAIT_MS = 1000,
};

/* --- reports --- */

static bool is_log_of(const struct event *e, int node)
{
	return e->kind == EVENT_LOG && e->arg == 0 && e->src == node;
}

static json_t *report_at(const struct trace *t, const struct event *first, const char *program)
{
	struct buf text = BUF_EMPTY;
	sanitizer_report_add_line(&text, first->text, program);
	int lines = 0;
	for (uint64_t seq = first->seq + 1; seq <= trace_count(t) && lines < REPORT_LINES; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->src == first->src && (e->kind != EVENT_LOG || sanitizer_report_begins(e->text)))
			break;
		if (is_log_of(e, first->src))
			sanitizer_report_add_line(&text, e->text, program);
		lines += e->src == first->src;
	}
	json_t *report = json_string_nocheck(buf_cstr(&text));
	buf_done(&text);
	return report;
}

/* Every node and incarnation repeats UBSan's reports, so each place counts once. The last report is always kept,
 * because it may have ended the run. */
static json_t *find_reports(const struct trace *t, const char *program)
{
	json_t *reports = json_array(), *places = json_object();
	FOR_TRACE(e, t, 1) {
		if (!is_log_of(e, e->src) || !sanitizer_report_begins(e->text))
			continue;
		const char *space = memchr(e->text.s, ' ', e->text.n);
		char *place = xasprintf("%.*s", space ? (int)(space - e->text.s) : 0, e->text.s);
		if (!json_object_get(places, place) || strstr(place, "ERROR:")) {
			json_array_remove(reports, REPORTS_MAX - 1);
			json_array_append_new(reports, report_at(t, e, program));
			json_object_set_new_nocheck(places, place, json_true());
		}
		free(place);
	}
	json_decref(places);
	return reports;
}

/* --- the verdict --- */

bool result_is_crash(const struct result *r)
{
	return !r->timed_out && json_is_true(json_get(r->explanation, "crash"));
}

static bool crash_has_line(const struct result *r)
{
	const json_t *table = call_stacks_of(r->explanation);
	return call_stack_at(table, (uint64_t)json_get_int(table, "exit", 0)).n > 0;
}

static void add_finding(struct result *r, const char *label, const struct sanitizer_finding *f)
{
	code_findings_add(r->explanation, (struct code_finding){ label, f->text, f->file, f->line });
}

/* Adds the first error, and the first other undefined behaviour before it. True if there was an error. */
static bool explain_reports(const struct run_spec *spec, json_t *reports, struct result *r)
{
	struct stack_reader *reader = stack_reader_new(spec->cwd, spec->argv, spec->box || spec->strangers);
	struct sanitizer_finding error = { .line = 0 }, other = { .line = 0 }, next;
	address_lines_resolve(reports, spec);
	for (size_t i = 0; i < json_array_size(reports) && !error.line; i++) {
		if (!sanitizer_report_read(reader, json_string_value(json_array_get(reports, i)), &next))
			continue;
		if (next.is_error && !(next.is_abort && crash_has_line(r)))
			error = next;
		else if (!next.is_error && !other.line)
			other = next;
	}
	stack_reader_free(reader);
	if (error.line) {
		add_finding(r, CODE_ERROR, &error);
		advice_offer(r->explanation, &r->hint, (struct advice){ .basis = ADVICE_FIRST,
			.text = "fix the error that the sanitizer found first: this failure may follow from it" });
	}
	if (other.line && (other.line != error.line || strcmp(other.file, error.file) != 0))
		add_finding(r, CODE_UNDEFINED, &other);
	return error.line > 0;
}

/* --- the recorded run --- */

static bool load(const char *run_file, struct store_loaded *recorded)
{
	struct err ignored;
	struct store_run *file = run_file ? store_open(run_file, &ignored) : NULL;
	bool is_loaded = file && store_load(file, recorded, &ignored) == 0;
	store_close(file);
	return is_loaded;
}

/* The verdict shows the end of what a crashed handler printed, which would be the sanitizer's memory map. */
static void hide_printed_reports(json_t *explanation)
{
	json_t *prints = json_get(explanation, "prints");
	for (size_t i = 0; i < json_array_size(prints); i++) {
		json_t *lines = json_get(json_array_get(prints, i), "lines"), *own = json_array();
		for (size_t k = 0; k < json_array_size(lines); k++) {
			const char *line = json_string_value(json_array_get(lines, k));
			if (strstr(line, "=========") || strstr(line, "Sanitizer") || sanitizer_report_begins(slice_of(line))) {
				json_object_set(json_array_get(prints, i), "own_lines", own);
				break;
			}
			json_array_append(own, json_array_get(lines, k));
		}
		json_decref(own);
	}
}

void sanitizer_read_run(const struct run_spec *spec, struct result *r, const char *run_file)
{
	struct store_loaded recorded;
	if (!load(run_file, &recorded))
		return;
	json_t *reports = find_reports(recorded.trace, spec->argv[0]);
	if (explain_reports(spec, reports, r))
		hide_printed_reports(r->explanation);
	json_decref(reports);
	store_loaded_done(&recorded);
}

/* --- the rerun --- */

struct rerun {
	struct run_spec spec;
	struct stack_probe probe;
	const struct result *original;
	json_t *reports; /* owned; NULL until the run has ended */
	bool is_lockstep, ends_differently;
};

/* A hang is repeated only if the rerun need not wait as long for it. */
static bool expect_hang(struct stack_probe *probe, const struct result *r, const char *run_file)
{
	struct store_loaded recorded;
	if (!load(run_file, &recorded))
		return false;
	for (size_t i = 0; i < EVIDENCE_MAX; i++) {
		const struct event *e = r->evidence[i] - 1 < trace_count(recorded.trace) ?
			trace_at(recorded.trace, r->evidence[i]) : NULL;
		if (e && e->kind == EVENT_EXIT && e->why == EXIT_NO_DONE) {
			probe->hang.node = e->src;
			probe->hang.t_ns = e->t_ns;
			probe->hang.limit_ns = HANDLER_WAIT_MS * NS_PER_MS;
		}
	}
	store_loaded_done(&recorded);
	return probe->hang.limit_ns > 0;
}

static void watch(void *ctx, const struct trace *t, const struct event *)
{
	struct rerun *x = ctx;
	x->probe.is_over |= trace_count(t) > EVENTS_MAX && !result_is_crash(x->original);
}

static void keep(void *ctx, const struct trace *t, const struct history *)
{
	struct rerun *x = ctx;
	json_decref(x->reports);
	x->reports = find_reports(t, x->spec.argv[0]);
	x->is_lockstep = x->spec.fabric->deterministic && !x->spec.test->rough_clock && steps_are_lockstep(t);
}

static void make_job(const void *ctx, size_t, struct job *j)
{
	const struct rerun *x = ctx;
	*j = (struct job){ .spec = x->spec, .keep = keep, .keep_ctx = x->spec.watch_ctx };
}

static bool job_ended(void *ctx, size_t, struct job *j)
{
	struct rerun *x = ctx;
	const struct result *before = x->original, *now = &j->result;
	bool counts = !x->probe.is_over && !before->timed_out && !now->timed_out && !now->start_failed;
	bool fails_differently = now->verdict == VERDICT_FAIL && (now->messages_n != before->messages_n ||
		(!result_is_crash(before) && !slice_eq(slice_of(now->seen), slice_of(before->seen))));
	x->ends_differently = counts && (now->verdict == VERDICT_PASS || fails_differently);
	return true;
}

/* No sanitizer of gcc sees a read of uninitialized memory, but a run that depends on one changes with its content. */
static void note_difference(const struct rerun *x, struct result *r)
{
	struct code_finding any;
	if (x->ends_differently && x->is_lockstep && !json_get(r->explanation, "differs_at") &&
		!code_findings_at(r->explanation, 0, &any))
		code_findings_add(r->explanation, (struct code_finding){ .label = CODE_UNDEFINED, .text = "this run ends "
			"differently in a build that fills uninitialized memory with a pattern. Is a local variable, or memory "
			"from malloc or realloc, read before it is set?" });
}

static char **with_program(char *program, char *const *argv)
{
	size_t n = 0;
	while (argv[n])
		n++;
	char **words = memcpy(xcalloc(n + 1, sizeof *words), argv, n * sizeof *words);
	words[0] = program;
	return words;
}

bool sanitizer_rerun(const struct run_spec *spec, struct result *r, const char *run_file)
{
	struct rerun x = { .spec = *spec, .original = r };
	char *program = !r->timed_out || expect_hang(&x.probe, r, run_file) ? sanitized_program(spec) : NULL;
	if (!program)
		return false;
	char **argv = with_program(program, spec->argv);
	x.spec.argv = argv;
	x.spec.probe = &x.probe;
	x.spec.watch = watch;
	x.spec.watch_ctx = &x;
	jobs_run(&(struct job_list){ .n = 1, .ctx = &x, .make = make_job, .ended = job_ended }, 1, &(struct err){ "" });
	if (x.reports) {
		explain_reports(&x.spec, x.reports, r);
		note_difference(&x, r);
	}
	json_decref(x.reports);
	free(argv);
	free(program);
	return true;
}

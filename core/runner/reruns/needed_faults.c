#include "needed_faults.h"

#include <stdlib.h>

#include "fabric/server_node.h"
#include "judge/lab/phase.h"
#include "runner/determinism.h"
#include "trace/finding_data.h"
#include "trace/store/store_meta.h"
#include "verdict/advice.h"
#include "verdict/fault_summary.h"
#include "shrink.h"

enum {
	RERUNS_MAX = 40, EVENTS_BUDGET = 120000, /* of all reruns together */
	SPIN_MIN_MS = 2000, SPIN_MS_PER_EVENT = 5,
	LINES_SHOWN = 6
};

struct needed_faults {
	size_t injected, kept;        /* faults in the failed run, and in the smallest run that has the same failure */
	size_t reruns;                /* spent on the search */
	bool minimal;                 /* removing any one more fault avoids the failure */
	int64_t bare_ns;              /* when a run without the faults breaks the rule in another failure; 0: it does not */
	struct fault_summary summary; /* the kept faults, as they occurred in the failed run */
};

bool needed_faults_enabled(void)
{
	const char *off = getenv("DLAB_NO_SHRINK");
	return !off || !*off || strcmp(off, "0") == 0;
}

/* --- the search --- */

static size_t budget_for(const struct result *r)
{
	uint64_t reruns = EVENTS_BUDGET / (r->events_n + 1);
	return reruns > RERUNS_MAX ? RERUNS_MAX : (size_t)reruns;
}

/* Virtual time advances past a spinning thread, so it shows only as much CPU time for few events. */
static bool has_hung(const struct result *r)
{
	return r->timed_out || r->start_failed ||
		r->cpu_ns > (SPIN_MIN_MS + SPIN_MS_PER_EVENT * (int64_t)r->events_n) * NS_PER_MS;
}

/* Copies the ordinals of the run's faults up to a time, latest first, and returns how many there are. */
static size_t faults_of(const struct result *r, int64_t until_ns, uint32_t **out)
{
	size_t n = 0;
	*out = xmalloc((r->parts_n + 1) * sizeof **out);
	for (size_t i = r->parts_n; i-- > 0;)
		if (r->parts[i] % SKIP_STREAMS < STREAM_CLIENT && r->parts_ns[i] <= until_ns)
			(*out)[n++] = r->parts[i];
	return n;
}

static size_t count_faults(const struct result *r)
{
	uint32_t *faults;
	size_t n = faults_of(r, INT64_MAX, &faults);
	free(faults);
	return n;
}

struct rerun_job {
	struct run_spec spec;
	struct fault_summary *summary; /* or NULL */
	int64_t until_ns; /* later faults are not listed */
	struct result result;
	const struct result *original; /* to compare with; or NULL */
	const char *run_file;          /* of that */
	char **difference;
};

static void summarize(void *ctx, const struct trace *t, const struct history *)
{
	const struct rerun_job *r = ctx;
	const struct network *n = &r->spec.test->network;
	bool is_set = n->mean_ns || n->jitter_ns || n->dist || n->loss_million || n->dup_million || n->reorder_million ||
		n->rate_bps || n->in_order;
	if (r->original && trace_hash(t) != r->original->hash)
		*r->difference = difference_from_file(r->run_file, t);
	if (r->summary)
		fault_summary_read(r->summary, t, is_set ? n : &LAB_NETWORK, r->until_ns);
}

static void make_rerun(const void *ctx, size_t, struct job *j)
{
	j->spec = ((const struct rerun_job *)ctx)->spec;
	j->spec.cold_reason = "the run repeats a failure";
	j->keep = summarize;
	j->keep_ctx = (void *)(uintptr_t)ctx;
}

static bool rerun_ended(void *ctx, size_t, struct job *j)
{
	((struct rerun_job *)ctx)->result = j->result;
	j->result = (struct result){ 0 };
	return true;
}

/* Runs it in this process, which gives its trace and its ordinals. False if it has no verdict. */
static bool rerun(struct rerun_job *r)
{
	struct err ignored;
	result_done(&r->result);
	return jobs_run(&(struct job_list){ .n = 1, .ctx = r, .make = make_rerun, .ended = rerun_ended }, 1, &ignored) == 0;
}

/* Compares two lines without their times, which are the only numbers with a decimal point. */
static bool read_alike(const char *a, const char *b)
{
	for (; *a && *b; a++, b++) {
		size_t x = strspn(a, "0123456789."), y = strspn(b, "0123456789.");
		if (memchr(a, '.', x) && memchr(b, '.', y)) {
			a += x - 1;
			b += y - 1;
		} else if (*a != *b) {
			return false;
		}
	}
	return *a == *b;
}

/* A line's time says which of the run's faults it is. If several began at that time, or the test always has this one,
 * the smallest run decides. */
static bool is_kept(const struct fault_line *line, const struct result *whole, const struct rerun_job *smallest)
{
	size_t kept = 0, removed = 0;
	for (size_t i = 0; i < whole->parts_n; i++)
		if (whole->parts_ns[i] == line->t_ns && whole->parts[i] % SKIP_STREAMS < STREAM_CLIENT)
			*(skip_has(&smallest->spec.skip, whole->parts[i]) ? &removed : &kept) += 1;
	if (!kept != !removed)
		return kept;
	for (size_t i = 0; i < smallest->summary->n; i++)
		if (read_alike(line->text, smallest->summary->line[i].text))
			return true;
	return false;
}

/* Runs the smallest schedule once more, and removes the other faults from the summary of the whole run. */
static bool confirm(struct rerun_job *whole, const struct shrink *s)
{
	struct fault_summary *all = whole->summary, few = { 0 };
	struct rerun_job r = { .spec = whole->spec, .summary = &few, .until_ns = INT64_MAX };
	size_t n = 0;
	shrink_skip(s, s->kept, s->kept_n, &r.spec.skip);
	bool reproduces = rerun(&r) && shrink_reproduces(s, &r.result);
	for (size_t i = 0; i < all->n; i++)
		if (is_kept(&all->line[i], &whole->result, &r))
			all->line[n++] = all->line[i];
		else
			free(all->line[i].text);
	*all = (struct fault_summary){ all->line, n, few.has_lies, few.has_loss };
	fault_summary_done(&few);
	result_done(&r.result);
	skip_done(&r.spec.skip);
	return reproduces;
}

/* `r` holds the repeated failure. False if there is no reliable answer. */
static bool search(struct needed_faults *f, struct rerun_job *r, const struct result *failed)
{
	struct shrink s = { .spec = r->spec, .rule = r->result.rule, .failure = &r->result, .workers = 1,
		.faults_only = true, .budget = budget_for(failed) };
	struct err ignored;
	uint32_t *faults;
	size_t earlier = faults_of(&r->result, failed->t_ns, &faults);
	f->injected = count_faults(&r->result);
	int rc = f->injected && (f->summary.n || !earlier) ? shrink_run(&s, faults, earlier, &ignored) : -1;
	f->kept = s.kept_n;
	f->reruns = s.runs;
	f->minimal = rc == 0;
	f->bare_ns = s.bare_ns;
	if (rc >= 0 && f->kept < f->injected && !confirm(r, &s))
		rc = -1;
	shrink_done(&s);
	free(faults);
	return rc >= 0 && (f->summary.n || !f->kept);
}

bool needed_faults_can_search(const struct run_spec *spec, const struct result *failed)
{
	return spec->fabric->deterministic && !is_server_node(spec->argv) && !has_hung(failed) && budget_for(failed);
}

static bool is_script(const struct run_spec *spec)
{
	return test_is_scripted(spec->test) && !spec->test->storms;
}

/* A script may wait for the effect of its own fault, and then even a correct node fails without that fault. */
static bool is_conclusive(const struct run_spec *spec, const struct result *failed)
{
	return !is_script(spec) || failed->kind == FINDING_SAFETY;
}

static bool find(struct needed_faults *f, const struct run_spec *spec, const struct result *first, const char *run_file,
	char **difference)
{
	struct rerun_job r = { .spec = *spec, .summary = &f->summary, .until_ns = first->t_ns, .original = first,
		.run_file = run_file, .difference = difference };
	bool found = rerun(&r) && !*difference && r.result.verdict == VERDICT_FAIL && r.result.t_ns == first->t_ns &&
		search(f, &r, first);
	if (r.result.timed_out) { /* the machine was busy */
		free(*difference);
		*difference = NULL;
	}
	result_done(&r.result);
	found &= !is_script(spec) || first->kind != FINDING_COST; /* its faults only set up what is measured */
	f->bare_ns = is_conclusive(spec, first) ? f->bare_ns : 0;
	return found && (f->kept || is_conclusive(spec, first));
}

/* --- without crashes --- */

static void swap_texts(char **a, char **b)
{
	char *text = *a;
	*a = *b;
	*b = text;
}

void result_take_words(struct result *r, struct result *from)
{
	memcpy(r->rule, from->rule, sizeof r->rule);
	memcpy(r->source, from->source, sizeof r->source);
	memcpy(r->nodes, from->nodes, sizeof r->nodes);
	memcpy(r->evidence, from->evidence, sizeof r->evidence);
	swap_texts(&r->expected, &from->expected);
	swap_texts(&r->seen, &from->seen);
	swap_texts(&r->hint, &from->hint);
	swap_texts(&r->events, &from->events);
	json_object_clear(r->explanation);
	json_object_update(r->explanation, from->explanation);
}

static bool differ_only_in_numbers(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "0123456789");
		b += strspn(b, "0123456789");
		if (*a != *b || !*a)
			return *a == *b;
	}
}

/* A node may break one rule in two ways, of which only one needs a crash. A diagnosis that ignores the crash would then
 * be false, so it counts only if the run without crashes gets the same. */
static bool is_same_mistake(const struct result *unblamed, const struct result *bare)
{
	const json_t *a = unblamed->explanation, *b = bare->explanation;
	if (json_get(a, "shows_crash") || json_get(b, "shows_crash")) /* a script or a check may be about its crash */
		return false;
	if (strcmp(unblamed->rule, bare->rule) != 0 || !json_equal(json_get(a, "check"), json_get(b, "check")) ||
		finding_data_of(a, NULL).lesson_rule != finding_data_of(b, NULL).lesson_rule)
		return false;
	return !json_array_size(advice_events(a)) ||
		(unblamed->hint && bare->hint && differ_only_in_numbers(unblamed->hint, bare->hint));
}

/* The trace ends with the rule, so its hash can only be compared if that is unchanged. */
static bool is_same_run(const struct result *a, const struct result *b)
{
	return a->verdict == b->verdict && a->t_ns == b->t_ns && a->events_n == b->events_n &&
		(a->hash == b->hash || strcmp(a->rule, b->rule) != 0);
}

static void store_words(const char *run_file, const struct result *r)
{
	struct buf explanation = BUF_EMPTY;
	json_print(&explanation, r->explanation);
	const struct store_pair pairs[] = { { STORE_RULE, slice_of(r->rule) }, { STORE_SOURCE, slice_of(r->source) },
		{ STORE_EXPECTED, slice_of(r->expected) }, { STORE_SEEN, slice_of(r->seen) }, { STORE_HINT, slice_of(r->hint) },
		{ STORE_EXPLANATION, buf_as_slice(&explanation) } };
	(void)store_amend_verdict(run_file, &(struct store_meta){ .pairs = pairs, .pairs_n = ARRAY_LEN(pairs),
		.evidence = r->evidence, .evidence_n = EVIDENCE_MAX }, &(struct err){ "" });
	buf_done(&explanation);
}

void needed_faults_drop_crashes(const struct run_spec *spec, struct result *failed, const char *run_file)
{
	struct rerun_job bare = { .spec = *spec }, unblamed = { .spec = *spec };
	bare.spec.crashes = CRASHES_LEFT_OUT;
	unblamed.spec.crashes = CRASHES_NOT_BLAMED;
	bool fails_without = is_conclusive(spec, failed) && rerun(&bare) && bare.result.verdict == VERDICT_FAIL &&
		!shrink_is_later(bare.result.t_ns, failed->t_ns); /* a later failure may be a second bug */
	if (fails_without && rerun(&unblamed) && is_same_run(&unblamed.result, failed) &&
		is_same_mistake(&unblamed.result, &bare.result)) {
		result_take_words(failed, &unblamed.result);
		if (run_file)
			store_words(run_file, failed);
	}
	result_done(&bare.result);
	result_done(&unblamed.result);
}

/* --- the answer --- */

static void add_no_fault(struct buf *b, const struct fault_summary *s)
{
	if (s->n)
		buf_str(b, "the rule is also broken with only the faults that this test always has:");
	else if (s->has_lies)
		buf_str(b, "the rule is also broken with no fault except the Byzantine replica");
	else if (s->has_loss)
		buf_str(b, "the rule is also broken with no fault except this test's unreliable network");
	else
		buf_str(b, "the failure needs no fault: the rule is also broken without any");
}

static void add_sentence(struct buf *b, const struct needed_faults *f)
{
	size_t removed = f->injected - f->kept;
	if (!f->kept) {
		add_no_fault(b, &f->summary);
		return;
	}
	if (f->minimal)
		buf_str(b, "the failure depends on");
	else
		buf_printf(b, "the search stopped after %zu rerun%s, so some of these may not be needed", f->reruns,
			f->reruns == 1 ? "" : "s");
	if (removed)
		buf_printf(b, "%s (a rerun without %zu other fault%s fails too)",
			!f->minimal ? "" : f->summary.n == 1 ? " this" : " these",
			removed, removed == 1 ? "" : "s");
	buf_char(b, ':');
}

/* Crashes are shown in preference to other faults, and later faults, which are nearer the failure, to earlier ones. */
static void add_lines(struct buf *b, const struct fault_summary *s)
{
	size_t crashes = 0;
	for (size_t i = 0; i < s->n; i++)
		crashes += s->line[i].is_crash;
	size_t others = s->n - crashes, room = crashes < LINES_SHOWN ? LINES_SHOWN - crashes : 0;
	size_t hidden_crashes = crashes > LINES_SHOWN ? crashes - LINES_SHOWN : 0;
	size_t hidden_others = others > room ? others - room : 0;
	for (size_t i = 0; i < s->n; i++) {
		size_t *hidden = s->line[i].is_crash ? &hidden_crashes : &hidden_others;
		if (*hidden)
			--*hidden;
		else
			buf_printf(b, "\n- %s", s->line[i].text);
	}
	if (s->n > LINES_SHOWN)
		buf_printf(b, "\n- and %zu more", s->n - LINES_SHOWN);
}

static char *to_text(const struct needed_faults *f)
{
	struct buf b = BUF_EMPTY;
	add_sentence(&b, f);
	add_lines(&b, &f->summary);
	if (f->kept && f->bare_ns)
		buf_str(&b, "\nwithout these faults, the same rule is broken in another failure");
	char *text = xstrdup(buf_cstr(&b));
	buf_done(&b);
	return text;
}

static json_t *to_json(const struct needed_faults *f)
{
	json_t *faults = json_array();
	for (size_t i = 0; i < f->summary.n; i++)
		json_array_append_new(faults, json_string(f->summary.line[i].text));
	char *text = to_text(f);
	json_t *o = json_pack("{s:o, s:i, s:i, s:b, s:i, s:o?}", "faults", faults, "injected", (int)f->injected, "kept",
		(int)f->kept, "minimal", f->minimal, "reruns", (int)f->reruns, "text", json_string(text));
	free(text);
	return o;
}

json_t *needed_faults_find(const struct run_spec *spec, const struct result *failed, const char *run_file,
	char **difference)
{
	struct needed_faults f = { 0 };
	json_t *found = find(&f, spec, failed, run_file, difference) ? to_json(&f) : NULL;
	fault_summary_done(&f.summary);
	return found;
}

#include "shrink.h"

#include <stdlib.h>
#include <sys/resource.h>

#include "base/array.h"
#include "base/compare.h"
#include "runner/jobs.h"

/* Without some of its faults a run may last longer and inject new ones. So many more are left out of each stream. */
enum { EXTRA_FAULTS = 4096 };
/* Removing an item shifts what follows. A failure that moves by this much is still the same one. */
enum { SHIFT_MS = 5, SHIFT_PERCENT = 2 };

/* One round of ddmin: the candidates that were not refuted before, as jobs. */
struct round {
	struct shrink *s;
	const struct candidate *candidates;
	struct job *jobs;
	size_t *number; /* of a job's candidate */
	size_t n;
};

static uint64_t fingerprint(const struct shrink *s, const struct candidate *c)
{
	return hash_bytes(2 * c->n + 1 + s->fixes_times, c->items, c->n * sizeof *c->items);
}

static bool is_refuted(const struct shrink *s, const struct candidate *c)
{
	uint64_t f = fingerprint(s, c);
	for (size_t i = 0; i < s->refuted_n; i++)
		if (s->refuted[i] == f)
			return true;
	return false;
}

static void refute(struct shrink *s, const struct candidate *c)
{
	HEAP_APPEND(s->refuted, s->refuted_n, s->refuted_cap, fingerprint(s, c));
}

static bool breaks_rule(const struct shrink *s, const struct result *r)
{
	return r->verdict == VERDICT_FAIL && strcmp(r->rule, s->rule) == 0;
}

/* The lists have the form "n1, n3". An empty one is about every node. */
static bool share_a_node(const char *a, const char *b)
{
	for (const char *x = a; *x; x += strcspn(x, ","), x += strspn(x, ", "))
		for (const char *y = b; *y; y += strcspn(y, ","), y += strspn(y, ", "))
			if (slice_eq((struct slice){ x, strcspn(x, ",") }, (struct slice){ y, strcspn(y, ",") }))
				return true;
	return !*a || !*b;
}

static bool has_fault_between(const struct result *r, int64_t after_ns, int64_t until_ns)
{
	for (size_t i = 0; i < r->parts_n; i++)
		if (r->parts[i] % SKIP_STREAMS < STREAM_CLIENT && r->parts_ns[i] > after_ns && r->parts_ns[i] <= until_ns)
			return true;
	return false;
}

static int64_t shift_ns(int64_t t_ns)
{
	return t_ns / 100 * SHIFT_PERCENT + SHIFT_MS * NS_PER_MS;
}

bool shrink_is_later(int64_t rerun_ns, int64_t original_ns)
{
	return rerun_ns > original_ns + shift_ns(original_ns);
}

static bool is_on_time(const struct shrink *s, const struct result *rerun)
{
	int64_t t_ns = s->failure->t_ns;
	return !shrink_is_later(rerun->t_ns, t_ns) && (!s->faults_only || rerun->t_ns >= t_ns - shift_ns(t_ns));
}

bool shrink_reproduces(const struct shrink *s, const struct result *rerun)
{
	const struct result *first = s->failure;
	if (!breaks_rule(s, rerun) || !first)
		return breaks_rule(s, rerun);
	bool same_words = first->seen && rerun->seen && strcmp(first->seen, rerun->seen) == 0;
	if (!same_words && !is_on_time(s, rerun))
		return false;
	if (!s->faults_only)
		return rerun->events_n <= first->events_n;
	return share_a_node(first->nodes, rerun->nodes) && !has_fault_between(rerun, first->t_ns, rerun->t_ns);
}

static bool fails_so(const struct shrink *s, const struct job *j)
{
	return j->done && shrink_reproduces(s, &j->result);
}

static bool is_stopped(const struct shrink *s)
{
	return s->stop && *s->stop;
}

/* What has not begun need not be tried once one fails: those before it have begun. */
static bool job_ended(void *ctx, size_t i, struct job *j)
{
	struct round *r = ctx;
	if (!j->done || is_stopped(r->s) || (r->s->budget && j->result.timed_out)) {
		r->s->gave_up = true;
		return false;
	}
	r->s->runs++;
	r->s->cpu_ns += j->result.cpu_ns;
	r->jobs[i] = *j;
	*j = (struct job){ 0 };
	return !fails_so(r->s, &r->jobs[i]) && r->jobs[i].result.verdict != VERDICT_WORLD;
}

static bool is_affordable(const void *ctx, size_t i)
{
	const struct shrink *s = ((const struct round *)ctx)->s;
	(void)i;
	return (!s->budget || s->runs < s->budget) && (!s->cpu_budget_ns || s->cpu_ns < s->cpu_budget_ns) && !is_stopped(s);
}

static void make_job(const void *ctx, size_t i, struct job *j)
{
	const struct round *r = ctx;
	j->spec = r->jobs[i].spec;
	j->spec.is_trial = true;
}

/* The first job that fails in the same way; n when none does, -1 when the world failed before that. */
static int64_t first_failure(struct round *r, size_t all)
{
	for (size_t i = 0; i < r->n; i++) {
		struct job *j = &r->jobs[i];
		const struct candidate *c = &r->candidates[r->number[i]];
		if (fails_so(r->s, j)) {
			r->s->events = j->result.events_n;
			r->s->kept_fixes_times = r->s->fixes_times;
			r->s->kept_n = c->n;
			memcpy(r->s->kept, c->items, c->n * sizeof *c->items);
			return (int64_t)r->number[i];
		}
		if (j->done && j->result.verdict == VERDICT_WORLD) {
			*r->s->err = j->err;
			return -1;
		}
		if (j->done && c->n == 0 && breaks_rule(r->s, &j->result))
			r->s->bare_ns = j->result.t_ns ? j->result.t_ns : 1;
		if (j->done)
			refute(r->s, c);
	}
	return (int64_t)all;
}

/* Adds to `base` every fault except those in `kept`, which is sorted. */
static void skip_other_faults(struct skip_set *skip, const struct skip_set *base, const uint32_t *kept, size_t n)
{
	size_t words = ((n ? kept[n - 1] : 0) + (size_t)EXTRA_FAULTS * SKIP_STREAMS) / 64;
	words = words > base->n ? words : base->n;
	*skip = (struct skip_set){ .words = xmalloc(words * sizeof *skip->words), .n = words, .rest = base->rest };
	for (size_t i = 0; i < words; i++)
		skip->words[i] = i < base->n ? base->words[i] : base->rest ? UINT64_MAX : 0;
	for (size_t first = 0; first + STREAM_CLIENT <= words * 64; first += SKIP_STREAMS)
		for (size_t i = first; i < first + STREAM_CLIENT; i++)
			skip->words[i / 64] |= (uint64_t)1 << (i % 64);
	for (size_t i = 0; i < n; i++)
		skip->words[kept[i] / 64] &= ~((uint64_t)1 << (kept[i] % 64));
}

/* A few nanoseconds more keep the order of what happened at one instant, such as a restart and the requests that
 * waited for it. An operation that came before a fault keeps its exact time. */
static int64_t start_ns(const struct result *r, size_t part)
{
	int64_t t_ns = r->parts_ns[part];
	for (size_t i = part + 1; i < r->parts_n && r->parts_ns[i] == t_ns; i++)
		if (r->parts[i] % SKIP_STREAMS < STREAM_CLIENT)
			return t_ns;
	size_t first = part;
	while (first && r->parts_ns[first - 1] == t_ns)
		first--;
	return t_ns + 1 + (int64_t)(part - first);
}

/* A run that was shrunk before keeps the times that it has. */
static void fix_times(const struct shrink *s, struct skip_set *skip)
{
	const struct skip_set *base = &s->spec.skip;
	for (size_t i = 0; i < base->times_n; i++)
		if (!skip_has(skip, base->times[i].ordinal))
			skip_add_time(skip, base->times[i]);
	if (base->times_n || s->faults_only)
		return;
	for (size_t i = 0; i < s->failure->parts_n; i++) {
		uint32_t ordinal = s->failure->parts[i];
		if (ordinal % SKIP_STREAMS >= STREAM_CLIENT && !skip_has(skip, ordinal))
			skip_add_time(skip, (struct skip_time){ ordinal, start_ns(s->failure, i) });
	}
}

void shrink_skip(const struct shrink *s, const uint32_t *kept, size_t n, struct skip_set *skip)
{
	uint32_t *sorted = xmalloc((n + 1) * sizeof *sorted);
	memcpy(sorted, kept, n * sizeof *sorted);
	qsort(sorted, n, sizeof *sorted, compare_uint32);
	if (s->faults_only)
		skip_other_faults(skip, &s->spec.skip, sorted, n);
	else
		skip_all_but(skip, sorted, n);
	if (s->fixes_times || s->faults_only)
		fix_times(s, skip);
	free(sorted);
}

static int64_t used_ns(int who)
{
	struct rusage u = { 0 };
	getrusage(who, &u);
	return (u.ru_utime.tv_sec + u.ru_stime.tv_sec) * NS_PER_S + (u.ru_utime.tv_usec + u.ru_stime.tv_usec) * 1000;
}

/* Charges the budget with all that the round costs, including the start of workers and the runs that are discarded. */
static int run_round(struct round *r)
{
	const struct job_list all = { .n = r->n, .ctx = r, .make = make_job, .needed = is_affordable, .ended = job_ended };
	int64_t origin_ns = used_ns(RUSAGE_SELF) + used_ns(RUSAGE_CHILDREN) - r->s->cpu_ns;
	int rc = jobs_run(&all, r->s->workers, r->s->err);
	int64_t total_ns = used_ns(RUSAGE_SELF) + used_ns(RUSAGE_CHILDREN) - origin_ns;
	r->s->cpu_ns = total_ns > r->s->cpu_ns ? total_ns : r->s->cpu_ns;
	return rc;
}

static int64_t try_candidates(void *ctx, const struct candidate *candidates, size_t n)
{
	struct shrink *s = ctx;
	struct round r = { .s = s, .candidates = candidates, .jobs = xcalloc(n, sizeof *r.jobs),
		.number = xcalloc(n, sizeof *r.number) };
	for (size_t i = 0; i < n; i++) {
		if (is_refuted(s, &candidates[i]))
			continue;
		struct job *j = &r.jobs[r.n];
		j->spec = s->spec;
		shrink_skip(s, candidates[i].items, candidates[i].n, &j->spec.skip);
		r.number[r.n++] = i;
	}
	int64_t hit = r.n ? run_round(&r) : 0;
	if (hit == 0)
		hit = first_failure(&r, n);
	for (size_t i = 0; i < r.n; i++) {
		result_done(&r.jobs[i].result);
		skip_done(&r.jobs[i].spec.skip);
	}
	free(r.jobs);
	free(r.number);
	if (hit >= 0 && (s->gave_up || (s->progress && !s->progress(s->ctx, s))))
		return -1;
	return hit;
}

/* The list is in the order of time: what belongs together stands together, so that halves can hold it. */
int shrink_run(struct shrink *s, const uint32_t *parts, size_t n, struct err *e)
{
	uint32_t *items = xmalloc((n + 1) * sizeof *items);
	s->kept = xmalloc((n + 1) * sizeof *s->kept);
	s->kept_n = n;
	s->err = e;
	e->text[0] = '\0';
	memcpy(items, parts, n * sizeof *items);
	memcpy(s->kept, parts, n * sizeof *items);
	s->kept_fixes_times = s->spec.skip.times_n > 0;
	s->fixes_times = s->kept_fixes_times || s->failure;
	int rc = !s->faults_only ? shrink_search(s, try_candidates) : ddmin(items, &n, try_candidates, s);
	s->fixes_times = s->kept_fixes_times;
	qsort(s->kept, s->kept_n, sizeof *s->kept, compare_uint32);
	s->err = NULL;
	free(items);
	return rc == 0 ? 0 : e->text[0] ? -1 : 1;
}

void shrink_done(struct shrink *s)
{
	free(s->kept);
	free(s->refuted);
	s->kept = NULL;
	s->refuted = NULL;
	s->kept_n = s->refuted_n = s->refuted_cap = 0;
}

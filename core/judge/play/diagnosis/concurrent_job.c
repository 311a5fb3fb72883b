#include "concurrent_job.h"

#include "claims.h"
#include "field.h"
#include "kit.h"
#include "query.h"
#include "suspects.h"

static int reads_of_first_page(struct play *p, uint64_t since, uint64_t until)
{
	int reads = 0;
	FOR_EVENTS(e, p, since, EVENT_SEND, NULL)
		reads += e->seq < until && lane_is_service(play_lanes(p), e->dst) && field_is(e->text, "key", "page-0");
	return reads;
}

/* A coordinator may queue its jobs. Two have run together if both read their first page before either was answered.
 * After a crash or a loss, a second read may be a retry instead. */
static const struct op *concurrent_job(struct play *p, const struct op *job)
{
	FOR_OPS(other, p, NULL) {
		uint64_t since = other->call_seq < job->call_seq ? other->call_seq : job->call_seq;
		uint64_t until = other->return_seq && other->return_seq < job->return_seq ? other->return_seq : job->return_seq;
		bool overlaps = other->call_seq != job->call_seq && other->call_seq < until && job->call_seq < until;
		if (overlaps && op_counts(other) && reads_of_first_page(p, since, until) > 1 &&
			!suspect_crash(p, ANY_LANE, since, until) && !suspect_any_loss(p, since, until))
			return other;
	}
	return NULL;
}

_Noreturn void fail_job_result(struct play *p, const struct op *job, struct finding f)
{
	const struct op *other = play_lab(p)->pages ? concurrent_job(p, job) : NULL;
	if (other) {
		f.hint = play_text(p, "the workers ran another job (%s) at the same time. Do they keep each job's data "
			"apart?%s%s", other->f, f.hint ? " If so: " : "", f.hint ? f.hint : "");
		finding_add_claim(&f, (struct finding_claim)CLAIM(other->call_seq, "got a concurrent job"));
	}
	(play_fail_ops)(p, OPS(job), f);
}

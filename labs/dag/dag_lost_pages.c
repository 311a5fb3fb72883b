/* dag_lost_pages.c - explains a wrong result by the page reads that went unanswered. It only supplies a hint. */
#include "dag.h"

#include "canon.h"

enum { PATIENCE_MS = 300, SUSPECTS_MAX = 8 };

static bool depends_on(const struct rdd *r, int64_t page)
{
	if (r && r->op == RDD_READ)
		return page >= r->param && page < r->param + PARTITIONS;
	return r && (depends_on(r->parents[0], page) || depends_on(r->parents[1], page));
}

/* The reader stayed up for PATIENCE_MS, and got no reply in that time. */
static bool is_unanswered(struct play *p, const struct event *read, uint64_t until)
{
	if (!trace_is_request(play_trace(p), read))
		return false;
	for (uint64_t seq = read->seq; seq <= until; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->t_ns - read->t_ns >= PATIENCE_MS * NS_PER_MS)
			return true;
		if (e->dst == read->src &&
			(e->kind == EVENT_KILL || (e->kind == EVENT_RECV && trace_answers(play_trace(p), e, read))))
			return false;
	}
	return false;
}

/* The first unanswered read of each page in the RDD's lineage. Returns their number. */
static size_t find_suspects(struct play *p, const struct op *job, const struct rdd *r, const struct event **reads)
{
	size_t count = 0;
	for (const struct event *e = first_read(p, 1, ANY_READER); e && e->seq < job->return_seq && count < SUSPECTS_MAX;
		e = first_read(p, e->seq + 1, ANY_READER)) {
		bool is_new = true;
		for (size_t i = 0; i < count; i++)
			is_new &= page_of(p, reads[i]) != page_of(p, e);
		if (is_new && depends_on(r, page_of(p, e)) && is_unanswered(p, e, job->return_seq))
			reads[count++] = e;
	}
	return count;
}

const char *ask_about_lost_pages(struct play *p, const struct op *job, const struct rdd *r, const struct pair *seen,
	size_t count)
{
	const struct event *reads[SUSPECTS_MAX];
	size_t suspects = find_suspects(p, job, r, reads);
	for (unsigned subset = 1; subset < 1u << suspects; subset++) {
		const struct event *read = NULL;
		int64_t pages[SUSPECTS_MAX];
		size_t n = 0;
		for (size_t i = 0; i < suspects; i++)
			if (subset >> i & 1)
				pages[n++] = page_of(p, read = reads[i]);
		const struct rdd *partial = rdd_without_pages(p, r, pages, n);
		if (read && partial->count == count && memcmp(partial->pairs, seen, count * sizeof *seen) == 0)
			return hint_diagnosis(p, read->seq, job->return_seq, play_text(p,
				"this is the result without page %lld%s. %s asked for that page at %s, and got no reply "
				"within %d ms. Does a read that times out stop its task, or does it look like an empty page? "
				"If it stops: ", (long long)page_of(p, read), n > 1 ? play_text(p, " and %zu more", n - 1) : "",
				play_node_name(p, read->src), say_time(p, read->t_ns), PATIENCE_MS));
	}
	return NULL;
}

#include "series.h"

#include <stdlib.h>

void series_init(struct series *s)
{
	*s = (struct series){ .bucket_ns = NS_PER_MS };
	s->bucket = xcalloc(SERIES_BUCKETS, sizeof *s->bucket);
	s->pending = xcalloc(CLIENTS_MAX, sizeof *s->pending);
}

void series_done(struct series *s)
{
	free(s->bucket);
	free(s->pending);
	*s = (struct series){ 0 };
}

static struct sample merge(struct sample a, struct sample b)
{
	return (struct sample){ a.messages + b.messages, a.replies + b.replies, a.errors + b.errors, a.faults | b.faults,
		a.slowest_ns > b.slowest_ns ? a.slowest_ns : b.slowest_ns };
}

/* Moves on to the bucket of a time. Faults last through the buckets on the way. */
static struct sample *advance(struct series *s, int64_t t_ns)
{
	while (t_ns / s->bucket_ns >= SERIES_BUCKETS) {
		for (int i = 0; i < SERIES_BUCKETS; i += 2)
			s->bucket[i / 2] = merge(s->bucket[i], s->bucket[i + 1]);
		memset(s->bucket + SERIES_BUCKETS / 2, 0, SERIES_BUCKETS / 2 * sizeof *s->bucket);
		s->bucket_ns *= 2;
		s->last /= 2;
	}
	while (s->last < t_ns / s->bucket_ns)
		s->bucket[++s->last].faults = s->faults;
	s->end_ns = t_ns > s->end_ns ? t_ns : s->end_ns;
	return &s->bucket[s->last];
}

/* A client's requests; NULL for other lanes, and for the clients that only poll nodes for the grader. */
static struct pending_request *requests_of(struct series *s, const struct lanes *lanes, int lane)
{
	int client = lane - lane_client(lanes, 0);
	return client >= 0 && client < CLIENTS_MAX - NODES_MAX ? s->pending[client] : NULL;
}

static void see_call(struct series *s, struct source *source, const struct event *e)
{
	struct pending_request *requests = requests_of(s, source_lanes(source), e->src);
	struct pending_request call = { .seq = e->seq, .call_ns = e->t_ns, .waiting = true };
	if (!requests || slice_is(source_type(source, e->type), "init"))
		return;
	memmove(requests + 1, requests, (SERIES_PENDING - 1) * sizeof *requests);
	requests[0] = call;
}

/* A reply counts once, for the request that it names. */
static void see_reply(struct series *s, struct source *source, const struct event *e, struct sample *now)
{
	struct pending_request *requests = requests_of(s, source_lanes(source), e->dst);
	for (int i = 0; requests && i < SERIES_PENDING; i++) {
		if (!requests[i].waiting || requests[i].seq != e->request)
			continue;
		requests[i].waiting = false;
		if (slice_is(source_type(source, e->type), "error"))
			now->errors++;
		else
			*now = merge(*now, (struct sample){ .replies = 1, .slowest_ns = e->t_ns - requests[i].call_ns });
		return;
	}
}

static uint32_t faults_in_force(const struct series *s, const struct moment *m, int nodes)
{
	uint32_t faults = 0;
	for (int n = 0; n < nodes; n++)
		faults |= (s->crashed[n] ? SERIES_CRASH : 0u) |
			(m->node[n].life == LIFE_PAUSED && !m->node[n].scripted ? SERIES_PAUSE : 0u);
	for (int kind = 0; kind < FAULT_KIND_COUNT && !m->is_probe; kind++)
		if (moment_has_fault(m, kind, nodes))
			faults |= kind == FAULT_CUT ? SERIES_PARTITION : SERIES_OTHER;
	return faults;
}

/* Clock and disk faults, and held messages, are marked where they begin. */
static bool is_momentary(const struct event *e)
{
	return e->kind == EVENT_FAULT && fault_is_momentary((int)e->arg);
}

void series_see(struct series *s, struct source *source, const struct moment *m, const struct event *e)
{
	const struct lanes *lanes = source_lanes(source);
	struct sample *now = advance(s, e->t_ns);
	switch (e->kind) {
	case EVENT_SEND: now->messages += lane_is_node(lanes, e->src); return;
	case EVENT_CALL: see_call(s, source, e); return;
	case EVENT_REPLY: see_reply(s, source, e, now); return;
	case EVENT_START:
	case EVENT_EXIT:
		if (lane_is_node(lanes, e->src))
			s->crashed[e->src] = e->kind == EVENT_EXIT;
		break;
	case EVENT_FAULT:
	case EVENT_PAUSE:
	case EVENT_RESUME: break;
	default: return;
	}
	s->faults = faults_in_force(s, m, lanes->nodes);
	now->faults |= s->faults | (is_momentary(e) ? SERIES_OTHER : 0);
}

struct sample series_sample(const struct series *s, int i, int n, double *seconds)
{
	int buckets = s->last + 1, from = i * buckets / n, to = (i + 1) * buckets / n;
	struct sample sum = s->bucket[from];
	for (int b = from + 1; b < to; b++)
		sum = merge(sum, s->bucket[b]);
	*seconds = (double)(to > from ? to - from : 1) * (double)s->bucket_ns / (double)NS_PER_S;
	return sum;
}

int series_interval(const struct series *s, int64_t t_ns, int n)
{
	int64_t bucket = t_ns < 0 ? 0 : t_ns / s->bucket_ns;
	return bucket >= s->last ? n - 1 : (int)(((bucket + 1) * n - 1) / (s->last + 1));
}

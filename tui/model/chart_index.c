#include "snapshot_index.h"

#include "judge/lab/run_picture.h"
#include "trace/observer.h"

enum { AHEAD_MAX = 8192, BYTES_MAX = 12 << 20 };

void chart_index_done(struct chart_index *x)
{
	snapshot_index_done(&x->snapshots);
	observer_free(x->end);
	observer_free(x->now);
	*x = (struct chart_index){ 0 };
}

static void free_snapshot(void *observer)
{
	observer_free(observer);
}

static void take_snapshot(struct chart_index *x)
{
	struct observer *copy = observer_clone(x->end);
	snapshot_index_add(&x->snapshots, copy, copy->seq, copy->bytes);
}

static void begin(struct chart_index *x, struct source *s)
{
	x->end = observer_new(run_picture(slice_of(source_meta(s, STORE_LAB)), slice_of(source_meta(s, STORE_OPTIONS))),
		source_lanes(s)->nodes, source_failure(s));
	snapshot_index_init(&x->snapshots, SNAPSHOTS_MAX, BYTES_MAX, free_snapshot);
	take_snapshot(x);
}

void chart_index_add(struct chart_index *x, struct source *s, const struct event *e)
{
	if (!x->end)
		begin(x, s);
	observer_apply(x->end, source_lanes(s), e);
	if (e->seq % x->snapshots.interval == 0)
		take_snapshot(x);
}

bool chart_index_lacks_evidence(const struct chart_index *x, const struct source *s)
{
	return x->end && x->end->failure.evidence[0] != source_failure(s)->evidence[0];
}

const struct lab_picture *chart_index_picture(struct chart_index *x, struct source *s)
{
	if (!x->end)
		begin(x, s);
	return x->end->picture;
}

static void apply(void *observer, const struct lanes *lanes, const struct event *e)
{
	observer_apply(observer, lanes, e);
}

const struct observer *chart_index_at(struct chart_index *x, struct source *s, uint64_t seq)
{
	if (!x->end)
		begin(x, s);
	if (seq > x->end->seq + AHEAD_MAX)
		return NULL;
	const struct observer *nearest = x->end->seq <= seq ? x->end : snapshot_index_find(&x->snapshots, seq);
	if (!x->now || x->now->seq > seq || x->now->seq < nearest->seq) {
		observer_free(x->now);
		x->now = observer_clone(nearest);
	}
	source_each(s, (struct event_selection){ x->now->seq + 1, seq, observer_kinds(x->now) }, apply, x->now);
	x->now->seq = seq;
	return x->now;
}

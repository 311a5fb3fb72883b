#include "traffic.h"

#include "trace/byzantine_mark.h"

void pbft_roles_init(struct pbft_roles *p)
{
	*p = (struct pbft_roles){ .primary = -1, .view = -1 };
	for (int i = 0; i < PBFT_REPLICAS_MAX; i++)
		p->to[i].from = -1;
}

/* A correct primary may give one digest several numbers (null requests), but then it sends each replica all of them. */
static bool contradict(const struct pre_prepare *a, const struct pre_prepare *b)
{
	if (a->from != b->from || a->view != b->view)
		return false;
	if (a->number == b->number)
		return a->digest != b->digest;
	return a->digest == b->digest && a->cause == b->cause && a->alone && b->alone;
}

static void apply_pre_prepare(struct pbft_roles *p, const struct event *e, int64_t view)
{
	struct slice digest = json_member(e->text, "digest");
	struct pre_prepare *to = &p->to[e->dst];
	struct pre_prepare now = { .cause = e->cause, .view = view, .number = body_number(e->text, "number"),
		.from = e->src, .alone = to->from != e->src || to->cause != e->cause };
	if (now.number < 0 || digest.n < 2 || digest.s[0] != '"')
		return;
	now.digest = hash_bytes(1, digest.s, digest.n);
	memcpy(now.digest_start, digest.s + 1, digest.n - 2 < PBFT_DIGEST_SHOWN ? digest.n - 2 : PBFT_DIGEST_SHOWN);
	*to = now;
	for (int i = 0; i < PBFT_REPLICAS_MAX; i++)
		if (contradict(&p->to[i], &now))
			p->equivocated |= lane_bit(e->src);
	p->byzantine |= p->equivocated;
}

void pbft_roles_apply(struct pbft_roles *p, struct source *s, const struct event *e)
{
	const struct lanes *lanes = source_lanes(s);
	if (!lane_is_node(lanes, e->src))
		return;
	if (event_is_lie(e) || event_is_by_twin(e) || (e->kind == EVENT_DROP && e->why == DROP_WITHHELD))
		p->byzantine |= lane_bit(e->src);
	if (e->kind != EVENT_SEND || !e->type || !lane_is_node(lanes, e->dst))
		return;
	struct slice type = source_type(s, e->type);
	bool orders = slice_is(type, "pre_prepare");
	if (!(orders || slice_is(type, "new_view")) || !body_is_object(e->text))
		return;
	if (!orders && json_member(e->text, "qc").n) /* HotStuff's new_view, which every replica sends */
		return;
	int64_t view = body_number(e->text, "view");
	if (view < 0 || view % lanes->nodes != e->src)
		return;
	if (view > p->view && !(event_is_lie(e) && view > 0)) { /* a forged view number proves nothing */
		p->view = view;
		p->primary = e->src;
	}
	if (orders && e->dst < PBFT_REPLICAS_MAX)
		apply_pre_prepare(p, e, view);
}

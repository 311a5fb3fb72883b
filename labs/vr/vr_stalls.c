#include "vr_stalls.h"

#include "claims.h"
#include "field.h"
#include "hint_conditions.h"
#include "kit.h"
#include "query.h"
#include "scene.h"

enum { SILENT_MS = 2000, IGNORED_PREPARES = 3 };

static int64_t op_of(struct play *p, const struct event *e)
{
	return field_int_or(trace_body(play_trace(p), e), "op", 0);
}

static bool is_in_view(struct play *p, const struct event *e, int64_t view)
{
	return field_int_or(trace_body(play_trace(p), e), "view", -1) == view;
}

/* The last message of a type that the node has sent in this view; or NULL. */
static const struct event *last_sent(struct play *p, int node, const char *type, int64_t view)
{
	const struct event *last = NULL;
	FOR_EVENTS(e, p, 0, EVENT_SEND, type)
		last = e->src == node && is_in_view(p, e, view) ? e : last;
	return last;
}

/* The prepares that a backup has received since it last sent the primary anything. */
struct ignored {
	int count;
	const struct event *last;
};

static struct ignored ignored_prepares(struct play *p, int primary, int backup, int64_t view)
{
	struct ignored found = { 0 };
	uint64_t answered = last_event(p, EVENT_SEND, backup, primary, trace_count(play_trace(p)));
	FOR_EVENTS(e, p, answered, EVENT_RECV, "prepare")
		if (e->src == primary && e->dst == backup && is_in_view(p, e, view))
			found = (struct ignored){ found.count + 1, e };
	return found;
}

static bool is_acknowledged(struct play *p, const struct event *prepare, int64_t view)
{
	FOR_EVENTS(e, p, 0, EVENT_RECV, "prepare_ok")
		if (e->src == prepare->dst && e->dst == prepare->src && is_in_view(p, e, view) &&
			op_of(p, e) >= op_of(p, prepare))
			return true;
	return false;
}

static void replace_claims(struct play *p, struct facts *f, int64_t op)
{
	memset(f->claims, 0, sizeof f->claims);
	f->subject = (struct finding_subject)SUBJECT("operation", play_text(p, "%lld", (long long)op), 0);
}

static void blame_backup(struct play *p, struct ignored ignored, int64_t view, struct facts *f)
{
	const struct event *ack = last_sent(p, ignored.last->dst, "prepare_ok", view);
	const struct event *resent = trace_message(play_trace(p), ignored.last->msg);
	int64_t op = op_of(p, ignored.last), acknowledged = ack ? op_of(p, ack) : 0;
	replace_claims(p, f, op);
	f->claims[0] = (struct finding_claim)CLAIM(ack ? ack->seq : 0,
		play_text(p, "acknowledged %lld", (long long)acknowledged));
	f->claims[1] = (struct finding_claim)CLAIM(resent->seq, "sent its prepare again");
	f->claims[2] = (struct finding_claim)CLAIM_WRONG(ignored.last->seq,
		play_text(p, "ignored %d prepares", ignored.count));
	f->hint = hint_diagnosis(p, resent->seq, ignored.last->seq, play_text(p,
		"%s has received %d prepares without a reply, the last for operation %lld. %s",
		play_node_name(p, ignored.last->dst), ignored.count, (long long)op, acknowledged >= op ?
		"Its prepare_ok did not arrive. Does it acknowledge a repeated prepare again?" :
		"Does it ask for the log when it sees a gap, and acknowledge what it then has?"));
}

static void blame_primary(struct play *p, const struct event *prepare, struct facts *f)
{
	replace_claims(p, f, op_of(p, prepare));
	f->claims[0] = (struct finding_claim)CLAIM_WRONG(prepare->seq, "never sent it again");
	f->hint = hint_diagnosis(p, prepare->seq, 0, play_text(p, "no majority has acknowledged operation %lld, and %s has "
		"sent no prepare since %s. While the primary is idle, is a lost prepare resent?", (long long)op_of(p, prepare),
		play_node_name(p, prepare->src), say_time(p, prepare->t_ns)));
}

void vr_explain_stall(const struct vr *x, struct play *p, struct facts *f)
{
	int primary = vr_primary(p, x->view);
	const struct event *prepare = last_sent(p, primary, "prepare", x->view);
	if (!prepare)
		return;
	if (prepare->t_ns < play_now(p) - SILENT_MS * NS_PER_MS) {
		if (op_of(p, prepare) > x->committed)
			blame_primary(p, prepare, f);
		return;
	}
	for (lane_set rest = scene_here(p) & ~x->failed & ~lane_bit(primary); rest; rest &= rest - 1) {
		struct ignored ignored = ignored_prepares(p, primary, lane_first(rest), x->view);
		if (ignored.count >= IGNORED_PREPARES && ignored.last && !is_acknowledged(p, ignored.last, x->view)) {
			blame_backup(p, ignored, x->view, f);
			return;
		}
	}
}

#include "byzantine.h"

#include "byzantine_mark.h"

/* The message whose arrival led to this event, or NULL. */
static const struct event *trigger_of(const struct trace *t, uint64_t seq)
{
	uint64_t cause = seq && seq <= trace_count(t) ? trace_at(t, seq)->cause : 0;
	return cause && trace_at(t, cause)->kind == EVENT_RECV ? trace_message(t, trace_at(t, cause)->msg) : NULL;
}

const char *byzantine_hint(struct play *p, const struct finding *f)
{
	const struct event *sent = play_traitors(p) ? trigger_of(play_trace(p), f->evidence[0]) : NULL;
	unsigned kind = sent ? event_mark(sent) & MARK_ALTERATION : ALTERED_NOT;
	if (kind != ALTERED_AUTHOR && kind != ALTERED_SIGNATURE && kind != ALTERED_CONTENTS)
		return f->hint;
	const char *type = play_quote(p, trace_type_name(play_trace(p), sent->type));
	return play_text(p, "%s did this on receiving a forged %s from the Byzantine node %s. Does it verify every signature "
		"in a %s?%s%s", play_node_name(p, sent->dst), type, play_node_name(p, sent->src), type,
		f->hint ? " If so, " : "", f->hint ? f->hint : "");
}

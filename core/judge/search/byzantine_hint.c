#include "byzantine.h"

#include "trace/byzantine_mark.h"

/* The message whose arrival led to this event, or NULL. */
static const struct event *trigger_of(const struct trace *t, uint64_t seq)
{
	uint64_t cause = seq && seq <= trace_count(t) ? trace_at(t, seq)->cause : 0;
	return cause && trace_at(t, cause)->kind == EVENT_RECV ? trace_message(t, trace_at(t, cause)->msg) : NULL;
}

bool byzantine_is_forged(const struct event *sent)
{
	unsigned kind = sent ? event_mark(sent) & MARK_ALTERATION : ALTERED_NOT;
	return kind == ALTERED_AUTHOR || kind == ALTERED_SIGNATURE || kind == ALTERED_CONTENTS;
}

/* The last forged message that arrived at the sender of this event before it, or NULL. */
static const struct event *earlier_forgery(const struct trace *t, uint64_t seq)
{
	if (!seq || seq > trace_count(t) || trace_at(t, seq)->kind != EVENT_SEND)
		return NULL;
	for (uint64_t before = seq - 1; before; before--) {
		const struct event *e = trace_at(t, before);
		if (e->kind == EVENT_RECV && e->dst == trace_at(t, seq)->src && byzantine_is_forged(trace_message(t, e->msg)))
			return trace_message(t, e->msg);
	}
	return NULL;
}

struct advice byzantine_advice(struct play *p, uint64_t seq)
{
	const struct event *trigger = trigger_of(play_trace(p), seq);
	bool is_trigger = byzantine_is_forged(trigger);
	const struct event *sent = is_trigger ? trigger : play_traitors(p) ? earlier_forgery(play_trace(p), seq) : NULL;
	if (!sent)
		return (struct advice){ 0 };
	const char *type = play_quote(p, trace_type_name(play_trace(p), sent->type));
	return (struct advice){ .basis = is_trigger ? ADVICE_MISTAKE : ADVICE_NOTE, .events = { sent->seq },
		.text = play_text(p, "%s %s a forged %s from the Byzantine node %s",
			play_node_name(p, sent->dst), is_trigger ? "did this on receiving" : "had earlier received", type,
			play_node_name(p, sent->src)),
		.question = play_text(p, "Does it verify every signature in a %s?", type) };
}

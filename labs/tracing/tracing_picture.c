/* tracing_picture.c - each job as a span, with an arrow from its caller and the trace that its traceparent names. */
#include "parts/elective_pictures.h"

enum { TRACE_AT = 3, TRACE_SHOWN = 4 };

static void begin_span(const struct observation *o, uint64_t request, int caller)
{
	struct chart_text header = picture_field(o->body, "traceparent");
	struct chart_text job = picture_field(o->body, "job"), trace = { "" };
	if (!observed(o, "work") || !*job.s)
		return;
	if (strlen(header.s) > TRACE_AT + TRACE_SHOWN && header.s[TRACE_AT - 1] == '-')
		trace = chart_printf("%.*s", TRACE_SHOWN, header.s + TRACE_AT);
	struct chart_text text = chart_printf("%s, %s%s", picture_brief(job.s, NAME_SHOWN).s,
		*trace.s ? "trace " : "root", trace.s);
	picture_bar(o, o->node, request, *trace.s ? chart_colour(trace.s) : CHART_TAN, text.s)->sender = (int16_t)caller;
}

static void request(const struct observation *o)
{
	begin_span(o, o->event->seq, LANE_NONE);
}

static void received(const struct observation *o)
{
	begin_span(o, o->event->cause, o->peer);
}

/* A root span learns its trace from the reply. */
static void end_span(const struct observation *o)
{
	struct chart_text trace = chart_printf("%.*s", TRACE_SHOWN, picture_field(o->body, "trace_id").s);
	for (struct chart_item *item = o->chart->item; item < o->chart->item + o->chart->items; item++)
		if (*trace.s && !item->last && item->key == o->request_seq && item->look == CHART_TAN) {
			item->look = (uint8_t)chart_colour(trace.s);
			item->text = chart_printf("%s of trace %s", item->text.s, trace.s);
		}
	if (o->request_seq)
		picture_end_bar(o, o->request_seq, observed(o, "error") ? "error" : "");
}

const struct lab_picture tracing_picture = {
	.timeline = "Spans: a call passes its trace's ID on to the next node", .shows = TIMELINE_FIRST,
	.before_board = true,
	.request = request, .receive = received, .reply = end_span, .send = end_span,
};

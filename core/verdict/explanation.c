#include "explanation.h"

#include "inquiry.h"

enum { WAIT_MS = 1000 };

/* If the evidence spans a long time, something failed to happen in it. The traffic shows what happened instead. */
static void explain_wait(struct inquiry *q)
{
	uint64_t first = 1;
	while (first <= q->until && !inquiry_is_evidence(q, first))
		first++;
	int64_t since_ns = first <= q->until ? trace_at(q->trace, first)->t_ns : q->run->cost_since_ns;
	if (q->run->t_ns - since_ns >= WAIT_MS * NS_PER_MS)
		traffic_table(q, since_ns, false);
}

json_t *explanation_make(const struct failed_run *run)
{
	struct inquiry q;
	inquiry_init(&q, run);
	if (run->is_opaque) {
		explain_state(&q);
	} else if (!explain_traffic(&q)) {
		if (run->is_safety || !explain_request(&q))
			explain_values(&q);
		if (!run->is_safety && !json_array_size(q.facts))
			explain_wait(&q);
		explain_state(&q);
	}
	json_t *explanation = json_pack("{s:O, s:o}", "facts", q.facts, "story", story_make(&q));
	inquiry_done(&q);
	return explanation;
}

void explanation_each_subject(const json_t *x, void (*add)(void *ctx, const char *about, const char *text), void *ctx)
{
	static const char *const subjects[] = { "value", "request", "traffic", "state", "faults", "rerun" };
	const json_t *facts = json_get(x, "facts");
	for (size_t k = 0; k < ARRAY_LEN(subjects); k++) {
		struct buf text = BUF_EMPTY;
		for (size_t i = 0; i < json_array_size(facts); i++)
			if (strcmp(json_get_string(json_array_get(facts, i), "about", ""), subjects[k]) == 0)
				buf_printf(&text, "%s%s", text.n ? "\n" : "", json_get_string(json_array_get(facts, i), "text", ""));
		if (text.n)
			add(ctx, subjects[k], buf_cstr(&text));
		buf_done(&text);
	}
}

void explanation_print_story(struct buf *b, const json_t *x)
{
	const json_t *story = json_get(x, "story");
	size_t n = json_array_size(story);
	int width = n ? snprintf(NULL, 0, "%lld", (long long)json_get_int(json_array_get(story, n - 1), "seq", 0)) : 0;
	for (size_t i = 0; i < n; i++) {
		const json_t *line = json_array_get(story, i);
		buf_printf(b, "%c %*lld %7.3f s  %s\n", json_is_true(json_get(line, "evidence")) ? '>' : ' ', width,
			(long long)json_get_int(line, "seq", 0), (double)json_get_int(line, "t_ns", 0) / (double)NS_PER_S,
			json_get_string(line, "text", ""));
	}
}

const char *explanation_print_hint(struct buf *b, const json_t *x, const char *hint)
{
	const json_t *events = json_get(x, "hint_events");
	size_t n = json_array_size(events);
	if (!hint || !*hint)
		return "next";
	if (strcmp(json_get_string(x, "hint_kind", ""), "common cause") == 0)
		buf_str(b, "(common cause, not a finding) ");
	buf_str(b, hint);
	for (size_t i = 0; i < n; i++)
		buf_printf(b, "%s%lld%s", i ? ", " : n > 1 ? " (events " : " (event ",
			(long long)json_integer_value(json_array_get(events, i)), i + 1 == n ? ")" : "");
	return n ? "diagnosis" : "next";
}

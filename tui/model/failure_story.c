#include "failure_screen.h"

#include "verdict/advice.h"
#include "verdict/code_findings.h"

/* One item for each line, so that a long field can be scrolled through. */
static void add_field(void *items, const char *label, const char *text)
{
	for (size_t n; *text; text += n + (text[n] != '\0'), label = "") {
		n = strcspn(text, "\n");
		json_array_append_new(items, json_pack("{s:s, s:o}", "label", label, "text", json_stringn_nocheck(text, n)));
	}
}

static void add_event(json_t *items, struct source *s, const json_t *line)
{
	char time[32];
	int64_t seq = json_get_int(line, "seq", 0);
	snprintf(time, sizeof time, "%7.3f", (double)json_get_int(line, "t_ns", 0) / (double)NS_PER_S);
	if (seq > 0 && (uint64_t)seq <= source_count(s))
		json_array_append_new(items, json_pack("{s:s, s:s, s:I, s:b}", "label", time,
			"text", json_get_string(line, "text", ""), "seq", (json_int_t)seq,
			"evidence", json_is_true(json_get(line, "evidence"))));
}

json_t *failure_story_items(struct source *s)
{
	const json_t *explanation = json_get(source_verdict(s), "explanation");
	if (!explanation)
		return NULL;
	json_t *items = json_array();
	for (size_t i = 0; i < STORY_LINES; i++)
		add_event(items, s, json_array_get(json_get(explanation, "story"), i));
	code_findings_each(explanation, CODE_FIRST, add_field, items);
	add_field(items, "variant", source_meta(s, STORE_VARIANT));
	add_field(items, "phase", source_meta(s, STORE_PHASE));
	add_field(items, "source", source_meta(s, STORE_SOURCE));
	add_field(items, "expected", source_meta(s, STORE_EXPECTED));
	add_field(items, "seen", source_meta(s, STORE_SEEN));
	explanation_each_subject(explanation, add_field, items);
	advice_each(explanation, source_meta(s, STORE_HINT), advice_events(explanation), add_field, items);
	return items;
}

int failure_story_count(struct source *s)
{
	const uint64_t *evidence;
	json_t *items = failure_story_items(s);
	size_t n = items ? json_array_size(items) : source_evidence(s, &evidence);
	json_decref(items);
	return (int)n;
}

uint64_t failure_story_event(struct source *s, int item)
{
	const uint64_t *evidence;
	json_t *items = failure_story_items(s);
	if (!items)
		return (size_t)item < source_evidence(s, &evidence) ? evidence[item] : 0;
	int64_t seq = json_get_int(json_array_get(items, (size_t)item), "seq", 0);
	json_decref(items);
	return (uint64_t)seq;
}

/* The last one; 0 if none has an event. */
static uint64_t wrong_claim(struct source *s)
{
	const struct observed_failure *failure = source_failure(s);
	uint64_t seq = 0;
	for (int i = 0; i < OBSERVER_EVIDENCE; i++)
		seq = failure->is_wrong[i] ? failure->evidence[i] : seq;
	return seq;
}

int failure_story_start(struct source *s)
{
	json_t *items = failure_story_items(s);
	int start = 0;
	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);
		bool is_wrong = wrong_claim(s) && (uint64_t)json_get_int(item, "seq", 0) == wrong_claim(s);
		start = is_wrong || json_is_true(json_get(item, "evidence")) ? (int)i : start;
		if (is_wrong)
			break;
	}
	json_decref(items);
	return start;
}

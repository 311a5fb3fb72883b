#include "monitor_state.h"

#include "judge/play/diagnosis/diagnosis.h"

static void set_text(json_t *object, const char *key, const char *text)
{
	if (text && *text)
		json_object_set_new(object, key, json_string_nocheck(text));
}

/* A checker may find a violation long after the event that has completed it. */
static uint64_t completing_event(const struct play *p)
{
	const struct finding_data *data = &p->failure->data;
	uint64_t last = 0;
	for (size_t i = 0; i < EVIDENCE_MAX; i++)
		last = p->result->evidence[i] > last ? p->result->evidence[i] : last;
	for (size_t i = 0; i < finding_claim_count(data); i++)
		last = data->claims[i].seq > last ? data->claims[i].seq : last;
	return last && last <= trace_count(p->trace) ? last : trace_count(p->trace);
}

static json_t *violation_of(const struct play *p)
{
	const struct result *r = p->result;
	const struct event *last = trace_at(p->trace, completing_event(p));
	json_t *violation = json_pack("{s:I, s:I, s:[], s:[], s:O}", "seq", (json_int_t)last->seq, "t_ns",
		(json_int_t)last->t_ns, "accused", "evidence", "explanation", r->explanation);
	json_object_set_new(violation, "safety", json_boolean(r->kind == FINDING_SAFETY));
	set_text(violation, "rule", r->rule);
	set_text(violation, "source", r->source);
	set_text(violation, "expected", r->expected);
	set_text(violation, "seen", r->seen);
	set_text(violation, "hint", r->hint);
	for (size_t i = 0; i < EVIDENCE_MAX && r->evidence[i]; i++)
		json_array_append_new(json_get(violation, "evidence"), json_integer((json_int_t)r->evidence[i]));
	for (int node = 0; node < p->lanes.nodes; node++)
		if (p->failure->accused & lane_bit(node))
			json_array_append_new(json_get(violation, "accused"), json_string(play_node_name(p, node)));
	return violation;
}

json_t *live_finding_explain(struct play *p, const struct finding *f)
{
	struct result *of_run = p->result;
	struct result own = { .phase_log = json_deep_copy(of_run->phase_log) };
	p->result = &own;
	play_record_failure(p, f);
	explain_failure(p);
	json_t *violation = violation_of(p);
	p->result = of_run;
	p->failure = NULL;
	result_done(&own);
	return violation;
}

#include "judge/lab/claims.h"

#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "trace/field.h"
#include "suspects.h"

const char *subject_name(struct play *p, struct slice value)
{
	struct slice text;
	return play_quote(p, json_text_string(&p->arena, value, &text) && text.n ? text : value);
}

void finding_add_claim(struct finding *f, struct finding_claim claim)
{
	size_t at = 0;
	while (at < FINDING_CLAIMS_MAX && f->claims[at].says)
		at++;
	for (size_t i = 0; at == FINDING_CLAIMS_MAX && claim.is_wrong && i < FINDING_CLAIMS_MAX; i++)
		if (!f->claims[i].is_wrong)
			at = i;
	if (at < FINDING_CLAIMS_MAX)
		f->claims[at] = claim;
}

enum scope { SCOPE_ELSEWHERE, SCOPE_LAB, SCOPE_PART, SCOPE_TEST, SCOPE_PHASE, SCOPE_RESTART, SCOPE_REQUEST };

/* The wrong node had restarted before a request that it failed, or since any other subject was introduced. */
static bool follows_restart(struct play *p, const struct finding_data *data)
{
	bool is_request = data->subject.kind && strcmp(data->subject.kind, "request") == 0;
	uint64_t since = is_request ? 0 : data->subject.origin;
	for (const struct finding_claim *c = data->claims; c < data->claims + finding_claim_count(data); c++)
		if (c->is_wrong && lane_is_node(&p->lanes, c->node) && blamed_crash(p, lane_bit(c->node), since, c->seq))
			return true;
	return false;
}

/* `test` is the row that was asked for, and p->test may be a variant of it. */
static enum scope scope_of(struct play *p, const struct finding_data *data, const char *where)
{
	const struct test *test = p->spec->test;
	const char *phase = json_get_string(json_get(p->result->phase_log, "phase"), "id", "");
	const char *variant = json_get_string(json_get(p->result->phase_log, "variant"), "id", "");
	if (!where)
		return SCOPE_LAB;
	if (data->subject.kind && strcmp(where, play_text(p, "%s %s", data->subject.kind, data->subject.name)) == 0)
		return SCOPE_REQUEST;
	if (strcmp(where, AFTER_RESTART) == 0)
		return follows_restart(p, data) ? SCOPE_RESTART : SCOPE_ELSEWHERE;
	if (strcmp(where, play_text(p, "%s/%s", test->id, phase)) == 0 ||
		strcmp(where, play_text(p, "%s/%s", test->id, variant)) == 0)
		return SCOPE_PHASE;
	if (strcmp(where, test->id) == 0)
		return SCOPE_TEST;
	return p->test->part && p->test->part->id && strcmp(where, p->test->part->id) == 0 ? SCOPE_PART : SCOPE_ELSEWHERE;
}

/* The protocol demands these of every node, so a lesson need not repeat them. */
static bool is_in_protocol(const char *property)
{
	static const char *const properties[] = { PROPERTY_PROTOCOL, "availability", "reply format", "no shared state",
		PROPERTY_SURVIVES_MALFORMED, "initialization", "completion" };
	for (size_t i = 0; property && i < ARRAY_LEN(properties); i++)
		if (strcmp(property, properties[i]) == 0)
			return true;
	return false;
}

static bool row_matches(const struct property_rule *row, const char *property)
{
	if (strcmp(row->property, PROPERTY_ANY) == 0)
		return !is_in_protocol(property);
	if (property && strcmp(property, PROPERTY_SURVIVES_MALFORMED) == 0)
		property = "input validation";
	return property && strcmp(row->property, property) == 0;
}

static int rule_of_property(struct play *p, const struct finding_data *data)
{
	enum scope narrowest = SCOPE_ELSEWHERE;
	int number = 0;
	for (const struct property_rule *row = p->lab->rules; row && row->property; row++) {
		enum scope scope = row_matches(row, data->property) ? scope_of(p, data, row->where) : SCOPE_ELSEWHERE;
		if (scope > narrowest) {
			narrowest = scope;
			number = row->lesson_rule;
		}
	}
	return number;
}

/* A client's request belongs to the node that it was sent to, and a lost message to its sender. */
static int claimant(const struct play *p, const struct event *e)
{
	if (e->msg && lane_is_client(&p->lanes, e->src))
		return e->dst;
	return event_lane(e) >= 0 ? event_lane(e) : e->src;
}

static void insert_in_order(struct finding_data *data, struct finding_claim claim)
{
	size_t at = finding_claim_count(data);
	for (; at > 0 && claim.seq && (!data->claims[at - 1].seq || data->claims[at - 1].seq > claim.seq); at--)
		data->claims[at] = data->claims[at - 1];
	data->claims[at] = claim;
}

struct finding_data finding_resolve(struct play *p, const struct finding *f)
{
	struct finding_data data = { .property = f->property, .subject = f->subject };
	data.subject.name = play_text(p, "%s", f->subject.name ? f->subject.name : "");
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++) {
		struct finding_claim claim = f->claims[i];
		if (!claim.says || claim.seq > trace_count(p->trace))
			continue;
		if (claim.seq)
			claim.node = claimant(p, trace_at(p->trace, claim.seq));
		claim.says = play_text(p, "%s", claim.says);
		if (claim.node >= 0)
			insert_in_order(&data, claim);
	}
	data.lesson_rule = f->lesson_rule ? f->lesson_rule : rule_of_property(p, &data);
	if (!data.lesson_rule && is_in_protocol(data.property))
		data.property = PROPERTY_PROTOCOL;
	return data;
}

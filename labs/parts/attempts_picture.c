/* attempts_picture.c - a proxy's calls: which backends it tried for each, and what the client was told. */
#include "parts/elective_pictures.h"

#define SENT "sent"

struct proxy {
	struct chart_text policy;
};

static struct chart_column *call_column(const struct observation *o, struct slice body)
{
	int64_t id;
	return picture_int(body, "id", &id) ? picture_next(o, 0, (uint64_t)id, chart_printf("%lld", (long long)id).s) :
		NULL;
}

static void request(const struct observation *o)
{
	const struct proxy *p = o->memory;
	struct chart_column *c = observed(o, "call") ? call_column(o, o->body) : NULL;
	struct chart_text tenant = picture_field(o->body, "tenant");
	picture_put(o, c, o->node, CHART_PLAIN, "waiting");
	if (c && *tenant.s)
		picture_put(o, c, picture_row(o, 0, "tenant"), chart_colour(tenant.s), tenant.s);
	if (c && *p->policy.s)
		picture_put(o, c, picture_row(o, 0, "policy"), CHART_DIM, p->policy.s);
}

static void reply(const struct observation *o)
{
	struct proxy *p = o->memory;
	struct chart_text why = picture_field(o->body, "text");
	if (picture_answers(o, "update"))
		p->policy = picture_field(o->request, "policy");
	if (picture_answers(o, "call"))
		picture_put(o, call_column(o, o->request), o->node, CHART_GREEN | CHART_FILLED, "client: ok");
	else if (observed(o, "error") && !strcmp(picture_field(o->request, "type").s, "call"))
		picture_put(o, call_column(o, o->request), o->node, CHART_ORANGE | CHART_FILLED,
			chart_printf("error: %s", *why.s ? picture_brief(why.s, TEXT_SHOWN).s :
				picture_field(o->body, "code").s).s);
}

/* A backend's cell lists its attempts: "failed, ok". */
static void sent(const struct observation *o)
{
	bool answers = !strcmp(picture_field(o->request, "type").s, "work"), failed = observed(o, "error");
	int backend = answers ? o->node : o->peer;
	if (!(answers || observed(o, "work")) || !lane_is_node(o->lanes, backend))
		return;
	struct chart_column *c = call_column(o, answers ? o->request : o->body);
	if (!c)
		return;
	struct chart_text old = chart_cell(c, backend)->text;
	size_t n = strlen(old.s);
	if (!answers)
		picture_put(o, c, backend, CHART_BLUE, chart_printf("%s%s" SENT, old.s, n ? ", " : "").s);
	else if (n >= strlen(SENT) && !strcmp(old.s + n - strlen(SENT), SENT))
		picture_put(o, c, backend, failed ? CHART_ORANGE : CHART_TEAL | CHART_FILLED,
			chart_printf("%.*s%s", (int)(n - strlen(SENT)), old.s, failed ? "failed" : "served").s);
}

const struct lab_picture attempts_picture = {
	.table = { { "n1 takes each client's call, picks a backend for it, and retries or refuses if that fails",
		"call", ROWS_NODE_HISTORY } },
	.timeline = "Calls and attempts", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.memory = sizeof(struct proxy), .request = request, .reply = reply, .send = sent,
};

#include "generals.h"

#include "array.h"
#include "field.h"
#include "model_bounds.h"
#include "query.h"

enum { MAX_DELAY_MS = 200 };

struct typed_campaign {
	struct campaign campaign;
	const struct op *first;
	bool is_irregular;
};

struct campaigns {
	struct typed_campaign **at; /* by the live_index_of their IDs */
	size_t n, cap;
	const struct campaign *judged; /* the latest; or NULL */
};

/* On docker, an order could overtake the request that begins its campaign. */
bool generals_live_applies(struct play *p)
{
	return play_order_is_exact(p) && play_nodes(p) >= 3 && play_nodes(p) <= GENERALS_MAX;
}

static struct typed_campaign *begin_campaign(struct play *p, const struct op *op)
{
	const json_t *request = play_json(p, op->request);
	int64_t faults = json_get_int(request, "faults", 0);
	struct typed_campaign *t = arena_zero(play_arena(p), sizeof *t);
	t->first = op;
	t->campaign = (struct campaign){ .id = json_get_int(request, "id", 0), .faults = (int)faults, .since = op->call_seq,
		.commander = lane_find(play_lanes(p), slice_of(json_text(request, "commander"))),
		.sign = field_is_true(op->request, "sign") };
	t->is_irregular = faults < 0 || faults > FAULTS_MAX || !lane_is_node(play_lanes(p), t->campaign.commander);
	return t;
}

/* The lieutenants get the same request as the commander, and no later. */
static bool fits_campaign(const struct typed_campaign *t, const struct op *op)
{
	const struct campaign *c = &t->campaign;
	const struct op *commanded = c->ops[c->commander];
	if (op->node == c->commander && !c->attack && !field_is(op->request, "order", "retreat"))
		return false;
	return !c->ops[op->node] && fields_same(t->first->request, op->request, "commander faults sign") &&
		op->call_ns <= (commanded ? commanded->call_ns : t->first->call_ns + HEAD_START_MS * NS_PER_MS);
}

void generals_live_request(struct play *p, struct op *op)
{
	struct campaigns *all = PLAY_STATE(p, struct campaigns);
	size_t index = (size_t)live_index_of(p, play_text(p, "%lld", (long long)field_int_or(op->request, "id", 0)));
	if (index == all->n)
		ARENA_APPEND(play_arena(p), all->at, all->n, all->cap, begin_campaign(p, op));
	struct typed_campaign *t = op->data = all->at[index];
	if (op->node == t->campaign.commander)
		t->campaign.attack = field_is(op->request, "order", "attack");
	t->is_irregular = t->is_irregular || !fits_campaign(t, op);
	t->campaign.ops[op->node] = op;
}

void generals_live_each(struct play *p, const struct op *op)
{
	const struct typed_campaign *t = op->data;
	if (t->is_irregular)
		return;
	for (int node = 0; node < play_nodes(p); node++) {
		const struct op *request = t->campaign.ops[node];
		if (!request || (request->status != OP_OK && !(play_traitors(p) & lane_bit(node))))
			return;
	}
	PLAY_STATE(p, struct campaigns)->judged = &t->campaign;
	campaign_need_consistency(p, &t->campaign);
}

const char *generals_broken_assumption(struct play *p)
{
	const struct campaign *c = PLAY_STATE(p, struct campaigns)->judged;
	int liars = lane_set_count(play_traitors(p));
	if (c && liars > c->faults)
		return play_text(p, "%d of the generals lied, but the campaign tolerates only %d", liars, c->faults);
	if (c && liars && !c->sign && play_nodes(p) <= 3 * c->faults)
		return play_text(p, "oral messages need 3m + 1 = %d generals", 3 * c->faults + 1);
	if (event_after(p, 0, EVENT_KILL, NULL))
		return "the lesson assumes that no general crashes";
	return live_slow_message(p, MAX_DELAY_MS);
}

#include "sight.h"

#include "trace/moment.h"

#define ALWAYS (INT64_MIN / 2)

struct place {
	uint8_t standing;
	uint64_t turn;
	int64_t stale_until_ns; /* until then, a report of its death from before a heal may still spread */
	lane_set near; /* members that run, which it hears and is heard by, with itself; empty: it is none */
};

struct sights {
	const struct lanes *lanes; /* borrowed */
	int nodes;
	int64_t back_ns, silent_ns;
	struct moment now;
	lane_set begun; /* who was ready once */
	bool early;     /* not all had been before this event */
	struct place place[NODES_MAX];
	struct sight *sight; /* by both nodes */
};

struct sights *sights_new(struct play *p, lane_set members, int64_t back_ms, int64_t silent_ms)
{
	struct sights *s = arena_zero(play_arena(p), sizeof *s);
	s->lanes = play_lanes(p);
	s->nodes = play_nodes(p);
	s->back_ns = back_ms * NS_PER_MS;
	s->silent_ns = silent_ms * NS_PER_MS;
	s->early = true;
	s->sight = arena_zero(play_arena(p), (size_t)s->nodes * (size_t)s->nodes * sizeof *s->sight);
	for (int i = 0; i < s->nodes; i++)
		s->place[i].standing = members & lane_bit(i) ? STANDING_MEMBER : STANDING_OUTSIDE;
	return s;
}

static struct sight *sight_at(const struct sights *s, int who, int whom) { return &s->sight[who * s->nodes + whom]; }
const struct sight *sights_of(const struct sights *s, int who, int whom) { return sight_at(s, who, whom); }
enum standing sights_standing(const struct sights *s, int node) { return s->place[node].standing; }
uint64_t sights_turn(const struct sights *s, int node) { return s->place[node].turn; }

bool sights_may_be_reported_dead(const struct sights *s, int node, int64_t t_ns)
{
	return t_ns < s->place[node].stale_until_ns;
}

bool sights_are_cut(const struct sights *s, int a, int b)
{
	return moment_link(&s->now, FAULT_CUT, a, b) || moment_link(&s->now, FAULT_CUT, b, a);
}

/* --- companies --- */

static void find_near(struct sights *s)
{
	lane_set in = 0;
	for (int i = 0; i < s->nodes; i++) {
		const struct node_moment *n = &s->now.node[i];
		bool runs = n->life == LIFE_UP && n->ready && !n->killed;
		in |= runs && s->place[i].standing == STANDING_MEMBER ? lane_bit(i) : 0;
	}
	for (int i = 0; i < s->nodes; i++) {
		s->place[i].near = in & lane_bit(i);
		for (int k = 0; s->place[i].near && k < s->nodes; k++)
			s->place[i].near |= sights_are_cut(s, i, k) ? 0 : in & lane_bit(k);
	}
}

static lane_set company_of(const struct sights *s, int node)
{
	lane_set all = s->place[node].near, before = 0;
	while (all != before) {
		before = all;
		for (int i = 0; i < s->nodes; i++)
			all |= before & lane_bit(i) ? s->place[i].near : 0;
	}
	return all;
}

/* Each has more than half of the company within reach. */
static bool is_close(const struct sights *s, lane_set company)
{
	for (int i = 0; i < s->nodes; i++)
		if ((company & lane_bit(i)) && 2 * lane_set_count(s->place[i].near & company) <= lane_set_count(company))
			return false;
	return true;
}

/* --- what changes --- */

/* True when it is something new. */
static bool see(struct sights *s, struct sight *v, enum sight_kind kind)
{
	int64_t t = s->now.t_ns;
	struct sight old = *v;
	if (old.kind == kind && !s->early)
		return false;
	v->kind = (uint8_t)kind;
	v->since_ns = s->early ? ALWAYS : t;
	if (kind == SIGHT_HERE) /* was it away for a moment only? Then nobody should have noticed */
		v->firm = s->early || (old.firm && t - old.away_ns <= s->silent_ns);
	if (old.kind == SIGHT_HERE) {
		v->firm |= t - old.since_ns >= s->back_ns;
		v->away_ns = t;
	}
	return !s->early;
}

/* A change of the network is a turn of those whom it parts or brings together. */
static void see_all(struct sights *s, uint64_t cut)
{
	find_near(s);
	for (int i = 0; i < s->nodes; i++) {
		lane_set company = company_of(s, i);
		bool close = is_close(s, company);
		for (int k = 0; k < s->nodes; k++) {
			bool open = !company || s->place[k].standing == STANDING_BETWEEN;
			enum sight_kind kind = open ? SIGHT_UNSURE : !(company & lane_bit(k)) ? SIGHT_GONE :
				close ? SIGHT_HERE : SIGHT_UNSURE;
			if (!see(s, sight_at(s, i, k), kind) || !cut)
				continue;
			s->place[k].turn = cut;
			if (kind == SIGHT_HERE && !sight_at(s, i, k)->firm)
				s->place[k].stale_until_ns = s->now.t_ns + s->back_ns;
		}
	}
}

/* A new life knows nothing of the one before, and the others may have noticed; so it is with who has left. */
static void loosen(struct sights *s, int node)
{
	for (int i = 0; i < s->nodes; i++)
		sight_at(s, i, node)->firm = sight_at(s, node, i)->firm = false;
}

static bool is_turn(int kind)
{
	return kind == EVENT_KILL || kind == EVENT_PAUSE || kind == EVENT_RESUME || kind == EVENT_READY;
}

void sights_take(struct sights *s, const struct event *e)
{
	bool node = lane_is_node(s->lanes, e->src);
	moment_apply(&s->now, s->lanes, e);
	s->early = s->begun != lanes_all_nodes(s->lanes);
	s->begun |= node && e->kind == EVENT_READY ? lane_bit(e->src) : 0;
	if (node && e->kind == EVENT_START)
		loosen(s, e->src);
	if (node && is_turn(e->kind) && !s->early)
		s->place[e->src].turn = e->seq;
	if (e->kind == EVENT_FAULT || (node && (is_turn(e->kind) || e->kind == EVENT_EXIT)))
		see_all(s, e->kind == EVENT_FAULT ? e->seq : 0);
}

void sights_stand(struct sights *s, int node, enum standing standing, uint64_t seq)
{
	s->place[node].standing = (uint8_t)standing;
	s->place[node].turn = seq;
	see_all(s, 0);
	loosen(s, node);
}

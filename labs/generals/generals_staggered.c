#include "generals.h"

#include "inject.h"
#include "scene.h"
#include "swarm.h"

enum { CAMPAIGNS = 5, TICK_MS = 10, MARGIN_MS = 30, LAST_START_MS = 900 };
enum { END_MS = LAST_START_MS + (FAULTS_MAX + 2) * ROUND_MS };

enum flaw { OTHER_COMMANDER, OTHER_SENDER, ANY_NODES, TOO_LONG, UNKNOWN_NODE, LONGER_NAME, ODD_PATH, ODD_ORDER,
	OTHER_ID, NO_FLAW };

static bool chance(struct play *p, int percent) { return (int)rng_below(play_rng(p), 100) < percent; }

static const char *pick(struct play *p, const char *const *strings, size_t n)
{
	return strings[rng_below(play_rng(p), n)];
}

/* The nodes between the commander and the sender. They are different, unless there is a flaw or too few are left. */
static const char *middle_of(struct play *p, lane_set unused, int count, enum flaw flaw)
{
	const char *names = "";
	for (int i = 0; i < count; i++) {
		int node = play_one(p, unused && flaw != ANY_NODES ? unused : scene_all(p));
		unused &= ~lane_bit(node);
		names = play_text(p, "%s\"%s\",", names, flaw == UNKNOWN_NODE ? "n99" : play_node_name(p, node));
	}
	return names;
}

static const char *draw_path(struct play *p, const struct campaign *c, int from, int to, enum flaw flaw)
{
	static const char *const odd[] = { "[]", "\"n1\"", "{}", "null", "[7]", "[[\"n1\"]]", "[{}]" };
	if (flaw == ODD_PATH)
		return pick(p, odd, ARRAY_LEN(odd));
	int first = flaw == OTHER_COMMANDER ? play_one(p, scene_all(p)) : c->commander;
	int last = flaw == OTHER_SENDER ? play_one(p, scene_all(p)) : from;
	const char *head = play_text(p, "%s%s", play_node_name(p, first), flaw == LONGER_NAME ? "0" : "");
	if (first == last && flaw != ANY_NODES)
		return play_text(p, "[\"%s\"]", head);
	int length = flaw == TOO_LONG ? c->faults + 2 : (int)rng_between(play_rng(p), 2, c->faults + 1);
	lane_set unused = scene_all(p) & ~(lane_bit(first) | lane_bit(last) | lane_bit(to));
	return play_text(p, "[\"%s\",%s\"%s\"]", head, middle_of(p, unused, length - 2, flaw), play_node_name(p, last));
}

/* A valid one may still be late, or repeat a path with the other order. */
static void send_order(struct play *p, const struct campaign *c)
{
	static const char *const valid[] = { "\"attack\"", "\"attack\"", "\"retreat\"" };
	static const char *const odd[] = { "\"ATTACK\"", "\"attack!\"", "\"att\"", "\"\"", "1", "null", "[\"attack\"]" };
	enum flaw flaw = chance(p, 50) ? NO_FLAW : (enum flaw)rng_below(play_rng(p), NO_FLAW);
	int from = play_one(p, play_traitors(p));
	int to = play_one(p, scene_all(p) & ~play_traitors(p));
	const char *order = flaw == ODD_ORDER ? pick(p, odd, ARRAY_LEN(odd)) : pick(p, valid, ARRAY_LEN(valid));
	const char *body = play_text(p, "{\"type\":\"order\",\"id\":%lld,\"order\":%s,\"path\":%s}",
		(long long)c->id + (flaw == OTHER_ID ? 5000 : 0), order, draw_path(p, c, from, to, flaw));
	play_inject(p, &(struct injection){ from, to, body, "a random order", false });
}

/* The IDs are prefixes of each other, equal in their low 32 bits, or differ only in the last of 14 digits. */
static int64_t draw_id(struct play *p, int index)
{
	static const int64_t ids[CAMPAIGNS] = { 0, 1, 10, 11, 101 };
	if (!swarm_option(p, "large IDs"))
		return ids[index];
	return swarm_option(p, "adjacent IDs") ? INT64_C(17000000000000) + index : ((int64_t)index << 32) + 7;
}

static struct campaign draw_campaign(struct play *p, int index)
{
	struct campaign c = { .id = draw_id(p, index) };
	int least = lane_set_count(play_traitors(p));
	c.sign = chance(p, least ? 25 : 50);
	c.attack = chance(p, 70);
	c.commander = play_one(p, least && chance(p, 60) ? play_traitors(p) : scene_all(p));
	c.faults = (int)rng_between(play_rng(p), least, c.sign ? FAULTS_MAX : (play_nodes(p) - 1) / 3);
	return c;
}

static void tick(struct play *p, struct campaign *c, int64_t age_ms, int percent)
{
	for (int node = 0; node < play_nodes(p); node++)
		if (age_ms == (node == c->commander ? HEAD_START_MS : 0))
			campaign_ask(p, c, node);
	bool is_clear = age_ms > 0 && (age_ms + MARGIN_MS) % ROUND_MS > 2 * MARGIN_MS;
	if (is_clear && play_traitors(p) && !c->sign && age_ms < (c->faults + 2) * ROUND_MS && chance(p, percent))
		send_order(p, c);
}

void generals_play_staggered(struct play *p)
{
	struct campaign all[CAMPAIGNS];
	int64_t start_ms[CAMPAIGNS];
	int percent = (int)rng_between(play_rng(p), 5, 30);
	if (swarm_option(p, "slow links")) /* up to 195 ms */
		play_latency(p, scene_all(p) & ~play_traitors(p), scene_all(p), 130, 65, DIST_UNIFORM);
	for (int i = 0; i < CAMPAIGNS; i++) {
		all[i] = draw_campaign(p, i);
		start_ms[i] = TICK_MS * rng_between(play_rng(p), 0, LAST_START_MS / TICK_MS);
	}
	for (int64_t ms = 0; ms <= END_MS; ms += TICK_MS) {
		for (int i = 0; i < CAMPAIGNS; i++)
			tick(p, &all[i], ms - start_ms[i], percent);
		play_for(p, TICK_MS);
	}
	for (int i = 0; i < CAMPAIGNS; i++)
		for (int node = 0; node < play_nodes(p); node++)
			play_wait(p, all[i].ops[node]);
	campaigns_check(p, all, CAMPAIGNS);
}

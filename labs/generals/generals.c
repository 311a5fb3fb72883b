/* generals.c - Byzantine agreement in synchronous rounds: OM(m) and SM(m) of Lamport, Shostak and Pease (1982).
 *
 * Links are reliable, with a bounded delay, and nodes do not crash. Up to m nodes are Byzantine: dlab alters, delays or
 * withholds their messages. */
#include "byzantine.h"
#include "claims.h"
#include "generals.h"
#include "live_setup.h"
#include "need_field.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"

/* --- Byzantine behaviours --- */

#define N(number) ((lane_set)1 << ((number) - 1))
#define TO(nodes) .of = "*", .to = (nodes)
#define EVERY_NODE (N(GENERALS_MAX + 1) - 1)
#define ATTACK "\"order\":\"attack\""
#define RETREAT "\"order\":\"retreat\""
#define FROM_COMMANDER .with = "\"chain\":[]"
#define IN_CAMPAIGN(id) .with = "\"id\":" #id
#define SILENCE { TO(EVERY_NODE), .withhold = true }
/* With n1 as the commander, n4 speaks in the names of the other lieutenants, before and after they do. */
#define IMPERSONATION \
	{ TO(EVERY_NODE), .set = RETREAT ",\"path\":[\"n1\",\"n2\"]", .besides = true }, \
	{ TO(EVERY_NODE), .set = RETREAT ",\"path\":[\"n1\",\"n3\"]", .besides = true }, \
	{ TO(EVERY_NODE), .set = RETREAT ",\"path\":[\"n1\",\"n2\"]", .besides = true, .late_ms = 250 }, \
	{ TO(EVERY_NODE), .set = RETREAT }

static const struct lie
	two_faced[] = { { TO(LIE_TO_HALF), .set = ATTACK }, { TO(EVERY_NODE), .set = RETREAT }, { 0 } },
	/* In campaign 5, n7 learns only from loyal relays what the Byzantine nodes have told the majority. In campaign 6
	 * they are silent. In campaign 7, n1 tells three loyal nodes, and n3 relays that to two. */
	shuns_n7[] = {
		{ TO(LIE_TO_HALF), IN_CAMPAIGN(1), .set = ATTACK }, { TO(EVERY_NODE), IN_CAMPAIGN(1), .set = RETREAT },
		{ TO(N(7)), IN_CAMPAIGN(5), .withhold = true }, { TO(N(6)), IN_CAMPAIGN(5), .set = RETREAT },
		{ TO(EVERY_NODE), IN_CAMPAIGN(5), .set = ATTACK },
		{ TO(EVERY_NODE), IN_CAMPAIGN(6), .withhold = true },
		{ TO(N(5)), .with = "\"path\":[\"n1\",\"n3\"]", .withhold = true },
		{ TO(N(6) | N(7)), IN_CAMPAIGN(7), .withhold = true }, { TO(EVERY_NODE), IN_CAMPAIGN(7) },
		{ TO(LIE_TO_HALF), .set = ATTACK }, { TO(EVERY_NODE), .set = RETREAT }, { 0 } },
	mirrored[] = { { TO(LIE_TO_HALF), .set = RETREAT }, { TO(EVERY_NODE), .set = ATTACK }, { 0 } },
	coward[] = { { TO(EVERY_NODE), .set = RETREAT }, { 0 } },
	silent[] = { SILENCE, { 0 } },
	tells_one[] = { { TO(N(2)) }, SILENCE, { 0 } },
	tells_two[] = { { TO(N(2) | N(3)) }, SILENCE, { 0 } },
	babbles[] = { { TO(N(2)) }, { TO(N(3)), .set = "\"path\":7" }, { TO(EVERY_NODE), .set = "\"order\":\"dance\"" },
		{ 0 } },
	late[] = { { TO(N(2) | N(3)), .late_ms = 680 }, SILENCE, { 0 } },
	/* n1 also signs twice, to pass its late order off as one of round 2. The chain has its signature of "1 attack".
	 * n3 gets that chain with a path that has no place for it. */
	late_to_one[] = {
		{ TO(N(3)), .besides = true, .set = "\"chain\":[\"850a25ffc2e12776f1be7f128bc3bdc1\"]" },
		{ TO(N(2)), .late_ms = 680, .besides = true,
			.set = "\"path\":[\"n1\",\"n1\"],\"chain\":[\"850a25ffc2e12776f1be7f128bc3bdc1\"]" },
		{ TO(N(2)), .late_ms = 680 }, SILENCE, { 0 } },
	impostor[] = { IMPERSONATION, { 0 } },
	/* As the commander, n4 revokes its order to n1 and n2 in campaign 4, and sends it late in campaign 5. */
	fickle_impostor[] = {
		{ TO(N(1) | N(2)), IN_CAMPAIGN(4), .besides = true },
		{ TO(EVERY_NODE), IN_CAMPAIGN(4), .set = RETREAT, .late_ms = 100 },
		{ TO(N(1) | N(2)), IN_CAMPAIGN(5), .late_ms = 500 },
		IMPERSONATION, { 0 } },
	/* n3 alters the order and signs it, with and without the commander's signature and name. */
	forger[] = {
		{ TO(EVERY_NODE), .set = RETREAT ",\"chain\":[]", .besides = true },
		{ TO(EVERY_NODE), .set = RETREAT ",\"chain\":[],\"path\":[\"n3\"]", .besides = true },
		{ TO(N(1)), .set = ATTACK }, { TO(EVERY_NODE), .set = RETREAT }, { 0 } },
	/* The commander tells only its accomplice n2, which tells only n3. n4 gets only invalid paths. */
	whispers[] = {
		{ TO(N(4)), .set = "\"path\":[]", .besides = true },
		{ TO(N(4)), .set = "\"path\":[\"n1\",\"spy\",\"n2\"]" },
		{ TO(N(2)), FROM_COMMANDER }, { TO(EVERY_NODE), FROM_COMMANDER, .withhold = true }, { TO(N(3)) },
		SILENCE, { 0 } };

static const struct lie *const any_way[] = { two_faced, tells_one, late, mirrored, silent, impostor, coward, tells_two,
	forger, babbles, late_to_one, whispers, two_faced, NULL };

/* As the commander, twin B is given the opposite order. */
static struct slice opposite_order(struct play *p, struct slice body)
{
	const char *request = play_text(p, "%.*s", SLICE_ARG(body));
	const char *attack = strstr(request, ATTACK), *order = attack ? attack : strstr(request, RETREAT);
	if (!order)
		return body;
	return slice_of(play_text(p, "%.*s%s%s", (int)(order - request), request, attack ? RETREAT : ATTACK,
		order + strlen(attack ? ATTACK : RETREAT)));
}

static const struct byzantine_format format = {
	.round = { "id" }, .numbers = BYZANTINE_LIST("id"), .value = "order", .values = BYZANTINE_LIST("attack", "retreat"),
	.certificates = BYZANTINE_LIST("chain order", "chain path", "chain"), .twin_request = opposite_order,
	.links = LINKS_SYNCHRONOUS, .partition_ms = (FAULTS_MAX + 2) * ROUND_MS,
};

/* --- plays --- */

enum algorithm { ORAL = 1, SIGNED = 2 };

/* Each Byzantine node commands one campaign. A loyal node orders an attack, and another a retreat. */
static void play_campaigns(struct play *p, int faults, unsigned algorithms)
{
	struct campaign all[2 * (FAULTS_MAX + 2)];
	lane_set loyal = scene_all(p) & ~play_traitors(p);
	size_t n = 0;
	for (unsigned algorithm = ORAL; algorithm <= SIGNED; algorithm++) {
		struct campaign c = { .faults = faults, .sign = algorithm == SIGNED, .attack = true };
		if (!(algorithms & algorithm))
			continue;
		for (lane_set rest = play_traitors(p) | lane_bit(lane_first(loyal)); rest; rest &= rest - 1) {
			c.commander = lane_first(rest);
			all[n++] = c;
		}
		c.commander = play_one(p, loyal);
		c.attack = false;
		all[n++] = c;
	}
	campaigns_run(p, all, n);
	campaigns_check(p, all, n);
}

static int traitor_count(const struct play *p)
{
	return lane_set_count(play_traitors(p));
}

static void play_oral(struct play *p)
{
	play_campaigns(p, traitor_count(p), ORAL);
}

/* n1 and n3 are Byzantine. shuns_n7 leaves n7 out of the last campaign. */
static void play_recursion(struct play *p)
{
	struct campaign all[] = {
		{ .commander = 0, .faults = 2, .attack = true },
		{ .commander = 1, .faults = 2, .attack = true },
		{ .commander = 2, .faults = 2, .attack = true },
		{ .commander = play_one(p, scene_all(p) & ~play_traitors(p)), .faults = 2 },
		{ .commander = 0, .faults = 2, .attack = true },
	};
	campaigns_run(p, all, ARRAY_LEN(all));
	campaigns_check(p, all, ARRAY_LEN(all));
}

static void order_attack(struct play *p, int commander)
{
	struct campaign c = { .id = play_phase_number(p), .commander = commander, .faults = traitor_count(p),
		.attack = true };
	campaigns_run(p, &c, 1);
	campaigns_check(p, &c, 1);
}

/* In these two, the phase's number is the campaign, which selects the lies. */
static void play_loyal_commander(struct play *p) { order_attack(p, lane_first(scene_all(p) & ~play_traitors(p))); }
static void play_byzantine_commander(struct play *p) { order_attack(p, lane_first(play_traitors(p))); }

static void play_signed(struct play *p)
{
	play_campaigns(p, traitor_count(p), SIGNED);
}

static void slow_down_loyal_nodes(struct play *p)
{
	play_latency(p, scene_all(p) & ~play_traitors(p), scene_all(p), 130, 5, DIST_UNIFORM);
}

static void play_oral_slowly(struct play *p)
{
	slow_down_loyal_nodes(p);
	play_oral(p);
}

/* An order that is accepted late in the last round cannot be relayed in time. */
static void play_signed_slowly(struct play *p)
{
	slow_down_loyal_nodes(p);
	play_signed(p);
}

/* No algorithm can pass this, so it only reports. */
static void play_three(struct play *p)
{
	struct campaign c = { .commander = 0, .faults = 1, .attack = true };
	campaigns_run(p, &c, 1);
	bool obeyed = decided_attack(p, &c, 1);
	play_note(p, "the loyal n1 ordered attack, and the loyal n2 decided %s", obeyed ? "attack" : "retreat");
	play_measure(p, "violations of validity", !obeyed, "", NULL);
}

static void play_storm(struct play *p)
{
	int faults = traitor_count(p);
	int64_t ms = (int64_t)log_uniform(play_rng(p), 2, 130);
	play_latency(p, play_some(p, scene_all(p), 2), scene_all(p), ms, ms / 2, DIST_UNIFORM);
	unsigned algorithms = play_nodes(p) > 3 * faults ? ORAL | SIGNED : SIGNED;
	/* A changed ID could move an order to the other algorithm, and the lesson leaves open whether it counts there. */
	if (play_test(p)->treason.mutations && algorithms != SIGNED)
		algorithms = swarm_option(p, "oral") ? ORAL : SIGNED;
	play_campaigns(p, faults, algorithms);
}

static void play_explored(struct play *p)
{
	storm_begin(p, GALE, 3 * (int64_t)ROUND_MS, NULL);
	play_campaigns(p, traitor_count(p), ORAL | SIGNED);
}

static void play_history_or_storm(struct play *p)
{
	if (play_supports(p, EXACT_TIME, NULL))
		generals_play_history(p);
	else
		play_storm(p);
}

static void play_staggered_or_storm(struct play *p)
{
	if (play_supports(p, EXACT_TIME, NULL))
		generals_play_staggered(p);
	else
		play_storm(p);
}

static void next_campaign(struct play *p, struct op *, struct rng *, struct buf *body, void *)
{
	buf_printf(body, "{\"type\":\"agree\",\"id\":%zu,\"commander\":\"n1\",\"faults\":0,\"sign\":false," ATTACK "}",
		100 + history_count(play_history(p)));
}

/* Each request is valid but for one field. */
static void need_validation(struct play *p)
{
#define AGREE(id, commander, faults, sign) "{\"type\":\"agree\"," id commander faults sign ATTACK "}"
#define ID "\"id\":7,"
#define COMMANDER "\"commander\":\"n1\","
#define FAULTS "\"faults\":0,"
#define SIGN "\"sign\":false,"
	static const char *const requests[] = { AGREE("", COMMANDER, FAULTS, SIGN), AGREE(ID, "", FAULTS, SIGN),
		AGREE(ID, COMMANDER, "", SIGN), AGREE(ID, COMMANDER, FAULTS, ""),
		AGREE("\"id\":\"x\",", COMMANDER, FAULTS, SIGN), AGREE(ID, "\"commander\":1,", FAULTS, SIGN),
		AGREE(ID, COMMANDER, "\"faults\":\"x\",", SIGN), AGREE(ID, COMMANDER, FAULTS, "\"sign\":\"x\","),
		"{\"type\":\"agree\"," ID COMMANDER FAULTS SIGN "\"order\":7}", NULL };
	need_odd_refused(p);
	uint64_t since = trace_count(play_trace(p));
	need_rejected(p, 0, requests);
	play_for(p, HEAD_START_MS);
	FOR_EVENTS(e, p, since, EVENT_SEND, NULL)
		if (e->src == 0 && field_int_or(e->text, "id", 0) == 7)
			FAIL(p, .rule = "input validation: a rejected request has no effect", .kind = FINDING_SAFETY,
				.expected = "no order in campaign 7, whose requests all got error 12", .seen = say_event(p, e->seq),
				.hint = "does the handler return after it has replied with the error?", .evidence = { e->seq },
				.lesson_rule = RULE_MALFORMED, .subject = SUBJECT("campaign", "7", 0),
				.claims = { CLAIM_WRONG(e->seq, "sent an order in it") });
}

static const struct call calls[] = {
	{ "agree {id:int commander:text faults:int sign:bool order?:text}", "agree_ok {order:text}",
		"runs the campaign `id`, and returns this node's decision", NULL, CALL_WRITES, .to = "all",
		.example = "order=attack" },
	{ 0 },
};

static const struct part
	majority = { .id = "majority", .title = "one Byzantine general", .next = next_campaign, .judge = need_validation },
	absent = { .id = "default", .title = "missing and invalid orders" },
	recursion = { .id = "recursion", .title = "OM(m)" },
	bound = { .id = "bound", .title = "why 3m + 1" },
	signatures = { .id = "signed", .title = "signed messages" };

#define ARMY(n) .nodes = (n), .treason.signs = "id order", \
	.config = "{\"keys\":{\"n1\":\"ibex-52\",\"n2\":\"lynx-17\",\"n3\":\"orca-86\",\"n4\":\"wren-40\"," \
		"\"n5\":\"hare-63\",\"n6\":\"newt-29\",\"n7\":\"kite-74\"}}", \
	.network = { .mean_ns = 10 * NS_PER_MS, .jitter_ns = 8 * NS_PER_MS, .dist = DIST_UNIFORM }
#define PLAY(in, n, fn) .part = &(in), ARMY(n), .needs = MAY_MISS, .play = (fn)
#define BY(nodes, lies) .treason.who = (nodes), .treason.ways = (const struct lie *const[]){ lies, NULL }
#define ANY(many) .play = play_storm, .treason.ways = any_way, .treason.traitors = (many)
#define DRAWN(how, many) .play = play_storm, .treason.how = &format, .treason.traitors = (many)
#define STAGGERED(many) .play = play_staggered_or_storm, .treason.ways = any_way, .treason.traitors = (many)
#define SIZES(least, most) .min_nodes = (least), .max_nodes = (most), .without = SWARM_ALL & ~SWARM_DELAY

static const struct test variants[] = {
	{ .id = "signed-two", .title = "SM(2) with two Byzantine generals of four or five",
		ARMY(4), ANY(2), .needs = MAY_MISS, .swarm = { SIZES(4, 5) } },
	{ .id = "seven", .title = "both algorithms, with two Byzantine generals of seven",
		ARMY(7), ANY(2), .needs = MAY_MISS, .swarm = { SIZES(7, 7) } },
	{ .id = "twins", .title = "two copies of one general share its name and key",
		ARMY(4), DRAWN(twins, 1), .swarm = { SIZES(3, 5) } },
	{ .id = "mutations", .title = "Byzantine generals alter and replay messages",
		ARMY(4), DRAWN(mutations, 1), .swarm = { SIZES(3, 5) } },
	{ .id = "mutations", .title = "Byzantine generals alter and replay messages",
		ARMY(4), DRAWN(mutations, 2), .swarm = { SIZES(4, 5) } },
	{ .id = "history", .title = "one lieutenant gets random chains of signatures",
		ARMY(5), .play = play_history_or_storm, .treason.ways = any_way, .treason.traitors = 2,
		.swarm = { SIZES(4, 7) } },
	{ .id = "history", .title = "one lieutenant gets random chains of signatures",
		ARMY(4), .play = play_history_or_storm, .treason.ways = any_way, .treason.traitors = 1,
		.swarm = { SIZES(3, 5) } },
	{ .id = "staggered", .title = "campaigns begin at different times, and differ in m",
		ARMY(4), .play = play_staggered_or_storm, .swarm = { SIZES(4, 7) } },
	{ .id = "staggered", .title = "campaigns begin at different times, and differ in m",
		ARMY(4), STAGGERED(1), .swarm = { SIZES(4, 7) } },
	{ .id = "staggered", .title = "campaigns begin at different times, and differ in m",
		ARMY(7), STAGGERED(2), .swarm = { SIZES(7, 7) } },
	{ 0 },
};

/* A held message still arrives within its round. */
static const struct test explored[] = {
	{ ARMY(4), .play = play_explored, .treason.ways = any_way, .treason.traitors = 1,
		.swarm = { .without = SWARM_ALL & ~(SWARM_DELAY | SWARM_REORDER), .longest_ms = 150 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "majority-loyal", .title = "OM(0) among loyal generals", .points = 6, PLAY(majority, 4, play_oral) },
	{ .id = "majority-liar", .title = "OM(1) with a general that lies", .points = 14, PLAY(majority, 4, play_oral),
		BY(N(3), two_faced) },
	{ .id = "majority-garbage", .title = "malformed requests are harmless", .points = 2, .part = &majority, ARMY(4),
		.day = { .clients = 1, .garbage = true, .answered = 100 } },

	{ .id = "default-missing", .title = "a general tells only one of the others", .points = 10,
		PLAY(absent, 4, play_oral), BY(N(1), tells_one) },
	{ .id = "default-tie", .title = "the commander splits four lieutenants evenly", .points = 6,
		PLAY(absent, 5, play_oral), BY(N(1), two_faced) },
	{ .id = "default-impostor", .title = "a lieutenant speaks for others", .points = 6,
		PLAY(absent, 4, NULL), BY(N(4), fickle_impostor), .phases = PHASES(
		{ "paths", "n4 sends orders with the paths of others", .play = play_oral_slowly },
		{ "repeated", "the commander sends a second, different order", .play = play_byzantine_commander, .n = 4,
			.needs = EXACT_TIME },
		{ "late", "its order arrives after the round", .play = play_byzantine_commander, .n = 5,
			.needs = EXACT_TIME }) },

	{ .id = "recursion-seven", .title = "OM(2) with two Byzantine generals of seven", .points = 18,
		PLAY(recursion, 7, NULL), BY(N(1) | N(3), shuns_n7), .phases = PHASES(
		{ "lies", "n1 and n3 lie in five campaigns", .play = play_recursion },
		{ "silent", "both are silent under a loyal commander", .play = play_loyal_commander, .n = 6 },
		{ "few-relays", "n3 relays the order of n1 to only two of five", .play = play_byzantine_commander,
			.n = 7 }) },

	{ .id = "bound-three", .title = "three generals are too few (not graded)", .points = 0,
		PLAY(bound, 3, play_three), BY(N(3), coward) },

	{ .id = "signed-three", .title = "SM(1) with three generals", .points = 12, PLAY(signatures, 3, play_signed),
		BY(N(3), forger) },
	{ .id = "signed-collusion", .title = "SM(2) with two accomplices of four", .points = 10,
		PLAY(signatures, 4, play_signed), BY(N(1) | N(2), whispers) },
	{ .id = "signed-late", .title = "an order arrives after its round", .points = 6,
		PLAY(signatures, 3, play_signed_slowly), BY(N(1), late_to_one) },

	{ STORMS, .points = 10, ARMY(4), ANY(1), .swarm = { SIZES(3, 5), .variants = variants, .explored = explored } },
	{ 0 },
};

const struct lab lab_generals = {
	.id = "generals", .title = "the Byzantine generals problem", .stage = 7, .kind = LAB_LINES,
	.tests = tests, .calls = calls,
	.picture = &generals_picture,
	.live_setup = LIVE_SETUP(.shown = { .node = "solutions/demos/generals_loyal.py" }),
	.live = LIVE_CHECKS({ "agreement and validity of the campaigns that all generals begin together",
		.applies = generals_live_applies, .request = generals_live_request, .each = generals_live_each,
		.assumes = ASSUMES_TIMERS | ASSUMES_CLOCKS, .broken_assumption = generals_broken_assumption }),
	.rules = LESSON_RULES(RULE(1, "availability"), RULE(7, "input validation"), RULE(19, "signatures"),
		RULE(19, PROPERTY_MESSAGE_FORMAT)),
};

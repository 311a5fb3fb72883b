/* generals_history.c - runs campaigns of SM(m) in which the grader plays everyone but one lieutenant.
 *
 * The loyal nodes relay each new order when its round ends. The Byzantine ones use any signature that exists by then,
 * forge the others, and send at any time. The lesson then fixes what the lieutenant relays and decides. */
#include "generals.h"

#include "claims.h"
#include "loops.h"
#include "parts/generated.h"
#include "parts/near_signature.h"
#include "scene.h"
#include "signed.h"

#define PAPER "Lamport, Shostak and Pease: The Byzantine Generals Problem (1982), section 4"

static const struct wording
	wrong_relay = { "Relay rule: a loyal general relays only valid orders, with its signature", PAPER,
		"each signed_order extends the path and the chain of a valid order that {a} received in its round",
		"{a} sent {x} to {y} at {@a}{z}", "does {a} check the path, the round and every signature before it relays?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_SIGNED_RELAY, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM('b', "sent an invalid order"), CLAIM_WRONG('a', "relayed it to {y}") } },
	no_relay = { "Relay rule: a loyal general relays each new signed order", PAPER,
		"{b} relays {x} to {y} in campaign {0}, before round {1} is half over",
		"it did not, although it had received this at {@a}: {z}",
		"does {b} relay each new order that has at most m signatures, even if it already has the other one? An invalid "
		"order must not make a later valid one count as known", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_SIGNED_RELAY, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM('a', "sent {x}") } },
	wrong_choice = { "Choice rule: the decision is the result of SM(m)", PAPER,
		"{a} decides {x} in campaign {0}, where its valid orders were: {z}", "{a} decided {y}{w}",
		"does {a} check the path, the round and every signature of each order, "
		"and retreat unless it has exactly one?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CHOICE, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM('b', "sent attack"), CLAIM('c', "sent retreat"), CLAIM('d', "sent an invalid {y}"),
			CLAIM_WRONG('a', "decided {y}") } };

enum { USUAL_CAMPAIGNS = 12, CAMPAIGNS = 70, ORDERS = 2, LIES_PER_ROUND = 3, PATH_MAX_NODES = FAULTS_MAX + 2 };
enum { MARGIN_MS = 30, DELAY_MS = 200 };
static const char IS_LATE[] = "it arrived after its round";

enum flaw { NO_FLAW, OTHER_CAMPAIGN, OTHER_ORDER, OTHER_KEY, NEAR_MISS, NO_STRING, SHORT_CHAIN, UNSIGNED, FLAWS };

struct order {
	int campaign, attack, sender;
	int path[PATH_MAX_NODES], length;
	int64_t at_ms;
	enum flaw flaw;
	enum near_miss miss; /* of NEAR_MISS */
	int flawed;          /* the place in the path whose signature has the flaw */
	lane_set missing;    /* loyal nodes on the path that have not signed the order */
	const char *invalid; /* why; NULL: it is valid */
};

struct simulation {
	struct generated *g;
	struct play *p;
	int faults, count;
	struct campaign campaigns[CAMPAIGNS];
	struct order accepted[GENERALS_MAX][ORDERS]; /* by each loyal node in the current campaign; length 0: none */
	int paths[(FAULTS_MAX + 1) * LIES_PER_ROUND], paths_n; /* that Byzantine nodes have used in it */
};

static const char *order_name(int attack) { return attack ? "attack" : "retreat"; }

static bool is_byzantine(const struct simulation *s, int node) { return s->g->byzantine & lane_bit(node); }

static lane_set nodes_of(const struct order *o)
{
	lane_set nodes = 0;
	for (int i = 0; i < o->length; i++)
		nodes |= lane_bit(o->path[i]);
	return nodes;
}

static struct order extended(struct order o, int node)
{
	assert(o.length < PATH_MAX_NODES);
	o.path[o.length++] = o.sender = node;
	return o;
}

/* --- messages --- */

static const char *signature(struct simulation *s, const struct order *o, int place)
{
	enum flaw flaw = place == o->flawed ? o->flaw : NO_FLAW;
	int campaign = flaw == OTHER_CAMPAIGN ? (o->campaign + 1) % s->count : o->campaign;
	const char *members = play_text(s->p, "\"id\":%d,\"order\":\"%s\"", campaign + 1,
		order_name(o->attack != (flaw == OTHER_ORDER)));
	int node = o->path[place];
	if (flaw == OTHER_KEY || (!flaw && (o->missing & lane_bit(node))))
		return node == o->sender ? play_digest(s->p, members) : play_signature(s->p, o->sender, members);
	const char *sig = play_signature(s->p, node, members);
	return flaw == NEAR_MISS ? near_signature(s->p, sig, o->miss) : sig;
}

static const char *signature_json(struct simulation *s, const struct order *o, int place)
{
	return o->flaw == NO_STRING && place == o->flawed ? "null" : play_text(s->p, "\"%s\"", signature(s, o, place));
}

static const char *body_of(struct simulation *s, const struct order *o)
{
	const char *path = "", *chain = "";
	for (int i = 0; i < o->length; i++) {
		path = play_text(s->p, "%s%s\"%s\"", path, i ? "," : "", play_node_name(s->p, o->path[i]));
		if (i < o->length - 1 && !(o->flaw == SHORT_CHAIN && i == o->flawed))
			chain = play_text(s->p, "%s%s%s", chain, *chain ? "," : "", signature_json(s, o, i));
	}
	const char *members = play_text(s->p, "\"id\":%d,\"order\":\"%s\",\"path\":[%s]", o->campaign + 1,
		order_name(o->attack), path);
	return o->flaw == UNSIGNED ? play_text(s->p, "{\"type\":\"order\",%s}", members) :
		play_text(s->p, "{\"type\":\"signed_order\",%s,\"chain\":[%s],\"sig\":%s}", members, chain,
			signature_json(s, o, o->length - 1));
}

static const char *why_invalid(const struct simulation *s, const struct order *o)
{
	static const char *const flaws[FLAWS] = { NULL, "a signature is from another campaign",
		"a signature is for the other order", "a signature has the wrong key",
		"a signature is empty, truncated or wrong in its last digit", "a signature is null", "a signature is missing",
		"it is unsigned" };
	if (o->path[0] != s->campaigns[o->campaign].commander)
		return "its path does not begin with the commander";
	if (o->path[o->length - 1] != o->sender)
		return "its path does not end with the sender";
	if (lane_set_count(nodes_of(o)) < o->length)
		return "its path repeats a node";
	if (o->length > s->faults + 1)
		return "its path is too long";
	return o->at_ms > o->length * ROUND_MS ? IS_LATE : flaws[o->flaw];
}

static void send_order(struct simulation *s, struct order order)
{
	struct order *o = arena_alloc(play_arena(s->p), sizeof *o);
	const char *path = "";
	*o = order;
	o->invalid = why_invalid(s, o);
	for (int i = 0; i < o->length; i++)
		path = play_text(s->p, "%s%s%s", path, i ? ", " : "", play_node_name(s->p, o->path[i]));
	generated_add(s->g, (struct step){ .from = o->sender, .body = body_of(s, o), .content = o, .at_ms = o->at_ms,
		.is_required = !is_byzantine(s, o->sender),
		.what = play_text(s->p, "%s in campaign %d with the path [%s]%s%s", order_name(o->attack),
			o->campaign + 1, path,
			o->invalid ? ", but " : "", o->invalid ? o->invalid : "") });
}

/* --- the generator --- */

static void accept_order(struct simulation *s, int node, const struct order *o)
{
	if (node != s->g->subject && !is_byzantine(s, node) && !(nodes_of(o) & lane_bit(node)) &&
		!s->accepted[node][o->attack].length)
		s->accepted[node][o->attack] = *o;
}

static void send_loyally(struct simulation *s, struct order o)
{
	o.at_ms = (o.length - 1) * ROUND_MS + generated_between(s->g, MARGIN_MS, DELAY_MS);
	for (int node = 0; node < play_nodes(s->p); node++)
		accept_order(s, node, &o);
	send_order(s, o);
}

/* The nodes whose signature of the order exists in this round. */
static lane_set signers(const struct simulation *s, const struct order *o, int round)
{
	const struct campaign *c = &s->campaigns[o->campaign];
	lane_set nodes = s->g->byzantine | (c->attack == o->attack ? lane_bit(c->commander) : 0);
	for (int node = 0; node < play_nodes(s->p); node++) {
		int length = s->accepted[node][o->attack].length;
		nodes |= length && length < round ? lane_bit(node) : 0;
	}
	return nodes;
}

/* A path for this round, from the commander to a Byzantine sender. Now and then it breaks a rule. */
static struct order draw_path(struct simulation *s, int campaign, int round)
{
	struct order o = { .campaign = campaign, .attack = generated_chance(s->g, 60) };
	int commander = s->campaigns[campaign].commander, length = round + generated_chance(s->g, 10);
	lane_set played = scene_all(s->p) & ~lane_bit(s->g->subject), able = signers(s, &o, round);
	o = extended(o, generated_chance(s->g, 90) ? commander : play_one(s->p, able));
	while (o.length < length) {
		lane_set usual = (o.length + 1 == length ? s->g->byzantine : generated_chance(s->g, 80) ? able : played);
		lane_set unused = usual & ~nodes_of(&o);
		o = extended(o, play_one(s->p, unused && generated_chance(s->g, 85) ? unused : usual));
	}
	if (!is_byzantine(s, o.sender) || generated_chance(s->g, 10))
		o.sender = play_one(s->p, s->g->byzantine);
	return o;
}

/* A lieutenant may keep only the first order for each path, so a sender uses a path only once. */
static bool claim_path(struct simulation *s, const struct order *o)
{
	int key = o->sender + 1;
	for (int i = 0; i < o->length; i++)
		key = key * (GENERALS_MAX + 1) + o->path[i] + 1;
	for (int i = 0; i < s->paths_n; i++)
		if (s->paths[i] == key)
			return false;
	s->paths[s->paths_n++] = key;
	return true;
}

/* Orders keep a margin from the ends of rounds, and none arrives before its signatures exist. */
static void send_maliciously(struct simulation *s, int campaign, int round)
{
	struct order o = draw_path(s, campaign, round);
	if (!claim_path(s, &o))
		return;
	o.missing = nodes_of(&o) & ~signers(s, &o, round);
	int arrival = round <= s->faults && generated_chance(s->g, 20) ? round + 1 : round;
	o.at_ms = (arrival - 1) * ROUND_MS + generated_between(s->g, MARGIN_MS, ROUND_MS - MARGIN_MS);
	if (generated_chance(s->g, 25)) /* close to the end of its round */
		o.at_ms = round * ROUND_MS + (arrival > round ? MARGIN_MS : -MARGIN_MS);
	if (o.missing || generated_chance(s->g, 30)) {
		o.flawed = generated_between(s->g, 0, o.length - 1);
		while (o.missing && !(o.missing & lane_bit(o.path[o.flawed])))
			o.flawed = (o.flawed + 1) % o.length;
		o.flaw = (enum flaw)generated_between(s->g, NO_FLAW + 1, FLAWS - 1);
		o.miss = (enum near_miss)generated_between(s->g, EMPTY_SIGNATURE, NEAR_MISSES - 1);
		o.flaw = o.flaw == SHORT_CHAIN && o.flawed == o.length - 1 ? OTHER_KEY : o.flaw;
	}
	for (int node = 0; !why_invalid(s, &o) && o.length == round && node < play_nodes(s->p); node++)
		if (generated_chance(s->g, 20))
			accept_order(s, node, &o);
	if (generated_chance(s->g, 80))
		send_order(s, o);
}

static void generate(struct simulation *s, int campaign)
{
	struct campaign *c = &s->campaigns[campaign];
	lane_set played = scene_all(s->p) & ~lane_bit(s->g->subject);
	*c = (struct campaign){ .id = campaign + 1, .faults = s->faults, .sign = true,
		.attack = generated_chance(s->g, 75) };
	c->commander = play_one(s->p, generated_chance(s->g, 60) ? s->g->byzantine : played);
	memset(s->accepted, 0, sizeof s->accepted);
	s->paths_n = 0;
	if (!is_byzantine(s, c->commander))
		send_loyally(s, extended((struct order){ .campaign = campaign, .attack = c->attack }, c->commander));
	for (int round = 1; round <= s->faults + 1; round++) {
		for (int node = 0; round > 1 && node < play_nodes(s->p); node++)
			for (int attack = 0; attack < ORDERS; attack++)
				if (s->accepted[node][attack].length == round - 1)
					send_loyally(s, extended(s->accepted[node][attack], node));
		for (int n = generated_between(s->g, 0, LIES_PER_ROUND); n > 0; n--)
			send_maliciously(s, campaign, round);
	}
}

/* --- the checks --- */

/* The step's order, if it was delivered in this campaign; otherwise NULL. */
static const struct order *order_in(const struct step *step, const struct campaign *c)
{
	const struct order *o = step->content;
	return step->seq && o->campaign + 1 == c->id ? o : NULL;
}

static bool is_relay(struct simulation *s, const struct event *e)
{
	return e->kind == EVENT_SEND && e->src == s->g->subject &&
		slice_is(trace_type_name(play_trace(s->p), e->type), "signed_order");
}

static bool has_same(const json_t *a, const json_t *b, const char *key)
{
	return json_equal(json_get(a, key), json_get(b, key));
}

/* The rule that forbids accepting this step's invalid order; 0 without a step. */
static int rule_against(const struct step *step)
{
	if (!step)
		return 0;
	return ((const struct order *)step->content)->invalid == IS_LATE ? RULE_ROUNDS : RULE_VERIFICATION;
}

static bool has_path_of(struct simulation *s, const json_t *relay, const struct order *o, int node)
{
	const json_t *path = json_get(relay, "path");
	bool is_same = json_array_size(path) == (size_t)o->length + 1;
	for (int i = 0; is_same && i <= o->length; i++) {
		const char *name = json_string_value(json_array_get(path, (size_t)i));
		is_same = name && strcmp(name, play_node_name(s->p, i < o->length ? o->path[i] : node)) == 0;
	}
	return is_same;
}

/* Returns the received order that this message relays. */
static const struct order *check_relay(struct simulation *s, const struct event *e)
{
	const json_t *sent = play_json(s->p, e->text);
	const struct step *suspect = NULL;
	for (const struct step *step = s->g->steps; step < s->g->steps + s->g->done; step++) {
		const struct order *o = step->content;
		if (!step->seq || step->seq > e->seq || json_get_int(sent, "id", 0) != o->campaign + 1 ||
			strcmp(json_get_string(sent, "order", ""), order_name(o->attack)) != 0)
			continue;
		if (o->invalid && has_path_of(s, sent, o, e->src))
			suspect = step;
		if (o->invalid || (nodes_of(o) & lane_bit(e->dst)))
			continue;
		struct order next = extended(*o, e->src);
		const json_t *right = play_json(s->p, slice_of(body_of(s, &next)));
		if (has_same(sent, right, "path") && has_same(sent, right, "chain") && has_same(sent, right, "sig"))
			return o;
	}
	FAIL_AS(s->p, &wrong_relay, .at = { e->seq, suspect ? suspect->seq : 0 },
		.text = { play_quote(s->p, e->text), lane_name(play_lanes(s->p), e->dst),
			suspect ? play_text(s->p, ". It had received %s", suspect->what) : "" },
		.n = { json_get_int(sent, "id", 0) }, .lesson_rule = rule_against(suspect));
}

/* `told` gets the nodes that were sent each order of each campaign in time. */
static void check_relays(struct simulation *s, lane_set told[CAMPAIGNS][ORDERS])
{
	FOR_TRACE(e, play_trace(s->p), 1) {
		if (!is_relay(s, e) || !lane_is_node(play_lanes(s->p), e->dst) || e->dst == e->src)
			continue;
		const struct order *o = check_relay(s, e);
		int64_t ms = (e->t_ns - s->campaigns[o->campaign].ops[e->src]->call_ns) / NS_PER_MS;
		told[o->campaign][o->attack] |= ms <= (o->length + 1) * ROUND_MS - DELAY_MS ? lane_bit(e->dst) : 0;
	}
}

/* The lieutenant may relay any valid copy of an order. Nodes on a path have the order already, and so has everyone
 * once it has m + 1 signatures. Returns the first valid copy, or NULL. */
static const struct step *check_order(struct simulation *s, const struct campaign *c, int attack, lane_set told)
{
	const struct step *first = NULL;
	lane_set untold = scene_all(s->p) & ~told & ~lane_bit(s->g->subject);
	for (const struct step *step = s->g->steps; step < s->g->steps + s->g->done; step++) {
		const struct order *o = order_in(step, c);
		if (!o || o->invalid || o->attack != attack)
			continue;
		first = first ? first : step;
		untold &= o->length > s->faults ? 0 : ~nodes_of(o);
	}
	if (first && untold)
		FAIL_AS(s->p, &no_relay, .at = { first->seq, c->ops[s->g->subject]->return_seq },
			.n = { c->id, ((const struct order *)first->content)->length + 1 },
			.text = { order_name(attack), say_nodes(s->p, untold), first->what },
			.claims = { CLAIM_NEVER(s->g->subject, "did not relay it") });
	return first;
}

static void check_campaign(struct simulation *s, const struct campaign *c, const lane_set told[ORDERS])
{
	bool decided = decided_attack(s->p, c, s->g->subject);
	const struct step *retreat = check_order(s, c, false, told[false]), *attack = check_order(s, c, true, told[true]);
	const struct step *suspect = NULL; /* the only invalid order that explains the decision */
	int invalid = 0, rule = 0;         /* the rule that forbids all such orders */
	if (decided == (attack && !retreat))
		return;
	for (const struct step *step = s->g->steps; step < s->g->steps + s->g->done; step++) {
		const struct order *o = order_in(step, c);
		if (!o || !o->invalid || o->attack != decided || (decided ? attack : retreat))
			continue;
		rule = !invalid || rule == rule_against(step) ? rule_against(step) : 0;
		suspect = invalid++ ? NULL : step;
	}
	FAIL_AS(s->p, &wrong_choice, .n = { c->id },
		.at = { c->ops[s->g->subject]->return_seq, attack ? attack->seq : 0, retreat ? retreat->seq : 0,
			suspect ? suspect->seq : 0 },
		.text = { order_name(!decided), order_name(decided),
			attack && retreat ? "attack and retreat" : attack ? "attack" : retreat ? "retreat" : "none",
			suspect ? play_text(s->p, ". It had also received %s", suspect->what) :
				invalid ? play_text(s->p, ". It had also received %d invalid copies of that order", invalid) : "" },
		.lesson_rule = rule);
}

void generals_play_history(struct play *p)
{
	struct simulation s = { .p = p, .faults = lane_set_count(play_traitors(p)) };
	lane_set told[CAMPAIGNS][ORDERS] = { { 0 } };
	int subject = play_one(p, scene_all(p) & ~play_traitors(p));
	s.g = generated_begin(p, subject, play_traitors(p));
	s.count = generated_chance(s.g, 40) ? CAMPAIGNS : USUAL_CAMPAIGNS;
	for (int i = 0; i < s.count; i++) {
		generate(&s, i);
		campaign_ask(p, &s.campaigns[i], subject);
	}
	generated_deliver(s.g);
	for (int i = 0; i < s.count; i++)
		play_wait(p, s.campaigns[i].ops[subject]);
	play_for(p, (s.faults + 1) * ROUND_MS); /* a node that decides early still relays */
	check_relays(&s, told);
	for (int i = 0; i < s.count; i++)
		check_campaign(&s, &s.campaigns[i], told[i]);
}

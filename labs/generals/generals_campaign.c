#include "generals.h"

#include "claims.h"
#include "need_field.h"
#include "phase.h"
#include "query.h"
#include "signed.h"
#include "wording.h"

#define PAPER "Lamport, Shostak and Pease: The Byzantine Generals Problem (1982), section "
#define RELAY_RULE "Relay rule: a loyal general passes on the value that it has"
#define RELAY_DUE "{x} has {y} from {a} for the path {z} by the end of round {1}, in campaign {0}"

/* A path is a number with one octal digit for each node, counted from 1. The commander is the first digit. */
enum { PATH_BASE = 8, PATHS = PATH_BASE * PATH_BASE * PATH_BASE };
enum { GRACE_MS = 1000, BOUNDARY_MS = 20, REAL_TIME_MARGIN_MS = 120 };

static const struct wording
	undecided = { "Termination: every loyal general decides", PAPER "3",
		"agree_ok with \"attack\" or \"retreat\" after {0} rounds", "{x}",
		"does {a} decide when the last round ends, and use the default for a missing order?", .kind = FINDING_LIVENESS,
		.lesson_rule = RULE_TERMINATION, .subject = SUBJECT("campaign", "{1}", 'a') },
	malformed = { "Message format: an order names its campaign and its path", SOURCE_GUIDE ", part 1",
		"attack or retreat, and a path of at most {0} different nodes from the commander to the sender, without the "
		"receiver", "{a} sent {x} to {y}", "does {a} append its name to the path, and send only to nodes outside it?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_PATHS, .subject = SUBJECT("campaign", "{1}", 0),
		.claims = { CLAIM_WRONG('a', "sent an invalid order") } },
	wrong_chain = { "Message format: a signed order has one signature for each node on its path",
		SOURCE_GUIDE ", part 5", "`chain` has the signatures of the path's nodes before the sender, in that order",
		"{a} sent {x} to {y}",
		"is the commander's chain empty? Does {a} verify every signature, "
		"and append the sender's `sig` to the chain?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_SIGNED_RELAY, .subject = SUBJECT("campaign", "{1}", 0),
		.claims = { CLAIM_WRONG('a', "sent a wrong chain") } },
	disobeyed = { "Validity: loyal lieutenants obey a loyal commander (IC2)", PAPER "1",
		"{b} decides {x}, as the loyal commander {a} ordered in campaign {0}",
		"{b} decided {y}; Byzantine: {z}", NULL, .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VALIDITY, .subject = SUBJECT("campaign", "{0}", 'a'),
		.claims = { CLAIM('a', "was to order {x}"), CLAIM_WRONG('b', "decided {y}") } },
	divided = { "Agreement: all loyal lieutenants obey the same order (IC1)", PAPER "1",
		"one decision in campaign {0}", "{a} decided {x}, and {b} decided {y}; Byzantine: {z}", NULL,
		.kind = FINDING_SAFETY, .lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM('a', "decided {x}"), CLAIM_WRONG('b', "decided {y}") } },
	unfaithful = { RELAY_RULE, PAPER "3", RELAY_DUE, "it has {w}", NULL, .kind = FINDING_SAFETY,
		.lesson_rule = RULE_RELAY, .subject = SUBJECT("campaign", "{0}", 'a') },
	relayed_repeat = { RELAY_RULE, PAPER "3", RELAY_DUE,
		"it has {w}. {a} received {y} at {@c}, and then {w} for the same path at {@d}. Only the first order counts",
		"does your node keep the first valid order for a path, so that it neither stores nor relays a second one?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LATE_ORDERS, .subject = SUBJECT("campaign", "{0}", 'a'),
		.claims = { CLAIM('c', "got {y}"), CLAIM('d', "got {w} as a repeat") } },
	relayed_late = { RELAY_RULE, PAPER "3", RELAY_DUE,
		"it has {w}. {a} received that order at {@d}, after its round had ended, so it counts as retreat",
		"does your node ignore a late order, by the clock of its own campaign, "
		"so that it neither stores nor relays it?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_LATE_ORDERS, .subject = SUBJECT("campaign", "{0}", 'a'),
		.claims = { CLAIM('d', "got {w} late") } },
	stopped_early = { RELAY_RULE, PAPER "3",
		"{a} relays attack for the path {x} to {y} by the end of round {1}, in campaign {0}",
		"{a} replied at {@a}, and received that order at {@b}. {y} got no such relay in time, and so counts retreat",
		"does your node keep the campaign and go on relaying after it has decided? The others still need its relays",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_RECURSIVE_RELAY, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM('a', "decided"), CLAIM_WRONG('b', "did not relay attack") } },
	wrong_majority = { "Majority rule: the decision is the result of OM(m)", PAPER "3",
		"{a} decides {x} in campaign {0}, given the orders that it received", "{a} decided {y}", NULL,
		.kind = FINDING_SAFETY, .lesson_rule = RULE_MAJORITY, .subject = SUBJECT("campaign", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "decided {y}") } };

static const char
	TOO_FEW_ROUNDS[] = "no loyal node sent an order in the last round. Does the algorithm run all m + 1 rounds?",
	CHECK_ORAL[] = "take the majority by hand. Does the order of each path count, and does a missing order or a tie "
		"count as retreat, at every level?",
	CHECK_SIGNED[] = "does a node verify every signature and the round, relay each new order in all m + 1 rounds, "
		"and retreat unless it has exactly one?",
	CHECK_RELAY[] = "does the node send its value for each path to every node outside that path?";

/* What the nodes were told in one campaign. */
struct evidence {
	struct play *p;
	const struct campaign *c;
	struct told {
		uint64_t seq; /* the first valid order that arrived in time; 0: none */
		bool attack;
	} told[GENERALS_MAX][PATHS];
	/* For each node and value (retreat, attack), the arrival of an order that it must ignore; 0: none. */
	uint64_t late[GENERALS_MAX][2], invalid[GENERALS_MAX][2];
	int rounds;    /* the longest path that a loyal node sent */
	bool repeated; /* a loyal node got two valid orders for one path */
	bool unclear;  /* an order arrived just as its round ended */
	bool too_slow; /* a loyal node, or a message of one, was nearly late */
};

static const char *order_name(bool attack)
{
	return attack ? "attack" : "retreat";
}

static bool is_loyal(const struct play *p, int node)
{
	assert(node >= 0);
	return !(play_traitors(p) & lane_bit(node));
}

static bool read_order(const json_t *body, bool *attack)
{
	const char *order = json_get_string(body, "order", "");
	*attack = strcmp(order, "attack") == 0;
	return strcmp(order, order_name(*attack)) == 0;
}

/* --- running --- */

void campaign_ask(struct play *p, struct campaign *c, int node)
{
	const char *body = play_text(p, "{\"type\":\"agree\",\"id\":%lld,\"commander\":\"%s\",\"faults\":%d,\"sign\":%s%s}",
		(long long)c->id, play_node_name(p, c->commander), c->faults, c->sign ? "true" : "false",
		node == c->commander ? play_text(p, ",\"order\":\"%s\"", order_name(c->attack)) : "");
	c->ops[node] = play_send_body(p, -1, node, slice_of(body), (c->faults + 1) * ROUND_MS + GRACE_MS);
}

void campaigns_run(struct play *p, struct campaign *all, size_t n)
{
	assert(play_nodes(p) <= GENERALS_MAX);
	for (size_t i = 0; i < n; i++) {
		all[i].id = all[i].id ? all[i].id : (int64_t)i + 1;
		for (int node = 0; node < play_nodes(p); node++)
			if (node != all[i].commander)
				campaign_ask(p, &all[i], node);
	}
	play_for(p, HEAD_START_MS);
	int64_t end_ms = play_elapsed_ms(p) + (all[0].faults + 1) * ROUND_MS;
	for (size_t i = 0; i < n; i++)
		campaign_ask(p, &all[i], all[i].commander);
	for (size_t i = 0; i < n; i++)
		for (int node = 0; node < play_nodes(p); node++)
			play_wait(p, all[i].ops[node]);
	if (play_elapsed_ms(p) < end_ms) /* a node that decides early still relays */
		play_for(p, end_ms - play_elapsed_ms(p));
}

bool decided_attack(struct play *p, const struct campaign *c, int node)
{
	const struct op *op = c->ops[node];
	bool attack;
	if (op->status == OP_FAILED)
		play_need_answer(p, op);
	if (!read_order(play_answer(p, op), &attack))
		FAIL_AS(p, &undecided, .at = { op->call_seq, op->return_seq }, .n = { c->faults + 1, c->id },
			.text = { say_answer(p, op) },
			.lesson_rule = !c->sign && play_nodes(p) <= 3 * c->faults ? RULE_BEYOND_BOUND : RULE_TERMINATION,
			.claims = { CLAIM(op->call_seq, "was asked"),
				op->answer.n ? (struct finding_claim)CLAIM_WRONG(op->return_seq,
					"replied with no order") : (struct finding_claim)CLAIM_NEVER(node, "did not decide") });
	return attack;
}

/* --- reading the messages --- */

static int extend(int path, int node)
{
	return path * PATH_BASE + node + 1;
}

static int length_of(int path)
{
	return path ? 1 + length_of(path / PATH_BASE) : 0;
}

static bool contains(int path, int node)
{
	return path && (path % PATH_BASE == node + 1 || contains(path / PATH_BASE, node));
}

static const char *say_path(struct play *p, int path)
{
	const char *last = play_node_name(p, path % PATH_BASE - 1);
	return path < PATH_BASE ? last : play_text(p, "%s, %s", say_path(p, path / PATH_BASE), last);
}

/* 0 if the path is invalid. */
static int read_path(const struct evidence *v, const struct event *sent, const json_t *names)
{
	int path = 0, node = LANE_NONE;
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		node = name ? lane_find(play_lanes(v->p), slice_of(name)) : LANE_NONE;
		if (i > (size_t)v->c->faults || !lane_is_node(play_lanes(v->p), node) || node == sent->dst ||
			contains(path, node) || (i == 0 && node != v->c->commander))
			return 0;
		path = extend(path, node);
	}
	return node == sent->src ? path : 0;
}

static bool is_chain_of(const struct evidence *v, const json_t *chain, int path, bool attack)
{
	const char *members = play_text(v->p, "\"id\":%lld,\"order\":\"%s\"", (long long)v->c->id, order_name(attack));
	for (; path; path /= PATH_BASE) {
		const char *sig = json_string_value(json_array_get(chain, (size_t)length_of(path) - 1));
		if (!sig || strcmp(sig, play_signature(v->p, path % PATH_BASE - 1, members)) != 0)
			return false;
	}
	return true;
}

static bool is_validly_signed(const struct evidence *v, const json_t *body, int path, bool attack)
{
	const char *members = play_text(v->p, "\"id\":%lld,\"order\":\"%s\"", (long long)v->c->id, order_name(attack));
	const json_t *chain = json_get(body, "chain");
	return json_array_size(chain) == (size_t)length_of(path) - 1 && is_chain_of(v, chain, path / PATH_BASE, attack) &&
		strcmp(json_get_string(body, "sig", ""), play_signature(v->p, path % PATH_BASE - 1, members)) == 0;
}

static int64_t ms_before_end(const struct evidence *v, int node, int round, int64_t t_ns)
{
	return round * ROUND_MS - (t_ns - v->c->ops[node]->call_ns) / NS_PER_MS;
}

static void note_order(struct evidence *v, const struct event *sent, const json_t *body)
{
	struct play *p = v->p;
	bool attack, loyal = is_loyal(p, sent->src);
	int path = read_order(body, &attack) ? read_path(v, sent, json_get(body, "path")) : 0, round = length_of(path);
	if (!path && loyal)
		FAIL_AS(p, &malformed, .at = { sent->seq }, .n = { v->c->faults + 1, v->c->id },
			.text = { play_quote(p, sent->text), play_node_name(p, sent->dst) });
	const struct event *end = message_end(p, sent->seq);
	uint64_t arrival = end && end->kind == EVENT_RECV ? end->seq : 0;
	if (!path || (!loyal && v->c->sign && !is_validly_signed(v, body, path, attack))) {
		v->invalid[sent->dst][attack] = arrival ? arrival : v->invalid[sent->dst][attack];
		return;
	}
	bool knows_keys = !play_is_live(p); /* a live run has them only once a node lies */
	if (loyal && v->c->sign && knows_keys && (json_array_size(json_get(body, "chain")) != (size_t)round - 1 ||
		!is_chain_of(v, json_get(body, "chain"), path / PATH_BASE, attack)))
		FAIL_AS(p, &wrong_chain, .at = { sent->seq }, .n[1] = v->c->id,
			.text = { play_quote(p, sent->text), play_node_name(p, sent->dst) });
	int64_t spare_ms = end && end->kind == EVENT_RECV ? ms_before_end(v, sent->dst, round, end->t_ns) : -ROUND_MS;
	struct told *told = &v->told[sent->dst][path];
	v->rounds = loyal && round > v->rounds ? round : v->rounds;
	v->too_slow |= loyal && spare_ms < REAL_TIME_MARGIN_MS;
	v->unclear |= !loyal && spare_ms > -BOUNDARY_MS && spare_ms < BOUNDARY_MS;
	if (arrival && spare_ms < 0)
		v->late[sent->dst][attack] = arrival;
	v->repeated |= arrival && told->seq && is_loyal(p, sent->dst);
	if (end && spare_ms >= 0 && (!told->seq || end->seq < told->seq))
		*told = (struct told){ end->seq, attack };
}

static void gather(struct evidence *v)
{
	const struct trace *t = play_trace(v->p);
	const struct lanes *l = play_lanes(v->p);
	FOR_EVENTS(e, v->p, v->c->since, EVENT_SEND, NULL) {
		if (!lane_is_node(l, e->src) || !lane_is_node(l, e->dst) ||
			!slice_is(trace_type_name(t, e->type), v->c->sign ? "signed_order" : "order"))
			continue;
		const json_t *body = play_json(v->p, e->text);
		if (is_loyal(v->p, e->src) && !json_is_integer(json_get(body, "id")))
			skip_field(v->p, e, "id", "an integer", "the checks of each relay and majority");
		if (json_get_int(body, "id", -1) == v->c->id)
			note_order(v, e, body);
	}
	for (int node = 0; node < play_nodes(v->p); node++)
		v->too_slow |= is_loyal(v->p, node) && node != v->c->commander &&
			ms_before_end(v, node, v->c->faults + 1, v->c->ops[node]->return_ns) < -REAL_TIME_MARGIN_MS;
}

/* --- what a node had to decide --- */

/* By how many values attack leads in the majority for this path. */
static int lead_of_attack(const struct evidence *v, int self, int path)
{
	int lead = v->told[self][path].attack ? 1 : -1;
	for (int node = 0; node < play_nodes(v->p) && length_of(path) <= v->c->faults; node++)
		if (node != self && !contains(path, node))
			lead += lead_of_attack(v, self, extend(path, node)) > 0 ? 1 : -1;
	return lead;
}

/* The first valid order with this value that reached the node in time; 0: none. */
static uint64_t find_accepted(const struct evidence *v, int node, bool attack)
{
	for (int path = 1; path < PATHS; path++)
		if (v->told[node][path].seq && v->told[node][path].attack == attack)
			return v->told[node][path].seq;
	return 0;
}

static bool misses_order(const struct evidence *v, int node)
{
	int root = extend(0, v->c->commander);
	bool misses = !v->told[node][root].seq;
	for (int other = 0; v->c->faults > 0 && other < play_nodes(v->p); other++)
		misses |= other != node && other != v->c->commander && !v->told[node][extend(root, other)].seq;
	return misses;
}

/* Why a decision does not follow from the orders that the node received. */
struct deviation {
	int rule; /* 0: it follows, or the facts fit several rules */
	struct finding_claim claim;
	const char *hint; /* or NULL */
};

static struct deviation oral_deviation(const struct evidence *v, int node, bool attack)
{
	int lead = lead_of_attack(v, node, extend(0, v->c->commander));
	int rule = v->c->faults > 1 ? RULE_RECURSIVE_MAJORITY : RULE_MAJORITY;
	if ((lead > 0) == attack)
		return (struct deviation){ 0 };
	/* A storm sends so many invalid orders that one proves nothing. */
	if (v->invalid[node][attack] && !v->late[node][attack] && !play_test(v->p)->storms)
		return (struct deviation){ RULE_INVALID_ORDERS, CLAIM(v->invalid[node][attack], "got an invalid order"),
			"is an order with another sender's path ignored? The last node of the path must be the message's `src`" };
	if (v->invalid[node][attack] || v->late[node][attack])
		return (struct deviation){ 0, CLAIM(v->invalid[node][attack] ? v->invalid[node][attack] : v->late[node][attack],
			v->invalid[node][attack] ? "got an invalid order" : "got a late order") };
	if (attack && v->c->faults < 2 && misses_order(v, node))
		return (struct deviation){ .rule = RULE_DEFAULT,
			.hint = "an order never reached this node. Does a missing order or a tie count as retreat?" };
	if (lead == 0 && v->c->faults < 2)
		return (struct deviation){ .rule = RULE_TIES,
			.hint = "this node had as many values for attack as for retreat. Does a tie count as retreat?" };
	return (struct deviation){ .rule = rule };
}

static struct deviation signed_deviation(const struct evidence *v, int node, bool attack)
{
	uint64_t valid_attack = find_accepted(v, node, true), valid_retreat = find_accepted(v, node, false);
	uint64_t late = v->late[node][attack], invalid = v->invalid[node][attack];
	if (attack == (valid_attack && !valid_retreat))
		return (struct deviation){ 0 };
	if (attack && valid_retreat)
		return (struct deviation){ RULE_CHOICE, CLAIM(valid_retreat, "got a valid retreat"),
			"does a node accept both validly signed orders, and retreat unless it has exactly one?" };
	if (!late && !invalid)
		return (struct deviation){ RULE_CHOICE, CLAIM(valid_attack, "got only attack") };
	int rule = invalid ? RULE_VERIFICATION : RULE_ROUNDS;
	return (struct deviation){ late && invalid ? 0 : rule,
		CLAIM(invalid ? invalid : late, invalid ? "got an invalid order" : "got a late order") };
}

static struct deviation deviation_of(const struct evidence *v, int node)
{
	if (node == v->c->commander || !play_time_is_exact(v->p) || v->unclear)
		return (struct deviation){ 0 };
	return (v->c->sign ? signed_deviation : oral_deviation)(v, node, decided_attack(v->p, v->c, node));
}

/* --- interactive consistency --- */

/* Adds a question for each kind of order that a loyal node got in this campaign, and had to ignore. */
static const char *with_ignored_orders(const struct evidence *v, const char *hint)
{
	bool late = false, invalid = false;
	for (int node = 0; node < play_nodes(v->p); node++) {
		late |= is_loyal(v->p, node) && (v->late[node][false] || v->late[node][true]);
		invalid |= is_loyal(v->p, node) && (v->invalid[node][false] || v->invalid[node][true]);
	}
	return play_text(v->p, "%s%s%s%s", hint,
		late ? " Is a late order ignored, by the clock of its own campaign?" : "",
		invalid ? " Is an invalid order ignored, such as one with another sender's path?" : "",
		v->repeated ? " Does the first valid order for a path stay?" : "");
}

static const char *hint_for(const struct evidence *v, const char *usual)
{
	if (v->c->sign)
		return CHECK_SIGNED;
	return v->rounds > 0 && v->rounds <= v->c->faults ? TOO_FEW_ROUNDS : with_ignored_orders(v, usual);
}

static const char *say_traitors(struct play *p)
{
	struct buf b = BUF_EMPTY;
	lane_set_print(&b, play_lanes(p), play_traitors(p));
	const char *names = play_traitors(p) ? play_text(p, "%s", buf_cstr(&b)) : "none";
	buf_done(&b);
	return names;
}

[[noreturn]] static void fail_validity(const struct evidence *v, int node)
{
	const struct campaign *c = v->c;
	struct deviation why = deviation_of(v, node);
	FAIL_AS(v->p, &disobeyed, .at = { c->ops[c->commander]->call_seq, c->ops[node]->return_seq }, .n = { c->id },
		.text = { order_name(c->attack), order_name(!c->attack), say_traitors(v->p) },
		.hint = why.hint ? why.hint : hint_for(v, CHECK_ORAL), .lesson_rule = why.rule, .claims = { why.claim });
}

/* The verdict names last the node whose decision does not follow from its orders. */
[[noreturn]] static void fail_agreement(const struct evidence *v, int first, int second)
{
	struct deviation why = deviation_of(v, first);
	int wrong = why.rule || why.claim.says ? first : second, other = wrong == first ? second : first;
	bool attack = decided_attack(v->p, v->c, wrong);
	why = deviation_of(v, wrong);
	FAIL_AS(v->p, &divided, .at = { v->c->ops[other]->return_seq, v->c->ops[wrong]->return_seq }, .n = { v->c->id },
		.text = { order_name(!attack), order_name(attack), say_traitors(v->p) },
		.hint = why.hint ? why.hint : hint_for(v, CHECK_ORAL), .lesson_rule = why.rule, .claims = { why.claim });
}

static void need_consistency(const struct evidence *v)
{
	struct play *p = v->p;
	const struct campaign *c = v->c;
	int first = LANE_NONE;
	for (int node = 0; node < play_nodes(p); node++) {
		if (!is_loyal(p, node))
			continue;
		bool attack = decided_attack(p, c, node);
		first = first < 0 ? node : first;
		if (is_loyal(p, c->commander) && attack != c->attack)
			fail_validity(v, node);
		if (attack != decided_attack(p, c, first))
			fail_agreement(v, first, node);
	}
}

/* --- the rules of OM(m). A missing order counts as retreat, so a node may also relay retreat by silence --- */

/* The arrival of an oral order with this path and value at the node, before place `end`; 0 if there is none. */
static uint64_t find_arrival(const struct evidence *v, int node, int path, bool attack, uint64_t end)
{
	const struct trace *t = play_trace(v->p);
	for (uint64_t seq = 1; seq < end; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_SEND || e->dst != node || !slice_is(trace_type_name(t, e->type), "order"))
			continue;
		const json_t *body = play_json(v->p, e->text);
		const struct event *arrival = message_end(v->p, seq);
		bool value;
		if (json_get_int(body, "id", -1) == v->c->id && read_order(body, &value) && value == attack && arrival &&
			arrival->kind == EVENT_RECV && arrival->seq < end && read_path(v, e, json_get(body, "path")) == path)
			return arrival->seq;
	}
	return 0;
}

static int relay_rule(int path)
{
	return length_of(path) == 1 ? RULE_VALIDITY : length_of(path) == 2 ? RULE_RELAY : RULE_RECURSIVE_RELAY;
}

static struct finding_claim claim_relayed(struct play *p, const struct told *told, int sender, int node)
{
	const char *says = play_text(p, "sent %s %s", play_node_name(p, node),
		told->seq ? order_name(told->attack) : "nothing");
	if (!told->seq)
		return (struct finding_claim)CLAIM_NEVER(sender, says);
	const struct trace *t = play_trace(p);
	return (struct finding_claim)CLAIM_WRONG(trace_message(t, trace_at(t, told->seq)->msg)->seq, says);
}

/* The evidence includes the order that the sender had to relay, and one that it has relayed instead. */
[[noreturn]] static void fail_relay(const struct evidence *v, int path, int sender, int node, bool attack)
{
	struct play *p = v->p;
	int received = path / PATH_BASE;
	const struct told *told = &v->told[node][path];
	uint64_t kept = v->told[sender][received].seq;
	uint64_t ignored = received ? find_arrival(v, sender, received, told->attack, told->seq) : 0;
	FAIL_AS(p, !ignored ? &unfaithful : kept ? &relayed_repeat : &relayed_late,
		.at = { v->c->ops[sender]->call_seq, told->seq, kept, ignored }, .n = { v->c->id, length_of(path) },
		.text = { play_node_name(p, node), order_name(attack), say_path(p, path),
			told->seq ? order_name(told->attack) : "nothing" }, .hint = ignored ? NULL : hint_for(v, CHECK_RELAY),
		.lesson_rule = ignored ? 0 : relay_rule(path),
		.claims = { CLAIM_WRONG(ignored ? kept : 0, play_text(p, "got %s", order_name(attack))),
			claim_relayed(p, told, sender, node) });
}

static void need_relayed(const struct evidence *v, int path, int sender, bool attack)
{
	struct play *p = v->p;
	for (int node = 0; node < play_nodes(p); node++) {
		const struct told *told = &v->told[node][path];
		if (contains(path, node))
			continue;
		if (is_loyal(p, sender) && told->attack != attack)
			fail_relay(v, path, sender, node, attack);
		if (length_of(path) <= v->c->faults)
			need_relayed(v, extend(path, node), node, told->attack);
	}
}

/* The part of need_relayed that concerns orders which reach a node after its reply. It is checked before agreement,
 * because it names the node that is at fault. */
static void need_relays_after_reply(const struct evidence *v, int sender)
{
	struct play *p = v->p;
	uint64_t replied = v->c->ops[sender]->return_seq;
	for (int path = 1; replied && path < PATHS; path++) {
		const struct told *told = &v->told[sender][path];
		if (!told->attack || told->seq < replied || length_of(path) > v->c->faults)
			continue;
		int relayed = extend(path, sender);
		for (int node = 0; node < play_nodes(p); node++)
			if (!contains(relayed, node) && !v->told[node][relayed].attack)
				FAIL_AS(p, &stopped_early, .at = { replied, told->seq }, .n = { v->c->id, length_of(relayed) },
					.text = { say_path(p, relayed), play_node_name(p, node) }, .lesson_rule = relay_rule(relayed));
	}
}

[[noreturn]] static void fail_majority(const struct evidence *v, int node, int lead)
{
	const struct campaign *c = v->c;
	struct deviation why = deviation_of(v, node);
	int rule = c->faults > 1 ? RULE_RECURSIVE_MAJORITY : RULE_MAJORITY;
	FAIL_AS(v->p, &wrong_majority, .at = { c->ops[node]->return_seq }, .n = { c->id },
		.text = { order_name(lead > 0), order_name(lead <= 0) },
		.hint = why.hint ? why.hint : with_ignored_orders(v, CHECK_ORAL),
		.lesson_rule = why.rule ? why.rule : rule, .claims = { why.claim });
}

static void need_oral_rules(const struct evidence *v)
{
	const struct campaign *c = v->c;
	int root = extend(0, c->commander);
	need_relayed(v, root, c->commander, c->attack);
	for (int node = 0; node < play_nodes(v->p); node++) {
		int lead = lead_of_attack(v, node, root);
		if (node != c->commander && is_loyal(v->p, node) && decided_attack(v->p, c, node) != (lead > 0))
			fail_majority(v, node, lead);
	}
}

static bool has_exact_oral_orders(const struct evidence *v)
{
	return !v->c->sign && play_supports(v->p, EXACT_TIME, "the checks of each relay and majority") && !v->unclear;
}

void campaigns_check(struct play *p, const struct campaign *all, size_t n)
{
	struct evidence *judged = arena_zero(play_arena(p), n * sizeof *judged);
	size_t count = 0;
	for (const struct campaign *c = all; c < all + n; c++) {
		struct evidence *v = &judged[count];
		for (int node = 0; node < play_nodes(p); node++)
			if (is_loyal(p, node))
				decided_attack(p, c, node);
		*v = (struct evidence){ .p = p, .c = c };
		if (c->sign)
			need_signed(p, "signed_order");
		gather(v);
		count += play_time_is_exact(p) || !v->too_slow;
	}
	for (size_t i = 0; i < count; i++) {
		for (int node = 0; node < play_nodes(p) && has_exact_oral_orders(&judged[i]); node++)
			if (is_loyal(p, node))
				need_relays_after_reply(&judged[i], node);
		need_consistency(&judged[i]);
	}
	for (size_t i = 0; i < count; i++)
		if (has_exact_oral_orders(&judged[i]))
			need_oral_rules(&judged[i]);
	if (!count)
		play_too_slow(p, "loyal nodes missed the ends of their rounds, perhaps because the machine is busy; use sim");
}

void campaign_need_consistency(struct play *p, const struct campaign *c)
{
	struct evidence v = { .p = p, .c = c };
	gather(&v);
	if (play_time_is_exact(p) || !v.too_slow)
		need_consistency(&v);
}

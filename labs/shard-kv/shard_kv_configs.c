/* shard_kv_configs.c - the rules of shard-kv's controller.
 *
 * Each change returns the number of the configuration that it created, so the replies name the only possible order.
 * Linearizability then needs no search: each configuration must follow from the one before, and the numbers must
 * respect real time. */
#include "shard_kv.h"

#include "field.h"
#include "parts/raft_suspects.h"
#include "query.h"
#include "suspects.h"

#define GUIDE SOURCE_GUIDE ", part 1"
#define HINT_LOG "does this request go through the controller's log, and is it evaluated when the entry is applied?"
#define HINT_TWICE "was a retry executed again? The controller needs a session table, in its snapshots too"

void configs_begin(struct shard_world *w)
{
	w->config[0].groups = 1u << 1;
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		w->config[0].owner[shard] = 1;
}

static bool is_known(const struct shard_world *w, int64_t number)
{
	return number == 0 || w->config[number].reply;
}

static bool has_joined(const struct shard_config *c, int64_t group)
{
	return group > 0 && group < GROUPS_MAX && (c->groups >> group & 1);
}

static bool are_equal(const struct shard_config *a, const struct shard_config *b)
{
	return a->groups == b->groups && memcmp(a->owner, b->owner, sizeof a->owner) == 0;
}

/* "groups [1,2] and shards [1,1,1,1,2,2,2,2]" */
static const char *say_config(struct play *p, const struct shard_config *c)
{
	const char *groups = "", *owners = "";
	for (int group = 1; group < GROUPS_MAX; group++)
		if (has_joined(c, group))
			groups = play_text(p, "%s%s%d", groups, *groups ? "," : "", group);
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		owners = play_text(p, "%s%s%d", owners, shard ? "," : "", c->owner[shard]);
	return play_text(p, "groups [%s] and shards [%s]", groups, owners);
}

static const char *say_op(struct play *p, const struct admin_op *o)
{
	return play_text(p, "for %s, %s", play_quote(p, o->body), say_answer(p, o->reply));
}

struct finding_claim config_claim(struct play *p, const struct op *op, bool is_wrong)
{
	struct finding_claim claim = kv_claim(p, op);
	if (op->status == OP_OK)
		claim.says = play_text(p, "gave %s number %lld", op->f,
			(long long)json_get_int(play_answer(p, op), "number", -1));
	else if (op->status == OP_FAILED)
		claim.says = play_text(p, "gave %s error %d", op->f, op->code);
	claim.is_wrong = is_wrong;
	return claim;
}

int config_rule(struct play *p, int rule, const struct op *earlier, const struct op *reply)
{
	for (int node = 0; node < GROUP_SIZE; node++)
		if (last_event(p, EVENT_KILL, node, LANE_NONE, reply->return_seq) < earlier->return_seq)
			return rule;
	return RULE_DURABLE_CONFIGURATIONS;
}

static struct finding_subject config_subject(struct play *p, int64_t number)
{
	return (struct finding_subject)SUBJECT("configuration", play_text(p, "%lld", (long long)number), 0);
}

static const char *with_snapshot(struct play *p, const char *hint, const struct op *reply)
{
	return play_text(p, "%s%s", hint, raft_snapshot_hint(p, reply->node, reply->return_seq,
		"the list of configurations and the sessions"));
}

/* Another copy of the change was sent, and was not refused. */
static bool was_retried(struct play *p, const struct admin_op *o)
{
	FOR_OPS(copy, p, o->reply->f)
		if (o->kind != ADMIN_QUERY && copy != o->reply && copy->status != OP_FAILED &&
			fields_same(copy->request, o->reply->request, "session seq group shard"))
			return true;
	return false;
}

static const char *numbering_hint(struct play *p)
{
	for (const struct admin_op *o = shard_world(p)->admin; o; o = o->older)
		if (was_retried(p, o))
			return HINT_TWICE ".";
	return "does numbering begin with configuration 0, and advance only for a successful change?";
}

/* One incarnation of a node computes each configuration once, so it can differ from itself only by modifying it. */
static const char *disagreement_hint(struct play *p, const struct op *earlier, const struct op *reply)
{
	if (earlier->node == reply->node && !suspect_crash(p, lane_bit(reply->node), earlier->call_seq, reply->return_seq))
		return "one node gave both replies. Does a change copy the lists of the previous configuration?";
	return "this configuration was computed twice. Is rebalancing deterministic, without randomness or the order of a "
		"hash table?";
}

/* --- one reply --- */

static struct shard_config read_config(struct play *p, const struct op *reply)
{
	const json_t *groups = json_get(play_answer(p, reply), "groups"),
		*owners = json_get(play_answer(p, reply), "shards");
	struct shard_config c = { .reply = reply };
	bool valid = json_array_size(owners) == SHARD_COUNT;
	int64_t group = 0;
	for (size_t i = 0; valid && i < json_array_size(groups); i++) {
		valid = json_whole(json_array_get(groups, i), &group) && group > 0 && group < shard_world(p)->groups &&
			!has_joined(&c, group);
		c.groups |= valid ? 1u << group : 0;
	}
	for (size_t shard = 0; valid && shard < SHARD_COUNT; shard++) {
		valid = json_whole(json_array_get(owners, shard), &group) && has_joined(&c, group);
		c.owner[shard] = (int)group;
	}
	if (!valid)
		FAIL_OPS(p, OPS(reply), .rule = "correct replies: a configuration assigns every shard to a group",
			.kind = FINDING_SAFETY, .source = GUIDE,
			.expected = play_text(p, "`groups` lists distinct groups from 1 to %d, and `shards` has one of them for "
				"each of the %d shards", shard_world(p)->groups - 1, SHARD_COUNT),
			.seen = say_answer(p, reply),
			.hint = json_array_size(owners) != SHARD_COUNT ? "is `shards` a list with one entry for each shard?" :
				"does a group that leaves give up all of its shards?",
			.lesson_rule = RULE_IMMUTABLE);
	return c;
}

static void take_config(struct play *p, const struct admin_op *o)
{
	struct shard_world *w = shard_world(p);
	struct shard_config got = read_config(p, o->reply), *known = &w->config[o->number];
	if (o->asked != LATEST && o->asked != o->number)
		FAIL_OPS(p, OPS(o->reply), .rule = "correct replies: a query returns the requested configuration",
			.kind = FINDING_SAFETY, .source = GUIDE,
			.expected = play_text(p, "configuration %lld, or error 20 if it does not exist", (long long)o->asked),
			.seen = say_op(p, o), .hint = with_snapshot(p, "does the controller keep all earlier configurations, each "
				"at the position of its number?", o->reply),
			.lesson_rule = RULE_QUERIES, .subject = config_subject(p, o->asked),
			.claims = { config_claim(p, o->reply, true) });
	if (o->number == 0 && !known->reply && !are_equal(known, &got))
		FAIL_OPS(p, OPS(o->reply), .rule = "correct replies: group 1 begins with all shards", .source = GUIDE,
			.expected = play_text(p, "configuration 0 has %s", say_config(p, known)), .seen = say_op(p, o),
			.hint = w->changes ? "does a later change modify the lists of configuration 0 instead of copies?" :
				"how does your node create configuration 0?", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_QUERIES, .subject = config_subject(p, 0),
			.claims = { CLAIM_WRONG(o->reply->return_seq, "returned a different one") });
	if (known->reply && !are_equal(known, &got))
		FAIL_OPS(p, OPS(known->reply, o->reply), .rule = "agreement: a configuration never changes", .source = GUIDE,
			.expected = play_text(p, "configuration %lld is the same in every reply", (long long)o->number),
			.seen = play_text(p, "%s, but %s", say_answer(p, known->reply), say_answer(p, o->reply)),
			.kind = FINDING_SAFETY, .hint = with_snapshot(p, disagreement_hint(p, known->reply, o->reply), o->reply),
			.lesson_rule = RULE_IMMUTABLE, .subject = config_subject(p, o->number),
			.claims = { CLAIM(known->reply->return_seq, "returned it"),
				CLAIM_WRONG(o->reply->return_seq, "returned another one") });
	got.creator = known->creator;
	if (!known->reply)
		*known = got;
	w->latest = o->number > w->latest ? o->number : w->latest;
}

static void take_change(struct play *p, const struct admin_op *o)
{
	struct shard_config *c = &shard_world(p)->config[o->number];
	if (c->creator)
		FAIL_OPS(p, OPS(c->creator->reply, o->reply), .rule = "uniqueness: each change creates a new configuration",
			.kind = FINDING_SAFETY, .source = GUIDE, .expected = "different numbers for different changes",
			.seen = play_text(p, "%s; %s", say_op(p, c->creator), say_op(p, o)), .hint = HINT_LOG,
			.lesson_rule = RULE_CHANGES, .subject = config_subject(p, o->number),
			.claims = { config_claim(p, c->creator->reply, false), config_claim(p, o->reply, true) });
	c->creator = o;
}

void configs_take(struct play *p, struct admin_op *o)
{
	struct shard_world *w = shard_world(p);
	o->older = w->admin;
	w->admin = o;
	o->number = -1;
	if (o->reply->status != OP_OK)
		return;
	need_keys(p, o->reply);
	o->number = json_get_int(play_need_answer(p, o->reply), "number", -1);
	int least = o->kind != ADMIN_QUERY;
	if (o->number < least || o->number > w->changes)
		FAIL_OPS(p, OPS(o->reply), .rule = "correct replies: each change creates at most one configuration",
			.kind = FINDING_SAFETY, .source = GUIDE,
			.expected = play_text(p, "a number from %d to %lld, since %lld changes were requested", least,
				(long long)w->changes, (long long)w->changes),
			.seen = say_op(p, o),
			.hint = with_snapshot(p, numbering_hint(p), o->reply),
			.lesson_rule = RULE_CHANGES,
			.subject = config_subject(p, o->number), .claims = { config_claim(p, o->reply, true) });
	if (o->kind == ADMIN_QUERY)
		take_config(p, o);
	else
		take_change(p, o);
}

/* --- one change --- */

static bool is_allowed(const struct shard_world *w, const struct shard_config *c, const struct admin_op *o)
{
	if (o->kind == ADMIN_JOIN)
		return !has_joined(c, o->group) && o->group > 0 && o->group < w->groups;
	if (o->kind == ADMIN_LEAVE)
		return has_joined(c, o->group) && c->groups != 1u << o->group;
	return has_joined(c, o->group) && o->shard >= 0 && o->shard < SHARD_COUNT;
}

static int load_of(const struct shard_config *c, int group)
{
	int n = 0;
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		n += c->owner[shard] == group;
	return n;
}

/* Each remaining group keeps up to an even share, and as many as the remainder allows keep one more. */
static int fewest_moves(const struct shard_config *before, const struct shard_config *after)
{
	int groups = __builtin_popcount(after->groups), share = SHARD_COUNT / groups,
		spare = SHARD_COUNT % groups, kept = 0;
	for (int group = 1; group < GROUPS_MAX; group++) {
		int load = has_joined(after, group) ? load_of(before, group) : 0;
		kept += load <= share ? load : share + (spare-- > 0);
	}
	return SHARD_COUNT - kept;
}

[[noreturn]] static void fail_change(struct play *p, const struct admin_op *o, struct finding f)
{
	const struct shard_config *after = &shard_world(p)->config[o->number];
	f.source = GUIDE;
	f.seen = play_text(p, "configuration %lld has %s. After %s, configuration %lld has %s%s", (long long)o->number - 1,
		say_config(p, after - 1), play_quote(p, o->body), (long long)o->number, say_config(p, after),
		f.seen ? f.seen : "");
	f.subject = config_subject(p, o->number);
	finding_add_claim(&f, config_claim(p, o->reply, true));
	finding_add_claim(&f, (struct finding_claim)CLAIM(after->reply->return_seq, "returned it"));
	(play_fail_ops)(p, OPS(o->reply, after->reply), f);
}
#define fail_change(p, ...) fail_change(CHECK_HERE(p), __VA_ARGS__)

static void need_rebalanced(struct play *p, const struct admin_op *o)
{
	const struct shard_config *after = &shard_world(p)->config[o->number], *before = after - 1;
	int least = SHARD_COUNT, most = 0, moved = 0;
	for (int shard = 0; shard < SHARD_COUNT; shard++)
		moved += before->owner[shard] != after->owner[shard];
	for (int group = 1; group < GROUPS_MAX; group++) {
		int load = load_of(after, group);
		least = has_joined(after, group) && load < least ? load : least;
		most = load > most ? load : most;
	}
	if (most - least > 1)
		fail_change(p, o, (struct finding){ .rule = "load balance: shards are spread evenly", .kind = FINDING_COST,
			.expected = "after a join or leave, the groups' shard counts differ by at most 1",
			.hint = "does rebalancing continue until the fullest and the emptiest group are level?",
			.lesson_rule = RULE_BALANCE });
	if (moved > fewest_moves(before, after))
		fail_change(p, o, (struct finding){ .rule = "minimal rebalancing: a change moves as few shards as possible",
			.kind = FINDING_COST, .expected = play_text(p, "%d shards move", fewest_moves(before, after)),
			.seen = play_text(p, ", so %d moved", moved),
			.hint = "does rebalancing start from the previous assignment, "
				"and leave the larger shares where they are?",
			.lesson_rule = RULE_MINIMAL_MOVES });
}

static void need_successor(struct play *p, const struct admin_op *o)
{
	const struct shard_world *w = shard_world(p);
	const struct shard_config *after = &w->config[o->number];
	struct shard_config expected = after[-1];
	if (!is_allowed(w, &expected, o))
		fail_change(p, o, (struct finding){ .rule = "correct replies: an invalid change is refused",
			.kind = FINDING_SAFETY, .expected = "error 22, and no new configuration",
			.hint = "does the state machine check each condition in the guide's table when it applies the change?",
			.lesson_rule = RULE_REFUSALS });
	if (o->kind == ADMIN_MOVE)
		expected.owner[o->shard] = o->group;
	else
		expected.groups ^= 1u << o->group;
	if (o->kind == ADMIN_MOVE ? !are_equal(&expected, after) : expected.groups != after->groups)
		fail_change(p, o, (struct finding){ .rule = "correct replies: a configuration follows from the previous one",
			.kind = FINDING_SAFETY, .expected = o->kind == ADMIN_MOVE ? say_config(p, &expected) :
				play_text(p, "group %d is %s, and no other", o->group, o->kind == ADMIN_JOIN ? "added" : "removed"),
			.hint = "does the change start from a copy of the latest configuration, and is it deterministic? Only join "
				"and leave rebalance",
			.lesson_rule = RULE_CHANGES });
	if (o->kind != ADMIN_MOVE)
		need_rebalanced(p, o);
}

/* --- the order of operations --- */

/* Of the operations that ended before this one began, the one with the highest number; or NULL. */
static const struct admin_op *newest_before(const struct admin_op *o)
{
	const struct admin_op *newest = NULL;
	for (const struct admin_op *x = o->older; x; x = x->older)
		if (x->reply->return_seq < o->first->call_seq && x->number > (newest ? newest->number : 0))
			newest = x;
	return newest;
}

/* Whether a configuration that may have been the latest one during the operation refuses it. */
static bool may_be_refused(const struct shard_world *w, const struct admin_op *o, int64_t from)
{
	if (o->kind == ADMIN_QUERY)
		return o->asked > from || o->asked < LATEST;
	for (int64_t number = from; number <= w->changes; number++) {
		const struct admin_op *creator = w->config[number].creator;
		if (number > from && creator && creator->first->call_seq > o->reply->return_seq)
			break;
		if (!is_known(w, number) ? number <= w->latest : !is_allowed(w, &w->config[number], o))
			return true;
	}
	return false;
}

/* The node replied at once, and another one had given the newest result. */
static bool is_refused_alone(struct play *p, const struct admin_op *o, const struct admin_op *newest)
{
	bool is_immediate = trace_at(play_trace(p), o->reply->return_seq)->cause == o->reply->call_seq;
	return is_immediate && newest && newest->reply->node != o->reply->node;
}

/* For a request that was refused, although `newest` had made it valid. */
static const char *refusal_hint(struct play *p, const struct admin_op *o, const struct admin_op *newest)
{
	const struct op *reply = o->reply;
	if (is_refused_alone(p, o, newest))
		return play_text(p, "%s replied without contacting another node, and it was %s that had returned number %lld. "
			"A deposed or new leader can lack the latest configuration: " HINT_LOG, play_node_name(p, reply->node),
			play_node_name(p, newest->reply->node), (long long)newest->number);
	if (o->kind == ADMIN_QUERY)
		return with_snapshot(p, newest && o->asked != LATEST && o->asked < newest->number ?
			"a later configuration existed too. Does the controller keep all configurations?" : HINT_LOG, reply);
	return with_snapshot(p, was_retried(p, o) ? HINT_TWICE "." :
		"which of your conditions for error 22 did this change meet?", reply);
}

static void need_real_time(struct play *p, const struct admin_op *o, bool complete)
{
	const struct shard_world *w = shard_world(p);
	const struct admin_op *newest = newest_before(o);
	int64_t from = newest ? newest->number : 0;
	bool is_query = o->kind == ADMIN_QUERY;
	int refusal_rule = is_query ? RULE_QUERIES : RULE_REFUSALS;
	if (is_refused_alone(p, o, newest))
		refusal_rule = RULE_LINEARIZABLE_CONTROLLER;
	if (o->number < 0 && (is_query || complete) && !may_be_refused(w, o, from))
		FAIL_OPS(p, OPS(o->reply), .rule = "correct replies: a valid request is executed", .source = GUIDE,
			.expected = is_query ? play_text(p, "a configuration, since number %lld existed before the request",
				(long long)from) : play_text(p, "success, since configuration %lld has %s", (long long)from,
				say_config(p, &w->config[from])), .kind = FINDING_SAFETY,
			.seen = say_op(p, o), .hint = refusal_hint(p, o, newest),
			.lesson_rule = refusal_rule, .subject = config_subject(p, is_query ? o->asked : from),
			.claims = { config_claim(p, o->reply, true),
				newest ? config_claim(p, newest->reply, false) : (struct finding_claim){ 0 } });
	if (newest && o->number >= 0 && (is_query ? o->asked == LATEST && o->number < from : o->number <= from))
		FAIL_OPS(p, OPS(newest->reply, o->reply), .rule = "linearizability: the controller never goes back",
			.source = GUIDE, .expected = play_text(p, "a number of at least %lld", (long long)from + !is_query),
			.seen = play_text(p, "%s. Afterward, %s", say_op(p, newest), say_op(p, o)), .hint = HINT_LOG,
			.lesson_rule = config_rule(p, RULE_LINEARIZABLE_CONTROLLER, newest->reply, o->reply),
			.kind = FINDING_SAFETY, .subject = config_subject(p, from),
			.claims = { config_claim(p, newest->reply, false), config_claim(p, o->reply, true) });
}

void configs_judge(struct play *p, bool complete)
{
	const struct shard_world *w = shard_world(p);
	for (int64_t number = 1; number <= w->latest; number++) {
		const struct shard_config *c = &w->config[number];
		if (complete && !c->creator)
			FAIL_OPS(p, OPS(c->reply), .rule = "exactly-once semantics: a change takes effect once", .source = GUIDE,
				.expected = "each configuration's number is in the reply to the change that created it",
				.seen = play_text(p, "no change returned %lld, but %s", (long long)number, say_answer(p, c->reply)),
				.kind = FINDING_SAFETY, .hint = HINT_TWICE,
				.lesson_rule = RULE_ONE_EFFECT, .subject = config_subject(p, number),
				.claims = { config_claim(p, c->reply, true) });
		if (c->creator && c->reply && is_known(w, number - 1))
			need_successor(p, c->creator);
	}
	for (const struct admin_op *o = w->admin; o; o = complete ? o->older : NULL)
		need_real_time(p, o, complete);
}

/* raft_configurations.c - the rules of membership changes, checked on the trace at the end of every test.
 *
 * The configurations are those in the `members` of apply reports. If there are none, only replies are checked. */
#include "array.h"
#include "field.h"
#include "hint_conditions.h"
#include "kit.h"
#include "loops.h"
#include "query.h"
#include "raft_steps.h"
#include "wording.h"

static const struct wording
	two_configurations = { "State Machine Safety: all nodes apply the same configuration at an index", THESIS,
		"all nodes apply the same members at index {0}", "{a} applied {x} at {@a}, and {b} applied {y} at {@b}",
		"is an entry's list of members copied, sent and saved with it, and never changed afterwards?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_STATE_MACHINE_SAFETY, .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM('a', "applied {x}"), CLAIM_WRONG('b', "applied {y}") } },
	large_change = { "Membership: one change at a time", THESIS,
		"each configuration adds or removes one node, as a request asked that was not rejected",
		"the members were {x}. At {@a}, {a} applied entry {0} with the members {y}",
		"from which configuration did the leader compute this one? It must be the latest in its log or snapshot"
		IF_CRASH(", also after a restart") "{z}", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "applied {y}") } },
	wrong_members = { "Correct replies: reconfigure_ok lists the committed members", THESIS,
		"reconfigure_ok for {x} lists a committed configuration that has this change", "{b} replied {y}",
		"does {b} reply only when it applies its own entry? A change that is only in the log may still be overwritten, "
		"so a repeated request must wait for it too", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMPLETED_CHANGES, .subject = SUBJECT("request", "reconfigure", 'a'),
		.claims = { CLAIM_WRONG('b', "listed other members") } },
	concurrent_changes = { "Membership: one change at a time", THESIS,
		"a leader appends a change only after the previous one is committed",
		"{a} sent the change in entry {0} at {@a}. At {@b} it sent another in entry {1}, with leader_commit {2}",
		"does {a} check that the previous one is committed at the moment when it appends a change, even if it has "
		"accepted the request earlier?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ONE_CHANGE, .subject = SUBJECT("log index", "{1}", 0),
		.claims = { CLAIM('a', "sent a change at {0}"), CLAIM_WRONG('b', "sent another change at commit {2}") } },
	uncommitted_snapshot = { "Snapshot consistency: a snapshot has a committed configuration", THESIS,
		"a snapshot up to entry {0} has the members as of that entry, {x}", "{a} sent one with the members {y} at {@a}",
		"does {a} use the members as of that entry, not the latest in its log, both when it takes a snapshot and when "
		"it sends one? A follower cannot undo a change that came in a snapshot", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_SNAPSHOT_CONSISTENCY, .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent {y}") } },
	wrong_majority = { "Quorum: a leader needs votes from a majority", THESIS,
		"votes from more than half of {x}, the latest members in the log of {a}, which ends at entry {1}",
		"{a} became leader of term {0} at {@a} with the votes of {y}",
		"does {a} use the latest configuration in its log, also after it has truncated its log, and after it has "
		"installed a snapshot?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_MAJORITIES, .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('b', "applied {x}"), CLAIM_WRONG('a', "leads without a majority") } },
	outsider_stands = { "Membership: only members start elections", THESIS,
		"{a} starts no election, since the members that it has applied are {x}, and no client has asked to add it",
		"it became a candidate in term {0} at {@a}",
		"when its election timer fires, does {a} check that it is a member?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ONLY_MEMBERS, .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sought votes as a non-member") } },
	removed_stands = { "Removed nodes: a node that knows of its removal starts no election", THESIS,
		"{a} starts no election, since it has applied its removal, and no client has asked to add it. The members "
		"are {x}",
		"it became a candidate in term {0} at {@a}",
		"when its election timer fires, does {a} check that it is a member, or that its removal is uncommitted?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_REMOVED_NODES, .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sought votes after its removal") } };

struct configuration {
	int64_t index;
	lane_set members;
	uint64_t seq; /* of the first report; 0 for the initial one */
};

struct configurations {
	struct configuration *at; /* in log order; in the run's arena */
	size_t n, cap;
	int64_t applied;          /* the highest index that any node has reported */
	lane_set known[NODES_MAX]; /* what each node has applied since it started */
	struct { int64_t term; struct configuration entry; } sent[NODES_MAX]; /* the last change that each leader created */
};

static lane_set named_in(struct play *p, const struct op *op, const char *field)
{
	struct slice name = op_is(op, "reconfigure") ? report_text(p, op->request, field) : SLICE_NONE;
	if (!name.s)
		return 0;
	int node = lane_find(play_lanes(p), name);
	return lane_is_node(play_lanes(p), node) ? lane_bit(node) : 0;
}

/* The nodes in `field` of the requests before a place in the trace. */
static lane_set requested(struct play *p, const char *field, uint64_t before, bool with_rejected)
{
	const struct history *h = play_history(p);
	lane_set nodes = 0;
	FOR_HISTORY_OPS(op, h)
		if (op->call_seq && op->call_seq < before && (with_rejected || op->status != OP_FAILED))
			nodes |= named_in(p, op, field);
	return nodes;
}

static void append(struct configurations *all, struct play *p, struct configuration c)
{
	ARENA_APPEND(play_arena(p), all->at, all->n, all->cap, c);
}

static void need_single_change(struct play *p, lane_set old, const struct configuration *c)
{
	lane_set changed = old ^ c->members;
	if (changed &&
		(lane_set_count(changed) > 1 || !(changed & requested(p, old & changed ? "remove" : "add", c->seq, false))))
		FAIL_AS(p, &large_change, .at = { c->seq }, .n = { c->index },
			.text = { say_nodes(p, old), say_nodes(p, c->members), lane_set_count(changed) > 1 ? "" :
				". If the request got error 11 or 14, why was it still committed?" });
}

static void take_entry(struct configurations *all, struct play *p, const struct event *e)
{
	struct slice list = field_value(e->text, "members");
	int64_t index = report_number(e->text, "index");
	all->applied = index > all->applied ? index : all->applied;
	if (!list.n || list.s[0] != '[' || field_is_true(e->text, "snapshot") ||
		raft_is_initial_entry(&raft_world(p)->raft, index))
		return;
	const struct configuration c = { index, raft_names(p, play_json(p, list)), e->seq };
	if (!c.members)
		return;
	all->known[e->src] = c.members;
	for (const struct configuration *old = all->at; old < all->at + all->n; old++)
		if (old->index == c.index && old->members != c.members)
			FAIL_AS(p, &two_configurations, .at = { old->seq, c.seq }, .n = { c.index },
				.text = { say_nodes(p, old->members), say_nodes(p, c.members) });
	if (c.index <= all->at[all->n - 1].index)
		return;
	need_single_change(p, all->at[all->n - 1].members, &c);
	append(all, p, c);
}

static lane_set members_at(const struct configurations *all, int64_t index)
{
	size_t i = all->n - 1;
	while (i > 0 && all->at[i].index > index)
		i--;
	return all->at[i].members;
}

/* For messages with the lesson's names and fields. An entry that repeats the members is no change. */
static void take_append(struct configurations *all, struct play *p, const struct event *e)
{
	struct slice entries = field_value(e->text, "entries"), entry;
	if (!entries.n || entries.s[0] != '[')
		return;
	int64_t term = report_number(e->text, "term"), commit = report_number(e->text, "leader_commit");
	int64_t index = report_number(e->text, "prev_log_index");
	struct configuration *last = &all->sent[e->src].entry;
	for (size_t pos = 0; commit >= 0 && index >= 0 && json_item_next(entries, &pos, &entry);) {
		struct slice members = entry.s[0] == '{' ? field_value(entry, "members") : SLICE_NONE;
		const struct configuration c = { ++index, members.s ? raft_names(p, play_json(p, members)) : 0, e->seq };
		bool follows = all->sent[e->src].term == term;
		if (!c.members || field_int_or(entry, "term", -2) != term ||
			(follows && c.index <= last->index) || c.members == (follows ? last->members : members_at(all, commit)))
			continue;
		if (follows && commit < last->index)
			FAIL_AS(p, &concurrent_changes, .at = { last->seq, c.seq }, .n = { last->index, c.index, commit });
		all->sent[e->src].term = term;
		*last = c;
	}
}

/* Likewise. A later configuration does no harm if it is committed. Its apply report may follow in the same handler. */
static void take_snapshot(const struct configurations *all, struct play *p, const struct event *e)
{
	const json_t *body = play_json(p, e->text);
	int64_t index = json_get_int(body, "last_included_index", INT64_MAX);
	lane_set members = raft_names(p, json_get(body, "members"));
	if (!members || all->n == 1 || index < 1 || index > all->applied || members == members_at(all, index))
		return;
	for (size_t i = 0; i < all->n; i++)
		if (all->at[i].index > index && all->at[i].members == members)
			return;
	const struct trace *t = play_trace(p);
	for (uint64_t seq = e->seq; seq <= trace_count(t) && trace_at(t, seq)->t_ns == e->t_ns; seq++)
		if (trace_at(t, seq)->kind == EVENT_APPLY)
			return;
	if (!play_supports(p, EXACT_TIME, "the check of a snapshot's members"))
		return;
	FAIL_AS(p, &uncommitted_snapshot, .at = { e->seq }, .n = { index },
		.text = { say_nodes(p, members_at(all, index)), say_nodes(p, members) });
}

static void take_state(const struct configurations *all, struct play *p, const struct event *e)
{
	if (!(all->known[e->src] & lane_bit(e->src)) && slice_is(report_text(p, e->text, "role"), "candidate") &&
		!(requested(p, "add", e->seq, true) & lane_bit(e->src)))
		FAIL_AS(p, all->at[0].members & lane_bit(e->src) ? &removed_stands : &outsider_stands, .at = { e->seq },
			.n = { report_number(e->text, "term") }, .text = { say_nodes(p, all->known[e->src]) });
}

static void need_right_reply(const struct configurations *all, struct play *p, const struct op *op)
{
	lane_set added = named_in(p, op, "add"), removed = named_in(p, op, "remove");
	if (op->status != OP_OK || !(added | removed))
		return;
	lane_set members = raft_names(p, json_get(play_answer(p, op), "members"));
	bool committed = all->n == 1;
	for (size_t i = 0; i < all->n; i++)
		committed |= all->at[i].members == members;
	if (!committed || (added & ~members) || (removed & members))
		FAIL_AS(p, &wrong_members, .at = { op->call_seq, op->return_seq },
			.text = { play_quote(p, op->request), play_quote(p, op->answer) });
}

static bool is_majority(lane_set nodes, lane_set members)
{
	return 2 * lane_set_count(nodes & members) > lane_set_count(members);
}

/* What the node had applied since it started, when it became a candidate. */
static int64_t last_applied(struct play *p, const struct raft_leader *l)
{
	uint64_t stood = raft_proof_voted(&raft_world(p)->raft.proof, l->term, l->node, l->node);
	uint64_t applied = last_event(p, EVENT_APPLY, l->node, LANE_NONE, stood);
	if (applied <= last_event(p, EVENT_START, l->node, LANE_NONE, stood))
		return 0;
	return report_number(trace_at(play_trace(p), applied)->text, "index");
}

/* The online check allows every configuration that clients have asked for. In hindsight more is known: if the leader's
 * last entry was committed later, its log was a prefix of the applied one. One change that it had not applied may
 * be ignored, as in etcd, since consecutive majorities overlap. */
static void need_own_majority(const struct configurations *all, struct play *p, const struct raft_leader *l)
{
	const struct raft *r = &raft_world(p)->raft;
	struct slice report = trace_at(play_trace(p), l->seq)->text;
	int64_t last = report_number(report, "last_index");
	if (all->n == 1 || last < 1 || last > r->log.entries ||
		r->log.entry[last].term != report_number(report, "last_term"))
		return;
	lane_set voters = raft_proof_voters(&r->proof, p, l), members = members_at(all, last);
	size_t i = all->n - 1;
	while (i > 0 && (all->at[i].index > last || all->at[i].members == all->at[i - 1].members))
		i--;
	bool may_use_previous = i > 0 && last_applied(p, l) < all->at[i].index;
	if (!is_majority(voters, members) && !(may_use_previous && is_majority(voters, all->at[i - 1].members)))
		FAIL_AS(p, &wrong_majority, .at = { l->seq, all->at[i].seq }, .n = { l->term, last },
			.text = { say_nodes(p, members), say_nodes(p, voters) });
}

void raft_need_configurations(struct play *p)
{
	const struct trace *t = play_trace(p);
	const lane_set initial = raft_world(p)->raft.proof.config.set[0];
	struct configurations all = { 0 };
	if (raft_world(p)->raft.proof.config.n == 1)
		return;
	if (raft_world(p)->raft.log.has_foretold) /* a crash has swallowed apply reports, perhaps that of a change */
		return;
	append(&all, p, (struct configuration){ .members = initial });
	FOR_TRACE(e, t, 1) {
		if (e->kind == EVENT_START)
			all.known[e->src] = initial;
		else if (e->kind == EVENT_APPLY)
			take_entry(&all, p, e);
		else if (e->kind == EVENT_STATE)
			take_state(&all, p, e);
		else if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) && !raft_world(p)->raft.proof.foreign &&
			slice_is(trace_type_name(t, e->type), "append_entries"))
			take_append(&all, p, e);
		else if (e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) &&
			slice_is(trace_type_name(t, e->type), "install_snapshot"))
			take_snapshot(&all, p, e);
	}
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		need_right_reply(&all, p, history_at(play_history(p), i));
	for (const struct raft_leader *l = raft_world(p)->raft.leader; l; l = l->next)
		need_own_majority(&all, p, l);
}

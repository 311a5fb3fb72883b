/* shard_kv_owners.c - which group serves a shard: where clients send requests, and what the replies must show. */
#include "field.h"
#include "shard_kv.h"

#include "parts/raft_suspects.h"
#include "sort_order.h"
#include "wording.h"

#include <stdlib.h>

#define GUIDE SOURCE_GUIDE ", part 3"
#define HINT_HANDOFF "which configuration has each group reached, and does any still hold the shard? The old owner " \
	"must keep it" IF_CRASH(", in snapshots too,") " and resend it until the new owner has committed this very " \
	"transfer" IF_RETRY(". A duplicate needs an acknowledgement too") IF_LOSS(", and no step may time out")

enum {
	PER_CONFIG_MS = 1000, /* added to the time limit for each configuration, since a group may have to catch up */
	STALE_TRIES = 2,
	POLL_MS = 100
};

/* --- routing --- */

/* A third of the operations begin at an arbitrary group, as if their client had an old configuration. This does not
 * draw from a random stream, so that shrinking leaves the other operations as they are. */
static int group_to_ask(const struct shard_world *w, const struct kv_op *o)
{
	uint64_t hash = rng_derive((uint64_t)o->session, (uint64_t)o->seq);
	if (o->tries_n < STALE_TRIES && hash % 3 == 0)
		return 1 + (int)(hash / 3 % (uint64_t)(w->groups - 1));
	return owner_now(w, shard_of(o->key));
}

static int route(struct play *p, const struct kv_op *o, int node)
{
	int group = group_to_ask(shard_world(p), o), last = o->tries_n ? o->tries[o->tries_n - 1]->node : -1;
	int start = group_of(node) != group && last >= 0 && group_of(last) == group ? last + 1 : node;
	for (int i = 0; i < GROUP_SIZE; i++) {
		int member = GROUP_SIZE * group + (start + i) % GROUP_SIZE;
		if (o->nodes & lane_bit(member))
			return member;
	}
	return node;
}

/* --- hints for the verdicts of kv_judge --- */

/* "group 1 from configuration 0, group 2 from ...": the last few owners by the time of a request. */
static const char *say_owners(struct play *p, int shard, const struct op *request)
{
	const struct shard_world *w = shard_world(p);
	const char *text = "";
	for (int64_t number = w->latest, shown = 0; number >= 0; number--) {
		const struct admin_op *creator = w->config[number].creator;
		if (creator && request->return_seq && creator->first->call_seq > request->return_seq)
			continue;
		if (number > 0 && w->config[number].owner[shard] == w->config[number - 1].owner[shard])
			continue;
		if (shown++ == 5)
			return play_text(p, "..., %s", text);
		text = play_text(p, "group %d from configuration %lld%s%s", w->config[number].owner[shard], (long long)number,
			*text ? ", " : "", text);
	}
	return text;
}

static bool has_moved(struct play *p, int64_t key)
{
	const struct shard_world *w = shard_world(p);
	for (int64_t number = 1; number <= w->latest; number++)
		if (w->config[number].owner[shard_of(key)] != 1)
			return true;
	return false;
}

/* Another node of the group led before that write and again after it, without a restart. "": none did. */
static const char *former_leader_hint(struct play *p, const struct op *write)
{
	const struct raft *r = shard_world(p)->raft[group_of(write->node)];
	for (const struct raft_leader *again = r->leader; again; again = again->next) {
		if (again->node == write->node || again->seq < write->return_seq)
			continue;
		uint64_t start = last_event(p, EVENT_START, again->node, LANE_NONE, again->seq);
		for (const struct raft_leader *first = r->leader; first; first = first->next)
			if (first->node == again->node && first->seq > start && first->seq < write->call_seq)
				return play_text(p, " %s led that group before the write, and again from %s, without a restart. Did it "
					"send a copy of the shard that it had kept from an earlier handoff?",
					play_node_name(p, again->node), say_time(p, trace_at(play_trace(p), again->seq)->t_ns));
	}
	return "";
}

/* By the reports, another node had become the group's leader when this one replied. Without reports, false. */
static bool is_deposed(struct play *p, const struct op *answer)
{
	const struct raft_leader *latest = NULL;
	for (const struct raft_leader *l = shard_world(p)->raft[group_of(answer->node)]->leader; l; l = l->next)
		if (l->seq < answer->return_seq && (!latest || l->term > latest->term))
			latest = l;
	return latest && latest->node != answer->node;
}

/* Whether the key's shard has changed groups between the request at `since` and the reply. */
static bool has_moved_since(struct play *p, uint64_t since, const struct event *reply)
{
	const struct shard_world *w = shard_world(p);
	const struct event *request = trace_request(play_trace(p), reply);
	int64_t key = request ? field_int_or(request->text, "key", -1) : -1;
	for (int64_t number = 1; key >= 0 && number <= w->latest; number++) {
		const struct shard_config *c = &w->config[number];
		if (!c->creator || c->owner[shard_of(key)] == c[-1].owner[shard_of(key)] ||
			c->creator->first->call_seq > reply->seq)
			continue;
		if (c->creator->reply->return_seq > since ||
			group_of(trace_at(play_trace(p), since)->dst) != group_of(reply->src))
			return true;
	}
	return false;
}

/* The shard's owner has changed between the write and the answer. */
static bool has_changed_owner(struct play *p, const struct op *write, const struct op *answer)
{
	return group_of(write->node) != group_of(answer->node) ||
		has_moved_since(p, write->call_seq, trace_at(play_trace(p), answer->return_seq));
}

/* For an answer that lacks the write, in a shard that has moved at some time. */
static const char *why_lost(struct play *p, const struct op *write, const struct op *answer)
{
	int shard = shard_of(write->key), writer = group_of(write->node), reader = group_of(answer->node);
	if (is_deposed(p, answer))
		return play_text(p, "%s was not its group's latest leader. Did a follower or a deposed leader answer alone?",
			play_node_name(p, answer->node));
	if (!has_changed_owner(p, write, answer))
		return play_text(p, "group %d had received shard %d in a handoff, and has owned it since the write. Did it "
			"install a late or duplicate transfer after the write?", writer, shard);
	if (answer->code == ERROR_NO_KEY && write->value == 0)
		return play_text(p, "shard %d has moved since the write. Does a transfer keep a key that has the value 0, and "
			"does group %d wait for it before it serves?", shard, reader);
	if (answer->code == ERROR_NO_KEY)
		return play_text(p, "shard %d has moved since the write, and group %d had no value for the key. Did it serve "
			"before the data arrived? That must be checked when a request is applied", shard, reader);
	return play_text(p, "shard %d has moved since group %d acknowledged the write. Which transfer did group %d "
		"install, and was it built after the write?%s", shard, writer, reader, former_leader_hint(p, write));
}

/* The update whose value a read returned; or NULL. */
static const struct kv_op *source_of(struct play *p, const struct op *answer)
{
	const struct kv *kv = kv_of(p);
	const struct kv_op *read = NULL;
	for (size_t i = 0; i < kv->n; i++)
		if (kv->ops[i]->answered == answer && kv->ops[i]->f == LIN_READ)
			read = kv->ops[i];
	for (size_t i = 0; read && i < kv->n; i++)
		if (kv->ops[i]->f != LIN_READ && kv->ops[i]->key == read->key && kv->ops[i]->value == read->result)
			return kv->ops[i];
	return NULL;
}

/* A copy of the update that the answer shows arrived after the newer write was sent. kv_repeat's copies are not in
 * the history, so this searches the trace. NULL: none did. */
static const char *resent_hint(struct play *p, const struct op *answer, const struct op *write)
{
	const struct trace *t = play_trace(p);
	const struct kv_op *old = source_of(p, answer);
	if (!old || !old->answered || old->answered->return_seq > write->call_seq)
		return NULL;
	const struct slice request = old->answered->request;
	for (uint64_t seq = write->call_seq; seq < answer->return_seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_CALL)
			continue;
		if (fields_same(e->text, request, "session seq"))
			return play_text(p, "%s (session s%lld, seq %lld) was sent again at %s. Was that copy executed? Snapshots "
				"and transfers must keep the highest seq of every session, whatever its last operation was.",
				kv_name(p, old), (long long)old->session, (long long)old->seq, say_time(p, e->t_ns));
	}
	return NULL;
}

static const char *why_old(struct play *p, const struct op *answer, const struct op *write, bool)
{
	const char *resent = resent_hint(p, answer, write);
	const char *moved = has_moved(p, write->key) ? why_lost(p, write, answer) : NULL;
	return !moved ? resent : play_text(p, "%s%s%s", resent ? resent : "", resent ? " If it was not: " : "", moved);
}

/* A shard that a change between these places of the trace gave to the group; -1: none. */
static int shard_gained(const struct shard_world *w, int group, uint64_t from, uint64_t until)
{
	for (const struct shard_config *c = w->config + 1; c <= w->config + w->latest; c++) {
		if (!c->creator || c->creator->reply->return_seq < from || c->creator->first->call_seq > until)
			continue;
		for (int shard = 0; shard < SHARD_COUNT; shard++)
			if (c->owner[shard] == group && c[-1].owner[shard] != group)
				return shard;
	}
	return -1;
}

/* NULL if no change between the copies of the request concerned its shard or its group. */
static const char *why_twice(struct play *p, const struct kv_op *o)
{
	const struct op *last = o->tries[o->tries_n - 1];
	if (last->return_seq && has_moved_since(p, kv_call(o), trace_at(play_trace(p), last->return_seq)))
		return play_text(p, "shard %d changed its owner between the copies of this request. Does the session table "
			"move with the shard?", shard_of(o->key));
	int shard = shard_gained(shard_world(p), group_of(last->node), kv_call(o), last->call_seq);
	return shard < 0 ? NULL : play_text(p, "group %d gained shard %d between the copies of this request. When it "
		"installs a shard, does it keep the highest seq of each session?", group_of(last->node), shard);
}

static const char *why_stalled(struct play *p, const struct kv_op *o)
{
	int group = owner_now(shard_world(p), shard_of(o->key)), leader = raft_leader(shard_world(p)->raft[group], p);
	if (leader >= 0 && shard_world(p)->latest == 0)
		return play_text(p, "%s leads group %d, which has owned shard %d from the start. Does it commit the request, "
			"and reply to the waiting client when it applies it?", play_node_name(p, leader), group, shard_of(o->key));
	const char *handoff = has_moved(p, o->key) ? " If the shard has not arrived: " HINT_HANDOFF : "";
	if (leader >= 0)
		return play_text(p, "%s leads group %d, which owns shard %d. Does it keep serving this shard while it waits "
			"for the controller or for another group?%s", play_node_name(p, leader), group, shard_of(o->key), handoff);
	return play_text(p, "group %d owns shard %d, and none of its nodes reports that it leads. Does its Raft count only "
		"its own three nodes?%s", group, shard_of(o->key), handoff);
}

static const char *tell(struct play *p, int node)
{
	return raft_story(p, shard_world(p)->raft[group_of(node)], node);
}

static int narrower_rule(struct play *p, const char *property, uint64_t since, const struct event *wrong)
{
	bool is_about_sessions = strcmp(property, PROPERTY_EXACTLY_ONCE) == 0 || strcmp(property, PROPERTY_SAME_REPLY) == 0;
	if (wrong->kind != EVENT_REPLY || strcmp(property, PROPERTY_DEFINITE_ERRORS) == 0)
		return 0;
	if (group_of(wrong->src) == 0)
		return is_about_sessions ? RULE_ONE_EFFECT : 0;
	if (!has_moved_since(p, since, wrong))
		return 0;
	return is_about_sessions ? RULE_SESSIONS_FOLLOW : RULE_DATA_FOLLOWS;
}

void owners_begin(struct kv *kv)
{
	kv->route = route;
	kv->narrower_rule = narrower_rule;
	kv->tell = tell;
	kv->why_old = why_old;
	kv->why_twice = why_twice;
	kv->why_stalled = why_stalled;
	kv->cas_hint = "does the group check ownership, and compare `from`, when it applies the entry? A request that is "
		"executed after its shard was sent is lost";
}

/* --- one owner at a time --- */

struct execution {
	const struct op *request;
	int64_t config; /* the earliest configuration under which its group can have served it */
};

/* The request that executed an operation, if that is certain. A retry may get its reply from a session table, which
 * does not make a group the owner. */
static const struct op *execution_of(const struct kv_op *o)
{
	for (size_t i = 0; i < o->tries_n; i++) {
		const struct op *r = o->tries[i];
		if (r->status != OP_FAILED || r->code == ERROR_NO_KEY || r->code == ERROR_PRECONDITION)
			return r->status == OP_OK || r->status == OP_FAILED ? r : NULL;
	}
	return NULL;
}

/* The first configuration from `from` on that gives the shard to the group and was requested in time; -1: none. */
static int64_t config_for(const struct shard_world *w, const struct op *r, int64_t from)
{
	for (int64_t number = from; number <= w->latest; number++) {
		const struct shard_config *c = &w->config[number];
		if (c->creator && c->creator->first->call_seq > r->return_seq)
			break;
		if (c->owner[shard_of(r->key)] == group_of(r->node))
			return number;
	}
	return -1;
}

static const char *say_execution(struct play *p, const struct op *r)
{
	return play_text(p, "group %d served a %s of key %lld that was sent at %s (%s)", group_of(r->node), r->f,
		(long long)r->key, say_time(p, r->call_ns), say_answer(p, r));
}

[[noreturn]] static void fail_owner(struct play *p, const struct op *r, const struct execution *before)
{
	int shard = shard_of(r->key), group = group_of(r->node);
	if (!before || config_for(shard_world(p), r, 0) < 0)
		FAIL_OPS(p, OPS(r), .rule = "single ownership: only the owner serves a shard", .kind = FINDING_SAFETY,
			.source = SOURCE_GUIDE ", part 2",
			.expected = play_text(p, "error 11, since no configuration had assigned shard %d to group %d",
				shard, group),
			.seen = say_execution(p, r),
			.hint = "does the group check that it owns shard `key mod 8`? "
				"It must not forward requests to other groups",
			.lesson_rule = RULE_ONLY_THE_OWNER, .subject = SUBJECT("shard", play_text(p, "%d", shard), r->call_seq),
			.claims = { CLAIM_WRONG(r->return_seq, play_text(p, "served it for group %d", group)) });
	int other = group_of(before->request->node);
	FAIL_OPS(p, OPS(before->request, r), .rule = "single ownership: a shard never has two owners", .source = GUIDE,
		.expected = play_text(p, "group %d stops serving shard %d before group %d begins. Its owners are %s",
			group, shard,
			other, say_owners(p, shard, r)), .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s. Afterward, %s", say_execution(p, before->request), say_execution(p, r)),
		.hint = play_text(p, "does group %d freeze the shard in its log before it sends it, and check that when it "
			"applies a request? Does group %d wait for the data before it serves?%s", group, other,
			strcmp(r->f, "read") == 0 && is_deposed(p, r) ? " Did a deposed leader answer the read alone?" : ""),
		.lesson_rule = RULE_SINGLE_OWNERSHIP, .subject = SUBJECT("shard", play_text(p, "%d", shard), 0),
		.claims = { CLAIM(before->request->return_seq, play_text(p, "served it for group %d", other)),
			CLAIM_WRONG(r->return_seq, play_text(p, "served it for group %d", group)) });
}

/* Gives each execution, in the order of the replies, the earliest configuration that is possible after the executions
 * that preceded it. If this finds none, no other choice would. */
static void need_owners_in_order(struct play *p, struct execution *s, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct op *r = s[i].request;
		const struct execution *before = NULL;
		for (size_t k = 0; k < i; k++)
			if (shard_of(s[k].request->key) == shard_of(r->key) && s[k].request->return_seq < r->call_seq &&
			    (!before || s[k].config >= before->config))
				before = &s[k];
		s[i].config = config_for(shard_world(p), r, before ? before->config : 0);
		if (s[i].config < 0)
			fail_owner(p, r, before);
	}
}

DEFINE_ORDER(by_reply, struct execution, .request->return_seq)

void need_single_owner(struct play *p)
{
	const struct kv *kv = kv_of(p);
	struct execution *s = arena_zero(play_arena(p), (kv->n + 1) * sizeof *s);
	size_t n = 0;
	for (size_t i = 0; i < kv->n; i++) {
		s[n].request = execution_of(kv->ops[i]);
		n += s[n].request != NULL;
	}
	qsort(s, n, sizeof *s, by_reply);
	need_owners_in_order(p, s, n);
}

/* --- every shard reaches its owner --- */

/* A data group's leader has regained its office without a restart, after another node had it. "": none has. */
static const char *reelection_hint(struct play *p)
{
	const struct shard_world *w = shard_world(p);
	for (int group = 1; group < w->groups; group++) {
		const struct raft *r = w->raft[group];
		int node = raft_leader(r, p);
		for (const struct raft_leader *own = r->leader; node >= 0 && own; own = own->next) {
			if (own->node != node || own->seq < r->node[node].start_seq)
				continue;
			for (const struct raft_leader *other = r->leader; other; other = other->next)
				if (other->node != node && other->term > own->term)
					return play_text(p, ". %s leads again, after %s had replaced it in term %lld. Does it log a step "
						"of the handoff again if its first entry was overwritten?", play_node_name(p, node),
						play_node_name(p, other->node), (long long)other->term);
		}
	}
	return "";
}

[[noreturn]] static void fail_handoff(struct play *p, const struct kv_op *o, int64_t limit_ms)
{
	const struct shard_world *w = shard_world(p);
	int shard = shard_of(o->key), group = owner_now(w, shard), first = GROUP_SIZE * group;
	FAIL_OPS(p, OPS(o->tries[0], o->tries[o->tries_n - 1]), .rule = "liveness: the owner of a shard serves it",
		.kind = FINDING_LIVENESS, .source = GUIDE,
		.expected = play_text(p, "group %d serves shard %d within %lld s. Its owners are %s", group, shard,
			(long long)limit_ms / 1000, say_owners(p, shard, o->tries[0])),
		.seen = play_text(p, "%s took %s. Final state: %s", kv_name(p, o), kv_story(p, o),
			say_states(p, lane_bit(first) | lane_bit(first + 1) | lane_bit(first + 2), tell)),
		.hint = !has_moved(p, o->key) ? why_stalled(p, o) : play_text(p, HINT_HANDOFF "%s", reelection_hint(p)),
		.property = "handoff progress", .subject = SUBJECT("shard", play_text(p, "%d", shard), kv_call(o)),
		.claims = { kv_wrong_claim(p, o->tries[o->tries_n - 1]) });
}

void need_handoffs(struct play *p, int keys)
{
	const struct shard_world *w = shard_world(p);
	struct kv_client *c = kv_client_new(p, kv_of(p), 0);
	int64_t limit_ms = KV_GIVE_UP_MS + PER_CONFIG_MS * w->latest;
	for (int key = 0; key < keys; key++) {
		lane_set owner = group_nodes(owner_now(w, shard_of(key)));
		c->nodes = owner & scene_here(p) ? owner & scene_here(p) : owner;
		struct kv_op *o = kv_read(p, c, key);
		o->give_up_ns = play_now(p) + limit_ms * NS_PER_MS;
		const struct op *last = kv_of(p)->answered;
		o->next = last && (c->nodes & lane_bit(last->node)) ? last->node : -1;
		kv_finish(p, c, o);
		if (o->status != OP_OK)
			fail_handoff(p, o, limit_ms);
	}
}

/* --- the old owner deletes its copy --- */

/* What is wrong with a node's list of keys; NULL: nothing. */
static const char *flaw_of(struct play *p, const struct op *listed)
{
	const struct shard_world *w = shard_world(p);
	const struct kv *kv = kv_of(p);
	const json_t *keys = json_get(play_answer(p, listed), "keys");
	unsigned has = 0;
	if (!keys)
		return "that is no list of keys";
	for (size_t i = 0; i < json_array_size(keys); i++) {
		int64_t key;
		if (!json_whole(json_array_get(keys, i), &key) || key < 0 || key >= KV_KEYS_MAX)
			return "it lists a key that no client wrote";
		if (owner_now(w, shard_of(key)) != group_of(listed->node))
			return play_text(p, "key %lld belongs to group %d", (long long)key, owner_now(w, shard_of(key)));
		has |= 1u << key;
	}
	for (size_t i = 0; i < kv->n; i++) {
		const struct kv_op *o = kv->ops[i];
		if (o->f == LIN_WRITE && o->status == OP_OK && owner_now(w, shard_of(o->key)) == group_of(listed->node) &&
		    !(has >> o->key & 1))
			return play_text(p, "key %lld is missing", (long long)o->key);
	}
	return NULL;
}

/* Another node of the group whose list is right; or -1. */
static int correct_peer(struct play *p, int node)
{
	for (int peer = GROUP_SIZE * group_of(node); group_of(peer) == group_of(node); peer++)
		if (peer != node && !flaw_of(p, play_ask(p, peer, "{\"type\":\"keys\"}")))
			return peer;
	return -1;
}

static const char *cleanup_hint(struct play *p, const struct op *listed)
{
	int node = listed->node, peer = correct_peer(p, node);
	const char *snapshot = raft_snapshot_hint(p, node, listed->return_seq, "the set of shards");
	if (peer < 0)
		return play_text(p, "does the old owner delete a shard once it is acknowledged, in a log entry that all "
			"replicas apply? Does `keys` list every shard that is left? No node of the group lists the right keys.%s",
			snapshot);
	uint64_t kill = last_event(p, EVENT_KILL, node, LANE_NONE, listed->call_seq);
	return play_text(p, "%s lists the right keys, so %s lags behind its group or has diverged. Is each step of a "
		"handoff a log entry that all replicas apply? Does loading a snapshot replace all shards, and delete those "
		"that it lacks?%s%s",
		play_node_name(p, peer), play_node_name(p, node), !kill ? "" : play_text(p, " %s crashed at %s.",
			play_node_name(p, node), say_time(p, trace_at(play_trace(p), kill)->t_ns)), snapshot);
}

void need_cleanup(struct play *p)
{
	const struct shard_world *w = shard_world(p);
	int64_t limit_ms = KV_GIVE_UP_MS + PER_CONFIG_MS * w->latest, deadline_ns = play_now(p) + limit_ms * NS_PER_MS;
	for (int node = GROUP_SIZE; node < play_nodes(p);) {
		const struct op *listed = play_ask(p, node, "{\"type\":\"keys\"}");
		if (listed->code == ERROR_NOT_SUPPORTED && listed->status == OP_FAILED)
			play_need_answer(p, listed);
		const char *flaw = flaw_of(p, listed);
		if (!flaw)
			node++;
		else if (play_now(p) < deadline_ns)
			play_for(p, POLL_MS);
		else
			FAIL_OPS(p, OPS(listed), .rule = "garbage collection: a node stores only its group's shards",
				.kind = FINDING_LIVENESS, .source = SOURCE_GUIDE ", part 4",
				.expected = play_text(p, "within %lld s, %s lists exactly the keys of group %d",
					(long long)limit_ms / 1000,
					play_node_name(p, node), group_of(node)),
				.seen = play_text(p, "%s, but %s", say_answer(p, listed), flaw),
				.hint = cleanup_hint(p, listed),
				.lesson_rule = RULE_GARBAGE_COLLECTION, .subject = SUBJECT("node", play_node_name(p, node), 0),
				.claims = { CLAIM_WRONG(listed->return_seq ? listed->return_seq : listed->call_seq,
					"listed other keys") });
	}
}

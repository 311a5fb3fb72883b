/* raft_proof.c - what must stand behind a report: votes behind a leader, copies behind an entry that is applied.
 *
 * Votes are reported (`vote`, `term`), and in the paper's words they can be seen travel too: a `request_vote_ok` with
 * `vote_granted`. Copies are seen in the paper's words only: an `append_entries_ok` with `success` confirms what the
 * `append_entries` carried. Who uses other words is judged by reports alone. */
#include "judge/lab/query.h"
#include "trace/field.h"
#include "raft.h"

#include "judge/lab/calls.h"
#include "judge/lab/need_field.h"
#include "judge/lab/wording.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "judge/play/past.h"
#include "judge/play/scene.h"
#include "judge/play/situation.h"
#include "trace/canon.h"
#include "raft_diagnoses.h"

enum word { WORD_NEW, WORD_OTHER, WORD_NEUTRAL, WORD_VOTE, WORD_VOTE_OK, WORD_APPEND, WORD_APPEND_OK,
	WORD_SNAPSHOT };

/* What can confirm no entry is neutral. */
static const struct { const char *type; enum word word; } dictionary[] = {
	{ "request_vote", WORD_VOTE }, { "request_vote_ok", WORD_VOTE_OK },
	{ "append_entries", WORD_APPEND }, { "append_entries_ok", WORD_APPEND_OK },
	{ "install_snapshot", WORD_SNAPSHOT }, { "install_snapshot_ok", WORD_NEUTRAL }, { "error", WORD_NEUTRAL },
	{ "propose", WORD_NEUTRAL }, { "propose_ok", WORD_NEUTRAL }, { "reconfigure", WORD_NEUTRAL },
	{ "reconfigure_ok", WORD_NEUTRAL }, { "pre_vote", WORD_NEUTRAL }, { "pre_vote_ok", WORD_NEUTRAL },
};

static enum word word_of(struct play *p, struct raft_proof *proof, const struct event *e)
{
	uint8_t *word = &proof->word[e->type];
	for (size_t i = 0; i < ARRAY_LEN(dictionary) && *word == WORD_NEW; i++)
		if (slice_is(trace_type_name(play_trace(p), e->type), dictionary[i].type))
			*word = (uint8_t)dictionary[i].word;
	if (*word == WORD_NEW)
		*word = WORD_OTHER;
	return *word;
}

static const char *type_name(struct play *p, const struct event *e)
{
	return play_quote(p, trace_type_name(play_trace(p), e->type));
}

static const char *say_unread(struct play *p, const struct event *e, const char *key, const char *type)
{
	int64_t number;
	if (field_int(trace_body(play_trace(p), e), key, &number) == FIELD_READ)
		return play_text(p, "`%s` has %lld in the field `%s`", type_name(p, e), (long long)number, key);
	return play_text(p, "`%s` lacks %s in the field `%s`", type_name(p, e), type, key);
}

static void note_unread(struct play *p, const char **reason, const struct event *e, const char *key, const char *type)
{
	if (!*reason)
		*reason = say_unread(p, e, key, type);
}

/* From now on, the messages give only an upper bound on the entries that a follower has. */
static void note_inexact(struct raft_proof *proof, const char *why)
{
	proof->foreign = true;
	proof->unread_for_logs = proof->unread_for_logs ? proof->unread_for_logs : why;
}

/* From now on, they do not even give that. */
static void stop_counting(struct raft_proof *proof, const char *why)
{
	note_inexact(proof, why);
	proof->unseen_copies = why;
}

/* Entries need a list, an object, or a string that is more than a node's name. */
static bool has_room_for_entries(struct play *p, const struct event *e)
{
	const char *key;
	json_t *value, *body = (json_t *)(uintptr_t)play_json(p, trace_body(play_trace(p), e));
	json_object_foreach(body, key, value) {
		bool is_text = json_string_length(value) && strcmp(key, "type") != 0 && !field_is_message_id(slice_of(key)) &&
			lane_find(play_lanes(p), slice_of(json_string_value(value))) < 0;
		if (is_text || json_array_size(value) || json_object_size(value))
			return true;
	}
	return false;
}

/* --- members --- */

/* More than half of the members, as they may be by what was asked for. */
static bool is_majority(const struct raft_configs *c, lane_set set)
{
	for (size_t i = 0; i < c->n; i++)
		if (2 * lane_set_count(set & c->set[i]) > lane_set_count(c->set[i]))
			return true;
	return c->n == ARRAY_LEN(c->set); /* too many to tell */
}

bool raft_proof_is_majority(const struct raft_proof *proof, lane_set set)
{
	return is_majority(&proof->config, set);
}

static bool has_config(const struct raft_configs *c, lane_set members)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->set[i] == members)
			return true;
	return false;
}

static void add_config(struct raft_configs *c, lane_set members)
{
	if (members && !has_config(c, members) && c->n < ARRAY_LEN(c->set))
		c->set[c->n++] = members;
}

static void change_configs(struct raft_configs *c, lane_set node, bool adds)
{
	for (size_t i = 0, n = c->n; i < n; i++)
		add_config(c, adds ? c->set[i] | node : c->set[i] & ~node);
}

void raft_proof_begin(struct raft_proof *proof, struct play *p, lane_set members)
{
	size_t nodes = (size_t)play_nodes(p);
	*proof = (struct raft_proof){ .copy = arena_zero(play_arena(p), nodes * nodes * sizeof *proof->copy) };
	add_config(&proof->config, members);
	add_config(&proof->present, members);
}

static void count_copies(struct raft_proof *, struct play *, int leader, const struct raft_copy *);

/* proof->changes if there is none. */
static size_t find_change(const struct raft_proof *proof, int client, int64_t id)
{
	size_t i = 0;
	while (i < proof->changes && (proof->change[i].client != client || proof->change[i].msg_id != id))
		i++;
	return i;
}

/* A client asks for a change: from now on the members may be others. */
void raft_proof_reconfigure(struct raft_proof *proof, struct play *p, const struct event *e)
{
	if (!slice_is(trace_type_name(play_trace(p), e->type), "reconfigure"))
		return;
	struct slice add = report_text(p, e->text, "add"), name = add.s ? add : report_text(p, e->text, "remove");
	int node = name.s ? lane_find(play_lanes(p), name) : LANE_UNKNOWN;
	if (!lane_is_node(play_lanes(p), node))
		return;
	change_configs(&proof->config, lane_bit(node), add.s != NULL);
	change_configs(&proof->present, lane_bit(node), add.s != NULL);
	for (int i = 0; i < play_nodes(p) * play_nodes(p); i++) /* the copies so far may be a majority of the new members */
		count_copies(proof, p, i / play_nodes(p), &proof->copy[i]);
	int64_t id = trace_request_id(play_trace(p), e);
	if (find_change(proof, e->src, id) < proof->changes || proof->changes == ARRAY_LEN(proof->change))
		return;
	proof->change[proof->changes].client = e->src;
	proof->change[proof->changes++].msg_id = id;
}

static lane_set members_in(struct play *p, struct slice answer)
{
	const json_t *list = json_object_get(play_json(p, answer), "members");
	lane_set members = 0;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *name = json_string_value(json_array_get(list, i));
		int node = name ? lane_find(play_lanes(p), slice_of(name)) : LANE_UNKNOWN;
		members |= lane_is_node(play_lanes(p), node) ? lane_bit(node) : 0;
	}
	return members;
}

/* A change is committed. Leaders of later terms have it in their logs, so what the members were before counts for them
 * no more, unless another change may be under way.
 *
 * Replies to overlapping requests can come in any order: a lagging node acknowledges its old entry when it applies it.
 * So any of them may have the latest configuration. A reply only ever narrows what the members can be. */
void raft_proof_reconfigured(struct raft_proof *proof, struct play *p, const struct event *e, int64_t top_term)
{
	size_t i = find_change(proof, e->dst, trace_request_id(play_trace(p), e));
	int64_t code = report_number(e->text, "code");
	bool done = slice_is(trace_type_name(play_trace(p), e->type), "reconfigure_ok");
	if (i == proof->changes || proof->changes == ARRAY_LEN(proof->change) || !(done || proto_error_definite(code)))
		return;
	proof->change[i] = proof->change[--proof->changes];
	lane_set members = done ? members_in(p, e->text) : 0;
	add_config(&proof->acknowledged, members);
	if (proof->changes)
		return;
	/* A deposed leader may acknowledge a request that changes nothing. */
	if (top_term >= 0 && has_config(&proof->present, members)) {
		proof->present = proof->acknowledged;
		proof->settled = top_term;
	}
	proof->acknowledged.n = 0;
}

/* --- votes --- */

/* The vote of a node for that candidate; LANE_NONE: the one that it has reported. */
static struct raft_vote *vote_find(const struct raft_proof *proof, int64_t term, int voter, int candidate)
{
	for (struct raft_vote *v = proof->votes; v; v = v->next)
		if (v->term == term && v->voter == voter && (candidate == LANE_NONE ? v->seq != 0 : v->candidate == candidate))
			return v;
	return NULL;
}

uint64_t raft_proof_voted(const struct raft_proof *proof, int64_t term, int voter, int candidate)
{
	const struct raft_vote *v = vote_find(proof, term, voter, candidate);
	return v ? v->seq : 0;
}

static struct raft_vote *vote_at(struct raft_proof *proof, struct play *p, int64_t term, int voter, int candidate)
{
	struct raft_vote *v = vote_find(proof, term, voter, candidate);
	if (v)
		return v;
	v = arena_zero(play_arena(p), sizeof *v);
	*v = (struct raft_vote){ .next = proof->votes, .term = term, .voter = voter, .candidate = candidate };
	return proof->votes = v;
}

void raft_proof_vote(struct raft_proof *proof, struct play *p, const struct event *e, int64_t term, int candidate)
{
	struct raft_vote *v = vote_at(proof, p, term, e->src, candidate);
	v->seq = v->seq ? v->seq : e->seq;
}

/* A pre-vote may have the type request_vote too, and differ only in a field of the learner's own. */
enum own_fields { OWN_FIELDS_NONE, OWN_FIELDS_ZERO, OWN_FIELDS_SET };

static enum own_fields own_fields_of(struct slice body)
{
	static const char *const keys[] = { "type", "term", "candidate_id", "last_log_index", "last_log_term" };
	enum own_fields found = OWN_FIELDS_NONE;
	struct slice key, value;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		char room[32];
		bool is_known = slice_is(value, "false") || slice_is(value, "null") || field_is_message_id(key);
		key = json_key(key, room, sizeof room);
		for (size_t i = 0; i < ARRAY_LEN(keys); i++)
			is_known |= slice_is(key, keys[i]);
		if (is_known)
			continue;
		if (!json_same(value, SLICE("0")) && !json_same(value, SLICE("\"\"")) && !json_same(value, SLICE("[]")))
			return OWN_FIELDS_SET;
		found = OWN_FIELDS_ZERO;
	}
	return found;
}

/* The election's first request had a field set. So a zero is no unused field, but marks a pre-vote. It may also
 * do so if a crash has cost that request. */
static bool marks_elections(struct play *p, const struct event *stood, int64_t term)
{
	FOR_EVENTS(e, p, stood->cause, EVENT_SEND, "request_vote")
		if (e->src == stood->src && report_number(e->text, "term") == term)
			return own_fields_of(e->text) == OWN_FIELDS_SET || field_is(stood->text, "role", "follower") ||
				last_event(p, EVENT_START, e->src, LANE_NONE, e->seq) > stood->seq;
	return false;
}

/* If the request has such fields, its sender's report of its own vote tells that the election is real. */
static bool asks_for_vote(const struct raft_proof *proof, struct play *p, const struct event *request, int64_t term)
{
	if (report_number(request->text, "term") != term)
		return false;
	enum own_fields fields = proof->has_no_pre_votes ? OWN_FIELDS_NONE : own_fields_of(request->text);
	uint64_t stood = raft_proof_voted(proof, term, request->src, request->src);
	if (fields == OWN_FIELDS_NONE || (fields == OWN_FIELDS_ZERO && stood && stood < request->seq &&
		!marks_elections(p, trace_at(play_trace(p), stood), term)))
		return true;
	return stood && play_steps_are_exact(p) && trace_at(play_trace(p), stood)->cause == request->cause &&
		!field_is(trace_at(play_trace(p), stood)->text, "role", "follower");
}

/* The request of a reply without an id: the last one, if it is the only one that the node has not answered. */
static const struct event *only_open_request(const struct play *p, const struct event *reply, const char *type)
{
	const struct trace *t = play_trace(p);
	const struct event *only = NULL;
	uint64_t seq = reply->seq;
	while (seq > 1 && trace_at(t, seq - 1)->t_ns >= reply->t_ns - raft_report_delay_ms(p) * NS_PER_MS)
		seq--;
	for (int open = 0; seq < reply->seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RESUME && e->src == reply->src)
			return NULL; /* an older one may be open */
		if (e->kind == EVENT_START && e->src == reply->src)
			open = 0;
		if (e->kind == EVENT_RECV && e->src == reply->dst && e->dst == reply->src && event_is(p, e, type))
			only = open++ ? NULL : trace_message(t, e->msg);
		if (e->kind == EVENT_SEND && e->src == reply->src && e->dst == reply->dst && e->type == reply->type) {
			open -= open > 0;
			only = NULL;
		}
	}
	return only;
}

bool raft_is_answer_to(const struct play *p, const struct event *answer, const struct event *asked)
{
	const struct trace *t = play_trace(p);
	if (asked->src != answer->dst)
		return false;
	return trace_request(t, answer) ? trace_answers(t, answer, asked) : play_steps_are_exact(p);
}

/* In lockstep, that is the message that its node was given last. Otherwise that one may still wait to be read. */
const struct event *raft_request_of(const struct play *p, const struct event *reply, const char *type)
{
	const struct trace *t = play_trace(p);
	const struct event *request = trace_request(t, reply);
	if (play_steps_are_exact(p)) {
		const struct event *last = reply->cause ? trace_message(t, trace_at(t, reply->cause)->msg) : NULL;
		request = last && raft_is_answer_to(p, reply, last) ? last : NULL;
	} else if (!request) {
		request = only_open_request(p, reply, type);
	}
	if (!request || !event_is(p, request, type))
		return NULL;
	return request->src == reply->dst && request->dst == reply->src ? request : NULL;
}

/* The term that a request_vote_ok is about. Many handlers fill in the reply's term before they adopt the new one, so
 * the request's term is used wherever the request cannot be a pre-vote. */
static int64_t term_of_vote(const struct raft_proof *proof, const struct play *p, const struct event *reply)
{
	const struct event *asked = proof->has_no_pre_votes ? raft_request_of(p, reply, "request_vote") : NULL;
	return report_number(asked ? asked->text : reply->text, "term");
}

/* Counts when the request asks for a vote in that term. */
static void take_vote_ok(struct raft_proof *proof, struct play *p, const struct event *e, struct raft_vote **given)
{
	const struct event *asked = raft_request_of(p, e, "request_vote");
	int64_t term = term_of_vote(proof, p, e);
	bool is_granted = false;
	if (field_bool(e->text, "vote_granted", &is_granted) != FIELD_READ)
		note_unread(p, &proof->unread_for_elections, e, "vote_granted", "true or false");
	else if (is_granted && term < 0)
		note_unread(p, &proof->unread_for_elections, e, "term", "an integer");
	if (!is_granted || term < 0)
		return;
	if (!asked || !asks_for_vote(proof, p, asked, term)) {
		proof->has_unclear_vote |= !play_steps_are_exact(p);
		return;
	}
	proof->has_granted = true;
	struct raft_vote *v = vote_at(proof, p, term, e->src, e->dst);
	if (v->granted)
		return; /* it was asked again */
	v->granted = e->seq;
	v->untold = *given;
	*given = v;
}

/* Without lockstep: the node got the leader's request_vote, and a message can have come back before the election. */
static bool may_have_answered(struct play *p, const struct raft_leader *l, int node)
{
	bool was_asked = false;
	FOR_EVENTS(e, p, 0, EVENT_RECV, "request_vote") {
		if (e->src != l->node || report_number(trace_body(play_trace(p), e), "term") != l->term)
			continue;
		if (e->dst == node)
			return was_known(p, e->seq, l->seq, PAST_POSSIBLE);
		was_asked = true;
	}
	return !was_asked || node == l->node;
}

/* Word of the vote can have come to the leader before its election. */
static bool vote_arrived(struct play *p, const struct raft_vote *v, const struct raft_leader *l)
{
	const struct event *report = trace_at(play_trace(p), v->seq);
	if (!play_steps_are_exact(p))
		return may_have_answered(p, l, v->voter);
	return was_known(p, report->cause ? report->cause : v->seq, l->seq, PAST_POSSIBLE);
}

static const struct wording
	no_majority = { "Quorum: a leader needs votes from a majority", PAPER "5.2",
		"{a} receives votes from more than half of all members before it becomes leader of term {0}",
		"{a} became leader at {@a} with {y}{1} of {2} votes: {x}",
		"check the replies that {a} had received by {@a}. Does it count only granted votes from the current term, once "
		"per voter?", .kind = FINDING_SAFETY,
		.property = "election safety", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "leads with {y}{1} of {2} votes") } },
	two_votes = { "Election Safety: one vote per term", PAPER "5.2",
		"after voting for {x} in term {0}, {a} votes for no other candidate in that term",
		"{a} reported a vote for {x} at {@a}, then granted its vote to {y} in the same term at {@b}",
		"before granting a vote, does {a} check whether it has already voted in this term?", .kind = FINDING_SAFETY,
		.property = "one vote per term", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM('a', "voted for {x}"), CLAIM('c', "restarted"), CLAIM_WRONG('b', "voted for {y}") } },
	untold_vote = { "Reporting: every granted vote is reported", SOURCE_GUIDE ", Reports",
		"{a} reports \"vote\":\"{x}\" for term {0} in the handler that grants the vote",
		"{a} granted its vote to {x} in term {0} at {@a}, but reported no vote in that term",
		"does {a} record and report its vote? It needs the record to reject other candidates in the same term",
		.kind = FINDING_OTHER, .property = "reporting", .subject = SUBJECT("term", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "voted without a report") } },
	old_by_count = { "Commit rule: count replicas only for entries of the current term", PAPER "5.4.2, Figure 8",
		"entry {0} (term {1}) is applied only after a majority stores a later entry from term {2}, the term of leader "
		"{x}",
		"{a} applied it at {@a}. A majority had acknowledged entry {0} to {x}, but no entry from term {2}",
		"does {x} check an entry's term before committing it? Figure 8 shows how another leader could still overwrite "
		"entry {0}", .kind = FINDING_SAFETY,
		.property = "commit rule", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "applied it") } },
	no_copies = { "Commit rule: a majority stores an entry before it is applied", PAPER "5.3",
		"an entry is applied only after more than half of all members store it, counting the leader and the followers "
			"that acknowledged it",
		"{a} applied entry {0} at {@a}, when a majority had acknowledged the log only up to index {1}",
		"check the append_entries_ok replies that the leader had by {@a}: how many nodes had acknowledged entry {0}, "
			"and what advanced the commit index?", .kind = FINDING_SAFETY,
		.property = "commit rule", .subject = SUBJECT("log index", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "applied it") } };

/* A node's reported vote in the leader's term. Without lockstep an election is judged after a delay, so this leaves
 * out a vote that was reported during that delay and cannot have counted. */
static const struct raft_vote *vote_at_election(const struct raft_proof *proof, struct play *p,
	const struct raft_leader *l, int voter)
{
	const struct raft_vote *v = vote_find(proof, l->term, voter, LANE_NONE);
	return v && (v->seq <= l->seq || (v->candidate == l->node && vote_arrived(p, v, l))) ? v : NULL;
}

/* "n1 voted for itself, n2 voted for n1 (not yet received by n1); no other vote had been reported" */
static const char *votes_text(struct play *p, const struct raft_proof *proof, const struct raft_leader *l)
{
	const char *text = "", *leader = play_node_name(p, l->node);
	int voters = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_vote *v = vote_at_election(proof, p, l, i);
		if (!v)
			continue;
		bool unheard = v->candidate == l->node && !vote_arrived(p, v, l);
		text = play_text(p, "%s%s%s voted for %s%s", text, voters++ ? ", " : "", play_node_name(p, i),
			v->candidate == i ? "itself" : play_node_name(p, v->candidate),
			unheard ? play_text(p, " (not yet received by %s)", leader) : "");
	}
	if (!voters)
		return "no vote had been reported";
	return voters < play_nodes(p) ? play_text(p, "%s; no other vote had been reported", text) : text;
}

/* Where votes need not be reported, a node may have voted unless it has received nothing since the election began. */
static bool may_have_voted(const struct raft_proof *proof, struct play *p, const struct raft_leader *l, int node)
{
	uint64_t stood = raft_proof_voted(proof, l->term, l->node, l->node);
	uint64_t began = stood ? trace_at(play_trace(p), stood)->cause : 0;
	lane_set all = lanes_all_nodes(play_lanes(p));
	if (!play_steps_are_exact(p))
		return may_have_answered(p, l, node);
	if (!began)
		return true;
	const struct event *request = message_since(p, began, EVENT_SEND, "request_vote", lane_bit(l->node), all);
	return !request || request->cause != began || message_since(p, began, EVENT_RECV, NULL, all, lane_bit(node));
}

lane_set raft_proof_voters(const struct raft_proof *proof, struct play *p, const struct raft_leader *l)
{
	lane_set voters = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_vote *v = vote_find(proof, l->term, i, LANE_NONE);
		if (v && v->candidate == l->node && vote_arrived(p, v, l))
			voters |= lane_bit(i);
	}
	return voters;
}

/* The reported votes of the term, and the reply that the leader counted last. */
static void claim_votes(const struct raft_proof *proof, struct play *p, const struct raft_leader *l, struct facts *f)
{
	const struct trace *t = play_trace(p);
	uint64_t handler = trace_at(t, l->seq)->cause;
	const struct event *last = handler ? trace_at(t, handler) : NULL;
	const struct event *reply = last && last->kind == EVENT_RECV ? trace_message(t, last->msg) : NULL;
	size_t n = 0;
	while (n < FINDING_CLAIMS_MAX && f->claims[n].says)
		n++;
	bool is_plain = n > 0 && reply && field_is_true(reply->text, "vote_granted"); /* another claim shows this vote */
	int64_t term = reply && event_is(p, reply, "request_vote_ok") ? term_of_vote(proof, p, reply) : -1;
	if (!is_plain && n < FINDING_CLAIMS_MAX && term >= 0)
		f->claims[n++] = (struct finding_claim)CLAIM(reply->seq, play_text(p, "replied %s for term %lld",
			field_is_true(reply->text, "vote_granted") ? "yes" : "no", (long long)term));
	for (int i = 0; i < play_nodes(p) && n < FINDING_CLAIMS_MAX; i++) {
		const struct raft_vote *v = vote_at_election(proof, p, l, i);
		if (v)
			f->claims[n++] = (struct finding_claim)CLAIM(v->seq, play_text(p, "voted for %s",
				v->candidate == i ? "itself" : play_node_name(p, v->candidate)));
	}
}

/* The votes that the leader received in earlier terms since it started, if they would complete its majority. */
static void claim_earlier_votes(const struct raft_proof *proof, struct play *p, const struct raft_leader *l,
	const struct raft_configs *c, lane_set voters, struct facts *f)
{
	const struct trace *t = play_trace(p);
	struct finding_claim earlier[NODES_MAX];
	size_t found = 0, n = 0;
	for (uint64_t seq = l->seq; seq > 0 && !is_majority(c, voters); seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_START && e->src == l->node)
			break;
		if (e->kind != EVENT_RECV || e->dst != l->node || !event_is(p, e, "request_vote_ok") ||
			!lane_is_node(play_lanes(p), e->src) || (voters & lane_bit(e->src)))
			continue;
		const struct event *sent = trace_message(t, e->msg);
		int64_t term = term_of_vote(proof, p, sent);
		const struct raft_vote *v = term >= 0 && term < l->term ? vote_find(proof, term, e->src, l->node) : NULL;
		if (!v || !field_is_true(sent->text, "vote_granted")) /* a pre-vote is never reported */
			continue;
		voters |= lane_bit(e->src);
		earlier[found++] = (struct finding_claim)CLAIM(sent->seq, play_text(p, "replied yes for term %lld",
			(long long)term));
	}
	for (size_t i = 0; i < found && is_majority(c, voters) && n < FINDING_CLAIMS_MAX; i++)
		f->claims[n++] = earlier[i];
}

struct logged_members {
	lane_set members;
	int64_t index;
	uint64_t sent; /* the append_entries that shows them */
};

/* The latest configuration in a new leader's log, as far as messages show it. By Log Matching, it has every entry up to
 * its last index that the leader of its last entry's term has sent. */
static struct logged_members logged_members_of(struct play *p, const struct raft_leader *l)
{
	struct slice report = trace_at(play_trace(p), l->seq)->text, entry;
	struct logged_members found = {};
	FOR_EVENTS(e, p, 0, EVENT_SEND, "append_entries") {
		struct slice entries = field_value(e->text, "entries");
		int64_t index = report_number(e->text, "prev_log_index");
		if (report_number(e->text, "term") != report_number(report, "last_term") || !entries.n ||
			*entries.s != '[')
			continue;
		for (size_t pos = 0; index++ < report_number(report, "last_index") && json_item_next(entries, &pos, &entry);)
			if (index > found.index && members_in(p, entry))
				found = (struct logged_members){ members_in(p, entry), index, e->seq };
	}
	return found;
}

void raft_proof_elected(const struct raft_proof *proof, struct play *p, const struct raft_leader *l,
	enum raft_reports reports)
{
	raft_proof_elected_with(proof, p, l, reports == RAFT_ANY ? lanes_all_nodes(play_lanes(p)) : 0);
}

void raft_proof_elected_with(const struct raft_proof *proof, struct play *p, const struct raft_leader *l,
	lane_set may_not_report)
{
	lane_set reported = raft_proof_voters(proof, p, l), voters = reported;
	for (int i = 0; i < play_nodes(p); i++)
		if ((may_not_report & lane_bit(i)) && !vote_find(proof, l->term, i, LANE_NONE) &&
			may_have_voted(proof, p, l, i))
			voters |= lane_bit(i);
	const struct raft_configs *c = l->term > proof->settled ? &proof->present : &proof->config;
	bool changed = c->set[0] != proof->config.set[0];
	if (is_majority(c, voters))
		return;
	lane_set members = c->set[0];
	const char *which = "", *first = say_nodes(p, members);
	struct logged_members logged = logged_members_of(p, l);
	if (has_config(c, logged.members) && logged.members != members) {
		members = logged.members;
		which = play_text(p, ". In its log, the members are %s instead of %s", say_nodes(p, members), first);
	} else if (c->n > 1) {
		which = play_text(p, ". That is no majority of %s, with or without the changes that clients asked for", first);
	} else if (members != lanes_all_nodes(play_lanes(p))) {
		which = play_text(p, ". The members are %s", first);
	}
	struct facts f = { .at = { l->seq }, .property = changed ? "majorities" : "election safety",
		.text = { play_text(p, "%s%s", votes_text(p, proof, l), which), voters == reported ? "" : "at most " },
		.n = { l->term, lane_set_count(voters & members), lane_set_count(members) },
		.hint = changed ? "the membership has changed. Where did {a} take its members from? Does {a} use the latest "
			"configuration, even " IF_RESTART("after a restart and ") "from a snapshot?"
			: raft_unelected_hint(p, l) };
	if ((c->set[0] & ~members & lane_bit(l->node)) && 2 * (f.n[1] + 1) > f.n[2])
		f.hint = hint_diagnosis(p, logged.sent, l->seq, "{a} has appended its own removal. Does it count its own vote, "
			"although it is not a member of that configuration?");
	if (!changed)
		claim_earlier_votes(proof, p, l, c, voters, &f);
	claim_votes(proof, p, l, &f);
	play_fail_as(p, &no_majority, &f);
}

void raft_proof_given(const struct raft_proof *proof, struct play *p, const struct raft_vote *given,
	enum raft_reports reports)
{
	/* MIT's shim reports each vote itself, once the node is in that term. */
	static const char stays_behind[] = "{a} voted in term {0}, but its state report stayed in an earlier term. "
		"Does it adopt the candidate's term before it votes?";
	for (; given; given = given->untold) {
		const struct raft_vote *other = given->seq ? NULL : vote_find(proof, given->term, given->voter, LANE_NONE);
		const char *name = play_node_name(p, given->candidate);
		if (other) {
			uint64_t start = last_event(p, EVENT_START, given->voter, LANE_NONE, given->granted);
			uint64_t restart = start > other->seq ? if_blamed(p, start) : 0;
			FAIL_AS(p, &two_votes, .at = { other->seq, given->granted, restart }, .n = { given->term },
				.text = { play_node_name(p, other->candidate), name },
				.property = restart ? "persistent term and vote" : "one vote per term");
		}
		if (!given->seq && reports != RAFT_ANY)
			FAIL_AS(p, &untold_vote, .at = { given->granted }, .n = { given->term }, .text = { name },
				.hint = proof->has_no_pre_votes ? hint_diagnosis(p, given->granted, 0, stays_behind) : NULL);
	}
}

/* --- copies --- */

static struct raft_copy *copy_of(const struct raft_proof *proof, const struct play *p, int leader, int follower)
{
	return &proof->copy[leader * play_nodes(p) + follower];
}

int64_t raft_proof_accepted(const struct raft_proof *proof, const struct play *p, int follower, int64_t term)
{
	for (int i = 0; i < play_nodes(p); i++)
		if (copy_of(proof, p, i, follower)->term == term)
			return copy_of(proof, p, i, follower)->accepted;
	return 0;
}

/* Without a list of entries, any such field may stand for one: a no-op needs only its term. */
static bool append_has_own_field(struct slice body)
{
	static const char *const keys[] = { "type", "term", "leader_id", "prev_log_index", "prev_log_term",
		"leader_commit" };
	struct slice key, value;
	for (size_t pos = 0; json_member_next(body, &pos, &key, &value);) {
		bool is_known = field_is_message_id(key);
		for (size_t i = 0; i < ARRAY_LEN(keys); i++)
			is_known |= slice_is(key, keys[i]);
		if (!is_known)
			return true;
	}
	return false;
}

/* The last index that an append_entries can confirm; -1 if that is unknown. A heartbeat without a position confirms
 * nothing. Entries that follow index -1 may belong to a log that counts from 0. */
static int64_t reach_of(struct raft_proof *proof, struct play *p, const struct event *e)
{
	struct slice body = trace_body(play_trace(p), e), entries = json_member(body, "entries"), entry;
	int64_t before = report_number(body, "prev_log_index"), n = 0;
	bool is_list = entries.n && entries.s[0] == '[';
	if (!is_list && !slice_is(entries, "null") && append_has_own_field(body)) { /* null is Go's empty list */
		stop_counting(proof, say_unread(p, e, "entries", "a list"));
		return -1;
	}
	for (size_t pos = 0; is_list && json_item_next(entries, &pos, &entry);)
		n++;
	if (before >= 0)
		return before + n + proof->may_count_from_zero;
	if (n == 0)
		return 0;
	bool counts_from_one = proof->confirmed > 0 && !proof->may_count_from_zero; /* then -1 may stand for a snapshot */
	if (field_int_or(body, "prev_log_index", 0) != -1 || counts_from_one) {
		stop_counting(proof, say_unread(p, e, "prev_log_index", "an integer"));
		return -1;
	}
	proof->may_count_from_zero = true;
	note_inexact(proof, "`append_entries` has entries after `prev_log_index` -1, so its indexes may count from 0");
	return n;
}

static void take_append(struct raft_proof *proof, struct play *p, const struct event *e)
{
	int64_t term = report_number(trace_body(play_trace(p), e), "term");
	if (term < 0)
		note_unread(p, &proof->unread_for_elections, e, "term", "an integer");
	if (term < 0 && !proof->unseen_copies)
		stop_counting(proof, say_unread(p, e, "term", "an integer"));
	int64_t reach = proof->unseen_copies ? -1 : reach_of(proof, p, e);
	if (reach < 0)
		return;
	struct raft_copy *c = copy_of(proof, p, e->src, e->dst);
	if (term > c->term)
		*c = (struct raft_copy){ .term = term };
	if (term != c->term)
		return;
	c->carried = reach > c->carried ? reach : c->carried;
	c->unanswered++;
	c->msg = e->msg;
	proof->leader_term = term > proof->leader_term ? term : proof->leader_term;
	c->reach = reach;
}

/* A reply that cannot be read may be an acknowledgement. */
static bool is_rejection(struct slice reply)
{
	bool success;
	return field_bool(reply, "success", &success) == FIELD_READ && !success;
}

/* A follower says yes: to what it was given last, or, when that is not sure, to all that came. */
static void send_append_ok(struct raft_proof *proof, struct play *p, const struct event *e)
{
	const struct trace *t = play_trace(p);
	const struct event *told = e->cause ? trace_at(t, e->cause) : NULL;
	struct raft_copy *c = copy_of(proof, p, e->dst, e->src);
	c->unanswered -= c->unanswered > 0;
	if (is_rejection(e->text))
		return;
	bool is_read = field_is_true(e->text, "success");
	bool sure = is_read && told && told->msg && told->msg == c->msg && trace_answers(t, e, trace_message(t, c->msg));
	bool may_be_cumulative = c->reach == 0 && c->unanswered; /* a bare heartbeat's reply, after unanswered entries */
	int64_t index = sure && !may_be_cumulative ? c->reach : c->carried;
	if (index > c->accepted)
		c->accepted_seq = is_read && told && told->msg == c->msg && index == c->reach ? e->seq : 0;
	c->accepted = index > c->accepted ? index : c->accepted;
}

void raft_proof_log(struct raft_proof *proof, int node, int64_t term, int64_t last_index, int64_t last_term)
{
	if (last_index < 0 || last_term < 0 || last_term >= term)
		return;
	proof->own[node].term = term;
	proof->own[node].index = last_index + 1;
}

/* Who has the leader's entries up to an index, as far as it can know. */
static lane_set holders(const struct raft_proof *proof, const struct play *p, int leader, int64_t term, int64_t index)
{
	lane_set have = lane_bit(leader);
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_copy *c = copy_of(proof, p, leader, i);
		if (c->term == term && c->confirmed >= index)
			have |= lane_bit(i);
	}
	return have;
}

static void count_copies(struct raft_proof *proof, struct play *p, int leader, const struct raft_copy *c)
{
	int64_t own = proof->own[leader].term == c->term ? proof->own[leader].index : 0;
	for (int i = 0; i < play_nodes(p) && c->confirmed > proof->confirmed; i++) {
		int64_t index = copy_of(proof, p, leader, i)->confirmed;
		if (index <= proof->confirmed)
			continue;
		lane_set have = holders(proof, p, leader, c->term, index);
		if (!is_majority(&proof->config, have))
			continue;
		if (index >= own || (proof->allows_commit_by_all && have == lanes_all_nodes(play_lanes(p)))) {
			proof->confirmed = index;
		} else if (index > proof->counted.index) {
			proof->counted.index = index;
			proof->counted.term = c->term;
			proof->counted.leader = leader;
		}
	}
}

/* The leader has an answer. What counts is the most that it can mean. */
static void hear_append_ok(struct raft_proof *proof, struct play *p, const struct event *e)
{
	struct slice body = trace_body(play_trace(p), e);
	if (is_rejection(body))
		return;
	if (!field_is_true(body, "success") && !(proof->foreign && proof->unread_for_elections)) {
		note_inexact(proof, say_unread(p, e, "success", "true or false"));
		note_unread(p, &proof->unread_for_elections, e, "success", "true or false");
	}
	struct raft_copy *c = copy_of(proof, p, e->dst, e->src);
	c->confirmed = c->accepted;
	proof->spoken = true;
	count_copies(proof, p, e->dst, c);
}

/* No node has told it anything since it started. */
static bool has_heard_nobody(const struct play *p, int node, uint64_t seq)
{
	const struct trace *t = play_trace(p);
	for (; seq > 0; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_START && e->src == node)
			return true;
		if (e->kind == EVENT_RECV && e->dst == node && lane_is_node(play_lanes(p), e->src))
			return false;
	}
	return false;
}

/* Just before it applied an entry of that term, it had an answer that proves nothing. NULL: it had none. */
static const char *void_answer_hint(struct play *p, const struct event *applied, int64_t term)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = applied->seq; seq > 0 && trace_at(t, seq)->t_ns > applied->t_ns - 200 * NS_PER_MS; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind != EVENT_RECV || e->dst != applied->src || !slice_is(trace_type_name(t, e->type), "append_entries_ok"))
			continue;
		const struct event *request = trace_request(t, trace_message(t, e->msg)); /* a reply's own term may be unset */
		int64_t of = report_number(request ? request->text : trace_body(t, e), "term");
		if (of >= 0 && of < term && !is_rejection(trace_body(t, e)))
			return hint_diagnosis(p, seq, applied->seq, play_text(p,
				"{a} received a stale append_entries_ok from term %lld at %s. Does it ignore "
				"replies to requests from earlier terms?", (long long)of, say_time(p, e->t_ns)));
		if (seq == applied->cause && is_rejection(trace_body(t, e)))
			return hint_diagnosis(p, seq, applied->seq, "{a} applied the entry on receiving a rejection (success: "
				"false). A rejection may lower next_index, but must not change match_index");
	}
	return NULL;
}

void raft_proof_claim_copies(const struct raft_proof *proof, struct play *p, struct facts *f)
{
	size_t n = 0;
	for (int follower = 0; follower < play_nodes(p) && n < FINDING_CLAIMS_MAX; follower++) {
		const struct raft_copy *latest = NULL;
		for (int leader = 0; leader < play_nodes(p); leader++) {
			const struct raft_copy *c = copy_of(proof, p, leader, follower);
			latest = c->accepted_seq && (!latest || c->term > latest->term) ? c : latest;
		}
		if (latest)
			f->claims[n++] = (struct finding_claim)CLAIM(latest->accepted_seq, play_text(p,
				"acknowledged up to entry %lld in term %lld", (long long)latest->accepted, (long long)latest->term));
	}
}

/* The index has a majority only with what followers acknowledged to this node when it led before. NULL: not so. */
static const char *old_match_hint(const struct raft_proof *proof, struct play *p, int leader, int64_t index)
{
	int64_t term = 0;
	lane_set old = 0;
	for (int i = 0; i < play_nodes(p); i++)
		term = copy_of(proof, p, leader, i)->term > term ? copy_of(proof, p, leader, i)->term : term;
	for (int i = 0; i < play_nodes(p); i++) {
		const struct raft_copy *c = copy_of(proof, p, leader, i);
		old |= c->term < term && c->confirmed >= index ? lane_bit(i) : 0;
	}
	if (!old || !is_majority(&proof->config, old | holders(proof, p, leader, term, index)))
		return NULL;
	return play_text(p, "%s acknowledged index {0} to {a} only in an earlier term. Does {a} reset match_index when it "
		"is elected again?", say_nodes(p, old));
}

void raft_proof_applied(const struct raft_proof *proof, struct play *p, const struct event *e, int64_t index,
	int64_t term)
{
	bool alone = false; /* a leader without followers has its majority at once */
	for (int i = 0; i < play_nodes(p); i++)
		alone |= is_majority(&proof->config, lane_bit(i));
	if (!proof->spoken || proof->unseen_copies || alone || index <= proof->confirmed)
		return;
	const char *by_itself = has_heard_nobody(p, e->src, e->seq) ?
		"{a} had received nothing from a node since it started. Why did it treat entry {0} as committed? A saved entry "
		"may be uncommitted" : NULL;
	bool is_old = index <= proof->counted.index;
	struct facts f = { .at = { e->seq }, .n = { index, is_old ? term : proof->confirmed, proof->counted.term },
		.text = { play_node_name(p, proof->counted.leader) },
		.hint = by_itself || is_old ? by_itself : void_answer_hint(p, e, term) };
	if (!f.hint && !is_old)
		f.hint = old_match_hint(proof, p, e->src, index);
	raft_proof_claim_copies(proof, p, &f);
	play_fail_as(p, is_old ? &old_by_count : &no_copies, &f);
}

/* --- messages between nodes --- */

/* The paper's install_snapshot has only committed state. One that also has the entries after it, as `entries` or as any
 * list of objects with a term, makes copies that no append_entries shows. */
static bool carries_entries(struct play *p, const struct event *e)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(trace_body(play_trace(p), e), &pos, &key, &value);) {
		char room[16];
		const json_t *first = value.n && value.s[0] == '[' ? json_array_get(play_json(p, value), 0) : NULL;
		if (first && (slice_is(json_key(key, room, sizeof room), "entries") || json_get_int(first, "term", 0)))
			return true;
	}
	return false;
}

/* A message of the learner's own has arrived. A client's request or its reply carries no entries, and nor does a
 * message to the leader. But any may pass on its sender's acknowledgements, or stand for those that it has not sent. */
static void take_other(struct raft_proof *proof, struct play *p, const struct event *e)
{
	struct slice type = trace_type_name(play_trace(p), e->type);
	if (message_is_empty(p, e) || call_asked(play_lab(p), type) || call_answered(play_lab(p), type))
		return;
	static const char unknown[] = "is not a message of `dlab guide raft --full`";
	if (!proof->other_type)
		proof->other_type = play_text(p, "`%s` %s", type_name(p, e), unknown);
	bool is_to_leader = proof->leader_term && copy_of(proof, p, e->dst, e->src)->term == proof->leader_term;
	if (!proof->unseen_copies && !is_to_leader && has_room_for_entries(p, e))
		stop_counting(proof, play_text(p, "`%s` %s", type_name(p, e), unknown));
	for (int leader = 0; leader < play_nodes(p) && !proof->unseen_copies; leader++) {
		struct raft_copy *c = copy_of(proof, p, leader, e->src);
		c->confirmed = c->accepted = c->unanswered ? c->carried : c->accepted;
		count_copies(proof, p, leader, c);
	}
}

void raft_proof_message(struct raft_proof *proof, struct play *p, const struct event *e, struct raft_vote **given)
{
	enum word word = word_of(p, proof, e);
	if (e->kind == EVENT_SEND && word == WORD_VOTE_OK)
		take_vote_ok(proof, p, e, given);
	else if (e->kind == EVENT_SEND && word == WORD_APPEND_OK)
		send_append_ok(proof, p, e);
	else if (e->kind == EVENT_RECV && word == WORD_APPEND)
		take_append(proof, p, e);
	else if (e->kind == EVENT_RECV && word == WORD_APPEND_OK)
		hear_append_ok(proof, p, e);
	else if (e->kind == EVENT_RECV && word == WORD_OTHER)
		take_other(proof, p, e);
	else if (e->kind == EVENT_RECV && word == WORD_SNAPSHOT && !proof->unseen_copies && carries_entries(p, e))
		stop_counting(proof, "`install_snapshot` also has log entries");
}

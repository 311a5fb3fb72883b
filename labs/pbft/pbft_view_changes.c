#include "pbft.h"

#include "array.h"
#include "loops.h"
#include "need_field.h"
#include "parts/bft.h"
#include "scene.h"
#include "situation.h"

#define PAPER "Castro and Liskov (1999), section "
#define REQUESTED "{a} requested view {0} at {@a}"

static const struct wording
	too_early = { "View change: a replica leaves a view only after 2f + 1 have requested it", PAPER "4.5.2",
		"no request for view {0} until 2f + 1 replicas have requested view {1} or later, or f + 1 others have "
		"requested view {0}",
		REQUESTED ", but as far as it knew, only {x} had requested either",
		"what made your replica request this view? Does the timer of a view change start only once 2f + 1 replicas "
		"have requested that view? When f + 1 request later views, does your replica join the lowest of them?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_JOINING, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "requested it") } },
	invalid_stable = { "Certificates: a stable checkpoint needs 2f + 1 valid signatures", PAPER "4.3",
		"`stable` has 2f + 1 valid signatures for the checkpoint in `number`",
		REQUESTED ", with no such certificate for its checkpoint {1}",
		"what made this checkpoint stable? Does a checkpoint become stable only with 2f + 1 verified messages for one "
		"number and digest? Does your replica verify the certificate that comes with a transferred state?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VERIFICATION, .subject = SUBJECT("checkpoint", "{1}", 0),
		.claims = { CLAIM_WRONG('a', "showed no valid proof") } },
	not_listed = { "View change: a view_change lists the latest prepared certificates", PAPER "4.4",
		"a certificate with 2f + 1 valid signatures for sequence number {1}, from view {2} or later",
		REQUESTED ", with no such certificate and the checkpoint {3}. It had sent commit for that number at {@b}",
		"does your replica list every certificate above its stable checkpoint, also for requests that it has executed, "
		"until one from a later view replaces it? Does a stable checkpoint discard only those up to it?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CERTIFICATES, .subject = SUBJECT("sequence number", "{1}", 0),
		.claims = { CLAIM('b', "committed in view {2}"), CLAIM_WRONG('a', "has no such certificate") } },
	not_carried = { "View change: a new view keeps the latest prepared request", PAPER "4.4",
		"the digest {x} at sequence number {1}, as follows from the new_view of {@b}",
		"{a} sent prepare for {y} in view {0} at {@a}",
		"does your replica start above the highest stable checkpoint, take the certificate with the highest view for "
		"each number, fill gaps with \"null\", and reject a pre_prepare that differs?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CARRY_OVER, .subject = SUBJECT("sequence number", "{1}", 0),
		.claims = { CLAIM('b', "carried over a digest"), CLAIM_WRONG('a', "prepared another digest") } },
	signed_again = { "View change: a new_view has the signature of its primary", SOURCE_GUIDE ", part 3",
		"the signature of {x}, the primary of view {0}, in every copy of its new_view",
		"{a} sent a new_view for view {0} with another signature at {@a}",
		"does only the primary of a view create its new_view? Do the others forward that message unchanged, and "
		"verify it with the primary's key?", .kind = FINDING_SAFETY, .subject = SUBJECT("view", "{0}", 0),
		.lesson_rule = RULE_CATCHING_UP, .claims = { CLAIM_WRONG('a', "signed a new_view") } },
	too_late = { "View change: a request times out after 500 ms", PAPER "4.4",
		"a view_change within 2 s of the request at {@a}, which n1 never ordered",
		"the first view_change came from {b} after {0} ms",
		"how long does a replica wait for a request? Does that time count from the request's arrival?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_TIMEOUT, .subject = SUBJECT("view", "1", 0),
		.claims = { CLAIM_WRONG('b', "requested it after {0} ms") } };

/* The first copy of a commit: when a correct replica sent it, or when that of a Byzantine one arrived. */
struct commit {
	const struct event *event;
	int64_t view, number;
	bool may_be_echo; /* a quorum of others may have sent theirs, so the sender needed no certificate */
};

struct new_view {
	const struct event *event;
	const json_t *changes; /* NULL if anything in it is invalid */
	int64_t view, stable;
};

struct checker {
	struct play *p;
	int64_t requested[NODES_MAX];        /* the latest view */
	int64_t heard[NODES_MAX][NODES_MAX]; /* the latest view that the first replica knows the second to have reached */
	lane_set unseen;                     /* Byzantine replicas whose commits may reach a replica unnoticed */
	struct commit *commits;
	struct new_view *new_views;
	size_t commits_n, commits_cap, new_views_n, new_views_cap;
};

/* --- view_change --- */

static void add_commit(struct checker *c, const struct event *e, const struct event *sent)
{
	struct commit commit = { e, bft_int(sent, "view"), bft_int(sent, "number"), false };
	lane_set others = c->unseen;
	for (size_t i = c->commits_n; i-- > 0;) {
		if (c->commits[i].number != commit.number || c->commits[i].view != commit.view)
			continue;
		if (c->commits[i].event->src == e->src)
			return;
		others |= lane_bit(c->commits[i].event->src);
	}
	commit.may_be_echo = lane_set_count(others) >= bft_quorum(c->p);
	ARENA_APPEND(play_arena(c->p), c->commits, c->commits_n, c->commits_cap, commit);
}

/* A new_view speaks for a quorum. A message of the learner's own may pass on whatever its sender knows. */
static void note_received(struct checker *c, const struct event *e)
{
	const struct trace *t = play_trace(c->p);
	struct slice type = trace_type_name(t, e->type);
	bool is_vote = slice_is(type, "prepare") || slice_is(type, "commit") || slice_is(type, "pre_prepare") ||
		slice_is(type, "view_change") || slice_is(type, "checkpoint");
	struct event sent = { .text = trace_body(t, e) };
	if (message_is_empty(c->p, e))
		return;
	if (slice_is(type, "commit") && !bft_is_correct(c->p, e->src))
		add_commit(c, e, &sent);
	if (!is_vote && !slice_is(type, "new_view"))
		c->unseen = play_traitors(c->p);
	for (int node = 0; node < play_nodes(c->p); node++) {
		if (is_vote && node != e->src)
			continue;
		int64_t view = is_vote || slice_is(type, "new_view") ? bft_int(&sent, "view") :
			bft_is_correct(c->p, node) ? c->requested[node] : INT64_MAX;
		c->heard[e->dst][node] = view > c->heard[e->dst][node] ? view : c->heard[e->dst][node];
	}
}

/* The others that may be in this view or a later one, as far as the replica knows. */
static lane_set known_in(const struct checker *c, int replica, int64_t view)
{
	lane_set nodes = 0;
	for (int node = 0; node < play_nodes(c->p); node++)
		nodes |= node != replica && c->heard[replica][node] >= view ? lane_bit(node) : 0;
	return nodes;
}

static void check_reason(const struct checker *c, const struct event *e, int64_t view)
{
	lane_set before = known_in(c, e->src, view - 1) | lane_bit(e->src);
	if (lane_set_count(known_in(c, e->src, view)) <= bft_quorum(c->p) / 2 && lane_set_count(before) < bft_quorum(c->p))
		FAIL_AS(c->p, &too_early, .at = { e->seq }, .n = { view, view - 1 }, .text = { say_nodes(c->p, before) },
			.lesson_rule = c->requested[e->src] == view - 1 ? RULE_STALLED : RULE_JOINING,
			.claims = { bft_claim_trigger(c->p, e) });
}

static bool has_valid_checkpoint(struct play *p, const json_t *change)
{
	const json_t *stable = json_get(change, "stable");
	int64_t number = json_get_int(change, "number", 0);
	return json_get_int(stable, "number", 0) == number && (number == 0 || pbft_is_certificate(p, "checkpoint", stable));
}

static bool is_listed(struct play *p, const json_t *list, const struct commit *commit)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		if (json_get_int(item, "number", 0) == commit->number && json_get_int(item, "view", -1) >= commit->view &&
			pbft_is_certificate(p, "prepare", item))
			return true;
	}
	return false;
}

static void check_view_change(struct checker *c, const struct event *e)
{
	struct play *p = c->p;
	int64_t view = bft_int(e, "view"), stable = bft_int(e, "number");
	if (view <= c->requested[e->src])
		return;
	check_reason(c, e, view);
	c->requested[e->src] = view;
	const json_t *change = play_json(p, e->text);
	if (!has_valid_checkpoint(p, change))
		FAIL_AS(p, &invalid_stable, .at = { e->seq }, .n = { view, stable });
	for (size_t i = 0; i < c->commits_n; i++) {
		const struct commit *m = &c->commits[i];
		if (m->event->src == e->src && m->number > stable && m->view < view && !m->may_be_echo &&
			!is_listed(p, json_get(change, "prepared"), m))
			FAIL_AS(p, &not_listed, .at = { e->seq, m->event->seq }, .n = { view, m->number, m->view, stable });
	}
}

/* --- new_view --- */

static bool is_flawless(struct play *p, int node, const json_t *change, int64_t view)
{
	const json_t *list = json_get(change, "prepared");
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!pbft_is_certificate(p, "prepare", json_array_get(list, i)))
			return false;
	return pbft_is_valid_change(p, node, change, view) && has_valid_checkpoint(p, change);
}

/* Only the primary's messages are read, since the others forward those. A correct primary's needs no verification. */
static void add_new_view(struct checker *c, const struct event *e)
{
	struct play *p = c->p;
	struct new_view v = { e, NULL, bft_int(e, "view"), 0 };
	for (size_t i = 0; i < c->new_views_n; i++)
		if (slice_eq(c->new_views[i].event->text, e->text))
			return;
	const json_t *changes = v.changes = json_get(play_json(p, e->text), "changes");
	for (int node = 0; node < play_nodes(p); node++) {
		const json_t *change = json_get(changes, play_node_name(p, node));
		if (change && !(bft_is_correct(p, e->src) && bft_is_correct(p, node)) && !is_flawless(p, node, change, v.view))
			v.changes = NULL;
		v.stable = json_get_int(change, "number", 0) > v.stable ? json_get_int(change, "number", 0) : v.stable;
	}
	ARENA_APPEND(play_arena(p), c->new_views, c->new_views_n, c->new_views_cap, v);
}

/* NULL if the new_view leaves the number free, or if replicas may differ on what it means. */
static const char *assigned(struct play *p, const struct new_view *v, int64_t number)
{
	const char *digest = NULL;
	int64_t latest = -1;
	for (int node = 0; v->changes && number > v->stable && node < play_nodes(p); node++) {
		const json_t *list = json_get(json_get(v->changes, play_node_name(p, node)), "prepared");
		for (size_t i = 0; i < json_array_size(list); i++) {
			const json_t *item = json_array_get(list, i);
			int64_t at = json_get_int(item, "number", 0), view = json_get_int(item, "view", -1);
			digest = at > number && !digest ? PBFT_NULL : digest;
			if (at == number && view > latest) {
				latest = view;
				digest = json_get_string(item, "digest", "");
			}
		}
	}
	return digest;
}

static void check_prepare(const struct checker *c, const struct event *e)
{
	struct play *p = c->p;
	const struct new_view *against = NULL;
	int64_t view = bft_int(e, "view"), number = bft_int(e, "number");
	for (size_t i = 0; i < c->new_views_n; i++) {
		if (c->new_views[i].view != view)
			continue;
		const char *digest = assigned(p, &c->new_views[i], number);
		if (!digest || strcmp(digest, bft_string(p, e, "digest")) == 0)
			return;
		against = &c->new_views[i];
	}
	if (against)
		FAIL_AS(p, &not_carried, .at = { e->seq, against->event->seq }, .n = { view, number },
			.text = { assigned(p, against, number), bft_string(p, e, "digest") },
			.lesson_rule = bft_is_correct(p, pbft_primary(p, view)) ? RULE_CARRY_OVER : RULE_NO_REASSIGNMENT,
			.claims = { bft_claim_trigger(p, e) });
}

static void check_author(struct play *p, const struct event *e)
{
	int64_t view = bft_int(e, "view");
	int primary = pbft_primary(p, view);
	if (view < 1 || e->src == primary ||
		pbft_is_signed(p, primary, "new_view", play_json(p, e->text), bft_string(p, e, "sig")))
		return;
	bool is_forwarded = message_since(p, 0, EVENT_SEND, "new_view", lane_bit(primary), scene_all(p)) &&
		bft_trigger(p, e) && event_after(p, 0, EVENT_SEND, "new_view")->t_ns < e->t_ns;
	FAIL_AS(p, &signed_again, .at = { e->seq }, .n = { view }, .text = { play_node_name(p, primary) },
		.lesson_rule = is_forwarded ? RULE_CATCHING_UP : RULE_NEW_VIEW, .claims = { bft_claim_trigger(p, e) });
}

void pbft_need_view_changes(struct play *p)
{
	struct checker c = { .p = p, .unseen = !play_test(p)->treason.ways ? play_traitors(p) : 0 };
	struct slice previous = SLICE("");
	if (!play_test(p)->treason.signs || lane_set_count(play_traitors(p)) > bft_quorum(p) / 2)
		return;
	FOR_TRACE(e, play_trace(p), 1) {
		if (e->kind == EVENT_RECV && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst))
			note_received(&c, e);
		if (e->kind != EVENT_SEND || !lane_is_node(play_lanes(p), e->src) || slice_eq(previous, e->text))
			continue;
		struct slice type = trace_type_name(play_trace(p), e->type);
		previous = e->text;
		if (slice_is(type, "new_view") && (e->src == pbft_primary(p, bft_int(e, "view")) || !bft_is_correct(p, e->src)))
			add_new_view(&c, e);
		if (!bft_is_correct(p, e->src))
			continue;
		if (slice_is(type, "commit"))
			add_commit(&c, e, e);
		else if (slice_is(type, "prepare") && c.new_views_n)
			check_prepare(&c, e);
		else if (slice_is(type, "view_change"))
			check_view_change(&c, e);
		else if (slice_is(type, "new_view"))
			check_author(p, e);
	}
}

void pbft_need_prompt_timeout(struct play *p)
{
	enum { LONGEST_MS = 2000, TICK_MS = 200 }; /* a replica may check its timeouts periodically */
	const struct event *request = event_after(p, 0, EVENT_CALL, "add"), *read = event_after(p, 0, EVENT_CALL, "read");
	const struct event *change = event_after(p, 0, EVENT_SEND, "view_change");
	request = !request || (read && read->seq < request->seq) ? read : request;
	if (!request || !change || message_since(p, 0, EVENT_RECV, "pre_prepare", lane_bit(N1), scene_all(p)))
		return;
	int64_t ms = (change->t_ns - request->t_ns) / NS_PER_MS;
	if (ms > LONGEST_MS + TICK_MS && play_supports(p, EXACT_TIME, "the limit on the first timeout"))
		FAIL_AS(p, &too_late, .at = { request->seq, change->seq }, .n = { ms });
}

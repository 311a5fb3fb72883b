/* vr_rules.c - each message is first recorded as evidence, and then checked against the evidence so far. */
#include "vr.h"

#include "array.h"
#include "canon.h"
#include "claims.h"
#include "hint_conditions.h"
#include "kv.h"
#include "suspects.h"
#include "wording.h"

static const struct wording
	not_primary = { "Safety: only the primary of a view leads it", VR_PAPER "4",
		"{x} for view {0} comes from {y}", "{a} sent it at {@a}",
		"the primary is not elected. Does {a} compute it as node_ids[view % n]?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_ONE_PRIMARY, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent {x}") } },
	not_started = { "Safety: a view begins with its primary's start_view", VR_PAPER "4.2",
		"no replica is in normal status in view {0} before {y} has sent start_view", "{a} sent {x} at {@a}",
		"does {a} check its status? During a view change it neither prepares, acknowledges nor answers recovery. "
		"last_normal changes only when the status becomes normal", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_START_OF_VIEW, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "acted before start_view") } },
	old_view = { "Safety: a replica never returns to an earlier view", VR_PAPER "4.2",
		"{a} takes no part in view {0} after it sent {x} for view {1} at {@a}", "{a} sent {y} for view {0} at {@b}",
		"the new primary relies on the old view being closed. Does {a} drop every message from a lower view?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CLOSED_VIEWS, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "moved to view {1}"), CLAIM_WRONG('b', "sent {y} in it") } },
	two_entries = { "Log matching: a view has one request per op-number", VR_PAPER "4.1",
		"operation {0} of view {1} is {x}, as {a} sent at {@a}", "{b} sent {z} at {@b} with {y} in that position",
		"how did this request get to that place in the log of {b}? Does {b} append a request only at its op-number, "
		"and replace its whole uncommitted log in a new view? Does it apply a view's commit-number only once it has "
		"that view's log? A log holds the `request` values of the prepare messages, unchanged", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_LOG_MATCHING, .subject = SUBJECT("operation", "{0}", 0),
		.claims = { CLAIM('a', "sent it in view {1}"), CLAIM_WRONG('b', "has another request there") } },
	gap = { "Safety: prepare_ok covers all earlier operations", VR_PAPER "4.1",
		"{a} has operations 1 to {0} of view {1} when it acknowledges operation {0}",
		"{a} sent prepare_ok at {@a}, but had not received operation {2} in that view",
		"does {a} acknowledge a prepare beyond a gap, or keep its old log in a new view? It must first catch up",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_NO_GAPS, .subject = SUBJECT("operation", "{2}", 0),
		.claims = { CLAIM('b', "prepared it"), CLAIM_WRONG('a', "acknowledged {0} without it") } },
	early_commit = { "Commit rule: an operation commits when a majority has it", VR_PAPER "4.1",
		"prepare_ok for operation {0} from {1} of the backups, in one view",
		"{a} sent {x} with commit {0} at {@a}, but a majority had acknowledged only {2} operations",
		"how does the primary count prepare_ok? Count each backup once, and only for the current view",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_COMMIT, .subject = SUBJECT("operation", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "announced its commit") } },
	early_reply = { "Commit rule: clients see only operations that a majority has", VR_PAPER "4.1",
		"prepare_ok for a request that contains {x} from {0} of the backups, before the reply",
		"{a} replied {y} at {@a}, but {z}",
		"does {a} wait for a majority, counting each backup once, and only for the current view?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_COMMIT, .subject = SUBJECT("value", "{x}", 0),
		.claims = { CLAIM('b', "prepared it"), CLAIM_WRONG('a', "told a client") } },
	early_offer = { "Quorum: do_view_change follows a majority's start_view_change", VR_PAPER "4.2",
		"{a} hears from {1} of the other replicas that they have moved to view {0}",
		"{a} sent do_view_change at {@a}, and had heard that from {x}",
		"does {a} count each sender once, and start again from zero in each view?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_VIEW_CHANGE_QUORUM, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "sent do_view_change") } },
	forgotten = { "Durability: a replica reports every operation that it has acknowledged", VR_PAPER "4.2",
		"a log of at least {1} operations from view {0}, or a log from a later view, since {a} sent {x} at {@a}",
		"{b} sent {y} at {@b} with {3} operations from view {2}",
		"what changed the log of {b}, or its last_normal? Does {b} update last_normal whenever its status becomes "
		"normal? Can " IF_DELAY("a delayed message or ") "a state transfer shorten its log?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMPLETE_LOGS, .subject = SUBJECT("operation", "{1}", 0),
		.claims = { CLAIM('a', "had it in view {0}"), CLAIM_WRONG('b', "has {3} from view {2}") } },
	partial_log = { "Safety: last_normal names the view that the log is from", VR_PAPER "4.2",
		"a log from view {0} has at least the {1} operations with which that view began at {@a}",
		"{b} sent do_view_change at {@b} with last_normal {0} and {2} operations",
		"does {b} enter a view, or truncate its log, before it has received that view's log?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_COMPLETE_LOGS, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "began it with {1} entries"), CLAIM_WRONG('b', "claims it with {2}") } },
	few_offers = { "Quorum: a new primary waits for the logs of a majority", VR_PAPER "4.2",
		"do_view_change for view {0} from {1} of the {2} replicas, before start_view",
		"{a} sent start_view at {@a}, with such messages from {x}",
		"does {a} count each sender once, and only for this view?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_LOG_SELECTION, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "started it") } },
	wrong_log = { "Safety: a new view starts from the most recent log", VR_PAPER "4.2",
		"view {0} begins with the log of {a}, which has last_normal {1} and length {2}",
		"{b} sent start_view at {@b} with {x}",
		"does {b} compare last_normal first, and the length only to break a tie? Its own log is one of them",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_LOG_SELECTION, .subject = SUBJECT("view", "{0}", 0),
		.claims = { CLAIM('a', "had {2} from view {1}"), CLAIM_WRONG('b', "started with another log") } },
	reused_nonce = { "Uniqueness: each recovery has a new nonce", VR_PAPER "4.3",
		"a nonce that {a} has not used before its crash", "{a} sent the nonce {x} at {@a}, and again at {@b}",
		"a delayed response to the earlier recovery would look fresh. Does {a} draw its nonce at random?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_FRESH_NONCES, .subject = SUBJECT("nonce", "{x}", 'a'),
		.claims = { CLAIM('a', "used it"), CLAIM_WRONG('b', "used it after a crash") } },
	not_recovered = { "Safety: a recovering replica takes no part in the protocol", VR_PAPER "4.3",
		"after its restart at {@a}, {b} waits for recovery_response from {0} other replicas, including the primary of "
		"the latest view among them", "{b} sent {x} at {@b}, but {y}",
		"{b} has forgotten what it acknowledged. Does it notice the restart, and ignore all other messages and its "
		"timeout until it has recovered?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_SILENCE, .subject = SUBJECT("node", "{b}", 'a'),
		.claims = { CLAIM('a', "restarted"), CLAIM_WRONG('b', "sent {x}") } };

struct entry {
	const struct vr_message *first; /* the primary's first message with this operation; NULL: none yet */
	struct slice request;
	lane_set received;              /* by a prepare */
};

struct vr_view {
	struct vr_view *next;
	int64_t number;
	const struct vr_message *start; /* the first start_view */
	int64_t inherited;              /* the length of the log that the view change had to select */
	struct entry *log;              /* operation n is log[n - 1] */
	size_t log_n, log_cap;
	struct vr_message *offers;      /* the do_view_change messages that its primary has received */
	struct {
		int64_t held, acked;        /* it can have the log up to here; it has acknowledged it up to here */
		lane_set changing;          /* it has heard that these replicas moved to this view */
	} replica[];
};

struct vr_replica {
	struct vr_message *responses;     /* received; where the order is exact, only by this incarnation */
	struct vr_message *recoveries;    /* the first with each nonce */
	const struct vr_message *highest; /* this incarnation's first message in its highest view */
	const struct vr_message *vouched; /* for the most recent log, in any incarnation */
	uint64_t restart;                 /* where this incarnation began; 0: it is the first that takes part */
	bool has_taken_part, is_recovering;
};

int vr_primary(const struct play *p, int64_t view)
{
	return (int)(view % play_nodes(p));
}

static int majority(const struct play *p)
{
	return play_nodes(p) / 2 + 1;
}

static bool same_value(struct slice a, struct slice b)
{
	return slice_eq(a, b) || json_same(a, b);
}

static bool is_from_primary(const struct play *p, const struct vr_message *m)
{
	return m->e->src == vr_primary(p, m->view);
}

/* Whether the sender must be in normal status. */
static bool is_normal(const struct vr_message *m)
{
	return m->kind != VR_START_VIEW_CHANGE && m->kind != VR_DO_VIEW_CHANGE && m->kind != VR_RECOVERY;
}

/* The view that the message's log is from. */
static int64_t log_view(const struct vr_message *m)
{
	return m->kind == VR_DO_VIEW_CHANGE ? m->last_normal : m->view;
}

static bool is_more_recent(const struct vr_message *a, const struct vr_message *b)
{
	return log_view(a) != log_view(b) ? log_view(a) > log_view(b) : a->op > b->op;
}

static const char *say_only(struct play *p, lane_set nodes)
{
	return nodes ? play_text(p, "only %s", say_nodes(p, nodes)) : "no replica";
}

static struct vr_view *view_of(struct vr *x, struct play *p, int64_t number)
{
	struct vr_view *v = x->views;
	while (v && v->number != number)
		v = v->next;
	if (v)
		return v;
	v = arena_zero(play_arena(p), sizeof *v + (size_t)play_nodes(p) * sizeof *v->replica);
	v->number = number;
	v->next = x->views;
	return x->views = v;
}

static struct entry *entry_at(struct play *p, struct vr_view *v, int64_t op)
{
	while (v->log_n < (size_t)op)
		ARENA_APPEND(play_arena(p), v->log, v->log_n, v->log_cap, (struct entry){ 0 });
	return &v->log[op - 1];
}

static struct vr_message *sent_as(const struct vr *x, const struct event *e)
{
	return e->msg < x->sent_n ? x->sent[e->msg] : NULL;
}

/* A duplicated message arrives twice, so the list gets a copy. */
static void push(struct play *p, struct vr_message **list, const struct vr_message *m)
{
	struct vr_message *copy = arena_alloc(play_arena(p), sizeof *copy);
	*copy = *m;
	copy->next = *list;
	*list = copy;
}

/* The primary, and the backups that have acknowledged the operation in this view. */
static lane_set holders(const struct play *p, const struct vr_view *v, int64_t op)
{
	lane_set nodes = lane_bit(vr_primary(p, v->number));
	for (int i = 0; i < play_nodes(p); i++)
		nodes |= v->replica[i].acked >= op ? lane_bit(i) : 0;
	return nodes;
}

/* --- recording evidence --- */

static void record_arrival(struct vr *x, struct play *p, const struct vr_message *m)
{
	int node = m->e->dst;
	struct vr_view *v = view_of(x, p, m->view);
	if (m->kind == VR_PREPARE)
		entry_at(p, v, m->op)->received |= lane_bit(node);
	else if (is_normal(m) && m->kind != VR_PREPARE_OK && m->op > v->replica[node].held)
		v->replica[node].held = m->op;
	if (m->kind == VR_START_VIEW_CHANGE || m->kind == VR_DO_VIEW_CHANGE)
		v->replica[node].changing |= lane_bit(m->e->src);
	if (m->kind == VR_DO_VIEW_CHANGE && node == vr_primary(p, m->view))
		push(p, &v->offers, m);
	if (m->kind == VR_RECOVERY_RESPONSE && node != m->e->src)
		push(p, &x->replicas[node].responses, m);
}

static void record_entries(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_view *v = view_of(x, p, log_view(m));
	for (int64_t i = 0; i < m->entries_n; i++) {
		struct entry *entry = entry_at(p, v, m->op - m->entries_n + 1 + i);
		if (!entry->first) {
			entry->first = m;
			entry->request = m->entries[i];
		}
	}
}

static void record_sent(struct vr *x, struct play *p, struct vr_message *m)
{
	int node = m->e->src;
	struct vr_view *v = view_of(x, p, m->view);
	while (x->sent_n <= m->e->msg)
		ARENA_APPEND(play_arena(p), x->sent, x->sent_n, x->sent_cap, NULL);
	x->sent[m->e->msg] = m;
	if (node == vr_primary(p, log_view(m)))
		record_entries(x, p, m);
	if (m->kind == VR_START_VIEW && is_from_primary(p, m) && !v->start) {
		v->start = m;
		x->view = m->view > x->view ? m->view : x->view;
	}
	if (m->kind == VR_PREPARE_OK && m->op > v->replica[node].acked)
		v->replica[node].acked = m->op;
	while (x->committed < m->op && lane_set_count(holders(p, v, x->committed + 1)) >= majority(p))
		x->committed++;
	if (m->view > x->reached[node])
		x->reached[node] = m->view;
	if (m->kind != VR_RECOVERY && play_is_up(p, node))
		x->failed &= ~lane_bit(node);
	if ((m->kind == VR_PREPARE || m->kind == VR_PREPARE_OK) && play_is_up(p, node))
		x->idle &= ~lane_bit(node);
}

/* --- normal operation --- */

static void check_started(struct vr *x, struct play *p, const struct vr_message *m)
{
	int64_t view = log_view(m);
	if (view > 0 && !view_of(x, p, view)->start)
		FAIL_AS(p, &not_started, .at = { m->e->seq }, .n = { view }, .text = {
			is_normal(m) ? m->type : play_text(p, "%s with last_normal %lld", m->type, (long long)view),
			play_node_name(p, vr_primary(p, view)) });
}

static void check_view(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_replica *r = &x->replicas[m->e->src];
	if ((m->kind == VR_PREPARE || m->kind == VR_COMMIT || m->kind == VR_START_VIEW) && !is_from_primary(p, m))
		FAIL_AS(p, &not_primary, .at = { m->e->seq }, .n = { m->view },
			.text = { m->type, play_node_name(p, vr_primary(p, m->view)) });
	if (is_normal(m) && r->highest && m->view < r->highest->view)
		FAIL_AS(p, &old_view, .at = { r->highest->e->seq, m->e->seq }, .n = { m->view, r->highest->view },
			.text = { r->highest->type, m->type });
	if (!r->highest || m->view > r->highest->view)
		r->highest = m;
	if (m->kind != VR_START_VIEW_CHANGE)
		check_started(x, p, m);
}

static void check_entries(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_view *v = view_of(x, p, log_view(m));
	for (int64_t i = 0; i < m->entries_n; i++) {
		int64_t op = m->op - m->entries_n + 1 + i;
		const struct entry *entry = entry_at(p, v, op);
		if (entry->first && !same_value(entry->request, m->entries[i]))
			FAIL_AS(p, &two_entries, .at = { entry->first->e->seq, m->e->seq }, .n = { op, v->number },
				.text = { play_quote(p, entry->request), play_quote(p, m->entries[i]), m->type });
	}
}

static void check_no_gap(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_view *v = view_of(x, p, m->view);
	for (int64_t *held = &v->replica[m->e->src].held; *held < m->op; ++*held)
		if (!(entry_at(p, v, *held + 1)->received & lane_bit(m->e->src)))
			FAIL_AS(p, &gap, .at = { m->e->seq, v->log[*held].first ? v->log[*held].first->e->seq : 0 },
				.n = { m->op, m->view, *held + 1 });
}

static void check_is_committed(struct vr *x, struct play *p, const struct event *reply, struct slice value)
{
	lane_set backups = 0;
	uint64_t prepared = 0;
	for (const struct vr_view *v = x->views; v; v = v->next)
		for (size_t op = v->log_n; op > 0; op--) {
			if (!v->log[op - 1].first || !kv_mentions(v->log[op - 1].request, value))
				continue;
			lane_set nodes = holders(p, v, (int64_t)op);
			if (lane_set_count(nodes) >= majority(p))
				return;
			if (!prepared) {
				prepared = v->log[op - 1].first->e->seq;
				backups = nodes & ~lane_bit(vr_primary(p, v->number));
			}
		}
	FAIL_AS(p, &early_reply, .at = { reply->seq, prepared }, .n = { majority(p) - 1 },
		.text = { play_quote(p, value), play_quote(p, reply->text), prepared ?
			play_text(p, "%s had acknowledged it", say_only(p, backups)) : "no prepare message contained that value" },
		.hint = prepared ? NULL : "does {a} send each request to the backups, as the `request` of a prepare message?");
}

static void check_client_reply(struct vr *x, struct play *p, const struct event *e)
{
	struct slice request = kv_latest_request(x->request, p, e);
	struct slice value = request.s ? kv_acknowledged_value(p, request, e) : SLICE_NONE;
	if (value.s)
		check_is_committed(x, p, e, value);
}

/* --- view change --- */

static void check_nothing_forgotten(struct vr *x, struct play *p, const struct vr_message *m)
{
	const struct vr_message *vouched = x->replicas[m->e->src].vouched;
	if (vouched && is_more_recent(vouched, m))
		FAIL_AS(p, &forgotten, .at = { vouched->e->seq, m->e->seq },
			.n = { vouched->view, vouched->op, log_view(m), m->op }, .text = { vouched->type, m->type },
			.hint = m->kind != VR_RECOVERY_RESPONSE ? NULL : "does the primary's response have its whole log, "
				"including the operations that have not committed yet?",
			.lesson_rule = vouched->e->seq < if_blamed(p, x->replicas[m->e->src].restart) ||
				m->kind == VR_RECOVERY_RESPONSE ? RULE_NOTHING_FORGOTTEN : RULE_COMPLETE_LOGS);
}

static void check_offer(struct vr *x, struct play *p, const struct vr_message *m)
{
	lane_set others = view_of(x, p, m->view)->replica[m->e->src].changing & ~lane_bit(m->e->src);
	const struct vr_view *last = view_of(x, p, m->last_normal);
	if (lane_set_count(others) < majority(p) - 1)
		FAIL_AS(p, &early_offer, .at = { m->e->seq }, .n = { m->view, majority(p) - 1 },
			.text = { say_only(p, others) });
	check_nothing_forgotten(x, p, m);
	if (m->op < last->inherited)
		FAIL_AS(p, &partial_log, .at = { last->start->e->seq, m->e->seq },
			.n = { last->number, last->inherited, m->op });
}

static bool begins_with(const struct vr_message *start, const struct vr_message *offer)
{
	int64_t i = 0;
	while (i < offer->op && i < start->op && same_value(offer->entries[i], start->entries[i]))
		i++;
	return i == offer->op;
}

/* The senders of the offers that are no more recent than this one. */
static lane_set outranked(const struct vr_view *v, const struct vr_message *offer)
{
	lane_set senders = 0;
	for (const struct vr_message *other = v->offers; other; other = other->next)
		senders |= is_more_recent(other, offer) ? 0 : lane_bit(other->e->src);
	return senders;
}

[[noreturn]] static void fail_selection(struct play *p, const struct vr_view *v, const struct vr_message *best)
{
	const struct vr_message *taken = v->offers;
	while (taken && !(taken->op == v->start->op && begins_with(v->start, taken)))
		taken = taken->next;
	(play_fail_as)(p, &wrong_log, &(struct facts){
		.at = { best->e->seq, v->start->e->seq }, .n = { v->number, log_view(best), best->op },
		.text = { taken ? play_text(p, "the log of %s, which has last_normal %lld and length %lld",
			play_node_name(p, taken->e->src), (long long)taken->last_normal, (long long)taken->op) :
			play_text(p, "another log, of length %lld", (long long)v->start->op) },
		.hint = taken ? NULL : "no do_view_change that {b} received had this log. Does {b} replace its whole "
			"uncommitted log with the selected one, before it executes anything?" });
}
#define fail_selection(p, ...) fail_selection(CHECK_HERE(p), __VA_ARGS__)

/* How many operations at the start of this message's log are those of the view. */
static int64_t common_length(const struct vr_message *start, const struct vr_view *v)
{
	int64_t n = 0;
	while (n < start->op && (size_t)n < v->log_n && v->log[n].first && same_value(v->log[n].request, start->entries[n]))
		n++;
	return n;
}

/* A primary may count its own log without a message to itself. That log is hidden, but at least as recent as what the
 * primary has vouched for. So the view may begin with any earlier view's log that is recent enough. */
static void check_selection_with_own_log(struct vr *x, struct play *p, struct vr_view *v, const struct vr_message *best)
{
	int primary = v->start->e->src;
	const struct vr_message *vouched = x->replicas[primary].vouched;
	view_of(x, p, 0);
	for (const struct vr_view *old = x->views; old; old = old->next) {
		if (old->number >= v->number || (old->number > 0 && !old->start))
			continue;
		const struct vr_message log = { .kind = VR_DO_VIEW_CHANGE, .last_normal = old->number,
			.op = common_length(v->start, old) };
		if (log.op >= old->inherited && !(vouched && is_more_recent(vouched, &log)) &&
			lane_set_count(outranked(v, &log) | lane_bit(primary)) >= majority(p)) {
			v->inherited = log.op;
			return;
		}
	}
	fail_selection(p, v, vouched && is_more_recent(vouched, best) ? vouched : best);
}

/* The primary may use any majority of the offers that it has received, and may append to the log that it selects. */
static void check_selection(struct vr *x, struct play *p, struct vr_view *v)
{
	const struct vr_message *best = NULL, *selected = NULL;
	for (const struct vr_message *offer = v->offers; offer; offer = offer->next) {
		best = !best || is_more_recent(offer, best) ? offer : best;
		if ((!selected || offer->op < selected->op) && lane_set_count(outranked(v, offer)) >= majority(p) &&
			begins_with(v->start, offer))
			selected = offer;
	}
	lane_set senders = best ? outranked(v, best) : 0, primary = lane_bit(v->start->e->src);
	if (!best || lane_set_count(senders | primary) < majority(p))
		FAIL_AS(p, &few_offers, .at = { v->start->e->seq }, .n = { v->number, majority(p), play_nodes(p) },
			.text = { say_only(p, senders) }, .claims = { CLAIM(best ? best->e->seq : 0, "offered its log") });
	if (selected)
		v->inherited = selected->op;
	else if (senders & primary)
		fail_selection(p, v, best);
	else
		check_selection_with_own_log(x, p, v, best);
}

/* --- recovery --- */

/* A replica that has never taken part has nothing to forget, and may not even have saved that it has run. */
static void note_restart(struct vr_replica *r, uint64_t seq)
{
	r->is_recovering = r->has_taken_part;
	r->restart = r->has_taken_part ? seq : 0;
	r->highest = NULL;
}

static void forget_arrivals(struct vr *x, int node)
{
	x->replicas[node].responses = NULL;
	for (struct vr_view *v = x->views; v; v = v->next) {
		v->replica[node].held = 0;
		for (size_t i = 0; i < v->log_n; i++)
			v->log[i].received &= ~lane_bit(node);
	}
}

static const struct vr_message *recovery_with(const struct vr_replica *r, struct slice nonce)
{
	const struct vr_message *m = r->recoveries;
	while (m && !same_value(m->nonce, nonce))
		m = m->next;
	return m;
}

static void check_recovery(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_replica *r = &x->replicas[m->e->src];
	const struct vr_message *first = recovery_with(r, m->nonce);
	if (first && first->e->seq < r->restart)
		FAIL_AS(p, &reused_nonce, .at = { first->e->seq, m->e->seq }, .text = { play_quote(p, m->nonce) });
	if (!first)
		push(p, &r->recoveries, m);
}

static bool is_fresh(const struct vr_replica *r, const struct vr_message *response)
{
	const struct vr_message *request = recovery_with(r, response->nonce);
	return request && request->e->seq >= r->restart;
}

static lane_set responders(const struct vr_replica *r, int64_t highest_view)
{
	lane_set senders = 0;
	for (const struct vr_message *m = r->responses; m; m = m->next)
		senders |= m->view <= highest_view && is_fresh(r, m) ? lane_bit(m->e->src) : 0;
	return senders;
}

/* The replica may use any majority of the responses that it has received. */
static void check_recovered(struct vr *x, struct play *p, const struct vr_message *m)
{
	const struct vr_replica *r = &x->replicas[m->e->src];
	int64_t latest = 0;
	for (const struct vr_message *response = r->responses; response; response = response->next) {
		if (!is_fresh(r, response))
			continue;
		if (is_from_primary(p, response) && response->view <= m->view &&
			lane_set_count(responders(r, response->view)) >= majority(p))
			return;
		latest = response->view > latest ? response->view : latest;
	}
	lane_set senders = responders(r, latest);
	const char *why = lane_set_count(senders) < majority(p) ?
		play_text(p, "%s had responded to its current nonce", say_only(p, senders)) :
		vr_primary(p, latest) == m->e->src ?
		play_text(p, "the responses were from view %lld, whose primary it was itself. It must wait until the others "
			"have changed the view without it", (long long)latest) :
		play_text(p, "it had not taken the state of view %lld from its primary, %s", (long long)latest,
			play_node_name(p, vr_primary(p, latest)));
	bool has_used_responses = m->kind == VR_PREPARE_OK && r->responses;
	const char *interrupted = !r->recoveries || r->recoveries->e->seq < r->restart ? NULL : "{b} had begun to recover, "
		"so what made it send this? Does it ignore all other messages and its timeout until it has recovered, however "
		"long that takes? Does it wait for the right responses?";
	FAIL_AS(p, &not_recovered, .at = { r->restart, m->e->seq }, .n = { majority(p) }, .text = { m->type, why },
		.hint = !has_used_responses ? interrupted : senders ? "a deposed primary still answers, with an old log. Does "
			"{b} wait for a majority of responses, and for the primary of the highest view in them?" :
			"responses to an earlier recovery can arrive late. Does {b} compare their nonce with its own?",
		.lesson_rule = has_used_responses ? RULE_RECOVERY_QUORUM : RULE_SILENCE,
		.claims = { CLAIM(r->responses ? r->responses->e->seq : 0,
			play_text(p, "responded in view %lld", (long long)(r->responses ? r->responses->view : 0))) });
}

/* --- the run --- */

/* The claims are each backup's highest acknowledgement. */
[[noreturn]] static void fail_early_commit(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct facts f = { .at = { m->e->seq }, .n = { m->commit, majority(p) - 1, x->committed }, .text = { m->type } };
	for (int i = 0, n = 0; i < play_nodes(p) && n < FINDING_CLAIMS_MAX; i++) {
		const struct vr_message *last = x->replicas[i].vouched;
		if (last && last->kind == VR_PREPARE_OK)
			f.claims[n++] = (struct finding_claim)CLAIM(last->e->seq, play_text(p, "acknowledged %lld in view %lld",
				(long long)last->op, (long long)last->view));
	}
	play_fail_as(p, &early_commit, &f);
}

static void check_message(struct vr *x, struct play *p, const struct vr_message *m)
{
	struct vr_replica *r = &x->replicas[m->e->src];
	struct vr_view *v = view_of(x, p, m->view);
	if (m->kind == VR_RECOVERY) {
		check_recovery(x, p, m);
		return;
	}
	if (r->is_recovering)
		check_recovered(x, p, m);
	r->is_recovering = false;
	r->has_taken_part = true;
	check_view(x, p, m);
	if (m->kind == VR_PREPARE_OK && !is_from_primary(p, m))
		check_no_gap(x, p, m);
	if (m->kind == VR_DO_VIEW_CHANGE)
		check_offer(x, p, m);
	if (m->kind == VR_RECOVERY_RESPONSE && is_from_primary(p, m))
		check_nothing_forgotten(x, p, m);
	if (m == v->start && m->view > 0)
		check_selection(x, p, v);
	check_entries(x, p, m);
	if (m->commit > x->committed)
		fail_early_commit(x, p, m);
	if (is_normal(m) && (!r->vouched || is_more_recent(m, r->vouched)))
		r->vouched = m;
}

static void check_event(struct vr *x, struct play *p, const struct event *e)
{
	const struct lanes *lanes = play_lanes(p);
	if (e->kind == EVENT_START) {
		note_restart(&x->replicas[e->src], e->seq);
		forget_arrivals(x, e->src);
	}
	if (e->kind != EVENT_SEND && e->kind != EVENT_CALL && e->kind != EVENT_REPLY)
		return;
	if (lane_is_client(lanes, e->src))
		kv_note_request(x->request, p, e);
	else if (lane_is_client(lanes, e->dst))
		check_client_reply(x, p, e);
	else if (sent_as(x, e))
		check_message(x, p, sent_as(x, e));
}

void vr_watch(struct vr *x, struct play *p, const struct event *e)
{
	const struct lanes *lanes = play_lanes(p);
	if (play_nodes(p) == 1) /* a single replica needs no messages */
		return;
	if (!x->replicas)
		x->replicas = arena_zero(play_arena(p), (size_t)play_nodes(p) * sizeof *x->replicas);
	if (e->kind == EVENT_KILL) {
		x->failed |= lane_bit(e->src);
		x->idle |= lane_bit(e->src);
	}
	bool is_sent = e->kind == EVENT_SEND && lane_is_node(lanes, e->src) && lane_is_node(lanes, e->dst);
	struct vr_message *m = is_sent ? vr_message_read(p, e) : NULL;
	if (m)
		record_sent(x, p, m);
	if (e->kind == EVENT_RECV && sent_as(x, e))
		record_arrival(x, p, sent_as(x, e));
	check_event(x, p, e);
}

void vr_finish(struct vr *x, struct play *p)
{
	play_measure(p, "last view", (double)x->view, "", NULL);
}

bool vr_may_crash(const struct vr *x, const struct play *p, int node)
{
	int in_its_view = 0;
	for (int i = 0; i < play_nodes(p); i++)
		in_its_view += x->reached[i] >= x->reached[node];
	return in_its_view >= majority(p) && lane_set_count(x->failed | lane_bit(node)) <= play_nodes(p) - majority(p);
}

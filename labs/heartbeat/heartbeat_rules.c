#include "heartbeat.h"

#include <math.h>

#include "claims.h"
#include "kit.h"
#include "loops.h"
#include "phase.h"
#include "sight.h"
#include "wording.h"

#define CHANDRA "Chandra and Toueg: Unreliable Failure Detectors (1996), "

enum {
	PERIOD_ERROR_MS = 10,
	LAG_MS = PERIOD_MS + PERIOD_ERROR_MS, /* a node may look for silent peers only when it sends heartbeats */
	STEADY_TRUST_MS = 120, LONG_SILENCE_MS = 10000,
	READ_MS = 3, /* outside lockstep, a message that has just arrived may still be unread */
	/* In real time, a node's clock and the trace disagree by as much as the node waited for a processor. */
	REAL_SLACK_MS = 500, REAL_SLOW_MS = 100, REAL_SILENT_MS = 2000
};

static const double PHI_ROUNDING = 0.06;

/* The lesson's rules that this lab's own checks cite. */
enum {
	RULE_HEARTBEATS = 1, RULE_REPLIES = 2, RULE_ACCURACY = 3, RULE_COMPLETENESS = 4, RULE_UNHEARD_PEERS = 5,
	RULE_RETRACTION = 6, RULE_MONOTONIC_TIME = 7, RULE_ADAPTIVE = 9, RULE_INTERVALS = 10, RULE_WINDOW = 11,
	RULE_CAUTIOUS_START = 12, RULE_MINIMUM_DEVIATION = 13, RULE_OUTAGES = 14, RULE_EVERY_PEER = 15, RULE_ACCRUAL = 16,
	RULE_THRESHOLDS = 17, RULE_LINK_BOUNDS = 19
};

enum detector { FIXED, ADAPTIVE, PHI, OWN };

static const struct wording
	too_rare = { "Heartbeats: every node sends one to every peer each 100 ms", SOURCE_GUIDE ", part 1",
		"a message of type heartbeat from {a} to {x} every 100 ms", "{a} sent none in the {0} ms before {@a}",
		"does {a} start a timer in init, and set it again each time? Does it keep sending to peers that it suspects?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_HEARTBEATS, .subject = SUBJECT("node", "{x}", 0),
		.claims = { CLAIM('b', "sent it a heartbeat"), CLAIM_WRONG('a', "sent it none for {0} ms") } },
	too_often = { "Heartbeats: every node sends one to every peer each 100 ms", SOURCE_GUIDE ", part 1",
		"a message of type heartbeat from {a} to {x} every 100 ms", "{a} sent one at {@a}, and the next at {@b}",
		"is there just one timer? A heartbeat needs no reply", .kind = FINDING_OTHER,
		.lesson_rule = RULE_HEARTBEATS, .subject = SUBJECT("node", "{x}", 0),
		.claims = { CLAIM('a', "sent it a heartbeat"), CLAIM_WRONG('b', "sent another too soon") } },
	not_a_peer = { "Reply format: only other nodes are suspected", SOURCE_GUIDE ", part 1",
		"only names of other nodes in \"suspected\"", "{x}", "does {a} leave itself out?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_REPLIES, .subject = SUBJECT("node", "{a}", 0),
		.claims = { CLAIM_WRONG('a', "suspects a non-peer") } },
	too_early = { "Accuracy: a peer is trusted until its timeout", CHANDRA "accuracy", "{b} trusts {x}, since {y}",
		"{b} suspected {x} at {@b}, {0} ms after {z} at {@a}", NULL, .kind = FINDING_OTHER,
		.lesson_rule = RULE_ACCURACY, .subject = SUBJECT("node", "{x}", 0),
		.claims = { CLAIM('a', "{w}"), CLAIM_WRONG('b', "suspects it after {0} ms") } },
	too_late = { "Completeness: a silent peer is suspected", CHANDRA "completeness", "{b} suspects {x}, since {y}",
		"{b} still trusted {x} at {@b}, {0} ms after {z} at {@a}", NULL, .kind = FINDING_OTHER,
		.lesson_rule = RULE_COMPLETENESS, .subject = SUBJECT("node", "{x}", 0),
		.claims = { CLAIM('a', "{w}"), CLAIM_WRONG('b', "trusts it after {0} ms") } },
	no_phi = { "Reply format: phi has a number for every peer", SOURCE_GUIDE ", part 3",
		"a number for {x} in \"phi\"", "{y}",
		"does {a} list every other node, even one that it has not heard from? JSON has no infinity, "
		"so limit phi to 10", .kind = FINDING_OTHER,
		.lesson_rule = RULE_EVERY_PEER, .subject = SUBJECT("node", "{x}", 0),
		.claims = { CLAIM_WRONG('a', "gave it no phi") } },
	inconsistent = { "Thresholds: a peer is suspected if its phi is at least the threshold", SOURCE_GUIDE ", part 3",
		"{b} {z} {x} at the threshold {0}", "{y}; at the same instant, {w}",
		"does {b} compare phi with this request's threshold, or 8 without one? "
		"Do both requests use the same function?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_THRESHOLDS, .subject = SUBJECT("node", "{x}", 0) },
	wrong_phi = { "Accrual: phi is -log10 of the probability that a heartbeat comes even later",
		"Hayashibara et al.: The Phi Accrual Failure Detector (2004)", "{x}, {0} ms after {z} at {@a}", "{y}",
		"does {b} use the normal distribution with this mean and standard deviation, and the logarithm to base 10? "
		"The deviation is at least 20 ms, and phi stays at 10 however long the silence is", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ACCRUAL };

static const char *const early_hints[] = {
	[FIXED] = "does {b} take timeout_ms from its config, and measure the silence on its monotonic clock? Before the "
		"first heartbeat, the silence counts from init",
	[ADAPTIVE] = "does the timeout allow for the variance? Compare the mean and standard deviation with those of {b}: "
		"one window per peer, a deviation of at least 20 ms, and 100 ms for both until there are five intervals",
	[PHI] = "does {b} compare phi with this request's threshold, or 8 without one? Does phi allow for the variance?",
	[OWN] = "does the timeout grow with the variance of this peer's intervals? No single timeout suits both links",
}, *const late_hints[] = {
	[FIXED] = "does {b} compare timeout_ms with the monotonic silence of every peer, even one never heard from?",
	[ADAPTIVE] = "does {b} keep only the last 20 intervals of each peer, and leave out those of more than 1,000 ms?",
	[PHI] = "does {b} compare phi with this request's threshold, or 8 without one?",
	[OWN] = "does {b} keep a separate timeout for each peer, which shrinks when its heartbeats are regular?",
};

static const struct {
	int lesson_rule;
	const char *detector, *question;
} mistakes[MISTAKES] = {
	[COUNTS_FROM_INIT] = { RULE_INTERVALS, "whose first heartbeat adds an interval",
		"The time from init to the first heartbeat is not an interval" },
	[SKIPS_ZERO] = { RULE_INTERVALS, "that leaves out intervals of 0 ms",
		"Heartbeats in the same millisecond add an interval of 0" },
	[NO_WINDOW] = { RULE_WINDOW, "that never drops old intervals", "Does it keep only the last 20 of each peer?" },
	[NO_CAUTION] = { RULE_CAUTIOUS_START, "that trusts its first few intervals",
		"Are mean and deviation both 100 ms until there are five?" },
	[NO_MINIMUM] = { RULE_MINIMUM_DEVIATION, "without a minimum deviation", "Is the deviation at least 20 ms?" },
	[KEEPS_OUTAGES] = { RULE_OUTAGES, "that learns from outages", "Is an interval of more than 1,000 ms left out?" },
};

/* What one node has received from one peer since it started, and what it has sent to it. */
struct link_state {
	struct arrivals arrivals;
	const struct event *received, *sent; /* the latest heartbeats, or NULL */
	bool read_late;                      /* the node may have read the latest one long after it arrived */
	int heartbeats, outages;             /* received; and the intervals among them that are left out */
	bool was_suspected;                  /* in the node's previous reply */
	const struct op *phi_op;             /* the latest reply to `phi`, or NULL */
	double phi;                          /* in that reply */
	int64_t detected_ns[THRESHOLD_MAX + 1]; /* the start of the peer's last absence that was detected */
};

struct node_state {
	const struct event *started, *ready;
	const struct event *resumed; /* the end of its latest pause; or NULL */
	int64_t running_ns; /* since it was ready or resumed */
	bool running;
	uint64_t jumped;    /* the last jump of its wall clock since it started; 0: none */
	int64_t slow_ns;    /* real time only: its last slow reply; 0: none */
};

struct quality {
	int64_t asked_alive, false_positives, detections, detection_ns;
};

struct detector_run {
	struct play *p;
	enum mistake mistake; /* with one, a wrong suspicion or phi only sets `is_refuted` */
	bool is_refuted;
	enum detector detector;
	int64_t timeout_ms;
	struct sights *sights;
	struct node_state node[NODES_MAX];
	struct link_state *links; /* by node and peer */
	struct range deviations[THRESHOLD_MAX + 1];
	struct quality quality[THRESHOLD_MAX + 1];
};

static struct detector_run *check_trace(struct play *, enum mistake);

static double in_ms(int64_t ns)
{
	return (double)ns / (double)NS_PER_MS;
}

static struct link_state *link_of(const struct detector_run *r, int node, int peer)
{
	return &r->links[node * play_nodes(r->p) + peer];
}

/* --- heartbeats --- */

static void need_heartbeats(struct detector_run *r, int node, int peer, int64_t now_ns, uint64_t evidence)
{
	const struct event *sent = link_of(r, node, peer)->sent;
	int64_t running_ns = r->node[node].running_ns;
	double ms = in_ms(now_ns - (sent && sent->t_ns > running_ns ? sent->t_ns : running_ns));
	if (!r->mistake && ms > (play_time_is_exact(r->p) ? PERIOD_MS + PERIOD_ERROR_MS : REAL_SILENT_MS))
		FAIL_AS(r->p, &too_rare, .at = { evidence, sent ? sent->seq : 0 }, .n = { (int64_t)ceil(ms) },
			.text = { play_node_name(r->p, peer) });
}

static void on_send(struct detector_run *r, const struct event *e)
{
	struct link_state *l = link_of(r, e->src, e->dst);
	bool settled = !r->mistake && l->sent && l->sent->t_ns > r->node[e->src].running_ns + PERIOD_MS * NS_PER_MS;
	if (settled && play_time_is_exact(r->p) && in_ms(e->t_ns - l->sent->t_ns) < PERIOD_MS - PERIOD_ERROR_MS)
		FAIL_AS(r->p, &too_often, .at = { l->sent->seq, e->seq }, .text = { play_node_name(r->p, e->dst) });
	if (r->node[e->src].running && play_time_is_exact(r->p))
		need_heartbeats(r, e->src, e->dst, e->t_ns, e->seq);
	l->sent = e;
}

static void on_arrival(struct detector_run *r, const struct event *e)
{
	struct link_state *l = link_of(r, e->dst, e->src);
	if (l->received) {
		arrivals_add(&l->arrivals, in_ms(e->t_ns - l->received->t_ns));
		l->outages += in_ms(e->t_ns - l->received->t_ns) > OUTAGE_MS;
	} else if (r->mistake == COUNTS_FROM_INIT && r->node[e->dst].ready) {
		arrivals_add(&l->arrivals, in_ms(e->t_ns - r->node[e->dst].ready->t_ns));
	}
	l->heartbeats++;
	l->received = e;
	l->read_late = !r->node[e->dst].running;
	if (l->read_late && play_time_is_exact(r->p))
		arrivals_doubt(&l->arrivals);
}

static bool may_be_unread(struct play *p, const struct link_state *l, int64_t now_ns)
{
	return l->received && !play_steps_are_exact(p) &&
		in_ms(now_ns - l->received->t_ns) < (play_time_is_exact(p) ? READ_MS : REAL_SLOW_MS / 2);
}

static void on_pause(struct detector_run *r, const struct event *e)
{
	for (int peer = 0; peer < play_nodes(r->p); peer++) {
		struct link_state *l = link_of(r, e->src, peer);
		if (may_be_unread(r->p, l, e->t_ns)) {
			l->read_late = true;
			arrivals_doubt(&l->arrivals);
		}
	}
}

/* --- one reply, about one peer --- */

struct query {
	struct detector_run *r;
	const struct op *op;
	struct link_state *link;
	int peer, threshold;
	const struct event *since; /* the latest heartbeat, or the node's start */
	struct range silence;      /* when the node handled the request */
};

static const char *say_since(const struct query *q)
{
	return q->link->received ? "its last heartbeat arrived" : "starting without a heartbeat from it";
}

static const char *claim_since(const struct query *q)
{
	return q->link->received ? "got its last heartbeat" : "started";
}

static const char *say_estimate(const struct query *q)
{
	struct estimate e = arrivals_estimate(&q->link->arrivals);
	return play_text(q->r->p, "mean %.0f ms, standard deviation %.0f ms", e.mean, e.deviation);
}

static const char *say_timeout(const struct query *q, struct range allowed)
{
	struct play *p = q->r->p;
	struct estimate e = arrivals_estimate(&q->link->arrivals);
	switch (q->r->detector) {
	case FIXED: return play_text(p, "the timeout is %lld ms", (long long)q->r->timeout_ms);
	case ADAPTIVE:
		return play_text(p, "the timeout is %.0f ms (%s)", e.mean + DEVIATIONS * e.deviation, say_estimate(q));
	case PHI:
		return play_text(p, "phi reaches %s threshold %d after %.0f ms (%s)", q->op->key ? "the" : "the default",
			q->threshold, e.mean + q->r->deviations[q->threshold].most * e.deviation, say_estimate(q));
	default:
		return play_text(p, "the timeout for this %s link must be between %.0f and %.0f ms",
			arrivals_are_steady(&q->link->arrivals) ? "steady" : "bursty", allowed.least, allowed.most);
	}
}

/* The peer must be trusted below `least`, and suspected above `most`. */
static struct range allowed_timeout(const struct query *q)
{
	const struct detector_run *r = q->r;
	const struct arrivals *a = &q->link->arrivals;
	if (r->detector == FIXED)
		return (struct range){ (double)r->timeout_ms - PERIOD_ERROR_MS, (double)r->timeout_ms + LAG_MS };
	if (a->unsure || (r->detector == OWN && !arrivals_are_steady(a) && !arrivals_are_bursty(a)))
		return (struct range){ 0, INFINITY };
	if (r->detector == OWN)
		return arrivals_are_steady(a) ? (struct range){ STEADY_TRUST_MS, STEADY_DETECT_MS } :
			(struct range){ BURSTY_TRUST_MS, BURSTY_DETECT_MS };
	struct range t = timeout_range(a,
		r->detector == PHI ? r->deviations[q->threshold] : (struct range){ DEVIATIONS, DEVIATIONS });
	return (struct range){ t.least, t.most + LAG_MS };
}

/* A hint that comes first if the node's wall clock has jumped; or "". */
static const char *clock_hint(const struct query *q)
{
	bool may_matter = q->r->detector != FIXED && q->r->node[q->op->node].jumped;
	return !may_matter ? "" :
		"how did {b} measure this silence? Its wall clock has jumped. Are silences and intervals on the monotonic "
		"clock? If so: ";
}

/* A hint that comes first if the node's own pause has ended during this silence, or within the window; or "". */
static const char *pause_hint(const struct query *q)
{
	struct play *p = q->r->p;
	const struct event *resumed = q->r->node[q->op->node].resumed;
	if (!resumed || in_ms(q->since->t_ns - resumed->t_ns) > (q->r->detector == FIXED ? 0 : WINDOW * PERIOD_MS))
		return "";
	return play_text(p, "{b} itself was paused until %s. Does that %s? It must not. Otherwise: ",
		say_time(p, resumed->t_ns), resumed->seq > q->since->seq ?
			"restart or shorten the silence, or change the window" :
			"make it clear the window, or leave out intervals");
}

/* The intervals that the node should have, and the rules that matter for these; or "". */
static const char *window_hint(const struct query *q)
{
	struct play *p = q->r->p;
	const struct link_state *l = q->link;
	const char *list = "", *peer = play_node_name(p, q->peer);
	int n = l->arrivals.count < WINDOW ? l->arrivals.count : WINDOW;
	bool has_zero = false;
	if (q->r->detector == FIXED || q->r->detector == OWN || q->silence.least > LONG_SILENCE_MS)
		return "";
	for (int i = n - 1; i >= 0; i--) {
		list = play_text(p, "%s %.0f", list, l->arrivals.intervals[i]);
		has_zero |= l->arrivals.intervals[i] < 1;
	}
	return play_text(p, "after %d heartbeats from %s, the window of {b} should %s%s%s%s%s. If the window is right, ",
		l->heartbeats, peer, n ? play_text(p, "hold %d intervals, in ms:%s", n, list) : "be empty",
		l->heartbeats <= WINDOW ? ". The time from init to the first heartbeat is not an interval" : "",
		has_zero ? ". Heartbeats in the same millisecond add an interval of 0" : "",
		l->outages ? ". An interval of more than 1,000 ms is left out, and the others are kept" : "",
		n < MIN_SAMPLES ? ". With fewer than five, mean and deviation are both 100 ms" : "");
}

/* The node's wall clock has jumped during this silence. */
static bool has_jumped(const struct query *q)
{
	return q->r->node[q->op->node].jumped > q->since->seq;
}

/* If exactly one mistake explains every reply of the run, cites its rule and names it in the hint. */
static void diagnose(const struct query *q, struct facts *f)
{
	struct play *p = q->r->p;
	enum mistake found = NO_MISTAKE;
	if ((q->r->detector != ADAPTIVE && q->r->detector != PHI) || !play_time_is_exact(p))
		return;
	for (enum mistake m = NO_MISTAKE + 1; m < MISTAKES; m++) {
		if (check_trace(p, m)->is_refuted)
			continue;
		if (found)
			return;
		found = m;
	}
	if (!found)
		return;
	f->lesson_rule = mistakes[found].lesson_rule;
	f->hint = play_text(p, "all replies in this run fit a detector %s. %s", mistakes[found].detector,
		mistakes[found].question);
}

static int suspicion_rule(const struct query *q, bool suspected, bool persists)
{
	if (q->r->detector == OWN)
		return RULE_LINK_BOUNDS;
	if (persists)
		return RULE_RETRACTION;
	if (has_jumped(q))
		return RULE_MONOTONIC_TIME;
	if (!suspected && q->silence.least > LONG_SILENCE_MS)
		return RULE_COMPLETENESS;
	if (!suspected && !q->link->received && q->r->detector == FIXED)
		return RULE_UNHEARD_PEERS;
	if (q->r->detector == FIXED)
		return suspected ? RULE_ACCURACY : RULE_COMPLETENESS;
	return q->r->detector == PHI ? RULE_THRESHOLDS : RULE_ADAPTIVE;
}

static void check_suspicion(const struct query *q, bool suspected)
{
	const struct detector_run *r = q->r;
	struct range allowed = allowed_timeout(q), limit = allowed;
	bool is_allowed = suspected ? q->silence.most >= allowed.least : q->silence.least <= allowed.most;
	if (!is_allowed && !play_supports(r->p, EXACT_TIME, "the exact period and timeout"))
		limit = (struct range){ allowed.least / 3, allowed.most * 1.5 + REAL_SLACK_MS };
	bool just_resumed = in_ms(q->op->call_ns - r->node[q->op->node].running_ns) <= LAG_MS;
	if (suspected ? q->silence.most >= limit.least : q->silence.least <= limit.most || just_resumed)
		return;
	q->r->is_refuted = true;
	if (r->mistake)
		return;
	bool persists = suspected && q->link->was_suspected;
	const char *hint = persists ?
		"{b} suspected {x} before that heartbeat too. Does a heartbeat end a suspicion immediately?" :
		suspected ? early_hints[r->detector] : late_hints[r->detector];
	if (!suspected && q->silence.least > LONG_SILENCE_MS)
		hint = "does {b} keep suspecting a peer, however long its silence is?";
	struct facts f = { .at = { q->since->seq, q->op->return_seq }, .n = { llround(q->silence.most) },
		.text = { play_node_name(r->p, q->peer), say_timeout(q, allowed), say_since(q), claim_since(q) },
		.nodes = lane_bit(q->peer), .lesson_rule = suspicion_rule(q, suspected, persists) };
	struct wording words = suspected ? too_early : too_late;
	words.hint = play_text(r->p, "%s%s%s%s", pause_hint(q), clock_hint(q), persists ? "" : window_hint(q), hint);
	diagnose(q, &f);
	play_fail_as(r->p, &words, &f);
}

/* The two requests must agree, unless time has passed or a heartbeat has arrived in between. */
static void check_threshold(const struct query *q, bool suspected)
{
	struct play *p = q->r->p;
	const struct op *phi = q->link->phi_op;
	if (!phi || q->r->mistake || !play_supports(p, EXACT_STEPS, "the check that suspicion agrees with phi") ||
		phi->call_ns != q->op->return_ns || phi->call_seq < q->since->seq ||
		(suspected ? q->link->phi > q->threshold - PHI_ROUNDING : q->link->phi < q->threshold + PHI_ROUNDING))
		return;
	FAIL_AS(p, &inconsistent, .at = { phi->return_seq, q->op->return_seq }, .n = { q->threshold },
		.text = { play_node_name(p, q->peer), say_answer(p, phi), suspected ? "trusts" : "suspects",
			say_answer(p, q->op) },
		.claims = { CLAIM(phi->return_seq, play_text(p, "gave it phi %.2f", fmin(q->link->phi, PHI_MAX))),
			CLAIM_WRONG(q->op->return_seq,
			play_text(p, "%s it at threshold %d", suspected ? "suspects" : "trusts", q->threshold)) });
}

static void check_phi(const struct query *q, double phi)
{
	struct play *p = q->r->p;
	struct range allowed = phi_range(&q->link->arrivals, q->silence);
	if (q->link->arrivals.unsure || (fmin(phi, PHI_MAX) >= allowed.least && fmin(phi, PHI_MAX) <= allowed.most) ||
		!play_supports(p, EXACT_TIME, "the value of phi"))
		return;
	q->r->is_refuted = true;
	if (q->r->mistake)
		return;
	const char *expected = play_text(p, "phi of about %.2f for %s (%s)",
		phi_of(arrivals_estimate(&q->link->arrivals), q->silence.most), play_node_name(p, q->peer), say_estimate(q));
	struct facts f = { .at = { q->since->seq, q->op->return_seq }, .n = { llround(q->silence.most) },
		.text = { expected, say_answer(p, q->op), say_since(q) },
		.hint = play_text(p, "%s%s%s%s", pause_hint(q), clock_hint(q), window_hint(q), wrong_phi.hint),
		.lesson_rule = has_jumped(q) ? RULE_MONOTONIC_TIME : RULE_ACCRUAL,
		.subject = SUBJECT("node", play_node_name(p, q->peer), 0),
		.claims = { CLAIM(q->since->seq, claim_since(q)),
			CLAIM_WRONG(q->op->return_seq, play_text(p, "gave it phi %.3g", phi)) } };
	diagnose(q, &f);
	play_fail_as(p, &wrong_phi, &f);
}

static void measure_quality(const struct query *q, bool suspected)
{
	const struct sight *s = sights_of(q->r->sights, q->op->node, q->peer);
	struct quality *m = &q->r->quality[q->threshold];
	const struct event *received = q->link->received;
	if (s->kind == SIGHT_HERE && received && received->t_ns >= s->since_ns) {
		m->asked_alive++;
		m->false_positives += suspected;
	}
	if (s->kind == SIGHT_GONE && suspected && s->since_ns > 0 && q->link->detected_ns[q->threshold] != s->since_ns) {
		q->link->detected_ns[q->threshold] = s->since_ns;
		m->detections++;
		m->detection_ns += q->op->return_ns - s->since_ns;
	}
}

/* False if the node may have handled the request before or after the latest heartbeat, or was short of time. */
static bool is_decidable(const struct query *q)
{
	int64_t slow_ns = q->r->node[q->op->node].slow_ns;
	return q->since->seq < q->op->call_seq && !q->link->read_late &&
		!may_be_unread(q->r->p, q->link, q->op->call_ns) &&
		(!slow_ns || in_ms(q->op->return_ns - slow_ns) > 2 * WINDOW * PERIOD_MS);
}

static struct query query_of(struct detector_run *r, const struct op *op, int peer)
{
	const struct node_state *n = &r->node[op->node];
	struct link_state *l = link_of(r, op->node, peer);
	const struct event *latest = l->received ? l->received : n->ready, *earliest = l->received ? latest : n->started;
	return (struct query){ r, op, l, peer, op->key ? (int)op->key : THRESHOLD_DEFAULT, latest,
		{ in_ms(op->call_ns - latest->t_ns), in_ms(op->return_ns - earliest->t_ns) } };
}

/* --- replies --- */

static lane_set read_suspected(struct play *p, const struct op *op)
{
	const json_t *list = json_get(play_answer(p, op), "suspected");
	lane_set set = 0;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *name = json_string_value(json_array_get(list, i));
		int lane = name ? lane_find(play_lanes(p), slice_of(name)) : LANE_NONE;
		if (!lane_is_node(play_lanes(p), lane) || lane == op->node)
			FAIL_AS(p, &not_a_peer, .at = { op->return_seq }, .text = { say_answer(p, op) });
		set |= lane_bit(lane);
	}
	return set;
}

static void take_suspicion(const struct query *q, bool suspected)
{
	measure_quality(q, suspected);
	if (!is_decidable(q))
		return;
	q->link->was_suspected &= q->r->detector != PHI; /* the previous reply may have had another threshold */
	check_threshold(q, suspected);
	check_suspicion(q, suspected);
	q->link->was_suspected = suspected && q->silence.most >= PERIOD_MS;
}

static void take_phi(const struct query *q)
{
	struct play *p = q->r->p;
	const json_t *phi = json_get(json_get(play_answer(p, q->op), "phi"), play_node_name(p, q->peer));
	if (!json_is_number(phi))
		FAIL_AS(p, &no_phi, .at = { q->op->return_seq }, .text = { play_node_name(p, q->peer), say_answer(p, q->op) });
	if (is_decidable(q))
		check_phi(q, json_number_value(phi));
	q->link->phi_op = q->op;
	q->link->phi = json_number_value(phi);
}

static void on_reply(struct detector_run *r, const struct op *op)
{
	bool is_phi = strcmp(op->f, "phi") == 0;
	lane_set suspected = is_phi ? 0 : read_suspected(r->p, op);
	if (!play_time_is_exact(r->p) && in_ms(op->return_ns - op->call_ns) > REAL_SLOW_MS)
		r->node[op->node].slow_ns = op->return_ns;
	for (int peer = 0; peer < play_nodes(r->p); peer++) {
		if (peer == op->node)
			continue;
		struct query q = query_of(r, op, peer);
		need_heartbeats(r, op->node, peer, op->call_ns, op->return_seq);
		if (is_phi)
			take_phi(&q);
		else
			take_suspicion(&q, (suspected & lane_bit(peer)) != 0);
	}
}

/* --- the run --- */

static bool is_heartbeat(struct play *p, const struct event *e)
{
	const struct event *sent = e->kind == EVENT_RECV ? trace_message(play_trace(p), e->msg) : e;
	return sent && lane_is_node(play_lanes(p), e->dst) && e->src != e->dst &&
		slice_is(trace_type_name(play_trace(p), sent->type), "heartbeat");
}

static void note_jump(struct detector_run *r, const struct event *e)
{
	struct fault f[2];
	if (!event_faults(play_lanes(r->p), e, f))
		return;
	for (int node = 0; node < play_nodes(r->p); node++)
		if (f[0].from & lane_bit(node))
			r->node[node].jumped = e->seq;
}

static void take_event(struct detector_run *r, const struct event *e)
{
	sights_take(r->sights, e);
	if (e->kind == EVENT_FAULT && fault_is_of_clocks((int)e->arg))
		note_jump(r, e);
	if (!lane_is_node(play_lanes(r->p), e->src))
		return;
	struct node_state *n = &r->node[e->src];
	if (e->kind == EVENT_START) {
		*n = (struct node_state){ .started = e, .running_ns = e->t_ns };
		memset(link_of(r, e->src, 0), 0, (size_t)play_nodes(r->p) * sizeof *r->links);
		for (int peer = 0; peer < play_nodes(r->p); peer++)
			link_of(r, e->src, peer)->arrivals.mistake = r->mistake;
	}
	if (e->kind == EVENT_READY)
		n->ready = e;
	if (e->kind == EVENT_RESUME)
		n->resumed = e;
	if (e->kind == EVENT_READY || e->kind == EVENT_RESUME || e->kind == EVENT_PAUSE) {
		n->running = e->kind != EVENT_PAUSE;
		n->running_ns = e->t_ns;
	}
	if (e->kind == EVENT_PAUSE)
		on_pause(r, e);
	if (e->kind == EVENT_SEND && is_heartbeat(r->p, e))
		on_send(r, e);
	if (e->kind == EVENT_RECV && is_heartbeat(r->p, e))
		on_arrival(r, e);
}

static void report_quality(struct detector_run *r)
{
	for (int threshold = 1; threshold <= THRESHOLD_MAX && !play_test(r->p)->storms; threshold++) {
		const struct quality *m = &r->quality[threshold];
		const char *at = r->detector == PHI ? play_text(r->p, " at threshold %d", threshold) : "";
		if (m->detections)
			play_measure(r->p, play_text(r->p, "detection time%s", at), round(in_ms(m->detection_ns / m->detections)),
				"ms", NULL);
		if (m->asked_alive)
			play_measure(r->p, play_text(r->p, "false positives%s", at),
				100.0 * (double)m->false_positives / (double)m->asked_alive, "%", NULL);
	}
}

static void read_config(struct detector_run *r)
{
	static const char *const names[] = { [FIXED] = "fixed", [ADAPTIVE] = "adaptive", [PHI] = "phi" };
	const json_t *config = play_json(r->p, slice_of(play_test(r->p)->config));
	r->timeout_ms = json_get_int(config, "timeout_ms", 0);
	while (r->detector < OWN && strcmp(json_get_string(config, "detector", ""), names[r->detector]) != 0)
		r->detector++;
	for (int threshold = 1; threshold <= THRESHOLD_MAX; threshold++)
		r->deviations[threshold] = phi_deviations(threshold);
}

static struct detector_run *check_trace(struct play *p, enum mistake mistake)
{
	const struct trace *t = play_trace(p);
	struct detector_run *r = arena_zero(play_arena(p), sizeof *r);
	const struct op **replies = arena_zero(play_arena(p), (trace_count(t) + 1) * sizeof *replies);
	r->p = p;
	r->mistake = mistake;
	r->sights = sights_new(p, lanes_all_nodes(play_lanes(p)), 0, 0);
	r->links = arena_zero(play_arena(p), (size_t)(play_nodes(p) * play_nodes(p)) * sizeof *r->links);
	read_config(r);
	FOR_HISTORY_OPS(op, play_history(p))
		if (op->status == OP_OK)
			replies[op->return_seq] = op;
	for (uint64_t seq = 1; seq <= trace_count(t); seq++) {
		take_event(r, trace_at(t, seq));
		if (replies[seq] && r->node[replies[seq]->node].ready)
			on_reply(r, replies[seq]);
	}
	return r;
}

void need_detector(struct play *p)
{
	report_quality(check_trace(p, NO_MISTAKE));
}

void need_detector_again(struct play *p)
{
	check_trace(p, NO_MISTAKE);
}

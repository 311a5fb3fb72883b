#include "pbft.h"

#include "array.h"
#include "loops.h"
#include "parts/bft.h"
#include "phase.h"

enum {
	CHECKPOINT_INTERVAL = 10,
	PRIMARY_WINDOW = 20,
	BACKUP_WINDOW = 30,
	BURST = 30,
	BURST_CLIENT = 5, /* the first one; the workload uses those below */
	BURST_MS = 5000
};

#define PAPER "Castro and Liskov (1999), section 4.3"

static const struct wording
	two_digests = { "Checkpoints: the same log gives the same state digest", PAPER,
		"all correct replicas announce the same digest for sequence number {0}",
		"{a} announced {x} at {@a}, but {b} announced {y} at {@b}",
		"does the checkpointed state depend on anything but the executed requests, such as clients whose requests "
		"have only arrived, or the order of a hash table? Does a state transfer replace all of it?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CHECKPOINTS, .subject = SUBJECT("checkpoint", "{0}", 0),
		.claims = { CLAIM('a', "announced {z}"), CLAIM_WRONG('b', "announced {w}") } },
	skipped_checkpoint = { "Checkpoints: one follows every tenth sequence number", PAPER,
		"a checkpoint message for sequence number {0}",
		"no replica sent one, although {a} announced checkpoint {1} at {@a}",
		"is the interval the config's `checkpoint`? Do you test it after each number that you execute?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_CHECKPOINTS, .subject = SUBJECT("checkpoint", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "skipped to a later one") } },
	beyond_watermark = { "Watermarks: sequence numbers stay within a window", PAPER,
		"no vote for a sequence number more than 30 above the stable checkpoint",
		"{a} sent prepare for sequence number {0} at {@a}, when its stable checkpoint was at most {1}",
		"does your replica ignore messages above its high watermark, counted from its stable checkpoint?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_WATERMARKS, .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "prepared it") } },
	beyond_window = { "Watermarks: the primary stays within its window", PAPER,
		"no pre_prepare more than {2} above the primary's stable checkpoint",
		"{a} assigned sequence number {0} at {@a}, when its stable checkpoint was at most {1}",
		"does the primary hold requests back while its window is full, and order them when the next checkpoint "
		"becomes stable?", .lesson_rule = RULE_PRIMARY_WINDOW, .subject = SUBJECT("sequence number", "{0}", 0),
		.kind = FINDING_OTHER, .claims = { CLAIM_WRONG('a', "assigned it") } };

/* The sequence number of a message of that type which a node sent; -1 for any other event. */
static int64_t number_sent(struct play *p, const struct event *e, const char *type)
{
	int64_t number;
	bool matches = e->kind == EVENT_SEND && lane_is_node(play_lanes(p), e->src) &&
		slice_is(trace_type_name(play_trace(p), e->type), type);
	if (!matches)
		return -1;
	if (!bft_is_correct(p, e->src))
		return bft_int(e, "number");
	return have_int_field(p, e, "number", &number, "the checkpoints and watermarks") ? number : -1;
}

struct checkpoint {
	int64_t number;
	const struct event *first; /* borrowed from the trace */
	lane_set senders;
};

struct checkpoints {
	struct checkpoint *item;
	size_t n, cap;
};

/* Records the event if it is a correct replica's checkpoint message, and returns its entry; otherwise NULL. */
static const struct checkpoint *record(struct play *p, struct checkpoints *all, const struct event *e)
{
	int64_t number = number_sent(p, e, "checkpoint");
	if (number < 0 || (play_traitors(p) & lane_bit(e->src)))
		return NULL;
	size_t i = 0;
	while (i < all->n && all->item[i].number != number)
		i++;
	if (i == all->n)
		ARENA_APPEND(play_arena(p), all->item, all->n, all->cap, (struct checkpoint){ number, e, 0 });
	all->item[i].senders |= lane_bit(e->src);
	return &all->item[i];
}

static int faults_tolerated(struct play *p) { return (play_nodes(p) - 1) / 3; }

/* The replica's own message and those of Byzantine replicas count without being seen. */
static int64_t highest_stable(struct play *p, const struct checkpoints *all, int node)
{
	int64_t highest = 0;
	for (size_t i = 0; i < all->n; i++) {
		lane_set senders = all->item[i].senders | lane_bit(node) | play_traitors(p);
		if (lane_set_count(senders) > 2 * faults_tolerated(p) && all->item[i].number > highest)
			highest = all->item[i].number;
	}
	return highest;
}

int64_t pbft_highest_stable(struct play *p, const struct event *sent)
{
	struct checkpoints all = { 0 };
	for (uint64_t seq = 1; seq < sent->seq; seq++)
		record(p, &all, trace_at(play_trace(p), seq));
	return highest_stable(p, &all, sent->src);
}

static int count_senders(struct play *p, const struct event *checkpoint)
{
	lane_set senders = 0;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "checkpoint")
		if (bft_is_correct(p, e->src) && fields_same(e->text, checkpoint->text, "number digest"))
			senders |= lane_bit(e->src);
	return lane_set_count(senders);
}

/* The digest that fewer replicas announce counts as the wrong one. */
[[noreturn]] static void fail_digests(struct play *p, const struct event *first, const struct event *second)
{
	const struct event *a = count_senders(p, first) < count_senders(p, second) ? second : first;
	const struct event *b = a == first ? second : first;
	FAIL_AS(p, &two_digests, .at = { a->seq, b->seq }, .n = { bft_int(a, "number") },
		.text = { play_quote(p, pbft_digest(p, a)), play_quote(p, pbft_digest(p, b)), pbft_brief_digest(p, a),
			pbft_brief_digest(p, b) });
}

void pbft_need_equal_checkpoints(struct play *p)
{
	struct checkpoints all = { 0 };
	if (lane_set_count(play_traitors(p)) > faults_tolerated(p))
		return;
	FOR_TRACE(e, play_trace(p), 1) {
		const struct checkpoint *c = record(p, &all, e);
		if (!c)
			continue;
		if (!slice_eq(c->first->text, e->text) && !fields_same(c->first->text, e->text, "digest"))
			fail_digests(p, c->first, e);
	}
}

void pbft_need_every_checkpoint(struct play *p)
{
	struct checkpoints all = { 0 };
	FOR_EVENTS(e, p, 0, EVENT_SEND, "checkpoint")
		record(p, &all, e);
	for (size_t i = 0; i < all.n; i++) {
		int64_t previous = (all.item[i].number - 1) / CHECKPOINT_INTERVAL * CHECKPOINT_INTERVAL;
		size_t k = 0;
		while (k < all.n && all.item[k].number != previous)
			k++;
		if (previous > 0 && k == all.n)
			FAIL_AS(p, &skipped_checkpoint, .at = { all.item[i].first->seq }, .n = { previous, all.item[i].number });
	}
}

/* A new primary must repeat the numbers that it carries over, so only a number above all earlier ones counts. Its
 * window is checked only without Byzantine replicas. */
void pbft_need_windows(struct play *p)
{
	struct checkpoints all = { 0 };
	int64_t assigned = 0;
	if (lane_set_count(play_traitors(p)) > faults_tolerated(p))
		return;
	FOR_TRACE(e, play_trace(p), 1) {
		int64_t number = number_sent(p, e, "pre_prepare");
		int64_t prepared = number_sent(p, e, "prepare");
		record(p, &all, e);
		if (prepared > BACKUP_WINDOW && !(play_traitors(p) & lane_bit(e->src)) &&
			prepared - highest_stable(p, &all, e->src) > BACKUP_WINDOW)
			FAIL_AS(p, &beyond_watermark, .at = { e->seq }, .n = { prepared, highest_stable(p, &all, e->src) },
				.claims = { bft_claim_trigger(p, e) });
		if (number <= assigned)
			continue;
		assigned = number;
		int64_t stable = highest_stable(p, &all, e->src);
		if (number - stable > PRIMARY_WINDOW && !play_traitors(p))
			FAIL_AS(p, &beyond_window, .at = { e->seq }, .n = { number, stable, PRIMARY_WINDOW });
	}
}

void pbft_play_burst(struct play *p)
{
	const struct op *add[BURST];
	for (int i = 0; i < BURST; i++) {
		const char *body = play_text(p, "{\"type\":\"add\",\"amount\":%d}", i + 1);
		add[i] = play_send_body(p, BURST_CLIENT + i, ALL_NODES, slice_of(body), BURST_MS);
	}
	for (int i = 0; i < BURST; i++) {
		play_wait(p, add[i]);
		need_answer(p, add[i]);
		need_keys(p, add[i]);
	}
}

/* --- a node that has no view changes yet --- */

enum { WATCH_MS = 100, VIEW_CHANGE_MS = 4000 }; /* a client waits 5 s */

static void resume_unless_replaced(struct play *p, void *)
{
	if (event_after(p, 0, EVENT_SEND, "view_change") || event_after(p, 0, EVENT_RESUME, NULL))
		return;
	const struct event *pause = event_after(p, 0, EVENT_PAUSE, NULL);
	if (!pause || play_now(p) < pause->t_ns + VIEW_CHANGE_MS * NS_PER_MS) {
		play_at(p, WATCH_MS, resume_unless_replaced, NULL);
		return;
	}
	play_skip(p, "the size of the log", "no replica requested a view change (part 3)");
	play_fault(p, (struct fault){ .kind = FAULT_RESUME, .from = lane_bit(N1) });
}

void pbft_allow_no_view_change(struct play *p) { resume_unless_replaced(p, NULL); }

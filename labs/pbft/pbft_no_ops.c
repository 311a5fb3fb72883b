/* pbft_no_ops.c - a script (pbft_script.c) in which view 1 carries over a full window of no-ops. Its Byzantine
 * primary n2 then ignores a request, and n4 finally starts view 3. */
#include "parts/bft.h"
#include "pbft.h"
#include "scene.h"
#include "situation.h"

#define PAPER "Castro and Liskov (1999), section 4.4"
#define NONE_SENT "n4 sent none within 4 s after {@a}"

enum { INTERVAL = 10, STABLE = 20, WINDOW = 30 };

static const struct wording
	few_changes = { "View change: a new view needs 2f + 1 view_change messages", PAPER,
		"no vote in view 1, whose new_view has only {0} view_change messages", "n4 sent prepare at {@a}",
		"does your replica require 2f + 1 entries in `changes`, with f computed from node_ids?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_NEW_VIEW, .subject = SUBJECT("view", "1", 0),
		.claims = { CLAIM_WRONG('a', "sent prepare in it") } },
	unsigned_view = { "Authentication: messages with invalid signatures are ignored", PAPER,
		"no vote in view 1, whose only complete new_view has an invalid signature", "n4 sent prepare at {@a}",
		"does your replica verify the signature of a new_view too, with the key of that view's primary?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_AUTHENTICATION, .subject = SUBJECT("view", "1", 0),
		.claims = { CLAIM('b', "sent a forged new_view"), CLAIM_WRONG('a', "sent prepare in it") } },
	no_vote = { "View change: a replica votes for what a new view carries over", PAPER,
		"a {x} for the no-op at sequence number {0} in view 1. The new_view has a certificate for number 30, "
		"and gaps below",
		NONE_SENT, "what did your replica expect at this number after the new_view, and what did it do with the "
			"pre_prepare? Does it fill every gap with \"null\", and vote for that without a request? Does it keep "
			"votes that arrive before their pre_prepare?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_CARRY_OVER, .subject = SUBJECT("sequence number", "{0}", 0) },
	no_checkpoint = { "Checkpoints: a replica announces every tenth sequence number", SOURCE_GUIDE ", part 2",
		"a checkpoint for sequence number {0}. All numbers up to 30 are committed no-ops", NONE_SENT,
		"does your replica execute a no-op, and announce a checkpoint after it too? When several numbers become "
		"executable together, does it check each?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_CHECKPOINTS, .subject = SUBJECT("checkpoint", "{0}", 0) },
	no_timeout = { "View change: a replica suspects a primary that ignores a request", PAPER,
		"a view_change for view 2, 500 ms after the request of {@a}, which n2 never ordered",
		"n4 {z}. Meanwhile n2 repeated its new_view and ordered no-ops, and further requests arrived",
		"does the timeout count from the arrival of the oldest waiting request? A repeated new_view, another request "
		"and the execution of other sequence numbers must not restart it", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TIMEOUT, .subject = SUBJECT("view", "2", 0) },
	wrong_stable = { "Garbage collection: checkpoints bound the log", "Castro and Liskov (1999), section 4.3",
		"a view_change with a valid certificate for checkpoint 20", "n4 sent one with the checkpoint {0} at {@a}{x}",
		"n4 received 2f + 1 checkpoints for 20, then for 10, and too few valid, matching ones for 30. Does the "
		"stable checkpoint only move forward, on verified messages from distinct replicas with one digest?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_BOUNDED_LOG, .subject = SUBJECT("checkpoint", "20", 0),
		.claims = { CLAIM_WRONG('a', "showed {y}checkpoint {0}") } },
	not_listed = { "View change: a view_change lists the latest prepared certificates", PAPER,
		"a valid certificate from view 1 for each sequence number from 21 to 30",
		"n4's view_change at {@a} has none for {0}",
		"does your replica list all certificates above its stable checkpoint, also for no-ops and executed numbers?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_CERTIFICATES, .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "has no certificate") } },
	replaced_stable = { "View change: a replica verifies every view_change inside a new_view", PAPER,
		"no vote for the executed number 30 in view {0}. Each view_change in its new_view is signed for checkpoint 30",
		"n4 sent prepare at {@a}. The Byzantine primary had replaced each `stable` with the initial checkpoint",
		"the signature covers `number`, but not `stable`. Does your replica check that both name the same checkpoint?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VERIFICATION, .subject = SUBJECT("sequence number", "30", 0),
		.claims = { CLAIM('b', "hid checkpoint 30"), CLAIM_WRONG('a', "prepared it again") } },
	not_carried = { "View change: a new view keeps the latest prepared request", PAPER,
		"a pre_prepare for the no-op at sequence number {0} in view 3, which n4 leads and all others have requested",
		NONE_SENT, "does the new primary send a pre_prepare for every number that it carries over, also for gaps and "
		"for those that it has executed?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_CARRY_OVER, .subject = SUBJECT("sequence number", "{0}", 0) };

/* --- messages --- */

static lane_set quorum_of(struct play *p) { return pbft_played(p, 0, bft_quorum(p)); }

static uint64_t vote(struct play *p, lane_set nodes, const char *type, int64_t number)
{
	return pbft_send_from(p, nodes, pbft_members(p, type, 1, number, PBFT_NULL), "");
}

/* For a no-op at the end of the window. */
static const char *evidence(struct play *p, int view)
{
	return pbft_change_evidence(p, pbft_no_op_certificate(p, view, WINDOW));
}

static const char *change(struct play *p, int view, int certified_view)
{
	return pbft_members(p, "view_change", view, 0, play_digest(p, play_text(p, "%d %d null", certified_view, WINDOW)));
}

static const char *changes_with(struct play *p, lane_set nodes, const char *members, const char *more)
{
	const char *changes = "";
	for (; nodes; nodes &= nodes - 1)
		changes = play_text(p, "%s%s\"%s\":%s", changes, *changes ? "," : "", play_node_name(p, lane_first(nodes)),
			pbft_signed_body(p, lane_first(nodes), members, more));
	return play_text(p, ",\"changes\":{%s}", changes);
}

static const char *changes_of(struct play *p, lane_set nodes)
{
	return changes_with(p, nodes, change(p, 1, 0), evidence(p, 0));
}

static void send_new_view(struct play *p, lane_set nodes)
{
	pbft_send_from(p, lane_bit(N2), pbft_members(p, "new_view", 1, 0, PBFT_NULL), changes_of(p, nodes));
}

/* A replica must survive these. */
static void send_extreme_votes(struct play *p, int node)
{
	static const char *const types[] = { "pre_prepare", "prepare", "commit", "checkpoint" };
	static const int64_t numbers[] = { 0, -1, -1000003, INT32_MAX, INT64_C(9007199254740991) };
	for (size_t type = 0; type < ARRAY_LEN(types); type++)
		for (size_t i = 0; i < ARRAY_LEN(numbers); i++) {
			pbft_send_from(p, lane_bit(node),
				pbft_members(p, types[type], strcmp(types[type], "checkpoint") != 0, numbers[i],
				PBFT_NULL), "");
			pbft_send_from(p, lane_bit(node), pbft_members(p, types[type], numbers[i], 1, PBFT_NULL), "");
		}
}

struct search {
	const char *type;
	int64_t view, number;
	uint64_t read;
	const struct event *found;
};

static bool has_sent(struct play *p, void *arg)
{
	struct search *s = arg;
	while (!s->found && s->read < trace_count(play_trace(p))) {
		const struct event *e = message_since(p, s->read, EVENT_SEND, s->type, lane_bit(N4), scene_all(p));
		s->read = e ? e->seq : trace_count(play_trace(p));
		s->found = e && bft_int(e, "view") == s->view && bft_int(e, "number") == s->number ? e : NULL;
	}
	return s->found != NULL;
}

/* n4's messages of that type and view for the nearest sequence numbers below and above the missing one. */
static void claim_neighbours(struct play *p, const struct search *s, struct finding_claim claims[2])
{
	const struct event *nearest[2] = { NULL, NULL };
	FOR_EVENTS(e, p, 0, EVENT_SEND, s->type) {
		int64_t number = bft_int(e, "number");
		bool is_above = number > s->number;
		int64_t best = nearest[is_above] ? bft_int(nearest[is_above], "number") : 0;
		if (e->src != N4 || bft_int(e, "view") != s->view ||
			(nearest[is_above] && (is_above ? number >= best : number <= best)))
			continue;
		nearest[is_above] = e;
		claims[is_above] = (struct finding_claim)CLAIM(e->seq,
			play_text(p, "sent %s %lld", s->type, (long long)number));
	}
}

/* `cause` is the place of the last message that it needs. */
static const struct event *expect(struct play *p, struct search s, uint64_t cause, const struct wording *missing)
{
	if (has_sent(p, &s) || play_until(p, has_sent, &s, REACT_MS))
		return s.found;
	struct finding_claim around[2] = { { 0 } };
	claim_neighbours(p, &s, around);
	FAIL_AS(p, missing, .at = { cause }, .n = { s.number }, .text = { s.type }, .nodes = lane_bit(N4),
		.claims = { around[0], around[1],
			CLAIM_NEVER(N4, play_text(p, "sent no %s %lld", s.type, (long long)s.number)) });
}

#define SENT(kind, in_view, at) ((struct search){ .type = (kind), .view = (in_view), .number = (at) })

/* --- the script --- */

/* Returns false if n4 takes the invalid new_view as proof that n2 is faulty, and requests a later view. */
static bool start_view_1(struct play *p)
{
	pbft_send_from(p, quorum_of(p), change(p, 1, 0), evidence(p, 0));
	send_new_view(p, pbft_played(p, 0, bft_quorum(p) - 1));
	vote(p, lane_bit(N2), "pre_prepare", 1);
	const struct event *e = message_since(p, 0, EVENT_SEND, "prepare", lane_bit(N4), scene_all(p));
	if (e)
		FAIL_AS(p, &few_changes, .at = { e->seq }, .n = { bft_quorum(p) - 1 });
	uint64_t forged = pbft_send_forged(p, N2, pbft_members(p, "new_view", 1, 0, PBFT_NULL),
		changes_of(p, quorum_of(p)));
	vote(p, lane_bit(N2), "pre_prepare", 1);
	e = message_since(p, 0, EVENT_SEND, "prepare", lane_bit(N4), scene_all(p));
	if (e)
		FAIL_AS(p, &unsigned_view, .at = { e->seq, forged });
	send_new_view(p, quorum_of(p));
	return !pbft_await_request(p, 0, 1, 1);
}

/* The lowest number commits last, so all become executable together. */
static uint64_t commit_window(struct play *p)
{
	uint64_t last = 0;
	for (int number = WINDOW; number >= 1; number--) {
		vote(p, quorum_of(p) & ~lane_bit(N2), "prepare", number);
		last = vote(p, lane_bit(N2), "pre_prepare", number);
	}
	for (int number = 1; number <= WINDOW; number++) {
		expect(p, SENT("prepare", 1, number), last, &no_vote);
		expect(p, SENT("commit", 1, number), last, &no_vote);
	}
	for (int number = WINDOW; number >= 1; number--)
		last = vote(p, quorum_of(p), "commit", number);
	return last;
}

static void announce(struct play *p, lane_set nodes, int number, const char *digest)
{
	pbft_send_from(p, nodes, pbft_members(p, "checkpoint", 0, number, digest), "");
}

/* With n4's own, checkpoint 30 has 2f matching messages. */
static void exchange_checkpoints(struct play *p, uint64_t committed)
{
	const char *digests[WINDOW / INTERVAL + 1];
	for (int64_t i = 1; i <= WINDOW / INTERVAL; i++)
		digests[i] = bft_string(p, expect(p, SENT("checkpoint", 0, i * INTERVAL), committed, &no_checkpoint), "digest");
	pbft_send_forged(p, N2, pbft_members(p, "checkpoint", 0, WINDOW, digests[WINDOW / INTERVAL]), "");
	announce(p, lane_bit(N2), WINDOW, PBFT_NULL);
	for (int copy = 0; copy < 2; copy++)
		announce(p, pbft_played(p, 2, bft_quorum(p) - 2), WINDOW, digests[WINDOW / INTERVAL]);
	announce(p, quorum_of(p), STABLE, digests[STABLE / INTERVAL]);
	announce(p, quorum_of(p), INTERVAL, digests[1]);
}

/* n2 keeps busy, but orders no request. Returns n4's view_change. */
static const struct event *ignore_request(struct play *p)
{
	uint64_t since = pbft_send_request(p, 1);
	for (int step = 1; step <= REACT_MS / STEP_MS; step++) {
		const struct event *e = pbft_await_request(p, since, 1, STEP_MS);
		if (e)
			return e;
		send_new_view(p, quorum_of(p));
		vote(p, lane_bit(N2), "pre_prepare", WINDOW + step);
		vote(p, quorum_of(p) & ~lane_bit(N2), "prepare", WINDOW + step);
		vote(p, quorum_of(p), "commit", WINDOW + step);
		pbft_send_request(p, 1 + step);
	}
	FAIL_AS(p, &no_timeout, .at = { since }, .nodes = lane_bit(N4), .text[2] = pbft_say_request(p, NULL, REACT_MS),
		.claims = { bft_claim_message(p, trace_at(play_trace(p), since)), CLAIM_NEVER(N4, "did not request it") });
}

static bool is_listed(struct play *p, const json_t *list, int number)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		if (json_get_int(item, "number", 0) == number && json_get_int(item, "view", 0) == 1)
			return pbft_is_certificate(p, "prepare", item);
	}
	return false;
}

static void check_view_change(struct play *p, const struct event *e)
{
	const json_t *body = play_json(p, e->text);
	bool is_proven = pbft_is_certificate(p, "checkpoint", json_get(body, "stable"));
	if (bft_int(e, "number") != STABLE || !is_proven)
		FAIL_AS(p, &wrong_stable, .at = { e->seq }, .n = { bft_int(e, "number") },
			.text = { is_proven ? "" : ", without a valid certificate", is_proven ? "" : "no proof of " },
			.hint = bft_int(e, "number") != STABLE ? NULL :
				"does `stable` have the number, the digest and the 2f + 1 signatures of that checkpoint?");
	for (int number = STABLE + 1; number <= WINDOW; number++)
		if (!is_listed(p, json_get(body, "prepared"), number))
			FAIL_AS(p, &not_listed, .at = { e->seq }, .n = { number });
}

/* n2 leads again. The others have made checkpoint 30 stable, but without their proofs it looks like a gap. */
static void hide_checkpoint(struct play *p)
{
	int view = 1 + play_nodes(p);
	const char *members = pbft_members(p, "view_change", view, WINDOW,
		play_digest(p, play_text(p, "1 %d null", WINDOW + 1)));
	const char *more = pbft_change_evidence(p, pbft_no_op_certificate(p, 1, WINDOW + 1));
	struct search prepare = SENT("prepare", view, WINDOW);
	uint64_t hidden = pbft_send_from(p, lane_bit(N2), pbft_members(p, "new_view", view, 0, PBFT_NULL),
		changes_with(p, quorum_of(p), members, more));
	pbft_send_from(p, lane_bit(N2), pbft_members(p, "pre_prepare", view, WINDOW, PBFT_NULL), "");
	play_for(p, STEP_MS);
	if (has_sent(p, &prepare))
		FAIL_AS(p, &replaced_stable, .at = { prepare.found->seq, hidden }, .n = { view });
}

void pbft_play_no_ops(struct play *p)
{
	if (!start_view_1(p)) {
		pbft_send_request(p, 1); /* a run without any request does not pass */
		return;
	}
	exchange_checkpoints(p, commit_window(p));
	send_extreme_votes(p, N2);
	check_view_change(p, ignore_request(p));
	uint64_t asked = pbft_send_from(p, quorum_of(p), change(p, 3, 1), evidence(p, 1));
	for (int number = STABLE + 1; number <= WINDOW; number++)
		expect(p, SENT("pre_prepare", 3, number), asked, &not_carried);
	hide_checkpoint(p);
}

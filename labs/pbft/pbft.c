/* pbft.c - one sum on several nodes, of which f out of 3f + 1 may lie (Castro and Liskov 1999). The traitors are the
 * judge's: it alters what a node sends, and signs with that node's key (lie.h). The rules for answers stand in
 * ledger.h, those for votes in pbft_votes.c. */
#include "byzantine.h"
#include "claims.h"
#include "live_check.h"
#include "live_setup.h"
#include "mark.h"
#include "need_field.h"
#include "parts/pictures.h"
#include "pbft.h"
#include "phase.h"
#include "query.h"
#include "situation.h"

static void judge_phases(struct play *p)
{
	need_sent(p, "pre_prepare");
	need_signed(p, "pre_prepare"); /* first: nobody votes for an order that is not */
	need_sent(p, "prepare");
	need_signed(p, "prepare");
	need_signed(p, "commit");
	ledger_judge(p);
	if (play_test(p)->day.garbage && day_is_whole(p))
		ledger_need_validation(p);
	if (play_test(p)->kind == TEST_EFFICIENCY) /* pre_prepare n - 1, prepare (n - 1) squared, commit n (n - 1) */
		play_measure(p, "theoretical count, 2n(n - 1)", 2.0 * play_nodes(p) * (play_nodes(p) - 1), "", NULL);
}

static void await_all_replies(struct play *p)
{
	const char *hint = pbft_early_checkpoint_hint(p);
	ledger_need_all_replies(p, 5000, hint ? hint : "find the last reply of the silent replica. What does it lack to "
		"execute the next sequence number? Does every replica execute and reply, not only the primary or a few?");
}

/* Whoever wants another primary, or is it, signs that too. A node may pass on the new_view of another. */
static void judge_views(struct play *p)
{
	need_signed(p, "checkpoint");
	need_signed(p, "view_change");
	need_signed_by_any(p, "new_view");
	pbft_judge_votes(p);
	pbft_need_prompt_timeout(p);
}

/* The log goes along when a primary is replaced: so long as it is short, so is that message. */
static void judge_log(struct play *p)
{
	const struct trace *t = play_trace(p);
	uint64_t at = 0;
	size_t longest = 0;
	for (uint64_t s = 1; s <= trace_count(t); s++) {
		const struct event *e = trace_at(t, s);
		if (e->kind != EVENT_SEND || e->text.n <= longest || !slice_is(trace_type_name(t, e->type), "view_change"))
			continue;
		longest = e->text.n;
		at = s;
	}
	if (longest)
		play_measure(p, "longest view_change", (double)longest, "bytes", "<= 10000");
	if (longest > 10000)
		FAIL(p, .rule = "Garbage collection: checkpoints bound the log", .source = "Castro and Liskov (1999), section 4.3",
			.expected = "every view_change is at most 10,000 bytes, regardless of the number of requests",
			.kind = FINDING_OTHER, .seen = play_text(p, "%zu bytes: %s", longest, say_event(p, at)),
			.hint = "does a replica discard old certificates once 2f + 1 matching checkpoints make a checkpoint "
				"stable?", .evidence = { at },
			.nodes = lane_bit(trace_at(t, at)->src),
			.lesson_rule = RULE_BOUNDED_LOG, .subject = SUBJECT("message", "view_change", 0),
			.claims = { CLAIM_WRONG(at, play_text(p, "sent %zu bytes", longest)) });
	if (day_is_whole(p))
		need_sent(p, "checkpoint");
	judge_views(p);
	pbft_need_every_checkpoint(p);
}

static void judge_live(struct play *p)
{
	ledger_judge_with_causes(p, pbft_cause_of_disagreement);
}

static const char *why_not_joined(struct play *p, const struct op *op)
{
	(void)p, (void)op;
	return "the Byzantine primary n1 sends its commit only to n4. Even without a waiting request, does n4 join a "
		"view change when f + 1 replicas request one, and vote again in the new view?";
}

static const char *why_not_caught_up(struct play *p, const struct op *op)
{
	if (!last_event(p, EVENT_PAUSE, 0, 0, trace_count(play_trace(p))))
		return pbft_why_stalled(p, op);
	return pbft_catch_up_hint(p);
}

static const char *why_no_new_view(struct play *p, const struct op *op)
{
	return !event_after(p, 0, EVENT_SEND, "new_view") ? pbft_why_stalled(p, op) :
		"why do the backups not accept the last new_view? Does a new primary put only verified view_change messages "
		"for its own view into `changes`?";
}

#define PART(word, says, rules) { .id = word, .title = says, .next = ledger_next, .judge = rules, \
	.unanswered = pbft_why_stalled }
static const struct part
	phases = PART("phases", "three-phase agreement", judge_phases),
	checkpoint = { .id = "checkpoint", .title = "checkpoints", .begin = pbft_allow_no_view_change, .next = ledger_next,
		.judge = judge_log, .unanswered = pbft_why_stalled },
	view = PART("view", "view changes", judge_views),
	traitor = PART("traitor", "Byzantine replicas", pbft_judge_votes),
	storm = { .id = "storm", .title = "randomized faults", .next = ledger_next, .last = "{\"type\":\"read\"}",
		.unanswered = pbft_why_stalled, .judge = pbft_judge_votes };

/* --- traitors --- */

/* What nobody has signed: that two numbers were prepared without a request. The digest is that of this claim. */
#define SIGS "\"sigs\":{\"n1\":\"0\",\"n2\":\"0\",\"n3\":\"0\",\"n4\":\"0\",\"n5\":\"0\"}"
#define INVENTED "\"prepared\":[{\"view\":0,\"number\":1,\"digest\":\"null\"," SIGS "}," \
	"{\"view\":0,\"number\":2,\"digest\":\"null\"," SIGS "}],\"digest\":\"3ea364a28754998ffec2fcc684f8fd69\""

/* The signatures below are made with the keys of CONFIG. Those of n3 are what a traitor gets by misleading one node. */
#define TWO_SIGNED "\"prepared\":[{\"view\":0,\"number\":9,\"digest\":" NO_PROOF ",\"sigs\":{\"n4\":\"0\"," \
	"\"n1\":\"89caa095b148908694895626175648ea\",\"n3\":\"d3696f6f4984d92e687eaff7ba36fcb5\"}}]," \
	"\"digest\":\"0c998563e52ea818445e5092348dfb9d\""
#define NONE_PREPARED "\"prepared\":[],\"digest\":\"e3b0c44298fc1c149afbf4c8996fb924\""
#define STABLE(n, digest, sigs) "\"number\":" #n ",\"stable\":{\"view\":0,\"number\":" #n ",\"digest\":" digest "," \
	sigs "}"
#define WANTS(view) "\"type\":\"view_change\",\"view\":" view "," NONE_PREPARED "," STABLE(0, "\"null\"", "\"sigs\":{}")
#define CHANGE(node, sig) "\"" node "\":{" WANTS("1") ",\"sig\":\"" sig "\"}"
#define TWO_WANT(more) "\"type\":\"new_view\",\"view\":1,\"number\":0,\"digest\":\"null\",\"changes\":{" \
	CHANGE("n2", "acc7462d3c09c6af9d18f619638ae034") "," CHANGE("n3", "68fce431a052dc4312564be8e1cf1b0e") more "}"
/* n2's own entry in its new_view, validly signed, with a forged certificate that number 1 has no request. */
#define OWN_FORGERY(view, digest, sig) "\"changes.n2\":{\"type\":\"view_change\",\"view\":1," \
	STABLE(0, "\"null\"", "\"sigs\":{}") ",\"prepared\":[{\"view\":" view ",\"number\":1,\"digest\":\"null\"," SIGS "}]," \
	"\"digest\":\"" digest "\",\"sig\":\"" sig "\"}"

enum { N1 = 1, N2 = 2, N3 = 4, N4 = 8 };

#define QUOTED(number) #number
#define DIGITS(macro) QUOTED(macro)
#define SWAP .swap = "number"
#define COMMIT .set = "\"type\":\"commit\""
#define ORDER "\"type\":\"pre_prepare\""
#define ALSO(type, members) { .of = type, .set = members, .besides = true }
#define ONCE(type, members) { .of = type, .with = "\"number\":1", .set = members, .besides = true }
#define TO_HALF(type) { .of = type, .to = LIE_TO_HALF, SWAP }
#define TO_HALF_TOO(type) { .of = type, .to = LIE_TO_HALF, SWAP, .besides = true }
#define THRICE(type) TO_HALF_TOO(type), TO_HALF_TOO(type), TO_HALF(type), { .of = type, .besides = true }, \
	{ .of = type, .besides = true }
/* The first primary gives the numbers in another order than requests came, and does not help to carry them out. */
#define ODD_ORDER { .of = "pre_prepare", .with = "\"view\":0", SWAP }, \
	{ .of = "commit", .with = "\"view\":0", .withhold = true }, { .of = "add_ok", .withhold = true }, \
	{ .of = "read_ok", .withhold = true }

static const struct lie
	mute[] = { { .of = "*", .withhold = true }, { 0 } },
	picky[] = { { .of = "*", .to = LIE_TO_HALF, .withhold = true }, { 0 } },
	/* Half of the nodes hear of another order than the others. */
	two_faced[] = { TO_HALF("pre_prepare"), TO_HALF("prepare"), TO_HALF("commit"), { 0 } },
	/* As a primary, and it sends a commit along with each order: three nodes say commit for a number, and not all for the
	 * same request. */
	hasty[] = { { .of = "pre_prepare", .to = LIE_TO_HALF, COMMIT, SWAP, .besides = true }, TO_HALF("pre_prepare"),
		{ .of = "pre_prepare", COMMIT, .besides = true }, TO_HALF("prepare"), TO_HALF("commit"), { 0 } },
	/* Two who say the same to n3 and something else to n4. */
	allies[] = { { .of = "pre_prepare", .to = N4, SWAP }, { .of = "prepare", .to = N4, SWAP },
		{ .of = "commit", .to = N4, SWAP }, { 0 } },
	loud[] = { TO_HALF("pre_prepare"), THRICE("prepare"), THRICE("commit"), { 0 } },
	twice[] = { { .of = "pre_prepare", .besides = true, SWAP }, { 0 } },
	liar[] = { { .of = "add_ok", .swap = "sum" }, { .of = "read_ok", .swap = "sum" },
		{ .of = "prepare", .set = "\"digest\":\"null\"" }, { .of = "commit", .set = "\"digest\":\"null\"" },
		{ .of = "checkpoint", .set = "\"digest\":\"null\"" }, { 0 } },
	replayer[] = { { .of = "*", .besides = true }, { .of = "*", .besides = true, .late_ms = 30 },
		{ .of = "*", .besides = true, .late_ms = 900 }, { 0 } },
	forger[] = { { .of = "view_change", .set = INVENTED }, { .of = "new_view", .set = "\"changes\":{}" },
		{ .of = "prepare", .besides = true, .set = "\"type\":\"new_view\",\"view\":1,\"changes\":{}" }, { 0 } },
	slow[] = { { .of = "*", .late_ms = 300 }, { 0 } },
	dreamer[] = { ONCE("pre_prepare", "\"number\":19,\"digest\":" NO_REQUEST),
		ONCE("pre_prepare", "\"number\":" DIGITS(FAR_NUMBER)), ONCE("pre_prepare", "\"number\":32"),
		{ .of = "pre_prepare", .with = "\"number\":14", .set = "\"number\":3", .besides = true }, { 0 } },
	/* A backup gives orders: in view 0, and in a view of its own for which too few have asked. */
	usurper[] = { ONCE("prepare", ORDER ",\"number\":9"), ONCE("prepare", TWO_WANT("")),
		ONCE("prepare", TWO_WANT("," CHANGE("n4", "0"))), ONCE("prepare", TWO_WANT("," CHANGE("n5", "0"))),
		ALSO("prepare", ORDER ",\"view\":1"), ONCE("commit", WANTS("0")),
		{ .of = "commit", .with = "\"number\":4", .set = WANTS(DIGITS(FAR_VIEW)), .besides = true }, { 0 } },
	/* The second primary has its proof, and does not keep to it. It also shows it for its next turn, and reuses a
	 * number below the checkpoint in it. n4 gets no vote for that checkpoint, and so does not know that it is stable. */
	faithless[] = { { .of = "new_view", .set = "\"view\":5", .besides = true, .late_ms = 100 },
		{ .of = "pre_prepare", .set = "\"view\":5", .besides = true, .late_ms = 150 },
		{ .of = "pre_prepare", .with = "\"number\":11", .set = "\"number\":1", .besides = true },
		{ .of = "checkpoint", .with = "\"number\":10", .to = N4, .withhold = true },
		{ .of = "pre_prepare", COMMIT, SWAP, .besides = true }, { .of = "pre_prepare", SWAP }, { 0 } },
	/* The second primary sends four new_view messages, each invalid in one way, and reassigns old numbers. The forged
	 * certificate of view 1 outranks the real one; that of view 0 ties with it, and is listed last. */
	unproven[] = { ALSO("new_view", "\"changes.*.prepared\":[]"),
		ALSO("new_view", OWN_FORGERY("1", "3e1b441f09144dc54316ff2d892c393f", "38000de33d5d61cc289b359e21dd7f6b")),
		ALSO("new_view", OWN_FORGERY("0", "2d7350a44a28afcc37cf62356ae68760", "8232e521cffada042b694e9d91217352")),
		{ .of = "new_view", .set = "\"changes\":{}" },
		{ .of = "pre_prepare", .with = "\"number\":1", .set = "\"digest\":\"null\"" }, { .of = "pre_prepare", SWAP },
		{ 0 } },
	/* Only n4 can execute. It has no request left that could time out, but the view change needs it. */
	favors_n4[] = { { .of = "pre_prepare", .to = N2, .withhold = true },
		{ .of = "commit", .to = N2 | N3, .withhold = true }, { .of = "view_change", .withhold = true },
		{ .of = "add_ok", .withhold = true }, { .of = "read_ok", .withhold = true }, { 0 } },
	/* The lesson leaves the format of a state transfer open. These have the reference's: a state that does not match the
	 * certificate, and a forged certificate for it. A checkpoint signed for view 1 must not get into a certificate. */
	false_state[] = { { .of = "pre_prepare", .with = "\"view\":0", .withhold = true },
		ALSO("checkpoint", "\"view\":1"),
		ALSO("state", "\"text\":\"7\""),
		{ .of = "state", .set = "\"text\":\"7\",\"stable.digest\":\"7902699be42c8a8e46fbbb4501726517\"" }, { 0 } },
	/* It starts no view itself, and tries to get a forged certificate into every other primary's new_view. */
	saboteur[] = { { .of = "pre_prepare", .withhold = true }, { .of = "new_view", .withhold = true },
		{ .of = "view_change", .set = INVENTED }, { 0 } },
	odd_order[] = { ODD_ORDER, { 0 } },
	/* No replica hears of number 3, so the new view has a gap below number 4. */
	with_gap[] = { { .of = "pre_prepare", .with = "\"number\":4", .withhold = true }, ODD_ORDER, { 0 } },
	invented[] = { ODD_ORDER, ALSO("view_change", TWO_SIGNED),
		ALSO("view_change", NONE_PREPARED "," STABLE(10, NO_STATE, SIGS)), { .of = "view_change", .set = INVENTED },
		{ 0 } };

static const struct lie *const any_way[] = { mute, picky, two_faced, loud, twice, liar, replayer, forger, slow, NULL };

static const struct byzantine_format format = {
	.round = { "view", "number" }, .numbers = BYZANTINE_LIST("view", "number"), .value = "digest",
	.values = BYZANTINE_LIST("null"),
	.certificates = BYZANTINE_LIST("prepared digest", "prepared", "stable number", "changes"),
	.links = LINKS_DELAYED, .partition_ms = 700,
};

/* --- tests --- */

#define CLUSTER(in, n) .part = &in, .nodes = n, .config = CONFIG, .treason.signs = "type view number digest", \
	.day.node = ALL_NODES
#define FOUR(in) CLUSTER(in, 4), .day.answered = 100
#define SEVEN(in) CLUSTER(in, 7), .day.answered = 100
#define WAY(of) .treason.ways = (const struct lie *const[]){ of, NULL }
#define BY(nodes, lies) WAY(lies), .treason.who = nodes
#define ANY(n) .treason.ways = any_way, .treason.traitors = n, .day.answer_ms = 10000
/* What n4 has executed, it alone knows for three seconds. */
#define FROM_N4(lies) FOUR(view), .day.count = 40, .day.answer_ms = 15000, BY(N1, lies)
#define N4_IS_SLOW "latency n4 > n2,n3 3s"
#define N3_IS_BEHIND(prepares) "latency n1,n4 > n3 3s for 450ms; pause n1 after " #prepares " prepare"
/* n4 alone knows what was prepared in view 0, and hears nothing of view 1. In view 2 it is needed. */
#define AGAIN "latency n2,n3 > n2,n3 3s for 450ms; cut n4 > nodes; 450ms cut nodes > n4"
/* For each node a text that no other node signs with; and after how many numbers there is a checkpoint. */
#define CONFIG "{\"checkpoint\":10,\"keys\":{\"n1\":\"oak-71\",\"n2\":\"elm-20\",\"n3\":\"fir-93\",\"n4\":\"ash-48\"," \
	"\"n5\":\"yew-15\",\"n6\":\"bay-66\",\"n7\":\"fig-32\"}}"

#define STORM_OF(in) CLUSTER(in, 4), .day.clients = 4, .day.rate = 20, .day.ms = 1500, .day.weather = "gale for 1500ms"
#define STORM_ROW STORM_OF(storm)
/* With a Byzantine replica, every correct one is needed, so no message between them is lost. */
#define BYZANTINE_STORM STORM_ROW, .treason.ways = any_way, .treason.traitors = 1, \
	.swarm.without = SWARM_LOSS | SWARM_PARTITION
#define DRAWN_STORM STORM_OF(drawn), .needs = NO_ANSWERS, .swarm.without = SWARM_LOSS | SWARM_PARTITION
static const struct part drawn = { .id = "storm", .next = ledger_next, .judge = pbft_read_and_judge,
	.unanswered = pbft_why_stalled };
static const struct part joining = { .id = "storm", .next = ledger_next, .judge = pbft_judge_votes,
	.unanswered = why_not_joined };
static const struct part replacing = { .id = "storm", .next = ledger_next, .judge = pbft_judge_votes,
	.unanswered = why_no_new_view };
static const struct part behind = { .id = "storm", .unanswered = why_not_caught_up };
static const struct test_phase scripts[] = {
	{ "no-ops", "view 1 carries over 30 no-ops, and then ignores a request",
		.play = pbft_play_no_ops, .needs = EXACT_TIME, .when = pbft_is_drawn, .n = NO_OPS },
	{ "abandoned", "views start, but end before anything is prepared",
		.play = pbft_play_abandoned_views, .needs = EXACT_TIME, .when = pbft_is_drawn, .n = ABANDONED_VIEWS },
	{ "stalled", "the others request views that never start",
		.play = pbft_play_stalled_views, .needs = EXACT_TIME, .when = pbft_is_drawn, .n = STALLED_VIEWS },
	{ 0 },
};
#define SCRIPTS .play = pbft_play_script, .phases = scripts, .needs = NO_ANSWERS, .limit_ms = 300000
static const struct test variants[] = {
	{ .id = "byzantine", .title = "one replica is Byzantine",
		BYZANTINE_STORM },
	{ .id = "byzantine", .title = "one replica is Byzantine",
		BYZANTINE_STORM },
	{ .id = "catch-up", .title = "n4 falls behind, and needs a state transfer",
		CLUSTER(behind, 4), .limit_ms = 600000, BY(N1, false_state), .check = pbft_judge_votes, .phases = PHASES(
		{ "absence", "n4 is partitioned away, and misses view 1", .play = pbft_play_absence },
		{ "old-request", "a client's old request follows a checkpoint",
			.play = pbft_play_old_request, .when = pbft_has_old_request },
		{ "transfer", "n4 returns, and is needed once n1 is paused", .play = pbft_play_catch_up },
		{ "late-state", "the transferred state arrives again",
			.play = pbft_play_late_state, .when = pbft_has_late_state }) },
	{ .id = "twins", .title = "two copies of one replica share its name and key",
		DRAWN_STORM, .treason.twins = &format },
	{ .id = "mutations", .title = "a Byzantine replica alters and replays messages",
		DRAWN_STORM, .treason.mutations = &format, .treason.traitors = 1 },
	{ .id = "join", .title = "only n4 executes a request, and must join a view change",
		FOUR(joining), .day.clients = 1, .day.count = 3, .day.answer_ms = 15000, BY(N1, favors_n4) },
	{ .id = "history", .title = "n4 alone gets a generated history",
		STORM_ROW, GENERATED_HISTORY(pbft_play_history) },
	{ .id = "history", .title = "n4 alone gets a generated history",
		STORM_ROW, GENERATED_HISTORY(pbft_play_history) },
	{ .id = "saboteur", .title = "n1 forges every view_change",
		FOUR(replacing), .day.clients = 1, .day.count = 3, .day.answer_ms = 15000, BY(N1, saboteur),
		.day.weather = "latency n2,n3,n4 > nodes 20ms" },
	{ .id = "script-four", .title = "the grader plays three of four replicas",
		STORM_ROW, SCRIPTS },
	{ .id = "script-seven", .title = "the grader plays six of seven replicas",
		CLUSTER(storm, 7), SCRIPTS, .day.count = 10 },
	/* Every replica still holds n2's request for view 1 when view 2 begins. */
	{ .id = "two-views", .title = "n1 and n2 are paused one after the other",
		FOUR(replacing), .day.rate = 5, .day.ms = 3000, .day.answer_ms = 15000,
		.day.weather = "pause n1 for 1200ms; 2s pause n2" },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "phases-order", .title = "the primary assigns sequence numbers", .points = 2, CLUSTER(phases, 4),
		.play = pbft_play_orders, .needs = NO_ANSWERS },
	{ .id = "phases-one", .title = "one client, four replicas", .points = 3, FOUR(phases), .day.clients = 1,
		.day.count = 30, .marks = MARKS(
		{ "prepare", "every backup sends a prepare", .step = "Prepare", .sent = "prepare", .senders = 3,
			.is_blameless = true, .rules = { 2, 3, 5, 6 } },
		{ "commit", "a quorum of replicas sends a commit", .step = "Commit", .sent = "commit", .senders = 3,
			.is_blameless = true, .rules = { 7 } }), .phases = PHASES(
		{ "requests", "one client sends 30 requests in turn", .play = day_play },
		{ "replies", "the remaining replicas reply too", .play = await_all_replies, .slot = AFTER_JUDGE },
		{ "late-request", "two reads reach some backups 50 ms late",
			.play = pbft_need_late_requests, .slot = AFTER_JUDGE }) },
	{ .id = "phases-many", .title = "ten concurrent clients, one slow link", .points = 5, FOUR(phases),
		.day.clients = 10, .day.count = 100, .day.weather = "latency n1 > n3 20ms" },
	{ .id = "phases-read", .title = "reads while two replicas lag", .points = 5, FOUR(phases), .day.clients = 1,
		.day.count = 40, .day.weather = "latency nodes > n1,n2 20ms" },
	{ .id = "phases-away", .title = "one of four replicas is paused", .points = 5, FOUR(phases), .day.count = 40,
		.day.weather = "pause n?" },
	{ .id = "phases-cost", .title = "messages per request", .points = 5, .kind = TEST_EFFICIENCY, FOUR(phases),
		.day.clients = 1, .day.count = 30, .day.per_request = 27 },
	{ .id = "phases-garbage", .title =
		"malformed requests are harmless", .points = 5, FOUR(phases), .day.garbage = true },

	{ .id = "checkpoint-log", .title = "checkpoints bound a log of 140 requests", .points = 10, FOUR(checkpoint),
		.day.count = 110, .day.weather = "pause n1 after 210 prepare", .marks = MARKS(
		{ "announced", "a quorum announces a checkpoint", .step = "Announce checkpoints", .sent = "checkpoint",
			.senders = 3, .is_blameless = true, .rules = { 15, 17 } }), .phases = PHASES(
		{ "burst", "30 requests arrive together", .play = pbft_play_burst, .slot = AFTER_BEGIN },
		{ "log", "110 requests follow, and n1 is paused after 70 of them", .play = day_play }) },

	{ .id = "view-mute", .title = "the primary is silent", .points = 5, FOUR(view), .day.count = 40,
		BY(N1, mute), .marks = MARKS(
		{ "requested", "every backup sends a view_change", .step = "Request a view change",
			.sent = "view_change", .senders = 3, .is_blameless = true, .rules = { 20, 22 } },
		{ "started", "the next primary sends a new_view", .step = "Start the view", .sent = "new_view",
			.is_blameless = true, .rules = { 21, 24 } }) },
	/* n2's new_view is delayed, so that n4 joins the view change first, and shows what it would list. */
	{ .id = "view-prepared", .title = "only one replica has executed, up to a gap", .points = 5,
		FROM_N4(with_gap), .day.weather = N4_IS_SLOW "; latency n2 > n4 10ms" },
	{ .id = "view-alone", .title = "only one replica is prepared", .points = 5,
		FROM_N4(odd_order), .day.weather = N4_IS_SLOW "; latency n2,n3 > n2,n3 3s for 450ms" },
	{ .id = "view-invented", .title = "forged certificates", .points = 5,
		FROM_N4(invented), .day.weather = N4_IS_SLOW },
	{ .id = "view-forged", .title = "a new_view without proof", .points = 3, FOUR(view), .day.count = 40,
		.day.answer_ms = 15000, BY(N2, unproven), .day.weather = N3_IS_BEHIND(12), .play = pbft_play_paused_primary },
	{ .id = "view-carried", .title = "the primary contradicts its new_view", .points = 2, FOUR(view),
		.day.count = 22, .day.answer_ms = 15000, BY(N2, faithless), .day.weather = N3_IS_BEHIND(32),
		.play = pbft_play_paused_primary },
	{ .id = "view-again", .title = "certificates from two views conflict", .points = 5, FOUR(view), .day.at_once = 4,
		.day.rate = 3, .day.ms = 4000, .day.answer_ms = 15000, BY(N1, odd_order), .day.weather = AGAIN,
		.play = pbft_play_missed_view },
	{ .id = "view-halves", .title =
		"a partition, and an ignored request", .points = 5, FOUR(view), .day.rate = 20, .day.ms = 9000,
		.day.answer_ms = 15000, .day.weather = "500ms cut halves for 6s", .phases = PHASES(
		{ "partition", "the replicas are split two and two for 6 s", .play = day_play },
		{ "ignored", "the primary serves all requests but one",
			.play = pbft_need_ignored_request_noticed, .slot = AFTER_JUDGE }) },

	{ .id = "traitor-two-faced", .title = "the primary equivocates", .points = 4, FOUR(traitor),
		.treason.is_usual = true,
		.day.count = 60, BY(N1, hasty) },
	{ .id = "traitor-twice", .title = "the primary orders each request twice", .points = 3, FOUR(traitor),
		.day.clients = 1, .day.count = 20, BY(N1, twice) },
	{ .id = "traitor-made-up", .title = "an invented request, and invalid numbers", .points = 1, FOUR(traitor),
		.day.clients = 1, .day.count = 15, BY(N1, dreamer) },
	{ .id = "traitor-backup", .title = "a backup acts as the primary", .points = 1, FOUR(traitor),
		.day.clients = 1, .day.count = 6, BY(N2, usurper) },
	/* Without `signs`, what the traitor alters keeps its old signature. */
	{ .id = "traitor-unsigned", .title = "invalid signatures", .points = 1, .part = &traitor, .nodes = 4,
		.config = CONFIG, .day = { .node = ALL_NODES, .answered = 100, .clients = 1, .count = 6 }, BY(N1, twice) },
	{ .id = "traitor-loud", .title = "repeated and conflicting votes", .points = 3, FOUR(traitor),
		.day.count = 60, WAY(loud), .treason.traitors = 1 },
	{ .id = "traitor-four", .title = "one of four replicas is Byzantine", .points = 3, FOUR(traitor), .day.count = 60,
		ANY(1) },
	{ .id = "traitor-seven", .title =
		"two of seven replicas are Byzantine", .points = 4, SEVEN(traitor), .day.count = 30,
		ANY(2) },
	{ .id = "traitor-too-many", .title = "two of four: beyond the fault limit", .points = 0, CLUSTER(traitor, 4),
		.day.count = 30, BY(N1 | N2, allies) },
	{ STORMS, .points = 5, STORM_ROW, .swarm.variants = variants },
	{ 0 },
};

const struct lab lab_pbft = {
	.id = "pbft", .title = "Byzantine fault tolerance", .stage = 7, .kind = LAB_LINES, .tests = tests,
	.correct_patterns = "lost message",
	.live_setup = LIVE_SETUP(.min_nodes = 4, .bench = { LEDGER_BENCH }, LIVE_WORKLOADS(
		{ LEDGER_BENCH_WORKLOAD },
		{ .next = ledger_next, .day = { .node = ALL_NODES, .clients = 3, .rate = 10, .answer_ms = 5000 } }),
		.shown = { .node = "solutions/demos/pbft_replica.py" }),
	.calls = ledger_calls,
	.picture = &pbft_picture,
	.live = LIVE_CHECKS({ LEDGER_LIVE_CHECK, .judge = judge_live }),
	.rules = LESSON_RULES(RULE(1, "pre_prepare"), RULE(3, "signatures"), RULE(3, PROPERTY_MESSAGE_FORMAT),
		RULE(5, "prepare"), RULE(37, "first vote"), RULE(8, "catching up"), RULE(9, "agreement"),
		RULE(9, "correct replies"), RULE(10, "linearizability"), RULE(11, "reply quorum"),
		RULE_IN("checkpoint", 32, "reply quorum"), RULE_IN("view", 32, "reply quorum"),
		RULE_IN("storm/catch-up", 32, "reply quorum"), RULE_IN("storm/join", 32, "reply quorum"),
		RULE_IN("storm/saboteur", 32, "reply quorum"), RULE_IN("storm/two-views", 32, "reply quorum"),
		RULE_IN("traitor", 34, "reply quorum"), RULE_IN("traitor-too-many", 35, PROPERTY_PROTOCOL),
		RULE_IN("storm", 36, "reply quorum"), RULE(13, "input validation"), RULE(15, "checkpoint"),
		RULE(12, "message budget"), RULE(11, "availability"), RULE(17, "exactly-once semantics")),
};

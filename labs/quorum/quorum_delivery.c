/* quorum_delivery.c - writes that handoff or anti-entropy can overlook: those that wait behind a stream of new hints,
 * deletes, and equal values under different keys. The scripts of quorum.c do not use these keys. */
#include "op_claims.h"
#include "quorum.h"

#include "canon.h"
#include "kit.h"
#include "phase.h"
#include "scene.h"

enum { N1, N2, N3 };
enum { HANDOFF_MS = 3000, REPAIR_MS = 10000 }; /* the lesson's bounds */
enum { STREAM_KEY = 100, MISSED_KEY, DELETED_KEY, FIRST_EQUAL_KEY };

static bool has_values(struct play *p, const struct op *read)
{
	return json_array_size(json_get(play_answer(p, read), "values")) > 0;
}

static bool has_heard_fallback(struct play *p, int node, uint64_t since)
{
	for (int fallback = N3 + 1; fallback < play_nodes(p); fallback++)
		if (last_event(p, EVENT_RECV, fallback, node, trace_count(play_trace(p))) > since)
			return true;
	return false;
}

void quorum_handoff_under_load(struct play *p)
{
	enum { EVERY_MS = 80, PUTS = HANDOFF_MS / EVERY_MS + 1 };
	const struct op *stream[PUTS];
	play_heal(p);
	scene_kill(p, lane_bit(N2) | lane_bit(N3));
	const struct op *missed = quorum_put(p, N1, MISSED_KEY);
	need_answer(p, missed);
	play_cut_one_way(p, lane_bit(N1), lane_bit(N2));
	scene_start(p, lane_bit(N2));
	for (int i = 0; i < PUTS; i++) {
		stream[i] = quorum_send_put(p, N1, STREAM_KEY);
		play_for(p, EVERY_MS);
	}
	const struct op *read = quorum_read_replica(p, N2, MISSED_KEY);
	if (!has_values(p, read) && !play_is_partial(p))
		FAIL_OPS(p, OPS(missed, read), .kind = FINDING_LIVENESS,
			.rule = "hinted handoff: a replica that returns gets the writes that it missed",
			.expected = play_text(p, "%lld on %s within 3 s of its restart, while puts of another key continue",
				(long long)missed->value, play_node_name(p, N2)),
			.seen = quorum_say_read(p, read),
			.hint = has_heard_fallback(p, N2, stream[0]->call_seq) ?
				"messages from a fallback node reached this replica. "
				"Do newer hints keep an older one from being sent?" :
				"no message from a fallback node reached this replica, while new hints kept arriving there. Does each "
				"new hint restart the handoff timer?",
			.lesson_rule = RULE_HANDOFF, .subject = subject_in_request(p, missed, "value"),
			.claims = { CLAIM(missed->return_seq, "acknowledged it"), CLAIM_LACKS(read->return_seq, "lacks it") });
	for (int i = 0; i < PUTS; i++) {
		play_wait(p, stream[i]);
		need_answer(p, stream[i]);
	}
	play_heal(p);
	scene_start(p, lane_bit(N3));
	play_for(p, HANDOFF_MS);
}

/* Deletes come later in the lesson, so only one that was acknowledged and took effect has to be handed off. */
void quorum_handoff_delete(struct play *p)
{
	enum { SPREAD_MS = 500 };
	need_answer(p, quorum_put(p, N1, DELETED_KEY));
	play_for(p, SPREAD_MS);
	const struct op *get = quorum_get(p, N1, DELETED_KEY);
	need_answer(p, get);
	struct slice context = json_member(get->answer, "context");
	if (!context.s) {
		play_skip(p, NULL, "a get returned no context");
		return;
	}
	scene_kill(p, lane_bit(N3));
	const struct op *delete = play_ask(p, N1, "{\"type\":\"delete\",\"key\":\"k%d\",\"context\":%.*s}", DELETED_KEY,
		SLICE_ARG(context));
	if (delete->status != OP_OK || has_values(p, quorum_read_replica(p, N2, DELETED_KEY))) {
		play_skip(p, NULL, "the node has no deletes yet");
		return;
	}
	scene_kill(p, lane_bit(N1) | lane_bit(N2));
	scene_start(p, lane_bit(N3));
	play_for(p, HANDOFF_MS);
	const struct op *read = quorum_read_replica(p, N3, DELETED_KEY);
	if (has_values(p, read) && !play_is_partial(p))
		FAIL_OPS(p, OPS(delete, read), .kind = FINDING_LIVENESS,
			.rule = "hinted handoff: a replica that returns gets the writes that it missed",
			.expected = play_text(p, "no values for k%d, whose delete was acknowledged while %s was down", DELETED_KEY,
				play_node_name(p, N3)),
			.seen = quorum_say_read(p, read),
			.hint = "puts were handed off, but this delete was not. Does a fallback node keep and send a hint that has "
				"no values?",
			.lesson_rule = RULE_HANDOFF, .subject = subject_in_request(p, delete, "key"),
			.claims = { CLAIM(delete->return_seq, "acknowledged its delete"),
				claim_wrong_result(p, read, "values") });
}

void quorum_repair_equal_values(struct play *p)
{
	enum { KEYS = 24, VALUE = 7 };
	const struct op *puts[KEYS];
	scene_alone(p, lane_bit(N3));
	for (int i = 0; i < KEYS; i++) {
		puts[i] = play_ask(p, N1, "{\"type\":\"put\",\"key\":\"k%d\",\"value\":%d}", FIRST_EQUAL_KEY + i, VALUE);
		need_answer(p, puts[i]);
	}
	play_for(p, HANDOFF_MS);
	play_heal(p);
	play_for(p, REPAIR_MS);
	for (int i = 0; i < KEYS; i++) {
		const struct op *read = quorum_read_replica(p, N3, FIRST_EQUAL_KEY + i);
		if (!has_values(p, read) && !play_is_partial(p))
			FAIL_OPS(p, OPS(puts[i], read), .kind = FINDING_LIVENESS,
				.rule = "anti-entropy: replicas converge without reads",
				.expected = play_text(p, "%d for k%d, 10 s after the partition healed", VALUE, FIRST_EQUAL_KEY + i),
				.seen = quorum_say_read(p, read),
				.hint = "this replica missed puts of one value to many keys. Does a hash cover each key as well as its "
					"state? Equal hashes cancel under XOR",
				.lesson_rule = RULE_CONVERGENCE, .subject = subject_in_request(p, read, "key"),
				.claims = { claim_write(p, puts[i], "value"), claim_wrong_result(p, read, "values") });
	}
}

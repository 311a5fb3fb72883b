/* Rules of the kit (core/judge/kit.h) on histories of a few steps: which of them is broken, if any. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/play/kit.h"
#include "trace/canon.h"
#include "teller.h"

#include <cmocka.h>

enum { NODES = 3, STEPS = 12, LATE_REPLY = -1 /* as `to`: to the request with msg_id 7, which has timed out */ };

/* A client asks a node, or a node sends to another one and that arrives at once. */
struct step {
	int node, to;              /* from 1; to 0: a client asks; to itself: it is started anew */
	const char *says, *answer; /* answer NULL: none came */
	bool final;
};

struct story {
	struct step step[STEPS];
	const char *broken;        /* the rule; NULL: none */
};

static uint64_t happen(struct teller *w, int kind, int src, int dst, const char *text, int64_t in_reply_to)
{
	size_t n = trace_count(w->play.trace) + 1;
	return trace_append(w->play.trace, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)src, .dst = (int16_t)dst,
		.text = slice_of(text), .t_ns = (int64_t)n, .arg = in_reply_to, .msg = kind == EVENT_RECV ? n - 1 : n });
}

static void ask(struct teller *w, const struct step *s)
{
	struct op *op = history_add(w->play.history);
	int client = lane_client(&w->play.lanes, 1), node = s->node - 1;
	struct slice type = json_member(slice_of(s->says), "type");
	*op = (struct op){ .f = arena_printf(&w->play.arena, "%.*s", (int)type.n - 2, type.s + 1), .client = 1, .node = node,
		.final = s->final, .status = s->answer ? OP_OK : OP_MAYBE, .request = slice_of(s->says),
		.call_seq = happen(w, EVENT_CALL, client, node, s->says, -1) };
	if (s->answer) {
		op->answer = slice_of(s->answer);
		op->return_seq = happen(w, EVENT_REPLY, node, client, s->answer, 1);
	}
}

static void tell(struct teller *w, const struct story *story)
{
	for (const struct step *s = story->step; s->node; s++) {
		if (!s->to) {
			ask(w, s);
			continue;
		}
		if (s->to == LATE_REPLY) {
			happen(w, EVENT_REPLY, s->node - 1, lane_client(&w->play.lanes, 1), s->says, 7);
			continue;
		}
		if (s->to == s->node) {
			happen(w, EVENT_START, s->node - 1, s->node - 1, "", -1);
			continue;
		}
		happen(w, EVENT_SEND, s->node - 1, s->to - 1, s->says, -1);
		happen(w, EVENT_RECV, s->node - 1, s->to - 1, "", -1);
	}
}

/* The rule that is broken; NULL: none. */
static const char *judged(struct teller *w, void (*rules)(struct play *))
{
	if (setjmp(w->play.stop) == 0)
		rules(&w->play);
	return w->result.verdict == VERDICT_FAIL ? w->result.rule : NULL;
}

static void judge(const struct story *stories, size_t n, void (*rules)(struct play *))
{
	for (size_t i = 0; i < n; i++) {
		struct teller *w = teller_new(NODES);
		tell(w, &stories[i]);
		const char *broken = judged(w, rules);
		if (!broken != !stories[i].broken || (broken && strcmp(broken, stories[i].broken) != 0))
			fail_msg("story %zu: expected \"%s\", got \"%s\": %s", i, stories[i].broken ? stories[i].broken : "",
				broken ? broken : "", broken ? w->result.seen : "");
		teller_free(w);
	}
}

/* --- vectors --- */

#define EVENT(n, time) { n, 0, "{\"type\":\"event\"}", "{\"type\":\"event_ok\",\"time\":" time "}", false }
#define NOTE(from, to, time) { from, to, "{\"type\":\"note\",\"time\":" time "}", NULL, false }
#define LATER "clock condition: if a happened before b, then a has the smaller timestamp"
#define UNHEARD "causality: a vector clock counts only events in its causal past"

static void causes(struct play *p)
{
	need_causes(p, &(struct causes){ .key = "time", .vector = true });
}

static void vectors_follow_causes(void **state)
{
	(void)state;
	static const struct story stories[] = {
		{ { EVENT(1, "{\"n1\":1}"), NOTE(1, 2, "{\"n1\":2}"), EVENT(2, "{\"n2\":2,\"n1\":2}") }, NULL },
		{ { EVENT(1, "{\"n1\":1}"), EVENT(1, "{\"n1\":1}") }, LATER },
		{ { NOTE(1, 2, "{\"n1\":2}"), EVENT(2, "{\"n2\":2}") }, LATER },
		{ { NOTE(1, 2, "{\"n1\":2}"), EVENT(2, "{\"n1\":3,\"n2\":2}") }, UNHEARD },
		{ { EVENT(1, "{\"n1\":1}"), EVENT(2, "{\"n1\":1,\"n2\":1}") }, UNHEARD },
		/* n3 hears of n1 by way of n2, which had two receipts that nobody saw */
		{ { NOTE(1, 2, "{\"n1\":4}"), NOTE(2, 3, "{\"n1\":4,\"n2\":3}"), EVENT(3, "{\"n1\":4,\"n2\":3,\"n3\":2}") }, NULL },
		{ { NOTE(1, 2, "{\"n1\":4}"), NOTE(2, 3, "{\"n1\":4,\"n2\":3}"), EVENT(3, "{\"n2\":3,\"n3\":2}") }, LATER },
		/* A restart may undo a receipt, unless a timestamp has shown it. */
		{ { NOTE(1, 2, "{\"n1\":2}"), { 2, 2, "", NULL, false }, EVENT(2, "{\"n2\":1}") }, NULL },
		{ { NOTE(1, 2, "{\"n1\":2}"), EVENT(2, "{\"n1\":2,\"n2\":2}"), { 2, 2, "", NULL, false },
			EVENT(2, "{\"n2\":3}") }, LATER },
	};
	judge(stories, ARRAY_LEN(stories), causes);
}

/* --- siblings --- */

#define WRITE(n, value) { n, 0, "{\"type\":\"write\",\"value\":" value "}", "{\"type\":\"write_ok\"}", false }
#define READ(n, values) { n, 0, "{\"type\":\"read\"}", "{\"type\":\"read_ok\",\"values\":" values "}", false }
#define LAST(n, values) { n, 0, "{\"type\":\"read\"}", "{\"type\":\"read_ok\",\"values\":" values "}", true }
#define NEWS(from, to) { from, to, "{\"type\":\"news\"}", NULL, false }
#define TIMED_OUT(n, value) { n, 0, "{\"type\":\"write\",\"msg_id\":7,\"value\":" value "}", NULL, false }
#define LATE_OK(n) { n, LATE_REPLY, "{\"type\":\"write_ok\",\"in_reply_to\":7}", NULL, false }
#define REPLACED "causality: a write supersedes every value that its replica has seen"
#define KEPT "no lost updates: only a causally later write replaces a value"

static void siblings(struct play *p)
{
	need_siblings(p, &(struct replicas){ .add = "write", .value = "value", .read = "read", .list = "values" });
}

static void writes_in_conflict_stay(void **state)
{
	(void)state;
	static const struct story stories[] = {
		{ { WRITE(1, "5"), WRITE(2, "6"), NEWS(1, 2), NEWS(2, 1), LAST(1, "[5,6]"), LAST(2, "[6,5]") }, NULL },
		{ { WRITE(1, "5"), WRITE(2, "6"), NEWS(1, 2), NEWS(2, 1), LAST(1, "[6]"), LAST(2, "[6]") }, KEPT },
		{ { WRITE(1, "5"), WRITE(1, "6"), READ(1, "[6]") }, NULL },
		{ { WRITE(1, "5"), WRITE(1, "6"), READ(1, "[5,6]") }, REPLACED },
		{ { WRITE(1, "5"), WRITE(1, "6"), NEWS(1, 2), READ(2, "[5,6]") }, REPLACED },
		{ { WRITE(1, "5"), NEWS(1, 2), READ(2, "[5]"), WRITE(2, "6"), READ(2, "[5,6]") }, REPLACED },
		/* n2 may have heard of 5 when it wrote 6, or not: both is right, but not on two replicas in the end */
		{ { WRITE(1, "5"), NEWS(1, 2), WRITE(2, "6"), READ(2, "[5,6]") }, NULL },
		{ { WRITE(1, "5"), NEWS(1, 2), WRITE(2, "6"), READ(2, "[6]") }, NULL },
		{ { WRITE(1, "5"), NEWS(1, 2), WRITE(2, "6"), NEWS(2, 1), LAST(1, "[5,6]"), LAST(2, "[6]") },
			"convergence: all replicas eventually return the same values" },
		{ { WRITE(1, "5"), READ(1, "[]") }, KEPT },
		/* A write that timed out excuses a loss only if it may have seen the value, and the reader may know of it. */
		{ { TIMED_OUT(2, "6"), WRITE(1, "5"), NEWS(1, 2), NEWS(2, 1), READ(1, "[6]") }, NULL },
		{ { TIMED_OUT(2, "6"), WRITE(1, "5"), NEWS(1, 2), LATE_OK(2), NEWS(2, 1), READ(1, "[6]") }, NULL },
		{ { TIMED_OUT(2, "6"), LATE_OK(2), WRITE(1, "5"), NEWS(1, 2), NEWS(2, 1), READ(1, "[6]") }, KEPT },
		{ { TIMED_OUT(2, "6"), WRITE(1, "5"), READ(1, "[]") }, KEPT },
		{ { WRITE(1, "5"), READ(2, "[5]") }, "no shared state: nodes communicate only through messages" },
		{ { WRITE(1, "5"), READ(1, "[5,7]") }, "integrity: a replica returns only values that clients wrote" },
		{ { WRITE(1, "5"), READ(1, "[5,5]") }, "no duplication: a replica returns each value once" },
	};
	judge(stories, ARRAY_LEN(stories), siblings);
}

/* --- deliveries --- */

#define SAY(n, text) { n, 0, "{\"type\":\"say\",\"text\":\"" text "\"}", "{\"type\":\"say_ok\"}", false }
#define ROOM(n, texts) { n, 0, "{\"type\":\"look\"}", "{\"type\":\"look_ok\",\"texts\":" texts "}", false }
#define END(n, texts) { n, 0, "{\"type\":\"look\"}", "{\"type\":\"look_ok\",\"texts\":" texts "}", true }
#define BACK(n) { n, n, "", NULL, false }
#define CAUSE "causal order: a message is delivered after the messages it depends on"
#define SAME "total order: all nodes deliver messages in the same order"

static void deliver(struct play *p, enum telling telling)
{
	need_deliveries(p, &(struct deliveries){ .give = "say", .value = "text", .read = "look", .list = "texts",
		.telling = telling });
}

static void all(struct play *p) { deliver(p, TOLD_ALL); }
static void causes_first(struct play *p) { deliver(p, TOLD_CAUSES_FIRST); }
static void one_order(struct play *p) { deliver(p, TOLD_IN_ONE_ORDER); }

static void everybody_is_told(void **state)
{
	(void)state;
	static const struct story stories[] = {
		{ { SAY(1, "a"), SAY(2, "b"), NEWS(1, 2), NEWS(2, 1), END(1, "[\"a\",\"b\"]"), END(2, "[\"b\",\"a\"]") }, NULL },
		{ { SAY(1, "a"), NEWS(1, 2), END(2, "[]") }, "reliable delivery: every node eventually delivers every message" },
		{ { SAY(1, "a"), ROOM(1, "[]") }, "read-your-writes: say_ok means that the node has delivered the message" },
		{ { SAY(1, "a"), ROOM(1, "[\"a\",\"a\"]") }, "no duplication: each message is delivered at most once" },
		{ { SAY(1, "a"), ROOM(1, "[\"a\",\"x\"]") }, "integrity: a node delivers only messages that clients sent" },
		{ { SAY(1, "a"), ROOM(2, "[\"a\"]") }, "no shared state: nodes communicate only through messages" },
		{ { SAY(1, "a"), SAY(1, "b"), ROOM(1, "[\"a\",\"b\"]"), ROOM(1, "[\"b\",\"a\"]") },
			"append-only delivery: a delivered message keeps its position" },
		/* two people say the same: n2 has its own first */
		{ { SAY(1, "a"), SAY(2, "a"), ROOM(2, "[\"a\"]"), NEWS(1, 2), NEWS(2, 1), END(1, "[\"a\",\"a\"]"),
			END(2, "[\"a\",\"a\"]") }, NULL },
		{ { SAY(1, "a"), SAY(2, "a"), NEWS(1, 2), END(2, "[\"a\"]") },
			"reliable delivery: every node eventually delivers every message" },
		{ { SAY(1, "a"), SAY(2, "a"), NEWS(1, 2), ROOM(2, "[\"a\",\"a\",\"a\"]") },
			"no duplication: each message is delivered at most once" },
		/* a duplicate, although the same text is posted again later */
		{ { SAY(1, "a"), ROOM(1, "[\"a\",\"a\"]"), SAY(2, "a") },
			"no duplication: each message is delivered at most once" },
	};
	judge(stories, ARRAY_LEN(stories), all);
}

static void questions_come_first(void **state)
{
	(void)state;
	static const struct story stories[] = {
		/* n2 had read a when b was said there; n3 shows b alone */
		{ { SAY(1, "a"), NEWS(1, 2), ROOM(2, "[\"a\"]"), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"b\"]") }, CAUSE },
		{ { SAY(1, "a"), NEWS(1, 2), ROOM(2, "[\"a\"]"), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"b\",\"a\"]") }, CAUSE },
		{ { SAY(1, "a"), NEWS(1, 2), ROOM(2, "[\"a\"]"), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"a\",\"b\"]") }, NULL },
		/* a may have been there, but nobody saw it */
		{ { SAY(1, "a"), NEWS(1, 2), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"b\"]") }, NULL },
		{ { SAY(1, "a"), SAY(1, "b"), NEWS(1, 2), ROOM(2, "[\"b\"]") }, CAUSE },
		/* what it knew before a crash, it may have forgotten */
		{ { SAY(1, "a"), NEWS(1, 2), ROOM(2, "[\"a\"]"), BACK(2), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"b\"]") }, NULL },
		{ { SAY(1, "a"), BACK(1), SAY(1, "b"), NEWS(1, 2), ROOM(2, "[\"b\"]") }, NULL },
		/* n2 shows its own y, not the one that followed a on n1 */
		{ { SAY(1, "a"), SAY(1, "y"), SAY(2, "y"), ROOM(2, "[\"y\"]") }, NULL },
		/* b follows the second y only */
		{ { SAY(1, "y"), SAY(2, "y"), SAY(2, "b"), NEWS(2, 3), ROOM(3, "[\"y\",\"b\"]") }, NULL },
		/* n2 had shown both before b */
		{ { SAY(1, "y"), SAY(2, "y"), NEWS(1, 2), ROOM(2, "[\"y\",\"y\"]"), SAY(2, "b"), NEWS(2, 3),
			ROOM(3, "[\"y\",\"b\"]") }, CAUSE },
	};
	judge(stories, ARRAY_LEN(stories), causes_first);
}

static void one_order_for_all(void **state)
{
	(void)state;
	static const struct story stories[] = {
		{ { SAY(1, "a"), SAY(2, "b"), NEWS(1, 2), NEWS(2, 1), ROOM(1, "[\"a\",\"b\"]"), ROOM(2, "[\"b\",\"a\"]") }, SAME },
		/* whoever is behind has the beginning of it */
		{ { SAY(1, "a"), NEWS(1, 2), SAY(2, "b"), ROOM(2, "[\"a\",\"b\"]"), ROOM(1, "[\"a\"]"), ROOM(3, "[]") }, NULL },
		{ { SAY(1, "a"), SAY(2, "b"), ROOM(1, "[\"a\"]"), ROOM(2, "[\"b\"]") }, SAME },
	};
	judge(stories, ARRAY_LEN(stories), one_order);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(vectors_follow_causes),
		cmocka_unit_test(writes_in_conflict_stay),
		cmocka_unit_test(everybody_is_told),
		cmocka_unit_test(questions_come_first),
		cmocka_unit_test(one_order_for_all),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

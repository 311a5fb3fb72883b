/* The rules of Paxos (labs/paxos/paxos_rules.c) on short traces of three nodes: what they must allow, above all. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "../../labs/paxos/paxos.h"
#include "teller.h"

#include <cmocka.h>

struct step {
	int src, dst; /* n1 is 1 */
	const char *type, *fields;
};

#define PROMISE(src, dst, ballot, slot, votes) \
	{ src, dst, "prepare_ok", "\"ballot\":" #ballot ",\"slot\":" #slot ",\"accepted\":[" votes "]" }
#define FIELDS(ballot, slot, value) "\"ballot\":" #ballot ",\"slot\":" #slot ",\"value\":" #value
#define VOTE(ballot, slot, value) "{" FIELDS(ballot, slot, value) "}"
#define ACCEPT(src, ballot, slot, value) { src, src, "accept", FIELDS(ballot, slot, value) }
#define ACCEPTED(src, ballot, slot) { src, 1, "accept_ok", "\"ballot\":" #ballot ",\"slot\":" #slot }
/* n1 proposes 7 for slot 1 in ballot 101, and accepts it. */
#define FIRST_VOTE PROMISE(1, 1, 101, 1, ""), PROMISE(2, 1, 101, 1, ""), ACCEPT(1, 101, 1, 7), ACCEPTED(1, 101, 1)

static const struct story {
	const char *name;
	const char *rule; /* a part of the broken rule; NULL: none is broken */
	struct step steps[10];
} stories[] = {
	{ "any majority of the promises may be used", NULL, { FIRST_VOTE, PROMISE(1, 2, 202, 1, VOTE(101, 1, 7)),
		PROMISE(2, 2, 202, 1, ""), PROMISE(3, 2, 202, 1, ""), ACCEPT(2, 202, 1, 8) } },
	{ "the only majority reports a vote", "P2c", { FIRST_VOTE, PROMISE(1, 2, 202, 1, VOTE(101, 1, 7)),
		PROMISE(2, 2, 202, 1, ""), ACCEPT(2, 202, 1, 8) } },
	{ "a value may be written differently", NULL, { FIRST_VOTE, PROMISE(1, 2, 202, 1, VOTE(101, 1, 7.0)),
		PROMISE(2, 2, 202, 1, ""), ACCEPT(2, 202, 1, 7e0) } },
	{ "a chosen value needs no promises", NULL, { FIRST_VOTE, ACCEPTED(2, 101, 1), ACCEPT(2, 202, 1, 7) } },
	{ "a promise does not cover earlier slots", "promises from a majority", { PROMISE(1, 1, 101, 2, ""),
		PROMISE(2, 1, 101, 2, ""), ACCEPT(1, 101, 1, 7) } },
	{ "a promise for the decree does not cover the log", "promises from a majority", { PROMISE(1, 1, 101, 0, ""),
		PROMISE(2, 1, 101, 0, ""), ACCEPT(1, 101, 1, 7) } },
	{ "a vote may be acknowledged again", NULL, { FIRST_VOTE, PROMISE(1, 2, 202, 1, VOTE(101, 1, 7)),
		ACCEPTED(1, 101, 1) } },
	{ "a reported vote may be acknowledged late", NULL, { FIRST_VOTE, PROMISE(2, 3, 203, 1, VOTE(101, 1, 7)),
		ACCEPTED(2, 101, 1) } },
	{ "an unreported one may not", "P1a", { FIRST_VOTE, PROMISE(2, 3, 203, 1, ""), ACCEPTED(2, 101, 1) } },
	{ "a promise may be resent unchanged", NULL, { FIRST_VOTE, PROMISE(1, 1, 101, 1, "") } },
	{ "a higher promise must report the vote", "reports the highest", { FIRST_VOTE, PROMISE(1, 2, 202, 1, "") } },
	{ "one value per slot and ballot", "one value per slot", { FIRST_VOTE, ACCEPT(1, 101, 1, 8) } },
	{ "a vote that is not an object", "Message format", { PROMISE(1, 1, 101, 1, "[1,101,7]") } },
};

static void tell(struct teller *w, struct paxos *x, const struct step *s)
{
	struct play *p = &w->play;
	struct event e = { .kind = EVENT_SEND, .src = (int16_t)(s->src - 1), .dst = (int16_t)(s->dst - 1), .arg = -1,
		.msg = ++w->messages, .type = trace_type(p->trace, slice_of(s->type)),
		.text = slice_of(play_text(p, "{\"type\":\"%s\",%s}", s->type, s->fields)) };
	paxos_watch(x, p, trace_at(p->trace, trace_append(p->trace, &e)));
	e.kind = EVENT_RECV;
	paxos_watch(x, p, trace_at(p->trace, trace_append(p->trace, &e)));
}

static void check_story(const struct story *story)
{
	struct teller *w = teller_new(3);
	struct paxos *x = arena_zero(&w->play.arena, sizeof *x);
	if (setjmp(w->play.stop) == 0) {
		for (const struct step *s = story->steps; s->type; s++)
			tell(w, x, s);
		paxos_finish(x, &w->play);
	}
	const char *rule = w->result.verdict == VERDICT_PASS ? NULL : w->result.rule;
	if (story->rule ? !rule || !strstr(rule, story->rule) : rule != NULL)
		fail_msg("%s: %s", story->name, rule ? rule : "no rule is broken");
	teller_free(w);
}

static void stories_break_their_rules(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(stories); i++)
		check_story(&stories[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(stories_break_their_rules) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

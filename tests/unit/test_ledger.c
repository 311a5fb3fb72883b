/* What nodes answer that keep one sum (core/judge/ledger.h): short stories, and the rule that each breaks.
 *
 * Steps stand between semicolons. "add 5" and "read" are requests, each by a client of its own. "2 n3 7 12": n3 answers
 * the second request with number 7 and the sum 12. The client believes the second answer. n4 is a traitor. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge/rules/ledger.h"
#include "teller.h"

#include <cmocka.h>

enum { REQUESTS = 8 };

static const struct story {
	const char *rule; /* how the rule that breaks begins; NULL: none does */
	const char *steps;
} stories[] = {
	{ NULL, "add 5; 1 n1 1 5; 1 n2 1 5; read; 2 n1 2 5; 2 n3 2 5; 1 n3 1 5" },
	{ NULL, "add 5; add 7; 2 n1 1 7; 1 n1 2 12; 2 n2 1 7; 1 n2 2 12" },
	{ NULL, "add 5; 1 n1 1 5; 1 n2 1 5; read; 2 n1 1 5; 2 n2 1 5" }, /* a read may have no number of its own */
	{ NULL, "add 5; add 7; 1 n1 1 5; 1 n2 1 5; 2 n4 1 7" },
	{ NULL, "add 5; add 7; 2 n1 2 12; 2 n2 2 12" }, /* nobody has told at which number the first one stands */
	{ NULL, "add 5; 1 n1 3 5; 1 n2 3 5" }, /* numbers without a request */
	{ "Agreement: correct", "add 5; add 7; 1 n1 1 5; 2 n2 1 7" },
	{ "Agreement: correct", "add 5; add 7; 1 n1 1 5; 2 n1 1 12" },
	{ "Agreement: correct", "add 5; 1 n1 1 5; 1 n2 2 5" }, /* neither replica executed it twice */
	{ "Exactly-once semantics: a request", "add 5; 1 n1 1 5; 1 n1 2 10" },
	{ "Correct replies: the", "add 5; 1 n1 1 5; 1 n2 1 5; add 7; 2 n1 2 12; 2 n2 2 7" },
	{ "Correct replies: the", "read; 1 n1 0 1; 1 n2 0 1" },
	{ "Linearizability: a", "add 5; 1 n1 1 5; 1 n2 1 5; read; 2 n3 0 0; 2 n4 0 0" },
	{ "Correct replies: the", "add 5; 1 n1 2 5; 1 n2 2 5; add 7; 2 n1 1 7; 2 n2 1 7" }, /* a number from the past */
};

static void ask(struct play *p, struct op **ops, int n, const char *amount)
{
	const char *body = play_text(p, amount ? "{\"type\":\"add\",\"amount\":%s,\"msg_id\":1}" :
		"{\"type\":\"read\",\"msg_id\":1}", amount);
	struct op *op = ops[n] = history_add(p->history);
	*op = (struct op){ .f = amount ? "add" : "read", .client = n, .shrinkable = true, .status = OP_MAYBE,
		.alike = 2, .request = slice_of(body) };
	op->call_seq = trace_append(p->trace, &(struct event){ .kind = EVENT_CALL, .dst = 0, .text = op->request, .arg = -1,
		.msg = trace_count(p->trace) + 1, .type = trace_type(p->trace, slice_of(op->f)),
		.src = (int16_t)lane_client(&p->lanes, n) });
}

static void answer(struct play *p, struct op *op, int node, int number, int sum, int *answers)
{
	const char *type = play_text(p, "%s_ok", op->f);
	struct slice body = slice_of(play_text(p, "{\"type\":\"%s\",\"number\":%d,\"sum\":%d,\"in_reply_to\":1}", type,
		number, sum));
	uint64_t seq = trace_append(p->trace, &(struct event){ .kind = EVENT_REPLY, .src = (int16_t)node, .arg = 1,
		.msg = trace_count(p->trace) + 1, .type = trace_type(p->trace, slice_of(type)),
		.text = body, .dst = (int16_t)lane_client(&p->lanes, op->client) });
	if (++*answers == 2) {
		op->status = OP_OK;
		op->answer = body;
		op->return_seq = seq;
	}
}

static void tell(struct play *p, const char *steps)
{
	struct op *ops[REQUESTS] = { NULL };
	int answers[REQUESTS] = { 0 }, n = 0;
	for (; *steps; steps += strcspn(steps, ";"), steps += strspn(steps, "; ")) {
		int request, node, number, sum;
		char amount[8];
		if (sscanf(steps, "add %7[0-9]", amount) == 1)
			ask(p, ops, ++n, amount);
		else if (sscanf(steps, "%d n%d %d %d", &request, &node, &number, &sum) == 4)
			answer(p, ops[request], node - 1, number, sum, &answers[request]);
		else
			ask(p, ops, ++n, NULL);
	}
}

static void judge(const struct story *s)
{
	struct teller *w = teller_new(4);
	struct play *p = &w->play;
	const struct result *r = &w->result;
	p->cluster.traitors.who = lane_bit(3);
	tell(p, s->steps);
	if (setjmp(p->stop) == 0)
		ledger_judge(p);
	if (strncmp(r->rule, s->rule ? s->rule : "", s->rule ? strlen(s->rule) : sizeof r->rule) != 0)
		fail_msg("%s\n  expected: %s\n  got: %s; %s", s->steps, s->rule ? s->rule : "no verdict", r->rule,
			r->seen ? r->seen : "");
	teller_free(w);
}

static void each_story_breaks_its_rule(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(stories); i++)
		judge(&stories[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(each_story_breaks_its_rule) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "two_phase_commit.h"

#include "bank.h"
#include "claims.h"
#include "parts/bank_crashes.h"
#include "query.h"
#include "suspects.h"

enum { COORDINATOR = 0, N4 = 3, SLOW_LINK_MS = 50, POLL_MS = 10, CLIENTS = 4 };

struct streams {
	const struct op *latest[CLIENTS];
	bool is_over;
};

/* Each pair of accounts has two clients, so a transfer is waiting whenever another ends. Both pairs involve n4. */
static void keep_transferring(struct play *p, void *arg)
{
	struct streams *s = arg;
	if (s->is_over)
		return;
	for (int i = 0; i < CLIENTS; i++)
		if (!s->latest[i] || s->latest[i]->status != OP_PENDING)
			s->latest[i] = play_send(p, COORDINATOR, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":1}",
				i % 2 ? 1 : 3, i % 2 ? 2 : 5);
	play_at(p, POLL_MS, keep_transferring, s);
}

static void need_not_starved(struct play *p, const struct op *op)
{
	const struct op *first = NULL, *last = NULL;
	size_t overtook = 0;
	FOR_OPS(transfer, p, "transfer") {
		if (transfer->call_seq < op->call_seq || !transfer->answer.n || transfer->return_ns > op->return_ns)
			continue;
		first = first ? first : transfer;
		last = transfer;
		overtook++;
	}
	if (op->status != OP_OK && first)
		FAIL_OPS(p, OPS(op), .rule = "Liveness: later transfers do not starve a request that waits",
			.kind = FINDING_LIVENESS, .expected = play_text(p, "a result for %s within 5 s", op->f),
			.seen = play_text(p, "%s, while %zu transfers that came later got their replies", say_answer(p, op),
				overtook),
			.hint = op->node == COORDINATOR ? "some account was always busy. May a new transfer overtake an older "
				"transaction that waits for the same account?" :
				"does a decision answer the requests that wait for the account, before the next prepare locks it?",
			.lesson_rule = RULE_REPLIES, .subject = SUBJECT("request", op->f, op->call_seq),
			.claims = { CLAIM_WRONG(op->call_seq, "left it waiting"),
				CLAIM(first->return_seq, "served a later transfer"),
				CLAIM(last != first ? last->return_seq : 0, "served another later one") });
	need_answer(p, op);
	need_keys(p, op);
}

void read_among_transfers(struct play *p)
{
	struct streams *s = arena_zero(play_arena(p), sizeof *s);
	play_latency(p, lane_bit(COORDINATOR), lane_bit(N4), SLOW_LINK_MS, 0, DIST_CONSTANT);
	keep_transferring(p, s);
	play_for(p, SLOW_LINK_MS);
	const struct op *read = play_send(p, COORDINATOR, "{\"type\":\"read\"}");
	const struct op *balance = play_send(p, N4, "{\"type\":\"balance\",\"account\":2}");
	play_wait(p, read);
	play_wait(p, balance);
	s->is_over = true;
	need_not_starved(p, read);
	need_not_starved(p, balance);
	for (int i = 0; i < CLIENTS; i++)
		play_wait(p, s->latest[i]);
	play_heal(p);
	bank_need_read(p);
	bank_judge(p);
}

void need_service_between_crashes(struct play *p)
{
	const struct op *last = NULL;
	size_t replies = 0, unanswered = 0;
	FOR_OPS(op, p, NULL) {
		replies += op->answer.n > 0 && !bank_is_of_first_save(p, op);
		if (op_is_request(op) && op_is(op, "transfer") && !op->answer.n && op_is_owed(p, op)) {
			last = op;
			unanswered++;
		}
	}
	if (last && unanswered > replies && suspect_crash(p, ANY_LANE, 1, last->call_seq))
		FAIL_OPS(p, OPS(last), .rule = "Liveness: the bank serves requests between crashes", .kind = FINDING_LIVENESS,
			.expected = "no more unanswered transfers than answered requests",
			.seen = play_text(p, "%zu requests got a reply, and %zu transfers got none. Most recently, %s", replies,
				unanswered, say_answer(p, last)),
			.hint = "these clients wait only 1 s. What does a request wait for while all nodes are up?",
			.lesson_rule = RULE_SERVICE);
}

#include "two_phase_commit.h"

#include "bank.h"
#include "claims.h"
#include "message_fault.h"
#include "scene.h"
#include "situation.h"

enum {
	COORDINATOR = 0, PAYER = 1, PAYEE = 2, /* the nodes of accounts 0 and 1 */
	SHORT_DELAY_MS = 40, IDLE_MS = 100, REPEATED_MOST = 24, OVERDRAFT = 70000, RESOLVE_MS = 3000
};

/* A part of the trace. */
struct span {
	uint64_t first, last;
};

static const struct op *send_transfer(struct play *p, int from, int to, int amount)
{
	return play_send(p, COORDINATOR, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%d}", from, to, amount);
}

/* A different one each time, so that a verdict can name the transfer. */
static int new_amount(struct play *p)
{
	return 1 + (int)history_count(play_history(p));
}

static void finish(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_keys(p, op);
	play_for(p, IDLE_MS);
}

static void read_all(struct play *p)
{
	finish(p, play_send(p, COORDINATOR, "{\"type\":\"read\"}"));
}

static void slow_links(struct play *p)
{
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
}

/* --- duplicates --- */

static struct span finished_transfer(struct play *p, lane_set restarted)
{
	struct span s = { .first = trace_count(play_trace(p)) + 1 };
	finish(p, send_transfer(p, 0, 1, new_amount(p)));
	s.last = trace_count(play_trace(p));
	scene_restart(p, restarted);
	return s;
}

static void redeliver(struct play *p, struct span s)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = s.first, count = 0; seq <= s.last && count < REPEATED_MOST; seq++) {
		const struct event *e = trace_at(t, seq);
		if (message_fault_can_name(t, e) && lane_is_node(play_lanes(p), e->src)) {
			play_fault(p, message_fault(t, e, FAULT_REDELIVER));
			play_for(p, 0);
			count++;
		}
	}
}

/* The coordinator's next message to the payer is lost, so the old replies are all that it has from there. */
static void repeat_during(struct play *p, lane_set restarted, int phase)
{
	struct span old = finished_transfer(p, restarted);
	struct fault lose = { .kind = FAULT_LOSE, .from = lane_bit(COORDINATOR), .to = lane_bit(PAYER) };
	if (phase == 1)
		play_fault(p, lose);
	const struct op *op = send_transfer(p, 0, 1, phase == 1 ? OVERDRAFT : new_amount(p));
	play_for(p, link_ms(p) + link_ms(p) / 2);
	if (phase == 2) {
		play_fault(p, lose);
		play_for(p, link_ms(p));
	}
	redeliver(p, old);
	finish(p, op);
	read_all(p);
}

/* n1 forgets a prepared transfer in a crash. Its abort may then follow the commit of a later one. */
static void repeat_after_orphan(struct play *p)
{
	send_transfer(p, 0, 1, new_amount(p));
	play_for(p, link_ms(p) + link_ms(p) / 2);
	play_kill(p, COORDINATOR);
	play_start(p, COORDINATOR);
	struct span old = finished_transfer(p, 0);
	play_for(p, RESOLVE_MS);
	redeliver(p, old);
	read_all(p);
}

void repeat_old_messages(struct play *p)
{
	lane_set restarted = (lane_set)play_phase_number(p);
	slow_links(p);
	repeat_during(p, restarted, 1);
	repeat_during(p, restarted, 2);
	for (int later = 0; later <= 1; later++) {
		struct span old = finished_transfer(p, restarted);
		if (later)
			finish(p, send_transfer(p, 1, 0, new_amount(p)));
		redeliver(p, old);
		read_all(p);
	}
	if (restarted & lane_bit(COORDINATOR))
		repeat_after_orphan(p);
	play_heal(p);
}

/* The audit after a workload leaves account 0 empty, and a transfer that is refused anyway would show little. */
static void fund_payer(struct play *p)
{
	enum { ACCOUNTS = 6 };
	int account = 0;
	while (account < ACCOUNTS - 1 && bank_need_balance(p, account) == 0)
		account++;
	if (account > 0)
		finish(p, send_transfer(p, account, 0, 1));
	play_for(p, IDLE_MS);
}

static bool has_ended(struct play *, void *op)
{
	return (*(const struct op **)op)->status != OP_PENDING;
}

struct inquiry {
	const struct op *transfer;
	uint64_t voted_seq;
};

static bool has_asked_or_ended(struct play *p, void *arg)
{
	struct inquiry *i = arg;
	return has_ended(p, &i->transfer) ||
		message_since(p, i->voted_seq, EVENT_SEND, NULL, lane_bit(PAYER), lane_bit(COORDINATOR));
}

/* A participant need not ask at all. One that does must do so within RESOLVE_MS, to meet its own deadline. */
void ask_before_decision(struct play *p)
{
	enum { EXCHANGE_MS = 30 };
	fund_payer(p);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(PAYEE), .to = lane_bit(COORDINATOR),
		.mean_ns = 2 * NS_PER_MS * RESOLVE_MS });
	struct inquiry inquiry = { .transfer = send_transfer(p, 0, 1, 1) };
	play_for(p, EXCHANGE_MS);
	inquiry.voted_seq = trace_count(play_trace(p));
	play_until(p, has_asked_or_ended, &inquiry, RESOLVE_MS);
	play_for(p, EXCHANGE_MS);
	play_heal(p);
	play_for(p, 3 * RESOLVE_MS); /* a retry that has backed off may be twice the delay away */
	bank_need_read(p);
	bank_judge(p);
}

/* A coordinator without a timeout commits instead, so the copies are then ordinary duplicates. */
void prepare_after_abort(struct play *p)
{
	enum { PARTITION_MS = 1500, LONGEST_PARTITION_MS = 4800 };
	fund_payer(p);
	play_cut_one_way(p, lane_bit(COORDINATOR), lane_bit(PAYEE));
	struct span lost = { .first = trace_count(play_trace(p)) + 1 };
	const struct op *transfer = send_transfer(p, 0, 1, 1);
	play_for(p, SHORT_DELAY_MS);
	lost.last = trace_count(play_trace(p));
	play_for(p, PARTITION_MS);
	int64_t partition_ms = has_ended(p, &transfer) ? PARTITION_MS : LONGEST_PARTITION_MS;
	play_until(p, has_ended, &transfer, partition_ms - PARTITION_MS);
	play_heal(p);
	play_for(p, RESOLVE_MS + 2 * partition_ms);
	redeliver(p, lost);
	play_for(p, RESOLVE_MS);
	const struct op *op = play_ask(p, PAYEE, "{\"type\":\"balance\",\"account\":1}");
	if (!op->answer.n && !play_is_partial(p))
		FAIL_OPS(p, OPS(transfer, op), .rule = "Idempotence: a late message leaves no account locked",
			.kind = FINDING_LIVENESS, .expected = "the balance of account 1, since the last fault ended 3 s earlier",
			.seen = say_answer(p, op),
			.hint = "n3 was cut off when the transfer began, and got its first message only seconds later. Does a "
				"participant remember an abort for a transaction that it has not prepared?",
			.lesson_rule = RULE_IDEMPOTENCE, .subject = SUBJECT("account", "1", transfer->call_seq),
			.claims = { CLAIM(op->call_seq, "was asked for it"), CLAIM_NEVER(PAYEE, "keeps it locked") });
	bank_need_read(p);
	bank_judge(p);
}

/* --- crashes --- */

/* Nothing reaches the payer, or comes from it, until shortly after the restart. */
static void crash_and_idle(struct play *p, lane_set crashed, int step)
{
	slow_links(p);
	send_transfer(p, 0, 1, new_amount(p));
	play_for(p, step * link_ms(p) + link_ms(p) / 2);
	play_cut_off(p, lane_bit(PAYER));
	scene_restart(p, crashed);
	play_for(p, IDLE_MS);
	play_heal(p);
	play_for(p, RESOLVE_MS);
	bank_need_balance(p, 0);
	bank_need_balance(p, 1);
	bank_need_transfer(p, 1, 0, new_amount(p));
	play_for(p, IDLE_MS);
}

void recover_while_idle(struct play *p)
{
	enum { EARLIER_TRANSFERS = 12 }; /* so that a counter that starts again is far behind */
	for (int i = 0; i < EARLIER_TRANSFERS; i++)
		bank_need_transfer(p, i % 2, 1 - i % 2, 1);
	for (int step = 1; step <= 2; step++) {
		crash_and_idle(p, lane_bit(COORDINATOR), step);
		crash_and_idle(p, lane_bit(COORDINATOR) | lane_bit(PAYER), step);
	}
}

struct load {
	const struct op *latest;
	bool is_over;
};

/* One transfer at a time, between the other accounts of the payer's and the payee's nodes. */
static void keep_transferring(struct play *p, void *arg)
{
	struct load *load = arg;
	if (load->is_over)
		return;
	if (!load->latest || load->latest->status != OP_PENDING)
		load->latest = send_transfer(p, 3, 4, 1);
	play_at(p, 2 * link_ms(p), keep_transferring, load);
}

/* Either n1 crashes before it decides, or its decision to the payer is lost. */
static void resolve_under_load(struct play *p, bool crashes, const char *hint)
{
	struct load *load = arena_zero(play_arena(p), sizeof *load);
	play_for(p, IDLE_MS); /* the previous transaction may still hold its accounts */
	slow_links(p);
	const struct op *orphan = send_transfer(p, 0, 1, new_amount(p));
	play_for(p, link_ms(p) + link_ms(p) / 2);
	if (crashes) {
		play_kill(p, COORDINATOR);
		play_start(p, COORDINATOR);
	} else {
		play_cut_one_way(p, lane_bit(COORDINATOR), lane_bit(PAYER));
		play_for(p, 2 * link_ms(p));
		play_heal(p);
		slow_links(p);
	}
	keep_transferring(p, load);
	play_for(p, RESOLVE_MS);
	for (int account = 0; account <= 1; account++) {
		const struct op *op = play_send(p, PAYER + account, "{\"type\":\"balance\",\"account\":%d}", account);
		play_wait(p, op);
		if (!op->answer.n && !play_is_partial(p))
			FAIL_OPS(p, OPS(orphan, op), .rule = "Liveness: a transaction in doubt is resolved while others run",
				.kind = FINDING_LIVENESS, .seen = say_answer(p, op),
				.expected = play_text(p, "the balance of account %d, since the last fault ended 3 s earlier", account),
				.hint = hint,
				.lesson_rule = RULE_RESOLUTION, .subject = SUBJECT("account", play_text(p, "%d", account),
					orphan->call_seq),
				.claims = { CLAIM(orphan->call_seq, "got a transfer on it"),
					CLAIM_NEVER(op->node, "keeps it locked") });
	}
	load->is_over = true;
	play_wait(p, load->latest);
	play_heal(p);
	play_for(p, IDLE_MS);
}

void recover_while_busy(struct play *p)
{
	resolve_under_load(p, true, "n1 crashed while it prepared a transfer on this account, and transfers between other "
		"accounts kept coming. Can they postpone the timer that asks n1 for the decision?");
	resolve_under_load(p, false, "n1's messages to n2 were lost for a moment after the votes, and transfers between "
		"other accounts kept coming. Can they postpone the timer that resends a decision?");
}

/* --- delays --- */

static void need_reply(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_keys(p, op);
	if (op->answer.n)
		return;
	bank_judge(p);
	FAIL_OPS(p, OPS(op), .rule = "Liveness: a request that has to wait is answered after the decision",
		.kind = FINDING_LIVENESS, .expected = "a reply within 5 s, since messages were only delayed",
		.seen = say_answer(p, op),
		.hint = op->node == COORDINATOR ? "does n1 reply with error 11 when it aborts after a timeout?" :
			"does every decision, including an abort, unlock the account and answer all requests that wait for it?",
		.lesson_rule = op->node == COORDINATOR ? RULE_RESOLUTION : RULE_ISOLATION);
}

/* Error 11 is allowed: a participant may ignore the late prepare, if n1 then times out. */
void overtake_prepare(struct play *p)
{
	play_fault(p, (struct fault){ .kind = FAULT_HOLD, .from = lane_bit(COORDINATOR), .to = lane_bit(PAYER),
		.mean_ns = SHORT_DELAY_MS * NS_PER_MS });
	const struct op *first = send_transfer(p, 0, 1, new_amount(p));
	play_for(p, 1);
	finish(p, send_transfer(p, 3, 4, new_amount(p)));
	play_wait(p, first);
	if (!first->answer.n)
		FAIL_OPS(p, OPS(first), .rule = "Liveness: a transfer is answered although a later one overtakes it",
			.kind = FINDING_LIVENESS,
			.expected = play_text(p, "a reply, since one message was only %d ms late", SHORT_DELAY_MS),
			.seen = say_answer(p, first),
			.hint = "a transfer between other accounts reached n2 first. Does n2 remember the latest ID for each "
				"account, and not one for the whole node?", .lesson_rule = RULE_REPLIES);
	play_for(p, IDLE_MS);
}

void read_between_decisions(struct play *p)
{
	int64_t payer = bank_need_balance(p, 0), payee = bank_need_balance(p, 1);
	play_latency(p, lane_bit(COORDINATOR), lane_bit(PAYEE), SHORT_DELAY_MS, 0, DIST_CONSTANT);
	const struct op *op = send_transfer(p, 0, 1, new_amount(p));
	play_for(p, SHORT_DELAY_MS + SHORT_DELAY_MS / 2);
	bool is_half = bank_need_balance(p, 0) != payer && bank_need_balance(p, 1) == payee;
	const struct op *stale = history_at(play_history(p), history_count(play_history(p)) - 1);
	finish(p, op);
	play_heal(p);
	if (is_half && bank_need_balance(p, 1) != payee)
		FAIL_OPS(p, OPS(op, stale), .rule = "Isolation: a balance request never sees half a transfer",
			.expected = "the new balance of account 1, since n2 had already returned the new one of account 0",
			.kind = FINDING_SAFETY, .seen = play_text(p, "%s, which is the old balance", say_answer(p, stale)),
			.hint = "had n3 voted yes, and not yet received the decision? "
				"A request for a locked account must wait for it",
			.lesson_rule = RULE_ISOLATION, .subject = SUBJECT("account", "1", op->call_seq),
			.claims = { CLAIM(op->return_seq, "answered the transfer"),
				CLAIM_WRONG(stale->return_seq, "returned the old balance") });
}

/* Steps 0 to 3 are the prepare, the vote, the decision and its acknowledgement. */
static void stall(struct play *p, int step, int64_t ms, bool shuffled)
{
	enum { PROBES = 4 };
	const struct op *probes[PROBES], *op = send_transfer(p, 0, 1, new_amount(p));
	lane_set coordinator = lane_bit(COORDINATOR), participant = lane_bit(shuffled ? PAYEE : PAYER);
	play_for(p, step * link_ms(p) + link_ms(p) / 2);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = step % 2 ? participant : coordinator,
		.to = step % 2 ? coordinator : participant, .mean_ns = ms * NS_PER_MS, .shuffled = shuffled });
	for (int i = 0; i < PROBES; i++) {
		play_for(p, link_ms(p));
		probes[i] = play_send(p, PAYER + i % 2, "{\"type\":\"balance\",\"account\":%d}", i % 2);
	}
	play_for(p, ms);
	for (int i = 0; i < PROBES; i++)
		need_reply(p, probes[i]);
	need_reply(p, op);
	play_for(p, RESOLVE_MS);
}

void stall_each_step(struct play *p)
{
	slow_links(p);
	for (int step = 0; step < 4; step++) {
		stall(p, step, 600, false);
		stall(p, step, 1500, false);
		stall(p, step, 1500, true);
		read_all(p);
	}
	play_heal(p);
}

#include "two_phase_commit.h"

#include "bank.h"
#include "claims.h"
#include "field.h"
#include "scene.h"

enum {
	COORDINATOR = 0, N3 = 2, PARTICIPANTS = 3, ACCOUNTS = 6, TRANSFERS = ACCOUNTS / 2, OVERDRAFT = 70000,
	STEPS = 6, HOLD_MS = 90, IDLE_MS = 100,
	VOTE_TIMEOUT_MS = 1200, RESOLVE_MS = 3000, OUTAGE_MS = 60000
};

enum link_fault { LOSE_REQUESTS, LOSE_REPLIES, HOLD_ONE_REQUEST, LINK_FAULTS };

/* A step lasts as long as one message takes. */
struct schedule {
	int accounts[ACCOUNTS]; /* the payer and the payee of each transfer */
	int start_step[TRANSFERS];
	bool is_overdraft[TRANSFERS];
	int victim, fault_step; /* the fault is on the link between n1 and this participant */
	enum link_fault fault;
	int64_t wait_ms;        /* between the last step and the crash */
	lane_set crashed;
	int restarts;
	bool sends_at_restart;  /* a new transfer follows each restart immediately */
};

/* The amounts differ, so that a verdict can name the transfer. */
static const struct op *send_transfer(struct play *p, int from, int to, bool is_overdraft)
{
	return play_send(p, COORDINATOR, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%zu}", from, to,
		(is_overdraft ? OVERDRAFT : 1) + history_count(play_history(p)));
}

static void ask_balances(struct play *p, int participant)
{
	for (int account = participant - 1; account < ACCOUNTS; account += PARTICIPANTS)
		play_send(p, participant, "{\"type\":\"balance\",\"account\":%d}", account);
}

static void break_link(struct play *p, const struct schedule *s)
{
	lane_set coordinator = lane_bit(COORDINATOR), victim = lane_bit(s->victim);
	if (s->fault == LOSE_REQUESTS)
		play_cut_one_way(p, coordinator, victim);
	else if (s->fault == LOSE_REPLIES)
		play_cut_one_way(p, victim, coordinator);
	else
		play_fault(p, (struct fault){ .kind = FAULT_HOLD, .from = coordinator, .to = victim,
			.mean_ns = HOLD_MS * NS_PER_MS });
}

static void run_step(struct play *p, const struct schedule *s, int step)
{
	for (size_t i = 0; i < TRANSFERS; i++)
		if (s->start_step[i] == step)
			send_transfer(p, s->accounts[2 * i], s->accounts[2 * i + 1], s->is_overdraft[i]);
	play_for(p, link_ms(p) / 2);
	if (s->fault_step == step)
		break_link(p, s);
	if (step % 2)
		ask_balances(p, s->victim);
	play_for(p, link_ms(p) / 2);
}

static void run_schedule(struct play *p, const struct schedule *s)
{
	play_for(p, IDLE_MS); /* the previous transaction may still hold its accounts */
	int64_t began_ms = play_elapsed_ms(p);
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	for (int step = 0; step < STEPS; step++)
		run_step(p, s, step);
	play_for(p, s->wait_ms);
	for (int i = 0; i < s->restarts; i++) {
		scene_restart(p, s->crashed);
		if (s->sends_at_restart)
			send_transfer(p, s->accounts[i], s->accounts[i + 2], false);
		play_for(p, link_ms(p) + link_ms(p) / 2);
	}
	if (s->fault == HOLD_ONE_REQUEST)
		play_for(p, HOLD_MS);
	play_heal(p);
	ask_balances(p, s->victim);
	play_for(p, RESOLVE_MS + 2 * (play_elapsed_ms(p) - began_ms));
	bank_need_read(p);
}

/* n1 crashes during the first transfer of an incarnation, so only its startup can have saved a new epoch. */
void crash_before_first_commit(struct play *p)
{
	play_for(p, IDLE_MS);
	int64_t before = bank_need_balance(p, 0);
	play_kill(p, COORDINATOR);
	play_start(p, COORDINATOR);
	play_for(p, IDLE_MS);
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	const struct op *old = send_transfer(p, 0, 1, false);
	play_for(p, link_ms(p) + link_ms(p) / 2);
	play_kill(p, COORDINATOR);
	play_for(p, link_ms(p));
	play_start(p, COORDINATOR);
	const struct op *op = send_transfer(p, 0, 1, false);
	play_wait(p, op);
	play_heal(p);
	play_for(p, RESOLVE_MS);
	int64_t moved = before - bank_need_balance(p, 0);
	if (op->status == OP_OK && moved == json_get_int(play_json(p, old->request), "amount", 0))
		FAIL_OPS(p, OPS(old, op), .rule = "Durability: an acknowledged transfer takes effect", .kind = FINDING_SAFETY,
			.nodes = lane_bit(COORDINATOR),
			.expected = play_text(p, "account 0 pays for %s", play_quote(p, op->request)),
			.seen = play_text(p, "%s, but the account has lost %lld, the amount of the transfer that n1 had received "
				"before it crashed", say_answer(p, op), (long long)moved),
			.hint = "did the restarted n1 reuse that transaction's ID? Does it save its new epoch at startup, before "
				"the first prepare?",
			.lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("transfer", play_text(p, "of %lld", (long long)moved),
				old->call_seq),
			.claims = { CLAIM(old->call_seq, "got it, and crashed"),
				CLAIM_WRONG(op->return_seq, "committed it instead of a new one") });
}

/* n3 misses the commit of a transfer. Then n1 or n3 restarts, saves its state for another transfer, and restarts again.
 * The record that it had recovered must survive that save. */
static void save_between_restarts(struct play *p, int node)
{
	enum { PAYEE = 2 };
	play_for(p, IDLE_MS);
	int64_t began_ms = play_elapsed_ms(p), total = bank_need_balance(p, 0) + bank_need_balance(p, 1);
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	const struct op *first = send_transfer(p, 0, 1, false);
	play_for(p, link_ms(p) + link_ms(p) / 2);
	play_cut_one_way(p, lane_bit(COORDINATOR), lane_bit(PAYEE));
	play_for(p, 2 * link_ms(p));
	play_kill(p, node);
	play_start(p, node);
	if (node == PAYEE) {
		play_heal(p);
		play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	}
	const struct op *second = send_transfer(p, node == PAYEE ? 4 : 3, 2, false);
	play_for(p, (node == PAYEE ? 1 : 5) * link_ms(p) + link_ms(p) / 2);
	play_kill(p, node);
	play_start(p, node);
	play_heal(p);
	play_for(p, RESOLVE_MS + 2 * (play_elapsed_ms(p) - began_ms));
	int64_t lost = total - bank_need_balance(p, 0) - bank_need_balance(p, 1);
	const struct op *last = history_at(play_history(p), history_count(play_history(p)) - 1);
	if (lost == json_get_int(play_json(p, first->request), "amount", 0))
		FAIL_OPS(p, OPS(first, second), .rule = "Atomicity: a transfer commits on all participants or on none",
			.kind = FINDING_SAFETY, .nodes = lane_bit(node),
			.expected = play_text(p, "a transfer of %lld from account 0 to 1 leaves their sum unchanged",
				(long long)lost),
			.seen = play_text(p, "accounts 0 and 1 together have %lld less than before. n3 was cut off from n1 during "
				"the transfer. Then %s restarted twice, with another transfer in between", (long long)lost,
				play_node_name(p, node)),
			.hint = play_text(p, "were the %s of %s saved before they were sent? Does it recover its record of the "
				"first transfer, and keep it in each later save?", node == COORDINATOR ? "decisions" : "votes",
				play_node_name(p, node)),
			.lesson_rule = node == COORDINATOR ? RULE_AGREEMENT : RULE_DURABILITY,
			.subject = SUBJECT("transfer", play_text(p, "of %lld", (long long)lost), first->call_seq),
			.claims = { CLAIM(first->status == OP_OK ? first->return_seq : 0, "acknowledged it"),
				CLAIM(last_event(p, EVENT_KILL, node, LANE_NONE, last->call_seq), "crashed again"),
				CLAIM_WRONG(last->return_seq, "left out the amount") });
	bank_need_read(p);
}

/* n3 stores both accounts of a transfer, and misses its decision. Then n1 or n3 restarts. */
static void crash_during_local_transfer(struct play *p, int node)
{
	enum { FROM = 1, TO = 4, PARTICIPANT = 2 };
	play_for(p, IDLE_MS);
	int64_t began_ms = play_elapsed_ms(p), before = bank_need_balance(p, TO);
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	const struct op *op = send_transfer(p, FROM, TO, false);
	play_for(p, link_ms(p) + link_ms(p) / 2);
	play_cut_one_way(p, lane_bit(COORDINATOR), lane_bit(PARTICIPANT));
	play_for(p, 2 * link_ms(p));
	play_kill(p, node);
	play_start(p, node);
	play_heal(p);
	play_for(p, RESOLVE_MS + 2 * (play_elapsed_ms(p) - began_ms));
	bool is_lost = op->status == OP_OK && bank_need_balance(p, TO) == before;
	const struct op *last = history_at(play_history(p), history_count(play_history(p)) - 1);
	if (is_lost)
		FAIL_OPS(p, OPS(op), .rule = "Durability: an acknowledged transfer takes effect", .nodes = lane_bit(node),
			.expected = play_text(p, "account %d receives the amount of %s", TO, play_quote(p, op->request)),
			.seen = play_text(p, "%s, but the balance is still %lld. n3 stores both accounts and was cut off from n1 "
				"after the first message. Then %s restarted", say_answer(p, op), (long long)before,
				play_node_name(p, node)), .kind = FINDING_SAFETY,
			.hint = play_text(p, "was the transfer durable when it was acknowledged? Does %s save its %s even if the "
				"transaction has only one participant?",
				play_node_name(p, node), node == COORDINATOR ? "decision" : "vote"),
			.lesson_rule = RULE_DURABILITY, .subject = SUBJECT("account", play_text(p, "%d", TO), op->call_seq),
			.claims = { CLAIM(op->return_seq, "acknowledged a transfer"),
				CLAIM(last_event(p, EVENT_KILL, node, LANE_NONE, last->call_seq), "crashed"),
				CLAIM_WRONG(last->return_seq, "returned the old balance") });
	bank_need_read(p);
}

void overlap_directed(struct play *p)
{
	struct schedule s = { .accounts = { 0, 1, 3, 2, 5, 4 }, .start_step = { 0, 1, 1 }, .victim = 2, .fault_step = 1,
		.fault = HOLD_ONE_REQUEST };
	const lane_set crashes[] = { lane_bit(COORDINATOR), lane_bit(s.victim), scene_all(p) };
	run_schedule(p, &s);
	s.fault = LOSE_REQUESTS;
	s.start_step[2] = 0;
	for (size_t i = 0; i < 2 * ARRAY_LEN(crashes); i++) {
		s.is_overdraft[0] = i % 2;
		s.crashed = crashes[i / 2];
		s.restarts = 2;
		run_schedule(p, &s);
	}
}

void restart_twice(struct play *p)
{
	save_between_restarts(p, COORDINATOR);
	save_between_restarts(p, N3);
}

void interrupt_local_transfers(struct play *p)
{
	crash_during_local_transfer(p, COORDINATOR);
	crash_during_local_transfer(p, N3);
}

static void need_new_balance(struct play *p, const struct op *transfer, const struct op *op, int64_t old)
{
	play_wait(p, op);
	if (transfer->status != OP_OK || transfer->return_seq > op->call_seq || op->status != OP_OK ||
		json_get_int(play_answer(p, op), "balance", -1) != old)
		return;
	FAIL_OPS(p, OPS(transfer, op), .rule = "Durability: an acknowledged transfer takes effect", .kind = FINDING_SAFETY,
		.expected = "the new balance, once n3 has the decision",
		.seen = play_text(p, "%s, which is the balance before the acknowledged transfer", say_answer(p, op)),
		.hint = "n3 stores both accounts, and restarted before it got the decision. Does a recovered prepare record "
			"lock all of its accounts?",
		.lesson_rule = RULE_DURABILITY,
		.subject = SUBJECT("account", play_quote(p, field_value(op->request, "account")), transfer->call_seq),
		.claims = { CLAIM(transfer->return_seq, "acknowledged a transfer"),
			CLAIM(last_event(p, EVENT_KILL, N3, LANE_NONE, op->call_seq), "crashed"),
			CLAIM_WRONG(op->return_seq, "returned the old balance") });
}

void read_recovered_accounts(struct play *p)
{
	static const int accounts[] = { 1, 4 };
	const struct op *reads[2];
	int64_t old[2];
	play_for(p, IDLE_MS); /* the previous transaction may still hold its accounts */
	for (int i = 0; i < 2; i++)
		old[i] = bank_need_balance(p, accounts[i]);
	int payer = old[1] > old[0];
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	const struct op *transfer = play_send(p, COORDINATOR, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":1}",
		accounts[payer], accounts[!payer]);
	play_for(p, link_ms(p) + link_ms(p) / 2);
	play_cut_one_way(p, lane_bit(COORDINATOR), lane_bit(N3));
	play_for(p, 2 * link_ms(p));
	scene_restart(p, lane_bit(N3));
	for (int i = 0; i < 2; i++)
		reads[i] = play_send(p, N3, "{\"type\":\"balance\",\"account\":%d}", accounts[i]);
	play_for(p, IDLE_MS);
	play_heal(p);
	for (int i = 0; i < 2; i++)
		need_new_balance(p, transfer, reads[i], old[i]);
}

static struct schedule draw_schedule(struct play *p, struct rng *rng)
{
	struct schedule s = { 0 };
	for (int i = 0; i < ACCOUNTS; i++) {
		size_t place = rng_below(rng, (uint64_t)i + 1);
		s.accounts[i] = s.accounts[place];
		s.accounts[place] = i;
	}
	for (int i = 0; i < TRANSFERS; i++) {
		s.start_step[i] = (int)rng_below(rng, i == TRANSFERS - 1 ? STEPS : 2);
		s.is_overdraft[i] = rng_below(rng, 3) == 0;
	}
	s.victim = 1 + (int)rng_below(rng, PARTICIPANTS);
	s.fault_step = (int)rng_below(rng, 4);
	s.fault = (enum link_fault)rng_below(rng, LINK_FAULTS);
	s.wait_ms = rng_below(rng, 4) ? 0 : VOTE_TIMEOUT_MS;
	s.crashed = (lane_set)rng_next(rng) & scene_all(p);
	s.restarts = (int)rng_below(rng, 3);
	s.sends_at_restart = rng_below(rng, 2);
	return s;
}

void overlap_randomly(struct play *p)
{
	enum { SCHEDULES = 3 };
	for (int i = 0; i < SCHEDULES; i++) {
		struct schedule s = draw_schedule(p, play_rng(p));
		run_schedule(p, &s);
	}
}

/* A participant whose backoff doubles without a bound may need as long again for its next question. */
void outlast_doubt(struct play *p)
{
	enum { PAYEE = 2 };
	play_latency(p, scene_all(p), scene_all(p), link_ms(p), 0, DIST_CONSTANT);
	send_transfer(p, 0, 1, false);
	play_for(p, link_ms(p));
	send_transfer(p, 2, 3, false);
	play_for(p, link_ms(p) / 2);
	play_cut_off(p, lane_bit(PAYEE));
	play_for(p, link_ms(p));
	play_kill(p, COORDINATOR);
	play_for(p, OUTAGE_MS);
	play_heal(p);
	play_start(p, COORDINATOR);
	play_for(p, OUTAGE_MS + RESOLVE_MS);
	for (int account = 0; account < ACCOUNTS; account++)
		bank_need_balance(p, account);
	bank_need_read(p);
}

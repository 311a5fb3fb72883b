/* three-phase-commit.c - the bank of two-phase-commit, with participants that do not block when n1 crashes.
 *
 * The fault model is the protocol's own. Nodes crash and restart, and a crash may lose the node's messages in flight.
 * Every other message arrives within MAX_DELAY_MS. The generic storm would break that bound, so this lab has its own.
 * bank.h checks the clients' view, and three_phase_rules.h the messages. */
#include "bank.h"
#include "claims.h"
#include "live_setup.h"
#include "model_bounds.h"
#include "need_field.h"
#include "parts/bank_crashes.h"
#include "parts/pictures.h"
#include "parts/state_reads.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "stored_data.h"
#include "three_phase_rules.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"
#include "weather.h"
#include "wording.h"

enum { COORDINATOR = 0, ACCOUNTS = 6, START_BALANCE = 10000, MAX_DELAY_MS = 20, RESOLVE_MS = 5000, STORM_MS = 3000 };
enum { UNAVAILABLE = 11, INSUFFICIENT_FUNDS = 22 };

struct world {
	struct three_phase rules;
	bool ungraded;
	const struct op *transfer; /* the script's latest */
	int transfers;             /* how many the script has begun */
	lane_set reached;          /* who receives the last messages of the next node to crash */
	lane_set restarted;        /* since the last audit */
};

static struct world *world_of(struct play *p)
{
	return PLAY_STATE(p, struct world);
}

static void watch(struct play *p, const struct event *e)
{
	struct world *w = world_of(p);
	if (e->kind == EVENT_KILL)
		w->restarted |= lane_bit(e->src);
	if (!w->ungraded)
		three_phase_watch(&w->rules, p, e);
}

/* --- crashes at a step of the protocol --- */

struct step {
	lane_set nodes;
	const char *type; /* of a message that one of them sends or receives; NULL: any that it sends to a node */
	uint64_t seen;    /* the trace is searched up to here */
	int node;         /* the one that took the step; -1: none yet */
};

static bool step_is_taken(struct play *p, void *arg)
{
	struct step *s = arg;
	while (s->node < 0 && s->seen < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++s->seen);
		int node = e->kind == EVENT_SEND ? e->src : e->kind == EVENT_RECV && s->type ? e->dst : -1;
		if (node >= 0 && lane_is_node(play_lanes(p), e->src) && lane_is_node(play_lanes(p), e->dst) &&
			(s->nodes & lane_bit(node)) && (!s->type || event_is(p, e, s->type)))
			s->node = node;
	}
	return s->node >= 0;
}

/* Returns the node, once it has finished the step, or -1. */
static int wait_for_step(struct play *p, lane_set nodes, const char *type, int64_t limit_ms)
{
	struct step s = { nodes, type, trace_count(play_trace(p)), -1 };
	play_until(p, step_is_taken, &s, limit_ms);
	play_for(p, 0);
	return s.node;
}

/* Of the node's messages in flight, only those to `reached` arrive. */
static void crash_node(struct play *p, int node, lane_set reached)
{
	lane_set missed = scene_all(p) & ~reached & ~lane_bit(node);
	play_kill(p, node);
	if (!missed || play_is_up(p, node)) /* if shrink leaves out the crash, the cut would be a partition */
		return;
	play_cut_one_way(p, lane_bit(node), missed);
	play_for(p, MAX_DELAY_MS);
	play_heal(p);
}

/* --- clients --- */

/* The first of the two accounts that a participant stores. */
static int account_of(int participant)
{
	return participant - 1;
}

static const struct op *ask_balance(struct play *p, int account)
{
	const char *body = play_text(p, "{\"type\":\"balance\",\"account\":%d}", account);
	return play_send_body(p, -1, 1 + account % (play_nodes(p) - 1), slice_of(body), RESOLVE_MS);
}

static int rule_of_blocking(struct play *p, bool has_restarted)
{
	lane_set down = scene_all(p) & ~scene_here(p);
	lane_set restarted = world_of(p)->restarted;
	bool all_failed = has_restarted && (restarted & lane_bit(COORDINATOR)) && lane_set_count(restarted) > 2;
	if (!down)
		return all_failed ? RULE_TOTAL_FAILURE : RULE_RESOLUTION;
	if (has_restarted)
		return RULE_RECOVERY;
	if (!(down & lane_bit(COORDINATOR)))
		return RULE_PROGRESS;
	return down == lane_bit(COORDINATOR) ? RULE_TERMINATION : RULE_BACKUP_FAILURE;
}

[[noreturn]] static void fail_blocked(struct play *p, const struct op *op)
{
	static const struct wording
		survivor = { "Liveness: operational participants decide without the crashed nodes",
			"Skeen: Nonblocking Commit Protocols (1981)", "{a} finishes its transactions and answers within {0} s",
			"{x}. Down: {y}", "is an account still locked? When the coordinator falls silent, does {a} run the "
			"termination protocol, and go on without the nodes that do not reply?", .kind = FINDING_LIVENESS,
			.lesson_rule = RULE_TERMINATION, .subject = SUBJECT("account", "{z}", 0),
			.claims = { CLAIM('a', "was asked for it") } },
		recovering = { "Liveness: a restarted participant learns the outcome", SOURCE_GUIDE ", part 3",
			"{a} finishes its transactions and answers within {0} s", "{x}. Down: {y}",
			"is an account still locked? After a restart, does {a} keep asking all other nodes for the outcome? Does "
			"it abort if all of them have restarted without one?", .kind = FINDING_LIVENESS,
			.lesson_rule = RULE_RECOVERY, .subject = SUBJECT("account", "{z}", 0),
			.claims = { CLAIM('a', "was asked for it") } };
	lane_set down = scene_all(p) & ~scene_here(p);
	bank_judge(p);
	bool has_restarted = world_of(p)->restarted & lane_bit(op->node);
	FAIL_AS(p, has_restarted ? &recovering : &survivor, .at = { op->call_seq }, .n = { RESOLVE_MS / 1000 },
		.text = { say_answer(p, op), down ? say_nodes(p, down) : "no node",
			play_quote(p, field_value(op->request, "account")) },
		.lesson_rule = rule_of_blocking(p, has_restarted), .claims = { CLAIM_NEVER(op->node, "keeps it locked") });
}

static void need_unblocked(struct play *p, lane_set nodes, int64_t)
{
	const struct op *ops[ACCOUNTS] = { NULL };
	for (int account = 0; account < ACCOUNTS; account++)
		if (nodes & lane_bit(1 + account % (play_nodes(p) - 1)))
			ops[account] = ask_balance(p, account);
	for (int account = 0; account < ACCOUNTS; account++) {
		if (!ops[account])
			continue;
		play_wait(p, ops[account]);
		if (ops[account]->answer.n)
			play_need_answer(p, ops[account]);
		else if (!play_is_partial(p))
			fail_blocked(p, ops[account]);
		need_keys(p, ops[account]);
	}
}

/* The node need not answer. If it does, the balance must be right. */
static void probe(struct play *p, lane_set node, int64_t ms)
{
	ask_balance(p, account_of(lane_first(node)));
	play_for(p, ms);
}

/* Restarts every node. All must then answer, and the balances must add up. */
static void audit(struct play *p, lane_set, int64_t)
{
	play_calm(p);
	need_unblocked(p, scene_all(p), 0);
	const struct op *read = play_ask(p, COORDINATOR, "{\"type\":\"read\"}");
	if (read->status != OP_OK)
		bank_judge(p);
	need_answer(p, read);
	need_keys(p, read);
	world_of(p)->restarted = 0;
}

static const struct op *send_transfer(struct play *p, int from, int to, int64_t amount)
{
	return play_send(p, COORDINATOR, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%lld}", from, to,
		(long long)amount);
}

/* Unless the script gives an amount, each is different, so a verdict can name the transfer. The direction alternates,
 * so that no account runs empty. With one participant, the transfer is between its two accounts. */
static void begin_transfer(struct play *p, lane_set nodes, int64_t amount)
{
	struct world *w = world_of(p);
	lane_set second = nodes & (nodes - 1);
	int x = account_of(lane_first(nodes)), y = second ? account_of(lane_first(second)) : x + ACCOUNTS / 2;
	bool back = !amount && w->transfers++ % 2;
	w->transfer = send_transfer(p, back ? y : x, back ? x : y,
		amount ? amount : 100 + (int64_t)history_count(play_history(p)));
}

/* Transfers between the other accounts of two participants. They need not succeed. */
static void make_traffic(struct play *p, lane_set two, int64_t count)
{
	int x = account_of(lane_first(two)) + ACCOUNTS / 2, y = account_of(lane_first(two & (two - 1))) + ACCOUNTS / 2;
	if (count > 1 && !play_supports(p, EXACT_TIME, "all but one of the transfers between a crash and its recovery"))
		count = 1;
	for (int i = 0; i < count; i++) {
		const struct op *op = send_transfer(p, x, y, 1);
		play_wait(p, op);
		if (op->status != OP_OK)
			return;
	}
}

static void need_outcome(struct play *p, lane_set, int64_t)
{
	const struct op *op = world_of(p)->transfer;
	play_wait(p, op);
	if (op->status != OP_OK && op->code != UNAVAILABLE && op->code != INSUFFICIENT_FUNDS)
		FAIL_OPS(p, OPS(op), .rule = "Liveness: the coordinator decides without a crashed participant",
			.expected = "transfer_ok, or error 11 after an abort", .seen = say_answer(p, op), .kind = FINDING_LIVENESS,
			.hint = "does each phase have a timeout? A missing vote means abort, "
				"but a missing reply to precommit does not", .lesson_rule = RULE_PROGRESS);
}

static void judge_workload(struct play *p)
{
	if (day_is_whole(p))
		bank_audit(p);
	bank_judge(p);
	const struct state_reads *before = read_state(p, lane_bit(COORDINATOR),
		(const char *const[]){ "{\"type\":\"read\"}", NULL });
	bank_need_validation(p);
	need_rejected(p, 1, (const char *const[]){ "{\"type\":\"balance\"}", "{\"type\":\"balance\",\"account\":\"zero\"}",
		NULL });
	need_state_unchanged(p, before);
}

/* --- scripts --- */

static void need_step(struct play *p, lane_set node, const char *type)
{
	const struct op *op = world_of(p)->transfer;
	if (wait_for_step(p, node, type, RESOLVE_MS) < 0 && !play_is_partial(p) &&
		play_supports(p, EXACT_TIME, "a crash at a step that did not come in time"))
		FAIL_OPS(p, OPS(op), .rule = "Three phases: prepare, precommit and decide", .source = SOURCE_GUIDE ", part 1",
			.kind = FINDING_OTHER, .expected = play_text(p, "n1 sends %s to both participants of this transfer", type),
			.seen = play_text(p, "no such message within %d s, and %s", RESOLVE_MS / 1000, say_answer(p, op)),
			.hint = "the grader crashes nodes when it sees these messages. Do they have the names from the guide?",
			.lesson_rule = RULE_THREE_PHASES, .subject = SUBJECT("message", type, op->call_seq),
			.claims = { CLAIM(op->call_seq, "got the transfer"),
				CLAIM_NEVER(COORDINATOR, play_text(p, "sent no %s for it", type)) });
}

static void at_prepare(struct play *p, lane_set node, int64_t n) { (void)n, need_step(p, node, "prepare"); }
static void at_precommit(struct play *p, lane_set node, int64_t n) { (void)n, need_step(p, node, "precommit"); }
static void at_decide(struct play *p, lane_set node, int64_t n) { (void)n, need_step(p, node, "decide"); }
static void reach(struct play *p, lane_set nodes, int64_t n) { (void)n, world_of(p)->reached = nodes; }

static void crash(struct play *p, lane_set node, int64_t)
{
	crash_node(p, lane_first(node), world_of(p)->reached);
	world_of(p)->reached = 0;
}

/* The node crashes in the step that it has just taken, between two files if it wrote several. */
static void tear(struct play *p, lane_set node, int64_t)
{
	crash_node(p, lane_first(node), 0);
	if (play_supports(p, EXACT_STEPS, "the crashes between two saves") && !play_is_partial(p) &&
		play_watch_writes(p, node))
		play_tear(p, lane_first(node));
}

/* The participants vote, crash and restart so quickly that their questions reach n1 before their votes do. */
static void overtake_votes(struct play *p, lane_set participants, int64_t)
{
	int account = account_of(lane_first(participants));
	int64_t before = bank_need_balance(p, account);
	play_latency(p, scene_all(p), scene_all(p), 1, 0, DIST_CONSTANT);
	play_latency(p, participants, lane_bit(COORDINATOR), MAX_DELAY_MS - 1, 0, DIST_CONSTANT);
	begin_transfer(p, participants, 0);
	play_for(p, 2);
	scene_kill(p, participants);
	play_latency(p, participants, lane_bit(COORDINATOR), 1, 0, DIST_CONSTANT);
	scene_start(p, participants);
	need_outcome(p, 0, 0);
	const struct op *op = world_of(p)->transfer;
	if (op->status == OP_OK && bank_need_balance(p, account) == before)
		FAIL_OPS(p, OPS(op), .rule = "Agreement: all nodes reach the same decision", .nodes = participants,
			.expected = play_text(p, "account %d changes, because n1 has committed the transfer", account),
			.seen = play_text(p, "%s, but the balance is still %lld", say_answer(p, op), (long long)before),
			.hint = "the participants restarted before their votes arrived. What does n1 tell them while it still "
				"collects votes? Only a restarted n1 may say that it is recovering. Was each yes vote saved?",
			.lesson_rule = RULE_AGREEMENT, .subject = SUBJECT("account", play_text(p, "%d", account), op->call_seq),
			.kind = FINDING_SAFETY, .claims = { CLAIM(op->return_seq, "committed a transfer"),
				CLAIM_WRONG(history_at(play_history(p), history_count(play_history(p)) - 1)->return_seq,
					"returned the old balance") });
}

/* One participant votes, restarts and asks the other, whose prepare is still in flight. That one then restarts too. */
static void overtake_prepare(struct play *p, lane_set two, int64_t)
{
	lane_set late = two & (two - 1), early = two & ~late;
	play_latency(p, scene_all(p), scene_all(p), 1, 0, DIST_CONSTANT);
	play_latency(p, lane_bit(COORDINATOR), late, MAX_DELAY_MS - 1, 0, DIST_CONSTANT);
	begin_transfer(p, two, 0);
	play_for(p, 3);
	scene_restart(p, early);
	play_for(p, MAX_DELAY_MS / 2);
	scene_restart(p, late);
	need_outcome(p, 0, 0);
}

/* n1 restarts, and asks for an account whose participant has missed the commit. Only the new balance covers the second
 * transfer, so it may get error 11, but not error 22. */
static void spend_locked_funds(struct play *p, lane_set two, int64_t)
{
	enum { AMOUNT = 77 };
	lane_set payee = two & (two - 1), payer = two & ~payee;
	int from = account_of(lane_first(payer)), to = account_of(lane_first(payee));
	int64_t before = bank_need_balance(p, to);
	begin_transfer(p, two, AMOUNT);
	need_step(p, lane_bit(COORDINATOR), "decide");
	crash_node(p, COORDINATOR, payer);
	play_start(p, COORDINATOR);
	need_unblocked(p, payer, 0);
	const struct op *first = world_of(p)->transfer, *op = send_transfer(p, to, from, before + AMOUNT);
	play_wait(p, op);
	if (op->code == INSUFFICIENT_FUNDS && !play_is_partial(p) && bank_need_balance(p, to) == before + AMOUNT)
		FAIL_OPS(p, OPS(first, op), .rule = "Linearizability: a transfer gets error 22 only for insufficient funds",
			.expected = play_text(p,
				"transfer_ok or error 11, because a committed transfer had raised account %d to %lld", to,
				(long long)(before + AMOUNT)),
			.seen = say_answer(p, op), .nodes = payee, .kind = FINDING_SAFETY,
			.hint = "the participant had missed that decision, so the account was still locked. Does it check the lock "
				"before the balance? Does n1 tell the two kinds of refusal apart?",
			.lesson_rule = RULE_LINEARIZABILITY, .subject = SUBJECT("account", play_text(p, "%d", to), first->call_seq),
			.claims = { CLAIM(first->call_seq, "got a transfer to it"),
				CLAIM_WRONG(op->return_seq, "found too little in it") });
	if (op->status == OP_OK) /* later transfers need funds in that account */
		bank_need_transfer(p, from, to, before);
}

/* Begins a transfer between the other accounts of two participants. */
static void begin_other_transfer(struct play *p, lane_set two, int64_t amount)
{
	world_of(p)->transfer = send_transfer(p, account_of(lane_first(two)) + ACCOUNTS / 2,
		account_of(lane_first(two & (two - 1))) + ACCOUNTS / 2,
		amount ? amount : 100 + (int64_t)history_count(play_history(p)));
}

/* n1 restarts while yes votes are in flight. They arrive just before the votes on an overdraft of another account. */
static void deliver_old_votes(struct play *p, lane_set two, int64_t)
{
	play_latency(p, scene_all(p), scene_all(p), 1, 0, DIST_CONSTANT);
	play_latency(p, two, lane_bit(COORDINATOR), MAX_DELAY_MS - 1, 0, DIST_CONSTANT);
	begin_transfer(p, two, 1);
	const struct op *old = world_of(p)->transfer;
	play_for(p, 3);
	scene_restart(p, lane_bit(COORDINATOR));
	begin_other_transfer(p, two, ACCOUNTS * START_BALANCE + 1);
	const struct op *op = world_of(p)->transfer;
	play_wait(p, op);
	if (op->status == OP_OK)
		FAIL_OPS(p, OPS(old, op), .rule = "Validity: a transfer commits only if the funds are sufficient",
			.kind = FINDING_SAFETY, .expected = "error 22 or 11, since the amount exceeds all the money in the bank",
			.seen = say_answer(p, op),
			.hint = "n1 restarted while the votes on an earlier transfer were in flight. Does it count a vote only for "
				"the transaction that it answers?",
			.lesson_rule = RULE_LINEARIZABILITY, .subject = SUBJECT("transfer", "of an overdraft", op->call_seq),
			.claims = { CLAIM(old->call_seq, "got an earlier transfer"), CLAIM_WRONG(op->return_seq, "committed it") });
}

/* The accounts of an undecided transfer must be unlocked in time, while others on the same nodes stay busy. */
static void need_unblocked_under_load(struct play *p, lane_set two, int64_t)
{
	const struct op *undecided = world_of(p)->transfer;
	const struct op *op = ask_balance(p, account_of(lane_first(two)));
	while (op->status == OP_PENDING) {
		make_traffic(p, two, 1);
		play_for(p, MAX_DELAY_MS);
	}
	if (!op->answer.n && !play_is_partial(p))
		FAIL_OPS(p, OPS(undecided, op), .rule = "Liveness: an undecided transaction is resolved while others run",
			.kind = FINDING_LIVENESS, .expected = "a balance within 5 s, since all nodes are up",
			.seen = say_answer(p, op),
			.hint = "n1 crashed during a transfer on this account and restarted. Transfers between other accounts then "
				"kept coming. Can their messages postpone the timer that starts the termination protocol?",
			.lesson_rule = RULE_TERMINATION, .subject = SUBJECT("account",
				play_quote(p, field_value(op->request, "account")), undecided->call_seq),
			.claims = { CLAIM(undecided->call_seq, "got a transfer on it"),
				CLAIM_NEVER(op->node, "keeps it locked") });
}

/* Unlike at-decide, this demands nothing: the participants may finish before a slow coordinator. */
static void await_decide(struct play *p, lane_set node, int64_t)
{
	wait_for_step(p, node, "decide", RESOLVE_MS / 2);
}

/* The first participant to act without n1 crashes after its n-th round of messages. */
static void crash_backup(struct play *p, lane_set participants, int64_t n)
{
	play_for(p, 2 * MAX_DELAY_MS);
	int backup = wait_for_step(p, participants, NULL, RESOLVE_MS);
	bool active = backup >= 0;
	while (backup >= 0 && --n > 0)
		active &= wait_for_step(p, lane_bit(backup), NULL, RESOLVE_MS / 5) >= 0;
	play_sometimes(p, active, "the backup coordinator crashes during the termination protocol");
	if (backup >= 0)
		crash(p, lane_bit(backup), 0);
	world_of(p)->reached = 0;
}

static const struct scene_word words[] = {
	{ .name = "transfer", .act = begin_transfer }, { .name = "outcome", .act = need_outcome },
	{ .name = "at-prepare", .act = at_prepare }, { .name = "at-precommit", .act = at_precommit },
	{ .name = "at-decide", .act = at_decide }, { .name = "reach", .act = reach }, { .name = "crash", .act = crash },
	{ .name = "crash-backup", .act = crash_backup }, { .name = "unblocked", .act = need_unblocked },
	{ .name = "probe", .act = probe }, { .name = "audit", .act = audit },
	{ .name = "traffic", .act = make_traffic }, { .name = "tear", .act = tear },
	{ .name = "await-decide", .act = await_decide }, { .name = "overtake-votes", .act = overtake_votes },
	{ .name = "overtake-prepare", .act = overtake_prepare }, { .name = "spend-locked", .act = spend_locked_funds },
	{ .name = "other-transfer", .act = begin_other_transfer }, { .name = "old-votes", .act = deliver_old_votes },
	{ .name = "unblocked-under-load", .act = need_unblocked_under_load }, { 0 },
};

/* In a script, c is the coordinator, a and b are the participants, and d is the fourth node. */
static void play_script(struct play *p)
{
	play_watch_saves(p, scene_all(p));
	scene_play(p, "c = n1; a = 1 of all-c; b = 1 of all-ca; d = all-cab; audit", words);
	play_phases(p, words);
	if (scene_here(p) == scene_all(p))
		bank_audit(p);
	bank_judge(p);
}

/* --- what a partition does: it is shown, and never graded --- */

static void play_partition_demo(struct play *p)
{
	enum { NEAR = 1, FAR = 2 };
	world_of(p)->ungraded = true;
	begin_transfer(p, lane_bit(NEAR) | lane_bit(FAR), 0);
	wait_for_step(p, lane_bit(COORDINATOR), "precommit", RESOLVE_MS / 5);
	scene_alone(p, lane_bit(FAR));
	play_for(p, RESOLVE_MS);
	play_heal(p);
	const struct op *ops[] = { ask_balance(p, account_of(NEAR)), ask_balance(p, account_of(FAR)) };
	double lost = 0;
	for (size_t i = 0; i < ARRAY_LEN(ops); i++) {
		play_wait(p, ops[i]);
		lost += START_BALANCE - (double)json_get_int(play_answer(p, ops[i]), "balance", START_BALANCE);
	}
	if (ops[0]->status == OP_OK && ops[1]->status == OP_OK)
		play_measure(p, "money lost in the partition", lost, "", NULL);
}

/* --- the randomized test --- */

static void crash_at_random_step(struct play *p, lane_set nodes, int64_t limit_ms)
{
	static const char *const types[] = { "prepare", "precommit", "precommit", "decide", NULL, NULL };
	struct rng *rng = play_rng(p);
	int node = wait_for_step(p, nodes, types[rng_below(rng, ARRAY_LEN(types))], limit_ms);
	if (node < 0)
		return;
	play_for(p, rng_below(rng, 2) ? 0 : rng_between(rng, 1, MAX_DELAY_MS));
	crash_node(p, node, rng_below(rng, 3) ? (lane_set)rng_next(rng) : scene_all(p));
}

/* Up to three crashes hit one transaction or its termination. The nodes then restart in a random order. */
static void crash_round(struct play *p, lane_set mortal)
{
	struct rng *rng = play_rng(p);
	crash_at_random_step(p, play_some(p, mortal, 1), STORM_MS / 10);
	for (uint64_t more = rng_below(rng, 3); more > 0 && (mortal & scene_here(p)); more--)
		if (rng_below(rng, 2)) {
			crash_at_random_step(p, mortal & scene_here(p), STORM_MS / 3);
		} else {
			lane_set reached = (lane_set)rng_next(rng);
			crash_node(p, play_one(p, mortal & scene_here(p)), reached);
		}
	if (rng_below(rng, 4) == 0)
		need_unblocked(p, scene_all(p) & ~world_of(p)->restarted, 0);
	for (lane_set down; (down = scene_all(p) & ~scene_here(p));) {
		play_for(p, rng_below(rng, 2) ? 0 : (int64_t)log_uniform(rng, 1, swarm_option(p, "long") ? 20000 : 500));
		play_start(p, play_one(p, down));
	}
}

/* n4 misses a commit. n2, and then n1, must still know it a thousand transactions later. */
static void play_long_run(struct play *p)
{
	scene_play(p, "a = n4; b = n2; transfer ab; at-precommit a; crash a; outcome", words);
	bank_many_transfers(p, play_test(p)->limit_ms / 2);
	scene_play(p, play_seed(p) / 250 % 2 ? "crash n2" : "crash n1", words);
	scene_play(p, "start n4; unblocked n4; audit; crash n1; audit", words);
	bank_need_transfer(p, 3, 4, 2);
	bank_audit(p);
	bank_judge(p);
}

static bool run_is_short(struct play *p)
{
	return !bank_run_is_long(p);
}

static void play_storm(struct play *p)
{
	lane_set spared = swarm_option(p, "a participant stays up") ? play_some(p, scene_all(p) & ~lane_bit(0), 1) : 0;
	int64_t end_ms = play_elapsed_ms(p) + STORM_MS;
	play_workload_start(p, &(struct workload){ .clients = 5, .rate = (double)swarm_range(p, "rate", 15, 30, 60),
		.duration_ms = STORM_MS, .timeout_ms = 1000, .next = bank_next });
	for (int round = 0; round < 5 && play_elapsed_ms(p) < end_ms; round++)
		crash_round(p, scene_all(p) & ~spared);
	play_workload_wait(p);
	play_note(p, "quiet phase: no more faults");
	/* nodes may have backed off */
	play_for(p, play_time_is_exact(p) ? 2 * (play_elapsed_ms(p) - end_ms + STORM_MS) : 0);
	audit(p, 0, 0);
	bank_audit(p);
	bank_judge(p);
}

static void play_explored(struct play *p)
{
	storm_begin(p, STORM, STORM_MS, NULL);
	play_workload_start(p, &(struct workload){ .clients = 5, .rate = 30, .duration_ms = STORM_MS, .timeout_ms = 1000,
		.next = bank_next });
	play_for(p, STORM_MS);
	play_calm(p);
	play_workload_wait(p);
	play_note(p, "quiet phase: no more faults");
	play_for(p, 2 * (int64_t)STORM_MS); /* nodes may have backed off */
	audit(p, 0, 0);
	bank_judge(p);
}

static const struct part
	precommit = { .id = "precommit", .title = "a third phase", .next = bank_next,
		.last = "{\"type\":\"read\"}", .judge = judge_workload },
	terminate = { .id = "terminate", .title = "deciding without the coordinator" },
	recover = { .id = "recover", .title = "restarts and total failure" },
	partition = { .id = "partition", .title = "where the protocol breaks" };

static const char *const transfers[] = {
	"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":10}",
	"{\"type\":\"transfer\",\"from\":5,\"to\":3,\"amount\":20}", NULL,
};

#define UNIFORM(mean_ms, jitter_ms) .nodes = 4, \
	.network = { .mean_ns = (mean_ms) * NS_PER_MS, .jitter_ns = (jitter_ms) * NS_PER_MS, .dist = DIST_UNIFORM }
#define WORKLOAD .part = &precommit, UNIFORM(2, 1), .day
#define SCRIPT(in) .part = &(in), UNIFORM(10, 2), .needs = MAY_MISS, .limit_ms = 1200000, .play = play_script

/* n1 crashes while it sends a message, which reaches only some participants. */
#define N1_CRASHES(step, reached) "transfer ab; at-" step " c; reach " reached "; crash c; "
#define N1_IS_GONE(step, reached) N1_CRASHES(step, reached) "unblocked ab; audit; "
/* A participant crashes after it has received a message. Its reply may be lost. */
#define A_CRASHES(step, reached) "transfer ab; at-" step " a; reach " reached "; crash a; "
#define A_RECOVERS(step, reached) A_CRASHES(step, reached) \
	"outcome; unblocked b; crash c; start a; unblocked a; audit; "
/* n1 crashes while it sends precommit, and the backup coordinator after some rounds of messages. */
#define BACKUP_CRASHES(informed, rounds, reached) N1_CRASHES("precommit", informed) \
	"reach " reached "; crash-backup ab " rounds "; unblocked here; audit; "
/* n1 restarts during one transfer, and crashes again this many milliseconds into another. */
#define TWO_UNDECIDED(ms) N1_CRASHES("precommit", "a") "start c; other-transfer ab; for " ms "; reach ab; crash c; "
#define A_WAITS_A_MINUTE "start a; for 60000; probe a 100; start bc; for 60000; audit; "

static const struct test explored[] = {
	{ .id = "explored", .title = "a short workload, with crashes that the search chooses", UNIFORM(10, 9),
		.play = play_explored, .swarm.without = SWARM_ALL & ~SWARM_CRASH },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "precommit-one", .title = "one client makes transfers", .points = 10,
		WORKLOAD = { .clients = 1, .count = 40, .answered = 100 } },
	{ .id = "precommit-cost", .title = "twelve messages per transfer", .points = 5, .kind = TEST_EFFICIENCY,
		WORKLOAD = { .clients = 1, .count = 20, .asks = transfers, .answered = 100, .per_request = 12 } },
	{ .id = "precommit-many", .title = "eight concurrent clients", .points = 7,
		WORKLOAD = { .clients = 8, .rate = 200, .count = 200, .answered = 100 }, .phases = PHASES(
		{ "queues", "68 requests wait for a locked account, and 68 at n1", .play = bank_need_queues,
			.needs = EXACT_STEPS },
		{ "load", "eight clients make transfers and read balances", .play = day_play }) },
	{ .id = "precommit-garbage", .title = "malformed requests are harmless", .points = 3,
		WORKLOAD = { .clients = 1, .garbage = true, .answered = 100 } },

	{ .id = "terminate-abort", .title = "n1 crashes before any precommit arrives", .points = 12,
		SCRIPT(terminate), .phases = PHASES(
		{ "uncertain", "n1 crashes while no participant is precommitted",
			.script = N1_IS_GONE("prepare", "ab") N1_IS_GONE("prepare", "a") N1_IS_GONE("prepare", "b")
				N1_IS_GONE("precommit", "c") },
		{ "no-vote", "n1 crashes, and one participant votes no",
			.script = "transfer ab 20000; at-prepare c; reach ab; crash c; unblocked ab; audit; "
				"transfer ab 20000; await-decide c; crash c; unblocked ab; audit; " },
		{ "one-participant", "n1 crashes during a transfer within one node",
			.script = "transfer a; for 15; crash c; unblocked a; audit; "
				"transfer b; for 35; crash c; unblocked b; audit" }) },
	{ .id = "terminate-commit", .title = "n1 crashes after a precommit arrives", .points = 15,
		SCRIPT(terminate), .phases = PHASES(
		{ "precommit", "n1 crashes while it sends precommit",
			.script = N1_IS_GONE("precommit", "a") N1_IS_GONE("precommit", "b") N1_IS_GONE("precommit", "ab") },
		{ "decide", "n1 crashes while it sends decide",
			.script = N1_IS_GONE("decide", "c") N1_IS_GONE("decide", "a") N1_IS_GONE("decide", "b") }) },
	{ .id = "terminate-backup", .title = "the backup coordinator crashes too", .points = 10,
		SCRIPT(terminate), .script = N1_CRASHES("precommit", "a") "crash-backup ab 2; unblocked here" },

	{ .id = "recover-participant", .title = "a participant crashes at each step", .points = 13,
		SCRIPT(recover), .phases = PHASES(
		{ "first-save", "a participant crashes at each write of its first transfer",
			.play = bank_crash_in_first_transfer, .n = 1, .needs = EXACT_STEPS | NEEDS_WRITE_CRASH },
		{ "each-step", "a participant crashes, and restarts while n1 is down",
			.script = A_RECOVERS("prepare", "a") A_RECOVERS("prepare", "c") A_RECOVERS("precommit", "a")
				A_RECOVERS("precommit", "c") A_RECOVERS("decide", "a") },
		{ "old-outcome", "only one node can tell the outcome, 40 transfers later",
			.script = A_CRASHES("precommit", "a") "outcome; unblocked b; traffic bd 40; crash b; "
				"start b; crash c; start a; unblocked a; audit; "
				A_CRASHES("precommit",
					"a") "outcome; unblocked b; traffic bd 40; crash b; start a; unblocked a; audit; " },
		{ "lost-decision", "n1 decides without a participant, and crashes too",
			.script = A_CRASHES("precommit", "a") "await-decide c; crash c; unblocked b; audit; "
				A_CRASHES("prepare", "a") "await-decide c; crash c; unblocked b; audit; " },
		{ "between-saves", "a participant crashes between two saves",
			.script = "transfer ab; at-prepare a; tear a; outcome; audit; "
				"transfer ab; at-decide a; tear a; outcome; audit" }) },
	{ .id = "recover-all", .title = "all nodes of a transfer crash", .points = 15,
		SCRIPT(recover), .phases = PHASES(
		{ "stale-state", "a participant restarts alone, after the other has decided",
			.script = N1_CRASHES("precommit", "a") "crash a; unblocked b; crash b; start a; probe a 2500; audit; "
				A_CRASHES("prepare", "c") "outcome; unblocked b; crash b; crash c; start a; probe a 2500; audit; " },
		{ "n1-decided", "only n1 knows of the commit, and restarts last",
			.script = "transfer ab; at-precommit c; kill ab; outcome; crash c; start ab; probe a 2500; audit; " },
		{ "backup-decided", "only the backup knows of the commit, and restarts last",
			.script = N1_CRASHES("precommit", "b") "crash a; unblocked b; crash b; start ca; probe a 2500; audit; " },
		{ "none-decided", "all nodes crash before any decision",
			.script = N1_CRASHES("precommit", "a") "kill ab; audit" },
		{ "second-crash", "a recovering participant saves, and crashes again",
			.script = N1_CRASHES("precommit", "b") "crash a; unblocked b; crash b; start ca; "
				"traffic ad 1; crash a; start a; probe a 500; audit; ", .needs = EXACT_TIME },
		{ "undecided-peer", "a participant restarts while the other is undecided",
			.script = N1_CRASHES("precommit", "b") "crash a; start ca; probe a 500; audit; "
				N1_CRASHES("precommit", "a") "crash a; start ca; probe a 500; audit; ", .needs = EXACT_TIME },
		{ "backup", "the backup coordinator crashes at each of its steps",
			.script = BACKUP_CRASHES("a", "1", "ab") BACKUP_CRASHES("a", "2", "ab") BACKUP_CRASHES("b", "2", "ab")
				BACKUP_CRASHES("a", "2", "c") BACKUP_CRASHES("b", "2", "c") BACKUP_CRASHES("c", "2", "c")
				BACKUP_CRASHES("a", "3", "c") BACKUP_CRASHES("b", "3", "c"), .needs = EXACT_TIME },
		{ "quick-restart", "nodes restart while a prepare or a vote is in flight",
			.script = "overtake-votes ab; audit; overtake-votes a; audit; overtake-prepare ab; audit; ",
			.needs = EXACT_STEPS },
		{ "locked", "a restarted n1 needs money that is still locked",
			.script = "transfer ad 6500; at-precommit c; reach ad; crash c; start c; transfer ad 6501; outcome; audit; "
				"spend-locked ab; audit; ", .needs = EXACT_TIME },
		{ "two-undecided", "two transactions are undecided at the same nodes",
			.script = N1_CRASHES("precommit", "a") "start c; traffic ab 1; unblocked ab; audit; "
				TWO_UNDECIDED("15") "unblocked ab; audit; " TWO_UNDECIDED("35") "unblocked ab; audit; "
				TWO_UNDECIDED("35") "kill ab; audit; "
				TWO_UNDECIDED("35") "crash a; unblocked b; start a; unblocked a; audit; ",
			.needs = EXACT_TIME },
		{ "busy", "a transaction is undecided while other accounts stay busy",
			.script = N1_CRASHES("prepare", "ab") "start c; unblocked-under-load ab; audit; "
				N1_CRASHES("precommit", "ab") "start c; unblocked-under-load ab; audit; ", .needs = EXACT_TIME },
		{ "alone", "a restarted participant is alone for a minute",
			.script = A_CRASHES("prepare", "c") "outcome; unblocked b; crash b; crash c; " A_WAITS_A_MINUTE
				N1_CRASHES("precommit", "a") "crash a; unblocked b; crash b; " A_WAITS_A_MINUTE,
			.needs = EXACT_TIME },
		{ "outage", "a participant is down for a minute",
			.script = A_CRASHES("precommit", "a") "outcome; for 65000; traffic bd 1; crash c; "
				"start a; unblocked a; audit",
			.needs = EXACT_TIME },
		{ "old-votes", "a restarted n1 receives votes on its previous transaction",
			.script = "old-votes ab; audit", .needs = EXACT_STEPS }) },

	{ .id = "partition", .title = "a partition splits the decision (not graded)", .points = 0, .part = &partition,
		UNIFORM(10, 2), .needs = MAY_MISS | NO_ANSWERS, .play = play_partition_demo },

	{ STORMS, .points = 10, UNIFORM(10, 9), .limit_ms = 600000,
		.swarm = { .without = SWARM_ALL & ~SWARM_CRASH, .explored = explored }, .phases = PHASES(
		{ "long-run", "a participant is down for a thousand transfers", .play = play_long_run,
			.when = bank_run_is_long },
		{ "crashes", "up to three crashes hit one transaction", .play = play_storm, .when = run_is_short }) },
	{ 0 },
};

static const char *find_excuse(struct play *p)
{
	const char *why = live_slow_message(p, MAX_DELAY_MS);
	return why ? why : bank_second_coordinator(p);
}

#define SYNCHRONOUS .restart_part = "recover", .assumes = ASSUMES_TIMERS, .broken_assumption = find_excuse

const struct lab lab_three_phase_commit = {
	.id = "three-phase-commit", .title = "atomic commit that survives its coordinator", .stage = 5, .kind = LAB_LINES,
	.correct_patterns = "reply from timeout, lost message",
	.live_setup = LIVE_SETUP(.min_nodes = 4, LIVE_WORKLOADS(
		{ BANK_BENCH_WORKLOAD },
		{ .min_nodes = 2, .next = bank_next, .day.answer_ms = 5000 }),
		LIVE_EXAMPLES({ BANK_EXAMPLE_LOAD })),
	.tests = tests, .calls = bank_calls, .watch = watch,
	.picture = &bank_picture,
	.live = LIVE_CHECKS(
		{ "agreement, the nonblocking property", .watch = watch, SYNCHRONOUS },
		{ BANK_LIVE_CHECK, SYNCHRONOUS }),
	.rules = LESSON_RULES(RULE(1, "atomicity"), RULE(1, "isolation"), RULE(2, "linearizability"),
		RULE(2, "initial state"), RULE(2, "sufficient funds"), RULE(2, "definite failure"), RULE(6, "waiting requests"),
		RULE(14, "availability"), RULE_IN("precommit", 6, "availability"), RULE(14, "resolution"),
		RULE_IN("precommit", 6, "resolution"), RULE(7, "message budget"), RULE(8, "every node participates"),
		RULE(9, "input validation"), RULE_IN("partition", 21, PROPERTY_PROTOCOL)),
};

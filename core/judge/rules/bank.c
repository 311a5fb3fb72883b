/* bank.c - a bank, on one machine, as a model for the answers of one on several. */
#include "bank.h"

#include <stdlib.h>

#include "judge/lab/claims.h"
#include "judge/lab/live_setup.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/faults/swarm.h"
#include "judge/play/live/model_bounds.h"
#include "trace/field.h"
#include "bank_unanswered.h"
#include "carried.h"
#include "validation.h"

enum { ACCOUNTS = BANK_ACCOUNTS, START = 10000, FEW = 500 };

#define ODD "did an invalid transfer move money? Reject transfers from an account to itself and amounts below 1"
#define ALONE "there is only one client, so add up its transfers by hand. For a read, check the account order, " \
	"and that both participants had applied the last transfer"

const struct call bank_calls[] = {
	{ "balance {account:int}", "balance_ok {balance:int}",
		"returns one balance. Sent to the node that stores the account", NULL, CALL_READS, .to = "n2- by account",
		.example = "account=0" },
	{ "read {}", "read_ok {balances:[int]}",
		"returns a consistent snapshot of all balances, in account order. Sent to n1", NULL, CALL_READS | CALL_FIRST,
		.to = "n1" },
	{ "transfer {from:int to:int amount:int}", "transfer_ok {}", "moves money atomically. Sent to n1",
		"22: insufficient funds", CALL_WRITES, .to = "n1" },
	{ 0 },
};

/* READ: of one account, `key`, or of all: then key is 0. `value` says how many balances there must be. */
enum { READ, TRANSFER };
/* The `extra` of an unanswered transfer that the checker need not try. */
enum { WITHOUT_EFFECT = 1 };

/* --- the bank, on one machine: its state is the row of balances --- */

static bool bank_step(struct lin_state now, const struct lin_op *op, int64_t *next, size_t *n)
{
	memcpy(next, now.w, now.n * sizeof *next);
	*n = now.n;
	if (op->f == READ)
		return memcmp(op->list, now.w + op->key, (size_t)op->value * sizeof *next) == 0;
	bool covered = now.w[op->from] >= op->value;
	next[op->from] -= covered ? op->value : 0;
	next[op->key] += covered ? op->value : 0;
	return lin_is_maybe(op) || covered == (op->result != 0);
}

static bool bank_pure(const struct lin_op *op)
{
	return op->f == READ || !op->result;
}

static void bank_show(struct buf *b, const struct lin_op *op)
{
	const char *outcome = op->result ? "committed" : "rejected";
	if (op->f == TRANSFER)
		buf_printf(b, "a transfer of %lld from account %lld to %lld (%s)", (long long)op->value, (long long)op->from,
			(long long)op->key, lin_is_maybe(op) ? "outcome unknown" : outcome);
	else if (op->list_n == 1)
		buf_printf(b, "a read of account %lld that returned ", (long long)op->key);
	else
		buf_str(b, "a read of all accounts that returned ");
	for (size_t i = 0; i < op->list_n; i++)
		buf_printf(b, "%s%lld", i ? " " : "", (long long)op->list[i]);
}

static const struct lin_model bank = {
	.name = "bank", .start = { (const int64_t[]){ START, START, START, START, START, START }, ACCOUNTS },
	.step = bank_step, .pure = bank_pure, .show_op = bank_show,
};

void bank_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	bool alike = play_test(p)->limit_ms != 0 || swarm_option(p, "small transfers");
	int from = (int)rng_below(rng, ACCOUNTS), to =
		(from + 1 + (int)rng_below(rng, alike ? 2 : ACCOUNTS - 1)) % ACCOUNTS;
	int amount = (int)rng_between(rng, 1, alike ? FEW : START), dice = (int)rng_below(rng, 6);
	bool looks = op->client % 2 == 0 || dice < 2;
	(void)arg;
	if (!alike && dice == 3) /* all that an account has at first: it may be emptied */
		amount = START;
	op->node = looks ? 1 + from % (play_nodes(p) - 1) : 0;
	if (looks)
		buf_printf(body, "{\"type\":\"balance\",\"account\":%d}", from);
	else if (dice == 2)
		buf_str(body, "{\"type\":\"read\"}");
	else
		buf_printf(body, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%d}", from, to, amount);
}

/* Small amounts in both directions, so that no account runs dry. */
void bank_next_access(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	const struct load_access *access = arg;
	int account[2] = { access->key, (access->key + 1 + (int)rng_below(rng, ACCOUNTS - 1)) % ACCOUNTS };
	int payer = (int)rng_below(rng, 2), amount = (int)rng_between(rng, 1, FEW);
	op->node = access->is_read ? 1 + access->key % (play_nodes(p) - 1) : 0;
	if (access->is_read)
		buf_printf(body, "{\"type\":\"balance\",\"account\":%d}", access->key);
	else
		buf_printf(body, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%d}", account[payer],
			account[1 - payer], amount);
}

/* No balance is as large as what a node may write, and six of them are to have a sum. */
static int64_t balance_of(const json_t *j)
{
	const int64_t far = INT64_MAX / 16;
	int64_t balance = 0;
	json_whole(j, &balance);
	return balance > far ? far : balance < -far ? -far : balance;
}

static void take_answer(const json_t *answer, bool is_read, struct lin_op *out, int64_t *w)
{
	const json_t *all = is_read ? json_get(answer, "balances") : NULL;
	for (size_t i = 0; i < json_array_size(all) && i < ACCOUNTS; i++)
		w[i] = balance_of(json_array_get(all, i));
	if (!is_read)
		w[0] = balance_of(json_get(answer, "balance"));
	out->list = w;
	out->list_n = is_read ? json_array_size(all) : 1;
}

static bool take(struct play *p, const struct op *op, struct lin_op *out)
{
	const json_t *asked = play_json(p, op->request);
	out->f = strcmp(op->f, "transfer") == 0 ? TRANSFER : READ;
	out->from = json_get_int(asked, "from", 0);
	out->key = json_get_int(asked, out->f == TRANSFER ? "to" : "account", 0);
	out->value = out->f == TRANSFER ? json_get_int(asked, "amount", 0) : strcmp(op->f, "read") == 0 ? ACCOUNTS : 1;
	if (op->extra == WITHOUT_EFFECT)
		out->value = 0;
	if (out->f == READ && op->status == OP_OK)
		take_answer(play_answer(p, op), strcmp(op->f, "read") == 0, out,
			arena_zero(play_arena(p), ACCOUNTS * sizeof(int64_t)));
	return out->f == TRANSFER || op->status == OP_OK;
}

/* --- rules that say more than "no order" --- */

static bool is_account(int64_t account)
{
	return account >= 0 && account < ACCOUNTS;
}

static bool is_valid_transfer(const struct lin_op *op)
{
	return op->f == TRANSFER && is_account(op->from) && is_account(op->key) && op->value > 0;
}

static bool is_whole(const struct lin_op *op)
{
	return op->f == READ && op->value == ACCOUNTS;
}

/* Of a read of all accounts: how much is missing; less than 0: there is too much. */
static long long missing(const struct lin_op *read)
{
	long long sum = ACCOUNTS * START;
	for (size_t i = 0; i < ACCOUNTS; i++)
		sum -= read->list[i];
	return sum;
}

static bool is_untouched(const struct lin_op *read)
{
	for (size_t i = 0; i < read->list_n; i++)
		if (read->list[i] != START)
			return false;
	return true;
}

static void need_balances(struct play *p, const struct lin_op *ops, size_t n)
{
	uint64_t moved = UINT64_MAX; /* from here on a read may show another balance, also one that was asked before */
	for (size_t i = n; i-- > 0;)
		moved = ops[i].f == TRANSFER ? ops[i].call : moved;
	for (size_t i = 0; i < n; i++) {
		const struct op *op = history_at(play_history(p), ops[i].index);
		if (ops[i].f == READ && ops[i].list_n != (size_t)ops[i].value)
			FAIL_OPS(p, OPS(op), .rule = "Reply format: a read returns every account", .kind = FINDING_OTHER,
				.expected = play_text(p, "%d balances", ACCOUNTS),
				.seen = say_answer(p, op), .hint =
					"does n1 request each balance from the node that stores it, and wait for all six replies?",
				.property = "linearizability", .subject = SUBJECT("request", op->f, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "returned %zu balances", ops[i].list_n)) });
		if (ops[i].f == READ && ops[i].ret < moved && !is_untouched(&ops[i]))
			FAIL_OPS(p, OPS(op), .rule = "Initial state: each account starts with 10,000", .expected =
				"a balance of 10000, since no transfer has been made", .kind = FINDING_SAFETY,
				.seen = say_answer(p, op), .hint = is_whole(&ops[i]) ?
				"check the balances that n1 received. Does it wait for all six replies?" :
				"check how this node initializes its accounts",

				.property = is_whole(&ops[i]) ? "linearizability" : "initial state", .subject =
					SUBJECT("request", op->f, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq, "returned another balance") });
	}
}

static int node_of_account(struct play *p, int64_t account)
{
	return 1 + (int)(account % (play_nodes(p) - 1));
}

/* The last vote that the payer's node sent during a transfer, if it has the usual field; or 0. */
static uint64_t payer_vote(struct play *p, const struct lin_op *transfer, bool *yes)
{
	uint64_t vote = 0;
	FOR_EVENTS(e, p, transfer->call, EVENT_SEND, NULL) {
		if (e->seq > transfer->ret)
			break;
		if (e->src == node_of_account(p, transfer->from) && field_bool(e->text, "yes", yes) == FIELD_READ)
			vote = e->seq;
	}
	return vote;
}

static const char *overdraft_hint(struct play *p, const struct lin_op *transfer, uint64_t vote, bool yes)
{
	const char *coordinator = "n1 abort after a no vote, and count only the votes on this transfer?";
	if (vote && !yes)
		return play_text(p, "the paying account's node voted no. Does %s", coordinator);
	bool has_both = node_of_account(p, transfer->from) == node_of_account(p, transfer->key);
	return play_text(p, "does the paying account's node compare its balance with the whole amount%s?%s%s",
		has_both ? ", also when it stores both accounts, as it does here" : "", vote ? "" : " Does ",
		vote ? "" : coordinator);
}

/* While the requests come one at a time, each balance is known. Fails if the first wrong reply is to a transfer. */
static void need_funds(struct play *p, const struct lin_op *ops, size_t n)
{
	int64_t now[ACCOUNTS], next[ACCOUNTS];
	memcpy(now, bank.start.w, sizeof now);
	for (const struct lin_op *o = ops; o < ops + n && !play_test(p)->day.garbage; o++) {
		size_t count;
		if (lin_is_maybe(o) || (o + 1 < ops + n && o[1].call < o->ret))
			return;
		if (bank_step((struct lin_state){ now, ACCOUNTS }, o, next, &count)) {
			memcpy(now, next, sizeof now);
			continue;
		}
		const struct op *op = history_at(play_history(p), o->index);
		bool yes = false;
		uint64_t vote = o->f == TRANSFER ? payer_vote(p, o, &yes) : 0;
		const struct finding_claim voted = CLAIM(vote, yes ? "voted yes" : "voted no");
		if (o->f == TRANSFER && o->result)
			FAIL_OPS(p, OPS(op), .rule = "Validity: a transfer commits only if the funds are sufficient",
				.expected = play_text(p, "error 22 for a transfer of %lld from account %d to account %d, since the earlier "
					"transfers had left %lld in account %d", (long long)o->value, (int)o->from, (int)o->key,
					(long long)now[o->from], (int)o->from), .kind = FINDING_SAFETY,
				.seen = say_answer(p, op),
				.hint = overdraft_hint(p, o, vote, yes),
				.property = "sufficient funds", .subject = SUBJECT("account", play_text(p, "%d", (int)o->from),
					op->call_seq),
				.claims = { voted, CLAIM_WRONG(op->return_seq,
					play_text(p, "took %lld out of %lld", (long long)o->value, (long long)now[o->from])) });
		if (o->f == TRANSFER && !o->result)
			FAIL_OPS(p, OPS(op), .rule = "Linearizability: a transfer gets error 22 only for insufficient funds",
				.expected = play_text(p, "transfer_ok for a transfer of %lld from account %d to account %d, since the "
					"earlier transfers had left %lld in account %d", (long long)o->value, (int)o->from, (int)o->key,
					(long long)now[o->from], (int)o->from), .kind = FINDING_SAFETY,
				.seen = say_answer(p, op), .hint = yes ?
					"the paying account's node voted yes. Why did n1 or the other participant refuse?" :
					now[o->from] == o->value ?
					"the funds were exactly sufficient. May an account be emptied?" :
					"why did the paying account's node vote no? Had the paying account's node applied all earlier "
					"transfers?",
				.property = "sufficient funds",
				.subject = SUBJECT("account", play_text(p, "%d", (int)o->from), op->call_seq),
				.claims = { voted, CLAIM_WRONG(op->return_seq,
					play_text(p, "refused to take %lld out of %lld", (long long)o->value, (long long)now[o->from])) });
		return;
	}
}

static const char *say_total(struct play *p, const struct lin_op *read)
{
	return play_text(p, "returned total %lld", ACCOUNTS * START - missing(read));
}

/* The read lacks one half of a transfer that was acknowledged before it began. Fails if a message from n1 to the node
 * of that half was lost during the read. */
static void explain_by_lost_request(struct play *p, const struct lin_op *half, const struct lin_op *bad)
{
	const struct op *read = history_at(play_history(p), bad->index), *of = history_at(play_history(p), half->index);
	int account = (int)(missing(bad) > 0 ? half->key : half->from), node = 1 + account % (play_nodes(p) - 1);
	if (of->status != OP_OK || of->return_seq > read->call_seq)
		return;
	for (uint64_t seq = read->return_seq; seq > read->call_seq; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		const struct event *end = e->kind == EVENT_SEND && e->src == 0 && e->dst == node ? message_end(p, seq) : NULL;
		if (end && end->kind == EVENT_DROP && json_get_int(play_json(p, e->text), "account", -1) == account)
			FAIL_OPS(p, OPS(of, read), .evidence = { seq }, .rule = "Isolation: a read never sees half a transfer",
				.expected = play_text(p, "%d balances that add up to %d", ACCOUNTS, ACCOUNTS * START),
				.seen = play_text(p, "%s. That fits a balance of account %d from before the transfer of %lld, which was "
					"acknowledged at %s. During the read, n1's request %s to %s was lost", say_answer(p, read), account,
					(long long)half->value, say_time(p, of->return_ns), play_quote(p, e->text),
						play_node_name(p, node)), .kind = FINDING_SAFETY,
				.hint = "what does n1 do when a request for a balance times out? It must ask again or fail the read, and "
					"not use an earlier value",
				.property = "isolation", .subject = SUBJECT("account", play_text(p, "%d", account), of->call_seq),
				.claims = { CLAIM(of->return_seq, "committed the transfer"), CLAIM(seq, "sent a request that was lost"),
					CLAIM_WRONG(read->return_seq, say_total(p, bad)) });
	}
}

/* The arrival of a transfer from an account to itself, whose amount is what the read is off by; 0 if there is none. */
static uint64_t transfer_to_itself(struct play *p, const struct lin_op *bad)
{
	for (uint64_t seq = 1; seq < bad->ret; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		struct slice body = trace_body(play_trace(p), e);
		if ((e->kind == EVENT_CALL || e->kind == EVENT_RECV) && lane_is_client(play_lanes(p), e->src) &&
			field_is(body, "type", "transfer") &&
			field_int_or(body, "from", -1) == field_int_or(body, "to", -2) &&
			field_int_or(body, "amount", 0) == llabs(missing(bad)))
			return seq;
	}
	return 0;
}

/* What the node of one account received about a transfer, if its messages have the usual fields. 0: none. */
struct arrivals {
	uint64_t prepare;
	uint64_t foreign;  /* the opposite decision on another transaction, while this one was prepared */
	uint64_t decision; /* the first copy of its own */
	uint64_t again;    /* the second */
};

static struct arrivals arrivals_at(struct play *p, const struct lin_op *transfer, int64_t account, uint64_t until)
{
	static const char id_keys[] = "id number tx txn txid txn_id";
	const struct trace *t = play_trace(p);
	const char *key = play_text(p, "%lld", (long long)account);
	int64_t change = account == transfer->from ? -transfer->value : transfer->value;
	struct arrivals a = { 0 };
	FOR_EVENTS(e, p, transfer->call, EVENT_RECV, NULL) {
		if (e->seq > until || a.again)
			break;
		if (e->dst != node_of_account(p, account) || !lane_is_node(play_lanes(p), e->src))
			continue;
		struct slice body = trace_body(t, e), changes = field_value(body, "changes");
		bool commit = false;
		if (!a.prepare && event_is(p, e, "prepare") && !fields_same(body, SLICE("{}"), id_keys) && changes.s &&
			field_int_or(changes, key, 0) == change)
			a.prepare = e->seq;
		if (!a.prepare || !event_is(p, e, "decide") || field_bool(body, "commit", &commit) != FIELD_READ)
			continue;
		if (fields_same(body, trace_body(t, trace_at(t, a.prepare)), id_keys))
			*(a.decision ? &a.again : &a.decision) = e->seq;
		else if (!a.decision && !a.foreign && commit != (transfer->result != 0) &&
			(!changes.s || field_value(changes, key).s))
			a.foreign = e->seq;
	}
	return a;
}

/* The arrivals that can explain why a read sees only this half of an answered transfer. */
static struct arrivals suspect_arrivals(struct play *p, const struct lin_op *half, const struct lin_op *bad)
{
	if (!half || lin_is_maybe(half))
		return (struct arrivals){ 0 };
	int64_t lacking = missing(bad) > 0 ? half->key : half->from, ahead = missing(bad) > 0 ? half->from : half->key;
	struct arrivals a = arrivals_at(p, half, half->result ? lacking : ahead, bad->ret);
	if (a.foreign)
		return (struct arrivals){ .prepare = a.prepare, .foreign = a.foreign };
	if (!half->result)
		return (struct arrivals){ 0 };
	struct arrivals other = arrivals_at(p, half, ahead, bad->ret);
	return (struct arrivals){ .decision = other.again ? other.decision : 0, .again = other.again };
}

/* Whether the transfers explain the read if only this account's balance is wrong. */
static bool may_be_wrong(struct play *p, const struct lin_op *ops, size_t n, const struct lin_op *bad, int account)
{
	struct unanswered_transfer *open = arena_alloc(play_arena(p), n * sizeof *open);
	int64_t change[ACCOUNTS];
	size_t open_n = 0;
	for (int i = 0; i < ACCOUNTS; i++)
		change[i] = bad->list[i] - START + (i == account ? missing(bad) : 0);
	for (const struct lin_op *o = ops; o < ops + n; o++) {
		if (!is_valid_transfer(o) || o->call > bad->ret || !o->result)
			continue;
		if (o->ret > bad->call) {
			open[open_n++] = (struct unanswered_transfer){ .from = (int)o->from, .to = (int)o->key, .amount = o->value };
		} else {
			change[o->from] += o->value;
			change[o->key] -= o->value;
		}
	}
	return find_possible_transfers(open, open_n, change);
}

/* A message with the transfer's amount reached one of its participants before the read's reply. */
static bool has_begun(struct play *p, const struct lin_op *t, const struct lin_op *bad)
{
	lane_set nodes = lane_bit(node_of_account(p, t->from)) | lane_bit(node_of_account(p, t->key));
	return next_carrying(p, EVENT_RECV, t->value, t->call, bad->ret, lane_bit(0), nodes) ||
		next_carrying(p, EVENT_RECV, -t->value, t->call, bad->ret, lane_bit(0), nodes);
}

/* The transfers of which a read may show one half. */
struct candidates {
	const struct lin_op *only; /* NULL if there are several, or none */
	size_t n;
	const char *list;          /* the latest ones, in words */
};

/* `accounts` has a bit for each one that may be wrong. Transfers that ended before the event `since` are left out. */
static struct candidates candidates_for(struct play *p, const struct lin_op *ops, size_t n, const struct lin_op *bad,
	unsigned accounts, uint64_t since)
{
	enum { LISTED = 3 };
	struct candidates c = { .list = "" };
	for (const struct lin_op *o = ops + n; o-- > ops;) {
		if (!is_valid_transfer(o) || o->value != llabs(missing(bad)) || o->ret < since ||
			!(accounts & (1u << o->from | 1u << o->key)) || !has_begun(p, o, bad))
			continue;
		const struct op *op = history_at(play_history(p), o->index);
		c.only = c.n++ ? NULL : o;
		if (c.n <= LISTED)
			c.list = play_text(p, "%s%sfrom account %d to account %d at %s%s", c.list, c.n > 1 ? "; " : "", (int)o->from,
				(int)o->key, say_time(p, op->call_ns), op->status == OP_FAILED ? ", which n1 had refused" : "");
	}
	return c;
}

/* The sum is wrong. A transfer is named as the cause only if no other one fits. */
static _Noreturn void fail_half(struct play *p, const struct lin_op *ops, size_t n, const struct lin_op *bad)
{
	const struct lin_op *later = NULL;
	uint64_t good = 1, kill = 0;
	unsigned accounts = 0;
	for (const struct lin_op *o = ops; o < ops + n; o++) {
		good = is_whole(o) && o->ret < bad->call && missing(o) == 0 ? o->ret : good;
		later = is_whole(o) && o->call > bad->ret && missing(o) == 0 ? o : later;
	}
	for (int i = 0; i < ACCOUNTS; i++)
		accounts |= may_be_wrong(p, ops, n, bad, i) ? 1u << i : 0;
	struct candidates found = candidates_for(p, ops, n, bad, accounts ? accounts : ~0u, good);
	if (!found.n) /* a late message can repeat a transfer that was whole at the last correct total */
		found = candidates_for(p, ops, n, bad, accounts, 0);
	const struct lin_op *half = found.only;
	bool is_unique = half && half->value != START; /* messages with that amount are then about this transfer */
	if (half && later)
		explain_by_lost_request(p, half, bad);
	const struct history *h = play_history(p);
	const struct op *read = history_at(h, bad->index), *of = half ? history_at(h, half->index) : read;
	uint64_t invalid = found.n ? 0 : transfer_to_itself(p, bad);
	struct arrivals got = later ? (struct arrivals){ 0 } : suspect_arrivals(p, half, bad);
	const char *foreign = !got.foreign ? "" : play_text(p, "while %s had this transfer prepared, it got the decision "
		"on another. Does it compare the IDs? If so, ", play_node_name(p, trace_at(play_trace(p), got.foreign)->dst));
	const char *property = later ? "isolation" : "atomicity";
	const char *crash = say_crash(p, half ? half->call : good, bad->ret, &kill);
	const char *who = !found.n ? crash : play_text(p, ". The difference matches %s %s%s",
		half ? "the transfer" : play_text(p, "%zu transfers, the latest first:", found.n), found.list, crash);
	int account = !half ? 0 : (int)(missing(bad) > 0 ? half->key : half->from);
	bool lacks_local_half = half && of->status == OP_OK && accounts == 1u << account && !kill && !got.foreign &&
		node_of_account(p, half->from) == node_of_account(p, half->key);
	const char *suspect = !lacks_local_half ? foreign : play_text(p, "%s stores both accounts, and only account %d lacks "
		"its change. Does it keep both changes of one transaction? If so, ",
		play_node_name(p, node_of_account(p, account)), account);
	FAIL_OPS(p, OPS(of, read), .evidence = { kill },
		.rule = later ? "Isolation: a read never sees half a transfer" :
			"Atomicity: a transfer commits on all participants or on none", .kind = FINDING_SAFETY,
		.expected = play_text(p, "%d balances that add up to %d", ACCOUNTS, ACCOUNTS * START),
		.seen = play_text(p,
			"the total is %lld too %s: %s%s%s", llabs(missing(bad)), missing(bad) > 0 ? "low" : "high",
			say_answer(p, read), who, later ? ". A later read has the correct total" : ""),
		.hint = !found.n && suspect_malformed(p, ANY_LANE, 1, bad->ret) ? ODD :
			later ? "are both accounts locked against reads and other transfers from the yes vote until the decision?" :
			play_text(p, "%swhich changes did n1 send for %s, and which did each participant apply? Did all act on the "
				"same decision, exactly once?%s",
				suspect, half ? "this transfer" : found.n ? "these transfers" : "the transfers since the last correct total",
				blamed_crash(p, ANY_LANE, half ? half->call : good, bad->ret) ?
				" Were the votes and the decision saved before they were sent, each in one write, and "
				"recovered unchanged?" : ""),
		.property = invalid ? "input validation" : property,
		.subject = SUBJECT(is_unique ? "transfer of" : "transfer",
			play_text(p, is_unique ? "%lld" : "of %lld", llabs(missing(bad))), half ? of->call_seq : 0),
		.claims = { CLAIM(half && of->answer.n ? of->return_seq : 0,
			of->status == OP_OK ? "committed it" : "replied with an error"), CLAIM(kill, "crashed"),
			CLAIM(invalid, "got it, with from = to"), CLAIM(got.prepare, "got its prepare"),
			CLAIM(got.foreign, half && half->result ? "got another transfer's abort" : "got another transfer's commit"),
			CLAIM(got.decision, "got its decision"), CLAIM(got.again, "got a second decide for it"),
			CLAIM_WRONG(read->return_seq, say_total(p, bad)) });
}

/* The least that the account can hold at any time during an operation, leaving out that operation itself. */
static int64_t least_balance(const struct lin_op *ops, size_t n, const struct lin_op *during, int64_t account)
{
	int64_t least = START;
	for (const struct lin_op *o = ops; o < ops + n; o++) {
		if (o->f != TRANSFER || o == during)
			continue;
		if (o->from == account && o->call < during->ret && (lin_is_maybe(o) || o->result))
			least -= o->value;
		if (o->key == account && o->ret < during->call && !lin_is_maybe(o) && o->result)
			least += o->value;
	}
	return least;
}

/* A later read shows that the payer's account has lost no money. */
static bool payer_is_intact(const struct lin_op *ops, size_t n, const struct lin_op *transfer)
{
	for (const struct lin_op *o = ops + n; o-- > ops;)
		if (is_whole(o) && o->call > transfer->ret)
			return o->list[transfer->from] >= least_balance(ops, n, o, transfer->from);
	return false;
}

static const char *refusal_hint(struct play *p, const struct lin_op *transfer, uint64_t loss)
{
	const int nodes[] = { node_of_account(p, transfer->from), node_of_account(p, transfer->key) };
	for (size_t i = 0; i < ARRAY_LEN(nodes); i++)
		if (last_event(p, EVENT_RECV, nodes[i], 0, transfer->ret) < transfer->call)
			return play_text(p, "n1 got no message from %s during this transfer. Does it take a missing vote for a "
				"lack of funds? That is error 11", play_node_name(p, nodes[i]));
	if (loss || suspect_duplicate(p, ANY_LANE, transfer->call, transfer->ret))
		return "which vote did n1 take for a no, and why was it sent? Does a repeated prepare get the same vote as the "
			"first, although the account is now locked? Does n1 count only the votes on this transfer?";
	return "why did a participant vote no? A request for a locked account must wait for the decision";
}

/* No order of the concurrent transfers leaves too little for one that got error 22. */
static void need_refusals_justified(struct play *p, const struct lin_op *ops, size_t n)
{
	for (const struct lin_op *o = ops; o < ops + n; o++) {
		if (o->f != TRANSFER || lin_is_maybe(o) || o->result || o->from < 0 || o->from >= ACCOUNTS || o->value < 1)
			continue;
		long long least = least_balance(ops, n, o, o->from);
		if (least < o->value || !payer_is_intact(ops, n, o))
			continue;
		const struct op *op = history_at(play_history(p), o->index);
		uint64_t loss = suspect_loss(p, ANY_LANE, o->call, o->ret);
		FAIL_OPS(p, OPS(op), .rule = "Linearizability: a transfer gets error 22 only for insufficient funds",
			.expected = play_text(p, "no error 22, since account %d held at least %lld", (int)o->from, least),
			.seen = play_text(p, "n1 refused the transfer of %lld from account %d to %d with error 22 at %s",
				(long long)o->value, (int)o->from, (int)o->key, say_time(p, op->return_ns)), .kind = FINDING_SAFETY,
			.hint = refusal_hint(p, o, loss), .evidence = { loss }, .property = "sufficient funds",
			.subject = SUBJECT("account", play_text(p, "%d", (int)o->from), op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq,
				play_text(p, "refused to take %lld out of %lld", (long long)o->value, least)) });
	}
}

static void rules(struct play *p, const struct lin_op *ops, size_t n)
{
	need_balances(p, ops, n);
	need_funds(p, ops, n);
	for (size_t i = 0; i < n; i++)
		if (is_whole(&ops[i]) && missing(&ops[i]) != 0)
			fail_half(p, ops, n, &ops[i]);
	need_refusals_justified(p, ops, n);
}

/* A read that does not add up decides the test, and the next one says whether it stays so: the day need not go on. */
void bank_each(struct play *p, const struct op *op)
{
	uint64_t *bad = play_data(p); /* where the first such read was answered */
	struct lin_op read = { 0 };
	if (!bad)
		play_set_data(p, bad = arena_zero(play_arena(p), sizeof *bad));
	if (strcmp(op->f, "read") != 0 || !take(p, op, &read))
		return;
	if (*bad && op->call_seq > *bad)
		bank_judge(p);
	if (!*bad && missing(&read) != 0)
		*bad = op->return_seq;
}

/* --- unanswered transfers --- */

/* The last request, if it is a successful read of all accounts and began after all other replies. Otherwise false. */
static bool take_final_read(struct play *p, struct lin_op *read)
{
	const struct history *h = play_history(p);
	const struct op *last = history_count(h) ? history_at(h, history_count(h) - 1) : NULL;
	if (!last || last->status != OP_OK || strcmp(last->f, "read") != 0)
		return false;
	for (size_t i = 0; i + 1 < history_count(h); i++)
		if (history_at(h, i)->answer.n && history_at(h, i)->return_seq > last->call_seq)
			return false;
	return take(p, last, read);
}

static bool may_have_arrived(struct play *p, const struct op *op)
{
	const struct event *end = trace_at(play_trace(p), op->call_seq)->kind == EVENT_SEND ?
		message_end(p, op->call_seq) : NULL;
	return !end || end->kind != EVENT_DROP;
}

/* Subtracts the acknowledged transfers from `change`, and lists the unanswered ones. Returns their number. */
static size_t list_unanswered(struct play *p, int64_t change[ACCOUNTS], struct unanswered_transfer *list)
{
	size_t n = 0;
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		struct op *op = history_at(play_history(p), i);
		struct lin_op t = { 0 };
		if (!op_counts(op) || op->status == OP_FAILED || strcmp(op->f, "transfer") != 0 || !take(p, op, &t) ||
			t.from < 0 || t.from >= ACCOUNTS || t.key < 0 || t.key >= ACCOUNTS || t.value < 1)
			continue;
		if (op->status == OP_OK) {
			change[t.from] += t.value;
			change[t.key] -= t.value;
		} else if (may_have_arrived(p, op)) {
			list[n++] = (struct unanswered_transfer){ .from = (int)t.from, .to = (int)t.key, .amount = t.value, .data =
				op };
		}
	}
	return n;
}

/* Keeps the search for a linearization small. The verdict stays the same, because every linearization ends with the
 * final read, and so has only transfers that can explain it. With few transfers, all stay for a better explanation. */
static void rule_out_transfers(struct play *p)
{
	enum { EASY = 8 };
	const struct history *h = play_history(p);
	struct lin_op read = { 0 };
	int64_t change[ACCOUNTS];
	for (size_t i = 0; i < history_count(h); i++)
		history_at(h, i)->extra = 0;
	if (!take_final_read(p, &read))
		return;
	for (int i = 0; i < ACCOUNTS; i++)
		change[i] = read.list[i] - START;
	struct unanswered_transfer *list = arena_alloc(play_arena(p), history_count(h) * sizeof *list);
	size_t n = list_unanswered(p, change, list);
	if (n <= EASY || !find_possible_transfers(list, n, change))
		return;
	for (size_t i = 0; i < n; i++)
		((struct op *)list[i].data)->extra = list[i].possible ? 0 : WITHOUT_EFFECT;
}

/* --- the whole history --- */

static void need_bank_order(struct play *p)
{
	rule_out_transfers(p);
	need_order(p, &(struct object){ .take = take, .model = &bank, .rules = rules, .refusal = ERROR_PRECONDITION,
		.hint = play_test(p)->day.clients == 1 && !play_test(p)->day.garbage ? ALONE :
			"what had each participant applied and locked when it answered? Is a transfer visible on one participant "
			"before the other? A request for a locked account must wait for the decision, instead of seeing the old "
			"balance or failing. Does each acknowledged transfer take effect exactly once, and a refused one never?"
			IF_CRASH(" If these requests follow a crash: does every node recover all its open transactions, each with "
			"its locks and its own ID?") });
}

void bank_judge(struct play *p)
{
	need_bank_order(p);
	if (day_is_whole(p))
		need_all_nodes(p, "n1 coordinates, and the other nodes store the accounts");
}

/* --- typed requests --- */

bool bank_has_participants(struct play *p)
{
	return play_nodes(p) > 1;
}

/* The lessons place the accounts only for one cluster size. */
bool bank_has_usual_nodes(struct play *p)
{
	return play_nodes(p) == play_lab(p)->tests[0].nodes;
}

void bank_live_request(struct play *p, struct op *op)
{
	const int64_t far = INT64_C(1) << 40;
	struct lin_op asked = { 0 };
	take(p, op, &asked);
	if (op_is(op, "balance")) {
		if (!bank_has_usual_nodes(p) || !is_account(asked.key) || op->node != node_of_account(p, asked.key))
			live_exclude(p, op, NULL);
	} else if (op->node != 0 && asked.f == READ) {
		live_exclude(p, op, NULL);
	} else if (asked.f == TRANSFER && (!is_account(asked.from) || !is_account(asked.key) || asked.from == asked.key ||
		asked.value < 1 || asked.value > far)) {
		live_exclude(p, op, "an invalid transfer was not refused, and its effect is unknown");
	}
}

const char *bank_second_coordinator(struct play *p)
{
	const char *why = live_bypassed_coordinator(p, "transfer");
	return why ? why : live_bypassed_coordinator(p, "read");
}

/* --- service after the faults --- */

const char *bank_lock_hint(struct play *p, const struct op *op)
{
	return play_text(p, "is an account still locked, or marked as busy on n1?%s%s",
		blamed_crash(p, lane_bit(0), 1, op->call_seq) ?
		" n1 has restarted. Does it finish its old transactions, and give the new ones higher IDs, even if it crashed "
		"before its first commit? Does a participant in doubt keep asking n1?" : "",
		blamed_crash(p, ~lane_bit(0), 1, op->call_seq) ?
		" Does a restarted participant ask for the decision, and does n1 work with it again?" : "");
}

static _Noreturn void fail_unserved(struct play *p, const struct op *op)
{
	struct finding f = { .rule = "Liveness: every account is available once its transactions have ended",
		.kind = FINDING_LIVENESS, .expected = play_text(p, "a result for %s", play_quote(p, op->request)),
		.seen = say_answer(p, op),
		.hint = bank_lock_hint(p, op), .property = "resolution", .subject = SUBJECT("request", op->f, op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq,
			op->return_seq ? "failed the request" : "did not reply") } };
	play_fail_ops(p, OPS(op), f);
}

/* The request gets its result. Error 11 is tolerated twice, since a node may not have noticed yet that all are back. */
static const struct op *need_result(struct play *p, int node, const char *body)
{
	enum { ATTEMPTS = 3, PAUSE_MS = 500, REPLY_MS = 5000, UNAVAILABLE = 11 };
	for (int attempt = 1;; attempt++) {
		struct op *op = play_send_body(p, -1, node, slice_of(body), REPLY_MS + swarm_recovery_ms(p));
		op->final = true;
		play_wait(p, op);
		need_keys(p, op);
		if (op->status == OP_OK || (op->code == ERROR_PRECONDITION && strcmp(op->f, "transfer") == 0))
			return op;
		if (op->code != UNAVAILABLE || attempt == ATTEMPTS) {
			need_bank_order(p);
			fail_unserved(p, op);
		}
		play_for(p, PAUSE_MS);
	}
}

void bank_need_transfer(struct play *p, int from, int to, int64_t amount)
{
	need_result(p, 0, play_text(p, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":%lld}", from, to,
		(long long)(amount < 1 ? 1 : amount)));
}

int64_t bank_need_balance(struct play *p, int account)
{
	const struct op *op = need_result(p, 1 + account % (play_nodes(p) - 1),
		play_text(p, "{\"type\":\"balance\",\"account\":%d}", account));
	return balance_of(json_get(play_answer(p, op), "balance"));
}

/* If the total is wrong, a later read shows whether money was lost or only seen in transit. */
void bank_need_read(struct play *p)
{
	enum { LATER_MS = 3000 };
	static const char request[] = "{\"type\":\"read\"}";
	struct lin_op read = { 0 };
	if (take(p, need_result(p, 0, request), &read) && missing(&read) != 0) {
		play_for(p, LATER_MS);
		need_result(p, 0, request);
	}
}

void bank_audit(struct play *p)
{
	int64_t balances[ACCOUNTS];
	for (int i = 0; i < ACCOUNTS; i++)
		balances[i] = bank_need_balance(p, i);
	if (!play_test(p)->storms) {
		bank_need_transfer(p, 0, 3, balances[0] + 1);
		bank_need_transfer(p, 4, 2, balances[4] + 1);
		bank_need_transfer(p, 2, 1, (INT64_C(1) << 32) + 1);
	}
	for (int from = 0; from < ACCOUNTS; from += 2)
		bank_need_transfer(p, from, from + 1, balances[from]);
	bank_need_read(p);
}

static void need_burst(struct play *p, int node, const char *body)
{
	enum { REQUESTS = 68, REPLY_MS = 5000 + REQUESTS * 250 };
	const struct op *ops[REQUESTS];
	for (int i = 0; i < REQUESTS; i++)
		ops[i] = play_send_body(p, -1, node, slice_of(body), REPLY_MS);
	for (int i = 0; i < REQUESTS; i++) {
		play_wait(p, ops[i]);
		need_keys(p, ops[i]);
		if (ops[i]->status != OP_OK)
			FAIL_OPS(p, OPS(ops[i]), .rule = "Liveness: every request gets its result, however many are waiting",
				.kind = FINDING_LIVENESS, .seen = say_answer(p, ops[i]),
				.expected = play_text(p, "a result for each of %d concurrent requests, since no message was lost",
					REQUESTS),
				.hint = "where does a request wait for a locked account? Does that queue keep every request, without a limit?",
				.property = "waiting requests");
	}
}

void bank_need_queues(struct play *p)
{
	enum { LINK_MS = 10 };
	if (!play_supports(p, EXACT_TIME, "the bursts of requests for a locked account"))
		return;
	play_latency(p, lanes_all_nodes(play_lanes(p)), lanes_all_nodes(play_lanes(p)), LINK_MS, 0, DIST_CONSTANT);
	const struct op *transfer = play_send(p, 0, "{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":7}");
	play_for(p, LINK_MS + LINK_MS / 2);
	need_burst(p, 1, "{\"type\":\"balance\",\"account\":0}");
	play_wait(p, transfer);
	play_heal(p);
	need_burst(p, 0, "{\"type\":\"read\"}");
}

bool bank_run_is_long(struct play *p)
{
	return play_test(p)->storms && play_seed(p) % 250 == 61 &&
		play_supports(p, EXACT_TIME, "the runs with a thousand transfers");
}

void bank_many_transfers(struct play *p, int64_t most_ms)
{
	enum { TRANSFERS = 1050 };
	int64_t end_ms = play_elapsed_ms(p) + most_ms;
	for (int i = 0; i < TRANSFERS && play_elapsed_ms(p) < end_ms; i++) {
		const struct op *op = play_send(p, 0, "{\"type\":\"transfer\",\"from\":%d,\"to\":%d,\"amount\":1}",
			3 + i % 2, 4 - i % 2);
		play_wait(p, op);
		if (op->status != OP_OK)
			return;
	}
}

void bank_need_validation(struct play *p)
{
	static const char *const transfers[] = {
		"{\"type\":\"transfer\",\"to\":2,\"amount\":5}",
		"{\"type\":\"transfer\",\"from\":2,\"amount\":5}",
		"{\"type\":\"transfer\",\"from\":\"one\",\"to\":2,\"amount\":5}",
		"{\"type\":\"transfer\",\"from\":2,\"to\":\"one\",\"amount\":5}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":\"ten\"}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":\"5\"}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":2.5}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":-77}",
		"{\"type\":\"transfer\",\"from\":0,\"to\":1,\"amount\":0}", NULL,
	};
	need_rejected(p, 0, transfers);
}

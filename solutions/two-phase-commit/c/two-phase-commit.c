/* two-phase-commit: a bank with accounts on several nodes. A transfer commits on all participants or on none.
 *
 * n1 is the coordinator, and the other nodes store the accounts. Each transfer and each read is a transaction with a
 * unique ID.
 *
 *	WAITING --accounts are free--> VOTING --all vote yes--> COMMITTED --all acknowledge--> forgotten
 *	                                 `--a no or a timeout--> ABORTED ---´
 *
 * - A participant that votes yes saves a prepare record, and keeps its accounts locked until it learns the decision.
 *   While it is in doubt, it asks n1.
 * - n1 saves a commit before it announces it. Aborts are not saved: an unknown transaction was never committed
 *   (presumed abort).
 * - Every message carries the transaction ID, and n1 resends it until it gets a reply. Duplicate and late replies
 *   have no effect.
 * - IDs are never reused. A participant ignores an ID below the latest one for that account, which can only be a
 *   delayed duplicate. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum { ACCOUNTS = 6, START = 10000, RETRY_MS = 100, VOTES_MS = 800, ASK_MS = 300, LIFE = 1000000 };

/* Some accounts, and a number for each: a change or a balance. */
struct accounts {
	uint64_t set; /* a bit for each */
	int64_t of[ACCOUNTS];
};

enum phase { WAITING, VOTING, COMMITTED, ABORTED };

struct transaction {
	struct transaction *next; /* the younger one */
	int64_t number;
	enum phase phase;
	struct accounts changes, seen;
	uint64_t missing;         /* nodes that have not answered: a bit for each */
	bool refused;
	int64_t began_ms, sent_ms;
	struct dlab_msg client;   /* src is ours; NULL: nobody waits */
	bool is_read;
};

struct promise {
	struct promise *next;
	int64_t number;
	struct accounts changes;
};

/* A client that waits for a locked account. */
struct question {
	struct question *next;
	struct dlab_msg client; /* src is ours */
	int account;
};

struct node {
	struct dlab *d;
	struct transaction *oldest; /* n1's */
	int64_t number;
	bool ticking;
	struct accounts balance, last; /* the others': and the number of the last transaction that had it */
	struct promise *promises;
	struct question *questions;
};

static void *make(size_t n)
{
	void *p = calloc(1, n);
	if (!p)
		abort();
	return p;
}

/* --- accounts in messages and files: [[account, number], ...] --- */

static void put_accounts(struct dlab *d, struct dlab_text *body, const char *key, const struct accounts *a,
	uint64_t set)
{
	struct dlab_text *all = dlab_array(d);
	for (int i = 0; i < ACCOUNTS; i++) {
		if (!(a->set & set & UINT64_C(1) << i))
			continue;
		struct dlab_text *pair = dlab_array(d);
		dlab_put_int(pair, NULL, i);
		dlab_put_int(pair, NULL, a->of[i]);
		dlab_put(all, NULL, dlab_as_json(pair));
	}
	dlab_put(body, key, dlab_as_json(all));
}

static void add_accounts(struct accounts *a, struct dlab_json all)
{
	struct dlab_json pair = { 0 };
	while (dlab_next(all, &pair)) {
		struct dlab_json item = { 0 };
		dlab_next(pair, &item);
		int64_t i = dlab_int(item, 0);
		dlab_next(pair, &item);
		a->set |= UINT64_C(1) << i;
		a->of[i] = dlab_int(item, 0);
	}
}

/* A cell of the picture: what this node holds of a transfer. */
static void show(struct node *n, int64_t number, const struct accounts *changes, const char *text, bool over)
{
	bool is_read = true;
	for (int i = 0; i < ACCOUNTS; i++)
		is_read &= changes->of[i] == 0;
	if (!is_read)
		dlab_show(n->d, "transaction", (struct dlab_cell){ .text = text, .owner = over ? text : NULL, .settled = over,
			.name = dlab_format(n->d, "%d-%d", (int)(number / LIFE), (int)(number % LIFE)) });
}

/* --- who keeps what --- */

static size_t home(const struct node *n, int account)
{
	return 1 + (size_t)account % (dlab_node_count(n->d) - 1);
}

static uint64_t kept_by(const struct node *n, size_t node)
{
	uint64_t set = 0;
	for (int i = 0; i < ACCOUNTS; i++)
		set |= (uint64_t)(home(n, i) == node) << i;
	return set;
}

static uint64_t keepers(const struct node *n, const struct accounts *a)
{
	uint64_t nodes = 0;
	for (int i = 0; i < ACCOUNTS; i++)
		nodes |= (a->set >> i & 1) << home(n, i);
	return nodes;
}

static uint64_t node_bit(const struct node *n, const char *name)
{
	for (size_t i = 0; i < dlab_node_count(n->d); i++)
		if (strcmp(dlab_node(n->d, i), name) == 0)
			return UINT64_C(1) << i;
	return 0;
}

/* --- n1: to the nodes that have not answered --- */

static void send_round(struct node *n, struct transaction *t)
{
	for (size_t i = 1; i < dlab_node_count(n->d); i++) {
		if (!(t->missing >> i & 1))
			continue;
		struct dlab_text *body = dlab_body(n->d, t->phase == VOTING ? "prepare" : "decide");
		dlab_put_int(body, "number", t->number);
		if (t->phase == VOTING)
			put_accounts(n->d, body, "changes", &t->changes, kept_by(n, i));
		else
			dlab_put_bool(body, "commit", t->phase == COMMITTED);
		dlab_send(n->d, dlab_node(n->d, i), body);
	}
	t->sent_ms = dlab_now(n->d);
}

static void begin_round(struct node *n, struct transaction *t, enum phase phase)
{
	static const char *const words[] = { [VOTING] = "voting", [COMMITTED] = "committed", [ABORTED] = "aborted" };
	t->phase = phase;
	t->missing = keepers(n, &t->changes);
	show(n, t->number, &t->changes, words[phase], phase != VOTING);
	send_round(n, t);
}

static void tick(struct dlab *, const struct dlab_msg *, void *);

static void keep_ticking(struct node *n)
{
	if (!n->ticking && n->oldest)
		dlab_timer(n->d, "again", RETRY_MS / 2, tick, n);
	n->ticking |= n->oldest != NULL;
}

/* --- n1: how a transaction goes --- */

static void save_commits(struct node *n)
{
	struct dlab_text *all = dlab_array(n->d);
	for (const struct transaction *t = n->oldest; t; t = t->next) {
		if (t->phase != COMMITTED)
			continue;
		struct dlab_text *one = dlab_object(n->d);
		dlab_put_int(one, "number", t->number);
		put_accounts(n->d, one, "changes", &t->changes, UINT64_MAX);
		dlab_put(all, NULL, dlab_as_json(one));
	}
	dlab_save(n->d, "committed", dlab_as_json(all));
}

static void answer(struct node *n, struct transaction *t, struct dlab_text *body)
{
	dlab_reply(n->d, &t->client, body);
	free((char *)(uintptr_t)t->client.src);
	t->client.src = NULL;
}

static struct dlab_text *error(struct node *n, int code, const char *text)
{
	struct dlab_text *body = dlab_body(n->d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

static struct dlab_text *success(struct node *n, const struct transaction *t)
{
	struct dlab_text *body = dlab_body(n->d, t->is_read ? "read_ok" : "transfer_ok"), *balances = dlab_array(n->d);
	for (int i = 0; i < ACCOUNTS; i++)
		dlab_put_int(balances, NULL, t->seen.of[i]);
	if (t->is_read)
		dlab_put(body, "balances", dlab_as_json(balances));
	return body;
}

static void decide(struct node *n, struct transaction *t)
{
	t->phase = t->refused ? ABORTED : COMMITTED;
	if (t->phase == COMMITTED)
		save_commits(n); /* now it has happened */
	begin_round(n, t, t->phase);
	answer(n, t, t->refused ? error(n, 22, "insufficient funds") : success(n, t));
}

/* Transactions that have an account in common run one after another, the older one first. */
static void begin_waiting(struct node *n)
{
	uint64_t taken = 0;
	for (const struct transaction *t = n->oldest; t; t = t->next)
		taken |= t->phase != WAITING ? t->changes.set : 0;
	for (struct transaction *t = n->oldest; t; t = t->next) {
		if (t->phase == WAITING && !(taken & t->changes.set)) {
			t->number = ++n->number;
			t->began_ms = dlab_now(n->d);
			begin_round(n, t, VOTING);
		}
		taken |= t->changes.set;
	}
	keep_ticking(n);
}

static struct transaction *add(struct node *n, const struct accounts *changes)
{
	struct transaction **end = &n->oldest, *t = make(sizeof *t);
	while (*end)
		end = &(*end)->next;
	*end = t;
	t->changes = *changes;
	return t;
}

/* The one that a message is about; NULL: it is over. */
static struct transaction *find(const struct node *n, const struct dlab_msg *m)
{
	struct transaction *t = n->oldest;
	int64_t number = dlab_int(dlab_get(m->body, "number"), 0);
	while (t && (t->phase == WAITING || t->number != number))
		t = t->next;
	return t;
}

static void forget(struct node *n, struct transaction *t)
{
	struct transaction **at = &n->oldest;
	while (*at != t)
		at = &(*at)->next;
	*at = t->next;
	free(t);
	begin_waiting(n);
}

static void tick(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	n->ticking = false;
	for (struct transaction *t = n->oldest; t; t = t->next) {
		if (t->phase == VOTING && dlab_now(d) >= t->began_ms + VOTES_MS) {
			answer(n, t, error(n, 11, "a participant did not vote"));
			begin_round(n, t, ABORTED);
		} else if (t->phase != WAITING && dlab_now(d) >= t->sent_ms + RETRY_MS) {
			send_round(n, t);
		}
	}
	keep_ticking(n);
}

static void on_vote(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct transaction *t = find(n, m);
	(void)d;
	if (!t || t->phase != VOTING || !(t->missing & node_bit(n, m->src)))
		return;
	t->missing &= ~node_bit(n, m->src);
	t->refused |= !dlab_bool(dlab_get(m->body, "yes"));
	add_accounts(&t->seen, dlab_get(m->body, "balances"));
	if (!t->missing)
		decide(n, t);
}

static void on_done(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct transaction *t = find(n, m);
	(void)d;
	if (!t || t->phase == VOTING)
		return;
	t->missing &= ~node_bit(n, m->src);
	if (!t->missing)
		forget(n, t);
}

static void on_ask(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (find(arg, m))
		return; /* it will be told */
	struct dlab_text *body = dlab_body(d, "decide");
	dlab_put(body, "number", dlab_get(m->body, "number"));
	dlab_put_bool(body, "commit", false);
	dlab_send(d, m->src, body);
}

/* --- n1: clients --- */

static void begin(struct node *n, const struct dlab_msg *m, const struct accounts *changes)
{
	struct transaction *t = add(n, changes);
	t->is_read = strcmp(m->type, "read") == 0;
	t->client = (struct dlab_msg){ .src = strdup(m->src), .msg_id = m->msg_id };
	if (!t->client.src)
		abort();
	begin_waiting(n);
}

static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)d;
	begin(n, m, &(struct accounts){ .set = (UINT64_C(1) << ACCOUNTS) - 1 });
}

static void on_transfer(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int64_t from = dlab_int(dlab_get(m->body, "from"), -1), to = dlab_int(dlab_get(m->body, "to"), -1);
	int64_t amount = dlab_int(dlab_get(m->body, "amount"), 0);
	if (from < 0 || from >= ACCOUNTS || to < 0 || to >= ACCOUNTS || from == to || amount < 1) {
		dlab_reply_error(d, m, 12, "a transfer needs two accounts and a positive amount");
		return;
	}
	struct accounts changes = { .set = UINT64_C(1) << from | UINT64_C(1) << to };
	changes.of[from] = -amount;
	changes.of[to] = amount;
	begin(n, m, &changes);
}

/* --- the others, who keep the accounts --- */

static struct promise **find_promise(struct node *n, int64_t number)
{
	struct promise **at = &n->promises;
	while (*at && (*at)->number != number)
		at = &(*at)->next;
	return at;
}

static void save_accounts(struct node *n)
{
	struct dlab_text *all = dlab_object(n->d), *promises = dlab_array(n->d);
	for (const struct promise *p = n->promises; p; p = p->next) {
		struct dlab_text *one = dlab_object(n->d);
		dlab_put_int(one, "number", p->number);
		put_accounts(n->d, one, "changes", &p->changes, UINT64_MAX);
		dlab_put(promises, NULL, dlab_as_json(one));
	}
	put_accounts(n->d, all, "balance", &n->balance, UINT64_MAX);
	put_accounts(n->d, all, "last", &n->last, UINT64_MAX);
	dlab_put(all, "promises", dlab_as_json(promises));
	dlab_save(n->d, "accounts", dlab_as_json(all));
}

/* Who has promised may not decide. It asks. */
static void ask(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	for (const struct promise *p = n->promises; p; p = p->next) {
		struct dlab_text *body = dlab_body(d, "ask");
		dlab_put_int(body, "number", p->number);
		dlab_send(d, dlab_node(d, 0), body);
	}
	if (n->promises)
		dlab_timer(d, "ask", ASK_MS, ask, n);
}

static void promise(struct node *n, int64_t number, const struct accounts *changes)
{
	struct promise *p = make(sizeof *p);
	*p = (struct promise){ .next = n->promises, .number = number, .changes = *changes };
	if (!n->promises)
		dlab_timer(n->d, "ask", ASK_MS, ask, n);
	n->promises = p;
	show(n, number, changes, "prepared", false);
}

/* Neither promised to another transaction nor used by a younger one: then this is a late copy. */
static bool is_free(const struct node *n, int64_t number, const struct accounts *changes)
{
	for (const struct promise *p = n->promises; p; p = p->next)
		if (p->changes.set & changes->set)
			return false;
	for (int i = 0; i < ACCOUNTS; i++)
		if ((changes->set >> i & 1) && n->last.of[i] >= number)
			return false;
	return true;
}

static bool is_covered(const struct node *n, const struct accounts *changes)
{
	for (int i = 0; i < ACCOUNTS; i++)
		if (changes->of[i] < 0 && n->balance.of[i] < -changes->of[i])
			return false;
	return true;
}

static void on_prepare(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int64_t number = dlab_int(dlab_get(m->body, "number"), 0);
	struct accounts changes = { 0 };
	add_accounts(&changes, dlab_get(m->body, "changes"));
	bool yes = *find_promise(n, number) != NULL; /* it has said so before */
	if (!yes && !is_free(n, number, &changes))
		return; /* n1 asks again */
	if (!yes && is_covered(n, &changes)) {
		yes = true;
		promise(n, number, &changes);
		save_accounts(n);
	}
	struct dlab_text *body = dlab_body(d, "vote");
	dlab_put_int(body, "number", number);
	dlab_put_bool(body, "yes", yes);
	put_accounts(d, body, "balances", &n->balance, changes.set);
	dlab_send(d, m->src, body);
}

static bool is_locked(const struct node *n, int account)
{
	for (const struct promise *p = n->promises; p; p = p->next)
		if (p->changes.set >> account & 1)
			return true;
	return false;
}

static void say_balance(struct node *n, const struct dlab_msg *client, int account)
{
	struct dlab_text *body = dlab_body(n->d, "balance_ok");
	dlab_put_int(body, "balance", n->balance.of[account]);
	dlab_reply(n->d, client, body);
}

/* While an account is locked, another node may have done its part already: who asks must wait. */
static void on_balance(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	int64_t account = dlab_int(dlab_get(m->body, "account"), -1);
	if (account < 0 || account >= ACCOUNTS || !(n->balance.set >> account & 1)) {
		dlab_reply_error(d, m, 12, "this node does not store that account");
	} else if (!is_locked(n, (int)account)) {
		say_balance(n, m, (int)account);
	} else {
		struct question *q = make(sizeof *q);
		*q = (struct question){ .next = n->questions, .account = (int)account,
			.client = { .src = strdup(m->src), .msg_id = m->msg_id } };
		if (!q->client.src)
			abort();
		n->questions = q;
	}
}

static void answer_questions(struct node *n)
{
	for (struct question **at = &n->questions, *q; (q = *at);) {
		if (is_locked(n, q->account)) {
			at = &q->next;
			continue;
		}
		say_balance(n, &q->client, q->account);
		*at = q->next;
		free((char *)(uintptr_t)q->client.src);
		free(q);
	}
}

static void on_decide(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct promise **at = find_promise(n, dlab_int(dlab_get(m->body, "number"), 0)), *p = *at;
	bool commit = dlab_bool(dlab_get(m->body, "commit"));
	if (p) {
		for (int i = 0; i < ACCOUNTS; i++) {
			n->balance.of[i] += commit ? p->changes.of[i] : 0;
			n->last.of[i] = p->changes.set >> i & 1 ? p->number : n->last.of[i];
		}
		show(n, p->number, &p->changes, commit ? "committed" : "aborted", true);
		*at = p->next;
		free(p);
		save_accounts(n);
		answer_questions(n);
	}
	struct dlab_text *body = dlab_body(d, "done");
	dlab_put(body, "number", dlab_get(m->body, "number"));
	dlab_send(d, m->src, body);
}

/* --- a life begins --- */

static void wake_coordinator(struct node *n)
{
	int64_t life = dlab_int(dlab_load(n->d, "life"), 0) + 1;
	char text[24];
	dlab_save(n->d, "life", (struct dlab_json){ text, (size_t)snprintf(text, sizeof text, "%lld", (long long)life) });
	n->number = life * LIFE;
	struct dlab_json all = dlab_load(n->d, "committed"), one = { 0 };
	while (dlab_next(all, &one)) {
		struct accounts changes = { 0 };
		add_accounts(&changes, dlab_get(one, "changes"));
		struct transaction *t = add(n, &changes);
		t->number = dlab_int(dlab_get(one, "number"), 0);
		begin_round(n, t, COMMITTED);
	}
	keep_ticking(n);
}

static void wake_keeper(struct node *n, size_t self)
{
	struct dlab_json saved = dlab_load(n->d, "accounts"), one = { 0 };
	n->balance.set = n->last.set = kept_by(n, self);
	for (int i = 0; i < ACCOUNTS; i++)
		n->balance.of[i] = START;
	add_accounts(&n->balance, dlab_get(saved, "balance"));
	add_accounts(&n->last, dlab_get(saved, "last"));
	while (dlab_next(dlab_get(saved, "promises"), &one)) {
		struct accounts changes = { 0 };
		add_accounts(&changes, dlab_get(one, "changes"));
		promise(n, dlab_int(dlab_get(one, "number"), 0), &changes);
	}
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	if (strcmp(dlab_node_id(d), dlab_node(d, 0)) == 0)
		wake_coordinator(n);
	else
		wake_keeper(n, (size_t)__builtin_ctzll(node_bit(n, dlab_node_id(d))));
}

int main(void)
{
	struct node n = { .d = dlab_new() };
	static const struct {
		const char *type;
		dlab_handler *handler;
	} on[] = {
		{ "init", on_init }, { "transfer", on_transfer }, { "read", on_read }, { "balance", on_balance },
		{ "vote", on_vote }, { "done", on_done }, { "ask", on_ask }, { "prepare", on_prepare }, { "decide", on_decide },
	};
	for (size_t i = 0; i < sizeof on / sizeof on[0]; i++)
		dlab_on(n.d, on[i].type, on[i].handler, &n);
	return dlab_run(n.d);
}

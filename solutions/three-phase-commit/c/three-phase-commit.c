/* three-phase-commit: a bank whose participants finish a transfer even if the coordinator crashes.
 *
 * The protocol follows Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems",
 * section 7.5. It assumes that a node which does not reply within TIMEOUT_MS has crashed.
 *
 *	UNCERTAIN --precommit--> PRECOMMITTED --decide--> COMMITTED
 *	    `--------------------------`-------decide--> ABORTED
 *
 * A participant that restarts without a decision is RECOVERING. Its old state may be out of date, so it takes no part
 * in termination, and only asks for the outcome. n1 runs one request at a time. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

#include <search.h>

enum {
	COORDINATOR = 0, ACCOUNTS = 6, START = 10000,
	TIMEOUT_MS = 200,            /* far more than a round trip */
	SILENCE_MS = 2 * TIMEOUT_MS, /* a live coordinator is never silent for this long */
	SEGMENT = 100,               /* outcomes in one file, so that a save does not rewrite all of them */
	EPOCH = 1000000              /* the IDs of one incarnation of n1 */
};

enum state { UNKNOWN, UNCERTAIN, PRECOMMITTED, RECOVERING, COMMITTED, ABORTED, STATES };
static const char *const state_names[STATES] = { "unknown", "uncertain", "precommitted", "recovering", "committed",
	"aborted" };

struct txn;
typedef void step(struct txn *);

/* Decided transactions are kept, for nodes that ask later. Sets of nodes have a bit for each. */
struct txn {
	struct txn *next;
	struct node *node;
	int64_t id, from, to, amount;
	enum state state;
	/* The present round of requests: */
	int awaited;
	uint64_t replied[STATES]; /* the nodes that reported each state */
	bool no_funds;
	step *then;
};

struct request {
	struct request *next;
	char *client;             /* owned */
	int64_t msg_id;
	int64_t from, to, amount; /* a transfer. A read has no amount, and a balance request has its account in `from` */
};

struct node {
	struct dlab *d;
	int self;
	void *index;                /* all transactions, in a tsearch(3) tree */
	struct txn *txns;           /* those that are not in a segment yet */
	int segments;
	int64_t balances[ACCOUNTS]; /* a participant's own; n1 collects a read here */
	struct request *queue;      /* n1: the first one is running. A participant: requests for locked accounts */
	int64_t last_id;
	int accounts_read;
};

/* --- helpers --- */

static void *checked(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

static uint64_t bit(int node)
{
	return UINT64_C(1) << node;
}

static int64_t get_int(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), -1);
}

static int node_index(const struct node *n, const char *name)
{
	int i = 0;
	while ((size_t)i + 1 < dlab_node_count(n->d) && strcmp(dlab_node(n->d, (size_t)i), name) != 0)
		i++;
	return i;
}

static bool is_account(int64_t account)
{
	return account >= 0 && account < ACCOUNTS;
}

static int home(const struct node *n, int64_t account)
{
	return 1 + (int)((size_t)account % (dlab_node_count(n->d) - 1));
}

/* The participants, without this node. */
static uint64_t peers(const struct txn *t)
{
	return (bit(home(t->node, t->from)) | bit(home(t->node, t->to))) & ~bit(t->node->self);
}

static bool is_undecided(const struct txn *t)
{
	return t->state == UNCERTAIN || t->state == PRECOMMITTED || t->state == RECOVERING;
}

static bool is_decided(const struct txn *t)
{
	return t->state == COMMITTED || t->state == ABORTED;
}

static int compare_ids(const void *a, const void *b)
{
	const struct txn *s = a, *t = b;
	return (s->id > t->id) - (s->id < t->id);
}

static struct txn *find_txn(struct node *n, int64_t id)
{
	void **found = tfind(&(struct txn){ .id = id }, &n->index, compare_ids);
	if (found)
		return *found;
	struct txn *t = checked(malloc(sizeof *t));
	*t = (struct txn){ .next = n->txns, .node = n, .id = id };
	checked(tsearch(t, &n->index, compare_ids));
	n->txns = t;
	return t;
}

static const char *txn_name(const struct txn *t)
{
	return dlab_format(t->node->d, "%d-%d", (int)(t->id / EPOCH), (int)(t->id % EPOCH));
}

static void set_state(struct txn *t, enum state state)
{
	bool voting = state == UNCERTAIN && t->node->self == COORDINATOR;
	const char *text = voting ? "voting" : state_names[state];
	t->state = state;
	dlab_show(t->node->d, "transaction", (struct dlab_cell){ .name = txn_name(t), .text = text,
		.owner = is_undecided(t) ? NULL : text, .settled = !is_undecided(t) });
}

static void enqueue(struct node *n, const struct dlab_msg *m, struct request request)
{
	struct request **last = &n->queue;
	while (*last)
		last = &(*last)->next;
	request.client = checked(malloc(strlen(m->src) + 1));
	memcpy(request.client, m->src, strlen(m->src) + 1);
	request.msg_id = m->msg_id;
	*last = checked(malloc(sizeof request));
	**last = request;
}

static void reply_and_remove(struct node *n, struct request **place, struct dlab_text *body)
{
	struct request *r = *place;
	dlab_reply(n->d, &(struct dlab_msg){ .src = r->client, .msg_id = r->msg_id }, body);
	*place = r->next;
	free(r->client);
	free(r);
}

/* --- durable state: the balances and the recent transactions are one file, so a commit is atomic --- */

static struct dlab_text *put_transfer(struct dlab_text *object, const struct txn *t)
{
	dlab_put_int(object, "from", t->from);
	dlab_put_int(object, "to", t->to);
	dlab_put_int(object, "amount", t->amount);
	return object;
}

static void get_transfer(struct dlab_json object, struct txn *t)
{
	t->from = get_int(object, "from");
	t->to = get_int(object, "to");
	t->amount = get_int(object, "amount");
}

static struct dlab_json balances(struct node *n)
{
	struct dlab_text *list = dlab_array(n->d);
	for (int i = 0; i < ACCOUNTS; i++)
		dlab_put_int(list, NULL, n->balances[i]);
	return dlab_as_json(list);
}

static const char *next_segment(struct node *n)
{
	return dlab_format(n->d, "segment-%d", n->segments);
}

/* The decided transactions are in a segment now, so only the index keeps them. */
static void close_segment(struct node *n)
{
	n->segments++;
	for (struct txn **link = &n->txns; *link;) {
		if (is_decided(*link))
			*link = (*link)->next;
		else
			link = &(*link)->next;
	}
}

static void save(struct node *n)
{
	struct dlab_text *file = dlab_object(n->d), *prepared = dlab_array(n->d);
	struct dlab_text *committed = dlab_array(n->d), *aborted = dlab_array(n->d);
	int outcomes = 0;
	for (const struct txn *t = n->txns; t; t = t->next) {
		outcomes += is_decided(t);
		if (is_decided(t))
			dlab_put_int(t->state == COMMITTED ? committed : aborted, NULL, t->id);
		if (!is_undecided(t))
			continue;
		struct dlab_text *record = put_transfer(dlab_object(n->d), t);
		dlab_put_int(record, "txn", t->id);
		dlab_put(prepared, NULL, dlab_as_json(record));
	}
	dlab_put(file, "balances", balances(n));
	dlab_put(file, "prepared", dlab_as_json(prepared));
	dlab_put(file, "committed", dlab_as_json(committed));
	dlab_put(file, "aborted", dlab_as_json(aborted));
	dlab_save(n->d, "bank", dlab_as_json(file));
	if (outcomes >= SEGMENT) {
		dlab_save(n->d, next_segment(n), dlab_as_json(file));
		close_segment(n);
	}
}

/* --- a round: one request to each of several nodes, until all have replied or timed out --- */

static struct dlab_text *message(const struct txn *t, const char *type)
{
	struct dlab_text *body = dlab_body(t->node->d, type);
	dlab_put_int(body, "txn", t->id);
	return body;
}

static void on_reply(struct dlab *d, const struct dlab_msg *m, void *txn)
{
	struct txn *t = txn;
	const char *state = dlab_string(d, dlab_get(m->body, "state"));
	for (int i = 0; state && i < STATES; i++)
		if (strcmp(state, state_names[i]) == 0)
			t->replied[i] |= bit(node_index(t->node, m->src));
	t->no_funds |= dlab_bool(dlab_get(m->body, "no_funds"));
	if (--t->awaited == 0 && (is_undecided(t) || t->node->self == COORDINATOR))
		t->then(t);
}

static void ask_all(struct txn *t, uint64_t nodes, struct dlab_text *body, step *then)
{
	struct dlab *d = t->node->d;
	memset(t->replied, 0, sizeof t->replied);
	t->awaited = __builtin_popcountll(nodes);
	t->then = then;
	for (int i = 0; (size_t)i < dlab_node_count(d); i++)
		if (nodes & bit(i))
			dlab_rpc(d, dlab_node(d, (size_t)i), body, on_reply, t, TIMEOUT_MS);
	if (!nodes)
		then(t);
}

/* Every reply between nodes gives the sender's state, so "uncertain" is a yes vote. */
static void reply_state(const struct txn *t, const struct dlab_msg *m, enum state state)
{
	struct dlab_text *body = dlab_body(t->node->d, dlab_format(t->node->d, "%s_ok", m->type));
	dlab_put_string(body, "state", state_names[state]);
	if (t->no_funds)
		dlab_put_bool(body, "no_funds", true);
	dlab_reply(t->node->d, m, body);
}

/* --- deciding, at the coordinator and at a participant --- */

static bool is_locked(const struct node *n, int64_t account)
{
	for (const struct txn *t = n->txns; t && home(n, account) == n->self; t = t->next)
		if (is_undecided(t) && (t->from == account || t->to == account))
			return true;
	return false;
}

static void answer_balances(struct node *n)
{
	for (struct request **place = &n->queue; *place;) {
		if (is_locked(n, (*place)->from)) {
			place = &(*place)->next;
			continue;
		}
		struct dlab_text *body = dlab_body(n->d, "balance_ok");
		dlab_put_int(body, "balance", n->balances[(*place)->from]);
		reply_and_remove(n, place, body);
	}
}

static void finish(struct txn *t, bool commit)
{
	struct node *n = t->node;
	if (is_decided(t))
		return;
	if (commit && home(n, t->from) == n->self)
		n->balances[t->from] -= t->amount;
	if (commit && home(n, t->to) == n->self)
		n->balances[t->to] += t->amount;
	set_state(t, commit ? COMMITTED : ABORTED);
	save(n);
	dlab_cancel_timer(n->d, txn_name(t));
	if (n->self != COORDINATOR)
		answer_balances(n);
}

static step reply_to_transfer;

static void do_nothing(struct txn *t)
{
	(void)t;
}

static void decide(struct txn *t, bool commit)
{
	struct dlab_text *body = message(t, "decide");
	dlab_put_bool(body, "commit", commit);
	finish(t, commit);
	ask_all(t, peers(t), body, t->node->self == COORDINATOR ? reply_to_transfer : do_nothing);
}

static void decide_commit(struct txn *t)
{
	decide(t, true);
}

/* No node may commit while an operational one is uncertain. One that does not reply has crashed, after voting yes. */
static void precommit(struct txn *t, uint64_t uncertain)
{
	set_state(t, PRECOMMITTED);
	ask_all(t, uncertain, message(t, "precommit"), decide_commit);
}

/* --- the coordinator --- */

static void run_next(struct node *n);

static void complete(struct node *n, struct dlab_text *reply)
{
	reply_and_remove(n, &n->queue, reply);
	run_next(n);
}

static struct dlab_text *refusal(struct node *n, bool no_funds)
{
	struct dlab_text *body = dlab_body(n->d, "error");
	dlab_put_int(body, "code", no_funds ? 22 : 11);
	dlab_put_string(body, "text", no_funds ? "insufficient funds" : "an account is unavailable");
	return body;
}

static void reply_to_transfer(struct txn *t)
{
	complete(t->node, t->state == COMMITTED ? dlab_body(t->node->d, "transfer_ok") : refusal(t->node, t->no_funds));
}

static void count_votes(struct txn *t)
{
	if (t->replied[UNCERTAIN] == peers(t))
		precommit(t, peers(t));
	else
		decide(t, false);
}

static dlab_handler on_balance_ok;

/* No transfer starts during a read, and the locks hide any that an earlier incarnation left unfinished. */
static void read_next(struct node *n)
{
	struct dlab_text *body = dlab_body(n->d, "balance");
	dlab_put_int(body, "account", n->accounts_read);
	dlab_rpc(n->d, dlab_node(n->d, (size_t)home(n, n->accounts_read)), body, on_balance_ok, n, TIMEOUT_MS);
}

static void on_balance_ok(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	n->balances[n->accounts_read++] = get_int(m->body, "balance");
	if (strcmp(m->type, "error") == 0) {
		complete(n, refusal(n, false));
	} else if (n->accounts_read < ACCOUNTS) {
		read_next(n);
	} else {
		struct dlab_text *body = dlab_body(d, "read_ok");
		dlab_put(body, "balances", balances(n));
		complete(n, body);
	}
}

static void run_next(struct node *n)
{
	const struct request *r = n->queue;
	if (r && !r->amount) {
		n->accounts_read = 0;
		read_next(n);
	} else if (r) {
		struct txn *t = find_txn(n, ++n->last_id);
		t->from = r->from;
		t->to = r->to;
		t->amount = r->amount;
		set_state(t, UNCERTAIN);
		ask_all(t, peers(t), put_transfer(message(t, "prepare"), t), count_votes);
	}
}

static void on_request(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct request r = { 0 };
	if (strcmp(m->type, "transfer") == 0) {
		r = (struct request){ .from = get_int(m->body, "from"), .to = get_int(m->body, "to"),
			.amount = get_int(m->body, "amount") };
		if (!is_account(r.from) || !is_account(r.to) || r.from == r.to || r.amount < 1) {
			dlab_reply_error(d, m, 12, "a transfer needs two accounts and a positive amount");
			return;
		}
	}
	bool idle = !n->queue;
	enqueue(n, m, r);
	if (idle)
		run_next(n);
}

/* --- a participant's termination protocol --- */

/* The termination rule. Nodes that are down or recovering have no say. */
static void terminate(struct txn *t)
{
	if (t->replied[COMMITTED] || t->replied[ABORTED])
		decide(t, t->replied[COMMITTED] != 0);
	else if (t->state == PRECOMMITTED || t->replied[PRECOMMITTED])
		precommit(t, t->replied[UNCERTAIN]);
	else
		decide(t, false);
}

static void take_over(struct dlab *d, const struct dlab_msg *m, void *txn)
{
	(void)d, (void)m;
	ask_all(txn, peers(txn), message(txn, "get_state"), terminate);
}

/* Participants take over in the order of their names. Each leaves the one before it enough time to finish. */
static void watch_coordinator(struct txn *t)
{
	int rank = __builtin_popcountll(peers(t) & (bit(t->node->self) - 1));
	dlab_timer(t->node->d, txn_name(t), SILENCE_MS + rank * (SILENCE_MS + 2 * TIMEOUT_MS), take_over, t);
}

/* --- a participant's recovery --- */

static dlab_handler ask_outcome;

/* If the coordinator and all peers have restarted without a decision, there never was one. */
static void resolve(struct txn *t)
{
	if (t->replied[COMMITTED] || t->replied[ABORTED])
		decide(t, t->replied[COMMITTED] != 0);
	else if (t->replied[RECOVERING] == (peers(t) | bit(COORDINATOR)))
		decide(t, false);
	else
		dlab_timer(t->node->d, txn_name(t), TIMEOUT_MS, ask_outcome, t);
}

static void ask_outcome(struct dlab *d, const struct dlab_msg *m, void *txn)
{
	(void)d, (void)m;
	ask_all(txn, peers(txn) | bit(COORDINATOR), message(txn, "get_state"), resolve);
}

/* --- a participant's handlers --- */

static void on_prepare(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct txn *t = find_txn(n, get_int(m->body, "txn"));
	(void)d;
	get_transfer(m->body, t);
	if (!is_account(t->from) || !is_account(t->to))
		return;
	bool available = t->state == UNKNOWN && !is_locked(n, t->from) && !is_locked(n, t->to);
	t->no_funds = available && home(n, t->from) == n->self && n->balances[t->from] < t->amount;
	if (available && !t->no_funds) {
		set_state(t, UNCERTAIN);
		save(n);
		watch_coordinator(t);
	}
	reply_state(t, m, t->state);
}

static void on_precommit(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct txn *t = find_txn(node, get_int(m->body, "txn"));
	(void)d;
	if (t->state == UNCERTAIN || t->state == PRECOMMITTED) {
		set_state(t, PRECOMMITTED);
		watch_coordinator(t);
	}
	reply_state(t, m, t->state);
}

static void on_decide(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct txn *t = find_txn(node, get_int(m->body, "txn"));
	(void)d;
	finish(t, dlab_bool(dlab_get(m->body, "commit")));
	reply_state(t, m, t->state);
}

/* A participant that has not voted yes aborts now, so that it cannot vote yes on a prepare that is still in flight.
 * At n1 a missing record does not mean abort, because the participants may commit on their own. */
static void on_get_state(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct txn *t = find_txn(n, get_int(m->body, "txn"));
	(void)d;
	if (t->state == UNKNOWN && n->self != COORDINATOR)
		finish(t, false);
	reply_state(t, m, t->state == UNKNOWN ? RECOVERING : t->state);
}

static void on_balance(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t account = get_int(m->body, "account");
	if (!is_account(account) || home(n, account) != n->self) {
		dlab_reply_error(d, m, 12, "this node does not store that account");
		return;
	}
	enqueue(n, m, (struct request){ .from = account });
	answer_balances(n);
}

/* --- startup --- */

static void load_outcomes(struct node *n, struct dlab_json file)
{
	for (enum state state = COMMITTED; state <= ABORTED; state++)
		for (struct dlab_json id = { 0 }; dlab_next(dlab_get(file, state_names[state]), &id);)
			find_txn(n, dlab_int(id, 0))->state = state;
}

static void load(struct node *n)
{
	struct dlab_json file = dlab_load(n->d, "bank"), item = { 0 };
	for (int i = 0; i < ACCOUNTS; i++)
		n->balances[i] = dlab_next(dlab_get(file, "balances"), &item) ? dlab_int(item, 0) : START;
	for (struct dlab_json segment; (segment = dlab_load(n->d, next_segment(n))).n; close_segment(n))
		load_outcomes(n, segment);
	load_outcomes(n, file);
	for (struct dlab_json record = { 0 }; dlab_next(dlab_get(file, "prepared"), &record);) {
		struct txn *t = find_txn(n, get_int(record, "txn"));
		get_transfer(record, t);
		set_state(t, RECOVERING);
		ask_outcome(n->d, NULL, t);
	}
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	(void)m;
	n->self = node_index(n, dlab_node_id(d));
	load(n);
	if (n->self != COORDINATOR)
		return;
	n->last_id = dlab_int(dlab_load(d, "epoch"), 0) + EPOCH;
	const char *epoch = dlab_format(d, "%lld", (long long)n->last_id);
	dlab_save(d, "epoch", (struct dlab_json){ epoch, strlen(epoch) });
	dlab_on(d, "transfer", on_request, n);
	dlab_on(d, "read", on_request, n);
}

int main(void)
{
	static struct node n;
	n.d = dlab_new();
	dlab_on(n.d, "init", on_init, &n);
	dlab_on(n.d, "prepare", on_prepare, &n);
	dlab_on(n.d, "precommit", on_precommit, &n);
	dlab_on(n.d, "decide", on_decide, &n);
	dlab_on(n.d, "get_state", on_get_state, &n);
	dlab_on(n.d, "balance", on_balance, &n);
	return dlab_run(n.d);
}

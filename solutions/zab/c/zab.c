/* zab: a key-value store on ZooKeeper's atomic broadcast.
 *
 * The phases are those of Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems"
 * (2011): 1 is discovery, 2 is synchronization and 3 is broadcast. As in ZooKeeper, the election prefers the most
 * recent history, so the leader never has to fetch one.
 *
 * Zab assumes TCP. Here a follower that notices a gap asks to be synchronized again, as it would after reconnecting. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	EPOCH = 1000000,  /* a zxid is epoch * EPOCH + counter */
	TICK_MS = 100,    /* the period of pings and retransmissions */
	TIMEOUT_MS = 400,
	FINALIZE_MS = 50, /* how long a quorum of votes waits for a better one */
	INFORM_TXNS = 100,
	SEGMENT_TXNS = 32,
	MAX_NODES = 64,
	NONE = -1
};

typedef uint64_t node_set;

/* Values are JSON texts. Every `char *` in these structs is owned. */
struct txn {
	int64_t zxid;
	char *change;
};

/* Orders histories by how recent they are. */
struct position {
	int64_t epoch, zxid;
};

struct vote {
	struct position position;
	int candidate;
};

/* A key with its value, or a session with its last change. */
struct row {
	struct row *next;
	char *key, *value;
};

struct store {
	struct row *data, *sessions;
};

/* A request that waits for the delivery of a change. */
struct client {
	struct client *next;
	char *name, *request;
	int64_t msg_id;
};

struct election {
	int64_t round;
	struct vote votes[MAX_NODES]; /* including this node's */
	node_set voted;
	bool finalizing;
};

/* One attempt to lead one epoch. It ends when the deadline passes without word from a quorum. */
struct leadership {
	int64_t epoch, highest_accepted;
	node_set informed, promised, synchronized;
	node_set heard;               /* since the deadline was last extended */
	int64_t zxid[MAX_NODES];      /* as reported in ack_epoch */
	int64_t acked[MAX_NODES];
	bool established;
	struct store speculative;     /* the state after all proposals */
};

struct node {
	struct dlab *d;
	int self, leader;             /* a voter is looking while its leader is NONE */
	node_set voters, observers;
	int64_t deadline;

	/* Saved before a message reveals them. */
	int64_t accepted_epoch;       /* the last promise; f.p in the paper */
	int64_t current_epoch;        /* the last synchronization; f.a */
	struct txn *txns;
	size_t length;
	int64_t segments, after;      /* so many files hold the transactions up to this zxid */

	int promised_to;              /* lets it repeat a lost ack_epoch */
	bool synchronized;            /* with the present leader */
	size_t delivered;
	struct store store;
	struct client *waiting;
	struct election election;
	struct leadership lead;
};

/* --- helpers --- */

static void *checked(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

static struct dlab_json json(const char *text)
{
	return (struct dlab_json){ text, text ? strlen(text) : 0 };
}

static bool same(struct dlab_json a, struct dlab_json b)
{
	return a.n == b.n && (!a.s || !b.s || memcmp(a.s, b.s, a.n) == 0);
}

static char *copy(struct dlab_json value)
{
	char *text = checked(calloc(value.n + 1, 1));
	return value.s ? memcpy(text, value.s, value.n) : text;
}

static int64_t get_int(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), 0);
}

static int64_t max(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

static node_set bit(int node)
{
	return node == NONE ? 0 : UINT64_C(1) << node;
}

static int index_of(const struct node *n, const char *name)
{
	for (size_t i = 0; name && i < dlab_node_count(n->d); i++)
		if (strcmp(dlab_node(n->d, i), name) == 0)
			return (int)i;
	return NONE;
}

static const char *name_of(const struct node *n, int node)
{
	return node == NONE ? NULL : dlab_node(n->d, (size_t)node);
}

static bool is_quorum(const struct node *n, node_set nodes)
{
	return __builtin_popcountll(nodes & n->voters) > __builtin_popcountll(n->voters) / 2;
}

static void send_to(struct node *n, node_set nodes, struct dlab_text *body)
{
	for (nodes &= ~bit(n->self); nodes; nodes &= nodes - 1)
		dlab_send(n->d, name_of(n, __builtin_ctzll(nodes)), body);
}

static struct dlab_text *message(struct node *n, const char *type, const char *key, int64_t value)
{
	struct dlab_text *body = dlab_body(n->d, type);
	dlab_put_int(body, key, value);
	return body;
}

static struct dlab_text *error(struct node *n, int code, const char *text)
{
	struct dlab_text *body = message(n, "error", "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

static void extend_deadline(struct node *n)
{
	n->deadline = dlab_now(n->d) + TIMEOUT_MS;
}

static void report_role(struct node *n, const char *role)
{
	struct dlab_text *report = dlab_body(n->d, "state");
	dlab_put_string(report, "role", role);
	if (n->lead.established)
		dlab_put_int(report, "term", n->lead.epoch);
	dlab_state(n->d, report);
}

/* --- the history --- */

static int64_t zxid_at(const struct node *n, size_t length)
{
	return length ? n->txns[length - 1].zxid : 0;
}

static int64_t last_zxid(const struct node *n)
{
	return zxid_at(n, n->length);
}

static int64_t next_zxid(const struct node *n)
{
	return max(last_zxid(n), n->current_epoch * EPOCH) + 1;
}

static size_t length_through(const struct node *n, int64_t zxid)
{
	size_t length = n->length;
	while (zxid_at(n, length) > zxid)
		length--;
	return length;
}

static struct position own_position(const struct node *n)
{
	return (struct position){ n->current_epoch, last_zxid(n) };
}

static bool is_newer(struct position a, struct position b)
{
	return a.epoch != b.epoch ? a.epoch > b.epoch : a.zxid > b.zxid;
}

static const char *label(struct node *n, long long zxid)
{
	return dlab_format(n->d, "%lld:%lld", zxid / EPOCH, zxid % EPOCH);
}

static void show_epoch(struct node *n, const char *name, int64_t epoch)
{
	if (epoch)
		dlab_show(n->d, "epoch", (struct dlab_cell){ .name = name, .tone = epoch,
			.text = dlab_format(n->d, "%lld", (long long)epoch) });
}

static struct dlab_json txns_json(struct node *n, size_t first, size_t end)
{
	struct dlab_text *list = dlab_array(n->d);
	for (size_t i = first; i < end; i++) {
		struct dlab_text *txn = dlab_object(n->d);
		dlab_put_int(txn, "zxid", n->txns[i].zxid);
		dlab_put(txn, "value", json(n->txns[i].change));
		dlab_put(list, NULL, dlab_as_json(txn));
	}
	return dlab_as_json(list);
}

static const char *segment_name(struct node *n, long long number)
{
	return dlab_format(n->d, "segment-%lld", number);
}

/* Writes only the end of the history. Once that is long, it becomes a segment, which never changes. */
static void save(struct node *n)
{
	size_t start = length_through(n, n->after);
	struct dlab_text *state = dlab_object(n->d);
	dlab_put_int(state, "accepted_epoch", n->accepted_epoch);
	dlab_put_int(state, "current_epoch", n->current_epoch);
	dlab_put_int(state, "segments", n->segments);
	dlab_put_int(state, "after", n->after);
	dlab_put(state, "txns", txns_json(n, start, n->length));
	struct dlab_json file = dlab_as_json(state);
	dlab_save(n->d, "history", file);
	if (n->length - start >= SEGMENT_TXNS) {
		dlab_save(n->d, segment_name(n, n->segments++), file);
		n->after = last_zxid(n);
	}
}

static void append(struct node *n, struct dlab_json txn)
{
	n->txns = checked(realloc(n->txns, (n->length + 1) * sizeof *n->txns));
	n->txns[n->length++] = (struct txn){ get_int(txn, "zxid"), copy(dlab_get(txn, "value")) };
	dlab_show(n->d, "log", (struct dlab_cell){ .at = (int64_t)n->length, .text = label(n, last_zxid(n)),
		.tone = last_zxid(n) / EPOCH });
}

static void append_missing(struct node *n, struct dlab_json txns)
{
	for (struct dlab_json txn = { 0 }; dlab_next(txns, &txn);)
		if (get_int(txn, "zxid") > last_zxid(n))
			append(n, txn);
}

static void promise(struct node *n, int64_t epoch, int leader)
{
	n->accepted_epoch = epoch;
	n->promised_to = leader;
	save(n);
	show_epoch(n, "accepted", epoch);
}

static void replace_after(struct node *n, int64_t after, struct dlab_json txns)
{
	while (last_zxid(n) > after) {
		dlab_show(n->d, "log", (struct dlab_cell){ .at = (int64_t)n->length });
		free(n->txns[--n->length].change);
	}
	append_missing(n, txns);
}

static void load_txns(struct node *n, struct dlab_json file)
{
	n->after = get_int(file, "after");
	replace_after(n, n->after, dlab_get(file, "txns"));
}

/* One save, so that a crash cannot leave the new epoch with the old transactions. */
static void adopt(struct node *n, int64_t epoch, int64_t after, struct dlab_json txns)
{
	replace_after(n, after, txns);
	n->after = after < n->after ? after : n->after;
	n->current_epoch = epoch;
	promise(n, epoch, n->leader);
	show_epoch(n, "current", epoch);
}

/* --- the state machine: the primary turns a request into a state change, which every replica applies --- */

static struct dlab_json lookup(const struct row *table, struct dlab_json key)
{
	while (table && !same(json(table->key), key))
		table = table->next;
	return json(table ? table->value : NULL);
}

static void put(struct row **table, struct dlab_json key, struct dlab_json value)
{
	while (*table && !same(json((*table)->key), key))
		table = &(*table)->next;
	if (!*table) {
		*table = checked(calloc(1, sizeof **table));
		(*table)->key = copy(key);
	}
	free((*table)->value);
	(*table)->value = copy(value);
}

static void free_table(struct row *table)
{
	for (struct row *next; table; table = next) {
		next = table->next;
		free(table->key);
		free(table->value);
		free(table);
	}
}

static void apply(struct store *s, struct dlab_json change)
{
	put(&s->sessions, dlab_get(change, "session"), change);
	if (dlab_get(change, "key").n)
		put(&s->data, dlab_get(change, "key"), dlab_get(change, "value"));
}

static bool has_executed(const struct store *s, struct dlab_json request)
{
	struct dlab_json change = lookup(s->sessions, dlab_get(request, "session"));
	return change.n && get_int(request, "seq") <= get_int(change, "seq");
}

static struct dlab_text *result(struct node *n, struct dlab_json request)
{
	struct dlab_json change = lookup(n->store.sessions, dlab_get(request, "session"));
	if (get_int(change, "seq") != get_int(request, "seq"))
		return error(n, 13, "the session has moved on");
	struct dlab_text *body = dlab_object(n->d);
	for (struct dlab_json key = { 0 }, value = { 0 }; dlab_next_member(dlab_get(change, "reply"), &key, &value);)
		dlab_put(body, dlab_string(n->d, key), value);
	return body;
}

static struct dlab_text *read_reply(struct node *n, const char *type, struct dlab_json value)
{
	if (!value.n)
		return error(n, 20, "no such key");
	struct dlab_text *body = dlab_body(n->d, type);
	dlab_put(body, "value", value);
	return body;
}

static struct dlab_json execute(struct node *n, const struct store *s, const struct dlab_msg *m)
{
	struct dlab_json found = lookup(s->data, dlab_get(m->body, "key"));
	struct dlab_text *change = dlab_object(n->d), *reply;
	bool is_write = strcmp(m->type, "write") == 0;
	dlab_put(change, "session", dlab_get(m->body, "session"));
	dlab_put(change, "seq", dlab_get(m->body, "seq"));
	if (!is_write && (!found.n || strcmp(m->type, "read") == 0)) {
		reply = read_reply(n, "read_ok", found);
	} else if (!is_write && !same(found, dlab_get(m->body, "from"))) {
		reply = error(n, 22, "the value differs");
	} else {
		dlab_put(change, "key", dlab_get(m->body, "key"));
		dlab_put(change, "value", dlab_get(m->body, is_write ? "value" : "to"));
		reply = dlab_body(n->d, is_write ? "write_ok" : "cas_ok");
	}
	dlab_put(change, "reply", dlab_as_json(reply));
	return dlab_as_json(change);
}

/* --- delivery --- */

static void reply_and_remove(struct node *n, struct client **place, struct dlab_text *body)
{
	struct client *c = *place;
	dlab_reply(n->d, &(struct dlab_msg){ .src = c->name, .msg_id = c->msg_id }, body);
	*place = c->next;
	free(c->name);
	free(c->request);
	free(c);
}

static void deliver_through(struct node *n, int64_t zxid)
{
	for (size_t end = length_through(n, zxid); n->delivered < end; n->delivered++) {
		const struct txn *txn = &n->txns[n->delivered];
		struct dlab_text *report = message(n, "apply", "zxid", txn->zxid);
		dlab_put_int(report, "index", (int64_t)n->delivered + 1);
		dlab_put_string(report, "command", label(n, txn->zxid));
		dlab_put_int(report, "term", txn->zxid / EPOCH);
		apply(&n->store, json(txn->change));
		dlab_apply(n->d, report);
		for (struct client **place = &n->waiting; *place;)
			if (has_executed(&n->store, json((*place)->request)))
				reply_and_remove(n, place, result(n, json((*place)->request)));
			else
				place = &(*place)->next;
	}
}

/* --- ZooKeeper's Fast Leader Election. It only suggests a leader: safety comes from discovery --- */

static void set_leader(struct node *n, int leader);

static struct vote *own_vote(struct node *n)
{
	return &n->election.votes[n->self];
}

static bool is_better(struct vote a, struct vote b)
{
	return is_newer(a.position, b.position) || (!is_newer(b.position, a.position) && a.candidate > b.candidate);
}

static void send_vote(struct node *n, node_set to)
{
	struct dlab_text *body = message(n, "vote", "round", n->election.round);
	dlab_put_string(body, "leader", name_of(n, own_vote(n)->candidate));
	dlab_put_int(body, "epoch", own_vote(n)->position.epoch);
	dlab_put_int(body, "zxid", own_vote(n)->position.zxid);
	send_to(n, to, body);
}

static void finalize(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	(void)d, (void)m;
	if (n->election.finalizing && n->leader == NONE)
		set_leader(n, own_vote(n)->candidate);
}

static void count_votes(struct node *n)
{
	struct election *e = &n->election;
	node_set supporters = 0;
	for (int i = 0; i < MAX_NODES; i++)
		if (!is_better(e->votes[i], *own_vote(n)) && !is_better(*own_vote(n), e->votes[i]))
			supporters |= e->voted & bit(i);
	if (is_quorum(n, supporters) && !e->finalizing) {
		e->finalizing = true;
		dlab_timer(n->d, "finalize", FINALIZE_MS, finalize, n);
	}
}

static void cast(struct node *n, struct vote vote)
{
	*own_vote(n) = vote;
	n->election.finalizing = false;
	send_vote(n, n->voters);
	count_votes(n);
}

static void start_round(struct node *n, int64_t round, struct vote suggested)
{
	struct vote own = { own_position(n), n->self };
	n->election.round = round;
	n->election.voted = bit(n->self);
	cast(n, is_better(suggested, own) ? suggested : own);
}

static void look(struct node *n)
{
	set_leader(n, NONE);
	start_round(n, n->election.round + 1, (struct vote){ .candidate = NONE });
}

static void on_vote(struct node *n, int src, struct dlab_json body)
{
	struct election *e = &n->election;
	struct vote vote = { { get_int(body, "epoch"), get_int(body, "zxid") },
		index_of(n, dlab_string(n->d, dlab_get(body, "leader"))) };
	int64_t round = get_int(body, "round");
	if (src == n->leader && round > e->round)
		set_leader(n, NONE); /* the leader has stepped down */
	if (n->leader != NONE)
		return;
	if (round < e->round) {
		send_vote(n, bit(src));
		return;
	}
	if (round > e->round)
		start_round(n, round, vote);
	else if (is_better(vote, *own_vote(n)))
		cast(n, vote);
	e->votes[src] = vote;
	e->voted |= bit(src);
	count_votes(n);
}

/* --- the leader in phase 3, broadcast --- */

static bool is_leading(const struct node *n)
{
	return n->leader == n->self;
}

static void inform(struct node *n, node_set to, int64_t after)
{
	size_t first = length_through(n, after);
	if (!to || first >= n->delivered)
		return;
	struct dlab_text *body = message(n, "inform", "after", after);
	dlab_put(body,
		"txns", txns_json(n, first, n->delivered - first > INFORM_TXNS ? first + INFORM_TXNS : n->delivered));
	send_to(n, to, body);
}

static void on_observer_info(struct node *n, int src, struct dlab_json body)
{
	if (is_leading(n))
		inform(n, bit(src), get_int(body, "zxid"));
}

static bool quorum_has(const struct node *n, int64_t zxid)
{
	node_set holders = 0;
	for (int i = 0; i < MAX_NODES; i++)
		holders |= n->lead.acked[i] >= zxid ? bit(i) : 0;
	return is_quorum(n, holders);
}

static void commit(struct node *n)
{
	int64_t before = zxid_at(n, n->delivered);
	size_t end = n->delivered;
	while (end < n->length && quorum_has(n, n->txns[end].zxid))
		end++;
	if (end == n->delivered)
		return;
	deliver_through(n, zxid_at(n, end));
	struct dlab_text *body = message(n, "commit", "epoch", n->lead.epoch);
	dlab_put_int(body, "zxid", zxid_at(n, end));
	send_to(n, n->voters, body);
	inform(n, n->observers, before);
}

/* Primary integrity: the initial history is delivered before anything is proposed on top of it. */
static void establish(struct node *n)
{
	for (size_t i = 0; i < n->delivered; i++)
		apply(&n->lead.speculative, json(n->txns[i].change));
	n->lead.established = true;
	report_role(n, "leader");
}

static void record_ack(struct node *n, int src, int64_t zxid)
{
	struct leadership *l = &n->lead;
	l->acked[src] = max(l->acked[src], zxid);
	l->synchronized |= bit(src);
	l->heard |= bit(src);
	if (is_quorum(n, l->heard)) {
		l->heard = bit(n->self);
		extend_deadline(n);
	}
	commit(n);
	if (is_quorum(n, l->synchronized) && !l->established)
		establish(n);
}

static void on_ack(struct node *n, int src, struct dlab_json body)
{
	if (is_leading(n) && get_int(body, "epoch") == n->lead.epoch)
		record_ack(n, src, get_int(body, "zxid"));
}

static void propose(struct node *n, const struct dlab_msg *request)
{
	if (has_executed(&n->lead.speculative, request->body))
		return;
	struct dlab_json change = execute(n, &n->lead.speculative, request);
	struct dlab_text *body = message(n, "propose", "zxid", next_zxid(n));
	dlab_put(body, "value", change);
	apply(&n->lead.speculative, change);
	append(n, dlab_as_json(body));
	save(n);
	send_to(n, n->voters, body);
	record_ack(n, n->self, last_zxid(n));
}

static void ping(struct node *n)
{
	struct dlab_text *body = message(n, "ping", "round", n->election.round);
	dlab_put_int(body, "epoch", n->lead.epoch);
	dlab_put_int(body, "last", last_zxid(n));
	dlab_put_int(body, "committed", zxid_at(n, n->delivered));
	send_to(n, n->voters | n->observers, body);
	record_ack(n, n->self, last_zxid(n));
}

/* --- the leader in phases 1 and 2, discovery and synchronization --- */

static bool is_discovered(const struct node *n)
{
	return n->lead.synchronized != 0;
}

/* ZooKeeper's TRUNC, DIFF and NEWLEADER in one message. */
static void synchronize(struct node *n, int follower, int64_t zxid)
{
	size_t shared = length_through(n, zxid);
	struct dlab_text *body = message(n, "new_leader", "epoch", n->lead.epoch);
	dlab_put_int(body, "after", zxid_at(n, shared));
	dlab_put(body, "txns", txns_json(n, shared, n->length));
	send_to(n, bit(follower), body);
}

static void finish_discovery(struct node *n)
{
	if (!is_quorum(n, n->lead.promised | bit(n->self)))
		return;
	adopt(n, n->lead.epoch, last_zxid(n), json("[]"));
	extend_deadline(n);
	for (int i = 0; i < MAX_NODES; i++)
		if (n->lead.promised & bit(i))
			synchronize(n, i, n->lead.zxid[i]);
	record_ack(n, n->self, last_zxid(n));
}

static void propose_epoch(struct node *n)
{
	struct leadership *l = &n->lead;
	if (!is_quorum(n, l->informed | bit(n->self)))
		return;
	l->epoch = max(l->highest_accepted, n->accepted_epoch) + 1;
	promise(n, l->epoch, n->self);
	extend_deadline(n);
	send_to(n, l->informed, message(n, "new_epoch", "epoch", l->epoch));
	finish_discovery(n);
}

static void on_follower_info(struct node *n, int src, struct dlab_json body)
{
	struct leadership *l = &n->lead;
	int64_t accepted = get_int(body, "accepted_epoch");
	if (n->leader == NONE && get_int(body, "round") == n->election.round && own_vote(n)->candidate == n->self)
		set_leader(n, n->self); /* the sender has seen the end of the election first */
	if (!is_leading(n))
		return;
	if (is_discovered(n) && accepted > l->epoch) {
		look(n); /* that node can only follow a later epoch */
	} else if (is_discovered(n)) {
		synchronize(n, src, get_int(body, "zxid"));
	} else if (l->epoch) {
		send_to(n, bit(src), message(n, "new_epoch", "epoch", l->epoch));
	} else {
		l->informed |= bit(src);
		l->highest_accepted = max(l->highest_accepted, accepted);
		propose_epoch(n);
	}
}

static void on_ack_epoch(struct node *n, int src, struct dlab_json body)
{
	struct position reported = { get_int(body, "current_epoch"), get_int(body, "zxid") };
	if (!is_leading(n) || get_int(body, "epoch") != n->lead.epoch)
		return;
	if (is_discovered(n)) {
		synchronize(n, src, reported.zxid);
	} else if (is_newer(reported, own_position(n))) {
		look(n);
	} else {
		n->lead.promised |= bit(src);
		n->lead.zxid[src] = reported.zxid;
		finish_discovery(n);
	}
}

/* --- the follower's side of the three phases --- */

static void send_info(struct node *n)
{
	struct dlab_text *body = message(n, "follower_info", "round", n->election.round);
	dlab_put_int(body, "accepted_epoch", n->accepted_epoch);
	dlab_put_int(body, "zxid", last_zxid(n));
	send_to(n, bit(n->leader), body);
}

static void acknowledge(struct node *n, const char *type)
{
	struct dlab_text *body = message(n, type, "epoch", n->current_epoch);
	dlab_put_int(body, "zxid", last_zxid(n));
	extend_deadline(n);
	send_to(n, bit(n->leader), body);
}

static void on_new_epoch(struct node *n, int src, struct dlab_json body)
{
	int64_t epoch = get_int(body, "epoch");
	bool may_promise = epoch > n->accepted_epoch || (epoch == n->accepted_epoch && src == n->promised_to);
	if (src != n->leader || !may_promise)
		return;
	promise(n, epoch, src);
	extend_deadline(n);
	struct dlab_text *reply = message(n, "ack_epoch", "epoch", epoch);
	dlab_put_int(reply, "current_epoch", n->current_epoch);
	dlab_put_int(reply, "zxid", last_zxid(n));
	send_to(n, bit(src), reply);
}

static void on_new_leader(struct node *n, int src, struct dlab_json body)
{
	int64_t after = get_int(body, "after");
	struct position offered = { get_int(body, "epoch"), after };
	struct dlab_json txns = dlab_get(body, "txns");
	if (src != n->leader || offered.epoch < n->accepted_epoch || zxid_at(n, length_through(n, after)) != after)
		return;
	for (struct dlab_json txn = { 0 }; dlab_next(txns, &txn);)
		offered.zxid = get_int(txn, "zxid");
	if (is_newer(offered, own_position(n))) /* a delayed new_leader must not remove proposals of its own epoch */
		adopt(n, offered.epoch, after, txns);
	n->synchronized = true;
	acknowledge(n, "ack_leader");
}

static bool follows(const struct node *n, int src, int64_t epoch)
{
	return src == n->leader && epoch == n->current_epoch && epoch == n->accepted_epoch;
}

static void on_propose(struct node *n, int src, struct dlab_json body)
{
	int64_t zxid = get_int(body, "zxid");
	if (!follows(n, src, zxid / EPOCH) || zxid <= last_zxid(n))
		return;
	if (zxid != next_zxid(n)) {
		send_info(n);
		return;
	}
	append(n, body);
	save(n);
	acknowledge(n, "ack");
}

static void on_commit(struct node *n, int src, struct dlab_json body)
{
	if (follows(n, src, get_int(body, "epoch")))
		deliver_through(n, get_int(body, "zxid"));
}

static void on_ping(struct node *n, int src, struct dlab_json body)
{
	int64_t epoch = get_int(body, "epoch");
	if (src != n->leader && (n->leader == NONE || epoch >= n->accepted_epoch)) {
		n->election.round = get_int(body, "round");
		set_leader(n, src);
	} else if (follows(n, src, epoch)) {
		deliver_through(n, get_int(body, "committed"));
		acknowledge(n, "ack");
		if (get_int(body, "last") > last_zxid(n))
			send_info(n);
	}
}

/* --- an observer receives only committed transactions, so it needs no epochs and never truncates --- */

static void on_observer_ping(struct node *n, int src, struct dlab_json body)
{
	n->leader = src;
	extend_deadline(n);
	if (get_int(body, "committed") > last_zxid(n))
		send_to(n, bit(src), message(n, "observer_info", "zxid", last_zxid(n)));
}

static void on_inform(struct node *n, int src, struct dlab_json body)
{
	(void)src;
	if (get_int(body, "after") > last_zxid(n))
		return;
	append_missing(n, dlab_get(body, "txns"));
	save(n);
	deliver_through(n, last_zxid(n));
}

/* --- roles and clients --- */

static void set_leader(struct node *n, int leader)
{
	while (n->waiting)
		reply_and_remove(n, &n->waiting, error(n, 13, "the leader stepped down, so the outcome is unknown"));
	free_table(n->lead.speculative.data);
	free_table(n->lead.speculative.sessions);
	n->lead = (struct leadership){ 0 };
	n->leader = leader;
	n->synchronized = false;
	extend_deadline(n);
	report_role(n, is_leading(n) ? "candidate" : leader != NONE ? "follower" : "looking");
	if (is_leading(n))
		propose_epoch(n);
	else
		send_info(n);
}

static void tick(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	(void)m;
	dlab_timer(d, "tick", TICK_MS, tick, n);
	if (n->leader == NONE)
		send_vote(n, n->voters);
	else if (dlab_now(d) >= n->deadline)
		look(n);
	else if (is_discovered(n))
		ping(n);
	else if (!is_leading(n) && !n->synchronized)
		send_info(n);
}

static const char *known_leader(const struct node *n)
{
	return dlab_now(n->d) < n->deadline ? name_of(n, n->leader) : NULL;
}

static void on_get_leader(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct dlab_text *body = dlab_body(d, "get_leader_ok");
	dlab_put_string(body, "leader", known_leader(node));
	dlab_reply(d, m, known_leader(node) ? body : error(node, 11, "no leader"));
}

static void on_local_read(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct dlab_json key = dlab_get(m->body, "key");
	dlab_reply(d, m, key.n ? read_reply(n, "local_read_ok", lookup(n->store.data, key)) :
		error(n, 12, "key is missing"));
}

static bool is_well_formed(const struct dlab_msg *m)
{
	bool has_values = strcmp(m->type, "write") == 0 ? dlab_get(m->body, "value").n > 0 :
		strcmp(m->type, "read") == 0 || (dlab_get(m->body, "from").n && dlab_get(m->body, "to").n);
	return has_values && dlab_get(m->body, "key").n && dlab_kind(dlab_get(m->body, "session")) == '"' &&
		dlab_int(dlab_get(m->body, "seq"), -1) >= 0;
}

static void on_request(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	if (!is_well_formed(m)) {
		dlab_reply_error(d, m, 12, "a field is missing or has the wrong type");
	} else if (has_executed(&n->store, m->body)) {
		dlab_reply(d, m, result(n, m->body));
	} else if (n->lead.established) {
		struct client *c = checked(malloc(sizeof *c));
		*c = (struct client){ n->waiting, copy(json(m->src)), copy(m->body), m->msg_id };
		n->waiting = c;
		propose(n, m);
	} else {
		struct dlab_text *body = error(n, 11, "not the primary");
		dlab_put_string(body, "leader", known_leader(n));
		dlab_reply(d, m, body);
	}
}

typedef void peer_handler(struct node *, int src, struct dlab_json body);

static const struct { const char *type; peer_handler *as_voter, *as_observer; } peer_messages[] = {
	{ "vote", on_vote, NULL }, { "follower_info", on_follower_info, NULL }, { "new_epoch", on_new_epoch, NULL },
	{ "ack_epoch", on_ack_epoch, NULL }, { "new_leader", on_new_leader, NULL }, { "ack_leader", on_ack, NULL },
	{ "propose", on_propose, NULL }, { "ack", on_ack, NULL }, { "commit", on_commit, NULL },
	{ "ping", on_ping, on_observer_ping }, { "observer_info", on_observer_info, NULL }, { "inform", NULL, on_inform },
};

static void on_peer_message(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int src = index_of(n, m->src);
	size_t i = 0;
	(void)d;
	while (strcmp(peer_messages[i].type, m->type) != 0)
		i++;
	peer_handler *handler = n->voters & bit(n->self) ? peer_messages[i].as_voter : peer_messages[i].as_observer;
	if (handler && src != NONE)
		handler(n, src, m->body);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct dlab_json saved = dlab_load(d, "history");
	(void)m;
	n->self = index_of(n, dlab_node_id(d));
	for (struct dlab_json name = { 0 }; dlab_next(dlab_get(dlab_config(d), "observers"), &name);)
		n->observers |= bit(index_of(n, dlab_string(d, name)));
	for (size_t i = 0; i < dlab_node_count(d); i++)
		n->voters |= bit((int)i) & ~n->observers;
	n->accepted_epoch = get_int(saved, "accepted_epoch");
	n->current_epoch = get_int(saved, "current_epoch");
	show_epoch(n, "accepted", n->accepted_epoch);
	show_epoch(n, "current", n->current_epoch);
	while (n->segments < get_int(saved, "segments"))
		load_txns(n, dlab_load(d, segment_name(n, n->segments++)));
	load_txns(n, saved);
	if (n->observers & bit(n->self)) {
		report_role(n, "observer");
		deliver_through(n, last_zxid(n));
	} else {
		look(n);
		dlab_timer(d, "tick", TICK_MS, tick, n);
	}
}

int main(void)
{
	static struct node n = { .leader = NONE, .promised_to = NONE };
	n.d = dlab_new();
	dlab_on(n.d, "init", on_init, &n);
	dlab_on(n.d, "get_leader", on_get_leader, &n);
	dlab_on(n.d, "local_read", on_local_read, &n);
	dlab_on(n.d, "read", on_request, &n);
	dlab_on(n.d, "write", on_request, &n);
	dlab_on(n.d, "cas", on_request, &n);
	for (size_t i = 0; i < sizeof peer_messages / sizeof *peer_messages; i++)
		dlab_on(n.d, peer_messages[i].type, on_peer_message, &n);
	return dlab_run(n.d);
}

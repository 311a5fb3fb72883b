/* paxos: single-decree Paxos, and a key-value store on Multi-Paxos.
 *
 * Section numbers refer to Lamport, "Paxos Made Simple" (2001). Every node is an acceptor, a learner and two proposers:
 * one gets a single value chosen in slot 0, and the other, the leader, gets commands chosen in slots 1, 2, ...
 *
 * There are no heartbeats. A node suspects the leader when it has a client waiting and the log makes no progress.
 * Only the acceptor's state and the last ballot are saved. A restarted node learns the log again. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum {
	DECREE_SLOT = 0,
	ROUND = 100,       /* a ballot is round * ROUND + node number */
	RESEND_MS = 100,   /* doubles while nothing is chosen */
	BACKOFF_MS = 50,   /* the first limit of the random wait after a rejection */
	BACKOFF_MAX_MS = 1000,
	ELECTION_MS = 300, /* the leader is suspected after one to two times this */
	CATCH_UP_SLOTS = 100,
	SEGMENT_VOTES = 32
};

#define NO_OP "null"

/* Values are JSON texts. Every `char *` in these structs is owned, and NULL means none. */
struct slot {
	int64_t accepted_ballot; /* the acceptor's vote; 0: none */
	char *accepted;
	int64_t adopted_ballot;  /* the proposer's, in its current ballot: the highest vote that a promise reported */
	char *proposed;
	uint64_t voters;         /* a bit for each acceptor that has accepted `proposed` */
	char *chosen;            /* the learner's */
};

struct proposer {
	struct node *node;
	int64_t ballot;          /* 0 while idle */
	int64_t first_slot, free_slot; /* it proposes for first_slot <= slot < free_slot */
	int64_t first_open;      /* a majority has accepted all its proposals before this slot */
	uint64_t promisers;
	int64_t resend_ms;
	bool prepared;           /* phase 1 is complete */
};

struct client {
	struct client *next;
	char *name;
	int64_t msg_id;
	char *value;             /* the proposed value, or the command */
};

/* A key with its value, or a session with its last seq and result. */
struct row {
	struct row *next;
	char *key, *value;
	int64_t seq;
};

struct node {
	struct dlab *d;
	struct slot *slots;
	int64_t slots_n;
	int64_t promised;        /* one promise covers all slots */
	int64_t recent[SEGMENT_VOTES], recent_n; /* the slots of the latest votes */
	int64_t segments;        /* files with the older votes */
	int64_t seen;            /* the highest ballot that this node has used, or that a rejection has named */
	struct proposer decree, leader;
	struct client *proposing, *waiting; /* the clients of the decree, and of the store */
	int64_t backoff_ms, deadline;
	int64_t next_slot;       /* the first that is not applied */
	struct row *data, *sessions;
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
	return (struct dlab_json){ text, strlen(text) };
}

static bool same(struct dlab_json a, struct dlab_json b)
{
	return a.n == b.n && (!a.s || !b.s || memcmp(a.s, b.s, a.n) == 0);
}

static void set_text(char **field, struct dlab_json value)
{
	char *copy = checked(calloc(value.n + 1, 1));
	if (value.s)
		memcpy(copy, value.s, value.n);
	free(*field);
	*field = copy;
}

static int64_t get_int(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), -1);
}

/* The pointer is valid until a higher slot is asked for. */
static struct slot *slot_at(struct node *n, int64_t slot)
{
	if (slot >= n->slots_n) {
		int64_t size = 2 * slot + 1;
		n->slots = checked(realloc(n->slots, (size_t)size * sizeof *n->slots));
		memset(n->slots + n->slots_n, 0, (size_t)(size - n->slots_n) * sizeof *n->slots);
		n->slots_n = size;
	}
	return &n->slots[slot];
}

static size_t node_index(const struct node *n, const char *name)
{
	size_t i = 0;
	while (i < dlab_node_count(n->d) && strcmp(dlab_node(n->d, i), name) != 0)
		i++;
	return i;
}

static bool is_majority(const struct node *n, uint64_t nodes)
{
	return (size_t)__builtin_popcountll(nodes) > dlab_node_count(n->d) / 2;
}

/* Sends to every node that is not in `except`, including this one. */
static void broadcast(struct node *n, struct dlab_text *body, uint64_t except)
{
	for (size_t i = 0; i < dlab_node_count(n->d); i++)
		if (!(except >> i & 1))
			dlab_send(n->d, dlab_node(n->d, i), body);
}

static struct dlab_text *message(struct node *n, const char *type, int64_t ballot, int64_t slot)
{
	struct dlab_text *body = dlab_body(n->d, type);
	dlab_put_int(body, "ballot", ballot);
	dlab_put_int(body, "slot", slot);
	return body;
}

static struct dlab_text *error(struct node *n, int code, const char *text)
{
	struct dlab_text *body = dlab_body(n->d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

static void set_client(struct client **place, const struct dlab_msg *m, struct dlab_json value)
{
	if (!*place)
		*place = checked(calloc(1, sizeof **place));
	set_text(&(*place)->name, json(m->src));
	set_text(&(*place)->value, value);
	(*place)->msg_id = m->msg_id;
}

static void reply_and_remove(struct node *n, struct client **place, struct dlab_text *body)
{
	struct client *c = *place;
	dlab_reply(n->d, &(struct dlab_msg){ .src = c->name, .msg_id = c->msg_id }, body);
	*place = c->next;
	free(c->name);
	free(c->value);
	free(c);
}

static void show_slot(struct node *n, int64_t slot, const char *value, int64_t ballot, bool chosen)
{
	struct dlab_cell cell = { .at = slot, .tone = ballot, .settled = chosen };
	if (slot == DECREE_SLOT) {
		const char *text = dlab_string(n->d, json(value));
		cell.name = chosen ? "chosen" : "accepted";
		cell.text = chosen ? text : dlab_format(n->d, "%s in %lld", text ? text : value, (long long)ballot);
	} else {
		struct dlab_json written = dlab_get(json(value), "value");
		written = written.n ? written : dlab_get(json(value), "to");
		cell.text = strcmp(value, NO_OP) == 0 ? "no-op" :
			written.n ? dlab_format(n->d, "%.*s", (int)written.n, written.s) : "read";
	}
	dlab_show(n->d, slot == DECREE_SLOT ? "decree" : "log", cell);
}

static void show_promise(struct node *n)
{
	dlab_show(n->d, "acceptor", (struct dlab_cell){ .name = "promised", .tone = n->promised,
		.text = dlab_format(n->d, "%lld", (long long)n->promised) });
}

/* --- the acceptor (2.2): its promise and votes are saved before a reply reveals them --- */

static struct dlab_json vote_json(struct node *n, int64_t slot)
{
	struct dlab_text *vote = dlab_object(n->d);
	dlab_put_int(vote, "slot", slot);
	dlab_put_int(vote, "ballot", n->slots[slot].accepted_ballot);
	dlab_put(vote, "value", json(n->slots[slot].accepted));
	return dlab_as_json(vote);
}

static struct dlab_json votes(struct node *n, int64_t first, int64_t end)
{
	struct dlab_text *list = dlab_array(n->d);
	for (int64_t slot = first; slot < end && slot < n->slots_n; slot++)
		if (n->slots[slot].accepted)
			dlab_put(list, NULL, vote_json(n, slot));
	return dlab_as_json(list);
}

static struct dlab_json recent_votes(struct node *n)
{
	struct dlab_text *list = dlab_array(n->d);
	for (int64_t i = 0; i < n->recent_n; i++)
		dlab_put(list, NULL, vote_json(n, n->recent[i]));
	return dlab_as_json(list);
}

static const char *segment_name(struct node *n, long long number)
{
	return dlab_format(n->d, "segment-%lld", number);
}

/* Only the recent votes are written again, so a save does not slow down as the log grows. */
static void save_acceptor(struct node *n)
{
	if (n->recent_n == SEGMENT_VOTES) {
		dlab_save(n->d, segment_name(n, n->segments++), recent_votes(n));
		n->recent_n = 0;
	}
	struct dlab_text *state = dlab_object(n->d);
	dlab_put_int(state, "promised", n->promised);
	dlab_put_int(state, "segments", n->segments);
	dlab_put(state, "accepted", recent_votes(n));
	dlab_save(n->d, "acceptor", dlab_as_json(state));
}

static void promise(struct node *n, int64_t ballot)
{
	bool raised = ballot != n->promised;
	n->promised = ballot;
	save_acceptor(n);
	if (raised)
		show_promise(n);
}

static void record_vote(struct node *n, struct dlab_json vote)
{
	struct slot *s = slot_at(n, get_int(vote, "slot"));
	n->recent[n->recent_n++] = get_int(vote, "slot");
	s->accepted_ballot = get_int(vote, "ballot");
	set_text(&s->accepted, dlab_get(vote, "value"));
	show_slot(n, get_int(vote, "slot"), s->accepted, s->accepted_ballot, false);
}

static void load_votes(struct node *n, struct dlab_json list)
{
	n->recent_n = 0;
	for (struct dlab_json vote = { 0 }; dlab_next(list, &vote);) {
		if (n->recent_n == SEGMENT_VOTES)
			abort(); /* another program has written this file */
		record_vote(n, vote);
	}
}

/* Rejects a ballot below the promise (P1a). An equal ballot is granted, so requests can be resent. */
static bool rejects(struct node *n, const struct dlab_msg *m)
{
	if (get_int(m->body, "ballot") >= n->promised)
		return false;
	struct dlab_text *body = error(n, 22, "promised a higher ballot");
	dlab_put_int(body, "promised", n->promised);
	dlab_put_int(body, "slot", get_int(m->body, "slot"));
	dlab_reply(n->d, m, body);
	return true;
}

static void on_prepare(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t slot = get_int(m->body, "slot");
	if (slot < 0 || rejects(n, m))
		return;
	promise(n, get_int(m->body, "ballot"));
	struct dlab_text *body = message(n, "prepare_ok", n->promised, slot);
	dlab_put(body, "accepted", votes(n, slot, slot == DECREE_SLOT ? slot + 1 : n->slots_n));
	dlab_reply(d, m, body);
}

/* Accepting implies promising. Otherwise a delayed accept with a lower ballot could overwrite this vote. */
static void on_accept(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t slot = get_int(m->body, "slot"), ballot = get_int(m->body, "ballot");
	if (slot < 0 || rejects(n, m))
		return;
	if (slot_at(n, slot)->accepted_ballot != ballot) {
		record_vote(n, m->body);
		promise(n, ballot);
	}
	dlab_reply(d, m, message(n, "accept_ok", ballot, slot));
}

/* --- a proposer (2.2): it resends its requests until a majority grants them or an acceptor rejects one --- */

static int64_t highest_ballot(const struct node *n)
{
	return n->seen > n->promised ? n->seen : n->promised;
}

/* Ballots are unique: each contains the node's number, and the last one survives a crash (2.5). */
static int64_t next_ballot(struct node *n)
{
	n->seen = (highest_ballot(n) / ROUND + 1) * ROUND + (int64_t)node_index(n, dlab_node_id(n->d)) + 1;
	dlab_save(n->d, "ballot", json(dlab_format(n->d, "%lld", (long long)n->seen)));
	return n->seen;
}

static void send_prepare(struct proposer *p)
{
	broadcast(p->node, message(p->node, "prepare", p->ballot, p->first_slot), p->promisers);
}

static void send_accept(struct proposer *p, int64_t slot)
{
	const struct slot *s = slot_at(p->node, slot);
	struct dlab_text *body = message(p->node, "accept", p->ballot, slot);
	dlab_put(body, "value", json(s->proposed));
	broadcast(p->node, body, s->voters);
}

static int64_t doubled(int64_t ms)
{
	return 2 * ms < BACKOFF_MAX_MS ? 2 * ms : BACKOFF_MAX_MS;
}

static dlab_handler resend;

static void resend_later(struct proposer *p)
{
	dlab_timer(p->node->d, p == &p->node->decree ? "resend decree" : "resend log", p->resend_ms, resend, p);
}

static bool is_open(const struct proposer *p, int64_t slot)
{
	return p->prepared && slot >= p->first_slot && slot < p->free_slot &&
		!is_majority(p->node, slot_at(p->node, slot)->voters);
}

static bool has_open_slot(const struct proposer *p)
{
	return is_open(p, p->first_open);
}

static void resend(struct dlab *d, const struct dlab_msg *m, void *proposer)
{
	struct proposer *p = proposer;
	bool preparing = p->ballot && !p->prepared;
	(void)d, (void)m;
	p->resend_ms = doubled(p->resend_ms);
	if (preparing)
		send_prepare(p);
	for (int64_t slot = p->first_open; slot < p->free_slot; slot++)
		if (is_open(p, slot))
			send_accept(p, slot);
	if (preparing || has_open_slot(p))
		resend_later(p);
}

static void stop(struct proposer *p)
{
	for (int64_t slot = p->first_slot; slot < p->free_slot; slot++) {
		struct slot *s = slot_at(p->node, slot);
		free(s->proposed);
		s->proposed = NULL;
		s->adopted_ballot = 0;
		s->voters = 0;
	}
	*p = (struct proposer){ .node = p->node, .resend_ms = RESEND_MS };
}

static void start(struct proposer *p, int64_t first_slot)
{
	stop(p);
	p->ballot = next_ballot(p->node);
	p->first_slot = p->first_open = p->free_slot = first_slot;
	send_prepare(p);
	resend_later(p);
}

/* For each slot, keeps the reported value with the highest ballot. It may already be chosen (P2c). */
static void adopt_votes(struct proposer *p, struct dlab_json accepted)
{
	for (struct dlab_json vote = { 0 }; dlab_next(accepted, &vote);) {
		int64_t slot = get_int(vote, "slot");
		struct slot *s = slot_at(p->node, slot);
		if (get_int(vote, "ballot") > s->adopted_ballot) {
			s->adopted_ballot = get_int(vote, "ballot");
			set_text(&s->proposed, dlab_get(vote, "value"));
		}
		if (slot >= p->free_slot)
			p->free_slot = slot + 1;
	}
}

/* Starts phase 2. Nothing can have been chosen where a majority reports no vote, so any value is safe there. */
static void propose_adopted(struct proposer *p, const char *otherwise)
{
	for (int64_t slot = p->first_slot; slot < p->free_slot; slot++) {
		if (!slot_at(p->node, slot)->proposed)
			set_text(&slot_at(p->node, slot)->proposed, json(otherwise));
		send_accept(p, slot);
	}
	resend_later(p);
}

static struct proposer *proposer_of(struct node *n, const struct dlab_msg *m)
{
	return get_int(m->body, "slot") == DECREE_SLOT ? &n->decree : &n->leader;
}

static void on_accept_ok(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t slot = get_int(m->body, "slot");
	if (get_int(m->body, "ballot") != proposer_of(n, m)->ballot || !is_open(proposer_of(n, m), slot))
		return;
	struct slot *s = slot_at(n, slot);
	s->voters |= UINT64_C(1) << node_index(n, m->src);
	if (!is_majority(n, s->voters))
		return;
	struct proposer *p = proposer_of(n, m);
	p->resend_ms = RESEND_MS;
	while (p->first_open < p->free_slot && !is_open(p, p->first_open))
		p->first_open++;
	struct dlab_text *body = dlab_body(d, "chosen");
	dlab_put_int(body, "slot", slot);
	dlab_put(body, "values", json(dlab_format(d, "[%s]", s->proposed)));
	broadcast(n, body, 0);
}

/* --- the single decree: any node may propose, so rejected proposers back off at random (2.4) --- */

static void reply_with_decree(struct node *n)
{
	while (n->proposing) {
		struct dlab_text *body = dlab_body(n->d, "propose_ok");
		dlab_put(body, "value", json(slot_at(n, DECREE_SLOT)->chosen));
		reply_and_remove(n, &n->proposing, body);
	}
}

static void on_propose(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct client **place = &n->proposing;
	if (dlab_kind(dlab_get(m->body, "value")) != '"') {
		dlab_reply_error(d, m, 12, "the value must be a string");
		return;
	}
	while (*place)
		place = &(*place)->next;
	set_client(place, m, dlab_get(m->body, "value"));
	if (slot_at(n, DECREE_SLOT)->chosen)
		reply_with_decree(n);
	else if (place == &n->proposing)
		start(&n->decree, DECREE_SLOT);
}

static void retry_decree(struct dlab *d, const struct dlab_msg *m, void *node)
{
	(void)d, (void)m;
	start(&((struct node *)node)->decree, DECREE_SLOT);
}

static void back_off(struct node *n)
{
	n->backoff_ms = doubled(n->backoff_ms);
	dlab_timer(n->d, "backoff", (int64_t)dlab_random(n->d, (uint64_t)n->backoff_ms), retry_decree, n);
}

/* --- the state machine: it remembers each session's last result, so that a retry is not executed twice --- */

static struct row *find_row(struct row **table, struct dlab_json key)
{
	while (*table && !same(json((*table)->key), key))
		table = &(*table)->next;
	if (!*table) {
		*table = checked(calloc(1, sizeof **table));
		set_text(&(*table)->key, key);
	}
	return *table;
}

static bool is_type(struct dlab_json command, const char *quoted)
{
	return same(dlab_get(command, "type"), json(quoted));
}

static struct dlab_text *execute(struct node *n, struct dlab_json command)
{
	struct row *row = find_row(&n->data, dlab_get(command, "key"));
	if (is_type(command, "\"write\"")) {
		set_text(&row->value, dlab_get(command, "value"));
		return dlab_body(n->d, "write_ok");
	}
	if (!row->value)
		return error(n, 20, "no such key");
	if (is_type(command, "\"read\"")) {
		struct dlab_text *body = dlab_body(n->d, "read_ok");
		dlab_put(body, "value", json(row->value));
		return body;
	}
	if (!same(json(row->value), dlab_get(command, "from")))
		return error(n, 22, "the value differs");
	set_text(&row->value, dlab_get(command, "to"));
	return dlab_body(n->d, "cas_ok");
}

static bool has_applied(struct node *n, struct dlab_json command)
{
	const struct row *session = find_row(&n->sessions, dlab_get(command, "session"));
	return session->value && get_int(command, "seq") <= session->seq;
}

static struct dlab_text *result(struct node *n, struct dlab_json command)
{
	const struct row *session = find_row(&n->sessions, dlab_get(command, "session"));
	if (session->seq != get_int(command, "seq"))
		return error(n, 13, "the session has moved on");
	struct dlab_text *body = dlab_object(n->d);
	for (struct dlab_json key = { 0 }, value = { 0 }; dlab_next_member(json(session->value), &key, &value);)
		dlab_put(body, dlab_string(n->d, key), value);
	return body;
}

static void apply(struct node *n, struct dlab_json command)
{
	if (same(command, json(NO_OP)) || has_applied(n, command))
		return;
	struct row *session = find_row(&n->sessions, dlab_get(command, "session"));
	session->seq = get_int(command, "seq");
	set_text(&session->value, dlab_as_json(execute(n, command)));
}

/* --- Multi-Paxos (3): one phase 1 covers every slot not yet learned, so a command needs only phase 2 --- */

static void report_role(struct node *n, const char *role, int64_t ballot)
{
	struct dlab_text *report = dlab_body(n->d, "state");
	dlab_put_string(report, "role", role);
	dlab_put_int(report, "term", ballot);
	dlab_state(n->d, report);
}

static bool has_slot(struct node *n, struct dlab_json command)
{
	for (int64_t slot = n->next_slot; slot < n->leader.free_slot; slot++)
		if (same(json(n->slots[slot].proposed), command))
			return true;
	return false;
}

static void assign_slot(struct node *n, struct dlab_json command)
{
	struct proposer *p = &n->leader;
	if (!p->prepared || has_applied(n, command) || has_slot(n, command))
		return;
	if (!has_open_slot(p))
		resend_later(p);
	set_text(&slot_at(n, p->free_slot)->proposed, command);
	send_accept(p, p->free_slot++);
}

static void on_forward(struct dlab *d, const struct dlab_msg *m, void *node)
{
	(void)d;
	assign_slot(node, dlab_get(m->body, "command"));
}

/* The node that issued the highest known ballot is probably the leader. Without one, this node. */
static const char *ballot_owner(const struct node *n)
{
	size_t i = (size_t)(highest_ballot(n) % ROUND) - 1;
	return i < dlab_node_count(n->d) ? dlab_node(n->d, i) : dlab_node_id(n->d);
}

static void submit(struct node *n, struct dlab_json command)
{
	if (n->leader.ballot) {
		assign_slot(n, command);
	} else if (strcmp(ballot_owner(n), dlab_node_id(n->d)) == 0) {
		start(&n->leader, n->next_slot);
	} else {
		struct dlab_text *body = dlab_body(n->d, "forward");
		dlab_put(body, "command", command);
		dlab_send(n->d, ballot_owner(n), body);
	}
}

static void submit_waiting(struct node *n)
{
	for (const struct client *c = n->waiting; c; c = c->next)
		submit(n, json(c->value));
}

static void extend_deadline(struct node *n)
{
	n->deadline = dlab_now(n->d) + ELECTION_MS + (int64_t)dlab_random(n->d, ELECTION_MS);
}

static void retry_waiting(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	(void)m;
	if (!n->waiting)
		return;
	if (!n->leader.ballot && dlab_now(d) >= n->deadline)
		start(&n->leader, n->next_slot);
	if (!n->leader.ballot) {
		struct dlab_text *body = dlab_body(d, "catch_up");
		dlab_put_int(body, "slot", n->next_slot);
		dlab_send(d, ballot_owner(n), body);
	}
	submit_waiting(n);
	dlab_timer(d, "retry", RESEND_MS, retry_waiting, n);
}

/* A command is the request without its msg_id, so retries give the same text. Missing if the request is malformed. */
static struct dlab_json parse_command(struct dlab *d, const struct dlab_msg *m)
{
	static const char *const fields[][4] = { { "key" }, { "key", "value" }, { "key", "from", "to" } };
	struct dlab_text *command = dlab_body(d, m->type);
	size_t kind = strcmp(m->type, "read") == 0 ? 0 : strcmp(m->type, "write") == 0 ? 1 : 2;
	bool valid = dlab_kind(dlab_get(m->body, "session")) == '"' && get_int(m->body, "seq") >= 0;
	dlab_put(command, "session", dlab_get(m->body, "session"));
	dlab_put(command, "seq", dlab_get(m->body, "seq"));
	for (size_t i = 0; fields[kind][i]; i++) {
		valid &= dlab_get(m->body, fields[kind][i]).n > 0;
		dlab_put(command, fields[kind][i], dlab_get(m->body, fields[kind][i]));
	}
	return valid ? dlab_as_json(command) : (struct dlab_json){ 0 };
}

/* Every request goes through the log, even a read. The node that a client asked replies when it applies it. */
static void on_request(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct dlab_json command = parse_command(d, m);
	if (!command.n || has_applied(n, command)) {
		dlab_reply(d, m, command.n ? result(n, command) : error(n, 12, "a field is missing or has the wrong type"));
		return;
	}
	if (!n->waiting) {
		extend_deadline(n);
		dlab_timer(d, "retry", RESEND_MS, retry_waiting, n);
	}
	struct client **place = &n->waiting;
	while (*place && !same(json((*place)->value), command))
		place = &(*place)->next;
	set_client(place, m, command);
	submit(n, command);
}

static void on_catch_up(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t first = get_int(m->body, "slot");
	if (first < 1 || first >= n->next_slot)
		return;
	struct dlab_text *body = dlab_body(d, "chosen"), *values = dlab_array(d);
	for (int64_t slot = first; slot < n->next_slot && slot < first + CATCH_UP_SLOTS; slot++)
		dlab_put(values, NULL, json(n->slots[slot].chosen));
	dlab_put_int(body, "slot", first);
	dlab_put(body, "values", dlab_as_json(values));
	dlab_send(d, m->src, body);
}

/* Stops at the first gap, so that all replicas apply the same commands in the same order. */
static void apply_chosen(struct node *n)
{
	for (; slot_at(n, n->next_slot)->chosen; n->next_slot++) {
		apply(n, json(n->slots[n->next_slot].chosen));
		extend_deadline(n);
	}
	for (struct client **place = &n->waiting; *place;)
		if (has_applied(n, json((*place)->value)))
			reply_and_remove(n, place, result(n, json((*place)->value)));
		else
			place = &(*place)->next;
}

/* --- messages for either proposer, and for the learner --- */

static void on_prepare_ok(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct proposer *p = proposer_of(n, m);
	(void)d;
	if (get_int(m->body, "ballot") != p->ballot || p->prepared)
		return;
	p->promisers |= UINT64_C(1) << node_index(n, m->src);
	adopt_votes(p, dlab_get(m->body, "accepted"));
	p->prepared = is_majority(n, p->promisers);
	if (p->prepared && p == &n->decree) {
		p->free_slot = DECREE_SLOT + 1;
		propose_adopted(p, n->proposing->value);
	} else if (p->prepared) {
		report_role(n, "leader", p->ballot);
		propose_adopted(p, NO_OP);
		submit_waiting(n);
	}
}

static void on_rejected(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct proposer *p = proposer_of(n, m);
	int64_t promised = get_int(m->body, "promised");
	(void)d;
	n->seen = promised > n->seen ? promised : n->seen;
	if (!p->ballot || promised <= p->ballot)
		return;
	stop(p);
	if (p == &n->decree) {
		back_off(n);
		return;
	}
	report_role(n, "follower", highest_ballot(n));
	extend_deadline(n);
	submit_waiting(n);
}

static void on_chosen(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	int64_t first = get_int(m->body, "slot"), slot = first;
	for (struct dlab_json value = { 0 }; first >= 0 && dlab_next(dlab_get(m->body, "values"), &value); slot++) {
		set_text(&slot_at(n, slot)->chosen, value);
		show_slot(n, slot, n->slots[slot].chosen, highest_ballot(n), true);
	}
	if (first == DECREE_SLOT) {
		stop(&n->decree);
		dlab_cancel_timer(d, "backoff");
		reply_with_decree(n);
	} else {
		apply_chosen(n);
	}
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *node)
{
	struct node *n = node;
	struct dlab_json saved = dlab_load(d, "acceptor");
	(void)m;
	n->seen = dlab_int(dlab_load(d, "ballot"), 0);
	n->promised = dlab_int(dlab_get(saved, "promised"), 0);
	if (n->promised)
		show_promise(n);
	while (n->segments < get_int(saved, "segments"))
		load_votes(n, dlab_load(d, segment_name(n, n->segments++)));
	load_votes(n, dlab_get(saved, "accepted"));
}

int main(void)
{
	static const struct { const char *type; dlab_handler *handler; } handlers[] = {
		{ "init", on_init }, { "prepare", on_prepare }, { "prepare_ok", on_prepare_ok }, { "accept", on_accept },
		{ "accept_ok", on_accept_ok }, { "error", on_rejected }, { "chosen", on_chosen }, { "propose", on_propose },
		{ "read", on_request }, { "write", on_request }, { "cas", on_request }, { "forward", on_forward },
		{ "catch_up", on_catch_up },
	};
	static struct node n = { .decree.node = &n, .leader.node = &n, .backoff_ms = BACKOFF_MS, .next_slot = 1 };
	n.d = dlab_new();
	for (size_t i = 0; i < sizeof handlers / sizeof *handlers; i++)
		dlab_on(n.d, handlers[i].type, handlers[i].handler, &n);
	return dlab_run(n.d);
}

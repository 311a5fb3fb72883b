/* replication: a key-value store whose nodes copy one log.
 *
 * One node, the leader, puts the writes in order by appending them to its log. It sends each follower the entries that
 * the follower has not acknowledged. The config's mode decides when a write is acknowledged to the client:
 *
 *	async  immediately. Any node serves reads, and a token preserves the session guarantees (Terry et al., 1994).
 *	sync   when a majority stores it. The leader serves reads.
 *	chain  when it has passed through every node. The tail serves reads (van Renesse and Schneider, 2004).
 *
 * An operator decides on each failover and gives it a new epoch, so the nodes never hold an election. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum { NODES_MAX = 128, NO_NODE = -1, RETRY_MS = 200, FORWARD_MS = 2000, SEGMENT_ENTRIES = 32 };
enum { UNAVAILABLE = 11, MALFORMED = 12, UNKNOWN_OUTCOME = 13, STALE_EPOCH = 22 };
enum mode { ASYNC, SYNC, CHAIN };

/* In JSON [key, value], or [] for an entry that changes nothing. */
struct entry {
	bool is_write;
	int64_t key, value;
};

struct log {
	int64_t epoch; /* of the leader whose log this is a prefix of */
	struct entry *entries;
	int64_t length;
	int64_t start; /* the entries before this position are in segment files */
};

/* A client's request whose reply comes later. */
struct request {
	struct request *next;
	struct dlab_msg msg;
	char client[32];
	bool is_read;
	int64_t key, position;
};

struct replica {
	struct dlab *d;
	enum mode mode;
	int self, nodes;
	/* On disk */
	int64_t epoch; /* the highest that this node has seen */
	struct log log;
	int64_t segments;
	bool is_leader;
	int predecessor, successor, tail; /* in a chain */
	/* In memory */
	int64_t acked[NODES_MAX];  /* the log length that each follower has acknowledged */
	struct request *waiting;
	struct request *promotion; /* the failover in progress, or NULL */
	bool fenced[NODES_MAX];
	struct log newest;         /* among the fenced nodes */
};

static void *resize(void *old, size_t size)
{
	void *p = realloc(old, size);
	if (!p)
		abort();
	return p;
}

static int64_t get_int(struct dlab_json object, const char *key)
{
	return dlab_int(dlab_get(object, key), 0);
}

static int node_index(const struct replica *r, const char *name)
{
	for (int i = 0; name && i < r->nodes; i++)
		if (strcmp(dlab_node(r->d, (size_t)i), name) == 0)
			return i;
	return NO_NODE;
}

static void send_to(struct replica *r, int node, struct dlab_text *body)
{
	dlab_send(r->d, dlab_node(r->d, (size_t)node), body);
}

/* Every message between nodes carries the sender's epoch. */
static struct dlab_text *message(struct replica *r, const char *type)
{
	struct dlab_text *body = dlab_body(r->d, type);
	dlab_put_int(body, "epoch", r->epoch);
	return body;
}

/* --- the log --- */

static void log_push(struct log *log, struct entry entry)
{
	log->entries = resize(log->entries, (size_t)(log->length + 1) * sizeof entry);
	log->entries[log->length++] = entry;
}

/* The entries begin at position `start`. Appends those that the log lacks. */
static void log_merge(struct log *log, int64_t start, struct dlab_json entries)
{
	for (struct dlab_json pair = { 0 }; dlab_next(entries, &pair); start++) {
		if (start != log->length)
			continue;
		struct dlab_json item = { 0 };
		struct entry entry = { .is_write = dlab_next(pair, &item) };
		entry.key = dlab_int(item, 0);
		entry.value = entry.is_write && dlab_next(pair, &item) ? dlab_int(item, 0) : 0;
		log_push(log, entry);
	}
}

static struct dlab_json log_json(struct replica *r, int64_t start)
{
	struct dlab_text *entries = dlab_array(r->d);
	for (int64_t i = start; i < r->log.length; i++) {
		struct dlab_text *pair = dlab_array(r->d);
		if (r->log.entries[i].is_write) {
			dlab_put_int(pair, NULL, r->log.entries[i].key);
			dlab_put_int(pair, NULL, r->log.entries[i].value);
		}
		dlab_put(entries, NULL, dlab_as_json(pair));
	}
	return dlab_as_json(entries);
}

static const char *segment_name(struct replica *r, long long number)
{
	return dlab_format(r->d, "segment-%lld", number);
}

/* Writes only the end of the log. Once that is long, it becomes a segment, which never changes. */
static void save(struct replica *r)
{
	struct dlab_text *state = dlab_object(r->d);
	dlab_put_int(state, "epoch", r->epoch);
	dlab_put_int(state, "log_epoch", r->log.epoch);
	dlab_put_int(state, "segments", r->segments);
	dlab_put_int(state, "start", r->log.start);
	dlab_put(state, "log", log_json(r, r->log.start));
	dlab_put_bool(state, "is_leader", r->is_leader);
	dlab_put_int(state, "predecessor", r->predecessor);
	dlab_put_int(state, "successor", r->successor);
	dlab_put_int(state, "tail", r->tail);
	struct dlab_json file = dlab_as_json(state);
	dlab_save(r->d, "replica", file);
	if (r->log.length - r->log.start >= SEGMENT_ENTRIES) {
		dlab_save(r->d, segment_name(r, r->segments++), file);
		r->log.start = r->log.length;
	}
}

static void load_entries(struct log *log, struct dlab_json file)
{
	log->length = log->start = get_int(file, "start");
	log_merge(log, log->start, dlab_get(file, "log"));
}

static void load(struct replica *r, struct dlab_json state)
{
	r->epoch = get_int(state, "epoch");
	r->log.epoch = get_int(state, "log_epoch");
	while (r->segments < get_int(state, "segments"))
		load_entries(&r->log, dlab_load(r->d, segment_name(r, r->segments++)));
	load_entries(&r->log, state);
	r->is_leader = dlab_bool(dlab_get(state, "is_leader"));
	r->predecessor = (int)get_int(state, "predecessor");
	r->successor = (int)get_int(state, "successor");
	r->tail = (int)get_int(state, "tail");
}

/* --- dashboard --- */

static void show_role(struct replica *r)
{
	struct dlab_text *report = dlab_body(r->d, "state");
	const char *place = r->is_leader ? "head" : r->successor == NO_NODE ? "tail" : "middle";
	dlab_put_string(report, "role", r->mode == CHAIN ? place : r->is_leader ? "leader" : "follower");
	dlab_put_int(report, "term", r->epoch);
	dlab_state(r->d, report);
}

/* Draws the entries from `start` on, and clears the cells of a log that was longer. */
static void show_log(struct replica *r, int64_t start, int64_t old_length)
{
	size_t n = (size_t)((old_length > r->log.length ? old_length : r->log.length) - start);
	struct dlab_cell *cells = resize(NULL, (n + 1) * sizeof *cells);
	for (int64_t i = start; i < start + (int64_t)n; i++) {
		const struct entry *e = i < r->log.length ? &r->log.entries[i] : NULL;
		const char *text = !e ? NULL :
			e->is_write ? dlab_format(r->d, "k%lld:%lld", (long long)e->key, (long long)e->value) : "read";
		cells[i - start] = (struct dlab_cell){ .at = i + 1, .text = text };
	}
	dlab_show_all(r->d, "log", cells, n);
	free(cells);
}

/* --- replies to clients --- */

static int majority(const struct replica *r)
{
	return r->nodes / 2 + 1;
}

/* Whether clients may see the log up to this position. */
static bool is_committed(const struct replica *r, int64_t position)
{
	if (r->mode == ASYNC)
		return position <= r->log.length;
	if (r->mode == CHAIN)
		return position <= (r->successor == NO_NODE ? r->log.length : r->acked[r->successor]);
	int copies = 1;
	for (int i = 0; i < r->nodes; i++)
		copies += r->acked[i] >= position;
	return copies >= majority(r);
}

static struct request *new_request(const struct dlab_msg *m)
{
	struct request *q = resize(NULL, sizeof *q);
	*q = (struct request){ .msg = { .src = q->client, .msg_id = m->msg_id }, .is_read = strcmp(m->type, "read") == 0,
		.key = get_int(m->body, "key") };
	snprintf(q->client, sizeof q->client, "%s", m->src);
	return q;
}

static void reply(struct replica *r, const struct request *q)
{
	struct dlab_text *body = dlab_body(r->d, q->is_read ? "read_ok" : "write_ok");
	int64_t position = q->is_read && r->mode == ASYNC ? r->log.length : q->position, i = position - 1;
	while (i >= 0 && !(r->log.entries[i].is_write && r->log.entries[i].key == q->key))
		i--;
	if (q->is_read && i >= 0)
		dlab_put_int(body, "value", r->log.entries[i].value);
	dlab_put_int(body, "token", position);
	dlab_reply(r->d, &q->msg, body);
}

static void send_replies(struct replica *r)
{
	for (struct request **link = &r->waiting, *q; (q = *link);) {
		if (!is_committed(r, q->position)) {
			link = &q->next;
			continue;
		}
		reply(r, q);
		*link = q->next;
		free(q);
	}
}

static void reply_at(struct replica *r, int64_t position, const struct dlab_msg *m)
{
	struct request *q = new_request(m);
	q->position = position;
	q->next = r->waiting;
	r->waiting = q;
	send_replies(r);
}

/* --- epochs --- */

/* The next leader may or may not have the waiting writes, so their error must not be a definite one. */
static void enter_epoch(struct replica *r, int64_t epoch)
{
	r->epoch = epoch;
	r->is_leader = false;
	save(r);
	for (struct request *q; (q = r->waiting); free(q)) {
		dlab_reply_error(r->d, &q->msg, UNKNOWN_OUTCOME, "the leader changed");
		r->waiting = q->next;
	}
	if (r->promotion)
		dlab_reply_error(r->d, &r->promotion->msg, STALE_EPOCH, "a newer epoch has begun");
	free(r->promotion);
	r->promotion = NULL;
	memset(r->acked, 0, sizeof r->acked);
	show_role(r);
}

/* Fencing: a message from an older epoch is rejected. A chain learns of a new epoch only from the operator. */
static bool accept_epoch(struct replica *r, const struct dlab_msg *m)
{
	int64_t epoch = get_int(m->body, "epoch");
	if (epoch > r->epoch && r->mode != CHAIN)
		enter_epoch(r, epoch);
	return epoch == r->epoch;
}

/* --- log replication --- */

/* A message starts at the acknowledged length, so it never leaves a gap, whichever messages are lost. */
static void replicate(struct dlab *d, const struct dlab_msg *unused, void *arg)
{
	struct replica *r = arg;
	(void)unused;
	for (int i = 0; i < r->nodes; i++) {
		bool follows = r->mode == CHAIN ? i == r->successor : r->is_leader && i != r->self;
		if (!follows || r->acked[i] >= r->log.length)
			continue;
		struct dlab_text *body = message(r, "append");
		dlab_put_int(body, "start", r->acked[i]);
		dlab_put(body, "entries", log_json(r, r->acked[i]));
		send_to(r, i, body);
		dlab_timer(d, "replicate", RETRY_MS, replicate, r);
	}
}

static void log_changed(struct replica *r, int64_t start, int64_t old_length)
{
	save(r);
	show_log(r, start, old_length);
	replicate(r->d, NULL, r);
}

static void send_ack(struct replica *r, int node, int64_t length)
{
	struct dlab_text *body = message(r, "ack");
	dlab_put_int(body, "length", length);
	send_to(r, node, body);
}

/* In a chain, an ack carries the length of the tail's log. The entries after it are the paper's Sent list. */
static void acknowledge_up_the_chain(struct replica *r)
{
	if (r->predecessor != NO_NODE)
		send_ack(r, r->predecessor, r->successor == NO_NODE ? r->log.length : r->acked[r->successor]);
}

static void on_append(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	int64_t start = get_int(m->body, "start"), old_length = r->log.length;
	(void)d;
	if (!accept_epoch(r, m)) { /* tell the old leader that it has been replaced */
		send_ack(r, node_index(r, m->src), 0);
		return;
	}
	bool replaces = r->mode != CHAIN && r->log.epoch < r->epoch; /* a new leader starts at 0 */
	if (replaces)
		r->log = (struct log){ .epoch = r->epoch, .entries = r->log.entries };
	log_merge(&r->log, start, dlab_get(m->body, "entries"));
	if (replaces || r->log.length > old_length)
		log_changed(r, replaces ? 0 : old_length, old_length);
	if (r->mode != CHAIN)
		send_ack(r, node_index(r, m->src), r->log.length);
	else if (is_committed(r, start + 1))
		acknowledge_up_the_chain(r);
	send_replies(r);
}

static void on_ack(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	int from = node_index(r, m->src);
	(void)d;
	if (!accept_epoch(r, m) || get_int(m->body, "length") <= r->acked[from])
		return;
	r->acked[from] = get_int(m->body, "length");
	if (r->mode == CHAIN)
		acknowledge_up_the_chain(r);
	send_replies(r);
}

/* --- clients --- */

/* Rejects the request unless the field is an integer. */
static bool is_valid(struct dlab *d, const struct dlab_msg *m, const char *field)
{
	struct dlab_json value = dlab_get(m->body, field);
	bool valid = dlab_int(value, 0) == dlab_int(value, 1);
	if (!valid)
		dlab_reply_error(d, m, MALFORMED, dlab_format(d, "%s must be an integer", field));
	return valid;
}

static void append_as_leader(struct replica *r, const struct dlab_msg *m, struct entry entry)
{
	if (!r->is_leader) {
		dlab_reply_error(r->d, m, UNAVAILABLE, "not the leader");
		return;
	}
	log_push(&r->log, entry);
	log_changed(r, r->log.length - 1, 0);
	reply_at(r, r->log.length, m);
}

static void on_write(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (is_valid(d, m, "key") && is_valid(d, m, "value"))
		append_as_leader(arg, m, (struct entry){ true, get_int(m->body, "key"), get_int(m->body, "value") });
}

static void on_tail_answer(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct request *q = arg;
	struct dlab_text *body = dlab_body(d, "read_ok");
	dlab_put(body, "value", dlab_get(m->body, "value"));
	if (strcmp(m->type, "read_ok") == 0)
		dlab_reply(d, &q->msg, body);
	else
		dlab_reply_error(d, &q->msg, UNAVAILABLE, "the tail does not answer");
	free(q);
}

static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	if (!is_valid(d, m, "key"))
		return;
	if (r->mode == ASYNC) { /* wait until this replica has reached the position that the client has seen */
		reply_at(r, get_int(m->body, "token"), m);
	} else if (r->mode == SYNC) { /* a leader that can still commit an entry has not been replaced */
		append_as_leader(r, m, (struct entry){ .is_write = false });
	} else if (r->successor == NO_NODE) {
		reply_at(r, r->log.length, m);
	} else { /* only the tail knows which entries are committed */
		struct dlab_text *body = dlab_body(d, "read");
		dlab_put(body, "key", dlab_get(m->body, "key"));
		dlab_rpc(d, dlab_node(d, (size_t)r->tail), body, on_tail_answer, new_request(m), FORWARD_MS);
	}
}

/* --- failover --- */

static void become_leader(struct replica *r)
{
	struct log old = r->log;
	r->log = (struct log){ .epoch = r->epoch, .entries = r->newest.entries, .length = r->newest.length };
	r->newest = (struct log){ 0 };
	free(old.entries);
	r->is_leader = true;
	log_changed(r, 0, old.length);
	show_role(r);
	dlab_reply(r->d, &r->promotion->msg, dlab_body(r->d, "failover_ok"));
	free(r->promotion);
	r->promotion = NULL;
}

/* Any two majorities overlap, so one of the fenced nodes has every committed entry. The epoch of a log counts before
 * its length: an isolated old leader can have a long log that was never committed. */
static void count_fenced(struct replica *r, int node, int64_t log_epoch, struct dlab_json entries)
{
	int fenced = 0;
	if (log_epoch > r->newest.epoch)
		r->newest = (struct log){ .epoch = log_epoch, .entries = r->newest.entries };
	if (log_epoch == r->newest.epoch)
		log_merge(&r->newest, 0, entries);
	r->fenced[node] = true;
	for (int i = 0; i < r->nodes; i++)
		fenced += r->fenced[i];
	if (fenced >= majority(r))
		become_leader(r);
}

static void send_fences(struct dlab *d, const struct dlab_msg *unused, void *arg)
{
	struct replica *r = arg;
	(void)unused;
	if (!r->promotion)
		return;
	for (int i = 0; i < r->nodes; i++)
		if (!r->fenced[i])
			send_to(r, i, message(r, "fence"));
	dlab_timer(d, "fence", RETRY_MS, send_fences, r);
}

static void on_fence(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	accept_epoch(r, m);
	struct dlab_text *body = message(r, "fence_ack");
	dlab_put_int(body, "log_epoch", r->log.epoch);
	dlab_put(body, "log", log_json(r, 0));
	dlab_send(d, m->src, body);
}

static void on_fence_ack(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	(void)d;
	if (accept_epoch(r, m) && r->promotion)
		count_fenced(r, node_index(r, m->src), get_int(m->body, "log_epoch"), dlab_get(m->body, "log"));
}

static void promote(struct replica *r, const struct dlab_msg *m)
{
	enter_epoch(r, get_int(m->body, "epoch"));
	r->promotion = new_request(m);
	r->newest.epoch = 0;
	memset(r->fenced, 0, sizeof r->fenced);
	count_fenced(r, r->self, r->log.epoch, log_json(r, 0));
	send_fences(r->d, NULL, r);
}

/* Section 3 of the chain replication paper. A new successor has acknowledged nothing yet, so it is sent everything that
 * the failed node held. */
static bool is_new_epoch(struct replica *r, const struct dlab_msg *m)
{
	if (get_int(m->body, "epoch") > r->epoch)
		return true;
	dlab_reply_error(r->d, m, STALE_EPOCH, dlab_format(r->d, "this node is in epoch %lld", (long long)r->epoch));
	return false;
}

static void change_chain(struct replica *r, const struct dlab_msg *m)
{
	struct dlab_json names = dlab_get(m->body, "chain"), name = { 0 };
	int chain[NODES_MAX], n = 0, place = NO_NODE;
	bool known = dlab_kind(names) == '[';
	for (; known && n < NODES_MAX && dlab_next(names, &name); n++) {
		chain[n] = node_index(r, dlab_string(r->d, name));
		known = chain[n] != NO_NODE;
		place = chain[n] == r->self ? n : place;
	}
	if (!known || place == NO_NODE) {
		dlab_reply_error(r->d, m, MALFORMED, "expected a chain that includes this node");
		return;
	}
	if (!is_new_epoch(r, m))
		return;
	r->epoch = get_int(m->body, "epoch");
	r->is_leader = place == 0;
	r->predecessor = place > 0 ? chain[place - 1] : NO_NODE;
	r->successor = place + 1 < n ? chain[place + 1] : NO_NODE;
	r->tail = chain[n - 1];
	save(r);
	show_role(r);
	replicate(r->d, NULL, r);
	acknowledge_up_the_chain(r);
	send_replies(r);
	dlab_reply(r->d, m, dlab_body(r->d, "failover_ok"));
}

static void on_failover(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	if (!is_valid(d, m, "epoch"))
		return;
	if (r->mode == CHAIN)
		change_chain(r, m);
	else if (is_new_epoch(r, m))
		promote(r, m);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct replica *r = arg;
	const char *mode = dlab_string(d, dlab_get(dlab_config(d), "mode"));
	struct dlab_json saved = dlab_load(d, "replica");
	(void)m;
	r->mode = !mode ? ASYNC : strcmp(mode, "sync") == 0 ? SYNC : strcmp(mode, "chain") == 0 ? CHAIN : ASYNC;
	r->nodes = (int)dlab_node_count(d);
	r->self = node_index(r, dlab_node_id(d));
	r->epoch = r->log.epoch = 1;
	r->is_leader = r->self == 0;
	r->tail = r->nodes - 1;
	r->predecessor = r->self > 0 ? r->self - 1 : NO_NODE;
	r->successor = r->self < r->tail ? r->self + 1 : NO_NODE;
	if (saved.n)
		load(r, saved);
	show_role(r);
	show_log(r, 0, 0);
	replicate(d, NULL, r);
}

int main(void)
{
	static struct replica r;
	r.d = dlab_new();
	dlab_on(r.d, "init", on_init, &r);
	dlab_on(r.d, "write", on_write, &r);
	dlab_on(r.d, "read", on_read, &r);
	dlab_on(r.d, "failover", on_failover, &r);
	dlab_on(r.d, "append", on_append, &r);
	dlab_on(r.d, "ack", on_ack, &r);
	dlab_on(r.d, "fence", on_fence, &r);
	dlab_on(r.d, "fence_ack", on_fence_ack, &r);
	return dlab_run(r.d);
}

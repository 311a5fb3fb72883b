/* kafka: a replicated log with in-sync replicas (ISR), as in the section "Replication" of Kafka's design document.
 *
 * All keys share one partition. Its leader, leader epoch and ISR are in lin-kv, and change only by compare-and-set.
 *
 * - Every request except `poll` becomes an entry in the leader's log. Followers fetch the log.
 * - The high watermark is the end of the prefix that every ISR member has stored. Each broker applies that prefix to
 *   its own state machine, and replies to the clients that asked it.
 * - Only an ISR member may become leader. A follower finds where its log diverges by leader epochs (KIP-101), which it
 *   sends with each fetch (KIP-595). */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"

#include <stdlib.h>
#include <string.h>

enum {
	TICK_MS = 200,
	SILENCE_MS = 800,  /* then a follower leaves the ISR, or a leader is replaced */
	REQUEST_MS = 5000, /* then the client has given up */
	SESSION_MS = 1000, /* then a silent consumer leaves its group */
	MIN_ISR = 2,
	BATCH = 32,        /* entries in a fetch, a poll or a segment file */
	BROKERS_MAX = 64, BUCKETS = 1024
};

/* A hash table from names to the state of a key, a producer, a group or a request ID. */
struct slot {
	struct slot *next;
	char *name;
	int64_t number;                        /* a committed offset, a seq or a generation; -1 at first */
	int64_t offset;                        /* of a producer's last message */
	DLAB_LIST(struct dlab_json) messages;  /* of a key; they point into committed log entries */
	DLAB_LIST(struct member) members;      /* of a group, in the order in which they joined */
	struct table *committed;               /* of a group */
};

struct table {
	struct slot *bucket[BUCKETS];
};

struct member {
	char *name;
	int64_t last_seen;
};

struct entry {
	struct dlab_json json; /* owned: {epoch, id, time, request} */
	int64_t epoch;
};

struct waiting {
	char *id, *client;
	int64_t msg_id, deadline;
	struct dlab_json request; /* owned */
};

struct metadata {
	int64_t version, epoch;
	int leader;   /* -1: not read yet */
	uint64_t isr; /* a bit for each broker */
};

struct position {
	int64_t epoch, end, last_epoch;
};

/* What the leader knows about another broker in this epoch. */
struct follower {
	int64_t end;   /* of the prefix that it is known to store */
	int64_t progress_at;
	bool fetching; /* its fetch is held until there is something to say */
	struct position fetch;
	int64_t high_watermark;
};

static struct broker {
	struct dlab *d;
	int me, brokers;
	struct metadata metadata;
	DLAB_LIST(struct entry) log;
	struct table ids; /* number: 1 if that request is in the log */
	int64_t high_watermark;
	DLAB_LIST(struct waiting) waiting;
	int64_t heard_at, fetched_at, claimed_epoch;
	bool leading;
	/* The leader's: */
	int64_t epoch_start;
	struct follower follower[BROKERS_MAX];
	uint64_t proposed_isr; /* 0: none */
	/* The state machine: */
	struct table keys, producers, groups;
} b = { .metadata = { .version = -1, .leader = -1 }, .claimed_epoch = -1 };

/* --- helpers --- */

static int64_t min(int64_t x, int64_t y) { return x < y ? x : y; }
static int64_t max(int64_t x, int64_t y) { return x > y ? x : y; }
static uint64_t bit(int broker) { return UINT64_C(1) << broker; }
static int64_t get_int(struct dlab_json object, const char *key) { return dlab_int(dlab_get(object, key), -1); }
static const char *get_text(struct dlab_json body, const char *key) { return dlab_string(b.d, dlab_get(body, key)); }

static void *checked(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

static void *zeroed(size_t size) { return checked(calloc(1, size)); }
static char *copy_text(const char *text) { return memcpy(zeroed(strlen(text) + 1), text, strlen(text) + 1); }

static struct dlab_json copy_json(struct dlab_json json)
{
	return (struct dlab_json){ memcpy(zeroed(json.n + 1), json.s, json.n), json.n };
}

static void free_json(struct dlab_json json)
{
	free((void *)(uintptr_t)json.s);
}

static struct slot *find(struct table *t, const char *name)
{
	size_t hash = 0;
	for (const char *c = name; *c; c++)
		hash = hash * 31 + (unsigned char)*c;
	struct slot **at = &t->bucket[hash % BUCKETS];
	while (*at && strcmp((*at)->name, name) != 0)
		at = &(*at)->next;
	if (!*at) {
		*at = zeroed(sizeof **at);
		**at = (struct slot){ .name = copy_text(name), .number = -1 };
	}
	return *at;
}

static int broker_named(const char *name)
{
	int i = b.brokers - 1;
	while (i >= 0 && strcmp(dlab_node(b.d, (size_t)i), name) != 0)
		i--;
	return i;
}

static const char *name_of(int broker)
{
	return dlab_node(b.d, (size_t)broker);
}

static struct dlab_text *error(int code, const char *text)
{
	struct dlab_text *body = dlab_body(b.d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

/* --- the log, in segment files so that an append rewrites only the last one --- */

static int64_t log_end(void) { return (int64_t)b.log.n; }
static int64_t epoch_before(int64_t end) { return end ? b.log.item[end - 1].epoch : 0; }

static int64_t end_of_epoch(int64_t epoch)
{
	int64_t end = log_end();
	while (epoch_before(end) > epoch)
		end--;
	return end;
}

static struct dlab_json batch_from(int64_t first)
{
	struct dlab_text *entries = dlab_array(b.d);
	for (int64_t i = first; i < min(first + BATCH, log_end()); i++)
		dlab_put(entries, NULL, b.log.item[i].json);
	return dlab_as_json(entries);
}

static const char *segment_name(int64_t first)
{
	return dlab_format(b.d, "segment-%lld", (long long)first);
}

static void show_entry(int64_t i)
{
	struct dlab_cell cell = { .at = i };
	if (i < log_end()) {
		struct dlab_json msg = dlab_get(dlab_get(b.log.item[i].json, "request"), "msg");
		cell.json = msg.n ? dlab_format(b.d, "%.*s", (int)msg.n, msg.s) : "\"-\"";
		cell.tone = b.log.item[i].epoch;
		cell.settled = i < b.high_watermark;
	}
	dlab_show(b.d, "log", cell);
}

static void add_entries(struct dlab_json entries)
{
	for (struct dlab_json entry = { 0 }; dlab_next(entries, &entry);) {
		DLAB_LIST_ADD(&b.log, (struct entry){ copy_json(entry), get_int(entry, "epoch") });
		find(&b.ids, get_text(entry, "id"))->number = 1;
		show_entry(log_end() - 1);
	}
}

static void load_log(void)
{
	struct dlab_json segment, first = { 0 };
	while (log_end() % BATCH == 0 && dlab_next(segment = dlab_load(b.d, segment_name(log_end())), &first)) {
		add_entries(segment);
		first = (struct dlab_json){ 0 };
	}
}

static void append_entries(struct dlab_json entries)
{
	int64_t start = log_end();
	add_entries(entries);
	for (int64_t first = start - start % BATCH; start < log_end() && first < log_end(); first += BATCH)
		dlab_save(b.d, segment_name(first), batch_from(first));
}

/* Works backwards, so that a crash leaves a prefix of the log. */
static void truncate_log(int64_t end)
{
	while (log_end() > end) {
		struct entry last = b.log.item[--b.log.n];
		int64_t first = log_end() - log_end() % BATCH;
		find(&b.ids, get_text(last.json, "id"))->number = 0;
		free_json(last.json);
		show_entry(log_end());
		if (log_end() == first || log_end() == end)
			dlab_save(b.d, segment_name(first), batch_from(first));
	}
}

/* --- the state machine. It takes the time from the entries, so every broker reaches the same state --- */

static void put_messages(struct dlab_text *msgs, const char *key, int64_t start)
{
	const struct slot *log = find(&b.keys, key);
	struct dlab_text *pairs = dlab_array(b.d);
	for (int64_t offset = start; offset < (int64_t)log->messages.n && offset - start < BATCH; offset++) {
		struct dlab_text *pair = dlab_array(b.d);
		dlab_put_int(pair, NULL, offset);
		dlab_put(pair, NULL, log->messages.item[offset]);
		dlab_put(pairs, NULL, dlab_as_json(pair));
	}
	dlab_put(msgs, key, dlab_as_json(pairs));
}

static struct dlab_text *apply_send(struct dlab_json request)
{
	struct slot *log = find(&b.keys, get_text(request, "key")), anonymous = { .number = -2 };
	const char *name = get_text(request, "producer");
	struct slot *producer = name ? find(&b.producers, name) : &anonymous;
	int64_t seq = get_int(request, "seq");
	if (seq < producer->number)
		return error(22, "the producer has already sent a later message");
	if (seq > producer->number) {
		producer->number = seq;
		producer->offset = (int64_t)log->messages.n;
		DLAB_LIST_ADD(&log->messages, dlab_get(request, "msg"));
	}
	struct dlab_text *reply = dlab_body(b.d, "send_ok");
	dlab_put_int(reply, "offset", producer->offset);
	return reply;
}

static void advance_offsets(struct table *committed, struct dlab_json request)
{
	for (struct dlab_json key = { 0 }, offset = { 0 }; dlab_next_member(dlab_get(request, "offsets"), &key, &offset);) {
		struct slot *s = find(committed, dlab_string(b.d, key));
		s->number = max(s->number, dlab_int(offset, 0));
	}
}

static struct dlab_text *apply_list(struct dlab_json request)
{
	struct dlab_text *reply = dlab_body(b.d, "list_committed_offsets_ok"), *offsets = dlab_object(b.d);
	for (struct dlab_json key = { 0 }; dlab_next(dlab_get(request, "keys"), &key);) {
		const struct slot *log = find(&b.keys, dlab_string(b.d, key));
		if (log->number >= 0)
			dlab_put_int(offsets, log->name, log->number);
	}
	dlab_put(reply, "offsets", dlab_as_json(offsets));
	return reply;
}

/* Renews the member's session and removes the silent ones. Returns its place in the group. */
static size_t rebalance(struct slot *group, const char *name, int64_t time)
{
	size_t kept = 0, place = SIZE_MAX, before = group->members.n;
	for (size_t i = 0; i < before; i++) {
		struct member m = group->members.item[i];
		if (strcmp(m.name, name) == 0) {
			m.last_seen = time;
			place = kept;
		}
		if (time - m.last_seen <= SESSION_MS)
			group->members.item[kept++] = m;
		else
			free(m.name);
	}
	group->members.n = kept;
	if (kept != before || place == SIZE_MAX)
		group->number = max(group->number, 0) + 1;
	if (place != SIZE_MAX)
		return place;
	DLAB_LIST_ADD(&group->members, (struct member){ copy_text(name), time });
	return kept;
}

static struct dlab_text *apply_consume(struct dlab_json request, int64_t time)
{
	struct slot *group = find(&b.groups, get_text(request, "group"));
	struct dlab_text *reply = dlab_body(b.d, "consume_ok"), *msgs = dlab_object(b.d);
	size_t place = rebalance(group, get_text(request, "member"), time), i = 0;
	if (!group->committed)
		group->committed = zeroed(sizeof *group->committed);
	for (struct dlab_json key = { 0 }; dlab_next(dlab_get(request, "keys"), &key); i++) {
		const struct slot *committed = find(group->committed, dlab_string(b.d, key));
		if (i % group->members.n == place)
			put_messages(msgs, committed->name, min(committed->number, INT64_MAX - 1) + 1);
	}
	dlab_put_int(reply, "generation", group->number);
	dlab_put(reply, "msgs", dlab_as_json(msgs));
	return reply;
}

static struct dlab_text *apply_commit_group(struct dlab_json request)
{
	struct slot *group = find(&b.groups, get_text(request, "group"));
	if (get_int(request, "generation") != group->number)
		return error(22, "the group has rebalanced");
	advance_offsets(group->committed, request);
	return dlab_body(b.d, "commit_group_ok");
}

static struct dlab_text *apply(struct dlab_json entry)
{
	struct dlab_json request = dlab_get(entry, "request");
	const char *type = get_text(request, "type");
	if (strcmp(type, "send") == 0)
		return apply_send(request);
	if (strcmp(type, "list_committed_offsets") == 0)
		return apply_list(request);
	if (strcmp(type, "consume") == 0)
		return apply_consume(request, get_int(entry, "time"));
	if (strcmp(type, "commit_group") == 0)
		return apply_commit_group(request);
	advance_offsets(&b.keys, request);
	return dlab_body(b.d, "commit_offsets_ok");
}

static void stop_waiting(size_t i)
{
	free(b.waiting.item[i].id);
	free(b.waiting.item[i].client);
	free_json(b.waiting.item[i].request);
	b.waiting.item[i] = b.waiting.item[--b.waiting.n];
}

static void commit(int64_t end)
{
	while (b.high_watermark < end) {
		struct dlab_json entry = b.log.item[b.high_watermark++].json;
		struct dlab_text *reply = apply(entry);
		show_entry(b.high_watermark - 1);
		for (size_t i = 0; i < b.waiting.n; i++) {
			const struct waiting *w = &b.waiting.item[i];
			if (strcmp(w->id, get_text(entry, "id")) == 0) {
				dlab_reply(b.d, &(struct dlab_msg){ .src = w->client, .msg_id = w->msg_id }, reply);
				stop_waiting(i);
				break;
			}
		}
	}
}

/* --- fetches. A reply repeats the position in its fetch --- */

static struct dlab_text *body_at(const char *type, struct position at)
{
	struct dlab_text *body = dlab_body(b.d, type);
	dlab_put_int(body, "epoch", at.epoch);
	dlab_put_int(body, "end", at.end);
	dlab_put_int(body, "last_epoch", at.last_epoch);
	dlab_put_int(body, "high_watermark", b.high_watermark);
	return body;
}

static struct position position_in(struct dlab_json body)
{
	return (struct position){ get_int(body, "epoch"), get_int(body, "end"), get_int(body, "last_epoch") };
}

static bool follows_another(void)
{
	return b.metadata.leader >= 0 && b.metadata.leader != b.me;
}

static void fetch(void)
{
	if (!follows_another())
		return;
	b.fetched_at = dlab_now(b.d);
	dlab_send(b.d, name_of(b.metadata.leader),
		body_at("fetch", (struct position){ b.metadata.epoch, log_end(), epoch_before(log_end()) }));
}

/* A reply is stale if the epoch or the log has changed since the fetch. */
static bool accept_reply(struct dlab_json reply)
{
	struct position at = position_in(reply);
	if (at.epoch != b.metadata.epoch)
		return false;
	b.heard_at = dlab_now(b.d);
	return at.end == log_end() && at.last_epoch == epoch_before(log_end());
}

static void on_records(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d, (void)arg;
	if (!accept_reply(m->body))
		return;
	append_entries(dlab_get(m->body, "entries"));
	commit(min(get_int(m->body, "high_watermark"), log_end()));
	fetch();
}

static void on_diverged(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d, (void)arg;
	if (!accept_reply(m->body))
		return;
	truncate_log(min(get_int(m->body, "leader_end"), end_of_epoch(get_int(m->body, "leader_epoch"))));
	fetch();
}

/* --- the leader --- */

static void propose(struct metadata);

static void answer_fetches(bool heartbeat)
{
	for (int i = 0; i < b.brokers; i++) {
		struct follower *f = &b.follower[i];
		if (!f->fetching || !(heartbeat || f->fetch.end < log_end() || f->high_watermark < b.high_watermark))
			continue;
		struct dlab_text *body = body_at("records", f->fetch);
		dlab_put(body, "entries", batch_from(f->fetch.end));
		dlab_send(b.d, name_of(i), body);
		f->fetching = false;
	}
}

/* A proposal may already have succeeded, so a joining follower counts immediately (KIP-497). */
static void advance_high_watermark(void)
{
	uint64_t replicas = b.metadata.isr | b.proposed_isr;
	int64_t end = log_end();
	for (int i = 0; i < b.brokers; i++)
		if (i != b.me && (replicas & bit(i)))
			end = min(end, b.follower[i].end);
	if (__builtin_popcountll(replicas) >= min(MIN_ISR, b.brokers))
		commit(end);
	answer_fetches(false);
}

/* A new leader's high watermark may lag, so everything from before its epoch might be committed. */
static bool is_in_sync(int broker)
{
	const struct follower *f = &b.follower[broker];
	bool has_caught_up = f->end >= max(b.high_watermark, b.epoch_start);
	return dlab_now(b.d) - f->progress_at <= SILENCE_MS && ((b.metadata.isr & bit(broker)) || has_caught_up);
}

static void review_isr(bool retry)
{
	uint64_t isr = bit(b.me);
	for (int i = 0; i < b.brokers; i++)
		isr |= i != b.me && is_in_sync(i) ? bit(i) : 0;
	if (b.proposed_isr ? !retry : isr == b.metadata.isr)
		return;
	b.proposed_isr = b.proposed_isr ? b.proposed_isr : isr;
	propose((struct metadata){ .epoch = b.metadata.epoch, .leader = b.me, .isr = b.proposed_isr });
}

static void on_fetch(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct position at = position_in(m->body);
	(void)arg;
	if (!b.leading || at.epoch != b.metadata.epoch)
		return;
	if (at.end > log_end() || epoch_before(at.end) != at.last_epoch) {
		struct dlab_text *body = body_at("diverged", at);
		dlab_put_int(body, "leader_end", end_of_epoch(at.last_epoch));
		dlab_put_int(body, "leader_epoch", epoch_before(end_of_epoch(at.last_epoch)));
		dlab_send(d, m->src, body);
		return;
	}
	struct follower *f = &b.follower[broker_named(m->src)];
	if (at.end > f->end || at.end == log_end()) {
		f->end = at.end;
		f->progress_at = dlab_now(d);
	}
	f->fetching = true;
	f->fetch = at;
	f->high_watermark = get_int(m->body, "high_watermark");
	advance_high_watermark();
	review_isr(false);
}

static void append_request(const char *id, struct dlab_json request)
{
	if (find(&b.ids, id)->number == 1)
		return;
	struct dlab_text *entry = dlab_object(b.d), *entries = dlab_array(b.d);
	dlab_put_int(entry, "epoch", b.metadata.epoch);
	dlab_put_string(entry, "id", id);
	dlab_put_int(entry, "time", dlab_wall(b.d));
	dlab_put(entry, "request", request);
	dlab_put(entries, NULL, dlab_as_json(entry));
	append_entries(dlab_as_json(entries));
	advance_high_watermark();
}

static void on_forward(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d, (void)arg;
	if (b.leading)
		append_request(get_text(m->body, "id"), dlab_get(m->body, "request"));
}

/* --- clients --- */

static void submit(const struct waiting *w)
{
	struct dlab_text *body = dlab_body(b.d, "forward");
	dlab_put_string(body, "id", w->id);
	dlab_put(body, "request", w->request);
	if (b.leading)
		append_request(w->id, w->request);
	else if (follows_another())
		dlab_send(b.d, name_of(b.metadata.leader), body);
}

/* Submitting a request can answer others, which shortens the list. */
static void resubmit(void)
{
	for (size_t i = b.waiting.n; i-- > 0;)
		if (i < b.waiting.n && b.waiting.item[i].deadline <= dlab_now(b.d))
			stop_waiting(i);
		else if (i < b.waiting.n)
			submit(&b.waiting.item[i]);
}

static bool has_offsets(struct dlab_json body)
{
	struct dlab_json offsets = dlab_get(body, "offsets");
	for (struct dlab_json key = { 0 }, offset = { 0 }; dlab_next_member(offsets, &key, &offset);)
		if (dlab_int(offset, -1) < 0)
			return false;
	return dlab_kind(offsets) == '{';
}

static bool has_keys(struct dlab_json body)
{
	struct dlab_json keys = dlab_get(body, "keys");
	for (struct dlab_json key = { 0 }; dlab_next(keys, &key);)
		if (dlab_kind(key) != '"')
			return false;
	return dlab_kind(keys) == '[';
}

static bool is_valid(const char *type, struct dlab_json body)
{
	if (strcmp(type, "send") == 0) {
		bool has_producer = dlab_get(body, "producer").n || dlab_get(body, "seq").n;
		return get_text(body, "key") && dlab_get(body, "msg").n &&
			(!has_producer || (get_text(body, "producer") && get_int(body, "seq") >= 0));
	}
	if (strcmp(type, "list_committed_offsets") == 0)
		return has_keys(body);
	if (strcmp(type, "consume") == 0)
		return get_text(body, "group") && get_text(body, "member") && has_keys(body);
	if (strcmp(type, "commit_group") == 0)
		return get_text(body, "group") && get_int(body, "generation") >= 0 && has_offsets(body);
	return has_offsets(body);
}

/* Any broker can serve a poll, because its state machine stops at the high watermark (KIP-392). */
static void answer_poll(const struct dlab_msg *m)
{
	struct dlab_text *reply = dlab_body(b.d, "poll_ok"), *msgs = dlab_object(b.d);
	for (struct dlab_json key = { 0 }, offset = { 0 }; dlab_next_member(dlab_get(m->body, "offsets"), &key, &offset);)
		put_messages(msgs, dlab_string(b.d, key), dlab_int(offset, 0));
	dlab_put(reply, "msgs", dlab_as_json(msgs));
	dlab_reply(b.d, m, reply);
}

static void on_request(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (m->msg_id < 0 || !is_valid(m->type, m->body)) {
		dlab_reply_error(d, m, 12, "a field is missing or has the wrong type");
	} else if (strcmp(m->type, "poll") == 0) {
		answer_poll(m);
	} else {
		struct waiting w = { copy_text(dlab_format(d, "%s/%lld", m->src, (long long)m->msg_id)), copy_text(m->src),
			m->msg_id, dlab_now(d) + REQUEST_MS, copy_json(m->body) };
		DLAB_LIST_ADD(&b.waiting, w);
		submit(&w);
	}
}

/* --- metadata --- */

static struct dlab_json write_metadata(struct metadata m)
{
	struct dlab_text *value = dlab_object(b.d), *isr = dlab_array(b.d);
	for (int i = 0; i < b.brokers; i++)
		if (m.isr & bit(i))
			dlab_put_string(isr, NULL, name_of(i));
	dlab_put_int(value, "version", m.version);
	dlab_put_int(value, "epoch", m.epoch);
	dlab_put_string(value, "leader", name_of(m.leader));
	dlab_put(value, "isr", dlab_as_json(isr));
	return dlab_as_json(value);
}

static void show_metadata(void)
{
	struct dlab_text *state = dlab_body(b.d, "state");
	const char *isr = "";
	for (int i = 0; i < b.brokers; i++)
		if (b.metadata.isr & bit(i))
			isr = dlab_format(b.d, "%s%s%s", isr, *isr ? "," : "", name_of(i));
	dlab_put_string(state, "role", b.leading ? "leader" : "follower");
	dlab_put_int(state, "term", b.metadata.epoch);
	dlab_state(b.d, state);
	dlab_show(b.d, "partition", (struct dlab_cell){ .name = "isr", .text = isr, .tone = b.metadata.epoch });
}

static bool should_claim(void)
{
	bool leader_is_gone = b.metadata.leader == b.me || dlab_now(b.d) - b.heard_at > SILENCE_MS;
	return leader_is_gone && (b.metadata.isr & bit(b.me));
}

static void claim_leadership(void)
{
	b.claimed_epoch = b.metadata.epoch + 1;
	propose((struct metadata){ .epoch = b.claimed_epoch, .leader = b.me,
		.isr = (b.metadata.isr & ~bit(b.metadata.leader)) | bit(b.me) });
}

/* A restarted leader has forgotten its ISR proposals, so it leads only in an epoch that it has just claimed. */
static void begin_epoch(void)
{
	b.heard_at = dlab_now(b.d);
	b.leading = b.metadata.leader == b.me && b.metadata.epoch == b.claimed_epoch;
	if (b.leading) {
		b.epoch_start = log_end();
		for (int i = 0; i < b.brokers; i++) {
			b.follower[i] = (struct follower){ .end = -1, .progress_at = dlab_now(b.d) };
			if (i != b.me)
				dlab_send(b.d, name_of(i), dlab_body(b.d, "metadata_changed"));
		}
	} else if (should_claim()) {
		claim_leadership();
	} else {
		fetch();
	}
	resubmit();
}

static void adopt(struct metadata m)
{
	struct metadata old = b.metadata;
	if (m.version <= old.version)
		return;
	b.metadata = m;
	b.proposed_isr = 0;
	if (m.epoch != old.epoch || old.leader < 0)
		begin_epoch();
	if (b.leading)
		advance_high_watermark();
	show_metadata();
}

static void on_metadata(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct dlab_json value = dlab_get(m->body, "value");
	(void)arg;
	if (value.n) {
		struct metadata read = { get_int(value, "version"), get_int(value, "epoch"),
			broker_named(get_text(value, "leader")), 0 };
		for (struct dlab_json name = { 0 }; dlab_next(dlab_get(value, "isr"), &name);)
			read.isr |= bit(broker_named(dlab_string(d, name)));
		adopt(read);
	} else if (get_int(m->body, "code") == 20) {
		adopt((struct metadata){ .isr = UINT64_MAX >> (BROKERS_MAX - b.brokers) });
	}
}

static void read_metadata(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct dlab_text *body = dlab_body(d, "read");
	(void)m, (void)arg;
	dlab_put_string(body, "key", "partition");
	dlab_rpc(d, "lin-kv", body, on_metadata, NULL, REQUEST_MS);
}

static void on_proposed(struct dlab *d, const struct dlab_msg *m, void *proposal)
{
	(void)d;
	if (strcmp(m->type, "cas_ok") == 0)
		adopt(*(struct metadata *)proposal);
	free(proposal);
}

/* The version makes each value unique, so a delayed copy of this request cannot succeed later. */
static void propose(struct metadata m)
{
	struct dlab_text *body = dlab_body(b.d, "cas");
	m.version = b.metadata.version + 1;
	dlab_put_string(body, "key", "partition");
	dlab_put(body, "from", write_metadata(b.metadata));
	dlab_put(body, "to", write_metadata(m));
	dlab_put_bool(body, "create_if_not_exists", true);
	dlab_rpc(b.d, "lin-kv", body, on_proposed, memcpy(zeroed(sizeof m), &m, sizeof m), REQUEST_MS);
}

static void tick(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	dlab_timer(d, "tick", TICK_MS, tick, NULL);
	read_metadata(d, m, arg);
	if (b.leading) {
		review_isr(true);
		answer_fetches(true);
	} else if (should_claim()) {
		claim_leadership();
	} else if (dlab_now(d) - b.fetched_at > TICK_MS) {
		fetch();
	}
	resubmit();
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	b.brokers = (int)dlab_node_count(d);
	b.me = broker_named(dlab_node_id(d));
	load_log();
	tick(d, m, arg);
}

int main(void)
{
	static const struct {
		const char *type;
		dlab_handler *handler;
	} on[] = {
		{ "init", on_init }, { "send", on_request }, { "poll", on_request }, { "commit_offsets", on_request },
		{ "list_committed_offsets", on_request }, { "consume", on_request }, { "commit_group", on_request },
		{ "forward", on_forward }, { "fetch", on_fetch }, { "records", on_records }, { "diverged", on_diverged },
		{ "metadata_changed", read_metadata },
	};
	b.d = dlab_new();
	for (size_t i = 0; i < sizeof on / sizeof on[0]; i++)
		dlab_on(b.d, on[i].type, on[i].handler, NULL);
	return dlab_run(b.d);
}

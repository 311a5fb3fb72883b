/* kafka_clients.c - generates the requests of Maelstrom's `kafka` workload. kafka_verdict.c checks the replies. */
#include "kafka_clients.h"

enum {
	KEYS = 10, WRITES_PER_KEY = 16,
	ASSIGNED_MAX = 3,
	ASSIGN_ONE_IN = 8, CRASH_ONE_IN = 500
};

struct consumer {
	int64_t process;                           /* 0: it must restart */
	struct kafka_entry position[ASSIGNED_MAX]; /* the next offset to poll in each assigned key */
	size_t assigned;
};

struct active_key {
	int64_t key, writes;
};

struct clients {
	struct kafka_options options;
	struct active_key *active;
	int64_t keys, messages, processes; /* how many there have been */
	struct consumer consumer[CLIENTS_MAX];
};

void kafka_begin(struct play *p, const struct kafka_options *options)
{
	struct clients *c = arena_zero(play_arena(p), sizeof *c);
	c->options = *options;
	c->options.keys = options->keys ? options->keys : KEYS;
	c->options.writes_per_key = options->writes_per_key ? options->writes_per_key : WRITES_PER_KEY;
	c->active = arena_zero(play_arena(p), (size_t)c->options.keys * sizeof *c->active);
	for (; c->keys < c->options.keys; c->keys++)
		c->active[c->keys].key = c->keys;
	play_set_data(p, c);
}

static struct clients *clients_of(struct play *p)
{
	if (!play_data(p))
		kafka_begin(p, &(struct kafka_options){ 0 });
	return play_data(p);
}

struct kafka_options *kafka_options(struct play *p)
{
	return &clients_of(p)->options;
}

/* --- requests --- */

/* Each key is half as popular as the one before it, so that clients compete for the first few. */
static struct active_key *choose_key(struct clients *c, struct rng *rng)
{
	return &c->active[__builtin_ctzll(rng_next(rng) | UINT64_C(1) << 63) % c->options.keys];
}

void kafka_new_message(struct play *p, struct op *op, struct rng *rng)
{
	struct clients *c = clients_of(p);
	struct active_key *k = choose_key(c, rng);
	k->writes++;
	op->key = k->key;
	op->value = c->options.first_value ? c->options.first_value + c->messages++ : k->writes;
	if (k->writes == c->options.writes_per_key)
		*k = (struct active_key){ .key = c->keys++ };
}

void kafka_print_last_offsets(struct buf *b, struct kafka_entries list)
{
	const char *comma = "";
	buf_char(b, '{');
	for (size_t i = 0; i < list.n; i++) {
		if (i + 1 < list.n && list.at[i + 1].key == list.at[i].key)
			continue;
		buf_printf(b, "%s\"%lld\":%lld", comma, (long long)list.at[i].key, (long long)list.at[i].offset);
		comma = ",";
	}
	buf_char(b, '}');
}

static void print_offsets_request(struct buf *body, const char *type, struct kafka_entries offsets)
{
	buf_printf(body, "{\"type\":\"%s\",\"offsets\":", type);
	kafka_print_last_offsets(body, offsets);
	buf_char(body, '}');
}

static struct kafka_entry *find_position(struct consumer *c, int64_t key)
{
	for (size_t i = 0; i < c->assigned; i++)
		if (c->position[i].key == key)
			return &c->position[i];
	return NULL;
}

/* The new assignment waits in op->data until the request succeeds. A third of its keys may be retired ones. */
static void assign(struct play *p, struct op *op, struct rng *rng, struct buf *body)
{
	struct clients *c = clients_of(p);
	struct consumer *next = op->data = arena_zero(play_arena(p), sizeof *next);
	buf_str(body, "{\"type\":\"list_committed_offsets\",\"keys\":[");
	for (int64_t n = rng_between(rng, 1, ASSIGNED_MAX); n > 0; n--) {
		int64_t key = rng_below(rng, 3) ? choose_key(c, rng)->key : (int64_t)(rng_next(rng) % (uint64_t)c->keys);
		if (find_position(next, key))
			continue;
		buf_printf(body, "%s\"%lld\"", next->assigned ? "," : "", (long long)key);
		next->position[next->assigned++].key = key;
	}
	buf_str(body, "]}");
}

/* op->extra is the process. */
void kafka_next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	struct clients *all = clients_of(p);
	struct consumer *c = &all->consumer[op->client];
	if ((!op->before && rng_below(rng, CRASH_ONE_IN) == 0) || !c->process)
		*c = (struct consumer){ .process = ++all->processes };
	op->extra = c->process;
	if (op->before) {
		print_offsets_request(body, "commit_offsets", kafka_messages(p, op->before));
	} else if (rng_below(rng, ASSIGN_ONE_IN) == 0) {
		assign(p, op, rng, body);
	} else if (rng_below(rng, 2) == 0) {
		kafka_new_message(p, op, rng);
		buf_printf(body, "{\"type\":\"send\",\"key\":\"%lld\",\"msg\":%lld}", (long long)op->key, (long long)op->value);
	} else {
		print_offsets_request(body, "poll", (struct kafka_entries){ c->position, c->assigned });
	}
}

int64_t kafka_again(struct play *p, struct op *op, void *)
{
	return strcmp(op->f, "poll") == 0 && kafka_messages(p, op).n ? 0 : -1;
}

/* --- replies --- */

static void advance(struct consumer *c, struct kafka_entries seen)
{
	for (size_t i = 0; i < seen.n; i++) {
		struct kafka_entry *at = find_position(c, seen.at[i].key);
		if (at && seen.at[i].offset >= at->offset && seen.at[i].offset < INT64_MAX)
			at->offset = seen.at[i].offset + 1;
	}
}

/* Maelstrom's clients list the committed offsets, but then start a new key at 0 anyway. */
static void take_assignment(struct play *p, struct consumer *c, const struct op *op)
{
	struct consumer next = *(const struct consumer *)op->data;
	if (kafka_options(p)->strict)
		advance(&next, kafka_offsets(p, json_get(play_answer(p, op), "offsets")));
	for (size_t i = 0; i < next.assigned; i++) {
		const struct kafka_entry *kept = find_position(c, next.position[i].key);
		if (kept)
			next.position[i] = *kept;
	}
	next.process = c->process;
	*c = next;
}

void kafka_each(struct play *p, const struct op *op)
{
	struct consumer *c = &clients_of(p)->consumer[op->client];
	if (op->status == OP_MAYBE)
		c->process = 0;
	else if (op->status == OP_OK && strcmp(op->f, "poll") == 0)
		advance(c, kafka_messages(p, op));
	else if (op->status == OP_OK && strcmp(op->f, "list_committed_offsets") == 0)
		take_assignment(p, c, op);
}

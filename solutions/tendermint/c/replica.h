/* replica.h - the parts of a replica that do not depend on the protocol: membership, signatures, and the replicated
 * sum. A value names a request: "c2-7" is msg_id 7 of client c2. */
#ifndef REPLICA_H
#define REPLICA_H

#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "dlab.h"
#include "dlab_hmac.h"

enum { MAX_NODES = 64, DIGITS = 32 };

/* A value, a hash or a signature. */
struct word { char s[DIGITS + 1]; };
#define NIL ((struct word){ "nil" })

/* Maps words to positions in an array. It is a tsearch(3) tree of entries. */
struct index { void *root; };
struct index_entry { struct word key; size_t position; };

struct request {
	struct word value, client;
	int64_t msg_id, amount;
	bool is_read, executed;
};

struct replica {
	struct dlab *d;
	int me, n, faulty, quorum;
	struct request *requests; /* oldest first */
	size_t request_count;
	size_t first_waiting;     /* all requests before it are executed */
	struct index request_index;
	int64_t waiting, executed, sum;
};

/* Returns the array with room for one more item. The capacity is the next power of two. */
static inline void *grow(void *items, size_t count, size_t size)
{
	if (count & (count - 1))
		return items;
	items = realloc(items, (count ? 2 * count : 1) * size);
	if (!items)
		abort();
	return items;
}

static inline struct word word_of(const char *text)
{
	struct word w;
	snprintf(w.s, sizeof w.s, "%.*s", DIGITS, text ? text : "");
	return w;
}

static inline bool same(struct word a, struct word b) { return strcmp(a.s, b.s) == 0; }

static inline int compare_entries(const void *a, const void *b)
{
	const struct index_entry *x = a, *y = b;
	return strcmp(x->key.s, y->key.s);
}

/* The key must be new. */
static inline void index_add(struct index *index, struct word key, size_t position)
{
	struct index_entry *entry = malloc(sizeof *entry);
	if (!entry)
		abort();
	*entry = (struct index_entry){ key, position };
	if (!tsearch(entry, &index->root, compare_entries))
		abort();
}

static inline const struct index_entry *index_find(const struct index *index, struct word key)
{
	void **found = tfind(&(struct index_entry){ .key = key }, &index->root, compare_entries);
	return found ? *found : NULL;
}

static inline struct word get_word(const struct replica *r, struct dlab_json object, const char *key)
{
	return word_of(dlab_string(r->d, dlab_get(object, key)));
}

static inline const char *node_name(const struct replica *r, int node) { return dlab_node(r->d, (size_t)node); }

/* -1 if no replica has this name. */
static inline int node_index(const struct replica *r, const char *name)
{
	for (int i = 0; i < r->n; i++)
		if (strcmp(node_name(r, i), name) == 0)
			return i;
	return -1;
}

static inline void replica_init(struct replica *r)
{
	r->n = dlab_node_count(r->d) < MAX_NODES ? (int)dlab_node_count(r->d) : MAX_NODES;
	r->me = node_index(r, dlab_node_id(r->d));
	r->faulty = (r->n - 1) / 3;
	r->quorum = 2 * r->faulty + 1;
}

/* Without keys in the config, a replica's name is its key. */
static inline struct word sign(const struct replica *r, int author, const char *text)
{
	const char *key = dlab_string(r->d, dlab_get(dlab_get(dlab_config(r->d), "keys"), node_name(r, author)));
	char hex[DLAB_HEX];
	dlab_hmac(key ? key : node_name(r, author), text, hex);
	return word_of(hex);
}

static inline void send_to_others(const struct replica *r, struct dlab_text *body)
{
	for (int i = 0; i < r->n; i++)
		if (i != r->me)
			dlab_send(r->d, node_name(r, i), body);
}

static inline struct request *find_request(const struct replica *r, struct word value)
{
	const struct index_entry *entry = index_find(&r->request_index, value);
	return entry ? &r->requests[entry->position] : NULL;
}

static inline bool is_waiting(const struct replica *r, struct word value)
{
	const struct request *request = find_request(r, value);
	return request && !request->executed;
}

static inline void accept_request(struct replica *r, const struct dlab_msg *m)
{
	struct dlab_json amount = dlab_get(m->body, "amount");
	bool is_read = strcmp(m->type, "read") == 0;
	if (!is_read && dlab_int(amount, 0) != dlab_int(amount, 1)) {
		dlab_reply_error(r->d, m, 12, "add needs an integer amount");
		return;
	}
	struct word value = word_of(dlab_format(r->d, "%s-%lld", m->src, (long long)m->msg_id));
	if (m->msg_id < 0 || find_request(r, value))
		return;
	index_add(&r->request_index, value, r->request_count);
	r->requests = grow(r->requests, r->request_count, sizeof *r->requests);
	r->requests[r->request_count++] =
		(struct request){ value, word_of(m->src), m->msg_id, is_read ? 0 : dlab_int(amount, 0), is_read, false };
	r->waiting++;
}

/* The request must be waiting. */
static inline void execute(struct replica *r, struct word value)
{
	struct request *request = find_request(r, value);
	struct dlab_text *reply = dlab_body(r->d, request->is_read ? "read_ok" : "add_ok");
	request->executed = true;
	r->waiting--;
	while (r->first_waiting < r->request_count && r->requests[r->first_waiting].executed)
		r->first_waiting++;
	r->sum = (int64_t)((uint64_t)r->sum + (uint64_t)request->amount);
	dlab_put_int(reply, "in_reply_to", request->msg_id);
	dlab_put_int(reply, "number", ++r->executed);
	dlab_put_int(reply, "sum", r->sum);
	dlab_send(r->d, request->client.s, reply);
}

#endif

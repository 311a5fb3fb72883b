#include "etcd_model.h"

#include <stdckdint.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/base64.h"

enum { MIN_TTL_S = 1, MAX_TXN_OPS = 128 };
static const int64_t MAX_TTL_S = 9000000000;
static const int64_t FIRST_LEASE_ID = 7587800000000000001; /* as in etcd, too large for a double */

/* One value of a key, or its deletion. */
struct version {
	struct slice key, value;
	int64_t create_revision, mod_revision, number, lease; /* number 0: deleted */
	const struct version *older;
};

struct lease {
	int64_t id, ttl_s, expiry_ns;
};

/* As in etcd, a transaction is validated completely before it changes anything. */
enum phase {
	APPLY,
	CHECK_FORM,      /* of both branches, regardless of the store */
	CHECK_LEASES,    /* of the chosen branch */
	CHECK_REVISIONS, /* likewise */
};

struct etcd_model {
	struct arena *arena;
	const struct version **log;    /* in revision order */
	const struct version **latest; /* of each key, in key order */
	struct lease *leases;
	size_t log_n, log_cap, keys_n, keys_cap, leases_n, leases_cap;
	int64_t revision, compacted, leases_granted, now_ns;
	struct etcd_reader in;         /* of the current request */
	bool changed;                  /* it has taken a new revision */
	enum phase phase;
};

struct etcd_model *etcd_model_new(struct arena *a)
{
	struct etcd_model *m = arena_zero(a, sizeof *m);
	m->arena = a;
	m->revision = 1;
	return m;
}

int64_t etcd_model_revision(const struct etcd_model *m)
{
	return m->revision;
}

/* --- the store --- */

static int compare_ints(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

static int compare_bytes(struct slice a, struct slice b)
{
	int order = a.n && b.n ? memcmp(a.s, b.s, a.n < b.n ? a.n : b.n) : 0;
	return order ? order : compare_ints((int64_t)a.n, (int64_t)b.n);
}

static size_t key_position(const struct etcd_model *m, struct slice key)
{
	size_t i = 0;
	while (i < m->keys_n && compare_bytes(m->latest[i]->key, key) < 0)
		i++;
	return i;
}

/* NULL if the key did not exist then. */
static const struct version *as_of(const struct version *v, int64_t revision)
{
	while (v && v->mod_revision > revision)
		v = v->older;
	return v && v->number ? v : NULL;
}

static const struct version *current(const struct etcd_model *m, struct slice key)
{
	size_t i = key_position(m, key);
	return i < m->keys_n && slice_eq(m->latest[i]->key, key) ? as_of(m->latest[i], m->revision) : NULL;
}

/* All changes of one request share a revision. */
static void store(struct etcd_model *m, struct version given)
{
	struct version *v = arena_alloc(m->arena, sizeof *v);
	size_t i = key_position(m, given.key), size = sizeof(struct version *);
	m->revision += !m->changed;
	m->changed = true;
	*v = given;
	v->mod_revision = m->revision;
	if (v->number == 1)
		v->create_revision = m->revision;
	if (i < m->keys_n && slice_eq(m->latest[i]->key, v->key)) {
		v->older = m->latest[i];
	} else {
		m->latest = arena_room(m->arena, m->latest, m->keys_n, &m->keys_cap, size);
		memmove(m->latest + i + 1, m->latest + i, (m->keys_n++ - i) * size);
	}
	m->latest[i] = v;
	ARENA_APPEND(m->arena, m->log, m->log_n, m->log_cap, v);
}

static struct lease *find_lease(const struct etcd_model *m, int64_t id)
{
	for (size_t i = 0; i < m->leases_n; i++)
		if (m->leases[i].id == id)
			return &m->leases[i];
	return NULL;
}

static void revoke_lease(struct etcd_model *m, struct lease *lease)
{
	m->changed = false;
	for (size_t i = 0; i < m->keys_n; i++)
		if (m->latest[i]->lease == lease->id)
			store(m, (struct version){ .key = m->latest[i]->key });
	*lease = m->leases[--m->leases_n];
}

int64_t etcd_model_expire(struct etcd_model *m, int64_t now_ns)
{
	while (m->leases_n > 0) {
		struct lease *first = m->leases;
		for (size_t i = 1; i < m->leases_n; i++)
			if (m->leases[i].expiry_ns < first->expiry_ns)
				first = &m->leases[i];
		if (first->expiry_ns > now_ns)
			return first->expiry_ns;
		revoke_lease(m, first);
	}
	return INT64_MAX;
}

/* --- parts of requests and responses --- */

struct key_range {
	struct slice key, end; /* end empty: one key; "\0": all keys from `key` on */
};

static struct key_range read_range(struct etcd_model *m, const json_t *request)
{
	struct key_range r = { .key = etcd_bytes(&m->in, request, "key") };
	r.end = etcd_bytes(&m->in, request, "range_end");
	return r;
}

static bool in_range(struct key_range r, struct slice key)
{
	if (r.end.n == 0)
		return slice_eq(r.key, key);
	return compare_bytes(r.key, key) <= 0 && (slice_eq(r.end, SLICE("\0")) || compare_bytes(key, r.end) < 0);
}

static void need_key(struct etcd_model *m, struct slice key)
{
	if (key.n == 0)
		etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: key is not provided");
}

static void need_lease(struct etcd_model *m, int64_t id)
{
	if (m->phase != CHECK_FORM && !find_lease(m, id))
		etcd_refuse(&m->in, GRPC_NOT_FOUND, "etcdserver: requested lease not found");
}

static void need_revision(struct etcd_model *m, int64_t revision, int64_t oldest)
{
	if (m->phase == CHECK_FORM || m->phase == CHECK_LEASES)
		return;
	if (revision > m->revision)
		etcd_refuse(&m->in, GRPC_OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");
	if (revision < oldest)
		etcd_refuse(&m->in, GRPC_OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
}

/* An empty value is the same as none. What the model lacks is harmless in a branch that does not run. */
static void refuse_field(struct etcd_model *m, const json_t *request, const char *name)
{
	const json_t *field = etcd_field(request, name);
	bool is_set = json_is_true(field) || json_is_object(field) || json_string_length(field) || json_array_size(field);
	if (is_set && m->phase != CHECK_FORM)
		etcd_refuse(&m->in, GRPC_UNIMPLEMENTED, "dlab's model of etcd does not support \"%s\" here", name);
}

static bool may_change(const struct etcd_model *m)
{
	return !m->in.code && m->phase == APPLY;
}

static json_t *kv_json(const struct version *v, bool with_value)
{
	json_t *kv = json_object();
	etcd_set_bytes(kv, "key", v->key);
	etcd_set_int(kv, "create_revision", v->create_revision);
	etcd_set_int(kv, "mod_revision", v->mod_revision);
	etcd_set_int(kv, "version", v->number);
	etcd_set_bytes(kv, "value", with_value ? v->value : SLICE_NONE);
	etcd_set_int(kv, "lease", v->lease);
	return kv;
}

/* Reads a request and fills in the response. Changes nothing once the reader has an error. */
typedef void handler(struct etcd_model *, const json_t *request, json_t *response);

static json_t *respond(struct etcd_model *m, handler *handle, const json_t *request)
{
	json_t *response = json_pack("{s:{}}", "header");
	handle(m, request, response);
	if (!json_get(response, "compact_revision"))
		etcd_set_int(json_get(response, "header"), "revision", m->revision);
	return response;
}

/* --- keys --- */

static void put(struct etcd_model *m, const json_t *request, json_t *response)
{
	struct version v = { .key = etcd_bytes(&m->in, request, "key") };
	v.value = etcd_bytes(&m->in, request, "value");
	v.lease = etcd_int(&m->in, request, "lease");
	bool with_previous = etcd_bool(&m->in, request, "prev_kv");
	bool keeps_value = etcd_bool(&m->in, request, "ignore_value");
	bool keeps_lease = etcd_bool(&m->in, request, "ignore_lease");
	need_key(m, v.key);
	if (keeps_value && v.value.n)
		etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: value is provided");
	if (keeps_lease && v.lease)
		etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: lease is provided");
	refuse_field(m, request, "ignore_value");
	refuse_field(m, request, "ignore_lease");
	if (v.lease)
		need_lease(m, v.lease);
	if (!may_change(m))
		return;
	const struct version *old = current(m, v.key);
	v.create_revision = old ? old->create_revision : 0;
	v.number = old ? old->number + 1 : 1;
	store(m, v);
	if (old && with_previous)
		json_object_set_new(response, "prev_kv", kv_json(old, true));
}

static void delete_range(struct etcd_model *m, const json_t *request, json_t *response)
{
	struct key_range range = read_range(m, request);
	bool with_previous = etcd_bool(&m->in, request, "prev_kv");
	int64_t deleted = 0;
	need_key(m, range.key);
	for (size_t i = 0; may_change(m) && i < m->keys_n; i++) {
		const struct version *old = m->latest[i];
		if (!old->number || !in_range(range, old->key))
			continue;
		store(m, (struct version){ .key = old->key });
		etcd_set_int(response, "deleted", ++deleted);
		if (with_previous)
			etcd_append(response, "prev_kvs", kv_json(old, true));
	}
}

enum target { KEY, VERSION, CREATE, MOD, VALUE, LEASE };

static int compare_by(enum target target, const struct version *a, const struct version *b)
{
	switch (target) {
	case KEY: return compare_bytes(a->key, b->key);
	case VERSION: return compare_ints(a->number, b->number);
	case CREATE: return compare_ints(a->create_revision, b->create_revision);
	case MOD: return compare_ints(a->mod_revision, b->mod_revision);
	case VALUE: return compare_bytes(a->value, b->value);
	default: return compare_ints(a->lease, b->lease);
	}
}

struct bounds {
	int64_t least, most; /* 0: none */
};

static struct bounds read_bounds(struct etcd_model *m, const json_t *request, const char *least, const char *most)
{
	struct bounds b = { .least = etcd_int(&m->in, request, least) };
	b.most = etcd_int(&m->in, request, most);
	return b;
}

static bool in_bounds(struct bounds b, int64_t revision)
{
	return revision >= b.least && (b.most == 0 || revision <= b.most);
}

static void range(struct etcd_model *m, const json_t *request, json_t *response)
{
	static const char *const orders[] = { "NONE", "ASCEND", "DESCEND", NULL };
	static const char *const targets[] = { "KEY", "VERSION", "CREATE", "MOD", "VALUE", NULL };
	struct key_range keys = read_range(m, request);
	struct bounds created = read_bounds(m, request, "min_create_revision", "max_create_revision");
	struct bounds modified = read_bounds(m, request, "min_mod_revision", "max_mod_revision");
	int64_t revision = etcd_int(&m->in, request, "revision"), limit = etcd_int(&m->in, request, "limit"), count = 0;
	int direction = etcd_enum(&m->in, request, "sort_order", orders) == 2 ? -1 : 1;
	enum target target = (enum target)etcd_enum(&m->in, request, "sort_target", targets);
	bool keys_only = etcd_bool(&m->in, request, "keys_only"), count_only = etcd_bool(&m->in, request, "count_only");
	etcd_bool(&m->in, request, "serializable");
	revision = revision > 0 ? revision : m->revision;
	need_key(m, keys.key);
	need_revision(m, revision, m->compacted);
	if (m->phase != APPLY)
		return;
	const struct version **found = xcalloc(m->keys_n + 1, sizeof(struct version *));
	size_t n = 0;
	for (size_t i = 0; i < m->keys_n; i++) {
		const struct version *v = in_range(keys, m->latest[i]->key) ? as_of(m->latest[i], revision) : NULL;
		count += v != NULL;
		if (!v || count_only || !in_bounds(created, v->create_revision) || !in_bounds(modified, v->mod_revision))
			continue;
		size_t at = n++;
		for (; at > 0 && direction * compare_by(target, found[at - 1], v) > 0; at--)
			found[at] = found[at - 1];
		found[at] = v;
	}
	for (size_t i = 0; i < n && (limit <= 0 || (int64_t)i < limit); i++)
		etcd_append(response, "kvs", kv_json(found[i], !keys_only));
	etcd_set_bool(response, "more", limit > 0 && (int64_t)n > limit);
	etcd_set_int(response, "count", count);
	free(found);
}

static void compact(struct etcd_model *m, const json_t *request, json_t *)
{
	int64_t revision = etcd_int(&m->in, request, "revision");
	etcd_bool(&m->in, request, "physical");
	need_revision(m, revision, m->compacted ? m->compacted + 1 : 0);
	if (may_change(m))
		m->compacted = revision;
}

/* --- transactions --- */

/* A missing key compares as zeros, but never matches a comparison of values. */
static bool holds(struct etcd_model *m, const json_t *comparison)
{
	static const char *const results[] = { "EQUAL", "GREATER", "LESS", "NOT_EQUAL", NULL };
	static const char *const targets[] = { "VERSION", "CREATE", "MOD", "VALUE", "LEASE", NULL };
	static const char *const operands[] = { "version", "create_revision", "mod_revision", "value", "lease", NULL };
	static const struct version missing;
	etcd_oneof(&m->in, comparison, operands);
	struct version given = { .key = read_range(m, comparison).key };
	given.value = etcd_bytes(&m->in, comparison, "value");
	given.number = etcd_int(&m->in, comparison, "version");
	given.create_revision = etcd_int(&m->in, comparison, "create_revision");
	given.mod_revision = etcd_int(&m->in, comparison, "mod_revision");
	given.lease = etcd_int(&m->in, comparison, "lease");
	enum target target = (enum target)(VERSION + etcd_enum(&m->in, comparison, "target", targets));
	int result = etcd_enum(&m->in, comparison, "result", results);
	refuse_field(m, comparison, "range_end");
	need_key(m, given.key);
	const struct version *v = current(m, given.key);
	int order = compare_by(target, v ? v : &missing, &given);
	const bool outcomes[] = { order == 0, order > 0, order < 0, order != 0 };
	return (v || target != VALUE) && outcomes[result];
}

static json_t *read_list(struct etcd_model *m, const json_t *request, const char *name)
{
	json_t *list = etcd_field(request, name);
	if (list && !json_is_array(list))
		etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "\"%s\" is not a list", name);
	if (json_array_size(list) > MAX_TXN_OPS)
		etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: too many operations in txn request");
	return m->in.code ? NULL : list;
}

/* A branch may not put a key that it also puts or deletes elsewhere. etcd's check overlooks a range without an end. */
static void need_distinct_writes(struct etcd_model *m, const json_t *branch)
{
	for (size_t i = 0; i < json_array_size(branch); i++) {
		const json_t *write = etcd_field(json_array_get(branch, i), "request_put");
		struct slice key = etcd_bytes(&m->in, write, "key");
		for (size_t k = 0; write && k < json_array_size(branch); k++) {
			const json_t *op = json_array_get(branch, k), *other = etcd_field(op, "request_put");
			other = other ? other : etcd_field(op, "request_delete_range");
			struct key_range keys = read_range(m, other);
			if (k != i && other && !slice_eq(keys.end, SLICE("\0")) && in_range(keys, key))
				etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request");
		}
	}
}

static json_t *run_operation(struct etcd_model *m, const json_t *op)
{
	static const struct {
		const char *request, *response;
		handler *handle;
	} kinds[] = {
		{ "request_range", "response_range", range }, { "request_put", "response_put", put },
		{ "request_delete_range", "response_delete_range", delete_range },
	};
	refuse_field(m, op, "request_txn");
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (etcd_message(&m->in, op, kinds[i].request))
			return json_pack("{s:o}", kinds[i].response, respond(m, kinds[i].handle, etcd_field(op, kinds[i].request)));
	etcd_refuse(&m->in, GRPC_INVALID_ARGUMENT, "etcdserver: key not found");
	return json_object();
}

static bool all_hold(struct etcd_model *m, const json_t *comparisons)
{
	bool all = true;
	for (size_t i = 0; i < json_array_size(comparisons); i++)
		all &= holds(m, json_array_get(comparisons, i));
	return all;
}

static void check_txn_form(struct etcd_model *m, const json_t *request);

static void check_branch(struct etcd_model *m, const json_t *branch, enum phase phase)
{
	static const char *const requests[] = { "request_range", "request_put", "request_delete_range", "request_txn",
		NULL };
	for (size_t i = 0; i < json_array_size(branch); i++) {
		const json_t *op = json_array_get(branch, i), *nested = etcd_message(&m->in, op, "request_txn");
		etcd_oneof(&m->in, op, requests);
		m->phase = phase;
		if (nested && phase == CHECK_FORM)
			check_txn_form(m, nested);
		else
			json_decref(run_operation(m, op));
	}
	m->phase = APPLY;
}

static void check_txn_form(struct etcd_model *m, const json_t *request)
{
	const json_t *comparisons = read_list(m, request, "compare"), *success = read_list(m, request, "success");
	const json_t *failure = read_list(m, request, "failure");
	m->phase = CHECK_FORM;
	all_hold(m, comparisons);
	check_branch(m, success, CHECK_FORM);
	check_branch(m, failure, CHECK_FORM);
	need_distinct_writes(m, success);
	need_distinct_writes(m, failure);
}

static void txn(struct etcd_model *m, const json_t *request, json_t *response)
{
	check_txn_form(m, request);
	bool succeeded = all_hold(m, read_list(m, request, "compare"));
	const json_t *branch = read_list(m, request, succeeded ? "success" : "failure");
	check_branch(m, branch, CHECK_LEASES);
	check_branch(m, branch, CHECK_REVISIONS);
	etcd_set_bool(response, "succeeded", succeeded);
	for (size_t i = 0; may_change(m) && i < json_array_size(branch); i++)
		etcd_append(response, "responses", run_operation(m, json_array_get(branch, i)));
}

/* --- leases --- */

static void renew(const struct etcd_model *m, struct lease *lease, json_t *response)
{
	if (ckd_add(&lease->expiry_ns, m->now_ns, lease->ttl_s * NS_PER_S))
		lease->expiry_ns = INT64_MAX;
	etcd_set_int(response, "TTL", lease->ttl_s);
}

static void lease_grant(struct etcd_model *m, const json_t *request, json_t *response)
{
	int64_t id = etcd_int(&m->in, request, "ID"), ttl_s = etcd_int(&m->in, request, "TTL");
	if (ttl_s > MAX_TTL_S)
		etcd_refuse(&m->in, GRPC_OUT_OF_RANGE, "etcdserver: too large lease TTL");
	if (find_lease(m, id))
		etcd_refuse(&m->in, GRPC_FAILED_PRECONDITION, "etcdserver: lease already exists");
	if (!may_change(m))
		return;
	while (id == 0 || find_lease(m, id))
		id = FIRST_LEASE_ID + m->leases_granted++;
	m->leases = arena_room(m->arena, m->leases, m->leases_n, &m->leases_cap, sizeof *m->leases);
	m->leases[m->leases_n] = (struct lease){ .id = id, .ttl_s = ttl_s < MIN_TTL_S ? MIN_TTL_S : ttl_s };
	etcd_set_int(response, "ID", id);
	renew(m, &m->leases[m->leases_n++], response);
}

/* An expired lease is no error: the response has no TTL. */
static void lease_keepalive(struct etcd_model *m, const json_t *request, json_t *response)
{
	int64_t id = etcd_int(&m->in, request, "ID");
	struct lease *lease = find_lease(m, id);
	etcd_set_int(response, "ID", id);
	if (lease)
		renew(m, lease, response);
}

static void lease_revoke(struct etcd_model *m, const json_t *request, json_t *)
{
	int64_t id = etcd_int(&m->in, request, "ID");
	need_lease(m, id);
	if (may_change(m))
		revoke_lease(m, find_lease(m, id));
}

static void lease_time_to_live(struct etcd_model *m, const json_t *request, json_t *response)
{
	int64_t id = etcd_int(&m->in, request, "ID");
	bool with_keys = etcd_bool(&m->in, request, "keys");
	const struct lease *lease = find_lease(m, id);
	etcd_set_int(response, "ID", id);
	etcd_set_int(response, "TTL", lease ? (lease->expiry_ns - m->now_ns - 1) / NS_PER_S : -1);
	etcd_set_int(response, "grantedTTL", lease ? lease->ttl_s : 0);
	for (size_t i = 0; lease && with_keys && i < m->keys_n; i++)
		if (m->latest[i]->lease == id)
			etcd_append(response, "keys", json_string(base64_encode(m->arena, m->latest[i]->key)));
}

/* --- watches --- */

static json_t *event_json(const struct etcd_model *m, const struct version *v, bool with_previous)
{
	json_t *event = v->number ? json_object() : json_pack("{s:s}", "type", "DELETE");
	json_object_set_new(event, "kv", kv_json(v, true));
	if (with_previous && v->older && v->older->number && v->mod_revision > m->compacted)
		json_object_set_new(event, "prev_kv", kv_json(v->older, true));
	return event;
}

static void reject_watch(json_t *response, const char *reason)
{
	etcd_set_int(response, "watch_id", -1);
	etcd_set_bool(response, "created", true);
	etcd_set_bool(response, "canceled", true);
	json_object_set_new(response, "cancel_reason", json_string(reason));
}

static void watch(struct etcd_model *m, const json_t *stream_request, json_t *response)
{
	const json_t *request = etcd_message(&m->in, stream_request, "create_request");
	struct key_range keys = read_range(m, request);
	int64_t start = etcd_int(&m->in, request, "start_revision");
	bool with_previous = etcd_bool(&m->in, request, "prev_kv");
	etcd_bool(&m->in, request, "progress_notify");
	etcd_bool(&m->in, request, "fragment");
	read_list(m, request, "filters");
	refuse_field(m, request, "filters");
	etcd_set_int(response, "watch_id", etcd_int(&m->in, request, "watch_id"));
	start = start ? start : m->revision + 1;
	if (start < 0) {
		reject_watch(response, "etcdserver: mvcc: required revision has been compacted");
	} else if (keys.end.n > 0 && !in_range(keys, keys.key)) {
		reject_watch(response, "mvcc: watcher range is empty");
	} else if (start < m->compacted) {
		etcd_set_bool(response, "canceled", true);
		etcd_set_int(response, "compact_revision", m->compacted);
	} else {
		size_t i = m->log_n;
		while (i > 0 && m->log[i - 1]->mod_revision >= start)
			i--;
		for (; i < m->log_n; i++)
			if (in_range(keys, m->log[i]->key))
				etcd_append(response, "events", event_json(m, m->log[i], with_previous));
		etcd_set_bool(response, "created", !json_get(response, "events"));
	}
}

/* --- requests --- */

static handler *handler_of(const char *path)
{
	static const struct {
		const char *path;
		handler *handle;
	} all[] = {
		{ "kv/put", put }, { "kv/range", range }, { "kv/deleterange", delete_range }, { "kv/txn", txn },
		{ "kv/compaction", compact }, { "lease/grant", lease_grant }, { "lease/keepalive", lease_keepalive },
		{ "lease/revoke", lease_revoke }, { "lease/timetolive", lease_time_to_live }, { "watch", watch },
	};
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		if (strcmp(path, all[i].path) == 0)
			return all[i].handle;
	return NULL;
}

bool etcd_model_serves(const char *path)
{
	return handler_of(path) != NULL;
}

json_t *etcd_model_call(struct etcd_model *m, int64_t now_ns, const char *path, const json_t *request)
{
	etcd_model_expire(m, now_ns);
	m->now_ns = now_ns;
	m->changed = false;
	m->in = (struct etcd_reader){ .arena = m->arena };
	json_t *response = respond(m, handler_of(path), request);
	if (!m->in.code)
		return response;
	json_decref(response);
	return etcd_error(m->in.code, m->in.message);
}

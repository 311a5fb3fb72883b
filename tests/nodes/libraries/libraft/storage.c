/* storage.c - the library's disk. The file "vote" has the term and the vote, and "log" has the snapshot and the
 * entries. Each request of the library is one atomic write, except the bootstrap. */
#include "node.h"

#include <limits.h>
#include <string.h>

/* --- JSON --- */

/* A command is a string, so that the grader sees it travel. A configuration is a list of bytes. */
struct dlab_json entry_encode(const struct raft_entry *entry)
{
	struct dlab_text *json = dlab_object(d);
	dlab_put_int(json, "term", (int64_t)entry->term);
	dlab_put_string(json, "command", entry->type == RAFT_COMMAND ? entry->buf.base : NULL);
	if (entry->type == RAFT_CHANGE) {
		struct dlab_text *bytes = dlab_array(d);
		for (size_t i = 0; i < entry->buf.len; i++)
			dlab_put_int(bytes, NULL, ((const unsigned char *)entry->buf.base)[i]);
		dlab_put(json, "change", dlab_as_json(bytes));
	}
	return dlab_as_json(json);
}

/* The data takes fewer bytes than the JSON. */
static struct raft_entry entry_decode(struct dlab_json json, unsigned char *data, void *batch)
{
	struct raft_entry entry = { .term = number(json, "term"), .buf.base = data, .batch = batch };
	const char *command = dlab_string(d, dlab_get(json, "command"));
	struct dlab_json change = dlab_get(json, "change");
	if (command) {
		entry.type = RAFT_COMMAND;
		entry.buf.len = strlen(command) + 1;
		memcpy(data, command, entry.buf.len);
	} else if (change.n) {
		entry.type = RAFT_CHANGE;
		for (struct dlab_json byte = { 0 }; dlab_next(change, &byte);)
			data[entry.buf.len++] = (unsigned char)dlab_int(byte, 0);
	} else {
		entry.type = RAFT_BARRIER;
		entry.buf.len = 8;
	}
	return entry;
}

struct raft_entry *entries_decode(struct dlab_json list, size_t *n)
{
	*n = 0;
	for (struct dlab_json item = { 0 }; dlab_next(list, &item);)
		++*n;
	if (!*n)
		return NULL;
	struct raft_entry *entries = raft_calloc(*n, sizeof *entries), *next = entries;
	unsigned char *batch = raft_calloc(1, list.n);
	for (struct dlab_json item = { 0 }; dlab_next(list, &item);)
		*next++ = entry_decode(item, batch + (item.s - list.s) / 8 * 8, batch); /* the library reads aligned words */
	return entries;
}

struct dlab_json snapshot_encode(const struct raft_snapshot *snapshot)
{
	struct dlab_text *json = dlab_object(d), *roles = dlab_object(d);
	for (unsigned i = 0; i < snapshot->configuration.n; i++)
		dlab_put_int(roles, snapshot->configuration.servers[i].address, snapshot->configuration.servers[i].role);
	dlab_put_int(json, "index", (int64_t)snapshot->index);
	dlab_put_int(json, "term", (int64_t)snapshot->term);
	dlab_put(json, "roles", dlab_as_json(roles));
	dlab_put_int(json, "configuration_index", (int64_t)snapshot->configuration_index);
	dlab_put_int(json, "digest", *(const int64_t *)snapshot->bufs[0].base);
	return dlab_as_json(json);
}

struct raft_snapshot *snapshot_decode(struct dlab_json json)
{
	struct raft_snapshot *snapshot = raft_malloc(sizeof *snapshot);
	int64_t *digest = raft_malloc(sizeof *digest);
	*digest = (int64_t)number(json, "digest");
	*snapshot = (struct raft_snapshot){ .index = number(json, "index"), .term = number(json, "term"),
		.configuration_index = number(json, "configuration_index"),
		.bufs = raft_malloc(sizeof *snapshot->bufs), .n_bufs = 1 };
	snapshot->bufs[0] = (struct raft_buffer){ digest, sizeof *digest };
	for (struct dlab_json key = { 0 }, role = { 0 }; dlab_next_member(dlab_get(json, "roles"), &key, &role);) {
		const char *name = dlab_string(d, key);
		raft_configuration_add(&snapshot->configuration, node_id(name), name, (int)dlab_int(role, RAFT_SPARE));
	}
	return snapshot;
}

/* --- the term and the vote --- */

static void save_vote(raft_term term, raft_id vote)
{
	struct dlab_text *json = dlab_object(d);
	dlab_put_int(json, "term", (int64_t)term);
	dlab_put_int(json, "vote", (int64_t)vote);
	dlab_save(d, "vote", dlab_as_json(json));
}

static int set_term(struct raft_io *io, raft_term term)
{
	save_vote(term, 0);
	return 0;
}

static int set_vote(struct raft_io *io, raft_id vote)
{
	save_vote(number(dlab_load(d, "vote"), "term"), vote);
	return 0;
}

/* --- the log --- */

struct log {
	struct dlab_json snapshot; /* null or missing if there is none */
	raft_index first;
	struct dlab_text *entries;
};

/* Loads only the entries from `first` up to, but not including, `end`. */
static struct log load_log(raft_index first, raft_index end)
{
	struct dlab_json file = dlab_load(d, "log"), entries = dlab_get(file, "entries");
	raft_index index = file.n ? number(file, "first") : 1;
	struct log log = { dlab_get(file, "snapshot"), index > first ? index : first, dlab_array(d) };
	for (struct dlab_json entry = { 0 }; index < end && dlab_next(entries, &entry); index++)
		if (index >= first)
			dlab_put(log.entries, NULL, entry);
	return log;
}

static void save_log(struct log log)
{
	struct dlab_text *file = dlab_object(d);
	dlab_put_int(file, "first", (int64_t)log.first);
	dlab_put(file, "snapshot", log.snapshot);
	dlab_put(file, "entries", dlab_as_json(log.entries));
	dlab_save(d, "log", dlab_as_json(file));
}

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot, raft_index *first,
	struct raft_entry **entries, size_t *n)
{
	struct dlab_json saved = dlab_load(d, "vote");
	struct log log = load_log(1, ULLONG_MAX);
	*term = number(saved, "term");
	*vote = number(saved, "vote");
	*snapshot = dlab_kind(log.snapshot) == '{' ? snapshot_decode(log.snapshot) : NULL;
	*first = log.first;
	*entries = entries_decode(dlab_as_json(log.entries), n);
	return 0;
}

static void add_entries(const struct raft_entry *entries, unsigned n)
{
	struct log log = load_log(1, ULLONG_MAX);
	for (unsigned i = 0; i < n; i++)
		dlab_put(log.entries, NULL, entry_encode(&entries[i]));
	save_log(log);
}

/* The initial configuration is entry 1 of term 1. */
static int bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
	struct raft_entry entry = { .term = 1, .type = RAFT_CHANGE };
	if (dlab_load(d, "log").n)
		return RAFT_CANTBOOTSTRAP;
	raft_configuration_encode(configuration, &entry.buf);
	save_vote(1, 0);
	add_entries(&entry, 1);
	raft_free(entry.buf.base);
	return 0;
}

static void appended(void *request)
{
	((struct raft_io_append *)request)->cb(request, 0);
}

static int append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry *entries, unsigned n,
	raft_io_append_cb done)
{
	add_entries(entries, n);
	request->cb = done;
	defer(appended, request);
	return 0;
}

static int truncate_log(struct raft_io *io, raft_index end)
{
	save_log(load_log(1, end));
	return 0;
}

static void snapshot_saved(void *request)
{
	((struct raft_io_snapshot_put *)request)->cb(request, 0);
}

/* Without trailing entries, the snapshot comes from the leader and replaces the whole log. */
static int snapshot_put(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
	const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
	struct log log = { .first = snapshot->index + 1, .entries = dlab_array(d) };
	if (trailing)
		log = load_log(log.first > trailing ? log.first - trailing : 1, ULLONG_MAX);
	log.snapshot = snapshot_encode(snapshot);
	save_log(log);
	request->cb = done;
	defer(snapshot_saved, request);
	return 0;
}

static void snapshot_loaded(void *request)
{
	((struct raft_io_snapshot_get *)request)->cb(request, snapshot_decode(load_log(1, 1).snapshot), 0);
}

static int snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request, raft_io_snapshot_get_cb done)
{
	request->cb = done;
	defer(snapshot_loaded, request);
	return 0;
}

void storage_connect(struct raft_io *io)
{
	io->load = load;
	io->bootstrap = bootstrap;
	io->set_term = set_term;
	io->set_vote = set_vote;
	io->append = append;
	io->truncate = truncate_log;
	io->snapshot_put = snapshot_put;
	io->snapshot_get = snapshot_get;
}

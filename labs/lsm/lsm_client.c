#include "lsm.h"

#include "buf_take.h"
#include "field.h"
#include "live_check.h"
#include "query.h"
#include "suspects.h"

/* The `data` of a put or a delete. */
struct write {
	const char *value;      /* NULL for a delete */
	const struct op *read;  /* the first read that only this write can explain; or NULL */
	const struct op *latest_read;
	bool is_unique;         /* no other put has this value */
};

static struct write *write_of(const struct op *op)
{
	return op->data;
}

/* --- requests --- */

static struct op *send_request(struct play *p, const char *body)
{
	if (play_test(p)->disk)
		play_for(p, 1); /* see crash_point.h */
	return play_send(p, LSM_SERVER, "%s", body);
}

static struct op *send_keyed(struct play *p, const char *type, int64_t key, const char *more)
{
	struct op *op = send_request(p, play_text(p, "{\"type\":\"%s\",\"key\":%lld%s}", type, (long long)key, more));
	op->key = key;
	return op;
}

static const struct op *as_write(struct play *p, struct op *op, const char *value)
{
	struct write *write = op->data = arena_zero(play_arena(p), sizeof *write);
	write->value = value;
	return op;
}

const struct op *lsm_send_put(struct play *p, int64_t key, size_t length)
{
	char *value = arena_zero(play_arena(p), length + 1);
	snprintf(value, length + 1, "v%zu", history_count(play_history(p)));
	for (size_t i = strlen(value); i < length; i++)
		value[i] = (char)('a' + rng_below(play_rng(p), 26));
	const struct op *op = lsm_send_value(p, key, value);
	write_of(op)->is_unique = true;
	return op;
}

/* As a JSON string, in the run's arena. */
static const char *quote(struct play *p, const char *text)
{
	struct buf b = BUF_EMPTY;
	buf_json_string(&b, slice_of(text));
	return buf_take(play_arena(p), &b).s;
}

const struct op *lsm_send_value(struct play *p, int64_t key, const char *value)
{
	return as_write(p, send_keyed(p, "put", key, play_text(p, ",\"value\":%s", quote(p, value))), value);
}

const struct op *lsm_send_delete(struct play *p, int64_t key)
{
	return as_write(p, send_keyed(p, "delete", key, ""), NULL);
}

const struct op *lsm_send_split(struct play *p, int64_t key) { return send_keyed(p, "split", key, ""); }
const struct op *lsm_send_get(struct play *p, int64_t key) { return send_keyed(p, "get", key, ""); }
const struct op *lsm_send_stats(struct play *p, int64_t key) { return send_keyed(p, "stats", key, ""); }
const struct op *lsm_send_flush(struct play *p) { return send_request(p, "{\"type\":\"flush\"}"); }

const struct op *lsm_send_compact(struct play *p, int64_t key, int64_t count)
{
	struct op *op = send_keyed(p, "compact", key, play_text(p, ",\"count\":%lld", (long long)count));
	op->extra = count;
	return op;
}

const struct op *lsm_send_scan(struct play *p, int64_t start, int64_t end)
{
	struct op *op = send_request(p, play_text(p, "{\"type\":\"scan\",\"start\":%lld,\"end\":%lld}",
		(long long)start, (long long)end));
	op->key = start;
	op->extra = end;
	return op;
}

const struct op *lsm_send_again(struct play *p, const struct op *first)
{
	if (op_is(first, "put"))
		return lsm_send_value(p, first->key, lsm_value(first));
	if (op_is(first, "scan"))
		return lsm_send_scan(p, first->key, first->extra);
	if (op_is(first, "compact"))
		return lsm_send_compact(p, first->key, first->extra);
	if (op_is(first, "delete"))
		return lsm_send_delete(p, first->key);
	return op_is(first, "flush") ? lsm_send_flush(p) : send_keyed(p, first->f, first->key, "");
}

int64_t lsm_field(const struct op *op, const char *name)
{
	return field_int_or(op->answer, name, 0);
}

const char *lsm_value(const struct op *op)
{
	return write_of(op)->value;
}

bool lsm_has_unique_value(const struct op *op)
{
	return lsm_is_write(op) && write_of(op)->is_unique;
}

/* --- what a key may hold --- */

/* A malformed request has no data. */
bool lsm_is_write(const struct op *op)
{
	return op->data && (op_is(op, "put") || op_is(op, "delete"));
}

static bool wrote(const struct op *write, const json_t *value)
{
	const char *text = lsm_value(write);
	return text ? json_is_string(value) && json_string_length(value) == strlen(text) &&
		strcmp(json_string_value(value), text) == 0 : !value;
}

static const char *say_value(struct play *p, const char *text, size_t length)
{
	if (!text)
		return "no value";
	return length > 20 ? play_text(p, "%.13s...\" (%zu bytes)", quote(p, text), length) : quote(p, text);
}

/* What happened to the server between a write and a read that missed it. */
struct interval {
	bool crashed, flushed, compacted, split;
	const struct op *interrupted; /* the last request that a crash left without a reply */
};

static struct interval interval_since(struct play *p, const struct op *write)
{
	struct interval since = { .crashed = blamed_crash(p, ANY_LANE, write->call_seq, UINT64_MAX) };
	FOR_OPS(op, p, NULL) {
		if (op->call_ns < write->call_ns || op->call_seq < write->call_seq)
			continue;
		since.flushed |= op_is(op, "flush");
		since.compacted |= op_is(op, "compact");
		since.split |= op_is(op, "split");
		if (op->status != OP_OK)
			since.interrupted = op;
		else if (op_is(op, "flush") || op_is(op, "compact"))
			since.interrupted = NULL;
	}
	/* A plain crash leaves a finished flush as it was, so nothing shows that it mattered. */
	since.crashed &= !since.flushed || since.interrupted || play_test(p)->disk;
	return since;
}

/* The last write that a power loss interrupted before this one, in the same log; or NULL. */
static const struct op *torn_before(struct play *p, const struct op *write)
{
	const struct op *torn = NULL;
	FOR_OPS(op, p, NULL) {
		if (op == write)
			break;
		if (lsm_is_write(op) && op->status != OP_OK)
			torn = op;
		else if (op->status == OP_OK && op_is(op, "flush"))
			torn = NULL;
	}
	return play_test(p)->disk ? torn : NULL;
}

static const char *hint_for(struct play *p, const struct op *write, struct interval since)
{
	if (since.interrupted && since.interrupted->call_seq && op_is(since.interrupted, "flush"))
		return hint_diagnosis(p, since.interrupted->call_seq, 0,
			"a crash interrupted a flush. Are the SSTable and then the manifest durable before the log is emptied?");
	if (since.interrupted && since.interrupted->call_seq && op_is(since.interrupted, "compact"))
		return hint_diagnosis(p, since.interrupted->call_seq, 0, "a crash interrupted a compaction. Are its output and "
			"then the manifest durable before an input is deleted?");
	if (since.split && since.compacted)
		return "do both halves of a split keep the parent's SSTables? "
			"Was a file deleted that another tablet still uses?";
	if (since.compacted && op_is(write, "delete"))
		return "what did the compaction do with this key's tombstone? Was the tombstone dropped while an older SSTable "
			"still held the key? Does the newest entry win in a merge" IF_CRASH(", and is a delete logged") "?";
	if (since.crashed && since.flushed)
		return "which file holds this write, and what does recovery do with that file? Is each SSTable synced before "
			"the manifest names it? Does recovery load the manifest, and then the log?";
	if (since.crashed && torn_before(p, write))
		return "an earlier crash interrupted a write to the same log. Does recovery cut off a torn record before it "
			"appends, even if that record is the first? If so, is the log synced before the reply?";
	if (since.crashed && play_test(p)->disk)
		return "is the log synced before the reply?";
	if (since.crashed)
		return "is each put and delete appended to the log before the reply, and replayed in order after a restart?";
	if (since.flushed)
		return "which entries for this key does n1 have after the flush, and which does a read find first?"
			IF_CRASH(" Does recovery load the manifest, and then the log?");
	return "does the memtable hold the latest put or delete of each key? A scan includes start, and excludes end";
}

/* The last put whose value has a line break, which ends a record in many formats; or NULL. */
static const struct op *put_with_newline(struct play *p)
{
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (lsm_is_write(op) && lsm_value(op) && strchr(lsm_value(op), '\n'))
			return op;
	}
	return NULL;
}

const char *lsm_hint(struct play *p, const char *hint)
{
	enum { MANY_PUTS = 250, MANY_FLUSHES = 60, MANY_SPLITS = 30 };
	int puts = 0, flushes = 0, splits = 0;
	FOR_OPS(op, p, NULL) {
		puts += op_is(op, "put");
		flushes += op_is(op, "flush");
		splits += op_is(op, "split");
	}
	if (play_test(p)->disk || (puts < MANY_PUTS && flushes < MANY_FLUSHES && splits < MANY_SPLITS))
		return hint;
	return play_text(p, "%s Also, after %d puts, %d flushes and %d splits, does a file, a list or a reply exceed a "
		"fixed size?", hint, puts, flushes, splits);
}

static bool is_long_with_newline(const struct op *write)
{
	const char *text = write ? lsm_value(write) : NULL;
	return text && strlen(text) == LSM_LONG && strchr(text, '\n');
}

/* The rule of a compaction or a split, if nothing else has happened since a read returned this put; otherwise 0. */
static int rule_of_rewrite(struct play *p, const struct op *write)
{
	if (!write || !lsm_value(write) || !write_of(write)->latest_read)
		return 0;
	struct interval since = interval_since(p, write_of(write)->latest_read);
	if (since.crashed || since.flushed || since.interrupted)
		return 0;
	if (since.split || (since.compacted && interval_since(p, write).split))
		return RULE_SAFE_SPLIT;
	return since.compacted ? RULE_SAFE_COMPACTION : 0;
}

static int rule_of_stale(const struct op *read, const struct op *write, struct interval since)
{
	if (since.interrupted && op_is(since.interrupted, "flush"))
		return RULE_SAFE_FLUSH;
	if (since.interrupted && op_is(since.interrupted, "compact"))
		return RULE_SAFE_COMPACTION;
	if (since.crashed)
		return RULE_DURABILITY;
	if (since.split && since.compacted)
		return RULE_SAFE_SPLIT;
	if (since.compacted && op_is(write, "delete"))
		return RULE_TOMBSTONES;
	return op_is(read, "get") ? RULE_LATEST_WRITE : RULE_SCANS;
}

static struct finding_subject key_subject(struct play *p, int64_t key, const struct op *write)
{
	return (struct finding_subject)SUBJECT("key", play_text(p, "%lld", (long long)key), write ? write->call_seq : 0);
}

static struct finding_claim claim_write_of(struct play *p, const struct op *write)
{
	const char *text = write ? lsm_value(write) : NULL;
	if (!write || write->status != OP_OK)
		return (struct finding_claim)CLAIM(write ? write->call_seq : 0,
			text ? "began to put it" : "began to delete it");
	return (struct finding_claim)CLAIM(write->return_seq,
		text ? play_text(p, "stored %s", say_value(p, text, strlen(text))) : "deleted it");
}

/* The last crash between the two requests; no claim if there is none. */
static struct finding_claim claim_crash(struct play *p, const struct op *before, const struct op *read)
{
	uint64_t crash = before ? blamed_crash(p, ANY_LANE, before->call_seq, read->return_seq) : 0;
	return (struct finding_claim)CLAIM(crash, "crashed");
}

/* A read that returned the wrong value for one key. */
struct wrong_read {
	const struct op *op;
	const char *seen;
	struct finding_claim claim;
	const struct op *source; /* the overwritten put whose value it returned; or NULL */
};

/* The last flush or compaction between the two requests; no claim if there is none. */
static struct finding_claim claim_rewrite(struct play *p, const struct op *before, const struct op *read)
{
	struct finding_claim last = CLAIM(0, NULL);
	FOR_OPS(op, p, NULL)
		if (op->status == OP_OK && op->call_seq > before->call_seq && op->return_seq < read->call_seq &&
			(op_is(op, "flush") || op_is(op, "compact")))
			last = (struct finding_claim)CLAIM(op->return_seq, op_is(op, "flush") ? "flushed" : "compacted");
	return last;
}

static struct finding_claim claim_interruption(struct play *p, const struct op *torn, const struct op *later)
{
	if (torn)
		return (struct finding_claim)CLAIM(torn->call_seq, play_text(p, "crashed during this %s", torn->f));
	return (struct finding_claim)CLAIM(later ? later->call_seq : 0, later ? play_text(p, "began a %s", later->f) : "");
}

[[noreturn]] static void fail_stale(struct play *p, struct wrong_read read, const struct op *write)
{
	struct interval since = interval_since(p, write);
	const char *text = lsm_value(write), *hint = hint_for(p, write, since);
	const struct op *torn = since.crashed && !since.flushed ? torn_before(p, write) : NULL;
	const struct op *odd = since.crashed ? put_with_newline(p) : NULL;
	int rewrite = rule_of_rewrite(p, write);
	if (rewrite && !(since.split && since.compacted))
		hint = play_text(p, "a read returned this value just before the %s. What did that do with the key's entries?",
			rewrite == RULE_SAFE_SPLIT ? "split" : "compaction");
	if (odd && odd != write)
		hint = play_text(p, "%s Also, can your file format hold the value %s of key %lld?", hint,
			say_value(p, lsm_value(odd), strlen(lsm_value(odd))), (long long)odd->key);
	if (text && !*text)
		hint = play_text(p, "can your node tell an empty value from a tombstone? Also, %s", hint);
	else if (text && !lsm_has_unique_value(write))
		hint = play_text(p, "%s Also, can your file format hold this value, and one that the key has had before?",
			hint);
	if (odd && is_long_with_newline(odd) && !play_test(p)->disk) {
		const struct op *large = is_long_with_newline(write) ? write : odd;
		hint = play_text(p, "%s %lld was given 1,500 bytes of quotes and line breaks, which escapes make several times "
			"as long. Can a record be that long? If so: %s", large->key == write->key ? "key" : "in the same log, key",
			(long long)large->key, hint_for(p, write, since));
	}
	FAIL_OPS(p, OPS(write, read.op), .kind = FINDING_SAFETY, .hint = lsm_hint(p, hint), .seen = read.seen,
		.rule = since.crashed ? "Durability: a read after a crash returns the latest write" :
			"A read returns the latest write",
		.expected = play_text(p, "%s, because the %s of key %lld was acknowledged at %s",
			say_value(p, text, text ? strlen(text) : 0), write->f, (long long)write->key,
			say_time(p, write->return_ns)),
		.lesson_rule = rewrite ? rewrite : rule_of_stale(read.op, write, since),
		.subject = key_subject(p, write->key, write),
		.claims = { claim_write_of(p, write), claim_interruption(p, torn, since.interrupted),
			claim_crash(p, since.crashed ? write : NULL, read.op),
			claim_write_of(p, read.source), claim_rewrite(p, write, read.op), read.claim });
}

[[noreturn]] static void fail_undone(struct play *p, struct wrong_read read, const struct op *write)
{
	const struct op *earlier = write_of(write)->read;
	const char *text = lsm_value(write);
	FAIL_OPS(p, OPS(write, earlier, read.op), .kind = FINDING_SAFETY, .seen = read.seen,
		.rule = "Durability: a write that a read has returned stays",
		.expected = play_text(p,
			"%s. A crash interrupted the %s of key %lld, but the %s at %s showed that it took effect",
			say_value(p, text, text ? strlen(text) : 0), write->f, (long long)write->key, earlier->f,
			say_time(p, earlier->return_ns)),
		.hint = "after a plain crash, recovery can read a record that is not durable yet. Does it always sync the log "
			"before the node serves requests, also if no record is torn?",
		.lesson_rule = RULE_STABLE_READS, .subject = key_subject(p, write->key, write),
		.claims = { claim_write_of(p, write), CLAIM(earlier->return_seq, "returned that write"),
			claim_crash(p, earlier, read.op), read.claim });
}

static const char *why_altered(struct play *p, const struct op *settled)
{
	if (settled && lsm_value(settled) && !lsm_has_unique_value(settled))
		return play_text(p, "the last put had the value %s. Does your file format keep it unchanged?",
			say_value(p, lsm_value(settled), strlen(lsm_value(settled))));
	return play_test(p)->disk ? "did recovery accept a torn record? Verify a checksum over the key and the value" :
		"does the reply pair each key with its own value, unchanged?";
}

/* `value` is NULL if the read found none. Of several writes with that value, the oldest demands the least. */
static void check_key(struct play *p, const struct op *read, int64_t key, const json_t *value)
{
	const struct op *settled = NULL; /* the last write that must have taken effect */
	const struct op *source = NULL;  /* that or a later one, with this value */
	const struct op *interrupted = NULL; /* the last write, if it has no reply */
	const struct op *overwritten = NULL;
	bool was_written = !value;
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op->key != key || op->node != read->node || !lsm_is_write(op))
			continue;
		was_written |= wrote(op, value);
		if (settled && !overwritten && value && wrote(op, value))
			overwritten = op;
		if (!settled && !interrupted && op->status != OP_OK)
			interrupted = op;
		if (!settled && wrote(op, value))
			source = op;
		if (!settled && (op->status == OP_OK || write_of(op)->read))
			settled = op;
		if (settled && source)
			break;
	}
	if (!settled && !value)
		return;
	if (source) {
		write_of(source)->read = write_of(source)->read ? write_of(source)->read : read;
		write_of(source)->latest_read = read;
		return;
	}
	const char *got = say_value(p, json_string_value(value), json_string_length(value));
	struct wrong_read wrong = { read,
		play_text(p, "%s returned %s for key %lld at %s", read->f, got, (long long)key, say_time(p, read->return_ns)),
		CLAIM_WRONG(read->return_seq, play_text(p, "returned %s", got)), overwritten };
	int rule = op_is(read, "get") ? RULE_LATEST_WRITE : RULE_SCANS;
	if (interrupted)
		rule = RULE_ATOMICITY;
	else if (rule_of_rewrite(p, settled))
		rule = rule_of_rewrite(p, settled);
	else if (claim_crash(p, settled, read).seq)
		rule = RULE_DURABILITY;
	if (!was_written)
		FAIL_OPS(p, OPS(read), .rule = "Integrity: a read returns only what a client wrote", .kind = FINDING_SAFETY,
			.expected = "no value, or the whole value of a put of that key", .seen = wrong.seen,
			.hint = why_altered(p, settled), .lesson_rule = rule, .subject = key_subject(p, key, settled),
			.claims = { claim_write_of(p, settled), claim_write_of(p, interrupted),
				claim_crash(p, interrupted ? interrupted : settled, read), wrong.claim });
	if (settled)
		(settled->status == OP_OK ? fail_stale : fail_undone)(p, wrong, settled);
}

/* --- replies --- */

[[noreturn]] static void fail_scan(struct play *p, const struct op *scan, const char *what, const char *hint)
{
	(play_fail_ops)(p, OPS(scan), (struct finding){ .rule = "A scan returns its range in order", .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s %s", play_node_name(p, scan->node), what),
		.expected = play_text(p, "ascending keys from %lld to %lld, each with one value", (long long)scan->key,
			(long long)scan->extra - 1),
		.hint = hint, .lesson_rule = RULE_SCANS, .subject = SUBJECT("request", "scan", scan->call_seq),
		.claims = { CLAIM_WRONG(scan->return_seq, what) } });
}
#define fail_scan(p, ...) fail_scan(CHECK_HERE(p), __VA_ARGS__)

static void need_range_in_order(struct play *p, const struct op *scan, const json_t *keys, const json_t *values)
{
	size_t n = json_array_size(keys);
	if (n != json_array_size(values))
		fail_scan(p, scan, play_text(p, "returned %zu keys and %zu values", n, json_array_size(values)),
			"is a deleted key left out of both lists?");
	for (size_t i = 0; i < n; i++) {
		long long key = json_integer_value(json_array_get(keys, i));
		long long previous = i ? json_integer_value(json_array_get(keys, i - 1)) : -1;
		if (key < scan->key || key >= scan->extra)
			fail_scan(p, scan, play_text(p, "returned key %lld", key), "is `start` included, and `end` excluded?");
		if (key <= previous)
			fail_scan(p, scan, play_text(p, "returned key %lld after %lld", key, previous), key == previous ?
				"does a scan keep only the newest entry of each key?" : "are the keys sorted as numbers?");
	}
}

static void check_scan(struct play *p, const struct op *scan)
{
	const json_t *keys = json_object_get(play_answer(p, scan), "keys");
	const json_t *values = json_object_get(play_answer(p, scan), "values");
	size_t n = json_array_size(keys);
	need_range_in_order(p, scan, keys, values);
	for (size_t i = 0; i < n; i++)
		check_key(p, scan, json_integer_value(json_array_get(keys, i)), json_array_get(values, i));
	FOR_OPS(op, p, NULL) {
		bool is_missing = op_is(op, "put") && op->key >= scan->key && op->key < scan->extra;
		for (size_t k = 0; is_missing && k < n; k++)
			is_missing = json_integer_value(json_array_get(keys, k)) != op->key;
		if (is_missing)
			check_key(p, scan, op->key, NULL);
	}
}

/* Each bound was requested by a split, and no acknowledged split lies between them. */
static void check_range(struct play *p, const struct op *stats)
{
	int64_t start = lsm_field(stats, "start"), end = lsm_field(stats, "end");
	int64_t narrowest_start = 0, narrowest_end = LSM_KEYS, key = stats->key;
	bool knows_start = start == 0, knows_end = end == LSM_KEYS;
	const struct op *last_split = NULL; /* of those at the tablet's bounds */
	FOR_OPS(op, p, "split") {
		knows_start |= op->key == start;
		knows_end |= op->key == end;
		if (op->status == OP_OK && op->key <= key && op->key > narrowest_start)
			narrowest_start = op->key;
		if (op->status == OP_OK && op->key > key && op->key < narrowest_end)
			narrowest_end = op->key;
		if (op->status == OP_OK && (op->key == narrowest_start || op->key == narrowest_end))
			last_split = op;
	}
	if (!knows_start || !knows_end || start < narrowest_start || start > key || end <= key || end > narrowest_end)
		FAIL_OPS(p, OPS(stats), .rule = "Tablets partition the keys at the splits", .kind = FINDING_SAFETY,
			.seen = play_text(p, "n1 reported start %lld and end %lld", (long long)start, (long long)end),
			.expected = play_text(p, "start %lld and end %lld for key %lld", (long long)narrowest_start,
				(long long)narrowest_end, (long long)key),
			.hint = claim_crash(p, last_split, stats).seq ?
				"is a split durable before the reply, also one that recovery found in the manifest?" :
				"which bounds does a split give its halves? The split key belongs to the upper half",
			.lesson_rule = claim_crash(p, last_split, stats).seq ? RULE_ATOMIC_SPLIT : RULE_SPLIT,
			.subject = SUBJECT("tablet", play_text(p, "of key %lld", (long long)key), 0),
			.claims = { CLAIM(last_split ? last_split->return_seq : 0,
				last_split ? play_text(p, "split at %lld", (long long)last_split->key) : ""),
				claim_crash(p, last_split, stats), CLAIM_WRONG(stats->return_seq,
					play_text(p, "has keys %lld to %lld", (long long)start, (long long)end)) });
}

const json_t *lsm_value_of_get(struct play *p, const struct op *get)
{
	const json_t *value = json_object_get(play_answer(p, get), "value");
	return json_is_null(value) ? NULL : value;
}

static void check_read(struct play *p, const struct op *op)
{
	if (op_is(op, "get"))
		check_key(p, op, op->key, lsm_value_of_get(p, op));
	else if (op_is(op, "scan"))
		check_scan(p, op);
}

const struct op *lsm_finish(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_answer(p, op);
	need_keys(p, op);
	check_read(p, op);
	if (op_is(op, "stats"))
		check_range(p, op);
	return op;
}

/* --- live runs, in which each node is a separate server --- */

struct servers {
	uint64_t last_write_ok[NODES_MAX];
};

void lsm_live_request(struct play *p, struct op *op)
{
	const json_t *request = play_json(p, op->request), *value = json_get(request, "value");
	const char *text = op_is(op, "put") ? json_string_value(value) : NULL;
	op->key = json_get_int(request, op_is(op, "scan") ? "start" : "key", 0);
	op->extra = json_get_int(request, "end", 0);
	if (op->key < 0 || op->key >= LSM_KEYS || op->extra > LSM_KEYS)
		live_exclude(p, op, op_is(op, "get") || op_is(op, "scan") ? NULL : "a key is outside the lesson's range");
	else if (text && (strlen(text) > LSM_LONG || strlen(text) < json_string_length(value)))
		live_exclude(p, op, "a value is longer than the lesson allows, or has a NUL character");
	else if (text || op_is(op, "delete"))
		as_write(p, op, text);
}

/* The checker takes the order of the requests for that of their effects, so it skips a read that overlaps a write. */
void lsm_live_each(struct play *p, const struct op *op)
{
	uint64_t *last_write_ok = &PLAY_STATE(p, struct servers)->last_write_ok[op->node];
	bool overlaps = op->call_seq < *last_write_ok;
	if (op->status == OP_OK && !overlaps)
		check_read(p, op);
	if (op->status != OP_OK || !lsm_is_write(op))
		return;
	*last_write_ok = op->return_seq;
	for (size_t i = overlaps ? history_count(play_history(p)) : 0; i-- > 0;) {
		const struct op *other = history_at(play_history(p), i);
		if (other != op && lsm_is_write(other) && other->node == op->node && other->key == op->key &&
			other->return_seq > op->call_seq)
			play_unknown(p, play_text(p, "two writes of key %lld have overlapped, but the lesson's client sends one "
				"request at a time", (long long)op->key));
	}
}

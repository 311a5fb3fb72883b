/* lsm_structure.c - see lsm.h. */
#include "lsm.h"

#include "phase.h"
#include "query.h"
#include "stored_data.h"

static bool entries_include_memtable(struct play *p, struct lsm_stats s)
{
	if (!play_data(p)) {
		bool *includes = arena_alloc(play_arena(p), sizeof *includes);
		*includes = s.tables == 0 && s.entries > 0 && s.entries == s.memtable;
		play_set_data(p, includes);
	}
	return *(const bool *)play_data(p);
}

struct lsm_stats lsm_stats(struct play *p, int64_t key)
{
	const struct op *op = lsm_finish(p, lsm_send_stats(p, key));
	struct lsm_stats s = { op, lsm_field(op, "start"), lsm_field(op, "end"), lsm_field(op, "memtable"),
		lsm_field(op, "tables"), lsm_field(op, "entries") };
	if (s.memtable < 0 || s.tables < 0 || s.entries < 0 || s.memtable > LSM_KEYS || s.tables > LSM_KEYS ||
		s.entries > LSM_KEYS)
		FAIL_OPS(p, OPS(op), .rule = "The tablet has the expected structure", .seen = say_answer(p, op),
			.kind = FINDING_OTHER, .expected = "counts that are not negative, and that the writes so far can explain",
			.hint = "how does `stats` count the entries and SSTables?", .lesson_rule = RULE_STATISTICS);
	s.entries -= entries_include_memtable(p, s) ? s.memtable : 0;
	return s;
}

struct change {
	const struct op *op; /* NULL for a restart */
	struct lsm_stats before, after;
	int rule; /* of the lesson, about this change */
};

static const char *say_stats(struct play *p, struct lsm_stats s)
{
	return play_text(p, "memtable %lld, tables %lld, entries %lld in [%lld, %lld)", (long long)s.memtable,
		(long long)s.tables, (long long)s.entries, (long long)s.start, (long long)s.end);
}

static void need_between(struct play *p, const struct change *c, const char *what, int64_t value, int64_t least,
	int64_t most, const char *hint)
{
	if (value >= least && value <= most)
		return;
	const char *range = least == most ? "" : play_text(p, " to %lld", (long long)most);
	FAIL_OPS(p, OPS(c->before.op, c->op ? c->op : c->before.op, c->after.op), .hint = lsm_hint(p, hint),
		.rule = "The tablet has the expected structure", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s = %lld%s after %s", what, (long long)least, range,
			c->op ? play_quote(p, c->op->request) : "the restart"),
		.seen = play_text(p, "%lld. Before: %s. After: %s", (long long)value, say_stats(p, c->before),
			say_stats(p, c->after)),
		.lesson_rule = c->rule, .subject = SUBJECT("tablet", play_text(p, "of key %lld", (long long)c->before.op->key),
			0),
		.claims = { CLAIM(c->op ? c->op->return_seq : 0, c->op ? play_text(p, "answered %s_ok", c->op->f) : ""),
			CLAIM_WRONG(c->after.op->return_seq, play_text(p, "counted %s = %lld", what, (long long)value)) });
}

static void need_equal(struct play *p, const struct change *c, const char *what, int64_t value, int64_t expected,
	const char *hint)
{
	need_between(p, c, what, value, expected, expected, hint);
}

/* The last write of the key before this one, unless a flush has certainly taken it out of the memtable. */
static const struct op *unflushed_write(struct play *p, const struct op *write)
{
	for (size_t i = history_count(play_history(p)); i-- > 0;) {
		const struct op *op = history_at(play_history(p), i);
		if (op->status == OP_OK && op_is(op, "flush"))
			break;
		if (op != write && lsm_is_write(op) && op->key == write->key)
			return op;
	}
	return NULL;
}

static bool has_crashed(struct play *p)
{
	return last_event(p, EVENT_KILL, LANE_NONE, LANE_NONE, trace_count(play_trace(p))) != 0;
}

/* A power loss may bring flushed entries back into the memtable. */
static void check_write(struct play *p, const struct change *c)
{
	static const char hint[] = "does each put and delete leave one entry for its key in the memtable, whatever the "
		"SSTables hold?";
	bool is_new = c->before.memtable == 0 || (!unflushed_write(p, c->op) && !(play_test(p)->disk && has_crashed(p)));
	need_between(p, c, "memtable", c->after.memtable, c->before.memtable + is_new, c->before.memtable + 1, hint);
	need_equal(p, c, "entries", c->after.entries, c->before.entries, hint);
}

static void check_flush(struct play *p, const struct change *c)
{
	bool has_entries = c->before.memtable > 0, is_split = c->before.end - c->before.start < LSM_KEYS;
	need_equal(p, c, "memtable", c->after.memtable, 0, "does a flush empty the memtable of every tablet?");
	need_equal(p, c, "entries", c->after.entries, c->before.entries + c->before.memtable,
		"does a flush write each entry of the memtable once, tombstones included, and keep the older SSTables?");
	need_between(p, c, "tables", c->after.tables, c->before.tables + has_entries,
		c->before.tables + (has_entries || is_split),
		"does a flush write one SSTable, and none if the memtable is empty?");
}

static int64_t count_rows(struct play *p, struct lsm_stats s)
{
	const struct op *scan = lsm_finish(p, lsm_send_scan(p, s.start, s.end));
	return (int64_t)json_array_size(json_get(play_answer(p, scan), "keys"));
}

static void check_compaction(struct play *p, const struct change *c)
{
	int64_t count = c->op->extra, older = c->before.tables > count ? c->before.tables - count : 0;
	need_equal(p, c, "memtable", c->after.memtable, c->before.memtable, "does `compact` leave the memtable alone?");
	need_between(p, c, "tables", c->after.tables, older, older + 1,
		"does `compact` replace exactly the newest `count` SSTables with one?");
	if (older) {
		need_between(p, c, "entries", c->after.entries, count == 1 ? c->before.entries : 0, c->before.entries,
			"does the merged SSTable have one entry for each key, tombstones included?");
		return;
	}
	/* Each entry of the memtable can add a row or hide one. */
	int64_t rows = count_rows(p, c->after), unknown = c->after.memtable;
	bool is_split = c->before.end - c->before.start < LSM_KEYS;
	struct change major = *c;
	major.rule = is_split ? RULE_TABLET_SCOPE : RULE_TOMBSTONES;
	need_between(p, &major, "entries", c->after.entries, rows > unknown ? rows - unknown : 0, rows + unknown,
		"does a compaction that includes the oldest SSTable drop the tombstones, and all keys of other tablets?");
}

static void check_split(struct play *p, const struct change *c)
{
	int64_t total = c->before.memtable + c->before.entries;
	if (c->op->key == c->before.start) {
		need_equal(p, c, "memtable + entries", c->after.memtable + c->after.entries, total,
			"does a split do nothing if a tablet already starts at the key?");
		return;
	}
	struct lsm_stats lower = lsm_stats(p, c->op->key - 1);
	static const char hint[] = "does `stats` count only the entries in the tablet's range?";
	need_between(p, c, "memtable of both halves", lower.memtable + c->after.memtable, 0, c->before.memtable, hint);
	need_between(p, c, "memtable + entries of both halves",
		lower.memtable + lower.entries + c->after.memtable + c->after.entries, count_rows(p, c->before), total, hint);
}

static void check_get(struct play *p, const struct op *get, struct lsm_stats s)
{
	if (s.memtable == 0 && lsm_value_of_get(p, get) && lsm_field(get, "probes") < 1)
		FAIL_OPS(p, OPS(s.op, get), .rule = "A get counts the SSTables that it searches", .kind = FINDING_OTHER,
			.seen = play_text(p, "n1 found key %lld with %lld probes", (long long)get->key,
				(long long)lsm_field(get, "probes")),
			.expected = "at least one probe, because the memtable is empty",
			.hint = "does `probes` count each SSTable whose filter let the key pass? Rows must not be cached",
			.lesson_rule = RULE_PROBES, .subject = SUBJECT("key", play_text(p, "%lld", (long long)get->key), 0),
			.claims = { CLAIM(s.op->return_seq, "has an empty memtable"),
				CLAIM_WRONG(get->return_seq, "found it without a probe") });
}

void lsm_need_effect(struct play *p, const struct op *op, struct lsm_stats before)
{
	static const struct {
		const char *type;
		void (*check)(struct play *, const struct change *);
		int rule;
	} checks[] = { { "put", check_write, RULE_STATISTICS }, { "delete", check_write, RULE_STATISTICS },
		{ "flush", check_flush, RULE_FLUSH }, { "compact", check_compaction, RULE_MERGE },
		{ "split", check_split, RULE_TABLET_SCOPE } };
	if (op_is(op, "get"))
		check_get(p, op, before);
	for (size_t i = 0; i < ARRAY_LEN(checks); i++)
		if (strcmp(op->f, checks[i].type) == 0)
			checks[i].check(p, &(struct change){ op, before, lsm_stats(p, before.op->key), checks[i].rule });
}

void lsm_need_recovered(struct play *p, struct lsm_stats before)
{
	struct change c = { NULL, before, lsm_stats(p, before.op->key), RULE_FLUSH };
	need_equal(p, &c, "memtable + entries", c.after.memtable + c.after.entries, before.memtable + before.entries,
		"does a flush empty the log? Is the manifest saved after each flush and compaction?");
}

void lsm_need_on_disk(struct play *p, const struct op *put, bool expected, const char *hint)
{
	if (!play_supports(p, EXACT_STEPS, "the search for values in the data folder"))
		return;
	struct slice value = slice_of(lsm_value(put));
	int copies = play_overwrite_stored(p, LSM_SERVER, value, value);
	if (copies >= 0 && (copies > 0) != expected)
		FAIL_OPS(p, OPS(put), .rule = "The files hold the live values, and compaction frees the others", .hint = hint,
			.expected = play_text(p, "%s file with the value \"%.*s\"", expected ? "a" : "no", LSM_SHORT,
				lsm_value(put)), .kind = FINDING_OTHER,
			.seen = play_text(p, "copies of it in the data folder at %s: %d", say_time(p, play_now(p)), copies),
			.lesson_rule = expected ? RULE_READABLE_FILES : RULE_SPACE,
			.subject = SUBJECT("key", play_text(p, "%lld", (long long)put->key), put->call_seq),
			.claims = { CLAIM(put->return_seq, "acknowledged a put"),
				CLAIM_NEVER(LSM_SERVER, expected ? "has no file with it" : "keeps it in a file") });
}

static bool is_overwritten(struct play *p, size_t index)
{
	const struct history *h = play_history(p);
	for (size_t i = index + 1; i < history_count(h); i++)
		if (lsm_is_write(history_at(h, i)) && history_at(h, i)->key == history_at(h, index)->key)
			return true;
	return false;
}

void lsm_need_space_freed(struct play *p)
{
	lsm_finish(p, lsm_send_flush(p));
	for (int64_t key = 0; key < LSM_KEYS;) {
		struct lsm_stats before = lsm_stats(p, key);
		lsm_need_effect(p, lsm_finish(p, lsm_send_compact(p, key, LSM_ALL_TABLES)), before);
		key = before.end;
	}
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		if (lsm_has_unique_value(op) && is_overwritten(p, i))
			lsm_need_on_disk(p, op, false, "every tablet has been flushed and fully compacted. Is each SSTable deleted "
				"when the last tablet stops listing it, also one from before a restart or a split?");
	}
}

/* lsm.c - a tablet server that stores its data in a log-structured merge tree (Chang et al., Bigtable, 2006).
 *
 * The server may crash or lose power at any moment. Flushes, compactions and splits happen on request, so the grader
 * can repeat one with a crash inside each of its syncs (crash_point.h). lsm_client.c checks the reads. */
#include "costs.h"
#include "crash_point.h"
#include "live_check.h"
#include "live_setup.h"
#include "lsm.h"
#include "parts/boundary_crashes.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "scene.h"
#include "storm.h"
#include "swarm.h"
#include "validation.h"

static const struct call calls[] = {
	{ "put {key:int value:text}", "put_ok {}", "stores the value durably", NULL, CALL_WRITES | CALL_FIRST },
	{ "delete {key:int}", "delete_ok {}", "removes the key durably, if it exists", NULL, CALL_WRITES },
	{ "get {key:int}", "get_ok {value?:text probes:int}", "returns the value, if any, and counts the SSTables searched",
		NULL, CALL_READS | CALL_FIRST },
	{ "scan {start:int end:int}", "scan_ok {keys:[int] values:[text]}",
		"returns the rows with start <= key < end, in order", NULL, CALL_READS },
	{ "flush {}", "flush_ok {}", "writes the memtable to an SSTable, and empties the log", NULL, CALL_WRITES },
	{ "stats {key:int}", "stats_ok {start:int end:int memtable:int tables:int entries:int}",
		"returns the range and the sizes of the key's tablet", NULL, CALL_READS },
	{ "compact {key:int count:int}", "compact_ok {}", "merges the newest SSTables of the key's tablet", NULL,
		CALL_WRITES },
	{ "split {key:int}", "split_ok {}", "splits a tablet, so that a new one starts at the key", NULL,
		CALL_WRITES | CALL_PRIVATE },
	{ 0 },
};

static const struct op *put(struct play *p, int64_t key) { return lsm_finish(p, lsm_send_put(p, key, LSM_SHORT)); }
static const struct op *get(struct play *p, int64_t key) { return lsm_finish(p, lsm_send_get(p, key)); }
static const struct op *stats(struct play *p, int64_t key) { return lsm_finish(p, lsm_send_stats(p, key)); }
static void erase(struct play *p, int64_t key) { lsm_finish(p, lsm_send_delete(p, key)); }
static void flush(struct play *p) { lsm_finish(p, lsm_send_flush(p)); }
static void compact(struct play *p, int64_t key, int64_t count) { lsm_finish(p, lsm_send_compact(p, key, count)); }
static void split(struct play *p, int64_t key) { lsm_finish(p, lsm_send_split(p, key)); }
static void scan_all(struct play *p) { lsm_finish(p, lsm_send_scan(p, 0, LSM_KEYS)); }

static void read_all(struct play *p, int64_t keys)
{
	scan_all(p);
	for (int64_t key = 0; key < keys; key++)
		get(p, key);
}

static void restart(struct play *p) { scene_restart(p, lane_bit(LSM_SERVER)); }

/* --- random requests --- */

/* Each part adds some kinds of request to those before it. */
enum request { PUT, DELETE, GET, SCAN, FLUSH, STATS, COMPACT, SPLIT, REQUESTS };

/* Values that resemble a delimiter, an escape or a tombstone. They are few, so a key also gets the same one twice. */
static const char *const unusual_values[] = { "", "", "a b", " a ", "a\nb", "a\n", "a\tb\r", "\"a\"", "a\\n\\",
	"1,a=b|c:d;", "null", "deleted", "-", "0", "%s%n", "\xc3\xa9\xe2\x82\xac" };

/* The longest value, made of characters that most formats escape. */
static const struct op *send_escaped_put(struct play *p, int64_t key, bool is_ascii)
{
	const char *unit = is_ascii ? "\"\n\\\r\"" : "\n\xc3\xa9\xc3\xa9\"\xf0\x9f\x98\x80";
	char *value = arena_zero(play_arena(p), LSM_LONG + 1);
	for (size_t i = 0; i < LSM_LONG; i++)
		value[i] = unit[i % strlen(unit)];
	return lsm_send_value(p, key, value);
}

static const struct op *send_random_put(struct play *p, int64_t key)
{
	struct rng *rng = play_rng(p);
	if (key == 1 && swarm_option(p, "long values") && swarm_option(p, "unusual values"))
		return send_escaped_put(p, key, rng_below(rng, 2)); /* only one key, so that a scan fits into a message */
	if (swarm_option(p, "empty values") && rng_below(rng, 4) == 0)
		return lsm_send_value(p, key, "");
	if (swarm_option(p, "unusual values") && rng_below(rng, 3) == 0)
		return lsm_send_value(p, key, unusual_values[rng_below(rng, ARRAY_LEN(unusual_values))]);
	if (swarm_option(p, "two values") && swarm_option(p, "equal values"))
		return lsm_send_value(p, key, rng_below(rng, 2) ? "on" : "off");
	if (swarm_option(p, "long values") && rng_below(rng, 2))
		return lsm_send_put(p, key, rng_below(rng, 2) ? LSM_LONG : (size_t)rng_between(rng, LSM_SHORT, LSM_LONG));
	return lsm_send_put(p, key, LSM_SHORT);
}

/* Some storms move the last of their keys to the end of the key space. */
static int64_t place_key(const struct play *p, int64_t index, int64_t keys)
{
	return index >= keys - 1 && swarm_option(p, "largest key") ? LSM_KEYS - keys + index : index;
}

static int64_t key_count(const struct play *p) { return swarm_range(p, "keys", 2, 12, 24); }
static int64_t random_index(struct play *p) { return rng_between(play_rng(p), 0, key_count(p) - 1); }
static int64_t key_at(const struct play *p, int64_t index) { return place_key(p, index, key_count(p)); }

static const struct op *send_for(struct play *p, enum request last, int64_t index)
{
	static const unsigned weights[REQUESTS] = { 8, 4, 4, 2, 4, 1, 3, 1 };
	struct rng *rng = play_rng(p);
	int64_t key = key_at(p, index);
	switch (swarm_operation(p, rng, weights, (int)last + 1)) {
	case PUT: return send_random_put(p, key);
	case DELETE: return lsm_send_delete(p, key);
	case GET: return lsm_send_get(p, key);
	case SCAN: return lsm_send_scan(p, key, key_at(p, rng_between(rng, index, key_count(p))));
	case FLUSH: return lsm_send_flush(p);
	case STATS: return lsm_send_stats(p, key);
	case COMPACT: return lsm_send_compact(p, key, rng_between(rng, 1, 4));
	default: return lsm_send_split(p, key);
	}
}

static const struct op *send_random(struct play *p, enum request last) { return send_for(p, last, random_index(p)); }

static void exercise(struct play *p, enum request last, int count)
{
	bool checks_structure = last >= STATS && (!play_test(p)->disk || swarm_option(p, "statistics"));
	if (checks_structure && history_count(play_history(p)) == 0)
		lsm_stats(p, put(p, 0)->key);
	for (int i = 0; i < count; i++) {
		int64_t index = random_index(p);
		struct lsm_stats before = checks_structure ? lsm_stats(p, key_at(p, index)) : (struct lsm_stats){ 0 };
		const struct op *op = lsm_finish(p, send_for(p, last, index));
		if (checks_structure)
			lsm_need_effect(p, op, before);
	}
	scan_all(p);
}

static void exercise_with_restarts(struct play *p, enum request last)
{
	for (int i = 0; i < 3; i++) {
		exercise(p, last, 40);
		struct lsm_stats before = last >= STATS ? lsm_stats(p, random_index(p)) : (struct lsm_stats){ 0 };
		restart(p);
		read_all(p, 12);
		if (before.op)
			lsm_need_recovered(p, before);
	}
}

/* Returns the key after the last one that it has written. */
static int64_t put_unusual_values_at(struct play *p, int64_t key)
{
	for (size_t i = 0; i < ARRAY_LEN(unusual_values); i++)
		lsm_finish(p, lsm_send_value(p, key++, unusual_values[i]));
	return key;
}

static void put_unusual_values(struct play *p)
{
	put_unusual_values_at(p, 0);
	lsm_finish(p, lsm_send_put(p, LSM_KEYS - 1, LSM_LONG));
}

static void put_escaped_values(struct play *p)
{
	for (int i = 0; i < 2; i++)
		lsm_finish(p, send_escaped_put(p, LSM_KEYS - 2 - i, i));
}

/* Otherwise a scan of many rows would not fit into a message. */
static void erase_escaped_values(struct play *p)
{
	for (int i = 0; i < 2; i++)
		erase(p, LSM_KEYS - 2 - i);
}

/* The keys are even, and spread over the whole range in no order. */
static int64_t scattered_key(int index) { return (index + 1) * INT64_C(123458) % LSM_KEYS; }

/* The memtable gets this many keys, and the log grows beyond 64 KiB. */
static void fill_memtable(struct play *p, int keys)
{
	enum { LONG_PUTS = 45 };
	for (int i = 0; i < keys; i++)
		lsm_finish(p, lsm_send_put(p, scattered_key(i), i < 3 ? LSM_LONG : LSM_SHORT));
	for (int i = 0; i < LONG_PUTS; i++)
		lsm_finish(p, lsm_send_put(p, scattered_key(i % 3), LSM_LONG));
}

/* --- crash points --- */

static void crash(struct play *p, enum crash_damage damage) { crash_with_damage(p, LSM_SERVER, damage); }

/* Point 0 is the instant of the request. Returns false if the reply came before the crash. */
static bool crash_during(struct play *p, const struct op *op, int point, enum crash_damage damage)
{
	bool is_open = play_to_crash_point(p, op, point);
	if (!is_open)
		lsm_finish(p, op);
	play_note(p, "crash %s %s", is_open ? play_text(p, "at point %d of", point) : "after the reply to", op->f);
	crash(p, damage);
	play_wait(p, op);
	return is_open;
}

static void verify_rows(struct play *p, int64_t)
{
	scan_all(p);
}

/* Each round starts with writes, so it also checks the previous round's recovery. */
static void sweep(struct play *p, const char *name, struct crash_sweep s)
{
	s.verify = s.verify ? s.verify : verify_rows;
	int crashes = sweep_crashes(p, &s), points = crashes / 2;
	play_measure(p, play_text(p, "crash points of %s", name), points, "", NULL);
	play_measure(p, play_text(p, "crashes during %s", name), crashes, "", NULL);
}

/* No other request uses these keys, so a later write cannot hide the loss of one. */
static void put_fresh_key(struct play *p, int64_t)
{
	enum { FIRST_FRESH_KEY = 1000 };
	put(p, FIRST_FRESH_KEY + (int64_t)history_count(play_history(p)));
}

static void sweep_boundary(struct play *p, struct crash_sweep s)
{
	s.verify = verify_rows;
	s.write = put_fresh_key;
	sweep_crashes(p, &s);
}

/* --- the shape of the tree --- */

static void need_size(struct play *p, int rule, int64_t key, const char *field, int64_t expected, const char *hint)
{
	const struct op *op = stats(p, key);
	if (lsm_field(op, field) != expected)
		FAIL_OPS(p, OPS(op), .rule = "The tablet has the expected structure", .hint = lsm_hint(p, hint),
			.kind = FINDING_OTHER, .seen = play_text(p, "n1 counted %s = %lld", field, (long long)lsm_field(op, field)),
			.expected = play_text(p, "%s = %lld in the tablet of key %lld", field, (long long)expected,
				(long long)key),
			.lesson_rule = rule, .subject = SUBJECT("tablet", play_text(p, "of key %lld", (long long)key), 0),
			.claims = { CLAIM_WRONG(op->return_seq, play_text(p, "counted %s = %lld", field,
				(long long)lsm_field(op, field))) });
}

/* --- part 1: the write-ahead log --- */

static void play_memtable(struct play *p) { exercise(p, SCAN, 100); }

static void play_replay(struct play *p)
{
	exercise_with_restarts(p, SCAN);
}

static void replay_unusual_values(struct play *p)
{
	put_unusual_values(p);
	restart(p);
	scan_all(p);
	put_escaped_values(p);
	restart(p);
	scan_all(p);
}

static void replay_long_log(struct play *p)
{
	erase_escaped_values(p);
	fill_memtable(p, 300);
	restart(p);
	scan_all(p);
}

static const struct op *begin_put(struct play *p, int64_t round)
{
	put(p, round);
	return lsm_send_put(p, round, LSM_SHORT);
}

static const struct op *begin_delete(struct play *p, int64_t round)
{
	put(p, round);
	return lsm_send_delete(p, round);
}

static void play_put_crashes(struct play *p) { sweep(p, "a put", (struct crash_sweep){ .begin = begin_put }); }
static void play_delete_crashes(struct play *p) { sweep(p, "a delete", (struct crash_sweep){ .begin = begin_delete }); }

/* A recovery that cuts off the torn record leaves the log empty again. The next phase appends to it. */
static void tear_first_record(struct play *p)
{
	for (int i = 0; i < 2; i++) {
		crash_during(p, lsm_send_put(p, 0, LSM_LONG), 1, DAMAGE_TEAR);
		play_start(p, LSM_SERVER);
		scan_all(p);
	}
}

/* A long record spans sectors, so it can also have a hole. Each round appends behind the previous round's damage. */
static void play_torn(struct play *p)
{
	for (int64_t key = 0; key < 10; key++) {
		put(p, key);
		crash_during(p, lsm_send_put(p, key, LSM_LONG), 1, DAMAGE_TEAR);
		play_start(p, LSM_SERVER);
		scan_all(p);
	}
}

/* --- part 2: SSTables --- */

static void play_tables(struct play *p)
{
	const struct op *first = put(p, 1);
	put(p, 2);
	erase(p, 3);
	lsm_stats(p, 0);
	need_size(p, RULE_STATISTICS, 0, "memtable", 3,
		"does a delete leave a tombstone in the memtable, also for an unknown key?");
	flush(p);
	flush(p);
	need_size(p, RULE_FLUSH, 0, "tables", 1, "does a flush write one SSTable, and none if the memtable is empty?");
	need_size(p, RULE_FLUSH, 0, "entries", 3, "does the SSTable hold each entry of the memtable, tombstones included?");
	lsm_need_on_disk(p, first, true, "is the SSTable a file in the data folder, with the values as plain text?");
	restart(p);
	read_all(p, 4);
	need_size(p, RULE_FLUSH, 0, "memtable", 0, "does a flush empty the memtable and the log?");
}

static void flush_at_random(struct play *p)
{
	exercise_with_restarts(p, STATS);
}

static void flush_unusual_values(struct play *p)
{
	put_unusual_values(p);
	flush(p);
	restart(p);
	read_all(p, ARRAY_LEN(unusual_values));
	put(p, 2);
	lsm_finish(p, lsm_send_value(p, 2, unusual_values[2])); /* the value that its SSTable has */
	get(p, 2);
	put_escaped_values(p);
	flush(p);
	restart(p);
	scan_all(p);
}

enum { FILTER_TABLES = 4, FILTER_ROWS = 20, FILTER_CHECKS = 400 };

static int64_t random_even_key(struct play *p) { return 2 * rng_between(play_rng(p), 0, LSM_KEYS / 2 - 1); }

/* The tables' key ranges overlap, so only a filter can tell them apart. Written keys are even, and absent ones odd. */
static void write_filtered_tables(struct play *p, int64_t keys[FILTER_TABLES * FILTER_ROWS])
{
	for (int i = 0; i < FILTER_TABLES * FILTER_ROWS; i++) {
		put(p, keys[i] = random_even_key(p));
		if (i % FILTER_ROWS == FILTER_ROWS - 1)
			flush(p);
	}
}

static void need_filters(struct play *p, int64_t tables, const char *measure, const char *hint)
{
	enum { MOST_PERCENT = 15 };
	int64_t probes = 0;
	uint64_t excess = 0;
	for (int i = 0; i < FILTER_CHECKS / tables; i++) {
		const struct op *op = get(p, random_even_key(p) + 1);
		int64_t n = lsm_field(op, "probes");
		probes += n >= 0 && n <= tables ? n : tables;
		if (!excess && 100 * probes > MOST_PERCENT * FILTER_CHECKS)
			excess = op->return_seq;
	}
	need_within_limit(p, excess, measure, 100.0 * (double)probes / FILTER_CHECKS, MOST_PERCENT, "%", hint);
}

static void play_bloom(struct play *p)
{
	int64_t keys[FILTER_TABLES * FILTER_ROWS];
	write_filtered_tables(p, keys);
	need_filters(p, FILTER_TABLES, "false positive rate before the restart",
		"does a flush build a Bloom filter, and does a get ask it first? Use 10 bits for each key");
	restart(p);
	struct lsm_stats flushed = { .op = stats(p, 0), .memtable = 0 };
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		lsm_need_effect(p, get(p, keys[i]), flushed);
	need_filters(p, FILTER_TABLES, "false positive rate",
		"does a get ask each SSTable's Bloom filter first, also after a restart? Use 10 bits for each key");
}

/* Leaves a new value, an overwritten one and a tombstone in the memtable. The keys rotate, so older layers matter. */
static void write_layer(struct play *p, int64_t n)
{
	put(p, (n + 2) % 7);
	put(p, (n + 1) % 7);
	erase(p, n % 7);
}

static const struct op *begin_flush(struct play *p, int64_t round)
{
	write_layer(p, 2 * round);
	flush(p);
	write_layer(p, 2 * round + 1);
	return lsm_send_flush(p);
}

static void play_flush_crashes(struct play *p) { sweep(p, "a flush", (struct crash_sweep){ .begin = begin_flush }); }

static const struct op *begin_only_flush(struct play *p, int64_t round)
{
	write_layer(p, round);
	return lsm_send_flush(p);
}

/* There is no manifest until one of these flushes gets far enough. */
static void play_first_flush_crashes(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .begin = begin_only_flush, .verify = verify_rows });
}

static void empty_log(struct play *p, int64_t round)
{
	put(p, round);
	flush(p);
}

static const struct op *begin_long_put(struct play *p, int64_t round) { return lsm_send_put(p, round, LSM_LONG); }

static void play_empty_log_crashes(struct play *p)
{
	sweep_boundary(p, (struct crash_sweep){ .reach = empty_log, .begin = begin_long_put });
}

/* --- part 3: compaction --- */

static void need_merged_filter(struct play *p)
{
	int64_t keys[FILTER_TABLES * FILTER_ROWS];
	write_filtered_tables(p, keys);
	compact(p, 0, LSM_ALL_TABLES);
	need_filters(p, 1, "false positive rate after a compaction",
		"does the output of a compaction get a new Bloom filter, with 10 bits for each of its keys?");
	scan_all(p);
}

/* One SSTable has over a thousand keys, and dozens of small ones hide some of them. */
static void merge_large_tree(struct play *p)
{
	enum { KEYS = 1100, TABLES = 70 };
	fill_memtable(p, KEYS);
	need_size(p, RULE_STATISTICS, 0, "memtable", KEYS,
		"does the memtable keep every entry until a flush is requested?");
	flush(p);
	compact(p, 0, LSM_ALL_TABLES);
	need_filters(p, 1, "false positive rate of a large SSTable",
		"this SSTable has over 1,000 keys. Does the size of a filter grow with them, by 10 bits for each key?");
	for (int i = 0; i < TABLES; i++) {
		put(p, scattered_key(3 + i % 7));
		erase(p, scattered_key(KEYS - 1 - i));
		flush(p);
	}
	restart(p);
	need_size(p, RULE_FLUSH, 0, "tables", TABLES + 1,
		"does the manifest list every SSTable, and does only `compact` merge them?");
	for (int i = 3; i < 10; i++) {
		get(p, scattered_key(i));
		get(p, scattered_key(KEYS - 7 * i));
	}
	compact(p, 0, TABLES);
	need_size(p, RULE_MERGE, 0, "tables", 2, "does `compact` replace exactly the newest `count` SSTables with one?");
	scan_all(p);
}

static void play_merge(struct play *p)
{
	const struct op *deleted = put(p, 0), *overwritten = put(p, 1), *live = put(p, 2);
	lsm_stats(p, 0);
	flush(p);
	erase(p, 0);
	const struct op *merged_away = put(p, 3);
	flush(p);
	put(p, 1);
	put(p, 3);
	flush(p);
	compact(p, 0, 2);
	read_all(p, 4);
	need_size(p, RULE_MERGE, 0, "tables", 2, "does `compact` replace exactly the newest `count` SSTables with one?");
	need_size(p, RULE_MERGE, 0, "entries", 6,
		"does the merged SSTable have one entry for each key, tombstones included?");
	lsm_need_on_disk(p, merged_away, false, "does a compaction delete its inputs also when an older SSTable remains?");
	compact(p, 0, 2);
	read_all(p, 4);
	need_size(p, RULE_TOMBSTONES, 0, "entries", 3,
		"does a compaction that includes the oldest SSTable drop the tombstones?");
	lsm_need_on_disk(p, live, true, "is the output a file in the data folder, with the values as plain text?");
	lsm_need_on_disk(p, deleted, false, "are the input files deleted before the reply? Did the flush empty the log?");
	lsm_need_on_disk(p, overwritten, false, "does the output keep only the newest entry of each key?");
	for (int64_t key = 1; key < 4; key++)
		erase(p, key);
	flush(p);
	compact(p, 0, LSM_ALL_TABLES); /* its result is empty */
	lsm_need_on_disk(p, live, false, "does a compaction delete its inputs also when its result is empty?");
	restart(p);
	read_all(p, 4);
}

static void compact_at_random(struct play *p)
{
	exercise_with_restarts(p, COMPACT);
	lsm_need_space_freed(p);
}

/* A scan follows each step, so that a verdict can name the one that changed a value. The first compaction keeps the
 * tombstones, and the second drops them. */
static void compact_unusual_values(struct play *p)
{
	put(p, 0);
	flush(p);
	int64_t next = put_unusual_values_at(p, 0);
	put_escaped_values(p);
	flush(p);
	put(p, next);
	flush(p);
	scan_all(p);
	compact(p, 0, 2);
	scan_all(p);
	compact(p, 0, LSM_ALL_TABLES);
	read_all(p, next);
	restart(p);
	scan_all(p);
	erase_escaped_values(p);
}

/* Three SSTables, and a write that is only in the log. */
static void build_tree(struct play *p, int64_t round)
{
	for (int i = 0; i < 3; i++) {
		write_layer(p, 3 * round + i);
		flush(p);
		if (i == 0)
			compact(p, 0, LSM_ALL_TABLES);
	}
	put(p, 7);
}

static const struct op *begin_merging(struct play *p, int64_t round)
{
	build_tree(p, round);
	return lsm_send_compact(p, 0, 2);
}

static const struct op *begin_major(struct play *p, int64_t round)
{
	build_tree(p, round);
	return lsm_send_compact(p, 0, LSM_ALL_TABLES);
}

static void play_merging_crashes(struct play *p)
{
	sweep(p, "a merging compaction", (struct crash_sweep){ .begin = begin_merging });
}

static void play_major_crashes(struct play *p)
{
	sweep(p, "a major compaction", (struct crash_sweep){ .begin = begin_major });
}

/* Every key gets a tombstone, so the compaction has no output. */
static const struct op *begin_empty_compaction(struct play *p, int64_t round)
{
	put(p, round % 7);
	flush(p);
	const json_t *keys = json_get(play_answer(p, lsm_finish(p, lsm_send_scan(p, 0, LSM_KEYS))), "keys");
	for (size_t i = 0; i < json_array_size(keys); i++)
		erase(p, json_integer_value(json_array_get(keys, i)));
	flush(p);
	return lsm_send_compact(p, 0, LSM_ALL_TABLES);
}

static void play_empty_compaction_crashes(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .begin = begin_empty_compaction, .verify = verify_rows });
}

/* --- part 4: splits --- */

/* Dozens of tablets share one SSTable, and each then gets one of its own. */
static void split_often(struct play *p)
{
	enum { TABLETS = 35 };
	for (int i = 0; i < TABLETS; i++)
		put(p, scattered_key(i));
	flush(p);
	for (int i = 0; i < TABLETS; i++) {
		split(p, scattered_key(i));
		put(p, scattered_key(i) + 1);
	}
	flush(p);
	restart(p);
	for (int i = 0; i < TABLETS; i++) {
		stats(p, scattered_key(i));
		get(p, scattered_key(i));
		put(p, scattered_key(i));
	}
	lsm_need_space_freed(p);
	scan_all(p);
}

static void play_split(struct play *p)
{
	lsm_stats(p, put(p, 0)->key);
	for (int64_t key = 0; key < 8; key++) {
		put(p, key);
		if (key % 4 == 3)
			flush(p);
	}
	put(p, 5);
	for (int i = 0; i < 2; i++) {
		struct lsm_stats before = lsm_stats(p, 3);
		lsm_need_effect(p, lsm_finish(p, lsm_send_split(p, 3)), before);
	}
	compact(p, 2, LSM_ALL_TABLES);
	need_size(p, RULE_TABLET_SCOPE, 2, "entries", 3, "does a compaction keep only the keys in its tablet's range?");
	restart(p);
	read_all(p, 8);
	flush(p);
	compact(p, 3, LSM_ALL_TABLES);
	need_size(p, RULE_TABLET_SCOPE, 3, "entries", 5, "does a compaction keep only the keys in its tablet's range?");
}

static void split_at_random(struct play *p)
{
	exercise_with_restarts(p, SPLIT);
	split(p, 0);
	split(p, LSM_KEYS - 1);
	put(p, LSM_KEYS - 1);
	lsm_need_space_freed(p);
	read_all(p, 12);
}

/* Each half gets these values both in an SSTable and in the memtable. */
static void split_unusual_values(struct play *p)
{
	enum { LOWER = 100, UPPER = 200 };
	int64_t lower = put_unusual_values_at(p, LOWER), upper = put_unusual_values_at(p, UPPER);
	flush(p);
	put_unusual_values_at(p, lower);
	put_unusual_values_at(p, upper);
	scan_all(p);
	split(p, UPPER);
	scan_all(p);
	compact(p, LOWER, LSM_ALL_TABLES);
	compact(p, UPPER, LSM_ALL_TABLES);
	scan_all(p);
	restart(p);
	scan_all(p);
}

static const struct op *begin_split(struct play *p, int64_t round)
{
	put(p, 4 * round);
	put(p, 4 * round + 2);
	flush(p);
	put(p, 4 * round + 1);
	put(p, 4 * round + 3);
	return lsm_send_split(p, 4 * round + 2);
}

static void verify_split(struct play *p, int64_t round)
{
	int64_t key = 4 * round + 2;
	scan_all(p);
	const struct op *lower = stats(p, key - 1), *upper = stats(p, key);
	if ((lsm_field(lower, "end") == key) != (lsm_field(upper, "start") == key))
		FAIL_OPS(p, OPS(lower, upper), .rule = "Atomicity: a split creates both halves or neither",
			.kind = FINDING_SAFETY,
			.expected = play_text(p, "one tablet, or two that meet at key %lld", (long long)key),
			.seen = play_text(p, "%s, but %s", say_answer(p, lower), say_answer(p, upper)),
			.hint = "are both halves saved in one write of the manifest?",
			.lesson_rule = RULE_ATOMIC_SPLIT, .subject = SUBJECT("split", play_text(p, "at key %lld", (long long)key),
				0),
			.claims = { CLAIM(lower->return_seq, play_text(p, "ends a tablet at %lld",
				(long long)lsm_field(lower, "end"))),
				CLAIM_WRONG(upper->return_seq, play_text(p, "starts one at %lld",
					(long long)lsm_field(upper, "start"))) });
	compact(p, key - round % 2, LSM_ALL_TABLES);
	scan_all(p);
}

static void play_split_crashes(struct play *p)
{
	sweep(p, "a split", (struct crash_sweep){ .begin = begin_split, .verify = verify_split });
}

/* --- part 5: everything together --- */

static void play_garbage(struct play *p)
{
	exercise(p, SPLIT, 30);
	need_rejected(p, LSM_SERVER, (const char *const[]){
		"{\"type\":\"put\",\"key\":1}", "{\"type\":\"put\",\"key\":1,\"value\":7}",
		"{\"type\":\"put\",\"value\":\"a\"}",
		"{\"type\":\"put\",\"key\":-1,\"value\":\"a\"}", "{\"type\":\"put\",\"key\":1000000,\"value\":\"a\"}",
		"{\"type\":\"delete\",\"key\":\"1\"}", "{\"type\":\"get\"}", "{\"type\":\"scan\",\"start\":0}",
		"{\"type\":\"stats\",\"key\":null}", "{\"type\":\"compact\",\"key\":1,\"count\":0}",
		"{\"type\":\"compact\",\"key\":1}", "{\"type\":\"split\",\"key\":1000000}",
		"{\"type\":\"split\",\"key\":-1}", "{\"type\":\"delete\",\"key\":-1}", "{\"type\":\"delete\",\"key\":1000000}",
		"{\"type\":\"get\",\"key\":-1}", "{\"type\":\"get\",\"key\":1000000}", "{\"type\":\"stats\",\"key\":-1}",
		"{\"type\":\"stats\",\"key\":1000000}", "{\"type\":\"compact\",\"key\":-1,\"count\":1}",
		"{\"type\":\"compact\",\"key\":1000000,\"count\":1}", "{\"type\":\"compact\",\"key\":1,\"count\":-1}",
		"{\"type\":\"put\",\"key\":1,\"value\":null}", "{\"type\":\"scan\",\"start\":\"0\",\"end\":5}", NULL });
	restart(p);
	read_all(p, 12);
}

/* A plain crash keeps the unsynced writes, so recovery can read them. Then a client does, and then the power fails. */
static void read_unsynced(struct play *p)
{
	bool is_write = rng_below(play_rng(p), 2);
	int point = is_write ? 1 : (int)rng_between(play_rng(p), 1, 5);
	crash_during(p, send_random(p, is_write ? DELETE : SPLIT), point, DAMAGE_NONE);
	play_start(p, LSM_SERVER);
	scan_all(p);
	crash(p, DAMAGE_DROP);
	play_start(p, LSM_SERVER);
	scan_all(p);
}

/* The client repeats a request that a plain crash has interrupted. The node may find nothing left to do, but its reply
 * still promises that the change is durable. */
static void retry_unsynced(struct play *p)
{
	bool splits = rng_below(play_rng(p), 2);
	const struct op *op = splits ? lsm_send_split(p, key_at(p, random_index(p))) : send_random(p, SPLIT);
	crash_during(p, op, (int)rng_between(play_rng(p), 1, lsm_is_write(op) ? 1 : 4), DAMAGE_NONE);
	play_start(p, LSM_SERVER);
	lsm_finish(p, lsm_send_again(p, op));
	crash(p, DAMAGE_DROP);
	play_start(p, LSM_SERVER);
	scan_all(p);
	stats(p, op->key);
}

static void crash_at_random(struct play *p)
{
	struct rng *rng = play_rng(p);
	for (int round = 0; round < 3; round++) {
		exercise(p, SPLIT, (int)rng_between(rng, 0, 25));
		int point = (int)rng_between(rng, 0, rng_below(rng, 2) ? 1 : rng_below(rng, 4) ? 5 : 12);
		enum crash_damage damage = (enum crash_damage)rng_below(rng, CRASH_DAMAGES);
		crash_during(p, send_random(p, SPLIT), point, damage);
		if (rng_below(rng, 4) == 0) {
			play_start(p, LSM_SERVER);
			crash(p, (enum crash_damage)rng_below(rng, CRASH_DAMAGES));
		}
		play_start(p, LSM_SERVER);
		scan_all(p);
	}
}

static bool reads_unsynced(struct play *p) { return swarm_option(p, "power loss after a read"); }
static bool retries_unsynced(struct play *p) { return !reads_unsynced(p); }

static void play_storm(struct play *p)
{
	play_phases(p, NULL);
	for (int i = 0; i < 3; i++)
		get(p, key_at(p, random_index(p)));
}

/* Scans check the recovery, so they must be answered. */
static bool may_crash(struct play *p, int node)
{
	const struct history *h = play_history(p);
	return play_is_up(p, node) && history_count(h) > 0 && strcmp(history_at(h, history_count(h) - 1)->f, "scan") != 0;
}

static void lose_power(struct play *p, int)
{
	crash(p, DAMAGE_DROP);
}

static void play_explored(struct play *p)
{
	enum { EXPLORED_REQUESTS = 60, EXPLORED_MS = 600000 };
	storm_begin(p, STORM, EXPLORED_MS, NULL);
	for (int i = 0; i < EXPLORED_REQUESTS; i++) {
		const struct op *op = send_random(p, SPLIT);
		play_wait(p, op);
		if (op->answer.n || play_is_up(p, LSM_SERVER))
			lsm_finish(p, op);
		play_for(p, 1);
		if (play_is_up(p, LSM_SERVER))
			continue;
		for (; !play_is_up(p, LSM_SERVER); play_for(p, 1))
			play_start(p, LSM_SERVER);
		scan_all(p);
	}
	storm_end(p);
	scan_all(p);
}

static const struct part wal = { .id = "wal", .title = "the memtable and the write-ahead log" },
	sstable = { .id = "sstable", .title = "SSTables and Bloom filters" },
	compaction = { .id = "compaction", .title = "merging SSTables" },
	tablet = { .id = "tablet", .title = "splitting a tablet" };

#define IN(which) .part = &(which), .nodes = 1
/* The client waits out each request that a crash has interrupted. */
#define POWER(which) IN(which), .disk = DISK_FAULTS, .limit_ms = 3600000

static const struct test explored[] = {
	{ POWER(tablet), .play = play_explored,
		.swarm = { .without = SWARM_ALL & ~SWARM_CRASH, .may_crash = may_crash, .crash = lose_power } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "wal-memtable", .title = "puts, deletes, gets and scans", .points = 5, IN(wal), .play = play_memtable },
	{ .id = "wal-replay", .title = "the log survives a crash", .points = 7, IN(wal),
		.phases = PHASES(
			{ "random", "random requests, and three plain crashes", .play = play_replay },
			{ "values", "values contain delimiters and escapes", .play = replay_unusual_values },
			{ "long", "the log grows to hundreds of records", .play = replay_long_log, .needs = EXACT_TIME }) },
	{ .id = "wal-power", .title = "the log survives a power loss", .points = 8, POWER(wal),
		.phases = PHASES(
			{ "put", "each crash point of a put", .play = play_put_crashes },
			{ "delete", "each crash point of a delete", .play = play_delete_crashes }) },
	{ .id = "wal-torn", .title = "a power loss tears the last record", .points = 10, POWER(wal),
		.phases = PHASES(
			{ "first", "the first record of an empty log is torn", .play = tear_first_record },
			{ "later", "ten records are torn, and other writes follow each", .play = play_torn }) },

	{ .id = "sstable-flush", .title = "the newest entry wins", .points = 8, IN(sstable),
		.phases = PHASES(
			{ "first", "two puts and a delete are flushed before a crash", .play = play_tables },
			{ "random", "random requests between stats, and plain crashes", .play = flush_at_random },
			{ "values", "values contain delimiters, or equal an older one", .play = flush_unusual_values }) },
	{ .id = "sstable-bloom", .title = "a get skips most SSTables", .points = 7, IN(sstable), .kind = TEST_EFFICIENCY,
		.play = play_bloom },
	{ .id = "sstable-power", .title = "power fails at each step of a flush", .points = 10, POWER(sstable),
		.phases = PHASES(
			{ "first", "each crash point of the first flush", .play = play_first_flush_crashes },
			{ "later", "each crash point of a flush above older SSTables", .play = play_flush_crashes },
			{ "empty-log", "each crash point of the first put after a flush", .play = play_empty_log_crashes }) },

	{ .id = "compaction-merge", .title = "deleted keys stay deleted", .points = 10, IN(compaction),
		.phases = PHASES(
			{ "tombstones", "a merging, a major and an empty compaction", .play = play_merge },
			{ "random", "random requests, and plain crashes", .play = compact_at_random },
			{ "values", "empty and other unusual values are compacted", .play = compact_unusual_values },
			{ "filter", "gets of absent keys follow a compaction", .play = need_merged_filter },
			{ "large", "the tree grows to 1,100 keys and 71 SSTables",
				.play = merge_large_tree, .needs = EXACT_TIME }) },
	{ .id = "compaction-power", .title = "power fails at each step of a compaction", .points = 10, POWER(compaction),
		.phases = PHASES(
			{ "merging", "each crash point of a merging compaction", .play = play_merging_crashes },
			{ "major", "each crash point of a major compaction", .play = play_major_crashes },
			{ "empty", "each crash point of a compaction without output", .play = play_empty_compaction_crashes }) },

	{ .id = "tablet-split", .title = "both halves keep their data", .points = 8, IN(tablet),
		.phases = PHASES(
			{ "halves", "a tablet splits, and each half is compacted", .play = play_split },
			{ "random", "random requests, plain crashes, and splits at the ends", .play = split_at_random },
			{ "values", "a tablet with empty and other unusual values splits", .play = split_unusual_values },
			{ "many", "35 more tablets share SSTables", .play = split_often, .needs = EXACT_TIME }) },
	{ .id = "tablet-power", .title = "power fails at each step of a split", .points = 5, POWER(tablet),
		.play = play_split_crashes },
	{ .id = "tablet-garbage", .title = "malformed requests change nothing", .points = 3, IN(tablet),
		.day.garbage = true, .play = play_garbage },
	{ STORMS, .points = 9, POWER(tablet), .swarm.without = SWARM_ALL & ~SWARM_CRASH, .swarm.explored = explored,
		.play = play_storm, .phases = PHASES(
			{ "random", "crashes during random requests, and after recovery", .play = crash_at_random },
			{ "read", "a plain crash, a scan, and then a power loss",
				.play = read_unsynced, .when = reads_unsynced },
			{ "retry", "a plain crash, a retry, and then a power loss",
				.play = retry_unsynced, .when = retries_unsynced }) },
	{ 0 },
};

static void next_of_load(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	enum { LOAD_KEYS = 32 };
	int key = (int)rng_below(rng, LOAD_KEYS), dice = (int)rng_below(rng, 10);
	if (dice < 4)
		buf_printf(body, "{\"type\":\"put\",\"key\":%d,\"value\":\"v%zu\"}", key, history_count(play_history(p)));
	else if (dice < 9)
		buf_printf(body, "{\"type\":\"%s\",\"key\":%d}", dice == 4 ? "delete" : "get", key);
	else
		buf_printf(body, "{\"type\":\"scan\",\"start\":%d,\"end\":%d}", key, LOAD_KEYS);
}

const struct lab lab_lsm = {
	.id = "lsm", .title = "a storage engine that survives power loss", .stage = 8, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "the model charges one sync however much a node writes, and nothing for reads",
		LIVE_WORKLOADS(
		{ .next = next_of_load, .day = { .clients = 1, .answer_ms = 5000 } })),
	.calls = calls,
	.picture = &lsm_picture,
	.live = LIVE_CHECKS({ "reads return the latest write, durability", .request = lsm_live_request,
		.each = lsm_live_each }),
	.rules = LESSON_RULES(RULE(6, "availability"), RULE(13, "false positive rate"),
		RULE(13, "false positive rate before the restart"), RULE(13, "false positive rate after a compaction"),
		RULE(13, "false positive rate of a large SSTable"), RULE(23, "input validation")),
};

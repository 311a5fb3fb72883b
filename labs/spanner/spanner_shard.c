#include "spanner.h"

#include "claims.h"
#include "field.h"
#include "parts/boundary_crashes.h"
#include "phase.h"
#include "query.h"
#include "stored_data.h"
#include "suspects.h"
#include "weather.h"

enum { ORACLE = 0, KEYS = 2, RECENT = 4, ROLLBACKS = 140, VERSIONS = 140, CRASH_EVERY = 15 };
enum { WRITES_MAX = SHARD_REQUESTS_MAX + 12 + ROLLBACKS + VERSIONS };

int shard_of(const struct play *p, int64_t key)
{
	return (int)(key % play_nodes(p));
}

/* --- requests --- */

#define TIMESTAMP_REQUEST "{\"type\":\"timestamp\"}"

static const char *read_request(struct play *p, int64_t key, int64_t ts)
{
	return play_text(p, "{\"type\":\"read\",\"key\":%lld,\"ts\":%lld}", (long long)key, (long long)ts);
}

static const char *list_of(struct play *p, int64_t item, int length)
{
	struct buf list = BUF_EMPTY;
	buf_char(&list, '[');
	for (int i = 0; i < length; i++)
		buf_printf(&list, "%s%lld", i ? "," : "", (long long)item);
	const char *text = play_text(p, "%s]", buf_cstr(&list));
	buf_done(&list);
	return text;
}

static const char *prewrite_request(struct play *p, int64_t key, const char *value, int64_t start_ts, int64_t primary)
{
	return play_text(p, "{\"type\":\"prewrite\",\"key\":%lld,\"value\":%s,\"start_ts\":%lld,\"primary\":%lld}",
		(long long)key, value, (long long)start_ts, (long long)primary);
}

static const char *commit_request(struct play *p, int64_t key, int64_t start_ts, int64_t commit_ts)
{
	return play_text(p, "{\"type\":\"commit\",\"key\":%lld,\"start_ts\":%lld,\"commit_ts\":%lld}", (long long)key,
		(long long)start_ts, (long long)commit_ts);
}

static const char *rollback_request(struct play *p, int64_t key, int64_t start_ts)
{
	return play_text(p, "{\"type\":\"rollback\",\"key\":%lld,\"start_ts\":%lld}", (long long)key, (long long)start_ts);
}

static const struct op *ask(struct play *p, int node, const char *request)
{
	const struct op *op = play_ask(p, node, "%s", request);
	need_answer(p, op);
	need_keys(p, op);
	return op;
}

static const json_t *field(struct play *p, const struct op *op, const char *name)
{
	return json_object_get(play_answer(p, op), name);
}

int64_t shard_timestamp(struct play *p)
{
	return json_integer_value(field(p, ask(p, ORACLE, TIMESTAMP_REQUEST), "ts"));
}

const json_t *shard_read(struct play *p, int64_t key, int64_t ts)
{
	return play_answer(p, ask(p, shard_of(p, key), read_request(p, key, ts)));
}

bool shard_shows_lock(const json_t *reply)
{
	const json_t *lock = json_object_get(reply, "lock");
	return lock && !json_is_null(lock) && !(json_is_integer(lock) && json_integer_value(lock) == 0);
}

bool shard_prewrite(struct play *p, int64_t key, int64_t value, int64_t start_ts, int64_t primary)
{
	const char *request = prewrite_request(p, key, list_of(p, value, 1), start_ts, primary);
	return json_is_true(field(p, ask(p, shard_of(p, key), request), "granted"));
}

bool shard_commit(struct play *p, int64_t key, int64_t start_ts, int64_t commit_ts)
{
	return json_is_true(field(p, ask(p, shard_of(p, key), commit_request(p, key, start_ts, commit_ts)), "committed"));
}

void shard_rollback(struct play *p, int64_t key, int64_t start_ts)
{
	ask(p, shard_of(p, key), rollback_request(p, key, start_ts));
}

/* --- the model --- */

/* One transaction's write to one key. Its value is usually [start_ts]. */
struct write {
	int64_t key, primary, start_ts, commit_ts;
	const char *value;
	enum { NEW, LOCKED, COMMITTED, ROLLED_BACK } state;
};

struct model {
	struct play *play;
	struct write *writes;
	size_t n;
	int64_t clock, last_timestamp;
	bool crashes_next, has_crashed;
	bool tears_next; /* the crash comes between two files of the next request, if it writes several */
	struct write *rolled_back; /* the first of shard_roll_back_many */
};

static struct model *model_of(struct play *p)
{
	struct model *m = PLAY_STATE(p, struct model);
	if (!m->play)
		*m = (struct model){ .play = p, .writes = arena_zero(play_arena(p), WRITES_MAX * sizeof *m->writes) };
	return m;
}

/* Every request is idempotent, so one that a crash may have interrupted is simply repeated. */
static const struct op *exchange(struct model *m, const char *request)
{
	struct play *p = m->play;
	bool tears = m->tears_next && play_steps_are_exact(p) && play_watch_writes(p, lane_bit(ORACLE));
	if (tears)
		play_ask(p, ORACLE, "%s", request);
	else if (m->crashes_next && play_time_is_exact(p))
		play_send(p, ORACLE, "%s", request);
	if (tears || m->crashes_next) {
		play_kill(p, ORACLE);
		if (tears && !play_is_up(p, ORACLE))
			play_tear(p, ORACLE);
		play_start(p, ORACLE);
		m->has_crashed = true;
	}
	m->crashes_next = m->tears_next = false;
	return ask(p, ORACLE, request);
}

/* "granted prewrite 12", with the request's timestamp. */
static const char *say_reply(struct play *p, const struct op *op)
{
	long long ts = field_int_or(op->request, op_is(op, "read") ? "ts" : "start_ts", 0);
	if (op_is(op, "timestamp"))
		return play_text(p, "issued %lld", (long long)field_int_or(op->answer, "ts", 0));
	if (op_is(op, "prewrite"))
		return play_text(p, "%s prewrite %lld", field_is_true(op->answer, "granted") ? "granted" : "refused", ts);
	if (op_is(op, "commit"))
		return play_text(p, "%s %lld", field_is_true(op->answer, "committed") ? "committed" : "did not commit", ts);
	if (op_is(op, "rollback"))
		return play_text(p, "%s %lld", field_int_or(op->answer, "commit_ts", 0) ? "kept" : "rolled back", ts);
	if (shard_shows_lock(play_answer(p, op)))
		return play_text(p, "read a lock at %lld", ts);
	return play_text(p, "read %s at %lld", play_quote(p, field_value(op->answer, "value")), ts);
}

/* The fields of a reply that say_reply leaves out. */
static const char *say_details(struct play *p, const struct op *op)
{
	long long commit_ts = field_int_or(op->answer, "commit_ts", 0);
	if (op_is(op, "read") && shard_shows_lock(play_answer(p, op)))
		return play_text(p, " (lock %lld, primary %lld)", (long long)field_int_or(op->answer, "lock", 0),
			(long long)field_int_or(op->answer, "primary", -1));
	return op_is(op, "rollback") ? play_text(p, " (commit_ts %lld)", commit_ts) : "";
}

/* What a reply should have been, and why. */
struct demand_on_reply {
	int lesson_rule;
	const char *rule, *expected, *hint;
	const struct write *decisive; /* the write whose state decides the reply; or NULL */
};

/* The request that gave the write its state, or for a timestamp the one before it; NULL if there is none. */
static const struct op *find_decisive(struct play *p, const struct op *op, const struct write *w)
{
	static const char *const changed_by[] = { "", "prewrite", "commit", "rollback" };
	const struct op *found = NULL;
	FOR_OPS(earlier, p, w ? changed_by[w->state] : "timestamp") {
		if (earlier == op || earlier->status != OP_OK)
			continue;
		if (w ? !found && field_int_or(earlier->request, "start_ts", 0) == w->start_ts : op_is(op, "timestamp"))
			found = earlier;
	}
	return found;
}

[[noreturn]] static void fail_reply(struct model *m, const struct op *op, struct demand_on_reply d)
{
	struct play *p = m->play;
	const struct op *decisive = find_decisive(p, op, d.decisive);
	uint64_t crash = m->has_crashed && decisive ?
		blamed_crash(p, lane_bit(ORACLE), decisive->call_seq, op->return_seq) : 0;
	bool is_oracle = op_is(op, "timestamp");
	(play_fail_ops)(p, OPS(op), (struct finding){ .rule = d.rule, .expected = d.expected, .kind = FINDING_SAFETY,
		.seen = play_text(p, "at %s, n1 %s%s%s", say_time(p, op->return_ns), say_reply(p, op), say_details(p, op),
			is_oracle ? "" : play_text(p, ", in key %s", play_quote(p, field_value(op->request, "key")))),
		.hint = crash ? play_text(p, "n1 has restarted: is every change saved before the "
			"reply, in one write? If so: %s", d.hint) : d.hint,
		.lesson_rule = crash && !is_oracle ? RULE_DURABILITY : d.lesson_rule,
		.subject = SUBJECT(is_oracle ? "node" : "key",
			is_oracle ? "n1" : play_quote(p, field_value(op->request, "key")), 0),
		.claims = { CLAIM(decisive ? decisive->return_seq : 0, decisive ? say_reply(p, decisive) : ""),
			CLAIM(crash, "crashed"), CLAIM_WRONG(op->return_seq, say_reply(p, op)) } });
}
#define FAIL_REPLY(m, op, ...) (CHECK_HERE((m)->play), fail_reply((m), (op), (struct demand_on_reply){ __VA_ARGS__ }))

/* The key's lock or its newest version, up to a timestamp; or NULL. */
static const struct write *newest(const struct model *m, int64_t key, unsigned state, int64_t ts)
{
	const struct write *found = NULL;
	for (const struct write *w = m->writes; w < m->writes + m->n; w++)
		if (w->key == key && w->state == state && (state == LOCKED ? w->start_ts : w->commit_ts) <= ts)
			found = w;
	return found;
}

static bool equals(const json_t *number, int64_t expected)
{
	return json_is_integer(number) && json_integer_value(number) == expected;
}

static bool is_list(struct play *p, const json_t *value, const char *expected)
{
	const json_t *list = play_json(p, slice_of(expected));
	return value && (json_array_size(list) ? json_equal(value, list) : json_array_size(value) == 0);
}

static void check_read(struct model *m, int64_t key, int64_t ts)
{
	struct play *p = m->play;
	const struct op *op = exchange(m, read_request(p, key, ts));
	const struct write *lock = newest(m, key, LOCKED, ts), *version = newest(m, key, COMMITTED, ts);
	const json_t *value = field(p, op, "value");
	if (lock && !(equals(field(p, op, "lock"), lock->start_ts) && equals(field(p, op, "primary"), lock->primary)))
		FAIL_REPLY(m, op, RULE_LOCKED_READ, "A read does not pass an earlier lock",
			play_text(p, "lock %lld and primary %lld", (long long)lock->start_ts, (long long)lock->primary),
			"does a read report a lock whose start_ts is at most ts? That transaction may yet commit below ts. Only "
			"its own commit or rollback removes a lock", lock);
	if (!lock && (shard_shows_lock(play_answer(p, op)) || !is_list(p, value, version ? version->value : "[]")))
		FAIL_REPLY(m, op, RULE_SNAPSHOT_READ, "A read returns the newest version in its snapshot",
			!version ? "no lock, and the value []" :
			play_text(p, "no lock, and the value %s, which was committed at %lld",
				play_quote(p, slice_of(version->value)),
				(long long)version->commit_ts),
			"does a read take the key's newest version with commit_ts <= ts, and ignore a lock that is later than ts? "
			"Is every version kept whole, however old it is?", version);
}

static const char *refusal(const struct model *m, const struct write *w)
{
	const struct write *lock = newest(m, w->key, LOCKED, INT64_MAX), *version = newest(m, w->key, COMMITTED, INT64_MAX);
	if (w->state == ROLLED_BACK)
		return "this transaction was rolled back";
	if (lock && lock != w)
		return play_text(m->play, "transaction %lld holds the lock", (long long)lock->start_ts);
	if (version && version->commit_ts > w->start_ts)
		return play_text(m->play, "a version was committed at %lld, after start_ts", (long long)version->commit_ts);
	return NULL;
}

/* The write that conflicts with this one's prewrite, or else this one. */
static const struct write *obstacle(const struct model *m, const struct write *w)
{
	const struct write *lock = newest(m, w->key, LOCKED, INT64_MAX), *version = newest(m, w->key, COMMITTED, INT64_MAX);
	if (w->state == ROLLED_BACK)
		return w;
	return lock ? lock : version && version->commit_ts > w->start_ts ? version : w;
}

static const char *prewrite_hint(const struct model *m, const struct write *w, bool must_refuse)
{
	const struct write *lock = newest(m, w->key, LOCKED, INT64_MAX);
	if (!must_refuse)
		return lock == w ? "this prewrite is a duplicate. Is it granted again?" :
			"what made the node refuse? A refused prewrite leaves no record, and a finished one no lock";
	if (w->state == ROLLED_BACK)
		return "does a prewrite check for a rollback record? A rollback leaves one even without a lock, or under "
			"another transaction's";
	return lock && lock != w ? "does a prewrite check for another transaction's lock?" :
		"does a prewrite check for a later version?";
}

static void check_prewrite(struct model *m, struct write *w)
{
	struct play *p = m->play;
	const struct op *op = exchange(m, prewrite_request(p, w->key, w->value, w->start_ts, w->primary));
	const char *why = refusal(m, w);
	if (w->state != COMMITTED && json_is_true(field(p, op, "granted")) != !why)
		FAIL_REPLY(m, op, RULE_PREWRITE, "A prewrite is granted exactly if it has no conflict",
			why ? play_text(p, "a refusal, because %s", why) : "a grant, because no other lock or later version exists",
			prewrite_hint(m, w, why != NULL), obstacle(m, w));
	if (!why)
		w->state = LOCKED;
	if (w->state == COMMITTED && equals(json_object_get(shard_read(p, w->key, m->clock), "lock"), w->start_ts))
		FAIL_REPLY(m, op, RULE_PREWRITE, "A duplicate prewrite changes nothing",
			"no new lock, because this write has already committed",
			"does a prewrite check for a later version? The transaction's own version is one", w);
}

static void check_commit(struct model *m, struct write *w)
{
	if (w->state != COMMITTED)
		w->commit_ts = m->clock += 2;
	const struct op *op = exchange(m, commit_request(m->play, w->key, w->start_ts, w->commit_ts));
	if (w->state == LOCKED)
		w->state = COMMITTED;
	if (json_is_true(field(m->play, op, "committed")) != (w->state == COMMITTED))
		FAIL_REPLY(m, op, RULE_COMMIT_AND_ROLLBACK, "A commit succeeds exactly if it finds its lock or its version",
			w->state == COMMITTED ?
			"committed: true, because the prewrite was granted and never rolled back" :
			"committed: false, because this transaction holds no lock",
			"does a commit compare the lock's start_ts with its own? Does a duplicate find its version?", w);
}

static void check_rollback(struct model *m, struct write *w)
{
	struct play *p = m->play;
	const struct op *op = exchange(m, rollback_request(p, w->key, w->start_ts));
	int64_t expected = w->state == COMMITTED ? w->commit_ts : 0;
	if (!equals(field(p, op, "commit_ts"), expected))
		FAIL_REPLY(m, op, RULE_COMMIT_AND_ROLLBACK, "A rollback reports whether the transaction has committed",
			play_text(p, "commit_ts %lld", (long long)expected),
			"does a rollback look for a version with this start_ts?", w);
	if (w->state != COMMITTED)
		w->state = ROLLED_BACK;
}

static void check_timestamp(struct model *m)
{
	const struct op *op = exchange(m, TIMESTAMP_REQUEST);
	int64_t ts = json_integer_value(field(m->play, op, "ts"));
	if (ts <= m->last_timestamp)
		FAIL_REPLY(m, op, RULE_ORACLE, "The oracle's timestamps increase",
			play_text(m->play, "a timestamp above %lld", (long long)m->last_timestamp),
			"does the oracle remember the last timestamp that it issued?", NULL);
	m->last_timestamp = ts;
}

/* --- the workload. Timestamps of writes are even, so that a read can fall on one or between two --- */

static int64_t draw_key(struct model *m)
{
	return play_nodes(m->play) * rng_between(play_rng(m->play), 0, KEYS - 1);
}

static struct write *new_write(struct model *m)
{
	int64_t key = draw_key(m);
	m->writes[m->n] = (struct write){ .key = key, .primary = draw_key(m), .start_ts = m->clock += 2 };
	m->writes[m->n].value = list_of(m->play, m->clock, 1);
	return &m->writes[m->n++];
}

static void read_somewhere(struct model *m)
{
	struct rng *rng = play_rng(m->play);
	int64_t ts = rng_between(rng, rng_below(rng, 3) && m->clock > 4 ? m->clock - 4 : 1, m->clock + 1);
	check_read(m, draw_key(m), ts);
}

static void write_alone(struct model *m)
{
	struct write *w = new_write(m);
	check_prewrite(m, w);
	check_commit(m, w);
}

static void write_concurrently(struct model *m)
{
	struct rng *rng = play_rng(m->play);
	uint64_t kind = rng_below(rng, 8);
	if (!m->n || rng_below(rng, 3) == 0)
		new_write(m);
	struct write *w = &m->writes[m->n - 1 - rng_below(rng, m->n < RECENT ? m->n : RECENT)];
	for (struct write *old = m->writes; old < m->writes + m->n; old++)
		if (old->state == LOCKED && old + RECENT < m->writes + m->n)
			w = old; /* or its lock would stay for good */
	if (kind < 4)
		check_prewrite(m, w);
	else if (kind < 7 && w->state != NEW)
		check_commit(m, w);
	else if (kind == 7)
		check_rollback(m, w);
}

/* A commit for a write that the shard has never seen. No other request follows for it. */
static void commit_unknown(struct model *m)
{
	int64_t key = draw_key(m);
	check_commit(m, &(struct write){ .key = key, .start_ts = m->clock += 2 });
}

/* A very late duplicate still finds the write's version or rollback record. */
static void repeat_requests(struct model *m, struct write *w)
{
	if (w->state == NEW)
		return;
	check_prewrite(m, w);
	check_read(m, w->key, m->clock + 1);
	check_commit(m, w);
	check_rollback(m, w);
}

/* A record must outlast many later ones. A lock or a later version would hide its loss, so none remains. */
void shard_roll_back_many(struct play *p)
{
	struct model *m = model_of(p);
	for (struct write *w = m->writes; w < m->writes + m->n; w++)
		if (w->state == LOCKED)
			check_rollback(m, w);
	struct write *first = new_write(m);
	check_rollback(m, first);
	int count = play_supports(p, EXACT_TIME, "the full number of rollbacks") ? ROLLBACKS : 40;
	for (int i = 1; i < count; i++) {
		struct write *w = new_write(m);
		w->key = first->key;
		check_rollback(m, w);
	}
	check_prewrite(m, first);
	m->rolled_back = first;
}

static struct write *lock_value(struct model *m, int64_t key, const char *value)
{
	struct write *w = new_write(m);
	w->key = key;
	w->value = value ? value : w->value;
	check_prewrite(m, w);
	return w;
}

static struct write *commit_value(struct model *m, int64_t key, const char *value)
{
	struct write *w = lock_value(m, key, value);
	check_commit(m, w);
	return w;
}

/* While another transaction holds the lock, a rollback leaves its record, and a refused prewrite leaves none. */
void shard_arrive_under_lock(struct play *p)
{
	struct model *m = model_of(p);
	assert(m->rolled_back); /* an earlier phase sets it */
	int64_t key = m->rolled_back->key;
	struct write *holder = lock_value(m, key, NULL), *refused = lock_value(m, key, NULL), *aborted = new_write(m);
	aborted->key = key;
	check_rollback(m, aborted);
	m->crashes_next = play_phase_number(p) == SHARD_CRASHES;
	check_rollback(m, holder);
	check_prewrite(m, aborted);
	check_prewrite(m, refused);
	check_rollback(m, refused);
}

/* Versions, locks and rollback records outlast many later versions, a minute, and a restart if the test has them. The
 * two new keys equal key 0 modulo a power of two. */
void shard_keep_old_records(struct play *p)
{
	struct model *m = model_of(p);
	enum { LONG_LIST = 600, IDLE_MS = 65000 };
	const int64_t key = play_nodes(p) * INT64_C(65536), locked_key = 10 * key;
	const char *values[] = { NULL, "[]", "[0,-1,5000000000]", "[0,-1,5000000000]", list_of(p, 1234567, LONG_LIST) };
	struct write *old[ARRAY_LEN(values)], *lock = lock_value(m, locked_key, NULL);
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		old[i] = commit_value(m, key, values[i]);
	for (int i = (int)ARRAY_LEN(values) + 1; i < VERSIONS; i++)
		commit_value(m, key, NULL);
	play_for(p, IDLE_MS);
	m->crashes_next = play_phase_number(p) == SHARD_CRASHES;
	commit_value(m, key, NULL);
	for (size_t i = 0; i < ARRAY_LEN(values); i++) {
		check_read(m, key, old[i]->commit_ts);
		repeat_requests(m, old[i]);
	}
	check_read(m, locked_key, m->clock);
	check_commit(m, lock);
	check_prewrite(m, m->rolled_back);
	check_read(m, 0, m->clock);
}

static const struct op *begin_prewrite(struct play *p, int64_t)
{
	struct write *w = new_write(model_of(p));
	w->key = 0;
	return play_send(p, ORACLE, "%s", prewrite_request(p, w->key, w->value, w->start_ts, w->primary));
}

static void repeat_prewrite(struct play *p, int64_t)
{
	struct model *m = model_of(p);
	m->has_crashed = true;
	check_prewrite(m, &m->writes[m->n - 1]);
	check_read(m, 0, m->clock + 1);
}

static void commit_latest(struct play *p, int64_t)
{
	struct model *m = model_of(p);
	check_commit(m, &m->writes[m->n - 1]);
}

void shard_crash_in_first_prewrite(struct play *p)
{
	sweep_crashes(p, &(struct crash_sweep){ .node = ORACLE, .begin = begin_prewrite, .verify = repeat_prewrite,
		.write = commit_latest });
}

typedef void request_check(struct model *, struct write *);

/* Each change of a write's state is followed by a crash, and then interrupted by one. */
void shard_crash_at_each_change(struct play *p)
{
	struct model *m = model_of(p);
	static request_check *const changes[][2] = { { NULL, check_prewrite }, { check_prewrite, check_commit },
		{ NULL, check_rollback }, { check_prewrite, check_rollback } };
	play_watch_saves(p, lane_bit(ORACLE));
	for (int torn = 0; torn <= play_supports(p, EXACT_STEPS, "the crashes between two saves"); torn++)
		for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
			struct write *w = new_write(m);
			w->key = 0; /* the first round shows how the node saves this row */
			if (changes[i][0])
				changes[i][0](m, w);
			m->tears_next = torn;
			changes[i][1](m, w);
			m->crashes_next = !torn;
			check_read(m, w->key, m->clock + 1);
			repeat_requests(m, w);
		}
}

/* An oracle may save only an upper bound. The crashes follow one timestamp, and runs that pass the usual bounds. */
void shard_outrun_saved_bound(struct play *p)
{
	struct model *m = model_of(p);
	static const int runs[] = { 1, 1, 130, 1100, 1 };
	for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
		m->crashes_next = true;
		for (int k = 0; k < runs[i]; k++)
			check_timestamp(m);
	}
}

void shard_exercise(struct play *p, unsigned features, int requests)
{
	struct model *m = model_of(p);
	for (int i = 0; i < requests; i++) {
		m->crashes_next |= (features & SHARD_CRASHES) && i % CRASH_EVERY == CRASH_EVERY - 1;
		if ((features & SHARD_TIMESTAMPS) && rng_below(play_rng(p), 4) == 0)
			check_timestamp(m);
		else if (features & SHARD_CONFLICTS)
			write_concurrently(m);
		else
			write_alone(m);
		if ((features & SHARD_CONFLICTS) && rng_below(play_rng(p), 20) == 0)
			commit_unknown(m);
		read_somewhere(m);
	}
	for (size_t i = 0; i < m->n && (features & SHARD_CONFLICTS); i += play_test(p)->storms ? 4 : 1)
		repeat_requests(m, &m->writes[i]);
}

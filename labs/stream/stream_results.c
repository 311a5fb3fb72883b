/* stream_results.c - compares n1's rows with a sequential computation over the accepted events. Sources drop their own
 * late events, so the expected rows do not depend on how the channels interleave. */
#include "scene.h"
#include "stream.h"

#include "field.h"
#include "query.h"

enum list { ABSENT, OPEN, PENDING, OUTPUT, LISTS };
static const char *const list_names[LISTS] = { "", "open", "pending", "output" };

struct row {
	int64_t sum;
	enum list list;
	int64_t least, most; /* of an expected row: bounds on its sum while some of its events are in flight */
};

/* By window, then by key. A job with more keys has fewer windows. */
struct table { struct row rows[WINDOWS * KEYS]; };

/* One row of a reply, beside the row that it should be. */
struct comparison {
	struct stream_job *j;
	const struct op *op;
	long long start;
	long long key;
	struct row seen, right;
};

int64_t stream_watermark(const struct stream_job *j, const struct position *at, int source)
{
	return at->offset[source] ? j->inputs[source].events[at->offset[source] - 1].watermark : 0;
}

const char *stream_hint(const struct stream_job *j, const char *hint)
{
	int most = 0;
	for (int source = 1; source < play_nodes(j->p); source++)
		most = j->inputs[source].count > most ? j->inputs[source].count : most;
	const char *unusual = j->stalled ? "this run had a minute without requests, in which a timeout may have fired" :
		(j->features & WITH_SINK) && most > EVENTS_MAX / 2 ? "this run has many rows, which may exceed a fixed size" :
		NULL;
	return unusual ? play_text(j->p, "%s. If that does not matter: %s", unusual, hint) : hint;
}

static int window_count(const struct stream_job *j)
{
	return WINDOWS * KEYS / j->key_count;
}

int stream_slowest(const struct stream_job *j, const struct position *at)
{
	int slowest = 1;
	for (int source = 2; source < play_nodes(j->p); source++)
		if (stream_watermark(j, at, source) < stream_watermark(j, at, slowest))
			slowest = source;
	return slowest;
}

static bool has_fired(const struct stream_job *j, const struct position *at, int64_t start)
{
	return start + WINDOW <= stream_watermark(j, at, stream_slowest(j, at));
}

/* The rows of the events up to this position. */
static void compute(const struct stream_job *j, const struct position *at, struct table *t)
{
	for (int source = 1; source < play_nodes(j->p); source++)
		for (int i = 0; i < at->offset[source]; i++) {
			const struct input_event *e = &j->inputs[source].events[i];
			int64_t start = e->time / WINDOW * WINDOW;
			struct row *row = &t->rows[e->time / WINDOW * j->key_count + e->key];
			if (e->late)
				continue;
			row->sum += e->value;
			*(e->value < 0 ? &row->least : &row->most) += e->value;
			row->list = has_fired(j, &j->committed, start) ? OUTPUT : has_fired(j, &j->now, start) ? PENDING : OPEN;
		}
}

static const char *say_row(const struct comparison *c, struct row row)
{
	if (row.list == ABSENT)
		return play_text(c->j->p, "no row for window %lld and key %lld", c->start, c->key);
	return play_text(c->j->p, "[%lld, %lld, %lld] in %s", c->start, c->key, (long long)row.sum, list_names[row.list]);
}

/* A message that reached n1 before the latest restore, and that the restored checkpoint must not reflect. */
struct undone {
	uint64_t barrier, arrival; /* on one channel; 0: there is no such message */
	bool was_held;             /* n1 was still waiting for another barrier */
	const char *what;
};

/* Describes the message if it could have fired the row's window early, or else have added to its sum. */
static const char *say_effect(const struct comparison *c, const struct event *sent, bool fired_early)
{
	struct play *p = c->j->p;
	long long time = field_int_or(sent->text, "time", -1);
	if (fired_early)
		return event_is(p, sent, "watermark") && sent->src == stream_slowest(c->j, &c->j->now) &&
			time >= c->start + WINDOW ? play_text(p, "watermark %lld", time) : NULL;
	return event_is(p, sent, "record") && field_int_or(sent->text, "key", c->key + 1) == c->key &&
		time / WINDOW * WINDOW == c->start ?
		play_text(p, "the value %lld", (long long)field_int_or(sent->text, "value", 0)) : NULL;
}

/* Finds nothing if the node names its messages differently, which the lesson allows. */
static struct undone find_undone(const struct comparison *c, bool fired_early)
{
	const struct stream_job *j = c->j;
	uint64_t barrier[STREAM_NODES] = { 0 };
	lane_set waiting = stream_sources(j);
	FOR_EVENTS(e, j->p, 0, EVENT_RECV, NULL) {
		const struct event *sent = trace_message(play_trace(j->p), e->msg);
		if (!j->restored || e->seq > j->restored->call_seq)
			break;
		if (!sent || e->dst != OPERATOR || !(stream_sources(j) & lane_bit(e->src)))
			continue;
		if (event_is(j->p, sent, "barrier") && field_int_or(sent->text, "id", -1) == j->resumed.checkpoint) {
			barrier[e->src] = e->seq;
			waiting &= ~lane_bit(e->src);
		}
		const char *what = barrier[e->src] ? say_effect(c, sent, fired_early) : NULL;
		if (what)
			return (struct undone){ barrier[e->src], e->seq, waiting != 0, what };
	}
	return (struct undone){ 0 };
}

/* The watermark that holds the window back. Or else the only event of the row by whose value the sum is off. */
static struct finding_claim source_claim(const struct comparison *c, int lesson_rule)
{
	const struct stream_job *j = c->j;
	struct play *p = j->p;
	int slowest = stream_slowest(j, &j->now), offset = j->now.offset[slowest];
	if (lesson_rule == RULE_NO_EARLY_FIRING || lesson_rule == RULE_FIRING)
		return (struct finding_claim){ .seq = offset ? j->inputs[slowest].events[offset - 1].accepted : 0,
			.node = slowest, .says = play_text(p, "is at watermark %lld", (long long)stream_watermark(j, &j->now,
			slowest)) };
	const struct input_event *found = NULL;
	int fitting = 0;
	for (int source = 1; source < play_nodes(p); source++)
		for (int i = 0; i < j->now.offset[source]; i++) {
			const struct input_event *e = &j->inputs[source].events[i];
			if (e->late || j->keys[e->key] != c->key || e->time / WINDOW * WINDOW != c->start)
				continue;
			if (c->seen.sum == c->right.sum - e->value || c->seen.sum == c->right.sum + e->value) {
				found = e;
				fitting++;
			}
		}
	if (fitting != 1)
		return (struct finding_claim)CLAIM(0, NULL);
	return (struct finding_claim)CLAIM(found->accepted,
		play_text(p, "accepted the value %lld", (long long)found->value));
}

/* The arrival at n1 of the one record by whose value the row is too low; or NULL. */
static const struct event *uncounted_record(const struct comparison *c)
{
	struct play *p = c->j->p;
	const struct event *found = NULL;
	if (c->j->restored || c->seen.sum == c->right.sum || c->seen.sum < c->right.least || c->seen.sum > c->right.most)
		return NULL;
	FOR_EVENTS(e, p, 0, EVENT_RECV, "record") {
		const struct event *sent = trace_message(play_trace(p), e->msg);
		if (e->dst != OPERATOR || e->seq > c->op->call_seq || !say_effect(c, sent, false) ||
			field_int_or(sent->text, "value", 0) != c->right.sum - c->seen.sum)
			continue;
		if (found)
			return NULL;
		found = e;
	}
	return found;
}

/* The most specific rule that a wrong sum breaks. */
static int rule_of_sum(const struct comparison *c)
{
	const struct stream_job *j = c->j;
	if (c->seen.sum == c->right.sum) /* only the row's existence is wrong */
		return RULE_ROWS;
	if (c->seen.sum > c->right.sum && stream_stale_arrival(j))
		return RULE_FENCING;
	bool is_as_restored = j->restored && memcmp(j->now.offset, j->resumed.offset, sizeof j->now.offset) == 0;
	return is_as_restored ? RULE_CONSISTENT_RESTORE : RULE_EXACTLY_ONCE;
}

[[noreturn]] static void fail_row(const struct comparison *c, enum finding_kind kind, int lesson_rule, const char *rule,
	const char *expected, const char *hint)
{
	struct play *p = c->j->p;
	const struct op *restored = c->j->restored;
	bool fired_early = lesson_rule == RULE_NO_EARLY_FIRING;
	bool has_excess = c->seen.sum > c->right.sum && lesson_rule != RULE_FENCING;
	struct undone undone = fired_early || has_excess ? find_undone(c, fired_early) : (struct undone){ 0 };
	const struct event *uncounted = lesson_rule == RULE_EXACTLY_ONCE ? uncounted_record(c) : NULL;
	(play_fail_ops)(p, OPS(restored ? restored : c->op, c->op), (struct finding){ .rule = rule, .expected = expected,
		.hint = stream_hint(c->j, hint), .kind = kind,
		.seen = play_text(p, "n1 had %s at %s%s", say_row(c, c->seen), say_time(p, c->op->return_ns),
			restored ? play_text(p, ", after the restore at %s", say_time(p, restored->call_ns)) : ""),
		.lesson_rule = lesson_rule,
		.subject = SUBJECT("window", play_text(p, "%lld, key %lld", c->start, c->key), 0),
		.claims = { CLAIM(restored ? restored->return_seq : 0, play_text(p, "restored checkpoint %lld",
		(long long)c->j->resumed.checkpoint)),
			CLAIM(lesson_rule == RULE_FENCING ? stream_stale_arrival(c->j) : 0, "got a stale message"),
			source_claim(c, lesson_rule), CLAIM(uncounted ? uncounted->seq : 0, "got that record"),
			CLAIM(undone.barrier, play_text(p, "got barrier %lld", (long long)c->j->resumed.checkpoint)),
			CLAIM(undone.arrival, undone.what ? play_text(p, "then got %s", undone.what) : NULL),
			CLAIM_WRONG(c->op->return_seq, c->seen.list == ABSENT ? "has no row" : play_text(p, "has %lld in %s",
			(long long)c->seen.sum, list_names[c->seen.list])) } });
}
#define fail_row(c, ...) (CHECK_HERE((c)->j->p), fail_row((c), __VA_ARGS__))

/* -1 if no event has this key. */
static int key_index(const struct stream_job *j, int64_t key)
{
	for (int i = 0; i < j->key_count; i++)
		if (j->keys[i] == key)
			return i;
	return -1;
}

static const char *ask_about_tear(const struct stream_job *j, const char *otherwise)
{
	return j->torn ? "n1 has crashed between two saves. Are the output and the ID of its last transaction saved in one "
		"write?" : otherwise;
}

static const char *why_published_twice(const struct stream_job *j)
{
	const char *hint = ask_about_tear(j,
		"does the sink remember which transactions it has committed?");
	const struct op *late = j->late_commit;
	return !late ? hint : play_text(j->p, "the commit of checkpoint %lld at %s followed that of a later one. Does it "
		"lower the ID of the last published transaction? If not: %s",
		(long long)json_get_int(play_json(j->p, late->request), "id", 0), say_time(j->p, late->call_ns), hint);
}

/* Names a record of this row that n1 had to hold back together with a later watermark that ends its window. */
static const char *ask_about_held_order(const struct comparison *c, const char *hint)
{
	const struct stream_job *j = c->j;
	for (int source = 1; source < play_nodes(j->p); source++) {
		const struct input_event *e = j->inputs[source].events, *end = e + j->now.offset[source], *record = NULL;
		for (; e < end; e++) {
			if (!e->held)
				record = NULL;
			else if (!e->late && j->keys[e->key] == c->key && e->time / WINDOW * WINDOW == c->start)
				record = e;
			if (record && e->watermark >= c->start + WINDOW)
				return play_text(j->p, "behind its barrier, %s accepted an event of this row (time %lld, value %lld), "
					"and then reached the watermark %lld. Does n1 process the records and watermarks that it held back "
					"in their order of arrival? If so: %s", play_node_name(j->p, source), (long long)record->time,
					(long long)record->value, (long long)e->watermark, hint);
		}
	}
	return hint;
}

/* The source's latest message of the type `watermark`; 0 if there is none, as when a node uses other names. */
static uint64_t last_watermark_sent(const struct stream_job *j, int source)
{
	const struct trace *t = play_trace(j->p);
	for (uint64_t seq = trace_count(t); seq > 0; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && e->src == source && slice_is(trace_type_name(t, e->type), "watermark"))
			return seq;
	}
	return 0;
}

static const char *why_not_fired(const struct comparison *c)
{
	const struct stream_job *j = c->j;
	if (!j->restored)
		return stream_watermark(j, &j->now, stream_slowest(j, &j->now)) == c->start + WINDOW ?
			"does a window fire when the watermark equals its end? Does a source send every new watermark?" :
			"does a source send every new watermark, and does n1 then fire every window that has ended?";
	for (int source = 1; source < play_nodes(j->p); source++) {
		int64_t resumed = stream_watermark(j, &j->resumed, source);
		uint64_t sent = last_watermark_sent(j, source);
		if (resumed < c->start + WINDOW && sent && sent < j->restored->call_seq)
			return play_text(j->p, "the watermark of %s has risen from %lld to %lld since the restore, but its last "
				"watermark message is older: %s. Does a restore reset what the source remembers having sent?",
				play_node_name(j->p, source), (long long)resumed, (long long)stream_watermark(j, &j->now, source),
				hint_cite(j->p, sent));
	}
	return play_text(j->p, "does n1 save and restore the watermark of each channel, and process those that it held "
		"back?%s", stream_stale_arrival(j) ? " Does it drop a barrier of an earlier epoch?" : "");
}

static void read_list(struct stream_job *j, const struct op *op, enum list list, struct table *t)
{
	struct play *p = j->p;
	const json_t *rows = json_get(play_answer(p, op), list_names[list]);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		int64_t start, key, sum;
		if (json_array_size(row) != 3 || !json_whole(json_array_get(row, 0), &start) ||
			!json_whole(json_array_get(row, 1), &key) || !json_whole(json_array_get(row, 2), &sum) || start < 0 ||
			start % WINDOW || start >= window_count(j) * WINDOW || key_index(j, key) < 0)
			FAIL_OPS(p, OPS(op), .rule = "Reply format: a row is [start, key, sum]", .seen = say_answer(p, op),
				.expected = play_text(p, "a window's start, an event's key and a sum in row %zu of %s", i + 1,
					list_names[list]), .kind = FINDING_OTHER,
				.hint = stream_hint(j, "is the start the event's time, rounded down to a multiple of 10?"),
				.lesson_rule = RULE_ROWS);
		struct row *known = &t->rows[start / WINDOW * j->key_count + key_index(j, key)];
		struct comparison c = { j, op, start, key, .seen = { .sum = sum, .list = list } };
		if (known->list != ABSENT)
			fail_row(&c, FINDING_SAFETY, list == OUTPUT && known->list == OUTPUT ? RULE_OUTPUT_ONCE : RULE_ROWS,
				"Exactly-once processing: a window has one row for each key",
				play_text(p, "no second row beside %s", say_row(&c, *known)), list == OUTPUT && known->list == OUTPUT ?
				why_published_twice(j) : ask_about_held_order(&c,
				"did the window fire before n1 had the minimum watermark of all sources? Is a row removed from the "
				"list that it leaves?"));
		*known = c.seen;
	}
}

/* How a message that the latest restore should have undone can still count; NULL if the trace shows none. */
static const char *why_not_undone(const struct comparison *c, bool fired_early)
{
	const struct stream_job *j = c->j;
	struct undone undone = find_undone(c, fired_early);
	if (undone.was_held)
		return play_text(j->p, "%s arrived behind its channel's barrier, while n1 waited for another. Does n1 hold "
			"back what follows a barrier%s, until it has saved the checkpoint?", undone.what,
			fired_early ? ", watermarks too" : "");
	if (undone.arrival)
		return play_text(j->p, "%s arrived after the last barrier of checkpoint %lld. Does restore replace all state?",
			undone.what, (long long)j->resumed.checkpoint);
	return NULL;
}

static const char *why_too_much(const struct comparison *c, bool fired_early)
{
	const struct stream_job *j = c->j;
	const char *hint = why_not_undone(c, fired_early);
	if (!hint && fired_early)
		hint = j->restored ? "does n1 use the minimum of the watermarks of all sources? After a restore, is each the "
			"one at its channel's barrier?" :
			"does n1 use the minimum of the watermarks of all sources? A silent source has watermark 0";
	else if (!hint)
		hint = j->restored ? "after a restore, does n1's state reflect only what preceded each channel's barrier?" :
			"which window does the event's own time fall into? A late event counts nowhere";
	return !stream_stale_arrival(j) ? hint :
		play_text(j->p, "which records did n1 count in this row? Also, does n1 drop the messages of an earlier epoch? "
			"If so: %s", hint);
}

static bool has_held_event(const struct comparison *c)
{
	const struct stream_job *j = c->j;
	for (int source = 1; source < play_nodes(j->p); source++)
		for (int i = 0; i < j->now.offset[source]; i++) {
			const struct input_event *e = &j->inputs[source].events[i];
			if (e->held && !e->late && j->keys[e->key] == c->key && e->time / WINDOW * WINDOW == c->start)
				return true;
		}
	return false;
}

static const char *why_too_little(const struct comparison *c)
{
	const struct stream_job *j = c->j;
	const char *hint = j->restored ? "does the checkpoint have the open windows and all uncommitted rows?" :
		"does every record reach n1, ahead of any later watermark, and get added to the window of its own time?";
	const struct event *record = uncounted_record(c);
	if (record)
		hint = hint_diagnosis(j->p, record->seq, 0, play_text(j->p, "the sum is off by the value of a record that "
			"reached n1. Does n1 discard it as %sa duplicate%s? Does it go to the window of its own time?",
			j->features & WITH_WATERMARKS ? "late, or as " : "",
			play_nodes(j->p) > 2 ? " of another source's record" : ""));
	return play_text(j->p, "%s%s%s", hint,
		j->features & WITH_EQUAL_EVENTS ? " Does a record count even if it equals an earlier one?" : "",
		has_held_event(c) ? " Are the records that were held back processed after the checkpoint?" : "");
}

static const char *why_wrong(const struct comparison *c)
{
	const struct stream_job *j = c->j;
	if (c->right.list == ABSENT && c->seen.sum == 0)
		return "does n1 make a row for a window and key without a counted event?";
	const char *hint = c->seen.list != ABSENT && c->seen.sum > c->right.sum ? why_too_much(c, false) :
		why_too_little(c);
	bool is_usual = c->right.least == 0 && c->right.sum > 0 && c->right.sum <= INT32_MAX;
	return is_usual || c->right.list == ABSENT ? hint :
		play_text(j->p, "can a value or a sum be zero, negative or larger than 32 bits? Also, %s", hint);
}

static bool lacks_events(const struct comparison *c)
{
	return c->seen.sum != c->right.sum || (c->seen.list == ABSENT && c->right.list != ABSENT);
}

static void need_safe_row(const struct comparison *c)
{
	struct stream_job *j = c->j;
	int slowest = stream_slowest(j, &j->now);
	bool fired = c->seen.list > OPEN;
	if (fired && !has_fired(j, &j->now, c->start))
		fail_row(c, FINDING_SAFETY, RULE_NO_EARLY_FIRING,
			"Watermark rule: a window fires only when every source has passed its end",
			play_text(j->p, "window %lld stays open until %lld, and the watermark of %s is only %lld", c->start,
				c->start + WINDOW, play_node_name(j->p, slowest), (long long)stream_watermark(j, &j->now, slowest)),
			why_too_much(c, true));
	if (c->seen.sum > c->right.most || c->seen.sum < c->right.least || (fired && c->seen.sum != c->right.sum) ||
		(c->seen.list != ABSENT && c->right.list == ABSENT))
		fail_row(c, FINDING_SAFETY, rule_of_sum(c),
			"Exactly-once processing: each event is counted once, in its window",
			say_row(c, c->right),
			fired && c->seen.sum < c->right.sum ? ask_about_held_order(c, why_wrong(c)) : why_wrong(c));
	if (!(j->features & WITH_SINK) || (c->seen.list == OUTPUT) == (c->right.list == OUTPUT))
		return;
	if (c->seen.list == OUTPUT)
		fail_row(c, FINDING_SAFETY, RULE_NO_EARLY_OUTPUT,
			"Exactly-once output: a row is published only when its checkpoint is committed",
			play_text(j->p, "the row stays in pending, because no commit or restore has covered it (the latest was for "
				"checkpoint %lld)", (long long)j->committed.checkpoint),
			"does the sink wait for commit, and publish only the transactions up to that ID? "
			"A restore could undo this row");
	fail_row(c, FINDING_SAFETY, j->output_rule, "Durability: the rows of a committed checkpoint are in the output",
		play_text(j->p, "%s, because checkpoint %lld is committed", say_row(c, c->right),
			(long long)j->committed.checkpoint),
		j->restored ? ask_about_tear(j, "does restore commit the transactions in its checkpoint?"
			IF_CRASH(" Is the output saved on disk?")) :
		"does commit publish all transactions up to its ID, before the reply?");
}

static const struct op *read_results(struct stream_job *j, struct table *t)
{
	const struct op *op = play_ask(j->p, OPERATOR, "{\"type\":\"results\"}");
	need_answer(j->p, op);
	need_keys(j->p, op);
	for (enum list list = OPEN; list < LISTS; list++)
		read_list(j, op, list, t);
	return op;
}

/* Returns false if a row lags behind, and describes the first such row in `lag`. */
static bool check_results(struct stream_job *j, struct comparison *lag)
{
	struct table seen = { 0 }, right = { 0 };
	const struct op *op = read_results(j, &seen);
	compute(j, &j->now, &right);
	lag->op = NULL;
	for (int window = 0; window < window_count(j); window++)
		for (int key = 0; key < j->key_count; key++) {
			int row = window * j->key_count + key;
			struct comparison c = { j, op, window * WINDOW, j->keys[key], seen.rows[row], right.rows[row] };
			need_safe_row(&c);
			bool should_fire = (j->features & WITH_WATERMARKS) && c.seen.list == OPEN && c.right.list > OPEN;
			if (!lag->op && (lacks_events(&c) || should_fire))
				*lag = c;
		}
	return !lag->op;
}

void stream_need_safe_results(struct stream_job *j)
{
	struct comparison lag;
	check_results(j, &lag);
}

void stream_need_results(struct stream_job *j)
{
	struct play *p = j->p;
	int64_t since_ms = play_elapsed_ms(p);
	struct comparison lag;
	for (int64_t pause_ms = 10;; pause_ms *= 2) {
		play_for(p, pause_ms);
		bool is_due = play_elapsed_ms(p) - since_ms > CATCH_UP_MS;
		if (check_results(j, &lag))
			break;
		if (is_due && lacks_events(&lag))
			fail_row(&lag, FINDING_LIVENESS, rule_of_sum(&lag), "Liveness: every accepted event is counted",
				play_text(p, "the row [%lld, %lld, %lld] within 3 s", lag.start, lag.key, (long long)lag.right.sum),
				why_wrong(&lag));
		if (is_due)
			fail_row(&lag, FINDING_LIVENESS, stream_stale_arrival(j) ? RULE_FENCING : RULE_FIRING,
				"Liveness: a window fires when the watermark reaches its end",
				play_text(p, "the window fires within 3 s, because every source's watermark is at least %lld",
					(long long)stream_watermark(j, &j->now, stream_slowest(j, &j->now))),
				why_not_fired(&lag));
	}
}

/* The results are read repeatedly, because records in flight can make a sum equal the aligned one by accident. */
bool stream_is_held_back(struct stream_job *j, const struct input_event *e)
{
	struct position barriers = j->now;
	struct table aligned = { 0 }, all = { 0 };
	int64_t row = e->time / WINDOW * j->key_count + e->key, since_ms = play_elapsed_ms(j->p);
	for (lane_set rest = j->triggered; rest; rest &= rest - 1)
		barriers.offset[lane_first(rest)] = j->started.offset[lane_first(rest)];
	compute(j, &barriers, &aligned);
	compute(j, &j->now, &all);
	if (e->value == 0 || all.rows[row].sum == aligned.rows[row].sum) /* the row cannot show the difference */
		return false;
	for (int64_t pause_ms = 100;; pause_ms *= 2) {
		struct table seen = { 0 };
		bool is_due = play_elapsed_ms(j->p) - since_ms > CATCH_UP_MS;
		read_results(j, &seen);
		if (seen.rows[row].sum != aligned.rows[row].sum || is_due)
			return seen.rows[row].sum == aligned.rows[row].sum;
		play_for(j->p, pause_ms);
	}
}

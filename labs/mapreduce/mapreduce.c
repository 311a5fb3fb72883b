/* mapreduce.c - the words of a long text, counted by many machines: the answer is that of one, whoever dies or is slow
 * meanwhile. The text lies in the service lin-kv, in pages (pages.h). Where their work is done, the nodes need not say:
 * it shows in the pages that they read. */
#include <stdio.h>
#include <stdlib.h>

#include "canon.h"
#include "carried.h"
#include "claims.h"
#include "costs.h"
#include "eventual_reply.h"
#include "initial_state.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "mapreduce_backups.h"
#include "mark.h"
#include "model_bounds.h"
#include "need_field.h"
#include "parts/pictures.h"
#include "parts/state_reads.h"
#include "phase.h"
#include "query.h"
#include "situation.h"
#include "suspects.h"
#include "swarm.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_CORRECT_COUNTS = 2, RULE_CORRECT_INDEX = 3, RULE_EMPTY_JOBS = 6, RULE_JOB_ISOLATION = 11,
		RULE_SPECULATION = 16,
	RULE_LATE_MESSAGES = 17,
};

#define COUNT(n) "{\"type\":\"count\",\"pages\":" #n "}"
#define INDEX(n) "{\"type\":\"index\",\"pages\":" #n "}"

/* --- what one machine finds --- */

static void add_word(json_t *words, const char *word, int64_t page, bool index)
{
	json_t *value = json_object_get(words, word);
	size_t n = json_array_size(value);
	if (!value) {
		value = index ? json_array() : json_integer(0);
		json_object_set_new(words, word, value);
	}
	if (!index)
		json_integer_set(value, json_integer_value(value) + 1);
	else if (!n || json_integer_value(json_array_get(value, n - 1)) != page)
		json_array_append_new(value, json_integer(page));
}

/* The words of some pages. */
static const json_t *read_pages(struct play *p, int64_t from, int64_t to, bool index)
{
	json_t *words = (json_t *)(uintptr_t)play_json(p, SLICE("{}")); /* the run frees it */
	struct buf word = BUF_EMPTY;
	for (int64_t page = from; page < to; page++) {
		for (const char *at = play_page(p, page).s; *at; at += word.n, at += strspn(at, " \n")) {
			word.n = 0;
			buf_add(&word, at, strcspn(at, " \n"));
			add_word(words, buf_cstr(&word), page, index);
		}
	}
	buf_done(&word);
	return words;
}

static int64_t pages_of(struct play *p, const struct op *op)
{
	return json_get_int(play_json(p, op->request), "pages", 0);
}

struct found {
	const struct op *op; /* the last one that was looked at */
	const json_t *words;
};

static const json_t *one_machine(struct play *p, const struct op *op)
{
	struct found *last = PLAY_STATE(p, struct found);
	if (!last->op || !slice_eq(last->op->request, op->request))
		*last = (struct found){ op, read_pages(p, 0, pages_of(p, op), op_is(op, "index")) };
	return last->words;
}

/* --- each page counts once --- */

/* The last word of a page is its number, which stands nowhere else. */
static int64_t times_counted(struct play *p, const json_t *seen, int64_t page)
{
	return json_get_int(seen, play_text(p, "%lld", (long long)page), 0);
}

/* An answer is made of parts, and a page may be right in some of them. Is it this page that makes all wrong words
 * wrong? Then its words there count 0 or 2 times; else 1. */
static int times_in_parts(struct play *p, const json_t *seen, const json_t *right, int64_t number)
{
	const json_t *page = read_pages(p, number, number + 1, false);
	int64_t sign = 0;
	void *at = json_object_iter((json_t *)(uintptr_t)right);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)right, at)) {
		const char *word = json_object_iter_key(at);
		if (json_get_int(seen, word, 0) < 0)
			return 1;
		int64_t off = json_get_int(seen, word, 0) - json_get_int(right, word, 0);
		if (off && (llabs(off) != json_get_int(page, word, 0) || off * sign < 0))
			return 1;
		sign = off ? off : sign;
	}
	return sign > 0 ? 2 : sign < 0 ? 0 : 1;
}

/* "; n2 read it at 0.120 s, n4 read it at 0.340 s", and the places. */
static const char *say_readers(struct play *p, const struct op *op, int64_t page, uint64_t place[4])
{
	const char *key = play_text(p, "page-%lld", (long long)page), *said = "";
	for (uint64_t s = op->call_seq, n = 0; s < op->return_seq && n < 4; s++) {
		const struct event *e = trace_at(play_trace(p), s);
		if (e->kind != EVENT_SEND || !lane_is_service(play_lanes(p), e->dst) || !field_is(e->text, "key", key))
			continue;
		said = play_text(p, "%s%s %s read it at %s", said, n ? "," : ";", play_node_name(p, e->src), say_time(p, e->t_ns));
		place[n++] = s;
	}
	return said;
}

/* A worker has asked for the page, and the job's result came before the service had answered any such request. */
static bool is_still_unread(struct play *p, const struct op *op, const uint64_t reads[4])
{
	for (int i = 0; i < 4 && reads[i]; i++) {
		const struct event *text = trace_reply(play_trace(p), trace_at(play_trace(p), reads[i]));
		if (text && text->seq < op->return_seq)
			return false;
	}
	return reads[0] && !reads[3];
}

static _Noreturn void fail_page(struct play *p, const struct op *op, int64_t page, int64_t times, int64_t others)
{
	uint64_t at[4] = { 0 }, kill = 0;
	const char *readers = say_readers(p, op, page, at);
	const char *all = others ? play_text(p, " (%lld pages are affected)", (long long)others + 1) : "";
	const char *crash = times ? "" : say_crash(p, op->call_seq, op->return_seq, &kill);
	bool is_partial = times_counted(p, json_get(play_answer(p, op), "words"), page) == 1;
	bool is_early = !times && is_still_unread(p, op, at);
	(play_fail_ops)(p, OPS(op), (struct finding){ .rule = "Exactly-once processing: each page is counted once",
		.kind = FINDING_SAFETY, .expected = play_text(p,
			"each of the %lld pages contributes once to the result of %s", (long long)pages_of(p, op), op->f),
		.seen = play_text(p, "judging by the counts of its words, %spage %lld %s%s%s%s",
			is_partial ? "a part of " : "", (long long)page,
			!times ? "is missing" :
			times == 2 ? "is counted twice" : play_text(p, "is counted %lld times", (long long)times), all, readers, crash),
		.hint = times && !at[1] ?
			"is the page's output merged twice, or added to data left over from an earlier job?" :
			times ? hint_diagnosis(p, at[0], at[1], "the page was requested more than once, which is allowed. Do "
				"reducers use the output of only one attempt?") :
			kill ? "which worker had this page's pairs last, and were they fetched before n1 replied? If it crashed, "
				"does a reducer report them as missing, even its own?" :
			"trace this page. Which worker held its intermediate pairs, and were they fetched before n1 replied?",
		.evidence = { at[0], at[1], at[2], kill },
		.property = "exactly-once processing",
		.subject = SUBJECT("page", play_text(p, "%lld", (long long)page), op->call_seq),
		.claims = { CLAIM(at[0], is_early ? "asked for it" : "read it"), CLAIM(at[1], "read it"),
			CLAIM(at[2], "read it"), CLAIM(kill, "crashed"),
			CLAIM_WRONG(op->return_seq, times ? play_text(p, "counted it %lld times", (long long)times) :
			is_early ? "replied before it was mapped" : is_partial ? "left out a part" : "did not count it") } });
}
#define fail_page(p, ...) fail_page(CHECK_HERE(p), __VA_ARGS__)

static const char *key_read_by(struct play *p, const struct event *read)
{
	struct slice key = SLICE("no key");
	field_string(play_arena(p), read->text, "key", &key);
	return play_quote(p, key);
}

/* Words are missing, and a worker has crashed since it read a page during this job. */
static void need_no_lost_output(struct play *p, const struct op *op, const json_t *seen, const json_t *right)
{
	struct finding f = { .rule = "Correct output: the result matches a sequential run", .kind = FINDING_SAFETY,
		.hint = "a worker crashed after it had asked for pages. What became of their pairs? Does a reducer report "
			"missing pairs, even its own? Were those pages mapped again, and were they fetched before n1 replied?",
		.property = "exactly-once processing", .subject = SUBJECT("job", op->f, op->call_seq) };
	if (json_object_size(seen) >= json_object_size(right))
		return;
	lane_set readers = 0;
	for (uint64_t seq = op->call_seq; seq < op->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && lane_is_service(play_lanes(p), e->dst))
			readers |= lane_bit(e->src);
		if (e->kind == EVENT_KILL && (readers & lane_bit(e->src)) && if_blamed(p, seq))
			finding_add_claim(&f, (struct finding_claim)CLAIM(seq, "crashed"));
	}
	if (!f.claims[0].says)
		return;
	f.expected = play_text(p, "%zu different words", json_object_size(right));
	f.seen = play_text(p, "the result has %zu", json_object_size(seen));
	finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(op->return_seq,
		play_text(p, "returned only %zu words", json_object_size(seen))));
	play_fail_ops(p, OPS(op), f);
}

/* Another job that began before this one ended has the page. */
static bool was_requested(struct play *p, const struct op *op, int64_t page)
{
	FOR_OPS(other, p, NULL)
		if (op_counts(other) && other->call_seq < op->return_seq && pages_of(p, other) > page)
			return true;
	return false;
}

/* The number of a page that nobody has asked for. */
static void need_no_others(struct play *p, const struct op *op, const json_t *seen)
{
	int64_t page, n = pages_of(p, op);
	int rule_of_output = op_is(op, "count") ? RULE_CORRECT_COUNTS : RULE_CORRECT_INDEX;
	void *at = json_object_iter((json_t *)(uintptr_t)seen);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)seen, at))
		if (slice_int(slice_of(json_object_iter_key(at)), &page) && page >= n)
			FAIL_OPS(p, OPS(op), .rule = "Correct output: only the requested pages are counted", .kind = FINDING_SAFETY,
				.expected = play_text(p, "no page after page %lld", (long long)n - 1),
				.seen = play_text(p, "the result has the word \"%lld\", which occurs only in page %lld", (long long)page,
					(long long)page),
				.lesson_rule = was_requested(p, op, page) ? RULE_JOB_ISOLATION : rule_of_output,
				.subject = SUBJECT("page", play_text(p, "%lld", (long long)page), 0),
				.claims = { CLAIM(op->call_seq, play_text(p, "was asked for %lld page%s", (long long)n, n == 1 ? "" : "s")),
					CLAIM_WRONG(op->return_seq, "included it") },
				.hint = was_requested(p, op, page) ? "another job had that page. Is its data left over, or taken for "
				"this job's?" : "check the range of pages that this job reads");
}

/* The most frequent wrong word, if every wrong count is exactly doubled; otherwise NULL. */
static const char *doubled_word(const json_t *seen, const json_t *right)
{
	const char *found = NULL;
	void *at = json_object_iter((json_t *)(uintptr_t)right);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)right, at)) {
		const char *word = json_object_iter_key(at);
		int64_t is = json_get_int(seen, word, 0), should = json_get_int(right, word, 0);
		if (is != should && is != 2 * should)
			return NULL;
		if (is != should && (!found || should > json_get_int(right, found, 0)))
			found = word;
	}
	return found;
}

/* Names a reduce result that n1 has added twice, if its messages show the word's final count. */
static void need_results_merged_once(struct play *p, const struct op *op, const json_t *seen, const json_t *right)
{
	const char *word = pages_of(p, op) > 1 ? doubled_word(seen, right) : NULL;
	if (!word)
		return;
	long long count = json_get_int(right, word, 0);
	uint64_t at[2] = { 0 };
	for (uint64_t seq = op->return_seq; seq > op->call_seq && !at[0]; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		const struct event *sent = e->kind == EVENT_RECV && e->dst == op->node ? trace_message(play_trace(p), e->msg) : NULL;
		if (sent && json_get_int(json_get(play_json(p, sent->text), "words"), word, 0) == count)
			at[at[1] ? 0 : 1] = seq;
	}
	if (at[0])
		FAIL_OPS(p, OPS(op), .rule = "Exactly-once processing: each reduce result is counted once",
			.kind = FINDING_SAFETY, .expected = play_text(p, "the count %lld for \"%s\"", count, word),
			.seen = play_text(p, "n1 returned %lld, and every other wrong count is doubled too", 2 * count),
			.hint = play_text(p, "the right count arrived twice: %s, and %s. Does n1 merge the output of only one "
				"attempt of a reduce task?", hint_cite(p, at[0]),
				hint_cite(p, at[1])),
			.evidence = { at[0], at[1] },
			.property = "exactly-once processing", .subject = SUBJECT("word", word, op->call_seq),
			.claims = { CLAIM(at[0], play_text(p, "got the count %lld", count)), CLAIM(at[1], "got it again"),
				CLAIM_WRONG(op->return_seq, play_text(p, "returned %lld", 2 * count)) });
}

/* If only some of a page's words are off, a part of the result is to blame as well as that page. */
static bool is_whole_page_off(struct play *p, const json_t *seen, const json_t *right, int64_t number)
{
	const json_t *page = read_pages(p, number, number + 1, false);
	void *at = json_object_iter((json_t *)(uintptr_t)page);
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)page, at))
		if (json_get_int(seen, json_object_iter_key(at), 0) == json_get_int(right, json_object_iter_key(at), 0))
			return false;
	return true;
}

/* Some words are doubled over all pages, and the others are right: a reduce partition, and not a page. */
static void need_partitions_once(struct play *p, const struct op *op, const json_t *seen, const json_t *right)
{
	const char *word = doubled_word(seen, right);
	size_t doubled = 0;
	for (int64_t page = 0; word && page < pages_of(p, op); page++)
		if (is_whole_page_off(p, seen, right, page))
			return;
	void *at = word ? json_object_iter((json_t *)(uintptr_t)right) : NULL;
	for (; at; at = json_object_iter_next((json_t *)(uintptr_t)right, at))
		doubled += json_get_int(seen, json_object_iter_key(at), 0) != json_integer_value(json_object_iter_value(at));
	if (word)
		FAIL_OPS(p, OPS(op), .rule = "Exactly-once processing: each reduce result is counted once",
			.expected = play_text(p, "the count %lld for \"%s\"", (long long)json_get_int(right, word, 0), word),
			.seen = play_text(p, "n1 returned %lld. Of the %zu words, %zu have exactly twice their count, and the "
				"others are right",
				(long long)json_get_int(seen, word, 0), json_object_size(right), doubled), .kind = FINDING_SAFETY,
			.hint = "are the doubled words those of one reduce partition? Is its input or its result added twice?",
			.property = "exactly-once processing", .subject = SUBJECT("word", word, op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "returned twice its count") });
}

static void need_pages(struct play *p, const struct op *op, const json_t *seen)
{
	const json_t *right = one_machine(p, op);
	int64_t n = pages_of(p, op), wrong[3] = { 0 }, first[3] = { 0 };
	need_no_others(p, op, seen);
	if (!op_is(op, "count"))
		return;
	need_results_merged_once(p, op, seen, right);
	need_partitions_once(p, op, seen, right);
	for (int64_t page = n - 1; page >= 0; page--) {
		int64_t times = times_counted(p, seen, page);
		times = times < 0 ? 1 : times > 2 ? 2 : times; /* a negative count is a wrong word, not a repeated page */
		wrong[times]++;
		first[times] = page;
	}
	if (wrong[1]) /* else the words say more */
		for (int64_t times = 0; times <= 2; times += 2)
			if (wrong[times])
				fail_page(p, op, first[times], times_counted(p, seen, first[times]), wrong[times] - 1);
	for (int64_t page = 0; page < n; page++)
		if (times_in_parts(p, seen, right, page) != 1)
			fail_page(p, op, page, times_in_parts(p, seen, right, page), 0);
}

/* --- parts --- */

static void need_empty_jobs_rejected(struct play *p)
{
	static const char *const jobs[] = { COUNT(0), INDEX(0), COUNT(-1), INDEX(-1) };
	for (size_t i = 0; play_test(p)->day.garbage && day_is_whole(p) && i < ARRAY_LEN(jobs); i++) {
		const struct op *op = play_ask(p, 0, "%s", jobs[i]);
		if (op->status != OP_FAILED || op->code != ERROR_MALFORMED)
			FAIL_OPS(p, OPS(op), .rule = "input validation: a malformed request is rejected", .kind = FINDING_OTHER,
				.expected = play_text(p, "error %d in reply to %s", ERROR_MALFORMED, jobs[i]),
				.seen = say_answer(p, op),
				.hint = "does n1 check that `pages` is positive, and reply with the error?",
				.lesson_rule = RULE_EMPTY_JOBS,
				.subject = SUBJECT("request", op->f, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not reject it") });
	}
}

static void need_result(struct play *p, const struct op *op)
{
	const json_t *seen = json_get(play_answer(p, op), "words");
	if (!live_input_pages(p) && !json_equal(seen, one_machine(p, op))) /* a user's text has no page numbers */
		need_pages(p, op, seen);
	need_no_lost_output(p, op, seen, one_machine(p, op));
	need_output(p, op, &(struct output){ .key = "words", .what = "word", .right = one_machine(p, op),
		.if_odd = "this word is not in the requested pages. Check which pages are read, and split the text at both "
			"spaces and newlines",
		.if_missing = "trace this word from the pages that contain it, through map and shuffle, to reduce",
		.if_wrong = pages_of(p, op) == 1 ? "what does map do when a word occurs twice on the same page?" :
			play_nodes(p) == 2 ? "when a word occurs on several pages, are the values merged or overwritten?" :
			"do all workers assign this word to the same partition, and does its reducer merge the values from all "
			"of them?",
		.if_more =
			"a page with this word may have been counted twice" IF_RETRY(". Check which pages were mapped more "
			"than once"),
		.if_mixed = "the pages are correct but out of order. Sort them as numbers" });
}

static void judge(struct play *p)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = op_with_late_reply(p, history_at(play_history(p), i));
		if (!op_counts(op) || op->status != OP_OK)
			continue;
		need_keys(p, op);
		need_result(p, op);
	}
	const struct state_reads *before = read_state(p, lane_bit(0), (const char *const[]){ COUNT(1), NULL });
	need_odd_refused(p);
	need_empty_jobs_rejected(p);
	need_state_unchanged(p, before);
}

static void next_job(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)op, (void)arg;
	long long pages = rng_between(rng, swarm_range(p, "fewest pages", 1, 2, 4), 5);
	buf_printf(body, "{\"type\":\"%s\",\"pages\":%lld}", rng_below(rng, 2) ? "count" : "index", pages);
}

/* The worker that has last asked for a page; n2 if there is none. */
static int latest_reader(struct play *p)
{
	for (uint64_t seq = trace_count(play_trace(p)); seq > 0; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && e->src != 0 && lane_is_service(play_lanes(p), e->dst))
			return e->src;
	}
	return 1;
}

/* The faults must not have left anything behind that a later job, or a later crash, trips over. */
static void run_job_after_storm(struct play *p)
{
	enum { MAP_PHASE_MS = 120, CRASH_JOB_MS = 10000 };
	bool crashes = play_nodes(p) > 2 && play_supports(p, EXACT_TIME, "a crash during the last job");
	const struct op *job = play_send_body(p, -1, 0, slice_of(INDEX(3)), CRASH_JOB_MS + swarm_recovery_ms(p));
	if (crashes) {
		play_for(p, rng_between(play_rng(p), 0, MAP_PHASE_MS));
		play_kill(p, latest_reader(p));
	}
	play_wait(p, job);
	need_answer(p, job);
}

/* What goes through the service has travelled, too. */
static const lane_set all_lanes = EVERY_SENDER;

/* In real time, a timeout can repeat a task without any fault. */
static void need_traffic(struct play *p, const char *what, struct counted_messages counted, double unit, double limit,
	const char *hint)
{
	double value = (double)measure_bytes(p, counted.from, counted.to ? counted.to : all_lanes) / unit;
	need_few_bytes(p, counted, what, value, play_timed_limit(p, value, limit, "the limit on traffic"), hint);
}

static void judge_many(struct play *p)
{
	double answers = 0;
	judge(p);
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		answers += (double)history_at(play_history(p), i)->answer.n;
	if (!day_is_whole(p))
		return;
	need_spread(p, 50, "pages read");
	need_traffic(p, "bytes sent to n1 per byte of output",
		(struct counted_messages){ .from = all_lanes, .to = lane_bit(0) }, answers, 1.5,
		"n1 should receive each word only once. Do the workers run reduce, or do they send their intermediate pairs to "
		"n1?");
}

static void judge_combine(struct play *p)
{
	double text = 0;
	judge(p);
	for (size_t i = 0; i < history_count(play_history(p)); i++)
		text += (double)pages_of(p, history_at(play_history(p), i)) * (double)play_page(p, 0).n;
	if (day_is_whole(p))
		need_traffic(p, "bytes sent by nodes per byte of input",
			(struct counted_messages){ .from = lanes_all_nodes(play_lanes(p)) }, text, 1,
			"inspect a shuffle message in `dlab replay`. If it repeats a word, combine the values before sending");
}

/* --- a slow worker gets help --- */

/* A node asks a service for a page. */
static bool is_reading(struct play *p, const struct event *e)
{
	return e->kind == EVENT_SEND && lane_is_service(play_lanes(p), e->dst);
}

static bool gets_a_page(struct play *p, const struct op *op, int node)
{
	for (uint64_t seq = op->call_seq; seq < op->return_seq; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_RECV && e->dst == node && lane_is_service(play_lanes(p), e->src))
			return true;
	}
	return false;
}

/* The straggler is the node that gets no page during the job. `first` is its first request for one. Returns the first
 * request of another node for that page; NULL if there is none. */
static const struct event *second_reading(struct play *p, const struct op *op, const struct event **first)
{
	const struct trace *t = play_trace(p);
	*first = NULL;
	for (uint64_t seq = op->call_seq; !*first && seq < op->return_seq; seq++)
		if (is_reading(p, trace_at(t, seq)) && !gets_a_page(p, op, trace_at(t, seq)->src))
			*first = trace_at(t, seq);
	for (uint64_t seq = op->call_seq; *first && seq < op->return_seq; seq++) {
		const struct event *e = trace_at(t, seq);
		if (is_reading(p, e) && e->src != (*first)->src &&
			fields_same((*first)->text, e->text, "key"))
			return e;
	}
	return NULL;
}

/* With the patience of part 3, a second, the answer comes as well: but then n1 takes the slow worker for a dead one. */
static void need_help(struct play *p, const struct op *op)
{
	enum { MOST_MS = 900 };
	const struct event *a, *b = second_reading(p, op, &a);
	if (!b)
		return;
	int64_t ms = b->t_ns > a->t_ns ? (b->t_ns - a->t_ns) / NS_PER_MS : 0;
	bool is_first = op == history_at(play_history(p), 0);
	if (is_first)
		play_measure(p, "time until a backup task starts", (double)ms, "ms", play_text(p, "<= %d", MOST_MS));
	if (ms > MOST_MS && play_supports(p, EXACT_TIME, "the time limit for a backup task"))
		FAIL_OPS(p, OPS(op), .rule = "Speculative execution: a straggler gets a backup task", .kind = FINDING_OTHER,
			.expected = play_text(p,
				"an idle worker starts reading the straggler's page within %.1f s", MOST_MS / 1000.0),
			.seen = play_text(p,
				"%s requested \"%s\" at %s, and %s did not request it until %s", play_node_name(p, a->src),
				key_read_by(p, a), say_time(p, a->t_ns), play_node_name(p, b->src), say_time(p, b->t_ns)),
			.hint = is_first ?
				"does n1 wait for the task to time out? It should start a backup task earlier when a worker is idle" :
				"an earlier job has run. Which timer, count or time limit is left over from that job?",
			.evidence = { a->seq, b->seq },
			.lesson_rule = RULE_SPECULATION, .subject = SUBJECT("key", key_read_by(p, a), a->seq),
			.claims = { CLAIM(a->seq, "began to read it"),
				CLAIM_WRONG(b->seq, play_text(p, "began %s later", say_duration_ms(p, ms))) });
}

static void need_first_backup(struct play *p)
{
	need_help(p, history_at(play_history(p), 0));
}

/* The last job finds n1 idle, and the straggler's earlier tasks expired. */
static void straggle_again(struct play *p)
{
	enum { IDLE_MS = 3000, JOB_MS = 5000 };
	const struct event *slow_read;
	second_reading(p, history_at(play_history(p), 0), &slow_read);
	if (!play_sometimes(p, slow_read, "the worker with the slow disk gets a map task") || play_is_partial(p))
		return;
	play_for(p, IDLE_MS);
	play_fault(p, (struct fault){ .kind = FAULT_RATE, .from = lane_bit(slow_read->dst),
		.to = lane_bit(slow_read->src), .rate_bps = 500 });
	const struct op *job = play_send_body(p, -1, 0, slice_of(COUNT(5)), JOB_MS);
	play_wait(p, job);
	need_answer(p, job);
	judge(p);
	need_help(p, job);
}

static const struct call calls[] = {
	{ "count {pages:int}", "count_ok {words:{int}}",
		"counts the occurrences of each word on pages 0 to pages-1", NULL, CALL_WRITES, .to = "n1" },
	{ "index {pages:int}", "index_ok {words:{[int]}}",
		"lists the pages that contain each word, in ascending order", NULL, CALL_WRITES, .to = "n1" },
	{ 0 },
};

/* The last later request of the same type on the same link, before a place; or NULL. */
static const struct event *next_task(struct play *p, const struct event *task, uint64_t until)
{
	for (uint64_t seq = until; --seq > task->seq;) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (e->kind == EVENT_SEND && e->src == task->src && e->dst == task->dst && e->type == task->type &&
			trace_is_request(play_trace(p), e))
			return e;
	}
	return NULL;
}

/* A worker's answer came when n1 had given it the next task: n1 did not wait for it any more. */
static const char *why_late(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = op->call_seq; seq <= trace_count(t); seq++) {
		const struct event *answer = trace_at(t, seq);
		if (answer->kind != EVENT_SEND || answer->dst != op->node || !lane_is_node(play_lanes(p), answer->src))
			continue;
		const struct event *asked = trace_request(t, answer);
		const struct event *again = asked && asked->seq > op->call_seq ? next_task(p, asked, seq) : NULL;
		if (again)
			return play_text(p, "%s, and another of that type at %s, before the reply at %s. Was it still waiting for "
				"that reply? Are a worker's own timeouts shorter than the coordinator's task timeout?",
				say_event(p, asked->seq), say_time(p, again->t_ns),
				say_time(p, answer->t_ns));
	}
	return NULL;
}

/* A worker that is up, and that n1 has not used during this job, although it did before. */
static const char *why_unused(struct play *p, const struct op *op)
{
	for (int worker = 1; worker < play_nodes(p); worker++) {
		uint64_t last = last_event(p, EVENT_SEND, op->node, worker, trace_count(play_trace(p)));
		if (last && last < op->call_seq && play_is_up(p, worker))
			return play_text(p, "%s is up, but has got no task of this job: %s, and nothing since. Does n1 still count it "
				"as busy or failed, after a task of an earlier job? If not, is every open task assigned again?",
				play_node_name(p, worker), hint_cite(p, last));
	}
	return NULL;
}

/* Where somebody asked later, and was answered, the first job may have been forgotten for the second one. */
static const char *why_silent(struct play *p, const struct op *op)
{
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *other = history_at(play_history(p), i);
		if (other->status == OP_OK && other->node == op->node && other->client != op->client &&
			other->call_seq > op->call_seq && other->call_ns < op->call_ns + NS_PER_S)
			return "a later job got its reply. Did that job overwrite the first one? Is there room for any number of "
				"waiting jobs, even equal ones?";
	}
	const char *late = why_late(p, op);
	return late ? late : why_unused(p, op);
}

#define PART(word, says, how) { .id = word, .title = says, .settle_ms = 100, .judge = how, .unanswered = why_silent }
static const struct part one = PART("one", "map and reduce", judge), crash = PART("crash", "worker failures", judge),
	slow = PART("slow", "stragglers", judge), many = PART("many", "the shuffle", judge_many),
	combine = PART("combine", "combiners", judge_combine),
	storm = { .id = "storm", .title =
	"randomized faults", .settle_ms = 10000, .last = "{\"type\":\"count\",\"pages\":4}",
		.next = next_job, .judge = judge, .unanswered = why_unused };

#define ASK(...) .clients = 1, .answered = 100, .asks = (const char *const[]){ __VA_ARGS__, NULL }
/* A page takes 80 ms to read, as if from a disk. */
#define DISK "rate lin-kv > nodes 100kB/s"
#define EACH(n, how) .nodes = n, .part = &how
/* Messages take equally long: then a worker's steps come in few orders, and each has its turn. */
#define STEPS .limit_ms = 900000, .network = { .mean_ns = NS_PER_MS, .dist = DIST_CONSTANT }

/* The last arrival, during the job, of a message that n1 had sent before it; or NULL. */
static const struct event *stale_arrival(struct play *p, const struct op *job)
{
	const struct event *last = NULL;
	FOR_EVENTS(e, p, job->call_seq, EVENT_RECV, NULL) {
		const struct event *sent = e->src == job->node ? trace_message(play_trace(p), e->msg) : NULL;
		if (sent && sent->seq < job->call_seq && e->seq < job->return_seq)
			last = e;
	}
	return last;
}

/* Earlier counts had the right form, so a list in this one is a wrong result and not a wrong reply format. */
static void need_no_page_lists(struct play *p, const struct op *count)
{
	const struct event *stale = stale_arrival(p, count);
	const char *word;
	json_t *value, *words = json_get(play_answer(p, count), "words");
	json_object_foreach(words, word, value)
		if (stale && json_is_array(value))
			FAIL_OPS(p, OPS(count), .rule = "Correct output: the result matches a sequential run",
				.kind = FINDING_SAFETY, .expected = "a count for each word",
				.seen = play_text(p, "\"%s\" has a list, as in an index", play_quote(p, slice_of(word))),
				.hint = play_text(p, "%s, which n1 had sent before this job. Does a worker return map output only for "
					"the job that it belongs to?", hint_cite(p, stale->seq)),
				.lesson_rule = RULE_LATE_MESSAGES,
				.subject = SUBJECT("word", play_quote(p, slice_of(word)), count->call_seq),
				.claims = { CLAIM(stale->seq, "got a stale message"),
					CLAIM_WRONG(count->return_seq, "returned a list") });
}

/* The workers restart between map and reduce, and then receive delayed map tasks of the previous job. So they hold the
 * right pages, mapped by the wrong program. Random faults almost never produce this order. */
static void deliver_stale_tasks(struct play *p)
{
	enum { STALE_MS = 4000, HOP_MS = 200, WAIT_MS = 30000 };
	const lane_set coordinator = lane_bit(0), workers = lanes_all_nodes(play_lanes(p)) & ~coordinator;
	play_for(p, STALE_MS); /* until the workload's tasks have ended */
	play_latency(p, coordinator, workers, STALE_MS, 0, DIST_CONSTANT);
	const struct op *index = play_send_body(p, -1, 0, slice_of(INDEX(3)), WAIT_MS);
	play_for(p, HOP_MS / 4);
	play_latency(p, coordinator, workers, HOP_MS, 0, DIST_CONSTANT);
	play_for(p, STALE_MS - 7 * HOP_MS / 4);

	/* The new map tasks arrive after 1 hop, the stale ones after 1.5, and the reduce tasks after 2. */
	const struct op *count = play_send_body(p, -1, 0, slice_of(COUNT(3)), WAIT_MS);
	play_for(p, 5 * HOP_MS / 4);
	for (int worker = 1; worker < play_nodes(p); worker++) {
		play_kill(p, worker);
		play_start(p, worker);
	}
	play_for(p, HOP_MS);
	play_calm(p);
	const struct op *jobs[] = { index, count };
	for (size_t i = 0; i < ARRAY_LEN(jobs); i++) {
		play_wait(p, jobs[i]);
		need_answer(p, jobs[i]);
	}
	need_no_page_lists(p, count);
	judge(p);
}

/* Either straggler's task may be the first to get a backup. */
static void answer_tasks_twice(struct play *p)
{
	enum { IDLE_MS = 4000, WAIT_MS = 30000 };
	for (int straggler = 2; straggler < play_nodes(p); straggler++) {
		play_for(p, IDLE_MS);
		const struct op *job = play_send_body(p, -1, 0, slice_of(COUNT(3)), WAIT_MS);
		hold_results_until_backup(p, straggler);
		play_wait(p, job);
		need_answer(p, job);
	}
	judge(p);
}

/* With one worker, a shuffle that fetches all pairs at once meets the limit on a message's size. */
static void index_four_pages(struct play *p)
{
	need_answer(p, play_ask(p, 0, "%s", INDEX(4)));
	judge(p);
}

/* Jobs wait in line, some of them equal. Each gets time for those ahead of it. */
static void play_burst(struct play *p)
{
	enum { JOBS = 20, REAL_TIME_JOBS = 4, JOB_MS = 5000 };
	static const char *const bodies[] = { COUNT(2), INDEX(1), COUNT(1), COUNT(1), INDEX(2) };
	const struct op *jobs[JOBS];
	size_t count = play_supports(p, EXACT_TIME, "a burst of more than 4 jobs") ? JOBS : REAL_TIME_JOBS;
	for (size_t i = 0; i < count; i++)
		jobs[i] = play_send_body(p, -1, 0, slice_of(bodies[i % ARRAY_LEN(bodies)]), (int64_t)count * JOB_MS);
	for (size_t i = 0; i < count; i++) {
		play_wait(p, jobs[i]);
		need_answer(p, jobs[i]);
	}
	judge(p);
}

/* --- the optional part: tasks that outlast any timeout that suits the other tests --- */

enum { LONG_JOB_MS = 120000 };

static const char *why_endless(struct play *p, const struct op *op)
{
	(void)p, (void)op;
	return "every attempt of a task takes several seconds. Does its timeout grow, or does n1 accept a late result? "
		"Does the worker wait long enough for its page?";
}

static const struct part long_tasks = { .id = "long", .title = "long tasks", .settle_ms = 100, .judge = judge,
	.unanswered = why_endless };

static const struct test optional_tests[] = {
	{ .id = "long-map", .title = "every disk needs 4 s for a page", EACH(4, long_tasks),
		.limit_ms = LAB_LIMIT_MS + LONG_JOB_MS,
		.day = { ASK(COUNT(3)), .count = 1, .answer_ms = LONG_JOB_MS, .weather = "latency lin-kv > nodes mean 4s" } },
	{ 0 },
};

static bool worker_reads_again(const struct play *p)
{
	lane_set readers = 0;
	FOR_EVENTS(e, p, 0, EVENT_SEND, "read") {
		if (readers & lane_bit(e->src))
			return true;
		readers |= lane_bit(e->src);
	}
	return false;
}

/* After the last page has been read, a message from n1 names a worker. */
static bool names_holders(const struct play *p)
{
	bool is_named = false;
	FOR_EVENTS(e, p, 0, EVENT_SEND, NULL) {
		is_named &= !event_is(p, e, "read");
		is_named |= e->src == 0 && text_holds_value(e->text, SLICE("\"n2\""));
	}
	return is_named && worker_reads_again(p);
}

static const struct test_mark shuffle_marks[] = {
	{ "spread", "every worker reads a page", .step = "Assign map tasks", .sent = "read", .senders = 4,
		.rules = { 9 } },
	{ "next", "a worker goes on to another page", .step = "Keep the workers busy", .sent = "read", .senders = 4,
		.shown_by = worker_reads_again, .rules = { 8, 9 } },
	{ "reduce", "n1 tells a worker who holds the pages", .step = "Assign reduce tasks",
		.shown_by = names_holders, .rules = { 10 } },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "one-page", .title = "word count of one page", .points = 2, EACH(2, one),
		.day = { ASK(COUNT(1)), .count = 1 } },
	{ .id = "one-count", .title = "word count on one worker", .points = 8, EACH(2, one),
		.day = { ASK(COUNT(1), COUNT(3)), .count = 2 } },
	{ .id = "one-index", .title = "inverted index on one worker", .points = 5, EACH(2, one),
		.day = { ASK(INDEX(1), INDEX(2)), .count = 2 },
		.phases = PHASES(
			{ "pages", "one page is indexed, and then two", .play = day_play },
			{ "size-limit", "the pairs of four pages exceed one message", .play = index_four_pages }) },
	{ .id = "one-garbage", .title = "malformed requests are harmless", .points = 5, EACH(2, one),
		.day = { ASK(COUNT(1)), .garbage = true } },
	{ .id = "many-count", .title = "word count on four workers", .points = 15, EACH(5, many), .marks = shuffle_marks,
		.day = { ASK(COUNT(10)), .count = 1, .weather = DISK } },
	{ .id = "many-jobs", .title = "concurrent and consecutive jobs", .points = 5, EACH(5, many),
		.day = { ASK(INDEX(12), COUNT(8), INDEX(5)), .at_once = 2, .count = 2, .weather = DISK },
		.phases = PHASES(
			{ "pairs", "an index and a count arrive together, twice", .play = day_play },
			{ "burst", "20 small jobs arrive together", .play = play_burst }) },
	{ .id = "many-quiet", .title = "idle workers do not poll", .points = 5, .kind = TEST_EFFICIENCY, EACH(5, many),
		.day = { ASK(COUNT(8)), .count = 4, .rate = 0.5, .weather = DISK, .per_request = 200 } },
	{ .id = "crash-map", .title = "a worker crashes during map", .points = 10, EACH(4, crash),
		.day = { ASK(COUNT(9), INDEX(2)), .count = 2, .weather = DISK "; kill n? after 2 read" } },
	{ .id = "crash-back", .title = "a worker restarts without its data", .points = 10, EACH(4, crash),
		.day = { ASK(COUNT(9)), .count = 2, .weather = DISK "; kill n? for 20ms after 2 read" } },
	{ .id = "crash-any", .title = "a worker crashes at each step", .points = 10, EACH(4, crash), STEPS,
		.day = { ASK(COUNT(3)), .ms = 800000, .rate = 1, .weather = DISK "; kill n? for 8s at every step of count" } },
	{ .id = "slow-disk", .title = "one worker has a slow disk", .points = 10, EACH(4, slow),
		.day = { ASK(COUNT(5), INDEX(9)), .count = 2, .weather = DISK "; rate lin-kv > n? 500B/s" },
		.phases = PHASES(
			{ "jobs", "two jobs run while one worker reads slowly", .play = day_play },
			{ "backup", "the first job got a backup task in time", .play = need_first_backup },
			{ "again", "after 3 s without jobs, another one needs a backup",
				.play = straggle_again }) },
	{ .id = "slow-late", .title = "tasks and replies arrive late or twice", .points = 5, EACH(4, slow),
		.limit_ms = 180000,
		.day = { ASK(COUNT(9), COUNT(5)), .count = 8, .answer_ms = 10000,
			.weather = DISK "; latency n? > nodes mean 300ms exponential; duplicate nodes > nodes 30%" },
		.phases = PHASES(
			{ "replies", "one worker's messages are late, and some come twice", .play = day_play },
			{ "stale-tasks", "restarted workers get tasks of the previous job",
				.play = deliver_stale_tasks },
			{ "both-copies", "a task and its backup finish before another task",
				.play = answer_tasks_twice, .needs = EXACT_TIME }) },
	{ .id = "combine", .title =
		"traffic is smaller than the input", .points = 5, .kind = TEST_EFFICIENCY, EACH(5, combine),
		.day = { ASK(COUNT(12)), .count = 1, .weather = DISK } },
	{ STORMS, .points = 5, EACH(4, storm), .swarm = { .min_nodes = 2, .max_nodes = 5 },
		.day = { .clients = 3, .rate = 6, .ms = 1500, .answer_ms = 3000, .weather = DISK "; squall for 1500ms" },
		.phases = PHASES(
			{ "faults", "jobs run under random faults", .play = day_play },
			{ "last-job", "one more job, during which a worker may crash",
				.play = run_job_after_storm, .slot = BEFORE_JUDGE }) },
	{ 0 },
};

static const struct property_rule rules[] = {
	RULE(2, "correct count"), RULE(3, "correct index"), RULE(5, "input validation"), RULE(8, "load balancing"),
	RULE(9, "parallelism"), RULE(10, "bytes sent to n1 per byte of output"), RULE(12, "message budget"),
	RULE(19, "bytes sent by nodes per byte of input"), RULE(13, "exactly-once processing"),
	RULE_IN("one", 2, "exactly-once processing"), RULE_IN("many", 2, "exactly-once processing"),
	RULE(4, "availability"), RULE_IN("crash", 14, "availability"), RULE_IN("slow-disk", 16, "availability"),
	RULE_IN("slow-late", 17, "availability"), RULE_IN("storm", 20, "availability"), RULE_IN("long", 23, "availability"),
	RULE_IN("one-page", 2, "reply format"), RULE_IN("one-count", 2, "reply format"),
	RULE_IN("one-index", 3, "reply format"),
	{ 0 },
};

static void take_job(struct play *p, struct op *op)
{
	enum { MOST_PAGES = 1000 };
	bool is_learners_own = !op_is(op, "count") && !op_is(op, "index");
	if (is_learners_own || pages_of(p, op) < 1 || pages_of(p, op) > MOST_PAGES + live_input_pages(p))
		live_exclude(p, op, NULL);
}

static void check_job(struct play *p, const struct op *op)
{
	if (op->status == OP_OK)
		need_result(p, op);
}

static const char *broken_promise(struct play *p)
{
	enum { LESSON_PAGES = 12 };
	if (live_input_pages(p))
		return "the lesson promises at most 12 pages, each ending with its number, and --input does not";
	FOR_OPS(op, p, NULL)
		if (op->status != OP_FAILED && pages_of(p, op) > LESSON_PAGES)
			return "the lesson promises that a job has at most 12 pages";
	return live_bypassed_coordinator(p, NULL);
}

const struct lab lab_mapreduce = {
	.id = "mapreduce", .title = "fault-tolerant batch processing", .stage = 6, .kind = LAB_LINES, .tests = tests,
	.live_setup = LIVE_SETUP(.bench = { .nodes = "2,4", .clients = "2", .min_nodes = 2 }, LIVE_WORKLOADS(
		{ .next = next_job, .day = { .clients = 2, .rate = 4, .answer_ms = 20000 } }),
		.shown = { .settings = "task_ms=500", .fast_settings = "task_ms=0" },
		LIVE_EXAMPLES({ "n1 count pages=1", .is_slow = true })),
	.optional = optional_tests, .calls = calls, .pages = true,
	.live = LIVE_CHECKS({ "correct output, exactly-once processing", .restart_part = "crash", .request = take_job,
		.requests = "*", .each = check_job, .broken_assumption = broken_promise, .with_old_data = "correct output" }),
	.picture = &mapreduce_picture, .rules = rules
};

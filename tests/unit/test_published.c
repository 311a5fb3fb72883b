/* The checkers on histories that others have published: operations of Maelstrom runs, with what Jepsen's checkers
 * (set-full, Knossos, Elle, kafka) said of them. DLAB_HISTORIES names their folder:
 *
 *   verdicts.tsv                 "lin-kv/07	true": every run, with the verdict of its workload
 *   lin-kv/07/history.edn        one event a line: an operation begins, or ends
 *   lin-kv/07/results.edn        all that was said of it
 *
 * Every kind of history there has its judge below, which turns it into the input of one of our checkers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <cmocka.h>

#include "skip.h"

#include "base/files.h"
#include "judge/check/check.h"
#include "judge/check/check_kafka.h"
#include "judge/check/check_linear.h"
#include "judge/check/counter_sums.h"
#include "judge/check/ops_file.h"
#include "judge/check/txn_model.h"

/* --- reading a history --- */

enum { PROCESSES = 4096, FILE_MAX = 16 << 20 };
enum { FAILED = 0 }; /* instead of the place where a call ended; LIN_MAYBE: no answer */

struct call {
	const char *f, *asked, *answer; /* borrowed from the text: what stands behind ":f :" and ":value " */
	uint64_t call, ret;
	int64_t call_ns, ret_ns;
	int process;
	bool final; /* asked when all else had ended */
};

struct history {
	struct arena arena;
	struct buf text;
	struct slice source; /* the text as it was; the other one is cut into lines */
	struct call *call;
	size_t n;
	int clients; /* processes before the first crash: a crashed one goes on as its number + clients */
	bool crashed;
};

/* What stands behind ":key " in a line, NULL when it is not there. */
static const char *after_key(const char *line, const char *key)
{
	const char *at = strstr(line, key);
	return at ? at + strlen(key) : NULL;
}

static bool begins(const char *text, const char *word)
{
	return strncmp(text, word, strlen(word)) == 0;
}

static void take_line(struct history *h, const char *line, uint64_t place, size_t *open)
{
	const char *process = after_key(line, ":process "), *time = after_key(line, ":time ");
	const char *type = after_key(line, ":type :"), *value = after_key(line, ":value ");
	if (!process || *process < '0' || *process > '9') /* who makes the faults */
		return;
	int who = atoi(process);
	int64_t t_ns = time ? strtoll(time, NULL, 10) : 0;
	assert_true(who < PROCESSES && type && value);
	if (begins(type, "invoke")) {
		h->call[h->n] = (struct call){ .f = after_key(line, ":f :"), .asked = value, .process = who, .call = place,
			.ret = LIN_MAYBE, .call_ns = t_ns, .final = strstr(line, ":final? true") };
		open[who] = h->n++;
		if (!h->crashed && who >= h->clients)
			h->clients = who + 1;
		return;
	}
	struct call *c = &h->call[open[who]];
	h->crashed |= begins(type, "info");
	if (begins(type, "ok")) {
		c->answer = value;
		c->ret = place;
		c->ret_ns = t_ns;
	} else if (begins(type, "fail")) {
		c->ret = FAILED;
	}
}

/* Takes the text, and cuts it into lines. */
static void history_read(struct history *h, struct buf text)
{
	size_t lines = 1, open[PROCESSES] = { 0 };
	uint64_t place = 0;
	char *rest = NULL;
	*h = (struct history){ .text = text };
	buf_cstr(&h->text);
	arena_init(&h->arena);
	h->source = arena_copy(&h->arena, buf_as_slice(&text));
	for (size_t i = 0; i < text.n; i++)
		lines += text.s[i] == '\n';
	h->call = arena_alloc(&h->arena, lines * sizeof *h->call);
	for (char *line = strtok_r(h->text.s, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		take_line(h, line, ++place, open);
}

static void history_done(struct history *h)
{
	arena_done(&h->arena);
	buf_done(&h->text);
}

/* The next number, or LIN_NIL; passes over brackets. */
static int64_t take_value(const char **at)
{
	char *end;
	*at += strspn(*at, " [");
	if (begins(*at, "nil")) {
		*at += 3;
		return LIN_NIL;
	}
	int64_t v = strtoll(*at, &end, 10);
	*at = end;
	return v;
}

/* --- the judges: enum lin_verdict --- */

static void same_count(const char *results, const char *key, size_t got)
{
	const char *at = after_key(results, key);
	if (!at || strtoull(at, NULL, 10) != got)
		fail_msg("%s is %.10s published, %zu here", key, at ? at : "missing", got);
}

/* Operations for the checker of linearizability, as many as come. */
struct ops {
	struct lin_op *op; /* in the history's arena */
	size_t n, room;
};

static struct lin_op *ops_add(struct history *h, struct ops *o, const struct call *c, int f, int64_t key)
{
	if (o->n == o->room) {
		struct lin_op *more = arena_alloc(&h->arena, (o->room * 2 + 64) * sizeof *more);
		if (o->n)
			memcpy(more, o->op, o->n * sizeof *more);
		o->op = more;
		o->room = o->room * 2 + 64;
	}
	o->op[o->n] = (struct lin_op){ .f = f, .key = key, .call = c->call, .ret = c->ret, .client = c->process, .result = 1 };
	return &o->op[o->n++];
}

static int judge_linear(struct history *h, const struct ops *o)
{
	struct lin_report r = lin_check(&h->arena, &lin_map, o->op, o->n, NULL);
	assert_true(r.verdict != LIN_FAIL || (r.core_n > 0 && r.core_minimal));
	return r.verdict;
}

/* An id is a cell that is taken once: by compare-and-set from nil, which the second to take it could not have done. */
static int judge_unique_ids(struct history *h, const char *results)
{
	struct ops o = { .n = 0 };
	for (size_t i = 0; i < h->n; i++) {
		const struct call *c = &h->call[i];
		size_t first = 0;
		if (!c->answer)
			continue;
		while (!h->call[first].answer || strcmp(h->call[first].answer, c->answer) != 0)
			first++;
		struct lin_op *op = ops_add(h, &o, c, LIN_CAS, (int64_t)first);
		op->from = LIN_NIL;
		op->value = 1;
	}
	same_count(results, ":acknowledged-count ", o.n);
	return judge_linear(h, &o);
}

/* Knossos takes an answer of nil for "not known"; for us nil is the value of a key that was never written: stricter. */
static int judge_lin_kv(struct history *h, const char *results)
{
	(void)results;
	struct ops_file f;
	struct err e;
	if (ops_read(&h->arena, h->source, &(struct ops_options){ .object = ops_object_find("kv") }, &f, &e) != 0)
		fail_msg("%s", e.text);
	struct ops o = { .op = f.op, .n = f.n };
	int strict = judge_linear(h, &o);
	for (size_t i = 0; i < o.n; i++)
		if (o.op[i].f == LIN_READ && o.op[i].result == LIN_NIL)
			o.op[i].result = LIN_ANY;
	int verdict = judge_linear(h, &o);
	assert_true(strict == LIN_FAIL || verdict == LIN_PASS);
	return verdict;
}

/* --- a counter: in the end each node shows the sum --- */

static int judge_counter(struct history *h, const char *results)
{
	(void)results;
	struct counter_delta *deltas = arena_alloc(&h->arena, (h->n + 1) * sizeof *deltas);
	size_t n = 0;
	for (const struct call *c = h->call; c < h->call + h->n; c++)
		if (begins(c->f, "add") && c->ret != FAILED)
			deltas[n++] = (struct counter_delta){ strtoll(c->asked, NULL, 10), c->answer != NULL };
	struct counter_sums sums = counter_sums_of(&h->arena, deltas, n);
	for (const struct call *c = h->call; c < h->call + h->n; c++)
		if (c->final && c->answer && !counter_sums_contain(&sums, strtoll(c->answer, NULL, 10)))
			return LIN_FAIL;
	return LIN_PASS;
}

/* --- Kafka-style logs --- */

/* The published runs record nothing for their final polls, so only the level `consistent` can be decided. */
static int judge_kafka(struct history *h, const char *results)
{
	struct consistency_report reports[OPS_LEVELS_MAX];
	struct ops_file f;
	struct err e;
	size_t sent = 0;
	if (ops_read(&h->arena, h->source, &(struct ops_options){ .object = NULL }, &f, &e) != 0)
		fail_msg("%s", e.text);
	assert_string_equal(f.object->levels[1].name, "consistent");
	for (size_t i = 0; i < f.history.n; i++)
		sent += f.log_ops[i].f == KAFKA_SEND && f.log_ops[i].got.n;
	const char *sends = after_key(results, ":send {");
	assert_non_null(sends);
	same_count(sends, ":ok-count ", sent);
	f.object->judge(&h->arena, &f, CONSISTENCY_ALL, reports);
	return reports[1].verdict;
}

/* --- transactions on registers --- */

enum { STEPS = 16 };

/* [[:r 6 nil] [:w 8 1]] */
static size_t take_steps(struct txn_micro *m, const char *at)
{
	size_t n = 0;
	for (; (at = strstr(at, "[:")); n++) {
		assert_true(n < STEPS);
		m[n].f = at[2] == 'w' ? TXN_APPEND : TXN_READ;
		at += 3;
		m[n].key = take_value(&at);
		m[n].value = take_value(&at);
		m[n].list = &m[n].value;
		m[n].list_n = m[n].value != LIN_NIL;
	}
	return n;
}

/* Elle lists the models that a history rules out under :not and :also-not. The version that made these results also
 * rules out two models for a lost update, which they allow (Cerone et al., 2015). Later versions do not. */
static bool is_ruled_out(const char *listed, const char *name)
{
	if (strcmp(name, "causal-cerone") == 0 || strcmp(name, "prefix") == 0)
		name = "read-atomic";
	for (const char *at = listed; (at = strstr(at, name)); at++)
		if (at[-1] == ':' && strchr(" \n}", at[strlen(name)]))
			return true;
	return false;
}

static int judge_registers(struct history *h, const char *results)
{
	struct txn *txn = arena_zero(&h->arena, (h->n + 1) * sizeof *txn);
	struct txn_case history = { .txns = txn, .n = h->n, .registers = true, .as_elle = true };
	const char *level = "read-committed", *listed = results ? after_key(results, ":not ") : NULL;
	bool committed = false;
	for (size_t i = 0; i < h->n; i++) {
		const struct call *c = &h->call[i];
		struct txn_micro *micro = arena_alloc(&h->arena, STEPS * sizeof *micro);
		txn[i] = (struct txn){ .call = c->call, .ret = c->ret, .client = c->process, .micro = micro, .index = i,
			.micro_n = take_steps(micro, c->answer ? c->answer : c->asked),
			.status = c->answer ? TXN_OK : c->ret == FAILED ? TXN_FAILED : TXN_MAYBE };
		committed |= c->answer != NULL;
	}
	for (const struct txn_model *m = txn_models; listed && m->name; m++)
		if (m->order == TXN_ANY_ORDER && is_ruled_out(listed, m->name) != !!txn_model_violation(&h->arena, m, &history))
			fail_msg("the published results disagree about %s", m->name);
	/* A run without a successful operation fails, in dlab as in Elle. */
	return committed && !txn_model_violation(&h->arena, txn_model_next(&level), &history) ? LIN_PASS : LIN_FAIL;
}

/* --- a set of values that every node shows in the end ---
 *
 * Set-full sees all nodes as one set, so with all reads on one node set_check must say exactly what it says: the same
 * values stable, lost, never read and stale, and the same latencies.
 *
 * Per node set_check is stricter, and never milder: a value that set-full calls lost is lost on the node that answered
 * the last read without it. Beyond that, three things differ. A value that the last read showed is "stable" for
 * set-full although other nodes never show it. Values that nobody added are passed over by it. And values shown twice
 * are never reported, because its test for them is the wrong way round (it looks for counts below 1). */

struct seen_set {
	struct set_add *add;
	struct set_read *read;
	size_t adds, reads;
};

/* [1 2 3]; nil: some nodes write null for an empty list */
static void take_read(struct history *h, struct set_read *r, const struct call *c)
{
	size_t room = 1;
	for (const char *at = c->answer; *at && *at != ']'; at++)
		room += *at == ' ';
	int64_t *values = arena_alloc(&h->arena, room * sizeof *values);
	*r = (struct set_read){ .node = c->process, .call = c->call, .call_ns = c->call_ns, .ret = c->ret, .ret_ns = c->ret_ns,
		.values = values };
	if (*c->answer != '[')
		return;
	for (const char *at = c->answer + 1; *at != ']'; at += *at == ' ') {
		char *end;
		values[r->n] = strtoll(at, &end, 10);
		if (end == at) /* a text: nobody added it */
			values[r->n] = -1;
		r->n++;
		at += strcspn(at, " ]");
	}
}

static struct seen_set set_read_all(struct history *h)
{
	struct seen_set s = { .add = arena_alloc(&h->arena, (h->n + 1) * sizeof *s.add),
		.read = arena_alloc(&h->arena, (h->n + 1) * sizeof *s.read) };
	for (size_t i = 0; i < h->n; i++) {
		const struct call *c = &h->call[i];
		if (begins(c->f, "broadcast"))
			s.add[s.adds++] = (struct set_add){ .value = strtoll(c->asked, NULL, 10), .call = c->call,
				.ret = c->answer ? c->ret : 0, .ret_ns = c->ret_ns };
		else if (c->answer)
			take_read(h, &s.read[s.reads++], c);
	}
	return s;
}

static int ascending(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
	return x < y ? -1 : x > y;
}

static void same_latencies(struct history *h, const char *results, const struct set_report *r)
{
	static const struct {
		const char *key;
		double q;
	} quantiles[] = { { "{0 ", 0 }, { " 0.5 ", 0.5 }, { " 0.95 ", 0.95 }, { " 0.99 ", 0.99 }, { " 1 ", 1 } };
	const char *at = after_key(results, ":stable-latencies ");
	int64_t *ms = arena_alloc(&h->arena, (r->n + 1) * sizeof *ms);
	size_t n = 0, stale = 0;
	for (size_t i = 0; i < r->n; i++)
		if (r->values[i].fate == SET_STABLE)
			ms[n++] = r->values[i].stable_ns / NS_PER_MS;
	for (size_t i = 0; i < n; i++)
		stale += ms[i] > 0;
	same_count(results, ":stale-count ", stale);
	qsort(ms, n, sizeof *ms, ascending);
	for (size_t i = 0; n && at && i < ARRAY_LEN(quantiles); i++) {
		size_t k = (size_t)(quantiles[i].q * (double)n);
		same_count(at, quantiles[i].key, (size_t)ms[k < n ? k : n - 1]);
	}
}

static struct set_report check_nodes(struct history *h, const struct seen_set *s, int nodes)
{
	struct set_read *reads = arena_alloc(&h->arena, (s->reads + 1) * sizeof *reads);
	memcpy(reads, s->read, s->reads * sizeof *reads);
	for (size_t i = 0; i < s->reads; i++)
		reads[i].node %= nodes;
	return set_check(&h->arena, s->add, s->adds, reads, s->reads);
}

static int judge_set(struct history *h, const char *results)
{
	struct seen_set s = set_read_all(h);
	struct set_report whole = check_nodes(h, &s, 1);
	same_count(results, ":attempt-count ", whole.n);
	same_count(results, ":stable-count ", whole.stable);
	same_count(results, ":lost-count ", whole.lost);
	same_count(results, ":never-read-count ", whole.never_read);
	same_latencies(h, results, &whole);
	struct set_report each = check_nodes(h, &s, h->clients > 0 && h->clients <= NODES_MAX ? h->clients : 1);
	for (size_t i = 0; i < whole.n; i++)
		assert_true(whole.values[i].fate != SET_LOST || each.values[i].fate == SET_LOST);
	assert_int_equal(whole.phantoms, each.phantoms);
	assert_int_equal(whole.doubled, each.doubled);
	return whole.lost ? LIN_FAIL : LIN_PASS;
}

/* --- the tests --- */

#define INVOKE(who, what) "{:type :invoke, :process " who ", " what "}\n"
#define OK(who, what) "{:type :ok, :process " who ", " what "}\n"

static const struct kind {
	const char *folder;
	int (*judge)(struct history *, const char *results);
	const char *wrong; /* a history that is wrong, where none of the published ones is: its judge must see that */
	const char *wrong_results;
} kinds[] = {
	{ .folder = "broadcast/", .judge = judge_set },
	{ .folder = "g-counter/", .judge = judge_counter },
	{ .folder = "lin-kv/", .judge = judge_lin_kv },
	{ .folder = "kafka/", .judge = judge_kafka, .wrong_results = ":send {:ok-count 1",
		.wrong = INVOKE("0", ":f :send, :value [[:send \"7\" 1]]") OK("0", ":f :send, :value [[:send \"7\" [0 1]]]")
			INVOKE("1", ":f :poll, :value [[:poll]]") OK("1", ":f :poll, :value [[:poll {\"7\" [[0 2]]}]]") },
	{ .folder = "txn-rw-register/", .judge = judge_registers,
		.wrong = INVOKE("0", ":f :txn, :value [[:w 1 1] [:r 2 nil]]") INVOKE("1", ":f :txn, :value [[:w 2 1] [:r 1 nil]]")
			OK("0", ":f :txn, :value [[:w 1 1] [:r 2 1]]") OK("1", ":f :txn, :value [[:w 2 1] [:r 1 1]]") },
	{ .folder = "unique-ids/", .judge = judge_unique_ids, .wrong_results = ":acknowledged-count 2",
		.wrong = INVOKE("0", ":f :generate, :value nil") OK("0", ":f :generate, :value \"n0-1\"")
			INVOKE("1", ":f :generate, :value nil") OK("1", ":f :generate, :value \"n0-1\"") },
};

static void wrong_histories(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++) {
		struct history h;
		struct buf text = BUF_EMPTY;
		if (!kinds[i].wrong)
			continue;
		buf_str(&text, kinds[i].wrong);
		history_read(&h, text);
		assert_int_equal(kinds[i].judge(&h, kinds[i].wrong_results), LIN_FAIL);
		history_done(&h);
	}
}

static const struct kind *kind_of(const char *run)
{
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		if (begins(run, kinds[i].folder))
			return &kinds[i];
	fail_msg("%s: no judge here reads this kind of history", run);
	return NULL;
}

static struct buf read_file(const char *root, const char *run, const char *name)
{
	char *path = xasprintf("%s/%s/%s", root, run, name);
	struct buf text = BUF_EMPTY;
	struct err e;
	if (file_read(path, FILE_MAX, &text, &e) != 0)
		fail_msg("%s", e.text);
	free(path);
	return text;
}

static void compare(const char *root, const char *run, const char *published)
{
	static const char *const words[] = { [LIN_PASS] = "true", [LIN_FAIL] = "false", [LIN_UNKNOWN] = ":unknown" };
	struct buf results = read_file(root, run, "results.edn");
	struct history h;
	history_read(&h, read_file(root, run, "history.edn"));
	int verdict = kind_of(run)->judge(&h, buf_cstr(&results));
	if (strcmp(published, ":unknown") == 0) /* their checker gave up */
		print_message("%s: here %s\n", run, words[verdict]);
	else if (strcmp(published, words[verdict]) != 0)
		fail_msg("%s: published %s, here %s", run, published, words[verdict]);
	history_done(&h);
	buf_done(&results);
}

static FILE *open_verdicts(const char *root)
{
	char *path = xasprintf("%s/verdicts.tsv", root ? root : "");
	FILE *in = root ? fopen(path, "r") : NULL;
	if (!root)
		print_message("skipped: DLAB_HISTORIES does not name a folder of published histories\n");
	else if (!in)
		print_message("skipped: there are no published histories in %s\n", root);
	free(path);
	return in;
}

static void published_histories(void **state)
{
	(void)state;
	const char *root = getenv("DLAB_HISTORIES");
	size_t agree[ARRAY_LEN(kinds)] = { 0 };
	char line[256], run[64], valid[64];
	FILE *in = open_verdicts(root);
	if (!in)
		SKIP_BECAUSE("DLAB_HISTORIES names no histories");
	while (fgets(line, sizeof line, in))
		if (sscanf(line, "%63[^\t]\t%63[^\t\n]", run, valid) == 2 && strchr(run, '/')) {
			compare(root, run, valid);
			agree[kind_of(run) - kinds]++;
		}
	fclose(in);
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		print_message("%s: %zu agree\n", kinds[i].folder, agree[i]);
	for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
		assert_true(agree[i] > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(wrong_histories), cmocka_unit_test(published_histories) };
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* `dlab check` on the histories of a generated store. A correct store is never accused, and a report does not depend on
 * how its history is written. Golden files keep the reports of buggy stores, and the errors for damaged files. */
#include "history_store.h"
#include "tally.h"

#include "judge/check/ops_file.h"

static const char *const workload_names[] = { "register", "kv", "list", "append", "set", "counter", "queue", "mutex",
	"lock", "bank", "echo", "unique-ids", "kafka", "list-append", "rw-register" };

enum syntax { EDN, JSON, JSON_ARRAY, WRAPPED, CAPITALIZED, PREFIXED, TUPLES, COLUMNS, SYNTAXES };

static const char *as_edn(const char *json)
{
	char *edn = FORMAT("%s", json);
	for (char *c = edn; *c; c++)
		if (*c == ':' || *c == ',')
			*c = ' ';
		else if (strncmp(c, "null", 4) == 0)
			memcpy(c, "nil ", 4);
	return edn;
}

static void write_event(struct buf *b, enum syntax syntax, size_t i)
{
	const struct store_event *e = &store.event[i];
	bool is_tuple = e->key >= 0 && syntax >= TUPLES;
	bool has_comma = (syntax == JSON_ARRAY || syntax == WRAPPED) && i + 1 < store.n;
	const char *value = is_tuple ? FORMAT("[%d,%s]", e->key, e->value) : e->value;
	const char *more = FORMAT("%s%s%s,\"time\":%zu", e->key < 0 || is_tuple ? "" : FORMAT(",\"key\":%d", e->key),
		e->is_final ? ",\"final?\":true" : "", e->is_refused ? ",\"dlab-refused\":\"mismatch\"" : "", i);
	if (syntax == COLUMNS)
		buf_printf(b, "INFO jepsen.util - %d\t:%s\t:%s\t%s\n", e->process, e->type, e->f, as_edn(value));
	else if (syntax == EDN || syntax == PREFIXED)
		buf_printf(b, "%s{:process %d, :type :%s, :f :%s, :value %s%s}\n", syntax == EDN ? "" : "12:00 {main} INFO ",
			e->process, e->type, e->f, as_edn(value), as_edn(more));
	else
		buf_printf(b, syntax == CAPITALIZED ? "{\"Process\":%d,\"Type\":\"%s\",\"F\":\"%s\",\"Value\":%s%s}%s" :
			"{\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s%s}%s", e->process, e->type, e->f, value, more,
			syntax == CAPITALIZED ? "\r" : has_comma ? ",\r\n" : "\n");
}

/* Each event has one line, after one line of another kind. */
static const char *history_text(enum syntax syntax)
{
	static const char *const first_lines[SYNTAXES] = { "{:process :nemesis, :type :info, :f :start}", "a title", "[",
		"{\"name\": [1], \"history\": [", "{\"test\": 1}", "; a comment", "",
		"INFO x - :nemesis :info :start #<Object>" };
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%s\n", first_lines[syntax]);
	for (size_t i = 0; i < store.n; i++)
		write_event(&b, syntax, i);
	const char *text = FORMAT("%s%s", buf_cstr(&b), syntax == WRAPPED ? "]}" : "");
	buf_done(&b);
	return text;
}

static const char *describe(const struct ops_file *f, const struct consistency_report *r, bool with_words)
{
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "%d %s", r->verdict, r->verdict == LIN_FAIL ? r->anomaly : "");
	if (with_words && r->verdict != LIN_PASS)
		buf_printf(&b, " %s %s %s", r->cause ? r->cause : "", r->says, r->detail ? r->detail : "");
	for (size_t i = 0; i < r->n && r->verdict != LIN_PASS; i++) {
		assert_true(r->op[i] < f->history.n);
		buf_printf(&b, "\n%u %u ", f->history.op[r->op[i]].call_line, f->history.op[r->op[i]].ret_line);
		if (with_words)
			ops_say(&b, f, &f->history.op[r->op[i]]);
	}
	const char *text = FORMAT("%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

static void read_history(struct ops_file *f, enum syntax syntax, struct ops_options options)
{
	struct err e;
	const char *text = history_text(syntax);
	if (ops_read(&model_arena, slice_of(text), &options, f, &e) != 0)
		fail_msg("%s\n%s", e.text, text);
	assert_int_equal(f->history.faults, syntax == EDN || syntax == COLUMNS);
	assert_int_equal(f->history.unsorted_line, 0);
}

/* The verdicts and their evidence. */
static const char *judge(enum syntax syntax, struct ops_options options)
{
	struct consistency_report reports[OPS_LEVELS_MAX] = { { 0 } };
	struct ops_file f;
	const char *all = "";
	read_history(&f, syntax, options);
	ops_judge(&model_arena, &f, CONSISTENCY_ALL, reports);
	for (int i = 0; f.object->levels[i].name; i++)
		all = FORMAT("%s%s\n", all, describe(&f, &reports[i], false));
	return all;
}

static struct ops_options generate(enum workload w, uint64_t seed, size_t events, int bug_rarity, const char *initial)
{
	rng_seed(&model_rng, seed * ARRAY_LEN(workload_names) + w);
	store = (struct store){ .workload = w, .bug_rarity = bug_rarity, .nil = initial ? initial : "null",
		.is_keyed = w == KV || (w > KV && w <= COUNTER && seed % 4 == 1),
		.repeats = seed % 3 == 0 && (w <= KV || w == COUNTER || w == REGISTERS) };
	record_history(w == QUEUE ? 12 : events); /* queues are hard for the search */
	return (struct ops_options){ .object = ops_object_find(workload_names[w]), .initial = initial };
}

#define EACH_CASE(w, seed, count) \
	for (enum workload w = 0; (w) < ARRAY_LEN(workload_names); (w)++) \
		for (uint64_t seed = 1; begin_case(0), (seed) <= (count); (seed)++)

static size_t length_of(enum workload w, uint64_t seed)
{
	if (seed % 20)
		return 10 + seed % 19;
	return seed % 100 == 0 && (w <= KV || w == REGISTERS) ? 1200 : w <= KV || w >= BANK || w == SET ? 170 : 40;
}

static void a_correct_store_is_never_accused(void **)
{
	EACH_CASE(w, seed, seeds(w <= KV || w == REGISTERS ? 100 : 40)) {
		struct consistency_report reports[OPS_LEVELS_MAX] = { { 0 } };
		struct ops_file f;
		read_history(&f, EDN, generate(w, seed, length_of(w, seed), 0, NULL));
		ops_judge(&model_arena, &f, CONSISTENCY_ALL, reports);
		for (int i = 0; f.object->levels[i].name; i++)
			if (reports[i].verdict == LIN_FAIL || (i == 0 && w <= LOCK && reports[i].verdict != LIN_PASS))
				fail_msg("%s, seed %d: %s", workload_names[w], (int)seed, describe(&f, &reports[i], true));
	}
}

/* Text logs lack these fields. */
static bool has_extra_fields(void)
{
	for (size_t i = 0; i < store.n; i++)
		if (store.event[i].is_refused)
			return true;
	return store.workload == COUNTER;
}

static void the_spelling_does_not_matter(void **)
{
	EACH_CASE(w, seed, seeds(8)) {
		struct ops_options options = generate(w, seed, 40, 6, NULL);
		const char *expected = judge(EDN, options);
		for (enum syntax syntax = JSON; syntax < SYNTAXES; syntax++)
			if (syntax != COLUMNS || !has_extra_fields())
				assert_string_equal(judge(syntax, options), expected);
		if (w != LOCK) /* a mutex has the same operations */
			assert_string_equal(judge(seed % 2 ? JSON : TUPLES, (struct ops_options){ .object = NULL }), expected);
		if (w <= KV || w == COUNTER || w == REGISTERS)
			assert_string_equal(judge(JSON, generate(w, seed, 40, 6, "7")), expected);
	}
}

/* Ignoring the reads of nil equals not knowing their outcomes. */
static void nil_reads_can_be_ignored(void **)
{
	for (uint64_t seed = 1; begin_case(0), seed <= seeds(100); seed++) {
		struct ops_options options = generate(KV, seed, 24, 2, NULL), ignoring = options;
		ignoring.ignore_nil_reads = true;
		const char *ignored = judge(EDN, ignoring);
		for (struct store_event *e = store.event; e < store.event + store.n; e++)
			if (strcmp(e->type, "ok") == 0 && strcmp(e->value, "null") == 0)
				e->type = "info";
		assert_string_equal(judge(EDN, options), ignored);
	}
}

/* The number of states shows that the search still takes its shortcuts. */
static void tally_search(const struct ops_file *f, enum lin_order order)
{
	struct buf b = BUF_EMPTY;
	struct lin_options options = { .order = (int)order, .by_key = f->keyed, .witness = true, .states = 3000 };
	struct lin_report r = lin_check(&model_arena, f->object->model, f->op, f->n, &options);
	buf_printf(&b, "%d: %d states, %zu placed, %zu blocked, %d", r.verdict, (int)r.states, r.placed, r.blocked_n,
		r.core_minimal);
	for (size_t i = 0; i < r.steps_n + r.core_n; i++) {
		size_t op = i < r.steps_n ? r.steps[i].op : r.core[i - r.steps_n];
		buf_printf(&b, " %zu ", op);
		if (f->object->model->show_op)
			f->object->model->show_op(&b, &f->op[op]);
	}
	tally_add(FORMAT("%s: the search for an order", f->object->name), buf_cstr(&b));
	buf_done(&b);
}

static void reports_of_buggy_stores(void **)
{
	EACH_CASE(w, seed, golden_seeds(w <= KV || w >= KAFKA ? 300 : 80)) {
		struct consistency_report reports[OPS_LEVELS_MAX] = { { 0 } };
		struct ops_file f;
		size_t events = length_of(w, seed);
		read_history(&f, EDN, generate(w, seed, events, 2 + (int)events / 4, NULL));
		ops_judge(&model_arena, &f, CONSISTENCY_ALL, reports);
		for (int i = 0; f.object->levels[i].name; i++) {
			const struct consistency_report *r = &reports[i];
			const char *kind = r->verdict == LIN_FAIL ? r->anomaly : r->verdict == LIN_PASS ? "passes" : "undecided";
			tally_add(FORMAT("%s: %s%s", workload_names[w], kind, r->cause ? ", with a cause" : ""),
				describe(&f, r, true));
		}
		if (f.object->model && events < 30) {
			tally_search(&f, LIN_REAL_TIME);
			tally_search(&f, LIN_CLIENTS);
		}
	}
	assert_true(IS_SAMPLE || tally_matches("history_reports"));
}

/* Replaces one token, or cuts the text there. */
static const char *damaged(const char *text)
{
	static const char *const tokens[] = { "", "nil", "[1]", "[1 2]", "\"x\"", "{}", "0", "{", "'", "]", "\n", "1e99",
		"[[\"r\" 0 1]]", "#{1}", "\"invoke\"", "99999999999999999999" };
	static const char separators[] = " ,\t\n[]{}:";
	size_t at = (size_t)pick(strlen(text));
	while (at > 0 && !strchr(separators, text[at - 1]))
		at--;
	size_t length = strcspn(text + at, separators);
	return one_in(10) ? FORMAT("%.*s", (int)at, text) :
		FORMAT("%.*s%s%s", (int)at, text, PICK(tokens), text + at + (length ? length : 1));
}

static void errors_for_damaged_files(void **)
{
	EACH_CASE(w, seed, golden_seeds(300)) {
		struct consistency_report reports[OPS_LEVELS_MAX] = { { 0 } };
		struct ops_options options = generate(w, seed, 4, 0, NULL);
		struct ops_file f;
		struct err e;
		const char *text = damaged(history_text(seed % SYNTAXES));
		options.object = one_in(2) ? options.object : NULL;
		options.initial = one_in(20) ? (one_in(2) ? "[5]" : "5 6") : NULL;
		if (ops_read(&model_arena, slice_of(text), &options, &f, &e) != 0) {
			const char *found = strstr(e.text, "found");
			tally_add(FORMAT("%.*s", found && found < e.text + 50 ? (int)(found - e.text) : 50, e.text), e.text);
			continue;
		}
		ops_judge(&model_arena, &f, CONSISTENCY_ALL, reports);
		tally_add(FORMAT("read as %s", f.object->name), FORMAT("%zu %zu %u %u %s %s", f.n, f.history.skipped_lines,
			f.history.first_skipped_line, f.history.unsorted_line, f.note ? f.note : "", describe(&f, reports, true)));
	}
	assert_true(IS_SAMPLE || tally_matches("history_errors"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_correct_store_is_never_accused), cmocka_unit_test(the_spelling_does_not_matter),
		cmocka_unit_test(nil_reads_can_be_ignored), cmocka_unit_test(reports_of_buggy_stores),
		cmocka_unit_test(errors_for_damaged_files),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

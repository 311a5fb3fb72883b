/* Late deductions, rubrics and code similarity on random inputs, compared with their rules as plain arithmetic. */
#include <math.h>

#include "model.h"

#include "base/json.h"
#include "grade/score/likeness.h"
#include "grade/score/rubric.h"
#include "grade/score/semester.h"
#include "judge/lab/registry.h"

static bool is_near(double a, double b)
{
	return fabs(a - b) < 1e-6;
}

/* --- lateness --- */

struct deduction {
	double kept;
	int64_t slip_days;
	bool is_late, past_cutoff;
};

static int64_t begun(int64_t seconds, int64_t unit)
{
	return seconds > 0 ? (seconds + unit - 1) / unit : 0;
}

static struct deduction deduct(const struct late_policy *p, const struct late_terms *terms, int kind, int64_t late_s)
{
	int64_t days = begun(late_s, DAY_S), to_pay = days > p->free_days ? days - p->free_days : 0;
	if (terms->waiver || late_s <= (kind == TIME_DAYS_LATE ? 0 : p->grace_s))
		return (struct deduction){ .kept = 1 };
	bool is_accepted = kind == TIME_EXACT && terms->accepted_until_s;
	if (p->cutoff_s >= 0 && !is_accepted && (kind == TIME_DAYS_LATE ? late_s - DAY_S + 1 : late_s) > p->cutoff_s)
		return (struct deduction){ .is_late = true, .past_cutoff = true };
	int64_t slip_days = p->percent_per_day + p->percent_per_hour == 0 ? 0 : to_pay < terms->slip_days ? to_pay :
		terms->slip_days;
	int64_t paid_s = late_s - (days - to_pay + slip_days) * DAY_S;
	double percent = p->percent_per_day * (double)begun(paid_s, DAY_S) +
		p->percent_per_hour * (double)begun(paid_s, HOUR_S);
	return (struct deduction){ fmax(0, 1 - percent / 100), slip_days, true, false };
}

/* The explanation has every figure that the result depends on, in whole sentences. */
static void check_explanation(const json_t *got, const struct deduction *want, const struct late_terms *terms)
{
	const char *summary = json_text(got, "summary"), *text = json_text(got, "calculation");
	assert_contains(summary, FORMAT(" late, %s%s%g%% deducted", want->past_cutoff ? "past the cutoff, " : "",
		want->slip_days ? FORMAT("%d slip day%s used, ", (int)want->slip_days, want->slip_days > 1 ? "s" : "") : "",
		100 - 100 * want->kept), want->is_late);
	assert_contains(summary, "extension until LATER", terms->extension);
	assert_contains(summary, "waived", terms->waiver);
	assert_contains(text, "a reason", terms->waiver);
	assert_contains(text, "Slip days", want->slip_days);
	assert_contains(text, "earns no points", want->past_cutoff);
	assert_true(want->kept == 0 || want->kept == 1 || strstr(text, FORMAT(" = %g%%.", 100 - 100 * want->kept)));
	assert_true(strncmp(text, "Due SOON", 8) == 0 && text[strlen(text) - 1] == '.');
	assert_true(!strstr(text, "  ") && !strstr(text, " .") && !strstr(text, " 0 free") && !strstr(text, " 0 slip"));
	for (const char *c = text; (c = strpbrk(c + 1, "DNWT")) && c[1] >= 'a';)
		assert_true(c[-1] == ' ' && c[-2] == '.');
}

static void late_work_loses_what_the_policy_says(void **)
{
	static const int64_t spans[] = { 0, 30 * MINUTE_S, DAY_S, 36 * HOUR_S, 3 * DAY_S, 12 * DAY_S };
	static const int kinds[] = { TIME_EXACT, TIME_EXACT, TIME_DAYS_LATE, TIME_SECONDS_LATE, TIME_UNKNOWN,
		TIME_CANVAS_LATE };
	static const struct course_time due = { .at_s = 999999960, .last_s = 1000000019, .text = "SOON" };
	static const struct course_time later = { .at_s = 1000172760, .last_s = 1000172819, .text = "LATER" };
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(3000); seed++) {
		int unit = pick(3), kind = PICK(kinds);
		struct course course = { .zone = "UTC", .audience = one_in(4) ? COURSE_FOR_GRADERS : COURSE_ORIGINAL };
		struct assignment a = { .due = due, .late = { unit == 1 ? 10 : 0, unit == 2 ? 1 : 0, spans[pick(2)], pick(3),
			one_in(2) ? -1 : PICK(spans) } };
		struct late_terms terms = { one_in(4) ? &later : NULL, one_in(4) ? INT32_MAX : 0, pick(4),
			one_in(10) ? "a reason" : NULL };
		int64_t late_s = kind == TIME_DAYS_LATE ? pick(6) * DAY_S : PICK(spans) + pick(3) - (kind == TIME_EXACT);
		struct submission_time time = { (unsigned)kind, kind == TIME_DAYS_LATE ? late_s / DAY_S :
			late_s + (kind == TIME_EXACT ? (terms.extension ? later : due).last_s : 0), "x" };
		bool is_known = kind != TIME_UNKNOWN && kind != TIME_CANVAS_LATE;
		struct deduction want = deduct(&a.late, &terms, kind, is_known ? late_s : 0);
		json_t *got = late_deduction(&course, &a, &terms, &time);
		if (!is_near(json_number_value(json_get(got, "kept")), want.kept))
			fail_msg("seed %d: %g should be kept: %s", (int)seed, want.kept, json_text(got, "calculation"));
		assert_int_equal(json_get_int(got, "slip_days", -1), want.slip_days);
		assert_int_equal(json_is_true(json_get(got, "past_cutoff")), want.past_cutoff);
		assert_int_equal(late_policy_deducts(&a.late), unit || a.late.cutoff_s >= 0);
		check_explanation(got, &want, &terms);
		assert_contains(json_text(got, "calculation"), "may be lower", want.slip_days && course.audience);
		assert_contains(json_text(got, "calculation"), "according to x", is_known && !terms.waiver);
		assert_contains(json_text(got, "summary"), "unknown", !terms.waiver && !is_known &&
			(kind == TIME_CANVAS_LATE || late_policy_deducts(&a.late)));
		json_decref(got);
	}
}

/* --- rubrics --- */

enum { TESTS_MAX = 16 };
enum regrade { AS_IT_RAN, FULL, DROPPED };

static bool has_no_own_tests(const void *, const char *)
{
	return false;
}

static json_t *read_rubric(const char *text, struct err *e)
{
	put_file("grade.json", text);
	return rubric_read("grade.json", has_no_own_tests, NULL, e);
}

static void a_rubric_weighs_caps_and_deducts(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(300); seed++) {
		struct grade g[TESTS_MAX];
		json_t *regrades = json_object();
		const char *weights = "";
		double counted = 0, passed = 0, of, total = 10 * pick(4);
		double cap = 25 * pick(5), days = pick(4), free_days = pick(2);
		bool is_unsafe = false;
		int n = 0;
		for (const struct test *t = registry_find("echo")->tests; t->id; t++, n++) {
			bool passes = !one_in(3), violates = !passes && one_in(3), is_reweighted = n > 0 && one_in(3);
			int regrade = n > 0 && one_in(4) ? 1 + pick(2) : AS_IT_RAN;
			const char *verdict = passes ? "passed" : "failed";
			double weight = is_reweighted ? pick(3) : (int)t->points;
			g[n] = (struct grade){ "ada", "echo", t->id, passes ? t->points : 0, t->points, verdict,
				.details = violates ? "{\"kind\": \"safety\"}" : "" };
			if (is_reweighted)
				weights = FORMAT("%s%s\"echo/%s\": %g", weights, *weights ? "," : "", t->id, weight);
			if (regrade)
				json_object_set_new(regrades, FORMAT("echo/%s", t->id),
					json_pack("[{s:s}]", "regrade", regrade == FULL ? "full" : "dropped"));
			counted += regrade == DROPPED ? 0 : weight;
			passed += regrade == FULL || (passes && !regrade) ? weight : 0;
			is_unsafe |= violates && !regrade && (weight > 0 || !is_reweighted) && total > 0;
		}
		json_t *rubric = read_rubric(FORMAT("{\"labs\": {\"echo\": %g}, \"tests\": {%s}, \"safety_cap\": %s, \"late\": "
			"{\"off_a_day\": 40, \"free_days\": %g, \"days\": {\"ada\": %g}}}", total, weights,
			FORMAT(one_in(2) ? "%g" : "{\"echo\": %g, \"raft\": 1}", cap), free_days, days), NO_ERROR);
		assert_non_null(rubric);
		rubric_apply(rubric, regrades, g, n);
		double share = fmin(passed / counted, is_unsafe ? cap / 100 : 1);
		double kept = fmax(0, 1 - 0.4 * fmax(0, days - free_days));
		assert_true(is_near(grades_sum(g, n, "ada", "echo", &of), total * share * kept) && is_near(of, total));
		assert_true(grades_sum(g, n, "bob", NULL, &of) == 0 && grades_sum(g, n, NULL, "raft", &of) == 0 && of == 0);
		json_decref(rubric);
		json_decref(regrades);
	}
}

/* Every kind of value in every place of a rubric. */
static void a_rubric_takes_only_what_it_can_use(void **)
{
	static const char *const values[] = { "0", "0.5", "1", "100", "101", "10001", "-1", "\"1\"", "[]", "{}",
		"\"visible\"" };
	static const struct { const char *before, *after, *allowed; } places[] = {
		{ "", "", ".........y." }, { "{\"other\":", "}", "..........." },
		{ "{\"labs\":", "}", ".........y." }, { "{\"labs\":{\"echo\":", "}}", "yyyyyy....." },
		{ "{\"labs\":{\"ech\":", "}}", "..........." }, { "{\"tests\":", "}", ".........y." },
		{ "{\"tests\":{\"echo/one\":", "}}", "yyyyyy....." }, { "{\"tests\":{\"echo/two\":", "}}", "..........." },
		{ "{\"tests\":{\"echo\":", "}}", "..........." }, { "{\"safety_cap\":", "}", "yyyy.....y." },
		{ "{\"safety_cap\":{\"echo\":", "}}", "yyyy......." }, { "{\"safety_cap\":{\"ech\":", "}}", "..........." },
		{ "{\"storms\":", "}", "..yyy....y." }, { "{\"storms\":{\"echo\":", "}}", "..yyy......" },
		{ "{\"storms\":{\"ech\":", "}}", "..........." }, { "{\"hidden_results\":", "}", "..........y" },
		{ "{\"late\":", "}", ".........y." }, { "{\"late\":{\"off_a_day\":", "}}", "yyyyyy....." },
		{ "{\"late\":{\"free_days\":", "}}", "yyyyyy....." }, { "{\"late\":{\"other\":", "}}", "..........." },
		{ "{\"late\":{\"days\":", "}}", ".........y." }, { "{\"late\":{\"days\":{\"ada\":", "}}}", "yyyyyy....." },
		{ "{\"format\":2,\"storms\":", "}", "..........." }, { "{\"labs\":1,\"storms\":", "}", "..........." },
		{ "{", "}", "..........." },
	};
	for (size_t i = 0; i < ARRAY_LEN(places); i++)
		for (size_t k = 0; k < ARRAY_LEN(values); k++) {
			struct err e = { "" };
			const char *text = FORMAT("%s%s%s", places[i].before, values[k], places[i].after);
			json_t *rubric = read_rubric(text, &e);
			if (!rubric == (places[i].allowed[k] == 'y'))
				fail_msg("%s: %s", text, rubric ? "accepted" : e.text);
			assert_true(rubric || (strstr(e.text, "grade.json: ") && strlen(e.text) > 30));
			json_decref(rubric);
		}
}

/* --- similarity --- */

enum { CLASS_MAX = 14, LARGE_CLASS = 6, BLOCKS = 12, BLOCK_MARKS = 25 };

static void note_pair(void *pairs, const char *a, const char *b, int percent)
{
	buf_printf(pairs, "%s%s %d, ", a, b, percent);
}

/* The code consists of blocks, with a bit for each. */
static struct marks marks_of_blocks(const char *who, unsigned blocks)
{
	uint32_t *marks = arena_alloc(&model_arena, BLOCKS * BLOCK_MARKS * sizeof *marks);
	size_t n = 0;
	for (uint32_t i = 0; i < BLOCKS * BLOCK_MARKS; i++)
		if (blocks >> (i / BLOCK_MARKS) & 1)
			marks[n++] = i;
	return (struct marks){ who, marks, n };
}

static unsigned common_blocks(const unsigned *code, int n)
{
	unsigned common = 0;
	for (unsigned block = 1; block < 1 << BLOCKS && n >= LARGE_CLASS; block *= 2) {
		int holders = 0;
		for (int i = 0; i < n; i++)
			holders += (code[i] & block) != 0;
		common |= 2 * holders > n ? block : 0;
	}
	return common;
}

static void similar_pairs_are_those_of_a_plain_comparison(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(200); seed++) {
		struct buf got = BUF_EMPTY, want = BUF_EMPTY;
		struct marks all[CLASS_MAX], starter = marks_of_blocks("", 1);
		unsigned code[CLASS_MAX];
		int n = 1 + pick(CLASS_MAX);
		for (int i = 0; i < n; i++)
			all[i] = marks_of_blocks(FORMAT("%c", 'a' + i), code[i] = (unsigned)pick(1 << BLOCKS));
		unsigned own = ~(common_blocks(code, n) | 1);
		for (int b = 0; b < n; b++)
			for (int a = 0; a < b; a++) {
				int shared = __builtin_popcount(code[a] & code[b] & own);
				int least = (int)fmin(__builtin_popcount(code[a] & own), __builtin_popcount(code[b] & own));
				if (likeness_is_high((size_t)shared * BLOCK_MARKS, (size_t)least * BLOCK_MARKS))
					note_pair(&want, all[a].who, all[b].who, 100 * shared / least);
			}
		likeness_tell(all, (size_t)n, &starter, note_pair, &got);
		assert_string_equal(buf_cstr(&got), buf_cstr(&want));
		buf_done(&got);
		buf_done(&want);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(late_work_loses_what_the_policy_says), cmocka_unit_test(a_rubric_weighs_caps_and_deducts),
		cmocka_unit_test(a_rubric_takes_only_what_it_can_use),
		cmocka_unit_test(similar_pairs_are_those_of_a_plain_comparison),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

/* Properties of what a learner is told next: the order of hints, the parts that are still ahead, and the calendar. */
#include "model.h"

#include "learner/progress/hint_topic.h"
#include "learner/progress/ical.h"
#include "learner/progress/later_part.h"
#include "learner/progress/road.h"
#include "trace/store/store.h"

static struct workspace w;

static void new_workspace(void)
{
	enter_new_folder();
	put_file("dlab.json", "{\"labs\": {\"raft\": {\"run\": [\"/bin/true\"]}}}");
	assert_int_equal(folder_make(".dlab/runs", NO_ERROR) | workspace_open(&w, NO_ERROR), 0);
}

static void record(const struct progress_result *r, size_t n)
{
	struct progress *p = progress_open(w.state, NO_ERROR);
	assert_int_equal(progress_record(p, r, n, NO_ERROR), 0);
	progress_close(p);
}

/* --- hints --- */

#define TEST "ids-out-of-order"
#define PHASE TEST "/any-id"
#define OF_RULE "The broken rule"

struct last_run {
	const char *rule;             /* NULL: it passed */
	bool has_file, has_progress;
	const char *phase_key, *advice;
};

static const char slip[] = "{\"advice\": [{\"basis\": \"diagnosis\", \"kind\": \"slip\", \"text\": \"a typo\"}]}";
static const char causes[] =
	"{\"advice\": [{\"basis\": \"common cause\", \"text\": \"is it saved?\", \"further\": \"is it sent?\"}]}";

static void leave_run(const struct last_run *r)
{
	struct lanes lanes;
	const struct store_pair pairs[] = {
		{ STORE_VERDICT, slice_of(r->rule ? "failed" : "passed") }, { STORE_RULE, slice_of(r->rule ? r->rule : "x") },
		{ STORE_EXPLANATION, slice_of(r->advice) },
		{ r->phase_key, strcmp(r->phase_key, STORE_PHASES) == 0 ? SLICE("{\"marks\": [{\"id\": \"any-id\"}]}") :
			SLICE("any-id: a title") },
	};
	lanes_init(&lanes, 1, 1);
	struct trace *trace = trace_new(&model_arena, &lanes);
	if (r->has_file)
		store_finish(store_create(".dlab/runs/echo." TEST ".1.db", trace, NO_ERROR),
			&(struct store_meta){ .pairs = pairs, .pairs_n = ARRAY_LEN(pairs) }, NO_ERROR);
	trace_free(trace);
	if (r->has_progress)
		record(&(struct progress_result){ "echo", TEST, r->rule ? "FAIL" : "PASS", r->rule, .passed = !r->rule }, 1);
}

static const char *reveal(void)
{
	const struct lab *lab = catalogue_lab("echo");
	struct buf b = BUF_EMPTY;
	assert_int_equal(hint_reveal(&w, lab, catalogue_test(lab, TEST), &b, NO_ERROR), 0);
	const char *text = FORMAT("%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

/* Each request shows one more level above the earlier ones. Advice about the last run comes first, and only once. */
static void expect_section(const char *title, bool is_last, const char *rule, bool has_causes)
{
	for (int level = 1; level <= 3; level++) {
		const char *text = reveal();
		for (int i = 1; i <= 3; i++)
			assert_contains(text, FORMAT("**%s, hint %d of 3**", title, i), i <= level);
		assert_contains(text, "for more", level < 3 || !is_last);
		assert_contains(text, "Rule: ", rule);
		assert_contains(text, "Common causes", has_causes && level == 1);
		assert_contains(text, "- Is it saved?\n", has_causes && level == 1);
		assert_contains(text, "**\n\n\n", false);
		assert_string_equal(text + strlen(text) - 2, "\n\n");
	}
}

static void hints_come_in_order(void **)
{
	static const char *const rules[] = { NULL, "a node answers init", "Durability: x", "Unheard of: x" };
	static const char *const keys[] = { "other", STORE_VARIANT, STORE_PHASE, STORE_PHASES };
	static const char *const advice[] = { "{}", slip, causes };
	for (uint64_t seed = 1; seed <= seeds(40); seed++) {
		begin_case(seed);
		new_workspace();
		struct last_run r = { PICK(rules), !one_in(4), one_in(2), PICK(keys), PICK(advice) };
		leave_run(&r);
		bool has_details = r.rule && r.has_file, has_causes = has_details && r.advice == causes;
		bool has_rule = (r.has_file || r.has_progress) && (r.rule == rules[1] || r.rule == rules[2]);
		bool is_rule_first = has_rule && r.rule == rules[1];
		if (has_details && r.advice == slip)
			assert_contains(reveal(), "a typo", true);
		if (is_rule_first)
			expect_section(OF_RULE, false, r.rule, has_causes);
		expect_section(has_details && r.phase_key != keys[0] ? PHASE : TEST, is_rule_first || !has_rule, NULL,
			has_causes && !is_rule_first);
		if (has_rule && !is_rule_first)
			expect_section(OF_RULE, true, r.rule, false);
		assert_contains(reveal(), "for more", false);
		workspace_close(&w);
	}
}

static void a_newer_memory_is_left_alone(void **)
{
	const struct lab *lab = catalogue_lab("echo");
	struct buf b = BUF_EMPTY;
	new_workspace();
	assert_int_equal(hint_reveal(&w, lab, NULL, &b, NO_ERROR), -1);
	put_file(".dlab/hints.json", "{\"_format\": 2}");
	assert_int_equal(hint_reveal(&w, lab, lab->tests, &b, NO_ERROR), -1);
	assert_string_equal(file_text(".dlab/hints.json"), "{\"_format\": 2}");
	put_file(".dlab/hints.json", "[]");
	assert_contains(reveal(), "hint 2", false);
	assert_contains(reveal(), "hint 2", true);
	assert_contains(file_text(".dlab/hints.json"), "_format", true);
	buf_done(&b);
	workspace_close(&w);
}

/* --- later parts --- */

static bool is_called_later(const char *part, const char *program)
{
	json_t *violation = json_pack("{s:s}", "restart_part", part);
	later_part_add(violation, "raft", (char *[]){ FORMAT("%s", program), NULL });
	bool is_later = json_get(violation, "later_part");
	assert_string_equal(json_get_string(violation, "later_part", part), part);
	json_decref(violation);
	return is_later;
}

static void a_part_is_ahead_until_its_first_test_is_next(void **)
{
	const struct lab *lab = catalogue_lab("raft");
	new_workspace();
	char **argv = command_resolve((char *[]){ FORMAT("/bin/true"), NULL }, w.root, NO_ERROR);
	for (const struct test *next = lab->tests;; next++) {
		for (const struct part *part = NULL; (part = catalogue_next_part(lab, part));) {
			const struct test *first = lab->tests;
			while (first->part != part)
				first++;
			assert_int_equal(is_called_later(part->id, argv[0]), first > next);
		}
		assert_false(is_called_later("no-such-part", argv[0]));
		if (!next->id)
			break;
		assert_false(next->part && next[1].part && is_called_later(next[1].part->id, "/bin/false"));
		record(&(struct progress_result){ "raft", next->id, "PASS", .passed = true }, 1);
	}
	command_free(argv);
	workspace_close(&w);
}

/* --- the calendar --- */

/* Undoes the folding and the escapes of RFC 5545, sections 3.1 and 3.3.11. A line ends with "|". */
static const char *parse_calendar(const char *text)
{
	char *plain = FORMAT("%s", text), *to = plain;
	bool is_escaped = false;
	for (const char *end; *text; text = end + 2) {
		assert_non_null(end = strstr(text, "\r\n"));
		assert_true(end - text <= 75 && slice_utf8((struct slice){ text, (size_t)(end - text) }));
		assert_true(end[2] != ' ' || end - text > 70);
		for (text += *text == ' '; text < end; text++) {
			assert_true((unsigned char)*text >= ' ' && (is_escaped || *text != ','));
			if (is_escaped || *text != '\\')
				*to++ = is_escaped && *text == 'n' ? '\n' : *text;
			is_escaped = !is_escaped && *text == '\\';
		}
		if (end[2] != ' ')
			*to++ = '|';
	}
	*to = '\0';
	return plain;
}

static void a_calendar_reads_back(void **)
{
	static const char *const pieces[] = { "n", "word ", ",", ";", "\\", "\n", "\xc3\xa4", "\xf0\x9f\x99\x82" };
	for (uint64_t seed = 1; seed <= seeds(50); seed++) {
		struct buf b = BUF_EMPTY;
		const char *text = "";
		begin_case(seed);
		for (int n = pick(100); n > 0; n--)
			text = FORMAT("%s%s", text, PICK(pieces));
		struct ical_event e = { "id", { .tm_year = 100, .tm_mday = 1 }, { .tm_year = 100, .tm_mday = 8 },
			one_in(2) ? 3600 : 0, "a\tb", text };
		ical_begin(&b, "plan");
		ical_add(&b, &e, 60);
		ical_end(&b);
		assert_string_equal(parse_calendar(buf_cstr(&b)), FORMAT("BEGIN:VCALENDAR|VERSION:2.0|PRODID:-//dlab//dlab "
			DLAB_VERSION "//EN|X-WR-CALNAME:plan|BEGIN:VEVENT|UID:id|DTSTAMP:19700101T000100Z|%s|SUMMARY:ab|"
			"DESCRIPTION:%s|TRANSP:TRANSPARENT|END:VEVENT|END:VCALENDAR|",
			e.at ? "DTSTART:19700101T010000Z" : "DTSTART;VALUE=DATE:20000101|DTEND;VALUE=DATE:20000108", text));
		buf_done(&b);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(hints_come_in_order), cmocka_unit_test(a_newer_memory_is_left_alone),
		cmocka_unit_test(a_part_is_ahead_until_its_first_test_is_next), cmocka_unit_test(a_calendar_reads_back),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

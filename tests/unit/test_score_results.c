/* What grading concludes from a submission's results and files, on generated inputs. */
#include "model.h"

#include "grade/score/lab_tests.h"
#include "grade/score/look.h"
#include "judge/lab/no_verdict.h"

/* --- results that the machine may have caused --- */

static void only_lost_points_can_be_unreliable(void **)
{
	enum blame { NODE, OLD_MACHINE, MACHINE };
	static const struct {
		enum blame blame;
		const char *verdict, *rule, *seen, *details;
	} results[] = {
		{ NODE, "passed", RULE_CHECKER_GAVE_UP, "", "" }, { MACHINE, "unknown", RULE_CHECKER_GAVE_UP, "", "" },
		{ OLD_MACHINE, "unknown", "x", "it was suspended", "" }, { NODE, "failed", "x", "it was suspended", "" },
		{ NODE, "unknown", "x", "y", "" }, { OLD_MACHINE, "failed", "every node participates", "", "\"first-save\"" },
		{ NODE, "failed", "every node participates", "", "" }, { NODE, "failed", "x", "", "\"first-save\"" },
		{ OLD_MACHINE, "failed", "x", "", "--fabric docker, partition" }, { NODE, "failed", "x", "", "partition" },
		{ OLD_MACHINE, "failed", "x", "n1 did not answer init", "--fabric docker" },
		{ NODE, "failed", "x", "", "--fabric docker" },
	};
	const char *const builds[] = { "", "dlab 0.7.0 (build a)", "dlab 0.7.1 (build a)", gradebook_build() };
	json_t *regrades = json_pack("{s:[{}], s:[]}", "echo/regraded", "echo/withdrawn");
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(1000); seed++) {
		static const char *const tests[] = { "one", "withdrawn", "regraded" };
		struct grade g[2];
		int build = pick(ARRAY_LEN(builds));
		bool expected = false;
		for (size_t i = 0; i < ARRAY_LEN(g); i++) {
			int result = pick(ARRAY_LEN(results)), test = pick(ARRAY_LEN(tests));
			bool is_of_lab = !one_in(4);
			g[i] = (struct grade){ .lab = is_of_lab ? "echo" : "raft", .test = tests[test], .of = pick(4),
				.verdict = results[result].verdict, .rule = results[result].rule, .seen = results[result].seen,
				.details = results[result].details };
			bool blames_machine = results[result].blame >= (build < 2 ? OLD_MACHINE : MACHINE);
			expected |= is_of_lab && g[i].of > 0 && test < 2 && blames_machine;
		}
		assert_int_equal(results_are_unreliable(g, ARRAY_LEN(g), "echo", builds[build], regrades), expected);
	}
	json_decref(regrades);
}

/* --- identical files --- */

enum { ENTRIES = 4, FILES = 3 };

/* Bit `i` of a set stands for entry `i`. Entries 0 and 1 are by one author. */
static const char *sentence_about(const unsigned *holders, int entry)
{
	const char *all = "";
	unsigned told = 0;
	for (int file = 0; file < FILES; file++) {
		const char *files = "", *names = "";
		if ((told >> file & 1) || !(holders[file] >> entry & 1) || holders[file] == 1u << entry || holders[file] == 3)
			continue;
		for (int other = file; other < FILES; other++)
			if (holders[other] == holders[file]) {
				files = FORMAT("%s%sf%d.py", files, *files ? ", " : "", other);
				told |= 1u << other;
			}
		for (int i = 0; i < ENTRIES; i++)
			if (holders[file] >> i & 1)
				names = FORMAT("%s%ss%d", names, *names ? ", " : "", i);
		all = FORMAT("%s(%s) in %s\n", all, files, names);
	}
	return all;
}

static json_t *entry_with(const unsigned *holders, int entry)
{
	json_t *notes = json_pack("[{s:i, s:s}, {s:i, s:s}]", "kind", NOTE_COPY, "text", "a long note that everyone has",
		"kind", NOTE_FILE, "text", "damaged");
	for (int file = 0; file < FILES; file++)
		if (holders[file] >> entry & 1)
			json_array_append_new(notes, json_pack("{s:i, s:s}", "kind", NOTE_FILE, "text",
				FORMAT("%016d f%d.py", file, file)));
	return json_pack("{s:s, s:{s:b}, s:o}", "who", FORMAT("s%d", entry),
		"authors", FORMAT("a%d", entry ? entry : 1), true, "notes", notes);
}

static void identical_files_are_those_of_several_authors(void **)
{
	for (uint64_t seed = 1; begin_case(seed), seed <= seeds(200); seed++) {
		unsigned holders[FILES];
		json_t *entries = json_object();
		for (int file = 0; file < FILES; file++)
			holders[file] = file && one_in(3) ? holders[0] : (unsigned)pick(1 << ENTRIES);
		for (int i = 0; i < ENTRIES; i++)
			json_object_set_new(entries, FORMAT("%d", i), entry_with(holders, i));
		json_t *found = identical_files_find(entries);
		for (int i = 0; i < ENTRIES; i++) {
			const char *got = json_text(found, FORMAT("%d", i));
			char *rest = FORMAT("%s", sentence_about(holders, i));
			int groups = 0;
			for (const char *group; *(group = strsep(&rest, "\n")); groups++)
				assert_contains(FORMAT("%s;", got), FORMAT("%s;", group), true);
			for (const char *c = got; (c = strchr(c, '(')); c++)
				groups--;
			assert_int_equal(groups, 0);
		}
		json_decref(found);
		json_decref(entries);
	}
}

/* --- the instructor's folders --- */

static void only_private_folders_leave_a_text(void **)
{
	static const char *const paths[][2] = {
		{ "/srv/a&b/out/desk/student-a/x.py", "x.py" }, { "/srv/a&amp;b/out/x", "x" }, { "/srv/a\\u0026b/out", "." },
		{ "/srv/a&b/o...", "...." }, { "/srv/a&b/o\xe2\x80\xa6", ".\xe2\x80\xa6" }, { "/home/teacher/x", "x" },
		{ "/srv/a&b/out2" }, { "/srv/a&b/out-2" }, { "/srv/a&b/out_2" }, { "/srv/a&b/out\xc3\xa4" }, { "/srv..." },
		{ "/srv/a&b" }, { "/srv/a&amp;c/out" }, { "/tmp/x" }, { "/" },
	};
	static const struct { const char *text; bool begins_path; } contexts[] = {
		{ "", true }, { " ", true }, { "\\n", true }, { "\\u000a", true }, { " -I", true }, { "\"", true },
		{ "<", false }, { "x", false }, { "/a/longer/path", false },
	};
	setenv("HOME", "/home/teacher", 1);
	setenv("PWD", "/tmp", 1);
	for (size_t i = 0; i < ARRAY_LEN(paths); i++)
		for (size_t k = 0; k < ARRAY_LEN(contexts); k++) {
			struct buf text = BUF_EMPTY;
			const char *left = paths[i][1] && contexts[k].begins_path ? paths[i][1] : paths[i][0];
			buf_printf(&text, "%s%s and /home/teacher", contexts[k].text, paths[i][0]);
			private_paths_remove(&text, "/srv/a&b/out", "student-a");
			assert_string_equal(buf_cstr(&text), FORMAT("%s%s and .", contexts[k].text, left));
			buf_done(&text);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_lost_points_can_be_unreliable),
		cmocka_unit_test(identical_files_are_those_of_several_authors),
		cmocka_unit_test(only_private_folders_leave_a_text),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

/* Random terms through `dlab grade`, with downloads from each platform, and inputs that are often wrong or incomplete.
 * Each run must keep the properties in check_run. A golden file has its scores and holds, and hashes of the
 * figures in all that it writes, but none of its wording.
 *
 * No node runs: the grader starts this program in place of `dlab test`, and a submission's command names its result. */
#include <ctype.h>
#include <execinfo.h>
#include <sqlite3.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>

#include "golden.h"
#include "model.h"

#include "base/compare.h"
#include "base/file_list.h"
#include "cli/command/cmd.h"
#include "fabric/machine_delay.h"
#include "grade/intake/starter_kit.h"
#include "grade/score/look.h"

extern const struct command cmd_grade;

enum { STUDENTS = 4, LABS = 2, TERMS = 14, RUNS = 12 };
enum platform { GRADESCOPE, CANVAS, MOODLE, FOLDERS, PLATFORMS };

static const char *const logins[STUDENTS] = { "ada", "bob", "cyd", "dee" };
static const char *const names[STUDENTS] = { "Ada Park", "Bob Quinn", "Cyd Rossi", "Dee Sato" };

static struct term {
	enum platform platform;
	bool has_course;
	int lab, downloads, serial;
	int hours[LABS][STUDENTS]; /* of the last submission, after the due date; 0: none */
	const char *last_download[LABS];
	const char *hold; /* the code that the last run offered to confirm; or NULL */
} term;

static struct buf transcript;

/* --- fakes --- */

/* Reading every lab's starters and solutions would take most of a run's time. */
typeof(starter_kit_make) __wrap_starter_kit_make;
int __wrap_starter_kit_make(const char *folder, const char *, struct err *e)
{
	return folder_make(folder, e);
}

typeof(look_learn) __wrap_look_learn;
int __wrap_look_learn(struct gradebook *, const char *, struct references *, struct err *)
{
	return 0;
}

/* While `is_armed`, the first statement fails whose stack has a call that no earlier failure has passed through. */
static struct failures {
	bool is_armed;
	char sql[200]; /* that failed last */
	void *calls[4096];
	size_t calls_n;
} *failures; /* shared with the processes that grade */

static bool has_new_call(void)
{
	void *stack[64];
	size_t before = failures->calls_n;
	for (int depth = backtrace(stack, ARRAY_LEN(stack)); depth-- > 0;) {
		size_t i = 0;
		while (i < failures->calls_n && failures->calls[i] != stack[depth])
			i++;
		assert(i < ARRAY_LEN(failures->calls));
		failures->calls[i] = stack[depth];
		failures->calls_n += i == failures->calls_n;
	}
	return failures->calls_n > before;
}

typeof(sqlite3_step) __wrap_sqlite3_step, __real_sqlite3_step;
int __wrap_sqlite3_step(sqlite3_stmt *q)
{
	if (!q || !failures->is_armed || !has_new_call())
		return __real_sqlite3_step(q);
	failures->is_armed = false;
	snprintf(failures->sql, sizeof failures->sql, "%s", sqlite3_sql(q));
	return SQLITE_IOERR;
}

/* The members of a failed run's report, by the submission's result. */
static const char *failure_of(const char *result)
{
	static const char *const rows[][2] = {
		{ "unsafe", "\"kind\": \"safety\", \"seen\": \"1 and 2\", \"expected\": \"3\", \"notices\": [\"4\", \"5\"]" },
		{ "hangs", "\"timed_out\": true, \"seen\": \"silent for 10 s\"" },
		{ "spins", "\"cpu_ns\": 50000000000, \"virtual_ns\": 2000000000" },
		{ "stops", "\"start_failed\": true, \"stderr\": \"exit 7\"" },
		{ "lacks", "\"stderr\": \"ModuleNotFoundError: No module named 'numpy'\"" },
		{ "undecided", "\"verdict\": \"unknown\"" },
		{ "starves", "\"verdict\": \"unknown\", \"rule\": \"" RULE_MACHINE_TOO_SLOW "\"" },
		{ "sleeps", "\"verdict\": \"unknown\", \"rule\": \"" RULE_INTERRUPTED "\"" },
		{ "crawls", "\"verdict\": \"unknown\", \"timed_out\": true, \"rule\": \"" RULE_NODES_TOO_SLOW "\"" },
	};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (strcmp(result, rows[i][0]) == 0)
			return rows[i][1];
	return "\"kind\": \"liveness\"";
}

static int fake_test(int argc, char **argv)
{
	const char *report = NULL, *test = NULL, *result = argv[argc - 1];
	for (int i = 1; i + 1 < argc; i++) {
		report = strcmp(argv[i], "--json") == 0 ? argv[i + 1] : report;
		test = strcmp(argv[i], "--test") == 0 ? argv[i + 1] : test;
	}
	if (!report || !test)
		return 0;
	bool passes = strcmp(result, "right") == 0 || (strcmp(test, "one") == 0 && !word_in(result, "wrong stops hangs"));
	FILE *to = fopen(report, "w");
	fprintf(to, "{\"fabric\": \"sim\", \"tests\": [{\"runs\": [{\"verdict\": \"%s\", \"rule\": \"%s\", "
		"\"seed\": 1, %s}]}]}", passes ? "passed" : "failed", passes ? "" : "a rule",
		passes ? "\"events\": 9" : failure_of(result));
	fclose(to);
	return !passes;
}

/* --- inputs --- */

static const char *lab_name(int lab)
{
	return term.has_course ? (lab ? "two" : "one") : "echo";
}

static const char *time_text(int lab, int hours)
{
	char text[32];
	time_t at = 1584057540 + (lab * 7 * 24 + hours) * 3600; /* from 2020-03-12 23:59 */
	strftime(text, sizeof text, "%F %R", gmtime(&at));
	return FORMAT("%s", text);
}

static int any_hours(void)
{
	static const int hours[] = { -30, -2, -1, 1, 20, 30, 60, 200 };
	return PICK(hours);
}

/* In one of the ways in which an instructor may write it, or misspelled. */
static const char *any_student(void)
{
	int s = pick(STUDENTS), form = pick(8);
	if (form == 0)
		return FORMAT("%.3s Other", names[s]);
	return term.platform == FOLDERS ? logins[s] : form < 3 ? FORMAT("%s@example.org", logins[s]) : names[s];
}

static void write_course(void)
{
	static const char *const head[] = { "late: 10% per day\n", "cutoff: 3 days\n", "grace: 2 hours\n",
		"attempt: best\n", "slip days: 2\n" };
	const char *text = "course: 1\ntimezone: UTC\n";
	for (size_t i = 0; i < ARRAY_LEN(head); i++)
		text = FORMAT("%s%s", text, i == 0 || one_in(2) ? head[i] : "");
	for (int lab = 0; lab < LABS; lab++) {
		text = FORMAT("%sassignment: %s\nlab: echo\nparts: one three-nodes\npoints: 10\ndue: %s\n%s", text,
			lab_name(lab), time_text(lab, 0), lab ? "manual: report 5\n" : "");
		if (one_in(2))
			text = FORMAT("%sextension: %s +2 days\n", text, any_student());
	}
	put_file("course/course.txt", text);
}

static const char *rubric(void)
{
	int cap = 25 * (1 + pick(4));
	put_file("rubric.json", term.has_course ? FORMAT("{\"safety_cap\": %d}", cap) :
		FORMAT("{\"labs\": {\"echo\": 10}, \"safety_cap\": %d, \"late\": {\"off_a_day\": 10, \"days\": {\"%s\": 2}}}",
		cap, any_student()));
	return " --rubric rubric.json";
}

static const char *roster(void)
{
	static const char *const cells[] = { "", "", "", "0", "3", "10", "EX", "N/A" };
	bool has_groups = one_in(4), has_overrides = one_in(4);
	const char *maximum = one_in(6) ? "20" : term.lab ? "15" : "10";
	const char *text = term.platform == CANVAS ?
		FORMAT("Student,ID,SIS User ID,SIS Login ID,Section,%s (2)\n    Points Possible,,,,,10\n", lab_name(term.lab)) :
		term.platform == MOODLE ? FORMAT("Identifier,Full name,Email address,Status,Grade,Maximum grade,"
		"Last modified (submission)%s\n", has_overrides ? ",Due date" : "") :
		FORMAT("Name,Email,Login%s\n", has_groups ? ",Group" : "");
	for (int s = 0; s < STUDENTS; s++) {
		int hours = term.hours[term.lab][s], shift = one_in(8) ? 5 : 0, due = one_in(3) ? any_hours() : 0;
		const char *cell = cells[pick(term.platform == CANVAS ? ARRAY_LEN(cells) : 5)];
		const char *due_cell = has_overrides ? FORMAT(",%s", time_text(term.lab, due)) : "";
		const char *extension = one_in(5) ? FORMAT(" - Extension granted until: %s", time_text(term.lab, 48)) : "";
		int late = hours + shift - (has_overrides ? due : 0);
		if (hours && late > 0 && !*extension)
			extension = FORMAT(" - %d hours late", late);
		if (one_in(12))
			continue;
		if (term.platform == CANVAS)
			text = FORMAT("%s%s,%d,s%d,%s@example.org,A,%s\n", text, names[s], 100 + s, s, logins[s], cell);
		else if (term.platform == MOODLE)
			text = FORMAT("%sParticipant %d,%s,%s@example.org,%s%s,%s,%s,%s%s\n", text, 200 + 10 * term.lab + s,
				names[s], logins[s], hours ? "Submitted for grading" : "No submission", extension, cell, maximum,
				hours ? time_text(term.lab, hours + shift) : "-", due_cell);
		else
			text = FORMAT("%s%s,%s@example.org,%s%s\n", text, names[s], logins[s], logins[s],
				has_groups ? FORMAT(",team %d", s / 2) : "");
	}
	put_file("roster.csv", text);
	return " --roster roster.csv";
}

static const char *times(void)
{
	bool in_days = one_in(2);
	const char *text = in_days ? "student,days\n" : "student,submitted\n";
	for (int n = 1 + pick(2); n > 0; n--) {
		const char *student = any_student();
		text = FORMAT("%s%s,%s\n", text, student, in_days ? FORMAT("%d", pick(5)) : time_text(term.lab, any_hours()));
	}
	put_file("times.csv", text);
	return " --times times.csv";
}

static const char *adjustments(void)
{
	static const char *const items[] = { ",-2", ",1.5", ",-20", "adjustment,3", "adjustment,withdrawn", "score,7",
		"score,withdrawn", "waiver,", "excused,", "excused,withdrawn", "attempt 1,", "attempt 2,", "report,4",
		"report,2", "report,6", "score,-1", "echo/three-nodes,full", "echo/three-nodes,dropped", "echo/one,dropped",
		"echo/one,withdrawn" };
	const char *text = "student,item,points,reason\n", *path = one_in(2) ? "ta.csv" : "own.csv";
	for (int n = 1 + pick(2); n > 0; n--) {
		const char *item = PICK(items), *student = strchr(item, '/') && one_in(2) ? "everyone" : any_student();
		text = FORMAT("%s%s,%s,reason %d\n", text, student, item, pick(2));
	}
	put_file(path, text);
	return FORMAT(" --adjust %s", path);
}

static const char *submitter(int s)
{
	return FORMAT("  - :name: %s\n    :email: %s@example.org\n", names[s], logins[s]);
}

/* `prefix` is that of the submission's files. */
static void write_work(const char *prefix)
{
	static const char *const results[] = { "right", "right", "right", "half", "unsafe", "wrong" };
	static const char *const rare[] = { "hangs", "spins", "stops", "lacks", "undecided", "starves", "sleeps",
		"crawls" };
	if (one_in(12))
		put_file(FORMAT("%snotes.txt", prefix), "no code");
	else
		put_file(FORMAT("%sdlab.json", prefix), FORMAT("{\"labs\": {\"echo\": {\"run\": [\"true\", \"%s\"]}}}",
			one_in(7) ? PICK(rare) : PICK(results)));
}

static const char *download(void)
{
	const char *folder = FORMAT("download%d", ++term.downloads), *metadata = "---\n";
	for (int s = 0, first = pick(STUDENTS); s < STUDENTS; s++) {
		if (s != first && one_in(3))
			continue;
		int hours = term.hours[term.lab][s] = any_hours(), id = ++term.serial;
		const char *prefixes[PLATFORMS] = { FORMAT("submission_%d/", id),
			FORMAT("%s_%s%d_%d_", logins[s], hours > 0 ? "LATE_" : "", 100 + s, 5000 + id),
			FORMAT("%s_%d_assignsubmission_file/", names[s], 200 + 10 * term.lab + s), FORMAT("%s/", logins[s]) };
		write_work(FORMAT("%s/%s", folder, prefixes[term.platform]));
		metadata = FORMAT("%ssubmission_%d:\n  :submitters:\n%s%s  :created_at: %s:00 Z\n", metadata, id, submitter(s),
			one_in(4) ? submitter(s ^ 1) : "", time_text(term.lab, hours));
	}
	if (term.platform == GRADESCOPE)
		put_file(FORMAT("%s/submission_metadata.yml", folder), metadata);
	return term.last_download[term.lab] = FORMAT(" %s", folder);
}

static const char *any_login(void)
{
	const char *login = PICK(logins);
	return FORMAT("%s%s", login, term.platform == FOLDERS ? "" : "@example.org");
}

static const char *about_a_student(void)
{
	const char *student = any_login();
	if (one_in(2))
		return FORMAT(" --history %s", student);
	return one_in(2) ? FORMAT(" --join %s,%s", student, any_login()) : FORMAT(" --remove %s --yes", student);
}

static const char *next_arguments(int run)
{
	static const char *const rare[] = { " --yes", " --yes", " --forget times", " --forget roster", " --dry-run",
		" --forget adjustments", " --assignment Total" };
	term.lab = term.has_course && (run == 1 || one_in(3));
	int kind = term.last_download[term.lab] ? pick(6) : 0;
	const char *all = kind < 2 ? download() : kind == 2 ? term.last_download[term.lab] : "";
	if (kind == 0 && term.platform == FOLDERS && term.has_course)
		all = FORMAT("%s --confirm unknown-time", all);
	if (kind > 2 && one_in(8))
		return FORMAT(" --undo %d", 1 + pick((size_t)run));
	if (kind > 2 && term.hold && one_in(2))
		return FORMAT(" --confirm %s%s", term.hold, one_in(3) ? FORMAT(":%s", any_login()) : "");
	if (kind > 2 && one_in(6))
		return about_a_student();
	if (one_in(kind < 2 && term.platform == MOODLE ? 1 : kind < 2 ? 2 : 5))
		all = FORMAT("%s%s", all, roster());
	if (term.has_course && one_in(5))
		all = FORMAT("%s%s", all, times());
	if (kind > 2 && !one_in(4))
		all = FORMAT("%s%s", all, adjustments());
	if (one_in(term.has_course ? 10 : 4))
		all = FORMAT("%s%s", all, rubric());
	return FORMAT("%s --labs %s%s", all, lab_name(term.lab), one_in(4) ? PICK(rare) : "");
}

/* --- running --- */

/* In a process of its own, because a command follows one course for good. */
static int grade(int argc, char **argv)
{
	int status;
	pid_t pid = fork();
	if (pid == 0) {
		status = cmd_grade.run(argc, argv);
		fflush(NULL);
		_exit(status);
	}
	waitpid(pid, &status, 0);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static const char *run_grade(const char *arguments, int *status)
{
	const char *said = run_line(grade, FORMAT("grade -v -j 1 -n 1 --storms 1 --seed 1 --box none%s%s",
		term.has_course ? " --course course" : "", arguments), status);
	for (char *path; (path = strstr(said, model_folder));)
		memset(path, '.', strlen(model_folder)); /* it could contain a student's name */
	if (*status != EXIT_PASSED && *status != EXIT_USAGE && *status != EXIT_WORLD)
		fail_msg("status %d of%s:\n%s", *status, arguments, said);
	return said;
}

static int occurrences(const char *text, const char *part)
{
	int n = 0;
	while ((text = strstr(text, part)) && ++text)
		n++;
	return n;
}

/* The cells of a CSV row that has no comma inside a cell, from the one with this number. */
static const char *cells_from(const char *row, int column)
{
	while (column-- > 0)
		row += strcspn(row, ",\n") + 1;
	return FORMAT("%.*s", (int)strcspn(row, "\n"), row);
}

/* Its numbers, students and options, line by line. Today's date and time are left out, as are hashes and versions. */
static const char *figures_of(const char *text)
{
	struct buf b = BUF_EMPTY;
	while (*text) {
		size_t n = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-:");
		const char *word = FORMAT("%.*s", (int)n, text);
		size_t digits = strspn(word, "0123456789.-:");
		bool is_today = digits == strlen("2020-03-12") && word[4] == '-' && !starts_with(word, "2020");
		bool is_number = digits == n && strpbrk(word, "0123456789") && (n < 6 || starts_with(word, "2020-"));
		bool is_student = word_in(FORMAT("%.*s", (int)strcspn(word, ".:"), word), "ada bob cyd dee");
		if (is_today)
			n += strspn(text + n, " 0123456789:");
		else if (is_number || is_student || starts_with(word, "--"))
			buf_printf(&b, "%s ", word);
		else if (*text == '\n')
			buf_char(&b, '\n');
		text += n ? n : 1;
	}
	const char *figures = FORMAT("%s", buf_cstr(&b));
	buf_done(&b);
	return figures;
}

/* Of the files in the output folder whose paths have this part. */
static const char *figures_of_files(const char *part)
{
	const char *all = "";
	struct file_list files = file_list_tree(&model_arena, "grades");
	for (size_t i = 0; i < files.n; i++)
		if (strstr(files.path[i], part) && !starts_with(files.path[i], "attempts/"))
			all = FORMAT("%s%s\n", all, figures_of(file_text(FORMAT("grades/%s", files.path[i]))));
	return all;
}

static unsigned short_hash(const char *text)
{
	return (unsigned)hash_bytes(0, text, strlen(text)) & 0xffff;
}

/* Each student's scores and slip days, whether Canvas would get them, and how often the output names the student. */
static void transcribe(const char *arguments, int status, const char *said)
{
	const char *table = file_text("grades/term.csv"), *exported = file_text("grades/canvas.csv");
	int first = 0, labs = term.has_course ? !!strstr(table, ",one,") + !!strstr(table, ",two,") : 1;
	while (*table && strncmp(cells_from(table, first + labs), "total,", 6) != 0)
		first++;
	buf_printf(&transcript, "%s: status %d, %d warnings, %d commands", arguments, status,
		occurrences(said, "arning: "), occurrences(said, "dlab grade "));
	term.hold = nullptr;
	for (const char *c = said; (c = strstr(c, "--confirm ")); c++) {
		buf_printf(&transcript, " %.*s", (int)strcspn(c + 10, " \n"), c + 10);
		term.hold = FORMAT("%.*s", (int)strcspn(c + 10, " :\n"), c + 10);
	}
	buf_str(&transcript, "\n   ");
	for (const char *row = strchr(table, '\n'); row && *++row; row = strchr(row, '\n')) {
		const char *id = FORMAT("%.*s", (int)strcspn(row + 1, "\""), row + 1), *cells = cells_from(row, first);
		int n = (int)(strlen(cells) - strlen(cells_from(cells, labs + 4))) - 1;
		buf_printf(&transcript, " %.3s %.*s%s", id, n, cells, strstr(exported, id) ? "*" : "");
	}
	buf_str(&transcript, " |");
	for (int s = 0; s < STUDENTS; s++)
		buf_printf(&transcript, " %d", occurrences(said, names[s]) + occurrences(said, logins[s]));
	buf_printf(&transcript, " | output %04x, tables %04x, feedback %04x\n", short_hash(figures_of(said)),
		short_hash(figures_of_files(".csv")), short_hash(figures_of_files("/results.json")));
}

static void check_run(const char *arguments)
{
	int status, again;
	const char *before = file_text("grades/term.csv"), *said = run_grade(arguments, &status);
	const char *after = file_text("grades/term.csv");
	bool is_dry = strstr(arguments, "--dry-run");
	transcribe(arguments, status, said);
	if (status == EXIT_USAGE || is_dry)
		assert_string_equal(after, before);
	assert_contains(after, ",-", false);
	assert_true(status == EXIT_WORLD || is_dry || !strstr(said, "Held back"));
	if (status == EXIT_USAGE || is_dry || !one_in(6))
		return;
	run_grade("", &again); /* the scores follow from the gradebook alone */
	assert_string_equal(file_text("grades/term.csv"), after);
}

static void begin_term(uint64_t seed)
{
	begin_case(seed);
	enter_new_folder();
	term = (struct term){ .platform = seed % PLATFORMS, .has_course = seed % 11 != 1 };
	write_course();
}

static void random_terms(void **)
{
	for (uint64_t seed = 0; seed < seeds(TERMS); seed++) {
		begin_term(seed);
		buf_printf(&transcript, "term %d\n", (int)seed);
		for (int run = 0; run < RUNS; run++)
			check_run(next_arguments(run));
		if (seed + 1 == TERMS)
			assert_true(golden_file_matches("models", "score_terms", &transcript));
	}
	buf_done(&transcript);
}

/* --- failing statements --- */

struct effect {
	int status;
	const char *said, *tables;
};

/* Runs a command on a copy of the gradebook in "saved". */
static struct effect effect_of(const char *arguments)
{
	struct effect e;
	tree_remove("grades", NO_ERROR);
	assert_int_equal(folder_make("grades", NO_ERROR), 0);
	if (file_exists("saved"))
		assert_int_equal(file_copy_new("saved", "grades/grades.db", NO_ERROR), 0);
	e.said = run_grade(arguments, &e.status);
	e.tables = figures_of_files(".csv");
	return e;
}

/* A run says what it could not do and ends with a failure, or else it writes the usual scores. */
static void fail_new_statements(const char *arguments)
{
	struct effect usual = {};
	for (;;) {
		failures->is_armed = true;
		struct effect got = effect_of(arguments);
		if (failures->is_armed) {
			failures->is_armed = false;
			return;
		}
		assert_contains(got.said, " 0 of 0 points", false);
		if (got.status != EXIT_PASSED && (strstr(got.said, "cannot use") || strstr(got.said, "not graded")))
			continue;
		usual = usual.said ? usual : effect_of(arguments);
		if (got.status != usual.status || strcmp(got.tables, usual.tables) != 0)
			fail_msg("%s failed unnoticed in%s, with status %d:\n%s", failures->sql, arguments, got.status, got.said);
	}
}

static void no_database_error_goes_unnoticed(void **)
{
	if (IS_SAMPLE)
		skip();
	for (uint64_t seed = 0; seed < seeds(1); seed++) {
		begin_term(seed);
		for (int run = 0; run < RUNS / 2; run++) {
			fail_new_statements(next_arguments(run));
			if (file_exists("grades/grades.db"))
				assert_int_equal(rename("grades/grades.db", "saved"), 0);
		}
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(random_terms), cmocka_unit_test(no_database_error_goes_unnoticed),
	};
	if (argc > 1)
		_exit(fake_test(argc, argv));
	failures = mmap(nullptr, sizeof *failures, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

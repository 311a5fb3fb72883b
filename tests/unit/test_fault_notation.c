/* The prompt, a scenario and lab.txt read a fault alike. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/files.h"
#include "fabric/fabric.h"
#include "judge/folder/lab_file.h"
#include "judge/play/faults/fault_clause.h"
#include "scenario/run_command.h"
#include "scenario/scenario.h"
#include "session/typed_command.h"

#include <cmocka.h>

enum { NODES = 5 };
enum reader { PROMPT, SCENARIO, LAB_TXT, READERS };

static struct lanes lanes;

/* n1 leads, as roles_before_run assumes. */
static const struct event *report(void *, uint64_t seq)
{
	static struct event e;
	e.text = slice_of(seq == 1 ? "{\"role\":\"leader\"}" : "{\"role\":\"follower\"}");
	return &e;
}

static int read_at_prompt(const char *line, struct fault *out, struct err *e)
{
	static struct moment now;
	struct run_state s = { .lanes = &lanes, .now = &now, .fabric = "none", .event = report };
	struct buf full = BUF_EMPTY;
	for (int i = 0; i < NODES; i++)
		now.node[i] = (struct node_moment){ .life = LIFE_UP, .report = (uint64_t)i + 1 };
	bool is_valid = typed_command_translate(&s, slice_of(line), &full, e) != TYPED_INVALID;
	int n = is_valid ? run_fault_parse(&lanes, buf_as_slice(&full), out, e) : -1;
	buf_done(&full);
	return n;
}

static int read_in_scenario(const char *line, struct fault *out, struct err *e)
{
	char *text = xasprintf("scenario: 1\nnodes: %d\n%s\n", NODES, line);
	struct scenario *s = scenario_parse("s", slice_of(text), nullptr, e);
	struct roles roles = roles_before_run(&lanes, NULL);
	bool is_fault = s && s->actions->kind == ACTION_FAULT;
	int n = is_fault ? fault_command_parse(&roles, slice_of(s->actions->text), out, e) : -1;
	if (s)
		err_set(e, "%s", s->warning ? s->warning : "");
	scenario_free(s);
	free(text);
	return n;
}

static int read_in_lab(const char *line, struct fault *out, struct err *e)
{
	struct test t = { .nodes = NODES };
	struct roles roles = roles_before_run(&lanes, NULL);
	struct fault_clause c;
	struct arena a;
	arena_init(&a);
	bool is_valid = schedule_append(&t, NULL, &a, slice_of(line), e) == 0 &&
		fault_clause_parse(&c, slice_of(t.day.weather), e) == 0;
	int n = is_valid ? fault_clause_faults(&c, &roles, 1, out, e) : -1;
	if (is_valid && !schedule_has_warning(&t, NULL, e))
		err_set(e, "%s", "");
	arena_done(&a);
	return n;
}

/* Appends the faults of the line; false if the reader refuses it. */
static bool read_with(enum reader reader, const char *line, struct buf *faults, struct err *e)
{
	int (*const readers[READERS])(const char *, struct fault *, struct err *) = {
		read_at_prompt, read_in_scenario, read_in_lab,
	};
	struct fault f[RUN_FAULTS_MAX];
	int n = readers[reader](line, f, e);
	for (int i = 0; i < n; i++) {
		buf_str(faults, i ? "; " : "");
		fault_print(faults, &lanes, &f[i]);
	}
	return n > 0;
}

/* `meaning` is NULL if the readers only have to agree. */
static void assert_means(const char *line, const char *meaning)
{
	struct buf faults[READERS] = { BUF_EMPTY, BUF_EMPTY, BUF_EMPTY };
	for (int r = 0; r < READERS; r++) {
		struct err e = { "" };
		bool is_allowed = r != LAB_TXT || strncmp(line, "slow ", strlen("slow ")) != 0; /* no test has slow nodes */
		if (read_with((enum reader)r, line, &faults[r], &e) != is_allowed)
			fail_msg("reader %d %s \"%s\": %s", r, is_allowed ? "refuses" : "accepts", line, e.text);
		if (is_allowed)
			assert_string_equal(buf_cstr(&faults[r]), meaning ? meaning : buf_cstr(&faults[0]));
	}
	for (int r = 0; r < READERS; r++)
		buf_done(&faults[r]);
}

/* An example is an indented line; two blanks precede its explanation. */
static void every_spelling_of_the_manual(void **)
{
	struct buf page = BUF_EMPTY;
	struct err e = { "" };
	unsigned kinds = 0;
	assert_int_equal(file_read(DLAB_TESTS "/../stages/manual/faults.md", 1 << 20, &page, &e), 0);
	for (const char *at = buf_cstr(&page); (at = strstr(at, "\n    ")); at++) {
		char *line = xasprintf("%.*s", (int)strcspn(at + 5, "\n"), at + 5), *gap = strstr(line, "  ");
		struct slice rest = slice_of(line);
		const struct typed_verb *verb = typed_verb_find(line_take_word(&rest));
		if (gap)
			*gap = '\0';
		if (verb) {
			assert_means(line, NULL);
			kinds |= FAULT_BIT(fault_kind_find(slice_of(verb->means)));
		}
		free(line);
	}
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++)
		if (fabric_sim.can & FAULT_BIT(fault_kind_find(slice_of(fault_kind_name(kind)))) & ~kinds)
			fail_msg("the manual has no example of %s", fault_kind_name(kind));
	buf_done(&page);
}

static void short_forms_have_their_meaning(void **)
{
	assert_means("crash leader", "kill n1");
	assert_means("pause followers", "pause n2,n3,n4,n5");
	assert_means("restart all", "start *");
	assert_means("cut n1 n2", "cut n1 > n2; cut n2 > n1");
	assert_means("partition n1 n2 n3", "cut n1,n2,n3 > n4,n5; cut n4,n5 > n1,n2,n3");
	assert_means("isolate leader", "cut n1 > n2,n3,n4,n5; cut n2,n3,n4,n5 > n1");
	assert_means("delay 1.5s", "latency * > * mean 1500ms constant");
}

static void assert_says(enum reader reader, const char *line, bool accepted, const char *words)
{
	struct buf faults = BUF_EMPTY;
	struct err e = { "" };
	assert_int_equal(read_with(reader, line, &faults, &e), accepted);
	if (!strstr(e.text, words))
		fail_msg("reader %d says of \"%s\": %s", reader, line, e.text);
	buf_done(&faults);
}

static void doubtful_faults_get_the_likely_intention(void **)
{
	for (enum reader r = PROMPT; r < READERS; r++) {
		assert_says(r, "cut n1 n2,n3", false, "`cut n1 | n2,n3` for two sides, or `cut n1,n2,n3` for one group");
		assert_says(r, "loss n1 n2 n3 5%", false, "could mean two things");
		assert_says(r, "cut n2 | n2", true, "`n2 | rest`"); /* releases accepted it */
		assert_says(r, "partition n1 n2 n3 n4 n5", r == PROMPT, "`cut n1 | n2`");
	}
	assert_says(SCENARIO, "restart leader", false, "`restart all`");
	assert_says(LAB_TXT, "kill leadr", false, "leadr is not a node");
	assert_says(LAB_TXT, "kill leader for 1s at every step of put", false, "instead of a role");
}

static void a_clause_takes_decimal_times(void **)
{
	struct fault_clause c;
	struct err e;
	assert_int_equal(fault_clause_parse(&c, SLICE("0.5s pause n2 for 1.5s"), &e), 0);
	assert_true(c.at_ms == 500 && c.for_ms == 1500 && slice_is(c.fault, "pause n2"));
	assert_int_equal(fault_clause_parse(&c, SLICE("hold n1 > n2 every vote for 2s"), &e), 0);
	assert_true(c.for_ms == 2000 && slice_is(c.fault, "hold n1 > n2 every vote"));
	assert_int_equal(fault_clause_parse(&c, SLICE("hold n1 > n2 every number 3 for 2s"), &e), 0);
	assert_int_equal(c.for_ms, 0); /* "every" is this message's type */
	assert_int_equal(fault_clause_parse(&c, SLICE("pause n2 for 300"), &e), -1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_spelling_of_the_manual), cmocka_unit_test(short_forms_have_their_meaning),
		cmocka_unit_test(doubtful_faults_get_the_likely_intention), cmocka_unit_test(a_clause_takes_decimal_times),
	};
	lanes_init(&lanes, NODES, 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}

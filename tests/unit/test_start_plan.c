/* How a node starts, for each kind of program and run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "base/base.h"
#include "process/fast_start/start_plan.h"

#define COMPILED .program = PROGRAM_OTHER
#define PYTHON .program = PROGRAM_PYTHON
#define HOSTED .program = PROGRAM_HOSTED
#define SANDBOX .isolation = ISOLATION_SANDBOX
#define DISK .timing = TIMING_VIRTUAL, .has_disk = true

static const struct row {
	struct start_facts facts;
	const char *method, *reason; /* a part of the reason; NULL: there is none */
} rows[] = {
	{ { COMPILED }, "checkpoint", NULL },
	{ { COMPILED, .refusal[START_CHECKPOINT] = "threads" }, "cold", "threads" },
	{ { COMPILED, .has_rough_clock = true }, "cold", "clock" },
	{ { COMPILED, SANDBOX }, "cold", "sandbox" },
	{ { COMPILED, DISK }, "cold", "virtual time" },
	{ { .program = PROGRAM_RUST }, "cold", "Rust" },
	{ { PYTHON }, "checkpoint", NULL },
	{ { PYTHON, .has_rough_clock = true }, "checkpoint", NULL },
	{ { PYTHON, .refusal[START_CHECKPOINT] = "full" }, "fork", "full" },
	{ { PYTHON, .refusal = { [START_CHECKPOINT] = "full", [START_FORK] = "warns" } }, "cold", "warns" },
	{ { PYTHON, SANDBOX, .node = 15, .has_rough_clock = true }, "snapshot", NULL },
	{ { PYTHON, SANDBOX, .node = 16 }, "cold", "first 16" },
	{ { PYTHON, SANDBOX, .refusal[START_SNAPSHOT] = "venv" }, "cold", "venv" },
	{ { PYTHON, DISK, .node = 16 }, "snapshot", NULL },
	{ { PYTHON, DISK, SANDBOX }, "snapshot", NULL },
	{ { PYTHON, DISK, .has_sockets = true }, "cold", "virtual time" },
	{ { PYTHON, DISK, .has_rough_clock = true }, "cold", "virtual time" },
	{ { PYTHON, .timing = TIMING_VIRTUAL }, "cold", "virtual time" },
	{ { PYTHON, .timing = TIMING_UNKNOWN }, "cold", "first start" },
	{ { PYTHON, .timing = TIMING_REAL }, "cold", "real time" },
	{ { PYTHON, .isolation = ISOLATION_USER }, "cold", "separate user" },
	{ { PYTHON, DISK, .cold_reason = "repeated" }, "cold", "repeated" },
	{ { HOSTED }, "host", NULL },
	{ { HOSTED, .has_rough_clock = true }, "host", NULL },
	{ { HOSTED, .refusal[START_HOST] = "reflection" }, "cold", "reflection" },
	{ { HOSTED, SANDBOX }, "cold", "directed tests" },
	{ { HOSTED, SANDBOX, .storm = 5 }, "cold", "first storms" },
	{ { HOSTED, SANDBOX, .storm = 6 }, "host", NULL },
	{ { HOSTED, SANDBOX, .is_trial = true }, "host", NULL },
	{ { HOSTED, SANDBOX, DISK, .storm = 6 }, "cold", "virtual time" },
	{ { HOSTED, .isolation = ISOLATION_USER }, "cold", "directed tests" },
	{ { HOSTED, .isolation = ISOLATION_USER, .storm = 6 }, "host", NULL },
};

static void each_row_gets_its_plan(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct start_plan plan = start_plan_choose(&rows[i].facts);
		bool has_reason = rows[i].reason ? plan.reason && strstr(plan.reason, rows[i].reason) : !plan.reason;
		if (strcmp(start_method_name(plan.method), rows[i].method) != 0 || !has_reason)
			fail_msg("row %zu: %s (%s)", i, start_method_name(plan.method), plan.reason ? plan.reason : "");
	}
}

static unsigned take_digit(unsigned *number, unsigned base)
{
	unsigned digit = *number % base;
	*number /= base;
	return digit;
}

/* False if the number is beyond the last combination. */
static bool combination(unsigned number, struct start_facts *f)
{
	*f = (struct start_facts){ .program = (enum start_program)take_digit(&number, PROGRAM_RUST + 1) };
	f->timing = (enum start_timing)take_digit(&number, TIMING_REAL + 1);
	f->isolation = (enum start_isolation)take_digit(&number, ISOLATION_USER + 1);
	f->storm = 100 * take_digit(&number, 2);
	f->has_disk = take_digit(&number, 2);
	f->has_sockets = take_digit(&number, 2);
	f->has_rough_clock = take_digit(&number, 2);
	f->cold_reason = take_digit(&number, 2) ? "demanded" : NULL;
	for (int method = START_COLD + 1; method < START_METHODS; method++)
		f->refusal[method] = take_digit(&number, 2) ? "refused" : NULL;
	return number == 0;
}

static void no_combination_breaks_isolation_or_lacks_a_reason(void **)
{
	struct start_facts f;
	for (unsigned i = 0; combination(i, &f); i++) {
		struct start_plan plan = start_plan_choose(&f);
		assert_null(f.refusal[plan.method]);
		if (plan.method == START_COLD) {
			assert_non_null(plan.reason);
			continue;
		}
		assert_null(f.cold_reason);
		assert_true(f.isolation == ISOLATION_NONE ||
			(f.isolation == ISOLATION_SANDBOX && plan.method == START_SNAPSHOT) ||
			(plan.method == START_HOST && f.storm && f.timing == TIMING_LOCKSTEP));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_row_gets_its_plan),
		cmocka_unit_test(no_combination_breaks_isolation_or_lacks_a_reason),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* The crashes of a sweep, and a fabric that supports none (core/judge/parts/boundary_crashes.h).
 * Whole sweeps need real nodes: the wrong nodes of the labs test those. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/parts/boundary_crashes.h"
#include "teller.h"

#include <cmocka.h>

enum { N1, N2, NODES };

static struct fault last_fault;
static int faults, callbacks;

static int record_fault(struct fabric *, const struct fault *fault, struct err *)
{
	last_fault = *fault;
	faults++;
	return 0;
}

static struct teller *new_run(void)
{
	struct teller *w = teller_new(NODES);
	w->ops.fault = record_fault;
	faults = callbacks = 0;
	return w;
}

static struct fault fault_for(enum crash_damage damage)
{
	struct teller *w = new_run();
	w->test.disk = w->play.cluster.has_disks = true;
	w->ops.can = FAULT_BIT(FAULT_POWERLOSS);
	if (setjmp(w->play.stop) == 0)
		crash_with_damage(&w->play, N2, damage);
	teller_free(w);
	assert_int_equal(faults, 1);
	assert_true(last_fault.from == lane_bit(N2));
	return last_fault;
}

static void a_crash_without_damage_is_a_kill(void **)
{
	assert_int_equal(fault_for(DAMAGE_NONE).kind, FAULT_KILL);
}

static void a_crash_with_damage_is_a_power_loss(void **)
{
	const struct fault drop = fault_for(DAMAGE_DROP), tear = fault_for(DAMAGE_TEAR);
	assert_int_equal(drop.kind, FAULT_POWERLOSS);
	assert_int_equal(drop.loss, DISK_LOSS_DROP);
	assert_int_equal(tear.kind, FAULT_POWERLOSS);
	assert_int_equal(tear.loss, DISK_LOSS_TEAR);
}

static void count_callback(struct play *, int64_t)
{
	callbacks++;
}

static void a_sweep_in_real_time_has_no_rounds(void **)
{
	static int rounds = -1;
	struct teller *w = new_run();
	w->ops.deterministic = false;
	if (setjmp(w->play.stop) == 0)
		rounds = sweep_crashes(&w->play, &(struct crash_sweep){ .node = N1, .reach = count_callback });
	assert_int_equal(rounds, 0);
	assert_int_equal(faults + callbacks, 0);
	assert_int_equal(w->result.verdict, VERDICT_PASS);
	teller_free(w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_crash_without_damage_is_a_kill),
		cmocka_unit_test(a_crash_with_damage_is_a_power_loss),
		cmocka_unit_test(a_sweep_in_real_time_has_no_rounds),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

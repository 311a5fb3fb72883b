/* Every row of FAULT_KINDS, from its text to its effect on sim and back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/files.h"
#include "fabric/fabric_sim.h"
#include "scenario/fault_command.h"

#include <cmocka.h>

enum { NODES = 3, PEERS = NODES + SERVICES };

static const struct network base = { .mean_ns = 7 * NS_PER_MS, .jitter_ns = NS_PER_MS, .dist = DIST_NORMAL,
	.loss_million = 100, .dup_million = 200, .reorder_million = 300, .rate_bps = 4000 };

static uint16_t no_type(void *, struct slice)
{
	return 0;
}

/* All that a fault can change. Owned. */
static char *describe(const struct fabric *f)
{
	struct buf b = BUF_EMPTY;
	for (int from = 0; from < PEERS; from++)
		for (int to = 0; to < PEERS; to++) {
			struct network n = link_rule(f->router.link, from, to);
			buf_printf(&b, "%d %d %lld %lld %d %u %u %u %lld\n", link_is_cut(f->router.link, from, to),
				link_late_until(f->router.link, from, to) > f->now, (long long)n.mean_ns, (long long)n.jitter_ns,
				n.dist, n.loss_million, n.dup_million, n.reorder_million, (long long)n.rate_bps);
		}
	for (int i = 0; i < NODES; i++) {
		const struct route_node *n = &f->router.node[i];
		buf_printf(&b, "%d %d %d %lld %lld\n", f->child[i].pid != 0, n->paused, f->write_crash[i] != NULL,
			(long long)local_clock_skew(&n->clock.local, f->now), (long long)n->clock.local.drift_ppm);
		buf_printf(&b, "%lld\n", (long long)slow_cost_ns(f, i));
	}
	buf_printf(&b, "%zu", f->router.single.rules);
	struct link_item probe = { .kind = ITEM_MESSAGE, .src = 0, .dst = 1 };
	buf_printf(&b, " %d", link_park(f->router.link, &probe));
	char *text = xstrdup(buf_cstr(&b));
	buf_done(&b);
	return text;
}

/* The first example of its row, after a round trip through its text. */
static struct fault example_of(const struct lanes *l, int kind)
{
	const char *text = fault_info(kind)->examples + 1;
	struct roles roles = roles_before_run(l, NULL);
	struct fault f[RUN_FAULTS_MAX], again[2];
	struct buf printed = BUF_EMPTY;
	struct err e = { "" };
	if (fault_command_parse(&roles, (struct slice){ text, strcspn(text, "`") }, f, &e) < 1)
		fail_msg("%s: %s", text, e.text);
	assert_int_equal(f->kind, kind);
	fault_print(&printed, l, f);
	assert_int_equal(event_faults(l, &(struct event){ .kind = EVENT_FAULT, .text = buf_as_slice(&printed) }, again), 1);
	assert_true(again->kind == kind && again->from == f->from && again->to == f->to && fault_values_equal(again, f));
	buf_done(&printed);
	return *again;
}

static void inject(struct fabric *f, const struct fault *fault)
{
	struct err e = { "" };
	if (fabric_sim.fault(f, fault, &e) != 0)
		fail_msg("%s: %s", fault_kind_name(fault->kind), e.text);
}

/* A heal ends a link fault that has no undoing of its own. A few faults leave nothing to end. */
static void inject_and_undo(struct fabric *f, const struct fault *fault)
{
	struct fault back = fault_undo(*fault, &base);
	bool is_repair = fault_has(fault->kind, FAULT_REPAIR);
	bool leaves_state = !is_repair && fault->kind != FAULT_CORRUPT && fault->kind != FAULT_REDELIVER &&
		fault->kind != FAULT_DELIVER && fault->kind != FAULT_FIRE;
	char *before = describe(f);
	inject(f, fault);
	char *during = describe(f);
	if (leaves_state)
		inject(f, back.kind == FAULT_NONE ? &(struct fault){ .kind = FAULT_HEAL } : &back);
	char *after = describe(f);
	if ((strcmp(before, during) != 0) != leaves_state || strcmp(before, after) != 0)
		fail_msg("%s has no effect, or is not undone", fault_kind_name(fault->kind));
	assert_true(!leaves_state || back.kind == FAULT_NONE || fault_restores(&back, &base));
	assert_int_equal(fault_restores(fault, &base), is_repair);
	free(before);
	free(during);
	free(after);
}

static void every_kind_is_undone(void **)
{
	char folder[] = "kinds-XXXXXX", program[] = "/bin/cat", marker[64], *argv[] = { program, NULL };
	struct lanes lanes;
	struct arena arena;
	struct err e = { "" };
	assert_non_null(mkdtemp(folder));
	char *root = realpath(folder, NULL);
	snprintf(marker, sizeof marker, "kinds-%ld", (long)getpid());
	lanes_init(&lanes, NODES, 1);
	arena_init(&arena);
	for (int kind = 0; kind < FAULT_KIND_COUNT; kind++) {
		struct fault fault = example_of(&lanes, kind);
		struct cluster c = { .lanes = &lanes, .arena = &arena, .argv = argv, .cwd = ".", .data_root = root, .core = -1,
			.network = base, .marker = marker, .type_of = no_type, .has_disks = fault_is_of_disks(kind) };
		if (fabric_check_fault(&fabric_sim, &c, kind, &e) != 0) { /* these nodes have no sockets */
			assert_true(fault_has(kind, FAULT_SOCKETS) || vtime_check(&e) != 0);
			continue;
		}
		struct fabric *f = fabric_sim.open(&c, &e);
		assert_non_null(f);
		inject(f, &(struct fault){ .kind = FAULT_START, .from = lanes_all_nodes(&lanes) });
		inject_and_undo(f, &fault);
		fabric_sim.close(f);
	}
	arena_done(&arena);
	tree_remove(root, &e);
	free(root);
}

static void apply(struct moment *m, const struct lanes *l, const char *text)
{
	moment_apply(m, l, &(struct event){ .kind = EVENT_FAULT, .src = LANE_NONE, .text = slice_of(text) });
}

static void a_moment_keeps_the_values_of_links(void **)
{
	static struct moment m;
	struct lanes l;
	lanes_init(&l, NODES, 1);
	apply(&m, &l, "loss * > * 30%");
	for (int i = 0; i < 2 * MOMENT_SETTINGS_MAX; i++)
		apply(&m, &l, i % 2 ? "loss n1 > n2 5%" : "loss n1 > n2 0%");
	assert_int_equal(m.settings, 2);
	assert_int_equal(m.setting[1].p_million, 50000);
	assert_true(moment_setting_senders(&m, 1, 1) == lane_bit(0));
	assert_true((moment_setting_senders(&m, 0, 1) & lanes_all_nodes(&l)) == lane_bit(2));
	apply(&m, &l, "heal");
	assert_true(!m.settings && !m.needs_heal && moment_links_are_whole(&m));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_kind_is_undone), cmocka_unit_test(a_moment_keeps_the_values_of_links),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* Every node must serve requests in a run without faults (core/judge/parts/serving.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include "judge/parts/serving.h"
#include "teller.h"

#include <cmocka.h>

enum { N1, N2, NODES };

struct outcome {
	int node, status, code;
};

static void add_request(struct play *p, struct outcome outcome)
{
	struct op *op = history_add(p->history);
	*op = (struct op){ .f = "read", .node = outcome.node, .status = (uint8_t)outcome.status,
		.code = (int16_t)outcome.code, .request = SLICE("{\"type\":\"read\"}"), .return_ns = INT64_MAX,
		.call_seq = play_record(p, &(struct event){ .kind = EVENT_CALL, .src = (int16_t)lane_client(&p->lanes, 0),
			.dst = (int16_t)outcome.node, .text = SLICE("{\"type\":\"read\"}") }) };
}

/* n1 serves one request, and n2 gets the others. */
static bool passes(const struct outcome *outcomes, size_t n, lane_set nodes, bool with_crash)
{
	struct teller *w = teller_new(NODES);
	struct play *p = &w->play;
	add_request(p, (struct outcome){ N1, OP_OK, 0 });
	for (size_t i = 0; i < n; i++)
		add_request(p, outcomes[i]);
	if (with_crash)
		play_record(p, &(struct event){ .kind = EVENT_KILL, .src = N2, .dst = N2 });
	if (setjmp(p->stop) == 0)
		need_every_node_serves(p, nodes);
	bool passed = w->result.verdict == VERDICT_PASS;
	teller_free(w);
	return passed;
}

static const struct outcome silent = { N2, OP_MAYBE, -1 }, refused = { N2, OP_FAILED, ERROR_UNAVAILABLE };
static const lane_set both = 3;

static void a_node_that_completes_nothing_fails(void **)
{
	assert_false(passes(&silent, 1, both, false));
	assert_false(passes(&refused, 1, both, false));
}

static void one_success_is_enough(void **)
{
	assert_true(passes((const struct outcome[]){ silent, refused, { N2, OP_OK, 0 } }, 3, both, false));
}

static void only_valid_requests_to_the_named_nodes_count(void **)
{
	assert_true(passes(NULL, 0, both, false));
	assert_true(passes(&(struct outcome){ N2, OP_FAILED, ERROR_MALFORMED }, 1, both, false));
	assert_true(passes(&silent, 1, lane_bit(N1), false));
}

static void a_fault_lifts_the_demand(void **)
{
	assert_true(passes(&silent, 1, both, true));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_node_that_completes_nothing_fails),
		cmocka_unit_test(one_success_is_enough),
		cmocka_unit_test(only_valid_requests_to_the_named_nodes_count),
		cmocka_unit_test(a_fault_lifts_the_demand),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

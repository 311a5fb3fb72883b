#include "hard_history.h"

#include "judge/check/register_scan.h"
#include "judge/lab/live_check.h"
#include "judge/lab/phase.h"
#include "judge/lab/registry.h"

enum { MANY_UNKNOWN = 12 };

static size_t count_ops(const struct lin_history *h, bool (*matches)(const struct lin_op *))
{
	size_t n = 0;
	for (size_t i = 0; i < h->n; i++)
		n += matches(&h->op[i]);
	return n;
}

bool hard_history_passes_quickly(struct arena *a, const struct lin_model *model, const struct lin_history *h)
{
	if (!lin_has_registers(model) || count_ops(h, lin_is_maybe) < MANY_UNKNOWN || count_ops(h, lin_is_refused))
		return false;
	struct consistency_case all = lin_as_case(a, model, h->op, h->n), c = register_drop_unobserved(a, &all);
	struct lin_options brief = { .states = ORDER_STATES, .verdict_only = true };
	return lin_check(a, c.model, c.op, c.n, &brief).verdict == LIN_PASS;
}

static struct lin_report failure_of(struct arena *a, const struct lin_history *h,
	const struct consistency_report *found)
{
	struct lin_report r = { .verdict = LIN_FAIL, .core = arena_alloc(a, (found->n + 1) * sizeof *r.core) };
	for (size_t i = 0; i < h->n; i++)
		for (size_t k = 0; k < found->n; k++)
			if (h->op[i].index == found->op[k]) {
				r.core[r.core_n++] = i;
				r.key = h->op[i].key;
				break;
			}
	return r;
}

/* A test also demands that a cas is refused only if the value differs. */
static struct lin_report check_refusals(struct play *p, const struct lin_model *model, enum lin_order order,
	const struct lin_history *h)
{
	struct lin_report passed = { .verdict = LIN_PASS };
	if (!lin_has_registers(model) || !count_ops(h, lin_is_refused))
		return passed;
	struct lin_op *ops = memcpy(arena_alloc(play_arena(p), h->n * sizeof *ops), h->op, h->n * sizeof *ops);
	register_merge_unobserved(ops, h->n);
	struct lin_report r = lin_check(play_arena(p), model, ops, h->n, &(struct lin_options){ .order = (int)order });
	if (r.verdict != LIN_UNKNOWN)
		return r;
	play_skip(p, "whether each refused cas found another value", "the search for an order reached its limit");
	return passed;
}

static const char *what_to_change(struct play *p)
{
	if (play_is_live(p))
		return "Use fewer clients, or a lower rate";
	if (strcmp(play_lab(p)->id, "maelstrom") == 0)
		return "Lower --concurrency, --rate or --time-limit";
	if (registry_folder(play_lab(p)->id))
		return "Lower the test's `clients:`, `rate:` or `duration:` in lab.txt";
	return "Try another --seed";
}

[[noreturn]] static void give_up(struct play *p, const struct lin_history *h)
{
	size_t unknown = count_ops(h, lin_is_maybe);
	play_unknown(p, play_text(p, "%zu operations, %zu of them with an unknown outcome, have too many orders to search. "
		"%s%s", h->n, unknown, what_to_change(p), unknown ? ", or reject requests with a definite error" : ""));
}

struct lin_report hard_history_decide(struct play *p, const struct lin_model *model, enum lin_order order,
	const struct lin_history *h)
{
	int level = order == LIN_REAL_TIME ? CONSISTENCY_LINEARIZABLE : CONSISTENCY_SEQUENTIAL;
	struct consistency_case c = lin_as_case(play_arena(p), model, h->op, h->n);
	struct consistency_report reports[CONSISTENCY_LEVELS];
	consistency_judge(play_arena(p), &c, level, reports);
	if (reports[level].verdict == LIN_FAIL)
		return failure_of(play_arena(p), h, &reports[level]);
	if (reports[level].verdict == LIN_UNKNOWN)
		give_up(p, h);
	return check_refusals(p, model, order, h);
}

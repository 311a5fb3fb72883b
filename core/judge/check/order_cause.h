/* order_cause.h - why a history is not linearizable. The verdicts of runs and `dlab check` both ask this module.
 *
 * It finds the first reply that no order explains, and then one operation that accounts for it. Each guess is tested
 * by a search over a changed history. Pure, like the checker that it calls. */
#ifndef DLAB_ORDER_CAUSE_H
#define DLAB_ORDER_CAUSE_H

#include "check_linear.h"

enum { ORDER_STATES = 200000 }; /* of one search. A history that needs more goes to hard_history.h */
enum { ORDER_LONG_HISTORY = 400 }; /* operations. For more, finding the cause takes searches outside the budget */
constexpr uint64_t ORDER_UNLIMITED = UINT64_MAX; /* as a budget */

struct lin_history {
	struct lin_op *op;
	size_t n;
};

struct order_search {
	struct arena *arena; /* borrowed; holds all results */
	const struct lin_model *model;
	enum lin_order order;
	uint64_t budget;     /* the states and operations that all searches may still visit; then they are undecided */
};

enum order_cause_kind {
	ORDER_UNEXPLAINED,
	ORDER_STALE,    /* `first` wrote or saw a value, `update` replaced it, and `last` sees it again */
	ORDER_LOST,     /* `update` was acknowledged, but never took effect */
	ORDER_VANISHED, /* `update` had no outcome yet; `first` reflects it, and `last` does not */
	ORDER_REJECTED, /* `update` definitely failed, but took effect */
};

struct order_cause {
	enum order_cause_kind kind;
	struct lin_op update, first;
	bool is_initial;          /* STALE: the old value is the initial one, so there is no `first` */
	bool is_lost;             /* STALE: all replies fit if `update` never took effect */
	struct lin_op last;       /* the reply that no order explains */
	struct lin_report report; /* for order_find_core; its model is NULL until it has a core */
};

/* Returns an enum lin_verdict. Unless that is PASS, the history is replaced by its shortest prefix without an order,
 * and reduced to one key if that key alone fails. */
int order_find_violation(struct order_search *, struct lin_history *);
/* For such a prefix that fails. `rejected` has the operations that definitely failed, by call, as LIN_MAYBE. */
struct order_cause order_find_cause(struct order_search *, const struct lin_history *,
	const struct lin_history *rejected);
/* Needs no search, so it suits a history of any size. STALE or UNEXPLAINED. */
struct order_cause order_find_stale(const struct lin_model *, const struct lin_history *, const struct lin_op *reply);
/* The operations of a cause, in the order of its story. Returns how many. */
enum { ORDER_STORY_MAX = 3 };
size_t order_story(const struct order_cause *, const struct lin_op *ops[ORDER_STORY_MAX]);
/* The story of a cause, from the descriptions of those operations. */
const char *order_tell(struct arena *, enum order_cause_kind, const char *const *ops, size_t n);
/* Fills in the report's core. If that has more than `most` operations, but fewer reads contradict the updates, it gets
 * those reads instead, and the result is true. */
bool order_find_core(struct order_search *, const struct lin_history *, size_t most, struct lin_report *);

/* The updates that a wrong reply is best read with; each may be NULL. `source` wrote the value that it shows: to its
 * key before it completed, or else at any time and to any key. `newer` is the last update of its key that was
 * acknowledged before it began, unless that is the source, or older. */
struct order_context {
	const struct lin_op *source, *newer;
};
struct order_context order_find_context(const struct lin_model *, const struct lin_history *,
	const struct lin_op *reply);

#endif

/* sort_order.h - comparators for qsort and bsearch that order structs by one or two numeric members, ascending.
 *
 *     DEFINE_ORDER(by_key_and_call, struct lin_op, .key, .call)
 *     DEFINE_ORDER(by_seq, const struct event *, ->seq)
 *
 * The second argument is the type of the array's elements, and the others lead from an element to a member. */
#ifndef DLAB_SORT_ORDER_H
#define DLAB_SORT_ORDER_H

#include <stdlib.h>

/* -1, 0 or 1. It evaluates its arguments twice. */
#define ORDER_OF(a, b) (((a) > (b)) - ((a) < (b)))

/* NOLINTBEGIN(bugprone-macro-parentheses): a member is not an expression */
#define DEFINE_ORDER(name, type, member, ...) \
	static inline int name(const void *left, const void *right) \
	{ \
		const typeof(type) *a = (const typeof(type) *)left, *b = (const typeof(type) *)right; \
		int order = ORDER_OF((*a)member, (*b)member); \
		return order __VA_OPT__(? order : ORDER_OF((*a)__VA_ARGS__, (*b)__VA_ARGS__)); \
	}
/* NOLINTEND(bugprone-macro-parentheses) */

#endif

#include "bank_unanswered.h"

#include <stdlib.h>

enum { STEPS = 5000000 };

struct search {
	struct unanswered_transfer *next, *end;        /* those that are still undecided */
	int64_t change[BANK_ACCOUNTS];                 /* what they must explain */
	int64_t in[BANK_ACCOUNTS], out[BANK_ACCOUNTS]; /* their sums */
	int64_t steps_left;
};

static int lower_account(const struct unanswered_transfer *t)
{
	return t->from < t->to ? t->from : t->to;
}

/* This order settles one account after another, and large amounts first, so that a wrong choice shows early. */
static int by_account(const void *a, const void *b)
{
	const struct unanswered_transfer *x = a, *y = b;
	if (lower_account(x) != lower_account(y))
		return lower_account(x) - lower_account(y);
	return (x->amount < y->amount) - (x->amount > y->amount);
}

static bool is_reachable(const struct search *s)
{
	for (int i = 0; i < BANK_ACCOUNTS; i++)
		if (s->change[i] > s->in[i] || s->change[i] < -s->out[i])
			return false;
	return true;
}

static void add_to_sums(struct search *s, const struct unanswered_transfer *t, int sign)
{
	s->out[t->from] += sign * t->amount;
	s->in[t->to] += sign * t->amount;
}

static void explain(struct search *s, const struct unanswered_transfer *t, int sign)
{
	s->change[t->from] += sign * t->amount;
	s->change[t->to] -= sign * t->amount;
}

/* Visits every solution, and says whether there is one. */
static bool solve(struct search *s)
{
	if (--s->steps_left < 0 || !is_reachable(s))
		return false;
	if (s->next == s->end)
		return true;
	struct unanswered_transfer *t = s->next++;
	add_to_sums(s, t, -1);
	bool without = solve(s);
	explain(s, t, 1);
	bool with = solve(s);
	explain(s, t, -1);
	add_to_sums(s, t, 1);
	s->next--;
	t->possible |= with;
	return with || without;
}

bool find_possible_transfers(struct unanswered_transfer *transfers, size_t n, const int64_t change[BANK_ACCOUNTS])
{
	struct search s = { .next = transfers, .end = transfers + n, .steps_left = STEPS };
	memcpy(s.change, change, sizeof s.change);
	qsort(transfers, n, sizeof *transfers, by_account);
	for (size_t i = 0; i < n; i++) {
		transfers[i].possible = false;
		add_to_sums(&s, &transfers[i], 1);
	}
	return solve(&s) && s.steps_left >= 0;
}

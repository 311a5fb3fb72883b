/* bank_unanswered.h - which unanswered transfers can explain a bank's final balances.
 *
 * Each unanswered transfer doubles the search for a linearization, although most never took effect. The final balances
 * usually show which did. */
#ifndef DLAB_BANK_UNANSWERED_H
#define DLAB_BANK_UNANSWERED_H

#include "base/base.h"

enum { BANK_ACCOUNTS = 6 };

struct unanswered_transfer {
	int from, to;
	int64_t amount; /* positive */
	bool possible;  /* the result */
	void *data;     /* the caller's */
};

/* Finds all subsets of the transfers that change each account by exactly `change`, and sets `possible` for their
 * members. Reorders the array. Returns false if there is no such subset or the search is too long; `possible` then
 * means nothing. */
bool find_possible_transfers(struct unanswered_transfer *, size_t n, const int64_t change[BANK_ACCOUNTS]);

#endif

/* turns.h - which turn of a thread a failure needs.
 *
 * Without chance a thread would go on until it waits, and then the next one would have its turn. Where the seed chooses
 * another one, that is a detour. With fewer of them a program runs as before up to the first that is left out; so one
 * can look for the one with which it fails, and without which it does not (delay-bounded scheduling: Emmi, Qadeer and
 * Rakamaric 2011). That is where a lock is missing, or two are taken in different orders. */
#ifndef DLAB_TURNS_H
#define DLAB_TURNS_H

#include "base/base.h"

enum { TURNS_TEXT_MAX = 160 };

/* Of all programs of a run together. */
struct turns {
	uint64_t most;               /* so many detours, and no more */
	uint64_t n;                  /* those that there were */
	/* Of the last that was allowed, most'th: what the two threads did, "n1's thread 3 called write(\"a\")". */
	char first[TURNS_TEXT_MAX];  /* who had its turn */
	char later[TURNS_TEXT_MAX];  /* whose it would have been */
};

/* The smallest number that was found with which it fails, where it does not with one less; `n`: it fails with those.
 * 0: it fails without any. `fails` runs it with so many; the last time with that number. */
uint64_t turns_needed(uint64_t n, bool (*fails)(void *ctx, uint64_t most), void *ctx);
/* The two threads, a line each, after a failure that needs the last detour. */
void turns_print(const struct turns *, struct buf *);

#endif

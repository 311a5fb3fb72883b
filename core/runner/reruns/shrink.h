/* shrink.h - from a failing run on sim to a small one that fails by the same rule: leaves out operations and faults. */
#ifndef DLAB_SHRINK_H
#define DLAB_SHRINK_H

#include <signal.h>

#include "judge/check/ddmin.h"
#include "judge/play/run.h"

struct shrink {
	struct run_spec spec;   /* borrows as run.h says; its skip is what the failing run left out */
	const char *rule;       /* borrowed; of the failing run */
	const struct result *failure; /* borrowed; a run counts only if it has this failure (shrink_reproduces); or NULL */
	int workers;            /* candidates that are tried at once; the outcome is the same for any number */
	bool faults_only;       /* the list names faults, and every operation stays in */
	size_t budget;          /* with one worker: stop after so many runs, or at one that times out; 0: no limit */
	int64_t cpu_budget_ns;  /* stop when the runs have used so much processor time; 0: no limit */
	const volatile sig_atomic_t *stop; /* stop when it is set; or NULL */
	/* Called after every round; may be NULL. False stops it. */
	bool (*progress)(void *ctx, const struct shrink *);
	void *ctx;

	uint32_t *kept;         /* owned; the smallest list so far: ordinals of what stays in; sorted at the end */
	size_t kept_n;
	bool fixes_times;       /* kept operations start when they did in `failure`; at the end: in the smallest run */
	bool kept_fixes_times;  /* so they do in the smallest run so far */
	uint64_t events;        /* of the smallest run so far */
	int64_t cpu_ns;         /* used so far */
	size_t runs;            /* tried so far */
	int64_t bare_ns;        /* when the run without any item breaks the rule in another failure; 0: it does not */
	bool gave_up;           /* a candidate was left untried or undecided because of the budget */
	uint64_t *refuted;      /* owned; fingerprints of lists that do not fail so */
	size_t refuted_n, refuted_cap;
	struct err *err;        /* borrowed while it runs */
};

/* `parts`: what the failing run held (result.parts), copied. 0; 1 when progress or the budget stopped it (what was
 * found holds); -1 and an error when the world failed. Freed with shrink_done in any case. */
int shrink_run(struct shrink *, const uint32_t *parts, size_t n, struct err *);
/* Whether the rerun has the same failure, and not another violation of the same rule: its `seen` is the same, or it
 * comes at about the same time. Without faults_only, it may also come earlier, and the run may not have more events.
 * With faults_only, the two must have a node in common, and the rerun may have no fault between the original
 * failure and its own. */
bool shrink_reproduces(const struct shrink *, const struct result *rerun);
/* Whether a rerun fails so much later than the original that it is another failure. */
bool shrink_is_later(int64_t rerun_ns, int64_t original_ns);
/* What a run leaves out when only these ordinals stay in. The caller owns the set. */
void shrink_skip(const struct shrink *, const uint32_t *kept, size_t n, struct skip_set *);
void shrink_done(struct shrink *);

/* --- shrink_search.c: the order in which `dlab shrink` tries to leave out operations and faults.
 *
 * Removing one item shifts the timing of all later ones, so a failure may vanish although the item played no part in
 * it. The search therefore works from the end of the run, which leaves the earlier events as they are. Next it removes
 * whole clients, which shifts the other clients least, and then blocks of faults and blocks of operations. When no
 * block can be removed, it tries random subsets, which change the timing in other ways. */

/* `try` is called with the shrink, and updates its `kept` on a hit. Returns 0, or -1 if `try` did. */
int shrink_search(struct shrink *, ddmin_try try);

#endif

/* needed_faults.h - which injected faults a failure on sim depends on.
 *
 * The failed run is repeated with the same workload, without the faults that came after the failure, and with fewer
 * and fewer of the others, as long as it has the same failure (shrink.h). The budget is a number of reruns that
 * follows from the run's length in events, so the answer is the same on every machine. */
#ifndef DLAB_NEEDED_FAULTS_H
#define DLAB_NEEDED_FAULTS_H

#include "fault_summary.h"
#include "jobs.h"

struct needed_faults {
	size_t injected, kept;        /* faults in the failed run, and in the smallest run that has the same failure */
	size_t reruns;                /* spent on the search */
	bool minimal;                 /* removing any one more fault avoids the failure */
	int64_t bare_ns;              /* when a run without the faults breaks the rule in another failure; 0: it does not */
	struct fault_summary summary; /* the kept faults, as they occurred in the failed run */
};

/* False if the environment variable DLAB_NO_SHRINK turns the search off. */
bool needed_faults_enabled(void);
/* False if the run hung, is too long or is not on sim, or if each rerun of its servers would take seconds. */
bool needed_faults_can_search(const struct run_spec *, const struct result *failed);
/* Owned by the caller. NULL if the run had no faults, or does not repeat. In the last case, *difference is set to a
 * text about the first event that differs, which the caller owns. */
struct needed_faults *needed_faults_find(const struct run_spec *, const struct result *failed, const char *run_file,
	char **difference);
void needed_faults_free(struct needed_faults *);
/* One sentence, then the faults, one a line. Owned by the caller. */
char *needed_faults_text(const struct needed_faults *);
json_t *needed_faults_json(const struct needed_faults *);

#endif

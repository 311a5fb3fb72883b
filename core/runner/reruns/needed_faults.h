/* needed_faults.h - which injected faults a failure on sim depends on.
 *
 * The failed run is repeated with the same workload, without the faults that came after the failure, and with fewer
 * and fewer of the others, as long as it has the same failure (shrink.h). The budget is a number of reruns that
 * follows from the run's length in events, so the answer is the same on every machine. */
#ifndef DLAB_NEEDED_FAULTS_H
#define DLAB_NEEDED_FAULTS_H

#include "runner/jobs.h"

/* False if the environment variable DLAB_NO_SHRINK turns the search off. */
bool needed_faults_enabled(void);
/* False if the run hung, is too long or is not on sim, or if each rerun of its servers would take seconds. */
bool needed_faults_can_search(const struct run_spec *, const struct result *failed);
/* The "depends_on" of a JSON report, owned by the caller. Its "text" is one sentence, then the faults, one a line.
 * NULL if the run had no faults, or does not repeat. In the last case, *difference is set to a text about the first
 * event that differs, which the caller owns. */
json_t *needed_faults_find(const struct run_spec *, const struct result *failed, const char *run_file,
	char **difference);

/* If a rerun without crashes breaks the same rule no later, the failed run is judged again without blaming a crash
 * (blamed_crash in suspects.h). That verdict's words replace those in the result and in the run file, which may be
 * NULL. It is still the same run, with the same outcome. */
void needed_faults_drop_crashes(const struct run_spec *, struct result *failed, const char *run_file);
/* Takes the rule, the sentences and the evidence of a rerun. A report shares the explanation, so that stays the same
 * object. */
void result_take_words(struct result *, struct result *from);

#endif

#include "no_verdict.h"

#include "trace/phase_log.h"

bool rule_blames_no_node(const char *rule, const char *seen)
{
	if (strcmp(rule, RULE_INCONCLUSIVE) == 0) /* up to 0.9.0, a search that reached its limit had this rule too */
		return seen && (strstr(seen, "are linearizable within") || strstr(seen, "the linearizability check of"));
	return strcmp(rule, RULE_CHECKER_GAVE_UP) == 0 || strcmp(rule, RULE_OUTSIDE_MODEL) == 0 ||
		strcmp(rule, TEST_CANNOT_RUN) == 0;
}

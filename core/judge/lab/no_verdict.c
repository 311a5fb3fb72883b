#include "no_verdict.h"

#include "trace/phase_log.h"

bool rule_blames_no_node(const char *rule)
{
	return strcmp(rule, RULE_CHECKER_GAVE_UP) == 0 || strcmp(rule, RULE_OUTSIDE_MODEL) == 0 ||
		strcmp(rule, TEST_CANNOT_RUN) == 0;
}

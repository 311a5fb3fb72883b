#include "finding_kind.h"

#include <strings.h>

static const char *const safety_properties[] = {
	"agreement", "append-only delivery", "apply order", "atomicity", "causal order", "causality", "clock condition",
	"commit rule", "conservation", "consistency", "correct output", "correct replies", "definite errors",
	"definite failure", "durability", "election safety", "exactly-once processing", "exactly-once semantics",
	"fencing", "integrity", "isolation", "leader completeness", "linearizability", "log matching", "log order",
	"monotonic commit", "monotonic reads", "mutual exclusion", "no duplication", "no equivocation",
	"no lost updates", "quorum", "quorum intersection", "read committed", "read uncommitted", "read-your-writes",
	"safety", "sequential consistency", "serializability", "single ownership", "snapshot consistency",
	"snapshot isolation", "state machine safety", "strict serializability", "total order", "uniqueness", "validity",
	"write quorum",
};

enum finding_kind finding_kind_of(const struct finding *f)
{
	if (f->kind != FINDING_UNDECLARED)
		return f->kind;
	size_t n = strcspn(f->rule, ":");
	for (size_t i = 0; i < ARRAY_LEN(safety_properties); i++)
		if (strlen(safety_properties[i]) == n && strncasecmp(f->rule, safety_properties[i], n) == 0)
			return FINDING_SAFETY;
	return FINDING_OTHER;
}

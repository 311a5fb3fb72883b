#include "workload_labs.h"

#include "registry.h"

static const struct workload_lab workloads[] = {
	{ "lin-kv", "raft-kv", "map-basic" },
	{ "g-counter", "crdt", "counter-grow" },
	{ "pn-counter", "crdt", "counter-pn" },
	{ "g-set", "crdt", "gset-partition" },
	{ "txn-list-append", "txn", "serializable-lists" },
	{ "txn-rw-register", "txn", "uncommitted-replicas" },
};

const struct workload_lab *workload_lab_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(workloads); i++)
		if (strcmp(name, workloads[i].workload) == 0 && !registry_find(name))
			return &workloads[i];
	return NULL;
}

bool workload_instead_of_lab(const char *name, struct err *e)
{
	const struct workload_lab *found = workload_lab_find(name);
	if (found)
		err_set(e, "%s is a Maelstrom workload: run `dlab maelstrom test -w %s --bin NODE`. The lab that teaches "
			"it is %s, and `dlab guide %s` explains what else its tests require", name, name, found->lab, found->lab);
	return found != NULL;
}

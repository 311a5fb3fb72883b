#include "fabric/fabric.h"

const struct fabric_ops *fabric_find(const char *name)
{
	const struct fabric_ops *const all[] = { &fabric_sim, &fabric_proc, &fabric_docker };
	for (size_t i = 0; i < ARRAY_LEN(all); i++)
		if (strcmp(all[i]->name, name) == 0)
			return all[i];
	return NULL;
}

#include "submission.h"

void class_init(struct class *c)
{
	*c = (struct class){ .identities = json_object(), .warnings = json_array() };
	arena_init(&c->arena);
}

void class_keep_part(struct class *c, int part, int parts)
{
	size_t kept = 0;
	for (size_t i = (size_t)part - 1; i < c->n; i += (size_t)parts)
		c->one[kept++] = c->one[i];
	c->n = kept;
}

void class_done(struct class *c)
{
	json_decref(c->identities);
	json_decref(c->warnings);
	arena_done(&c->arena);
}

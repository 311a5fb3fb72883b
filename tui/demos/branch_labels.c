#include "branch.h"

#include <ctype.h>
#include <stdio.h>

void branch_labels_init(struct branch_labels *b, const char *messages, uint64_t origin)
{
	*b = (struct branch_labels){ .origin = origin };
	snprintf(b->messages, sizeof b->messages, "%s", messages ? messages : "");
}

static bool is_plain_name(struct slice name)
{
	for (size_t i = 0; i < name.n; i++)
		if (!isalnum((unsigned char)name.s[i]) && name.s[i] != '_' && name.s[i] != '-')
			return false;
	return name.n > 0;
}

static void add_type(struct branch_labels *b, struct slice type)
{
	size_t used = strlen(b->messages), room = sizeof b->messages - used;
	if (!is_plain_name(type) || type.n + 2 >= room || label_list_find(b->messages, type, "").s)
		return;
	memcpy(b->messages + used, ", ", 2);
	memcpy(b->messages + used + 2, type.s, type.n);
	b->messages[used + 2 + type.n] = '\0';
}

void branch_labels_update(struct branch_labels *b, struct source *s)
{
	for (const struct event *e; *b->messages && (e = source_at(s, b->seen + 1)); b->seen++)
		if (e->seq <= b->origin)
			b->old_types = e->type > b->old_types ? e->type : b->old_types;
		else if (e->kind == EVENT_CALL || e->kind == EVENT_REPLY || (e->kind == EVENT_SEND && e->type > b->old_types))
			add_type(b, source_type(s, e->type));
}

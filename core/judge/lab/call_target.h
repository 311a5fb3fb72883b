/* call_target.h - which node should get a request: the text `to` of struct call.
 *
 *   any, n2, n2-n4, n2-    any node, or any of these; "n2-" is n2 and all later ones
 *   all                    every node, and the client waits for matching replies
 *   n2- by account         the integer in that field, modulo the number of these nodes, selects one of them
 *   first of nodes         the first node in the list that this field has
 *   one of nodes           any node in that list */
#ifndef DLAB_CALL_TARGET_H
#define DLAB_CALL_TARGET_H

#include "lab.h"

enum target_rule { TARGET_ANY, TARGET_ALL, TARGET_BY_KEY, TARGET_FIRST_LISTED, TARGET_ANY_LISTED };

struct call_target {
	enum target_rule rule;
	int first, last;              /* n1 is 0; `last` may be beyond the cluster */
	char field[NAME_MAX_BYTES + 1]; /* that the rule reads; or empty */
};

/* False if the text has none of these forms. */
bool call_target_parse(struct call_target *, struct slice text);
/* The nodes that this request's fields select. 0 if `to` is NULL or reads no field, or if the field selects none. */
lane_set call_target_select(const char *to, const struct lanes *, const json_t *fields);

#endif

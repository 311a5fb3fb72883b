/* lab_terms.h - the words in which a lab's protocol is described, and its replica groups.
 *
 * Nodes of every lab report `state` in Raft's words, because graders and scenarios read those. Displays translate them:
 * a "leader" of "term" 3 in the lab vr is the primary of view 3. */
#ifndef DLAB_LAB_TERMS_H
#define DLAB_LAB_TERMS_H

#include "base/base.h"

enum { GROUP_NAME = 24 };

struct lab_terms {
	const char *term, *leader, *follower;
	const char *accepted; /* what an empty reply means if it does not say that the request succeeded; or NULL */
	int group_size;       /* consecutive nodes form replica groups, and the first is the controller; 0: no groups */
};

/* The ID of a run's lab, also in free play. `lab` and `options` are its STORE_LAB and STORE_OPTIONS. */
struct slice lab_of_run(struct slice lab, struct slice options);
/* Static; Raft's words for an unknown lab. */
const struct lab_terms *lab_terms_of(struct slice lab, struct slice options);
/* The protocol's word for a reported role, or else `role` itself. */
const char *lab_role(const struct lab_terms *, const char *role);
/* Whether a `state` body has the role leader or primary, and the role follower or backup. */
bool state_leads(struct slice body);
bool state_follows(struct slice body);
/* The index of a node's replica group; 0 in a lab without groups. */
int lab_group_of(const struct lab_terms *, int node);
/* "controller" or "group 2"; if `brief`, "ctl" or "g2"; "" in a lab without groups. Returns `out`. */
const char *lab_group_name(const struct lab_terms *, int node, bool brief, char out[GROUP_NAME]);

#endif

/* registry.h - the labs that this process knows: the built-in ones, and those loaded from folders (lab_folder.h).
 *
 * The registry is process-wide. Change it only while a command starts, before any thread or worker exists. */
#ifndef DLAB_REGISTRY_H
#define DLAB_REGISTRY_H

#include "lab.h"

/* The built-in labs, ended by NULL. The Makefile generates the list from the files in labs/. */
extern const struct lab *const all_labs[];

/* Both lists end with NULL, and are borrowed until the registry changes. */
/* Every lab that can be named: the built-in ones, then the added ones. */
const struct lab *const *registry_known(void);
/* The labs that a learner is shown, in order: every known lab, unless registry_set_listed has chosen some. */
const struct lab *const *registry_listed(void);

/* A known lab, listed or not; or NULL. */
const struct lab *registry_find(const char *id);
/* The folder of an added lab; NULL for any other name. Static. */
const char *registry_folder(const char *id);
/* Maps the ID of each added lab that names its nodes to those names, for scenario_parse. Static; may be NULL. */
const json_t *registry_node_names(void);

/* The lab must live as long as the process. The folder, an absolute path, is copied. Fails if the name is taken. */
int registry_add(const struct lab *, const char *folder, struct err *);
/* Puts the lab in the place of the one with its name. It must live as long as the process. */
void registry_replace(const struct lab *);
/* Copies the list, which ends with NULL. NULL lists every known lab again. */
void registry_set_listed(const struct lab *const *);

#endif

/* scenario_files.h - reads scenario files, and finds the demos: stages/STAGE/LAB/NAME.scenario, and the
 * demo.scenario of each lab without C. */
#ifndef DLAB_SCENARIO_FILES_H
#define DLAB_SCENARIO_FILES_H

#include "scenario/scenario.h"

/* Also reads UTF-16 and Windows-1252. The caller owns the result; NULL and an error. */
struct scenario *scenario_load(const char *path, struct err *);

struct demo_list {
	struct scenario **demo; /* owned; by `order`, then by path */
	size_t n;
	struct err problem;     /* why a demo is missing from the list; empty if none is */
};

void demo_list_open(struct demo_list *);
/* Much faster, because it leaves out the demos of the other built-in labs. */
void demo_list_open_lesson(struct demo_list *, const char *lab);
/* Appends the demo.scenario of a lab without C, if it has one. `node_names` is as for scenario_parse. */
void demo_list_add_folder(struct demo_list *, const char *folder, const json_t *node_names);
void demo_list_close(struct demo_list *);
/* Borrowed from the list; NULL if there is none. */
const struct scenario *demo_list_find(const struct demo_list *, const char *name);
/* The first demo of a lab that is not a puzzle; likewise. */
const struct scenario *demo_list_of_lab(const struct demo_list *, const char *lab);
/* Appends a sentence that offers the lab's puzzles with a story, after a blank if there is text already; or nothing. */
void puzzles_offer(struct buf *, const char *lab);

#endif

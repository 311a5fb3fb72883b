/* choice.h - the labs that a learner picked with `dlab next LAB`, kept in .dlab/next.json. */
#ifndef DLAB_CHOICE_H
#define DLAB_CHOICE_H

#include "lab.h"
#include "workspace.h"

struct choice {
	const struct lab *start;    /* the main path continues from here; NULL: from its beginning */
	const struct lab *elective; /* comes before the main path, until it is done; or NULL */
	const struct lab *postponed; /* a promoted lab that the learner was already past: it ends the main path; or NULL */
	const struct lab *working;  /* a lab that was tested out of order: it comes first until it is done; or NULL */
	bool former_path;           /* promoted labs count as electives, as in the release that wrote the file */
};

/* A missing or damaged file is no choice. Most callers want road_choice. */
struct choice choice_read(const struct workspace *);
int choice_write(const struct workspace *, const struct choice *, struct err *);
/* Picking an elective keeps the place on the main path. Picking a lab of the main path drops the elective. */
void choice_pick(struct choice *, const struct lab *);

#endif

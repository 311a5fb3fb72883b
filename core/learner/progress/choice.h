/* choice.h - a learner's choice of labs and of help, kept in .dlab/next.json. */
#ifndef DLAB_CHOICE_H
#define DLAB_CHOICE_H

#include "base/workspace.h"
#include "judge/lab/lab.h"

struct choice {
	const struct lab *start;    /* the main path continues from here; NULL: from its beginning */
	const struct lab *elective; /* comes before the main path, until it is done; or NULL */
	const struct lab *postponed; /* a promoted lab that the learner was already past: it ends the main path; or NULL */
	const struct lab *working;  /* a lab that was tested out of order: it comes first until it is done; or NULL */
	bool former_path;           /* promoted labs count as electives, as in the release that wrote the file */
	bool short_route;           /* the labs of the short route (roadmap.h) come before the rest of the main path */
	bool steps_open;            /* the lesson screen shows every step without being asked */
	int64_t recap_s;            /* when the lesson screen last showed its recap, since 1970; or 0 */
};

/* A missing or damaged file is no choice. Most callers want road_choice. */
struct choice choice_read(const struct workspace *);
[[nodiscard]] int choice_write(const struct workspace *, const struct choice *, struct err *);
/* Picking an elective, or any lab on the way along the short route, keeps the place on the main path. Otherwise picking
 * a lab of the main path drops the elective. */
void choice_pick(struct choice *, const struct lab *);

#endif

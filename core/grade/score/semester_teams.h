/* semester_teams.h - finds the teams of each lab, and gives a team's work to all of its members.
 *
 * Gradescope lists a submission's authors, and a roster's group matches a submission that is named after it
 * (identity.h). Other downloads name one member, or have a copy of the work for each:
 *
 *     Canvas      members share the IDs of their uploads, and the API tells who has which (roster.h)
 *     Moodle      the worksheet has groups only for a group assignment
 *     any other   a roster's groups may also be sections, or the teams of another assignment. The course says which
 *                 (`teams:`). Until it does, they are taken for teams, but no member gets another's work
 *
 * A member without a copy becomes a member of the attempt. Copies remain attempts of their own, because the platform
 * takes a score and a report for each, and are linked by `next_copy`. */
#ifndef DLAB_SEMESTER_TEAMS_H
#define DLAB_SEMESTER_TEAMS_H

#include "semester.h"

/* Call it once each student has the attempts that name them. */
void semester_teams_find(struct semester *);
/* Equal for the rows of a roster that have the same group; NULL without a group. */
const char *team_of_row(struct semester *, const json_t *row);
/* The student's team is a group of a roster, which no platform calls a team. */
bool team_is_from_roster(const struct student_lab *);
/* The student's team has this name in Canvas or the lab's roster, apart from case, spaces and hyphens. */
bool team_has_name(struct semester *, const struct student_lab *, const char *name);
/* The positions of the members of the lab's team of that name, first those with work; owned. NULL if there is none. */
json_t *semester_team_members(struct semester *, size_t lab, const char *name);
/* The members of an attempt, and then those of its copies. NULL after the last one. */
struct student *attempt_teammate(const struct semester *, const struct attempt *, size_t index);
/* A time that the instructor gave for one copy applies to those that have none. */
void semester_teams_share_times(struct semester *);
/* The ID of the first upload in a download's identity; "" unless it came from Canvas. */
const char *canvas_upload_of(struct arena *, const json_t *identity);

#endif

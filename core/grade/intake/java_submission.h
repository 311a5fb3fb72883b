/* java_submission.h - submissions in the layout of a Java project: each lab is a package in src/main/java. */
#ifndef DLAB_JAVA_SUBMISSION_H
#define DLAB_JAVA_SUBMISSION_H

#include "intake.h"

/* The folder of in->lab's package, relative to the project. In the arena. */
const char *java_submission_folder(struct intake *);
/* Whether the command is the starter's build of that package. */
bool java_submission_has_usual_build(struct intake *, const json_t *build);
/* If a file is directly in that folder of some project, the project's folder; otherwise NULL. In the arena. */
const char *java_submission_project_of(struct intake *, const char *file);
/* With the starter's build command: adds java.mk and the SDK's files if they are missing. */
int java_submission_prepare(struct intake *, const json_t *entry, struct err *);

#endif

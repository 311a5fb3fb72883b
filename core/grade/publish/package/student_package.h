/* student_package.h - the archive that students unpack: this dlab with a course, and without solutions.
 *
 *     dlab-course/README.txt
 *                 bin/dlab
 *                 lib/dlab/                the docker fabric's agent
 *                 share/dlab/              lessons, SDKs and dlab's source
 *                 share/dlab/recordings/   the demos, whose nodes are solutions
 *                 share/dlab/course/       the students' copy (course_copy.h) */
#ifndef DLAB_STUDENT_PACKAGE_H
#define DLAB_STUDENT_PACKAGE_H

#include "base.h"

#define STUDENT_PACKAGE "dlab-course"

/* `course` and `recordings` are folders. */
int student_package_write(const char *course, const char *recordings, const char *to, struct err *);

#endif

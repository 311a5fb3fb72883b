/* group_name.h - compares a group's name with that of a submission. Unlike in a person's name, word order counts. */
#ifndef DLAB_GROUP_NAME_H
#define DLAB_GROUP_NAME_H

#include "base.h"

enum group_match { GROUP_DIFFERS, GROUP_SIMILAR, GROUP_EQUAL };

/* Without the characters that Moodle removes from a file's name; owned. */
char *group_name_in_moodle(const char *name);
/* Similar names differ in case or accents. Unless Moodle wrote the name, they may also differ in punctuation. */
enum group_match group_name_match(const char *group, const char *name, bool from_moodle);

#endif

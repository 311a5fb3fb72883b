/* scenario_parts.h - the parsers to which scenario.c hands parts of a file. */
#ifndef DLAB_SCENARIO_PARTS_H
#define DLAB_SCENARIO_PARTS_H

#include "scenario.h"

/* --- scenario_settings.c: the "key: value" lines at the top of a scenario file. Only for scenario.c --- */
/* An enum scenario_setting, or -1. Case does not matter. */
int setting_find(struct slice key);
/* Sets those that follow from the path or are constant. */
void settings_default(struct scenario *);
/* The error does not name the line. */
[[nodiscard]] int setting_parse(struct scenario *, enum scenario_setting, struct slice value, struct err *);

/* --- scenario_marks.c: parses a demo's claims about its replies: `subject:`, `claim:` and `wrong:` --- */
/* The enum scenario_mark_kind of a key; -1 if it is another key. */
int mark_kind_of(struct slice key);
/* Adds a mark to the last step, after its actions so far. 0, or -1 and an error. */
[[nodiscard]] int mark_parse(struct scenario *, enum scenario_mark_kind, struct slice value, struct err *);

#endif

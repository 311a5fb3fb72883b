/* attempts.h - notices a download that has an entry for each attempt or file, not for each student.
 *
 *     Brightspace    USER-ASSIGNMENT - NAME - Mar 1, 2025 930 AM[ - FILE]
 *     Autolab        EMAIL_VERSION_FILE
 *     by hand        NAME (1), NAME-2, NAME_v2, NAME_final, NAME_2025-03-01
 *
 * Names are only evidence, so nothing is merged or left out. */
#ifndef DLAB_ATTEMPTS_H
#define DLAB_ATTEMPTS_H

#include "json.h"

/* Adds a warning for each set of submissions that seem to be one student's. `identities` is described in identity.h.
 * Submissions that a platform or the roster identified are not suspected of each other. */
void attempts_warn(json_t *identities, json_t *warnings);

#endif

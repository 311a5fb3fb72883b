/* standard_names.h - recognizes a typo in a common name of a standard library. */
#ifndef DLAB_STANDARD_NAMES_H
#define DLAB_STANDARD_NAMES_H

#include "base.h"

/* `name` is a module, header or package, or a name imported from a Python module. `extension` gives the language, as
 * in ".py". Only two swapped letters or a dropped one count: many libraries add or change a letter (ujson, bson). */
bool misspells_standard_name(const char *name, const char *extension);

#endif

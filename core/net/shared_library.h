/* Loads a library on first use. Linking libcurl, libarchive and libyaml would slow down every start of dlab. */
#ifndef DLAB_SHARED_LIBRARY_H
#define DLAB_SHARED_LIBRARY_H

#include <stdbool.h>

/* Arguments for a list of functions, such as `#define FUNCTIONS(X) X(yaml_parser_load) X(yaml_parser_delete)`. */
#define LIBRARY_MEMBER(name) __typeof__(&(name)) name; /* NOLINT(bugprone-macro-parentheses): the name of a member */
#define LIBRARY_NAME(name) #name,

/* Fills `functions`, a struct of FUNCTIONS(LIBRARY_MEMBER). `names` is { FUNCTIONS(LIBRARY_NAME) NULL }.
 * Returns false if the library or one of the functions is missing. The library stays loaded. */
bool shared_library_load(const char *file, const char *const *names, void *functions);

#endif

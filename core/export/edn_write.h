/* edn_write.h - writes EDN that Clojure's reader accepts, on one line and safe for a terminal. */
#ifndef DLAB_EDN_WRITE_H
#define DLAB_EDN_WRITE_H

#include "base.h"

void edn_add_string(struct buf *, struct slice text);
/* A keyword, or a string if the name cannot be one. */
void edn_add_keyword(struct buf *, struct slice name);
/* Converts valid JSON; SLICE_NONE is nil. An object's keys become keywords where they can. */
void edn_add_json(struct buf *, struct slice json);
/* The same for an object, without the members that `omitted` names. That list ends with NULL. */
void edn_add_object(struct buf *, struct slice object, const char *const *omitted);

#endif

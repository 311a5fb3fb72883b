/* edn_map.h - nested EDN maps in the layout of Clojure's pprint: one entry a line, aligned under the first.
 * Scripts often read such files with grep, so the layout matters. */
#ifndef DLAB_EDN_MAP_H
#define DLAB_EDN_MAP_H

#include "base.h"

struct edn_map {
	struct buf *out; /* borrowed */
	int indent;      /* the column of its keys */
	bool one_line;   /* may be set before the first entry */
	bool has_entries;
};

struct edn_map edn_map_open(struct buf *);
/* Starts an entry whose key is this keyword. The caller appends the value to the returned buffer. */
struct buf *edn_map_key(struct edn_map *, const char *name);
void edn_map_count(struct edn_map *, const char *name, size_t count);
/* With the precision of a Java float, and always with a decimal point. */
void edn_map_float(struct edn_map *, const char *name, double value);
void edn_map_close(struct edn_map *);

#endif

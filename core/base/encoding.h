/* encoding.h - converts text saved by Windows editors and spreadsheets to UTF-8. */
#ifndef DLAB_ENCODING_H
#define DLAB_ENCODING_H

#include "arena.h"
#include "json.h"

/* Removes a byte order mark and converts UTF-16 or Windows-1252. In a text that is mostly UTF-8, only the other bytes
 * are read as Windows-1252. Returns true if the text changed. */
bool encoding_to_utf8(struct buf *text);
/* Turns the line ends CR LF and CR into LF. */
void encoding_to_lf(struct buf *text);
/* A file name as UTF-8. One that is not is read as Windows-1252, or in the given character set of iconv. */
char *encoding_name(struct arena *, const char *name);
char *encoding_name_from(struct arena *, const char *name, const char *charset);
/* Reads a JSON file in any of these encodings. The caller owns the result; NULL and an error. */
json_t *encoding_read_json(const char *path, size_t limit, bool *converted, struct err *);

#endif

/* csv.h - reads and writes CSV (RFC 4180). */
#ifndef DLAB_CSV_H
#define DLAB_CSV_H

#include "json.h"

/* Returns an owned array of rows, each an array of trimmed strings. `text` must be UTF-8.
 * NULL and an error if a quoted field is not closed. */
json_t *csv_parse(const char *text, char separator, struct err *);
/* Appends one field, escaped so that a spreadsheet never evaluates it as a formula. */
void csv_add_field(struct buf *, const char *text);

#endif

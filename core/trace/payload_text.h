/* payload_text.h - labels a payload whose framing is unknown, by conventions that many text protocols share. */
#ifndef DLAB_PAYLOAD_TEXT_H
#define DLAB_PAYLOAD_TEXT_H

#include "base/base.h"

/* HEADERS: a first line and then `Name: value` lines, as in HTTP. Its body may be binary. */
enum payload_form { PAYLOAD_BINARY, PAYLOAD_TEXT, PAYLOAD_HEADERS };

enum payload_form payload_form_of(struct slice payload);
/* Whether it is UTF-8, without control characters other than tabs and line ends. */
bool payload_is_text(struct slice);
/* Usually the first line. The buffer must be empty. */
void payload_print_label(struct buf *, struct slice text);
/* A status line, or else the first word. */
struct slice payload_type_of(struct slice label);

/* Replaces each byte that is neither printable ASCII nor a newline with a dot. */
void payload_dot(char *bytes, size_t n);
/* Guesses which dots were carriage returns, and which were binary data. */
void payload_print_undotted(struct buf *, const char *dotted, bool may_be_binary);

/* At most that many bytes, without splitting a UTF-8 sequence. */
struct slice payload_start(struct slice, size_t most);
/* As strspn. */
size_t payload_span(struct slice, const char *accepted);
/* Removes a line, and returns it without its LF or CRLF. */
struct slice payload_take_line(struct slice *);

/* Empty if there are no more than n bytes. */
static inline struct slice payload_skip(struct slice s, size_t n)
{
	return n < s.n ? (struct slice){ s.s + n, s.n - n } : SLICE("");
}

#endif

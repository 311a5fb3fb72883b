/* status_line.h - the unfinished last line of a terminal while tests run: what they are doing, and for how long.
 *
 * A run blocks in many places, so a thread redraws the line. Outside status_line_begin and status_line_end, and in
 * forked processes, the other functions do nothing. */
#ifndef DLAB_STATUS_LINE_H
#define DLAB_STATUS_LINE_H

#include "base/base.h"

/* Stdout is a terminal of this width. Without `clock` nothing is drawn, except after Ctrl-C. */
void status_line_begin(int width, bool clock);
void status_line_end(void);
/* Restarts the clock. After Ctrl-C, `interrupted` replaces the line. Both are copied. */
void status_line_show(const char *subject, const char *interrupted);
/* Stops drawing until the next status_line_show, so that the caller can print. */
void status_line_hide(void);
void status_line_activity(const char *fmt, ...) PRINTF_LIKE(1, 2);

#endif

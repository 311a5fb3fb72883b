/* grade_html.h - what the class page and the student pages share. Only the class page has a script. */
#ifndef DLAB_GRADE_HTML_H
#define DLAB_GRADE_HTML_H

#include "base/base.h"

/* `about` is a line below the title, or NULL. With a nonce, the page may have a script that carries it. */
void grade_html_begin(struct buf *, const char *title, const char *about, const char *nonce);
/* Appends `markup` with these placeholders: %s escaped text, %u a URL path segment, %p points (double), %d an int. */
void grade_html(struct buf *, const char *markup, ...);

#endif

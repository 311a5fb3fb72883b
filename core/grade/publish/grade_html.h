/* grade_html.h - what the class page and the student pages share. Both are static HTML without scripts. */
#ifndef DLAB_GRADE_HTML_H
#define DLAB_GRADE_HTML_H

#include "base.h"

void grade_html_begin(struct buf *, const char *title);
/* Appends `markup` with these placeholders: %s escaped text, %u a URL path segment, %p points (double), %d an int. */
void grade_html(struct buf *, const char *markup, ...);

#endif

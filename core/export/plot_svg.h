/* plot_svg.h - the document and the styles that all SVG plots share, for light and dark pages. */
#ifndef DLAB_PLOT_SVG_H
#define DLAB_PLOT_SVG_H

#include "base.h"

enum { PLOT_SVG_WIDTH = 1100 };

/* Escapes the text. */
void plot_svg_text(struct buf *, const char *class, double x, double y, const char *text);
void plot_svg_document(struct buf *, struct slice title, const char *description, int height, const char *elements);

#endif

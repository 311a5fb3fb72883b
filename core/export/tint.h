/* tint.h - style rules of a picture, with colours for light and for dark paper.
 *
 * The rules name their colours as var(--NAME). They are written twice, with the colours themselves: browsers know the
 * names, and what else reads SVG (office programs, converters to PDF) would paint all of it black. */
#ifndef DLAB_TINT_H
#define DLAB_TINT_H

#include "base/base.h"

/* light and dark: "--paper:#fff;--ink:#1b1f24;"; each name of the rules is in both. */
void tint_print(struct buf *, const char *rules, const char *light, const char *dark);

#endif

/* theme.h - the colours of each look, on a light and on a dark background, for terminals and for SVG pictures.
 *
 * Colours are numbers from 16 to 255 of xterm's palette, which colour schemes leave alone. Every pair has a
 * contrast ratio of at least 4.5 (WCAG 2, level AA). The user's choice holds for the whole process. */
#ifndef DLAB_THEME_H
#define DLAB_THEME_H

#include "base/base.h"

#define THEME_VARIABLE "DLAB_THEME"
#define THEME_OPTION { .name = "theme", .value = "NAME", .choices = "auto light dark", \
	.help = "light or dark colours (default: " THEME_VARIABLE ", or auto, which asks the terminal)" }

enum theme { THEME_AUTO, THEME_LIGHT, THEME_DARK };

struct theme_pair {
	short text, background;
};

/* `look` is that of a cell (grid.h). The theme is light or dark. */
struct theme_pair theme_colours(enum theme, int look);
/* 0xRRGGBB */
uint32_t theme_rgb(int colour);

/* Takes "auto", "light" or "dark". 0, or -1 and an error. */
[[nodiscard]] int theme_choose(const char *name, struct err *);
/* The last choice, or else that of THEME_VARIABLE. */
enum theme theme_chosen(void);
/* 0, or -1 and an error if the choice is left to THEME_VARIABLE, and that names no theme. */
[[nodiscard]] int theme_check_variable(struct err *);
/* Notes the terminal's background, "rgb:ffff/ffff/dddd". Ignores any other text. */
void theme_detect(const char *background);
/* Light or dark: as chosen, or else as detected, or else as COLORFGBG says, or else dark. */
enum theme theme_current(void);

#endif

#include "theme.h"

#include <stdio.h>
#include <stdlib.h>

#include "grid.h"

enum { BLACK = 16, WHITE = 231, GREYS = 232, CHARCOAL = 234 };

/* On the dark theme, a look's text has its bright colour, and on the light one its deep colour. Filled cells are bright
 * with black text on both, unless the look is `inverted`: then they swap the colours of text and background. */
static const struct {
	short deep, bright;
	bool inverted;
} palette[LOOK_COUNT] = {
	[LOOK_PLAIN] = { CHARCOAL, 254, true }, [LOOK_DIM] = { 241, 247, true }, [LOOK_BOLD] = { CHARCOAL, 254, true },
	[LOOK_RED] = { 124, 210, true }, [LOOK_GREEN] = { 22, 77, false }, [LOOK_YELLOW] = { 94, 221, false },
	[LOOK_BLUE] = { 25, 111, false },
	[LOOK_TONE] = { 26, 75, false }, [LOOK_TONE + 1] = { 130, 214, false }, [LOOK_TONE + 2] = { 127, 176, false },
	[LOOK_TONE + 3] = { 23, 43, false }, [LOOK_TONE + 4] = { 28, 113, false }, [LOOK_TONE + 5] = { 95, 180, false },
};

struct theme_pair theme_colours(enum theme theme, int look)
{
	int base = look & (LOOK_REVERSE - 1);
	base = base < LOOK_COUNT ? base : LOOK_PLAIN;
	struct theme_pair pair = { palette[base].bright, CHARCOAL };
	if (theme == THEME_LIGHT)
		pair = (struct theme_pair){ palette[base].deep, WHITE };
	if (!(look & LOOK_REVERSE))
		return pair;
	if (palette[base].inverted)
		return (struct theme_pair){ pair.background, pair.text };
	return (struct theme_pair){ BLACK, palette[base].bright };
}

uint32_t theme_rgb(int colour)
{
	static const uint32_t level[] = { 0, 95, 135, 175, 215, 255 };
	if (colour >= GREYS)
		return (uint32_t)(8 + 10 * (colour - GREYS)) * 0x010101;
	int cube = colour - BLACK;
	return level[cube / 36] << 16 | level[cube / 6 % 6] << 8 | level[cube % 6];
}

/* --- which theme --- */

static int choice = -1; /* enum theme; -1: left to the environment */
static enum theme detected;

/* -1: none */
static int theme_named(const char *name)
{
	static const char *const names[] = { [THEME_AUTO] = "auto", [THEME_LIGHT] = "light", [THEME_DARK] = "dark" };
	for (size_t i = 0; name && i < ARRAY_LEN(names); i++)
		if (strcmp(name, names[i]) == 0)
			return (int)i;
	return -1;
}

int theme_choose(const char *name, struct err *e)
{
	if (theme_named(name) < 0)
		return err_set(e, "there is no theme \"%s\": light, dark or auto", name);
	choice = theme_named(name);
	return 0;
}

enum theme theme_chosen(void)
{
	int theme = choice >= 0 ? choice : theme_named(getenv(THEME_VARIABLE));
	return theme < 0 ? THEME_AUTO : (enum theme)theme;
}

int theme_check_variable(struct err *e)
{
	const char *name = getenv(THEME_VARIABLE);
	if (choice < 0 && name && *name && theme_named(name) < 0)
		return err_set(e, THEME_VARIABLE " is \"%s\", but must be light, dark or auto", name);
	return 0;
}

void theme_detect(const char *background)
{
	static const double weight[] = { 0.299, 0.587, 0.114 };
	char hex[3][5];
	double brightness = 0;
	if (sscanf(background, "rg%*[ba]:%4[0-9a-fA-F]/%4[0-9a-fA-F]/%4[0-9a-fA-F]", hex[0], hex[1], hex[2]) != 3)
		return;
	for (int i = 0; i < 3; i++)
		brightness += weight[i] * (double)strtol(hex[i], NULL, 16) / ((1 << 4 * strlen(hex[i])) - 1);
	detected = brightness > 0.5 ? THEME_LIGHT : THEME_DARK;
}

enum theme theme_current(void)
{
	if (theme_chosen() != THEME_AUTO)
		return theme_chosen();
	if (detected != THEME_AUTO)
		return detected;
	const char *colours = getenv("COLORFGBG"), *background = colours ? strrchr(colours, ';') : NULL;
	return background && (!strcmp(background, ";7") || !strcmp(background, ";15")) ? THEME_LIGHT : THEME_DARK;
}

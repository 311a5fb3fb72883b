#define _XOPEN_SOURCE_EXTENDED 1
#define NCURSES_WIDECHAR 1
#include "term.h"

#include <curses.h>
#include <locale.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <term.h>
#include <unistd.h>
#include <wchar.h>

#include "theme.h"

enum { THEME_COLOURS = 256, DIRECT_COLOURS = 1 << 24, KEY_BACKGROUND = KEY_MAX - 1, REPLY_MAX = 32 };

struct terminal {
	SCREEN *screen;
	int w, h;
	bool colours, mouse;
	int click_x, click_y;
	enum theme theme; /* of the colour pairs; THEME_AUTO: none yet */
	bool in_reply;    /* the terminal is reporting its background colour */
	char reply[REPLY_MAX];
};

/* A terminal with 8 or 16 colours keeps its own background and palette. Text then avoids the colours that are usually
 * hard to read on that background. */
static const struct { short light, dark; } basic_colours[LOOK_COUNT] = {
	[LOOK_RED] = { COLOR_RED, COLOR_RED }, [LOOK_GREEN] = { -1, COLOR_GREEN },
	[LOOK_YELLOW] = { COLOR_MAGENTA, COLOR_YELLOW }, [LOOK_BLUE] = { COLOR_BLUE, COLOR_CYAN },
	[LOOK_TONE] = { COLOR_BLUE, COLOR_CYAN }, [LOOK_TONE + 1] = { -1, COLOR_YELLOW },
	[LOOK_TONE + 2] = { COLOR_MAGENTA, COLOR_MAGENTA }, [LOOK_TONE + 3] = { COLOR_BLUE, COLOR_WHITE },
	[LOOK_TONE + 4] = { -1, COLOR_GREEN }, [LOOK_TONE + 5] = { COLOR_MAGENTA, COLOR_WHITE },
};

static short pair_of(int look)
{
	return (short)(1 + (look & (LOOK_STRONG - 1)));
}

/* Whether the look's colour pair is all that it needs, with no dim or reverse attribute. */
static bool has_own_colours(int look)
{
	return COLORS >= THEME_COLOURS || (look & LOOK_REVERSE && (look & (LOOK_REVERSE - 1)) >= LOOK_TONE);
}

static struct theme_pair basic_pair(enum theme theme, int look)
{
	int base = look & (LOOK_REVERSE - 1);
	if (base < LOOK_RED || base >= LOOK_COUNT)
		return (struct theme_pair){ -1, -1 };
	if (has_own_colours(look))
		return (struct theme_pair){ COLOR_BLACK, basic_colours[base].dark };
	return (struct theme_pair){ theme == THEME_LIGHT ? basic_colours[base].light : basic_colours[base].dark, -1 };
}

/* ncurses repaints the cells of a changed pair at the next update. */
static void follow_theme(struct terminal *t)
{
	if (!t->colours || t->theme == theme_current())
		return;
	t->theme = theme_current();
	for (int look = 0; look < LOOK_STRONG; look++) {
		struct theme_pair pair = COLORS >= THEME_COLOURS ? theme_colours(t->theme, look) : basic_pair(t->theme, look);
		if (COLORS >= DIRECT_COLOURS)
			init_extended_pair(pair_of(look), (int)theme_rgb(pair.text), (int)theme_rgb(pair.background));
		else
			init_pair(pair_of(look), pair.text, pair.background);
	}
}

/* Asks for the background colour (OSC 11). Many terminals never reply, so the reply is read among the keys. */
static void start_colours(struct terminal *t)
{
	const char *no = getenv("NO_COLOR");
	if ((no && *no) || !has_colors())
		return;
	start_color();
	use_default_colors();
	t->colours = true;
	if (COLORS >= THEME_COLOURS && define_key("\033]11;", KEY_BACKGROUND) == OK) {
		fputs("\033]11;?\a", stdout);
		fflush(stdout);
	}
}

/* Takes the next character of that reply, which ends in BEL or in ESC and a backslash. False if it is no part of it. */
static bool take_reply(struct terminal *t, wint_t c)
{
	size_t n = strlen(t->reply);
	if (c > 0 && c < 128 && strchr("rg:/0123456789abcdefABCDEF\033", (int)c) && n + 1 < sizeof t->reply) {
		t->reply[n] = (char)c;
		return true;
	}
	theme_detect(t->reply);
	memset(t->reply, 0, sizeof t->reply);
	t->in_reply = false;
	follow_theme(t);
	refresh();
	return c == '\a' || c == '\\';
}

struct terminal *term_open(struct err *e)
{
	const char *name = getenv("TERM");
	if (theme_check_variable(e) != 0)
		return NULL;
	SCREEN *screen = newterm(NULL, stdout, stdin);
	if (!screen || !tigetstr("cup") || tigetstr("cup") == (char *)-1) {
		err_set(e, "the terminal \"%s\" does not support the dashboard; use --plain for text output", name ? name : "");
		return NULL;
	}
	struct terminal *t = xcalloc(1, sizeof *t);
	t->screen = screen;
	set_term(screen);
	raw();
	noecho();
	nonl();
	set_escdelay(25);
	keypad(stdscr, TRUE);
	nodelay(stdscr, TRUE);
	start_colours(t);
	return t;
}

void term_close(struct terminal *t)
{
	if (!t)
		return;
	endwin();
	delscreen(t->screen);
	free(t);
}

void term_suspend(struct terminal *t)
{
	term_mouse(t, false);
	endwin();
}

void term_resume(struct terminal *t)
{
	t->w = t->h = 0; /* so that the next frame is drawn in full */
	doupdate();
}

bool term_size(struct terminal *t, int *w, int *h)
{
	struct winsize size = { 0 };
	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || !size.ws_col || !size.ws_row) {
		size.ws_col = (unsigned short)COLS;
		size.ws_row = (unsigned short)LINES;
	}
	bool changed = size.ws_col != t->w || size.ws_row != t->h;
	if (changed) {
		resizeterm(size.ws_row, size.ws_col);
		clearok(stdscr, TRUE);
	}
	*w = t->w = size.ws_col;
	*h = t->h = size.ws_row;
	return changed;
}

static attr_t attributes(const struct terminal *t, int look, short *pair)
{
	int base = look & (LOOK_REVERSE - 1);
	attr_t a = base == LOOK_BOLD || look & LOOK_STRONG ? A_BOLD : A_NORMAL;
	*pair = t->colours ? pair_of(look) : 0;
	if (t->colours && has_own_colours(look))
		return a;
	return a | (look & LOOK_REVERSE ? A_REVERSE : 0) | (base == LOOK_DIM ? A_DIM : 0);
}

static void show_cell(const struct terminal *t, int x, int y, const struct cell *cell)
{
	wchar_t text[2 + MARKS_MAX] = { (wchar_t)cell->c };
	cchar_t c;
	short pair;
	attr_t a = attributes(t, cell->look, &pair);
	for (int i = 0; i < MARKS_MAX; i++)
		text[1 + i] = (wchar_t)cell->mark[i];
	setcchar(&c, text, a, pair, NULL);
	mvadd_wch(y, x, &c);
}

void term_show(struct terminal *t, const struct grid *g)
{
	follow_theme(t);
	for (int y = 0; y < g->h; y++)
		for (int x = 0; x < g->w; x++)
			if (g->cells[y * g->w + x].c != 0)
				show_cell(t, x, y, &g->cells[y * g->w + x]);
	move(g->cursor_y, g->cursor_x);
	wnoutrefresh(stdscr);
	doupdate();
}

void term_mouse(struct terminal *t, bool on)
{
	if (on == t->mouse)
		return;
	t->mouse = on;
	mousemask(on ? BUTTON1_PRESSED | BUTTON3_PRESSED | BUTTON4_PRESSED | BUTTON5_PRESSED : 0, NULL);
	mouseinterval(0); /* a press is a click at once */
}

void term_click(const struct terminal *t, int *x, int *y)
{
	*x = t->click_x;
	*y = t->click_y;
}

static int mouse_key(struct terminal *t)
{
	MEVENT m;
	if (getmouse(&m) != OK)
		return -1;
	t->click_x = m.x;
	t->click_y = m.y;
	return m.bstate & BUTTON4_PRESSED ? KEYS_UP : m.bstate & BUTTON5_PRESSED ? KEYS_DOWN : KEYS_CLICK;
}

int term_key(struct terminal *t)
{
	static const struct { int theirs, ours; } keys[] = {
		{ KEY_UP, KEYS_UP }, { KEY_DOWN, KEYS_DOWN }, { KEY_LEFT, KEYS_LEFT }, { KEY_RIGHT, KEYS_RIGHT },
		{ KEY_PPAGE, KEYS_PAGE_UP }, { KEY_NPAGE, KEYS_PAGE_DOWN }, { KEY_HOME, KEYS_HOME }, { KEY_END, KEYS_END },
		{ KEY_BTAB, KEYS_BACK_TAB }, { KEY_BACKSPACE, KEYS_DELETE }, { KEY_DC, KEYS_DELETE }, { KEY_ENTER, KEYS_ENTER },
	};
	wint_t c;
	int kind = get_wch(&c);
	t->in_reply |= kind == KEY_CODE_YES && c == KEY_BACKGROUND;
	while (t->in_reply && (kind == OK ? take_reply(t, c) : kind == KEY_CODE_YES && c == KEY_BACKGROUND))
		kind = get_wch(&c);
	if (kind == OK)
		return (int)c;
	if (kind == KEY_CODE_YES && c == KEY_MOUSE)
		return mouse_key(t);
	for (size_t i = 0; kind == KEY_CODE_YES && i < ARRAY_LEN(keys); i++)
		if (keys[i].theirs == (int)c)
			return keys[i].ours;
	return kind == KEY_CODE_YES ? -1 : 0;
}

void term_copy(struct terminal *t, struct slice text)
{
	static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	struct buf b = BUF_EMPTY;
	(void)t;
	buf_str(&b, "\033]52;c;");
	for (size_t i = 0; i < text.n; i += 3) {
		unsigned v = 0;
		for (size_t k = 0; k < 3; k++)
			v = v << 8 | (i + k < text.n ? (unsigned char)text.s[i + k] : 0);
		for (size_t k = 0; k < 4; k++)
			buf_char(&b, i + k <= text.n ? digits[v >> (18 - 6 * k) & 63] : '=');
	}
	buf_str(&b, "\a");
	if (write(STDOUT_FILENO, b.s, b.n) < 0) {
		/* a terminal that is gone is noticed by the next frame */
	}
	buf_done(&b);
}

static void say_capability(const char *name)
{
	const char *s = tigetstr(name);
	if (s && s != (const char *)-1)
		putp(s);
}

void term_mend(void)
{
	int ignored;
	if (setupterm(NULL, STDOUT_FILENO, &ignored) != OK)
		return;
	say_capability("sgr0");
	say_capability("cnorm");
	say_capability("rmkx");
	say_capability("rmcup");
	const char *mouse = tigetstr("kmous");
	if (mouse && mouse != (const char *)-1)
		fputs("\033[?1000l\033[?1006l", stdout);
	fflush(stdout);
}

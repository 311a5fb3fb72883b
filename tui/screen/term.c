#define _XOPEN_SOURCE_EXTENDED 1
#define NCURSES_WIDECHAR 1
#include "term.h"

#include <curses.h>
#include <locale.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <term.h>
#include <unistd.h>
#include <wchar.h>

#include "theme.h"

enum { THEME_COLOURS = 256, DIRECT_COLOURS = 1 << 24, REPLY_MAX = 32, MOUSE_EVENTS = 16 };
enum { KEY_BACKGROUND = KEY_MAX - 1, KEY_PASTE_BEGIN = KEY_MAX - 2, KEY_PASTE_END = KEY_MAX - 3 };
enum { PASTE_MAX = 4096, PASTE_PATIENCE_S = 5 };

#define PASTE_ON "\033[?2004h"
#define PASTE_OFF "\033[?2004l"
#define FRAME_BEGIN "\033[?2026h\033[?25l" /* synchronized output on, cursor hidden */
#define FRAME_END "\033[?25h\033[?2026l"

struct terminal {
	SCREEN *screen;
	int w, h;
	bool colours, mouse;
	int click_x, click_y;
	enum theme theme; /* of the colour pairs; THEME_AUTO: none yet */
	bool in_reply;    /* the terminal is reporting its background colour */
	char reply[REPLY_MAX];
	MEVENT mouse_event[MOUSE_EVENTS]; /* not yet handed out; the oldest is last */
	int mouse_events;
	bool in_paste;
	int64_t pasted_ns; /* when its last character came */
	struct buf pasted; /* owned */
	struct sigaction on_stop; /* that of ncurses, while another program has the terminal */
};

/* A VT100 and its successors have none of xterm's modes. */
static void set_mode(const char *sequence)
{
	const char *name = getenv("TERM");
	if (name && strncmp(name, "vt", 2) == 0)
		return;
	fputs(sequence, stdout);
	fflush(stdout);
}

/* Sends one frame. A terminal with synchronized output shows it all at once. The cursor is hidden exactly while the
 * frame is incomplete, so it does not jump around, and the tests can tell when the screen is whole. */
static void send_frame(void)
{
	set_mode(FRAME_BEGIN);
	wnoutrefresh(stdscr);
	doupdate();
	set_mode(FRAME_END);
}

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
	send_frame();
	return c == '\a' || c == '\\';
}

/* For a terminal without a terminfo entry on this machine, such as kitty or Ghostty over SSH. */
static const char *const fallback_terminals[] = { "xterm-256color", "xterm" };

struct terminal *term_open(struct err *e)
{
	const char *name = getenv("TERM");
	if (theme_check_variable(e) != 0)
		return NULL;
	SCREEN *screen = newterm(NULL, stdout, stdin);
	for (size_t i = 0; !screen && name && *name && i < ARRAY_LEN(fallback_terminals); i++)
		screen = newterm(fallback_terminals[i], stdout, stdin);
	if (!screen || !tigetstr("cup") || tigetstr("cup") == (char *)-1) {
		err_set(e, "the terminal \"%s\" cannot show dlab's screens; set TERM=xterm-256color, or use --plain for "
			"text output", name ? name : "");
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
	typeahead(-1); /* a pending key does not cut a frame short */
	define_key("\033[1~", KEY_HOME); /* as tmux and PuTTY send them, even with TERM=xterm */
	define_key("\033[4~", KEY_END);
	define_key("\033[200~", KEY_PASTE_BEGIN);
	define_key("\033[201~", KEY_PASTE_END);
	set_mode(PASTE_ON);
	start_colours(t);
	return t;
}

void term_close(struct terminal *t)
{
	if (!t)
		return;
	set_mode(PASTE_OFF);
	endwin();
	delscreen(t->screen);
	buf_done(&t->pasted);
	free(t);
}

/* At a Ctrl-Z in the other program, the handler of ncurses would save that program's modes as ours. */
void term_suspend(struct terminal *t)
{
	term_mouse(t, false);
	set_mode(PASTE_OFF);
	endwin();
	sigaction(SIGTSTP, &(struct sigaction){ .sa_handler = SIG_DFL }, &t->on_stop);
}

void term_resume(struct terminal *t)
{
	sigaction(SIGTSTP, &t->on_stop, NULL);
	send_frame();
	term_repaint(t);
}

void term_stop(struct terminal *t)
{
	term_suspend(t);
	kill(0, SIGTSTP);
	term_resume(t);
}

void term_repaint(struct terminal *t)
{
	t->w = t->h = 0;
	reset_prog_mode();
	set_mode(PASTE_ON);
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
	send_frame();
}

/* After an event that the mask leaves out, ncurses waits for another one, even in nodelay mode. */
void term_mouse(struct terminal *t, bool on)
{
	if (on == t->mouse)
		return;
	t->mouse = on;
	mmask_t mask = REPORT_MOUSE_POSITION;
	for (int button = 1; button <= 5; button++)
		mask |= (mmask_t)NCURSES_MOUSE_MASK(button, NCURSES_BUTTON_PRESSED | NCURSES_BUTTON_RELEASED);
	mousemask(on ? mask : 0, NULL);
	mouseinterval(0); /* a press is a click at once */
}

void term_click(const struct terminal *t, int *x, int *y)
{
	*x = t->click_x;
	*y = t->click_y;
}

static int mouse_key(struct terminal *t)
{
	const MEVENT *m = &t->mouse_event[--t->mouse_events];
	t->click_x = m->x;
	t->click_y = m->y;
	if (m->bstate & (BUTTON4_PRESSED | BUTTON5_PRESSED))
		return m->bstate & BUTTON4_PRESSED ? KEYS_WHEEL_UP : KEYS_WHEEL_DOWN;
	return m->bstate & (BUTTON1_PRESSED | BUTTON3_PRESSED) ? KEYS_CLICK : -1;
}

/* One KEY_MOUSE stands for all events that came together. */
static int read_mouse(struct terminal *t)
{
	while (t->mouse_events < MOUSE_EVENTS && getmouse(&t->mouse_event[t->mouse_events]) == OK)
		t->mouse_events++;
	return t->mouse_events ? mouse_key(t) : -1;
}

struct slice term_pasted(const struct terminal *t)
{
	return buf_as_slice(&t->pasted);
}

/* A paste can arrive in parts. One whose end never comes is dropped, so that keys work again. */
static int read_paste(struct terminal *t)
{
	wint_t c;
	t->in_paste = true;
	for (int kind; (kind = get_wch(&c)) != ERR; t->pasted_ns = clock_ns()) {
		if (kind == KEY_CODE_YES && c == KEY_PASTE_END) {
			t->in_paste = false;
			return KEYS_PASTE;
		}
		if (kind == OK && t->pasted.n < PASTE_MAX)
			cell_print(&t->pasted, &(struct cell){ .c = (int32_t)c });
	}
	return 0;
}

/* What follows Esc immediately: a key with Alt, or a control sequence that terminfo lacks, which must not be taken for
 * keys. */
static int read_escape(void)
{
	wint_t c;
	int kind = get_wch(&c);
	if (kind == OK && c == '[') {
		while (get_wch(&c) == OK && c >= ' ' && c < '@')
			;
		return -1;
	}
	if (kind == KEY_CODE_YES && c == KEY_BACKSPACE)
		return KEYS_ALT | KEYS_BACKSPACE;
	if (kind == OK && c != KEYS_ESC)
		return KEYS_ALT | (int)c;
	if (kind != ERR)
		ungetch((int)c);
	return KEYS_ESC;
}

/* The keys with Ctrl or Alt have names, but no fixed numbers. */
static int function_key(int code)
{
	static const struct { const char *name; int key; } keys[] = {
		{ "KEY_UP", KEYS_UP }, { "KEY_DOWN", KEYS_DOWN }, { "KEY_LEFT", KEYS_LEFT }, { "KEY_RIGHT", KEYS_RIGHT },
		{ "KEY_PPAGE", KEYS_PAGE_UP }, { "KEY_NPAGE", KEYS_PAGE_DOWN }, { "KEY_HOME", KEYS_HOME }, { "KEY_END", KEYS_END },
		{ "KEY_BTAB", KEYS_BACK_TAB }, { "KEY_BACKSPACE", KEYS_BACKSPACE }, { "KEY_DC", KEYS_DELETE },
		{ "KEY_ENTER", KEYS_ENTER }, { "kLFT5", KEYS_WORD_LEFT }, { "kLFT3", KEYS_WORD_LEFT },
		{ "kRIT5", KEYS_WORD_RIGHT }, { "kRIT3", KEYS_WORD_RIGHT },
	};
	const char *name = keyname(code);
	for (size_t i = 0; name && i < ARRAY_LEN(keys); i++)
		if (strcmp(keys[i].name, name) == 0)
			return keys[i].key;
	return -1;
}

int term_key(struct terminal *t)
{
	wint_t c;
	if (t->mouse_events)
		return mouse_key(t);
	t->in_paste &= clock_ns() - t->pasted_ns < PASTE_PATIENCE_S * NS_PER_S;
	if (t->in_paste)
		return read_paste(t);
	int kind = get_wch(&c);
	t->in_reply |= kind == KEY_CODE_YES && c == KEY_BACKGROUND;
	while (t->in_reply && (kind == OK ? take_reply(t, c) : kind == KEY_CODE_YES && c == KEY_BACKGROUND))
		kind = get_wch(&c);
	if (kind == ERR)
		return 0;
	if (kind == OK)
		return c == KEYS_ESC ? read_escape() : c ? (int)c : -1;
	if (c != KEY_PASTE_BEGIN)
		return c == KEY_MOUSE ? read_mouse(t) : function_key((int)c);
	t->pasted.n = 0;
	t->pasted_ns = clock_ns();
	return read_paste(t);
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
	fputs("\0337\033[r\0338", stdout); /* the scroll region of the lesson's shell */
	const char *mouse = tigetstr("kmous");
	if (mouse && mouse != (const char *)-1)
		fputs("\033[?1000l\033[?1006l", stdout);
	set_mode(FRAME_END PASTE_OFF);
	fflush(stdout);
}

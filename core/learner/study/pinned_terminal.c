#include "study_programs.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#define SAVE_CURSOR "\0337"
#define RESTORE_CURSOR "\0338"
#define LINE_DOWN "\033D"       /* scrolls in the last row, and keeps the column */
#define WHOLE_REGION "\033[r"   /* like any change of the scroll region, it moves the cursor to the top */
#define ERASE_BELOW "\033[J"

enum { ESC = 033, CHUNK = 4096, SEQUENCE_MAX = 24, LAST_CHUNKS = 64, USUAL_ROWS = 24, USUAL_COLUMNS = 80 };

struct pinned_terminal {
	const struct pinned_note *note;
	int master, slave;        /* `master` is -1 once the real terminal is gone */
	struct termios modes;     /* of the real terminal, to restore */
	struct winsize size;      /* of the real terminal */
	int rows;                 /* above the note */
	struct buf drawing;       /* owned; sets the scroll region and draws the note, without moving the cursor */
	struct buf keys;          /* owned; not yet passed on */
	bool is_full_screen;
	bool region_is_stale;     /* that program may yet set a scroll region for the size that it started with */
	bool may_have_missed_size; /* see repeat_resize */
	char sequence[SEQUENCE_MAX]; /* the escape sequence that the output is in the middle of; or "" */
};

static struct winsize real_size(void)
{
	struct winsize size;
	bool is_known = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 1 && size.ws_col;
	return is_known ? size : (struct winsize){ .ws_row = USUAL_ROWS, .ws_col = USUAL_COLUMNS };
}

static void set_program_rows(const struct pinned_terminal *t, int rows)
{
	ioctl(t->master, TIOCSWINSZ, &(struct winsize){ .ws_row = (unsigned short)rows, .ws_col = t->size.ws_col });
}

static void prepare_drawing(struct pinned_terminal *t)
{
	struct style style = style_of(stdout);
	struct buf text = BUF_EMPTY;
	int width = style.width = t->size.ws_col;
	style.wraps = false;
	buf_printf(&text, "\033[7m %-*.*s\033[m\n", width - 1, width - 1, t->note->title);
	t->note->print(&text, t->note->ctx, &style, t->size.ws_row / 2 - 1);
	t->rows = t->size.ws_row;
	for (size_t i = 0; i < text.n; i++)
		t->rows -= text.s[i] == '\n';
	t->drawing.n = 0;
	buf_printf(&t->drawing, SAVE_CURSOR "\033[m\033[1;%dr", t->rows);
	int row = t->rows;
	for (const char *line = buf_cstr(&text); *line; line += strcspn(line, "\n") + 1)
		buf_printf(&t->drawing, "\033[%dH\033[K%.*s", ++row, (int)strcspn(line, "\n"), line);
	buf_str(&t->drawing, RESTORE_CURSOR);
	buf_done(&text);
}

/* The note is always below the cursor, even after the terminal has rearranged its lines for a new size. */
static void unpin(void)
{
	fputs(SAVE_CURSOR WHOLE_REGION RESTORE_CURSOR ERASE_BELOW, stdout);
}

/* Scrolls as far as is needed to keep the cursor above the note. */
static void pin(struct pinned_terminal *t)
{
	unpin();
	prepare_drawing(t);
	for (int row = t->rows; row < t->size.ws_row; row++)
		fputs(LINE_DOWN, stdout);
	printf("\033[%dA%s", t->size.ws_row - t->rows, buf_cstr(&t->drawing));
	set_program_rows(t, t->rows);
}

static void follow_size(struct pinned_terminal *t)
{
	struct winsize size = real_size();
	if (*t->sequence || (size.ws_row == t->size.ws_row && size.ws_col == t->size.ws_col))
		return;
	t->size = size;
	if (t->is_full_screen)
		set_program_rows(t, size.ws_row);
	else
		pin(t);
}

/* A full-screen program is resized while it starts, and less overlooks that signal until the next key, which it then
 * drops. So the signal is sent again once the program is quiet. */
static void repeat_resize(struct pinned_terminal *t)
{
	pid_t foreground = t->may_have_missed_size ? tcgetpgrp(t->master) : 0;
	if (foreground > 0)
		killpg(foreground, SIGWINCH);
	t->may_have_missed_size = false;
}

/* --- the program's output --- */

/* `final` is 'h' for a switch to that screen, and 'l' for a switch back. */
static bool switches_screen(const char *sequence, char final)
{
	static const char *const modes[] = { "\033[?1049", "\033[?1047", "\033[?47" };
	for (size_t i = 0; i < ARRAY_LEN(modes); i++)
		if (strncmp(sequence, modes[i], strlen(modes[i])) == 0 && sequence[strlen(modes[i])] == final)
			return true;
	return false;
}

static void follow_full_screen(struct pinned_terminal *t, const char *sequence, char final)
{
	if (switches_screen(sequence, 'l') || strcmp(sequence, "\033c") == 0) {
		t->is_full_screen = false;
		pin(t);
	} else if (final == 'r' && t->region_is_stale) {
		char stale[SEQUENCE_MAX];
		snprintf(stale, sizeof stale, "\033[1;%dr", t->rows);
		fputs(strcmp(sequence, stale) == 0 ? WHOLE_REGION : "", stdout);
		t->region_is_stale = false;
	}
}

/* Called when the terminal has been sent the whole sequence. */
static void follow_sequence(struct pinned_terminal *t, const char *sequence, char final)
{
	bool resets = strcmp(sequence, "\033c") == 0 || strcmp(sequence, "\033[!p") == 0;
	if (t->is_full_screen) {
		follow_full_screen(t, sequence, final);
	} else if (switches_screen(sequence, 'h')) {
		t->is_full_screen = t->region_is_stale = t->may_have_missed_size = true;
		fputs(WHOLE_REGION, stdout);
		set_program_rows(t, t->size.ws_row);
	} else if (strcmp(sequence, WHOLE_REGION) == 0) {
		printf("\033[1;%dr", t->rows);
	} else if (final == 'J' || resets) {
		fputs(buf_cstr(&t->drawing), stdout);
	}
}

static void show_byte(struct pinned_terminal *t, char c)
{
	size_t n = c == ESC ? 0 : strlen(t->sequence);
	putchar(c);
	if (n == 0 && c != ESC)
		return;
	if (n + 1 < sizeof t->sequence) {
		t->sequence[n] = c;
		t->sequence[n + 1] = '\0';
	}
	bool is_final = n == 1 ? c != '[' : n > 1 && c >= '@';
	if (is_final) {
		follow_sequence(t, t->sequence, c);
		*t->sequence = '\0';
	}
}

/* False if there was none. */
static bool show_output(struct pinned_terminal *t)
{
	char chunk[CHUNK];
	ssize_t n = read(t->master, chunk, sizeof chunk);
	for (ssize_t i = 0; i < n; i++)
		show_byte(t, chunk[i]);
	return n > 0;
}

/* --- keys --- */

static void read_keys(struct pinned_terminal *t)
{
	char chunk[CHUNK];
	ssize_t n = read(STDIN_FILENO, chunk, sizeof chunk);
	if (n > 0) {
		buf_add(&t->keys, chunk, (size_t)n);
	} else if (n == 0 || (errno != EINTR && errno != EAGAIN)) {
		close(t->master);
		t->master = -1;
	}
}

static void pass_keys(struct pinned_terminal *t)
{
	ssize_t n = t->keys.n ? write(t->master, t->keys.s, t->keys.n) : 0;
	if (n <= 0)
		return;
	t->keys.n -= (size_t)n;
	memmove(t->keys.s, t->keys.s + n, t->keys.n);
}

void pinned_terminal_relay(struct pinned_terminal *t, int ms)
{
	struct pollfd fds[] = { { .fd = STDIN_FILENO, .events = POLLIN },
		{ .fd = t->master, .events = t->keys.n ? POLLIN | POLLOUT : POLLIN } };
	if (poll(fds, t->master < 0 ? 0 : ARRAY_LEN(fds), ms) == 0)
		repeat_resize(t);
	follow_size(t);
	if (fds[0].revents)
		read_keys(t);
	pass_keys(t);
	show_output(t);
	fflush(stdout);
}

/* --- opening and closing --- */

struct pinned_terminal *pinned_terminal_open(const struct pinned_note *note, struct err *e)
{
	struct termios modes;
	bool is_terminal = tcgetattr(STDIN_FILENO, &modes) == 0;
	int master = is_terminal ? posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK) : -1;
	const char *name = master >= 0 && grantpt(master) == 0 && unlockpt(master) == 0 ? ptsname(master) : NULL;
	int slave = name ? open(name, O_RDWR | O_NOCTTY | O_CLOEXEC) : -1;
	if (slave < 0) {
		err_errno(e, "cannot open a terminal for the shell");
		if (master >= 0)
			close(master);
		return NULL;
	}
	struct pinned_terminal *t = xcalloc(1, sizeof *t);
	*t = (struct pinned_terminal){ .note = note, .master = master, .slave = slave, .modes = modes };
	t->size = real_size();
	tcsetattr(slave, TCSANOW, &modes);
	cfmakeraw(&modes);
	tcsetattr(STDIN_FILENO, TCSADRAIN, &modes);
	pin(t);
	fflush(stdout);
	return t;
}

int pinned_terminal_attach(const struct pinned_terminal *t)
{
	if (setsid() < 0 || ioctl(t->slave, TIOCSCTTY, 0) != 0)
		return -1;
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		if (dup2(t->slave, fd) < 0)
			return -1;
	return 0;
}

void pinned_terminal_close(struct pinned_terminal *t)
{
	for (int i = 0; i < LAST_CHUNKS && show_output(t); i++) /* a background job may never stop writing */
		;
	unpin();
	fflush(stdout);
	tcsetattr(STDIN_FILENO, TCSADRAIN, &t->modes);
	if (t->master >= 0)
		close(t->master);
	close(t->slave);
	buf_done(&t->drawing);
	buf_done(&t->keys);
	free(t);
}

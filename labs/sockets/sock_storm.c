/* sock_storm.c - each guest has a text and a habit. What it has got so far must be the beginning of its own text, and
 * no more than the lines that it has sent; at the end it must be all. */
#include "sockets.h"

#include <string.h>

#include "kit.h"

enum {
	GUESTS = 400,
	AT_ONCE = 40,
	LINES_MAX = 12,
	LINE_SHORT = 60,
	LINE_LONG = 60000,
	PIECE_SHORT = 20,
	ACTS_A_LOOK = 20,     /* between two looks at what has come */
	LOOK_MS = 1,
	ANSWER_MS = 5000      /* the longest silence while an answer is due */
};

enum habit { WAITS_AND_CLOSES, ENDS_ITS_SIDE, RESETS, CLOSES_AT_ONCE, HABITS };

struct guest {
	struct sock *s;       /* NULL: nobody stands here */
	struct slice text;    /* all that it will send */
	size_t sent, leaves;  /* a guest that vanishes does so after so many bytes */
	enum habit habit;
	bool held, ended;
};

struct storm {
	struct play *p;
	struct rng *rng;
	struct guest guest[AT_ONCE];
	int came, served;
};

static const struct demand own_lines = {
	"isolation: each client receives only its own lines",
	"none of the 400 clients receives bytes that it did not send",
	"compare the bytes: are they another client's, or this client's in the wrong place? The kernel reuses descriptor "
	"numbers, so a new client can inherit an old buffer. Discard the buffers whenever a connection ends", RULE_ISOLATION
};
static const struct demand all_lines = {
	"fault isolation: each client receives all of its lines",
	"every client that stays connected gets back every line it sent",
	"a client that disconnects or stops reading must not affect the others. Handle errors and buffer unsent output "
	"separately for each connection", RULE_ECHO
};

static const struct demand last_line = {
	"framing: end of file completes the last line",
	"a client that half-closes gets back everything it sent, including an incomplete last line",
	"at end of file, any bytes left in the buffer are the last line. Send them unchanged, even zero bytes",
	RULE_END_OF_FILE
};

static bool chance(struct storm *w, unsigned one_in)
{
	return rng_below(w->rng, one_in) == 0;
}

/* Mostly a letter, and sometimes a byte that is special in a string. */
static char filler(int n)
{
	static const char bytes[] = "abcdefghijklmnopqrstuvwxyz\0\xff\r";
	return bytes[(size_t)n % (sizeof bytes - 1)];
}

/* Lines that name their guest, most of them short; the last one may lack its newline. */
static struct slice guest_text(struct storm *w, int number, bool whole)
{
	struct buf b = BUF_EMPTY;
	int lines = 1 + (int)rng_below(w->rng, LINES_MAX);
	for (int i = 1; i <= lines; i++) {
		size_t n = rng_below(w->rng, chance(w, 10) ? LINE_LONG : LINE_SHORT);
		buf_printf(&b, "guest %d line %d ", number, i);
		for (size_t k = 0; k < n; k++)
			buf_char(&b, filler(number + i));
		if (i < lines || whole)
			buf_char(&b, '\n');
	}
	struct slice text = arena_copy(play_arena(w->p), buf_as_slice(&b));
	buf_done(&b);
	return text;
}

static void welcome(struct storm *w, struct guest *g)
{
	enum habit habit = (enum habit)rng_below(w->rng, HABITS);
	*g = (struct guest){ .habit = habit };
	g->text = guest_text(w, ++w->came, habit != ENDS_ITS_SIDE || !chance(w, 3));
	g->leaves = habit == RESETS || habit == CLOSES_AT_ONCE ? 1 + rng_below(w->rng, g->text.n) : g->text.n;
	g->s = need_connection(w->p, 0);
}

static void send_more(struct storm *w, struct guest *g)
{
	size_t left = g->leaves - g->sent;
	size_t n = 1 + rng_below(w->rng, chance(w, 2) && left > PIECE_SHORT ? PIECE_SHORT : left);
	play_sock_send(w->p, g->s, (struct slice){ g->text.s + g->sent, n });
	g->sent += n;
}

static void part(struct storm *w, struct guest *g)
{
	switch (g->habit) {
	case ENDS_ITS_SIDE: play_sock_half_close(w->p, g->s); break;
	case RESETS: play_sock_reset(w->p, g->s); break;
	case CLOSES_AT_ONCE: play_sock_close(w->p, g->s); break;
	default: break;
	}
	g->ended = true;
	if (g->habit == RESETS || g->habit == CLOSES_AT_ONCE)
		g->s = NULL;
}

static void act(struct storm *w, struct guest *g)
{
	if (!g->s) {
		if (w->came < GUESTS)
			welcome(w, g);
	} else if (chance(w, 8)) {
		g->held = !g->held;
		(g->held ? play_sock_hold : play_sock_release)(w->p, g->s);
	} else if (g->sent < g->leaves) {
		send_more(w, g);
	} else if (!g->ended) {
		part(w, g);
	}
}

/* What may have come by now: all whole lines, and after its end the rest. */
static size_t due(const struct guest *g)
{
	if (g->ended && g->habit == ENDS_ITS_SIDE)
		return g->sent;
	const char *last = memrchr(g->text.s, '\n', g->sent);
	return last ? (size_t)(last - g->text.s) + 1 : 0;
}

/* What a guest lacks says what went wrong. */
static const struct demand *lacked(const struct guest *g)
{
	size_t whole = g->text.n;
	while (whole > 0 && g->text.s[whole - 1] != '\n')
		whole--;
	return whole < g->text.n && sock_got(g->s).n >= whole ? &last_line : &all_lines;
}

static void check(struct storm *w, struct guest *g)
{
	struct slice got = sock_got(g->s), want = { g->text.s, due(g) };
	if (bytes_alike(got, want) < got.n)
		sock_fail_as(w->p, FINDING_SAFETY, g->s, &own_lines, say_instead(w->p, g->s, want, ANSWER_MS));
	bool over = got.n == g->text.n && g->ended;
	if (sock_state(g->s) != SOCK_OPEN && !(over && g->habit == ENDS_ITS_SIDE && sock_state(g->s) == SOCK_EOF))
		sock_fail_as(w->p, FINDING_OTHER, g->s, lacked(g),
			over ? say_stopped(w->p, g->s, ANSWER_MS) : say_instead(w->p, g->s, g->text, ANSWER_MS));
	if (!over || (g->habit == ENDS_ITS_SIDE && sock_state(g->s) == SOCK_OPEN))
		return;
	play_sock_close(w->p, g->s);
	g->s = NULL;
	w->served++;
}

static bool never(void *arg)
{
	(void)arg;
	return false;
}

static void look(struct storm *w, int64_t ms)
{
	play_sock_wait(w->p, never, NULL, ms);
	for (int i = 0; i < AT_ONCE; i++)
		if (w->guest[i].s)
			check(w, &w->guest[i]);
}

/* Who is still there reads, says the rest, and waits for what is due. */
static void see_off(struct storm *w, struct guest *g)
{
	play_sock_release(w->p, g->s);
	play_sock_send(w->p, g->s, (struct slice){ g->text.s + g->sent, g->text.n - g->sent });
	g->sent = g->text.n;
	if (!g->ended || g->habit != ENDS_ITS_SIDE)
		play_sock_half_close(w->p, g->s);
	play_sock_recv_eof(w->p, g->s, ANSWER_MS);
	need_end(w->p, g->s, g->text, ANSWER_MS, lacked(g));
	play_sock_close(w->p, g->s);
	w->served++;
}

void play_sock_storm(struct play *p)
{
	struct storm w = { .p = p, .rng = play_rng(p) };
	struct demand alive = all_lines;
	int files = play_open_files(p, 0);
	play_set_data(p, &alive);
	while (w.came < GUESTS) {
		for (int i = 0; i < ACTS_A_LOOK; i++)
			act(&w, &w.guest[rng_below(w.rng, AT_ONCE)]);
		look(&w, LOOK_MS);
	}
	for (int i = 0; i < AT_ONCE; i++)
		if (w.guest[i].s)
			see_off(&w, &w.guest[i]);
	play_sock_note(p, 0, "%d clients connected, and %d stayed for all their replies", w.came, w.served);
	need_files_closed(p, files, "400 clients", "close() the socket on every path: end of file, a failed read and a "
		"failed send");
	play_set_data(p, NULL);
}

/* vtime_pass.c - a line is written without a stop.
 *
 * A node reads a line and writes one: two stops, which cost more than all else. But while it has one thread, nobody
 * else could have a turn at its write, and its stdout is empty, so that cannot wait. Then it gets a pass for one write,
 * and we learn of that at its next stop, as we would have. For this the C library's write is changed in the program's
 * memory to call stub_write. With another library than the one known here, the program stops as any other. */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <unistd.h>

bool pass_install(const struct vtime *v, struct thread *t)
{
	if (t->of->image->stays || v->living > 1 || !v->begun || t->nr != SYS_write || t->again)
		return false;
	t->of->image->stays = true;
	return write_divert(t, false);
}

/* Its door is not looked at anew: the call that it is let go with may be about to change it. */
bool pass_give(const struct vtime *v, const struct thread *t)
{
	const struct door *out = &t->of->door[STDOUT_FILENO];
	bool may = v->is_heard && v->living == 1 && !v->spoke && out->changes == v->changes && out->kind == FD_STDOUT;
	may = may && !v->halts && !polling_suspected(v); /* its clock may run past the horizon */
	t->of->image->page->pass = may;
	return may;
}

void pass_collect(struct vtime *v, struct thread *t)
{
	const struct vtime_page *page = t->of->image->page;
	if (page->pass)
		return;
	v->spoke = true;
	v->logged = false;
	v->said = page->said >= MONOTONIC_BASE && page->said < v->now ? page->said : v->now; /* the page is the program's */
	t->idle = t->free_calls = t->spins = 0;
	polling_note_io(v);
}

/* --- a log without a buffer ---
 *
 * Such a program writes a line in pieces, down to single characters. Only the end of a line matters to us, so the other
 * pieces need no stop. They then take no virtual time and end no turn, which changes the run. So this begins only when
 * a program has written many lines in many pieces. */

enum { PIECE_BYTES_MAX = 256, STOPS_PER_LINE = 4, STOPS_BEFORE_PASSES = 128, STOPS_BEFORE_WARNING = 4096 };
enum { LOG_ROOM = 4096 }; /* with SPEECH_SURE, it fits into the pipe, which is emptied after each write that we see */

/* A full buffer usually ends within a line too, but it is larger. */
static bool writes_piece(const struct thread *t)
{
	char text[PIECE_BYTES_MAX];
	size_t n = t->arg[2];
	return t->nr == SYS_write && n > 0 && n <= sizeof text && memory_get(t, t->arg[1], text, n) == 0 &&
		!memchr(text, '\n', n);
}

static bool another_is_in_write(const struct vtime *v, const struct thread *t)
{
	for (size_t i = 0; i < v->threads; i++)
		if (v->thread[i] != t && v->thread[i]->of == t->of && v->thread[i]->state != GONE && v->thread[i]->nr == SYS_write)
			return true;
	return false;
}

bool pass_install_for_log(struct vtime *v, struct thread *t)
{
	struct log_pieces *log = &v->log;
	bool is_piece = !t->again && v->begun && writes_piece(t); /* a start may differ from run to run */
	if (is_piece)
		log->stops++;
	else
		log->stops = log->stops > STOPS_PER_LINE ? log->stops - STOPS_PER_LINE : 0;
	log->is_frequent |= log->stops >= STOPS_BEFORE_PASSES;
	if (!log->is_frequent)
		return false;
	log->room = LOG_ROOM;
	return is_piece && !t->of->image->was_signalled_in_write && !another_is_in_write(v, t) && write_divert(t, true);
}

int64_t pass_give_for_log(const struct vtime *v, const struct thread *t)
{
	const struct door *err = &t->of->door[STDERR_FILENO];
	int64_t room = err->changes == v->changes && err->kind == FD_STDERR ? v->log.room : 0;
	t->of->image->page->log_room = room;
	return room;
}

/* It may still stop for each piece: Haskell's runtime calls poll before every write. */
void pass_collect_for_log(struct vtime *v, const struct vtime_page *page, int64_t given)
{
	int64_t left = page->log_room; /* the page is the program's */
	v->log.room = left >= 0 && left <= given ? left : 0;
	v->log.stops += left != given;
}

bool vtime_take_slow_log(struct vtime *v)
{
	bool is_new = v->log.stops >= STOPS_BEFORE_WARNING && !v->log.is_reported;
	v->log.is_reported |= is_new;
	return is_new;
}

#endif

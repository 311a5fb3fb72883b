/* vtime_spin.c - a thread that spins: it waits for another one in a loop without any call.
 *
 * We stop it at some real time, after any number of laps. But if all laps are the same, their number leaves no trace,
 * and the run repeats itself once the thread stands at a place of the lap that the seed alone chooses. So it is led
 * instruction by instruction, and its registers are compared. Memory is not: what is counted there shows in the flag
 * of parity, whose sequence never has the same part three times in a row (Thue 1912). */
#include "vtime_in.h"

#ifdef VTIME_HERE

#include <signal.h>
#include <sys/wait.h>

enum {
	LAP_MOST = 1024,  /* instructions */
	LAPS = 3,
	STEPS_MORE = 512, /* a short loop is followed for longer: it may count by more than one */
	VISITS_MOST = 8,  /* of one instruction in a lap: the parity is that of a byte, which comes round after 256 */
};

struct walk {
	struct thread *thread;
	int other_stop; /* as waitpid gives it; 0: there was none */
	struct pose now, lap[LAP_MOST];
	size_t n;
};

static bool step(struct walk *w)
{
	int status;
	if (!w->now.is_plain || thread_let_go(w->thread, PTRACE_SINGLESTEP, 0) != 0 ||
		await_stop(w->thread->tid, &status) != 0)
		return false;
	if (status != W_STOPCODE(SIGTRAP)) {
		w->other_stop = status;
		return false;
	}
	w->now = pose_read(w->thread);
	return true;
}

static bool first_lap(struct walk *w)
{
	for (int visits = 0; w->n < LAP_MOST && visits < VISITS_MOST; visits += w->now.at == w->lap[0].at) {
		w->lap[w->n++] = w->now;
		if (!step(w))
			return false;
		if (w->now.hash == w->lap[0].hash)
			return true;
	}
	return false;
}

static bool follows_lap(struct walk *w, size_t steps)
{
	for (size_t i = 1; i <= steps; i++)
		if (!step(w) || w->now.hash != w->lap[i % w->n].hash)
			return false;
	return true;
}

/* The same place wherever the lap was entered: its least rotation. By the order of addresses, which alone is constant
 * on every machine. */
static size_t lap_begin(const struct walk *w)
{
	size_t best = 0;
	for (size_t from = 1; from < w->n; from++) {
		size_t i = 0;
		while (i < w->n && w->lap[(from + i) % w->n].at == w->lap[(best + i) % w->n].at)
			i++;
		if (w->lap[(from + i) % w->n].at < w->lap[(best + i) % w->n].at)
			best = from;
	}
	return best;
}

bool spin_find(struct thread *t, uint64_t chance, int *other_stop)
{
	struct walk w = { .thread = t, .now = pose_read(t) };
	bool spins = first_lap(&w) && follows_lap(&w, (LAPS - 1 + STEPS_MORE / w.n) * w.n);
	/* Not always to the same place: there it may hold the lock that the other one needs. */
	spins = spins && follows_lap(&w, (lap_begin(&w) + chance % w.n) % w.n);
	*other_stop = w.other_stop;
	return spins;
}

#endif

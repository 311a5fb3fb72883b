#include "pbft.h"

#include "phase.h"
#include "query.h"
#include "situation.h"

enum { FIRST_PRIMARY, SECOND_PRIMARY };
enum {
	POLL_MS = 50,
	VIEW_MS = 400,       /* for a new view to order its first requests */
	PATIENCE_MS = 2900,  /* the longest first timeout is 2 s */
	FIRST_PAUSE_MS = 1500, SECOND_PAUSE_MS = 4000, SECOND_PAUSE_AT_MS = 1000, RETURN_MS = 500
};

static int64_t age_ms(struct play *p, const struct event *e)
{
	return (play_now(p) - e->t_ns) / NS_PER_MS;
}

static bool awaits_view(struct play *p, int64_t waited_ms, const char *situation)
{
	const struct event *new_view = event_after(p, 0, EVENT_SEND, "new_view");
	play_sometimes(p, new_view != NULL, situation);
	bool has_had_time = new_view && age_ms(p, new_view) >= VIEW_MS;
	return !has_had_time && waited_ms < PATIENCE_MS;
}

static void resume(struct play *p, int node)
{
	if (event_after(p, 0, EVENT_PAUSE, NULL) && !event_after(p, 0, EVENT_RESUME, NULL))
		play_resume(p, node);
}

static void resume_first_primary(struct play *p, void *unused)
{
	const struct event *pause = event_after(p, 0, EVENT_PAUSE, NULL);
	if (pause && age_ms(p, pause) < FIRST_PAUSE_MS)
		play_at(p, FIRST_PAUSE_MS - age_ms(p, pause), resume_first_primary, unused);
	else if (!pause || awaits_view(p, age_ms(p, pause), "n2 starts view 1 while n1 is paused"))
		play_at(p, POLL_MS, resume_first_primary, unused);
	else
		resume(p, FIRST_PRIMARY);
}

void pbft_play_paused_primary(struct play *p)
{
	resume_first_primary(p, NULL);
	day_play(p);
}

static void resume_second_primary(struct play *p, void *)
{
	resume(p, SECOND_PRIMARY);
}

static void reconnect(struct play *p, void *)
{
	play_heal(p);
}

static void pause_second_primary(struct play *p, void *unused)
{
	if (awaits_view(p, play_elapsed_ms(p), "view 1 starts while n4 is cut off")) {
		play_at(p, POLL_MS, pause_second_primary, unused);
		return;
	}
	play_pause(p, SECOND_PRIMARY);
	play_at(p, RETURN_MS, reconnect, NULL);
	play_at(p, SECOND_PAUSE_MS, resume_second_primary, NULL);
}

void pbft_play_missed_view(struct play *p)
{
	play_at(p, SECOND_PAUSE_AT_MS, pause_second_primary, NULL);
	day_play(p);
}

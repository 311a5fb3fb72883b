#include "slow_motion.h"

enum { AWAIT_MS = 10000, SLOW_MS = 6000, DOUBLE_EVERY_MS = 1000, SPEED_MAX = 4, NEAR_MS = 50 };

void slow_motion_play(struct slow_motion *s, struct dash *d, double speed)
{
	*s = (struct slow_motion){ .state = SLOW_PLAYING, .left_ns = SLOW_MS * NS_PER_MS };
	d->speed = speed;
	d->playing = true;
	d->follow = false;
}

void slow_motion_end(struct slow_motion *s, struct dash *d)
{
	s->state = SLOW_OFF;
	d->speed = 1;
	d->playing = d->follow = true;
	dash_goto_present(d);
}

void slow_motion_await(struct slow_motion *s, struct dash *d, double speed)
{
	slow_motion_end(s, d);
	*s = (struct slow_motion){ SLOW_AWAITING, d->at, AWAIT_MS * NS_PER_MS, speed };
}

/* Not KILL or START, after which a container still takes its time. */
static bool is_effect(const struct event *e)
{
	switch (e->kind) {
	case EVENT_FAULT:
	case EVENT_PAUSE:
	case EVENT_RESUME:
	case EVENT_EXIT:
	case EVENT_READY:
	case EVENT_CALL: return true;
	default: return false;
	}
}

static void find_effect(struct slow_motion *s, struct dash *d)
{
	for (const struct event *e; (e = source_at(d->source, s->searched + 1)); s->searched++)
		if (is_effect(e)) {
			dash_goto(d, source_seek(d->source, e->t_ns));
			slow_motion_play(s, d, s->speed);
			return;
		}
	if (s->left_ns <= 0)
		slow_motion_end(s, d);
}

void slow_motion_tick(struct slow_motion *s, struct dash *d, int64_t dt_ns)
{
	if (s->state == SLOW_OFF || !d->playing || !d->live)
		return;
	s->left_ns -= dt_ns;
	if (s->state == SLOW_AWAITING) {
		find_effect(s, d);
	} else if (d->follow || (d->speed >= 1 && d->t_ns + NEAR_MS * NS_PER_MS >= source_reached_ns(d->source))) {
		slow_motion_end(s, d);
	} else if (s->left_ns <= 0 && d->speed < SPEED_MAX) {
		d->speed *= 2;
		s->left_ns = DOUBLE_EVERY_MS * NS_PER_MS;
	}
}

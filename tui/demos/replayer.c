#include "demo_playback.h"

#include "demo_frames.h"
#include "demo_place.h"

static bool is_over(const struct replayer *r)
{
	return r->step >= r->script.steps_n || script_only_concludes(&r->script, r->step);
}

static void show_step(struct replayer *r, struct dash *d, size_t step)
{
	const struct demo_script *s = &r->script;
	r->step = step;
	r->furthest = step > r->furthest ? step : r->furthest;
	r->begun = false;
	if (is_over(r))
		demo_show_end(d, s);
	else
		demo_show_place(d, s, step, s->steps[step].begin);
	demo_place_write(&d->narration, s->steps[d->narration.step - 1].note);
}

static void begin_step(struct replayer *r, struct dash *d)
{
	r->begun = d->playing = true;
	d->narration.gate = d->narration.keys = NULL;
}

int replayer_open(struct replayer *r, struct dash *d, const char *path, struct err *e)
{
	if (demo_open_recording(d, &r->script, path, e) != 0) {
		script_done(&r->script);
		return -1;
	}
	show_step(r, d, 0);
	return 0;
}

void replayer_key(struct replayer *r, struct dash *d, int by)
{
	if (by < 0 && r->step == 0 && !r->begun)
		dash_say(d, false, "This is the first step.");
	else if (by < 0)
		show_step(r, d, r->begun ? r->step : r->step - 1);
	else if ((r->begun && d->playing) || r->step < r->furthest)
		show_step(r, d, r->step + 1);
	else if (!is_over(r))
		begin_step(r, d);
}

bool replayer_tick(struct replayer *r, struct dash *d, int64_t dt_ns)
{
	if (!d->playing || is_over(r))
		return dash_tick(d, dt_ns);
	int64_t wanted_ns = d->t_ns + (int64_t)((double)dt_ns * d->speed);
	if (!r->begun && wanted_ns > r->script.steps[r->step].begin.t_ns)
		begin_step(r, d);
	source_reveal(d->source, demo_place_at(d, &r->script, r->step, wanted_ns).seq);
	d->follow = false;
	dash_tick(d, dt_ns);
	if (wanted_ns >= script_step_end(&r->script, r->step).t_ns || !d->playing) /* it stops at the run's last event */
		show_step(r, d, r->step + 1);
	return true;
}

#include "generated.h"

#include "base/array.h"
#include "judge/play/scene.h"

enum { STEP_MS = 2, PAUSE_LEAST_MS = 100, PAUSE_MOST_MS = 700, NEAR_STEPS = 6, FAR_STEPS = 60 };

bool generated_chance(struct generated *g, int percent) { return (int)rng_below(play_rng(g->play), 100) < percent; }

int generated_between(struct generated *g, int least, int most)
{
	return (int)rng_between(play_rng(g->play), least, most);
}

struct generated *generated_begin(struct play *p, int subject, lane_set byzantine)
{
	struct generated *g = arena_zero(play_arena(p), sizeof *g);
	lane_set others = scene_all(p) & ~lane_bit(subject);
	*g = (struct generated){ .play = p, .subject = subject, .byzantine = byzantine };
	play_note(p, "generated history: the grader plays %s against %s. Byzantine: %s", say_nodes(p, others),
		play_node_name(p, subject), say_nodes(p, byzantine));
	play_replace(p, others);
	return g;
}

void generated_add(struct generated *g, struct step s)
{
	ARENA_APPEND(play_arena(g->play), g->steps, g->n, g->cap, s);
}

/* --- the network --- */

void generated_overtake(struct generated *g, size_t first, size_t count)
{
	count = count < first - g->done ? count : first - g->done;
	for (size_t i = first; i < g->n; i++) {
		struct step s = g->steps[i];
		memmove(&g->steps[i - count + 1], &g->steps[i - count], count * sizeof s);
		g->steps[i - count] = s;
	}
}

/* Stable, so that the order is the same with every C library. */
static void sort_by_time(struct generated *g)
{
	for (size_t i = g->done + 1; i < g->n; i++) {
		struct step s = g->steps[i];
		size_t k = i;
		for (; k > g->done && g->steps[k - 1].at_ms > s.at_ms; k--)
			g->steps[k] = g->steps[k - 1];
		g->steps[k] = s;
	}
}

/* Half of the seeds go without each kind of fault. */
static int draw_rate(struct generated *g, int most)
{
	return generated_chance(g, 50) ? generated_between(g, 1, most) : 0;
}

static int draw_delay(struct generated *g)
{
	return generated_between(g, 1, generated_chance(g, 60) ? NEAR_STEPS : FAR_STEPS);
}

/* Until the last loop, `at_ms` counts steps. The pauses let the subject's timeouts expire. */
void generated_reorder(struct generated *g)
{
	int lost = draw_rate(g, 12), late = draw_rate(g, 40), duplicated = draw_rate(g, 15), paused = draw_rate(g, 10);
	size_t end = g->n, kept = g->done;
	for (size_t i = g->done; i < end; i++) {
		struct step s = g->steps[i];
		s.at_ms = (int64_t)i + (generated_chance(g, late) ? draw_delay(g) : 0);
		if (s.is_required || !generated_chance(g, lost))
			g->steps[kept++] = s;
	}
	g->n = kept;
	for (size_t i = g->done; i < kept; i++) {
		struct step copy = g->steps[i];
		copy.at_ms += draw_delay(g);
		if (!copy.is_required && generated_chance(g, duplicated))
			generated_add(g, copy);
	}
	sort_by_time(g);
	int64_t ms = 0;
	for (size_t i = g->done; i < g->n; i++) {
		ms += generated_chance(g, paused) ? generated_between(g, PAUSE_LEAST_MS, PAUSE_MOST_MS) : STEP_MS;
		g->steps[i].at_ms = ms;
	}
}

static uint64_t deliver(struct generated *g, const struct step *s)
{
	struct play *p = g->play;
	if (s->client)
		return play_send_body(p, s->client, g->subject, slice_of(s->body), LAB_LIMIT_MS)->call_seq;
	return play_inject(p, &(struct injection){ s->from, g->subject, s->body, s->what, s->is_required });
}

void generated_deliver(struct generated *g)
{
	int64_t start_ms = play_elapsed_ms(g->play);
	sort_by_time(g);
	for (; g->done < g->n; g->done++) {
		struct step *s = &g->steps[g->done];
		int64_t wait_ms = start_ms + s->at_ms - play_elapsed_ms(g->play);
		play_for(g->play, wait_ms > 0 ? wait_ms : 0);
		s->seq = deliver(g, s);
	}
}

/* --- checking --- */

const struct step *generated_step_at(const struct generated *g, const struct event *e)
{
	for (size_t i = 0; g && e->kind == EVENT_SEND && e->src != g->subject && i < g->done; i++)
		if (g->steps[i].seq == e->seq && !g->steps[i].client)
			return &g->steps[i];
	return NULL;
}

/* The message that the subject had just received. Only exact steps show that. */
static const struct step *trigger_of(const struct generated *g, uint64_t seq)
{
	const struct trace *t = play_trace(g->play);
	for (size_t i = g->done; play_steps_are_exact(g->play) && i-- > 0;) {
		const struct step *s = &g->steps[i];
		if (s->seq && s->seq < seq)
			return trace_at(t, s->seq)->t_ns == trace_at(t, seq)->t_ns ? s : NULL;
	}
	return NULL;
}

[[noreturn]] void generated_fail_as(struct play *p, const struct generated *g, const struct wording *w, struct facts f)
{
	struct wording told = *w;
	const struct step *s = g ? trigger_of(g, f.at[0]) : NULL;
	if (g)
		f.hint = play_text(p, "%s%s%s%s", s && s->question ? s->question : "", s && s->question ? " Otherwise: " : "",
			f.hint ? f.hint : w->hint, " `dlab shrink` lists the generated messages that lead to this");
	if (s) {
		told.seen = play_text(p, "%s. Just before, it had received this%s: %s", w->seen,
			s->client ? "" : play_text(p, " from %s", play_node_name(p, s->from)), s->what);
		f.at[ARRAY_LEN(f.at) - 1] = s->seq;
	}
	(play_fail_as)(p, &told, &f);
}

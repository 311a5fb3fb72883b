#include "own_cluster.h"

#include <math.h>

#include "lesson.h"
#include "own_code.h"

/* Multiples of the dashboard's speed. */
enum { FREE_BOOST_MOST = 4, ACTION_BOOST_MOST = 16, QUIET_BOOST = 64 };
enum { LONG_ACTION_S = 8 }; /* on the screen, apart from its new messages */

bool own_cluster_is_shown(const struct dash *d)
{
	return d->lesson && d->lesson->cluster.state != OWN_CLUSTER_OFF && d->live && d->source &&
		!d->demo && d->view != VIEW_GUIDE && d->view != VIEW_HOME;
}

const struct experiment_action *own_cluster_next_action(const struct dash *d)
{
	const struct lesson *l = d->lesson;
	return l->cluster.actions_done < l->experiment.actions_n ? &l->experiment.action[l->cluster.actions_done] : NULL;
}

bool own_cluster_can_act(const struct dash *d)
{
	const struct lesson *l = d->lesson;
	return own_cluster_is_shown(d) && l->experiment.text &&
		l->cluster.actions_done < l->experiment.actions_n + (l->experiment.answer != NULL);
}

/* False if nothing is in flight. */
static bool watch_messages(struct own_cluster *c, const struct cluster_traffic *traffic, int64_t now_ns)
{
	bool any = false;
	for (const struct flight *f = traffic->flight; f < traffic->flight + traffic->flights; f++) {
		if (!flight_is_active(f, now_ns))
			continue;
		if (!(c->types_seen >> f->type & 1))
			c->novelty_ns = now_ns;
		c->types_seen |= UINT64_C(1) << f->type;
		any = true;
	}
	return any;
}

static int64_t next_timer_ns(const struct cluster_traffic *traffic, int64_t now_ns)
{
	int64_t next = INT64_MAX;
	for (const struct node_traffic *n = traffic->node; n < traffic->node + traffic->nodes; n++)
		for (const struct pending_timer *t = n->timer; t < n->timer + n->timers; t++)
			if (t->set_ns + t->length_ns > now_ns && t->set_ns + t->length_ns < next)
				next = t->set_ns + t->length_ns;
	return next;
}

/* A long action may go faster than `usual`, so that it ends in time. */
static double greatest_boost(struct dash *d, double usual)
{
	const struct lesson *l = d->lesson;
	int64_t length_ns = l->cluster.pause_ns ? l->experiment.action[l->cluster.actions_done - 1].length_ns : 0;
	if (own_code_pause_ns(d))
		length_ns = own_code_pause_ns(d) - d->code->from_ns;
	return fmax(usual, (double)length_ns / (d->speed * (double)(LONG_ACTION_S * NS_PER_S)));
}

/* The virtual time to play in one frame, of which `slow_ns` is the least. */
static double frame_ns(struct dash *d, double slow_ns)
{
	struct own_cluster *c = &d->lesson->cluster;
	const struct cluster_traffic *traffic = traffic_at(&d->survey.traffic, d->source, d->at);
	if (!watch_messages(c, traffic, d->t_ns)) {
		double to_timer_ns = (double)(next_timer_ns(traffic, d->t_ns) - d->t_ns);
		return fmax(slow_ns, fmin(slow_ns * greatest_boost(d, QUIET_BOOST), to_timer_ns));
	}
	double crossings = (double)(d->t_ns - c->novelty_ns) / (d->speed * (double)NS_PER_S);
	double most = greatest_boost(d, c->pause_ns || own_code_pause_ns(d) ? ACTION_BOOST_MOST : FREE_BOOST_MOST);
	return slow_ns * fmin(fmax(1, crossings * crossings), most);
}

void own_cluster_note_action(struct own_cluster *c, int64_t began_ns, int64_t end_ns)
{
	c->began_ns[c->actions_done++] = began_ns;
	c->result.begun = c->actions_done;
	c->result.bounds_ns[0] = c->began_ns[0];
	c->result.bounds_ns[c->actions_done] = end_ns;
}

void own_cluster_rewind(struct dash *d, int64_t t_ns)
{
	if (!d->lesson || !d->code)
		return;
	struct own_cluster *c = &d->lesson->cluster;
	while (c->actions_done > d->lesson->experiment.actions_n ||
		(c->actions_done && c->began_ns[c->actions_done - 1] >= t_ns))
		c->actions_done--;
	c->pause_ns = t_ns == INT64_MAX ? c->pause_ns : 0;
	c->types_seen = 0;
	c->result.begun = c->actions_done;
	c->result.commands = 0;
	for (size_t i = 0; i < d->code->actions_n && t_ns != INT64_MAX; i++)
		c->result.commands += d->code->action[i].accepted;
}

/* An action that only lets time pass is done once the learner has played that much time. */
static void follow_experiment(struct dash *d)
{
	struct own_cluster *c = &d->lesson->cluster;
	const struct experiment_action *next = own_cluster_next_action(d);
	if (c->command_ns != d->injected_ns)
		c->types_seen = 0;
	c->command_ns = d->injected_ns;
	if (!next || *next->commands || c->pause_ns || !d->code || c->state != OWN_CLUSTER_RUNNING)
		return;
	int64_t since_ns = c->actions_done ? c->result.bounds_ns[c->actions_done] : d->code->setup_ns;
	if (d->t_ns >= since_ns + next->length_ns)
		own_cluster_note_action(c, since_ns, since_ns + next->length_ns);
}

static void end_action(struct dash *d)
{
	if (d->lesson)
		d->lesson->cluster.pause_ns = 0;
	own_code_cancel_pause(d);
	d->playing = false;
	d->follow = true;
}

int64_t own_cluster_pace(struct dash *d, int64_t dt_ns)
{
	bool in_lesson = own_cluster_is_shown(d);
	if (in_lesson)
		follow_experiment(d);
	int64_t pause_ns = own_code_pause_ns(d);
	if (!d->playing || d->follow || (!in_lesson && !pause_ns))
		return dt_ns;
	if (in_lesson && d->lesson->cluster.pause_ns > pause_ns)
		pause_ns = d->lesson->cluster.pause_ns;
	if (pause_ns && d->t_ns >= pause_ns) {
		end_action(d);
		return 0;
	}
	double virtual_ns = (double)dt_ns * d->speed;
	if (in_lesson)
		virtual_ns = frame_ns(d, virtual_ns);
	if (pause_ns)
		virtual_ns = fmin(virtual_ns, (double)(pause_ns - d->t_ns) + 1);
	return (int64_t)ceil(virtual_ns / d->speed);
}

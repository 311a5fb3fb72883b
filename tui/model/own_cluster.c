#include "own_cluster.h"

#include <math.h>

#include "lesson.h"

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
static double greatest_boost(const struct dash *d, double usual)
{
	const struct lesson *l = d->lesson;
	int64_t length_ns = l->cluster.pause_ns ? l->experiment.action[l->cluster.actions_done - 1].length_ns : 0;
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
	double most = greatest_boost(d, c->pause_ns ? ACTION_BOOST_MOST : FREE_BOOST_MOST);
	return slow_ns * fmin(fmax(1, crossings * crossings), most);
}

int64_t own_cluster_pace(struct dash *d, int64_t dt_ns)
{
	if (!own_cluster_is_shown(d) || !d->playing || d->follow)
		return dt_ns;
	struct own_cluster *c = &d->lesson->cluster;
	if (c->command_ns != d->injected_ns)
		c->types_seen = 0;
	c->command_ns = d->injected_ns;
	if (c->pause_ns && d->t_ns >= c->pause_ns) {
		c->pause_ns = 0;
		d->playing = false;
		d->follow = true;
		return 0;
	}
	double virtual_ns = frame_ns(d, (double)dt_ns * d->speed);
	if (c->pause_ns)
		virtual_ns = fmin(virtual_ns, (double)(c->pause_ns - d->t_ns) + 1);
	return (int64_t)ceil(virtual_ns / d->speed);
}

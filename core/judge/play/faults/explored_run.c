#include "explored_run.h"

#include "judge/lab/phase.h"
#include "judge/play/play.h"
#include "judge/search/schedule_run.h"
#include "swarm.h"

/* Shorter than a fault, so that a client gives up and sends its next request while the fault lasts. */
enum { PATIENCE_MS = 250 };

static void shorten_day(struct day *day)
{
	if (!day->answer_ms)
		day->answer_ms = PATIENCE_MS;
	if (!day->linger_ms && day->clients >= 0 && day->rate > 0) /* the last round begins with the last requests */
		day->linger_ms = day->ms / WORKLOAD_ROUNDS;
}

static bool leaves_faults_to_engine(const char *weather)
{
	return weather && (strstr(weather, "storm") || strstr(weather, "gale") || strstr(weather, "squall"));
}

void explored_run_configure(struct play *p)
{
	struct fault_schedule schedule;
	int rc = fault_schedule_parse(&schedule, p->lab, p->spec->schedule, &p->err);
	assert(rc == 0);
	(void)rc;
	struct swarm *s = p->swarm = arena_zero(&p->arena, sizeof *s);
	s->test = swarm_row_of(schedule.workload.test, schedule.workload.row);
	if (schedule.workload.row != schedule.workload.test)
		phases_name_variant(p, schedule.workload.row);
	s->test.title = EXPLORED_TITLE;
	s->faults = SWARM_ALL & ~s->test.swarm.without;
	s->pace = 1;
	s->schedule = schedule_run_new(&p->arena, &schedule, p->spec->lists_faults);
	if (leaves_faults_to_engine(s->test.day.weather))
		shorten_day(&s->test.day);
	p->test = &s->test;
}

bool explored_run_shortens(const struct play *p, const struct workload *plan)
{
	return p->spec->schedule && p->search && plan->duration_ms > 0;
}

void explored_run_report(struct play *p)
{
	if (p->spec->schedule)
		p->result->exploration = schedule_run_report(p->swarm->schedule, p);
}

#include "load_schedule.h"

#include "call_origin.h"

int64_t load_schedule_claim(struct load_schedule *s)
{
	if (!s->rate)
		return 0;
	s->claimed++;
	return s->start_ns + s->claimed / s->rate * NS_PER_S + s->claimed % s->rate * NS_PER_S / s->rate;
}

bool load_turn_plan(struct load_turn *turn, struct load_schedule *s, int64_t earliest_ns)
{
	if (turn->is_on_agenda)
		return false;
	if (!turn->due_ns)
		turn->due_ns = load_schedule_claim(s);
	turn->t_ns = turn->due_ns > earliest_ns ? turn->due_ns : earliest_ns;
	turn->is_on_agenda = true;
	return true;
}

bool load_turn_begin(struct load_turn *turn, int64_t now_ns)
{
	if (!turn->is_on_agenda || now_ns < turn->t_ns)
		return false;
	turn->is_on_agenda = false;
	return true;
}

void load_turn_end(struct load_turn *turn, struct op *sent)
{
	if (sent && turn->due_ns)
		op_set_lateness(sent, sent->call_ns - turn->due_ns);
	turn->due_ns = 0;
}

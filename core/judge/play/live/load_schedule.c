#include "live_load.h"

int64_t load_turn_due_ns(const struct load_turn *turn, const struct load_schedule *s)
{
	int64_t intervals = turn->place + s->inserted;
	if (!turn->place || !s->rate)
		return 0;
	return s->start_ns + intervals / s->rate * NS_PER_S + intervals % s->rate * NS_PER_S / s->rate;
}

bool load_turn_plan(struct load_turn *turn, struct load_schedule *s, int64_t earliest_ns)
{
	if (turn->is_on_agenda)
		return false;
	if (s->rate && !turn->place)
		turn->place = ++s->claimed;
	int64_t due_ns = load_turn_due_ns(turn, s);
	turn->t_ns = due_ns > earliest_ns ? due_ns : earliest_ns;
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

void load_turn_end(struct load_turn *turn, const struct load_schedule *s, struct op *sent)
{
	if (sent && turn->place)
		op_set_lateness(sent, sent->call_ns - load_turn_due_ns(turn, s));
	turn->place = 0;
}

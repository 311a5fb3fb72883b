#include "judge/lab/phase.h"

#include "judge/lab/no_verdict.h"
#include "process/status_line.h"
#include "trace/phase_log.h"
#include "kit.h"
#include "needs.h"
#include "play.h"
#include "scene.h"

static const struct test_phase final_checks = { .id = "final", .title = "the checks that follow the last phase" };

/* --- the log --- */

static json_t *log_of(struct play *p)
{
	if (!p->result->phase_log)
		p->result->phase_log = json_object();
	return p->result->phase_log;
}

static json_t *list_in_log(struct play *p, const char *key)
{
	if (!json_get(log_of(p), key))
		json_object_set_new(log_of(p), key, json_array());
	return json_get(log_of(p), key);
}

static void log_beginning(struct play *p, const struct test_phase *phase)
{
	json_array_append_new(list_in_log(p, "phases"), json_pack("{s:s, s:s, s:I, s:I}", "id", phase->id,
		"title", phase->title, "seq", (json_int_t)trace_count(p->trace) + 1, "t_ns", (json_int_t)play_now(p)));
}

void phases_name_variant(struct play *p, const struct test *row)
{
	if (row->id && row->title)
		json_object_set_new(log_of(p), "variant", json_pack("{s:s, s:s}", "id", row->id, "title", row->title));
}

const char *phases_current_id(const struct play *p)
{
	return p->test_phase ? p->test_phase->id : "";
}

/* A check may find a violation long after it occurred. Several phases can share an instant, so an event decides. */
void phases_locate(struct play *p, const struct finding *f)
{
	json_t *log = p->result->phase_log;
	int64_t t_ns = f->t_ns == 1 ? 0 : f->t_ns; /* 1 stands for the start of the run, because 0 means now */
	uint64_t last = 0;
	for (size_t i = 0; f->t_ns && i < ARRAY_LEN(f->evidence); i++) {
		uint64_t seq = f->evidence[i];
		if (seq > last && seq <= trace_count(p->trace) && trace_at(p->trace, seq)->t_ns == t_ns)
			last = seq;
	}
	const json_t *phase = last ? phase_log_at_event(log, last) : phase_log_at_time(log, p->result->t_ns);
	if (phase)
		json_object_set_new(log, "phase", json_pack("{s:O, s:O}", "id", json_get(phase, "id"),
			"title", json_get(phase, "title")));
}

/* --- skipping --- */

static const char *name_current(struct play *p)
{
	const json_t *variant = json_get(p->result->phase_log, "variant");
	if (p->test_phase)
		return play_text(p, "phase %s (%s)", p->test_phase->id, p->test_phase->title);
	if (variant)
		return play_text(p, "variant %s (%s)", json_get_string(variant, "id", ""),
			json_get_string(variant, "title", ""));
	return play_text(p, "the situation of this test (%s)", p->test->title);
}

void play_skip(struct play *p, const char *what, const char *why)
{
	json_t *all = list_in_log(p, "skipped");
	json_t *one = json_pack("[{s:s, s:s, s:s*}]", "what", what ? what : name_current(p), "why", why,
		"phase", !what && p->test_phase ? p->test_phase->id : NULL);
	skipped_merge(&all, one);
	json_decref(one);
}

[[noreturn]] void play_too_slow(struct play *p, const char *why)
{
	p->result->timed_out = !play_time_is_exact(p);
	play_inconclusive(p, why);
}

void play_long_outage(struct play *p, int64_t ms, int64_t real_time_ms)
{
	play_for(p, play_supports(p, EXACT_TIME, "the full length of a long outage") ? ms : real_time_ms);
}

/* --- running --- */

int64_t play_phase_number(const struct play *p)
{
	return p->test_phase ? p->test_phase->n : 0;
}

bool test_is_scripted(const struct test *t)
{
	for (const struct test_phase *phase = t->phases; phase && phase->id; phase++)
		if (phase->play != day_play)
			return true;
	return t->play || test_row_has_steps(t);
}

/* False if the phase did not run. */
static bool run_phase(struct play *p, const struct test_phase *phase)
{
	p->test_phase = phase;
	if ((phase->when && !phase->when(p)) || !play_supports(p, phase->needs, NULL))
		return false;
	log_beginning(p, phase);
	status_line_activity("phase %s: %s", phase->id, phase->title);
	if (phase->slot == IN_SEQUENCE)
		p->counted.since_ns = play_now(p);
	if (phase->script)
		scene_continue(p, phase->script, p->phase_words);
	if (phase->play)
		phase->play(p);
	return true;
}

void phases_play_slot(struct play *p, enum phase_slot slot)
{
	const struct test_phase *outer = p->test_phase;
	bool any_ran = false;
	for (const struct test_phase *phase = p->test->phases; phase && phase->id; phase++)
		if (phase->slot == slot)
			any_ran |= run_phase(p, phase);
	p->test_phase = outer;
	if (any_ran)
		log_beginning(p, outer ? outer : &final_checks);
}

void play_phases(struct play *p, const struct scene_word *words)
{
	p->phase_words = words;
	if (p->test->phases)
		phases_play_slot(p, IN_SEQUENCE);
	else if (p->test->script)
		scene_continue(p, p->test->script, words);
}

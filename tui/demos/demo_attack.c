#include "demo_attack.h"

#include "scenario/scenario_save.h"
#include "scenario/scenario_variables.h"
#include "demo_cluster.h"

/* At their exact times, and up to the present. */
static int print_commands_of_run(struct buf *out, const struct scenario *s, struct source *source, struct err *e)
{
	const struct demo_script no_captions = { .steps_n = 0 };
	struct recording r = { .lanes = source_lanes(source), .sockets = s->sockets, .disk = s->disk, .is_simulated = true,
		.script = &no_captions };
	const struct event *event;
	source_reveal(source, UINT64_MAX);
	for (uint64_t seq = 1; (event = source_at(source, seq)); seq++)
		recording_add(&r, event);
	variables_expand(out, &(struct variables){ 0 }, r.lanes, buf_cstr(&r.steps));
	if (source_end_ns(source) > r.written_ns)
		buf_printf(out, "go %lldns\n", (long long)(source_end_ns(source) - r.written_ns));
	buf_done(&r.steps);
	return *r.problem.text ? err_set(e, "%s", r.problem.text) : 0;
}

static struct attack_node node_of(const struct demo_cluster *c)
{
	char *const *word = c->words;
	while (strcmp(*word, "--") != 0)
		word++;
	return (struct attack_node){ .argv = word + 1, .cwd = c->cwd };
}

int demo_judge_attack(const struct scenario *s, struct source *source, struct attack_result *result, struct err *e)
{
	struct scenario played = *s, twin = *s; /* both borrow the puzzle's arena */
	struct demo_cluster of_flawed = { 0 }, of_twin = { 0 };
	struct buf commands = BUF_EMPTY;
	slice_int(slice_of(source_meta(source, STORE_SEED)), &played.seed);
	scenario_use_sound_node(&twin, s);
	int rc = -1;
	if (demo_cluster_init(&of_flawed, s, "sim", 0, NULL, e) == 0 &&
		demo_cluster_init(&of_twin, &twin, "sim", 0, NULL, e) == 0 &&
		print_commands_of_run(&commands, s, source, e) == 0) {
		const struct attack_node flawed = node_of(&of_flawed), sound = node_of(&of_twin);
		rc = attack_judge(&played, &flawed, &sound, buf_as_slice(&commands), result, e);
	}
	demo_cluster_done(&of_flawed);
	demo_cluster_done(&of_twin);
	buf_done(&commands);
	return rc;
}

void demo_print_commands(struct buf *b, const struct scenario *s, size_t step)
{
	const char *separator = "";
	for (size_t i = s->steps[step].first; i < s->steps[step].end; i++) {
		const struct scenario_action *a = &s->actions[i];
		if (a->kind == ACTION_EXPECT || ((a->kind == ACTION_GO || a->kind == ACTION_HOLD) && a->ns <= 1))
			continue;
		bool is_command = a->kind != ACTION_WAIT && a->kind != ACTION_HOLD;
		buf_printf(b, is_command ? "%s`%s`" : "%s%s", separator, a->text);
		separator = "; ";
	}
}

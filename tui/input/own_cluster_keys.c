/* own_cluster_keys.c - starts the learner's own cluster, and carries out its experiment's actions. */
#include <stdlib.h>

#include "model/lesson.h"
#include "model/own_code.h"
#include "action.h"

enum { WORDS_MAX = 12, USUAL_LATENCY_MS = 20 };

static void add_option(const char **words, size_t *n, const char *option, const char *value)
{
	if (!value)
		return;
	words[(*n)++] = option;
	words[(*n)++] = value;
}

/* The tests that belong to no part are named by their first one. Owned by the caller. */
static char *word_of_part(const struct study *s)
{
	if (s->parts[s->part])
		return catalogue_part_word(s->lab, s->parts[s->part]);
	for (size_t i = 0; i < s->tests_n; i++)
		if (study_is_current(s, &s->tests[i]))
			return xstrdup(s->tests[i].test->id);
	return NULL;
}

void own_cluster_key_start(struct dash *d, const char *)
{
	struct lesson *l = d->lesson;
	const struct experiment *x = &l->experiment;
	struct err e = { "a cluster needs a terminal" };
	const char *words[WORDS_MAX] = { l->lab->id, "--fabric=sim" };
	char *part = word_of_part(&l->study);
	size_t n = 2;
	add_option(words, &n, "--test", x->test && catalogue_test(l->lab, x->test) ? x->test : part);
	add_option(words, &n, "--nodes", x->nodes);
	add_option(words, &n, "--latency", x->latency);
	add_option(words, &n, "--set", x->settings);
	dash_say(d, false, "Starting your cluster...");
	d->message_is_progress = true;
	if (!d->verbs.start || d->verbs.start(d->verbs.ctx, (char *const *)(uintptr_t)words, &e) != 0) {
		dash_say(d, true, "Your cluster did not start: %s. Press t to see why.", e.text);
	} else {
		l->cluster = (struct own_cluster){ .state = OWN_CLUSTER_STARTING };
		d->view = VIEW_CLUSTER;
	}
	free(part);
}

/* With 0, it only waits for the time that the run was already given. */
static void skip_ahead(struct dash *d, int64_t ns)
{
	d->verbs.advance(d->verbs.ctx, ns > 0 ? ns : 0, &(struct err){ "" });
}

bool own_cluster_run_commands(struct dash *d, const char *commands)
{
	skip_ahead(d, 0);
	own_code_begin_script(d, commands);
	dash_say(d, false, "%s", "");
	for (const char *at = commands; *at && !d->message_bad; at += strcspn(at, "\n") + 1) {
		struct buf line = BUF_EMPTY;
		int64_t injected_ns = d->injected_ns;
		experiment_expand_command(&line, d->source, (struct slice){ at, strcspn(at, "\n") });
		action_command(d, buf_cstr(&line));
		d->lesson->cluster.result.commands += d->injected_ns != injected_ns;
		buf_done(&line);
	}
	own_code_end_script(d);
	return !d->message_bad;
}

bool own_cluster_set_up(struct dash *d)
{
	if (!own_cluster_is_shown(d) || d->lesson->cluster.state != OWN_CLUSTER_STARTING ||
		(d->code && d->code->state == CODE_REPEATING))
		return false;
	const struct experiment *x = &d->lesson->experiment;
	int64_t latency_ns = 0;
	slice_int(slice_of(source_meta(d->source, STORE_LATENCY)), &latency_ns);
	d->speed = (double)(latency_ns > 0 ? latency_ns : USUAL_LATENCY_MS * NS_PER_MS) / (double)NS_PER_S;
	d->lesson->cluster.state = OWN_CLUSTER_RUNNING;
	source_refresh(d->source);
	survey_go(&d->survey, d->source, NS_PER_S);
	d->lesson->cluster.result.lab_commands = experiment_count_commands(d->source, source_count(d->source));
	for (size_t i = 0; i < x->setup_n; i++) {
		if (!own_cluster_run_commands(d, x->setup[i].commands))
			return true;
		skip_ahead(d, x->setup[i].length_ns);
	}
	if (d->code)
		d->code->setup_ns = d->t_ns;
	dash_say(d, false, "These nodes run %s. Time is paused.", d->lesson->study.file);
	return true;
}

/* An action that is still playing ends first, so that the experiment does not depend on the learner's timing. */
void own_cluster_key_act(struct dash *d, const char *)
{
	if (!own_cluster_can_act(d) || d->lesson->cluster.state != OWN_CLUSTER_RUNNING) {
		dash_say(d, true, "no experiment has an action left; c starts one on the lesson screen");
		return;
	}
	struct own_cluster *c = &d->lesson->cluster;
	const struct experiment_action *action = own_cluster_next_action(d);
	struct err e;
	if (own_code_allow(d, action ? action->commands : "", &e) != 0) {
		dash_say(d, true, "%s", e.text);
		return;
	}
	skip_ahead(d, 0);
	skip_ahead(d, c->pause_ns ? c->pause_ns - dash_present_ns(d) : 0);
	c->pause_ns = 0;
	if (!action) {
		c->actions_done++;
		return;
	}
	int64_t began_ns = dash_present_ns(d);
	own_cluster_run_commands(d, action->commands);
	c->pause_ns = dash_present_ns(d) + action->length_ns;
	own_cluster_note_action(c, began_ns, c->pause_ns);
	c->types_seen = 0;
	d->playing = true;
	d->follow = false;
}

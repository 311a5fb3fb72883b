#include "live_defaults.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "judge/play/live/live_workloads.h"
#include "learner/catalogue/catalogue.h"
#include "scenario/node_settings.h"

enum { USUAL_NODES = 3 };

static const struct shown_reference *shown_of(const struct lab *lab)
{
	return &live_setup_of(lab)->shown;
}

/* A first test often has a single node, which no partition could affect. */
void live_defaults_open(struct live_defaults *d, const struct lab *lab, bool as_demo)
{
	*d = (struct live_defaults){ .lab = lab, .nodes = USUAL_NODES };
	if (!lab)
		return;
	const struct shown_reference *x = shown_of(lab);
	demo_list_open(&d->demos);
	d->demo = x->demo ? demo_list_find(&d->demos, x->demo) : demo_list_of_lab(&d->demos, lab->id);
	int nodes = d->demo ? (int)d->demo->nodes : lab->tests[0].nodes;
	bool is_script = !as_demo && !isatty(STDIN_FILENO); /* its partitions may name three nodes as all */
	if ((nodes > USUAL_NODES && !is_script) || (d->demo && as_demo))
		d->nodes = nodes;
	if (x->node)
		d->node = *x->node ? x->node : NULL;
	else if (d->demo && !registry_folder(lab->id))
		d->node = d->demo->node;
}

void live_defaults_close(struct live_defaults *d)
{
	demo_list_close(&d->demos);
}

const struct test *live_default_test(const struct lab *lab, const char *word, const struct part *part, int nodes)
{
	const struct test *best = NULL;
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));) {
		bool is_meant = word ? catalogue_means(lab, word, t) : catalogue_part(t) == part;
		if (is_meant && (!best || abs(t->nodes - nodes) < abs(best->nodes - nodes)))
			best = t;
	}
	return best;
}

/* `config` gets the order of `usual`, which this takes. */
static void add_missing(json_t *config, json_t *usual)
{
	json_object_update(usual, config);
	json_object_clear(config);
	json_object_update(config, usual);
	json_decref(usual);
}

void live_defaults_add_of_test(json_t *config, const struct test *test)
{
	json_t *usual = test && test->config ? json_loads(test->config, 0, NULL) : NULL;
	if (usual)
		add_missing(config, usual);
}

/* 1 without a lab. */
static int smallest_test_size(const struct lab *lab)
{
	int least = lab ? NODES_MAX : 1;
	for (const struct test *t = lab ? lab->tests : NULL; t && t->id; t++)
		least = int_min(least, t->nodes);
	return least;
}

int live_required_nodes(const struct lab *lab, const json_t *config, int nodes)
{
	const struct live_setup *setup = live_setup_of(lab);
	int64_t configured = setup->size_setting ? json_get_int(config, setup->size_setting, 0) : 0;
	if (configured > nodes && configured <= NODES_MAX)
		nodes = (int)configured;
	return int_max(nodes, int_max(setup->min_nodes, smallest_test_size(lab)));
}

int64_t live_required_latency_ms(const struct lab *lab)
{
	return live_setup_of(lab)->needs_fifo ? 1 : -1;
}

int64_t live_default_latency_ms(const struct live_defaults *d, bool as_demo)
{
	if (d->is_real_use)
		return live_required_latency_ms(d->lab);
	if (shown_of(d->lab)->latency_ms)
		return shown_of(d->lab)->latency_ms;
	if (as_demo && d->demo && d->demo->latency_ms >= 0)
		return d->demo->latency_ms;
	return live_required_latency_ms(d->lab);
}

/* The nodes first get time to hear from each other. */
void live_defaults_print_setup(struct buf *lines, const struct live_defaults *d)
{
	int left = d->demo ? shown_of(d->lab)->setup : 0;
	buf_str(lines, left ? "go 200ms\n" : "");
	for (size_t i = 0; left > 0 && i < d->demo->actions_n; i++)
		if (d->demo->actions[i].kind == ACTION_REQUEST) {
			buf_printf(lines, "%s\n", d->demo->actions[i].text);
			left--;
		}
}

static bool a_test_sets(const struct lab *lab, const char *name)
{
	char *key = xasprintf("\"%s\":", name);
	bool found = false;
	for (const struct test *t = NULL; !found && (t = catalogue_next_test(lab, t));)
		found = t->config && strstr(t->config, key);
	free(key);
	return found;
}

static int check_settings(json_t *config, const json_t *usual, const struct lab *lab, const char *settings,
	struct err *e)
{
	const char *name;
	json_t *value;
	json_object_foreach(config, name, value) {
		const json_t *like = json_object_get(usual, name);
		bool fits = like && (json_is_boolean(like) ? json_is_boolean(value) : json_typeof(like) == json_typeof(value));
		if (like && !fits)
			return err_set(e, "%s takes %s", name,
				json_is_boolean(like) ? "on or off" : json_is_string(like) ? "a word" : "a whole number");
		if (!like && !a_test_sets(lab, name))
			return err_set(e, "the reference solution of %s has no setting \"%.40s\"%s%s", lab->id, name,
				*settings ? "; the default is " : "", settings);
	}
	return 0;
}

int live_defaults_add(json_t *config, const struct live_defaults *d, int nodes, struct err *e)
{
	const struct shown_reference *x = shown_of(d->lab);
	const char *of_demo = d->demo && d->demo->set ? d->demo->set : "", *settings = x->settings ? x->settings : of_demo;
	if (d->is_real_use && x->fast_settings)
		settings = x->fast_settings;
	json_t *all = json_object();
	const char *size_setting = live_setup_of(d->lab)->size_setting;
	if (size_setting)
		json_object_set_new(all, size_setting, json_integer(nodes));
	int rc = node_settings_parse(all, slice_of(settings), e);
	if (rc == 0)
		rc = check_settings(config, all, d->lab, settings, e);
	add_missing(config, all);
	return rc;
}

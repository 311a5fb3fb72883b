#include "app.h"

#include <stdio.h>

#include "base/write_confinement.h"
#include "scenario/scenario.h"
#include "trace/node_steps.h"

static int check_run(const char *path, struct err *e)
{
	struct store_run *run = store_open(path, e);
	int rc = run ? steps_check(run, e) : -1;
	store_close(run);
	return rc == 0 ? 0 : err_wrap(e, "cannot debug this run");
}

/* The verdict stands for the event that it cites; a fault or a note, for the selected node's last input. */
int debugger_run(struct terminal *term, struct dash *d, struct err *e)
{
	if ((d->demo && d->demo->sandbox) || confinement_folder())
		return err_set(e, "these nodes are kept away from your files, so they cannot run in a debugger");
	if (check_run(source_path(d->source), e) != 0)
		return -1;
	const struct lanes *lanes = source_lanes(d->source);
	const struct event *event = source_at(d->source, d->at);
	char at[24];
	snprintf(at, sizeof at, "%llu", (unsigned long long)d->at);
	const char *words[] = { "dlab", "debug", source_path(d->source), "--at", at, "--node", lane_name(lanes, d->node),
		NULL };
	if (!event || event->kind == EVENT_VERDICT)
		words[3] = NULL;
	else if (lane_is_node(lanes, event->src) || lane_is_node(lanes, event->dst))
		words[5] = NULL;
	return subcommand_run(term, words, e) < 0 ? -1 : 0;
}

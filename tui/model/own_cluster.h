/* own_cluster.h - the lesson screen's live run of the learner's own node, with the part's experiment.
 *
 * It is an ordinary live run on sim, but its pace follows what happens. A message of a type that has not been sent
 * since the last command takes a second to arrive. Repeated traffic goes faster, and quiet stretches are skipped. */
#ifndef DLAB_OWN_CLUSTER_H
#define DLAB_OWN_CLUSTER_H

#include "dash.h"
#include "experiment.h"

struct own_cluster {
	enum { OWN_CLUSTER_OFF, OWN_CLUSTER_STARTING, OWN_CLUSTER_RUNNING } state;
	size_t actions_done; /* of the experiment; one more once its answer is shown */
	int64_t pause_ns;    /* when the run pauses after the last of those; 0: never */
	int64_t began_ns[EXPERIMENT_ACTIONS_MAX]; /* of each of those */
	int64_t command_ns;  /* dash.injected_ns, as last seen */
	uint64_t types_seen; /* since that command: a bit for each type of traffic.h */
	int64_t novelty_ns;  /* when the last of those was first sent */
	struct experiment_result result;
};

bool own_cluster_is_shown(const struct dash *);
/* The commands of the experiment's next action, as in experiment.h; NULL if none is left. */
const struct experiment_action *own_cluster_next_action(const struct dash *);
/* Whether the key of own_cluster_key_act does anything. */
bool own_cluster_can_act(const struct dash *);
void own_cluster_note_action(struct own_cluster *, int64_t began_ns, int64_t end_ns);
/* Forgets the actions from this time on, and hides the answer. INT64_MAX keeps them, to be repeated. */
void own_cluster_rewind(struct dash *, int64_t t_ns);
/* Call it before each tick of any live run. It pauses the run once an action has been played. Returns the real time to
 * play in place of `dt_ns`. */
int64_t own_cluster_pace(struct dash *, int64_t dt_ns);

/* The keys, for the table of actions: own_cluster_keys.c. */
void own_cluster_key_start(struct dash *, const char *arg);
void own_cluster_key_act(struct dash *, const char *arg);
/* False if a command is refused. It stops there, and the reason stays on the screen. */
bool own_cluster_run_commands(struct dash *, const char *commands);
/* Call it once the nodes are up. It prepares a new cluster, and is true if it did. */
bool own_cluster_set_up(struct dash *);

/* Draws the experiment at the top, and returns what it leaves. */
struct rect view_experiment(struct dash *, struct grid *, struct rect);
/* The Cluster view when the last action has just ended. False at any other time, or for another picture. */
bool view_experiment_end(struct dash *, struct grid *, struct rect);
/* The Cluster view, with the moving messages beside it. */
void view_own_cluster(struct dash *, struct grid *, struct rect);

#endif

/* experiment.h - what a part suggests that learners try on their own cluster. It is read from experiments.txt beside
 * the lesson, whose format is in labs/README.md. */
#ifndef DLAB_EXPERIMENT_H
#define DLAB_EXPERIMENT_H

#include "cluster_pictures.h"
#include "experiment_check.h"
#include "lab.h"

enum { EXPERIMENT_ACTIONS_MAX = 12, EXPERIMENT_CHECKS_MAX = 6 };

struct experiment_action {
	const char *commands; /* as typed in the dashboard, each followed by a newline; may be empty */
	int64_t length_ns;    /* how long the cluster runs after them */
};

/* All zeros: no experiment. The strings are in the arena, and NULL if the file does not have them. */
struct experiment {
	struct arena arena;
	const char *text, *answer;
	const char *test;            /* whose settings the nodes get */
	const char *nodes, *latency; /* as `dlab run` takes them */
	const char *settings;
	struct experiment_action setup[EXPERIMENT_ACTIONS_MAX]; /* before the learner takes over */
	struct experiment_action action[EXPERIMENT_ACTIONS_MAX];
	struct experiment_check check[EXPERIMENT_CHECKS_MAX];
	size_t setup_n, actions_n, checks_n;
	enum cluster_picture picture; /* that answers the question; CLUSTER_FIRST if the list of events does */
	bool plots_sends;             /* the answer is in when the messages were sent */
	enum cluster_picture passed;  /* that explains a passing test of the part; CLUSTER_FIRST: none does */
};

/* A missing file or part is no error, and leaves `text` NULL. Call experiment_done in any case. */
int experiment_read(struct experiment *, const struct lab *, const struct part *, struct err *);
void experiment_done(struct experiment *);

#endif

/* live_defaults.h - how `dlab run LAB` starts a cluster. Every node gets what the lab's tests promise it
 * (live_setup.h). The reference solution is shown as in the lab's first demo, unless the lab says otherwise. */
#ifndef DLAB_LIVE_DEFAULTS_H
#define DLAB_LIVE_DEFAULTS_H

#include "base/json.h"
#include "judge/lab/lab.h"
#include "judge/play/live/scenario_files.h"

struct live_defaults {
	const struct lab *lab;       /* borrowed; or NULL */
	struct demo_list demos;      /* owned */
	const struct scenario *demo; /* one of them, or NULL */
	int nodes;
	const char *node;            /* in dlab's folder: the reference with a picture; NULL: the reference itself */
	bool is_real_use;            /* the user wants results, so the delays that help an audience are left out */
};

/* Only `as_demo` allows fewer than three nodes, because scripts rely on n1 to n3. */
void live_defaults_open(struct live_defaults *, const struct lab *, bool as_demo);
void live_defaults_close(struct live_defaults *);
/* The test whose settings a learner's node gets: of those that `word` means, or else of the part, the one whose size is
 * nearest to `nodes`. NULL if there is none. */
const struct test *live_default_test(const struct lab *, const char *word, const struct part *, int nodes);
/* Adds the test's settings that `config` lacks. */
void live_defaults_add_of_test(json_t *config, const struct test *);
/* `nodes`, or more if the lab needs them with these settings. */
int live_required_nodes(const struct lab *, const json_t *config, int nodes);
/* A constant latency if the lab's lesson promises FIFO links, and otherwise -1. */
int64_t live_required_latency_ms(const struct lab *);
/* The rest is for the reference solution. -1: the usual random latency. */
int64_t live_default_latency_ms(const struct live_defaults *, bool as_demo);
/* Adds the lab's settings that `config` lacks. Fails if it has one that the reference would not understand. */
[[nodiscard]] int live_defaults_add(json_t *config, const struct live_defaults *, int nodes, struct err *);
/* Appends the commands that make the cluster ready to serve, such as the joins of kademlia. */
void live_defaults_print_setup(struct buf *, const struct live_defaults *);

#endif

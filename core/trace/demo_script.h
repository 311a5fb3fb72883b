/* demo_script.h - the captions of a demo as it was played, and where in the run each one appeared.
 *
 * `dlab demo` stores the script in its run file, as JSON under the meta key DEMO_SCRIPT_KEY. With it, the demo can be
 * shown again without its scenario or its nodes. */
#ifndef DLAB_DEMO_SCRIPT_H
#define DLAB_DEMO_SCRIPT_H

#include "base/arena.h"
#include "finding_data.h"

#define DEMO_SCRIPT_KEY "demo"

/* A place in a run: after event `seq`, at time `t_ns`. */
struct script_place {
	uint64_t seq;
	int64_t t_ns;
};

struct script_claim {
	const char *who, *says;
	uint64_t request; /* the event of the request whose reply it describes; 0: none */
	bool is_wrong;
};

/* What the demo has claimed about its replies when a caption appears. */
struct script_finding {
	const char *subject; /* NULL: there is no table, and a wrong claim only marks its reply */
	struct script_claim claims[FINDING_CLAIMS_MAX];
	size_t claims_n;
};

/* Variables are filled in. A text that the step lacks is "". */
struct script_step {
	const char *caption, *question, *note;
	const char *view;          /* as in a scenario's `view:` */
	const char *messages, *cells, *timers; /* likewise */
	const char *sides;         /* likewise */
	struct script_finding finding;
	struct script_place begin; /* where the caption appears. The step plays from there to the next step's place */
};

/* All strings and steps are in the arena. */
struct demo_script {
	struct arena arena;
	const char *title, *summary;
	double speed; /* virtual seconds per second on the screen */
	struct script_step *steps;
	size_t steps_n, steps_cap;
	struct script_place end; /* of the last step */
};

/* Copies the strings. */
void script_init(struct demo_script *, const char *title, const char *summary, double speed);
void script_done(struct demo_script *);
/* Sets step `index`, which is at most steps_n, and drops the later ones. Copies the strings. */
void script_set_step(struct demo_script *, size_t index, const struct script_step *);
/* Where step `index` ends. */
struct script_place script_step_end(const struct demo_script *, size_t index);
/* Whether the step is the last one, and nothing happens in it. */
bool script_only_concludes(const struct demo_script *, size_t index);
/* How long an audience needs to read a caption and its question. */
int script_reading_ms(const char *caption, const char *question);
/* Owned. */
char *script_to_json(const struct demo_script *);
/* 0 and at least one step, in the order of the run; or -1 and an error. Call script_done either way. */
[[nodiscard]] int script_from_json(struct demo_script *, const char *json, struct err *);

#endif

/* demo.h - plays a scenario for a class: what is said, what is done, and which real event it waits for.
 *
 * A scene never pretends: each step ends when its condition holds in the trace. Who teaches may kill and cut as he
 * likes; when the condition does not come, the scene says what it waits for, and goes on without it at a key. The
 * runner has no terminal and no clock: the dashboard and `dlab demo --plain` both call it.
 *
 *   SAYING --gate's key, or none--> PLAYING --its last action--> next step ... --> OVER
 *                                      `-- it does not come: the key --' */
#ifndef DLAB_DEMO_H
#define DLAB_DEMO_H

#include "demo_facts.h"

struct live;

/* Ends each question on the screen. */
#define DEMO_GATE_KEYS "  Press PgDn or Right."

enum { DEMO_TEXT_MAX = 2 * SCENARIO_TEXT_MAX };

enum demo_phase { DEMO_SAYING, DEMO_PLAYING, DEMO_OVER };

struct demo_run {
	const struct scenario *demo; /* borrowed */
	int step;
	enum demo_phase phase;
	size_t action, group_end; /* while PLAYING: the actions that it waits for */
	uint64_t seen;        /* events that were looked at */
	int64_t began_ns;     /* of that waiting */
	int64_t met_ns;       /* when its conditions held; -1: not yet */
	bool cell_was_shown;  /* a lone `wait board` has held after some event */
	bool astray;          /* a step was left out: what comes later is told as a rule */
	bool late;            /* it should have held by now */
	bool undisturbed;     /* A was found by `wait leader`, and the scene has made no fault since */
	bool waited;          /* since the last request */
	struct variables variables;
	char say[DEMO_TEXT_MAX], notes[DEMO_TEXT_MAX], gate[DEMO_TEXT_MAX];
	struct demo_facts facts;
	int (*send)(void *ctx, const char *line); /* to the live run */
	void *ctx;
};

void demo_begin(struct demo_run *, const struct scenario *, int (*send)(void *, const char *), void *ctx);
/* Gives back what it owns. One without a demo owns nothing. */
void demo_end(struct demo_run *);
/* The key that goes on: past a gate; while something is awaited, first to hear for what, then without it. False when
 * the scene is over. */
bool demo_go(struct demo_run *);
/* Takes in the events up to `seq`, then looks at the step: what it does next meets the nodes as they are now.
 * True when the demo has moved on, or its words have changed. */
bool demo_see(struct demo_run *, struct source *, uint64_t seq, int64_t now_ns);
/* The gate's words; NULL when none is there now. */
const char *demo_gate(const struct demo_run *);
/* An expectation has failed, or a wait has timed out. */
bool demo_has_failed(const struct demo_run *);
/* After a failure: an error that names the line. Returns -1. */
int demo_explain_failure(const struct demo_run *, struct err *);
/* True while time should pass. */
bool demo_plays(const struct demo_run *);
/* On sim: lets the run advance towards `wanted_ns`, but so that a `go` ends on time. */
void demo_grant_time(const struct demo_run *, struct live *, int64_t wanted_ns);

#endif

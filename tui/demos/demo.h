/* demo.h - plays a scenario for a class: what is said, what is done, and which real event it waits for.
 *
 * A step shows its caption and waits for a key. Then its actions run, until their conditions hold in the trace. The
 * presenter may add faults; if a condition then does not hold, the demo says what it waits for, and a key skips the
 * step. A tolerant demo still sends a skipped step's commands, which later steps build on.
 * The runner has no terminal and no clock. On sim, demo_clock.h decides when it looks at the run.
 *
 *   SAYING --key--> PLAYING --its last action--> next step ... --> OVER
 *                      `-- it does not come: a key --' */
#ifndef DLAB_DEMO_H
#define DLAB_DEMO_H

#include "trace/demo_script.h"
#include "demo_facts.h"

/* --- demo_marks.c: the claims that a demo makes about its replies: a scenario's `subject:`, `claim:` and
 * `wrong:` --- */

/* All zero: the demo has reached none. */
struct demo_marks {
	size_t next; /* of the scenario's marks */
	struct script_finding finding; /* its strings are in the script's arena */
};

/* Takes in the marks of the step that stand before this action. Those of a step that was skipped end the table. */
void marks_reach(struct demo_marks *, const struct scenario *, size_t step, size_t action, struct demo_facts *,
	const struct variables *, struct arena *);

/* --- demo.c --- */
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
	bool exact;           /* on sim, and without commands from the presenter: keys must not change the run */
	bool tolerant;        /* the class may have changed the run: every command is sent, whatever the conditions say */
	bool hurry;           /* a key was pressed while the step played: show its end without delay */
	bool skip;            /* the key was for skipping the step, which happens if it times out */
	bool granted;         /* the run has been given time that the demo has not looked at yet */
	int64_t granted_ns;   /* where that time ends, unless a request waits in the run */
	struct variables variables;
	char say[DEMO_TEXT_MAX], notes[DEMO_TEXT_MAX], gate[DEMO_TEXT_MAX];
	struct demo_script script; /* owned; the steps so far */
	struct demo_facts facts;
	struct source *twin;  /* owned; the run that facts.twin is about, or NULL */
	uint64_t twin_seen;
	struct demo_marks marks;
	struct err refusal;   /* set by demo_begin_at if the Docker engine's kernel lacks one of its faults */
	int (*send)(void *ctx, const char *line); /* to the live run */
	void *ctx;
};

void demo_begin(struct demo_run *, const struct scenario *, int (*send)(void *, const char *), void *ctx);
/* Once the nodes have started: the first caption is about that state. The run counts as exact. */
void demo_begin_at(struct demo_run *, struct source *);
/* Gives back what it owns. One without a demo owns nothing. */
void demo_end(struct demo_run *);
/* The presenter's key. It starts a step. While one plays, it asks what the step waits for, and then skips it; but an
 * exact run only hurries. False when the demo is over. */
bool demo_go(struct demo_run *);
/* Takes in the events up to `seq`, then looks at the step: what it does next meets the nodes as they are now.
 * True when the demo has moved on, or its words have changed. */
bool demo_see(struct demo_run *, struct source *, uint64_t seq, int64_t now_ns);
/* Someone else has changed the run: this caption and all later ones only say what normally happens. */
void demo_doubt(struct demo_run *);
/* Whether the current step has faults or requests, and if so, whether all come before it first waits. */
enum demo_commands { COMMANDS_NONE, COMMANDS_FIRST, COMMANDS_LATER };
enum demo_commands demo_commands(const struct demo_run *);
/* The question ("" for none), a warning or the closing words; NULL while a step plays as planned. */
const char *demo_gate(const struct demo_run *);
/* An expectation has failed, or a wait has timed out. */
bool demo_has_failed(const struct demo_run *);
/* After a failure: an error that names the line. Returns -1. */
int demo_explain_failure(const struct demo_run *, struct err *);
/* True while time should pass. */
bool demo_plays(const struct demo_run *);
/* When the `go` that the demo waits for ends; -1 if it waits for none. */
int64_t demo_go_ends_ns(const struct demo_run *);

/* --- demo_claims.c: the conditions behind a caption, which must hold when it appears --- */
enum claims {
	CLAIMS_OWN, /* the `expect` lines at the start of the step */
	CLAIMS_ALL  /* also the last group of waits of the previous step, and the `expect` lines at its end */
};

/* The first condition of the current step that does not hold now; NULL: all do. */
const struct scenario_action *claims_broken(const struct demo_run *, enum claims);
/* For a caption that has just appeared: -1 and an error that names the line, if one of its conditions does not hold,
 * or if it has none. The first caption needs none. */
int claims_check(const struct demo_run *, struct err *);

#endif

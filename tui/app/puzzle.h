/* puzzle.h - a demo with a `goal:`, in which the learner has to break a rule of a flawed node.
 *
 * The steps before the goal set the cluster up, and the remaining ones are the solution. At the goal, the dashboard
 * opens a branch (live_control.h). The lab's live checks decide whether an attack has succeeded. The correct node runs
 * as a twin all the time, and is revealed then. If the puzzle has `twin:`, that node must also survive (attack.h).
 *
 *   SETUP --> ATTACK --a rule is broken--> SOLVED
 *               `--h, h--> SOLUTION                  */
#ifndef DLAB_PUZZLE_H
#define DLAB_PUZZLE_H

#include "demos/demo.h"
#include "session/attack.h"

struct live_control;

enum puzzle_stage { PUZZLE_SETUP, PUZZLE_ATTACK, PUZZLE_SOLVED, PUZZLE_SOLUTION };

/* All zero: no puzzle. */
struct puzzle {
	const struct scenario *scenario; /* borrowed */
	char **words, *cwd;              /* owned; with which its cluster was started */
	enum puzzle_stage stage;
	int64_t turn_end_ns;             /* where time last stopped to wait for the player */
	bool has_begun, shows_hint, was_solved;
	struct attack_result result;     /* with a twin: of the violation in the run numbered `judged_run` */
	int judged_run;
	char say[DEMO_TEXT_MAX], gate[DEMO_TEXT_MAX];
};

/* In manual mode, or with exact times (injection.h), time is paused between the commands of an attack. */
bool puzzle_holds_time(const struct live_control *);
/* After presenter_tick. Notices when a puzzle begins or ends, and writes its captions. True if they have changed. */
bool puzzle_tick(struct live_control *);
/* The key for a demo's next step (by > 0), its previous step (by < 0) or a hint (0).
 * False if the demo should take it. */
bool puzzle_key(struct live_control *, int by);
/* The key for leaving a branch. Once the solution has begun, it starts the puzzle again. */
[[nodiscard]] int puzzle_return(struct live_control *, struct err *);
/* The exit status: EXIT_FAILED if a puzzle with a twin has not been solved. */
int puzzle_status(const struct puzzle *);
/* Once the presenter has ended the demo. */
void puzzle_done(struct puzzle *);

#endif

/* own_code.h - a live run of the user's own nodes: whether their code has changed, and the actions to repeat if so.
 *
 * One run has one version of the code. After a save, whatever would start a node is refused, until the run has been
 * repeated with the new code (app/repeat.c). */
#ifndef DLAB_OWN_CODE_H
#define DLAB_OWN_CODE_H

#include "cli/runs/node_code.h"
#include "dash.h"

struct own_action {
	int64_t t_ns;
	const char *typed; /* with its roles, since other code may elect another leader */
	bool is_script;    /* `typed` has the commands of an experiment's action, including any that were refused */
	size_t accepted;   /* of those */
};

struct own_code {
	struct node_code node;     /* its arena also owns the actions */
	enum { CODE_CURRENT, CODE_SAVED, CODE_BUILDING, CODE_BROKEN, CODE_REPEATING } state;
	struct buf error;          /* owned; of CODE_BROKEN */
	char **words;              /* owned; the arguments of `dlab run` that lead up to the first action */
	const char *typed;         /* borrowed while a command is being sent; or NULL */
	struct own_action *action;
	struct own_action *script; /* the one whose commands are being sent; or NULL */
	size_t actions_n, actions_cap;
	int64_t setup_ns;          /* when the user took over */

	size_t repeated;           /* the number of actions, during CODE_REPEATING */
	int64_t end_ns;            /* of the run that is repeated */
	struct err refusal;        /* of the first action that could not be repeated */

	int64_t sent_ns;           /* of the last action */
	size_t request;            /* 1 + its index in the survey's operations; 0: it is a fault */
	int64_t from_ns, until_ns; /* the stretch that is playing, after which the run pauses; until_ns 0: none */
};

/* Call it before the run starts. */
struct own_code *own_code_new(char *const *words);
/* Gives it to the dashboard, whose run has just been opened. If the nodes are dlab's own, it is freed instead. */
void own_code_attach(struct dash *, struct own_code *);
void own_code_free(struct own_code *);

/* The rest do nothing in a run of other nodes. */

/* True if there was a save. */
bool own_code_poll(struct dash *, bool thorough);
/* -1 and an error if the code has changed. `what` would start nodes: "undo". */
[[nodiscard]] int own_code_need_current(struct dash *, const char *what, struct err *);
/* The same for commands, one on each line. */
[[nodiscard]] int own_code_allow(struct dash *, const char *commands, struct err *);
/* Records a command that is sent at the playhead. */
void own_code_add_action(struct dash *, const char *line);
/* The commands between these two calls are one action. */
void own_code_begin_script(struct dash *, const char *commands);
void own_code_end_script(struct dash *);
/* When the action began that sent a command at this time. */
int64_t own_code_action_began_ns(const struct dash *, int64_t sent_ns);
void own_code_forget_from(struct dash *, int64_t t_ns);

/* On sim: plays until the result of that command can be seen, unless the user is in charge of time. */
void own_code_play_result(struct dash *, const char *line);
/* Plays from the playhead. */
void own_code_play_until(struct dash *, int64_t until_ns);
/* When the run is to pause, which is later while a request has no reply; 0: never. */
int64_t own_code_pause_ns(struct dash *);
void own_code_cancel_pause(struct dash *);

void own_code_key_repeat(struct dash *, const char *arg);
/* Draws the offer to repeat, or the error, at the top. Returns what it leaves. */
struct rect view_own_code(const struct dash *, struct grid *, struct rect);

#endif

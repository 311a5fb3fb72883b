/* scenario.h - a scenario file: settings, then steps made of the commands of `dlab run`, waits and expectations.
 *
 * stages/manual/scenarios.md defines the format. Parsing checks everything that does not depend on a lab, so a scenario
 * that parses can be played. Every error has the form "PATH:LINE: reason". */
#ifndef DLAB_SCENARIO_H
#define DLAB_SCENARIO_H

#include "base/arena.h"
#include "base/json.h"
#include "trace/lanes.h"
#include "code_listing.h"
#include "label_list.h"

#define SCENARIO_EXTENSION ".scenario"

enum { SCENARIO_FORMAT = 1, SCENARIO_FILE_MAX = 1 << 20, SCENARIO_TEXT_MAX = 600, SCENARIO_TIME_MAX_MS = 1000000000 };

enum condition_kind {
	CONDITION_LEADER,      /* binds $A to the leader, $R to the other nodes, and $B to $L to each of those */
	CONDITION_NEW_LEADER,  /* a node other than $A leads; binds $N to it, and $M to all but $A and $N */
	CONDITION_TWO_LEADERS, /* the same, and $A still reports that it leads */
	CONDITION_LEADS, CONDITION_FOLLOWS, CONDITION_UP, CONDITION_APPLIED, CONDITION_BOARD, /* of `nodes` */
	CONDITION_PICTURE,     /* `text` is an item's name, and optionally a part of its label or JSON */
	CONDITION_SENT, CONDITION_FLYING, /* `text` is a message type, and optionally a part of the body */
	CONDITION_THROUGHPUT, CONDITION_QUEUE, /* as the dashboard measures them while a node is slow */
	CONDITION_REPLY, CONDITION_REPLIES, CONDITION_ERROR, CONDITION_SILENCE
};

struct condition {
	enum condition_kind kind;
	bool negated;
	bool of_twin;      /* it holds trivially in a run that has none */
	const char *nodes; /* "all", "n1,$B" */
	const char *text;  /* APPLIED: the command. BOARD: the cell. REPLY: part of the body, or "" */
	int64_t count;     /* REPLIES, THROUGHPUT, QUEUE */
};

enum scenario_action_kind {
	ACTION_FAULT,
	ACTION_SEND,
	ACTION_REQUEST, /* also waits for the reply */
	ACTION_GO,
	ACTION_WAIT,    /* for a condition; consecutive waits must hold together */
	ACTION_HOLD,    /* "wait 200ms": the waits beside it must hold again after this time */
	ACTION_EXPECT
};

struct scenario_action {
	enum scenario_action_kind kind;
	int line;
	const char *text;           /* the line, with its variables */
	int64_t ns;                 /* GO, HOLD */
	struct condition condition; /* WAIT, EXPECT */
	const struct fault *fault;  /* FAULT, except for `lie` and `load`: the line's first, with placeholder nodes */
};

struct scenario_step {
	const char *caption, *note;
	const char *question; /* NULL: the step starts by itself */
	const char *view;     /* the dashboard's view, from this step or an earlier one; NULL: the default */
	struct label_lists labels; /* likewise */
	const char *sides;    /* likewise: "FIRST | TWIN", the names under which both are shown; NULL: the twin is hidden */
	int64_t timeout_ms;   /* of each wait */
	size_t first, end;    /* its actions; at least one of them lets time pass */
};

enum scenario_mark_kind { MARK_SUBJECT, MARK_CLAIM, MARK_WRONG };

/* What a demo says about its replies. A subject begins a table, and each claim adds a cell to it. */
struct scenario_mark {
	enum scenario_mark_kind kind;
	const char *text;    /* with its variables; NULL for `subject: off` */
	size_t step, action; /* it takes effect before this action of that step, or at the step's end */
};

enum scenario_setting {
	SETTING_SCENARIO, SETTING_TITLE, SETTING_SUMMARY, SETTING_LAB, SETTING_NODES, SETTING_NODE, SETTING_COMMAND,
	SETTING_FOLDER, SETTING_SOCKETS, SETTING_FIRST, SETTING_LATENCY, SETTING_SEED, SETTING_SPEED, SETTING_ORDER,
	SETTING_NAME, SETTING_POINTS, SETTING_CLIENTS, SETTING_RATE, SETTING_DURATION, SETTING_RUNS, SETTING_DISK,
	SETTING_SET, SETTING_FROM, SETTING_AT, SETTING_CORRECT, SETTING_TWIN, SETTING_SANDBOX, SETTING_RULE,
	SETTING_STORY, SETTING_CODE, SETTINGS
};

/* All strings and arrays are in the arena. A setting that the file lacks has its default, or else NULL or 0. */
struct scenario {
	struct arena arena;
	const char *path, *source;
	int line[SETTINGS]; /* of each setting; 0: absent */
	const char *name, *title, *summary, *lab, *node, *folder;
	const char *set;    /* the nodes' settings (node_settings.h) */
	const char *from;   /* a run file, which is repeated up to at_ns before the first step */
	int64_t at_ns;
	const char *goal, *hint; /* of a puzzle, with their variables; NULL for any other scenario */
	size_t goal_step;   /* its commands, and the later steps, are the solution */
	const char *correct; /* a puzzle's node without the flaw, as in `node`; NULL: the lab's reference */
	const char *twin;   /* settings, a file as in `node`, "reference", or another folder for `command` */
	const char *rule;   /* the property that its solution breaks */
	const char *story;  /* paragraphs, one to a line */
	struct code_listing code;
	bool sandbox;
	char **command;     /* ended by NULL */
	bool sockets;
	bool disk;          /* nodes have simulated disks: by the setting, or because a fault needs them */
	int64_t nodes, first, seed, order;
	int64_t latency_ms; /* -1: the default network */
	double speed;       /* virtual seconds per second on the screen */
	int64_t points, clients, rate, duration_ms, runs;
	const char *warning; /* about the first doubtful line, in the form of an error; or NULL */
	struct lanes lanes;
	struct scenario_step *steps;
	size_t steps_n;
	struct scenario_action *actions;
	size_t actions_n;
	struct scenario_mark *marks;
	size_t marks_n, marks_cap;
};

/* `text` is UTF-8. `path` is for errors and the default name. `node_names` maps the ID of each lab that names its nodes
 * to those names (node_names.h), and may be NULL. Returns NULL and an error. */
struct scenario *scenario_parse(const char *path, struct slice text, const json_t *node_names, struct err *);
void scenario_free(struct scenario *);
/* A puzzle that attack.h judges, instead of the lab's fault model. The scenario may be NULL. */
static inline bool scenario_is_judged_by_twin(const struct scenario *s)
{
	return s && s->goal && s->twin;
}
/* For a demo that cannot have its twin: a copy in which each step that shows the twin has lost its caption, and
 * continues the step before it. It borrows from the original. */
struct scenario scenario_without_twin(const struct scenario *, struct arena *);
/* Appends " --scenario PATH", quoted for a shell. */
void scenario_print_option(struct buf *, const char *path);
/* Sets an error that names the line; line 0 means the line of the format version. Returns -1. */
int scenario_error(const struct scenario *, int line, struct err *, const char *fmt, ...) PRINTF_LIKE(4, 5);

#endif

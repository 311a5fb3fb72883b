/* action.h - what keys and :commands do; one table, from which footer, help, manual and completion come. */
#ifndef DLAB_ACTION_H
#define DLAB_ACTION_H

#include "model/dash.h"
#include "screen/key.h"

enum { ACTION_KEYS = 3 };

/* An action's `views` has a bit for each screen that offers it, and these. */
enum {
	ACTION_SCREENS = 0xffff,
	ACTION_TEXT = 1 << 16,    /* its command takes an argument */
	ACTION_SWITCH = 1 << 17,  /* its command takes "on" or "off" */
	ACTION_ON_HELP = 1 << 18, /* it leaves the help open */
	ACTION_ALWAYS = 1 << 19,  /* its key also works in a prompt or a menu */
	/* It is offered only: */
	ACTION_INJECTS = 1 << 20, /* in a run that can be changed */
	ACTION_LIVE = 1 << 21,    /* in a live run */
	ACTION_DEMO = 1 << 22,    /* in a demo */
	ACTION_NO_DEMO = 1 << 23, /* outside a demo */
	ACTION_SIM = 1 << 24,     /* on sim; this and those below depend on the cluster */
	ACTION_NO_DOCKER = 1 << 25,
	ACTION_DISKS = 1 << 26,   /* with simulated disks */
	ACTION_LIES = 1 << 27,    /* in a lab with Byzantine nodes */
	ACTION_DOCKER = 1 << 28,
	ACTION_SHARED = 1 << 29,  /* with --share */
	ACTION_NO_MIT = 1 << 30,  /* unless the node is a Raft from MIT's lab */
};

struct action {
	const char *name;   /* as in :name; NULL ends the table */
	int key[ACTION_KEYS]; /* 0: none */
	const char *keys;   /* how they are written: "space" */
	unsigned views;     /* bits: 1 << enum view, and ACTION_* */
	const char *label;  /* in the footer; NULL: not there */
	const char *help;   /* one line */
	void (*fn)(struct dash *, const char *arg);
};

extern const struct action all_actions[];

/* A key; false when nobody has it here. */
bool action_key(struct dash *, int key);
/* Text that the terminal has marked as pasted. */
void action_paste(struct dash *, struct slice text);
/* A click on what was drawn; false when nothing is there. */
bool action_click(struct dash *, const struct grid *, int x, int y);
/* A :command. */
void action_command(struct dash *, const char *line);

/* Does it, or says why it cannot. */
void action_perform(struct dash *, const struct action *, const char *arg);
/* The same, by the name of an action that exists. */
void action_run(struct dash *, const char *name, const char *arg);
/* Moves by some rows, as the wheel does. Unlike the arrow keys, it never continues a demo. */
void action_scroll(struct dash *, int by);

/* NULL if there is no such :command. Of several, the one of the screen that is shown. */
const struct action *action_named(const struct dash *, struct slice name);
/* True when the action is for the view that is shown. */
bool action_is_here(const struct dash *, const struct action *);
/* True when at most a few of a run's views have it. */
bool action_is_particular(const struct action *);
/* True when it also applies to this run. Only these are in the help and the footer. */
bool action_is_offered(struct dash *, const struct action *);
/* Whether q would quit, rather than go back. */
bool action_back_quits(const struct dash *);

#endif

/* controls.h - the state of the menus (menu.h) and of the line editor (prompt.h), which is part of struct dash. */
#ifndef DLAB_CONTROLS_H
#define DLAB_CONTROLS_H

#include "base/base.h"

enum { PROMPT_MAX = 240, MENU_ITEMS = 48, MENU_LABEL = 120, HISTORY_LINES = 100 };

struct menu_item {
	int key; /* 0: none */
	char label[MENU_LABEL], command[PROMPT_MAX];
	const char *about; /* static; or NULL */
	bool edit;         /* the command goes to the prompt, where its values can be changed */
};

/* Of the selected node, of its link to `peer`, or of the messages in flight. */
struct menu {
	int items; /* 0: closed */
	int at;
	int peer;  /* a lane; LANE_NONE in a node's menu */
	bool of_messages; /* each command then names a message, and the key says what happens to it */
	char title[MENU_LABEL];
	struct menu_item item[MENU_ITEMS];
};

struct history_line {
	int kind; /* enum prompt_kind */
	char text[PROMPT_MAX];
};

struct line_editor {
	size_t tail;            /* bytes after the cursor */
	struct history_line history[HISTORY_LINES]; /* oldest first */
	int history_n;
	int recalled;           /* the index of the line shown; history_n: the new line */
	char draft[PROMPT_MAX]; /* the new line, while another is shown */
	char cut[PROMPT_MAX];   /* what Ctrl-Y inserts */
	bool refused;           /* the hint says why the last input was not taken */
	char stem[PROMPT_MAX];  /* the line before the first of consecutive Tabs */
	int tabs;
	char hint[PROMPT_MAX];  /* completions or examples */
};

#endif

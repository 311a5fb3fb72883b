/* prompt.h - edits the line at the bottom of the screen: a command, a search or a filter. Its keys are readline's.
 *
 * libedit, linenoise and their like read and paint the terminal themselves, so they can neither share it with ncurses
 * while a run plays nor work in a screenshot. GNU readline could, but its licence is the GPL. */
#ifndef DLAB_PROMPT_H
#define DLAB_PROMPT_H

#include "model/dash.h"

void prompt_open(struct dash *, enum prompt_kind, const char *text);
/* Any key but Enter and Esc. */
void prompt_edit(struct dash *, int key);
/* Whether a line is being edited, and this is one of the editing keys. */
bool prompt_takes(const struct dash *, int key);
/* Inserts one line of text. Several are refused. */
void prompt_paste(struct dash *, struct slice text);
/* Adds a line to the history of the open prompt. Each kind of prompt has its own. */
void prompt_remember(struct dash *, const char *line);
/* The newest line of that history, or "". Borrowed until another is added. */
const char *prompt_latest(const struct dash *);

/* --- prompt_completion.c: the words that can follow on the command line --- */
/* The keys of the result, which the caller owns, can replace the line's last word. That word begins at `*start`. */
json_t *completions(struct dash *, const char *line, size_t *start);
/* Appends help for a line that is being typed: its command's examples, or its completions. */
void completion_hint(struct buf *, struct dash *, const char *line);

#endif

/* hint_topic.h - finds the hints for a test, and remembers which of them the learner has seen.
 *
 * Hints are in stages/NN-x/LAB/hints.md and stages/rule-hints.md (hints_file.h). .dlab/hints.json has the last level
 * shown of each section: {"echo": {"one": 2, "rule: a node answers init": 1}}. */
#ifndef DLAB_HINT_TOPIC_H
#define DLAB_HINT_TOPIC_H

#include "base/workspace.h"
#include "judge/lab/lab.h"
#include "learner/lessons/hints_file.h"

#define HINT_CAUSES_CAUTION "These questions often lead to the bug. They are not findings about your code."

/* The hints that apply to a test. */
struct topic {
	const struct lab *lab;
	const struct test *test;
	char *rule;                /* owned; broken by the last run; or NULL */
	int lesson_rule;           /* its number in the lesson; 0: unknown */
	char *slip;                /* owned; the programming mistake that the last run showed; or NULL */
	char *causes;              /* owned; otherwise, the common causes that its check asks about (advice.h); or NULL */
	bool causes_were_shown;    /* the verdict has listed them all */
	struct buf own, shared;    /* the two files */
	struct hints of_test, of_rule;
	bool rule_first;
	char *name;                /* owned; "TEST", or "TEST/PHASE" if of_test has the hints of a phase */
};

/* Completes a topic that has its lab and test. `phase` may be NULL. */
[[nodiscard]] int hint_topic_load(struct topic *t, const struct workspace *w, const char *phase, struct err *e);
void hint_topic_done(struct topic *t);
/* A missing or broken memory is an empty one: it is worth no more. */
json_t *hint_memory_read(const struct workspace *w);
[[nodiscard]] int hint_memory_write(const struct workspace *w, const json_t *doc, struct err *e);
[[nodiscard]] int hint_memory_check(const struct workspace *w, const json_t *memory, struct err *e);
/* Notes in the lab's memory that the learner has asked for this, such as a step of the lesson. */
[[nodiscard]] int hint_memory_note(const struct workspace *w, const struct lab *, const char *key, struct err *e);
const struct hints *hint_next_section(const json_t *memory, const struct topic *t);
/* Returns the level that was asked for, or the one after the last that was seen, and notes it as seen. */
int hint_take_level(json_t *memory, const struct topic *t, const struct hints *h, int64_t asked);
/* True the first time that it is asked about this slip or these causes, which then count as seen. */
bool hint_take_advice(json_t *memory, const struct topic *t);
/* Appends the next of these causes in the workspace's words, and goes on behind it. False at the end. */
bool hint_next_cause(const char **causes, struct buf *);
bool hint_has_unseen(const json_t *memory, const struct topic *t, const struct hints *h);
const struct hints *hint_other_section(const struct topic *t, const struct hints *h);
/* A field of the latest run file of "LAB" or "LAB/TEST", if that run failed. Owned; or NULL. */
char *failed_run_field(const struct workspace *w, const char *name, const char *key);

/* Appends the test's hints as Markdown: the next one, which then counts as seen, above those seen before.
 * An error if the test is NULL or has no hints. */
[[nodiscard]]
int hint_reveal(const struct workspace *, const struct lab *, const struct test *, struct buf *, struct err *);
/* Adds a hint's Markdown, in the workspace's language and words. */
void hint_add_text(struct buf *, const struct topic *, struct slice hint);

#endif

/* node_copy.h - a temporary copy of a workspace, in which a lab's node is changed, built and run. */
#ifndef DLAB_NODE_COPY_H
#define DLAB_NODE_COPY_H

#include "base/locked_folder.h"
#include "runner/jobs.h"
#include "quiz.h"

/* With `follows_links`, a copy links to the packages in this folder of the workspace. The sandbox must mount it. */
#define PACKAGES_FOLDER "node_modules"

struct node_copy {
	const struct quiz_request *request; /* borrowed */
	struct locked_folder folder;
	char *cwd;             /* owned; the copy's root, inside that folder */
	char **argv;           /* owned; NULL until it is built */
	struct worker *worker; /* owned; keeps the fast starts of this build; or NULL */
};

/* Does not build it. Call node_copy_close in any case. */
[[nodiscard]] int node_copy_open(struct node_copy *, const struct quiz_request *, struct err *);
[[nodiscard]] int node_copy_write(struct node_copy *, const char *file, struct slice text, struct err *);
/* Writes the file as `original`, but with this text in one line, counted from 1. */
[[nodiscard]]
int node_copy_write_line(struct node_copy *, const char *file, const char *original, int line, const char *text,
	struct err *);
/* 0; 1 and an error if the code does not build; -1 and an error. */
[[nodiscard]] int node_copy_build(struct node_copy *, struct err *);
/* Opens and builds a copy with the question's change, or with none if that is NULL. Returns as node_copy_build. */
[[nodiscard]]
int node_copy_of_question(struct node_copy *, const struct quiz_request *, const struct question *, struct err *);
/* Runs the job on sim, with this node. -1 and an error if the environment fails. */
[[nodiscard]] int node_copy_run(struct node_copy *, struct job *, struct err *);
/* Ends the processes that the runs have kept. Only one copy at a time may keep any. */
void node_copy_rest(struct node_copy *);
void node_copy_close(struct node_copy *);

#endif

/* node_code.h - the code of a live run's nodes: where it is, whether it has changed since they started, and its build.
 *
 * For a workspace's own command, the code is every source file of the workspace, since labs import each other. For an
 * exercise, it is the source files in its folder. For any other command, it is the files that the command names, and
 * the source files beside its scripts. */
#ifndef DLAB_NODE_CODE_H
#define DLAB_NODE_CODE_H

#include <sys/types.h>

#include "base/file_list.h"
#include "base/workspace.h"

struct node_code {
	struct arena arena;       /* owns the strings */
	struct workspace w;
	struct changes *changes;  /* owned; of the workspace; NULL if the code is in `named` */
	struct file_list named;
	const char *lab;          /* whose command in the workspace the nodes run; or NULL */
	const char *file;         /* the main source file; NULL if it is unknown */
	uint64_t digest;
	int64_t next_look_ns;
	pid_t build;              /* 0: none is running */
	int build_output;
};

/* Call it before the node is built, so that a save during the build is noticed. */
void node_code_open(struct node_code *);
void node_code_set_command(struct node_code *, struct slice lab, char *const *argv, const char *cwd);
void node_code_close(struct node_code *);
/* Whether the command runs a learner's copy of an exercise. */
bool is_exercise_copy(char *const *argv);
/* True once for each change. Without `thorough` it is cheap enough for every frame, but may be a second late. */
bool node_code_poll(struct node_code *, bool thorough);

/* Runs the lab's build command in the background, if there is one. */
[[nodiscard]] int node_code_start_build(struct node_code *, struct err *);
/* Never waits. After a failure, it appends the build's output. */
enum node_build { NODE_BUILDING, NODE_BUILT, NODE_BUILD_FAILED } node_code_poll_build(struct node_code *, struct buf *);

#endif

/* stranger.h - nodes as users who are nobody here: what stands in for a box (box.h) where none can be made, as in most
 * containers. Only root can do that.
 *
 * Each node is a user of its own, who may write to its data folder, read the folder where it starts, and reach none of
 * our processes. It is less than a box: it sees the machine and has its network, and the nodes of a cluster could speak
 * to each other behind dlab's back. */
#ifndef DLAB_STRANGER_H
#define DLAB_STRANGER_H

#include <sys/types.h>

#include "base/base.h"
#include "base/user_ids.h"

/* 0 when nodes that start in `folder` can be strangers; else -1, and an error that says what to do. */
int stranger_check(const char *folder, struct err *);
/* A command as that user, in the group of the folder where it starts; owned (command_free). */
char **stranger_command(uid_t, const char *folder, char *const *argv);
/* The ids that such a command has. */
struct user_ids stranger_ids(uid_t, const char *folder);
/* Who node `node` of a run of this process is. */
uid_t stranger_node(int node);

/* Gives a tree to a user of its own, and closes it to all but that one's group. */
int stranger_give(const char *tree, struct err *);
/* A run_command (workspace.h): as the owner of `folder`, of whom nothing is left. */
int stranger_build(const void *none, const char *folder, char *const *argv, struct err *);

#endif

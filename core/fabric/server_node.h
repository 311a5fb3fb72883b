/* server_node.h - a node that hosts unmodified servers and their client (stages/manual/real-servers.md).
 *
 * Its process is SERVER_NODE, which speaks JSON lines to dlab like any node. Unlike other nodes, it also has an IP
 * address on the faulty network. Its command describes it fully, so a run file can repeat it without the lab:
 *
 *   python3 SERVER_NODE [--needs PROGRAM=PACKAGE]... [--server COMMAND]... --client FILE
 *       [--start-timeout MS] [--run-timeout MS] [--exercise FOLDER] [--listen PORT]
 *       [--node NAME [--server COMMAND]... [--listen PORT]]...
 *
 * The options after a --node are only for that node. */
#ifndef DLAB_SERVER_NODE_H
#define DLAB_SERVER_NODE_H

#include "base/arena.h"

#define SERVER_NODE "/core/sdk/server/server_node.py" /* below dlab's home */
/* The rule of a result without a verdict whose run file is kept for its logs. */
#define SERVER_NODE_RULE "the servers start, and their client does not crash"

enum {
	SERVER_NODE_CRASHED = 70,    /* its exit status if a server fails after the node's first start */
	SERVED_START_S = 30,         /* for a socket server that is served without a lab */
	SERVER_NODE_PORT = 7001,     /* in DLAB_LISTEN */
};

/* `argv` may be NULL. */
bool is_server_node(char *const *argv);
/* Fails, and names the Debian package, if this machine lacks a program that the node needs. */
[[nodiscard]] int server_node_check_installed(char *const *argv, struct err *);
/* Appends each package that the node needs, after a space. */
void server_node_print_packages(struct buf *, char *const *argv);
/* How long to wait for init_ok. SERVER_NODE gives up earlier, and says why. */
int64_t server_node_init_limit_ns(char *const *argv);
/* The real time that one run may take; 0 if the lab sets none, or if this is another kind of node. */
int64_t server_node_run_limit_ns(char *const *argv);
/* The port on which the node's servers accept clients; 0 if the lab does not say, or for another kind of node. */
int server_node_listen_port(char *const *argv, int node);
/* "web,db", in the arena; NULL if the nodes are numbered, or for another kind of node. */
const char *server_node_names(struct arena *, char *const *argv);
/* The folder with an exercise's code, which is absolute unless it is the lab's own. NULL for any other command. */
char *server_node_exercise(char *const *argv);
/* Replaces that folder in a command that has one, and owns its words. */
void server_node_set_exercise(char **argv, const char *folder);
/* Sets the error of a run that has no verdict. `log` holds the node's last lines, or is NULL. */
void server_node_explain_exit(struct err *, const char *node, const char *how, const char *log);

#endif

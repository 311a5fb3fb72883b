/* box_keeper.h - the process that lives in a box's namespaces and starts its lives, one after the other; and the one
 * that ends what they leave.
 *
 * An order is a struct order, with the descriptors of the new process, and texts, each ended by NUL: the data
 * folder's name, argv, env. An answer is a struct answer, with the credentials of the process that it tells of. One
 * comes unasked from each of both, when the box is ready.
 *
 * All lives have one PID namespace. Its first process does nothing but to sweep it: for each byte that it is sent it
 * ends all others, and answers with true when none is left and the next will have the same number as the last one. */
#ifndef DLAB_BOX_KEEPER_H
#define DLAB_BOX_KEEPER_H

#include <sys/types.h>

#include "box.h"

enum order_kind {
	ORDER_LIFE,
	/* Only checks that the box holds no traces, and mounts the data folder. A fork server then starts the node. */
	ORDER_PREPARE,
	/* Starts a fork server (snapshot_server.h). It has the rights and the files of a node, but is in the keeper's PID
	 * namespace, where no node can see or signal it. Its children are in the namespace of the nodes. */
	ORDER_SERVER,
	/* As ORDER_PREPARE, for a host that is still running. Only /tmp must be unchanged: other traces could tell the host
	 * no more than its own memory. */
	ORDER_RESUME,
};

enum { ORDER_FDS_MAX = 4 };

struct order {
	enum order_kind kind;
	uint32_t bytes, argc, envc, fds;
	bool keeps_time;
};

struct answer {
	pid_t pid;         /* a child of the harness: the new process, or who answers. 0 or less: there is none */
	pid_t first;       /* number 1 of the keeper's PID namespace, in the first answer only */
	int error;         /* an errno; 0: all went well */
	char failed[32];   /* what could not be made; "": the program did not start */
};

/* In a fork of the harness, which ends soon; `harness` is the pidfd of that one. Orders come by `door`, what is sent to
 * the first process of the lives by `sweep`. The keeper ends when the harness does, or when the box holds traces and
 * another life is asked for. */
_Noreturn void keeper_main(const struct box *, int door, int sweep, int harness);

#endif

/* checkpoint_protocol.h - what the library checkpoint.c and dlab's node_pool.c agree on.
 *
 * 1. dlab sends CHECKPOINT_SIGNAL. The process restores its checkpoint and writes a struct checkpoint_ready to
 *    stdout, or exits if it cannot.
 * 2. dlab writes a request to stdin, and the program starts again. The request is a uint32_t with the length of the
 *    node's own environment variables, and then those, each ending with a NUL. */
#ifndef DLAB_CHECKPOINT_PROTOCOL_H
#define DLAB_CHECKPOINT_PROTOCOL_H

#include <stdint.h>

/* glibc reserves this signal for pthread_cancel, so no program blocks or handles it by accident. */
enum { CHECKPOINT_SIGNAL = 32 };

/* Names the library for a Python node, which loads it and reads its requests itself (fork_server.py). A compiled
 * program gets the library from LD_PRELOAD, the last entry of its environment. */
#define CHECKPOINT_VARIABLE "DLAB_CHECKPOINT"
#define CHECKPOINT_FIRST_OWN_VARIABLE "DLAB_NODE="
#define CHECKPOINT_NO_PRELOAD "LD_PRELOAD="
#define CHECKPOINT_MAGIC UINT64_C(0x0a7473657270616e)

struct checkpoint_ready {
	uint64_t magic;
	uint64_t bytes; /* the size of the checkpoint */
};

#endif

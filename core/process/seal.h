/* seal.h - a node cannot reach into the harness: no /proc/PID/mem, no ptrace, no descriptor of it.
 *
 * Nodes run as the same user. Without this, one of them could write down in our memory that it was right.
 *
 * Whoever debugs us has the rights that we take from nodes: who starts dlab in gdb, strace or valgrind finds it open
 * (it is traced already, before there is a node), and root may attach at any time. A core is not written. */
#ifndef DLAB_SEAL_H
#define DLAB_SEAL_H

/* Call it before anything is started. It holds for forks of this process, and not for the programs that it starts. */
void process_seal(void);

#endif

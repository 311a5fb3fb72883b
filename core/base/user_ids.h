/* user_ids.h - how root traces a process of another user without CAP_SYS_PTRACE, which containers withhold.
 *
 * The kernel then compares the two processes' ids ("Ptrace access mode checking" in ptrace(2)): the file system ids for
 * files in /proc, and the real ids for attaching. So the calling thread takes the other user's ids for a moment. */
#ifndef DLAB_USER_IDS_H
#define DLAB_USER_IDS_H

#include <sys/types.h>

/* With uid 0, the functions below change no id. */
struct user_ids {
	uid_t uid;
	gid_t gid;
};

/* Between these calls, the thread has only that user's access to files. They keep errno. */
void user_files_begin(struct user_ids);
void user_files_end(struct user_ids);
/* PTRACE_SEIZE of one of the user's threads. During the call, the user may be able to signal this process. */
long user_seize(struct user_ids, pid_t thread, long options);
/* Drops root permanently, in a child that is about to call exec. -1: errno says why not. */
int user_become(struct user_ids, unsigned processes_max);

#endif

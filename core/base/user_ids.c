#include "user_ids.h"

#include <errno.h>
#include <grp.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The change clears the parent-death signal (prctl(2)). */
static void set_file_ids(uid_t uid, gid_t gid)
{
	int saved = errno, death_signal = 0;
	prctl(PR_GET_PDEATHSIG, &death_signal);
	setfsgid(gid);
	setfsuid(uid);
	prctl(PR_SET_PDEATHSIG, death_signal);
	errno = saved;
}

void user_files_begin(struct user_ids user)
{
	if (user.uid)
		set_file_ids(user.uid, user.gid);
}

void user_files_end(struct user_ids user)
{
	if (user.uid)
		set_file_ids(geteuid(), getegid());
}

/* The C library's functions would change every thread. */
static void set_real_ids(uid_t uid, gid_t gid)
{
	syscall(SYS_setresgid, gid, -1, -1);
	syscall(SYS_setresuid, uid, -1, -1);
}

long user_seize(struct user_ids user, pid_t thread, long options)
{
	long rc = ptrace(PTRACE_SEIZE, thread, NULL, options);
	if (rc == 0 || errno != EPERM || !user.uid)
		return rc;
	const struct user_ids own = { getuid(), getgid() };
	set_real_ids(user.uid, user.gid);
	rc = ptrace(PTRACE_SEIZE, thread, NULL, options);
	set_real_ids(own.uid, own.gid);
	return rc;
}

int user_become(struct user_ids user, unsigned processes_max)
{
	if (!user.uid)
		return 0;
	if (setrlimit(RLIMIT_NPROC, &(struct rlimit){ processes_max, processes_max }) != 0 || setgroups(0, NULL) != 0)
		return -1;
	return setgid(user.gid) == 0 ? setuid(user.uid) : -1;
}

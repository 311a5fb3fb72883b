#include "stranger.h"

#include <errno.h>
#include <fts.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/subprocess.h"
#include "base/workspace.h"
#include "trace/lanes.h"
#include "hoard.h"

enum {
	FIRST_USER = 1 << 24,    /* above those that systems give to people and services */
	TREE_USER = NODES_MAX,   /* each process has a user for each node, and one for a tree */
	TRIES = 1000             /* to kill all processes of a user, who has at most NODE_THREADS */
};

static uid_t user_of(int which)
{
	return FIRST_USER + (uid_t)getpid() * (NODES_MAX + 1) + (uid_t)which;
}

uid_t stranger_node(int node)
{
	return user_of(node);
}

int stranger_check(const char *folder, struct err *e)
{
	if (geteuid() != 0)
		return err_set(e, "only root can run nodes as other users");
	char *path = realpath(folder, NULL);
	struct stat st;
	int rc = path ? 0 : err_errno(e, "cannot find %s", folder);
	for (char *end = path ? path + strlen(path) : path; end != path && rc == 0; end = strrchr(path, '/')) {
		*end = '\0';
		if (stat(path, &st) == 0 && !(st.st_mode & (st.st_gid >= FIRST_USER ? S_IXGRP : S_IXOTH))) {
			char *word = command_quote(path);
			rc = err_set(e, "nodes run as other users, who cannot enter %s: run `chmod o+x %s`, or use another folder",
				path, word);
			free(word);
		}
	}
	free(path);
	return rc;
}

struct user_ids stranger_ids(uid_t user, const char *folder)
{
	struct stat st;
	return (struct user_ids){ user, stat(folder, &st) == 0 && st.st_gid != 0 ? st.st_gid : user };
}

char **stranger_command(uid_t user, const char *folder, char *const *argv)
{
	gid_t group = stranger_ids(user, folder).gid;
	size_t n = 0;
	while (argv[n])
		n++;
	char *const own[] = { xstrdup("prlimit"), xasprintf("--nproc=%d", NODE_THREADS), xstrdup("setpriv"),
		xasprintf("--reuid=%u", user), xasprintf("--regid=%u", group), xstrdup("--clear-groups"), xstrdup("--no-new-privs") };
	char **words = xcalloc(ARRAY_LEN(own) + n + 1, sizeof *words);
	memcpy(words, own, sizeof own);
	for (size_t i = 0; i < n; i++)
		words[ARRAY_LEN(own) + i] = xstrdup(argv[i]);
	return words;
}

/* --- a tree, and what is built in it --- */

int stranger_give(const char *tree, struct err *e)
{
	uid_t user = user_of(TREE_USER);
	char *path = xstrdup(tree), *paths[] = { path, NULL };
	FTS *all = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	int rc = all ? chmod(tree, 0750) : -1;
	for (const FTSENT *x; rc == 0 && (x = fts_read(all));)
		rc = x->fts_info == FTS_DP ? 0 : lchown(x->fts_accpath, user, user);
	if (rc != 0)
		err_errno(e, "cannot change the owner of %s", tree);
	if (all)
		fts_close(all);
	free(path);
	return rc;
}

static void end_all_of(uid_t user)
{
	pid_t pid = fork();
	if (pid == 0) {
		if (setresuid(user, user, user) == 0)
			for (int i = 0; i < TRIES && kill(-1, SIGKILL) == 0; i++)
				sched_yield();
		_exit(0);
	}
	if (pid > 0)
		subprocess_wait(pid);
}

int stranger_build(const void *none, const char *folder, char *const *argv, struct err *e)
{
	struct stat st;
	if (stat(folder, &st) != 0 || st.st_uid < FIRST_USER)
		return err_set(e, "cannot build in %s: it is not owned by a temporary build user", folder);
	char **words = stranger_command(st.st_uid, folder, argv);
	int status = command_run(none, folder, words, e);
	command_free(words);
	end_all_of(st.st_uid);
	return status;
}

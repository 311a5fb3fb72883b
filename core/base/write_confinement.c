#include "write_confinement.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "files.h"
#include "scratch.h"

#define FOLDER_VARIABLE "DLAB_WRITABLE_FOLDER"

/* From linux/landlock.h, which older systems lack. The system calls have the same numbers on all processors. */
enum { CALL_CREATE_RULESET = 444, CALL_ADD_RULE, CALL_RESTRICT_SELF };
enum { ASK_FOR_VERSION = 1, VERSION_WITH_TRUNCATE = 3, RULE_PATH_BENEATH = 1 };
enum {
	WRITE_FILES = 1 << 1 | 1 << 14, /* WRITE_FILE and TRUNCATE */
	CHANGE_FOLDERS = 0x3ff0,        /* REMOVE_*, MAKE_* and REFER */
};

struct __attribute__((packed)) path_rule {
	uint64_t allowed;
	int32_t fd;
};

bool confinement_is_available(void)
{
	return syscall(CALL_CREATE_RULESET, NULL, 0, ASK_FOR_VERSION) >= VERSION_WITH_TRUNCATE;
}

int confinement_begin(struct locked_folder *f, struct err *e)
{
	if (locked_folder_open(f, scratch_folder_for_programs(), e) != 0)
		return -1;
	locked_folder_remove_on_exit(f);
	return setenv(FOLDER_VARIABLE, f->path, 1);
}

void confinement_end(struct locked_folder *f)
{
	unsetenv(FOLDER_VARIABLE);
	locked_folder_close(f);
}

const char *confinement_folder(void)
{
	return getenv(FOLDER_VARIABLE);
}

/* A path that cannot be opened simply stays unwritable. */
static void allow(int ruleset, const char *path, uint64_t access)
{
	struct path_rule rule = { access, path ? open(path, O_PATH | O_CLOEXEC) : -1 };
	syscall(CALL_ADD_RULE, ruleset, RULE_PATH_BENEATH, &rule, 0);
	close(rule.fd);
}

int confinement_enter(const char *extra_folder, struct err *e)
{
	static struct locked_folder scratch; /* lasts as long as the process */
	const uint64_t all = WRITE_FILES | CHANGE_FOLDERS;
	const char *folder = confinement_folder();
	if (!folder || scratch.path)
		return 0;
	if (locked_folder_open(&scratch, scratch_folder(), e) != 0)
		return -1;
	locked_folder_remove_on_exit(&scratch);
	int ruleset = (int)syscall(CALL_CREATE_RULESET, &all, sizeof all, 0);
	allow(ruleset, folder, all);
	allow(ruleset, scratch.path, all);
	allow(ruleset, extra_folder, all);
	allow(ruleset, "/dev/null", WRITE_FILES);
	allow(ruleset, "/proc", WRITE_FILES); /* dlab writes to the memory of its nodes */
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || syscall(CALL_RESTRICT_SELF, ruleset, 0) != 0) {
		err_errno(e, "cannot confine the changed node with Landlock");
		locked_folder_close(&scratch);
	}
	close(ruleset);
	if (!scratch.path)
		return -1;
	scratch_choose_folder(scratch.path);
	char *temporary = xasprintf("%s/tmp", folder);
	setenv("TMPDIR", temporary, 1);
	setenv("XDG_CACHE_HOME", temporary, 1);
	setenv("GOCACHE", temporary, 1);
	int rc = folder_make(temporary, e);
	free(temporary);
	return rc;
}

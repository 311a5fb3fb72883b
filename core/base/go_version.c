#include "go_version.h"

#include <stdlib.h>

#include "files.h"
#include "subprocess.h"

enum { OLDEST_SUPPORTED = 19, MODULE_BYTES_MAX = 1 << 20 };

static int number_after(const char *text, const char *prefix)
{
	const char *at = strstr(text, prefix);
	return at ? (int)strtol(at + strlen(prefix), NULL, 10) : 0;
}

int go_version_in(const char *output)
{
	return number_after(output, " go1.");
}

int go_version_installed(void)
{
	char line[128];
	/* Outside the module, which could select a toolchain. */
	shell_first_line("cd / && go version 2>/dev/null", line, sizeof line);
	return go_version_in(line);
}

int go_version_of_module(const char *folder)
{
	char *path = xasprintf("%s/go.mod", folder);
	struct buf text = BUF_EMPTY;
	bool found = file_read(path, MODULE_BYTES_MAX, &text, &(struct err){ "" }) == 0;
	int version = found ? number_after(buf_cstr(&text), "\ngo 1.") : 0;
	buf_done(&text);
	free(path);
	return version;
}

/* It names no version beyond GO_LOOP_VARIABLES. Since 1.21, Go refuses a module that is newer than itself, and the
 * grading machine often has an older Go than the learner. */
char *go_module_text(void)
{
	int version = go_version_installed();
	if (!version || version > GO_LOOP_VARIABLES)
		version = GO_LOOP_VARIABLES;
	return xasprintf("module dlab\n\ngo 1.%d\n", version < OLDEST_SUPPORTED ? OLDEST_SUPPORTED : version);
}

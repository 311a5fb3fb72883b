#include "server_node.h"

#include <glob.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/install_advice.h"

#define SERVER_FOLDERS "/usr/local/sbin:/usr/sbin:/sbin" /* SERVER_NODE adds them to PATH too */

enum { LOG_SHOWN_BYTES = 800, START_MS = 30000 /* as in SERVER_NODE */, START_GRACE_MS = 10000, ALL = -1 };

bool is_server_node(char *const *argv)
{
	size_t n = argv && argv[0] && argv[1] ? strlen(argv[1]) : 0;
	return n >= strlen(SERVER_NODE) && strcmp(argv[1] + n - strlen(SERVER_NODE), SERVER_NODE) == 0;
}

/* NULL unless `option` is a --needs. */
static const char *package_of(char *const *option)
{
	const char *equals = option[0] && option[1] && strcmp(option[0], "--needs") == 0 ? strrchr(option[1], '=') : NULL;
	return equals ? equals + 1 : NULL;
}

static bool matches_a_file(const char *pattern)
{
	glob_t found;
	bool any = glob(pattern, GLOB_NOSORT, NULL, &found) == 0;
	globfree(&found);
	return any;
}

static bool is_installed(const char *program)
{
	if (*program == '/')
		return access(program, F_OK) == 0 || matches_a_file(program);
	const char *path = getenv("PATH");
	char *folders = xasprintf("%s:" SERVER_FOLDERS, path ? path : ""), *rest = folders;
	bool found = false;
	for (const char *folder; !found && (folder = strsep(&rest, ":"));) {
		char *file = xasprintf("%s/%s", folder, program);
		found = access(file, X_OK) == 0;
		free(file);
	}
	free(folders);
	return found;
}

/* Names the first missing program, and the packages of all, so that one command installs them. */
int server_node_check_installed(char *const *argv, struct err *e)
{
	struct buf packages = BUF_EMPTY;
	char *first = NULL;
	const char *package;
	for (char *const *option = argv + 2; (package = package_of(option)); option += 2) {
		char *program = xasprintf("%.*s", (int)(package - 1 - option[1]), option[1]);
		if (!is_installed(program)) {
			first = first ? first : xstrdup(program);
			buf_printf(&packages, "%s%s", packages.n ? " " : "", package);
		}
		free(program);
	}
	int rc = first ? err_set(e, "%s is not installed (%s)", first, advice_for_packages(buf_cstr(&packages))) : 0;
	free(first);
	buf_done(&packages);
	return rc;
}

void server_node_print_packages(struct buf *b, char *const *argv)
{
	const char *package;
	for (char *const *option = argv + 2; (package = package_of(option)); option += 2)
		buf_printf(b, " %s", package);
}

/* From the common options, or else from those of the node. */
static int64_t option_number(char *const *argv, int node, const char *name, int64_t otherwise)
{
	int64_t n;
	int owner = ALL;
	for (char *const *option = argv + 2; option[0] && option[1]; option += 2) {
		owner += strcmp(option[0], "--node") == 0;
		bool applies = (owner == ALL || owner == node) && strcmp(option[0], name) == 0;
		if (applies && slice_int(slice_of(option[1]), &n) && n > 0 && n <= INT32_MAX)
			return n;
	}
	return otherwise;
}

int64_t server_node_init_limit_ns(char *const *argv)
{
	return (option_number(argv, ALL, "--start-timeout", START_MS) + START_GRACE_MS) * NS_PER_MS;
}

int64_t server_node_run_limit_ns(char *const *argv)
{
	return is_server_node(argv) ? option_number(argv, ALL, "--run-timeout", 0) * NS_PER_MS : 0;
}

int server_node_listen_port(char *const *argv, int node)
{
	return is_server_node(argv) ? (int)option_number(argv, node, "--listen", 0) : 0;
}

const char *server_node_names(struct arena *a, char *const *argv)
{
	const char *names = NULL;
	for (int i = 2; is_server_node(argv) && argv[i] && argv[i + 1]; i += 2)
		if (strcmp(argv[i], "--node") == 0)
			names = names ? arena_printf(a, "%s,%s", names, argv[i + 1]) : argv[i + 1];
	return names;
}

/* The index of the folder, or 0. */
static int find_exercise(char *const *argv)
{
	for (int i = 2; is_server_node(argv) && argv[i] && argv[i + 1]; i += 2)
		if (strcmp(argv[i], "--exercise") == 0)
			return i + 1;
	return 0;
}

char *server_node_exercise(char *const *argv)
{
	int at = find_exercise(argv);
	return at ? argv[at] : NULL;
}

void server_node_set_exercise(char **argv, const char *folder)
{
	int at = find_exercise(argv);
	assert(at > 0 && *folder == '/');
	free(argv[at]);
	argv[at] = xstrdup(folder);
}

void server_node_explain_exit(struct err *e, const char *node, const char *how, const char *log)
{
	const char *tail = log ? log : "(empty)\n";
	for (const char *end; strlen(tail) > LOG_SHOWN_BYTES && (end = strchr(tail, '\n')) && end[1];)
		tail = end + 1;
	err_set(e, "this run has no verdict, because %s %s. The end of its log:\n%.*s", node, how, (int)strlen(tail) - 1,
		tail);
}

#include "sdk_version.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "files.h"
#include "language_table.h"
#include "workspace.h"

enum { PROGRAM_MAX = 16 << 20 };

static char *join(const char *folder, const char *name)
{
	return name[0] == '/' ? xstrdup(name) : xasprintf("%s/%s", folder, name);
}

/* Reading a FIFO in a submission would block. */
static bool is_regular(const char *path)
{
	struct stat st;
	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_size <= PROGRAM_MAX;
}

/* Empty if the file cannot be read. */
static struct buf read_code(const char *folder, const char *name)
{
	struct buf code = BUF_EMPTY;
	struct err ignored;
	char *path = join(folder, name);
	if (!is_regular(path) || file_read(path, PROGRAM_MAX, &code, &ignored) != 0)
		code.n = 0;
	buf_cstr(&code);
	free(path);
	return code;
}

static const char *find(const struct buf *code, const char *text)
{
	return memmem(code->s, code->n, text, strlen(text));
}

/* 0 if the code gives no sign of either protocol. */
static int protocol_of(const struct buf *code)
{
	if (find(code, "DLAB_LOCKSTEP"))
		return 2;
	if (find(code, "\"lockstep\"") || find(code, "'lockstep'"))
		return 1;
	return find(code, "lockstep") && find(code, "data_dir") && find(code, "at_ms") ? 1 : 0;
}

/* SDK versions 1 and 2 have no marker. Each speaks the protocol with the same number. */
static int version_of(const char *folder, const struct language *l)
{
	if (!l->sdk_marker)
		return 0;
	struct buf code = read_code(folder, l->sdk[0].to);
	const char *marker = find(&code, l->sdk_marker);
	long version = marker ? strtol(marker + strlen(l->sdk_marker), NULL, 10) : 0;
	if (version <= 0 || version > INT_MAX)
		version = l->sdk_predates_marker ? protocol_of(&code) : 0;
	buf_done(&code);
	return (int)version;
}

int sdk_version_in(const char *folder)
{
	int oldest = 0;
	for (size_t i = 0; language_at(i); i++) {
		int version = version_of(folder, language_at(i));
		if (version && (!oldest || version < oldest))
			oldest = version;
	}
	return oldest;
}

bool sdk_has_faulty_lists(const char *folder)
{
	struct buf text = BUF_EMPTY;
	char *path = xasprintf("%s/dlab_containers.h", folder);
	bool is_faulty = file_read(path, 1 << 20, &text, &(struct err){ "" }) == 0 &&
		strstr(buf_cstr(&text), "(list)->item[(list)->n] = (__VA_ARGS__)");
	free(path);
	buf_done(&text);
	return is_faulty;
}

int sdk_check(const char *folder, struct err *e)
{
	for (size_t i = 0; language_at(i); i++) {
		int version = version_of(folder, language_at(i));
		if (version > SDK_CURRENT)
			return err_set(e, "%s comes from a newer dlab (SDK version %d; this dlab supports up to %d). Upgrade dlab",
				language_at(i)->sdk[0].to, version, SDK_CURRENT);
	}
	return 0;
}

static int declared_protocol(const char *cwd)
{
	struct err ignored;
	char *path = join(cwd, "dlab.json");
	json_t *doc = is_regular(path) ? workspace_read(path, &ignored) : NULL;
	int protocol = (int)json_get_int(doc, "protocol", 0);
	json_decref(doc);
	free(path);
	return protocol;
}

/* Starters look for the SDK in their own folder and in its parent. */
static bool has_first_sdk_nearby(const char *cwd, const char *file)
{
	char *folder = join(cwd, file);
	*strrchr(folder, '/') = '\0';
	char *parent = join(folder, "..");
	bool found = sdk_version_in(folder) == 1 || sdk_version_in(parent) == 1;
	free(parent);
	free(folder);
	return found;
}

/* Of one word of the command, which may name a script or a binary. 0 if it does not settle the question. */
static int protocol_of_word(const char *cwd, const char *word, bool whole_command)
{
	struct buf code = read_code(cwd, word);
	int protocol = protocol_of(&code);
	if (!protocol && whole_command && strncmp(code.s, "\177ELF", 4) == 0 && !find(&code, "dlab"))
		protocol = PROTOCOL_CURRENT; /* a plain Maelstrom node, even in an old workspace */
	if (!protocol && code.n && has_first_sdk_nearby(cwd, word))
		protocol = 1;
	buf_done(&code);
	return protocol;
}

static int detect(const char *cwd, char *const *argv)
{
	int protocol = declared_protocol(cwd);
	bool interpreted = argv[1] && (strncmp(argv[0], "/usr/", 5) == 0 || strstr(argv[0], "/bin/python"));
	for (size_t i = interpreted ? 1 : 0; argv[i] && !protocol; i++)
		protocol = protocol_of_word(cwd, argv[i], !argv[1]);
	if (protocol)
		return protocol;
	return sdk_version_in(cwd) == 1 ? 1 : PROTOCOL_CURRENT;
}

/* A compiled SDK has the name of its timer. */
bool node_uses_sdk(const char *cwd, char *const *argv)
{
	bool uses = sdk_version_in(cwd) > 0;
	for (size_t i = 0; argv[i] && !uses; i++) {
		struct buf code = read_code(cwd, argv[i]);
		uses = find(&code, "rpc time-out") || find(&code, "import dlab") || find(&code, "dlab.js");
		buf_done(&code);
	}
	return uses;
}

int node_protocol(const char *cwd, char *const *argv)
{
	static _Thread_local uint64_t last_key;
	static _Thread_local int last_answer;
	if (!cwd || !argv || !argv[0])
		return PROTOCOL_CURRENT;
	uint64_t key = hash_bytes(0, cwd, strlen(cwd));
	for (size_t i = 0; argv[i]; i++)
		key = hash_bytes(key, argv[i], strlen(argv[i]));
	if (!last_answer || key != last_key)
		last_answer = detect(cwd, argv);
	last_key = key;
	return last_answer;
}

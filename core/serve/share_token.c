#include "share_link.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/files.h"

#define MEMORY_VARIABLE "DLAB_SHARE_MEMORY"

enum { TOKEN_LENGTH = 12, TOKEN_FILE_BYTES = 64, KEEP_ALIVE_EVERY_S = 10, S_PER_MINUTE = 60, S_PER_HOUR = 3600 };

static const char token_alphabet[] = "abcdefghijkmnpqrstuvwxyz23456789"; /* people may have to type it */

static struct lecture {
	char token[TOKEN_LENGTH + 1];
	int64_t chosen_s; /* since the epoch */
	int port;
} own_lecture, *lecture = &own_lecture;

/* --- the file: "TOKEN CHOSEN_S". It was last modified when the token was last in use. --- */

/* The caller frees it. NULL if the token is not handed on. */
static char *token_file_path(void)
{
	const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
	if (!lecture->port)
		return NULL;
	if (state && *state == '/')
		return xasprintf("%s/dlab/share-%d", state, lecture->port);
	return home && *home == '/' ? xasprintf("%s/.local/state/dlab/share-%d", home, lecture->port) : NULL;
}

/* A time in the future means that the clock has been set back, so the age is unknown. */
static bool is_within(int64_t then_s, int limit_s)
{
	int64_t now_s = time(NULL);
	return then_s <= now_s + S_PER_MINUTE && then_s > now_s - limit_s;
}

static bool parse_token_file(const char *text)
{
	if (strspn(text, token_alphabet) != TOKEN_LENGTH || text[TOKEN_LENGTH] != ' ')
		return false;
	memcpy(lecture->token, text, TOKEN_LENGTH);
	lecture->chosen_s = strtoll(text + TOKEN_LENGTH, NULL, 10);
	return is_within(lecture->chosen_s, SHARE_AGE_HOURS * S_PER_HOUR);
}

/* A file that cannot be removed is not used, because its token could not be replaced for good. */
static bool take_over_token(const char *path)
{
	struct buf text = BUF_EMPTY;
	struct stat file;
	struct err ignored;
	bool is_valid = path && stat(path, &file) == 0 && is_within(file.st_mtime, SHARE_BREAK_MINUTES * S_PER_MINUTE) &&
		file_read(path, TOKEN_FILE_BYTES, &text, &ignored) == 0 && parse_token_file(buf_cstr(&text));
	buf_done(&text);
	return is_valid && unlink(path) == 0;
}

/* If that fails, the class only has to scan again. */
static void hand_on_token(void)
{
	struct err ignored;
	char *path = token_file_path();
	if (!path)
		return;
	char *folder = xasprintf("%.*s", (int)(strrchr(path, '/') - path), path);
	folder_make(folder, &ignored);
	unlink(path);
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
	if (fd >= 0) {
		dprintf(fd, "%s %lld\n", lecture->token, (long long)lecture->chosen_s);
		close(fd);
	}
	free(folder);
	free(path);
}

void share_token_keep_alive(void)
{
	static time_t touched_s;
	if (time(NULL) / KEEP_ALIVE_EVERY_S == touched_s / KEEP_ALIVE_EVERY_S)
		return;
	touched_s = time(NULL);
	char *path = token_file_path();
	if (path)
		utimensat(AT_FDCWD, path, NULL, 0);
	free(path);
}

/* --- the runs of a dashboard --- */

static int inherited_memory(void)
{
	const char *number = getenv(MEMORY_VARIABLE);
	return number ? (int)strtol(number, NULL, 10) : -1;
}

int share_token_share_with_children(struct err *e)
{
	if (inherited_memory() >= 0)
		close(inherited_memory());
	unsetenv(MEMORY_VARIABLE);
	int fd = memfd_create("dlab-share", 0);
	if (fd < 0)
		return err_errno(e, "cannot create memory for a token");
	char *number = xasprintf("%d", fd);
	setenv(MEMORY_VARIABLE, number, 1);
	free(number);
	return ftruncate(fd, sizeof *lecture) == 0 ? 0 : err_errno(e, "cannot create memory for a token");
}

static int map_inherited_memory(struct err *e)
{
	int fd = inherited_memory();
	if (fd < 0)
		return 0;
	void *memory = mmap(NULL, sizeof *lecture, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	if (memory == MAP_FAILED)
		return err_errno(e, "cannot read the dashboard's token");
	lecture = memory;
	close(fd);
	unsetenv(MEMORY_VARIABLE);
	return 0;
}

/* --- the token --- */

int share_token_replace(struct err *e)
{
	unsigned char bytes[TOKEN_LENGTH];
	if (getrandom(bytes, sizeof bytes, 0) != TOKEN_LENGTH)
		return err_errno(e, "cannot choose a token");
	for (int i = 0; i < TOKEN_LENGTH; i++)
		lecture->token[i] = token_alphabet[bytes[i] % strlen(token_alphabet)];
	lecture->chosen_s = time(NULL);
	hand_on_token();
	return 0;
}

int share_token_begin(int port, bool wants_new, struct err *e)
{
	if (map_inherited_memory(e) != 0)
		return -1;
	if (*lecture->token)
		return 0;
	lecture->port = port;
	char *path = token_file_path();
	bool is_taken_over = !wants_new && take_over_token(path);
	free(path);
	if (!is_taken_over)
		return share_token_replace(e);
	hand_on_token();
	return 0;
}

const char *share_token(void)
{
	return lecture->token;
}

/* The comparison takes the same time wherever the difference is. */
const char *share_strip_token(const char *path)
{
	const char *token = share_token();
	if (*path++ != '/' || strcspn(path, "/") != TOKEN_LENGTH || strlen(token) != TOKEN_LENGTH)
		return NULL;
	int difference = 0;
	for (int i = 0; i < TOKEN_LENGTH; i++)
		difference |= path[i] ^ token[i];
	return difference ? NULL : path + TOKEN_LENGTH;
}

#include "toolchain.h"

#include "base/text_match.h"

enum { DROP_MIN = 6 }; /* a shorter name less one letter is often another word */

static const struct { const char *extension, *names; } languages[] = {
	{ ".py", "argparse asyncio base64 bisect collections concurrent contextlib copy dataclasses datetime enum "
		"functools hashlib heapq hmac itertools json logging math multiprocessing operator pathlib pickle queue random "
		"select selectors signal socket sqlite3 string struct subprocess sys threading time traceback typing uuid "
		"Callable Counter OrderedDict Optional Thread ThreadPoolExecutor dataclass defaultdict deque heappop heappush "
		"namedtuple partial randint" },
	{ ".h", "assert.h ctype.h errno.h fcntl.h inttypes.h limits.h math.h pthread.h signal.h stdarg.h stdbool.h "
		"stddef.h stdint.h stdio.h stdlib.h string.h sys/socket.h time.h unistd.h "
		"algorithm iostream string unordered_map vector" },
	{ ".go", "bufio bytes context crypto/sha256 encoding/json errors fmt log math math/rand sort strconv strings sync "
		"sync/atomic time" },
	{ ".js", "assert child_process crypto events path process readline util" },
};

/* A dropped letter, or an edit that neither brings a new letter nor loses one, as a swap does. */
static bool is_misspelling(const char *wrong, const char *right)
{
	size_t n = strlen(right), length = strlen(wrong);
	if (edit_distance(wrong, right) != 1 || length > n)
		return false;
	if (length < n)
		return n >= DROP_MIN && *wrong == *right;
	return strspn(wrong, right) == n && strspn(right, wrong) == n;
}

bool misspells_standard_name(struct arena *a, const char *name, const char *extension)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++) {
		char *names = arena_printf(a, "%s", languages[i].names);
		while (names && strcmp(extension, languages[i].extension) == 0)
			if (is_misspelling(name, strsep(&names, " ")))
				return true;
	}
	return false;
}

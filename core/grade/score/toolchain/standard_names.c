#include "toolchain.h"

#include <ctype.h>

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

/* `right` has `n` letters, and need not end there. */
static bool is_misspelling(const char *wrong, const char *right, size_t n)
{
	size_t same = 0, length = strlen(wrong);
	while (same < n && wrong[same] == right[same])
		same++;
	if (length + 1 == n)
		return n >= DROP_MIN && same > 0 && memcmp(wrong + same, right + same + 1, length - same) == 0;
	return length == n && same + 2 <= n && wrong[same] == right[same + 1] && wrong[same + 1] == right[same] &&
		memcmp(wrong + same + 2, right + same + 2, n - same - 2) == 0;
}

static bool misspells_one_of(const char *name, const char *names)
{
	for (size_t n; *names; names += n + (names[n] == ' ')) {
		n = strcspn(names, " ");
		if (is_misspelling(name, names, n))
			return true;
	}
	return false;
}

bool misspells_standard_name(const char *name, const char *extension)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		if (strcmp(extension, languages[i].extension) == 0)
			return misspells_one_of(name, languages[i].names);
	return false;
}

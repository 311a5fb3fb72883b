#include "likeness.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/files.h"
#include "grade/intake/people/key_index.h"

enum {
	GRAM = 20, WINDOW = 16,    /* a copy of GRAM + WINDOW - 1 words is always found */
	FILE_BYTES = 1 << 20,
	MARKS_LEAST = 30,          /* fewer in common say nothing: small programs are alike */
	PERCENT_LEAST = 50,
	CLASS_LEAST = 6,           /* what half of a smaller class has may be a copy */
};

/* --- words --- */

/* A word that many languages share keeps its meaning; any other is just a name. */
static uint32_t meaning(struct slice word)
{
	static const char *const known[] = { "break", "case", "class", "const", "continue", "def", "else", "except", "for",
		"from", "func", "function", "go", "if", "import", "in", "lambda", "let", "not", "or", "return", "select",
		"struct", "switch", "try", "var", "while", "with", "yield" };
	for (uint32_t i = 0; i < ARRAY_LEN(known); i++)
		if (*word.s == *known[i] && slice_is(word, known[i]))
			return 256 + i;
	return 'w';
}

static size_t string_end(struct slice s, size_t at)
{
	char quote = s.s[at++];
	while (at < s.n && s.s[at] != quote && s.s[at] != '\n')
		at += s.s[at] == '\\' ? 2 : 1;
	return at < s.n ? at + 1 : s.n;
}

static size_t comment_end(struct slice s, size_t at)
{
	bool block = s.s[at] == '/' && at + 1 < s.n && s.s[at + 1] == '*';
	const char *end = block ? memmem(s.s + at, s.n - at, "*/", 2) : memchr(s.s + at, '\n', s.n - at);
	return end ? (size_t)(end - s.s) + (block ? 2 : 1) : s.n;
}

/* The next word from *at on; 0 at the end. */
static uint32_t next_word(struct slice s, size_t *at)
{
	while (*at < s.n) {
		char c = s.s[*at];
		size_t from = *at;
		if (isspace((unsigned char)c)) {
			++*at;
		} else if (c == '#' || (c == '/' && *at + 1 < s.n && (s.s[*at + 1] == '/' || s.s[*at + 1] == '*'))) {
			*at = comment_end(s, *at);
		} else if ((c == '"' || c == '\'') && *at + 2 < s.n && s.s[*at + 1] == c && s.s[*at + 2] == c) { /* a docstring */
			const char *end = memmem(s.s + from + 3, s.n - from - 3, s.s + from, 3);
			*at = end ? (size_t)(end - s.s) + 3 : from + 3;
		} else if (c == '"' || c == '\'' || c == '`') {
			*at = string_end(s, *at);
			return '"';
		} else if (is_word_char(c)) {
			while (*at < s.n && is_word_char(s.s[*at]))
				++*at;
			return isdigit((unsigned char)c) ? '0' : meaning((struct slice){ s.s + from, *at - from });
		} else {
			++*at;
			return (unsigned char)c;
		}
	}
	return 0;
}

/* --- marks --- */

/* Of each window of hashes the smallest one is a mark, the last of equals. */
static void add_window(struct buf *to, const uint32_t *hash, size_t n, size_t *last)
{
	size_t least = n - WINDOW;
	for (size_t i = least + 1; i < n; i++)
		least = hash[i] <= hash[least] ? i : least;
	if (least == *last)
		return;
	*last = least;
	buf_add(to, &hash[least], sizeof *hash);
}

static void mark_text(struct buf *to, struct slice text, bool every_gram)
{
	uint32_t gram[GRAM] = { 0 }, word;
	struct buf hashes = BUF_EMPTY;
	size_t words = 0, last = SIZE_MAX;
	for (size_t at = 0; (word = next_word(text, &at)) != 0;) {
		memmove(gram, gram + 1, sizeof gram - sizeof *gram);
		gram[GRAM - 1] = word;
		if (++words < GRAM)
			continue;
		uint32_t h = (uint32_t)hash_bytes(1, gram, sizeof gram);
		buf_add(every_gram ? to : &hashes, &h, sizeof h);
		if (hashes.n / sizeof h >= WINDOW)
			add_window(to, (const uint32_t *)(const void *)hashes.s, hashes.n / sizeof h, &last);
	}
	buf_done(&hashes);
}

static void mark_file(struct buf *to, struct buf *text)
{
	size_t n = 0;
	for (size_t i = 0; i < text->n; i++)
		if (!isspace((unsigned char)text->s[i]))
			text->s[n++] = text->s[i];
	uint32_t h = (uint32_t)hash_bytes(1, text->s, n);
	buf_add(to, &h, sizeof h);
}

/* The solution of a single part is a patch. Keeps its added lines. */
static void keep_added_lines(struct buf *patch)
{
	size_t n = 0;
	bool is_first = true, is_added = false;
	for (size_t i = 0; i < patch->n; i++) {
		char c = patch->s[i];
		if (is_first)
			is_added = c == '+';
		else if (is_added)
			patch->s[n++] = c;
		is_first = c == '\n';
	}
	patch->n = n;
}

void marks_add(struct buf *to, const char *folder, struct file_list files, enum marks_kind kind)
{
	struct arena a;
	struct buf text = BUF_EMPTY;
	arena_init(&a);
	for (size_t i = 0; i < files.n; i++) {
		const char *path = files.path[i];
		bool wanted = kind == MARKS_OWN_CODE ? path_is_own_source(path) : kind == MARKS_ALL_TEXT || path_is_source(path);
		bool is_patch = kind == MARKS_OWN_CODE && fnmatch("[1-9]-*.patch", path, 0) == 0;
		text.n = 0;
		if (!(wanted || is_patch) ||
		    file_read(path_join(&a, folder, path), FILE_BYTES, &text, &(struct err){ "" }) != 0 ||
		    memchr(text.s, '\0', text.n))
			continue;
		if (is_patch)
			keep_added_lines(&text);
		if (kind == MARKS_FILES)
			mark_file(to, &text);
		else
			mark_text(to, buf_as_slice(&text), kind == MARKS_EVERY_GRAM);
	}
	buf_done(&text);
	arena_done(&a);
}

/* A radix sort, whose time is proportional to the number of marks. */
static void sort_many(uint32_t *m, size_t n)
{
	uint32_t *sorted = xmalloc((n + 1) * sizeof *sorted);
	for (unsigned shift = 0; n && shift < 32; shift += 8) {
		size_t start[256 + 1] = { 0 };
		for (size_t i = 0; i < n; i++)
			start[(m[i] >> shift & 0xff) + 1]++;
		for (size_t digit = 1; digit < ARRAY_LEN(start); digit++)
			start[digit] += start[digit - 1];
		for (size_t i = 0; i < n; i++)
			sorted[start[m[i] >> shift & 0xff]++] = m[i];
		memcpy(m, sorted, n * sizeof *m);
	}
	free(sorted);
}

void marks_sort(struct buf *b)
{
	uint32_t *m = (uint32_t *)(void *)b->s;
	size_t n = b->n / sizeof *m, kept = 0;
	sort_many(m, n);
	for (size_t i = 0; i < n; i++)
		if (kept == 0 || m[kept - 1] != m[i])
			m[kept++] = m[i];
	b->n = kept * sizeof *m;
}

/* --- pairs --- */

static bool has(const struct marks *m, uint32_t mark)
{
	return m->n && bsearch(&mark, m->mark, m->n, sizeof mark, compare_uint32);
}

/* The marks that at least `least` submissions have. */
static struct buf held_by(const struct marks *all, size_t n, size_t least)
{
	struct buf every = BUF_EMPTY, often = BUF_EMPTY;
	for (size_t i = 0; i < n; i++)
		buf_add(&every, all[i].mark, all[i].n * sizeof *all->mark);
	uint32_t *m = (uint32_t *)(void *)every.s;
	size_t count = every.n / sizeof *m;
	sort_many(m, count);
	for (size_t i = 0; i + least <= count; i++)
		if (m[i] == m[i + least - 1] && (i == 0 || m[i] != m[i - 1]))
			buf_add(&often, &m[i], sizeof *m);
	buf_done(&every);
	return often;
}

/* Without those that do not count. */
struct buf own_marks(const struct marks *one, const struct marks *known, const struct marks *often)
{
	struct buf own = BUF_EMPTY;
	for (size_t i = 0; i < one->n; i++)
		if (!has(known, one->mark[i]) && !has(often, one->mark[i]))
			buf_add(&own, &one->mark[i], sizeof *one->mark);
	return own;
}

struct marks marks_of(const char *who, const struct buf *b)
{
	return (struct marks){ who, (const uint32_t *)(const void *)b->s, b->n / sizeof(uint32_t) };
}

size_t in_common(const struct marks *a, const struct marks *b)
{
	size_t i = 0, k = 0, n = 0;
	while (i < a->n && k < b->n) {
		n += a->mark[i] == b->mark[k];
		bool next = a->mark[i] <= b->mark[k];
		k += b->mark[k] <= a->mark[i];
		i += next;
	}
	return n;
}

bool likeness_is_high(size_t common, size_t total)
{
	return common >= MARKS_LEAST && 100 * common >= PERCENT_LEAST * total;
}

/* Counts the marks that submission i shares with each earlier one, and lists in `partners` those that share any. */
static void count_shared(const struct key_index *holders, const struct marks *m, size_t i, size_t *shared,
	struct key_index *partners)
{
	partners->n = 0;
	for (size_t j = 0; j < m->n; j++) {
		size_t first;
		if (!key_index_find(holders, m->mark[j], &first))
			continue;
		for (const struct key_entry *holder = &holders->entry[first]; holder->position < i; holder++)
			if (shared[holder->position]++ == 0)
				key_index_add(partners, 0, holder->position);
	}
	key_index_sort(partners);
}

void likeness_tell(const struct marks *all, size_t n, const struct marks *known,
	void (*tell)(void *ctx, const char *a, const char *b, int percent), void *ctx)
{
	struct buf often = n >= CLASS_LEAST ? held_by(all, n, n / 2 + 1) : BUF_EMPTY, twice = held_by(all, n, 2);
	struct buf *own = xcalloc(n + 1, sizeof *own);
	struct marks frequent = marks_of(NULL, &often), repeated = marks_of(NULL, &twice);
	struct key_index holders = { 0 }, partners = { 0 };
	size_t *shared = xcalloc(n + 1, sizeof *shared);
	for (size_t i = 0; i < n; i++) {
		own[i] = own_marks(&all[i], known, &frequent);
		struct marks m = marks_of(NULL, &own[i]);
		for (size_t j = 0; j < m.n; j++)
			if (has(&repeated, m.mark[j]))
				key_index_add(&holders, m.mark[j], i);
	}
	key_index_sort(&holders);
	for (size_t i = 0; i < n; i++) {
		struct marks a = marks_of(all[i].who, &own[i]);
		count_shared(&holders, &a, i, shared, &partners);
		for (size_t j = 0; j < partners.n; j++) {
			size_t k = partners.entry[j].position;
			struct marks b = marks_of(all[k].who, &own[k]);
			size_t common = shared[k], least = a.n < b.n ? a.n : b.n;
			if (likeness_is_high(common, least))
				tell(ctx, b.who, a.who, (int)(100 * common / least));
			shared[k] = 0;
		}
	}
	for (size_t i = 0; i < n; i++)
		buf_done(&own[i]);
	free(own);
	free(shared);
	key_index_done(&holders);
	key_index_done(&partners);
	buf_done(&often);
	buf_done(&twice);
}

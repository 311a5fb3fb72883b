#include "student_data.h"

#include <ctype.h>

#include "base/buf_take.h"
#include "base/encoding.h"
#include "base/files.h"
#include "grade/intake/people/identity.h"
#include "grade/intake/people/person_name.h"
#include "grade/intake/records.h"

enum { REDACTED_MIN = 3, DISTINCT_MIN = 6, NAME_WORDS_MAX = 8, FILE_BYTES = 1 << 30 };

/* A name does not show where its family name begins, so each word comes first once, with and without a comma. */
static void add_orders(json_t *set, const char *const *word, size_t n)
{
	struct buf b = BUF_EMPTY;
	for (size_t first = 0; first < n; first++)
		for (size_t comma = 0; comma < n; comma++) {
			b.n = 0;
			for (size_t i = 0; i < n; i++)
				buf_printf(&b, "%s%s", !i ? "" : i == comma ? ", " : " ", word[(first + i) % n]);
			keys_add(set, buf_cstr(&b));
		}
	buf_done(&b);
}

/* With `shortened`, also without the middle names. */
static void add_name(struct arena *a, json_t *set, const char *name, bool shortened)
{
	const char *comma = strchr(name, ','), *word[NAME_WORDS_MAX];
	char *given_first = comma ? arena_printf(a, "%s %.*s", comma + 1, (int)(comma - name), name) :
		arena_printf(a, "%s", name);
	char *save;
	size_t n = 0;
	for (char *w = strtok_r(given_first, " ,", &save); w && n < NAME_WORDS_MAX; w = strtok_r(NULL, " ,", &save))
		word[n++] = w;
	add_orders(set, word, n);
	if (shortened && n > 2) {
		word[1] = comma && comma > name ? arena_printf(a, "%.*s", (int)(comma - name), name) : word[n - 1];
		add_orders(set, word, 2);
	}
}

static void add_strings(struct semester *t, const struct student *s, json_t *set, bool shortened)
{
	static const char *const fields[] = { "name", "profile", "email", "number", "login", "github", "canvas_id",
		"anonymous_id", "identifier", "folder", "alias", "submission", "former_email" };
	const json_t *record;
	list_foreach(s->records, record) {
		add_name(&t->arena, set, person_get(record, "name"), shortened);
		for (size_t k = 0; k < ARRAY_LEN(fields); k++)
			keys_add(set, person_get(record, fields[k]));
	}
	for (const struct student_lab *in = s->lab; in < s->lab + t->labs_n; in++)
		for (size_t i = 0; i < in->attempts_n; i++)
			if (in->attempt[i]->members_n == 1)
				keys_add(set, in->attempt[i]->who);
}

static void fold_text(struct buf *folded, struct slice text)
{
	folded->n = 0;
	for (size_t at = 0; at < text.n;)
		at += name_fold_character(folded, (struct slice){ text.s + at, text.n - at });
}

static const char *folded_copy(struct arena *a, const char *text)
{
	struct buf folded = BUF_EMPTY;
	fold_text(&folded, slice_of(text));
	return buf_take(a, &folded).s;
}

json_t *student_traces(struct semester *t, const struct student *s)
{
	json_t *own = semester_object(t), *others = semester_object(t);
	json_t *taken = semester_object(t), *traces = semester_array(t), *value;
	const char *text;
	students_foreach(t, x)
		add_strings(t, x, x == s ? own : others, x == s);
	json_object_foreach(others, text, value)
		keys_add(taken, folded_copy(&t->arena, text));
	json_object_foreach(own, text, value) {
		size_t at = 0;
		while (json_string_length(json_array_get(traces, at)) > strlen(text))
			at++;
		if (*text && !json_get(taken, folded_copy(&t->arena, text)))
			json_array_insert_new(traces, at, json_string_nocheck(text));
	}
	return traces;
}

/* By its first byte in UTF-8. Below U+00C0 and from U+2000 on, there are punctuation marks, symbols, and scripts that
 * put no spaces between words. */
static bool is_word_character(struct slice text, size_t at)
{
	while (at && ((unsigned char)text.s[at] & 0xc0) == 0x80)
		at--;
	unsigned char lead = (unsigned char)text.s[at];
	return isalnum(lead) || (lead >= 0xc3 && lead <= 0xe1);
}

/* Both are folded. */
static bool has_word_at(struct slice text, size_t at, const char *word)
{
	size_t n = strlen(word);
	return n <= text.n - at && memcmp(text.s + at, word, n) == 0 && (!at || !is_word_character(text, at - 1)) &&
		(at + n == text.n || !is_word_character(text, at + n));
}

/* The length of the longest of the words at that position, or 0. */
static size_t longest_word_at(const struct file_list *words, struct slice text, size_t at)
{
	size_t longest = 0;
	for (size_t i = 0; i < words->n; i++)
		if (strlen(words->path[i]) > longest && has_word_at(text, at, words->path[i]))
			longest = strlen(words->path[i]);
	return longest >= REDACTED_MIN ? longest : 0;
}

const char *traces_redact(struct arena *a, const json_t *traces, const char *text)
{
	struct buf result = BUF_EMPTY, folded = BUF_EMPTY, passed = BUF_EMPTY;
	struct file_list words = { 0 };
	struct arena scratch;
	arena_init(&scratch);
	for (size_t i = 0; i < json_array_size(traces); i++)
		file_list_add(&scratch, &words, folded_copy(&scratch, list_text(traces, i)));
	fold_text(&folded, slice_of(text));
	size_t word_end = 0; /* in the folded text */
	for (struct slice rest = slice_of(text); rest.n;) {
		size_t at = passed.n, n = name_fold_character(&passed, rest);
		size_t found = at >= word_end && passed.n > at ? longest_word_at(&words, buf_as_slice(&folded), at) : 0;
		if (found) {
			buf_str(&result, "(removed)");
			word_end = at + found;
		} else if (!word_end || passed.n > word_end) {
			buf_add(&result, rest.s, n);
		}
		rest = (struct slice){ rest.s + n, rest.n - n };
	}
	text = buf_take(a, &result).s;
	buf_done(&folded);
	buf_done(&passed);
	arena_done(&scratch);
	return text;
}

/* A login such as "mark" is also a word in any page. */
static bool is_distinct(const char *trace)
{
	return strlen(trace) >= DISTINCT_MIN && (strpbrk(trace, "@ _0123456789") || (unsigned char)*trace >= 0x80);
}

/* The text is folded. */
static const char *find_trace(struct arena *a, const json_t *traces, struct slice text)
{
	const json_t *trace;
	list_foreach(traces, trace) {
		const char *word = folded_copy(a, json_string_value(trace)), *at = text.s;
		for (; is_distinct(word) && (at = memmem(at, text.n - (size_t)(at - text.s), word, strlen(word))); at++)
			if (has_word_at(text, (size_t)(at - text.s), word))
				return json_string_value(trace);
	}
	return NULL;
}

void traces_warn_of_files(const json_t *traces, const char *folder, json_t *warnings)
{
	struct arena a;
	struct buf text = BUF_EMPTY, folded = BUF_EMPTY;
	arena_init(&a);
	struct file_list files = file_list_tree(&a, folder);
	for (size_t i = 0; i < files.n; i++) {
		struct err why = { "" };
		text.n = 0;
		if (file_read(path_join(&a, folder, files.path[i]), FILE_BYTES, &text, &why) != 0)
			warning_add(warnings, "%s, so it may still mention the student", why.text);
		if (text.n && (unsigned char)text.s[0] >= 0xfe) /* UTF-16's byte order mark */
			encoding_to_utf8(&text);
		buf_printf(&text, "\n%s", files.path[i]);
		fold_text(&folded, buf_as_slice(&text));
		const char *trace = find_trace(&a, traces, (struct slice){ buf_cstr(&folded), folded.n });
		if (trace)
			warning_add(warnings, "%s in the output folder still mentions \"%s\"", files.path[i], trace);
	}
	buf_done(&text);
	buf_done(&folded);
	arena_done(&a);
}

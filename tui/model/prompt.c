#include "prompt.h"

#include "prompt_completion.h"
#include "key.h"
#include "shorten.h"

enum { CTRL_U = 21, CTRL_W = 23 };

static size_t cursor(const struct dash *d)
{
	return d->typed_n - d->editor.tail;
}

/* Replaces the bytes from `from` to the cursor, if there is room. */
static void replace(struct dash *d, size_t from, struct slice text)
{
	size_t n = from + text.n + d->editor.tail;
	if (n >= sizeof d->typed)
		return;
	memmove(d->typed + from + text.n, d->typed + cursor(d), d->editor.tail);
	memcpy(d->typed + from, text.s, text.n);
	d->typed[d->typed_n = n] = '\0';
}

static void set_line(struct dash *d, const char *text)
{
	d->editor.tail = 0;
	replace(d, 0, slice_of(text));
}

static void update_hint(struct dash *d)
{
	struct buf hint = BUF_EMPTY;
	if (d->prompt == PROMPT_COMMAND)
		completion_hint(&hint, d, d->editor.tabs ? d->editor.stem : d->typed);
	shorten_copy(d->editor.hint, sizeof d->editor.hint, slice_of(buf_cstr(&hint)));
	buf_done(&hint);
}

void prompt_open(struct dash *d, enum prompt_kind kind, const char *text)
{
	d->prompt = kind;
	d->message[0] = '\0';
	d->editor.tabs = 0;
	d->help = false;
	set_line(d, text);
	update_hint(d);
}

/* Each Tab inserts the next completion. An only one is final. */
static void complete(struct dash *d)
{
	struct line_editor *e = &d->editor;
	size_t start;
	if (e->tabs == 0)
		memcpy(e->stem, d->typed, sizeof e->stem);
	json_t *words = completions(d, e->stem, &start);
	size_t n = json_object_size(words);
	void *word = json_object_iter(words);
	for (size_t i = 0; n > 0 && i < (size_t)e->tabs % n; i++)
		word = json_object_iter_next(words, word);
	e->tail = 0;
	if (n > 0)
		replace(d, start, slice_of(json_object_iter_key(word)));
	if (n == 1 && !strchr(d->typed, '='))
		replace(d, d->typed_n, SLICE(" "));
	e->tabs = n > 1 ? e->tabs + 1 : 0;
	json_decref(words);
}

static bool is_inside_character(const struct dash *d, size_t at)
{
	return ((unsigned char)d->typed[at] & 0xc0) == 0x80;
}

static size_t previous_character(const struct dash *d)
{
	size_t at = cursor(d);
	while (at > 0 && is_inside_character(d, --at))
		;
	return at;
}

static size_t next_character(const struct dash *d)
{
	size_t at = cursor(d);
	while (at < d->typed_n && is_inside_character(d, ++at))
		;
	return at;
}

static size_t previous_word(const struct dash *d)
{
	size_t at = previous_character(d);
	while (at > 0 && !strchr(" =", d->typed[at - 1]))
		at--;
	return at;
}

static void insert(struct dash *d, int key)
{
	struct buf b = BUF_EMPTY;
	cell_print(&b, &(struct cell){ .c = key });
	replace(d, cursor(d), slice_of(buf_cstr(&b)));
	buf_done(&b);
}

void prompt_edit(struct dash *d, int key)
{
	if (key != KEYS_TAB)
		d->editor.tabs = 0;
	if (key == KEYS_DELETE || key == '\b')
		replace(d, previous_character(d), SLICE(""));
	else if (key == CTRL_W || key == CTRL_U)
		replace(d, key == CTRL_W ? previous_word(d) : 0, SLICE(""));
	else if (key == KEYS_LEFT || key == KEYS_RIGHT)
		d->editor.tail = d->typed_n - (key == KEYS_LEFT ? previous_character(d) : next_character(d));
	else if (key == KEYS_HOME || key == KEYS_END)
		d->editor.tail = key == KEYS_HOME ? d->typed_n : 0;
	else if (key == KEYS_UP && d->prompt == PROMPT_COMMAND && *d->editor.last)
		set_line(d, d->editor.last);
	else if (key == KEYS_TAB && d->prompt == PROMPT_COMMAND)
		complete(d);
	else if (key >= ' ' && key < KEYS_UP)
		insert(d, key);
	update_hint(d);
}

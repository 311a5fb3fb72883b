#include "prompt.h"

#include <stdio.h>

#include "base/shorten.h"
#include "base/text.h"
#include "screen/key.h"

#define CONTROL(letter) ((letter) & 0x1f)

static size_t cursor(const struct dash *d)
{
	return d->typed_n - d->editor.tail;
}

static void refuse(struct dash *d, const char *why)
{
	snprintf(d->editor.hint, sizeof d->editor.hint, "%s", why);
	d->editor.refused = true;
}

/* Replaces the bytes from `from` to the cursor, if there is room. */
static void replace(struct dash *d, size_t from, struct slice text)
{
	size_t n = from + text.n + d->editor.tail;
	if (n >= sizeof d->typed) {
		refuse(d, "The line would be too long");
		return;
	}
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
	if (d->editor.refused)
		return;
	if (d->prompt == PROMPT_FIND)
		buf_str(&hint, "Enter searches, Esc cancels, Up recalls");
	else if (d->prompt == PROMPT_FILTER)
		buf_str(&hint, "Enter keeps, Esc clears; try word !word node=n2 type=vote kind=drop");
	else
		completion_hint(&hint, d, d->editor.tabs ? d->editor.stem : d->typed);
	shorten_copy(d->editor.hint, sizeof d->editor.hint, slice_of(buf_cstr(&hint)));
	buf_done(&hint);
}

void prompt_open(struct dash *d, enum prompt_kind kind, const char *text)
{
	d->prompt = kind;
	d->message[0] = '\0';
	d->editor.tabs = 0;
	d->editor.refused = false;
	d->editor.recalled = d->editor.history_n;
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

/* --- history --- */

/* The nearest line of this prompt's kind in that direction; -1 or history_n if there is none. */
static int history_next(const struct dash *d, int at, int by)
{
	const struct line_editor *e = &d->editor;
	do
		at += by;
	while (at >= 0 && at < e->history_n && e->history[at].kind != (int)d->prompt);
	return at < e->history_n ? at : e->history_n;
}

const char *prompt_latest(const struct dash *d)
{
	int at = history_next(d, d->editor.history_n, -1);
	return at < 0 ? "" : d->editor.history[at].text;
}

void prompt_remember(struct dash *d, const char *line)
{
	struct line_editor *e = &d->editor;
	if (!*line || strcmp(line, prompt_latest(d)) == 0)
		return;
	if (e->history_n == HISTORY_LINES)
		memmove(e->history, e->history + 1, (size_t)--e->history_n * sizeof *e->history);
	e->history[e->history_n].kind = (int)d->prompt;
	snprintf(e->history[e->history_n++].text, PROMPT_MAX, "%s", line);
}

static void recall(struct dash *d, int by)
{
	struct line_editor *e = &d->editor;
	int at = history_next(d, e->recalled, by);
	if (at < 0 || at == e->recalled)
		return;
	if (e->recalled == e->history_n)
		memcpy(e->draft, d->typed, sizeof e->draft);
	e->recalled = at;
	set_line(d, at == e->history_n ? e->draft : e->history[at].text);
}

/* --- editing --- */

enum unit { CHARACTER, WORD, LINE };
enum edit { MOVE, ERASE, RECALL, YANK, COMPLETE };

static const struct editing_key {
	int key[2];
	enum edit edit;
	enum unit unit;
	int by;
} editing_keys[] = {
	{ { KEYS_LEFT, CONTROL('b') }, MOVE, CHARACTER, -1 },
	{ { KEYS_RIGHT, CONTROL('f') }, MOVE, CHARACTER, 1 },
	{ { KEYS_WORD_LEFT, KEYS_ALT | 'b' }, MOVE, WORD, -1 },
	{ { KEYS_WORD_RIGHT, KEYS_ALT | 'f' }, MOVE, WORD, 1 },
	{ { KEYS_HOME, CONTROL('a') }, MOVE, LINE, -1 },
	{ { KEYS_END, CONTROL('e') }, MOVE, LINE, 1 },
	{ { KEYS_BACKSPACE, CONTROL('h') }, ERASE, CHARACTER, -1 },
	{ { KEYS_DELETE, CONTROL('d') }, ERASE, CHARACTER, 1 },
	{ { CONTROL('w'), KEYS_ALT | KEYS_BACKSPACE }, ERASE, WORD, -1 },
	{ { KEYS_ALT | 'd' }, ERASE, WORD, 1 },
	{ { CONTROL('u') }, ERASE, LINE, -1 },
	{ { CONTROL('k') }, ERASE, LINE, 1 },
	{ { KEYS_UP, CONTROL('p') }, RECALL, LINE, -1 },
	{ { KEYS_DOWN, CONTROL('n') }, RECALL, LINE, 1 },
	{ { CONTROL('y') }, YANK, LINE, 0 },
	{ { KEYS_TAB }, COMPLETE, WORD, 0 },
};

static const struct editing_key *find_editing_key(int key)
{
	for (const struct editing_key *k = editing_keys; key && k < editing_keys + ARRAY_LEN(editing_keys); k++)
		if (k->key[0] == key || k->key[1] == key)
			return k;
	return NULL;
}

bool prompt_takes(const struct dash *d, int key)
{
	return d->prompt != PROMPT_NONE && d->prompt != PROMPT_SURE && find_editing_key(key);
}

static bool is_boundary(const char *line, size_t at, enum unit unit, int by)
{
	bool after_gap = strchr(" =", line[at - 1]), before_gap = strchr(" =", line[at]);
	if (unit == CHARACTER)
		return ((unsigned char)line[at] & 0xc0) != 0x80;
	return unit == WORD && (by < 0 ? after_gap && !before_gap : before_gap && !after_gap);
}

/* The offset that is one unit away from the cursor. */
static size_t reach(const struct dash *d, enum unit unit, int by)
{
	size_t at = cursor(d), end = by < 0 ? 0 : d->typed_n;
	while (at != end) {
		at = by < 0 ? at - 1 : at + 1;
		if (at != end && is_boundary(d->typed, at, unit, by))
			break;
	}
	return at;
}

static void erase(struct dash *d, enum unit unit, int by)
{
	size_t other = reach(d, unit, by), from = by < 0 ? other : cursor(d), to = by < 0 ? cursor(d) : other;
	if (unit != CHARACTER && to > from) {
		memcpy(d->editor.cut, d->typed + from, to - from);
		d->editor.cut[to - from] = '\0';
	}
	d->editor.tail = d->typed_n - to;
	replace(d, from, SLICE(""));
}

static void edit(struct dash *d, const struct editing_key *k)
{
	switch (k->edit) {
	case MOVE: d->editor.tail = d->typed_n - reach(d, k->unit, k->by); break;
	case ERASE: erase(d, k->unit, k->by); break;
	case RECALL: recall(d, k->by); break;
	case YANK: replace(d, cursor(d), slice_of(d->editor.cut)); break;
	case COMPLETE:
		if (d->prompt == PROMPT_COMMAND)
			complete(d);
		break;
	}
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
	const struct editing_key *k = find_editing_key(key);
	d->editor.refused = false;
	if (key != KEYS_TAB)
		d->editor.tabs = 0;
	if (k)
		edit(d, k);
	else if (key >= ' ' && key < KEYS_UP)
		insert(d, key);
	update_hint(d);
}

void prompt_paste(struct dash *d, struct slice text)
{
	struct buf line = BUF_EMPTY;
	while (text.n && (text.s[text.n - 1] == '\n' || text.s[text.n - 1] == '\r'))
		text.n--;
	d->editor.refused = false;
	d->editor.tabs = 0;
	while (text.n && !d->editor.refused) {
		int32_t c = text_next(&text);
		if (c == '\n' || c == '\r')
			refuse(d, "Several lines were pasted; paste one at a time");
		cell_print(&line, &(struct cell){ .c = text_is_harmful(c) ? ' ' : c });
	}
	if (!d->editor.refused)
		replace(d, cursor(d), slice_of(buf_cstr(&line)));
	buf_done(&line);
	update_hint(d);
}

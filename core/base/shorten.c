#include "shorten.h"

#include "text.h"

static const char dots[] = "...";
enum { DOTS = sizeof dots - 1 };

static bool is_digit(struct slice s, size_t i)
{
	return i < s.n && s.s[i] >= '0' && s.s[i] <= '9';
}

static bool in_number(struct slice s, size_t i)
{
	return is_digit(s, i) || (i > 0 && is_digit(s, i - 1) && is_digit(s, i + 1) && s.s[i] == '.');
}

size_t shorten_boundary(struct slice s, size_t at)
{
	if (at >= s.n)
		return s.n;
	while (at > 0 && ((unsigned char)s.s[at] & 0xc0) == 0x80)
		at--;
	while (at > 0 && in_number(s, at) && in_number(s, at - 1))
		at--;
	return at;
}

void shorten_copy(char *to, size_t cap, struct slice s)
{
	size_t n = s.n < cap ? s.n : shorten_boundary(s, cap - sizeof dots);
	memcpy(to, s.s ? s.s : "", n);
	to[n] = '\0';
	if (n < s.n)
		memcpy(to + n, dots, sizeof dots);
}

size_t shorten_add(struct buf *b, struct slice s, size_t columns, bool ascii)
{
	struct buf safe = BUF_EMPTY;
	size_t start = b->n, used = text_add(b, s, columns, ascii);
	/* With more room, the characters just after the cut show whether it is inside a number. */
	bool cut = columns >= DOTS && used + 1 >= columns && text_add(&safe, s, columns + 2 * DOTS, ascii) > columns;
	if (cut) {
		size_t kept = b->n - start - DOTS, whole = shorten_boundary(buf_as_slice(&safe), kept);
		b->n = start + whole;
		buf_str(b, dots);
		used -= kept - whole;
	}
	buf_done(&safe);
	return used;
}

const char *shorten_name(char room[SHORT_NAME_MAX + 1], const char *name, int columns)
{
	size_t n = strlen(name), kept = columns < SHORT_NAME_MAX ? (size_t)columns : SHORT_NAME_MAX;
	if (n <= kept)
		return name;
	size_t end = (kept - 1) / 2, start = kept - 1 - end;
	memcpy(room, name, start);
	room[start] = '~';
	memcpy(room + start + 1, name + n - end, end + 1);
	return room;
}

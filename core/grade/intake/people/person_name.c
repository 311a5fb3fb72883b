#include "person_name.h"

#include <ctype.h>
#include <locale.h>
#include <stdlib.h>
#include <wctype.h>

#include "base/compare.h"
#include "base/utf8.h"

enum { LATIN = 0xc0, COMBINING = 0x300, COMBINING_END = 0x370, LATIN_ADDITIONAL = 0x1e00 };

/* The first letter of each character's canonical decomposition (Unicode's NFD), or a dot. */
static const char latin[] =
	"aaaaaa.ceeeeiiii.nooooo..uuuuy..aaaaaa.ceeeeiiii.nooooo..uuuuy.yaaaaaaccccccccdd..eeeeeeeeeegggg"
	"gggghh..iiiiiiiii...jjkk.llllll....nnnnnn...oooooo..rrrrrrsssssssstttt..uuuuuuuuuuuuwwyyyzzzzzz."
	"................................oo.............uu............................aaiioouuuuuuuuuu.aa"
	"aa....ggkkoooo..j...gg..nnaa....aaaaeeeeiiiioooorrrruuuusstt..hh";
static const char latin_additional[] =
	"aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmmmmmmnnnnnnnnoooooooopppprrrrrrrr"
	"ssssssssssttttttttuuuuuuuuuuvvvvwwwwwwwwwwxxxxyyzzzzzzhtwy......aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee"
	"eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy";

static uint32_t next_character(const char **text)
{
	uint32_t c = (unsigned char)*(*text)++;
	if (c < 0xc0)
		return c;
	c &= c < 0xe0 ? 0x1f : c < 0xf0 ? 0x0f : 0x07;
	while (((unsigned char)**text & 0xc0) == 0x80)
		c = c << 6 | ((unsigned char)*(*text)++ & 0x3f);
	return c;
}

static uint32_t base_letter(uint32_t c)
{
	int base = c >= 'A' && c <= 'Z' ? (int)c - 'A' + 'a' :
		c >= LATIN && c - LATIN < sizeof latin - 1 ? latin[c - LATIN] :
		c >= LATIN_ADDITIONAL && c - LATIN_ADDITIONAL < sizeof latin_additional - 1 ?
			latin_additional[c - LATIN_ADDITIONAL] : '.';
	return base == '.' ? c : (uint32_t)base;
}

/* One character for all that word processors and keyboards put in its place. 0 for a combining accent. */
static uint32_t fold(uint32_t c)
{
	static const struct { uint32_t first, last, folded; } ranges[] = {
		{ '`', '`', '\'' }, { 0xb4, 0xb4, '\'' }, { 0x2b9, 0x2bf, '\'' }, { 0x2018, 0x201b, '\'' },
		{ 0x2032, 0x2032, '\'' }, { 0xff07, 0xff07, '\'' }, { 0x201c, 0x201f, '"' },
		{ 0xa0, 0xa0, ' ' }, { 0x2000, 0x200a, ' ' }, { 0x202f, 0x202f, ' ' }, { 0x3000, 0x3000, ' ' },
		{ 0x2010, 0x2015, '-' }, { COMBINING, COMBINING_END - 1, 0 },
	};
	for (size_t i = 0; (c >= 0x80 || c == '`') && i < ARRAY_LEN(ranges); i++)
		if (c >= ranges[i].first && c <= ranges[i].last)
			return ranges[i].folded;
	return base_letter(c);
}

size_t name_fold_character(struct buf *folded, struct slice text)
{
	enum { WINDOWS_APOSTROPHE = 0x92 };
	char copy[5] = "";
	const char *rest = copy;
	size_t n = utf8_len((const unsigned char *)text.s, text.n);
	memcpy(copy, text.s, n);
	uint32_t c = n ? next_character(&rest) : (unsigned char)text.s[0];
	uint32_t plain = !n && c == WINDOWS_APOSTROPHE ? '\'' : fold(c);
	if (plain >= 0x80 && n)
		buf_add(folded, text.s, n);
	else if (plain >= 0x80)
		buf_code_point(folded, c);
	else if (plain || !c)
		buf_char(folded, (char)plain);
	return n ? n : 1;
}

/* The hash of the characters up to the next separator, which it skips. 0 if there are none. */
static uint64_t next_word(const char **name)
{
	uint64_t word = 0;
	while (**name) {
		uint32_t c = fold(next_character(name));
		if (c == '\'' || !c)
			continue;
		if (c < 0x80 && !isalnum((int)c))
			break;
		word = rng_derive(word, c);
	}
	return word;
}

/* The sum of the words' hashes, so that their order does not matter. */
uint64_t name_hash(const char *name)
{
	uint64_t sum = 0;
	while (*name)
		sum += next_word(&name);
	return sum;
}

static bool has_word(const char *name, uint64_t word)
{
	while (word && *name)
		if (next_word(&name) == word)
			return true;
	return false;
}

bool names_share_word(const char *a, const char *b)
{
	while (*a)
		if (has_word(b, next_word(&a)))
			return true;
	return false;
}

bool name_is_within(const char *part, const char *whole)
{
	while (*part) {
		uint64_t word = next_word(&part);
		if (word && !has_word(whole, word))
			return false;
	}
	return true;
}

bool same_name(const char *a, const char *b)
{
	uint64_t hash = name_hash(a);
	return hash && hash == name_hash(b);
}

/* --- titles --- */

/* The next character that is no space, in its narrow form and in lower case. 0 at the end. */
static uint32_t next_of_title(const char **title, locale_t unicode)
{
	enum { WIDE_FIRST = 0xff01, WIDE_LAST = 0xff5e, IDEOGRAPHIC_COMMA = 0x3001, IDEOGRAPHIC_STOP = 0x3002 };
	uint32_t c = 0;
	while (**title && (!c || c == ' ' || c == '\t')) {
		c = next_character(title);
		c = fold(c >= WIDE_FIRST && c <= WIDE_LAST ? c - WIDE_FIRST + '!' : c);
	}
	if (c == IDEOGRAPHIC_COMMA || c == IDEOGRAPHIC_STOP)
		return c == IDEOGRAPHIC_COMMA ? ',' : '.';
	if (c == ' ' || c == '\t')
		return 0;
	return unicode ? towlower_l(c, unicode) : c;
}

bool same_title(const char *a, const char *b)
{
	locale_t unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
	uint32_t x, y;
	do {
		x = next_of_title(&a, unicode);
		y = next_of_title(&b, unicode);
	} while (x && x == y);
	if (unicode)
		freelocale(unicode);
	return x == y;
}

/* --- groups --- */

/* Some releases escape the name as HTML first, so that "R&D" becomes "Ramp;D". */
static size_t entity_length(const char *text)
{
	bool found = starts_with(text, "amp;") || starts_with(text, "lt;") || starts_with(text, "gt;");
	return found ? strcspn(text, ";") + 1 : 0;
}

/* See get_student_prefix in Moodle's mod/assign/classes/downloader.php, and its PARAM_FILE. */
char *group_name_in_moodle(const char *name)
{
	char *clean = xstrdup(name), *end = clean;
	for (; *name; name++)
		if (entity_length(name))
			name += entity_length(name) - 1;
		else if (!iscntrl((unsigned char)*name) && !strchr("&<>\"`|':\\/", *name))
			*end++ = (char)(*name == '_' ? ' ' : *name);
	*end = '\0';
	return clean;
}

/* Windows replaces "?" and "*" when it unpacks an archive. "C++" is not "C". */
static bool separates_words(char c, bool from_moodle)
{
	return from_moodle ? strchr(" ?*", c) != NULL : (unsigned char)c < 0x80 && !isalnum((unsigned char)c) && c != '+';
}

/* The words in lower case and without accents, each after a space. */
static struct buf folded_words(const char *name, bool from_moodle)
{
	struct buf folded = BUF_EMPTY, words = BUF_EMPTY;
	bool in_word = false;
	while (*name)
		name += name_fold_character(&folded, slice_of(name));
	for (const char *c = buf_cstr(&folded); *c; c++) {
		if (*c == '\'')
			continue;
		bool is_letter = !separates_words(*c, from_moodle);
		if (is_letter)
			buf_printf(&words, "%s%c", in_word ? "" : " ", *c);
		in_word = is_letter;
	}
	buf_done(&folded);
	return words;
}

bool name_has_part_in(const char *name, const char *text)
{
	struct buf words = folded_words(name, false), whole = folded_words(text, false);
	bool found = !whole.n;
	char *save;
	for (char *word = words.n ? strtok_r(words.s, " ", &save) : NULL; word; word = strtok_r(NULL, " ", &save))
		found |= strstr(buf_cstr(&whole), word) != NULL;
	buf_done(&words);
	buf_done(&whole);
	return found;
}

static enum group_match compare(const char *group, const char *name, bool from_moodle)
{
	if (*group && strcmp(group, name) == 0)
		return GROUP_EQUAL;
	struct buf a = folded_words(group, from_moodle), b = folded_words(name, from_moodle);
	bool similar = a.n && strcmp(buf_cstr(&a), buf_cstr(&b)) == 0;
	buf_done(&a);
	buf_done(&b);
	return similar ? GROUP_SIMILAR : GROUP_DIFFERS;
}

enum group_match group_name_match(const char *group, const char *name, bool from_moodle)
{
	if (!from_moodle)
		return compare(group, name, false);
	char *a = group_name_in_moodle(group), *b = group_name_in_moodle(name);
	enum group_match match = compare(a, b, true);
	free(a);
	free(b);
	return match;
}

#include "group_name.h"

#include <ctype.h>
#include <stdlib.h>

#include "compare.h"
#include "person_name.h"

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

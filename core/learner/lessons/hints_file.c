#include "hints_file.h"

#include <ctype.h>
#include <strings.h>

#include "base/slice_split.h"

static struct slice take_line(struct slice *text)
{
	struct slice line = slice_take_line(text);
	if (slice_ends_with(line, "\r"))
		line.n--;
	return line;
}

static struct slice trimmed(struct slice s)
{
	while (s.n > 0 && isspace((unsigned char)s.s[0])) {
		s.s++;
		s.n--;
	}
	while (s.n > 0 && isspace((unsigned char)s.s[s.n - 1]))
		s.n--;
	return s;
}

/* "# Title" and the like; "#include" is none. */
static bool is_heading(struct slice line)
{
	size_t n = 0;
	while (n < line.n && line.s[n] == '#')
		n++;
	return n > 0 && n < line.n && line.s[n] == ' ';
}

static bool begins_level(struct slice line)
{
	return line.n > 2 && isdigit((unsigned char)line.s[0]) && line.s[1] == '.' && line.s[2] == ' ';
}

/* "## one" and "## `one`" give "one"; any other line gives an empty slice. */
static struct slice section_name(struct slice line)
{
	if (line.n < 3 || strncmp(line.s, "## ", 3) != 0)
		return SLICE("");
	struct slice name = trimmed((struct slice){ line.s + 3, line.n - 3 });
	if (name.n > 1 && name.s[0] == '`' && name.s[name.n - 1] == '`')
		name = (struct slice){ name.s + 1, name.n - 2 };
	return name;
}

static struct hints find_section(struct slice text, struct slice name)
{
	struct hints h = { .heading = name };
	bool inside = false;
	while (text.n > 0) {
		struct slice line = take_line(&text);
		if (is_heading(line))
			inside = name.n && slice_eq(section_name(line), name);
		else if (inside && begins_level(line) && h.n < HINT_LEVELS_MAX)
			h.level[h.n++] = (struct slice){ line.s + 3, line.n - 3 };
		else if (inside && h.n > 0 && trimmed(line).n > 0) /* the level continues to the end of this line */
			h.level[h.n - 1].n = (size_t)(line.s + line.n - h.level[h.n - 1].s);
	}
	return h;
}

struct hints hints_of_test(struct slice text, const char *test)
{
	return find_section(text, slice_of(test));
}

/* The length of the heading's longest prefix that matches the rule; 0 if none does. */
static size_t match_length(struct slice name, const char *rule)
{
	static const char label[] = "rule:";
	size_t longest = 0;
	if (name.n < strlen(label) || strncmp(name.s, label, strlen(label)) != 0)
		return 0;
	for (size_t at = strlen(label), end; at < name.n; at = end + 1) {
		const char *bar = memchr(name.s + at, '|', name.n - at);
		end = bar ? (size_t)(bar - name.s) : name.n;
		struct slice prefix = trimmed((struct slice){ name.s + at, end - at });
		if (prefix.n > longest && prefix.n <= strlen(rule) && strncasecmp(rule, prefix.s, prefix.n) == 0)
			longest = prefix.n;
	}
	return longest;
}

struct hints hints_of_rule(struct slice text, const char *rule)
{
	struct slice best = SLICE(""), rest = text;
	for (size_t longest = 0; rest.n > 0;) {
		struct slice name = section_name(take_line(&rest));
		size_t length = match_length(name, rule);
		if (length > longest) {
			longest = length;
			best = name;
		}
	}
	return find_section(text, best);
}

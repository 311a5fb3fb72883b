#include "label_list.h"

#include "run_command.h"
#include "scenario_syntax.h"

/* Removes the text up to and including a separator, and returns what came before that. The rest has no `s` if there
 * was no separator. */
static struct slice take_until(struct slice *text, char separator)
{
	const char *at = text->n ? memchr(text->s, separator, text->n) : NULL;
	struct slice before = { text->s, at ? (size_t)(at - text->s) : text->n };
	*text = at ? (struct slice){ at + 1, text->n - before.n - 1 } : SLICE_NONE;
	return before;
}

static bool has_char(struct slice text, char c)
{
	return text.n && memchr(text.s, c, text.n);
}

static bool braces_match(struct slice label)
{
	while (!has_char(take_until(&label, '{'), '}')) {
		if (!label.s)
			return true;
		struct slice field = take_until(&label, '}');
		if (!label.s || !field.n || has_char(field, '{'))
			break;
	}
	return false;
}

int label_list_check(struct slice list, struct err *e)
{
	do {
		struct slice entry = line_trim(take_until(&list, ',')), label = entry, name = take_until(&label, '=');
		if (!name.n || has_char(name, '{') || (label.s && !label.n))
			return err_set(e, "expected NAME or NAME = LABEL, as in `marker, deposit = {amount}`, but found \"%.*s\"",
				QUOTED(entry));
		if (!braces_match(label))
			return err_set(e, "write each field as in {amount}, but found \"%.*s\"", QUOTED(entry));
	} while (list.s);
	return 0;
}

bool label_list_next(struct slice *list, struct slice *name, struct slice *label)
{
	if (!list->n)
		return false;
	*label = take_until(list, ',');
	*name = line_trim(take_until(label, '='));
	*label = label->s ? line_trim(*label) : SLICE_NONE;
	return true;
}

struct slice label_list_find(const char *list, struct slice name, const char *otherwise)
{
	for (struct slice rest = slice_of(list ? list : ""), listed, label; label_list_next(&rest, &listed, &label);)
		if (slice_is(listed, "*") || slice_eq(listed, name))
			return label.s ? label : slice_of(otherwise);
	return SLICE_NONE;
}

void label_expand(struct buf *b, struct slice label, label_field_fn *print_field, const void *ctx)
{
	while (label.n) {
		buf_slice(b, take_until(&label, '{'));
		if (label.n)
			print_field(b, take_until(&label, '}'), ctx);
	}
}

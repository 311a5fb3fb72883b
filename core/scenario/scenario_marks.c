#include "scenario_parts.h"

#include <strings.h>

#include "base/array.h"
#include "trace/finding_data.h"
#include "run_command.h"

enum { MARK_TEXT_MAX = 100 };

static const char *const keys[] = { [MARK_SUBJECT] = "subject", [MARK_CLAIM] = "claim", [MARK_WRONG] = "wrong" };

int mark_kind_of(struct slice key)
{
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (key.n == strlen(keys[i]) && strncasecmp(key.s, keys[i], key.n) == 0)
			return (int)i;
	return -1;
}

/* The number of claims in the current table; -1 if there is no table. */
static int claims_of_subject(const struct scenario *s)
{
	for (size_t i = s->marks_n; i-- > 0;)
		if (s->marks[i].kind == MARK_SUBJECT)
			return s->marks[i].text ? (int)(s->marks_n - i - 1) : -1;
	return -1;
}

static int check_claim(const struct scenario *s, enum scenario_mark_kind kind, struct slice value, struct err *e)
{
	line_take_word(&value);
	if (!value.n)
		return err_set(e, "write who it was and what they did, as in `%s: n1 returned 5`", keys[kind]);
	if (kind == MARK_CLAIM && claims_of_subject(s) < 0)
		return err_set(e, "a claim needs an earlier `subject:`");
	if (claims_of_subject(s) == FINDING_CLAIMS_MAX)
		return err_set(e, "a subject has at most %d claims", FINDING_CLAIMS_MAX);
	return 0;
}

int mark_parse(struct scenario *s, enum scenario_mark_kind kind, struct slice value, struct err *e)
{
	if (!value.n)
		return err_set(e, "%s needs a text", keys[kind]);
	if (value.n > MARK_TEXT_MAX)
		return err_set(e, "the text of %s is longer than %d bytes", keys[kind], MARK_TEXT_MAX);
	if (kind != MARK_SUBJECT && check_claim(s, kind, value, e) != 0)
		return -1;
	const char *text = kind == MARK_SUBJECT && slice_is(value, "off") ? NULL : arena_copy(&s->arena, value).s;
	ARENA_APPEND(&s->arena, s->marks, s->marks_n, s->marks_cap,
		(struct scenario_mark){ kind, text, s->steps_n - 1, s->actions_n });
	return 0;
}

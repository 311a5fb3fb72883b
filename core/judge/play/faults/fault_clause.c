#include "fault_clause.h"

#include <ctype.h>

#include "base/slice_split.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"
#include "storm.h"

enum { COUNT_MAX = 1000000 };

struct slice fault_clause_take(struct slice *schedule)
{
	return line_trim(slice_take_until(schedule, ';'));
}

/* Cuts the text at the last occurrence of the words, and gives what followed them. */
static bool take_tail(struct slice *text, const char *words, struct slice *tail)
{
	size_t n = strlen(words);
	for (size_t i = text->n; i-- > 0;)
		if (text->n - i >= n && memcmp(text->s + i, words, n) == 0) {
			*tail = line_trim((struct slice){ text->s + i + n, text->n - i - n });
			text->n = i;
			return true;
		}
	return false;
}

static int take_trigger(struct fault_clause *c, struct slice *text, struct err *e)
{
	struct slice tail;
	int64_t count = 1;
	if (take_tail(text, " at every step of ", &tail)) {
		c->when = BY_STEP;
	} else if (take_tail(text, " after ", &tail)) {
		c->when = BY_COUNT;
		count = slice_int(line_take_word(&tail), &count) && count > 0 && count <= INT32_MAX ? count : 0;
	} else {
		return 0;
	}
	c->type = line_take_word(&tail);
	c->count = (int)count;
	if (count < 1 || count > COUNT_MAX || !c->type.n || tail.n)
		return err_set(e, "a clause can end with `after COUNT TYPE` or `at every step of TYPE`, as in "
			"`kill n1 for 1s after 5 read_ok`");
	return 0;
}

/* A hold of one message reads its own "for". After "every TYPE", the clause does. */
static bool owns_for(struct slice fault)
{
	struct slice rest = fault, tail;
	if (!slice_is(line_take_word(&rest), "hold"))
		return false;
	return !take_tail(&fault, " for ", &tail) || !take_tail(&fault, " every ", &tail) || memchr(tail.s, ' ', tail.n);
}

static int index_of(struct slice text, const char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (names[i] && slice_is(text, names[i]))
			return (int)i;
	return -1;
}

int fault_clause_parse(struct fault_clause *c, struct slice text, struct err *e)
{
	static const char *const storms[STORM_KINDS] = { [STORM] = "storm", [SQUALL] = "squall", [GALE] = "gale" };
	static const char *const cuts[] = {
		[CUT_HALVES] = "cut halves", [CUT_RING] = "cut ring", [CUT_ODDLY] = "cut oddly", [CUT_ALL_NODES] = "cut alone",
		[CUT_ALL_AND_SERVICES] = "cut everything",
	};
	*c = (struct fault_clause){ .text = text };
	if (text.n && isdigit((unsigned char)text.s[0]) && syntax_duration(line_take_word(&text), &c->at_ms, e) != 0)
		return -1;
	if (take_trigger(c, &text, e) != 0)
		return -1;
	struct slice length;
	if (!owns_for(text) && take_tail(&text, " for ", &length) && syntax_duration(length, &c->for_ms, e) != 0)
		return -1;
	c->fault = line_trim(text);
	c->cut = index_of(c->fault, cuts, ARRAY_LEN(cuts));
	c->storm = index_of(c->fault, storms, ARRAY_LEN(storms));
	return 0;
}

static void name_any_node(struct buf *out, struct slice fault, const char *name)
{
	for (size_t i = 0; i < fault.n; i++) {
		bool is_any = fault.s[i] == 'n' && i + 1 < fault.n && fault.s[i + 1] == '?';
		buf_slice(out, is_any ? slice_of(name) : (struct slice){ fault.s + i, 1 });
		i += is_any;
	}
}

bool fault_clause_has_role(const struct fault_clause *c, const struct roles *r)
{
	struct buf text = BUF_EMPTY;
	name_any_node(&text, c->fault, lane_name(r->lanes, 0));
	bool has_role = fault_command_has_role(r, buf_as_slice(&text));
	buf_done(&text);
	return has_role;
}

int fault_clause_faults(const struct fault_clause *c, const struct roles *r, int any_node,
	struct fault out[RUN_FAULTS_MAX], struct err *e)
{
	struct buf text = BUF_EMPTY;
	name_any_node(&text, c->fault, lane_name(r->lanes, any_node));
	int n = fault_parse(r->lanes, buf_as_slice(&text), out, e); /* first, so that `corrupt n1 n2` names a file */
	if (n < 0)
		n = fault_command_parse(r, buf_as_slice(&text), out, e);
	buf_done(&text);
	if (n > 0 && c->for_ms && fault_is_of_one_message(out->kind) && !fault_has(out->kind, FAULT_LASTS))
		return err_set(e, "this fault acts on one message, so it cannot last \"for\" a time");
	if (n > 0 && c->when == BY_STEP && fault_clause_has_role(c, r))
		return err_set(e, "`at every step` follows one node, so name it instead of a role");
	return n;
}

#include "scenario_syntax.h"

#include <ctype.h>

#include "base/buf_take.h"
#include "base/text.h"
#include "vtime/time_units.h"
#include "run_command.h"

enum { NO_BREAK_SPACE = 0xa0, BYTE_ORDER_MARK = 0xfeff, DOS_END_OF_FILE = 0x1a, REPLIES_MAX = 1000000 };

/* --- lines --- */

/* A line ends with LF, CRLF or CR. */
struct slice syntax_take_raw_line(struct line_reader *r)
{
	struct slice line = { r->rest.s, 0 };
	while (line.n < r->rest.n && line.s[line.n] != '\n' && line.s[line.n] != '\r')
		line.n++;
	size_t used = line.n;
	used += used < r->rest.n && line.s[used] == '\r';
	used += used < r->rest.n && line.s[used] == '\n';
	r->rest = (struct slice){ r->rest.s + used, r->rest.n - used };
	r->lines_read++;
	return line;
}

/* Tabs become spaces, and so do the no-break spaces of text that was pasted from a web page. */
static int add_characters(struct buf *out, struct slice text, struct err *e)
{
	bool quoted = false;
	while (text.n) {
		const char *start = text.s;
		int32_t c = text_next(&text);
		quoted ^= c == '"';
		if (c == '\t' || (c == NO_BREAK_SPACE && !quoted))
			buf_char(out, ' ');
		else if ((c == BYTE_ORDER_MARK && !out->n) || (c == DOS_END_OF_FILE && !text.n))
			continue;
		else if (c < 0)
			return err_set(e, "the line is not valid UTF-8");
		else if (text_is_harmful(c))
			return err_set(e, "the line contains the control character U+%04X", (unsigned)c);
		else
			buf_add(out, start, (size_t)(text.s - start));
	}
	return 0;
}

int syntax_next_line(struct line_reader *r, struct err *e)
{
	struct buf part = BUF_EMPTY;
	int rc = 0;
	r->line.n = 0;
	while (r->rest.n && rc == 0) {
		part.n = 0;
		rc = add_characters(&part, syntax_take_raw_line(r), e);
		if (!r->line.n || rc != 0)
			r->number = r->lines_read;
		struct slice text = line_trim(buf_as_slice(&part));
		if (rc != 0 || (!r->line.n && (!text.n || text.s[0] == '#')))
			continue;
		bool continues = text.n && text.s[text.n - 1] == '\\';
		text = line_trim((struct slice){ text.s, text.n - continues });
		buf_str(&r->line, r->line.n && text.n ? " " : "");
		buf_slice(&r->line, text);
		rc = !continues;
	}
	buf_done(&part);
	return rc < 0 ? -1 : r->line.n > 0;
}

struct slice syntax_strip_comment(struct slice line)
{
	char quote = 0;
	for (size_t i = 0; i < line.n; i++) {
		char c = line.s[i];
		bool starts_word = i == 0 || line.s[i - 1] == ' ';
		if (c == '\\' && quote != '\'')
			i++;
		else if (c == quote)
			quote = 0;
		else if (!quote && (c == '"' || (c == '\'' && starts_word)))
			quote = c;
		else if (!quote && c == '#' && starts_word)
			return line_trim((struct slice){ line.s, i });
	}
	return line;
}

bool syntax_key_value(struct slice line, struct slice *key, struct slice *value)
{
	size_t n = 0;
	while (n < line.n && isalpha((unsigned char)line.s[n]))
		n++;
	struct slice rest = line_trim((struct slice){ line.s + n, line.n - n });
	if (!n || !rest.n || rest.s[0] != ':')
		return false;
	*key = (struct slice){ line.s, n };
	*value = line_trim((struct slice){ rest.s + 1, rest.n - 1 });
	return true;
}

/* --- values --- */

static struct slice take_digits(struct slice *text)
{
	struct slice digits = { text->s, 0 };
	for (; text->n && isdigit((unsigned char)text->s[0]); digits.n++)
		*text = (struct slice){ text->s + 1, text->n - 1 };
	return digits;
}

int syntax_duration_ns(struct slice text, int64_t *ns, struct err *e)
{
	const int64_t max_ns = SCENARIO_TIME_MAX_MS * NS_PER_MS;
	struct slice rest = text, whole = take_digits(&rest), fraction = SLICE_NONE;
	if (rest.n && rest.s[0] == '.') {
		rest = (struct slice){ rest.s + 1, rest.n - 1 };
		fraction = take_digits(&rest);
	}
	int64_t scale = unit_scale(time_units, line_trim(rest)), value = 0;
	if (!whole.n || !scale)
		return err_set(e, "expected a time, such as 200ms, 1.5s or 200us, but found \"%.*s\"", QUOTED(text));
	for (size_t i = 0; i < whole.n && value <= max_ns; i++)
		value = 10 * value + scale * (whole.s[i] - '0');
	for (size_t i = 0; i < fraction.n; i++) {
		scale = scale % 10 ? 0 : scale / 10;
		if (!scale && fraction.s[i] != '0')
			return err_set(e, "%.*s is more precise than a nanosecond", QUOTED(text));
		value += scale * (fraction.s[i] - '0');
	}
	*ns = value;
	return value <= max_ns ? 0 : err_set(e, "%.*s is too long a time", QUOTED(text));
}

int syntax_duration(struct slice text, int64_t *ms, struct err *e)
{
	int64_t ns = 0;
	if (syntax_duration_ns(text, &ns, e) != 0)
		return -1;
	if (ns % NS_PER_MS)
		return err_set(e, "expected a time in whole milliseconds, but found \"%.*s\"", QUOTED(text));
	*ms = ns / NS_PER_MS;
	return 0;
}

int syntax_go(struct slice text, int64_t *ns, struct err *e)
{
	int64_t ms;
	if (!slice_int(text, &ms) || ms < 0)
		return syntax_duration_ns(text, ns, e);
	if (ms > SCENARIO_TIME_MAX_MS)
		return err_set(e, "%.*s is too long a time", QUOTED(text));
	*ns = ms * NS_PER_MS;
	return 0;
}

/* False if a quote is not closed. */
static bool take_shell_word(struct slice *text, struct buf *word)
{
	char quote = 0;
	size_t i = 0;
	for (; i < text->n && (quote || text->s[i] != ' '); i++) {
		char c = text->s[i];
		if (c == '\\' && quote != '\'' && i + 1 < text->n && (!quote || strchr("\"\\", text->s[i + 1])))
			buf_char(word, text->s[++i]);
		else if (c == quote)
			quote = 0;
		else if (!quote && (c == '"' || c == '\''))
			quote = c;
		else
			buf_char(word, c);
	}
	*text = line_trim((struct slice){ text->s + i, text->n - i });
	return !quote;
}

char **syntax_words(struct arena *a, struct slice text, struct err *e)
{
	char **words = arena_zero(a, (text.n / 2 + 2) * sizeof *words);
	struct buf word = BUF_EMPTY;
	bool closed = true;
	for (size_t n = 0; text.n && closed; n++) {
		word.n = 0;
		closed = take_shell_word(&text, &word);
		words[n] = arena_printf(a, "%s", buf_cstr(&word));
	}
	buf_done(&word);
	if (!closed)
		err_set(e, "a quote is not closed");
	return closed ? words : NULL;
}

/* --- conditions --- */

enum operands { NOTHING, NODES, NODES_AND_TEXT, TEXT, ANY_TEXT, COUNT, NODES_AND_COUNT };

static const struct condition_form {
	const char *words;
	enum condition_kind kind;
	enum operands operands;
	const char *example;
} forms[] = {
	{ "leader", CONDITION_LEADS, NODES, "leader $A" },
	{ "new leader", CONDITION_NEW_LEADER, NOTHING, "new leader" },
	{ "two leaders", CONDITION_TWO_LEADERS, NOTHING, "two leaders" },
	{ "follower", CONDITION_FOLLOWS, NODES, "follower n1,n2" },
	{ "up", CONDITION_UP, NODES, "up all" },
	{ "applied", CONDITION_APPLIED, NODES_AND_TEXT, "applied n1 apple" },
	{ "board", CONDITION_BOARD, NODES_AND_TEXT, "board n1,n2 cart=2" },
	{ "picture", CONDITION_PICTURE, TEXT, "picture n1 leader" },
	{ "sent", CONDITION_SENT, NODES_AND_TEXT, "sent n1,n2 prevote nil" },
	{ "flying", CONDITION_FLYING, TEXT, "flying marker" },
	{ "throughput", CONDITION_THROUGHPUT, COUNT, "throughput 100" },
	{ "queue", CONDITION_QUEUE, NODES_AND_COUNT, "queue n1 10" },
	{ "reply", CONDITION_REPLY, ANY_TEXT, "reply" },
	{ "replies", CONDITION_REPLIES, COUNT, "replies 2" },
	{ "error", CONDITION_ERROR, NOTHING, "error" },
	{ "silence", CONDITION_SILENCE, NOTHING, "silence" },
};

/* Removes the words if the text begins with all of them. */
static bool take_words(struct slice *text, const char *words)
{
	struct slice rest = *text, wanted = slice_of(words);
	while (wanted.n)
		if (!slice_eq(line_take_word(&rest), line_take_word(&wanted)))
			return false;
	*text = rest;
	return true;
}

/* A blank may follow each comma. */
static const char *take_nodes(struct arena *a, struct slice *text)
{
	struct buf names = BUF_EMPTY;
	do
		buf_slice(&names, line_take_word(text));
	while (text->n && names.s[names.n - 1] == ',');
	return buf_take(a, &names).s;
}

static bool take_operands(struct arena *a, struct slice text, enum operands operands, struct condition *c)
{
	if (operands == NODES || operands == NODES_AND_TEXT || operands == NODES_AND_COUNT)
		c->nodes = take_nodes(a, &text);
	c->text = arena_copy(a, text).s;
	switch (operands) {
	case NODES: return *c->nodes && !text.n;
	case TEXT:
	case NODES_AND_TEXT: return text.n > 0;
	case NODES_AND_COUNT:
	case COUNT: return slice_int(text, &c->count) && c->count > 0 && c->count <= REPLIES_MAX;
	case ANY_TEXT: return true;
	default: return !text.n;
	}
}

int syntax_condition(struct arena *a, struct slice text, struct condition *c, struct err *e)
{
	bool negated = take_words(&text, "not");
	*c = (struct condition){ .kind = CONDITION_LEADER, .negated = negated, .text = "" };
	if (slice_is(text, "leader"))
		return 0;
	for (const struct condition_form *f = forms; f < forms + ARRAY_LEN(forms); f++)
		if (take_words(&text, f->words)) {
			c->kind = f->kind;
			return take_operands(a, text, f->operands, c) ? 0 :
				err_set(e, "write this condition as in `%s`", f->example);
		}
	return err_set(e, "\"%.*s\" is not a condition; use leader, new leader, two leaders, follower, up, applied, board, "
		"picture, sent, flying, throughput, queue, reply, replies, error or silence", QUOTED(text));
}

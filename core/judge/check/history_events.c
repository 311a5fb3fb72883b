#include "history_file.h"

#include <ctype.h>
#include <strings.h>

#include "base/text.h"

static const char *const field_names[HISTORY_FIELDS] = { "process", "type", "f", "value", "key", "index", "time",
	"error", "node", "final?", "dlab-refused" };

struct reader {
	struct history_file *h;
	struct edn_reader in;
	int64_t name[HISTORY_FIELDS]; /* field_names, interned */
	const char *counted;          /* `line` is the line of this position */
	uint32_t line, last_skipped_line;
	struct slice first_skipped;
	size_t events;
	int (*take)(void *, const struct history_event *, struct err *);
	void *ctx;
};

/* --- names --- */

static struct slice trim_name(struct slice name)
{
	while (name.n && (*name.s == ' ' || *name.s == ':'))
		name = (struct slice){ name.s + 1, name.n - 1 };
	while (name.n && name.s[name.n - 1] == ' ')
		name.n--;
	return name;
}

int64_t history_plain_name(struct edn_table *t, int64_t value)
{
	char lower[32];
	struct slice text = edn_text(t, value), name = trim_name(text);
	if (edn_kind(t, value) != EDN_STRING || name.n > sizeof lower)
		return value;
	for (size_t i = 0; i < name.n; i++)
		lower[i] = (char)(name.s[i] >= 'A' && name.s[i] <= 'Z' ? name.s[i] - 'A' + 'a' : name.s[i]);
	name.s = lower;
	return slice_eq(name, text) ? value : edn_intern(t, EDN_STRING, name);
}

int history_event_type(struct slice name)
{
	static const char *const names[] = { "ok", "fail", "info", "invoke" };
	int type = 0;
	while (type < HISTORY_UNKNOWN_TYPE && !slice_is(name, names[type]))
		type++;
	return type;
}

/* --- lines --- */

static void count_lines(struct reader *x)
{
	for (const char *c = x->counted; c < x->in.at; c++)
		x->line += *c == '\n' || (*c == '\r' && c + 1 < x->in.end && c[1] != '\n');
	x->counted = x->in.at;
}

/* Moves to the end of the line, and returns a reader of what was passed. */
static struct edn_reader take_line(struct edn_reader *in)
{
	struct edn_reader line = *in;
	while (in->at < in->end && *in->at != '\n' && *in->at != '\r')
		in->at++;
	line.end = in->at;
	return line;
}

static struct slice unread(struct edn_reader in)
{
	return (struct slice){ in.at, (size_t)(in.end - in.at) };
}

static void skip_line(struct reader *x, struct edn_reader from)
{
	if (x->last_skipped_line == x->line)
		return;
	x->last_skipped_line = x->line;
	if (x->h->skipped_lines++ == 0) {
		x->h->first_skipped_line = x->line;
		x->first_skipped = unread(take_line(&from));
	}
}

static int bad_line(struct reader *x, uint32_t line, const char *expected, struct slice found)
{
	struct buf shown = BUF_EMPTY;
	text_add(&shown, found, 60, false);
	err_set(x->in.err, "line %u: expected %s, found: %s", line, expected, buf_cstr(&shown));
	buf_done(&shown);
	return -1;
}

static struct history_event empty_event(const struct reader *x)
{
	struct history_event event = { .line = x->line };
	for (int k = 0; k < HISTORY_FIELDS; k++)
		event.field[k] = EDN_NIL;
	return event;
}

static int emit(struct reader *x, const struct history_event *event)
{
	x->events++;
	return x->take(x->ctx, event, x->in.err);
}

/* --- JSON and EDN --- */

/* Events may be wrapped in a list, which a killed test leaves unclosed. */
static int skip_brackets(struct edn_reader *in)
{
	for (; edn_skip(in) == 0; in->at++)
		if (in->at == in->end || !*in->at || !strchr("[]()", *in->at))
			return 0;
	return -1;
}

/* The first character in the map that starts here, or 0. */
static int first_in_map(struct edn_reader in)
{
	in.at++;
	return edn_skip(&in) == 0 && in.at < in.end ? *in.at : 0;
}

static void take_fields(struct reader *x, struct edn_items map, bool any_case, struct history_event *event)
{
	for (size_t i = 0; i < map.n; i += 2) {
		int64_t name = any_case ? history_plain_name(&x->h->values, map.at[i]) : map.at[i];
		event->has_value |= name == x->name[FIELD_VALUE];
		for (int k = 0; k < HISTORY_FIELDS; k++)
			if (name == x->name[k])
				event->field[k] = map.at[i + 1];
	}
}

/* False if the map has none of the fields that every event has. Go's encoder capitalizes their names. */
static bool as_event(struct reader *x, struct edn_items map, struct history_event *event)
{
	*event = empty_event(x);
	take_fields(x, map, false, event);
	if (event->field[FIELD_TYPE] == EDN_NIL)
		take_fields(x, map, true, event);
	return event->field[FIELD_PROCESS] != EDN_NIL || event->field[FIELD_TYPE] != EDN_NIL ||
		event->field[FIELD_F] != EDN_NIL;
}

static bool is_event(struct reader *x, int64_t value)
{
	const struct edn_table *t = &x->h->values;
	struct history_event event;
	return edn_kind(t, value) == EDN_MAP && as_event(x, edn_items(t, value), &event) &&
		event.field[FIELD_TYPE] != EDN_NIL;
}

static bool is_event_list(struct reader *x, int64_t value)
{
	struct edn_items list = edn_items(&x->h->values, value);
	return edn_kind(&x->h->values, value) == EDN_LIST && list.n && is_event(x, *list.at);
}

/* A client's event inside another map, as in {"event": {"process": 0, "type": "ok", ...}}. */
static bool is_nested_event(struct reader *x, int64_t value)
{
	struct history_event event;
	return is_event(x, value) && as_event(x, edn_items(&x->h->values, value), &event) &&
		event.field[FIELD_PROCESS] != EDN_NIL;
}

static int read_maps(struct reader *x);

/* Reads the events of a well-formed map such as {"history": [...]}, which starts at `in`. A map without such a list is
 * skipped, unless it may be an event in another form: leaving that out could hide a violation. */
static int read_wrapper(struct reader *x, struct edn_reader in, bool may_be_event)
{
	struct edn_reader after = x->in;
	int64_t item;
	for (in.at++; edn_skip(&in) == 0 && in.at < in.end && *in.at != '}';) {
		in.at += in.json && *in.at == ':';
		struct edn_reader list = in;
		if (edn_read(&in, &item) != 0)
			return -1;
		may_be_event |= is_nested_event(x, item);
		if (!is_event_list(x, item))
			continue;
		x->in = list;
		x->in.end = in.at;
		int rc = read_maps(x);
		x->in = after;
		return rc;
	}
	struct edn_reader line = { .at = x->counted, .end = after.end };
	if (may_be_event)
		return bad_line(x, x->line, "an event with the fields process, type, f and value", unread(take_line(&line)));
	skip_line(x, line);
	return 0;
}

static int malformed_map(struct reader *x)
{
	uint32_t first = x->line;
	count_lines(x);
	if (x->line == first || x->in.at == x->in.end)
		return err_wrap(x->in.err, "line %u", first);
	return err_wrap(x->in.err, "line %u, in the map that starts on line %u", x->line, first);
}

static int read_map(struct reader *x)
{
	struct history_event event;
	struct edn_items map;
	int first = first_in_map(x->in);
	if (first == '\'')
		return bad_line(x, x->line, "JSON, which has double quotes (in Python, use json.dumps)",
			unread(take_line(&x->in)));
	x->in.json = first == '"';
	struct edn_reader start = x->in;
	if (edn_read_fields(&x->in, &map) != 0)
		return malformed_map(x);
	return as_event(x, map, &event) ? emit(x, &event) : read_wrapper(x, start, event.has_value);
}

/* True if the text has a field name as JSON or EDN writes it. */
static bool mentions_field(struct slice text)
{
	for (size_t i = 1; i < text.n; i++) {
		for (int k = FIELD_PROCESS; k <= FIELD_VALUE && text.s[i - 1] && strchr("\"':", text.s[i - 1]); k++) {
			size_t n = strlen(field_names[k]);
			if (n < text.n - i && strncasecmp(text.s + i, field_names[k], n) == 0 && text.s[i + n] &&
				strchr("\"'\\ \t", text.s[i + n]))
				return true;
		}
	}
	return false;
}

/* Passes the next character, and all others up to a "{" or the end of the line. */
static struct slice take_piece(struct edn_reader *in)
{
	const char *from = in->at++;
	while (in->at < in->end && *in->at != '{' && *in->at != '\n' && *in->at != '\r')
		in->at++;
	return (struct slice){ from, (size_t)(in->at - from) };
}

static const char *find_columns(struct edn_reader line);

/* Skips a logger's prefix, or the whole line if no event follows. */
static int skip_text(struct reader *x)
{
	struct edn_reader start = x->in;
	if (mentions_field(take_piece(&x->in)))
		return bad_line(x, x->line, "an event, which starts with \"{\"", unread(take_line(&start)));
	while (x->in.at < x->in.end && *x->in.at == '{') {
		struct edn_reader map = x->in;
		if (mentions_field(take_piece(&map)))
			return 0;
		x->in = map;
	}
	struct edn_reader line = start;
	line.end = x->in.at;
	if (find_columns(line))
		return bad_line(x, x->line, "an event in JSON or EDN, like the others", unread(line));
	skip_line(x, start);
	return 0;
}

static int read_maps(struct reader *x)
{
	for (;;) {
		int rc = skip_brackets(&x->in);
		count_lines(x);
		if (rc != 0)
			return err_wrap(x->in.err, "line %u", x->line);
		if (x->in.at == x->in.end)
			return 0;
		if ((*x->in.at == '{' ? read_map(x) : skip_text(x)) != 0)
			return -1;
	}
}

/* --- text logs: [logger's prefix] PROCESS :TYPE :F VALUE [error] --- */

static struct slice next_column(struct edn_reader *in)
{
	while (in->at < in->end && isspace((unsigned char)*in->at))
		in->at++;
	const char *from = in->at;
	while (in->at < in->end && !isspace((unsigned char)*in->at))
		in->at++;
	return (struct slice){ from, (size_t)(in->at - from) };
}

/* Where the line's process column starts, or NULL. A number before the first keyword marks an event even if its type
 * is misspelled, provided that it starts the line: such a line must be reported, not skipped. */
static const char *find_columns(struct edn_reader line)
{
	const char *start = line.at;
	struct slice process = next_column(&line), type = next_column(&line);
	int64_t number;
	while (type.n && (*type.s != ':' || trim_name(type).n == 0)) {
		process = type;
		type = next_column(&line);
	}
	if (!type.n)
		return NULL;
	bool known = history_event_type(trim_name(type)) != HISTORY_UNKNOWN_TYPE;
	if (!isalnum((unsigned char)*process.s) && *process.s != '"' && !slice_is(process, ":nemesis"))
		return NULL;
	return known || (process.s == start && slice_int(process, &number)) ? process.s : NULL;
}

/* After a prefix, the first keyword of a fault's line is its process. */
static const char *find_nemesis(struct edn_reader line)
{
	struct slice text = unread(line);
	line.at = memmem(text.s, text.n, ":nemesis", strlen(":nemesis"));
	return line.at && find_columns(line) == line.at ? line.at : NULL;
}

static int read_columns(struct reader *x, struct edn_reader line)
{
	struct history_event event = empty_event(x);
	const char *start = find_columns(line);
	start = start ? start : find_nemesis(line);
	if (!start) {
		skip_line(x, line);
		return 0;
	}
	line.at = start;
	event.has_value = true;
	for (int k = FIELD_PROCESS; k <= FIELD_VALUE; k++) {
		if (edn_read(&line, &event.field[k]) == 0)
			continue;
		if (*start != ':')
			return err_wrap(line.err, "line %u, column \"%s\"", x->line, field_names[k]);
		break; /* a fault's value can be any Java object */
	}
	return emit(x, &event);
}

static int read_log(struct reader *x)
{
	while (edn_skip(&x->in) == 0) {
		if (x->in.at == x->in.end)
			return 0;
		count_lines(x);
		if (read_columns(x, take_line(&x->in)) != 0)
			return -1;
	}
	return err_wrap(x->in.err, "after line %u", x->line);
}

/* A log may also print maps, so one event in columns decides. */
static bool is_log(struct edn_reader in)
{
	struct edn_reader first = in;
	if (skip_brackets(&first) != 0 || first.at == first.end || *first.at == '{')
		return false;
	while (edn_skip(&in) == 0 && in.at < in.end)
		if (find_columns(take_line(&in)))
			return true;
	return false;
}

int history_events_read(struct history_file *h, struct slice text,
	int (*take)(void *, const struct history_event *, struct err *), void *ctx, struct err *e)
{
	struct reader x = { .h = h, .counted = text.s, .line = 1, .take = take, .ctx = ctx,
		.in = { .table = &h->values, .at = text.s, .end = text.s + text.n, .err = e } };
	for (int k = 0; k < HISTORY_FIELDS; k++)
		x.name[k] = edn_intern(&h->values, EDN_STRING, slice_of(field_names[k]));
	if ((is_log(x.in) ? read_log(&x) : read_maps(&x)) != 0)
		return -1;
	if (x.events || !h->skipped_lines)
		return 0;
	bad_line(&x, h->first_skipped_line, "a JSON object or EDN map with the fields process, type, f and value, or a "
		"line such as \"0 :invoke :read nil\"", x.first_skipped);
	return err_wrap(e, "no events found");
}

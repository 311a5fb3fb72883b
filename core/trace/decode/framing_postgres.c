/* framing_postgres.c - PostgreSQL's protocol, version 3 (its manual, "Message Formats"). A statement is reported when
 * its parameters are bound, and a result when its command completes. Logging in and preparing are not messages. */
#include <ctype.h>
#include <stdio.h>

#include "framing.h"

enum { PG_HEADER = 5, PG_OPENING_HEADER = 8, PG_VERSION = 3, PG_CANCEL = 80877102, PG_SSL, PG_GSS };
enum { PG_SASL_FINAL = 12, PG_BOOL = 16, PG_INT8 = 20, PG_INT4 = 23, PG_LIKELY_INTEGER = 1 << 24, PG_STATEMENTS = 128 };

struct postgres {
	bool knows_client, is_intact, awaits_encryption, is_replicating;
	int client_side;
	struct pg_statement {
		uint64_t name_hash;
		struct buf definition; /* the start of its SQL, a zero byte, and the types of its parameters */
	} statement[PG_STATEMENTS];
	size_t statements_seen, row_count;
	struct buf columns, rows; /* of the current result: its RowDescription, and the start of its label */
};

/* Past the end of a message, a field is zero or empty. */
static uint64_t pg_int(struct slice *s, size_t bytes)
{
	uint64_t value = s->n >= bytes ? big_endian_at(s->s, bytes) : 0;
	*s = payload_skip(*s, bytes);
	return value;
}

/* Takes a value. Where its type is unknown, a small binary number counts as an integer. */
static void pg_print_value(struct buf *b, struct slice *values, uint64_t type, bool is_surely_binary)
{
	size_t size = pg_int(values, 4);
	struct slice s = payload_start(*values, size < DECODED_TEXT_SIZE ? size : DECODED_TEXT_SIZE);
	bool is_word = s.n == size && (size == 1 || size == 2 || size == 4 || size == 8);
	int64_t n = is_word ? (int64_t)(big_endian_at(s.s, size) << (64 - 8 * size)) >> (64 - 8 * size) : INT64_MAX;
	bool is_decimal = size && payload_span(s, "-.0123456789") == size;
	bool is_integer = is_word && type >= PG_INT8 && type <= PG_INT4 && (is_surely_binary || !is_decimal);
	*values = payload_skip(*values, size == UINT32_MAX ? 0 : size);
	if (size == UINT32_MAX)
		buf_str(b, "NULL");
	else if (type == PG_BOOL && size == 1)
		buf_str(b, payload_span(s, "\1tTyY1") ? "true" : "false");
	else if (is_integer || (!type && !payload_is_text(s) && n > -PG_LIKELY_INTEGER && n < PG_LIKELY_INTEGER))
		buf_int(b, n);
	else if (is_decimal)
		buf_slice(b, s);
	else if (!size || payload_is_text(s))
		buf_printf(b, "'%.*s%s'", SLICE_ARG(s), s.n < size ? "..." : "");
	else
		body_print_size(b, size);
}

/* Takes a comment, a quoted string, a parameter or else one byte. */
static struct slice sql_take_token(struct slice *sql)
{
	static const char *const pairs[][2] = { { "--", "\n" }, { "/*", "*/" }, { "'", "'" }, { "\"", "\"" } };
	struct slice token = { sql->s, 1 + (sql->s[0] == '$' ? payload_span(payload_skip(*sql, 1), "0123456789") : 0) };
	for (size_t i = 0; i < ARRAY_LEN(pairs); i++)
		if (payload_begins(*sql, pairs[i][0]))
			token.n = sql->n - text_after(payload_skip(*sql, strlen(pairs[i][0])), pairs[i][1]).n;
	*sql = payload_skip(*sql, token.n);
	return token;
}

/* Leaves out comments, and replaces $1 with its value. `bind` lists the formats, and then the values. */
static void pg_print_sql(struct buf *b, struct slice definition, struct slice bind)
{
	size_t formats = pg_int(&bind, 2); /* a single one applies to all */
	struct slice sql = text_take(&definition, '\0'), values = payload_skip(bind, 2 * formats);
	for (int64_t count = (int64_t)pg_int(&values, 2), n; sql.n && b->n < ASSEMBLY_KEPT_MAX;) {
		struct slice token = sql_take_token(&sql), value = values, type = payload_skip(definition, 2);
		bool is_bound = token.s[0] == '$' && slice_int(payload_skip(token, 1), &n) && n && n <= count;
		struct slice format = payload_skip(bind, is_bound && formats > 1 ? 2 * (size_t)(n - 1) : 0);
		for (; is_bound && n > 1 && value.n; n--, type = payload_skip(type, 4)) {
			size_t size = pg_int(&value, 4);
			value = payload_skip(value, size == UINT32_MAX ? 0 : size);
		}
		if (is_bound && value.n >= 4)
			pg_print_value(b, &value, pg_int(&type, 4), formats && pg_int(&format, 2));
		else if (!payload_span(token, token.n > 1 ? "-/" : BODY_SPACES))
			buf_slice(b, payload_start(token, ASSEMBLY_KEPT_MAX));
		else if (b->n && b->s[b->n - 1] != ' ')
			buf_char(b, ' ');
	}
}

/* A new name displaces the oldest one. */
static struct pg_statement *pg_statement_of(struct postgres *pg, struct slice name)
{
	uint64_t hash = hash_bytes(1, name.s, name.n);
	for (int i = 0; i < PG_STATEMENTS; i++)
		if (pg->statement[i].name_hash == hash)
			return &pg->statement[i];
	struct pg_statement *s = &pg->statement[pg->statements_seen++ % PG_STATEMENTS];
	s->name_hash = hash;
	s->definition.n = 0;
	return s;
}

/* This and pg_take_reply print what a unit says. If it is a message, they return a text that begins with its type. */
static struct slice pg_take_request(struct postgres *pg, char type, struct slice body, struct buf *text)
{
	uint64_t code = type ? 0 : pg_int(&body, 4);
	if (code == PG_SSL || code == PG_GSS) {
		buf_str(text, code == PG_SSL ? "SSL request" : "GSS request");
		pg->awaits_encryption = true;
	} else if (code == PG_CANCEL) {
		buf_str(text, "CANCEL request");
	} else if (!type) {
		const char *user = memmem(body.s, body.n, "user", sizeof "user");
		struct slice name = user ? payload_skip(body, (size_t)(user - body.s) + sizeof "user") : SLICE("");
		buf_printf(text, "log in as %.*s", SLICE_ARG(name));
	} else if (type == 'Q') {
		pg_print_sql(text, payload_skip(body, payload_span(body, ";")), SLICE(""));
		buf_str(text, text->n ? "" : "empty query");
	} else if (type == 'P') {
		struct pg_statement *s = pg_statement_of(pg, text_take(&body, '\0'));
		s->definition.n = 0;
		buf_slice(&s->definition, body);
		buf_str(text, "PREPARE ");
		pg_print_sql(text, body, SLICE(""));
	} else if (type == 'B') {
		text_take(&body, '\0'); /* the portal */
		struct slice name = text_take(&body, '\0');
		pg_print_sql(text, buf_as_slice(&pg_statement_of(pg, name)->definition), body);
		if (!text->n)
			buf_printf(text, "EXECUTE %.*s", SLICE_ARG(name.n ? name : SLICE("unnamed statement")));
	} else if (type == 'p' || type == 'X') {
		buf_str(text, type == 'p' ? "credentials (hidden)" : "log out");
	} else {
		buf_str(text, type == 'S' ? "sync" : "");
	}
	return type == 'Q' || type == 'B' || code == PG_CANCEL ? buf_as_slice(text) : SLICE("");
}

static void pg_take_row(struct postgres *pg, struct slice row)
{
	enum { BEFORE_TYPE = 6, TYPE_TO_FORMAT = 10 };
	struct slice columns = payload_skip(buf_as_slice(&pg->columns), 2);
	const char *separator = pg->row_count++ ? ", " : "";
	for (pg_int(&row, 2); row.n >= 4 && pg->rows.n < DECODED_TEXT_SIZE; separator = " ") {
		struct slice name = text_take(&columns, '\0'), type = payload_skip(columns, BEFORE_TYPE);
		buf_str(&pg->rows, separator);
		if (name.n && !slice_is(name, "?column?"))
			buf_printf(&pg->rows, "%.*s=", SLICE_ARG(name));
		columns = payload_skip(type, TYPE_TO_FORMAT);
		pg_print_value(&pg->rows, &row, pg_int(&type, 4), pg_int(&columns, 2));
	}
}

/* The tag "INSERT 0 1" becomes "1 row inserted". */
static void pg_print_result(struct buf *b, struct postgres *pg, struct slice tag)
{
	static const char *const verbs[][2] = { { "INSERT 0 ", "inserted" }, { "UPDATE ", "updated" },
		{ "DELETE ", "deleted" }, { "COPY ", "copied" } };
	if (pg->row_count > 1 || slice_is(tag, "SELECT 0"))
		buf_printf(b, "%zu rows%s", pg->row_count, pg->rows.n ? ": " : "");
	buf_slice(b, buf_as_slice(&pg->rows));
	for (size_t i = 0; !b->n && i < ARRAY_LEN(verbs); i++) {
		struct slice n = text_after(tag, verbs[i][0]);
		if (n.n)
			buf_printf(b, "%.*s row%s %s", SLICE_ARG(n), slice_is(n, "1") ? "" : "s", verbs[i][1]);
	}
	if (!b->n)
		buf_printf(b, "%.*s ok", SLICE_ARG(tag));
}

static struct slice pg_take_reply(struct postgres *pg, char type, struct slice body, struct buf *text)
{
	struct slice name = SLICE("");
	if (type == 'T') {
		pg->columns.n = 0;
		buf_slice(&pg->columns, body);
	} else if (type == 'D') {
		pg_take_row(pg, body);
		buf_printf(text, "part: result from row %zu", pg->row_count);
	} else if (type == 'C' || type == 's') { /* the latter ends a batch of a cursor's rows */
		name = type == 'C' ? text_take(&body, '\0') : SLICE("FETCH");
		pg_print_result(text, pg, name);
	} else if (type == 'E' || type == 'N') {
		name = type == 'E' ? SLICE("ERROR") : name;
		for (struct slice field; (field = text_take(&body, '\0')).n;)
			if (payload_span(field, "SM")) /* the severity and the message */
				buf_printf(text, "%s%.*s", text->n ? " " : "", SLICE_ARG(payload_skip(field, 1)));
	} else if (type == 'A') {
		body = payload_skip(body, 4);
		struct slice channel = text_take(&body, '\0');
		buf_printf(text, "NOTIFY %.*s %.*s", SLICE_ARG(channel), SLICE_ARG(body));
		name = SLICE("NOTIFY");
	} else if (type == 'R') {
		uint64_t step = pg_int(&body, 4);
		buf_str(text, step && step != PG_SASL_FINAL ? "authentication" : "logged in");
	} else if (strchr("1GWZ", type)) {
		buf_str(text, type == '1' ? "prepared" : "ready");
	}
	if (strchr("CsEZ", type))
		pg->columns.n = pg->rows.n = pg->row_count = 0;
	return name;
}

/* Shows no value that follows the word "password", as in ALTER ROLE. */
static void pg_report(struct reading *r, struct slice name, const char *suffix, const char *text)
{
	const char *word = strcasestr(text, "password"), *secret = word ? strpbrk(word, "'$=") : NULL;
	size_t shown = secret ? (size_t)(secret - text) + (*secret == '=') : strlen(text);
	struct buf label = BUF_EMPTY;
	body_print(&label, (struct unit){ { text, shown }, shown });
	buf_str(&label, secret ? "(hidden)" : "");
	char type[CALL_NAME_SIZE];
	struct slice keyword = payload_start(payload_type_of(payload_skip(name, payload_span(name, "("))), sizeof type / 2);
	snprintf(type, sizeof type, "%.*s%s", SLICE_ARG(keyword), suffix);
	for (size_t i = 0; i < keyword.n; i++)
		type[i] = (char)toupper(type[i]);
	if (strcmp(type, "ERROR") == 0) /* it outweighs the results before it */
		snprintf(r->out->name, sizeof r->out->name, "%s", type);
	if (name.n)
		decoded_add(r->out, type, "", buf_as_slice(&label));
	else if (!r->out->text[0])
		decoded_set_context(r->out, buf_cstr(&label));
	buf_done(&label);
}

static void postgres_take(struct reading *r, struct unit u)
{
	struct postgres *pg = r->state;
	char type = u.start.s[0];
	struct slice body = payload_skip(u.start, type ? PG_HEADER : 4), name = SLICE("");
	struct buf text = BUF_EMPTY;
	bool is_server = r->side != pg->client_side;
	pg->is_intact |= !type;
	pg->is_replicating |= type == 'W';
	pg->awaits_encryption = false;
	if (u.size == 1) {
		r->ends_protocol = type != 'N';
		buf_str(&text, r->ends_protocol ? "encryption accepted" : "no encryption");
	} else if (type == 'd') {
		name = pg->is_replicating ? SLICE("REPLICATION") : SLICE("COPY");
		buf_str(&text, pg->is_replicating ? "replication " : "COPY data ");
		body_print(&text, (struct unit){ body, u.size - PG_HEADER });
	} else {
		name = is_server ? pg_take_reply(pg, type, body, &text) : pg_take_request(pg, type, body, &text);
	}
	pg_report(r, name, is_server && strchr("Cs", type) ? " reply" : "", text.n ? text.s : "");
	buf_done(&text);
}

/* An opening message has no type, so it begins with a zero byte of its length. */
static int64_t pg_message_size(struct slice s, bool is_server)
{
	if (s.n < PG_HEADER)
		return UNIT_INCOMPLETE;
	size_t has_type = s.s[0] || is_server, size = has_type + big_endian_at(s.s + has_type, 4);
	bool is_known = !has_type || payload_span(s, is_server ? "123ACDEGHIKNRSTVWZcdnstv" : "BCDEFHPQSXcdfp");
	return is_known && size >= PG_HEADER && size < UNIT_SIZE_MAX ? (int64_t)size : UNIT_INVALID;
}

/* The last message, if the bytes are whole messages; or else empty. */
static struct slice pg_last_message(struct slice s, bool is_server)
{
	int64_t size;
	while ((size = pg_message_size(s, is_server)) > 0 && (size_t)size < s.n)
		s = payload_skip(s, (size_t)size);
	return size > 0 && (size_t)size == s.n ? s : SLICE("");
}

/* An opening message; or, if that was missed, a query, a password or a Sync. */
static bool pg_is_from_client(struct slice s)
{
	uint64_t code = s.n >= PG_OPENING_HEADER && !s.s[0] ? big_endian_at(s.s + 4, 4) : 0;
	struct slice last = pg_last_message(s, false);
	if (code >> 16 == PG_VERSION)
		return memmem(s.s, s.n, "user", sizeof "user");
	return (code >= PG_CANCEL && code <= PG_GSS) || (payload_span(last, "Qp") && !s.s[s.n - 1]) ||
		(slice_eq(last, SLICE("S\0\0\0\4")) && s.n > last.n);
}

static bool postgres_recognizes(const struct reading *r, struct slice s)
{
	const struct postgres *pg = r->state;
	if (pg && pg->knows_client)
		return pg->is_intact || pg_last_message(s, r->side != pg->client_side).n;
	return pg_is_from_client(s);
}

static int64_t postgres_measure(struct reading *r, struct slice s)
{
	struct postgres *pg = r->state;
	pg->client_side = pg->knows_client ? pg->client_side : r->side;
	pg->knows_client = true;
	bool is_server = r->side != pg->client_side;
	return is_server && pg->awaits_encryption && payload_span(s, "SGN") ? 1 : pg_message_size(s, is_server);
}

/* Clients redefine the unnamed statement all the time, but hardly ever a named one. */
static void postgres_lose(struct reading *r)
{
	struct postgres *pg = r->state;
	pg->is_intact = pg->awaits_encryption = false;
	pg->columns.n = pg->rows.n = pg->row_count = pg_statement_of(pg, SLICE(""))->definition.n = 0;
}

static void postgres_done(void *state)
{
	struct postgres *pg = state;
	for (int i = 0; i < PG_STATEMENTS; i++)
		buf_done(&pg->statement[i].definition);
	buf_done(&pg->columns);
	buf_done(&pg->rows);
}

const struct framing framing_postgres = { .state_size = sizeof(struct postgres), .has_secrets = true,
	.recognizes = postgres_recognizes, .measure = postgres_measure, .take = postgres_take, .lose = postgres_lose,
	.done = postgres_done };

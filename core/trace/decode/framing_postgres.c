/* framing_postgres.c - PostgreSQL's protocol, version 3 (its manual, "Message Formats"). A statement is reported when
 * its parameters are bound, and a result when its command completes. Logging in and preparing are not messages.
 *
 * Drivers have a statement described once, and pipeline their requests. So a queue of the open requests tells which
 * statement a reply is about. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "framing.h"

enum { PG_HEADER = 5, PG_OPENING_HEADER = 8, PG_VERSION = 3, PG_CANCEL = 80877102, PG_SSL, PG_GSS };
enum { PG_SASL_FINAL = 12, PG_OBJECTS = 128, PG_QUEUE_MAX = 1 << 20 };
enum pg_type { /* from the catalogue pg_type */
	PG_BOOL = 16, PG_BYTEA, PG_NAME = 19, PG_INT8, PG_INT2, PG_INT4 = 23, PG_TEXT = 25, PG_OID, PG_JSON = 114,
	PG_FLOAT4 = 700, PG_FLOAT8, PG_CHAR = 1042, PG_VARCHAR, PG_NUMERIC = 1700, PG_JSONB = 3802,
	PG_FIRST_USER_TYPE = 16384
};

/* What a request is about. */
struct pg_request {
	char type;
	uint64_t statement; /* the hash of its name */
	uint64_t version;   /* of its definition, since a name can be used again; 0: unknown */
	uint64_t text;      /* a bit for each column of the result that is known to be in that format */
};

/* A statement, or a portal, which is a statement with its parameters bound. */
struct pg_object {
	uint64_t name_hash;
	struct pg_request target;
	struct buf definition; /* the start of its SQL, a zero byte, and the types of its parameters */
	struct buf columns;    /* its RowDescription */
	uint64_t described;    /* the version that has these columns */
};

struct postgres {
	bool knows_client, is_intact, awaits_encryption, is_replicating;
	int client_side;
	struct pg_object object[PG_OBJECTS];
	struct buf queue; /* of struct pg_request */
	size_t answered;  /* bytes of the queue */
	size_t objects_seen, definitions, row_count;
	struct buf columns, rows; /* of the current result: a simple query's RowDescription, and the start of its label */
};

/* Past the end of a message, a field is zero or empty. */
static uint64_t pg_int(struct slice *s, size_t bytes)
{
	uint64_t value = s->n >= bytes ? big_endian_at(s->s, bytes) : 0;
	*s = payload_skip(*s, bytes);
	return value;
}

static void pg_skip_value(struct slice *values)
{
	size_t size = pg_int(values, 4);
	*values = payload_skip(*values, size == UINT32_MAX ? 0 : size);
}

/* With the fewest digits that give the same number. */
static void pg_print_float(struct buf *b, struct slice s)
{
	union { uint64_t bits; double value; } wide = { big_endian_at(s.s, s.n) };
	union { uint32_t bits; float value; } narrow = { (uint32_t)wide.bits };
	double value = s.n == 4 ? narrow.value : wide.value;
	char text[32];
	for (int digits = s.n == 4 ? 6 : 15; digits <= 17; digits++) {
		snprintf(text, sizeof text, "%.*g", digits, value);
		if ((s.n == 4 ? strtof(text, NULL) : strtod(text, NULL)) == value)
			break;
	}
	buf_str(b, text);
}

/* Its digits have the base 10,000. False if it is not a finite number of a readable length. */
static bool pg_print_numeric(struct buf *b, struct slice s)
{
	enum { NEGATIVE = 0x4000, PLACES_MAX = 100 };
	uint64_t count = pg_int(&s, 2);
	int weight = (int16_t)pg_int(&s, 2), sign = (int)pg_int(&s, 2), scale = (int)pg_int(&s, 2);
	if (s.n != 2 * count || (sign & ~NEGATIVE) || abs(weight) > PLACES_MAX || scale > PLACES_MAX)
		return false;
	int top = weight > 0 ? weight : 0;
	buf_str(b, sign ? "-" : "");
	for (int place = top; 4 * place > -scale - 4; place--)
		buf_printf(b, place == -1 ? ".%0*d" : "%0*d", place == top ? 1 : 4, place <= weight ? (int)pg_int(&s, 2) : 0);
	b->n -= (size_t)(-scale & 3);
	b->s[b->n] = '\0';
	return true;
}

/* Takes a value. A binary number may look like text, so without its type only its size is shown. */
static void pg_print_value(struct buf *b, struct slice *values, uint64_t type, bool is_binary)
{
	size_t size = pg_int(values, 4);
	struct slice s = payload_start(*values, size < DECODED_TEXT_SIZE ? size : DECODED_TEXT_SIZE);
	bool is_word = s.n == size && is_binary && (size == 2 || size == 4 || size == 8);
	bool is_decimal = size && payload_span(s, "-.0123456789") == size;
	bool may_be_text = !is_word || type == PG_TEXT || type == PG_CHAR || type == PG_VARCHAR || type == PG_JSON ||
		type == PG_BYTEA || type == PG_NAME || (type >= PG_FIRST_USER_TYPE && !is_decimal); /* such as an enum */
	*values = payload_skip(*values, size == UINT32_MAX ? 0 : size);
	if (is_binary && type == PG_JSONB && payload_begins(s, "\1")) { /* its version */
		s = payload_skip(s, 1);
		size--;
		may_be_text = true;
	}
	if (size == UINT32_MAX)
		buf_str(b, "NULL");
	else if (type == PG_BOOL && size == 1)
		buf_str(b, payload_span(s, "\1tTyY1") ? "true" : "false");
	else if (is_word && (type == PG_INT2 || type == PG_INT4 || type == PG_INT8))
		buf_int(b, (int64_t)(big_endian_at(s.s, size) << (64 - 8 * size)) >> (64 - 8 * size));
	else if (is_word && type == PG_OID)
		buf_int(b, (int64_t)big_endian_at(s.s, size));
	else if (is_word && (type == PG_FLOAT4 || type == PG_FLOAT8))
		pg_print_float(b, s);
	else if (is_binary && type == PG_NUMERIC && size >= 8 && pg_print_numeric(b, s))
		return;
	else if (is_decimal && may_be_text)
		buf_slice(b, s);
	else if (!size || (may_be_text && payload_is_text(s)))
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
		for (; is_bound && n > 1 && value.n; n--, type = payload_skip(type, 4))
			pg_skip_value(&value);
		if (is_bound && value.n >= 4)
			pg_print_value(b, &value, pg_int(&type, 4), formats && pg_int(&format, 2));
		else if (!payload_span(token, token.n > 1 ? "-/" : BODY_SPACES))
			buf_slice(b, payload_start(token, ASSEMBLY_KEPT_MAX));
		else if (b->n && b->s[b->n - 1] != ' ')
			buf_char(b, ' ');
	}
}

/* A new name displaces the oldest one. */
static struct pg_object *pg_object_of(struct postgres *pg, uint64_t name_hash)
{
	for (int i = 0; i < PG_OBJECTS; i++)
		if (pg->object[i].name_hash == name_hash)
			return &pg->object[i];
	struct pg_object *o = &pg->object[pg->objects_seen++ % PG_OBJECTS];
	o->name_hash = name_hash;
	o->target = (struct pg_request){ .statement = name_hash };
	o->described = o->definition.n = o->columns.n = 0;
	return o;
}

/* Takes a name. `kind` is 'S' for a statement, or 'P' for a portal. */
static struct pg_object *pg_take_object(struct postgres *pg, struct slice *body, uint64_t kind)
{
	struct slice name = text_take(body, '\0');
	return pg_object_of(pg, hash_bytes(kind, name.s, name.n));
}

static void pg_keep(struct buf *b, struct slice s)
{
	b->n = 0;
	buf_slice(b, s);
}

/* --- open requests --- */

/* All zero if none is known. */
static struct pg_request pg_oldest_request(const struct postgres *pg)
{
	struct pg_request request = { 0 };
	if (pg->answered < pg->queue.n)
		memcpy(&request, pg->queue.s + pg->answered, sizeof request);
	return request;
}

/* A Bind ends with the formats of the result's columns. A single one applies to all, and none means text. */
static uint64_t pg_text_columns(struct slice bind)
{
	size_t formats = pg_int(&bind, 2);
	bind = payload_skip(bind, 2 * formats);
	for (uint64_t values = pg_int(&bind, 2); values && bind.n; values--)
		pg_skip_value(&bind);
	uint64_t binary = bind.n ? 0 : UINT64_MAX; /* the end of a long message is not kept */
	formats = pg_int(&bind, 2);
	for (size_t i = 0; i < formats && i < 64; i++)
		binary |= pg_int(&bind, 2) << i;
	return ~(formats == 1 ? -binary : binary);
}

/* Keeps a description with its statement, and removes the requests that this reply ends. After an error, the server
 * skips all requests up to a Sync. */
static void pg_match_reply(struct postgres *pg, char type, struct slice body)
{
	struct pg_request request = pg_oldest_request(pg);
	struct pg_object *s = request.type == 'D' ? pg_object_of(pg, request.statement) : NULL;
	if (s && type == 'T') {
		pg_keep(&s->columns, body);
		s->described = request.version;
	} else if (s && type == 't' && s->definition.n && s->target.version == request.version) {
		s->definition.n = strlen(s->definition.s);
		buf_char(&s->definition, '\0');
		buf_slice(&s->definition, body);
	}
	for (; type == 'Z' && !strchr("SQF", request.type); request = pg_oldest_request(pg))
		pg->answered += sizeof request;
	if ((s && strchr("Tn", type)) || (request.type == 'E' && strchr("CsI", type)) || (request.type && type == 'Z'))
		pg->answered += sizeof request;
	if (pg->answered > pg->queue.n / 2) {
		memmove(pg->queue.s, pg->queue.s + pg->answered, pg->queue.n -= pg->answered);
		pg->answered = 0;
	}
}

/* --- messages --- */

/* This and pg_take_reply print what a unit says. If it is a message, they return a text that begins with its type. */
static struct slice pg_take_request(struct postgres *pg, char type, struct slice body, struct buf *text)
{
	uint64_t code = type ? 0 : pg_int(&body, 4);
	struct pg_request request = { 0 };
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
		struct pg_object *s = pg_take_object(pg, &body, 'S');
		s->target.version = ++pg->definitions;
		pg_keep(&s->definition, body);
		buf_str(text, "PREPARE ");
		pg_print_sql(text, body, SLICE(""));
	} else if (type == 'B') {
		struct pg_object *portal = pg_take_object(pg, &body, 'P');
		struct slice name = text_before(body, '\0');
		const struct pg_object *s = pg_take_object(pg, &body, 'S');
		portal->target = s->target;
		portal->target.text = pg_text_columns(body);
		pg_print_sql(text, buf_as_slice(&s->definition), body);
		if (!text->n)
			buf_printf(text, "EXECUTE %.*s", SLICE_ARG(name.n ? name : SLICE("unnamed statement")));
	} else if (type == 'D' || type == 'E') {
		uint64_t kind = type == 'D' ? pg_int(&body, 1) : 'P';
		request = pg_take_object(pg, &body, kind)->target;
	} else if (type == 'c' || type == 'f') { /* the server has ignored a Sync that came during this COPY */
		if (pg_oldest_request(pg).type == 'E')
			pg->queue.n = pg->answered + sizeof request;
	} else if (type == 'p' || type == 'X') {
		buf_str(text, type == 'p' ? "credentials (hidden)" : "log out");
	} else {
		buf_str(text, type == 'S' ? "sync" : "");
	}
	if (pg->queue.n >= PG_QUEUE_MAX)
		pg->queue.n = pg->answered = 0;
	request.type = type;
	if (type && strchr("DESQF", type))
		buf_add(&pg->queue, &request, sizeof request);
	return type == 'Q' || type == 'B' || code == PG_CANCEL ? buf_as_slice(text) : SLICE("");
}

static void pg_take_row(struct postgres *pg, struct slice row)
{
	enum { BEFORE_TYPE = 6, TYPE_TO_FORMAT = 10 };
	struct pg_request request = pg_oldest_request(pg);
	const struct pg_object *s = request.type == 'E' ? pg_object_of(pg, request.statement) : NULL;
	struct slice columns = buf_as_slice(s ? &s->columns : &pg->columns);
	if (pg_int(&columns, 2) != pg_int(&row, 2) || (s && s->described != request.version))
		columns = SLICE("");
	const char *separator = pg->row_count++ ? ", " : "";
	for (int i = 0; row.n >= 4 && pg->rows.n < DECODED_TEXT_SIZE; i++, separator = " ") {
		struct slice name = text_take(&columns, '\0'), type = payload_skip(columns, BEFORE_TYPE);
		buf_str(&pg->rows, separator);
		if (name.n && !slice_is(name, "?column?"))
			buf_printf(&pg->rows, "%.*s=", SLICE_ARG(name));
		columns = payload_skip(type, TYPE_TO_FORMAT);
		bool is_binary = !columns.n || pg_int(&columns, 2); /* unless it is known to be text */
		pg_print_value(&pg->rows, &row, pg_int(&type, 4), s ? !(request.text >> i % 64 & 1) : is_binary);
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
	pg_match_reply(pg, type, body);
	if (type == 'T') {
		pg_keep(&pg->columns, body);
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
	if (strchr("2CsEZ", type))
		pg->columns.n = pg->rows.n = pg->row_count = 0;
	return name;
}

static void pg_report(struct reading *r, struct slice name, const char *suffix, const char *text)
{
	struct buf label = BUF_EMPTY;
	body_print(&label, (struct unit){ slice_of(text), strlen(text) });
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

/* Clients redefine the unnamed statement and portal all the time, but hardly ever a named one. */
static void postgres_lose(struct reading *r)
{
	struct postgres *pg = r->state;
	pg->is_intact = pg->awaits_encryption = false;
	pg->columns.n = pg->rows.n = pg->row_count = pg->queue.n = pg->answered = 0;
	pg_take_object(pg, &SLICE(""), 'S')->name_hash = 0;
	pg_take_object(pg, &SLICE(""), 'P')->name_hash = 0;
}

static void postgres_done(void *state)
{
	struct postgres *pg = state;
	for (int i = 0; i < PG_OBJECTS; i++) {
		buf_done(&pg->object[i].definition);
		buf_done(&pg->object[i].columns);
	}
	buf_done(&pg->queue);
	buf_done(&pg->columns);
	buf_done(&pg->rows);
}

const struct framing framing_postgres = { .state_size = sizeof(struct postgres),
	.recognizes = postgres_recognizes, .measure = postgres_measure, .take = postgres_take, .lose = postgres_lose,
	.done = postgres_done };

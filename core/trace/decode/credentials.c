#include "credentials.h"

#include <ctype.h>
#include <strings.h>

#include "framing.h"
#include "packet_record.h"

enum { PORT_DIGITS = 5, SECRET_HELD = 16 /* bytes that show that a line is inside a secret */ };

/* A list has commas around each name, ignores case, and has '-' for both '-' and '_', and '{' for both '{' and '['.
 * A plain "token" or "key" is missing on purpose: fencing tokens and the keys of a store are what users come to see.
 *
 * Whatever follows a word with one of these endings is secret, unless it is one of the harmless words. The last
 * two endings begin PostgreSQL's and Redis's echoes of a malformed command. */
static const char secret_names[] = ",password,passwd,api-key,apikey,api-token,auth-token,access-token,accesstoken,"
	"refresh-token,security-token,session-token,csrf-token,csrftoken,xsrf-token,private-token,vault-token,consul-token,"
	"secret-key,client-secret,requirepass,masterauth,primaryauth,auth-pass,sentinel-pass,key-file-pass,"
	"{\"authorization,-authorization,{\"cookie,set-cookie,at or near,setuser modifier,";
static const char harmless_words[] = ",authentication,pair,for,from,text,varchar,";
/* These also occur as ordinary words, so they count only before ':' or '='. The last one begins Redis's echo of a
 * command that it does not know. */
static const char secret_field_names[] = ",authorization,cookie,id-token,idtoken,websocket-protocol,\"pass,jwt,"
	"args beginning with,";
static const char login_commands[] = ",hello,migrate,acl,config,sentinel,";
static const char login_keywords[] = ",auth,auth2,setuser,";

static char folded(char c)
{
	return c == '_' ? '-' : (char)(c | ' ');
}

/* The length of the first name in the list with which the text ends; or 0. */
static size_t ending_in(struct slice text, const char *names)
{
	if (text.n < 3)
		return 0;
	const char *last = text.s + text.n - 1, tail[] = { folded(last[-2]), folded(last[-1]), folded(*last), ',', 0 };
	while ((names = strstr(names, tail))) {
		names += 2;
		size_t n = 0;
		while (n < text.n && *(names - n) != ',' && *(names - n) == folded(*(last - n)))
			n++;
		if (*(names - n) == ',')
			return n;
	}
	return 0;
}

static bool is_one_of(struct slice word, const char *names)
{
	return word.n && ending_in(word, names) == word.n;
}

/* --- secrets in a line --- */

/* The text follows "://". A user without a password may be a token. If the text breaks off before an '@', anything but
 * a port may be a password. */
static struct slice find_uri_password(struct slice text)
{
	struct slice uri = text_before(text_before(text_before(text, ' '), '\t'), '"'), user = text_before(uri, ':');
	struct slice rest = payload_skip(uri, user.n + 1), authority = text_before(user, '/');
	const char *at = memrchr(rest.s, '@', rest.n);
	size_t digits = payload_span(rest, "0123456789");
	bool is_port = digits && digits <= PORT_DIGITS && (digits == rest.n || !isalpha((uint8_t)rest.s[digits])) &&
		!text_after(text_before(rest, '/'), "@").n;
	bool has_token = memchr(authority.s, '@', authority.n) || text_after(authority, "..").n;
	if (is_port || !rest.n || authority.n < user.n || payload_begins(user, "["))
		return has_token ? text_before(authority, '@') : SLICE("");
	if (has_token && !at)
		return uri;
	if (at)
		return (struct slice){ rest.s, (size_t)(at - rest.s) };
	return uri.n == text.n || text_after(rest, "..").n ? rest : SLICE("");
}

/* The text follows the scheme of a percent-encoded URI, which is hidden whole if it has an '@' or may yet get one. */
static struct slice find_encoded_uri(struct slice text)
{
	struct slice uri = text_before(text_before(text, ' '), '&');
	bool is_open = uri.n == text.n && !text_after(payload_skip(uri, strlen("%2F")), "%2").n;
	return is_open || memmem(uri.s, uri.n, "%40", 3) ? uri : SLICE("");
}

/* A string in double quotes, or else the rest of the line. */
static struct slice find_value(struct slice rest)
{
	rest = payload_skip(rest, payload_span(rest, " \t"));
	size_t quoted = payload_begins(rest, "\"") ? body_json_extent(rest) : 0;
	return quoted > 1 && !payload_begins(payload_skip(rest, quoted), "; ") ? (struct slice){ rest.s + 1, quoted - 2 } :
		rest;
}

/* The text follows a secret's name, as in `password x`, `<password>x` or `["password","x"]`. */
static struct slice find_loose_value(struct slice rest)
{
	rest = payload_skip(rest, payload_span(rest, "\"'\\>"));
	rest = payload_skip(rest, payload_span(rest, " \t"));
	struct slice word = { rest.s, 0 };
	while (word.n < rest.n && !strchr(" ,()", rest.s[word.n]))
		word.n++;
	bool is_harmless = word.n < rest.n && is_one_of(word, harmless_words);
	return is_harmless || payload_span(rest, ":=") ? SLICE("") : rest;
}

/* The first one; or empty. In SQL, a value may come long after the word "password", as in an INSERT. */
static struct slice find_secret(struct slice line)
{
	struct slice secret = SLICE("");
	bool follows_password = false;
	for (size_t i = 1; i < line.n && !secret.n; i++) {
		char c = line.s[i];
		if ((c | ' ') == 'd')
			follows_password |= i >= 7 && (line.s[i - 3] | ' ') == 'w' && !strncasecmp(line.s + i - 7, "password", 8);
		if (isalnum((uint8_t)c))
			continue;
		struct slice name = { line.s, i }, rest = payload_skip(line, i + 1);
		if (c == ':' || c == '=') {
			while (name.n && strchr(" \"'\\]", name.s[name.n - 1]))
				name.n--;
			if (payload_begins(rest, "//") || payload_begins(rest, "\\/\\/"))
				secret = find_uri_password(payload_skip(rest, payload_span(rest, "\\/")));
			else if (ending_in(name, secret_names) || ending_in(name, secret_field_names) ||
				(c == '=' && follows_password) || (payload_begins(rest, "\"") && ending_in(name, ",pass,")))
				secret = find_value(rest);
		} else if (follows_password && (c == '\'' || c == '$')) {
			secret = payload_skip(line, i);
		} else if (strchr(" \t\"'\\>%", c) && ending_in(name, secret_names)) {
			secret = find_loose_value(payload_skip(line, i));
		} else if ((c == '/' && ending_in(name, ",%3a,")) || (c == '%' && ending_in(name, ",%3a%2f,"))) {
			secret = find_encoded_uri(payload_skip(line, i));
		}
	}
	return secret;
}

/* Takes a line of Redis's protocol: one argument, or else an inline command. Returns its secret end; or empty. */
static struct slice take_command_line(struct credential_command *c, struct slice line, bool is_argument)
{
	if (c->secret_arguments > 0)
		return line;
	do {
		line = payload_skip(line, payload_span(line, " \t"));
		struct slice word = text_before(text_before(line, ' '), '\t');
		line = payload_skip(line, word.n + 1);
		if (is_argument && !line.n && ending_in(word, secret_names))
			c->secret_arguments = 2; /* including this one */
		else if (c->may_log_in ? is_one_of(word, login_keywords) : !c->has_name && is_one_of(word, ",auth,"))
			c->secret_arguments = c->arguments + !is_argument;
		c->may_log_in |= !c->has_name && is_one_of(word, login_commands);
		c->has_name = true;
	} while (line.n && c->may_log_in && c->secret_arguments <= 0);
	return c->secret_arguments > 0 ? line : SLICE("");
}

/* --- streams --- */

/* Prints a line from `shown` on, and returns the length of the secret that reaches its end; or 0. */
static size_t print_line(struct buf *b, struct slice line, const char *shown, struct slice secret_end, bool *has_secret)
{
	const char *end = line.s + line.n;
	for (line.n -= secret_end.n;;) {
		struct slice secret = find_secret(line);
		if (!secret.n && !(secret = secret_end).n)
			break;
		const char *after = secret.s + secret.n;
		if (after > shown) {
			buf_add(b, shown, secret.s > shown ? (size_t)(secret.s - shown) : 0);
			buf_str(b, "(hidden)");
			shown = after;
		}
		*has_secret = true;
		if (after == end)
			return secret.n;
		line = payload_skip(line, (size_t)(after - line.s));
	}
	buf_add(b, shown, shown < end ? (size_t)(end - shown) : 0);
	return 0;
}

/* An unfinished line is searched again together with its next piece, so only a line's end changes the command. */
static bool print_stream(struct buf *b, struct credential_scan *s, struct slice bytes)
{
	struct buf joined = BUF_EMPTY;
	bool has_secret = false;
	while (bytes.n) {
		struct slice rest = bytes, line = payload_take_line(&rest), piece = { bytes.s, bytes.n - rest.n };
		struct slice line_end = payload_skip(piece, line.n);
		size_t held = s->held;
		if (held) {
			buf_add(&joined, s->line, held);
			buf_slice(&joined, piece);
			line = payload_take_line(&(struct slice){ buf_cstr(&joined), held + piece.n });
		}
		bool is_argument = s->argument_left > 0;
		struct credential_command c = s->command;
		int64_t size = 0;
		bool is_size = !is_argument && payload_span(line, "*$") && slice_int(payload_skip(line, 1), &size);
		if (!is_argument && !(is_size && line.s[0] == '$'))
			c = (struct credential_command){ .arguments = size };
		struct slice secret_end = is_size ? SLICE("") : take_command_line(&c, line, is_argument);
		bool is_needed = b->n <= DECODED_TEXT_SIZE || !line_end.n; /* no record has room for more */
		size_t open_secret = is_needed ? print_line(b, line, line.s + held, secret_end, &has_secret) : 0;
		buf_slice(b, line_end);
		s->argument_left -= is_argument ? (int64_t)piece.n : 0;
		if (open_secret > SECRET_HELD)
			line.n -= open_secret - SECRET_HELD;
		s->held = line.n < sizeof s->line ? line.n : sizeof s->line;
		memcpy(s->line, line.s + line.n - s->held, s->held);
		bytes = rest;
		if (!line_end.n)
			break;
		if (is_argument && s->argument_left <= 0) {
			c.arguments -= c.arguments > 0;
			c.secret_arguments -= c.secret_arguments > 0;
		}
		if (is_size && line.s[0] == '$' && size >= 0 && size < UNIT_SIZE_MAX)
			s->argument_left = size + 2;
		s->command = c;
		s->held = 0;
		s->has_lines = true;
	}
	buf_done(&joined);
	return has_secret;
}

void credentials_print_label(struct buf *b, struct slice label)
{
	print_stream(b, &(struct credential_scan){ 0 }, label);
}

bool credentials_in_piece(struct credential_scan *s, struct slice piece)
{
	struct buf line = BUF_EMPTY, shown = BUF_EMPTY;
	for (size_t i = 0; i < piece.n; i++)
		buf_char(&line, (uint8_t)piece.s[i] < ' ' ? ' ' : piece.s[i]);
	print_stream(&shown, s, buf_as_slice(&line));
	bool has_secret = strstr(buf_cstr(&shown), "(hidden)");
	buf_done(&shown);
	buf_done(&line);
	return has_secret;
}

/* In a protocol without lines, a reply ends a message. A server's reply may have no recognizable beginning, but it
 * begins after a request if the reply before it has ended. */
void credentials_take_turn(struct credential_scan *s, bool answers_request)
{
	if (!s->has_lines && !s->lacks_context)
		*s = (struct credential_scan){ 0 };
	if (answers_request && s->has_lines && !s->held && s->argument_left <= 0)
		s->lacks_context = false;
}

static bool begins_http(struct slice s)
{
	struct slice after_method = payload_skip(s, payload_span(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"));
	return payload_begins(s, "HTTP/1.") || (after_method.n < s.n && payload_begins(after_method, " /"));
}

static bool begins_redis(struct slice s)
{
	return payload_begins(s, "+OK\r\n") || payload_begins(s, "+PONG\r\n") ||
		(payload_begins(s, "*") && payload_begins(payload_skip(s, payload_span(s, "*0123456789")), "\r\n$"));
}

/* A decoder's label has the body, so only the head of an HTTP message is kept. A missing context returns with the next
 * recognizable message, or after a line that ends in a bare LF, which neither Redis nor a header does. */
bool credentials_print_packet(struct buf *b, struct credential_scan *s, struct slice payload, bool is_framed)
{
	if (!payload.n)
		return false;
	bool is_midway = is_framed || s->lacks_context, is_http = begins_http(payload);
	bool is_shown = !is_midway || is_http || (!is_framed && begins_redis(payload));
	bool ends_line = payload.s[payload.n - 1] == '\n', has_secret = false;
	struct slice start = payload_start(payload, PACKET_TEXT_MAX);
	if (is_midway && is_shown)
		*s = (struct credential_scan){ 0 };
	if (is_midway && is_http)
		start.n -= text_after(start, "\r\n\r\n").n;
	if (is_shown || !is_framed)
		has_secret = print_stream(b, s, is_midway && is_http ? start : payload);
	start = payload_skip(start, payload_span(start, "\r\n"));
	if (!is_shown || (start.n && !payload_is_text(payload_take_line(&start))))
		b->n = 0;
	if (is_framed)
		*s = (struct credential_scan){ 0 };
	bool ends_bare_line = ends_line && payload.n > 1 && payload.s[payload.n - 2] != '\r';
	s->lacks_context = is_framed ? !ends_line : (!is_shown || (is_midway && is_http)) && !ends_bare_line;
	return has_secret;
}

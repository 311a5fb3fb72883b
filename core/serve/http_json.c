#include "gateway.h"

#include "base/text.h"
#include "trace/field.h"

void http_respond_json(struct http_request *r, int status, struct slice json, const char *const *headers)
{
	struct buf body = BUF_EMPTY;
	text_add_json(&body, json);
	buf_char(&body, '\n');
	http_respond(r, status, "application/json", buf_as_slice(&body), headers);
	buf_done(&body);
}

static int error_code_of(int status)
{
	if (status == HTTP_UNAVAILABLE || status == HTTP_TOO_MANY)
		return ERROR_UNAVAILABLE;
	return status == HTTP_BAD_REQUEST || status == HTTP_TOO_LARGE ? ERROR_MALFORMED : ERROR_NOT_SUPPORTED;
}

void http_refuse(struct http_request *r, int status, const char *fmt, ...)
{
	struct buf text = BUF_EMPTY, body = BUF_EMPTY;
	va_list ap;
	va_start(ap, fmt);
	buf_vprintf(&text, fmt, ap);
	va_end(ap);
	call_error_print(&body, error_code_of(status), buf_cstr(&text));
	http_respond_json(r, status, buf_as_slice(&body), NULL);
	buf_done(&text);
	buf_done(&body);
}

static int http_status_of(const struct call_result *result)
{
	if (result->status != OP_FAILED)
		return result->status == OP_OK ? HTTP_OK : HTTP_OUTCOME_UNKNOWN;
	if (result->code == ERROR_MALFORMED)
		return HTTP_BAD_REQUEST;
	if (result->code == ERROR_NOT_SUPPORTED || result->code == ERROR_NO_KEY)
		return HTTP_NOT_FOUND;
	return result->code > ERROR_NO_KEY ? HTTP_CONFLICT : HTTP_UNAVAILABLE;
}

/* Values are copied as written, because parsing would round large numbers. */
static void print_reply(struct buf *out, const struct call_result *result)
{
	struct slice key, value;
	buf_char(out, '{');
	for (size_t pos = 0; json_member_next(result->reply, &pos, &key, &value);)
		if (!field_is_message_id(key))
			buf_printf(out, "%s\"%.*s\":%.*s", out->n > 1 ? "," : "", SLICE_ARG(key), SLICE_ARG(value));
	if (result->status == OP_MAYBE)
		buf_printf(out, "%s\"outcome\":\"unknown\"", out->n > 1 ? "," : "");
	buf_char(out, '}');
}

void http_respond_with_result(void *request, const struct call_result *result)
{
	struct buf body = BUF_EMPTY, events = BUF_EMPTY;
	buf_printf(&events, "%llu %llu", (unsigned long long)result->call_seq, (unsigned long long)result->return_seq);
	const char *const headers[] = { "Dlab-Events", events.s, result->node ? "Dlab-Node" : NULL, result->node, NULL };
	print_reply(&body, result);
	http_respond_json(request, http_status_of(result), buf_as_slice(&body), headers);
	buf_done(&events);
	buf_done(&body);
}

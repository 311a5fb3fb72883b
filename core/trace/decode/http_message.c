#include "framing.h"

#include "base/shorten.h"

/* --- labels --- */

struct slice http_xml_rpc_method(struct slice body)
{
	return payload_begins(body, "<?xml") ? text_before(text_after(body, "<methodName>"), '<') : SLICE("");
}

/* XML-RPC's tags would fill the label, so only the text between them is shown. It begins with the method's name. */
static bool print_xml_rpc(struct buf *b, struct slice body)
{
	bool is_response = payload_begins(body, "<?xml") && text_after(body, "<methodResponse>").n;
	if (!is_response && !http_xml_rpc_method(body).n)
		return false;
	while (b->n < DECODED_TEXT_SIZE && (body = text_after(body, ">")).n) {
		struct slice text = text_before(body, '<');
		if (payload_span(text, BODY_SPACES) < text.n)
			buf_printf(b, "%s%.*s", b->n ? " " : "", SLICE_ARG(text));
	}
	return true;
}

/* A long text gives way to the title. */
static void print_text_first(struct buf *b, struct slice text, const char *title)
{
	char start[DECODED_TEXT_SIZE];
	shorten_copy(start, sizeof start - strlen(" ()") - strnlen(title, sizeof start / 2), text);
	buf_printf(b, "%s (%s)", start, title);
}

void http_print_label(struct buf *b, const char *title, struct unit body)
{
	struct buf fields = BUF_EMPTY;
	if (!print_xml_rpc(&fields, body.start))
		body_print(&fields, body);
	bool is_success = title[0] == '2';
	if (fields.n && is_success && payload_is_text(payload_start(body.start, DECODED_TEXT_SIZE)))
		print_text_first(b, buf_as_slice(&fields), title);
	else
		buf_printf(b, "%s%s%s", title, fields.n ? " " : "", buf_cstr(&fields));
	buf_done(&fields);
}

/* --- bodies --- */

void http_body_add(struct http_body *body, struct unit piece, struct decoded *out)
{
	struct buf label = BUF_EMPTY;
	assembly_add(&body->bytes, piece);
	body->has_grown |= piece.size > 0;
	if (credentials_in_piece(&body->credentials, piece.start))
		piece.start = SLICE(""); /* leaves its size */
	if (body->is_shown && piece.size) {
		http_print_label(&label, "chunk", piece);
		decoded_add(out, "chunk", "", buf_as_slice(&label));
	}
	buf_done(&label);
}

static void show_beginning(struct http_body *body, const char *title, struct decoded *out)
{
	if (body->is_shown)
		return;
	struct buf label = BUF_EMPTY;
	http_print_label(&label, title, assembly_unit(&body->bytes));
	decoded_add_part(out, buf_as_slice(&label));
	body->is_shown = true;
	buf_done(&label);
}

void http_body_end_packet(struct http_body *body, const char *title, struct decoded *out)
{
	if (!body->has_grown)
		return;
	if (!body->is_deferred)
		show_beginning(body, title, out);
	body->is_deferred = body->has_grown = false;
}

void http_body_lose(struct http_body *body, const char *title, struct decoded *out)
{
	show_beginning(body, title, out);
	http_body_clear(body);
}

void http_body_report(struct http_body *body, const char *name, const char *title, struct decoded *out)
{
	struct buf label = BUF_EMPTY;
	http_print_label(&label, title, assembly_unit(&body->bytes));
	decoded_add(out, name, "", buf_as_slice(&label));
	buf_done(&label);
	http_body_clear(body);
}

void http_body_clear(struct http_body *body)
{
	assembly_clear(&body->bytes);
	*body = (struct http_body){ 0 };
}

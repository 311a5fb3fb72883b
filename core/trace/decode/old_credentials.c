#include "old_credentials.h"

#include "base/json.h"
#include "framing.h"

static void replace_text(json_t *record, const char *key, struct buf *text)
{
	if (json_get(record, key))
		json_object_set_new(record, key, json_string(buf_cstr(text)));
	text->n = 0;
}

/* A client's message keeps its first word, such as AUTH, apart from the rest. */
static void hide_in_label(json_t *record, const char *key, const char *first_word, struct buf *hidden)
{
	struct buf label = BUF_EMPTY, whole = BUF_EMPTY;
	buf_printf(&label, "%s %s", first_word, json_text(record, key));
	credentials_print_label(&whole, buf_as_slice(&label));
	buf_slice(hidden, payload_skip(buf_as_slice(&whole), strlen(first_word) + 1));
	replace_text(record, key, hidden);
	buf_done(&whole);
	buf_done(&label);
}

static void hide_in_packet(struct old_credentials *old, const struct event *e, json_t *record, struct buf *hidden)
{
	const int64_t ends[] = { e->src, e->dst, json_get_int(record, "from", 0), json_get_int(record, "to", 0) };
	uint64_t id = hash_bytes(0, ends, sizeof ends);
	struct old_direction *d = &old->direction[id % OLD_DIRECTIONS];
	if (d->id != id || d->last_seq >= e->seq)
		*d = (struct old_direction){ .id = id };
	d->last_seq = e->seq;
	struct buf bytes = BUF_EMPTY, label = BUF_EMPTY;
	payload_print_undotted(&bytes, json_text(record, "text"), !json_get(record, "message"));
	bool is_framed = json_get(record, "name") || json_get(record, "routine") ||
		payload_begins(buf_as_slice(&bytes), "PRI * ");
	if (!d->scan.has_lines && !d->has_secret && !json_get(record, "continues")) /* a protocol without lines */
		d->scan = (struct credential_scan){ 0 };
	struct credential_scan alone = { .lacks_context = d->has_secret };
	bool has_secret = credentials_print_packet(hidden, json_get(record, "again") ? &alone : &d->scan,
		buf_as_slice(&bytes), is_framed);
	d->has_secret |= has_secret;
	if (json_get_int(record, "bytes", 0) > (int64_t)bytes.n)
		d->scan = (struct credential_scan){ .lacks_context = is_framed || has_secret };
	if (is_framed || !bytes.n) {
		hide_in_label(record, "message", "", &label);
	} else if (has_secret || !hidden->n) {
		payload_print_label(&label, slice_of(buf_cstr(hidden)));
		payload_dot(label.s, label.n);
		replace_text(record, "message", &label);
	}
	payload_dot(hidden->s, hidden->n);
	replace_text(record, "text", hidden);
	buf_done(&label);
	buf_done(&bytes);
}

void old_credentials_hide(struct old_credentials *old, struct event *e)
{
	bool is_message = e->kind == EVENT_SEND || e->kind == EVENT_CALL || e->kind == EVENT_REPLY;
	json_t *record = is_message && e->text.n ? json_loadb(e->text.s, e->text.n, 0, NULL) : NULL;
	json_t *before = json_copy(record);
	struct buf hidden = BUF_EMPTY;
	if (json_get(record, "wire_text")) {
		hide_in_label(record, "wire_text", json_text(record, "type"), &hidden);
	} else if (e->kind == EVENT_SEND && json_get(record, "from") && json_get(record, "to")) {
		hide_in_packet(old, e, record, &hidden);
		hide_in_label(record, "breaks_off", "", &hidden);
		hide_in_label(record, "name", "", &hidden);
	}
	if (record && !json_equal(record, before)) {
		old->body.n = 0;
		json_print(&old->body, record);
		e->text = buf_as_slice(&old->body);
	}
	buf_done(&hidden);
	json_decref(before);
	json_decref(record);
}

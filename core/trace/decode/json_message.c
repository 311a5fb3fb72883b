#include "framing.h"

#include <stdio.h>

#include "base/shorten.h"

/* With its quotes. */
static struct slice find_json_name(struct slice object)
{
	static const char *const keys[] = {
		"method", "rpc", "type", "msg_type", "message_type", "msgType", "messageType", "kind", "action", "op", "cmd",
	};
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		struct slice value = body_json_member(object, keys[i]);
		if (value.n > 2 && value.s[0] == '"')
			return value;
	}
	return SLICE_NONE;
}

/* Remembers a call's name, or sets that of a reply. */
static void match_json_rpc(struct json_calls *calls, int side, struct slice object, char name[DECODED_NAME_SIZE])
{
	struct slice id = body_json_member(object, "id");
	if (!id.s)
		return;
	bool is_call = *name;
	uint64_t id_hash = hash_bytes((uint64_t)(is_call ? side : !side), id.s, id.n);
	struct json_call *call = &calls->call[id_hash % OPEN_CALLS];
	if (is_call && body_json_member(object, "method").s) {
		call->id_hash = id_hash;
		shorten_copy(call->method, sizeof call->method, slice_of(name));
	} else if (!is_call && call->id_hash == id_hash) {
		snprintf(name, DECODED_NAME_SIZE, "%s reply", call->method);
		call->id_hash = 0;
	}
}

void json_message_report(struct reading *r, struct json_calls *calls, struct slice object)
{
	char name[DECODED_NAME_SIZE] = "";
	struct buf fields = BUF_EMPTY;
	struct slice quoted = find_json_name(object);
	if (quoted.s)
		shorten_copy(name, sizeof name, (struct slice){ quoted.s + 1, quoted.n - 2 });
	match_json_rpc(calls, r->side, object, name);
	body_print_json(&fields, object, quoted);
	decoded_add(r->out, *name ? name : "JSON", name, buf_as_slice(&fields));
	buf_done(&fields);
}

void json_message_print(struct buf *b, struct slice object)
{
	struct slice quoted = find_json_name(object);
	if (quoted.s)
		buf_printf(b, "%.*s ", (int)quoted.n - 2, quoted.s + 1);
	body_print_json(b, object, quoted);
}

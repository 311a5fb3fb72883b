/* json_message.h - names a JSON object after a member such as "type", or after the JSON-RPC call that it answers. */
#ifndef DLAB_JSON_MESSAGE_H
#define DLAB_JSON_MESSAGE_H

#include "framing.h"

/* JSON-RPC's replies have only the id of their call. All zero: none is open. */
struct json_calls {
	struct json_call {
		uint64_t id_hash;
		char method[CALL_NAME_SIZE];
	} call[OPEN_CALLS];
};

/* The object may be truncated. */
void json_message_report(struct reading *, struct json_calls *, struct slice object);
/* The label of one that is not complete yet. */
void json_message_print(struct buf *, struct slice object);

#endif

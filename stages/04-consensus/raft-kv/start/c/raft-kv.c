/* raft-kv: a replicated map. Any node may receive `read {key}`, `write {key, value}` and `cas {key, from, to}`. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"
#include "dlab_validate.h"

#include <string.h>

struct node {
	struct dlab_map values; /* not replicated yet: each node has its own map */
};

static struct dlab_text *error(struct dlab *d, int code, const char *text)
{
	struct dlab_text *body = dlab_body(d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", text);
	return body;
}

/* The state machine: runs one operation and returns the reply. */
static struct dlab_text *execute(struct dlab *d, struct node *n, const char *type, struct dlab_json op)
{
	const char *key = dlab_format(d, "%lld", (long long)dlab_int(dlab_get(op, "key"), 0));
	int64_t *value = dlab_map_get(&n->values, key);
	if (strcmp(type, "write") == 0) {
		DLAB_MAP_PUT(&n->values, key, int64_t) = dlab_int(dlab_get(op, "value"), 0);
		return dlab_body(d, "write_ok");
	}
	if (!value)
		return error(d, 20, "no such key");
	if (strcmp(type, "read") == 0) {
		struct dlab_text *body = dlab_body(d, "read_ok");
		dlab_put_int(body, "value", *value);
		return body;
	}
	if (*value != dlab_int(dlab_get(op, "from"), 0))
		return error(d, 22, "the value does not match");
	*value = dlab_int(dlab_get(op, "to"), 0);
	return dlab_body(d, "cas_ok");
}

static void on_request(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *fields = strcmp(m->type, "read") == 0 ? "key:int" :
		strcmp(m->type, "write") == 0 ? "key:int value:int" : "key:int from:int to:int";
	if (dlab_reject_malformed(d, m, fields) || dlab_reject_malformed(d, m, "session?:text seq?:int"))
		return;
	/* Your code goes here. Make followers return error 11. The leader appends the request to its log.
	 * When the entry commits, call execute() and reply. Execute each (session, seq) only once.
	 * A message is freed when its handler returns, so copy its src and msg_id to reply later. */
	dlab_reply(d, m, execute(d, n, m->type, m->body));
}

int main(void)
{
	static struct node node;
	struct dlab *d = dlab_new();
	dlab_on(d, "read", on_request, &node);
	dlab_on(d, "write", on_request, &node);
	dlab_on(d, "cas", on_request, &node);
	return dlab_run(d);
}

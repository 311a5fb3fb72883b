/* exactly-once: `add {delta}` on any node updates the counter on n1 exactly once. `read {}` returns it. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"
#include "dlab_validate.h"

struct node {
	int64_t value; /* for now, each node has its own counter */
};

static void on_add(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "delta:int"))
		return;
	struct node *node = arg;
	node->value += dlab_int(dlab_get(m->body, "delta"), 0);
	/* Your code goes here. Only n1 holds the counter, so other nodes (see dlab_node_id) must forward the add and
	 * wait for its reply. dlab_rpc(d, "n1", body, on_reply, arg, timeout_ms) sends a request. The callback
	 * receives the reply, or a message of type "error" after a timeout. A message is freed when its handler
	 * returns, so copy the client's src and msg_id to reply later. */
	dlab_reply(d, m, dlab_body(d, "add_ok"));
}

static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct node *node = arg;
	struct dlab_text *body = dlab_body(d, "read_ok");
	dlab_put_int(body, "value", node->value);
	dlab_reply(d, m, body);
}

int main(void)
{
	struct node node = { 0 };
	struct dlab *d = dlab_new();
	dlab_on(d, "add", on_add, &node);
	dlab_on(d, "read", on_read, &node);
	return dlab_run(d);
}

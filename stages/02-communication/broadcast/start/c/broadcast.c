/* broadcast: a value submitted to one node must eventually reach every node.
 *
 * A client sends {"type": "broadcast", "message": 7} to one node and {"type": "read"} to any. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_containers.h"
#include "dlab_validate.h"

struct node {
	DLAB_LIST(int64_t) values;
};

static void on_topology(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "topology:{[text]}"))
		return;
	(void)arg;
	/* The body's "topology" suggests neighbours for each node. You may ignore it. */
	dlab_reply(d, m, dlab_body(d, "topology_ok"));
}

static void on_broadcast(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "message:int"))
		return;
	struct node *node = arg;
	DLAB_LIST_ADD(&node->values, dlab_int(dlab_get(m->body, "message"), 0));
	/* Your code goes here. Forward the value to the other nodes (dlab_node) with dlab_send. Choose a message type
	 * for this, and add a handler for it. */
	dlab_reply(d, m, dlab_body(d, "broadcast_ok"));
}

static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct node *node = arg;
	struct dlab_text *list = dlab_array(d), *body = dlab_body(d, "read_ok");
	for (size_t i = 0; i < node->values.n; i++)
		dlab_put_int(list, NULL, node->values.item[i]);
	dlab_put(body, "messages", dlab_as_json(list));
	dlab_reply(d, m, body);
}

int main(void)
{
	struct node node = { 0 };
	struct dlab *d = dlab_new();
	dlab_on(d, "topology", on_topology, NULL);
	dlab_on(d, "broadcast", on_broadcast, &node);
	dlab_on(d, "read", on_read, &node);
	return dlab_run(d);
}

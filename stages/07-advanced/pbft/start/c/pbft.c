/* pbft: Byzantine fault tolerance.
 *
 * Every replica runs this program. A client sends each request to all replicas with the same
 * msg_id, and waits for matching replies from two of the four. n1 is the first primary, so it
 * assigns the sequence numbers.
 *
 * `dlab guide pbft` has the lesson, and `dlab guide sdk` the SDK's functions. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_hmac.h"
#include "dlab_validate.h"

/* Builds a message with this replica's signature. Step 2 of part 1 needs it. */
__attribute__((unused))
static struct dlab_text *signed_body(struct dlab *d, const char *type,
	long view, long number, const char *digest)
{
	struct dlab_json keys = dlab_get(dlab_config(d), "keys");
	const char *key = dlab_string(d, dlab_get(keys, dlab_node_id(d)));
	char sig[DLAB_HEX];
	const char *text =
		dlab_format(d, "%s %ld %ld %s", type, view, number, digest);
	dlab_hmac(key ? key : dlab_node_id(d), text, sig);
	sig[32] = '\0';
	struct dlab_text *body = dlab_body(d, type);
	dlab_put_int(body, "view", view);
	dlab_put_int(body, "number", number);
	dlab_put_string(body, "digest", digest);
	dlab_put_string(body, "sig", sig);
	return body;
}

/* Adds to the sum, and returns the request's sequence number and the new sum. */
static void on_add(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	if (dlab_reject_malformed(d, m, "amount:int"))
		return;
	int64_t amount = dlab_int(dlab_get(m->body, "amount"), 0);
	(void)arg, (void)amount; /* not used yet */
	/* Your code goes here. Keep the message, and reply only after the replicas have agreed on
	 * its sequence number. */
	struct dlab_text *body = dlab_body(d, "add_ok");
	dlab_put_int(body, "number", 0);
	dlab_put_int(body, "sum", 0);
	dlab_reply(d, m, body);
}

/* Returns the request's sequence number and the current sum. */
static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg; /* not used yet */
	/* Your code goes here. Reads need a sequence number too. */
	struct dlab_text *body = dlab_body(d, "read_ok");
	dlab_put_int(body, "number", 0);
	dlab_put_int(body, "sum", 0);
	dlab_reply(d, m, body);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "add", on_add, NULL);
	dlab_on(d, "read", on_read, NULL);
	return dlab_run(d);
}

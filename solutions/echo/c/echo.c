/* echo: replies to each echo request with the same value. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

static void on_echo(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	if (m->in_reply_to >= 0)
		return; /* a reply is never answered */
	struct dlab_text *body = dlab_body(d, "echo_ok");
	dlab_put(body, "echo", dlab_get(m->body, "echo"));
	dlab_reply(d, m, body);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "echo", on_echo, NULL);
	return dlab_run(d);
}

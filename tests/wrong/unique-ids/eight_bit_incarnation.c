// test: restart  the incarnation number wraps around after 256 starts, which would take seconds in Python
// next: Can that part wrap around
#define DLAB_IMPLEMENTATION
#include "dlab.h"

static int incarnation, count;

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)m, (void)arg;
	incarnation = (uint8_t)(dlab_int(dlab_load(d, "incarnation"), 0) + 1);
	const char *text = dlab_format(d, "%d", incarnation);
	dlab_save(d, "incarnation", (struct dlab_json){ text, strlen(text) });
}

static void on_generate(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)arg;
	struct dlab_text *body = dlab_body(d, "generate_ok");
	dlab_put_string(body, "id", dlab_format(d, "%s-%d-%d", dlab_node_id(d), incarnation, ++count));
	dlab_reply(d, m, body);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "init", on_init, NULL);
	dlab_on(d, "generate", on_generate, NULL);
	return dlab_run(d);
}

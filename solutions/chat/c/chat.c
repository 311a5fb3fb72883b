/* chat: total order broadcast with a sequencer.
 *
 * - n1 is the sequencer (`host` in the code). It gives each chat message a sequence number, its `place`. The other
 *   nodes deliver messages in that order, and hold back any that follow a gap.
 * - This also gives causal order. A user can read a question only after it has been numbered, so the answer gets a
 *   higher number.
 * - A node resubmits its own messages until they are delivered, and regularly asks n1 for everything after its last
 *   delivery. The same request restores the room after a crash. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

#include <search.h>

enum { MALFORMED = 12, AGAIN_MS = 100, ID = 80 };
enum { BATCH_BYTES = 50000 }; /* a message must fit into a line of 60,000 bytes */

struct line { /* text NULL: it has not come yet */
	char *id, *text;
};

struct said { /* here, by a client that waits until it stands in the room */
	struct said *next;
	char id[ID], client[64], *text;
	int64_t msg_id;
};

struct node {
	struct dlab *d;
	const char *host;
	bool is_host;
	struct line *line;
	size_t shown, n, cap; /* the first `shown` are the room; n: what has come, or is missing between */
	void *ids;            /* the host's index of the room: a tsearch(3) tree of the lines' IDs */
	struct said *mine;
	int64_t life, count;
};

static char *copy(const char *s)
{
	char *t = strdup(s);
	if (!t)
		abort();
	return t;
}

/* --- the room --- */

/* The text at a place, if none is there. */
static void put_line(struct node *n, size_t place, const char *id, const char *text)
{
	if (place >= n->cap) {
		size_t cap = 2 * place + 64;
		n->line = realloc(n->line, cap * sizeof *n->line);
		if (!n->line)
			abort();
		memset(n->line + n->cap, 0, (cap - n->cap) * sizeof *n->line);
		n->cap = cap;
	}
	n->n = place < n->n ? n->n : place + 1;
	if (!n->line[place].text)
		n->line[place] = (struct line){ copy(id), copy(text) };
}

/* Who said it here may be answered now. */
static void answer(struct node *n, const char *id)
{
	for (struct said **at = &n->mine, *s; (s = *at); at = &s->next) {
		if (strcmp(s->id, id) != 0)
			continue;
		dlab_reply(n->d, &(struct dlab_msg){ .src = s->client, .msg_id = s->msg_id }, dlab_body(n->d, "say_ok"));
		*at = s->next;
		free(s->text);
		free(s);
		return;
	}
}

static void show(struct node *n, size_t place, bool settled)
{
	const struct line *l = &n->line[place];
	dlab_show(n->d, "room", (struct dlab_cell){ .at = (int64_t)place, .text = l->text, .settled = settled,
		.owner = dlab_format(n->d, "%.*s", (int)strcspn(l->id, "-"), l->id) });
}

static void show_what_fits(struct node *n)
{
	while (n->shown < n->n && n->line[n->shown].text) {
		show(n, n->shown, true);
		answer(n, n->line[n->shown++].id);
	}
}

/* --- the host --- */

/* Sends one batch from a place on. The follower's next `more` asks for the rest. */
static void tell(struct node *n, const char *to, size_t place)
{
	struct dlab_text *list = dlab_array(n->d), *body = dlab_body(n->d, "lines");
	if (place >= n->shown)
		return;
	for (size_t i = place, bytes = 0; i < n->shown; i++) {
		struct dlab_text *line = dlab_array(n->d);
		dlab_put_string(line, NULL, n->line[i].id);
		dlab_put_string(line, NULL, n->line[i].text);
		struct dlab_json json = dlab_as_json(line);
		bytes += json.n + 1;
		if (i > place && bytes > BATCH_BYTES)
			break;
		dlab_put(list, NULL, json);
	}
	dlab_put_int(body, "place", (int64_t)place);
	dlab_put(body, "lines", dlab_as_json(list));
	dlab_send(n->d, to, body);
}

static int compare_ids(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* A text is handed in again until it stands in the room, and messages come twice. */
static bool is_known(const struct node *n, const char *id)
{
	return tfind(id, &n->ids, compare_ids) != NULL;
}

static void give_place(struct node *n, const char *id, const char *text)
{
	if (is_known(n, id))
		return;
	put_line(n, n->shown, id, text);
	if (!tsearch(n->line[n->shown].id, &n->ids, compare_ids))
		abort();
	show_what_fits(n);
	for (size_t i = 0; i < dlab_node_count(n->d); i++)
		if (strcmp(dlab_node(n->d, i), n->host) != 0)
			tell(n, dlab_node(n->d, i), n->shown - 1);
}

static void on_place(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const char *id = dlab_string(d, dlab_get(m->body, "id")), *text = dlab_string(d, dlab_get(m->body, "text"));
	if (id && text)
		give_place(arg, id, text);
}

static void on_more(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d;
	int64_t place = dlab_int(dlab_get(m->body, "place"), -1);
	if (place >= 0)
		tell(arg, m->src, (size_t)place);
}

/* --- everybody else --- */

static void on_lines(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_json line = { 0 };
	int64_t place = dlab_int(dlab_get(m->body, "place"), -1);
	for (; place >= 0 && dlab_next(dlab_get(m->body, "lines"), &line); place++) {
		struct dlab_json item = { 0 };
		const char *id = dlab_next(line, &item) ? dlab_string(d, item) : NULL;
		const char *text = dlab_next(line, &item) ? dlab_string(d, item) : NULL;
		if (!id || !text || (size_t)place < n->shown)
			continue;
		put_line(n, (size_t)place, id, text);
		show(n, (size_t)place, false);
	}
	show_what_fits(n);
}

static void hand_in(struct node *n, const char *id, const char *text)
{
	if (n->is_host) {
		give_place(n, id, text);
		return;
	}
	struct dlab_text *body = dlab_body(n->d, "place");
	dlab_put_string(body, "id", id);
	dlab_put_string(body, "text", text);
	dlab_send(n->d, n->host, body);
}

/* Whatever was lost: what was said here, and what has not been heard. */
static void again(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	for (const struct said *s = n->is_host ? NULL : n->mine; s; s = s->next)
		hand_in(n, s->id, s->text);
	if (!n->is_host) {
		struct dlab_text *body = dlab_body(d, "more");
		dlab_put_int(body, "place", (int64_t)n->shown);
		dlab_send(d, n->host, body);
	}
	dlab_timer(d, "again", AGAIN_MS, again, n);
}

/* --- people --- */

static void on_say(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	const char *text = dlab_string(d, dlab_get(m->body, "text"));
	if (!text) {
		dlab_reply_error(d, m, MALFORMED, "text must be a string");
		return;
	}
	struct said *s = calloc(1, sizeof *s);
	if (!s)
		abort();
	*s = (struct said){ .next = n->mine, .text = copy(text), .msg_id = m->msg_id };
	snprintf(s->client, sizeof s->client, "%s", m->src);
	/* an id of a former life must not come again */
	snprintf(s->id, sizeof s->id, "%s-%lld-%lld", dlab_node_id(d), (long long)n->life, (long long)++n->count);
	n->mine = s;
	hand_in(n, dlab_format(d, "%s", s->id), text); /* the host has answered it, and forgotten it, when this returns */
}

static void on_read(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct node *n = arg;
	struct dlab_text *texts = dlab_array(d), *body = dlab_body(d, "read_ok");
	for (size_t i = 0; i < n->shown; i++)
		dlab_put_string(texts, NULL, n->line[i].text);
	dlab_put(body, "texts", dlab_as_json(texts));
	dlab_reply(d, m, body);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	n->host = dlab_node(d, 0);
	n->is_host = strcmp(n->host, dlab_node_id(d)) == 0;
	n->life = dlab_now(d);
	again(d, m, n);
}

static void forget(struct node *n)
{
	for (size_t i = 0; i < n->shown; i++)
		tdelete(n->line[i].id, &n->ids, compare_ids);
	for (size_t i = 0; i < n->n; i++) {
		free(n->line[i].id);
		free(n->line[i].text);
	}
	free(n->line);
	for (struct said *s = n->mine, *next; s; s = next) {
		next = s->next;
		free(s->text);
		free(s);
	}
}

int main(void)
{
	static const struct { const char *type; dlab_handler *handler; } on[] = {
		{ "init", on_init }, { "say", on_say }, { "read", on_read }, { "place", on_place }, { "more", on_more },
		{ "lines", on_lines },
	};
	struct node n = { .d = dlab_new() };
	for (size_t i = 0; i < sizeof on / sizeof *on; i++)
		dlab_on(n.d, on[i].type, on[i].handler, &n);
	int status = dlab_run(n.d);
	forget(&n);
	return status;
}

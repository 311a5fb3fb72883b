/* quorum_picture.c - which replicas had answered when each operation returned. The messages are the node's own, so
 * only calls that a client's request directly caused are attributed to it. */
#include "parts/pictures.h"

enum { QUORUMS, CALLS = 128 };

struct quorums {
	int64_t r, w; /* 0: unknown */
	struct replica_call { uint64_t operation, sent; } call[CALLS];
	unsigned calls;
};

static void started(const struct observation *o)
{
	struct quorums *q = o->memory;
	struct slice text = o->event->text;
	const char *brace = o->event->kind == EVENT_START && text.n ? memchr(text.s, '{', text.n) : NULL;
	if (!brace)
		return;
	struct slice config = { brace, text.n - (size_t)(brace - text.s) };
	if (!json_valid(config, NULL) || !picture_int(config, "r", &q->r) || !picture_int(config, "w", &q->w))
		q->r = q->w = 0;
}

static struct chart_column *operation(const struct observation *o, uint64_t seq)
{
	return chart_find_column(&o->chart->table[QUORUMS], seq);
}

static void request(const struct observation *o)
{
	const struct quorums *q = o->memory;
	bool reads = observed(o, "get");
	if (!reads && !observed(o, "put") && !observed(o, "delete"))
		return;
	struct chart_column *c = picture_keyed(o, QUORUMS, o->event->seq, picture_call(o->body).s, (int64_t)o->event->seq);
	picture_put(o, c, o->node, CHART_GREEN | CHART_FILLED, "coordinator");
	if (q->r)
		picture_put(o, c, picture_row(o, QUORUMS, "quorum"), CHART_PLAIN,
			chart_printf("%s = %lld", reads ? "R" : "W", (long long)(reads ? q->r : q->w)).s);
}

static void sent(const struct observation *o)
{
	struct quorums *q = o->memory;
	struct chart_column *c = operation(o, o->event->cause);
	if (!c || o->peer == o->node || !lane_is_node(o->lanes, o->peer))
		return;
	q->call[q->calls++ % CALLS] = (struct replica_call){ c->key, o->event->seq };
	picture_put(o, c, o->peer, CHART_ORANGE, "asked");
}

static void received(const struct observation *o)
{
	struct quorums *q = o->memory;
	if (!o->event->request || observed(o, "error"))
		return;
	for (struct replica_call *call = q->call; call < q->call + CALLS; call++) {
		struct chart_column *c = call->sent == o->event->request ? operation(o, call->operation) : NULL;
		if (!c)
			continue;
		bool late = *chart_cell(c, picture_row(o, QUORUMS, "result"))->text.s;
		picture_put(o, c, o->peer, late ? CHART_DIM : CHART_GREEN | CHART_FILLED, late ? "answered later" : "answered");
		call->operation = 0;
	}
}

static void reply(const struct observation *o)
{
	struct chart_column *c = operation(o, o->request_seq);
	kv_picture_reply(o);
	if (c)
		picture_put(o, c, picture_row(o, QUORUMS, "result"), observed(o, "error") ? CHART_ORANGE : CHART_BLUE,
			picture_result(o->body).s);
}

const struct lab_picture quorum_picture = {
	.table = { { "Quorums: who answered the coordinator's first round before it replied", "", ROWS_NODE_HISTORY },
		KV_TABLE_FORM },
	.timeline = "Requests at their coordinators", .shows = TIMELINE_REQUESTS, .memory = sizeof(struct quorums),
	.request = request, .reply = reply, .send = sent, .receive = received, .line = started,
};

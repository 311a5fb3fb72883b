/* generals: OM(m) and SM(m) from Lamport, Shostak and Pease, The Byzantine Generals Problem (1982), sections 3 and 4.
 *
 * An order carries its path, the nodes that it has passed through. One with a path of length k belongs to round k. A
 * node relays an order when it arrives, and decides when round m + 1 ends. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"
#include "dlab_hmac.h"

enum { ROUND_MS = 400, ROUNDS_MAX = 8, SIGNATURE_DIGITS = 32, MALFORMED = 12, NONE = -1 };
enum order { RETREAT, ATTACK, INVALID };

static const char *const order_names[] = { "retreat", "attack" };

struct path {
	int length, nodes[ROUNDS_MAX];
};

struct heard {
	struct heard *next;
	struct path path;
	enum order order;
};

struct campaign {
	struct campaign *next;
	int64_t id, start_ms, msg_id;
	char client[32];
	int commander, rounds;
	bool sign;
	struct heard *heard; /* OM(m): the first order for each path */
	bool orders[2];      /* SM(m): the paper's set V */
};

static struct campaign *campaigns;

static void *checked(void *memory)
{
	if (!memory)
		abort();
	return memory;
}

static const char *name_of(const struct dlab *d, int node)
{
	return dlab_node(d, (size_t)node);
}

static int node_of(const struct dlab *d, const char *name)
{
	for (int node = 0; name && node < (int)dlab_node_count(d); node++)
		if (strcmp(name_of(d, node), name) == 0)
			return node;
	return NONE;
}

static enum order order_of(struct dlab *d, const struct dlab_msg *m)
{
	const char *name = dlab_string(d, dlab_get(m->body, "order"));
	return !name ? INVALID : strcmp(name, "attack") == 0 ? ATTACK : strcmp(name, "retreat") == 0 ? RETREAT : INVALID;
}

/* True for a node that is neither this one nor on the path. */
static bool is_other(const struct dlab *d, const struct path *path, int node)
{
	for (int i = 0; i < path->length; i++)
		if (path->nodes[i] == node)
			return false;
	return node != NONE && node != node_of(d, dlab_node_id(d));
}

/* --- oral messages (section 3) --- */

static const struct heard *find_heard(const struct campaign *c, const struct path *path)
{
	const struct heard *h = c->heard;
	while (h && memcmp(&h->path, path, sizeof *path) != 0)
		h = h->next;
	return h;
}

static bool accept_oral(struct campaign *c, const struct path *path, enum order order)
{
	if (find_heard(c, path))
		return false;
	struct heard *h = checked(malloc(sizeof *h));
	*h = (struct heard){ c->heard, *path, order };
	c->heard = h;
	return true;
}

/* The result of the instance of OM whose commander is the last node of the path. The default is retreat. */
static enum order resolve(const struct dlab *d, const struct campaign *c, const struct path *path)
{
	const struct heard *h = find_heard(c, path);
	int values = 1, attacks = h && h->order == ATTACK;
	for (int node = 0; node < (int)dlab_node_count(d) && path->length < c->rounds; node++) {
		if (!is_other(d, path, node))
			continue;
		struct path longer = *path;
		longer.nodes[longer.length++] = node;
		attacks += resolve(d, c, &longer) == ATTACK;
		values++;
	}
	return 2 * attacks > values ? ATTACK : RETREAT;
}

/* --- signed messages (section 4) --- */

static const char *signature(struct dlab *d, const char *signer, const struct campaign *c, enum order order)
{
	char hex[DLAB_HEX];
	const char *key = dlab_string(d, dlab_get(dlab_get(dlab_config(d), "keys"), signer));
	dlab_hmac(key ? key : "", dlab_format(d, "%lld %s", (long long)c->id, order_names[order]), hex);
	return dlab_format(d, "%.*s", SIGNATURE_DIGITS, hex);
}

/* All signatures of a message, in the order of its path. */
static struct dlab_json signatures_of(struct dlab *d, const struct dlab_msg *m)
{
	struct dlab_text *all = dlab_array(d);
	for (struct dlab_json sig = { 0 }; dlab_next(dlab_get(m->body, "chain"), &sig);)
		dlab_put(all, NULL, sig);
	dlab_put(all, NULL, dlab_get(m->body, "sig"));
	return dlab_as_json(all);
}

static bool accept_signed(struct dlab *d, struct campaign *c, const struct path *path, enum order order,
	struct dlab_json chain)
{
	struct dlab_json sig = { 0 };
	for (int i = 0; i < path->length; i++) {
		const char *text = dlab_next(chain, &sig) ? dlab_string(d, sig) : NULL;
		if (!text || strcmp(text, signature(d, name_of(d, path->nodes[i]), c, order)) != 0)
			return false;
	}
	if (dlab_next(chain, &sig) || c->orders[order])
		return false;
	c->orders[order] = true;
	return true;
}

static enum order choice(const struct campaign *c)
{
	return c->orders[ATTACK] && !c->orders[RETREAT] ? ATTACK : RETREAT;
}

/* --- messages --- */

static void relay(struct dlab *d, const struct campaign *c, enum order order, const struct path *path,
	struct dlab_json chain)
{
	struct dlab_text *names = dlab_array(d);
	for (int i = 0; i < path->length; i++)
		dlab_put_string(names, NULL, name_of(d, path->nodes[i]));
	dlab_put_string(names, NULL, dlab_node_id(d));
	for (int node = 0; node < (int)dlab_node_count(d); node++) {
		if (!is_other(d, path, node))
			continue;
		struct dlab_text *body = dlab_body(d, c->sign ? "signed_order" : "order");
		dlab_put_int(body, "id", c->id);
		dlab_put_string(body, "order", order_names[order]);
		dlab_put(body, "path", dlab_as_json(names));
		if (c->sign) {
			dlab_put(body, "chain", chain);
			dlab_put_string(body, "sig", signature(d, dlab_node_id(d), c, order));
		}
		dlab_send(d, name_of(d, node), body);
	}
}

/* The path must end with the true sender (assumption A2). */
static bool read_path(struct dlab *d, const struct campaign *c, const struct dlab_msg *m, struct path *path)
{
	int node = NONE;
	for (struct dlab_json name = { 0 }; dlab_next(dlab_get(m->body, "path"), &name);) {
		node = node_of(d, dlab_string(d, name));
		if (path->length == c->rounds || !is_other(d, path, node))
			return false;
		path->nodes[path->length++] = node;
	}
	return path->length > 0 && path->nodes[0] == c->commander && node == node_of(d, m->src);
}

static void on_order(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct campaign *c = campaigns;
	struct path path = { 0 };
	enum order order = order_of(d, m);
	(void)arg;
	while (c && c->id != dlab_int(dlab_get(m->body, "id"), NONE))
		c = c->next;
	if (!c || order == INVALID || !read_path(d, c, m, &path))
		return;
	if (strcmp(m->type, c->sign ? "signed_order" : "order") != 0)
		return;
	if (dlab_now(d) - c->start_ms > path.length * ROUND_MS) /* absent once its round has ended (assumption A3) */
		return;
	struct dlab_json chain = signatures_of(d, m);
	if (c->sign ? !accept_signed(d, c, &path, order, chain) : !accept_oral(c, &path, order))
		return;
	if (path.length <= 2)
		dlab_show(d, "heard from",
			(struct dlab_cell){ .name = m->src, .text = order_names[order], .owner = order_names[order] });
	if (path.length < c->rounds)
		relay(d, c, order, &path, chain);
}

/* --- deciding --- */

static void announce(struct dlab *d, const struct campaign *c, enum order order)
{
	struct dlab_text *body = dlab_body(d, "agree_ok");
	dlab_show(d, "result", (struct dlab_cell){ .name = "decision", .text = order_names[order],
		.owner = order_names[order], .settled = true });
	dlab_put_string(body, "order", order_names[order]);
	dlab_reply(d, &(struct dlab_msg){ .src = c->client, .msg_id = c->msg_id }, body);
}

static void decide(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct campaign *c = arg, **link = &campaigns;
	(void)m;
	announce(d, c, c->sign ? choice(c) : resolve(d, c, &(struct path){ 1, { c->commander } }));
	while (*link != c)
		link = &(*link)->next;
	*link = c->next;
	while (c->heard) {
		struct heard *h = c->heard;
		c->heard = h->next;
		free(h);
	}
	free(c);
}

static void on_agree(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	int64_t faults = dlab_int(dlab_get(m->body, "faults"), NONE);
	char sign = dlab_kind(dlab_get(m->body, "sign"));
	struct campaign c = { .next = campaigns, .id = dlab_int(dlab_get(m->body, "id"), NONE), .start_ms = dlab_now(d),
		.msg_id = m->msg_id, .commander = node_of(d, dlab_string(d, dlab_get(m->body, "commander"))),
		.sign = sign == 't' };
	bool commands = c.commander == node_of(d, dlab_node_id(d));
	enum order order = commands || dlab_get(m->body, "order").n ? order_of(d, m) : RETREAT;
	(void)arg;
	if (c.id == NONE || c.commander == NONE || faults < 0 || faults >= ROUNDS_MAX || (sign != 't' && sign != 'f') ||
		order == INVALID) {
		dlab_reply_error(d, m, MALFORMED, "expected id, commander, faults, sign, and the commander's order");
		return;
	}
	c.rounds = (int)faults + 1;
	snprintf(c.client, sizeof c.client, "%s", m->src);
	if (commands) {
		relay(d, &c, order, &(struct path){ 0 }, dlab_as_json(dlab_array(d)));
		announce(d, &c, order);
		return;
	}
	campaigns = checked(malloc(sizeof c));
	*campaigns = c;
	dlab_timer(d, dlab_format(d, "decide %lld", (long long)c.id), c.rounds * ROUND_MS, decide, campaigns);
}

int main(void)
{
	struct dlab *d = dlab_new();
	dlab_on(d, "agree", on_agree, NULL);
	dlab_on(d, "order", on_order, NULL);
	dlab_on(d, "signed_order", on_order, NULL);
	return dlab_run(d);
}

/* swim: failure detection and membership, with a constant load per node (Das, Gupta and Motivala, 2002).
 *
 * In each protocol period, a node pings one member. It goes through a shuffled list, round-robin.
 *
 * 1. If there is no reply, it asks three other members to probe indirectly, in case only the link has failed.
 * 2. If those probes fail too, the member is suspected. Unless it refutes the suspicion in time, it is declared
 *    dead.
 *
 * An update about a member (`news` in the code) is a pair: its incarnation number and its state. The greater pair
 * wins. Only the member itself increases its incarnation number, to refute a claim that it has failed.
 *
 * - Updates are piggybacked on pings and their replies. Each node sends each update about 3 log n times.
 * - Every message also carries the entries of its sender and its receiver, so that a node learns when it must
 *   refute.
 * - Dead members are pinged occasionally, because they may have restarted or a partition may have healed. */
#define DLAB_IMPLEMENTATION
#include "dlab.h"

enum { HELPERS = 3, NEWS = 6, KNOCK = 4, OLD = 1000000 /* told often enough */ };
enum state { ALIVE, SUSPECTED, DEAD };
static const char *const words[] = { [ALIVE] = "alive", [SUSPECTED] = "suspected", [DEAD] = "dead" };

struct member {
	struct node *node;
	const char *name;
	bool known;
	int64_t incarnation;
	enum state state;
	int told;            /* how often this node has told the others its latest news of it */
	int asked, silent;   /* others that try to reach it, and those of them that could not */
};

struct node {
	struct dlab *d;
	struct member *member; /* by the order of all nodes */
	size_t n, me;
	int64_t period;
	size_t *round;         /* whom it will ping, the last one first */
	size_t round_n;
};

/* A client, or a node that has asked this one to ping another: who waits for an answer. */
struct waiting {
	struct node *node;
	struct dlab_msg msg; /* src is ours */
	char *to;            /* whom a client wants to join; or NULL */
	int open;            /* answers that may still come */
};

static void *make(size_t n, size_t size)
{
	void *p = calloc(n, size);
	if (!p)
		abort();
	return p;
}

static struct waiting *wait_for(struct node *n, const struct dlab_msg *m)
{
	struct waiting *w = make(1, sizeof *w);
	*w = (struct waiting){ .node = n, .msg = { .src = strdup(m->src), .msg_id = m->msg_id } };
	if (!w->msg.src)
		abort();
	return w;
}

static void wait_over(struct waiting *w)
{
	free((char *)(uintptr_t)w->msg.src);
	free(w->to);
	free(w);
}

static struct member *find(struct node *n, const char *name)
{
	for (size_t i = 0; name && i < n->n; i++)
		if (strcmp(n->member[i].name, name) == 0)
			return &n->member[i];
	return NULL;
}

/* About log n: so many periods it takes until all have heard something. */
static int rounds(const struct node *n)
{
	int known = 0, log = 0;
	for (size_t i = 0; i < n->n; i++)
		known += n->member[i].known;
	for (; known > 0; known /= 2)
		log++;
	return log;
}

static bool has_left(const struct node *n)
{
	return n->member[n->me].state == DEAD;
}

/* --- news --- */

static void bury(struct dlab *, const struct dlab_msg *, void *);

static void know(struct member *m, int64_t incarnation, enum state state)
{
	struct dlab *d = m->node->d;
	m->known = true;
	m->incarnation = incarnation;
	m->state = state;
	m->told = 0;
	dlab_show(d, "member", (struct dlab_cell){ .name = m->name, .text = words[state], .owner = words[state] });
	if (state == SUSPECTED)
		dlab_timer(d, dlab_format(d, "suspect %s", m->name), 4 * rounds(m->node) * m->node->period, bury, m);
}

/* The timer is that of the last suspicion: if the member is suspected now, it is that one. */
static void bury(struct dlab *d, const struct dlab_msg *msg, void *arg)
{
	struct member *m = arg;
	(void)d, (void)msg;
	if (m->state == SUSPECTED)
		know(m, m->incarnation, DEAD);
}

static void learn_one(struct node *n, struct member *m, int64_t incarnation, enum state state)
{
	if (m->known && (incarnation < m->incarnation || (incarnation == m->incarnation && state <= m->state)))
		return;
	if (m == &n->member[n->me] && state != ALIVE && !has_left(n))
		know(m, incarnation + 1, ALIVE);
	else
		know(m, incarnation, state);
}

/* {"n3":[incarnation,state], ...} */
static void learn(struct node *n, struct dlab_json news)
{
	struct dlab_json key = { 0 }, value = { 0 };
	while (dlab_next_member(news, &key, &value)) {
		struct member *m = find(n, dlab_string(n->d, key));
		struct dlab_json item = { 0 };
		dlab_next(value, &item);
		int64_t incarnation = dlab_int(item, 0);
		dlab_next(value, &item);
		int64_t state = dlab_int(item, ALIVE);
		if (m && state >= ALIVE && state <= DEAD)
			learn_one(n, m, incarnation, (enum state)state);
	}
}

static void put_member(struct node *n, struct dlab_text *news, const struct member *m)
{
	struct dlab_text *pair = dlab_array(n->d);
	dlab_put_int(pair, NULL, m->incarnation);
	dlab_put_int(pair, NULL, m->state);
	dlab_put(news, m->name, dlab_as_json(pair));
}

/* What was told least, as long as it is news; NULL: nothing is. */
static struct member *freshest(struct node *n, int repeats)
{
	struct member *best = NULL;
	for (size_t i = 0; i < n->n; i++) {
		struct member *m = &n->member[i];
		if (m->known && i != n->me && m->told < repeats && (!best || m->told < best->told))
			best = m;
	}
	return best;
}

static void put_news(struct node *n, struct dlab_text *body, const struct member *to)
{
	struct dlab_text *news = dlab_object(n->d);
	struct member *told[NEWS];
	int repeats = 3 * rounds(n), count = 0;
	bool has_to = to == &n->member[n->me];
	put_member(n, news, &n->member[n->me]);
	for (struct member *m; count < NEWS && (m = freshest(n, repeats)); count++) {
		put_member(n, news, m);
		has_to |= m == to;
		told[count] = m;
		m->told += OLD; /* not twice in one message */
	}
	for (int i = 0; i < count; i++)
		told[i]->told += 1 - OLD;
	if (to && to->known && !has_to)
		put_member(n, news, to);
	dlab_put(body, "news", dlab_as_json(news));
}

/* --- pings --- */

static void ask(struct node *n, struct member *to, struct dlab_text *body, dlab_handler *then, void *arg, int64_t wait_ms)
{
	put_news(n, body, to);
	dlab_rpc(n->d, to->name, body, then, arg, wait_ms);
}

static bool is_answer(struct node *n, const struct dlab_msg *m)
{
	learn(n, dlab_get(m->body, "news"));
	return strcmp(m->type, "error") != 0;
}

/* Those that may live, without this node, in an order by chance. */
static size_t others(struct node *n, size_t *out)
{
	size_t count = 0;
	for (size_t i = 0; i < n->n; i++) {
		if (i == n->me || !n->member[i].known || n->member[i].state == DEAD)
			continue;
		size_t k = (size_t)dlab_random(n->d, ++count);
		out[count - 1] = out[k];
		out[k] = i;
	}
	return count;
}

static void suspect(struct member *m)
{
	if (m->state == ALIVE)
		know(m, m->incarnation, SUSPECTED);
}

static void on_word_of_helper(struct dlab *d, const struct dlab_msg *msg, void *arg)
{
	struct member *m = arg;
	(void)d;
	m->silent += !is_answer(m->node, msg);
	if (m->silent == m->asked)
		suspect(m);
}

static void ask_others(struct member *m)
{
	struct node *n = m->node;
	size_t *helper = make(n->n, sizeof *helper), count = others(n, helper);
	m->asked = m->silent = 0;
	for (size_t i = 0; i < count && m->asked < HELPERS; i++) {
		if (&n->member[helper[i]] == m)
			continue;
		struct dlab_text *body = dlab_body(n->d, "ping_req");
		dlab_put_string(body, "who", m->name);
		ask(n, &n->member[helper[i]], body, on_word_of_helper, m, n->period / 2);
		m->asked++;
	}
	if (m->asked == 0)
		suspect(m);
	free(helper);
}

static void on_pong(struct dlab *d, const struct dlab_msg *msg, void *arg)
{
	struct member *m = arg;
	(void)d;
	if (!is_answer(m->node, msg) && m->state != DEAD)
		ask_others(m);
}

static void ping(struct member *m)
{
	ask(m->node, m, dlab_body(m->node->d, "ping"), on_pong, m, m->node->period / 4);
}

/* One of the dead, by chance; NULL: there is none. */
static struct member *some_dead(struct node *n)
{
	struct member *one = NULL;
	uint64_t count = 0;
	for (size_t i = 0; i < n->n; i++)
		if (n->member[i].known && n->member[i].state == DEAD && dlab_random(n->d, ++count) == 0)
			one = &n->member[i];
	return one;
}

static void on_period(struct dlab *d, const struct dlab_msg *msg, void *arg)
{
	struct node *n = arg;
	(void)msg;
	dlab_timer(d, "period", n->period, on_period, n);
	if (has_left(n))
		return;
	while (n->round_n && n->member[n->round[n->round_n - 1]].state == DEAD)
		n->round_n--;
	if (!n->round_n)
		n->round_n = others(n, n->round);
	if (n->round_n)
		ping(&n->member[n->round[--n->round_n]]);
	struct member *dead = dlab_random(d, KNOCK) == 0 ? some_dead(n) : NULL;
	if (dead)
		ping(dead);
}

static void pong(struct node *n, const struct dlab_msg *to)
{
	struct dlab_text *body = dlab_body(n->d, "ping_ok");
	put_news(n, body, find(n, to->src));
	dlab_reply(n->d, to, body);
}

static void on_ping(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	(void)d;
	learn(arg, dlab_get(m->body, "news"));
	if (!has_left(arg))
		pong(arg, m);
}

/* The one who asks hears nothing when nothing comes. */
static void on_errand_done(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct waiting *w = arg;
	(void)d;
	if (is_answer(w->node, m))
		pong(w->node, &w->msg);
	wait_over(w);
}

static void on_ping_req(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct member *who = find(n, dlab_string(d, dlab_get(m->body, "who")));
	learn(n, dlab_get(m->body, "news"));
	if (who)
		ask(n, who, dlab_body(d, "ping"), on_errand_done, wait_for(n, m), n->period / 4);
}

/* --- clients --- */

static void on_members(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_text *body = dlab_body(d, "members_ok"), *alive = dlab_array(d), *suspected = dlab_array(d);
	for (size_t i = 0; i < n->n; i++) {
		if (n->member[i].known && n->member[i].state != DEAD)
			dlab_put_string(alive, NULL, n->member[i].name);
		if (n->member[i].known && n->member[i].state == SUSPECTED)
			dlab_put_string(suspected, NULL, n->member[i].name);
	}
	dlab_put(body, "alive", dlab_as_json(alive));
	dlab_put(body, "suspected", dlab_as_json(suspected));
	dlab_reply(d, m, body);
}

static void say_hello(struct waiting *);

static void on_welcome(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct waiting *w = arg;
	if (!is_answer(w->node, m)) {
		say_hello(w);
		return;
	}
	dlab_reply(d, &w->msg, dlab_body(d, "join_ok"));
	wait_over(w);
}

static void say_hello(struct waiting *w)
{
	struct dlab_text *body = dlab_body(w->node->d, "hello");
	put_news(w->node, body, NULL);
	dlab_rpc(w->node->d, w->to, body, on_welcome, w, w->node->period);
}

static void on_join(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct member *me = &n->member[n->me], *to = find(n, dlab_string(d, dlab_get(m->body, "to")));
	if (!to || to == me) {
		dlab_reply_error(d, m, 12, "\"to\" is to name another node");
		return;
	}
	struct waiting *w = wait_for(n, m);
	w->to = strdup(to->name);
	if (!w->to)
		abort();
	know(me, me->incarnation + 1, ALIVE);
	say_hello(w);
}

static void on_hello(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_text *body = dlab_body(d, "hello_ok"), *news = dlab_object(d);
	learn(n, dlab_get(m->body, "news"));
	for (size_t i = 0; i < n->n; i++)
		if (n->member[i].known)
			put_member(n, news, &n->member[i]);
	dlab_put(body, "news", dlab_as_json(news));
	dlab_reply(d, m, body);
}

/* The first one has heard it, or nobody has: then the others will find out. */
static void on_farewell(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct waiting *w = arg;
	w->open--;
	if (w->msg.src && (strcmp(m->type, "error") != 0 || w->open == 0)) {
		dlab_reply(d, &w->msg, dlab_body(d, "leave_ok"));
		free((char *)(uintptr_t)w->msg.src);
		w->msg.src = NULL;
	}
	if (w->open == 0)
		wait_over(w);
}

/* It says itself that it is dead, and no more. */
static void on_leave(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	size_t *to = make(n->n, sizeof *to), count = others(n, to);
	struct waiting *w = wait_for(n, m);
	know(&n->member[n->me], n->member[n->me].incarnation, DEAD);
	w->open = (int)(count < HELPERS ? count : HELPERS);
	for (int i = 0; i < w->open; i++)
		ask(n, &n->member[to[i]], dlab_body(d, "ping"), on_farewell, w, n->period);
	if (!w->open) {
		dlab_reply(d, m, dlab_body(d, "leave_ok"));
		wait_over(w);
	}
	free(to);
}

/* --- a life begins --- */

static bool is_named(struct dlab *d, struct dlab_json names, const char *name)
{
	struct dlab_json item = { 0 };
	while (dlab_next(names, &item))
		if (strcmp(dlab_string(d, item), name) == 0)
			return true;
	return !names.n;
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct dlab_json members = dlab_get(dlab_config(d), "members");
	(void)m;
	n->n = dlab_node_count(d);
	n->period = dlab_int(dlab_get(dlab_config(d), "period_ms"), 200);
	n->member = make(n->n, sizeof *n->member);
	n->round = make(n->n, sizeof *n->round);
	struct dlab_cell *cell = make(n->n, sizeof *cell);
	bool belongs = is_named(d, members, dlab_node_id(d));
	size_t known = 0;
	for (size_t i = 0; i < n->n; i++) {
		bool is_me = strcmp(dlab_node(d, i), dlab_node_id(d)) == 0;
		n->me = is_me ? i : n->me;
		n->member[i] = (struct member){ .node = n, .name = dlab_node(d, i), .told = OLD };
		n->member[i].known = belongs ? is_named(d, members, dlab_node(d, i)) : is_me;
		if (n->member[i].known)
			cell[known++] = (struct dlab_cell){ .name = dlab_node(d, i), .text = words[ALIVE], .owner = words[ALIVE] };
	}
	dlab_show_all(d, "member", cell, known);
	free(cell);
	dlab_timer(d, "period", (int64_t)dlab_random(d, (uint64_t)n->period), on_period, n);
}

int main(void)
{
	struct node n = { .d = dlab_new() };
	static const struct {
		const char *type;
		dlab_handler *handler;
	} on[] = {
		{ "init", on_init }, { "members", on_members }, { "join", on_join }, { "leave", on_leave }, { "ping", on_ping },
		{ "ping_req", on_ping_req }, { "hello", on_hello },
	};
	for (size_t i = 0; i < sizeof on / sizeof on[0]; i++)
		dlab_on(n.d, on[i].type, on[i].handler, &n);
	int status = dlab_run(n.d);
	free(n.member);
	free(n.round);
	return status;
}

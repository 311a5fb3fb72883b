/* hotstuff: a replicated sum that tolerates f Byzantine replicas out of 3f + 1, with linear communication.
 *
 * This is chained HotStuff (Yin and others, 2019, sections 5 and 6). In each view, the leader proposes a block, and the
 * replicas send their votes to the next view's leader, which combines 2f + 1 of them into a quorum certificate (QC). A
 * block commits when it starts a chain of three certified blocks in consecutive views. The pacemaker replaces a silent
 * leader with a timeout certificate (TC): 2f + 1 signed new_view messages. */
#define DLAB_IMPLEMENTATION
#include "../../tendermint/c/replica.h" /* `dlab solution tendermint` shows it */

enum {
	VIEWS_PER_TURN = 10, /* a leader keeps its role for this many views */
	FETCH_BLOCKS = 50    /* in one answer to `fetch` */
};

struct block {
	int64_t view;
	struct word value, parent, id;
};

struct certificate {
	bool is_tc;
	struct block block; /* of a TC: the view that it starts, with a nil value and parent */
	uint64_t signers;
	struct word sigs[MAX_NODES];
};

struct certificates {
	struct certificate *all;
	size_t n;
};

struct words {
	struct word *all;
	size_t n;
};

struct node {
	struct replica r;
	/* Safety */
	struct block *blocks; /* the first is the genesis block */
	size_t block_count;
	struct index block_index;
	int64_t voted_view, locked_view, committed_view;
	struct block proposal;         /* the latest one */
	struct certificates unapplied; /* QCs whose ancestors may be missing */
	struct words committed;        /* values, oldest first */
	size_t next_to_execute;
	/* Leading */
	struct certificates partial; /* the votes and new_view messages so far */
	int64_t proposed_view;
	int64_t announce_view;       /* its proposal tells the others of a commit */
	/* Pacemaker */
	struct certificate high_qc, high_tc, commit_qc;
	int64_t timeout_ms;
	int64_t timer_view; /* the view that the timer runs for; 0: none */
	int timeouts;       /* in that view */
	struct words fetching;
};

static void advance(struct node *);

static int64_t later(int64_t a, int64_t b) { return a > b ? a : b; }

static int leader(const struct node *n, int64_t view) { return (int)((uint64_t)view / VIEWS_PER_TURN % n->r.n); }

static int64_t current_view(const struct node *n) { return later(n->high_qc.block.view + 1, n->high_tc.block.view); }

static void add_word(struct words *words, struct word w)
{
	words->all = grow(words->all, words->n, sizeof *words->all);
	words->all[words->n++] = w;
}

static bool has_word(const struct words *words, size_t first, struct word w)
{
	for (size_t i = first; i < words->n; i++)
		if (same(words->all[i], w))
			return true;
	return false;
}

/* --- blocks --- */

static struct block make_block(const struct node *n, int64_t view, struct word value, struct word parent)
{
	char hex[DLAB_HEX];
	dlab_sha256(dlab_format(n->r.d, "%lld %s %s", (long long)view, value.s, parent.s), hex);
	return (struct block){ view, value, parent, word_of(hex) };
}

static struct block decode_block(const struct node *n, struct dlab_json j)
{
	return make_block(n, dlab_int(dlab_get(j, "view"), -1), get_word(&n->r, j, "value"), get_word(&n->r, j, "parent"));
}

static struct dlab_text *put_block(struct dlab_text *object, const struct block *b)
{
	dlab_put_int(object, "view", b->view);
	dlab_put_string(object, "value", b->value.s);
	dlab_put_string(object, "parent", b->parent.s);
	return object;
}

/* Valid until the next block is stored. */
static const struct block *find_block(const struct node *n, struct word id)
{
	const struct index_entry *entry = index_find(&n->block_index, id);
	return entry ? &n->blocks[entry->position] : NULL;
}

static void store_block(struct node *n, struct block b)
{
	if (find_block(n, b.id))
		return;
	index_add(&n->block_index, b.id, n->block_count);
	n->blocks = grow(n->blocks, n->block_count, sizeof *n->blocks);
	n->blocks[n->block_count++] = b;
}

/* Whether all uncommitted ancestors are known. Fetches the newest one that is missing. */
static bool has_ancestors(struct node *n, const struct block *b)
{
	while (b->view > n->committed_view && find_block(n, b->parent))
		b = find_block(n, b->parent);
	if (b->view <= n->committed_view)
		return true;
	if (!has_word(&n->fetching, 0, b->parent)) {
		struct dlab_text *body = dlab_body(n->r.d, "fetch");
		dlab_put_string(body, "id", b->parent.s);
		send_to_others(&n->r, body);
		add_word(&n->fetching, b->parent);
	}
	return false;
}

/* --- signatures and certificates --- */

static struct word signature(const struct node *n, int author, const char *type, const struct block *b)
{
	return sign(&n->r, author, dlab_format(n->r.d, "%s %lld %s %s", type, (long long)b->view, b->value.s, b->parent.s));
}

static struct dlab_text *signed_message(const struct node *n, const char *type, const struct block *b)
{
	struct dlab_text *body = put_block(dlab_body(n->r.d, type), b);
	dlab_put_string(body, "by", node_name(&n->r, n->r.me));
	dlab_put_string(body, "sig", signature(n, n->r.me, type, b).s);
	return body;
}

/* Returns the author, or -1 if the signature is invalid. */
static int verify_message(const struct node *n, const struct dlab_msg *m, struct block *b)
{
	int author = node_index(&n->r, get_word(&n->r, m->body, "by").s);
	*b = decode_block(n, m->body);
	return author >= 0 && same(get_word(&n->r, m->body, "sig"), signature(n, author, m->type, b)) ? author : -1;
}

static bool has_quorum(const struct node *n, const struct certificate *c)
{
	return __builtin_popcountll(c->signers) >= n->r.quorum;
}

static bool verify_certificate(const struct node *n, struct dlab_json body, bool is_tc, struct certificate *c)
{
	struct dlab_json j = dlab_get(body, is_tc ? "tc" : "qc");
	*c = (struct certificate){ .is_tc = is_tc, .block = decode_block(n, j) };
	for (int i = 0; i < n->r.n; i++) {
		c->sigs[i] = get_word(&n->r, dlab_get(j, "sigs"), node_name(&n->r, i));
		if (c->sigs[i].s[0] && same(c->sigs[i], signature(n, i, is_tc ? "new_view" : "vote", &c->block)))
			c->signers |= UINT64_C(1) << i;
	}
	return has_quorum(n, c) || same(c->block.id, n->blocks[0].id);
}

static void put_certificate(const struct node *n, struct dlab_text *body, const char *key, const struct certificate *c)
{
	struct dlab_text *object = put_block(dlab_object(n->r.d), &c->block), *sigs = dlab_object(n->r.d);
	for (int i = 0; i < n->r.n; i++)
		if (c->signers >> i & 1)
			dlab_put_string(sigs, node_name(&n->r, i), c->sigs[i].s);
	dlab_put(object, "sigs", dlab_as_json(sigs));
	dlab_put(body, key, dlab_as_json(object));
}

/* Returns the list's certificate for the same block, after adding this one if there was none. */
static struct certificate *find_or_add(struct certificates *list, const struct certificate *c)
{
	for (size_t i = list->n; i-- > 0;)
		if (list->all[i].is_tc == c->is_tc && same(list->all[i].block.id, c->block.id))
			return &list->all[i];
	list->all = grow(list->all, list->n, sizeof *list->all);
	list->all[list->n] = *c;
	return &list->all[list->n++];
}

static void observe(struct node *n, const struct certificate *c)
{
	struct certificate *highest = c->is_tc ? &n->high_tc : &n->high_qc;
	if (c->block.view > highest->block.view)
		*highest = *c;
	if (!c->is_tc) {
		store_block(n, c->block);
		find_or_add(&n->unapplied, c);
	}
}

/* A certificate from before the last committed block can no longer change anything. */
static void drop_old_votes(struct node *n)
{
	size_t kept = 0;
	for (size_t i = 0; i < n->partial.n; i++)
		if (n->partial.all[i].block.view >= n->committed_view)
			n->partial.all[kept++] = n->partial.all[i];
	n->partial.n = kept;
}

/* 2f + 1 votes make a QC, and 2f + 1 new_view messages a TC. */
static void collect(struct node *n, struct dlab_json body)
{
	bool is_tc = same(get_word(&n->r, body, "type"), word_of("new_view"));
	int author = node_index(&n->r, get_word(&n->r, body, "by").s);
	drop_old_votes(n);
	struct certificate *c = find_or_add(&n->partial,
		&(struct certificate){ .is_tc = is_tc, .block = decode_block(n, body) });
	if (author < 0 || has_quorum(n, c))
		return;
	c->signers |= UINT64_C(1) << author;
	c->sigs[author] = get_word(&n->r, body, "sig");
	if (has_quorum(n, c))
		observe(n, c);
}

static void send_to_leader(struct node *n, int64_t view, struct dlab_text *body)
{
	if (leader(n, view) == n->r.me)
		collect(n, dlab_as_json(body));
	else
		dlab_send(n->r.d, node_name(&n->r, leader(n, view)), body);
}

/* --- safety (section 6) --- */

static void show(const struct node *n, int64_t view, const char *text, int64_t tone)
{
	dlab_show(n->r.d, "view", (struct dlab_cell){ .at = view, .text = text, .tone = tone, .settled = tone == 0 });
}

/* Commits the block's ancestors first. */
static void commit(struct node *n, const struct block *b)
{
	if (b->view <= n->committed_view)
		return;
	commit(n, find_block(n, b->parent));
	n->committed_view = b->view;
	show(n, b->view, b->value.s, 0);
	if (!same(b->value, NIL)) {
		add_word(&n->committed, b->value);
		n->announce_view = n->commit_qc.block.view + 1;
	}
}

/* A QC for a block locks its parent, and may commit its grandparent. */
static void apply_qc(struct node *n, const struct certificate *qc)
{
	const struct block *third = &qc->block, *second = find_block(n, third->parent);
	if (!second || second->view <= n->committed_view)
		return;
	if (second->view > n->locked_view) {
		n->locked_view = second->view;
		show(n, second->view, "locked", 2);
	}
	const struct block *first = find_block(n, second->parent);
	if (first->view > n->committed_view && third->view == second->view + 1 && second->view == first->view + 1) {
		n->commit_qc = *qc;
		commit(n, first);
	}
}

static bool is_known(const struct node *n, struct word value) { return same(value, NIL) || find_request(&n->r, value); }

static void apply_qcs(struct node *n)
{
	size_t kept = 0;
	for (size_t i = 0; i < n->unapplied.n; i++) {
		if (has_ancestors(n, &n->unapplied.all[i].block))
			apply_qc(n, &n->unapplied.all[i]);
		else
			n->unapplied.all[kept++] = n->unapplied.all[i];
	}
	n->unapplied.n = kept;
	while (n->next_to_execute < n->committed.n && is_known(n, n->committed.all[n->next_to_execute])) {
		struct word value = n->committed.all[n->next_to_execute++];
		if (is_waiting(&n->r, value)) /* a Byzantine leader may propose a request twice */
			execute(&n->r, value);
	}
}

/* The paper's safeNode. A certified parent from the locked view is the locked block itself. */
static bool is_safe(const struct node *n, const struct block *b)
{
	return b->view > n->voted_view && find_block(n, b->parent)->view >= n->locked_view;
}

static bool vote(struct node *n)
{
	struct block b = n->proposal;
	if (!is_safe(n, &b) || !is_known(n, b.value) || !has_ancestors(n, &b))
		return false;
	n->voted_view = b.view;
	show(n, b.view, "voted", 1);
	send_to_leader(n, b.view + 1, signed_message(n, "vote", &b));
	return true;
}

/* --- leading --- */

static bool is_in_chain(const struct node *n, const struct block *b, struct word value)
{
	for (; b->view > n->committed_view; b = find_block(n, b->parent))
		if (same(b->value, value))
			return true;
	return has_word(&n->committed, n->next_to_execute, value);
}

static struct word next_value(const struct node *n, const struct block *parent)
{
	for (size_t i = n->r.first_waiting; i < n->r.request_count; i++)
		if (!n->r.requests[i].executed && !is_in_chain(n, parent, n->r.requests[i].value))
			return n->r.requests[i].value;
	return NIL;
}

static bool propose(struct node *n)
{
	const struct block *parent = &n->high_qc.block;
	int64_t view = current_view(n);
	bool has_work = n->r.waiting || view == n->announce_view;
	if (leader(n, view) != n->r.me || view <= n->proposed_view || !has_work || !has_ancestors(n, parent))
		return false;
	n->proposal = make_block(n, view, next_value(n, parent), parent->id);
	n->proposed_view = view;
	store_block(n, n->proposal);
	struct dlab_text *body = signed_message(n, "proposal", &n->proposal);
	put_certificate(n, body, "qc", &n->high_qc);
	if (view != parent->view + 1)
		put_certificate(n, body, "tc", &n->high_tc);
	send_to_others(&n->r, body);
	return true;
}

/* --- pacemaker --- */

static dlab_handler on_timeout;

static void start_timer(struct node *n)
{
	int64_t failed_turns = (current_view(n) - n->high_qc.block.view) / VIEWS_PER_TURN;
	dlab_timer(n->r.d, "view", n->timeout_ms * (1 + failed_turns), on_timeout, n);
}

/* The first attempt is linear. If it fails, the replicas may be in different views, so tell all of them. */
static void on_timeout(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	bool is_first = n->timeouts++ == 0;
	int64_t stalled = is_first ? later(current_view(n), n->voted_view + 1) : current_view(n);
	struct block next = make_block(n, (stalled / VIEWS_PER_TURN + 1) * VIEWS_PER_TURN, NIL, NIL);
	struct dlab_text *body = signed_message(n, "new_view", &next);
	(void)d, (void)m;
	put_certificate(n, body, "qc", &n->high_qc);
	put_certificate(n, body, "tc", &n->high_tc);
	if (is_first) {
		send_to_leader(n, next.view, body);
	} else {
		send_to_others(&n->r, body);
		collect(n, dlab_as_json(body));
	}
	n->fetching.n = 0;
	start_timer(n);
	advance(n);
}

/* The timer runs while a request waits, and restarts with each view. */
static void update_timer(struct node *n)
{
	int64_t view = n->r.waiting ? current_view(n) : 0;
	if (view == n->timer_view)
		return;
	n->timer_view = view;
	n->timeouts = 0;
	dlab_cancel_timer(n->r.d, "view");
	if (view)
		start_timer(n);
}

static void advance(struct node *n)
{
	apply_qcs(n);
	while (vote(n) || propose(n))
		apply_qcs(n);
	update_timer(n);
}

/* --- handlers --- */

static void on_request(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)d;
	accept_request(&n->r, m);
	advance(n);
}

/* The QC must certify the parent, and a certificate must show that the block's view has begun. */
static void on_proposal(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct certificate qc, tc;
	struct block b;
	int author = verify_message(n, m, &b);
	(void)d;
	if (author != leader(n, b.view) || !verify_certificate(n, m->body, false, &qc))
		return;
	bool has_tc = verify_certificate(n, m->body, true, &tc) && tc.block.view == b.view;
	if (!same(b.parent, qc.block.id) || b.view <= qc.block.view || (b.view != qc.block.view + 1 && !has_tc))
		return;
	store_block(n, b);
	observe(n, &qc);
	if (has_tc)
		observe(n, &tc);
	if (b.view == current_view(n))
		n->proposal = b;
	advance(n);
}

static void on_vote(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct block b;
	(void)d;
	if (verify_message(arg, m, &b) < 0)
		return;
	collect(arg, m->body);
	advance(arg);
}

static void on_new_view(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	struct certificate c;
	struct block b;
	int author = verify_message(n, m, &b);
	if (author < 0 || !verify_certificate(n, m->body, false, &c))
		return;
	observe(n, &c);
	if (verify_certificate(n, m->body, true, &c))
		observe(n, &c);
	collect(n, m->body);
	advance(n);
	if (!n->r.waiting) {
		struct dlab_text *body = dlab_body(d, "sync");
		put_certificate(n, body, "qc", &n->commit_qc);
		dlab_send(d, node_name(&n->r, author), body);
	}
}

static void on_sync(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct certificate qc;
	(void)d;
	if (verify_certificate(arg, m->body, false, &qc))
		observe(arg, &qc);
	advance(arg);
}

static void on_fetch(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	const struct node *n = arg;
	const struct block *b = find_block(n, get_word(&n->r, m->body, "id"));
	struct dlab_text *body = dlab_body(d, "blocks"), *found = dlab_array(d);
	if (!b)
		return;
	for (int i = 0; b && i < FETCH_BLOCKS; i++, b = find_block(n, b->parent))
		dlab_put(found, NULL, dlab_as_json(put_block(dlab_object(d), b)));
	dlab_put(body, "blocks", dlab_as_json(found));
	dlab_send(d, m->src, body);
}

/* Blocks need no signature: a forged one has another ID, and no certified block refers to it. */
static void on_blocks(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct dlab_json blocks = dlab_get(m->body, "blocks"), item = { 0 };
	(void)d;
	while (dlab_next(blocks, &item))
		store_block(arg, decode_block(arg, item));
	advance(arg);
}

static void on_init(struct dlab *d, const struct dlab_msg *m, void *arg)
{
	struct node *n = arg;
	(void)m;
	replica_init(&n->r);
	n->timeout_ms = dlab_int(dlab_get(dlab_config(d), "timeout_ms"), 500);
	n->proposal = n->high_qc.block = n->high_tc.block = n->commit_qc.block = make_block(n, 0, NIL, NIL);
	store_block(n, n->proposal);
}

int main(void)
{
	static struct node n;
	n.r.d = dlab_new();
	dlab_on(n.r.d, "init", on_init, &n);
	dlab_on(n.r.d, "add", on_request, &n);
	dlab_on(n.r.d, "read", on_request, &n);
	dlab_on(n.r.d, "proposal", on_proposal, &n);
	dlab_on(n.r.d, "vote", on_vote, &n);
	dlab_on(n.r.d, "new_view", on_new_view, &n);
	dlab_on(n.r.d, "sync", on_sync, &n);
	dlab_on(n.r.d, "fetch", on_fetch, &n);
	dlab_on(n.r.d, "blocks", on_blocks, &n);
	return dlab_run(n.r.d);
}

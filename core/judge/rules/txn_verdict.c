/* txn_verdict.c - puts an anomaly into words. A cycle is drawn with the operations on the keys that it involves:
 *
 *   +-> T1 on n1 at 0.120 s: r(1)=null w(2,5)
 *   |    | rw: T1 read key 1 and missed T2's 3
 *   |    v
 *   |   T2 on n2 at 0.121 s: r(2)=4 w(1,3)
 *   |    | rw: T2 read key 2 and missed T1's 5
 *   +----+ */
#include "txn_verdict.h"

#include "base/buf_take.h"
#include "judge/lab/claims.h"
#include "judge/play/kit.h"

enum { VALUES_SHOWN = 3, CYCLE_SHOWN = 12, EVIDENCE_TXNS = 5 };

struct anomaly_text {
	const char *name, *expected, *hint;
};

/* A dirty update has none: the aborted read that comes with it is reported first. */
static const struct anomaly_text wordings[TXN_KINDS] = {
	[TXN_INTERNAL] = { "internal inconsistency",
		"a transaction reads one snapshot plus its own earlier writes, in order",
		"where does each of its reads come from? Do all its reads come from one snapshot? Is a value in the reply a "
		"list that later operations still change?" },
	[TXN_DUPLICATE] = { "duplicate append", "each append takes effect at most once",
		"can a retry or a duplicated message commit the same transaction twice?" },
	[TXN_INCOMPATIBLE] = { "incompatible order", "of two reads of a list, one is a prefix of the other",
		"did two transactions extend the same version of this list? What makes all nodes agree on one order?" },
	[TXN_GARBAGE] = { "garbage read", "a read returns only values that a transaction wrote to that key",
		"where did this value come from? Does a key that was never written read as null?" },
	[TXN_G1A] = { "aborted read (G1a)", "the writes of a transaction that got a definite error are never visible",
		"were T2's writes stored or sent before it aborted? If its outcome was unknown, reply with error 0 instead" },
	[TXN_G1B] = { "intermediate read (G1b)", "other transactions see only a transaction's last write to each key",
		"T2 wrote this key several times. Which of these writes do other transactions and other nodes get to see?" },
	[TXN_FUTURE_READ] = { "future read (G1c)", "a transaction does not see a write before it has made it",
		"where does this read take its value from? Are the operations run in order? Is a value in the reply a list "
		"that later operations still change?" },
	[TXN_LOST_UPDATE] = { "lost update",
		"of two transactions that read the same version of a key, at most one overwrites it",
		"both committed. What should the second commit have noticed about the keys that it writes?" },
	[TXN_CYCLIC_VERSIONS] = { "cyclic versions (G0)", "the writes to a key have one order",
		"each of these transactions overwrote a value that it had read. Can a write be read before it commits?" },
	[TXN_G0] = { "write cycle (G0)", "the writes of two transactions are ordered the same way on every key",
		"what decides which write to a key wins? It must rank two transactions the same way on all keys" },
	[TXN_G1C] = { "circular information flow (G1c)",
		"a transaction is ordered after every transaction that it read from",
		"can a transaction's writes be ordered before a write that it has read, or be read before it commits?" },
	[TXN_G_SINGLE] = { "read skew (G-single)", "a transaction that depends on another sees all of its writes",
		"look at the rw edge: why did that read miss the write? Do all reads come from one consistent snapshot?" },
	[TXN_NONADJACENT] = { "inconsistent snapshots (G-nonadjacent)", "all snapshots are prefixes of one commit order",
		"do all nodes apply the commits in the same order?" },
	[TXN_G2] = { "write skew (G2)", "some serial order of the transactions explains every read",
		"each rw edge is a read that was out of date at commit. Does the commit check the keys that were only read?" },
};

static const struct anomaly_text write_conflict = { "write conflict (G-single)",
	"a transaction overwrites only versions that are in its snapshot",
	"both committed. What should the second commit have noticed about the keys that it writes?" };
static const struct anomaly_text stale_read = { "stale read", "a transaction sees those that completed before it began",
	"look at the rw edge: how does that node learn of the latest commits before it reads?" };
static const struct anomaly_text late_write = { "write ordered in the past",
	"a transaction is ordered after those that completed before it began",
	"why does the earlier transaction's write win over, or depend on, the later one?" };

struct picture {
	struct play *play;
	const struct txn_case *history;
	const struct txn_anomaly *anomaly;
	struct buf text;
	const struct op *ops[EVIDENCE_TXNS];
	size_t ops_n;
	struct finding_claim claims[EVIDENCE_TXNS]; /* of `ops` */
};

static bool is_on_one_key(const struct txn_anomaly *x)
{
	for (size_t i = 0; i < x->edges_n; i++)
		if (x->edges[i].key != x->edges[0].key)
			return false;
	return true;
}

static bool has_wr(const struct txn_anomaly *x)
{
	for (size_t i = 0; i < x->edges_n; i++)
		if (x->edges[i].why == TXN_WR)
			return true;
	return false;
}

static const struct anomaly_text *wording_of(const struct txn_anomaly *x)
{
	if (x->order != TXN_ANY_ORDER)
		return x->kind >= TXN_G_SINGLE ? &stale_read : &late_write;
	if (x->kind == TXN_G_SINGLE && !has_wr(x))
		return is_on_one_key(x) ? &wordings[TXN_LOST_UPDATE] : &write_conflict;
	return &wordings[x->kind];
}

/* A lost append closes a cycle just as a misplaced one does, and the history cannot tell them apart. */
static const char *hint_of(struct play *p, const struct txn_anomaly *x)
{
	for (const struct txn_edge *e = x->edges; e < x->edges + x->edges_n; e++)
		if (e->is_unread)
			return play_text(p, "a read of key %lld lacks %lld, so that append either came later or was lost. "
				"Can two transactions extend the same version of a list? Otherwise, %s",
				(long long)e->key, (long long)e->next, wording_of(x)->hint);
	return wording_of(x)->hint;
}

/* --- one transaction --- */

static bool involves_key(const struct txn_anomaly *x, int64_t key)
{
	for (size_t i = 0; i < x->edges_n; i++)
		if (x->edges[i].why <= TXN_RW && x->edges[i].key == key)
			return true;
	return x->edges_n == 0 && x->key == key;
}

/* In a cycle only the end of a list matters. */
static void draw_list(struct picture *d, const struct txn_micro *m)
{
	size_t first = d->anomaly->edges_n && m->list_n > VALUES_SHOWN ? m->list_n - VALUES_SHOWN : 0;
	struct buf b = BUF_EMPTY;
	buf_str(&b, first ? "[.." : "[");
	for (size_t i = first; i < m->list_n; i++)
		buf_printf(&b, "%s%lld", i ? "," : "", (long long)m->list[i]);
	buf_char(&b, ']');
	buf_str(&d->text, play_quote(d->play, buf_as_slice(&b)));
	buf_done(&b);
}

static void draw_micro(struct picture *d, const struct txn_micro *m)
{
	bool registers = d->history->registers;
	if (m->f != TXN_READ) {
		buf_printf(&d->text, " %s(%lld,%lld)", registers ? "w" : "append", (long long)m->key, (long long)m->value);
		return;
	}
	buf_printf(&d->text, " r(%lld)=", (long long)m->key);
	if (!registers)
		draw_list(d, m);
	else if (m->list_n)
		buf_int(&d->text, m->list[0]);
	else
		buf_str(&d->text, "null");
}

static void draw_txn(struct picture *d, const char *margin, size_t number, size_t txn)
{
	const struct txn *t = &d->history->txns[txn];
	const struct op *op = history_at(play_history(d->play), t->index);
	buf_printf(&d->text, "\n%sT%zu on %s at %s:", margin, number, play_node_name(d->play, op->node),
		say_time(d->play, op->call_ns));
	size_t start = d->text.n;
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++)
		if (involves_key(d->anomaly, m->key) && (t->status == TXN_OK || m->f != TXN_READ))
			draw_micro(d, m);
	if (t->status != TXN_OK)
		buf_str(&d->text, op->answer.n ? play_text(d->play, " (error %d)", op->code) : " (no reply in time)");
	if (d->ops_n == EVIDENCE_TXNS)
		return;
	d->claims[d->ops_n] = (struct finding_claim)CLAIM(op->answer.n ? op->return_seq : op->call_seq,
		play_text(d->play, "ran T%zu:%s", number, buf_cstr(&d->text) + start));
	d->ops[d->ops_n++] = op;
}

/* --- cycles --- */

static void draw_edge(struct picture *d, const struct txn_edge *e, size_t from, size_t to)
{
	long long key = e->key, value = e->value, next = e->next;
	struct buf *b = &d->text;
	buf_str(b, "\n|    | ");
	if (e->is_unread)
		buf_printf(b, "ww: a read of key %lld has T%zu's %lld but lacks T%zu's %lld", key, from, value, to, next);
	else if (e->why == TXN_WW)
		buf_printf(b, "ww: in key %lld, T%zu's %lld %s T%zu's %lld", key, to, next,
			d->history->registers ? "overwrote" : "follows", from, value);
	else if (e->why == TXN_WR)
		buf_printf(b, "wr: T%zu read T%zu's %lld from key %lld", to, from, value, key);
	else if (e->why == TXN_RW)
		buf_printf(b, "rw: T%zu read key %lld and missed T%zu's %lld", from, key, to, next);
	else
		buf_printf(b, "%s: T%zu completed before T%zu began", e->why == TXN_BY_TIME ? "real time" : "same client",
			from, to);
}

static void draw_cycle(struct picture *d, const struct txn_edge *edges, size_t n)
{
	size_t number = 1;
	for (size_t i = 0; i < n; i++, number++) {
		draw_txn(d, i ? "|    v\n|   " : "+-> ", number, edges[i].from);
		if (number == CYCLE_SHOWN && i + 1 < n) {
			buf_printf(&d->text, "\n|    : %zu more dependencies lead back to T1", n - i);
			break;
		}
		draw_edge(d, &edges[i], number, i + 1 < n ? number + 1 : 1);
	}
	buf_str(&d->text, "\n+----+");
}

static struct txn_edge missed_write(const struct picture *d, size_t reader, size_t writer)
{
	const struct txn *t = &d->history->txns[writer];
	struct txn_edge e = { .from = (uint32_t)reader, .to = (uint32_t)writer, .why = TXN_RW,
		.key = d->anomaly->key };
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++)
		if (m->f != TXN_READ && m->key == e.key)
			e.next = m->value;
	return e;
}

/* --- single reads --- */

static void explain_read(struct picture *d)
{
	const struct txn_anomaly *x = d->anomaly;
	long long key = x->key, value = x->value;
	struct buf *b = &d->text;
	if (x->kind == TXN_INTERNAL && x->value == TXN_NOTHING)
		buf_printf(b, "a read of key %lld contradicts T1's other operations", key);
	else if (x->kind == TXN_INTERNAL)
		buf_printf(b, "in key %lld, %lld does not follow its transaction's earlier appends", key, value);
	else if (x->kind == TXN_DUPLICATE)
		buf_printf(b, "key %lld contains %lld more than once", key, value);
	else if (x->kind == TXN_INCOMPATIBLE)
		buf_printf(b, "neither read of key %lld is a prefix of the other", key);
	else if (x->kind == TXN_GARBAGE)
		buf_printf(b, "no transaction wrote %lld to key %lld", value, key);
	else if (x->kind == TXN_G1A)
		buf_printf(b, "T1 read T2's %lld from key %lld, but T2 had aborted", value, key);
	else if (x->kind == TXN_FUTURE_READ)
		buf_printf(b, "T1 read %lld from key %lld before writing it", value, key);
	else
		buf_printf(b, "T1 read %lld, which is not T2's last write to key %lld", value, key);
	draw_txn(d, "  ", 1, x->txn);
	if (x->other != x->txn)
		draw_txn(d, "  ", 2, x->other);
}

/* The anomalies that a lesson may give rules of their own. Any other breaks the model as a whole. */
static const char *property_of(const struct txn_model *model, const struct txn_anomaly *x)
{
	bool is_weak = strncmp(model->name, "read", strlen("read")) == 0;
	if (x->kind == TXN_G1A)
		return "no aborted reads";
	if (x->kind == TXN_GARBAGE)
		return "no garbage reads";
	if (x->kind == TXN_FUTURE_READ)
		return "read-your-writes";
	if (is_weak && (x->kind == TXN_G0 || x->kind == TXN_CYCLIC_VERSIONS))
		return "write order";
	return "isolation level";
}

/* The reader is wrong, or in a cycle the transaction that ended last. */
static void add_claims(struct finding *f, const struct picture *d)
{
	bool is_cycle = d->anomaly->edges_n || d->anomaly->kind == TXN_LOST_UPDATE;
	size_t wrong = 0;
	for (size_t i = 0; is_cycle && i < d->ops_n; i++)
		wrong = d->claims[i].seq > d->claims[wrong].seq ? i : wrong;
	for (size_t i = 0; i < d->ops_n; i++) {
		f->claims[i] = d->claims[i];
		f->claims[i].is_wrong = i == wrong;
	}
}

static struct finding_subject subject_of(struct play *p, const struct txn_anomaly *x)
{
	int64_t first = x->key;
	const char *keys = NULL;
	bool are_several = false;
	for (size_t i = 0; i < x->edges_n && !are_several; i++) {
		if (x->edges[i].why > TXN_RW || (keys && x->edges[i].key == first))
			continue;
		are_several = keys != NULL;
		first = x->edges[i].key;
		keys = play_text(p, "%s%s%lld", keys ? keys : "", keys ? " and " : "", (long long)first);
	}
	return (struct finding_subject)SUBJECT(are_several ? "keys" : "key",
		keys ? keys : play_text(p, "%lld", (long long)first), 0);
}

[[noreturn]] void fail_txn_anomaly(struct play *p, const struct txn_model *model, const struct txn_case *c,
	const struct txn_anomaly *x, const char *hint)
{
	const struct anomaly_text *w = wording_of(x);
	struct picture d = { .play = p, .history = c, .anomaly = x };
	buf_printf(&d.text, "%s: ", w->name);
	if (x->edges_n || x->kind == TXN_LOST_UPDATE)
		buf_str(&d.text, "each of these transactions must precede the next");
	if (x->edges_n)
		draw_cycle(&d, x->edges, x->edges_n);
	else if (x->kind == TXN_LOST_UPDATE)
		draw_cycle(&d, (struct txn_edge[]){ missed_write(&d, x->txn, x->other),
			missed_write(&d, x->other, x->txn) }, 2);
	else
		explain_read(&d);
	const char *seen = buf_take(play_arena(p), &d.text).s;
	struct finding f = { .rule = play_text(p, "%s: no %s", model->name, w->name),
		.source = c->as_elle ? play_text(p, TXN_SOURCE_ELLE "%s", txn_anomaly_name(play_arena(p), x)) : NULL,
		.expected = w->expected, .seen = seen, .kind = FINDING_SAFETY, .hint = hint ? hint : hint_of(p, x),
		.property = property_of(model, x), .subject = subject_of(p, x) };
	add_claims(&f, &d);
	play_fail_ops(p, d.ops, d.ops_n, f);
}

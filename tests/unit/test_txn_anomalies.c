/* Seeded property tests of the transaction checker. A simulated database passes the models that it implements, whatever
 * fails or times out. An anomaly that is planted in its history is found by exactly the models that forbid it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "judge/check/check_txn.h"
#include "judge/check/txn_model.h"
#include "txn_script.h"

enum { SIZE = 120, CLIENTS = 5, STEPS = 4, ACTIVE_KEYS = 3, WRITES_PER_KEY = 8, KEYS = SIZE * STEPS };
enum { TICK = 100 }; /* between the database's events, which leaves room for planted ones */

/* --- the database --- */

enum isolation { STRICT, SESSION, SERIAL, SNAPSHOT, COMMITTED, ISOLATIONS };

static const char *const guarantees[ISOLATIONS] = { "strict-serializable", "strong-session-serializable",
	"serializable", "strong-snapshot-isolation", "strong-read-committed" };

struct key {
	int64_t value[WRITES_PER_KEY], issued;
	size_t commit[WRITES_PER_KEY], n;
	const struct txn *locked_by;
};

struct running {
	struct txn *txn;
	size_t step, snapshot; /* step: micro-operations done; one more once it has committed or aborted */
	bool aborted, timed_out;
};

struct database {
	struct rng rng;
	enum isolation isolation;
	bool registers;
	struct key key[KEYS];
	int64_t active[ACTIVE_KEYS], keys;
	size_t commits, session[CLIENTS];
	uint64_t now;
	bool busy[CLIENTS];
	struct running running[SIZE];
	size_t running_n, n;
	struct txn txn[SIZE + TXNS];
	struct txn_micro micro[SIZE][STEPS];
	int64_t list[SIZE][STEPS][WRITES_PER_KEY];
};

static size_t pick(struct database *d, size_t n)
{
	return (size_t)rng_below(&d->rng, n);
}

static struct txn_micro draw_micro(struct database *d)
{
	int64_t *key = &d->active[pick(d, ACTIVE_KEYS)];
	if (pick(d, 2))
		return (struct txn_micro){ .f = TXN_READ, .key = *key };
	if (d->key[*key].issued == WRITES_PER_KEY)
		*key = d->keys++;
	return (struct txn_micro){ .f = TXN_APPEND, .key = *key, .value = ++d->key[*key].issued };
}

static void invoke(struct database *d, int client)
{
	struct txn *t = &d->txn[d->n];
	*t = (struct txn){ .call = d->now, .client = client, .status = TXN_MAYBE, .micro = d->micro[d->n],
		.micro_n = 1 + pick(d, STEPS), .index = d->n };
	for (size_t i = 0; i < t->micro_n; i++)
		d->micro[d->n][i] = draw_micro(d);
	d->running[d->running_n++] = (struct running){ .txn = t, .snapshot = d->commits };
	d->busy[client] = true;
	d->n++;
}

static void read_key(struct database *d, const struct txn *t, size_t step, size_t snapshot)
{
	struct txn_micro *m = &d->micro[t->index][step];
	const struct key *key = &d->key[m->key];
	int64_t *list = d->list[t->index][step];
	size_t n = 0;
	for (; n < key->n && key->commit[n] <= snapshot; n++)
		list[n] = key->value[n];
	for (const struct txn_micro *own = t->micro; own < m; own++)
		if (own->f == TXN_APPEND && own->key == m->key)
			list[n++] = own->value;
	m->value = n ? list[n - 1] : TXN_NOTHING;
	m->list_n = d->registers && n ? 1 : n;
	m->list = list + n - m->list_n;
}

/* Writes lock their keys. Under snapshot isolation, the first committer wins. */
static void run_step(struct database *d, struct running *r)
{
	const struct txn_micro *m = &r->txn->micro[r->step];
	struct key *key = &d->key[m->key];
	if (m->f == TXN_READ)
		read_key(d, r->txn, r->step, d->isolation == COMMITTED ? d->commits : r->snapshot);
	else if ((key->locked_by && key->locked_by != r->txn) ||
		(d->isolation == SNAPSHOT && key->n && key->commit[key->n - 1] > r->snapshot))
		r->aborted = true;
	else
		key->locked_by = r->txn;
	r->step++;
}

/* The serializable levels run a transaction in one go. Two of them let a read-only one use an old snapshot. */
static void run_atomically(struct database *d, struct running *r)
{
	size_t oldest = d->isolation == STRICT ? d->commits : d->isolation == SESSION ? d->session[r->txn->client] : 0;
	for (size_t i = 0; i < r->txn->micro_n; i++)
		oldest = r->txn->micro[i].f == TXN_READ ? oldest : d->commits;
	r->snapshot = oldest + pick(d, d->commits - oldest + 1);
	while (r->step < r->txn->micro_n)
		run_step(d, r);
}

static void commit(struct database *d, struct running *r)
{
	const struct txn *t = r->txn;
	size_t seen = r->snapshot;
	r->aborted |= pick(d, 10) == 0;
	d->commits++;
	for (const struct txn_micro *m = t->micro; m < t->micro + t->micro_n; m++) {
		struct key *key = &d->key[m->key];
		key->locked_by = key->locked_by == t ? NULL : key->locked_by;
		if (m->f == TXN_READ || r->aborted)
			continue;
		key->value[key->n] = m->value;
		key->commit[key->n++] = seen = d->commits;
	}
	if (!r->timed_out)
		d->session[t->client] = seen;
	r->step++;
}

/* A transaction that timed out keeps running, while its client goes on. */
static void advance(struct database *d, struct running *r)
{
	if (!r->timed_out && pick(d, 25) == 0) {
		r->timed_out = true;
		d->busy[r->txn->client] = false;
	} else if (r->step > r->txn->micro_n) {
		if (!r->timed_out) {
			r->txn->status = r->aborted ? TXN_FAILED : TXN_OK;
			r->txn->ret = d->now;
			d->busy[r->txn->client] = false;
		}
		*r = d->running[--d->running_n];
	} else if (d->isolation < SNAPSHOT) {
		run_atomically(d, r);
		commit(d, r);
	} else if (r->step < r->txn->micro_n) {
		run_step(d, r);
	} else {
		commit(d, r);
	}
}

static void simulate(struct database *d, uint64_t seed, enum isolation isolation, bool registers)
{
	*d = (struct database){ .isolation = isolation, .registers = registers, .active = { 0, 1, 2 },
		.keys = ACTIVE_KEYS };
	rng_seed(&d->rng, seed);
	for (d->now = TICK; d->n < SIZE || d->running_n; d->now += TICK) {
		int client = (int)pick(d, CLIENTS);
		if (d->n < SIZE && !d->busy[client] && pick(d, 2))
			invoke(d, client);
		else if (d->running_n)
			advance(d, &d->running[pick(d, d->running_n)]);
	}
}

static uint64_t seeds(uint64_t usual)
{
	return getenv("DLAB_SOAK") ? 50 * usual : usual;
}

static const struct txn_model *model_named(const char *name)
{
	return txn_model_next(&name);
}

/* --- valid histories --- */

/* Returns true if the history violates strict serializability. */
static bool check_valid(struct arena *a, const struct database *d, uint64_t seed)
{
	const struct txn_model *kept = model_named(guarantees[d->isolation]);
	struct txn_checker checker = { .history = { d->txn, d->n, d->registers, false } };
	struct txn_case as_maelstrom = { d->txn, d->n, d->registers, true };
	for (const struct txn_model *m = txn_models; m->name; m++) {
		if ((m->forbids & ~kept->forbids) || m->order > kept->order)
			continue;
		const struct txn_anomaly *x = txn_smallest_violation(a, &checker, m);
		x = x ? x : txn_model_violation(a, m, &as_maelstrom);
		if (x)
			fail_msg("seed %llu, %s: false %s at %s", (unsigned long long)seed, kept->name,
				txn_anomaly_name(a, x), m->name);
	}
	bool violated = txn_smallest_violation(a, &checker, model_named("strict-serializable"));
	txn_checker_done(&checker);
	struct serial_search how = { .initial = TXN_NOTHING, .unique = true };
	if (d->registers && (violated || d->isolation == STRICT))
		assert_int_equal(txn_serial_order(a, d->txn, d->n, how).verdict, violated ? LIN_FAIL : LIN_PASS);
	return violated;
}

static void a_database_passes_what_it_guarantees(void **state)
{
	struct database *d = *state;
	for (enum isolation isolation = STRICT; isolation < ISOLATIONS; isolation++)
		for (int registers = 0; registers < 2; registers++) {
			size_t not_strict = 0;
			for (uint64_t seed = 0; seed < seeds(40); seed++) {
				struct arena a;
				arena_init(&a);
				simulate(d, seed, isolation, registers);
				not_strict += check_valid(&a, d, seed);
				arena_done(&a);
			}
			assert_true(isolation == STRICT ? not_strict == 0 : not_strict > 0);
		}
}

/* --- planted anomalies --- */

enum { LISTS = 1, REGISTERS = 2, BOTH = LISTS | REGISTERS };

struct plant {
	const char *name, *script;
	int kind, order;
	unsigned workloads;
};

static const struct plant plants[] = {
	{ "internal", "0:1-9 a1=1 r1=", TXN_INTERNAL, TXN_ANY_ORDER, BOTH },
	{ "duplicate-elements", "0:1-9 a1=1 | 1:1-9 r1=1,1", TXN_DUPLICATE, TXN_ANY_ORDER, LISTS },
	{ "incompatible-order", "0:1-9 a1=1 | 1:1-9 a1=2 | 2:1-9 r1=1 | 3:1-9 r1=2", TXN_INCOMPATIBLE,
		TXN_ANY_ORDER, LISTS },
	{ "garbage-read", "0:1-9 r1=7", TXN_GARBAGE, TXN_ANY_ORDER, BOTH },
	{ "G1a", "0:1-x a1=1 | 1:1-9 r1=1", TXN_G1A, TXN_ANY_ORDER, BOTH },
	{ "dirty-update", "0:1-x a1=1 | 1:1-? a1=2 | 2:1-9 a1=3 | 3:1-9 r1=1,2,3", TXN_DIRTY_UPDATE, TXN_ANY_ORDER, LISTS },
	{ "G1b", "0:1-? a1=1 a1=2 | 1:1-9 r1=1", TXN_G1B, TXN_ANY_ORDER, BOTH },
	{ "future-read", "0:1-9 r1=1 a1=1", TXN_FUTURE_READ, TXN_ANY_ORDER, BOTH },
	{ "lost-update", "0:1-9 a1=1 | 1:1-9 r1=1 a1=2 | 2:1-9 r1=1 a1=3", TXN_LOST_UPDATE, TXN_ANY_ORDER, BOTH },

	{ "G0", "0:1-9 a1=1 a2=1 | 1:1-? a1=2 a2=2 | 2:1-9 r1=1,2 r2=2,1", TXN_G0, TXN_ANY_ORDER, LISTS },
	{ "G1c", "0:1-9 a1=1 r2=1 | 1:1-9 a2=1 r1=1", TXN_G1C, TXN_ANY_ORDER, BOTH },
	{ "G-single", "0:1-? a1=1 a2=1 | 1:1-9 r1=1 r2=", TXN_G_SINGLE, TXN_ANY_ORDER, BOTH },
	{ "G-nonadjacent", "0:1-9 a1=1 | 1:1-9 a2=1 | 2:1-9 r1=1 r2= | 3:1-9 r1= r2=1", TXN_NONADJACENT,
		TXN_ANY_ORDER, BOTH },
	{ "G2", "0:1-9 r1= a2=1 | 1:1-9 r2= a1=1", TXN_G2, TXN_ANY_ORDER, BOTH },

	{ "G0-process", "0:1-2 a1=1 | 0:3-4 a1=2 | 1:1-9 r1=2,1", TXN_G0, TXN_CLIENTS, LISTS },
	{ "G1c-process", "0:1-2 r1=1 | 0:3-x a2=1 | 0:5-? a1=1", TXN_G1C, TXN_CLIENTS, BOTH },
	{ "G-single-process", "0:1-2 a1=1 | 0:3-4 a2=1 | 0:5-6 r1=", TXN_G_SINGLE, TXN_CLIENTS, BOTH },
	{ "G-nonadjacent-process", "0:1-2 a1=1 | 0:3-4 r2= | 1:1-9 a2=1 | 2:1-9 r2=1 r1=", TXN_NONADJACENT, TXN_CLIENTS,
		BOTH },
	{ "G2-process", "0:1-2 a1=1 | 0:3-4 r2= | 1:1-9 a2=1 r1=", TXN_G2, TXN_CLIENTS, BOTH },

	{ "G0-realtime", "0:1-2 a1=1 | 1:3-4 a1=2 | 2:1-9 r1=2,1", TXN_G0, TXN_REAL_TIME, LISTS },
	{ "G1c-realtime", "0:1-2 r1=1 | 1:3-4 a1=1", TXN_G1C, TXN_REAL_TIME, BOTH },
	{ "G-single-realtime", "0:1-2 a1=1 | 1:3-4 r1=", TXN_G_SINGLE, TXN_REAL_TIME, BOTH },
	{ "G-nonadjacent-realtime", "0:1-2 a1=1 | 1:3-4 r2= | 2:1-9 a2=1 | 3:1-9 r2=1 r1=", TXN_NONADJACENT, TXN_REAL_TIME,
		BOTH },
	{ "G2-realtime", "0:1-2 a1=1 | 1:3-4 r2= | 2:1-9 a2=1 r1=", TXN_G2, TXN_REAL_TIME, BOTH },

	/* Registers: only a model that makes each key follow its order rules out a return to an old value. */
	{ "cyclic-versions", "0:1-2 a1=1 | 0:3-4 a1=2 | 0:5-6 r1=1", TXN_NONADJACENT, TXN_CLIENTS, REGISTERS },
	{ "cyclic-versions", "0:1-2 a1=1 | 1:3-4 a1=2 | 2:5-6 r1=1", TXN_NONADJACENT, TXN_REAL_TIME, REGISTERS },
};

/* The script's transactions get keys and clients of their own. Its times keep their order, and are spread at random
 * over the history. Returns the number of transactions in all. */
static size_t plant(struct database *d, struct script *s, const char *text)
{
	uint64_t time[10] = { 1 };
	for (size_t i = 1; i < ARRAY_LEN(time); i++)
		time[i] = time[i - 1] + 1 + TICK * pick(d, d->now / TICK / 8);
	script_read(s, text);
	for (size_t i = 0; i < s->n; i++) {
		struct txn *t = &d->txn[d->n + i];
		*t = s->txn[i];
		t->client += CLIENTS;
		t->call = time[t->call];
		t->ret = time[t->ret];
		for (size_t k = 0; k < t->micro_n; k++)
			s->micro[i][k].key += KEYS;
	}
	return d->n + s->n;
}

static void check_evidence(struct arena *a, const struct txn_anomaly *x, const struct txn_model *m,
	const struct plant *p)
{
	for (size_t i = 0; i < x->edges_n; i++)
		assert_true(x->edges[i].from >= SIZE);
	assert_true(x->edges_n || (x->txn >= SIZE && x->other >= SIZE));
	/* A model that knows real time names a client's order by it. */
	if (p->order == TXN_CLIENTS && m->order == TXN_REAL_TIME && x->kind != TXN_CYCLIC_VERSIONS)
		assert_true(x->kind == p->kind && x->order == TXN_REAL_TIME);
	else
		assert_string_equal(txn_anomaly_name(a, x), p->name);
}

static void check_planted(struct database *d, const struct plant *p, uint64_t seed)
{
	struct arena a;
	struct script s;
	arena_init(&a);
	struct txn_checker checker = { .history = { d->txn, plant(d, &s, p->script), d->registers, false } };
	for (const struct txn_model *m = txn_models; m->name; m++) {
		const struct txn_anomaly *x = txn_smallest_violation(&a, &checker, m);
		if (!!x != ((m->forbids & TXN_KIND(p->kind)) && m->order >= p->order))
			fail_msg("seed %llu: %s at %s gives %s", (unsigned long long)seed, p->name, m->name,
				x ? txn_anomaly_name(&a, x) : "a pass");
		if (x)
			check_evidence(&a, x, m, p);
		if (p->workloads & LISTS)
			assert_int_equal(!!x, !!txn_model_violation(&a, m, &checker.history));
	}
	txn_checker_done(&checker);
	arena_done(&a);
}

static void each_model_finds_what_it_forbids(void **state)
{
	struct database *d = *state;
	for (uint64_t seed = 0; seed < seeds(10); seed++) {
		simulate(d, seed, STRICT, seed % 2);
		for (const struct plant *p = plants; p < plants + ARRAY_LEN(plants); p++)
			if (p->workloads & (d->registers ? REGISTERS : LISTS))
				check_planted(d, p, seed);
	}
}

/* Among many unread writes, only the last is part of a cycle. */
static void no_number_of_writers_hides_a_cycle(void **state)
{
	enum { WRITERS = 100 };
	struct database *d = *state;
	struct arena a;
	arena_init(&a);
	for (size_t i = 0; i <= WRITERS; i++) {
		d->micro[i][0] = (struct txn_micro){ .f = i < WRITERS ? TXN_APPEND : TXN_READ, .key = 1, .value = (int64_t)i };
		d->txn[i] = (struct txn){ .call = i < WRITERS ? 1 : 3, .ret = i == WRITERS - 1 ? 2 : 9, .client = (int)i,
			.micro = d->micro[i], .micro_n = 1 };
	}
	for (int registers = 0; registers < 2; registers++) {
		struct txn_case c = { d->txn, WRITERS + 1, registers, false };
		assert_null(txn_model_violation(&a, model_named("serializable"), &c));
		assert_non_null(txn_model_violation(&a, model_named("strict-serializable"), &c));
	}
	arena_done(&a);
}

int main(void)
{
	static struct database d;
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_prestate(a_database_passes_what_it_guarantees, &d),
		cmocka_unit_test_prestate(each_model_finds_what_it_forbids, &d),
		cmocka_unit_test_prestate(no_number_of_writers_hides_a_cycle, &d),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

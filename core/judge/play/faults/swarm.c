#include "swarm.h"

#include "judge/lab/phase.h"
#include "judge/play/play.h"
#include "judge/play/scenario_test.h"
#include "judge/search/byzantine.h"
#include "storm_clock.h"

enum {
	STREAM_SWARM = 42,
	OUTAGE_LEAST_MS = 5, OUTAGE_MOST_MS = 60000, OUTAGE_SHORT_MS = 1000,
	SMALL_SEEDS = 5,
	BACKOFF_FACTOR =
		2, /* a retry interval that doubles, with jitter, is less than twice the time since the first try */
};

static const char *const fault_names[] = {
	"loss", "duplication", "reordering", "delay", "partition", "pause", "crash",
};

/* --- the configuration of a seed --- */

bool test_is_swarm(const struct test *t)
{
	return t->storms > 0 && !scenario_of_test(t);
}

/* Small runs come first, because their failures are cheap to find and easy to read. */
static bool is_small(const struct play *p)
{
	return p->spec->seed <= SMALL_SEEDS;
}

static int least_nodes(const struct test *t)
{
	return t->swarm.min_nodes ? t->swarm.min_nodes : t->nodes;
}

static int most_nodes(const struct test *t)
{
	return t->swarm.max_nodes ? t->swarm.max_nodes : t->nodes;
}

struct test swarm_row_of(const struct test *main, const struct test *row)
{
	struct test t = *row;
	t.id = main->id;
	t.title = main->title;
	t.points = main->points;
	t.storms = main->storms;
	t.marks = main->marks;
	t.needs |= main->needs;
	return t;
}

int swarm_pick(const struct play *p, const char *name, int n)
{
	const struct swarm *s = p->swarm;
	uint64_t size = (uint64_t)n, round = rng_derive(s->turn / size, s->row);
	return (int)((s->turn % size + rng_derive(hash_bytes(0, name, strlen(name)), round) % size) % size);
}

/* A number from 0 to 1. Every n seeds of a row have one in each nth of that range. */
static double spread_unit(const struct play *p, struct rng *rng, const char *name, int n)
{
	return (swarm_pick(p, name, n) + rng_unit(rng)) / n;
}

/* Of every two seeds, one runs the main row and one a variant. A variant is written for its own cluster size, so a size
 * that the user chose leaves out those that cannot have it. */
static const struct test *draw_row(struct play *p)
{
	struct swarm *s = p->swarm;
	const struct test *main = p->test, *variants = main->swarm.variants;
	int n = 0, forced_nodes = p->spec->nodes;
	while (variants && variants[n].nodes)
		n++;
	s->turn = p->spec->seed - 1;
	if (n == 0)
		return main;
	bool is_variant = swarm_pick(p, "has a variant", 2);
	s->turn /= 2;
	if (!is_variant)
		return main;
	int variant = swarm_pick(p, "variant", n);
	s->turn /= (uint64_t)n;
	s->row = 1 + (uint64_t)variant;
	const struct test *row = &variants[variant];
	return forced_nodes && (forced_nodes < least_nodes(row) || forced_nodes > most_nodes(row)) ? main : row;
}

static struct test choose_row(struct play *p)
{
	const struct test *row = draw_row(p);
	if (row == p->test)
		return *row;
	const char *name = row->id && row->title ? play_text(p, "variant %s (%s)", row->id, row->title) : "a variant";
	if (treason_is_generated(&row->treason) && !play_supports(p, EXACT_TIME, name))
		return *p->test;
	phases_name_variant(p, row);
	return swarm_row_of(p->test, row);
}

/* Half of the seeds have each kind of fault, and three quarters each of those that disrupt the most. */
static unsigned draw_faults(const struct play *p, unsigned allowed)
{
	const unsigned disruptive = SWARM_DELAY | SWARM_PARTITION | SWARM_PAUSE | SWARM_CRASH;
	unsigned faults = 0;
	for (size_t i = 0; i < ARRAY_LEN(fault_names); i++)
		if (swarm_pick(p, fault_names[i], (1u << i) & disruptive ? 4 : 2))
			faults |= (1u << i) & allowed;
	return faults & disruptive ? faults : faults | (allowed & disruptive);
}

static void draw_cluster(const struct play *p, struct test *t)
{
	int usual = t->nodes, sizes = most_nodes(t) - least_nodes(t) + 1;
	int drawn = swarm_pick(p, "nodes", 2 * sizes);
	if (drawn % 2)
		t->nodes = least_nodes(t) + drawn / 2;
	if (is_small(p) && t->nodes > usual)
		t->nodes = usual;
	if (p->spec->nodes)
		t->nodes = p->spec->nodes;
	if (t->day.node == OWN_NODE && t->day.clients == usual && usual + t->nodes < SKIP_CLIENTS)
		t->day.clients = t->nodes;
}

static void draw_workload(const struct play *p, struct day *day, struct rng *rng)
{
	day->rate *= log_scale(spread_unit(p, rng, "rate", 4), 0.25, is_small(p) ? 1 : 2);
	if (swarm_one_in(p, "fewer clients", 4) && day->clients > 1 && day->node != OWN_NODE)
		day->clients = (int)rng_between(rng, 1, day->clients);
}

static int64_t draw_outage_ms(const struct play *p, struct rng *rng)
{
	int64_t most = p->test->swarm.longest_ms ? p->test->swarm.longest_ms : OUTAGE_MOST_MS;
	if ((!play_time_is_exact(p) || is_small(p) || p->swarm->origin) && most > OUTAGE_SHORT_MS)
		most = OUTAGE_SHORT_MS;
	int64_t ms = (int64_t)log_scale(spread_unit(p, rng, "outage", 7), OUTAGE_LEAST_MS, (double)most);
	return 3 * ms > most ? most : ms; /* which outlasts more limits on retries, at little cost */
}

void swarm_draw(struct play *p)
{
	if (!test_is_swarm(p->test))
		return;
	struct swarm *s = p->swarm = arena_zero(&p->arena, sizeof *s);
	struct test *t = &s->test;
	struct rng rng;
	rng_seed(&rng, rng_derive(p->spec->seed, STREAM_SWARM));
	*t = choose_row(p);
	p->test = t;
	s->faults = draw_faults(p, SWARM_ALL & ~t->swarm.without);
	s->pace = swarm_option(p, "usual pace") ? 1 : log_uniform(&rng, 1.0 / 16, 2);
	s->outage_ms = draw_outage_ms(p, &rng);
	draw_cluster(p, t);
	draw_workload(p, &t->day, &rng);
	if (!t->network.mean_ns && !t->network.in_order && (s->faults & SWARM_DELAY) && swarm_one_in(p, "latency", 3)) {
		t->network.dist = LAB_NETWORK.dist;
		t->network.mean_ns = (int64_t)(log_uniform(&rng, 1, 8) * (double)NS_PER_MS);
	}
}

void swarm_draw_branch(struct play *p, const struct test *origin, uint64_t turn)
{
	struct swarm *s = p->swarm = arena_zero(&p->arena, sizeof *s);
	struct rng rng;
	rng_seed(&rng, rng_derive(p->spec->seed, STREAM_SWARM));
	*s = (struct swarm){ .test = swarm_row_of(p->test, origin), .origin = origin, .turn = turn, .pace = 1 };
	s->test.storms = 0; /* so that the lab plays it as usual */
	s->test.swarm = p->test->swarm;
	s->test.needs = origin->needs;
	p->test = &s->test;
	s->faults = draw_faults(p, SWARM_ALL & ~s->test.swarm.without);
	s->outage_ms = draw_outage_ms(p, &rng);
}

int64_t swarm_extra_limit_ms(const struct play *p)
{
	return p->swarm ? (1 + 2 * BACKOFF_FACTOR) * p->swarm->outage_ms : 0;
}

void swarm_note(struct play *p)
{
	const char *list = "";
	for (size_t i = 0; i < ARRAY_LEN(fault_names); i++)
		if (p->swarm->faults & (1u << i))
			list = play_text(p, "%s%s%s", list, *list ? ", " : "", fault_names[i]);
	play_note(p, "faults of this seed: %s", *list ? list : "none");
}

/* --- what a lab's generator asks --- */

/* An explored workload and a directed test make the usual choices. */
static bool draws_choices(const struct play *p)
{
	return p->swarm && !p->swarm->schedule && !p->swarm->origin;
}

/* Each name has its own stream, so an answer does not depend on the order of the questions. */
static struct rng named_stream(const struct play *p, const char *name)
{
	uint64_t seed = rng_derive(p->spec->seed, STREAM_SWARM);
	struct rng rng;
	for (; *name; name++)
		seed = rng_derive(seed, (unsigned char)*name);
	rng_seed(&rng, seed);
	return rng;
}

/* A bit for each operation that is on. A third of the seeds keep all; the others drop each with a chance of 1 in 4. */
static uint64_t enabled_operations(const struct play *p, const unsigned *weights, int n)
{
	if (!draws_choices(p))
		return UINT64_MAX;
	struct rng rng = named_stream(p, "operations");
	uint64_t half = rng_next(&rng);
	uint64_t enabled = half | rng_next(&rng);
	bool any = false;
	for (int i = 0; i < n; i++)
		any |= weights[i] && (enabled >> i & 1);
	return any && rng_below(&rng, 3) ? enabled : UINT64_MAX;
}

int swarm_operation(struct play *p, struct rng *rng, const unsigned *weights, int n)
{
	assert(n > 0 && n <= 64);
	uint64_t enabled = enabled_operations(p, weights, n), total = 0;
	for (int i = 0; i < n; i++)
		total += enabled >> i & 1 ? weights[i] : 0;
	uint64_t draw = rng_below(rng, total);
	for (int i = 0; i < n - 1; i++) {
		uint64_t weight = enabled >> i & 1 ? weights[i] : 0;
		if (draw < weight)
			return i;
		draw -= weight;
	}
	return n - 1;
}

int64_t swarm_range(const struct play *p, const char *name, int64_t least, int64_t usual, int64_t most)
{
	if (!draws_choices(p))
		return usual;
	struct rng rng = named_stream(p, name);
	switch (swarm_pick(p, name, 6)) {
	case 0: return least;
	case 1: return most;
	case 2: {
		double between = log_uniform(&rng, least > 1 ? (double)least : 1, most > 1 ? (double)most : 1);
		return between >= (double)most ? most : between <= (double)least ? least : (int64_t)between;
	}
	default: return usual;
	}
}

bool swarm_one_in(const struct play *p, const char *name, int n)
{
	return draws_choices(p) && swarm_pick(p, name, n) == 0;
}

bool swarm_option(const struct play *p, const char *name)
{
	return swarm_one_in(p, name, 2);
}

int64_t swarm_recovery_ms(const struct play *p)
{
	return p->swarm && !p->test->swarm.no_backoff ? BACKOFF_FACTOR * storm_clock_elapsed_ms(p) : 0;
}

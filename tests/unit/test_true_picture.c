/* The Cluster view of a live run under generated faults: different connections never look the same, the sides of a
 * partition are together, and rows keep their height. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "model/cluster_pictures.h"
#include "model/dash.h"
#include "views/view_chart.h"

enum { COLUMNS = 100, LINES = 28, SAMPLES = 300, NODES_MOST = 7 };
#define RUN_FILE "true-picture.db"

/* Bit `from * nodes + to` is set if that link is cut. */
struct connections {
	uint64_t cuts, seq;
	char *picture; /* owned */
};

static struct connections samples[SAMPLES];

static void add(struct trace *t, int kind, int node, const char *text)
{
	trace_append(t, &(struct event){ .kind = (uint8_t)kind, .src = (int16_t)node, .dst = (int16_t)node,
		.text = slice_of(text) });
}

/* Up to three sides, and then a few single links. Three nodes have few enough cases to try all. */
static uint64_t generate_cuts(struct rng *rng, int nodes, int number)
{
	int side[NODES_MOST], link = 0;
	uint64_t cuts = 0, sides = 1 + rng_below(rng, 3), one_in = (uint64_t[]){ 1000, 12, 3 }[rng_below(rng, 3)];
	for (int i = 0; i < nodes; i++)
		side[i] = (int)rng_below(rng, sides);
	for (int from = 0; from < nodes; from++)
		for (int to = 0; to < nodes; to++) {
			if (from == to)
				continue;
			bool is_cut = nodes == 3 ? number >> link++ & 1 : (side[from] != side[to]) != !rng_below(rng, one_in);
			cuts |= (uint64_t)is_cut << (from * nodes + to);
		}
	return cuts;
}

static void add_cuts(struct trace *t, struct arena *a, int nodes, uint64_t cuts)
{
	add(t, EVENT_FAULT, LANE_NONE, "heal");
	for (int link = 0; link < nodes * nodes; link++)
		if (cuts >> link & 1)
			add(t, EVENT_FAULT, LANE_NONE, arena_printf(a, "cut n%d > n%d", link / nodes + 1, link % nodes + 1));
}

/* The nodes have a table, a drawing and a report for the lab's picture. */
static void write_run(int nodes, int count)
{
	struct arena arena;
	struct lanes lanes;
	struct err e;
	struct rng rng;
	rng_seed(&rng, (uint64_t)nodes);
	arena_init(&arena);
	lanes_init(&lanes, nodes, 1);
	struct trace *t = trace_new(&arena, &lanes);
	struct history *history = history_new(&arena);
	struct store *store = store_create(RUN_FILE, t, &e);
	for (int n = 0; n < nodes; n++) {
		add(t, EVENT_START, n, "started");
		add(t, EVENT_STATE, n, "{\"type\":\"state\",\"role\":\"follower\",\"term\":2}");
		add(t, EVENT_SHOW, n, "{\"type\":\"show\",\"what\":\"log\",\"at\":1,\"text\":\"fig\"}");
		add(t, EVENT_SHOW, n, arena_printf(&arena,
			"{\"type\":\"show\",\"what\":\"graph:g\",\"at\":\"v%d\",\"text\":\"v\"}", n));
	}
	for (int i = 0; i < count; i++) {
		samples[i].cuts = generate_cuts(&rng, nodes, i);
		add_cuts(t, &arena, nodes, samples[i].cuts);
		samples[i].seq = trace_count(t);
	}
	struct store_pair pairs[] = { { STORE_LAB, SLICE("raft") }, { STORE_FABRIC, SLICE("sim") } };
	assert_int_equal(store_finish(store, &(struct store_meta){ .pairs = pairs, .pairs_n = 2, .history = history },
		&e), 0);
	trace_free(t);
	history_free(history);
	arena_done(&arena);
}

static void open_run(struct dash *d, int nodes, int count)
{
	struct err e;
	write_run(nodes, count);
	dash_init(d, true);
	assert_int_equal(dash_open(d, RUN_FILE, &e), 0);
	while (dash_tick(d, 0))
		;
	d->live = d->live_sim = true;
}

static void close_run(struct dash *d)
{
	dash_done(d);
	assert_int_equal(unlink(RUN_FILE), 0);
}

/* Only the view: the line that lists the faults must not be what tells two pictures apart. */
static char *picture_at(struct dash *d, uint64_t seq)
{
	struct grid grid;
	struct buf text = BUF_EMPTY;
	grid_init(&grid, COLUMNS, LINES, true);
	grid_clear(&grid);
	dash_goto(d, seq);
	view_cluster(d, &grid, (struct rect){ 0, 0, COLUMNS, LINES - 5 });
	grid_print(&text, &grid, false);
	char *copy = xstrdup(buf_cstr(&text));
	buf_done(&text);
	grid_done(&grid);
	return copy;
}

static void compare_samples(struct dash *d, int count)
{
	for (int i = 0; i < count; i++) {
		samples[i].picture = picture_at(d, samples[i].seq);
		for (int k = 0; k < i; k++)
			if (samples[k].cuts != samples[i].cuts && strcmp(samples[k].picture, samples[i].picture) == 0)
				fail_msg("the cuts %llx and %llx look the same:\n%s", (unsigned long long)samples[k].cuts,
					(unsigned long long)samples[i].cuts, samples[i].picture);
	}
	for (int i = 0; i < count; i++)
		free(samples[i].picture);
}

static void different_connections_look_different(void **)
{
	static struct dash d;
	for (int nodes = 3; nodes <= NODES_MOST; nodes += 2) {
		int count = nodes == 3 ? 64 : SAMPLES;
		open_run(&d, nodes, count);
		struct cluster_pictures list = cluster_pictures(&d);
		assert_true(list.n >= 3);
		for (int i = 0; i < list.n; i++) {
			d.picture = (int)list.picture[i];
			compare_samples(&d, count);
		}
		close_run(&d);
	}
}

static void sides_are_together_and_rows_keep_their_height(void **)
{
	static struct dash d;
	struct grid grid;
	int pitch = 0, partitions = 0;
	grid_init(&grid, COLUMNS, LINES, true);
	open_run(&d, 5, SAMPLES);
	for (int i = 0; i < SAMPLES; i++) {
		struct cluster_state s;
		dash_goto(&d, samples[i].seq);
		grid_clear(&grid);
		view_board(&d, &grid, (struct rect){ 0, 0, COLUMNS, LINES - 5 });
		cluster_state_init(&s, &d, &grid);
		const struct spot *row = grid.spots; /* from the top */
		assert_int_equal(grid.spots_n, 5);
		for (int place = 1; place < 5; place++) {
			assert_true(row[place].r.y > row[place - 1].r.y);
			assert_in_range(s.side[row[place].value] - s.side[row[place - 1].value], 0, 1);
		}
		assert_true(i == 0 || row->r.h == pitch);
		pitch = row->r.h;
		partitions += s.sides > 1;
	}
	grid_done(&grid);
	assert_true(partitions > SAMPLES / 10);
	close_run(&d);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(different_connections_look_different),
		cmocka_unit_test(sides_are_together_and_rows_keep_their_height),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

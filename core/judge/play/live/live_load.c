#include "live_load.h"

#include "trace/error_result.h"
#include "trace/field.h"
#include "live_command.h"
#include "live_workloads.h"
#include "monitor.h"

enum {
	USUAL_RATE = 30, USUAL_TIMEOUT_MS = 1000, CLIENTS_PER_NODE = 2,
	/* Requests come in small bursts, because evenly spaced ones would never be concurrent on a fast network. */
	MEAN_BURST = 2, BURST_NS = 2000000,
	LOAD_STREAM = 0x10ad
};

/* The fields of a play that a workload reads or writes. In a fork, the run's own belong to its test. */
#define WORKLOAD_FIELDS(X) \
	X(const struct lab *, lab) X(const struct test *, test) X(struct history *, history) X(void *, lab_data) \
	X(struct kv *, kv) X(struct day_run *, day) X(struct storm *, storm) X(struct swarm *, swarm) X(struct rng, rng) \
	X(struct follow_up *, follow_up) X(const struct test_phase *, test_phase) X(finding_handler *, on_finding) \
	X(const struct run_spec *, spec)

struct workload_context {
#define X(type, name) type name;
	WORKLOAD_FIELDS(X)
#undef X
};

struct load_client {
	struct lab_load *load;
	int number;       /* as the workload knows it */
	struct op *draft; /* the latest request of its operation; NULL: it has none */
	int64_t pause_ms; /* before the operation's next request; -1: there is none */
	int64_t resume_ns;
	struct load_access access; /* of its operation, if the workload has keys */
	int leader;       /* whom it asks next, if the workload follows the leader */
	struct load_turn turn; /* with `load N` */
};

struct lab_load {
	struct live_workload workload;
	struct test row;
	struct run_spec spec;            /* with the cluster's seed, which a saved run keeps */
	struct workload_context context; /* while the workload is running, this holds the run's own fields */
	struct load_client client[LOAD_CLIENTS_MAX];
	struct rng rng;
	size_t asked;     /* of the day's list */
	uint64_t watched; /* the last event that `watch` has had */
	int looping;      /* the N of `load N`; 0 with `load on` */
	struct load_schedule schedule;
	int reads_percent, hot_percent;
	bool is_on, has_timer;
};

/* --- calling the workload --- */

static void swap_fields(struct play *p, struct workload_context *other)
{
#define X(type, name) { type own = p->name; p->name = other->name; other->name = own; }
	WORKLOAD_FIELDS(X)
#undef X
}

static void ignore_finding(struct play *p, enum verdict, const struct finding *)
{
	longjmp(p->stop, 1);
}

typedef void workload_step(struct play *, struct load_client *);

static bool step_returns(struct play *p, struct load_client *c, workload_step *step)
{
	if (setjmp(p->stop) != 0)
		return false;
	step(p, c);
	return true;
}

/* False if the step was cut short. What would end a test, such as a grader program's crash, ends only the load. */
static bool call_workload(struct play *p, struct load_client *c, workload_step *step)
{
	enum play_phase phase = p->phase;
	enum verdict verdict = p->result->verdict;
	jmp_buf stop;
	memcpy(stop, p->stop, sizeof stop);
	swap_fields(p, &c->load->context);
	bool has_returned = step_returns(p, c, step);
	swap_fields(p, &c->load->context);
	memcpy(p->stop, stop, sizeof stop);
	if (p->phase != phase) {
		p->phase = phase;
		p->result->verdict = verdict;
		c->load->is_on = false;
		c->load->workload = (struct live_workload){ 0 };
		play_record(p, &(struct event){ .kind = EVENT_LINT, .src = LANE_NONE, .dst = LANE_NONE,
			.text = slice_of(play_text(p, "the load has stopped: %s", p->err.text)) });
	}
	return has_returned;
}

static void begin_workload(struct play *p, struct load_client *c)
{
	c->load->workload.begin(p);
}

static int target_of(struct play *p, struct load_client *c)
{
	int node = c->load->row.day.node;
	if (node == ALL_NODES)
		return 0;
	if (c->draft)
		return c->draft->node;
	if (c->load->workload.follows_leader)
		return c->leader;
	if (node == ANY_NODE)
		return (int)rng_below(&c->load->rng, (uint64_t)play_nodes(p));
	return node == OWN_NODE ? (c->number - 1) % play_nodes(p) : node;
}

static struct load_access draw_access(struct lab_load *load)
{
	bool is_read = (int)rng_below(&load->rng, 100) < load->reads_percent;
	bool is_hot = (int)rng_below(&load->rng, 100) < load->hot_percent;
	int key = (int)rng_below(&load->rng, (uint64_t)load->workload.keys);
	return (struct load_access){ .key = is_hot ? 0 : key, .is_read = is_read };
}

/* Writes the body to p->body. */
static void draft_request(struct play *p, struct load_client *c)
{
	struct lab_load *load = c->load;
	const struct live_workload *w = &load->workload;
	while (w->watch && load->watched < trace_count(p->trace))
		w->watch(p, trace_at(p->trace, ++load->watched));
	struct op *op = history_add(p->history);
	op->client = c->number;
	op->node = target_of(p, c);
	op->before = c->draft;
	op->shrinkable = !op->before;
	op->ordinal = (uint32_t)history_count(p->history);
	op->call_ns = play_now(p);
	c->draft = op;
	if (w->day.asks) {
		load->asked = w->day.asks[load->asked] ? load->asked : 0;
		buf_str(&p->body, w->day.asks[load->asked++]);
	} else if (w->next) {
		if (w->keys && !op->before)
			c->access = draw_access(load);
		w->next(p, op, &load->rng, &p->body, w->keys ? &c->access : NULL);
	}
}

bool op_has_result(const struct op *op)
{
	return op->status == OP_OK || (op->status == OP_FAILED && error_is_result(op->code));
}

static int leader_after(const struct play *p, const struct op *op)
{
	if (op_has_result(op))
		return op->node;
	struct slice name = op->answer.n ? field_value(op->answer, "leader") : SLICE_NONE;
	int named = name.n > 2 ? lane_find(&p->lanes, (struct slice){ name.s + 1, name.n - 2 }) : LANE_NONE;
	return lane_is_node(&p->lanes, named) && named != op->node ? named : (op->node + 1) % play_nodes(p);
}

static void read_outcome(struct play *p, struct load_client *c)
{
	const struct live_workload *w = &c->load->workload;
	if (w->follows_leader)
		c->leader = leader_after(p, c->draft);
	if (w->each)
		w->each(p, c->draft);
	if (w->again)
		c->pause_ms = w->again(p, c->draft, NULL);
}

/* --- the clients --- */

static int lane_number(const struct load_client *c)
{
	return CLIENTS_MAX - c->number;
}

/* Leaves alone what the workload has stored in the draft. */
static void update_draft(struct op *draft, const struct op *sent)
{
	draft->f = sent->f;
	draft->request = sent->request;
	draft->timeout_ms = sent->timeout_ms;
	draft->call_seq = sent->call_seq;
	draft->status = sent->status;
	draft->code = sent->code;
	draft->answer = sent->answer;
	draft->return_seq = sent->return_seq;
	draft->return_ns = sent->return_ns;
}

static void continue_operation(struct play *p, void *client);
static void take_turn(struct play *p, void *client);

static bool is_looping(const struct load_client *c)
{
	return c->load->is_on && c->number <= c->load->looping;
}

static void schedule_turn(struct play *p, struct load_client *c, int64_t t_ns)
{
	bool would_waste_claim = c->load->schedule.rate && c->draft;
	if (is_looping(c) && !would_waste_claim && load_turn_plan(&c->turn, &c->load->schedule, t_ns))
		play_agenda_add(p, c->turn.t_ns, take_turn, c);
}

static void end_load_request(struct play *p, struct op *sent, void *client)
{
	struct load_client *c = client;
	p->client[sent->client].ended = NULL;
	schedule_turn(p, c, load_next_turn_ns(p, sent));
	if (!c->draft)
		return;
	update_draft(c->draft, sent);
	c->pause_ms = -1;
	call_workload(p, c, read_outcome);
	if (c->pause_ms < 0) {
		c->draft = NULL;
		schedule_turn(p, c, load_next_turn_ns(p, sent));
		return;
	}
	if (op_has_result(sent)) /* the next request is part of the rate, whereas a retry comes on top of it */
		c->load->schedule.inserted++;
	c->resume_ns = play_now(p) + c->pause_ms * NS_PER_MS;
	play_agenda_add(p, c->resume_ns, continue_operation, c);
}

static void send_load_request(struct play *p, struct load_client *c)
{
	const struct day *day = &c->load->row.day;
	struct client *lane = &p->client[lane_number(c)];
	p->body.n = 0;
	if (lane->op || !call_workload(p, c, draft_request) || !p->body.n) {
		c->draft = NULL;
		if (!lane->op)
			load_turn_end(&c->turn, &c->load->schedule, NULL);
		schedule_turn(p, c, play_now(p) + LOAD_IDLE_NS);
		return;
	}
	struct slice body = arena_copy(play_arena(p), buf_as_slice(&p->body));
	int node = day->node == ALL_NODES ? ALL_NODES : c->draft->node;
	struct op *sent = live_request(p, lane_number(c), node, body, day->answer_ms);
	op_set_origin(sent, ORIGIN_LOAD);
	load_turn_end(&c->turn, &c->load->schedule, sent);
	update_draft(c->draft, sent);
	c->resume_ns = INT64_MAX;
	lane->ended = end_load_request;
	lane->arg = c;
}

/* Even after `load off`, so that a client releases its lock. */
static void continue_operation(struct play *p, void *client)
{
	struct load_client *c = client;
	if (c->draft && play_now(p) >= c->resume_ns)
		send_load_request(p, c);
}

/* A client of a crashed node waits, unless no node is left and the plot must show an outage. */
static bool awaits_own_node(struct play *p, struct load_client *c)
{
	if (c->load->row.day.node != OWN_NODE || p->node[target_of(p, c)].ready)
		return false;
	for (int node = 0; node < play_nodes(p); node++)
		if (play_is_up(p, node))
			return true;
	return false;
}

/* A client that is within an operation gets its next turn when a request of that operation ends. */
static void take_turn(struct play *p, void *client)
{
	struct load_client *c = client;
	if (!load_turn_begin(&c->turn, play_now(p)) || !is_looping(c) || c->draft)
		return;
	if (play_now(p) < load_turn_due_ns(&c->turn, &c->load->schedule))
		schedule_turn(p, c, play_now(p));
	else if (awaits_own_node(p, c))
		schedule_turn(p, c, play_now(p) + LOAD_IDLE_NS);
	else
		send_load_request(p, c);
}

static void begin_operation(struct play *p, void *arg)
{
	struct lab_load *load = arg;
	struct load_client *c = &load->client[rng_below(&load->rng, (uint64_t)load->row.day.clients)];
	if (load->is_on && !load->looping && !c->draft && !awaits_own_node(p, c))
		send_load_request(p, c);
}

static void begin_burst(struct play *p, void *arg)
{
	struct lab_load *load = arg;
	load->has_timer = load->is_on && !load->looping;
	if (!load->has_timer)
		return;
	for (int64_t n = rng_between(&load->rng, 1, 2 * MEAN_BURST - 1); n > 0; n--)
		play_agenda_add(p, play_now(p) + rng_between(&load->rng, 0, BURST_NS), begin_operation, load);
	play_agenda_add(p, play_now(p) + (int64_t)(MEAN_BURST * (double)NS_PER_S / load->row.day.rate), begin_burst, load);
}

/* --- on and off --- */

static struct lab_load *lab_load_new(struct play *p, const struct lab *lab)
{
	struct lab_load *load = arena_zero(play_arena(p), sizeof *load);
	load->context = (struct workload_context){ .lab = lab, .test = &load->row, .history = monitor_load_history(p),
		.on_finding = ignore_finding, .spec = &load->spec };
	load->spec = *p->spec;
	load->spec.seed = p->cluster.seed;
	rng_seed(&load->rng, rng_derive(p->cluster.seed, LOAD_STREAM));
	rng_seed(&load->context.rng, rng_next(&load->rng));
	for (int i = 0; i < LOAD_CLIENTS_MAX; i++)
		load->client[i] = (struct load_client){ .load = load, .number = i + 1, .leader = i % play_nodes(p) };
	return load;
}

static struct day with_defaults(struct day day, int nodes)
{
	day.clients = day.clients ? day.clients : CLIENTS_PER_NODE * nodes;
	day.clients = day.clients < PACED_LOAD_CLIENTS_MAX ? day.clients : PACED_LOAD_CLIENTS_MAX;
	day.rate = day.rate > 0 ? day.rate : USUAL_RATE;
	day.answer_ms = day.answer_ms ? day.answer_ms : USUAL_TIMEOUT_MS;
	return day;
}

/* The workload keeps its state where it can, so that it does not use a value or a session twice. */
static void switch_on(struct lab_load *load, struct play *p, const struct live_workload *w, struct test row,
	const struct load_command *command)
{
	int clients = command->clients;
	bool is_same = w->next == load->workload.next && w->day.asks == load->workload.day.asks &&
		row.part == load->row.part;
	bool shares_state = w->begin == load->workload.begin && (is_same || live_setup_of(load->context.lab)->workloads);
	for (int i = 0; i < LOAD_CLIENTS_MAX && !is_same; i++)
		load->client[i].draft = NULL;
	for (int i = 0; i < LOAD_CLIENTS_MAX && load->schedule.rate; i++)
		load->client[i].turn = (struct load_turn){ 0 };
	load->schedule = (struct load_schedule){ .rate = command->rate, .start_ns = play_now(p) };
	load->workload = *w;
	load->row = row;
	load->row.day = with_defaults(w->day, row.nodes);
	load->row.day.clients = clients ? clients : load->row.day.clients;
	load->looping = clients;
	load->reads_percent = command->reads_percent < 0 ? w->reads_percent : command->reads_percent;
	load->hot_percent = command->hot_percent;
	load->asked = 0;
	load->is_on = true;
	if (!shares_state)
		load->context.lab_data = NULL;
	if (!shares_state && w->begin)
		call_workload(p, load->client, begin_workload);
	if (!load->has_timer)
		begin_burst(p, load);
	for (int i = 0; i < clients; i++)
		schedule_turn(p, &load->client[i], play_now(p));
}

int live_load_set(struct live_load *load, struct play *p, const struct run_state *run, struct slice words,
	struct err *e)
{
	struct load_command command;
	if (run_load_parse(words, &command, e) != 0)
		return -1;
	struct slice name = command.clients && !command.test.n ? slice_of(live_load_default(p, run)) : command.test;
	bool on = command.is_on, names_test = name.n && !slice_is(name, RUN_LOAD_EXAMPLES);
	const struct test *test = names_test ? live_test_find(run->lab, name) : NULL;
	if (names_test && !test)
		return err_set(e, "the load cannot start, because this run's lab has no test \"%s\"", play_quote(p, name));
	const char *config = p->test->config ? p->test->config : "{}";
	struct live_workload w = { 0 };
	int nodes = play_nodes(p);
	bool has_workload = test &&
		(command.clients ? live_workload_find_for_bench : live_workload_find)(&w, run->lab, test, config, nodes);
	if (live_workload_check_mix(&w, command.reads_percent, command.hot_percent, e) != 0)
		return -1;
	load->is_on = on;
	load->clients = command.clients;
	load->rate = command.rate;
	load->reads_percent = command.reads_percent;
	load->hot_percent = command.hot_percent;
	example_load_set(&load->examples, p, run, on && !has_workload, &command);
	if (has_workload && !load->of_lab)
		load->of_lab = lab_load_new(p, run->lab);
	if (has_workload)
		switch_on(load->of_lab, p, &w,
			(struct test){ .id = test->id, .part = test->part, .nodes = nodes, .config = config }, &command);
	else if (load->of_lab)
		load->of_lab->is_on = false;
	return 0;
}

const char *live_load_default(const struct play *p, const struct run_state *run)
{
	if (!run->lab)
		return RUN_LOAD_EXAMPLES;
	const struct test *test = p->fork ? live_test_find(run->lab, slice_of(p->test->id)) : live_test_of_run(run);
	return test ? test->id : run->lab->tests[0].id;
}

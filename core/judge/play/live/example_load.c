#include "live_load.h"

#include "base/buf_take.h"
#include "trace/field.h"
#include "live_command.h"
#include "live_workloads.h"
#include "request_examples.h"

enum {
	PERIOD_MS = 100,  /* of each client, unless it is still waiting */
	TIMEOUT_MS = 1000,
	FIRST_ID = 100000, /* both above those that a person types, because some checkers need unique ones */
	FIRST_VALUE = 1000
};

static bool is_for(const json_t *request, int node)
{
	return json_is_true(json_get(request, "all")) ? node == ALL_NODES : request_is_served_by(request, node);
}

static bool has_request_for(const struct example_load *load, int node)
{
	for (size_t i = 0; i < json_array_size(load->requests); i++)
		if (is_for(json_array_get(load->requests, i), node))
			return true;
	return false;
}

static const json_t *next_request(const struct example_load *load, struct example_client *c)
{
	for (;;) {
		const json_t *request = json_array_get(load->requests, c->next++ % json_array_size(load->requests));
		if (is_for(request, c->node))
			return request;
	}
}

/* The steps of a transaction are [operation, key, value]. */
static json_t *with_unique_writes(const struct example_load *load, const json_t *steps)
{
	json_t *copy = json_deep_copy(steps);
	int64_t n = (int64_t)json_array_size(copy);
	for (int64_t i = 0; i < n; i++)
		json_integer_set(json_array_get(json_array_get(copy, (size_t)i), 2), (load->sent + FIRST_VALUE) * n + i);
	return copy;
}

/* NULL if the field keeps its value. */
static json_t *next_value(const struct example_load *load, const struct example_client *c, const json_t *request,
	const char *name)
{
	const char *source = json_get_string(json_get(request, "sources"), name, "");
	if (strcmp(name, "session") == 0)
		return json_sprintf("load%d", (int)(c - load->client));
	if (strcmp(name, "seq") == 0)
		return json_integer(c->sent);
	if (strcmp(name, "txn") == 0)
		return with_unique_writes(load, json_get(json_get(request, "fields"), name));
	if (*source == '$' && c->last && c->last->answer.n) {
		struct slice value = field_value(c->last->answer, source + 1);
		return json_loadb(value.s, value.n, JSON_DECODE_ANY, NULL);
	}
	if (*source != '+')
		return NULL;
	const json_t *first = json_get(json_get(request, "fields"), name);
	if (json_is_string(first))
		return json_sprintf("v%lld", (long long)load->sent);
	if (request_field_is_id(name))
		return json_integer(load->sent + FIRST_ID);
	bool is_value = strcmp(name, "value") == 0 || strcmp(name, "message") == 0 || strcmp(name, "msg") == 0;
	return json_integer(load->sent + (is_value ? FIRST_VALUE : json_integer_value(first)));
}

static struct op *send_next(struct example_load *load, struct play *p, struct example_client *c)
{
	const json_t *request = next_request(load, c);
	json_t *body = json_pack("{sO}", "type", json_get(request, "type")), *value;
	struct buf text = BUF_EMPTY;
	const char *name;
	load->sent++;
	c->sent++;
	json_object_foreach(json_get(request, "fields"), name, value) {
		json_t *next = next_value(load, c, request, name);
		json_object_set_new(body, name, next ? next : json_incref(value));
	}
	json_print(&text, body);
	struct slice kept = buf_take(play_arena(p), &text);
	json_decref(body);
	struct op *op = live_request(p, CLIENTS_MAX - 1 - (int)(c - load->client), c->node, kept, load->timeout_ms);
	op_set_origin(op, ORIGIN_LOAD);
	c->last = op;
	return op;
}

/* Clients avoid a crashed node, unless no other one is left. */
static bool should_send(const struct example_load *load, const struct play *p, int index)
{
	int node = load->client[index].node;
	if (p->client[CLIENTS_MAX - 1 - index].op)
		return false;
	if (node == ALL_NODES) {
		for (int i = 0; i < play_nodes(p); i++)
			if (play_is_up(p, i))
				return true;
		return false;
	}
	for (int i = 0; i < load->clients && !p->node[node].ready; i++)
		if (load->client[i].node != ALL_NODES && play_is_up(p, load->client[i].node))
			return false;
	return true;
}

static void take_turn(struct play *p, void *arg)
{
	struct example_load *load = arg;
	load->has_timer = load->is_on && !load->is_looping;
	if (!load->has_timer)
		return;
	load->turn = (load->turn + 1) % load->clients;
	if (should_send(load, p, load->turn))
		send_next(load, p, &load->client[load->turn]);
	play_agenda_add(p, play_now(p) + PERIOD_MS * NS_PER_MS / load->clients, take_turn, load);
}

/* --- `load N` --- */

int64_t load_next_turn_ns(const struct play *p, const struct op *ended)
{
	int64_t now_ns = play_now(p), earliest_ns = ended->call_ns + NS_PER_MS;
	bool took_time = now_ns > ended->call_ns && (p->slow & lane_bit(ended->node));
	return took_time || now_ns > earliest_ns ? now_ns : earliest_ns;
}

static void send_in_loop(struct play *p, void *client);

/* Its request is pending, and will give it its next turn. */
static bool is_awaited(const struct play *p, const struct example_client *c)
{
	const struct client *lane = c->last ? &p->client[c->last->client] : NULL;
	return lane && lane->ended && lane->arg == c;
}

static void schedule_turn(struct play *p, struct example_client *c, int64_t t_ns)
{
	const struct example_load *load = c->load;
	int index = (int)(c - load->client);
	bool would_waste_claim = load->schedule.rate && (index >= load->clients || is_awaited(p, c));
	if (!would_waste_claim && load_turn_plan(&c->turn, &c->load->schedule, t_ns))
		play_agenda_add(p, c->turn.t_ns, send_in_loop, c);
}

static void end_looped_request(struct play *p, struct op *sent, void *client)
{
	p->client[sent->client].ended = NULL;
	schedule_turn(p, client, load_next_turn_ns(p, sent));
}

static void send_in_loop(struct play *p, void *client)
{
	struct example_client *c = client;
	struct example_load *load = c->load;
	int index = (int)(c - load->client);
	if (!load_turn_begin(&c->turn, play_now(p)) || !load->is_on || !load->is_looping || index >= load->clients)
		return;
	if (!should_send(load, p, index)) {
		schedule_turn(p, c, play_now(p) + LOAD_IDLE_NS);
		return;
	}
	load_turn_end(&c->turn, &load->schedule, send_next(load, p, c));
	p->client[c->last->client].ended = end_looped_request;
	p->client[c->last->client].arg = c;
}

/* The first clients have their nodes already, and the others repeat those. */
static void begin_loops(struct example_load *load, struct play *p, int clients)
{
	int placed = load->clients;
	load->clients = clients;
	for (int i = 0; i < clients; i++) {
		load->client[i].node = load->client[i % placed].node;
		load->client[i].load = load;
		schedule_turn(p, &load->client[i], play_now(p));
	}
}

/* --- on and off --- */

void example_load_set(struct example_load *load, struct play *p, const struct run_state *run, bool on,
	const struct load_command *command)
{
	int clients = command->clients;
	struct buf text = BUF_EMPTY;
	json_t *requests = request_examples_for_load(run);
	json_print(&text, requests);
	json_decref(requests);
	load->requests = play_json(p, buf_as_slice(&text));
	buf_done(&text);
	load->timeout_ms = live_examples_of(run)->is_slow ? RUN_REQUEST_MS : TIMEOUT_MS;
	load->clients = 0;
	if (has_request_for(load, ALL_NODES))
		load->client[load->clients++].node = ALL_NODES;
	for (int node = 0; node < play_nodes(p) && load->clients < (clients ? clients : PACED_LOAD_CLIENTS_MAX); node++)
		if (has_request_for(load, node))
			load->client[load->clients++].node = node;
	load->is_on = on && load->clients > 0;
	load->is_looping = clients > 0;
	for (int i = 0; i < LOAD_CLIENTS_MAX && load->schedule.rate; i++)
		load->client[i].turn = (struct load_turn){ 0 };
	load->schedule = (struct load_schedule){ .rate = on ? command->rate : 0, .start_ns = play_now(p) };
	if (load->is_on && load->is_looping)
		begin_loops(load, p, clients);
	else if (!load->has_timer)
		take_turn(p, load);
}

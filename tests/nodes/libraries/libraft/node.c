/* node.c - starts the library, gives it ticks and messages, and serves the clients. usage: node [-names] [-bug NAME] */
#define DLAB_IMPLEMENTATION
#include "node.h"

#include <limits.h>

enum { ELECTION_MS = 300, HEARTBEAT_MS = 50, SNAPSHOT_RETRY_MS = 500, TRAILING_ENTRIES = 5 };
enum { ERROR_UNAVAILABLE = 11, ERROR_MALFORMED = 12, ERROR_INDEFINITE = 13 };

struct dlab *d;
struct raft raft;

const char *node_name(raft_id id)
{
	return id ? dlab_node(d, id - 1) : NULL;
}

raft_id node_id(const char *name)
{
	for (size_t i = 0; name && i < dlab_node_count(d); i++)
		if (strcmp(name, dlab_node(d, i)) == 0)
			return i + 1;
	return 0;
}

uint64_t number(struct dlab_json object, const char *key)
{
	return (uint64_t)dlab_int(dlab_get(object, key), 0);
}

/* --- the end of a handler --- */

static struct deferred {
	void (*call)(void *);
	void *arg;
	struct deferred *next;
} *first_deferred, **last_deferred = &first_deferred;

void defer(void (*call)(void *), void *arg)
{
	*last_deferred = raft_malloc(sizeof **last_deferred);
	**last_deferred = (struct deferred){ call, arg, NULL };
	last_deferred = &(*last_deferred)->next;
}

static void end_handler(void)
{
	workaround_after_event();
	machine_report();
	while (first_deferred) {
		struct deferred *current = first_deferred;
		current->call(current->arg);
		machine_report();
		first_deferred = current->next;
		raft_free(current);
	}
	last_deferred = &first_deferred;
}

/* --- clients --- */

struct request {
	struct raft_apply apply;
	struct raft_change change;
	raft_id newcomer;
	char client[32];
	int64_t msg_id;
};

static struct request *request_new(const struct dlab_msg *m)
{
	struct request *request = raft_calloc(1, sizeof *request);
	request->apply.data = request->change.data = request;
	snprintf(request->client, sizeof request->client, "%s", m->src);
	request->msg_id = m->msg_id;
	return request;
}

/* These two free the request. */
static void reply(struct request *request, struct dlab_text *body)
{
	dlab_reply(d, &(struct dlab_msg){ .src = request->client, .msg_id = request->msg_id }, body);
	raft_free(request);
}

static void refuse(struct request *request, int code, int status)
{
	struct dlab_text *body = dlab_body(d, "error");
	dlab_put_int(body, "code", code);
	dlab_put_string(body, "text", raft_strerror(status));
	reply(request, body);
}

static void applied(struct raft_apply *apply, int status, void *result)
{
	if (status) {
		refuse(apply->data, ERROR_INDEFINITE, status);
		return;
	}
	struct dlab_text *body = dlab_body(d, "propose_ok");
	dlab_put_int(body, "index", (int64_t)apply->index);
	dlab_put_int(body, "digest", machine_digest());
	reply(apply->data, body);
}

static void on_propose(struct dlab *sdk, const struct dlab_msg *m, void *arg)
{
	const char *command = dlab_string(d, dlab_get(m->body, "command"));
	if (!command) {
		dlab_reply_error(d, m, ERROR_MALFORMED, "command must be a string");
		return;
	}
	struct request *request = request_new(m);
	struct raft_buffer buffer = { raft_malloc(strlen(command) + 1), strlen(command) + 1 };
	memcpy(buffer.base, command, buffer.len);
	int status = raft_apply(&raft, &request->apply, &buffer, 1, applied);
	if (status) {
		raft_free(buffer.base);
		refuse(request, ERROR_UNAVAILABLE, status);
	}
	end_handler();
}

static void changed(struct raft_change *change, int status)
{
	if (status) {
		refuse(change->data, ERROR_INDEFINITE, status);
		return;
	}
	struct dlab_text *body = dlab_body(d, "reconfigure_ok"), *members = dlab_array(d);
	for (unsigned i = 0; i < raft.configuration.n; i++)
		if (raft.configuration.servers[i].role == RAFT_VOTER)
			dlab_put_string(members, NULL, raft.configuration.servers[i].address);
	dlab_put(body, "members", dlab_as_json(members));
	reply(change->data, body);
}

/* The library adds a server as a spare. A second change lets it catch up, and makes it a voter. */
static void promote(void *arg)
{
	struct request *request = arg;
	int status = raft_assign(&raft, &request->change, request->newcomer, RAFT_VOTER, changed);
	if (status)
		changed(&request->change, status == RAFT_BADROLE ? 0 : status); /* that means: it is a voter already */
}

static void added(struct raft_change *change, int status)
{
	if (status)
		changed(change, status);
	else
		defer(promote, change->data);
}

static void on_reconfigure(struct dlab *sdk, const struct dlab_msg *m, void *arg)
{
	raft_id add = node_id(dlab_string(d, dlab_get(m->body, "add")));
	raft_id remove = node_id(dlab_string(d, dlab_get(m->body, "remove")));
	if (!add == !remove) {
		dlab_reply_error(d, m, ERROR_MALFORMED, "add or remove must name a node");
		return;
	}
	if (workaround_delays_change()) {
		dlab_reply_error(d, m, ERROR_UNAVAILABLE, "nothing of this term is committed yet");
		return;
	}
	struct request *request = request_new(m);
	request->newcomer = add;
	int status = add ? raft_add(&raft, &request->change, add, node_name(add), added) :
		raft_remove(&raft, &request->change, remove, changed);
	if (status == RAFT_DUPLICATEID)
		promote(request);
	else if (status == RAFT_BADID)
		changed(&request->change, 0); /* it has been removed already */
	else if (status)
		refuse(request, ERROR_UNAVAILABLE, status);
	end_handler();
}

/* --- time and messages --- */

static raft_io_tick_cb tick;
static raft_io_recv_cb receive;

static void on_tick(struct dlab *sdk, const struct dlab_msg *m, void *arg)
{
	dlab_timer(d, "tick", HEARTBEAT_MS, on_tick, NULL);
	tick(raft.io);
	end_handler();
}

static void on_peer(struct dlab *sdk, const struct dlab_msg *m, void *arg)
{
	struct raft_message message;
	if (transport_decode(m, &message))
		receive(raft.io, &message);
	end_handler();
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
	return 0;
}

static int io_start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb tick_cb, raft_io_recv_cb receive_cb)
{
	tick = tick_cb;
	receive = receive_cb;
	dlab_timer(d, "tick", 1 + (int64_t)dlab_random(d, tick_ms), on_tick, NULL);
	return 0;
}

static raft_time io_time(struct raft_io *io)
{
	return (raft_time)dlab_now(d);
}

static int io_random(struct raft_io *io, int min, int max)
{
	return min + (int)dlab_random(d, (uint64_t)(max - min));
}

/* --- the start --- */

static void bootstrap_if_member(void)
{
	struct dlab_json members = dlab_get(dlab_config(d), "members");
	struct raft_configuration configuration;
	bool is_member = !members.n;
	raft_configuration_init(&configuration);
	for (raft_id id = 1; !members.n && id <= dlab_node_count(d); id++)
		raft_configuration_add(&configuration, id, node_name(id), RAFT_VOTER);
	for (struct dlab_json member = { 0 }; dlab_next(members, &member);) {
		raft_id id = node_id(dlab_string(d, member));
		raft_configuration_add(&configuration, id, node_name(id), RAFT_VOTER);
		is_member |= id == raft.id;
	}
	if (is_member)
		raft_bootstrap(&raft, &configuration); /* it refuses after a restart */
	raft_configuration_close(&configuration);
}

static void must(int status)
{
	if (status) {
		fprintf(stderr, "libraft: %s\n", raft_errmsg(&raft));
		exit(1);
	}
}

static void on_init(struct dlab *sdk, const struct dlab_msg *m, void *arg)
{
	static struct raft_io io = { .version = 1, .init = io_init, .start = io_start, .time = io_time,
		.random = io_random };
	storage_connect(&io);
	transport_connect(&io);
	must(raft_init(&raft, &io, &machine, node_id(dlab_node_id(d)), dlab_node_id(d)));
	raft_set_election_timeout(&raft, ELECTION_MS);
	raft_set_heartbeat_timeout(&raft, HEARTBEAT_MS);
	raft_set_install_snapshot_timeout(&raft, SNAPSHOT_RETRY_MS);
	raft_set_snapshot_threshold(&raft, (unsigned)dlab_int(dlab_get(dlab_config(d), "snapshot_entries"), UINT_MAX));
	raft_set_snapshot_trailing(&raft, TRAILING_ENTRIES);
	bootstrap_if_member();
	must(raft_start(&raft));
	end_handler();
}

int main(int argc, char **argv)
{
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "-names") == 0) {
			uses_lesson_names = true;
		} else if (strcmp(argv[i], "-bug") == 0 && i + 1 < argc) {
			exposed_bug = argv[++i];
		} else {
			fprintf(stderr, "usage: %s [-names] [-bug NAME]\n", argv[0]);
			return 2;
		}
	}
	d = dlab_new();
	dlab_on(d, "init", on_init, NULL);
	dlab_on(d, "propose", on_propose, NULL);
	dlab_on(d, "reconfigure", on_reconfigure, NULL);
	for (int type = RAFT_IO_APPEND_ENTRIES; type <= RAFT_IO_INSTALL_SNAPSHOT; type++)
		dlab_on(d, transport_type(type), on_peer, NULL);
	return dlab_run(d);
}

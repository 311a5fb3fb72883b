#include "etcd_service.h"

#include "base/buf_take.h"
#include "services/etcd_cluster.h"
#include "services/etcd_model.h"
#include "trace/field.h"
#include "play.h"

enum {
	WATCH_MS = 1000, NODE_TIMEOUT_MS = 2000, GRADER_TIMEOUT_MS = 5000, PROBE_MS = 300, QUORUM_MS = 30000,
	PUMP_MS = 4, CHECK_EVERY = 64,
	MAX_OPEN = 128, MAX_REPLY = 59000, GRADER = -1,
};

struct request {
	struct request *next;    /* of the watches that wait on the model */
	const char *path;        /* NULL once it is answered */
	json_t *body;            /* freed by the run */
	int node;                /* or GRADER */
	struct slice msg_id;
	bool times_out;          /* its response is replaced by an error */
	etcd_callback *callback; /* the grader's */
	void *arg;
};

struct etcd_service {
	struct etcd_model *model;     /* on sim */
	struct request *watches;
	int64_t watched_revision;     /* up to which they have seen all events */
	int64_t expiry_ns;            /* the earliest wakeup on the agenda */
	struct etcd_cluster *cluster; /* in real time; owned */
	struct etcd_gateway *gateway; /* likewise */
	unsigned pumps;
	int open[NODES_MAX];          /* unanswered requests */
	const char *time_out[NODES_MAX]; /* see etcd_time_out */
	int isolated;                 /* a node, or LANE_NONE */
};

int etcd_lane(const struct play *p)
{
	return lane_service(&p->lanes, SERVICE_ETCD);
}

/* --- replies --- */

static void print_reply(struct buf *b, const struct request *r, json_t *response)
{
	json_t *body = etcd_is_error(response) ?
		json_pack("{s:s, s:O, s:O}", "type", "error", "code", json_get(response, "code"), "text",
			json_get(response, "message")) :
		json_pack("{s:s+}", "type", r->path, "_ok");
	if (!etcd_is_error(response))
		json_object_update(body, response);
	json_print(b, body);
	b->n--;
	buf_printf(b, ",\"in_reply_to\":%.*s}", SLICE_ARG(r->msg_id));
	json_decref(body);
	json_decref(response);
}

static json_t *revision_of(const json_t *event)
{
	return json_get(json_get(event, "kv"), "mod_revision");
}

/* Like etcd, gives a watcher that is far behind its events in batches of whole revisions. The header then has the
 * batch's last revision, so that a node may resume from either. */
static void limit_batch(json_t *response)
{
	enum { OTHER_FIELDS_BYTES = 1000 };
	json_t *events = json_get(response, "events");
	struct buf text = BUF_EMPTY;
	size_t whole = 0;
	for (size_t i = 0; i < json_array_size(events) && text.n <= MAX_REPLY - OTHER_FIELDS_BYTES; i++) {
		if (i > 0 && !json_equal(revision_of(json_array_get(events, i)), revision_of(json_array_get(events, i - 1))))
			whole = i;
		json_print(&text, json_array_get(events, i));
		buf_str(&text, ",");
	}
	if (text.n > MAX_REPLY - OTHER_FIELDS_BYTES && whole) {
		while (json_array_size(events) > whole)
			json_array_remove(events, json_array_size(events) - 1);
		json_object_set(json_get(response, "header"), "revision", revision_of(json_array_get(events, whole - 1)));
	}
	buf_done(&text);
}

/* Takes ownership of the response. */
static void answer(struct play *p, struct request *r, json_t *response)
{
	struct buf b = BUF_EMPTY;
	if (r->node == GRADER) {
		r->callback(p, play_keep_json(p, response), r->arg);
		return;
	}
	p->etcd->open[r->node]--;
	if (r->times_out) {
		json_decref(response);
		response = etcd_error(GRPC_UNAVAILABLE, "etcdserver: request timed out");
	}
	limit_batch(response);
	print_reply(&b, r, response);
	if (b.n > MAX_REPLY) {
		b.n = 0;
		print_reply(&b, r, etcd_error(GRPC_RESOURCE_EXHAUSTED, "the response is too long for one message"));
	}
	struct slice body = buf_take(&p->arena, &b);
	r->path = NULL;
	if (r->msg_id.n)
		play_service_reply(p, etcd_lane(p), r->node, body);
}

/* --- the model --- */

static bool must_wait(const json_t *response)
{
	return json_get(response, "created") && !json_get(response, "canceled");
}

/* The watch has had no event so far, so a compaction up to now does not cancel it. */
static void advance_watch(struct play *p, struct request *r)
{
	struct etcd_reader in = { .arena = &p->arena };
	json_t *watch = etcd_field(r->body, "create_request");
	int64_t next = etcd_model_revision(p->etcd->model) + 1;
	if (etcd_int(&in, watch, "start_revision") < next)
		etcd_set_int(watch, "start_revision", next);
}

static void wake_watches(struct play *p)
{
	struct etcd_service *s = p->etcd;
	for (struct request **link = &s->watches, *r; (r = *link);) {
		json_t *response = r->path ? etcd_model_call(s->model, play_now(p), r->path, r->body) : NULL;
		if (must_wait(response)) {
			advance_watch(p, r);
			json_decref(response);
			link = &r->next;
			continue;
		}
		*link = r->next;
		if (response)
			answer(p, r, response);
	}
}

/* After any change, and when a lease is due. */
static void update_model(struct play *p, void *)
{
	struct etcd_service *s = p->etcd;
	int64_t next_ns = etcd_model_expire(s->model, play_now(p));
	if (next_ns != INT64_MAX && (next_ns < s->expiry_ns || s->expiry_ns <= play_now(p))) {
		s->expiry_ns = next_ns;
		play_agenda_add(p, next_ns, update_model, NULL);
	}
	if (s->watched_revision != etcd_model_revision(s->model)) {
		s->watched_revision = etcd_model_revision(s->model);
		wake_watches(p);
	}
}

static void end_watch(struct play *p, void *arg)
{
	struct request *r = arg;
	if (r->path)
		answer(p, r, etcd_model_call(p->etcd->model, play_now(p), r->path, r->body));
}

static void call_model(struct play *p, void *arg)
{
	struct etcd_service *s = p->etcd;
	struct request *r = arg;
	json_t *response = etcd_model_call(s->model, play_now(p), r->path, r->body);
	if (must_wait(response) && r->node != GRADER) {
		json_decref(response);
		advance_watch(p, r);
		r->next = s->watches;
		s->watches = r;
		play_at(p, WATCH_MS, end_watch, r);
	} else {
		answer(p, r, response);
	}
	update_model(p, NULL);
}

/* --- real members --- */

static void pump(struct play *p, void *arg)
{
	struct etcd_service *s = p->etcd;
	void *request;
	play_at(p, PUMP_MS, pump, arg);
	if (s->pumps++ % CHECK_EVERY == 0 && etcd_cluster_check(s->cluster, &p->err) != 0)
		play_stop_world(p);
	for (json_t *response; (response = etcd_gateway_next(s->gateway, &request));)
		answer(p, request, response);
}

static void call_member(struct play *p, struct request *r, int member, int64_t timeout_ms)
{
	struct etcd_service *s = p->etcd;
	etcd_gateway_send(s->gateway, etcd_cluster_client_port(s->cluster, member), r->path, r->body, timeout_ms, r);
}

static int majority_member(const struct etcd_service *s)
{
	return (s->isolated + 1) % ETCD_MEMBERS;
}

/* --- the grader's requests --- */

static struct request *grader_request(struct play *p, const char *path, const char *body, etcd_callback *callback,
	void *arg)
{
	struct request *r = arena_zero(&p->arena, sizeof *r);
	struct err e;
	*r = (struct request){ .path = path, .body = play_keep_json(p, json_read(slice_of(body), &e)), .node = GRADER,
		.callback = callback, .arg = arg };
	assert(r->body && etcd_model_serves(path));
	return r;
}

void etcd_send(struct play *p, const char *path, const char *request, etcd_callback *callback, void *arg)
{
	struct request *r = grader_request(p, path, request, callback, arg);
	if (p->etcd->model)
		play_at(p, 0, call_model, r);
	else
		call_member(p, r, majority_member(p->etcd), GRADER_TIMEOUT_MS);
}

struct slot {
	const json_t *response;
};

static void fill_slot(struct play *, const json_t *response, void *slot)
{
	((struct slot *)slot)->response = response;
}

static bool is_filled(struct play *, void *slot)
{
	return ((const struct slot *)slot)->response != NULL;
}

static const json_t *await(struct play *p, struct slot *slot)
{
	while (!play_until(p, is_filled, slot, GRADER_TIMEOUT_MS))
		;
	return slot->response;
}

const json_t *etcd_ask(struct play *p, const char *path, const char *request)
{
	struct slot *slot = arena_zero(&p->arena, sizeof *slot);
	etcd_send(p, path, request, fill_slot, slot);
	if (etcd_is_error(await(p, slot)))
		play_unknown(p, play_text(p, "etcd refused the grader's %s: %s", path,
			json_get_string(slot->response, "message", "")));
	return slot->response;
}

/* A linearizable read succeeds only when the member has a leader with a quorum. */
static void await_quorum(struct play *p, int member)
{
	for (int64_t deadline_ns = play_now(p) + QUORUM_MS * NS_PER_MS; play_now(p) < deadline_ns; play_for(p, 20)) {
		struct slot *slot = arena_zero(&p->arena, sizeof *slot);
		call_member(p, grader_request(p, "kv/range", "{\"key\":\"Lw==\"}", fill_slot, slot), member, PROBE_MS);
		if (!etcd_is_error(await(p, slot)))
			return;
	}
	err_set(&p->err, "etcd member m%d has no leader after %d s, or no /v3 gateway (etcd 3.4 or newer is needed)",
		member + 1, QUORUM_MS / 1000);
	play_stop_world(p);
}

/* --- partitions --- */

static void set_link(struct play *p, int kind, int node)
{
	const lane_set ends[] = { lane_bit(node), lane_bit(etcd_lane(p)) };
	uint32_t ordinal;
	if (kind == FAULT_CUT && play_skips(p, STREAM_PLAY, &ordinal)) {
		p->partial = true;
		return;
	}
	for (int i = 0; i < 2; i++)
		play_fault_quietly(p, &(struct fault){ .kind = (uint8_t)kind, .from = ends[i], .to = ends[!i] });
}

void etcd_isolate(struct play *p, int node)
{
	struct etcd_service *s = p->etcd;
	assert(s->isolated == LANE_NONE);
	s->isolated = node;
	if (s->model) {
		set_link(p, FAULT_CUT, node);
		return;
	}
	play_note(p, "partition: etcd member m%d, which %s uses, is cut off from the other two", node % ETCD_MEMBERS + 1,
		play_node_name(p, node));
	etcd_cluster_isolate(s->cluster, node % ETCD_MEMBERS);
	await_quorum(p, majority_member(s));
}

void etcd_rejoin(struct play *p)
{
	struct etcd_service *s = p->etcd;
	if (s->model) {
		set_link(p, FAULT_UNCUT, s->isolated);
	} else {
		play_note(p, "the partition of the etcd members heals");
		etcd_cluster_isolate(s->cluster, ETCD_NO_MEMBER);
		await_quorum(p, s->isolated % ETCD_MEMBERS);
	}
	s->isolated = LANE_NONE;
}

void etcd_time_out(struct play *p, int node, const char *text)
{
	struct fault delay = { .kind = FAULT_HOLD, .from = lane_bit(etcd_lane(p)), .to = lane_bit(node),
		.mean_ns = NODE_TIMEOUT_MS * NS_PER_MS };
	uint32_t ordinal;
	p->etcd->time_out[node] = NULL;
	if (!text || !p->etcd->model)
		return;
	if (play_skips(p, STREAM_PLAY, &ordinal)) {
		p->partial = true;
		return;
	}
	p->etcd->time_out[node] = text;
	fault_set_type(&delay, SLICE("error"));
	play_fault_quietly(p, &delay);
}

/* --- the engine --- */

void etcd_service_begin(struct play *p)
{
	struct etcd_service *s = p->etcd = arena_zero(&p->arena, sizeof *s);
	s->isolated = LANE_NONE;
	if (play_time_is_exact(p)) {
		s->model = etcd_model_new(&p->arena);
		return;
	}
	s->cluster = etcd_cluster_open(p->cluster.data_root, p->cluster.marker, p->cluster.guard, &p->err);
	s->gateway = s->cluster ? etcd_gateway_open(&p->err) : NULL;
	if (!s->gateway)
		play_stop_world(p);
	pump(p, NULL);
	for (int member = 0; member < ETCD_MEMBERS; member++)
		await_quorum(p, member);
	play_note(p, "three real etcd members are ready: m1 at http://127.0.0.1:%d, m2 at port %d, m3 at port %d",
		etcd_cluster_client_port(s->cluster, 0), etcd_cluster_client_port(s->cluster, 1),
		etcd_cluster_client_port(s->cluster, 2));
}

/* NULL if the request may go to etcd. */
static json_t *refusal(struct play *p, const struct request *r)
{
	if (!etcd_model_serves(r->path))
		return etcd_error(GRPC_UNIMPLEMENTED, "the type must be a path such as kv/put, kv/range, lease/grant or watch");
	if (strcmp(r->path, "watch") == 0 && !json_is_object(etcd_field(r->body, "create_request")))
		return etcd_error(GRPC_INVALID_ARGUMENT, "a watch needs a \"create_request\" object");
	if (p->etcd->open[r->node] > MAX_OPEN)
		return etcd_error(GRPC_RESOURCE_EXHAUSTED, "this node has too many open requests");
	return NULL;
}

/* The request is printed again, so that the node's escapes make no difference. */
static bool mentions(const json_t *request, const char *text)
{
	struct buf printed = BUF_EMPTY;
	json_print(&printed, request);
	bool found = strstr(buf_cstr(&printed), text) != NULL;
	buf_done(&printed);
	return found;
}

void etcd_service_request(struct play *p, int node, struct slice body)
{
	struct request *r = arena_zero(&p->arena, sizeof *r);
	r->node = node;
	r->body = play_keep_json(p, field_document(body));
	r->path = play_text(p, "%s", json_get_string(r->body, "type", ""));
	r->msg_id = services_msg_id(body);
	p->etcd->open[node]++;
	const char **text = &p->etcd->time_out[node];
	r->times_out = *text && mentions(r->body, *text);
	*text = r->times_out ? NULL : *text;
	json_object_del(r->body, "type");
	json_object_del(r->body, "msg_id");
	json_t *error = refusal(p, r);
	if (error)
		answer(p, r, error);
	else if (p->etcd->model)
		call_model(p, r);
	else
		call_member(p, r, node % ETCD_MEMBERS, strcmp(r->path, "watch") == 0 ? WATCH_MS : NODE_TIMEOUT_MS);
}

void etcd_service_end(struct play *p)
{
	if (!p->etcd)
		return;
	etcd_gateway_close(p->etcd->gateway);
	etcd_cluster_close(p->etcd->cluster);
	p->etcd = NULL;
}

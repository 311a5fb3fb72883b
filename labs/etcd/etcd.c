/* etcd.c - service discovery, a configuration cache and leader election on etcd. On sim a model answers, and in real
 * time three real members do (etcd_service.h). The grader reads and writes etcd too (etcd_observer.c). */
#include "costs.h"
#include "etcd.h"
#include "live_setup.h"
#include "parts/elective_pictures.h"
#include "parts/link_faults.h"
#include "phase.h"
#include "query.h"
#include "scene.h"
#include "situation.h"
#include "storm_clock.h"
#include "suspects.h"
#include "swarm.h"
#include "validation.h"

static const struct call calls[] = {
	{ "discover {service:text}", "discover_ok {instances:[text]}", "lists the names under /services/SERVICE/ in etcd",
		"11: etcd is unavailable", CALL_READS },
	{ "config {}", "config_ok {values:{text}}", "returns this node's cached copy of /config/, without that prefix",
		NULL, CALL_READS },
	{ "leader {}", "leader_ok {token:int}", "returns the create_revision of this node's election key if it leads, or 0",
		NULL, CALL_READS },
	{ "publish {value:text}", "publish_ok {}", "writes the value to /result, as the leader", "22: not the leader",
		CALL_WRITES, .not_leader = ERROR_PRECONDITION },
	{ 0 },
};

enum {
	N1, N2, N3,
	TTL_MS = 2000, PROGRESS_MS = 5000, REAL_TIME_SLACK_MS = 10000, RETRY_MS = 100, OBSERVE_MS = 40, STORM_MS = 3000,
	OUTAGE_MS = 65000, ERROR_MS = 2200, /* until the error of etcd_time_out has arrived */
};

/* --- liveness --- */

/* Real members hold elections of their own, and the machine may be busy. */
static int64_t bound_ms(const struct play *p)
{
	return PROGRESS_MS + swarm_recovery_ms(p) + (play_time_is_exact(p) ? 0 : REAL_TIME_SLACK_MS);
}

/* For a loop that began at since_ms: waits a little, unless its time is up. */
static bool may_retry(struct play *p, int64_t since_ms)
{
	if (play_elapsed_ms(p) - since_ms >= bound_ms(p))
		return false;
	play_for(p, RETRY_MS);
	return true;
}

[[noreturn]] static void fail_liveness(struct play *p, struct finding f)
{
	need_etcd_safety(p);
	if (play_is_partial(p) && !play_test(p)->day.weather)
		play_unknown(p, "a fault that this check depends on was left out");
	f.kind = FINDING_LIVENESS;
	(play_fail)(p, &f);
}
#define fail_liveness(p, ...) fail_liveness(CHECK_HERE(p), __VA_ARGS__)

/* For a lease that was lost without a fault. */
[[noreturn]] static void fail_stability(struct play *p, struct finding f)
{
	need_etcd_safety(p);
	if (!play_time_is_exact(p))
		play_too_slow(p, play_text(p, "%s. In real time a busy machine can cause that: run the test on sim", f.seen));
	(fail_liveness)(p, f);
}
#define fail_stability(p, ...) fail_stability(CHECK_HERE(p), __VA_ARGS__)

/* The lesson sets no timeout for a request to etcd, so the client is very patient. */
static struct op *send_patiently(struct play *p, int node, const char *body)
{
	return play_send_body(p, -1, node, slice_of(body), play_time_is_exact(p) ? 6 * PROGRESS_MS : PROGRESS_MS);
}

static const struct op *ask_local(struct play *p, int node, const char *type)
{
	const struct op *op = play_ask(p, node, "{\"type\":\"%s\"}", type);
	play_need_answer(p, op);
	need_keys(p, op);
	return op;
}

/* The node is cut off for longer than any timeout or retry limit. Only on sim. */
static void begin_outage(struct play *p, int node)
{
	observe(p, 0, TTL_MS);
	etcd_isolate(p, node);
	play_for(p, OUTAGE_MS);
}

/* The node may have backed off, so it gets twice the outage before the usual bound begins. */
static void end_outage(struct play *p, int node, bool (*has_recovered)(struct play *, int node))
{
	etcd_rejoin(p);
	for (int waited_ms = 0; waited_ms < 2 * OUTAGE_MS && !has_recovered(p, node); waited_ms += TTL_MS)
		play_for(p, TTL_MS);
}

/* --- discovery --- */

static const char *const databases[] = { "db-east", "db-west", "eu/db-north", NULL };

/* Their names differ in length, and one is a prefix of the others. */
static const struct known_service {
	const char *name, *const *instances;
} services[] = {
	{ "db", databases }, { "db2", (const char *const[]){ "other", NULL } },
	{ "db-old", (const char *const[]){ "archive", NULL } }, { "d", (const char *const[]){ NULL } },
};

static const char *discover_body(struct play *p, const char *service)
{
	return play_text(p, "{\"type\":\"discover\",\"service\":\"%s\"}", service);
}

static void put_key(struct play *p, const char *key)
{
	play_note(p, "the operator creates %s", key);
	etcd_ask(p, "kv/put", play_text(p, "{\"key\":%s,\"value\":%s}", etcd_quote(p, key), etcd_quote(p, "up")));
}

static void register_databases(struct play *p)
{
	for (const struct known_service *s = services; s < services + ARRAY_LEN(services); s++)
		for (size_t i = 0; s->instances[i]; i++)
			put_key(p, play_text(p, "/services/%s/%s", s->name, s->instances[i]));
}

static bool lists(struct play *p, const struct op *op, const char *const *names)
{
	const json_t *instances = json_get(play_answer(p, op), "instances");
	size_t n = 0;
	for (; names[n]; n++) {
		size_t i = 0;
		while (i < json_array_size(instances) && !slice_is(slice_of(json_string_value(json_array_get(instances, i))),
			names[n]))
			i++;
		if (i == json_array_size(instances))
			return false;
	}
	return op->status == OP_OK && n == json_array_size(instances);
}

static const char *listing_hint(struct play *p, const struct op *op, const char *const *names)
{
	size_t listed = json_array_size(json_get(play_answer(p, op), "instances")), expected = 0;
	while (names[expected])
		expected++;
	if (listed == 0)
		return expected ? "what did etcd reply to the range request? Its keys are in base64" :
			"what does the node do with an empty result, which has no \"kvs\"?";
	if (listed < expected)
		return "which names are missing, and were they in etcd's reply?";
	return "does the range cover exactly this prefix, including its last slash? A name is all that follows the prefix";
}

static void need_instances(struct play *p, int node, const char *service, const char *const *names)
{
	const char *expected = "";
	for (size_t i = 0; names[i]; i++)
		expected = play_text(p, "%s%s\"%s\"", expected, i ? "," : "", names[i]);
	for (int64_t since_ms = play_elapsed_ms(p);;) {
		const struct op *op = play_ask(p, node, "%s", discover_body(p, service));
		need_keys(p, op);
		if (lists(p, op, names))
			return;
		if (op->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, op);
		if (!may_retry(p, since_ms))
			fail_liveness(p, (struct finding){ .rule = "discover lists a service's instances", .kind = FINDING_OTHER,
				.expected = play_text(p, "[%s] in any order, as under /services/%s/", play_quote(p, slice_of(expected)),
					service),
				.seen = play_text(p, "%s (%zu names)", say_answer(p, op),
					json_array_size(json_get(play_answer(p, op), "instances"))),
				.nodes = lane_bit(node), .evidence = { op->call_seq, op->return_seq },
				.hint = listing_hint(p, op, names),
				.lesson_rule = RULE_DISCOVERY, .subject = SUBJECT("service", service, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, op->status == OP_OK ?
					"listed other names" : "listed nothing") } });
	}
}

/* NULL unless the request is a discover for one of `services`. */
static const struct known_service *service_of(struct play *p, const struct op *op)
{
	const char *name = op_is(op, "discover") ? json_get_string(play_json(p, op->request), "service", "") : "";
	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		if (strcmp(services[i].name, name) == 0)
			return &services[i];
	return NULL;
}

/* A hint if the node had a discover for another service open at the same time; or NULL. */
static const char *overlap_hint(struct play *p, const struct op *op)
{
	FOR_OPS(other, p, NULL)
		if (other->node == op->node && other->call_seq < op->return_seq &&
			(other->status == OP_PENDING || other->return_seq > op->call_seq) && service_of(p, other) &&
			service_of(p, other) != service_of(p, op))
			return play_text(p, "the node had a discover for %s open at the same time. Does each request keep its own "
				"prefix and client until etcd replies?", service_of(p, other)->name);
	return NULL;
}

/* The node's last earlier reply with all instances, since it started; or NULL. */
static const struct op *earlier_listing(struct play *p, const struct op *op, const struct known_service *s)
{
	const struct history *h = play_history(p);
	uint64_t start = last_event(p, EVENT_START, op->node, LANE_NONE, op->return_seq);
	for (size_t i = history_count(h); i-- > 0;) {
		const struct op *old = history_at(h, i);
		if (old->node == op->node && old->call_seq > start && old->return_seq < op->call_seq &&
			old->status == OP_OK && service_of(p, old) == s && lists(p, old, s->instances))
			return old;
	}
	return NULL;
}

/* For runs in which the databases never change. A node may answer from a cache that is not loaded yet. */
static void check_discover(struct play *p, const struct op *op)
{
	const struct known_service *s = op->status == OP_OK ? service_of(p, op) : NULL;
	if (!s || lists(p, op, s->instances))
		return;
	const char *const *names = s->instances, *overlap = overlap_hint(p, op);
	const json_t *instances = json_get(play_answer(p, op), "instances");
	for (size_t i = 0; i < json_array_size(instances); i++) {
		size_t known = 0;
		while (names[known] && !slice_is(slice_of(json_string_value(json_array_get(instances, i))), names[known]))
			known++;
		if (!names[known])
			FAIL_OPS(p, OPS(op), .rule = "discover lists a service's instances", .seen = say_answer(p, op),
				.kind = FINDING_OTHER, .expected = play_text(p, "only names under /services/%s/", s->name),
				.hint = overlap ? overlap :
				"does the range cover exactly this prefix, and is the name all that follows it?",
				.lesson_rule = RULE_DISCOVERY, .subject = SUBJECT("service", s->name, op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq, "listed a foreign name") });
	}
	const struct op *old = earlier_listing(p, op, s);
	if (old)
		FAIL_OPS(p, OPS(old, op), .rule = "discover lists a service's instances", .kind = FINDING_OTHER,
			.expected = "the same instances as before, since none was deleted, or error 11",
			.seen = play_text(p, "%s, but then %s", say_answer(p, old), say_answer(p, op)),
			.hint = play_text(p, "does the node take an error or a timeout for an empty result?%s%s",
				overlap ? " Also, " : "",
				overlap ? overlap : ""),
			.lesson_rule = RULE_DISCOVERY, .subject = SUBJECT("service", s->name, op->call_seq),
			.claims = { CLAIM(old->return_seq, "listed all instances"),
				CLAIM_WRONG(op->return_seq, play_text(p, "listed %zu of them", json_array_size(instances))) });
}

/* So many requests at once, for all services in turn. */
static void discover_concurrently(struct play *p, int node, size_t n)
{
	const struct op **ops = arena_alloc(play_arena(p), n * sizeof(struct op *));
	for (size_t i = 0; i < ARRAY_LEN(services); i++)
		need_instances(p, node, services[i].name, services[i].instances);
	for (size_t i = 0; i < n; i++)
		ops[i] = send_patiently(p, node, discover_body(p, services[i % ARRAY_LEN(services)].name));
	for (size_t i = 0; i < n; i++) {
		play_wait(p, ops[i]);
		if (!ops[i]->answer.n && play_supports(p, EXACT_TIME, "the time limit on concurrent requests"))
			FAIL_OPS(p, OPS(ops[i]), .rule = "discover lists a service's instances", .kind = FINDING_LIVENESS,
				.expected = play_text(p, "a reply to each of %zu concurrent requests", n),
				.seen = say_answer(p, ops[i]),
				.hint = "does each request keep its own prefix and client until etcd replies, however many are open?",
				.lesson_rule = RULE_DISCOVERY);
		need_keys(p, ops[i]);
		check_discover(p, ops[i]);
	}
}

static void discover_large_service(struct play *p)
{
	enum { INSTANCES = 140 };
	const char *names[INSTANCES + 1] = { NULL };
	for (int i = 0; i < INSTANCES; i++)
		put_key(p, play_text(p, "/services/web/%s", names[i] = play_text(p, "w%d", i)));
	need_instances(p, N2, "web", names);
}

static void discover(struct play *p)
{
	register_databases(p);
	for (int node = 0; node < play_nodes(p); node++)
		need_instances(p, node, "db", databases);
	discover_concurrently(p, N1, ARRAY_LEN(services));
	need_instances(p, N1, "mail", (const char *const[]){ NULL });
}

static void discover_changes(struct play *p)
{
	etcd_ask(p, "kv/deleterange", play_text(p, "{\"key\":%s}", etcd_quote(p, "/services/db/db-east")));
	play_note(p, "the operator deletes /services/db/db-east");
	need_instances(p, N1, "db", databases + 1);
	put_key(p, "/services/mail/smtp");
	need_instances(p, N1, "mail", (const char *const[]){ "smtp", NULL });
	need_etcd_safety(p);
}

/* --- registration --- */

static const char *worker_key(struct play *p, int node)
{
	return play_text(p, "/services/worker/%s", play_node_name(p, node));
}

/* The create_revision of the node's key; 0: there is none. */
static int64_t registration(struct play *p, int node)
{
	const json_t *range = etcd_ask(p, "kv/range", play_text(p, "{\"key\":%s}", etcd_quote(p, worker_key(p, node))));
	return etcd_number(p, json_array_get(json_get(range, "kvs"), 0), "create_revision");
}

static void need_registration(struct play *p, int node, bool exists, const char *hint)
{
	int rule = suspect_any_fault(p, 1, trace_count(play_trace(p))) ? RULE_REGISTERING_AGAIN : RULE_REGISTRATION;
	for (int64_t since_ms = play_elapsed_ms(p); (registration(p, node) != 0) != exists;)
		if (!may_retry(p, since_ms))
			fail_liveness(p,
				(struct finding){ .rule = exists ? "a live node is registered" : "a silent node is removed",
				.expected = play_text(p, "%s %s within %s", worker_key(p, node), exists ? "exists" : "is deleted",
					say_duration_ms(p, bound_ms(p))), .kind = FINDING_OTHER,
				.seen = exists ? "etcd has no such key" : "the key is still there", .hint = hint,
				.nodes = lane_bit(node),
				.evidence = { last_event(p, EVENT_RECV, etcd_lane(p), node, trace_count(play_trace(p)) + 1) },
					.lesson_rule = exists ? rule : RULE_EXPIRY, .subject = SUBJECT("key", worker_key(p, node), 0),
					.claims = { CLAIM_NEVER(node, exists ? "has no such key" : "keeps it while silent") } });
}

static void need_all_registered(struct play *p, const char *hint)
{
	const char *names[NODES_MAX + 1] = { NULL };
	for (int node = 0; node < play_nodes(p); node++) {
		names[node] = play_node_name(p, node);
		need_registration(p, node, true, hint);
	}
	need_instances(p, N1, "worker", names);
}

static const char NEVER_REGISTERED[] = "does the node get a lease at startup, and put its key with that lease?",
	NOT_REGISTERED_AGAIN[] =
		"a keep-alive reply without \"TTL\" means that the lease has expired. Does the node then get a "
		"new lease, and put its key again?",
	STALE_REGISTRATION[] = "what removed its key, and what did the node do then? Did its lease expire, or did a late "
		"put attach the key to an old lease? Does the node notice both, and put its key again?",
	NEVER_REMOVED[] = "is the key attached to a lease, with a TTL of 2 s?";

static void need_stable_registrations(struct play *p, const char *hint)
{
	int64_t created[NODES_MAX] = { 0 };
	need_all_registered(p, NEVER_REGISTERED);
	for (int node = 0; node < play_nodes(p); node++)
		created[node] = registration(p, node);
	play_for(p, 2 * TTL_MS);
	for (int node = 0; node < play_nodes(p); node++)
		if (registration(p, node) != created[node])
			fail_stability(p, (struct finding){ .rule = "a live node stays registered", .kind = FINDING_OTHER,
				.expected = "its key is never deleted while it can reach etcd",
				.seen = play_text(p, "%s was deleted", worker_key(p, node)), .nodes = lane_bit(node),
				.hint = hint,
				.lesson_rule = RULE_STABILITY, .subject = SUBJECT("key", worker_key(p, node), 0),
				.claims = { CLAIM_NEVER(node, "let it expire") } });
}

static void play_and_check(struct play *p)
{
	play_phases(p, NULL);
	need_etcd_safety(p);
}

static void stay_registered(struct play *p)
{
	need_stable_registrations(p, "did its lease expire, and does the node send lease/keepalive several times in each "
		"TTL?");
}

static void discover_in_burst(struct play *p)
{
	register_databases(p);
	discover_concurrently(p, N3, 70);
}

/* A key without a lease is left to the check that it expires. Real members may raise a short TTL. */
static void need_short_ttl(struct play *p, int node)
{
	if (!play_supports(p, EXACT_TIME, "the TTL of the lease"))
		return;
	const json_t *range = etcd_ask(p, "kv/range", play_text(p, "{\"key\":%s}", etcd_quote(p, worker_key(p, node))));
	int64_t lease = etcd_number(p, json_array_get(json_get(range, "kvs"), 0), "lease");
	const char *request = play_text(p, "{\"ID\":\"%lld\"}", (long long)lease);
	int64_t ttl_s = lease ? etcd_number(p, etcd_ask(p, "lease/timetolive", request), "grantedTTL") : 0;
	const struct event *grant = message_since(p, 0, EVENT_SEND, "lease/grant", lane_bit(node), lane_bit(etcd_lane(p)));
	if (ttl_s > TTL_MS / 1000)
		FAIL(p, .rule = "a registration has a lease of 2 s", .kind = FINDING_LIVENESS, .nodes = lane_bit(node),
			.expected = play_text(p, "%s is attached to a lease with a TTL of 2 s", worker_key(p, node)),
			.seen = play_text(p, "its lease was granted for %lld s", (long long)ttl_s),
			.hint = "which TTL does the node ask for? It is in seconds", .evidence = { grant ? grant->seq : 0 },
			.lesson_rule = RULE_EXPIRY, .subject = SUBJECT("key", worker_key(p, node), 0),
			.claims = { CLAIM_NEVER(node, play_text(p, "gave it a TTL of %lld s", (long long)ttl_s)) });
}

static void crash_worker(struct play *p)
{
	need_all_registered(p, NEVER_REGISTERED);
	need_short_ttl(p, N2);
	play_kill(p, N2);
	need_registration(p, N2, false, NEVER_REMOVED);
	play_start(p, N2);
	need_all_registered(p, NEVER_REGISTERED);
}

static void restart_worker(struct play *p)
{
	play_kill(p, N3);
	play_start(p, N3);
	play_for(p, TTL_MS + 1000);
	need_all_registered(p, "the node restarted while its old key existed. Does it attach the key to its new lease?");
}

static bool is_registered(struct play *p, int node)
{
	return registration(p, node) != 0;
}

/* Meanwhile the other nodes must keep their keys. */
static void isolate_worker_for_long(struct play *p)
{
	int64_t created = registration(p, N1);
	begin_outage(p, N3);
	end_outage(p, N3, is_registered);
	need_registration(p, N3, true, "the node was cut off for a minute. Does it ever stop trying to reach etcd?");
	if (registration(p, N1) != created)
		fail_stability(p, (struct finding){ .rule = "a live node stays registered", .kind = FINDING_OTHER,
			.expected = "its key is never deleted while it can reach etcd",
			.seen = play_text(p, "%s was deleted", worker_key(p, N1)), .nodes = lane_bit(N1),
			.hint = "the node has run for over a minute without a fault. When did it last renew this lease?",
			.lesson_rule = RULE_STABILITY, .subject = SUBJECT("key", worker_key(p, N1), 0),
			.claims = { CLAIM_NEVER(N1, "let it expire") } });
}

static void discover_despite_error(struct play *p)
{
	const int node = N3;
	need_instances(p, node, "db", databases);
	etcd_time_out(p, node, "kv/range");
	const struct op *lookup = send_patiently(p, node, discover_body(p, "db"));
	play_for(p, ERROR_MS);
	etcd_time_out(p, node, NULL);
	check_discover(p, lookup);
}

static void isolate_worker(struct play *p)
{
	register_databases(p);
	need_all_registered(p, NEVER_REGISTERED);
	need_instances(p, N2, "db", databases);
	etcd_isolate(p, N2);
	const struct op *lookup = send_patiently(p, N2, discover_body(p, "db"));
	need_registration(p, N2, false, NEVER_REMOVED);
	etcd_rejoin(p);
	need_all_registered(p, NOT_REGISTERED_AGAIN);
	play_for(p, TTL_MS);
	need_stable_registrations(p, "this is the node's second lease. Does it send keep-alives for that one too?");
	/* it may have been refused, answered from a cache or after the partition, or not at all */
	check_discover(p, lookup);
	play_kill(p, N2);
	need_registration(p, N2, false,
		"the node registered again after a partition. Is the new key attached to its lease?");
}

/* --- configuration --- */

[[noreturn]] static void fail_stale(struct play *p, const struct op *op, int64_t ms, const char *hint)
{
	(fail_liveness)(p, (struct finding){ .rule = "every cache gets every change", .kind = FINDING_OTHER,
		.expected = play_text(p, "%s within %s", config_latest(p), say_duration_ms(p, ms)), .seen = say_answer(p, op),
		.hint = hint, .nodes = lane_bit(op->node), .evidence = { op->return_seq },
		.lesson_rule = ms < PROGRESS_MS ? RULE_PROMPT_UPDATES : RULE_CONVERGENCE,
		.subject = SUBJECT("request", "config", op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq, "lacks the latest change") } });
}
#define fail_stale(p, ...) fail_stale(CHECK_HERE(p), __VA_ARGS__)

static void need_latest_config(struct play *p, const char *hint)
{
	config_await(p);
	int64_t since_ms = play_elapsed_ms(p);
	for (int node = 0; node < play_nodes(p); node++)
		for (const struct op *op; !config_is_latest(p, op = ask_local(p, node, "config"));)
			if (!may_retry(p, since_ms))
				fail_stale(p, op, bound_ms(p), hint);
	need_etcd_safety(p);
}

static const char NOT_LOADED[] = "does the node read /config/ at startup, and then keep a watch open on it?",
	NOT_RESUMED[] = "changes can happen between two watches. Does each watch start at the revision after the last one "
		"applied, and is it retried after a timeout?";

static void put_all(struct play *p)
{
	for (int setting = 0; setting < SETTINGS; setting++)
		config_put(p, setting);
}

static void need_prompt_change(struct play *p, int setting)
{
	enum { PROMPT_MS = 50 };
	config_put(p, setting);
	play_for(p, PROMPT_MS);
	for (int node = 0; node < play_nodes(p) && play_supports(p, EXACT_TIME, "the time limit on an update"); node++) {
		const struct op *op = ask_local(p, node, "config");
		if (!config_is_latest(p, op))
			fail_stale(p, op, PROMPT_MS, "is a watch always open? Send the next one as soon as the last has returned");
	}
}

static void need_no_polling(struct play *p, const char *hint)
{
	enum { REQUESTS_PER_S = 20 };
	play_cost_begins(p);
	int64_t idle_ns = play_now(p);
	play_for(p, 1500);
	uint64_t excess = first_message_beyond(p, (struct counted_messages){ .since_ns = idle_ns },
		REQUESTS_PER_S * 1.5 * play_nodes(p));
	need_within_limit(p, excess, "requests to etcd per node and second",
		(double)measure_traffic(p, idle_ns, play_now(p)).server_messages / 2 / 1.5 / play_nodes(p), REQUESTS_PER_S, "",
		hint);
}

static void watch_config(struct play *p)
{
	observe(p, OBSERVE_CONFIG, OBSERVE_MS);
	config_put(p, 0);
	need_latest_config(p, NOT_LOADED);
	put_all(p);
	config_delete(p, 1);
	config_put_neighbour(p, false);
	config_put_neighbour(p, false);
	need_latest_config(p, NOT_RESUMED);
	config_move(p, 4);
	need_latest_config(p, "one revision changed two keys. Does the node apply all events of a reply?");
}

static void restart_cache(struct play *p)
{
	play_kill(p, N3);
	play_start(p, N3);
	need_latest_config(p, NOT_LOADED);
}

static void change_after_idling(struct play *p)
{
	need_no_polling(p,
		"nothing has changed. Does the node poll, or watch from a revision that it has already applied?");
	for (int setting = 0; setting < SETTINGS; setting++) {
		need_prompt_change(p, setting);
		play_for(p, 23);
	}
	need_latest_config(p, NOT_RESUMED);
}

static void put_same_value(struct play *p)
{
	config_put_again(p, 0);
	need_latest_config(p, NOT_RESUMED);
	need_no_polling(p, "the last put did not change its value. Does every event advance the revision to watch from?");
}

static bool has_latest_config(struct play *p, int node)
{
	return config_is_latest(p, ask_local(p, node, "config"));
}

/* The revision passes 100, and the number of settings 128. A node gets them as a backlog of events, and then in a
 * range. */
static void miss_many_changes(struct play *p)
{
	begin_outage(p, N2);
	for (int i = 0; i < 130; i++)
		config_put(p, i % SETTINGS);
	config_add_many(p);
	config_add_many(p);
	config_await(p);
	end_outage(p, N2, has_latest_config);
	need_latest_config(p, "n2 was cut off for a minute, and 132 changes were made. Where did its watch stop? Does a "
		"node ever stop retrying its watch? Are revisions compared as numbers, and is the number of events or settings "
		"limited?");
	play_kill(p, N3);
	play_start(p, N3);
	need_latest_config(p, "n3 restarted. Does it load all settings, however many there are?");
}

static void miss_changes(struct play *p)
{
	observe(p, OBSERVE_CONFIG, OBSERVE_MS);
	put_all(p);
	need_latest_config(p, NOT_RESUMED);
	etcd_isolate(p, N2);
	config_put(p, 0);
	config_delete(p, 1);
	config_put(p, 2);
	play_for(p, 1500);
	need_local_answer(p, play_ask(p, N2, "{\"type\":\"config\"}"));
	etcd_rejoin(p);
	for (int i = 0; i < 6; i++) { /* a watch from the present gets one of these, and skips the changes above */
		config_put(p, 3);
		play_for(p, 400);
	}
	need_latest_config(p, NOT_RESUMED);
}

/* The range with which n2 reloads its cache gets an error. */
static void fail_reload(struct play *p)
{
	play_pause(p, N2);
	config_put(p, 0);
	play_for(p, 200);
	config_put(p, 2);
	config_put_and_compact(p, 3);
	play_for(p, 200);
	etcd_time_out(p, N2, "kv/range");
	play_latency(p, lane_bit(etcd_lane(p)), lane_bit(N2), OBSERVE_MS, 0, DIST_CONSTANT); /* a poll sees each step */
	play_resume(p, N2);
	play_for(p, ERROR_MS + 500);
	etcd_time_out(p, N2, NULL);
	play_heal(p);
	need_latest_config(p, "a range got an error from etcd after a compaction. Does the node send it again?");
}

/* A paused node gets the first change from its open watch, and must ask for the others. */
static void compact_history(struct play *p)
{
	observe(p, OBSERVE_CONFIG, OBSERVE_MS);
	put_all(p);
	need_latest_config(p, NOT_RESUMED);
	play_pause(p, N2);
	config_put(p, 0);
	play_for(p, 200);
	config_delete(p, 1);
	config_put(p, 2);
	config_put_and_compact(p, 3);
	play_for(p, 200);
	play_resume(p, N2);
	need_latest_config(p,
		"the history was compacted. Does the node read the whole prefix again when its watch is canceled, and replace "
		"its whole cache?");
	config_delete(p, 4);
	need_latest_config(p, "after the reload, does the node watch again?");
}

static void compact_to_nothing(struct play *p)
{
	play_pause(p, N2);
	config_put(p, 0);
	play_for(p, 200);
	config_clear(p);
	config_put_neighbour(p, true);
	play_for(p, 200);
	play_resume(p, N2);
	need_latest_config(p, "/config/ is empty now, so a range has no \"kvs\". Does the node still replace its cache?");
	play_for(p, 1500); /* every open watch returns */
	need_no_polling(p, "nothing has changed since a compaction. After a reload, does the watch start "
		"after the revision in the reply's header?");
	config_put(p, 1);
	need_latest_config(p, "after the reload, does the node watch again?");
}

/* --- election --- */

struct leader {
	int node;
	int64_t token;
};

/* The oldest key under /election/; NULL if there is none. */
static const json_t *election_key(struct play *p)
{
	const char *request = play_text(p, "{%s,\"sort_order\":\"ASCEND\",\"sort_target\":\"CREATE\"}",
		etcd_prefix(p, "/election/"));
	return json_array_get(json_get(etcd_ask(p, "kv/range", request), "kvs"), 0);
}

[[noreturn]] static void fail_no_leader(struct play *p, int former, const char *hint)
{
	const json_t *key = election_key(p);
	const char *value = key ? etcd_text(p, key, "value") : "", *state = "/election/ is empty";
	int owner = lane_find(play_lanes(p), slice_of(value));
	bool has_lease = key && etcd_number(p, key, "lease");
	bool is_unclaimed = has_lease && lane_is_node(play_lanes(p), owner) && owner != former && play_is_up(p, owner);
	if (key)
		state = play_text(p, "the oldest key in /election/ has the value \"%s\", create_revision %lld and %s lease",
			play_quote(p, slice_of(value)), (long long)etcd_number(p, key, "create_revision"), has_lease ? "a" : "no");
	if (is_unclaimed)
		hint = play_text(p, "that key names %s, which is running. Does the node recognize a key with its current lease "
			"as its own?" IF_RETRY(" What if it never got the reply to the transaction that created it?") " Does each "
			"acknowledged keep-alive extend its own deadline? Otherwise: %s", value, hint);
	struct finding f = { .rule = "a leader is elected", .kind = FINDING_OTHER,
		.expected = play_text(p, "a node that can reach etcd leads within %s", say_duration_ms(p, bound_ms(p))),
		.seen = play_text(p, "each of them answers leader with token 0, and %s", state), .hint = hint,
		.nodes = is_unclaimed ? lane_bit(owner) : lanes_all_nodes(play_lanes(p)), .lesson_rule = RULE_ELECTION };
	if (is_unclaimed) {
		f.evidence[0] = last_event(p, EVENT_REPLY, owner, LANE_NONE, trace_count(play_trace(p)) + 1);
		f.subject = (struct finding_subject)SUBJECT("key", etcd_text(p, key, "key"), 0);
		finding_add_claim(&f, (struct finding_claim)CLAIM_NEVER(owner, "owns it, but does not lead"));
	}
	fail_liveness(p, f);
}

/* Any leader but the node `former`. */
static struct leader need_leader(struct play *p, int former, const char *hint)
{
	int64_t since_ms = play_elapsed_ms(p);
	do {
		for (int node = 0; node < play_nodes(p); node++) {
			int64_t token = node != former && play_is_up(p, node) ? leader_token(p, ask_local(p, node, "leader")) : 0;
			if (token)
				return (struct leader){ node, token };
		}
	} while (may_retry(p, since_ms));
	fail_no_leader(p, former, hint);
}

static const char NO_LEADER[] = "does each node try to create the election key, and recognize the key as its own?",
	NO_SUCCESSOR[] = "is the leader's key attached to its lease, and do the other nodes keep campaigning?";

static void observe_and_check(struct play *p)
{
	play_for(p, 2 * OBSERVE_MS);
	need_etcd_safety(p);
}

/* A poll waits for the leader when it resumes, before any reply can tell it that its lease is over. Polling stops
 * during most of the pause, so that none times out. */
static void pause_leader(struct play *p)
{
	observe(p, OBSERVE_ELECTION, OBSERVE_MS);
	int leader = need_leader(p, LANE_NONE, NO_LEADER).node;
	observe(p, 0, OBSERVE_MS);
	play_for(p, OBSERVE_MS);
	play_pause(p, leader);
	need_leader(p, leader, NO_SUCCESSOR);
	observe(p, OBSERVE_ELECTION, OBSERVE_MS);
	play_for(p, 3 * OBSERVE_MS);
	play_resume(p, leader);
	observe_and_check(p);
}

static void elect(struct play *p)
{
	observe(p, OBSERVE_ELECTION, OBSERVE_MS);
	struct leader first = need_leader(p, LANE_NONE, NO_LEADER);
	for (int i = 0; i < 12; i++) {
		play_for(p, 250);
		if (leader_token(p, ask_local(p, first.node, "leader")) != first.token)
			fail_stability(p, (struct finding){ .rule = "a healthy leader keeps leading", .kind = FINDING_OTHER,
				.expected = "the same leader and token while nothing fails", .nodes = lane_bit(first.node),
				.seen = play_text(p, "%s no longer leads with token %lld", play_node_name(p, first.node),
					(long long)first.token),
				.hint = "does each acknowledged keep-alive extend the node's own deadline?",
				.lesson_rule = RULE_STABLE_LEADERSHIP,
				.subject = SUBJECT("token", play_text(p, "%lld", (long long)first.token), 0),
				.claims = { CLAIM_NEVER(first.node, "stopped leading with it") } });
	}
	play_kill(p, first.node);
	struct leader second = need_leader(p, first.node, NO_SUCCESSOR);
	play_start(p, first.node);
	play_for(p, 700);
	play_kill(p, second.node); /* it returns while its old key still exists */
	play_for(p, 200);
	play_start(p, second.node);
	play_for(p, TTL_MS + 500);
	need_leader(p, LANE_NONE, NO_SUCCESSOR);
	observe_and_check(p);
}

static void hold_reply(struct play *p, int node, const char *type, int64_t ms)
{
	struct fault f = { .kind = FAULT_HOLD, .from = lane_bit(etcd_lane(p)), .to = lane_bit(node),
		.mean_ns = ms * NS_PER_MS };
	if (fault_set_type(&f, slice_of(type)))
		play_fault(p, f);
}

static bool answers_keepalive(struct play *p, void *since)
{
	const struct trace *t = play_trace(p);
	for (uint64_t *seq = since; *seq < trace_count(t);) {
		const struct event *e = trace_at(t, ++*seq);
		if (e->kind == EVENT_SEND && event_is(p, e, "lease/keepalive_ok"))
			return true;
	}
	return false;
}

/* The only node left gets late replies about leases that it has replaced. The first is a grant, after the node has won
 * the election with another lease. The second is a keep-alive, while the node is between two leases. */
static void delay_lease_replies(struct play *p)
{
	int node = 0;
	while (node < play_nodes(p) - 1 && !play_is_up(p, node))
		node++;
	static const char MISLED[] = "a reply about another lease arrived late. Does the node ignore it? "
		"Is every election key attached to the node's current lease?";
	play_kill(p, node);
	play_for(p, TTL_MS + 200);
	hold_reply(p, node, "lease/grant_ok", TTL_MS / 2);
	play_start(p, node);
	play_for(p, TTL_MS / 2 + 100);
	play_latency(p, lane_bit(node), lane_bit(etcd_lane(p)), 200, 0, DIST_CONSTANT); /* it notices an expiry later */
	play_for(p, 3 * TTL_MS / 2);
	play_heal(p);
	need_leader(p, LANE_NONE, MISLED);
	uint64_t since = trace_count(play_trace(p));
	hold_reply(p, node, "lease/keepalive_ok", TTL_MS + 250);
	play_until(p, answers_keepalive, &since, TTL_MS);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(node), .to = lane_bit(etcd_lane(p)),
		.mean_ns = (TTL_MS + 100) * NS_PER_MS });
	hold_reply(p, node, "lease/grant_ok", 300);
	play_for(p, TTL_MS + 1000);
	play_kill(p, node);
	play_start(p, (node + 1) % play_nodes(p));
	need_leader(p, node, MISLED);
	observe_and_check(p);
}

/* The only node left gets its first lease late, wins the election with it, and is cut off before it can renew it. */
static void isolate_new_leader(struct play *p)
{
	enum { LATE_MS = 900, POLL_MS = 10 };
	scene_kill(p, scene_all(p));
	play_for(p, TTL_MS + 200);
	play_fault(p, (struct fault){ .kind = FAULT_LATE, .from = lane_bit(etcd_lane(p)), .to = lane_bit(N1),
		.mean_ns = LATE_MS * NS_PER_MS });
	play_start(p, N1);
	play_for(p, LATE_MS - POLL_MS);
	for (int waited_ms = 0; waited_ms < TTL_MS && !leader_token(p, ask_local(p, N1, "leader")); waited_ms += POLL_MS)
		play_for(p, POLL_MS);
	etcd_isolate(p, N1);
	play_for(p, TTL_MS + 200);
	need_etcd_safety(p);
	etcd_rejoin(p);
}

static bool leads(struct play *p, int node)
{
	return leader_token(p, ask_local(p, node, "leader")) != 0;
}

/* The leader's last keep-alives are acknowledged late; then it loses its quorum. */
static void isolate_leader(struct play *p)
{
	struct leader old = need_leader(p, LANE_NONE, NO_SUCCESSOR);
	play_latency(p, lane_bit(etcd_lane(p)), lane_bit(old.node), 450, 0, DIST_CONSTANT);
	play_for(p, 1000);
	if (play_time_is_exact(p)) { /* the replies in flight still arrive, as they do from a real member */
		play_fault(p, (struct fault){ .kind = FAULT_CUT, .from = lane_bit(old.node), .to = lane_bit(etcd_lane(p)) });
		play_for(p, 500);
	}
	etcd_isolate(p, old.node);
	struct leader next = need_leader(p, old.node, NO_SUCCESSOR);
	need_local_answer(p, play_ask(p, old.node, "{\"type\":\"leader\"}"));
	play_for(p, 300);
	etcd_rejoin(p);
	play_heal(p);
	play_for(p, 1000);
	for (int node = 0; node < play_nodes(p); node++)
		if (node != old.node)
			play_kill(p, node);
	need_leader(p, next.node, "the old leader is the only node left. Does it campaign again with a new lease?");
	if (!play_time_is_exact(p)) /* no further phase follows */
		observe_and_check(p);
}

static void isolate_last_node(struct play *p)
{
	begin_outage(p, N1);
	end_outage(p, N1, leads);
	need_leader(p, LANE_NONE, "the only node left was cut off for a minute. Does it ever stop asking for a lease, or "
		"campaigning?");
}

static const char *stored_result(struct play *p)
{
	const json_t *range = etcd_ask(p, "kv/range", play_text(p, "{\"key\":%s}", etcd_quote(p, "/result")));
	return etcd_text(p, json_array_get(json_get(range, "kvs"), 0), "value");
}

/* Leadership may move between the two requests, so a refusal is retried. */
static struct leader need_published(struct play *p, int former)
{
	for (int64_t since_ms = play_elapsed_ms(p);;) {
		struct leader leader = need_leader(p, former, NO_SUCCESSOR);
		const struct op *op = play_ask(p, leader.node, "%s", publish_body(p, leader.node));
		const char *stored = stored_result(p);
		if (op->status == OP_OK && strcmp(stored, json_get_string(play_json(p, op->request), "value", "")) == 0)
			return leader;
		if (op->code == ERROR_NOT_SUPPORTED)
			play_need_answer(p, op);
		if (!may_retry(p, since_ms))
			fail_liveness(p, (struct finding){ .rule = "the leader publishes", .nodes = lane_bit(leader.node),
				.kind = FINDING_OTHER, .expected = "publish_ok from the leader, with the value in /result",
				.seen = play_text(p, "%s, and /result is \"%s\"", say_answer(p, op), play_quote(p, slice_of(stored))),
				.hint = "does the transaction's comparison succeed? Reply only after etcd has",
				.evidence = { op->call_seq, op->return_seq },
				.lesson_rule = RULE_PUBLISHING, .subject = SUBJECT("request", "publish", op->call_seq),
				.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq,
					op->status == OP_OK ? "did not get it written" : "did not acknowledge it") } });
	}
}

static void need_acknowledged(struct play *p, const struct op *op, const char *hint)
{
	play_wait(p, op);
	if (op->status != OP_OK)
		fail_liveness(p, (struct finding){ .rule = "the leader publishes", .nodes = lane_bit(op->node),
			.kind = FINDING_OTHER, .expected = "publish_ok from the leader, since there are no faults",
			.seen = say_answer(p, op), .hint = hint, .evidence = { op->call_seq, op->return_seq },
			.lesson_rule = RULE_PUBLISHING, .subject = SUBJECT("request", "publish", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq ? op->return_seq : op->call_seq, "did not acknowledge it") } });
}

static void need_stored(struct play *p, int leader, const char *value, const char *hint)
{
	const struct op *op = send_patiently(p, leader, play_text(p, "{\"type\":\"publish\",\"value\":\"%s\"}", value));
	need_acknowledged(p, op, hint);
	const char *stored = stored_result(p);
	if (strcmp(stored, value) != 0)
		FAIL_OPS(p, OPS(op), .rule = "an acknowledged publish was written", .kind = FINDING_SAFETY,
			.expected = play_text(p, "/result has the published value, of %zu bytes", strlen(value)),
			.seen = play_text(p, "%s, but /result is \"%s\", of %zu bytes", say_answer(p, op),
				play_quote(p, slice_of(stored)), strlen(stored)), .hint = hint,
			.lesson_rule = RULE_PUBLISHING, .subject = SUBJECT("request", "publish", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "acknowledged it") });
}

/* A node publishes a value, loses its lease, and publishes the same value when it leads again. */
static void publish_after_successor(struct play *p)
{
	int node = need_published(p, LANE_NONE).node;
	static const char SKIPPED[] = "the node had published this value before, but another leader has written since. "
		"Does it skip a write that it takes for a repetition?";
	need_stored(p, node, "repeated", SKIPPED);
	etcd_isolate(p, node);
	need_published(p, node);
	scene_kill(p, scene_all(p) & ~lane_bit(node));
	etcd_rejoin(p);
	int leader = need_leader(p, LANE_NONE, "the old leader is the only node left. Does it campaign again with a new "
		"lease?").node;
	if (leader == node)
		need_stored(p, node, "repeated", SKIPPED);
	scene_start(p, scene_all(p) & ~lane_bit(node));
}

/* Without faults: many values at once, and then an empty one, a long one and one that was published before. */
static void publish_variety(struct play *p)
{
	int leader = need_published(p, LANE_NONE).node;
	const struct op *ops[70];
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		ops[i] = send_patiently(p, leader, publish_body(p, leader));
	for (size_t i = 0; i < ARRAY_LEN(ops); i++)
		need_acknowledged(p, ops[i], "many publishes were open at once. Does each keep its own value and client until "
			"etcd replies? Can one of them make the comparison of another fail?");
	need_publish_safety(p);
	const char *const values[] = { "again", "", play_text(p, "%05000d", 1), "again" };
	for (size_t i = 0; i < ARRAY_LEN(values); i++)
		need_stored(p, leader, values[i], "is every string published whole, even if it is empty, long or repeated?");
}

static void need_refused(struct play *p, const struct op *op)
{
	play_wait(p, op);
	need_etcd_safety(p);
}

static void need_not_leader(struct play *p, const struct op *op, const char *expected, const char *hint)
{
	if (op->code != ERROR_PRECONDITION && play_supports(p, EXACT_TIME, "the code of a refusal") && !play_is_partial(p))
		FAIL_OPS(p, OPS(op), .rule = "a node that does not lead refuses to publish", .kind = FINDING_LIVENESS,
			.expected = expected, .seen = say_answer(p, op), .hint = hint,
			.lesson_rule = RULE_REFUSAL);
}

/* The write takes effect, but the leader never hears of it. It keeps its lease, since its keep-alives arrive. */
static void lose_reply(struct play *p)
{
	int leader = need_published(p, LANE_NONE).node;
	play_cut_one_way(p, lane_bit(etcd_lane(p)), lane_bit(leader));
	const struct op *op = send_patiently(p, leader, publish_body(p, leader));
	play_wait(p, op);
	if (!op->answer.n)
		fail_liveness(p, (struct finding){ .rule = "a node reports that etcd does not answer", .kind = FINDING_OTHER,
			.expected = "error 13, since the outcome is unknown", .seen = say_answer(p, op), .nodes = lane_bit(leader),
			.hint = "does the request to etcd have a timeout, and does the node then reply to its client?",
			.evidence = { op->call_seq },
			.lesson_rule = RULE_UNKNOWN_OUTCOMES, .subject = SUBJECT("request", "publish", op->call_seq),
			.claims = { CLAIM_WRONG(op->call_seq, "never answered it") } });
	play_heal(p);
	need_etcd_safety(p);
	play_for(p, 2 * TTL_MS);
}

/* The write takes effect, but etcd replies with an error. */
static void fail_write(struct play *p)
{
	int leader = need_published(p, LANE_NONE).node;
	const char *body = publish_body(p, leader);
	etcd_time_out(p, leader, etcd_quote(p, json_get_string(play_json(p, slice_of(body)), "value", "")));
	need_refused(p, send_patiently(p, leader, body));
	etcd_time_out(p, leader, NULL);
	play_for(p, 2 * TTL_MS);
}

/* Only the write is slow, so the leader keeps its lease, and its reads do not show the value yet. */
static void overtake_write(struct play *p)
{
	enum { DELAY_MS = 3 * TTL_MS };
	int leader = need_published(p, LANE_NONE).node;
	play_latency(p, lane_bit(leader), lane_bit(etcd_lane(p)), DELAY_MS, 0, DIST_CONSTANT);
	const struct op *op = send_patiently(p, leader, publish_body(p, leader));
	play_for(p, 1);
	play_heal(p);
	play_for(p, DELAY_MS + TTL_MS);
	need_refused(p, op);
}

static void delete_election_keys(struct play *p)
{
	play_note(p, "the operator deletes /election/");
	etcd_ask(p, "kv/deleterange", play_text(p, "{%s}", etcd_prefix(p, "/election/")));
}

/* A late write outlasts most timeouts, so here the comparison fails promptly. The leader cannot know that its key is
 * gone, so its replies to `leader` must not be checked afterwards. */
static void depose(struct play *p)
{
	int leader = need_leader(p, LANE_NONE, NO_LEADER).node;
	need_etcd_safety(p);
	delete_election_keys(p);
	const struct op *op = play_ask(p, leader, "%s", publish_body(p, leader));
	need_publish_safety(p);
	need_not_leader(p, op, "error 22, because its election key was deleted",
		"what does the node reply when the transaction's comparison fails?");
}

/* The node that leads with the key that is the oldest now; or LANE_NONE. */
static int current_leader(struct play *p)
{
	int64_t token = etcd_number(p, election_key(p), "create_revision");
	for (int node = 0; token && node < play_nodes(p); node++)
		if (play_is_up(p, node) && leader_token(p, ask_local(p, node, "leader")) == token)
			return node;
	return LANE_NONE;
}

/* Only the write is slow, so the leader keeps its lease, and may create a new key with it. The lesson demands no
 * election after the operator has deleted a key, so this phase does not either. */
static void delay_write_past_deletion(struct play *p)
{
	enum { DELAY_MS = 2 * TTL_MS };
	int leader = current_leader(p);
	for (int64_t since_ms = play_elapsed_ms(p); leader == LANE_NONE && may_retry(p, since_ms);)
		leader = current_leader(p);
	bool leads_again = false;
	if (leader != LANE_NONE) {
		play_latency(p, lane_bit(leader), lane_bit(etcd_lane(p)), DELAY_MS, 0, DIST_CONSTANT);
		send_patiently(p, leader, publish_body(p, leader));
		play_for(p, 1);
		play_heal(p);
		play_for(p, 2 * OBSERVE_MS);
		delete_election_keys(p);
		play_for(p, DELAY_MS - 4 * OBSERVE_MS);
		leads_again = current_leader(p) == leader;
		play_for(p, 300);
		need_fenced_writes(p);
	}
	play_sometimes(p, leads_again, "a leader replaces its deleted key while its old write is in flight");
}

/* The leader's write is in flight while it loses its lease and, as the only node left, wins the next election. */
static void delay_write_past_reelection(struct play *p, struct leader old)
{
	enum { DELAY_MS = 3 * TTL_MS };
	for (int node = 0; node < play_nodes(p); node++)
		if (node != old.node)
			play_kill(p, node);
	play_latency(p, lane_bit(old.node), lane_bit(etcd_lane(p)), DELAY_MS, 0, DIST_CONSTANT);
	int64_t arrival_ms = play_elapsed_ms(p) + DELAY_MS;
	const struct op *late = play_send(p, old.node, "%s", publish_body(p, old.node));
	play_for(p, TTL_MS + 500);
	play_heal(p);
	struct leader again = need_leader(p, LANE_NONE, "the old leader is the only node left. Does it campaign again with "
		"a new lease?");
	int64_t left_ms = arrival_ms - play_elapsed_ms(p);
	play_sometimes(p, again.token != old.token && left_ms > 0, "a node leads again while its old write is in flight");
	play_for(p, 300 + (left_ms > 0 ? left_ms : 0));
	need_refused(p, late);
}

static void delay_write(struct play *p)
{
	enum { DELAY_MS = 2 * TTL_MS };
	struct leader old = need_published(p, LANE_NONE);
	int follower = (old.node + 1) % play_nodes(p);
	play_for(p, 2 * OBSERVE_MS);
	const struct op *refused = play_ask(p, follower, "%s", publish_body(p, follower));
	play_for(p, 2 * OBSERVE_MS);
	need_refused(p, refused);
	need_not_leader(p, refused, "error 22, because another node leads", "what does a follower reply to publish?");
	play_latency(p, lane_bit(old.node), lane_bit(etcd_lane(p)), DELAY_MS, 0, DIST_CONSTANT);
	int64_t arrival_ms = play_elapsed_ms(p) + DELAY_MS;
	const struct op *late = play_send(p, old.node, "%s", publish_body(p, old.node));
	need_published(p, old.node);
	play_for(p, 300 + (arrival_ms > play_elapsed_ms(p) ? arrival_ms - play_elapsed_ms(p) : 0));
	need_refused(p, late);
	delay_write_past_reelection(p, need_leader(p, old.node, NO_SUCCESSOR));
}

/* A follower's token is 0, and so is the create_revision of a missing key. A node may win the election first and then
 * publish, so any reply is allowed. */
static void publish_without_key(struct play *p)
{
	const struct op *ops[NODES_MAX];
	scene_start(p, scene_all(p));
	play_for(p, TTL_MS);
	delete_election_keys(p);
	for (int node = 0; node < play_nodes(p); node++)
		ops[node] = send_patiently(p, node, publish_body(p, node));
	for (int node = 0; node < play_nodes(p); node++)
		play_wait(p, ops[node]);
	need_publish_safety(p);
}

static void play_observed(struct play *p)
{
	observe(p, OBSERVE_ELECTION, OBSERVE_MS);
	play_phases(p, NULL);
}

/* --- the randomized fault test --- */

/* The operator. The faults come from the kit's storm and from link_faults.h. */
struct disturbance {
	struct rng rng;
	int64_t end_ns;
};

static void change_once(struct play *p, int setting, uint64_t kind)
{
	bool compacts = swarm_option(p, "compaction");
	if (kind < 2 && compacts)
		config_put_and_compact(p, setting);
	else if (kind == 2)
		config_put_neighbour(p, compacts);
	else if (kind == 3)
		config_clear(p);
	else
		(kind < 6 ? config_move : kind < 9 ? config_delete : config_put)(p, setting);
}

static void change_config(struct play *p, void *arg)
{
	struct disturbance *d = arg;
	int setting = (int)rng_below(&d->rng, (uint64_t)swarm_range(p, "settings", 2, SETTINGS, SETTINGS));
	uint64_t kind = rng_below(&d->rng, 16);
	if (storm_now(p) >= d->end_ns)
		return;
	if (!config_is_changing(p))
		change_once(p, setting, kind);
	storm_at(p, (int64_t)log_uniform(&d->rng, 1, 400), change_config, d);
}

static void begin_storm(struct play *p)
{
	struct disturbance *d = arena_zero(play_arena(p), sizeof *d);
	register_databases(p);
	observe(p, OBSERVE_CONFIG | OBSERVE_ELECTION, 3 * OBSERVE_MS);
	rng_seed(&d->rng, rng_next(play_rng(p)));
	d->end_ns = storm_now(p) + play_test(p)->day.ms * NS_PER_MS;
	storm_at(p, 1, change_config, d);
	if (test_is_swarm(play_test(p)))
		link_faults_start(p, etcd_lane(p), TTL_MS);
}

static void next(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *)
{
	static const unsigned weights[] = { 2, 1, 1, 4 };
	const char *const bodies[] = { discover_body(p, services[rng_below(rng, ARRAY_LEN(services))].name),
		"{\"type\":\"config\"}", "{\"type\":\"leader\"}", NULL };
	const char *fixed = bodies[swarm_operation(p, rng, weights, (int)ARRAY_LEN(weights))];
	buf_str(body, fixed ? fixed : publish_body(p, op->node));
}

static void publish_and_check(struct play *p)
{
	need_published(p, LANE_NONE);
	need_etcd_safety(p);
}

/* A node that has stopped campaigning, or whose key has no lease or an old one, goes unnoticed until it is needed. */
static void leave_one_node(struct play *p)
{
	int leader = need_published(p, LANE_NONE).node;
	int survivor = play_one(p, scene_all(p) & ~lane_bit(leader));
	observe(p, OBSERVE_ELECTION, 10 * OBSERVE_MS);
	scene_kill(p, scene_all(p) & ~lane_bit(survivor));
	for (int node = 0; node < play_nodes(p); node++)
		if (node != survivor && play_is_up(p, node)) { /* shrink has left out this crash */
			need_etcd_safety(p);
			return;
		}
	need_leader(p, leader, "this is the only node left. Does it still campaign, with a valid lease? Is "
		"the old leader's key attached to its lease?");
	for (int node = 0; node < play_nodes(p); node++)
		if (node != survivor)
			need_registration(p, node, false, "is the key attached to a lease, also when the node registers again?");
	need_registration(p, survivor, true, STALE_REGISTRATION);
	publish_and_check(p);
}

/* A node gets a lease over a slow link, and crashes while its registration is in flight. That request arrives after the
 * next incarnation has registered, and attaches the key to the old lease. */
static void register_late(struct play *p)
{
	enum { DELAY_MS = 200 };
	int node = play_one(p, scene_all(p));
	play_kill(p, node);
	play_latency(p, lane_bit(node), lane_bit(etcd_lane(p)), DELAY_MS, 0, DIST_CONSTANT);
	play_start(p, node);
	play_for(p, DELAY_MS + 50);
	play_kill(p, node);
	play_heal(p);
	play_start(p, node);
	play_for(p, TTL_MS + 1000);
	need_registration(p, node, true, "a request from before the node's restart arrived late. If that attaches the key "
		"to the old lease, the key expires with it. Does the node put its key again, "
		"although its own lease is still valid?");
}

static void judge_storm(struct play *p)
{
	need_etcd_safety(p);
	need_latest_config(p, NOT_RESUMED);
	need_all_registered(p, STALE_REGISTRATION);
	for (int node = 0; node < play_nodes(p); node++)
		need_instances(p, node, "db", databases);
	config_put(p, 0);
	need_latest_config(p, "the faults have ended. Does the node still have a watch open, whatever "
		"became of the last one?");
}

static bool registers_late(struct play *p) { return swarm_option(p, "late registration"); }
static bool has_one_survivor(struct play *p) { return swarm_option(p, "one survivor"); }
static bool keeps_all_nodes(struct play *p) { return !has_one_survivor(p); }

/* --- the tables --- */

static void judge_garbage(struct play *p)
{
	static const char *const malformed[] = { "{\"type\":\"discover\"}", "{\"type\":\"discover\",\"service\":7}", NULL };
	need_instances(p, N1, "db", databases);
	need_etcd_safety(p);
	for (int node = 0; node < play_nodes(p); node++)
		need_rejected(p, node, malformed);
}

static const struct part discovery = { .id = "discover", .title = "keys and ranges", .begin = register_databases,
		.each = check_discover, .settle_ms = 1, .judge = judge_garbage },
	lease = { .id = "lease", .title = "registration with a lease" },
	config = { .id = "config", .title = "watches and revisions" },
	election = { .id = "election", .title = "leader election and fencing", .begin = begin_storm, .next = next,
		.each = check_discover, .settle_ms = 1, .judge = judge_storm };

static const char *const lookups[] = { "{\"type\":\"discover\",\"service\":\"db\"}", NULL };

#define IN(name) .part = &(name), .nodes = 3, .etcd = true, .limit_ms = LAB_LIMIT_MS + 3 * OUTAGE_MS

static const struct test tests[] = {
	{ .id = "discover-list", .title = "a range lists a service's instances", .points = 8, IN(discovery),
		.phases = PHASES(
		{ "list", "the nodes list services with similar names", .play = discover },
		{ "change", "one instance is deleted, and another is added", .play = discover_changes }) },
	{ .id = "discover-garbage", .title = "malformed requests are harmless", .points = 4, IN(discovery),
		.day = { .clients = 1, .asks = lookups, .garbage = true, .answered = 100 } },
	{ .id = "lease-alive", .title = "live nodes stay registered", .points = 8, IN(lease), .kind = TEST_LIVENESS,
		.play = play_and_check, .phases = PHASES(
		{ "alive", "the nodes register, and stay idle for 4 s", .play = stay_registered },
		{ "burst", "one node gets 70 discover requests at once", .play = discover_in_burst, .needs = EXACT_TIME },
		{ "large", "a service has 140 instances", .play = discover_large_service, .needs = EXACT_TIME }) },
	{ .id = "lease-crash", .title = "a crashed node is removed", .points = 8, IN(lease), .kind = TEST_LIVENESS,
		.phases = PHASES(
		{ "crash", "a node is down until its key is gone", .play = crash_worker },
		{ "quick-restart", "a node restarts while its old key exists", .play = restart_worker }) },
	{ .id = "lease-partition", .title = "a node returns after its lease expired", .points = 10, IN(lease),
		.kind = TEST_LIVENESS, .needs = MAY_MISS, .phases = PHASES(
		{ "partition", "a node is cut off until its lease expires, and later crashes", .play = isolate_worker },
		{ "range-error", "etcd answers the range of a discover with an error", .play = discover_despite_error,
			.needs = EXACT_TIME },
		{ "outage", "a node is cut off for 65 s", .play = isolate_worker_for_long, .needs = EXACT_TIME }) },
	{ .id = "config-watch", .title = "changes reach every cache", .points = 12, IN(config), .phases = PHASES(
		{ "changes", "settings are written, deleted and moved", .play = watch_config },
		{ "restart", "a node restarts", .play = restart_cache },
		{ "prompt", "single changes follow 1.5 s of idle time", .play = change_after_idling },
		{ "same-value", "a setting is written again with the same value", .play = put_same_value }) },
	{ .id = "config-partition", .title = "a watch resumes after a partition", .points = 10, IN(config),
		.needs = MAY_MISS, .phases = PHASES(
		{ "partition", "a node misses three changes in 1.5 s", .play = miss_changes },
		{ "outage", "a node misses 132 changes in 65 s, and another restarts", .play = miss_many_changes,
			.needs = EXACT_TIME }) },
	{ .id = "config-compact", .title = "missed changes are compacted", .points = 10, IN(config), .phases = PHASES(
		{ "compact", "a paused node misses changes that are then compacted", .play = compact_history },
		{ "empty", "the compacted changes leave no settings", .play = compact_to_nothing },
		{ "range-error", "etcd answers the reload with an error", .play = fail_reload, .needs = EXACT_TIME }) },
	{ .id = "election-crash", .title = "one leader, and then its successor", .points = 8, IN(election), .play = elect },
	{ .id = "election-partition", .title = "the leader loses its quorum", .points = 10, IN(election), .needs = MAY_MISS,
		.phases = PHASES(
		{ "pause", "the leader is paused until another node leads", .play = pause_leader },
		{ "partition", "the leader gets late replies, and is then cut off", .play = isolate_leader },
		{ "old-leases", "replies about replaced leases arrive late", .play = delay_lease_replies,
			.needs = EXACT_TIME },
		{ "late-grant", "a node wins with a late grant, and is cut off", .play = isolate_new_leader,
			.needs = EXACT_TIME },
		{ "outage", "the only node left is cut off for 65 s", .play = isolate_last_node, .needs = EXACT_TIME }) },
	{ .id = "election-fence", .title = "an old leader's write arrives late", .points = 7, IN(election),
		.play = play_observed, .phases = PHASES(
		{ "values", "70 values at once, then empty, long and repeated ones", .play = publish_variety,
			.needs = EXACT_TIME },
		{ "lost-reply", "a write takes effect, but its reply is lost", .play = lose_reply, .needs = EXACT_TIME },
		{ "error", "a write takes effect, but etcd replies with an error", .play = fail_write,
			.needs = EXACT_TIME },
		{ "slow-write", "a write takes effect 6 s late, under the same leader", .play = overtake_write,
			.needs = EXACT_TIME },
		{ "same-value", "a node leads again, and publishes its earlier value", .play = publish_after_successor,
			.needs = EXACT_TIME },
		{ "late-write", "a follower publishes, and writes arrive after an election", .play = delay_write },
		{ "deposed", "the operator deletes the leader's key", .play = depose },
		{ "same-lease", "a write arrives after its sender has replaced a deleted key",
			.play = delay_write_past_deletion, .needs = EXACT_TIME },
		{ "no-key", "every node is asked to publish while no key exists", .play = publish_without_key,
			.needs = EXACT_TIME }) },
	{ STORMS, .points = 5, IN(election), .swarm = { .max_nodes = 5, .longest_ms = 5000 },
		.day = { .clients = 3, .node = ANY_NODE, .rate = 20, .ms = STORM_MS, .answer_ms = 1000,
			.weather = "storm for 3000ms" }, .phases = PHASES(
		{ "faults", "three clients and an operator, under random faults", .play = day_play },
		{ "late-put", "a registration arrives after its node has restarted", .play = register_late,
			.slot = AFTER_JUDGE, .when = registers_late, .needs = EXACT_TIME },
		{ "publish", "the leader publishes after the faults", .play = publish_and_check, .slot = AFTER_JUDGE,
			.when = keeps_all_nodes },
		{ "survivor", "the leader publishes, and all nodes but one follower crash", .play = leave_one_node,
			.slot = AFTER_JUDGE, .when = has_one_survivor }) },
	{ 0 },
};

const struct lab lab_etcd = {
	.id = "etcd", .title = "coordination with etcd", .stage = 4, .kind = LAB_LINES, .tests = tests, .calls = calls,
	.live_setup = LIVE_SETUP(LIVE_WORKLOADS({ .next = next, .day.node = OWN_NODE }),
		LIVE_EXAMPLES({ "any publish" })),
	.sim_note = "A model of etcd answered. To test against three real members, add --fabric proc.",
	.picture = &etcd_picture,
	.rules = LESSON_RULES(
		RULE(2, "input validation"), RULE_IN("discover-garbage", 2, "availability"),
		RULE(14, "requests to etcd per node and second")),
};

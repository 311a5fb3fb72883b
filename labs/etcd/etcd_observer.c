#include "etcd.h"

#include "array.h"
#include "base64.h"
#include "carried.h"
#include "pollers.h"
#include "query.h"

enum { POLL_TIMEOUT_MS = 1000, QUESTIONS = 2 };

/* Some names are prefixes of others, and one repeats the prefix /config/. */
static const char *const setting_names[SETTINGS] = { "db", "db/port", "mode", "color", "mode2", "app/config/mode",
	"limit", "lim" };

/* The value of each setting; NULL: there is none. */
struct config {
	const char *value[SETTINGS];
	size_t many;        /* the number of further settings: "s0" has the value "0", and so on */
	uint64_t requested; /* the length of the trace when the operator sent this change */
};

/* One linearizable read of /election/ and /result. */
struct sample {
	uint64_t sent, returned; /* the length of the trace at these times */
	int64_t t_ns, revision;
	int64_t token;           /* the smallest create_revision in /election/; 0: it is empty */
	const char *leader;      /* that key's value */
	const char *result;
	int64_t result_revision;
};

struct observer {
	struct config *configs;  /* every state so far, including that of a change in flight */
	struct sample *samples;
	struct etcd_history *history;
	uint64_t checked;        /* the trace up to here has no message between nodes */
	size_t configs_n, configs_cap, samples_n, samples_cap;
	bool changing, compacts, has_compacted, sampling;
	uint64_t sample_sent;
	unsigned what;
	int64_t period_ms, published;
	struct op *poll[NODES_MAX][QUESTIONS];
};

static void add_config(struct play *p, struct observer *o, struct config config)
{
	ARENA_APPEND(play_arena(p), o->configs, o->configs_n, o->configs_cap, config);
}

static struct observer *observer_of(struct play *p)
{
	if (!play_data(p)) {
		struct observer *o = arena_zero(play_arena(p), sizeof *o);
		o->history = etcd_history_new(p);
		play_set_data(p, o);
		add_config(p, o, (struct config){ .requested = 0 });
	}
	return play_data(p);
}

/* --- the gateway's JSON --- */

const char *etcd_quote(struct play *p, const char *text)
{
	return play_text(p, "\"%s\"", base64_encode(play_arena(p), slice_of(text)));
}

const char *etcd_prefix(struct play *p, const char *prefix)
{
	int last = (int)strlen(prefix) - 1;
	return play_text(p, "\"key\":%s,\"range_end\":%s", etcd_quote(p, prefix),
		etcd_quote(p, play_text(p, "%.*s%c", last, prefix, prefix[last] + 1)));
}

const char *etcd_text(struct play *p, const json_t *kv, const char *name)
{
	return etcd_bytes(&(struct etcd_reader){ .arena = play_arena(p) }, kv, name).s;
}

int64_t etcd_number(struct play *p, const json_t *object, const char *name)
{
	return etcd_int(&(struct etcd_reader){ .arena = play_arena(p) }, object, name);
}

/* --- changing the configuration --- */

static void config_changed(struct play *p, const json_t *response, void *arg)
{
	struct observer *o = arg;
	long long revision = etcd_number(p, json_get(response, "header"), "revision");
	if (etcd_is_error(response))
		play_unknown(p, play_text(p, "etcd refused the grader's change: %s", json_get_string(response, "message", "")));
	o->changing = o->compacts;
	o->compacts = false;
	if (!o->changing)
		return;
	play_note(p, "the operator compacts etcd's history before revision %lld", revision);
	o->has_compacted = true;
	etcd_history_update(p, o->history);
	etcd_send(p, "kv/compaction", play_text(p, "{\"revision\":%lld}", revision), config_changed, o);
}

/* Returns the state after the change, for the caller to edit. It is valid until the next change. */
static struct config *begin_change(struct play *p, bool compacts)
{
	struct observer *o = observer_of(p);
	config_await(p);
	struct config next = o->configs[o->configs_n - 1];
	next.requested = trace_count(play_trace(p));
	add_config(p, o, next);
	o->changing = true;
	o->compacts = compacts;
	return &o->configs[o->configs_n - 1];
}

static void send_change(struct play *p, const char *path, const char *request)
{
	etcd_send(p, path, request, config_changed, observer_of(p));
}

/* The base64 of the second kind has both + and /. Long values come only after many changes. */
static const char *value_of_change(struct play *p, size_t n)
{
	if (n % 7 == 4)
		return "";
	if (n > 100 && n % 50 == 0)
		return play_text(p, "v%01100zu", n);
	return play_text(p, "v%zu%s", n, n % 7 == 6 ? " é???~~~" : "");
}

static const char *put_value(struct play *p, struct config *next, int setting, const char *value)
{
	const char *key = play_text(p, "/config/%s", setting_names[setting]);
	next->value[setting] = value;
	play_note(p, "the operator sets %s to %s", key, *value ? play_quote(p, slice_of(value)) : "an empty value");
	return play_text(p, "{\"key\":%s,\"value\":%s}", etcd_quote(p, key), etcd_quote(p, value));
}

static const char *put_request(struct play *p, struct config *next, int setting)
{
	return put_value(p, next, setting, value_of_change(p, observer_of(p)->configs_n - 1));
}

static const char *delete_request(struct play *p, struct config *next, int setting)
{
	const char *key = play_text(p, "/config/%s", setting_names[setting]);
	next->value[setting] = NULL;
	play_note(p, "the operator deletes %s", key);
	return play_text(p, "{\"key\":%s}", etcd_quote(p, key));
}

void config_put(struct play *p, int setting)
{
	send_change(p, "kv/put", put_request(p, begin_change(p, false), setting));
}

void config_put_again(struct play *p, int setting)
{
	struct config *next = begin_change(p, false);
	send_change(p, "kv/put", put_value(p, next, setting, next->value[setting]));
}

void config_delete(struct play *p, int setting)
{
	send_change(p, "kv/deleterange", delete_request(p, begin_change(p, false), setting));
}

void config_put_and_compact(struct play *p, int setting)
{
	send_change(p, "kv/put", put_request(p, begin_change(p, true), setting));
}

void config_move(struct play *p, int setting)
{
	struct config *next = begin_change(p, false);
	play_note(p, "the next two changes are one transaction");
	const char *put = put_request(p, next, setting), *delete = delete_request(p, next, (setting + 1) % SETTINGS);
	send_change(p, "kv/txn", play_text(p, "{\"success\":[{\"request_put\":%s},{\"request_delete_range\":%s}]}", put,
		delete));
}

void config_add_many(struct play *p)
{
	enum { COUNT = 70 }; /* a watch must be able to return the whole backlog in one message, even with prev_kv */
	struct config *next = begin_change(p, false);
	const char *puts = "";
	play_note(p, "the operator creates /config/s%zu to /config/s%zu", next->many, next->many + COUNT - 1);
	for (int i = 0; i < COUNT; i++, next->many++)
		puts = play_text(p, "%s%s{\"request_put\":{\"key\":%s,\"value\":%s}}", puts, i ? "," : "",
			etcd_quote(p, play_text(p, "/config/s%zu", next->many)), etcd_quote(p, play_text(p, "%zu", next->many)));
	send_change(p, "kv/txn", play_text(p, "{\"success\":[%s]}", puts));
}

void config_clear(struct play *p)
{
	struct config *next = begin_change(p, false);
	*next = (struct config){ .requested = next->requested };
	play_note(p, "the operator deletes all of /config/");
	send_change(p, "kv/deleterange", play_text(p, "{%s}", etcd_prefix(p, "/config/")));
}

void config_put_neighbour(struct play *p, bool compacts)
{
	begin_change(p, compacts);
	const char *key = observer_of(p)->configs_n % 2 ? "/config0" : "/config-old/mode";
	play_note(p, "the operator sets %s", key);
	send_change(p, "kv/put", play_text(p, "{\"key\":%s,\"value\":%s}", etcd_quote(p, key), etcd_quote(p, "other")));
}

bool config_is_changing(struct play *p)
{
	return observer_of(p)->changing;
}

static bool is_unchanging(struct play *p, void *)
{
	return !config_is_changing(p);
}

void config_await(struct play *p)
{
	play_until(p, is_unchanging, NULL, LAB_LIMIT_MS);
}

/* --- checking the configuration --- */

static bool shows(const json_t *values, const struct config *config)
{
	size_t n = 0;
	for (int i = 0; i < SETTINGS; i++)
		if (config->value[i]) {
			if (strcmp(json_get_string(values, setting_names[i], "(none)"), config->value[i]) != 0)
				return false;
			n++;
		}
	if (json_object_size(values) != n + config->many)
		return false;
	for (size_t i = 0; i < config->many; i++) {
		char name[24];
		snprintf(name, sizeof name, "s%zu", i);
		if (strcmp(json_get_string(values, name, ""), name + 1) != 0)
			return false;
	}
	return true;
}

bool config_is_latest(struct play *p, const struct op *op)
{
	const struct observer *o = observer_of(p);
	return op->status == OP_OK && shows(json_get(play_answer(p, op), "values"), &o->configs[o->configs_n - 1]);
}

const char *config_latest(struct play *p)
{
	const struct observer *o = observer_of(p);
	const char *text = "";
	for (int i = 0; i < SETTINGS; i++) {
		const char *value = o->configs[o->configs_n - 1].value[i];
		if (value)
			text = play_text(p, "%s%s\"%s\":\"%s\"", text, *text ? "," : "", setting_names[i],
				play_quote(p, slice_of(value)));
	}
	size_t many = o->configs[o->configs_n - 1].many;
	return play_text(p, "{%s}%s", text, many ? play_text(p, " and the %zu settings from s0 on", many) : "");
}

struct config_cursor {
	const struct op *op; /* a node's last reply */
	size_t state;        /* the earliest state that it can have shown */
};

/* Deletions make states recur, so this returns the first match that existed before the reply; or else configs_n. */
static size_t find_config(const struct observer *o, const struct op *op, const json_t *values, size_t from)
{
	for (; from < o->configs_n && o->configs[from].requested <= op->return_seq; from++)
		if (shows(values, &o->configs[from]))
			return from;
	return o->configs_n;
}

static const struct config *config_before(struct play *p, const struct op *op)
{
	const struct observer *o = observer_of(p);
	const struct config *c = &o->configs[o->configs_n - 1];
	while (c > o->configs && c->requested > op->return_seq)
		c--;
	return c;
}

static const char *difference_hint(struct play *p, const struct op *op, const json_t *values)
{
	const struct config *c = config_before(p, op);
	bool has_deleted = false, lacks_empty = false, has_outdated = false;
	for (int i = 0; i < SETTINGS; i++) {
		const char *value = json_get_string(values, setting_names[i], NULL);
		has_deleted |= value && !c->value[i];
		lacks_empty |= c->value[i] && !*c->value[i] && !value;
		has_outdated |= c->value[i] && (value ? strcmp(value, c->value[i]) != 0 : *c->value[i] != '\0');
	}
	return play_text(p, "find the change that the node missed or misread.%s%s%s%s%s",
		has_outdated ? " Does each watch start at the revision after the last one applied?" : "",
		has_deleted ? " Are deletions applied? Is every event of a revision applied?" : "",
		observer_of(p)->has_compacted ? " Does it read the prefix again after a compaction, and replace its cache?" :
			"",
		lacks_empty ? " Is a put without \"value\" applied, with an empty one?" : "",
		c->many ? " Is the number of settings limited, or does a range have more pages?" : "");
}

/* How the reply differs from the latest state that existed before it. */
static const char *say_difference(struct play *p, const struct op *op, const json_t *values)
{
	const struct config *c = config_before(p, op);
	const char *names = "";
	size_t count = c->many;
	for (int i = 0; i < SETTINGS; i++) {
		count += c->value[i] != NULL;
		if (strcmp(json_get_string(values, setting_names[i], "(none)"), c->value[i] ? c->value[i] : "(none)") != 0)
			names = play_text(p, "%s, \"%s\" %s", names, setting_names[i], !c->value[i] ? "should not exist" :
				play_text(p, "should be \"%s\"", play_quote(p, slice_of(c->value[i]))));
	}
	return play_text(p, "The cache has %zu settings. By the latest change there are %zu%s", json_object_size(values),
		count, names);
}

static void check_config(struct play *p, const struct op *op, struct config_cursor *cursor)
{
	const struct observer *o = observer_of(p);
	const json_t *values = json_get(play_answer(p, op), "values");
	/* A restart may empty the cache. That must not be taken for a later state in which every setting is deleted. */
	if (cursor->op && last_event(p, EVENT_START, op->node, LANE_NONE, op->return_seq) > cursor->op->call_seq)
		*cursor = (struct config_cursor){ NULL, 0 };
	size_t state = find_config(o, op, values, cursor->state);
	if (state == o->configs_n)
		state = find_config(o, op, values, 0);
	if (state == o->configs_n)
		FAIL_OPS(p, OPS(op), .rule = "a cache shows a state that etcd has had", .kind = FINDING_SAFETY,
			.expected = "the keys of /config/, without that prefix, as they were at one revision",
			.seen = play_text(p, "%s. %s", say_answer(p, op), say_difference(p, op, values)),
			.hint = difference_hint(p, op, values),
			.lesson_rule = RULE_CONSISTENT_CACHE, .subject = SUBJECT("request", "config", op->call_seq),
			.claims = { CLAIM_WRONG(op->return_seq, "has a state etcd never had") });
	if (cursor->op && cursor->op->return_seq > op->call_seq)
		return;
	if (cursor->op && state < cursor->state)
		FAIL_OPS(p, OPS(cursor->op, op), .rule = "a cache never goes back in time", .kind = FINDING_SAFETY,
			.expected = "the same state as before, or a later one",
			.seen = play_text(p, "%s, but then %s", say_answer(p, cursor->op), say_answer(p, op)),
			.hint = "is more than one watch or range open at a time, or is the cache cleared before its new contents "
				"arrive? Does the node take an error for an empty range?",
			.lesson_rule = RULE_MONOTONIC_READS, .subject = SUBJECT("request", "config", op->call_seq),
			.claims = { CLAIM(cursor->op->return_seq, "had a later state"),
				CLAIM_WRONG(op->return_seq, "went back") });
	*cursor = (struct config_cursor){ op, state };
}

/* --- observing --- */

static const json_t *kvs_of(const json_t *txn, size_t i)
{
	return json_get(json_get(json_array_get(json_get(txn, "responses"), i), "response_range"), "kvs");
}

static void sampled(struct play *p, const json_t *response, void *arg)
{
	struct observer *o = arg;
	o->sampling = false;
	if (etcd_is_error(response))
		return;
	const json_t *first = json_array_get(kvs_of(response, 0), 0), *result = json_array_get(kvs_of(response, 1), 0);
	ARENA_APPEND(play_arena(p), o->samples, o->samples_n, o->samples_cap, (struct sample){
		.sent = o->sample_sent, .returned = trace_count(play_trace(p)), .t_ns = play_now(p),
		.revision = etcd_number(p, json_get(response, "header"), "revision"),
		.token = etcd_number(p, first, "create_revision"), .leader = etcd_text(p, first, "value"),
		.result = etcd_text(p, result, "value"), .result_revision = etcd_number(p, result, "mod_revision"),
	});
}

static void take_sample(struct play *p, struct observer *o)
{
	o->sampling = true;
	o->sample_sent = trace_count(play_trace(p));
	etcd_send(p, "kv/txn", play_text(p, "{\"success\":[{\"request_range\":{%s,\"sort_order\":\"ASCEND\","
		"\"sort_target\":\"CREATE\"}},{\"request_range\":{\"key\":%s}}]}", etcd_prefix(p, "/election/"),
		etcd_quote(p, "/result")), sampled, o);
}

static void poll_all(struct play *p, void *arg)
{
	static const char *const questions[QUESTIONS] = { "{\"type\":\"config\"}", "{\"type\":\"leader\"}" };
	struct observer *o = arg;
	for (int node = 0; node < play_nodes(p) && node < NODES_MAX / QUESTIONS; node++)
		for (int q = 0; q < QUESTIONS; q++) {
			struct op **last = &o->poll[node][q];
			if ((o->what >> q & 1) && play_is_up(p, node) && !(*last && (*last)->status == OP_PENDING))
				*last = play_poll(p, QUESTIONS * node + q, node, slice_of(questions[q]), POLL_TIMEOUT_MS);
		}
	if ((o->what & OBSERVE_ELECTION) && !o->sampling)
		take_sample(p, o);
	play_at(p, o->period_ms, poll_all, o);
}

void observe(struct play *p, unsigned what, int64_t period_ms)
{
	struct observer *o = observer_of(p);
	bool started = o->period_ms != 0;
	o->what = what;
	o->period_ms = period_ms;
	if (!started)
		poll_all(p, o);
}

/* --- checking the election --- */

int64_t leader_token(struct play *p, const struct op *op)
{
	return json_get_int(play_answer(p, op), "token", 0);
}

const char *publish_body(struct play *p, int node)
{
	int64_t number = ++observer_of(p)->published;
	return play_text(p, "{\"type\":\"publish\",\"value\":\"%s:%lld%s\"}", play_node_name(p, node),
		(long long)number, number % 2 ? "" : " \\\"é\\\" ???~~~ ");
}

static const char *say_sample(struct play *p, const struct sample *s)
{
	if (!s->token)
		return play_text(p, "at %s /election/ was empty", say_time(p, s->t_ns));
	return play_text(p, "at %s the oldest key in /election/ had create_revision %lld and the value \"%s\"",
		say_time(p, s->t_ns), (long long)s->token, play_quote(p, slice_of(s->leader)));
}

/* The last reply about a lease that the node had received when it answered; or 0. */
static uint64_t last_renewal(struct play *p, const struct op *op)
{
	uint64_t seq = op->return_seq;
	while ((seq = last_event(p, EVENT_RECV, etcd_lane(p), op->node, seq))) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (event_is(p, e, "lease/keepalive_ok") || event_is(p, e, "lease/grant_ok"))
			break;
	}
	return seq;
}

static void check_claim(struct play *p, const struct op *op, int64_t token, const struct sample *s)
{
	bool ended = s->returned < op->call_seq && s->revision >= token && (!s->token || s->token > token);
	bool early = s->sent >= op->return_seq && (s->revision < token || (s->token && s->token < token));
	if (!ended && !early && (s->token != token || strcmp(s->leader, play_node_name(p, op->node)) == 0))
		return;
	FAIL_OPS(p, OPS(op), .rule = "a node leads only while its key is the oldest", .kind = FINDING_SAFETY,
		.expected = "a token only while it is the create_revision of the oldest key in /election/, "
			"which names the node",
		.seen = play_text(p, "%s claimed to lead with token %lld at %s, but %s", play_node_name(p, op->node),
			(long long)token, say_time(p, op->return_ns), say_sample(p, s)),
		.hint = ended ? "the key is gone. Does the node stop leading when its lease ends by its own clock, counted "
			"from when it sent the keep-alive or the grant? Is the key attached to its current lease?" :
			"does a transaction create the key only if it is missing? Is the token its create_revision, and the value "
			"the node's name?",
		.lesson_rule = RULE_ONE_LEADER, .subject = SUBJECT("token", play_text(p, "%lld", (long long)token), 0),
		.claims = { CLAIM(ended ? last_renewal(p, op) : 0, "last heard of its lease"),
			CLAIM_WRONG(op->return_seq, "claimed to lead with it") });
}

/* The samples on both sides of the reply decide, because a key never returns with the same create_revision. */
static void check_leader(struct play *p, const struct op *op, size_t *cursor)
{
	const struct observer *o = observer_of(p);
	int64_t token = leader_token(p, op);
	while (*cursor + 1 < o->samples_n && o->samples[*cursor + 1].returned < op->call_seq)
		++*cursor;
	for (size_t i = *cursor; token != 0 && i < o->samples_n; i++) {
		check_claim(p, op, token, &o->samples[i]);
		if (o->samples[i].sent >= op->return_seq)
			break;
	}
}

static uint64_t request_with(struct play *, int node, const char *value, uint64_t before);

static void check_result(struct play *p, const struct sample *before, const struct sample *after)
{
	struct slice writer = { after->result, strcspn(after->result, ":") };
	int node = lane_find(play_lanes(p), writer);
	if (before->token && before->token == after->token && after->result_revision > before->revision &&
		lane_is_node(play_lanes(p), node) && !slice_is(writer, after->leader))
		FAIL(p, .rule = "only the leader writes the result", .kind = FINDING_SAFETY,
			.expected = "etcd refuses a write from a node that does not lead when the write arrives",
			.seen = play_text(p, "the value published at %s was written at revision %lld, but %s",
				play_node_name(p, node),
				(long long)after->result_revision, say_sample(p, after)),
			.hint = "a write can be delayed past the end of a lease. Is it in a transaction that compares the election "
				"key's create_revision with the token?",
			.nodes = lane_bit(node), .t_ns = after->t_ns,
			.evidence = { last_event(p, EVENT_RECV, node, etcd_lane(p), after->returned + 1) },
			.lesson_rule = RULE_FENCING, .subject = SUBJECT("key", "/result", 0),
			.claims = { { .seq = request_with(p, node, after->result, after->returned + 1), .node = node, .says =
				"wrote it as a non-leader", .is_wrong = true } });
}

/* The node's last request to etcd with this value in it, before a place in the trace; 0: there is none. */
static uint64_t request_with(struct play *p, int node, const char *value, uint64_t before)
{
	const char *encoded = etcd_quote(p, value);
	while ((before = last_event(p, EVENT_SEND, node, etcd_lane(p), before)))
		if (text_holds_value(trace_at(play_trace(p), before)->text, slice_of(encoded)))
			break;
	return before;
}

/* A node sends a write while its key is the oldest, and the write succeeds only if that key still exists. So every
 * sample between the two shows the same token, and the writer's name. */
static void check_fence(struct play *p, const struct sample *samples, const struct sample *after)
{
	struct slice writer = { after->result, strcspn(after->result, ":") };
	int node = lane_find(play_lanes(p), writer);
	uint64_t sent = lane_is_node(play_lanes(p), node) ? request_with(p, node, after->result, after->returned + 1) : 0;
	const struct sample *first = NULL;
	for (const struct sample *s = samples; sent && s < after && s->revision < after->result_revision; s++) {
		if (s->sent < sent)
			continue;
		first = first ? first : s;
		if (s->token != first->token || !slice_is(writer, s->leader))
			FAIL(p, .rule = "a write is fenced by its token", .kind = FINDING_SAFETY,
				.expected = "etcd refuses a write if the election key under which it was sent is gone",
				.seen = play_text(p, "%s, and %s. The value was still written, at revision %lld", say_event(p, sent),
					say_sample(p, s), (long long)after->result_revision),
				.hint = "a node can lose its key and win a new one while its write is in flight. Does the transaction "
					"compare the key's create_revision with the token? The node's name is the same in both keys, and "
					"the lease can be too",
				.nodes = lane_bit(node), .t_ns = after->t_ns, .evidence = { sent },
				.lesson_rule = RULE_FENCING, .subject = SUBJECT("key", "/result", 0),
				.claims = { CLAIM_WRONG(sent, "sent an unfenced write") });
	}
}

void need_local_answer(struct play *p, const struct op *op)
{
	if (op->status == OP_OK || (!op_is(op, "config") && !op_is(op, "leader")))
		return;
	if (op->code == ERROR_NOT_SUPPORTED)
		play_need_answer(p, op);
	FAIL_OPS(p, OPS(op), .rule = play_text(p, "%s is answered from local state", op->f), .kind = FINDING_LIVENESS,
		.expected = play_text(p, "%s_ok from a running node, even if it cannot reach etcd", op->f),
		.seen = say_answer(p, op), .hint = "does the node wait for etcd before it answers? It has its cache, which may "
			"be empty, and its own deadline for the lease",
		.lesson_rule = op_is(op, "config") ? RULE_CONSISTENT_CACHE : RULE_ONE_LEADER);
}

static void need_only_etcd(struct play *p, struct observer *o)
{
	while (o->checked < trace_count(play_trace(p))) {
		const struct event *e = trace_at(play_trace(p), ++o->checked);
		if (e->kind == EVENT_SEND && e->src != e->dst && lane_is_node(play_lanes(p), e->src) &&
			lane_is_node(play_lanes(p), e->dst))
			FAIL(p, .rule = "nodes talk only to etcd", .kind = FINDING_OTHER, .expected = "no messages between nodes",
				.seen = say_event(p, e->seq),
				.hint = "which key in etcd could carry this information?", .nodes = lane_bit(e->src), .t_ns = e->t_ns,
				.evidence = { e->seq },
				.lesson_rule = RULE_ONLY_ETCD, .subject = SUBJECT("node", play_node_name(p, e->src), 0),
				.claims = { CLAIM_WRONG(e->seq, play_text(p, "sent to %s", play_node_name(p, e->dst))) });
	}
}

void need_publish_safety(struct play *p)
{
	need_publish_history(p, observer_of(p)->history);
}

void need_fenced_writes(struct play *p)
{
	const struct observer *o = observer_of(p);
	for (size_t i = 1; i < o->samples_n; i++) {
		check_result(p, &o->samples[i - 1], &o->samples[i]);
		if (o->samples[i].result_revision != o->samples[i - 1].result_revision)
			check_fence(p, o->samples, &o->samples[i]);
	}
	need_publish_safety(p);
}

void need_etcd_safety(struct play *p)
{
	struct observer *o = observer_of(p);
	struct config_cursor configs[NODES_MAX] = { { NULL, 0 } };
	size_t sample = 0;
	FOR_OPS(op, p, NULL) {
		if (op->status != OP_OK)
			continue;
		need_keys(p, op);
		if (op_is(op, "config"))
			check_config(p, op, &configs[op->node]);
		else if (op_is(op, "leader"))
			check_leader(p, op, &sample);
	}
	need_fenced_writes(p);
	FOR_OPS(op, p, NULL)
		if (op->answer.n)
			need_local_answer(p, op);
	need_only_etcd(p, o);
}

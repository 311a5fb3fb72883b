/* reconcile.c - a Kubernetes-style control plane: n1 is the API server, and n2 is a deployment controller.
 *
 * Clients play the user and the kubelet. The controller uses the same API, so n1's replies show every write. */
#include <stdlib.h>

#include "kit.h"
#include "reconcile_cluster.h"
#include "swarm.h"

#define LIST "{\"type\":\"list\"}"
enum { HOLD_MS = 400 }; /* well below the shortest timeout that the lesson allows */

/* --- requests --- */

static const char *create_body(struct play *p, const char *name, const char *kind, const char *spec)
{
	return play_text(p, "{\"type\":\"create\",\"name\":\"%s\",\"kind\":\"%s\",\"spec\":%s}", name, kind, spec);
}

static const char *update_body(struct play *p, const char *name, int64_t version, const char *spec)
{
	return play_text(p, "{\"type\":\"update\",\"name\":\"%s\",\"version\":%lld,\"spec\":%s}", name,
		(long long)version, spec);
}

/* A pod's name is the learner's, and may need escapes. */
static const char *delete_pod_body(struct play *p, const struct api_object *pod)
{
	char *name = json_dumps(json_get(pod->json, "name"), JSON_ENCODE_ANY);
	const char *body = play_text(p, "{\"type\":\"delete\",\"name\":%s}", name);
	free(name);
	return body;
}

static const char *delete_body(struct play *p, const char *name)
{
	return play_text(p, "{\"type\":\"delete\",\"name\":\"%s\"}", name);
}

static const char *watch_body(struct play *p, int64_t since)
{
	return play_text(p, "{\"type\":\"watch\",\"since\":%lld}", (long long)since);
}

/* Creates the object, or updates its latest version. */
static const char *apply_body(struct play *p, const char *name, const char *kind, const char *spec)
{
	const struct api_object *old = cluster_find(cluster_now(p), name);
	return old ? update_body(p, name, old->version, spec) : create_body(p, name, kind, spec);
}

static const char *deployment_spec(struct play *p, int replicas, const char *image, int surge, int unavailable)
{
	return play_text(p, "{\"replicas\":%d,\"image\":\"%s\",\"max_surge\":%d,\"max_unavailable\":%d}", replicas,
		image, surge, unavailable);
}

static const char *config_spec(struct play *p)
{
	return play_text(p, "{\"value\":%d}", (int)rng_below(play_rng(p), 1000));
}

/* --- the API server. The controller ignores objects of the kind config --- */

static void set_config(struct play *p, const char *name)
{
	need_api_reply(p, apply_body(p, name, "config", config_spec(p)));
}

static void play_objects(struct play *p)
{
	static const char *const names[] = { "a", "b", "c" };
	need_api_reply(p, LIST);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		set_config(p, names[i]);
	for (int i = 0; i < 12; i++) {
		const char *name = names[rng_below(play_rng(p), ARRAY_LEN(names))];
		for (int repeat = 0; repeat < 2; repeat++)
			need_api_reply(p, i % 2 ? delete_body(p, name) : create_body(p, name, "config", config_spec(p)));
		need_api_reply(p, LIST);
	}
}

static void play_conflict(struct play *p)
{
	set_config(p, "a");
	set_config(p, "b");
	need_api_reply(p, update_body(p, "a", 1, config_spec(p)));
	for (int version = 1; version <= 4; version++) /* only 3 is current, and then 4 */
		need_api_reply(p, update_body(p, "a", version, config_spec(p)));
	need_api_reply(p, update_body(p, "b", 5, config_spec(p)));
	need_api_reply(p, delete_body(p, "b"));
	need_api_reply(p, update_body(p, "b", 2, config_spec(p)));
	set_config(p, "b");
	need_api_reply(p, update_body(p, "b", 2, config_spec(p)));
	need_api_reply(p, LIST);
}

static void play_watch(struct play *p)
{
	need_api_reply(p, watch_body(p, 0));
	set_config(p, "a");
	set_config(p, "b");
	set_config(p, "a");
	need_api_reply(p, delete_body(p, "b"));
	for (int since = 4; since >= 0; since--)
		need_api_reply(p, watch_body(p, since));
	for (int i = 0; i < HISTORY; i++)
		set_config(p, i % 2 ? "a" : "b");
	for (int since = 5; since >= 0; since--)
		need_api_reply(p, watch_body(p, since));
}

static void next_config(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	(void)op, (void)arg;
	buf_str(body, rng_below(rng, 2) ? LIST : create_body(p, play_text(p, "c%d", (int)rng_below(rng, 3)), "config", "{}"));
}

static int64_t listed_version(struct play *p)
{
	return json_get_int(play_need_answer(p, play_ask(p, API_SERVER, LIST)), "version", 0);
}

static void judge_garbage(struct play *p)
{
	if (!day_is_whole(p))
		return;
	int64_t before = listed_version(p);
	need_odd_refused(p);
	int64_t after = listed_version(p);
	if (after != before)
		FAIL(p, .rule = "a malformed request changes nothing", .nodes = lane_bit(API_SERVER),
			.expected = play_text(p, "still version %lld", (long long)before),
			.seen = play_text(p, "version %lld", (long long)after), .hint = "does the handler return after error 12?");
}

/* --- the controller --- */

static void ask(struct play *p, const char *body)
{
	play_need_answer(p, play_ask(p, API_SERVER, "%s", body));
}

static void deploy(struct play *p, const char *name, int replicas, const char *image, int surge, int unavailable)
{
	ask(p, apply_body(p, name, "deployment", deployment_spec(p, replicas, image, surge, unavailable)));
}

static void scale(struct play *p, const char *name, int replicas)
{
	deploy(p, name, replicas, "v1", 1, 0);
}

static void delete_pod(struct play *p, const char *owner)
{
	const struct api_object *pod = cluster_pod_of(cluster_now(p), owner);
	if (pod)
		play_ask(p, API_SERVER, "%s", delete_pod_body(p, pod));
}

static void begin_with(struct play *p, int replicas)
{
	kubelet_start(p);
	scale(p, "web", replicas);
	need_reconciled(p, "does n2 learn of the deployment from a list or watch? Does it create pods with this "
		"owner and image?");
}

/* Holds messages of this type, and then delivers them together. */
static void hold(struct play *p, int from, int to, const char *type)
{
	struct fault late = { .kind = FAULT_LATE, .from = lane_bit(from), .to = lane_bit(to), .mean_ns = HOLD_MS * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
}

static void need_few_lists(struct play *p)
{
	const struct trace *t = play_trace(p);
	uint64_t seq = trace_count(t);
	int lists = 0;
	play_for(p, 1000);
	while (seq++ < trace_count(t)) {
		const struct event *e = trace_at(t, seq);
		lists += e->kind == EVENT_SEND && e->src == CONTROLLER && slice_is(trace_type_name(t, e->type), "list");
	}
	need_at_most(p, "lists in an idle second", lists, 1, "", "does the controller keep its cache up to date with watch?");
}

static void play_scale(struct play *p)
{
	begin_with(p, 2);
	scale(p, "web", 4);
	scale(p, "db", 2);
	need_reconciled(p, "does the controller count the pods of each owner separately?");
	delete_pod(p, "db");
	scale(p, "web", 1);
	need_reconciled(p, "a pod of db was deleted, and web was scaled down. Does the controller handle both?");
	ask(p, delete_body(p, "db"));
	need_reconciled(p, "does the controller look for pods whose deployment was deleted?");
	need_few_lists(p);
}

static void play_restart(struct play *p)
{
	play_for(p, 100); /* so that the first deployments arrive as events */
	scale(p, "db", 1);
	scale(p, "queue", 1);
	begin_with(p, 2);
	play_kill(p, CONTROLLER);
	delete_pod(p, "web");
	scale(p, "db", 3);
	ask(p, delete_body(p, "queue"));
	play_start(p, CONTROLLER);
	need_reconciled(p, "these changes happened while n2 was down. Is the controller edge-triggered: does it act only on "
		"events, instead of comparing the whole state?");
}

static void play_relist(struct play *p)
{
	begin_with(p, 3);
	play_cut_off(p, lane_bit(CONTROLLER));
	play_for(p, 200);
	delete_pod(p, "web");
	for (int i = 0; i <= HISTORY; i++)
		ask(p, apply_body(p, "noise", "config", config_spec(p)));
	play_heal(p);
	need_reconciled(p, "a pod was deleted during the partition, and that event is gone. Does n2 repeat a watch that timed "
		"out, list again after error 22, and replace its whole cache?");
}

static void play_stale(struct play *p)
{
	static const char *const hint = "does the controller continue when its cache has caught up with its writes?";
	cluster_now(p)->checks_bounds = true;
	begin_with(p, 1);
	hold(p, CONTROLLER, API_SERVER, "create");
	scale(p, "web", 3);
	play_for(p, HOLD_MS / 2);
	ask(p, apply_body(p, "noise", "config", config_spec(p)));
	need_reconciled(p, hint);

	/* The creates succeed while the reply to a watch from before them is held. */
	hold(p, CONTROLLER, API_SERVER, "create");
	scale(p, "web", 5);
	play_for(p, HOLD_MS / 2);
	hold(p, API_SERVER, CONTROLLER, "watch_ok");
	need_reconciled(p, hint);

	hold(p, CONTROLLER, API_SERVER, "delete");
	scale(p, "web", 2);
	need_reconciled(p, hint);
}

static void play_lost(struct play *p)
{
	begin_with(p, 1);
	hold(p, CONTROLLER, API_SERVER, "create");
	scale(p, "web", 3);
	play_for(p, HOLD_MS - 50);
	play_cut_one_way(p, lane_bit(CONTROLLER), lane_bit(API_SERVER));
	play_for(p, 100);
	play_heal(p);
	need_reconciled(p, "the creates were lost. Does the controller stop waiting for a write that has timed out?");
}

static void play_rollout(struct play *p)
{
	cluster_now(p)->checks_bounds = true;
	begin_with(p, 3);
	deploy(p, "web", 3, "v2", 1, 0);
	need_reconciled(p, "with max_unavailable 0, does the controller begin by creating a pod of the new image?");
	deploy(p, "web", 3, "v3", 0, 2);
	need_reconciled(p, "with max_surge 0, does the controller begin by deleting an old pod?");
}

static void play_stuck(struct play *p)
{
	cluster_now(p)->checks_bounds = true;
	begin_with(p, 4);
	deploy(p, "web", 4, BROKEN_IMAGE, 1, 1);
	play_for(p, 1000);
	deploy(p, "web", 4, "v2", 1, 1);
	need_reconciled(p, "the pods of the image broken never become ready. Does the controller delete old pods that are not "
		"ready, even when it can spare no ready one?");
}

/* --- random changes --- */

static void next_change(struct play *p, struct op *op, struct rng *rng, struct buf *body, void *arg)
{
	enum { APPLY, DELETE_POD, DELETE_DEPLOYMENT, NOISE, READ, CHANGES };
	static const unsigned weights[CHANGES] = { 4, 3, 1, 6, 2 };
	int change = swarm_operation(p, rng, weights, CHANGES), replicas = (int)rng_below(rng, 4);
	const char *name = rng_below(rng, 2) ? "web" : "db", *image = rng_below(rng, 2) ? "v1" : "v2";
	int surge = (int)rng_below(rng, 2);
	const struct cluster *c = cluster_now(p);
	const struct api_object *pod = cluster_pod_of(c, name);
	(void)op, (void)arg;
	if (change == DELETE_POD && pod)
		buf_str(body, delete_pod_body(p, pod));
	else if (change == DELETE_DEPLOYMENT)
		buf_str(body, delete_body(p, name));
	else if (change == NOISE)
		buf_str(body, apply_body(p, "noise", "config", "{}"));
	else if (change == READ)
		buf_str(body, surge ? LIST : watch_body(p, c->version));
	else
		buf_str(body, apply_body(p, name, "deployment", deployment_spec(p, replicas, image, surge, 1 - surge)));
}

/* The workload may have left nothing to do, so one more deployment follows. */
static void judge_storm(struct play *p)
{
	if (!day_is_whole(p))
		return;
	scale(p, "last", 1);
	need_reconciled(p, "compare n2's cache with n1's objects. Does the watch continue after a timeout? Does the "
		"controller still wait for a write that failed?");
}

/* --- tables --- */

static const struct call calls[] = {
	{ "create {name:text kind:text spec:any}", "create_ok {object:any}", "adds an object", "21: the name is taken" },
	{ "update {name:text version:int spec:any}", "update_ok {object:any}", "replaces the spec, if the version is current",
		"20: no such object; 22: conflict" },
	{ "delete {name:text}", "delete_ok {object:any}", "removes an object", "20: no such object" },
	{ "list {}", "list_ok {objects:[any] version:int}", "returns all objects and the latest version", NULL },
	{ "watch {since:int}", "watch_ok {events:[any]}", "returns the events after a version", "22: the events are gone" },
	{ 0 },
};

static const struct part
	api = { .id = "api", .title = "the API server", .next = next_config, .settle_ms = 1, .judge = judge_garbage },
	level = { .id = "level", .title = "a level-triggered controller" },
	stale = { .id = "stale", .title = "a stale cache" },
	rollout = { .id = "rollout", .title = "rolling updates", .begin = kubelet_start, .next = next_change, .settle_ms = 1,
		.judge = judge_storm };

#define IN(group) .part = &(group), .nodes = 2

static const struct test tests[] = {
	{ .id = "api-objects", .title = "objects are created, listed and deleted", .points = 8, IN(api),
		.play = play_objects },
	{ .id = "api-conflict", .title = "an update from a stale read is refused", .points = 7, IN(api),
		.play = play_conflict },
	{ .id = "api-watch", .title = "a watch skips no event", .points = 8, IN(api), .play = play_watch },
	{ .id = "api-garbage", .title = "malformed requests are harmless", .points = 4, IN(api),
		.day = { .garbage = true, .answered = 100 } },
	{ .id = "level-scale", .title = "the pods follow their deployments", .points = 12, IN(level), .play = play_scale },
	{ .id = "level-restart", .title = "changes happen while the controller is down", .points = 9, IN(level),
		.play = play_restart },
	{ .id = "level-relist", .title = "the controller misses events", .points = 9, IN(level), .needs = MAY_MISS,
		.play = play_relist },
	{ .id = "stale-cache", .title = "the controller's cache lags behind", .points = 12, IN(stale),
		.needs = MAY_MISS, .play = play_stale },
	{ .id = "stale-lost", .title = "creates are lost", .points = 6, IN(stale), .needs = MAY_MISS, .play = play_lost },
	{ .id = "rollout-bounds", .title = "a new image replaces the old one gradually", .points = 10, IN(rollout),
		.play = play_rollout },
	{ .id = "rollout-stuck", .title = "a broken image never becomes ready", .points = 7, IN(rollout), .play = play_stuck },
	{ STORMS, .points = 8, IN(rollout),
		.day = { .clients = 2, .rate = 30, .ms = 1500, .count = 100, .weather = "squall for 1500ms" },
		.swarm = { .longest_ms = 3000, .no_backoff = true } },
	{ 0 },
};

const struct lab lab_reconcile = {
	.id = "reconcile", .title = "Kubernetes-style controllers", .stage = 7, .kind = LAB_LINES,
	.tests = tests, .calls = calls, .docker = true,
};

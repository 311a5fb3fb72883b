/* reconcile.c - a Kubernetes-style control plane: n1 is the API server, and n2 is a deployment controller.
 *
 * Clients play the user and the kubelet. The controller uses the same API, so n1's replies show every write. */
#include <stdlib.h>

#include "field.h"
#include "kit.h"
#include "live_check.h"
#include "live_setup.h"
#include "parts/edge_values.h"
#include "parts/elective_pictures.h"
#include "phase.h"
#include "query.h"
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

/* Any JSON value is a spec. There are few, so an update often repeats the stored one. */
static const char *any_spec(struct play *p)
{
	static const char *const specs[] = { "{}", "{\"value\":1}", "{\"other\":[1,{\"a\":null}]}", "[]",
		"\"a \\\"b\\\"\"", "0", "false", "{\"name\":\"x\",\"kind\":\"pod\",\"version\":1}" };
	return specs[rng_below(play_rng(p), ARRAY_LEN(specs))];
}

/* Each test adds a kind of request to those before it. */
enum api_request { API_CREATE, API_DELETE, API_LIST, API_UPDATE, API_WATCH };

static const char *random_api_request(struct play *p, enum api_request last)
{
	static const char *const names[] = { "a", "A", "ab", "a/b c" }, *const kinds[] = { "config", "secret" };
	struct rng *rng = play_rng(p);
	const struct cluster *c = cluster_now(p);
	const char *name = names[rng_below(rng, ARRAY_LEN(names))];
	const char *spec = any_spec(p);
	const struct api_object *old = cluster_find(c, name);
	int64_t since = c->version + 2 - (int64_t)rng_below(rng, HISTORY + 6);
	switch (rng_below(rng, last + 1)) {
	case API_CREATE: return create_body(p, name, kinds[rng_below(rng, 2)], spec);
	case API_DELETE: return rng_below(rng, 2) ? delete_body(p, name) : LIST;
	case API_LIST: return last < API_UPDATE ? LIST : apply_body(p, name, "config", spec);
	case API_UPDATE: return update_body(p, name, rng_below(rng, 2) ?
		(old ? old->version : 0) + rng_between(rng, -1, 1) : rng_below(rng, 2) ? c->version : 0, spec);
	default: return watch_body(p, since < 0 ? 0 : since);
	}
}

static void exercise_api(struct play *p)
{
	enum api_request last = (enum api_request)play_phase_number(p);
	for (int i = 0; i < 300; i++)
		need_api_reply(p, random_api_request(p, last));
	need_api_reply(p, LIST);
}

/* Two long names differ only at their ends, and a third needs escapes. The spec is long too. */
static void store_large_objects(struct play *p)
{
	const char *names[] = { play_text(p, "%0200d", 1), play_text(p, "%0200d", 2), "a\\\"b\\\\c" };
	const char *spec = play_text(p, "{\"text\":\"%04200d\",\"number\":%lld}", 7, (long long)LARGEST_EXACT_INT);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		need_api_reply(p, create_body(p, names[i], "config", i ? "{}" : spec));
	need_api_reply(p, LIST);
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		need_api_reply(p, delete_body(p, names[i]));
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
	for (int i = 0; i < 2 * HISTORY + 1; i++)
		set_config(p, play_text(p, "config-%d", i));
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
	need_api_reply(p, update_body(p, "b", TWO_TO_THE_32 + cluster_now(p)->version, config_spec(p)));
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
}

static void watch_old_events(struct play *p)
{
	for (int i = 0; i < HISTORY; i++)
		set_config(p, i % 2 ? "a" : "b");
	for (int since = 5; since >= 0; since--)
		need_api_reply(p, watch_body(p, since));
}

static void next_config(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	buf_str(body, rng_below(rng, 2) ? LIST : create_body(p, play_text(p, "c%d", (int)rng_below(rng, 3)),
		"config", "{}"));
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
		FAIL(p, .rule = "a malformed request changes nothing", .kind = FINDING_SAFETY, .nodes = lane_bit(API_SERVER),
			.expected = play_text(p, "still version %lld", (long long)before),
			.seen = play_text(p, "%s lists version %lld after the rejected requests", play_node_name(p, API_SERVER),
				(long long)after),
			.hint = "does the handler return after error 12?", .lesson_rule = RULE_MALFORMED);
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
	struct fault late = { .kind = FAULT_LATE, .from = lane_bit(from), .to = lane_bit(to),
		.mean_ns = HOLD_MS * NS_PER_MS };
	snprintf(late.type, sizeof late.type, "%s", type);
	play_fault(p, late);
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
}

static void play_lookalikes(struct play *p)
{
	scale(p, "web-admin", 2); /* not web-2, which may be the name of a pod */
	scale(p, "db", 1);
	ask(p, create_body(p, "like-a-pod", "config", "{\"owner\":\"web\",\"image\":\"v1\",\"ready\":true}"));
	ask(p, create_body(p, "like-an-orphan", "config", "{\"owner\":\"none\",\"image\":\"v1\",\"ready\":true}"));
	need_reconciled(p, "does the controller find a deployment's pods by their kind and owner, and not by their names?");
	scale(p, "web", 0);
	ask(p, delete_body(p, "db"));
	ask(p, create_body(p, "db", "config", deployment_spec(p, 1, "v1", 1, 0)));
	need_stable(p, "web was scaled to 0, and db is now the name of a config. Does the controller check "
		"each object's kind?");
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
	need_reconciled(p, "these changes happened while n2 was down. Is the controller edge-triggered: does it act only "
		"on events, instead of comparing the whole state?");
}

/* Writes until every earlier event is gone. */
static void overflow_history(struct play *p)
{
	for (int i = 0; i <= HISTORY; i++)
		ask(p, apply_body(p, "noise", "config", config_spec(p)));
}

/* The controller may have backed off, so it gets twice the partition's length as extra time. */
static void relist_after_long_partition(struct play *p)
{
	enum { PARTITION_MS = 65000 };
	scale(p, "db", 1);
	need_reconciled(p, "does n2 return to watching after a list, from that list's version?");
	play_cut_off(p, lane_bit(CONTROLLER));
	int64_t ms = play_supports(p, EXACT_TIME, "the full length of a long outage") ? PARTITION_MS : 200;
	play_for(p, ms);
	ask(p, delete_body(p, "db"));
	scale(p, "web", 2);
	overflow_history(p);
	play_heal(p);
	cluster_now(p)->extra_ms = 2 * ms;
	need_reconciled(p, "db was deleted and web scaled down, during a second and longer partition. When did n2 last "
		"send a request? It must keep trying. Does a new list also replace the deployments in its cache?");
	cluster_now(p)->extra_ms = 0;
}

static void relist_nothing(struct play *p)
{
	play_cut_off(p, lane_bit(CONTROLLER));
	play_for(p, 200);
	ask(p, delete_body(p, "web"));
	for (int i = 0; i < 2; i++)
		delete_pod(p, "web");
	overflow_history(p);
	ask(p, delete_body(p, "noise"));
	play_heal(p);
	play_for(p, 3000);
	scale(p, "web", 2);
	need_reconciled(p, "all objects were deleted during a partition, and web was then created again. Does an empty "
		"list also replace the cache and its version?");
}

static void play_relist(struct play *p)
{
	begin_with(p, 3);
	play_cut_off(p, lane_bit(CONTROLLER));
	play_for(p, 200);
	delete_pod(p, "web");
	overflow_history(p);
	play_heal(p);
	need_stable(p, "a pod was deleted during the partition, and that event is gone. Does n2 repeat a watch that timed "
		"out, list again after error 22, and replace its whole cache?");
}

/* The controller must list again while its writes are held. The list's reply may arrive after theirs. */
static void relist_during_writes(struct play *p, const char *write, int replicas, bool holds_list)
{
	hold(p, CONTROLLER, API_SERVER, write);
	scale(p, "web", replicas);
	play_for(p, HOLD_MS / 3);
	if (holds_list)
		hold(p, API_SERVER, CONTROLLER, "list_ok");
	overflow_history(p);
	need_reconciled(p, "n2 had to list again while its writes were delayed. Does it stop waiting for a write whose "
		"event is gone, once a list shows it?");
}

/* The user deletes an orphan first, so the controller's delete fails. Its creates succeed, but its cache lags. */
static void fail_one_write(struct play *p)
{
	static const char hint[] = "the user deleted a pod of db while n2's deletes were delayed. Does the controller "
		"continue if its own delete gets error 20?";
	scale(p, "db", 1);
	need_reconciled(p, "does the controller count the pods of each owner separately?");
	hold(p, CONTROLLER, API_SERVER, "create");
	play_for(p, HOLD_MS / 8);
	hold(p, CONTROLLER, API_SERVER, "delete");
	scale(p, "web", 5);
	ask(p, delete_body(p, "db"));
	play_for(p, HOLD_MS / 2);
	hold(p, API_SERVER, CONTROLLER, "watch_ok");
	delete_pod(p, "db");
	need_reconciled(p, hint);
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

static void play_relist_during_writes(struct play *p)
{
	relist_during_writes(p, "create", 4, false);
	relist_during_writes(p, "create", 6, true);
	relist_during_writes(p, "delete", 3, true);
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
	need_reconciled(p, "n2 was briefly cut off. Does the controller stop waiting for a write that has timed out?");
}

static void play_rollout(struct play *p)
{
	cluster_now(p)->checks_bounds = true;
	begin_with(p, 3);
	deploy(p, "web", 3, "v2", 1, 0);
	need_reconciled(p, "with max_unavailable 0, does the controller begin by creating a pod of the new image?");
}

static void roll_without_surge(struct play *p)
{
	deploy(p, "web", 3, "v3", 0, 2);
	need_reconciled(p, "with max_surge 0, does the controller begin by deleting an old pod?");
	hold(p, CONTROLLER, API_SERVER, "delete");
	deploy(p, "web", 3, "v4", 0, 1);
	need_reconciled(p, "does the controller continue when its delayed deletes have been executed?");
}

static void roll_and_scale(struct play *p)
{
	deploy(p, "web", 5, "v5", 2, 2);
	need_reconciled(p, "the image and replicas have changed together. Does each pass start from the current spec?");
}

static void play_stuck(struct play *p)
{
	cluster_now(p)->checks_bounds = true;
	begin_with(p, 4);
	deploy(p, "web", 4, BROKEN_IMAGE, 1, 1);
	play_for(p, 1000);
	deploy(p, "web", 4, "v2", 1, 1);
	need_reconciled(p, "the pods of the image broken never become ready. Does the controller delete old pods that are "
		"not ready, even when it can spare no ready one?");
}

static void roll_back(struct play *p)
{
	deploy(p, "web", 4, BROKEN_IMAGE, 2, 0);
	cluster_now(p)->checks_bounds = await_stall(p);
	deploy(p, "web", 4, "v2", 2, 0);
	need_reconciled(p, "this is a rollback. Do the remaining pods of the earlier image count as current again?");
}

/* --- random changes --- */

static void next_change(struct play *p, struct op *, struct rng *rng, struct buf *body, void *)
{
	enum { APPLY, DELETE_POD, DELETE_DEPLOYMENT, NOISE, READ, CHANGES };
	static const unsigned weights[CHANGES] = { 4, 3, 1, 6, 2 };
	int change = swarm_operation(p, rng, weights, CHANGES), replicas = (int)rng_below(rng, 4);
	const char *name = rng_below(rng, 2) ? "web" : "web-admin", *image = rng_below(rng, 2) ? "v1" : "v2";
	int surge = (int)rng_below(rng, 2);
	int64_t since = cluster_now(p)->version - (int64_t)rng_below(rng, HISTORY + 2);
	const struct cluster *c = cluster_now(p);
	const struct api_object *pod = cluster_pod_of(c, name);
	if (change == DELETE_POD && pod)
		buf_str(body, delete_pod_body(p, pod));
	else if (change == DELETE_DEPLOYMENT)
		buf_str(body, delete_body(p, name));
	else if (change == NOISE)
		buf_str(body, apply_body(p, "noise", "config", "{}"));
	else if (change == READ)
		buf_str(body, surge ? LIST : watch_body(p, since < 0 ? 0 : since));
	else
		buf_str(body, apply_body(p, name, "deployment", deployment_spec(p, replicas, image, surge, 1 - surge)));
}

static const char AFTER_FAULTS[] = "compare n2's cache with n1's objects. Does the watch continue after a timeout? "
	"Does the controller still wait for a write that failed?";

/* The workload may have left nothing to do, so one more deployment follows. */
static void judge_storm(struct play *p)
{
	if (!day_is_whole(p))
		return;
	scale(p, "last", 1);
	need_reconciled(p, AFTER_FAULTS);
}

static void roll_after_faults(struct play *p)
{
	deploy(p, "web", 2, "v3", 1, 1);
	need_reconciled(p, AFTER_FAULTS);
}

/* The controller has replaced the pod by the time that its create takes effect. */
static void create_after_timeout(struct play *p)
{
	enum { DELAY_MS = 3000 };
	play_fault(p, (struct fault){ .kind = FAULT_HOLD, .from = lane_bit(CONTROLLER), .to = lane_bit(API_SERVER),
		.mean_ns = DELAY_MS * NS_PER_MS, .type = "create" });
	scale(p, "last", 2);
	play_for(p, DELAY_MS);
	play_heal(p);
	play_for(p, HOLD_MS);
	need_reconciled(p, "a create took effect about 3 s late. Does each pass count all pods in the cache, and delete "
		"the surplus?");
}

static void stay_idle(struct play *p) { need_stable(p, AFTER_FAULTS); }
static bool ends_with_rollout(struct play *p) { return swarm_option(p, "a rollout after the faults"); }
static bool ends_idle(struct play *p) { return !ends_with_rollout(p) && swarm_option(p, "a long quiet phase"); }

static bool ends_with_late_create(struct play *p)
{
	return !ends_with_rollout(p) && !ends_idle(p) && swarm_option(p, "a late create");
}

/* --- random rollouts, with delays that are shorter than any timeout --- */

/* The faults have ended, and their messages have arrived, when it returns. */
static void delay_messages(struct play *p)
{
	static const char *const types[] = { "create", "delete", "watch", "create_ok", "delete_ok", "watch_ok" };
	struct rng *rng = play_rng(p);
	lane_set both = lane_bit(CONTROLLER) | lane_bit(API_SERVER);
	bool is_random = rng_below(rng, 2);
	if (is_random)
		play_latency(p, rng_below(rng, 2) ? both : lane_bit((int)rng_below(rng, 2)), both, HOLD_MS / 2, HOLD_MS / 2 - 1,
			DIST_UNIFORM);
	for (int i = 0; i < 4; i++) {
		const char *type = types[rng_below(rng, ARRAY_LEN(types))];
		bool is_reply = strstr(type, "_ok") != NULL;
		if (!is_random)
			hold(p, is_reply ? API_SERVER : CONTROLLER, is_reply ? CONTROLLER : API_SERVER, type);
		int64_t ms = HOLD_MS + rng_between(rng, 1, 100), first_ms = rng_between(rng, 1, ms - 1);
		play_for(p, first_ms);
		if (i < 2 && swarm_option(p, "the history overflows") && swarm_option(p, "during a rollout"))
			overflow_history(p);
		play_for(p, ms - first_ms);
	}
	play_heal(p);
	play_for(p, HOLD_MS);
}

/* The controller's own writes overflow the history. It gets time for one write in each round trip. */
static void play_large_cluster(struct play *p)
{
	enum { PODS = 70, DEPLOYMENTS = 18, POD_MS = 1000 };
	static const char hint[] = "this run has many pods and deployments, and n2's own writes overflow the history. "
		"Is there room for all of them, and does n2 stop waiting for a write once a list shows it?";
	cluster_now(p)->checks_bounds = true;
	cluster_now(p)->extra_ms = PODS * POD_MS;
	kubelet_start(p);
	scale(p, "web", PODS);
	need_reconciled(p, hint);
	deploy(p, "web", PODS, "v2", PODS / 2, PODS / 4);
	need_reconciled(p, hint);
	ask(p, delete_body(p, "web"));
	for (int i = 0; i < DEPLOYMENTS; i++)
		scale(p, play_text(p, "app%d", i), 1);
	need_reconciled(p, hint);
}

/* A spec changes only while the controller is idle. Otherwise a write for the old spec could break the new bounds. */
static void play_rollouts(struct play *p)
{
	static const char *const images[] = { "v1", "v1", "v2", "v10", BROKEN_IMAGE };
	struct rng *rng = play_rng(p);
	struct cluster *c = cluster_now(p);
	c->checks_bounds = play_supports(p, EXACT_TIME, "the bounds of random rollouts");
	scale(p, "db", 1);
	int first_replicas = (int)rng_between(rng, 1, 4);
	bool is_stalled = false;
	begin_with(p, first_replicas);
	for (int round = 0; round < 2; round++) {
		const char *image = images[rng_below(rng, ARRAY_LEN(images) - (size_t)round)];
		int surge = (int)rng_between(rng, 0, 2);
		int unavailable = (int)rng_between(rng, !surge, 2);
		int replicas = (int)rng_between(rng, 0, 5);
		/* A rollback does not scale down. A controller with deterministic names would have to replace the pods that the
		 * stalled rollout has left, although they have the right image. */
		if (is_stalled && strcmp(image, "v1") == 0 && replicas < first_replicas)
			replicas = first_replicas;
		deploy(p, "web", replicas, image, surge, unavailable);
		if (swarm_option(p, "two rollouts at a time"))
			deploy(p, "db", 2 - round, round ? "v1" : "v10", round, 1 - round);
		delay_messages(p);
		is_stalled = strcmp(image, BROKEN_IMAGE) == 0;
		if (is_stalled)
			c->checks_bounds &= await_stall(p);
		else
			need_reconciled(p, "no message was lost. With this spec and these pods, what do the two limits allow next? "
				"Does the controller continue when its cache shows its writes?");
	}
}

static bool is_large(struct play *p)
{
	enum { LARGE_EVERY = 25 };
	return play_seed(p) % LARGE_EVERY == LARGE_EVERY - 1;
}

static bool is_small(struct play *p)
{
	return !is_large(p) || !play_time_is_exact(p);
}

/* --- tables --- */

static const struct call calls[] = {
	{ "create {name:text kind:text spec:any}", "create_ok {object:any}", "adds an object", "21: the name is taken",
		CALL_WRITES, .to = "n1", .example = "name=+" },
	{ "update {name:text version:int spec:any}", "update_ok {object:any}",
		"replaces the spec, if the version is current", "20: no such object; 22: conflict", CALL_WRITES, .to = "n1",
		.example = "name=$name version=$version" },
	{ "delete {name:text}", "delete_ok {object:any}", "removes an object", "20: no such object", CALL_WRITES,
		.to = "n1", .example = "name=$name" },
	{ "list {}", "list_ok {objects:[any] version:int}", "returns all objects and the latest version", NULL,
		CALL_READS, .to = "n1" },
	{ "watch {since:int}", "watch_ok {events:[any]}", "returns the events after a version", "22: the events are gone",
		CALL_READS, .to = "n1", .example = "since=$version" },
	{ 0 },
};

static const struct part
	api = { .id = "api", .title = "the API server", .next = next_config, .settle_ms = 1, .judge = judge_garbage },
	level = { .id = "level", .title = "a level-triggered controller" },
	stale = { .id = "stale", .title = "a stale cache" },
	rollout = { .id = "rollout", .title = "rolling updates", .begin = kubelet_start, .next = next_change,
		.settle_ms = 1,
		.judge = judge_storm };

#define IN(group) .part = &(group), .nodes = 2

static const struct test variants[] = {
	{ .id = "rollouts", .title = "rollouts without loss or crashes", IN(rollout), .limit_ms = 300000,
		.network = { .mean_ns = NS_PER_MS, .dist = DIST_CONSTANT },
		.swarm = { .without = SWARM_ALL & ~SWARM_DELAY, .longest_ms = HOLD_MS, .no_backoff = true }, .phases = PHASES(
		{ "large", "70 pods are replaced, and 18 deployments follow", .play = play_large_cluster,
			.when = is_large, .needs = EXACT_TIME },
		{ "delays", "two random rollouts, with delays of up to 400 ms", .play = play_rollouts, .when = is_small }) },
	{ 0 },
};

static const struct test tests[] = {
	{ .id = "api-objects", .title = "objects are created, listed and deleted", .points = 8, IN(api), .phases = PHASES(
		{ "objects", "creates and deletes are repeated, and 65 objects follow", .play = play_objects },
		{ "random", "300 random requests, with any JSON value as the spec", .play = exercise_api, .n = API_LIST },
		{ "large", "names and specs are long, or need escapes", .play = store_large_objects }) },
	{ .id = "api-conflict", .title = "an update from a stale read is refused", .points = 7, IN(api), .phases = PHASES(
		{ "versions", "updates name current, old and future versions", .play = play_conflict },
		{ "random", "300 random requests, including updates", .play = exercise_api, .n = API_UPDATE }) },
	{ .id = "api-watch", .title = "a watch skips no event", .points = 8, IN(api), .phases = PHASES(
		{ "recent", "watches start at each version", .play = play_watch },
		{ "gone", "watches start around the oldest event in the history", .play = watch_old_events },
		{ "random", "300 random requests, including watches", .play = exercise_api, .n = API_WATCH }) },
	{ .id = "api-garbage", .title = "malformed requests are harmless", .points = 4, IN(api),
		.day = { .garbage = true, .answered = 100 } },
	{ .id = "level-scale", .title = "the pods follow their deployments", .points = 12, IN(level), .phases = PHASES(
		{ "scale", "deployments are scaled and deleted", .play = play_scale },
		{ "lookalikes", "other objects have similar names and specs", .play = play_lookalikes }) },
	{ .id = "level-restart", .title = "changes happen while the controller is down", .points = 9, IN(level),
		.play = play_restart },
	{ .id = "level-relist", .title = "the controller misses events", .points = 9, IN(level), .needs = MAY_MISS,
		.limit_ms = 300000, .phases = PHASES(
		{ "partition", "a pod is deleted in a partition, and the event is gone", .play = play_relist },
		{ "outage", "deployments change in a partition of 65 s", .play = relist_after_long_partition },
		{ "empty", "all objects are deleted in a partition", .play = relist_nothing }) },
	{ .id = "stale-cache", .title = "the controller's cache lags behind", .points = 12, IN(stale),
		.needs = MAY_MISS, .phases = PHASES(
		{ "delays", "writes and watch replies are delayed", .play = play_stale },
		{ "relist", "the controller must list while its writes are delayed", .play = play_relist_during_writes },
		{ "failed-write", "one write fails while the others succeed", .play = fail_one_write }) },
	{ .id = "stale-lost", .title = "creates are lost", .points = 6, IN(stale), .needs = MAY_MISS, .play = play_lost },
	{ .id = "rollout-bounds", .title = "a new image replaces the old one gradually", .points = 10, IN(rollout),
		.phases = PHASES(
		{ "surge", "a rollout with max_unavailable 0", .play = play_rollout },
		{ "no-surge", "rollouts with max_surge 0, one with delayed deletes", .play = roll_without_surge },
		{ "scale", "the image and the replicas change together", .play = roll_and_scale }) },
	{ .id = "rollout-stuck", .title = "a broken image never becomes ready", .points = 7, IN(rollout), .phases = PHASES(
		{ "replace", "a new image follows a broken one", .play = play_stuck },
		{ "rollback", "the previous image follows a broken one", .play = roll_back }) },
	{ STORMS, .points = 8, IN(rollout),
		.day = { .clients = 2, .rate = 30, .ms = 1500, .count = 100, .weather = "squall for 1500ms" },
		.swarm = { .longest_ms = 3000, .no_backoff = true, .variants = variants }, .phases = PHASES(
		{ "faults", "random changes, under random faults", .play = day_play },
		{ "rollout", "a rollout follows the faults", .play = roll_after_faults, .slot = AFTER_JUDGE,
			.when = ends_with_rollout },
		{ "idle", "nothing changes after the faults", .play = stay_idle, .slot = AFTER_JUDGE, .when = ends_idle },
		{ "late-create", "a create takes effect after its timeout", .play = create_after_timeout,
			.slot = AFTER_JUDGE, .when = ends_with_late_create, .needs = EXACT_TIME }) },
	{ 0 },
};

/* The API server may refuse a request that no test sends, such as one with an unknown kind. */
static void ignore_invalid_request(struct play *, struct op *op)
{
	bool is_refused = op->status != OP_OK && op->code < ERROR_NO_KEY;
	if (is_refused || (op_is(op, "watch") && field_int_or(op->request, "since", 0) < 0))
		op->status = OP_SKIPPED;
}

static void watch_live(struct play *p, const struct event *)
{
	cluster_now(p);
}

const struct lab lab_reconcile = {
	.id = "reconcile", .title = "Kubernetes-style controllers", .stage = 7, .kind = LAB_LINES,
	.live_setup = LIVE_SETUP(
		.bench.why_declined = "a request only sets the desired state, and the controllers work after the reply",
		LIVE_WORKLOADS({ .next = next_change, .day.rate = 10 }),
		.shown = { .setup = 1 },
		LIVE_EXAMPLES({ "n1 list" })),
	.tests = tests, .calls = calls,
	.picture = &reconcile_picture,
	.live = LIVE_CHECKS({ "versions, unique names, no lost update, exact lists and watches, permitted writes",
		.ended = ignore_invalid_request, .watch = watch_live }),
	.rules = LESSON_RULES(RULE(7, "input validation"), RULE(9, "convergence"),
		RULE_IN("stale-lost", 15, "convergence"), RULE_IN("rollout-bounds", 17, "convergence"),
		RULE(11, "lists in an idle second"))
};

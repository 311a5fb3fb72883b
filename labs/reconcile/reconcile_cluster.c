#include "reconcile_cluster.h"

#include "array.h"
#include "costs.h"
#include "kit.h"
#include "phase.h"
#include "query.h"
#include "swarm.h"

enum {
	KUBELET_CLIENT = 20, /* above the clients of any workload */
	TICK_MS = 20,
	STARTUP_MS = 150,    /* longer than a controller's polling period, so that it sees pods that are not ready */
	QUIET_MS = 300, STABLE_MS = 2200,
	CONVERGE_MS = 10000,
	VERSION_GAP_MAX = 1000,
};

/* --- objects --- */

static bool is_pod_of(const struct api_object *o, const char *owner)
{
	return strcmp(o->kind, "pod") == 0 && strcmp(json_get_string(o->spec, "owner", ""), owner) == 0;
}

static bool is_ready(const struct api_object *pod)
{
	return json_is_true(json_get(pod->spec, "ready"));
}

static const char *image_of(const struct api_object *o)
{
	return json_get_string(o->spec, "image", "");
}

const struct api_object *cluster_find(const struct cluster *c, const char *name)
{
	for (size_t i = 0; i < c->n; i++)
		if (strcmp(c->objects[i].name, name) == 0)
			return &c->objects[i];
	return NULL;
}

const struct api_object *cluster_pod_of(const struct cluster *c, const char *owner)
{
	for (size_t i = 0; i < c->n; i++)
		if (is_pod_of(&c->objects[i], owner))
			return &c->objects[i];
	return NULL;
}

static const struct api_object *owner_of(const struct cluster *c, const struct api_object *pod)
{
	const struct api_object *owner = cluster_find(c, json_get_string(pod->spec, "owner", ""));
	return owner && strcmp(owner->kind, "deployment") == 0 ? owner : NULL;
}

struct pod_count cluster_count(const struct cluster *c, const char *owner, const char *image)
{
	struct pod_count count = { 0 };
	for (size_t i = 0; i < c->n; i++)
		if (is_pod_of(&c->objects[i], owner)) {
			count.all++;
			count.ready += is_ready(&c->objects[i]);
			count.with_image += strcmp(image_of(&c->objects[i]), image) == 0;
		}
	return count;
}

/* --- what the controller may write --- */

[[noreturn]] static void fail_write(struct play *p, const struct api_object *w, struct finding f)
{
	static const char *const verbs[] = { [ADDED] = "created", [MODIFIED] = "updated", [DELETED] = "deleted" };
	f.seen = play_text(p, "n2 %s %s at %s (version %lld)%s", verbs[w->change], play_quote(p, slice_of(w->name)),
		say_time(p, w->reply->t_ns), (long long)w->version, f.seen);
	const struct event *request = trace_request(play_trace(p), w->reply);
	const char *says = play_text(p, "%s it", verbs[w->change]);
	f.subject = (struct finding_subject)SUBJECT("object", play_quote(p, slice_of(w->name)), request ? request->seq : 0);
	f.claims[0] = (struct finding_claim){ .seq = request ? request->seq : 0, .node = CONTROLLER, .says = says,
		.is_wrong = true };
	f.claims[1] = (struct finding_claim)CLAIM(w->reply->seq, "executed that");
	f.nodes = lane_bit(CONTROLLER);
	f.t_ns = w->reply->t_ns;
	f.evidence[0] = w->reply->seq;
	(play_fail)(p, &f);
}
#define fail_write(p, ...) fail_write(CHECK_HERE(p), __VA_ARGS__)

static void check_pod_write(struct play *p, const struct api_object *w)
{
	if (strcmp(w->kind, "pod") != 0 || w->change == MODIFIED || (w->change == ADDED && is_ready(w)))
		fail_write(p, w, (struct finding){ .rule = "the controller only creates and deletes pods",
			.kind = FINDING_OTHER, .expected = "creates of pods with \"ready\":false, and deletes of pods",
			.seen = play_text(p, ": %s", play_quote(p, w->reply->text)),
			.hint = "only the kubelet makes a pod ready. To change a pod's image, replace the pod",
			.lesson_rule = RULE_PERMITTED_WRITES });
}

/* The latest earlier write of this kind to a pod of the same deployment, which the controller may have overlooked. */
static uint64_t previous_write(const struct cluster *c, const struct api_object *w, const char *owner)
{
	for (int64_t i = w->version - 1; i-- > 0;)
		if (c->writes[i].change == w->change && is_pod_of(&c->writes[i], owner))
			return c->writes[i].reply->seq;
	return 0;
}

/* The cluster already reflects the write. */
static void check_bounds(struct play *p, const struct cluster *c, const struct api_object *w)
{
	const struct api_object *d = owner_of(c, w);
	if (!d)
		return;
	struct pod_count pods = cluster_count(c, d->name, image_of(w));
	long long replicas = json_get_int(d->spec, "replicas", 0), most = replicas + json_get_int(d->spec, "max_surge", 0),
		least = replicas - json_get_int(d->spec, "max_unavailable", 0);
	bool is_scaling = pods.with_image == pods.all && strcmp(image_of(w), image_of(d)) == 0 && least == replicas;
	if (w->change == ADDED && pods.with_image > replicas)
		fail_write(p, w, (struct finding){ .kind = FINDING_SAFETY, .rule = "no pod is created twice",
			.expected = play_text(p, "at most %lld pods of %s with one image", replicas, d->name),
			.seen = play_text(p, ", which makes %lld", (long long)pods.with_image),
			.hint = "did the controller count pods in a stale cache, which did not show its own earlier writes yet? "
				"That can be so after a list as well as after a watch", .lesson_rule = RULE_NO_DUPLICATE_PODS,
			.claims[2] = CLAIM(previous_write(c, w, d->name), "created the pod before") });
	if (w->change == ADDED && pods.all > most)
		fail_write(p, w, (struct finding){ .kind = FINDING_SAFETY, .rule = "a rollout respects max_surge",
			.expected = play_text(p, "at most %lld pods of %s (replicas + max_surge)", most, d->name),
			.seen = play_text(p, ", which makes %lld", (long long)pods.all),
			.hint = "do old pods count towards the limit? A pod counts until its delete has been executed, and a "
				"create can overtake that delete", .lesson_rule = RULE_SURGE });
	if (w->change == DELETED && is_ready(w) && pods.ready < least)
		fail_write(p, w, (struct finding){ .kind = FINDING_SAFETY, .rule = "the controller respects max_unavailable",
			.expected = play_text(p, "at least %lld ready pods of %s (replicas - max_unavailable)", least, d->name),
			.seen = play_text(p, ", which leaves %lld", (long long)pods.ready),
			.hint = pods.ready < pods.all ?
				"does a pod count as available before it is ready, or after the controller has sent its delete?" :
				"does a pod still count as available after the controller has sent its delete?",
			.lesson_rule = is_scaling ? RULE_NO_EXCESS_DELETES : RULE_AVAILABILITY });
}

/* --- replaying the writes --- */

static void record_write(struct play *p, struct cluster *c, const struct event *e, enum change change)
{
	const json_t *json = json_get(play_json(p, e->text), "object");
	struct api_object w = { json, json_get(json, "spec"), json_get_string(json, "name", NULL),
		json_get_string(json, "kind", NULL), json_get_int(json, "version", 0), change, e };
	if (!w.spec || !w.name || !w.kind || w.version < 1 || w.version > c->version + VERSION_GAP_MAX)
		FAIL(p, .rule = "a write is answered with its object", .kind = FINDING_OTHER,
			.seen = play_text(p, "n1 answered a write with %s", play_quote(p, e->text)),
			.expected = play_text(p, "an object with name, kind, spec and the version %lld", (long long)c->version + 1),
			.hint = "does the reply carry the object, with the version of this write?", .nodes = lane_bit(API_SERVER),
			.t_ns = e->t_ns, .evidence = { e->seq },
			.lesson_rule = RULE_VERSIONS,
			.subject = SUBJECT("version", play_text(p, "%lld", (long long)(c->version + 1)), 0),
			.claims = { CLAIM_WRONG(e->seq, "sent no such object") });
	while (c->writes_n < (size_t)w.version)
		ARENA_APPEND(play_arena(p), c->writes, c->writes_n, c->writes_cap, (struct api_object){ 0 });
	if (!c->writes[w.version - 1].version)
		c->writes[w.version - 1] = w;
}

static void replay(struct play *p, struct cluster *c, const struct api_object *w)
{
	const struct api_object *old = cluster_find(c, w->name);
	if (old)
		c->objects[old - c->objects] = c->objects[--c->n];
	if (w->change != DELETED)
		ARENA_APPEND(play_arena(p), c->objects, c->n, c->cap, *w);
	c->version = w->version;
	if (w->reply->dst != CONTROLLER)
		return;
	check_pod_write(p, w);
	if (c->checks_bounds)
		check_bounds(p, c, w);
}

/* In lockstep, a client's request is executed on the state that the earlier replies show. */
static void check_client_reply(struct play *p, const struct cluster *c, const struct event *e)
{
	const struct history *h = play_history(p);
	if (!play_supports(p, EXACT_STEPS, "the check of n1's replies while the controller writes") ||
		(size_t)c->version < c->writes_n)
		return;
	for (size_t i = history_count(h); i-- > 0;)
		if (history_at(h, i)->return_seq == e->seq) {
			if (history_at(h, i)->return_ns == history_at(h, i)->call_ns && history_at(h, i)->status != OP_SKIPPED)
				check_api_reply(p, c, history_at(h, i));
			return;
		}
}

static void follow_reply(struct play *p, struct cluster *c, const struct event *e)
{
	static const char *const replies[] = { [ADDED] = "create_ok", [MODIFIED] = "update_ok", [DELETED] = "delete_ok" };
	if (e->kind == EVENT_REPLY)
		check_client_reply(p, c, e);
	for (int change = ADDED; change <= DELETED; change++)
		if (slice_is(trace_type_name(play_trace(p), e->type), replies[change]))
			record_write(p, c, e, (enum change)change);
	while ((size_t)c->version < c->writes_n && c->writes[c->version].version)
		replay(p, c, &c->writes[c->version]);
}

struct cluster *cluster_now(struct play *p)
{
	const struct trace *t = play_trace(p);
	struct cluster *c = PLAY_STATE(p, struct cluster);
	while (c->scanned < trace_count(t)) {
		const struct event *e = trace_at(t, ++c->scanned);
		if (e->src == API_SERVER && (e->kind == EVENT_SEND || e->kind == EVENT_REPLY))
			follow_reply(p, c, e);
	}
	return c;
}

/* --- the kubelet --- */

static void mark_ready(struct play *p, struct cluster *c, const struct api_object *pod)
{
	json_t *update = json_pack("{s:s,s:s,s:I,s:{s:s,s:s,s:b}}", "type", "update", "name", pod->name, "version",
		(json_int_t)pod->version, "spec", "owner", json_get_string(pod->spec, "owner", ""), "image", image_of(pod),
		"ready", 1);
	struct buf text = BUF_EMPTY;
	json_print(&text, update);
	struct slice body = slice_of(play_text(p, "%s", buf_cstr(&text)));
	buf_done(&text);
	json_decref(update);
	c->kubelet = play_send_body(p, KUBELET_CLIENT, API_SERVER, body, 1000);
}

static void kubelet_tick(struct play *p, void *arg)
{
	struct cluster *c = cluster_now(p);
	play_at(p, TICK_MS, kubelet_tick, arg);
	for (size_t i = 0; i < c->n && (!c->kubelet || c->kubelet->status != OP_PENDING); i++) {
		const struct api_object *o = &c->objects[i];
		if (strcmp(o->kind, "pod") == 0 && !is_ready(o) && strcmp(image_of(o), BROKEN_IMAGE) != 0 &&
			play_now(p) - o->reply->t_ns >= STARTUP_MS * NS_PER_MS)
			mark_ready(p, c, o);
	}
}

void kubelet_start(struct play *p)
{
	play_at(p, TICK_MS, kubelet_tick, NULL);
}

/* --- convergence --- */

/* How the actual state differs from the desired state; NULL if it does not. Sets *culprit to the object. */
static const char *find_difference(struct play *p, const struct cluster *c, const struct api_object **culprit)
{
	for (size_t i = 0; i < c->n; i++) {
		const struct api_object *o = *culprit = &c->objects[i];
		if (strcmp(o->kind, "pod") == 0 && !owner_of(c, o))
			return play_text(p, "the pod %s exists, but its owner %s does not", play_quote(p, slice_of(o->name)),
				play_quote(p, slice_of(json_get_string(o->spec, "owner", ""))));
		if (strcmp(o->kind, "deployment") != 0)
			continue;
		struct pod_count pods = cluster_count(c, o->name, image_of(o));
		long long replicas = json_get_int(o->spec, "replicas", 0);
		if (pods.all != replicas || pods.with_image != replicas || pods.ready != replicas)
			return play_text(p,
				"%s has replicas %lld and image %s. Its pods: %lld in all, %lld with that image, %lld ready",
				o->name, replicas, image_of(o), (long long)pods.all, (long long)pods.with_image,
				(long long)pods.ready);
	}
	*culprit = NULL;
	return NULL;
}

/* Names an old pod that is not ready, if its deployment already has all of its new pods. Otherwise returns the hint. */
static const char *ask_about_old_pod(struct play *p, const struct cluster *c, const char *hint)
{
	for (const struct api_object *pod = c->objects; pod < c->objects + c->n; pod++) {
		const struct api_object *d = strcmp(pod->kind, "pod") == 0 && !is_ready(pod) ? owner_of(c, pod) : NULL;
		if (d && strcmp(image_of(pod), image_of(d)) != 0 &&
			cluster_count(c, d->name, image_of(d)).with_image == json_get_int(d->spec, "replicas", 0))
			return play_text(p, "the pod %s of the old image %s was never deleted. Does the controller delete old pods "
				"that are not ready, even when %s has all of its new pods?", play_quote(p, slice_of(pod->name)),
				image_of(pod), d->name);
	}
	return hint;
}

/* A pod of the broken image remains, although its deployment has moved on. */
static bool has_abandoned_pod(const struct cluster *c)
{
	for (const struct api_object *pod = c->objects; pod < c->objects + c->n; pod++)
		if (strcmp(pod->kind, "pod") == 0 && strcmp(image_of(pod), BROKEN_IMAGE) == 0 && owner_of(c, pod))
			return true;
	return false;
}

/* The reply to the delete that left this pod without its deployment; 0 for any other object. */
static uint64_t deletion_of_owner(const struct cluster *c, const struct api_object *pod)
{
	for (int64_t i = pod && !owner_of(c, pod) ? c->version : 0; i-- > 0;)
		if (c->writes[i].change == DELETED && is_pod_of(pod, c->writes[i].name))
			return c->writes[i].reply->seq;
	return 0;
}

/* The reply to the last write of this object or one of its pods. Without an object, to the last write of all. */
static uint64_t last_write_about(const struct cluster *c, const struct api_object *o)
{
	for (int64_t i = c->version; i-- > 0;)
		if (!o || strcmp(c->writes[i].name, o->name) == 0 || is_pod_of(&c->writes[i], o->name))
			return c->writes[i].reply->seq;
	return 0;
}

static int64_t last_write_ns(const struct cluster *c)
{
	return c->version ? c->writes[c->version - 1].reply->t_ns : 0;
}

static void need_quiet(struct play *p, int64_t quiet_ms, const char *hint)
{
	struct cluster *c = cluster_now(p);
	const struct api_object *culprit;
	int64_t limit_ms = CONVERGE_MS + swarm_recovery_ms(p) + c->extra_ms, until_ms = play_elapsed_ms(p) + limit_ms;
	for (; play_elapsed_ms(p) < until_ms + quiet_ms; play_for(p, TICK_MS), cluster_now(p))
		if (play_now(p) - last_write_ns(c) >= quiet_ms * NS_PER_MS && !find_difference(p, c, &culprit))
			return;
	if ((size_t)c->version < c->writes_n)
		FAIL(p, .rule = "resource versions are consecutive", .expected = "each write increments the version by one",
			.seen = play_text(p, "no reply has version %lld, but one has %zu", (long long)c->version + 1, c->writes_n),
			.hint = "does n1 change an object without a request, or without a reply?", .nodes = lane_bit(API_SERVER),
			.kind = FINDING_OTHER, .lesson_rule = RULE_VERSIONS,
			.subject = SUBJECT("version", play_text(p, "%lld", (long long)(c->version + 1)), 0),
			.claims = { CLAIM_WRONG(c->writes[c->writes_n - 1].reply->seq, play_text(p, "went on to %zu",
			c->writes_n)) });
	const char *difference = find_difference(p, c, &culprit);
	uint64_t orphaned = deletion_of_owner(c, culprit);
	const char *omission = orphaned ? "never deleted it" : "never reconciled it";
	FAIL(p, .kind = FINDING_LIVENESS, .rule = "convergence: the actual state reaches the desired state",
		.expected = play_text(p, "within %.0f s, each deployment has exactly its pods, and no other pod exists",
			(double)limit_ms / 1000),
		.seen = play_text(p, "%s. The last write was at %s", difference ? difference : "the pods keep changing",
			say_time(p, last_write_ns(c))),
		.hint = difference && play_now(p) - last_write_ns(c) >= STABLE_MS * NS_PER_MS ? ask_about_old_pod(p, c, hint) :
			play_text(p, "n2 is still writing. Does a pass leave a deployment alone that has the right pods? Also, %s",
				hint),
		.nodes = lane_bit(CONTROLLER), .evidence = { last_write_about(c, culprit) },
		.property = "convergence", .lesson_rule = has_abandoned_pod(c) ? RULE_STALLED_ROLLOUTS : 0,
		.subject = SUBJECT(culprit ? culprit->kind : NULL, culprit ? play_quote(p, slice_of(culprit->name)) : NULL, 0),
		.claims = { CLAIM(culprit ? culprit->reply->seq : 0, "stored it"),
			CLAIM(orphaned, "deleted its owner"),
			CLAIM_NEVER(CONTROLLER, culprit ? omission : "never stopped writing") });
}

static int lists_since(struct play *p, int64_t since_ns)
{
	const struct trace *t = play_trace(p);
	int lists = 0;
	for (uint64_t seq = trace_count(t); seq > 0 && trace_at(t, seq)->t_ns >= since_ns; seq--) {
		const struct event *e = trace_at(t, seq);
		lists += e->kind == EVENT_SEND && e->src == CONTROLLER && slice_is(trace_type_name(t, e->type), "list");
	}
	return lists;
}

void need_reconciled(struct play *p, const char *hint)
{
	need_quiet(p, QUIET_MS, hint);
}

void need_stable(struct play *p, const char *hint)
{
	need_quiet(p, STABLE_MS, hint);
	struct counted_messages lists = { play_now(p) - NS_PER_S + 1, .from = lane_bit(CONTROLLER), .type = "list" };
	need_few_messages(p, lists, "lists in an idle second", lists_since(p, lists.since_ns), 1,
		"does the controller keep its cache up to date with watch?"
		IF_RETRY(" Does it return to watching after a list?"));
}

bool await_stall(struct play *p)
{
	for (int waited_ms = 0; waited_ms < CONVERGE_MS; waited_ms += QUIET_MS, play_for(p, QUIET_MS))
		if (play_now(p) - last_write_ns(cluster_now(p)) >= NS_PER_S)
			return true;
	return false;
}

/* reconcile_api.c - checks one reply of the API server against the objects that the earlier writes have left. */
#include "kit.h"
#include "query.h"
#include "reconcile_cluster.h"

enum { NOT_FOUND = 20, ALREADY_EXISTS = 21, CONFLICT = 22, GONE = 22 };

[[noreturn]] static void fail_reply(struct play *p, const struct op *op, int lesson_rule, const char *rule,
	const char *expected, const char *hint)
{
	const char *name = json_get_string(play_json(p, op->request), "name", "");
	const struct api_object *old = cluster_find(PLAY_STATE(p, struct cluster), name);
	const char *says = op->status == OP_OK ? play_text(p, "answered %s_ok", op->f) : play_text(p, "answered error %d",
		op->code);
	(play_fail_ops)(p, OPS(op), (struct finding){ .rule = rule, .seen = say_answer(p, op), .hint = hint,
		.kind = FINDING_SAFETY, .expected = play_text(p, "%s, in reply to %s", expected, play_quote(p, op->request)),
		.lesson_rule = lesson_rule,
		.subject = SUBJECT(*name ? "object" : "request", *name ? play_quote(p, slice_of(name)) : op->f, op->call_seq),
		.claims = { CLAIM(old ? old->reply->seq : 0, play_text(p, "gave it version %lld",
		old ? (long long)old->version : 0)),
			CLAIM_WRONG(op->return_seq, says) } });
}
#define fail_reply(p, ...) fail_reply(CHECK_HERE(p), __VA_ARGS__)

static void need_error(struct play *p, const struct op *op, int code, int lesson_rule, const char *rule,
	const char *hint)
{
	if (!op->answer.n)
		need_answer(p, op);
	if (op->status == OP_OK || op->code != code)
		fail_reply(p, op, lesson_rule, rule, play_text(p, "error %d", code), hint);
}

static const json_t *need_success(struct play *p, const struct op *op)
{
	const json_t *reply = play_need_answer(p, op);
	need_keys(p, op);
	return reply;
}

/* Further fields are allowed. */
static bool is_object(const json_t *json, const struct api_object *o)
{
	return strcmp(json_get_string(json, "name", ""), o->name) == 0 && json_equal(json_get(json, "spec"), o->spec) &&
		strcmp(json_get_string(json, "kind", ""), o->kind) == 0 && json_get_int(json, "version", 0) == o->version;
}

static void check_write(struct play *p, const struct cluster *c, const struct op *op, const json_t *request)
{
	const char *name = json_get_string(request, "name", "");
	const struct api_object *old = cluster_find(c, name);
	bool creates = op_is(op, "create"), updates = !creates && op_is(op, "update");
	if (creates && old) {
		need_error(p, op, ALREADY_EXISTS, RULE_UNIQUE_NAMES, "names are unique",
			"does create check whether the name is taken?");
	} else if (!creates && !old) {
		need_error(p, op, NOT_FOUND, RULE_UNIQUE_NAMES, "only an existing object can change",
			"no object has this name");
	} else if (updates && json_get_int(request, "version", 0) != old->version) {
		need_error(p, op, CONFLICT, RULE_NO_LOST_UPDATE, "no lost update: a write from a stale read is refused",
			play_text(p,
			"the object has version %lld. Does update compare that with the request's version?",
			(long long)old->version));
	} else {
		struct api_object want = { .name = name, .kind = creates ? json_get_string(request, "kind", "") : old->kind,
			.spec = creates || updates ? json_get(request, "spec") : old->spec, .version = c->version + 1 };
		if (!is_object(json_get(need_success(p, op), "object"), &want))
			fail_reply(p, op, RULE_VERSIONS, "a write is answered with its object",
				play_text(p, "the %s %s with its spec and the version %lld", want.kind, name, (long long)want.version),
				"is there one counter for all objects? Only successful writes increment it, deletes included, and "
				"also an update to an equal spec. Is the spec stored whole, whatever it holds?");
	}
}

static void check_list(struct play *p, const struct cluster *c, const struct op *op)
{
	const json_t *reply = need_success(p, op), *objects = json_get(reply, "objects");
	bool is_right = json_array_size(objects) == c->n && json_get_int(reply, "version", -1) == c->version;
	for (size_t i = 0; is_right && i < c->n; i++) {
		is_right = false;
		for (size_t j = 0; j < c->n; j++)
			is_right |= is_object(json_array_get(objects, j), &c->objects[i]);
	}
	if (!is_right)
		fail_reply(p, op, RULE_LIST, "a list is a snapshot of all objects",
			play_text(p, "%zu objects as last written, and the version %lld", c->n, (long long)c->version),
			"is the list's version that of the last write, even if that was a delete? "
			"Did a refused write change anything?");
}

static void check_watch(struct play *p, const struct cluster *c, const struct op *op, int64_t since)
{
	static const char *const names[] = { [ADDED] = "added", [MODIFIED] = "modified", [DELETED] = "deleted" };
	if (since < c->version - HISTORY) {
		need_error(p, op, GONE, RULE_FINITE_HISTORY, "a watch never skips an event",
			play_text(p, "the version is %lld, so event %lld is "
			"not among the last %d. How does the client learn that it must list again?", (long long)c->version,
			(long long)since + 1, HISTORY));
		return;
	}
	const json_t *events = json_get(need_success(p, op), "events");
	int64_t count = since < c->version ? c->version - since : 0;
	bool is_right = (int64_t)json_array_size(events) == count;
	for (int64_t i = since; is_right && i < c->version; i++) {
		const json_t *event = json_array_get(events, (size_t)(i - since));
		is_right = is_object(json_get(event, "object"), &c->writes[i]) &&
			strcmp(json_get_string(event, "change", ""), names[c->writes[i].change]) == 0;
	}
	if (!is_right)
		fail_reply(p, op, RULE_WATCH, "a watch returns every later event, in order",
			play_text(p, "%lld events, one for each version above %lld", (long long)count, (long long)since),
			"does each event have its change, and the object as that write left it? A later write must not alter it");
}

void check_api_reply(struct play *p, const struct cluster *c, const struct op *op)
{
	const json_t *json = play_json(p, op->request);
	if (op_is(op, "list"))
		check_list(p, c, op);
	else if (op_is(op, "watch"))
		check_watch(p, c, op, json_get_int(json, "since", 0));
	else
		check_write(p, c, op, json);
}

void need_api_reply(struct play *p, const char *request)
{
	const struct cluster *c = cluster_now(p);
	check_api_reply(p, c, play_ask(p, API_SERVER, "%s", request));
}

#include "docker_sweep.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/owner.h"
#include "compose_project.h"

enum { SESSION_LIMIT_MS = 10000, BEFORE_RUN_LIMIT_MS = 500, PAUSE_MS = 50 };

json_t *docker_labels(const char *run, const char *session, const char *node, const char *role)
{
	char owner[OWNER_MAX];
	owner_print(owner);
	json_t *o = json_pack("{s:s, s:s, s:s}",
		DOCKER_LABEL_RUN, run, DOCKER_LABEL_SESSION, session, DOCKER_LABEL_OWNER, owner);
	if (node)
		json_object_set_new(o, DOCKER_LABEL_NODE, json_string(node));
	if (role)
		json_object_set_new(o, DOCKER_LABEL_ROLE, json_string(role));
	return o;
}

/* --- what there is --- */

static const struct kind {
	const char *list;    /* path and query, up to the filter */
	const char *array;   /* the member that holds the list; NULL: the answer is the list */
	const char *id;      /* the member that names a thing */
	const char *folder, *query; /* of a removal: folder, name, query */
} kinds[] = {
	{ "/containers/json?all=1&filters=", NULL, "Id", "/containers/", "?force=1&v=1" },
	{ "/networks?filters=", NULL, "Id", "/networks/", "" },
	{ "/volumes?filters=", "Volumes", "Name", "/volumes/", "?force=1" },
};
enum { KINDS = ARRAY_LEN(kinds) };

/* An image that was committed from a container of ours passes the labels on to the user's own containers. */
static void drop_inherited(struct docker *d, json_t *things)
{
	json_t *image = NULL;
	for (size_t i = json_array_size(things); i-- > 0;) {
		const json_t *thing = json_array_get(things, i);
		const char *id = json_text(thing, "ImageID");
		if (*id && strcmp(id, json_text(image, "Id")) != 0) {
			json_decref(image);
			image = NULL;
			docker_do(d, "GET", NULL, &image, &(struct err){ "" }, "/images/%s/json", id);
		}
		const json_t *owner = json_get(json_get(thing, "Labels"), DOCKER_LABEL_OWNER);
		if (!owner || json_equal(owner, json_get(json_get(json_get(image, "Config"), "Labels"), DOCKER_LABEL_OWNER)))
			json_array_remove(things, i);
	}
	json_decref(image);
}

/* Things of one kind with the label (and value, when that is not NULL); owned. NULL and an error. */
static json_t *list(struct docker *d, const struct kind *k, const char *label, const char *value, struct err *e)
{
	json_t *doc = NULL;
	/* The filter is {"label":["a=b"]}, as a query may hold it. */
	if (docker_do(d, "GET", NULL, &doc, e, "%s%%7B%%22label%%22%%3A%%5B%%22%s%s%s%%22%%5D%%7D",
			k->list, label, value ? "%3D" : "", value ? value : "") != 0)
		return NULL;
	json_t *array = k->array ? json_incref(json_get(doc, k->array)) : json_incref(doc);
	json_decref(doc);
	drop_inherited(d, array);
	return json_is_array(array) ? array : (json_decref(array), json_array());
}

static bool is_running_service(const json_t *thing)
{
	const json_t *labels = json_get(thing, "Labels");
	return json_get(labels, COMPOSE_LABEL_PROJECT) && strcmp(json_text(labels, DOCKER_LABEL_ROLE), "node") == 0 &&
		container_is_running(thing);
}

/* A Compose project's services get their grace period even if dlab was killed, because they may have data to save. */
static void stop_services(struct docker *d, const json_t *things)
{
	struct docker_call *calls = xcalloc(json_array_size(things) + 1, sizeof *calls);
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(things); i++)
		if (is_running_service(json_array_get(things, i)))
			docker_send(d, &calls[n++], "POST", NULL, "/containers/%s/stop",
				json_text(json_array_get(things, i), "Id"));
	docker_finish(d, calls, n, &(struct err){ "" });
	while (n > 0)
		docker_call_done(&calls[--n]);
	free(calls);
}

/* Asks for all removals at once. Some are refused while another is under way: the caller looks again. */
static void remove_all(struct docker *d, const struct kind *k, const json_t *things, struct err *refusal)
{
	stop_services(d, things);
	size_t n = json_array_size(things);
	struct docker_call *calls = xcalloc(n + 1, sizeof *calls);
	for (size_t i = 0; i < n; i++) {
		const char *id = json_get_string(json_array_get(things, i), k->id, "");
		docker_send(d, &calls[i], "DELETE", NULL, "%s%s%s", k->folder, id, k->query);
	}
	docker_finish(d, calls, n, refusal);
	for (size_t i = 0; i < n; i++)
		docker_call_done(&calls[i]);
	free(calls);
}

/* --- sweeping --- */

int docker_sweep_label(struct docker *d, const char *label, const char *value, int limit_ms, struct err *e)
{
	int64_t limit = clock_ns() + limit_ms * NS_PER_MS;
	for (;;) {
		size_t left = 0;
		for (size_t i = 0; i < KINDS; i++) {
			json_t *things = list(d, &kinds[i], label, value, e);
			if (!things)
				return -1;
			left += json_array_size(things);
			remove_all(d, &kinds[i], things, e);
			json_decref(things);
		}
		if (left == 0)
			return 0;
		if (clock_ns() > limit)
			return err_set(e, "cannot remove %zu Docker objects labelled %s=%s: try `dlab clean`",
				left, label, value ? value : "");
		poll(NULL, 0, PAUSE_MS);
	}
}

static void keep_dead(json_t *things)
{
	for (size_t i = json_array_size(things); i-- > 0;) {
		const char *owner = json_get_string(json_get(json_array_get(things, i), "Labels"), DOCKER_LABEL_OWNER, "");
		if (!owner_is_dead(owner))
			json_array_remove(things, i);
	}
}

static int sweep_round(struct docker *d, bool dry, int found[KINDS], struct err *e)
{
	for (size_t i = 0; i < KINDS; i++) {
		json_t *things = list(d, &kinds[i], DOCKER_LABEL_RUN, NULL, e);
		if (!things)
			return -1;
		keep_dead(things);
		found[i] = (int)json_array_size(things);
		if (!dry && found[i])
			remove_all(d, &kinds[i], things, e);
		json_decref(things);
	}
	return 0;
}

static int sweep_within(struct docker *d, bool dry, int limit_ms, struct docker_swept *swept, struct err *e)
{
	int first[KINDS], left[KINDS];
	if (sweep_round(d, dry, first, e) != 0)
		return -1;
	*swept = (struct docker_swept){ first[0], first[1], first[2] };
	if (dry || first[0] + first[1] + first[2] == 0)
		return 0;
	for (int64_t limit = clock_ns() + limit_ms * NS_PER_MS;; poll(NULL, 0, PAUSE_MS)) {
		err_set(e, "removal is still in progress"); /* unless the engine gives a reason */
		if (sweep_round(d, false, left, e) != 0)
			return -1;
		if (left[0] + left[1] + left[2] == 0)
			return 0;
		if (clock_ns() > limit)
			break;
	}
	*swept = (struct docker_swept){ first[0] - left[0], first[1] - left[1], first[2] - left[2] };
	if (!left[0] && strstr(e->text, "has active endpoints")) /* Docker can miscount them until it restarts */
		err_set(e, "it has active endpoints. If no container uses it, restart the Docker engine");
	const char *kind = left[0] ? "container" : left[1] ? "network" : "volume";
	return err_wrap(e, "cannot remove a %s left by an earlier run (see `docker %s ls%s --filter label=%s`)", kind, kind,
		left[0] ? " -a" : "", DOCKER_LABEL_RUN);
}

int docker_sweep(struct docker *d, bool dry, struct docker_swept *swept, struct err *e)
{
	return sweep_within(d, dry, SESSION_LIMIT_MS, swept, e);
}

void docker_sweep_or_warn(struct docker *d)
{
	static bool warned;
	struct docker_swept swept;
	struct err e;
	if (sweep_within(d, false, warned ? 0 : BEFORE_RUN_LIMIT_MS, &swept, &e) == 0 || warned)
		return;
	fprintf(stderr, "dlab: warning: %s\n", e.text);
	warned = true;
}

void docker_sweep_session(const char *session)
{
	struct err e;
	struct docker *d = docker_open(&e);
	if (d)
		docker_sweep_label(d, DOCKER_LABEL_SESSION, session, SESSION_LIMIT_MS, &e);
	docker_close(d);
}

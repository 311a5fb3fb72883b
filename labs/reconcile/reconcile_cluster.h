/* reconcile_cluster.h - the grader's copy of the API server's objects, and the checks that use it.
 *
 * Each successful write is answered with the object and its resource version. Replaying these replies in version order
 * gives the true state at every write, however stale the controller's cache is. Everything is in the run's arena. */
#ifndef DLAB_RECONCILE_CLUSTER_H
#define DLAB_RECONCILE_CLUSTER_H

#include "claims.h"
#include "lab.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_VERSIONS = 1, RULE_UNIQUE_NAMES = 2, RULE_LIST = 3, RULE_NO_LOST_UPDATE = 4, RULE_WATCH = 5,
	RULE_FINITE_HISTORY = 6, RULE_MALFORMED = 7, RULE_PERMITTED_WRITES = 10, RULE_NO_DUPLICATE_PODS = 13,
	RULE_NO_EXCESS_DELETES = 14, RULE_SURGE = 18, RULE_AVAILABILITY = 19, RULE_STALLED_ROLLOUTS = 20,
};

enum { API_SERVER, CONTROLLER };
enum { HISTORY = 32 }; /* the API server keeps this many events */
#define BROKEN_IMAGE "broken" /* its pods never become ready */

enum change { ADDED, MODIFIED, DELETED };

struct api_object {
	const json_t *json, *spec;
	const char *name, *kind;
	int64_t version;            /* 0: the reply with this version has not been seen */
	enum change change;         /* the write that gave it this version */
	const struct event *reply;
};

struct cluster {
	struct api_object *writes;  /* indexed by version - 1 */
	size_t writes_n, writes_cap;
	struct api_object *objects;
	size_t n, cap;
	int64_t version;            /* of the last write that was replayed */
	uint64_t scanned;           /* events of the trace */
	bool checks_bounds;         /* each write of the controller must respect max_surge and max_unavailable */
	int64_t extra_ms;           /* added to the time for convergence, after a long partition or with many pods */
	const struct op *kubelet;   /* its latest request */
};

struct pod_count { int64_t all, ready, with_image; };

/* Replays the writes up to now, and fails the test if the controller made one that it must not. */
struct cluster *cluster_now(struct play *);
/* NULL if there is none. Valid until the next cluster_now. */
const struct api_object *cluster_find(const struct cluster *, const char *name);
const struct api_object *cluster_pod_of(const struct cluster *, const char *owner);
struct pod_count cluster_count(const struct cluster *, const char *owner, const char *image);

/* From now on, a client marks new pods as ready. */
void kubelet_start(struct play *);
/* Waits until every deployment has exactly its pods, all ready, and the controller has stopped writing. */
void need_reconciled(struct play *, const char *hint);
/* The same, and nothing changes for some seconds, in which the controller lists at most once a second. */
void need_stable(struct play *, const char *hint);
/* Waits until nothing has been written for a second. False if that does not happen. */
bool await_stall(struct play *);
/* Checks the reply to a client's request, which n1 has executed on this state. */
void check_api_reply(struct play *, const struct cluster *, const struct op *);
/* Sends a request while no other write is in flight, and checks the reply against the API's specification. */
void need_api_reply(struct play *, const char *request);

#endif

/* etcd_service.h - the service `etcd` of a test that has `.etcd`. It takes the lane of lin-tso.
 *
 * A message's type is a path of etcd's v3 JSON gateway, and its other fields are the request. On sim, a model answers
 * (etcd_model.h). In real time, three real members do (etcd_cluster.h): n1 uses m1, n2 uses m2, and so on in turn. */
#ifndef DLAB_ETCD_SERVICE_H
#define DLAB_ETCD_SERVICE_H

#include "judge/lab/lab.h"
#include "services/etcd_json.h"

/* --- for labs --- */

int etcd_lane(const struct play *);
/* Takes the quorum away from a node, until etcd_rejoin. In real time, its member is partitioned from the other two. On
 * sim, the node is cut off from the model. One node at a time. */
void etcd_isolate(struct play *, int node);
void etcd_rejoin(struct play *);
/* On sim, the node's next request that contains the text is executed, but gets error 14 after 2 s, as from a member
 * that has lost its quorum. The text is static or in the run's arena. NULL cancels this. */
void etcd_time_out(struct play *, int node, const char *text);

/* The response may be an error, and is freed by the run. */
typedef void etcd_callback(struct play *, const json_t *response, void *arg);
/* A request of the grader, which goes to a member of the majority and is not traced. The callback never runs inside
 * this call. */
void etcd_send(struct play *, const char *path, const char *request, etcd_callback *, void *arg);
/* The same, but waits. An error leaves the test without a verdict. */
const json_t *etcd_ask(struct play *, const char *path, const char *request);

/* --- for the engine --- */

/* Returns when etcd is ready. If it cannot start, the run has no verdict. */
void etcd_service_begin(struct play *);
/* A node's message has arrived. */
void etcd_service_request(struct play *, int node, struct slice body);
/* Stops the members. Harmless if it has not begun. */
void etcd_service_end(struct play *);

#endif

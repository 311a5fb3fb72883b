/* etcd_model.h - a deterministic model of an etcd cluster, for the simulator: a multi-version store with leases.
 *
 * It takes and returns the bodies of the v3 JSON gateway, without the "result" wrapper of streams. A field that the
 * model lacks is refused with GRPC_UNIMPLEMENTED. tests/unit/test_etcd.c compares the model with real members.
 *
 * A watch returns the events from its start revision that exist now. If there are none, it returns the stream's first
 * message, with "created". */
#ifndef DLAB_ETCD_MODEL_H
#define DLAB_ETCD_MODEL_H

#include "etcd_json.h"

struct etcd_model;

/* It lives in the arena. */
struct etcd_model *etcd_model_new(struct arena *);
/* True for the gateway paths below /v3/ that the model has: "kv/put", "lease/grant", "watch", ... */
bool etcd_model_serves(const char *path);
/* The response or an etcd_error, owned by the caller. The path is one that it serves. */
json_t *etcd_model_call(struct etcd_model *, int64_t now_ns, const char *path, const json_t *request);
/* Revokes the leases that have expired. Returns when the next one will, or INT64_MAX. */
int64_t etcd_model_expire(struct etcd_model *, int64_t now_ns);
int64_t etcd_model_revision(const struct etcd_model *);

#endif

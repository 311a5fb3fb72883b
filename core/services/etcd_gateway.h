/* etcd_gateway.h - concurrent requests to the HTTP gateway of etcd members on loopback. Nothing here blocks.
 *
 * A response is what etcd_model.h would return. A watch is a long poll: its stream is closed after the first message
 * that has events or cancels it. At the timeout, its response is the "created" message. */
#ifndef DLAB_ETCD_GATEWAY_H
#define DLAB_ETCD_GATEWAY_H

#include "etcd_json.h"

struct etcd_gateway;

/* NULL on error. */
struct etcd_gateway *etcd_gateway_open(struct err *);
/* POST /v3/PATH. A timeout or a network error becomes a response with GRPC_UNAVAILABLE. */
void etcd_gateway_send(struct etcd_gateway *, int port, const char *path, const json_t *request, int64_t timeout_ms,
	void *tag);
/* The next response, owned by the caller, and its request's tag; or NULL. Requests advance only during this call. */
json_t *etcd_gateway_next(struct etcd_gateway *, void **tag);
/* Abandons the open requests. NULL is harmless. */
void etcd_gateway_close(struct etcd_gateway *);

#endif

/* etcd_json.h - the JSON of etcd's v3 gateway, which is the proto3 mapping: bytes are base64, 64-bit integers are
 * strings (numbers are accepted too), a field may be named in camelCase, and a zero or empty field is left out. */
#ifndef DLAB_ETCD_JSON_H
#define DLAB_ETCD_JSON_H

#include "base/arena.h"
#include "base/json.h"

enum grpc_code {
	GRPC_INVALID_ARGUMENT = 3, GRPC_NOT_FOUND = 5, GRPC_RESOURCE_EXHAUSTED = 8, GRPC_FAILED_PRECONDITION = 9,
	GRPC_OUT_OF_RANGE = 11, GRPC_UNIMPLEMENTED = 12, GRPC_UNAVAILABLE = 14
};

/* Reads the fields of one request, and keeps the first error. After an error, the results are zero. */
struct etcd_reader {
	struct arena *arena; /* borrowed; for decoded bytes and the message */
	int code;            /* enum grpc_code; 0: no error */
	const char *message;
};

void etcd_refuse(struct etcd_reader *, int code, const char *fmt, ...) PRINTF_LIKE(3, 4);
/* Borrowed; NULL if it is missing or null. */
json_t *etcd_field(const json_t *, const char *name);
struct slice etcd_bytes(struct etcd_reader *, const json_t *, const char *name);
int64_t etcd_int(struct etcd_reader *, const json_t *, const char *name);
bool etcd_bool(struct etcd_reader *, const json_t *, const char *name);
/* An index into `values`, which ends with NULL. */
int etcd_enum(struct etcd_reader *, const json_t *, const char *name, const char *const *values);
/* A nested object. Borrowed; NULL if it is missing or null. */
json_t *etcd_message(struct etcd_reader *, const json_t *, const char *name);
/* Refuses an object that has more than one of these fields. `names` ends with NULL. */
void etcd_oneof(struct etcd_reader *, const json_t *, const char *const *names);

void etcd_set_int(json_t *, const char *name, int64_t);
void etcd_set_bool(json_t *, const char *name, bool);
void etcd_set_bytes(json_t *, const char *name, struct slice);
/* Takes ownership of the item, and creates the array with its first one. */
void etcd_append(json_t *, const char *name, json_t *item);

/* {"code": 5, "message": "..."}; owned by the caller. */
json_t *etcd_error(int code, const char *message);
static inline bool etcd_is_error(const json_t *response) { return json_get(response, "code") != NULL; }

#endif

/* request_examples.h - the requests that a run's nodes understand, each with example values.
 *
 * An example is the latest such request of the run, or else one from the lab's demos, or else it is generated from the
 * lab's declaration (struct call). Payloads and IDs get unused values, so that a node does not take it for a retry.
 *
 * A call's `example` then sets some fields. There, the value + is an unused one, $NAME is that field's latest value in
 * a request or reply, and null removes the field. If a field selects the node, the example is only for that node. */
#ifndef DLAB_REQUEST_EXAMPLES_H
#define DLAB_REQUEST_EXAMPLES_H

#include "base/json.h"
#include "run_state.h"

/* An object with a member for each type: {"fields": {NAME: VALUE}, "all": whether clients send it to all nodes,
 * "type", "sources": {NAME: "+" or "$NAME"}, "unset": the sources that have had no value yet, "sent": true if the run
 * has had such a request}. The types that the demo and the run use come first. The caller owns it. */
json_t *request_examples(const struct run_state *);
/* A list of such examples. The caller owns it. */
json_t *request_examples_for_load(const struct run_state *);
bool request_is_served_by(const json_t *example, int node);
bool request_field_is_id(const char *name);
/* Appends the command that sends it to `node`, or else to a node that serves it. False if none does. */
bool request_example_print(struct buf *, const struct run_state *, const json_t *example, int node);
/* Appends " key=x value=3", as run_request_parse reads it. */
void request_fields_print(struct buf *, json_t *fields);
/* json_object_get and json_object_set_new, for a name that is a slice. */
json_t *member_get(const json_t *object, struct slice name);
int member_set(json_t *object, struct slice name, json_t *value);

#endif

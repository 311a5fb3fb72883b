/* canvas_fields.h - checks the types of the fields that dlab reads from Canvas, so that none is taken for absent. */
#ifndef DLAB_CANVAS_FIELDS_H
#define DLAB_CANVAS_FIELDS_H

#include "json.h"

/* For an assignment, submission or group, with the objects in it. -1 and an error that names the field. */
int canvas_fields_check(const json_t *object, struct err *);

#endif

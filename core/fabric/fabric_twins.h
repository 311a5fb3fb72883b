/* fabric_twins.h - replaces fabric_sim in a run whose interceptor names a twin (interceptor.h). */
#ifndef DLAB_FABRIC_TWINS_H
#define DLAB_FABRIC_TWINS_H

#include "fabric.h"

extern const struct fabric_ops fabric_twins;

#endif

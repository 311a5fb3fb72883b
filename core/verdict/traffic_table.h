/* traffic_table.h - which messages a budget counts. The check and the verdict's table must agree on that. */
#ifndef DLAB_TRAFFIC_TABLE_H
#define DLAB_TRAFFIC_TABLE_H

#include "explanation.h"

bool message_is_counted(const struct trace *, const struct counted_messages *, const struct event *);

#endif

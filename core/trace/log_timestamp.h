/* log_timestamp.h - a row has its own time, so the timestamp of a server's log line would only push its text aside. */
#ifndef DLAB_LOG_TIMESTAMP_H
#define DLAB_LOG_TIMESTAMP_H

#include "base/base.h"

/* A time that is part of the line's message stays. */
void log_print_without_timestamp(struct buf *, struct slice line);

#endif

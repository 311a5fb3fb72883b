/* time_units.h - the units of time, for options, faults, scenario files and the dashboard. */
#ifndef DLAB_TIME_UNITS_H
#define DLAB_TIME_UNITS_H

#include "base/base.h"

#define TIME_UNIT_NAMES "h, min, s, ms, us or ns"

struct unit {
	const char *name; /* NULL ends a table */
	int64_t scale;
};

/* In nanoseconds, the largest first. */
extern const struct unit time_units[];

/* 0 if the table has no such unit. */
int64_t unit_scale(const struct unit *table, struct slice name);

static inline double ns_to_seconds(int64_t ns) { return (double)ns / (double)NS_PER_S; }

#endif

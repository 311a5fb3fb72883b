/* source_traps.h - each language's well-known traps, as patterns for one line of source (source_slips.h). */
#ifndef DLAB_SOURCE_TRAPS_H
#define DLAB_SOURCE_TRAPS_H

#include "base.h"

enum trap_relevance {
	TRAP_ALWAYS,       /* it cannot do what it seems to do */
	TRAP_AFTER_WAIT,   /* it can be harmless, so it counts only for a failure of liveness */
	TRAP_WITH_SYMPTOM, /* it is often meant, so it counts only with its symptom */
};

struct source_trap {
	const char *suffix;
	/* Or NULL. Its second group is a name. The pattern then applies only in that name's scope, and has @ for it. */
	const char *declaration;
	const char *pattern, *advice;
	enum trap_relevance relevance;
	const char *symptom; /* the kind of a slip that it explains, or words of a rule; or NULL */
	const char *remedy;  /* the line is harmless if this matches in it, or in the line before or after; or NULL */
};

/* Ends with a row whose suffix is NULL. */
extern const struct source_trap source_traps[];

#endif

/* start_plan.h - chooses how a node's process starts, and says why. launcher.h carries the plan out. */
#ifndef DLAB_START_PLAN_H
#define DLAB_START_PLAN_H

#include <stdbool.h>

enum start_method {
	START_COLD,       /* a new process runs the command */
	START_SNAPSHOT,   /* snapshot_server.c */
	START_FORK,       /* fork_server.h */
	START_CHECKPOINT, /* node_pool.h */
	START_HOST,       /* runtime_pool.h */
	START_METHODS,
};

enum start_program { PROGRAM_OTHER, PROGRAM_PYTHON, PROGRAM_HOSTED, PROGRAM_RUST };
enum start_timing { TIMING_LOCKSTEP, TIMING_UNKNOWN, TIMING_VIRTUAL, TIMING_REAL };
enum start_isolation { ISOLATION_NONE, ISOLATION_SANDBOX, ISOLATION_USER };

/* The strings are borrowed. */
struct start_facts {
	enum start_program program;
	enum start_timing timing;
	enum start_isolation isolation;
	int node;
	unsigned storm; /* the run's number among the worker's storms, from 1; 0 in a directed test */
	bool is_trial;  /* a step of a search, which decides no grade */
	bool has_disk, has_sockets, has_rough_clock;
	const char *cold_reason;            /* why the whole run must start cold; or NULL */
	const char *refusal[START_METHODS]; /* why that method could not start this node; or NULL */
};

struct start_plan {
	enum start_method method;
	const char *reason; /* why no faster method applies: static, or one of the facts' strings. NULL: there is none */
};

/* Never chooses a method that has refused. */
struct start_plan start_plan_choose(const struct start_facts *);
/* As in reports and run files; static. */
const char *start_method_name(enum start_method);

#endif

/* compose_cli.h - runs Docker Compose, version 2 or later: the plugin `docker compose`, or else `docker-compose`. */
#ifndef DLAB_COMPOSE_CLI_H
#define DLAB_COMPOSE_CLI_H

#include <sys/types.h>

#include "json.h"

struct guard;

struct compose_cli {
	bool is_plugin;
	char *host; /* owned; the value of DOCKER_HOST, so that Compose uses the same engine as dlab */
};

struct compose_command {
	json_t *words;        /* taken over; the arguments, as an array of strings */
	struct slice input;   /* its stdin */
	bool shows_progress;  /* its output goes to our stderr, and is not kept */
	struct guard *guard;  /* borrowed; ends it if dlab is killed; or NULL */
};

/* A command that was started. All zero: none. */
struct compose_process {
	pid_t pid;    /* 0 once it has ended */
	bool leads_group;
	int out, err; /* files in memory */
};

int compose_cli_find(struct compose_cli *, const char *engine_socket, struct err *);
void compose_cli_done(struct compose_cli *);

/* As the user types it. */
static inline const char *compose_cli_name(const struct compose_cli *cli)
{
	return cli->is_plugin ? "docker compose" : "docker-compose";
}

/* Runs a command to its end, and appends its stdout and stderr (either may be NULL). The error is Compose's own. */
int compose_run(const struct compose_cli *, struct compose_command, struct buf *out, struct buf *warnings,
	struct err *);
int compose_spawn(struct compose_process *, const struct compose_cli *, struct compose_command, struct err *);
/* Does not wait. 1 while it runs, 0 once it has succeeded, or -1 and Compose's error. */
int compose_poll(struct compose_process *, struct err *);
/* Ends it, if it still runs. */
void compose_stop(struct compose_process *);

#endif

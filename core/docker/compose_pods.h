/* compose_pods.h - the pods of a Compose project (compose_file.c), in place of those that pods_open makes.
 *
 * Compose creates all containers and networks, with dlab's labels, so pods_close and the guard remove them. dlab starts
 * the agents. Once they have their rules, Compose starts the services in the order of their dependencies. */
#ifndef DLAB_COMPOSE_PODS_H
#define DLAB_COMPOSE_PODS_H

#include "compose_project.h"
#include "docker_pods.h"

/* For cluster.compose. The agents are running when it returns. Call pods_close in any case. */
[[nodiscard]] int compose_pods_open(struct pods *, const struct cluster *, struct err *);
/* Does not wait, because health checks may take long. */
[[nodiscard]] int compose_pods_start_services(const struct pods *, struct compose_process *, struct err *);
/* Waits for `docker compose stop`, which follows their dependencies, signals and grace periods. SIGINT kills them. */
void compose_pods_stop_services(struct pods *);
/* As fabric_ops.dial, to the node's first published port. */
int compose_pods_dial(const struct pods *, int node, struct dialled *);

/* --- compose_file.c: rewrites a Compose project so that each of its containers is part of a pod. Pure.
 *
 * Each container gets an agent as a further service. The agent takes over the networks, addresses, host names and
 * ports, and the container joins the agent's network namespace. So the firewall rules, and the node's address, outlive
 * a restart of the service. Replicas become services of their own, because each needs its own agent. */

/* The node's service in the result. The first replica keeps the name, for references such as volumes_from. */
const char *compose_service_key(const struct compose_node *);
/* The pods must have their names. The caller owns the result. */
json_t *compose_file_rewrite(const struct compose_project *, const struct pods *);

/* --- compose_watch.c: follows the services of a Compose project through the engine's events and logs.
 *
 * A service runs its image's own command, with no part of dlab in its container, so its agent cannot see it. This
 * reports in the agent's place, with the same words (docker/pod.h): up, ready, err and end. It also sees the starts
 * that dlab did not ask for, by Compose, a restart policy or the user.
 *
 * It also stops a service when another copy of it appears on its data (compose_data.c), and reports a `note`. */

struct compose_watch;

/* `word` is static, and `rest` is borrowed for the call. */
typedef void compose_report_fn(void *ctx, int node, const char *word, struct slice rest);

/* The pods are borrowed until compose_watch_close. NULL and an error. */
struct compose_watch *compose_watch_open(const struct pods *, compose_report_fn *, void *ctx, struct err *);
void compose_watch_close(struct compose_watch *); /* NULL is harmless */
/* False, with a note, while another copy of the service is running on its data. */
bool compose_watch_may_start(struct compose_watch *, int node);
/* Readable when a step has work to do. */
int compose_watch_fd(const struct compose_watch *);
/* Reports what has happened, without waiting. Also call it now and then when the descriptor is not readable. */
[[nodiscard]] int compose_watch_step(struct compose_watch *, struct err *);

#endif

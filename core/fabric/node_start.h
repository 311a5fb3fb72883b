/* node_start.h - the process of a node: its environment, its folder, its box. */
#ifndef DLAB_NODE_START_H
#define DLAB_NODE_START_H

#include "base/json.h"
#include "process/child.h"
#include "process/hoard.h"
#include "vtime/vtime.h"
#include "route.h"

enum { NODE_HOST_ENTRIES = NODES_MAX + 2 /* with HOSTNAME */ };

/* Of a node that speaks over raw sockets. */
struct node_door {
	int port;          /* where it listens */
	const char *peers; /* borrowed; where the others do */
	struct net *net;   /* borrowed; NULL: in the machine's network */
};

/* What outlives an incarnation in virtual time. Both are borrowed. */
struct node_storage {
	struct file_times *times;
	struct disk *disk; /* or NULL */
};

/* "n1=127.0.0.1:4711,n2=...", of a port for each node; owned by the caller. */
char *node_peers(const struct lanes *, const int *port);
/* Writes DLAB_HOST and each DLAB_HOST_NAME from such a text. Returns their number; the caller owns them. */
int node_host_variables(const char *peers, int node, char **entries);
/* The folder of a node, which is made when it is not there; owned by the caller. */
char *node_data_dir(const struct cluster *, int node);
/* Starts it, and tells the guard. Its environment is ours (in a box: what box.h lets through), plus
 *   DLAB_NODE      its name                    DLAB_SEED      where its chance begins, in this life
 *   DLAB_DATA_DIR  its folder                  DLAB_LOCKSTEP  1, on sim: it must say done
 *   DLAB_CONFIG    the test's, where there is  DLAB_NOW_MS    on sim: the time of the run
 *   DLAB_LISTEN, DLAB_PEERS: raw sockets       DLAB_BEGAN_MS  elsewhere: when the run began, since 1970
 *   DLAB_SESSION   guard.h                     DLAB_HOST...   with cluster.has_hosts
 * `door` is NULL for nodes that speak over lines. */
int node_start(const struct router *, int64_t now, int node, const struct node_door *, struct child *, struct err *);
/* The same for a node with threads and clocks of its own, on sim: it is told what it would be told elsewhere. Its
 * process is that of the vtime, which is to be ended first. */
int node_start_in_vtime(const struct router *, int64_t now, int node, const struct node_door *,
	const struct node_storage *, struct child *, struct vtime **, struct err *);
/* The environment that node_start would give it. Owned by the caller (command_free). */
char **node_environment(const struct router *, int64_t now, int node);
/* Whether it holds more than it may (hoard.h). Then `why` says so, and it is to be ended. */
bool node_hoards(const struct cluster *, const struct child *, int node, char why[HOARD_TEXT_MAX]);
/* All zero unless nodes run as separate users. */
struct user_ids node_user(const struct cluster *, int node);

/* --- start_report.c: how the nodes of a run started, as reports and run files give it:
 *
 *   {"method": "cold", "reason": "...", "fallback": true, "unconfirmed": true}
 *
 * The keys are the fields of struct launch_summary. All but the first may be absent. */

struct launcher;

/* Of the launcher's last run. Owned by the caller. */
json_t *start_report(const struct launcher *);
/* The reason, if the run fell back to cold starts; borrowed. Otherwise NULL. This and the next accept NULL. */
const char *start_report_fallback(const json_t *);
bool start_report_is_unconfirmed(const json_t *);

#endif

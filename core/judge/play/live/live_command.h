/* live_command.h - carries out a request or a fault of a live run, whether it is typed or comes from a saved run. */
#ifndef DLAB_LIVE_COMMAND_H
#define DLAB_LIVE_COMMAND_H

#include "trace/moment.h"
#include "live_load.h"

enum { LIVE_PENDING_MAX = 180 }; /* the remaining clients are the load's */

/* All zero but for the play. */
struct live_commands {
	struct play *play; /* borrowed */
	struct live_load load;
	struct moment now; /* as of the latest live_state */
};

struct live_effect {
	const struct op *op; /* the request that it has sent; or NULL */
	bool waits;          /* the line asks to wait for the reply */
	const char *remark;  /* for whoever typed the line, in the run's arena; or NULL */
	struct slice socket_reply; /* what a server of raw sockets has answered, in the run's arena */
};

struct run_state live_state(struct live_commands *);
/* Records the line, which has the full form (fault_command.h), and carries it out. -1 and an error if it is invalid. */
[[nodiscard]] int live_execute(struct live_commands *, struct slice line, struct live_effect *, struct err *);
/* For a replay: the wait that a command asks for, and `go`, which stops at the first event of its last instant. */
void live_await(struct play *, const struct live_effect *);
void live_go(struct play *, int64_t ns);
/* Sends an outside request to a node or ALL_NODES, and records it as a `send` line. NULL and why it was not sent. */
const struct op *live_send_outside(struct play *, int node, const json_t *body, bool is_refresh, struct err *);
/* Repeats a line that was recorded as a NOTE_REFRESH. */
void live_repeat_refresh(struct play *, struct slice line);
/* A request of the user or of the load. */
struct op *live_request(struct play *, int client, int node, struct slice body, int64_t timeout_ms);

#endif

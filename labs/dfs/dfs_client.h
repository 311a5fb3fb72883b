/* dfs_client.h - the clients of the lab dfs, and the checks on each reply that they get.
 *
 * To write a block, a client sends allocate, write and commit. To read one, it sends locate and read. Each file has one
 * writer, so the versions of a block are ordered by their commits. */
#ifndef DLAB_DFS_CLIENT_H
#define DLAB_DFS_CLIENT_H

#include "claims.h"
#include "lab.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_PLACEMENT = 1, RULE_LOAD_BALANCING = 2, RULE_UNIQUE_VERSIONS = 3, RULE_ATOMIC_COMMIT = 4,
	RULE_DURABLE_METADATA = 5, RULE_STARTUP = 6, RULE_PIPELINING = 8, RULE_ACKNOWLEDGED_WRITES = 9,
	RULE_FAILED_WRITES = 10, RULE_INTEGRITY = 11, RULE_THREE_REPLICAS = 12, RULE_DURABLE_REPLICAS = 13,
	RULE_REREPLICATION = 16, RULE_RACK_REPAIR = 17, RULE_LIVE_PIPELINES = 18, RULE_TOO_FEW_NODES = 19,
	RULE_PROMPT_REPORTS = 20, RULE_NO_STALE_REPLICAS = 21, RULE_GARBAGE_COLLECTION = 22, RULE_PLAIN_STORAGE = 23,
	RULE_VERIFIED_READS = 24, RULE_VERIFIED_COPIES = 25, RULE_THREE_RACKS = 27, RULE_DEGRADED_READS = 29,
	RULE_REBUILDING = 30, RULE_VERIFIED_FRAGMENTS = 31,
};

enum { DFS_COPIES = 3, DFS_FILES = 8, DFS_DIGITS = 64 };

/* One version of a block; in the run's arena. */
struct dfs_version {
	struct dfs_version *older; /* the previous allocation, of any block */
	int file, index;
	bool parity;
	bool is_torn;              /* n1 crashed inside its commit, whose reply therefore does not count */
	int64_t block, number;
	int pipeline[DFS_COPIES];
	const char *data;
	const struct op *allocate, *write, *commit; /* NULL: not sent */
	uint64_t located;          /* the latest locate_ok that has it; or 0 */
	lane_set corrupted;        /* the nodes on which the lab has damaged it */
	lane_set listed;           /* the nodes that any locate has listed for it */
};

/* The latest allocation, from which `older` leads to all others; or NULL. */
struct dfs_version *dfs_versions(struct play *);
/* Its commit was acknowledged. */
bool dfs_is_committed(const struct dfs_version *);
/* The number of blocks whose commit was acknowledged. */
int dfs_length(struct play *, int file);
lane_set dfs_data_nodes(struct play *);
lane_set dfs_pipeline(const struct dfs_version *);
/* The data nodes in the same rack, including this one. */
lane_set dfs_rack(struct play *, int node);
int dfs_count_racks(struct play *, lane_set);
/* "block 0 of /f1 (block 4, version 7)" */
const char *dfs_say(struct play *, const struct dfs_version *);

struct finding_subject dfs_subject(struct play *, const struct dfs_version *);
/* The message has the version's data as a string, or inside one. */
bool dfs_carries(const struct event *sent, const struct dfs_version *);

/* --- requests; the bodies are in the run's arena --- */
const char *dfs_allocate_body(struct play *, int file, int index, bool parity);
const char *dfs_write_body(struct play *, const struct dfs_version *);
const char *dfs_commit_body(struct play *, const struct dfs_version *);
const char *dfs_locate_body(struct play *, int file);
const char *dfs_read_body(struct play *, const struct dfs_version *, lane_set nodes);

/* --- replies; each operation must have succeeded --- */
/* Records the new version, and gives it `digits` of random data. */
struct dfs_version *dfs_check_allocate(struct play *, const struct op *, int digits);
void dfs_check_write(struct play *, const struct op *, const struct dfs_version *);
/* Checks the whole reply. Returns the version at one index and its nodes, or NULL if the file is shorter. */
struct dfs_version *dfs_check_locate(struct play *, const struct op *, int file, int index, lane_set *nodes);
void dfs_check_read(struct play *, const struct op *, const struct dfs_version *);

/* --- a part's next, each and again --- */
void dfs_next(struct play *, struct op *, struct rng *, struct buf *body, void *);
void dfs_each(struct play *, const struct op *);
int64_t dfs_again(struct play *, struct op *, void *);

#endif

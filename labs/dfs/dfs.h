/* dfs.h - what the files of the dfs lab share. */
#ifndef DLAB_DFS_H
#define DLAB_DFS_H

#include "claims.h"

/* --- dfs_client.c: the clients of the lab dfs, and the checks on each reply that they get.
 *
 * To write a block, a client sends allocate, write and commit. To read one, it sends locate and read. Each file has one
 * writer, so the versions of a block are ordered by their commits. */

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

/* --- dfs_load.c: steps with many concurrent requests or many blocks. They run only in the simulator --- */
/* Blocks of all sizes are written at the same time, and then read at the same time. All nodes must be up. */
void dfs_need_concurrent_io(struct play *, bool parity);
/* Call right after a data node has crashed. The blocks of /f0 and /f1 are repaired while a client keeps writing /f2. */
void dfs_need_repair_while_writing(struct play *);
/* Many blocks are written, and three nodes crash. Every block that still has a replica is repaired, and the others
 * return with their nodes. All nodes must be up. */
void dfs_need_mass_repair(struct play *);

/* --- dfs_overlaps.c: phases in which a crash or a write overlaps with the metadata server's background work.
 *
 * They need EXACT_TIME. */

/* The source and the target of a repair crash during the copy, and the block is repaired without them. No block may
 * exist yet. All nodes are up before and after. */
void dfs_interrupt_repair(struct play *);
/* Three nodes hold a stale, a committed and an uncommitted version of a block. Only the first may be deleted. All nodes
 * must be up. */
void dfs_write_during_collection(struct play *);

/* --- dfs_steps.c: the steps of the tests: requests that wait for their replies, and properties that must hold soon.
 *
 * Each step checks its replies, and fails the test if one is wrong. */

enum { DFS_REPAIR_MS = 10000, DFS_POLL_MS = 500 };

/* The data nodes that are up. */
lane_set dfs_live_nodes(struct play *);

/* --- requests that may fail --- */
struct op *dfs_attempt(struct play *, int node, const char *body);
const struct op *dfs_try_read(struct play *, int node, const struct dfs_version *, lane_set nodes);
/* If the request has failed, it must have this error. */
void dfs_need_error(struct play *, const struct op *, int code, int lesson_rule, const char *hint);

/* --- requests that must succeed --- */
const struct op *dfs_demand(struct play *, int node, const char *body);
/* Returns as dfs_check_locate. */
struct dfs_version *dfs_locate(struct play *, int file, int index, lane_set *nodes);
struct dfs_version *dfs_allocate(struct play *, int file, int index, bool parity, int digits);
void dfs_store(struct play *, struct dfs_version *);
void dfs_commit(struct play *, struct dfs_version *);
/* Allocates until the pipeline is up, and then stores and commits. */
struct dfs_version *dfs_write_block(struct play *, int file, int index, bool parity, int digits);
void dfs_write_blocks(struct play *, int n, bool parity, int digits);

/* --- placement --- */
void dfs_need_racks(struct play *, const struct dfs_version *, int racks);
void dfs_need_live_pipeline(struct play *, const struct dfs_version *);

/* --- properties of committed blocks --- */
/* Looks at one block. Returns false and fills in the finding if the property does not hold yet. */
typedef bool dfs_block_check(struct play *, struct dfs_version *, lane_set listed, struct finding *);
dfs_block_check dfs_is_readable, dfs_is_placed, dfs_is_served, dfs_is_in_three_racks, dfs_has_no_stale_replicas;
/* The property holds for every block within DFS_REPAIR_MS, or within a longer limit. */
void dfs_need_for_all(struct play *, dfs_block_check *, int64_t limit_ms);
void dfs_need_soon_for_all(struct play *, dfs_block_check *);
/* Every block has its copies, and each listed node returns it. */
void dfs_need_repair(struct play *);
void dfs_outlast_safe_mode(struct play *);

#endif

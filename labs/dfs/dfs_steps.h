/* dfs_steps.h - the steps of the tests: requests that wait for their replies, and properties that must hold soon.
 *
 * Each step checks its replies, and fails the test if one is wrong. */
#ifndef DLAB_DFS_STEPS_H
#define DLAB_DFS_STEPS_H

#include "dfs_client.h"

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

/* dfs_client.h - the clients of the lab dfs, and the checks on each reply that they get.
 *
 * To write a block, a client sends allocate, write and commit. To read one, it sends locate and read. Each file has one
 * writer, so the versions of a block are ordered by their commits. */
#ifndef DLAB_DFS_CLIENT_H
#define DLAB_DFS_CLIENT_H

#include "lab.h"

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

/* dag.h - what the files of the dag lab share. n1 is the driver, and the other nodes are executors. */
#ifndef DLAB_LAB_DAG_H
#define DLAB_LAB_DAG_H

#include "claims.h"
#include "kit.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_CORRECT_OUTPUT = 1, RULE_TERMINATION = 2, RULE_LAZY = 3, RULE_DISTRIBUTION = 4, RULE_IDEMPOTENCE = 6,
	RULE_MALFORMED = 7, RULE_STAGE_BOUNDARIES = 9, RULE_DIRECT_SHUFFLE = 10, RULE_NO_REPEATED_WORK = 11,
	RULE_CACHING = 12, RULE_SCARCE_MEMORY = 13, RULE_SHUFFLE_REUSE = 14, RULE_CORRECT_RECOVERY = 16,
	RULE_LIVENESS = 17, RULE_MINIMAL_RECOVERY = 18, RULE_CACHING_AGAIN = 19,
};

enum {
	DRIVER = 0,
	PARTITIONS = 6, PAGE_WORDS = 8, /* the lesson's constants */
	JOB_MS = 20000,                 /* the lesson's bound on a job */
	RDDS_MAX = 200, PAIRS_MAX = 150
};

enum rdd_op { RDD_READ, RDD_MAP, RDD_MAP_VALUES, RDD_FILTER, RDD_REDUCE, RDD_JOIN };

struct pair { int64_t key, value; };

struct rdd {
	int id;                       /* the grader's number, from 1 in the order of definition */
	long long name;               /* the ID in requests; usually the same */
	enum rdd_op op;
	const struct rdd *parents[2]; /* NULL where there is none */
	int64_t param;
	bool partitioned;             /* every pair is in partition key % PARTITIONS */
	struct pair *pairs;           /* of a sequential run, sorted */
	size_t count;
};

/* --- the lineage graph and its sequential results (dag_graph.c). They are kept in play_data --- */

/* These define an RDD at n1. */
const struct rdd *rdd_read(struct play *);
const struct rdd *rdd_read_from(struct play *, int64_t page); /* the checks on repeated reads then no longer apply */
const struct rdd *rdd_derive(struct play *, enum rdd_op, const struct rdd *parent);
const struct rdd *rdd_join(struct play *, const struct rdd *left, const struct rdd *right);
const struct rdd *rdd_derive_with(struct play *, enum rdd_op, const struct rdd *parent, int64_t param);
/* Defines so many RDDs with random operations and parents. Returns the ID of the first. */
int rdd_random_graph(struct play *, int count);
/* A live check's `ended`: adds the RDD that n1 has defined, and ignores the replies of executors. */
void rdd_live_ended(struct play *, struct op *);

/* NULL if there is no such RDD. */
const struct rdd *rdd_by_id(struct play *, int64_t id);
const struct rdd *rdd_by_name(struct play *, int64_t name);
const struct rdd *rdd_requested(struct play *, const struct op *);
const char *rdd_definition(struct play *, const struct rdd *);
/* "RDD 3 = reduce(2)" */
const char *say_rdd(struct play *, const struct rdd *);
struct finding_subject rdd_subject(struct play *, const struct rdd *, const struct op *request);
bool rdd_is_wide(const struct rdd *child, const struct rdd *parent);
int pair_compare(const void *, const void *);
/* A copy of the RDD, with the pairs that it would have if these pages were empty. */
const struct rdd *rdd_without_pages(struct play *, const struct rdd *, const int64_t *pages, size_t count);

/* --- the checks (dag_checks.c) --- */

/* The end of a hint, if the run has unusual IDs; otherwise "". */
const char *note_on_ids(struct play *);
/* A successful reply to `collect` or `stages` is correct. Other operations pass. */
void need_correct_reply(struct play *, const struct op *);

/* From the job's start on, a page is requested again only if one of the crashed nodes had read it. Judged only where
 * time is exact, because elsewhere a timeout can repeat any task. */
void need_no_rereads(struct play *, const struct op *job, lane_set crashed, int lesson_rule, const char *rule,
	const char *hint);
/* The same, for one request. */
void need_no_reread(struct play *, const struct op *job, const struct event *read, lane_set crashed, int lesson_rule,
	const char *rule,
	const char *hint);
/* The page that the event asks for; -1 if it is no such request. */
int64_t page_of(struct play *, const struct event *);
constexpr lane_set ANY_READER = ~(lane_set)0;
/* The first request for a page from this place in the trace on, by one of these nodes; NULL if there is none. */
const struct event *first_read(struct play *, uint64_t from, lane_set readers);

/* --- wrong results that lack whole pages (dag_lost_pages.c) --- */

/* A hint, if these sorted pairs are the job's result without pages whose reads went unanswered; otherwise NULL. */
const char *ask_about_lost_pages(struct play *, const struct op *job, const struct rdd *, const struct pair *seen,
	size_t count);

/* --- reuse between jobs that run one at a time (dag_reuse.c) --- */

struct reuse *reuse_new(struct play *);
/* n1 has acknowledged `cache` for this RDD. */
void reuse_mark(struct reuse *, const struct rdd *);
/* The finished job for this RDD has read no page whose data earlier jobs have left in a cache or a shuffle output,
 * unless a crashed node had read it. Call it for every job on the RDD's graph. */
void need_reuse(struct play *, struct reuse *, const struct op *job, const struct rdd *, lane_set crashed);

#endif

/* scheduler.h - what the files of the scheduler lab share. */
#ifndef DLAB_SCHEDULER_H
#define DLAB_SCHEDULER_H

#include "claims.h"

/* --- scheduler_rules.c: a cluster as its machines know it, and the rules for a scheduler's decisions.
 *
 * The grader sends one request at a time and repeats it until it is answered, so a correct scheduler knows exactly this
 * state. Each decision is checked by itself, and ties may be broken in any way. */

/* The numbers of the lesson's rules. */
enum {
	RULE_NO_OVERCOMMIT = 1, RULE_NO_TASK_TWICE = 2, RULE_FIFO = 3, RULE_RESERVATION = 4, RULE_WORK_CONSERVATION = 5,
	RULE_FAIRNESS = 7, RULE_CAPACITY = 8, RULE_LIMIT = 9, RULE_DELAY = 10, RULE_BOUNDED_WAIT = 11, RULE_VICTIMS = 12,
	RULE_ONLY_FOR_GUARANTEE = 13, RULE_VICTIMS_KEEP_GUARANTEE = 14, RULE_NO_KILL_IN_VAIN = 15, RULE_RECLAIMING = 16,
	RULE_IDEMPOTENCE = 18, RULE_REPORTS = 19, RULE_WORK_PRESERVING_RESTART = 20, RULE_MALFORMED = 21,
	RULE_EXPIRY = 23, RULE_ORPHANS = 24, RULE_RETURN = 25, RULE_EXPIRY_RESTART = 26,
};

enum { MACHINES_MAX = 18, QUEUES_MAX = 10, JOBS_MAX = 70 };
enum { LOCALITY_DELAY = 5 }; /* heartbeats for which a job passes up remote machines */

struct yarn_queue {
	const char *name;
	int guarantee, limit;
	bool is_fair, preempts;
};

struct yarn_job {
	const char *name;
	const struct yarn_queue *queue;
	int tasks, memory;
	unsigned local; /* a bit for each machine that has its input; 0: it runs anywhere */
	int running[MACHINES_MAX], finished[MACHINES_MAX];
	/* Tasks that still run on an expired machine, and those that finished there. The scheduler counts neither. */
	int orphans[MACHINES_MAX], uncounted[MACHINES_MAX];
	/* Heartbeats since its submission or its last local launch. A heartbeat without a reply makes this a range. */
	int least_wait, most_wait;
	int wait_without_task; /* those of least_wait at which it had no pending task */
};

struct yarn {
	struct yarn_queue queues[QUEUES_MAX];
	struct yarn_job jobs[JOBS_MAX]; /* in order of submission */
	int memory[MACHINES_MAX];       /* of m1, m2, ... */
	/* The job for which each machine's latest heartbeat could have tried to preempt, but killed nothing; or NULL. */
	const struct yarn_job *left_waiting[MACHINES_MAX];
	int queue_count, job_count, machine_count;
	unsigned expired;     /* a bit for each machine that has expired and not yet reported that it is empty */
	unsigned lost_reply;  /* a bit for each machine that is repeating its heartbeat */
	uint64_t decided;     /* the last reply that was checked */
	bool has_similar_names; /* those of jobs and queues are prefixes of each other, or numbers */
	const char *repeated; /* the last known name that was sent again; or NULL */
	const char *suspect;  /* a question that precedes the hint of any failure; or NULL */
};

int yarn_queue_usage(const struct yarn *, const struct yarn_queue *);
/* Checks the reply to a machine's heartbeat, and carries out its kills and launches. */
void yarn_apply_reply(struct play *, struct yarn *, int machine, const struct op *);
/* A job for which any scheduler can and must make room on some machine, by preemption; or NULL. */
const struct yarn_job *yarn_owed_room(struct play *, struct yarn *);
/* The machine's running tasks become orphans. */
void yarn_expire(struct yarn *, int machine);
/* The scheduler may have processed a heartbeat, but the machine has received no reply. */
void yarn_lose_reply(struct yarn *, int machine);

/* --- scheduler_client.c: the client of the lab scheduler, which plays the administrator, the users and all machines.
 *
 * It repeats each request until it is answered, and checks each reply to a heartbeat (scheduler_rules.c). */

enum { RANDOM_JOBS = 12 }; /* the most that a random workload submits */

struct yarn_client {
	int workload; /* which of its workloads the randomized test has drawn */
	struct yarn yarn;
	int64_t storm_until_ns; /* on the storm clock; 0: every request must be answered */
	unsigned loss_percent;  /* of the replies that the client discards */
	bool discards_next;     /* the client discards the next reply */
	bool restarts;          /* n1 crashes after every reply that changes something */
	bool repeats_names;     /* random steps include requests with a known name */
	bool tears;             /* n1 crashes between two files while it handles each request for the first time */
};

struct yarn_client *yarn_client(struct play *);
struct yarn *yarn_of(struct play *);
int yarn_between(struct play *, int least, int most);
/* Whether the storm still lasts. Ends it when its time is up. */
bool yarn_is_stormy(struct play *);

const struct yarn_queue *yarn_add_queue(struct play *, struct yarn_queue);
void yarn_submit(struct play *, struct yarn_job);
#define QUEUE(...) yarn_add_queue(p, (struct yarn_queue){ __VA_ARGS__ })
#define JOB(...) yarn_submit(p, (struct yarn_job){ __VA_ARGS__ })

void yarn_add_machines(struct play *, int count, int memory);
/* Each task on the machine finishes with this probability, and then the machine reports. */
void yarn_heartbeat(struct play *, int machine, unsigned finish_percent);
void yarn_rounds(struct play *, int count, unsigned finish_percent);

/* Three machines, some queues and one job. */
void yarn_begin_random(struct play *);
void yarn_submit_random(struct play *);
/* A heartbeat, a new job, or a known name sent again. */
void yarn_random_step(struct play *);

/* --- scheduler_expiry.c: the optional part of the lab scheduler: machines that fail --- */
extern const struct test scheduler_expiry_tests[];

#endif

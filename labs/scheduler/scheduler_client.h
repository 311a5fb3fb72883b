/* scheduler_client.h - the client of the lab scheduler, which plays the administrator, the users and all machines.
 *
 * It repeats each request until it is answered, and checks each reply to a heartbeat (scheduler_rules.h). */
#ifndef DLAB_SCHEDULER_CLIENT_H
#define DLAB_SCHEDULER_CLIENT_H

#include "scheduler_rules.h"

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

#endif

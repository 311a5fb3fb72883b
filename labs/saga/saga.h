/* saga.h - what the files of the saga lab share. n1 is the orchestrator, and n2 to n4 are the services. */
#ifndef DLAB_LAB_SAGA_H
#define DLAB_LAB_SAGA_H

#include "claims.h"
#include "kit.h"
#include "phase.h"
#include "query.h"

enum {
	ORCHESTRATOR = 0, LEGS = 3, /* of a trip; the service for leg i runs on node i + 1 */
	CAPACITY = 1000,
	FIRST_TRIP = 101,
	GIVE_UP_MS = 1000, /* the lesson's timeout for a step */
	FINISH_MS = 5000   /* the lesson's bound on finishing a trip */
};

/* The numbers of the lesson's rules. */
enum {
	RULE_CONSERVATION = 1, RULE_SALE = 2, RULE_IDEMPOTENCE = 3, RULE_COMPENSATION = 4, RULE_TOMBSTONES = 5,
	RULE_DURABILITY = 6, RULE_MESSAGES = 8, RULE_STATUS = 10, RULE_FORWARD_ORDER = 11, RULE_BACKWARD_ORDER = 12,
	RULE_VALIDITY = 13, RULE_TERMINATION = 14, RULE_ATOMICITY = 15, RULE_NO_BLOCKING = 16,
	RULE_RETRANSMISSION = 17, RULE_GIVING_UP = 18,
	RULE_RECOVERY = 19, RULE_HOLDS = 21, RULE_CONFIRMATION = 22, RULE_NO_EXPIRY = 23, RULE_ONE_DECISION = 24,
	RULE_TIMEOUT = 25, RULE_RELEASE = 26, RULE_MALFORMED = 27,
};

enum method { SAGA, TCC, METHODS };

/* The ID of the n-th trip, from 0. Most are consecutive, but one is 0, and one equals another in its low 32 bits. */
int64_t trip_id(size_t n);

/* --- one service, with the grader as its orchestrator (saga_service.c) --- */

struct stock { int64_t free, held, sold; };

/* The counters in a reply to `stock`. Fails the test if there is no valid reply. */
struct stock stock_of(struct play *, const struct op *);
bool stock_equals(struct stock, struct stock);
const char *say_stock(struct play *, struct stock);
/* Shorter, for a claim. */
const char *say_counters(struct play *, struct stock);

enum { WITH_REFUNDS = 1, WITH_RESERVATIONS = 2, WITH_CRASHES = 4 };

/* Sends one service random requests, and compares each reply and the stock after it with a sequential model. */
void service_exercise(struct play *, unsigned features, int requests);
/* n2 crashes after each file write of a sale, at first with no files. All units are free afterwards. */
void service_crash_in_first_sale(struct play *);
/* Later phases, with the same service and model, which are kept in play_data. */
void service_stay_idle(struct play *);
void service_add_many_trips(struct play *);
void service_repeat_all(struct play *);

/* --- whole trips (saga_trips.c). They are kept in play_data --- */

/* For each service, the first place in the trace at which a message was sent; 0: never. Those of n1 after `asked` count
 * only if they arrived, because a crash between two files may take back a step whose messages were all lost. */
struct leg {
	int64_t units;
	uint64_t asked, undo, confirm;                /* by n1 */
	uint64_t granted, refused, undone, confirmed; /* by the service */
	uint64_t arrived;                             /* where the service first received buy or try_reserve */
};

enum trip_state { TRIP_UNKNOWN, TRIP_PENDING, TRIP_BOOKED, TRIP_FAILED, TRIP_STATES };

struct trip {
	int64_t id;
	enum method method;
	struct leg legs[LEGS];
	const struct op *requested, *accepted; /* the first request to book it, and the first acknowledged one */
	const struct op *finished;             /* the first status that was booked or failed */
	enum trip_state outcome;
	bool is_disturbed; /* in a live run: a client has sent its own step, or an invalid booking, so it is not checked */
};

/* A new trip, in the run's arena. If there are too many, the latest one again. */
struct trip *trip_new(struct play *, enum method, const int64_t units[LEGS]);
/* One of the latest trips, chosen by `draw`; NULL if there is none. */
struct trip *trip_recent(struct play *, uint64_t draw);
/* The body of the request that books it. */
const char *trip_request(struct play *, const struct trip *);
/* The safety rules, for the run so far. */
void need_trip_rules(struct play *);
/* The trip is finished within the time, unless n1 never accepted it. */
void need_finished(struct play *, struct trip *, int64_t limit_ms);
/* In a run without faults, a trip that no service refuses is booked. */
void need_booked(struct play *, struct trip *);
/* In a run without faults, n1 cancels a refused trip without waiting for the timeout. */
void need_prompt_cancel(struct play *, struct trip *);
/* Sends the request of every trip again. */
void trips_repeat(struct play *);
/* Ends all faults. Every trip must finish, and each service must have sold exactly the units of the booked trips. */
void need_balanced_books(struct play *, int64_t limit_ms);

/* The same safety rules as a live check: its `applies`, `request`, `each` and `watch`. */
bool trips_have_services(struct play *);
void trips_live_request(struct play *, struct op *);
void trips_live_each(struct play *, const struct op *);
void trips_live_watch(struct play *, const struct event *);
/* For `broken_assumption`. Only the rule against giving up early depends on time. */
const char *trips_live_wrong_time(struct play *);

#endif

#include "schedule_run.h"

enum {
	CLIENTS_MOST = 4, CONCURRENT_MOST = 3,
	RATE_PER_REQUEST =
		7, /* a round gets one request for each 7 per second of the full workload, so it is never busier */
	STAGGER_US = 20,      /* between the requests of a round, so that each is a step of its own */
};

static int concurrent_requests(const struct workload *plan, int clients)
{
	int most = clients < CONCURRENT_MOST ? clients : CONCURRENT_MOST;
	return plan->rate > 0 && plan->rate < most * RATE_PER_REQUEST ? 1 + (int)(plan->rate / RATE_PER_REQUEST) : most;
}

int64_t short_workload_due_ns(const struct workload *plan, int client, int64_t request)
{
	int clients = plan->clients < CLIENTS_MOST ? plan->clients : CLIENTS_MOST;
	int per_round = concurrent_requests(plan, clients);
	int64_t turn = client + request * clients, round = 1 + turn / per_round;
	if (client >= clients || round >= WORKLOAD_ROUNDS)
		return -1;
	return round * plan->duration_ms * NS_PER_MS / WORKLOAD_ROUNDS + turn % per_round * STAGGER_US * NS_PER_US;
}

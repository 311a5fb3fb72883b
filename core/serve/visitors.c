#include "audience.h"

#include <stdio.h>

enum { REQUEST_EVERY_MS = 1000, REFRESH_EVERY_MS = 200, VISITOR_BURST = 5 };

static bool is_present(const struct visitor *v, int64_t now_ns)
{
	return v->seen_ns && now_ns - v->seen_ns < VISITOR_ABSENT_S * NS_PER_S;
}

int visitors_at(const struct visitors *all, int node)
{
	int64_t now_ns = clock_ns();
	int count = 0;
	for (const struct visitor *v = all->seat; v < all->seat + VISITORS_MAX; v++)
		count += v->node == node && is_present(v, now_ns);
	return count;
}

void visitors_dismiss(struct visitors *all)
{
	for (struct visitor *v = all->seat; v < all->seat + VISITORS_MAX; v++)
		*v = (struct visitor){ .pending = v->pending };
}

static int least_used_node(const struct visitors *all)
{
	int best = LANE_NONE;
	for (int node = 0; node < NODES_MAX; node++)
		if ((all->nodes & lane_bit(node)) && (best == LANE_NONE || visitors_at(all, node) < visitors_at(all, best)))
			best = node;
	return best;
}

static int seats_of_peer(const struct visitors *all, uint64_t peer)
{
	int count = 0;
	for (const struct visitor *v = all->seat; v < all->seat + VISITORS_MAX; v++)
		count += v->peer == peer;
	return count;
}

/* A seat of the address with the most, if that is at least two more than the newcomer's address has; or NULL. */
static struct visitor *surplus_seat(struct visitors *all, uint64_t newcomer)
{
	struct visitor *found = NULL;
	int most = seats_of_peer(all, newcomer) + 1;
	for (int i = VISITORS_MAX - 1; i >= 0 && most <= VISITORS_MAX / 2; i--) {
		int seats = seats_of_peer(all, all->seat[i].peer);
		if (seats > most) {
			most = seats;
			found = &all->seat[i];
		}
	}
	return found;
}

struct visitor *visitors_admit(struct visitors *all, const char *id, uint64_t peer, int former_node)
{
	int64_t now_ns = clock_ns();
	struct visitor *oldest = all->seat;
	for (struct visitor *v = all->seat; v < all->seat + VISITORS_MAX; v++) {
		if (v->seen_ns && strncmp(v->id, id, VISITOR_ID_BYTES) == 0 && (*id || v->peer == peer)) {
			v->seen_ns = now_ns;
			return v;
		}
		if (v->seen_ns < oldest->seen_ns)
			oldest = v;
	}
	struct visitor *seat = is_present(oldest, now_ns) ? surplus_seat(all, peer) : oldest;
	if (!seat)
		return NULL;
	*seat = (struct visitor){ .peer = peer, .pending = seat->pending };
	bool keeps_node = former_node != LANE_NONE && (all->nodes & lane_bit(former_node));
	seat->node = keeps_node ? former_node : least_used_node(all);
	seat->seen_ns = now_ns;
	snprintf(seat->id, sizeof seat->id, "%s", id);
	return seat;
}

/* A token bucket, kept as the time at which it is full again. */
static bool take_allowance(int64_t *full_ns, int64_t every_ms)
{
	int64_t now_ns = clock_ns();
	int64_t next_ns = (*full_ns > now_ns ? *full_ns : now_ns) + every_ms * NS_PER_MS;
	if (next_ns - now_ns > VISITOR_BURST * every_ms * NS_PER_MS)
		return false;
	*full_ns = next_ns;
	return true;
}

bool visitor_may_request(struct visitor *v)
{
	return take_allowance(&v->requests_ns, REQUEST_EVERY_MS);
}

bool visitor_may_refresh(struct visitor *v)
{
	return take_allowance(&v->refreshes_ns, REFRESH_EVERY_MS);
}

/* sim_machine.c - faults of a simulated node's machine: its clock and its disk. */
#include "fabric_sim.h"

#include <stdlib.h>

enum { PURPOSE_POWER = 50, PURPOSE_FLIP = 51 };

void sim_clock_fault(struct fabric *f, const struct fault *fault)
{
	router_clock_fault(&f->router, f->now, fault);
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if ((fault->from & lane_bit(i)) && f->own[i].vtime) {
			vtime_set_clock(f->own[i].vtime, f->now, &f->router.node[i].clock.local);
			own_stir(f, i); /* its next deadline may have moved */
		}
}

struct disk *sim_disk(struct fabric *f, int node)
{
	if (f->cluster.has_disks && !f->disk[node]) {
		char *folder = node_data_dir(&f->cluster, node);
		f->disk[node] = disk_new(folder);
		free(folder);
	}
	return f->disk[node];
}

/* It depends on the time and not on earlier faults, so a fault does the same damage in a shrunk run. */
static uint64_t damage_seed(const struct fabric *f, int purpose, int node)
{
	uint64_t seed = rng_derive(rng_derive(f->cluster.seed, (uint64_t)purpose), (uint64_t)node);
	return rng_derive(seed, (uint64_t)(f->now / NS_PER_MS));
}

static void report_damage(struct fabric *f, int node, int kind, const char *verb, struct buf *damage, const char *none)
{
	char *text = damage->n ? xasprintf("%s %s", verb, buf_cstr(damage)) : xstrdup(none);
	router_say(&f->router, f->now, EVENT_NOTE, node, damage->n ? kind : 0, slice_of(text));
	free(text);
	buf_done(damage);
}

static void lose_power(struct fabric *f, int node, const struct fault *fault)
{
	struct buf damage = BUF_EMPTY;
	sim_net_power_off(f, node);
	if (f->child[node].pid) {
		if (f->slow)
			slow_abort_step(f, node, true);
		router_say(&f->router, f->now, EVENT_KILL, node, 0, SLICE_NONE);
		sim_end_node(f, node, EXIT_POWER_LOSS);
	}
	(void)disk_lose_power(sim_disk(f, node), (enum disk_loss)fault->loss, damage_seed(f, PURPOSE_POWER, node), &damage,
		&f->failure);
	report_damage(f, node, fault->kind, "lost", &damage, "lost no data");
}

static void corrupt(struct fabric *f, int node, const struct fault *fault)
{
	struct buf damage = BUF_EMPTY;
	/* or a second flip would undo the first */
	f->flips_now = f->flipped_ms == f->now / NS_PER_MS ? f->flips_now + 1 : 0;
	f->flipped_ms = f->now / NS_PER_MS;
	(void)disk_flip_bit(sim_disk(f, node), fault->type, rng_derive(damage_seed(f, PURPOSE_FLIP, node), f->flips_now),
		&damage, &f->failure);
	report_damage(f, node, fault->kind, "has a flipped bit:", &damage,
		*fault->type ? "is not corrupted: that file is missing or empty" : "is not corrupted: it has stored no data");
}

int sim_disk_fault(struct fabric *f, const struct fault *fault, struct err *e)
{
	if (fabric_check_fault(&fabric_sim, &f->cluster, fault->kind, e) != 0)
		return -1;
	for (int i = 0; i < f->cluster.lanes->nodes; i++)
		if (fault->from & lane_bit(i))
			(fault->kind == FAULT_POWERLOSS ? lose_power : corrupt)(f, i, fault);
	return 0;
}

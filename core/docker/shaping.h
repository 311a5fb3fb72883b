/* shaping.h - from the rules of links to what nft, iptables and tc are told. Pure: it only writes text.
 *
 * Who does what, the first that the machine can:
 *   cut                   nftables at the receiver's input, iptables there          the agent of the receiver
 *   loss                  netem at the sender, nftables or iptables at the receiver  the agent of the sender
 *   doubles               netem, where several may stand in one tree                the agent of the sender
 *   latency, reordering   netem                                                     the agent of the sender
 *   rate                  netem, htb alone                                          the agent of the sender
 *   late                                                                            the agent of the sender
 *
 * A cut is made where messages arrive: there nobody tells the sender, as on a real network. netem stands below one
 * htb class for each peer; a class and its filter are made once, netem is changed in place, so no queue is lost.
 * A broadcast leaves as one packet and passes no class, so only the firewall can lose it, and nothing delays it. */
#ifndef DLAB_SHAPING_H
#define DLAB_SHAPING_H

#include "fabric/link.h"

#define SHAPING_CLEAR_TC "qdisc del dev eth0 root\n"
#define SHAPING_CLEAR_TC_OF "qdisc del dev eth%d root\n"

enum { POD_NETWORKS_MAX = 16 };

/* A pod of a Compose project may be on any number of networks. Its devices are eth0, eth1 and so on, in any order. */
struct pod_networks {
	int n;
	char address[POD_NETWORKS_MAX][16];
	uint32_t broadcast[POD_NETWORKS_MAX]; /* of each one's network, in network byte order */
};

/* The pod's k'th address; NULL after its last. Without `networks`, each pod has just the one in `address`. */
static inline const char *pod_address(const char (*address)[16], const struct pod_networks *networks, int pod, int k)
{
	if (networks)
		return k < networks[pod].n ? networks[pod].address[k] : NULL;
	return k == 0 ? address[pod] : NULL;
}

struct shaping {
	bool nft, iptables; /* one of them at most */
	bool netem, netem_doubles;
	bool htb;           /* asked for where netem is missing */
	bool in_order;      /* netem is not used, because its delays would reorder messages */
};

/* One pod, as its scripts need to know it. */
struct shaped_pod {
	const struct lanes *lanes;      /* borrowed */
	const char (*address)[16];      /* borrowed; of every pod: the nodes', then the clients' where there is one */
	const struct pod_networks *networks; /* borrowed; by pod; or NULL */
	bool is_unconfined;             /* the node may reach other hosts than its peers */
	int pods;
	int me;
	struct network clients;         /* between the clients' pod and every other */
	lane_set silent;                /* nodes whose host has crashed: they are cut off from all others */
	bool may_broadcast;             /* by UDP, which includes multicast */
	bool rooted;                    /* the htb stands */
	lane_set classed;               /* peers that have a class */
};

/* FAULT_BITs of what the agents must do themselves. */
unsigned shaping_agent_kinds(const struct shaping *);
/* The tool that cuts: "nft", "iptables"; NULL: the agents do. static */
const char *shaping_cut_tool(const struct shaping *);
/* The pod's k'th address; NULL after its last. */
const char *shaping_address(const struct shaped_pod *, int pod, int k);
/* For that tool. The node may speak to its peers only, unless it is unconfined. */
void shaping_print_base(struct buf *, const struct shaped_pod *, const struct shaping *);
/* The script that undoes shaping_print_cuts, so that the base rules can be loaded again. */
const char *shaping_clear_firewall(const struct shaping *);
/* Likewise. Cuts and, without netem, losses: one atomic script that can be repeated.
 * False: nothing is dropped by it. */
bool shaping_print_cuts(struct buf *, const struct shaped_pod *, const struct shaping *, const struct link *);
/* What tc does to messages to every peer. Nothing is written when nothing was ever shaped. */
void shaping_print_tc(struct buf *, struct shaped_pod *, const struct shaping *, const struct link *);
/* Scripts that fail where netem is missing, or may not double beside another netem. */
const char *shaping_probe_netem(void);   /* static */
const char *shaping_probe_doubles(void); /* static */
const char *shaping_probe_htb(void);     /* static */
/* "cuts by nftables, delays by netem" */
void shaping_print_status(struct buf *, const struct shaping *);

#endif

/* waiting_requests.h - checks that requests are served while others, or crashes, keep coming. */
#ifndef DLAB_WAITING_REQUESTS_H
#define DLAB_WAITING_REQUESTS_H

#include "lab.h"

/* Two streams of transfers overlap, so that the accounts are never all unlocked. */
void read_among_transfers(struct play *);

/* After a workload with crashes: the transfers without a reply do not outnumber the requests with one. */
void need_service_between_crashes(struct play *);

#endif

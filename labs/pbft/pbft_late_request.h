/* pbft_late_request.h - requests that reach a backup only after their pre_prepare. */
#ifndef DLAB_PBFT_LATE_REQUEST_H
#define DLAB_PBFT_LATE_REQUEST_H

#include "lab.h"

/* Call it last, in a run without faults: its reads have no operation in the history. Needs exact time. */
void pbft_need_late_requests(struct play *);

#endif

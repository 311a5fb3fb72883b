/* pbft_ignored_request.h - the primary serves other clients, but never orders one request. */
#ifndef DLAB_PBFT_IGNORED_REQUEST_H
#define DLAB_PBFT_IGNORED_REQUEST_H

#include "kit.h"

/* For the end of a test without faulty replicas, after its checks. Does nothing without exact time. */
void pbft_need_ignored_request_noticed(struct play *);

#endif

/* page_requests.h - derives the page's forms, and the reads that it repeats, from a lab's table of requests. */
#ifndef DLAB_PAGE_REQUESTS_H
#define DLAB_PAGE_REQUESTS_H

#include "served_requests.h"

enum { PAGE_READS_MAX = 2 };

/* [{type, says, reads, control, all, nodes, fields: [{name, type, optional, example, source}]}], the most useful
 * request first. A shared run has no control requests. The caller owns it. */
json_t *page_forms(const struct served_requests *, bool is_shared);
/* {TYPE: {answer: [{name, type}]}}, with the members of lab_page.h that the lab has set. The caller owns it. */
json_t *page_types(const struct served_requests *);
/* The bodies of the requests that show a node's state. The caller owns the list. */
json_t *page_reads(const struct served_requests *);
/* The nodes that serve the most useful request; never empty. */
lane_set page_home_nodes(const struct served_requests *);
/* Where the page of `node` sends such a request: to that node, ALL_NODES, or ANY_NODE if only others serve it. */
int page_target(const struct served_requests *, const char *type, int node);

#endif

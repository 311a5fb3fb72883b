/* request_list.h - the list below a picture: the latest requests of clients, or in a live run the log of all that has
 * happened (pictures/experiment_log.h). */
#ifndef DLAB_REQUEST_LIST_H
#define DLAB_REQUEST_LIST_H

#include "pictures/experiment_log.h"
#include "node_summary.h"

struct request_list {
	struct experiment_log log; /* outside a live run, it has a line for each request */
	bool is_live;
};

void request_list_read(struct request_list *, const struct cluster_state *);
/* The newest `lines` of it, below a line that says if there are earlier ones. A demo's claims take their place if they
 * fit into the rectangle, and then it returns false. */
bool request_list_draw(const struct request_list *, const struct cluster_state *, struct rect, int lines);

#endif

/* views.h - the part of need_views (kit.h) that holds whatever the faults and the timing. */
#ifndef DLAB_VIEWS_H
#define DLAB_VIEWS_H

#include "judge/play/kit.h"

/* The reply lists only nodes, and those that it suspects also as alive. `since` is where the finding's story begins. */
void need_consistent_list(struct play *, const struct views *, const struct op *, uint64_t since);

#endif

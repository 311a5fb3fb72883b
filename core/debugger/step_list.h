/* step_list.h - a stored run as its nodes' steps: each input, the function that handled it, and what that did.
 *
 *      16  0.009 s  n2 got request time=1 from n1                on_request  lamport.py:40
 *   >  17             sent ack time=3 to n1  [n2 acknowledged it]            lamport.py:44
 */
#ifndef DLAB_STEP_LIST_H
#define DLAB_STEP_LIST_H

#include "trace/store/store.h"
#include "verdict/verdict_layout.h"

struct step_list;

/* The trace and the layout's style are borrowed until step_list_free. */
struct step_list *step_list_new(struct store_run *, const struct trace *, struct verdict_layout);
void step_list_free(struct step_list *);

/* The step that `dlab debug` stops in (cited_steps.h), or that of another node; 0: the verdict cites none. */
uint64_t step_list_first_cited(const struct step_list *, int node);
/* The number under which the verdict has that step's input or output. */
uint64_t step_list_cited_event(const struct step_list *, uint64_t step);
/* The accused node's step that broke the rule; 0 if that is its first cited step, or unknown. */
uint64_t step_list_failing(const struct step_list *);
/* Whether an event begins an entry: it is a step, or something that the lab did. */
bool step_list_has(const struct step_list *, uint64_t seq);
/* A brief entry has only its first outputs and the cited ones. Returns the rows; the buffer may be NULL. */
int step_list_print(struct buf *, const struct step_list *, uint64_t seq, bool is_brief);
/* The entries behind the explanation's most important events, in at most that many rows. The steps that received the
 * finding's subject, and are not among those, go to `arrivals` under a heading. */
void step_list_print_summary(struct buf *, struct buf *arrivals, const struct step_list *, int rows);

#endif

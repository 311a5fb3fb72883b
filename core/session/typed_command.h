/* typed_command.h - translates what a user types, in `dlab run` or the dashboard, into a line of run_command.h.
 *
 *     crash leader     kill n3
 *     delay 100ms      latency * > * 100ms
 *     n3 propose fig   n3 propose command=fig
 *
 * A trace records the translation, so forks and saved scenarios do not depend on roles or examples. */
#ifndef DLAB_TYPED_COMMAND_H
#define DLAB_TYPED_COMMAND_H

#include "judge/play/live/run_state.h"
#include "scenario/fault_command.h"

enum typed_result { TYPED_OK, TYPED_NO_EFFECT, TYPED_INVALID };

/* Whether a line with this first word is a fault or a request. */
bool typed_command_begins(const struct run_state *, struct slice word);
/* Writes the translation into the empty `out`. A line that needs none is copied unchanged. `why` explains any result
 * but TYPED_OK. */
enum typed_result typed_command_translate(const struct run_state *, struct slice line, struct buf *out,
	struct err *why);

#endif

/* weather.h - a schedule of faults as text, by the clock and by what happens.
 *
 *   loss nodes > nodes 10%                            from the start on
 *   2s kill n? for 1s                                 at a time, and undone after another; n?: the seed says which,
 *                                                     but never n1
 *   500ms cut halves for 5s                           also ring, oddly, alone, everything (lab.h, enum cut_kind)
 *   kill n? for 300ms after 5 read                    when it has sent or received five messages of the type `read`
 *   kill n1 for 300ms at every step of transfer       see below
 *   storm for 1500ms                                  from the start on: nearly everything (storm.h)
 *   gale for 1500ms                                   the same, but no node dies
 *   squall for 1500ms                                 the same, but n1 does not die
 *
 * Clauses stand between semicolons; a fault is written as fault_command.h says. One on a role, such as
 * `crash leader`, waits until a node reports that role.
 *
 * "At every step" finds what chance does not: a fault that comes by the clock fits the speed of one solution, and
 * another escapes it. A step is an instant at which the node receives something from another node or sends something;
 * which step it is follows from all that it received and sent since the `transfer` was asked. Each step has its turn,
 * with a transfer of its own that nobody disturbs; when there are no new ones, the day ends.
 *
 * A kill has up to four turns for each step: all that the node has just sent arrives, or nothing of it, or only the
 * first message. If it has written several files in that step, there is a turn in which nothing arrives and only the
 * first file is there (on sim). When nothing has arrived, it dies once more, at its first step in its new life. And it
 * is always back a little before its network: then it has only what it remembers. */
#ifndef DLAB_WEATHER_H
#define DLAB_WEATHER_H

#include "judge/lab/lab.h"

/* The text is borrowed until the run's end. One weather at a time. */
void weather_begin(struct play *, const char *text);
/* No more of it. What is broken stays so: play_calm mends it. */
void weather_end(struct play *);
/* Some clause follows steps, and each of those has struck after every one. */
bool weather_has_struck(const struct play *);
/* A clause that never came, and why; NULL: all did. On a busy machine fewer things happen: there, some are enough. */
const char *weather_missed(const struct play *);
/* Between two places of the trace, that node was killed between two files that it wrote: the place at which the trace
 * says so; 0: it was not. */
uint64_t weather_torn(const struct play *, int node, uint64_t from, uint64_t until);

/* --- a death between two files, for plays in C --- */
/* From now on these nodes can be torn. False: not on this fabric. */
bool play_watch_writes(struct play *, lane_set);
/* Of the files that a killed node wrote in its last step, only the first stays. False: there were not several. Nothing
 * that it said in that step may arrive, or be held against it. */
bool play_tear(struct play *, int node);

#endif

/* live_report.h - what the checks of a live run have found, as a run file keeps it and as every command shows it.
 *
 *   "lab"        whose rules these are; absent if the run names no lab
 *   "has_rules"  true if the lab has live checks
 *   "checks"     [{rules, stopped}], those that apply to the run; `stopped` says why the rules are no longer checked,
 *                `request` which request has caused that, and `gap` why some replies were only checked in part.
 *                `limits` is [{text, request}]: keys that are left out, and reasons to doubt a violation
 *   "test"       in a fork of a test: a sentence on what has become of the test
 *   "waits"      true while such a fork is unchanged, so that only the test's own checks speak
 *   "failed"     only of a twin (twin.h): why it cannot be said to have survived, such as a node that has exited
 *   "violation"  a verdict (verdict_text.h), with these further members:
 *       "seq", "t_ns"   of the event that has completed it
 *       "check"         the `rules` of the check that has found it
 *       "safety"        false for a rule of another kind, such as a reply's format
 *       "accused"       the names of the nodes involved
 *       "evidence"      [seq]
 *       "assumption"    how the run has left the lesson's fault model, if it has
 *       "later_part"    the part that teaches the rule, if the learner has not reached it
 *
 * The functions accept NULL and malformed reports, because a run file is untrusted. They do not sanitize text. */
#ifndef DLAB_LIVE_REPORT_H
#define DLAB_LIVE_REPORT_H

#include "base/json.h"
#include "trace/store/store.h"

/* Owned by the caller; NULL if the run has none. */
json_t *live_report_of(struct store_run *);
/* Which rules are checked, and which are not any more, in lines that each end with a newline. */
void live_report_print_checks(struct buf *, const json_t *report);
/* One of those lines, for a check that has stopped or has a gap; without the newline. */
void live_report_print_stopped(struct buf *, const json_t *check);
/* A line for each of a running check's limits, from the one with that index on. */
void live_report_print_limits(struct buf *, const json_t *check, size_t first);
/* "Rule broken at 1.620 s (n1, n2): agreement: ..." */
void violation_print_headline(struct buf *, const json_t *violation);
/* A sentence on why the node may not be at fault. False if there is no such reason. */
bool violation_print_excuse(struct buf *, const json_t *violation);
/* The headline, what was seen, and any excuse, as one paragraph. Nothing for NULL. */
void violation_print_summary(struct buf *, const json_t *violation);

#endif

/* pbft.h - what the files of the pbft lab share. */
#ifndef DLAB_PBFT_H
#define DLAB_PBFT_H

#include "ledger.h"
#include "parts/generated.h"

/* The numbers of the lesson's rules. */
enum {
	RULE_ORDERING = 1, RULE_DIGESTS = 2, RULE_AUTHENTICATION = 4, RULE_PREPARE = 5, RULE_VALIDITY = 6, RULE_COMMIT = 7,
	RULE_EXECUTION = 8, RULE_AGREEMENT = 9, RULE_CHECKPOINTS = 15, RULE_BOUNDED_LOG = 16, RULE_WATERMARKS = 18,
	RULE_PRIMARY_WINDOW = 19, RULE_TIMEOUT = 20, RULE_JOINING = 21, RULE_LEAVING = 22, RULE_CERTIFICATES = 23,
	RULE_NEW_VIEW = 24, RULE_VERIFICATION = 25, RULE_CARRY_OVER = 26, RULE_NO_REASSIGNMENT = 27, RULE_RESUMING = 28,
	RULE_STALLED = 29, RULE_CATCHING_UP = 30, RULE_OLD_REQUESTS = 31,
};

/* --- pbft_votes.c: what an honest node says has its grounds (Castro and Liskov 1999, sections 4.2 to 4.4).
 *
 * A lie that is believed does harm only when much else comes together. The vote that follows from it shows at once. */

/* Digests that only traitors bring up: in an order, in a proof of a request, in a proof of a checkpoint. */
#define NO_REQUEST "\"bad0bad0bad0bad0bad0bad0bad00001\""
#define NO_PROOF "\"bad0bad0bad0bad0bad0bad0bad00002\""
#define NO_STATE "\"bad0bad0bad0bad0bad0bad0bad00003\""
/* Likewise a number and a view. */
#define FAR_NUMBER 5000
#define FAR_VIEW 1001

/* The rules for votes, and those of ledger.h. */
void pbft_judge_votes(struct play *);
/* A test for the primary's orders alone. */
void pbft_play_orders(struct play *);

/* --- pbft_certificates.c: verifies the signatures in view_change and new_view messages, as a replica does --- */
/* `about` has the view, number and digest. */
bool pbft_is_signed(struct play *, int node, const char *type, const json_t *about, const char *sig);
/* It has 2f + 1 valid signatures of that type, "prepare" or "checkpoint". */
bool pbft_is_certificate(struct play *, const char *type, const json_t *);
/* Its view, digest and signature are right. Its certificates are not verified. */
bool pbft_is_valid_change(struct play *, int node, const json_t *change, int64_t view);

/* --- pbft_checkpoints.c: checks of checkpoints and watermarks (Castro and Liskov 1999, section 4.3) --- */
/* An upper bound on the stable checkpoint of the replica that sent this message: the highest sequence number for which
 * it could have had 2f + 1 checkpoint messages. */
int64_t pbft_highest_stable(struct play *, const struct event *sent);
/* Correct replicas announce the same digest for the same sequence number. Call it after the ledger has been checked. */
void pbft_need_equal_checkpoints(struct play *);
/* A state transfer lets one replica skip a checkpoint, but some replica must have announced each. */
void pbft_need_every_checkpoint(struct play *);
/* A primary assigns no new sequence number more than 20 above its stable checkpoint, and a backup prepares
 * none more than 30 above its own. */
void pbft_need_windows(struct play *);
/* Sends more concurrent requests than the primary's window holds, and waits for the replies. The last one completes a
 * checkpoint interval, so the clients of the workload first appear while slower replicas have yet to take it. */
void pbft_play_burst(struct play *);
/* Part 2 does not need part 3: if no replica tries to replace the paused n1, it resumes before any client gives up. */
void pbft_allow_no_view_change(struct play *);

/* --- pbft_view_changes.c: checks the view changes of a run in which all replicas are real, with their
 * checkpoints --- */

/* A correct replica's view_change is justified, valid and complete, and its prepares follow the new_view. */
void pbft_need_view_changes(struct play *);
/* If n1 has ordered nothing, the first request has timed out within the lesson's limit. */
void pbft_need_prompt_timeout(struct play *);

/* --- pbft_history.c: generated histories for n4 (bft_generated.h): a few sequence numbers through several views --- */
#define PBFT_NULL "null"

void pbft_play_history(struct play *);

/* Checks n4's votes, replies and view changes after place `since`, against the messages that it had been sent.
 * `digests` has that of each request, and PBFT_NULL at NO_VALUE. */
void pbft_check_history(const struct generated *, const char *const *digests, uint64_t since);

/* The signed members of a message. */
const char *pbft_members(struct play *, const char *type, int64_t view, int64_t number, const char *digest);
int pbft_primary(struct play *, int64_t view);
/* The message's digest as JSON, in one spelling for each string; s == NULL if it has none. */
struct slice pbft_digest(struct play *, const struct event *);
/* Its first characters, for a claim. */
const char *pbft_brief_digest(struct play *, const struct event *);

/* --- pbft_script.c: scripts for `storm` in which the grader plays all of four or seven replicas but n4.
 *
 * They order only no-ops and what n4 has proposed, so they need not compute the learner's digests. Their time bounds
 * are several times the lesson's. */

enum { STEP_MS = 200, REACT_MS = 4000 };

enum pbft_script { NO_OPS, ABANDONED_VIEWS, STALLED_VIEWS };

/* The `when` of a phase whose number is a script. */
bool pbft_is_drawn(struct play *);
/* Draws one of the scripts, and runs its phase. Without exact time, the row's workload runs instead. */
void pbft_play_script(struct play *);
void pbft_play_stalled_views(struct play *);
void pbft_play_no_ops(struct play *);
void pbft_play_abandoned_views(struct play *);

/* The first replicas other than n4, after leaving out `skipped` of them. */
lane_set pbft_played(struct play *, int skipped, int count);
/* `more` is empty, or unsigned members after a comma. */
const char *pbft_signed_body(struct play *, int node, const char *members, const char *more);
/* Sends n4 a copy from each of these replicas. Returns the place of the last one. */
uint64_t pbft_send_from(struct play *, lane_set nodes, const char *members, const char *more);
/* Sends n4 a message from that replica whose signature is invalid. Returns its place. */
uint64_t pbft_send_forged(struct play *, int node, const char *members, const char *more);
/* A prepared certificate, signed by the first 2f + 1 replicas other than n4. */
const char *pbft_no_op_certificate(struct play *, int view, int number);
/* The end of a view_change with no stable checkpoint and these certificates. */
const char *pbft_change_evidence(struct play *, const char *prepared);
/* They have prepared nothing. */
uint64_t pbft_request_view(struct play *, lane_set nodes, int64_t view);
/* Sends n4 an `add`, and returns its place. */
uint64_t pbft_send_request(struct play *, int client);

/* n4's first view_change after that place for a view above this one; NULL if there is none within this time. */
const struct event *pbft_await_request(struct play *, uint64_t since, int64_t above, int64_t ms);
/* That result, to follow "n4". */
const char *pbft_say_request(struct play *, const struct event *, int64_t ms);

/* --- pbft_catch_up.c: a variant of `storm`: n4 misses a view change and three checkpoints, and is then needed for a
 * quorum --- */

void pbft_play_absence(struct play *);
bool pbft_has_old_request(struct play *);
void pbft_play_old_request(struct play *);
void pbft_play_catch_up(struct play *);
/* The phase that follows it in some runs. */
bool pbft_has_late_state(struct play *);
void pbft_play_late_state(struct play *);

/* For a request that stalls after n1 is paused. */
const char *pbft_catch_up_hint(struct play *);

/* --- pbft_causes.c: connects a wrong or missing reply with the checkpoint or state that a replica received before
 * it --- */

/* Fails if a correct replica has received an altered `state`, and then contradicts another's sum. */
void pbft_need_no_false_state(struct play *);
/* Fails if a replica that was behind a checkpoint has executed a request from above it at a number below it. */
void pbft_need_no_early_checkpoint(struct play *);
/* A hint if a replica's replies ended below a checkpoint that 2f + 1 others had announced to it; otherwise NULL. */
const char *pbft_early_checkpoint_hint(struct play *);

/* --- pbft_disagreement.c: finds the step that let two replicas execute different requests at one sequence
 * number --- */

/* The first reply, commit or view_change of a correct replica that lacks what the lesson demands for this number. */
struct ledger_cause pbft_cause_of_disagreement(struct play *, int64_t number);

/* --- pbft_final_read.c: the end of a storm with twins or mutated messages (byzantine.h) --- */
/* Sends the final read, and checks the run. The part must have no `last`. */
void pbft_read_and_judge(struct play *);

/* --- pbft_ignored_request.c: the primary serves other clients, but never orders one request --- */
/* For the end of a test without faulty replicas, after its checks. Does nothing without exact time. */
void pbft_need_ignored_request_noticed(struct play *);

/* --- pbft_late_request.c: requests that reach a backup only after their pre_prepare --- */
/* Call it last, in a run without faults: its reads have no operation in the history. Needs exact time. */
void pbft_need_late_requests(struct play *);

/* --- pbft_stall_hints.c: finds the step at which the protocol stopped, for a request that got no result --- */
/* A part's `unanswered`. */
const char *pbft_why_stalled(struct play *, const struct op *);

/* --- pbft_view_faults.c: faults that last until a view change, since a replica may choose its timeout (rule 20). Both
 * functions run the test's workload, whose fault schedule begins the faults --- */

/* The schedule pauses n1. It is resumed after 1.5 s, or once view 1 has had some time. */
void pbft_play_paused_primary(struct play *);
/* The schedule cuts n4 off. Once view 1 has had some time, its primary is paused and n4 returns. */
void pbft_play_missed_view(struct play *);

#endif

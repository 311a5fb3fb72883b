/* kv_leader_faults.h - faults around the leader of a key-value store (kv.h) that random schedules rarely produce.
 *
 * They need EXACT_TIME, use key 0 of the group that serves it, and begin and end with its nodes up and connected. */
#ifndef DLAB_KV_LEADER_FAULTS_H
#define DLAB_KV_LEADER_FAULTS_H

#include "judge/parts/pivot.h"
#include "kv.h"

/* The leader is paused and replaced, and then gets reads before its overdue timers fire. Between them come a retry of
 * its last read, and the replies that its followers sent for that one. Only a round that starts now, or the clock, can
 * show that it is deposed. */
void kv_pause_leader(struct play *, lane_set group, int leader);

/* The same without the retry, but the followers acknowledge every round that the leader began before its pause. An
 * idle leader gets those replies before the reads. With `during_read`, an earlier read is still waiting for them. */
void kv_pause_after_round(struct play *, lane_set group, int leader, bool during_read);

/* Pauses the leader once its last messages have had time to be answered, or after 100 ms if it keeps sending. */
void kv_pause_between_rounds(struct play *, int leader);

/* pivot_run with writes, and then a read. */
void kv_pivot(struct play *, lane_set group, int leader, enum pivot_fault);

/* For a store whose nodes are one group. They end in kv_words.
 *
 *   pause-leader LEADER
 *   pause-idle LEADER     kv_pause_after_round; pause-reading does it during a read
 *   pivot LEADER          a random one of its faults; pivot-messages, pivot-follower and pivot-leader name one */
extern const struct scene_word kv_leader_fault_words[];

/* A script with each of the three, for a lab that has the word `leader`. */
#define KV_PIVOTS "for 400; write; pivot-messages leader; for 400; write; pivot-follower leader; " \
	"for 400; write; pivot-leader leader"

/* A script with both forms of kv_pause_after_round. `leader` is the lab's word for that node. */
#define KV_OLD_ROUNDS(leader) "heal; for 300; write; read; for 100; pause-idle " leader "; " \
	"for 300; write; pause-reading " leader

#endif

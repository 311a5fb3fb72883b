/* scene.h - a test as a script: phases that chance does not find, one step after another.
 *
 *     a = leader; alone a; commit 2; heal; 3 x (b = 1 of all-a; kill b; for 200; start b; applied)
 *
 * A set of nodes is `all`; `n2`; `here`, those that are up and in reach of one another; a name of one letter, or
 * several (`ab`); or a word of the lab (`leader`). `all-ab` leaves some out. Every script knows these steps:
 *
 *     a = SET            a = 2 of SET: by chance
 *     alone SET          each of them by itself, the others together; it takes the place of the cuts that are there
 *     star SET SET       only the links of the one with the others; likewise
 *     split SET          two sides, of which the one that is named is `here`; likewise
 *     deaf SET           they hear nobody, and are heard; beside the cuts that are there
 *     hold SET           what they say waits, until `release` of the same set, or `heal`; the cuts of then count
 *     heal               kill SET      start SET      pause SET      resume SET      for MS
 *     N x (STEPS)
 *
 * Any other step is a word of the lab. These exist unless the lab defines them itself:
 *
 *     restart SET        kill, then start
 *     mute SET           they receive, but cannot send to the others
 *     lossy PERCENT      messages are lost, duplicated and reordered
 *     garbage            every node gets each malformed request
 *     outlast MS         waits 65 s; in real time only MS (play_long_outage) */
#ifndef DLAB_SCENE_H
#define DLAB_SCENE_H

#include "judge/lab/lab.h"

struct scene_word {
	const char *name;
	void (*act)(struct play *, lane_set, int64_t n); /* with the set and the number that follow the word; or NULL */
	lane_set (*set)(struct play *);                  /* the nodes that it stands for; or NULL */
	int64_t n;                                       /* where the script gives none */
	const struct scene_word *more;                   /* of the last one, which has no name: words of the kit; or NULL */
};

/* `words` are the lab's, ended by one without a name. */
void scene_play(struct play *, const char *script, const struct scene_word *words);
/* The same, with the variables that earlier scripts of this run have set. */
void scene_continue(struct play *, const char *script, const struct scene_word *words);

/* --- the same steps for plays in C --- */
lane_set scene_all(const struct play *);
lane_set scene_here(const struct play *);
/* Any cut; `apart`: who is not in reach of the others. */
void scene_cut(struct play *, const struct partition *, lane_set apart);
void scene_alone(struct play *, lane_set);
void scene_star(struct play *, int hub, lane_set spokes);
void scene_kill(struct play *, lane_set);
void scene_start(struct play *, lane_set);
void scene_restart(struct play *, lane_set);
void scene_garbage(struct play *);

/* Some of a set, by chance. */
lane_set play_some(struct play *, lane_set of, int n);
int play_one(struct play *, lane_set of);
/* The first of a set that is not empty. */
int lane_first(lane_set);
/* "n1, n3"; "nobody" */
const char *say_nodes(struct play *, lane_set);
/* "each of n1, n3 is down; n2 is leader", from a clause for each node that begins with its name. */
const char *say_states(struct play *, lane_set, const char *(*state_of)(struct play *, int node));

#endif

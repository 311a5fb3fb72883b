/* catalogue.h - finding labs and tests by name, the stages they belong to, and the nearest name to a mistyped one. */
#ifndef DLAB_CATALOGUE_H
#define DLAB_CATALOGUE_H

#include "base/base.h"
#include "judge/lab/registry.h"

enum { STAGE_COUNT = 9 };

/* NULL when nobody has the name. Static. In a course, a lab has only the tests that the course shows, and an
 * assignment's name means its lab. */
const struct lab *catalogue_lab(const char *id);
const struct test *catalogue_test(const struct lab *, const char *id);
/* Every test that can be named: the graded ones, then those of the optional part. After NULL the first. */
const struct test *catalogue_next_test(const struct lab *, const struct test *);
bool catalogue_is_optional(const struct lab *, const struct part *);
size_t catalogue_tests(const struct lab *);
unsigned catalogue_points(const struct lab *);
/* The part that a test belongs to; NULL: none. Parts without a name are the judge's own: no learner hears of them. */
const struct part *catalogue_part(const struct test *);
/* Is the test meant by a word, as after -t? A test's id means that test alone; any other word the part of that name,
 * and all tests that begin so. Where a test has the name of a part, "calm-" is the part. A word must have
 * the whole name of an optional part to select any of its tests. */
bool catalogue_means(const struct lab *, const char *word, const struct test *);
/* The next part of a lab, in the order of their first tests; after NULL the first one. NULL: that was all. */
const struct part *catalogue_next_part(const struct lab *, const struct part *);
/* What means a part after -t: its name, or "calm-" where a test has that name. Owned by the caller. */
char *catalogue_part_word(const struct lab *, const struct part *);
/* "safety", "liveness", "efficiency", "timing"; static. */
const char *test_kind_name(enum test_kind);

/* The last part of the stage's folder, "foundations" of stages/01-foundations; static. 1 <= stage <= STAGE_COUNT. */
const char *stage_slug(int stage);
/* The stage's name in running text, such as "fault tolerance"; static. */
const char *stage_title(int stage);
/* False if a course is followed that has no lab of this stage. */
bool stage_is_listed(int stage);
/* home/stages/NN-x/LAB of a lab, whether or not dlab has a judge for it, or the folder that the lab was loaded from.
 * Owned by the caller; NULL when there is none. */
char *catalogue_folder(const char *home, const char *lab);
/* home/stages/NN-x of a stage; owned by the caller. When there is none yet, the one that it should have. */
char *stage_folder(const char *home, int stage);

/* The nearest of several names: offer them all, then read best, which is NULL when none is near enough to be meant. */
struct nearest {
	const char *word; /* borrowed: what was typed */
	const char *best; /* borrowed: one of the candidates, or NULL */
	size_t distance;  /* its edits: insert, remove, replace, swap two neighbours */
};
void nearest_offer(struct nearest *, const char *candidate);
const char *nearest_lab(const char *word);
const char *nearest_test(const struct lab *, const char *word);

#endif

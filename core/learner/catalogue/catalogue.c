#include "catalogue.h"

#include <glob.h>
#include <stdlib.h>

#include "base/compare.h"
#include "base/test_alias.h"
#include "base/text_match.h"
#include "course/course_view.h"
#include "judge/lab/mit_course.h"
#include "judge/play/scenario_test.h"

const struct lab *catalogue_lab(const char *id)
{
	const struct assignment *a = course_followed() ? course_assignment(course_followed(), id) : NULL;
	const struct lab *lab = course_lab(a && !course_lab(id) ? a->lab_id : id);
	return lab ? lab : registry_find(id);
}

const struct test *catalogue_next_test(const struct lab *lab, const struct test *last)
{
	const struct test *next = last ? last + 1 : lab->tests;
	return next->id ? next : last && catalogue_is_optional(lab, last->part) ? NULL : lab->optional;
}

bool catalogue_is_optional(const struct lab *lab, const struct part *part)
{
	return lab->optional && lab->optional->part == part;
}

const struct test *catalogue_test(const struct lab *lab, const char *id)
{
	id = test_current_id(lab->id, id);
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		if (strcmp(t->id, id) == 0)
			return t;
	return NULL;
}

size_t catalogue_tests(const struct lab *lab)
{
	size_t n = 0;
	while (lab->tests[n].id)
		n++;
	return n;
}

unsigned catalogue_points(const struct lab *lab)
{
	unsigned sum = 0;
	for (const struct test *t = lab->tests; t->id; t++)
		sum += t->points;
	return sum;
}

const struct part *catalogue_part(const struct test *t)
{
	bool is_added = course_followed() && scenario_of_test(t); /* it has a copy of the part whose workload it uses */
	return t->part && t->part->id && !is_added ? t->part : NULL;
}

/* "count", or "count-" where a test has that name. */
static bool names_part(const char *word, const struct part *part)
{
	size_t n = strlen(part->id);
	return strncmp(word, part->id, n) == 0 && (!word[n] || strcmp(word + n, "-") == 0);
}

bool catalogue_means(const struct lab *lab, const char *word, const struct test *t)
{
	const struct test *exact = catalogue_test(lab, word);
	const struct part *part = catalogue_part(t);
	if (exact)
		return exact == t;
	if (catalogue_is_optional(lab, part) && strncmp(word, part->id, strlen(part->id)) != 0)
		return false;
	return (part && names_part(word, part)) || (*word && strncmp(t->id, word, strlen(word)) == 0);
}

/* The first test of its part. */
static bool begins_part(const struct lab *lab, const struct test *t)
{
	const struct test *first = lab->tests;
	while (first->part != t->part)
		first++;
	return catalogue_part(t) && first == t;
}

const struct part *catalogue_next_part(const struct lab *lab, const struct part *last)
{
	bool next = !last;
	for (const struct test *t = lab->tests; t->id; t++) {
		if (!begins_part(lab, t))
			continue;
		if (next)
			return t->part;
		next = t->part == last;
	}
	return NULL;
}

char *catalogue_part_word(const struct lab *lab, const struct part *part)
{
	return xasprintf("%s%s", part->id, catalogue_test(lab, part->id) ? "-" : "");
}

const char *test_kind_name(enum test_kind kind)
{
	static const char *const names[] = {
		[TEST_SAFETY] = "safety", [TEST_LIVENESS] = "liveness", [TEST_EFFICIENCY] = "efficiency", [TEST_TIMING] = "timing",
	};
	return names[kind];
}

/* --- stages --- */

const char *stage_slug(int stage)
{
	static const char *const slugs[STAGE_COUNT] = {
		"foundations", "communication", "partition-replication", "consensus", "fault-tolerance", "computation", "advanced",
		"real-world", "overlays",
	};
	assert(stage >= 1 && stage <= STAGE_COUNT);
	return slugs[stage - 1];
}

const char *stage_title(int stage)
{
	static const char *const titles[STAGE_COUNT] = {
		"foundations", "communication", "partitioning and replication", "consensus", "fault tolerance", "computation",
		"advanced topics", "real-world systems", "overlay networks",
	};
	assert(stage >= 1 && stage <= STAGE_COUNT);
	return titles[stage - 1];
}

bool stage_is_listed(int stage)
{
	const struct lab *const *lab = registry_listed();
	while (*lab && (*lab)->stage != stage)
		lab++;
	return *lab || !(course_followed() || mit_course_is_followed());
}

/* A path as glob takes it: what stands for itself there is marked. */
static void add_literal(struct buf *pattern, const char *path)
{
	for (; *path; path++) {
		if (strchr("*?[]\\", *path))
			buf_char(pattern, '\\');
		buf_char(pattern, *path);
	}
}

static char *first_match(const char *home, const char *pattern, const char *tail)
{
	struct buf b = BUF_EMPTY;
	glob_t found;
	char *path = NULL;
	add_literal(&b, home);
	buf_str(&b, pattern);
	add_literal(&b, tail);
	if (glob(buf_cstr(&b), 0, NULL, &found) == 0) {
		path = xstrdup(found.gl_pathv[0]);
		globfree(&found);
	}
	buf_done(&b);
	return path;
}

char *catalogue_folder(const char *home, const char *lab)
{
	const char *own = registry_folder(lab);
	return own ? xstrdup(own) : first_match(home, "/stages/[0-9][0-9]-*/", lab);
}

char *stage_folder(const char *home, int stage)
{
	char *pattern = xasprintf("/stages/%02d-*", stage);
	char *path = first_match(home, pattern, "");
	free(pattern);
	return path ? path : xasprintf("%s/stages/%02d-%s", home, stage, stage_slug(stage));
}

/* --- the nearest name --- */

void nearest_offer(struct nearest *n, const char *candidate)
{
	size_t typed = strlen(n->word);
	/* A beginning that was not finished counts as near; else a third of the letters may differ. */
	size_t distance = typed >= 2 && strncmp(candidate, n->word, typed) == 0 ? 1 : edit_distance(n->word, candidate);
	if (distance <= 1 + typed / 3 && distance < typed && (!n->best || distance < n->distance)) {
		n->best = candidate;
		n->distance = distance;
	}
}

const char *nearest_lab(const char *word)
{
	struct nearest n = { .word = word };
	for (const struct lab *const *l = registry_listed(); *l; l++)
		nearest_offer(&n, (*l)->id);
	return n.best;
}

const char *nearest_test(const struct lab *lab, const char *word)
{
	struct nearest n = { .word = word };
	for (const struct test *t = NULL; (t = catalogue_next_test(lab, t));)
		nearest_offer(&n, t->id);
	return n.best;
}

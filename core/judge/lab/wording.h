/* wording.h - the words of a verdict with gaps in them. What rules say stands in a table; the code beside it finds the
 * facts.
 *
 *   {a} {b} {c} ...      the node at which that event happened    "n2"
 *   {@a} {@b} {@c} ...   when                                     "1.234 s"
 *   {0} .. {5}           a number
 *   {x} {y} {z} {w}      a text
 *
 * A gap without its fact is left empty. */
#ifndef DLAB_WORDING_H
#define DLAB_WORDING_H

#include "lab.h"

/* Labs of earlier releases list only the five sentences, without their names. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

struct wording {
	const char *rule, *source, *expected, *seen, *hint; /* rule and source have no gaps */
	/* As in struct finding (claims.h). An event is its letter, as in CLAIM('a', ...), and the texts can have gaps. */
	int lesson_rule;
	const char *property;
	struct finding_subject subject;
	struct finding_claim claims[FINDING_CLAIMS_MAX];
	enum finding_kind kind;
};

struct facts {
	uint64_t at[10];     /* a, b, c ...: places in the trace, which are the evidence too; 0: none */
	int64_t n[6];
	const char *text[4]; /* x, y, z, w; borrowed until the call returns */
	lane_set nodes;      /* whom it is about, besides the nodes of those events */
	const char *hint;    /* in the place of the wording's; or NULL */
	/* The first three replace the wording's, and the claims are added to its own. Here an event is its place. */
	int lesson_rule;
	const char *property;
	struct finding_subject subject;
	struct finding_claim claims[FINDING_CLAIMS_MAX];
};

/* Fails the test. The evidence is in the order of the trace, and the verdict's time that of the last event. */
_Noreturn void play_fail_as(struct play *, const struct wording *, const struct facts *);
#define play_fail_as(p, ...) play_fail_as(CHECK_HERE(p), __VA_ARGS__)
/* Sugar: FAIL_AS(p, &words[TWO_LEADERS], .at = { first, second }, .n = { term }); */
#define FAIL_AS(p, wording, ...) play_fail_as((p), (wording), &(struct facts){ __VA_ARGS__ })

/* The gaps filled; in the run's arena. */
const char *play_fill(struct play *, const char *text, const struct facts *);

#endif

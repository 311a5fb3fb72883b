/* starter.h - what a learner begins with, made from the lab's table of calls: a node that starts, and answers each
 * request with the right keys and nothing in them.
 *
 * A lab says more in stages/NN/LAB/start.txt, for all languages: paragraphs for the head of the file and, behind
 * "TYPE: ", for the handler of that request. The paragraph "[no validation]" leaves it to the learner to check the
 * fields of requests. The section "In the starter" of its snippets.md has code that the learner is given. */
#ifndef DLAB_STARTER_H
#define DLAB_STARTER_H

#include "lab.h"

struct starter {
	const struct lab *lab;
	const char *language;  /* its folder under core/sdk/ */
	const char *template;  /* the file beside its SDK */
	const char *home;      /* dlab's own files */
	struct slice remarks;  /* start.txt, or nothing */
	const char *snippets;  /* snippets.md, or "" */
	bool challenge;        /* leaves out the advice in start.txt */
};

/* Adds the text of the file. */
int starter_write(const struct starter *, struct buf *, struct err *);

#endif

/* demand.h - what a connection must bring, for labs on raw sockets: these bytes and no others, in time, or the test
 * fails with a sentence that says what came instead. */
#ifndef DLAB_DEMAND_H
#define DLAB_DEMAND_H

#include "judge/play/sock.h"

/* Labs of earlier releases list only the three sentences, without their names. */
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

/* What a step demands; what was seen is found out. */
struct demand {
	const char *rule, *expected, *hint;
	int lesson_rule;      /* as in struct finding */
	const char *property;
};

/* Connects, or fails the test. */
struct sock *need_connection(struct play *, int node);
void need_open(struct play *, struct sock *);
/* These bytes come, and are taken; no silence is longer than idle_ms. */
void need_bytes(struct play *, struct sock *, struct slice want, int64_t idle_ms, const struct demand *);
/* The node closes its side, after `want`. */
void need_end(struct play *, struct sock *, struct slice want, int64_t idle_ms, const struct demand *);

/* For a lab's `watch`: where the play's data is a demand, a node that ends breaks it. */
void demand_watch(struct play *, const struct event *);

/* --- for a demand of one's own --- */
_Noreturn void sock_fail_as(struct play *, enum finding_kind, const struct sock *, const struct demand *,
	const char *seen);
#define sock_fail_as(p, ...) sock_fail_as(CHECK_HERE(p), __VA_ARGS__)
#define sock_fail(p, ...) sock_fail_as(p, FINDING_UNDECLARED, __VA_ARGS__)
/* Wrong bytes violate safety, and missing ones do not. */
enum finding_kind sock_failure_kind(const struct sock *, struct slice want);
/* About no single connection. */
_Noreturn void sock_fail_node(struct play *, int node, const struct demand *, const char *seen);
#define sock_fail_node(p, ...) sock_fail_node(CHECK_HERE(p), __VA_ARGS__)
/* What came instead of `want`; NULL when it came. */
const char *say_instead(struct play *, const struct sock *, struct slice want, int64_t idle_ms);
/* Why nothing more comes: "the node closed the connection". */
const char *say_stopped(struct play *, const struct sock *, int64_t idle_ms);
/* "hello\n", in quotes, cut when it is long; in the run's arena. */
const char *say_bytes(struct play *, struct slice);
/* How many bytes are the same from the beginning. */
size_t bytes_alike(struct slice, struct slice);

#endif

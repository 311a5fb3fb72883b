/* proxy.h - workloads and checks for labs in which n1 forwards the calls of clients to backends.
 *
 * A client sends `call {id}` to n1. Each `work {id}` that n1 sends is an attempt, which a backend answers with
 * `work_ok {id}` or an error. The backends run the learner's program too, and `tune` makes them slow or faulty.
 * The lab's `watch` must pass every event to proxy_watch. Everything here is in the run's arena. */
#ifndef DLAB_PROXY_H
#define DLAB_PROXY_H

#include "judge/play/kit.h"

enum {
	PROXY = 0,
	FAIL_ALL = 1000000, /* for tune_backend */
	ERROR_REFUSED = 11, ERROR_OUTCOME_UNKNOWN = 13
};

/* Rows for the lab's `calls`. */
#define BACKEND_CALLS \
	{ "work {id:int timeout_ms:int}", "work_ok {id:int}", "runs one job on a backend", "11: the job was not run", \
		CALL_WRITES, .to = "n2-" }, \
	{ "tune {service_ms:int fail_next:int}", "tune_ok {}", "makes a backend slow or faulty", NULL, \
		CALL_WRITES | CALL_PRIVATE, .to = "n2-" }

/* Without jitter, so that the bounds of scripted tests are the same for every seed. */
#define STEADY_NETWORK .network = { .mean_ns = NS_PER_MS, .dist = DIST_CONSTANT }

/* What the trace has shown of one call. It is the op's `data`. */
struct proxied_call {
	const struct op *op;
	int attempts;
	int first_host, last_host; /* valid if there was an attempt */
	uint64_t first_sent, last_sent;
	lane_set tried, served_by;
	uint64_t served; /* the first work_ok that a backend sent; or 0 */
};

/* Returns the call if the event is an attempt for it, and otherwise NULL. */
const struct proxied_call *proxy_watch(struct play *, const struct event *);
/* NULL if the op is no call. */
const struct proxied_call *proxied(const struct op *);
/* The call whose id is in the body of a work or work_ok; or NULL. */
struct proxied_call *proxy_call_in(struct play *, struct slice body);

/* The position of the test's part in the lesson, from 0. A scenario test without a named part gets 0. */
int lesson_part(const struct play *);

/* --- requests. `fields` are the JSON members of a call besides type and id --- */

struct op *send_call(struct play *, const char *fields);
struct op *send_work(struct play *, int backend, int64_t timeout_ms);
void tune_backend(struct play *, int backend, int64_t service_ms, int64_t fail_next);
/* Delays each message between the proxy and the backend, in both directions. */
void delay_backend(struct play *, int backend, int64_t ms);
int random_backend(struct play *, struct rng *);
/* For a part's `next`: a call, and a random `tune` or `work`. */
void write_call(struct play *, struct op *, struct buf *body, const char *fields);
void write_backend_request(struct play *, struct op *, struct rng *, struct buf *body);

/* A live check's `request`, for `call`. */
void proxy_live_request(struct play *, struct op *);

/* --- checks --- */

/* A position in the history: the calls "since" it are those sent later. */
size_t proxy_mark(const struct play *);
/* The attempts at one backend, or at ANY_NODE. */
int attempts_since(const struct play *, size_t mark, int backend);
int successes_since(const struct play *, size_t mark);
/* A call succeeds only if a backend has run it. */
void need_honest_success(struct play *, const struct op *);
/* Waits for a reply, which must be such a success, or error 11 or 13. */
void need_reply(struct play *, const struct op *);
/* The same, but it must succeed. `because` completes "call_ok, because ...". */
void need_success(struct play *, const struct op *, const char *because, const char *hint);
/* Tunes the backend to fail one job, and checks that it does. */
void need_injected_failure(struct play *, int backend, int64_t service_ms);
/* In a test with malformed messages: a backend rejects a malformed `work` or `tune`. */
void need_backends_validate(struct play *);
/* need_reply for each call since the mark. */
void need_replies(struct play *, size_t mark);
/* Makes the backends healthy, and repeats a call until it succeeds, which it must within the time. */
void need_service_restored(struct play *, const struct op *(*send)(struct play *, int arg), int arg, int64_t limit_ms,
	const char *hint);
/* These take the number of the lesson's rule, for a lab in which it differs from call to call.
 * The verdict cites `excess`, which is the first attempt beyond the limit. */
void need_few_calls(struct play *, int lesson_rule, uint64_t excess, const char *what, int count, int most,
	const char *rule, const char *hint);
/* The verdict cites `refusal`, which is the first call that should have succeeded; or NULL. */
void need_many_calls(struct play *, int lesson_rule, const struct op *refusal, const char *what, int count, int least,
	const char *rule, const char *hint);
void need_many_under(struct play *, int lesson_rule, const char *what, int count, int least, const char *rule,
	const char *hint);
void need_success_under(struct play *, int lesson_rule, const struct op *, const char *because, const char *hint);

/* A call or a job, named by its id. */
struct finding_subject proxy_subject(struct play *, const struct op *);
/* "answered call_ok", "answered error 11" */
const char *proxy_outcome(struct play *, const struct op *);
/* Fails with a finding about the reply to a call or a job. Its claims are the attempts and that reply. */
[[noreturn]] void fail_reply(struct play *, const struct op *, struct finding);
#define fail_reply(p, ...) fail_reply(CHECK_HERE(p), __VA_ARGS__)
/* Fails with a finding about the call's latest attempt. Its claims are that and the first. */
[[noreturn]] void fail_attempt(struct play *, const struct proxied_call *, struct finding);
#define fail_attempt(p, ...) fail_attempt(CHECK_HERE(p), __VA_ARGS__)

#endif

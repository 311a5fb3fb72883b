/* demand.c - says what a connection brought instead of what was due, and why nothing more comes. */
#include "demand.h"

#include <errno.h>
#include <signal.h>
#include <string.h>

#include "judge/lab/claims.h"

enum {
	EXIT_MS = 300,           /* between the end of a connection and the news that its node has ended */
	BY_KILL = 1000 + SIGKILL /* arg of the EXIT that follows play_kill */
};

/* The last end of a node's process, when it has not been started since. */
static const struct event *node_exit(const struct play *p, int node)
{
	const struct trace *t = play_trace(p);
	for (uint64_t seq = trace_count(t); seq >= 1; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->dst != node)
			continue;
		if (e->kind == EVENT_EXIT)
			return e;
		if (e->kind == EVENT_START)
			return NULL;
	}
	return NULL;
}

/* The last steps of a connection, and the end of its node: newest last. */
static void find_evidence(const struct play *p, int node, int64_t id, uint64_t *out, size_t max)
{
	const struct trace *t = play_trace(p);
	size_t n = 0;
	for (uint64_t seq = trace_count(t); seq >= 1 && n < max; seq--) {
		const struct event *e = trace_at(t, seq);
		bool step = e->kind == EVENT_SOCK && (id < 0 || e->arg == id || e->arg == 0);
		if (step || (e->kind == EVENT_EXIT && e->dst == node))
			out[n++] = seq;
	}
	for (size_t i = 0; i < n / 2; i++) {
		uint64_t swap = out[i];
		out[i] = out[n - 1 - i];
		out[n - 1 - i] = swap;
	}
}

/* What the node last did on the connection, as its client saw it. */
static const char *say_outcome(struct play *p, const struct sock *s)
{
	size_t n = sock_got(s).n;
	const char *sent = n ? play_text(p, "sent %zu byte%s", n, n == 1 ? "" : "s") : "sent nothing";
	if (sock_state(s) == SOCK_BROKEN)
		return sock_error(s) == ECONNRESET ? play_text(p, "%s, reset it", sent) : "did not serve it";
	return play_text(p, "%s, %s", sent, sock_state(s) == SOCK_EOF ? "closed it" : "kept it open");
}

/* `s` is the connection that it is about; NULL: no single one. */
static _Noreturn void fail_demand(struct play *p, int node, const struct sock *s, struct finding *f)
{
	const struct event *end = node_exit(p, node);
	uint64_t step = 0;
	find_evidence(p, node, s ? sock_id(s) : -1, f->evidence, ARRAY_LEN(f->evidence));
	for (size_t i = 0; s && i < ARRAY_LEN(f->evidence) && f->evidence[i]; i++)
		if (trace_at(play_trace(p), f->evidence[i])->kind == EVENT_SOCK)
			step = f->evidence[i];
	if (end) {
		f->subject = (struct finding_subject)SUBJECT("node", play_node_name(p, node), 0);
		f->claims[0] = (struct finding_claim)CLAIM_WRONG(end->seq, "exited");
	} else if (s) {
		f->subject = (struct finding_subject)SUBJECT("connection", sock_name(s), 0);
		f->claims[0] = (struct finding_claim){ .seq = step, .says = say_outcome(p, s), .node = node, .is_wrong = true };
	}
	(play_fail)(p, f);
}
#define fail_demand(p, ...) fail_demand(CHECK_HERE(p), __VA_ARGS__)

static _Noreturn void fail_at(struct play *p, enum finding_kind kind, int node, const struct sock *s,
	const struct demand *d, const char *seen)
{
	const struct event *end = node_exit(p, node);
	struct finding f = {
		.rule = d->rule, .kind = kind, .expected = d->expected, .hint = d->hint, .nodes = lane_bit(node),
		.lesson_rule = d->lesson_rule, .property = d->property,
		.seen = end ? play_text(p, "%s; %s %.*s", seen, play_node_name(p, node), SLICE_ARG(end->text)) : seen,
	};
	(fail_demand)(p, node, s, &f);
}
#define fail_at(p, ...) fail_at(CHECK_HERE(p), __VA_ARGS__)

struct node_ref {
	const struct play *p;
	int node;
};

static bool node_is_gone(void *arg)
{
	const struct node_ref *ref = arg;
	return node_exit(ref->p, ref->node) != NULL;
}

enum finding_kind sock_failure_kind(const struct sock *s, struct slice want)
{
	return bytes_alike(sock_got(s), want) < sock_got(s).n ? FINDING_SAFETY : FINDING_OTHER;
}

_Noreturn void (sock_fail_as)(struct play *p, enum finding_kind kind, const struct sock *s, const struct demand *d,
	const char *seen)
{
	/* The end of a node becomes known a moment after that of its connections. */
	if (sock_state(s) != SOCK_OPEN)
		play_sock_wait(p, node_is_gone, &(struct node_ref){ p, sock_node(s) }, EXIT_MS);
	(fail_at)(p, kind, sock_node(s), s, d, seen);
}

/* Why nothing more comes: "then the node closed the connection". */
const char *say_stopped(struct play *p, const struct sock *s, int64_t idle_ms)
{
	switch (sock_state(s)) {
	case SOCK_EOF:
		return "the node closed the connection";
	case SOCK_BROKEN:
		if (sock_error(s) == ECONNRESET)
			return "the node reset the connection";
		return play_text(p, "the connection failed (%s)", strerror(sock_error(s)));
	default:
		return play_text(p, "nothing%s arrived within %g s", sock_got(s).n > 0 ? " more" : "", (double)idle_ms / 1000);
	}
}

const char *say_bytes(struct play *p, struct slice text)
{
	struct buf b = BUF_EMPTY;
	sock_quote(&b, text);
	const char *copy = play_text(p, "%s", buf_cstr(&b));
	buf_done(&b);
	return copy;
}

size_t bytes_alike(struct slice a, struct slice b)
{
	size_t n = a.n < b.n ? a.n : b.n, i = 0;
	if (n == 0 || memcmp(a.s, b.s, n) == 0)
		return n;
	while (i < n && a.s[i] == b.s[i])
		i++;
	return i;
}

/* What came instead of `want`; NULL when it came. More than was wanted is wrong as well. */
const char *say_instead(struct play *p, const struct sock *s, struct slice want, int64_t idle_ms)
{
	struct slice got = sock_got(s);
	if (slice_eq(got, want))
		return NULL;
	size_t same = bytes_alike(got, want);
	const char *name = sock_name(s);
	if (same == 0 && got.n > 0 && want.n > 0)
		return play_text(p, "%s received %s instead of %s", name, say_bytes(p, got), say_bytes(p, want));
	if (same < got.n && same < want.n) {
		struct slice rest = { got.s + same, got.n - same }, due = { want.s + same, want.n - same };
		return play_text(p, "%s received %zu correct bytes, then %s instead of %s", name, same, say_bytes(p, rest),
			say_bytes(p, due));
	}
	if (same == want.n)
		return play_text(p, "%s received the expected data plus %zu extra bytes: %s", name, got.n - same,
				 say_bytes(p, (struct slice){ got.s + same, got.n - same }));
	const char *stopped = say_stopped(p, s, idle_ms);
	if (got.n == 0)
		return play_text(p, "%s received no data: %s", name, stopped);
	if (got.n <= SOCK_QUOTE_MAX)
		return play_text(p, "%s received %s, then %s", name, say_bytes(p, got), stopped);
	return play_text(p, "%s received the first %zu of %zu bytes, then %s", name, got.n, want.n, stopped);
}

/* A node that ends in a test that says what such an end means (its demand is the play's data) fails at once. */
void demand_watch(struct play *p, const struct event *e)
{
	const struct demand *d = play_data(p);
	if (e->kind != EVENT_EXIT || !d || e->arg == BY_KILL)
		return;
	struct finding f = {
		.rule = d->rule, .kind = FINDING_OTHER, .expected = d->expected, .hint = d->hint, .nodes = lane_bit(e->src),
		.lesson_rule = d->lesson_rule, .property = d->property,
		.seen = play_text(p, "%s %.*s", play_node_name(p, e->src), SLICE_ARG(e->text)),
	};
	fail_demand(p, e->src, NULL, &f);
}

/* --- steps --- */

/* A connection is made, or the test fails. */
void need_open(struct play *p, struct sock *s)
{
	if (sock_state(s) != SOCK_BROKEN)
		return;
	struct demand d = {
		.rule = "Availability: the node accepts connections", .expected = play_text(p, "%s can connect", sock_name(s)),
		.hint = "listen on the address in DLAB_LISTEN and keep accepting connections, whatever earlier clients did",
		.property = "availability",
	};
	sock_fail_as(p, FINDING_OTHER, s, &d, play_text(p, "%s could not connect: %s", sock_name(s), strerror(sock_error(s))));
}

struct sock *need_connection(struct play *p, int node)
{
	struct sock *s = play_sock_connect(p, node);
	need_open(p, s);
	return s;
}

/* These bytes and no others come, in time; they are taken. */
void need_bytes(struct play *p, struct sock *s, struct slice want, int64_t idle_ms, const struct demand *d)
{
	play_sock_recv(p, s, want.n, idle_ms);
	const char *seen = say_instead(p, s, want, idle_ms);
	if (seen)
		sock_fail_as(p, sock_failure_kind(s, want), s, d, seen);
	sock_take(s, want.n);
}

/* The node closes its side, after `want`. */
void need_end(struct play *p, struct sock *s, struct slice want, int64_t idle_ms, const struct demand *d)
{
	play_sock_recv_eof(p, s, idle_ms);
	const char *seen = say_instead(p, s, want, idle_ms);
	if (sock_state(s) == SOCK_BROKEN && bytes_alike(sock_got(s), want) == sock_got(s).n)
		sock_fail_as(p, FINDING_OTHER, s, &(struct demand){ d->rule, d->expected,
			"the connection ended with a reset, which discards unsent output. close() sends a reset if SO_LINGER is set to 0, "
			"or if input is still unread", d->lesson_rule, d->property },
			seen ? seen : play_text(p, "%s received all expected data, then %s", sock_name(s), say_stopped(p, s, idle_ms)));
	if (!seen && sock_state(s) != SOCK_EOF)
		sock_fail_as(p, FINDING_OTHER, s, &(struct demand){ d->rule, d->expected,
			"read() returns 0 at end of file, and again on every later call. Does the node notice that, and close the "
			"connection once its output is sent?", d->lesson_rule, d->property },
			play_text(p, "%s received all expected data, but the node did not close the connection within %g s",
				sock_name(s), (double)idle_ms / 1000));
	if (seen)
		sock_fail_as(p, sock_failure_kind(s, want), s, d, seen);
	sock_take(s, want.n);
}
_Noreturn void (sock_fail_node)(struct play *p, int node, const struct demand *d, const char *seen)
{
	(fail_at)(p, FINDING_OTHER, node, NULL, d, seen);
}

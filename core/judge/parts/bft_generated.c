#include "bft_generated.h"

#include "judge/play/scene.h"
#include "judge/play/situation.h"
#include "trace/loops.h"

enum { FIRST_VOTE_MS = 3000, FINISH_MS = 100 };

static const struct wording
	no_vote = { "Voting: a replica votes for a valid first proposal", SOURCE_GUIDE ", part 1",
		"a {x} from n4, which holds the request and a valid proposal for it",
		"n4 sent none within 3 s of the proposal, which was sent at {@a}",
		"does your replica vote without having heard from the other replicas?",
		.kind = FINDING_OTHER, .property = "first vote" },
	executed_twice = { "Exactly-once semantics: a request is executed once", SOURCE_GUIDE ", Contract",
		"request {x} is executed at only one sequence number",
		"{a} executed it at sequence number {1} ({@b}), and again at {0} ({@a})",
		"a Byzantine replica can propose a request twice. Does your replica skip one that it has executed?",
		.kind = FINDING_SAFETY, .property = "exactly-once semantics", .subject = SUBJECT("request", "{x}", 0),
		.claims = { CLAIM('b', "executed it as {1}"), CLAIM_WRONG('a', "executed it as {0}") } },
	wrong_sum = { "Correct replies: the sum reflects all earlier requests", SOURCE_GUIDE ", Contract",
		"the sum is {1} at sequence number {0}, given the requests that {a} has answered",
		"{a} replied with the sum {2} at {@a}",
		"did {a} skip a request, execute one twice, or execute requests out of order?", .kind = FINDING_SAFETY,
		.property = "correct replies", .subject = SUBJECT("sequence number", "{0}", 0),
		.claims = { CLAIM_WRONG('a', "returned the sum {2}") } };

struct generated *bft_generated_begin(struct play *p)
{
	return generated_begin(p, N4, lane_bit((int)rng_between(play_rng(p), N1, N3)));
}

int bft_byzantine(const struct generated *g) { return lane_first(g->byzantine); }

int bft_played(const struct generated *g, int which) { return (bft_byzantine(g) + 1 + which) % N4; }

/* --- messages --- */

const char *bft_value(struct play *p, int request)
{
	return request == NO_VALUE ? BFT_NIL : play_text(p, "c%d-1", request);
}

/* A sum shows how often each request is in it. */
static int64_t amount_of(int request) { return request > 1 ? 10 * amount_of(request - 1) : 1; }

const char *bft_request_body(struct play *p, int request)
{
	return play_text(p, "{\"type\":\"add\",\"amount\":%lld}", (long long)amount_of(request));
}

void bft_add_requests(struct generated *g, int first, int last)
{
	for (int k = first; k <= last; k++)
		generated_add(g, (struct step){ .client = k, .body = bft_request_body(g->play, k), .is_required = true,
			.what = play_text(g->play, "request %s", bft_value(g->play, k)) });
}

const char *bft_signed(struct play *p, const char *members, int author, const char *sig)
{
	return play_text(p, "{%s,\"by\":\"%s\",\"sig\":\"%s\"}", members, play_node_name(p, author), sig);
}

/* --- running --- */

struct awaited {
	uint64_t read;
	const char *type;
};

static bool has_voted(struct play *p, void *arg)
{
	struct awaited *a = arg;
	if (message_since(p, a->read, EVENT_SEND, a->type, lane_bit(N4), lanes_all_nodes(play_lanes(p))))
		return true;
	a->read = trace_count(play_trace(p));
	return false;
}

const struct event *bft_await_first_vote(struct generated *g, const char *type)
{
	struct awaited a = { .type = type };
	for (size_t i = g->done; i < g->n; i++) {
		g->steps[i].is_required = true;
		g->steps[i].at_ms = (int64_t)(i - g->done) + 1;
	}
	generated_deliver(g);
	if (play_until(g->play, has_voted, &a, FIRST_VOTE_MS))
		return NULL;
	return trace_at(play_trace(g->play), g->steps[g->done - 1].seq);
}

[[noreturn]] void (bft_fail_first_vote)(struct play *p, const struct event *proposal, const char *type)
{
	(play_fail_as)(p, &no_vote, &(struct facts){ .at = { proposal->seq }, .text = { type }, .nodes = lane_bit(N4),
		.subject = SUBJECT("node", "n4", proposal->seq),
		.claims = { bft_claim_message(p, proposal), CLAIM_NEVER(N4, play_text(p, "sent no %s", type)) } });
}

void bft_need_first_vote(struct generated *g, const char *type)
{
	const struct event *proposal = bft_await_first_vote(g, type);
	if (proposal)
		bft_fail_first_vote(g->play, proposal, type);
}

void bft_generated_finish(struct generated *g)
{
	generated_reorder(g);
	generated_deliver(g);
	play_for(g->play, FINISH_MS);
}

/* --- checking --- */

const struct event *bft_forged_trigger(struct play *p, const struct generated *g, const struct event *e)
{
	const struct event *trigger = bft_trigger(p, e), *sent = trigger ? trace_message(play_trace(p), trigger->msg) :
		NULL;
	const struct step *step = sent ? generated_step_at(g, sent) : NULL;
	return (step && step->question) || byzantine_is_forged(sent) ? sent : NULL;
}

bool bft_had_request(const struct generated *g, const char *value, const struct event *e)
{
	for (const struct step *s = g->steps; s < g->steps + g->done; s++)
		if (s->client && s->seq < e->seq && strcmp(bft_value(g->play, s->client), value) == 0)
			return true;
	return false;
}

int bft_answered_request(struct play *p, const struct event *e)
{
	int request = e->dst - lane_client(play_lanes(p), 0);
	return e->src == N4 && bft_answered_value(p, e) && request >= 1 &&
		request <= GENERATED_REQUESTS ? request : NO_VALUE;
}

void bft_need_own_sums(const struct generated *g)
{
	struct play *p = g->play;
	const struct event *replies[GENERATED_REQUESTS + 1] = { 0 };
	FOR_TRACE(e, play_trace(p), 1) {
		int k = bft_answered_request(p, e);
		if (k && !replies[k])
			replies[k] = e;
		if (k && bft_int(e, "number") != bft_int(replies[k], "number"))
			FAIL_AFTER(p, g, &executed_twice, .at = { e->seq, replies[k]->seq }, .text = { bft_value(p, k) },
				.n = { bft_int(e, "number"), bft_int(replies[k], "number") });
	}
	for (int k = 1; k <= GENERATED_REQUESTS; k++) {
		int64_t sum = 0, number = replies[k] ? bft_int(replies[k], "number") : 0;
		for (int i = 1; i <= GENERATED_REQUESTS; i++)
			sum += replies[i] && bft_int(replies[i], "number") <= number ? amount_of(i) : 0;
		if (replies[k] && bft_int(replies[k], "sum") != sum)
			FAIL_AFTER(p, g, &wrong_sum, .at = { replies[k]->seq }, .n = { number, sum, bft_int(replies[k], "sum") });
	}
}

#include "audience.h"

#include <stdlib.h>
#include <time.h>

#include "verdict/live_report.h"
#include "gateway.h"
#include "share_link.h"

enum { CLOCK_STOPPED_MS = 800 }; /* longer than a frame of a busy dashboard */

_Static_assert((int)VISITORS_MAX + (int)FEEDS_PENDING_MAX <= (int)PENDING_CALLS_MAX,
	"visitors who wait for an isolated node must not keep the others out");

struct audience *audience_new(const struct served_requests *requests, struct cluster_client *client, bool is_shared)
{
	struct audience *a = xcalloc(1, sizeof *a);
	a->requests = requests;
	a->client = client;
	a->is_shared = is_shared;
	a->run_id = (int)(rng_derive((uint64_t)time(NULL), (uint64_t)clock_ns()) & INT32_MAX);
	a->moved_ns = clock_ns();
	a->visitors.nodes = page_home_nodes(requests);
	a->feeds = page_feeds_new(requests, client);
	return a;
}

void audience_free(struct audience *a)
{
	page_feeds_free(a->feeds);
	json_decref(a->violation);
	free(a);
}

bool audience_is_paused(const struct audience *a)
{
	return a->is_shared && share_is_paused();
}

void audience_see_clock(struct audience *a)
{
	int64_t run_ns = play_now(a->requests->play);
	if (run_ns != a->run_ns)
		a->moved_ns = clock_ns();
	a->run_ns = run_ns;
}

bool audience_clock_is_stopped(const struct audience *a)
{
	return clock_ns() - a->moved_ns > CLOCK_STOPPED_MS * NS_PER_MS;
}

struct visitor *audience_admit(struct audience *a, struct http_request *r)
{
	const struct lanes *lanes = &a->requests->play->lanes;
	const char *id = http_header(r, "Dlab-Visitor"), *former = http_header(r, "Dlab-Node");
	int node = former ? lane_find(lanes, slice_of(former)) : LANE_NONE;
	struct visitor *v =
		visitors_admit(&a->visitors, id ? id : "", http_peer(r), lane_is_node(lanes, node) ? node : LANE_NONE);
	if (!v)
		http_refuse(r, HTTP_UNAVAILABLE, "the room is full: at most %d visitors can take part", VISITORS_MAX);
	return v;
}

/* --- requests --- */

struct visitor_call {
	struct audience *audience;
	struct visitor *visitor;
	struct http_request *request;
	int node; /* for which it counts */
};

static enum visitor_outcome visitor_outcome_of(const struct call_result *result)
{
	if (result->status == OP_MAYBE)
		return VISITOR_TIMED_OUT;
	return result->status == OP_OK ? VISITOR_SUCCEEDED : VISITOR_REFUSED;
}

static void count_outcome(struct audience *a, int node, enum visitor_outcome outcome)
{
	int64_t second = clock_ns() / NS_PER_S;
	struct outcome_counts *recent = &a->recent[node][second % AUDIENCE_RECENT_S];
	if (recent->second != second)
		*recent = (struct outcome_counts){ .second = second };
	recent->count[outcome]++;
	a->total[node].count[outcome]++;
}

static void on_visitor_call_ended(void *ctx, const struct call_result *result)
{
	struct visitor_call *call = ctx;
	const char *tag = http_header(call->request, "Dlab-Tag");
	call->visitor->pending--;
	call->visitor->last_tag = tag ? strtoll(tag, NULL, 10) : 0;
	call->visitor->last_call_seq = result->call_seq;
	count_outcome(call->audience, call->node, visitor_outcome_of(result));
	http_respond_with_result(call->request, result);
	free(call);
}

/* True if it has answered the request. */
static bool refuse_visitor(const struct audience *a, struct visitor *v, struct http_request *r, int node, json_t *body)
{
	struct err e;
	if (audience_is_paused(a))
		http_refuse(r, HTTP_UNAVAILABLE, "the lecturer has paused all requests");
	else if (visitor_check_request(a->requests, node, body, &e) != 0)
		http_refuse(r, HTTP_BAD_REQUEST, "%s", e.text);
	else if (v->pending)
		http_refuse(r, HTTP_TOO_MANY, "your previous request is still waiting for its reply");
	else if (!visitor_may_request(v))
		http_refuse(r, HTTP_TOO_MANY, "too many requests: you can send one a second");
	else
		return false;
	return true;
}

void audience_call(struct audience *a, struct http_request *r, int node, json_t *body, bool is_from_page)
{
	struct visitor *v = audience_admit(a, r);
	if (!v)
		return;
	int home = node >= 0 ? node : v->node;
	int target = is_from_page ? page_target(a->requests, json_text(body, "type"), home) : node;
	if (a->is_shared && refuse_visitor(a, v, r, target, body))
		return;
	struct visitor_call *call = xmalloc(sizeof *call);
	*call = (struct visitor_call){ a, v, r, home };
	v->pending++;
	if (is_from_page)
		cluster_client_call_through(a->client, target, json_incref(body), on_visitor_call_ended, call);
	else
		cluster_client_call(a->client, target, json_incref(body), on_visitor_call_ended, call);
}

/* --- what the pages and the dashboard are told --- */

void audience_see_report(struct audience *a, const json_t *report)
{
	const json_t *violation = a->violation ? NULL : json_get(report, "violation");
	if (!violation)
		return;
	struct buf excuse = BUF_EMPTY;
	violation_print_excuse(&excuse, violation);
	a->violation = json_pack("{sssssOss}", "rule", json_text(violation, "rule"), "seen", json_text(violation, "seen"),
		"evidence", json_get(violation, "evidence"), "excuse", buf_cstr(&excuse));
	buf_done(&excuse);
}

static json_t *sum_outcomes(const struct outcome_counts *counts, int n, int64_t from_second)
{
	json_t *sums = json_array();
	for (int outcome = 0; outcome < VISITOR_OUTCOMES; outcome++) {
		json_int_t sum = 0;
		for (int i = 0; i < n; i++)
			sum += counts[i].second >= from_second ? counts[i].count[outcome] : 0;
		json_array_append_new(sums, json_integer(sum));
	}
	return sums;
}

json_t *audience_status(const struct audience *a)
{
	struct play *p = a->requests->play;
	int64_t from_second = clock_ns() / NS_PER_S - AUDIENCE_RECENT_S + 1;
	json_t *rows = json_array();
	int everyone = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		if (a->is_shared && !(a->visitors.nodes & lane_bit(node)))
			continue;
		int people = visitors_at(&a->visitors, node);
		everyone += people;
		json_array_append_new(rows, json_pack("{sssisoso}", "node", play_node_name(p, node), "people", people,
			"total", sum_outcomes(&a->total[node], 1, 0),
			"recent", sum_outcomes(a->recent[node], AUDIENCE_RECENT_S, from_second)));
	}
	if (everyone || a->is_shared)
		return rows;
	json_decref(rows);
	return NULL;
}

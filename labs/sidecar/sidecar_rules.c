/* sidecar_rules.c - checks each attempt of a run: how it ends, and whether the policy allows its host. */
#include "sidecar.h"

#include "phase.h"
#include "scene.h"
#include "wording.h"

#define GUIDE SOURCE_GUIDE ", Contract"
#define SENT "n1 sent {x} to {y} at {@a}"
#define WRONG_HOST CLAIM_WRONG('a', "sent it to {y}")

static const struct wording
	ignored_success = { "forwarding: a call succeeds when its host replies with work_ok", GUIDE,
		"call_ok, because {y} replied with work_ok at {@b}", "{z}",
		"does n1 match each reply to its own attempt, also after a retry or an update?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_FORWARDING,
		.claims = { CLAIM('a', "sent it to {y}"), CLAIM('b', "got work_ok"),
			CLAIM_WRONG('c', "did not answer call_ok") } },
	wrong_timeout = { "timeout: an attempt fails after 500 ms without a reply", GUIDE,
		"n1 waits 500 ms for each attempt, and then retries or replies", SENT ". With no reply, it waited {0} ms: {z}",
		"does each attempt, also a retry, have its own timer of 500 ms? Can another attempt's timer or reply end it?",
		.kind = FINDING_OTHER, .lesson_rule = RULE_ONE_RETRY, .claims = { CLAIM('a', "sent it to {y}"),
			CLAIM_WRONG('b', "gave up after {0} ms") } },
	false_refusal = { "validity: error 11 means that the call had no effect", GUIDE,
		"error 13, because n1 cannot know whether {y} has run the job", SENT ", and had no reply, but {z}",
		"after a timeout, can n1 know whether the request or the reply was lost?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_HONEST_ERRORS, .claims = { CLAIM('a', "sent it to {y}"),
			CLAIM_WRONG('b', "answered error 11") } },
	no_retry = { "failover: an idempotent call is retried on another host", GUIDE,
		"a retry on a host that is in use, such as {w}", SENT ". That attempt failed, and {z}",
		NULL, .kind = FINDING_OTHER,
		.lesson_rule = RULE_ONE_RETRY, .claims = { CLAIM('a', "sent it to {y}"),
			CLAIM_WRONG('b', "answered without a retry") } },
	same_host = { "failover: a retry goes to another host", GUIDE, "a retry on a different host, such as {w}",
		SENT ", where its first attempt had failed",
		"does the retry avoid the host that has failed, under every policy?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_ONE_RETRY,
		.claims = { CLAIM('b', "sent it to {y}"), CLAIM_WRONG('a', "retried at {y}") } },
	retry_on_canary = { "traffic split: a retry never goes to the canary", GUIDE, "a retry on one of `hosts`",
		SENT " as a retry", "does n1 decide for the canary only before a call's first attempt?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_NO_RETRY_ON_CANARY,
		.claims = { CLAIM('b', "made the first attempt"), CLAIM_WRONG('a', "retried at {y}") } },
	avoided_canary = { "traffic split: the canary gets its percentage", GUIDE,
		"an attempt at the canary, after {z}", SENT,
		"does n1 decide for the canary by the percentage of the newest configuration?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_TRAFFIC_SPLIT, .claims = { CLAIM('b', "got a canary at 100 %"), WRONG_HOST } },
	not_ejected = { "outlier ejection: a host that keeps failing gets no calls for a second", GUIDE,
		"no attempt at {y}: its attempts of {@b}, {@c} and {@d} failed in a row, "
		"and half of the hosts were still in use",
		SENT ", {z}", NULL, .kind = FINDING_OTHER,
		.lesson_rule = RULE_EJECTION,
		.claims = { CLAIM('b', "tried {y} in vain"), CLAIM('c', "tried {y} in vain"), CLAIM('d', "tried {y} in vain"),
			WRONG_HOST } },
	busiest = { "least connections: a call goes to a host with the fewest attempts in flight", GUIDE,
		"a less busy host, such as {w}, after {z}",
		SENT ". {y} had {0} attempts in flight, and no other host had more than {1}",
		"does a host's count rise with each attempt, also a retry, and fall once when it ends, also with an error or a "
		"timeout?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_LEAST_CONNECTIONS, .claims = { CLAIM_WRONG('a', "chose {y}, the busiest") } },
	moved_key = { "consistent hashing: a key moves only while its host is missing", GUIDE,
		"an attempt at {w}, which got the same key at {@b} and is still in use", SENT ", after {z}",
		"does the choice depend on anything but the key and the names of the hosts in use, such as the weights, their "
		"order, or an earlier configuration?", .kind = FINDING_OTHER,
		.lesson_rule = RULE_RING_HASH, .claims = { CLAIM('b', "sent its key to {w}"), WRONG_HOST } },
	out_of_turn = { "round-robin: the hosts take turns", GUIDE, "equal shares, give or take one, after {z}",
		SENT ". Since {@b}, {y} has had {0} calls, and {w} {1}",
		"does the turn move on by one host when a call is sent, and only then? Is a stale update ignored as a whole?",
		.kind = FINDING_OTHER,
		.lesson_rule = RULE_ROUND_ROBIN, .claims = { CLAIM_WRONG('a', "chose {y} out of turn") } };

enum { LATEST_TIMEOUT_MS = 2 * ATTEMPT_MS };

/* Adds the attempt as {a}, its call as {x} and its host as {y}. {z} is the configuration unless it is given, and {w}
 * the first of `others`. */
[[noreturn]] static void fail_as(struct play *p, const struct wording *as, const struct attempt *a, lane_set others,
	struct facts f)
{
	f.at[0] = a->sent->seq;
	f.text[0] = play_quote(p, a->op->request);
	f.text[1] = play_node_name(p, a->host);
	f.text[2] = f.text[2] ? f.text[2] : play_quote(p, a->config->op->request);
	f.text[3] = others ? play_node_name(p, lane_first(others)) : NULL;
	f.nodes = lane_bit(a->host);
	f.subject = proxy_subject(p, a->op);
	(play_fail_as)(p, as, &f);
}

#define FAIL_ATTEMPT(p, as, a, others, ...) \
	fail_as(CHECK_HERE(p), (as), (a), (others), (struct facts){ __VA_ARGS__ })

/* The hosts besides the attempt's that are certainly in use from its call's arrival until the event. */
static lane_set others_in_use(const struct attempts *as, const struct attempt *a, const struct event *e)
{
	return always_listed(as, a->op->call_seq, e->seq) & ~possibly_ejected(as, a->op->call_ns, e->t_ns) &
		~lane_bit(a->host);
}

/* --- how an attempt ends --- */

static bool is_last(const struct attempt *a)
{
	return a->next->seq == a->op->return_seq;
}

static void check_success(const struct attempts *as, const struct attempt *a)
{
	if (a->got_work_ok && is_answered_in_time(a) && a->reply->seq < a->next->seq &&
		(!is_last(a) || a->op->status != OP_OK))
		FAIL_ATTEMPT(as->p, &ignored_success, a, 0, .at = { 0, a->reply->seq, a->next->seq },
			.text[2] = say_event(as->p, a->next->seq));
}

static void check_failure(const struct attempts *as, const struct attempt *a)
{
	struct play *p = as->p;
	int64_t waited_ms = (a->next->t_ns - a->sent->t_ns) / NS_PER_MS;
	bool is_silent = !a->reply || a->reply->seq > a->next->seq;
	if (is_last(a) && a->op->status == OP_OK)
		return;
	if (is_silent && (waited_ms < EARLIEST_TIMEOUT_MS || waited_ms > LATEST_TIMEOUT_MS))
		FAIL_ATTEMPT(p, &wrong_timeout, a, 0, .at[1] = a->next->seq, .n = { waited_ms },
			.text[2] = say_event(p, a->next->seq));
	if (is_silent && a->op->code == ERROR_REFUSED)
		FAIL_ATTEMPT(p, &false_refusal, a, 0, .at[1] = a->op->return_seq, .text[2] = say_answer(p, a->op));
	lane_set others = a->op->value && !a->first && is_last(a) ? others_in_use(as, a, a->next) : 0;
	if (others)
		FAIL_ATTEMPT(p, &no_retry, a, others, .at[1] = a->next->seq, .text[2] = say_answer(p, a->op),
			.hint = play_text(p, "is an idempotent call retried after %s%s?", is_silent ? "a timeout" : "an error",
				a->host == a->config->canary ? " at the canary" : ", under this policy"));
}

/* --- retries and ejection --- */

static void check_retry(const struct attempts *as, const struct attempt *a)
{
	lane_set others = others_in_use(as, a, a->sent);
	if (a->host == a->first->host && others)
		FAIL_ATTEMPT(as->p, &same_host, a, others, .at[1] = a->first->sent->seq);
	if (!(ever_listed(as, a->op->call_seq, a->sent->seq) & lane_bit(a->host)))
		FAIL_ATTEMPT(as->p, &retry_on_canary, a, 0, .at[1] = a->first->sent->seq);
}

/* n1 certainly chose the attempt's host under this configuration. */
static bool is_under(const struct attempt *a, const struct config *c)
{
	return a->config == c && a->chosen_ns >= c->op->call_ns;
}

/* A work_ok from the host arrived between these events, for any attempt. */
static bool may_be_reset(const struct attempts *as, int host, const struct event *from, const struct event *to)
{
	for (const struct attempt *a = as->all; a < as->all + as->n; a++)
		if (a->host == host && a->got_work_ok && a->reply->seq > from->seq && a->reply->seq < to->seq)
			return true;
	return false;
}

static const char *why_not_ejected(const struct attempts *as, const struct attempt *a,
	const struct attempt *const failed[EJECT_AFTER])
{
	bool has_retry = false, has_timeout = false;
	int earlier_failures = 0;
	for (int i = 0; i < EJECT_AFTER; i++) {
		has_retry |= failed[i]->first != NULL;
		has_timeout |= !is_answered_in_time(failed[i]);
	}
	for (const struct attempt *b = as->all; b < failed[EJECT_AFTER - 1]; b++)
		earlier_failures += b->host == a->host && !b->got_work_ok;
	return play_text(as->p, "is an ejected host left out %s?%s%s%s", a->first ? "for retries too" : "under this policy",
		has_retry ? " Does a failed retry count?" : "", has_timeout ? " Does a timeout count as a failure?" : "",
		earlier_failures >= EJECT_AFTER ? " Can a host be ejected a second time?" : "");
}

/* Whatever its count was before, a host is ejected at one of three failures in a row. That is after the first of them
 * was sent, so it is still ejected 900 ms later, unless an update has made n1 forget that. */
static void check_ejection(const struct attempts *as, const struct attempt *a)
{
	const struct attempt *failed[EJECT_AFTER];
	int n = 0;
	for (const struct attempt *b = a; n < EJECT_AFTER && b-- > as->all;) {
		if (b->config != a->config || b->sent->t_ns <= a->sent->t_ns - MS(EJECT_MS - MARGIN_MS))
			return;
		if (b->host == a->host && !b->got_work_ok && latest_end_ns(b) < a->chosen_ns && is_under(b, a->config))
			failed[n++] = b;
	}
	if (n < EJECT_AFTER || may_be_reset(as, a->host, failed[n - 1]->sent, a->sent))
		return;
	lane_set listed = listed_in(a->config);
	lane_set suspects = possibly_ejected(as, failed[n - 1]->chosen_ns, a->sent->t_ns);
	lane_set ejected = (suspects & listed) | lane_bit(a->host);
	bool has_choice = !a->first || (others_in_use(as, a, a->sent) & ~lane_bit(a->first->host));
	if ((listed & lane_bit(a->host)) && 2 * lane_set_count(ejected) <= lane_set_count(listed) && has_choice)
		FAIL_ATTEMPT(as->p, &not_ejected, a, 0,
			.at = { 0, failed[2]->sent->seq, failed[1]->sent->seq, failed[0]->sent->seq },
			.hint = !(suspects & ~listed) ? why_not_ejected(as, a, failed) :
				play_text(as->p, "%s has failed too, but is not in `hosts`. Does n1 "
				"count only those when it keeps half of them in use? If so: %s",
				play_node_name(as->p, lane_first(suspects & ~listed)), why_not_ejected(as, a, failed)),
			.text[2] = play_text(as->p, "as a %s, after %s", a->first ? "retry" : "first attempt",
				play_quote(as->p, a->config->op->request)));
}

/* --- the policies, for first attempts --- */

/* The last attempt at the same host that was in flight during an update, and has ended since; or NULL. */
static const struct attempt *spanned_update(const struct attempts *as, const struct attempt *a)
{
	for (const struct attempt *b = a; b-- > as->all;)
		if (b->host == a->host && b->config != a->config && latest_end_ns(b) > a->config->op->call_ns &&
			latest_end_ns(b) <= a->sent->t_ns)
			return b;
	return NULL;
}

/* A sidecar may compare only two random hosts, so it must merely avoid the busiest one. An update may reset its
 * counts. */
static void check_least_conn(const struct attempts *as, const struct attempt *a)
{
	int load[HOSTS + 1] = { 0 }, most = 0;
	for (const struct attempt *b = as->all; b < a; b++) {
		if (b->host != a->host)
			load[b->host] += latest_end_ns(b) >= a->chosen_ns;
		else if (earliest_end_ns(b) > a->sent->t_ns)
			load[b->host] += is_under(b, a->config);
	}
	for (int host = 1; host <= HOSTS; host++)
		most = host != a->host && a->config->weights[host] && load[host] > most ? load[host] : most;
	lane_set others = load[a->host] > most ? others_in_use(as, a, a->sent) : 0;
	const struct attempt *old = others ? spanned_update(as, a) : NULL;
	if (others)
		FAIL_ATTEMPT(as->p, &busiest, a, others, .at[1] = old ? old->sent->seq : 0, .n = { load[a->host], most },
			.hint = !old ? NULL : play_text(as->p, "the attempt at {y} of {@b} ended after that update. Does it lower "
				"a count that the update had reset? If not: %s", busiest.hint));
}

static bool is_choice_of(const struct attempt *a, enum policy policy)
{
	return !a->first && a->config && a->config->policy == policy && a->config->weights[a->host];
}

/* Each key ranks the hosts. If `whole` chose its host over that of `part`, then `part` must not do the opposite. While
 * the owner is ejected, a sidecar may choose as it likes. */
static bool contradicts(const struct attempts *as, const struct attempt *whole, const struct attempt *part)
{
	lane_set listed = listed_in(whole->config), ejected = possibly_ejected(as, part->chosen_ns, part->sent->t_ns);
	return (listed & lane_bit(part->host)) && (listed_in(part->config) & ~ejected & lane_bit(whole->host)) &&
		!(listed & possibly_ejected(as, whole->chosen_ns, whole->sent->t_ns)) &&
		(!ejected || !(listed_in(part->config) & ~listed));
}

static void check_ring_hash(const struct attempts *as, const struct attempt *a)
{
	for (const struct attempt *b = as->all; b < a; b++)
		if (b->op->key == a->op->key && b->host != a->host && is_choice_of(b, RING_HASH) && contradicts(as, b, a))
			FAIL_ATTEMPT(as->p, &moved_key, a, lane_bit(b->host), .at[1] = b->sent->seq);
}

/* A retry may take a turn too, and an update or an ejection may restart the order. */
static void check_round_robin(const struct attempts *as, const struct attempt *a)
{
	enum { RECENT = 8 * HOSTS };
	int calls[HOSTS + 1] = { 0 };
	const struct attempt *oldest = a;
	while (oldest > as->all && a - oldest < RECENT && !oldest[-1].first && oldest[-1].config == a->config)
		oldest--;
	for (const struct attempt *b = oldest; b <= a; b++)
		calls[b->host]++;
	for (int host = 1; host <= HOSTS; host++)
		if (a->config->weights[host] && calls[a->host] - calls[host] > 2 &&
			!(possibly_ejected(as, oldest->chosen_ns, a->sent->t_ns) & listed_in(a->config)))
			FAIL_ATTEMPT(as->p, &out_of_turn, a, lane_bit(host), .at[1] = oldest->sent->seq,
				.n = { calls[a->host], calls[host] });
}

/* An earlier attempt at the canary has failed under the same configuration. */
static bool canary_has_failed(const struct attempts *as, const struct attempt *a)
{
	for (const struct attempt *b = as->all; b < a; b++)
		if (b->config == a->config && b->host == a->config->canary && !b->got_work_ok)
			return true;
	return false;
}

static void check_host(const struct attempts *as, const struct attempt *a, enum lesson_part part)
{
	if (a->first)
		check_retry(as, a);
	else if (a->config->percent == 100 && a->host != a->config->canary)
		FAIL_ATTEMPT(as->p, &avoided_canary, a, 0, .at[1] = a->config->op->call_seq,
			.hint = canary_has_failed(as, a) ? "does the canary keep its share, however often it has failed?" : NULL,
			.lesson_rule = canary_has_failed(as, a) ? RULE_CANARY_STAYS : RULE_TRAFFIC_SPLIT);
	if (part >= PART_EJECT)
		check_ejection(as, a);
	if (is_choice_of(a, ROUND_ROBIN))
		check_round_robin(as, a);
	else if (is_choice_of(a, LEAST_CONN))
		check_least_conn(as, a);
	else if (is_choice_of(a, RING_HASH))
		check_ring_hash(as, a);
}

/* A malformed update may happen to be valid, and the grader does not know its configuration. */
void need_sidecar_rules(struct play *p, const struct config *latest)
{
	struct attempts as;
	if (play_test(p)->day.garbage || !play_supports(p, EXACT_STEPS, "the check of each attempt against the contract"))
		return;
	attempts_read(&as, p, latest);
	for (const struct attempt *a = as.all; a < as.all + as.n; a++) {
		if (a->config)
			check_host(&as, a, (enum lesson_part)lesson_part(p));
		if (a->config && a->next)
			check_success(&as, a);
		if (a->config && a->next && lesson_part(p) >= PART_RETRY)
			check_failure(&as, a);
	}
}

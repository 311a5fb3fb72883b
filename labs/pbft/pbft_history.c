/* pbft_history.c - generates the messages of n1 to n3.
 *
 * A prepared certificate needs all three. Each correct replica may miss the votes, while the Byzantine one holds every
 * certificate and shows any of them. So view changes carry different certificates for one sequence number. The others
 * miss the views that n4 leads. A history is too short for a checkpoint. */
#include "pbft.h"

#include "buf_take.h"
#include "parts/bft_generated.h"
#include "parts/near_signature.h"
#include "situation.h"

enum { NUMBERS = 4, VIEWS_MAX = 8, PLAYED = 3, OVERTAKEN_MAX = 30, REQUEST_MS = 5000, SETTLE_MS = 10, LATE_MS = 100 };

enum flaw { NO_FLAW, TWO_CHANGES, OLD_CHANGE, EMPTIED_LIST, OTHER_KEY, FORGED_CERTIFICATE, REPEATED_CHANGE, FLAWS };

/* What a forged certificate has for the correct replicas. */
enum forgery { OWN_KEY, NEAR_MISS, NO_ENTRY, OWN_ENTRY, UNKNOWN_SIGNER, FORGERIES };

static const char *const flaw_names[FLAWS] = {
	[TWO_CHANGES] = "only two view_change messages",
	[OLD_CHANGE] = "a view_change for an earlier view",
	[EMPTIED_LIST] = "a view_change whose digest does not match its list",
	[OTHER_KEY] = "a view_change with an invalid signature",
	[FORGED_CERTIFICATE] = "a forged certificate",
	[REPEATED_CHANGE] = "the same replica's view_change twice",
};

struct certificate {
	bool exists, is_forged;
	int view, request;
};

/* What a view_change lists, by sequence number. */
struct prepared {
	struct certificate at[NUMBERS + 1];
};

struct simulation {
	struct generated *g;
	struct play *p;
	const char *digests[GENERATED_REQUESTS + 1];
	int view;
	struct prepared held[PLAYED]; /* of the Byzantine replica: those that it shows in this view change */
	struct prepared formed[VIEWS_MAX];
	int views;                    /* entries of `formed`, with the current view's */
	const char *old_change[PLAYED];
	enum forgery forgery;
	enum near_miss miss;
	int timely, attack; /* percent: a correct replica gets the prepare votes; each attack occurs */
};

/* In quotes, and with only the escapes that JSON needs. */
static const char *json_string_of(struct play *p, struct slice text)
{
	struct buf b = BUF_EMPTY;
	buf_json_string(&b, text);
	return buf_take(play_arena(p), &b).s;
}

const char *pbft_members(struct play *p, const char *type, int64_t view, int64_t number, const char *digest)
{
	return play_text(p, "\"type\":\"%s\",\"view\":%lld,\"number\":%lld,\"digest\":%s", type, (long long)view,
		(long long)number, json_string_of(p, slice_of(digest)));
}

struct slice pbft_digest(struct play *p, const struct event *e)
{
	struct slice digest = json_member(e->text, "digest"), text;
	bool has_escapes = digest.n && memchr(digest.s, '\\', digest.n) && json_text_string(play_arena(p), digest, &text);
	return has_escapes ? slice_of(json_string_of(p, text)) : digest;
}

const char *pbft_brief_digest(struct play *p, const struct event *e)
{
	struct slice digest = slice_of(bft_string(p, e, "digest"));
	size_t n = 0;
	while (n < digest.n && n < 6 && digest.s[n] > ' ' && digest.s[n] <= '~')
		n++;
	return play_text(p, "%.*s%s", (int)n, digest.s, n < digest.n || !n ? "..." : "");
}

int pbft_primary(struct play *p, int64_t view) { return (int)((uint64_t)view % (uint64_t)play_nodes(p)); }

/* --- messages --- */

static const char *digest_of(const struct simulation *s, int request)
{
	return request == UNKNOWN_REQUEST ? play_digest(s->p, "unknown") : s->digests[request];
}

static const char *name_of(const struct simulation *s, int request)
{
	return request == NO_VALUE ? PBFT_NULL : bft_value(s->p, request);
}

static const char *sign(struct simulation *s, int signer, const char *members, const char *more)
{
	return play_text(s->p, "{%s%s,\"sig\":\"%s\"}", members, more, play_signature(s->p, signer, members));
}

static void send_vote(struct simulation *s, int from, const char *type, int number, int request)
{
	const char *members = pbft_members(s->p, type, s->view, number, digest_of(s, request));
	struct step step = { .from = from, .body = sign(s, from, members, ""),
		.what = play_text(s->p, "%s for %s in view %d, sequence number %d", type, name_of(s, request),
			s->view, number) };
	if (from == bft_byzantine(s->g) && s->g->done && generated_chance(s->g, s->attack / 4)) {
		step.body = play_text(s->p, "{%s,\"sig\":\"%s\"}", members,
			near_signature(s->p, play_signature(s->p, from, members), s->miss));
		step.what = play_text(s->p, "%s, with an invalid signature", step.what);
		step.question = "does your replica verify the whole signature of every incoming message?";
	}
	generated_add(s->g, step);
}

static const char *certificate_entry(struct simulation *s, struct certificate c, int number, int node)
{
	int byzantine = bft_byzantine(s->g);
	bool is_forged = c.is_forged && node != byzantine;
	node = is_forged && s->forgery == OWN_ENTRY ? byzantine : node;
	const char *type = node == pbft_primary(s->p, c.view) ? "pre_prepare" : "prepare",
		*name = play_node_name(s->p, node);
	const char *members = pbft_members(s->p, type, c.view, number, digest_of(s, c.request));
	const char *sig = play_signature(s->p, is_forged && s->forgery != NEAR_MISS ? byzantine : node, members);
	if (is_forged && s->forgery == NO_ENTRY)
		return NULL;
	return play_text(s->p, "\"%s%s\":\"%s\"", name, is_forged && s->forgery == UNKNOWN_SIGNER ? "0" : "",
		is_forged && s->forgery == NEAR_MISS ? near_signature(s->p, sig, s->miss) : sig);
}

static const char *certificate_text(struct simulation *s, struct certificate c, int number)
{
	const char *sigs = "", *digest = json_string_of(s->p, slice_of(digest_of(s, c.request)));
	for (int node = N1; node < PLAYED; node++) {
		const char *entry = certificate_entry(s, c, number, node);
		sigs = entry ? play_text(s->p, "%s%s%s", sigs, *sigs ? "," : "", entry) : sigs;
	}
	return play_text(s->p, "{\"view\":%d,\"number\":%d,\"digest\":%s,\"sigs\":{%s}}", c.view, number, digest, sigs);
}

/* The digest covers `covered`, and the message lists `listed`. They differ only in a forgery. */
static const char *change_text(struct simulation *s, int signer, const struct prepared *covered,
	const struct prepared *listed)
{
	const char *list = "", *summary = "";
	for (int number = 1; number <= NUMBERS; number++) {
		struct certificate c = covered->at[number];
		if (c.exists)
			summary = play_text(s->p, "%s%s%d %d %s", summary, *summary ? " " : "", c.view, number,
				digest_of(s, c.request));
		if (listed->at[number].exists)
			list = play_text(s->p, "%s%s%s", list, *list ? "," : "", certificate_text(s, listed->at[number], number));
	}
	return sign(s, signer, pbft_members(s->p, "view_change", s->view, 0, play_digest(s->p, summary)),
		play_text(s->p, ",\"stable\":{\"view\":0,\"number\":0,\"digest\":\"null\",\"sigs\":{}},\"prepared\":[%s]",
			list));
}

static const char *say_prepared(struct simulation *s, const struct prepared *list)
{
	const char *text = "";
	for (int number = 1; number <= NUMBERS; number++) {
		struct certificate c = list->at[number];
		if (c.exists)
			text = play_text(s->p, "%s%s%d: %s in view %d%s", text, *text ? ", " : "", number,
				name_of(s, c.request), c.view, c.is_forged ? " (forged)" : "");
	}
	return play_text(s->p, "[%s]", text);
}

/* --- view changes --- */

static int any_request(struct simulation *s) { return generated_between(s->g, NO_VALUE, GENERATED_REQUESTS); }

static struct prepared with_forgery(struct simulation *s, struct prepared list)
{
	int number = generated_between(s->g, 1, NUMBERS);
	list.at[number] = (struct certificate){ true, true, s->view - 1, any_request(s) };
	return list;
}

static void send_change(struct simulation *s, int from, const struct prepared *list, const char *question)
{
	generated_add(s->g, (struct step){ .from = from, .body = change_text(s, from, list, list), .question = question,
		.what = play_text(s->p, "view_change for view %d with %s", s->view, say_prepared(s, list)) });
}

/* The earliest certificate for this sequence number, which a later one may contradict. */
static struct certificate oldest_certificate(const struct simulation *s, int number)
{
	int i = 0;
	while (i < s->views - 1 && !s->formed[i].at[number].exists)
		i++;
	return s->formed[i].at[number];
}

/* The Byzantine replica mostly hides a certificate until a correct one holds another for the same number. */
static void choose_certificates(struct simulation *s)
{
	for (int number = 1; number <= NUMBERS; number++) {
		bool is_held = s->held[bft_played(s->g, 0)].at[number].exists || s->held[bft_played(s->g, 1)].at[number].exists;
		struct certificate *shown = &s->held[bft_byzantine(s->g)].at[number];
		if (generated_chance(s->g, 25))
			*shown = s->formed[generated_between(s->g, 0, s->views - 1)].at[number];
		else
			*shown = is_held ? oldest_certificate(s, number) : (struct certificate){ 0 };
	}
}

static void request_view(struct simulation *s)
{
	int byzantine = bft_byzantine(s->g);
	choose_certificates(s);
	struct prepared forged = with_forgery(s, s->held[byzantine]);
	if (generated_chance(s->g, s->attack))
		send_change(s, byzantine, &forged, "does your replica require whole, valid signatures from 2f + 1 distinct "
			"replicas in a certificate?");
	for (int i = 0, first = generated_between(s->g, N1, N3); i < PLAYED; i++)
		if (generated_chance(s->g, 75))
			send_change(s, (first + i) % PLAYED, &s->held[(first + i) % PLAYED], NULL);
}

/* One replica's entry in `changes`, or NULL. `list` gets its certificates. */
static const char *entry_text(struct simulation *s, int node, enum flaw flaw, struct prepared *list)
{
	*list = flaw == FORGED_CERTIFICATE ? with_forgery(s, s->held[node]) : flaw ? (struct prepared){ 0 } : s->held[node];
	switch (flaw) {
	case TWO_CHANGES: return NULL;
	case OLD_CHANGE: return s->old_change[node];
	case EMPTIED_LIST: return change_text(s, node, &s->held[node], list);
	case OTHER_KEY: return change_text(s, bft_byzantine(s->g), list, list);
	default: return change_text(s, node, list, list);
	}
}

static bool is_empty(const struct prepared *list)
{
	for (int number = 1; number <= NUMBERS; number++)
		if (list->at[number].exists)
			return false;
	return true;
}

/* Returns the latest certificate for each sequence number, as a replica that verifies nothing would choose it. */
static struct prepared send_new_view(struct simulation *s, enum flaw flaw)
{
	int primary = pbft_primary(s->p, s->view), first = generated_between(s->g, N1, N3);
	int victim = flaw == FORGED_CERTIFICATE ? primary : bft_played(s->g, generated_between(s->g, 0, 1));
	const char *changes = "", *what = play_text(s->p, "new_view for view %d with", s->view);
	struct prepared latest = { 0 }, list;
	if ((flaw == EMPTIED_LIST && is_empty(&s->held[victim])) || (flaw == OLD_CHANGE && !s->old_change[victim]))
		flaw = OTHER_KEY;
	for (int i = 0; i < PLAYED; i++) {
		int node = (first + i) % PLAYED;
		node = flaw == REPEATED_CHANGE && node == victim ? primary : node;
		const char *entry = entry_text(s, node, node == victim ? flaw : NO_FLAW, &list);
		if (!entry)
			continue;
		changes = play_text(s->p, "%s%s\"%s\":%s", changes, *changes ? "," : "", play_node_name(s->p, node), entry);
		what = play_text(s->p, "%s %s", what, say_prepared(s, &list));
		for (int number = 1; number <= NUMBERS; number++)
			if (list.at[number].exists && (!latest.at[number].exists || list.at[number].view >= latest.at[number].view))
				latest.at[number] = list.at[number];
	}
	generated_add(s->g, (struct step){ .from = primary,
		.body = sign(s, primary, pbft_members(s->p, "new_view", s->view, 0, PBFT_NULL),
			play_text(s->p, ",\"changes\":{%s}", changes)),
		.what = flaw ? play_text(s->p, "%s, and %s", what, flaw_names[flaw]) : what,
		.question = flaw ? play_text(s->p, "does your replica reject a new_view with %s?", flaw_names[flaw]) : NULL });
	return latest;
}

/* --- the three phases --- */

/* The Byzantine replica sends every kind of vote, whichever role it has. */
static void push_rival(struct simulation *s, int number)
{
	static const char *const types[] = { "pre_prepare", "prepare", "commit" };
	int request = generated_chance(s->g, 10) ? UNKNOWN_REQUEST : any_request(s);
	if (oldest_certificate(s, number).exists && generated_chance(s->g, 60))
		request = oldest_certificate(s, number).request;
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (generated_chance(s->g, 70))
			send_vote(s, bft_byzantine(s->g), types[i], number, request);
}

static void run_phases(struct simulation *s, int number, int request)
{
	int primary = pbft_primary(s->p, s->view), byzantine = bft_byzantine(s->g), votes = 1;
	send_vote(s, primary, "pre_prepare", number, request);
	for (int node = N1; node < PLAYED; node++) {
		bool is_voting = generated_chance(s->g, node != primary ? 85 : node == byzantine ? s->attack : 0);
		if (is_voting)
			send_vote(s, node, "prepare", number, request);
		votes += is_voting && node != primary;
	}
	struct certificate c = { votes == PLAYED, false, s->view, request };
	s->formed[s->views - 1].at[number] = c;
	for (int node = N1; node < PLAYED; node++) {
		bool commits = node == byzantine ? generated_chance(s->g, 80) : c.exists && generated_chance(s->g, s->timely);
		if (commits)
			send_vote(s, node, "commit", number, request);
		if (commits && node != byzantine)
			s->held[node].at[number] = c;
	}
}

static int unused_request(struct simulation *s, unsigned used)
{
	int request = generated_between(s->g, 1, GENERATED_REQUESTS);
	while (used >> request & 1)
		request = request % GENERATED_REQUESTS + 1;
	return request;
}

/* The primary repeats what is carried over, fills the gaps, and then orders further requests. */
static void run_view(struct simulation *s, const struct prepared *carried)
{
	bool is_byzantine = pbft_primary(s->p, s->view) == bft_byzantine(s->g);
	int last_carried = 0;
	unsigned used = 0;
	s->timely = generated_chance(s->g, s->view == 0 ? 60 : 25) ? 0 : generated_between(s->g, 40, 100);
	for (int number = 1; number <= NUMBERS; number++) {
		last_carried = carried->at[number].exists ? number : last_carried;
		used |= carried->at[number].exists ? 1U << carried->at[number].request : 0;
	}
	for (int number = 1; number <= NUMBERS && (number <= last_carried || generated_chance(s->g, 75)); number++) {
		int request = carried->at[number].exists ? carried->at[number].request : NO_VALUE;
		if (number > last_carried)
			request = s->view == 0 && number == 1 ? 1 : unused_request(s, is_byzantine ? 0 : used);
		used |= 1U << request;
		if (generated_chance(s->g, is_byzantine ? 2 * s->attack : s->attack / 2))
			push_rival(s, number);
		run_phases(s, number, request);
		if (generated_chance(s->g, s->attack))
			push_rival(s, number);
	}
}

/* The correct replicas reject this new_view, so only its primary votes. */
static void forge_view(struct simulation *s)
{
	struct prepared claimed = send_new_view(s, (enum flaw)generated_between(s->g, NO_FLAW + 1, FLAWS - 1));
	for (int number = 1; number <= NUMBERS; number++)
		send_vote(s, bft_byzantine(s->g), "pre_prepare", number,
			claimed.at[number].exists ? claimed.at[number].request : any_request(s));
}

static void change_view(struct simulation *s)
{
	bool wants_byzantine = generated_chance(s->g, 40);
	do
		s->view++;
	while (wants_byzantine && pbft_primary(s->p, s->view) != bft_byzantine(s->g));
	int primary = pbft_primary(s->p, s->view);
	const char *changes[PLAYED];
	size_t first = s->g->n;
	request_view(s);
	if (generated_chance(s->g, 30))
		generated_overtake(s->g, first, (size_t)generated_between(s->g, 1, OVERTAKEN_MAX));
	for (int node = N1; node < PLAYED; node++)
		changes[node] = change_text(s, node, &s->held[node], &s->held[node]);
	s->views++;
	if (primary == bft_byzantine(s->g) && generated_chance(s->g, 2 * s->attack)) {
		forge_view(s);
	} else if (primary != N4) {
		struct prepared carried = send_new_view(s, NO_FLAW);
		run_view(s, &carried);
	}
	memcpy(s->old_change, changes, sizeof changes);
}

/* --- the history --- */

/* The learner chooses what a digest covers. So n1 to n3 first order the requests for real, while n4 hears only the
 * clients. False if a digest is not a string. */
static bool learn_digests(struct play *p, const char **digests)
{
	digests[NO_VALUE] = PBFT_NULL;
	for (int k = 1; k <= GENERATED_REQUESTS; k++) {
		const struct op *op = play_send_body(p, k, ALL_NODES, slice_of(bft_request_body(p, k)), REQUEST_MS);
		play_wait(p, op);
		need_answer(p, op);
		const struct event *e = message_since(p, op->call_seq, EVENT_SEND, "pre_prepare", ~lane_bit(N4), ~(lane_set)0);
		while (e && bft_int(e, "number") != json_get_int(play_answer(p, op), "number", 0))
			e = message_since(p, e->seq, EVENT_SEND, "pre_prepare", ~lane_bit(N4), ~(lane_set)0);
		digests[k] = e ? bft_string(p, e, "digest") : "";
		if (!*digests[k])
			return false;
	}
	return true;
}

/* n4's requests have been waiting since before the history, so it may have left view 0. */
static void need_first_vote(struct generated *g)
{
	struct play *p = g->play;
	const struct event *proposal = bft_await_first_vote(g, "prepare");
	const struct event *left = message_since(p, 0, EVENT_SEND, "view_change", lane_bit(N4), ~(lane_set)0);
	if (proposal && !(left && (!play_time_is_exact(p) || left->t_ns < proposal->t_ns + LATE_MS * NS_PER_MS)))
		bft_fail_first_vote(p, proposal, "prepare");
}

void pbft_play_history(struct play *p)
{
	struct simulation s = { .p = p, .views = 1 };
	play_note(p, "n1 to n3 order five requests without n4, which shows the grader their digests");
	play_mute(p, lanes_all_nodes(play_lanes(p)) & ~lane_bit(N4));
	bool has_digests = learn_digests(p, s.digests);
	need_signed(p, "pre_prepare");
	if (!has_digests) {
		play_skip(p, "the generated history", "`pre_prepare` lacks a string in the field `digest`");
		return;
	}
	s.g = bft_generated_begin(p);
	play_for(p, SETTLE_MS);
	play_heal(p);
	uint64_t since = trace_count(play_trace(p));
	s.attack = generated_between(s.g, 5, 35);
	s.forgery = generated_chance(s.g, 30) ? NEAR_MISS : (enum forgery)generated_between(s.g, OWN_KEY, FORGERIES - 1);
	s.miss = (enum near_miss)generated_between(s.g, EMPTY_SIGNATURE, NEAR_MISSES - 1);
	send_vote(&s, N1, "pre_prepare", 1, 1);
	need_first_vote(s.g);
	run_view(&s, &(struct prepared){ 0 });
	for (int views = generated_between(s.g, 4, VIEWS_MAX); s.views < views;)
		change_view(&s);
	bft_generated_finish(s.g);
	pbft_check_history(s.g, s.digests, since);
	bft_need_own_sums(s.g);
}

/* pbft_history_rules.c - checks n4 in a generated history, where it is known exactly what n4 has been sent.
 *
 * Where the lesson leaves a choice, the checks accept each safe one: a replica may ignore only the forged certificate
 * in a view_change, may take any valid new_view of a view, may prepare what that carries over without waiting for the
 * pre_prepare, and may send commit once all others have. */
#include "pbft.h"

#include "array.h"
#include "loops.h"
#include "parts/bft_generated.h"

#define PAPER "Castro and Liskov (1999), "
#define SAID "{a} sent {x} for {y} in view {0}, sequence number {1}, at {@a}"
#define ABOUT_VOTE .subject = SUBJECT("sequence number", "{1}", 0)

static const struct wording
	no_request = { "Validity: replicas vote only for client requests", SOURCE_GUIDE ", part 1",
		"no vote for a digest that matches no request", SAID,
		"before voting, does a backup check that it has received a client request with this digest?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_VALIDITY, ABOUT_VOTE },
	no_order = { "Pre-prepare: backups vote only for the primary's proposals", PAPER "section 4.2",
		"a matching pre_prepare with a valid signature from {z}, the primary of view {0}",
		SAID ", but had received none",
		"does your replica check who signed a pre_prepare, and that it is for the current view?",
		.kind = FINDING_SAFETY, .lesson_rule = RULE_PREPARE, ABOUT_VOTE },
	two_votes = { "No equivocation: one prepare per view and sequence number", PAPER "section 4.2",
		"a replica sends {x} for only one digest at each view and sequence number", SAID ", after another at {@b}",
		"does your replica ignore a second pre_prepare for the same view and sequence number?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_PREPARE, ABOUT_VOTE, .claims = { CLAIM('b', "voted for another digest") } },
	no_view = { "View change: a new view needs 2f + 1 view_change messages", PAPER "section 4.4",
		"no vote in view {0} without a valid new_view for it", SAID ", but {z}",
		"does your replica wait for a new_view with 2f + 1 view_change messages, and check the view, signature and "
		"digest of each?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_NEW_VIEW, ABOUT_VOTE, .claims = { CLAIM('b', "sent an invalid new_view") } },
	not_carried = { "View change: a new view keeps the latest prepared request", PAPER "section 4.4",
		"{z} at sequence number {1}, as follows from the valid certificates in the new_view", SAID,
		"for each sequence number, does your replica take the valid certificate with the highest view, fill gaps with "
		"\"null\", and reject a pre_prepare that differs?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_CARRY_OVER, ABOUT_VOTE, .claims = { CLAIM('b', "put {z} in the new view") } },
	left_view = { "View change: a replica stops voting in the view it leaves", PAPER "section 4.4",
		"no new vote in view {0}", SAID ", after moving on to a later view at {@b}",
		"does your replica ignore a pre_prepare, prepare or new_view for a view below one that it has requested or "
		"entered?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_LEAVING, ABOUT_VOTE, .claims = { CLAIM('b', "went to a later view") } },
	few_prepares = { "Quorum: commit requires 2f + 1 prepare votes", PAPER "section 4.2",
		"3 matching votes before commit is sent, counting the primary's pre_prepare", SAID ", but had at most {2}",
		"does your replica count distinct, verified senders for one view, sequence number and digest, and the primary "
		"only once?", .kind = FINDING_SAFETY, .lesson_rule = RULE_COMMIT, ABOUT_VOTE },
	few_commits = { "Quorum: execution requires 2f + 1 commit votes", PAPER "section 4.2",
		"3 matching commit votes from one view for {x} at sequence number {1}",
		"{a} answered request {y} with sequence number {0} at {@a}, but no view had that many",
		"does your replica count distinct, verified senders for one view, sequence number and digest, and execute in "
		"the order of the numbers?", .kind = FINDING_SAFETY,
		.lesson_rule = RULE_EXECUTION, ABOUT_VOTE, .claims = { CLAIM_WRONG('a', "executed number {0}") } },
	not_listed = { "View change: a view_change lists the latest prepared certificates", PAPER "section 4.4",
		"a certificate with 3 valid signatures for sequence number {1}, from view {2} or later",
		"{a} sent commit for it in view {2} at {@b}, but its view_change for view {0} at {@a} has no such certificate",
		"does your replica keep each certificate through view changes, until one from a later view replaces it? Does "
		"it store only verified signatures?", .kind = FINDING_SAFETY, .lesson_rule = RULE_CERTIFICATES, ABOUT_VOTE,
		.claims = { CLAIM('b', "committed in view {2}"), CLAIM_WRONG('a', "has no such certificate") } };

enum { NUMBERS_MAX = 32 };

enum type { PRE_PREPARE, PREPARE, COMMIT, VIEW_CHANGE, NEW_VIEW, TYPES };
static const char *const type_names[TYPES] = { "pre_prepare", "prepare", "commit", "view_change", "new_view" };

/* The latest valid certificate for each sequence number. */
struct certificates {
	struct { int64_t view; const char *digest; } at[NUMBERS_MAX + 1];
	int64_t last;
};

/* A message of n4, or a validly signed one to it. */
struct message {
	enum type type;
	int author;
	int64_t view, number;
	const char *digest;
	const struct event *event;
	const struct certificates *carried; /* of a valid new_view; otherwise NULL */
};

struct log {
	const struct generated *g;
	struct play *p;
	const char *const *digests;
	struct message *all;
	size_t n, cap;
};

/* --- certificates --- */

static void add_certificates(struct play *p, struct certificates *latest, const json_t *change)
{
	const json_t *list = json_get(change, "prepared");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *c = json_array_get(list, i);
		int64_t view = json_get_int(c, "view", -1), number = json_get_int(c, "number", 0);
		if (number < 1 || number > NUMBERS_MAX || (latest->at[number].digest && latest->at[number].view >= view) ||
			!pbft_is_certificate(p, "prepare", c))
			continue;
		latest->at[number].view = view;
		latest->at[number].digest = json_get_string(c, "digest", "");
		latest->last = number > latest->last ? number : latest->last;
	}
}

/* NULL if the new_view is invalid. n4 need not verify its own entry. */
static const struct certificates *read_new_view(struct play *p, const struct event *e)
{
	struct certificates *latest = arena_zero(play_arena(p), sizeof *latest);
	const json_t *changes = json_get(play_json(p, e->text), "changes");
	int valid = 0;
	for (int node = 0; node < play_nodes(p); node++) {
		const json_t *change = json_get(changes, play_node_name(p, node));
		if (change && (node == N4 || pbft_is_valid_change(p, node, change, bft_int(e, "view")))) {
			add_certificates(p, latest, change);
			valid++;
		}
	}
	return valid >= bft_quorum(p) ? latest : NULL;
}

/* --- the log --- */

/* The authors of such messages before an event. A NULL digest matches any. */
static lane_set authors(const struct log *l, enum type type, const struct message *like, const struct event *before)
{
	lane_set found = 0;
	for (const struct message *m = l->all; m < l->all + l->n && m->event->seq < before->seq; m++)
		if (m->type == type && m->view == like->view && m->number == like->number &&
			(!like->digest || strcmp(m->digest, like->digest) == 0))
			found |= lane_bit(m->author);
	return found;
}

/* n4 sends each message once to each peer, and may repeat it. Only the first copy counts. */
static void read_log(struct log *l, uint64_t since)
{
	struct play *p = l->p;
	l->all = arena_room(play_arena(p), l->all, l->n, &l->cap, sizeof *l->all);
	FOR_TRACE(e, play_trace(p), since + 1) {
		enum type type = PRE_PREPARE;
		if (e->kind != EVENT_SEND || (e->src != N4 && !generated_step_at(l->g, e)))
			continue;
		while (type < TYPES && !slice_is(trace_type_name(play_trace(p), e->type), type_names[type]))
			type++;
		struct message m = { type, e->src, bft_int(e, "view"), bft_int(e, "number"),
			bft_string(p, e, "digest"), e, NULL };
		if (type == TYPES || (e->src == N4 && (authors(l, type, &m, e) & lane_bit(N4))) ||
			!pbft_is_signed(p, e->src, type_names[type], play_json(p, e->text), bft_string(p, e, "sig")))
			continue;
		m.carried = type == NEW_VIEW ? read_new_view(p, e) : NULL;
		ARENA_APPEND(play_arena(p), l->all, l->n, l->cap, m);
	}
}

/* The request with this digest, NO_VALUE for the no-op, or UNKNOWN_REQUEST. */
static int request_of(const struct log *l, const char *digest)
{
	for (int k = NO_VALUE; k <= GENERATED_REQUESTS; k++)
		if (strcmp(l->digests[k], digest) == 0)
			return k;
	return UNKNOWN_REQUEST;
}

static const char *say_digest(const struct log *l, const char *digest)
{
	int request = request_of(l, digest);
	return request == NO_VALUE || request == UNKNOWN_REQUEST ? play_text(l->p, "the digest \"%s\"", digest) :
		play_text(l->p, "request %s", bft_value(l->p, request));
}

/* n4 may count its own vote before it sends it, unless it has voted for another digest. */
static lane_set prepare_votes(const struct log *l, const struct message *like, const struct event *before)
{
	struct message any = { .view = like->view, .number = like->number };
	lane_set primary = lane_bit(pbft_primary(l->p, like->view));
	lane_set voted = authors(l, PREPARE, &any, before) | authors(l, PRE_PREPARE, &any, before);
	return authors(l, PREPARE, like, before) | (authors(l, PRE_PREPARE, like, before) & primary) |
		(lane_bit(N4) & ~voted);
}

static bool is_prepared(const struct log *l, const struct message *like, const struct event *before)
{
	return lane_set_count(prepare_votes(l, like, before)) >= bft_quorum(l->p);
}

static bool is_committed(const struct log *l, const struct message *like, const struct event *before)
{
	lane_set own = is_prepared(l, like, before) ? lane_bit(N4) : 0;
	return lane_set_count(authors(l, COMMIT, like, before) | own) >= bft_quorum(l->p);
}

/* --- the rules --- */

/* 0 if the wording's own rule applies. */
static int specific_rule(const struct log *l, const struct wording *as, const struct message *vote,
	const struct message *earlier)
{
	const json_t *changes = earlier ? json_get(play_json(l->p, earlier->event->text), "changes") : NULL;
	if (as == &no_view && json_object_size(changes) >= (size_t)bft_quorum(l->p))
		return RULE_VERIFICATION;
	if (as == &not_carried && vote->type == PREPARE && pbft_primary(l->p, vote->view) == bft_byzantine(l->g))
		return RULE_NO_REASSIGNMENT;
	return 0;
}

[[noreturn]] static void fail_vote(const struct log *l, const struct wording *as, const struct message *vote,
	const struct message *earlier, const char *detail)
{
	(generated_fail_as)(l->p, l->g, as, (struct facts){ .at = { vote->event->seq, earlier ? earlier->event->seq : 0 },
		.n = { vote->view, vote->number, lane_set_count(prepare_votes(l, vote, vote->event)) },
		.text = { type_names[vote->type], say_digest(l, vote->digest), detail },
		.lesson_rule = specific_rule(l, as, vote, earlier),
		.claims = { bft_claim_trigger(l->p, vote->event),
			CLAIM_WRONG(vote->event->seq, play_text(l->p, "sent %s in view %lld", type_names[vote->type],
				(long long)vote->view)) } });
}
#define fail_vote(l, ...) (CHECK_HERE((l)->p), fail_vote((l), __VA_ARGS__))

/* A node with threads may send its messages in another order than it has decided them. */
static void check_own_past(const struct log *l, const struct message *vote)
{
	for (const struct message *m = l->all; m < vote; m++) {
		if (m->author == N4 && m->type == vote->type && m->view == vote->view && m->number == vote->number)
			fail_vote(l, &two_votes, vote, m, NULL);
		if (m->author == N4 && m->view > vote->view && m->event->t_ns < vote->event->t_ns &&
			play_supports(l->p, EXACT_STEPS, "the check for votes in an abandoned view (rule 22)"))
			fail_vote(l, &left_view, vote, m, NULL);
	}
}

/* What a new view must have at a sequence number; NULL: anything. */
static const char *assigned(const struct certificates *carried, int64_t number)
{
	if (number < 1 || number > carried->last)
		return NULL;
	return carried->at[number].digest ? carried->at[number].digest : PBFT_NULL;
}

/* Returns whether the new_view itself assigns the digest. */
static bool check_view(const struct log *l, const struct message *vote)
{
	const struct message *valid = NULL, *invalid = NULL;
	for (const struct message *m = l->all; m < l->all + l->n; m++) {
		if (m->type != NEW_VIEW || m->view != vote->view || (m > vote && m->author != N4))
			continue;
		const char *digest = m->carried ? assigned(m->carried, vote->number) : NULL;
		if (m->carried && (!digest || strcmp(digest, vote->digest) == 0))
			return digest != NULL;
		*(m->carried ? &valid : &invalid) = m;
	}
	if (valid)
		fail_vote(l, &not_carried, vote, valid, say_digest(l, assigned(valid->carried, vote->number)));
	const struct step *step = invalid ? generated_step_at(l->g, invalid->event) : NULL;
	fail_vote(l, &no_view, vote, invalid, step ? play_text(l->p, "had only an invalid one: %s", step->what) :
		invalid ? "its own new_view was invalid" : "had received none");
}

static bool echoes_commits(const struct log *l, const struct message *vote)
{
	return vote->type == COMMIT && lane_set_count(authors(l, COMMIT, vote, vote->event)) >= bft_quorum(l->p);
}

static void check_vote(const struct log *l, const struct message *vote)
{
	int primary = pbft_primary(l->p, vote->view);
	check_own_past(l, vote);
	if (echoes_commits(l, vote))
		return;
	if (request_of(l, vote->digest) == UNKNOWN_REQUEST)
		fail_vote(l, &no_request, vote, NULL, NULL);
	if (vote->type == COMMIT && !is_prepared(l, vote, vote->event))
		fail_vote(l, &few_prepares, vote, NULL, NULL);
	if (vote->type == COMMIT || (vote->view > 0 && check_view(l, vote)))
		return;
	if (primary != N4 && !(authors(l, PRE_PREPARE, vote, vote->event) & lane_bit(primary)))
		fail_vote(l, &no_order, vote, NULL, play_node_name(l->p, primary));
}

static void check_view_change(const struct log *l, const struct message *change)
{
	struct certificates listed = { 0 };
	add_certificates(l->p, &listed, play_json(l->p, change->event->text));
	for (const struct message *m = l->all; m < change; m++) {
		if (m->author != N4 || m->type != COMMIT || m->view >= change->view || m->number < 1 || m->number > NUMBERS_MAX)
			continue;
		if ((!listed.at[m->number].digest || listed.at[m->number].view < m->view) && !echoes_commits(l, m))
			FAIL_AS(l->p, &not_listed, .at = { change->event->seq, m->event->seq },
				.n = { change->view, m->number, m->view });
	}
}

static bool is_decided(const struct log *l, int64_t number, const char *digest, const struct event *before)
{
	for (const struct message *m = l->all; m < l->all + l->n; m++)
		if (m->type == COMMIT && m->number == number && (!digest || strcmp(m->digest, digest) == 0) &&
			is_committed(l, m, before))
			return true;
	return false;
}

static void check_reply(const struct log *l, const struct event *e, int request)
{
	int64_t number = bft_int(e, "number");
	for (int64_t at = number; at == number || at >= 1; at--)
		if (!is_decided(l, at, at == number ? l->digests[request] : NULL, e))
			FAIL_AFTER(l->p, l->g, &few_commits, .at = { e->seq }, .n = { number, at },
				.text = { at == number ? "this request" : "some request", bft_value(l->p, request) },
				.claims = { bft_claim_trigger(l->p, e) });
}

void pbft_check_history(const struct generated *g, const char *const *digests, uint64_t since)
{
	struct log l = { .g = g, .p = g->play, .digests = digests };
	read_log(&l, since);
	const struct message *m = l.all;
	FOR_TRACE(e, play_trace(l.p), since + 1) {
		if (bft_answered_request(l.p, e))
			check_reply(&l, e, bft_answered_request(l.p, e));
		if (m == l.all + l.n || m->event != e)
			continue;
		if (m->author == N4 && m->type <= COMMIT)
			check_vote(&l, m);
		else if (m->author == N4 && m->type == VIEW_CHANGE)
			check_view_change(&l, m);
		m++;
	}
}

/* tendermint_history.c - generates histories for n4 (bft_generated.h): rounds that end in polkas for values, for nil
 * or for nothing.
 *
 * The two correct validators follow the lesson's rules, and may time out in any step. They never hear n4. The Byzantine
 * validator signs anything, forges the others' votes, and relays messages alone or in n4's own gossip format. */
#include "tendermint.h"

#include "buf_take.h"
#include "canon.h"
#include "situation.h"

enum { HEIGHTS = 3, ROUNDS = 10, FIRST_REQUEST = 2, CHOICES = 3, GOSSIP_WAIT_MS = 600, BATCH_MAX = 16 };

struct validator {
	int node, locked, valid; /* the last two are requests */
	int locked_round, valid_round;
	const char *old_sig; /* of its latest vote */
};

struct proposal {
	int request, valid_round;
};

struct message {
	struct tendermint_message fields;
	const char *body, *what;
	bool is_valid;
};

struct simulation {
	struct generated *g;
	struct play *p;
	int height, round;
	struct validator correct[2];
	int polka[ROUNDS];               /* the request that had one in each round, or NO_VALUE */
	int order[GENERATED_REQUESTS];   /* the requests, of which the first height - 1 are decided */
	struct message batch[BATCH_MAX]; /* to be sent together */
	int batch_n;
	json_t *gossip, *gossip_list;    /* a gossip message of n4, and its list of messages; or NULL */
	int timely, attack;              /* percent: a correct validator does not time out; each attack of a round occurs */
};

/* --- messages --- */

static const char *members(const struct simulation *s, enum tendermint_kind kind, int request)
{
	return tendermint_members(s->p, tendermint_kind_names[kind], s->height, s->round, bft_value(s->p, request));
}

/* `sig` NULL: the right one. Returns the signature. */
static const char *add_message(struct simulation *s, int author, enum tendermint_kind kind, struct proposal content,
	const char *sig)
{
	struct play *p = s->p;
	const char *text = members(s, kind, content.request), *right = play_signature(p, author, text);
	const char *value = bft_value(p, content.request), *claim = "";
	if (kind == PROPOSAL) {
		text = play_text(p, "%s,\"valid_round\":%d", text, content.valid_round);
		claim = play_text(p, " with valid_round %d", content.valid_round);
	}
	sig = sig ? sig : right;
	assert(s->batch_n < BATCH_MAX);
	struct message *m = &s->batch[s->batch_n++];
	*m = (struct message){ { kind, s->height, s->round, value, author }, bft_signed(p, text, author, sig), NULL,
		strcmp(sig, right) == 0 };
	m->what = play_text(p, "%s%s by %s for %s%s", m->is_valid ? "" : "forged ", tendermint_kind_names[kind],
		play_node_name(p, author), value, claim);
	return sig;
}

static const char *add_vote(struct simulation *s, int author, enum tendermint_kind kind, int request, const char *sig)
{
	return add_message(s, author, kind, (struct proposal){ request, -1 }, sig);
}

static void add_step(struct simulation *s, int from, const struct message *messages, int n, const char *gossip)
{
	struct tendermint_message *valid = arena_zero(play_arena(s->p), (size_t)(n + 1) * sizeof *valid);
	struct step step = { .from = from, .content = valid, .body = gossip ? gossip : messages->body,
		.what = play_text(s->p, "height %d, round %d: %s", s->height, s->round, gossip ? "gossip with " : "") };
	for (int i = 0; i < n; i++) {
		step.what = play_text(s->p, "%s%s%s", step.what, i ? ", " : "", messages[i].what);
		if (messages[i].is_valid)
			*valid++ = messages[i].fields;
		else
			step.question = gossip ? "does your validator verify the signature of each message inside `gossip`?" :
				"does your validator verify each signature with the key of the author in `by`?";
	}
	generated_add(s->g, step);
}

static const char *batch_as_gossip(struct simulation *s)
{
	struct buf b = BUF_EMPTY;
	json_array_clear(s->gossip_list);
	for (int i = 0; i < s->batch_n; i++)
		json_array_append_new(s->gossip_list, json_deep_copy(play_json(s->p, slice_of(s->batch[i].body))));
	json_print(&b, s->gossip);
	return buf_take(play_arena(s->p), &b).s;
}

/* Each message comes from its author, unless the Byzantine validator relays them. */
static void send_batch(struct simulation *s, bool is_relayed)
{
	int relay = bft_byzantine(s->g);
	bool as_gossip = generated_chance(s->g, is_relayed ? 60 : 10) && s->gossip && s->batch_n;
	if (as_gossip)
		add_step(s, relay, s->batch, s->batch_n, batch_as_gossip(s));
	for (int i = 0; !as_gossip && i < s->batch_n; i++)
		add_step(s, is_relayed ? relay : s->batch[i].fields.author, &s->batch[i], 1, NULL);
	s->batch_n = 0;
}

/* The first list of signed messages in this document; or NULL. */
static json_t *find_messages(json_t *j)
{
	json_t *found = NULL;
	if (json_string_length(json_get(json_array_get(j, 0), "sig")) && json_get(json_array_get(j, 0), "type"))
		return j;
	for (void *at = json_object_iter(j); at && !found; at = json_object_iter_next(j, at))
		found = find_messages(json_object_iter_value(at));
	return found;
}

/* The learner chooses the fields of `gossip`, so n4 must show them. With another kind of format, it gets no gossip. */
static void learn_gossip_format(struct simulation *s)
{
	play_for(s->p, GOSSIP_WAIT_MS);
	const struct event *e = message_since(s->p, 0, EVENT_SEND, "gossip", lane_bit(N4), s->g->byzantine);
	json_t *gossip = e ? (json_t *)(uintptr_t)play_json(s->p, e->text) : NULL;
	s->gossip_list = find_messages(gossip);
	s->gossip = s->gossip_list ? gossip : NULL;
	if (!s->gossip)
		play_skip(s->p, "the rejection of forged votes inside gossip", "the grader cannot write this node's `gossip`");
}

/* --- a round --- */

static int waiting_request(struct simulation *s)
{
	return s->order[s->height - 1 + generated_between(s->g, 0, CHOICES - 1)];
}

static struct proposal any_proposal(struct simulation *s)
{
	struct proposal any = { waiting_request(s), -1 };
	if (generated_chance(s->g, 15))
		any.request = s->height > 1 ? s->order[0] : UNKNOWN_REQUEST;
	if (generated_chance(s->g, 50))
		any.valid_round = generated_between(s->g, 0, s->round);
	if (any.valid_round >= 0 && s->polka[any.valid_round] && generated_chance(s->g, 70))
		any.request = s->polka[any.valid_round];
	return any;
}

/* Returns the proposal that the correct validators see. */
static struct proposal propose(struct simulation *s)
{
	int proposer = tendermint_proposer(s->p, s->height, s->round);
	struct proposal seen = { waiting_request(s), -1 };
	if (proposer == N4)
		return (struct proposal){ NO_VALUE, -1 };
	for (const struct validator *v = s->correct; v < s->correct + 2; v++)
		if (v->node == proposer && v->valid)
			seen = (struct proposal){ v->valid, v->valid_round };
	if (s->height == 1 && s->round == 0)
		seen.request = FIRST_REQUEST;
	else if (proposer == bft_byzantine(s->g))
		seen = any_proposal(s);
	add_message(s, proposer, PROPOSAL, seen, NULL);
	send_batch(s, false);
	return seen;
}

static bool accepts(const struct simulation *s, const struct validator *v, struct proposal pr)
{
	bool is_waiting = false;
	for (int i = s->height - 1; i < GENERATED_REQUESTS; i++)
		is_waiting |= s->order[i] == pr.request;
	bool is_justified = pr.valid_round < 0 || (pr.valid_round < s->round && s->polka[pr.valid_round] == pr.request);
	return is_waiting && is_justified && (v->locked_round <= pr.valid_round || v->locked == pr.request);
}

/* The Byzantine validator votes for the proposal, for nil, or for both. True if for the proposal. */
static bool vote_maliciously(struct simulation *s, enum tendermint_kind kind, int request)
{
	bool supports = request != NO_VALUE && generated_chance(s->g, 80);
	if (supports)
		add_vote(s, bft_byzantine(s->g), kind, request, NULL);
	if (!supports || generated_chance(s->g, 50))
		add_vote(s, bft_byzantine(s->g), kind, NO_VALUE, NULL);
	return supports;
}

static void prevote(struct simulation *s, struct proposal pr)
{
	int votes = 0;
	for (struct validator *v = s->correct; v < s->correct + 2; v++) {
		bool is_in_time = generated_chance(s->g, s->timely) ||
			v->node == tendermint_proposer(s->p, s->height, s->round);
		bool supports = is_in_time && accepts(s, v, pr);
		v->old_sig = add_vote(s, v->node, PREVOTE, supports ? pr.request : NO_VALUE, NULL);
		votes += supports;
	}
	votes += vote_maliciously(s, PREVOTE, pr.request);
	s->polka[s->round] = votes == bft_quorum(s->p) ? pr.request : NO_VALUE;
	send_batch(s, false);
}

/* True if the round has 2f + 1 precommits for the request. */
static bool precommit(struct simulation *s, int request)
{
	int votes = 0, polka = s->polka[s->round];
	for (struct validator *v = s->correct; v < s->correct + 2; v++) {
		bool locks = polka && generated_chance(s->g, s->timely);
		if (locks) {
			v->locked = v->valid = polka;
			v->locked_round = v->valid_round = s->round;
		}
		v->old_sig = add_vote(s, v->node, PRECOMMIT, locks ? polka : NO_VALUE, NULL);
		votes += locks;
	}
	votes += vote_maliciously(s, PRECOMMIT, request);
	send_batch(s, false);
	return votes == bft_quorum(s->p);
}

/* --- attacks --- */

/* An equivocation, a proposal out of turn, a forged one, or a relayed one with another valid_round. */
static void send_rival_proposal(struct simulation *s)
{
	int byzantine = bft_byzantine(s->g), proposer = tendermint_proposer(s->p, s->height, s->round);
	struct proposal rival = any_proposal(s);
	int author = proposer != N4 && generated_chance(s->g, 50) ? proposer : byzantine;
	add_message(s, author, PROPOSAL, rival, play_signature(s->p, byzantine, members(s, PROPOSAL, rival.request)));
	send_batch(s, true);
}

/* The signature does not cover valid_round. */
static void relay_altered(struct simulation *s, struct proposal pr)
{
	pr.valid_round = generated_between(s->g, -1, s->round);
	add_message(s, tendermint_proposer(s->p, s->height, s->round), PROPOSAL, pr, NULL);
	send_batch(s, true);
}

/* The forged votes have made-up signatures, or their author's from another vote. */
static void forge_quorum(struct simulation *s)
{
	enum tendermint_kind kind = generated_chance(s->g, 50) ? PREVOTE : PRECOMMIT;
	int request = waiting_request(s);
	bool replays = generated_chance(s->g, 35);
	const char *own = add_vote(s, bft_byzantine(s->g), kind, request, NULL);
	for (const struct validator *v = s->correct; v < s->correct + 2; v++)
		add_vote(s, v->node, kind, request, replays && v->old_sig ? v->old_sig :
			play_digest(s->p, play_text(s->p, "%s %d", own, v->node)));
	send_batch(s, true);
}

/* --- the history --- */

/* Returns the decided request, or NO_VALUE. */
static int play_round(struct simulation *s)
{
	s->polka[s->round] = NO_VALUE;
	if (generated_chance(s->g, s->attack))
		send_rival_proposal(s);
	struct proposal pr = propose(s);
	if (pr.request && generated_chance(s->g, s->attack))
		relay_altered(s, pr);
	if (generated_chance(s->g, s->attack))
		forge_quorum(s);
	prevote(s, pr);
	if (generated_chance(s->g, s->attack))
		send_rival_proposal(s);
	return precommit(s, pr.request) ? pr.request : NO_VALUE;
}

/* The correct validators may miss a decision, and go on to further rounds. False if there was none. */
static bool play_height(struct simulation *s)
{
	int decided = NO_VALUE;
	for (int i = 0; i < 2; i++)
		s->correct[i] = (struct validator){ .node = bft_played(s->g, i), .locked_round = -1, .valid_round = -1,
			.old_sig = s->correct[i].old_sig };
	for (s->round = 0; s->round < ROUNDS && (!decided || generated_chance(s->g, 30)); s->round++) {
		int request = play_round(s);
		decided = request ? request : decided;
	}
	for (int i = s->height; decided && i < GENERATED_REQUESTS; i++)
		if (s->order[i] == decided) {
			s->order[i] = s->order[s->height - 1];
			s->order[s->height - 1] = decided;
		}
	return decided != NO_VALUE;
}

void tendermint_play_history(struct play *p)
{
	struct simulation s = { .p = p, .g = bft_generated_begin(p), .height = 1, .order = { 1, 2, 3, 4, 5 } };
	s.timely = generated_between(s.g, 35, 80);
	s.attack = generated_between(s.g, 5, 40);
	bft_add_requests(s.g, 1, FIRST_REQUEST);
	propose(&s);
	bft_need_first_vote(s.g, "prevote");
	learn_gossip_format(&s);
	bft_add_requests(s.g, FIRST_REQUEST + 1, GENERATED_REQUESTS);
	while (s.height <= HEIGHTS && play_height(&s))
		s.height++;
	bft_generated_finish(s.g);
	tendermint_check_history(s.g);
	bft_need_own_sums(s.g);
}

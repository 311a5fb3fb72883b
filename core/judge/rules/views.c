/* views.c - who believes whom to live, beside who did (sight.h): a failure detector's completeness and accuracy, as
 * Chandra and Toueg call it (1996), with times. */
#include <ctype.h>

#include "judge/lab/claims.h"
#include "judge/lab/phase.h"
#include "judge/lab/query.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/kit.h"
#include "judge/play/scene.h"
#include "trace/canon.h"
#include "trace/fault.h"
#include "trace/field.h"
#include "sight.h"
#include "views.h"

enum {
	IDLE_PERIODS = 10, /* a node that has sent no probe for so long has stopped */
	SLOW_MS = 200,    /* by the machine's clock: an answer that took so long */
	DOUBT_PERIODS = 4 /* so long before a list doubts a node, a lost message may have led to it */
};

static const char completeness[] = "Chandra and Toueg: Unreliable Failure Detectors (1996), completeness";
static const char accuracy[] = "Chandra and Toueg: Unreliable Failure Detectors (1996), accuracy";

/* What the lists of one node say of another, since what it can know of it has changed. */
struct noted {
	int64_t since_ns;
	int64_t doubts_ns, misses_ns; /* the first list that doubts it, or lacks it, when all later ones do so too; 0: none */
	bool was_listed;              /* in any of them */
	bool doubted, believed;       /* its last list that had the other one did so; it did not any more, after it had */
	uint64_t doubt_seq, belief_seq; /* the lists in which `doubted` and `believed` last became true */
};

/* What all lists say of a node, since it went or came back. */
struct talk {
	uint64_t turn;
	uint64_t dropped;  /* place: the first list without it; 0: none. Before the turn, if some lacked it all the time */
	lane_set missers;  /* who lacks it now */
	lane_set doubters; /* who suspects it now */
};

struct figure {
	int64_t sum_ns, n;
};

struct views_run {
	struct play *p;
	const struct views *v;
	struct sights *sights;
	int nodes;
	struct noted *noted; /* by who has the list, and who is on it */
	struct talk talk[NODES_MAX];
	int64_t slow_ns;     /* by the machine's clock: the last answer that came late */
	struct figure first_doubt, all_doubt, all_miss;
	int64_t false_doubts, lists;
};

/* --- figures: how soon the dead were found --- */

static void add_figure(struct figure *f, int64_t ns)
{
	f->sum_ns += ns;
	f->n++;
}

/* Before a node that was killed comes back, or at the end. Only when all have found out. */
static void take_figures(struct views_run *r, int whom)
{
	uint64_t turn = sights_turn(r->sights, whom);
	if (!turn || trace_at(play_trace(r->p), turn)->kind != EVENT_KILL)
		return;
	int64_t died = trace_at(play_trace(r->p), turn)->t_ns, first = INT64_MAX, doubted = 0, missed = 0;
	for (int i = 0; i < r->nodes; i++) {
		const struct sight *s = sights_of(r->sights, i, whom);
		const struct noted *n = &r->noted[i * r->nodes + whom];
		if (s->kind != SIGHT_GONE || s->since_ns != died)
			continue;
		if (n->since_ns != died || !n->misses_ns)
			return;
		first = n->doubts_ns < first ? n->doubts_ns : first;
		doubted = n->doubts_ns > doubted ? n->doubts_ns : doubted;
		missed = n->misses_ns > missed ? n->misses_ns : missed;
	}
	if (!missed)
		return;
	add_figure(&r->first_doubt, first - died);
	add_figure(&r->all_doubt, doubted - died);
	add_figure(&r->all_miss, missed - died);
}

static void show_figure(struct views_run *r, const char *what, const struct figure *f, int64_t bound_ms)
{
	double unit_ms = r->v->period_ms ? (double)r->v->period_ms : 1000;
	const char *bound = bound_ms ? play_text(r->p, "<= %.4g", (double)bound_ms / unit_ms) : NULL;
	if (f->n)
		play_measure(r->p, what, (double)f->sum_ns / (double)f->n / (double)NS_PER_MS / unit_ms,
			r->v->period_ms ? "periods" : "s", bound);
}

/* --- what had happened --- */

/* Several cuts at one time may part a network: the one that parts these two. */
static uint64_t turn_between(struct views_run *r, int who, int whom)
{
	const struct trace *t = play_trace(r->p);
	uint64_t turn = sights_turn(r->sights, whom);
	struct fault f[2];
	for (uint64_t s = turn; s > 0 && trace_at(t, s)->t_ns == trace_at(t, turn)->t_ns; s--) {
		int n = event_faults(play_lanes(r->p), trace_at(t, s), f);
		for (int i = 0; i < n; i++)
			if (((f[i].from & lane_bit(who)) && (f[i].to & lane_bit(whom))) ||
				((f[i].from & lane_bit(whom)) && (f[i].to & lane_bit(who))))
				return s;
	}
	return turn;
}

/* How a node went, or came back. `who` has the list. */
static const char *say_turn(struct views_run *r, int who, int whom)
{
	struct play *p = r->p;
	const char *name = play_node_name(p, whom);
	uint64_t turn = turn_between(r, who, whom);
	const struct event *e = turn ? trace_at(play_trace(p), turn) : NULL;
	const char *at = e ? say_time(p, e->t_ns) : "";
	switch (e ? e->kind : EVENT_NOTE) {
	case EVENT_NOTE: return play_text(p, "%s was up the whole time", name);
	case EVENT_PAUSE: return play_text(p, "%s was paused at %s", name, at);
	case EVENT_RESUME: return play_text(p, "%s resumed from a pause at %s", name, at);
	case EVENT_READY: return play_text(p, "%s restarted at %s", name, at);
	case EVENT_FAULT: return play_text(p, "the network changed at %s (%s)", at, play_quote(p, e->text));
	default: return say_event(p, turn);
	}
}

/* Whose turn was the last: of the one who has the list, or of the one whom it is about. */
static int last_turned(const struct views_run *r, int who, int whom)
{
	return sights_turn(r->sights, who) > sights_turn(r->sights, whom) ? who : whom;
}

static const char *say_turns(struct views_run *r, int who, int whom)
{
	if (last_turned(r, who, whom) == whom)
		return say_turn(r, who, whom);
	return play_text(r->p, "%s; %s", say_turn(r, who, whom), say_turn(r, whom, who));
}

/* "" when it is this list. */
static const char *say_first(struct views_run *r, int whom, const struct op *op)
{
	uint64_t first = r->talk[whom].dropped;
	if (!first || first >= op->return_seq)
		return "";
	const struct event *e = trace_at(play_trace(r->p), first);
	return play_text(r->p, "; %s had already removed it at %s", play_node_name(r->p, e->src),
		say_time(r->p, e->t_ns));
}

/* How the node went or came back, if that was its own event. */
static struct finding_claim claim_turn(struct views_run *r, int whom)
{
	uint64_t turn = sights_turn(r->sights, whom);
	const struct event *e = turn ? trace_at(play_trace(r->p), turn) : NULL;
	const char *says = "";
	switch (e && e->src == whom ? e->kind : EVENT_NOTE) {
	case EVENT_KILL: says = "crashed"; break;
	case EVENT_PAUSE: says = "was paused"; break;
	case EVENT_RESUME: says = "resumed"; break;
	case EVENT_READY: says = "restarted"; break;
	case EVENT_REPLY: says = sights_standing(r->sights, whom) == STANDING_OUTSIDE ? "left" : "joined"; break;
	default: break;
	}
	return (struct finding_claim)CLAIM(*says ? turn : 0, says);
}

static struct finding_subject subject_of(struct views_run *r, int whom)
{
	return (struct finding_subject)SUBJECT("node", play_node_name(r->p, whom), sights_turn(r->sights, whom));
}

/* Puts the places into the evidence that are none of the answer's own. */
static _Noreturn void fail_list(struct views_run *r, const struct op *op, struct finding f, const uint64_t *proof,
	size_t n)
{
	f.t_ns = op->return_ns ? op->return_ns : 1; /* 0 would be now */
	for (size_t i = 0, k = 0; i < n; i++)
		if (proof[i] && proof[i] != op->return_seq)
			f.evidence[k++] = proof[i];
	(play_fail_ops)(r->p, OPS(op), f);
}
#define fail_list(r, ...) (CHECK_HERE((r)->p), fail_list((r), __VA_ARGS__))

/* --- who is gone is missed --- */

static bool suspects(const struct views_run *r, int who, int whom)
{
	return (r->talk[whom].doubters & lane_bit(who)) != 0;
}

/* The list in which the node's latest suspicion first showed, unless that is the given one. */
static struct finding_claim claim_suspicion(const struct views_run *r, int who, int whom, const struct op *list)
{
	const struct noted *n = &r->noted[who * r->nodes + whom];
	bool is_shown = (n->doubted || n->believed) && n->doubt_seq != list->return_seq;
	return (struct finding_claim)CLAIM(is_shown ? n->doubt_seq : 0, "suspected it");
}

/* The node's last message to another that was no reply, if it has sent none for many periods before the list. */
static const struct event *final_probe(struct views_run *r, const struct op *list)
{
	const struct trace *t = play_trace(r->p);
	for (uint64_t seq = list->return_seq; seq > sights_turn(r->sights, list->node); seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_SEND && e->src == list->node && !trace_request(t, e))
			return r->v->period_ms && list->return_ns - e->t_ns > IDLE_PERIODS * r->v->period_ms * NS_PER_MS ? e : NULL;
	}
	return NULL;
}

static bool mentions(struct slice body, const char *name)
{
	size_t length = strlen(name);
	for (size_t i = 0; i + length < body.n; i++)
		if (memcmp(body.s + i, name, length) == 0 && !isdigit((unsigned char)body.s[i + length]))
			return true;
	return false;
}

/* Gossip has the learner's own format, but usually names its subject. */
static const char *hint_for_uninformed(struct views_run *r, const struct op *list, int whom)
{
	const struct trace *t = play_trace(r->p);
	const char *name = play_node_name(r->p, whom), *owner = play_node_name(r->p, list->node);
	for (uint64_t seq = list->return_seq; seq > r->talk[whom].dropped; seq--) {
		const struct event *e = trace_at(t, seq);
		if (e->kind == EVENT_RECV && e->dst == list->node && lane_is_node(play_lanes(r->p), e->src) &&
			mentions(trace_body(t, e), name))
			return hint_diagnosis(r->p, seq, 0, play_text(r->p, "after the first node removed %s, %s received a message "
				"that names it. %s, and does the right one win when two conflict?", name, owner,
				suspects(r, list->node, whom) ?
				"It may concern only the suspicion. Are updates forwarded often enough" :
				"Does it apply the updates in requests and replies"));
	}
	return play_text(r->p, IF_CONNECTED("after the first node removed %s, no message to %s named it. Are updates "
		"piggybacked and forwarded often enough? ") "Does %s detect the failure by itself, with a timer for each member?",
		name, owner, owner);
}

static const char *hint_for_late(struct views_run *r, const struct op *list, int whom)
{
	int who = list->node;
	const char *name = play_node_name(r->p, whom);
	uint64_t turn = sights_turn(r->sights, whom);
	const struct event *probe = final_probe(r, list);
	if (probe)
		return hint_diagnosis(r->p, probe->seq, 0, play_text(r->p, "%s has sent no probe since %s. Is its timer "
			"restarted in every period, and its list of targets refilled after each pass?", play_node_name(r->p, who),
			say_time(r->p, probe->t_ns)));
	if (r->talk[whom].dropped && suspects(r, who, whom) && last_event(r->p, EVENT_KILL, whom, LANE_NONE, turn))
		return play_text(r->p, "after this repeated crash of %s, look at %s. What did it do with the suspicion? Does "
			"every suspicion start a timer, even of a member that was last known as dead? Does the right update win "
			"when two conflict?", name,
			play_node_name(r->p, who));
	if (r->talk[whom].dropped)
		return hint_for_uninformed(r, list, whom);
	if (turn && trace_at(play_trace(r->p), turn)->kind == EVENT_REPLY)
		return play_text(r->p, "what did the others hear when %s left, and what did they do with it? Does it announce "
			"that it is leaving before it goes silent? Does that update outrank what the others know of it"
			IF_RESTART(", even after a restart") ", and does it refrain from refuting it?",
			name);
	if (suspects(r, who, whom))
		return play_text(r->p, "when should %s declare it dead? Is the suspicion timer too long, canceled "
			"or repeatedly restarted, or does it run only on the node that raised the suspicion?",
			play_node_name(r->p, who));
	bool probed = last_event(r->p, EVENT_SEND, who, whom, trace_count(play_trace(r->p)) + 1) > turn;
	return play_text(r->p, "which nodes probed %s after it failed, and what did they do when the probe timed out?%s", name,
		probed ? "" : play_text(r->p, " Does %s keep probing every member, also after either "
			"of them has joined or returned?", play_node_name(r->p, who)));
}

static const char *late_property(struct views_run *r, const struct op *op, int whom)
{
	if (sights_standing(r->sights, whom) == STANDING_OUTSIDE)
		return "graceful leave";
	bool is_alone = true;
	for (int i = 0; i < r->nodes; i++)
		is_alone &= i == op->node || sights_of(r->sights, op->node, i)->kind != SIGHT_HERE;
	uint64_t crash = last_event(r->p, EVENT_KILL, LANE_NONE, LANE_NONE, op->call_seq);
	return crash && (is_alone || crash > sights_turn(r->sights, whom)) ? "repeated crashes" : "completeness";
}

static _Noreturn void fail_late(struct views_run *r, const struct op *op, int whom, int64_t bound_ms)
{
	struct play *p = r->p;
	const char *name = play_node_name(p, whom), *first = say_first(r, whom, op);
	const struct event *probe = final_probe(r, op);
	uint64_t proof[] = { turn_between(r, op->node, whom), r->talk[whom].dropped };
	fail_list(r, op, (struct finding){ .rule =
		"Completeness: every member removes a failed node", .kind = FINDING_OTHER, .source = completeness,
		.expected = play_text(p, "%s is removed from every membership list within %.1f s of failing or leaving",
			name, (double)bound_ms / 1000),
		.seen = play_text(p, "%s; %s still lists %s at %s%s%s", say_turns(r, op->node, whom),
			play_node_name(p, op->node), name, say_time(p, op->return_ns), suspects(r, op->node, whom) ? ", as suspected" : "",
			*first ? first : "; no node was seen to remove it"),
		.hint = hint_for_late(r, op, whom), .nodes = lane_bit(whom),
		.property = late_property(r, op, whom), .subject = subject_of(r, whom),
		.claims = { claim_turn(r, whom), CLAIM(*first ? r->talk[whom].dropped : 0, "removed it"),
			claim_suspicion(r, op->node, whom, op), CLAIM_WRONG(probe ? probe->seq : 0, "sent its last probe"),
			CLAIM_WRONG(op->return_seq, suspects(r, op->node, whom) ? "only suspects it" : "still lists it") } }, proof,
			ARRAY_LEN(proof));
}

static bool never_joined(struct views_run *r, int node, const struct op *list)
{
	if (!r->v->members || (r->v->members & lane_bit(node)))
		return false;
	FOR_OPS(op, r->p, r->v->join)
		if (op->node == node && op->call_seq && op->call_seq < list->return_seq)
			return false;
	return true;
}

static _Noreturn void fail_stranger(struct views_run *r, const struct op *op, int whom)
{
	const char *name = play_node_name(r->p, whom);
	FAIL_OPS(r->p, OPS(op), .rule = "Initial group: members list no node that has not joined", .kind = FINDING_SAFETY,
		.expected = play_text(r->p, "only %s, the initial group, and the nodes that were asked to join",
			say_nodes(r->p, r->v->members)),
		.seen = play_text(r->p, "%s lists %s at %s, which no client had asked to join", play_node_name(r->p, op->node),
			name, say_time(r->p, op->return_ns)),
		.hint = last_event(r->p, EVENT_RECV, whom, LANE_NONE, op->return_seq) ?
			play_text(r->p, "%s has sent messages. Does a node outside `members` start alone, and stay silent?", name) :
			"does the list start from `members` in the config, and not from node_ids?",
		.property = "initial group", .subject = subject_of(r, whom),
		.claims = { CLAIM_WRONG(op->return_seq, "lists it too early") });
}

static void judge_gone(struct views_run *r, const struct op *op, int whom, const struct sight *s, bool listed)
{
	int64_t bound_ms = r->v->dead_ms;
	if (listed && never_joined(r, whom, op))
		fail_stranger(r, op, whom);
	if (r->v->left_ms && sights_standing(r->sights, whom) == STANDING_OUTSIDE)
		bound_ms = r->v->left_ms;
	if (listed && op->call_ns - s->since_ns >= bound_ms * NS_PER_MS)
		fail_late(r, op, whom, bound_ms);
}

/* --- who lives is on every list --- */

/* The one who has the list was away itself. */
static const char *hint_for_newcomer(struct views_run *r, int who)
{
	int turn = trace_at(play_trace(r->p), sights_turn(r->sights, who))->kind;
	return play_text(r->p, turn == EVENT_PAUSE || turn == EVENT_RESUME ?
		"when %s resumes from a pause, does it treat its expired timers as failures of other "
		"nodes?" :
		"%s has joined or returned. How does it obtain the full membership list?", play_node_name(r->p, who));
}

static const char *hint_for_paused(struct views_run *r, int by, int whom)
{
	const struct trace *t = play_trace(r->p);
	uint64_t pause = sights_turn(r->sights, whom), resume = last_event(r->p, EVENT_RESUME, whom, LANE_NONE, pause);
	bool recent = resume && trace_at(t, pause)->t_ns - trace_at(t, resume)->t_ns < r->v->dead_ms * NS_PER_MS;
	return play_text(r->p, "why was %s omitted during a short pause? %s%s the suspicion timeout long enough?",
		play_node_name(r->p, whom), !recent ? "" :
		play_text(r->p, "An earlier pause had ended at %s. Was the old suspicion timer still running? Each "
			"suspicion needs the full timeout. ", say_time(r->p, trace_at(t, resume)->t_ns)),
		r->noted[by * r->nodes + whom].doubted ? "Is" : "Is a node suspected first, and is");
}

static bool has_left(struct views_run *r, int node)
{
	FOR_OPS(op, r->p, r->v->leave)
		if (r->v->leave && op->node == node && op->call_seq && op->call_seq < sights_turn(r->sights, node))
			return true;
	return false;
}

static const char *hint_for_returned(struct views_run *r, int by, int whom)
{
	const char *name = play_node_name(r->p, whom);
	const struct noted *n = &r->noted[by * r->nodes + whom];
	const struct event *turn = trace_at(play_trace(r->p), sights_turn(r->sights, whom));
	/* Only if it was listed as dead before can an older update say so. */
	bool was_dead = turn->kind != EVENT_RESUME || r->talk[whom].dropped < n->belief_seq;
	if (n->believed)
		return play_text(r->p, "%s had stopped suspecting %s, and then removed it. Was the old suspicion timer still "
			"running%s?", play_node_name(r->p, by), name, was_dead ? ", or did an older update win" : "");
	switch (turn->kind) {
	case EVENT_REPLY:
		if (last_event(r->p, EVENT_RECV, whom, LANE_NONE, trace_count(play_trace(r->p)) + 1) == 0)
			return play_text(r->p, "no node has received a message from %s. Does it keep sending its request to join until "
				"one is answered?", name);
		return play_text(r->p, "is the update that %s has joined gossiped to all members? %s", name,
			has_left(r, whom) ? "Does it outrank an earlier leave?" : "Do they accept it for an unknown node?");
	case EVENT_FAULT:
		return play_text(r->p, "%s is reachable again. What did it and the others send each other since? Does any node "
			"still probe members that it has declared dead, each of them, however long ago that was? Does the reply "
			"lead to a refutation?", name);
	case EVENT_READY:
		return play_text(r->p, "if the others consider %s dead, does it learn this, and refute it with a higher "
			"incarnation number?", name);
	case EVENT_PAUSE:
		return hint_for_paused(r, by, whom);
	default:
		return play_text(r->p, "%s was only paused. Did it learn that it was suspected, and did its refutation reach "
			"the others with a higher incarnation number?", name);
	}
}

/* Nobody was away: something is wrong with the way between two nodes, or with one of them. */
static const char *hint_for_link(struct views_run *r, int by, int whom, uint64_t loss)
{
	const char *first = play_node_name(r->p, by), *name = play_node_name(r->p, whom);
	if (by == whom)
		return "a node must list itself. Check how the membership list is initialized";
	if (sights_are_cut(r->sights, by, whom))
		return play_text(r->p, "the link between %s and %s is down. What became of the indirect probes? Are indirect "
			"probes sent, and is one successful reply enough? Does a suspicion begin only after they have all "
			"failed?", first, name);
	if (loss) {
		const struct event *e = trace_at(play_trace(r->p), loss);
		return play_text(r->p, "%s is alive, but a message was lost. Does %s probe indirectly%s, and does %s have "
			"time to refute the suspicion?", name, play_node_name(r->p, e->src == whom ? e->dst : e->src),
			r->noted[by * r->nodes + whom].doubted ? "" : play_text(r->p, " and suspect %s before removing it", name),
			name);
	}
	return play_text(r->p, "why did %s remove %s? Check the last messages between them", first, name);
}

/* A string without its quotes and escapes; any other value as it is. */
static struct slice name_in(struct play *p, struct slice value)
{
	if (value.n >= 2 && value.s[0] == '"' && !memchr(value.s, '\\', value.n))
		return (struct slice){ value.s + 1, value.n - 2 };
	json_text_string(play_arena(p), value, &value);
	return value;
}

/* A question about a third node says nothing of who is asked. */
static bool names_another(struct views_run *r, const struct event *e, int whom)
{
	struct slice key, value;
	for (size_t pos = 0; json_member_next(trace_body(play_trace(r->p), e), &pos, &key, &value);) {
		int lane = lane_find(play_lanes(r->p), name_in(r->p, value));
		if (lane_is_node(play_lanes(r->p), lane) && lane != whom)
			return true;
	}
	return false;
}

/* The last lost message that may have made one node doubt the other: between the two if there is one, else to or from
 * the one who is doubted. 0: none. */
static uint64_t loss_before_doubt(struct views_run *r, int by, int whom)
{
	const struct trace *t = play_trace(r->p);
	int64_t to = r->noted[by * r->nodes + whom].doubts_ns, from = to - DOUBT_PERIODS * r->v->period_ms * NS_PER_MS;
	uint64_t other = 0;
	for (uint64_t s = trace_count(t); s > 0 && trace_at(t, s)->t_ns >= from; s--) {
		const struct event *e = trace_at(t, s);
		if (e->kind != EVENT_DROP || e->t_ns > to || (e->src != whom && e->dst != whom) || names_another(r, e, whom))
			continue;
		if (e->src == by || e->dst == by)
			return s;
		other = other ? other : s;
	}
	return other;
}

static bool has_restarted(struct views_run *r, int node)
{
	uint64_t turn = sights_turn(r->sights, node);
	return turn && trace_at(play_trace(r->p), turn)->kind == EVENT_READY;
}

/* Why a live node should have been listed. `turn` is the last change of either node. */
static const char *missing_property(struct views_run *r, const struct op *op, int by, int whom, uint64_t turn)
{
	const struct sight *s = sights_of(r->sights, op->node, whom);
	if (op->node == whom && !turn)
		return "membership list";
	if (!turn && sights_are_cut(r->sights, by, whom))
		return "indirect reachability";
	if (!turn)
		return loss_before_doubt(r, by, whom) ? "tolerance of loss" : "accuracy";
	int kind = trace_at(play_trace(r->p), turn)->kind;
	if ((kind == EVENT_PAUSE || kind == EVENT_RESUME) && s->firm && !r->v->in_the_end)
		return "tolerance of pauses";
	if (r->noted[op->node * r->nodes + whom].was_listed)
		return "accuracy";
	return kind == EVENT_REPLY ? "join" : "recovery";
}

static _Noreturn void fail_false(struct views_run *r, const struct op *op, int whom, struct finding f)
{
	struct play *p = r->p;
	uint64_t dropped = r->talk[whom].dropped ? r->talk[whom].dropped : op->return_seq;
	int by = trace_at(play_trace(p), dropped)->src, turned = last_turned(r, op->node, whom);
	uint64_t turn = sights_turn(r->sights, turned), loss = turn ? 0 : loss_before_doubt(r, by, whom);
	f.source = accuracy;
	f.expected = play_text(p, "%s, since %s", f.expected, sights_of(r->sights, op->node, whom)->kind == SIGHT_HERE ?
		"it is alive and reachable" : "it has been silent only briefly");
	f.seen = play_text(p, "%s at %s%s; %s%s%s", f.seen, say_time(p, op->return_ns), say_first(r, whom, op),
		say_turns(r, op->node, whom), loss ? "; " : "", loss ? say_event(p, loss) : "");
	if (!f.hint)
		f.hint = !turn ? hint_for_link(r, by, whom, loss) : turned == whom ? hint_for_returned(r, by, whom) :
			has_restarted(r, whom) ? play_text(p, "%s Also, %s", hint_for_returned(r, by, whom), hint_for_newcomer(r, turned)) :
			hint_for_newcomer(r, turned);
	f.nodes = lane_bit(whom);
	f.subject = subject_of(r, whom);
	finding_add_claim(&f, claim_turn(r, turned));
	if (!f.property) {
		f.property = missing_property(r, op, by, whom, turn);
		const struct noted *n = &r->noted[by * r->nodes + whom];
		finding_add_claim(&f, claim_suspicion(r, by, whom, op));
		finding_add_claim(&f, (struct finding_claim)CLAIM(n->believed ? n->belief_seq : 0, "stopped suspecting it"));
		if (dropped < op->return_seq) /* before the turn, it may have been right */
			finding_add_claim(&f, (struct finding_claim){ .seq = dropped, .says = "removed it", .is_wrong = dropped > turn });
		finding_add_claim(&f, (struct finding_claim)CLAIM_WRONG(op->return_seq, "does not list it"));
	}
	(fail_list)(r, op, f, (uint64_t[]){ turn, loss, dropped }, 3);
}
#define fail_false(r, ...) (CHECK_HERE((r)->p), fail_false((r), __VA_ARGS__))

static _Noreturn void fail_missing(struct views_run *r, const struct op *op, int whom, const char *rule)
{
	const char *name = play_node_name(r->p, whom), *owner = play_node_name(r->p, op->node);
	const char *list = op->node == whom ? "its own list" : play_text(r->p, "the membership list of %s", owner);
	(fail_false)(r, op, whom, (struct finding){ .rule = rule, .expected = play_text(r->p, "%s is on %s", name, list),
		.kind = FINDING_OTHER, .seen = play_text(r->p, "%s is missing from %s", name, list),
		.property = NULL /* fail_false finds it */ });
}
#define fail_missing(r, ...) (CHECK_HERE((r)->p), fail_missing((r), __VA_ARGS__))

/* By the machine's clock any answer may come late, and where a node may give up who is silent for a moment, it may. */
static bool is_hasty(const struct views_run *r)
{
	return !r->v->silent_ms && !play_supports(r->p, EXACT_TIME, "the check that live nodes stay listed");
}

static void judge_here(struct views_run *r, const struct op *op, int whom, const struct sight *s, bool listed)
{
	if (!s->firm && op->call_ns - s->since_ns < r->v->back_ms * NS_PER_MS)
		return;
	if (op->node != whom && sights_may_be_reported_dead(r->sights, whom, op->call_ns))
		return;
	if (!listed && (op->node == whom || !is_hasty(r)))
		fail_missing(r, op, whom, "Accuracy: a live node stays on every membership list");
	if (r->v->no_doubts && (r->talk[whom].doubters & lane_bit(op->node)) &&
		play_supports(r->p, EXACT_TIME, "the check for false suspicions"))
		fail_false(r, op, whom, (struct finding){ .rule = "Accuracy: an indirectly reachable node is not suspected",
			.kind = FINDING_OTHER, .expected = play_text(r->p, "no node suspects %s", play_node_name(r->p, whom)),
			.seen = play_text(r->p, "%s suspects %s", play_node_name(r->p, op->node), play_node_name(r->p, whom)),
			.property = "indirect reachability", .claims = { CLAIM_WRONG(op->return_seq, "suspects it") } });
}

/* --- the lists --- */

/* The nodes of a list that is known to be one of texts; none where it is missing. */
static lane_set names_read(struct play *p, const struct op *op, const char *key)
{
	struct slice list = key ? field_value(op->answer, key) : SLICE_NONE, item;
	lane_set set = 0;
	for (size_t pos = 0; list.n && list.s[0] == '[' && json_item_next(list, &pos, &item);) {
		struct slice name = name_in(p, item);
		int lane = lane_find(play_lanes(p), name);
		if (!lane_is_node(play_lanes(p), lane))
			FAIL_OPS(p, OPS(op), .rule = "Reply format: membership lists contain node IDs", .expected = play_text(p,
				"only node IDs in \"%s\"", key), .kind = FINDING_OTHER,
				.seen = play_text(p, "%s lists \"%.*s\"", play_node_name(p, op->node), SLICE_ARG(name)),
				.hint = "check where this node adds entries to its membership list",
				.property = "membership list");
		set |= lane_bit(lane);
	}
	return set;
}

void need_consistent_list(struct play *p, const struct views *v, const struct op *op, uint64_t since)
{
	lane_set alive = names_read(p, op, v->alive), doubted = names_read(p, op, v->suspected);
	if (doubted & ~alive)
		FAIL_OPS(p, OPS(op), .rule = "Membership list: a suspected node is still listed as alive",
			.kind = FINDING_OTHER, .expected = play_text(p, "%s is in both \"%s\" and \"%s\", or in neither",
				play_node_name(p, lane_first(doubted & ~alive)), v->alive, v->suspected),
			.seen = say_answer(p, op),
			.hint = "which state is this member in? A suspected node must stay on that list, and a dead one is on "
				"neither",
			.property = "suspected is not dead",
			.subject = SUBJECT("node", play_node_name(p, lane_first(doubted & ~alive)), since),
			.claims = { CLAIM_WRONG(op->return_seq, "suspects it, but omits it from alive") });
}

/* By the machine's clock, a machine that is busy elsewhere looks like a dead node. */
static bool is_excused(struct views_run *r, const struct op *op)
{
	if (play_time_is_exact(r->p))
		return false;
	if (op->return_ns - op->call_ns > SLOW_MS * NS_PER_MS)
		r->slow_ns = op->return_ns;
	return r->slow_ns && op->return_ns - r->slow_ns < r->v->dead_ms * NS_PER_MS;
}

static void note(struct views_run *r, const struct op *op, int whom, const struct sight *s, bool listed, bool doubted)
{
	struct noted *n = &r->noted[op->node * r->nodes + whom];
	struct talk *t = &r->talk[whom];
	if (n->since_ns != s->since_ns)
		*n = (struct noted){ .since_ns = s->since_ns, .doubted = n->doubted, .doubt_seq = n->doubt_seq };
	if (t->turn != sights_turn(r->sights, whom))
		*t = (struct talk){ .turn = sights_turn(r->sights, whom), .doubters = t->doubters, .missers = t->missers,
			.dropped = t->missers ? t->dropped : 0 };
	n->was_listed |= listed;
	if (listed && doubted != n->doubted)
		*(doubted ? &n->doubt_seq : &n->belief_seq) = op->return_seq;
	n->believed = listed ? !doubted && (n->doubted || n->believed) : n->believed;
	n->doubted = listed ? doubted : n->doubted;
	n->doubts_ns = listed && !doubted ? 0 : n->doubts_ns ? n->doubts_ns : op->return_ns;
	n->misses_ns = listed ? 0 : n->misses_ns ? n->misses_ns : op->return_ns;
	if (!listed && !t->dropped)
		t->dropped = op->return_seq;
	r->false_doubts += doubted && !t->doubters && s->kind == SIGHT_HERE;
	t->doubters = doubted ? t->doubters | lane_bit(op->node) : t->doubters & ~lane_bit(op->node);
	t->missers = listed ? t->missers & ~lane_bit(op->node) : t->missers | lane_bit(op->node);
}

static void judge_list(struct views_run *r, const struct op *op)
{
	lane_set alive = names_read(r->p, op, r->v->alive), doubted = names_read(r->p, op, r->v->suspected);
	bool excused = is_excused(r, op);
	r->lists++;
	if (doubted & ~alive)
		need_consistent_list(r->p, r->v, op, sights_turn(r->sights, lane_first(doubted & ~alive)));
	for (int k = 0; k < r->nodes; k++) {
		const struct sight *s = sights_of(r->sights, op->node, k);
		bool listed = (alive & lane_bit(k)) != 0;
		if (s->kind == SIGHT_UNSURE)
			continue;
		note(r, op, k, s, listed, (doubted & lane_bit(k)) != 0);
		if (excused)
			continue;
		if (s->kind == SIGHT_HERE)
			judge_here(r, op, k, s, listed);
		else if (!listed && s->firm && sights_standing(r->sights, k) == STANDING_MEMBER &&
			op->return_ns - s->since_ns < r->v->silent_ms * NS_PER_MS)
			fail_missing(r, op, k, "Accuracy: a brief pause is not a failure");
		else
			judge_gone(r, op, k, s, listed);
	}
}

/* --- the run --- */

/* Clients ask nodes to join and to leave. */
static void take_request(struct views_run *r, const struct op *op, bool answered)
{
	bool join = r->v->join && strcmp(op->f, r->v->join) == 0, leave = r->v->leave && strcmp(op->f, r->v->leave) == 0;
	enum standing goal = join ? STANDING_MEMBER : STANDING_OUTSIDE;
	if ((join || leave) && sights_standing(r->sights, op->node) != goal)
		sights_stand(r->sights, op->node, answered && op->status == OP_OK ? goal : STANDING_BETWEEN,
			answered ? op->return_seq : op->call_seq);
}

/* By the place of a request, and of its answer: the operation. */
static const struct op **operations(struct play *p)
{
	const struct op **at = arena_zero(play_arena(p), (trace_count(play_trace(p)) + 1) * sizeof *at);
	for (size_t i = 0; i < history_count(play_history(p)); i++) {
		const struct op *op = history_at(play_history(p), i);
		at[op->call_seq] = at[op->return_seq] = op;
	}
	at[0] = NULL;
	return at;
}

static void take_event(struct views_run *r, const struct event *e, const struct op *op)
{
	bool answered = op && op->return_seq == e->seq;
	if (e->kind == EVENT_READY)
		take_figures(r, e->src);
	sights_take(r->sights, e);
	if (op)
		take_request(r, op, answered);
	bool is_change = op && ((r->v->join && op_is(op, r->v->join)) || (r->v->leave && op_is(op, r->v->leave)));
	if (answered && !is_change && op->status == OP_OK && json_member(op->answer, r->v->alive).s &&
		(op->final || !r->v->in_the_end))
		judge_list(r, op);
}

void need_views(struct play *p, const struct views *v)
{
	struct views_run *r = arena_zero(play_arena(p), sizeof *r);
	lane_set members = v->members ? v->members : lanes_all_nodes(play_lanes(p));
	*r = (struct views_run){ .p = p, .v = v, .nodes = play_nodes(p),
		.sights = sights_new(p, members, v->back_ms, v->silent_ms) };
	r->noted = arena_zero(play_arena(p), (size_t)r->nodes * (size_t)r->nodes * sizeof *r->noted);
	const struct op **op = operations(p);
	for (uint64_t seq = 1; seq <= trace_count(play_trace(p)); seq++)
		take_event(r, trace_at(play_trace(p), seq), op[seq]);
	for (int i = 0; i < r->nodes; i++)
		take_figures(r, i);
	show_figure(r, "time to first suspicion", &r->first_doubt, 0);
	show_figure(r, "time until all nodes suspect it", &r->all_doubt, 0);
	show_figure(r, "time to removal from all lists", &r->all_miss, v->dead_ms);
	if (v->suspected)
		play_measure(p, "false suspicions", (double)r->false_doubts, "", NULL);
	play_measure(p, "lists checked", (double)r->lists, "", NULL);
}

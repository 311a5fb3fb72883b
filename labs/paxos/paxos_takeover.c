#include "paxos.h"

#include "field.h"
#include "kit.h"

enum { DUEL_BALLOTS = 4 };

struct takeover {
	const struct event *prepare; /* the first one */
	const struct event *accept;  /* the first one in the highest ballot */
	int ballots;                 /* prepares that raised the highest ballot */
};

static bool is_sent(struct play *p, const struct event *e, const char *type)
{
	return e->kind == EVENT_SEND && slice_is(trace_type_name(play_trace(p), e->type), type);
}

static int64_t ballot_of(const struct event *e)
{
	return e ? field_int_or(e->text, "ballot", 0) : 0;
}

uint64_t paxos_leader_crash(struct play *p)
{
	const struct event *crash = NULL;
	for (uint64_t seq = trace_count(play_trace(p)); seq > 0; seq--) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (!crash && e->kind == EVENT_KILL)
			crash = e;
		else if (crash && is_sent(p, e, "accept"))
			return e->src == crash->src && !play_is_up(p, crash->src) ? crash->seq : 0;
	}
	return 0;
}

static struct takeover read_takeover(struct play *p, uint64_t crash, uint64_t end)
{
	struct takeover t = { 0 };
	int64_t highest = 0;
	for (uint64_t seq = crash; seq <= end; seq++) {
		const struct event *e = trace_at(play_trace(p), seq);
		if (is_sent(p, e, "prepare") && ballot_of(e) > highest) {
			highest = ballot_of(e);
			t.prepare = t.prepare ? t.prepare : e;
			t.ballots++;
		} else if (t.prepare && is_sent(p, e, "accept") && ballot_of(e) > ballot_of(t.accept)) {
			t.accept = e;
		}
	}
	return t;
}

static const char *detection_hint(struct play *p, const struct takeover *t, const struct event *crash)
{
	const char *crashed = play_text(p, "%s crashed at %s", play_node_name(p, crash->src), say_time(p, crash->t_ns));
	if (t->prepare)
		return hint_diagnosis(p, crash->seq, t->prepare->seq, play_text(p,
			"%s, and the first prepare came only at %s. How long does a node wait before it suspects the "
			"leader? Do a client's retries restart that timer?", crashed, say_time(p, t->prepare->t_ns)));
	return hint_diagnosis(p, crash->seq, 0, play_text(p,
		"%s, and no node has sent prepare since. What makes a node suspect the leader, even if it only "
		"forwards or redirects requests? Do a client's retries restart that timer?", crashed));
}

static const char *phase_one_hint(struct play *p, const struct takeover *t)
{
	const char *began = play_text(p, "%s began phase 1 at %s", play_node_name(p, t->prepare->src),
		say_time(p, t->prepare->t_ns));
	if (t->accept && t->ballots >= DUEL_BALLOTS)
		return hint_diagnosis(p, t->prepare->seq, t->accept->seq, play_text(p,
			"%s, and the nodes then used %d ballots. Do proposers keep preempting each other? Does a node "
			"give a new leader time to commit?", began, t->ballots));
	return hint_diagnosis(p, t->prepare->seq, 0, play_text(p,
		"%s, but %s. Are promises from a majority enough? Does a node give its ballot time to collect "
		"them, and then propose the waiting commands?", began, !t->accept ? "no node has sent accept since" :
		play_text(p, "the new leader sent accept only at %s", say_time(p, t->accept->t_ns))));
}

const char *paxos_takeover_hint(struct play *p, uint64_t crash, uint64_t end)
{
	const struct event *crashed = trace_at(play_trace(p), crash);
	struct takeover t = read_takeover(p, crash, end);
	int64_t end_ns = trace_at(play_trace(p), end)->t_ns;
	int64_t prepare_ns = t.prepare ? t.prepare->t_ns : end_ns, accept_ns = t.accept ? t.accept->t_ns : end_ns;
	int64_t detection = prepare_ns - crashed->t_ns, phase_one = accept_ns - prepare_ns, commit = end_ns - accept_ns;
	if (!t.prepare || (detection >= phase_one && detection >= commit))
		return detection_hint(p, &t, crashed);
	if (!t.accept || phase_one >= commit)
		return phase_one_hint(p, &t);
	return hint_diagnosis(p, t.accept->seq, 0, play_text(p,
		"%s took over at %s, so the delay comes after phase 1. Does the waiting command reach it, and "
		"are votes from a majority enough? Is every earlier slot chosen and applied, so that a node can reply?",
		play_node_name(p, t.accept->src), say_time(p, t.accept->t_ns)));
}

/* advisers.c - the table of the advisers that read a failed run (slips.h). advice.c ranks their candidates. */
#include "fabric/server_node.h"
#include "judge/play/kit.h"
#include "judge/search/byzantine.h"
#include "verdict/explanation.h"
#include "verdict/stall.h"
#include "diagnosis.h"
#include "slips.h"

enum { LONG_WAIT_MS = 1000 };

/* Only the current Python SDK catches breakpoint(). Otherwise pdb prints its prompt, and the node hangs. */
static const char *advise_pdb(struct slip_search *s)
{
	const struct result *r = s->p->result;
	bool in_pdb = r->timed_out && r->stderr_tail &&
		(strstr(r->stderr_tail, "()\n-> ") || strstr(r->stderr_tail, "bdb.BdbQuit"));
	for (int i = 0; i < r->notices_n; i++)
		in_pdb |= strstr(r->notices[i].text, "(Pdb)") != NULL;
	return in_pdb ? "the node stopped in pdb, but a test has no terminal. Run `dlab debug` to stop at your "
		"breakpoint()" : NULL;
}

static const char *advise_forgery(struct slip_search *s)
{
	s->found = byzantine_advice(s->p, s->p->result->evidence[0]);
	return s->found.text;
}

/* The grader did nothing in the second before this event. */
static bool is_passive(const struct slip_search *s, uint64_t seq, int64_t t_ns)
{
	for (; seq > 0 && trace_at(s->trace, seq)->t_ns > t_ns - LONG_WAIT_MS * NS_PER_MS; seq--) {
		int kind = trace_at(s->trace, seq)->kind;
		if (kind == EVENT_CALL || kind == EVENT_FAULT || kind == EVENT_KILL || kind == EVENT_START)
			return false;
	}
	return true;
}

/* A finding has the time of its last event, although its check may have waited long after that. But what follows a
 * wrong message cannot explain it. */
static bool waited_afterwards(const struct slip_search *s)
{
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		if (s->p->failure->data.claims[i].is_wrong && slip_cited(s, i) && slip_cited(s, i)->kind == EVENT_SEND)
			return false;
	return s->p->result->kind == FINDING_OTHER && play_now(s->p) - s->t_ns >= LONG_WAIT_MS * NS_PER_MS &&
		is_passive(s, trace_count(s->trace), play_now(s->p));
}

/* The lab's correct nodes show this pattern too. */
static bool is_correct_here(const struct play *p, const char *pattern)
{
	return pattern && p->lab->correct_patterns && strstr(p->lab->correct_patterns, pattern);
}

static const char *advise_stall(struct slip_search *s)
{
	uint64_t cited[SLIP_CITED_MAX];
	if (is_server_node(s->p->cluster.argv)) /* the trace has only the first bytes of their packets */
		return NULL;
	for (size_t i = 0; i < SLIP_CITED_MAX; i++)
		cited[i] = slip_cited(s, i) ? slip_cited(s, i)->seq : 0;
	bool is_late = waited_afterwards(s);
	s->found = stall_explain(&(struct stall){ .trace = s->trace, .arena = &s->p->arena, .cited = cited,
		.cited_n = SLIP_CITED_MAX, .until = is_late ? trace_count(s->trace) : s->until,
		.t_ns = is_late ? play_now(s->p) : s->t_ns, .excused = play_traitors(s->p) | s->p->scripted,
		.may_abandon = is_correct_here(s->p, "lost message") });
	return s->found.text;
}

enum failure_class { OF_SAFETY = 1, OF_PROGRESS = 2, OF_BUDGET = 4, OF_FLOOD = 8, OF_COST = 12, OF_OTHER = 16 };
enum { OF_ANY = 31 };

enum condition {
	IN_LOCKSTEP = 1, /* it relies on the handler that produced an event */
	WITH_PEERS = 2,  /* a lone node's timers have nothing to send */
	IF_RUNNING = 4,  /* a crash or a hang has to be fixed first */
	EXACT = IF_RUNNING | IN_LOCKSTEP
};

/* Of two candidates with the same basis, the earlier one wins. A lab's `correct_patterns` has the names of slips. */
static const struct adviser {
	const char *(*find)(struct slip_search *);
	enum advice_basis basis;
	unsigned explains;   /* enum failure_class */
	unsigned conditions; /* enum condition */
	const char *slip;
} advisers[] = {
	{ advise_pdb, ADVICE_FIRST, OF_ANY, 0, NULL },
	{ slip_sdk_warning, ADVICE_WARNING, OF_ANY, IF_RUNNING, SLIP_OF_SDK },
	{ slip_runtime_warning, ADVICE_WARNING, OF_ANY, IF_RUNNING, "runtime warning" },
	{ slip_unknown_destination, ADVICE_DROP, OF_ANY, 0, "unknown destination" },
	{ advise_dropped_line, ADVICE_DROP, OF_ANY, 0, NULL },
	{ slip_growing_list, ADVICE_MISTAKE, OF_ANY & ~OF_SAFETY, 0, "growing list" },
	{ slip_no_handler, ADVICE_MISTAKE, OF_ANY, IF_RUNNING, "no handler" },
	{ slip_rejected_message, ADVICE_MISTAKE, OF_ANY, IF_RUNNING, "rejected message" },
	{ slip_narrowed_number, ADVICE_MISTAKE, OF_ANY, IF_RUNNING, SLIP_OF_NARROWING },
	{ slip_shared_identifier, ADVICE_MISTAKE, OF_SAFETY, EXACT, "shared identifier" },
	{ slip_misdirected_reply, ADVICE_MISTAKE, OF_PROGRESS, EXACT, "misdirected reply" },
	{ slip_short_timeout, ADVICE_MISTAKE, OF_PROGRESS | OF_COST, EXACT, "short timeout" },
	{ slip_reply_from_timeout, ADVICE_MISTAKE, OF_ANY, EXACT, "reply from timeout" },
	{ slip_sleep, ADVICE_MISTAKE, OF_PROGRESS | OF_COST, EXACT, "sleep" },
	{ slip_shared_loop_variable, ADVICE_MISTAKE, OF_PROGRESS | OF_COST, EXACT, "shared loop variable" },
	{ slip_replaced_timer, ADVICE_MISTAKE, OF_PROGRESS, EXACT | WITH_PEERS, "replaced timer" },
	{ slip_stopped_timer, ADVICE_MISTAKE, OF_PROGRESS, EXACT | WITH_PEERS, "stopped timer" },
	{ advise_stale_read, ADVICE_MISTAKE, OF_ANY & ~OF_COST, 0, NULL },
	{ advise_forgery, ADVICE_MISTAKE, OF_ANY, 0, NULL },
	{ advise_stall, ADVICE_STALL, OF_PROGRESS | OF_FLOOD, IF_RUNNING, NULL },
};

/* Many checks do not say that they are about liveness. Those that waited a long time for something are: since an event
 * that they cite, or since the grader last did anything. */
static bool has_waited(const struct slip_search *s)
{
	for (size_t i = 0; i < SLIP_CITED_MAX; i++)
		if (slip_cited(s, i) && s->t_ns - slip_cited(s, i)->t_ns >= LONG_WAIT_MS * NS_PER_MS)
			return true;
	return is_passive(s, s->until, s->t_ns) || waited_afterwards(s);
}

static enum failure_class class_of(const struct slip_search *s)
{
	const char *property = s->p->failure->data.property ? s->p->failure->data.property : "";
	enum finding_kind kind = s->p->result->kind;
	if (strcmp(s->p->result->rule, RULE_NO_FLOOD) == 0)
		return OF_FLOOD;
	if (kind == FINDING_SAFETY || kind == FINDING_COST)
		return kind == FINDING_SAFETY ? OF_SAFETY : OF_BUDGET;
	if (kind == FINDING_LIVENESS || strcmp(property, "availability") == 0)
		return OF_PROGRESS;
	return strcmp(property, PROPERTY_PROTOCOL) != 0 && has_waited(s) ? OF_PROGRESS : OF_OTHER;
}

static bool all_are_running(const struct play *p)
{
	for (int node = 0; node < p->lanes.nodes; node++)
		if (p->node[node].exit_status >= 0 && !p->node[node].may_end)
			return false;
	return true;
}

static lane_set nodes_of_finding(struct play *p)
{
	const struct finding_data *data = &p->failure->data;
	lane_set all = lanes_all_nodes(&p->lanes), nodes = p->failure->accused;
	for (size_t i = 0; i < finding_claim_count(data); i++)
		nodes |= lane_is_node(&p->lanes, data->claims[i].node) ? lane_bit(data->claims[i].node) : 0;
	return (nodes & all ? nodes & all : all) & ~play_traitors(p);
}

void advisers_run(struct play *p)
{
	if (!p->failure || p->lab->kind != LAB_LINES)
		return;
	struct slip_search s = { .p = p, .trace = p->trace, .until = trace_count(p->trace), .t_ns = p->result->t_ns,
		.nodes = nodes_of_finding(p) };
	while (s.until > 0 && trace_at(p->trace, s.until)->t_ns > s.t_ns)
		s.until--;
	unsigned met = (all_are_running(p) ? IF_RUNNING : 0U) | (play_steps_are_exact(p) ? IN_LOCKSTEP : 0U) |
		(p->lanes.nodes > 1 ? WITH_PEERS : 0U);
	for (const struct adviser *a = advisers; a < advisers + ARRAY_LEN(advisers); a++) {
		if (!(a->explains & class_of(&s)) || (a->conditions & ~met) || is_correct_here(p, a->slip))
			continue;
		s.found = (struct advice){ .basis = a->basis, .slip = a->slip };
		const char *text = a->find(&s);
		s.found.text = text;
		if (text)
			advice_offer(p->result->explanation, &p->result->hint, s.found);
	}
}

#include "hint_conditions.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/compare.h"
#include "judge/lab/need_field.h"
#include "judge/play/kit.h"
#include "judge/play/past.h"
#include "judge/play/play.h"
#include "suspects.h"

enum { OPEN = '\001', CLOSE = '\002', CITE = '\003' };
enum { CAUSES_BYTES_MAX = 250 }; /* four rows of a verdict */

const char *hint_cite(struct play *p, uint64_t seq)
{
	return play_text(p, "%s%c%llu%c", say_event(p, seq), CITE, (unsigned long long)seq, CLOSE);
}

const char *hint_diagnosis(struct play *p, uint64_t seq, uint64_t other_seq, const char *text)
{
	if (!seq || !text)
		return NULL;
	return play_text(p, "%s%c%llu%c%c%llu%c", text, CITE, (unsigned long long)seq, CLOSE, CITE,
		(unsigned long long)other_seq, CLOSE);
}

struct citation {
	uint64_t seq;
	const char *text;
	struct citation *older;
};

const char *citation_add(struct play *p, uint64_t seq, const char *text)
{
	struct citation *c = arena_alloc(&p->arena, sizeof *c);
	*c = (struct citation){ seq, text, p->citations };
	p->citations = c;
	return text;
}

void citations_add_to(const struct play *p, const char *text, struct finding *f)
{
	for (const struct citation *c = p->citations; c && text; c = c->older)
		if (strstr(text, c->text))
			finding_add_evidence(f, c->seq);
}

/* The last event at or before the time of the failure. */
static uint64_t failure_seq(const struct play *p, const struct finding *f)
{
	uint64_t seq = trace_count(play_trace(p));
	while (f->t_ns && seq > 0 && trace_at(play_trace(p), seq)->t_ns > f->t_ns)
		seq--;
	return seq;
}

static const struct finding_claim *first_wrong_claim(struct play *p, const struct finding *f)
{
	for (const struct finding_claim *c = f->claims; c < f->claims + FINDING_CLAIMS_MAX; c++)
		if (c->is_wrong && c->seq - 1 < trace_count(p->trace))
			return c;
	return NULL;
}

/* The verdict's events are the claims, and the chains of messages that lead from them to the wrong one. */
static bool shows_message(struct play *p, const struct finding *f)
{
	const struct finding_claim *wrong = first_wrong_claim(p, f);
	for (const struct finding_claim *c = f->claims; c < f->claims + FINDING_CLAIMS_MAX; c++) {
		if (c == wrong || c->seq - 1 >= trace_count(p->trace))
			continue;
		const struct event *e = trace_at(p->trace, c->seq);
		if (lane_is_node(&p->lanes, e->src) && lane_is_node(&p->lanes, e->dst) && e->src != e->dst)
			return true;
		if (wrong && heard_at(p, c->seq, wrong->seq, PAST_POSSIBLE))
			return true;
	}
	return false;
}

/* Since the subject appeared, other nodes have sent messages to the node at fault, and none has arrived. */
static bool is_cut_off(struct play *p, const struct finding *f, uint64_t until)
{
	const struct finding_claim *wrong = first_wrong_claim(p, f);
	int node = wrong ? trace_at(p->trace, wrong->seq)->src : -1;
	if (!lane_is_node(&p->lanes, node))
		return false;
	bool has_loss = false;
	for (uint64_t seq = until; seq > f->subject.origin; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->dst != node || e->src == node || !lane_is_node(&p->lanes, e->src))
			continue;
		if (e->kind == EVENT_RECV)
			return false;
		has_loss |= e->kind == EVENT_DROP;
	}
	return has_loss;
}

static bool has_sign(struct play *p, const struct finding *f, char sign)
{
	uint64_t until = failure_seq(p, f);
	switch (sign) {
	case 'c': return blamed_crash(p, ANY_LANE, 1, until);
	case 'r': return blamed_crash(p, f->nodes ? f->nodes : ANY_LANE, 1, until);
	case 'l': return suspect_any_loss(p, 1, until);
	case 'd': return suspect_delay(p, until);
	case 't': return suspect_crash(p, ANY_LANE, 1, until) || suspect_any_loss(p, 1, until) || suspect_delay(p, until);
	case 'm': return suspect_malformed(p, ANY_LANE, 1, until);
	case 's': return !shows_message(p, f);
	case 'n': return !is_cut_off(p, f, until);
	default: return true;
	}
}

/* Copies the supported parts of the hint, and adds the events that they cite to the evidence of both. */
static void copy_supported(struct play *p, struct finding *f, struct finding *cited, struct buf *b)
{
	int hidden = 0; /* open conditions, counted from the outermost one that does not hold */
	for (const char *at = f->hint; *at; at++) {
		if (*at == OPEN && at[1]) {
			at++;
			hidden += hidden || !has_sign(p, f, *at);
		} else if (*at == CITE) {
			uint64_t seq = strtoull(at + 1, NULL, 10);
			at += strspn(at + 1, "0123456789");
			at += at[1] == CLOSE;
			if (!hidden && seq <= trace_count(play_trace(p))) {
				finding_add_evidence(f, seq);
				finding_add_evidence(cited, seq);
			}
		} else if (*at == CLOSE) {
			hidden -= hidden > 0;
		} else if (!hidden && (b->n || *at != ' ')) {
			buf_char(b, *at);
		}
	}
}

/* A hint begins in lower case, even if its first sentence was dropped. An acronym keeps its case. */
static void lower_first_word(struct buf *b)
{
	if (b->n > 1 && !isupper((unsigned char)b->s[1]))
		b->s[0] = (char)tolower((unsigned char)b->s[0]);
}

/* The first wrong claim. Without one: a checker stops at the first violation, so that is its latest evidence. */
static uint64_t starting_point(struct play *p, const struct finding *f)
{
	uint64_t until = failure_seq(p, f), seq = 0;
	if (first_wrong_claim(p, f))
		return first_wrong_claim(p, f)->seq;
	for (size_t i = 0; i < ARRAY_LEN(f->evidence); i++)
		if (f->evidence[i] > seq && f->evidence[i] <= until)
			seq = f->evidence[i];
	return seq;
}

const char *hint_without_cause(struct play *p, const struct finding *f)
{
	unsigned long long seq = starting_point(p, f);
	if (!seq)
		return "read the events that lead up to the failure";
	return play_text(p, "start at event %llu; `dlab replay --around %llu` shows its context", seq, seq);
}

/* An ordinary fault is the test's doing, so by itself it proves no cause. */
static bool is_fault(const struct event *e)
{
	return (e->kind == EVENT_KILL && e->arg != FAULT_WRITECRASH) || e->kind == EVENT_PAUSE || e->kind == EVENT_FAULT;
}

/* The advice about a process that has ended only says where to look. */
static bool is_about_exit(const struct play *p, const struct finding *f)
{
	for (size_t i = 0; i < ARRAY_LEN(f->evidence); i++) {
		const struct event *e = f->evidence[i] - 1 < trace_count(p->trace) ? trace_at(p->trace, f->evidence[i]) : NULL;
		if (e && e->kind == EVENT_EXIT && p->node[e->src].exit_status >= 0)
			return true;
	}
	return false;
}

/* The end of the last cause that fits in a verdict, or else of the first question. */
static const char *end_of_listed_causes(const char *hint)
{
	const char *end = advice_first_question(hint).end;
	for (const char *rest = hint; advice_take_cause(&rest).n && rest - hint <= CAUSES_BYTES_MAX;)
		end = rest;
	return end;
}

/* The lab kit has one string for a hint. This divides it into a fact, the verdict's questions and further ones. */
static void divide_hint(struct play *p, struct advice *a)
{
	const char *hint = a->text;
	struct advice_question first = advice_first_question(hint);
	if (!first.end)
		return;

	/* What precedes the question is shown as a fact only if events prove it. */
	bool has_fact = a->basis == ADVICE_TRACE && first.start > hint;
	const char *question = has_fact ? first.start : hint;
	a->text = has_fact ? play_text(p, "%.*s", (int)(first.start - strlen(". ") - hint), hint) : NULL;

	/* A grader program's hint stays whole. */
	const char *end = has_fact ? first.end : end_of_listed_causes(hint);
	bool has_further = p->check_file && advice_first_question(end).end;
	a->question = has_further ? play_text(p, "%.*s", (int)(end - question), question) : question;
	a->further = has_further ? end + strlen(" ") : NULL;
}

static cause_filter *filter_for_part;

void hint_set_cause_filter(cause_filter *filter)
{
	filter_for_part = filter;
}

static void keep_causes_of_part(struct play *p, const struct finding *f, struct advice *a)
{
	struct buf kept = BUF_EMPTY;
	filter_for_part(p->lab, p->test, a->text, &kept);
	if (!starts_with(a->text, buf_cstr(&kept)))
		lower_first_word(&kept);
	a->text = kept.n ? play_text(p, "%s", buf_cstr(&kept)) : hint_without_cause(p, f);
	a->basis = kept.n ? ADVICE_GUESS : ADVICE_POINTER;
	buf_done(&kept);
}

/* A common cause is what remains when the other checks have held. A skipped check may have hidden the real cause. */
void hint_withhold_if_unchecked(struct play *p)
{
	const json_t *skipped = json_get(p->result->phase_log, "skipped");
	for (size_t i = 0; i < json_array_size(skipped); i++)
		if (notice_names_rule(json_text(json_array_get(skipped, i), "what")))
			advice_withhold_guess(p->result->explanation);
}

struct advice hint_resolve(struct play *p, struct finding *f)
{
	struct finding cited = { 0 };
	struct buf b = BUF_EMPTY;
	if (f->hint)
		copy_supported(p, f, &cited, &b);
	if (f->hint && *f->hint == OPEN)
		lower_first_word(&b);
	struct advice own = { .basis = !b.n || is_about_exit(p, f) ? ADVICE_POINTER : ADVICE_GUESS };
	if (b.n || f->hint || f->evidence[0])
		own.text = b.n ? play_text(p, "%s", buf_cstr(&b)) : hint_without_cause(p, f);
	buf_done(&b);
	citations_add_to(p, own.text, &cited);
	for (size_t i = 0; i < ARRAY_LEN(cited.evidence) && cited.evidence[i] - 1 < trace_count(p->trace); i++)
		own.basis = is_fault(trace_at(p->trace, cited.evidence[i])) ? own.basis : ADVICE_TRACE;
	if (own.basis == ADVICE_TRACE)
		memcpy(own.events, cited.evidence, sizeof own.events);
	if (own.basis == ADVICE_GUESS && filter_for_part && p->check_file)
		keep_causes_of_part(p, f, &own);
	if (own.text && own.basis != ADVICE_POINTER)
		divide_hint(p, &own);
	return own;
}

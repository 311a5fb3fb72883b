#include "hint_conditions.h"

#include <ctype.h>
#include <stdlib.h>

#include "compare.h"
#include "kit.h"
#include "play.h"
#include "suspects.h"

enum { OPEN = '\001', CLOSE = '\002', CITE = '\003' };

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

static bool has_sign(struct play *p, const struct finding *f, char sign)
{
	uint64_t until = failure_seq(p, f);
	switch (sign) {
	case 'c': return suspect_crash(p, ANY_LANE, 1, until);
	case 'r': return suspect_crash(p, f->nodes ? f->nodes : ANY_LANE, 1, until);
	case 'l': return suspect_any_loss(p, 1, until);
	case 'd': return suspect_delay(p, until);
	case 't': return suspect_crash(p, ANY_LANE, 1, until) || suspect_any_loss(p, 1, until) || suspect_delay(p, until);
	case 'm': return suspect_malformed(p, ANY_LANE, 1, until);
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
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		if (f->claims[i].is_wrong && f->claims[i].seq - 1 < trace_count(play_trace(p)))
			return f->claims[i].seq;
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

/* Just past the first question mark that ends a sentence; or NULL. */
static const char *end_of_question(const char *text)
{
	const char *mark = strchr(text, '?');
	while (mark && mark[1] && mark[1] != ' ')
		mark = strchr(mark + 1, '?');
	return mark ? mark + 1 : NULL;
}

/* The lab kit has one string for a hint. What precedes its first question is a fact only if events prove it. */
static void divide_hint(struct play *p, struct advice *a)
{
	const char *hint = a->text, *start = hint, *end = end_of_question(hint);
	if (!end)
		return;
	for (const char *at = hint; a->basis == ADVICE_TRACE && at < end; at++)
		start = starts_with(at, ". ") ? at + strlen(". ") : start;
	a->text = start > hint ? play_text(p, "%.*s", (int)(start - strlen(". ") - hint), hint) : NULL;
	a->further = p->check_file && end_of_question(end) ? end + 1 : NULL; /* a grader program's hint stays whole */
	a->question = a->further ? play_text(p, "%.*s", (int)(end - start), start) : start;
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
	if (own.text && own.basis != ADVICE_POINTER)
		divide_hint(p, &own);
	return own;
}

#include "hint_conditions.h"

#include <ctype.h>
#include <stdlib.h>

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
	const char *text; /* NULL: the hint cites the event directly */
	struct citation *older;
};

const char *citation_add(struct play *p, uint64_t seq, const char *text)
{
	struct citation *c = arena_alloc(&p->arena, sizeof *c);
	*c = (struct citation){ seq, text, p->citations };
	p->citations = c;
	return text;
}

json_t *citations_in(const struct play *p, const char *text, bool of_hint)
{
	struct finding sorted = { 0 };
	json_t *events = json_array();
	for (const struct citation *c = p->citations; c && text; c = c->older)
		if (c->text ? strstr(text, c->text) != NULL : of_hint)
			finding_add_evidence(&sorted, c->seq);
	for (size_t i = 0; i < ARRAY_LEN(sorted.evidence) && sorted.evidence[i]; i++)
		json_array_append_new(events, json_integer((json_int_t)sorted.evidence[i]));
	return events;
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

/* Copies the supported parts of the hint, and adds the events that they cite to the evidence. */
static void copy_supported(struct play *p, struct finding *f, struct buf *b)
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
				citation_add(p, seq, NULL);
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

struct finding hint_resolve(struct play *p, const struct finding *f)
{
	struct finding out = *f;
	struct buf b = BUF_EMPTY;
	if (f->hint)
		copy_supported(p, &out, &b);
	if (f->hint && *f->hint == OPEN)
		lower_first_word(&b);
	out.hint = b.n ? play_text(p, "%s", buf_cstr(&b)) : NULL;
	buf_done(&b);
	return out;
}

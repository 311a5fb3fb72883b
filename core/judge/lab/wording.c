/* wording.c - fills the gaps in a verdict's words, and puts its evidence into order. */
#include "wording.h"

#include "claims.h"

static void fill_event(struct buf *b, const struct play *p, uint64_t seq, bool when)
{
	const struct event *e = seq ? trace_at(play_trace(p), seq) : NULL;
	if (e && when)
		buf_printf(b, "%.3f s", (double)e->t_ns / (double)NS_PER_S);
	else if (e)
		buf_str(b, lane_name(play_lanes(p), event_lane(e)));
}

/* One gap, without its braces. */
static void fill_gap(struct buf *b, const struct play *p, const char *gap, const struct facts *f)
{
	static const char texts[] = "xyzw";
	bool when = *gap == '@';
	char c = gap[when];
	const char *text = strchr(texts, c);
	if (c >= 'a' && c < 'a' + (char)ARRAY_LEN(f->at))
		fill_event(b, p, f->at[c - 'a'], when);
	else if (text)
		buf_str(b, f->text[text - texts] ? f->text[text - texts] : "");
	else if (c >= '0' && c < '0' + (char)ARRAY_LEN(f->n))
		buf_printf(b, "%lld", (long long)f->n[c - '0']);
}

/* "{a}" or "{@a}"; a brace that stands for itself, as in JSON, is followed by something else. */
static size_t gap_length(const char *text)
{
	size_t n = text[1] == '@' ? 4 : 3;
	return text[0] == '{' && strnlen(text, n) == n && text[n - 1] == '}' ? n : 0;
}

const char *play_fill(struct play *p, const char *text, const struct facts *f)
{
	struct buf b = BUF_EMPTY;
	for (size_t n; text && *text; text += n ? n : 1) {
		n = gap_length(text);
		if (n)
			fill_gap(&b, p, text + 1, f);
		else
			buf_char(&b, *text);
	}
	const char *filled = play_text(p, "%s", b.n ? buf_cstr(&b) : "");
	buf_done(&b);
	return filled;
}

static void add_evidence(struct finding *out, const struct play *p, uint64_t seq)
{
	const struct event *e = trace_at(play_trace(p), seq);
	out->nodes |= lane_is_node(play_lanes(p), e->src) ? lane_bit(e->src) : 0;
	out->t_ns = e->t_ns > out->t_ns ? e->t_ns : out->t_ns;
	size_t at = 0, end = 0;
	while (out->evidence[at] && out->evidence[at] < seq)
		at++;
	while (out->evidence[end])
		end++;
	if (out->evidence[at] == seq)
		return;
	memmove(&out->evidence[at + 1], &out->evidence[at], (end - at) * sizeof *out->evidence);
	out->evidence[at] = seq;
}

static uint64_t event_of_letter(const struct facts *f, uint64_t letter)
{
	return letter >= 'a' && letter < 'a' + ARRAY_LEN(f->at) ? f->at[letter - 'a'] : 0;
}

static void add_data(struct finding *out, struct play *p, const struct wording *w, const struct facts *f)
{
	out->subject = f->subject.kind ? f->subject : w->subject;
	if (!f->subject.kind)
		out->subject.origin = event_of_letter(f, w->subject.origin);
	if (out->subject.kind) {
		out->subject.kind = play_fill(p, out->subject.kind, f);
		out->subject.name = f->subject.kind ? f->subject.name : play_fill(p, w->subject.name, f);
	}
	for (size_t i = 0; i < FINDING_CLAIMS_MAX && w->claims[i].says; i++) {
		struct finding_claim claim = w->claims[i];
		claim.seq = event_of_letter(f, claim.seq);
		claim.says = play_fill(p, claim.says, f);
		if (claim.seq)
			finding_add_claim(out, claim);
	}
	for (size_t i = 0; i < FINDING_CLAIMS_MAX; i++)
		if (f->claims[i].says)
			finding_add_claim(out, f->claims[i]);
}

_Noreturn void (play_fail_as)(struct play *p, const struct wording *w, const struct facts *f)
{
	const char *hint = f->hint ? f->hint : w->hint;
	bool has_own_rule = f->lesson_rule || f->property;
	struct finding out = { .rule = w->rule, .kind = w->kind, .source = w->source, .nodes = f->nodes,
		.lesson_rule = has_own_rule ? f->lesson_rule : w->lesson_rule,
		.property = has_own_rule ? f->property : w->property,
		.expected = play_fill(p, w->expected, f),
		.seen = play_fill(p, w->seen, f), .hint = hint ? play_fill(p, hint, f) : NULL };
	for (size_t i = 0; i < ARRAY_LEN(f->at); i++)
		if (f->at[i])
			add_evidence(&out, p, f->at[i]);
	add_data(&out, p, w, f);
	(play_fail)(p, &out);
}

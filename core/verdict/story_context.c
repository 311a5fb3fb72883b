/* story_context.c - nominates what followed the earlier evidence. The mistake usually lies between an acknowledged
 * operation and the one that contradicts it, and often in the first steps after the acknowledgement. */
#include <ctype.h>

#include "body_text.h"
#include "inquiry.h"

enum { SEQUELS_MAX = 2, RELATED_MAX = 8, ID_LENGTH_MIN = 3, ID_USES_MAX = 80, IDS_TRIED = 12 };

static bool is_between_servers(const struct inquiry *q, const struct event *e)
{
	return !lane_is_client(q->lanes, e->src) && !lane_is_client(q->lanes, e->dst);
}

/* LANE_NONE matches any lane. */
static const struct event *next_message(const struct inquiry *q, uint64_t after, int kind, int src, int dst)
{
	for (uint64_t seq = after + 1; seq <= q->until; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind == kind && is_between_servers(q, e) && (src == LANE_NONE || e->src == src) &&
			(dst == LANE_NONE || e->dst == dst))
			return e;
	}
	return NULL;
}

/* The node's next input, and its output before and after that. */
static void nominate_sequel(struct inquiry *q, const struct event *e)
{
	e = e->kind == EVENT_SEND && inquiry_fate(q, e) ? inquiry_fate(q, e) : e;
	int node = event_lane(e), from = e->kind == EVENT_RECV ? e->src : LANE_NONE;
	if (!lane_is_node(q->lanes, node))
		return;
	const struct event *input = next_message(q, e->seq, EVENT_RECV, from, node);
	inquiry_nominate(q, next_message(q, e->seq, EVENT_SEND, node, LANE_NONE), RANK_CHANGE);
	inquiry_nominate(q, input, RANK_CAUSE);
	inquiry_nominate(q, input ? next_message(q, input->seq, EVENT_SEND, node, LANE_NONE) : NULL, RANK_CHANGE);
}

void story_nominate_sequels(struct inquiry *q)
{
	int seen = 0;
	for (uint64_t seq = q->until; seq && seen <= SEQUELS_MAX; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (inquiry_is_evidence(q, seq) && e->msg && !lane_is_client(q->lanes, e->src) && seen++)
			nominate_sequel(q, e);
	}
}

/* --- the messages about one request --- */

/* It is new in this step, and few messages have it. */
static bool is_identifier(const struct inquiry *q, const struct event *first, struct slice word)
{
	size_t uses = 0;
	for (uint64_t seq = 1; seq <= q->until && uses <= ID_USES_MAX; seq++) {
		const struct event *e = trace_at(q->trace, seq);
		if ((e->kind != EVENT_SEND && e->kind != EVENT_CALL) || !body_find(e->text, word))
			continue;
		if (e->t_ns < first->t_ns || e->kind == EVENT_CALL)
			return false;
		uses++;
	}
	return uses > 1 && uses <= ID_USES_MAX;
}

/* The last distinct messages with the identifier. */
static void nominate_uses(struct inquiry *q, struct slice id)
{
	uint64_t shown[RELATED_MAX];
	size_t n = 0;
	for (uint64_t seq = q->until; seq && n < RELATED_MAX; seq--) {
		const struct event *e = trace_at(q->trace, seq);
		if (e->kind != EVENT_SEND || !body_find(e->text, id))
			continue;
		size_t at = 0;
		shown[n] = rng_derive(body_hash(e->text), (uint64_t)e->src << 16 | (uint64_t)e->dst);
		while (shown[at] != shown[n])
			at++;
		if (at == n)
			inquiry_nominate(q, e, n++ < RELATED_MAX / 2 ? RANK_TRAIL : RANK_CAUSE);
	}
}

/* The next run of letters, digits and joining signs that has a digit in it; empty at the end. */
static struct slice next_word(struct slice text, size_t *at)
{
	while (*at < text.n) {
		struct slice word = { text.s + *at, 0 };
		bool has_digit = false;
		for (; *at < text.n && (isalnum((unsigned char)text.s[*at]) || strchr("-_./", text.s[*at])); ++*at, word.n++)
			has_digit |= isdigit((unsigned char)text.s[*at]) != 0;
		++*at;
		if (has_digit && word.n >= ID_LENGTH_MIN && word.s[0] != '-')
			return word;
	}
	return SLICE("");
}

void story_nominate_related(struct inquiry *q, const struct event *first)
{
	struct slice word;
	size_t at = 0;
	for (int tried = 0; first && tried < IDS_TRIED && (word = next_word(first->text, &at)).n; tried++)
		if (is_identifier(q, first, word)) {
			nominate_uses(q, word);
			return;
		}
}

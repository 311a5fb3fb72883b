#include "run_state.h"

#include "registry.h"

const struct lab *run_state_lab(const char *lab, const char *options)
{
	json_t *settings = options ? json_loads(options, 0, NULL) : NULL;
	const struct lab *found = registry_find(json_get_string(settings, "lab", lab));
	json_decref(settings);
	return found;
}

const struct event *run_state_previous(const struct run_state *s, int kind, uint64_t *seq)
{
	for (*seq = *seq ? *seq - 1 : s->now->seq; *seq && s->now->seq - *seq < RUN_STATE_LOOK_BACK; --*seq) {
		const struct event *e = s->event(s->ctx, *seq);
		if (!e || e->kind == kind)
			return e;
	}
	return NULL;
}

enum life run_state_life(const struct run_state *s, int node)
{
	return s->now->node[node].killed ? LIFE_DOWN : (enum life)s->now->node[node].life;
}

static const struct lab_terms *terms_of(const struct run_state *s)
{
	return lab_terms_of(slice_of(s->lab ? s->lab->id : ""), SLICE_NONE);
}

int64_t run_state_role(const struct run_state *s, int node, struct buf *role)
{
	uint64_t seq = run_state_life(s, node) == LIFE_DOWN ? 0 : s->now->node[node].report;
	const struct event *e = seq ? s->event(s->ctx, seq) : NULL;
	json_t *report = e ? json_loadb(e->text.s, e->text.n, 0, NULL) : NULL;
	int64_t term = json_get_int(report, "term", 0);
	buf_str(role, lab_role(terms_of(s), json_get_string(report, "role", "")));
	json_decref(report);
	return term;
}

static struct slice singular(struct slice word)
{
	return (struct slice){ word.s, word.n - (word.n > 1 && word.s[word.n - 1] == 's') };
}

static struct slice in_lab_words(const struct run_state *s, struct slice word)
{
	if (slice_is(word, "leader") || slice_is(word, "primary"))
		return slice_of(terms_of(s)->leader);
	return slice_is(word, "follower") || slice_is(word, "backup") ? slice_of(terms_of(s)->follower) : word;
}

static lane_set nodes_in_role(const struct run_state *s, struct slice word, bool highest_term)
{
	struct buf role = BUF_EMPTY;
	lane_set nodes = 0;
	int64_t highest = INT64_MIN;
	for (int i = 0; word.n && i < s->lanes->nodes; i++) {
		role.n = 0;
		int64_t term = run_state_role(s, i, &role);
		if (!slice_eq(in_lab_words(s, singular(buf_as_slice(&role))), in_lab_words(s, singular(word))))
			continue;
		if (highest_term && term > highest) {
			highest = term;
			nodes = 0;
		}
		if (term >= highest)
			nodes |= lane_bit(i);
	}
	buf_done(&role);
	return nodes;
}

bool run_state_is_role(const struct run_state *s, struct slice word)
{
	struct slice role = in_lab_words(s, singular(word));
	return slice_is(role, terms_of(s)->leader) || slice_is(role, terms_of(s)->follower) ||
		slice_is(role, "candidate") || nodes_in_role(s, word, false);
}

lane_set run_state_find_role(const struct run_state *s, struct slice word, struct err *e)
{
	bool plural = singular(word).n < word.n;
	/* The terms of different replica groups cannot be compared. */
	lane_set nodes = nodes_in_role(s, word, !plural && !terms_of(s)->group_size);
	if (!nodes)
		err_set(e, "no running node reports the role %.*s now; name a node, such as %s", SLICE_ARG(singular(word)),
			lane_name(s->lanes, 0));
	if (plural || lane_set_count(nodes) < 2)
		return nodes;
	if (!slice_is(in_lab_words(s, word), terms_of(s)->leader))
		return nodes & -nodes;
	struct buf names = BUF_EMPTY;
	lane_set_print(&names, s->lanes, nodes);
	err_set(e, "there is more than one %.*s (%s); name one of them", SLICE_ARG(word), buf_cstr(&names));
	buf_done(&names);
	return 0;
}

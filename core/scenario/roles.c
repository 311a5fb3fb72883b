#include "roles.h"

#include "base/json.h"

struct roles roles_before_run(const struct lanes *l, const char *lab)
{
	return (struct roles){ .lanes = l, .terms = lab_terms_of(slice_of(lab ? lab : ""), SLICE_NONE) };
}

int64_t role_of_node(const struct roles *r, int node, struct buf *role)
{
	uint64_t seq = r->now->node[node].killed ? 0 : r->now->node[node].report;
	const struct event *e = seq ? r->event(r->ctx, seq) : NULL;
	json_t *report = e ? json_loadb(e->text.s, e->text.n, 0, NULL) : NULL;
	int64_t term = json_get_int(report, "term", 0);
	buf_str(role, lab_role(r->terms, json_get_string(report, "role", "")));
	json_decref(report);
	return term;
}

static struct slice singular(struct slice word)
{
	return (struct slice){ word.s, word.n - (word.n > 1 && word.s[word.n - 1] == 's') };
}

static struct slice in_lab_words(const struct roles *r, struct slice word)
{
	if (slice_is(word, "leader") || slice_is(word, "primary"))
		return slice_of(r->terms->leader);
	return slice_is(word, "follower") || slice_is(word, "backup") ? slice_of(r->terms->follower) : word;
}

static lane_set nodes_in_role(const struct roles *r, struct slice word, bool highest_term)
{
	struct buf role = BUF_EMPTY;
	lane_set nodes = 0;
	int64_t highest = INT64_MIN;
	for (int i = 0; word.n && i < r->lanes->nodes; i++) {
		role.n = 0;
		int64_t term = role_of_node(r, i, &role);
		if (!slice_eq(in_lab_words(r, singular(buf_as_slice(&role))), in_lab_words(r, singular(word))))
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

bool role_exists(const struct roles *r, struct slice word)
{
	if (r->lanes->has_own_names && lane_find(r->lanes, word) >= 0) /* a node may be called "leader" */
		return false;
	struct slice role = in_lab_words(r, singular(word));
	return slice_is(role, r->terms->leader) || slice_is(role, r->terms->follower) ||
		slice_is(role, "candidate") || (r->now && nodes_in_role(r, word, false));
}

static lane_set assumed_nodes(const struct roles *r, struct slice word)
{
	lane_set others = lanes_all_nodes(r->lanes) & ~lane_bit(0);
	if (!others || slice_is(in_lab_words(r, singular(word)), r->terms->leader))
		return lane_bit(0);
	return singular(word).n < word.n ? others : lane_bit(1);
}

lane_set role_find(const struct roles *r, struct slice word, struct err *e)
{
	if (!r->now)
		return assumed_nodes(r, word);
	bool plural = singular(word).n < word.n;
	/* The terms of different replica groups cannot be compared. */
	lane_set nodes = nodes_in_role(r, word, !plural && !r->terms->group_size);
	if (!nodes)
		err_set(e, "no running node reports the role %.*s now; name a node, such as %s", SLICE_ARG(singular(word)),
			lane_name(r->lanes, 0));
	if (plural || lane_set_count(nodes) < 2)
		return nodes;
	if (!slice_is(in_lab_words(r, word), r->terms->leader))
		return nodes & -nodes;
	struct buf names = BUF_EMPTY;
	lane_set_print(&names, r->lanes, nodes);
	err_set(e, "there is more than one %.*s (%s); name one of them", SLICE_ARG(word), buf_cstr(&names));
	buf_done(&names);
	return 0;
}

int role_print_nodes(struct buf *out, const struct roles *r, struct slice word, struct err *e)
{
	lane_set nodes = role_find(r, word, e);
	for (int i = 0, n = 0; i < r->lanes->nodes; i++)
		if (nodes & lane_bit(i))
			buf_printf(out, "%s%s", n++ ? "," : "", lane_name(r->lanes, i));
	return nodes ? 0 : -1;
}

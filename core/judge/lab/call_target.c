#include "call_target.h"

#include <stdio.h>

#include "scenario/run_command.h"

static bool parse_node(struct slice name, int *node)
{
	int64_t number;
	if (name.n < 2 || name.s[0] != 'n' || !slice_int((struct slice){ name.s + 1, name.n - 1 }, &number))
		return false;
	*node = number >= 1 && number <= NODES_MAX ? (int)number - 1 : -1;
	return *node >= 0;
}

static bool parse_range(struct call_target *t, struct slice word)
{
	const char *dash = word.n ? memchr(word.s, '-', word.n) : NULL;
	struct slice first = { word.s, dash ? (size_t)(dash - word.s) : word.n };
	struct slice last = dash ? (struct slice){ dash + 1, word.n - first.n - 1 } : first;
	if (slice_is(word, "any"))
		return true;
	return parse_node(first, &t->first) && (!last.n || parse_node(last, &t->last)) && t->first <= t->last;
}

bool call_target_parse(struct call_target *t, struct slice text)
{
	struct slice nodes = line_take_word(&text), link = line_take_word(&text), field = line_take_word(&text);
	*t = (struct call_target){ .rule = TARGET_ANY, .last = NODES_MAX };
	if (line_take_word(&text).n || field.n >= sizeof t->field || (link.n && !field.n))
		return false;
	if (field.n)
		snprintf(t->field, sizeof t->field, "%.*s", SLICE_ARG(field));
	if (slice_is(link, "of")) {
		t->rule = slice_is(nodes, "first") ? TARGET_FIRST_LISTED : TARGET_ANY_LISTED;
		return slice_is(nodes, "first") || slice_is(nodes, "one");
	}
	if (slice_is(nodes, "all")) {
		t->rule = TARGET_ALL;
		return !link.n;
	}
	if (link.n)
		t->rule = TARGET_BY_KEY;
	return (!link.n || slice_is(link, "by")) && parse_range(t, nodes);
}

static lane_set owner_of_key(const struct call_target *t, const struct lanes *lanes, const json_t *value)
{
	int count = (t->last < lanes->nodes ? t->last + 1 : lanes->nodes) - t->first;
	int64_t key;
	if (count < 1 || !json_whole(value, &key))
		return 0;
	return lane_bit(t->first + (int)((key % count + count) % count));
}

static lane_set listed_nodes(const struct lanes *lanes, const json_t *list, size_t most)
{
	lane_set nodes = 0;
	for (size_t i = 0; i < json_array_size(list) && i < most; i++) {
		const char *name = json_string_value(json_array_get(list, i));
		int node = name ? lane_find(lanes, slice_of(name)) : LANE_NONE;
		if (lane_is_node(lanes, node))
			nodes |= lane_bit(node);
	}
	return nodes;
}

lane_set call_target_select(const char *to, const struct lanes *lanes, const json_t *fields)
{
	struct call_target t;
	if (!to || !call_target_parse(&t, slice_of(to)) || !*t.field)
		return 0;
	if (t.rule == TARGET_BY_KEY)
		return owner_of_key(&t, lanes, json_get(fields, t.field));
	return listed_nodes(lanes, json_get(fields, t.field), t.rule == TARGET_FIRST_LISTED ? 1 : SIZE_MAX);
}

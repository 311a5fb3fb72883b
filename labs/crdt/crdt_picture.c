/* crdt_picture.c - the value at each replica, as replicas diverge and converge. */
#include <stdlib.h>

#include "compare.h"
#include "parts/pictures.h"

enum { ELEMENTS, VALUES };
enum { UPDATE, BEFORE, LATEST };
enum { SORTED_MAX = 512 };

struct replica_reads {
	bool not_a_set;
	uint64_t hash[NODES_MAX]; /* of the value that each last returned, which its cell may shorten */
};

/* Prints "{0..8,11}", or nothing if the list is too long or has more than integers. */
static void print_set(struct buf *b, struct slice list)
{
	int64_t element[SORTED_MAX];
	size_t n = 0;
	struct slice item;
	for (size_t pos = 0; json_item_next(list, &pos, &item); n++)
		if (n == SORTED_MAX || !slice_int(item, &element[n]))
			return;
	qsort(element, n, sizeof *element, compare_int64);
	buf_str(b, "{");
	for (size_t i = 0; i < n; i++) {
		size_t first = i;
		while (i + 1 < n && (uint64_t)element[i + 1] - (uint64_t)element[i] == 1)
			i++;
		buf_printf(b, "%s%lld", first ? "," : "", (long long)element[first]);
		if (i > first)
			buf_printf(b, "%s%lld", i > first + 1 ? ".." : ",", (long long)element[i]);
	}
	buf_str(b, "}");
}

static void put_value(const struct observation *o, struct slice value, bool is_set)
{
	struct replica_reads *reads = o->memory;
	struct buf set = BUF_EMPTY;
	if (is_set)
		print_set(&set, value);
	struct slice whole = set.n ? buf_as_slice(&set) : value;
	struct chart_text text = set.n ? chart_text_of(whole) : chart_value(value);
	uint64_t hash = hash_bytes(1, whole.s, whole.n);
	struct chart_column *latest = picture_column(o, VALUES, "last returned", LATEST);
	struct chart_cell old = *chart_cell(latest, o->node);
	picture_put(o, latest, o->node, (is_set ? CHART_TEAL : chart_colour(text.s)) | CHART_FILLED, text.s);
	if (*old.text.s && hash != reads->hash[o->node])
		picture_put(o, picture_column(o, VALUES, "before", BEFORE), o->node,
			old.look & CHART_COLOUR, old.text.s);
	reads->hash[o->node] = hash;
	buf_done(&set);
}

/* An element that is present keeps its origin: added here, or merged after a read that lacked it. */
static void put_elements(const struct observation *o, struct slice list)
{
	struct chart_table *t = &o->chart->table[ELEMENTS];
	struct previous { uint64_t key; uint32_t changed; struct chart_cell cell; } old[CHART_COLUMNS];
	int n = t->columns;
	for (int i = 0; i < n; i++)
		old[i] = (struct previous){ t->column[i].key, t->column[i].changed, *chart_cell(&t->column[i], o->node) };
	picture_put_set(o, ELEMENTS, list, "has", "lacks");
	for (int i = 0; i < n; i++) {
		struct chart_column *c = chart_find_column(t, old[i].key);
		const char *was = old[i].cell.text.s;
		if (!c || chart_cell(c, o->node)->evidence || strcmp(chart_cell(c, o->node)->text.s, "has") != 0)
			continue;
		if (!strcmp(was, "lacks")) {
			picture_put(o, c, o->node, CHART_GREEN | CHART_FILLED, "merged");
		} else if (!strcmp(was, "added") || !strcmp(was, "merged")) {
			chart_set(c, o->node, &old[i].cell);
			c->changed = old[i].changed;
		}
	}
}

static void reply(const struct observation *o)
{
	struct replica_reads *reads = o->memory;
	struct slice value = json_member(o->body, "value"), element = json_member(o->request, "element");
	if (observed(o, "error"))
		return;
	if (element.n) {
		picture_put(o, picture_column(o, ELEMENTS, chart_value(element).s, 0), o->node, CHART_BLUE | CHART_FILLED,
			observed(o, "remove_ok") ? "removed" : "added");
	} else if (!observed(o, "read_ok") && o->request_seq) {
		picture_put(o, picture_column(o, VALUES, "own update", UPDATE), o->node, CHART_PLAIN,
			picture_call(o->request).s);
		reads->not_a_set = true;
	}
	if (!value.n)
		return;
	bool is_set = !reads->not_a_set && value.s[0] == '[' && !memchr(value.s, '"', value.n);
	if (is_set)
		put_elements(o, value);
	put_value(o, value, is_set);
}

const struct lab_picture crdt_picture = {
	.table = { { "The set at each replica, as of its latest reply", "element", ROWS_NODE_STATE },
		{ "Each replica's value, before and after it last changed", "", ROWS_NODE_STATE } },
	.timeline = "Local operations, and messages between replicas", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES,
	.memory = sizeof(struct replica_reads), .reply = reply,
};

/* reconcile_picture.c - desired and actual state, from the objects in the API server's replies to writes. */
#include "parts/elective_pictures.h"

enum { OBJECTS = 64, PLACES = 5, DESIRED = -2, ACTUAL };

struct store {
	struct object {
		uint64_t name; /* a hash; 0: free */
		int row, look;
		bool pod, ready;
		struct chart_text text;
	} object[OBJECTS];
};

static struct chart_column *place_column(const struct observation *o, int place)
{
	return picture_keyed(o, 0, (uint64_t)place, chart_printf("object %d", place).s, place);
}

static void draw_row(const struct observation *o, int row)
{
	const struct store *s = o->memory;
	int n = 0, pods = 0, ready = 0;
	for (const struct object *x = s->object; x < s->object + OBJECTS; x++) {
		if (!x->name || x->row != row)
			continue;
		pods += x->pod;
		ready += x->ready;
		if (++n <= PLACES)
			picture_put(o, place_column(o, n), row, x->look, x->text.s);
	}
	if (n > PLACES)
		picture_put(o, place_column(o, PLACES), row, CHART_DIM, chart_printf("%d more", n - PLACES + 1).s);
	while (++n <= PLACES)
		picture_put(o, chart_find_column(&o->chart->table[0], (uint64_t)n), row, CHART_PLAIN, "");
	struct chart_column *actual = chart_find_column(&o->chart->table[0], (uint64_t)ACTUAL);
	if (pods || (actual && *chart_cell(actual, row)->text.s))
		picture_put(o, picture_keyed(o, 0, (uint64_t)ACTUAL, "actual", ACTUAL), row, CHART_PLAIN,
			chart_printf("%d pod%s, %d ready", pods, picture_plural(pods), ready).s);
}

static struct object *slot_of(struct store *s, uint64_t name)
{
	struct object *unused = NULL;
	for (struct object *x = s->object; x < s->object + OBJECTS; x++) {
		if (x->name == name)
			return x;
		unused = unused || x->name ? unused : x;
	}
	return unused;
}

/* A pod is in its owner's row, and any other object but a deployment in that of its kind. */
static void answered(const struct observation *o)
{
	struct slice object = picture_object(json_member(o->body, "object"));
	struct slice spec = picture_object(json_member(object, "spec"));
	struct chart_text name = picture_field(object, "name"), kind = picture_field(object, "kind");
	struct chart_text image = picture_field(spec, "image"), owner = picture_field(spec, "owner");
	bool deleted = observed(o, "delete_ok"), pod = !strcmp(kind.s, "pod"),
		ready = pod && picture_is_true(spec, "ready");
	if (!*name.s || !*kind.s || !(deleted || observed(o, "create_ok") || observed(o, "update_ok")))
		return;
	if (!strcmp(kind.s, "deployment")) {
		picture_put(o, picture_keyed(o, 0, (uint64_t)DESIRED, "desired", DESIRED), picture_row(o, 0, name.s),
			chart_colour(image.s) | CHART_FILLED,
			deleted ? "deleted" : chart_printf("%s pods of %s", picture_field(spec, "replicas").s, image.s).s);
		return;
	}
	struct object *x = slot_of(o->memory, picture_key(name.s));
	if (!x)
		return;
	int old_row = x->name ? x->row : -1, row = picture_row(o, 0, pod && *owner.s ? owner.s : kind.s);
	*x = (struct object){ deleted ? 0 : picture_key(name.s), row,
		pod ? chart_colour(image.s) | (ready ? CHART_FILLED : 0) : CHART_DIM, pod, ready,
		pod ? chart_printf("%s %s", image.s, ready ? "ready" : "starting") :
			chart_printf("%s @%s", picture_brief(name.s, NAME_SHOWN).s, picture_field(object, "version").s) };
	if (old_row >= 0 && old_row != row)
		draw_row(o, old_row);
	if (row >= 0)
		draw_row(o, row);
}

const struct lab_picture reconcile_picture = {
	.table = { { "Controllers create and delete pods until the actual state is the desired one; @ is a version",
		"", ROWS_NAMED } },
	.timeline = "Watches and writes", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.memory = sizeof(struct store), .reply = answered, .send = answered,
};

/* cap_picture.c - the two registers on each side of a partition. */
#include "parts/pictures.h"

static void reply(const struct observation *o)
{
	static const char *const types[] = { "cp_write", "cp_read", "ap_write", "ap_read" };
	struct chart_text type = picture_field(o->request, "type");
	for (int i = 0; i < (int)ARRAY_LEN(types); i++) {
		if (strcmp(type.s, types[i]) != 0)
			continue;
		struct chart_column *c = picture_column(o, 0, types[i], i);
		struct chart_text value = picture_field(i % 2 ? o->body : o->request, "value");
		bool failed = observed(o, "error");
		if (failed)
			value = slice_is(json_member(o->body, "code"), "11") ? chart_printf("unavailable") : picture_result(o->body);
		/* Without its time, an old result would look like a stale read. */
		picture_put(o, c, o->node, failed ? CHART_ORANGE : chart_colour(value.s) | CHART_FILLED,
			chart_printf("%s at %.2f s", *value.s ? value.s : "?", observed_ms(o) / 1000.0).s);
	}
}

const struct lab_picture cap_picture = {
	.table = { { "Each node's latest result (cp: consistent, ap: available)", "", ROWS_NODE_STATE } },
	.timeline = "Reads and writes", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .reply = reply,
};

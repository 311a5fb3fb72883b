/* hotstuff_picture.c - the chain: each view's proposal, the quorum certificate that it extends, and its votes. */
#include "parts/elective_pictures.h"

static void put_step(const struct observation *o, int node, bool by_node)
{
	int64_t view;
	bool proposes = observed(o, "proposal");
	if (node < 0 || !(proposes || observed(o, "vote")) || !picture_int(o->body, "view", &view))
		return;
	struct chart_column *c = picture_numbered(o, 0, view);
	struct chart_text value = picture_brief(picture_field(o->body, "value").s, NAME_SHOWN);
	struct chart_text certified = picture_field(picture_object(json_member(o->body, "qc")), "view");
	if (proposes || strncmp(chart_cell(c, node)->text.s, "proposes", strlen("proposes")) != 0)
		picture_put(o, c, node, chart_colour(c->name.s) | (proposes && by_node ? CHART_FILLED : 0),
			chart_printf("%s %s", proposes ? "proposes" : "votes", value.s).s);
	if (proposes && *certified.s)
		picture_put(o, c, picture_row(o, 0, "extends"), chart_colour(certified.s),
			chart_printf("QC of view %s", certified.s).s);
}

/* Not what a node forwards for another. */
static void sent(const struct observation *o)
{
	if (picture_node(o, json_member(o->body, "by")) == o->node)
		put_step(o, o->node, true);
}

static void request(const struct observation *o)
{
	int claimed = picture_node(o, json_member(o->body, "by"));
	if (claimed != o->node)
		put_step(o, claimed, false);
}

const struct lab_picture hotstuff_picture = {
	.table = { { "The chain: a leader's proposal extends a quorum certificate (QC), made of an earlier view's votes",
		"view", ROWS_NODE_HISTORY }, EXECUTED_TABLE_FORM },
	.timeline = "Messages between replicas", .shows = TIMELINE_MESSAGES, .before_board = true,
	.request = request, .reply = picture_put_executed, .send = sent,
};

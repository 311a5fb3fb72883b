/* dag_picture.c - the lineage of the latest job, cut into stages as the lesson defines them. */
#include "parts/elective_pictures.h"

enum { RDDS = 256, PARENTS = 2, OP_TEXT = 12 };

struct lineage {
	struct rdd {
		int64_t id;
		int parent[PARENTS], parents; /* indexes, all below its own */
		char op[OP_TEXT];
		bool partitioned, cached;
	} rdd[RDDS];
	int rdds;
	bool has_job;
	int pages[NODES_MAX]; /* that each executor has read since the latest job began */
};

struct stage {
	bool member[RDDS];
};

static int find(const struct lineage *l, struct slice id)
{
	int64_t wanted;
	for (int i = 0; slice_int(id, &wanted) && i < l->rdds; i++)
		if (l->rdd[i].id == wanted)
			return i;
	return -1;
}

static bool groups_by_key(const struct rdd *r)
{
	return !strcmp(r->op, "reduce") || !strcmp(r->op, "join");
}

static bool is_wide(const struct lineage *l, const struct rdd *r, int which)
{
	return groups_by_key(r) && !l->rdd[r->parent[which]].partitioned;
}

static struct chart_text describe(const struct lineage *l, const struct rdd *r)
{
	struct chart_text text = chart_printf("RDD %lld: %s%s", (long long)r->id, r->op, r->parents ? "" : " input");
	for (int i = 0; i < r->parents; i++)
		text = chart_printf("%s%s%s%lld", text.s, i ? ", " : " of ", is_wide(l, r, i) ? "shuffled " : "",
			(long long)l->rdd[r->parent[i]].id);
	return text;
}

/* Adds the RDDs that are pipelined into `last`, and marks in `ends` those that earlier stages end with. */
static struct stage stage_of(const struct lineage *l, int last, struct stage *ends)
{
	struct stage s = { { false } };
	s.member[last] = true;
	for (int i = last; i >= 0; i--)
		for (int k = 0; s.member[i] && k < l->rdd[i].parents; k++)
			(is_wide(l, &l->rdd[i], k) ? ends : &s)->member[l->rdd[i].parent[k]] = true;
	return s;
}

static void draw_job(const struct observation *o, int result)
{
	const struct lineage *l = o->memory;
	struct stage ends = { { false } };
	ends.member[result] = true;
	for (int i = result; i >= 0; i--)
		if (ends.member[i])
			stage_of(l, i, &ends);
	picture_reset(o, 0);
	for (int last = 0, stages = 0; last <= result; last++) {
		if (!ends.member[last])
			continue;
		struct stage s = stage_of(l, last, &ends);
		int row = picture_row(o, 0, chart_printf("stage %d%s", ++stages, last == result ? ", result" : "").s);
		for (int i = 0, step = 0; i <= last; i++) {
			if (!s.member[i])
				continue;
			struct chart_text text = describe(l, &l->rdd[i]);
			picture_put(o, picture_numbered(o, 0, ++step), row,
				(CHART_BLUE + (stages - 1) % CHART_TAN) | CHART_FILLED,
				chart_printf("%s%s", text.s, l->rdd[i].cached ? ", cached" : "").s);
		}
	}
}

static void define(const struct observation *o)
{
	struct lineage *l = o->memory;
	struct rdd r = { 0 };
	struct slice parents = picture_array(json_member(o->request, "parents")), parent;
	struct chart_text op = picture_field(o->request, "op");
	if (l->rdds == RDDS || !picture_int(o->request, "rdd", &r.id) || find(l, json_member(o->request, "rdd")) >= 0 ||
	    strlen(op.s) >= OP_TEXT)
		return;
	memcpy(r.op, op.s, strlen(op.s));
	for (size_t pos = 0; r.parents < PARENTS && json_item_next(parents, &pos, &parent);) {
		r.parent[r.parents] = find(l, parent);
		if (r.parent[r.parents++] < 0)
			return;
	}
	r.partitioned = groups_by_key(&r) || (r.parents > 0 && strcmp(r.op, "map") != 0 && l->rdd[r.parent[0]].partitioned);
	l->rdd[l->rdds++] = r;
	if (!l->has_job && (r.parents > 0 || l->rdds == 1))
		draw_job(o, l->rdds - 1);
}

static void request(const struct observation *o)
{
	struct lineage *l = o->memory;
	int rdd = find(l, json_member(o->body, "rdd"));
	if (rdd >= 0 && (observed(o, "collect") || observed(o, "stages"))) {
		l->has_job = true;
		memset(l->pages, 0, sizeof l->pages);
		draw_job(o, rdd);
	}
}

static void reply(const struct observation *o)
{
	struct lineage *l = o->memory;
	int rdd = find(l, json_member(o->request, "rdd"));
	if (picture_answers(o, "define"))
		define(o);
	else if (picture_answers(o, "cache") && rdd >= 0)
		l->rdd[rdd].cached = true;
}

static void sent(const struct observation *o)
{
	struct lineage *l = o->memory;
	if (!observed(o, "read") || !lane_is_service(o->lanes, o->peer) || o->node == 0)
		return;
	int pages = ++l->pages[o->node];
	picture_put(o, picture_numbered(o, 0, o->node), picture_row(o, 0, "executors"), CHART_PLAIN,
		chart_printf("%s read %d page%s", lane_name(o->lanes, o->node), pages, picture_plural(pages)).s);
}

const struct lab_picture dag_picture = {
	.table = { { "The latest job's lineage: a stage pipelines its RDDs, and a shuffle begins the next", "step",
		ROWS_NAMED } },
	.timeline = "Jobs and messages", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .before_board = true,
	.memory = sizeof(struct lineage), .request = request, .reply = reply, .send = sent,
};

#include "live_lie.h"

#include "base/buf_take.h"
#include "judge/play/scene.h"
#include "scenario/run_command.h"
#include "scenario/scenario_syntax.h"

static bool has_one_table(const struct test *t)
{
	return t->treason.ways && t->treason.ways[0] && !t->treason.ways[1];
}

static const struct test *default_test(const struct lab *lab)
{
	const struct test *first = NULL;
	for (const struct test *t = lab ? lab->tests : NULL; t && t->id; t++) {
		if (!has_one_table(t))
			continue;
		if (t->treason.is_usual)
			return t;
		if (!first)
			first = t;
	}
	return first;
}

const struct test *lie_find_test(const struct lab *lab, struct slice id, struct err *e)
{
	const struct test *usual = default_test(lab);
	if (!usual)
		err_set(e, "lie needs a lab with Byzantine nodes, as in `dlab run pbft -n 4`");
	if (!usual || !id.n)
		return usual;
	for (const struct test *t = lab->tests; t->id; t++)
		if (has_one_table(t) && slice_is(id, t->id))
			return t;
	struct buf ids = BUF_EMPTY;
	for (const struct test *t = lab->tests; t->id; t++)
		if (has_one_table(t))
			buf_printf(&ids, "%s%s", ids.n ? ", " : "", t->id);
	err_set(e, "\"%.*s\" is not a test with a lie; use one of: %s", QUOTED(id), buf_cstr(&ids));
	buf_done(&ids);
	return NULL;
}

/* The lessons tell a node to use its ID as its key if the config has none. */
static struct slice config_with_keys(struct play *p)
{
	if (p->cluster.config.n && message_field(p->cluster.config, "keys").s)
		return p->cluster.config;
	struct buf b = BUF_EMPTY;
	for (int i = 0; i < play_nodes(p); i++)
		buf_printf(&b, "%s\"%s\":\"%s\"", i ? "," : "{\"keys\":{", play_node_name(p, i), play_node_name(p, i));
	buf_str(&b, "}}");
	return buf_take(play_arena(p), &b);
}

int lie_begin(struct play *p, const struct lab *lab, struct slice rest, struct err *e)
{
	lane_set who;
	struct slice id;
	if (run_lie_parse(&p->lanes, rest, &who, &id, e) != 0)
		return -1;
	const struct test *t = lie_find_test(lab, id, e);
	if (!t)
		return -1;
	if (!p->ops->set_traitors)
		return err_set(e, "the Byzantine nodes of this run cannot be changed");
	p->cluster.traitors = (struct traitors){ .who = who, .lies = t->treason.ways[0], .signs = t->treason.signs,
		.config = config_with_keys(p) };
	p->ops->set_traitors(p->fabric, &p->cluster.traitors);
	if (who)
		play_note(p, BYZANTINE_NODES_NOTE "dlab alters the messages of %s (%s)", say_nodes(p, who), t->title);
	else
		play_note(p, "dlab no longer alters any node's messages");
	return 0;
}

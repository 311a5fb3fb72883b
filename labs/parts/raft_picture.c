/* raft_picture.c - logs and votes, from the reports and from append_entries. */
#include "field.h"
#include "parts/pictures.h"

enum { LOGS, VOTES };

static bool is_applied(const struct chart_column *c, int node)
{
	return chart_cell(c, node)->look & CHART_FILLED;
}

static void forget_after(const struct observation *o, int64_t index)
{
	struct chart_table *t = &o->chart->table[LOGS];
	for (struct chart_column *c = t->column; c < t->column + t->columns; c++)
		if (c->order > index && !is_applied(c, o->node))
			picture_put(o, c, o->node, CHART_PLAIN, "");
}

/* In a store, the command is a client's request, or an object that contains it. */
static struct chart_text command_of(struct slice entry)
{
	struct slice command = json_member(entry, "command"), key, value;
	if (json_member(picture_object(command), "type").n)
		return picture_call(command);
	for (size_t pos = 0; json_member_next(command.n ? picture_object(command) : entry, &pos, &key, &value);)
		if (json_member(picture_object(value), "type").n)
			return picture_call(value);
	return chart_value(command);
}

static void put_entry(const struct observation *o, int64_t index, struct slice entry, bool applied)
{
	struct chart_column *c = picture_numbered(o, LOGS, index);
	struct chart_text term = picture_field(entry, "term"), command = command_of(entry);
	if (!*term.s || (!applied && is_applied(c, o->node)))
		return;
	if (field_is_true(entry, "snapshot"))
		command = (struct chart_text){ "snapshot" };
	struct chart_text text = chart_printf("t%s%s%s", term.s, *command.s ? " " : "", command.s);
	struct chart_text pending = chart_printf("(%s)", text.s);
	const char *old = chart_cell(c, o->node)->text.s;
	if (*old == '(' && strcmp(old, pending.s) != 0) /* a conflict: what follows may be gone too */
		forget_after(o, index);
	picture_put(o, c, o->node, chart_colour(term.s) | (applied ? CHART_FILLED : 0), applied ? text.s : pending.s);
}

/* A leader has the entries that it sends, and a follower those that it acknowledges. */
static void sent(const struct observation *o)
{
	bool accepts = observed(o, "append_entries_ok") && field_is_true(o->body, "success");
	struct slice append = accepts ? o->request : o->body, entry;
	int64_t index;
	if (!(accepts || observed(o, "append_entries")) || !picture_int(append, "prev_log_index", &index))
		return;
	struct slice entries = picture_array(json_member(append, "entries"));
	for (size_t pos = 0; json_item_next(entries, &pos, &entry);)
		put_entry(o, ++index, picture_object(entry), false);
}

static void report_log(const struct observation *o)
{
	int64_t index;
	if (observed(o, "apply") && picture_int(o->body, "index", &index))
		put_entry(o, index, o->body, true);
	if (picture_int(o->body, "last_index", &index))
		forget_after(o, index);
}

#define VOTED "voted "

/* A second vote in a term does not hide the first. */
static void put_vote(const struct observation *o, struct chart_column *c, const char *candidate)
{
	struct chart_text old = chart_cell(c, o->node)->text, text = chart_printf(VOTED "%s", candidate);
	if (!strncmp(old.s, VOTED, strlen(VOTED)))
		text = strcmp(strrchr(old.s, ' ') + 1, candidate) ? chart_printf("%s, then %s", old.s, candidate) : old;
	picture_put(o, c, o->node, chart_colour(c->name.s), text.s);
}

static void report(const struct observation *o)
{
	int64_t term;
	report_log(o);
	if (!observed(o, "state") || !picture_int(o->body, "term", &term))
		return;
	struct chart_column *c = picture_numbered(o, VOTES, term);
	int vote = picture_node(o, json_member(o->body, "vote")), colour = chart_colour(c->name.s);
	if (field_is(o->body, "role", "leader"))
		picture_put(o, c, o->node, colour | CHART_FILLED, "leader");
	else if (vote >= 0 && !(vote == o->node && chart_cell(c, o->node)->look & CHART_FILLED))
		put_vote(o, c, lane_name(o->lanes, vote));
	else if (!field_value(o->body, "vote").s && !chart_cell(c, o->node)->evidence)
		picture_put(o, c, o->node, CHART_DIM, "no vote");
}

const struct lab_picture raft_picture = {
	.table = { { "Log entries with their terms", "index", ROWS_NODE_STATE },
		{ "Elections", "term", ROWS_NODE_HISTORY } },
	.brackets = { "not yet applied" },
	.timeline = "Proposals and messages", .shows = TIMELINE_REQUESTS | TIMELINE_MESSAGES, .send = sent,
	.report = report,
};

/* A store need not report what it applies, so its entries are filled up to the commit index. */
static void commit_through(const struct observation *o, int64_t index)
{
	struct chart_table *t = &o->chart->table[LOGS];
	for (struct chart_column *c = t->column; c < t->column + t->columns && c->order <= index; c++) {
		const struct chart_cell *cell = chart_cell(c, o->node);
		size_t n = strlen(cell->text.s);
		if (cell->text.s[0] == '(')
			picture_put(o, c, o->node, cell->look | CHART_FILLED,
				chart_text_of((struct slice){ cell->text.s + 1, n - 1 - (cell->text.s[n - 1] == ')') }).s);
	}
}

static void store_sent(const struct observation *o)
{
	int64_t commit, matched;
	sent(o);
	if (observed(o, "append_entries") && picture_int(o->body, "leader_commit", &commit))
		commit_through(o, commit);
	if (!field_is_true(o->body, "success") || !picture_int(o->request, "leader_commit", &commit) ||
		!picture_int(o->request, "prev_log_index", &matched))
		return;
	struct slice entries = picture_array(json_member(o->request, "entries")), entry;
	for (size_t pos = 0; json_item_next(entries, &pos, &entry);)
		matched++;
	commit_through(o, commit < matched ? commit : matched);
}

static void store_report(const struct observation *o)
{
	int64_t commit;
	report_log(o);
	/* A follower may report before the acknowledgement that shows which entries it has replaced. */
	if (field_is(o->body, "role", "leader") && picture_int(o->body, "commit", &commit))
		commit_through(o, commit);
}

/* The log appears if the node has kept the messages of the raft lab. */
const struct lab_picture raft_kv_picture = {
	.table = { { "Logs. Filled: committed", "index", ROWS_NODE_STATE },
		KV_TABLE_FORM },
	.brackets = { "no commit seen at this node yet" },
	.timeline = "Each client's operations", .shows = TIMELINE_CLIENTS,
	.reply = kv_picture_reply, .send = store_sent, .report = store_report,
};

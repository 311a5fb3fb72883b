#include "demo_facts.h"

#include <ctype.h>
#include <stdlib.h>

#include "scenario/run_command.h"
#include "scenario/socket_reply.h"
#include "trace/call_origin.h"
#include "trace/canon.h"
#include "trace/lab_terms.h"
#include "trace/proto.h"

void facts_init(struct demo_facts *f, const struct lanes *lanes)
{
	*f = (struct demo_facts){ .lanes = lanes, .board = xcalloc(1, sizeof *f->board), .client = LANE_NONE };
	board_init(f->board, lanes);
}

void facts_done(struct demo_facts *f)
{
	if (f->twin)
		facts_done(f->twin);
	free(f->twin);
	if (f->board)
		board_done(f->board);
	free(f->board);
	if (f->survey)
		survey_done(f->survey);
	free(f->survey);
	for (int i = 0; i < NODES_MAX; i++)
		buf_done(&f->applied[i]);
	buf_done(&f->answer);
	buf_done(&f->unseen);
	demo_messages_done(&f->messages);
}

void facts_forget_replies(struct demo_facts *f)
{
	f->oks = f->errors = 0;
	f->answer.n = 0;
	f->client = LANE_NONE;
	f->client_answered = false;
	if (f->twin)
		facts_forget_replies(f->twin);
}

/* The run records a fault's full form. For a short form, only the verb of that is known here. */
void facts_add_command(struct demo_facts *f, const char *line)
{
	struct slice whole = line_trim(slice_of(line)), rest = whole, word = line_take_word(&rest);
	struct fault faults[RUN_FAULTS_MAX];
	struct err is_short;
	if (run_is_fault(word) && !run_is_live_only(word) && run_fault_parse(f->lanes, whole, faults, &is_short) < 0)
		buf_printf(&f->unseen, "\n%s ...\n", typed_verb_find(word)->means);
	else
		buf_printf(&f->unseen, "\n%.*s\n", SLICE_ARG(whole));
}

/* --- events --- */

static void see_command(struct demo_facts *f, struct slice command)
{
	char *line = xasprintf("\n%.*s\n", SLICE_ARG(command));
	const char *all = buf_cstr(&f->unseen), *own = strstr(all, line);
	if (!own) {
		struct slice verb = line_take_word(&command);
		free(line);
		line = xasprintf("\n%.*s ...\n", SLICE_ARG(verb));
		own = strstr(all, line);
	}
	f->in_aside = f->has_asides && !own;
	if (own) { /* commands arrive in order, so the run has refused any before it */
		size_t used = (size_t)(own - all) + strlen(line);
		f->unseen.n -= used;
		memmove(f->unseen.s, f->unseen.s + used, f->unseen.n);
	}
	free(line);
}

static void add_state(struct demo_facts *f, int node, struct slice body)
{
	int64_t term;
	f->leads[node] = state_leads(body);
	f->follows[node] = state_follows(body);
	if (slice_int(json_member(body, "term"), &term))
		f->term[node] = term;
}

static void add_apply(struct demo_facts *f, int node, struct slice body)
{
	struct slice command = json_member(body, "command");
	if (command.n >= 2 && command.s[0] == '"')
		command = (struct slice){ command.s + 1, command.n - 2 };
	if (command.n)
		buf_printf(&f->applied[node], "\n%.*s\n", SLICE_ARG(command));
}

static void add_reply(struct demo_facts *f, struct source *s, const struct event *e)
{
	struct slice type = source_type(s, e->type);
	if (slice_is(type, "init_ok") || (e->dst >= 0 && f->is_aside[e->dst]))
		return;
	if (slice_is(type, "error"))
		f->errors++;
	else
		f->oks++;
	f->client_answered |= e->dst == f->client;
	f->answered_request = e->dst >= 0 ? f->request[e->dst] : 0;
	f->answer.n = 0;
	buf_slice(&f->answer, e->text);
}

static void add_request(struct demo_facts *f, const struct event *e)
{
	int client = e->src;
	f->request[client] = e->seq;
	f->is_aside[client] = f->in_aside || event_origin(e, f->lanes) == ORIGIN_LOAD;
	if (f->is_aside[client])
		return;
	f->client = client;
	f->answered_request = 0;
	f->client_answered = false;
}

static void add_node_event(struct demo_facts *f, const struct event *e)
{
	node_moment_apply(&f->node[e->src], e);
	if (e->kind == EVENT_START)
		f->applied[e->src].n = 0; /* a restarted node applies its log again */
	else if (e->kind == EVENT_EXIT)
		f->leads[e->src] = f->follows[e->src] = false;
	else if (e->kind == EVENT_STATE && json_valid(e->text, NULL))
		add_state(f, e->src, e->text);
	else if (e->kind == EVENT_APPLY && json_valid(e->text, NULL))
		add_apply(f, e->src, e->text);
}

void facts_add(struct demo_facts *f, struct source *s, const struct event *e)
{
	f->now_ns = e->t_ns;
	board_apply(f->board, f->lanes, e);
	if (lane_is_node(f->lanes, e->src))
		add_node_event(f, e);
	demo_messages_add(&f->messages, f->lanes, e, e->type ? source_type(s, e->type) : SLICE_NONE);
	if (e->kind == EVENT_REPLY)
		add_reply(f, s, e);
	if (run_command_of(e).s)
		see_command(f, run_command_of(e));
	if (e->kind == EVENT_SOCK && !f->in_aside)
		f->oks += socket_reply_read(e->text, &f->answer);
	if ((e->kind == EVENT_CALL || e->kind == EVENT_SEND) && lane_is_client(f->lanes, e->src))
		add_request(f, e);
	if (e->kind == EVENT_COST && !f->survey) {
		f->survey = xcalloc(1, sizeof *f->survey);
		survey_init(f->survey, f->lanes);
	}
}

void facts_measure(struct demo_facts *f, struct source *s, uint64_t seq)
{
	f->performance = (struct performance){ 0 };
	if (!f->survey)
		return;
	survey_go(f->survey, s, INT64_MAX / 2); /* to the end */
	performance_measure(&f->performance, f->survey, s, seq, f->now_ns);
}

/* --- conditions --- */

int facts_leader(const struct demo_facts *f)
{
	int best = -1;
	for (int n = 0; n < f->lanes->nodes; n++)
		if (f->node[n].life != LIFE_DOWN && f->leads[n] && (best < 0 || f->term[n] > f->term[best]))
			best = n;
	return best;
}

/* "cart", "7" or "cart=7": the name of a column, the text of any cell, or both. */
static bool board_has(const struct board *b, int node, struct slice what)
{
	const char *eq = memchr(what.s, '=', what.n);
	struct slice column = eq ? (struct slice){ what.s, (size_t)(eq - what.s) } : what;
	struct slice text = eq ? (struct slice){ eq + 1, what.n - column.n - 1 } : what;
	for (int i = 0; i < b->columns; i++) {
		const struct board_cell *c = board_cell(b, node, i);
		bool named = slice_is(column, b->column[i].name), says = slice_is(text, c->text);
		if (c->held && (eq ? named && says : named || says))
			return true;
	}
	return false;
}

/* A number matches only as a whole: "value":5 is not in "value":50. */
static bool slice_has(struct slice text, const char *part)
{
	size_t n = strlen(part);
	for (size_t i = 0; n && i + n <= text.n; i++) {
		const unsigned char *at = (const unsigned char *)text.s + i;
		if (memcmp(at, part, n) == 0 && !(i > 0 && isdigit(at[-1]) && isdigit(at[0])) &&
		    !(i + n < text.n && isdigit(at[n - 1]) && isdigit(at[n])))
			return true;
	}
	return !n;
}

static bool contains(const struct buf *text, const char *part)
{
	return slice_has(buf_as_slice(text), part);
}

/* "B0" or "B0 lost": the name of an item, and a part of its label or its JSON. */
static bool picture_has(const struct drawing *d, const char *what)
{
	size_t n = strcspn(what, " \t");
	const char *part = what + n + strspn(what + n, " \t");
	struct buf text = BUF_EMPTY;
	bool found = false;
	for (const struct drawing_picture *p = d->picture; p < d->picture + d->pictures; p++)
		for (int i = 0; i < p->items && !found; i++) {
			if (!slice_is((struct slice){ what, n }, p->item[i].at))
				continue;
			text.n = 0;
			buf_printf(&text, "%s\n%s", p->item[i].label, p->item[i].keys);
			found = contains(&text, part);
		}
	buf_done(&text);
	return found;
}

/* "prevote" or "prevote nil": a type, and a part of the body. With `sender` -1, the message must be in flight. */
static bool has_message(const struct demo_facts *f, int sender, const char *what)
{
	size_t n = strcspn(what, " \t");
	const char *part = what + n + strspn(what + n, " \t");
	const struct demo_message_type *t = demo_messages_of(&f->messages, (struct slice){ what, n });
	for (size_t i = t ? t->messages : 0; i-- > 0;) {
		const struct demo_message *m = &t->message[i];
		if ((sender < 0 ? m->flying : m->counts && m->src == sender) && slice_has(demo_message_body(t, m), part))
			return true;
	}
	return false;
}

static bool has_applied(const struct demo_facts *f, int node, const char *command)
{
	char *line = xasprintf("\n%s\n", command);
	bool applied = contains(&f->applied[node], line);
	free(line);
	return applied;
}

static bool node_satisfies(const struct demo_facts *f, int node, const struct condition *c, const char *text)
{
	switch (c->kind) {
	case CONDITION_QUEUE: return f->performance.node[node].queue >= c->count;
	case CONDITION_FOLLOWS: return f->follows[node];
	case CONDITION_UP: return f->node[node].life != LIFE_DOWN;
	case CONDITION_SENT: return has_message(f, node, text);
	case CONDITION_APPLIED: return has_applied(f, node, text);
	default: return board_has(f->board, node, slice_of(text + (*text == '!'))) != (*text == '!');
	}
}

/* Among servers that have no terms, such as Redis, any other leader is a new one. */
static int newest_leader(const struct demo_facts *f, lane_set old)
{
	int best = facts_leader(f);
	for (int n = 0; best >= 0 && f->term[best] <= 0 && n < f->lanes->nodes; n++)
		if (f->node[n].life != LIFE_DOWN && f->leads[n] && !(old & lane_bit(n)))
			return n;
	return best;
}

static bool has_new_leader(const struct demo_facts *f, const struct variables *v, bool old_one_too)
{
	lane_set old = variable_get(v, 'A');
	int leader = newest_leader(f, old);
	for (int n = 0; old_one_too && n < f->lanes->nodes; n++)
		if ((old & lane_bit(n)) && !f->leads[n])
			return false;
	return leader >= 0 && !(old & lane_bit(leader));
}

static bool holds(const struct demo_facts *f, const struct condition *c, const struct variables *v, const char *text)
{
	lane_set nodes = c->nodes ? variables_nodes(v, f->lanes, c->nodes) : 0;
	int leader = facts_leader(f);
	switch (c->kind) {
	case CONDITION_LEADER: return leader >= 0;
	case CONDITION_NEW_LEADER: return has_new_leader(f, v, false);
	case CONDITION_TWO_LEADERS: return has_new_leader(f, v, true);
	case CONDITION_LEADS: return leader >= 0 && (nodes & lane_bit(leader));
	case CONDITION_PICTURE: return picture_has(&f->board->drawing, text);
	case CONDITION_FLYING: return has_message(f, -1, text);
	case CONDITION_THROUGHPUT: return f->performance.successes >= c->count;
	case CONDITION_REPLY: return f->oks > 0 && f->errors == 0 && contains(&f->answer, text);
	case CONDITION_REPLIES: return f->oks >= c->count;
	case CONDITION_ERROR: return f->errors > 0;
	case CONDITION_SILENCE: return f->oks == 0 && f->errors == 0;
	default: break;
	}
	for (int n = 0; n < f->lanes->nodes; n++)
		if ((nodes & lane_bit(n)) && !node_satisfies(f, n, c, text))
			return false;
	return true;
}

bool facts_satisfy(const struct demo_facts *f, const struct condition *c, struct variables *v)
{
	if (c->of_twin && !(f = f->twin))
		return true;
	struct buf text = BUF_EMPTY;
	variables_expand(&text, v, f->lanes, c->text);
	bool held = holds(f, c, v, buf_cstr(&text));
	buf_done(&text);
	if (!held || c->negated || c->of_twin)
		return held != c->negated;
	if (c->kind == CONDITION_LEADER)
		variables_bind_leader(v, f->lanes, facts_leader(f));
	if (c->kind == CONDITION_NEW_LEADER || c->kind == CONDITION_TWO_LEADERS)
		variables_bind_new_leader(v, f->lanes, newest_leader(f, variable_get(v, 'A')));
	return true;
}

const char *facts_instead(const struct demo_facts *f, const struct condition *c, const struct variables *v)
{
	if (c->negated || c->of_twin)
		return NULL;
	if (c->kind == CONDITION_TWO_LEADERS && has_new_leader(f, v, false) && !has_new_leader(f, v, true))
		return "There is a new leader, but $A no longer claims to lead";
	if (c->kind == CONDITION_REPLY && f->errors > 0)
		return "A client got an error reply";
	return c->kind == CONDITION_SILENCE && f->oks + f->errors > 0 ? "The client got a reply" : NULL;
}

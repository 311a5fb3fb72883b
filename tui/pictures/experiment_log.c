#include "experiment_log.h"

#include <stdio.h>

#include "base/shorten.h"
#include "model/sharing.h"
#include "trace/field.h"
#include "trace/reachability.h"

enum { LOOK_BACK = 1024, ANNOUNCEMENTS_BACK = 256 }; /* events, in the search for a reply; announcements */

static void drop_oldest(struct experiment_log *log)
{
	memmove(log->line, log->line + 1, (size_t)--log->lines * sizeof *log->line);
	log->has_earlier = true;
}

/* Returns false if the log is full of newer lines. */
static bool insert(struct experiment_log *log, const struct experiment_line *line)
{
	if (log->lines == EXPERIMENT_LINES) {
		log->has_earlier = true;
		if (line->seq < log->line[0].seq)
			return false;
		drop_oldest(log);
	}
	int at = log->lines++;
	for (; at > 0 && log->line[at - 1].seq > line->seq; at--)
		log->line[at] = log->line[at - 1];
	log->line[at] = *line;
	return true;
}

/* --- faults --- */

/* NULL for an event that does not change whether a node runs. */
static const char *node_verb(const struct event *e)
{
	switch (e->kind) {
	case EVENT_START: return "restarted";
	case EVENT_EXIT: return "crashed";
	case EVENT_PAUSE: return "paused";
	case EVENT_RESUME: return "resumed";
	default: return NULL;
	}
}

/* Firing a timer, choosing the fate of a message in flight, or switching to that. */
static bool is_by_hand(const struct event *e, const char *text)
{
	return e->arg == FAULT_FIRE || e->arg == FAULT_DELIVER || e->arg == FAULT_MANUAL ||
		(e->arg == FAULT_LOSE && strstr(text, " number "));
}

static bool is_failure(const struct event *e)
{
	if (e->kind == EVENT_FAULT)
		return !is_by_hand(e, "") && !fault_has((int)e->arg, FAULT_REPAIR);
	return e->kind != EVENT_START && e->kind != EVENT_RESUME;
}

/* The nodes to which the same as in row *i happened at that time. Moves *i to the first of their rows. */
static lane_set take_nodes(struct dash *d, int64_t *i, const struct event *last)
{
	lane_set nodes = lane_bit(last->src);
	for (; *i > 0; --*i) {
		const struct event *e = source_at(d->source, d->survey.fault_rows.row[*i - 1].seq);
		if (!e || e->kind != last->kind || e->t_ns / NS_PER_MS != last->t_ns / NS_PER_MS ||
		    !lane_is_node(source_lanes(d->source), e->src))
			break;
		nodes |= lane_bit(e->src);
	}
	return nodes;
}

/* A cut of all of a node's links names the services too, even if no node uses one. */
static void print_without_services(struct buf *b, const struct lanes *lanes, const char *text)
{
	struct buf services = BUF_EMPTY;
	for (int i = 0; i < SERVICES; i++)
		buf_printf(&services, " %s", lane_name(lanes, lanes->nodes + i));
	for (const char *at; (at = strstr(text, buf_cstr(&services))); text = at + services.n)
		buf_printf(b, "%.*s", (int)(at - text), text);
	buf_str(b, text);
	buf_done(&services);
}

static void print_fault(struct buf *b, struct dash *d, const struct event *e, const char *text)
{
	if (d->survey.services)
		buf_str(b, text);
	else
		print_without_services(b, source_lanes(d->source), text);
	if (e->arg == FAULT_HEAL && strcmp(text, "heal") == 0)
		buf_str(b, ": all links work again");
	else if (e->arg == FAULT_REDELIVER)
		buf_str(b, ": a duplicate message");
	else if (e->arg == FAULT_FIRE)
		buf_str(b, ": the timer expires now");
}

static unsigned lost_by(struct dash *d, uint64_t seq)
{
	const struct cluster_traffic *t = traffic_at(&d->survey.traffic, d->source, seq);
	unsigned lost = 0;
	for (int node = 0; node < d->survey.nodes; node++)
		lost += t->node[node].lost;
	return lost;
}

/* Random loss may leave no other trace on the screen. The chosen event comes last, since views borrow its traffic. */
static void print_losses(struct buf *b, struct dash *d, uint64_t since)
{
	unsigned before = lost_by(d, since), lost = lost_by(d, d->at) - before;
	if (lost > 0)
		buf_printf(b, ": %u message%s lost since then", lost, lost == 1 ? "" : "s");
}

/* Of the steps by hand, only the latest of each kind is listed. */
static void add_faults(struct experiment_log *log, struct dash *d)
{
	const struct lanes *lanes = source_lanes(d->source);
	bool has_room = true, counts_losses = d->at <= d->survey.seen;
	uint64_t kinds_by_hand = 0;
	for (int64_t i = fault_rows_find(&d->survey.fault_rows, d->at); i >= 0 && has_room; i--) {
		const struct fault_row *row = &d->survey.fault_rows.row[i];
		const struct event *stored = source_at(d->source, row->seq);
		if (!stored || stored->kind == EVENT_VERDICT)
			continue;
		struct event e = *stored;
		const char *verb = node_verb(&e);
		struct buf text = BUF_EMPTY;
		if (row->text && is_by_hand(&e, row->text)) {
			log->has_earlier |= kinds_by_hand >> e.arg & 1;
			if (kinds_by_hand >> e.arg & 1)
				continue;
			kinds_by_hand |= UINT64_C(1) << e.arg;
		}
		if (row->text) {
			print_fault(&text, d, &e, row->text);
		} else if (verb && lane_is_node(lanes, e.src)) {
			lane_set nodes = take_nodes(d, &i, &e);
			reachability_print_names(&text, lanes, nodes);
			if (e.kind == EVENT_PAUSE) /* "n2 paused" would read as its present state */
				buf_str(&text, lane_set_count(nodes) > 1 ? " were" : " was");
			buf_printf(&text, " %s", verb);
		} else {
			buf_slice(&text, e.text);
		}
		if (counts_losses && e.kind == EVENT_FAULT && e.arg == FAULT_LOSS) {
			counts_losses = false;
			if (moment_has_fault(dash_moment(d), FAULT_LOSS, lanes->nodes))
				print_losses(&text, d, row->seq);
		}
		struct experiment_line line = { .kind = is_failure(&e) ? EXPERIMENT_FAULT : EXPERIMENT_NOTE, .seq = row->seq,
			.ms = (uint32_t)(e.t_ns / NS_PER_MS) };
		shorten_copy(line.text, sizeof line.text, buf_as_slice(&text));
		buf_done(&text);
		has_room = insert(log, &line);
	}
}

/* --- leaders --- */

/* A leader that resumes after a pause was not elected again. Neither is a coordinator, or the leader of term 0. */
static bool is_election(struct dash *d, const struct period_row *row, size_t i)
{
	const struct period *p = &row->period[i];
	if (p->kind != PERIOD_LEADER || (i > 0 && p[-1].kind == PERIOD_PAUSED))
		return false;
	const struct event *report = p->detail < 0 ? source_at(d->source, p->seq) : NULL;
	return p->detail > 0 || (report && report->kind == EVENT_STATE && field_is(report->text, "role", "leader"));
}

static void add_leaders(struct experiment_log *log, struct dash *d, int node, const struct lab_terms *terms)
{
	const struct period_row *row = &d->survey.periods.row[node];
	for (size_t i = periods_begun(row, d->t_ns); i-- > 0;) {
		const struct period *p = &row->period[i];
		if (p->seq > d->at || !is_election(d, row, i))
			continue;
		struct experiment_line line = { .kind = EXPERIMENT_NOTE, .seq = p->seq,
			.ms = (uint32_t)(p->from_ns / NS_PER_MS) };
		int n = snprintf(line.text, sizeof line.text, "%s became %s", lane_name(source_lanes(d->source), node),
			lab_role(terms, "leader"));
		if (p->detail > 0)
			snprintf(line.text + n, sizeof line.text - (size_t)n, " in %s %d", terms->term, (int)p->detail);
		if (!insert(log, &line))
			return;
	}
}

/* --- announcements --- */

/* An earlier line that can also stand for this one, with no fault, election or request between them. A further node
 * joins a line only if that neither misstates its time nor puts it before a possible cause. */
static struct experiment_line *find_repetition(struct experiment_log *log, const struct board *b,
	const struct experiment_line *line)
{
	uint32_t last_request = 0;
	for (int i = 0; i < b->asks && b->ask[i].seq < line->seq; i++)
		last_request = b->ask[i].seq;
	uint32_t tolerance_ms = EXPERIMENT_LONG_WAIT_MS;
	for (int i = log->lines - 1; i >= 0 && log->line[i].seq > last_request; i--) {
		struct experiment_line *l = &log->line[i];
		if (l->seq > line->seq)
			continue;
		if (l->kind != EXPERIMENT_ANNOUNCEMENT)
			break;
		if (strcmp(l->text, line->text) == 0 && (l->nodes & line->nodes || line->ms <= l->ms + tolerance_ms))
			return l;
		tolerance_ms = 0;
	}
	return NULL;
}

static void add_announcements(struct experiment_log *log, struct dash *d, const struct board *b)
{
	const size_t mark = strlen(ANNOUNCEMENT_MARK);
	int64_t last = places_find(&d->survey.announcements, d->at);
	log->has_earlier |= last >= ANNOUNCEMENTS_BACK;
	for (int64_t i = last < ANNOUNCEMENTS_BACK ? 0 : last + 1 - ANNOUNCEMENTS_BACK; i <= last; i++) {
		const struct event *e = source_at(d->source, d->survey.announcements.seq[i]);
		if (!e || e->text.n < mark || !lane_is_node(source_lanes(d->source), e->src))
			continue;
		struct experiment_line line = { .kind = EXPERIMENT_ANNOUNCEMENT, .seq = (uint32_t)e->seq,
			.ms = (uint32_t)(e->t_ns / NS_PER_MS), .nodes = lane_bit(e->src), .times = 1 };
		shorten_copy(line.text, sizeof line.text, (struct slice){ e->text.s + mark, e->text.n - mark });
		struct experiment_line *earlier = find_repetition(log, b, &line);
		if (earlier) {
			earlier->nodes |= line.nodes;
			earlier->times++;
		} else {
			insert(log, &line);
		}
	}
}

/* --- requests --- */

/* The place of the reply, or else the last one in its millisecond. */
static uint32_t find_reply(struct dash *d, const struct board_ask *ask)
{
	uint64_t last = source_seek(d->source, ((int64_t)ask->reply_ms + 1) * NS_PER_MS - 1);
	for (uint64_t seq = last; seq > ask->seq && last - seq < LOOK_BACK; seq--) {
		const struct event *e = source_at(d->source, seq);
		if (e && e->kind == EVENT_REPLY && e->request == ask->seq)
			return (uint32_t)seq;
	}
	return (uint32_t)last;
}

/* Other requests and announcements count only during a long wait, so that a burst of requests takes one line each. */
static bool is_interrupted(const struct experiment_log *log, const struct board_ask *ask, uint32_t reply)
{
	bool is_long = ask->reply_ms >= ask->call_ms + EXPERIMENT_LONG_WAIT_MS;
	for (const struct experiment_line *l = log->line; l < log->line + log->lines; l++) {
		bool is_copy = l->ask && l->ask->client == ask->client; /* of a request to all nodes */
		if (l->seq > ask->seq && l->seq < reply && !is_copy && (l->kind < EXPERIMENT_ANNOUNCEMENT || is_long))
			return true;
	}
	return false;
}

static bool reads_the_same(const struct experiment_line *x, const struct experiment_line *y)
{
	const struct board_ask *a = x->ask, *b = y->ask;
	if (x->kind != y->kind || x->nodes & y->nodes || a->call_ms != b->call_ms || strcmp(a->verb, b->verb) != 0 ||
	    strcmp(a->asked, b->asked) != 0)
		return false;
	return x->kind == EXPERIMENT_REQUEST || (a->answered == b->answered && strcmp(a->told, b->told) == 0 &&
		a->reply_ms / EXPERIMENT_LONG_WAIT_MS == b->reply_ms / EXPERIMENT_LONG_WAIT_MS);
}

static void add_request(struct experiment_log *log, struct experiment_line line)
{
	line.nodes = line.ask->node >= 0 && line.ask->node < NODES_MAX ? lane_bit(line.ask->node) : 0;
	for (struct experiment_line *l = log->line; l < log->line + log->lines; l++)
		if (reads_the_same(l, &line)) {
			l->nodes |= line.nodes;
			return;
		}
	insert(log, &line);
}

static void add_requests(struct experiment_log *log, struct dash *d, const struct board *b)
{
	for (int i = b->asks - 1; i >= 0; i--) {
		const struct board_ask *ask = &b->ask[i];
		uint32_t reply = ask->answered ? find_reply(d, ask) : 0;
		bool is_late_error = ask->answered && ask->refused && ask->reply_ms >= ask->call_ms + EXPERIMENT_LONG_WAIT_MS;
		bool is_split = is_late_error || is_interrupted(log, ask, reply);
		add_request(log, (struct experiment_line){ .kind = is_split ? EXPERIMENT_REQUEST : EXPERIMENT_EXCHANGE,
			.seq = ask->seq, .ms = ask->call_ms, .ask = ask });
		if (is_split)
			add_request(log, (struct experiment_line){ .kind = EXPERIMENT_REPLY, .seq = reply, .ms = ask->reply_ms,
				.ask = ask });
	}
}

void experiment_log_read(struct experiment_log *log, struct dash *d, const struct board *b,
	const struct lab_terms *terms)
{
	log->lines = 0;
	log->has_earlier = b->asks_dropped > 0 && !sharing_audience(d);
	add_faults(log, d);
	for (int node = 0; node < b->nodes; node++)
		add_leaders(log, d, node, terms);
	if (sharing_audience(d)) /* its requests are counted in a table, and would push the faults off the list */
		return;
	add_announcements(log, d, b);
	add_requests(log, d, b);
	/* The board keeps only the newest requests, and the log must have no gaps. */
	while (b->asks_dropped && log->lines > 0 && log->line[0].seq < b->ask[0].seq)
		drop_oldest(log);
}

#include "diagnosis.h"

#include <ctype.h>
#include <signal.h>

#include "base/compare.h"
#include "fabric/server_node.h"
#include "judge/lab/calls.h"
#include "judge/play/faults/stored_data.h"
#include "judge/play/kit.h"
#include "trace/loops.h"
#include "hint_conditions.h"
#include "slips.h"

/* --- messages that were never delivered --- */

/* In lower case, and without the bytes that UTF-16 or a second serialization adds. In the run's arena. */
static struct slice simplified(struct play *p, struct slice line)
{
	char *text = arena_alloc(&p->arena, line.n + 1);
	size_t n = 0;
	for (size_t i = 0; i < line.n; i++)
		if (line.s[i] != '\0' && line.s[i] != '\\')
			text[n++] = (char)tolower((unsigned char)line.s[i]);
	return (struct slice){ text, n };
}

/* Debug output on stdout is dropped too, but losing it breaks nothing. It often quotes a received message. */
static bool looks_like_message(struct play *p, int node, struct slice line)
{
	const char *name = play_node_name(p, node);
	line = simplified(p, line);
	if (slice_find(line, play_text(p, "\"dest\":\"%s\"", name)) ||
		slice_find(line, play_text(p, "\"dest\": \"%s\"", name)) ||
		slice_find(line, play_text(p, "'dest': '%s'", name)))
		return false;
	return slice_find(line, "\"dest\"") || slice_find(line, "\"body\"") ||
		(slice_find(line, "'dest'") && line.s[0] == '{');
}

static bool is_dropped_message(struct play *p, const struct event *e)
{
	if (e->kind != EVENT_BAD || e->why == BAD_ECHO || e->why == BAD_FLOOD || e->why == BAD_AFTER_DONE)
		return false;
	if (e->why == BAD_BAD_DLAB && slice_find(e->text, "\"show\"")) /* no checker reads these */
		return false;
	/* The node may have taken the address from a malformed request. */
	if ((e->why == BAD_NO_DEST || e->why == BAD_UNKNOWN_DEST) && (p->thrown & lane_bit(e->src)))
		return false;
	return looks_like_message(p, e->src, e->text);
}

static const char *remedy(const struct event *e)
{
	if (e->why == BAD_NO_NEWLINE || (e->why == BAD_NOT_JSON && slice_find(e->text, "}{")))
		return "the newline is missing: end each message with \"\\n\", then flush stdout";
	if (malformed_line_hint(e))
		return malformed_line_hint(e);
	if (e->why == BAD_NOT_JSON && e->text.n > 1 && memcmp(e->text.s, "{\"", 2) == 0)
		return "this line begins like a message, so look for what has damaged it: a line break, a string that is "
			"unescaped or cut off, or data that was already freed or overwritten";
	switch (e->why) {
	case BAD_TOO_LONG: return "split large messages, or send only what the receiver lacks";
	case BAD_TOO_DEEP: return "flatten the message: JSON can be nested at most 200 levels deep";
	case BAD_NO_BODY: return "make \"body\" a JSON object, such as {\"type\":\"gossip\",\"values\":[1,2]}";
	case BAD_NO_DEST:
	case BAD_UNKNOWN_DEST: return "set \"dest\" to a name from node_ids, a service, or the \"src\" of the request";
	case BAD_WRONG_SRC: return "set \"src\" to the node's own name, even when it forwards a message";
	case BAD_BAD_DLAB: return "check the message against \"Messages to dlab\" in `dlab guide protocol`";
	case BAD_NODE_ZERO: return "take the names from node_ids, or add --first 0 if they must start at n0";
	default: return "write each message as one JSON object on a line of its own, and print debug output to stderr";
	}
}

void record_unfinished_lines(struct play *p)
{
	if (!p->fabric || !p->ops->unfinished_line || p->lab->kind != LAB_LINES)
		return;
	for (int node = 0; node < p->lanes.nodes; node++) {
		struct slice line = p->ops->unfinished_line(p->fabric, node);
		if (p->node[node].paused || !looks_like_message(p, node, line))
			continue;
		struct event e = { .t_ns = play_now(p), .kind = EVENT_BAD, .why = BAD_NO_NEWLINE, .src = (int16_t)node,
			.dst = (int16_t)node, .text = slice_of(play_quote(p, line)) };
		trace_append(p->trace, &e);
	}
}

/* The first dropped message up to a time, or NULL. A message to n0 takes precedence, as one flag fixes it. */
static const struct event *first_dropped(struct play *p, int64_t until_ns, size_t *count)
{
	const struct event *first = NULL;
	FOR_TRACE(e, p->trace, 1) {
		if (!is_dropped_message(p, e) || (e->t_ns > until_ns && e->why != BAD_NO_NEWLINE))
			continue;
		if (!first || (e->why == BAD_NODE_ZERO && first->why != BAD_NODE_ZERO))
			first = e;
		++*count;
	}
	return first;
}

static bool maelstrom_accepts(const struct play *p, const struct event *e)
{
	struct envelope m;
	bool is_for_service = e->why == BAD_WRONG_SRC && envelope_read(&m, e->text, NULL) < 0 &&
		lane_find(&p->lanes, m.src) >= 0;
	return p->cluster.as_maelstrom &&
		(is_for_service || e->why == BAD_TOO_LONG || e->why == BAD_TOO_DEEP || slice_find(e->text, "\\u0000"));
}

const char *advise_dropped_line(struct slip_search *s)
{
	size_t count = 0;
	const struct event *e = first_dropped(s->p, s->p->failure->t_ns ? s->t_ns : INT64_MAX, &count);
	if (!e)
		return NULL;
	s->found.events[0] = e->seq;
	return play_text(s->p, "dlab dropped %zu invalid line%s, because %s %s; %s. %sThe line: %s", count,
		count == 1 ? "" : "s", play_node_name(s->p, e->src), bad_text(e->why), remedy(e),
		maelstrom_accepts(s->p, e) ? "dlab is stricter than Maelstrom here. " : "", play_quote(s->p, e->text));
}

bool dropped_a_message(struct play *p, int node)
{
	for (uint64_t seq = 1; seq <= trace_count(p->trace); seq++)
		if (trace_at(p->trace, seq)->src == node && is_dropped_message(p, trace_at(p->trace, seq)))
			return true;
	return false;
}

/* --- a node that exits on an unexpected request --- */

static bool is_unexpected(struct play *p, const struct event *e)
{
	struct slice type = trace_type_name(p->trace, e->type);
	if (e->kind != EVENT_CALL || !p->lab->calls || slice_is(type, "init"))
		return false;
	const struct call *call = call_asked(p->lab, type);
	return !call || call_misfit(p, call->ask, e->text);
}

/* On sim the last input caused the exit. In real time, it can be any input since the node last sent something. */
static const struct event *fatal_request(struct play *p, int node)
{
	const struct event *found = NULL;
	for (uint64_t seq = trace_count(p->trace); seq > 0; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if (e->src == node && (e->kind == EVENT_REPLY || e->kind == EVENT_SEND || e->kind == EVENT_START))
			break;
		if (e->dst != node || (e->kind != EVENT_CALL && e->kind != EVENT_RECV && e->kind != EVENT_TIMER))
			continue;
		found = is_unexpected(p, e) ? e : NULL;
		if (play_time_is_exact(p))
			break;
	}
	return found;
}

/* A lab's `calls` lack the messages between nodes, so a type is unknown only if a test has made it up. */
static bool is_made_up(struct slice type)
{
	static const char *const types[] = { "no-such-type", "propse", "ehco", "echo2", "ech", "Echo", "initial",
		"say \"%s\"\n" };
	for (size_t i = 0; i < ARRAY_LEN(types); i++)
		if (slice_is(type, types[i]))
			return true;
	return type.n == 0;
}

static const char *purpose_hint(struct play *p, const char *advice)
{
	return play_text(p, "this test sends such messages on purpose. %s, and keep running", advice);
}

void diagnose_exit(struct play *p, int node, struct finding *f)
{
	const struct event *e = fatal_request(p, node);
	if (!e)
		return;
	struct slice type = trace_type_name(p->trace, e->type);
	const char *what;
	if (call_asked(p->lab, type)) {
		what = "a malformed request";
		f->hint = purpose_hint(p, "Validate the fields, reply with error 12 (malformed-request)");
	} else if (is_made_up(type)) {
		what = "a message of unknown type";
		f->hint = purpose_hint(p,
			"Reply to an unknown request with error 10 (not-supported), ignore other unknown messages");
	} else if (json_get(play_json(p, e->text), "in_reply_to")) {
		what = "a reply to no request of its own";
		f->hint = purpose_hint(p, "Ignore a reply that you are not waiting for");
	} else { /* a script that acts as the other nodes sends valid messages in the same way */
		what = "a possibly malformed message";
		f->hint = "tests also send messages that belong between nodes, some of them malformed on purpose. Check that "
			"each field is present and has the right type, also in nested objects. Ignore a malformed message, and "
			"keep running";
	}
	f->seen = play_text(p, "%s after it received %s: %s", f->seen, what, play_quote(p, e->text));
	finding_add_evidence(f, e->seq);
}

/* --- a node that expects the names n0, n1, ... --- */

bool may_need_first_zero(const struct play *p)
{
	if (p->lanes.first == 0 || p->lab->kind != LAB_LINES || p->result->timed_out ||
		*p->cluster.manner == MANNER_LOCKSTEP)
		return false;
	bool crashed = false, faults = false;
	FOR_TRACE(e, p->trace, 1) {
		if (event_is_report(e->kind) || e->kind == EVENT_ARM) /* written for dlab */
			return false;
		if (e->kind == EVENT_BAD && e->why == BAD_NODE_ZERO) /* already diagnosed */
			return false;
		crashed |= e->kind == EVENT_EXIT && e->arg != 1000 + SIGKILL;
		faults |= e->kind == EVENT_FAULT || e->kind == EVENT_KILL || e->kind == EVENT_PAUSE;
	}
	/* A real-time run is slow to repeat, and with faults it may pass by luck. */
	return play_time_is_exact(p) || (crashed && !faults);
}

/* --- the explanation --- */

void explanation_begin(struct play *p, struct advice own)
{
	struct result *r = p->result;
	json_decref(r->explanation);
	r->explanation = json_pack("{s:s, s:[]}", "hint_kind", "next step", "hint_events");
	if (r->kind == FINDING_SAFETY)
		json_object_set_new(r->explanation, "is_safety", json_true());
	if (p->check_file)
		json_object_set_new(r->explanation, "check",
			json_pack("{s:s, s:i}", "file", p->check_file, "line", p->check_line));
	advice_offer(r->explanation, &r->hint, own);
}

/* The finding's own events, then those that its sentences and its hint describe. */
static void gather_evidence_of_run(struct play *p, uint64_t evidence[3 * EVIDENCE_MAX])
{
	const struct result *r = p->result;
	struct finding described = { 0 };
	citations_add_to(p, r->expected, &described);
	citations_add_to(p, r->seen, &described);
	for (size_t i = 0; i < EVIDENCE_MAX; i++) {
		evidence[i] = r->evidence[i];
		evidence[EVIDENCE_MAX + i] = described.evidence[i];
		evidence[2 * EVIDENCE_MAX + i] = (uint64_t)json_integer_value(
			json_array_get(json_get(r->explanation, "hint_events"), i));
	}
}

void explain_failure(struct play *p)
{
	struct result *r = p->result;
	uint64_t evidence[3 * EVIDENCE_MAX];
	advisers_run(p);
	hint_withhold_if_unchecked(p);
	gather_evidence_of_run(p, evidence);
	struct failed_run run = { .trace = p->trace, .history = p->history, .network = &p->cluster.network,
		.evidence = evidence, .evidence_n = ARRAY_LEN(evidence), .t_ns = r->t_ns,
		.nodes = p->failure ? p->failure->accused : 0, .finding = p->failure ? &p->failure->data : NULL,
		.diagnosed = advice_events(r->explanation), .noted = json_get(advice_note(r->explanation), "events"),
		.counted = p->counted, .is_safety = r->kind == FINDING_SAFETY,
		.is_cost = r->kind == FINDING_COST, .has_causes = play_steps_are_exact(p),
		.is_opaque = is_server_node(p->cluster.argv), .needs_no_crash = p->spec->crashes == CRASHES_NOT_BLAMED };
	run.counted.since_ns = p->counted.since_ns < r->t_ns ? p->counted.since_ns : 0;
	run.files_n = play_saved_files(p, &run.files);
	json_t *made = explanation_make(&run);
	json_object_update(r->explanation, made);
	struct buf story = BUF_EMPTY;
	explanation_print_story(&story, made);
	r->events = story.n ? xstrdup(buf_cstr(&story)) : NULL;
	buf_done(&story);
	json_decref(made);
}

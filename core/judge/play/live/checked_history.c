#include "monitor_state.h"

#include <stdlib.h>

#include "base/array.h"
#include "judge/lab/calls.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/play/voices.h"
#include "scenario/run_command.h"
#include "trace/field.h"
#include "number_doubt.h"

/* Its client has given up, but the user still sees a reply that arrives later. */
struct overdue_request {
	struct open_request request;
	struct op op; /* its `original`, which the run no longer updates */
	int64_t id;
	struct overdue_request *older;
};

void checked_history_init(struct checked_history *h, const struct play *p, uint64_t *validated)
{
	*h = (struct checked_history){ .source = { { p->history, 0 }, { p->fork_history, 0 } }, .unique = json_object(),
		.texts = json_array(), .indexes = json_object() };
	h->validated = validated;
}

void checked_history_done(struct checked_history *h)
{
	free(h->open);
	json_decref(h->unique);
	json_decref(h->texts);
	json_decref(h->indexes);
}

bool live_check_lists(const struct live_check *check, struct slice type)
{
	if (strcmp(check->requests, "*") == 0)
		return true;
	for (struct slice rest = slice_of(check->requests); rest.n;)
		if (slice_eq(line_take_word(&rest), type))
			return true;
	return false;
}

static const char *say_unknown_effect(struct play *p, struct open_request request)
{
	const struct op *op = request.original;
	if (request.why)
		return request.why;
	const struct call *call = call_asked(play_lab(p), slice_of(op->f));
	const char *node = play_node_name(p, op->node), *type = play_quote(p, slice_of(op->f));
	if (call)
		return play_text(p, "%s did not refuse a malformed %s, whose effect is unknown", node, type);
	return play_text(p, "%s did not refuse \"%s\", which is not a request of this lab", node, type);
}

const char *checked_history_doubt(struct checked_history *h, struct play *p)
{
	for (size_t i = 0; i < h->open_n; i++)
		if (!h->open[i].copy && h->open[i].original->status != OP_FAILED) {
			h->current = h->open[i].original;
			return say_unknown_effect(p, h->open[i]);
		}
	for (int client = 0; client < CLIENTS_MAX; client++)
		for (const struct overdue_request *o = h->overdue[client]; o; o = o->older)
			if (!o->request.copy && o->op.status != OP_FAILED) {
				h->current = &o->op;
				return say_unknown_effect(p, o->request);
			}
	return NULL;
}

bool checked_history_is_unique(struct checked_history *h, struct play *p, struct op *op, const char *what)
{
	const struct history *copies = play_history(p);
	int64_t index = json_get_int(h->unique, what, -1);
	struct op *earlier = index < 0 ? NULL : history_at(copies, (size_t)index);
	if (earlier && earlier != op && earlier->status != OP_FAILED)
		return false;
	if (earlier && earlier != op)
		earlier->status = OP_SKIPPED;
	json_object_set_new_nocheck(h->unique, what, json_integer((json_int_t)history_count(copies) - 1));
	return true;
}

void checked_history_exclude(struct checked_history *h, struct op *op, const char *why, bool only_doubts)
{
	struct open_request *request = &h->open[h->open_n - 1];
	assert(request->copy == op);
	op->status = OP_SKIPPED;
	request->copy = NULL;
	request->why = why;
	request->only_doubts = only_doubts;
	if (!why)
		h->open_n--;
}

/* Leaves alone what the lab has read into the copy. */
static void copy_progress(struct op *copy, const struct op *op)
{
	bool is_pending = op->status == OP_PENDING;
	copy->status = is_pending ? OP_MAYBE : op->status;
	copy->code = (int16_t)(is_pending ? -1 : op->code);
	copy->node = op->node;
	copy->answer = op->answer;
	copy->call_seq = op->call_seq;
	copy->return_seq = op->return_seq;
	copy->return_ns = op->return_ns;
}

static void add_open(struct checked_history *h, const struct op *original, struct op *copy)
{
	HEAP_APPEND(h->open, h->open_n, h->open_cap, (struct open_request){ .original = original, .copy = copy });
}

/* It examines each reply on its own, and all its rules apply whatever the nodes have done before. */
static bool needs_no_history(const struct live_check *check)
{
	return !check->judge && !check->watch && slice_is(slice_of(check->with_old_data), check->rules);
}

static void take_request(struct checked_history *h, struct play *p, const struct live_check *check, const struct op *op,
	bool is_poll)
{
	const struct call *call = call_asked(play_lab(p), slice_of(op->f));
	bool is_listed = check->requests ? live_check_lists(check, slice_of(op->f)) : call != NULL;
	if (call && !is_listed)
		return;
	if (!is_listed || (call && call_misfit(p, call->ask, op->request))) {
		if (!needs_no_history(check))
			add_open(h, op, NULL);
		return;
	}
	struct op *copy = history_add(p->history);
	*copy = (struct op){ .f = op->f, .client = op->client, .alike = op->alike, .shrinkable = !is_poll,
		.request = op->request, .call_ns = op->call_ns, .timeout_ms = op->timeout_ms };
	copy_progress(copy, op);
	add_open(h, op, copy);
	h->current = copy;
	if (check->request)
		check->request(p, copy);
	if (copy->status != OP_SKIPPED && number_is_in_doubt(check, copy))
		monitor_note_doubt(p, check->key ? field_value(copy->request, check->key) : SLICE_NONE, NUMBER_DOUBT);
	h->current = NULL;
}

/* --- requests to all nodes --- */

static bool clients_ask_all(const struct lab *lab)
{
	for (const struct test *t = lab->tests; t->id; t++)
		if (t->day.node == ALL_NODES)
			return true;
	return false;
}

static void take_new_parts(struct checked_history *h, struct play *p, const struct live_check *check)
{
	while (h->scanned < trace_count(p->trace)) {
		const struct event *e = trace_at(p->trace, ++h->scanned);
		bool is_request = (e->kind == EVENT_CALL || e->kind == EVENT_SEND) && lane_is_client(&p->lanes, e->src);
		const struct op *whole = is_request ? h->to_all[e->src - lane_client(&p->lanes, 0)] : NULL;
		if (!whole || !slice_eq(e->text, whole->request))
			continue;
		struct op *part = arena_alloc(&p->arena, sizeof *part);
		size_t open_n = h->open_n;
		*part = (struct op){ .f = whole->f, .client = whole->client, .node = e->dst, .status = OP_PENDING,
			.request = whole->request, .call_seq = e->seq, .call_ns = whole->call_ns, .return_ns = INT64_MAX,
			.timeout_ms = whole->timeout_ms };
		take_request(h, p, check, part, false);
		if (h->open_n > open_n)
			h->open[open_n].part = part;
	}
}

static void take_reply(struct play *p, struct op *op, const struct event *reply)
{
	int64_t code = field_int_or(reply->text, "code", ERROR_CRASH);
	bool is_error = event_is(p, reply, "error") && code >= 0 && code <= INT16_MAX;
	bool is_ok = event_is(p, reply, play_text(p, "%s_ok", op->f));
	op->status = is_ok ? OP_OK : is_error && proto_error_definite(code) ? OP_FAILED : OP_MAYBE;
	op->code = (int16_t)(is_error ? code : 0);
	op->answer = reply->text;
	op->return_seq = reply->seq;
	op->return_ns = reply->t_ns;
}

static void follow_part(struct play *p, struct op *part)
{
	const struct event *reply = trace_reply(p->trace, trace_at(p->trace, part->call_seq));
	if (reply && reply->src == part->node) {
		take_reply(p, part, reply);
	} else if (play_now(p) > part->call_ns + part->timeout_ms * NS_PER_MS) {
		part->status = OP_MAYBE;
		part->code = -1;
	}
}

/* --- following the run --- */

static void take_new_requests(struct checked_history *h, struct play *p, const struct live_check *check)
{
	for (size_t i = 0; i < ARRAY_LEN(h->source) && h->source[i].history; i++)
		while (h->source[i].copied < history_count(h->source[i].history)) {
			const struct op *op = history_at(h->source[i].history, h->source[i].copied);
			bool is_skipped = op->status == OP_SKIPPED;
			if (!is_skipped && (!op->request.n || op->call_seq > trace_count(p->trace))) /* it is not sent yet */
				break;
			h->source[i].copied++;
			if (!is_skipped && op->alike && !clients_ask_all(play_lab(p)))
				h->to_all[op->client] = op;
			else if (!is_skipped)
				take_request(h, p, check, op, p->fork && i == 0 && op_is_poll(op));
		}
}

static void add_overdue(struct checked_history *h, struct play *p, struct open_request request)
{
	const struct op *op = request.original;
	struct overdue_request *o = arena_alloc(&p->arena, sizeof *o), **place = &h->overdue[op->client];
	int64_t id = voices_request_id(p, op);
	while (*place && (*place)->id > id)
		place = &(*place)->older;
	*o = (struct overdue_request){ request, *op, id, *place };
	o->request.original = &o->op;
	*place = o;
}

static void validate(struct checked_history *h, struct play *p, const struct op *op)
{
	if (op->status != OP_OK || (play_traitors(p) & lane_bit(op->node)) || *h->validated == op->return_seq)
		return;
	need_keys(p, op);
	*h->validated = op->return_seq;
}

static void end_request(struct checked_history *h, struct play *p, const struct live_check *check,
	struct open_request ended)
{
	const struct op *op = h->current = ended.original;
	if (!op->answer.n && op->call_seq)
		add_overdue(h, p, ended);
	else if (!ended.copy && op->status != OP_FAILED)
		(ended.only_doubts ? live_doubt : play_unknown)(p, say_unknown_effect(p, ended));
	if (!ended.copy)
		return;
	if (op->answer.n && op->call_seq < h->judged_before)
		h->judged_before = op->call_seq;
	validate(h, p, ended.copy);
	if (check->ended)
		check->ended(p, ended.copy);
	if (check->each)
		check->each(p, ended.copy);
}

/* For a request to all nodes: whether enough of them agree, now that this reply has arrived. */
static bool completes_quorum(struct play *p, struct op *op, const struct event *reply)
{
	struct voices *voices = voices_begin(p);
	for (uint64_t seq = op->call_seq; seq < reply->seq; seq++)
		if (voices_answers(p, trace_at(p->trace, seq), op))
			voices_agree(p, voices, op, trace_at(p->trace, seq));
	return voices_agree(p, voices, op, reply);
}

static struct overdue_request *find_overdue(struct checked_history *h, struct play *p, const struct event *e)
{
	if (e->kind != EVENT_REPLY || !lane_is_client(&p->lanes, e->dst))
		return NULL;
	struct overdue_request *o = h->overdue[e->dst - lane_client(&p->lanes, 0)];
	for (; o && o->id >= e->arg; o = o->older) {
		if (o->id != e->arg || o->op.answer.n || (o->request.part && o->op.node != e->src))
			continue;
		return !o->op.alike || completes_quorum(p, &o->op, e) ? o : NULL;
	}
	return NULL;
}

static void take_late_replies(struct checked_history *h, struct play *p, const struct live_check *check)
{
	while (h->matched < trace_count(p->trace)) {
		const struct event *e = trace_at(p->trace, ++h->matched);
		struct overdue_request *o = find_overdue(h, p, e);
		if (!o)
			continue;
		take_reply(p, &o->op, e);
		if (o->request.copy)
			copy_progress(o->request.copy, &o->op);
		end_request(h, p, check, o->request);
	}
}

bool checked_history_update(struct checked_history *h, struct play *p, const struct live_check *check)
{
	bool has_reply = false;
	take_new_requests(h, p, check);
	take_new_parts(h, p, check);
	for (size_t i = 0; i < h->open_n;) {
		struct open_request request = h->open[i];
		if (request.part)
			follow_part(p, request.part);
		if (request.copy)
			copy_progress(request.copy, request.original);
		if (request.original->status == OP_PENDING) {
			i++;
			continue;
		}
		memmove(h->open + i, h->open + i + 1, (--h->open_n - i) * sizeof *h->open);
		has_reply |= request.copy && request.copy->answer.n;
		end_request(h, p, check, request);
	}
	take_late_replies(h, p, check);
	h->current = NULL;
	return has_reply;
}

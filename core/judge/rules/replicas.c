/* replicas.c - several nodes keep one set that only grows, and in the end all have the same: what check_set.c finds, in
 * words. A read is whatever shows a node's set: clients' reads, polls, and the last look at every node. */
#include <stdlib.h>

#include "base/compare.h"
#include "base/hash_table.h"
#include "judge/check/check.h"
#include "judge/lab/claims.h"
#include "judge/lab/live_check.h"
#include "judge/lab/phase.h"
#include "judge/play/diagnosis/suspects.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "trace/canon.h"
#include "carried.h"
#include "ints.h"

enum { NAMES_SHOWN = 6, SMALLEST_TRACEABLE = 100 /* smaller numbers occur in messages for other reasons */ };

struct replica_run {
	int64_t *list;                  /* of the read that is looked at */
	int64_t *wanted;                /* in order: what was acknowledged; NULL until the quiet phase asks */
	size_t wanted_n;
	const struct op **add, **read;  /* the operations behind the report; NULL until the run is judged */
	size_t reads_n;
	struct hash_table values;       /* numbers them in the order of `add` */
	struct set_report report;
	const char *noun;               /* for a value, as the subject of a finding */
};

static struct replica_run *run_of(struct play *p)
{
	if (!p->replicas) {
		p->replicas = arena_zero(&p->arena, sizeof *p->replicas);
		p->replicas->list = arena_alloc(&p->arena, INTS_MAX * sizeof *p->replicas->list);
	}
	return p->replicas;
}

static int64_t value_of(const struct op *add, const struct replicas *r)
{
	int64_t value = 0;
	slice_int(json_member(add->request, r->value), &value);
	return value;
}

static size_t list_of(struct replica_run *run, const struct op *read, const struct replicas *r)
{
	int n = ints_read(json_member(read->answer, r->list), run->list);
	return n > 0 ? (size_t)n : 0;
}

/* --- does a node show all? --- */

/* An add whose client gave up may still be applied, and a read that shows it makes it due everywhere. A paused node
 * gets it as late as the quiet phase. */
static bool reached_its_node(const struct play *p, const struct op *add)
{
	return p->storm && add->status == OP_MAYBE;
}

static void want_all(struct play *p, struct replica_run *run, const struct replicas *r)
{
	size_t n = history_count(p->history);
	run->wanted = arena_alloc(&p->arena, (n + 1) * sizeof *run->wanted);
	for (size_t i = 0; i < n; i++) {
		const struct op *op = history_at(p->history, i);
		if (op->call_seq && strcmp(op->f, r->add) == 0 && (op->status == OP_OK || reached_its_node(p, op)))
			run->wanted[run->wanted_n++] = value_of(op, r);
	}
	qsort(run->wanted, run->wanted_n, sizeof *run->wanted, compare_int64);
	size_t kept = 0;
	for (size_t i = 0; i < run->wanted_n; i++)
		if (i == 0 || run->wanted[i] != run->wanted[kept - 1])
			run->wanted[kept++] = run->wanted[i];
	run->wanted_n = kept;
}

bool shows_all(struct play *p, const struct replicas *r, const struct op *read)
{
	struct replica_run *run = run_of(p);
	if (!run->wanted)
		want_all(p, run, r);
	size_t n = list_of(run, read, r), k = 0;
	if (n < run->wanted_n)
		return false;
	qsort(run->list, n, sizeof *run->list, compare_int64);
	for (size_t i = 0; i < n && k < run->wanted_n; i++)
		k += run->list[i] == run->wanted[k];
	return k == run->wanted_n;
}

/* --- the whole run --- */

static struct set_read take_read(struct play *p, struct replica_run *run, const struct op *op, const struct replicas *r)
{
	size_t n = list_of(run, op, r);
	int64_t *values = arena_alloc(&p->arena, (n + 1) * sizeof *values);
	memcpy(values, run->list, n * sizeof *values);
	return (struct set_read){ .node = op->node, .call = op->call_seq, .ret = op->return_seq, .call_ns = op->call_ns,
		.ret_ns = op->return_ns, .values = values, .n = n };
}

/* A client that had no answer may give the same number again: that is one value, known from the first answer on. */
static void take_add(struct replica_run *run, struct set_add *adds, size_t *n, const struct op *op, int64_t value)
{
	bool ok = op->status == OP_OK;
	size_t i = pair_number(&run->values, value, 0);
	if (i == *n) {
		run->add[(*n)++] = op;
		adds[i] = (struct set_add){ .value = value, .call = op->call_seq };
	}
	if (ok && (!adds[i].ret || op->return_seq < adds[i].ret)) {
		adds[i].ret = op->return_seq;
		adds[i].ret_ns = op->return_ns;
	}
}

/* A set only grows, so a node's last judged read stands for those before it. */
static void find_last_judged(struct play *p, const struct replicas *r, uint64_t *call_seq)
{
	for (size_t i = 0; i < history_count(p->history); i++) {
		const struct op *op = history_at(p->history, i);
		if (live_is_judged(p, op) && op->status == OP_OK && strcmp(op->f, r->read) == 0)
			call_seq[op->node] = op->call_seq;
	}
}

/* A test never broadcasts a value twice. If a user does, a node may take that for two messages. */
static bool was_broadcast_again(struct play *p, const struct replicas *r, int64_t value, size_t times)
{
	size_t sent = 0;
	for (size_t i = 0; i < history_count(p->history); i++) {
		const struct op *op = history_at(p->history, i);
		sent += strcmp(op->f, "broadcast") == 0 && value_of(op, r) == value;
	}
	return sent >= times;
}

/* The checker reports only the first duplicate, so one that is allowed would hide the others. */
static void drop_allowed_copies(struct play *p, const struct replicas *r, struct set_read *read)
{
	int64_t *values = arena_alloc(&p->arena, (read->n + 1) * sizeof *values);
	size_t kept = 0;
	memcpy(values, read->values, read->n * sizeof *values);
	qsort(values, read->n, sizeof *values, compare_int64);
	for (size_t begin = 0, end = 0; begin < read->n; begin = end) {
		while (end < read->n && values[end] == values[begin])
			end++;
		size_t copies = end - begin > 1 && was_broadcast_again(p, r, values[begin], end - begin) ? 1 : end - begin;
		memmove(values + kept, values + begin, copies * sizeof *values);
		kept += copies;
	}
	read->values = values;
	read->n = kept;
}

static const struct replica_run *judge(struct play *p, const struct replicas *r)
{
	struct replica_run *run = run_of(p);
	size_t n = history_count(p->history) + 1, adds_n = 0;
	if (run->read)
		return run;
	run->values.arena = &p->arena;
	run->noun = strcmp(r->value, "element") == 0 ? "element" : "value";
	struct set_add *adds = arena_alloc(&p->arena, n * sizeof *adds);
	struct set_read *reads = arena_alloc(&p->arena, n * sizeof *reads);
	run->add = arena_alloc(&p->arena, n * sizeof *run->add);
	run->read = arena_alloc(&p->arena, n * sizeof *run->read);
	uint64_t last_judged[NODES_MAX] = { 0 };
	find_last_judged(p, r, last_judged);
	for (size_t i = 0; i + 1 < n; i++) {
		const struct op *op = history_at(p->history, i);
		if (strcmp(op->f, r->add) == 0 && op->call_seq) {
			take_add(run, adds, &adds_n, op, value_of(op, r));
		} else if (op->status == OP_OK && strcmp(op->f, r->read) == 0 && op->return_seq >= last_judged[op->node]) {
			run->read[run->reads_n] = op;
			reads[run->reads_n++] = take_read(p, run, op, r);
		}
	}
	run->report = set_check(&p->arena, adds, adds_n, reads, run->reads_n);
	if (run->report.doubled && play_is_live(p)) {
		for (size_t i = 0; i < run->reads_n; i++)
			drop_allowed_copies(p, r, &reads[i]);
		run->report = set_check(&p->arena, adds, adds_n, reads, run->reads_n);
	}
	return run;
}

static const struct op *who_added(const struct replica_run *run, int64_t value)
{
	for (size_t i = 0; i < run->report.n; i++)
		if (run->report.values[i].value == value)
			return run->add[i];
	return NULL;
}

/* --- invented, doubled, taken back --- */

/* A number that is missing is 0 in many a language. */
static const char *hint_for_phantom(struct play *p, const struct replicas *r, int64_t value, const struct op *read)
{
	if (value == 0 && suspect_malformed(p, lane_bit(read->node), 1, read->return_seq))
		return play_text(p, "the node received a %s with no \"%s\" field. Does your code read a missing number as 0?",
			r->add, r->value);
	return hint_for_invented(p, "that adds to the set", read);
}

static struct finding_subject subject_of(struct play *p, int64_t value, uint64_t origin)
{
	return (struct finding_subject)SUBJECT(run_of(p)->noun, play_text(p, "%lld", (long long)value), origin);
}

static void need_given(struct play *p, const struct replica_run *run, const struct replicas *values)
{
	const struct set_report *r = &run->report;
	if (!r->phantoms)
		return;
	const struct op *read = run->read[r->phantom.read], *add = who_added(run, r->phantom.value);
	const char *shows = play_text(p, "%s returned %lld", play_node_name(p, read->node), (long long)r->phantom.value);
	FAIL_OPS(p, OPS(read), .rule = play_text(p, "integrity: a %s returns only values that clients sent", read->f),
		.kind = FINDING_SAFETY, .expected = "only values that a client had already submitted",
		.seen = add ? play_text(p, "%s at %s, but no client submitted it until %s", shows, say_time(p, read->return_ns),
			say_time(p, add->call_ns)) : play_text(p, "%s, which no client submitted", shows),
		.hint = hint_for_phantom(p, values, r->phantom.value, read),
		.property = "integrity", .subject = subject_of(p, r->phantom.value, 0),
		.claims = { CLAIM_WRONG(read->return_seq, "returned a value no client sent") });
}

static void need_once(struct play *p, const struct replica_run *run)
{
	const struct set_report *r = &run->report;
	if (!r->doubled)
		return;
	const struct op *read = run->read[r->twice.read], *add = who_added(run, r->twice.value);
	FAIL_OPS(p, OPS(read), .rule = play_text(p, "no duplication: a %s returns each value once", read->f),
		.kind = FINDING_SAFETY, .expected = play_text(p, "%lld appears once", (long long)r->twice.value),
		.seen = play_text(p, "%s returned a list in which %lld appears %u times", play_node_name(p, read->node),
			(long long)r->twice.value, r->twice.times),
		.hint = "a value can arrive over several paths or be retransmitted. Does the node check whether it already has the "
			"value?",
		.evidence = { add ? add->call_seq : read->call_seq },
		.property = "no duplication",
		.subject = subject_of(p, r->twice.value, add ? add->call_seq : 0),
		.claims = { CLAIM(add ? add->call_seq : 0, "was given it"),
			CLAIM_WRONG(read->return_seq, play_text(p, "returned it %u times", r->twice.times)) });
}

static void need_growth(struct play *p, const struct replica_run *run)
{
	const struct set_report *r = &run->report;
	if (!r->vanished)
		return;
	const struct op *read = run->read[r->gone.read], *earlier = run->read[r->gone.earlier];
	const char *name = play_node_name(p, read->node);
	uint64_t crash = blamed_crash(p, lane_bit(read->node), earlier->return_seq, read->return_seq);
	FAIL_OPS(p, OPS(earlier, read), .rule = "monotonic reads: a value never disappears from a node",
		.expected = play_text(p, "%lld appears in every %s on %s after %s", (long long)r->gone.value, read->f, name,
			say_time(p, earlier->return_ns)), .kind = FINDING_SAFETY,
		.seen = play_text(p, "%s returned %lld at %s, but it is missing from a later %s that began at %s", name,
			(long long)r->gone.value, say_time(p, earlier->return_ns), read->f, say_time(p, read->call_ns)),
		.hint = crash ? play_text(p, "%s. Had it saved the value, and does it reload it?", say_event(p, crash)) :
			"the set must only grow. Look for code that replaces the set or removes values from it",
		.property = "monotonic reads", .subject = subject_of(p, r->gone.value, 0),
		.claims = { CLAIM(earlier->return_seq, "returned it"),
			CLAIM(crash, "crashed"),
			CLAIM_LACKS(read->return_seq, "lacks it") });
}

/* --- what a node shows has come to it in messages --- */

/* Word of a request that gave it. */
static bool has_come(struct play *p, const struct replicas *r, const struct op *add, const struct op *read)
{
	bool known = was_known(p, add->call_seq, read->return_seq, PAST_POSSIBLE);
	for (size_t i = 0; i < history_count(p->history) && !known; i++) {
		const struct op *op = history_at(p->history, i);
		known = op != add && op->call_seq && strcmp(op->f, r->add) == 0 && value_of(op, r) == value_of(add, r) &&
			was_known(p, op->call_seq, read->return_seq, PAST_POSSIBLE);
	}
	return known;
}

static void need_ways(struct play *p, const struct replica_run *run, const struct replicas *r)
{
	const struct op *given = NULL, *shown = NULL;
	const char *what = NULL;
	for (size_t i = 0; i < run->report.n; i++)
		for (int node = 0; node < play_nodes(p); node++) {
			size_t first = set_first_shown(&run->report, node, i);
			const struct op *read = first == SIZE_MAX ? NULL : run->read[first];
			if (!read || (shown && shown->return_seq < read->return_seq) || has_come(p, r, run->add[i], read))
				continue;
			given = run->add[i];
			shown = read;
			what = play_text(p, "the value %lld", (long long)run->report.values[i].value);
		}
	if (shown)
		need_way(p, given->call_seq, shown->return_seq, what);
}

/* --- every node has every value --- */

static size_t lacking_on(const struct replica_run *run, lane_set nodes)
{
	size_t n = 0;
	for (size_t i = 0; i < run->report.n; i++)
		n += (run->report.values[i].lost_on & nodes) != 0;
	return n;
}

/* "n3 lacks 12 of the 98 values, n5 lacks 12" */
static const char *say_lacking(struct play *p, const struct replica_run *run, lane_set *who)
{
	struct buf b = BUF_EMPTY;
	int shown = 0, more = 0;
	for (int i = 0; i < play_nodes(p); i++) {
		size_t n = lacking_on(run, lane_bit(i));
		*who |= n ? lane_bit(i) : 0;
		if (n && shown == NAMES_SHOWN)
			more++;
		else if (n && shown++ == 0)
			buf_printf(&b, "%s is missing %zu of the %zu values", play_node_name(p, i), n, run->report.acknowledged);
		else if (n)
			buf_printf(&b, ", %s is missing %zu", play_node_name(p, i), n);
	}
	if (more)
		buf_printf(&b, ", and %d more nodes are missing values", more);
	const char *text = play_text(p, "%s", buf_cstr(&b));
	buf_done(&b);
	return text;
}

static const struct op *last_read_of(const struct replica_run *run, int node)
{
	const struct op *last = NULL;
	for (size_t i = 0; i < run->reads_n; i++)
		if (run->read[i]->node == node && (!last || run->read[i]->call_seq > last->call_seq))
			last = run->read[i];
	return last;
}

/* The nodes sent the number before any client had submitted it. */
static bool is_their_own(struct play *p, const struct replica_run *run, int64_t number)
{
	uint64_t until = trace_count(play_trace(p));
	for (size_t i = 0; i < run->report.n; i++)
		if (run->report.values[i].value == number)
			until = run->add[run->report.values[i].add]->call_seq;
	return next_carrying(p, EVENT_SEND, number, 1, until, ANY_LANE, ANY_LANE);
}

/* A small number may be a counter of the nodes. So may any other, if they use it or its successor by themselves. */
static bool is_traceable(struct play *p, const struct replica_run *run, int64_t value)
{
	return (value >= SMALLEST_TRACEABLE || value <= -SMALLEST_TRACEABLE) &&
		!is_their_own(p, run, value) && (value == INT64_MAX || !is_their_own(p, run, value + 1));
}

/* A confirmation may name the value, too. */
static bool is_in_reply(struct play *p, const struct event *e)
{
	const struct event *cause = e->cause ? trace_at(play_trace(p), e->cause) : NULL;
	return cause && cause->kind == EVENT_RECV && cause->src == e->dst;
}

/* The first message by which a node passed on a value that another node had accepted; NULL: none. */
static const struct event *first_forward(struct play *p, const struct op *add, int64_t value)
{
	lane_set others = ~lane_bit(add->node);
	const struct event *e = NULL;
	do
		e = next_carrying(p, EVENT_SEND, value, e ? e->seq + 1 : add->call_seq, trace_count(play_trace(p)), others, others);
	while (e && is_in_reply(p, e));
	return e;
}

static bool nodes_forward(struct play *p, const struct replica_run *run)
{
	enum { SAMPLE = 20 };
	for (size_t i = 0; i < run->report.n && i < SAMPLE; i++)
		if (run->report.values[i].value >= SMALLEST_TRACEABLE && first_forward(p, run->add[i], run->report.values[i].value))
			return true;
	return false;
}

/* A message that carried it was lost, or it never left its first node, or it stopped on the way. */
static const char *lost_hint(struct play *p, const struct replica_run *run, const struct op *add,
	const struct set_value *v)
{
	lane_set all = lanes_all_nodes(play_lanes(p));
	if (v->lost_on & lane_bit(add->node) && add->status == OP_OK &&
		!suspect_crash(p, lane_bit(add->node), add->call_seq, trace_count(play_trace(p))))
		return hint_diagnosis(p, add->return_seq, 0,
			play_text(p, "%s acknowledged this value, but does not return it itself. Is it never stored, or "
			"mistaken for a duplicate?%s", play_node_name(p, add->node),
			v->value != (int32_t)v->value ? " It needs more than 32 bits: is it truncated in a comparison?" : ""));
	bool traceable = is_traceable(p, run, v->value);
	if (traceable && next_carrier(p, EVENT_DROP, add->call_seq, v->value, v->lost_on))
		return "a message with this value was lost. Does the sender keep this value, and resend it "
			"until it is acknowledged?";
	if (v->lost_on == (all & ~lane_bit(add->node)))
		return "only the node that accepted this value returns it." UNLESS_SENT(" Does that node send it to the others?")
			" Does a receiver store the values in a message, and does the sender include them all?"
			IF_LOSS(" Does the sender retransmit soon enough after a loss?");
	const struct event *forward = traceable ? first_forward(p, add, v->value) : NULL;
	if (forward)
		return play_text(p, "the value was forwarded (%s), but not to every node. How does %s track which peer still needs "
			"which value, and what does an acknowledgement clear?", hint_cite(p, forward->seq),
			play_node_name(p, forward->src));
	if (traceable && nodes_forward(p, run))
		return "nodes forwarded other values, but not this one. What did its receivers do with it? Was it mistaken for "
			"a duplicate, or cleared from the pending values? Is the next round still waiting, for example because of "
			"a long backoff?";
	if (nodes_forward(p, run))
		return "only some nodes return the value, although nodes do forward values. Where does this one stop?";
	return "only some nodes return the value. Does a node forward values that it learns from other nodes?";
}

/* The last time that whoever lost the message sent the value again; NULL: it never did. */
static const struct event *sent_again(struct play *p, const struct event *drop, int64_t value, lane_set to)
{
	const struct event *e = drop, *last = NULL;
	uint64_t end = trace_count(play_trace(p));
	while ((e = next_carrying(p, EVENT_SEND, value, e->seq + 1, end, lane_bit(drop->src), to)))
		if (e->t_ns > drop->t_ns && !is_in_reply(p, e)) /* what left at the same instant was no second try */
			last = e;
	return last;
}

static const char *say_again(struct play *p, const struct event *drop, int64_t value, const char **hint)
{
	const char *from = play_node_name(p, drop->src);
	const struct event *last = sent_again(p, drop, value, lane_bit(drop->dst));
	const struct event *other = last ? NULL : sent_again(p, drop, value, ~lane_bit(drop->dst));
	if (last) {
		*hint = hint_diagnosis(p, drop->seq, last->seq,
			play_text(p, "why did %s stop retransmitting? Had %s acknowledged this particular value? Is a timeout "
			"taken for an acknowledgement, or is there a retry limit or a long backoff?", from, play_node_name(p, drop->dst)));
		return play_text(p, ". %s last sent it there at %s", from, say_time(p, last->t_ns));
	}
	if (!other)
		return "";
	*hint = hint_diagnosis(p, drop->seq, other->seq,
		play_text(p, "%s retransmits, but to other nodes. How does it track which peer still needs which value?",
		from));
	return play_text(p, ". %s later resent it only to other nodes, such as %s at %s", from, play_node_name(p, other->dst),
		say_time(p, other->t_ns));
}

/* A message in which `from` sent `to` one of the values submitted around the same time as `v`: the first after `since`,
 * or else an earlier one. `own` selects the values that `from` accepted, or those that it forwards. 0: none. */
static uint64_t sent_another(struct play *p, const struct replica_run *run, const struct set_value *v, int from, int to,
	bool own, uint64_t since)
{
	enum { NEARBY = 30 };
	uint64_t before = 0, after = 0;
	for (size_t i = v->add > NEARBY ? v->add - NEARBY : 0; i < run->report.n && i < v->add + NEARBY; i++) {
		int64_t value = run->report.values[i].value;
		if ((run->add[i]->node == from) != own || run->add[i]->node == to || !is_traceable(p, run, value))
			continue;
		const struct event *e = next_carrying(p, EVENT_SEND, value, run->add[i]->call_seq, trace_count(play_trace(p)),
			lane_bit(from), lane_bit(to));
		if (e && e->seq < since)
			before = e->seq;
		else if (e && (!after || e->seq < after))
			after = e->seq;
	}
	return after ? after : before;
}

/* The first message after `since` of the same type and link that carries a client's value, or else `seq` itself. */
static uint64_t first_like(struct play *p, const struct replica_run *run, uint64_t seq, uint64_t since)
{
	const struct event *model = trace_at(play_trace(p), seq);
	for (uint64_t at = since; at < seq; at++) {
		const struct event *e = trace_at(play_trace(p), at);
		if (e->kind != EVENT_SEND || e->src != model->src || e->dst != model->dst || e->type != model->type)
			continue;
		for (size_t i = 0; i < run->report.n; i++)
			if (run->report.values[i].value >= SMALLEST_TRACEABLE &&
				next_carrying(p, EVENT_SEND, run->report.values[i].value, at, at, ANY_LANE, ANY_LANE))
				return at;
	}
	return seq;
}

/* No message to `to` had the value. Blames a node that had it, stayed up, and sends other values there. */
static void blame_holder(struct play *p, const struct replica_run *run, const struct set_value *v, int to,
	struct finding *f)
{
	const struct op *add = run->add[v->add];
	const char *peer = play_node_name(p, to);
	bool forwards = nodes_forward(p, run);
	for (int i = 0; i < play_nodes(p); i++) {
		int node = (add->node + i) % play_nodes(p);
		uint64_t had = i ? next_carrier(p, EVENT_RECV, add->call_seq, v->value, lane_bit(node)) : add->call_seq;
		if (!had || (v->lost_on & lane_bit(node)) || suspect_crash(p, lane_bit(node), had, trace_count(play_trace(p))))
			continue;
		uint64_t other = sent_another(p, run, v, node, to, !i || !forwards, had);
		if (!other)
			continue;
		other = first_like(p, run, other, had);
		finding_add_claim(f, (struct finding_claim)CLAIM(i ? had : 0, "received it"));
		finding_add_claim(f, other > had ? (struct finding_claim)CLAIM_LACKS(other, "left it out") :
			(struct finding_claim)CLAIM_NEVER(node, play_text(p, "never sent it to %s", peer)));
		if (!i || forwards)
			f->hint = play_text(p, "%s had this value, and has sent other values to %s (%s), but never this one. What "
				"keeps it from sending the value there? How does it track which peer still needs which value, and what "
				"does an acknowledgement clear?%s",
				play_node_name(p, node), peer, hint_cite(p, other), i ? " Was it mistaken for a duplicate?" : "");
		return;
	}
}

/* No copy of the value arrived. Blames the sender of a lost one, unless it has crashed since. */
static void blame_sender(struct play *p, const struct event *drop, int64_t value, struct finding *f)
{
	const struct event *last = sent_again(p, drop, value, lane_bit(drop->dst));
	const char *never = !sent_again(p, drop, value, ANY_LANE) ? "never resent it" :
		play_text(p, "never resent it to %s", play_node_name(p, drop->dst));
	if (!suspect_crash(p, lane_bit(drop->src), drop->seq, trace_count(play_trace(p))))
		finding_add_claim(f, (struct finding_claim)CLAIM_WRONG(last ? last->seq : drop->seq,
			last ? "last resent it" : never));
}

static _Noreturn void fail_lost(struct play *p, const struct replica_run *run, const struct set_value *v)
{
	int node = 0;
	while (!(v->lost_on & lane_bit(node)))
		node++;
	const struct op *add = run->add[v->add], *last = last_read_of(run, node);
	const char *to = play_node_name(p, node), *way = "", *hint = lost_hint(p, run, add, v);
	bool traceable = is_traceable(p, run, v->value);
	uint64_t drop = traceable ? next_carrier(p, EVENT_DROP, add->call_seq, v->value, lane_bit(node)) : 0;
	bool unsent = traceable && node != add->node && !next_carrier(p, EVENT_SEND, add->call_seq, v->value, lane_bit(node));
	if (drop)
		way = play_text(p, "; a message carrying it from %s to %s was lost at %s%s",
			play_node_name(p, trace_at(play_trace(p), drop)->src), to, say_time(p, trace_at(play_trace(p), drop)->t_ns),
			say_again(p, trace_at(play_trace(p), drop), v->value, &hint));
	else if (unsent)
		way = play_text(p, "; no message sent to %s contains %lld", to, (long long)v->value);
	uint64_t had = node == add->node ? add->call_seq :
		traceable ? next_carrier(p, EVENT_RECV, add->call_seq, v->value, lane_bit(node)) : 0;
	uint64_t crash = had ? blamed_crash(p, lane_bit(node), had, last->return_seq) : 0;
	if (crash)
		hint = play_text(p, "%s, after it had received this value. How does it get the value back?", say_event(p, crash));
	else if (had && had < last->call_seq && node != add->node)
		hint = play_text(p, "a message containing %lld did arrive (%s). Does %s store every value of a message, or was "
			"this one mistaken for a duplicate?", (long long)v->value, hint_cite(p, had), to);
	struct finding f = { .rule = "eventual consistency: every value reaches every node", .kind = FINDING_LIVENESS,
		.expected = play_text(p, "within %.3g s of the last %s and the last fault, a %s on any node returns every "
			"acknowledged value", (double)day_settle_ms(p) / 1000, add->f, last->f),
		.hint = hint, .t_ns = last->return_ns,
		.evidence = { add->call_seq, add->return_seq, last->call_seq, last->return_seq, drop },
		.property = "eventual consistency",
		.subject = subject_of(p, v->value, add->call_seq),
		.claims = { CLAIM(add->status == OP_OK ? add->return_seq : add->call_seq,
				add->status == OP_OK ? "acknowledged it" : "was given it"),
			CLAIM(node != add->node ? had : 0, "received it"), CLAIM(crash, "crashed"),
			CLAIM_LACKS(last->return_seq, "lacks it") } };
	if (unsent)
		blame_holder(p, run, v, node, &f);
	else if (drop && !had)
		blame_sender(p, trace_at(play_trace(p), drop), v->value, &f);
	f.seen = play_text(p, "%s. For example, %lld was submitted to %s at %s, and %s still did not have it at %s%s",
		say_lacking(p, run, &f.nodes), (long long)v->value, play_node_name(p, add->node), say_time(p, add->call_ns), to,
		say_time(p, last->return_ns), way);
	(play_fail_ops)(p, NULL, 0, f); /* which puts the evidence in order */
}
#define fail_lost(p, ...) fail_lost(CHECK_HERE(p), __VA_ARGS__)

/* The example is a value whose way can be told, if there is one among the first few. */
static void need_all(struct play *p, const struct replica_run *run)
{
	enum { TRIES = 200 };
	const struct set_value *first = NULL;
	for (size_t i = 0, tries = 0; i < run->report.n && tries < TRIES; i++) {
		const struct set_value *v = &run->report.values[i];
		if (v->fate != SET_LOST)
			continue;
		first = tries++ ? first : v;
		if (is_traceable(p, run, v->value))
			fail_lost(p, run, v);
	}
	if (first)
		fail_lost(p, run, first);
}

/* With one node there is nobody else to have it. */
static void need_there(struct play *p, const struct replica_run *run)
{
	for (size_t i = 0; play_nodes(p) == 1 && i < run->report.n; i++) {
		const struct set_value *v = &run->report.values[i];
		if (!v->stale)
			continue;
		const struct op *add = run->add[i], *read = run->read[v->absent];
		FAIL_OPS(p, OPS(add, read), .rule = "read-your-writes: a single node returns every value it acknowledged",
			.expected = play_text(p, "%lld appears in every %s after %s_ok", (long long)v->value,
				read->f, add->f), .kind = FINDING_SAFETY,
			.seen = play_text(p, "the node sent %s_ok at %s, but the value is missing from a %s that began at %s", add->f,
				say_time(p, add->return_ns), read->f, say_time(p, read->call_ns)),
			.hint = "what did the node do with this value? Does the node reply before it stores the value? Can it "
				"skip, alter or remove a value?",
			.property = "read-your-writes",
			.subject = subject_of(p, v->value, add->call_seq),
			.claims = { CLAIM(add->return_seq, "acknowledged it"), CLAIM_LACKS(read->return_seq, "lacks it") });
	}
}

void need_alike(struct play *p, const struct replicas *r)
{
	const struct replica_run *run = judge(p, r);
	need_given(p, run, r);
	need_once(p, run);
	need_growth(p, run);
	need_ways(p, run, r);
	if (day_is_whole(p))
		need_all(p, run);
	need_there(p, run);
	play_measure(p, "values that every node must have", (double)run->report.acknowledged, "", NULL);
}

/* --- how soon --- */

static const struct set_value *slowest(const struct set_report *r)
{
	const struct set_value *worst = &r->values[0];
	for (size_t i = 1; i < r->n; i++)
		if (r->values[i].stable_ns > worst->stable_ns)
			worst = &r->values[i];
	return worst;
}

static const char *say_bound(struct play *p, int64_t ms)
{
	return ms ? play_text(p, "<= %.*f s", ms % 100 ? 2 : 1, (double)ms / 1000) : NULL;
}

static _Noreturn void fail_slow(struct play *p, const struct replica_run *run, int64_t median, int64_t max,
	const char *bounds)
{
	const struct set_value *v = slowest(&run->report);
	const struct op *add = run->add[v->add], *read = run->read[v->absent];
	FAIL_OPS(p, OPS(add, read), .rule = "stable latency", .kind = FINDING_COST,
		.expected = play_text(p, "time from the acknowledgement until every node has the value: %s", bounds),
		.seen = play_text(p, "median %s, maximum %s. The slowest value, %lld, was submitted to %s at %s, and %s still did "
			"not have it at %s", say_time(p, median), say_time(p, max), (long long)v->value, play_node_name(p, add->node),
			say_time(p, add->call_ns), play_node_name(p, read->node), say_time(p, read->call_ns)),
		.hint = "trace this value. How many hops does it take, and how long is it queued before each hop?",
		.property = "stable latency",
		.subject = subject_of(p, v->value, add->call_seq),
		.claims = { CLAIM(add->return_seq, "acknowledged it"),
			CLAIM_LACKS(read->return_seq, "still lacks it") });
}

void need_soon(struct play *p, const struct replicas *r)
{
	const struct replica_run *run = judge(p, r);
	size_t n = run->report.n;
	if (n == 0 || play_nodes(p) == 1 || !day_is_whole(p))
		return;
	int64_t *latency = arena_alloc(&p->arena, n * sizeof *latency);
	for (size_t i = 0; i < n; i++)
		latency[i] = run->report.values[i].stable_ns;
	int64_t median = measure_quantile(latency, n, 0.5), max = latency[n - 1];
	int64_t median_ms = p->test->day.median_ms, slowest_ms = p->test->day.slowest_ms;
	bool is_slow = (median_ms && median > median_ms * NS_PER_MS) || (slowest_ms && max > slowest_ms * NS_PER_MS);
	play_measure(p, "stable latency, median", (double)median / (double)NS_PER_S, "s", say_bound(p, median_ms));
	play_measure(p, "stable latency, slowest", (double)max / (double)NS_PER_S, "s", say_bound(p, slowest_ms));
	if (is_slow && play_supports(p, EXACT_TIME, "the limits on latency"))
		fail_slow(p, run, median, max, play_text(p, "median %s%s%s", say_bound(p, median_ms), slowest_ms ? ", slowest " : "",
			slowest_ms ? say_bound(p, slowest_ms) : ""));
}

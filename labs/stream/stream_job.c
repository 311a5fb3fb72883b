/* stream_job.c - feeds the sources, and coordinates checkpoints and recovery. It sends one request at a time, so it
 * knows exactly which events precede each barrier. */
#include "stream.h"

#include "loops.h"
#include "no_verdict.h"
#include "phase.h"
#include "scene.h"
#include "stored_data.h"
#include "weather.h"

enum { NO_CREDIT = 11, RETRY_MS = 10 };

struct stream_job *stream_new(struct play *p, unsigned features)
{
	struct stream_job *j = arena_zero(play_arena(p), sizeof *j);
	play_set_data(p, j);
	j->p = p;
	j->features = features;
	static const int64_t usual[KEYS] = { 1, 2, 3 }, unusual[KEYS] = { 0, -1, 65536 };
	j->key_count = features & WITH_MANY_KEYS ? MANY_KEYS : KEYS;
	for (int i = 0; i < j->key_count; i++)
		j->keys[i] = i >= KEYS ? i + 1 : features & WITH_ANY_NUMBERS ? unusual[i] : usual[i];
	j->can_tear = (features & WITH_SINK) &&
		(play_watch_saves(p, lane_bit(OPERATOR)) || play_watch_writes(p, lane_bit(OPERATOR)));
	return j;
}

lane_set stream_sources(const struct stream_job *j)
{
	return lanes_all_nodes(play_lanes(j->p)) & ~lane_bit(OPERATOR);
}

void stream_stall(struct stream_job *j)
{
	if (!play_supports(j->p, EXACT_TIME, "the wait of 65 s"))
		return;
	play_for(j->p, LONG_OUTAGE_MS);
	j->stalled = true;
}

static const json_t *need_reply(struct play *p, const struct op *op)
{
	need_answer(p, op);
	need_keys(p, op);
	return play_answer(p, op);
}

/* --- events --- */

/* Unusual values often cancel each other out. */
static int64_t random_value(const struct stream_job *j)
{
	static const int64_t unusual[] = { 0, 0, 1, 1, -1, -1, -50, 2000000000, -5000000000 };
	struct rng *rng = play_rng(j->p);
	return j->features & WITH_ANY_NUMBERS ? unusual[rng_below(rng, ARRAY_LEN(unusual))] : rng_between(rng, 1, 99);
}

/* Half of the events are out of order. Many of those lie exactly on the watermark, or just behind it. */
static void generate(struct stream_job *j, struct input *in)
{
	struct rng *rng = play_rng(j->p);
	int64_t watermark = in->count ? in->events[in->count - 1].watermark : 0;
	int64_t earliest = watermark - (j->features & WITH_LATE_EVENTS ? 2 : 0);
	struct input_event *e = &in->events[in->count++];
	in->clock += j->features & WITH_MANY_KEYS ? in->count % 16 == 0 : rng_between(rng, 0, STEP_MAX);
	if ((j->features & WITH_GAPS) && in->clock < GAPS_UNTIL && rng_below(rng, 10) == 0)
		in->clock += rng_between(rng, WINDOW, GAP_MAX);
	if ((j->features & WITH_GAPS) && (j->features & WITH_LATE_EVENTS) && rng_below(rng, 8) == 0)
		earliest -= 2 * WINDOW;
	e->time = rng_below(rng, 2) ? in->clock : earliest + rng_between(rng, 0, 3);
	e->time = e->time < 0 ? 0 : e->time > in->clock ? in->clock : e->time;
	e->key = (int)rng_below(rng, (uint64_t)j->key_count);
	e->value = random_value(j);
	if ((j->features & WITH_EQUAL_EVENTS) && in->count % 2 == 0)
		*e = e[-1];
	e->late = e->time < watermark;
	e->watermark = e->time - DISORDER > watermark ? e->time - DISORDER : watermark;
}

static void need_lateness(struct stream_job *j, const struct op *op, const struct input_event *e)
{
	struct play *p = j->p;
	if (json_is_true(json_get(need_reply(p, op), "late")) == e->late)
		return;
	FAIL_OPS(p, OPS(op), .rule = "Late events: an event is late if it is behind its source's watermark",
		.expected = play_text(p, "\"late\":%s for time %lld, because the source's watermark is %lld",
			e->late ? "true" : "false", (long long)e->time, (long long)stream_watermark(j, &j->now, op->node)),
		.kind = FINDING_SAFETY, .seen = say_answer(p, op),
			.hint = stream_hint(j, j->restored ? "does the source save and restore its watermark?" :
			"is the watermark the highest time so far minus 5? An event exactly on it is not late"),
		.lesson_rule = RULE_LATE_EVENTS,
		.subject = SUBJECT("event time", play_text(p, "%lld", (long long)e->time), op->call_seq),
		.claims = { CLAIM_WRONG(op->return_seq, e->late ? "took it as on time" : "took it as late") });
}

bool stream_is_blocked(const struct stream_job *j, int source)
{
	return (j->triggered & lane_bit(source)) && j->triggered != stream_sources(j);
}

static int records_since(const struct stream_job *j, int source, int offset)
{
	int records = 0;
	for (; offset < j->now.offset[source]; offset++)
		records += !j->inputs[source].events[offset].late;
	return records;
}

int stream_records_behind_barrier(const struct stream_job *j, int source)
{
	return records_since(j, source, j->started.offset[source]);
}

/* The arrival of the first message on this channel that was in flight at the latest restore; 0 if there is none. */
static uint64_t stale_arrival(const struct stream_job *j, int from, int to)
{
	const struct trace *t = play_trace(j->p);
	if (!j->restored)
		return 0;
	FOR_TRACE(e, t, j->restored->call_seq) {
		const struct event *sent = e->kind == EVENT_RECV && e->src == from &&
			e->dst == to ? trace_message(t, e->msg) : NULL;
		if (sent && sent->seq < j->restored->call_seq)
			return e->seq;
	}
	return 0;
}

uint64_t stream_stale_arrival(const struct stream_job *j)
{
	uint64_t arrival = 0;
	for (int source = 1; !arrival && source < play_nodes(j->p); source++)
		arrival = stale_arrival(j, source, OPERATOR);
	return arrival;
}

static void need_within_credit(struct stream_job *j, int source, int accepted, const char *why, const char *hint)
{
	struct play *p = j->p;
	if (accepted <= CREDITS || play_is_partial(p))
		return;
	uint64_t record = stale_arrival(j, source, OPERATOR), credit = stale_arrival(j, OPERATOR, source);
	if (record && credit)
		hint = play_text(p, "%s Does n1 return a credit for a record that it drops? Messages from before the restore "
			"arrived after it in both directions: %s, and %s", hint, hint_cite(p, credit), hint_cite(p, record));
	else if (record)
		hint = play_text(p, "a message from before the restore arrived after it: %s. Does n1 return a credit for a "
			"record that it drops? If not, %s", hint_cite(p, record), hint);
	FAIL(p, .rule = "Backpressure: a channel holds at most 8 unprocessed records", .nodes = lane_bit(source),
		.kind = FINDING_OTHER, .expected = "error 11 after at most 8 events", .hint = stream_hint(j, hint),
		.seen = play_text(p, "%s accepted %d events %s", play_node_name(p, source), accepted, why),
		.evidence = { j->restored ? j->restored->call_seq : 0, record ? record : credit },
		.lesson_rule = RULE_BACKPRESSURE, .subject = SUBJECT("source", play_node_name(p, source), 0),
		.claims = { CLAIM_WRONG(j->inputs[source].events[j->now.offset[source] - 1].accepted,
		play_text(p, "accepted %d records", accepted)) });
}

/* The source has just accepted a record behind its barrier, so n1 must have processed all but the last CREDITS. It
 * may have, because an unaligned checkpoint blocks no channel. */
static void need_room_behind_barrier(struct stream_job *j, int source)
{
	int accepted = stream_records_behind_barrier(j, source), offset = j->now.offset[source];
	if (accepted <= CREDITS || !(scene_here(j->p) & lane_bit(OPERATOR)))
		return;
	while (records_since(j, source, offset) <= CREDITS)
		offset--;
	if (stream_is_held_back(j, &j->inputs[source].events[offset]))
		need_within_credit(j, source, accepted, "behind its barrier, and n1 has not processed the last 9",
			"does n1 return a credit when it processes a record, or already when it holds the record back?");
}

/* Returns the refusal, or NULL if the source has accepted the event. */
static const struct op *offer(struct stream_job *j, int source)
{
	struct input *in = &j->inputs[source];
	int *offset = &j->now.offset[source];
	if (*offset == EVENTS_MAX)
		play_inconclusive(j->p, "the generated input is exhausted");
	if (*offset == in->count)
		generate(j, in);
	const struct input_event *e = &in->events[*offset];
	const struct op *op = play_ask(j->p, source, "{\"type\":\"event\",\"key\":%lld,\"time\":%lld,\"value\":%lld}",
		(long long)j->keys[e->key], (long long)e->time, (long long)e->value);
	if (op->status == OP_FAILED && op->code == NO_CREDIT)
		return op;
	need_lateness(j, op, e);
	in->events[*offset].accepted = op->return_seq;
	in->events[(*offset)++].held = stream_is_blocked(j, source);
	if ((j->features & WITH_CREDITS) && stream_is_blocked(j, source))
		need_room_behind_barrier(j, source);
	return NULL;
}

bool stream_offer(struct stream_job *j, int source)
{
	return !offer(j, source);
}

/* The source keeps refusing an event. Fails if the end of the checkpoint in progress is all that it waits for. */
static void need_no_wait_for_checkpoint(struct stream_job *j, const struct op *refusal)
{
	struct play *p = j->p;
	int source = refusal->node, accepted = stream_records_behind_barrier(j, source);
	bool is_blocked = stream_is_blocked(j, source);
	if (!j->triggered || j->triggered == stream_sources(j))
		return;
	stream_await_checkpoint(j);
	play_for(p, CATCH_UP_MS);
	if (offer(j, source))
		return;
	FAIL_OPS(p, OPS(refusal), .rule = "Liveness: a checkpoint does not stop the sources", .kind = FINDING_LIVENESS,
		.expected = is_blocked ? "the source accepts at least 4 events behind its barrier" :
			"the source accepts events, because it has not sent its barrier",
		.seen = play_text(p, "%s refused an event for 3 s%s, and accepted it once the checkpoint was saved",
			play_node_name(p, source), is_blocked ? play_text(p, ", with %d behind its barrier", accepted) : ""),
		.hint = is_blocked ? "does the source wait for the checkpoint, or has it lost credits before?" :
			"while n1 waits for a barrier, does it still process the other channels and return their credits?",
		.lesson_rule = is_blocked ? RULE_EVENTS_DURING_ALIGNMENT : RULE_INDEPENDENT_CHANNELS);
}

void stream_feed(struct stream_job *j, int source, int events)
{
	struct play *p = j->p;
	int64_t since_ms = play_elapsed_ms(p);
	for (int64_t pause_ms = RETRY_MS; events > 0;) {
		bool is_due = play_elapsed_ms(p) - since_ms > CATCH_UP_MS;
		const struct op *refusal = offer(j, source);
		if (refusal && is_due)
			need_no_wait_for_checkpoint(j, refusal);
		if (refusal && is_due)
			FAIL_OPS(p, OPS(refusal), .rule = "Liveness: a source regains its credit", .kind = FINDING_LIVENESS,
				.expected = "the source accepts the event within 3 s", .seen = say_answer(p, refusal),
				.hint = "what became of this source's credits? Does n1 return a credit for every record that it "
					"processes, also after alignment? Does a source have 8 credits at the start and after a restore, "
					"and spend none on late events and barriers?",
				.lesson_rule = records_since(j, source, j->resumed.offset[source]) < CREDITS ? RULE_CREDITS :
				RULE_RETURN_OF_CREDIT);
		if (refusal) {
			play_for(p, pause_ms += pause_ms / 2);
			continue;
		}
		events--;
		since_ms = play_elapsed_ms(p);
		pause_ms = RETRY_MS;
	}
}

void stream_feed_records(struct stream_job *j, int source, int records)
{
	for (int offset = j->now.offset[source]; records_since(j, source, offset) < records;)
		stream_feed(j, source, 1);
}

int stream_overload(struct stream_job *j, int source, int most)
{
	int accepted = 0;
	for (int refusals = 0; refusals < 3 && accepted < most;) {
		if (stream_offer(j, source)) {
			accepted += !j->inputs[source].events[j->now.offset[source] - 1].late;
		} else {
			refusals++;
			play_for(j->p, 2 * RETRY_MS);
		}
	}
	return accepted;
}

void stream_need_backpressure(struct stream_job *j, int source, int accepted, const char *why, const char *hint)
{
	need_within_credit(j, source, accepted + stream_overload(j, source, CREDITS + 1 - accepted), why, hint);
}

/* --- checkpoints --- */

static struct finding_subject checkpoint_of(const struct stream_job *j, const struct position *at)
{
	return (struct finding_subject)SUBJECT("checkpoint", play_text(j->p, "%lld", (long long)at->checkpoint), 0);
}

static const struct op *ask_saved(struct stream_job *j, int64_t checkpoint, bool *saved)
{
	const struct op *op = play_ask(j->p, OPERATOR, "{\"type\":\"has_checkpoint\",\"id\":%lld}", (long long)checkpoint);
	*saved = json_is_true(json_get(need_reply(j->p, op), "saved"));
	return op;
}

static void need_unsaved(struct stream_job *j, int missing)
{
	bool saved;
	const struct op *op = ask_saved(j, j->started.checkpoint, &saved);
	if (saved)
		FAIL_OPS(j->p, OPS(op), .rule = "Snapshot consistency: a checkpoint needs a barrier from every source",
			.kind = FINDING_SAFETY, .expected = play_text(j->p, "\"saved\":false, because %s has not sent barrier %lld",
				play_node_name(j->p, missing), (long long)j->started.checkpoint),
			.seen = say_answer(j->p, op),
			.hint = stream_hint(j, "does n1 wait for the barrier on all of its input channels?"),
			.lesson_rule = stream_stale_arrival(j) ? RULE_FENCING : RULE_CHECKPOINT,
			.subject = checkpoint_of(j, &j->started),
			.claims = { CLAIM(stream_stale_arrival(j), "got a stale message"),
				CLAIM_WRONG(op->return_seq, play_text(j->p, "saved it without %s", play_node_name(j->p, missing))) });
}

void stream_trigger(struct stream_job *j, int source)
{
	if (j->triggered)
		need_unsaved(j, source);
	else
		j->started.checkpoint += j->features & WITH_GAPS ? rng_between(play_rng(j->p), 1, 4) : 1;
	j->triggered |= lane_bit(source);
	j->started.offset[source] = j->now.offset[source];
	need_reply(j->p, play_ask(j->p, source, "{\"type\":\"checkpoint\",\"id\":%lld}", (long long)j->started.checkpoint));
}

void stream_await_checkpoint(struct stream_job *j)
{
	struct play *p = j->p;
	while (j->triggered != stream_sources(j))
		stream_trigger(j, lane_first(stream_sources(j) & ~j->triggered));
	int64_t since_ms = play_elapsed_ms(p);
	for (int64_t pause_ms = RETRY_MS; j->triggered; pause_ms += pause_ms / 2) {
		play_for(p, pause_ms);
		bool is_due = play_elapsed_ms(p) - since_ms > CATCH_UP_MS, saved;
		const struct op *op = ask_saved(j, j->started.checkpoint, &saved);
		if (saved)
			j->triggered = 0;
		else if (is_due)
			FAIL_OPS(p, OPS(op), .rule = "Liveness: every checkpoint completes", .kind = FINDING_LIVENESS,
				.expected = "\"saved\":true within 3 s of the last source's barrier", .seen = say_answer(p, op),
				.hint = stream_hint(j, play_text(p, "does n1 unblock all channels after a checkpoint%s?%s",
					j->restored ? " and at a restore" : "",
					j->features & WITH_CREDITS ? " A barrier needs no credit" : "")),
				.lesson_rule = stream_stale_arrival(j) ? RULE_FENCING : RULE_CHECKPOINT,
				.subject = checkpoint_of(j, &j->started),
				.claims = { CLAIM(stream_stale_arrival(j), "got a stale message"),
					CLAIM_WRONG(op->return_seq, "has not saved it") });
	}
}

void stream_checkpoint(struct stream_job *j)
{
	stream_await_checkpoint(j);
	j->completed = j->started;
}

void stream_commit(struct stream_job *j, struct position complete)
{
	const struct op *op = play_ask(j->p, OPERATOR, "{\"type\":\"commit\",\"id\":%lld}", (long long)complete.checkpoint);
	need_reply(j->p, op);
	if (complete.checkpoint < j->committed.checkpoint)
		j->late_commit = op;
	if (complete.checkpoint > j->committed.checkpoint) {
		j->committed = complete;
		j->output_rule = RULE_COMMIT;
	}
}

/* --- recovery --- */

static const struct op *restore(struct stream_job *j, int node)
{
	struct play *p = j->p;
	const struct op *op = play_ask(p, node, "{\"type\":\"restore\",\"id\":%lld,\"epoch\":%lld}",
		(long long)j->completed.checkpoint, (long long)j->epoch);
	if (op->status == OP_FAILED && j->completed.checkpoint)
		FAIL_OPS(p, OPS(op), .rule = "Durability: a complete checkpoint can be restored", .seen = say_answer(p, op),
			.kind = FINDING_SAFETY, .expected = play_text(p, "restore_ok, because every node has saved checkpoint %lld",
				(long long)j->completed.checkpoint),
			.hint = "is a checkpoint on disk before the node acknowledges it? Does the node keep all earlier ones, "
				"since several later ones may never complete?",
			.lesson_rule = RULE_DURABILITY, .subject = checkpoint_of(j, &j->completed),
			.claims = { CLAIM_WRONG(op->return_seq, "could not restore it") });
	if (json_get_int(need_reply(p, op), "offset", -1) != j->completed.offset[node] && node != OPERATOR)
		FAIL_OPS(p, OPS(op), .rule = "Exactly-once processing: a source resumes at its checkpoint",
			.expected = play_text(p, "\"offset\":%d, the number of events that it had accepted at checkpoint %lld",
				j->completed.offset[node], (long long)j->completed.checkpoint), .seen = say_answer(p, op),
			.hint = "is the offset saved on disk under the checkpoint's ID? It counts late events, "
				"but not refused ones", .kind = FINDING_SAFETY,
			.lesson_rule = RULE_OFFSET, .subject = checkpoint_of(j, &j->completed),
			.claims = { CLAIM_WRONG(op->return_seq, "gave a wrong offset") });
	return op;
}

static void need_still_saved(struct stream_job *j)
{
	bool saved;
	const struct op *op = ask_saved(j, j->completed.checkpoint, &saved);
	if (!saved)
		FAIL_OPS(j->p, OPS(j->restored, op), .rule = "Durability: a complete checkpoint stays saved",
			.expected = play_text(j->p, "\"saved\":true, because n1 has just restored checkpoint %lld",
				(long long)j->completed.checkpoint), .kind = FINDING_SAFETY, .seen = say_answer(j->p, op),
			.hint = "does has_checkpoint look for this ID on disk, or only know the latest one in memory?",
			.lesson_rule = RULE_DURABILITY, .subject = checkpoint_of(j, &j->completed),
			.claims = { CLAIM(j->restored->return_seq, "restored it"),
				CLAIM_WRONG(op->return_seq, "denied having it") });
}

void stream_recover(struct stream_job *j, lane_set crashed)
{
	for (lane_set rest = crashed; rest; rest &= rest - 1) {
		if (play_is_up(j->p, lane_first(rest)))
			play_kill(j->p, lane_first(rest));
		play_start(j->p, lane_first(rest));
	}
	j->epoch++;
	j->triggered = 0;
	j->output_rule = j->completed.checkpoint > j->committed.checkpoint ? RULE_COMMIT_AT_RESTORE : RULE_OUTPUT_ONCE;
	j->now = j->committed = j->resumed = j->completed;
	j->restored = restore(j, OPERATOR);
	for (int source = 1; source < play_nodes(j->p); source++)
		restore(j, source);
	if (j->completed.checkpoint)
		need_still_saved(j);
}

static void tear_and_recover(struct stream_job *j)
{
	play_kill(j->p, OPERATOR);
	if (play_supports(j->p, EXACT_TIME, "a crash between two saves") && j->can_tear && !play_is_up(j->p, OPERATOR))
		j->torn |= play_tear(j->p, OPERATOR);
	stream_recover(j, lane_bit(OPERATOR));
}

void stream_tear_commit(struct stream_job *j)
{
	stream_commit(j, j->completed);
	tear_and_recover(j);
}

void stream_tear_restore(struct stream_job *j)
{
	j->epoch++;
	restore(j, OPERATOR);
	tear_and_recover(j);
}

void stream_crash_after_barrier(struct stream_job *j)
{
	int last = play_one(j->p, stream_sources(j));
	while (j->triggered != stream_sources(j))
		stream_trigger(j, last = play_one(j->p, stream_sources(j) & ~j->triggered));
	play_kill(j->p, last);
	play_for(j->p, 2 * RETRY_MS);
	bool saved;
	ask_saved(j, j->started.checkpoint, &saved);
	if (saved)
		j->completed = j->started;
	stream_recover(j, lane_bit(last));
}

/* kafka_diagnosis.c - why a log differs from what clients were told. It follows one message through the changes of
 * leader and the crashes of the run. */
#include "carried.h"
#include "kafka.h"
#include "query.h"
#include "suspects.h"

/* A client's message, and an event that contradicts what became of it. */
struct message {
	const struct op *send;
	uint64_t until;
};

static const struct op *first_send(struct play *p, int64_t value)
{
	FOR_OPS(op, p, "send")
		if (op_counts(op) && op->value == value)
			return op;
	return NULL;
}

/* Its first arrival at the broker, or 0. */
static uint64_t arrival_at(struct play *p, struct message m, int broker)
{
	if (m.send->node == broker)
		return m.send->call_seq;
	const struct event *e = next_carrying(p, EVENT_RECV, m.send->value, m.send->call_seq, m.until, ANY_LANE,
		lane_bit(broker));
	return e ? e->seq : 0;
}

static uint64_t sent_at(struct play *p, struct isr_metadata m)
{
	return trace_message(play_trace(p), trace_at(play_trace(p), m.written)->msg)->seq;
}

static bool took_over_without(struct play *p, struct isr_metadata takeover, const struct op *send)
{
	return !arrival_at(p, (struct message){ send, takeover.written }, takeover.leader);
}

/* The broker had the message when the next leader took over without it, as did the latest leader. Returns the first of
 * these changes, or none. */
static struct isr_metadata takeover_without(struct play *p, struct message m, int broker)
{
	struct isr_metadata next = isr_next_leader(p, m.send->call_seq, m.until), latest = next;
	for (struct isr_metadata later = next; later.written; later = isr_next_leader(p, later.written, m.until))
		latest = later;
	uint64_t kept = next.written ? arrival_at(p, m, broker) : 0;
	if (!kept || kept > next.written || !took_over_without(p, next, m.send) || !took_over_without(p, latest, m.send))
		next.written = 0;
	return next;
}

static const char *ask_about_truncation(struct play *p, int broker, uint64_t takeover, uint64_t until)
{
	uint64_t crash = blamed_crash(p, lane_bit(broker), takeover, until);
	int later_leaders = 0;
	for (uint64_t at = takeover; (at = isr_next_leader(p, at, until).written);)
		later_leaders++;
	if (crash)
		return "Does it keep entries from an old epoch? It has also restarted since: is a truncation saved to disk?";
	if (later_leaders >= 2)
		return "With several leaders since, one truncation may not reach the common prefix. Does it apply nothing "
			"until the leader has accepted its last entry?";
	return "Does it keep entries from an old epoch, or apply them before it has truncated?";
}

bool explain_divergent_entry(struct play *p, const struct op *read, int64_t value, struct finding *f)
{
	struct message m = { first_send(p, value), read->return_seq };
	if (!m.send)
		return false;
	struct isr_metadata next = takeover_without(p, m, read->node);
	if (!next.written)
		return false;
	uint64_t kept = arrival_at(p, m, read->node);
	f->hint = hint_diagnosis(p, kept, sent_at(p, next),
		play_text(p, "%s had %lld when %s began epoch %lld without it. %s",
		play_node_name(p, read->node), (long long)value, play_node_name(p, next.leader), (long long)next.epoch,
		ask_about_truncation(p, read->node, next.written, m.until)));
	finding_add_claim(f, (struct finding_claim)CLAIM(sent_at(p, next), play_text(p, "took over without %lld",
		(long long)value)));
	return true;
}

bool explain_former_leader(struct play *p, int broker, uint64_t until, struct finding *f)
{
	struct isr_metadata next = { 0 }, takeover = { 0 };
	while ((next = isr_next_leader(p, next.written, until)).written)
		if (isr_metadata_at(p, next.written - 1).leader == broker && !takeover.written)
			takeover = next;
	if (!takeover.written)
		return false;
	f->hint = hint_diagnosis(p, sent_at(p, takeover), 0, play_text(p, "%s led until %s began epoch %lld. %s",
		play_node_name(p, broker), play_node_name(p, takeover.leader), (long long)takeover.epoch,
		ask_about_truncation(p, broker, takeover.written, until)));
	return true;
}

/* The high watermark has been checked, so the whole ISR had received the message. */
static bool explain_lost_entry(struct play *p, const struct op *send, uint64_t until, struct finding *f)
{
	int leader = isr_metadata_at(p, until).leader;
	uint64_t arrival = arrival_at(p, (struct message){ send, send->return_seq }, leader);
	uint64_t crash = arrival ? blamed_crash(p, lane_bit(leader), arrival, until) : 0;
	if (!crash)
		return false;
	const char *question = suspect_torn_save(p, lane_bit(leader), arrival, until) ?
		"It crashed inside a handler. Is the log whole after each save, and does a restart keep all of it?" :
		"Does it save an entry before it reports it, and does a restart keep all of its log?";
	f->hint = hint_diagnosis(p, arrival, crash, play_text(p, "the leader %s had received %lld, and has restarted "
		"since. %s", play_node_name(p, leader), (long long)send->value, question));
	finding_add_claim(f, (struct finding_claim)CLAIM(crash, play_text(p, "got %lld, then crashed",
		(long long)send->value)));
	return true;
}

void explain_log_anomaly(struct play *p, const struct kafka_report *r, struct finding *f)
{
	const bool is_conflict = r->anomaly == KAFKA_INCONSISTENT_OFFSETS;
	const struct op *repeated = r->anomaly == KAFKA_DUPLICATE ? first_send(p, r->entry.value) : NULL;
	if (repeated && json_get(play_json(p, repeated->request), "producer"))
		f->hint = "was it sent again with the same producer and seq, perhaps after a later seq? Does a new leader know "
			"each producer's last seq?";
	if (!is_conflict && r->anomaly != KAFKA_LOST_WRITE && r->anomaly != KAFKA_UNSEEN)
		return;
	const struct op *op = history_at(play_history(p), r->op->index);
	const struct op *other = r->other ? history_at(play_history(p), r->other->index) : op;
	if (!is_conflict) {
		explain_lost_entry(p, op, other != op ? other->return_seq : trace_count(play_trace(p)), f);
		return;
	}
	if (explain_divergent_entry(p, op, r->entry.value, f))
		return;
	if (explain_divergent_entry(p, other, r->other_entry.value, f)) {
		for (size_t i = 0; i < ARRAY_LEN(f->claims); i++)
			f->claims[i].is_wrong = f->claims[i].seq == other->return_seq;
		return;
	}
	const struct op *send = first_send(p, r->other_entry.value);
	if (send && send->status == OP_OK && send->return_seq < op->return_seq &&
		explain_lost_entry(p, send, op->return_seq, f))
		return;
	if (op->node != other->node && !explain_former_leader(p, op->node, op->return_seq, f))
		explain_former_leader(p, other->node, other->return_seq, f);
}

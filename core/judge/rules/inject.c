#include "inject.h"

#include "judge/play/play.h"
#include "trace/canon.h"

bool event_is_injection(const struct event *e) { return event_is_note(e, NOTE_INJECTION); }

void play_mute(struct play *p, lane_set nodes)
{
	p->is_probing = true;
	play_fault_quietly(p, &(struct fault){ .kind = FAULT_LOSS, .from = nodes,
		.to = lanes_all_nodes(&p->lanes) & ~nodes, .p_million = 1000000 });
	p->is_probing = false;
}

void play_probe_alone(struct play *p)
{
	p->is_probing = true;
	play_cut(p, CUT_ALL_NODES);
	p->is_probing = false;
}

void play_script_nodes(struct play *p, lane_set nodes)
{
	p->scripted |= nodes;
}

void play_replace(struct play *p, lane_set nodes)
{
	play_script_nodes(p, nodes);
	play_strike(p, &(struct fault){ .kind = FAULT_PAUSE, .from = nodes }, false);
	play_pump(p, play_now(p));
}

/* The messages take their ordinals from c0, which runs no workload. */
uint64_t play_inject(struct play *p, const struct injection *m)
{
	uint32_t ordinal;
	if (!m->is_required && play_skips(p, STREAM_CLIENT, &ordinal))
		return 0;
	struct slice body = slice_of(m->body), type = json_member(body, "type");
	assert(type.n >= 2);
	struct parcel parcel = { .src = m->from, .node = m->to, .body = body, .in_reply_to = -1,
		.type = trace_type(p->trace, (struct slice){ type.s + 1, type.n - 2 }) };
	uint64_t msg = p->ops->post(p->fabric, &parcel, &p->err);
	if (!msg)
		play_stop_world(p);
	const char *text = play_text(p, "%s -> %s  %s", play_node_name(p, m->from), play_node_name(p, m->to),
		m->description);
	uint64_t note = play_record(p, &(struct event){ .kind = EVENT_NOTE, .src = LANE_NONE, .dst = LANE_NONE,
		.arg = NOTE_INJECTION, .text = slice_of(text) });
	return play_record(p, &(struct event){ .kind = EVENT_SEND, .src = (int16_t)m->from, .dst = (int16_t)m->to,
		.msg = msg, .cause = note, .arg = -1, .text = body, .type = parcel.type });
}

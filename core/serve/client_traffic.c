#include "port_forward.h"

#include <stdlib.h>

#include "judge/play/live/monitor.h"
#include "trace/packet_message.h"

enum { CLIENT_MESSAGES_PER_S = 200, SAMPLE_NOTICE_GAP_S = 5, FIRST_ERROR_STATUS = 400 };

static bool has_room_this_second(struct client_traffic *t, struct play *p)
{
	int64_t now_ns = play_now(p);
	if (now_ns >= t->second_ends_ns) {
		t->second_ends_ns = now_ns + NS_PER_S;
		t->in_second = 0;
	}
	if (t->in_second < CLIENT_MESSAGES_PER_S)
		return true;
	if (now_ns >= t->notice_due_ns)
		play_note(p, "while the clients' traffic is heavy, only a sample of it is recorded");
	t->notice_due_ns = now_ns + SAMPLE_NOTICE_GAP_S * NS_PER_S;
	return false;
}

/* A reset, an HTTP status from 400 on, a failed RPC, a line such as "-ERR", or a reply that breaks off. */
static bool is_failure_reply(const struct packet_message *m)
{
	return m->is_control || strtol(m->type, NULL, 10) >= FIRST_ERROR_STATUS || m->type[0] == '-' ||
		slice_is(slice_of(strrchr(m->type, ' ')), " error") || strcmp(m->type, "incomplete") == 0 ||
		strcmp(m->type, "ERROR") == 0;
}

static void print_client_body(struct buf *b, const char *type, const char *text)
{
	buf_str(b, "{\"type\":");
	buf_json_string(b, slice_of(type));
	if (*text) {
		buf_str(b, ",\"wire_text\":");
		buf_json_string(b, slice_of(text + (*text == ' ')));
	}
	buf_char(b, '}');
}

static void record_event(struct client_traffic *t, struct play *p, int src, int dst, const char *type, const char *text)
{
	struct buf body = BUF_EMPTY;
	print_client_body(&body, type, text);
	struct event e = { .kind = lane_is_node(&p->lanes, src) ? EVENT_REPLY : EVENT_CALL,
		.src = (int16_t)src, .dst = (int16_t)dst, .arg = -1,
		.text = arena_copy(&p->arena, buf_as_slice(&body)), .type = trace_type(p->trace, slice_of(type)) };
	buf_done(&body);
	play_record(p, &e);
	t->in_second++;
	t->recorded++;
}

static void record_client_message(struct client_traffic *t, struct play *p, const struct packet_summary *packet,
	struct slice record)
{
	struct packet_message m;
	if (!packet_message_read(&m, record) || m.is_detail)
		return;
	json_t *doc = json_loadb(record.s, record.n, 0, NULL);
	const char *text = json_get_string(doc, "message", m.label);
	size_t n = strlen(m.type);
	bool begins_with_type = strncmp(text, m.type, n) == 0 && (text[n] == ' ' || text[n] == '\0');
	bool is_http_success = m.type[0] == '2' && strstr(text, m.type);
	const char *type = begins_with_type || is_http_success ? m.type : "data";
	if (lane_is_node(&p->lanes, packet->src) && is_failure_reply(&m))
		type = "error";
	bool repeats_type = type == m.type && begins_with_type && strcmp(type, "data") != 0; /* rows omit that type */
	record_event(t, p, packet->src, packet->dst, type, repeats_type ? text + n : text);
	json_decref(doc);
}

/* A checker would blame the server for a value that such a client wrote. */
void client_traffic_add(struct client_traffic *t, struct play *p, const struct packet_summary *packet)
{
	if (packet->kind == PACKET_SYN && !t->recorded && p->monitor)
		monitor_stop(p, "your own client has connected, and the checker cannot interpret its requests");
	if (p->full_trace)
		return;
	struct buf body = BUF_EMPTY;
	packet_record(&body, &t->recorder, packet, play_now(p));
	if (has_room_this_second(t, p))
		record_client_message(t, p, packet, buf_as_slice(&body));
	buf_done(&body);
}

void client_traffic_add_hangup(struct client_traffic *t, struct play *p, int node, int client)
{
	if (!p->full_trace && has_room_this_second(t, p))
		record_event(t, p, node, client, "error", "connection closed without a reply");
}

void client_traffic_done(struct client_traffic *t)
{
	packet_recorder_done(&t->recorder);
}

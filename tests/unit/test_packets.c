/* test_packets.c - from packets to messages: their record, their labels, and the two reports of a captured packet. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#include "docker/packet_capture.h"
#include "trace/decode/packet_record.h"
#include "trace/event_types.h"
#include "trace/log_timestamp.h"
#include "trace/packet_message.h"
#include "trace/rows.h"

enum { CLIENT_PORT = 40000, SERVER_PORT = 8000, SYN = 2, PSH_ACK = 0x18, ACK = 0x10 };

#define HEADERS "\r\nHost: n2\r\n\r\n"

/* --- labels --- */

/* Node 0 is the client. */
static struct packet_message message_of(struct packet_recorder *r, int src, enum packet_kind kind, struct slice payload,
	int64_t now_ms)
{
	const struct packet_summary p = { .kind = kind, .src = src, .dst = !src, .bytes = payload.n, .start = payload,
		.src_port = src ? SERVER_PORT : CLIENT_PORT, .dst_port = src ? CLIENT_PORT : SERVER_PORT };
	struct buf body = BUF_EMPTY;
	struct packet_message m;
	packet_record(&body, r, &p, now_ms * NS_PER_MS);
	assert_true(packet_message_read(&m, buf_as_slice(&body)));
	buf_done(&body);
	return m;
}

static void test_labels(void **)
{
	const struct { struct slice payload; const char *label, *type; } cases[] = {
		{ SLICE("POST /replicate HTTP/1.1" HEADERS), "POST /replicate", "POST" },
		{ SLICE("HTTP/1.0 200 OK" HEADERS "\0\1\2"), "200 OK (3 bytes)", "200 OK" },
		{ SLICE("-DENIED Z\u00fcrich is busy...\r\n"), "-DENIED Z\u00fcrich is busy...", "-DENIED" },
		{ SLICE("{\"type\":\"vote\",\"term\":3}"), "vote term=3", "vote" },
		{ SLICE("*3\r\n$3\r\nSET\r\n$1\r\nx\r\n$1\r\n7\r\n"), "SET x 7", "SET" },
		{ SLICE("*1\r\n$4\r\nPING\r\n*1\r\n$4\r\nINFO\r\n"), "PING; INFO", "PING" },
		{ SLICE("*3\r\n$3\r\nSET\r\n$1\r\nt\r\n$2\r\n-5\r\n"), "SET t -5", "SET" },
		{ SLICE("*6\r\n$4\r\nSADD\r\n$1\r\n*\r\n$2\r\n$5\r\n$2\r\n*1\r\n$0\r\n\r\n$2\r\n+4\r\n"),
		  "SADD * $5 *1 \"\" +4", "SADD" },
		{ SLICE("$2\r\n-5\r\n"), "-5", "text" },
		{ SLICE("$4\r\n-ERR\r\n"), "-ERR", "text" },
		{ SLICE("$5\r\na\r\n$1\r\n"), "a $1", "a" },
		{ SLICE("*3\r\n:1\r\n$-1\r\n*0\r\n"), ":1 $-1 *0", "text" },
		{ SLICE("+PONG\r\n"), "+PONG", "+PONG" },
		{ SLICE(":3\r\n"), ":3", "text" },
		{ SLICE("7\r\n{\"a\":1}\r\n"), "{\"a\":1}", "text" },
		{ SLICE("PUB orders 2\r\nhi\r\n"), "PUB orders 2", "PUB" },
		{ SLICE("vote 3"), "vote 3", "vote" },
		{ SLICE("2f\r\n\0\0\0\1abc"), "11 bytes", "binary data" },
		{ SLICE("\x17\x03\x03 encrypted"), "13 bytes", "binary data" },
		{ SLICE("\n"), "1 byte", "binary data" },
		{ SLICE(""), "0 bytes", "binary data" },
	};
	static struct packet_recorder recorder;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		struct packet_message m = message_of(&recorder, 0, PACKET_UDP, cases[i].payload, 0);
		assert_string_equal(m.label, cases[i].label);
		assert_string_equal(m.type, cases[i].type);
		assert_false(m.is_detail);
	}
}

static void test_an_exchange_has_two_messages(void **)
{
	const struct { int src; enum packet_kind kind; const char *payload; int ms; const char *shown; } packets[] = {
		{ 0, PACKET_SYN, "", 0, NULL },
		{ 1, PACKET_RST, "", 1, "refuse connection on port 8000" },
		{ 0, PACKET_SYN, "", 2, NULL },
		{ 1, PACKET_SYN_ACK, "", 3, NULL },
		{ 0, PACKET_DATA, "PUT /x HTTP/1.1\r\nContent-Length: 8" HEADERS, 4, NULL },
		{ 0, PACKET_DATA, "the body", 44, "PUT /x the body" },
		{ 1, PACKET_DATA, "HTTP/1.1 200 OK" HEADERS, 45, NULL },
		{ 1, PACKET_FIN, "", 46, "200 OK for /x" },
		{ 0, PACKET_RST, "", 47, NULL },
		{ 0, PACKET_SYN, "", 47, NULL },
		{ 0, PACKET_DATA, "PUT /x HTTP/1.1\r\nContent-Length: 8" HEADERS "the", 47, NULL },
		{ 1, PACKET_RST, "", 47, "incomplete: PUT /x the...; reset connection on port 8000" },
		{ 0, PACKET_SYN, "", 48, NULL },
		{ 1, PACKET_DATA, "a later event", 900, "a later event" },
		{ 1, PACKET_DATA, "\n", 900, NULL },
		{ 1, PACKET_DATA, "another event", 910, "another event" },
		{ 0, PACKET_DATA, "\1\2", 910, "2 bytes" },
		{ 0, PACKET_DATA, "\1\2\3", 910, "3 bytes" },
		{ 0, PACKET_FIN, "", 911, NULL },
		{ 1, PACKET_RST, "", 912, "reset connection on port 8000" },
	};
	static struct packet_recorder recorder;
	for (size_t i = 0; i < ARRAY_LEN(packets); i++) {
		struct packet_message m = message_of(&recorder, packets[i].src, packets[i].kind, slice_of(packets[i].payload),
			packets[i].ms);
		assert_int_equal(packet_message_is_hidden(&m, &(struct event){ .kind = EVENT_RECV }), !packets[i].shown);
		assert_false(packet_message_is_hidden(&m, &(struct event){ .kind = EVENT_DROP, .why = DROP_CUT }));
		if (packets[i].shown)
			assert_string_equal(m.label, packets[i].shown);
	}
}

static void test_lost_retransmissions_do_not_flood_the_view(void **)
{
	const struct { int src, ms; bool is_shown; } packets[] = {
		{ 0, 200, true }, { 0, 300, false }, { 1, 300, true }, { 0, 1100, false }, { 0, 1300, true },
	};
	static struct packet_recorder recorder;
	struct buf body = BUF_EMPTY;
	struct packet_message m;
	for (size_t i = 0; i < ARRAY_LEN(packets); i++, body.n = 0) {
		const struct packet_summary p = { .kind = PACKET_DATA, .src = packets[i].src, .dst = !packets[i].src,
			.retransmission = 1, .bytes = 2, .start = SLICE("hi") };
		packet_record(&body, &recorder, &p, packets[i].ms * NS_PER_MS);
		assert_true(packet_message_read(&m, buf_as_slice(&body)));
		assert_int_equal(packet_message_is_hidden(&m, &(struct event){ .kind = EVENT_DROP }), !packets[i].is_shown);
		assert_false(packet_message_is_hidden(&m, &(struct event){ .kind = EVENT_RECV }));
	}
	buf_done(&body);
}

static void test_a_merged_retransmission_keeps_its_message(void **)
{
	const char *request = "PUT /x HTTP/1.1\r\nContent-Length: 1\r\n\r\n7";
	size_t head = strlen(request) - 1;
	const struct { size_t at, n; int again; } packets[] = { { 0, head, 0 }, { head, 1, 0 }, { 0, head + 1, 1 } };
	struct packet_recorder recorder = { 0 };
	struct buf body = BUF_EMPTY;
	struct packet_message m;
	for (size_t i = 0; i < ARRAY_LEN(packets); i++) {
		body.n = 0;
		packet_record(&body, &recorder, &(struct packet_summary){ .kind = PACKET_DATA, .dst = 1, .is_sampled = true,
			.seq = (uint32_t)packets[i].at, .retransmission = packets[i].again, .bytes = packets[i].n,
			.start = { request + packets[i].at, packets[i].n } }, 0);
	}
	assert_true(packet_message_read(&m, buf_as_slice(&body)));
	assert_string_equal(m.label, "retransmitted: PUT /x 7");
	assert_false(m.is_detail);
	packet_recorder_done(&recorder);
	buf_done(&body);
}

static void test_records_of_old_runs(void **)
{
	static const char *const cases[][2] = {
		{ "PUT /x HTTP/1.1.\\nHost: n2.\\n.\\n...", "PUT /x" }, { "+PONG.\\n", "+PONG" }, { "a..b", "9 bytes" },
	};
	struct packet_message m;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char *body = xasprintf("{\"type\":\"data\",\"from\":1,\"to\":2,\"bytes\":9,\"text\":\"%s\"}", cases[i][0]);
		assert_true(packet_message_read(&m, slice_of(body)));
		assert_string_equal(m.label, cases[i][1]);
		free(body);
	}
}

/* The heading of rows for nodes with these names, and etcd. The caller frees it. */
static char *heading_of(const char *names, int nodes, int width)
{
	static const struct style plain = { .dim = "", .off = "" };
	static struct lanes lanes;
	struct rows rows;
	struct buf b = BUF_EMPTY;
	lanes_init(&lanes, nodes, 1);
	lanes_use_etcd(&lanes);
	assert_true(lanes_name_nodes(&lanes, slice_of(names)));
	assert_null(strstr(lanes_node_list(&lanes).s, " to "));
	struct rows_plan plan = { .width = width, .columns = true,
		.services = lane_bit(lane_service(&lanes, SERVICE_ETCD)) };
	rows_init_with(&rows, &lanes, &plain, &plan, NULL, NULL);
	assert_true(rows.columns);
	rows_head(&b, &rows);
	buf_cstr(&b);
	return b.s;
}

static void test_no_two_columns_have_the_same_heading(void **)
{
	static const char *const names[] = {
		"inventory_service,inventory-database,order_service,order-database,payment_service,payment-database,rabbitmq",
		"shop-east-db-1,shop-west-db-1,a,b,c,d,e",
	};
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		for (int width = 78; width <= 200; width++) {
			char *heading = heading_of(names[i], 7, width), *word[10];
			size_t n = 0;
			assert_non_null(strstr(heading, " etcd"));
			for (char *w = strtok(heading, " \n"); w; w = strtok(NULL, " \n")) {
				assert_true(n < ARRAY_LEN(word));
				for (size_t k = 0; k < n; k++)
					assert_string_not_equal(word[k], w);
				word[n++] = w;
			}
			assert_int_equal(n, ARRAY_LEN(word)); /* with "seq" and "time" */
			free(heading);
		}
}

static void test_log_rows_lose_only_their_timestamp(void **)
{
	static const char *const cases[][2] = {
		{ "2026/01/02 15:04:05.123456 elected", "elected" },
		{ "[15:04:05] elected", "elected" },
		{ "INFO 2026-01-02T15:04:05Z elected", "INFO elected" },
		{ "7:M 02 Jan 2026 15:04:05.123 * Ready", "7:M * Ready" },
		{ "10.0.0.1 - - [02/Jan/2026 15:04:05] \"GET /\"", "10.0.0.1 - - \"GET /\"" },
		{ "lease until 2026-01-02 15:04:05 granted", "lease until 2026-01-02 15:04:05 granted" },
	};
	struct buf row = BUF_EMPTY;
	for (size_t i = 0; i < ARRAY_LEN(cases); i++, row.n = 0) {
		log_print_without_timestamp(&row, slice_of(cases[i][0]));
		assert_string_equal(buf_cstr(&row), cases[i][1]);
	}
	buf_done(&row);
}

static void test_other_bodies_are_no_packets(void **)
{
	static const char *const bodies[] = {
		"", "[", "7", "{\"type\":\"data\"}", "{\"type\":\"vote\",\"from\":1,\"to\":2}",
	};
	struct packet_message m;
	for (size_t i = 0; i < ARRAY_LEN(bodies); i++)
		assert_false(packet_message_read(&m, slice_of(bodies[i])));
}

/* --- capture --- */

struct fixture {
	struct arena arena;
	struct lanes lanes;
	struct cluster cluster;
	struct router router;
	struct link_history history[NODES_MAX][NODES_MAX];
	struct packet_capture *capture;
	struct buf seen;
};

static uint16_t no_type(void *, struct slice)
{
	return 0;
}

static int set_up(void **state)
{
	static const char address[][16] = { "10.0.0.1", "10.0.0.2" };
	struct fixture *f = *state = xcalloc(1, sizeof *f);
	arena_init(&f->arena);
	lanes_init(&f->lanes, 2, 1);
	f->cluster = (struct cluster){ .lanes = &f->lanes, .arena = &f->arena, .type_of = no_type };
	router_init(&f->router, &f->cluster, false, true);
	f->capture = packet_capture_new(&f->router, address, f->history);
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;
	packet_capture_free(f->capture);
	router_done(&f->router);
	arena_done(&f->arena);
	buf_done(&f->seen);
	free(f);
	return 0;
}

/* A TCP segment from n1 to n2, whose payload is "hi" if it has the PSH flag. Without a SYN, only its size is shown. */
static void print_report(struct buf *b, const char *prefix, int id, unsigned seq, int flags)
{
	bool has_data = flags == PSH_ACK;
	buf_printf(b, "%s 4500%04x%04x4000400600000a0000010a000002", prefix, has_data ? 42 : 40, id);
	buf_printf(b, "%04x%04x%08x0000000150%02xffff00000000", CLIENT_PORT, SERVER_PORT, seq, flags);
	buf_str(b, has_data ? "6869" : "");
}

static void report(struct fixture *f, int64_t ms, const char *prefix, int id, unsigned seq, int flags)
{
	struct buf line = BUF_EMPTY;
	print_report(&line, prefix, id, seq, flags);
	packet_capture_hear(f->capture, ms * NS_PER_MS, strcmp(prefix, "arrived") == 0, buf_as_slice(&line));
	buf_done(&line);
}

static void report_progress(struct fixture *f, int64_t ms, const char *word)
{
	packet_capture_hear(f->capture, ms * NS_PER_MS, 1, slice_of(word));
	packet_capture_record_losses(f->capture, ms * NS_PER_MS);
}

/* The events since the last call. A detail is in brackets. */
static const char *events(struct fixture *f)
{
	struct event e;
	struct packet_message m;
	for (f->seen.n = 0; router_next(&f->router, &e); buf_char(&f->seen, ';'))
		if (e.kind == EVENT_SEND && packet_message_read(&m, e.text))
			buf_printf(&f->seen, m.is_detail ? "[%s]" : "%s", m.label);
		else
			buf_str(&f->seen, e.kind == EVENT_DROP ? drop_text(e.why) : event_kind_name(e.kind));
	return buf_cstr(&f->seen);
}

static void test_reports_match_in_either_order(void **state)
{
	struct fixture *f = *state;
	report(f, 1, "sent", 1, 100, SYN);
	report(f, 2, "arrived", 1, 100, SYN);
	report(f, 3, "arrived", 2, 101, PSH_ACK);
	report(f, 4, "sent", 2, 101, PSH_ACK);
	report(f, 5, "sent", 3, 103, ACK);
	report_progress(f, 9000, "complete");
	assert_string_equal(events(f), "[connect to port 8000];recv;hi;recv;");
}

static void test_a_response_comes_after_its_request(void **state)
{
	struct fixture *f = *state;
	const char *response = "arrived 4500002a00014000400600000a0000020a000001" /* from n2 to n1 */
		"1f409c4000000001" "00000066" /* it acknowledges 102 */ "5018ffff00000000" "6f6b";
	report(f, 1, "sent", 1, 100, PSH_ACK);
	packet_capture_hear(f->capture, 2 * NS_PER_MS, 0, slice_of(response));
	report(f, 3, "arrived", 1, 100, PSH_ACK);
	assert_string_equal(events(f), "2 bytes;recv;2 bytes;recv;");
}

static void test_a_loss_waits_for_the_receivers_agent(void **state)
{
	struct fixture *f = *state;
	report(f, 1, "sent", 1, 100, PSH_ACK);
	packet_capture_record_losses(f->capture, 9 * NS_PER_S);
	assert_string_equal(events(f), "2 bytes;");
	report_progress(f, 9000, "complete");
	assert_string_equal(events(f), "lost;");
}

static void test_an_overflow_is_no_loss(void **state)
{
	struct fixture *f = *state;
	report(f, 1, "sent", 1, 100, PSH_ACK);
	report_progress(f, 100, "overflowed");
	report_progress(f, 9000, "complete");
	assert_string_equal(events(f), "2 bytes;note;");
}

static void test_only_a_needed_retransmission_is_a_message(void **state)
{
	struct fixture *f = *state;
	report(f, 1, "sent", 1, UINT32_MAX, PSH_ACK);
	report(f, 200, "arrived", 2, UINT32_MAX, PSH_ACK);
	report(f, 600, "arrived", 3, UINT32_MAX, PSH_ACK);
	assert_string_equal(events(f), "2 bytes;retransmitted: 2 bytes;recv;[retransmitted: 2 bytes];recv;");
}

static void test_an_arrival_waits_for_the_heal(void **state)
{
	struct fixture *f = *state;
	link_fault(f->router.link, 0, &(struct fault){ .kind = FAULT_CUT, .from = lane_bit(0), .to = lane_bit(1) });
	fault_window_set(&f->history[0][1].cut, true, 0, 0);
	packet_capture_links_changed(f->capture, 0);
	report(f, 1, "sent", 1, 100, SYN);
	packet_capture_record_losses(f->capture, 50 * NS_PER_MS);
	assert_string_equal(events(f), "[connect to port 8000];cut;");
	link_fault(f->router.link, 0, &(struct fault){ .kind = FAULT_HEAL });
	report(f, 1000, "arrived", 2, 100, SYN);
	assert_string_equal(events(f), "");
	packet_capture_links_changed(f->capture, NS_PER_S);
	assert_string_equal(events(f), "[connect to port 8000];recv;");
}

static void test_truncated_and_foreign_packets_are_ignored(void **state)
{
	struct fixture *f = *state;
	struct buf line = BUF_EMPTY;
	print_report(&line, "sent", 1, 100, SYN);
	for (size_t n = 0; n < line.n; n++)
		packet_capture_hear(f->capture, 0, 0, (struct slice){ line.s, n });
	strstr(buf_cstr(&line), "0a000002")[7] = '9';
	packet_capture_hear(f->capture, 0, 0, buf_as_slice(&line));
	assert_string_equal(events(f), "");
	buf_done(&line);
}

#define CAPTURE_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_labels),
		cmocka_unit_test(test_an_exchange_has_two_messages),
		cmocka_unit_test(test_lost_retransmissions_do_not_flood_the_view),
		cmocka_unit_test(test_a_merged_retransmission_keeps_its_message),
		cmocka_unit_test(test_records_of_old_runs),
		cmocka_unit_test(test_log_rows_lose_only_their_timestamp),
		cmocka_unit_test(test_no_two_columns_have_the_same_heading),
		cmocka_unit_test(test_other_bodies_are_no_packets),
		CAPTURE_TEST(test_reports_match_in_either_order),
		CAPTURE_TEST(test_a_response_comes_after_its_request),
		CAPTURE_TEST(test_a_loss_waits_for_the_receivers_agent),
		CAPTURE_TEST(test_an_overflow_is_no_loss),
		CAPTURE_TEST(test_only_a_needed_retransmission_is_a_message),
		CAPTURE_TEST(test_an_arrival_waits_for_the_heal),
		CAPTURE_TEST(test_truncated_and_foreign_packets_are_ignored),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* test_decode.c - calls are named however their bytes are split, and never named from bytes that are missing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "trace/decode/framing.h"

#define SETTINGS "\0\0\0\4\0\0\0\0\0"
/* Each adds its content type and then its path, of seven letters, to HPACK's table. */
#define NEW_CALL(stream, path) "\0\0\x1c\1\4\0\0\0" stream "\x83\x5f\x10" "application/grpc" "\x44\7" path
#define LAST_CALL_AGAIN(stream) "\0\0\3\1\4\0\0\0" stream "\x83\xbf\xbe"
#define MESSAGE(stream) "\0\0\7\0\1\0\0\0" stream "\0\0\0\0\2\x08\2"

static struct conversation talk;

static int forget(void **)
{
	conversation_done(&talk);
	return 0;
}

static const char *say(int side, struct slice bytes, size_t missing)
{
	static struct decoded d;
	d = (struct decoded){ 0 };
	conversation_read(&talk, side, bytes, missing, &d);
	assert_true(talk.side[side].held.n <= UNIT_KEPT_MAX);
	return d.messages ? d.text : "";
}

static void test_a_split_message_is_reported_once(void **state)
{
	const struct { struct slice opening, message; const char *text; } cases[] = {
		{ SLICE("GET / HTTP/1.1\r\n\r\n"), SLICE("PUT /x HTTP/1.1\r\ncontent-length: 7\r\n\r\n{\"v\":7}"),
		  "PUT /x v=7" },
		{ SLICE(SETTINGS), SLICE(NEW_CALL("\1", "/R/Vote") MESSAGE("\1")), "Vote 1=2" },
		{ SLICE("{\"a\":1}\n"), SLICE("{\"s\":\"}\\\"\",\"Type\":\"vote\"}"), "vote s=\"}\\\"\"" },
		{ SLICE("\0\0\0\7{\"a\":1}"), SLICE("\0\0\0\x13{\"op\":\"vote\",\"t\":2}"), "vote t=2" },
		{ SLICE("\7\0{\"a\":1}"), SLICE("\7\0{\"b\":2}"), "b=2" },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (size_t at = 0; at < cases[i].message.n; at++, forget(state)) {
			say(0, cases[i].opening, 0);
			assert_string_equal(say(0, (struct slice){ cases[i].message.s, at }, 0), "");
			assert_string_equal(say(0, payload_skip(cases[i].message, at), 0), cases[i].text);
		}
}

static void test_the_first_length_may_come_alone(void **)
{
	say(0, SLICE("\0\0\0\7"), 0);
	assert_string_equal(say(0, SLICE("{\"a\":1}\0\0\0\7{\"a\":2}"), 0), "a=1; a=2");
}

static void test_an_index_is_not_trusted_after_a_gap(void **)
{
	say(0, SLICE(SETTINGS NEW_CALL("\1", "/R/Vote") MESSAGE("\1")), 0);
	assert_string_equal(say(0, SLICE(LAST_CALL_AGAIN("\3") MESSAGE("\3")), 0), "Vote 1=2");
	say(0, SLICE(""), sizeof NEW_CALL("\5", "/R/Ping") - 1);
	assert_string_equal(say(0, SLICE(LAST_CALL_AGAIN("\7") MESSAGE("\7")), 0), "HTTP/2 1=2");
	say(0, SLICE(NEW_CALL("\11", "/R/Read") MESSAGE("\11")), 0);
	assert_string_equal(say(0, SLICE(LAST_CALL_AGAIN("\13") MESSAGE("\13")), 0), "Read 1=2");
	assert_string_equal(say(1, SLICE(MESSAGE("\13") MESSAGE("\1")), 0), "Read reply 1=2; Vote reply 1=2");
}

/* Sends one frame on the stream of the nth call. */
static const char *say_in_call(int side, struct slice frame, int n)
{
	char bytes[32];
	int stream = 2 * n + 1;
	memcpy(bytes, frame.s, frame.n);
	bytes[7] = (char)(stream >> 8);
	bytes[8] = (char)stream;
	return say(side, (struct slice){ bytes, frame.n }, 0);
}

static void test_a_backlog_of_calls_is_remembered_up_to_a_limit(void **)
{
	say(0, SLICE(SETTINGS NEW_CALL("\1", "/R/Vote")), 0);
	for (int call = 1; call < 2000; call++)
		say_in_call(0, SLICE(LAST_CALL_AGAIN("\0")), call);
	for (int call = 1000; call < 2000; call++)
		assert_string_equal(say_in_call(1, SLICE(MESSAGE("\0")), call), "Vote reply 1=2");
	assert_string_equal(say(1, SLICE(MESSAGE("\1")), 0), "HTTP/2 1=2");
}

static void test_a_response_names_only_a_certain_request(void **)
{
	const struct slice response = SLICE("HTTP/1.1 204 No Content\r\n\r\n");
	assert_string_equal(say(0, SLICE("PUT /a HTTP/1.1\r\nContent-Length: 9\r\n\r\nabc"), 6), "PUT /a abc...");
	assert_string_equal(say(1, response, 0), "204 No Content for /a");
	say(0, SLICE("GET /b HTTP/1.1\r\n\r\n"), 0);
	say(1, SLICE(""), response.n);
	assert_string_equal(say(1, response, 0), "204 No Content");
	say(0, SLICE("GET /c HTTP/1.1\r\n\r\nGET /d HTTP/1.1\r\n\r\n"), 0);
	assert_string_equal(say(1, response, 0), "204 No Content for /c");
	for (int i = 0; i < OPEN_CALLS; i++)
		say(0, SLICE("GET /e HTTP/1.1\r\n\r\n"), 0);
	assert_string_equal(say(1, response, 0), "204 No Content");
	assert_string_equal(say(1, response, 0), "204 No Content for /e");
}

static const char *end(int side)
{
	static struct decoded d;
	d = (struct decoded){ 0 };
	conversation_close(&talk, side, &d);
	return d.text;
}

static void test_a_stream_is_shown_before_it_ends(void **)
{
	say(0, SLICE("GET /watch HTTP/1.1\r\n\r\n"), 0);
	assert_string_equal(say(1, SLICE("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"), 0),
		"part: a (200 OK for /watch)");
	assert_string_equal(say(1, SLICE("1\r\nb\r\n"), 0), "chunk b");
	assert_string_equal(end(1), "incomplete: 200 OK for /watch");
}

static void test_a_body_without_a_length_ends_with_its_connection(void **)
{
	say(0, SLICE("GET /x HTTP/1.0\r\n\r\n"), 0);
	assert_string_equal(say(1, SLICE("HTTP/1.0 200 OK\r\n\r\n7"), 0), "");
	assert_string_equal(end(1), "7 (200 OK for /x)");
	assert_string_equal(end(0), "");
}

/* The frames are the examples of RFC 7692, section 7.2.3. The second one refers to the text of the first. */
static void test_a_compressed_message_is_read_only_with_its_history(void **)
{
	const struct slice hello = SLICE("\xc1\7\xf2\x48\xcd\xc9\xc9\7\0"), again = SLICE("\xc1\5\xf2\0\x11\0\0");
	say(1, SLICE("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n"), 0);
	assert_string_equal(say(1, hello, 0), "Hello");
	assert_string_equal(say(1, again, 0), "Hello");
	say(1, SLICE(""), hello.n);
	assert_string_equal(say(1, again, 0), "5 bytes");
	assert_string_equal(say(1, hello, 0), "Hello");
}

/* The large message is stored blocks, of which the last has "Hello". The next message refers to that text. */
static void test_a_large_compressed_message_keeps_the_history(void **)
{
	enum { BLOCKS = 40, BLOCK = 50000, PACKET = 1448 };
	const struct slice last_block = SLICE("\0\5\0\xfa\xff" "Hello" "\0");
	struct buf frame = BUF_EMPTY;
	size_t length = BLOCKS * (5 + BLOCK) + last_block.n;
	buf_slice(&frame, SLICE("\xc1\x7f\0\0\0\0\0"));
	buf_add(&frame, (char[]){ (char)(length >> 16), (char)(length >> 8), (char)length }, 3);
	for (int i = 0; i < BLOCKS; i++) {
		buf_slice(&frame, SLICE("\0\x50\xc3\xaf\x3c"));
		buf_printf(&frame, "%-*s", BLOCK, "snapshot");
	}
	buf_slice(&frame, last_block);
	say(1, SLICE("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n"), 0);
	struct decoded d = { 0 };
	for (struct slice rest = buf_as_slice(&frame); rest.n; rest = payload_skip(rest, PACKET))
		conversation_read(&talk, 1, (struct slice){ rest.s, rest.n < PACKET ? rest.n : PACKET }, 0, &d);
	assert_string_equal(d.name, "snapshot");
	assert_string_equal(say(1, SLICE("\xc1\5\xf2\0\x11\0\0"), 0), "Hello");
	buf_done(&frame);
}

static void test_goaway_fails_the_calls_after_its_last_stream(void **state)
{
	(void)state;
#define GOAWAY(last_stream) "\0\0\x08\7\0\0\0\0\0" last_stream "\0\0\0\0"
	say(0, SLICE(SETTINGS NEW_CALL("\1", "/R/Vote") NEW_CALL("\3", "/R/Read") NEW_CALL("\5", "/R/Ping")), 0);
	assert_string_equal(say(0, SLICE(GOAWAY("\0\0\0\0")), 0), ""); /* the client's is about pushed streams */
	assert_string_equal(say(1, SLICE(GOAWAY("\x7f\xff\xff\xff")), 0), "");
	assert_string_equal(say(1, SLICE(GOAWAY("\0\0\0\1")), 0), "Read error GOAWAY; Ping error GOAWAY");
	assert_string_equal(say(1, SLICE(GOAWAY("\0\0\0\1") MESSAGE("\1")), 0), "Vote reply 1=2");
}

static void test_look_alikes_are_neither_postgres_nor_nats(void **state)
{
	const struct slice packets[] = {
		SLICE("PING\r\n"), SLICE("+OK\r\n"), SLICE("-ERR unknown command\r\n"), SLICE("PUB news 2\r\nhi\r\n"),
		SLICE("CONNECT {\"node\":1}\n"), SLICE("INFO replication\r\n"),
		SLICE("\0\0\0\x0e\0\3\0\0\0\0\0\1\0\0\0\0\0\0"), /* Kafka's Metadata request begins as a login does */
	};
	for (size_t i = 0; i < ARRAY_LEN(packets); i++, forget(state)) {
		say(0, packets[i], 0);
		assert_null(talk.framing);
	}
}

static void test_a_missed_statement_is_not_guessed(void **)
{
	const struct slice bind = SLICE("B\0\0\0\x0c\0\0\0\0\0\0\0\0" "S\0\0\0\4");
	say(0, SLICE("P\0\0\0\x0d\0BEGIN\0\0\0" "S\0\0\0\4"), 0);
	assert_string_equal(say(0, bind, 0), "BEGIN");
	say(0, SLICE(""), 20);
	assert_string_equal(say(0, bind, 0), "EXECUTE unnamed statement");
}

static void test_nats_routes_name_subjects_without_accounts(void **)
{
	say(0, SLICE("INFO {\"server_id\":\"A\"}\r\n"), 0);
	assert_string_equal(say(0, SLICE("RS+ $G placed\r\nRMSG $G placed + inbox workers 1\r\n7\r\n"), 0), "MSG placed 7");
	assert_string_equal(say(0, SLICE("HMSG $G placed 12 13\r\nNATS/1.0\r\n\r\n8\r\n"), 0), "MSG placed 8");
	assert_string_equal(say(0, SLICE("RMSG $G $JS.ACK.hub.hash.shop.mail.1.9.9.5.0 0\r\n\r\n"), 0), "+ACK shop seq=9");
}

static void test_a_nats_route_may_have_one_account(void **state)
{
	const struct slice greeting = SLICE("INFO {\"server_id\":\"A\"}\r\n");
	const struct slice dedicated = SLICE("INFO {\"server_id\":\"B\",\"route_account\":\"$SYS\"}\r\n");
	say(1, greeting, 0);
	say(0, dedicated, 0);
	assert_string_equal(say(1, SLICE("RMSG $NRG.AE.g $NRG.R.i 2\r\nhi\r\n"), 0), "MSG $NRG.AE.g hi");
	forget(state);
	say(0, greeting, 0);
	say(0, dedicated, 0); /* gossip about another route */
	assert_string_equal(say(0, SLICE("RMSG\t$G \torders\t2\r\nhi\r\n"), 0), "MSG orders hi");
	assert_string_equal(say(0, SLICE("LMSG leaf $G orders 2\r\nhi\r\n"), 0), "MSG orders hi");
	assert_string_equal(say(0, SLICE("HMSG\t$G\torders  12\t 14\r\nNATS/1.0\r\n\r\nhi\r\n"), 0), "MSG orders hi");
}

/* Each string is a message's type, followed by its body. */
#define PG(side, ...) say_postgres(side, (const struct slice[]){ __VA_ARGS__, SLICE_NONE })
#define PG_COLUMN(name, type) SLICE("T\0\1" name "\0" "\0\0\0\0\0\0" "\0\0" type "\0\0\0\0\0\0" "\0\0")
#define PG_BIND(portal, statement) SLICE("B" portal "\0" statement "\0" "\0\0" "\0\0" "\0\1\0\1")
#define PG_EXECUTE(portal) SLICE("E" portal "\0" "\0\0\0\0")
#define PG_ROW SLICE("D\0\1\0\0\0\4" "1234"), SLICE("CSELECT 1\0")

static const char *say_postgres(int side, const struct slice *messages)
{
	struct buf bytes = BUF_EMPTY;
	if (!talk.framing)
		say(0, SLICE("\0\0\0\x10\0\3\0\0user\0a\0\0"), 0);
	for (; messages->s; messages++) {
		buf_add(&bytes, (char[]){ messages->s[0], 0, 0, 0, (char)(messages->n + 3) }, 5);
		buf_slice(&bytes, payload_skip(*messages, 1));
	}
	const char *text = say(side, buf_as_slice(&bytes), 0);
	buf_done(&bytes);
	return text;
}

static void test_rows_have_the_columns_of_their_statement(void **)
{
	const struct slice sync = SLICE("S"), ready = SLICE("ZI");
	PG(0, SLICE("Pa\0select a\0\0\0"), SLICE("DSa\0"), SLICE("P\0select b\0\0\0"), SLICE("DS\0"), SLICE("H"));
	PG(1, SLICE("1"), PG_COLUMN("a", "\0\x17"), SLICE("1"), PG_COLUMN("b", "\0\x19"));
	PG(0, PG_BIND("", "a"), PG_EXECUTE(""), sync, PG_BIND("p", ""), PG_BIND("", "a"), PG_EXECUTE("p"),
		PG_EXECUTE(""), sync);
	assert_string_equal(PG(1, PG_ROW, ready, PG_ROW, PG_ROW, ready), "a=825373492; b=1234; a=825373492");

	PG(0, PG_BIND("", ""), PG_EXECUTE(""), PG_BIND("", ""), PG_EXECUTE(""), sync,
		PG_BIND("", "a"), PG_EXECUTE(""), sync);
	assert_string_equal(PG(1, SLICE("ESERROR\0\0"), ready, PG_ROW, ready), "ERROR; a=825373492");

	PG(0, SLICE("P\0copy\0\0\0"), PG_BIND("", ""), PG_EXECUTE(""), sync, SLICE("c"), sync);
	PG(1, SLICE("CCOPY 0\0"), ready);
	PG(0, PG_BIND("", ""), PG_EXECUTE(""), PG_BIND("", "a"), PG_EXECUTE(""), sync);
	assert_string_equal(PG(1, PG_ROW, PG_ROW, ready), "(4 bytes); a=825373492");
}

/* The block first enlarges the table to 64 kB, and then has 21,000 bytes of metadata before the path. */
static void test_large_headers_keep_their_names(void **)
{
	enum { METADATA = 21000, AFTER_HEADER = 9 };
	const struct slice before = SLICE("\x3f\xe1\xff\3" "\x10\1m\x7f\x89\xa3\1");
	const struct slice after = payload_skip(SLICE(NEW_CALL("\1", "/R/Vote")), AFTER_HEADER);
	size_t length = before.n + METADATA + after.n;
	struct buf frame = BUF_EMPTY;
	buf_add(&frame, (char[]){ 0, (char)(length >> 8), (char)length, 1, 4, 0, 0, 0, 1 }, AFTER_HEADER);
	buf_slice(&frame, before);
	buf_printf(&frame, "%*s", METADATA, "");
	buf_slice(&frame, after);
	say(0, SLICE(SETTINGS), 0);
	say(0, buf_as_slice(&frame), 0);
	assert_string_equal(say(0, SLICE(MESSAGE("\1") LAST_CALL_AGAIN("\3") MESSAGE("\3")), 0), "Vote 1=2; Vote 1=2");
	buf_done(&frame);
}

static void test_an_endless_message_is_not_buffered(void **state)
{
	const struct slice starts[] = {
		SLICE("PUT /x HTTP/1.1\r\nCookie: "), SLICE("PUT /x HTTP/1.1\r\nContent-Length: 999999999\r\n\r\n"),
		SLICE("{\"a\":\""), SLICE("\0\xff\0\0{\"a\":\""),
		SLICE("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\xff\xff\xff\0\0\0\0\0\1"),
	};
	char filler[1000];
	memset(filler, 'x', sizeof filler);
	for (size_t i = 0; i < ARRAY_LEN(starts); i++, forget(state)) {
		say(0, starts[i], 0);
		assert_non_null(talk.framing);
		for (int n = 0; n < 100; n++)
			say(0, (struct slice){ filler, sizeof filler }, 0);
	}
}

static void test_encrypted_bytes_get_no_name(void **)
{
	struct rng rng;
	uint64_t noise[8];
	rng_seed(&rng, 1);
	for (int packet = 0; packet < 100000; packet++) {
		for (size_t i = 0; i < ARRAY_LEN(noise); i++)
			noise[i] = rng_next(&rng);
		say(packet % 2, (struct slice){ (char *)noise, 16 + rng_below(&rng, sizeof noise - 16) }, 0);
		assert_null(talk.framing);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_a_split_message_is_reported_once, forget),
		cmocka_unit_test_teardown(test_the_first_length_may_come_alone, forget),
		cmocka_unit_test_teardown(test_an_index_is_not_trusted_after_a_gap, forget),
		cmocka_unit_test_teardown(test_a_backlog_of_calls_is_remembered_up_to_a_limit, forget),
		cmocka_unit_test_teardown(test_a_response_names_only_a_certain_request, forget),
		cmocka_unit_test_teardown(test_a_stream_is_shown_before_it_ends, forget),
		cmocka_unit_test_teardown(test_a_body_without_a_length_ends_with_its_connection, forget),
		cmocka_unit_test_teardown(test_a_compressed_message_is_read_only_with_its_history, forget),
		cmocka_unit_test_teardown(test_a_large_compressed_message_keeps_the_history, forget),
		cmocka_unit_test_teardown(test_goaway_fails_the_calls_after_its_last_stream, forget),
		cmocka_unit_test_teardown(test_look_alikes_are_neither_postgres_nor_nats, forget),
		cmocka_unit_test_teardown(test_a_missed_statement_is_not_guessed, forget),
		cmocka_unit_test_teardown(test_nats_routes_name_subjects_without_accounts, forget),
		cmocka_unit_test_teardown(test_a_nats_route_may_have_one_account, forget),
		cmocka_unit_test_teardown(test_rows_have_the_columns_of_their_statement, forget),
		cmocka_unit_test_teardown(test_large_headers_keep_their_names, forget),
		cmocka_unit_test_teardown(test_an_endless_message_is_not_buffered, forget),
		cmocka_unit_test_teardown(test_encrypted_bytes_get_no_name, forget),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

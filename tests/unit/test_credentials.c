/* test_credentials.c - no byte of a secret is recorded, however its packets are split, repeated or sampled; and the
 * traffic around it stays readable. In the tables, a secret is a run of the letter Z. */
#include "model.h"

#include "base/json.h"
#include "trace/decode/old_credentials.h"
#include "trace/decode/packet_record.h"

#define Z8 "ZZZZZZZZ"
#define Z64 Z8 Z8 Z8 Z8 Z8 Z8 Z8 Z8
#define Y64 "yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy"
#define GET "*2\r\n$3\r\nGET\r\n$1\r\nx\r\n"
#define HTTP "GET / HTTP/1.1\r\n\r\n"
#define NATS "CONNECT {\"verbose\":false}\r\n"
#define POSTGRES "\0\0\0\x10\0\3\0\0user\0a\0\0"
#define CASE(opening, bytes, label) { { opening, sizeof(opening) - 1 }, { bytes, sizeof(bytes) - 1 }, label }

static const struct { struct slice opening, bytes; const char *label; } cases[] = {
	CASE("", "*2\r\n$4\r\nAUTH\r\n$8\r\n" Z8 "\r\n" GET, "AUTH (hidden); GET x"),
	CASE(GET, GET "*3\r\n$4\r\nauth\r\n$1\r\nZ\r\n$6\r\nZ\r\n*ZZ\r\n", "GET x; auth (hidden) (hidden) (hidden)"),
	CASE("", "*5\r\n$5\r\nHELLO\r\n$1\r\n3\r\n$4\r\nAUTH\r\n$1\r\nZ\r\n$2\r\nZZ\r\n", "HELLO 3 AUTH (hidden) (hidden)"),
	CASE("", "*5\r\n$7\r\nMIGRATE\r\n$1\r\nh\r\n$5\r\nAUTH2\r\n$1\r\nZ\r\n$1\r\nZ\r\n",
		"MIGRATE h AUTH2 (hidden) (hidden)"),
	CASE("", "*4\r\n$3\r\nACL\r\n$7\r\nSETUSER\r\n$1\r\nZ\r\n$3\r\n>ZZ\r\n", "ACL SETUSER (hidden) (hidden)"),
	CASE("", "*4\r\n$11\r\nrequirepass\r\n$2\r\nZZ\r\n$4\r\nport\r\n$1\r\n1\r\n", "requirepass (hidden) port 1"),
	CASE("", "AUTH " Z64 Z64 Z64 "\r\nPING\r\n", "AUTH (hidden)"),
	CASE("PING\n", "  auth\tZZ\n", "  auth\t(hidden)"),
	CASE("", "hello 3 auth Z ZZ\r\n", "hello 3 auth (hidden)"),
	CASE("", "CONFIG SET masterauth ZZ\r\n", "CONFIG SET masterauth (hidden)"),
	CASE("", "GET /a HTTP/1.1\r\nAuthorization: Bearer ZZ\r\ncookie:a=Z; b=" Z64 Z64 Z64 "\r\n\r\n", "GET /a"),
	CASE(HTTP, "GET /a HTTP/1.1\r\nProxy-Authorization: ZZ\r\nX-Api-Key: ZZ\r\n\r\n", "GET /a"),
	CASE(HTTP, "GET http://u:" Z64 "@h:80/a HTTP/1.1\r\n\r\n", "GET http://u:(hidden)@h:80/a"),
	CASE(HTTP, "GET /a?access_token=ZZ HTTP/1.1\r\n\r\n", "GET /a?access_token=(hidden)"),
	CASE("", "OPTIONS * RTSP/1.0\r\nSet-Cookie: " Z64 Z64 Z64 "\r\n\r\n", "OPTIONS *"),
	CASE("{\"a\":1}\n", "{\"password\":\"Z\\\"Z\",\"db\":\"redis:\\/\\/:Z@@h\",\"n\":1}\n",
		"password=\"(hidden)\" db=\"redis:\\/\\/:(hidden)@h\" n=1"),
	CASE("", "join amqp://u:ZZ@a amqp://u:Z/Z@b\n", "join amqp://u:(hidden)@a amqp://u:(hidden)@b"),
	CASE("", "CONNECT {\"pass\":\"ZZ\",\"auth_token\":\"ZZ\"}\r\n", "CONNECT"),
	CASE(NATS, "HPUB s 30 32\r\nNATS/1.0\r\nAuthorization:ZZ\r\n\r\nhi\r\n", "PUB s hi Authorization:(hidden)"),
	CASE(POSTGRES, "p\0\0\0\x0d" Z8 "\0", "credentials (hidden)"),
	CASE(POSTGRES, "Q\0\0\0\x23" "ALTER ROLE a PASSWORD 'Z''Z\nZ'\0", "ALTER ROLE a PASSWORD (hidden)"),
	CASE(POSTGRES, "Q\0\0\0\x21" "SELECT f('pg://u:ZZZZ@h', 1)\0", "SELECT f('pg://u:(hidden)@h', 1)"),
	CASE("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "\0\0\x0c\1\5\0\0\0\1\x82\x84\x57\x08" Z8, "GET /"),
	CASE("", "*6\r\n$4\r\nHSET\r\n$1\r\nu\r\n$8\r\npassword\r\n$3\r\nZ Z\r\n$3\r\nage\r\n$1\r\n7\r\n",
		"HSET u password (hidden) age 7"),
	CASE("", "*2\r\n$3\r\nGET\r\n$8\r\npassword\r\n" GET, "GET password; GET x"),
	CASE("", "put <password>ZZ</password>\n", "put <password>(hidden)"),
	CASE("", "put [[\"Authorization\",\"Bearer ZZ\"]]\n", "put [[\"Authorization\"(hidden)"),
	CASE("", "put id_token=ZZ\n", "put id_token=(hidden)"),
	CASE(HTTP, "GET /a?b=pg%3A%2F%2Fu%3A" Z64 "%40h&c=1 HTTP/1.1\r\n\r\n", "GET /a?b=pg%3A%2F(hidden)&c=1"),
	CASE(HTTP, "GET /a?b=%3Faccess_token%3DZZ HTTP/1.1\r\n\r\n", "GET /a?b=%3Faccess_token(hidden)"),
	CASE(HTTP, "GET /a?b=http%3A%2F%2Fh%2Fc HTTP/1.1\r\n\r\n", "GET /a?b=http%3A%2F%2Fh%2Fc"),
	CASE(HTTP, "PUT / HTTP/1.1\r\nContent-Length: 23\r\n\r\nname=\"password\"\r\n\r\nZZ\r\n",
		"PUT / name=\"password\" (hidden)"),
	CASE(HTTP, "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nb\r\n{\"password\"\r\n1\r\n:\r\n4\r\n\"ZZ\"\r\n"
		"1\r\n}\r\n0\r\n\r\n", "PUT / password=\"(hidden)\""),
	CASE("{\"a\":1}\n", "{\"url\":\"nats://ZZZZ@h:4222\"}\n", "url=\"nats://(hidden)@h:4222\""),
	CASE(POSTGRES, "Q\0\0\0\x21" "ALTER ROLE a PASSWORD \"Z\"\"Z\"\0", "ALTER ROLE a PASSWORD (hidden)"),
	CASE(POSTGRES, "Q\0\0\0\x1d" "ALTER ROLE a PASSWORD ZZ\0", "ALTER ROLE a PASSWORD (hidden)"),
	CASE(POSTGRES, "Q\0\0\0\x1b" "SELECT password FROM u\0", "SELECT password FROM u"),
	CASE("", "syntax error at or near \"\"ZZ\"\"\n", "syntax error at or near (hidden)"),
	CASE("", "-ERR Error in ACL SETUSER modifier 'ZZ'\r\n", "-ERR Error in ACL SETUSER modifier (hidden)"),
	CASE("", "password authentication failed\n", "password authentication failed"),
	CASE("", "buy item=\"cookie\" n=3 error=\"invalid_token\" n=4\n",
		"buy item=\"cookie\" n=3 error=\"invalid_token\" n=4"),
	CASE("", "*3\r\n$3\r\nSET\r\n$4\r\nauth\r\n$1\r\n7\r\n", "SET auth 7"),
	CASE("", "SET " Y64 Y64 Y64 " 10704\n", "SET " Y64 Y64 Y64 " "),
	CASE("", "-NOAUTH Authentication required.\r\n", "-NOAUTH Authentication required."),
	CASE("", "write token=33 to http://n1:8000/a@b http://[::1]:80\n",
		"write token=33 to http://n1:8000/a@b http://[::1]:80"),
};

static struct packet_recorder recorder;

static bool is_reply;

/* Returns the label. */
static const char *record(enum packet_kind kind, size_t seq, struct slice bytes, int retransmission)
{
	struct buf body = BUF_EMPTY;
	packet_record(&body, &recorder, &(struct packet_summary){ .kind = kind, .src = is_reply, .dst = !is_reply,
		.src_port = is_reply ? 80 : 40000, .dst_port = is_reply ? 40000 : 80, .seq = (uint32_t)seq,
		.is_sampled = true, .retransmission = retransmission, .bytes = bytes.n, .start = bytes }, 0);
	if (strchr(body.s, 'Z'))
		fail_msg("recorded %s", body.s);
	json_t *packet = json_loads(body.s, 0, NULL);
	const char *label = FORMAT("%s", json_text(packet, "message"));
	json_decref(packet);
	buf_done(&body);
	return label;
}

/* Returns the sequence number of the case's first byte. */
static size_t open_case(size_t i)
{
	static size_t initial;
	initial += 1000;
	record(PACKET_SYN, initial - 1, SLICE(""), 0);
	record(PACKET_DATA, initial, cases[i].opening, 0);
	return initial + cases[i].opening.n;
}

static void test_only_the_secret_is_hidden(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		assert_string_equal(record(PACKET_DATA, open_case(i), cases[i].bytes, 0), cases[i].label);
}

static void test_pieces_and_their_retransmissions(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (size_t size = 1; size < cases[i].bytes.n; size += 1 + size / 48) {
			struct slice all = cases[i].bytes;
			size_t seq = open_case(i);
			for (int again = 0; again < 2; again++)
				for (size_t at = 0; at < all.n; at += size)
					record(PACKET_DATA, seq + at, (struct slice){ all.s + at, all.n - at < size ? all.n - at : size },
						again);
			record(PACKET_DATA, seq + size / 2, (struct slice){ all.s + size / 2, all.n - size / 2 }, 1);
		}
}

static void test_a_sample_that_begins_anywhere(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(cases); i++)
		for (size_t at = 1; at < cases[i].bytes.n; at++)
			record(PACKET_DATA, open_case(i) + at, (struct slice){ cases[i].bytes.s + at, cases[i].bytes.n - at }, 0);
}

/* Sends the text in that direction, after as many bytes that the sample lacks. */
static const char *say(bool from_server, size_t skipped, const char *text)
{
	static size_t seq[2];
	seq[from_server] += skipped + strlen(text);
	is_reply = from_server;
	const char *label = record(PACKET_DATA, seq[from_server] - strlen(text), slice_of(text), 0);
	is_reply = false;
	return label;
}

static void test_a_connection_whose_beginning_was_missed(void **)
{
	for (int side = 0; side < 2; side++)
		for (size_t i = 0; i < ARRAY_LEN(cases); i++)
			for (size_t at = 1; at < cases[i].bytes.n; at++) {
				packet_recorder_done(&recorder);
				is_reply = side;
				record(PACKET_DATA, at, (struct slice){ cases[i].bytes.s + at, cases[i].bytes.n - at }, 0);
			}
	is_reply = false;
}

static void test_when_the_context_returns(void **)
{
	packet_recorder_done(&recorder);
	assert_string_equal(say(false, 0, "ZZ"), "");
	assert_string_equal(say(true, 0, ":1\r\n"), "");
	assert_string_equal(say(false, 0, "ZZ\r\n"), "");
	assert_string_equal(say(false, 0, "$2\r\nZZ\r\n"), "");
	assert_string_equal(say(false, 0, GET), "GET x");
	assert_string_equal(say(true, 0, "$1\r\n7\r\n"), "7");
	assert_string_equal(say(true, 9, "ZZ\r\n"), "");
	assert_string_equal(say(true, 0, "$2\r\nZZ\r\n"), "");
	assert_string_equal(say(false, 9, "ZZ\n"), "");
	assert_string_equal(say(false, 0, "vote 3\n"), "vote 3");
}

static void test_old_records(void **)
{
	static const char *const bodies[][2] = {
		{ "{\"type\":\"AUTH\",\"wire_text\":\"ZZ\"}", "{\"type\":\"AUTH\",\"wire_text\":\"(hidden)\"}" },
		{ "{\"from\":1,\"to\":2,\"bytes\":8,\"text\":\"AUTH Z.\\n\"}",
		  "{\"from\":1,\"to\":2,\"bytes\":8,\"text\":\"AUTH (hidden).\\u000a\"}" },
		{ "{\"from\":1,\"to\":2,\"message\":\"\u00dcber...\",\"bytes\":9,\"text\":\"..ber...\\n\"}", NULL },
		{ "{\"type\":\"login\",\"password\":\"whole\"}", NULL },
	};
	static struct old_credentials old;
	for (size_t i = 0; i < ARRAY_LEN(bodies); i++) {
		struct event e = { .seq = i + 1, .kind = EVENT_SEND, .text = slice_of(bodies[i][0]) };
		old_credentials_hide(&old, &e);
		assert_string_equal(e.text.s, bodies[i][bodies[i][1] != NULL]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_the_secret_is_hidden), cmocka_unit_test(test_pieces_and_their_retransmissions),
		cmocka_unit_test(test_a_sample_that_begins_anywhere), cmocka_unit_test(test_old_records),
		cmocka_unit_test(test_a_connection_whose_beginning_was_missed), cmocka_unit_test(test_when_the_context_returns),
	};
	return cmocka_run_group_tests(tests, model_setup, model_teardown);
}

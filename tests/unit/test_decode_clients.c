/* test_decode_clients.c - conversations of real PostgreSQL and NATS clients, recorded by tools/record_packets.py, have
 * the same messages however they are split, and their password is never recorded. */
#include "model.h"

#include "base/json.h"
#include "trace/decode/framing.h"
#include "trace/decode/packet_record.h"
#include "golden.h"

#define PASSWORD "hunter2"

enum { PACKET_HEAD = 3, FILE_MAX = 1 << 20, SPLITS = 40 };

static const char *const clients[] = {
	"postgres-psql", "postgres-psycopg2", "postgres-psycopg3", "postgres-asyncpg", "postgres-pgbench",
	"postgres-refused", "postgres-tls", "postgres-types", "nats-js",
};

struct playback {
	size_t piece_max;      /* 0: as recorded */
	size_t skipped_one_in; /* of the pieces after the first packet, as in a sample; 0: none */
	struct packet_recorder recorder;
	uint32_t seq[2];
	struct buf labels;     /* a line for each packet, with its type */
	struct buf messages;   /* each is followed by "; " */
};

static void record_piece(struct playback *p, int side, struct slice bytes, int retransmission)
{
	const struct packet_summary packet = { .kind = PACKET_DATA, .src = side, .dst = !side, .seq = p->seq[side],
		.is_sampled = true, .retransmission = retransmission, .bytes = bytes.n, .start = bytes };
	struct buf body = BUF_EMPTY;
	packet_record(&body, &p->recorder, &packet, 0);
	assert_null(strstr(buf_cstr(&body), PASSWORD));
	json_t *record = json_loadb(body.s, body.n, 0, NULL);
	const char *name = json_text(record, "name"), *text = json_get_string(record, "message", "(bytes)");
	buf_printf(&p->labels, "%c %-14s %.120s\n", side ? '<' : '>', *name ? name : "-", text);
	if (*name)
		buf_printf(&p->messages, "%s; ", text);
	json_decref(record);
	buf_done(&body);
}

static void play_packet(struct playback *p, int side, struct slice bytes, bool is_first)
{
	for (size_t n; bytes.n; bytes = payload_skip(bytes, n), p->seq[side] += (uint32_t)n) {
		n = p->piece_max ? 1 + (size_t)pick(p->piece_max) : bytes.n;
		n = n < bytes.n ? n : bytes.n;
		bool is_skipped = p->skipped_one_in && !is_first && one_in(p->skipped_one_in);
		if (!is_skipped || one_in(2)) /* only its retransmission is seen */
			record_piece(p, side, (struct slice){ bytes.s, n }, is_skipped);
	}
}

static void play(struct playback *p, const char *client)
{
	struct buf file = BUF_EMPTY;
	char *path = xasprintf("%s/fuzz/corpus/packets/%s", DLAB_TESTS, client);
	assert_int_equal(file_read(path, FILE_MAX, &file, NO_ERROR), 0);
	for (size_t at = 0, n; at < file.n; at += PACKET_HEAD + n) {
		n = big_endian_at(file.s + at + 1, 2);
		play_packet(p, file.s[at], (struct slice){ file.s + at + PACKET_HEAD, n }, at == 0);
	}
	packet_recorder_done(&p->recorder);
	buf_done(&file);
	free(path);
}

static void playback_done(struct playback *p)
{
	buf_done(&p->labels);
	buf_done(&p->messages);
}

static void test_labels(void **)
{
	struct playback p = { 0 };
	for (size_t i = 0; i < ARRAY_LEN(clients); i++) {
		buf_printf(&p.labels, "--- %s\n", clients[i]);
		play(&p, clients[i]);
	}
	assert_true(golden_file_matches(".", "packet-labels", &p.labels));
	playback_done(&p);
}

static int compare_bytes(const void *a, const void *b)
{
	return *(const char *)a - *(const char *)b;
}

/* A packet's subscription comes last in its label, so the order of NATS's messages depends on the packets. */
static const char *comparable_messages(struct playback *p, const char *client)
{
	if (strstr(client, "nats"))
		qsort(p->messages.s, p->messages.n, 1, compare_bytes);
	return buf_cstr(&p->messages);
}

static void test_splitting_changes_no_message(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(clients); i++) {
		struct playback whole = { 0 };
		play(&whole, clients[i]);
		for (uint64_t seed = 0; seed < seeds(SPLITS); seed++) {
			struct playback split = { .piece_max = (size_t)1 << seed % 10 };
			begin_case(seed);
			play(&split, clients[i]);
			assert_string_equal(comparable_messages(&split, clients[i]), comparable_messages(&whole, clients[i]));
			playback_done(&split);
		}
		playback_done(&whole);
	}
}

/* record_piece has the assertion. */
static void test_gaps_reveal_no_password(void **)
{
	for (size_t i = 0; i < ARRAY_LEN(clients); i++)
		for (uint64_t seed = 0; seed < seeds(SPLITS); seed++) {
			struct playback p = { .piece_max = (size_t)32 << seed % 5, .skipped_one_in = 4 };
			begin_case(seed);
			play(&p, clients[i]);
			playback_done(&p);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_labels),
		cmocka_unit_test(test_splitting_changes_no_message),
		cmocka_unit_test(test_gaps_reveal_no_password),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* sockets.c - the lab `sockets`: a line-echo server over raw TCP.
 *
 * The rules that every test rests on:
 *   R1 A line is all bytes up to and with a newline; it goes back unchanged, on the connection it came on.
 *   R2 Nothing of a line goes back before its newline has come.
 *   R3 When the client ends its side, every answer still goes out; an unfinished last line is sent back as it
 *      is; then the node closes.
 *   R4 No client waits for another, and none can end the node.
 * The node is a black box: what is judged came over a connection, or is its exit status or its number of open files. */
#include "claims.h"
#include "compare.h"
#include "kit.h"
#include "live_check.h"
#include "parts/pictures.h"
#include "phase.h"
#include "query.h"
#include "socket_step.h"
#include "sockets.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>

enum {
	ANSWER_MS = 5000,       /* the longest silence while an answer is due */
	START_MS = 10000,       /* for a node to listen again */
	HALVES_MS = 100,        /* between the two halves of a line */
	STALL_MS = 200,         /* nothing went out for so long: the buffers between us and the node are full */
	SPELL_MS = 5,           /* between two bytes of a line that is sent in single bytes */
	CROWD = 100,
	BIG_LINE = 1 << 20,     /* bytes of the long line, without its newline */
	BULK = 8 << 20,         /* more than the kernel's buffers of both ends hold */
	SIMULATED_BULK = 640 << 10,
	BULK_LINE = 1024,
	LEAK_CONNECTIONS = 5000,
	LEAK_RESETS = LEAK_SLACK + 4,
	LEAK_RESETS_MAX = 5 * LEAK_RESETS,
	SILENCE_MS = 1000,      /* of a client in the middle of its line, however fast those go by */
	SIMULATED_SILENCE_MS = 65000,
	RESET_ROUNDS = 20,
	LETTER = 32 << 10,      /* fits into the kernel's buffer of a node that does not read */
	STALL_ROUNDS = 10,
	RESET_STALL_MS = 20
};

#define HINT_READ \
	"read() can return part of a line. Buffer the input of each connection until a newline arrives"
#define HINT_WRITE "write() may accept only part of the data. Check its return value, and send the rest when " \
	"the socket is writable again"
#define HINT_TURNS \
	"do not let one client block the others in read() or write(). Use an event loop, or one thread per connection"
#define HINT_BACKLOG HINT_TURNS ". Also give listen() a backlog of at least 128, or the kernel may drop or " \
	"reset simultaneous connections"
#define HINT_OWN "a client received bytes that it did not send. Give each connection its own buffer"

/* Sends a text and wants the same text back. */
static void echo(struct play *p, struct sock *s, const char *text, const struct demand *d)
{
	play_sock_send(p, s, slice_of(text));
	need_bytes(p, s, slice_of(text), ANSWER_MS, d);
}

/* The node still serves a newcomer. */
static void expect_alive(struct play *p, int node, const struct demand *d)
{
	struct sock *s = play_sock_connect(p, node);
	if (sock_state(s) == SOCK_BROKEN)
		sock_fail_as(p, FINDING_OTHER, s, d,
			play_text(p, "%s could not connect: %s", sock_name(s), strerror(sock_error(s))));
	echo(p, s, "still here?\n", d);
	play_sock_close(p, s);
}

/* Lines of BULK_LINE bytes, each with its number; in the run's arena. */
static struct slice bulk_lines(struct play *p, size_t total)
{
	char *s = arena_alloc(play_arena(p), total + BULK_LINE + 1);
	size_t n = 0;
	for (int i = 1; n < total; i++, n += BULK_LINE) {
		const char *head = play_text(p, "line %d ", i);
		size_t head_n = strlen(head);
		memcpy(s + n, head, head_n);
		memset(s + n + head_n, 'a' + i % 26, BULK_LINE - head_n - 1);
		s[n + BULK_LINE - 1] = '\n';
	}
	return (struct slice){ s, n };
}

/* Enough input to leave the server with unsent output. The simulator's buffers are small, and its system calls slow. */
static size_t overflowing_size(struct play *p)
{
	return play_time_is_exact(p) ? SIMULATED_BULK : BULK;
}

/* What the phases of a test share. */
struct shared {
	struct demand on_exit; /* first, because other tests make a demand their data; unused here */
	struct sock *client, *other;
	int open_files;        /* at the start; -1: unknown */
};

static void watch(struct play *p, const struct event *e)
{
	const struct demand *on_exit = play_data(p);
	if (on_exit && on_exit->rule)
		demand_watch(p, e);
}

/* --- the tests --- */

static void play_one_line(struct play *p)
{
	struct sock *s = need_connection(p, 0);
	echo(p, s, "hello\n", &(struct demand){
		"progress: the server echoes each line",
		"\"hello\\n\" is echoed unchanged, and the connection stays open",
		"send the whole line back, including its newline. If your output is buffered, flush it", RULE_ECHO });
	echo(p, s, "a second line\n", &(struct demand){
		"persistent connections: one connection carries many lines",
		"a second line on the same connection is also echoed",
		"keep reading after each reply, and close the connection only at end of file", RULE_ECHO });
	echo(p, s, "\n", &(struct demand){
		"framing: an empty line is a valid message",
		"a single newline is echoed",
		"do not treat an empty line as end of file. End of file is a read() that returns 0 bytes", RULE_ECHO });
	echo(p, s, "tabs\t, spaces  and\ra return\r\n", &(struct demand){
		"integrity: a line is echoed unchanged",
		"the line is echoed with its spaces, tabs and \"\\r\" intact",
		"do not strip whitespace, and split lines only at \"\\n\"", RULE_BINARY_SAFETY });
	play_sock_close(p, s);
}

static void play_two_in_one(struct play *p)
{
	static const char hint[] = "one read() can return several lines. Echo every complete line in order, and keep the "
		"bytes after the last newline";
	struct sock *s = need_connection(p, 0);
	echo(p, s, "first\nsecond\n", &(struct demand){
		"framing: every line in a packet is echoed",
		"two lines sent in one packet are both echoed, in order",
		hint, RULE_ECHO });
	play_sock_send(p, s, SLICE("third\nfourth\nfif"));
	need_bytes(p, s, SLICE("third\nfourth\n"), ANSWER_MS, &(struct demand){
		"framing: every line in a packet is echoed",
		"the two complete lines are echoed, and the incomplete third line is not",
		hint, RULE_ECHO });
	play_sock_send(p, s, SLICE("th\n"));
	need_bytes(p, s, SLICE("fifth\n"), ANSWER_MS, &(struct demand){
		"framing: an incomplete line is kept for the next read",
		"\"fif\" followed by \"th\\n\" is echoed as the single line \"fifth\\n\"",
		hint, RULE_ECHO });
	play_sock_close(p, s);
}

static void play_byte_by_byte(struct play *p)
{
	static const char line[] = "one byte at a time";
	struct demand d = { "framing: a line ends only at its newline", "no reply until the client sends the newline",
		HINT_READ, RULE_FRAMING };
	struct sock *s = need_connection(p, 0);
	play_sock_send_pieces(p, s, slice_of(line), 1, SPELL_MS);
	if (sock_got(s).n > 0)
		sock_fail_as(p, FINDING_SAFETY, s, &d,
			play_text(p, "%s received %s before sending a newline", sock_name(s), say_bytes(p, sock_got(s))));
	if (sock_state(s) != SOCK_OPEN)
		sock_fail_as(p, FINDING_OTHER, s, &d, play_text(p, "before the newline was sent, %s", say_stopped(p, s, 0)));
	play_sock_send(p, s, SLICE("\n"));
	d.expected = "the whole line is echoed once, after its newline";
	need_bytes(p, s, SLICE("one byte at a time\n"), ANSWER_MS, &d);
	play_sock_send_pieces(p, s, SLICE("and\nagain\n"), 1, SPELL_MS);
	d.expected = "two lines sent one byte at a time are both echoed";
	need_bytes(p, s, SLICE("and\nagain\n"), ANSWER_MS, &d);
	play_sock_close(p, s);
}

struct crowd {
	struct sock *socks[CROWD];
	struct slice lines[CROWD];
	size_t n;
};

static bool crowd_is_answered(void *arg)
{
	const struct crowd *c = arg;
	for (size_t i = 0; i < c->n; i++)
		if (sock_state(c->socks[i]) == SOCK_OPEN && sock_got(c->socks[i]).n < c->lines[i].n)
			return false;
	return true;
}

static size_t crowd_count_answered(const struct crowd *c)
{
	size_t n = 0;
	for (size_t i = 0; i < c->n; i++)
		n += slice_eq(sock_got(c->socks[i]), c->lines[i]);
	return n;
}

/* Everybody has the right answer, and takes it. */
static void crowd_expect(struct play *p, struct crowd *c, const struct demand *d)
{
	play_sock_wait(p, crowd_is_answered, c, ANSWER_MS);
	size_t answered = crowd_count_answered(c);
	play_sock_note(p, 0, "%zu of %zu connections received their reply", answered, c->n);
	for (size_t i = 0; i < c->n; i++) {
		const char *seen = say_instead(p, c->socks[i], c->lines[i], ANSWER_MS);
		enum finding_kind kind = sock_failure_kind(c->socks[i], c->lines[i]);
		struct demand mixed = { d->rule, d->expected, HINT_OWN, RULE_ISOLATION };
		if (seen)
			sock_fail_as(p, kind, c->socks[i], kind == FINDING_SAFETY ? &mixed : d,
				play_text(p, "%zu of %zu connections received their reply; %s", answered, c->n, seen));
		sock_take(c->socks[i], c->lines[i].n);
	}
}

static bool crowd_has_input(void *arg)
{
	const struct crowd *c = arg;
	for (size_t i = 0; i < c->n; i++)
		if (sock_got(c->socks[i]).n > 0)
			return true;
	return false;
}

static void crowd_connect(struct play *p, struct crowd *c, size_t n, const struct demand *d)
{
	c->n = n;
	size_t made = play_sock_connect_many(p, 0, c->socks, n);
	for (size_t i = 0; made < n && i < n; i++)
		if (sock_state(c->socks[i]) == SOCK_BROKEN)
			sock_fail_as(p, FINDING_OTHER, c->socks[i], d, play_text(p, "only %zu of %zu clients could connect; %s: %s",
				made, n, sock_name(c->socks[i]), strerror(sock_error(c->socks[i]))));
}

static void play_many_clients(struct play *p)
{
	struct demand d = {
		"concurrency: no client blocks another",
		"each of 100 concurrent connections gets its own line back",
		HINT_BACKLOG, RULE_CONCURRENCY };
	struct demand early = {
		"framing: a line ends only at its newline",
		"no replies yet, because each client has sent only half a line",
		HINT_READ, RULE_FRAMING };
	struct crowd c;
	crowd_connect(p, &c, CROWD, &d);
	/* First half of every line, then the second halves from the last client to the first. */
	for (size_t i = 0; i < c.n; i++) {
		c.lines[i] = slice_of(play_text(p, "I am client %zu of %d\n", i + 1, CROWD));
		play_sock_send(p, c.socks[i], (struct slice){ c.lines[i].s, 5 });
	}
	play_sock_note(p, 0, "every client has sent half a line");
	/* So that the halves are read before the rest comes; a node that is slower only has it easier. */
	play_sock_wait(p, crowd_has_input, &c, HALVES_MS);
	for (size_t i = 0; i < c.n; i++)
		if (sock_got(c.socks[i]).n > 0)
			sock_fail_as(p, FINDING_SAFETY, c.socks[i], &early, play_text(p, "%s sent only half a line but received %s",
				sock_name(c.socks[i]), say_bytes(p, sock_got(c.socks[i]))));
	for (size_t i = c.n; i-- > 0;)
		play_sock_send(p, c.socks[i], (struct slice){ c.lines[i].s + 5, c.lines[i].n - 5 });
	play_sock_note(p, 0, "the clients have completed their lines, in reverse order");
	crowd_expect(p, &c, &d);
	play_sock_close_many(p, c.socks, c.n);
}

/* A fast server accepts connections as they come, so only a pause shows how many of them can wait. */
static void connect_during_pause(struct play *p)
{
	static const struct demand d = { "concurrency: 100 connections can wait to be accepted",
		"100 clients connect while the server is paused, and each then gets its line back",
		"the kernel completes only as many connections as the backlog allows. Is the argument of listen() at least 128?",
		RULE_CONCURRENCY };
	struct crowd c;
	if (play_time_is_exact(p)) {
		play_skip(p, NULL, "the simulator does not limit the backlog");
		return;
	}
	play_fault(p, (struct fault){ .kind = FAULT_PAUSE, .from = lane_bit(0) });
	crowd_connect(p, &c, CROWD, &d);
	play_fault(p, (struct fault){ .kind = FAULT_RESUME, .from = lane_bit(0) });
	for (size_t i = 0; i < c.n; i++) {
		c.lines[i] = slice_of(play_text(p, "client %zu has waited\n", i + 1));
		play_sock_send(p, c.socks[i], c.lines[i]);
	}
	crowd_expect(p, &c, &d);
	play_sock_close_many(p, c.socks, c.n);
}

/* Until all buffers between us and the node are full, or it has taken everything. On a busy machine a node may also
 * stand still because it gets no processor: so it has to answer somebody else meanwhile. */
static void wait_for_brim(struct play *p, struct sock *slow, struct sock *other, const struct demand *d)
{
	uint64_t moved = 0;
	for (int i = 1; i <= STALL_ROUNDS && moved != play_sock_moved(slow); i++) {
		play_sock_stall(p, slow, STALL_MS, ANSWER_MS);
		moved = play_sock_moved(slow);
		echo(p, other, play_text(p, "meanwhile %d\n", i), d);
		play_sock_stall(p, slow, STALL_MS, ANSWER_MS);
	}
}

/* `slow` stalls for the second time, and another client with other lines stalls beside it. */
static void stall_two_readers(struct play *p)
{
	const struct shared *shared = PLAY_STATE(p, struct shared);
	struct sock *slow = shared->client;
	struct slice lines = bulk_lines(p, BULK);
	struct demand d = { "flow control: a slow reader loses no data",
		"two clients that stop reading at the same time, one of them for the second time, both get all of their lines",
		"one slow reader was served correctly. Is the state of a partial write kept for each connection, and reset once "
		"its output is sent? A client may stop reading for any length of time", RULE_SLOW_READERS };
	struct slice first = { lines.s, overflowing_size(p) }, second = { lines.s + BULK_LINE, first.n - BULK_LINE };
	struct sock *another = play_sock_connect_slow(p, 0);
	need_open(p, another);
	play_sock_hold(p, slow);
	play_sock_send(p, slow, first);
	play_sock_send(p, another, second);
	play_sock_stall(p, another, STALL_MS, ANSWER_MS);
	if (play_supports(p, EXACT_TIME, "a stall of over a minute"))
		play_for(p, SIMULATED_SILENCE_MS);
	play_sock_release(p, another);
	need_bytes(p, another, second, ANSWER_MS, &d);
	play_sock_release(p, slow);
	need_bytes(p, slow, first, ANSWER_MS, &d);
	play_sock_close(p, another);
	play_sock_close(p, slow);
	play_sock_close(p, shared->other);
}

static void play_slow_reader(struct play *p)
{
	struct demand d = {
		"isolation: a slow reader does not block other clients",
		"other clients get replies while one client sends 8 MiB without reading",
		"write() blocks when the client is not reading. Use non-blocking sockets with an output buffer, or one thread per "
		"connection", RULE_SLOW_READERS };
	struct slice lines = bulk_lines(p, BULK);
	struct sock *other = need_connection(p, 0);
	struct sock *slow = play_sock_connect_slow(p, 0);
	need_open(p, slow);
	play_sock_send(p, slow, lines);
	wait_for_brim(p, slow, other, &d);
	for (int i = 1; i <= 5; i++)
		echo(p, other, play_text(p, "quick %d\n", i), &d);
	expect_alive(p, 0, &d);
	play_sock_release(p, slow);
	d = (struct demand){
		"flow control: a slow reader loses no data",
		"the client receives all 8 MiB, in order, once it starts reading",
		HINT_WRITE, RULE_SLOW_READERS };
	need_bytes(p, slow, lines, ANSWER_MS, &d);
	*PLAY_STATE(p, struct shared) = (struct shared){ .client = slow, .other = other };
}

static const struct demand half_close = {
	"half-close: the server sends all pending output, then closes",
	"after the client shuts down its sending side, the server echoes both lines and closes",
	"when read() returns 0, the client has stopped sending but can still receive. Send the remaining output, then "
	"close", RULE_HALF_CLOSE };

/* The server is paused while the client half-closes and starts to read. So it finds the end of file and room for output
 * together, while earlier output may still be queued. */
static void half_close_during_pause(struct play *p, struct slice input, const char *rule)
{
	struct sock *s = play_sock_connect_slow(p, 0);
	need_open(p, s);
	play_sock_send(p, s, input);
	play_sock_stall(p, s, RESET_STALL_MS, ANSWER_MS);
	play_fault(p, (struct fault){ .kind = FAULT_PAUSE, .from = lane_bit(0) });
	play_sock_half_close(p, s);
	play_sock_release(p, s);
	play_sock_recv(p, s, input.n, RESET_STALL_MS);
	play_fault(p, (struct fault){ .kind = FAULT_RESUME, .from = lane_bit(0) });
	need_end(p, s, input, ANSWER_MS, &(struct demand){ rule,
		"a client that half-closes while output is queued gets all of its lines in order, then the incomplete last one",
		"at end of file, append the last line to the queued output, and close only when all of it is sent",
		RULE_HALF_CLOSE });
	play_sock_close(p, s);
}

/* A server with backpressure sees the end of file only if the input fits into the buffers, and has output left only if
 * the kernel's do not hold it all. Those sizes vary, so several are tried. Each input ends with an incomplete line. */
static void half_close_without_reading(struct play *p)
{
	enum { FIRST = 448 << 10, STEP = 768 << 10, LAST = 5 << 20, TAIL = 10 };
	const struct demand *d = &half_close;
	struct slice lines = bulk_lines(p, BULK);
	struct demand blocked = {
		"isolation: a slow reader does not block other clients",
		"other clients get replies while one that has half-closed is not reading yet",
		"does the server wait until all remaining output is sent when it sees end of file? Send it like any other output",
		RULE_SLOW_READERS };
	struct demand all = { d->rule,
		"a client that half-closes before it reads gets all of its lines, and the incomplete last one", d->hint,
		RULE_HALF_CLOSE };
	for (size_t n = FIRST; n <= LAST && n <= overflowing_size(p); n += STEP) {
		struct slice input = { lines.s, n + TAIL };
		struct sock *s = play_sock_connect_slow(p, 0);
		need_open(p, s);
		play_sock_send(p, s, input);
		play_sock_half_close(p, s);
		play_sock_stall(p, s, RESET_STALL_MS, ANSWER_MS);
		expect_alive(p, 0, &blocked);
		play_sock_release(p, s);
		need_end(p, s, input, ANSWER_MS, &all);
		play_sock_close(p, s);
		half_close_during_pause(p, input, d->rule);
	}
}

static void play_half_close(struct play *p)
{
	struct demand d = half_close;
	struct sock *s = need_connection(p, 0);
	play_sock_send(p, s, SLICE("one\ntwo\n"));
	play_sock_half_close(p, s);
	need_end(p, s, SLICE("one\ntwo\n"), ANSWER_MS, &d);
	play_sock_close(p, s);

	struct slice lines = bulk_lines(p, BULK);
	d.expected = "after 8 MiB of lines and a half-close, the server echoes everything and closes";
	s = play_sock_connect_slow(p, 0);
	need_open(p, s);
	play_sock_send(p, s, lines);
	play_sock_half_close(p, s);
	play_sock_stall(p, s, STALL_MS, ANSWER_MS);
	play_sock_release(p, s);
	need_end(p, s, lines, ANSWER_MS, &d);
	play_sock_close(p, s);
}

/* Any byte but the newline, from the seed. */
static struct slice random_line(struct play *p, size_t n)
{
	char *s = arena_alloc(play_arena(p), n + 1);
	for (size_t i = 0; i < n; i++) {
		uint64_t c = rng_below(play_rng(p), 255);
		s[i] = (char)(unsigned char)(c < '\n' ? c : c + 1);
	}
	s[n] = '\n';
	return (struct slice){ s, n + 1 };
}

/* Lines that exactly fill a typical buffer, and their neighbours. */
static void echo_boundary_lines(struct play *p)
{
	struct sock *s = PLAY_STATE(p, struct shared)->client;
	for (size_t size = 256; size <= 64 << 10; size *= 2)
		for (size_t n = size - 1; n <= size + 1; n++) {
			struct slice line = random_line(p, n - 1);
			play_sock_send(p, s, line);
			need_bytes(p, s, line, ANSWER_MS, &(struct demand){ "framing: a line can have up to 1 MiB",
				play_text(p, "a line of %zu bytes, including its newline, is echoed in full", n),
				"what happens when a read fills the buffer exactly, or the newline is the first or last byte of a read?",
				RULE_BINARY_SAFETY });
		}
	play_sock_close(p, s);
}

static void play_long_line(struct play *p)
{
	enum { SHORT_BINARY_LINE = 4096 };
	struct demand d = {
		"framing: a line can have up to 1 MiB",
		"a line of 1,048,576 bytes is echoed in full",
		"a fixed-size buffer truncates long lines, so let it grow. If it already grows, check that you do not rescan or "
		"copy the whole buffer on every read, and that no limit stops the reading before the newline",
		RULE_BINARY_SAFETY };
	struct sock *s = need_connection(p, 0);
	char *letters = arena_alloc(play_arena(p), BIG_LINE + 1);
	for (size_t i = 0; i < BIG_LINE; i++)
		letters[i] = (char)('a' + i % 26);
	letters[BIG_LINE] = '\n';
	struct slice line = { letters, BIG_LINE + 1 };
	play_sock_send(p, s, line);
	need_bytes(p, s, line, ANSWER_MS, &d);
	line = random_line(p, SHORT_BINARY_LINE);
	play_sock_send(p, s, line);
	need_bytes(p, s, line, ANSWER_MS, &(struct demand){
		"binary safety: a line can contain any byte",
		"a line of 4,096 random bytes, including zero bytes, is echoed unchanged",
		"treat the input as bytes with a length. Do not decode it, and avoid strlen() and strchr()",
		RULE_BINARY_SAFETY });
	line = random_line(p, BIG_LINE);
	play_sock_send(p, s, line);
	need_bytes(p, s, line, ANSWER_MS, &(struct demand){ d.rule,
		"a second line of 1,048,576 bytes, now random ones, is echoed unchanged",
		"an equally long line and a shorter binary one were echoed, but reads can split each line differently. Does the "
		"server keep reading until the newline, however much input it has buffered?", RULE_BINARY_SAFETY });
	echo(p, s, "short again\n", &d);
	PLAY_STATE(p, struct shared)->client = s;
}

/* How a client can go away in the middle: of its own line, or of the node's answers. Where the client's end has arrived
 * before, a write of the node fails with EPIPE (and SIGPIPE) at once, else with ECONNRESET first. To bring it there the
 * client reads on until the node's system has room for all that it sent; or the node is paused until the client has
 * sent a little, and gone. */
enum vanish { VANISH_IN_LINE, VANISH_BEFORE_ANSWER, VANISH_IN_ANSWER, VANISH_AFTER_HALF_CLOSE, VANISH_BY_CLOSE,
	VANISH_WAYS };

static void vanish(struct play *p, enum vanish way, struct slice lines)
{
	bool slow = way == VANISH_IN_ANSWER || way == VANISH_AFTER_HALF_CLOSE;
	if (way == VANISH_BY_CLOSE)
		play_fault(p, (struct fault){ .kind = FAULT_PAUSE, .from = lane_bit(0) });
	struct sock *s = slow ? play_sock_connect_slow(p, 0) : need_connection(p, 0);
	if (way == VANISH_IN_LINE) {
		play_sock_send(p, s, SLICE("half a li"));
	} else if (slow) {
		need_open(p, s);
		play_sock_send(p, s, lines);
		play_sock_stall(p, s, RESET_STALL_MS, ANSWER_MS);
		if (way == VANISH_AFTER_HALF_CLOSE) {
			play_sock_half_close(p, s);
			play_sock_release(p, s);
			play_sock_end_arrives(p, s, ANSWER_MS);
		}
	} else if (way == VANISH_BEFORE_ANSWER) {
		play_sock_send(p, s, SLICE("a\nb\nc\nd\n"));
	} else {
		play_sock_send(p, s, (struct slice){ lines.s, LETTER });
	}
	if (way != VANISH_BY_CLOSE) {
		play_sock_reset(p, s);
		return;
	}
	play_sock_close(p, s);
	play_fault(p, (struct fault){ .kind = FAULT_RESUME, .from = lane_bit(0) });
}

static void play_reset(struct play *p)
{
	struct demand d = {
		"fault isolation: the server survives a connection reset",
		"the remaining clients get replies after others disconnect abruptly",
		"writing to a closed connection raises SIGPIPE or fails with EPIPE or ECONNRESET, and reading can fail too. Ignore "
		"SIGPIPE, and on an error close only that connection", RULE_RESETS };
	play_set_data(p, &d);
	struct slice lines = bulk_lines(p, BULK);
	struct sock *witness = need_connection(p, 0);
	echo(p, witness, "before\n", &d);
	for (int round = 0; round < RESET_ROUNDS; round++) {
		vanish(p, (enum vanish)(round % VANISH_WAYS), lines);
		echo(p, witness, play_text(p, "after client %d\n", round + 1), &d);
	}
	play_sock_close(p, witness);
	expect_alive(p, 0, &d);
	play_set_data(p, NULL);
}

/* What a batch leaves behind, so that every way to end a connection is walked. */
enum leave { LEAVE_CLOSE, LEAVE_HALF_LINE, LEAVE_HALF_CLOSE, LEAVE_RESET, LEAVE_WAYS };

static void leave(struct play *p, struct sock *s, enum leave way)
{
	if (way == LEAVE_HALF_LINE)
		play_sock_send(p, s, SLICE("unfini"));
	if (way == LEAVE_HALF_CLOSE)
		play_sock_half_close(p, s);
	if (way == LEAVE_RESET)
		play_sock_reset(p, s);
}

static bool crowd_has_ended(void *arg)
{
	const struct crowd *c = arg;
	for (size_t i = 0; i < c->n; i++)
		if (sock_state(c->socks[i]) == SOCK_OPEN)
			return false;
	return true;
}

/* 100 connections: one line each, and away. */
static void leak_batch(struct play *p, int batch, const struct demand *leaks)
{
	/* In the first batch there is nothing yet that could have leaked. */
	const struct demand crowded = { "concurrency: no client blocks another", leaks->expected, HINT_BACKLOG,
		RULE_CONCURRENCY };
	const struct demand *d = batch == 0 ? &crowded : leaks;
	struct crowd c;
	enum leave way = (enum leave)(batch % LEAVE_WAYS);
	crowd_connect(p, &c, CROWD, d);
	for (size_t i = 0; i < c.n; i++) {
		c.lines[i] = slice_of(play_text(p, "connection %zu\n", (size_t)batch * CROWD + i + 1));
		play_sock_send(p, c.socks[i], c.lines[i]);
	}
	crowd_expect(p, &c, d);
	for (size_t i = 0; i < c.n; i++)
		leave(p, c.socks[i], way);
	if (way == LEAVE_HALF_CLOSE && !play_sock_wait(p, crowd_has_ended, &c, ANSWER_MS))
		sock_fail_node(p, 0, d, play_text(p, "the connection was still open %d s after the client's half-close",
			ANSWER_MS / 1000));
	play_sock_close_many(p, c.socks, c.n);
}

/* A slow server gets some resets before it has output waiting, so its leak can stay within the slack. */
static bool leak_is_undecided(struct play *p, int at_start)
{
	int extra = play_open_files(p, 0) - at_start;
	return extra > 1 && extra < LEAK_RESETS; /* the server may not have seen the last reset yet */
}

/* More clients than the slack allows disappear while the server has output for them, so that its send fails. */
static void leak_by_failed_sends(struct play *p)
{
	enum { SIMULATED_BACKLOG = 2 << 20 }; /* a server with backpressure has stopped reading, so only the send fails */
	int before = PLAY_STATE(p, struct shared)->open_files;
	if (before < 0) {
		play_skip(p, NULL, FILES_UNKNOWN);
		return;
	}
	struct slice lines = bulk_lines(p, play_time_is_exact(p) ? SIMULATED_BACKLOG : BULK);
	int clients = 0, at_start = play_open_files(p, 0);
	for (; clients < LEAK_RESETS || (clients < LEAK_RESETS_MAX && leak_is_undecided(p, at_start)); clients++)
		vanish(p, VANISH_IN_ANSWER, lines);
	need_files_closed(p, before, play_text(p, "%d clients that reset their connections without reading", clients),
		"these clients disappeared while output was waiting for them. Does the server close() the socket when a send fails?");
}

static void play_no_leaks(struct play *p)
{
	struct demand d = {
		"resource cleanup: no file descriptor leaks",
		"the server handles 5,000 connections, 100 at a time",
		"close() the socket on every path: end of file, error, reset and thread exit", RULE_NO_LEAKS };
	expect_alive(p, 0, &d);
	struct sock *silent = need_connection(p, 0);
	play_sock_send(p, silent, SLICE("let me "));
	int before = PLAY_STATE(p, struct shared)->open_files = play_open_files(p, 0);
	for (int batch = 0; batch < LEAK_CONNECTIONS / CROWD; batch++)
		leak_batch(p, batch, &d);
	expect_alive(p, 0, &d);
	play_for(p, play_supports(p, EXACT_TIME, "an idle time of over a minute") ? SIMULATED_SILENCE_MS : SILENCE_MS);
	play_sock_send(p, silent, SLICE("think\n"));
	need_bytes(p, silent, SLICE("let me think\n"), ANSWER_MS, &(struct demand){
		"persistent connections: an idle client stays connected",
		"a client that pauses in mid-line while 5,000 others come and go still gets its echo",
		"look for a timeout or cleanup that closed this connection. A client may stay idle indefinitely",
		RULE_IDLE_CLIENTS });
	int after = need_files_closed(p, before, "5,000 connections", d.hint);
	if (before >= 0)
		play_measure(p, "open files after 5,000 connections", after, "files",
			play_text(p, "<= %d", before + LEAK_SLACK));
}

static void echo_awkward_last_lines(struct play *p)
{
	enum { LONG_TAIL = 64 << 10 };
	struct slice tails[] = { SLICE("x"), SLICE(" \r"), SLICE("ab\0cd\xff"), SLICE("whole\n\0"),
		{ random_line(p, LONG_TAIL).s, LONG_TAIL }, { random_line(p, 2 * LONG_TAIL + 1).s, 2 * LONG_TAIL + 1 } };
	for (size_t i = 0; i < ARRAY_LEN(tails); i++) {
		struct sock *s = need_connection(p, 0);
		play_sock_send(p, s, tails[i]);
		play_sock_half_close(p, s);
		need_end(p, s, tails[i], ANSWER_MS, &(struct demand){ "framing: end of file completes the last line",
			play_text(p, "after %s (%zu bytes) and a half-close, the server echoes exactly those bytes and closes",
				say_bytes(p, tails[i]), tails[i].n),
			"a short last line of letters was echoed. Like any line, the last one can be long, and contain spaces "
			"and zero bytes", RULE_END_OF_FILE });
		play_sock_close(p, s);
	}
}

static void play_last_line(struct play *p)
{
	struct demand d = {
		"framing: end of file completes the last line",
		"after \"no newline\" and a half-close, the server echoes exactly those bytes and closes",
		"at end of file, any bytes left in the buffer are the last line. Send them unchanged", RULE_END_OF_FILE };
	struct sock *s = need_connection(p, 0);
	play_sock_send(p, s, SLICE("no newline"));
	play_sock_half_close(p, s);
	need_end(p, s, SLICE("no newline"), ANSWER_MS, &d);
	play_sock_close(p, s);
	s = need_connection(p, 0);
	d.expected = "after a complete line, an incomplete line and a half-close, the server echoes both and closes";
	play_sock_send(p, s, SLICE("whole\nunfinished"));
	play_sock_half_close(p, s);
	need_end(p, s, SLICE("whole\nunfinished"), ANSWER_MS, &d);
	play_sock_close(p, s);
	s = need_connection(p, 0);
	d.expected = "if a client half-closes without sending data, the server closes without sending data";
	play_sock_half_close(p, s);
	need_end(p, s, SLICE_NONE, ANSWER_MS, &d);
	play_sock_close(p, s);
	echo_awkward_last_lines(p);
}

/* True when the node listens again, or has ended instead. */
static bool node_has_started(void *arg)
{
	struct play *p = arg;
	uint64_t now = trace_count(play_trace(p)) + 1, start = last_event(p, EVENT_START, 0, 0, now);
	return last_event(p, EVENT_READY, 0, LANE_NONE, now) > start || last_event(p, EVENT_EXIT, 0, LANE_NONE, now) > start;
}

/* The node is killed with connections open, which then linger in TIME_WAIT at its port. */
static void play_restart(struct play *p)
{
	struct demand d = {
		"crash recovery: the server can restart on the same port immediately",
		"the server listens on the same port after SIGKILL and a restart",
		"closed connections reserve the port for a minute (TIME_WAIT). Set SO_REUSEADDR before bind()", RULE_RESTART };
	struct sock *socks[3];
	for (size_t i = 0; i < ARRAY_LEN(socks); i++) {
		socks[i] = need_connection(p, 0);
		echo(p, socks[i], "hold on\n", &d);
	}
	play_kill(p, 0);
	for (size_t i = 0; i < ARRAY_LEN(socks); i++) {
		play_sock_recv_eof(p, socks[i], ANSWER_MS);
		play_sock_close(p, socks[i]);
	}
	play_set_data(p, &d);
	play_fault(p, (struct fault){ .kind = FAULT_START, .from = lane_bit(0) });
	play_sock_wait(p, node_has_started, p, START_MS);
	expect_alive(p, 0, &d);
	play_set_data(p, NULL);
}

struct ending {
	struct play *p;
	int status;
};

static bool node_has_ended(void *arg)
{
	struct ending *e = arg;
	return play_exit_status(e->p, 0, &e->status);
}

static void play_sigterm(struct play *p)
{
	struct demand killed = {
		"graceful shutdown: the server exits cleanly on SIGTERM",
		"the server exits with status 0 after SIGTERM",
		"by default SIGTERM kills the process. Install a handler that makes the server exit with status 0",
		RULE_SHUTDOWN };
	struct demand runs = {
		killed.rule, killed.expected,
		"what does the server do after SIGTERM? Does your SIGTERM handler stop the server? Is a thread still waiting "
		"for a client, in recv() or send()? If a shell script starts your server, it must use exec so that the signal "
		"reaches the server", RULE_SHUTDOWN };
	struct sock *idle = need_connection(p, 0), *busy = need_connection(p, 0);
	echo(p, idle, "before the signal\n", &killed);
	play_sock_send(p, busy, SLICE("half a li"));
	struct sock *slow = play_sock_connect_slow(p, 0);
	need_open(p, slow);
	play_sock_send(p, slow, bulk_lines(p, overflowing_size(p)));
	play_sock_stall(p, slow, STALL_MS, ANSWER_MS);
	play_signal(p, 0, SIGTERM);
	struct ending e = { p, 0 };
	if (!play_sock_wait(p, node_has_ended, &e, ANSWER_MS))
		sock_fail_node(p, 0, &runs, play_text(p, "%s is still running %d s after SIGTERM", play_node_name(p, 0),
			ANSWER_MS / 1000));
	if (e.status != 0)
		sock_fail_node(p, 0, &killed, play_text(p, "%s got SIGTERM", play_node_name(p, 0)));
	play_sock_close(p, idle);
	play_sock_close(p, busy);
	play_sock_close(p, slow);
}

static const struct part stream = { .id = "stream", .title = "framing a byte stream" },
	many = { .id = "many", .title = "concurrent clients" }, end = { .id = "end", .title = "closing connections" };

#define TEST(PART, ID, TITLE, POINTS, KIND, LIMIT_S, ...) \
	{ .id = ID, .title = TITLE, .points = POINTS, .kind = KIND, .nodes = 1, .limit_ms = (LIMIT_S) * 1000, \
	  .part = &(PART), __VA_ARGS__ }

static const struct test tests[] = {
	TEST(stream, "one-line", "echoes a line", 6, TEST_SAFETY, 30, .play = play_one_line),
	TEST(stream, "two-in-one", "echoes two lines sent in one packet", 8, TEST_SAFETY, 30, .play = play_two_in_one),
	TEST(stream, "byte-by-byte", "reassembles a line sent byte by byte", 10, TEST_SAFETY, 30, .play = play_byte_by_byte),
	TEST(stream, "long-line", "echoes a 1 MiB line", 6, TEST_SAFETY, 90,
		.phases = PHASES(
			{ "long", "lines of 1 MiB, and lines of random bytes", .play = play_long_line },
			{ "boundaries", "lines have the sizes of typical buffers", .play = echo_boundary_lines })),
	TEST(stream, "last-line", "echoes a last line that has no newline", 6, TEST_SAFETY, 30, .play = play_last_line),
	TEST(many, "many-clients", "serves 100 concurrent clients", 10, TEST_LIVENESS, 30,
		.phases = PHASES(
			{ "mid-line", "100 clients are in mid-line at the same time", .play = play_many_clients },
			{ "backlog", "100 clients connect while the server is paused", .play = connect_during_pause })),
	TEST(many, "slow-reader", "is not blocked by a slow reader", 10, TEST_LIVENESS, 300,
		.phases = PHASES(
			{ "one", "one client sends 8 MiB without reading", .play = play_slow_reader },
			{ "two", "two clients stop reading at the same time", .play = stall_two_readers })),
	TEST(end, "half-close", "finishes sending after a half-close", 8, TEST_SAFETY, 180,
		.phases = PHASES(
			{ "pending", "clients half-close after two lines, and after 8 MiB", .play = play_half_close },
			{ "unread", "clients half-close before reading; the server pauses",
				.play = half_close_without_reading })),
	TEST(end, "reset", "survives connection resets", 10, TEST_SAFETY, 90, .play = play_reset),
	TEST(end, "no-leaks", "leaks nothing over 5,000 connections", 10, TEST_SAFETY, 300,
		.phases = PHASES(
			{ "connections", "5,000 connections end while one client stays idle", .play = play_no_leaks },
			{ "failed-sends", "clients reset their connections with replies unread",
				.play = leak_by_failed_sends })),
	TEST(end, "restart", "restarts on the same port immediately", 6, TEST_LIVENESS, 30, .play = play_restart),
	TEST(end, "sigterm", "exits with status 0 on SIGTERM", 6, TEST_LIVENESS, 30, .play = play_sigterm),
	TEST(end, "storm", "serves 400 clients that behave randomly", 4, TEST_SAFETY, 60, .play = play_sock_storm),
	{ .id = NULL },
};

/* --- typed lines --- */

struct typed_line {
	int64_t connection;       /* the latest one, until its first reply or its second send; or 0 */
	const struct event *sent; /* NULL: nothing yet */
};

/* What a connection's event quotes after this verb, with its escapes; SLICE_NONE if it has another verb. */
static struct slice quoted_after(const struct event *e, const char *verb)
{
	const char *open = memchr(e->text.s, '"', e->text.n), *close = memrchr(e->text.s, '"', e->text.n);
	if (!open || open == close || !memmem(e->text.s, (size_t)(open - e->text.s), verb, strlen(verb)))
		return SLICE_NONE;
	return (struct slice){ open + 1, (size_t)(close - open - 1) };
}

/* A typed line has a connection of its own. The trace quotes the first SOCK_QUOTE_MAX bytes in each direction. */
static void watch_typed_lines(struct play *p, const struct event *e)
{
	struct typed_line *line = PLAY_STATE(p, struct typed_line);
	if (e->kind != EVENT_SOCK || !e->arg)
		return;
	if (!memchr(e->text.s, '"', e->text.n) && slice_find(e->text, " " STEP_CONNECTED))
		*line = (struct typed_line){ .connection = e->arg };
	if (e->arg != line->connection)
		return;
	if (quoted_after(e, " " STEP_SENT).s)
		*line = (struct typed_line){ line->sent ? 0 : e->arg, e };
	struct slice got = quoted_after(e, " " STEP_RECEIVED);
	if (!got.s || !line->sent)
		return;
	line->connection = 0;
	struct slice sent = quoted_after(line->sent, " " STEP_SENT);
	if (got.n > sent.n || memcmp(got.s, sent.s, got.n) != 0)
		FAIL(p, .rule = "integrity: a line is echoed unchanged", .lesson_rule = RULE_BINARY_SAFETY,
			.kind = FINDING_SAFETY, .expected = play_text(p, "\"%.*s\" is echoed", SLICE_ARG(sent)),
			.seen = play_text(p, "%.*s", SLICE_ARG(e->text)), .nodes = lane_bit(e->src), .t_ns = e->t_ns,
			.hint = "does the server decode, trim or add to the bytes of a line?",
			.evidence = { line->sent->seq, e->seq });
}

const struct lab lab_sockets = {
	.id = "sockets", .title = "a line-echo server on raw TCP", .stage = 1, .kind = LAB_SOCKETS, .tests = tests,
	.watch = watch,
	.picture = &sockets_picture,
	.live = LIVE_CHECKS({ "integrity of each echo", .watch = watch_typed_lines, .tolerates = FAULT_BIT(FAULT_KILL) }),
	.rules = LESSON_RULES(
		RULE(RULE_LISTENING, "initialization"),
		RULE(RULE_LISTENING, "availability")),
};

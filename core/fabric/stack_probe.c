#include "stack_probe.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/file_list.h"
#include "base/language_table.h"

enum { DUMP_WAIT_MS = 3000, DUMP_BYTES = 64 << 10 };

int stack_probe_env(const struct stack_probe *probe, char **entries)
{
	int n = 0;
	entries[n++] = xstrdup("DLAB_STACKS=1");
	if (probe->has_crash)
		entries[n++] = xstrdup("RUST_BACKTRACE=1");
	if (probe->has_crash || probe->hang.limit_ns)
		entries[n++] = xstrdup("PYTHONFAULTHANDLER=1");
	if (probe->hang.limit_ns && !probe->has_crash) {
		const char *options = getenv("NODE_OPTIONS");
		entries[n++] = xasprintf("NODE_OPTIONS=%s --trace-sigint", options ? options : "");
	}
	return n;
}

int64_t stack_probe_step_limit(const struct stack_probe *probe, int64_t now, int node, int64_t usual_ns)
{
	return probe->hang.limit_ns && probe->hang.node == node && probe->hang.t_ns == now ?
		probe->hang.limit_ns : usual_ns;
}

/* Python, Go and the SDKs for C and Rust write their stack on SIGABRT. */
static int dump_signal(char *const *argv)
{
	struct slice program = slice_of(argv[0]);
	if (slice_ends_with(program, "/java"))
		return SIGQUIT;
	bool is_javascript = slice_ends_with(program, "/node") || slice_ends_with(program, "/nodejs") ||
		word_in(path_extension(argv[0]), NODE_SCRIPT_ENDINGS);
	return is_javascript ? SIGINT : SIGABRT;
}

/* Keeps the newest bytes, because the loop may be printing. False at end of file. */
static bool read_newest(int fd, struct buf *text)
{
	char chunk[16384];
	ssize_t got = read(fd, chunk, sizeof chunk);
	if (text->n > 2 * DUMP_BYTES) {
		memmove(text->s, text->s + text->n - DUMP_BYTES, DUMP_BYTES);
		text->n = DUMP_BYTES;
	}
	if (got > 0)
		buf_add(text, chunk, (size_t)got);
	return got != 0;
}

/* The JVM writes to stdout and keeps running. The others write to stderr and end. */
static void read_dump(int fd, struct buf *text)
{
	struct pollfd ready = { .fd = fd, .events = POLLIN };
	int64_t deadline = clock_ns() + DUMP_WAIT_MS * NS_PER_MS;
	while (clock_ns() < deadline && !strstr(buf_cstr(text), "\nJNI global ref"))
		if (poll(&ready, 1, DUMP_WAIT_MS / 10) > 0 && !read_newest(fd, text))
			return;
}

void stack_probe_interrupt(struct router *r, int64_t now, int node, struct child *c)
{
	struct buf text = BUF_EMPTY;
	int signal_number = dump_signal(r->cluster->argv);
	prlimit(c->pid, RLIMIT_CORE, &(struct rlimit){ 0, 0 }, NULL);
	child_soak_err(c, 0);
	kill(c->pid, signal_number);
	read_dump(signal_number == SIGQUIT ? c->out : c->err, &text);
	router_say(r, now, EVENT_LOG, node, LOG_OF_HANG, buf_as_slice(&text));
	buf_done(&text);
}

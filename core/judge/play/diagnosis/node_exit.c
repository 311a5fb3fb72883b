#include "slips.h"

#include <signal.h>

#include "base/sdk_version.h"
#include "base/shorten.h"
#include "judge/lab/claims.h"
#include "judge/play/kit.h"
#include "verdict/stack_trace.h"

enum { EXCEPTION_COLUMNS = 260, LOG_LINES = 20, LOG_COLUMNS = 200 };

const char *exit_seen(struct play *p, const struct event *exit)
{
	const char *ending = play_text(p, "%s %.*s", play_node_name(p, exit->src), SLICE_ARG(exit->text));
	if (exit->arg == 1000 + SIGKILL || exit->arg == 0)
		return ending;
	struct buf log = BUF_EMPTY, seen = BUF_EMPTY;
	struct stack_reader *reader = stack_reader_new(p->spec->cwd, p->spec->argv, p->spec->box || p->spec->strangers);
	crash_log(&log, p->trace, exit, play_time_is_exact(p));
	json_t *frames = stack_trace_read(reader, buf_as_slice(&log));
	if (shorten_add(&seen, slice_of(stack_trace_exception(reader)), EXCEPTION_COLUMNS, false)) {
		stack_trace_print_place(&seen, frames);
		ending = play_text(p, "%s; %s", buf_cstr(&seen), ending);
	}
	json_decref(frames);
	stack_reader_free(reader);
	buf_done(&log);
	buf_done(&seen);
	return ending;
}

const char *handler_name(struct play *p, const struct event *input)
{
	if (input->kind == EVENT_TIMER)
		return play_text(p, "the timer \"%s\"", play_quote(p, input->text));
	struct slice type = trace_type_name(p->trace, input->type);
	return play_text(p, "%s from %s", type.n ? play_quote(p, type) : "a message", lane_name(&p->lanes, input->src));
}

struct finding hang_finding(struct play *p, const struct event *exit)
{
	const struct event *input = trace_at(p->trace, exit->cause ? exit->cause : exit->seq);
	const char *hint = "a handler must not loop, sleep or block: the node gets no message or timer until it returns. "
		"Wait with a timer or a callback";
	if (!node_uses_sdk(p->spec->cwd, p->spec->argv))
		hint = "does the handler loop or block, or does it return without sending \"done\"?";
	return (struct finding){ .rule = "every handler returns", .nodes = lane_bit(exit->src), .hint = hint,
		.kind = FINDING_OTHER, .expected = play_text(p, "a handler takes at most %d s of real time",
			(int)(p->cluster.step_limit_ns / NS_PER_S)),
		.seen = play_text(p, "%s" EXIT_STUCK ": its handler for %s did not return", play_node_name(p, exit->src),
			handler_name(p, input)),
		.evidence = { exit->seq },
		.property = PROPERTY_PROTOCOL, .subject = SUBJECT("node", play_node_name(p, exit->src), 0),
		.claims = { CLAIM_WRONG(exit->seq, "is stuck in a handler") } };
}

const char *image_library_hint(const struct play *p)
{
	const char *log = p->result->stderr_tail;
	if (!log || !p->ops->in_containers)
		return NULL;
	if (strstr(log, "ModuleNotFoundError") || strstr(log, "ImportError") || strstr(log, UNSTARTED_MARK))
		return "the node ran in a Docker image, which lacks this machine's programs and installed packages. Activate "
			"a virtual environment that has the packages, or choose an image with --image (`dlab guide docker`)";
	bool too_old = strstr(log, ": version `") && strstr(log, "' not found");
	if (!too_old && !strstr(log, "error while loading shared libraries"))
		return NULL;
	return "the node was built for this machine's libraries, which its Docker image lacks. Link it statically, or "
		"choose an image of your distribution with --image (`dlab guide docker` shows both)";
}

char *last_log_lines(const struct trace *t, int node)
{
	uint64_t seqs[LOG_LINES];
	size_t n = 0;
	for (uint64_t s = trace_count(t); s >= 1 && n < LOG_LINES; s--) {
		const struct event *e = trace_at(t, s);
		if (e->kind == EVENT_START && e->src == node && n > 0)
			break;
		if (e->kind == EVENT_LOG && e->src == node)
			seqs[n++] = s;
	}
	struct buf b = BUF_EMPTY;
	while (n > 0) {
		struct slice line = trace_at(t, seqs[--n])->text;
		size_t kept = line.n > LOG_COLUMNS ? shorten_boundary(line, LOG_COLUMNS) : line.n;
		buf_add(&b, line.s, kept);
		buf_str(&b, kept < line.n ? "...\n" : "\n");
	}
	return b.s;
}

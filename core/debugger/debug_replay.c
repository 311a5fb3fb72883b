#include "debug_replay.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/text.h"
#include "fabric/node_start.h"
#include "fabric/traced_step.h"
#include "judge/play/faults/stored_data.h"
#include "process/writes.h"
#include "report/report.h"
#include "trace/byzantine_mark.h"
#include "trace/loops.h"
#include "trace/node_steps.h"

enum { EVENT_COLUMNS = 400, SLOW_STEP_S = 10, EXIT_WAIT_MS = 1000 };

struct replay {
	const struct replay_spec *spec;
	const struct trace *trace;
	const struct lanes *lanes;
	int node;
	const char *name;
	struct debug_node *process;
	struct arena arena;
	struct cluster cluster;
	struct router router;
	struct writes *writes; /* owned; NULL unless a crash interrupts the node's writes */
	struct write_countdown write_crash; /* it has a counter while that fault is set */
	uint64_t timer_id;     /* the message number of the last timer of any node */
	struct timed_replay timed;
	bool keeps_time;       /* it has its own threads and clock, and `timed` paces it */
	bool is_byzantine;
	bool diverged;         /* it was reported; reset at the target */
	bool has_stopped;      /* the debugger has stopped in a handler since the target */
	bool is_over;
	bool exited_early;
};

/* --- what the recording says about the node --- */

/* Release 0.1.0 recorded it in init; later ones, in the start event. */
static struct slice find_config(const struct trace *t)
{
	FOR_TRACE(e, t, 1) {
		struct slice key, value = event_start_config(e);
		if (value.n)
			return value;
		if (e->kind != EVENT_CALL || !json_valid(e->text, NULL) || e->text.s[0] != '{')
			continue;
		for (size_t at = 0; json_member_next(e->text, &at, &key, &value);)
			if (slice_is(key, "config"))
				return value;
		break;
	}
	return SLICE_NONE;
}

/* The crash came in the middle of the node's last step. */
static bool is_torn_write(const struct event *e, int node)
{
	return (event_is_note(e, NOTE_TORN_FILES) || event_is_note(e, NOTE_TORN_SAVES)) && e->why == node;
}

/* --- messages --- */

static void describe(struct buf *b, const struct replay *r, const struct event *e)
{
	struct buf what = BUF_EMPTY;
	if (e->kind == EVENT_TIMER)
		buf_printf(&what, "timer \"%.*s\"", SLICE_ARG(e->text));
	else
		buf_printf(&what, "from %s: %.*s", lane_name(r->lanes, e->src), SLICE_ARG(trace_body(r->trace, e)));
	buf_printf(b, "Event %llu, %s at %.3f s, ", (unsigned long long)e->seq, r->name,
		(double)e->t_ns / (double)NS_PER_S);
	text_add(b, buf_as_slice(&what), EVENT_COLUMNS, false);
	buf_char(b, '\n');
	buf_done(&what);
}

static void warn(const struct replay *r, const char *format, ...) PRINTF_LIKE(2, 3);
static void warn(const struct replay *r, const char *format, ...)
{
	struct buf text = BUF_EMPTY;
	va_list args;
	va_start(args, format);
	buf_vprintf(&text, format, args);
	va_end(args);
	printf("%s%s%s\n", r->spec->style->yellow, buf_cstr(&text), r->spec->style->off);
	fflush(stdout);
	buf_done(&text);
}

static void report_origin(const struct replay *r)
{
	char *why = xasprintf("%s, and may have started the node differently. Run the test again for a new recording.",
		r->spec->origin);
	report_field(stdout, r->spec->style, "why", why);
	free(why);
}

static void report_divergence(struct replay *r, uint64_t step, struct step_difference *d)
{
	r->diverged = true;
	warn(r, "%s diverges from the recording at event %llu:", r->name, (unsigned long long)step);
	report_field(stdout, r->spec->style, "recorded", buf_cstr(&d->recorded));
	report_field(stdout, r->spec->style, "now", buf_cstr(&d->now));
	if (r->spec->origin)
		report_origin(r);
	else if (r->keeps_time)
		report_field(stdout, r->spec->style, "why", "The code has changed, or its timers, threads or randomness behave "
			"differently in real time.\nIt still gets the recorded inputs, but its state may differ from here on.");
	else
		report_field(stdout, r->spec->style, "why", "The code has changed, or it uses its own clock or randomness.\n"
			"It still gets the recorded inputs. Run the test again for a new recording.");
	fflush(stdout);
}

static void report_early_exit(struct replay *r, uint64_t step)
{
	struct debug_node *p = r->process;
	struct buf status = BUF_EMPTY;
	for (int64_t limit = clock_ns() + EXIT_WAIT_MS * NS_PER_MS; !child_reap(&p->child) && clock_ns() < limit;)
		debug_node_poll(p);
	debug_node_poll(p);
	if (p->child.reaped)
		child_print_status(&status, p->child.status);
	else
		buf_str(&status, "closed its stdout");
	if (step == r->spec->target)
		warn(r, "%s %s before it read event %llu.", r->name, buf_cstr(&status), (unsigned long long)step);
	else
		warn(r, "%s diverges from the recording at event %llu: it %s. To stop there:\n    %s --at %llu", r->name,
			(unsigned long long)step, buf_cstr(&status), r->spec->command, (unsigned long long)step);
	report_field(stdout, r->spec->style, "stderr", buf_cstr(&p->log_tail));
	if (r->spec->origin && !r->diverged)
		report_origin(r);
	buf_done(&status);
	r->exited_early = true;
}

/* --- one step --- */

/* False if the node or the session ended before "done". The node's outputs are left in the router's queue. */
static bool read_outputs(struct replay *r, const struct event *input)
{
	struct debug_node *p = r->process;
	int64_t slow_at = clock_ns() + SLOW_STEP_S * NS_PER_S;
	while (!p->quit) {
		struct slice line;
		for (enum line_kind kind;
			(kind = line_next(&p->child.out_buf, LARGE_LINE_MAX_BYTES, false, &line)) != LINE_NONE;)
			if (kind == LINE_WHOLE && router_line(&r->router, input->t_ns, r->node, line))
				return true;
		if (p->closed)
			break;
		debug_node_poll(p);
		if (!p->attached && !p->stopped && clock_ns() > slow_at) {
			warn(r, "%s has not finished event %llu after %d s. Press Ctrl-C, or stop there with --at %llu.", r->name,
				(unsigned long long)input->seq, SLOW_STEP_S, (unsigned long long)input->seq);
			slow_at = INT64_MAX;
		}
	}
	return false;
}

/* Until the debugger has stopped, each step from the target on is announced. */
static int announce(struct replay *r, const struct event *input, struct err *e)
{
	struct buf text = BUF_EMPTY;
	describe(&text, r, input);
	debug_node_describe(r->process, buf_as_slice(&text));
	if (input->seq >= r->spec->target && !r->has_stopped) {
		printf("%s%.*s%s\n", r->spec->style->bold, (int)text.n - 1, text.s, r->spec->style->off);
		fflush(stdout);
	}
	buf_done(&text);
	if (input->seq != r->spec->target)
		return 0;
	r->diverged = false;
	return debug_node_attach(r->process, e);
}

static void check_outputs(struct replay *r, uint64_t step, const struct event *crash)
{
	struct step_difference d = { BUF_EMPTY, BUF_EMPTY };
	bool is_whole = !crash && !step_is_interrupted(r->trace, step);
	if (is_whole && !r->diverged && step_differs(r->trace, step, &r->router, r->is_byzantine, &d))
		report_divergence(r, step, &d);
	for (struct event ignored; router_next(&r->router, &ignored);)
		;
	buf_done(&d.recorded);
	buf_done(&d.now);
}

static bool read_timed_outputs(struct replay *r, const struct event *input)
{
	struct step_difference d = { BUF_EMPTY, BUF_EMPTY };
	bool done = timed_replay_step(&r->timed, input, &d);
	if (d.recorded.n && !r->process->quit)
		report_divergence(r, input->seq, &d);
	buf_done(&d.recorded);
	buf_done(&d.now);
	return done;
}

/* Counts the step's writes as the fabric did, and repeats a crash after one of them. Only the recording decides which
 * step crashes, since the code may have changed. As traced_step_run. */
static int give_input(struct replay *r, const struct event *input, struct slice line)
{
	struct debug_node *p = r->process;
	struct write_countdown *w = &r->write_crash;
	if (!w->counter || p->attached || r->router.node[r->node].phase == NODE_INIT)
		return child_write(&p->child, line.s, line.n);
	struct write_countdown unlimited = { w->counter, UINT32_MAX };
	write_counter_skip(w->counter);
	int rc = traced_step_run(&p->child, (struct user_ids){ 0 }, line,
		step_is_interrupted(r->trace, input->seq) ? w : &unlimited, SLOW_STEP_S * NS_PER_S);
	uint32_t writes = UINT32_MAX - unlimited.writes_left;
	w->writes_left = writes < w->writes_left ? w->writes_left - writes : 1;
	return rc;
}

static int run_step(struct replay *r, const struct event *input, struct slice line, struct err *e)
{
	struct debug_node *p = r->process;
	const struct event *crash = (r->keeps_time ? timed_step_crash : step_crash)(r->trace, input->seq);
	if (announce(r, input, e) != 0)
		return -1;
	int was_killed = p->quit ? 0 : give_input(r, input, line);
	if (was_killed < 0 && errno != EPIPE)
		return err_errno(e, "cannot deliver event %llu", (unsigned long long)input->seq);
	if (was_killed > 0)
		return 0;
	bool done = r->keeps_time ? read_timed_outputs(r, input) : read_outputs(r, input);
	if (!done && !p->quit && !p->attached && (!crash || input->seq == r->spec->target))
		report_early_exit(r, input->seq);
	r->is_over = p->quit || r->exited_early || (!done && p->attached);
	if (r->is_over)
		return 0;
	if (!r->keeps_time)
		check_outputs(r, input->seq, crash);
	r->has_stopped |= p->attached && (p->stopped || p->spec.external);
	if (p->attached && !r->has_stopped)
		warn(r, "%s ran none of your code for event %llu: it has no handler, or it came too late. Continuing.", r->name,
			(unsigned long long)input->seq);
	p->stopped &= p->attached;
	return 0;
}

/* --- the node's events --- */

static int start(struct replay *r, const struct event *init, struct err *e)
{
	char **env = node_environment(&r->router, init->t_ns, r->node);
	if (r->keeps_time)
		timed_replay_start(&r->timed, init, env);
	if (r->writes)
		writes_start(r->writes);
	int rc = debug_node_start(r->process, env, e);
	command_free(env);
	r->router.messages = init->msg - 1;
	return rc == 0 ? run_step(r, init, router_start(&r->router, init->t_ns, r->node), e) : -1;
}

static int deliver(struct replay *r, const struct event *input, struct err *e)
{
	struct link_item item = { .kind = input->kind == EVENT_TIMER ? ITEM_TIMER : ITEM_MESSAGE, .msg = input->msg,
		.body = trace_body(r->trace, input), .src = input->src, .dst = input->dst };
	struct slice line;
	int node;
	if (r->spec->as_maelstrom && input->kind == EVENT_RECV && input->arg >= 0 && input->arg < lanes_count(r->lanes)) {
		item.has_alias = true; /* the sender used another lane's name */
		item.alias = (int32_t)input->arg;
	}
	if (item.kind == ITEM_TIMER) {
		link_timer(r->router.link, input->t_ns, r->node, item.body, -1); /* frees its place in the table */
		r->router.messages = r->timer_id - 1;
	}
	r->router.node[r->node].phase = NODE_READY; /* the recording decides when the node takes input */
	if (!router_deliver(&r->router, input->t_ns, &item, &node, &line))
		return 0;
	if (r->writes)
		(r->write_crash.counter ? writes_start : writes_step)(r->writes); /* as in sim_begin_step */
	return run_step(r, input, line, e);
}

static void stop(struct replay *r, const struct event *exit)
{
	if (!r->process->attached) {
		debug_node_kill(r->process);
		router_exit(&r->router, exit->t_ns, r->node, exit->arg, exit->why, exit->text);
		return;
	}
	struct buf text = BUF_EMPTY;
	text_add(&text, exit->text, EVENT_COLUMNS, false);
	printf("The replay ends here: in the recording, %s %s (event %llu).\n", r->name, buf_cstr(&text),
		(unsigned long long)exit->seq);
	buf_done(&text);
	r->is_over = true;
	for (uint64_t seq = exit->seq; seq <= trace_count(r->trace); seq++)
		if (step_receiver(r->lanes, trace_at(r->trace, seq)) == r->node) {
			printf("To debug its restart:\n    %s --at %llu\n", r->spec->command, (unsigned long long)seq);
			break;
		}
}

static void set_write_crash(struct replay *r, uint32_t writes)
{
	char *folder = node_data_dir(&r->cluster, r->node);
	write_counter_free(r->write_crash.counter);
	r->write_crash = (struct write_countdown){ writes && !r->keeps_time ? write_counter_new(folder) : NULL, writes };
	free(folder);
}

static void repeat_fault(struct replay *r, const struct event *event)
{
	struct fault faults[2];
	if (!event_faults(r->lanes, event, faults))
		return;
	if (fault_is_of_clocks(faults->kind))
		router_clock_fault(&r->router, event->t_ns, faults);
	else if (faults->kind == FAULT_WRITECRASH && (faults->from & lane_bit(r->node)))
		set_write_crash(r, faults->number);
}

static void warn_of_other_files(const struct replay *r, const struct event *event, const char *what)
{
	warn(r, "The replay cannot repeat %s at event %llu, so the files of %s may differ from here on.", what,
		(unsigned long long)event->seq, r->name);
}

static void end_write_crash(struct replay *r, const struct event *crash)
{
	if (!r->write_crash.counter)
		warn_of_other_files(r, crash, "the crash between two writes");
	set_write_crash(r, 0);
}

static void damage_files(struct replay *r, const struct event *note)
{
	char *folder = node_data_dir(&r->cluster, r->node);
	if (!stored_data_repeat_damage(folder, note->text))
		warn_of_other_files(r, note, "the damage");
	free(folder);
}

static int tear_writes(struct replay *r, struct err *e)
{
	struct err failure = { "" };
	struct buf ignored = BUF_EMPTY;
	if (r->writes && writes_several(r->writes))
		writes_tear(r->writes, &ignored, &failure);
	buf_done(&ignored);
	return *failure.text ? err_set(e, "%s", failure.text) : 0;
}

static int replay_event(struct replay *r, const struct event *event, struct err *e)
{
	if (event->kind == EVENT_TIMER) /* timers have the message numbers that the trace skips */
		while (trace_message(r->trace, ++r->timer_id))
			;
	if (step_receiver(r->lanes, event) == r->node)
		return r->process->child.pid ? deliver(r, event, e) : start(r, event, e);
	if (event->kind == EVENT_EXIT && event->src == r->node)
		stop(r, event);
	else if (event->kind == EVENT_FAULT)
		repeat_fault(r, event);
	else if (is_torn_write(event, r->node))
		return tear_writes(r, e);
	else if (event_is_note(event, NOTE_OVERWRITTEN) && event->why == r->node)
		damage_files(r, event);
	else if (event->kind == EVENT_KILL && event->arg == FAULT_WRITECRASH && event->src == r->node)
		end_write_crash(r, event);
	return 0;
}

/* --- the whole replay --- */

static uint16_t no_type(void *, struct slice)
{
	return 0;
}

static void survey(struct replay *r)
{
	r->router.node[r->node].keeps_time = r->keeps_time = !steps_are_lockstep(r->trace);
	r->timed = (struct timed_replay){ .trace = r->trace, .router = &r->router, .process = r->process, .node = r->node };
	FOR_TRACE(e, r->trace, 1) {
		r->is_byzantine |= e->src == r->node && event_is_lie(e);
		if (is_torn_write(e, r->node)) {
			char *folder = node_data_dir(&r->cluster, r->node);
			r->writes = r->writes ? r->writes : writes_watch(folder);
			if (e->arg == NOTE_TORN_SAVES)
				writes_watch_saves(folder);
			free(folder);
		}
	}
}

static bool ran_as_twins(const struct trace *t, int node)
{
	for (uint64_t seq = 1; seq <= trace_count(t); seq++)
		if (trace_at(t, seq)->src == node && event_is_by_twin(trace_at(t, seq)))
			return true;
	return false;
}

int debug_replay(const struct replay_spec *spec, struct debug_node *process, struct err *e)
{
	int node = trace_at(spec->trace, spec->target)->dst;
	if (ran_as_twins(spec->trace, node))
		return err_set(e, "%s was Byzantine in this run, and ran as two processes. Debug one of the correct nodes",
			lane_name(trace_lanes(spec->trace), node));
	struct replay *r = xmalloc(sizeof *r);
	*r = (struct replay){ .spec = spec, .trace = spec->trace, .lanes = trace_lanes(spec->trace), .process = process,
		.node = node };
	r->name = lane_name(r->lanes, r->node);
	arena_init(&r->arena);
	r->cluster = (struct cluster){ .lanes = r->lanes, .arena = &r->arena, .argv = spec->argv, .cwd = process->spec.cwd,
		.data_root = process->spec.folder, .config = find_config(r->trace), .large_lines = true, .seed = spec->seed,
		.has_disks = spec->has_disks, .as_maelstrom = spec->as_maelstrom, .marker = "debug", .type_of = no_type };
	router_init(&r->router, &r->cluster, true, false);
	survey(r);
	int rc = 0;
	for (uint64_t seq = 1; seq <= trace_count(r->trace) && rc == 0 && !r->is_over; seq++)
		rc = replay_event(r, trace_at(r->trace, seq), e);
	if (rc == 0 && !r->is_over)
		printf("The replay ends here: the recording has no more input for %s.\n", r->name);
	if (rc == 0)
		debug_node_finish(process);
	rc = rc == 0 && r->exited_early ? 1 : rc;
	writes_free(r->writes);
	write_counter_free(r->write_crash.counter);
	router_done(&r->router);
	arena_done(&r->arena);
	free(r);
	return rc;
}

#include "served_run.h"

#include <stdio.h>
#include <stdlib.h>

#include "judge/play/live/full_trace.h"
#include "judge/play/live/monitor.h"
#include "judge/play/live/test_fork.h"

static const char full_trace_notice[] =
	"The trace is full. dlab keeps serving, but no longer records outside requests\n"
	"or messages between nodes, checks rules, or sends the steady load.";

void trace_limit_init(struct trace_limit *t, struct live_commands *commands)
{
	const char *setting = getenv("DLAB_TRACE_LIMIT");
	int64_t events;
	bool is_lower = setting && slice_int(slice_of(setting), &events) && events >= 0 && events < SERVED_EVENTS_MAX;
	*t = (struct trace_limit){ .commands = commands, .events = is_lower ? (uint64_t)events : SERVED_EVENTS_MAX };
}

static bool is_trace_full(const struct trace_limit *t, const struct play *p)
{
	size_t bytes = trace_memory(p->trace) + p->arena.total;
	return trace_count(p->trace) >= t->events || bytes >= (size_t)SERVED_TRACE_MB << 20;
}

static void stop_recording(struct trace_limit *t, struct play *p, json_t *status)
{
	const char *now = play_text(p, "%lld", (long long)play_now(p));
	test_fork_change(p); /* a test's checks must not judge an incomplete trace */
	monitor_stop(p, "the trace is full");
	play_note(p, "the trace is incomplete from here on");
	store_describe(p->store, &(struct store_pair){ STORE_TRACE_FULL, slice_of(now) }, 1);
	json_object_set_new(status, "notice", json_string(full_trace_notice));
	printf("%s\n", full_trace_notice);
	t->full = full_trace_begin(p);
}

void trace_limit_step(struct trace_limit *t, json_t *status)
{
	struct play *p = t->commands->play;
	if (!t->full && p->ops->move_texts && is_trace_full(t, p))
		stop_recording(t, p, status);
	if (!t->full)
		return;
	if (t->commands->load.is_on) { /* its requests are part of the history */
		struct run_state state = live_state(t->commands);
		(void)live_load_set(&t->commands->load, p, &state, SLICE("off"), &(struct err){ "" });
	}
	full_trace_collect(p);
}

void trace_limit_done(struct trace_limit *t)
{
	full_trace_free(t->full);
}

#include "twin.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/array.h"
#include "base/files.h"
#include "base/shorten.h"
#include "base/subprocess.h"
#include "judge/play/live/monitor.h"
#include "runner/jobs.h"
#include "trace/node_steps.h"
#include "verdict/live_report.h"
#include "twin_comparison.h"

/* The protocol is one line each way:
 *
 *     to the twin     TIME PLACE ORDER :LINE
 *     from the twin   {t_ns, judge_in_ms, replies: {NUMBER: text}, news, and report if that has changed};
 *                     at last {failed} */

enum { SLICE_MS = 20, PRINTS_PER_EVENT = 1 << 20, QUOTE_COLUMNS = 200, READ_BYTES = 4096 };

/* --- in both processes --- */

/* How far a run is within its present instant, which may have many events. Prints count only after the last other
 * event, so that a version with more prints gets each command at the same point. */
static int64_t place_in_instant(struct play *p)
{
	int64_t place = 0;
	for (uint64_t seq = trace_count(p->trace); seq > 0 && trace_at(p->trace, seq)->t_ns == play_now(p); seq--) {
		bool is_print = trace_at(p->trace, seq)->kind == EVENT_LOG || trace_at(p->trace, seq)->kind == EVENT_SHOW;
		place += is_print ? place < PRINTS_PER_EVENT : PRINTS_PER_EVENT;
	}
	return place;
}

static void set_text(json_t *by_number, size_t number, struct buf *text)
{
	char key[24];
	snprintf(key, sizeof key, "%zu", number);
	json_object_set_new(by_number, key, json_string_nocheck(buf_cstr(text)));
	buf_done(text);
}

static void add_reply(struct twin *t, size_t number, struct slice answer)
{
	struct buf text = BUF_EMPTY;
	twin_print_reply(&text, answer);
	set_text(t->replies, number, &text);
}

/* A fault counts as a request without a reply, because a request to a node that is down in one run has no op either. */
void twin_note_effect(struct twin *t, struct play *p, struct slice line, const struct live_effect *effect)
{
	if (!t->is_running)
		return;
	struct buf request = BUF_EMPTY;
	shorten_add(&request, line, QUOTE_COLUMNS, false);
	set_text(t->requests, ++t->commands, &request);
	if (effect->op)
		ARENA_APPEND(&p->arena, t->open, t->open_n, t->open_cap, { effect->op, t->commands });
	else
		add_reply(t, t->commands, effect->socket_reply);
}

static void collect_replies(struct twin *t, enum twin_order order)
{
	size_t still_open = 0;
	for (size_t i = 0; i < t->open_n; i++)
		if (t->open[i].op->status == OP_PENDING && order != TWIN_CONCLUDES)
			t->open[still_open++] = t->open[i];
		else
			add_reply(t, t->open[i].number, t->open[i].op->answer);
	t->open_n = still_open;
}

/* Frees the text. If the other process has ended, the next read says so. */
static void send_line(struct twin *t, struct buf *text)
{
	buf_char(text, '\n');
	file_write_all(t->socket, buf_as_slice(text));
	buf_done(text);
}

/* The other process writes only one line before it reads. A watchdog's signal may interrupt the wait. */
static bool receive_line(struct twin *t)
{
	for (t->line.n = 0; !t->line.n || t->line.s[t->line.n - 1] != '\n';) {
		buf_room(&t->line, READ_BYTES);
		ssize_t n = TEMP_FAILURE_RETRY(read(t->socket, t->line.s + t->line.n, READ_BYTES));
		if (n <= 0)
			return false;
		t->line.n += (size_t)n;
	}
	return true;
}

/* --- in the twin --- */

/* It pauses where the first run has, because the timers of a real server may fire microseconds earlier at a pause. */
static bool advance(struct play *p, int64_t until_ns)
{
	int64_t pause_ns = play_now(p) + SLICE_MS * NS_PER_MS;
	return play_pump_one(p, pause_ns < until_ns ? pause_ns : until_ns) || pause_ns < until_ns;
}

/* Takes the answer. */
static void answer_with(struct twin *t, json_t *answer)
{
	struct buf text = BUF_EMPTY;
	json_print(&text, answer);
	send_line(t, &text);
	json_decref(answer);
}

static void store_report(struct play *p, json_t *report)
{
	struct twin *t = p->spec->watch_ctx;
	struct style plain = style_of(stdout);
	if (t->exit && !p->cluster.has_disks) /* stopping on damaged data is correct */
		json_object_set_new(report, "failed", json_sprintf("%s exited", play_node_name(p, t->exit->src)));
	live_notices_update(&t->notices, p, report, &plain);
	t->has_new_report = true;
}

static void notice_exit(void *twin, const struct trace *trace, const struct event *e)
{
	struct twin *t = twin;
	if (e->kind != EVENT_EXIT || !step_behind(trace, e->seq, e->src))
		return;
	t->exit = t->exit ? t->exit : trace_at(trace, e->seq);
	buf_printf(&t->news, "In the twin, %s %.*s at %.3f s.\n", lane_name(trace_lanes(trace), e->src), SLICE_ARG(e->text),
		event_seconds(e));
}

static void answer_order(struct twin *t, struct play *p, enum twin_order order)
{
	if (order >= TWIN_JUDGES)
		monitor_judge(p);
	if (order >= TWIN_JUDGES && t->exit)
		store_report(p, play_keep_json(p, json_deep_copy(monitor_report(p))));
	int judge_in_ms = monitor_judge_if_due(p);
	if (order >= TWIN_PUBLISHES && p->store)
		store_reached(p->store, play_now(p));
	collect_replies(t, order);
	answer_with(t, json_pack("{s:I,s:i,s:O,s:O*,s:s}", "t_ns", (json_int_t)play_now(p), "judge_in_ms", judge_in_ms,
		"replies", t->replies, "report", t->has_new_report ? t->notices.report : NULL, "news", buf_cstr(&t->news)));
	t->news.n = 0;
	t->has_new_report = false;
	json_object_clear(t->replies);
	json_object_clear(t->requests);
}

/* A command that does not apply here, such as starting a node that is up, changes nothing. */
static void follow(struct play *p)
{
	struct twin *t = p->spec->watch_ctx;
	struct live_commands *commands = arena_zero(&p->arena, sizeof *commands);
	struct live_effect effect = { 0 };
	commands->play = p;
	p->unjudged = true;
	for (int i = 0; i < NODES_MAX; i++)
		p->node[i].may_end = true;
	monitor_begin(p, live_state(commands).lab, MONITOR_REPORTS);
	while (receive_line(t)) {
		char *rest = t->line.s;
		int64_t t_ns = strtoll(rest, &rest, 10), place = strtoll(rest, &rest, 10);
		enum twin_order order = (enum twin_order)strtol(rest, &rest, 10);
		struct slice line = { rest + 2, (size_t)(t->line.s + t->line.n - rest - 3) }; /* between " :" and the newline */
		while ((play_now(p) < t_ns || (play_now(p) == t_ns && place_in_instant(p) < place)) && advance(p, t_ns))
			;
		if (line.n) {
			(void)live_execute(commands, arena_copy(&p->arena, line), &effect, &(struct err){ "" });
			twin_note_effect(t, p, line, &effect);
		}
		while (order == TWIN_AWAITS && effect.op && effect.op->status == OP_PENDING)
			advance(p, INT64_MAX);
		answer_order(t, p, order);
	}
}

[[noreturn]] static void run_twin(struct twin *t, struct run_spec spec)
{
	struct test test = *spec.test;
	struct result r;
	struct err e = { "" };
	test.play = follow;
	spec.test = &test;
	spec.store_live = spec.store_path;
	spec.watch = notice_exit;
	spec.watch_ctx = t;
	spec.on_report = store_report;
	bool has_run = jobs_run_one(&spec, &r, &e, NULL, NULL) == 0;
	struct buf why = BUF_EMPTY;
	buf_printf(&why, "%s%s%s", !has_run ? e.text : r.seen ? r.seen : r.rule, r.stderr_tail ? "\n" : "",
		r.stderr_tail ? r.stderr_tail : "");
	answer_with(t, json_pack("{s:s?}", "failed", why.s));
	_exit(0);
}

/* --- in the first run --- */

/* The end of a run kills all descendants of its process (guard.h), so the twin becomes an orphan. It ends by itself
 * when its socket is closed. */
int twin_start(struct twin *t, const struct run_spec *spec, struct err *e)
{
	int ends[2];
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
		return err_errno(e, "cannot start the twin");
	fflush(stdout);
	prctl(PR_SET_CHILD_SUBREAPER, 0);
	pid_t pid = subprocess_fork(&(struct subprocess){ .in = DEV_NULL, .out = DEV_NULL, .err = DEV_NULL,
		.own_session = true });
	close(ends[pid != 0]);
	*t = (struct twin){ .socket = ends[pid == 0], .is_running = pid >= 0, .requests = json_object(),
		.replies = json_object(), .twin_replies = json_object(), .report = json_object() };
	if (pid == 0 && fork() == 0)
		run_twin(t, *spec);
	if (pid == 0)
		_exit(0);
	if (pid < 0)
		return err_errno(e, "cannot start the twin");
	subprocess_wait(pid);
	return 0;
}

static void give_order(struct twin *t, struct play *p, struct slice line, enum twin_order order)
{
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%lld %lld %d :", (long long)play_now(p), (long long)place_in_instant(p), (int)order);
	buf_slice(&text, line);
	send_line(t, &text);
	json_t *answer = receive_line(t) ? json_loadb(t->line.s, t->line.n, JSON_ALLOW_NUL, NULL) : NULL;
	json_object_update(t->twin_replies, json_get(answer, "replies"));
	json_object_update(t->report, json_get(answer, "report"));
	buf_str(&t->news, json_text(answer, "news"));
	t->t_ns = json_get_int(answer, "t_ns", -1);
	t->judge_in_ms = (int)json_get_int(answer, "judge_in_ms", -1);
	if (t->t_ns < 0) {
		const char *why = json_get_string(answer, "failed", "its process has ended");
		json_object_set_new(t->report, "failed", json_string(why));
		buf_printf(&t->news, "The twin has stopped: %s\n", why);
		t->is_running = false;
	}
	json_decref(answer);
}

static void add_sides(struct twin *t, const char *own, const char *of_twin)
{
	buf_printf(&t->news, "  " TWIN_FIRST_NAME "  %s\n  " TWIN_SECOND_NAME "  %s\n", own, of_twin);
}

static void compare_replies(struct twin *t)
{
	const char *number;
	json_t *own;
	void *next;
	json_object_foreach_safe(t->replies, next, number, own) {
		const json_t *of_twin = json_get(t->twin_replies, number);
		if (!of_twin)
			continue;
		if (!json_equal(own, of_twin)) {
			buf_printf(&t->news, "The replies to `%s` differ:\n", json_text(t->requests, number));
			add_sides(t, json_string_value(own), json_string_value(of_twin));
		}
		json_object_del(t->requests, number);
		json_object_del(t->twin_replies, number);
		json_object_del(t->replies, number);
	}
}

static int sides_with_violation(const struct twin *t, const struct play *p)
{
	return (json_get(monitor_report(p), "violation") != NULL) + (json_get(t->report, "violation") != NULL);
}

/* A long history is judged in the background, so one side may only be slower to find the same violation. */
static void compare_verdicts(struct twin *t, struct play *p)
{
	if (!t->is_running || sides_with_violation(t, p) == t->told_violations)
		return;
	monitor_judge(p);
	give_order(t, p, SLICE_NONE, TWIN_JUDGES);
	t->told_violations = sides_with_violation(t, p);
	const json_t *own = json_get(monitor_report(p), "violation"), *of_twin = json_get(t->report, "violation");
	struct buf texts[2] = {};
	violation_print_summary(&texts[0], own);
	violation_print_summary(&texts[1], of_twin);
	if (strcmp(json_text(own, "rule"), json_text(of_twin, "rule")) == 0) {
		buf_str(&t->news, "Both sides have broken this rule.\n");
	} else if (t->is_running) {
		buf_str(&t->news, "The verdicts differ:\n");
		add_sides(t, own ? buf_cstr(&texts[0]) : TWIN_NO_VIOLATION, of_twin ? buf_cstr(&texts[1]) : TWIN_NO_VIOLATION);
	}
	buf_done(&texts[0]);
	buf_done(&texts[1]);
}

void twin_meet(struct twin *t, struct play *p, struct slice line, enum twin_order order)
{
	if (!t->is_running)
		return;
	give_order(t, p, line, order);
	collect_replies(t, order);
	compare_replies(t);
	if (!line.n) /* or the twin would be one command ahead */
		compare_verdicts(t, p);
}

void twin_stop(struct twin *t)
{
	if (t->is_running && shutdown(t->socket, SHUT_WR) == 0)
		receive_line(t); /* its last words, which follow the end of its run */
	if (t->report)
		close(t->socket);
	json_decref(t->requests);
	json_decref(t->replies);
	json_decref(t->twin_replies);
	json_decref(t->report);
	buf_done(&t->line);
	buf_done(&t->news);
	*t = (struct twin){ 0 };
}

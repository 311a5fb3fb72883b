
#include <math.h>

#include "base/array.h"
#include "base/text.h"
#include "judge/play/live/live_load.h"
#include "judge/play/live/monitor.h"
#include "trace/field.h"
#include "trace/loops.h"
#include "bench.h"

enum {
	WARM_UP_ROUNDS = 2,
	WARM_UP_REQUESTS = 20,         /* the first few may all be reads, which some nodes serve without a leader */
	FEWEST_ROUNDS = 4, FEWEST_REQUESTS = 100,
	USUAL_MS = 2000, AMPLE_REQUESTS = 10000, BRIEF_MS = 500, BRIEF_REQUESTS = 1000,
	RATE_WARM_UP_MS = 1000,        /* to work off the requests that piled up during an election */
	FIRST_SUCCESS_LIMIT_MS = 6000, /* enough for several elections, or for one request to time out */
	WARM_UP_LIMIT_MS = 2000, WINDOW_LIMIT_MS = 5000,
	FAILURES_MAX = 5000,           /* a node that refuses everything does so very fast */
	NOTABLE_FAILURES_PERCENT = 10, /* of the requests, or of the clients' time */
	OVERDUE_RATIO = 2,             /* to the slowest success */
	KEEPS_UP_PERCENT = 97,         /* of a fixed rate */
	QUOTE_COLUMNS = 120
};

/* --- counting --- */

/* A client that had to retry has waited since its first attempt was due. */
static int64_t latency_of(const struct bench_window *w, const struct op *op)
{
	const struct op *first = op;
	while (first->before && !op_has_result(first->before))
		first = first->before;
	const struct trace *trace = w->play->trace;
	bool was_sent = first->call_seq && first->call_seq <= trace_count(trace);
	return op->return_ns - first->call_ns + (was_sent ? event_lateness_ns(trace_at(trace, first->call_seq)) : 0);
}

static void count_outcome(struct bench_window *w, const struct op *op)
{
	if (op_has_result(op)) {
		ARENA_APPEND(play_arena(w->play), w->latency_ns, w->successes, w->latency_cap, latency_of(w, op));
		w->last_success_ns = op->return_ns;
		w->all_successes++;
		w->error_results += op->status != OP_OK;
	} else if (op->answer.n) {
		w->errors++;
		w->last_error = op;
	} else {
		w->timeouts++;
		w->all_timeouts++;
	}
}

static void take_if_ended(struct bench_window *w, int client)
{
	const struct op *op = w->pending[client];
	if (op && op->status != OP_PENDING) {
		count_outcome(w, op);
		w->pending[client] = NULL;
	}
}

/* Of the lesson's promise. A node may also have carried out a request that timed out. */
static int64_t requests_left(const struct bench_window *w)
{
	return w->max_successes - w->all_successes - w->all_timeouts;
}

static bool has_too_many_errors(const struct bench_window *w)
{
	return w->errors >= FAILURES_MAX + w->successes;
}

/* Handles one event. False once the time has come, or the run has had as many requests as it may. */
static bool advance(struct bench_window *w, int64_t until_ns)
{
	const struct history *requests = monitor_load_history(w->play);
	if (bench_is_interrupted())
		play_unknown(w->play, "the measurement was interrupted");
	if (requests_left(w) <= w->clients || has_too_many_errors(w) || play_now(w->play) >= until_ns)
		return false;
	play_pump_one(w->play, until_ns);
	for (; w->seen < history_count(requests); w->seen++) {
		const struct op *op = history_at(requests, w->seen);
		take_if_ended(w, op->client);
		if (op->request.n) /* or else the client has skipped its turn */
			w->pending[op->client] = op;
	}
	for (int client = 1; client <= w->clients; client++)
		take_if_ended(w, client);
	return true;
}

static void restart(struct bench_window *w)
{
	w->from_ns = play_now(w->play);
	w->from_seq = trace_count(w->play->trace);
	w->successes = w->errors = w->timeouts = w->error_results = 0;
}

/* --- the warm-up and the window --- */

static int64_t ms_from_now(const struct bench_window *w, int64_t ms)
{
	return play_now(w->play) + ms * NS_PER_MS;
}

/* Such a client may still be looking for the leader, or waiting for a node that will never reply. */
static bool has_request_from_before(const struct bench_window *w, int64_t t_ns)
{
	const struct history *requests = monitor_load_history(w->play);
	bool has_sent_since[CLIENTS_MAX] = { false };
	for (size_t i = history_count(requests); i-- > 0 && history_at(requests, i)->call_ns >= t_ns;)
		has_sent_since[history_at(requests, i)->client] = true;
	for (int client = 1; client <= w->clients; client++)
		if (!has_sent_since[client])
			return true;
	return false;
}

/* False if the round was cut short. */
static bool complete_round(struct bench_window *w, size_t round, int64_t until_ns)
{
	size_t goal = w->successes + round - w->successes % round;
	while (w->successes < goal && advance(w, until_ns))
		;
	return w->successes >= goal;
}

/* The requests that are pending after that round count too. */
static bool has_room_for_round(const struct bench_window *w, size_t round)
{
	return requests_left(w) >= (int64_t)round + w->clients;
}

void bench_window_warm_up(struct bench_window *w)
{
	restart(w);
	for (int64_t until_ns = ms_from_now(w, FIRST_SUCCESS_LIMIT_MS); !w->successes && advance(w, until_ns);)
		;
	if (!w->successes)
		return;
	int64_t ready_ns = play_now(w->play), until_ns = ms_from_now(w, WARM_UP_LIMIT_MS);
	int64_t earliest_ns = ms_from_now(w, w->rate ? RATE_WARM_UP_MS : 0);
	for (int rounds = 1; complete_round(w, (size_t)w->clients, until_ns); rounds++) {
		bool has_had_enough = rounds >= WARM_UP_ROUNDS && w->successes >= WARM_UP_REQUESTS &&
			play_now(w->play) >= earliest_ns;
		if ((has_had_enough && !has_request_from_before(w, ready_ns)) || w->all_successes > w->max_successes / 3)
			return;
	}
}

static bool has_lasted(const struct bench_window *w, int64_t ms)
{
	int64_t elapsed_ms = (play_now(w->play) - w->from_ns) / NS_PER_MS;
	if (ms)
		return elapsed_ms >= ms;
	if (w->is_brief)
		return elapsed_ms >= BRIEF_MS || w->successes >= BRIEF_REQUESTS;
	return elapsed_ms >= USUAL_MS || (w->successes >= AMPLE_REQUESTS && !w->rate);
}

static const char *why_early(const struct bench_window *w)
{
	if (has_too_many_errors(w))
		return play_text(w->play, "%zu requests had failed", w->errors);
	if (w->max_successes == BENCH_REQUESTS_MAX)
		return play_text(w->play, "dlab measures at most %d requests in a run", BENCH_REQUESTS_MAX);
	return play_text(w->play, "the lesson promises a node at most %lld requests in a run", (long long)w->max_successes);
}

/* Runs until a request is due, and at least `ns` after the start. */
static void complete_interval(struct bench_window *w, int64_t start_ns, int64_t ns)
{
	int64_t intervals = (ns * w->rate + NS_PER_S - 1) / NS_PER_S;
	while (w->rate && advance(w, start_ns + intervals * NS_PER_S / w->rate))
		;
}

void bench_window_measure(struct bench_window *w, int64_t ms)
{
	complete_interval(w, play_now(w->play), 1);
	int64_t until_ns = ms_from_now(w, ms + WINDOW_LIMIT_MS);
	size_t round = w->rate ? 1 : (size_t)w->clients;
	restart(w);
	while (complete_round(w, round, until_ns) && has_room_for_round(w, round))
		if (w->successes >= FEWEST_REQUESTS && w->successes >= FEWEST_ROUNDS * round && has_lasted(w, ms))
			break;
	complete_interval(w, w->from_ns, play_now(w->play) - w->from_ns);
	w->early_end = has_lasted(w, ms) ? NULL : why_early(w);
}

/* One request more may be pending at the end than at the start. */
static bool misses_rate(const struct bench_window *w)
{
	int64_t due = (play_now(w->play) - w->from_ns) * w->rate / NS_PER_S;
	return 100 * ((int64_t)w->successes + 1) < KEEPS_UP_PERCENT * due;
}

/* --- the clients' time --- */

static struct client_wait wait_of(const struct bench_window *w, const struct op *op)
{
	int64_t now_ns = play_now(w->play), deadline_ns = op->call_ns + op->timeout_ms * NS_PER_MS;
	if (op->status == OP_PENDING)
		return client_wait_of(op->call_ns, now_ns, WAIT_PENDING, w->from_ns);
	if (!op->answer.n)
		return client_wait_of(op->call_ns, deadline_ns < now_ns ? deadline_ns : now_ns, WAIT_TIMEOUT, w->from_ns);
	return client_wait_of(op->call_ns, op->return_ns, op_has_result(op) ? WAIT_SUCCESS : WAIT_ERROR, w->from_ns);
}

struct client_wait *bench_window_waits(const struct bench_window *w, size_t *count)
{
	const struct history *requests = monitor_load_history(w->play);
	struct client_wait *waits = arena_zero(play_arena(w->play), (history_count(requests) + 1) * sizeof *waits);
	*count = 0;
	FOR_HISTORY_OPS(op, requests) {
		struct client_wait wait = op->request.n ? wait_of(w, op) : (struct client_wait){ 0 };
		if (wait.in_window_ns > 0)
			waits[(*count)++] = wait;
	}
	return waits;
}

struct client_time {
	int lost_percent;   /* in requests that failed, timed out or are overdue */
	int paused_percent; /* between requests */
	size_t overdue;
};

/* A window can be shorter than a timeout, so a lost request may still be pending at its end. */
static struct client_time client_time_of(const struct bench_window *w)
{
	struct client_time time = { 0 };
	size_t count;
	const struct client_wait *waits = bench_window_waits(w, &count);
	int64_t all_ns = w->clients * (play_now(w->play) - w->from_ns), paused_ns = all_ns, lost_ns = 0, slowest_ns = 0;
	for (const struct client_wait *wait = waits; wait < waits + count; wait++)
		if (wait->outcome == WAIT_SUCCESS && wait->took_ns > slowest_ns)
			slowest_ns = wait->took_ns;
	for (const struct client_wait *wait = waits; wait < waits + count; wait++) {
		bool is_overdue = wait->outcome == WAIT_PENDING && wait->took_ns > OVERDUE_RATIO * slowest_ns;
		time.overdue += is_overdue;
		paused_ns -= wait->in_window_ns;
		if (is_overdue || wait->outcome == WAIT_ERROR || wait->outcome == WAIT_TIMEOUT)
			lost_ns += wait->in_window_ns;
	}
	if (all_ns > 0) {
		time.lost_percent = (int)round(100 * (double)lost_ns / (double)all_ns);
		time.paused_percent = (int)round(100 * (double)paused_ns / (double)all_ns);
	}
	return time;
}

/* --- the figures --- */

static void print_error(struct buf *b, struct play *p, const struct op *op)
{
	struct slice text = field_value(op->answer, "text");
	buf_printf(b, "%s answered `%s` with error %d", play_node_name(p, op->node), op->f, op->code);
	buf_str(b, text.n ? ", " : "");
	text_add(b, text, QUOTE_COLUMNS, false);
}

/* Here and below, each sentence ends with a space. */
static void print_failures(struct buf *b, const struct bench_window *w)
{
	size_t ended = w->successes + w->errors + w->timeouts;
	if (!ended)
		buf_str(b, w->seen ? "The clients were still waiting for their replies. " : "The clients sent no request. ");
	if (w->timeouts)
		buf_printf(b, "%zu of %zu requests timed out. ", w->timeouts, ended);
	if (w->errors) {
		buf_printf(b, "%zu of %zu requests failed; for example, ", w->errors, ended);
		print_error(b, w->play, w->last_error);
		buf_str(b, ". ");
	}
}

static void print_lost_time(struct buf *b, const struct client_time *time)
{
	if (time->overdue)
		buf_printf(b, "At the end, %zu %s overdue. ", time->overdue, time->overdue == 1 ? "reply was" : "replies were");
	buf_printf(b, "The clients spent %d%% of their time on requests that did not succeed. ", time->lost_percent);
}

/* NULL if nearly all requests have succeeded, and the others were refused quickly. */
static json_t *note_of(const struct bench_window *w, const struct client_time *time)
{
	struct buf b = BUF_EMPTY;
	size_t failures = w->errors + w->timeouts;
	bool has_lost_time = time->lost_percent >= NOTABLE_FAILURES_PERCENT;
	bool has_few_failures = 100 * failures < NOTABLE_FAILURES_PERCENT * (w->successes + failures);
	if (w->successes && !w->timeouts && !has_lost_time && has_few_failures)
		return NULL;
	bool has_stopped = play_now(w->play) - w->last_success_ns > w->last_success_ns - w->from_ns;
	if (!w->all_successes)
		buf_str(&b, "No request succeeded. ");
	else if (!w->successes || has_stopped)
		buf_printf(&b, "No request succeeded after %.3f s. ", (double)w->last_success_ns / (double)NS_PER_S);
	print_failures(&b, w);
	if (w->successes && has_lost_time)
		print_lost_time(&b, time);
	if (w->successes && w->timeouts)
		buf_str(&b, "The latency leaves out requests that never succeeded. ");
	json_t *note = json_stringn(b.s, b.n - 1);
	buf_done(&b);
	return note;
}

/* In milliseconds, to the microsecond. */
static json_t *latency_quantile(struct bench_window *w, double q)
{
	if (!w->successes)
		return json_null();
	return json_real(round((double)measure_quantile(w->latency_ns, w->successes, q) / (double)NS_PER_US) / 1000);
}

void bench_window_report(struct bench_window *w, json_t *figures)
{
	int64_t ns = play_now(w->play) - w->from_ns;
	struct client_time time = client_time_of(w);
	double rate = ns > 0 ? (double)w->successes * (double)NS_PER_S / (double)ns : 0;
	json_object_set_new(figures, "requests_per_second", json_real(round(10 * rate) / 10));
	json_object_set_new(figures, "median_ms", latency_quantile(w, 0.5));
	json_object_set_new(figures, "p99_ms", latency_quantile(w, 0.99));
	json_object_set_new(figures, "max_ms", latency_quantile(w, 1));
	json_object_set_new(figures, "successes", json_integer((json_int_t)w->successes));
	json_object_set_new(figures, "errors", json_integer((json_int_t)w->errors));
	json_object_set_new(figures, "timeouts", json_integer((json_int_t)w->timeouts));
	json_object_set_new(figures, "from_ms", json_integer(w->from_ns / NS_PER_MS));
	json_object_set_new(figures, "to_ms", json_integer(play_now(w->play) / NS_PER_MS));
	if (w->early_end)
		json_object_set_new(figures, "ended_early", json_string(w->early_end));
	if (misses_rate(w))
		json_object_set_new(figures, "misses_rate", json_true());
	json_object_set_new(figures, "error_results", json_integer((json_int_t)w->error_results));
	json_object_set_new(figures, "lost_percent", json_integer(time.lost_percent));
	json_object_set_new(figures, "paused_percent", json_integer(time.paused_percent));
	json_object_set_new(figures, "note", note_of(w, &time));
}

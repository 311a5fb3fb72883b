#include "grader_program.h"

#include "base/buf_take.h"
#include "judge/lab/query.h"
#include "judge/play/kit.h"
#include "judge/play/play.h"
#include "lab_file.h"
#include "lab_folder.h"

enum {
	PROTOCOL = 1,
	FIRST_BATCH = 8, BATCH_MAX = 64, /* requests are drawn ahead, because a round trip costs more than a request */
	FOLLOW_UPS_MAX = 100, PAUSE_MAX_MS = 60000,
};

struct drawn {
	const json_t *batch; /* freed by the run */
	size_t used;         /* of the batch */
	size_t total;        /* in all batches so far */
	const json_t *follow_up;
	int follow_ups;      /* in a row */
};

struct grader_clients {
	bool follows_up;
	struct drawn client[CLIENTS_MAX];
};

/* Takes the message's text, which lacks its closing brace. */
static const json_t *ask(struct play *p, const char *type, struct buf *message)
{
	buf_str(message, "}\n");
	struct slice line = buf_take(play_arena(p), message);
	return grader_session_ask(p, type, line);
}

/* 53 bits, which every language reads exactly. */
static unsigned long long json_seed(uint64_t random)
{
	return random >> 11;
}

static const json_t *send_begin(struct play *p, const char *test_id)
{
	const struct test *test = play_test(p);
	struct buf b = BUF_EMPTY;
	grader_session_begin(p);
	buf_printf(&b, "{\"type\":\"begin\",\"protocol\":%d,\"part\":\"%s\",\"test\":\"%s\",\"seed\":%llu,\"config\":%s,"
		"\"nodes\":[", PROTOCOL, folder_part_of(p)->part.id, test_id,
		json_seed(rng_derive(play_seed(p), PROTOCOL)), test->config ? test->config : "{}");
	for (int i = 0; i < play_nodes(p); i++)
		buf_printf(&b, "%s\"%s\"", i ? "," : "", play_node_name(p, i));
	buf_str(&b, play_is_live(p) ? "],\"live\":true" : "]");
	return ask(p, "begin", &b);
}

void grader_begin(struct play *p)
{
	const json_t *reply = send_begin(p, play_test(p)->id);
	if (folder_part_of(p)->workload)
		return;
	struct grader_clients *clients = arena_zero(play_arena(p), sizeof *clients);
	clients->follows_up = json_is_true(json_get(reply, "follow_up"));
	play_set_data(p, clients);
}

/* --- requests --- */

static struct drawn *drawn_for(struct play *p, const struct op *op)
{
	return &((struct grader_clients *)play_data(p))->client[op->client];
}

/* The seed depends only on the client and the position, so leaving out requests does not change the others. */
static void draw_batch(struct play *p, int client, struct drawn *d)
{
	size_t count = d->total < FIRST_BATCH ? FIRST_BATCH : d->total < BATCH_MAX ? d->total : BATCH_MAX;
	uint64_t seed = rng_derive(rng_derive(play_seed(p), CLIENTS_MAX + (uint64_t)client), d->total);
	struct buf b = BUF_EMPTY;
	buf_printf(&b, "{\"type\":\"draw\",\"client\":%d,\"first\":%zu,\"count\":%zu,\"seed\":%llu", client,
		d->total, count, json_seed(seed));
	d->batch = json_get(ask(p, "draw", &b), "requests");
	if (json_array_size(d->batch) != count)
		grader_session_fail(p, "was asked for a list of %zu requests, but \"requests\" is %s", count,
			grader_quote(p, d->batch));
	d->used = 0;
	d->total += count;
}

void grader_next(struct play *p, struct op *op, struct rng *, struct buf *body, void *)
{
	struct drawn *d = drawn_for(p, op);
	struct err e;
	if (!op->before && d->used == json_array_size(d->batch))
		draw_batch(p, op->client, d);
	const json_t *request = op->before ? d->follow_up : json_array_get(d->batch, d->used++);
	d->follow_ups = op->before ? d->follow_ups + 1 : 0;
	if (request_print(body, play_lab(p), request, &e) != 0)
		grader_session_fail(p, "drew the request %s, but %s", grader_quote(p, request), e.text);
}

int64_t grader_again(struct play *p, struct op *op, void *)
{
	struct drawn *d = drawn_for(p, op);
	if (!((const struct grader_clients *)play_data(p))->follows_up || d->follow_ups == FOLLOW_UPS_MAX)
		return -1;
	size_t id = history_count(play_history(p)) - 1;
	while (history_at(play_history(p), id) != op)
		id--;
	struct buf b = BUF_EMPTY;
	grader_history_validate(p, op);
	buf_str(&b, "{\"type\":\"follow_up\",\"operation\":");
	grader_history_print_op(&b, p, id);
	const json_t *reply = ask(p, "follow_up", &b), *pause = json_get(reply, "after_ms");
	int64_t pause_ms = 0;
	if (pause && (!json_whole(pause, &pause_ms) || pause_ms < 0 || pause_ms > PAUSE_MAX_MS))
		grader_session_fail(p, "gave %s as \"after_ms\", which must be an integer from 0 to %d", grader_quote(p, pause),
			PAUSE_MAX_MS);
	d->follow_up = json_get(reply, "request");
	return d->follow_up && !json_is_null(d->follow_up) ? pause_ms : -1;
}

/* --- the verdict --- */

static void take_measures(struct play *p, const json_t *measures)
{
	if (measures && !json_is_object(measures))
		grader_session_fail(p, "gave %s as \"measures\", which must be an object", grader_quote(p, measures));
	const char *name;
	json_t *value;
	json_object_foreach((json_t *)(uintptr_t)measures, name, value) {
		if (!json_is_number(value) || strlen(name) >= sizeof((struct measure *)NULL)->what)
			grader_session_fail(p, "gave the measure \"%s\", which must be a number with a name of at most %zu bytes",
				play_quote(p, slice_of(name)), sizeof((struct measure *)NULL)->what - 1);
		play_measure(p, name, json_number_value(value), "", NULL);
	}
}

/* The engine fails a run that was cut short or is empty. A grader need not expect such a history. */
static bool is_worth_checking(struct play *p)
{
	bool any = false;
	if (!day_is_whole(p))
		need_answers(p, 100);
	FOR_OPS(op, p, NULL) {
		grader_history_validate(p, op);
		any |= op->status == OP_OK;
	}
	return any;
}

void grader_check(struct play *p)
{
	if (!is_worth_checking(p))
		return;
	struct buf b = BUF_EMPTY;
	buf_str(&b, "{\"type\":\"check\",");
	grader_history_print(&b, p);
	const json_t *reply = ask(p, "check", &b);
	const char *verdict = json_get_string(reply, "verdict", "");
	take_measures(p, json_get(reply, "measures"));
	if (play_is_live(p) && slice_is(slice_of(json_text(reply, "kind")), "liveness"))
		return;
	if (strcmp(verdict, "fail") == 0)
		grader_fail_run(p, reply);
	if (strcmp(verdict, "pass") != 0)
		grader_session_fail(p, "gave %s as its \"verdict\", which must be \"pass\" or \"fail\"",
			grader_quote(p, json_get(reply, "verdict")));
	grader_session_audit(p, false);
}

void grader_check_live(struct play *p, const char *test)
{
	send_begin(p, test);
	grader_check(p);
	lab_folder_stop_grader();
}

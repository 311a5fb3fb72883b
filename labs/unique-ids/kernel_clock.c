#include "kernel_clock.h"

#include <ctype.h>
#include <stdlib.h>
#include <time.h>

#include "buf_take.h"
#include "canon.h"
#include "claims.h"
#include "kit.h"
#include "parts/liveness.h"
#include "query.h"
#include "stored_data.h"

enum { INCARNATIONS = 3, REPLY_MS = 5000, COARSE_CLOCK_MS = 20 };

/* The real time, in nanoseconds, from before a node started until it had issued an ID. */
struct interval {
	uint64_t from, to;
};

static uint64_t real_time_ns(void)
{
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	return (uint64_t)now.tv_sec * NS_PER_S + (uint64_t)now.tv_nsec;
}

/* In seconds, milliseconds, microseconds or nanoseconds. Random digits after a time seldom fall into the interval. */
static bool is_real_time(uint64_t number, struct interval start)
{
	for (uint64_t unit = 1; unit <= NS_PER_S; unit *= 1000)
		if (number >= start.from / unit && number <= start.to / unit)
			return true;
	return false;
}

/* The length of the number at the start of the text, if that is the real time; otherwise 0. */
static size_t time_length(const char *text, struct interval start)
{
	for (int base = 10; base <= 16 && isxdigit((unsigned char)*text); base += 6) {
		char *end = NULL;
		if (is_real_time(strtoull(text, &end, base), start))
			return (size_t)(end - text);
	}
	return 0;
}

/* The ID, with each reading of the real clock replaced by TIME. */
static const char *id_pattern(struct play *p, const struct op *op, struct interval start)
{
	enum { ID_BYTES_MAX = 200 };
	struct slice id = json_member(op->answer, "id");
	const char *text = play_text(p, "%.*s", SLICE_ARG(id));
	if (id.n > ID_BYTES_MAX)
		return text;
	struct buf pattern = BUF_EMPTY;
	for (const char *at = text; *at;) {
		size_t length = at > text && isxdigit((unsigned char)at[-1]) ? 0 : time_length(at, start);
		if (length)
			buf_str(&pattern, "TIME");
		else
			buf_char(&pattern, *at);
		at += length ? length : 1;
	}
	return buf_take(play_arena(p), &pattern).s;
}

/* With a file or a message, a node can check its clock against the last incarnation's. */
static bool may_remember(struct play *p)
{
	return play_stored_hash(p, 0) || last_event(p, EVENT_SEND, 0, LANE_NONE, trace_count(play_trace(p)) + 1);
}

void need_more_than_real_time(struct play *p, int rule)
{
	const struct op *first[INCARNATIONS];
	const char *pattern[INCARNATIONS];
	for (int i = 0; i < INCARNATIONS; i++) {
		play_kill(p, 0);
		uint64_t from = real_time_ns() - COARSE_CLOCK_MS * NS_PER_MS;
		play_start(p, 0);
		first[i] = need_served(p, 0, "{\"type\":\"generate\"}", REPLY_MS);
		pattern[i] = id_pattern(p, first[i], (struct interval){ from, real_time_ns() });
		if (play_is_partial(p) || may_remember(p) || strcmp(pattern[i], pattern[0]) != 0)
			return;
	}
	struct slice before = json_member(first[0]->answer, "id"), after = json_member(first[1]->answer, "id");
	need_distinct(p, &(struct distinct){ .request = "generate", .key = "id" });
	FAIL_OPS(p, OPS(first[0], first[1]), .rule = "uniqueness: IDs do not depend on the clock alone",
		.kind = FINDING_SAFETY, .expected = "the IDs of two incarnations differ in more than a reading of the clock",
		.seen = play_text(p, "n1 stores nothing. Its first IDs after two restarts, %s and %s, differ only in the "
			"machine's time", play_quote(p, before), play_quote(p, after)),
		.hint = hint_diagnosis(p, first[0]->return_seq, first[1]->return_seq, "a clock can show the same time at two "
			"starts, and these IDs would then be equal. Which part of the ID changes at a restart, whatever the "
			"clock shows?"),
		.lesson_rule = rule, .subject = SUBJECT("id", subject_name(p, before), 0),
		.claims = { CLAIM(first[0]->return_seq, "issued it"),
			CLAIM(last_event(p, EVENT_START, 0, LANE_NONE, first[1]->call_seq), "restarted"),
			CLAIM_WRONG(first[1]->return_seq, "changed only the time") });
}

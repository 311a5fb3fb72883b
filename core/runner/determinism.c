#include "determinism.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/compare.h"
#include "base/json.h"
#include "trace/canon.h"
#include "trace/store/store_meta.h"

enum { CONTEXT = 10, WORD_MOST = 20, HEAD_MOST = 24 }; /* bytes; two excerpts fit a verdict of 80 columns */

void trace_lines(struct buf *b, const struct trace *t)
{
	for (uint64_t s = 1; s <= trace_count(t); s++) {
		trace_print_event(b, t, trace_at(t, s));
		buf_char(b, '\n');
	}
}

/* Before 0.5.0, a failed run lacked the log of its last handler. */
static uint64_t end_without_logs(const struct trace *t)
{
	uint64_t end = trace_count(t);
	if (end == 0 || trace_at(t, end)->kind != EVENT_VERDICT)
		return end;
	while (end > 1 && (trace_at(t, end - 1)->kind == EVENT_LOG || trace_at(t, end - 1)->kind == EVENT_BAD))
		end--;
	return end;
}

void trace_lines_without_prose(struct buf *b, const struct trace *t)
{
	uint64_t end = end_without_logs(t);
	for (uint64_t s = 1; s <= end; s++) {
		struct event e = *trace_at(t, s < end ? s : trace_count(t));
		e.seq = s;
		if (e.kind == EVENT_VERDICT)
			e.text = slice_of(e.arg == VERDICT_PASS ? "passed" : "not passed");
		else if (e.kind == EVENT_START || e.kind == EVENT_EXIT || e.kind == EVENT_LINT || e.kind == EVENT_NOTE ||
			e.kind == EVENT_SOCK || e.kind == EVENT_BAD)
			e.text = SLICE("");
		trace_print_event(b, t, &e);
		buf_char(b, '\n');
	}
}

static void keep_lines(void *ctx, const struct trace *t, const struct history *h)
{
	(void)h;
	trace_lines(ctx, t);
}

static struct slice line_at(const struct buf *b, size_t at)
{
	const char *end = at < b->n ? memchr(b->s + at, '\n', b->n - at) : NULL;
	return (struct slice){ at < b->n ? b->s + at : "", end ? (size_t)(end - b->s) - at : b->n - (at < b->n ? at : b->n) };
}

/* A line is "1043 2.003 send n2 > n1 #7 {...". */
static struct slice skip_words(struct slice line, int words)
{
	for (; line.n && words; line.s++, line.n--)
		words -= *line.s == ' ';
	return line;
}

static struct slice first_word(struct slice line)
{
	const char *space = memchr(line.s, ' ', line.n);
	return (struct slice){ line.s, space ? (size_t)(space - line.s) : line.n };
}

/* Moves an offset out of the word or character that it is in. */
static size_t word_edge(struct slice s, size_t at, int step)
{
	for (int moved = 0; at > 0 && at < s.n && moved < 2 * WORD_MOST; moved++, at += (size_t)step) {
		bool in_word = moved < WORD_MOST && is_word_char(s.s[at - 1]) && is_word_char(s.s[at]);
		if (!in_word && ((unsigned char)s.s[at] & 0xc0) != 0x80)
			break;
	}
	return at < s.n ? at : s.n;
}

/* 'send n2 > n1 vote ..."term":3,"log"...': the event, and the text around offset `at`. */
static void excerpt(char *out, size_t cap, struct slice line, size_t at)
{
	size_t head = 0, from = 0, to = word_edge(line, 2 * HEAD_MOST, -1);
	const char *brace = memchr(line.s, '{', line.n);
	struct slice body = { brace, brace ? (size_t)(line.s + line.n - brace) : 0 };
	struct slice type = brace && json_valid(body, NULL) ? json_member(body, "type") : SLICE_NONE;
	struct buf b = BUF_EMPTY;
	if (to < line.n && at + CONTEXT > to) {
		while (head < HEAD_MOST && !strchr("#{", line.s[head]))
			head++;
		buf_add(&b, line.s, word_edge(line, head, -1));
		if (type.n > 2 && type.n < WORD_MOST)
			buf_printf(&b, "%.*s ", (int)type.n - 2, type.s + 1);
		buf_str(&b, "...");
		from = word_edge(line, at > CONTEXT ? at - CONTEXT : 0, -1);
		to = word_edge(line, at + CONTEXT, 1);
	}
	snprintf(out, cap, "%s%.*s%s", buf_cstr(&b), (int)(to - from), line.s + from, to < line.n ? "..." : "");
	buf_done(&b);
}

bool trace_lines_differ(const struct buf *a, const struct buf *b, struct difference *d)
{
	size_t at = 0, start = 0;
	*d = (struct difference){ .seq = 1 };
	while (at < a->n && at < b->n && a->s[at] == b->s[at])
		if (a->s[at++] == '\n') {
			start = at;
			d->seq++;
		}
	if (at == a->n && at == b->n)
		return false;
	struct slice one = skip_words(line_at(a, start), 1), two = skip_words(line_at(b, start), 1);
	d->node = first_word(skip_words(one.n ? one : two, 2));
	int same_time = slice_eq(first_word(one), first_word(two));
	one = skip_words(one, same_time);
	two = skip_words(two, same_time);
	for (at = 0; at < one.n && at < two.n && one.s[at] == two.s[at];)
		at++;
	excerpt(d->one, sizeof d->one, one, at);
	excerpt(d->two, sizeof d->two, two, at);
	return true;
}

static void lines_without_logs(struct buf *b, const struct trace *t)
{
	for (uint64_t s = 1; s <= trace_count(t); s++) {
		struct event e = *trace_at(t, s);
		e.text = e.kind == EVENT_LOG ? SLICE("") : e.text;
		trace_print_event(b, t, &e);
		buf_char(b, '\n');
	}
}

char *difference_from_file(const char *path, const struct trace *rerun)
{
	struct err ignored;
	struct store_loaded stored;
	struct store_run *file = path ? store_open(path, &ignored) : NULL;
	char *text = NULL;
	if (file && store_load(file, &stored, &ignored) == 0) {
		struct buf then = BUF_EMPTY, now = BUF_EMPTY;
		struct difference d;
		lines_without_logs(&then, stored.trace);
		lines_without_logs(&now, rerun);
		if (trace_lines_differ(&then, &now, &d))
			text = xasprintf("this run does not repeat: a rerun with the same seed first differs at event %llu\n"
				"this run:  %s\nthe rerun: %s\nCommon causes: iterating over a hash table (sort its keys first), "
				"the system clock, or a random generator that DLAB_SEED does not seed", (unsigned long long)d.seq,
				d.one, d.two);
		buf_done(&then);
		buf_done(&now);
		store_loaded_done(&stored);
	}
	store_close(file);
	return text;
}

static void say_difference(struct result *r, const struct difference *d)
{
	struct result old = *r;
	*r = (struct result){ .verdict = VERDICT_FAIL, .t_ns = old.t_ns, .virtual_ns = old.virtual_ns, .real_ns = old.real_ns,
		.events_n = old.events_n, .messages_n = old.messages_n, .hash = old.hash, .memory = old.memory };
	result_done(&old);
	snprintf(r->rule, sizeof r->rule, "same seed, same run");
	snprintf(r->nodes, sizeof r->nodes, "%.*s", SLICE_ARG(d->node));
	r->expected = xasprintf("two runs with the same seed produce identical events");
	r->seen = xasprintf("they first differ at event %llu, on %.*s\n  first run:  %s\n  second run: %s",
		(unsigned long long)d->seq, SLICE_ARG(d->node), d->one, d->two);
	r->hint = xstrdup("on sim, a node must take time from at_ms and timers, and randomness from DLAB_SEED. Look for "
		"use of the system clock, an unseeded random generator, a thread, or hash table iteration order");
	r->evidence[0] = d->seq;
}

/* The real-time limit, a suspension or a busy machine ended it, at an event that the seed does not determine. */
static bool was_cut_off(const struct result *r)
{
	return r->verdict == VERDICT_UNKNOWN && r->timed_out;
}

static bool seed_determines(const struct result *r, uint64_t seq)
{
	return !was_cut_off(r) && (!r->unseeded_seq || seq < r->unseeded_seq);
}

static void say_not_compared(struct result *r, const struct result *cut_off)
{
	r->verdict = VERDICT_UNKNOWN;
	r->timed_out = true;
	memcpy(r->rule, cut_off->rule, sizeof r->rule);
	free(r->seen);
	r->seen = xasprintf("the two runs cannot be compared. In the first, %s", cut_off->seen);
}

/* The file holds the second run. Its own verdict does not know about the first. */
static int store_comparison(const char *path, const struct result *r, struct err *e)
{
	const struct store_pair pairs[] = {
		{ STORE_VERDICT, slice_of(verdict_name(r->verdict)) }, { STORE_RULE, slice_of(r->rule) },
		{ STORE_SOURCE, SLICE("") }, { STORE_EXPECTED, slice_of(r->expected) }, { STORE_SEEN, slice_of(r->seen) },
		{ STORE_HINT, slice_of(r->hint) }, { STORE_EXPLANATION, SLICE("") }, { STORE_PHASE, SLICE("") },
	};
	return store_amend(path, pairs, ARRAY_LEN(pairs), r->evidence[0], e);
}

int determinism_run(const struct run_spec *spec, struct result *r, struct err *e)
{
	struct buf first = BUF_EMPTY, second = BUF_EMPTY;
	struct result other = { 0 };
	struct run_spec settled = *spec, again;
	settled.settle = true; /* a thread whose lines all fell into steps, as many in both runs, is not seen by comparing */
	settled.store_failed_only = false; /* a run that passes can still differ from the other one */
	again = settled;
	again.store_path = NULL;
	int rc = run_test_with(&again, &other, e, keep_lines, &first);
	if (rc == 0)
		rc = run_test_with(&settled, r, e, keep_lines, &second);
	else
		*r = (struct result){ .verdict = VERDICT_WORLD };
	struct difference d;
	bool differ = rc == 0 && trace_lines_differ(&first, &second, &d) && seed_determines(&other, d.seq) &&
		seed_determines(r, d.seq);
	if (differ || (rc == 0 && was_cut_off(&other) && r->verdict == VERDICT_PASS)) {
		if (differ)
			say_difference(r, &d);
		else
			say_not_compared(r, &other);
		rc = spec->store_path ? store_comparison(spec->store_path, r, e) : 0;
		r->verdict = rc == 0 ? r->verdict : VERDICT_WORLD;
	}
	if (spec->store_path && spec->store_failed_only && r->verdict == VERDICT_PASS)
		unlink(spec->store_path);
	result_done(&other);
	buf_done(&first);
	buf_done(&second);
	return rc;
}

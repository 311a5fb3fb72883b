/* cmd_replay.c - `dlab replay`: a stored run as a readable log; and the same run once more. */
#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/files.h"
#include "base/pager.h"
#include "base/text.h"
#include "base/workspace.h"
#include "cli/command/cmd.h"
#include "debugger/step_list.h"
#include "export/export.h"
#include "export/repeat_command.h"
#include "export/runfile.h"
#include "report/debugger_choice.h"
#include "report/report.h"
#include "runner/determinism.h"
#include "runner/jobs.h"
#include "trace/byzantine_mark.h"
#include "trace/folds.h"
#include "trace/node_steps.h"
#include "trace/packet_message.h"
#include "trace/rows.h"
#include "trace/store/store_meta.h"
#include "trace/work_meter.h"
#include "verdict/code_findings.h"
#include "verdict/explanation.h"
#include "verdict/live_report.h"
#include "verdict/verdict_layout.h"

extern const struct command cmd_replay;

enum { ROWS_AROUND = 20, ROWS_EVIDENCE = 40, WIDTH_MIN = 40, WIDTH_MAX = 1000, EVENTS_MAX = 1 << 30 };
enum { STEPS_AROUND = 6, STEPS_PIPE_COLUMNS = 100 };
enum { ROWS_BESIDE_STEPS = 6 }; /* two each of headings, commands and prompts */

struct options {
	double from_s, to_s;
	struct export_words nodes, types, not_types;
	int64_t around, rows, width;
	bool evidence, all, raw, json, again, story, steps;
};

struct replay {
	const struct options *o;
	const struct workspace *workspace;
	const char *path;
	const char *name; /* as the user gave it; or NULL */
	struct style style;
	struct store_run *file;    /* owned */
	struct store_loaded run;   /* owned */
	struct rows rows;
	struct folds *folds;       /* owned; NULL: each repeat has its own row */
	uint64_t *ended;           /* owned; as rows.ended */
	uint8_t *shown;            /* owned; by seq: SHOWN, MARKED */
	bool lane[LANES_MAX];      /* --node */
	struct buf out;
	json_t *explanation;       /* owned; or NULL */
};

enum { SHOWN = 1, MARKED = 2 };

/* --- options --- */

static int take_word(const struct cmd_option *o, struct export_words *w, const char *value)
{
	if (w->n == EXPORT_WORDS_MAX)
		return cmd_usage(&cmd_replay, "--%s can be given %d times at most", o->name, EXPORT_WORDS_MAX);
	w->word[w->n++] = value;
	return 0;
}

static int take_seconds(const struct cmd_option *o, const char *value, double *out)
{
	char *end;
	*out = strtod(value, &end);
	if (end != value && *end == '\0' && isfinite(*out) && *out >= 0)
		return 0;
	return cmd_usage(&cmd_replay, "--%s takes seconds, such as 1.5, not \"%s\"", o->name, value);
}

static int take_option(void *ctx, const struct cmd_option *o, const char *value)
{
	struct options *x = ctx;
	if (strcmp(o->name, "from") == 0)
		return take_seconds(o, value, &x->from_s);
	if (strcmp(o->name, "to") == 0)
		return take_seconds(o, value, &x->to_s);
	if (strcmp(o->name, "node") == 0)
		return take_word(o, &x->nodes, value);
	if (strcmp(o->name, "type") == 0)
		return take_word(o, &x->types, value);
	if (strcmp(o->name, "not-type") == 0)
		return take_word(o, &x->not_types, value);
	return 0;
}

/* --- which events --- */

static bool lane_wanted(const struct replay *r, const struct event *e)
{
	if (r->o->nodes.n == 0 || (e->src < 0 && e->dst < 0))
		return true;
	return (e->src >= 0 && r->lane[e->src]) || (e->dst >= 0 && r->lane[e->dst]);
}

/* Returns `room`, or NULL if the event is not a packet. */
static const struct packet_message *packet_of(const struct replay *r, const struct event *e,
	struct packet_message *room)
{
	bool is_packet = r->rows.servers && rows_is_between_nodes(&r->run.lanes, e);
	return is_packet && packet_message_read(room, trace_body(r->run.trace, e)) ? room : NULL;
}

/* A message by the type of its body, anything else by its kind.
 * Faults and the like have no type: --type leaves them. */
static bool type_wanted(const struct replay *r, const struct event *e)
{
	const struct options *o = r->o;
	struct slice type = e->msg ? trace_type_name(r->run.trace, e->type) : slice_of(event_kind_name(e->kind));
	struct packet_message room;
	const struct packet_message *packet = o->types.n || o->not_types.n ? packet_of(r, e, &room) : NULL;
	if (export_words_have(&o->not_types, type, packet, e))
		return false;
	bool frame = e->kind == EVENT_FAULT || e->kind == EVENT_NOTE || e->kind == EVENT_VERDICT || e->kind == EVENT_EXIT;
	return o->types.n == 0 || frame || export_words_have(&o->types, type, packet, e);
}

/* Who asks for a kind by name wants to see what mostly has no row; but not a state without news. */
static bool asked_for(const struct replay *r, const struct event *e)
{
	if (r->rows.servers && e->kind != EVENT_SEND && rows_is_between_nodes(&r->run.lanes, e))
		return r->o->types.n > 0;
	return !e->msg && e->kind != EVENT_STATE &&
		export_words_have(&r->o->types, slice_of(event_kind_name(e->kind)), NULL, e);
}

static bool passes_filters(const struct replay *r, const struct event *e)
{
	double t = (double)e->t_ns / (double)NS_PER_S;
	return t >= r->o->from_s && t <= r->o->to_s && lane_wanted(r, e) && type_wanted(r, e);
}

static bool wanted(const struct replay *r, const struct event *e)
{
	bool hidden = !r->o->raw && !r->o->json && !asked_for(r, e) && rows_hides(&r->rows, e);
	return !hidden && passes_filters(r, e);
}

/* In an excerpt, the row that stands for a repeat could be missing. */
static bool folds_repeats(const struct replay *r)
{
	const struct options *o = r->o;
	bool is_excerpt = o->from_s > 0 || o->types.n || o->around || o->evidence;
	return r->rows.servers && !o->all && !o->raw && !o->json && !is_excerpt;
}

static void choose_wanted(struct replay *r)
{
	struct rows rows = r->rows;
	r->folds = folds_repeats(r) ? folds_new() : NULL;
	for (uint64_t s = 1; s <= trace_count(r->run.trace); s++) {
		const struct event *e = trace_at(r->run.trace, s);
		if (r->folds && event_seconds(e) <= r->o->to_s)
			folds_add(r->folds, e, trace_body(r->run.trace, e));
		if ((e->kind == EVENT_SEND || folds_count(r->folds, s)) && wanted(r, e))
			r->shown[s] |= SHOWN;
		rows_see(&r->rows, e); /* rows_hides looks at what was seen */
	}
	r->rows = rows;
}

/* The last `rows` that would be shown up to a place, and as many after it. */
static void choose_around(struct replay *r, int64_t usual_rows)
{
	uint64_t count = trace_count(r->run.trace), middle = (uint64_t)r->o->around;
	int64_t rows = r->o->rows ? r->o->rows : usual_rows, left = rows;
	uint64_t from = middle > count ? count : middle;
	r->shown[from] |= SHOWN;
	uint64_t first = from, last = from;
	for (; first > 1 && left > 0; first--)
		left -= r->shown[first - 1] & SHOWN;
	for (left = rows; last < count && left > 0; last++)
		left -= r->shown[last + 1] & SHOWN;
	memset(r->shown, 0, first);
	memset(r->shown + last + 1, 0, count - last);
	r->shown[from] |= MARKED;
}

/* What the verdict rests on, and what led there: along the causes, nearest first. */
static size_t mark_evidence(struct replay *r, uint64_t *found, size_t max)
{
	uint64_t count = trace_count(r->run.trace), first[EVIDENCE_MAX];
	size_t n = 0, all = store_evidence(r->file, first, EVIDENCE_MAX);
	for (size_t i = 0; i < all && n < max; i++)
		if (first[i] >= 1 && first[i] <= count && !(r->shown[first[i]] & MARKED)) {
			r->shown[first[i]] |= MARKED;
			found[n++] = first[i];
		}
	return n;
}

/* Those that are shown anyway have a mark. */
static void choose_marks(struct replay *r)
{
	uint64_t found[EVIDENCE_MAX];
	mark_evidence(r, found, EVIDENCE_MAX);
}

static void choose_evidence(struct replay *r)
{
	size_t max = (size_t)(r->o->rows ? r->o->rows : ROWS_EVIDENCE);
	if (max > trace_count(r->run.trace))
		max = trace_count(r->run.trace);
	uint64_t *found = xcalloc(max + 1, sizeof *found);
	memset(r->shown, 0, trace_count(r->run.trace) + 1);
	size_t n = mark_evidence(r, found, max);
	for (size_t i = 0; i < n; i++) {
		uint64_t cause = trace_at(r->run.trace, found[i])->cause;
		r->shown[found[i]] |= SHOWN;
		if (cause && n < max && !r->shown[cause]) {
			r->shown[cause] |= SHOWN;
			found[n++] = cause;
		}
	}
	/* A message that is shown where it arrives needs no second row where it leaves. */
	for (size_t i = 0; i < n; i++) {
		const struct event *e = trace_at(r->run.trace, found[i]);
		if ((e->kind == EVENT_RECV || e->kind == EVENT_DROP) && e->cause && !r->o->all && !r->o->raw && !r->o->json &&
			passes_filters(r, e))
			r->shown[e->cause] &= MARKED;
		if (!passes_filters(r, e))
			r->shown[e->seq] &= MARKED;
	}
	free(found);
}

/* --- printing --- */

static bool flush(struct replay *r)
{
	bool good = fwrite(r->out.s, 1, r->out.n, stdout) == r->out.n && !ferror(stdout);
	r->out.n = 0;
	return good;
}

static void add_raw(struct replay *r, const struct event *e)
{
	struct buf line = BUF_EMPTY;
	trace_print_event(&line, r->run.trace, e);
	text_add(&r->out, buf_as_slice(&line), SIZE_MAX, false);
	buf_char(&r->out, '\n');
	buf_done(&line);
}

static void json_key_text(struct buf *b, const char *key, struct slice text)
{
	buf_printf(b, ",\"%s\":", key);
	buf_json_string(b, text);
}

static void json_lanes(struct buf *b, const struct lanes *l, const struct event *e)
{
	if (e->src >= 0)
		json_key_text(b, "src", slice_of(lane_name(l, e->src)));
	if (e->dst >= 0 && (e->dst != e->src || e->msg))
		json_key_text(b, "dst", slice_of(lane_name(l, e->dst)));
}

static void add_json(struct replay *r, const struct event *e)
{
	const struct trace *t = r->run.trace;
	struct buf b = BUF_EMPTY;
	struct slice body = trace_body(t, e);
	buf_printf(&b, "{\"seq\":%llu,\"t_ns\":%lld,\"kind\":\"%s\"", (unsigned long long)e->seq, (long long)e->t_ns,
		event_kind_name(e->kind));
	json_lanes(&b, &r->run.lanes, e);
	if (e->msg)
		buf_printf(&b, ",\"msg\":%llu", (unsigned long long)e->msg);
	if (e->type)
		json_key_text(&b, "type", trace_type_name(t, e->type));
	struct packet_message packet;
	if (packet_of(r, e, &packet))
		json_key_text(&b, "label", slice_of(packet.label));
	if (e->kind == EVENT_DROP)
		json_key_text(&b, "why", slice_of(drop_name(e->why)));
	if (e->kind == EVENT_BAD)
		json_key_text(&b, "why", slice_of(bad_name(e->why)));
	if (event_is_duplicate(e))
		buf_str(&b, ",\"copy\":true");
	if (event_mark(e))
		json_key_text(&b, "byzantine", slice_of(event_mark_text(e)));
	if (e->kind == EVENT_EXIT || e->kind == EVENT_ARM || e->kind == EVENT_SOCK)
		buf_printf(&b, ",\"arg\":%lld", (long long)e->arg);
	work_print_json_members(&b, e);
	if (e->cause)
		buf_printf(&b, ",\"cause\":%llu", (unsigned long long)e->cause);
	if (body.n && (e->msg || event_is_report(e->kind)) && json_valid(body, NULL)) {
		buf_str(&b, ",\"body\":");
		buf_slice(&b, body);
	} else if (body.n) {
		json_key_text(&b, "text", body);
	}
	buf_char(&b, '}');
	text_add_json(&r->out, buf_as_slice(&b));
	buf_char(&r->out, '\n');
	buf_done(&b);
}

static void print_gap(struct replay *r, uint64_t from, uint64_t to)
{
	if (to > from && (r->o->evidence || r->o->around) && !r->o->raw && !r->o->json)
		buf_printf(&r->out, "%s%*s%llu more%s\n", r->style.dim, 2 + r->rows.seq_width, "", (unsigned long long)(to - from),
			r->style.off);
}

static void print_events(struct replay *r)
{
	uint64_t count = trace_count(r->run.trace), last = 0;
	for (uint64_t s = 1; s <= count; s++) {
		const struct event *e = trace_at(r->run.trace, s);
		if (r->shown[s] & SHOWN) {
			print_gap(r, last + 1, s);
			last = s;
			r->rows.repeats = folds_count(r->folds, s);
			if (r->o->raw)
				add_raw(r, e);
			else if (r->o->json)
				add_json(r, e);
			else
				rows_print(&r->out, &r->rows, e, r->shown[s] & MARKED);
		}
		rows_see(&r->rows, e);
		if (r->out.n > 65536 && !flush(r))
			return;
	}
	print_gap(r, last + 1, count + 1);
}

/* Text of the file, harmless, NUL-terminated; borrowed until the run is freed. */
static const char *meta(struct replay *r, const char *key)
{
	struct buf b = BUF_EMPTY;
	struct slice value = store_meta_get(r->file, key);
	while (value.n) {
		const char *end = memchr(value.s, '\n', value.n);
		struct slice line = { value.s, end ? (size_t)(end - value.s) : value.n };
		text_add(&b, line, SIZE_MAX, rows_ascii());
		value.s += line.n + (end != NULL);
		value.n -= line.n + (end != NULL);
		if (end)
			buf_char(&b, '\n');
	}
	const char *s = arena_copy(&r->run.arena, (struct slice){ buf_cstr(&b), b.n }).s;
	buf_done(&b);
	return s;
}

static const char *verdict_colour(const struct replay *r, const char *verdict)
{
	bool passed = strcmp(verdict, "passed") == 0, failed = strcmp(verdict, "failed") == 0;
	return passed ? r->style.green : failed ? r->style.red : r->style.yellow;
}

/* A coloured word and a text, which is wrapped as a verdict's fields are. */
static void print_line_after(struct replay *r, const char *colour, const char *word, const char *gap, const char *text)
{
	struct verdict_layout layout = verdict_layout_of(&r->style);
	struct slice rest = slice_of(text);
	int room = layout.keeps_lines ? INT_MAX : layout.columns - (int)(text_columns(slice_of(word)) + strlen(gap));
	struct slice row = wrap_take_row(&rest, room);
	printf("%s%s%s%s%.*s\n", colour, word, r->style.off, gap, SLICE_ARG(row));
	while (rest.n) {
		row = wrap_take_row(&rest, layout.columns - (int)strlen("    "));
		printf("    %.*s\n", SLICE_ARG(row));
	}
}

static void print_head(struct replay *r)
{
	const struct style *s = &r->style;
	const char *verdict = meta(r, STORE_VERDICT), *rule = meta(r, STORE_RULE);
	bool free_play = strcmp(meta(r, STORE_LAB), "free") == 0, over = strcmp(meta(r, STORE_STATE), "finished") == 0;
	print_line_after(r, s->bold, arena_printf(&r->run.arena, "%s/%s", meta(r, STORE_LAB), meta(r, STORE_TEST)), "  ",
		meta(r, STORE_TITLE));
	printf("  %s%s, seed %s, %d node%s, %llu events%s%s%s\n", s->dim, meta(r, STORE_FABRIC), meta(r, STORE_SEED),
		r->run.lanes.nodes, r->run.lanes.nodes == 1 ? "" : "s", (unsigned long long)trace_count(r->run.trace),
		*meta(r, STORE_SKIP) ? ", skipped: " : "", meta(r, STORE_SKIP), s->off);
	if (!over)
		printf("  %snot finished: the run is still in progress or was killed; showing the events so far%s\n",
			s->yellow, s->off);
	else if (!free_play)
		print_line_after(r, verdict_colour(r, verdict), arena_printf(&r->run.arena, "  %s", verdict), *rule ? ": " : "",
			rule);
	putchar('\n');
}

/* A fork went on with what was typed, which --again does not repeat. */
static bool can_run_again(struct replay *r)
{
	struct rerun a;
	struct err ignored;
	bool can = !store_meta_get(r->file, STORE_FORKED).s &&
		rerun_open(&a, r->workspace, r->path, r->file, NULL, &ignored) == 0;
	if (can)
		rerun_close(&a);
	return can;
}

static void print_repeat(struct replay *r)
{
	struct buf b = BUF_EMPTY;
	bool sim = strcmp(meta(r, STORE_FABRIC), "sim") == 0;
	if (repeat_command_print(&b, r->file, NULL))
		report_command(stdout, &r->style, sim ? "repeat" : "again", buf_cstr(&b));
	if (sim && can_run_again(r)) {
		b.n = 0;
		buf_str(&b, "dlab replay --again ");
		command_print_word(&b, r->path);
		report_command(stdout, &r->style, "", buf_cstr(&b));
	}
	buf_done(&b);
}

static void print_violation(struct replay *r)
{
	struct buf text = BUF_EMPTY;
	json_t *report = live_report_of(r->file);
	violation_print_summary(&text, json_get(report, "violation"));
	if (text.n)
		putchar('\n');
	report_field(stdout, &r->style, "rules", buf_cstr(&text));
	json_decref(report);
	buf_done(&text);
}

static void print_field(void *replay, const char *label, const char *text)
{
	report_field(stdout, &((struct replay *)replay)->style, label, text);
}

static void print_tail(struct replay *r)
{
	const struct style *s = &r->style;
	const char *verdict = meta(r, STORE_VERDICT);
	print_violation(r);
	if (strcmp(meta(r, STORE_LAB), "free") == 0)
		return;
	if (*verdict)
		printf("\n  %s%s%s%s  %s/%s\n", verdict_colour(r, verdict), s->bold, verdict, s->off, meta(r, STORE_LAB),
			meta(r, STORE_TEST));
	else
		putchar('\n');
	code_findings_each(r->explanation, CODE_FIRST, print_field, r);
	report_field(stdout, s, "variant", meta(r, STORE_VARIANT));
	report_field(stdout, s, "phase", meta(r, STORE_PHASE));
	report_field(stdout, s, "rule", meta(r, STORE_RULE));
	report_field(stdout, s, "source", meta(r, STORE_SOURCE));
	report_field(stdout, s, "expected", meta(r, STORE_EXPECTED));
	report_field(stdout, s, "seen", meta(r, STORE_SEEN));
	report_facts(stdout, s, r->explanation);
	report_hint(stdout, s, r->explanation, meta(r, STORE_HINT));
	if (strcmp(verdict, "failed") == 0)
		report_debug(stdout, s, r->path, r->file);
	print_repeat(r);
}

/* --- putting it together --- */

static void look_at_run(struct replay *r, struct rows_plan *plan)
{
	const struct trace *t = r->run.trace;
	uint64_t count = trace_count(t);
	for (uint64_t s = 1; s <= count; s++) {
		const struct event *e = trace_at(t, s);
		for (int side = 0; side < 2; side++) {
			int lane = side ? e->dst : e->src;
			plan->clients |= lane >= 0 && lane_is_client(&r->run.lanes, lane);
			plan->services |= lanes_service_bit(&r->run.lanes, lane);
		}
		if ((e->kind == EVENT_RECV || e->kind == EVENT_DROP) && e->msg < r->rows.ended_n)
			r->ended[e->msg / 64] |= (uint64_t)1 << (e->msg % 64);
	}
	plan->last_seq = count;
	plan->last_ns = count ? trace_at(t, count)->t_ns : 0;
}

static uint64_t last_message(const struct trace *t)
{
	uint64_t last = 0;
	for (uint64_t s = 1; s <= trace_count(t); s++)
		if (trace_at(t, s)->msg > last)
			last = trace_at(t, s)->msg;
	return last;
}

static int find_lanes(struct replay *r)
{
	for (int i = 0; i < r->o->nodes.n; i++) {
		int lane = lane_find(&r->run.lanes, slice_of(r->o->nodes.word[i]));
		if (lane < 0)
			return cmd_usage(&cmd_replay, "--node: this run has no node \"%s\"; its nodes are %s",
				r->o->nodes.word[i], lanes_node_list(&r->run.lanes).s);
		r->lane[lane] = true;
	}
	return 0;
}

static int terminal_width(const struct options *o, const struct style *s)
{
	const char *columns = getenv("COLUMNS");
	int64_t n;
	if (o->width)
		return (int)o->width;
	if (!s->terminal && columns && slice_int(slice_of(columns), &n) && n >= WIDTH_MIN && n <= WIDTH_MAX)
		return (int)n;
	return s->width < WIDTH_MIN ? WIDTH_MIN : s->width;
}

static int show(struct replay *r)
{
	const struct options *o = r->o;
	uint64_t count = trace_count(r->run.trace), messages = last_message(r->run.trace);
	struct rows_plan plan = { .width = terminal_width(o, &r->style), .columns = true };
	if (find_lanes(r) != 0)
		return EXIT_USAGE;
	r->ended = xcalloc(messages / 64 + 1, sizeof *r->ended);
	r->shown = xcalloc(count + 2, 1);
	r->rows.ended_n = messages + 1;
	look_at_run(r, &plan);
	rows_init(&r->rows, r->run.trace, &r->style, &plan);
	r->rows.servers = store_has_packets(r->file);
	r->rows.all = o->all;
	r->rows.ended = r->ended;
	r->rows.ended_n = messages + 1;
	choose_wanted(r);
	if (o->evidence)
		choose_evidence(r);
	else
		choose_marks(r);
	if (o->around && count)
		choose_around(r, ROWS_AROUND);
	bool bare = o->raw || o->json;
	if (!bare) {
		print_head(r);
		rows_head(&r->out, &r->rows);
	}
	print_events(r);
	if (!bare && o->evidence && store_evidence(r->file, (uint64_t[1]){ 0 }, 1) == 0)
		buf_str(&r->out, "the verdict cites no events\n");
	flush(r);
	if (!bare)
		print_tail(r);
	fflush(stdout);
	return EXIT_PASSED;
}

static void filter_story(struct replay *r)
{
	json_t *story = json_get(r->explanation, "story");
	for (size_t i = json_array_size(story); i-- > 0;) {
		uint64_t seq = (uint64_t)json_get_int(json_array_get(story, i), "seq", 0);
		if (seq - 1 < trace_count(r->run.trace) && !passes_filters(r, trace_at(r->run.trace, seq)))
			json_array_remove(story, i);
	}
}

static int show_story(struct replay *r)
{
	if (!r->explanation)
		return cmd_usage(&cmd_replay, "this run has no story: it did not fail a check, or dlab 0.3.0 or earlier recorded "
			"it. Try --evidence");
	if (find_lanes(r) != 0)
		return EXIT_USAGE;
	filter_story(r);
	explanation_print_story(&r->out, r->explanation);
	if (r->o->json) {
		struct buf line = BUF_EMPTY;
		json_print(&line, r->explanation);
		r->out.n = 0;
		text_add_json(&r->out, buf_as_slice(&line));
		puts(buf_cstr(&r->out));
		buf_done(&line);
		return EXIT_PASSED;
	}
	struct buf line = BUF_EMPTY;
	size_t width = r->o->width || r->style.terminal ? (size_t)terminal_width(r->o, &r->style) : SIZE_MAX;
	printf("%sfailed%s: %s\n", r->style.red, r->style.off, meta(r, STORE_RULE));
	buf_cstr(&r->out);
	for (char *rest = r->out.s; rest && *rest; line.n = 0) {
		text_add(&line, slice_of(strsep(&rest, "\n")), width, rows_ascii());
		puts(buf_cstr(&line));
	}
	buf_done(&line);
	return EXIT_PASSED;
}

/* --- the nodes' steps --- */

static int screen_rows(const struct replay *r)
{
	struct winsize size;
	if (r->o->rows)
		return (int)r->o->rows;
	return r->style.terminal && ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row ? size.ws_row : ROWS_EVIDENCE;
}

static void add_step_command(struct buf *b, const struct replay *r, const char *label, const char *name,
	const char *options)
{
	struct verdict_layout layout = verdict_layout_of(&r->style);
	struct buf command = BUF_EMPTY;
	buf_printf(&command, "dlab %s ", name);
	command_print_word(&command, r->name ? r->name : path_from_here(r->path));
	buf_str(&command, options);
	verdict_add_command(b, &layout, label, buf_cstr(&command));
	buf_done(&command);
}

/* On a terminal, the arrivals of the subject follow the first screen. */
static void add_step_summary(struct replay *r, const struct step_list *steps)
{
	const struct style *s = &r->style;
	uint64_t first = step_list_first_cited(steps, LANE_NONE);
	struct buf commands = BUF_EMPTY, arrivals = BUF_EMPTY;
	if (debugger_can_replay(r->path, r->file))
		add_step_command(&commands, r, "debug", "debug", "");
	if (s->terminal)
		add_step_command(&commands, r, "dashboard", "open", "");
	else if (first)
		add_step_command(&commands, r, "more", "replay", arena_printf(&r->run.arena, " --steps --around %llu --node %s",
			(unsigned long long)first, lane_name(&r->run.lanes, trace_at(r->run.trace, first)->dst)));
	buf_printf(&r->out, "%sfailed%s  %s/%s: selected steps (<- input, -> output)\n", s->red, s->off, meta(r, STORE_LAB),
		meta(r, STORE_TEST));
	struct verdict_layout layout = verdict_layout_pane(s);
	verdict_add_field(&r->out, &layout, "rule", meta(r, STORE_RULE), 1);
	step_list_print_summary(&r->out, s->terminal ? &arrivals : &r->out, steps, screen_rows(r) - ROWS_BESIDE_STEPS);
	buf_str(&r->out, buf_cstr(&commands));
	if (arrivals.n)
		buf_printf(&r->out, "%sMore follows. In a pager, Space shows it and q quits.%s\n%s", s->dim, s->off,
			buf_cstr(&arrivals));
	buf_done(&arrivals);
	buf_done(&commands);
}

static void add_wanted_steps(struct replay *r, const struct step_list *steps)
{
	uint64_t count = trace_count(r->run.trace);
	r->shown = xcalloc(count + 2, 1);
	for (uint64_t seq = 1; seq <= count; seq++) {
		const struct event *e = trace_at(r->run.trace, seq);
		bool is_of_other_node = r->o->nodes.n && e->msg && e->dst >= 0 && !r->lane[e->dst];
		r->shown[seq] = step_list_has(steps, seq) && passes_filters(r, e) && !is_of_other_node ? SHOWN : 0;
	}
	if (r->o->around && count)
		choose_around(r, STEPS_AROUND);
	for (uint64_t seq = 1; seq <= count; seq++)
		if ((r->shown[seq] & SHOWN) && step_list_has(steps, seq))
			step_list_print(&r->out, steps, seq, false);
}

/* A failure gets one screen. On a terminal, all steps follow in the pager. */
static int show_steps(struct replay *r)
{
	const struct options *o = r->o;
	if (find_lanes(r) != 0)
		return EXIT_USAGE;
	r->style.width = r->style.terminal || getenv("COLUMNS") ? terminal_width(o, &r->style) : STEPS_PIPE_COLUMNS;
	struct step_list *steps = step_list_new(r->file, r->run.trace, verdict_layout_pane(&r->style));
	bool has_filter = o->all || o->around || o->nodes.n || o->types.n || o->not_types.n || o->from_s > 0 ||
		isfinite(o->to_s);
	bool has_summary = !has_filter && strcmp(meta(r, STORE_VERDICT), "failed") == 0;
	if (has_summary)
		add_step_summary(r, steps);
	size_t summary = r->out.n;
	if (has_summary)
		buf_printf(&r->out, "%sAll steps follow: Space shows more, / searches, q quits.%s\n", r->style.dim, r->style.off);
	if (!has_summary || r->style.terminal)
		add_wanted_steps(r, steps);
	pager_show_start(buf_as_slice(&r->out), has_summary ? summary : r->out.n, &r->style);
	step_list_free(steps);
	return EXIT_PASSED;
}

/* Servers have packets, and no steps. */
static bool has_steps(const struct replay *r)
{
	return !store_has_packets(r->file) && step_before(r->run.trace, trace_count(r->run.trace), LANE_NONE);
}

/* --- once more --- */

static void keep_lines(void *ctx, const struct trace *t, const struct history *h)
{
	(void)h;
	trace_lines(ctx, t);
}

static void keep_lines_without_prose(void *ctx, const struct trace *t, const struct history *h)
{
	(void)h;
	trace_lines_without_prose(ctx, t);
}

static void explain_difference(struct replay *r)
{
	char *origin = store_foreign_origin(r->file);
	char *why = origin ? xasprintf("%s. A seed can give a different run in each build: run the test again for a new "
		"recording", origin) : xasprintf("the node has changed, or it uses its own clock, threads or randomness "
		"(check with %s --check-determinism)", repeat_command_name(r->file));
	report_field(stdout, &r->style, "why", why);
	free(why);
	free(origin);
}

static void print_line(struct replay *r, const char *what, const char *line)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(*line ? line : "(end of run)"), SIZE_MAX, rows_ascii());
	report_field(stdout, &r->style, what, buf_cstr(&b));
	buf_done(&b);
}

static int say_whether_same(struct replay *r, const struct buf *before, const struct buf *now, uint64_t hash)
{
	struct difference d;
	uint64_t count = trace_count(r->run.trace);
	bool whole = slice_is(store_meta_get(r->file, STORE_STATE), "finished");
	bool differ = trace_lines_differ(before, now, &d);
	if (!whole && differ && !*d.one)
		differ = false;
	if (!differ && whole && store_is_from_this_build(r->file) && hash != trace_hash(r->run.trace)) {
		printf("%s the events match but their causes differ: the file was modified\n", r->style.unknown);
		return EXIT_FAILED;
	}
	if (!differ) {
		printf("%s%s%s the same run again: %llu events%s, trace %016llx\n", r->style.green, r->style.pass, r->style.off,
			(unsigned long long)count, whole ? "" : " up to the end of the file", (unsigned long long)hash);
		return EXIT_PASSED;
	}
	printf("%s%s%s not the same run: the first difference is event %llu, on %.*s\n",
		r->style.red, r->style.fail, r->style.off, (unsigned long long)d.seq, SLICE_ARG(d.node));
	print_line(r, "then", d.one);
	print_line(r, "now", d.two);
	explain_difference(r);
	return EXIT_FAILED;
}

static int again(struct replay *r, const struct workspace *w, char **after)
{
	struct rerun a;
	struct result result;
	struct err e = { "" };
	struct buf before = BUF_EMPTY, now = BUF_EMPTY;
	if (rerun_open(&a, w, r->path, r->file, after, &e) != 0)
		return cmd_usage(&cmd_replay, "%s", e.text);
	if (!a.spec.fabric->deterministic) {
		rerun_close(&a);
		return cmd_usage(&cmd_replay, "this run used %s, which is not deterministic: only a run on sim can be repeated",
			store_meta_get(r->file, STORE_FABRIC).s);
	}
	void (*keep)(void *, const struct trace *, const struct history *) =
		store_is_from_this_build(r->file) ? keep_lines : keep_lines_without_prose;
	int rc = jobs_run_one(&a.spec, &result, &e, keep, &now);
	if (rc == 0 && result.verdict == VERDICT_UNKNOWN && result.timed_out) {
		printf("%s the runs cannot be compared: %s\n", r->style.unknown, result.seen);
		rc = EXIT_FAILED;
	} else if (rc == 0) {
		keep(&before, r->run.trace, NULL);
		rc = say_whether_same(r, &before, &now, result.hash);
	} else {
		rc = cmd_world(&e);
	}
	result_done(&result);
	rerun_close(&a);
	buf_done(&before);
	buf_done(&now);
	return rc;
}

static void replay_done(struct replay *r)
{
	store_loaded_done(&r->run);
	store_close(r->file);
	json_decref(r->explanation);
	free(r->ended);
	free(r->shown);
	folds_free(r->folds);
	buf_done(&r->out);
}

static int replay(struct options *o, const struct workspace *w, const char *run, char **after)
{
	struct err e = { "" };
	char *path = runfile_find(w, run, &e);
	if (!path)
		return cmd_usage(&cmd_replay, "%s", e.text);
	struct replay r = { .o = o, .workspace = w, .path = path, .name = run, .style = style_of(stdout),
		.file = store_open(path, &e) };
	int rc;
	if (!r.file || store_load(r.file, &r.run, &e) != 0) {
		store_close(r.file);
		rc = cmd_world(&e);
	} else {
		struct slice explanation = store_meta_get(r.file, STORE_EXPLANATION);
		if (!trace_count(r.run.trace))
			fprintf(stderr, "dlab replay: this run has no events. If you moved it after it was killed, also move the "
				"-wal file that was beside it, to %s-wal\n", path);
		if (o->width && !o->again) { /* verdict_layout_of wraps a redirected verdict only if this is set */
			r.style.width = (int)o->width;
			setenv("COLUMNS", arena_printf(&r.run.arena, "%d", r.style.width), 1);
		}
		r.explanation = json_loadb(explanation.s, explanation.n, 0, NULL);
		o->steps &= !o->evidence && !o->raw && !o->json;
		o->evidence |= o->steps && !has_steps(&r);
		if (o->again)
			rc = again(&r, w, after);
		else
			rc = o->story ? show_story(&r) : o->steps && !o->evidence ? show_steps(&r) : show(&r);
		replay_done(&r);
	}
	free(path);
	return rc;
}

static int run(int argc, char **argv)
{
	struct options o = { .to_s = INFINITY };
	struct cmd_words words;
	struct workspace w;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_replay, argc, argv, &words, take_option, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n > 1)
		return cmd_usage(&cmd_replay, "unexpected argument \"%s\": name only one run", words.word[1]);
	if (o.story && (o.evidence || o.around || o.rows || o.all || o.raw))
		fputs("Warning: --story chooses its own events, and ignores --evidence, --around, --rows, --all and --raw.\n",
			stderr);
	if (words.after && !o.again)
		return cmd_usage(&cmd_replay, "a command after -- requires --again");
	if (workspace_open(&w, &e) != 0)
		return cmd_usage(&cmd_replay, "%s", e.text);
	rc = replay(&o, &w, words.n ? words.word[0] : NULL, words.after);
	workspace_close(&w);
	return rc;
}

static const struct cmd_option options[] = {
	{ .name = "from", .value = "S", .help = "start at second S of the run" },
	{ .name = "to", .value = "S", .help = "stop at second S" },
	{ .name = "node", .value = "NAME", .help = "only events that involve NAME (n2, c1, lin-kv); can be repeated" },
	{ .name = "type", .value = "TYPE",
	  .help = "only messages of this type, or events of this kind (state, timer, log); can be repeated" },
	{ .name = "not-type", .value = "TYPE", .help = "hide this message type or event kind; can be repeated" },
	{ .name = "around", .value = "SEQ", OPTION_NUMBER(struct options, around, 1, EVENTS_MAX),
	  .help = "only the rows around event SEQ" },
	{ .name = "rows", .value = "N", OPTION_NUMBER(struct options, rows, 1, EVENTS_MAX),
	  .help = "number of rows on each side of --around (default 20), or in total for "
		"--evidence or --steps (default 40)" },
	{ .name = "steps", OPTION_FLAG(struct options, steps),
	  .help = "each node's inputs, with the function that handled them and its outputs. For a failure, "
		"the screen that matters comes first" },
	{ .name = "story", OPTION_FLAG(struct options, story),
	  .help = "one screen of the events that matter for a failure" },
	{ .name = "evidence", OPTION_FLAG(struct options, evidence),
	  .help = "only the events that the verdict cites, and their causes" },
	{ .name = "all", OPTION_FLAG(struct options, all),
	  .help = "show every event, including sends, timer settings, unchanged states, show reports "
		"and every packet" },
	{ .name = "raw", OPTION_FLAG(struct options, raw),
	  .help = "one plain line per event, for comparing runs with diff" },
	{ .name = "json", OPTION_FLAG(struct options, json), .help = "one JSON object per event" },
	{ .name = "width", .value = "N", OPTION_NUMBER(struct options, width, WIDTH_MIN, WIDTH_MAX),
	  .help = "output width in columns" },
	{ .name = "again", OPTION_FLAG(struct options, again),
	  .help = "repeat the run (sim only) and check that the events are identical" },
	{ 0 },
};

const struct command cmd_replay = {
	.name = "replay",
	.arguments = "[RUN] [OPTIONS] [-- COMMAND...]",
	.summary = "Show a stored run as a log, event by event",
	.help = "RUN is a run file (.db), or LAB or LAB/TEST for its latest run. The default is the latest run.\n"
		"Time runs downwards. Each node has a column; clients and services get one when they are active.\n"
		"A message appears where it arrives or is lost, with its latency; --all also shows the send.\n"
		"An arrow that ends in x is a lost message. A dotted lifeline is a paused node; a gap means it is down.\n"
		"> marks the events that the verdict cites. A state report shows only the fields that changed.\n"
		"With more than 9 nodes, or on a narrow terminal, rows show \"n1 > n3\" instead of an arrow.\n"
		"--again runs the stored command with the stored seed. For a file outside this workspace's\n"
		".dlab/runs, give the command after --. Exit status of --again: 0 identical, 1 different.",
	.completes = "@runs",
	.options = options,
	.run = run,
};

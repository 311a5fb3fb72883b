/* check_json.c - the report of `dlab check --json`. It is written as text, because jansson cannot hold every number. */
#include "base/text.h"
#include "check_result.h"

enum { FORMAT = 1, DESCRIPTION_COLUMNS = 1000 };

static void add_string(struct buf *b, const char *before, const char *text)
{
	buf_str(b, before);
	if (text)
		buf_json_string(b, slice_of(text));
	else
		buf_str(b, "null");
}

static void add_value(struct buf *b, const char *before, const struct ops_file *f, int64_t value)
{
	buf_str(b, before);
	edn_print_json(b, &f->history.values, value);
}

/* Takes the first line off the text; empty at its end. */
static struct slice next_line(const char **text)
{
	struct slice line = { *text, *text ? strcspn(*text, "\n") : 0 };
	if (line.n)
		*text += line.n + (line.s[line.n] == '\n');
	return line;
}

void check_add_verdict(struct buf *b, const struct check_level *level)
{
	const struct consistency_report *r = level->report;
	bool passed = r->verdict == LIN_PASS, failed = r->verdict == LIN_FAIL;
	struct slice says = slice_of(r->says);
	const char *detail = passed ? NULL : r->detail;
	add_string(b, "\"verdict\":", passed ? "passed" : failed ? "failed" : "unknown");
	add_string(b, ",\"level\":", level->name);
	add_string(b, ",\"guarantee\":", level->means);
	add_string(b, ",\"anomaly\":", failed ? r->anomaly : NULL);
	buf_str(b, ",\"explanation\":");
	says.n -= says.n && says.s[says.n - 1] == ':';
	if (passed)
		buf_str(b, "null");
	else
		buf_json_string(b, says);
	buf_str(b, ",\"detail\":[");
	if (r->cause)
		add_string(b, "", r->cause);
	for (const char *comma = r->cause ? "," : ""; detail && *detail && *detail != '\n'; comma = ",") {
		buf_str(b, comma);
		buf_json_string(b, next_line(&detail));
	}
	buf_char(b, ']');
}

void check_add_cycle(struct buf *b, const struct consistency_report *r)
{
	buf_str(b, "\"cycle\":[");
	for (size_t i = 0; r->verdict == LIN_FAIL && i < r->edges; i++) {
		buf_printf(b, "%s{\"from\":%zu,\"to\":%zu", i ? "," : "", i, (i + 1) % r->edges);
		add_string(b, ",\"kind\":", r->edge[i].kind);
		add_string(b, ",\"explanation\":", r->edge[i].says);
		buf_char(b, '}');
	}
	buf_char(b, ']');
}

void check_add_input(struct buf *b, const struct check_result *r)
{
	const struct history_file *h = &r->file->history;
	const char *notes[CHECK_NOTES_MAX];
	size_t count[OUTCOME_INFO + 1] = { 0 }, notes_n = check_notes(r->file, notes);
	for (size_t i = 0; i < h->n; i++)
		count[h->op[i].outcome]++;
	add_string(b, "\"file\":", r->path);
	add_string(b, ",\"model\":", r->file->object->name);
	buf_printf(b, ",\"operations\":{\"ok\":%zu,\"fail\":%zu,\"info\":%zu},\"processes\":%zu,\"skipped_lines\":%zu,"
		"\"notes\":[", count[OUTCOME_OK], count[OUTCOME_FAIL], count[OUTCOME_INFO], h->clients, h->skipped_lines);
	for (size_t i = 0; i < notes_n; i++)
		add_string(b, i ? "," : "", notes[i]);
	buf_char(b, ']');
}

void check_add_description(struct buf *b, const struct ops_file *f, const struct recorded_op *op)
{
	struct buf words = BUF_EMPTY, shown = BUF_EMPTY;
	ops_say(&words, f, op);
	text_add(&shown, buf_as_slice(&words), DESCRIPTION_COLUMNS, false);
	buf_json_string(b, buf_as_slice(&shown));
	buf_done(&shown);
	buf_done(&words);
}

static void add_event(struct buf *b, const char *name, bool exists, uint32_t line, int64_t index)
{
	buf_printf(b, ",\"%s\":", name);
	if (exists)
		buf_printf(b, "{\"line\":%u,\"index\":%lld}", line, (long long)index);
	else
		buf_str(b, "null");
}

static void add_operation(struct buf *b, const struct ops_file *f, const struct recorded_op *op)
{
	static const char *const types[] = { [OUTCOME_OK] = "ok", [OUTCOME_FAIL] = "fail", [OUTCOME_INFO] = "info" };
	add_value(b, "{\"process\":", f, op->process);
	add_string(b, ",\"type\":", types[op->outcome]);
	add_value(b, ",\"f\":", f, op->f);
	add_value(b, ",\"key\":", f, op->key);
	add_value(b, ",\"input\":", f, op->input);
	add_value(b, ",\"output\":", f, op->output);
	add_event(b, "invocation", op->call != 0, op->call_line, op->call_index);
	add_event(b, "completion", op->ret != 0, op->ret_line, op->ret_index);
	buf_str(b, ",\"description\":");
	check_add_description(b, f, op);
	buf_char(b, '}');
}

static void add_level(struct buf *b, const struct ops_file *f, const struct check_level *level)
{
	const struct consistency_report *r = level->report;
	check_add_verdict(b, level);
	buf_str(b, ",\"witness\":[");
	for (size_t i = 0; r->verdict != LIN_PASS && i < r->n; i++) {
		buf_str(b, i ? "," : "");
		add_operation(b, f, &f->history.op[r->op[i]]);
	}
	buf_str(b, "],");
	check_add_cycle(b, r);
}

void check_write_json(const struct check_result *r, FILE *file)
{
	struct buf b = BUF_EMPTY, safe = BUF_EMPTY;
	buf_printf(&b, "{\"format\":%d,", FORMAT);
	check_add_input(&b, r);
	buf_char(&b, ',');
	add_level(&b, r->file, check_decisive_level(r));
	buf_str(&b, ",\"levels\":[");
	for (size_t i = 0; i < r->levels; i++) {
		buf_str(&b, i ? ",{" : "{");
		add_level(&b, r->file, &r->level[i]);
		buf_char(&b, '}');
	}
	buf_str(&b, "]}");
	text_add_json(&safe, buf_as_slice(&b));
	buf_char(&safe, '\n');
	fwrite(safe.s, 1, safe.n, file);
	buf_done(&safe);
	buf_done(&b);
}

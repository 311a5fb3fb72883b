/* check_html.c - the page of `dlab check --html`. This file writes the data, whose form timeline.js describes; all text
 * from the history is inside that JSON. A value is written once, however many operations have it. */
#include "base/text.h"
#include "check_result.h"
#include "export.h"
#include "export_player.h"

static const unsigned char timeline_html[] = {
#embed "timeline.html" suffix(, 0)
};
static const unsigned char timeline_css[] = {
#embed "timeline.css" suffix(, 0)
};
static const unsigned char timeline_js[] = {
#embed "timeline.js" suffix(, 0)
};

enum { VALUE_COLUMNS = 400, FLUSH_BYTES = 1 << 16 };

struct page {
	const struct ops_file *f;
	FILE *file;
	struct buf json;             /* not yet written; it never ends inside a string */
	struct hash_table values;    /* numbers them; the first is nil */
};

static void flush(struct page *p, size_t above)
{
	if (p->json.n <= above)
		return;
	struct buf safe = BUF_EMPTY;
	export_add_script_json(&safe, buf_as_slice(&p->json));
	fwrite(safe.s, 1, safe.n, p->file);
	buf_done(&safe);
	p->json.n = 0;
}

static size_t number_of(struct page *p, int64_t value)
{
	return hash_table_add(&p->values, HASH_KEY(value));
}

static void add_numbers(struct page *p, const int64_t *values, size_t n)
{
	for (size_t i = 0; i < n; i++)
		buf_printf(&p->json, ",%zu", number_of(p, values[i]));
	buf_char(&p->json, ']');
	flush(p, FLUSH_BYTES);
}

static void add_operations(struct page *p)
{
	const struct history_file *h = &p->f->history;
	buf_str(&p->json, ",\"ops\":[");
	for (const struct recorded_op *op = h->op; op < h->op + h->n; op++) {
		const int64_t values[] = { op->process, op->f, op->key, op->input, op->output, op->node, op->error,
			op->call_time, op->ret_time };
		size_t n = ARRAY_LEN(values);
		while (n > 1 && values[n - 1] == EDN_NIL)
			n--;
		buf_printf(&p->json, "%s[%d,%u,%u,%u,%u", op > h->op ? "," : "", (int)op->outcome, op->call, op->ret,
			op->call_line, op->ret_line);
		add_numbers(p, values, n);
	}
	buf_str(&p->json, "],\"faults\":[");
	for (size_t i = 0; i < h->faults; i++) {
		buf_printf(&p->json, "%s[%u,%u", i ? "," : "", h->fault[i].after, h->fault[i].line);
		add_numbers(p, (int64_t[]){ h->fault[i].f, h->fault[i].value }, 2);
	}
	buf_char(&p->json, ']');
}

static void add_values(struct page *p)
{
	struct buf raw = BUF_EMPTY, shown = BUF_EMPTY;
	buf_str(&p->json, ",\"values\":[");
	for (size_t i = 0; i < p->values.n; i++) {
		raw.n = shown.n = 0;
		edn_print(&raw, &p->f->history.values, *hash_table_integers(&p->values, i));
		text_add(&shown, buf_as_slice(&raw), VALUE_COLUMNS, false);
		buf_str(&p->json, i ? "," : "");
		buf_json_string(&p->json, buf_as_slice(&shown));
		flush(p, FLUSH_BYTES);
	}
	buf_char(&p->json, ']');
	buf_done(&shown);
	buf_done(&raw);
}

static void add_level(struct page *p, const struct check_level *level)
{
	const struct consistency_report *r = level->report;
	buf_char(&p->json, '{');
	check_add_verdict(&p->json, level);
	buf_str(&p->json, ",\"witness\":[");
	for (size_t i = 0; r->verdict != LIN_PASS && i < r->n; i++) {
		buf_printf(&p->json, "%s[%zu,", i ? "," : "", r->op[i]);
		check_add_description(&p->json, p->f, &p->f->history.op[r->op[i]]);
		buf_char(&p->json, ']');
	}
	buf_str(&p->json, "],");
	check_add_cycle(&p->json, r);
	buf_char(&p->json, '}');
}

static void write_data(const struct check_result *r, FILE *file)
{
	struct page p = { .f = r->file, .file = file, .values.arena = r->file->history.values.arena };
	number_of(&p, EDN_NIL);
	buf_char(&p.json, '{');
	check_add_input(&p.json, r);
	buf_printf(&p.json, ",\"decisive\":%td,\"levels\":[", check_decisive_level(r) - r->level);
	for (size_t i = 0; i < r->levels; i++) {
		buf_str(&p.json, i ? "," : "");
		add_level(&p, &r->level[i]);
	}
	buf_char(&p.json, ']');
	add_operations(&p);
	add_values(&p);
	buf_char(&p.json, '}');
	flush(&p, 0);
	buf_done(&p.json);
}

int check_write_html(const struct check_result *r, FILE *file, struct err *e)
{
	struct buf head = BUF_EMPTY;
	char nonce[32];
	if (player_key(nonce, sizeof nonce, e) != 0)
		return -1;
	export_html_head(&head, nonce);
	export_add_xml(&head, slice_of(r->path));
	fprintf(file, "%s: dlab check</title>\n<style>\n%s%s</style>\n</head>\n<body>\n%s"
		"<script type=\"application/json\" id=\"data\">", buf_cstr(&head), export_html_css, (const char *)timeline_css,
		(const char *)timeline_html);
	buf_done(&head);
	write_data(r, file);
	fprintf(file, "</script>\n<script nonce=\"%s\">\n%s</script>\n</body>\n</html>\n", nonce,
		(const char *)timeline_js);
	return 0;
}

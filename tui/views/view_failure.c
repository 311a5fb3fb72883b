#include "view_findings.h"

#include "base/compare.h"
#include "base/markdown.h"
#include "model/failure_screen.h"
#include "screen/overflow.h"
#include "verdict/verdict_text.h"
#include "view_chart.h"

enum {
	TEXT_W_MAX = 130,
	TEXT_LINES_MIN = 10,         /* a lab's picture must leave these to the verdict's fields and events */
	HEADING_LINES = 2,           /* of a lab's table */
	PRIORITY_BESIDE_PICTURE = 60 /* less important events and facts are left to the details */
};

/* The lab's table if it has the subject, or else the table of claims. */
struct subject_picture {
	struct claim_table claims;
	const struct observer *lab; /* or NULL */
	int table;
	int rows, pitch;            /* pitch: the lines from one row to the next */
	int lines;                  /* with its title; 0: there is no picture */
};

/* --- the picture --- */

/* In its lowest form. */
static struct subject_picture plan_picture(struct dash *d, struct rect r)
{
	struct subject_picture p = { .claims = claim_table_of(failure_explanation(d)), .pitch = 1 };
	p.lab = failure_picture(d, &p.claims, &p.table);
	if (p.lab) {
		p.rows = p.lab->chart.table[p.table].node_rows + p.lab->chart.table[p.table].named_rows;
		p.lines = HEADING_LINES + p.rows;
		if (r.h - p.lines - 2 >= TEXT_LINES_MIN)
			return p;
		p.lab = NULL;
	}
	claim_table_place(&p.claims, r.w);
	p.rows = p.claims.lines;
	p.lines = p.rows ? 1 + p.rows : 0;
	return p;
}

/* Puts blank lines between the rows if the text has left enough. Returns how many that takes. */
static int spread_picture(struct subject_picture *p, int spare)
{
	int more = p->lab ? p->rows - 1 : p->rows;
	if (more > spare)
		return 0;
	p->pitch = 2;
	p->lines += more;
	return more;
}

/* The rows have the nodes' states at the failure, whichever event is selected. */
static void draw_lab_table(struct dash *d, struct grid *g, struct rect r, const struct subject_picture *p)
{
	struct cluster_state s;
	uint64_t selected = d->at;
	d->at = p->lab->seq;
	cluster_state_init(&s, d, g);
	chart_table_draw(&s, p->lab, p->table, r, true);
	d->at = selected;
}

/* --- the text --- */

/* Returns the number of lines of the text. */
static int draw_styled(struct grid *g, struct rect r, const char *text)
{
	int lines = 0;
	for (size_t n; *text; text += n + (text[n] != '\0'), lines++) {
		n = strcspn(text, "\n");
		if (lines < r.h)
			grid_styled(g, r.x, r.y + lines, r.w, LOOK_PLAIN, (struct slice){ text, n });
	}
	return lines;
}

static void omit_minor(const json_t *lines)
{
	for (size_t i = 0; i < json_array_size(lines); i++)
		if (json_get_int(json_array_get(lines, i), "priority", PRIORITY_ALWAYS) < PRIORITY_BESIDE_PICTURE)
			json_object_set_new(json_array_get(lines, i), "priority", json_integer(0));
}

/* Beside a picture, only the main events and a diagnosis are worth their lines. */
static void omit_details(json_t *verdict)
{
	const json_t *explanation = json_get(verdict, "explanation");
	if (strcmp(json_get_string(explanation, "hint_kind", ""), "diagnosis") != 0)
		json_object_del(verdict, STORE_HINT);
	omit_minor(json_get(explanation, "story"));
	omit_minor(json_get(explanation, "conclusions"));
}

/* The banner has the rule, and the title bar the phase. */
static json_t *verdict_blocks(struct dash *d, struct grid *g, struct rect r, bool has_picture)
{
	struct style style = grid_style(r.w, g->ascii);
	struct verdict_layout layout = verdict_layout_pane(&style);
	json_t *verdict = json_deep_copy(source_verdict(d->source));
	json_object_del(verdict, STORE_RULE);
	json_object_del(verdict, STORE_SOURCE);
	json_object_del(verdict, STORE_PHASE);
	if (has_picture)
		omit_details(verdict);
	json_t *blocks = verdict_short_blocks(&layout, verdict, r.h);
	json_decref(verdict);
	return blocks;
}

/* The blocks up to "seen" are above the picture. */
static size_t count_leading_blocks(const json_t *blocks)
{
	size_t n = 0;
	for (size_t i = 0; i < json_array_size(blocks); i++) {
		const char *label = json_get_string(json_array_get(blocks, i), "label", "");
		n = strcmp(label, STORE_EXPECTED) == 0 || strcmp(label, STORE_SEEN) == 0 ? i + 1 : n;
	}
	return n;
}

static int count_lines(const json_t *blocks)
{
	int lines = 0;
	for (size_t i = 0; i < json_array_size(blocks); i++)
		for (const char *c = json_get_string(json_array_get(blocks, i), "text", ""); *c; c++)
			lines += *c == '\n';
	return lines;
}

static void list_event_block(struct dash *d, struct grid *g, struct rect r, uint64_t seq)
{
	struct failure_rows *rows = &d->failure_rows;
	if (rows->n < (int)ARRAY_LEN(rows->seq))
		rows->seq[rows->n++] = seq;
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_EVENT, .value = (int64_t)seq });
	if (seq != failure_story_event(d->source, d->evidence))
		return;
	grid_put(g, r.x - 1, r.y, LOOK_BOLD, grid_glyph(g, GLYPH_CURSOR));
	g->cursor_x = r.x - 1;
	g->cursor_y = r.y;
}

static void take_lines(struct rect *r, int lines)
{
	r->y += lines;
	r->h -= lines;
}

static void draw_block(struct dash *d, struct grid *g, struct rect *r, const json_t *block)
{
	int lines = draw_styled(g, *r, json_get_string(block, "text", ""));
	int64_t seq = json_get_int(block, "seq", 0);
	if (seq > 0 && r->h > 0)
		list_event_block(d, g, (struct rect){ r->x, r->y, r->w, lines }, (uint64_t)seq);
	take_lines(r, lines);
}

/* --- the pages --- */

static void draw_summary(struct dash *d, struct grid *g, struct rect r)
{
	struct subject_picture p = plan_picture(d, r);
	int between = p.lines ? p.lines + 2 : 1;
	json_t *blocks = verdict_blocks(d, g, (struct rect){ r.x, r.y, r.w, r.h - between }, p.lines > 0);
	int spare = r.h - between - count_lines(blocks), added = spread_picture(&p, spare);
	size_t i = 0;
	between += added;
	take_lines(&r, spare > added);
	d->failure_rows.n = 0;
	for (size_t leading = count_leading_blocks(blocks); i < leading; i++)
		draw_block(d, g, &r, json_array_get(blocks, i));
	struct rect picture = { r.x, r.y + 1, r.w, p.lines };
	if (p.lab)
		draw_lab_table(d, g, picture, &p);
	else if (p.lines)
		view_claims(g, picture, &p.claims, p.pitch);
	for (take_lines(&r, between); i < json_array_size(blocks); i++)
		draw_block(d, g, &r, json_array_get(blocks, i));
	overflow_scroll(g, (struct rect){ r.x, r.y + r.h - 1, r.w + 1, 1 }, false, r.h < 0);
	json_decref(blocks);
}

static void draw_rule(struct dash *d, struct grid *g, struct rect r)
{
	struct buf source = BUF_EMPTY, text = BUF_EMPTY;
	struct style style = grid_style(r.w, g->ascii);
	struct err e;
	if (failure_print_rule(d, &source, &e) != 0)
		buf_str(&source, e.text);
	markdown_print(&text, buf_as_slice(&source), &style, r.w);
	take_lines(&r, 1);
	const char *rest = buf_cstr(&text);
	int lines = draw_styled(g, (struct rect){ 0 }, rest), last = lines > r.h ? lines - r.h : 0;
	d->scroll = int_min(d->scroll, last);
	for (int i = 0; i < d->scroll; i++)
		rest += strcspn(rest, "\n") + 1;
	draw_styled(g, r, rest);
	overflow_scroll(g, (struct rect){ r.x, r.y, r.w + 1, r.h }, d->scroll > 0, d->scroll < last);
	buf_done(&source);
	buf_done(&text);
}

bool view_failure(struct dash *d, struct grid *g, struct rect r)
{
	bool is_rule = failure_shows(d, FAILURE_RULE);
	if (!is_rule && !failure_shows(d, FAILURE_SUMMARY))
		return false;
	r = (struct rect){ r.x + 1, r.y, r.w - 2, r.h };
	take_lines(&r, view_verdict_banner(d, g, r));
	r.w = int_min(r.w, TEXT_W_MAX);
	(is_rule ? draw_rule : draw_summary)(d, g, r);
	return true;
}

#include "view_findings.h"

#include "base/compare.h"
#include "model/failure_screen.h"
#include "model/sharing.h"
#include "verdict/live_report.h"
#include "view_controls.h"

enum { MARK_W = 3, EXCUSE_LINES = 2, TEXT_W_MAX = 100 };

static const char explains[] = "  Press 6 for details ";

bool rules_are_checked(const struct dash *d)
{
	const json_t *report = source_live_report(d->source);
	return json_array_size(json_get(report, "checks")) > 0 || json_get(report, "test");
}

/* The key is not offered on a demo's web page. */
static void draw_rule(const struct dash *d, struct grid *g, struct rect r, const json_t *violation)
{
	const int look = LOOK_RED | LOOK_REVERSE | LOOK_STRONG;
	int key_w = d->on_page ? 1 : (int)strlen(explains);
	grid_fill(g, r, look, ' ');
	grid_put(g, r.x + 1, r.y, look, grid_glyph(g, GLYPH_GONE));
	int x = grid_str(g, r.x + MARK_W, r.y, -1, look, sharing_is_on(d) ? "Broken rule: " : ""); /* for a class */
	grid_text(g, x, r.y, r.x + r.w - key_w - x, look, slice_of(json_text(violation, "rule")));
	if (d->on_page)
		return;
	grid_str(g, r.x + r.w - key_w, r.y, key_w, look, explains);
	grid_spot(g, (struct spot){ .r = r, .kind = SPOT_KEY, .value = '0' + VIEW_SCORE });
}

static void print_stopped(struct buf *b, const json_t *checks)
{
	for (size_t i = 0; i < json_array_size(checks) && !b->n; i++)
		if (json_get(json_array_get(checks, i), "stopped"))
			live_report_print_stopped(b, json_array_get(checks, i));
	for (size_t i = 0; i < json_array_size(checks) && !b->n; i++) {
		size_t limits = json_array_size(json_get(json_array_get(checks, i), "limits"));
		live_report_print_limits(b, json_array_get(checks, i), limits ? limits - 1 : 0);
		b->n -= b->n > 0; /* its newline */
	}
}

struct rect view_rules_line(struct dash *d, struct grid *g, struct rect r)
{
	if (!d->source || d->view == VIEW_HOME || d->view == VIEW_GUIDE)
		return r;
	const json_t *violation = failure_violation(d);
	struct buf remark = BUF_EMPTY;
	if (violation && d->view != VIEW_SCORE) {
		draw_rule(d, g, (struct rect){ r.x, r.y, r.w, 1 }, violation);
		r = rect_below(r, 1);
	}
	if (violation && !dash_is_judged_by_twin(d))
		violation_print_excuse(&remark, violation);
	else if (!violation && d->view != VIEW_SCORE && dash_is_improvised(d))
		print_stopped(&remark, json_get(source_live_report(d->source), "checks"));
	if (remark.n)
		r = rect_below(r, grid_wrapped(g, (struct rect){ r.x + 1, r.y, r.w - 2, EXCUSE_LINES }, LOOK_YELLOW,
			buf_as_slice(&remark)));
	buf_done(&remark);
	return r;
}

void view_rules_mark_nodes(const struct dash *d, struct grid *g)
{
	const json_t *accused = json_get(failure_violation(d), "accused");
	for (size_t i = 0; i < json_array_size(accused); i++) {
		const struct lanes *lanes = source_lanes(d->source);
		int node = lane_find(lanes, slice_of(json_string_value(json_array_get(accused, i))));
		if (lane_is_node(lanes, node))
			selection_accuse(d, g, node);
	}
}

bool view_rules(struct dash *d, struct grid *g, struct rect r)
{
	if (!source_live_report(d->source) || failure_violation(d))
		return false;
	json_t *so_far = json_deep_copy(source_live_report(d->source));
	struct buf text = BUF_EMPTY;
	json_object_del(so_far, "violation");
	live_report_print_checks(&text, so_far);
	if (json_array_size(json_get(so_far, "checks")) > 0)
		buf_str(&text, "No rule has been broken so far. A live run is not graded.\n");
	r = (struct rect){ r.x + 2, r.y + 1, int_min(r.w - 4, TEXT_W_MAX), r.h - 1 };
	for (const char *line = buf_cstr(&text); *line && r.h > 0; line += strcspn(line, "\n") + 1)
		r = rect_below(r, grid_wrapped(g, r, LOOK_PLAIN, (struct slice){ line, strcspn(line, "\n") }) + 1);
	json_decref(so_far);
	buf_done(&text);
	return true;
}

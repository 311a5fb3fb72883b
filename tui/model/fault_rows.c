#include "survey.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/compare.h"
#include "base/sorted_search.h"
#include "trace/reachability.h"

enum { LISTED_MAX = 200 };

static bool has_row(const struct event *e)
{
	switch (e->kind) {
	case EVENT_START: return e->arg > 1;
	case EVENT_NOTE: return event_is_damage(e);
	case EVENT_FAULT:
	case EVENT_EXIT:
	case EVENT_PAUSE:
	case EVENT_RESUME:
	case EVENT_VERDICT: return true;
	default: return false;
	}
}

static void append(struct fault_rows *f, const struct event *e)
{
	HEAP_APPEND(f->row, f->n, f->cap, (struct fault_row){ (uint32_t)e->seq, NULL });
	f->instant_ns = e->t_ns;
	f->listed = 0;
	f->cuts = false;
}

/* Cuts are told by their result, and the other faults as they were injected. */
static void merge(struct fault_rows *f, const struct lanes *lanes, const struct moment *now, const struct event *e)
{
	struct fault_row *row = &f->row[f->n - 1];
	struct buf text = BUF_EMPTY, cuts = BUF_EMPTY;
	bool is_cut = slice_starts_with(e->text, "cut ") || slice_starts_with(e->text, "uncut ");
	buf_printf(&text, "%.*s", (int)f->listed, row->text ? row->text : "");
	if (!is_cut && !slice_eq(buf_as_slice(&text), e->text))
		buf_printf(&text, "%s%.*s", text.n ? "; " : "", SLICE_ARG(e->text));
	f->listed = text.n;
	f->cuts |= is_cut;
	if (f->cuts)
		reachability_print_cuts(&cuts, now, lanes, lanes->nodes + SERVICES);
	if (is_cut && !cuts.n)
		buf_str(&cuts, FAULT_ROW_NO_CUTS);
	free(row->text);
	row->seq = (uint32_t)e->seq;
	row->text = xasprintf("%s%s%s", buf_cstr(&text), text.n && cuts.n ? "; " : "", buf_cstr(&cuts));
	buf_done(&cuts);
	buf_done(&text);
}

void fault_rows_add(struct fault_rows *f, const struct lanes *lanes, const struct moment *now, const struct event *e)
{
	if (!has_row(e))
		return;
	bool continues = e->kind == EVENT_FAULT && f->n > 0 && f->row[f->n - 1].text && f->instant_ns == e->t_ns &&
		f->listed < LISTED_MAX;
	if (!continues)
		append(f, e);
	if (e->kind == EVENT_FAULT)
		merge(f, lanes, now, e);
}

void fault_rows_done(struct fault_rows *f)
{
	for (size_t i = 0; i < f->n; i++)
		free(f->row[i].text);
	free(f->row);
	*f = (struct fault_rows){ 0 };
}

int64_t fault_rows_find(const struct fault_rows *f, uint64_t seq)
{
	return (int64_t)COUNT_UP_TO(f->row, f->n, seq, seq < UINT32_MAX ? (uint32_t)seq : UINT32_MAX) - 1;
}

#include "check_result.h"

const struct check_level *check_decisive_level(const struct check_result *r)
{
	const struct check_level *found = r->level;
	for (const struct check_level *l = r->level; l < r->level + r->levels; l++) {
		if (l->report->verdict == LIN_FAIL)
			return l;
		if (l->report->verdict == LIN_UNKNOWN && found->report->verdict == LIN_PASS)
			found = l;
	}
	return found;
}

/* A recorder that calls the result "output", for example, makes every read look like a read of nil. */
static bool reads_lack_results(const struct ops_file *f)
{
	size_t reads = 0;
	for (const struct lin_op *op = f->op; op < f->op + f->n; op++) {
		const struct recorded_op *source = &f->history.op[op->index];
		if (op->f != LIN_READ || source->outcome != OUTCOME_OK)
			continue;
		if (source->has_output)
			return false;
		reads++;
	}
	return reads > 0;
}

size_t check_notes(const struct ops_file *f, const char *notes[CHECK_NOTES_MAX])
{
	const struct history_file *h = &f->history;
	struct arena *a = h->values.arena;
	size_t n = 0;
	if (h->failed == h->n)
		notes[n++] = "All operations failed, so there is nothing to check.";
	if (h->skipped_lines == 1)
		notes[n++] = arena_printf(a, "Skipped line %u, which is not an event.", h->first_skipped_line);
	else if (h->skipped_lines)
		notes[n++] = arena_printf(a, "Skipped %zu lines that are not events. The first is line %u.", h->skipped_lines,
			h->first_skipped_line);
	if (h->unsorted_line)
		notes[n++] = arena_printf(a, "The time goes backwards on line %u. dlab takes the order of the lines as the "
			"order of the events.", h->unsorted_line);
	if (reads_lack_results(f))
		notes[n++] = "No read completes with a \"value\" field, so every read returns nil.";
	if (f->note)
		notes[n++] = f->note;
	return n;
}

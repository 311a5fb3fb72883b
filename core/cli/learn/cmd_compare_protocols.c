#include "cmd_compare.h"

#include <math.h>
#include <stdlib.h>

#include "base/files.h"
#include "base/style.h"
#include "base/text.h"
#include "cli/command/cmd.h"
#include "learner/workspace/reference.h"

enum { CELL_BYTES = 64 };

struct table {
	const struct comparison *comparison;
	struct style style;
	int seeds;
	struct comparison_row rows[COMPARISON_LIST_MAX * COMPARISON_LIST_MAX];
	size_t n;
};

static int measure_rows(struct table *t, const char *home, bool shows_progress, struct err *e)
{
	int rc = 0;
	for (const int *nodes = t->comparison->sizes; *nodes; nodes++)
		for (const struct protocol *protocol = t->comparison->protocols; rc == 0 && protocol->name; protocol++) {
			if (shows_progress)
				printf("\r\033[K%smeasuring %s on %d nodes%s", t->style.dim, protocol->name, *nodes, t->style.off);
			fflush(stdout);
			t->rows[t->n] = (struct comparison_row){ .protocol = protocol, .nodes = *nodes };
			rc = comparison_measure(t->comparison, &t->rows[t->n++], home, t->seeds, e);
		}
	if (shows_progress)
		printf("\r\033[K");
	fflush(stdout);
	return rc;
}

/* --- as text --- */

static void print_paragraph(const struct table *t, const char *text)
{
	char *lines = text_fold(text, (size_t)t->style.width);
	printf("%s\n", lines);
	free(lines);
}

/* "4.3", or "340 (310-420)" if the seeds differ by more than a tenth. Returns its width. */
static int format_cell(char cell[CELL_BYTES], const struct figure_range *f)
{
	int digits = f->median < 100 && f->median != floor(f->median) ? 1 : 0;
	if (f->max - f->min <= f->median / 10)
		return snprintf(cell, CELL_BYTES, "%.*f", digits, f->median);
	return snprintf(cell, CELL_BYTES, "%.*f (%.*f-%.*f)", digits, f->median, digits, f->min, digits, f->max);
}

static int column_width(const struct table *t, size_t figure)
{
	const char *const *heading = t->comparison->figures[figure].heading;
	int width = (int)(strlen(heading[0]) > strlen(heading[1]) ? strlen(heading[0]) : strlen(heading[1]));
	char cell[CELL_BYTES];
	for (size_t i = 0; i < t->n; i++) {
		int used = format_cell(cell, &t->rows[i].figures[figure]);
		width = used > width ? used : width;
	}
	return width;
}

static int name_width(const struct table *t)
{
	int width = (int)strlen("protocol");
	for (const struct protocol *protocol = t->comparison->protocols; protocol->name; protocol++)
		width = columns_in(protocol->name) > width ? columns_in(protocol->name) : width;
	return width;
}

/* The last column is not padded. */
static void print_cell(const struct table *t, size_t figure, const char *text)
{
	printf("  %-*s", t->comparison->figures[figure + 1].measure ? column_width(t, figure) : 0, text);
}

static void print_headings(const struct table *t)
{
	for (int line = 0; line < 2; line++) {
		printf("%s%-*s %-5s", t->style.bold, name_width(t), line ? "protocol" : "", line ? "nodes" : "");
		for (size_t f = 0; t->comparison->figures[f].measure; f++)
			print_cell(t, f, t->comparison->figures[f].heading[line]);
		printf("%s\n", t->style.off);
	}
}

static void print_table(const struct table *t)
{
	char cell[CELL_BYTES];
	print_paragraph(t, t->comparison->method);
	printf("\n");
	print_headings(t);
	for (const struct comparison_row *row = t->rows; row < t->rows + t->n; row++) {
		printf("%s%-*s %-5d", row > t->rows && row->nodes != row[-1].nodes ? "\n" : "", name_width(t),
			row->protocol->name, row->nodes);
		for (size_t f = 0; t->comparison->figures[f].measure; f++) {
			format_cell(cell, &row->figures[f]);
			print_cell(t, f, cell);
		}
		printf("\n");
	}
	char seeds[2 * CELL_BYTES] = "One seed, in virtual time";
	if (t->seeds > 1)
		snprintf(seeds, sizeof seeds, "Medians of %d seeds in virtual time, with the range where it exceeds 10 %%",
			t->seeds);
	char *note = xasprintf("%s. The figures also depend on each reference solution's timeouts. `dlab guide %d` "
		"explains them. The peak is that of `dlab bench LAB --nodes N --clients %d --reads 0%%`, in whose model a node "
		"pays for messages and disk syncs, and not for computation.", seeds, t->comparison->stage,
		COMPARISON_PEAK_CLIENTS);
	printf("\n");
	print_paragraph(t, note);
	free(note);
}

/* --- as JSON --- */

static void print_json(const struct table *t)
{
	struct buf b = BUF_EMPTY;
	json_t *rows = json_array();
	for (const struct comparison_row *row = t->rows; row < t->rows + t->n; row++) {
		json_t *object = json_pack("{ss ss si}", "protocol", row->protocol->name, "lab", row->protocol->lab, "nodes",
			row->nodes);
		for (size_t f = 0; t->comparison->figures[f].measure; f++)
			json_object_set_new(object, t->comparison->figures[f].key, json_pack("{sf sf sf}", "median",
				row->figures[f].median, "min", row->figures[f].min, "max", row->figures[f].max));
		json_array_append_new(rows, object);
	}
	json_t *doc = json_pack("{ss si so}", "comparison", t->comparison->name, "seeds", t->seeds, "results", rows);
	json_print(&b, doc);
	printf("%s\n", buf_cstr(&b));
	json_decref(doc);
	buf_done(&b);
}

int cmd_compare_protocols(const struct comparison *comparison, int seeds, bool json)
{
	struct table t = { .comparison = comparison, .style = style_of(stdout), .seeds = seeds };
	struct err e = { "" };
	char *home = reference_check_installed(&e) == 0 ? dlab_home(&e) : NULL;
	int rc = home ? measure_rows(&t, home, t.style.terminal && !json, &e) : -1;
	free(home);
	if (rc != 0)
		return cmd_world(&e);
	(json ? print_json : print_table)(&t);
	return EXIT_PASSED;
}

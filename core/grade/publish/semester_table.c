#include "score_tables.h"

#include "grade/intake/csv.h"
#include "grade/intake/people/identity.h"
#include "grade/score/absences.h"
#include "grade/score/semester_attempts.h"
#include "forms.h"

static const char *const person_columns[][2] = { { "name", "name" }, { "student_number", "number" },
	{ "login", "login" }, { "email", "email" }, { "section", "section" } };

/* Missing work counts as 0. Work that is held or not graded leaves the total open. Work that is excused or not
 * due is left out of it. */
static void add_row(struct buf *b, struct semester *t, const struct student *s, const char *page)
{
	double total = 0, possible = 0;
	bool complete = true;
	csv_add_field(b, student_id(s));
	for (size_t i = 0; i < ARRAY_LEN(person_columns); i++) {
		buf_char(b, ',');
		csv_add_field(b, person_get(s->person, person_columns[i][1]));
	}
	labs_foreach(t, lab) {
		const struct student_lab *in = &s->lab[lab];
		if (absence_label(in)) {
			buf_printf(b, ",%s", absence_label(in));
			continue;
		}
		bool is_ungraded = in->problem || has_only_unseen_work(in) || student_platform_score(t, lab, in);
		score_cell_add(b, in->scored && !in->hold_codes, in->points);
		buf_str(b, in->hold_codes ? "held" : in->scored ? "" : is_ungraded ? "not graded" : "missing");
		complete &= !in->hold_codes && !is_ungraded;
		total += in->points;
		possible += t->lab[lab].possible;
	}
	score_cell_add(b, complete, total);
	score_cell_add(b, true, possible);
	score_cell_add(b, complete && possible > 0, 100 * total / possible);
	buf_printf(b, ",%lld,", (long long)s->slip_days_used);
	csv_add_field(b, page);
	buf_char(b, '\n');
}

int semester_table_write(const struct class_results *r, struct err *e)
{
	struct semester *t = r->term;
	struct buf b = BUF_EMPTY;
	buf_str(&b, "student");
	for (size_t i = 0; i < ARRAY_LEN(person_columns); i++)
		buf_printf(&b, ",%s", person_columns[i][0]);
	labs_foreach(t, lab)
		buf_printf(&b, ",%s", t->lab[lab].name);
	buf_str(&b, ",total,of,percent,slip_days_used,folder\n");
	for (size_t i = 0; i < t->students_n; i++) {
		bool listed = r->row_of[i];
		labs_foreach(t, lab)
			listed |= t->student[i].lab[lab].roster_row || t->student[i].lab[lab].excuse;
		if (listed && !t->student[i].is_test_student)
			add_row(&b, t, &t->student[i], r->row_of[i] ? r->row_of[i]->who : "");
	}
	return forms_write(t->ledger.folder, "term.csv", &b, e);
}

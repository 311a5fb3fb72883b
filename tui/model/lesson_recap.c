/* lesson_recap.c - the page that the lesson screen opens with after some days away. */
#include <stdlib.h>
#include <time.h>

#include "base/file_list.h"
#include "base/shorten.h"
#include "quiz/quiz.h"
#include "lesson.h"

enum { DAYS_AWAY = 5, LABS_NAMED = 12, BEGUN_NAMED = 3 };

/* 0 if no test has run. */
static int64_t last_test_s(struct progress *p)
{
	struct arena arena;
	struct progress_row *rows = NULL;
	int64_t last = 0;
	arena_init(&arena);
	for (int i = 0, n = p ? progress_list(p, &arena, &rows, &(struct err){ "" }) : 0; i < n; i++)
		last = rows[i].last_time_s > last ? rows[i].last_time_s : last;
	arena_done(&arena);
	return last;
}

void lesson_recap_if_due(struct dash *d)
{
	const struct workspace *w = &d->lesson->study.w;
	struct err ignored; /* a read-only workspace gets the recap again */
	struct progress *p = progress_look(w->state, &ignored);
	struct choice c = road_choice(w, p);
	int64_t now = time(NULL), tested = last_test_s(p), due = now - (int64_t)DAYS_AWAY * DAY_S;
	progress_close(p);
	if (tested <= 0 || tested > due || c.recap_s > due)
		return;
	c.recap_s = now;
	(void)choice_write(w, &c, &ignored);
	d->lesson->days_away = (int)((now - tested) / DAY_S);
	*d->message = '\0';
	lesson_turn_to(d, PAGE_RECAP);
}

const struct lab *lesson_quiz_lab(const struct dash *d)
{
	for (int i = d->home.n - 1; i >= 0; i--) {
		const struct home_lab *h = &d->home.lab[i];
		bool is_meant = d->lesson->page == PAGE_RECAP || h->lab == d->lesson->lab;
		if (is_meant && h->done && h->tried && !quiz_refusal(h->lab))
			return h->lab;
	}
	return NULL;
}

static void print_finished(struct buf *b, const struct home *h, const struct style *s)
{
	struct buf names = BUF_EMPTY;
	int finished = 0;
	for (const struct home_lab *lab = h->lab; lab < h->lab + h->n; lab++)
		if (lab->done && lab->tried && finished++ < LABS_NAMED)
			buf_printf(&names, "%s%s", names.n ? ", " : "", lab->lab->id);
	if (finished > LABS_NAMED)
		buf_printf(&names, " and %d more", finished - LABS_NAMED);
	study_print_line(b, s, s->bold, "Finished");
	study_print_line(b, s, "", "%s.", finished ? buf_cstr(&names) : "No lab yet");
	buf_done(&names);
}

static void print_begun(struct buf *b, const struct home *h, const struct style *s)
{
	struct buf names = BUF_EMPTY;
	int begun = 0;
	for (const struct home_lab *lab = h->lab; lab < h->lab + h->n; lab++)
		if (!lab->done && lab->passed && begun++ < BEGUN_NAMED)
			buf_printf(&names, "%s%s (%d of %d tests)", names.n ? ", " : "", lab->lab->id, lab->passed, lab->tests);
	if (begun)
		study_print_line(b, s, "", "Partly: %s%s.", buf_cstr(&names), begun > BEGUN_NAMED ? " and more" : "");
	buf_done(&names);
}

static void print_place(struct buf *b, const struct dash *d, const struct style *s)
{
	const struct lesson *l = d->lesson;
	int lab = home_find(&d->home, l->lab->id);
	char *title = study_title(&l->study);
	study_print_line(b, s, s->bold, "%s", lab >= 0 && d->home.lab[lab].tried ? "Where you were" : "What comes next");
	study_print_line(b, s, "", "%s.", title);
	if (l->due >= 0)
		study_print_line(b, s, "", "Step %d of %d, in %s.", l->step + 1, l->steps.n, l->study.file);
	free(title);
}

static void print_failure(struct buf *b, const struct latest_failure *f, const struct style *s)
{
	study_print_line(b, s, s->bold, "Last failure");
	if (!f->lab) {
		study_print_line(b, s, "", "None that is still open.");
		return;
	}
	study_print_line(b, s, s->red, "%s/%s (%s).", f->lab->id, f->test->id, f->test->title);
	char seen[150];
	shorten_copy(seen, sizeof seen, slice_of(f->seen));
	if (*seen)
		study_print_line(b, s, "", "What happened: %s", seen);
	else if (*f->rule && !f->undecided)
		study_print_line(b, s, "", "Broken rule: %s.", f->rule);
}

void lesson_print_recap(struct buf *b, const struct dash *d, const struct style *s)
{
	study_print_line(b, s, "", "Welcome back. You ran your last test %d days ago.", d->lesson->days_away);
	buf_char(b, '\n');
	print_finished(b, &d->home, s);
	print_begun(b, &d->home, s);
	buf_char(b, '\n');
	print_place(b, d, s);
	buf_char(b, '\n');
	print_failure(b, &d->home.failure, s);
	buf_char(b, '\n');
	if (d->home.next.road.offers_short_route)
		study_print_line(b, s, "", "If you know the basics, press R for the short route to Raft.");
	if (lesson_quiz_lab(d))
		study_print_line(b, s, "", "Press z for a quiz on your %s node.", lesson_quiz_lab(d)->id);
	study_print_line(b, s, s->bold, "Press Enter to continue.");
}

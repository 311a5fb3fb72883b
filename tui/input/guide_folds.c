#include "guide_keys.h"

#include "base/compare.h"
#include "learner/lessons/lesson_view.h"
#include "model/lesson.h"

enum { CONTEXT_LINES = 2 };

bool guide_line_is_fold(struct slice line)
{
	while (line.n >= 2 && *line.s == GRID_STYLE_MARK)
		line = (struct slice){ line.s + 2, line.n - 2 };
	return slice_starts_with(line, LESSON_FOLD_CLOSED) || slice_starts_with(line, LESSON_FOLD_OPEN);
}

/* The line of the fold with this index; the number of lines if there is none. */
static int line_of_fold(struct dash *d, int index, bool *exists)
{
	int line = 0;
	*exists = true;
	for (const char *at = buf_cstr(&d->guide); *at; line++) {
		size_t n = strcspn(at, "\n");
		if (guide_line_is_fold((struct slice){ at, n }) && index-- == 0)
			return line;
		at += n + (at[n] != '\0');
	}
	*exists = false;
	return line;
}

static int folds_above_window(struct dash *d)
{
	int n = 0;
	for (bool exists; line_of_fold(d, n, &exists) < d->scroll && exists;)
		n++;
	return n;
}

static bool shows_results(const struct dash *d)
{
	return lesson_is_shown(d) && lesson_shows_results(d->lesson);
}

/* The lines between the end of one fold and the title of the next are the same in both forms. */
void guide_folds_set(struct dash *d, bool open)
{
	if (shows_results(d))
		return;
	bool exists;
	int above = folds_above_window(d), distance = line_of_fold(d, above, &exists) - d->scroll;
	d->guide_unfolded = open;
	if (lesson_is_shown(d))
		lesson_wrap(d, d->guide_w);
	else
		dash_guide(d, d->guide_lab, d->guide_w, &(struct err){ "" });
	int least = above ? line_of_fold(d, above - 1, &exists) : 0, line = line_of_fold(d, above, &exists) - distance;
	d->scroll = line > least ? line : least;
}

void guide_folds_key(struct dash *d, const char *)
{
	bool exists;
	if (shows_results(d)) {
		lesson_turn_to(d, PAGE_PART);
		return;
	}
	line_of_fold(d, 0, &exists);
	if (!exists) {
		dash_say(d, false, "This text has no folds.");
		return;
	}
	guide_folds_set(d, !d->guide_unfolded);
	int above = folds_above_window(d), line = line_of_fold(d, above, &exists);
	line = exists ? line : line_of_fold(d, above - 1, &exists);
	if (d->guide_unfolded)
		d->scroll = line > CONTEXT_LINES ? line - CONTEXT_LINES : 0;
	dash_say(d, false, "%s", d->guide_unfolded ? "The folds are open. f closes them." : "The folds are closed.");
}

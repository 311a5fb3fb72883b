#include "report.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/files.h"
#include "base/workspace.h"
#include "judge/play/diagnosis/late_replies.h"
#include "learner/catalogue/catalogue.h"
#include "verdict/advice.h"
#include "verdict/body_text.h"
#include "verdict/explanation.h"

enum { LESSON_MAX = 1 << 20 };

static char *without_line_breaks(struct slice text)
{
	char *line = xcalloc(text.n + 1, 1), *end = line;
	for (size_t i = 0; i < text.n; i++)
		if (!isspace((unsigned char)text.s[i]))
			*end++ = text.s[i];
		else if (end > line && end[-1] != ' ')
			*end++ = ' ';
	return line;
}

char *lesson_on_one_line(const struct lab *lab)
{
	struct err ignored;
	struct buf text = BUF_EMPTY;
	char *home = dlab_home(&ignored), *folder = home ? catalogue_folder(home, lab->id) : NULL;
	char *path = folder ? xasprintf("%s/guide.md", folder) : NULL;
	bool found = path && file_read(path, LESSON_MAX, &text, &ignored) == 0;
	char *lesson = found ? without_line_breaks(buf_as_slice(&text)) : NULL;
	buf_done(&text);
	free(path);
	free(folder);
	free(home);
	return lesson;
}

bool measure_is_relevant(const struct measure *m, const char *lesson)
{
	return m->bound[0] || !lesson || strcasestr(lesson, m->what);
}

static bool is_about_other_node(const struct result *r, const struct warning *w)
{
	char name[16];
	snprintf(name, sizeof name, "n%d", w->node + 1);
	return w->node != LANE_NONE && r->nodes[0] && !body_find(slice_of(r->nodes), slice_of(name));
}

/* Under faults, correct nodes also reply late or twice, and need not use the faulty links. But in a failed run, a
 * second reply often reveals a callback that runs too often. */
bool warning_is_relevant(const struct result *r, const struct warning *w)
{
	if (r->verdict == VERDICT_PASS)
		return w->kind != WARNING_EXTRA_REPLY && w->kind != WARNING_UNUSED_LINKS;
	switch (w->kind) {
	case WARNING_SLEPT: /* unless the note says it */
		return strcmp(w->text, json_text(advice_note(r->explanation), "text")) != 0;
	case WARNING_EXTRA_REPLY:
		if (warning_is_about_second_reply(w))
			return true;
		return r->kind != FINDING_SAFETY && r->kind != FINDING_COST && !is_about_other_node(r, w) &&
			advice_basis_of(r->explanation) <= ADVICE_GUESS;
	case WARNING_UNEXPECTED_KEY:
	case WARNING_NO_SRC:
		return r->kind == FINDING_OTHER;
	default:
		return true;
	}
}

/* The note beside the lesson's shell has every command of the exercise on the screen, in every lesson, at 80x24. */
#include <locale.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/markdown.h"
#include "base/text.h"
#include "learner/catalogue/roadmap.h"
#include "learner/lessons/guide.h"
#include "learner/lessons/lesson_view.h"
#include "model/lesson.h"
#include "model/lesson_commands.h"

enum { WIDTH = 80, NOTE_ROWS = 11, PAGE_WIDTH = 76, PAGE_HEIGHT = 19 };

static const struct style plain = { .bold = "", .dim = "", .blue = "", .off = "", .width = WIDTH };

static bool starts(const char *text, const char *with)
{
	return strncmp(text, with, strlen(with)) == 0;
}

/* Without blanks and newlines, so that wrapping does not matter. Owned by the caller. */
static char *squeezed(const char *text, size_t n)
{
	char *all = xcalloc(n + 1, 1);
	for (size_t i = 0, k = 0; i < n; i++)
		if (text[i] != ' ' && text[i] != '\n')
			all[k++] = text[i];
	return all;
}

/* The note, when the line at `at` is the first on the screen. */
static struct buf note_at(struct slice page, const char *at, int rows)
{
	struct buf before = BUF_EMPTY, note = BUF_EMPTY;
	struct lesson_window window = { .text = page, .style = plain, .height = PAGE_HEIGHT };
	window.style.width = PAGE_WIDTH;
	markdown_print(&before, (struct slice){ page.s, (size_t)(at - page.s) }, &plain, PAGE_WIDTH);
	window.top = lesson_count_lines(&before) + 1;
	lesson_commands_print(&note, &window, &plain, rows);
	buf_done(&before);
	return note;
}

static void check_size(struct buf *note)
{
	assert_in_range(lesson_count_lines(note), 1, NOTE_ROWS);
	int columns = 0;
	for (struct slice rest = buf_as_slice(note); rest.n;) {
		int32_t c = text_next(&rest);
		columns = c == '\n' ? 0 : columns + text_char_columns(c);
		if (columns > WIDTH)
			fail_msg("too wide:\n%s", buf_cstr(note));
	}
}

/* Returns the number of its commands. */
static int check_exercise(const struct lab *lab, struct slice page, const char *start)
{
	struct buf note = note_at(page, start, NOTE_ROWS);
	char *shown = squeezed(note.s, note.n);
	int commands = 0;
	check_size(&note);
	for (const char *at = start; at < page.s + page.n; at++) {
		if (starts(at, "\n#") || starts(at, "`" LESSON_ANSWER_KEY))
			break;
		if (!starts(at, "\n    ") && !starts(at, "`dlab "))
			continue;
		char *command = squeezed(at + 1, strcspn(at + 1, *at == '`' ? "`" : "\n"));
		if (!strstr(shown, command))
			fail_msg("%s: \"%s\" is missing from:\n%s", lab->id, command, buf_cstr(&note));
		free(command);
		commands++;
	}
	free(shown);
	buf_done(&note);
	return commands;
}

static int check_part(const struct lab *lab, const struct part *part)
{
	struct buf lesson = BUF_EMPTY;
	int commands = 0;
	assert_int_equal(lesson_for_terminal(lab, &(struct lesson_view){ .keyed_part = part->id }, &lesson,
		&(struct err){ "" }), 0);
	struct slice page = guide_part(slice_of(buf_cstr(&lesson)), part->id);
	for (const char *at = page.s; page.n && at < page.s + page.n; at++)
		if (starts(at, "\n**See it.**") || starts(at, "\n**Guess.**") || starts(at, "\n### Break it\n"))
			commands += check_exercise(lab, page, at + 1);
	buf_done(&lesson);
	return commands;
}

static void every_exercise_fits(void **)
{
	int commands = 0;
	for (const struct lab *lab = NULL; (lab = roadmap_after(lab));)
		for (const struct part *part = NULL; (part = catalogue_next_part(lab, part));)
			commands += check_part(lab, part);
	print_message("%d commands\n", commands);
	assert_true(commands > 300);
}

static void prose_gives_way_to_commands(void **)
{
	static const char page[] = "**See it.** Start `dlab run x`, and type these lines into it, one after the other, "
		"without haste:\n\n    kill n1\n    go 5\n\nWhy?\n";
	static const char *const notes[] = {
		[2] = "    dlab run x\n(more in the lesson)\n",
		[3] = "    dlab run x\n    kill n1\n    go 5\n",
		[4] = ("See it. Start `dlab run x`, and type these lines into it, one after the other,\nwithout haste:\n"
			"    kill n1\n    go 5\n"),
	};
	for (int rows = 2; rows <= 4; rows++) {
		struct buf note = note_at(slice_of(page), page, rows);
		assert_string_equal(buf_cstr(&note), notes[rows]);
		buf_done(&note);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(every_exercise_fits),
		cmocka_unit_test(prose_gives_way_to_commands) };
	setenv("DLAB_HOME", DLAB_TESTS "/..", 1);
	setlocale(LC_CTYPE, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}

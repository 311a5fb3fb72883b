/* cmd_site.c - `dlab site`: the course as static web pages. */
#include <stdio.h>
#include <unistd.h>

#include "cmd.h"
#include "course_view.h"
#include "site.h"
#include "workspace_course.h"

extern const struct command cmd_site;

struct options {
	bool challenge, no_demos;
	const char *course;
};

static int build(struct site *site, const char *folder, struct err *e)
{
	if (site->demos.n && isatty(STDERR_FILENO))
		fprintf(stderr, "Recording %zu demos...\n", site->demos.n);
	if (site_build_pages(site, e) != 0 || site_build_demos(site, e) != 0 || site_write(site, folder, e) != 0)
		return -1;
	printf("Wrote %zu pages and %zu demos. Open %s/index.html in a browser.\n", site->pages_n, site->demos.n, folder);
	return 0;
}

static int run(int argc, char **argv)
{
	struct options o = { 0 };
	struct cmd_words words;
	struct site site;
	struct err e = { "" };
	int rc = cmd_parse(&cmd_site, argc, argv, &words, NULL, &o);
	if (rc != 0)
		return rc < 0 ? EXIT_PASSED : rc;
	if (words.n != 1 || words.after || !*words.word[0])
		return cmd_usage(&cmd_site, "expected one folder, as in `dlab site course`");
	if (site_check_folder(words.word[0], &e) != 0)
		return cmd_usage(&cmd_site, "%s", e.text);
	struct course *course = o.course ? course_load_source(o.course, &e) : NULL;
	if (o.course && !course)
		return cmd_usage(&cmd_site, "%s", e.text);
	if (course)
		course_follow(course);
	rc = site_open(&site, o.challenge, !o.no_demos, &e) == 0 ? build(&site, words.word[0], &e) : -1;
	site_close(&site);
	return rc == 0 ? EXIT_PASSED : cmd_world(&e);
}

static const struct cmd_option options[] = {
	{ .name = "course", .value = "DIR", .choices = "@folders", OPTION_TEXT(struct options, course),
	  .help = "publish this instructor's course: its assignments and lessons, without hidden tests or extensions" },
	{ .name = "challenge", OPTION_FLAG(struct options, challenge),
	  .help = "leave the steps, Break its and protocol pages out of the lessons" },
	{ .name = "no-demos", OPTION_FLAG(struct options, no_demos),
	  .help = "leave out the demos, which take most of the time and space" },
	{ 0 },
};

const struct command cmd_site = {
	.name = "site",
	.arguments = "DIR [--course DIR] [--challenge] [--no-demos]",
	.summary = "Write the course as a static web site",
	.help = "Writes the roadmap, the lessons with their figures and demos, the glossary, "
		"the manual and a search page.\n"
		"The pages work without a server or a network, and contain no solutions or hints.\n"
		"DIR must be new, empty or an earlier site, which is then replaced. Other files in it are kept.",
	.completes = "@folders",
	.options = options,
	.run = run,
};

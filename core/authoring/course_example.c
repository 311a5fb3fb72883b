#include "authoring_examples.h"

#include <stdlib.h>
#include <time.h>

#include "base/file_list.h"
#include "base/files.h"
#include "course/course.h"
#include "learner/workspace/template.h"

static const char course_text[] =
	"# A dlab course. `dlab guide course` describes every key, and\n"
	"# `dlab course check` checks this folder. Students never get the comments.\n"
	"course: 1\n"
	"title: Distributed Systems\n"
	"timezone: @ZONE@\n"
	"\n"
	"# Defaults, which an assignment can override.\n"
	"late: 10% per day\n"
	"grace: 15 minutes\n"
	"cutoff: 5 days\n"
	"challenge: no\n"
	"\n"
	"# The assignments, in course order. `dlab list` shows the labs to choose from.\n"
	"assignment: echo\n"
	"points: 10\n"
	"due: @DUE1@ 23:59\n"
	"\n"
	"assignment: exactly-once\n"
	"points: 20\n"
	"due: @DUE2@ 23:59\n"
	"# extension: student-a +3 days\n"
	"\n"
	"# Scenario tests of your own. Students get a `test:`, but not a `hidden:` one.\n"
	"assignment: broadcast\n"
	"points: 30\n"
	"due: @DUE3@ 23:59\n"
	"test: tests/flapping.scenario\n"
	"hidden: hidden/lossy-split.scenario\n"
	"\n"
	"# One lab in two assignments. `dlab list raft` shows its parts.\n"
	"assignment: raft-a\n"
	"lab: raft\n"
	"parts: elect log\n"
	"points: 60\n"
	"due: @DUE4@ 23:59\n"
	"\n"
	"assignment: raft-b\n"
	"lab: raft\n"
	"parts: persist snap storm\n"
	"points: 80\n"
	"due: @DUE5@ 23:59\n"
	"challenge: yes                # the contract, but no steps\n"
	"\n"
	"# To rewrite a lesson:  dlab guide echo --raw > lessons/echo.md\n"
	"# To add your own lab:  dlab guide own-lab\n";

static const char visible_test[] =
	"# A visible test. `dlab guide scenarios` describes the format.\n"
	"scenario: 1\n"
	"title: n1 is cut off twice\n"
	"lab: broadcast\n"
	"nodes: 5\n"
	"points: 10\n"
	"\n"
	"cut n1 | n2,n3,n4,n5\n"
	"go 500ms\n"
	"heal\n"
	"go 200ms\n"
	"cut n1 | n2,n3,n4,n5\n"
	"go 500ms\n";

static const char hidden_test[] =
	"# A hidden test. It runs only when you grade.\n"
	"scenario: 1\n"
	"title: a partition on a lossy network\n"
	"lab: broadcast\n"
	"nodes: 5\n"
	"points: 10\n"
	"\n"
	"loss * > * 20%\n"
	"go 300ms\n"
	"cut n1,n2 | n3,n4,n5\n"
	"go 1s\n";

static const char *local_zone(struct arena *a)
{
	static const char mark[] = "/zoneinfo/";
	const char *set = getenv("TZ");
	char *link = realpath("/etc/localtime", NULL);
	const char *linked = link ? strstr(link, mark) : NULL;
	const char *zone = arena_printf(a, "%s", set && *set ? set + (*set == ':') : linked ? linked + strlen(mark) : "");
	free(link);
	return course_zone_check(zone, &(struct err){ "" }) == 0 && strcmp(zone, "Etc/UTC") != 0 ? zone : "UTC";
}

/* A Tuesday, on which no zone changes its clocks. 1970-01-06 was one. */
static const char *due_day(struct arena *a, int64_t now_s, int weeks)
{
	time_t at = (time_t)((now_s / DAY_S / 7 + weeks) * 7 + 5) * DAY_S;
	struct tm day;
	gmtime_r(&at, &day);
	return arena_printf(a, "%04d-%02d-%02d", day.tm_year + 1900, day.tm_mon + 1, day.tm_mday);
}

int course_example_write(const char *folder, int64_t now_s, struct err *e)
{
	struct arena a;
	struct buf text = BUF_EMPTY;
	arena_init(&a);
	template_fill(&text, SLICE(course_text), (const struct blank[]){
		{ .name = "ZONE", .value = local_zone(&a) },
		{ .name = "DUE1", .value = due_day(&a, now_s, 3) },
		{ .name = "DUE2", .value = due_day(&a, now_s, 5) },
		{ .name = "DUE3", .value = due_day(&a, now_s, 7) },
		{ .name = "DUE4", .value = due_day(&a, now_s, 10) },
		{ .name = "DUE5", .value = due_day(&a, now_s, 13) },
		{ 0 } });
	bool written = file_write_new(path_join(&a, folder, "tests/flapping.scenario"), SLICE(visible_test), e) == 0 &&
		file_write_new(path_join(&a, folder, "hidden/lossy-split.scenario"), SLICE(hidden_test), e) == 0 &&
		folder_make(path_join(&a, folder, "lessons"), e) == 0 &&
		file_write_new(path_join(&a, folder, COURSE_FILE), buf_as_slice(&text), e) == 0;
	buf_done(&text);
	arena_done(&a);
	return written ? 0 : -1;
}

/* folder_part.c - a part of lab.txt as a struct part: it combines a workload with its checkers. */
#include "folder_lab.h"

#include "judge/play/kit.h"
#include "grader_program.h"
#include "named_workloads.h"

/* By name, because a scenario test has a copy of its part. */
const struct folder_part *folder_part_of(const struct play *p)
{
	const struct folder_part *part = folder_lab_of(play_lab(p))->parts;
	while (strcmp(part->part.id, play_test(p)->part->id) != 0)
		part++;
	return part;
}

static void begin(struct play *p)
{
	const struct folder_part *part = folder_part_of(p);
	if (part->workload && part->workload->part.begin)
		part->workload->part.begin(p);
	if (!part->workload || part->grader_checks)
		grader_begin(p);
}

static void judge(struct play *p)
{
	const struct folder_part *part = folder_part_of(p);
	if (part->checker && part->checker->part.judge)
		part->checker->part.judge(p);
	if (part->grader_checks)
		grader_check(p);
	const struct folder_lab *lab = folder_lab_of(play_lab(p));
	bool has_one_entrance = lab->lab.node_names && play_test(p)->day.node >= 0; /* its inner nodes get no requests */
	if (lab->server_words_n && !has_one_entrance)
		isolated_requests_state(p);
}

void folder_part_wire(struct folder_part *f)
{
	struct part own = f->part;
	f->part = f->workload ? f->workload->part : (struct part){ .next = grader_next, .again = grader_again };
	f->part.id = own.id;
	f->part.title = own.title;
	f->part.begin = begin;
	f->part.judge = judge;
	if (f->checker) {
		f->part.each = f->checker->part.each;
		f->part.last = f->checker->part.last;
		f->part.settle_ms = f->checker->part.settle_ms;
	}
	if (own.last)
		f->part.last = own.last;
	if (own.settle_ms)
		f->part.settle_ms = own.settle_ms;
}

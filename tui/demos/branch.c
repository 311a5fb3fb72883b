#include "branch.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/text.h"
#include "scenario/run_command.h"
#include "trace/message_fault.h"

enum { NAMED_COLUMNS = 90 };

static bool is_before(struct script_place a, struct script_place b)
{
	return a.seq < b.seq || (a.seq == b.seq && a.t_ns < b.t_ns);
}

void branch_add(struct branch *b, const struct lanes *lanes, struct script_place place, const char *line)
{
	b->action = heap_room(b->action, b->n, &b->cap, sizeof *b->action);
	b->action[b->n] = (struct branch_action){ .place = place, .line = xstrdup(line) };
	waiting_fault_init(&b->action[b->n++].waiting, lanes, line, place.seq);
}

void branch_truncate(struct branch *b, struct script_place place)
{
	while (b->n > 0 && b->action[b->n - 1].place.seq >= place.seq)
		free(b->action[--b->n].line);
	for (size_t i = 0; i < b->n; i++)
		waiting_fault_rewind(&b->action[i].waiting, place.seq);
}

const struct branch_action *branch_follow(struct branch *b, struct source *s, struct script_place place)
{
	for (size_t i = 0; i < b->n; i++)
		if (waiting_fault_follow(&b->action[i].waiting, s, place.seq, place.t_ns))
			return &b->action[i];
	return NULL;
}

void branch_done(struct branch *b)
{
	branch_truncate(b, (struct script_place){ 0 });
	free(b->action);
	b->action = NULL;
	b->cap = 0;
}

/* `:fork` sends "state", which changes nothing. */
static const char *describe(const struct branch_action *a)
{
	return strcmp(a->line, "state") == 0 ? "only time passes" : a->line;
}

void branch_print(struct buf *out, const struct branch *b, size_t n, int64_t t_ns)
{
	size_t first = n - 1, columns = strlen(describe(&b->action[first]));
	while (first > 0 && (columns += 2 + strlen(describe(&b->action[first - 1]))) <= NAMED_COLUMNS)
		first--;
	buf_str(out, "What if: ");
	if (first > 0)
		buf_printf(out, "(%zu earlier) ", first);
	for (size_t i = first; i < n; i++) {
		buf_str(out, i > first ? "; " : "");
		text_add(out, slice_of(describe(&b->action[i])), NAMED_COLUMNS, true);
		buf_str(out, t_ns < 0 ? "" : waiting_fault_mark(&b->action[i].waiting, t_ns));
	}
}

static bool is_lie(const char *line)
{
	struct slice rest = slice_of(line);
	return slice_is(line_take_word(&rest), "lie");
}

static bool ends_fault(struct fault later, const struct fault *f)
{
	if (f->kind == FAULT_WRITECRASH)
		return (later.kind == FAULT_WRITECRASH || later.kind == FAULT_START) && (later.from & f->from);
	if (later.kind == FAULT_DELIVER || (later.kind == FAULT_LOSE && later.number)) {
		later.kind = FAULT_RELEASE;
		later.number = 0;
		later.type[0] = '\0';
	}
	return fault_cancels(&later, f);
}

static bool is_ended(const struct branch *b, size_t index, const struct lanes *lanes, const struct fault *f)
{
	for (size_t i = index + 1; i < b->n; i++) {
		struct fault later[RUN_FAULTS_MAX];
		struct err not_a_fault;
		if (!f && is_lie(b->action[i].line))
			return true;
		if (f && run_fault_parse(lanes, slice_of(b->action[i].line), later, &not_a_fault) > 0 && ends_fault(*later, f))
			return true;
	}
	return false;
}

static bool is_armed(const struct branch *b, size_t index, const struct lanes *lanes, const struct moment *now)
{
	const struct branch_action *a = &b->action[index];
	struct fault f[RUN_FAULTS_MAX];
	struct err not_a_fault;
	if (is_lie(a->line))
		return strcmp(a->line, "lie off") != 0 && !is_ended(b, index, lanes, NULL);
	if (run_fault_parse(lanes, slice_of(a->line), f, &not_a_fault) <= 0)
		return false;
	if (f->kind == FAULT_WRITECRASH) {
		bool is_up = false;
		for (int node = 0; node < lanes->nodes; node++)
			is_up |= (f->from & lane_bit(node)) && now->node[node].life != LIFE_DOWN;
		return f->number && is_up && !is_ended(b, index, lanes, f);
	}
	if (f->kind == FAULT_HOLD && a->waiting.outcome != OUTCOME_MISSED && a->waiting.outcome != OUTCOME_WAITING)
		return (!f->mean_ns || now->t_ns < a->waiting.decided_ns + f->mean_ns) && !is_ended(b, index, lanes, f);
	return f->kind != FAULT_LATE && a->waiting.outcome == OUTCOME_WAITING;
}

void branch_print_armed(struct buf *out, const struct branch *b, const struct lanes *lanes, const struct moment *now)
{
	for (size_t i = 0; i < b->n && b->action[i].place.seq <= now->seq; i++)
		if (is_armed(b, i, lanes, now))
			buf_printf(out, "%s%s%s", out->n ? "   " : "", b->action[i].line,
				waiting_fault_mark(&b->action[i].waiting, now->t_ns));
}

void branch_script(struct demo_script *out, const struct branch *b, const struct demo_script *demo,
	const char *messages, struct script_place end)
{
	struct script_step step = demo->steps[0];
	struct buf caption = BUF_EMPTY;
	script_init(out, demo->title, "", demo->speed);
	for (size_t i = 0; i < demo->steps_n && !is_before(b->action[0].place, demo->steps[i].begin); i++) {
		step = demo->steps[i];
		if (is_before(step.begin, b->action[0].place))
			script_set_step(out, i, &step);
	}
	for (size_t i = 0; i < b->n; i++) {
		caption.n = 0;
		branch_print(&caption, b, i + 1, -1);
		step.caption = buf_cstr(&caption);
		step.question = step.note = "";
		step.messages = messages;
		step.finding = (struct script_finding){ 0 };
		step.begin = b->action[i].place;
		script_set_step(out, out->steps_n, &step);
	}
	out->end = is_before(out->end, end) ? end : out->end;
	buf_done(&caption);
}

/* eventual_reply.c - see eventual_reply.h. */
#include "eventual_reply.h"

#include "trace/loops.h"

const struct op *op_with_late_reply(struct play *p, const struct op *op)
{
	const struct trace *t = play_trace(p);
	if (op->status != OP_MAYBE || op->answer.n || !op->call_seq)
		return op;
	const char *success = play_text(p, "%s_ok", op->f);
	FOR_TRACE(e, t, op->call_seq) {
		if (e->kind != EVENT_REPLY || !trace_answers(t, e, trace_at(t, op->call_seq)) ||
			!slice_is(trace_type_name(t, e->type), success))
			continue;
		struct op *completed = arena_alloc(play_arena(p), sizeof *completed);
		*completed = *op;
		completed->status = OP_OK;
		completed->code = 0;
		completed->answer = e->text;
		completed->return_ns = e->t_ns;
		completed->return_seq = e->seq;
		return completed;
	}
	return op;
}

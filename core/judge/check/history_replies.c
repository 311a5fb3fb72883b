/* history_replies.c - Maelstrom's `echo` and `unique-ids` workloads, in which the order of operations plays no part. */
#include "base/hash_table.h"
#include "ops_file.h"

const struct consistency echo_levels[] = { { "echoed", "each reply has the value that was sent" }, { 0 } };
const struct consistency unique_id_levels[] = { { "unique", "no ID is generated twice" }, { 0 } };

/* Maelstrom records the reply's whole body. */
static bool echoes(const struct edn_table *t, int64_t sent, int64_t reply)
{
	struct edn_items body = edn_items(t, reply);
	for (size_t i = 0; edn_kind(t, reply) == EDN_MAP && i < body.n; i += 2)
		if (slice_is(edn_text(t, body.at[i]), "echo") && body.at[i + 1] == sent)
			return true;
	return reply == sent;
}

void echo_history_judge(struct arena *a, const struct ops_file *f, int, struct consistency_report *r)
{
	*r = (struct consistency_report){ .verdict = LIN_PASS };
	for (const struct lin_op *op = f->op; op < f->op + f->n && r->verdict == LIN_PASS; op++)
		if (!lin_is_maybe(op) && !echoes(&f->history.values, op->value, op->result))
			*r = consistency_violation(a, "wrong-echo", arena_printf(a, "the reply does not have the value %s:",
				history_file_show(&f->history, op->value)), op, NULL);
}

void unique_id_history_judge(struct arena *a, const struct ops_file *f, int, struct consistency_report *r)
{
	struct hash_table ids = { .arena = a };
	size_t *first = arena_alloc(a, (f->n + 1) * sizeof *first); /* by ID: the operation that generated it */
	*r = (struct consistency_report){ .verdict = LIN_PASS };
	for (size_t i = 0; i < f->n && r->verdict == LIN_PASS; i++) {
		size_t known = ids.n;
		if (lin_is_maybe(&f->op[i]))
			continue;
		uint32_t id = pair_number(&ids, f->op[i].key, f->op[i].result);
		if (id == known)
			first[id] = i;
		else
			*r = consistency_violation(a, "duplicate-id", "these operations generate the same ID:", &f->op[first[id]],
				&f->op[i]);
	}
}

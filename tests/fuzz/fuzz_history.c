/* Any bytes as a history of clients, JSON or EDN: an error with a sentence, or operations that can be judged and told.
 * For libFuzzer, or a main that hands over a file. */
#include <stdlib.h>

#include "export/check_result.h"
#include "trace/proto.h"
#include "need.h"

enum { JUDGED_MAX = 10 }; /* more could take long */

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void need_valid_json(const struct ops_file *f, const struct consistency_report *r)
{
	struct check_level level = { "level", "means", r };
	char *text = NULL;
	size_t n = 0;
	FILE *memory = open_memstream(&text, &n);
	check_write_json(&(struct check_result){ "history", f, &level, 1 }, memory);
	fclose(memory);
	for (char *nul = text; (nul = strstr(nul, "\\u0000")); nul++)
		nul[5] = '1'; /* it is valid JSON, but json_valid applies the protocol's rules, which forbid it */
	need(json_valid((struct slice){ text, n - 1 }, NULL));
	free(text);
}

static void use(struct arena *a, const struct ops_file *f)
{
	struct buf words = BUF_EMPTY;
	struct consistency_report r[OPS_LEVELS_MAX];
	for (size_t i = 0; i < f->n; i++)
		need(f->op[i].index < f->history.n && f->op[i].call < f->op[i].ret);
	for (size_t i = 0; i < f->history.n; i++) {
		need(f->history.op[i].call_line > 0);
		ops_say(&words, f, &f->history.op[i]);
	}
	buf_done(&words);
	if (f->history.n > JUDGED_MAX)
		return;
	ops_judge(a, f, CONSISTENCY_ALL, r);
	for (size_t level = 0; f->object->levels[level].name; level++) {
		need(r[level].verdict == LIN_PASS || r[level].says);
		for (size_t i = 0; i < r[level].n; i++)
			need(r[level].op[i] < f->history.n);
		need(r[level].verdict != LIN_FAIL || r[level].anomaly);
		need_valid_json(f, &r[level]);
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	for (const struct ops_object *o = ops_objects; o->name; o++) {
		struct arena a;
		struct ops_file f;
		struct err e = { "" };
		arena_init(&a);
		if (ops_read(&a, (struct slice){ (const char *)data, n }, &(struct ops_options){ .object = o }, &f, &e) == 0)
			use(&a, &f);
		else
			need_sentence(&e);
		arena_done(&a);
	}
	return 0;
}

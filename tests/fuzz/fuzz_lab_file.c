/* Any bytes as a lab.txt: an error that names a line, or a lab whose tables the engine can read. */
#include "judge/folder/lab_folder.h"
#include "judge/lab/calls.h"
#include "need.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void read_fields(const char *message)
{
	struct call_key key;
	need(call_name(message).n > 0);
	while (call_key_next(&message, &key))
		need(key.name.n > 0 && strchr("itba[{", key.type.s[0]));
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
	struct err e = { "" };
	struct lab *lab = lab_file_parse("f", (struct slice){ (const char *)bytes, n }, &e);
	if (!lab) {
		need_sentence(&e);
		need(strncmp(e.text, "f:", 2) == 0 && e.text[2] >= '1' && e.text[2] <= '9');
		return 0;
	}
	unsigned points = 0;
	for (const struct call *c = lab->calls; c->ask; c++) {
		read_fields(c->ask);
		read_fields(c->answer);
	}
	for (const struct test *t = lab->tests; t->id; t++) {
		need(t->nodes > 0 && t->title && t->part->next && t->part->judge);
		points += t->points;
	}
	need(points == 100 && lab->calls->ask);
	lab_folder_free(lab);
	return 0;
}

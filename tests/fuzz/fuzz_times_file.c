/* Any bytes as the file of `dlab grade --times`, and as a time: an error, or rows that each have a time or days. */
#include "grade/intake/timestamp.h"
#include "need.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	struct err e = { "" };
	struct buf text = BUF_EMPTY;
	struct timestamp t;
	buf_add(&text, data, n);
	if (timestamp_parse(buf_cstr(&text), &t))
		need(t.seconds > -86400);
	json_t *warnings = json_array(), *rows = times_file_parse(&text, "times.csv", warnings, &e);
	json_decref(warnings);
	need(rows || *e.text);
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		need(*json_get_string(row, "student", ""));
		need(timestamp_parse(json_get_string(row, "submitted", ""), &t) != (json_get_int(row, "days", -1) >= 0));
	}
	json_decref(rows);
	buf_done(&text);
	return 0;
}

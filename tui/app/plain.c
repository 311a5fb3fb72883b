/* plain.c - a run as lines, appended, one event each: for pipes, CI and screen readers. */
#include <poll.h>
#include <stdio.h>

#include "base/text.h"
#include "cli/command/cmd.h"
#include "trace/rows.h"
#include "verdict/advice.h"
#include "verdict/explanation.h"
#include "verdict/live_report.h"
#include "app.h"

enum { LOOK_MS = 100 };

static void print_field(void *out, const char *name, const char *text)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(text), SIZE_MAX, rows_ascii());
	if (*text)
		fprintf(out, "%s: %s\n", name, buf_cstr(&b));
	buf_done(&b);
}

static void print_verdict(struct source *s)
{
	static const char *const keys[] = { STORE_VERDICT, STORE_VARIANT, STORE_PHASE, STORE_RULE, STORE_EXPECTED,
		STORE_SEEN };
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		print_field(stdout, keys[i], source_meta(s, keys[i]));
	json_t *explanation = json_loads(source_meta(s, STORE_EXPLANATION), 0, NULL);
	advice_each(explanation, source_meta(s, STORE_HINT), advice_events(explanation), print_field, stdout);
	json_decref(explanation);
	struct buf violation = BUF_EMPTY;
	violation_print_summary(&violation, json_get(source_live_report(s), "violation"));
	print_field(stdout, "rules", buf_cstr(&violation));
	buf_done(&violation);
}

int plain_run(const char *path, struct err *e)
{
	struct source *s = source_open(path, e);
	if (!s)
		return -1;
	struct style style = style_of(stdout);
	struct rows rows;
	struct buf line = BUF_EMPTY;
	rows_init_with(&rows, source_lanes(s), &style, &(struct rows_plan){ .width = 200, .last_seq = 9999 },
		source_sent_of, s);
	for (uint64_t q = 1;; q++) {
		while (q > source_count(s) && !source_finished(s) && !ferror(stdout)) {
			fflush(stdout);
			poll(NULL, 0, LOOK_MS); /* a file tells nobody that it grows */
			source_refresh(s);
		}
		const struct event *ev = source_at(s, q);
		if (!ev || ferror(stdout))
			break;
		rows.servers = source_has_packets(s);
		if (!rows_hides(&rows, ev)) {
			line.n = 0;
			rows_print(&line, &rows, ev, false);
			fwrite(line.s, 1, line.n, stdout);
		}
		if (ev->kind != EVENT_STATE) /* its text does not outlive its page */
			rows_see(&rows, ev);
	}
	print_verdict(s);
	if (source_cut_off(s))
		printf("The run was interrupted: dlab was killed before it reached a verdict.\n");
	buf_done(&line);
	source_close(s);
	return EXIT_PASSED;
}

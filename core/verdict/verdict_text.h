/* verdict_text.h - a run's verdict as text, for every command and screen that shows one.
 *
 * A verdict is a run as `dlab test --json` has it: "rule", "source", "expected", "seen", "hint", "nodes", "when",
 * "stderr", "notices", "variant", "phase", "marks" and "explanation" (explanation.h). Each is optional, and may be
 * malformed.
 * A caller can add "lesson", the command that shows the broken rule in the lesson. */
#ifndef DLAB_VERDICT_TEXT_H
#define DLAB_VERDICT_TEXT_H

#include "base/json.h"
#include "trace/store/store.h"
#include "verdict_layout.h"

/* A key of a run file; absent before 0.5.0. */
#define STORE_STDERR "stderr"

/* With its heading and commands, a verdict leaves room for the score and the prompt on a screen of 24 rows. */
enum { VERDICT_ROWS = 22 };

/* Owned by the caller. */
json_t *verdict_of_run_file(struct store_run *);

/* The diagnosis, the rule, what was expected and seen, and what the failing handler printed. */
void verdict_print_facts(struct buf *, const struct verdict_layout *, const json_t *verdict);
/* That, and the other advice. */
void verdict_print_brief(struct buf *, const struct verdict_layout *, const json_t *verdict);
/* That, and the most important events and findings that fit in `rows`. */
void verdict_print_short(struct buf *, const struct verdict_layout *, const json_t *verdict, int rows);
/* The same for a screen that arranges it: [{label, seq, text}], where `text` is the printed rows of a field (with its
 * label) or of an event (with its seq). Owned by the caller. */
json_t *verdict_short_blocks(const struct verdict_layout *, const json_t *verdict, int rows);
void verdict_print_full(struct buf *, const struct verdict_layout *, const json_t *verdict);

/* --- claim_text.c: `expected` and `seen` for a short verdict. Quoted messages get the notation of its events, and
 * hashes, signatures and padding are shortened, unless the failure may be about the part that would go --- */

void claim_shorten(struct buf *short_expected, struct buf *short_seen, const char *rule, const char *expected,
	const char *seen);

/* --- verdict_places.c: the source lines that a verdict names, so that an editor can open them.
 *
 * They are taken from the verdict as it is printed, so whatever writes FILE:LINE is covered. A verdict omits a file's
 * folder. So the file is looked for beside those of its code findings and stacks, then in `folder`, then in `root`. */

/* [{file, line}], most important first, without repeats or files of the SDK. Those in the text `selected` come before
 * all others. `folder` and the files are absolute, or relative to `root`. Owned by the caller. */
json_t *verdict_places(const json_t *verdict, const char *selected, const char *root, const char *folder);

#endif

/* code_findings.h - what a sanitizer or the compiler found in the code of a node that failed. A verdict begins with
 * these, because a programming mistake makes any reasoning about the protocol moot. But a warning comes last, unless it
 * is about a line of the evidence.
 *
 * They are the member "code_findings" of an explanation: [{label, text, file, line}], most important first. The label
 * is "error" for a memory error or a crash, "undefined" for other undefined behaviour, and "compiler" for a warning of
 * the build. The text names the line. `file` is relative to the node's folder, and is absent if there is no line. */
#ifndef DLAB_CODE_FINDINGS_H
#define DLAB_CODE_FINDINGS_H

#include "base/json.h"

#define CODE_ERROR "error"
#define CODE_UNDEFINED "undefined"
#define CODE_WARNING "compiler"

enum { CODE_FINDINGS_MAX = 6 };

/* The strings are borrowed. The text and the file come from a node, so escape them. */
struct code_finding {
	const char *label, *text;
	const char *file; /* or NULL */
	int line;
};

void code_findings_add(json_t *explanation, struct code_finding);
/* False after the last one. The explanation may be NULL or malformed. The label is one of the three above. */
bool code_findings_at(const json_t *explanation, size_t index, struct code_finding *);
enum code_position { CODE_FIRST, CODE_LAST };
/* Calls `add` for each one that has this position in the verdict. */
void code_findings_each(const json_t *explanation, enum code_position,
	void (*add)(void *ctx, const char *label, const char *text), void *ctx);

/* --- build_messages.c: reads the errors and warnings of gcc, clang, ld, rustc, javac, go build and go vet --- */
/* The messages about the learner's files below `root`, in order and without repeats: [{file, line, text, is_error}].
 * `file` is relative to `root`. Go does not mark its messages, so they count as errors. Owned by the caller. */
json_t *build_messages_read(const char *root, struct slice output);

#endif

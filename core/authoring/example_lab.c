#include "authoring_examples.h"

#include <stdlib.h>

#include "base/files.h"
#include "learner/workspace/reference.h"

#define EXAMPLE "stages/08-real-world/capstone/"
#define EXAMPLE_REFERENCE EXAMPLE "tickets/solution/python/tickets.py"
#define EXAMPLE_TITLE "selling tickets without overselling"

enum { EXAMPLE_FILE_MAX = 1 << 20 };

static const struct { const char *from, *to; } files[] = {
	{ EXAMPLE "tickets/lab.txt", "lab.txt" },
	{ EXAMPLE "tickets/grader.py", "grader.py" },
	{ EXAMPLE "tickets/guide.md", "guide.md" },
	{ EXAMPLE "tickets/hints.md", "hints.md" },
	{ EXAMPLE "tickets/start.txt", "start.txt" },
	{ EXAMPLE "tickets.scenario", "demo.scenario" },
	{ EXAMPLE_REFERENCE, "solution/python/tickets.py" },
	{ "core/sdk/python/dlab.py", "solution/dlab.py" },
	{ EXAMPLE "tickets/wrong/forgets_ledger.py", "wrong/forgets_ledger.py" },
	{ EXAMPLE "tickets/wrong/adds_every_grant.py", "wrong/adds_every_grant.py" },
	{ EXAMPLE "tickets/wrong/keeps_one_back.py", "wrong/keeps_one_back.py" },
	{ EXAMPLE "tickets/wrong/never_asks.py", "wrong/never_asks.py" },
};

static void replace(struct buf *text, const char *old, const char *new)
{
	struct buf out = BUF_EMPTY;
	const char *at = buf_cstr(text);
	for (const char *found; (found = strstr(at, old)); at = found + strlen(old))
		buf_printf(&out, "%.*s%s", (int)(found - at), at, new);
	buf_str(&out, at);
	buf_done(text);
	*text = out;
}

/* "tickets" is also a noun in these files, so only the places that name the lab change. */
static void rename_lab(struct buf *text, struct arena *a, const char *id, const char *title)
{
	static const char *const before_name[] = { "\nname: ", "dlab test ", "dlab demo ", "# Hints for " };
	for (size_t i = 0; i < ARRAY_LEN(before_name); i++)
		replace(text, arena_printf(a, "%stickets", before_name[i]), arena_printf(a, "%s%s", before_name[i], id));
	replace(text, "# tickets: ", arena_printf(a, "# %s: ", id));
	replace(text, "node: tickets/solution/python/tickets.py", arena_printf(a, "name: %s\nlab: %s", id, id));
	replace(text, "(\"..\", \"../../../../../../core/sdk/python\")", "(\"..\",)");
	replace(text, EXAMPLE_TITLE, title ? title : EXAMPLE_TITLE);
}

int example_lab_write(const char *home, const char *folder, const char *id, const char *title, struct buf *listing,
	struct err *e)
{
	struct buf text = BUF_EMPTY;
	struct arena a;
	int rc = 0;
	if (file_exists(folder))
		return err_set(e, "%s already exists", folder);
	arena_init(&a);
	for (size_t i = 0; i < ARRAY_LEN(files) && rc == 0; i++) {
		text.n = 0;
		rc = file_read(arena_printf(&a, "%s/%s", home, files[i].from), EXAMPLE_FILE_MAX, &text, e);
		if (rc == 0 && strncmp(files[i].from, EXAMPLE, strlen(EXAMPLE)) == 0)
			rename_lab(&text, &a, id, title);
		if (rc == 0)
			rc = file_write_new(arena_printf(&a, "%s/%s", folder, files[i].to), buf_as_slice(&text), e);
		buf_printf(listing, "  %s\n", files[i].to);
	}
	if (rc != 0)
		tree_remove(folder, &(struct err){ "" });
	arena_done(&a);
	buf_done(&text);
	return rc;
}

bool example_lab_has_same_reference(const char *home, const struct lab *lab)
{
	struct reference reference;
	if (!reference_find(&reference, home, lab, language_find("python")))
		return false;
	struct buf own = BUF_EMPTY, example = BUF_EMPTY;
	struct err ignored;
	struct arena a;
	arena_init(&a);
	bool same = reference_read(&reference, 0, &own, &ignored) == 0 &&
		file_read(arena_printf(&a, "%s/" EXAMPLE_REFERENCE, home), EXAMPLE_FILE_MAX, &example, &ignored) == 0;
	if (same) {
		replace(&own, "\r\n", "\n");
		rename_lab(&own, &a, lab->id, lab->title); /* it may have been copied without `dlab new-lab` */
		rename_lab(&example, &a, lab->id, lab->title);
		same = strcmp(buf_cstr(&own), buf_cstr(&example)) == 0;
	}
	arena_done(&a);
	buf_done(&example);
	buf_done(&own);
	reference_done(&reference);
	return same;
}

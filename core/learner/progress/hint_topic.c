#include "hint_topic.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/files.h"
#include "base/markdown_source.h"
#include "base/test_alias.h"
#include "base/text.h"
#include "export/runfile.h"
#include "judge/play/scenario_test.h"
#include "learner/catalogue/catalogue.h"
#include "learner/workspace/lesson_language.h"
#include "trace/finding_data.h"
#include "trace/phase_log.h"
#include "verdict/advice.h"
#include "verdict/explanation.h"
#include "verdict/mit_words.h"
#include "progress.h"

enum { HINTS_MAX = 1 << 20, MEMORY_FORMAT = 1 };
static const char FORMAT_KEY[] = "_format"; /* cannot be the id of a lab */

/* --- finding the hints --- */

/* The shared file is optional, so that a home with only its own lessons works. */
static int read_files(struct topic *t, struct err *e)
{
	char *home = dlab_home(e);
	if (!home)
		return -1;
	char *folder = catalogue_folder(home, t->lab->id), *shared = xasprintf("%s/stages/rule-hints.md", home);
	char *path = folder ? xasprintf("%s/hints.md", folder) : NULL;
	bool has_none = path && registry_folder(t->lab->id) && !file_exists(path);
	int rc = has_none ? 0 : path ? markdown_source_read(path, HINTS_MAX, &t->own, e) :
		err_set(e, "there is no folder for %s in %s/stages", t->lab->id, home);
	if (rc == 0 && file_exists(shared))
		rc = file_read(shared, HINTS_MAX, &t->shared, e);
	free(path);
	free(shared);
	free(folder);
	free(home);
	return rc;
}

char *failed_run_field(const struct workspace *w, const char *name, const char *key)
{
	struct err e;
	char *path = runfile_find(w, name, &e), *value = NULL;
	struct store_run *run = path ? store_open(path, &e) : NULL;
	if (run && slice_is(store_meta_get(run, STORE_VERDICT), "failed") && store_meta_get(run, key).n)
		value = xasprintf("%.*s", SLICE_ARG(store_meta_get(run, key)));
	store_close(run);
	free(path);
	return value;
}

/* The rule that the test's last run broke, or else a safety violation that is not cleared. Owned; or NULL.
 * A test that was given its command after -- records no progress, but it leaves a run file. */
static char *broken_rule(const struct workspace *w, const struct topic *t)
{
	struct err e;
	struct progress *progress = progress_look(w->state, &e);
	struct progress_row row;
	struct arena arena;
	arena_init(&arena);
	const char *rule = NULL;
	bool tried = progress && progress_find(progress, t->lab->id, t->test->id, &arena, &row, &e) == 1;
	if (tried)
		rule = !row.outdated && strcmp(row.last_verdict, "FAIL") == 0 ? row.last_rule : row.violated;
	char *name = xasprintf("%s/%s", t->lab->id, t->test->id);
	char *copy = !tried ? failed_run_field(w, name, STORE_RULE) : rule && *rule ? xstrdup(rule) : NULL;
	free(name);
	arena_done(&arena);
	progress_close(progress);
	return copy;
}

/* Owned by the caller; NULL if the text is empty. */
static char *printable(const char *text)
{
	struct buf b = BUF_EMPTY;
	text_add(&b, slice_of(text), SIZE_MAX, false);
	char *copy = b.n ? xstrdup(buf_cstr(&b)) : NULL;
	buf_done(&b);
	return copy;
}

/* From the test's latest run file, if that run broke the same rule. */
static void read_explanation(const struct workspace *w, struct topic *t)
{
	char *name = xasprintf("%s/%s", t->lab->id, t->test->id), *rule = failed_run_field(w, name, STORE_RULE);
	char *text = t->rule && rule && strcmp(rule, t->rule) == 0 ? failed_run_field(w, name, STORE_EXPLANATION) : NULL;
	json_t *explanation = text ? json_loads(text, 0, NULL) : NULL;
	t->lesson_rule = finding_data_of(explanation, NULL).lesson_rule;
	t->slip = printable(advice_certain_slip(explanation));
	t->causes = t->slip ? NULL : printable(advice_causes(explanation));
	t->causes_were_shown = t->causes && !advice_omits_causes(explanation);
	json_decref(explanation);
	free(text);
	free(rule);
	free(name);
}

/* A directed test's own hints say more than the general ones about a property, so they come first. A rule that
 * names no property, as in "durability: ...", is about the process or the protocol, and has to be fixed first. */
static void find_hints(struct topic *t)
{
	/* A course's scenario test has the checks of the lab's storm. */
	t->of_test = hints_of_test(buf_as_slice(&t->own), t->test->id);
	if (!t->of_test.n && scenario_of_test(t->test))
		t->of_test = hints_of_test(buf_as_slice(&t->own), "storm");
	if (!t->rule)
		return;
	t->of_rule = hints_of_rule(buf_as_slice(&t->own), t->rule);
	t->rule_first = t->of_rule.n || t->test->storms || !strchr(t->rule, ':');
	if (!t->of_rule.n)
		t->of_rule = hints_of_rule(buf_as_slice(&t->shared), t->rule);
}

/* A phase, variant or mark with its own hints replaces those of its test. `label` begins with its id, or is NULL. */
static void use_phase(struct topic *t, const char *label)
{
	if (!label)
		return;
	char *name = xasprintf("%s/%.*s", t->test->id, (int)strcspn(label, ":"), label);
	struct hints h = hints_of_test(buf_as_slice(&t->own), name);
	free(h.n ? t->name : name);
	if (h.n) {
		t->of_test = h;
		t->name = name;
	}
}

static void use_failed_phase(const struct workspace *w, struct topic *t)
{
	static const char *const keys[] = { STORE_VARIANT, STORE_PHASE };
	char *run = xasprintf("%s/%s", t->lab->id, t->test->id);
	for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
		char *label = failed_run_field(w, run, keys[i]);
		use_phase(t, label);
		free(label);
	}
	char *text = failed_run_field(w, run, STORE_PHASES);
	json_t *log = text ? json_loads(text, 0, NULL) : NULL;
	use_phase(t, json_get_string(phase_log_next_mark(log), "id", NULL));
	json_decref(log);
	free(text);
	free(run);
}

/* --- how far the learner has come --- */

static char *memory_path(const struct workspace *w)
{
	return xasprintf("%s/hints.json", w->state);
}

json_t *hint_memory_read(const struct workspace *w)
{
	struct err e;
	char *path = memory_path(w);
	json_t *doc = file_exists(path) ? json_read_file(path, HINTS_MAX, &e) : NULL;
	free(path);
	if (json_is_object(doc))
		return doc;
	json_decref(doc);
	return json_object();
}

static int64_t memory_get(const json_t *doc, const char *lab, const char *test)
{
	const json_t *tests = json_get(doc, lab);
	int64_t former = 0;
	for (const struct test_alias *a = test_aliases; a->lab; a++)
		if (strcmp(a->lab, lab) == 0 && strcmp(a->current, test) == 0)
			former = json_get_int(tests, a->former, former);
	return json_get_int(tests, test, former);
}

static void memory_set(json_t *doc, const char *lab, const char *test, int64_t level)
{
	json_t *tests = json_object_get(doc, lab);
	if (!json_is_object(tests)) {
		tests = json_object();
		json_object_set_new(doc, lab, tests);
	}
	json_object_set_new(tests, test, json_integer(level));
	json_object_set_new(doc, FORMAT_KEY, json_integer(MEMORY_FORMAT));
}

int hint_memory_write(const struct workspace *w, const json_t *doc, struct err *e)
{
	char *path = memory_path(w);
	struct buf text = BUF_EMPTY;
	json_print(&text, doc);
	buf_char(&text, '\n');
	int rc = folder_make(w->state, e) == 0 ? file_replace(path, buf_as_slice(&text), e) : -1;
	buf_done(&text);
	free(path);
	return rc;
}

/* --- choosing --- */

/* The section's key in hints.json. Owned by the caller. */
static char *memory_key(const struct hints *h)
{
	return xasprintf("%.*s", SLICE_ARG(h->heading));
}

static int64_t levels_seen(const json_t *memory, const struct topic *t, const struct hints *h)
{
	char *key = memory_key(h);
	int64_t seen = memory_get(memory, t->lab->id, key);
	free(key);
	return seen < 0 ? 0 : seen;
}

bool hint_has_unseen(const json_t *memory, const struct topic *t, const struct hints *h)
{
	return levels_seen(memory, t, h) < h->n;
}

const struct hints *hint_other_section(const struct topic *t, const struct hints *h)
{
	return h == &t->of_rule ? &t->of_test : &t->of_rule;
}

const struct hints *hint_next_section(const json_t *memory, const struct topic *t)
{
	const struct hints *first = t->rule_first ? &t->of_rule : &t->of_test, *second = hint_other_section(t, first);
	return !first->n || (!hint_has_unseen(memory, t, first) && hint_has_unseen(memory, t, second)) ? second : first;
}

int hint_take_level(json_t *memory, const struct topic *t, const struct hints *h, int64_t asked)
{
	int64_t seen = levels_seen(memory, t, h);
	int level = asked ? (int)asked : seen < h->n ? (int)seen + 1 : h->n;
	char *key = memory_key(h);
	memory_set(memory, t->lab->id, key, level > seen ? level : seen);
	free(key);
	return level;
}

bool hint_take_advice(json_t *memory, const struct topic *t)
{
	const char *advice = t->slip ? t->slip : t->causes;
	if (!advice || t->causes_were_shown)
		return false;
	char *key = xasprintf("slip: %s", t->test->id);
	int64_t fingerprint = (int64_t)(hash_bytes(0, advice, strlen(advice)) >> 33) + 1;
	bool is_new = memory_get(memory, t->lab->id, key) != fingerprint;
	memory_set(memory, t->lab->id, key, fingerprint);
	free(key);
	return is_new;
}

bool hint_next_cause(const char **causes, struct buf *out)
{
	struct slice text = advice_take_cause(causes);
	char *cause = xasprintf("%.*s", SLICE_ARG(text));
	bool found = *cause;
	if (found && strcspn(cause, " ") == strspn(cause, "abcdefghijklmnopqrstuvwxyz,")) /* a word, and not "n1" */
		*cause = (char)toupper((unsigned char)*cause);
	mit_words_add(out, cause, false);
	free(cause);
	return found;
}

int hint_memory_check(const struct workspace *w, const json_t *memory, struct err *e)
{
	bool newer = json_get_int(memory, FORMAT_KEY, 1) > MEMORY_FORMAT;
	return newer ? err_set(e, "%s/hints.json was written by a newer dlab. Upgrade dlab", w->state) : 0;
}

int hint_memory_note(const struct workspace *w, const struct lab *lab, const char *key, struct err *e)
{
	json_t *memory = hint_memory_read(w);
	int rc = hint_memory_check(w, memory, e);
	memory_set(memory, lab->id, key, 1);
	rc = rc == 0 ? hint_memory_write(w, memory, e) : rc;
	json_decref(memory);
	return rc;
}

int hint_topic_load(struct topic *t, const struct workspace *w, const char *phase, struct err *e)
{
	t->name = xstrdup(t->test->id);
	if (read_files(t, e) != 0)
		return -1;
	t->rule = broken_rule(w, t);
	read_explanation(w, t);
	find_hints(t);
	use_phase(t, phase);
	if (phase)
		t->rule_first = false;
	else if (t->rule)
		use_failed_phase(w, t);
	return 0;
}

void hint_topic_done(struct topic *t)
{
	free(t->name);
	free(t->rule);
	free(t->slip);
	free(t->causes);
	buf_done(&t->own);
	buf_done(&t->shared);
}

static void reveal_causes(const struct topic *t, struct buf *out)
{
	struct buf cause = BUF_EMPTY;
	buf_str(out, "**Common causes**\n\n" HINT_CAUSES_CAUTION "\n\n");
	for (const char *rest = t->causes; hint_next_cause(&rest, &cause); cause.n = 0)
		buf_printf(out, "- %s\n", buf_cstr(&cause));
	buf_char(out, '\n');
	buf_done(&cause);
}

static int reveal_next(json_t *memory, const struct topic *t, struct buf *out, struct err *e)
{
	const struct hints *h = hint_next_section(memory, t);
	bool is_new = hint_take_advice(memory, t);
	if (is_new && t->slip) {
		buf_printf(out, "**Diagnosis of the last run**%s\n\n%s\n\n", h->n ? " (`h` for more)" : "", t->slip);
		return 0;
	}
	if (t->causes && (is_new || !h->n))
		reveal_causes(t, out);
	if (!h->n)
		return t->causes ? 0 : err_set(e, "there is no hint for %s / %s", t->lab->id, t->test->id);
	int newest = hint_take_level(memory, t, h, 0);
	bool more = newest < h->n || hint_has_unseen(memory, t, hint_other_section(t, h));
	for (int level = newest; level > 0; level--) {
		buf_printf(out, "**%s, hint %d of %d**%s\n\n", h == &t->of_rule ? "The broken rule" : t->name, level, h->n,
			more && level == newest ? " (`h` for more)" : "");
		if (h == &t->of_rule && t->rule && level == newest)
			buf_printf(out, "Rule: %s.\n\n", t->rule);
		hint_add_text(out, t, h->level[level - 1]);
		buf_str(out, "\n\n");
	}
	return 0;
}

int hint_reveal(const struct workspace *w, const struct lab *lab, const struct test *test, struct buf *out,
	struct err *e)
{
	if (!test)
		return err_set(e, "these tests pass, so there is no hint to give");
	struct topic t = { .lab = lab, .test = test };
	json_t *memory = hint_memory_read(w);
	bool revealed = hint_topic_load(&t, w, NULL, e) == 0 && hint_memory_check(w, memory, e) == 0 &&
		reveal_next(memory, &t, out, e) == 0;
	int rc = revealed ? hint_memory_write(w, memory, e) : -1;
	json_decref(memory);
	hint_topic_done(&t);
	return rc;
}

void hint_add_text(struct buf *out, const struct topic *t, struct slice hint)
{
	const struct language *language = lesson_language_here();
	char *all = xasprintf("%.*s", SLICE_ARG(hint));
	struct buf python = BUF_EMPTY, text = BUF_EMPTY;
	lesson_select_asides(all, language, &python);
	lesson_translate(buf_as_slice(&python), t->lab, language, &text);
	mit_words_add(out, buf_cstr(&text), false);
	free(all);
	buf_done(&python);
	buf_done(&text);
}

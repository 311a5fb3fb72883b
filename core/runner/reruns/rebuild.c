#include "rebuild.h"

#include <stdlib.h>

#include "base/files.h"

enum { SCRIPT_MAX = 1 << 16, OUTPUT_MAX = 15 << 20 };

static const char *word_at(const json_t *entry, const char *command, size_t index)
{
	return json_string_value(json_array_get(json_get(entry, command), index));
}

static bool runs_entry(const struct run_spec *spec, const json_t *entry)
{
	char *first[] = { xstrdup(word_at(entry, "run", 0)), NULL };
	char **program = command_resolve(first, spec->cwd, &(struct err){ "" });
	bool same = program && strcmp(program[0], spec->argv[0]) == 0;
	for (size_t i = 1; same && (spec->argv[i] || word_at(entry, "run", i)); i++)
		same = spec->argv[i] && word_at(entry, "run", i) && strcmp(spec->argv[i], word_at(entry, "run", i)) == 0;
	command_free(program);
	free(first[0]);
	return same;
}

json_t *rebuild_entry(const struct run_spec *spec)
{
	if (!spec->cwd || spec->fabric->in_containers)
		return NULL;
	char *path = xasprintf("%s/dlab.json", spec->cwd);
	json_t *doc = workspace_read(path, &(struct err){ "" }), *entry = json_get(json_get(doc, "labs"), spec->lab->id);
	entry = json_get(entry, "build") && runs_entry(spec, entry) ? json_incref(entry) : NULL;
	json_decref(doc);
	free(path);
	return entry;
}

/* That is the program, or for Java the target of make. */
const char *rebuild_product(const json_t *entry)
{
	const char *product = word_at(entry, "run", 0);
	if (product && !strchr(product, '/'))
		product = word_at(entry, "build", json_array_size(json_get(entry, "build")) - 1);
	return product && strchr(product, '/') && *product != '/' && !strstr(product, "..") ? product : NULL;
}

static bool rebuild(const struct run_spec *spec, const json_t *entry, const char *mode, struct buf *output)
{
	struct buf script = BUF_EMPTY;
	struct err ignored;
	char *home = dlab_home(&ignored), *path = xasprintf("%s/core/sdk/debug/rebuild.sh", home ? home : "");
	bool ok = home && rebuild_product(entry) && file_read(path, SCRIPT_MAX, &script, &ignored) == 0;
	if (ok) {
		const char *const first[] = { "timeout", "-k", "2", "60", "sh", "-c", buf_cstr(&script), "rebuild.sh", mode,
			rebuild_product(entry) };
		size_t n = ARRAY_LEN(first) + json_array_size(json_get(entry, "build"));
		char **words = xcalloc(n + 1, sizeof *words);
		for (size_t i = 0; i < n; i++)
			words[i] = xstrdup(i < ARRAY_LEN(first) ? first[i] : word_at(entry, "build", i - ARRAY_LEN(first)));
		ok = isolated_tool_run(spec, words, OUTPUT_MAX, output);
		command_free(words);
	}
	buf_done(&script);
	free(path);
	free(home);
	return ok;
}

bool rebuild_with_sanitizers(const struct run_spec *spec, const json_t *entry, struct buf *program)
{
	return rebuild(spec, entry, "sanitize", program);
}

bool rebuild_for_warnings(const struct run_spec *spec, const json_t *entry, struct buf *messages)
{
	return rebuild(spec, entry, "warn", messages);
}

bool rebuild_for_conversions(const struct run_spec *spec, const json_t *entry, struct buf *messages)
{
	return rebuild(spec, entry, "conversions", messages);
}

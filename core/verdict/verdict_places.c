
#include <ctype.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>

#include "base/file_list.h"
#include "trace/call_stacks.h"
#include "explanation.h"
#include "verdict_text.h"

enum { PLACES_MAX = 20, FOLDERS_MAX = 20, UNWRAPPED_COLUMNS = 1000 };

struct place_search {
	const char *root;
	json_t *folders; /* its keys, in order; each is "" or ends in a slash */
	json_t *places;
};

static void add_folders_of(struct place_search *s, const json_t *frames)
{
	for (size_t i = 0; i < json_array_size(frames) && json_object_size(s->folders) < FOLDERS_MAX; i++) {
		const char *file = json_get_string(json_array_get(frames, i), "file", "");
		char *folder = xasprintf("%.*s", (int)(path_name(file) - file), file);
		if (*file)
			json_object_set_new_nocheck(s->folders, folder, json_true());
		free(folder);
	}
}

/* NULL if no folder has such a file. */
static json_t *find_source(const struct place_search *s, struct slice name)
{
	json_t *found = NULL;
	for (void *it = json_object_iter(s->folders); it && !found; it = json_object_iter_next(s->folders, it)) {
		char *file = xasprintf("%s%.*s", json_object_iter_key(it), SLICE_ARG(name));
		char *path = *file == '/' ? xstrdup(file) : xasprintf("%s/%s", s->root, file);
		struct stat st;
		if (stat(path, &st) == 0 && S_ISREG(st.st_mode))
			found = json_string_nocheck(file);
		free(path);
		free(file);
	}
	return found;
}

static void add_named_place(struct place_search *s, struct slice name, long line)
{
	bool is_sdk = strncasecmp(name.s, "dlab", strlen("dlab")) == 0;
	bool is_place = line > 0 && line <= INT32_MAX && memchr(name.s, '.', name.n);
	json_t *file = is_place && !is_sdk ? find_source(s, name) : NULL;
	if (!file)
		return;
	json_t *place = json_pack("{s:o, s:i}", "file", file, "line", (int)line);
	bool is_new = true;
	for (size_t i = 0; i < json_array_size(s->places); i++)
		is_new &= !json_equal(place, json_array_get(s->places, i));
	if (is_new)
		json_array_append(s->places, place);
	json_decref(place);
}

static void add_places_in(struct place_search *s, const char *text)
{
	const char *name = text;
	for (const char *at = text; *at && json_array_size(s->places) < PLACES_MAX; at++) {
		if (*at == ':' && isdigit((unsigned char)at[1]))
			add_named_place(s, (struct slice){ name, (size_t)(at - name) }, strtol(at + 1, NULL, 10));
		if (strchr(" \n/:,([\"'`", *at))
			name = at + 1;
	}
}

/* A diagnosis that names a line, the facts, then the events that break the rule, then all the rest. */
static void print_by_importance(struct buf *b, const json_t *verdict)
{
	const struct style plain = { "", "", "", "", "", "", "", "", "", "", "", "", "", "", .width = UNWRAPPED_COLUMNS };
	const struct verdict_layout layout = verdict_layout_pane(&plain);
	const json_t *explanation = json_get(verdict, "explanation"), *story = json_get(explanation, "story");
	buf_printf(b, "%s\n%s\n", json_get_string(json_get(explanation, "slip"), "text", ""),
		json_get_string(json_array_get(json_get(explanation, "advice"), 0), "text", ""));
	verdict_print_facts(b, &layout, verdict);
	for (size_t i = 0; i < json_array_size(story); i++) {
		const json_t *line = json_array_get(story, i);
		if (json_is_true(json_get(line, "wrong")) || json_get_int(line, "priority", 0) == PRIORITY_SYMPTOM)
			explanation_print_place(b, explanation, line);
		buf_char(b, '\n');
	}
	verdict_print_full(b, &layout, verdict);
}

json_t *verdict_places(const json_t *verdict, const char *selected, const char *root, const char *folder)
{
	struct place_search s = { .root = root, .folders = json_object(), .places = json_array() };
	const json_t *explanation = json_get(verdict, "explanation");
	const json_t *stacks = json_get(call_stacks_of(explanation), "stacks");
	char *given = xasprintf("%s/", *folder ? folder : ".");
	add_folders_of(&s, json_get(explanation, "code_findings"));
	for (size_t i = 0; i < json_array_size(stacks); i++)
		add_folders_of(&s, json_array_get(stacks, i));
	json_object_set_new_nocheck(s.folders, given, json_true());
	json_object_set_new_nocheck(s.folders, "", json_true());
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%s\n", selected);
	print_by_importance(&text, verdict);
	add_places_in(&s, buf_cstr(&text));
	buf_done(&text);
	free(given);
	json_decref(s.folders);
	return s.places;
}

#include "choice.h"

#include <stdlib.h>

#include "base/files.h"
#include "course/course_view.h"
#include "learner/catalogue/catalogue.h"
#include "learner/catalogue/roadmap.h"

enum {
	CHOICE_BYTES_MAX = 4096,
	PATH_EDITION = 2 /* the main path of 0.3.0; earlier releases ignore the key "path" and do not write it */
};

static char *choice_path(const struct workspace *w)
{
	return xasprintf("%s/next.json", w->state);
}

struct choice choice_read(const struct workspace *w)
{
	struct err ignored;
	char *path = choice_path(w);
	json_t *doc = file_exists(path) ? json_read_file(path, CHOICE_BYTES_MAX, &ignored) : NULL;
	struct choice c = {
		.start = catalogue_lab(json_get_string(doc, "start", "")),
		.elective = catalogue_lab(json_get_string(doc, "elective", "")),
		.postponed = catalogue_lab(json_get_string(doc, "postponed", "")),
		.working = catalogue_lab(json_get_string(doc, "working", "")),
		.former_path = json_get_int(doc, "path", 1) < PATH_EDITION,
		.short_route = json_is_true(json_get(doc, "short_route")),
		.steps_open = json_is_true(json_get(doc, "steps_open")),
		.recap_s = json_get_int(doc, "recap", 0),
	};
	json_decref(doc);
	free(path);
	return c;
}

void choice_pick(struct choice *c, const struct lab *lab)
{
	bool is_detour = roadmap_is_elective(lab) || lab == c->postponed || c->short_route || course_followed();
	c->working = NULL;
	c->elective = is_detour ? lab : NULL;
	c->start = is_detour ? c->start : lab;
}

static const char *id_of(const struct lab *lab)
{
	return lab ? lab->id : NULL;
}

int choice_write(const struct workspace *w, const struct choice *c, struct err *e)
{
	json_t *doc = json_pack("{s:i, s:s*, s:s*, s:s*, s:s*}", "path", PATH_EDITION, "start", id_of(c->start), "elective",
		id_of(c->elective), "postponed", id_of(c->postponed), "working", id_of(c->working));
	if (c->short_route)
		json_object_set_new(doc, "short_route", json_true());
	if (c->steps_open)
		json_object_set_new(doc, "steps_open", json_true());
	if (c->recap_s)
		json_object_set_new(doc, "recap", json_integer(c->recap_s));
	struct buf text = BUF_EMPTY;
	char *path = choice_path(w);
	json_print(&text, doc);
	buf_char(&text, '\n');
	int rc = folder_make(w->state, e) == 0 ? file_replace(path, buf_as_slice(&text), e) : -1;
	free(path);
	buf_done(&text);
	json_decref(doc);
	return rc;
}

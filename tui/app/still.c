/* still.c - one screen of a stored run, written to a file: for documents and slides. */
#include <stdio.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "cli/command/cmd.h"
#include "input/action.h"
#include "model/lesson.h"
#include "screen/picture.h"
#include "trace/rows.h"
#include "app.h"

int still_save(const char *path, const struct buf *b, struct err *e)
{
	FILE *f = strcmp(path, "-") == 0 ? stdout : fopen(path, "w");
	if (!f)
		return err_errno(e, "cannot write %s", path);
	bool good = fwrite(b->s, 1, b->n, f) == b->n;
	good &= (f == stdout ? fflush(f) : fclose(f)) == 0;
	return good ? 0 : err_errno(e, "cannot write %s", path);
}

bool still_is_picture(const char *path)
{
	return word_in(path_extension(path), ".svg");
}

int still_parse_size(const struct command *c, const char *value, int *w, int *h)
{
	char end;
	if (sscanf(value, "%dx%d%c", w, h, &end) == 2 && *w >= MIN_W && *h >= MIN_H && *w <= GRID_MAX && *h <= GRID_MAX)
		return 0;
	return cmd_usage(c, "--size takes columns and rows, such as 100x30; the minimum is %dx%d", MIN_W, MIN_H);
}

int still_write(const struct still *s, struct err *e)
{
	struct dash d;
	struct grid g;
	struct buf b = BUF_EMPTY;
	dash_init(&d, rows_ascii() && !still_is_picture(s->file));
	int rc = s->run ? dash_open(&d, s->run, e) : 0;
	if (s->run && s->keys) /* a script's keys must not depend on the verdict */
		d.view = VIEW_FLOW;
	if (rc == 0 && s->lab)
		rc = lesson_open(&d, s->lab, e);
	if (rc == 0) {
		char *title = !s->run ? xstrdup(s->lesson ? "The current lesson" : "The roadmap") :
			xasprintf("%s of a run of %s/%s", view_name(s->view >= 0 ? (enum view)s->view : d.view),
				source_meta(d.source, STORE_LAB), source_meta(d.source, STORE_TEST));
		while (dash_tick(&d, 0))
			;
		if (s->view >= 0)
			d.view = (enum view)s->view;
		if (s->lesson)
			(void)lesson_open(&d, NULL, &(struct err){ "" });
		grid_init(&g, s->w, s->h, d.ascii);
		dash_draw(&d, &g); /* keys go by what was drawn */
		for (const char *k = s->keys ? s->keys : ""; *k; k++)
			action_key(&d, *k == '\n' ? KEYS_ENTER : *k);
		dash_draw(&d, &g);
		if (still_is_picture(s->file))
			picture_print(&b, &g, title);
		else
			grid_print(&b, &g, false);
		rc = still_save(s->file, &b, e);
		grid_done(&g);
		free(title);
	}
	dash_done(&d);
	buf_done(&b);
	return rc;
}

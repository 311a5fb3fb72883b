#include "demo_page.h"

#include <stdlib.h>

#include "export/export_player.h"
#include "demo_frames.h"

static const unsigned char slides_html[] = {
#embed "slides.html" suffix(, 0)
};
static const unsigned char slides_css[] = {
#embed "slides.css" suffix(, 0)
};
static const unsigned char slides_js[] = {
#embed "slides.js" suffix(, 0)
};

enum { NARROW_COLUMNS = MIN_W, NARROW_ROWS = 26 };

extern const struct export_format export_demo_page;

struct page_options {
	int columns, rows;
	const char *links; /* HTML, or NULL */
	const struct scenario *demo; /* NULL except on a site */
};

/* Nothing for an empty text. */
static void add_paragraph(struct buf *b, const char *role, const char *text)
{
	if (!*text)
		return;
	buf_printf(b, "<p class=\"%s\">", role);
	export_add_text(b, text);
	buf_str(b, "</p>\n");
}

/* The recording of a puzzle has neither its story nor its code. */
static void add_story(struct buf *b, const struct scenario *puzzle)
{
	buf_str(b, "<details id=\"story\"><summary>The story and the flawed function</summary>\n");
	add_paragraph(b, "story", puzzle->story);
	buf_str(b, "<pre>");
	for (const struct code_line *l = puzzle->code.line; l < puzzle->code.line + puzzle->code.n; l++) {
		buf_printf(b, "%s%*s", l->mark == CODE_CONTEXT ? "" : "<mark>", l->indent, "");
		export_add_text(b, l->text);
		buf_str(b, l->mark == CODE_CONTEXT ? "\n" : "</mark>\n");
	}
	buf_str(b, "</pre></details>\n");
}

static void add_head(struct buf *b, const struct demo_script *s, const char *links, const char *key)
{
	export_html_head(b, key);
	export_add_text(b, s->title);
	buf_printf(b, "</title>\n<style>\n%s%s</style>\n</head>\n<body>\n<header>\n<h1>", export_html_css,
		(const char *)slides_css);
	export_add_text(b, s->title);
	buf_str(b, "</h1>\n");
	add_paragraph(b, "about", s->summary);
	if (links)
		buf_printf(b, "<p id=\"links\" role=\"navigation\" aria-label=\"Site\">%s</p>\n", links);
	buf_str(b, "</header>\n");
}

static void add_how_to_play(struct buf *b, const struct scenario *puzzle)
{
	buf_str(b, "<p class=\"puzzle\">This page is a recording. To solve the puzzle yourself, "
		"<a href=\"manual-install.html\" target=\"_top\">install dlab</a> and run <code>dlab demo ");
	export_add_text(b, puzzle->name);
	buf_str(b, "</code>. There, <code>m</code> opens a menu of faults and requests, "
		"and <code>h</code> gives a hint.</p>\n");
}

static void add_steps(struct buf *b, const struct demo_script *s, const struct film_step *plan,
	const struct scenario *demo)
{
	buf_str(b, "<div id=\"steps\" aria-live=\"polite\">\n");
	for (size_t i = 0; i < s->steps_n; i++) {
		const struct script_step *step = &s->steps[i];
		buf_printf(b,
			"<section data-first=\"%d\" data-frames=\"%d\" data-play=\"%d\" data-from=\"%lld\" data-to=\"%lld\">\n",
			plan[i].first, plan[i].frames, plan[i].play_ms, (long long)(step->begin.t_ns / NS_PER_MS),
			(long long)(script_step_end(s, i).t_ns / NS_PER_MS));
		add_paragraph(b, "caption", step->caption);
		add_paragraph(b, "question", step->question);
		if (demo && demo->goal && i == demo->goal_step)
			add_how_to_play(b, demo);
		add_paragraph(b, "note", step->note);
		buf_str(b, "</section>\n");
	}
	buf_str(b, "</div>\n");
}

static void add_page(struct buf *b, struct dash *d, const struct demo_script *s, struct page_options o, const char *key)
{
	struct film_step *plan = film_plan(s);
	add_head(b, s, o.links, key);
	if (o.demo && o.demo->story)
		add_story(b, o.demo);
	buf_str(b, "<main>\n<div id=\"stage\">\n<div id=\"wide\">");
	film_print(b, d, s, plan, o.columns, o.rows);
	buf_str(b, "</div>\n<div id=\"narrow\">");
	film_print(b, d, s, plan, NARROW_COLUMNS, NARROW_ROWS);
	buf_str(b, "</div>\n</div>\n");
	add_steps(b, s, plan, o.demo);
	buf_printf(b, "</main>\n%s<script nonce=\"%s\">\n%s</script>\n</body>\n</html>\n",
		(const char *)slides_html, key, (const char *)slides_js);
	free(plan);
}

static int print_page(struct buf *b, const char *run_path, struct page_options options, struct err *e)
{
	struct dash d;
	struct demo_script script;
	char key[32];
	dash_init(&d, false);
	int rc = demo_open_recording(&d, &script, run_path, e) == 0 ? player_key(key, sizeof key, e) : -1;
	d.on_page = true;
	if (rc == 0)
		add_page(b, &d, &script, options, key);
	dash_done(&d);
	script_done(&script);
	return rc;
}

int demo_page_print(struct buf *b, const char *run_path, int columns, int rows, struct err *e)
{
	return print_page(b, run_path, (struct page_options){ columns, rows, NULL, NULL }, e);
}

int demo_page_print_linked(struct buf *b, const char *run_path, const struct scenario *demo, const char *links,
	struct err *e)
{
	return print_page(b, run_path, (struct page_options){ DEMO_PAGE_COLUMNS, DEMO_PAGE_ROWS, links, demo }, e);
}

static int write_page(struct export *x, struct err *e)
{
	x->shown = store_events(x->run);
	return demo_page_print(&x->out, x->ask->path, DEMO_PAGE_COLUMNS, DEMO_PAGE_ROWS, e);
}

/* `dlab export --as html` uses this format for the run of a demo. */
const struct export_format export_demo_page = {
	.name = "html",
	.what = "a web page with a demo's captions and pictures",
	.write = write_page,
};

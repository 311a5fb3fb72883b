#include "site.h"

#include "export/export.h"
#include "learner/workspace/lesson_language.h"

const char *const site_languages[SITE_LANGUAGES] = { "python", "go", "c", "javascript", "typescript", "java", "rust" };

static int ignore_block(MD_BLOCKTYPE, void *, void *)
{
	return 0;
}

static int ignore_span(MD_SPANTYPE, void *, void *)
{
	return 0;
}

static int end_block(MD_BLOCKTYPE type, void *, void *pieces)
{
	if (type == MD_BLOCK_CODE)
		buf_char(pieces, '\0');
	return 0;
}

static int end_span(MD_SPANTYPE type, void *, void *pieces)
{
	if (type == MD_SPAN_CODE)
		buf_char(pieces, '\0');
	return 0;
}

static int add_text(MD_TEXTTYPE type, const MD_CHAR *s, MD_SIZE n, void *pieces)
{
	if (type == MD_TEXT_CODE)
		buf_add(pieces, s, n);
	return 0;
}

void site_code_open(struct site_code *c, struct slice markdown, const struct lab *lab, bool translate)
{
	const MD_PARSER parser = { .flags = SITE_MARKDOWN_FLAGS, .enter_block = ignore_block, .leave_block = end_block,
		.enter_span = ignore_span, .leave_span = end_span, .text = add_text };
	*c = (struct site_code){ 0 };
	for (int i = 0; i < SITE_LANGUAGES; i++) {
		struct buf text = BUF_EMPTY;
		lesson_translate(markdown, lab, translate ? language_find(site_languages[i]) : NULL, &text);
		md_parse(buf_cstr(&text), (MD_SIZE)text.n, &parser, &c->texts[i]);
		buf_done(&text);
	}
}

const char *site_code_next(struct site_code *c, struct buf *html)
{
	const char *piece[SITE_LANGUAGES];
	bool differ = false;
	for (int i = 0; i < SITE_LANGUAGES; i++) {
		piece[i] = c->at[i] < c->texts[i].n ? c->texts[i].s + c->at[i] : "";
		c->at[i] += strlen(piece[i]) + 1;
		differ |= strcmp(piece[i], piece[0]) != 0;
	}
	for (int i = 0; i < (differ ? SITE_LANGUAGES : 1); i++) {
		if (differ)
			buf_printf(html, "<code data-language=\"%s\">", site_languages[i]);
		else
			buf_str(html, "<code>");
		export_add_text(html, piece[i]);
		buf_str(html, "</code>");
	}
	return piece[0];
}

void site_code_close(struct site_code *c)
{
	for (int i = 0; i < SITE_LANGUAGES; i++)
		buf_done(&c->texts[i]);
}

#include "markdown_source.h"

#include <md4c.h>
#include <stdlib.h>

#include "encoding.h"
#include "files.h"

#define OPEN "<!--"
#define CLOSE "-->"

struct source {
	struct buf text;
	bool *is_code; /* for each byte */
};

static int skip_block(MD_BLOCKTYPE, void *, void *)
{
	return 0;
}

static int skip_span(MD_SPANTYPE, void *, void *)
{
	return 0;
}

/* md4c passes line ends and indentation as constants, which are not in the source. */
static int mark_code(MD_TEXTTYPE type, const MD_CHAR *text, MD_SIZE n, void *source)
{
	const struct source *s = source;
	size_t at = (uintptr_t)text - (uintptr_t)s->text.s;
	if (type == MD_TEXT_CODE && at < s->text.n)
		memset(s->is_code + at, true, n);
	return 0;
}

/* A comment on lines of its own takes them along, so that it does not split a paragraph or a table. */
static size_t skip_comment(const struct buf *text, size_t at, struct buf *out)
{
	const char *close = memmem(text->s + at, text->n - at, CLOSE, strlen(CLOSE));
	size_t end = close ? (size_t)(close - text->s) + strlen(CLOSE) : text->n, kept = out->n;
	size_t next = end + strspn(text->s + end, " \t");
	while (kept && (out->s[kept - 1] == ' ' || out->s[kept - 1] == '\t'))
		kept--;
	if (text->s[next] != '\n')
		return end;
	out->n = kept;
	return !kept ? next + strspn(text->s + next, "\n") : next + (out->s[kept - 1] == '\n');
}

static void add_without_comments(struct source *s, struct buf *out)
{
	const MD_PARSER parser = { .flags = MD_FLAG_TABLES | MD_FLAG_NOINDENTEDCODEBLOCKS, .enter_block = skip_block,
		.leave_block = skip_block, .enter_span = skip_span, .leave_span = skip_span, .text = mark_code };
	const char *text = buf_cstr(&s->text);
	s->is_code = xcalloc(s->text.n + 1, sizeof *s->is_code);
	if (strstr(text, OPEN))
		md_parse(text, (MD_SIZE)s->text.n, &parser, s);
	for (size_t at = 0; at < s->text.n;)
		if (text[at] == '<' && !s->is_code[at] && strncmp(text + at, OPEN, strlen(OPEN)) == 0)
			at = skip_comment(&s->text, at, out);
		else
			buf_char(out, text[at++]);
	free(s->is_code);
}

int markdown_source_read(const char *path, size_t limit, struct buf *out, struct err *e)
{
	struct source s = { .text = BUF_EMPTY };
	int rc = file_read(path, limit, &s.text, e);
	encoding_to_utf8(&s.text);
	encoding_to_lf(&s.text);
	if (rc == 0 && strlen(buf_cstr(&s.text)) != s.text.n)
		rc = err_set(e, "%s contains a NUL character; save it as UTF-8 text", path);
	if (rc == 0)
		add_without_comments(&s, out);
	buf_done(&s.text);
	return rc;
}

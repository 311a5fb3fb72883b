#include "grade_html.h"

#include "export/export.h"
#include "grade/score/gradebook.h"

static const char css[] =
	"a{color:inherit}td{overflow-wrap:anywhere}td.n{white-space:nowrap}h3{font-size:1rem;margin:1.5rem 0 .5rem}"
	"dd{min-width:0}dd pre{margin:0;white-space:pre-wrap}.attention td:first-child{width:22%}"
	".columns{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(24rem,100%),1fr));gap:0 3rem}"
	".chart td{border:0;padding:.1rem .6rem .1rem 0;vertical-align:middle;white-space:nowrap}"
	".chart td:last-child{width:100%}.bar{height:.9rem;border-radius:2px;background:#4c82c3}"
	".failures .bar{background:var(--bad)}\n";

static void add_url_segment(struct buf *b, const char *text)
{
	for (; *text; text++)
		if (strchr("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~", *text))
			buf_char(b, *text);
		else
			buf_printf(b, "%%%02X", (unsigned char)*text);
}

void grade_html(struct buf *b, const char *markup, ...)
{
	va_list args;
	va_start(args, markup);
	for (; *markup; markup++) {
		if (*markup != '%' || !markup[1] || !strchr("supd", markup[1]))
			buf_char(b, *markup);
		else if (*++markup == 's')
			export_add_text(b, va_arg(args, const char *));
		else if (*markup == 'u')
			add_url_segment(b, va_arg(args, const char *));
		else if (*markup == 'p')
			grade_print(b, va_arg(args, double));
		else
			buf_int(b, va_arg(args, int));
	}
	va_end(args);
}

void grade_html_begin(struct buf *b, const char *title, const char *about, const char *nonce)
{
	export_html_head(b, nonce);
	grade_html(b, about ? "%s &ndash; %s" : "%s", title, about);
	buf_printf(b, "</title>\n<style>%s%s%s</style>\n</head>\n<body>\n", export_html_css, export_table_css, css);
	grade_html(b, about ? "<h1>%s</h1>\n<p class=\"about\">%s</p>\n" : "<h1>%s</h1>\n", title, about);
}

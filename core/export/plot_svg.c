#include "plot_svg.h"

#include "tint.h"

static const char
	light[] = "--paper:#fff;--ink:#1b1f24;--grid:#c9d0d7;--ok:#0b57c4;--bar:#5b93e0;--error:#b3261e;--timeout:#8a5200;"
		"--shade:#1b1f24;",
	dark[] = "--paper:#14181d;--ink:#e3e8ee;--grid:#414b56;--ok:#7db4ff;--bar:#4a7fc9;--error:#ff8a80;"
		"--timeout:#f0c34e;--shade:#fff;";
static const char rules[] =
	".plot text{font:12px system-ui,'DejaVu Sans',sans-serif;fill:var(--ink)}.plot .paper{fill:var(--paper)}"
	".plot .title{font-size:16px}.plot .title,.plot .heading{font-weight:bold}.plot .name{text-anchor:end}"
	".plot .centred{text-anchor:middle}.plot .grid{stroke:var(--grid)}.plot .bar{fill:var(--bar)}"
	".plot .shade{fill:var(--shade);fill-opacity:.1}.plot .band{fill:var(--shade);fill-opacity:.2;stroke:var(--paper)}"
	".plot .ok{stroke:var(--ok);stroke-width:4;stroke-linecap:round}.plot .error{stroke:var(--error);stroke-width:1.5}"
	".plot .timeout{stroke:var(--timeout);stroke-width:1.5;fill:var(--paper)}.plot .waiting{stroke:var(--timeout)}\n";

void plot_svg_text(struct buf *b, const char *class, double x, double y, const char *text)
{
	buf_printf(b, "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">", class, x, y);
	export_add_xml(b, slice_of(text));
	buf_str(b, "</text>\n");
}

void plot_svg_document(struct buf *b, struct slice title, const char *description, int height, const char *elements)
{
	buf_printf(b, "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"plot\" role=\"img\" width=\"%d\" "
		"height=\"%d\" viewBox=\"0 0 %d %d\">\n<title>", PLOT_SVG_WIDTH, height, PLOT_SVG_WIDTH, height);
	export_add_xml(b, title);
	buf_printf(b, "</title>\n<desc>%s</desc>\n<style>", description);
	tint_print(b, rules, light, dark);
	buf_printf(b, "</style>\n<rect class=\"paper\" width=\"%d\" height=\"%d\"/>\n%s</svg>\n", PLOT_SVG_WIDTH, height,
		elements);
}

/* view_share_address.c - the screen from which the class joins a shared run. */
#include "base/compare.h"
#include "screen/theme.h"
#include "serve/share_link.h"
#include "view_audience.h"

enum { INVITATION_W = 24, LOWER_HALF_BLOCK = 0x2584 };

/* A pixel is half of a cell. */
struct qr_layout {
	const json_t *code;
	int scale; /* pixels for a module */
	int side;  /* in pixels, with the margin; 0: it does not fit */
};

/* As large as possible. Without half blocks, a module needs whole cells. */
static struct qr_layout qr_layout_in(const json_t *code, struct rect r, bool is_ascii)
{
	int modules = (int)json_array_size(code), room = int_min(r.w, 2 * r.h);
	int scale = modules ? room / (modules + 2 * QR_MARGIN) : 0;
	scale -= is_ascii ? scale % 2 : 0;
	return (struct qr_layout){ code, scale, scale * (modules + 2 * QR_MARGIN) };
}

static bool qr_pixel_is_dark(const struct qr_layout *q, int x, int y)
{
	return qr_code_is_dark(q->code, x / q->scale - QR_MARGIN, y / q->scale - QR_MARGIN);
}

/* Dark on light in both themes. Whole cells are backgrounds, since a font's blocks may leave gaps between lines. */
static void draw_qr_code(struct grid *g, const struct qr_layout *q, int left, int top)
{
	int light = theme_current() == THEME_LIGHT ? LOOK_PLAIN : LOOK_REVERSE, dark = light ^ LOOK_REVERSE;
	for (int y = 0; y < q->side; y += 2)
		for (int x = 0; x < q->side; x++) {
			bool upper = qr_pixel_is_dark(q, x, y), lower = qr_pixel_is_dark(q, x, y + 1);
			grid_put(g, left + x, top + y / 2, upper ? dark : light, upper == lower ? ' ' : LOWER_HALF_BLOCK);
		}
}

static const char *invitation_of(const struct qr_layout *q)
{
	if (q->side)
		return "Scan the code, or type the address below.";
	return q->code ? "Type the address below. The QR code needs a larger window." :
		"Type the address below. The QR code needs libqrencode; see `dlab doctor`.";
}

static void draw_invitation(const struct dash *d, struct grid *g, struct rect r, const struct qr_layout *q)
{
	const json_t *rows = sharing_audience(d);
	const char *notice = json_text(source_serving(d->source), "notice");
	struct buf text = BUF_EMPTY;
	buf_printf(&text, "%s\n \n", *notice ? notice : invitation_of(q));
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		long long people = json_get_int(row, "people", 0);
		buf_printf(&text, "%-4s %3lld %s\n", json_text(row, "node"), people, people == 1 ? "person" : "people");
	}
	grid_str(g, r.x, r.y, r.w, LOOK_BOLD, "Join the cluster");
	grid_wrapped(g, (struct rect){ r.x, r.y + 2, r.w, r.h - 5 }, LOOK_PLAIN, buf_as_slice(&text));
	grid_str(g, r.x, r.y + r.h - 2, r.w, LOOK_DIM, "Enter: the cluster");
	grid_str(g, r.x, r.y + r.h - 1, r.w, LOOK_DIM, "J: this screen again");
	buf_done(&text);
}

/* A long address would take the lines that its code needs, so it goes beside the code. False if that does not help. */
static bool draw_address_beside(const struct dash *d, struct grid *g, const json_t *code, struct slice url)
{
	struct qr_layout q = qr_layout_in(code, (struct rect){ 0, 0, g->w - INVITATION_W - 3, g->h }, g->ascii);
	struct rect beside = { q.side + 2, 0, g->w - q.side - 3, g->h };
	if (!q.side)
		return false;
	int url_lines = grid_count_lines(url, beside.w);
	draw_qr_code(g, &q, 0, (g->h - (q.side + 1) / 2) / 2);
	draw_invitation(d, g, (struct rect){ beside.x, 1, beside.w, g->h - url_lines - 2 }, &q);
	grid_wrapped(g, (struct rect){ beside.x, g->h - url_lines, beside.w, url_lines }, LOOK_BOLD, url);
	return true;
}

void view_share_address(const struct dash *d, struct grid *g)
{
	const json_t *status = source_serving(d->source);
	struct slice url = slice_of(json_text(status, "url"));
	int url_lines = grid_count_lines(url, g->w - 2), h = g->h - url_lines;
	struct rect room = { 0, 0, g->w - INVITATION_W - 3, h };
	struct qr_layout q = qr_layout_in(json_get(status, "qr"), room, g->ascii);
	if (!q.side && draw_address_beside(d, g, q.code, url))
		return;
	int left = (room.w - q.side) / 2, url_x = url_lines > 1 ? 1 : (g->w - (int)url.n) / 2;
	draw_qr_code(g, &q, left, (h - (q.side + 1) / 2) / 2);
	draw_invitation(d, g, (struct rect){ left + q.side + 3, h / 8, INVITATION_W, h - h / 4 }, &q);
	grid_wrapped(g, (struct rect){ url_x, h, g->w - 1 - url_x, url_lines }, LOOK_BOLD, url);
}

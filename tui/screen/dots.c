#include "dots.h"

#include <math.h>

enum { BRAILLE = 0x2800, PATTERNS = 256 };

static const uint8_t bits[DOTS_ACROSS][DOTS_DOWN] = { { 0x01, 0x02, 0x04, 0x40 }, { 0x08, 0x10, 0x20, 0x80 } };

static int round_down(double v)
{
	return (int)floor(v + 1e-6);
}

struct rect xy_cell(struct xy p)
{
	return (struct rect){ round_down(p.x), round_down(p.y), 1, 1 };
}

bool is_dots(int32_t c)
{
	return c > BRAILLE && c < BRAILLE + PATTERNS;
}

bool dots_has(int32_t c, int column, int row)
{
	return is_dots(c) && (c & bits[column][row]);
}

void dots_put(struct grid *g, struct xy p, int look)
{
	int x = round_down(p.x * DOTS_ACROSS), y = round_down(p.y * DOTS_DOWN);
	if (x < 0 || y < 0 || x >= g->w * DOTS_ACROSS || y >= g->h * DOTS_DOWN)
		return;
	struct cell *cell = &g->cells[y / DOTS_DOWN * g->w + x / DOTS_ACROSS];
	if (cell->c != ' ' && !is_dots(cell->c))
		return;
	cell->c = g->ascii ? '.' : (cell->c == ' ' ? BRAILLE : cell->c) | bits[x % DOTS_ACROSS][y % DOTS_DOWN];
	cell->look = (uint8_t)look;
}

void dots_line(struct grid *g, struct xy from, struct xy to, int look)
{
	int steps = 1 + round_down(fmax(fabs(to.x - from.x) * DOTS_ACROSS, fabs(to.y - from.y) * DOTS_DOWN));
	for (int i = 0; i <= steps; i++)
		dots_put(g, xy_between(from, to, (double)i / steps), look);
}

struct xy xy_on_ring(struct rect r, int w, int h, int n, double index, double aspect)
{
	double turn = 2 * M_PI / n, angle = turn * (index - (n == 2 ? 0.5 : 0));
	double widest = 1, lowest = 1; /* how far the outermost boxes reach on a unit circle */
	if (n == 1)
		return (struct xy){ r.x + r.w / 2.0, r.y + r.h / 2.0 };
	if (n > 2) {
		widest = fmax(sin(turn * floor(n / 4.0)), sin(turn * ceil(n / 4.0)));
		lowest = -cos(turn * floor(n / 2.0));
	}
	double ry = (r.h - h) / (1 + lowest), rx = fmin((r.w - w) / 2.0 / widest, aspect * ry + w);
	return (struct xy){ r.x + r.w / 2.0 + rx * sin(angle), r.y + h / 2.0 + ry * (1 - cos(angle)) };
}

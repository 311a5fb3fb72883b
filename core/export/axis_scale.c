#include "axis_scale.h"

#include <math.h>
#include <stdio.h>

enum { TICK_GAP = 5 }; /* the fewest columns between two labels */

static const double LARGEST = 1e15, SMALLEST_RANGE = 1e-6, PRECISION = 1e-12, ROUNDING = 1e-6;
static const double ONE_TICK = 1.01; /* a step of this many ranges gives at most one tick, despite rounding */

double axis_clamp(double value)
{
	return fmax(-LARGEST, fmin(LARGEST, value));
}

static int print_tick(const struct axis_scale *s, double value, char label[AXIS_TICK_TEXT])
{
	return snprintf(label, AXIS_TICK_TEXT, "%.*f", s->decimals, value + 0.0); /* the sum turns -0 into 0 */
}

/* The longest label is at one of the ends. */
static double columns_needed(const struct axis_scale *s)
{
	char label[AXIS_TICK_TEXT];
	int first = print_tick(s, s->low, label), last = print_tick(s, s->high, label);
	return fmax(first, last) + TICK_GAP;
}

/* The smallest round step that leaves room for the labels. Between whole ends, ticks are whole too. */
static void choose_step(struct axis_scale *s)
{
	static const int multiples[] = { 1, 2, 5 };
	double range = s->high - s->low;
	int exponent = (int)floor(log10(range / s->columns));
	if (exponent < 0 && range > 1 && fmod(s->low, 1) == 0 && fmod(s->high, 1) == 0)
		exponent = 0;
	for (;; exponent++)
		for (int i = 0; i < 3; i++) {
			s->step = multiples[i] * pow(10, exponent);
			s->decimals = exponent < 0 ? -exponent : 0;
			if (s->step > range * ONE_TICK || s->step / range * (s->columns - 1) >= columns_needed(s))
				return;
		}
}

struct axis_scale axis_scale_of(double low, double high, int x, int columns)
{
	struct axis_scale s = { .low = axis_clamp(low), .high = axis_clamp(high), .x = x };
	double least = fmax(SMALLEST_RANGE, fabs(s.low) * PRECISION);
	s.columns = columns > 1 ? columns : 1;
	if (s.high - s.low < least)
		s.high = s.low + fmax(1, least);
	choose_step(&s);
	return s;
}

int axis_column(const struct axis_scale *s, double value)
{
	double share = (fmax(s->low, fmin(s->high, value)) - s->low) / (s->high - s->low);
	return s->x + (int)lround(share * (s->columns - 1));
}

int axis_tick(const struct axis_scale *s, int n, char label[AXIS_TICK_TEXT])
{
	double value = (ceil(s->low / s->step - ROUNDING) + n) * s->step;
	if (value > s->high + s->step * ROUNDING)
		return -1;
	print_tick(s, value, label);
	return axis_column(s, value);
}

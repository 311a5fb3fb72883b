/* axis_scale.h - a linear scale from numbers to columns, with ticks at round numbers whose labels do not touch. */
#ifndef DLAB_AXIS_SCALE_H
#define DLAB_AXIS_SCALE_H

enum { AXIS_TICK_TEXT = 32 };

struct axis_scale {
	double low, high; /* the values of the first and the last column; low < high */
	int x, columns;
	double step;      /* between ticks: 1, 2 or 5 times a power of ten */
	int decimals;     /* of a tick's label */
};

/* Limits a finite number to the range in which a scale can compute. */
double axis_clamp(double);
/* A scale that covers low to high. A range that is too small to divide is widened. */
struct axis_scale axis_scale_of(double low, double high, int x, int columns);
/* The nearest column. A value outside the scale gets the first or the last one. */
int axis_column(const struct axis_scale *, double value);
/* The column and label of the n'th tick, from 0 on; -1: there is none. */
int axis_tick(const struct axis_scale *, int n, char label[AXIS_TICK_TEXT]);

#endif

#include "heartbeat.h"

#include <math.h>

enum { CLOCK_ERROR_MS = 3, STEADY_JITTER_MS = 15, BURST_GAP_MS = 395, BURSTS = 3, VARIANTS = 3 };

static const double LEAST_SPREAD_MS = 2.1; /* deviation_range stays above zero */

void arrivals_doubt(struct arrivals *a)
{
	a->unsure = WINDOW + 2;
}

static int window_of(const struct arrivals *a) { return a->mistake == NO_WINDOW ? INTERVALS_MAX : WINDOW; }

void arrivals_add(struct arrivals *a, double interval)
{
	if (fabs(interval - OUTAGE_MS) <= CLOCK_ERROR_MS)
		arrivals_doubt(a);
	if ((interval > OUTAGE_MS && a->mistake != KEEPS_OUTAGES) || (interval < 1 && a->mistake == SKIPS_ZERO))
		return;
	memmove(a->intervals + 1, a->intervals, (size_t)window_of(a) * sizeof *a->intervals);
	a->intervals[0] = interval;
	a->count += a->count <= window_of(a);
	a->unsure -= a->unsure > 0;
}

/* `off` is added to the window's size, and to the number of intervals that it needs. */
static struct estimate estimate_with(const struct arrivals *a, int off)
{
	int n = a->count < window_of(a) + off ? a->count : window_of(a) + off;
	double mean = 0, variance = 0;
	if (n < (a->mistake == NO_CAUTION ? 2 : MIN_SAMPLES) + off)
		return (struct estimate){ PERIOD_MS, PERIOD_MS };
	for (int i = 0; i < n; i++)
		mean += a->intervals[i] / n;
	for (int i = 0; i < n; i++)
		variance += (a->intervals[i] - mean) * (a->intervals[i] - mean) / n;
	double least = a->mistake == NO_MINIMUM ? LEAST_SPREAD_MS : MIN_DEVIATION_MS;
	return (struct estimate){ mean, fmax(sqrt(variance), least) };
}

struct estimate arrivals_estimate(const struct arrivals *a)
{
	return estimate_with(a, 0);
}

/* Dividing by n - 1 gives up to 15.5% more, with the four intervals that are the least allowed. */
static struct range deviation_range(struct estimate e)
{
	return (struct range){ e.deviation - 2, e.deviation * 1.16 + 2 };
}

static void widen(struct range *r, double value)
{
	*r = (struct range){ fmin(r->least, value), fmax(r->most, value) };
}

struct range timeout_range(const struct arrivals *a, struct range deviations)
{
	struct range r = { INFINITY, -INFINITY };
	for (int i = 0; i < VARIANTS; i++) {
		struct estimate e = estimate_with(a, i - 1);
		widen(&r, e.mean + deviations.least * deviation_range(e).least - CLOCK_ERROR_MS);
		widen(&r, e.mean + deviations.most * deviation_range(e).most + CLOCK_ERROR_MS);
	}
	return r;
}

/* --- phi, of a silence that is z standard deviations above the mean --- */

static double phi_exact(double z)
{
	return fmin(-log10(erfc(fmin(z, 20) / sqrt(2)) / 2), PHI_MAX);
}

static double phi_logistic(double z)
{
	z = fmin(z, 20);
	return fmin(log10(1 + exp(z * (1.5976 + 0.070566 * z * z))), PHI_MAX);
}

double phi_of(struct estimate e, double silence)
{
	return fabs(phi_exact((silence - e.mean) / e.deviation)); /* never -0 */
}

static double solve(double (*phi)(double), double threshold)
{
	struct range z = { 0, 10 };
	for (int i = 0; i < 20; i++) {
		double middle = (z.least + z.most) / 2;
		*(phi(middle) < threshold ? &z.least : &z.most) = middle;
	}
	return z.most;
}

struct range phi_deviations(double threshold)
{
	double exact = solve(phi_exact, threshold);
	return (struct range){ fmin(exact, solve(phi_logistic, threshold)) - 0.05, exact };
}

struct range phi_range(const struct arrivals *a, struct range silence)
{
	struct range z = { INFINITY, -INFINITY };
	for (int i = 0; i < VARIANTS; i++) {
		struct estimate e = estimate_with(a, i - 1);
		const double excess[] = { silence.least - CLOCK_ERROR_MS - e.mean, silence.most + CLOCK_ERROR_MS - e.mean };
		for (size_t k = 0; k < ARRAY_LEN(excess); k++) {
			widen(&z, excess[k] / deviation_range(e).least);
			widen(&z, excess[k] / deviation_range(e).most);
		}
	}
	return (struct range){ fmin(phi_exact(z.least), phi_logistic(z.least)) - 0.06,
		fmax(phi_exact(z.most), phi_logistic(z.most)) + 0.06 };
}

/* --- kinds of link --- */

static int count_within(const struct arrivals *a, double least, double most)
{
	int n = 0;
	for (int i = 0; i < a->count && i < WINDOW; i++)
		n += a->intervals[i] >= least && a->intervals[i] <= most;
	return n;
}

bool arrivals_are_steady(const struct arrivals *a)
{
	return count_within(a, PERIOD_MS - STEADY_JITTER_MS, PERIOD_MS + STEADY_JITTER_MS) == WINDOW;
}

bool arrivals_are_bursty(const struct arrivals *a)
{
	return a->count >= WINDOW && count_within(a, BURST_GAP_MS, OUTAGE_MS) >= BURSTS;
}

/* local_clock.h - a node's two clocks as a function of true time.
 *
 * As on Linux, both run on one oscillator, so drift affects both. Only the wall clock can jump. The monotonic clock is
 * continuous and never goes backwards. All zero is a perfect clock. The functions are inlined because vtime_stub.c
 * runs them inside the node. */
#ifndef DLAB_LOCAL_CLOCK_H
#define DLAB_LOCAL_CLOCK_H

#include "base/base.h"

#define LOCAL_CLOCK_INLINE static inline __attribute__((always_inline))

enum { PPM = 1000000, DRIFT_MAX_PPM = PPM / 2 };

struct local_clock {
	int64_t since_ns;  /* true time of the last change of rate */
	int64_t ahead_ns;  /* monotonic clock minus true time, at since_ns */
	int64_t step_ns;   /* wall clock minus monotonic clock */
	int64_t drift_ppm; /* positive: the clock runs fast */
};

/* How far a clock with this drift advances during a span of true time. */
LOCAL_CLOCK_INLINE int64_t drift_local_span(int64_t drift_ppm, int64_t span_ns)
{
	return drift_ppm ? span_ns + span_ns / PPM * drift_ppm + span_ns % PPM * drift_ppm / PPM : span_ns;
}

/* The inverse, rounded up so that no timer fires early by its own clock. INT64_MAX stays "never". */
LOCAL_CLOCK_INLINE int64_t drift_true_span(int64_t drift_ppm, int64_t span_ns)
{
	int64_t rate = PPM + drift_ppm;
	if (!drift_ppm || span_ns <= 0)
		return span_ns;
	return span_ns > INT64_MAX / 4 ? INT64_MAX : span_ns / rate * PPM + span_ns % rate * PPM / rate + 4;
}

/* What remains of a timeout, in true time, after the drift has changed. */
LOCAL_CLOCK_INLINE int64_t drift_rescale(int64_t old_ppm, int64_t new_ppm, int64_t left_ns)
{
	if (old_ppm == new_ppm || left_ns > INT64_MAX / 4)
		return left_ns;
	return drift_true_span(new_ppm, drift_local_span(old_ppm, left_ns) + 2);
}

LOCAL_CLOCK_INLINE int64_t local_clock_monotonic(const struct local_clock *c, int64_t now_ns)
{
	return c->since_ns + c->ahead_ns + drift_local_span(c->drift_ppm, now_ns - c->since_ns);
}

/* Wall clock minus true time. */
LOCAL_CLOCK_INLINE int64_t local_clock_skew(const struct local_clock *c, int64_t now_ns)
{
	return local_clock_monotonic(c, now_ns) + c->step_ns - now_ns;
}

#endif

/* log_scale.h - numbers of which every order of magnitude is equally likely. */
#ifndef DLAB_LOG_SCALE_H
#define DLAB_LOG_SCALE_H

#include <math.h>

#include "base.h"

/* Maps 0 to `least` and 1 to `most`. */
static inline double log_scale(double unit, double least, double most)
{
	return least * exp(unit * log(most / least));
}

/* A number from least to most whose logarithm is uniform. */
static inline double log_uniform(struct rng *rng, double least, double most)
{
	return log_scale(rng_unit(rng), least, most);
}

#endif

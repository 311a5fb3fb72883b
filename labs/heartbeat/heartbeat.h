/* heartbeat.h - what the files of the heartbeat lab share. */
#ifndef DLAB_HEARTBEAT_H
#define DLAB_HEARTBEAT_H

#include "lab.h"

/* --- heartbeat_rules.c: checks the heartbeats and the replies of a finished run of the lab `heartbeat`.
 *
 * Each reply is compared with what the test's detector may conclude from the heartbeats that had reached the node
 * (heartbeat_model.c). A false positive that the detector has to make is no error. Detection time and false positives
 * are measured against the true reachability (sight.h), and only reported. */

enum { THRESHOLD_MAX = 8, THRESHOLD_DEFAULT = 8 };

/* The detector is the one that the test's config names. The op of a `suspects` holds its threshold in `key`, or 0. */
void need_detector(struct play *);
/* The same without the measurements, after a further phase. */
void need_detector_again(struct play *);

/* --- heartbeat_model.c: what the lesson's detectors may conclude from one peer's heartbeats.
 *
 * The bounds follow from the arrivals in the trace, not from the distribution that produced them, so an unlucky seed
 * cannot fail a correct node. They allow for a window that is one interval off, the sample standard deviation, the
 * logistic approximation of the normal distribution, and clocks that count whole milliseconds. Times are in ms. */

enum {
	PERIOD_MS = 100, WINDOW = 20, MIN_SAMPLES = 5, MIN_DEVIATION_MS = 20, OUTAGE_MS = 1000,
	DEVIATIONS = 4, PHI_MAX = 10,
	STEADY_DETECT_MS = 350, BURSTY_TRUST_MS = 500, BURSTY_DETECT_MS = 1500
};

/* A rule that the model can break on purpose, to find out whether that explains a node's replies. */
enum mistake { NO_MISTAKE, COUNTS_FROM_INIT, SKIPS_ZERO, NO_WINDOW, NO_CAUTION, NO_MINIMUM, KEEPS_OUTAGES, MISTAKES };

enum { INTERVALS_MAX = 128 }; /* without a window */

/* A zeroed struct has no intervals. */
struct arrivals {
	enum mistake mistake;
	double intervals[INTERVALS_MAX + 1]; /* the newest first */
	int count;
	int unsure; /* the node's own window may differ from this one for so many more intervals */
};

struct estimate {
	double mean, deviation;
};

struct range {
	double least, most;
};

void arrivals_add(struct arrivals *, double interval);
/* The node may have measured the latest interval differently. */
void arrivals_doubt(struct arrivals *);
/* As the lesson computes it. */
struct estimate arrivals_estimate(const struct arrivals *);

/* The timeout of so many standard deviations above the mean. */
struct range timeout_range(const struct arrivals *, struct range deviations);
/* How many standard deviations above the mean phi reaches a threshold. `most` is the exact figure. */
struct range phi_deviations(double threshold);
/* Phi after a silence, at most PHI_MAX. */
struct range phi_range(const struct arrivals *, struct range silence);
double phi_of(struct estimate, double silence);

/* The two kinds of link on which a detector of the learner's own design must meet bounds. */
bool arrivals_are_steady(const struct arrivals *);
bool arrivals_are_bursty(const struct arrivals *);

#endif

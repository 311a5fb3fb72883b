/* output_check.h - which existing files an option such as -o or --store may replace. */
#ifndef DLAB_OUTPUT_CHECK_H
#define DLAB_OUTPUT_CHECK_H

enum output_kind {
	OUTPUT_NONE,      /* the option names no output file */
	OUTPUT_DOCUMENT,  /* replaces anything but a database or source code */
	OUTPUT_RUN,       /* replaces only a finished run or an empty file */
	OUTPUT_RECORDING, /* a run if its name ends in .db, and otherwise a document */
};

/* Why the output must not be written there, as in "is a database"; or NULL. Static. */
const char *output_obstacle(enum output_kind, const char *path);

#endif

/* missing_import.h - reads a compiler's or an interpreter's message about an import that it cannot find. */
#ifndef DLAB_MISSING_IMPORT_H
#define DLAB_MISSING_IMPORT_H

#include "intake.h"

enum missing_import {
	IMPORT_NONE,      /* the line is no such message */
	IMPORT_MISTAKE,   /* it would fail on the student's machine too */
	IMPORT_DEPENDENCY /* it may name something that is installed there */
};

/* `following` is the output after the line. */
enum missing_import missing_import(struct intake *, const char *line, const char *following);

#endif

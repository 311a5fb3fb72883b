/* exit_status.h - how dlab ends: passed, failed, used wrongly, or stopped by its environment. */
#ifndef DLAB_EXIT_STATUS_H
#define DLAB_EXIT_STATUS_H

enum { EXIT_PASSED = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_WORLD = 3 };

#endif

/* cmocka's skip() with a reason, which the runner shows. Include it after cmocka.h. */
#ifndef DLAB_TESTS_SKIP_H
#define DLAB_TESTS_SKIP_H

#define SKIP_BECAUSE(reason) \
	do { \
		print_message("skipped %s: %s\n", __func__, reason); \
		skip(); \
	} while (0)

#endif

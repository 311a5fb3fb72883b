/* lab_test_settings.h - a `test:` section of lab.txt as a struct test. */
#ifndef DLAB_LAB_TEST_SETTINGS_H
#define DLAB_LAB_TEST_SETTINGS_H

#include "lab.h"
#include "lab_sections.h"

/* Sets everything but the test's id, title and part. The id is set already, because `storm` has other defaults. */
int lab_test_settings_read(struct test *, struct arena *, const struct lab_section *, bool has_servers, struct err *);

#endif

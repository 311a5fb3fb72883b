/* measure_names.h - the names of measurements in JSON output and run files.
 *
 * Scripts select a measurement by its "what", so that name stays as it was first released. The label that people read
 * can be reworded: add a row to the table in measure_names.c. A measurement without a row uses its label for both.
 */
#ifndef DLAB_MEASURE_NAMES_H
#define DLAB_MEASURE_NAMES_H

/* Each returns a static string, or its argument if the table has no row for it. */
const char *measure_json_name(const char *label);
const char *measure_label(const char *json_name);

#endif

#include "format_version.h"

int format_version_check(const json_t *doc, const char *key, int newest, struct err *e)
{
	const json_t *member = json_get(doc, key);
	int64_t version = member ? json_get_int(doc, key, 0) : newest;
	if (json_is_string(member))
		return err_set(e, "\"%s\" must be a number without quotes, as in \"%s\": %d", key, key, newest);
	if (version < 1)
		return err_set(e, "\"%s\" must be a positive integer, as in \"%s\": %d", key, key, newest);
	if (version > newest)
		return err_set(e, "written for a newer dlab (%s %lld; this dlab supports up to %d). Upgrade dlab", key,
			(long long)version, newest);
	return 0;
}

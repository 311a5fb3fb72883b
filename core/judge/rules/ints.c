#include "ints.h"

int ints_read(struct slice list, int64_t *out)
{
	struct slice item;
	int n = 0;
	if (!list.n || list.s[0] != '[')
		return slice_is(list, "null") ? 0 : -1;
	for (size_t pos = 0; json_item_next(list, &pos, &item);)
		if (n == INTS_MAX || !slice_int(item, &out[n++]))
			return -1;
	return n;
}

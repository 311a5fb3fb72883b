#include "near_signature.h"

const char *near_signature(struct play *p, const char *right, enum near_miss kind)
{
	int last = (int)strlen(right) - 1;
	if (kind == OTHER_LAST_DIGIT)
		return play_text(p, "%.*s%c", last, right, right[last] == '0' ? '1' : '0');
	return play_text(p, "%.*s", kind == EMPTY_SIGNATURE ? 0 : last, right);
}

#include "edge_integers.h"

int64_t edge_integer(size_t i)
{
	static const int64_t values[EDGE_INTEGERS] = {
		0, -1, TWO_TO_THE_32, TWO_TO_THE_32 / 2, INT32_MIN, 99999999999999, -99999999999999, 1,
	};
	assert(i < EDGE_INTEGERS);
	return values[i];
}

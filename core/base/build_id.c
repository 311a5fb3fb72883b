/* build_id.c - the only file that includes the generated hash, so that a new hash recompiles nothing else. */
#include "build_id.h"

#include "source_hash.h"

const char *build_id(void)
{
	return SOURCE_HASH;
}

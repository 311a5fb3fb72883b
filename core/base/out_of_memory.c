/* out_of_memory.c - the allocators of the libraries. out_of_memory itself is in base.c, which links without them. */
#include "out_of_memory.h"

#include <malloc.h>
#include <sqlite3.h>
#include <stdlib.h>

#include "json.h"

static void *sql_allocate(int n)
{
	return xmalloc((size_t)n);
}

static void *sql_reallocate(void *old, int n)
{
	return xrealloc(old, (size_t)n);
}

static int sql_size(void *block)
{
	return (int)malloc_usable_size(block);
}

static int sql_round_up(int n)
{
	return (n + 7) & ~7;
}

static int sql_start(void *)
{
	return SQLITE_OK;
}

void out_of_memory_cover_libraries(void)
{
	sqlite3_mem_methods methods = { .xMalloc = sql_allocate, .xFree = free, .xRealloc = sql_reallocate,
		.xSize = sql_size, .xRoundup = sql_round_up, .xInit = sql_start };
	json_set_alloc_funcs(xmalloc, free);
	sqlite3_config(SQLITE_CONFIG_MALLOC, &methods);
}

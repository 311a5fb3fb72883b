/* Arrays that grow, in an arena and on the heap. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>

#include "base/array.h"

enum { LENGTH = 1000 };

struct item {
	size_t index, sum;
};

/* Each value reads the array that it is appended to, also when the array is about to move. */
static void appends_keep_the_elements(void **)
{
	struct arena arena = {};
	struct item *heap = nullptr, *kept = nullptr;
	size_t heap_n = 0, heap_cap = 0, kept_n = 0, kept_cap = 0;
	while (heap_n < LENGTH) {
		HEAP_APPEND(heap, heap_n, heap_cap, { heap_n, heap_n ? heap[heap_n - 1].sum + heap_n : 0 });
		ARENA_APPEND(&arena, kept, kept_n, kept_cap, heap[kept_n]);
		assert_in_range(heap_cap, heap_n, 2 * heap_n + ARRAY_FIRST_CAP);
		assert_in_range(kept_cap, kept_n, 2 * kept_n + ARRAY_FIRST_CAP);
	}
	for (size_t i = 0; i < LENGTH; i++) {
		assert_int_equal(kept[i].index, i);
		assert_int_equal(kept[i].sum, i * (i + 1) / 2);
	}
	assert_memory_equal(heap, kept, LENGTH * sizeof *heap);
	free(heap);
	arena_done(&arena);
}

static void gaps_are_zero(void **)
{
	size_t *list = nullptr, cap = 0;
	for (size_t i = 1; i < LENGTH * LENGTH; i *= 16) {
		list = heap_room_zeroed(list, i, &cap, sizeof *list);
		assert_true(cap > i);
		list[i] = i;
	}
	for (size_t i = 0, next = 1; i < cap; i++) {
		assert_int_equal(list[i], i == next ? i : 0);
		if (i == next)
			next *= 16;
	}
	free(list);
}

static int exit_status_of_growing(bool in_arena, size_t n, size_t size)
{
	int status;
	pid_t child = fork();
	if (child == 0) {
		struct arena arena = {};
		size_t cap = 0;
		close(STDERR_FILENO);
		_exit(!(in_arena ? arena_room(&arena, nullptr, n, &cap, size) : heap_room(nullptr, n, &cap, size)));
	}
	assert_int_equal(waitpid(child, &status, 0), child);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void a_size_never_wraps_around(void **)
{
	size_t wraps_to_zero = SIZE_MAX / ARRAY_FIRST_CAP + 1;
	assert_int_equal(exit_status_of_growing(true, 0, wraps_to_zero), OUT_OF_MEMORY_STATUS);
	assert_int_equal(exit_status_of_growing(false, 0, wraps_to_zero), OUT_OF_MEMORY_STATUS);
	assert_int_equal(exit_status_of_growing(false, SIZE_MAX, 1), OUT_OF_MEMORY_STATUS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(appends_keep_the_elements),
		cmocka_unit_test(gaps_are_zero),
		cmocka_unit_test(a_size_never_wraps_around),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}

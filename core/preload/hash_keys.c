/* hash_keys.c - derives the keys of Rust's hash tables from the node's seed, so that their order repeats on sim.
 *
 * Rust's standard library asks for its keys through the weak symbol getrandom: 16 bytes, with a flag that avoids
 * blocking. Every other request goes to the kernel. This file and clock.c form one library. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <unistd.h>

__attribute__((visibility("default"))) ssize_t getrandom(void *buffer, size_t length, unsigned flags)
{
	const char *seed = getenv("DLAB_SEED");
	uint64_t keys[2] = { seed ? strtoull(seed, NULL, 10) : 0, 0 };
	if (!seed || !getenv("DLAB_LOCKSTEP") || !flags || length != sizeof keys)
		return syscall(SYS_getrandom, buffer, length, flags);
	keys[1] = ~keys[0];
	memcpy(buffer, keys, sizeof keys);
	return sizeof keys;
}

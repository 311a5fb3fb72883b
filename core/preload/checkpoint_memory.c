/* checkpoint_memory.c - saves and restores the address space of this process. See proc(5) for maps and pagemap. */
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "checkpoint_in.h"

enum {
	WRITABLE_BYTES_MAX = 512 << 20, /* more than that is address space reserved by a sanitizer or a runtime */
	LARGE_STORE_BYTES = 4 << 20,
	SMALL_STORE_BYTES = 1 << 20, /* comparing so much costs less than asking which pages have changed */
	PAGEMAP_BATCH = 512,
	SET_MEMORY_MERGE = 67, /* PR_SET_MEMORY_MERGE, which older headers lack */
};
#define PAGE_PRESENT (UINT64_C(1) << 63)
#define PAGE_SWAPPED (UINT64_C(1) << 62)
#define PAGE_EXCLUSIVE (UINT64_C(1) << 56) /* no other process maps it */

static char *pointer(uintptr_t address)
{
	return (char *)address; /* NOLINT(performance-no-int-to-ptr): the kernel lists addresses as text */
}

/* Also skips the character that ends the number. */
static uint64_t take_number(const char **text, unsigned base)
{
	uint64_t value = 0;
	for (char c; ((c = *(*text)++) >= '0' && c <= '9') || (c >= 'a' && c <= 'f');)
		value = value * base + (unsigned)(c <= '9' ? c - '0' : c - 'a' + 10);
	return value;
}

static bool take_mapping(const char **text, struct mapping *m)
{
	const char *end = strchr(*text, '\n');
	if (!end)
		return false;
	m->start = take_number(text, 16);
	m->end = take_number(text, 16);
	memcpy(m->rights, *text, sizeof m->rights);
	*text += sizeof m->rights + 1;
	m->offset = take_number(text, 16);
	*text = strchr(*text, ' ') + 1; /* the device */
	m->inode = take_number(text, 10);
	*text = end + 1;
	return true;
}

static bool list_mappings(struct memory_checkpoint *s)
{
	if (!proc_read("/proc/self/maps", s->text))
		return false;
	const char *text = s->text;
	for (s->n_mappings = 0; s->n_mappings < MAPPINGS_MAX; s->n_mappings++)
		if (!take_mapping(&text, &s->mappings[s->n_mappings]))
			return true;
	return false;
}

static bool is_writable(const struct mapping *m, char sharing)
{
	return m->rights[1] == 'w' && m->rights[3] == sharing;
}

static size_t writable_bytes(const struct memory_checkpoint *s, char sharing)
{
	size_t sum = 0;
	for (size_t i = 0; i < s->n_mappings; i++)
		if (is_writable(&s->mappings[i], sharing))
			sum += s->mappings[i].end - s->mappings[i].start;
	return sum;
}

static size_t pages_in_batch(const struct memory_checkpoint *s, size_t bytes_left)
{
	return bytes_left / s->page_bytes < PAGEMAP_BATCH ? bytes_left / s->page_bytes : PAGEMAP_BATCH;
}

/* Of n pages, from the one that holds `start`. */
static bool read_entries(const struct memory_checkpoint *s, int pagemap, const void *start, size_t n, uint64_t *entries)
{
	off_t offset = (off_t)((uintptr_t)start / s->page_bytes * sizeof *entries);
	return pread(pagemap, entries, n * sizeof *entries, offset) == (ssize_t)(n * sizeof *entries);
}

/* --- saving --- */

static bool add_page(struct memory_checkpoint *s, char *page, bool has_content)
{
	char *saved = has_content ? s->store + s->saved_bytes : NULL;
	if (saved) {
		memcpy(saved, page, s->page_bytes);
		s->saved_bytes += s->page_bytes;
	}
	struct extent *last = s->n_extents ? &s->extents[s->n_extents - 1] : NULL;
	if (last && last->start + last->bytes == page && !last->saved == !saved)
		last->bytes += s->page_bytes;
	else if (s->n_extents < EXTENTS_MAX)
		s->extents[s->n_extents++] = (struct extent){ page, s->page_bytes, saved };
	else
		return false;
	return true;
}

static bool save_mapping(struct memory_checkpoint *s, const struct mapping *m, int pagemap)
{
	uint64_t entries[PAGEMAP_BATCH];
	for (char *page = pointer(m->start), *end = pointer(m->end); page < end;) {
		size_t n = pages_in_batch(s, (size_t)(end - page));
		if (!read_entries(s, pagemap, page, n, entries))
			return false;
		for (size_t i = 0; i < n; i++, page += s->page_bytes)
			if (!add_page(s, page, m->inode || (entries[i] & (PAGE_PRESENT | PAGE_SWAPPED))))
				return false;
	}
	return true;
}

/* Some kernels, and emulators of Linux, have a pagemap that says nothing. */
static bool pagemap_works(const struct memory_checkpoint *s, int pagemap)
{
	uint64_t entry = 0;
	return read_entries(s, pagemap, &entry, 1, &entry) && (entry & PAGE_EXCLUSIVE);
}

/* The store is read-only when the mappings are listed, so that it is not saved itself. Large pages make it much
 * cheaper to fill. */
static bool open_store(struct memory_checkpoint *s, size_t bytes)
{
	s->store = mmap(NULL, bytes, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (s->store == MAP_FAILED)
		return false;
	if (bytes > LARGE_STORE_BYTES)
		madvise(s->store, bytes, MADV_HUGEPAGE);
	return list_mappings(s) && writable_bytes(s, 'p') <= bytes &&
		mprotect(s->store, bytes, PROT_READ | PROT_WRITE) == 0;
}

bool memory_save(struct memory_checkpoint *s, size_t own_bytes)
{
	s->page_bytes = (size_t)sysconf(_SC_PAGESIZE);
	s->program_break = syscall(SYS_brk, 0L);
	prctl(SET_MEMORY_MERGE, 0L, 0L, 0L, 0L); /* a changed page must not become shared again */
	if (!list_mappings(s) || writable_bytes(s, 's') >= own_bytes + s->page_bytes)
		return false;
	size_t room = writable_bytes(s, 'p');
	if (room > WRITABLE_BYTES_MAX || !open_store(s, room))
		return false;
	int pagemap = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
	if (pagemap < 0)
		return false;
	bool saved = pagemap_works(s, pagemap);
	for (size_t i = 0; saved && i < s->n_mappings; i++)
		saved = !is_writable(&s->mappings[i], 'p') || save_mapping(s, &s->mappings[i], pagemap);
	close(pagemap);
	return saved && mprotect(s->store, room, PROT_READ) == 0;
}

/* --- restoring --- */

static bool same_backing(const struct mapping *a, const struct mapping *b)
{
	return memcmp(a->rights, b->rights, sizeof a->rights) == 0 && a->inode == b->inode &&
		(!a->inode || a->start - a->offset == b->start - b->offset);
}

static bool unmap(uintptr_t start, uintptr_t end)
{
	return start >= end || munmap(pointer(start), end - start) == 0;
}

/* Unmaps the parts of `now` that are new. `*next` is the first saved mapping that has not been found whole, and
 * `*found` is the address up to which it has been found. The kernel may have split or merged mappings. */
static bool trim_mapping(const struct memory_checkpoint *s, const struct mapping *now, size_t *next, uintptr_t *found)
{
	uintptr_t at = now->start;
	while (*next < s->n_mappings && *found < now->end) {
		const struct mapping *old = &s->mappings[*next];
		if (*found < at || !same_backing(old, now) || !unmap(at, *found))
			return false;
		at = *found = old->end < now->end ? old->end : now->end;
		if (at == old->end && ++*next < s->n_mappings)
			*found = s->mappings[*next].start;
	}
	return unmap(at, now->end);
}

/* False if the program has removed or changed a mapping. */
static bool restore_mappings(struct memory_checkpoint *s)
{
	if (syscall(SYS_brk, s->program_break) != s->program_break || !proc_read("/proc/self/maps", s->text))
		return false;
	size_t next = 0;
	uintptr_t found = s->mappings[0].start;
	const char *text = s->text;
	for (struct mapping now; take_mapping(&text, &now);)
		if (!trim_mapping(s, &now, &next, &found))
			return false;
	return next == s->n_mappings;
}

static bool is_zero(const char *page, size_t bytes)
{
	return *page == 0 && memcmp(page, page + 1, bytes - 1) == 0;
}

/* A write gives the process its own copy of a page, so one that is still shared with the fork server or a file is
 * unchanged. The exception is the kernel's zero page, which replaces memory that was released and then read. */
static bool may_have_changed(const char *page, size_t bytes, uint64_t entry)
{
	return !(entry & PAGE_PRESENT) || (entry & PAGE_EXCLUSIVE) || is_zero(page, bytes);
}

/* An unchanged page is not written, so that it stays shared. */
static void restore_page(char *page, const char *saved, size_t bytes)
{
	if (memcmp(page, saved, bytes) != 0)
		memcpy(page, saved, bytes);
}

/* Without a pagemap (-1), every page is compared. */
static bool restore_extent(const struct memory_checkpoint *s, const struct extent *e, int pagemap)
{
	if (!e->saved)
		return madvise(e->start, e->bytes, MADV_DONTNEED) == 0;
	uint64_t entries[PAGEMAP_BATCH];
	for (size_t at = 0, bytes = s->page_bytes; at < e->bytes;) {
		size_t n = pages_in_batch(s, e->bytes - at);
		bool is_known = pagemap >= 0 && read_entries(s, pagemap, e->start + at, n, entries);
		for (size_t i = 0; i < n; i++, at += bytes)
			if (!is_known || may_have_changed(e->start + at, bytes, entries[i]))
				restore_page(e->start + at, e->saved + at, bytes);
	}
	return true;
}

bool memory_restore(struct memory_checkpoint *s)
{
	int pagemap = s->saved_bytes > SMALL_STORE_BYTES ? open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC) : -1;
	bool restored = restore_mappings(s);
	for (size_t i = 0; restored && i < s->n_extents; i++)
		restored = restore_extent(s, &s->extents[i], pagemap);
	if (pagemap >= 0)
		close(pagemap);
	return restored;
}

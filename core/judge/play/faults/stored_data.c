#include "stored_data.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"
#include "base/compare.h"
#include "judge/lab/phase.h"
#include "judge/play/diagnosis/hint_conditions.h"
#include "judge/play/live/monitor.h"
#include "judge/play/play.h"
#include "process/writes.h"
#include "verdict/explanation.h"
#include "weather.h"

enum { FILE_BYTES_MAX = 32 << 20, DEPTH_MAX = 8 };

/* What to do with each regular file. `text` is its content. */
struct visitor {
	void (*visit)(int fd, const char *name, struct slice text, void *arg);
	void *arg;
	int access; /* O_RDONLY or O_RDWR */
};

static void visit_file(int folder, const char *name, const struct visitor *v)
{
	int fd = openat(folder, name, v->access | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct stat st;
	if (fd < 0)
		return;
	/* A file with several names may belong to another user. */
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_nlink == 1 && st.st_size <= FILE_BYTES_MAX) {
		char *text = xcalloc((size_t)st.st_size + 1, 1);
		ssize_t n = pread(fd, text, (size_t)st.st_size, 0);
		if (n > 0)
			v->visit(fd, name, (struct slice){ text, (size_t)n }, v->arg);
		free(text);
	}
	close(fd);
}

/* False if this is no readable folder. */
static bool visit_folder(int parent, const char *name, int depth, const struct visitor *v)
{
	int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *folder = fd < 0 ? NULL : fdopendir(fd);
	if (!folder) {
		if (fd >= 0)
			close(fd);
		return false;
	}
	for (const struct dirent *entry; (entry = readdir(folder));) {
		if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0)
			continue;
		if (depth == DEPTH_MAX || !visit_folder(fd, entry->d_name, depth + 1, v))
			visit_file(fd, entry->d_name, v);
	}
	closedir(folder);
	return true;
}

static bool visit_files(struct play *p, int node, const struct visitor *v)
{
	return p->cluster.data_root &&
		visit_folder(AT_FDCWD, play_text(p, "%s/%s", p->cluster.data_root, play_node_name(p, node)), 0, v);
}

struct file_copies {
	struct arena *arena;
	struct saved_file *at;
	size_t n, cap, bytes;
	int node;
};

static void copy_file(int, const char *name, struct slice text, void *arg)
{
	struct file_copies *all = arg;
	all->bytes += text.n;
	if (all->bytes > FILE_BYTES_MAX)
		return;
	ARENA_APPEND(all->arena, all->at, all->n, all->cap,
		(struct saved_file){ all->node, arena_printf(all->arena, "%s", name), arena_copy(all->arena, text) });
}

static int by_node_and_name(const void *a, const void *b)
{
	const struct saved_file *x = a, *y = b;
	return x->node != y->node ? x->node - y->node : strcmp(x->name, y->name);
}

size_t play_saved_files(struct play *p, const struct saved_file **files)
{
	struct file_copies all = { .arena = &p->arena };
	for (; all.node < play_nodes(p); all.node++)
		visit_files(p, all.node, &(struct visitor){ copy_file, &all, O_RDONLY });
	if (all.n)
		qsort(all.at, all.n, sizeof *all.at, by_node_and_name);
	*files = all.at;
	return all.bytes > FILE_BYTES_MAX ? 0 : all.n;
}

void play_read_files(struct play *p, int node, void (*read)(struct play *, const char *name, struct slice text))
{
	const struct saved_file *files;
	size_t n = play_saved_files(p, &files);
	for (size_t i = 0; i < n; i++)
		if (files[i].node == node)
			read(p, files[i].name, files[i].text);
}

struct overwrite {
	struct slice old, replacement;
	int found;
};

static void overwrite_in_file(int fd, const char *, struct slice text, void *arg)
{
	struct overwrite *o = arg;
	const char *end = text.s + text.n;
	for (const char *at = text.s; (at = memmem(at, (size_t)(end - at), o->old.s, o->old.n)); at += o->old.n)
		o->found += pwrite(fd, o->replacement.s, o->replacement.n, at - text.s) == (ssize_t)o->replacement.n;
}

int play_overwrite_stored(struct play *p, int node, struct slice old, struct slice replacement)
{
	struct overwrite o = { old, replacement, 0 };
	assert(old.n > 0 && old.n == replacement.n);
	return visit_files(p, node, &(struct visitor){ overwrite_in_file, &o, O_RDWR }) ? o.found : -1;
}

void play_note_files(struct play *p, enum note_type type, int node, const char *text)
{
	if (p->monitor) /* such a change may take back a step, whose replies a live check has already seen */
		monitor_stop(p, "the test has changed a node's files");
	play_record(p, &(struct event){ .kind = EVENT_NOTE, .arg = type, .why = (uint8_t)node, .src = LANE_NONE,
		.dst = LANE_NONE, .text = slice_of(text) });
}

/* A run file has only the text of these notes, so the functions below read it back. */
#define TRUNCATED "crashed right after it had truncated"
#define CHANGED_FROM ", from "
#define CHANGED_TO " to "

void play_note_overwrite(struct play *p, int node, const char *what, struct slice old, struct slice replacement)
{
	play_note_files(p, NOTE_OVERWRITTEN, node,
		play_text(p, "%s" CHANGED_FROM "%.*s" CHANGED_TO "%.*s", what, SLICE_ARG(old), SLICE_ARG(replacement)));
}

void play_note_truncation(struct play *p, int node, const char *file)
{
	play_note_files(p, NOTE_OVERWRITTEN, node, play_text(p, "%s " TRUNCATED " %s, so that file is empty and the last "
		"reply does not count", play_node_name(p, node), play_quote(p, slice_of(file))));
}

static void empty_file(int fd, const char *name, struct slice, void *arg)
{
	struct overwrite *o = arg;
	o->found += slice_is(o->old, name) && ftruncate(fd, 0) == 0;
}

bool stored_data_repeat_damage(const char *folder, struct slice note)
{
	char *text = xasprintf("%.*s", SLICE_ARG(note)), old[256] = "", replacement[256] = "";
	bool is_truncation = sscanf(text, "%*s " TRUNCATED " %255[^,]", old) == 1;
	bool is_overwrite = !is_truncation && strrchr(text, ',') &&
		sscanf(strrchr(text, ','), CHANGED_FROM "%255s" CHANGED_TO "%255s", old, replacement) == 2 &&
		strlen(old) == strlen(replacement);
	struct overwrite o = { slice_of(old), slice_of(replacement), 0 };
	if (is_truncation || is_overwrite)
		visit_folder(AT_FDCWD, folder, 0,
			&(struct visitor){ is_truncation ? empty_file : overwrite_in_file, &o, O_RDWR });
	free(text);
	return o.found > 0;
}

const char *hint_for_interrupted_save(struct play *p, int node, uint64_t after, uint64_t until)
{
	for (uint64_t seq = until; seq > after; seq--) {
		const struct event *e = trace_at(p->trace, seq);
		if (event_is_note(e, NOTE_OVERWRITTEN) && e->why == node && slice_find(e->text, TRUNCATED))
			return hint_diagnosis(p, seq, 0, play_text(p, "%s rewrites a file in place, and the crash left it empty. "
				"Does it write a new file, and rename that over the old one?", play_node_name(p, node)));
		if (e->kind == EVENT_KILL && e->arg == FAULT_WRITECRASH && e->src == node)
			return hint_diagnosis(p, seq, 0, play_text(p, "%s crashed right after it had written, renamed or deleted a "
				"file. Do its files hold the whole state after each of those steps?", play_node_name(p, node)));
	}
	return NULL;
}

bool storage_is_measured(struct play *p, int64_t bytes)
{
	if (bytes < 0)
		play_skip(p, "the limit on stored data", "the data folders cannot be measured");
	return bytes >= 0;
}

/* A sum, because the order of a folder's entries is arbitrary. */
static void add_hash(int, const char *, struct slice text, void *sum)
{
	*(uint64_t *)sum += hash_bytes(0, text.s, text.n);
}

uint64_t play_stored_hash(struct play *p, int node)
{
	uint64_t sum = 0;
	visit_files(p, node, &(struct visitor){ add_hash, &sum, O_RDONLY });
	return sum;
}

bool play_watch_saves(struct play *p, lane_set nodes)
{
	if (!play_time_is_exact(p) || p->cluster.has_disks || !play_watch_writes(p, nodes))
		return false;
	if (!writes_has_placeholders())
		play_skip(p, "a crash between two saves of one file",
			"dlab had to repeat the run without watching the node's temporary files");
	for (int node = 0; writes_has_placeholders() && node < play_nodes(p); node++)
		if (nodes & lane_bit(node))
			writes_watch_saves(play_text(p, "%s/%s", p->cluster.data_root, play_node_name(p, node)));
	return true;
}

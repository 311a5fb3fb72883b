#include "package.h"

#include <elf.h>
#include <stdlib.h>

#include "base/arena_text.h"
#include "base/compare.h"
#include "base/files.h"
#include "base/subprocess.h"
#include "base/workspace.h"
#include "grade/intake/records.h"
#include "grade/intake/submission.h"
#include "process/program_kind.h"

/* What every Ubuntu has, and what docker/grade/install-languages adds. */
#define SYSTEM_LIBRARIES \
	"libc.so.6 libm.so.6 libdl.so.2 libpthread.so.0 librt.so.1 libresolv.so.2 libgcc_s.so.1 libjansson.so.4 " \
	"libmd4c.so.0 libncursesw.so.6 libtinfo.so.6 libsqlite3.so.0"
#define GRADESCOPE_GLIBC "GLIBC_2.35" /* Ubuntu 22.04, its default image */
#define GITHUB_GLIBC "GLIBC_2.39"     /* Ubuntu 24.04 */

static bool is_missing(struct package_program *p, const char *name, const char *glibc)
{
	if (starts_with(name, "GLIBC_")) /* GLIBC_ABI_DT_RELR came with 2.36. Other such names sort after all numbers. */
		return strverscmp(strstr(name, "DT_RELR") ? "GLIBC_2.36" : name, glibc) > 0;
	return starts_with(name, "lib") && strstr(name, ".so") && !word_in(name, SYSTEM_LIBRARIES) &&
		!file_exists_in(p->libraries, name);
}

/* Why the file would not start on an x86-64 Ubuntu with that C library; NULL if it would. */
static const char *find_obstacle(struct package_program *p, const char *path, const char *glibc)
{
	struct buf file = {};
	(void)file_read(path, SUBMISSION_BYTES, &file, IGNORED_ERROR); /* a file that cannot be read has no machine */
	const struct elf_summary elf = elf_summarize(buf_as_slice(&file));
	const char *obstacle = elf.machine == EM_X86_64 ? nullptr : "is not built for x86-64";
	for (const char *name = elf.imports.s; name < elf.imports.s + elf.imports.n && !obstacle; name += strlen(name) + 1)
		if (is_missing(p, name, glibc))
			obstacle = arena_printf(&p->arena, "needs %s, which that platform lacks", name);
	buf_done(&file);
	return obstacle;
}

static void find_installer(struct package_program *p)
{
	if (!word_in("c", p->languages) && !word_in("javascript", p->languages))
		return;
	char **found = command_resolve((char *[]){ (char[]){ "micromamba" }, nullptr }, "/", IGNORED_ERROR);
	p->lacks_installer = !found || find_obstacle(p, *found, GRADESCOPE_GLIBC);
	if (!p->lacks_installer)
		p->installer = arena_printf(&p->arena, "%s", *found);
	command_free(found);
}

/* The lessons and SDKs come from this dlab, so the archive must be of the same release. */
static int unpack(struct package_program *p, const char *archive, const char *out, struct err *e)
{
	if (!file_exists(archive))
		return err_set(e, "there is no file %s", archive);
	if (folder_make(out, e) != 0 || !(p->unpacked = mkdtemp(path_join(&p->arena, out, ".archive-XXXXXX"))))
		return err_errno(e, "cannot write in %s", out);
	struct unpack_budget budget = { SUBMISSION_BYTES, SUBMISSION_FILES, .skip = "share" };
	if (submission_unpack(archive, p->unpacked, &budget, e) != 0)
		return err_wrap(e, "%s", archive);
	p->program = path_join(&p->arena, p->unpacked, "dlab-" DLAB_VERSION "/bin/dlab");
	return file_exists(p->program) ? 0 : err_set(e, "%s is not an archive of dlab " DLAB_VERSION, archive);
}

int package_program_open(struct package_program *p, const char *archive, const char *languages, const char *out,
	struct err *e)
{
	struct arena *a = &p->arena;
	*p = (struct package_program){ .program = DLAB_PROGRAM, .languages = languages };
	arena_init(a);
	p->home = arena_adopt(a, dlab_home(e));
	if (!*p->home || (archive && unpack(p, archive, out, e) != 0))
		return -1;
	p->folder = path_parent(a, arena_adopt(a, realpath(p->program, nullptr)));
	p->libraries = path_join(a, p->folder, "../lib/dlab");
	p->gradescope_obstacle = find_obstacle(p, p->program, GRADESCOPE_GLIBC);
	p->github_obstacle = find_obstacle(p, p->program, GITHUB_GLIBC);
	find_installer(p);
	return 0;
}

void package_program_close(struct package_program *p)
{
	if (p->unpacked)
		tree_remove(p->unpacked, IGNORED_ERROR);
	arena_done(&p->arena);
}

int package_add_dlab(struct archive_writer *w, const char *top, const struct package_program *p, bool with_program,
	struct err *e)
{
	struct arena *a = &w->arena;
	static const char *const data[] = { "LICENSE", "stages", "core/sdk", "docker/grade", "docker/install-toolchain",
		"docker/compose.yaml", "docker/by-hand.py" };
	const char *share = path_join(a, top, "share/dlab");
	for (size_t i = 0; i < ARRAY_LEN(data); i++)
		if (archive_add_tree(w, path_join(a, share, data[i]), path_join(a, p->home, data[i]), e) != 0)
			return -1;
	if (p->installer && archive_add_file(w, path_join(a, top, "libexec/micromamba"), p->installer, e) != 0)
		return -1;
	if (!with_program)
		return 0;
	const char *agent = path_join(a, p->folder, "docker/agent-image.tar"); /* where a build folder has it */
	if (archive_add_file(w, path_join(a, top, "bin/dlab"), p->program, e) != 0 ||
	    archive_add_tree(w, path_join(a, top, "lib/dlab/agent-image.tar"), agent, e) != 0)
		return -1;
	return archive_add_tree(w, path_join(a, top, "lib/dlab"), p->libraries, e);
}

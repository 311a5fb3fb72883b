#include "toolchain.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/files.h"
#include "base/go_version.h"
#include "grade/intake/records.h"
#include "grade/score/lab_tests.h"
#include "process/stranger.h"
#include "sandbox/box_toolchains.h"

/* The programs use the parts of each runtime that need files outside it, such as Java's security settings. */
static const struct probe {
	const char *program;
	const char *extensions; /* identify the language if the commands name no program of this table */
	const char *script;
} probes[] = {
	{ "python3", ".py", "echo 'import json, random, threading' >probe.py && python3 probe.py" },
	{ "python", "", "echo 'import json, random, threading' >probe.py && python probe.py" },
	{ "node", ".js .mjs .cjs .ts .mts .cts", "echo 'require(\"crypto\").randomUUID();' >probe.cjs && node probe.cjs" },
	{ "cc", ".c", "echo '#include <stdio.h>\nint main(void) { return fflush(stdout); }' >probe.c && "
		"cc -o probe probe.c -lpthread -lm && ./probe" },
	{ "go", ".go", "echo 'package main; import \"os\"; func main() { os.Exit(0) }' >probe.go && "
		"go build -o probe probe.go && ./probe" },
	{ "java", ".java",
		"echo 'class Probe { public static void main(String[] a) { java.util.UUID.randomUUID(); } }' >Probe.java && "
		"if command -v javac >/dev/null; then javac -J-XX:TieredStopAtLevel=1 Probe.java && java -cp . Probe; "
		"else java -version; fi" },
	{ "cargo", "", "mkdir -p src && echo 'fn main() {}' >src/main.rs && "
		"printf '[package]\\nname = \"probe\"\\nversion = \"1.0.0\"\\nedition = \"2021\"\\n[workspace]\\n' >Cargo.toml "
		"&& cargo run -q --offline --target-dir target" },
	{ "rustc", ".rs", "echo 'fn main() {}' >probe.rs && rustc probe.rs && ./probe" },
};

static int run_probe(const struct grading *g, struct arena *a, const struct probe *p, const char *folder, struct err *e)
{
	/* A program that is not installed is reported if a submission turns out to need it. */
	const char *script = arena_printf(a, "command -v %s >/dev/null || exit 0; %s", p->program, p->script);
	const char *log = arena_printf(a, "%s.txt", folder);
	char output[BUILD_OUTPUT_MAX];
	int rc = folder_make(folder, e);
	if (rc == 0 && g->box == BOX_USER)
		rc = stranger_give(folder, e);
	if (rc == 0)
		rc = lab_build_script(g, a, folder, script, nullptr, log, output, e);
	tree_remove(folder, IGNORED_ERROR);
	if (rc != BUILD_FAILED)
		return rc;
	return err_set(e, MACHINE_ERROR "%s cannot build or run a minimal program %s; see `dlab guide sandbox` (%.400s)",
		p->program, g->box == BOX_OWN ? "in the sandbox" : g->box == BOX_DOCKER ? "in the image" : "on this machine",
		output);
}

/* The lock file is empty until the probe has passed. A failure is not kept, since overload can cause one. */
static int probe_once(const struct grading *g, struct arena *a, const struct probe *p, struct err *e)
{
	const char *folder = arena_printf(a, "%s/probe-%s", g->starters, p->program); /* made again in each run */
	const char *path = arena_printf(a, "%s.lock", folder);
	int lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600), rc = 0;
	if (lock < 0)
		return err_errno(e, MACHINE_ERROR "cannot write %s", path);
	flock(lock, LOCK_EX);
	if (lseek(lock, 0, SEEK_END) <= 0) {
		const char *problem = g->box == BOX_OWN ? box_toolchain_problem(p->program) : NULL;
		if (problem)
			fprintf(stderr, "\nWarning: %s.\n", problem);
		rc = run_probe(g, a, p, folder, e);
		if (rc == 0)
			dprintf(lock, "passed\n");
	}
	close(lock);
	return rc;
}

static bool is_named(const json_t *entry, const char *program)
{
	return slice_is(slice_of(list_text(json_get(entry, "build"), 0)), program) ||
		slice_is(slice_of(list_text(json_get(entry, "run"), 0)), program);
}

static bool has_source(const struct intake *in, const char *extensions)
{
	for (size_t i = 0; *extensions && i < in->files.n; i++)
		if (word_in(path_extension(in->files.path[i]), extensions) && path_is_own_source(in->files.path[i]))
			return true;
	return false;
}

int toolchain_probe(const struct grading *g, struct intake *in, const struct workspace *w, struct err *e)
{
	const json_t *entry = json_get(json_get(w->doc, "labs"), in->lab);
	bool names_one = false;
	for (size_t i = 0; i < ARRAY_LEN(probes); i++)
		names_one |= is_named(entry, probes[i].program);
	for (const struct probe *p = probes; p < probes + ARRAY_LEN(probes); p++)
		if ((names_one ? is_named(entry, p->program) : has_source(in, p->extensions)) &&
		    probe_once(g, &in->arena, p, e) != 0)
			return -1;
	return 0;
}

const char *toolchain_doubt(const struct grading *g, struct intake *in, const char *log_path)
{
	int module = go_version_of_module(in->root);
	char output[BUILD_OUTPUT_MAX];
	if (module < GO_LOOP_VARIABLES ||
	    lab_build_script(g, &in->arena, in->root, "cd / && go version", nullptr, log_path, output, IGNORED_ERROR) != 0)
		return NULL;
	int installed = go_version_in(output);
	return !installed || installed >= GO_LOOP_VARIABLES ? NULL : arena_printf(&in->arena,
		"go.mod says go 1.%d, but this was graded with Go 1.%d, in which a loop's iterations share their variables. "
		"If tests failed, grade it with Go 1.22 or newer", module, installed);
}

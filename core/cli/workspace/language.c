#include "language.h"

#include <glob.h>
#include <stdlib.h>

#include "cargo_workspace.h"
#include "catalogue.h"
#include "commonjs.h"
#include "course_view.h"
#include "files.h"
#include "java_flat.h"
#include "lesson_language.h"
#include "starter.h"

enum { REMARKS_MAX = 1 << 16 };

static const char makefile[] =
	"# `make` builds every lab in C: LAB/*.c becomes bin/LAB. dlab runs it before testing.\n"
	"CC ?= cc\n"
	"CFLAGS ?= -O2 -g -Wall -Wextra\n"
	"LDLIBS ?= -lpthread -lm\n"
	"\n"
	"LABS := $(sort $(patsubst %/,%,$(dir $(wildcard */*.c))))\n"
	"\n"
	"all: $(LABS:%=bin/%)\n"
	"\n"
	".SECONDEXPANSION:\n"
	"$(LABS:%=bin/%): bin/%: $$(wildcard $$*/*.c $$*/*.h) $(wildcard *.c *.h)\n"
	"\t@mkdir -p bin\n"
	"\t$(CC) $(CFLAGS) -I. -o $@ $(filter %.c,$^) $(LDFLAGS) $(LDLIBS)\n"
	"\n"
	"clean:\n"
	"\trm -rf bin\n"
	"\n"
	".PHONY: all clean\n";

#define IN_GO \
	.texts = { { "go.mod", "module dlab\n\ngo 1.19\n" } }, .run = { "bin/%s" }, \
	.build = { "go", "build", "-buildvcs=false", "-o", "bin/%s", "./%s" }, .first_file = "%s/%f"

#define JAVA_SDK(folder) \
	{ "java/Dlab.java", folder "Dlab.java", false }, { "java/Json.java", folder "Json.java", false }, \
	{ "java/JsonRecords.java", folder "JsonRecords.java", true }, \
	{ "java/NodeFuture.java", folder "NodeFuture.java", true }
#define JAVA_HOST(name) { "java/host/" name ".java", "src/main/java/dlab/host/" name ".java", true }
/* The flags shorten the start of the JVM, which a test may repeat thousands of times. */
#define JAVA_COMMAND "java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx512m"

#define RUST_SDK \
	{ "rust/dlab.rs", "dlab.rs", false }, { "rust/dlab_json.rs", "dlab_json.rs", false }, \
	{ "rust/dlab_convert.rs", "dlab_convert.rs", false }, { "rust/dlab_hmac.rs", "dlab_hmac.rs", false }

/* jsconfig.json makes editors treat the folder as one project, and complete names from the SDK's comments. */
#define IN_JAVASCRIPT(type) \
	.title = "JavaScript", .ending = ".js", .folder = "javascript", .starter = "%s.js", .template = "start.js.in", \
	.sdk = { { "javascript/dlab.js", "dlab.js", false } }, .ignored = "/node_modules/\n", \
	.texts = { { "package.json", "{\n  \"private\": true,\n  \"type\": \"" type "\",\n" \
			"  \"engines\": { \"node\": \">=18\" },\n  \"scripts\": { \"test\": \"dlab test\" }\n}\n" }, \
		{ "jsconfig.json", "{\n  \"compilerOptions\": { \"target\": \"es2022\", \"module\": \"node16\" }\n}\n" } }, \
	.run = { "node", "%s/%f" }, .first_file = "%s/%f"

static const struct language languages[] = {
	{ .name = "python", .title = "Python", .ending = ".py", .folder = "python", .starter = "%s.py",
		.template = "start.py.in",
		.sdk = { { "python/dlab.py", "dlab.py", false }, { "python/dlab_validate.py", "dlab_validate.py", false } },
		.run = { "python3", "%s/%f" }, .first_file = "%s/%f" },
	{ .name = "c", .title = "C", .ending = ".c", .folder = "c", .starter = "%s.c", .template = "start.c.in",
		.sdk = { { "c/dlab.h", "dlab.h", false }, { "c/dlab.c", "dlab.c", true },
			{ "c/dlab_hmac.h", "dlab_hmac.h", true }, { "c/dlab_validate.h", "dlab_validate.h", false } },
		.texts = { { "Makefile", makefile } }, .run = { "bin/%s" },
		.build = { "make", "-s", "bin/%s" }, .first_file = "%s/%f" },
	{ .name = "go", .title = "Go", .ending = ".go", .folder = "go", .starter = "main.go", .template = "start.go.in",
		.sdk = { { "go/dlab.go", "dlab.go", false }, { "go/dlab_validate.go", "dlab_validate.go", false } }, IN_GO },
	{ .name = "javascript", IN_JAVASCRIPT("module") },
	{ .name = "javascript-commonjs", .commonjs = true, IN_JAVASCRIPT("commonjs") },
	/* With constant identity hash codes, a HashMap has the same order in a reused JVM as in a new one. */
	{ .name = "java", .title = "Java", .ending = ".java", .folder = "java", .starter = "Main.java",
		.template = "start.java.in", .lab_folder = "src/main/java/%p", .ignored = "/target/\n/.idea/\n",
		.sdk = { JAVA_SDK("src/main/java/dlab/"), JAVA_HOST("ClassFile"), JAVA_HOST("Host"), JAVA_HOST("Input"),
			JAVA_HOST("Program"), JAVA_HOST("Restrictions"), { "java/java.mk", "java.mk", false },
			{ "java/pom.xml", "pom.xml", false } },
		.run = { JAVA_COMMAND, "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2", "-cp", "bin/java/%p", "%p.Main" },
		.build = { "make", "-s", "-f", "java.mk", "bin/java/%p/%p/Main.class" }, .first_file = "src/main/java/%p/%f" },
	{ .name = "java-flat", .title = "Java", .ending = ".java", .folder = "java", .starter = "Main.java",
		.template = "start.java.in", .makefile = "Dlab.java", .convert = java_flat_convert,
		.sdk = { JAVA_SDK(""), { "java/flat.mk", "java.mk", false } },
		.run = { JAVA_COMMAND, "-cp", "bin/java/%s", "Main" },
		.build = { "make", "-s", "-f", "java.mk", "bin/java/%s/Main.class" }, .first_file = "%s/%f" },
	/* --target-dir overrides the user's settings, which could put the program elsewhere. */
	{ .name = "rust", .title = "Rust", .ending = ".rs", .folder = "rust", .starter = "main.rs",
		.template = "start.rs.in", .sdk = { RUST_SDK }, .sources = "src", .ignored = "/target/\n", .cargo = true,
		.run = { "target/debug/%s" }, .build = { "cargo", "build", "-q", "--target-dir", "target", "-p", "%s" },
		.first_file = "%s/%f" },
	{ .name = "rust-make", .title = "Rust", .ending = ".rs", .folder = "rust", .starter = "main.rs",
		.template = "start.rs.in", .sdk = { RUST_SDK, { "rust/rust.mk", "rust.mk", false } }, .makefile = "rust.mk",
		.run = { "bin/%s" }, .build = { "make", "-s", "-f", "rust.mk", "bin/%s" }, .first_file = "%s/%f" },
	/* As people write them, without the SDK. */
	{ .name = "python-threads", .title = "Python with threads", .ending = ".py", .folder = "python", .starter = "%s.py",
		.template = "threads.py.in", .run = { "python3", "%s/%f" }, .first_file = "%s/%f" },
	{ .name = "goroutines", .title = "Go with goroutines", .ending = ".go", .folder = "go", .starter = "main.go",
		.template = "goroutines.go.in", IN_GO },
};

const struct language *language_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		if (strcmp(languages[i].name, name) == 0)
			return &languages[i];
	return NULL;
}

static bool uses_makefile(const char *root, const json_t *doc, const char *name)
{
	char *path = xasprintf("%s/%s", root, name);
	bool uses = file_exists(path);
	free(path);
	const char *lab;
	json_t *labs = json_get(doc, "labs"), *entry;
	json_object_foreach(labs, lab, entry) {
		const json_t *build = json_get(entry, "build");
		for (size_t i = 0; i < json_array_size(build); i++) {
			const char *word = json_string_value(json_array_get(build, i));
			uses |= word && strcmp(word, name) == 0;
		}
	}
	return uses;
}

static bool uses_commands_of(const struct language *l, const json_t *doc)
{
	const char *lab;
	json_t *labs = json_get(doc, "labs"), *entry;
	bool uses = false;
	json_object_foreach(labs, lab, entry) {
		json_t *usual = language_entry(l, lab, "");
		uses |= json_equal(json_get(usual, "build"), json_get(entry, "build"));
		json_decref(usual);
	}
	return uses;
}

const struct language *language_in_workspace(const char *name, const char *root, const json_t *doc)
{
	if (strcmp(name, "javascript") == 0 && commonjs_is_used(root))
		return language_find("javascript-commonjs");
	const struct language *l = language_find(name);
	for (size_t i = 0; l && i < ARRAY_LEN(languages); i++) {
		const struct language *earlier = &languages[i];
		if (earlier->makefile && strcmp(earlier->folder, name) == 0 &&
		    (uses_makefile(root, doc, earlier->makefile) || uses_commands_of(earlier, doc) ||
		     (l->cargo && cargo_is_foreign(root))))
			return earlier;
	}
	return l;
}

const struct language *language_of_solutions(const char *name)
{
	const struct language *l = language_find(name);
	return l ? language_find(l->folder) : NULL;
}

char *language_fill(const char *pattern, const char *lab, const char *file)
{
	struct buf b = BUF_EMPTY;
	for (const char *c = pattern; *c; c++) {
		if (c[0] == '%' && (c[1] == 's' || c[1] == 'f')) {
			buf_str(&b, *++c == 's' ? lab : file);
		} else if (c[0] == '%' && c[1] == 'p') {
			for (const char *letter = lab; *letter; letter++)
				buf_char(&b, *letter == '-' ? '_' : *letter);
			c++;
		} else {
			buf_char(&b, *c);
		}
	}
	buf_cstr(&b);
	return b.s;
}

char *language_lab_folder(const struct language *l, const char *root, const char *lab)
{
	char *relative = language_fill(l && l->lab_folder ? l->lab_folder : "%s", lab, "");
	char *folder = xasprintf("%s%s%s", root ? root : "", root ? "/" : "", relative);
	free(relative);
	return folder;
}

static json_t *fill_words(const char *const *words, size_t max, const char *lab, const char *file)
{
	json_t *list = json_array();
	for (size_t i = 0; i < max && words[i]; i++) {
		char *word = language_fill(words[i], lab, file);
		json_array_append_new(list, json_string(word));
		free(word);
	}
	return list;
}

json_t *language_entry(const struct language *l, const char *lab, const char *file)
{
	json_t *entry = json_object();
	json_object_set_new(entry, "run", fill_words(l->run, ARRAY_LEN(l->run), lab, file));
	if (l->build[0])
		json_object_set_new(entry, "build", fill_words(l->build, ARRAY_LEN(l->build), lab, file));
	return entry;
}

/* --- starters --- */

static char *main_file_in(const char *folder, const struct language *lang, const char *lab)
{
	char *under = xstrdup(lab);
	for (char *c = under; *c; c++)
		*c = *c == '-' ? '_' : *c;
	const char *const names[] = { lab, under, "main", "Main" };
	char *found = NULL;
	for (size_t i = 0; i < ARRAY_LEN(names) && !found; i++) {
		char *path = xasprintf("%s/%s%s", folder, names[i], lang->ending);
		if (file_exists(path))
			found = xasprintf("%s%s", names[i], lang->ending);
		free(path);
	}
	glob_t all;
	char *pattern = xasprintf("%s/*%s", folder, lang->ending);
	if (!found && glob(pattern, 0, NULL, &all) == 0) {
		found = xstrdup(strrchr(all.gl_pathv[0], '/') + 1);
		globfree(&all);
	}
	free(pattern);
	free(under);
	return found;
}

char *starter_file(const char *folder, const struct language *lang, const char *lab)
{
	char *sources = lang->sources ? xasprintf("%s/%s", folder, lang->sources) : NULL;
	char *name = sources ? main_file_in(sources, lang, lab) : NULL;
	char *found = name ? xasprintf("%s/%s", lang->sources, name) : main_file_in(folder, lang, lab);
	free(name);
	free(sources);
	return found;
}

/* A starter's own module would hide it from the workspace's. */
static bool leave_out(const char *name)
{
	return strcmp(name, "go.mod") == 0 || strcmp(name, "go.sum") == 0 || strcmp(name, "go.work") == 0;
}

/* The remarks in the starter's language. A line that starts with "In Python, " is only for that language. */
static void translate_remarks(const char *text, const struct language *l, const struct lab *lab, struct buf *out)
{
	static const char python_only[] = "In Python, ";
	struct buf kept = BUF_EMPTY;
	for (size_t n; *text; text += n) {
		n = strcspn(text, "\n");
		n += text[n] != '\0';
		if (strcmp(l->folder, "python") == 0 || strncmp(text, python_only, strlen(python_only)) != 0)
			buf_add(&kept, text, n);
	}
	lesson_translate(buf_as_slice(&kept), lab, l, out);
	buf_done(&kept);
}

static int write_starter(const char *home, const struct language *l, const struct lab *lab, const char *folder,
	bool challenge, const char *to, struct err *e)
{
	struct buf remarks = BUF_EMPTY, translated = BUF_EMPTY, text = BUF_EMPTY;
	struct starter s = { .lab = lab, .language = l->folder, .template = l->template, .home = home,
		.challenge = challenge };
	char *says = xasprintf("%s/start.txt", folder), *name = language_fill(l->starter, lab->id, "");
	char *path = xasprintf("%s/%s", to, name);
	int rc = file_exists(says) ? file_read(says, REMARKS_MAX, &remarks, e) : 0;
	translate_remarks(buf_cstr(&remarks), l, lab, &translated);
	s.remarks = buf_as_slice(&translated);
	if (rc == 0)
		rc = starter_write(&s, &text, e);
	if (rc == 0)
		rc = file_write_new(path, buf_as_slice(&text), e);
	buf_done(&remarks);
	buf_done(&translated);
	buf_done(&text);
	free(says);
	free(name);
	free(path);
	return rc;
}

int starter_make(const char *home, const struct language *l, const struct lab *lab, bool challenge, const char *to,
	struct err *e)
{
	challenge |= course_requires_challenge(lab, SLICE_NONE);
	char *folder = catalogue_folder(home, lab->id);
	const char *own = lab->calls && !l->makefile && !l->commonjs ? l->name : l->folder; /* raw sockets need no SDK */
	char *start = xasprintf("%s/start/%s", folder ? folder : "", own);
	char *sources = l->sources ? xasprintf("%s/%s", to, l->sources) : xstrdup(to);
	char *main_file = xasprintf("%s/%s", sources, l->starter);
	bool converts = l->convert && !file_exists(main_file);
	bool has_calls = lab->kind == LAB_LINES && lab->calls;
	int rc = 0;
	if (file_is_folder(start) && !(challenge && has_calls))
		rc = folder_copy_new(start, sources, leave_out, e) == 0 ? 1 : -1;
	else if (has_calls)
		rc = write_starter(home, l, lab, folder ? folder : "", challenge, sources, e) == 0 ? 1 : -1;
	if (rc == 1 && converts && l->convert(main_file, e) != 0)
		rc = -1;
	free(main_file);
	if (rc == 1 && l->commonjs) {
		char *file = xasprintf("%s/%s.js", to, lab->id);
		rc = commonjs_convert(file, e) == 0 ? 1 : -1;
		free(file);
	}
	free(sources);
	free(start);
	free(folder);
	return rc;
}

#include "language_table.h"

#include "compare.h"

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
	.texts = { { "go.mod", NULL /* see go_module_text */ } }, .run = { "bin/%s" }, \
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
		.sdk_marker = "\nSDK_VERSION = ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "python/dlab.py", "dlab.py", false }, { "python/dlab_validate.py", "dlab_validate.py", false } },
		.run = { "python3", "%s/%f" }, .first_file = "%s/%f" },
	{ .name = "c", .title = "C", .ending = ".c", .folder = "c", .starter = "%s.c", .template = "start.c.in",
		.sdk_marker = "\n#define DLAB_SDK_VERSION ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "c/dlab.h", "dlab.h", false }, { "c/dlab.c", "dlab.c", true },
			{ "c/dlab_hmac.h", "dlab_hmac.h", true }, { "c/dlab_validate.h", "dlab_validate.h", false },
			{ "c/dlab_containers.h", "dlab_containers.h", false } },
		.texts = { { "Makefile", makefile } }, .run = { "bin/%s" },
		.build = { "make", "-s", "bin/%s" }, .first_file = "%s/%f" },
	{ .name = "go", .title = "Go", .ending = ".go", .folder = "go", .starter = "main.go", .template = "start.go.in",
		.sdk_marker = "\nconst SDKVersion = ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "go/dlab.go", "dlab.go", false }, { "go/dlab_validate.go", "dlab_validate.go", false } }, IN_GO },
	{ .name = "javascript", .sdk_marker = "\nconst SDK_VERSION = ", IN_JAVASCRIPT("module") },
	{ .name = "javascript-commonjs", .commonjs = true, IN_JAVASCRIPT("commonjs") },
	/* With constant identity hash codes, a HashMap has the same order in a reused JVM as in a new one. */
	{ .name = "java", .title = "Java", .ending = ".java", .folder = "java", .starter = "Main.java",
		.template = "start.java.in", .lab_folder = "src/main/java/%p", .ignored = "/target/\n/.idea/\n",
		.sdk_marker = " int SDK_VERSION = ",
		.sdk = { JAVA_SDK("src/main/java/dlab/"), JAVA_HOST("ClassFile"), JAVA_HOST("Host"), JAVA_HOST("Input"),
			JAVA_HOST("Program"), JAVA_HOST("Restrictions"), { "java/java.mk", "java.mk", false },
			{ "java/pom.xml", "pom.xml", false } },
		.run = { JAVA_COMMAND, "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2", "-cp", "bin/java/%p", "%p.Main" },
		.build = { "make", "-s", "-f", "java.mk", "bin/java/%p/%p/Main.class" }, .first_file = "src/main/java/%p/%f" },
	/* Only to recognize such a workspace and find its files. */
	{ .name = "java-flat", .title = "Java", .ending = ".java", .folder = "java", .starter = "Main.java",
		.makefile = "Dlab.java", .sdk_marker = " int SDK_VERSION = ", .sdk = { JAVA_SDK("") },
		.build = { "make", "-s", "-f", "java.mk", "bin/java/%s/Main.class" }, .first_file = "%s/%f" },
	/* --target-dir overrides the user's settings, which could put the program elsewhere. */
	{ .name = "rust", .title = "Rust", .ending = ".rs", .folder = "rust", .starter = "main.rs",
		.template = "start.rs.in", .sdk = { RUST_SDK }, .sources = "src", .ignored = "/target/\n", .cargo = true,
		.sdk_marker = "\npub const SDK_VERSION: u32 = ",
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

const struct language *language_at(size_t index)
{
	return index < ARRAY_LEN(languages) ? &languages[index] : NULL;
}

const struct language *reference_language_at(size_t index)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		if (languages[i].runs_references && index-- == 0)
			return &languages[i];
	return NULL;
}

static bool is_top_level_source(const struct language *l, const char *file)
{
	struct slice name = slice_of(file);
	return !strchr(file, '/') && (slice_ends_with(name, l->ending) || slice_ends_with(name, ".h"));
}

const char *sdk_source_at(size_t index)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		for (const struct sdk_file *file = languages[i].sdk; file->from; file++)
			if (is_top_level_source(&languages[i], file->to) && index-- == 0)
				return file->to;
	return NULL;
}

#include "language_table.h"

#include "file_list.h"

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

/* Both accept exactly the TypeScript that Node.js can run. */
static const char jsconfig[] =
	"{\n  \"compilerOptions\": {\n    \"target\": \"es2022\",\n    \"module\": \"node16\",\n"
	"    \"allowImportingTsExtensions\": true,\n    \"verbatimModuleSyntax\": true,\n"
	"    \"erasableSyntaxOnly\": true\n  }\n}\n";
static const char tsconfig[] =
	"{\n  \"compilerOptions\": {\n    \"strict\": true,\n    \"noEmit\": true,\n    \"target\": \"esnext\",\n"
	"    \"module\": \"nodenext\",\n    \"allowJs\": true,\n    \"allowImportingTsExtensions\": true,\n"
	"    \"verbatimModuleSyntax\": true,\n    \"erasableSyntaxOnly\": true\n  },\n"
	"  \"exclude\": [\"node_modules\", \"*.old*\"]\n}\n";

/* --- syntax --- */

static_assert(QUIZ_PROBES_MAX == 2000, "the probes' arrays have this size");

static const struct syntax python_syntax = {
	.endings = ".py", .no = "False", .yes = "True", .condition_end = ":",
	.is_indented = true, .defines_first = true,
	.build_ms = 400, .start_ms = 18, .event_us = 35,
	.save_call = ".save(", .late_save = "@n.timer(@f, 100, lambda: @n.save(@f,@r))",
	.probe =
		"def @(i, fixed, value, seen=set()):\n"
		"    if i not in seen and bool(value) != fixed:\n"
		"        seen.add(i)\n"
		"        __import__('os').write(2, b'" PROBE_MARK "%d\\n' % i)\n"
		"    return value\n",
};

static const struct syntax c_syntax = {
	.endings = ".c .h .cc .cpp .hpp", .no = "0", .yes = "1", .to_boolean = "!!",
	.needs_semicolons = true, .has_preprocessor = true, .defines_first = true,
	.build_ms = 400, .start_ms = 3, .event_us = 12,
	.save_call = "dlab_save(",
	.late_save = "{ void dlab_save_later(struct dlab *, const char *, struct dlab_json); dlab_save_later(@f,@r); }",
	.late_save_definition =
		"\nstatic void dlab_save_now(struct dlab *d, const struct dlab_msg *m, void *arg) {\n"
		"char *name = arg, *text = name + __builtin_strlen(name) + 1; (void)m;\n"
		"dlab_save(d, name, (struct dlab_json){ text, __builtin_strlen(text) }); __builtin_free(name); }\n"
		"void dlab_save_later(struct dlab *d, const char *name, struct dlab_json json) {\n"
		"size_t n = __builtin_strlen(name) + 1; char *copy = __builtin_calloc(n + json.n + 1, 1);\n"
		"__builtin_memcpy(copy, name, n); __builtin_memcpy(copy + n, json.s, json.n);\n"
		"dlab_timer(d, name, 100, dlab_save_now, copy); }\n",
	.probe =
		"#ifndef @_DEFINED\n#define @_DEFINED\nint dprintf(int, const char *, ...);\n"
		"static inline int @(int i, int fixed, int value) { static char seen[2000];\n"
		"if (value != fixed && !seen[i]) seen[i] = 1, dprintf(2, \"" PROBE_MARK "%d\\n\", i);\n"
		"return value; }\n#endif\n",
};

static const struct syntax go_syntax = {
	.endings = ".go", .no = "false", .yes = "true", .condition_end = " {",
	.refuses_unused = true, .imports_folders = true, .has_import_lists = true,
	.build_ms = 800, .start_ms = 8, .event_us = 50,
	.save_call = ".Save(", .late_save = "@n.Timer(@f, 100, func() { @n.Save(@f,@r) })",
	.probe =
		"var @_seen [2000]bool\nfunc @(i int, fixed, value bool) bool {\n"
		"if value != fixed && !@_seen[i] { @_seen[i] = true; print(\"" PROBE_MARK "\", i, \"\\n\") }\n"
		"return value }\n",
};

static const struct syntax javascript_syntax = {
	.endings = NODE_SCRIPT_ENDINGS, .no = "false", .yes = "true",
	.build_ms = 700, .start_ms = 15, .event_us = 70,
	.save_call = ".save(", .late_save = "@n.timer(@f, 100, () => @n.save(@f,@r));",
	.probe =
		"function @(i, fixed, value) {\n"
		"if (!!value !== fixed && !@[i]) { @[i] = true; console.error('" PROBE_MARK "' + i); }\n"
		"return value; }\n",
};

static const struct syntax java_syntax = {
	.endings = ".java", .no = "false", .yes = "true", .probe_method = ".at",
	.needs_semicolons = true, .imports_folders = true,
	.build_ms = 4000, .start_ms = 30, .event_us = 100,
	.save_call = ".save(", .late_save = "{ Object later =@r; @n.timer(@f, 100, () -> @n.save(@f, later)); }",
	.probe =
		"final class @ { static final boolean[] seen = new boolean[2000];\n"
		"static boolean at(int i, boolean fixed, boolean value) {\n"
		"if (value != fixed && !seen[i]) { seen[i] = true; System.err.println(\"" PROBE_MARK "\".concat(\n"
		"Integer.toString(i))); } return value; } }\n",
};

static const struct syntax rust_syntax = {
	.endings = ".rs", .no = "false", .yes = "true", .condition_end = " {", .function_word = "fn",
	.needs_semicolons = true, .has_lifetimes = true,
	.build_ms = 800, .start_ms = 5, .event_us = 60,
	.save_call = ".save(",
	.late_save = "{ let later = dlab::ToJson::to_json(&(@r)); "
		"@n.timer(@f, 100, move |node, _| { node.save(@f, later); }); }",
	.probe =
		"fn @(i: usize, fixed: bool, value: bool) -> bool { static mut SEEN: [bool; 2000] = [false; 2000];\n"
		"unsafe { if value != fixed && !SEEN[i] { SEEN[i] = true; eprintln!(\"" PROBE_MARK "{}\", i); } }\n"
		"value }\n",
};

/* --- starters, layouts and commands --- */

#define IN_PYTHON \
	.ending = ".py", .folder = "python", .starter = "%s.py", .tools = "python3", .syntax = &python_syntax, \
	.run = { "python3", "%s/%f" }, .first_file = "%s/%f"

#define C_HEADER(name) { name, name, .endings = ".c .h" }

#define IN_GO \
	.ending = ".go", .folder = "go", .starter = "main.go", .tools = "go", .syntax = &go_syntax, \
	.texts = { { "go.mod", NULL /* see go_module_text */ } }, .run = { "bin/%s" }, \
	.build = { "go", "build", "-buildvcs=false", "-o", "bin/%s", "./%s" }, .first_file = "%s/%f"

#define JAVA_FILE(name, optional) { "java/" name ".java", "src/main/java/dlab/" name ".java", optional }
/* The flags shorten the start of the JVM, which a test may repeat thousands of times. */
#define JAVA_COMMAND "java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx512m"

#define IN_RUST \
	.title = "Rust", .ending = ".rs", .folder = "rust", .starter = "main.rs", .template = "start.rs.in", \
	.syntax = &rust_syntax, .first_file = "%s/%f"
/* The SDK's main file declares them, so they must come after it. */
#define RUST_MODULE(name) { name ".rs", .phrases = "mod " name ";" }
#define RUST_MODULES RUST_MODULE("dlab_json"), RUST_MODULE("dlab_convert"), RUST_MODULE("dlab_hmac")
#define RUST_SDK \
	{ "rust/dlab.rs", "dlab.rs", false }, { "rust/dlab_json.rs", "dlab_json.rs", false }, \
	{ "rust/dlab_convert.rs", "dlab_convert.rs", false }, { "rust/dlab_hmac.rs", "dlab_hmac.rs", false }

#define ON_NODE_JS(type, version, project_file, project) \
	.folder = "javascript", .sdk = { { "javascript/dlab.js", "dlab.js", false } }, .contracts = "dlab_contracts.d.ts", \
	.texts = { { "package.json", "{\n  \"private\": true,\n  \"type\": \"" type "\",\n" \
			"  \"engines\": { \"node\": \">=" version "\" },\n  \"scripts\": { \"test\": \"dlab test\" }\n}\n" }, \
		{ project_file, project } }, .ignored = "/node_modules/\n", \
	.tools = "node", .syntax = &javascript_syntax, .run = { "node", "%s/%f" }, .first_file = "%s/%f"

/* The project file makes editors treat the folder as one project, and read the SDK's types from its comments. */
#define IN_JAVASCRIPT(type) \
	.title = "JavaScript", .ending = ".js", .starter = "%s.js", .template = "start.js.in", \
	ON_NODE_JS(type, "18", "jsconfig.json", jsconfig)

#define IMPORTS_SDK_MODULE "from \"../dlab|from '../dlab"
#define NEEDS_SDK_MODULE \
	.needed = { { "dlab.js", .phrases = IMPORTS_SDK_MODULE }, { "package.json", .phrases = IMPORTS_SDK_MODULE } }

/* Of two rows that need a file of the same name, the first one provides it. */
static const struct language languages[] = {
	{ .name = "python", .title = "Python", .template = "start.py.in", IN_PYTHON,
		.sdk_marker = "\nSDK_VERSION = ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "python/dlab.py", "dlab.py", false }, { "python/dlab_validate.py", "dlab_validate.py", false },
			{ "python/dlab.pyi", "dlab.pyi", true }, { "python/dlab_validate.pyi", "dlab_validate.pyi", true } },
		.contracts = "dlab_contracts.pyi",
		.needed = { { "dlab.py", .phrases = "import dlab|from dlab |dlab.Node" },
			{ "dlab_validate.py", .phrases = "dlab_validate" } } },
	{ .name = "c", .title = "C", .ending = ".c", .folder = "c", .starter = "%s.c", .template = "start.c.in",
		.tools = "cc make", .syntax = &c_syntax,
		.sdk_marker = "\n#define DLAB_SDK_VERSION ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "c/dlab.h", "dlab.h", false }, { "c/dlab.c", "dlab.c", true },
			{ "c/dlab_hmac.h", "dlab_hmac.h", true }, { "c/dlab_validate.h", "dlab_validate.h", false },
			{ "c/dlab_containers.h", "dlab_containers.h", false } },
		.needed = { C_HEADER("dlab.h"), C_HEADER("dlab_hmac.h"), C_HEADER("dlab_validate.h"),
			C_HEADER("dlab_containers.h"), { "Makefile", "main", .tool = "make" } },
		.texts = { { "Makefile", makefile }, { "compile_flags.txt", "-xc\n-std=gnu2x\n-I.\n" } }, .run = { "bin/%s" },
		.build = { "make", "-s", "bin/%s" }, .first_file = "%s/%f" },
	{ .name = "go", .title = "Go", .template = "start.go.in", IN_GO,
		.sdk_marker = "\nconst SDKVersion = ", .sdk_predates_marker = true, .runs_references = true,
		.sdk = { { "go/dlab.go", "dlab.go", false }, { "go/dlab_validate.go", "dlab_validate.go", false } },
		.needed = { { "dlab.go", "\"dlab\"", .tool = "go" }, { "go.mod", "package main", .tool = "go" },
			{ "dlab_validate.go", ".RejectMalformed(", .tool = "go" } } },
	{ .name = "javascript", .sdk_marker = "\nconst SDK_VERSION = ", IN_JAVASCRIPT("module"), NEEDS_SDK_MODULE },
	{ .name = "typescript", .title = "TypeScript", .ending = ".ts", .starter = "%s.ts", .template = "start.ts.in",
		ON_NODE_JS("module", "26", "tsconfig.json", tsconfig), NEEDS_SDK_MODULE },
	{ .name = "javascript-commonjs", .commonjs = true, IN_JAVASCRIPT("commonjs"),
		.needed = { { "dlab.js", .phrases = "../dlab" } } },
	/* With constant identity hash codes, a HashMap has the same order in a reused JVM as in a new one. */
	{ .name = "java", .title = "Java", .ending = ".java", .folder = "java", .starter = "Main.java",
		.template = "start.java.in", .lab_folder = "src/main/java/%p", .ignored = "/target/\n/.idea/\n",
		.tools = "javac java make", .syntax = &java_syntax, .sdk_marker = " int SDK_VERSION = ",
		.sdk = { JAVA_FILE("Dlab", false), JAVA_FILE("Json", false), JAVA_FILE("JsonRecords", true),
			JAVA_FILE("NodeFuture", true), JAVA_FILE("host/ClassFile", true), JAVA_FILE("host/Host", true),
			JAVA_FILE("host/Input", true), JAVA_FILE("host/Program", true), JAVA_FILE("host/Restrictions", true),
			{ "java/java.mk", "java.mk", false }, { "java/pom.xml", "pom.xml", false } },
		.run = { JAVA_COMMAND, "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2", "-cp", "bin/java/%p", "%p.Main" },
		.build = { "make", "-s", "-f", "java.mk", "bin/java/%p/%p/Main.class" }, .first_file = "src/main/java/%p/%f" },
	/* --target-dir overrides the user's settings, which could put the program elsewhere. */
	{ .name = "rust", IN_RUST, .sdk = { RUST_SDK }, .sources = "src", .ignored = "/target/\n", .cargo = true,
		.tools = "rustc cargo cc", .sdk_marker = "\npub const SDK_VERSION: u32 = ",
		.needed = { { "dlab.rs", "path = \"dlab.rs\"", "cargo", ".toml" }, RUST_MODULES },
		.run = { "target/debug/%s" }, .build = { "cargo", "build", "-q", "--target-dir", "target", "-p", "%s" } },
	{ .name = "rust-make", IN_RUST, .sdk = { RUST_SDK, { "rust/rust.mk", "rust.mk", false } }, .makefile = "rust.mk",
		.tools = "rustc make cc",
		.needed = { { "dlab.rs", "fn main", .tool = "rust.mk" }, { "rust.mk", "fn main", .tool = "rust.mk" },
			RUST_MODULES },
		.run = { "bin/%s" }, .build = { "make", "-s", "-f", "rust.mk", "bin/%s" } },
	/* As people write them, without the SDK. */
	{ .name = "python-threads", .title = "Python with threads", .template = "threads.py.in", IN_PYTHON },
	{ .name = "goroutines", .title = "Go with goroutines", .template = "goroutines.go.in", IN_GO },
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

const struct syntax *syntax_of_file(const char *path)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		if (word_in(path_extension(path), languages[i].syntax->endings))
			return languages[i].syntax;
	return nullptr;
}

/* Those in an SDK's subfolders have names that a learner may use too. */
const char *sdk_source_at(size_t index)
{
	for (size_t i = 0; i < ARRAY_LEN(languages); i++)
		for (const struct sdk_file *file = languages[i].sdk; file->from; file++) {
			const char *name = file->from + strlen(languages[i].folder) + 1;
			if (!strchr(name, '/') && word_in(path_extension(name), languages[i].syntax->endings) && index-- == 0)
				return name;
		}
	return NULL;
}

#include "docker_image.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/file_list.h"
#include "fabric/server_node.h"

/* A class file starts with a magic number, a minor and a major version (JVM Specification, section 4.1). */
enum { IMAGE_JAVA_RELEASE = 17, MAJOR_MINUS_RELEASE = 44, CLASS_HEADER_BYTES = 8, SHEBANG_MAX_BYTES = 256 };

static const struct runtime_image java = { "dlab-java:" DLAB_VERSION, "java", "default-jdk-headless", 0, nullptr };
static const struct runtime_image node = { "dlab-node:" DLAB_VERSION, "node", "nodejs", 0, "javascript" };

/* Compiled nodes run in the agent image, which has the same libraries. Debian's plain rustc is too old for the lock
 * files that a current Cargo writes. */
static const struct runtime_image c = { "dlab-c:" DLAB_VERSION, "cc", "g++ make python3", 0, "c++" };
static const struct runtime_image go = { "dlab-go:" DLAB_VERSION, "go", "golang-go make", 0, nullptr };
static const struct runtime_image rust = {
	"dlab-rust:" DLAB_VERSION, "cargo", "cargo-web gcc libc6-dev make", 0, nullptr
};

static const struct { const struct runtime_image *image; const char *words[9]; } toolchains[] = {
	{ &c, { "cc", "gcc", "c++", "g++", "make", ".c", ".cc", ".cpp" } },
	{ &go, { "go", ".go" } },
	{ &rust, { "cargo", "rustc", ".rs" } },
	{ &java, { "java", "javac", ".java" } },
	{ &node, { "node", "nodejs" } },
};

const struct runtime_image *runtime_image_with(const char *word)
{
	for (size_t i = 0; word && i < ARRAY_LEN(toolchains); i++)
		for (const char *const *known = toolchains[i].words; *known; known++)
			if (strcmp(*known, word) == 0)
				return toolchains[i].image;
	return NULL;
}

static const struct runtime_image *image_of_interpreter(const char *path)
{
	const char *name = path_name(path);
	if (strcmp(name, "java") == 0)
		return &java;
	return strcmp(name, "node") == 0 || strcmp(name, "nodejs") == 0 ? &node : NULL;
}

static size_t read_start(const char *cwd, const char *path, void *bytes, size_t size)
{
	char *full = path[0] == '/' ? xstrdup(path) : xasprintf("%s/%s", cwd, path);
	FILE *f = fopen(full, "re");
	size_t n = f ? fread(bytes, 1, size, f) : 0;
	if (f)
		fclose(f);
	free(full);
	return n;
}

/* The interpreter is the first word of the line, or follows `env` and its options. */
static const struct runtime_image *image_of_shebang(char *line)
{
	line[strcspn(line, "\n")] = '\0';
	for (char *word; (word = strsep(&line, " \t"));)
		if (*word && *word != '-' && strcmp(path_name(word), "env") != 0)
			return image_of_interpreter(word);
	return NULL;
}

const struct runtime_image *runtime_image_for(char *const *argv, const char *cwd)
{
	char start[SHEBANG_MAX_BYTES] = "";
	if (strchr(argv[0], '/'))
		read_start(cwd, argv[0], start, sizeof start - 1);
	const struct runtime_image *image = strncmp(start, "#!", 2) == 0 ? image_of_shebang(start + 2) : NULL;
	/* A learner's own program may be called "node" too, but it is not given a script. */
	return image || !argv[1] ? image : image_of_interpreter(argv[0]);
}

const struct runtime_image *runtime_image_for_servers(char *const *argv, unsigned uid, struct arena *a)
{
	struct buf packages = BUF_EMPTY;
	server_node_print_packages(&packages, argv);
	if (!packages.n)
		return NULL;
	struct runtime_image *image = arena_alloc(a, sizeof *image);
	*image = (struct runtime_image){ .program = "", .package = arena_printf(a, "python3%s", buf_cstr(&packages)),
		.name = arena_printf(a, "dlab-servers-%08x:" DLAB_VERSION, (unsigned)hash_bytes(uid, packages.s, packages.n)),
		.uid = uid };
	buf_done(&packages);
	return image;
}

/* The release that a class in a folder was compiled for; 0 if there is no such class. */
static int class_release(const char *cwd, const char *folder, const char *class_name)
{
	unsigned char header[CLASS_HEADER_BYTES];
	char *path = xasprintf("%s/%s.class", folder, class_name);
	for (size_t i = strlen(folder) + 1, end = i + strlen(class_name); i < end; i++)
		if (path[i] == '.')
			path[i] = '/';
	bool found = read_start(cwd, path, header, sizeof header) == sizeof header &&
		memcmp(header, "\xca\xfe\xba\xbe", 4) == 0;
	free(path);
	return found ? (header[6] << 8 | header[7]) - MAJOR_MINUS_RELEASE : 0;
}

static int main_class_release(char *const *argv, const char *cwd)
{
	const char *class_path = ".";
	for (argv++; *argv && **argv == '-'; argv++)
		if (argv[1] && (!strcmp(*argv, "-cp") || !strcmp(*argv, "-classpath") || !strcmp(*argv, "--class-path")))
			class_path = *++argv;
	int release = 0;
	char *copy = xstrdup(class_path), *rest = copy;
	for (char *folder; *argv && release == 0 && (folder = strsep(&rest, ":"));)
		release = class_release(cwd, folder, *argv);
	free(copy);
	return release;
}

int runtime_image_check(const struct runtime_image *image, char *const *argv, const char *cwd, struct err *e)
{
	const char *base = getenv("DLAB_BASE_IMAGE"); /* another base has a Java of its own */
	int release = image == &java && !(base && *base) ? main_class_release(argv, cwd) : 0;
	if (release <= IMAGE_JAVA_RELEASE)
		return 0;
	return err_set(e, "the node was compiled for Java %d, but dlab's image has Java %d: run `docker pull "
		"eclipse-temurin:%d` and add `--image eclipse-temurin:%d`, or compile with `javac --release %d`",
		release, IMAGE_JAVA_RELEASE, release, release, IMAGE_JAVA_RELEASE);
}

/* What the docker fabric works out about its surroundings: dlab's own container, and the image that a node needs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/files.h"
#include "docker/docker_image.h"
#include "docker/docker_pods.h"

#define ID "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define LAYER "ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff"
#define ROOT_MOUNT "700 600 0:50 / / rw - overlay overlay rw,upperdir=/var/lib/docker/overlay2/" LAYER "/diff\n"
#define COMMAND(...) ((char *const *)(uintptr_t)(const char *const[]){ __VA_ARGS__, NULL })

static char folder[] = "/tmp/dlab-test-XXXXXX";

static void test_container_id(void **)
{
	static const struct {
		const char *mountinfo;
		bool found;
	} cases[] = {
		{ ROOT_MOUNT "710 700 254:0 /var/lib/docker/containers/" ID "/hostname /etc/hostname rw - ext4\n", true },
		{ ROOT_MOUNT "710 700 0:25 /overlay-containers/" ID "/userdata/hostname /etc/hostname rw - tmpfs\n", true },
		{ ROOT_MOUNT "710 700 254:0 /etc/hostname /etc/hostname rw - ext4\n", false },
		{ "90 20 0:60 / /var/lib/docker/containers/" ID "/mounts/shm rw - tmpfs\n", false }, /* the host */
		{ "/hostname /etc/hostname ", false },
		{ "", false },
	};
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		char id[CONTAINER_ID_LENGTH + 1] = "";
		assert_int_equal(own_container_id(cases[i].mountinfo, id), cases[i].found);
		assert_string_equal(id, cases[i].found ? ID : "");
	}
}

static void expect_host_path(const json_t *container, const char *path, const char *expected)
{
	struct err e;
	char *found = own_container_host_path(container, path, &e);
	if (expected) {
		assert_string_equal(found, expected);
	} else {
		assert_null(found);
		assert_non_null(strstr(e.text, "exists only inside"));
	}
	free(found);
}

static void test_host_paths(void **)
{
	struct err e;
	json_t *container = json_read(SLICE("{\"Mounts\": [{\"Source\": \"/cache\", \"Destination\": \"/lab/bin\"},"
		"{\"Source\": \"/Users/me/my labs\", \"Destination\": \"/lab\"},"
		"{\"Source\": \"\", \"Destination\": \"/lab/memory\"}]}"), &e);
	expect_host_path(container, "/lab", "/Users/me/my labs");
	expect_host_path(container, "/lab/binary", "/Users/me/my labs/binary");
	expect_host_path(container, "/lab/bin/echo", "/cache/echo");
	expect_host_path(container, "/lab/memory/a", NULL);
	expect_host_path(container, "/laboratory", NULL);
	expect_host_path(NULL, "/laboratory", "/laboratory");
	assert_false(own_container_sees_host_pids(container));
	assert_true(own_container_sees_host_pids(NULL));
	json_object_set_new(container, "HostConfig", json_pack("{s:s}", "PidMode", "host"));
	assert_true(own_container_sees_host_pids(container));
	json_decref(container);
}

static void put(const char *name, struct slice text)
{
	struct err e;
	char *path = xasprintf("%s/%s", folder, name);
	assert_int_equal(file_replace(path, text, &e), 0);
	free(path);
}

static const char *runtime_of(char *const *argv)
{
	const struct runtime_image *image = runtime_image_for(argv, folder);
	return image ? image->program : "none";
}

static void test_runtime_of_a_command(void **)
{
	static const char *const scripts[][2] = {
		{ "#!/usr/bin/env node\n", "node" }, { "#! /usr/bin/nodejs --harmony\n", "node" },
		{ "#!/usr/bin/env -S java --source 17\n", "java" }, { "#!/usr/bin/env python3\nnode\n", "none" },
		{ "#!", "none" }, { "", "none" },
	};
	assert_string_equal(runtime_of(COMMAND("node", "echo.js")), "node");
	assert_string_equal(runtime_of(COMMAND("/opt/jdk/bin/java", "-jar", "a.jar")), "java");
	assert_string_equal(runtime_of(COMMAND("python3", "node")), "none");
	assert_string_equal(runtime_of(COMMAND("bin/node")), "none");
	for (size_t i = 0; i < ARRAY_LEN(scripts); i++) {
		put("script", slice_of(scripts[i][0]));
		assert_string_equal(runtime_of(COMMAND("./script")), scripts[i][1]);
	}
}

static int check_java(char *const *argv, struct err *e)
{
	return runtime_image_check(runtime_image_for(argv, folder), argv, folder, e);
}

static void test_classes_for_a_newer_java(void **)
{
	struct err e;
	char *package = xasprintf("%s/out.d/echo", folder);
	assert_int_equal(folder_make(package, &e), 0);
	free(package);
	put("out.d/echo/Main.class", SLICE("\xca\xfe\xba\xbe\0\0\0\x41"));
	put("Main.class", SLICE("\xca\xfe\xba\xbe\0\0\0\x3d"));
	assert_int_equal(check_java(COMMAND("java", "-Xmx512m", "-cp", "a.jar:out.d", "echo.Main"), &e), -1);
	assert_non_null(strstr(e.text, "--image eclipse-temurin:21"));
	assert_int_equal(check_java(COMMAND("java", "Main"), &e), 0);
	assert_int_equal(check_java(COMMAND("java", "-jar", "a.jar"), &e), 0);
	assert_int_equal(check_java(COMMAND("java", "-cp"), &e), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_container_id),
		cmocka_unit_test(test_host_paths),
		cmocka_unit_test(test_runtime_of_a_command),
		cmocka_unit_test(test_classes_for_a_newer_java),
	};
	struct err e;
	unsetenv("DLAB_BASE_IMAGE");
	if (!mkdtemp(folder))
		return 1;
	int failed = cmocka_run_group_tests(tests, NULL, NULL);
	tree_remove(folder, &e);
	return failed;
}

#include "install_advice.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "files.h"

static const struct {
	const char *program, *command;
	const char *packages[PACKAGE_COUNT]; /* in the order of enum package; NULL: it has none */
} managers[] = {
	{ "/usr/bin/apt-get", "apt-get install", { "python3", "build-essential", "make", "golang", "nodejs",
		"default-jdk-headless", "rustc cargo", "etcd-server", "binutils \"libgcc-$(cc -dumpversion)-dev\"",
		"binutils \"libclang-rt-$(cc -dumpversion | cut -d. -f1)-dev\"", "libmicrohttpd12", "libqrencode4" } },
	{ "/usr/bin/dnf", "dnf install", { "python3", "gcc make", "make", "golang", "nodejs", "java-devel", "rust cargo",
		"etcd", "binutils libasan libubsan", "binutils compiler-rt", "libmicrohttpd", "qrencode-libs" } },
	{ "/usr/bin/pacman", "pacman -S", { "python", "base-devel", "make", "go", "nodejs", "jdk-openjdk", "rust", NULL,
		"binutils gcc", "binutils compiler-rt", "libmicrohttpd", "qrencode" } },
};

/* The course container has no sudo and keeps no changes, so the remedy depends on what started it. */
static const struct {
	const char *name; /* the value of DLAB_CONTAINER */
	const char *advice[CONTAINER_NEED_COUNT];
} containers[] = {
	{ "script", { "start docker/lab/run with --install ", "start docker/lab/run with --docker",
		"start docker/lab/run with --sandbox" } },
	{ "image", { "rebuild the image with --build-arg MORE=", "mount its socket, as `dlab guide container` shows" } },
	{ "devcontainer", { "rebuild the container after extending MORE in .devcontainer/devcontainer.json with ",
		"a dev container has none, so use --fabric sim or proc" } },
};

const char *advice_in_container(enum container_need need, const char *elsewhere)
{
	const char *name = getenv("DLAB_CONTAINER");
	for (size_t i = 0; name && i < ARRAY_LEN(containers); i++)
		if (strcmp(name, containers[i].name) == 0 && containers[i].advice[need])
			return containers[i].advice[need];
	return elsewhere;
}

const char *advice_as_root(const char *command)
{
	static char text[300];
	snprintf(text, sizeof text, "%s%s", geteuid() == 0 ? "" : file_exists("/usr/bin/sudo") ? "sudo " : "as root: ",
		command);
	return text;
}

static const char *install_with(const char *command, const char *names)
{
	static char text[280];
	const char *in_container = advice_in_container(CONTAINER_PACKAGES, NULL);
	if (in_container)
		snprintf(text, sizeof text, "%s\"%s\"", in_container, names);
	else
		snprintf(text, sizeof text, "%s %s", command, names);
	return in_container ? text : advice_as_root(text);
}

const char *advice_for_packages(const char *names)
{
	return install_with(managers[0].command, names);
}

const char *advice_to_install(enum package package)
{
	size_t chosen = 0;
	for (size_t i = ARRAY_LEN(managers); i-- > 0;)
		chosen = file_exists(managers[i].program) ? i : chosen;
	if (!managers[chosen].packages[package])
		return "this system has no package for it: download it from its makers";
	return install_with(managers[chosen].command, managers[chosen].packages[package]);
}

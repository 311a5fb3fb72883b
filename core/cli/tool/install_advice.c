#include "install_advice.h"

#include <stdio.h>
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

const char *advice_as_root(const char *command)
{
	static char text[300];
	snprintf(text, sizeof text, "%s%s", geteuid() == 0 ? "" : file_exists("/usr/bin/sudo") ? "sudo " : "as root: ",
		command);
	return text;
}

const char *advice_to_install(enum package package)
{
	size_t chosen = 0;
	char command[200];
	for (size_t i = ARRAY_LEN(managers); i-- > 0;)
		chosen = file_exists(managers[i].program) ? i : chosen;
	if (!managers[chosen].packages[package])
		return "this system has no package for it: download it from its makers";
	snprintf(command, sizeof command, "%s %s", managers[chosen].command, managers[chosen].packages[package]);
	return advice_as_root(command);
}

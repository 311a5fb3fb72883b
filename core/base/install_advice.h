/* install_advice.h - how to get what is missing, in the form that works on this machine. Results are static, and
 * valid until the next call. */
#ifndef DLAB_INSTALL_ADVICE_H
#define DLAB_INSTALL_ADVICE_H

enum package {
	PACKAGE_PYTHON, PACKAGE_C, PACKAGE_MAKE, PACKAGE_GO, PACKAGE_NODE, PACKAGE_JDK, PACKAGE_RUST, PACKAGE_ETCD,
	PACKAGE_GCC_SANITIZERS, PACKAGE_CLANG_SANITIZERS, PACKAGE_MICROHTTPD, PACKAGE_QRENCODE, PACKAGE_COUNT,
};

/* The command, with sudo if it needs that. Without sudo, it says that root must run it. */
const char *advice_as_root(const char *command);
/* The command of this system's package manager; of Debian's, if it has no known one. */
const char *advice_to_install(enum package);
/* The same for packages of which only Debian's names are known, separated by spaces. */
const char *advice_for_packages(const char *names);

enum container_need { CONTAINER_PACKAGES, CONTAINER_ENGINE, CONTAINER_SYSTEM_CALLS, CONTAINER_NEED_COUNT };
/* What to do about it in the course container. Anywhere else, it returns `elsewhere`. */
const char *advice_in_container(enum container_need, const char *elsewhere);

#endif

# The images for Java and JavaScript nodes, servers and compilers. dlab builds them on first use (runtime_image.c).
# The build needs no network if BASE (DLAB_BASE_IMAGE) already has PROGRAM, or each package in PACKAGE.
# TOOLCHAIN names a language of install-toolchain, whose tools then replace Debian's. Only that needs INSTALLER.
ARG BASE=debian:bookworm-slim
ARG TOOLCHAIN
ARG INSTALLER=${TOOLCHAIN:+mambaorg/micromamba:2}

FROM ${INSTALLER:-$BASE} AS toolchain
USER root
ARG TOOLCHAIN
COPY install-toolchain /
RUN ["sh", "-c", "rm -rf /usr/local/* && sh /install-toolchain /usr/local ${TOOLCHAIN}"]

FROM ${BASE}
COPY --from=toolchain /usr/local /usr/local
ARG TOOLCHAIN
ARG PROGRAM
ARG PACKAGE
# Scripts and Makefiles may name the commands by their usual paths.
RUN [ -z "${TOOLCHAIN}" ] || ln -sf /usr/local/bin/* /usr/bin
RUN [ "${TOOLCHAIN}" != c++ ] || PROGRAM= PACKAGE="binutils libc6-dev make python3"; \
	{ [ -n "${PROGRAM}" ] && command -v "${PROGRAM}" || dpkg -s ${PACKAGE}; } >/dev/null 2>&1 || { \
	mkdir -p /usr/share/man/man1 && apt-get update -qq && \
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ${PACKAGE} && \
	rm -rf /var/lib/apt/lists/*; }
# `dlab grade` builds Java with make. Running a node does not need it, so the build goes on when it is offline.
RUN ! command -v javac >/dev/null || command -v make >/dev/null || { \
	timeout 60 apt-get update -qq -o Acquire::Retries=0 -o Acquire::http::Timeout=10 && \
	apt-get install -y -qq --no-install-recommends make; \
	rm -rf /var/lib/apt/lists/*; }
# Some servers, such as PostgreSQL, look up the name of the user that they run as.
ARG USER_ID=0
RUN getent passwd "${USER_ID}" >/dev/null || echo "dlab:x:${USER_ID}:${USER_ID}::/tmp:/bin/sh" >>/etc/passwd
LABEL org.dlab.image=runtime

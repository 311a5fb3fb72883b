# The tools and libraries with which `make archive` builds dlab: a current compiler, and an old C library.
ARG BASE=debian:bullseye-slim
ARG INSTALLER=mambaorg/micromamba:2

FROM ${INSTALLER} AS compiler
USER root
COPY docker/install-toolchain /
RUN ["sh", "-c", "rm -rf /usr/local/* && sh /install-toolchain /usr/local c"]

FROM ${BASE}
COPY --from=compiler /usr/local /usr/local
COPY tests/tools/install.sh /tmp/
ARG DEBIAN_FRONTEND=noninteractive
# Debian 11's security packages are being deleted, but its last point release stays: on the mirrors, and then in
# Debian's archive. The base image's newer packages go back to that release, because their headers must match.
RUN printf 'Package: *\nPin: release n=bullseye\nPin-Priority: 1001\n' >/etc/apt/preferences.d/release && \
	for mirror in deb archive; do \
		echo "deb http://$mirror.debian.org/debian bullseye main" >/etc/apt/sources.list; \
		apt-get update -qq -o APT::Update::Error-Mode=any && break; \
	done && \
	apt-get dist-upgrade -y -qq --allow-downgrades >/dev/null && \
	apt-get install -y -qq --no-install-recommends binutils make ca-certificates >/dev/null && \
	/tmp/install.sh try
ENV HOME=/tmp LANG=C.UTF-8
WORKDIR /dlab
# The build runs as the owner of the mounted checkout, who is root here if the engine is rootless.
ENTRYPOINT ["sh", "-c", "exec setpriv --reuid $(stat -c %u .) --regid $(stat -c %g .) --clear-groups \"$@\"", "sh"]

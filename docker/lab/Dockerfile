# The course container: dlab, with the compilers and debuggers of its six languages, for amd64 and arm64.
# docker/lab/run pulls or builds it, and starts it. stages/manual/install.md lists the build arguments.
#
# The layers go from what changes rarely to what changes often. Images with and without the solutions share the
# languages and the compiled program.
ARG BASE=debian:bookworm-slim
ARG INSTALLER=mambaorg/micromamba:2
ARG LANGUAGES="python c go javascript java rust"

# Debian's GCC and Node.js are too old. Two stages install current ones, for the learner and for building dlab.
FROM ${INSTALLER} AS installer
USER root
RUN ["sh", "-c", "rm -rf /usr/local/*"]
COPY docker/install-toolchain /

FROM installer AS toolchains
ARG LANGUAGES
RUN ["sh", "-c", "sh /install-toolchain /usr/local ${LANGUAGES}"]

FROM installer AS compiler
ARG DEB
RUN ["sh", "-c", "test -n \"${DEB}\" || sh /install-toolchain /usr/local c"]

FROM ${BASE} AS languages
ARG LANGUAGES
ARG MORE
COPY --from=toolchains /usr/local /usr/local
COPY docker/lab/install-languages /tmp/
RUN MORE="${MORE}" sh /tmp/install-languages ${LANGUAGES} && rm /tmp/install-languages && \
	useradd --create-home --shell /bin/bash learner && install -d -o learner -g learner /lab

# Only what the compiler needs, so that a change to a lesson or a test does not compile dlab again.
FROM ${BASE} AS sources
WORKDIR /context
COPY . .
RUN mkdir /sources && find . -type f -regextype egrep ! -path './docker/lab/*' \
	-regex '\./(Makefile|(core|labs|tui|docker)/.*|stages/.*/position)' -exec cp -p --parents -t /sources {} +

# Builds /dlab.deb, unless DEB names a package in the build context. Python records the demos when SOLUTIONS=no.
FROM ${BASE} AS package
ARG DEB
WORKDIR /dlab
COPY --from=compiler /usr/local /usr/local
COPY tests/tools/install.sh tests/tools/
RUN [ -n "${DEB}" ] || { apt-get update -qq && \
	apt-get install -y -qq --no-install-recommends make python3 >/dev/null && tests/tools/install.sh deb; }
COPY --from=sources /sources/ ./
# Releases optimize every file. Other builds optimize what `make` does, because someone is waiting for them.
ARG OPTIMIZE=no
RUN [ -n "${DEB}" ] || make -s -j "$(nproc)" optimized OPTIMIZE="${OPTIMIZE}"
COPY . .
ARG SOLUTIONS=yes
RUN { [ -n "${DEB}" ] || make -s -j "$(nproc)" deb OPTIMIZE="${OPTIMIZE}" SOLUTIONS="${SOLUTIONS}"; } && \
	cp ${DEB:-build/dlab_*.deb} /dlab.deb

FROM languages
COPY --from=package /dlab.deb /tmp/
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends /tmp/dlab.deb ca-certificates >/dev/null && \
	rm -rf /tmp/dlab.deb /var/lib/apt/lists/* /var/cache/apt/* && mkdir -p /run/dlab/terminals
COPY docker/lab/enter docker/lab/hub /usr/local/bin/
COPY docker/lab/nanorc /etc/nanorc
ENV LANG=C.UTF-8 TERM=xterm-256color DLAB_CONTAINER=image
WORKDIR /lab
# With --pid host, tini is not process 1, and -s lets it reap orphans all the same.
ENTRYPOINT ["tini", "-s", "--", "enter"]

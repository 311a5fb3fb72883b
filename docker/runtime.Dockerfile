# The images for Java and JavaScript nodes. dlab builds them on first use (core/docker/runtime_image.c).
# The build needs no network if BASE (DLAB_BASE_IMAGE) already has PROGRAM.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
ARG PROGRAM
ARG PACKAGE
RUN command -v "${PROGRAM}" >/dev/null || { \
	mkdir -p /usr/share/man/man1 && apt-get update -qq && \
	DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${PACKAGE}" && \
	rm -rf /var/lib/apt/lists/*; }
LABEL org.dlab.image=runtime

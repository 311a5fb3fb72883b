# The agent image. Nodes also run in it unless --image selects another. dlab builds it on first use.
# On a machine that cannot pull images, set BASE (DLAB_BASE_IMAGE) to a local Debian or Ubuntu image.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
RUN command -v python3 >/dev/null && command -v tc >/dev/null && command -v nft >/dev/null || { \
	apt-get update -qq && \
	apt-get install -y -qq --no-install-recommends python3-minimal python3 iproute2 nftables iptables && \
	rm -rf /var/lib/apt/lists/*; }
# Only a user's shell needs these, so the build goes on without them when it is offline.
RUN command -v ping >/dev/null && command -v tcpdump >/dev/null || { \
	timeout 60 apt-get update -qq -o Acquire::Retries=0 -o Acquire::http::Timeout=10 && \
	apt-get install -y -qq --no-install-recommends iputils-ping tcpdump; \
	rm -rf /var/lib/apt/lists/*; }
# tcpdump switches to this user, and the container may not change its user ID.
RUN sed -i 's/^tcpdump:x:[0-9]*:[0-9]*:/tcpdump:x:0:0:/' /etc/passwd
# POD_TOOLS of pod.h. Few images need these, so the build goes on without them.
RUN mkdir -p /dlab-tools/bin /dlab-tools/lib && cd /dlab-tools && { \
	cp -L "$(command -v python3)" /bin/sh bin/; \
	cp -r "$(python3 -c 'import os; print(os.path.dirname(os.__file__))')" lib/; \
	ldd bin/* lib/python*/lib-dynload/*.so | awk '$3 ~ /^\// { print $3 }' | sort -u | xargs cp -L -t lib; \
	cp -L "$(ldd bin/sh | awk '$1 ~ /^\// { print $1 }')" ld.so; \
	rm -rf lib/python*/config-* lib/python*/test; true; }
COPY dlab-agent /usr/bin/dlab-agent
RUN /usr/bin/dlab-agent tables "$(dirname "$(find /usr/lib /usr/share -name normal.dist | head -n 1)")"
LABEL org.dlab.image=agent
ENTRYPOINT ["/usr/bin/dlab-agent"]

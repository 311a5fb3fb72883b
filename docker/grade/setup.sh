#!/bin/sh
# Gradescope runs this script once, as root, to build the autograder's image.
set -e
export DEBIAN_FRONTEND=noninteractive
cd /autograder/source
apt-get update
# Add the compilers and interpreters of any other languages that you allow.
apt-get install -y --no-install-recommends python3 gcc libc6-dev make golang-go libarchive13 tzdata

if [ -f dlab_package.deb ] && apt-get install -y --no-install-recommends ./dlab_package.deb && dlab --version; then
	# Gradescope does not allow the sandbox, so a submission could otherwise run a reference solution.
	rm -rf /usr/share/dlab/solutions /usr/share/dlab/tests
else
	echo "There is no dlab package for this system. Building dlab from source."
	apt-get install -y --no-install-recommends pkg-config libsqlite3-dev libjansson-dev libmd4c-dev \
		libcurl4-openssl-dev libncurses-dev libarchive-dev libyaml-dev libmicrohttpd-dev libnghttp2-dev libqrencode-dev
	[ ! -f dlab/source.tar.gz ] || tar -xzf dlab/source.tar.gz -C dlab
	make -C dlab -j2 install PREFIX=/usr SOLUTIONS=no
fi
chmod 700 /autograder/source

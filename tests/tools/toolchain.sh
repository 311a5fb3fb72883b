#!/bin/sh
# `node` checks that Node.js is new enough for the tests; the Makefile checks GCC. `install` gets both, as Debian 12 has
# neither, and puts their commands into PREFIX/bin.
# usage: toolchain.sh node        toolchain.sh install PREFIX
set -eu
gcc=16 node=26

case ${1:-}:$# in
node:1)
	found=$(node -p process.versions.node 2>/dev/null) || found=none
	[ "${found%%.*}" -ge $node ] 2>/dev/null && exit
	echo "dlab needs Node.js $node or newer, but found $found. If your system has no such package, install" >&2
	echo "micromamba, run \`tests/tools/toolchain.sh install ~/.local\`, and put ~/.local/bin first on your PATH." >&2
	exit 1
	;;
install:2)
	sh "$(dirname "$0")/../../docker/install-toolchain" "$2" c javascript
	echo "Installed GCC $gcc and Node.js $node. Put $(cd "$2" && pwd)/bin first on your PATH."
	;;
*) echo "usage: toolchain.sh node, or toolchain.sh install PREFIX" >&2 && exit 2 ;;
esac

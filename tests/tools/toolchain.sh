#!/bin/sh
# Checks that cc is GCC 16 or newer, and with `node` also that Node.js is 26 or newer. Debian 12 has neither, so
# `install` gets both from conda-forge with micromamba, and puts their commands into PREFIX/bin.
# usage: toolchain.sh cc|node        toolchain.sh install PREFIX
set -eu
gcc=16 node=26

require() { # require NAME VERSION LEAST
	[ "${2%%.*}" -ge "$3" ] 2>/dev/null && return
	echo "dlab needs $1 $3 or newer, but found ${2:-none}. If your system has no such package, install" >&2
	echo "micromamba, run \`tests/tools/toolchain.sh install ~/.local\`, and put ~/.local/bin first on your PATH." >&2
	exit 1
}

case ${1:-}:$# in
cc:1) require GCC "$(echo __GNUC__ | ${CC:-cc} -E -P - 2>/dev/null)" $gcc ;;
node:1) require Node.js "$(node -p process.versions.node 2>/dev/null)" $node ;;
install:2)
	sh "$(dirname "$0")/../../docker/install-toolchain" "$2" c javascript
	echo "Installed GCC $gcc and Node.js $node. Put $(cd "$2" && pwd)/bin first on your PATH."
	;;
*) echo "usage: toolchain.sh cc|node, or toolchain.sh install PREFIX" >&2 && exit 2 ;;
esac

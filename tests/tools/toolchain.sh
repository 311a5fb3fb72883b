#!/bin/sh
# Checks that cc is GCC 16 or newer, and with `node` also that Node.js is 26 or newer. Debian 12 has neither, so
# `install` gets both from conda-forge with micromamba, and puts their commands into PREFIX/bin.
# usage: toolchain.sh cc|node        toolchain.sh install PREFIX
set -eu
gcc=16 node=26

require() { # require NAME VERSION LEAST
	[ "${2%%.*}" -ge "$3" ] 2>/dev/null && return
	echo "dlab's tests need $1 $3 or newer, but found ${2:-none}. If your system has no such package, install" >&2
	echo "micromamba, run \`tests/tools/toolchain.sh install ~/.local\`, and put ~/.local/bin first on your PATH." >&2
	exit 1
}

install_into() {
	mkdir -p "$1/bin"
	prefix=$(cd "$1" && pwd)
	tools=$prefix/lib/dlab-toolchain
	for name in cc gcc node npm; do
		[ -e "$prefix/bin/$name" ] || continue
		echo "$prefix/bin/$name exists. Remove it, or choose another folder." >&2
		exit 1
	done
	micromamba create -q -y -p "$tools" --override-channels -c conda-forge "gcc=$gcc" "nodejs=$node" >/dev/null
	# Its specs put its folder into every program's library path, which crashes the static Docker agent. Only the
	# sanitizers need that path.
	rm "$tools"/lib/gcc/*/*/conda.specs
	sed -i 's/%{!static:-rpath /%{fsanitize=*:-rpath /' "$tools"/lib/gcc/*/*/specs
	# The compiler has a C library of its own, but dlab links with the system's libraries.
	multiarch=$(uname -m)-linux-gnu
	cat >"$prefix/bin/gcc" <<-END
		#!/bin/sh
		exec "$tools/bin/gcc" --sysroot=/ -idirafter /usr/include/$multiarch -B /usr/lib/$multiarch "\$@"
	END
	chmod 755 "$prefix/bin/gcc"
	ln -s gcc "$prefix/bin/cc"
	ln -s "$tools/bin/node" "$tools/bin/npm" "$prefix/bin"
}

case ${1:-}:$# in
cc:1) require GCC "$(echo __GNUC__ | ${CC:-cc} -E -P - 2>/dev/null)" $gcc ;;
node:1) require Node.js "$(node -p process.versions.node 2>/dev/null)" $node ;;
install:2) install_into "$2" ;;
*) echo "usage: toolchain.sh cc|node, or toolchain.sh install PREFIX" >&2 && exit 2 ;;
esac

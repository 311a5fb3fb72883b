#!/usr/bin/env bash
# dlab builds without a warning with gcc 10, the compiler of Debian 11. It takes gcc-10 from PATH, or else installs
# conda-forge's into build/ with micromamba. Version 10.4 would not do: it lacks some of the warnings of 10.2 and 10.3.
set -u
root=$(cd "$(dirname "$0")/../.." && pwd)
prefix=$root/build/gcc10
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

compiler=gcc-10
if ! command -v "$compiler" >/dev/null; then
	compiler="$prefix/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ -isystem /usr/include/x86_64-linux-gnu"
	compiler+=" -B /usr/lib/x86_64-linux-gnu"
	if [ ! -d "$prefix/bin" ] && ! micromamba create -q -y -p "$prefix" -c conda-forge gcc_impl_linux-64=10.3.0; then
		printf 'skipped: gcc-10 is not installed, and micromamba cannot install it\n0 passed, 0 failed, 1 skipped\n'
		exit 0
	fi
fi
if make -s -k -C "$root" -j"$(nproc)" WERROR=1 CC="$compiler" BUILD="$work" objects; then
	echo "1 passed, 0 failed"
else
	echo "0 passed, 1 failed"
	exit 1
fi

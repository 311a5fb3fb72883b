#!/usr/bin/env bash
# dlab builds without a warning with gcc 10, the compiler of Debian 11. It takes gcc-10 from PATH, or else installs
# conda-forge's into build/ with micromamba. Version 10.4 would not do: it lacks some of the warnings of 10.2 and 10.3.
# shellcheck source=tests/harness.bash
source "$(dirname "$0")/../harness.bash"
prefix=$root/build/gcc10

compiler=gcc-10
if ! command -v "$compiler" >/dev/null; then
	compiler="$prefix/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ -isystem /usr/include/x86_64-linux-gnu"
	compiler+=" -B /usr/lib/x86_64-linux-gnu -B /usr/bin" # its own linker is too old for the system's C library
	if [ ! -d "$prefix/bin" ] &&
		! HOME=$user_home micromamba create -q -y -p "$prefix" -c conda-forge gcc_impl_linux-64=10.3.0; then
		skip gcc-10 'it is not installed, and micromamba cannot install it'
		finish
	fi
fi
ok 'no warnings' make -s V=1 -k -C "$root" -j"$(nproc)" WERROR=1 UNITS=no CC="$compiler" BUILD="$work" objects
finish

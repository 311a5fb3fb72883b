#!/usr/bin/env bash
# What `dlab new` and `dlab new-lab` write compiles without a warning.
# shellcheck source=tests/harness.bash
source "$(dirname "$0")/../harness.bash"
dlab=$build/dlab
export GOFLAGS=-mod=mod GOPROXY=off

# Without its own starter, a lab gets one that is generated from its message table.
mkdir -p generated/core
cp -R "$root/core/sdk" generated/core
cp -R "$root/stages" generated
rm -r generated/stages/*/*/start
for language in c go; do
	holds "generated starters in $language" \
		env DLAB_HOME="$PWD/generated" "$dlab" new generated/$language --lang $language
	holds "starters in $language" "$dlab" new $language --lang $language
	for lab in "$language"/*/; do # compile equal starters once
		! diff -r "$lab" "generated/$lab" >/dev/null 2>&1 || rm -r "$lab"
	done
done
holds 'C builds' make -s -C c CFLAGS='-Wall -Wextra -Werror'
holds 'generated C builds' make -s -C generated/c CFLAGS='-Wall -Wextra -Wpedantic -Werror'
if installed go; then
	for folder in go generated/go; do
		holds "$folder builds without a network" env -C $folder go build -ldflags='-s -w' -o bin/ ./...
	done
	holds 'generated Go is formatted' test -z "$(gofmt -l generated/go 2>&1)"
fi

[ "$build" -ef "$root/build" ] || { skip 'a new lab' 'it reuses the objects in build/'; finish; }
mkdir tree tree/build tree/tests
cp -a "$root"/{core,docker,labs,stages,solutions,tui,Makefile} tree/
holds 'a new lab' env DLAB_HOME="$PWD/tree" "$dlab" new-lab one-thing --stage 3 --title 'a thing'
tar -C tree -xf "$root/tests/compat/releases/one-file-lab.tar.xz" # from `dlab new-lab one-file --stage 2` at e03e90db
# with what is built already, make has only the two labs to compile
cp -a "$root"/build/{core,docker,labs,tui,flags.stamp,*.h,*.so} tree/build/
cp -a "$root"/tests/{*.py,labs} tree/tests/
holds 'it builds without a warning' bash -c 'make -s -C tree WERROR=1 build/dlab &&
	[ tree/build/labs/one-thing/one-thing.o -nt tree/labs/one-thing/one-thing.c ]'
expect 0 '^[1-9][0-9] passed, 0 failed$' python3 tree/tests/labs/check-labs.py --quick one-thing
holds 'a lab that is one file is built' test -s tree/build/labs/one-file.o
expect 0 '^[1-9][0-9] passed, 0 failed$' python3 tree/tests/labs/check-labs.py --quick one-file
mkdir tree/labs/one-file && cp tree/labs/one-file.c tree/labs/one-file/
expect 2 'the lab one-file exists twice' make -s -C tree build/dlab
expect 0 'The end' env DLAB_HOME="$PWD/tree" tree/build/dlab demo one-thing --plain < /dev/null
finish

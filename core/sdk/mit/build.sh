#!/bin/sh
# Builds a student's Raft for MIT 6.824 or 6.5840 as the node .dlab/mit/raft. It runs in the root of the checkout.
# Go's overlay replaces the course's network, persister and tester for this build only, so no file changes.
set -eu
shim=$(dirname "$0") out=.dlab/mit

fail() {
	echo "dlab: $*" >&2
	exit 1
}

# overlay FILE [REPLACEMENT]: without a replacement, the build leaves the file out.
overlay() {
	printf '"%s": "%s",\n' "$1" "${2:+$out/$2}"
}

mkdir -p $out
cp -f "$shim"/*.go "$shim"/*.go.in $out
if [ -d src/labrpc ]; then
	cd src
	out=../$out
fi

command -v go >/dev/null || fail "MIT's lab needs Go, which is not in PATH. Install it from https://go.dev/dl/"
[ -f go.mod ] || fail "$PWD has no go.mod. dlab supports the course's layouts of 2022 to 2025"
module=$(awk '$1 == "module" { gsub(/["\r]/, "", $2); print $2 }' go.mod)
wanted=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' go.mod)
installed=$(cd / && go version | sed -n 's/.* go1\.\([0-9]*\).*/\1/p')
# An older compiler accepts a module for 1.22 in silence, but gives its loop variables another meaning.
needed=$((${wanted:-0} >= 22 ? 22 : 16))
[ "${installed:-$needed}" -ge $needed ] ||
	fail "this checkout needs Go 1.$needed or later, but PATH has Go 1.$installed. Install it from https://go.dev/dl/"

if [ -d raft1 ]; then
	raft=raft1 persister=tester1 package=tester
	set -- labrpc/*.go raft1/server.go raft1/test.go tester1/*.go
else
	raft=raft persister=raft package=raft
	set -- labrpc/*.go raft/config.go raft/persister.go
fi
[ -d $raft ] || fail "$PWD has no folder raft or raft1. dlab supports the course's layouts of 2022 to 2025"
for name in main course; do
	sed "s|MODULE|$module|; s|RAFT|$raft|; s|PACKAGE|$package|" $out/$name.go.in >$out/$name.go
done
{
	echo '{"Replace": {'
	for file; do overlay "$file"; done
	for file in "$shim"/*.go; do overlay "labrpc/dlab_${file##*/}" "${file##*/}"; done
	[ $raft = raft ] || overlay tester1/dlab_annotations.go annotations.go.in
	overlay $persister/dlab_course.go course.go | tr -d ,
	echo '}}'
} >$out/overlay.json

go build -overlay $out/overlay.json -ldflags=-w -o $out/raft $out/main.go ||
	fail "$raft does not compile. dlab builds it without the course's tester, and with its own labrpc and Persister" \
		"(see \`dlab guide mit\`)"
$out/raft --check ||
	fail "$raft is still the course's skeleton: RequestVoteArgs has no fields. Write leader election first"

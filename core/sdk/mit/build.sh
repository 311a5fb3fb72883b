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

# course_commit FILE: the commit that added it. If its author is at MIT, the checkout has the course's history, and
# that author's latest commit also covers the course's updates.
course_commit() {
	added=$(git log -1 --diff-filter=A --format='%H <%aE>' -- "$1" 2>/dev/null) || added=
	case $added in
	*[@.]mit.edu\>) git log -1 --fixed-strings --author="${added#* }" --format=%H ;;
	*) echo "${added%% *}" ;;
	esac
}

# is_edited FILE: since the course's commit, or since dlab first saw it.
is_edited() {
	[ -f "$1" ] || return 1
	first=$out/first-${1##*/}.sum
	[ -f "$first" ] || cksum <"$1" >"$first"
	commit=$(course_commit "$1")
	if [ -n "$commit" ]; then
		git diff --no-color --no-ext-diff --ignore-space-at-eol "$commit" -- "$1" | grep -q '^@@'
	else
		[ "$(cksum <"$1")" != "$(cat "$first")" ]
	fi
}

mkdir -p $out
cp -f "$shim"/*.go "$shim"/*.go.in $out
cp -f "$shim"/unused/main.go $out/unused.go
if [ -d src/labrpc ]; then
	cd src
	out=../$out
fi

command -v go >/dev/null || fail "MIT's lab needs Go, which is not in PATH. Install it from https://go.dev/dl/"
[ -f go.mod ] || fail "$PWD has no go.mod. dlab supports the course's layouts of 2021 to 2026"
module=$(awk '$1 == "module" { gsub(/["\r]/, "", $2); print $2 }' go.mod)
wanted=$(sed -n 's/^go 1\.\([0-9]*\).*/\1/p' go.mod)
installed=$(cd / && go version | sed -n 's/.* go1\.\([0-9]*\).*/\1/p')
# An older compiler accepts a module for 1.22 in silence, but gives its loop variables another meaning.
needed=$((${wanted:-0} >= 22 ? 22 : 16))
[ "${installed:-$needed}" -ge $needed ] ||
	fail "this checkout needs Go 1.$needed or later, but PATH has Go 1.$installed. Install it from https://go.dev/dl/"

if [ -d raft1 ]; then
	raft=raft1 persister=tester1 package=tester
	set -- labrpc/*.go tester1/*.go
else
	raft=raft persister=raft package=raft
	set -- labrpc/*.go raft/persister.go
fi
[ -d $raft ] || fail "$PWD has no folder raft or raft1. dlab supports the course's layouts of 2021 to 2026"
for file in labrpc/labrpc.go $persister/persister.go; do
	! is_edited "$file" ||
		echo "dlab: $file differs from its first version. dlab replaces it, so any edits there have no effect" >&2
done
go build -ldflags=-w -o $out/unused $out/unused.go
$out/unused $raft/*.go >$out/omitted
printf '%s\n' "$@" >>$out/omitted
for name in main course; do
	sed "s|MODULE|$module|; s|RAFT|$raft|; s|PACKAGE|$package|" $out/$name.go.in >$out/$name.go
done
{
	echo '{"Replace": {'
	sort -u $out/omitted | while read -r file; do overlay "$file"; done
	for file in "$shim"/*.go; do overlay "labrpc/dlab_${file##*/}" "${file##*/}"; done
	[ $raft = raft ] || overlay tester1/dlab_annotations.go annotations.go.in
	overlay $persister/dlab_course.go course.go | tr -d ,
	echo '}}'
} >$out/overlay.json

go build -overlay $out/overlay.json -ldflags=-w -o $out/raft $out/main.go ||
	fail "$raft does not compile. dlab builds it without the course's tester, and replaces labrpc/labrpc.go and" \
		"$persister/persister.go, so any edits to those are left out (see \`dlab guide mit\`)"
$out/raft --check ||
	fail "$raft is still the course's skeleton: RequestVoteArgs has no fields. Write leader election first"

#!/usr/bin/env bash
# Builds the Debian package, looks into it, runs what it holds, and lets dpkg install and purge it in an empty folder.
# test_installed.py installs it with apt in a bare Debian.
# shellcheck source=tests/harness.bash
. "$(dirname "$0")/../harness.bash"
unset MAKEFLAGS MAKELEVEL MFLAGS

version=$(sed -n 's/^VERSION := //p' "$root/Makefile")
deb=$build/dlab_${version}_$(dpkg --print-architecture).deb
holds 'it is built' make -s -C "$root" deb
[ "$failed" = 0 ] || finish
cp "$deb" first.deb
field() { dpkg-deb --field "$deb" "$1" | grep -Eq -e "$2"; }
holds 'its version is that of the tree' field Version "^$version\$"
holds 'it depends on the libraries that it is linked with' field Depends 'libjansson4 .*libsqlite3-0 '
holds 'what it loads and starts at run time is recommended' field Recommends 'libarchive13, python3, tzdata, libyaml-0-2'

dpkg-deb -x "$deb" tree
holds 'all belongs to root' bash -c '! dpkg-deb --contents "$0" | grep -v " root/root "' "$deb"
for file in bin/dlab share/man/man1/dlab.1.gz share/bash-completion/completions/dlab share/zsh/vendor-completions/_dlab \
	share/doc/dlab/copyright share/doc/dlab/changelog.gz share/dlab/core/sdk/c/dlab.h; do
	holds "it has $file" test -s "tree/usr/$file"
done
holds 'nothing names the folder where it was built' bash -c '! grep -rlF "$0" tree' "$root"
holds 'the newest changes are in it' bash -c "zcat tree/usr/share/doc/dlab/changelog.gz | grep '^  \* [A-Z]'"

dlab=$work/tree/usr/bin/dlab
holds 'it makes a workspace' "$dlab" new w
holds 'it grades a node' bash -c 'cd w && "$0" test echo -- python3 "$1"' "$dlab" "$root/solutions/echo/python/echo.py"
holds 'it depends on the library that it serves with' field Depends libmicrohttpd12
holds 'it depends on the library for QR codes' field Depends libqrencode4
holds 'it serves a cluster' python3 "$root/tests/package/serves.py" "$dlab"
holds 'it has the nodes of the demos' "$dlab" demo split-brain --plain

# Twice: a package whose bytes say when it was built cannot be compared.
holds 'it is built again' make -s -C "$root" deb
holds 'the same tree gives the same package' cmp first.deb "$deb"

# The students' package: every demo plays, although no solution is in it.
holds 'it is built without the solutions' make -s -C "$root" deb SOLUTIONS=no
cp "$deb" students.deb
dpkg-deb -x students.deb students
holds 'which are not in it' test ! -e students/usr/share/dlab/solutions -a ! -e students/usr/share/dlab/tests
exercise=students/usr/share/dlab/stages/08-real-world/case-studies/storefront
holds 'an exercise has its code, but not its solution' test -e "$exercise/services/web.py" -a ! -e "$exercise/solution"
names_no_folder() { ! grep -rlF "$root" students; }
holds 'its recordings do not name the folder where it was built' names_no_folder
plays() { students/usr/bin/dlab demo "$1" --plain < /dev/null | grep 'The end'; }
for demo in $("$dlab" demo | awk '/^  [a-z]/ { print $1 }'); do
	holds "it plays $demo" plays "$demo"
done
rm -r "$build-optimized/recordings"
holds 'it is recorded again' make -s -C "$root" deb SOLUTIONS=no
holds 'the same tree gives the same recordings' cmp students.deb "$deb"
cp first.deb "$deb"

if command -v lintian >/dev/null; then
	holds 'lintian has no errors' lintian --fail-on error --allow-root "$deb"
else
	skip lintian 'it is not installed (apt-get install lintian)'
fi

# dpkg's own work, in a folder that has nothing else; what the package depends on is not there.
in_empty() { dpkg --root="$work/empty" --force-depends --force-script-chrootless --log=/dev/null "$@"; }
if [ "$(id -u)" = 0 ]; then
	mkdir -p empty/var/lib/dpkg/{info,updates}
	touch empty/var/lib/dpkg/{status,available}
	holds 'dpkg installs it' in_empty -i "$deb"
	mkdir -p empty/usr/share/dlab/core/sdk/python/__pycache__
	touch empty/usr/share/dlab/core/sdk/python/__pycache__/dlab.pyc
	holds 'dpkg purges it' in_empty --purge dlab
	holds 'nothing stays' bash -c '! find empty -path empty/var -prune -o -type f -print -o -name "*dlab*" -print | grep .'
else
	skip 'installed in an empty folder' 'only root may'
fi
finish
